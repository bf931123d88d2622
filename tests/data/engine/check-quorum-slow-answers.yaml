# The answers are slow, but they arrive all the time. n1 must stay the leader.
nodes: 3
until: 3s
parameters: {check-quorum: true}
workload: {every: 100ms}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, link: {from: n1, to: n2, both: true, latency: 45ms}}
  - {at: 1s, link: {from: n1, to: n3, both: true, latency: 45ms}}
  - {at: 1500ms, link: {from: n1, to: n2, both: true, latency: 75ms}}
  - {at: 1500ms, link: {from: n1, to: n3, both: true, latency: 75ms}}
