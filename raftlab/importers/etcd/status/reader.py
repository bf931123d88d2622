"""Read status polls, one JSON object in each line. A poll's time is halfway between its request and its answer."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import msgspec
from msgspec import Struct, field

from raftlab.importers.etcd import messages as etcd_message
from raftlab.importers.etcd.json_lines import are_in_range, member_id, time_of, timed_lines
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.text_log import NO_TIME, read_objects
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.model import Role
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport
    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-status"

CLOCK: Final = "poller"

ROLES: Final = {name.removeprefix("State"): role for name, role in etcd_message.ROLES.items()}


class PeerProgress(Struct, frozen=True):
    """The leader's matchIndex, nextIndex and replication state for one follower."""

    match: int = 0
    next: int = 0
    state: str = ""

    @property
    def word(self) -> str:
        """Return the state in raftlab's spelling: "probe", "replicate", "snapshot" or "unknown"."""
        return self.state.removeprefix("State").removeprefix("ProgressState").lower() or "unknown"


class RaftStatus(Struct, frozen=True):
    """The status of the Raft library, as /debug/vars prints it. Ids are hexadecimal, and "0" means nobody."""

    raft_state: str = field(default="", name="raftState")
    term: int = 0
    vote: str = "0"
    lead: str = "0"
    commit: int = 0
    applied: int = 0
    progress: dict[str, PeerProgress] | None = None

    @property
    def role(self) -> Role:
        """Return the node's role. The status must be possible."""
        return ROLES[self.raft_state.removeprefix("State")]

    def is_possible(self) -> bool:
        """Return whether the role exists and all numbers are in their range."""
        numbers = [self.term, self.commit, self.applied]
        numbers.extend(number for peer in (self.progress or {}).values() for number in (peer.match, peer.next))
        return are_in_range(numbers) and self.raft_state.removeprefix("State") in ROLES


class Poll(Struct, frozen=True):
    """One poll of the node `n`. The answer came at the time `t`, after `dt` seconds.

    If `raft` is missing, we use `index` (the commit index), `applied` and `leader` from etcd's `endpoint status`.
    """

    t: float | str
    n: str = ""
    id: str = ""
    dt: float = 0.0
    error: str = ""
    leader: str | None = None
    index: int | None = None
    applied: int | None = None
    raft: RaftStatus | None = None


_RESULT_KEYS: Final = (b'"raft":', b'"error":', b'"applied":')
_LONGEST_POLL_S: Final = 3_600
"""If a file says that a poll took longer than this, the file is wrong."""
_decode: Final = msgspec.json.Decoder(Poll, strict=False).decode


def recognises(head: bytes) -> bool:
    """Return whether a file starts with objects that have a time, a node, and an answer or an error."""
    return any(
        (b'"n":' in line or b'"id":' in line) and any(key in line for key in _RESULT_KEYS) and b'"type":' not in line
        for line in timed_lines(head)
    )


def gather(
    source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
) -> list[Stream]:
    """Return one stream of polls for each node."""
    members: dict[str, list[Fact]] = {}
    ids: dict[str, str] = {}
    lacks = stored("JSON that isn't a poll: a poll needs a time, a node and valid numbers")
    for line, poll in read_objects(source, report, _decode, lacks, progress):
        fact = _fact(poll, number, line)
        if isinstance(fact, str):
            report.skip(fact)
            continue
        fact.node = member_id(poll.n, poll.id, ids, names)
        members.setdefault(poll.n or poll.id, []).append(fact)
    for name, facts in members.items():
        for fact in facts:
            if fact.node == name:
                fact.node = ids.get(name, name)
    return [Stream(facts, clock=CLOCK) for facts in members.values()]


def _fact(poll: Poll, number: int, line: int) -> Fact | str:
    """Return the fact for one poll, or the reason why the poll is skipped."""
    at_us = time_of(poll.t)
    if at_us is None:
        return NO_TIME
    if not (poll.n or poll.id):
        return stored("a poll that doesn't name its node")
    took_us = round(poll.dt * 1_000_000) if 0 <= poll.dt < _LONGEST_POLL_S else 0
    fact = Fact(number, line, max(0, at_us - took_us // 2), str(poll.t), "", "poll", payload=poll)
    if poll.error:
        fact.form, fact.at_us = "poll_error", at_us
    elif poll.raft is not None:
        if not poll.raft.is_possible():
            return stored("a poll with an impossible state")
    elif poll.leader is None and poll.index is None and poll.applied is None:
        return stored("neither an answer nor an error")
    elif not are_in_range((poll.index or 0, poll.applied or 0)):
        return stored("a poll with an impossible state")
    return fact
