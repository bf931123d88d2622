title: The new voters are cut off, and still believe that they are learners
nodes: 5
learners: [n4, n5]
seed: 1
parameters: {catch-up-rounds: 0, election-timeout: 4s}
link: {latency: 20ms, jitter: 0ms}
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 200ms, propose: "x=1"}
  - {at: 500ms, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 510ms, members: {voters: [n3, n4, n5], mode: joint}}
  - {at: 700ms, crash: n1}
  - {at: 800ms, partition: [[n1, n2, n3], [n4, n5]]}
  - {at: 900ms, timer: {node: n2, after: 0s}}
