# The same start as two-leaders. But n4 crashes before the cable is repaired, so a new leader must repair the logs.
title: A leader repairs a log
topic: the log
teaches: A leader goes back until a follower's entry matches. Then the follower replaces its later entries with the leader's entries.
nodes: 5
seed: 1
until: 3s
parameters: {election-timeout: 1s-2s}
link: {latency: 10ms, jitter: 0ms}
links:  # So n5 gets its check first.
  - {from: n3, to: n2, latency: 11ms}
  - {from: n3, to: n1, latency: 11ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: {text: "x=Ann", node: n1, client: Ann}}
  - {at: 1s, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 1100ms, propose: {text: "y=Bob", node: n1, client: Bob}}
  - {at: 1100ms, timer: {node: n4, after: 200ms}}
  - {at: 1600ms, propose: {text: "y=Eva", node: n4, client: Eva}}
  - {at: 2s, crash: n4}
  - {at: 2100ms, heal: }
  - {at: 2100ms, timer: {node: n3, after: 100ms}}
