title: One node deletes an entry, and another node only stores the new entry
nodes: 3
link: {latency: 20ms, jitter: 0ms}
until: 1s
histories:
  n1: {term: 1, log: [[1, "x=1"], [1, "y=2"]]}
  n2: {term: 1, log: [[1, "x=1"]]}
  n3: {term: 1, log: [[1, "x=1"]]}
script:
  - {at: 0s, timer: {node: n2, after: 0s}}
  - {at: 300ms, propose: "x=2"}
