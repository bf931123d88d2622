# A read through the log finds no key. The answer must say so.
nodes: 3
parameters: {read-mode: log}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 300ms, read: x}
  - {at: 400ms, read: {key: x, node: n2}}
  - {at: 500ms, propose: x=1}
