# The old leader n1 and its follower n2 store entries during a partition, and must delete them later.
nodes: 5
seed: 1
parameters: {check-quorum: true, pre-vote: true}
workload: {every: 250ms, text: "x={n}", start: 1s, retry: 200ms, node: n1}
until: 3200ms
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 2s, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 2450ms, heal: }
beats:
  - {skip: all}
  - entry.commit
  - fault
  - {at: 2100ms, message: [n1, n2], say: "n1's heartbeats reach only n2."}
  - down.quorum
  - client.hint
  - log.drop
without: no-check-quorum
beats_without:
  - fault
  - log.drop
