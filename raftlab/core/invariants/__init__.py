"""The checker finds what must never happen in a Raft cluster. It needs only the events.

The checker shares no code with the engine. It has its own logs, terms, votes, disks and state machines, and it
remembers the past. These are its invariants:

- the paper's five (Figure 3): Election Safety, Leader Append-Only, Log Matching, Leader Completeness, State Machine
  Safety;
- Monotonic Term, Monotonic Commit, Monotonic Match: the term, the commit index and matchIndex never fall on a running
  node;
- Vote Once: a node votes only once in a term, even if it crashes in between;
- Election Quorum, Quorum Commit, Joint Quorum: a leader has a majority for its election and for each commit, and two
  majorities in a joint configuration. Only given votes and entries on disk count;
- Own Term: a majority commits only an entry from the leader's own term (5.4.2);
- Candidate Term: a candidate has no entry from its new term, and no log has one before a node wins that term;
- Linearizable Read: a read never returns an older state than a client already knew when the read began;
- At Most Once: a request takes effect only once, even if the client sends it several times.

`branches` has the logs, and `mirror` has the checker's view of one node. Each of the other files has some of the
invariants, and `checker` puts them together.

An imported trace doesn't tell everything: its ClusterCreated names no nodes. There the checker looks only at the
paper's five invariants and at Vote Once. `recorded` has the rules for recordings of somebody's own Raft.
"""

from __future__ import annotations

from raftlab.core.invariants.broken import Broken
from raftlab.core.invariants.checker import Checker

__all__ = ["Broken", "Checker"]
