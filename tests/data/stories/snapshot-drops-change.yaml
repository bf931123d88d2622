link: {latency: 10ms, jitter: 0ms}
nodes: 5
learners: [n4, n5]
parameters: {catch-up-rounds: 0}
until: 2s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 100ms, partition: [[n1,n4,n5],[n2,n3]]}
  - {at: 120ms, members: {voters: [n1,n4,n5], mode: joint}}
  - {at: 600ms, propose: x=1}
  - {at: 700ms, propose: x=2}
  - {at: 800ms, snapshot: leader}
  - {at: 900ms, heal: }
