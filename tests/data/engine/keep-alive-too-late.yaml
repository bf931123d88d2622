# The keep-alive comes after the end of the lease. n1 must refuse it.
nodes: 3
until: 4s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 500ms, propose: "lease grant L1 1s"}
  - {at: 600ms, propose: "x=1 @L1"}
  - {at: 1530ms, keep-alive: L1}
