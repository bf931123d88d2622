title: A removed follower hears of its removal
link: {latency: 10ms, jitter: 0ms}
nodes: 3
parameters: {preset: etcd}
until: 20s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, members: {voters: [n1,n2]}}
