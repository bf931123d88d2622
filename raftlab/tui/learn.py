"""The screen of a lesson, with its text, its questions and its pictures."""

from __future__ import annotations

from contextlib import suppress
from typing import ClassVar, Final
lazy from collections.abc import Callable

from textual.binding import Binding, BindingType
from textual.containers import Container, Vertical
lazy from textual import events
lazy from textual.app import ComposeResult

from raftlab.core.commands import Propose
from raftlab.core.errors import LessonError, RaftlabError
from raftlab.core.widths import cells
from raftlab.language import sentences, tr, typed
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.session.menus import Menus
from raftlab.tui.acting import Acting
from raftlab.tui.app import RaftlabApp
from raftlab.tui.bars import TitleLine
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.keys import KeyLine
from raftlab.tui.lesson_keys import (
    LESSON_KEYS,
    SAVINGS,
    SHORT_LABELS,
    STOPPED,
    first_keys,
    is_crowded,
    is_possible,
    key_rows,
    label_of,
    why_refused,
)
from raftlab.tui.lesson_pictures import LessonPictures
from raftlab.tui.lesson_text import REPEATED, LessonPane, LessonText
from raftlab.tui.modal import is_open
from raftlab.tui.playing import Clock
from raftlab.tui.prompt import Prompt, SettingPrompt
from raftlab.tui.prose import ProsePane
from raftlab.tui.reading_pause import ReadingPause
from raftlab.tui.scene_view import SceneView
from raftlab.tui.sheet_view import SheetView
from raftlab.tui.terminal import Size
from raftlab.tutor.course import lesson_after, lesson_number
from raftlab.tutor.exam import result_sheet
from raftlab.tutor.library import last_change, open_lesson
from raftlab.tutor.report import free_path, write_report
lazy from raftlab.core.commands import AnyCommand
lazy from raftlab.core.model import Cluster
lazy from raftlab.trace import Timeline
lazy from raftlab.tui.demo import open_demo
lazy from raftlab.tui.room import RoomScreen, room_with_saved_game
lazy from raftlab.tui.starting import learn_screen

BESIDE: Final = Size(124, 28)
"""The smallest width and height at which the text and the picture are side by side."""
NAME_WIDTH: Final = 12
"""The title line needs this many cells for the name raftlab and the gaps."""
_RELOAD_EVERY_S: Final = 0.5
_USE_DIGITS: Final = tr("Type your answer in digits.")
_ASK_AGAIN: Final = tr("Do you want to see the solution? Then press `s` again.")


class LearnScreen(Acting):
    """Shows a lesson. `text` and `pictures` draw its two halves, and `controls` does what the learner asks for."""

    BINDINGS: ClassVar[list[BindingType]] = LESSON_KEYS

    def __init__(self, play: LessonPlay) -> None:
        super().__init__()
        self.controls = LessonControls(play, self._enter_step, self._end)
        if play.is_repeated and not self.controls.message:
            score = result_sheet(play.lesson, play.progress.lesson(play.lesson.name)).sentence
            self.controls.message = sentences(score, REPEATED) if play.lesson.exam else REPEATED
        self.text, self.pictures = LessonText(self), LessonPictures(self)
        self._notice = ""  # The learner has already seen this notice about saving.
        self._last_change = last_change(play.lesson)  # If the lesson's files change, the screen loads them again.
        self._is_held = False  # If true, the animation goes on when the dialog closes.
        self._may_solve = False  # If true, the previous key was `s`, and it has asked for a second `s`.
        self._number: int | None = None
        with suppress(LessonError):  # A lesson also works if the list of lessons is broken.
            self._number = lesson_number(play.lesson.name)
        self._keys = KeyLine(id="keys")
        self._keys.short_labels, self._keys.savings = SHORT_LABELS, SAVINGS
        self.pause = ReadingPause(self._keys)
        self._clock = Clock(self, lambda: self.show.moving, self._move)

    @property
    def play(self) -> LessonPlay:
        """The lesson, and the learner's current step."""
        return self.controls.play

    @property
    def show(self) -> LessonShow:
        """The animated pictures of the current step."""
        return self.controls.show

    @property
    def _cannot_save(self) -> bool:
        return bool(self.play.progress.notice) and not self.play.progress.is_saved

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Container(id="lesson", classes="beside" if self.beside else ""):
            with Vertical(id="clusters"):
                yield SheetView(id="board")
                yield SceneView(id="cluster0")
                yield SceneView(id="cluster1")
                yield SheetView(id="tables")
            yield LessonPane(self._keys)
        yield self._keys

    # -- showing ------------------------------------------------------------------------------------------

    def on_resize(self) -> None:
        self.text.needs_scrolling = True
        self.call_after_refresh(self.update_views)

    def on_screen_resume(self) -> None:
        if self._is_held and self.is_active:
            self._is_held = False
            self.show.resume()
        self.call_after_refresh(self.update_views)

    def on_screen_suspend(self) -> None:
        self._clock.stop()

    @property
    def beside(self) -> bool:
        """Whether text and picture are side by side."""
        return self.size.width >= BESIDE.width and self.size.height >= BESIDE.height

    def update_views(self) -> None:
        """Redraw the text, the pictures, the title and the keys."""
        if not is_open(self):
            return
        self._keys.styles.height = key_rows(self)
        self.text.show()
        self.pictures.arrange()
        if self.play.progress.notice not in ("", self._notice):
            self._notice = self.play.progress.notice
            self.notify(self._notice, severity="error", timeout=20)
        self._show_title()
        self._keys.is_tight, self._keys.is_shaded = is_crowded(self), self.beside
        self._keys.redraw()
        self._clock.follow()

    def _show_title(self) -> None:
        """Show the lesson's number, its title and the step. If there is room, each step also gets a small box."""
        play, title = self.play, self.play.words.title
        if self._number is not None:
            title = tr("Lesson {number}: {title}", number=self._number, title=title)
        warning = tr("progress not saved") if self._cannot_save else ""
        step = tr("step {number} of {count}", number=play.index + 1, count=play.steps)
        boxes = "■" * (play.index + 1) + "□" * (play.steps - play.index - 1)
        room = self.size.width - NAME_WIDTH - cells(warning or title) - (cells(play.label) + 3 if play.label else 0)
        forms = (f"{step}  {' '.join(boxes)}", f"{step}  {boxes}")
        right = next((it for it in forms if cells(it) < min(room, self.size.width // 2)), step)
        # A long title would hide the warning.
        self.query_one(TitleLine).show("" if warning else title, "", right, warning, play.label)

    def _move(self, elapsed_ms: float) -> None:
        """Advance the animation by `elapsed_ms`."""
        self.show.tick(elapsed_ms)
        if not self.show.is_playing:
            self._pause_at_result()
            self._changed()  # The animation is over, so the tutor's reply can appear.
        else:
            self.pictures.show_frame()

    def _changed(self) -> None:
        """Redraw everything after a change of the text, and scroll to the newest lines."""
        self.text.needs_scrolling = True
        self.update_views()

    # -- going through the lesson -------------------------------------------------------------------------------------

    def action_do(self, name: str) -> None:
        """Call the method of `LessonControls` that has this name."""
        if name == "next" and self._keep_reading():
            return
        wants_number = self.controls.asks and self.play.asks_number and self.play.step.kind != "order"
        if name == "solve" and wants_number and not self._may_solve:  # Perhaps the learner is typing "six".
            self._may_solve = True
            self.refused(_ASK_AGAIN)
            return
        self.pause.end()
        self._is_held = False
        self._act(getattr(self.controls, name))

    def _act(self, action: Callable[[], None]) -> None:
        """Do an action. If the step's result appears at once, give the learner time to read it."""
        step, was_over = self.play.step, self._is_step_over
        action()
        if self._is_step_over and not was_over and self.play.step is step:
            self._pause_at_result()
        self._changed()

    def action_enter(self) -> None:
        if self.show.is_playing:
            self.action_do("enter")
            self._pause_at_result()
        elif self.controls.has_failed:
            self.refused(STOPPED)
        elif not self._keep_reading():
            self.action_do("enter")

    def _keep_reading(self) -> bool:
        """If the learner can't have read the whole text yet, wait or scroll down. Return whether this uses the key."""
        if self.pause.swallow_key():
            return True
        if is_unread := self.has_unread_text:
            pane = self.query_one(ProsePane)
            pane.scroll_lines(max(1, pane.size.height - 2))  # Labels can cover two rows.
        return is_unread

    @property
    def _is_step_over(self) -> bool:
        return not (self.controls.is_open or self.show.is_playing)

    @property
    def has_unread_text(self) -> bool:
        """Whether the step is over, but the end of its text is still hidden."""
        panes = self.query(LessonPane)  # A closing screen has no pane.
        return self._is_step_over and any(it.has_rows_below for it in panes)

    def _pause_at_result(self) -> None:
        if self.play.verdict is not None and not self.show.is_playing:
            self.pause.begin()

    def _enter_step(self) -> None:
        self.text.wants_picture, self.pictures.is_turned = None, False
        if self.controls.is_over:  # A second `enter` would close the summary.
            self.pause.begin()

    def _end(self) -> None:
        """Open the next lesson. After the last lesson, close this screen."""
        self.play.progress.save()
        try:
            following = lesson_after(self.play.lesson.name)
            if following is None:
                self.action_quit()
            else:
                self.app.switch_screen(learn_screen(following.name))
        except RaftlabError as error:
            self.controls.message = str(error)

    def on_mount(self) -> None:
        if self._last_change is not None:
            self.set_interval(_RELOAD_EVERY_S, self.reload)

    def on_unmount(self) -> None:
        self.play.progress.save()
        if self._cannot_save and isinstance(self.app, RaftlabApp):
            lost = tr("raftlab couldn't save your last steps in the lesson {name}.", name=self.play.lesson.name)
            self.app.unsaved += [self.play.progress.notice, lost]

    def reload(self) -> None:
        """Reload the lesson if its files have changed. If they can't be loaded, keep the old lesson and show why."""
        old, changed = self.play, last_change(self.play.lesson)
        if changed == self._last_change or not self.is_active:
            return
        self._last_change = changed
        try:
            play = LessonPlay(*open_lesson(str(old.lesson.folder)), old.progress, old.step.id)
            self.controls = LessonControls(play, self._enter_step, self._end)
            self._enter_step()
            self.controls.message = "\n\n".join(play.problems) or tr("raftlab has loaded your change.")
        except RaftlabError as error:
            self.controls.message = str(error).replace("\n", "\n\n")
        self._changed()

    def action_demo(self) -> None:
        open_demo(self, self.controls.demos)

    def action_game(self) -> None:
        self.app.push_screen(RoomScreen(room_with_saved_game("game")))

    def action_report(self) -> None:
        Prompt(tr("Your name for the report:"), empty=True).ask(self, self._write_report)

    def _write_report(self, name: str) -> None:
        try:
            path = free_path()
            write_report(path, self.play.progress, name, [(self.play.lesson, self.play.words)])
            self.controls.message = tr(
                "Your report is `{name}`, in the folder where you started raftlab.", name=path.name
            )
        except OSError as error:
            self.controls.message = tr(
                "raftlab can't write in the current folder: {strerror}. Use `raftlab progress report FILE.html`.",
                strerror=error.strerror,
            )
        except RaftlabError as error:
            self.controls.message = str(error)
        self._changed()

    # -- answering ------------------------------------------------------------------------------------------

    def action_digit(self, digit: int) -> None:
        self.controls.digit(digit)
        self.text.needs_scrolling |= self.controls.asks and self.play.asks_number
        self.update_views()

    def action_erase(self) -> None:
        self.controls.typed = self.controls.typed[:-1]
        self.update_views()

    def action_choice(self, way: int) -> None:
        if self.controls.asks and self.play.choices:
            self.controls.mark_next(way)
            self.update_views()
        else:
            self.action_scroll(way)

    def action_scroll(self, rows: int) -> None:
        if self.children:
            self.query_one(ProsePane).scroll_lines(rows)
            self.query_one("#board", SheetView).scroll_rows(rows)

    # -- the board ----------------------------------------------------------------------------------------

    def on_key(self, event: events.Key) -> None:
        self.pause.remove_notice()
        if self._may_solve and event.key != "s":
            self._may_solve = False
            if self.controls.message == _ASK_AGAIN:
                self.refused(_USE_DIGITS)
        if event.key in ("space", "comma") and self.controls.typed and self.is_active:
            self.controls.typed = self.play.step.type_key(self.controls.typed, " ")
            self.update_views()
        if event.key.isdecimal() and not event.key.isascii() and self.is_active:
            self.action_digit(int(event.key))  # A Chinese keyboard can send full-width digits.
        name = next((it for it in (event.key, event.character) if it in self.controls.board_keys()), None)
        if name is not None and self.is_active:
            event.stop()
            self.action_board(name)
        elif self.is_active and (reason := why_refused(self, event.character)):
            self.refused(reason)

    def action_board(self, name: str) -> None:
        """Pass the key `name` to the lesson's board. If the board needs more input, ask the learner first."""
        key = self.controls.board_keys().get(name)
        if key is None:
            return
        if not key.question:
            self._make_move(key.move)
            return
        options = [Option(*option) for option in key.options]
        window = Chooser(key.question, options) if options else SettingPrompt(key.question, key.text)
        window.ask(self, lambda answer: self._make_move(f"{key.move} {answer}"))

    def _make_move(self, move: str) -> None:
        self.text.wants_picture, self.pictures.is_turned = True, False
        self._act(lambda: self.controls.move(move))

    # -- acting ------------------------------------------------------------------------------------------

    def hold(self) -> None:
        self._is_held |= not self.show.paused
        self.show.hold()
        self.pictures.arrange()  # The picture has jumped to the beat's result, and no tick will draw it.
        self._clock.follow()

    def cluster(self) -> Cluster:
        return self.play.session.state()

    def timeline(self) -> Timeline:
        return self.play.session.timeline

    def give(self, command: AnyCommand) -> None:
        self._act(lambda: self.controls.give(command))

    def check_text(self, text: str) -> None:
        self.controls.check(Propose(typed(text)))

    def menus(self) -> Menus:
        self.hold()
        return Menus(self, read_key=self.play.step.only_key)

    def suggestions(self) -> tuple[str, ...]:
        return self.play.menu()

    def refused(self, words: str) -> None:
        self.controls.message, self.show.paused = words, False  # The advice can be to wait, so time must go on.
        self._changed()

    def offers(self, word: str) -> bool:
        return word in self.play.allowed

    def parameters(self) -> tuple[str, ...]:
        return self.play.step.parameters

    # -- keys -------------------------------------------------------------------------------------------------

    def changing_keys(self) -> list[Binding]:
        return first_keys(self)

    def unused_symbols(self) -> list[str]:
        """Return the symbols that the help window leaves out, because this lesson's pictures don't have them."""
        has_pre_vote = any(it.parameters.pre_vote for it in self.play.lesson.clusters.values())
        unused = ["● ✎ ⚑"] if has_pre_vote else ["● ✎ ⚑", "?n3  2"]
        return [*unused, *(("n1  2", "┆n4  2┆", "t3 x=5", "x=6") if self.play.lesson.hides_terms else ())]

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return is_possible(self, action, parameters)

    def unused_keys(self) -> list[str]:
        """Return the keys that the help window leaves out, because this step has nothing to solve."""
        step = self.play.step
        return [] if step.answer or step.is_task or step.goal is not None else ["s", "1"]

    def key_label(self, action: str) -> str | None:
        return label_of(self, action)

    def action_tab(self) -> None:
        """Show the next part that is hidden: the first picture, the second picture, or a long text."""
        session = self.play.session
        if self.text.with_picture and self.pictures.can_turn:
            self.pictures.is_turned = not self.pictures.is_turned
            self.text.wants_picture = True if self.pictures.is_turned else None
            if len(session.lanes) > 1:
                session.focus = 1 - session.focus
        else:
            self.text.wants_picture = not self.text.with_picture
        self._changed()

    def action_quit(self) -> None:
        self.play.progress.save()
        self.call_later(self.run_action, "app.go_back")
