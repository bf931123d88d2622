# A snapshot gives n3 all entries. Then n1 must send TimeoutNow.
nodes: 3
parameters: {preset: etcd, snapshot-catchup-entries: 0}
until: 1500ms
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 300ms, crash: n3}
  - {at: 400ms, propose: x=1}
  - {at: 500ms, propose: x=2}
  - {at: 800ms, snapshot: n1}
  - {at: 1s, restart: n3}
  - {at: 1s, transfer: n3}
