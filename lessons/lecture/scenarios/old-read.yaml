title: A read at an old leader
topic: networks
teaches: An old leader can have old data. So a leader asks a majority before it answers a read.
nodes: 5
seed: 1
until: 4s
parameters: {election-timeout: 1s-2s}
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: {text: "x=Ann", node: n1, client: Ann}}
  - {at: 1s, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 1100ms, propose: {text: "y=Bob", node: n1, client: Bob}}
  - {at: 1100ms, timer: {node: n4, after: 200ms}}
  - {at: 1600ms, propose: {text: "y=Eva", node: n4, client: Eva}}
  - {at: 2s, read: {key: y, node: n1, client: Dan}}
  - {at: 2200ms, read: {key: y, node: n4, client: Dan}}
  - {at: 3s, heal: }
