"""Check if a cluster gave answers that a single node could give. This is linearizability (dissertation 6.3, 6.4).

`ClientHistory` collects the operations from a trace, and `check(operations)` gives a verdict for each key. The check
uses only the requests and answers of clients, and nothing from inside the cluster.
"""

from __future__ import annotations

from raftlab.core.linearizability.check import STEPS, check, partitions
from raftlab.core.linearizability.evidence import Overwritten, overwritten
from raftlab.core.linearizability.history import NOBODY, ClientHistory
from raftlab.core.linearizability.operation import CheckOutcome, Operation, Value, Verdict

__all__ = [
    "NOBODY",
    "STEPS",
    "CheckOutcome",
    "ClientHistory",
    "Operation",
    "Overwritten",
    "Value",
    "Verdict",
    "check",
    "overwritten",
    "partitions",
]  # fmt: skip
