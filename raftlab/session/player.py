"""Play a run as a series of beats. A beat is an important moment, with a picture and a sentence.

The user can go forwards and backwards, and can give commands. The terminal, the window and the browser only draw the
player's scene. The player has no clock: the caller says how much time has passed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Propose
from raftlab.core.errors import CommandError
from raftlab.core.events import CommandGiven
from raftlab.language import tr
from raftlab.scene.lecture.slides import SlideShow
from raftlab.session.action_effects import ActionEffects, simulate_effects
from raftlab.session.lane import Lane
from raftlab.session.live_questions import LiveQuestion, crashed_count, open_questions

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.scene import Scene
    from raftlab.scene.show import Show
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline

_KEPT_MS: Final = 1_200
"""People get this much time to see a kept picture."""


class UserAction(NamedTuple):
    """The user has given `command` at the beat with this number. The command None has only let time pass."""

    beat: int
    command: AnyCommand | None


class _Branch(NamedTuple):
    """A run on the other side of a user's action: the run before the action, or the run after it."""

    lane: Lane
    show: Show
    action: UserAction
    presses: int  # Before the action, the user had pressed "next" this many times at the beat's question.

    @property
    def seen(self) -> list[Beat]:
        """Return the beats up to the action. This is only for a run before the action."""
        return self.show.beats[: self.action.beat + 1]


class Bookmark(NamedTuple):
    """A beat of a run, and the earlier runs from which the user's actions have led to it."""

    lane: Lane
    show: Show
    beat: int
    before: tuple[_Branch, ...]


class Player:
    """Plays the beats of one cluster.

    `beat` is the number of the current beat, and `at_ms` is the time within this beat. If `playing` is true, the beats
    play automatically. Otherwise the player stops at the result of each beat. A negative `at_ms` means that the
    beat waits, while the player shows the picture from `keep_picture`.

    With `is_live`, the user's own actions can bring up the questions of `show` (see `live_questions`).
    """

    def __init__(self, lane: Lane, show: Show, *, is_live: bool = False) -> None:
        self._questions = [LiveQuestion(it, crashed_count(show, it)) for it in show.beats if is_live and it.question]
        self.lane = lane
        self.show = show
        self.beat = 0
        self.at_ms = 0.0
        self.playing = False
        self._moves = False  # The current beat hasn't reached its result yet.
        self._by_key = True  # A key has started the current beat, and not the end of the previous beat.
        self._presses = 0  # The user has pressed "next" this many times at the current question.
        self._kept: Scene | None = None
        self._before: list[_Branch] = []  # Each action starts a new run. These are the earlier runs, oldest first.
        self._ahead: list[_Branch] = []  # `back` has left these later runs. The nearest one is last.

    def whole_show(self) -> Show:
        """Return the `Show` with all beats. A `WaitingPlayer` first waits until it has found them."""
        return self.show

    @property
    def moving(self) -> bool:
        """Return whether the picture changes with time."""
        return self.playing or self._moves

    @property
    def is_stopped_halfway(self) -> bool:
        """Return whether the user has stopped the automatic playing before the result of the current beat."""
        return not self.moving and 0 < self.at_ms < self._result_ms()

    @property
    def has_late_words(self) -> bool:
        """Return whether the current beat's caption changes while it plays. A commit's sentence comes last."""
        first, last = (self.show.scene(self.beat, it, by_key=self._by_key) for it in (0, self._result_ms()))
        return (first.sentence, first.reason) != (last.sentence, last.reason)

    @property
    def shows_result(self) -> bool:
        """Return whether the current beat has reached its result. After a key, this happens sooner."""
        return self.at_ms >= self._result_ms()

    @property
    def at_end(self) -> bool:
        """Return whether the last beat shows its result."""
        return self._has_no_next_beat and self.shows_result

    @property
    def action_follows(self) -> bool:
        """Return whether the next step repeats an action that `back` has left."""
        return bool(self._ahead) and self._ahead[-1].action.beat == self.beat

    @property
    def current_beat(self) -> Beat:
        return self.show.beats[self.beat]

    @property
    def on_last_beat(self) -> bool:
        """Return whether the current beat is the last one of this run. It can still be moving."""
        return self.beat == len(self.show.beats) - 1

    @property
    def _has_no_next_beat(self) -> bool:
        return self.on_last_beat and not self.action_follows

    @property
    def next_beat(self) -> Beat | None:
        """Return the beat that follows the current one, or None after the last beat."""
        if self.action_follows:
            return self._ahead[-1].show.beats[0]
        return None if self._has_no_next_beat else self.show.beats[self.beat + 1]

    @property
    def can_undo(self) -> bool:
        """Return whether there is an action before or after this beat."""
        return bool(self._before or self._ahead)

    @property
    def has_acted(self) -> bool:
        """Return whether an action of the user has led to this run."""
        return bool(self._before)

    @property
    def actions(self) -> list[UserAction]:
        """Return the user's actions that have led to this run, oldest first."""
        return [it.action for it in self._before]

    @property
    def prepared_show(self) -> Show:
        """Return the show that the user saw before the first action."""
        return self._before[0].show if self._before else self.show

    def used_commands(self) -> set[str]:
        """Return the commands that are in a log now, that the script sends, or that the user has sent."""
        timelines = [*(it.lane.timeline for it in self._before[:1]), self.lane.timeline]
        events = (it.event(at) for it in timelines for at in it.postings("CommandGiven"))
        given = (it.command for it in events if isinstance(it, CommandGiven))
        stored = {it.text for node in self.state().nodes.values() for it in node.log.tail(node.log.last_index)}
        return stored | {it.text for it in given if isinstance(it, Propose)}

    @property
    def earlier_terms(self) -> tuple[int, ...]:
        """Return the term of each beat that the user saw before the last action."""
        return tuple(term for it in self._before for term in it.show.terms[: len(it.seen)])

    @property
    def question_waits_for(self) -> int:
        """Return how many nodes must be down before the lecture's next question appears, or 0 if none will appear."""
        if not self._questions:
            return 0
        at_actions = [crashed_count(it.show, it.seen[-1]) for it in self._before]
        most = max([*at_actions, crashed_count(self.show, self.show.beats[-1])])
        waiting = open_questions(self._questions, self.show, self._seen())
        return min((it.down for it in waiting if it.down > most), default=0)

    def has_modified_label(self, beat: int) -> bool:
        """Return whether a beat says that a rule is off. Before a lecture's question, this would reveal the answer."""
        is_secret = self.show.is_lecture and any(it.question for it in self.show.beats[beat:])
        # In lessons, sessions are an extra.
        normal = {"no-sessions"} if isinstance(self.prepared_show, SlideShow) else set()
        return bool(set(self.lane.timeline.header.modified) - normal) and not is_secret

    def _seen(self) -> list[Beat]:
        """Return the beats that the user saw before the last action."""
        return [beat for it in self._before for beat in it.show.beats_up_to(it.action.beat)]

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
        if self._kept and self.keeps_picture:
            return self._kept
        question = self.current_beat.question
        if question is None or self.playing:
            return self.show.scene(self.beat, self.at_ms, by_key=self._by_key)
        count = len(question.options)
        lit = self._presses - 1 if 0 < self._presses <= count else None
        return self.show.scene(self.beat, self.at_ms, by_key=self._by_key, lit=lit, is_revealed=self._presses > count)

    def keep_picture(self, scene: Scene) -> None:
        """If a beat has just begun, let it wait for a moment, and show `scene` instead. Any step ends this wait."""
        if self.moving and self.at_ms == 0:
            now = self.scene()  # The progress bar and the questions must belong to the current run.
            self._kept = replace(scene, beat=now.beat, terms=now.terms, unplayed=now.unplayed, question=None)
            self.at_ms = -_KEPT_MS

    @property
    def keeps_picture(self) -> bool:
        """Return whether the current beat still waits after `keep_picture`."""
        return self.at_ms < 0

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
        if not self.moving:
            return
        self.at_ms += elapsed_ms
        if self.playing:
            if self.at_ms < self.show.duration_ms(self.beat, by_key=self._by_key):
                return
            if self._has_no_next_beat:
                self.playing = self._moves = False
            else:
                self._begin_next(by_key=False)
        elif self.shows_result:
            self.at_ms, self._moves = float(self._result_ms()), False

    def next(self) -> bool:
        """Play the next beat up to its result. If a beat is moving, show its result at once.

        Returns:
            False if there is no next beat.
        """
        if self._moves:
            self.finish()
            return True
        if self.at_ms == 0 and self.beat == 0:
            if self.show.moves(0):
                self._begin(0, by_key=True)
                return True
            self.finish()  # Nothing moves in this beat, so its result is already on the screen.
        question = self.current_beat.question
        if question is not None and self._presses < question.presses and not self.action_follows:
            self._presses += 1  # Each press highlights the next option. One more press can reveal the answer.
            return True
        if self._has_no_next_beat:
            return False
        self._begin_next(by_key=True)
        return True

    def _begin_next(self, *, by_key: bool) -> None:
        if self.action_follows:
            self._before.append(self._change_to(self._ahead.pop()))
            self._begin(0, by_key=by_key)
        else:
            self._begin(self.beat + 1, by_key=by_key)

    def _change_to(self, branch: _Branch) -> _Branch:
        """Show the run on the other side of an action. Return the run that the player leaves."""
        left = _Branch(self.lane, self.show, branch.action, branch.presses)
        self.lane, self.show = branch.lane, branch.show
        return left

    def reveal(self) -> None:
        """Show the answer to a question at once, without highlighting each option first."""
        if question := self.current_beat.question:
            self.finish()
            self._presses = question.presses

    def back_in_question(self) -> bool:
        """Undo the last "next" at a question. Return False if there is none."""
        if not self._presses:
            return False
        self._presses -= 1
        return True

    def back(self) -> bool:
        """Show the result of the previous beat. Return False if this is the first beat of the run.

        If this goes back to the moment before an action, `next` shows the action again.
        """
        if self.beat:
            self.go(self.beat - 1)
        elif self._before:
            self._ahead.append(self._change_to(self._before.pop()))
            self.go(self._ahead[-1].action.beat)
        else:
            self.go(0)
            return False
        return True

    def go(self, beat: int) -> None:
        """Go to a beat, and show its result without an animation."""
        self.beat = max(0, min(beat, len(self.show.beats) - 1))
        self._presses = 0
        self.finish()

    def go_to_end(self) -> None:
        """Show the result of the last beat."""
        self.go(len(self.show.beats) - 1)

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

    def act(self, command: AnyCommand | None, most_events: int = 0, *, at_start: bool = False) -> None:
        """Give a command at the current beat, and play what follows. The command None only lets time pass.

        The command comes after the beat's last event. With `at_start`, it comes at the beat's first picture.

        Raises:
            CommandError: the command isn't possible. The player stays as it was.
            ScenarioError: `most_events` is given, and the run would have more events.
        """
        timeline, position = self._moment()
        if at_start:
            position = self.show.first_of(self.beat)
        lane = Lane(timeline, title=self.lane.title, position=position)
        simulate_effects(lane, command, most_events, is_lecture=self.show.is_lecture)
        earlier = _Branch(self.lane, self.show, UserAction(self.beat, command), self._presses)
        self._before.append(earlier)
        self._ahead.clear()
        own_commands = [it.command.text for it in self.actions if isinstance(it.command, Propose)]
        effects = ActionEffects(lane, position, command, self._seen(), own_commands)
        # A question asks what happens to a request while some nodes are down. Skip it if the user has tried that.
        tried = {crashed_count(it.show, it.seen[-1]) for it in self._before if isinstance(it.action.command, Propose)}
        self.lane, self.show = lane, effects.show(earlier.show, [it for it in self._questions if it.down not in tried])
        self.show.keep_slow_messages_of(earlier.show.scene(self.beat, earlier.show.result_ms(self.beat)))
        if style := self.prepared_show.style:
            style(self.show)
        self._begin(0, by_key=True)

    def undo(self) -> bool:
        """Go back to the moment before the last action. Forget all later actions. Return False if there was none."""
        if not self.can_undo:
            return False
        self._ahead.clear()
        if self._before:
            left = self._change_to(self._before.pop())
            self.go(left.action.beat)
            self._presses = left.presses
        return True

    def leave_actions(self) -> Bookmark | None:
        """Go back to the moment before the first action. Return where the player was, or None if nobody has acted."""
        left = Bookmark(self.lane, self.show, self.beat, tuple(self._before))
        del self._before[1:]
        self._ahead.clear()
        return left if self.undo() else None

    def return_to(self, left: Bookmark) -> None:
        """Bring back the actions that `leave_actions` has just undone."""
        self.lane, self.show, self._before = left.lane, left.show, list(left.before)
        self.go(left.beat)
