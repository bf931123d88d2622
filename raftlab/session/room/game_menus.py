"""Make the game's two lists: the experiments to choose from, and the rules to guess."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import listed, tr, tr_count
from raftlab.session.room.content import content
from raftlab.session.room.experiments import all_experiments, numbered_title, suspects
from raftlab.session.room.panel import Button, Panel, paragraphs
from raftlab.session.room.problems import symptom_of

if TYPE_CHECKING:
    from raftlab.session.room.game import Game

LEAVE: Final = Button(tr("Leave the game"), "", "L")  # Not `escape`: players could press that key by accident.


def guess_button(game: Game) -> Button:
    return Button(tr("Name the rule"), partial(game.show, partial(_guessing_panel, before=game.screen)), "n")


def hint_button(game: Game) -> Button:
    return Button(tr("Hint"), game.hint, "h")


def problem_text(game: Game) -> str:
    return tr("**Look for this problem:** {symptom}", symptom=game.findings.symptom)


def experiments_panel(game: Game) -> Panel:
    """Return the list of experiments, with the results of the finished ones."""
    options = []
    for number, experiment in enumerate(all_experiments(), 1):
        button = Button(experiment.title, partial(game.choose, experiment), str(number), experiment.question)
        if game.findings.results.get(experiment):
            button = replace(button, badge=tr("went wrong"), look="bad")
        elif experiment in game.findings.results:
            button = replace(button, badge=tr("nothing went wrong"), look="good")
        options.append(button)
    has_begun = game.findings.results or game.hints.were_used or game.findings.wrong_guesses
    is_new = not (has_begun or game.definitions.any_seen)
    text = paragraphs(
        "" if has_begun else game.welcome,
        tr("In this game, all 3 nodes ignore the same rule of Raft. Which one?"),
        problem_text(game),
        tr("Choose an experiment that could show this problem. Watch the nodes, and then name the rule."),
        tr('New to Raft? First look at the pictures in "Raft words".') if is_new else "",
    )
    buttons, heading = [guess_button(game), hint_button(game), LEAVE], tr("Choose an experiment")
    news = game.reply or game.hints.text_without_problem
    return Panel("experiments", tr("Which rule is off?"), text, news, buttons, heading=heading, options=options)


def _guessing_panel(game: Game, before: Callable[[Game], Panel]) -> Panel:
    """Return the list of rules. The button for going back shows the screen `before`."""
    options = []
    for number, name in enumerate(suspects(), 1):
        rule = content().rules[name]
        button = Button(rule.title, partial(game.guess, name), str(number), rule.sentence)
        is_excluded = name in game.findings.wrong_guesses
        options.append(replace(button, badge=tr("not this rule"), look="bad") if is_excluded else button)
    seen = [f"- {symptom_of(name)} ({numbered_title(it)})" for it, name in game.findings.results.items() if name]
    text = tr("No experiment has gone wrong yet.")
    if seen:
        text = paragraphs(tr("Your experiments have shown this:"), "\n".join(seen))
    if good := [str(at) for at, it in enumerate(content().experiments, 1) if game.findings.results.get(it) == ""]:
        went_well = tr_count(
            "Experiment {numbers} went well.", "Experiments {numbers} went well.", len(good), numbers=listed(good)
        )
        text = paragraphs(text, went_well)
    back = Button(tr("Back"), partial(game.show, before), "escape")
    buttons, heading = [hint_button(game), back], tr("Which rule do the nodes ignore?")
    panel = Panel("guessing", tr("Name the rule"), text, game.hints.text, buttons, heading=heading, options=options)
    return replace(panel, news=game.reply, is_right=False) if game.reply else panel
