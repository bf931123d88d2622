"""Switch one rule off. The user predicts what breaks, watches a bad run, and reads why the rule exists."""

from __future__ import annotations

from functools import partial
from itertools import combinations
from time import monotonic
from typing import Final

from msgspec.structs import replace

from raftlab.explore import AllRuns, Exploration, Result, default_limits, explore, needs_clocks
from raftlab.explore.result import ABOUT_STATES
from raftlab.explore.two_runs import two_runs, without_mistake
from raftlab.language import sentences, shown, tr, tr_count
from raftlab.scene.acts.director import Act
from raftlab.scene.details.commits import with_commit_news
from raftlab.scene.picture import Picture
from raftlab.scene.show import Show
from raftlab.scene.story import Beat, tell
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.session.room.content import content, harm_of
from raftlab.session.room.labels import with_labels
from raftlab.session.room.panel import Button, Panel, next_button, paragraphs, start_at_difference
from raftlab.trace import Timeline

SLICE_S: Final = 0.04
"""The search pauses after this many seconds, so that the display can handle keys."""
MOST_STATES: Final = 1_000_000
"""The search stops at this many states, because a phone has little memory."""
_STEPS_PER_LOOK: Final = 10
"""The search does this many steps between two looks at the clock."""
_LEAVE: Final = Button(tr("All rules"), "", "escape")


class Trial:
    """Guides the user through one broken variant. At the end, the same run and search have the rule on."""

    def __init__(self, variant: str, title: str, about: str = "") -> None:
        self._variant, self._rule, self._title, self._about = variant, content().rules[variant], title, about
        self._guess = self._broken = ""  # The user has predicted one guarantee, and the bad run breaks one.
        self._search: Exploration | None = None
        self._players: list[Player] = []  # The bad run, and the same run with the rule on.
        self._first_beat = 0  # The run with the rule on begins at this beat.
        self.result: Result | None = None
        self.is_searching = False  # A paused search doesn't count.
        self._shows_why = False  # After the bad run, the panel says why the rule exists.
        self._is_on = False  # The user has switched the rule on again.
        self._searches_again = False  # The panel shows the search with the rule on.

    def work(self) -> None:
        """Continue the search for about `SLICE_S` seconds."""
        search, until = self._search, monotonic() + SLICE_S
        assert search is not None
        while self.is_searching:
            search.advance(_STEPS_PER_LOOK)
            if search.done or search.progress().distinct >= MOST_STATES:
                self.result, self.is_searching = search.result(), False
            elif monotonic() >= until:
                return

    def _predict(self, guess: str) -> None:
        self._guess, self._search, self.is_searching = guess, explore((self._variant,)), True

    def _toggle_pause(self) -> None:
        self.is_searching = not self.is_searching

    def _toggle_why(self) -> None:
        self._shows_why = not self._shows_why

    def _watch(self) -> None:
        assert self.result is not None
        assert self._search is not None
        self._broken = self.result.property or ""
        runs = two_runs(self._search, goes_on=bool(self._rule.goes_on))
        bad, good = self._players = [Player(Lane(it), Show(tell(it))) for it in runs]
        for player in self._players:
            player.show.add_detail(_with_other_broken_links)
            player.show.add_detail(with_commit_news if needs_clocks(self._variant) else with_labels)
        if self._rule.goes_on:
            won = [beat for beat in bad.show.beats if beat.kind.endswith(".win")][-1]
            won.reason = sentences(won.reason, self._rule.goes_on)
            bad.show.add_detail(partial(_with_lost_entries, bad.show.act(bad.show.beats.index(won)).end))
        for beat in bad.show.beats:
            if beat.kind == "found.mistake":
                beat.reason = self._rule.mistake or beat.reason
            elif beat.kind == "broken":
                beat.reason = self._rule.failure or beat.reason
        for number, remark in self._rule.remarks.items():
            good.show.beats[number].reason = remark
        bad.start()

    def _switch_on(self) -> None:
        bad, good = self._players
        start_at_difference(good, bad)
        self._is_on, self._first_beat = True, good.beat

    def _switch_off(self) -> None:
        self._is_on = False

    def _search_again(self) -> None:
        off = (self._variant,)
        self._search = AllRuns((), default_limits(off).changed(self._rule.on_limits), rules=without_mistake(off))
        self.result = None
        self.is_searching = self._searches_again = True

    def _leave_search(self) -> None:
        self.is_searching = self._searches_again = False

    def panel(self) -> Panel:
        """Return what the screen shows now."""
        if self._players and not self._searches_again:
            return self._run_with_rule(self._players[1]) if self._is_on else self._run_without_rule(self._players[0])
        if self._search:
            return self._searching(self._search)
        options = [
            Button(symptom, partial(self._predict, name), str(number))
            for number, (name, symptom) in enumerate(content().symptoms.items(), 1)
        ]
        text = paragraphs(
            self._about,
            tr(
                "The nodes now ignore the rule above. Predict the problem. Then raftlab searches for a run "
                "that goes wrong."
            ),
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
                "raftlab builds many sequences of events for {nodes} nodes. Each sequence is a **run**. "
                "raftlab tries the short runs first, and checks whether something goes wrong.",
                nodes=search.limits.nodes + search.limits.learners,
            )
            count = sentences(ABOUT_STATES, tr("States checked so far: {count:,}", count=progress.distinct))
        else:
            text, count = tr("This rule depends on time, so raftlab tries runs with random faults."), progress.words()
        text = paragraphs(text, self._rule.on_note if self._is_on else "", count if result is None else "")
        if result is None:
            news = tr("**raftlab is searching.**") if self.is_searching else tr("**The search is paused.**")
            # People press `enter` to go on, so this key never pauses the search.
            label, key = (tr("Pause"), "p") if self.is_searching else (tr("Go on"), "enter p")
            buttons = [Button(label, self._toggle_pause, key), _LEAVE]
        elif result.found:
            news = tr("**raftlab has found a run that goes wrong.** One such run is enough, so the search has stopped.")
            buttons = [Button(tr("Watch the run"), self._watch, "enter"), _LEAVE]
        else:
            news = sentences(tr("**raftlab has found no run that goes wrong.**"), _not_tried(search))
            buttons = [Button(tr("Break another rule"), "", "enter"), _LEAVE]
        if self._is_on:
            buttons.insert(1, Button(tr("Back"), self._leave_search, "left"))
        stage = "searching" if result is None else "searched"
        return Panel(stage, self._title, text, news, buttons, self._switch())

    def _run_without_rule(self, player: Player) -> Panel:
        """Show a picture of the bad run. The last picture has the verdict, and then says why the rule exists."""
        prediction = tr("Your prediction: {symptom}", symptom=content().symptoms[self._guess])
        panel = Panel("story", self._title, switch=self._switch(), player=player)
        back = Button(tr("Back"), player.back, "left")
        if not player.on_last_beat:
            self._shows_why = False  # On the site, the reader can click an earlier picture.
            note = paragraphs(self._rule.asides.get(player.beat) or _usual_aside(player), prediction)
            return replace(panel, note=note, buttons=[next_button(player), back, _LEAVE])
        if not self._shows_why:  # The verdict and the reason for the rule don't fit together in a small terminal.
            main = Button(tr("Next"), self._toggle_why, "enter")
            return replace(panel, note=self._judged(prediction), buttons=[main, back, _LEAVE], look="verdict")
        main = Button(tr("Watch the same run with the rule on"), self._switch_on, "enter")
        buttons = [main, replace(back, then=self._toggle_why), _LEAVE]
        news = tr("**Why the rule exists:** {why}", why=self._rule.why)
        return replace(panel, id="why", news=news, harm=harm_of(self._broken), buttons=buttons)

    def _run_with_rule(self, player: Player) -> Panel:
        note, news = tr("You see the same run again. But now the nodes follow the rule."), ""
        main = next_button(player)
        if self._first_beat and player.beat == self._first_beat:
            note = sentences(note, tr("The earlier pictures have not changed."))
        if player.on_last_beat:
            note, news = "", tr("**With the rule on:** {text}", text=self._rule.with_rule)
            main = Button(tr("Search with the rule on"), self._search_again, "enter")
            if needs_clocks(self._variant):
                main = Button(tr("Break another rule"), "", "enter")
        back = Button(tr("Back"), self._switch_off if player.beat in (0, self._first_beat) else player.back, "left")
        panel = Panel("rule-on", self._title, "", news, [main, back, _LEAVE], self._switch(), player=player, note=note)
        return replace(panel, look="good") if news else panel

    def _judged(self, prediction: str) -> str:
        """Return the prediction, what raftlab knows about it, and what the run shows."""
        name = tr("The broken guarantee is called “{name}”.", name=shown(self._broken))
        if self._broken == "Liveness":  # not translated
            name = tr("Liveness means that the cluster keeps working.")
        if self._broken == self._guess:
            return sentences(prediction, tr("**You were right.**"), name)
        examples, guess = content().examples, self._guess
        if guess == "Liveness":  # not translated
            verdict = tr("**No, the data doesn't always stay correct.** Without this rule, clients can get wrong data.")
        elif safe := next((it for it in content().safe if self._variant in it.rules and guess in it.guarantees), None):
            verdict = sentences(tr("**That can't happen here.**"), safe.why)
        else:  # A test checks that each other prediction can come true.
            example = examples.get(f"{self._variant}, {guess}") or examples[f"{self._rule.protects}, {guess}"]
            verdict = tr(
                "**Not in this run, but that can happen in another run.** An example: {example}", example=example
            )
        symptom = content().symptoms.get(self._broken, "")
        return paragraphs(
            sentences(prediction, verdict), sentences(tr("**This run shows a different problem.**"), symptom, name)
        )


def _usual_aside(player: Player) -> str:
    """Say when the verdict comes, or explain an election or a second leader. For most pictures, return ""."""
    show, number = player.show, player.beat
    if number == 0:
        return tr("The last picture shows whether your prediction is right.")
    before, now = ({row.role for row in it.rows} for it in (show.shown_before(number), show.act(number).end))
    if "candidate" in now - before and "leader" in before:
        return tr("A node's timer runs out if the node hears no leader for a while. That can happen at any time.")
    if "old" in now - before and not any(row.fault for row in show.act(number).end.rows):
        return tr("A grey crown marks an old leader. Two leaders are allowed if their terms differ.")
    return ""


def _with_lost_entries(earlier: Picture, act: Act, beat: Beat, _: object) -> Act:
    """In the last beat, cross out each committed entry of the `earlier` picture that its node has deleted."""
    if beat.kind != "broken":
        return act
    kept = {(row.name, it.index, it.term) for row in act.end.rows for it in row.log}
    committed = ((row.name, it) for row in earlier.rows for it in row.log if it.state == "committed")
    lost = tuple((name, it.crossed_out()) for name, it in committed if (name, it.index, it.term) not in kept)
    return replace(act, start=replace(act.start, deleted=lost), end=replace(act.end, deleted=lost))


def _with_other_broken_links(act: Act, _: Beat, timeline: Timeline) -> Act:
    """Add the broken links that the usual picture lacks. It has only those of a single leader or candidate."""

    def marked(picture: Picture) -> Picture:
        is_cut = timeline.state(picture.position).is_cut
        followers, side = [it.name for it in picture.rows if it.role == "follower"], picture.sides()
        if len(followers) == len(picture.rows) - 1:
            pairs = list(combinations(followers, 2))
        else:  # The line of a partition already shows the links between its sides.
            pairs = [(a.name, b.name) for a, b in combinations(picture.rows, 2) if side[a.name] == side[b.name]]
        return replace(picture, broken=tuple(it for it in pairs if is_cut(*it) or is_cut(*reversed(it))))

    return replace(act, start=marked(act.start), end=marked(act.end))


def _not_tried(search: Exploration) -> str:
    """Say why the nodes can still go wrong, although the search has found no bad run."""
    if not search.done:
        return tr("But the search stopped early, because there are too many runs. So this is not a proof.")
    if isinstance(search, AllRuns) and search.limits.depth:
        return tr_count(
            "But the search had limits. For example, a run had at most {steps} steps and {count} command. "
            "So this is not a proof.",
            "But the search had limits. For example, a run had at most {steps} steps and {count} commands. "
            "So this is not a proof.",
            search.limits.commands,
            steps=search.limits.depth,
        )
    if isinstance(search, AllRuns):
        return tr(
            "But the search had limits. For example, it tried no term higher than {term}. So this is not a proof.",
            term=search.limits.terms,
        )
    return ""
