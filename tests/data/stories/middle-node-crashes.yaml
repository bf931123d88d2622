nodes: 3
parameters: {election-timeout: 1s}
link: {latency: 10ms, jitter: 0ms}
until: 3500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, propose: x=1}
  - {at: 1s, link: {from: n1, to: n3, both: true, cut: true}}
  - {at: 1100ms, crash: n2}
  - {at: 1200ms, propose: x=2}
