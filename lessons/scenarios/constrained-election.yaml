title: Only an outdated node reaches a majority
topic: networks
teaches: To win, a node needs enough links and an up-to-date log. Only n5 reaches a majority, but its log is too old, so nobody leads.
nodes: 5
seed: 1
parameters: {pre-vote: true, check-quorum: true}
workload: {every: 50ms, text: "x={n}", start: 500ms}
until: 12s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  # n5 is cut off for a moment, so it misses committed entries.
  - {at: 2s, partition: [[n1, n2, n3, n4], [n5]]}
  - {at: 2120ms, heal: }
  # From now on n5 reaches n2, n3 and n4, and each of them reaches only n5.
  - {at: 2120ms, link: {from: n1, to: n5, both: true, cut: true}}
  - {at: 2121ms, crash: n1}
  - {at: 2121ms, link: {from: n2, to: n3, both: true, cut: true}}
  - {at: 2121ms, link: {from: n2, to: n4, both: true, cut: true}}
  - {at: 2121ms, link: {from: n3, to: n4, both: true, cut: true}}
beats:
  - {skip: entry.send}
  - {see: entry.can, say: "n1 commits `x=31` without n5.", why: "n5 gets neither this entry nor the next entries."}
  - {see: fault, at: 2120ms, say: "n5 reaches n2, n3 and n4 again, but not n1.", why: "Only leader n1 could send n5 the missing entries."}
  - {see: fault, at: 2121ms, why: "n2 reaches only n5, so n2 can get only 2 of 5 votes. The same is true for n3 and n4."}
  - {skip: pre.again, at: 2290ms}
  - {skip: pre.again, at: 2290ms}
  - {skip: pre.again, at: 2290ms}
  - {see: pre.again, say: "n5 asks whether the other nodes would vote for it.", why: "n2, n3, n4 and n5 are 4 of 5 nodes. That would be a majority."}
  - {at: 2491ms, message: [n3, n5], say: "n3 would not vote for n5. n2 and n4 also say no.", why: "n5 is missing some committed entries, so it must not become the leader."}
  - {at: 2530ms, message: [n5, n3], say: "n3's log is newer than n5's. But n3 reaches only n5.", why: "So n3 can get only 2 of 5 votes. n2 and n4 have the same problem."}
