title: "Figure 8: with a safe ending"
topic: the log
teaches: A commit of a new entry also commits the older entries. Then no later leader can replace these entries.
nodes: [s1, s2, s3, s4, s5]
seed: 8
until: 2s
parameters: {election-timeout: 1s-2s}
link: {latency: 10ms, jitter: 0ms}
script:
  # Until 700 ms, this is the run of the scenario figure-8.
  - {at: 0s, timer: {node: s2, after: 20ms}}
  - {at: 100ms, propose: "x=1"}
  - {at: 205ms, timer: {node: s1, after: 10ms}}
  - {at: 300ms, partition: [[s1, s2], [s3, s4, s5]]}
  - {at: 300ms, propose: {text: "x=2", node: s1}}
  - {at: 400ms, crash: s1}
  - {at: 400ms, timer: {node: s5, after: 10ms}}
  - {at: 440ms, partition: [[s2, s3, s4], [s5]]}
  - {at: 440ms, propose: {text: "x=3", node: s5}}
  - {at: 460ms, crash: s5}
  - {at: 500ms, restart: s1}
  - {at: 500ms, partition: [[s1, s2, s3], [s4, s5]]}
  - {at: 500ms, timer: {node: s1, after: 10ms}}
  - {at: 600ms, timer: {node: s1, after: 10ms}}
  # (e) Before its crash, s1 commits an entry of term 4. Then s5 can't win.
  - {at: 750ms, propose: {text: "y=4", node: s1}}
  - {at: 850ms, crash: s1}
  - {at: 900ms, restart: s5}
  - {at: 900ms, heal: }
  - {at: 900ms, timer: {node: s5, after: 10ms}}
  - {at: 1s, timer: {node: s5, after: 10ms}}
  - {at: 1100ms, timer: {node: s2, after: 10ms}}
beats:
  - {skip: all}
  - at: 700ms
    say: "What if leader s1 adds one more entry before its crash?"
    why: "3 of 5 nodes have `x=2` from term 2. But leader s1 hasn't committed it yet."
    check: s1.leads and s3.log_has("x=2") and s1.commit <= 1
  - at: 755ms
    say: "s1 stores `y=4`, an entry of its own term 4."
    why: "To commit `x=2`, s1 needs such an entry. In etcd, a new leader adds one at once."
  - see: entry.can
    say: "s1 commits `y=4`. This also commits `x=2`."
    why: "A majority has this entry of s1's own term. No node without it can win an election."
  - {at: 850ms, say: "Leader s1 crashes.", why: "This time, s1 has committed `x=2`."}
  - {at: 900ms, say: "s5 restarts, and the partition ends.", why: "s5 still has `x=3` from term 3. It doesn't know about term 4."}
  - message: [s4, s5]
    say: "s5 asks for votes in term 4, and loses."
    why: "s2 and s3 have already voted for s1 in term 4. So s5 gets only 2 of 5 votes."
  - message: [s4, s5]
    say: "s5 tries again in term 5, and loses again."
    why: "Now s2 and s3 have newer logs. Their logs end with term 4, and s5's log with term 3."
  - {see: elect.win, why: "Nobody has won term 5, so s2 has started term 6. s2 has `x=2`."}
  - see: log.drop
    say: "s2 sends its entries. So s5 deletes `x=3`."
    why: "Followers copy the leader's log. `x=3` was never committed, so s5 can delete it."
  - see: stays
    say: "This time, `x=2` is safe."
    why: "A leader commits an older entry only together with an entry of its own term."
