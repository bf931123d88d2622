"""The screen of a lesson, with its text, its questions and its pictures."""

from __future__ import annotations

from contextlib import suppress
from itertools import accumulate
from typing import TYPE_CHECKING, ClassVar, Final

from textual.binding import Binding, BindingType
from textual.containers import Container, Vertical
from textual.content import Content

from raftlab.core.errors import LessonError, RaftlabError
from raftlab.core.widths import cells
from raftlab.language import tr, tr_as
from raftlab.scene.cells.places import fewest_lines
from raftlab.scene.sheet import Sheet
from raftlab.session.actions import ACTIONS
from raftlab.session.changes import set_label
from raftlab.session.cluster_keys import CLUSTER_KEYS
from raftlab.session.lesson_controls import LessonControls
from raftlab.session.lesson_play import LessonPlay
from raftlab.session.lesson_show import LessonShow
from raftlab.tui.acting import Acting
from raftlab.tui.app import RaftlabApp
from raftlab.tui.bars import TitleLine
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.keys import KeyLine, bindings_of, hidden, is_enabled, key_words, shown
from raftlab.tui.modal import is_open
from raftlab.tui.playing import Clock
from raftlab.tui.prompt import Prompt
from raftlab.tui.prose import ProsePane, prose
from raftlab.tui.reading_pause import ReadingPause
from raftlab.tui.scene_view import SceneView
from raftlab.tui.sheet_view import SheetView
from raftlab.tui.task import step_parts
from raftlab.tutor.course import lesson_after, lesson_number
from raftlab.tutor.library import last_change, open_lesson
from raftlab.tutor.report import free_path, write_report

if TYPE_CHECKING:
    from textual import events
    from textual.app import ComposeResult

    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline

BESIDE: Final = (124, 28)
"""The smallest width and height at which the text and the picture are side by side."""
TEXT_WIDTH: Final = 42
NAME_WIDTH: Final = 12
"""The title line needs this many cells for the name raftlab and the gaps."""
LEAST_PICTURE: Final = 13
"""An animation needs this many lines. A still picture can be lower."""
_MORE_COMMANDS: Final = tuple(it.word for name, it in ACTIONS.items() if name not in CLUSTER_KEYS)
"""These commands have no key of their own. The key `m` works if the current step allows one of them."""
MOST_COMMANDS: Final = 4
"""If a task allows more commands, the last line of a small terminal has no room for all their keys."""
_EDIT_HINT: Final = tr("type a new value, or press → to change the old one · enter: done · esc: close")
_ENTER: Final = shown("enter", "enter", tr("go on"))
_SPACE: Final = shown("space", "do('space')", tr_as("key", "play"), tr("pause, or let time run"))


class LearnScreen(Acting):
    BINDINGS: ClassVar[list[BindingType]] = [
        _ENTER,
        shown("down", "choice(1)", tr_as("key", "choose"), tr("choose an answer, or scroll the text"), display="↑↓"),
        hidden("up", "choice(-1)"),
        *Acting.BINDINGS,
        _SPACE,
        shown("h", "do('hint')", tr_as("key", "hint"), tr("get a hint")),
        shown("e", "report", tr_as("key", "report"), tr("after an exam: write a report for your teacher")),
        shown("g", "game", tr_as("key", "game"), tr("play a game: find the broken rule")),
        shown("d", "demo", tr("real etcd"), tr("see a demonstration on a real etcd")),
        shown("tab", "tab", tr("other picture"), tr("show the other cluster, or switch between text and picture")),
        shown("t", "do('reset')", tr("retry"), tr("start this step again")),
        shown("s", "do('solve')", tr("show the solution"), tr("show the solution")),
        shown("b", "do('back')", tr_as("key", "back"), tr("go back to the previous step")),
        hidden("n", "do('next')", tr("skip the animation. After a solved step, go to the next step")),
        hidden("pageup", "scroll(-5)", tr("scroll the text up")),
        hidden("pagedown", "scroll(5)", tr("scroll the text down")),
        hidden("1", "digit(1)", tr("choose an answer, or type a number"), display="0-9"),
        *(hidden(f"{number}", f"digit({number})") for number in (0, *range(2, 10))),
        hidden("backspace", "erase", tr("delete the last digit")),
        shown("q", "quit", tr_as("key", "quit"), tr("go back, or leave. raftlab keeps your progress")),
    ]

    def __init__(self, play: LessonPlay) -> None:
        super().__init__()
        self.controls = LessonControls(play, self._enter_step, self._end)
        self._needs_scrolling = True  # The text has changed, so the next redraw scrolls to its newest lines.
        self._with_picture = True  # The picture is on the screen.
        self._wants_picture: bool | None = None  # None means that the learner hasn't chosen with `tab`.
        self._front = ""  # the id of the visible picture, if there is room for only one
        self._notice = ""  # The learner has already seen this notice about saving.
        self._saved = last_change(play.lesson)  # If the lesson's files change, the screen loads them again.
        self._turned = False  # The learner has switched to the second picture with `tab`.
        self._is_tight = False  # The whole text doesn't fit below the picture.
        self._number: int | None = None
        with suppress(LessonError):  # A lesson also works if the list of lessons is broken.
            self._number = lesson_number(play.lesson.name)
        self._keys = KeyLine(id="keys")
        self._pause = ReadingPause(self._keys)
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

    @property
    def _is_crowded(self) -> bool:
        return not self.beside and len(self.play.allowed) > MOST_COMMANDS

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Container(id="lesson"):
            with Vertical(id="clusters"):
                yield SheetView(id="board")
                yield SceneView(id="cluster0")
                yield SceneView(id="cluster1")
                yield SheetView(id="tables")
            yield ProsePane(id="text", margin=2)
        yield self._keys

    # -- showing ------------------------------------------------------------------------------------------

    def on_resize(self) -> None:
        self.call_after_refresh(self.update_views)

    on_screen_resume = on_resize

    def on_screen_suspend(self) -> None:
        self._clock.stop()

    @property
    def beside(self) -> bool:
        """Whether text and picture are side by side."""
        return self.size.width >= BESIDE[0] and self.size.height >= BESIDE[1]

    def update_views(self) -> None:
        """Redraw the text, the pictures, the title and the keys."""
        if not is_open(self):
            return
        self._show_text()
        self._show_clusters()
        if self.play.progress.notice not in ("", self._notice):
            self._notice = self.play.progress.notice
            self.notify(self._notice, severity="error", timeout=20)
        self._show_title()
        self._keys.is_tight = self._is_crowded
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

    def _show_text(self) -> None:
        """Show the text. If its important part doesn't fit below the picture, the text gets the whole screen first.

        All sizes are numbers of lines. The text has four parts: the explanation, the goal, the answers and the reply.
        It needs `needed` lines, and the learner must see `important` of them. The picture leaves `most` lines free.
        """
        pane, controls = self.query_one(ProsePane), self.controls
        self.query_one("#lesson").set_class(self.beside, "beside")
        height, width = self.size.height - 2, TEXT_WIDTH if self.beside else self.size.width
        height -= 0 if self.beside else len(self._tables().rows)
        most = height - LEAST_PICTURE - (len(self._pictures()) > 1)  # Two pictures need a row for a title.
        parts = step_parts(controls)
        if not self.beside and sum(pane.height_of(part, width) for part in parts) > most:
            parts = step_parts(controls, is_tight=True)
        text, goal, answers, reply = (pane.height_of(part, width) for part in parts)
        needed, has_news = text + goal + answers + reply, bool(controls.reply() or controls.remark)
        if not has_news:
            important = needed - reply if controls.hints else needed
        elif self.play.step.goal is not None:  # The reply explains the picture, so keep the picture if possible.
            # Without the learner's own answer, "Not quite" would seem to be about the right answer above it.
            ends = accumulate((reply, answers, goal if answers else 0))
            important = max((it for it in ends if it <= most + self._spare_lines()), default=reply)
        else:
            important = goal + answers + reply
        if most < important <= most + self._spare_lines():  # A low picture is better than none.
            most = important
        if self.show.is_playing and not self._wants_picture:
            self._wants_picture = None
        self._is_tight = not self.beside and not self.show.is_playing and needed > most
        wants_picture = important <= most if self._wants_picture is None else self._wants_picture
        self._with_picture = with_picture = wants_picture or not self._is_tight
        room = height if self.beside or not with_picture else min(needed, most)
        if has_news and room == most < needed:  # Begin with a whole part, not with the end of the instructions.
            room = max((it for it in accumulate((reply, answers, goal)) if it <= most), default=most)
        is_ruled = with_picture and not self.beside and room < most
        self.query_one("#lesson").set_class(is_ruled, "ruled")
        pane.styles.height = room + is_ruled
        self.query_one("#clusters").display = with_picture or bool(self.play.step.tables)
        way = [] if with_picture else [(), *prose(tr("Press `tab` to see the picture."), "muted")]
        pane.show_lines([line for part in (*parts, way) for line in part])
        if self._needs_scrolling:
            # Scroll down to the question or the hint, but not past the beginning of a reply.
            last = needed - reply if has_news else needed if with_picture or controls.hints else 0
            pane.scroll_to_row(min(needed + len(way) - room, last))
            self._needs_scrolling = False

    def _spare_lines(self) -> int:
        """Return how many lines the pictures can give to the text."""
        if self.show.is_playing or self.show.board or self._wants_picture:
            return 0
        return LEAST_PICTURE - max((fewest_lines(it.scene().after) for it in self.show.players), default=LEAST_PICTURE)

    def _tables(self) -> Sheet:
        """Return the tables below the cluster. They stay visible even if a long text hides the picture."""
        return Sheet(rows=self.show.tables(headings=self.size.height >= 32))

    def _pictures(self) -> dict[str, str]:
        """Map the id of each picture's widget to the name of the board or cluster that it shows."""
        step = self.play.step
        return ({"board": step.board} if step.board else {}) | {f"cluster{n}": it for n, it in enumerate(step.show)}

    def _in_front(self) -> str:
        """Return the id of the widget to show if there is room for only one picture."""
        step, show = self.play.step, self.show
        if show.is_playing:
            is_board = show.board_is_playing
        else:  # First show the picture that the learner acts on. `tab` switches to the other one.
            is_board = bool(step.board) and (not step.show or self.controls.on_board != self._turned)
        return "board" if is_board else f"cluster{show.front}"

    def _show_clusters(self) -> None:
        pictures = self._pictures()
        tables, below = self.query_one("#tables"), len(self._tables().rows)
        tables.display, tables.styles.height = below > 0, below
        both = self.beside and self.size.height - below >= 2 * LEAST_PICTURE + 4
        focus = "board" if self.controls.on_board else f"cluster{self.play.session.focus}"
        self._front = self._in_front()
        titles = {name: self.play.words.clusters[it].replace("`", "") for name, it in pictures.items()}
        for name in ("board", "cluster0", "cluster1"):
            view = self.query_one(f"#{name}")
            view.display = self._with_picture and name in pictures and (both or name == self._front)
            if name in pictures:
                title, others = titles[name], [it for key, it in titles.items() if key != name]
                if others and not both and not self.show.is_playing:
                    title = tr("{title} (press tab to see: {other})", title=title, other=others[0])
                view.border_title = Content(f"{'▸ ' if name == focus else ''}{title}")
            view.set_class(len(pictures) > 1, "one-of-two")
        self._show_scenes()

    def _show_scenes(self) -> None:
        """Draw the tables, the board and the visible clusters in their current state."""
        players, board = self.show.players, self.show.board
        self.query_one("#tables", SheetView).show(self._tables())
        if board is not None:
            self.query_one("#board", SheetView).show(board.sheet, board.scene())
        for number, view in enumerate(self.query(SceneView)):
            if view.display:
                view.show(players[min(number, len(players) - 1)].scene())

    def _move(self, elapsed_ms: float) -> None:
        """Advance the animation by `elapsed_ms`."""
        self.show.tick(elapsed_ms)
        if not self.show.is_playing:
            self._pause_at_result()
            self._changed()  # The animation is over, so the tutor's reply can appear.
        elif self._in_front() != self._front:
            self._show_clusters()
        else:
            self._show_scenes()

    def _changed(self) -> None:
        """Redraw everything after a change of the text, and scroll to the newest lines."""
        self._needs_scrolling = True
        self.update_views()

    # -- going through the lesson -------------------------------------------------------------------------------------

    def action_do(self, name: str) -> None:
        """Call the method of `LessonControls` that has this name."""
        self._pause.end()
        getattr(self.controls, name)()
        self._changed()

    def action_enter(self) -> None:
        if self.show.is_playing:
            self.action_do("enter")
            self._pause_at_result()
        elif not self._pause.blocks_enter():
            self.action_do("enter")

    def _pause_at_result(self) -> None:
        if self.play.verdict is not None and not self.show.is_playing:
            self._pause.begin()

    def _enter_step(self) -> None:
        self._wants_picture, self._turned = None, False

    def _end(self) -> None:
        """Open the next lesson. After the last lesson, close this screen."""
        from raftlab.tui.starting import learn_screen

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
        if self._saved is not None:
            self.set_interval(0.5, self.reload)

    def on_unmount(self) -> None:
        self.play.progress.save()
        if self._cannot_save and isinstance(self.app, RaftlabApp):
            lost = tr("raftlab couldn't save your last steps in the lesson {name}.", name=self.play.lesson.name)
            self.app.unsaved += [self.play.progress.notice, lost]

    def reload(self) -> None:
        """Reload the lesson if its files have changed. If they can't be loaded, keep the old lesson and show why."""
        old, saved = self.play, last_change(self.play.lesson)
        if saved == self._saved or not self.is_active:
            return
        self._saved = saved
        try:
            play = LessonPlay(*open_lesson(str(old.lesson.folder)), old.progress, old.step.id)
            self.controls = LessonControls(play, self._enter_step, self._end)
            self._enter_step()
            self.controls.message = "\n\n".join(play.problems) or tr("raftlab has loaded your change.")
        except RaftlabError as error:
            self.controls.message = str(error).replace("\n", "\n\n")
        self._changed()

    def action_demo(self) -> None:
        from raftlab.tui.demo import open_demo

        open_demo(self, self.controls.demos)

    def action_game(self) -> None:
        from raftlab.tui.room import RoomScreen, room_with_saved_game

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
        self._needs_scrolling |= self.controls.asks and self.play.asks_number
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

    # -- the board ----------------------------------------------------------------------------------------

    def changing_keys(self) -> list[Binding]:
        """Return the first keys of the last line: `space` if the task needs another action, and the board's keys.

        If some keys have no room, the keys that the step's text names come first, too.
        """
        names = {"down": "↑↓", "right": "←→"}
        keys = [key for key in self.controls.board_keys().values() if key.label]
        first = [_SPACE] if self.show.learners_turn else []
        if self._is_crowded:
            named = [it for it in bindings_of(self) if f"`{key_words(it)}`" in self.play.text and it in Acting.BINDINGS]
            first += [it for it in (_ENTER, *named) if is_enabled(self, it)]
        return first + [shown(it.key, f"board({it.key!r})", it.label, display=names.get(it.key)) for it in keys]

    def on_key(self, event: events.Key) -> None:
        if event.key in ("space", "comma") and self.controls.typed and self.is_active:
            self.controls.typed = self.play.step.type_key(self.controls.typed, " ")
            self.update_views()
        if event.key.isdecimal() and not event.key.isascii() and self.is_active:
            self.action_digit(int(event.key))  # A Chinese keyboard can send full-width digits.
        name = next((it for it in (event.key, event.character) if it in self.controls.board_keys()), None)
        if name is not None and self.is_active:
            event.stop()
            self.action_board(name)

    def action_board(self, name: str) -> None:
        """Pass the key `name` to the lesson's board. If the board needs more input, ask the learner first."""
        key = self.controls.board_keys().get(name)
        if key is None:
            return
        if not key.question:
            self._make(key.move)
            return
        options = [Option(*option) for option in key.options]
        window = Chooser(key.question, options) if options else Prompt(key.question, value=key.text, hint=_EDIT_HINT)
        window.ask(self, lambda answer: self._make(f"{key.move} {answer}"))

    def _make(self, move: str) -> None:
        self._wants_picture, self._turned = True, False
        self.controls.move(move)
        self._changed()

    # -- acting ------------------------------------------------------------------------------------------

    def hold(self) -> None:
        self.show.hold()
        self._show_clusters()  # The picture has jumped to the beat's result, and no tick will draw it.
        self._clock.follow()

    def cluster(self) -> Cluster:
        return self.play.session.state()

    def timeline(self) -> Timeline:
        return self.play.session.timeline

    def give(self, command: AnyCommand) -> None:
        self.controls.give(command)
        self._changed()

    def suggestions(self) -> tuple[str, ...]:
        return self.play.step.offer

    def refused(self, words: str) -> None:
        self.controls.message, self.show.paused = words, False  # The advice can be to wait, so time must go on.
        self._changed()

    def offers(self, word: str) -> bool:
        return word in self.play.allowed

    def parameters(self) -> tuple[str, ...]:
        return self.play.step.parameters

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool | None:
        """Return whether the key for `action` does something now."""
        play = self.play
        if action == "ask_for":
            return parameters[0] in self.controls.allowed
        if action == "open_menu":
            return not self.controls.allowed.isdisjoint(CLUSTER_KEYS[str(parameters[0])].commands or _MORE_COMMANDS)
        action = str(parameters[0]) if action == "do" else action
        if action == "solve":
            return not self.controls.typed  # People type a unit after their number, as in "300ms".
        if action == "hint":
            return play.hints_left > 0 and self.controls.is_open
        if action == "tab":
            return self._is_tight or (len(self._pictures()) > 1 and not self.show.is_playing)
        if action == "game":
            return play.step.game
        if action == "demo":
            return bool(self.controls.demos)
        if action == "report":
            return bool(play.lesson.exam) and play.done
        if action == "reset":
            return self.controls.can_reset
        if action == "space":
            waits = play.kind == "act" and not self.controls.on_board
            return self.show.is_playing or (play.verdict is None and (play.kind == "watch" or waits))
        return True

    def key_words(self, action: str) -> str | None:
        """Return the current label for the key of `action`.

        Return "" for the default label, or None to hide the key.
        """
        play = self.play
        if action == "open_menu('more')":
            words = play.allowed.intersection(_MORE_COMMANDS)
            if words == {"read"}:
                return tr("read a value")
            labels = [it.label for it in ACTIONS.values() if it.word in words]
            if words == {"members"}:
                return tr_as("key", "voters")
            return labels[0] if len(labels) == 1 and not self._is_crowded else ""
        if action == "ask_for('set')":
            return set_label(play.step.parameters)
        if action == "do('solve')":
            return "" if play.tries > 1 and self.controls.is_open and not self.show.is_playing else None
        if action == "tab":
            return "" if len(self._pictures()) > 1 and self._with_picture and not self.beside else None
        if action.startswith("choice"):
            return "" if self.controls.asks and play.choices and "down" not in self.controls.board_keys() else None
        if action == "do('space')":
            if self.show.moving:
                return tr_as("key", "stop")
            return tr_as("key", "play") if self.show.is_playing or play.kind == "watch" else tr_as("key", "wait")
        if action == "do('reset')" and self.controls.has_failed:
            return None
        if action == "do('reset')" and play.kind != "act":
            return tr("watch again")
        if action == "enter" and self._pause.is_on:
            return None
        if action == "enter" and self.controls.asks and play.step.type_key(self.controls.typed, " ").endswith(" "):
            return tr("next number")
        return self.controls.enter_words if action == "enter" else ""

    def action_tab(self) -> None:
        """Show the next part that is hidden: the first picture, the second picture, or a long text."""
        session = self.play.session
        if self._with_picture and len(self._pictures()) > 1:
            self._turned = not self._turned
            self._wants_picture = True if self._turned else None
            if len(session.lanes) > 1:
                session.focus = 1 - session.focus
        else:
            self._wants_picture = not self._with_picture
        self._changed()

    def action_quit(self) -> None:
        self.play.progress.save()
        self.call_later(self.run_action, "app.go_back")
