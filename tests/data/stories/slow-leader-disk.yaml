title: The leader's disk is the slowest
nodes: 5
seed: 1
until: 600ms
parameters: {election-timeout: 2s-3s}
link: {latency: 5ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 5ms}}
  - {at: 200ms, disk: {node: n1, fsync: 20ms}}
  - {at: 300ms, propose: "x=1"}
