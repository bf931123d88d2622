nodes: 3
until: 3s

script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 1s, partition: [[n1],[n2,n3]]}
  - {at: 1010ms, members: {voters: [n1,n2], mode: single}}
  - {at: 1700ms, propose: x=2}
  - {at: 2s, heal: }
