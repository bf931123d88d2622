"""Compute each frame in the animation of a beat. Such a frame is called a scene.

A beat first shows its sentence, and gives people time to read it. Then the nodes move, the messages fly, and the result
appears. A pause ends the beat. Times such as `at_ms` count from the start of the beat.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.model import CANDIDATE
from raftlab.core.widths import words_to_read
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.act_order import ARRIVED_US, ActOrder
from raftlab.scene.acts.choosing import act_for
from raftlab.scene.acts.director import Act, Director, Flight, landed
from raftlab.scene.acts.elections import SOON_US
from raftlab.scene.lecture_details import (
    after_timeout,
    entries_on_their_way,
    next_to_time_out,
    of_recording,
    racing_followers,
    voter_groups,
    with_answer,
    with_buyers,
    with_buyers_of,
    with_details,
    with_groups,
    with_named_nodes,
    with_timers,
    without_covered_groups,
)
from raftlab.scene.log_details import with_check, with_check_answer, with_coming_check, with_late_votes
from raftlab.scene.picture import ASK, Picture, Stage
from raftlab.scene.reach import reached
from raftlab.scene.story import recite, tell
from raftlab.scene.story.beat import LETTERS, Beat, Question
from raftlab.scene.tickets import buyer_without_ticket, sales_in, uncollected
from raftlab.scene.words import RING, as_sentence, entry_name

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from raftlab.core.scenario import StoryLine
    from raftlab.trace import Timeline

OLD_ENTRY: Final = tr("For safety, a leader commits an older term's entry only with a new entry.")
WORD_MS: Final = 150
"""People get this much time to read one word."""
LEAST_READING_MS: Final = 500
AFTER_A_KEY_MS: Final = 300
"""If a key press starts a beat, the animation begins after this short time."""
STEP_MS: Final = 500
"""A node or a row needs this time to move to its new position."""
FLIGHT_MS: Final = 900
STAYS_AT: Final = 0.8
"""A message that stays in the picture stops after this part of its way."""
CHANGE_MS: Final = 350
"""The result of a beat fades in during this time."""
CROSSED_OUT_MS: Final = 900
"""A deleted entry stays crossed out for this time, before the new entry takes its place."""
LEAST_REST_MS: Final = 1_000
_COMMITS: Final = ("entry.commit", "entry.can", "entry.more")
_MOST_EARLIER: Final = 40
"""The progress bar keeps at most this many beats from before the teacher's last action."""
ANSWER_MS: Final = 5_000
"""A film gives people this much time to think about a question."""


class Flying(Struct, frozen=True):
    """A message on its way. `progress` is 0 at the sender and 1 at the receiver."""

    flight: Flight
    progress: float


class Scene(Struct, frozen=True):
    """One frame of an animation. While `change` goes from 0 to 1, the picture `before` turns into `after`.

    If the beat is a question, `lit` is the highlighted option. `is_revealed` says whether the answer is visible.
    `terms` has the term of each beat. `earlier_terms` has the terms of the beats before the teacher's last action.
    """

    sentence: str
    reason: str
    before: Picture
    after: Picture
    change: float
    flying: tuple[Flying, ...]
    terms: tuple[int, ...]
    beat: int
    at_us: int
    question: Question | None = None
    lit: int | None = None
    is_revealed: bool = False
    earlier_terms: tuple[int, ...] = ()
    shows_time: bool = True
    arrived: tuple[Flight, ...] = ()  # These messages have arrived. Their arrows stay, so a still picture shows them.
    fading: tuple[tuple[Flight, float], ...] = ()  # Each pair is a message that has just arrived, and its opacity.

    @property
    def marks(self) -> tuple[int, ...]:
        """Return the term of each mark in the progress bar. A single mark would look like a full bar, so omit it."""
        terms = (*self.earlier_terms[-_MOST_EARLIER:], *self.terms)
        return terms if len(terms) > 1 else ()


class Show:
    """Plays the beats of a run, or of a part of a run. It returns the scene for any time in a beat."""

    _order: ActOrder | None = None  # This is None for log files, because they don't show every state.
    waiting: tuple[Flying, ...] = ()  # These messages are in every scene, and don't move.
    is_lecture = False  # A lecture's pictures have more details.
    _details: tuple[Callable[[Act, Beat, Timeline], Act], ...] = ()
    _hides_terms = False
    style: Callable[[Show], None] | None = None  # If a person acts, this function gives the new show the same look.

    def __init__(
        self,
        timeline: Timeline,
        topic: str = "",
        teaches: str = "",
        lines: Sequence[StoryLine] = (),
        start: int = 0,
        stop: int | None = None,
        *,
        only_lines: bool = False,
        hidden: Collection[str] = (),
        beats: Sequence[Beat] = (),
        cuts: Sequence[tuple[str, range]] = (),
        is_lecture: bool = False,
        is_complete: bool = False,
        has_short_commits: bool = False,
    ) -> None:
        if only_lines:
            story = recite(timeline, lines)
        else:
            story = tell(
                timeline, topic, teaches, lines, start=start, stop=stop,
                is_complete=is_complete or is_lecture, is_lecture=is_lecture, has_short_commits=has_short_commits,
            )  # fmt: skip
        self.timeline = timeline
        self._first_us = timeline.time_of(0)
        self.hidden = tuple(hidden)
        self._cuts = cuts
        self._own_reasons = {tr(line.why) for line in lines if line.why}
        self.is_lecture, self._follows_action = is_lecture, start > 0
        self.beats = list(beats) or story.beats
        stage = Stage(timeline, story.commits, is_steady=is_lecture, rows_return=is_lecture and self._follows_action)
        self._director = Director(stage)
        self._sales = sales_in(timeline) if is_lecture else []
        self._groups = voter_groups(timeline) if is_lecture and not hidden else {}
        if timeline.header.is_simulation:
            self._order = ActOrder(self._director, self.beats, start, is_lecture=is_lecture)
        self._acts: dict[int, Act] = {}
        self._landings: dict[int, list[tuple[int, Picture]]] = {}
        self.terms = tuple(self._term(beat) for beat in self.beats)

    def simplify_commits(self) -> None:
        """Explain entries of older terms without the word "term", for people who don't know the commit rule yet."""
        for beat in self.beats:
            beat.is_simple, beat.reason = True, beat.reason if beat.simple_reason is None else beat.simple_reason
            if beat.is_about("entry.old"):
                text = tr("{node} can't commit entry {index} yet.")
                reason = tr("A new leader commits older entries only together with a new entry. Lesson 11 shows why.")
                beat.sentence, beat.reason = as_sentence(beat.fill(text)), reason
                entry = self.timeline.state(beat.position).nodes[beat.node].log.entry(beat.index)
                if self.is_lecture and entry:
                    beat.sentence = tr("{node} can't commit {what} yet.", node=beat.node, what=entry_name(entry))
                    beat.reason = OLD_ENTRY
            elif beat.is_about("entry.commit") and beat.commits_older:
                beat.reason = tr("A majority has a new entry. So the new entry and all entries before it are safe.")
                if self.is_lecture:
                    beat.reason = tr(
                        "A majority has an entry of the leader's own term. So all earlier entries are safe, too."
                    )

    def add_detail(self, detail: Callable[[Act, Beat, Timeline], Act]) -> None:
        """Let `detail` change the animation of each beat. See the module `log_details`."""
        self._details, self._acts, self._landings = (*self._details, detail), {}, {}

    def has_detail(self, detail: Callable[[Act, Beat, Timeline], Act]) -> bool:
        """Return whether `add_detail` has added this detail."""
        return detail in self._details

    def hide_terms(self, *, explains_ring: bool = True) -> None:
        """Show no terms in the pictures and sentences, for people who don't know elections yet."""
        self._hides_terms = True
        self._acts.clear()
        self._landings.clear()
        ring = RING if explains_ring else ""
        for beat in self.beats:
            beat.sentence = beat.without_term or beat.sentence
            if beat.definition.without_term:
                beat.sentence = beat.fill(beat.definition.without_term)
            if beat.is_about("elect.start", "elect.two") and beat.reason not in self._own_reasons:
                beat.reason, ring = ring, ""  # Explain the ring only once.
            elif re.search(rf"(?<![a-z]){tr('term')}", beat.reason):
                beat.reason = ""
            if beat.is_about("elect.win") and (old := self.timeline.state(beat.position).leaders()[1:]):
                text = tr("The grey crown marks the old leader, {node}. It doesn't know about this election.")
                beat.reason = sentences(beat.reason, text.format(node=old[0].name))
            elif beat.is_about("elect.lost"):
                asking = (it.name for it in self.timeline.state(beat.position).nodes.values() if it.role is CANDIDATE)
                if rivals := [it for it in asking if it != beat.node]:
                    text = tr_count(
                        "{nodes} asks for votes, too.", "{nodes} ask for votes, too.", len(rivals), nodes=listed(rivals)
                    )
                    beat.reason = sentences(beat.reason, text)

    def explain_filled_copies(self) -> None:
        """If a commit fills an entry on a node that has taken no part in it, say why.

        If a commit fills an older term's entry whose buyer gets no ticket, say that instead.
        """
        for number, beat in enumerate(self.beats):
            if not beat.is_about(*_COMMITS):
                continue
            informed = {*reached(self.timeline.state(beat.position), beat.node), *beat.voters}
            before, end = self.shown_before(number), self.act(number).end
            dashed = {(row.name, it.index, it.term) for row in before.rows for it in row.log if it.state == "waiting"}
            cells = ((row.name, it) for row in end.rows for it in row.log if it.state == "committed")
            filled = [(name, it) for name, it in cells if (name, it.index, it.term) in dashed]
            older = (it for _, it in filled if it.term < self._term(beat) and it.index != beat.index)
            if unsold := [it for it in older if buyer_without_ticket(self.timeline, it)]:
                last = max(unsold, key=lambda it: it.index)
                text = tr(
                    "{what} is committed, too. But nobody has told {person}, so {person} must ask again for the ticket."
                )
                if beat.commits_older and all(name in informed for name, _ in filled):
                    text = tr(
                        "An entry of the leader's own term also commits {what}. "
                        "Nobody has told {person}, who must ask again."
                    )
                beat.reason = text.format(what=f"`{last.text}`", person=buyer_without_ticket(self.timeline, last))
            elif uninformed := [(name, it) for name, it in filled if name not in informed]:
                last = max((it for _, it in uninformed), key=lambda it: it.index)
                text = tr("{what} is committed. But {who} can't know about the commit.")
                if last.index != beat.index:
                    text = tr("{what} is committed, too. But {who} can't know about the commit.")
                who = listed(sorted(name for name, it in uninformed if it.index == last.index))
                beat.reason = text.format(what=f"`{last.text}`", who=who)

    def show_all_nodes(self, number: int) -> None:
        """Dim no node in the last picture of this beat."""
        act = self.act(number)
        self._acts[number] = replace(act, end=act.end.without_pale_nodes())
        self._landings.pop(number, None)

    def has_bar_or_client(self) -> bool:
        """Return whether any beat shows a majority bar or a client."""
        acts = map(self.act, range(len(self.beats)))
        return any(it.bars or it.client for act in acts for it in (act.start, act.end))

    def ask_after(self, number: int, asked: Beat) -> None:
        """Add the question of `asked`, which is a beat of another show. It keeps the nodes of the beat `number`.

        The question is about the future, so its picture has no bar and no buyer from an earlier sale.
        """
        beat = self.beats[number]
        self.beats.insert(
            number + 1, replace(asked, position=beat.position, at_us=beat.at_us, picture_of=beat, shows_only_nodes=True)
        )
        self.terms = tuple(map(self._term, self.beats))
        # The later beats have new numbers now, so their stored pictures no longer fit.
        self._acts = {at: act for at, act in self._acts.items() if at <= number}
        self._landings.clear()
        if self._order is not None:
            self._order.forget_after(number)

    def _term(self, beat: Beat) -> int:
        nodes = self.timeline.state(beat.position).nodes.values()
        return max((node.current_term for node in nodes if isinstance(node.current_term, int)), default=0)

    def act(self, number: int) -> Act:
        """Return the pictures and messages of a beat. The first beat has the number 0."""
        if number not in self._acts:
            act, beat = self._whole_act(number), self.beats[number]
            if beat.is_about("entry.more") and number and self.beats[number - 1].position == beat.position:
                act = Act(act.end, act.end)  # The previous beat has already shown this commit.
            if self.is_lecture and beat.is_about("down.term"):
                act = with_buyers_of(act, [beat.node])
            if self.is_lecture and self._follows_action and beat.is_about("fault"):
                act = with_buyers_of(act, [row.name for row in act.end.rows if row.status == "crashed"])
            if self.is_lecture and beat.is_about("entry.send"):
                # A slow message that vanishes would look like a lost message.
                flights = (replace(it, stays=it.is_late, is_slow=it.is_late) for it in act.flights)
                act = replace(act, flights=tuple(flights))
            if self._groups:
                act = without_covered_groups(act)
            if self.hidden:
                act = act.changed(lambda it: it.without(self.hidden))
            if self._hides_terms:
                flights = (
                    replace(it, term=1, replaces=tuple((index, 1) for index, _ in it.replaces))
                    for it in act.flights
                    if it.kind != "term"
                )
                act = replace(act, flights=tuple(flights)).changed(_for_beginners)
            if self._cuts:
                act = self._with_cuts(act, number)
            self._acts[number] = act
        return self._acts[number]

    def _with_cuts(self, act: Act, number: int) -> Act:
        """Add the partition lines that the lecture's author has set for this beat. No message crosses such a line."""
        above = {node for node, beats in self._cuts if number in beats}
        cuts = tuple(at for at, row in enumerate(act.end.rows[:-1], 1) if row.name in above)
        side = replace(act.end, cuts=cuts).sides()
        flights = tuple(it for it in act.flights if len({side.get(it.source), side.get(it.target)} - {None}) < 2)
        return Act(replace(act.start, cuts=cuts), replace(act.end, cuts=cuts), flights)

    def _plain_act(self, number: int) -> Act:
        """Return the pictures and messages of a beat, without the details of a lesson or a lecture."""
        return act_for(self._director, self.beats[number]) if self._order is None else self._order.stop(number).act

    def _whole_act(self, number: int) -> Act:
        """Return the pictures and messages of a beat, before `act` removes the hidden details."""
        act, beat = self._plain_act(number), self.beats[number]
        if self.is_lecture and self._order is not None:
            act = Act(
                self._detailed(act.start, number, number), self._detailed(act.end, number, number + 1), act.flights
            )
            act = with_late_votes(act, beat, self.timeline)
            if beat.is_about("message"):
                act = with_check(act, beat, self.timeline)
            elif arrival := beat.coming_position:
                act = with_coming_check(act, self.timeline.event(arrival))
            elif number and self.beats[number - 1].coming_position:
                act = replace(act, flights=())  # The previous beat has already shown the message.
        elif self.is_lecture:
            act = act.changed(of_recording)
        elif beat.has_timers:
            act = act.changed(lambda it: with_timers(it, self.timeline))
        if number and self.beats[number - 1].has_timers and beat.is_about("elect.start", "elect.two"):
            act = replace(act, start=after_timeout(act.start, self.act(number - 1).end))
        for detail in self._details:
            act = detail(act, beat, self.timeline)
        if self.is_lecture and beat.is_about("message"):
            act = with_check_answer(act)
        if self._details and number and beat.is_about("entry.yes", "stays", *_COMMITS):
            # A lesson's text can be about a deletion, so the last picture must still show it.
            act = act.changed(lambda it: replace(it, deleted=self.act(number - 1).end.deleted))
        # Two pictures that look the same must be equal, or the animation would wait for a change.
        act = act.changed(lambda it: replace(it, position=0))
        if self._director.stage.is_recording:  # In a recording, a bug can really make a term or a commit index go down.
            return act
        if number and self._start_us(number) - self.beats[number - 1].at_us < SOON_US:
            # The previous beat may have shown a slightly later state. The picture must not jump back in time.
            before = (self._whole_act if self.hidden or self._hides_terms else self.act)(number - 1).end
            act = Act(_not_before(act.start, before, act.end), _not_before(act.end, before, act.end), act.flights)
        return act

    def _detailed(self, picture: Picture, number: int, ended: int) -> Picture:
        """Return a lecture's picture of the beat `number`. Before this picture, `ended` beats have shown their result.

        A script can change timers, so only its author knows when to show them.
        """
        beat, cluster = self.beats[number], self.timeline.state(picture.position)
        later = {it.position for it in self.beats[ended:] if it.is_about("client.told")}
        sales = [it for it in self._sales if it.position <= picture.position]
        untold = [it for it in sales if it.position in later]
        if beat.is_about("fault") and all(len(it.counted) == len(it.voters) for it in picture.bars):
            picture = replace(picture, bars=())  # The leader reaches every voter, so there is nothing to count.
        sold = [it for it in sales if it not in untold]
        others = uncollected(self.timeline, picture.position, self._sales)
        indexes = {it.command: it.index for it in sold} | others
        order = tuple(sorted(indexes, key=indexes.__getitem__))
        picture = replace(with_buyers(picture, cluster, sold, untold), uncollected=tuple(others), ticket_order=order)
        if beat.is_about("stays") and any(it.is_waiting for it in picture.waiting):
            picture = replace(picture, bars=())  # A bar would hide the buyer.
        if beat.shows_reach and picture.waiting:  # A bar makes room only for `client`.
            picture = replace(picture, client=picture.waiting[0], waiting=picture.waiting[1:])
        if beat.is_about("client.told"):  # The copies on the other nodes are the reason for the answer.
            picture = picture.without_pale_nodes()
        if any(it.is_about("read.ask") for it in self.beats):
            # A node has room for only one client. So a buyer would seem to turn into the reader.
            picture = replace(picture, waiting=())
        if beat.reason in self._own_reasons:
            picture = with_named_nodes(picture, beat)
        picture = with_groups(picture, self._groups)
        shown = beat.picture_of or beat
        if self._sales and shown.is_about("read.answer"):
            picture = with_answer(picture, shown)
        if beat.shows_only_nodes:
            picture = replace(picture, bars=(), lit=0, client=None, waiting=())
        if frames := beat.frames:
            picture = replace(picture.without_pale_nodes(), frames=frames, bars=())  # The labels need the bars' room.
        if beat.has_timers:
            return with_timers(picture, self.timeline)
        is_race = self._follows_action and shown.is_about("fault")  # Later, clocks would come and go.
        timed = racing_followers(picture, self.timeline) if is_race else []
        return with_details(picture, cluster, timed, next_to_time_out(self.timeline, picture.position) if timed else ())

    def _start_us(self, number: int) -> int:
        """Return the time of the first thing that a beat shows."""
        start = self.beats[number].action_start
        return self.beats[number].at_us if start < 0 else self.timeline.time_of(start)

    def best_scene(self) -> Scene:
        """Return the final scene of the most important beat. It serves as a preview of the whole run."""
        beats = self.beats[:-1] or self.beats
        number = max(range(len(beats)), key=lambda it: (beats[it].question is None, beats[it].weight))
        return self.scene(number, self.result_ms(number))

    def landings(self, number: int) -> list[tuple[int, Picture]]:
        """Return the time and the new picture for each arrival of messages.

        Times are ms after the first message leaves.
        """
        if number not in self._landings:
            act, picture, found = self.act(number), self.act(number).start, list[tuple[int, Picture]]()
            times = sorted({flight.after_ms + FLIGHT_MS for flight in act.flights}) or [0]
            if any(flight.replaces for flight in act.flights):
                times.append(times[-1] + CROSSED_OUT_MS)
            for time in times[:-1]:
                for flight in act.flights:
                    if flight.after_ms + FLIGHT_MS == time:
                        picture = landed(picture, flight)
                found.append((time, picture))
            if self.beats[number].is_about(*_COMMITS) and picture.bars and any(it.kind == "vote" for it in act.flights):
                found.append((times[-1], replace(picture, bars=act.end.bars)))  # The majority comes before the commit.
                times.append(times[-1] + CHANGE_MS)
            self._landings[number] = [*found, (times[-1], act.end)]
        return self._landings[number]

    def first_of(self, number: int) -> int:
        """Return the position of the state in a beat's first picture."""
        return self._plain_act(number).start.position

    def last_of(self, number: int) -> int:
        """Return the position of the last event that a beat shows. This includes the arrival of its messages."""
        if self._order is not None:
            return self._order.stop(number).last
        beat, timeline = self.beats[number], self.timeline
        last = self._director.after(max(beat.position, beat.action_end))
        if not self.act(number).flights:
            return last
        arrived = timeline.index_at(beat.at_us + ARRIVED_US)
        if number + 1 < len(self.beats):
            next_us = timeline.time_of(self.beats[number + 1].position)
            arrived = min(arrived, timeline.index_at(next_us - 1))
        return max(last, arrived)

    def is_inside_step(self, number: int) -> bool:
        """Return whether a beat shows only the first part of a node's step, such as the last vote without the win."""
        return self._order is not None and self._order.stop(number).shown < self.last_of(number)

    def clock_us(self, number: int) -> int:
        """Return the time of the state that a beat shows at its end."""
        return self.beats[number].at_us if self._order is None else self.timeline.time_of(self.last_of(number))

    def moment(self, number: int) -> tuple[Timeline, int] | None:
        """Return a beat's timeline and the position of its last event.

        A subclass can return None for a beat without a timeline.
        """
        return self.timeline, self.last_of(number)

    def stepping_ms(self, number: int) -> int:
        """Return the duration of the change from the previous beat's last picture to this beat's first picture.

        This change begins without delay. Otherwise people would read "n1 wins" beside an old bar with 1 of 3 votes.
        """
        return STEP_MS if self.shown_before(number) != self.act(number).start else 0

    def reading_ms(self, number: int, *, by_key: bool = False) -> int:
        """Return how long people can read the sentence before the first message leaves."""
        by_key = by_key or self.beats[number].is_immediate
        words = words_to_read(self.lead_in(number) or self.beats[number].sentence)
        return max(self.stepping_ms(number), AFTER_A_KEY_MS if by_key else max(LEAST_READING_MS, WORD_MS * words))

    def lead_in(self, number: int) -> str:
        """Return the sentence to show while a commit's messages are on their way.

        Without this sentence, people would read "n1 commits" beside a bar that shows no majority yet.
        For other beats, return their field `lead_in`.
        """
        beat = self.beats[number]
        if not beat.is_about(*_COMMITS) or beat.question or not self.act(number).flights:
            return beat.lead_in
        leader, index = self.timeline.state(beat.position).nodes[beat.node], beat.index
        entry = leader.log.entry(index)
        if entry and entry.term != leader.current_term and not self._hides_terms:
            if beat.is_simple:
                return tr("{node} waits until a majority has a new entry.", node=leader.name)
            return tr("{node} waits until a majority has an entry of its own term.", node=leader.name)
        stored = (it for row in self.shown_before(number).rows for it in row.log)
        is_scripted = beat.is_written and not self.is_lecture  # An author can skip the entry's arrival.
        if entry and is_scripted and "=" in entry_name(entry) and all(it.index != index for it in stored):
            return tr("A client sends {what}. {node} waits for a majority.", node=leader.name, what=entry_name(entry))
        if entry and self.is_lecture and "=" in entry.text:  # A name alone would sound like a person.
            return tr("{node} waits until a majority has confirmed {what}.", node=leader.name, what=entry_name(entry))
        return tr("{node} waits until a majority has confirmed entry {index}.", node=leader.name, index=index)

    def moving_ms(self, number: int) -> int:
        """Return how long the movement of a beat takes."""
        act = self.act(number)
        flights = self.landings(number)[-1][0]
        change = CHANGE_MS if act.start != act.end else 0
        return flights + change

    def moves(self, number: int) -> bool:
        """Return whether the picture changes during a beat."""
        return bool(self.stepping_ms(number) or self.moving_ms(number))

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
            rest += ANSWER_MS + WORD_MS * words_to_read(" ".join((*question.options, question.because)))
        return self.result_ms(number, by_key=by_key) + rest

    def shown_before(self, number: int) -> Picture:
        """Return the picture that is on the screen when a beat begins."""
        return self.act(number - 1).end if number else self.act(number).start

    def _slow_messages(self, number: int) -> tuple[Flying, ...]:
        """Return the new entries that an earlier beat has sent, and that are still on their way."""
        if flight := self.beats[number].waiting_flight:
            return (Flying(flight, STAYS_AT),)
        if not self.is_lecture:
            return ()
        if self._follows_action and self.beats[number].is_about("fault"):
            flights = entries_on_their_way(self.act(number).end, self.timeline.state(self.last_of(number)))
            return tuple(Flying(it, STAYS_AT) for it in flights)
        # In other beats, a message that stays has arrived. For example, its receiver has refused it.
        sent = (at for at in range(number) if self.beats[at].is_about("entry.send"))
        recent = (at for at in sent if self.clock_us(number) - self.beats[at].at_us < SOON_US)
        stored = {(row.name, cell.text) for row in self.act(number).end.rows for cell in row.log}
        slow = (it for at in recent for it in self.act(at).flights if it.stays and (it.target, it.text) not in stored)
        return tuple(Flying(it, STAYS_AT) for it in slow)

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
        beat, act = self.beats[number], self.act(number)
        before = self.shown_before(number)
        at = at_ms - self.reading_ms(number, by_key=by_key)  # `at` is 0 when the first message leaves.
        flying = tuple(
            Flying(flight, ease((at - flight.after_ms) / FLIGHT_MS) * (STAYS_AT if flight.stays else 1))
            for flight in act.flights
            if at > flight.after_ms and (flight.stays or at - flight.after_ms < FLIGHT_MS)
        )
        flying = self._slow_messages(number) + flying
        if at_ms < self.stepping_ms(number):
            pictures, change = (before, act.start), ease(at_ms / STEP_MS)
        else:
            earlier, pictures, change = act.start, (act.start, self.landings(number)[0][1]), 0.0
            for time, picture in self.landings(number):
                if at >= time:
                    pictures, change = (earlier, picture), ease((at - time) / CHANGE_MS)
                earlier = picture
        sentence, question, reason = beat.caption, beat.question, beat.reason
        last_change_ms = CHANGE_MS if beat.is_about(*_COMMITS) else 0  # A commit's caption appears as its entry fills.
        if at < self.moving_ms(number) - last_change_ms:
            # The reason would name a number of votes or confirmations that the bar doesn't show yet.
            is_counting = any(it.kind == "vote" for it in act.flights)
            if is_counting or self.lead_in(number) or beat.reason_waits:
                sentence, reason = self.lead_in(number) or sentence, beat.command_origin
        if beat.is_about("elect.win") and at_ms < 0.7 * self.stepping_ms(number) and self.shown_before(number).bars:
            # The bar doesn't show the last votes yet. After a key, the old caption would seem to be about this beat.
            sentence, reason = "" if by_key else self.beats[number - 1].caption, ""
        if question is not None:
            if is_revealed is None:
                is_revealed = at_ms > self.result_ms(number) + ANSWER_MS
            if is_revealed and beat.marked:
                pictures = (replace(pictures[0], marked=beat.marked), replace(pictures[1], marked=beat.marked))
            hands_up = "" if lit is None else tr("Hands up for {letter}!", letter=LETTERS[lit])
            reason = question.because if is_revealed else hands_up
        terms = (1,) * len(self.terms) if self._hides_terms else self.terms
        sent = act.flights if beat.is_about("entry.send", "entry.copy", "entry.yes") else ()
        arrived = tuple(it for it in sent if not (it.stays or it.is_late) and at >= it.after_ms + FLIGHT_MS)
        return Scene(
            sentence, reason, *pictures, change, flying + self.waiting, terms, number,
            self.clock_us(number) - self._first_us, question, lit, bool(is_revealed), shows_time=not self.is_lecture,
            arrived=arrived, fading=_fading(act, at) if at < self.moving_ms(number) else (),
        )  # fmt: skip


def _fading(act: Act, at_ms: float) -> tuple[tuple[Flight, float], ...]:
    """Return each message that is still visible at its receiver, with its opacity. `at_ms` counts like `after_ms`.

    A new entry waits while the old one is crossed out. A vote request waits until the picture has its own label for it.
    """
    found, labelled = [], {(it.candidate, it.voter) for it in act.end.arrows() if it.text == ASK}
    for flight in act.flights:
        since_ms = at_ms - flight.after_ms - FLIGHT_MS
        change = ease((since_ms - (CROSSED_OUT_MS if flight.replaces else 0)) / CHANGE_MS)
        # A message fades in the first half of the change. A request that gets a label fades in the second half.
        opacity = min(1.0, (2 if (flight.source, flight.target) in labelled else 1) - 2 * change)
        if since_ms >= 0 and opacity > 0 and not flight.stays:
            found.append((flight, opacity))
    return tuple(found)


def _for_beginners(picture: Picture) -> Picture:
    """Return a picture for people who don't know elections yet.

    The bars without a title count connections. They look too much like the bars that count confirmations.
    No node is pale, because a beginner takes a pale node for a broken one.
    """
    picture = picture.without_pale_nodes()
    return replace(picture, bars=tuple(bar for bar in picture.bars if bar.title)).in_one_term()


def _not_before(picture: Picture, before: Picture, end: Picture) -> Picture:
    """Return `picture` with the progress that the picture `before` has already shown.

    Terms don't go down, and committed entries stay committed.
    Nobody waits for a leader that has stepped down.
    An entry stays visible if both `before` and `end` have it.
    """
    rows = []
    for row in picture.rows:
        old, last = before.row(row.name), end.row(row.name)
        if old is not None and last is not None:
            cells = {it.index: it for it in row.log}
            stays = {(it.index, it.term) for it in last.log}
            for it in old.log:
                mine = cells.get(it.index)
                would_flicker = mine is None and (it.index, it.term) in stays
                was_committed = mine and mine.term == it.term and it.state == "committed"
                if would_flicker or was_committed:
                    cells[it.index] = it
            term = None if row.term is None else max(row.term, old.term or 0)
            log = [cells[index] for index in sorted(cells)]
            terms = {it.index: it.term for it in log}
            log = [replace(it, starts_term=it.starts_term or terms.get(it.index - 1) != it.term) for it in log]
            row = replace(row, role=row.role if term == row.term else old.role, term=term, log=tuple(log))
        rows.append(row)
    leaders = {row.name for row in rows if row.role in ("leader", "old")}
    return replace(picture, rows=tuple(rows), waiting=tuple(it for it in picture.waiting if it.node in leaders))


def ease(part: float) -> float:
    """Adjust a progress (0 to 1), so that a movement begins slowly and ends slowly."""
    part = min(1.0, max(0.0, part))
    return part * part * (3 - 2 * part)
