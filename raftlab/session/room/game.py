"""In this game, one rule is secretly off. The player acts on a cluster, watches the nodes, and names the rule."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Final

from msgspec import DecodeError, json

from raftlab.core.commands import AnyCommand, Heal
from raftlab.core.errors import CommandError
from raftlab.core.model import Cluster
from raftlab.language import tr
from raftlab.session.menus import refuse_unknown
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.definitions import Definitions
from raftlab.session.room.experiments import OWN, Move, all_experiments, commands_of, moves_of, run_of, whole_run
from raftlab.session.room.findings import Findings
from raftlab.session.room.game_ending import show_ending
from raftlab.session.room.game_menus import experiments_panel
from raftlab.session.room.hints import Hints
from raftlab.session.room.panel import Panel
from raftlab.session.room.running_panel import running_panel
from raftlab.session.room.secret_run import SecretRun

ALLOWED: Final = ("timer", "propose", "read", "partition", "heal", "crash", "restart")
"""The player can give only these kinds of commands."""
_WELCOME: Final = tr(
    "Raft keeps the same data on several computers, called nodes. They elect one node as their leader."
)


class Game:
    """The state of the guessing game, and the player's actions. `secrets` has the secret variant for each round.

    Attributes:
        screen: This function makes the current panel.
        experiment: The player has started this experiment last.
        run: The picture shows this run.
        predicted_right: This is None until the player has answered the experiment's question.
        reply: This text answers a button, such as a wrong guess. It hides the hint, but only on this screen.
        welcome: A newcomer sees this text. After the player has read it, it is "".
    """

    screen: Callable[[Game], Panel]
    experiment: Experiment
    run: SecretRun
    predicted_right: bool | None
    reply: str
    _is_in_experiment: bool

    def __init__(self, secrets: Sequence[str]) -> None:
        self._secrets, self.welcome = list(secrets), _WELCOME
        self.definitions = Definitions()
        self._begin()

    def _begin(self) -> None:
        """Begin a round with the next secret."""
        secret = self._secrets.pop(0)
        self._secrets.append(secret)
        self.findings = Findings(secret)
        self.hints = Hints(self.findings)
        self._own_run: SecretRun | None = None  # The player has left this run, and can go on with it.
        self._is_won = False
        self.start(OWN)
        self.show(experiments_panel)

    def begin_again(self) -> None:
        self._begin()
        self.reply = tr("**This is a new game.** Now another rule is off.")

    def renew(self) -> None:
        """Start a new game if the player has won the last one. A game that isn't finished continues."""
        if self._is_won:
            self._begin()

    def saved(self) -> str:
        """Return the secret, the finished experiments and the wrong guesses. Return "" after a win.

        For example, "vote-twice 1 3 read-at-once". A second line has the player's own experiment, as JSON.
        """
        numbers = [str(number) for number, it in enumerate(content().experiments, 1) if it in self.findings.results]
        saved = " ".join([self.findings.secret, *numbers, *sorted(self.findings.wrong_guesses)])
        own = self.run if self.screen is running_panel and self.is_own_experiment else self._own_run
        if own and own.commands:
            saved += "\n" + json.encode((all_experiments().index(own.experiment), own.commands)).decode()
        return "" if self._is_won else saved

    def restore(self, saved: str) -> None:
        """Continue the game from a text that the method `saved` has returned. Ignore any other text."""
        results, _, own = saved.partition("\n")
        secret, *words = results.split(" ")
        if secret in self._secrets:
            self._secrets.sort(key=lambda it: it != secret)
            self._begin()
            self.findings.wrong_guesses = set(words) & set(self._secrets) - {secret}
            done = (it for number, it in enumerate(content().experiments, 1) if str(number) in words)
            self.findings.results = {it: whole_run(secret, it).broken for it in done}
            with suppress(DecodeError, IndexError, CommandError):
                self._restore_own_run(own)

    def _restore_own_run(self, saved: str) -> None:
        place, commands = json.decode(saved, type=tuple[int, list[AnyCommand]])
        self._own_run = run = run_of(self.findings.secret, commands, all_experiments()[place])
        run.player.go_to_end()
        self.reply = tr('Your actions are saved. To go on with them, choose "Your own experiment".')
        if run.broken:
            self.findings.bad_run, self.findings.results[OWN] = run, run.broken

    def show(self, screen: Callable[[Game], Panel]) -> None:
        """Go to another screen."""
        self.screen, self.reply = screen, ""
        if screen in (running_panel, experiments_panel):
            self._is_in_experiment = screen is running_panel

    @property
    def open_experiment(self) -> Experiment | None:
        """Return the experiment that is open. Return None if the player has last been in the list."""
        if not self._is_in_experiment:
            return None
        return OWN if self.is_own_experiment else self.experiment

    def go_to(self, experiment: Experiment | None) -> None:
        """Open this experiment, unless it is already open. None opens the list."""
        if experiment is self.open_experiment:
            return
        if self._is_in_experiment:
            self.leave_experiment()
        if experiment is not None:
            self.choose(experiment)

    def panel(self) -> Panel:
        """Return what the screen shows now."""
        return self.screen(self)

    @property
    def is_own_experiment(self) -> bool:
        """Return whether the player has chosen no prepared experiment, or has made a move that differs from it."""
        moves, given = moves_of(self.experiment), self.run.commands
        return not moves or [it.command for it in moves[: len(given)]] != given

    def moves_left(self) -> list[Move]:
        """Return the remaining moves of a prepared experiment. The player's own experiment has none."""
        return [] if self.is_own_experiment else moves_of(self.experiment)[len(self.run.commands) :]

    @property
    def is_over(self) -> bool:
        """Return whether the run has broken a guarantee, or has all effects of the experiment's last move."""
        has_finished_moves = not self.is_own_experiment and not self.moves_left()
        return bool(self.run.broken) or (has_finished_moves and not self.run.is_paused)

    # -- what the player does -----------------------------------------------------------------------------------------

    def cluster(self) -> Cluster:
        """Return the cluster after the last command."""
        return self.run.player.lane.state()

    def hold(self) -> None:
        """Go to the last beat, because the next command acts on the cluster at that moment."""
        is_prepared = not self.is_own_experiment and not self._is_won
        will_refuse = self.run.broken or self.run.is_paused
        if not (is_prepared and will_refuse):  # A refused command must not skip an experiment's last pictures.
            self.run.player.go_to_end()

    def give(self, command: AnyCommand) -> None:
        """Run a command. If it isn't possible, raise CommandError and leave the run as it was."""
        if self.run.is_paused:
            raise CommandError(tr("A message is still on its way. Let it arrive first."))
        if self.run.broken and not self.run.player.on_last_beat:
            raise CommandError(
                tr('Your last action has ended this experiment. To try more, use "Your own experiment".')
            )
        if self.run.broken:
            raise CommandError(tr("This run has already gone wrong. Try another experiment."))
        refuse_unknown(command)
        timeline = self.run.player.lane.timeline
        cluster = timeline.state(len(timeline) - 1)
        if isinstance(command, Heal) and not cluster.has_cut_link():
            raise CommandError(tr("No link is cut, so there is nothing to repair."))
        commands = [*self.run.commands, command]
        self._play(commands, is_paused=bool(self.experiment.verdict) and commands == commands_of(self.experiment))

    def deliver(self) -> None:
        """Continue a paused run."""
        beat = self.run.player.beat
        self._play(self.run.commands)
        self.run.player.go(beat)
        self.run.player.next()

    def _play(self, commands: list[AnyCommand], *, is_paused: bool = False) -> None:
        """Replace the run with the run of these commands, and note its result."""
        self.run = run_of(self.findings.secret, commands, self.experiment, is_paused=is_paused)
        self.hints.text = ""
        if self.run.broken:
            self.findings.bad_run = self.run
        if self.is_over:
            self.findings.results[OWN if self.is_own_experiment else self.experiment] = self.run.broken

    def start(self, experiment: Experiment) -> None:
        """Show the first picture of an experiment."""
        preparation = commands_of(experiment)[: len(experiment.prepared_moves)]
        self.experiment, self.run = experiment, SecretRun(self.findings.secret, preparation, experiment)
        self.predicted_right, self.hints.text = None, ""
        self.show(running_panel)

    def choose(self, experiment: Experiment) -> None:
        """Continue the experiment if the player has left it in the middle. Otherwise start the experiment."""
        is_unfinished = (self.moves_left() or self.run.is_paused) and not self.run.broken
        if experiment is OWN and self._own_run:
            self.start(self._own_run.experiment)
            self.run = self._own_run
        elif experiment is self.experiment and is_unfinished:
            self.show(running_panel)
        else:
            self.start(experiment)

    def leave_experiment(self) -> None:
        """Go to the list of experiments. Keep the player's own run for later."""
        if self.is_own_experiment:
            self._own_run = self.run
        self.show(experiments_panel)

    def predict(self, *, is_yes: bool) -> None:
        """Answer the experiment's question."""
        self.predicted_right = is_yes == self.experiment.is_yes
        self.hints.text = ""

    def undo(self) -> None:
        self.run = run_of(self.findings.secret, self.run.commands[:-1], self.experiment)
        self.hold()

    def hint(self) -> None:
        """Show the next hint. It stays on all screens until the player goes on with an experiment."""
        running = self.experiment if self.screen is running_panel else None
        self.hints.show_next(running, sees_symptom=self.screen is experiments_panel)
        self.reply = ""

    def guess(self, variant: str) -> None:
        if variant == self.findings.secret:
            self.welcome, self._is_won = "", True
            show_ending(self)
        else:
            self.findings.wrong_guesses.add(variant)
            self.reply = self.findings.why_wrong(variant)
