title: A client asks a crashed node
nodes: 3
topic: clients and keys
until: 2s
script:
  - {at: 1s, crash: n3}
  - {at: 1500ms, propose: {text: x=1, node: n3}}
