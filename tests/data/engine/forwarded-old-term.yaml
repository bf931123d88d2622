title: Forwarded requests arrive in a higher term
teaches: A node ignores a forwarded command or read with an old term, and an event says why.
nodes: 3
parameters: {preset: etcd, read-mode: lease}
link: {latency: 10ms, jitter: 0ms}
until: 2s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, set: {read-mode: read-index}}
  - {at: 1s, transfer: n3}
  - {at: 1015ms, propose: {text: x=2, node: n2}}
  - {at: 1015ms, read: {key: x, node: n2}}
  - {at: 1500ms, pause: n3}
  - {at: 1600ms, transfer: n1}
