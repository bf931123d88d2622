# A round takes 50 ms on the leader's clock. That is less than an election timeout.
nodes: 4
clocks: {n1: 0.25, n2: 0.25, n3: 0.25, n4: 0.25}
learners: [n4]
link: {latency: 100ms, jitter: 0}
workload: {every: 100ms, start: 500ms}
until: 1500ms
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1001ms, members: [n1,n2,n3,n4]}
