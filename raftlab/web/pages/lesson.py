"""The page of one lesson, with its text and questions beside its pictures.

Lesson texts name the keys of the terminal app. So each button shows its key from that app, and reacts to this key.
A touch screen shows no keys, so a text must also name the button or its action.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from functools import partial
from itertools import groupby

from msgspec.structs import replace

from raftlab.boards.board import Key
from raftlab.language import tr
from raftlab.scene.sheet import Sheet
from raftlab.session.lesson.board_show import BoardShow
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.questions import Choice, Field, Option
from raftlab.tutor.course import course
from raftlab.tutor.library import open_lesson
from raftlab.tutor.report import report_page
from raftlab.web.acting import Acting
from raftlab.web.answers import answers_of
from raftlab.web.elements import Child, Element, button, header, marked, step_list, tag
from raftlab.web.legend import legend
from raftlab.web.page import Browser, Page
from raftlab.web.progress import BrowserProgress, storage_warning, unreadable_warning
from raftlab.web.prose import inline, prose, without_keys
from raftlab.web.sheet import table
from raftlab.web.stage import Stage, calm, caption, is_crowded


class LessonPage(Page):
    """Shows a lesson. It opens at the step where the learner left it.

    A finished lesson starts again if the learner left at its last step. With `at_end`, the page opens at that step.
    """

    def __init__(self, browser: Browser, name: str, *, at_end: bool = False) -> None:
        progress = BrowserProgress(browser)
        self._warning = unreadable_warning(progress.unreadable & {name})
        self.play = play = LessonPlay(*open_lesson(name), progress)
        if at_end and play.is_repeated:
            play.go(play.last_open)
        self.title, self._browser, self._name = play.words.title, browser, name
        self._controls = controls = LessonControls(play, self._begin_step, self._end)
        self._show = controls.show
        self._acting = Acting(
            play.session.state,
            controls.give,
            self._show.hold,
            lambda: replace(play.step, allow=(*controls.allowed,), menu=play.menu()),
            self._refuse,
            player=lambda: self._show.players[play.session.focus],
            check=controls.check,
        )
        self._stages = defaultdict[str, Stage](lambda: Stage(browser, fits=True))
        lessons = [it for group in course() for it in group.lessons]
        # Numbers count from 1, so a lesson's number is the next lesson's place in the list.
        self._following = next((lessons[it.number] for it in lessons[:-1] if it.name == name), None)
        self._number = next((it.number for it in lessons if it.name == name), None)
        self._begun = 0  # When this number grows, the focus moves to the text.
        self._begin_step()

    def _begin_step(self) -> None:
        self._answers = answers_of(self._controls)
        self._acting.close()
        self._begun += 1
        self._has_moved = False  # The picture of this step has played an animation.
        self._jumps = 0  # When this number grows, the focus moves to the task.

    def _refuse(self, words: str) -> None:
        self._controls.message = words
        self._show.resume()  # The advice can be to wait, so time must go on.

    def _end(self) -> None:
        self._browser.go(f"#/learn/{self._following.name}" if self._following else "#/learn", ())

    def address(self) -> str:
        """Return an address that keeps the step after a reload. The saved progress keeps all steps but the last."""
        return f"#/learn/{self._name}" + ("?step=last" if self.play.index == self.play.steps - 1 else "")

    def is_moving(self) -> bool:
        return self._show.moving

    def tick(self, elapsed_ms: float) -> None:
        self._show.tick(elapsed_ms)

    def keys(self) -> Collection[str]:
        return self._keys()

    def press(self, key: str) -> None:
        if action := self._keys().get(key):
            action()

    def _keys(self) -> dict[str, Callable[[], None]]:
        controls = self._controls
        arrows = {"up": -1, "down": 1} if controls.asks and self.play.choices else {}
        keys = {"n": controls.next, "enter": self._enter}
        keys |= {it.key: partial(self._use, it) for it in controls.board_keys().values() if not _has_button(it)}
        return keys | {key: partial(controls.mark_next, way) for key, way in arrows.items()}

    def view(self) -> Element:
        """Return the page. The focus moves to each new part, such as the text, the animation or the reply."""
        play, controls = self.play, self._controls
        goal = bool(controls.goal) and tag("h2", inline(self._for_screen(controls.goal)), id="goal")
        words = (play.index == 0 and self._warning, self._prose(play.text), not play.step.answer and goal)
        text = tag("div.text", words, tabindex=-1, data_focus=self._begun)
        reply = tag("div.reply", self._reply(), tabindex=-1)
        if reply.text and play.kind != "read" and not self._show.is_playing:
            reply.attributes["data-focus"] = reply.text
        count = len(play.step.options or play.step.parts)
        more = button(tr("See all {count} answers", count=count), self._jump, main=True, id="more")
        hint = bool(controls.hints) and tag("div.muted.hint", self._prose(controls.hints[-1]))
        task = tag(
            "div.task",
            self._acting.view(self._picture_buttons(), hint=hint),
            bool(play.step.answer) and goal,
            tag("div.answers", self._answers.view(), role="group", aria_labelledby="goal"),
            self._browser.is_phone and controls.asks and not play.asks_number and tag("div.more", more),
            reply,
            play.index == 0 and play.is_repeated and tag("p.muted", tr("You have finished this lesson before.")),
            storage_warning(self._browser),
            tabindex=-1,
            data_focus=self._jumps or None,
            data_reveal=self._jumps or None,
        )
        self._has_moved |= self._show.is_playing
        card = tag(
            "section.card" if self._has_moved or self._show.board else "section.card.still",
            tag("p.label", play.label),
            tag("div.figures" if self._lacks_room else "div.figures.wide", self._figures()),
            len(play.step.show) == 1 and self._tables(0),
            aria_label=tr("Picture"), tabindex=-1, data_focus=self._show.is_playing and len(play.boards),
            data_keeps_top=len(play.step.show) == 1 and not play.step.board,  # The caption is at the top.
        )  # fmt: skip
        main = tag("main", text, card, self._way_to_task(), task, tag("div.row.steering", self._buttons()))
        name = "div.lesson.keyless" if self._browser.is_phone else "div.lesson"
        return tag(name, self._header(), main, id=f"lesson-{play.lesson.name}")

    # -- the text -----------------------------------------------------------------------------------------------------

    def _for_screen(self, text: str) -> str:
        return text if self._browser.has_keys else without_keys(text)

    def _prose(self, text: str) -> Iterator[Element]:
        return prose(self._for_screen(text))

    def _header(self) -> Element:
        play = self.play
        marks = (
            tag(
                "button", on_click=partial(self._controls.go, at), aria_label=tr("Step {number}", number=at + 1),
                aria_current=at == play.index and "step", disabled=at > play.last_open,
            )
            for at in range(play.steps)
        )  # fmt: skip
        step = tag("span.muted", tr("step {index} of {steps}", index=play.index + 1, steps=play.steps))
        title = tag("h1", self.title if self._number is None else f"{self._number}. {self.title}", " ", step)
        present = tag("a", tr("Present"), href=f"#/present/lesson/{play.lesson.name}?scene={play.index + 1}")
        back = tag("a", tr("All lessons"), href="#/learn")
        links = tag("nav.muted", legend(self._browser, play.lesson), not self._browser.is_phone and present, back)
        title.attributes["data-reveal"] = self._begun  # Each step opens at the top of the page.
        steps = step_list(play.steps, play.index, self._controls.go, play.last_open)
        return header(tag("div.steps", title, tag("div", marks, steps)), links)

    def _jump(self) -> None:
        self._jumps += 1

    def _way_to_task(self) -> Child:
        """Return a button that scrolls to the task. Only on a phone is the task below the picture."""
        label = tr("Go to the question") if self.play.step.answer else tr("Go to the buttons")
        if self._show.board and self._show.board.sheet.moves:
            label = tr("Go to the lines")
        is_needed = not (self._has_moved or self.play.passed or self.play.step.plays_by_itself)
        return self._browser.is_phone and tag(
            "div.jump", is_needed and button(label, self._jump, main=True, id="to-task")
        )

    def _reply(self) -> Iterator[Child]:
        controls = self._controls
        for number, hint in enumerate(controls.hints, 1):
            yield tag("div.muted", self._prose(hint), data_reveal=number == len(controls.hints))
        if reply := controls.reply():
            is_right, title, words, where = reply
            yield tag(
                "div.verdict" if is_right else "div.verdict.wrong",
                tag("h3", title) if title else None,
                self._prose(words),
                prose(where),
                data_reveal=words,
            )
        if controls.is_over:
            yield tag("h3", tr("The exam is done.") if self.play.lesson.exam else tr("This lesson is done."))
            if following := self._following:
                yield tag(
                    "p", tr("Next comes lesson {number}: {title}", number=following.number, title=following.title)
                )
        name = f"**{tr('Let time pass')}**"
        if remark := controls.remark if self._browser.has_keys else controls.remark.replace("`space`", name):
            # During an animation, the reply to an action can be behind the buttons of a small screen.
            news = self._show.is_playing and controls.message
            yield tag("div.news" if news else "div", self._prose(remark), role="status", data_reveal=news or None)

    def _buttons(self) -> Iterator[Element]:
        play, controls, is_playing = self.play, self._controls, self._show.is_playing
        if pick := controls.board_keys().get("enter"):
            yield self._board_button(pick)
        elif controls.has_failed:
            yield button(
                tr("Try again"), controls.reset, main=True, data_keys="t enter", id="again", data_leaves_reply=True
            )
        elif words := controls.enter_words:
            if is_playing:
                words = tr("Next picture")
            elif controls.is_over and self._following:
                words = tr("Next lesson")
            # When the unfinished answer changes, the focus moves to this button.
            draft = controls.typed or controls.choice + 1 or None
            yield button(
                words, self._enter, main=True,
                id="go-on" if is_playing else "enter",  # So a late click on "Next picture" can't act as "Next step".
                data_keys="enter", data_focus=controls.asks and not play.verdict and draft,
                data_leaves_reply=play.passed and controls.reply() is not None,
            )  # fmt: skip
        offers, is_task = controls.offers, play.step.is_task
        # The site shows fewer actions than the terminal, especially during an animation.
        shows_reset = offers["reset"] and not controls.has_failed and (is_task or not is_playing)
        others = (
            ("space", tr("Pause") if self._show.moving else tr("Play"), controls.space, is_playing),
            ("h", tr("Hint"), controls.hint, offers["hint"] and not is_playing),
            ("s", tr("Solution"), controls.solve, offers["solve"]),
            ("n", tr("next step") if play.passed else tr("Skip this step"), controls.next, offers["next"]),
            ("t", tr("Try again") if is_task else tr("Watch again"), controls.reset, shows_reset),
            ("e", tr("Save a report for your teacher"), self._ask_name, offers["report"] and controls.is_over),
            ("b", tr("Back"), controls.back, offers["back"]),
        )
        for key, label, action, is_shown in others:
            if is_shown:
                yield button(label, partial(self._do, action), data_keys=key, id=f"key-{key}")
        if play.index == 0 < play.skip_target and play.is_repeated and not is_playing:
            yield button(tr("Skip the finished steps"), controls.skip_all, id="last")
        if offers["game"]:
            yield tag("a.button", tr("Play the game"), href="#/break/game", data_keys="g")

    def _do(self, action: Callable[[], None]) -> None:
        """Close the open dialog, and run `action`. The dialog would be out of date if the cluster changes."""
        self._acting.close()
        action()

    def _enter(self) -> None:
        self._do(self._answers.check if self._controls.asks else self._controls.enter)

    def _ask_name(self) -> None:
        self._acting.ask(Field(tr("Your name for the report"), "", "", str, self._save_report))

    def _save_report(self, name: str) -> None:
        exams = [(self.play.lesson, self.play.words)]
        self._browser.downloads["raftlab-report.html"] = report_page(BrowserProgress(self._browser), name, exams)
        self._controls.message = tr("Your browser saves the report as `raftlab-report.html`.")
        self._acting.close()

    # -- the pictures -------------------------------------------------------------------------------------------------

    @property
    def _lacks_room(self) -> bool:
        """Whether the pictures of nodes must be narrow: there are two of them, or the screen is a phone's."""
        on_board = 1 if self._show.board and self._show.board.sheet.act else 0
        return len(self._show.players) + on_board >= (1 if self._browser.is_phone else 2)

    def _figures(self) -> Iterator[Element]:
        step, show = self.play.step, self._show
        are_two = len(step.show) > (0 if step.board else 1)

        def figure(name: str, is_animated: bool, *parts: Child) -> Element:
            title = are_two and tag("figcaption", marked(self.play.words.clusters[name]))
            return tag("figure", title, parts, data_reveal=are_two and is_animated)

        if show.board is not None:
            yield figure(step.board, show.board_is_playing, self._board(show.board))
        # Clusters side by side must have the same layout. So if one cluster needs extra room, all get it.
        scenes = [show.labelled_scene(number) for number in range(len(step.show))]
        needs_room = any(self._stages[it].was_crowded for it in step.show) or any(
            is_crowded(calm(it).after) for it in scenes
        )
        # Two wide pictures fit on a phone's screen. But with long logs, their letters would be too small.
        has_long_logs = any(len(it.after.columns) > 3 and any(row.log for row in it.after.rows) for it in scenes)
        for number, name in enumerate(step.show):
            stage, scene = self._stage(name), partial(show.labelled_scene, number)
            stage.was_crowded = needs_room
            stage.is_wide = self._browser.is_phone and len(scenes) > 1 and not has_long_logs
            self._reserve_room(stage, number)
            view = partial(self._acting.picture, stage) if number == self.play.session.focus else stage.view
            is_animated = show.is_playing and not show.board_is_playing and number == show.front
            is_choosing = self._browser.is_phone and len(scenes) == 1 and isinstance(self._acting.question, Choice)
            rows = step.plays_by_itself and not are_two and f"--rows:{len(scenes[number].after.rows)}"
            room = tag("div.room", view(scene, is_narrow=self._lacks_room), data_reveal=is_choosing, style=rows)
            words = caption(scene())
            if len(step.show) > 1 and words.text == caption(scenes[1 - number]).text:
                # One caption tells about both clusters.
                words.attributes["data-shared"] = "hidden" if number else "across"
            yield figure(name, is_animated, words, room, stage.labels, len(step.show) > 1 and self._tables(number))

    def _tables(self, cluster: int) -> Child:
        repeats = (it.repeats(calm(self._show.labelled_scene(cluster)).after) for it in self.play.step.tables)
        if self._show.has_table_in_picture or (self._browser.is_phone and all(repeats)):
            return False
        tables = groupby(self._show.tables_of(cluster, headings=True), bool)  # An empty row separates two tables.
        return tag("div.tables", (table(Sheet(rows=(*rows,)), self._browser) for _, rows in tables))

    def _stage(self, name: str) -> Stage:
        stage = self._stages[name]
        stage.is_still = not self._has_moved
        return stage

    def _reserve_room(self, stage: Stage, number: int) -> None:
        """Tell the stage of a cluster what will appear in this step, so that its nodes keep their size."""
        step, show, is_phone = self.play.step, self._show, self._browser.is_phone
        # A still picture with short logs is very large. Its nodes would shrink when the animation begins.
        has_short_logs = all(len(row.log) < 3 for row in show.labelled_scene(number).after.rows)
        names_messages = any(it.message or it.see == "down.term" for it in step.beats)
        shows_messages = names_messages and not (has_short_logs or self.play.allowed)
        stage.has_message = bool(step.on_the_way or shows_messages) and not is_phone
        if is_phone and (not self.play.allowed or (self.play.passed and not show.is_playing)):
            stage.is_still = not show.is_playing  # After the animation, the explanation needs the room.
            stage.has_rows_only = not show.players[number].show.has_bar_or_client()
        elif stage.has_message:  # The step is about single messages, so its animation needs no more room.
            stage.is_still = not show.players[number].show.has_bar_or_client()
        else:
            stage.has_rows_only = False
            stage.is_still &= self._lacks_room or step.goal is None or not (has_short_logs or step.allow)

    def _board(self, board: BoardShow) -> Iterator[Child]:
        yield caption(replace(board.sheet, reason=self._for_screen(board.sheet.reason)))
        if scene := board.scene():
            stage = self._stage(self.play.step.board)
            yield tag("div.room", stage.view(lambda: board.scene() or scene, is_narrow=self._lacks_room))
            yield stage.labels
        yield table(board.sheet, self._browser, self._move)

    def _picture_buttons(self) -> Iterator[Element]:
        keys = self._controls.board_keys().values()
        yield from (self._board_button(key) for key in keys if key.key != "enter" and _has_button(key))
        if self._controls.allowed:
            yield button(
                tr("Let time pass"),
                partial(self._do, self._controls.space),
                data_keys=not self._show.is_playing and "space",
                disabled=self._show.is_playing,
                style=self._show.is_playing and "visibility:hidden",  # The other buttons must keep their places.
            )

    def _board_button(self, key: Key) -> Element:
        return button(key.button or key.label, partial(self._use, key), main=key.key == "enter", data_keys=key.key)

    def _use(self, key: Key) -> None:
        def then(answer: str) -> None:
            self._move(f"{key.move} {answer}")

        if key.options:
            self._acting.ask(Choice(key.question, [Option(*it) for it in key.options], then=then))
        elif key.question:
            self._acting.ask(Field(key.question, key.text, "", str, then))
        else:
            self._move(key.move)
            return
        self._show.hold()

    def _move(self, move: str) -> None:
        self._acting.close()
        self._controls.move(move)


def _has_button(key: Key) -> bool:
    return bool(key.button) or key.key not in ("up", "down", "left", "right")
