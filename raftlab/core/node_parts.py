"""The parts of a node's state, such as its configuration, timers and disk. All these classes are immutable."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec import Struct

from raftlab.core.log import UNKNOWN
from raftlab.core.machine import Machine
from raftlab.core.settings import LinkModel

if TYPE_CHECKING:
    from raftlab.core.messages import AnyMessage


class Link(Struct, frozen=True):
    """One direction of a link: how it behaves, and whether it is cut."""

    model: LinkModel
    cut: bool = False


class Traffic(Struct, frozen=True, gc=False):
    """What a node has sent over one link so far.

    The last of these `messages` arrives at `last_due_us`. With a limited bandwidth, the link is busy until `free_us`.
    """

    messages: int = 0
    last_due_us: int = 0
    free_us: int = 0


NO_TRAFFIC: Final = Traffic()


class Config(Struct, frozen=True, gc=False):
    """A configuration: which nodes are voters, and which are learners (section 6).

    `learners` get entries but have no vote. In a joint configuration, `voters` are the new voters and `outgoing` are
    the old voters. `learners_next` are old voters that become learners when the joint configuration ends. If
    `auto_leave` is set, the leader ends the joint configuration by itself. `learners_next` and `auto_leave` come from
    etcd.
    """

    voters: tuple[str, ...] = ()
    outgoing: tuple[str, ...] = ()
    learners: tuple[str, ...] = ()
    learners_next: tuple[str, ...] = ()
    auto_leave: bool = False

    def members(self) -> tuple[str, ...]:
        """Return all voters and learners without duplicates. The voters come first."""
        return tuple(dict.fromkeys(self.voters + self.outgoing + self.learners + self.learners_next))

    def text(self) -> str:
        """Return the configuration as text for an entry, such as "voters n1,n2 outgoing n1,n3 learners n4 auto"."""
        parts = [f"{field} {','.join(names)}" for field in _FIELDS if (names := getattr(self, field))]
        return " ".join([*parts, "auto"] if self.auto_leave else parts)

    @classmethod
    def parse(cls, text: str) -> Config:
        """Return the configuration from the text of an entry. Missing parts are empty."""
        words = text.split()
        auto = "auto" in words[0::2]  # Skip every second word: it lists nodes, and a node can be named "auto".
        pairs = dict(zip(words[0::2], words[1::2], strict=False))
        names = {field: tuple(pairs[field].split(",")) for field in _FIELDS if field in pairs}
        return cls(**names, auto_leave=auto)


_FIELDS = ("voters", "outgoing", "learners", "learners_next")


class Progress(Struct, frozen=True, gc=False):
    """What a leader knows about another node: nextIndex, matchIndex (Figure 2) and the last index that it has sent.

    `inflight` has the last index of each message that has no answer yet. `state` is one of these words:
    - "probe": The leader sends one message at a time.
    - "replicate": The leader sends many messages without waiting for answers.
    - "snapshot": The leader is sending the snapshot that ends at index `pending_snapshot`. In this state, `sent_index`
      and `inflight` store `chunk_offset` and `chunk_sent_us`. This could be better, but saved traces use these fields.
    """

    match_index: int = 0
    next_index: int = 1
    sent_index: int = 0
    state: str = "probe"
    inflight: tuple[int, ...] = ()
    pending_snapshot: int = 0

    @classmethod
    def of_chunk(cls, match_index: int, snapshot_index: int, offset: int, sent_us: int) -> Progress:
        """Return the Progress of a follower to which the leader has just sent a chunk of its snapshot."""
        return cls(match_index, snapshot_index + 1, offset, "snapshot", (sent_us,), snapshot_index)

    @property
    def chunk_offset(self) -> int:
        """The number of the snapshot's characters before the last chunk that the leader has sent."""
        return self.sent_index

    @property
    def chunk_sent_us(self) -> int:
        """The time on the leader's clock at which it sent the last chunk."""
        return self.inflight[0]


class Timer(Struct, frozen=True, gc=False):
    """A running timer that fires at `due_us`. The event at `position` set the timer at the time `since_us`."""

    due_us: int
    position: int
    since_us: int


class Snapshot(Struct, frozen=True, gc=False):
    """The newest snapshot of a node. The snapshot replaces the log up to `index` (section 7)."""

    index: int
    term: int
    config: Config
    machine: Machine


class Receiving(Struct, frozen=True, gc=False):
    """A snapshot that is arriving in pieces (section 7). `text` has the pieces so far."""

    index: int
    term: int
    text: str = ""


class Fsync(Struct, frozen=True, gc=False):
    """A running fsync that ends at `due_us`. It saves `term`, `vote` and the log up to the index `up_to`."""

    due_us: int
    position: int
    up_to: int
    term: int
    vote: str | None


class Disk(Struct, frozen=True, gc=False):
    """What is on the disk: the term, the vote and the log up to an index. `pending` is the running fsync."""

    term: int = 0
    vote: str | None = None
    index: int = 0
    pending: Fsync | None = None

    def without(self, from_index: int) -> Disk:
        """Return a copy of this Disk without the entries from `from_index` on."""
        pending = self.pending
        if pending is not None and pending.up_to >= from_index:
            pending = Fsync(pending.due_us, pending.position, from_index - 1, pending.term, pending.vote)
        return Disk(self.term, self.vote, min(self.index, from_index - 1), pending)


class Held(Struct, frozen=True, gc=False):
    """A message that a node sends only after its term, its vote and its log are on disk.

    The message waits for the running fsync. If `next` is set, it also waits for the following fsync.
    """

    to: str
    message: AnyMessage
    rule: str
    next: bool


CONFIRMED: Final = -1
"""A confirmed read has this value in `since_us`."""


class PendingRead(Struct, frozen=True, gc=False):
    """A read that waits for an answer.

    First the leader must prove that it still led at `since_us`, a time on its own clock. Then the node must apply
    the entries up to `index`. If a follower has forwarded the read, `origin` names this follower. `asked_us` is when
    the read began, or when a follower last asked the leader about the read (simulated time). When the node needs no
    more proof, `since_us` becomes CONFIRMED.
    """

    key: str
    client: str
    sequence: int
    index: int = UNKNOWN
    since_us: int = 0
    origin: str | None = None
    asked_us: int = 0

    @property
    def is_confirmed(self) -> bool:
        """Whether the leader has proved that it still led. Then the read waits only for the entries up to `index`."""
        return self.since_us == CONFIRMED


class Round(NamedTuple):
    """One round in which a new node copies the log. It began at `since_us`, and ends with the entry `up_to`."""

    number: int
    up_to: int
    since_us: int

    @property
    def is_node_ready(self) -> bool:
        """Whether the node needs no further round. The number 0 marks this."""
        return self.number == 0


class CatchUp(Struct, frozen=True, gc=False):
    """New nodes that copy the log before they get a vote (dissertation 4.2.1).

    `target` is the configuration that comes next. `rounds` has the current round of each new node.
    """

    target: Config
    rounds: dict[str, Round]


class Watch(Struct, frozen=True, gc=False):
    """A client that watches a key. A key such as `a*` means all keys that begin with `a`."""

    key: str
    client: str
