"""The page that plays one scenario step by step. Its address stores the current step and the reader's actions."""

from __future__ import annotations

from collections.abc import Callable, Collection
from functools import partial
from html import escape
from urllib.parse import urlencode

from raftlab.core.model import CANDIDATE, UP
from raftlab.core.rulebook import RULES_BY_SUBJECT, VARIANTS_BY_ID
from raftlab.language import sentences, tr
from raftlab.scene.colours import term_colour
from raftlab.scene.reach import longer_logs
from raftlab.scene.scene import LETTERS, Scene
from raftlab.scene.story import Beat
from raftlab.scene.story.after_action import waits_for_new_entry
from raftlab.scene.story.ending import damage_in
from raftlab.session.experiment import Experiment, Replay, act_within_limits
from raftlab.session.questions import Choice, Field, Option
from raftlab.view.modified import modified_label
from raftlab.web.acting import Acting, dialog
from raftlab.web.elements import Child, Element, button, header, marked, menu, step_list, tag
from raftlab.web.legend import legend
from raftlab.web.next_steps import has_next_scenario, links_after
from raftlab.web.page import Address, Browser, Page
from raftlab.web.sharing import leaving_keys, link_warning, replay_notice
from raftlab.web.stage import Stage, caption, time_to_read_ms, with_new_roles


class ScenarioPage(Page):
    """Plays a scenario. With the option `embed`, it shows only the picture and its buttons, for use in an iframe."""

    def __init__(self, browser: Browser, address: Address) -> None:
        self._browser, self._name, self._stage = browser, address.name, Stage(browser)
        self._stage.is_tall = True
        self._is_embedded = "embed" in address.options
        self._acting = Acting(
            lambda: self._player.state(),
            lambda it: act_within_limits(self._player, it),
            self._hold,
            player=lambda: self._player,
        )
        self._is_sharing, self._copied = False, ""
        self._chosen: int | None = None
        self._read: Beat | None = None  # The reader has pressed "Play" at this beat's result, and wants to go on.
        self._begin(address.options)
        self.title = self._run.scenario.title
        self._replay = Replay(self._player, address.options)

    def _begin(self, options: dict[str, str]) -> None:
        self._run = Experiment(self._name, options)
        self._player = self._run.player
        self._player.start()
        self._acting.close()

    def address(self) -> str | None:
        return None if self._replay.waiting else self._link(is_embedded=self._is_embedded)

    def _link(self, page: str = "watch", *, is_embedded: bool = False) -> str:
        options = self._run.options() | ({"embed": "1"} if is_embedded else {})
        return f"#/{page}/{self._name}?{urlencode(options)}".rstrip("?")

    # -- what happens -------------------------------------------------------------------------------------------------

    def is_moving(self) -> bool:
        return bool(self._replay.waiting) or self._player.moving

    def tick(self, elapsed_ms: float) -> None:
        player, beat = self._player, self._player.beat
        if self._replay.waiting:
            self._replay.advance()
            return
        is_reading = player.playing and player.current_beat is not self._read
        if is_reading and player.at_ms + elapsed_ms < time_to_read_ms(player, self._with_words):
            player.at_ms += elapsed_ms
            return
        player.tick(elapsed_ms)
        if player.beat != beat and player.scene().question:
            player.playing = False  # The animation waits until the reader answers.

    def keys(self) -> Collection[str]:
        return ("home", "end")

    def press(self, key: str) -> None:
        self._player.go(0 if key == "home" else len(self._player.show.beats))

    def _hold(self) -> None:
        self._is_sharing = False
        self._player.finish_step()

    def _closing(self, action: Callable[[], object]) -> Callable[[], None]:
        """Return a function that closes all dialogs, because they would be out of date, and then calls `action`."""

        def close_and_act() -> None:
            self._is_sharing = False
            self._acting.close()
            action()

        return close_and_act

    def _go(self, beat: int) -> None:
        self._closing(partial(self._player.go, beat))()

    def _next(self) -> None:
        player, scene = self._player, self._player.scene()
        if scene.question and not scene.is_revealed:
            self._answer(None)
            return
        if player.next_beat and not player.keeps_picture and player.moving:
            player.finish()  # Otherwise this press would only end the animation.
        if not player.next():
            act_within_limits(player, None)

    def _play(self) -> None:
        if self._player.scene().is_revealed:
            self._player.next()
        self._chosen = None
        if self._player.playing:
            self._player.finish()
        else:
            self._read = None if self._player.moving or self._player.at_end else self._player.current_beat
            self._player.play()

    def _answer(self, option: int | None) -> None:
        self._chosen = option
        self._player.reveal()

    def _change(self, name: str, text: str) -> None:
        self._begin(self._run.setup() | {name: text})

    def _ask_seed(self) -> None:
        self._hold()
        hint = tr(
            "The seed is a number that decides all random times. This scenario normally uses seed {seed}.",
            seed=self._run.scenario.seed,
        )
        then = partial(self._change, "seed")
        self._acting.ask(Field(tr("Start again with another seed"), str(self._run.seed + 1), hint, str, then))

    def _ask_rule(self) -> None:
        self._hold()
        own: list[Option] = []
        others: list[Option] = []
        for subject, rules in RULES_BY_SUBJECT.items():
            for it in (variant for rule in rules for variant in rule.variants):
                mistake = tr("The mistake: {sentence}", sentence=it.sentence)
                if it.scenario == self._name:
                    own.append(Option(it.id, it.title, mistake, group=tr("Rules that this scenario shows")))
                else:
                    others.append(Option(it.id, it.title, mistake, group=subject))
        title = tr("Which rule should the nodes break?")
        hint = tr("A mistake does harm only in some runs. Many of these rules come from the later lessons.")
        self._acting.ask(Choice(title, own + others, then=partial(self._change, "off"), hint=hint))

    def _share(self, copied: str = "") -> None:
        self._player.finish()
        self._is_sharing, self._copied = True, copied

    # -- what is seen -------------------------------------------------------------------------------------------------

    def view(self) -> Element:
        if self._replay.waiting:
            return replay_notice()
        if self._is_embedded:
            self._stage.is_wide = self._browser.width > 1.2 * self._browser.height
            keys = leaving_keys(self._player)
            return tag("div.scenario.embedded", tag("main", self._card()), id="embedded", data_leave=keys)
        links = tag("div.row.muted", tag("a", tr("← All scenarios"), href="#/watch"), legend(self._browser))
        title = tag("div.title", links, tag("h1", marked(self.title)))
        body = tag("main", title, self._card(), self._tools())
        return tag("div.scenario", header(menu("watch")), body, id=f"scenario-{self._name}")

    def _with_words(self, scene: Scene) -> Scene:
        player = self._player
        is_own_run = player.has_acted and not player.keeps_picture
        return with_new_roles(scene, player.show.shown_before(player.beat)) if is_own_run else scene

    def _card(self) -> Element:
        player, scene = self._player, self._with_words(self._player.scene())
        leave = button(tr("Back to the scenario"), self._closing(player.leave_actions), id="leave")
        picture = tag("div.room", self._acting.picture(self._stage, lambda: self._player.scene()))
        label = tag("p.modified", self._run.off and modified_label((self._run.off,)))
        # On a phone, the buttons are below the card. So scroll back to the picture after each action.
        run = not self._is_embedded and f"{self._run.setup()} {len(self._player.actions)}"
        top = tag("div.way-back", player.has_acted and not self._is_embedded and leave)
        below = (self._stage.labels, self._options(scene), self._outcome(), self._controls(scene))
        return tag("div.card", top, label, caption(scene), picture, below, data_reveal=run, data_opens_in_place=True)

    def _outcome(self) -> Element:
        """At the end of a run, say what the caption doesn't say, and what the reader can do next."""
        parts = [tag("p", it) for it in (self._verdict(), self._next_step()) if it] if self._player.at_end else []
        return tag("div.outcome", parts, role="status", data_reveal=bool(parts) and not self._is_embedded)

    @property
    def _offers_links(self) -> bool:
        """Whether the page offers a lesson and the next scenario now."""
        is_usual_run = self._run.seed == self._run.scenario.seed and not self._player.has_acted
        return is_usual_run and self._player.at_end and not self._is_embedded

    def _next_step(self) -> Child:
        if not self._player.has_acted:
            return self._offers_links and links_after(self._name)
        cluster = self._player.state()
        leader = cluster.leader()
        if leader and not any(it.role is CANDIDATE and it.status is UP for it in cluster.nodes.values()):
            advice = tr('To give {leader} its next entry, use "Write a value".', leader=leader.name)
            if not longer_logs(cluster):
                text = tr('{leader} can commit its older entries only together with a new entry. Use "Write a value".')
                advice = text.format(leader=leader.name) if waits_for_new_entry(cluster) else ""
            return None if self._is_embedded else advice
        return tr('If the elections don\'t end, restart crashed nodes, repair the network, or use "Undo".')

    def _verdict(self) -> Child:
        """If a rule is broken but all guarantees have held, say so. Otherwise the caption says more."""
        timeline, variant = self._player.lane.timeline, VARIANTS_BY_ID.get(self._run.off)
        if not (variant and damage_in(timeline, len(timeline)) is None):
            return None
        example = f"#/watch/{variant.scenario}?off={variant.id}"
        is_example = self._name == variant.scenario and self._run.seed == self._run.scenario.seed
        link = not is_example and tag("a", tr("Watch the usual example of this mistake."), href=example)
        delays = tr("This mistake can delay commits, or stop them.") if "Liveness" in variant.breaks else ""
        words = sentences(delays, tr("So far, this run has broken no safety guarantee of Raft."))
        return tag("b", words), " ", link

    def _options(self, scene: Scene) -> Element:
        found, verdict = [], ""
        if question := scene.question:
            for place, text in enumerate(question.options):
                mark, look = LETTERS[place], ""
                if scene.is_revealed and place in (question.right, self._chosen):
                    mark, look = ("✓", "right") if place == question.right else ("✗", "wrong")
                answer, words = partial(self._answer, place), (tag("i", mark), " ", tag("span", marked(text)))
                found.append(tag("button.button", words, on_click=answer, data_look=look, data_keys=str(place + 1)))
            if scene.is_revealed:
                correction = tr("The right answer is {letter}.", letter=LETTERS[question.right])
                verdict = tr("That is right.") if self._chosen == question.right else correction
        # On a phone, the options can be behind the buttons. The answer's longer caption moves them down again.
        asks = bool(found) and not self._is_embedded and (verdict or True)
        return tag("div.guesses", tag("p.unseen", verdict, role="status"), found, data_reveal=asks)

    def _controls(self, scene: Scene) -> Element:
        player, closing, count = self._player, self._closing, len(scene.progress_terms)
        marks = (
            tag(
                "button", on_click=partial(self._go, place), style=f"--term:{term_colour(term)}", tabindex=-1,
                aria_label=tr("Step {number} of {count}", number=place + 1, count=len(scene.terms)),
                aria_current=place == scene.beat and "step",
            )
            for place, term in enumerate(scene.progress_terms)
        )  # fmt: skip
        is_asked = scene.question and not scene.is_revealed
        label = tr("Show the answer") if is_asked else tr("Let time pass") if player.at_end else tr("Next →")
        is_main = not (self._offers_links and has_next_scenario(self._name))
        whole = tag("a.muted", tr("Open in raftlab"), href=self._browser.site + self._link(), target="_blank")
        return tag(
            "div.transport",
            button("←", closing(player.back), data_keys="left pageup", aria_label=tr("Back")),
            button(
                label, closing(self._next), main=is_main, id="next", data_keys="right pagedown enter",
                data_focus=not self._is_embedded, data_opens_in_place=True,
            ),
            button(tr("Stop") if player.playing else tr("Play"), closing(self._play), id="play", data_keys="space s"),
            self._is_embedded and self._undo(),
            tag("div.beat-marks", marks, step_list(count, scene.beat, self._go, count)),
            whole if self._is_embedded else tag("code.muted", f"{scene.at_us / 1e6:.3f} s"),
        )  # fmt: skip

    def _undo(self) -> Element:
        return button(tr("Undo"), self._closing(self._player.undo), data_keys="u", disabled=not self._player.can_undo)

    def _tools(self) -> Element:
        run = self._run
        if run.off:
            note = tr("The mistake: {sentence}", sentence=VARIANTS_BY_ID[run.off].sentence)
            rule = button(tr("Follow all rules"), partial(self._change, "off", ""))
        else:
            note, rule = "", button(tr("Break a rule"), self._ask_rule)
            if run.setup():
                note = tr("With seed {seed}, the title might not describe this run.", seed=run.seed)
            elif any(it.scenario == self._name for it in VARIANTS_BY_ID.values()):
                note = tr("Break a rule to see why Raft needs it.")
        again = button(tr("Start again"), lambda: self._begin(run.setup()))
        link = self._link("present/scenario")
        present = tag(
            "a.button",
            tr("Present (F5)") if self._browser.has_keys else tr("Present"),
            href=link,
            data_fullscreen=True,
            data_keys="f5",
        )
        moment = run.options() | {"step": str(self._player.beat + 1)}
        debug = tag("a.button", tr("Open the debugger"), href=f"#/debug/{self._name}?{urlencode(moment)}")
        seed = button(tr("Try other random timeouts"), self._ask_seed)
        share = button(tr("Share or embed"), self._closing(self._share))
        how = tr("Click or tap a node in the picture, or use these buttons.")
        return tag(
            "div.levers",
            _section(tr("Change what happens"), how, self._acting.view(self._undo())),
            _section(tr("Try another run"), note, tag("div.row", rule, seed, again, debug)),
            _section(tr("Show it to others"), "", tag("div.row", share, present)),
            self._is_sharing and self._sharing(),
        )

    def _sharing(self) -> Element:
        def copy(about: str, text: str, label: str, done: str, *, main: bool = False) -> Child:
            field = tag("input", value=text, readonly=True, aria_label=about)
            press = button(label, partial(self._share, done), main=main, data_copy=text, data_focus=main)
            return tag("p", about), tag("div.row", field, press)

        def frame(page: str, size: str) -> str:
            source, title = escape(self._browser.site + self._link(page, is_embedded=True)), escape(self.title)
            return f'<iframe src="{source}" title="{title}" style="width:100%;{size};border:0"></iframe>'

        link, warning = self._browser.site + self._link(), link_warning(self._browser.site)
        code, slide = frame("watch", "height:620px"), frame("present/scenario", "aspect-ratio:16/9")
        return dialog(
            tr("Share this moment"),
            self._hold,
            warning and tag("p", tag("b", warning)),
            copy(
                tr("This link opens this step, with all your actions."),
                link,
                tr("Copy the link"),
                tr("You copied the link."),
                main=True,
            ),
            copy(
                tr("This HTML code shows the cluster on your own web page."),
                code,
                tr("Copy the code"),
                tr("You copied the code."),
            ),
            copy(
                tr("This HTML code shows the cluster with large text, for slides."),
                slide,
                tr("Copy for slides"),
                tr("You copied the code for slides."),
            ),
            tag("p.muted.copied", self._copied, role="status"),
            id="sharing",
        )


def _section(title: str, note: str, buttons: Element) -> Element:
    return tag("section", tag("h2", title), tag("p.muted", note), buttons)
