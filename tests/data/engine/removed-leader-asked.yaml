title: A follower asks a removed leader
teaches: The removed leader ignores a read and a command, and an event says why.
nodes: 3
parameters: {preset: etcd}
until: 8s
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 1s, members: [n2,n3]}
  - {at: 1005ms, propose: x=2}
  - {at: 1015ms, read: x}
  - {at: 1500ms, read: {key: x, node: n2}}
  - {at: 1600ms, propose: {text: x=5, node: n2}}
