"""In this game, one rule is secretly off. The player acts on a cluster, watches the nodes, and names the rule."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import Final, Literal

from msgspec import DecodeError, json
from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Crash, Heal, Partition, Propose, Read, Restart, SetTimer
from raftlab.core.errors import CommandError
from raftlab.core.model import Cluster
from raftlab.core.operations import Opaque, parse
from raftlab.explore import GUARANTEES
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.panel import (
    Button,
    Panel,
    caption_waits,
    has_ended,
    is_last,
    next_button,
    paragraphs,
    start_at_difference,
)
from raftlab.session.room.secret_run import DIFFERENT_DATA, NODES, SecretRun, symptom_of

ALLOWED: Final = ("timer", "propose", "read", "partition", "heal", "crash", "restart")
"""The player can give only these kinds of commands."""
MOVES: Final[dict[str, tuple[str, Callable[[str, str], AnyCommand]]]] = {
    "elect": (tr("Start an election on {node}"), lambda node, _: SetTimer(node, 0)),
    "heartbeat": (tr("Let {node} send a heartbeat"), lambda node, _: SetTimer(node, 0, "heartbeat")),
    "cut": (tr("Cut off only {node}"), lambda node, _: Partition(((node,), tuple(it for it in NODES if it != node)))),
    "heal": (tr("Reconnect all nodes"), lambda _, __: Heal()),
    "write": (tr("Send `{text}` to {node}"), lambda node, text: Propose(text, node)),
    "read": (tr("Ask {node} for `x`"), lambda node, _: Read("x", node)),
    "crash": (tr("Crash {node}"), lambda node, _: Crash(node)),
    "restart": (tr("Restart {node}"), lambda node, _: Restart(node)),
}
_HARMLESS: Final = {
    "vote-twice": tr("In this experiment, each term has only one candidate."),
    "forget-vote-at-restart": tr("No node votes twice in one term in this experiment."),
    "lead-on-in-higher-term": tr("No leader sees a higher term in this experiment."),
    "vote-without-comparing": tr("In this experiment, no node votes for a candidate whose log is behind its own."),
    "append-without-comparing": tr(
        "In this experiment, no follower keeps a wrong entry and adds new entries behind it."
    ),
    "read-at-once": tr("No client reads in this experiment."),
}
"""Each sentence says why a variant does no harm in an experiment. A test checks the sentences in all experiments."""
_WELCOME: Final = tr(
    "Raft keeps the same data on several computers, called nodes. They elect one node as their leader."
)
_OWN: Final = Experiment(
    tr("Your own experiment"),
    tr("You decide everything. Can you make something go wrong?"),
    about=tr("{term} Here, nothing happens until you act. For example, no node starts an election by itself."),
)
_LEAVE: Final = Button(tr("Leave the game"), "", "L")  # Not `escape`: players could press that key by accident.


def suspects() -> list[str]:
    """Return the names of the variants that can be the game's secret mistake."""
    return [name for name in content().rules if any(it.finds == name for it in content().experiments)]


def moves_of(experiment: Experiment) -> list[tuple[str, AnyCommand]]:
    """Return the button's label and the command for each move of an experiment, with its preparation."""
    moves, writes = [], 0
    for word, node, *own_text in map(str.split, experiment.prepared_moves + experiment.moves):
        writes += word == "write"
        label, command = MOVES[word]
        text = own_text[0] if own_text else f"x={writes}"
        moves.append((label.format(node=node, text=text), command(node, text)))
    return moves


class Game:
    """Runs the guessing game. `secrets` has the name of the secret variant for each round.

    `welcome` is the text for a newcomer. After the player has read it, it is "".
    """

    run: SecretRun

    def __init__(self, secrets: Sequence[str]) -> None:
        self._secrets, self.welcome = list(secrets), _WELCOME
        # `_defined_at` has the experiment and the beat at which the player first saw each word's definition.
        self._defined_at: dict[str, tuple[Experiment, int]] = {}
        self._begin()

    def _begin(self) -> None:
        self._secret = self._secrets.pop(0)
        self._secrets.append(self._secret)
        self._results: dict[Experiment, str] = {}  # the guarantee that each finished experiment has broken, or ""
        self._wrong: set[str] = set()  # the wrong guesses
        self._bad_run: SecretRun | None = None  # the last run that has broken a guarantee
        self._own_run: SecretRun | None = None  # The player has left this run, and can go on with it.
        self._hints, self._is_won = 0, False
        self._try(_OWN)
        self._show(self._experiments)

    def _begin_again(self) -> None:
        self._begin()
        self._reply = tr("**This is a new game.** Now another rule is off.")

    def renew(self) -> None:
        """Start a new game if the player has won the last one. A game that isn't finished continues."""
        if self._is_won:
            self._begin()

    def saved(self) -> str:
        """Return the secret, the finished experiments and the wrong guesses. Return "" after a win.

        For example, "vote-twice 1 3 read-at-once". A second line has the player's own experiment, as JSON.
        """
        numbers = [str(number) for number, it in enumerate(content().experiments, 1) if it in self._results]
        saved = " ".join([self._secret, *numbers, *sorted(self._wrong)])
        own = self.run if self.panel == self._running and self._moves_left() is None else self._own_run
        if own and own.commands:
            saved += "\n" + json.encode((_all_experiments().index(own.experiment or _OWN), own.commands)).decode()
        return "" if self._is_won else saved

    def restore(self, saved: str) -> None:
        """Continue the game that `saved` has returned. Ignore any other text."""
        results, _, own = saved.partition("\n")
        secret, *words = results.split(" ")
        if secret in self._secrets:
            self._secrets.sort(key=lambda it: it != secret)
            self._begin()
            self._wrong = set(words) & set(self._secrets) - {secret}
            done = (it for number, it in enumerate(content().experiments, 1) if str(number) in words)
            self._results = {it: _whole_run(secret, it).broken for it in done}
            with suppress(DecodeError, IndexError, CommandError):
                place, commands = json.decode(own, type=tuple[int, list[AnyCommand]])
                self._own_run = _run(secret, commands, _all_experiments()[place])
                self._own_run.player.go(len(self._own_run.player.show.beats))
                self._reply = tr('Your actions are saved. To go on with them, choose "Your own experiment".')
                if self._own_run.broken:
                    self._bad_run, self._results[_OWN] = self._own_run, self._own_run.broken

    def skip_definitions(self, words: Sequence[str]) -> None:
        """Leave out the definitions of `words` from now on, because the player has read them elsewhere."""
        self._defined_at = dict.fromkeys(words, (_OWN, -1)) | self._defined_at

    def _show(self, panel: Callable[[], Panel]) -> None:
        self.panel = panel
        self._reply = ""  # This answers a button, such as a wrong guess. It hides the hint, but only on this panel.

    # -- what the player does -----------------------------------------------------------------------------------------

    def cluster(self) -> Cluster:
        """Return the cluster after the last command."""
        return self.run.player.lane.state()

    def hold(self) -> None:
        """Go to the last beat, because the next command acts on the cluster at that moment."""
        is_ending = (self.run.broken or self.run.is_paused) and self._moves_left() is not None and not self._is_won
        if not is_ending:  # At the end of a prepared experiment, `give` refuses the command.
            self.run.player.go(len(self.run.player.show.beats))

    def give(self, command: AnyCommand) -> None:
        """Run a command. If it isn't possible, raise CommandError and leave the run as it was."""
        if self.run.is_paused:
            raise CommandError(tr("A message is still on its way. Go on until it has arrived."))
        if self.run.broken and not is_last(self.run.player):
            raise CommandError(
                tr('This experiment ends with your last action. To try more, use "Your own experiment".')
            )
        if self.run.broken:
            raise CommandError(tr("This run has already gone wrong. Try another experiment."))
        if isinstance(command, Propose) and isinstance(parse(command.text), Opaque):
            raise CommandError(tr("The nodes don't know this command. Write a command such as `x=1` or `del x`."))
        timeline = self.run.player.lane.timeline
        cluster = timeline.state(len(timeline) - 1)
        if isinstance(command, Heal) and not any(cluster.is_cut(one, other) for one in NODES for other in NODES):
            raise CommandError(tr("No link is cut, so there is nothing to repair."))
        commands = [*self.run.commands, command]
        self._play(commands, is_paused=bool(self._experiment.verdict) and commands == _commands(self._experiment))

    def _deliver(self) -> None:
        """Continue a paused run."""
        beat = self.run.player.beat
        self._play(self.run.commands)
        self.run.player.go(beat)
        self.run.player.next()

    def _play(self, commands: list[AnyCommand], *, is_paused: bool = False) -> None:
        self.run = _run(self._secret, commands, self._experiment, is_paused=is_paused)
        self._open_hint = ""
        if self.run.broken:
            self._bad_run = self.run
        left = self._moves_left()
        if self.run.broken or (left == [] and not is_paused):
            self._results[_OWN if left is None else self._experiment] = self.run.broken

    def _moves_left(self) -> list[tuple[str, AnyCommand]] | None:
        """Return the experiment's remaining moves, or None if the player doesn't follow a prepared experiment."""
        moves, given = moves_of(self._experiment), self.run.commands
        return moves[len(given) :] if moves and [it for _, it in moves[: len(given)]] == given else None

    def _try(self, experiment: Experiment) -> None:
        preparation = _commands(experiment)[: len(experiment.prepared_moves)]
        self._experiment, self.run = experiment, SecretRun(self._secret, preparation, experiment)
        self._is_right: bool | None = None  # This is None until the player has made a prediction.
        self._open_hint = ""  # A hint stays on all panels until the player goes on with an experiment.
        self._show(self._running)

    def _choose(self, experiment: Experiment) -> None:
        """Continue the experiment if the player has left it in the middle. Otherwise start the experiment."""
        if experiment is _OWN and self._own_run:
            self._try(self._own_run.experiment or _OWN)
            self.run = self._own_run
        elif experiment is self._experiment and (self._moves_left() or self.run.is_paused) and not self.run.broken:
            self._show(self._running)
        else:
            self._try(experiment)

    def _leave(self) -> None:
        if self._moves_left() is None:
            self._own_run = self.run
        self._show(self._experiments)

    def _predict(self, *, is_yes: bool) -> None:
        self._is_right = is_yes == self._experiment.is_yes
        self._open_hint = ""

    def _undo(self) -> None:
        self.run = _run(self._secret, self.run.commands[:-1], self._experiment)
        self.hold()

    def _symptom(self) -> str:
        return _experiment_for(self._secret)[1].symptom or content().symptoms[content().rules[self._secret].protects]

    def _hint(self) -> None:
        """Show the next of four hints. Skip the hints that the player knows. After the last one, start again."""
        number, experiment = _experiment_for(self._secret)
        guarantee = content().rules[self._secret].protects
        symptom = self._symptom()
        if self._experiment is _OWN and self.panel == self._running:
            symptom = sentences(symptom, experiment.own_hint)
        hints = (
            tr("**Look for this problem in the experiments:** {symptom}", symptom=symptom),
            tr("**Hint:** Experiment {number} shows the mistake more clearly. Try it, too.", number=number)
            if any(self._results.values())
            else tr("**Hint:** Try experiment {number}.", number=number),
            tr("**Hint:** Watch the end of experiment {number}. {hint}", number=number, hint=experiment.hint),
        )
        knows_symptom = guarantee in self._results.values() or self.panel == self._experiments
        is_there = self._experiment is experiment and self.panel == self._running
        first_useful = 2 if self._results.get(experiment) or is_there else int(knows_symptom)
        position = max(self._hints % (len(hints) + 1), first_useful)
        self._hints, self._reply = position + 1, ""
        if position == len(hints):
            self._open_hint = sentences(self._last_hint(), tr("This is the last hint."))
        else:  # The second hint only says where to look, so the first hint stays.
            self._open_hint = paragraphs(*hints[first_useful:2]) if position == 1 else hints[position]

    def _last_hint(self) -> str:
        """Offer the secret rule and one other rule that the player hasn't excluded yet."""
        names = suspects()
        start = names.index(self._secret) // 2 * 2  # Two rules share a hint, so it doesn't tell which one is off.
        others = [it for it in names[start:] + names[:start] if it != self._secret]
        rival = next(filter(self._is_possible, others), None)
        titles = [content().rules[it].title for it in names if it in (self._secret, rival)]
        if rival is None:
            return tr("**Hint:** Only the rule **{title}** is still possible.", title=titles[0])
        return tr("**Hint:** Either the rule **{one}** or the rule **{other}** is off.", one=titles[0], other=titles[1])

    def _is_possible(self, variant: str) -> bool:
        """Return whether `variant` fits the player's guesses, finished experiments and last bad run."""
        runs = [_whole_run(self._secret, it) for it in self._results if it is not _OWN]
        if self._bad_run:
            runs.append(self._bad_run)
        try:
            return variant not in self._wrong and all(
                SecretRun(variant, it.commands, it.experiment).broken == it.broken for it in runs
            )
        except CommandError:
            return False

    def _guess(self, variant: str) -> None:
        if variant != self._secret:
            self._wrong.add(variant)
            self._reply = sentences(
                tr("**Not this rule.**"), self._about_second_vote(variant), self._evidence_against(variant)
            )
            return
        experiment = _experiment_for(variant)[1]
        self.welcome, self._is_won = "", True
        if experiment in self._results or self._bad_run:
            bad = self._bad_run
            if bad is None or experiment in self._results:  # The next pictures continue this experiment.
                bad = _whole_run(variant, experiment)
            self.run = SecretRun(variant, bad.commands, bad.experiment, is_solved=True)
            self.hold()
            self._show(self._won)
        else:
            seen = self.run.player.beat if self._experiment is experiment and self._moves_left() is not None else 0
            self.run = _whole_run(variant, experiment, is_solved=True)
            self.run.player.go(seen)
            self._show(self._proof)

    def _watch_damage(self) -> None:
        experiment = _experiment_for(self._secret)[1]
        commands = _commands(experiment, *experiment.damage)
        self.run = SecretRun(self._secret, commands, experiment, DIFFERENT_DATA, is_solved=True)
        self.run.player.go(len(self.run.player.show.beats) - len(experiment.damage_notes) - 1)
        self.run.player.next()

    def _switch_on(self) -> None:
        experiment = _experiment_for(self._secret)[1]
        self.run = _whole_run("", experiment, is_solved=True)
        start_at_difference(self.run.player, _whole_run(self._secret, experiment, is_solved=True).player)
        self._show(self._with_rule)

    def _about_second_vote(self, guess: str) -> str:
        """Explain why a second vote that the player has seen doesn't prove the `guess`. Otherwise return ""."""
        if (guess, self._secret) == ("vote-twice", "forget-vote-at-restart") and any(self._results.values()):
            return tr("A node did vote twice, but only after its restart.")
        return ""

    def _evidence_against(self, variant: str) -> str:
        """Say why a guess is wrong. If no finished experiment shows this, name the experiment that tests the rule."""
        own_number, own = _experiment_for(variant)
        if self._results.get(own) == "":
            return tr("Experiment {number} tests this rule, and it went well. So this rule is on.", number=own_number)
        for number, experiment in enumerate(content().experiments, 1):
            if self._results.get(experiment) and not _whole_run(variant, experiment).broken:
                answer = tr("This rule can't explain why experiment {number} went wrong.", number=number)
                if own.compare_with and not any(isinstance(it, Restart) for _, it in moves_of(experiment)):
                    return sentences(answer, tr("No node restarts in this experiment."))
                return sentences(answer, _HARMLESS[variant])
        if own in self._results and own.compare_with:
            return tr(
                "This rule is on. Does the problem appear without a restart? To find out, try experiment {number}.",
                number=own.compare_with,
            )
        return tr("This rule is on. To see how it works, try experiment {number}.", number=own_number)

    # -- what the player sees -----------------------------------------------------------------------------------------

    def _guess_button(self) -> Button:
        return Button(tr("Name the rule"), partial(self._show, partial(self._guessing, self.panel)), "n")

    def _hint_button(self) -> Button:
        return Button(tr("Hint"), self._hint, "h")

    def _previous_button(self) -> Button:
        return Button(tr("Previous picture"), self.run.player.back, "left", look="previous")

    def _experiments(self) -> Panel:
        options = []
        for number, experiment in enumerate(_all_experiments(), 1):
            button = partial(
                Button, experiment.title, partial(self._choose, experiment), str(number), experiment.question
            )
            if self._results.get(experiment):
                options.append(button(tr("went wrong"), "bad"))
            else:
                options.append(button(tr("nothing went wrong"), "good") if experiment in self._results else button())
        has_begun = self._results or self._hints or self._wrong
        text = paragraphs(
            "" if has_begun else self.welcome,
            tr("In this game, all 3 nodes ignore the same rule of Raft. Which one?"),
            tr("**The problem:** {symptom}", symptom=self._symptom()),
            tr("Choose an experiment that could show this problem. Watch the nodes, and then name the rule."),
            "" if has_begun or self._defined_at else tr('New to Raft? First look at the pictures in "Raft words".'),
        )
        buttons, heading = [self._guess_button(), self._hint_button(), _LEAVE], tr("Choose an experiment")
        news = self._reply or self._open_hint
        return Panel("experiments", tr("Which rule is off?"), text, news, buttons, heading=heading, options=options)

    def _running(self) -> Panel:
        player, left = self.run.player, self._moves_left()
        experiment = _OWN if left is None else self._experiment
        text = experiment.question
        if experiment is not self._experiment:
            text = tr(
                'Your steps now differ from experiment {number}. To go back, use "Undo my last action".',
                number=content().experiments.index(self._experiment) + 1,
            )
        elif experiment is _OWN and not self.run.commands:
            text = sentences(text, tr("Start an election first."))
        elif experiment is _OWN and self.run.broken:
            undo = tr('To act again, use "Undo my last action".')
            text = undo if has_ended(player) else tr("First watch what your last action does.")
        # The actions disappear only when the player can see why.
        is_explained = experiment is _OWN or is_last(player) or any(it < player.beat for it in experiment.surprises)
        can_act = not (self.run.broken and is_explained)
        panel = Panel("running", _numbered(experiment), text, note=experiment.about if can_act else "", can_act=can_act)
        is_over = self.run.broken or (left == [] and not self.run.is_paused)
        if not (has_ended(player) if is_over else is_last(player)) or caption_waits(player):
            # The result soon replaces the note of the last picture. Nobody could read a definition there.
            note = panel.note if is_over and is_last(player) else experiment.asides.get(player.beat, panel.note)
            if self.run.broken and not caption_waits(player) and (surprise := experiment.surprises.get(player.beat)):
                aside = self._with_definitions(note, experiment)
                panel, note = replace(panel, text=aside or text, look="bad"), surprise
            panel = replace(panel, note=note, buttons=[next_button(player)])
        elif is_over:
            panel = self._with_result(panel, experiment)
        elif self.run.is_paused:
            deliver = Button(tr("Let the message arrive"), self._deliver, "enter")
            panel = self._with_prediction(panel, experiment.verdict, deliver)
        elif left:
            (label, command), purpose = left[0], experiment.purposes.get(experiment.moves[-len(left)], "")
            move = Button(label, partial(self.give, command), "enter")
            if len(left) == 1 and not experiment.verdict:
                panel = self._with_prediction(panel, purpose, move)
            else:
                panel = replace(panel, note=purpose, buttons=[move])
        buttons = list(panel.buttons)
        if not any("n" in it.key.split() for it in buttons):
            buttons.append(self._guess_button())
        if player.beat or len(self.run.commands) > len(self._experiment.prepared_moves):
            buttons.append(self._previous_button())
        if left is None and self.run.commands:
            buttons.append(Button(tr("Undo my last action"), self._undo, "u"))
            buttons.append(Button(tr("Start again"), partial(self._try, _OWN), "t"))
        buttons += [self._hint_button(), Button(tr("Experiments"), self._leave, "escape")]
        note = (experiment is _OWN and self._new_words()) or panel.note
        hides_note = panel.news or (self._open_hint and not panel.asks)
        note = "" if hides_note else self._with_definitions(note, experiment)
        to_come = None if left is None else max(0, _picture_count(self._secret, experiment) - len(player.show.beats))
        return replace(panel, buttons=buttons, hint=self._open_hint, note=note, player=player, pictures_to_come=to_come)

    def _new_words(self) -> str:
        """Return a note that defines up to two new words of the caption. A definition has its word in bold."""
        player = self.run.player
        if not player.beat or (self.run.broken and is_last(player)):
            return ""
        beat, here = player.show.beats[player.beat], (_OWN, player.beat)
        words = [
            f"{{{word}}}"
            for word, text in content().definitions.items()
            if self._defined_at.get(word, here) == here
            and any(bold.removesuffix("s") in beat.sentence + beat.reason for bold in text.split("**")[1::2])
        ]
        return " ".join(words[:2])

    def _with_definitions(self, note: str, experiment: Experiment) -> str:
        """Fill in the definitions of a note. A definition stays in the first picture that has shown it."""
        here = (experiment, self.run.player.beat)
        words = {
            word: text if f"{{{word}}}" in note and self._defined_at.setdefault(word, here) == here else ""
            for word, text in content().definitions.items()
        }
        return " ".join(note.format(**words).split())

    def _with_prediction(self, panel: Panel, reason: str, go_on: Button) -> Panel:
        """Ask for a prediction. After the answer, give the `reason` for the right answer, and offer `go_on`."""
        if self._is_right is None:
            yes, no = (partial(self._predict, is_yes=it) for it in (True, False))
            buttons = [Button(tr("Yes"), yes, "1", look="answer"), Button(tr("No"), no, "2", look="answer")]
            note = tr("**Predict:** {question}", question=self._experiment.predict)
            return replace(panel, note=note, buttons=buttons)
        verdict = tr("**You are right.**") if self._is_right else tr("**Not quite.**")
        note = sentences(verdict, reason, tr("Now watch whether this really happens."))
        return replace(panel, note=note, look="verdict", is_right=self._is_right, buttons=[go_on])

    def _with_result(self, panel: Panel, experiment: Experiment) -> Panel:
        """Add how the experiment has ended, and the button for what the player should do next."""
        main, cause = replace(self._guess_button(), key="enter n"), self._cause(experiment)
        if not self.run.broken:
            news = paragraphs(tr("**Nothing went wrong.** {answer}", answer=experiment.answer), cause)
            another = Button(tr("Try another experiment"), self._leave, "enter")
            return replace(panel, news=news, buttons=[main if cause else another], look="good")
        advice = cause or sentences(self.run.stop_note, tr("The previous pictures show how the problem began."))
        if not cause and (number := experiment.compare_with):
            other = content().experiments[number - 1]
            advice = tr("Is the restart the cause? Experiment {number} has no restart, so try it.", number=number)
            main = Button(tr("Try experiment {number}", number=number), partial(self._try, other), "enter")
        news = paragraphs(_explained(self.run.broken, experiment), "" if self._open_hint else advice)
        return replace(panel, news=news, buttons=[main], look="bad")

    def _cause(self, experiment: Experiment) -> str:
        """Say whether a restart causes a problem. Return "" unless `experiment` is part of a finished comparison."""
        for number, restarting in enumerate(content().experiments, 1):
            if not (restarting.compare_with and self._results.get(restarting)):
                continue
            plain = content().experiments[restarting.compare_with - 1]
            if plain in self._results and experiment in (restarting, plain):
                no = tr("Experiments {plain} and {number} have the same problem. So the restart isn't the cause.")
                yes = tr("Experiment {plain} went well, but experiment {number} didn't. So the restart is the cause.")
                return (no if self._results[plain] else yes).format(plain=restarting.compare_with, number=number)
        return ""

    def _guessing(self, before: Callable[[], Panel]) -> Panel:
        options = []
        for number, name in enumerate(suspects(), 1):
            rule = content().rules[name]
            button = partial(Button, rule.title, partial(self._guess, name), str(number), rule.sentence)
            options.append(button(tr("not this rule"), "bad") if name in self._wrong else button())
        seen = [f"- {symptom_of(name)} ({_numbered(it)})" for it, name in self._results.items() if name]
        text = tr("No experiment has gone wrong yet.")
        if seen:
            text = paragraphs(tr("Your experiments lead to this:"), "\n".join(seen))
        if good := [str(at) for at, it in enumerate(content().experiments, 1) if self._results.get(it) == ""]:
            went_well = tr_count(
                "Experiment {numbers} went well.", "Experiments {numbers} went well.", len(good), numbers=listed(good)
            )
            text = paragraphs(text, went_well)
        back = Button(tr("Back"), partial(self._show, before), "escape")
        buttons, heading = [self._hint_button(), back], tr("Which rule do the nodes ignore?")
        panel = Panel("guessing", tr("Name the rule"), text, self._open_hint, buttons, heading=heading, options=options)
        return replace(panel, news=self._reply, is_right=False) if self._reply else panel

    def _proof(self) -> Panel:
        player, (number, experiment) = self.run.player, _experiment_for(self._secret)
        text = tr(
            "You are right. Was it a guess? You haven't finished experiment {number}, which shows this mistake. "
            "Watch it now.",
            number=number,
        )
        main, news = next_button(player), ""
        if has_ended(player):
            main, text = Button(tr("Next"), partial(self._show, self._won), "enter"), ""
            news = _explained(self.run.broken, experiment)
        buttons = [main, self._previous_button(), Button(tr("New game"), self._begin_again, "g"), _LEAVE]
        look: Literal["bad", "plain"] = "bad" if news else "plain"
        text = paragraphs(text, experiment.question)
        note = "" if caption_waits(player) else experiment.surprises.get(player.beat, "")
        return Panel("won", tr("You found it!"), text, news, buttons, player=player, note=note, look=look)

    def _won(self) -> Panel:
        rule, (number, experiment) = content().rules[self._secret], _experiment_for(self._secret)
        player = self.run.player
        main = Button(tr("Watch experiment {number} with the rule on", number=number), self._switch_on, "enter")
        shows_damage = self.run.shows_damage
        shows_experiment = shows_damage or self.run.commands == _commands(experiment)
        if not is_last(player):
            main = next_button(player)
        elif experiment.damage_notes and not shows_damage:
            elsewhere = tr("Watch the damage in experiment {number}", number=number)
            label = tr("Watch what happens to the data") if shows_experiment else elsewhere
            main = Button(label, self._watch_damage, "enter")
        buttons = [main, self._previous_button(), Button(tr("New game"), self._begin_again, "g"), _LEAVE]
        panel = Panel("won", tr("You found it!"), buttons=buttons, player=player)
        if shows_damage and (pictures_left := len(player.show.beats) - player.beat) <= len(experiment.damage_notes):
            text = tr(
                "This is how experiment {number} goes on. The rule **{title}** is still off.",
                number=number,
                title=rule.title,
            )
            note = self._with_definitions(experiment.damage_notes[-pictures_left], experiment)
            return replace(panel, title=tr("What happens to the data"), text=text, note=note)
        if shows_experiment:
            picture = tr("The picture shows experiment {number}.", number=number)
        else:
            picture = tr("The picture shows the last run in which something went wrong.")
        text = tr("The rule **{title}** was off. It says: {sentence}", title=rule.title, sentence=rule.sentence)
        news = tr("**Why the rule exists:** {why}", why=sentences(rule.why, experiment.danger))
        return replace(panel, text=text, note=picture, news=news, is_right=True)

    def _with_rule(self) -> Panel:
        player, experiment = self.run.player, _experiment_for(self._secret)[1]
        new_game, previous = Button(tr("New game"), self._begin_again, "g"), self._previous_button()
        buttons, news = [next_button(player), previous, new_game, _LEAVE], ""
        text = tr("You now see the end of the experiment again. This time, the nodes follow the rule.")
        if has_ended(player):
            buttons, text = [replace(new_game, key="enter g"), previous, _LEAVE], experiment.question
            news = tr("**With the rule on:** {text}", text=experiment.answer)
        switch = (content().rules[self._secret].sentence, True)
        look: Literal["good", "plain"] = "good" if news else "plain"
        return Panel("won", _numbered(experiment), text, news, buttons, switch, player=player, look=look)


def _explained(guarantee: str, experiment: Experiment) -> str:
    """Say in plain words what has gone wrong, and what harm follows."""
    harm = content().harms.get(guarantee) or GUARANTEES.get(guarantee) or tr("With all rules on, this never happens.")
    return sentences(f"**{symptom_of(guarantee)}**", experiment.harm or harm)


def _numbered(experiment: Experiment) -> str:
    """Return the title with the experiment's number, because hints and answers use only the number."""
    if experiment is _OWN:
        return experiment.title
    number = content().experiments.index(experiment) + 1
    return tr("Experiment {number}: {title}", number=number, title=experiment.title)


def _commands(experiment: Experiment, *more_moves: str) -> list[AnyCommand]:
    return [command for _, command in moves_of(replace(experiment, moves=experiment.moves + more_moves))]


def _whole_run(variant: str, experiment: Experiment, *, is_solved: bool = False) -> SecretRun:
    return _run(variant, _commands(experiment), experiment, is_solved=is_solved)


@cache
def _picture_count(variant: str, experiment: Experiment) -> int:
    return len(_whole_run(variant, experiment).player.show.beats)


def _run(variant: str, commands: list[AnyCommand], experiment: Experiment, **options: bool) -> SecretRun:
    """Return the run of the commands. If the player adds an action to the experiment, the run has all its pictures."""
    ending = experiment.ending if commands == _commands(experiment) else None
    return SecretRun(variant, commands, experiment, only="", ending=ending, **options)


def _all_experiments() -> list[Experiment]:
    return [*content().experiments, _OWN]


def _experiment_for(variant: str) -> tuple[int, Experiment]:
    return next(it for it in enumerate(content().experiments, 1) if it[1].finds == variant)
