nodes: 3
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 300ms, propose: x=1}
  - {at: 500ms, link: {from: n2, to: n1, cut: true}}
  - {at: 500ms, link: {from: n3, to: n1, cut: true}}
  - {at: 700ms, propose: x=2}
  - {at: 1s, crash: n1}
  - {at: 2s, read: x}
