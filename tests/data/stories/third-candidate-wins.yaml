nodes: 5
parameters: {election-timeout: 1s}
link: {latency: 10ms, jitter: 0ms}
until: 3500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, propose: x=1}
  - {at: 1s, partition: [[n1, n2, n3], [n4, n5]]}
  - {at: 1s, timer: {node: n4, after: 0s}}
  - {at: 1s, timer: {node: n5, after: 0s}}
  - {at: 1600ms, timer: {node: n2, after: 0s}}
