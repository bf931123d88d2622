title: A very slow clock causes no stale read
nodes: 5
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 500ms, propose: x=1}
  - {at: 990ms, link: {from: n5, to: n1, latency: 800ms}}
  - {at: 1s, clock: {node: n1, rate: 0.000001}}
  - {at: 1001ms, read: x}
  - {at: 1040ms, partition: [[n1,n5],[n2,n3,n4]]}
  - {at: 1040ms, crash: n5}
  - {at: 1600ms, propose: x=2}
  - {at: 1700ms, read: {key: x, node: n1}}
