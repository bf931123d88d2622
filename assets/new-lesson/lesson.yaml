# The clusters and steps of this lesson. Its words are in text.en.md.
minutes: 5

clusters:
  three: {nodes: 3, seed: 1}

steps:
  - watch: first-leader
    until: leader is not None

  - predict: one-crash
    options: [commits, waits]
    answer: commits
    then: [{crash: n3}, {propose: "x=1"}]
    shows: commit >= 1

  - act: catch-up
    allow: [crash, restart]
    goal: all(n.log_has("x=1") for n in nodes)
    fail: {too-few: len(up) < 2}
    hints: 1
    do: [{wait: 100ms}]
    solution: [{restart: n3}]
    wrong:
      - {path: [{crash: leader}], leads-to: too-few}
      - {path: [{wait: 31s}], leads-to: late}

  - read: summary
