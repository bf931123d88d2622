title: The leader takes a transfer back
nodes: 3
parameters: {preset: etcd}
topic: elections
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 900ms, partition: [[n1,n2],[n3]]}
  - {at: 1s, transfer: n3}
  - {at: 1100ms, transfer: n1}
  - {at: 1200ms, propose: x=1}
