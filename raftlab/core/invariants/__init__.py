"""Check the invariants of Raft: the things that must always be true in a cluster.

The checker reads only events, and uses no code of the engine. It keeps its own record of logs, terms, votes, disks and
state machines. It checks these invariants:

- The paper has five (Figure 3): Election Safety, Leader Append-Only, Log Matching, Leader Completeness and State
  Machine Safety.
- Monotonic Term, Monotonic Commit, Monotonic Match: On a running node, the term, the commit index and matchIndex never
  decrease.
- Vote Once: A node votes only once in a term, even if it crashes in between.
- Election Quorum: A leader has the votes of a majority.
- Quorum Commit: A majority has each committed entry on disk.
- Joint Quorum: In a joint configuration, each election and each commit needs two majorities.
- Own Term: A leader commits an entry by counting its copies only if the entry is from the leader's term (5.4.2).
- Candidate Term: No log has an entry of a term before a node has won this term.
- Linearizable Read: A read never returns an older state than a client knew when the read began.
- At Most Once: A request takes effect only once, even if the client sends it several times.

`branches` stores the logs, and `mirror` stores what the checker knows about one node. The other modules check the
invariants, and `checker` passes the events to them.

An imported trace is incomplete. You can recognize it by a ClusterCreated event without nodes. For such a trace, only
the paper's five invariants and Vote Once are checked. The package `recorded` checks recordings of a user's own Raft.
"""

from __future__ import annotations

from raftlab.core.invariants.broken import Broken
from raftlab.core.invariants.checker import Checker

__all__ = ["Broken", "Checker"]
