"""The operations of clients, and the verdicts about them.

Moments (`invoke`, `complete`) are integers: trace positions (from 0) or microseconds. Only their order matters.
Operation A is before operation B if A's answer comes before B's request. Two operations are concurrent if neither is
before the other. A client can have several open operations.
"""

from __future__ import annotations

from enum import Enum

from msgspec import UNSET, Struct, UnsetType

from raftlab.core.operations import Transaction, parse

Value = str | None
"""The value of a key, or None if the key doesn't exist."""

WRITE, DELETE, READ, ADD, TRANSACTION = "write", "delete", "read", "add", "transaction"


class Operation(Struct, frozen=True, gc=False, omit_defaults=True):
    """A client's request and its answer. `invoke` and `complete` are the moments of the request and the answer.

    If `complete` is None, there was no answer. Then the operation takes effect at any moment after `invoke`, or never.
    Refused requests never take effect, so a history leaves them out.

    `kind` is one of these words:
    - "write": `key` gets the value `value`.
    - "delete": `key` is deleted. `succeeded` says whether the key existed.
    - "read": `output` is the value that the client got.
    - "add": `value` is added to the integer in `key`, and `output` is the sum. A missing key counts as 0. If the key's
      value is not an integer, nothing changes and `succeeded` is False.
    - "transaction": `text` is the transaction (see `core.operations`), and `key` is empty. `output` is the answer.
      `succeeded` says whether the comparisons were true. The transaction must not compare revisions.

    If `output` is UNSET or `succeeded` is None, that part of the answer is unknown. Then every value is valid there.
    """

    client: str
    key: str
    kind: str
    invoke: int
    complete: int | None = None
    value: Value = None
    output: Value | UnsetType = UNSET
    succeeded: bool | None = None
    text: str = ""

    @property
    def keys(self) -> tuple[str, ...]:
        """The keys that the operation uses, without duplicates."""
        if self.kind != TRANSACTION:
            return (self.key,)
        found = parse(self.text)
        assert isinstance(found, Transaction), f"{self.text!r} is no transaction"
        parts = (*found.comparisons, *found.then, *found.otherwise)
        return tuple(dict.fromkeys(part.key for part in parts))


class CheckOutcome(Enum):
    """The result of a check. UNKNOWN means that the search needed too many steps."""

    LINEARIZABLE = "linearizable"
    VIOLATED = "not linearizable"  # not translated
    UNKNOWN = "unknown"


class Verdict(Struct, frozen=True):
    """The result for one key, or for keys that share a transaction.

    `operations` counts all operations. After a violation, `offender` is the operation with the wrong answer.
    `words` explains the result for people.
    """

    keys: tuple[str, ...]
    outcome: CheckOutcome
    operations: int
    words: str
    offender: Operation | None = None
