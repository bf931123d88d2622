title: A client finds the leader despite old hints
nodes: 5
until: 6s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 300ms, transfer: n2}
  - {at: 500ms, members: {voters: [n1,n2,n4,n5], learners: [n3]}}
  - {at: 1s, partition: [[n2,n3],[n1,n4,n5]]}
  - {at: 2s, propose: {text: x=1, node: n2, retry: 200ms}}
