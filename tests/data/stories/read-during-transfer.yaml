nodes: 3
parameters: {election-timeout: 1s, read-mode: log}
link: {latency: 10ms, jitter: 0ms}
until: 3500ms
script:
  - {at: 0s, timer: {node: n1, after: 0s}}
  - {at: 300ms, propose: x=1}
  - {at: 900ms, pause: n3}
  - {at: 1s, transfer: n3}
  - {at: 1010ms, read: x}
