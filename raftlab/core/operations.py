"""Parse the commands for the state machine. The text of an entry can have these forms:

    x=3                  Write a value.
    x=3 @L1              Write a value, and attach the key to the lease L1.
    get x                Read a key when this entry is applied.
    del x                Delete a key.
    add x 1              Add to an integer. A missing key counts as 0.
    x=3; del y           Do several operations in one revision.
    if x==3 and y exists then x=4; y=5 else z=1        Run a transaction. The `else` part is optional.
    lease grant L1 10s   Create a lease.
    lease revoke L1      End a lease, and delete its keys.
    compact 5            Make the revisions before 5 unreadable.

There are three kinds of comparisons:
- `x==3` compares the value. You can also use != < > <= >=. If both sides are integers, the machine compares numbers.
  Otherwise, it compares texts.
- `rev(x)==7` compares the revision of the key's last change. A missing key has revision 0.
- `x exists` and `x missing` test whether the key exists.

A key consists of letters, digits and the characters `_./:#-`. A value can contain spaces, but no `;`. In a transaction,
a value can't contain ` then ` or ` else `. The parser ignores spaces around keys and values.

Scenarios and imported logs can contain any text. A text is `Opaque` if it doesn't look like an operation. Such a text
changes nothing. A text is `Malformed` if it begins like an operation but has a mistake. Parsing never raises an error,
because every node must be able to apply every entry.
"""

from __future__ import annotations

import operator
import re
from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final

from msgspec import Struct

from raftlab.core.times import parse_duration
from raftlab.language import stored


class Put(Struct, frozen=True, gc=False):
    """Store a value under a key. With a `lease`, the key is deleted when the lease ends."""

    key: str
    value: str
    lease: str | None = None


class Delete(Struct, frozen=True, gc=False):
    """Remove a key."""

    key: str


class Get(Struct, frozen=True, gc=False):
    """Read a key."""

    key: str


class Add(Struct, frozen=True, gc=False):
    """Add an integer to the value of a key."""

    key: str
    amount: int


class Comparison(Struct, frozen=True, gc=False):
    """One condition of a transaction. `subject` is "value", "revision" or "existence".

    `relation` is ==, !=, <, >, <= or >=. For "existence", == means that the key exists, and != that it is missing.
    """

    subject: str
    key: str
    relation: str
    operand: str = ""

    def holds(self, value: str | None, revision: int) -> bool:
        """Return whether the comparison is true for a key's value and last revision. A missing key has the value None.

        As in etcd, every comparison with the value of a missing key is false, even `!=`.
        """
        compare = _RELATIONS[self.relation]
        if self.subject == "existence":
            return compare(value is not None, True)
        if self.subject == "revision":
            return compare(revision, int(self.operand))
        if value is None:
            return False
        number, wanted = as_integer(value), as_integer(self.operand)
        if number is None or wanted is None:
            return compare(value, self.operand)
        return compare(number, wanted)


class Transaction(Struct, frozen=True):
    """Run `then` if all comparisons are true. If one is false, run `otherwise`. All changes share one revision."""

    comparisons: tuple[Comparison, ...]
    then: tuple[Simple, ...]
    otherwise: tuple[Simple, ...] = ()


class Grant(Struct, frozen=True, gc=False):
    """Create a lease that lasts ttl_us microseconds, or longer if a client keeps it alive."""

    lease: str
    ttl_us: int


class Revoke(Struct, frozen=True, gc=False):
    """End a lease, and delete all its keys."""

    lease: str


class Compact(Struct, frozen=True, gc=False):
    """Make the revisions before `revision` unreadable."""

    revision: int


class Opaque(Struct, frozen=True, gc=False):
    """Text without a meaning for the state machine."""


class Malformed(Struct, frozen=True, gc=False):
    """Text that begins like an operation, but contains a mistake. `reason` says what to write."""

    reason: str


Simple = Put | Delete | Get
AnyOperation = Put | Delete | Get | Add | Transaction | Grant | Revoke | Compact | Opaque | Malformed

_RELATIONS: Final[dict[str, Callable[[Any, Any], bool]]] = {
    "==": operator.eq, "!=": operator.ne, "<": operator.lt, ">": operator.gt, "<=": operator.le, ">=": operator.ge,
}  # fmt: skip
_MOST_DIGITS: Final = 100
_LONGEST_US: Final = 2**53
"""Some JSON readers round integers above this limit. The limit is about 285 years."""

_OPAQUE: Final = Opaque()
_KEY = r"([\w./:#-]+)"
_put = re.compile(rf"{_KEY}\s*=(?!=)([^;]*?)(?:\s+@{_KEY})?", re.DOTALL)
_value_comparison = re.compile(rf"{_KEY}\s*(==|!=|<=|>=|<|>)\s*(.+)", re.DOTALL)
_revision_comparison = re.compile(rf"rev\(\s*{_KEY}\s*\)\s*(==|!=|<=|>=|<|>)\s*(\d{{1,{_MOST_DIGITS}}})", re.ASCII)
_existence = re.compile(rf"{_KEY}\s+(exists|missing)")
_and, _then, _else = re.compile(r"\s+and\s+"), re.compile(r"\s+then\s+"), re.compile(r"\s+else\s+")
_key = re.compile(_KEY)


def plain_put(text: str) -> tuple[str, str] | None:
    """Return the key and the value of a simple write such as `x=3`, or None for any other text.

    Most entries are simple writes. With a regular expression, applying such an entry would take twice as long.
    """
    key, equals, value = text.partition("=")
    if equals and value.isalnum() and (key.isalnum() or (key.isascii() and key.isidentifier())):
        return key, value
    return None


@lru_cache(maxsize=1024)
def parse(text: str) -> AnyOperation:
    """Return the operation in the text of an entry. This never raises an error."""
    text = text.strip()
    words = text.split(None, 2)
    reader = _READERS.get(words[0]) if words else None
    if reader is not None and not text[len(words[0]) :].lstrip().startswith("="):  # `get = 5` writes the key `get`.
        return reader(text, words)
    if ";" in text:
        return _several(text)
    return _simple(text) or _OPAQUE


def wrong_key(text: str) -> str:
    """Return why the command `get KEY` doesn't accept this key, or "" if the key is valid."""
    if _key.fullmatch(text):
        return ""
    return stored(
        "{text!r} is not a valid key. A key can have only letters, digits and the characters `_./:#-`", text=text
    )


def as_integer(text: str) -> int | None:
    """Return the text as an integer, or None if the text is not an integer or has too many digits."""
    digits = text.removeprefix("-")
    if digits.isascii() and digits.isdecimal() and len(digits) <= _MOST_DIGITS:
        return int(text)
    return None


def _simple(text: str) -> Simple | None:
    """Parse `x=3`, `del x` or `get x`. Return None for any other text."""
    found = _put.fullmatch(text)
    if found is not None:
        return Put(found[1], found[2].strip(), found[3])
    words = text.split()
    if len(words) == 2 and words[0] in ("del", "get") and _key.fullmatch(words[1]):
        return Delete(words[1]) if words[0] == "del" else Get(words[1])
    return None


def _read_simple(text: str, words: list[str]) -> AnyOperation:
    if ";" in text:
        return _several(text)
    return _simple(text) or Malformed(
        stored("{text!r} isn't valid. Write `{verb}` and one key, as in `{verb} x`", text=text, verb=words[0])
    )


def _several(text: str) -> AnyOperation:
    """Parse several operations, such as `x=3; del y`. If no part is an operation, the text is Opaque."""
    found = _operations(text)
    if isinstance(found, Malformed):
        return found if any(_simple(part.strip()) for part in text.split(";")) else _OPAQUE
    return Transaction((), found)


def _read_add(text: str, words: list[str]) -> AnyOperation:
    amount = as_integer(words[2]) if len(words) == 3 and _key.fullmatch(words[1]) else None
    if amount is None:
        return Malformed(stored("{text!r} isn't valid. Write `add`, a key and an integer, as in `add x 1`", text=text))
    return Add(words[1], amount)


def _read_compact(text: str, words: list[str]) -> AnyOperation:
    revision = as_integer(words[1]) if len(words) == 2 else None
    if revision is None:
        return Malformed(stored("{text!r} isn't valid. Write `compact` and a revision, as in `compact 5`", text=text))
    return Compact(revision)


def _read_lease(text: str, words: list[str]) -> AnyOperation:
    parts = text.split()
    if len(parts) == 3 and parts[1] == "revoke" and _key.fullmatch(parts[2]):
        return Revoke(parts[2])
    if len(parts) == 4 and parts[1] == "grant" and _key.fullmatch(parts[2]):
        try:
            ttl_us = parse_duration(parts[3]) if len(parts[3]) <= _MOST_DIGITS else 0
        except ValueError as error:
            return Malformed(str(error))
        if parts[3].isdecimal() or not 0 < ttl_us < _LONGEST_US:  # etcdctl would read a bare number as seconds.
            return Malformed(stored("{time!r} isn't a valid time for a lease: write a time such as 10s", time=parts[3]))
        return Grant(parts[2], ttl_us)
    return Malformed(stored("{text!r} isn't valid. Write `lease grant L1 10s` or `lease revoke L1`", text=text))


def _read_transaction(text: str, words: list[str]) -> AnyOperation:
    head, *branches = _then.split(text[len(words[0]) :].strip(), 1)
    if not branches:
        return Malformed(
            stored("{text!r} isn't valid. Write a transaction such as `if x==3 then x=4 else z=1`", text=text)
        )
    comparisons = []
    for part in _and.split(head):
        comparison = _comparison(part.strip())
        if comparison is None:
            return Malformed(
                stored("{part!r} isn't a comparison: write `x==3`, `rev(x)==7`, `x exists` or `x missing`", part=part)
            )
        comparisons.append(comparison)
    then, *others = _else.split(branches[0], 1)
    first, second = _operations(then), _operations(others[0]) if others else ()
    if isinstance(first, Malformed):
        return first
    return second if isinstance(second, Malformed) else Transaction(tuple(comparisons), first, second)


def _comparison(text: str) -> Comparison | None:
    found = _existence.fullmatch(text)
    if found is not None:
        return Comparison("existence", found[1], "==" if found[2] == "exists" else "!=")
    found = _revision_comparison.fullmatch(text)
    if found is not None:
        return Comparison("revision", found[1], found[2], found[3])
    found = _value_comparison.fullmatch(text)
    return None if found is None else Comparison("value", found[1], found[2], found[3])


def _operations(text: str) -> tuple[Simple, ...] | Malformed:
    """Parse the operations of one branch of a transaction.

    As in etcd, a branch can't write a key twice, because both writes would have the same revision.
    """
    found: list[Simple] = []
    written: set[str] = set()
    for part in filter(None, map(str.strip, text.split(";"))):
        operation = _simple(part)
        if operation is None:
            return Malformed(stored("{part!r} can't be in a transaction: write `x=3`, `del x` or `get x`", part=part))
        if not isinstance(operation, Get):
            if operation.key in written:
                return Malformed(
                    stored("the transaction changes {key} twice: remove one of the changes", key=operation.key)
                )
            written.add(operation.key)
        found.append(operation)
    return (
        tuple(found) if found else Malformed(stored("nothing follows `then` or `else`: write at least one operation"))
    )


_READERS: Final[dict[str, Callable[[str, list[str]], AnyOperation]]] = {
    "if": _read_transaction, "lease": _read_lease, "compact": _read_compact, "add": _read_add,
    "del": _read_simple, "get": _read_simple,
}  # fmt: skip
