title: A membership change waits for a restart
nodes: 3
parameters: {preset: paper, membership: single}
topic: members
link: {latency: 10ms, jitter: 0}
until: 5s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 500ms, propose: x=1}
  - {at: 900ms, crash: n2}
  - {at: 900ms, crash: n3}
  - {at: 1s, members: [n1, n2]}
  - {at: 4s, restart: n2}
