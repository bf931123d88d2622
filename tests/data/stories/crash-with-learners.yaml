nodes: 5
learners: [n4, n5]
parameters: {election-timeout: 1s}
link: {latency: 10ms, jitter: 0ms}
until: 3500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, propose: x=1}
  - {at: 1s, crash: n3}
