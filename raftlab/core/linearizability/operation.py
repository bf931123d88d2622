"""The operations of clients, and the verdicts about them.

Moments (`invoke`, `complete`) are integers: trace positions (from 0) or microseconds. Only their order counts. An
operation is before another one if its answer has a smaller moment than the other's request. Otherwise, the two are
concurrent. A client can have several open operations.
"""

from __future__ import annotations

from enum import Enum

from msgspec import UNSET, Struct, UnsetType

from raftlab.core.operations import Transaction, parse

Value = str | None
"""The value of a key. None: the key doesn't exist."""

WRITE, DELETE, READ, ADD, SWAP, TRANSACTION = "write", "delete", "read", "add", "swap", "transaction"


class Operation(Struct, frozen=True, gc=False, omit_defaults=True):
    """What a client requested, when, and which answer it got.

    If `complete` is None, there was no answer, so the operation takes effect at any moment after `invoke`, or never.
    Refused operations never take effect, so they are not in a history.

    - "write": `key` becomes `value`.
    - "delete": `key` holds nothing any more; `succeeded` tells whether the key had a value.
    - "read": `output` is the value that the client got.
    - "add": the integer in `key` grows by `value`; `output` is the new integer. A key that holds nothing counts as 0.
      If `succeeded` is False, the value is not an integer and doesn't change.
    - "swap" (compare and swap): if `key` holds `expected`, it becomes `value`; `succeeded` tells whether it did.
    - "transaction": what `text` says (see raftlab.core.operations); `key` is empty, `output` is the answer, and
      `succeeded` tells whether its comparisons held.

    If `output` is UNSET or `succeeded` is None, that part of the answer is unknown, so every value fits.
    """

    client: str
    key: str
    kind: str
    invoke: int
    complete: int | None = None
    value: Value = None
    output: Value | UnsetType = UNSET
    expected: Value = None
    succeeded: bool | None = None
    text: str = ""

    @property
    def keys(self) -> tuple[str, ...]:
        """The keys of the operation, each once, in the order of the text."""
        if self.kind != TRANSACTION:
            return (self.key,)
        found = parse(self.text)
        assert isinstance(found, Transaction), f"{self.text!r} is no transaction"
        parts = (*found.comparisons, *found.then, *found.otherwise)
        return tuple(dict.fromkeys(part.key for part in parts))


class Outcome(Enum):
    """The result of a check. UNKNOWN means that the search needed too many steps."""

    LINEARIZABLE = "linearizable"
    VIOLATED = "not linearizable"  # not for people
    UNKNOWN = "unknown"


class Verdict(Struct, frozen=True):
    """The result for one key, or for keys that share a transaction.

    `operations` is the number of operations. `explained` is the number of answers that fit an order: all of them, or
    those before the wrong answer of `offender`. `evidence` has the few operations that prove the contradiction.
    `values` are the values that a read could have returned, if they are known. `words` explains the result in a
    sentence.
    """

    keys: tuple[str, ...]
    outcome: Outcome
    operations: int
    explained: int
    words: str
    offender: Operation | None = None
    evidence: tuple[Operation, ...] = ()
    values: tuple[Value, ...] = ()
