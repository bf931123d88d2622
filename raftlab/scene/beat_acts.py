"""Make the finished act of each beat of a run.

An act goes through four steps. Each step begins with the result of the step before it.

1. `plain_act` gets the act from the package `acts`.
2. `_detailed_act` adds the details of a lesson or a lecture.
3. `_continuing_act` keeps the progress that the previous beat has already shown.
4. `act` makes the last changes. For example, it hides what a lesson hasn't explained yet. Now the act is finished.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.messages import AppendEntries
from raftlab.scene.act_order import ARRIVED_US, ActOrder
from raftlab.scene.acts.choosing import act_for
from raftlab.scene.acts.director import Act, Director, Flight
from raftlab.scene.acts.messages import SOON_US
from raftlab.scene.details.checks import with_check_answer
from raftlab.scene.details.commands import repeat_in, with_repeat, with_request_numbers
from raftlab.scene.details.links import with_network
from raftlab.scene.details.nodes import with_pre_vote, with_removed_nodes, with_voter_roles
from raftlab.scene.hiding import without, without_terms
from raftlab.scene.lecture.acts import LectureActs
from raftlab.scene.lecture.details import (
    after_timeout,
    entries_on_their_way,
    of_real_cluster,
    with_buyers_of_deleted,
    with_timers,
    without_covered_groups,
)
from raftlab.scene.reach import messages_on_their_way
from raftlab.scene.stage import Stage
from raftlab.scene.story.beat import Beat
from raftlab.trace import Timeline

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

    from raftlab.core.events import MessageSent
    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Cell, Picture, Row
    from raftlab.scene.story import Story

COMMIT_KINDS: Final = ("entry.commit", "entry.can", "entry.more")
Detail = Callable[[Act, Beat, Timeline], Act]
"""A detail returns a beat's act with something more in its pictures. The package `details` has many of them."""


class BeatActs:
    """Makes and keeps the act of each beat, and knows which events it shows. The first beat has the number 0.

    See `Show` for the arguments.
    """

    def __init__(
        self, story: Story, *, is_lecture: bool, hidden: Collection[str], cuts: Sequence[tuple[str, range]]
    ) -> None:
        self._timeline, self._beats, self._hidden, self._cuts = story.timeline, story.beats, hidden, cuts
        # A story that shows only a later part of a run doesn't explain the order from an old partition.
        restores_row_order = story.start > 0 or (len(story.beats) == 1 and not is_lecture)
        stage = Stage(story.timeline, story.commits, is_steady=is_lecture, restores_row_order=restores_row_order)
        self.director = Director(stage)
        self._lecture = LectureActs(story, shows_groups=not hidden) if is_lecture else None
        self._order: ActOrder | None = None  # Only a simulation records every state, which `ActOrder` needs.
        if story.timeline.header.is_simulation:
            self._order = ActOrder(self.director, story.beats, story.start, is_lecture=is_lecture)
        self._with_all_nodes: set[int] = set()  # These beats end without pale nodes.
        self.details: list[Detail] = []
        self.hides_terms = False
        self._repeat = repeat_in(story.timeline) if self._order else None
        self._start, self._is_what_if = story.start, story.start > 0
        self.flights_before: Sequence[Flight] = ()  # The picture before a teacher's action had these messages.
        self._acts: dict[int, Act] = {}
        self._slow: dict[int, tuple[Act, list[Flight]]] = {}

    @property
    def _is_lesson(self) -> bool:
        """Return whether a lesson or `raftlab break` shows the beats. Outside a lecture, only they add details."""
        return bool(self.details) and not self._lecture

    def add_detail(self, detail: Detail) -> None:
        self.details.append(detail)
        self._acts.clear()

    def hide_terms(self) -> None:
        self.hides_terms = True
        self._acts.clear()

    def hide_repeats(self) -> None:
        self._repeat = None
        self._acts.clear()

    def show_all_nodes(self, number: int) -> None:
        self._with_all_nodes.add(number)
        self._acts.pop(number, None)

    def forget_after(self, number: int) -> None:
        """Forget the acts of all later beats. Call this when their numbers change."""
        self._acts = {at: act for at, act in self._acts.items() if at <= number}
        if self._order is not None:
            self._order.forget_after(number)

    def act(self, number: int) -> Act:
        """Return the finished act of a beat."""
        if number not in self._acts:
            act, beat = self._continuing_act(number), self._beats[number]
            if number and _repeats_commit(beat, self._beats[number - 1]):
                act = Act(act.end, act.end)
            if self._lecture:
                act = self._lecture.finished(act, beat)
                if number and beat.is_about("log.drop"):
                    act = with_buyers_of_deleted(act, self.act(number - 1).end)
            if self._hidden:
                act = act.changed(lambda it: without(it, self._hidden))
            if self.hides_terms:
                act = without_terms(act)
            if self._cuts:
                act = _with_cuts(act, {node for node, numbers in self._cuts if number in numbers})
            if number in self._with_all_nodes:
                act = replace(act, end=act.end.without_pale_nodes())
            self._acts[number] = act
        return self._acts[number]

    def plain_act(self, number: int) -> Act:
        """Return the act of a beat without the details of a lesson or a lecture."""
        return act_for(self.director, self._beats[number]) if self._order is None else self._order.stop(number).act

    def _continuing_act(self, number: int) -> Act:
        """Return the detailed act, with the progress that the previous beat has already shown."""
        # Two pictures that look the same must be equal, or the animation would wait for a change.
        act = self._detailed_act(number).changed(lambda it: replace(it, position=0))
        if self.director.stage.is_own_raft:  # A bug in a user's Raft can really make a term go down.
            return act
        if number and self._start_us(number) - self._beats[number - 1].at_us < SOON_US:
            # The previous beat may have shown a slightly later state. The picture must not jump back in time.
            is_hiding = self._hidden or self.hides_terms  # Then a finished act lacks the real terms and indices.
            before = self._continuing_act(number - 1) if is_hiding else self.act(number - 1)
            return act.changed(lambda it: _not_before(it, before.end, act.end))
        return act

    def _detailed_act(self, number: int) -> Act:
        act, beat = self.plain_act(number), self._beats[number]
        if self._lecture:
            act = self._lecture.detailed(act, number) if self._order else act.changed(of_real_cluster)
        elif beat.look.has_timers:
            act = act.changed(lambda it: with_timers(it, self._timeline))
        if number and self._beats[number - 1].look.has_timers and beat.is_about("elect.start", "elect.two"):
            act = replace(act, start=after_timeout(act.start, self.act(number - 1).end))
        if self._order and not self._lecture and not self.details:  # A lesson draws its links between the rows.
            act = with_pre_vote(with_network(act, beat, self._timeline), beat, self._timeline)
            if _is_all_joint(act.start) and _is_all_joint(act.end):
                act = with_voter_roles(act, beat, self._timeline)
                if any(it.stays and not it.is_slow for it in act.flights):  # A slow message waits beside the labels.
                    act = without_covered_groups(act)
            elif beat.wording.is_written or (self._is_what_if and not any(it.stays for it in act.flights)):
                # A what-if gets no labels while a message stays, because its arrow would cross them.
                act = with_removed_nodes(act, beat, self._timeline)
            if self._repeat:
                act = with_request_numbers(act, beat, self._timeline)
                act = with_repeat(act, self._repeat, self._timeline, is_what_if=self._is_what_if)
        if beat.look.frames and not self._lecture:  # A highlighted column would cover the frames.
            act = act.changed(lambda it: replace(it.with_frames(beat.look.frames), lit=0))
        for detail in self.details:
            act = detail(act, beat, self._timeline)
        if self._is_lesson and is_applied_in_next_beat(self._beats, number):
            act = act.changed(lambda it: it.with_each_row(lambda row: _not_skipped_yet(row, act.start)))
        if self._lecture and beat.is_about("message"):
            act = with_check_answer(act)
        if self._is_lesson and number and beat.is_about("entry.yes", "stays", *COMMIT_KINDS):
            # A lesson's text can be about a deletion, so the last picture must still show it.
            deleted = self.act(number - 1).end.deleted
            if deleted and beat.is_about("stays"):  # The text can compare it with the deletions of other nodes.
                earlier = (it for at in range(number - 1) for it in self.act(at).end.deleted)
                deleted = (*dict.fromkeys(it for it in earlier if it[0] not in dict(deleted)), *deleted)
            act = act.changed(lambda it: replace(it, deleted=deleted))
        return act

    def _start_us(self, number: int) -> int:
        """Return the time of the first thing that a beat shows."""
        start = self._beats[number].action_start
        return self._beats[number].at_us if start < 0 else self._timeline.time_of(start)

    def last_of(self, number: int) -> int:
        """Return the position of the last event that a beat shows. For log files, this is a guess."""
        if self._order is not None:
            return self._order.stop(number).last
        beat, timeline = self._beats[number], self._timeline
        last = self.director.after(beat.last_position)
        if not self.act(number).flights:
            return last
        arrived = timeline.index_at(beat.at_us + ARRIVED_US)
        if number + 1 < len(self._beats):
            next_us = timeline.time_of(self._beats[number + 1].position)
            arrived = min(arrived, timeline.index_at(next_us - 1))
        return max(last, arrived)

    def is_inside_step(self, number: int) -> bool:
        return self._order is not None and self._order.stop(number).shown < self.last_of(number)

    def clock_us(self, number: int) -> int:
        """Return the time at the end of a simulated beat, or the time of the beat's event in other runs."""
        return self._beats[number].at_us if self._order is None else self._timeline.time_of(self.last_of(number))

    def slow_messages(self, number: int) -> list[Flight]:
        """Return the entries that earlier beats have shown as slow, if the same messages are still in the network."""
        act, known = self.act(number), self._slow.get(number)
        if known is None or known[0] is not act:  # Each frame asks, and the search copies the cluster's state.
            known = self._slow[number] = act, self._find_slow_messages(number)
        return known[1]

    def _find_slow_messages(self, number: int) -> list[Flight]:
        if self._order is None:
            return []
        cluster = self._timeline.state(self.last_of(number))
        act, now, found = self.act(number), messages_on_their_way(cluster), list[Flight]()
        for position, flights in self._earlier_flights(number):
            now = [it for it in now if it in messages_on_their_way(self._timeline.state(position))]
            if not (ways := {(it.node, it.to) for it in now if _brings_entries(it, cluster)}):
                break
            slow = (it for it in flights if it.is_slow and (it.source, it.target) in ways)
            found += [it for it in slow if all(it.name != other.name for other in (*act.flights, *found))]
        if self._is_what_if and not self._is_lesson and self._beats[number].is_about("fault"):
            # A sender has stopped. Its entries still arrive, even if no picture has shown them as slow.
            found += [it for it in entries_on_their_way(act.end, cluster) if all(it.name != one.name for one in found)]
        return found

    def _earlier_flights(self, number: int) -> Iterator[tuple[int, Sequence[Flight]]]:
        """Yield the position and the messages of each earlier picture, back to the one before a teacher's action."""
        for at in reversed(range(number)):
            yield self.last_of(at), self.act(at).flights
        yield self._start - 1, self.flights_before


def _brings_entries(sent: MessageSent, cluster: Cluster) -> bool:
    """Return whether a message has an entry that its receiver lacks, and no broken link is in its way."""
    receiver = cluster.nodes.get(sent.to)
    if not isinstance(sent.message, AppendEntries) or receiver is None or cluster.is_cut(str(sent.node), sent.to):
        return False
    return any(receiver.log.term_at(it.index) != it.term for it in sent.message.entries)


def is_applied_in_next_beat(beats: Sequence[Beat], number: int) -> bool:
    """Return whether a beat is a commit, and the next beat tells that the node skips one of these entries."""
    commit, following = beats[number], beats[number + 1 : number + 2]
    is_skipped = any(it.is_about("entry.twice") and it.position == commit.position + 1 for it in following)
    return is_skipped and commit.is_about(*COMMIT_KINDS)


def _repeats_commit(beat: Beat, previous: Beat) -> bool:
    """Return whether the previous beat has already shown a beat's commit. One event can commit several entries."""
    is_second = beat.is_about("entry.more") or (beat.is_about("entry.can") and previous.is_about(*COMMIT_KINDS))
    return is_second and previous.position == beat.position


def _not_skipped_yet(row: Row, start: Picture) -> Row:
    """Return the row in which only those entries are skipped that were already skipped in `start`."""
    skipped = {it.index for old in start.rows if old.name == row.name for it in old.log if it.is_skipped}
    return replace(row, log=tuple(replace(it, is_skipped=it.index in skipped) for it in row.log))


def _is_all_joint(picture: Picture) -> bool:
    """Return whether each node in the picture is an old or a new voter of a joint configuration."""
    return bool(picture.config and picture.config.outgoing) and not any(it.is_learner for it in picture.rows)


def _with_cuts(act: Act, above_line: Collection[str]) -> Act:
    """Return the act with a partition line below each of these nodes, and without the messages that would cross one."""
    cuts = tuple(at for at, row in enumerate(act.end.rows[:-1], 1) if row.name in above_line)
    side = replace(act.end, cuts=cuts).sides()
    crossing = [
        it for it in act.flights if {it.source, it.target} <= side.keys() and side[it.source] != side[it.target]
    ]
    flights = tuple(it for it in act.flights if it not in crossing)
    return Act(replace(act.start, cuts=cuts), replace(act.end, cuts=cuts), flights)


def _not_before(picture: Picture, before: Picture, end: Picture) -> Picture:
    """Return `picture` with the progress that the picture `before` has already shown. `end` is the beat's last picture.

    Terms don't go down, committed entries stay committed, and nobody waits for a leader that has stepped down.
    """
    rows = []
    for row in picture.rows:
        old, last = before.row(row.name), end.row(row.name)
        if old is not None and last is not None:
            term = None if row.term is None else max(row.term, old.term or 0)
            role = row.role if term == row.term else old.role
            row = replace(row, role=role, term=term, log=_log_not_before(row, old, last))
        rows.append(row)
    leaders = {row.name for row in rows if row.has_crown}
    return replace(picture, rows=tuple(rows), waiting=tuple(it for it in picture.waiting if it.node in leaders))


def _log_not_before(row: Row, old: Row, last: Row) -> tuple[Cell, ...]:
    """Return a row's entries with the commits of the `old` row, and with each entry that `old` and `last` both have."""
    cells = {it.index: it for it in row.log}
    staying = {(it.index, it.term) for it in last.log}
    for it in old.log:
        own = cells.get(it.index)
        would_flicker = own is None and (it.index, it.term) in staying
        was_committed = own and own.term == it.term and it.state == "committed" and not own.is_skipped
        if would_flicker or was_committed:
            cells[it.index] = it
    terms = {index: it.term for index, it in cells.items()}
    log = (cells[index] for index in sorted(cells))
    return tuple(replace(it, starts_term=it.starts_term or terms.get(it.index - 1) != it.term) for it in log)
