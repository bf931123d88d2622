# n1 removes itself and has the longest log. It must not lead again.
nodes: 3
until: 5s
parameters: {preset: etcd}
workload: {every: 10ms, start: 900ms}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, members: [n2, n3]}
