title: A leader reads with its lease
nodes: 3
topic: reads
parameters: {read-mode: lease}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 400ms, propose: "x=1"}
  - {at: 800ms, read: x}
