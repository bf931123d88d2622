# The leader removes itself by joint consensus, while a client writes.
topic: members
nodes: 4
seed: 1
workload: {every: 100ms, text: "x={n}", start: 1s}
until: 5s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 2s, members: [n2, n3, n4]}
  - {at: 3s, remove: n1}
beats:
  - {skip: entry.}
