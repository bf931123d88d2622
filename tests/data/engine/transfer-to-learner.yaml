title: A transfer ends if its node loses its vote
nodes: 3
parameters: {preset: etcd}
topic: members
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 900ms, link: {from: n1, to: n3, cut: true}}
  - {at: 1s, members: {voters: [n1,n2], learners: [n3]}}
  - {at: 1001ms, transfer: n3}
  - {at: 1200ms, propose: x=1}
