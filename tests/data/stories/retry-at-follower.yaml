title: A client repeats its request
topic: clients and keys
teaches: The cluster applies a repeated request only once. The log has the request twice, but its request number tells nodes to skip the copy.
nodes: 3
seed: 1
until: 5s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: {text: "x=0", client: alice, retry: 500ms}}
  - {at: 2s, propose: {text: "add x 1", client: alice, retry: 500ms}}
  - {at: 2018ms, crash: n1}
  - {at: 4s, restart: n1}
