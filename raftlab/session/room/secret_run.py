"""Run a cluster with a secret broken rule. The beats say what the nodes do, but never which rule is off."""

from __future__ import annotations

from functools import partial
from itertools import islice
from typing import Final

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand
from raftlab.core.errors import CommandError, ScenarioError
from raftlab.core.scenario import Scenario
from raftlab.core.settings import LinkModel, Parameters
from raftlab.language import tr
from raftlab.scene.show import Show
from raftlab.scene.story import Beat, tell
from raftlab.scene.story.beat_families import SearchedStep
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.session.room.action_beats import action_beats, closing_beats, still_beat
from raftlab.session.room.content import NODES, Ending, Experiment, Preparation
from raftlab.session.room.labels import with_game_look, with_values
from raftlab.session.room.problems import CHECKED, DIFFERENT_DATA, problem_beat, problems, stop_note
from raftlab.trace import Timeline

MOST_COMMANDS: Final = 40
_MOST_EVENTS: Final = 10_000
_ACTION_US: Final = 1_000_000
"""Each command has this much time for its effects."""
_NEVER_US: Final = 100 * _ACTION_US
"""No run is this long. So no timer runs out, and only the player's commands make something happen."""
_TIMERS: Final = Parameters(
    heartbeat_interval_us=_NEVER_US, election_timeout_min_us=3 * _NEVER_US, election_timeout_max_us=4 * _NEVER_US
)
_PIPELINING: Final = replace(_TIMERS, max_inflight=MOST_COMMANDS)
_CLUSTER: Final = Scenario("game", nodes=NODES, link=LinkModel(10_000, 0))
_NO_EXPERIMENT: Final = Experiment("", "")
_NO_PREPARATION: Final = Preparation(tr("No node is the leader yet."), tr("All nodes start in term 0."))


class SecretRun:
    """Simulates the commands on a cluster that has the mistake `variant`. With "", all rules are on.

    `player` starts at the last command. `broken` names the first broken guarantee, or is "".
    If a guarantee is broken, `stop_note` says where the run stops.
    The commands must begin with the preparation of the `experiment`. Each of its stages gets only one beat.
    The run stops at the first broken guarantee. If `only` names a guarantee, the run ignores all others.
    With `is_solved`, the player knows the secret. So a restart can say what happens to the node's vote.
    With `is_paused`, the run ends while a message is on its way to a follower with a different log.
    If nothing goes wrong, `ending` shortens the run.

    Raises:
        CommandError: the last command isn't possible.
    """

    def __init__(
        self,
        variant: str,
        commands: list[AnyCommand],
        experiment: Experiment = _NO_EXPERIMENT,
        only: str = "",
        *,
        is_solved: bool = False,
        is_paused: bool = False,
        ending: Ending | None = None,
    ) -> None:
        if len(commands) > MOST_COMMANDS:
            text = tr("An experiment can have at most {most_commands} actions. Start a new experiment.")
            raise CommandError(text.format(most_commands=MOST_COMMANDS))
        self.commands, self.experiment, self.broken, self.stop_note = commands, experiment, "", ""
        parameters = _PIPELINING if experiment.has_pipelining else _TIMERS
        self.is_paused, self.shows_damage = is_paused, only == DIFFERENT_DATA
        lane = Lane.begin(replace(_CLUSTER, parameters=parameters, off=(variant,) if variant else ()))
        beats = self._prepare(lane)
        last_start = self._act(lane, beats, (only,) if only else CHECKED, is_solved=is_solved)
        if ending and not (self.broken or is_paused):
            beats[ending.after + 1 :] = [replace(beats[-1], sentence=ending.sentence, reason=ending.why)]
        self.player = Player(lane, self._show(lane.timeline, beats))
        earlier = [it for it in beats if it.position < last_start]
        self.player.go(len(earlier) - 1)
        if last_start:  # Play the first beat of the last command.
            self.player.next()

    def _prepare(self, lane: Lane) -> list[Beat]:
        """Give the commands of the preparation. Return one beat for each of its stages."""
        beats, numbered = [], enumerate(self.commands, 1)
        for stage in self.experiment.preparation or [_NO_PREPARATION]:
            for number, command in islice(numbered, len(stage.moves)):
                _give(lane, command, number * _ACTION_US)
            beats.append(still_beat(lane, stage.sentence, stage.why))
        return beats

    def _act(self, lane: Lane, beats: list[Beat], checked: tuple[str, ...], *, is_solved: bool) -> int:
        """Give the player's commands until the run breaks or pauses, and add their beats to `beats`.

        Return the position at which the last of these commands begins, or 0 if there is none.
        """
        timeline, start = lane.timeline, 0
        prepared = len(self.experiment.prepared_moves)
        for number, command in enumerate(self.commands[prepared:], prepared + 1):
            start = len(timeline)
            _give(lane, command, number * _ACTION_US)
            problem = next(iter(problems(timeline, start, checked)), None)
            stop = problem.position + 1 if problem else len(timeline)
            new = action_beats(lane, command, range(start, stop), is_broken=bool(problem), is_solved=is_solved)
            if self.is_paused and (checks := [at for at, it in enumerate(new) if it.look.check]):
                beats += new[: checks[0] + 1]
                break
            beats += new
            if problem:
                self.broken, self.stop_note = problem.event.invariant, stop_note(command, timeline, start, stop)
                beats.append(problem_beat(timeline, problem))
                break
            beats += closing_beats(lane, start, beats[-1])
        return start

    def _show(self, timeline: Timeline, beats: list[Beat]) -> Show:
        if self.shows_damage:  # The player has already seen the first problem, so keep its beat.
            first = problem_beat(timeline, problems(timeline, 0, CHECKED)[0])
            # break-raft.yaml has one note for each beat after the first problem.
            beats.insert(len(beats) - len(self.experiment.damage_notes), first)
        for beat in beats:  # The reason says what the receivers do, so it must not appear before the messages arrive.
            beat.wording.reason_waits = isinstance(beat, SearchedStep) and bool(beat.arrival_positions)
        show = Show(tell(timeline).with_beats(beats))
        show.add_detail(with_game_look)
        if self.shows_damage:
            show.add_detail(partial(with_values, beats[-1]))
        return show


def _give(lane: Lane, command: AnyCommand, at_us: int) -> None:
    try:
        lane.do(command, at_us)
        lane.run_limited(at_us + _ACTION_US - 1, _MOST_EVENTS)
    except ScenarioError:
        if not lane.state().off:
            raise  # With all rules on, this is our own mistake.
        raise CommandError(tr("A rule is off, so a node reaches an impossible state. Try another action.")) from None
    lane.position = len(lane.timeline) - 1
