# n3's vote request reaches n5 first, then the leader, and then n4 and n2.
title: A transfer with slow vote requests
topic: elections
nodes: 5
seed: 1
workload: {every: 50ms, text: "x={n}", start: 1s}
until: 2500ms
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 2s, transfer: n3}
