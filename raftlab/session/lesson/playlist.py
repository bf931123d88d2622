"""Choose the beats that a lesson's animation plays, and put the beats of its clusters into one order."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from msgspec import Struct

from raftlab.language import tr
from raftlab.scene.reach import longer_logs
from raftlab.scene.story.beat_families import ElectionResult
from raftlab.scene.story.explanations.surprises import explain_newer_log

if TYPE_CHECKING:
    from raftlab.scene.show import Show
    from raftlab.session.lesson.play import LessonPlay


class ListedBeat(NamedTuple):
    """One beat in a playlist: its time, the number of its cluster, and its number in this cluster's show."""

    at_us: int
    cluster: int
    beat: int


class Playlist(Struct):
    """The beats of one animation. `now` is playing, and `coming` follows. After the last beat, `now` is None.

    With `is_ahead`, the beats come from copies that have run ahead of the lesson's clusters. If the learner's try fails
    there, or can't make progress, the playlist ends early.
    `held_back` then has the remaining beats. Otherwise it is None.
    If the copies have reached a verdict, `verdict_us` is its time. Later beats will not play.
    """

    is_ahead: bool = False
    begun: list[ListedBeat] = []
    now: ListedBeat | None = None
    coming: list[ListedBeat] = []
    held_back: list[ListedBeat] | None = None
    verdict_us: int | None = None

    def add(self, cluster: int, show: Show, *, skips_lost_elections: bool) -> None:
        """Add a cluster's beats, in the order of time. If the beats are ahead, skip those in which nothing happens.

        With `skips_lost_elections`, lost elections play only until the learner has seen a first result of the action.
        """
        won = {(it.node, it.term) for it in show.beats if it.kind == "elect.win"}
        has_result = False
        for place, beat in enumerate(show.beats):
            is_lost = beat.is_about("elect.") and (beat.node, beat.term) not in won
            is_repetition = skips_lost_elections and has_result and is_lost
            is_idle = self.is_ahead and beat.kind == "stays"
            if not (is_repetition or is_idle):
                self.coming.append(ListedBeat(beat.at_us, cluster, place))
            has_result |= beat.is_about("elect.lost", "elect.split", "entry.wait", "entry.commit")
        self.coming.sort()

    def take_next(self) -> ListedBeat:
        """Move the next beat from `coming` to `begun`, and return it."""
        self.begun.append(self.coming.pop(0))
        return self.begun[-1]

    def unplayed(self, cluster: int, show: Show) -> frozenset[int]:
        """Return the numbers of a cluster's beats that this playlist doesn't play."""
        coming = [it for it in self.coming if self.verdict_us is None or it.at_us <= self.verdict_us]
        return frozenset(range(len(show.beats))) - {it.beat for it in self.begun + coming if it.cluster == cluster}

    def end_at(self, at_us: int) -> None:
        """Play all beats up to `at_us`, even those that were held back. Drop the later beats."""
        self.coming = [it for it in self.coming + (self.held_back or []) if it.at_us <= at_us]
        self.held_back = None

    def stop_before(self, at_us: int) -> None:
        """Hold back the beats from `at_us` on. If no beat comes earlier, play all beats."""
        if earlier := sum(it.at_us < at_us for it in self.coming):
            self.coming, self.held_back = self.coming[:earlier], self.coming[earlier:]


def adapt_beats(play: LessonPlay, show: Show) -> None:
    """Change the captions of the beats, and the moments at which they appear, for the current step."""
    is_open_task = play.step.is_task and play.verdict is None
    compares_terms = play.step.is_task and not (play.lesson.has_simple_commits or show.timeline.header.modified)
    for beat in show.beats:
        beat.look.is_side_by_side = len(play.session.lanes) > 1 and beat.kind == "custom"
        if beat.kind == "fault" and play.step.tables:
            # The tables would contradict the caption while people read it.
            beat.wording.is_immediate = beat.wording.reason_waits = True
        if beat.kind == "conf.new":  # The picture and the tables show the old list until the end of the beat.
            beat.wording.lead_in = tr("{node} changes its list of voters.", node=beat.node)
        if beat.kind == "elect.win":  # The winner gets its crown only at the end of the beat.
            beat.wording.lead_in = tr("{node} counts its votes.", node=beat.node)
            if "transfer" in play.allowed and (old := show.timeline.state(beat.position).leaders()[1:]):
                text = tr("The grey crown marks the old leader, {node}. It is still in term {term}.")
                beat.reason = text.format(node=old[0].name, term=old[0].current_term)
            if compares_terms and isinstance(beat, ElectionResult):
                explain_newer_log(show.timeline, beat)
        if is_open_task and beat.kind == "stays" and longer_logs(show.timeline.state(beat.position)):
            beat.reason = ""  # The reason says how to repair the logs, and this can be the task.
        if is_open_task and beat.kind == "broken":  # Unlike other beats, this one has the same cause in every try.
            lines = (it for it in play.step.beats if it.see == "broken" and not it.say)  # A try doesn't show `say`.
            beat.reason = next((it.why for it in lines if it.why), beat.reason)
    if play.lesson.has_simple_commits:
        show.simplify_commits()
