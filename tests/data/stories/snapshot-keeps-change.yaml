link: {latency: 10ms, jitter: 0ms}
nodes: 4
learners: [n4]
parameters: {catch-up-rounds: 0, pre-vote: true}
until: 2s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 120ms, members: {voters: [n1,n2,n3,n4]}}
  - {at: 135ms, partition: [[n1,n2,n4],[n3]]}
  - {at: 600ms, propose: x=1}
  - {at: 700ms, propose: x=2}
  - {at: 800ms, snapshot: leader}
  - {at: 900ms, heal: }
