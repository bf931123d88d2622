"""Facts are short sentences about the nodes. They come from raftlab's run, or from etcd's printed output.

Both sources use the same sentences, so a difference is easy to see. Only states are compared: roles, terms, votes,
commit indices, logs, configurations and progress. Messages and the wording of etcd's log lines are not compared.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from msgspec import Struct

from raftlab.core.log import Entry
from raftlab.core.model import Config, Role
from raftlab.language import tr

LEVELS: Final = ("debug", "info", "warn", "error", "fatal", "none")
_ROLES: Final = {
    Role.FOLLOWER: tr("follower"),
    Role.PRE_CANDIDATE: tr("pre-candidate"),
    Role.CANDIDATE: tr("candidate"),
    Role.LEADER: tr("leader"),
}


class Fact(Struct, frozen=True):
    """One sentence about a state. `about` is a node or a command. Only facts with the same `about` have an order.

    `line` is the script's line in which etcd printed this fact, counted from 1. It is 0 for a fact from raftlab's run.
    """

    about: str
    text: str
    line: int = 0


class Progress(Struct, frozen=True):
    """What a leader knows about one node.

    `inflight` counts the unanswered messages. If `full` is true, the leader must wait before it sends more entries.
    """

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
    """The facts from raftlab's run. We keep only those that etcd would print at the script's log level."""

    def __init__(self) -> None:
        self.level = "debug"
        self._facts: list[Fact] = []

    def add(self, fact: Fact, logged: bool = False) -> None:
        """Add a fact if the log level shows it. `logged` means that etcd shows the fact in a log line."""
        is_shown = self.level in ("debug", "info") if logged else self.level != "none"
        if is_shown:
            self._facts.append(fact)

    def take(self) -> list[Fact]:
        """Return all facts since the last call."""
        taken, self._facts = self._facts, []
        return taken


# -- the sentences ---------------------------------------------------------------------------------------------------


def became(name: str, role: Role, term: int) -> Fact:
    """Return the fact that a node has a new role or a new term."""
    return Fact(name, tr("node {name} became {role} at term {term}", name=name, role=_ROLES[role], term=term))


def configuration(name: str, config: Config) -> Fact:
    """Return the fact that a node uses a new configuration."""
    return Fact(name, tr("node {name} switched to {config}", name=name, config=_config(config)))


def started(name: str, voters: Iterable[str], term: int, commit: int, last_index: int, last_term: int) -> Fact:
    """Return the fact that a node has started."""
    text = tr(
        "node {name} started with {voters}, term {term}, commit {commit}, last entry {last_index}:{last_term}",
        name=name,
        voters=_names(voters),
        term=term,
        commit=commit,
        last_index=last_index,
        last_term=last_term,
    )
    return Fact(name, text)


def soft(name: str, leader: str | None, role: Role) -> Fact:
    """Return the fact that a Ready reports a new role or leader (etcd's SoftState)."""
    text = tr("node {name} is a {role} (leader: {leader})", name=name, role=_ROLES[role], leader=_nobody(leader))
    return Fact(name, text)


def hard(name: str, term: int, vote: str | None, commit: int) -> Fact:
    """Return the fact that a Ready reports a new term, vote or commit index (etcd's HardState)."""
    text = tr(
        "node {name} is in term {term}, voted for {vote}, and has commit index {commit}",
        name=name,
        term=term,
        vote=_nobody(vote),
        commit=commit,
    )
    return Fact(name, text)


def stores(name: str, entry: Entry) -> Fact:
    """Return the fact that a Ready has an entry to store."""
    return Fact(name, tr("node {name} stores {entry}", name=name, entry=_entry(entry)))


def applies(name: str, entry: Entry) -> Fact:
    """Return the fact that a Ready has a committed entry to apply."""
    return Fact(name, tr("node {name} applies {entry}", name=name, entry=_entry(entry)))


def restores(name: str, index: int, term: int, config: Config) -> Fact:
    """Return the fact that a Ready has a snapshot to store."""
    text = tr(
        "node {name} installs a snapshot up to {index}:{term} with {config}",
        name=name,
        index=index,
        term=term,
        config=_config(config),
    )
    return Fact(name, text)


def state(name: str, role: Role, voter: bool, term: int, leader: str | None) -> Fact:
    """Return the fact for one line of `raft-state`."""
    if voter:
        text = tr("node {name} is a {role} in term {term} (a voter, leader: {leader})")
    else:
        text = tr("node {name} is a {role} in term {term} (not a voter, leader: {leader})")
    return Fact("raft-state", text.format(name=name, role=_ROLES[role], term=term, leader=_nobody(leader)))


def log_entry(entry: Entry) -> Fact:
    """Return the fact for one line of `raft-log`."""
    return Fact("raft-log", tr("the log has {entry}", entry=_entry(entry)))


def empty_log(first_index: int, last_index: int) -> Fact:
    """Return the fact that `raft-log` shows no entries."""
    text = tr(
        "the log is empty (first index {first_index}, last index {last_index})",
        first_index=first_index,
        last_index=last_index,
    )
    return Fact("raft-log", text)


def progress(it: Progress) -> Fact:
    """Return the fact for one line of `status`."""
    text = tr("node {node}: {state}, match {match_index}, next {next_index}")
    parts = [
        text.format(node=it.node, state=it.state, match_index=it.match_index, next_index=it.next_index),
        tr("learner") if it.learner else "",
        tr("paused") if it.paused else "",
        tr("pending snapshot {pending_snapshot}", pending_snapshot=it.pending_snapshot) if it.pending_snapshot else "",
        tr("inactive") if it.inactive else "",
    ]
    if it.inflight:
        words = tr("{inflight} in flight (full)") if it.full else tr("{inflight} in flight")
        parts.append(words.format(inflight=it.inflight))
    return Fact("status", ", ".join(filter(None, parts)))


def _nobody(name: str | None) -> str:
    return name or tr("nobody")


def _names(names: Iterable[str]) -> str:
    return "(" + " ".join(sorted(names, key=lambda it: (len(it), it))) + ")"


def _config(config: Config) -> str:
    groups = (
        tr("voters {voters}", voters=_names(config.voters)),
        tr("outgoing {voters}", voters=_names(config.outgoing)) if config.outgoing else "",
        tr("learners {learners}", learners=_names(config.learners)) if config.learners else "",
        tr("learners next {learners}", learners=_names(config.learners_next)) if config.learners_next else "",
        tr("auto-leave") if config.auto_leave else "",
    )
    return " ".join(filter(None, groups))


def _entry(entry: Entry) -> str:
    what = f'"{entry.text}"' if entry.kind == "normal" else entry.kind
    return tr("entry {index}:{term} {what}", index=entry.index, term=entry.term, what=what)
