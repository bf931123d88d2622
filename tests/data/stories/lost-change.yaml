title: A membership change is never committed
nodes: 5
parameters: {preset: paper, membership: single}
topic: members
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 500ms, propose: x=1}
  - {at: 900ms, partition: [[n1,n2],[n3,n4,n5]]}
  - {at: 1s, members: [n1,n2,n3,n4]}
  - {at: 2s, propose: x=2}
  - {at: 3s, heal: }
