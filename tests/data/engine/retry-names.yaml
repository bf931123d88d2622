title: A client asks every node
nodes: [n3, n1, n2]
until: 4s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 500ms, partition: [[n1,n2],[n3]]}
  - {at: 1s, propose: {text: x=1, node: n3, retry: 500ms}}
