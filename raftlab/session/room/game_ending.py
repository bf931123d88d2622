"""After the right guess, show the bad run again, the damage to the data, and the same run with the rule on."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Literal

from msgspec.structs import replace

from raftlab.language import sentences, tr
from raftlab.session.room.content import content
from raftlab.session.room.definitions import Place
from raftlab.session.room.experiments import commands_of, experiment_for, number_of, numbered_title, whole_run
from raftlab.session.room.game_menus import LEAVE
from raftlab.session.room.panel import (
    Button,
    Panel,
    caption_waits,
    has_ended,
    next_button,
    paragraphs,
    previous_button,
    start_at_difference,
)
from raftlab.session.room.problems import DIFFERENT_DATA, explained
from raftlab.session.room.secret_run import SecretRun

if TYPE_CHECKING:
    from raftlab.session.room.game import Game


def show_ending(game: Game) -> None:
    """Show the last picture of a bad run. If the player has seen none, first play the experiment that has one."""
    secret, bad = game.findings.secret, game.findings.bad_run
    experiment = experiment_for(secret)
    if experiment in game.findings.results:  # The next pictures continue this experiment, so prefer it.
        bad = whole_run(secret, experiment)
    if bad:
        game.run = SecretRun(secret, bad.commands, bad.experiment, is_solved=True)
        game.run.player.go_to_end()
        game.show(_won_panel)
    else:
        is_inside = game.experiment is experiment and not game.is_own_experiment
        seen = game.run.player.beat if is_inside else 0
        game.run = whole_run(secret, experiment, is_solved=True)
        game.run.player.go(seen)
        game.show(_proof_panel)


def _new_game_button(game: Game) -> Button:
    return Button(tr("New game"), game.begin_again, "g")


def _watch_damage(game: Game) -> None:
    """Go on with the experiment until the nodes have different data.

    In break-raft.yaml, `damage_notes` has one text for each of the run's last pictures. Play the first of them.
    """
    experiment = experiment_for(game.findings.secret)
    commands = commands_of(experiment, *experiment.damage)
    game.run = SecretRun(game.findings.secret, commands, experiment, DIFFERENT_DATA, is_solved=True)
    game.run.player.go(len(game.run.player.show.beats) - len(experiment.damage_notes) - 1)
    game.run.player.next()


def _switch_on(game: Game) -> None:
    experiment = experiment_for(game.findings.secret)
    game.run = whole_run("", experiment, is_solved=True)
    start_at_difference(game.run.player, whole_run(game.findings.secret, experiment, is_solved=True).player)
    game.show(_with_rule_panel)


def _proof_panel(game: Game) -> Panel:
    """Show the experiment that the player hasn't finished before the right guess."""
    player, experiment = game.run.player, experiment_for(game.findings.secret)
    text = tr(
        "You are right. Was it a guess? Experiment {number} shows this mistake, "
        "but you haven't finished it. Watch it now.",
        number=number_of(experiment),
    )
    main, news = next_button(player), ""
    if has_ended(player):
        main, text = Button(tr("Next"), partial(game.show, _won_panel), "enter"), ""
        news = explained(game.run.broken, experiment)
    buttons = [main, previous_button(player), _new_game_button(game), LEAVE]
    look: Literal["bad", "plain"] = "bad" if news else "plain"
    text = paragraphs(text, experiment.question)
    note = "" if caption_waits(player) else experiment.surprises.get(player.beat, "")
    return Panel("won", tr("You found it!"), text, news, buttons, player=player, note=note, look=look)


def _won_panel(game: Game) -> Panel:
    """Say why the rule exists, or show what happens to the data without it."""
    rule, experiment = content().rules[game.findings.secret], experiment_for(game.findings.secret)
    player, number = game.run.player, number_of(experiment)
    main = Button(tr("Watch experiment {number} with the rule on", number=number), partial(_switch_on, game), "enter")
    shows_damage = game.run.shows_damage
    shows_experiment = shows_damage or game.run.commands == commands_of(experiment)
    if not player.on_last_beat:
        main = next_button(player)
    elif experiment.damage_notes and not shows_damage:
        elsewhere = tr("Watch the damage in experiment {number}", number=number)
        label = tr("Watch what happens to the data") if shows_experiment else elsewhere
        main = Button(label, partial(_watch_damage, game), "enter")
    buttons = [main, previous_button(player), _new_game_button(game), LEAVE]
    panel = Panel("won", tr("You found it!"), buttons=buttons, player=player)
    if shows_damage and (pictures_left := len(player.show.beats) - player.beat) <= len(experiment.damage_notes):
        text = tr(
            "This is how experiment {number} goes on. The rule **{title}** is still off.",
            number=number,
            title=rule.title,
        )
        note = game.definitions.show_in(experiment.damage_notes[-pictures_left], Place(experiment, player.beat))
        return replace(panel, title=tr("What happens to the data"), text=text, note=note)
    if shows_experiment:
        picture = tr("The picture shows experiment {number}.", number=number)
    else:
        picture = tr("The picture shows the last run in which something went wrong.")
    text = tr("The rule **{title}** was off. It says: {sentence}", title=rule.title, sentence=rule.sentence)
    news = tr("**Why the rule exists:** {why}", why=sentences(rule.why, experiment.danger))
    return replace(panel, text=text, note=picture, news=news, is_right=True)


def _with_rule_panel(game: Game) -> Panel:
    player, experiment = game.run.player, experiment_for(game.findings.secret)
    new_game, previous = _new_game_button(game), previous_button(player)
    buttons, news = [next_button(player), previous, new_game, LEAVE], ""
    text = tr("You now see the end of the experiment again. This time, the nodes follow the rule.")
    if has_ended(player):
        buttons, text = [replace(new_game, key="enter g"), previous, LEAVE], experiment.question
        news = tr("**With the rule on:** {text}", text=experiment.answer)
    switch = (content().rules[game.findings.secret].sentence, True)
    look: Literal["good", "plain"] = "good" if news else "plain"
    return Panel("won", numbered_title(experiment), text, news, buttons, switch, player=player, look=look)
