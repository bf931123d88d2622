"""Collect the requests and answers of clients from a trace, as a history for `check`.

A client can send a request several times. These attempts are one operation, which lasts from the first attempt to the
first final answer. If the nodes refused every attempt, the operation never took effect, so the history leaves it out.
All other operations without an answer may have taken effect.

Logs can contain entries that no client requested. Either the run began with these entries, or a leader created them.
Clients can read their values, so such entries count as unanswered operations of the client `NOBODY`.

The check can't handle two kinds of keys. A key with a lease can disappear without a request. And if a transaction
compares revisions, the keys' values don't explain the transaction's result. The check skips both kinds of keys. It also
skips each key that shares a transaction with such a key. `left_out` gives the reasons.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from msgspec import UNSET, Struct

from raftlab.core.events import (
    ClientAnswered,
    ClientAsked,
    ClusterCreated,
    EntriesAppended,
    Event,
    ReadAnswered,
    RequestAccepted,
)
from raftlab.core.linearizability.check import partitions
from raftlab.core.linearizability.operation import ADD, DELETE, READ, TRANSACTION, WRITE, Operation, Value
from raftlab.core.log import Entry
from raftlab.core.operations import Add, Delete, Get, Put, Transaction, as_integer, parse
from raftlab.core.times import format_us
from raftlab.language import tr

NOBODY = "nobody"
"""The client name for entries that no client requested."""


class _Request(Struct):
    """A request without a final answer. `attempts` counts the attempts that no node has refused."""

    client: str
    text: str
    reads: str | None
    invoke: int
    attempts: int = 0
    accepted: bool = False


class ClientHistory:
    """Collects the operations of clients from a trace, for `check`. Trace positions serve as times.

    Pass each event to `observe`. For more speed, skip the events whose type is not in `handlers`.
    Serializable reads are allowed to return old values. So they go to the list `serializable`, and not to `check`.
    """

    def __init__(self) -> None:
        self.serializable: list[Operation] = []
        self.handlers: dict[type[Event], Callable[[int, Any], None]] = {
            ClusterCreated: self._created,
            ClientAsked: self._asked,
            RequestAccepted: self._accepted,
            ClientAnswered: self._answered,
            ReadAnswered: self._read,
            EntriesAppended: self._appended,
        }
        self._settled: list[Operation] = []
        self._open: dict[tuple[str, int], _Request] = {}
        self._uncheckable: dict[str, str] = {}
        self._times: dict[int, int] = {}

    def observe(self, position: int, event: Event) -> None:
        """Update the history with the next event, which is at `position` in the trace."""
        handler = self.handlers.get(type(event))
        if handler is not None:
            handler(position, event)

    def operations(self) -> list[Operation]:
        """Return the operations that `check` can handle, grouped by key. Leave out serializable reads."""
        return [it for keys, members in self._groups() if not self._why_not(keys) for it in members]

    def left_out(self) -> dict[str, str]:
        """Return the keys that can't be checked, and why."""
        found = ((key, self._why_not(keys)) for keys, _ in self._groups() for key in keys)
        return {key: reason for key, reason in found if reason}

    def when(self, position: int) -> str:
        """Return the time of a trace position as text, for the explanations of `check`."""
        return format_us(self._times[position])

    def _groups(self) -> list[tuple[tuple[str, ...], list[Operation]]]:
        lost = [
            self._operation(request, None, UNSET)
            for request in self._open.values()
            if request.reads is None and (request.accepted or request.attempts > 0)
        ]
        return partitions([*self._settled, *(it for it in lost if it is not None)])

    def _why_not(self, keys: tuple[str, ...]) -> str:
        return next((self._uncheckable[key] for key in keys if key in self._uncheckable), "")

    # --- events ------------------------------------------------------------------------------------------------------

    def _created(self, position: int, event: ClusterCreated) -> None:
        entries = dict.fromkeys(entry for history in event.histories.values() for entry in history.log)
        self._nobody_asked(position, event.at_us, tuple(entries))

    def _appended(self, position: int, event: EntriesAppended) -> None:
        # Count each entry only once. Only the leader's event has the rule "accept_proposal".
        if event.rule == "accept_proposal":
            self._nobody_asked(position, event.at_us, event.entries)

    def _nobody_asked(self, position: int, at_us: int, entries: tuple[Entry, ...]) -> None:
        self._times[position] = at_us
        for entry in entries:
            if entry.kind == "normal":
                operation = self._operation(_Request(NOBODY, entry.text, None, position), None, UNSET)
                if operation is not None and operation.kind != READ:
                    self._settled.append(operation)

    def _asked(self, position: int, event: ClientAsked) -> None:
        name = (event.client, event.sequence)
        request = self._open.get(name)
        if request is None:
            request = self._open[name] = _Request(event.client, event.text, event.reads, position)
            self._times[position] = event.at_us
        request.attempts += 1

    def _accepted(self, position: int, event: RequestAccepted) -> None:
        request = self._open.get((event.client, event.sequence))
        if request is not None:
            request.accepted = True

    def _answered(self, position: int, event: ClientAnswered) -> None:
        name = (event.client, event.sequence)
        request = self._open.get(name)
        if request is None:
            return  # The request already has its final answer.
        if event.outcome == "ok":
            self._settle(position, event, name, event.answer)
        elif event.outcome != "unknown":
            request.attempts -= 1

    def _read(self, position: int, event: ReadAnswered) -> None:
        if (event.client, event.sequence) in self._open:
            self._settle(position, event, (event.client, event.sequence), event.value)

    def _settle(self, position: int, event: Event, name: tuple[str, int], answer: Value) -> None:
        request = self._open.pop(name)
        self._times[position] = event.at_us
        operation = self._operation(request, position, answer)
        if operation is not None:
            (self.serializable if request.reads == "serializable" else self._settled).append(operation)

    # --- operations --------------------------------------------------------------------------------------------------

    def _operation(self, request: _Request, complete: int | None, answer: Any) -> Operation | None:
        """Return the operation of a request, or None if it has no key. If there was no answer, `answer` is UNSET."""
        client, invoke, is_answered = request.client, request.invoke, complete is not None
        if request.reads is not None:
            return Operation(client, request.text, READ, invoke, complete, output=answer)
        asked = parse(request.text)
        if isinstance(asked, Transaction):
            return self._transaction(request, asked, complete, answer)
        if isinstance(asked, Put):
            if asked.lease is not None:
                self._uncheckable[asked.key] = tr("attached to a lease")
            return Operation(client, asked.key, WRITE, invoke, complete, asked.value)
        if isinstance(asked, Get):
            return Operation(client, asked.key, READ, invoke, complete, output=answer)
        if isinstance(asked, Delete):
            succeeded = {"1": True, "0": False}.get(answer) if is_answered else None
            return Operation(client, asked.key, DELETE, invoke, complete, succeeded=succeeded)
        if isinstance(asked, Add):
            amount = str(asked.amount)
            if not is_answered or answer is None:
                return Operation(client, asked.key, ADD, invoke, complete, amount)
            if as_integer(answer) is None:
                return Operation(client, asked.key, ADD, invoke, complete, amount, succeeded=False)
            return Operation(client, asked.key, ADD, invoke, complete, amount, answer)
        return None

    def _transaction(self, request: _Request, asked: Transaction, complete: int | None, answer: Any) -> Operation:
        parts = (*asked.comparisons, *asked.then, *asked.otherwise)
        if any(it.subject == "revision" for it in asked.comparisons):
            self._uncheckable.update((it.key, tr("a transaction compares revisions")) for it in parts)
        for it in parts:
            if isinstance(it, Put) and it.lease is not None:
                self._uncheckable[it.key] = tr("attached to a lease")
        return Operation(request.client, "", TRANSACTION, request.invoke, complete, output=answer, text=request.text)
