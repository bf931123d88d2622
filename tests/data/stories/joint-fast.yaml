# Like the scenario joint-consensus, but all nodes get "old+new" at the same time.
title: Replace all three nodes
topic: members
teaches: Joint consensus can safely replace all voters. While the leader uses both lists of voters, a commit needs a majority of each list.
nodes: 3
seed: 7
until: 4s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: "x=1000"}  # A long command makes all entries wide enough for "old+new".
  - {at: 2s, members: {voters: [n4, n5, n6], mode: joint}}
  - {at: 2200ms, remove: n1}
  - {at: 2200ms, remove: n2}
  - {at: 2200ms, remove: n3}
beats:
  - {skip: all}
  - {see: conf.joint, say: "So entry 3 has both lists."}
  - {see: conf.yes, say: "4 of 6 nodes confirm entry 3."}
  - conf.yes
  - stays
