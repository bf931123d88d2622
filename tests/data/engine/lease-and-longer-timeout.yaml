# A longer election timeout must not give n1 its read lease back.
nodes: 3
until: 3s
parameters: {read-mode: lease}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 200ms, propose: x=1}
  - {at: 1s, partition: [[n1], [n2, n3]]}
  - {at: 1600ms, propose: {text: x=2, node: n2}}
  - {at: 1600ms, propose: {text: x=2, node: n3}}
  - {at: 1800ms, set: {election-timeout: 2s}}
  - {at: 1900ms, read: {key: x, node: n1}}
