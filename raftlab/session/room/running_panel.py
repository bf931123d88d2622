"""Make the game's panel during an experiment."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import sentences, tr
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.definitions import Place
from raftlab.session.room.experiments import OWN, Move, number_of, numbered_title
from raftlab.session.room.game_menus import guess_button, hint_button, problem_text
from raftlab.session.room.panel import (
    Button,
    Panel,
    caption_waits,
    has_ended,
    next_button,
    paragraphs,
    previous_button,
)
from raftlab.session.room.problems import explained

if TYPE_CHECKING:
    from raftlab.session.room.game import Game


def running_panel(game: Game) -> Panel:
    """Return the panel for the current picture. After a move of the player's own, the experiment counts as `OWN`."""
    player, left = game.run.player, game.moves_left()
    experiment = OWN if game.is_own_experiment else game.experiment
    # The actions disappear only when the player can see why.
    is_explained = experiment is OWN or player.on_last_beat or any(it < player.beat for it in experiment.surprises)
    can_act = not (game.run.broken and is_explained)
    about = experiment.about if can_act else ""
    panel = Panel("running", numbered_title(experiment), _task(game, experiment), note=about, can_act=can_act)
    panel = replace(panel, problem=problem_text(game))
    panel = _with_next_step(game, panel, experiment, left)
    buttons, note = _all_buttons(game, panel.buttons), _note(game, panel, experiment)
    return replace(panel, buttons=buttons, hint=game.hints.text, note=note, player=player, hides_count=True)


def _task(game: Game, experiment: Experiment) -> str:
    """Return the experiment's question, or what the player must do first."""
    if experiment is not game.experiment:
        return tr(
            'Your steps now differ from experiment {number}. To go back, use "Undo my last action".',
            number=number_of(game.experiment),
        )
    if experiment is OWN and not game.run.commands:
        return sentences(experiment.question, tr("Start an election first."))
    if experiment is OWN and game.run.broken:
        undo = tr('To act again, use "Undo my last action".')
        return undo if has_ended(game.run.player) else tr("First watch what your last action does.")
    return experiment.question


def _with_next_step(game: Game, panel: Panel, experiment: Experiment, left: list[Move]) -> Panel:
    """Add the main button and its note: the next picture, the result, a prediction, or the next move."""
    player = game.run.player
    has_seen_all = has_ended(player) if game.is_over else player.on_last_beat
    if not has_seen_all or caption_waits(player):
        return _with_next_picture(game, panel, experiment)
    if game.is_over:
        return _with_result(game, panel, experiment)
    if game.run.is_paused:
        deliver = Button(tr("Let the message arrive"), game.deliver, "enter")
        return _with_prediction(game, panel, experiment.verdict, deliver)
    if not left:
        return panel
    purpose = experiment.purposes.get(experiment.moves[-len(left)], "")
    move = Button(left[0].label, partial(game.give, left[0].command), "enter")
    if len(left) == 1 and not experiment.verdict:
        return _with_prediction(game, panel, purpose, move)
    return replace(panel, note=purpose, buttons=[move])


def _with_next_picture(game: Game, panel: Panel, experiment: Experiment) -> Panel:
    player = game.run.player
    # The result soon replaces the note of the last picture. Nobody could read a definition there.
    note = panel.note if game.is_over and player.on_last_beat else experiment.asides.get(player.beat, panel.note)
    if game.run.broken and not caption_waits(player) and (surprise := experiment.surprises.get(player.beat)):
        aside = game.definitions.show_in(note, Place(experiment, player.beat))
        panel, note = replace(panel, text=aside or panel.text, look="bad"), surprise
    return replace(panel, note=note, buttons=[next_button(player)])


def _with_prediction(game: Game, panel: Panel, reason: str, go_on: Button) -> Panel:
    """Ask for a prediction. After the answer, give the `reason` for the right answer, and offer `go_on`."""
    if game.predicted_right is None:
        yes, no = (partial(game.predict, is_yes=it) for it in (True, False))
        buttons = [Button(tr("Yes"), yes, "1", look="answer"), Button(tr("No"), no, "2", look="answer")]
        note = tr("**Predict:** {question}", question=game.experiment.predict)
        return replace(panel, note=note, buttons=buttons)
    verdict = tr("**You are right.**") if game.predicted_right else tr("**Not quite.**")
    note = sentences(verdict, reason, tr("Now watch whether this really happens."))
    return replace(panel, note=note, look="verdict", is_right=game.predicted_right, buttons=[go_on])


def _with_result(game: Game, panel: Panel, experiment: Experiment) -> Panel:
    """Add how the experiment has ended, and the button for what the player should do next."""
    main, cause = replace(guess_button(game), key="enter n"), game.findings.about_restart(experiment)
    if not game.run.broken:
        news = paragraphs(tr("**Nothing went wrong.** {answer}", answer=experiment.answer), cause)
        another = Button(tr("Try another experiment"), game.leave_experiment, "enter")
        return replace(panel, news=news, buttons=[main if cause else another], look="good")
    advice = cause or sentences(game.run.stop_note, tr("The previous pictures show how the problem began."))
    if not cause and (number := experiment.compare_with):
        other = content().experiments[number - 1]
        advice = tr("Is the restart the cause? Experiment {number} has no restart, so try it.", number=number)
        main = Button(tr("Try experiment {number}", number=number), partial(game.start, other), "enter")
    news = paragraphs(explained(game.run.broken, experiment), "" if game.hints.text else advice)
    return replace(panel, news=news, buttons=[main], look="bad")


def _all_buttons(game: Game, main: Sequence[Button]) -> list[Button]:
    """Return the `main` buttons, and then the other buttons that are useful now."""
    buttons, run = list(main), game.run
    if not any("n" in it.key.split() for it in main):
        buttons.append(guess_button(game))
    if run.player.beat or len(run.commands) > len(game.experiment.prepared_moves):
        buttons.append(previous_button(run.player))
    if game.is_own_experiment and run.commands:
        buttons.append(Button(tr("Undo my last action"), game.undo, "u"))
        buttons.append(Button(tr("Start again"), partial(game.start, OWN), "t"))
    return [*buttons, hint_button(game), Button(tr("Experiments"), game.leave_experiment, "escape")]


def _note(game: Game, panel: Panel, experiment: Experiment) -> str:
    """Return the panel's note with its definitions. In the player's own experiment, new words get a note."""
    if panel.news or (game.hints.text and not panel.asks):
        return ""
    player, note = game.run.player, panel.note
    here, shows_problem = Place(experiment, player.beat), game.run.broken and player.on_last_beat
    if experiment is OWN and player.beat and not shows_problem:
        beat = player.current_beat
        note = game.definitions.note_for(beat.sentence + beat.reason, here) or note
    return game.definitions.show_in(note, here)
