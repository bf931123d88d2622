nodes: 3
topic: snapshots
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 200ms, propose: "x=1"}
  - {at: 400ms, partition: [[n1], [n2, n3]]}
  - {at: 410ms, propose: {text: "x=9", node: n1}}
  - {at: 420ms, timer: {node: n2, after: 10ms}}
  - {at: 1s, propose: {text: "x=2", node: n2}}
  - {at: 1100ms, propose: {text: "x=3", node: n2}}
  - {at: 1500ms, snapshot: n2}
  - {at: 1500ms, snapshot: n3}
  - {at: 2s, heal: }
