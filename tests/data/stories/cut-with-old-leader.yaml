nodes: 5
parameters: {election-timeout: 5s}
link: {latency: 10ms, jitter: 0ms}
until: 1500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, partition: [[n1], [n2, n3, n4, n5]]}
  - {at: 400ms, timer: {node: n4, after: 0s}}
  - {at: 1s, partition: [[n1, n2], [n3, n4, n5]]}
