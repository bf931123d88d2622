title: A new lease with an old name gets its own time
nodes: 3
parameters: {preset: etcd, batch-delay: 5ms}
topic: clients and keys
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, propose: lease grant L1 2s}
  - {at: 2s, propose: lease revoke L1}
  - {at: 2s, propose: lease grant L1 60s}
  - {at: 2500ms, propose: x=1 @L1}
  - {at: 5s, read: x}
