"""Check if a cluster gave answers that a single node could give. This is linearizability (dissertation 6.3, 6.4).

`ClientHistory` collects the operations from a trace, and `check(operations)` gives a verdict for each key. The check
uses only the requests and answers of clients, and nothing from inside the cluster.
"""

from __future__ import annotations

from raftlab.core.linearizability.check import check, partitions
from raftlab.core.linearizability.history import ClientHistory
from raftlab.core.linearizability.operation import CheckOutcome, Operation, Verdict

__all__ = ["CheckOutcome", "ClientHistory", "Operation", "Verdict", "check", "partitions"]
