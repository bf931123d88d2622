title: A single change before the first command
teaches: The leader refuses the change until it has committed an entry.
nodes: 4
parameters: {membership: single}
until: 3s
link: {latency: 10ms, jitter: 0ms}
learners: [n4]
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, members: [n1,n2,n3,n4]}
