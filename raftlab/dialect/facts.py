"""Short sentences about the nodes, from our own run and from what etcd printed.

Both use the same words, so a difference is easy to see. Only states are compared (roles, terms, votes, commit indices,
logs, configurations, progress), not the words of messages and log lines.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from msgspec import Struct

from raftlab.core.log import Entry
from raftlab.core.model import Config, Role

LEVELS: Final = ("debug", "info", "warn", "error", "fatal", "none")


class Fact(Struct, frozen=True):
    """One sentence. Only the order of facts with the same `about` counts.

    `line` (from 1) is where etcd printed it, and 0 for our own facts.
    """

    about: str
    text: str
    line: int = 0


class Progress(Struct, frozen=True):
    """What a leader believes about a node. `inflight` counts messages without an answer. `full`: no more can leave."""

    line: int
    node: str
    state: str
    match_index: int
    next_index: int
    learner: bool = False
    paused: bool = False
    pending_snapshot: int = 0
    inactive: bool = False
    inflight: int = 0
    full: bool = False


class Facts:
    """The facts of our own run, at the log level of the script."""

    def __init__(self) -> None:
        self.level = "debug"
        self._told: list[Fact] = []

    def add(self, fact: Fact, logged: bool = False) -> None:
        """Add a fact if this log level shows it. `logged`: raft logs it, and no command prints it."""
        level = LEVELS.index(self.level)
        if level <= LEVELS.index("info") or (not logged and self.level != "none"):
            self._told.append(fact)

    def take(self) -> list[Fact]:
        """Return all facts since the last call."""
        told, self._told = self._told, []
        return told


# -- the words -------------------------------------------------------------------------------------------------------


def became(name: str, role: Role, term: int, line: int = 0) -> Fact:
    """A node is in a new role, or a new term."""
    return Fact(f"node {name}", f"node {name} became {_role(role)} at term {term}", line)


def configuration(name: str, config: Config, line: int = 0) -> Fact:
    """A node uses a configuration."""
    return Fact(f"node {name}", f"node {name} switched to {_config(config)}", line)


def started(
    name: str, voters: Iterable[str], term: int, commit: int, last_index: int, last_term: int, line: int = 0
) -> Fact:
    """A node has been set up."""
    text = (
        f"node {name} started with {_names(voters)}, term {term}, commit {commit}, last entry {last_index}:{last_term}"
    )
    return Fact(f"node {name}", text, line)


def soft(name: str, leader: str | None, role: Role, line: int = 0) -> Fact:
    """A Ready shows role and leader."""
    return Fact(f"node {name}", f"node {name} is {_role(role)} and follows {_nobody(leader)}", line)


def hard(name: str, term: int, vote: str | None, commit: int, line: int = 0) -> Fact:
    """A Ready shows what must survive a crash."""
    return Fact(f"node {name}", f"node {name} has term {term}, vote {_nobody(vote)}, commit {commit}", line)


def stores(name: str, entry: Entry, line: int = 0) -> Fact:
    """A Ready hands out an entry to be written."""
    return Fact(f"node {name}", f"node {name} stores {_entry(entry)}", line)


def applies(name: str, entry: Entry, line: int = 0) -> Fact:
    """A Ready hands out a committed entry to be applied."""
    return Fact(f"node {name}", f"node {name} applies {_entry(entry)}", line)


def restores(name: str, index: int, term: int, config: Config, line: int = 0) -> Fact:
    """A Ready hands out a snapshot to be written."""
    return Fact(f"node {name}", f"node {name} takes a snapshot up to {index}:{term} with {_config(config)}", line)


def state(name: str, role: Role, voter: bool, term: int, leader: str | None, line: int = 0) -> Fact:
    """A line of raft-state."""
    kind = "a voter" if voter else "no voter"
    return Fact("raft-state", f"node {name} is {_role(role)}, {kind}, at term {term}, follows {_nobody(leader)}", line)


def logged(entry: Entry, line: int = 0) -> Fact:
    """A line of raft-log."""
    return Fact("raft-log", f"the log has {_entry(entry)}", line)


def empty_log(first_index: int, last_index: int, line: int = 0) -> Fact:
    """A log without entries."""
    return Fact("raft-log", f"the log is empty, from {first_index} to {last_index}", line)


def progress(it: Progress) -> Fact:
    """A line of status."""
    said = [f"node {it.node}: {it.state}, match {it.match_index}, next {it.next_index}"]
    said += ["learner"] * it.learner + ["paused"] * it.paused
    said += [f"pending snapshot {it.pending_snapshot}"] * bool(it.pending_snapshot) + ["inactive"] * it.inactive
    said += [f"{it.inflight} in flight" + " (full)" * it.full] * bool(it.inflight)
    return Fact("status", ", ".join(said), it.line)


def _role(role: Role) -> str:
    return role.value.replace("_", "-")


def _nobody(name: str | None) -> str:
    return name or "nobody"


def _names(names: Iterable[str]) -> str:
    return "(" + " ".join(sorted(names, key=lambda it: (len(it), it))) + ")"


def _config(config: Config) -> str:
    text = f"voters {_names(config.voters)}"
    for word, names in (
        ("outgoing", config.outgoing),
        ("learners", config.learners),
        ("learners next", config.learners_next),
    ):
        text += f" {word} {_names(names)}" if names else ""
    return text + " auto-leave" * config.auto_leave


def _entry(entry: Entry) -> str:
    what = f'"{entry.text}"' if entry.kind == "normal" else entry.kind
    return f"entry {entry.index}:{entry.term} {what}"
