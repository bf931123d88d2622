# Runs that are hard to draw: two leaders in one term, a repair that also moves a commit index, and a late answer.
minutes: 2
log-checks: true

clusters:
  twins:
    nodes: 3
    seed: 1
    off: [forget-vote-at-restart]
    parameters: {election-timeout: 2s-4s, heartbeat-interval: 300ms}
    link: {latency: 50ms, jitter: 0ms}
    script:
      - {at: 0s, crash: n3}
      - {at: 0s, timer: {node: n1, after: 20ms}}
      - {at: 300ms, partition: [[n1], [n2, n3]]}
      - {at: 300ms, crash: n2}
      - {at: 310ms, restart: n2}
      - {at: 310ms, restart: n3}
      - {at: 310ms, timer: {node: n3, after: 20ms}}
  careful:
    nodes: 3
    seed: 1
    parameters: {election-timeout: 400ms-800ms, heartbeat-interval: 250ms}
    link: {latency: 40ms, jitter: 0ms}
    script: [{at: 0s, timer: {node: n1, after: 5ms}}]
  # n2 confirms two entries in term 1, and this answer takes 2 s. n3 replaces both entries in term 2. n1 leads term 3.
  old-answer:
    nodes: 5
    seed: 1
    link: {latency: 40ms, jitter: 0ms}
    parameters: {election-timeout: 4s, heartbeat-interval: 250ms}
    script:
      - {at: 0s, timer: {node: n1, after: 5ms}}
      - {at: 200ms, partition: [[n1, n2], [n3, n4, n5]]}
      - {at: 200ms, propose: "a=5"}
      - {at: 210ms, propose: "b=6"}
      - {at: 245ms, link: {from: n2, to: n1, latency: 2s, reorder: true}}
      - {at: 255ms, link: {from: n2, to: n1, latency: 40ms, reorder: true}}
      - {at: 300ms, timer: {node: n3, after: 5ms}}
      - {at: 500ms, heal: }
      - {at: 750ms, propose: {text: "c=8", node: n3}}
      - {at: 1100ms, timer: {node: n1, after: 5ms}}

steps:
  - predict: one-entry-two-commands
    show: [twins]
    do:
      - {until: len(leaders) == 2, within: 2s}
      - {wait: 100ms}
      - {propose: {text: "x=7", node: n1}}
      - {propose: {text: "x=9", node: n3}}
      - {until: n2.value("x") == "9", within: 2s}
      - {wait: 100ms}
    options: [replaced, both-stay]
    answer: both-stay
    then: [{heal: }]
    shows: not cut and n1.value("x") == "7" and n3.value("x") == "9"
    within: 3s
    beats:
      - {see: broken, say: "n2 confirms entry 1, so n1 commits `x=7`.", why: "n2 has `x=9` with the same index and term, so it sees no difference."}
      - {see: broken, say: "n1 has `x=7`, but n2 and n3 have `x=9`."}
      - {see: stays, why: "Neither leader sees a higher term, so neither steps down."}

  # Only n1 has x=20. n3 is a new leader, so its heartbeat checks its last entry.
  - watch: wrong-entry
    show: [careful]
    tables: {values: [x], commits: [n1, n2, n3]}
    on-the-way: [n3, n1]
    do:
      - {until: leader is not None, within: 2s}
      - {wait: 100ms}
      - {propose: "x=10"}
      - {until: all(n.value("x") == "10" for n in nodes), within: 2s}
      - {partition: [[n1], [n2, n3]]}
      - {propose: {text: "x=20", node: n1}}
      - {wait: 50ms}
      - {crash: n1}
      - {heal: }
      - {timer: {node: n2, after: 10ms}}
      - {until: n3.leader == "n2", within: 1s}
      - {propose: "x=30"}
      - {until: n3.value("x") == "30", within: 2s}
      - {timer: {node: n3, after: 10ms}}
      - {until: n2.leader == "n3", within: 1s}
      - {wait: 60ms}
      - {restart: n1}
      - {until: kind == "MessageSent" and event.to == "n1", within: 1s}
      - {wait: 10ms}
    until: n1.value("x") == "30"
    within: 1s
    beats:
      - {skip: all}
      - {at: 40ms, say: "n1 refuses the heartbeat, because its entry 2 is different.", why: "So its commit index stays 0."}
      - {at: 115ms, say: "n1 replaces `x=20` with `x=30`.", why: "Now its log matches, so it takes the commit index 2."}
      - {skip: stays}

  - watch: slow-answer
    show: [old-answer]
    on-the-way: [n2, n1]
    do: [{wait: 290ms}]
    until: logs_equal and n1.leads and n1.term == 3
    within: 2s

  - read: still-on-its-way
    on-the-way: [n2, n1]
