# n4 has stopped for ever, so it can't become a voter. The run must say so.
nodes: 4
learners: [n4]
until: 2s
script:
  - {at: 500ms, remove: n4}
  - {at: 1s, members: [n1, n2, n3, n4]}
