title: An entry waits for the repair
nodes: 5
seed: 1
until: 1s
parameters: {election-timeout: 2s-3s}
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 5ms}}
  - {at: 200ms, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 300ms, propose: {text: "x=7", node: n1}}
  - {at: 600ms, heal: }
