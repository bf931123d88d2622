"""The state of the cluster while the facts (parsed lines) are turned into events.

`trace.HANDLERS` names a handler for each kind of fact. A handler returns a text for the import report: why the line
gave no event. The report uses this text only if the handler has emitted nothing. So `return REPEATS` after an `emit` is
no contradiction. A handler can return None if it has certainly emitted an event.
"""

from __future__ import annotations

import re
from math import inf
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.model import LEADER, UNKNOWN, UP
from raftlab.importers.etcd.line_values import NOBODY, OBSERVED
from raftlab.importers.fact import Fact
from raftlab.importers.imported import TraceBuilder
from raftlab.importers.known_node import KnownNode
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from raftlab.core.messages import AnyMessage
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.etcd.wire.events import Observer
    from raftlab.importers.imported import FileReport

    Handler = Callable[["Builder", "Member", Fact], str | None]

REPEATS: Final = stored("a Raft line that repeats earlier lines")
NO_STATE: Final = stored("a Raft line that says nothing about the state")

SAME_STEP_US: Final = 10_000
"""This is the longest time between an event and a log line that it has caused, in microseconds."""


class LoggedEnd(NamedTuple):
    """The last index that a log line has shown. After `until_term`, the node can have more entries from its leader."""

    last_index: int
    until_term: float = inf


class SavedVote(NamedTuple):
    """The term and the vote in a WAL."""

    term: int
    vote: str | None


class Member(KnownNode):
    """A node of etcd, with everything that the files have shown about it so far. None means unknown."""

    # Which files we have:
    has_wal: bool = False
    has_log_file: bool = False  # This is set only for a node with a WAL.
    has_commit_times: bool = True
    has_undated_wal: bool = False  # The trace has times, but no other file gives a time for this node's WAL.

    # The process:
    introduced: bool = False  # The trace has the node's first event.
    up: bool = False
    booting: bool = False  # The process has started, but has had no leader and has started no election yet.
    removed: bool = False
    is_lost: bool = False  # Another node's connection to this node has broken, and no new one has followed.
    signal: int | None = None  # the position of the event about the signal that stops the process

    # The log:
    last_index: int | None = None  # the last index that a WAL or the captured messages have shown
    logged_end: LoggedEnd | None = None  # used only for a node without a WAL and without captured messages
    tail_known: bool = False  # The trace shows values of TAIL now, so `lose_tail` must mark them as unknown.
    snapshot: int = 0

    # Elections:
    saved: SavedVote | None = None
    asked_in: int | None = None  # the node's term at its last vote request
    got_timeout_now: bool = False  # The leader has asked for the current election, so no timer has started it.

    # Causes:
    trigger: int | None = None  # the position of the event that causes the node's next lines
    trigger_fact: Fact | None = None  # the fact of this event
    previous: Fact | None = None  # the node's last fact, not counting notes, polls and captured messages

    def __init__(self, name: str, identifier: str, trace: TraceBuilder) -> None:
        super().__init__(name, trace)
        self.id = identifier
        self.progress: dict[str, tuple[int, int, str]] = {}  # matchIndex, nextIndex and state, for each follower

    @property
    def term(self) -> int | None:
        return self.known.get("term")

    @property
    def leader(self) -> str | None:
        return self.known.get("leader")

    def hear_term(self, term: int, *, just_now: bool = False) -> None:
        """Record a term that a line shows. Ignore a lower term, because one file can be behind another."""
        if self.term is None:  # This term may have begun before the file's first line.
            super().hear_term(term)
        else:
            self.advance(term, self.cause)

    def emit(self, kind: type[e.Event], cause: int | None = None, **fields: Any) -> int:
        """Add an event of this node, and return its position."""
        self.introduce()
        if self.booting and not self.up and issubclass(kind, _OF_A_RUNNING_PROCESS):
            # A new process is running, but the log lacks the line about its start. Perhaps a filter removed it.
            self.trace.emit(e.NodeRestarted, self.name)
            self.up = True
        if kind is e.VoteGranted and not fields.get("pre"):
            self.known["vote"] = fields["candidate"]
        return self.trace.emit(kind, self.name, cause, **fields)

    def introduce(self) -> None:
        """If the node appears for the first time, emit that it is running."""
        if not self.introduced:
            self.introduced = self.up = True
            self.trace.emit(e.NodeObserved, self.name, id=self.id, status=UP)

    def cause_of(self, fact: Fact) -> int | None:
        """Return the position of the event that caused this line, or None if there is no recent cause."""
        trigger = self.trigger_fact
        if trigger is None or fact.at_us - trigger.at_us > SAME_STEP_US:
            return None
        return self.trigger

    def set_trigger(self, position: int | None, fact: Fact) -> None:
        """Make the event at `position` the cause of the node's next lines."""
        self.trigger, self.trigger_fact = position, fact


TAIL = ("commit", "applied", "last_index", "last_term")
"""etcd logs these values only sometimes. While a node has a leader, they can grow without a line in its log file."""


class Builder:
    """Builds the trace of one etcd cluster."""

    def __init__(self, names: Names, leaders: Mapping[str, Fact | str], reports: Sequence[FileReport]) -> None:
        self.trace = TraceBuilder()
        self.names = names
        self.leaders = leaders  # for each term, the line "became leader", or else only the leader's id
        self.reports = reports
        self.members: dict[str, Member] = {}
        self.last_us: dict[str, int] = {}  # the time of each node's last line
        self.directory_notes: dict[str, str] = {}  # Such a note waits until its node has a problem to repair.
        self.first_leaders: dict[Fact, int] = {}  # See `roles.first_leaders`.
        self.failed_starts: set[Fact] = set()  # See `processes.failed_starts`.
        self.blocked_starts: dict[Fact, bool] = {}  # See `processes.blocked_starts`.
        self.old_configs: set[Fact] = set()  # See `replication.old_configs`.
        self.knows_commits = False
        self.observer: Observer | None = None

    def add(self, facts: Iterable[Fact], handlers: Mapping[str, Handler | str]) -> None:
        """Turn the sorted facts into events, and count each fact in the report of its file."""
        observer = self.observer

        def handle(fact: Fact) -> str | None:
            member = self.member(fact.node)
            term = self.first_leaders.get(fact)  # The node already leads this term when its file begins.
            if term and member["role"] is UNKNOWN and member.term in (None, term):
                member.observe(role=LEADER, term=term, leader=member.name)
            handler = handlers[fact.form]
            reason = handler if isinstance(handler, str) else handler(self, member, fact)
            if observer is not None:
                observer.catch_up(member, fact)
            if fact.form not in _NO_RAFT_STEPS:
                member.previous = fact
            return reason

        for fact in facts:
            if observer is not None:
                observer.forget(fact.at_us)
            self.trace.add_line(self.reports[fact.source], fact, handle)

    def member(self, identifier: str) -> Member:
        """Return the node with this id. Create the node if it is new."""
        found = self.members.get(identifier)
        if found is None:
            found = self.members[identifier] = Member(self.names.key(identifier), identifier, self.trace)
        return found

    def name(self, identifier: str) -> str | None:
        """Return the name that the trace uses for an id, or None for the id 0."""
        return None if identifier in NOBODY else self.names.key(identifier)

    def send(self, member: Member, to: str, message: AnyMessage, fact: Fact, cause: int | None) -> int:
        """Emit a sent message. Return the position of the event, and also store it in `fact.position`."""
        member.introduce()
        arrives = fact.arrival is not None
        if fact.payload is not None and self.observer is not None:
            message = self.observer.message(fact.payload)  # The captured message has all fields.
        fact.position = self.trace.send(member.name, self.names.key(to), message, cause, arrives=arrives)
        return fact.position

    def arrive(self, member: Member, sender: str, message: AnyMessage | None, fact: Fact) -> int:
        """Emit the arrival of a message, as the cause of the node's next lines."""
        member.introduce()
        sending = fact.sending.position if fact.sending is not None else None
        position = self.trace.arrive(member.name, self.names.key(sender), message, sending)
        member.set_trigger(position, fact)
        if self.observer is not None:
            self.observer.receive_later(member, fact, position)
        return position

    def crash(self, member: Member, *, earlier: bool = False) -> None:
        """If the node is running, emit a crash or a stop. Forget the node's role, leader and progress.

        `earlier` means that the current line comes from the next process. Then a stop cites the line about the signal.
        """
        if member.up:
            stopped = member.signal is not None
            position = member.emit(e.NodeCrashed, stopped=stopped, earlier=earlier and not stopped)
            if earlier and member.signal is not None:
                self.trace.origins[position] = self.trace.origins[member.signal]
            member.up, member.signal = False, None
            member.known.update(role=UNKNOWN, leader=None)
            member.progress.clear()
            member.trigger = member.trigger_fact = None

    def read_end_from_line(self, member: Member, term: int, index: int, vote: str | None = None) -> None:
        """Emit the last entry and the vote that a line shows, if they are new and no better source shows them."""
        observed: dict[str, Any] = {}
        if self.sees_log(member):
            assert self.observer is not None
            self.observer.replicas.end_at(member, index, term)
        elif not member.has_wal and member.leader is not None:
            member.logged_end = LoggedEnd(index, member.term or inf)  # Don't emit it: the log can grow without a line.
        elif not member.has_wal:
            if not (member.tail_known and member.logged_end and member.logged_end.last_index == index):
                observed.update(last_index=index, last_term=term)
            member.logged_end, member.tail_known = LoggedEnd(index), True
        if vote is not None and member["vote"] is UNKNOWN:
            observed["vote"] = member.known["vote"] = self.name(vote)
        if observed:
            member.emit(e.NodeObserved, **observed)

    def set_leader(self, member: Member, leader: str | None) -> None:
        """Record the node's leader. With a leader, indices can grow without a log line, so mark them as unknown."""
        member.known["leader"] = leader
        if leader is None:
            return
        member.booting = False
        if self.sees_log(member):
            self.lose_applied(member)
            return
        if end := member.logged_end:
            member.logged_end = LoggedEnd(end.last_index, min(end.until_term, member.term or inf))
        self.lose_tail(member)

    def sees_log(self, member: Member) -> bool:
        """Return whether captured messages show how the node's log grows."""
        return self.observer is not None and member.id in self.observer.peers

    def lose_applied(self, member: Member) -> None:
        """If there are captured messages but no polls, mark the applied index as unknown. Messages don't show it."""
        observer = self.observer
        if observer is None or observer.is_polled or observer.state(member).last_applied is UNKNOWN:
            return
        member.emit(e.NodeObserved, unknown=("applied",))

    def lose_tail(self, member: Member, *, always: bool = False) -> None:
        """Mark the last entry, the commit index and the applied index as unknown, unless a WAL shows them."""
        if member.tail_known or always:
            member.tail_known = False
            # A WAL has the end of the log and the commit index, but not the applied index.
            of_wal = ("applied",) if member.has_commit_times else ("commit", "applied")
            member.emit(e.NodeObserved, unknown=of_wal if member.has_wal else TAIL)

    def emit_end(self, member: Member, index: int, term: int) -> None:
        """Emit where the node's log ends."""
        member.emit(e.NodeObserved, last_index=index, last_term=term)
        member.logged_end, member.tail_known = LoggedEnd(index, term), True

    def set_progress(
        self, leader: Member, peer: str, match: int, next_index: int, state: str, cause: int | None
    ) -> None:
        """Emit a leader's matchIndex and nextIndex for a follower."""
        leader.progress[peer] = match, next_index, state
        leader.emit(
            e.ProgressChanged, cause, peer=peer, match_index=match, next_index=next_index,
            sent_index=max(0, next_index - 1), state=state,
        )  # fmt: skip

    def readable(self, text: str) -> str:
        """Return the text with each node id replaced by the node's name."""
        for identifier in self.names.identifiers():
            label = self.names.label(identifier)
            if identifier in text:  # A short id can also be a part of a word or a number.
                text = label.join(re.split(rf"\b{re.escape(identifier)}\b", text))
        return text


_NO_RAFT_STEPS: Final = OBSERVED | {"note", "settings", "fatal", "removed"}
"""Such a fact can come between two lines of one step of the Raft library."""
_OF_A_RUNNING_PROCESS = (
    e.TermAdvanced, e.BecameFollower, e.BecamePreCandidate, e.BecameCandidate, e.BecameLeader, e.LeaderLearned,
)  # fmt: skip
