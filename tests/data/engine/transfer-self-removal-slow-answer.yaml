# n2's answer commits the leader's removal before n3's answer arrives. The leader must still send TimeoutNow to n3.
nodes: 3
parameters: {preset: etcd}
link: {latency: 10ms, jitter: 0ms}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 400ms, link: {from: n3, to: n1, latency: 20ms}}
  - {at: 500ms, members: [n2, n3]}
  - {at: 501ms, transfer: n3}
