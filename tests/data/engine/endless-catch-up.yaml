title: A leader gives up an endless round
nodes: 3
until: 17s
parameters: {snapshot-count: 5, snapshot-chunk: 5}
workload: {every: 50ms}
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 1s, members: [n1,n2,n3,n4]}
