title: A read does not spoil a transfer
nodes: 3
until: 2s
link: {jitter: 0}
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 1s, transfer: n2}
  - {at: 1001ms, read: x}
