title: A read after a failed transfer
teaches: The leader uses no read lease for the rest of its term.
nodes: 3
parameters: {read-mode: lease}
until: 3s
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 900ms, pause: n3}
  - {at: 1s, transfer: n3}
  - {at: 1100ms, read: x}
  - {at: 2s, read: x}
  - {at: 2100ms, resume: n3}
  - {at: 2500ms, read: x}
