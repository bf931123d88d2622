"""Switch one rule off. The user predicts what breaks, watches a bad run, and reads why the rule exists."""

from __future__ import annotations

from functools import partial
from time import monotonic
from typing import Final

from raftlab.explore import AllRuns, Exploration, Result, default_limits, explore, needs_clocks
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.scene import Show
from raftlab.session.experiment import VARIANTS
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.session.room.content import content
from raftlab.session.room.panel import Button, Panel, is_last, paragraphs, step_on

SLICE_S: Final = 0.04
"""The search pauses after this many seconds, so that the display can handle keys."""
MOST_STATES: Final = 1_000_000
"""The search stops at this many states, because a phone has little memory."""
_LEAVE: Final = Button(tr("All rules"), "", "escape")


class Trial:
    """Guides the user through one broken variant. At the end, the same search can run with the rule on."""

    def __init__(self, variant: str, title: str, about: str = "") -> None:
        self._variant, self._rule, self._title, self._about = variant, content().rules[variant], title, about
        self._guess = self._broken = ""
        self._search: Exploration | None = None
        self._player: Player | None = None
        self.result: Result | None = None
        self.is_searching = self._is_on = False

    def work(self) -> None:
        """Continue the search for about `SLICE_S` seconds."""
        search, until = self._search, monotonic() + SLICE_S
        assert search is not None
        while self.is_searching:
            search.advance(10)
            if search.done or search.progress().distinct >= MOST_STATES:
                self.result, self.is_searching = search.result(), False
            elif monotonic() >= until:
                return

    def _predict(self, guess: str) -> None:
        self._guess, self._search, self.is_searching = guess, explore((self._variant,)), True

    def _pause(self) -> None:
        self.is_searching = not self.is_searching

    def _watch(self) -> None:
        assert self.result is not None
        assert self.result.timeline is not None
        show, self._broken = Show(self.result.timeline), self.result.property or ""
        self._player = Player(Lane(show.timeline), show)
        self._player.start()

    def _switch_on(self) -> None:
        self._search = explore((), default_limits((self._variant,)).changed(self._rule.on_limits))
        self.result = None
        self.is_searching = self._is_on = True

    def _switch_off(self) -> None:
        self.is_searching = self._is_on = False

    def panel(self) -> Panel:
        """Return what the screen shows now."""
        if self._player and not self._is_on:
            return self._story(self._player)
        if self._search:
            return self._searching(self._search)
        options = [
            Button(symptom, partial(self._predict, name), str(number))
            for number, (name, symptom) in enumerate(content().symptoms.items(), 1)
        ]
        text = paragraphs(
            self._about,
            tr("The nodes now ignore the rule above. Predict the problem. Then raftlab searches for a bad run."),
        )
        heading = tr("What will go wrong?")
        return Panel(
            "predict", self._title, text, buttons=[_LEAVE], switch=self._switch(), heading=heading, options=options
        )

    def _switch(self) -> tuple[str, bool]:
        return self._rule.sentence, self._is_on

    def _searching(self, search: Exploration) -> Panel:
        result, progress = self.result, search.progress()
        if isinstance(search, AllRuns):
            text = tr(
                "raftlab tries runs of 1 step, then of 2 steps, and so on. In one step, a node does something, "
                "such as start an election. Each bar counts the new states that the cluster can reach."
            )
            counts = search.search.levels[1:]
            counts.append(progress.distinct - 1 - sum(counts))
            bars = [(tr_count("{count} step", "{count} steps", steps), it) for steps, it in enumerate(counts, 1) if it]
        else:
            text, bars = (
                tr("This rule depends on time, so raftlab tries random faults."),
                [(tr("Runs"), progress.runs or 0)],
            )
        if result is None:
            news = tr("**raftlab is searching.**") if self.is_searching else tr("**The search is paused.**")
            buttons = [Button(tr("Pause") if self.is_searching else tr("Go on"), self._pause, "enter"), _LEAVE]
        elif result.found:
            news = tr("**raftlab has found a run that goes wrong.**")
            if isinstance(search, AllRuns):
                news = sentences(news, tr("When you watch it, one step can need several pictures."))
            buttons = [Button(tr("Watch the run"), self._watch, "enter"), _LEAVE]
        else:
            text = self._rule.on_note if self._is_on else ""
            answer, *notes = result.sentences
            if isinstance(search, AllRuns):
                answer, *notes = search.not_found()
                limits = tr(
                    "The search tries only simple runs with {nodes} nodes, up to term {term}.",
                    nodes=search.limits.nodes + search.limits.learners,
                    term=search.limits.terms,
                )
                notes.append(limits)
            news = paragraphs(f"**{answer}**", sentences(*notes))
            buttons = [Button(tr("Break another rule"), "", "enter"), _LEAVE]
        if self._is_on:
            buttons.insert(1, Button(tr("Back"), self._switch_off, "left"))
        stage = "searching" if result is None else "searched"
        return Panel(stage, self._title, text, news, buttons, self._switch(), heading=progress.words(), bars=bars)

    def _story(self, player: Player) -> Panel:
        symptoms = content().symptoms
        text, news = tr("Your prediction: {symptom}", symptom=symptoms[self._guess]), ""
        main = Button(tr("Next"), partial(step_on, player), "enter")
        if is_last(player):
            found = self._broken
            if found == self._guess:
                verdict = tr("**You were right.**")
            elif self._guess in VARIANTS[self._variant].breaks:
                verdict = tr("**Your prediction can happen, too.** This run shows another problem.")
            else:  # `breaks` doesn't list every possible effect, so the prediction can still be right.
                verdict = tr("**This run shows something else.** Your prediction might still happen in another run.")
            text = sentences(verdict, symptoms.get(found, ""))
            news = tr("**Why the rule exists:** {why}", why=self._rule.why)
            main = Button(tr("Search with the rule on"), self._switch_on, "enter")
            if needs_clocks(self._variant):
                main = Button(tr("Break another rule"), "", "enter")
        buttons = [main, Button(tr("Back"), player.back, "left"), _LEAVE]
        return Panel("why" if news else "story", self._title, text, news, buttons, self._switch(), player=player)
