title: Two changes
nodes: 3
seed: 7
until: 4s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: "x=1000"}
  - {at: 2s, members: {voters: [n1, n4, n5], mode: joint}}
  - {at: 2300ms, crash: n2}
  - {at: 2300ms, crash: n3}
  - {at: 3s, members: [n1, n4, n5, n6]}
