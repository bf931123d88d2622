nodes: 3
parameters: {election-timeout: 1s}
link: {latency: 10ms, jitter: 0ms}
until: 3500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, propose: x=1}
  - {at: 900ms, link: {from: n3, to: n1, latency: 1s}}
  - {at: 1s, propose: x=2}
  - {at: 1100ms, snapshot: n1}
