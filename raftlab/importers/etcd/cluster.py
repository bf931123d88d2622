"""Facts of raft's own log lines become events: the frame that the forms' tellers share.

A teller takes (telling, member, fact) and emits events; a fact that tells nothing new gets back the reason instead, and
is counted under it. Tellers live in raft_roles.py, raft_votes.py and raft_replication.py; raft_tellers.py lists them.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.model import UNKNOWN, UP, Config, Role
from raftlab.importers.fact import Fact
from raftlab.importers.imported import Story

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from raftlab.core.messages import AnyMessage
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.etcd.wire.events import Onlooker
    from raftlab.importers.imported import FileReport

    Teller = Callable[["Telling", "Member", Fact], str | None]

SAME_STEP_US: Final = 10_000
"""Lines of one node within this time belong to one step of its (if nothing else speaks against it)."""


class Member(Struct):
    """One node. `None` is: not said yet. Roles, terms and leaders here follow the events that were told.

    `wal`: its write-ahead log is read too, so that the log's end (`last`) is known at every moment, and so are its
    votes (`saved`: the last term and vote that the WAL told); `logged`: its server's log is read; `timed`: it is known
    when its WAL's commit index rose. `voted` is the vote that was told last, if `vote_known`. `led_at` is the term
    whose leader this node heard of since its log's end was last printed: under a leader the log grows unseen. `trigger`
    is the event that the node's next lines follow from (a timer, a message, a counted vote).
    """

    name: str
    id: str
    up: bool = False
    introduced: bool = False
    booting: bool = False
    removed: bool = False
    term: int | None = None
    role: Role | None = None
    leader: str | None = None
    vote_known: bool = False
    voted: str | None = None
    wal: bool = False
    logged: bool = False
    timed: bool = True
    last: int | None = None
    saved: tuple[int, str | None] | None = None
    config: Config | None = None
    end: tuple[int, int] | None = None
    led_at: int | None = None
    tail_told: bool = False
    commit: int = 0
    snapshot: int = 0
    handed_over: bool = False
    progress: dict[str, tuple[int, int, str]] = {}
    trigger: int | None = None
    trigger_fact: Fact | None = None
    previous: Fact | None = None

    def because(self, fact: Fact) -> int | None:
        """The event that led to this line, if it was a moment ago."""
        trigger = self.trigger_fact
        if trigger is None or fact.at_us - trigger.at_us > SAME_STEP_US:
            return None
        return self.trigger

    def triggered(self, position: int, fact: Fact) -> None:
        """What this node says next follows from the event at `position`."""
        self.trigger, self.trigger_fact = position, fact


TAIL = ("commit", "applied", "last_index", "last_term")
"""What raft's lines print now and then, and what grows unseen as soon as there is a leader."""


class Telling:
    """The state of a telling: the story, the names, who leads which term, what each node has said."""

    def __init__(self, names: Names, leaders: Mapping[str, Fact | str], reports: Sequence[FileReport]) -> None:
        self.story = Story()
        self.names = names
        self.leaders = leaders
        self.reports = reports
        self.members: dict[str, Member] = {}
        self.speaking: set[str] = set()
        self.knows_commits = False
        self.onlooker: Onlooker | None = None

    def tell(self, facts: Iterable[Fact], tellers: Mapping[str, Teller | str]) -> None:
        """Turn facts, in their final order, into events; account for each in its file's report."""
        onlooker = self.onlooker

        def tell(fact: Fact) -> str | None:
            member = self.member(fact.node)
            teller = tellers[fact.form]
            reason = teller if isinstance(teller, str) else teller(self, member, fact)
            if onlooker is not None:
                onlooker.catch_up(member, fact)
            if fact.form not in _SPOKEN_BY_OTHERS:
                member.previous = fact
            return reason

        for fact in facts:
            if onlooker is not None:
                onlooker.forget(fact.at_us)
            self.story.tell(self.reports[fact.source], fact, tell)

    def member(self, identifier: str) -> Member:
        """What the node of that id has said so far."""
        found = self.members.get(identifier)
        if found is None:
            found = self.members[identifier] = Member(self.names.key(identifier), identifier)
        return found

    def name(self, identifier: str) -> str | None:
        """The key of an id; None for 0, which is nobody."""
        return None if identifier in ("0", "") else self.names.key(identifier)

    def emit(self, member: Member, kind: type[e.Event], cause: int | None = None, **fields: Any) -> int:
        """Let an event of this node happen. A node that speaks for the first time is seen to run."""
        self.introduce(member)
        if member.booting and not member.up and issubclass(kind, _OF_A_RUNNING_PROCESS):
            # A new process speaks, and the log (filtered, say) lacks the line by which it said that it starts.
            self.story.emit(e.NodeRestarted, member.name)
            member.up = True
        if kind is e.VoteGranted and not fields.get("pre"):
            member.voted = fields["candidate"]
        return self.story.emit(kind, member.name, cause, **fields)

    def introduce(self, member: Member) -> None:
        """A node that nobody has seen yet: it writes, so it runs."""
        if not member.introduced:
            member.introduced = member.up = True
            self.story.emit(e.NodeObserved, member.name, id=member.id, status=UP)

    def send(self, member: Member, to: str, message: AnyMessage, fact: Fact, cause: int | None) -> int:
        """A message leaves; others may call this fact's event their cause."""
        self.introduce(member)
        arrives = fact.arrival is not None
        if fact.payload is not None and self.onlooker is not None:
            message = self.onlooker.message(fact.payload)  # a wire capture shows all of it
        fact.position = self.story.send(member.name, self.names.key(to), message, cause, arrives=arrives)
        return fact.position

    def arrive(self, member: Member, sender: str, message: AnyMessage | None, fact: Fact) -> int:
        """A message arrives, and what follows is led to by it."""
        self.introduce(member)
        sending = fact.sending.position if fact.sending is not None else None
        position = self.story.arrive(member.name, self.names.key(sender), message, sending)
        member.triggered(position, fact)
        if self.onlooker is not None:
            self.onlooker.receive_later(member, fact, position)
        return position

    def advance(self, member: Member, term: int, cause: int | None) -> None:
        """The node's term is at least this."""
        if member.term is None or term > member.term:
            self.emit(member, e.TermAdvanced, cause, term=term)
            member.term, member.vote_known, member.voted = term, True, None
            member.leader = None

    def crash(self, member: Member) -> None:
        """The node's process has ended."""
        if member.up:
            self.emit(member, e.NodeCrashed)
            member.up, member.role, member.leader = False, None, None
            member.progress.clear()
            member.trigger = member.trigger_fact = None

    def show_end(self, member: Member, term: int, index: int, vote: str | None = None) -> None:
        """A line prints where the node's log ends, and perhaps its vote: observed, if that is news."""
        observed: dict[str, Any] = {}
        if self.sees_log(member):
            assert self.onlooker is not None
            self.onlooker.replicas.end_at(member, index, term)
        elif not member.wal and (member.end != (term, index) or not member.tail_told):
            observed.update(last_index=index, last_term=term)
            member.end, member.tail_told = (term, index), True
        member.led_at = member.term if member.leader is not None else None
        if vote is not None and not member.vote_known:
            observed["vote"] = member.voted = self.name(vote)
            member.vote_known = True
        if observed:
            self.emit(member, e.NodeObserved, **observed)

    def follows(self, member: Member, leader: str | None) -> None:
        """The node hears of a leader (its name): from now on its log grows unseen."""
        member.leader = leader
        if leader is None:
            return
        member.booting = False
        if self.sees_log(member):
            member.led_at = member.term
            self.lose_applied(member)
            return
        if member.led_at is not None and member.led_at != member.term:
            member.end = None
        member.led_at = member.term
        self.lose_tail(member)

    def sees_log(self, member: Member) -> bool:
        """Whether the messages show how the node's log grows."""
        return self.onlooker is not None and member.id in self.onlooker.peers

    def lose_applied(self, member: Member) -> None:
        """What was printed of how far it has applied is true no longer; polls, if there are any, say it anew."""
        onlooker = self.onlooker
        if onlooker is None or onlooker.is_polled or onlooker.state(member).last_applied is UNKNOWN:
            return
        self.emit(member, e.NodeObserved, unknown=("applied",))

    def lose_tail(self, member: Member) -> None:
        """What was printed of the log's end and the commit index is true no longer."""
        if member.tail_told:
            member.tail_told = False
            # A WAL tells where the log ends, and its commit index if that has a time; not what has been applied.
            of_wal = ("applied",) if member.timed else ("commit", "applied")
            self.emit(member, e.NodeObserved, unknown=of_wal if member.wal else TAIL)

    def readable(self, text: str) -> str:
        """A source's text with names in the place of ids."""
        for identifier in self.names.identifiers():
            text = text.replace(identifier, self.names.key(identifier))
        return text


_SPOKEN_BY_OTHERS = frozenset({"note", "fatal", "removed", "wire", "poll", "poll_error"})
_OF_A_RUNNING_PROCESS = (
    e.TermAdvanced, e.BecameFollower, e.BecamePreCandidate, e.BecameCandidate, e.BecameLeader, e.LeaderLearned,
)  # fmt: skip
