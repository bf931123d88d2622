# The leader commits its own removal during a transfer. It must still send TimeoutNow.
nodes: 2
parameters: {preset: etcd}
link: {latency: 10ms, jitter: 0ms}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, members: [n2]}
  - {at: 501ms, transfer: n2}
