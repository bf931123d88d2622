"""Define a beat: one important moment of a run, with one sentence and one animation."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import asdict

from raftlab.language import tr
from raftlab.scene.kinds import KINDS, Kind, kinds_named
from raftlab.scene.marks import Marks

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.events import InvariantBroken, MessageReceived
    from raftlab.core.log import Entry
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.picture import Bar, Check


class Question(Struct, frozen=True):
    """A multiple-choice question. `right` is the index of the right option, and `because` explains the answer."""

    options: tuple[str, ...]
    right: int
    because: str = ""


class Beat(Struct):
    """One important moment in the story of a run. A position is the number of an event in the timeline.

    Each kind of beat sets only a few of the fields. They fill the placeholders of its sentence, and its act uses them.
    """

    kind: str  # This name, such as "elect.win", picks the act, the weight and the sentence in `KINDS`.
    position: int  # The beat is about the event at this position.
    at_us: int
    sentence: str = ""
    reason: str = ""
    weight: int = 0  # The higher the weight, the more important the beat is.
    question: Question | None = None

    # Most beats
    node: str = ""  # This node acts.
    nodes: list[str] = []  # The action concerns these nodes.
    target: str = ""  # This node receives a snapshot or the leadership.
    leader: str = ""
    term: int = 0
    index: int = 0
    count: int = 0  # the number of entries or of elections
    voters: Sequence[str] = ()  # These nodes have voted or have confirmed an entry, or a new configuration lists them.
    action_start: int = -1  # If this isn't -1, the action begins at this position.
    action_end: int = 0  # The last of several faults or heartbeats has this position.
    situation: int = -1  # `Walk.situation`, for a beat that can occur only once in a situation

    # Finished words, for the placeholders in `KINDS`
    draft_sentence: str = ""  # This becomes `sentence`, unless an author or a recording needs other words.
    draft_reason: str = ""  # This becomes `reason`, unless a broken rule can make it false, or it is a repetition.
    what: str = ""  # the name of an entry
    who: str = ""  # the names of some nodes
    share: str = ""  # the votes that the node has, or the copies that an entry has, such as "3 of 3"
    needed_share: str = ""  # the votes or copies that a majority needs, such as "2 of 3"

    # Elections
    has_unknown_votes: bool = False  # The trace doesn't show who has voted for the winner.
    seconds: int = 0  # Many elections have taken this long.
    is_alone: bool = False  # The node is the only voter.
    votes_by_candidate: dict[str, list[str]] = {}
    election_positions: Sequence[int] = ()  # The node starts its elections at these positions.
    refusers: tuple[str, ...] = ()  # These nodes have refused to vote.
    refusal_reason: str = ""  # the reason in their `VoteRefused`, such as "log"
    compares_logs: bool = False  # The logs decide this election, so the picture shows them.
    sender: str | None = None  # This node's message makes the leader step down.
    answered_message: MessageReceived | None = None  # The sender answers this message of the old leader.

    # Entries
    entries: list[Entry] = []
    entry_term: int = 0  # the term of the entry at `index`
    first_index: int = 1  # The entries of the beat go from this index to `index`.
    entries_per_node: dict[str, int] = {}  # how many entries each follower gets
    has_majority: bool = False  # The copies are a majority.
    commits_older: bool = False  # The commit includes entries of older terms.
    has_shown_confirmations: bool = False  # An earlier beat has shown how the entry reached a majority.
    resume_position: int | None = None  # After a pause or a fault, the copying goes on at this position.
    deleted: tuple[tuple[int, int], ...] = ()  # the index and the term of each deleted entry
    was_committed: bool = False  # A deleted entry was committed.
    also_storing: list[str] = []  # These nodes store the new entry, too, but delete nothing.

    # Clients
    client: str = ""
    client_words: str = ""  # the label beside the client
    command_origin: str = ""  # This sentence says who has sent the command.
    key: str = ""
    answer: str = ""  # The client gets this answer, such as "x=1".
    is_key_missing: bool = False
    read_context: str | None = None  # the engine's name for a read

    # Membership changes
    confirmed_before: Sequence[str] = ()  # These nodes, perhaps with the leader, had the entry before the beat.
    catch_up_index: int = 0  # A learner must catch up to this index.
    caught_up: Sequence[str] = ()  # These learners will reach that index.

    # Faults and broken rules
    affected_nodes: Sequence[str] = ()
    is_return: bool = False  # Nodes run again, and nothing else happens.
    changes_links: bool = False  # Links are cut or repaired.
    link_change: tuple[str, float] | None = None  # the setting that has changed on all `links`, and its new value
    links: list[tuple[str, str]] = []
    broken: InvariantBroken | None = None

    # Runs that a search has found
    arrival_positions: list[int] = []  # Messages arrive at these positions.
    send_positions: Sequence[int] = ()  # The node sends its messages at these positions.
    notes: list[str] = []  # the sentences of the reason
    lost_message_notes: Sequence[str] = ()  # sentences about messages that don't arrive
    printed_notes: Sequence[str] = ()  # Only a printed story has room for these sentences.
    misses_leader: bool = False  # A message to a leader is lost.
    is_commit: bool = False  # A leader commits entries.
    stores_later: bool = False  # The next beat shows the new leader's empty entry.

    # Changes to the caption
    is_written: bool = False  # The author of a lesson or lecture has written the caption.
    is_recorded: bool = False  # The beat comes from a recording of your own Raft.
    is_summary: bool = False
    is_simple: bool = False  # The lesson hasn't explained majorities yet.
    simple_reason: str | None = None  # the reason for such a lesson
    without_term: str = ""  # the sentence for a lesson that hides terms
    lead_in: str = ""  # This sentence appears while the picture moves.
    reason_waits: bool = False  # The reason appears only at the end of the motion.
    is_immediate: bool = False  # The motion begins without time for reading.

    # Changes to the picture
    marked: Marks = Marks()
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()  # the label and the nodes of each frame in a lecture
    has_timers: bool = False  # The picture shows the election timers.
    picture_of: Beat | None = None  # The beat shows this other beat's picture.
    shows_only_nodes: bool = False  # The picture has no bar, no highlight and no client.
    lit_index: int = 0  # This log index is highlighted.
    check: Check | None = None  # A follower compares one of its entries with the leader's entry.
    bars: tuple[Bar, ...] = ()
    shows_reach: bool = False  # A bar shows how many nodes the leader reaches.
    is_side_by_side: bool = False  # The picture appears beside another cluster's picture.
    coming_position: int = 0  # The picture shows the message that will arrive at this position.
    waiting_flight: Flight | None = None  # This message stands still, just before its receiver.

    def __post_init__(self) -> None:
        assert self.kind in KINDS, f"Add {self.kind!r} to scene.kinds."

    @property
    def definition(self) -> Kind:
        """Return what all beats of this kind share."""
        return KINDS[self.kind]

    @property
    def caption(self) -> str:
        """Return the sentence for the screen. A summary gets a label, so that it doesn't look like a new event."""
        return tr("Summary: {sentence}", sentence=self.sentence) if self.is_summary else self.sentence

    @property
    def first_position(self) -> int:
        """Return the position at which the beat begins. A beat about deletions can cover the steps of several nodes."""
        return self.action_start if self.is_about("log.drop") else self.position

    def fill(self, text: str) -> str:
        """Return the text with the beat's fields in its placeholders."""
        return text.format_map(asdict(self))

    def is_about(self, *kinds: str) -> bool:
        """Return whether the beat has one of these kinds. "elect." matches all kinds that begin with "elect."."""
        return self.kind in kinds_named(kinds)
