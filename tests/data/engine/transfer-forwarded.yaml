title: Forwarded commands during a transfer
teaches: The old leader ignores both forwarded commands, and an event says why.
nodes: 3
parameters: {preset: etcd}
until: 4s
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 1s, transfer: n3}
  - {at: 1001ms, propose: {text: x=2, node: n2}}
  - {at: 1025ms, propose: {text: x=3, node: n2}}
  - {at: 1015ms, propose: {text: x=4, node: n1}}
