"""Check the invariants in a recording. A recording shows the states of the nodes, but no messages.

Many things can happen between two states of a node, in an unknown order. So these rules compare states, and not events.
A rule reports only states that are impossible in a correct Raft. Some rules need an `Assumption`, for example
that no line is missing. If the assumption is false for a recording, such a rule reports nothing.
"""

from __future__ import annotations

from raftlab.core.invariants.recorded.checker import Verdict, check_states
from raftlab.core.invariants.recorded.findings import Assumption, Violation
from raftlab.core.invariants.recorded.proofs import Proof
from raftlab.core.invariants.recorded.state import State

__all__ = ["Assumption", "Proof", "State", "Verdict", "Violation", "check_states"]
