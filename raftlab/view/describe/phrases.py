"""Parts of sentences that several kinds of event share."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any, TypeAlias, TypeVar

from raftlab.core.events import Event
from raftlab.core.times import format_span
from raftlab.view.message_words import code

if TYPE_CHECKING:
    from raftlab.core.machine import Result

Kind = TypeVar("Kind", bound=Event)
Tell: TypeAlias = Callable[[Any], str]
Words: TypeAlias = dict[type[Event], Tell]
"""The function that makes a kind of event's sentence."""


def short(kind: type[Kind], tell: Callable[[Kind], str]) -> tuple[type[Event], Tell]:
    """Return the row of a table for a kind of event that needs only one expression."""
    return kind, tell


def capital(sentence: str) -> str:
    """Return the sentence with a capital letter in front."""
    return sentence[:1].upper() + sentence[1:]


def listed(words: Iterable[str]) -> str:
    """Return "a", "a and b" or "a, b and c"."""
    *first, last = words
    return f"{', '.join(first)} and {last}" if first else last


def client_name(client: str) -> str:
    """Return "client c1", or "you" for the person at the keyboard."""
    return "you" if client == "you" else f"client {client}"


def request_of(client: str, sequence: int) -> str:
    """Return "request 3 of client c1" or "your request 3"."""
    return f"your request {sequence}" if client == "you" else f"request {sequence} of client {client}"


def read_name(context: str, node: str | None = None) -> str:
    """Return "read 3 of client c1" for our engine's `c1/3@n1`, and "... at n2" if the client asked another node.

    A foreign source's name for a read stays as it is.
    """
    client, _, rest = context.partition("/")
    sequence, _, name = rest.partition("@")
    if not (client and sequence.isdecimal() and name):
        return f"read {context}"
    at = "" if name == node else f" at {name}"
    return f"your read request {sequence}{at}" if client == "you" else f"read {sequence} of client {client}{at}"


def change_text(key: str, value: str | None) -> str:
    """Return what has happened to a key."""
    return f"{code(key)} is deleted" if value is None else f"{code(key)} is now {code(value)}"


def result_text(result: Result) -> str:
    """Return what an applied entry has done, or "" if it has done nothing."""
    if result.outcome == "repeated":
        return "the client has sent this before, so nothing changes"
    if result.outcome == "error":
        return f"error, {result.answer}"
    parts = [change_text(change.key, change.value) for change in result.changes]
    lease = result.lease
    if lease is not None:
        parts.append(f"lease {lease.lease} {'ends' if lease.ttl_us is None else f'lasts {format_span(lease.ttl_us)}'}")
    if result.compacted:
        parts.append(f"values from before revision {result.compacted} are deleted")
    if not parts and result.answer is not None:
        parts.append(f"the answer is {code(result.answer)}")
    if result.outcome == "else":
        return f"the condition is false, so {listed(parts) if parts else 'nothing changes'}"
    return ", ".join(parts)
