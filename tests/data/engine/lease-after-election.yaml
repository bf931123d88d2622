title: A new leader finds a lease in its log
teaches: The leader adds an empty entry, so the lease can end.
nodes: 3
parameters: {preset: paper}
link: {latency: 10ms, jitter: 0ms}
until: 3s
script:
  - {at: 0ms, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: "lease grant L 300ms"}
  - {at: 500ms, propose: "lock=alice @L"}
  - {at: 525ms, crash: n1}
  - {at: 2s, read: lock}
