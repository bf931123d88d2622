# Tests use this run if they need many entries. The leader crashes while an entry is on its way.
title: The leader crashes
topic: first steps
teaches: The leader crashes, and the other nodes elect a new one. No committed entry is lost.
nodes: 5
seed: 4
workload: {every: 300ms, text: "x={n}", start: 1s}
until: 8s
script:
  - {at: 2500ms, crash: leader}
  - {at: 5s, restart: n4}
beats:
  - {skip: entry.can, at: 5s}
  - {skip: elect.start, at: 2710ms}
  - {see: fault, why: "A client has sent 5 more commands. The last one, `x=6`, is on its way to other nodes.", check: "n4.log_has('x=6') and not any(n.log_has('x=6') for n in up)"}
  - {see: elect.votes, at: 2500ms, why: "n1 asks for votes, too. But each node votes only once in a term."}
  - {see: elect.win, why: "All nodes have `x=6`. But n5 can commit it only together with an entry of term 2.", check: "all(n.log_has('x=6') for n in nodes) and n5.commit < 6"}
  - {see: entry.can, why: "`x=7` is from term 2, and a majority has it. So n5 commits both `x=6` and `x=7`."}
