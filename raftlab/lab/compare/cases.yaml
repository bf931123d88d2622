# The cases of `raftlab etcd compare`. Each one begins with three nodes that have elected a leader.
#
# Chance decides an election, so the nodes have letters here. A is the first leader. `elect B C` waits until one of these
# two nodes leads, and from then on the winner is called B. Each step is a method of `Side` in side.py.
#
# `known` explains a difference: the key, the answer of the simulation, the answer of etcd, and the reason.
election:
  title: Three nodes elect a leader
  steps: [write A a, write B b]
leader-crash:
  title: The leader crashes
  steps: [write A a, settle, crash A, elect B C, write B b, restart A]
pause:
  title: The leader pauses
  steps: [write A a, settle, pause A, elect B C, write B b, resume A]
lost-majority:
  title: Both followers crash
  steps: [write A a, settle, crash B, crash C, attempt A b, await_step_down A, attempt A c, restart B, elect A, restart C]
  known:
    - key: c
      simulation: refused
      etcd: unknown
      reason: Without a leader, the simulation refuses `c` immediately. etcd waits for a leader until the client stops waiting.
leader-cut-off:
  title: The leader is cut off, with PreVote
  steps: [write A a, settle, cut A, attempt A b, elect B C, write B c, await_step_down A, heal]
leader-cut-off-no-pre-vote:
  title: The leader is cut off, without PreVote
  pre_vote: false
  steps: [write A a, settle, cut A, attempt A b, elect B C, write B c, await_highest_term A, heal]
follower-cut-off:
  title: A follower is cut off, with PreVote
  steps: [write A a, settle, cut C, write A b, await_election C, heal]
follower-cut-off-no-pre-vote:
  title: A follower is cut off, without PreVote
  pre_vote: false
  steps: [write A a, settle, cut C, write A b, await_highest_term C, heal]
add-voter:
  title: A fourth voter joins
  steps: [write A a, add D, write A b]
learner:
  title: A learner joins and becomes a voter, and a follower leaves
  steps: [write A a, add D learner, write A b, settle, promote D, settle, remove C, write A c]
remove-leader:
  title: The leader leaves the cluster
  steps: [write A a, settle, remove A, elect B C, write B b]
transfer:
  title: The leader transfers its leadership
  steps: [write A a, settle, transfer B, elect B, write B b]
snapshot:
  title: A follower misses more than 5,000 entries
  steps: [write A a, settle, crash C, write A b, fill A 5600, restart C]
