title: A leader continues its work after a failed transfer
nodes: 5
until: 2s
parameters: {preset: paper}
link: {jitter: 0}
links: [{from: n2, to: n1, latency: 5ms}]
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 1s, members: [n1,n2,n3,n4]}
  - {at: 1001ms, transfer: n2}
  - {at: 1002ms, crash: n2}
