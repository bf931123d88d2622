title: A new leader can add a learner at once
link: {latency: 10ms, jitter: 0ms}
nodes: 3
parameters: {preset: paper}
until: 5s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, members: {voters: [n1,n2,n3], learners: [n4], mode: single}}
  - {at: 700ms, members: {voters: [n1,n2], mode: single}}
