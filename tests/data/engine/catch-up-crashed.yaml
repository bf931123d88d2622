# n4 never answers. n1 must give up the first change and accept the second one.
nodes: 4
learners: [n4]
until: 4s
workload: {every: 500ms}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 500ms, crash: n4}
  - {at: 1s, members: [n1, n2, n3, n4]}
  - {at: 3s, members: [n1, n2, n3]}
