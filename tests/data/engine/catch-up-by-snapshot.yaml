# The snapshot has all entries, and no more entries follow. n4 must become a voter.
nodes: 4
learners: [n4]
until: 2s
parameters: {snapshot-count: 1}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 200ms, crash: n4}
  - {at: 300ms, propose: x=1}
  - {at: 1s, members: [n1, n2, n3, n4]}
  - {at: 1s, restart: n4}
