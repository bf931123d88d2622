"""A fact is a parsed line or record from a file of etcd. A stream is a list of facts in their original order."""

from __future__ import annotations

from typing import Any

from msgspec import Struct


class Fact(Struct, eq=False):
    """One parsed line or record. `node` is the id that etcd uses, not the name in the trace.

    `form` is the kind of line, such as "vote_sent" (see etcd/raft_lines.py), and `args` are the values in it. `payload`
    is a captured message, a WAL record or a poll. The facts in `needs` must come earlier in the trace. `is_done` says
    whether the fact is already handled. `position` is the position of its event, if later events need it as their
    cause. `sending` and `arrival` link the two ends of a message. If the stamp has only whole seconds, the real
    time can be up to `uncertainty_us` after `at_us`.
    """

    source: int
    line: int
    at_us: int
    stamp: str
    node: str
    form: str
    args: tuple[str, ...] = ()
    needs: tuple[Fact, ...] = ()
    sending: Fact | None = None
    arrival: Fact | None = None
    is_done: bool = False
    position: int | None = None
    payload: Any = None
    uncertainty_us: int = 0


class Stream(Struct, eq=False):
    """The facts from one node or one capture, in their original order.

    `clock` names the source of the times: a node's id, "tap" (captured messages) or "poller". It is None for a WAL,
    which has no times. `node` is the id of the node that all facts are about, or "". `resolution_us` is the precision
    of the time stamps. `end_us` is the time of the node's last known line, which can come after the last fact.
    """

    facts: list[Fact]
    clock: str | None
    node: str = ""
    resolution_us: int = 1_000
    end_us: int = 0

    def give_to(self, node: str) -> None:
        """Record that the node with this id has written all facts, with its own clock."""
        self.node = self.clock = node
        for fact in self.facts:
            fact.node = node
