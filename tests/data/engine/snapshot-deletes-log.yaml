title: A snapshot replaces a log that differs
teaches: The old leader also deletes its entries after the snapshot.
nodes: 3
until: 4s
link: {latency: 10ms, jitter: 0ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 900ms, partition: [[n1],[n2,n3]]}
  - {at: 910ms, propose: {text: y=1, node: n1}}
  - {at: 911ms, propose: {text: y=2, node: n1}}
  - {at: 912ms, propose: {text: y=3, node: n1}}
  - {at: 913ms, members: {voters: [n1,n2], mode: joint}}
  - {at: 1500ms, propose: x=2}
  - {at: 1700ms, snapshot: n2}
  - {at: 1700ms, snapshot: n3}
  - {at: 2s, heal: }
