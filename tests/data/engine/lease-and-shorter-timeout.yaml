# With a shorter election timeout, n2 can win early. n1 must not use its read lease, even with the old timeout again.
nodes: 3
until: 3s
parameters: {read-mode: lease, election-timeout: 2s}
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 200ms, propose: x=1}
  - {at: 1s, partition: [[n1], [n2, n3]]}
  - {at: 1100ms, set: {election-timeout: 150ms}}
  - {at: 1300ms, timer: {node: n2, after: 10ms}}
  - {at: 1600ms, propose: {text: x=2, node: n2}}
  - {at: 1700ms, read: {key: x, node: n1}}
  - {at: 1800ms, set: {election-timeout: 2s}}
  - {at: 1900ms, read: {key: x, node: n1}}
