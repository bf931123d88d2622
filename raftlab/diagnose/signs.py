"""Pick the events that matter for a diagnosis. Each of them becomes a `Sign` with a name, such as "leads"."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from functools import cache, lru_cache
from string import ascii_lowercase, ascii_uppercase
from typing import TYPE_CHECKING, Any, Final, Literal, cast

from msgspec import Struct
from msgspec.structs import asdict

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core import notes
from raftlab.core.model import LEADER, UNKNOWN
from raftlab.core.times import logged_duration
from raftlab.diagnose.logged import NOTHING_LOGGED, Logged
from raftlab.diagnose.names import Mark, SignName
from raftlab.diagnose.playbook import System, pattern_of
from raftlab.language import shown, tr
from raftlab.trace import Timeline

if TYPE_CHECKING:
    from raftlab.core.invariants import Broken

_LONGEST_NOTE: Final = 1500
"""The patterns see only this many characters of a line, because they are slow on very long lines."""
_LOWER_CASE: Final = str.maketrans(ascii_uppercase, ascii_lowercase)
"""`str.lower` can change the length of a text. Then a match's positions wouldn't fit the original."""
_MOST_EVENTS_OF_A_START: Final = 20
"""A candidate sends its vote requests within this many events after it starts the election."""
_NORMAL_SPEED_PPM: Final = 1_000_000

SIGN_PLACEHOLDERS: Final = (
    "peer", "term", "restored", "real", "rule", "observer", "seen", "unseen", "is_crash", "is_signal", "renamed",
    "commit", "log_end", "is_no_start",
)  # fmt: skip
"""A sentence can use these attributes of a sign, and all fields of `Logged`."""

HowEnded = Literal["signal", "fatal", "sudden", "unknown"]
"""A process ends after a signal, with a logged error, or without any log line. Or the files don't show how."""


class Sign(Struct, eq=False):
    """A sign is an event that matters for a diagnosis, or a period that begins with such an event."""

    name: SignName
    position: int = 0  # The event's position in the trace.
    node: str = ""
    at_us: int = 0
    start_us: int = 0  # A slow write or a slow shutdown begins at this time, before `at_us`.
    end_us: int = 0  # Only a period ends after `at_us`.
    marks: dict[Mark, Sign] = {}  # Other events of a period, such as "back" for its end.
    peer: str = ""  # The other node that the event names.
    term: int | None = None
    logged: Logged = NOTHING_LOGGED
    renamed: Sequence[str] = ()  # In `logged`, the importer has put these names in the place of IDs.
    proof: int | None = None  # The position of another event that has a clearer log line.

    # Each of these fields belongs only to the signs that its comment names.
    id: str = ""  # "started": the node's ID.
    restored: bool = False  # "started": the data comes from a restored snapshot.
    commit: int = 0  # "started": the commit index, or 0 if it is unknown.
    applied: int = 0  # "started": the index of the node's snapshot, or 0 if it has none.
    had_data: bool = True  # "wiped": false if only a broken connection shows that the node ran before.
    already_leads: bool = False  # "follows": the node names itself as the leader, but its win is not in the files.
    real: bool = False  # "election": false for a PreVote round.
    planned: bool = False  # "election": the leader has asked for it, to transfer its leadership.
    asked: Sequence[str] = ()  # "election": these nodes get a vote request.
    request: int | None = None  # "election": the position of a vote request.
    log_end: int = 0  # "election": the index of the candidate's last entry, or 0 if it is unknown.
    answer: bool | None = None  # "higher-term": the term comes in an answer to a leader. None if this is unknown.
    voters: Sequence[str] = ()  # "voters"
    learners: Sequence[str] = ()  # "voters"
    source: str = ""  # "cut" and "healed": the link goes from this node to `peer`.
    rule: str = ""  # "broken-rule": the name of the guarantee.
    tries: int = 0  # "search": the number of elections.
    how: HowEnded | None = None  # "down"
    unseen: bool = False  # "down": the process has ended at an unknown time before `at_us`.
    observer: str = ""  # "down": this other node has logged the line that shows the end.

    @property
    def is_back(self) -> bool:
        """Return whether the files show the end of this period: the node runs again, or has a leader again."""
        return "back" in self.marks

    @property
    def took_us(self) -> int:
        """Return the duration of a slow operation, such as a write. It is 0 for all other signs."""
        return self.at_us - self.start_us

    @property
    def has_no_data(self) -> bool:
        """Return whether the node of a "started" sign begins with an empty data directory."""
        return self.term == 0

    @property
    def members(self) -> set[str]:
        """Return the voters and the learners of a "voters" sign."""
        return {*self.voters, *self.learners}

    @property
    def seen(self) -> bool:
        """Return whether this is a "down" period, and the files show the moment at which it begins."""
        return self.how is not None and not self.unseen

    @property
    def is_crash(self) -> bool:
        return self.how == "sudden"

    @property
    def hangs(self) -> bool:
        """Return whether this is a "down" period in which the node's process hangs in its shutdown."""
        return "still_logs" in self.marks

    @property
    def is_signal(self) -> bool:
        return self.how == "signal"

    @property
    def is_no_start(self) -> bool:
        return self.name not in ("started", "restarted")

    def has(self, mark: Mark) -> bool:
        """Return whether the period has this mark."""
        return mark in self.marks

    def placeholders(self) -> dict[str, Any]:
        """Return the values that a sentence about this sign can use. Leave out the empty ones."""
        values = asdict(self.logged) | {name: getattr(self, name) for name in SIGN_PLACEHOLDERS}
        return {name: value for name, value in values.items() if value}


def _observed(event: e.NodeObserved) -> Sign | None:
    if UNKNOWN not in (event.id, event.role, event.applied, event.last_term, event.term) and event.leader is None:
        # If a node has applied entries before the first election, it was restored from a snapshot.
        restored = event.term <= 1 and event.applied > 0
        commit = event.commit or 0
        return Sign("started", id=event.id, term=event.term, restored=restored, commit=commit, applied=event.applied)
    if event.role is LEADER:
        return Sign("follows", peer=event.node or "", term=event.term, already_leads=True)
    if event.leader and event.leader is not UNKNOWN:
        return Sign("follows", peer=event.leader, term=event.term)
    return None


def _follower(event: e.BecameFollower) -> Sign:
    if event.rule == "check_quorum":
        return Sign("lost-majority")
    return Sign("follows" if event.leader else "follower", peer=event.leader or "", term=event.term)


def _config(event: e.ConfigChanged) -> Sign:
    config = event.config
    return Sign("voters" if config.voters else "note", voters=config.voters, learners=config.learners)


def _broken_rule(broken: e.InvariantBroken | Broken) -> Sign:
    return Sign("broken-rule", rule=broken.invariant, logged=Logged(text=shown(broken.text).rstrip(".。")))


def _torn_disk(event: e.DiskFoundTorn) -> Sign:
    return Sign("damaged-files", logged=Logged(error=tr("its disk lost data after an fsync")))


def _on[E: e.Event](
    kind: type[E], meaning: Callable[[E], Sign | None]
) -> tuple[type[e.Event], Callable[[Any], Sign | None]]:
    """Return a row of `_MEANINGS`. This call lets the type checker compare the function with the event's fields."""
    return kind, meaning


_MEANINGS: Final = (
    _on(e.NodeObserved, _observed),
    _on(e.BecameFollower, _follower),
    _on(e.LeaderLearned, lambda it: Sign("follows" if it.leader else "leaderless", peer=it.leader or "", term=it.term)),
    _on(e.BecameLeader, lambda it: Sign("leads", peer=it.node or "", term=it.term)),
    _on(e.BecameCandidate, lambda it: Sign("election", term=it.term, real=True)),
    _on(e.BecamePreCandidate, lambda it: Sign("election", term=it.term)),
    _on(e.VoteCounted, lambda it: None if it.voter == it.node else Sign("yes" if it.granted else "no", peer=it.voter)),
    _on(e.VoteRefused, lambda it: Sign(cast(SignName, f"refused-{it.reason}"), peer=it.candidate, term=it.term)),
    _on(e.VoteGranted, lambda it: None if it.pre else Sign("voted", peer=it.candidate, term=it.term)),
    _on(e.TransferStarted, lambda it: Sign("handover", peer=it.target) if it.target else None),
    _on(e.ConfigChanged, _config),
    _on(e.ClusterCreated, lambda it: Sign("voters", voters=[name for name in it.nodes if name not in it.learners])),
    _on(e.NodeCrashed, lambda it: None if it.never_ran else Sign("ended")),
    _on(e.NodeRestarted, lambda it: Sign("restarted")),
    _on(e.NodeRemoved, lambda it: Sign("removed")),
    _on(e.NodePaused, lambda it: Sign("pause")),
    _on(e.NodeResumed, lambda it: Sign("resumed")),
    _on(e.LinkChanged, lambda it: Sign("cut" if it.cut else "healed", source=it.source, peer=it.target)),
    _on(e.DiskChanged, lambda it: Sign("disk-stalled") if it.stalled_us > it.at_us else None),
    _on(e.ClockChanged, lambda it: Sign("clock-speed") if it.rate_ppm != _NORMAL_SPEED_PPM else None),
    _on(e.DiskFoundTorn, _torn_disk),
    _on(e.InvariantBroken, _broken_rule),
)
"""For each kind of event, a function returns a sign that still lacks its place, or None if the event doesn't matter."""

_OWN_NOTES: Final[dict[notes.NoteForm, SignName]] = {
    notes.PLACE: "place",
    notes.LATE_ANSWER: "late-answer",
    notes.SECOND_PROCESS: "second-process",
    notes.SECOND_PROCESS_STOPS: "second-process-stops",
    notes.NO_ANSWER_TO_POLL: "poll",
    notes.ANSWERS_POLLS: "poll",
}
"""The importers write these notes themselves. The playbook's patterns read all other notes."""


@cache
def _line_reader(signs: tuple[tuple[str, str], ...]) -> Callable[[str], tuple[SignName, Logged]]:
    """Return a function that finds the meaning of a log line. Its cache helps when we diagnose a file again."""
    patterns = [(cast(SignName, name), pattern_of(text)) for name, text in signs]

    @lru_cache(maxsize=50_000)
    def read(line: str) -> tuple[SignName, Logged]:
        for form, name in _OWN_NOTES.items():
            if (fields := form.read(line)) is not None:
                return name, _logged(line, fields)
        risky = notes.RISKY_SETTING.read(line)  # This note only wraps a line of the system.
        text = (risky["setting"] if risky else line)[:_LONGEST_NOTE]
        lower = text.translate(_LOWER_CASE)
        for name, pattern in patterns:
            if found := pattern.search(lower):
                return name, _logged(line, {it: text[slice(*found.span(it))] for it in pattern.groupindex})
        return "note", _logged(line, {})

    return read


def _logged(line: str, parts: dict[str, str]) -> Logged:
    return Logged(re.sub("^(warning|error|fatal): ", "", line), line.startswith("fatal: "), **parts)


def read_signs(timeline: Timeline, system: System, broken: Sequence[Broken]) -> list[Sign]:
    """Return a `Sign` for each event of a trace that matters, in the order of the trace."""
    read_line = _line_reader(tuple((name, text) for name, texts in system.signs.items() for text in texts))
    nodes = timeline.state(len(timeline) - 1).nodes
    renamed = [name for name, it in nodes.items() if it.id not in (name, UNKNOWN, None, "")]

    def higher_term(event: e.TermAdvanced) -> Sign | None:
        cause = None if event.cause is None else timeline.event(event.cause)
        if not isinstance(cause, e.MessageReceived):
            return None
        sent = None if cause.cause is None else timeline.event(cause.cause)
        message = cause.message or getattr(sent, "message", None)
        is_answer = isinstance(message, m.AppendEntriesReply | m.HeartbeatReply)
        return Sign("higher-term", peer=cause.sender, term=event.term, answer=is_answer, proof=event.cause)

    def noted(event: e.SourceNoted) -> Sign:
        if event.rule == "check_quorum":
            return Sign("lost-majority")
        name, logged = read_line(event.text)
        return Sign(name, peer=logged.peer, logged=logged, renamed=renamed)

    meanings = dict([*_MEANINGS, _on(e.SourceNoted, noted), _on(e.TermAdvanced, higher_term)])
    signs, first_notes = [], dict[tuple[str | None, int, str], int]()
    for position in sorted(at for kind in meanings for at in timeline.postings(kind.__name__)):
        event = timeline.event(position)
        if isinstance(event, e.SourceNoted):
            first = first_notes.setdefault((event.node, event.at_us, event.text), position)
            if first != position and _in_two_files(timeline, first, position):
                continue  # Two files of one node overlap. Their shared lines must count only once.
        if sign := meanings[type(event)](event):
            _put_at(sign, position, event)
            if sign.name == "election":
                sign.planned = _is_planned(timeline, event)
                _add_vote_requests(timeline, sign)
            signs.append(sign)
    if not timeline.postings("InvariantBroken"):
        for it in broken:
            signs.append(sign := _broken_rule(it))
            _put_at(sign, it.position, timeline.event(it.position))
    return sorted(signs, key=lambda sign: sign.position)


def _in_two_files(timeline: Timeline, *positions: int) -> bool:
    return len({it.file for it in map(timeline.origin, positions) if it}) > 1


def _put_at(sign: Sign, position: int, event: e.Event) -> None:
    """Give a new sign the position, the node and the time of its event. An `UNKNOWN` term or peer becomes empty."""
    sign.position, sign.node = position, event.node or ""
    sign.at_us = sign.start_us = sign.end_us = event.at_us
    if sign.logged.took:
        sign.start_us -= logged_duration(sign.logged.took) or 0
    if sign.term is UNKNOWN:
        sign.term = None
    if sign.peer is UNKNOWN:
        sign.peer = ""


def _add_vote_requests(timeline: Timeline, election: Sign) -> None:
    """Add to an election which nodes the candidate asks for votes, and where its log ends."""
    start = election.position
    for position, it in enumerate(timeline.events(start, start + _MOST_EVENTS_OF_A_START), start):
        if isinstance(it, e.MessageSent) and it.cause == start:
            election.asked = [*election.asked, it.to]
            if isinstance(it.message, m.RequestVote):
                election.request, election.log_end = position, it.message.last_log_index or 0


def _is_planned(timeline: Timeline, election: e.Event) -> bool:
    """Return whether the leader asked for this election with a TimeoutNow message."""
    cause = None if election.cause is None else timeline.event(election.cause)
    return isinstance(getattr(cause, "message", None), m.TimeoutNow)
