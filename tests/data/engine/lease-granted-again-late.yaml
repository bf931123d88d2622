title: The end of an old lease spares the new one
nodes: 3
parameters: {preset: etcd, batch-delay: 5ms}
topic: clients and keys
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, propose: lease grant L1 2s}
  - {at: 3020ms, propose: lease revoke L1}
  - {at: 3020ms, propose: lease grant L1 60s}
  - {at: 3500ms, propose: x=1 @L1}
  - {at: 5s, read: x}
