"""A fact is a parsed line or record from a file of etcd. A stream is a list of facts in their original order."""

from __future__ import annotations

from typing import Any

from msgspec import Struct


class Fact(Struct, eq=False):
    """One parsed line or record."""

    source: int  # the index of the file
    line: int
    at_us: int
    stamp: str  # the time as the file has written it
    node: str  # etcd's id of the node, not its name in the trace
    form: str  # the kind of line, such as "vote_sent" (see etcd/raft_lines.py)
    args: tuple[str, ...] = ()  # the values in the line (etcd/line_values.py has their names)
    needs: tuple[Fact, ...] = ()  # the facts that must come earlier in the trace
    sending: Fact | None = None  # the fact about the sending of the message that this fact shows
    arrival: Fact | None = None  # the fact about the arrival of the message that this fact shows
    position: int | None = None  # the position of the fact's event, if later events need it as their cause
    payload: Any = None  # a captured message, a WAL record or a poll
    uncertainty_us: int = 0  # If the stamp has only whole seconds, the real time can be this much after `at_us`.
    is_untimed: bool = False  # The line has no time, so `stamp` comes from an earlier line.
    cluster_token: str = ""  # the `--initial-cluster-token` of a process that starts a new cluster

    @property
    def receiver(self) -> str:
        """The node that gets a captured message ("wire"). `node` is its sender."""
        return self.args[0]

    @property
    def new_term(self) -> str:
        """The term in a line about a new role, such as "became_leader"."""
        return self.args[0]

    @property
    def text(self) -> str:
        """The text of a "note" or of a "fatal" error."""
        return self.args[0]


class Stream(Struct, eq=False):
    """The facts from one node or one capture, in their original order.

    `clock` names the source of the times: a node's id, "tap" (captured messages) or "poller". It is None for a WAL,
    which has no times. `node` is the id of the node that all facts are about, or "". `resolution_us` is the precision
    of the time stamps. `end_us` is the time of the node's last known line, which can come after the last fact.
    `line_times_us` has the time of the node's first line in each second. Skipped lines count, too. If the
    file has several nodes, this list is empty.
    """

    facts: list[Fact]
    clock: str | None
    node: str = ""
    resolution_us: int = 1_000
    end_us: int = 0
    line_times_us: list[int] = []

    def started_names(self) -> list[str]:
        """Return the node's name from each line about the start of a process. A name can be ""."""
        return [it.args[0] for it in self.facts if it.form == "process_started"]

    def give_to(self, node: str) -> None:
        """Record that the node with this id has written all facts, with its own clock."""
        self.node = self.clock = node
        for fact in self.facts:
            fact.node = node
