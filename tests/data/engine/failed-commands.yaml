title: Commands that change nothing
topic: clients and keys
teaches: The answer says that a condition was false, or why a command failed.
nodes: 3
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: {text: "if x==1 then y=2", client: Ann}}
  - {at: 2s, propose: {text: "add x", client: Ann}}
beats:
  - {see: client.told}
  - {see: client.told}
