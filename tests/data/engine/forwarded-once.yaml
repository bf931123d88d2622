title: The network forwards a request only once
link: {latency: 10ms, jitter: 0ms}
nodes: 3
parameters: {preset: etcd}
links: [{from: n2, to: n1, duplicate: 100%}]
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: "x=0"}
  - {at: 1s, propose: {text: "add x 1", node: n2}}
  - {at: 2s, read: x}
