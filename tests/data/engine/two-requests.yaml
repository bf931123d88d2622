title: A session has one request at a time
nodes: 3
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 500ms, crash: n3}
  - {at: 1s, propose: {text: x=1, node: n3, retry: 200ms}}
  - {at: 1050ms, propose: {text: y=1, retry: 200ms}}
  - {at: 2s, read: x}
