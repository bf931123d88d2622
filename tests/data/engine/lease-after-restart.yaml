# n2 restarts and has forgotten its last heartbeat. With lease reads, it must not vote at once.
nodes: 3
parameters: {read-mode: lease}
until: 2s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, crash: n1}
  - {at: 500ms, crash: n2}
  - {at: 1s, restart: n2}
