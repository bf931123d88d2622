# n1 and n3 split the votes of term 1. Before the votes arrive, n5 becomes a candidate in term 2.
nodes: 5
until: 300ms
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, crash: n4}
  - {at: 0s, link: {from: n1, to: n2, latency: 11ms}}
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 0s, timer: {node: n3, after: 20ms}}
  - {at: 35ms, timer: {node: n5, after: 1ms}}
