"""Define the beats that have more facts than a plain `Beat`. Each docstring names the kinds that use the class."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.model import Config
from raftlab.core.quorum import voters_of
from raftlab.scene.story.beat import Beat
from raftlab.view.voter_words import count_words

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.events import InvariantBroken, MessageReceived
    from raftlab.core.log import Entry


# -- elections --------------------------------------------------------------------------------------------------------


class ElectionBeat(Beat, kw_only=True):
    """A part of the election in which `node` wants to lead `term`: all kinds that begin with "elect." or "pre."."""

    config: Config = Config()  # The candidate uses these voters. There are none if the story has missed the start.

    @property
    def is_alone(self) -> bool:
        """Return whether the candidate is the only voter."""
        return set(voters_of(self.config)) == {self.node}


class RepeatedElection(ElectionBeat, kw_only=True):
    """A node starts an election again, after it has lost one: "elect.again"."""

    election_positions: Sequence[int]  # The node starts all its elections at these positions.
    voters: Sequence[str] = ()  # These nodes vote for it in its last election. No other beat shows them.


class Answers(ElectionBeat, kw_only=True):
    """Some nodes give the same answer to a vote request: "elect.votes", "elect.no", and the refusals of "pre."."""

    nodes: list[str]
    refusal_reason: str = ""  # why they refuse, such as "log"; see `elections.refusals`
    ignoring: Sequence[str] = ()  # If the `nodes` send no answer, this has all such nodes of the election so far.
    voters: Sequence[str] = ()  # These nodes vote for a loser at about the same time. No other beat shows them.


class ElectionResult(ElectionBeat, kw_only=True):
    """A candidate has won or lost: "elect.win", "elect.lost", "elect.seen" and "elect.many"."""

    voters: Sequence[str] = ()  # The candidate has counted the votes of these nodes.
    share: str = ""  # the votes of a winner in words, such as "2 of 3"
    has_unknown_votes: bool = False  # The trace doesn't show who has voted for the winner.
    stores_later: bool = False  # The next beat shows the new leader's empty entry.


class ManyWins(ElectionResult, kw_only=True):
    """The last of many wins in a row stands for all of them: "elect.many"."""

    count: int


class SplitVote(ElectionBeat, kw_only=True):
    """Several candidates ask in the same term, and none wins: "elect.two", "elect.pair" and "elect.split"."""

    votes_by_candidate: dict[str, list[str]]  # Each list begins with the candidate itself.
    refusers: tuple[str, ...] = ()  # These nodes refuse all the candidates.


class StepDown(Beat, kw_only=True):
    """A leader steps down: "down.term", "down.quorum", "down.left" and "down.seen"."""

    sender: str | None = None  # This node's message is the cause.
    answered_message: MessageReceived | None = None  # The sender answers this message of the old leader.


class Exchange(Beat, kw_only=True):
    """One message goes between `node` and one other node: "transfer", "log.refuse" and "read.index"."""

    other: str


# -- entries ----------------------------------------------------------------------------------------------------------


class EntryBeat(Beat, kw_only=True):
    """A beat about the entry at `index`. "read.log", "read.noop", "snap.take" and "snap.have" need nothing more."""

    index: int


class Commit(EntryBeat, kw_only=True):
    """A leader commits a client's entry: "entry.commit", "entry.can" and "entry.more".

    "entry.send" and "entry.yes" show the first parts of such a commit.
    """

    what: str  # the name of the entry, such as "`x=1`"
    config: Config  # The leader uses these voters at the time of the commit.
    voters: list[str]  # The leader has counted the copies on these nodes.
    resume_position: int | None = None  # If the entry had to wait, the animation begins at this position.
    has_non_voters: bool = False  # The cluster also has learners, or nodes that aren't in `config`.
    commits_older: bool = False  # The commit includes entries of older terms.
    has_shown_confirmations: bool = False  # An earlier beat has shown how the entry reached a majority.
    has_own_result: bool = False  # If true, the commit gets its own beat, even after similar commits.
    count: int = 1  # "entry.more" stands for this many commits. `what` names the first, and `index` the last.

    @property
    def followers(self) -> list[str]:
        """Return the voters that have confirmed the entry, without the leader."""
        return [name for name in self.voters if name != self.node]

    @property
    def share(self) -> str:
        """Return the counted copies in words, such as "2 of 3"."""
        return count_words(self.config, self.voters)

    @property
    def is_alone(self) -> bool:
        """Return whether the leader is the only voter."""
        return set(voters_of(self.config)) == {self.node}


class WaitingEntries(EntryBeat, kw_only=True):
    """A leader reaches too few voters to commit its new entries: "entry.wait". The first entry is at `index`."""

    entries: list[Entry]
    nodes: list[str]  # These nodes can still answer the leader.
    client: str  # the person who has sent the first entry, or ""


class OldEntryCopy(EntryBeat, kw_only=True):
    """The leader of `term` sends an entry of an older term to `nodes`: "entry.copy"."""

    nodes: list[str]
    what: str  # the name of the entries in the message


class OldEntry(EntryBeat, kw_only=True):
    """A majority has an entry of an older term, but the leader of `term` can't commit it: "entry.old"."""

    entry_term: int
    voters: list[str]  # These nodes have the entry.


class Deletion(EntryBeat, kw_only=True):
    """Followers delete their entries from `index` on, because leader `node` has other entries: "log.drop"."""

    nodes: list[str]
    what: str  # the name of the deleted entries, such as "3 entries"
    deleted: tuple[tuple[int, int], ...]  # the index and the term of each entry that the picture crosses out
    was_committed: bool  # A deleted entry was committed.
    also_storing: list[str] = []  # These nodes store the leader's entry, too, but delete nothing.


class CatchUp(Beat, kw_only=True):
    """Followers get the entries that they have missed from leader `node`: "log.catchup"."""

    entries_per_node: dict[str, int]  # how many entries each follower gets

    @property
    def nodes(self) -> list[str]:
        """Return the followers."""
        return list(self.entries_per_node)


class SnapshotCopy(EntryBeat, kw_only=True):
    """A leader sends `target` a snapshot that ends at `index`: "snap.send"."""

    target: str


# -- membership changes -----------------------------------------------------------------------------------------------


class NewNodes(Beat, kw_only=True):
    """A leader sends its log to `nodes`, before they become voters: "conf.learn"."""

    nodes: list[str]
    catch_up_index: int  # The nodes must catch up to this index.
    caught_up: Sequence[str]  # These nodes will reach that index.


class ConfigEntry(EntryBeat, kw_only=True):
    """A leader stores or commits a list: "conf.joint", "conf.both", "conf.new", "conf.done" and "conf.left"."""

    voters: Sequence[str]  # The entry lists these voters. For a commit, it has only those that have confirmed it.
    entry_term: int | None = None


class JointConfirmations(EntryBeat, kw_only=True):
    """`nodes` confirm the entry that lists both the old and the new voters: "conf.yes" and "conf.safe"."""

    nodes: list[str]
    confirmed_before: Sequence[str]  # The leader had already counted these nodes, perhaps with itself.


# -- clients ----------------------------------------------------------------------------------------------------------


class ClientBeat(Beat, kw_only=True):
    """A client asks `node`, or gets its answer: all kinds that begin with "client.", "watch", and "read.proof"."""

    client: str = ""
    words: str  # the label beside the client, such as "asks"
    label: str = ""  # the label of the message, such as "x=1", or "" if no message flies


class Read(ClientBeat, kw_only=True):
    """A client reads `key`: "read.ask", "read.answer" and "read.no"."""

    key: str
    is_key_missing: bool = False  # The answer says that the key doesn't exist.


# -- faults and broken rules ------------------------------------------------------------------------------------------


class Fault(Beat, kw_only=True):
    """The faults and repairs of one moment, from `position` to `action_end`: "fault"."""

    affected_nodes: Sequence[str]  # Something happens to these nodes themselves, not only to their links.
    stopped_nodes: Sequence[str]  # These affected nodes don't run afterwards.
    is_return: bool  # Nodes run again, and nothing else happens.
    changes_links: bool  # Links are cut or repaired.


class Proof(Beat, kw_only=True):
    """An event in a recording of your own Raft proves that a rule is broken: "proof" and "proven"."""

    broken: InvariantBroken


class SearchedStep(Beat, kw_only=True):
    """A node's step in a run that a search has found: "found" and "found.still"."""

    arrival_positions: list[int] = []  # The beat shows the messages that arrive at these positions.
    is_commit: bool = False  # A leader commits entries.
