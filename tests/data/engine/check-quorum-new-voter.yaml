# n2 becomes a voter just before a check. n1 must stay the leader.
nodes: 1
until: 6s
parameters: {preset: etcd}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 2s, members: [n1, n2]}
