nodes: 3
until: 3s
disk: {fsync: 2ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 1s, stall: {node: n2, for: 1s}}
  - {at: 1010ms, transfer: n2}
