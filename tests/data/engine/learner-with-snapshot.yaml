title: A new learner takes a snapshot
teaches: The learner's log blocks the only voter. So the learner starts an election.
nodes: 2
parameters: {preset: etcd}
link: {latency: 10ms, jitter: 0ms}
until: 15s
script:
  - {at: 0ms, timer: {node: n1, after: 20ms}}
  - {at: 500ms, members: {voters: [n2], learners: [n1]}}
  - {at: 515ms, link: {from: n1, to: n2, cut: true}}
  - {at: 516ms, propose: "x=1"}
  - {at: 600ms, snapshot: n1}
  - {at: 700ms, heal: }
