# n1 becomes a learner and has the longest log. It must not lead again.
nodes: 3
until: 4s
parameters: {preset: etcd}
workload: {every: 10ms, start: 900ms}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, members: {voters: [n2, n3], learners: [n1]}}
  - {at: 1100ms, timer: {node: n1, after: 1100ms}}
