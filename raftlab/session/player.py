"""Play a run as a series of beats. A beat is an important moment, with a picture and a sentence.

The user can go forwards and backwards, and can give commands. The terminal, the window and the browser only draw the
player's scene. The player has no clock: the caller says how much time has passed.
"""

from __future__ import annotations

from threading import Thread
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.commands import Crash, Propose
from raftlab.core.errors import CommandError
from raftlab.core.events import CommandGiven
from raftlab.core.model import CRASHED
from raftlab.core.scenario import StoryLine
from raftlab.language import sentences, tr
from raftlab.scene.log_details import with_commit_news
from raftlab.scene.reach import members, reached, runs
from raftlab.scene.scene import Show
from raftlab.scene.story.after_action import (
    name_buyers,
    name_other_client,
    name_own_entry,
    nothing_missing,
    request_in_words,
    waits_for_new_entry,
    who_caught_up,
    who_still_runs,
)
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.gaps import (
    explain_gaps,
    explain_lost_answers,
    explain_surprises,
    name_skipped_elections,
    with_late_entries,
    with_open_election,
)

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.scene.scene import Scene
    from raftlab.session.lane import Lane
    from raftlab.trace import Timeline

AHEAD_US: Final = 3_000_000
"""After an action, the player simulates at least this much time, because a beat depends on later events."""


class _Branch(NamedTuple):
    """A run on the other side of a user's action. The user has given `command` at `beat` of the earlier run."""

    lane: Lane
    show: Show
    beat: int
    command: AnyCommand | None


def _down(show: Show, beat: Beat) -> int:
    """Return the number of crashed nodes at a beat."""
    return sum(node.status is CRASHED for node in show.timeline.state(beat.position).nodes.values())


def _others_work(show: Show) -> bool:
    """Return whether, at the last beat, the nodes that haven't crashed are running and connected."""
    cluster = show.timeline.state(show.beats[-1].position)
    others = {name for name in members(cluster) if cluster.nodes[name].status is not CRASHED}
    return all(runs(cluster, name) and others <= {*reached(cluster, name)} for name in others)


class Player:
    """Plays the beats of one cluster.

    `beat` is the number of the current beat, and `at_ms` is the time within this beat. If `playing` is true, the beats
    play automatically. Otherwise the player stops at the result of each beat.

    With `is_live`, the user's own actions can bring up each question of the lecture once. A question needs as many
    crashed nodes as its original picture has. All other nodes must be running and connected. The question appears
    directly after the action, before its results.
    """

    def __init__(self, lane: Lane, show: Show, *, is_live: bool = False) -> None:
        self._questions = [(it, _down(show, it)) for it in show.beats if it.question] if is_live else []
        self.lane = lane
        self.show = show
        self.beat = 0
        self.at_ms = 0.0
        self.playing = False
        self._moves = False  # The current beat hasn't reached its result yet.
        self._by_key = True  # A key has started the current beat, and not the end of the previous beat.
        self._presses = 0  # The user has pressed "next" this many times at the current question.
        self._before: list[_Branch] = []  # Each action starts a new run. These are the earlier runs, oldest first.
        self._ahead: list[_Branch] = []  # `back` has left these later runs. The nearest one is last.
        self._search: Thread | None = None
        self._found: Show | Exception | None = None

    @classmethod
    def finding(cls, lane: Lane, find: Callable[[], Show]) -> Player:
        """Return a player that shows a waiting message, while a background thread calls `find` to get the beats."""
        line = StoryLine(at_us=0, say=tr("Please wait: raftlab is reading all events."))
        player = cls(lane, Show(lane.timeline, stop=1, lines=(line,), only_lines=True))
        player.finish()

        def work() -> None:
            try:
                player._found = find()
            except Exception as error:
                player._found = error

        player._search = Thread(target=work, name="find-beats", daemon=True)
        player._search.start()
        return player

    def whole_show(self) -> Show:
        """Return the `Show` with all beats. If a background thread is still finding the beats, wait for it."""
        if self._search is not None:
            self._search.join()
            self.tick(0)
        return self.show

    @property
    def moving(self) -> bool:
        """Return whether the picture changes with time."""
        return self.playing or self._moves or self._search is not None

    @property
    def at_end(self) -> bool:
        """Return whether the last beat shows its result."""
        return self._is_last and self.at_ms >= self._result_ms()

    @property
    def action_follows(self) -> bool:
        """Return whether the next step repeats an action that `back` has left."""
        return bool(self._ahead) and self._ahead[-1].beat == self.beat

    @property
    def _is_last(self) -> bool:
        return self.beat == len(self.show.beats) - 1 and not self.action_follows

    @property
    def next_beat(self) -> Beat | None:
        """Return the beat that follows the current one, or None after the last beat."""
        if self.action_follows:
            return self._ahead[-1].show.beats[0]
        return None if self._is_last else self.show.beats[self.beat + 1]

    @property
    def can_undo(self) -> bool:
        """Return whether there is an action before or after this beat."""
        return bool(self._before or self._ahead)

    @property
    def has_acted(self) -> bool:
        """Return whether a person has changed this cluster."""
        return bool(self._before)

    @property
    def actions(self) -> list[tuple[int, AnyCommand | None]]:
        """Return the beat and the command of each action that the user has taken in this run."""
        return [(beat, command) for _, _, beat, command in self._before]

    def used_commands(self) -> set[str]:
        """Return the commands that are in a log now, that the script sends, or that the user has sent."""
        timelines = [*(lane.timeline for lane, _, _, _ in self._before[:1]), self.lane.timeline]
        events = (it.event(at) for it in timelines for at in it.postings("CommandGiven"))
        given = (it.command for it in events if isinstance(it, CommandGiven))
        stored = {it.text for node in self.state().nodes.values() for it in node.log.tail(node.log.last_index)}
        return stored | {it.text for it in given if isinstance(it, Propose)}

    @property
    def earlier_terms(self) -> tuple[int, ...]:
        """Return the term of each beat that the user saw before the last action."""
        return tuple(term for _, show, beat, _ in self._before for term in show.terms[: beat + 1])

    @property
    def question_waits_for(self) -> int:
        """Return how many nodes must be down before the lecture's next question appears, or 0 if none will appear."""
        if not self._questions:
            return 0
        shown = [(show, beat) for _, show, beat, _ in self._before] + [(self.show, -1)]
        most = max(_down(show, show.beats[beat]) for show, beat in shown)
        return min((down for _, down in self._open_questions() if down > most), default=0)

    def _seen(self) -> list[Beat]:
        """Return the beats that the user saw before the last action."""
        return [it for _, show, beat, _ in self._before for it in show.beats[: beat + 1]]

    def _open_questions(self) -> list[tuple[Beat, int]]:
        """Return the lecture's questions that can still appear, each with the number of crashed nodes that it needs."""
        if not self._questions or not _others_work(self.show):
            return []
        seen = [it.question for it in self._seen()]
        return [(beat, down) for beat, down in self._questions if beat.question not in seen]

    @property
    def can_act(self) -> bool:
        """Return whether the user can give a command at this beat. A run from log files can't change."""
        if "members" in self.show.hidden:  # Hidden membership changes could hide an action's result.
            return False
        return self.show.moment(self.beat) is not None and self.lane.can_fork

    def _result_ms(self) -> int:
        return self.show.result_ms(self.beat, by_key=self._by_key)

    def scene(self) -> Scene:
        """Return the current picture."""
        question = self.show.beats[self.beat].question
        if question is None or self.playing:
            return self.show.scene(self.beat, self.at_ms, by_key=self._by_key)
        count = len(question.options)
        lit = self._presses - 1 if 0 < self._presses <= count else None
        return self.show.scene(self.beat, self.at_ms, by_key=self._by_key, lit=lit, is_revealed=self._presses > count)

    def state(self) -> Cluster:
        """Return the cluster after the current beat."""
        timeline, position = self._moment()
        return timeline.state(position)

    def _moment(self) -> tuple[Timeline, int]:
        moment = self.show.moment(self.beat)
        if moment is None:
            raise CommandError(tr("you can do this only when the picture shows exactly one cluster"))
        return moment

    def tick(self, elapsed_ms: float) -> None:
        """Move the animation forward by `elapsed_ms` of real time."""
        if self._search is not None:
            if isinstance(self._found, Exception):
                raise self._found
            if self._found is not None:
                self.show, self._search = self._found, None
                self._begin(0, by_key=True)
            return
        if not self.moving:
            return
        self.at_ms += elapsed_ms
        if self.playing:
            if self.at_ms < self.show.duration_ms(self.beat, by_key=self._by_key):
                return
            if self._is_last:
                self.playing = self._moves = False
            else:
                self._begin_next(by_key=False)
        elif self.at_ms >= self._result_ms():
            self.at_ms, self._moves = float(self._result_ms()), False

    def next(self) -> bool:
        """Play the next beat up to its result. If a beat is moving, show its result at once.

        Returns:
            False if there is no next beat.
        """
        if self._search is not None:
            return True
        if self._moves:
            self.finish()
            return True
        if self.at_ms == 0 and self.beat == 0:
            if self.show.moves(0):
                self._begin(0, by_key=True)
                return True
            self.finish()  # Nothing moves in this beat, so its result is already on the screen.
        question = self.show.beats[self.beat].question
        if question is not None and self._presses <= len(question.options) and not self.action_follows:
            self._presses += 1  # Each press highlights the next option. The last press reveals the answer.
            return True
        if self._is_last:
            return False
        self._begin_next(by_key=True)
        return True

    def _begin_next(self, *, by_key: bool) -> None:
        if self.action_follows:
            lane, show, beat, command = self._ahead.pop()
            self._before.append(_Branch(self.lane, self.show, beat, command))
            self.lane, self.show = lane, show
            self._begin(0, by_key=by_key)
        else:
            self._begin(self.beat + 1, by_key=by_key)

    def reveal(self) -> None:
        """Show the answer to a question at once, without highlighting each option first."""
        if question := self.show.beats[self.beat].question:
            self.finish()
            self._presses = len(question.options) + 1

    def back(self) -> bool:
        """Show the result of the previous beat. Return False if this is the first beat of the run.

        If this goes back to the moment before an action, `next` shows the action again.
        """
        if self.beat:
            self.go(self.beat - 1)
        elif self._before:
            lane, show, beat, command = self._before.pop()
            self._ahead.append(_Branch(self.lane, self.show, beat, command))
            self.lane, self.show = lane, show
            self.go(beat)
        else:
            self.go(0)
            return False
        return True

    def go(self, beat: int) -> None:
        """Go to a beat, and show its result without an animation."""
        self.beat = max(0, min(beat, len(self.show.beats) - 1))
        self._presses = 0
        self.finish()

    def finish(self) -> None:
        """Stop the animation, and show the result of the current beat."""
        self.playing = self._moves = False
        self.at_ms = float(self._result_ms())

    def finish_step(self) -> bool:
        """Show the result of the current beat, so that the user can give a command. Return whether the beat changed.

        A command can't interrupt a node's step. So if later beats show the rest of the step, go to the last of them.
        """
        self.finish()
        beat = self.beat
        while self.show.is_inside_step(self.beat):
            self.go(self.beat + 1)
        return self.beat != beat

    def play(self) -> None:
        """Start or stop playing the beats automatically."""
        if not self.playing and self.at_end:
            self._begin(0, by_key=True)
        self.playing = not self.playing
        self._moves = self.playing

    def rewind(self) -> None:
        """Show the first picture, before anything moves."""
        self.beat, self.at_ms, self.playing, self._moves, self._presses = 0, 0.0, False, False, 0

    def start(self) -> None:
        """Play the first beat. If nothing moves in this beat, show its picture at once."""
        self.rewind()
        if self.show.moves(0):
            self._begin(0, by_key=True)

    def begin(self) -> None:
        """Play the current beat from its beginning, at the speed of automatic playing."""
        self._begin(self.beat, by_key=False)

    def _begin(self, beat: int, *, by_key: bool) -> None:
        self.beat, self.at_ms, self._moves, self._by_key, self._presses = beat, 0.0, True, by_key, 0

    def _explain_effects(self, command: AnyCommand | None, position: int) -> None:
        """Add explanations to the beats that follow a command. The user has given it after the event at `position`."""
        lane, is_lecture = self.lane, self.show.is_lecture
        if any(client.workload for client in lane.state().clients.values()):
            own = [it.text for _, it in self.actions if isinstance(it, Propose)]
            name_other_client(lane.timeline, self.show.beats, own, self._seen())
        if isinstance(command, Propose) and command.client == "you" and lane.state().clients:
            name_own_entry(self.show.beats, command.text)
        if is_lecture:
            self.show.explain_filled_copies()
            explain_gaps(lane.timeline, self.show.beats)
        else:
            name_skipped_elections(lane.timeline, self.show.beats, position)
        explain_surprises(lane.timeline, self.show.beats, position, self._seen())
        if is_lecture:
            first = self.show.beats[0]
            if isinstance(command, Propose) and command.client != "you" and first.is_about("entry."):
                first.reason = sentences(first.reason, tr("{person} is a new buyer.", person=command.client))
            name_buyers(self.show.beats)
        last = self.show.beats[-1]
        is_safe = lane.timeline.postings("CommitAdvanced") and not lane.timeline.postings("InvariantBroken")
        if is_lecture and is_safe and not last.reason and not waits_for_new_entry(lane.state()):
            number = len(self.show.beats) - 1
            end = self.show.act(number).end
            caught_up = who_caught_up(self.show.shown_before(number), end)
            last.reason = sentences(caught_up, nothing_missing(end.columns[0] - 1))

    def act(self, command: AnyCommand | None, most_events: int = 0) -> None:
        """Give a command at the current beat, and play what follows. The command None only lets time pass.

        Raises:
            CommandError: the command isn't possible. The player stays as it was.
            ScenarioError: `most_events` is given, and the run would have more events.
        """
        timeline, position = self._moment()
        lane = type(self.lane)(timeline, title=self.lane.title)
        lane.scripted = False  # The scenario's script could hide the command's effect.
        lane.position = position
        at_us = timeline.time_of(position)
        if command is None:
            lane.fork()
        else:
            lane.do(command, at_us - 1)  # Other events can be due at `at_us`, too. The picture hasn't shown them.
        until_us = at_us + max(AHEAD_US, 3 * lane.state().parameters.election_timeout_max_us)
        if most_events:
            lane.run_limited(until_us, most_events)
        lane.move_to(until_us)
        is_lecture, has_commit_news = self.show.is_lecture, self.show.has_detail(with_commit_news)
        self._before.append(_Branch(self.lane, self.show, self.beat, command))
        self._ahead.clear()
        self.lane = lane
        self.show = Show(lane.timeline, start=position + 1, is_lecture=is_lecture, is_complete=True)
        beats = with_open_election(lane.timeline, self.show.beats, position, self._seen())
        if is_lecture:
            beats = with_late_entries(lane.timeline, beats)
        if isinstance(command, Propose) and f"`{command.text}`" not in beats[0].sentence:
            # Something else happens first. Without a beat for the request, an entry would appear without a word.
            given = next(at for at in lane.timeline.postings("CommandGiven") if at > position)
            asked = next((at for at in lane.timeline.postings("ClientAsked") if at > given), None)
            if asked and (node := lane.timeline.event(asked).node):
                say = request_in_words(command, node)
                beats = [Beat("own", given, at_us, say), *beats]
        if len(beats) > len(self.show.beats):
            self.show = Show(lane.timeline, beats=beats, start=position + 1, is_lecture=is_lecture)
        if is_lecture:
            self.show.simplify_commits()
        if has_commit_news:
            self.show.add_detail(with_commit_news)
        self._explain_effects(command, position)
        for beat, down in self._open_questions():
            if down == _down(self.show, self.show.beats[0]):
                if isinstance(command, Crash):  # The normal reason would reveal the answer.
                    self.show.beats[0].reason = who_still_runs(lane.timeline.state(self.show.beats[0].position))
                # Confirmations that are on their way can still commit an entry. This would contradict the answer.
                commits = [at for at, it in enumerate(self.show.beats[:2]) if it.kind == "entry.commit"]
                self.show.ask_after(max(commits, default=0), beat)
        if is_lecture:
            explain_lost_answers(lane.timeline, self.show.beats, position)
        if style := self._before[0].show.style:
            style(self.show)
        self._begin(0, by_key=True)

    def undo(self) -> bool:
        """Go back to the moment before the last action. Forget all later actions. Return False if there was none."""
        if not self.can_undo:
            return False
        self._ahead.clear()
        if self._before:
            self.lane, self.show, beat, _ = self._before.pop()
            self.go(beat)
        return True

    def leave_actions(self) -> bool:
        """Go back to the moment before the first action. Return False if there was none."""
        del self._before[1:]
        self._ahead.clear()
        return self.undo()
