"""Simulate what follows a user's command, and make the beats that explain these effects."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.commands import DropMessage, Propose, Restart
from raftlab.core.model import PAUSED, UP
from raftlab.language import sentences, tr
from raftlab.scene.details.commits import with_commit_news
from raftlab.scene.picture import Client
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.story.after_action import (
    name_buyers,
    name_other_client,
    name_own_entry,
    nothing_missing,
    request_in_words,
    result_of_change,
    skipped_command,
    waits_for_new_entry,
    who_caught_up,
    with_unseen_answer,
)
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.explanations.buyers import explain_lost_answers
from raftlab.scene.story.explanations.lost_terms import (
    delay_losses,
    empty_entry,
    explain_gaps,
    name_skipped_elections,
    with_open_election,
)
from raftlab.scene.story.explanations.surprises import (
    explain_slow_entries,
    explain_surprises,
    name_removed_candidates,
    with_late_entries,
)
from raftlab.scene.story.reads import with_failed_read
from raftlab.scene.words import is_person
from raftlab.session.live_questions import ask_if_due, open_questions

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.session.lane import Lane
    from raftlab.session.live_questions import LiveQuestion
    from raftlab.trace import Timeline

_LEAST_AHEAD_US: Final = 3_000_000
_TIMEOUTS_AHEAD: Final = 3
"""A beat depends on later events. So the simulation runs for this many election timeouts, or for `_LEAST_AHEAD_US`."""


def simulate_effects(lane: Lane, command: AnyCommand | None, most_events: int, *, is_lecture: bool) -> None:
    """Give a command at the lane's position, and let the cluster run on. The command None only lets time pass.

    Raises:
        CommandError: the command isn't possible.
        ScenarioError: `most_events` isn't 0, and the run would have more events.
    """
    lane.scripted = False  # The scenario's script could hide the command's effect.
    at_us = lane.timeline.time_of(lane.position)
    if is_lecture and isinstance(command, Restart):
        # No time passes between two keys. So an old message would still arrive, even from a crashed sender.
        for flight, sent in lane.state().flights.items():
            if sent.to == command.node:
                lane.do(DropMessage(flight), at_us - 1)
    if command is None:
        lane.fork()
    else:
        lane.do(command, at_us - 1)  # Other events can be due at `at_us`, too. The picture hasn't shown them.
    until_us = at_us + max(_LEAST_AHEAD_US, _TIMEOUTS_AHEAD * lane.state().parameters.election_timeout_max_us)
    if most_events:
        lane.run_limited(until_us, most_events)
    lane.move_to(until_us)


class ActionEffects(Struct, frozen=True):
    """The run after a user's command.

    Attributes:
        lane: This is the new run, at its end.
        position: The user has given `command` after this event.
        seen: The user has seen these beats before the command.
        own_commands: The user has sent these commands to the cluster, including this one.
    """

    lane: Lane
    position: int
    command: AnyCommand | None
    seen: list[Beat]
    own_commands: list[str]

    def show(self, earlier: Show, questions: list[LiveQuestion]) -> Show:
        """Return the beats of the effects, in the manner of the `earlier` beats, with the `questions` that are due."""
        show = self._find_beats(earlier.original_run, is_lecture=earlier.is_lecture)
        show.stage.keep_columns_of(earlier.stage)
        if show.is_lecture:
            show.simplify_commits()
        if earlier.has_detail(with_commit_news):
            show.add_detail(with_commit_news)
        self._explain(show)
        if not show.is_lecture:  # A lecture returns to its own story after the action.
            skipped = skipped_command(earlier.timeline, self.position, end=earlier.beats[-1].position)
            first = show.beats[0]
            if skipped and first.is_about("entry.send"):  # The line is full, and the bar shows that the leader waits.
                first.reason = first.wording.command_origin or first.reason
            first.reason = sentences(first.reason, skipped)
        for question in open_questions(questions, show, self.seen):
            ask_if_due(question, show, self.command)
        if show.is_lecture:
            explain_lost_answers(self.lane.timeline, show.beats, self.position)
        return show

    def _find_beats(self, original_run: Timeline, *, is_lecture: bool) -> Show:
        timeline, start = self.lane.timeline, self.position + 1
        story = replace(tell(timeline, start=start, is_lecture=is_lecture, is_complete=True), original_run=original_run)
        beats = with_open_election(timeline, story.beats, self.position, self.seen)
        if is_lecture:
            delay_losses(timeline, beats)
        if request := self._missing_request(beats[0]):
            beats = [request, *beats]
        beats = with_late_entries(timeline, beats, "" if is_lecture else self._unshown_entry(story.beats))
        if not is_lecture:  # A lecture explains its own buyers.
            beats = with_unseen_answer(timeline, beats, self.position, self.seen)
        if not is_lecture and any(it.is_about("read.") for it in self.seen):  # A lecture explains its own readers.
            beats = with_failed_read(timeline, beats, self.position)
        if not is_lecture:  # A lecture doesn't explain membership changes.
            beats[-1].reason = sentences(beats[-1].reason, result_of_change(timeline, story.commits, self.position))
        return Show(story.with_beats(beats) if len(beats) > len(story.beats) else story, is_lecture=is_lecture)

    def _unshown_entry(self, beats: list[Beat]) -> str:
        """Return the name of the user's entry, unless one of the `beats` shows its way to the followers."""
        name = f"`{self.command.text}`" if isinstance(self.command, Propose) else ""
        return "" if any(name in it.sentence and not it.is_about("entry.commit") for it in beats) else name

    def _missing_request(self, first: Beat) -> Beat | None:
        """Return a beat for the user's request, if the `first` beat is about something else.

        Otherwise an entry would appear without a word.
        """
        timeline, command = self.lane.timeline, self.command
        if not isinstance(command, Propose) or f"`{command.text}`" in first.sentence:
            return None
        given = next(at for at in timeline.postings("CommandGiven") if at > self.position)
        asked = next((at for at in timeline.postings("ClientAsked") if at > given), None)
        if asked and (node := timeline.event(asked).node):
            beat = Beat("custom", given, timeline.time_of(self.position), request_in_words(command, node))
            receiver = timeline.state(given).nodes[node]
            if is_person(command.client) and receiver.status is PAUSED:
                text = tr("{node} is paused, so {person} gets no answer and no ticket.")
                beat.reason = text.format(node=node, person=command.client)
                beat.look.buyer = Client(command.client, tr("must ask again"), node)
            elif receiver.transfer_to and receiver.status is UP:
                text = tr("{node} refuses the command, because {node} is transferring its leadership.")
                beat.reason = text.format(node=node)
            elif (log := timeline.state(timeline.step_end(asked)).nodes[node].log).last_index > receiver.log.last_index:
                beat.reason = tr("{node} stores the request as entry {index}.", node=node, index=log.last_index)
            return beat
        return None

    def _explain(self, show: Show) -> None:
        """Add explanations to the beats. The order matters: each step can replace or extend an earlier reason."""
        timeline, command, clients = self.lane.timeline, self.command, self.lane.state().clients
        if any(client.workload for client in clients.values()):
            name_other_client(timeline, show.beats, self.own_commands, self.seen)
        if isinstance(command, Propose) and command.client == "you" and clients:
            name_own_entry(show.beats, command.text)
        if show.is_lecture:
            show.explain_filled_copies()
            explain_slow_entries(timeline, show.beats)
            explain_gaps(timeline, show.beats)
            explain_surprises(timeline, show.beats, self.position, self.seen)
            self._name_buyers(show)
            self._say_that_nothing_is_missing(show)
        else:
            name_skipped_elections(timeline, show.beats, self.position)
            name_removed_candidates(timeline, show.beats)
            explain_surprises(timeline, show.beats, self.position, self.seen)
            self._name_new_entries(show)

    def _name_new_entries(self, show: Show) -> None:
        """Name the entries that appear without a beat: a winner's empty entry, and the copies in the last picture."""
        for beat in (it for it in show.beats if it.is_about("elect.win")):
            beat.reason = sentences(beat.reason, empty_entry(self.lane.timeline, beat))
        last = len(show.beats) - 1
        show.beats[last].reason = show.beats[last].reason or who_caught_up(show.shown_before(last), show.act(last).end)

    def _name_buyers(self, show: Show) -> None:
        first, command = show.beats[0], self.command
        if isinstance(command, Propose) and command.client != "you" and first.is_about("entry."):
            first.reason = sentences(first.reason, tr("{person} is a new buyer.", person=command.client))
        name_buyers(show.beats)

    def _say_that_nothing_is_missing(self, show: Show) -> None:
        """If the run ends well, say so in the last beat, unless this beat already has a reason."""
        timeline, last = self.lane.timeline, len(show.beats) - 1
        is_safe = timeline.postings("CommitAdvanced") and not timeline.postings("InvariantBroken")
        if is_safe and not show.beats[last].reason and not waits_for_new_entry(self.lane.state()):
            end = show.act(last).end
            caught_up = who_caught_up(show.shown_before(last), end)
            show.beats[last].reason = sentences(caught_up, nothing_missing(end.columns[0] - 1))
