title: A new node never answers
nodes: 3
parameters: {preset: paper}
topic: members
link: {latency: 10ms, jitter: 0}
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, members: [n1,n2,n3,n4]}
  - {at: 1001ms, crash: n4}
  - {at: 5s, propose: x=1}
