title: Each node reaches only two others
topic: networks
teaches: PreVote protects a leader that some followers can't hear. Without PreVote, these followers start elections, and the leader steps down.
nodes: 5
seed: 1
workload: {every: 100ms, text: "x={n}", start: 1s}
until: 10s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 2s, link: {from: n1, to: n2, both: true, cut: true}}
  - {at: 2s, link: {from: n2, to: n3, both: true, cut: true}}
  - {at: 2s, link: {from: n3, to: n4, both: true, cut: true}}
  - {at: 2s, link: {from: n4, to: n5, both: true, cut: true}}
  - {at: 2s, link: {from: n5, to: n1, both: true, cut: true}}
  - {at: 6s, set: {pre-vote: true}}
beats:
  - {skip: elect.two}
  - {skip: elect.again}
  - {skip: entry.can}
  - {see: fault, why: "n1 still reaches n3 and n4. But n2 and n5 can't hear the leader any more."}
  - {see: elect.start, at: 2s, say: "n2 hears no leader, so it starts an election.", why: "n4 sees term 2 in n2's request. Soon n4 will tell leader n1 about this term."}
  - {see: elect.win, why: "Terms 2 to 4 had no winner. Now n2 and n4 can't hear the leader."}
  - {see: fault, at: 6s, say: "The cluster now uses PreVote.", why: "Now a node first asks whether it could win. Nodes that hear the leader say no."}
  - {skip: elect.start, at: 6s}
  - {see: elect.win, why: "n1 and n2 voted for n4. Now n3 and n5 can't hear the leader."}
  - {at: 6900ms, message: [n5, n2], say: "n5 asks n2 whether n2 would vote for n5.", why: "This is PreVote: n5 doesn't raise its term yet."}
  - {message: [n2, n5], say: "n2 says no, because it still hears from leader n4.", why: "n3 says no, because its log is newer than n5's. So n5 starts no election."}
