title: A removal ends the transfer
nodes: 3
parameters: {preset: etcd}
topic: members
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 900ms, crash: n3}
  - {at: 1s, members: [n1,n2]}
  - {at: 1001ms, transfer: n3}
  - {at: 1200ms, propose: x=1}
