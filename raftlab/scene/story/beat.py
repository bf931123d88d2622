"""Define a beat: one important moment of a run, with one caption and one animation.

The second line of a caption shows `Beat.reason`. `story.captions` fills it with the first of these texts that exists:

1. a reason that the beat already has, such as an author's `why`
2. `draft.sure_reason`
3. `draft.reason`, unless it can be false in this run

Other modules can change `Beat.reason` later. For beginners, `audience` prefers `wording.simple_reason`.
If the reason must wait for the end of the motion, `Show` shows `wording.command_origin` until then.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct, field

from raftlab.language import tr
from raftlab.scene.kinds import KINDS, kinds_named
from raftlab.scene.marks import Marks

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.scenario import Diagram
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.kinds import Kind
    from raftlab.scene.picture import Bar, Check, Client


class Question(Struct, frozen=True):
    """A multiple-choice question. `right` is the index of the right option, and `because` explains the answer."""

    options: tuple[str, ...]
    right: int
    because: str = ""
    is_below: bool = False  # The options go below the picture, because they could cover a message.
    is_answered_later: bool = False  # A later slide shows the answer, so this beat doesn't reveal it.
    hint: str = ""  # This text is below the question until the answer appears.

    @property
    def presses(self) -> int:
        """Return the number of key presses in this beat: one for each option, and perhaps one for the answer."""
        return len(self.options) + (not self.is_answered_later)


class Draft(Struct, frozen=True):
    """The words that an observer suggests for a beat. `story.captions` turns them into the beat's caption.

    The sentence describes the action that the animation shows. The picture shows the result, and the next beat can name
    this result. A sentence should fit into `LONGEST_SENTENCE`, and a reason into `LONGEST_REASON`.
    """

    sentence: str = ""
    reason: str = ""  # This is the usual reason. It can assume that the nodes follow the rules of Raft.
    sure_reason: str = ""  # This reason comes from the run itself, so it is true even if a rule is off.


LONGEST_SENTENCE: Final = 57
"""The line for a caption's sentence has room for this many Latin letters."""
LONGEST_REASON: Final = 85
"""The line for a caption's reason has room for this many Latin letters."""


class Wording(Struct):
    """The variants of a beat's caption, and the times at which its parts appear."""

    is_written: bool = False  # The author of a scenario, lesson or lecture has asked for this beat.
    is_summary: bool = False  # The sentence sums up the run, and describes no new event.
    is_simple: bool = False  # The reader doesn't know the commit rule for older terms yet.
    simple_reason: str | None = None  # the reason for such a reader
    without_term: str = ""  # the sentence for a reader who doesn't know terms yet
    printed_notes: Sequence[str] = ()  # Only a printed story has room for these sentences.
    lead_in: str = ""  # This replaces the sentence while the picture moves.
    command_origin: str = ""  # This says who has sent the command. It is the reason while the full reason must wait.
    reason_waits: bool = False  # The reason appears only at the end of the motion.
    is_immediate: bool = False  # The motion begins without time for reading.


class Look(Struct):
    """The ways in which a beat's picture differs from the usual picture for its kind."""

    picture_of: Beat | None = None  # The beat shows the last picture of this other beat.
    marked: Marks = Marks()
    lit_index: int = 0  # This log index is highlighted.
    compares_logs: bool = False  # The caption compares logs, so no node is dimmed.
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()  # the label and the nodes of each frame
    has_timers: bool = False  # The picture shows the election timers.
    diagram: Diagram | None = None
    shows_reach: bool = False  # A bar shows how many nodes the leader reaches.
    shows_only_nodes: bool = False  # The picture has no bar, no highlight and no client.
    is_side_by_side: bool = False  # The picture appears beside another cluster's picture.
    bars: tuple[Bar, ...] = ()  # These bars replace the usual ones.
    check: Check | None = None  # A follower compares one of its entries with the leader's entry.
    client_words: str = ""  # A client with this label stands beside the beat's node.
    buyer: Client | None = None  # A lecture's picture shows this person, and no other person or bar.
    coming_position: int = 0  # The picture shows the message that will arrive at this position.
    waiting_flight: Flight | None = None  # This message stands still, just before its receiver.


class Beat(Struct):
    """One important moment in the story of a run. A position is the number of an event in the timeline.

    If a kind of beat needs more facts, it uses a subclass from `story.beat_families`.
    """

    kind: str  # This name, such as "elect.win", picks the act and the basic weight in `KINDS`.
    position: int  # The beat is about the event at this position.
    at_us: int
    sentence: str = ""  # the first line of the caption
    reason: str = ""  # the second line of the caption
    weight: int = 0  # The higher the weight, the more important the beat is.
    node: str = ""  # the node that the beat is mainly about, or ""
    term: int = 0  # the term that the beat is about, or 0
    action_start: int = -1  # If the beat shows several events, the first one can have this position. Otherwise -1.
    action_end: int = -1  # If the beat also shows later events, the last one has this position. Otherwise -1.
    question: Question | None = None
    draft: Draft = Draft()
    wording: Wording = field(default_factory=Wording)
    look: Look = field(default_factory=Look)

    def __post_init__(self) -> None:
        assert self.kind in KINDS, f"Add {self.kind!r} to scene.kinds."

    @property
    def definition(self) -> Kind:
        """Return what all beats of this kind share."""
        return KINDS[self.kind]

    @property
    def caption(self) -> str:
        """Return the sentence for the screen. A summary gets a label, so that it doesn't look like a new event."""
        return tr("Summary: {sentence}", sentence=self.sentence) if self.wording.is_summary else self.sentence

    @property
    def first_position(self) -> int:
        """Return the position at which the beat begins. A beat about deletions can cover the steps of several nodes."""
        return self.action_start if self.is_about("log.drop") else self.position

    @property
    def last_position(self) -> int:
        """Return the position of the beat's last event. A beat before all events ends with the first event."""
        return max(self.position, self.action_end, 0)

    def is_about(self, *kinds: str) -> bool:
        """Return whether the beat has one of these kinds. "elect." matches all kinds that begin with "elect."."""
        return self.kind in kinds_named(kinds)
