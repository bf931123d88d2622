"""Play the beats of a run: return the scene for any time in a beat.

A beat first shows its sentence, and gives people time to read it. Then the messages fly, and the result appears.
A pause ends the beat. Times in milliseconds count from the start of the beat, and the first beat has the number 0.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.widths import words_to_read
from raftlab.language import tr
from raftlab.scene import audience
from raftlab.scene.beat_acts import COMMIT_KINDS, BeatActs, Detail
from raftlab.scene.movement import CHANGE_MS, Movement, ease
from raftlab.scene.scene import LETTERS, STAYS_AT, Flying, Scene
from raftlab.scene.story.beat_families import Commit

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from raftlab.scene.acts.director import Act
    from raftlab.scene.picture import Picture
    from raftlab.scene.story import Beat, Story
    from raftlab.trace import Timeline

WORD_MS: Final = 150
"""People get this much time to read one word."""
LEAST_READING_MS: Final = 500
AFTER_A_KEY_MS: Final = 300
"""If a key press starts a beat, the animation begins after this short time."""
TRANSITION_MS: Final = 500
"""A node or a row needs this time to move to its new position."""
_NEW_BAR_MS: Final = 0.7 * TRANSITION_MS
"""After this part of a transition, people can recognise the new bar."""
LEAST_REST_MS: Final = 1_000
ANSWER_MS: Final = 5_000
"""A film gives people this much time to think about a question."""


class Show:
    """Plays a story. The functions `tell` and `recite` of the package `story` make one.

    Args:
        is_lecture: If true, the pictures have more details, such as buyers.
        hidden: The pictures leave out these things. See `hiding.without`.
        cuts: Each pair is a node and the numbers of the beats that show a partition line below this node.
    """

    waiting: tuple[Flying, ...] = ()  # These messages are in every scene, and don't move.
    style: Callable[[Show], None] | None = None  # If a person acts, this function gives the new show the same look.

    def __init__(
        self,
        story: Story,
        *,
        is_lecture: bool = False,
        hidden: Collection[str] = (),
        cuts: Sequence[tuple[str, range]] = (),
    ) -> None:
        self.timeline, self.beats = story.timeline, story.beats
        self.is_lecture, self.hidden = is_lecture, hidden
        self.terms = tuple(map(self._term, self.beats))
        self.unplayed = frozenset[int]()  # See `Scene.unplayed`.
        self.follows_verdict = False  # The run goes on after a teacher's try at a task was decided.
        self._story, self.original_run = story, story.original_run or story.timeline
        self._acts = BeatActs(story, is_lecture=is_lecture, hidden=hidden, cuts=cuts)
        self.stage = self._acts.director.stage
        self._movements: dict[int, Movement] = {}

    def _term(self, beat: Beat) -> int:
        """Return the highest term of any node at a beat."""
        nodes = self.timeline.state(beat.position).nodes.values()
        return max((node.current_term for node in nodes if isinstance(node.current_term, int)), default=0)

    # -- changes for a lesson or a lecture ------------------------------------------------------------------------

    def simplify_commits(self) -> None:
        """Explain entries of older terms more simply, for people who don't know the commit rule yet."""
        for beat in self.beats:
            audience.simplify_commit(beat, self.timeline, is_lecture=self.is_lecture)

    def hide_terms(self, *, explains_ring: bool = True) -> None:
        """Show no terms in the pictures and sentences, for people who don't know elections yet."""
        self._acts.hide_terms()
        audience.remove_terms(self._story, explains_ring=explains_ring)

    def hide_repeats(self) -> None:
        """Add no request numbers and no value for a repeated `add`. They would answer a lesson's questions."""
        self._acts.hide_repeats()

    def explain_filled_copies(self) -> None:
        """Give a new reason to each commit that fills an entry which people don't expect."""
        for number, beat in enumerate(self.beats):
            if isinstance(beat, Commit) and beat.is_about(*COMMIT_KINDS):
                before, after = self.shown_before(number), self.act(number).end
                surprise = audience.surprise_of_commit(beat, self.timeline, self._term(beat), before, after)
                beat.reason = surprise or beat.reason

    def add_detail(self, detail: Detail) -> None:
        """Let `detail` change the act of each beat, after the details that were added before it."""
        self._acts.add_detail(detail)

    def has_detail(self, detail: Detail) -> bool:
        """Return whether `add_detail` has added this detail."""
        return detail in self._acts.details

    def show_all_nodes(self, number: int) -> None:
        """Dim no node in the last picture of this beat."""
        self._acts.show_all_nodes(number)

    def keep_slow_messages_of(self, scene: Scene) -> None:
        """Show the slow messages of `scene` until they arrive. It is the last scene before a person's action."""
        self._acts.flights_before = [it.flight for it in scene.flying]

    def ask_after(self, number: int, asked: Beat) -> None:
        """Add the question of `asked`, which is a beat of another show. It keeps the nodes of the beat `number`.

        The question is about the future, so its picture has no bar and no buyer from an earlier sale.
        """
        beat = self.beats[number]
        look = replace(asked.look, picture_of=beat, shows_only_nodes=True)
        self.beats.insert(number + 1, replace(asked, position=beat.position, at_us=beat.at_us, look=look))
        self.terms = tuple(map(self._term, self.beats))
        self._acts.forget_after(number)

    def join_majorities(self) -> None:
        """Remove each beat that stops between a majority and its result. The next beat then shows both."""
        for number in reversed(range(len(self.beats))):
            if self.beats[number].is_about("entry.yes", "elect.votes") and self.is_inside_step(number):
                del self.beats[number]
                if isinstance(commit := self.beats[number], Commit) and number:
                    commit.has_shown_confirmations, commit.resume_position = False, self.last_of(number - 1)
                self._acts.forget_after(number - 1)
        self.terms = tuple(map(self._term, self.beats))

    def end_at(self, position: int) -> None:
        """Remove the beats after the first one that stops at or after `position`. The rest of its node's step stays.

        If no beat shows this event, an election that starts after it doesn't take its place.
        """
        stops: list[int] = []
        for number, beat in enumerate(self.beats):
            if stops and beat.position > position and beat.is_about("elect.start", "pre.ask"):
                break
            stops.append(self.last_of(number))
        last = next((it for it in stops if it >= position), stops[-1])
        del self.beats[sum(it <= last for it in stops) :]
        self.terms = self.terms[: len(self.beats)]

    # -- pictures and positions -----------------------------------------------------------------------------------

    def act(self, number: int) -> Act:
        """Return the pictures and messages of a beat."""
        return self._acts.act(number)

    def movement(self, number: int) -> Movement:
        """Return the timing of a beat's messages."""
        act, known = self.act(number), self._movements.get(number)
        if known is None or known.act is not act:
            known = self._movements[number] = Movement(act, is_commit=self.beats[number].is_about(*COMMIT_KINDS))
        return known

    def shown_before(self, number: int) -> Picture:
        """Return the picture that is on the screen when a beat begins."""
        return self.act(number - 1).end if number else self.act(number).start

    def has_bar_or_client(self) -> bool:
        """Return whether any beat shows a majority bar or a client."""
        acts = map(self.act, range(len(self.beats)))
        return any(it.bars or it.client for act in acts for it in (act.start, act.end))

    def first_of(self, number: int) -> int:
        """Return the position of the state in a beat's first picture."""
        return self._acts.plain_act(number).start.position

    def last_of(self, number: int) -> int:
        """Return the position of the last event that a beat shows. This includes the arrival of its messages."""
        return self._acts.last_of(number)

    def is_inside_step(self, number: int) -> bool:
        """Return whether a beat shows only the first part of a node's step, such as the last vote without the win."""
        return self._acts.is_inside_step(number)

    def clock_us(self, number: int) -> int:
        """Return the time of the state that a beat shows."""
        return self._acts.clock_us(number)

    def moment(self, number: int) -> tuple[Timeline, int] | None:
        """Return a beat's timeline and the position of its last event. A slide without a run gives None."""
        return self.timeline, self.last_of(number)

    def beats_up_to(self, number: int) -> list[Beat]:
        """Return the beats of the run that people have seen at the end of beat `number`."""
        return self.beats[: number + 1]

    # -- timing ---------------------------------------------------------------------------------------------------

    def transition_ms(self, number: int) -> int:
        """Return the duration of the change from the previous beat's last picture to this beat's first picture.

        This change begins without delay. Otherwise people would read "n1 wins" beside an old bar with 1 of 3 votes.
        """
        return TRANSITION_MS if self.shown_before(number) != self.act(number).start else 0

    def reading_ms(self, number: int, *, by_key: bool = False) -> int:
        """Return how long people can read the sentence before the first message leaves."""
        by_key = by_key or self.beats[number].wording.is_immediate
        words = words_to_read(self.lead_in(number) or self.beats[number].sentence)
        return max(self.transition_ms(number), AFTER_A_KEY_MS if by_key else max(LEAST_READING_MS, WORD_MS * words))

    def moving_ms(self, number: int) -> int:
        """Return how long it takes from the first message of a beat to its last picture."""
        return self.movement(number).duration_ms

    def moves(self, number: int) -> bool:
        """Return whether the picture changes during a beat."""
        return bool(self.transition_ms(number) or self.moving_ms(number))

    def result_ms(self, number: int, *, by_key: bool = False) -> int:
        """Return the time at which the animation of a beat ends and its result is visible."""
        return self.reading_ms(number, by_key=by_key) + self.moving_ms(number)

    def duration_ms(self, number: int, *, by_key: bool = False, with_reason: bool = False) -> int:
        """Return how long a beat takes, including the pause at its end. `with_reason` adds time to read the reason."""
        beat = self.beats[number]
        words = words_to_read(beat.sentence)
        if with_reason or self.lead_in(number):  # A lead-in has hidden the reason, so people must read it now.
            words += words_to_read(beat.reason)
        rest = max(LEAST_REST_MS, WORD_MS * words)
        question = beat.question
        if question is not None:
            rest += ANSWER_MS + WORD_MS * words_to_read(" ".join((question.hint, *question.options, question.because)))
        return self.result_ms(number, by_key=by_key) + rest

    # -- scenes ---------------------------------------------------------------------------------------------------

    def lead_in(self, number: int) -> str:
        """Return the sentence that replaces a beat's caption while its messages are on their way, or "".

        Without this sentence, people would read "n1 commits" beside a bar that shows no majority yet.
        """
        beat = self.beats[number]
        if not (isinstance(beat, Commit) and beat.is_about(*COMMIT_KINDS) and self.act(number).flights):
            return beat.wording.lead_in
        shown, hides_terms = self.shown_before(number), self._acts.hides_terms
        return audience.before_commit(beat, self.timeline, shown, is_lecture=self.is_lecture, hides_terms=hides_terms)

    def best_scene(self) -> Scene:
        """Return the final scene of the most important beat. It serves as a preview of the whole run."""
        beats = self.beats[:-1] or self.beats
        number = max(range(len(beats)), key=lambda it: (beats[it].question is None, beats[it].weight))
        return self.scene(number, self.result_ms(number))

    def scene(
        self,
        number: int,
        at_ms: float,
        *,
        by_key: bool = False,
        lit: int | None = None,
        is_revealed: bool | None = None,
    ) -> Scene:
        """Return the scene `at_ms` milliseconds after the start of a beat.

        Args:
            by_key: If true, a key press has started the beat, so the animation begins sooner.
            lit: This option of the question is highlighted.
            is_revealed: If true, the answer is visible. With None, it appears after a pause for thinking.
        """
        beat, movement = self.beats[number], self.movement(number)
        moved_ms = at_ms - self.reading_ms(number, by_key=by_key)
        if at_ms < self.transition_ms(number):
            before, after, change = self.shown_before(number), movement.act.start, ease(at_ms / TRANSITION_MS)
        else:
            before, after, change = movement.change(moved_ms)
        sentence, reason = self._caption(number, at_ms, moved_ms, by_key=by_key)
        # For the user's own Raft, each caption must be the same as the sentence that `raftlab check` prints.
        if any(row.name == "a" for row in after.rows) and not self.timeline.header.is_own_raft:
            sentence, reason = _without_article(sentence), _without_article(reason)
        if beat.question is not None:
            if is_revealed is None:
                is_revealed = at_ms > self.result_ms(number) + ANSWER_MS and not beat.question.is_answered_later
            if is_revealed and beat.look.marked:
                before, after = replace(before, marked=beat.look.marked), replace(after, marked=beat.look.marked)
            prompt = beat.question.hint if lit is None else tr("Hands up for {letter}!", letter=LETTERS[lit])
            reason = beat.question.because if is_revealed else prompt
        stopped = [beat.look.waiting_flight] if beat.look.waiting_flight else self._acts.slow_messages(number)
        keeps_arrows = beat.is_about("entry.send", "entry.copy", "entry.yes")
        return Scene(
            sentence,
            reason,
            before,
            after,
            change,
            flying=(*(Flying(it, STAYS_AT) for it in stopped), *movement.flying(moved_ms), *self.waiting),
            terms=(1,) * len(self.terms) if self._acts.hides_terms else self.terms,
            unplayed=self.unplayed - {number},
            beat=number,
            at_us=self.clock_us(number) - self.timeline.time_of(0),
            took_us=max(0, self.clock_us(number) - beat.at_us) if movement.act.flights else 0,
            question=beat.question,
            lit=lit,
            is_revealed=bool(is_revealed),
            shows_time=not self.is_lecture,
            arrived=movement.arrived(moved_ms) if keeps_arrows else (),
            fading=movement.fading(moved_ms),
        )

    def _caption(self, number: int, at_ms: float, moved_ms: float, *, by_key: bool) -> tuple[str, str]:
        """Return the sentence and the reason. Words about a count or a deletion wait until the picture shows it."""
        beat, movement = self.beats[number], self.movement(number)
        is_new_bar_coming = self.transition_ms(number) and at_ms < _NEW_BAR_MS and self.shown_before(number).bars
        if beat.is_about("elect.win") and is_new_bar_coming and not beat.wording.lead_in:
            # After a key press, the previous caption would seem to be about this beat.
            return self.beats[number if by_key else number - 1].caption, ""
        # A commit's caption appears while its entry fills.
        result_ms = movement.duration_ms - (CHANGE_MS if beat.is_about(*COMMIT_KINDS) else 0)
        reason_waits = beat.wording.reason_waits or (self.is_lecture and beat.is_about("log.drop"))
        if moved_ms < result_ms and (movement.is_counting or reason_waits or self.lead_in(number)):
            return self.lead_in(number) or beat.caption, beat.wording.command_origin
        return beat.caption, beat.reason


def _without_article(text: str) -> str:
    """Write "Node a" at the start of a sentence. The name "a" alone would look like an article."""
    return re.sub(r"(^|(?<=\. ))a(?=[ '])(?! and )", lambda _: tr("Node {node}", node="a"), text)
