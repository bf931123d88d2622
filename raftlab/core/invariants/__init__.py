"""Check the invariants of Raft: the things that must always be true in a cluster.

The checker reads only events, and uses no code of the engine. It keeps its own record of logs, terms, votes, disks and
state machines. It checks these invariants:

- The paper's five (Figure 3): Election Safety, Leader Append-Only, Log Matching, Leader Completeness and State
  Machine Safety.
- Monotonic Term, Monotonic Commit, Monotonic Match: On a running node, the term, the commit index and matchIndex never
  decrease.
- Vote Once: A node votes only once in a term, even if it crashes in between.
- Election Quorum: A leader has the votes of a majority.
- Quorum Commit: A majority has each committed entry on disk.
- Joint Quorum: In a joint configuration, each election and each commit needs two majorities.
- Own Term: A leader commits an entry of an older term only together with an entry of its own term (5.4.2).
- Candidate Term: Entries of a term appear only after a node has won the election of this term.
- Linearizable Read: If a client has seen a state, no later linearizable read returns an older state.
- At Most Once: With a session, a request takes effect only once, even if the client sends it several times.

`branches` stores the logs, and `mirror` stores what the checker knows about one node. The other modules check the
invariants, and `checker` passes the events to these modules.

An imported trace is incomplete. Its ClusterCreated event has no nodes. In such a trace, the checker checks only the
paper's five invariants and Vote Once. The package `recorded` checks recordings of a user's own Raft.
"""

from __future__ import annotations

from raftlab.core.invariants.broken import Broken
from raftlab.core.invariants.checker import Checker

__all__ = ["Broken", "Checker"]
