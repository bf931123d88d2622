nodes: 5
seed: 5
until: 8s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: "x=1"}
  - {at: 2s, link: {from: n1, to: n2, both: true, cut: true}}
  - {at: 2s, link: {from: n2, to: n3, both: true, cut: true}}
  - {at: 2s, link: {from: n3, to: n4, both: true, cut: true}}
  - {at: 2s, link: {from: n4, to: n5, both: true, cut: true}}
  - {at: 2s, link: {from: n5, to: n1, both: true, cut: true}}
  - {at: 3520ms, set: {pre-vote: true}}
  - {at: 7s, propose: "x=2"}
beats:
  - {skip: all}
  - entry.commit
  - fault
  - elect.start
  - elect.win
  - {see: fault, at: 3520ms}
  - {message: [n2, n4], say: "n2 asks whether n4 and n5 would vote for it."}
  - {message: [n4, n2], say: "n4 says no."}
  - {see: entry.can, say: "n1 still leads term 7, and commits `x=2`."}
  - stays
