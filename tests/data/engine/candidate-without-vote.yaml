# n2 starts an election before it knows that its removal is committed.
nodes: 3
learners: [n3]
parameters: {catch-up-rounds: 0, snapshot-count: 2, check-quorum: true}
disk: {fsync: 20ms}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 400ms, propose: x=1}
  - {at: 600ms, members: {voters: [n3], learners: [n1,n2]}}
  - {at: 670ms, partition: [[n1, n3], [n2]]}
