nodes: 3
until: 3s

script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 1s, crash: n3}
  - {at: 1100ms, members: {voters: [n1,n2]}}
  - {at: 1500ms, crash: n2}
  - {at: 1600ms, read: x}
  - {at: 1700ms, members: {voters: [n1], mode: single}}
