title: A smaller majority commits a waiting entry
nodes: 4
parameters: {preset: etcd}
topic: members
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 900ms, crash: n3}
  - {at: 900ms, link: {from: n4, to: n1, latency: 50ms}}
  - {at: 1s, members: [n1,n2,n3]}
  - {at: 1005ms, propose: x=1}
