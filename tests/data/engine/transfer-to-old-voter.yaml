title: A transfer to an old voter
teaches: In a joint configuration, only a new voter can take over.
nodes: 3
parameters: {catch-up-rounds: 0}
link: {latency: 10ms, jitter: 0ms}
until: 1s
script:
  - {at: 0ms, timer: {node: n1, after: 20ms}}
  - {at: 300ms, propose: "x=1"}
  - {at: 500ms, members: {voters: [n1, n2], leave: explicit}}
  - {at: 600ms, transfer: n3}
  - {at: 700ms, transfer: n1}
  - {at: 800ms, leave-joint: }
  - {at: 801ms, leave-joint: }
  - {at: 900ms, leave-joint: }
