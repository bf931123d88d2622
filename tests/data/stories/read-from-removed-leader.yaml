nodes: 2
learners: [n2]
topic: reads
disk: {fsync: 20ms}
until: 3s
script:
  - {at: 500ms, read: x}
  - {at: 700ms, propose: "x=1"}
  - {at: 1s, read: {key: x, node: n2}}
  - {at: 1500ms, members: {voters: [n2]}}
  - {at: 2700ms, read: {key: x, node: n1}}
