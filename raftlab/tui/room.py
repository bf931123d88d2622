"""The screen for "Break Raft", where the user switches off rules of Raft. `session.room` decides what it shows."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, ClassVar, Final

from msgspec.structs import replace
from rich.cells import cell_len
from textual.binding import Binding, BindingType
from textual.containers import Container

from raftlab.core.errors import CommandError, RaftlabError
from raftlab.core.widths import padded
from raftlab.files import read_saved_file, state_directory, whole_file
from raftlab.language import sentences, tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.session.room import Button, Panel, Room
from raftlab.session.room.game import ALLOWED
from raftlab.session.room.panel import has_entries, paragraphs
from raftlab.tui.acting import Acting, binding_for
from raftlab.tui.bars import TitleLine
from raftlab.tui.cells import REVERSE
from raftlab.tui.keys import KeyLine, hidden, shown
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Line, Pane, Piece
from raftlab.tui.playing import Clock
from raftlab.tui.prose import ProsePane, flow, prose
from raftlab.tui.scene_view import LEAST, SceneView
from raftlab.tui.terminal import Size

if TYPE_CHECKING:
    from textual import events
    from textual.app import ComposeResult

    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.session.player import Player

_WIDE: Final = 124
_KEYS: Final = {"left": "←", "escape": "esc"}
_ACTIONS: Final = ("crash", "restart", "cut", "heal", "propose")  # A repair comes directly after its fault.
_ACTION_BINDINGS: Final = (
    shown("e", "ask_for('timer')", tr_as("key", "elect"), tr("start an election on a node")),
    *map(binding_for, _ACTIONS),
    shown("m", "ask_for('read')", tr_as("key", "read"), tr("read a value")),
)
_ON = tr_as("switch", "on")
_GREEN_TERM: Final = 3


def _game_file() -> Path:
    return state_directory() / "game.txt"


def room_with_saved_game(name: str = "") -> Room:
    """Open a page of the room. If the player has left a game before its end, this game continues."""
    room = Room(name)
    with suppress(OSError, RaftlabError, UnicodeError):
        room.game.restore(read_saved_file(_game_file()).decode())
    return room


class RoomScreen(Acting):
    """Shows a text and its keys. Beside or below them is a list of options or the cluster."""

    BINDINGS: ClassVar[list[BindingType]] = [
        hidden("up,pageup", "move(-1)", tr("the line above")),
        hidden("down,pagedown", "move(1)", tr("the line below")),
        hidden("home", "end(-1)", tr("go to the beginning")),
        hidden("end", "end(1)", tr("go to the end")),
        hidden("enter", "press('enter')", tr("choose the marked line, or continue")),
        hidden("right,space", "next", tr("show the next picture")),
        hidden("left", "press('left')", tr("show the previous picture")),
        hidden("escape", "press('escape')", tr("go back")),
        *(hidden(key, f"press('{key}')") for key in "1234567ghntuwL"),
        *_ACTION_BINDINGS,
        # If no action is possible, these keys say why. `p` also pauses a search.
        *(hidden(it.key, f"press('{it.key}')") for it in _ACTION_BINDINGS),
        shown("q", "app.go_back", tr_as("key", "quit"), tr("go back, or leave")),
    ]

    def symbols(self) -> list[tuple[str, str]]:
        """Return the symbols that only this screen has, for the help."""
        return [
            ("–", tr("an empty entry")),
            ("+n4 -n4", tr("an entry that adds or removes n4")),
            ("?", tr("a request, such as a vote request")),
            (tr("grey crown"), tr("an old leader")),
            ("━ ━ ━", tr("a link of this node is broken")),
            ("━ ━ →", tr("messages in this direction get lost")),
        ]

    def __init__(self, room: Room) -> None:
        super().__init__()
        self.room = room
        self._words, self._list = ProsePane(id="words", margin=2), Pane(id="offers", margin=2)
        self._picture = SceneView(id="picture")
        self._clock = Clock(self, room.is_moving, self._tick)
        self._cursors: dict[str, int] = {}  # the marked option of each panel
        self._rows: dict[int, int] = {}  # the option at each line of the list, for clicks
        self._saved = ""
        self._refusal = ""  # This text says why the last key did nothing.
        self._keys = KeyLine(id="keys", is_tight=True)

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        yield Container(self._words, self._list, self._picture, id="room", classes="row")
        yield self._keys

    def on_resize(self) -> None:
        self.call_after_refresh(self.update_views)

    def _tick(self, elapsed_ms: float) -> None:
        self.room.tick(elapsed_ms)
        if (player := self.room.panel().player) and player.moving:
            self._show_scene(player)
        else:
            self.update_views()

    def _show_scene(self, player: Player) -> None:
        # Most runs here have no real timers. The title counts the pictures, because a bar would end too early.
        self._picture.show(replace(player.scene(), shows_time=False, terms=()))

    def update_views(self) -> None:
        """Redraw the whole screen."""
        if not is_open(self):
            return
        self._save_game()
        width, height = self.size
        is_wide = width >= _WIDE
        panel = self._panel_to_show(is_wide=is_wide)
        self.query_one("#room").set_class(is_wide, "beside").set_class(bool(panel.player), "playing")
        text_height = self._show_words(panel, is_wide=is_wide)
        room = Size(min(width - 48, 92), height - 3) if is_wide else Size(width - 4, height - 2 - text_height)
        if panel.player:
            self._show_scene(panel.player)
        elif panel.page:
            gap: list[Line] = [()] if is_wide else []
            self._list.show_lines([row for it in prose(panel.page) for row in (*flow(it, room.width), *gap)])
        else:
            self._list.show_lines(self._options(panel, *room) if panel.options else [])
        title = " · ".join(filter(None, (panel.title, panel.progress) if is_wide else (panel.progress, panel.title)))
        self.query_one(TitleLine).show(tr("Break Raft"), title if self.room.name else "")
        self._keys.redraw()
        self._clock.follow()

    def _panel_to_show(self, *, is_wide: bool) -> Panel:
        panel = self.room.panel()
        if panel.asks:  # A refusal must not hide the question, and a small terminal has room for only one question.
            panel = replace(panel, text=panel.note, note="")
        if self._refusal:  # A small terminal has no room for the refusal, the question and the result together.
            panel = replace(panel, note=self._refusal, text="" if panel.look in ("good", "bad") else panel.text)
        if is_wide and not (panel.player or panel.options or panel.page):  # The right side would be empty.
            panel = replace(panel, text="", news="", page=paragraphs(panel.text, panel.news))
        return panel

    def _show_words(self, panel: Panel, *, is_wide: bool) -> int:
        """Show the texts and the buttons. Return how many lines they take from the list in a narrow window."""
        width, most = self.size.width, self.size.height - 2 - (LEAST.height if panel.player else 9)
        words = _words(panel, width)
        if not is_wide and self._words.height_of(words, width) + 1 > most:  # Shorten before you scroll.
            words = _words(panel, width, has_room=False)
        needed = min(self._words.height_of(words, width) + 1, most)
        self._words.styles.height = "1fr" if is_wide else max(7 if panel.player else 0, needed)
        self._words.show_lines(words)
        return needed

    def _save_game(self) -> None:
        if self.room.name == "game" and self._saved != (saved := self.room.game.saved()):
            self._saved = saved
            with suppress(OSError, RaftlabError):  # The player can go on without a file.
                _game_file().parent.mkdir(parents=True, exist_ok=True)
                with whole_file(_game_file(), check=None) as file:
                    file.write(saved.encode())

    def _options(self, panel: Panel, width: int, height: int) -> list[Line]:
        """Return the lines of the list, and scroll to the cursor. With few rows, only this option has its note."""
        lines: list[Line] = []
        cursor, heading, self._rows = self._cursors.get(panel.id, 0), "", {}
        room = (height - 2) // len(panel.options)  # Each option can have this many lines.
        for place, it in enumerate(panel.options):
            if heading != (it.group or panel.heading):
                heading = it.group or panel.heading
                lines += [*([()] if lines else []), (Piece(heading, "gold_text", BOLD),)]
            if room > 2:
                lines.append(())
            style = BOLD | REVERSE if place == cursor else BOLD
            mark = (
                Piece(f" {_ON}  ", term=_GREEN_TERM)
                if it.look == "switch"
                else Piece(f"{it.key or '•':^5}", "ink", style)
            )
            label = Piece(padded(f" {it.label}", width - 6 - cell_len(it.badge)), "ink", style)
            ink = "ink" if place == cursor else "bad_text" if it.look == "bad" else "muted"
            self._rows[len(lines)] = place
            lines.append((mark, label, Piece(f"{it.badge} ", ink, style & REVERSE)))
            if it.note and (room > 1 or place == cursor):
                lines.append(
                    (Piece(" " * min(6, width - cell_len(it.note.replace("`", "")))), *prose(it.note, "muted")[0])
                )
            if place == cursor:  # Scroll only as far as necessary to show this option and a few lines above it.
                self._list.top = max(0, min(max(self._list.top, len(lines) + 1 - height), len(lines) - 4))
        return lines

    # -- keys ---------------------------------------------------------------------------------------------------------

    def changing_keys(self) -> list[Binding]:
        """Return the keys that move through the list of options, if there is one. The last line shows them."""
        keys = [
            shown("down", "move(1)", tr_as("key", "move"), display="↑↓"),
            shown("enter", "enter", tr_as("key", "choose")),
        ]
        return keys if self.room.panel().options else []

    def button_keys(self) -> list[Binding]:
        """Return the letters of the current buttons, for the help window."""
        keys = ((key, it.label) for it in self.room.panel().buttons for key in it.key.split() if key.isalnum())
        return [hidden(key, f"press('{key}')", label) for key, label in keys if len(key) == 1]

    def unused_symbols(self) -> list[str]:
        """Return the symbols that the help window leaves out, because no picture of this page has them."""
        never = ["● ✎ ⚑"]
        return [*never, "║", "?n3  2", "┆n4  2┆", "–", "+n4 -n4", "━ ━ →"] if self.room.name == "game" else never

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        if action == "ask_for":
            return parameters[0] in ALLOWED and self.room.panel().can_act
        if (action, parameters) == ("press", ("escape",)):
            return any("escape" in it.key for it in self.room.panel().buttons)
        return action != "open_menu" or (parameters[0] in _ACTIONS and self.room.panel().can_act)

    def action_move(self, way: int) -> None:
        panel = self.room.panel()
        if panel.options:
            self._cursors[panel.id] = (self._cursors.get(panel.id, 0) + way) % len(panel.options)
            self.update_views()
        else:
            (self._list if panel.page else self._words).scroll_lines(way)

    def action_end(self, way: int) -> None:
        panel = self.room.panel()
        if panel.options:
            self._cursors[panel.id] = 0 if way < 0 else len(panel.options) - 1
            self.update_views()
        elif panel.player is not None and not (panel.news or panel.hint):
            self._refusal = ""
            panel.player.go(0 if way < 0 else len(panel.player.show.beats) - 1)
            self.update_views()
        else:
            self.action_move(way * 999)

    def action_next(self) -> None:
        if self.room.panel().goes_on:
            self.action_press("enter")

    def action_press(self, key: str) -> None:
        panel = self.room.panel()
        offers = [it for it in (*panel.options, *panel.buttons) if key in it.key.split()]
        if key == "enter" and panel.options:
            offers = [panel.options[self._cursors.get(panel.id, 0)]]
        if key == "left" and panel.player and not panel.player.beat:
            self.refused(tr("This is the first picture."))
        elif offers:
            self._take(panel, offers[0])
        elif words := _why_nothing_happens(panel, key):
            self.refused(words)

    def on_click(self, event: events.Click) -> None:
        panel, place = self.room.panel(), self._rows.get(event.y + self._list.top)
        if event.widget is self._list and panel.options and place is not None:
            self._take(panel, panel.options[place])

    def _take(self, panel: Panel, button: Button) -> None:
        if button in panel.options:
            # In the list of experiments, the cursor moves on to the next experiment.
            place = panel.options.index(button) + (1 if panel.id == "experiments" else 0)
            self._cursors[panel.id] = place % len(panel.options)
        if panel.id == "entrance":  # For a new rule or a new game, the lists begin at their first option again.
            self._cursors.update(predict=0)
        elif panel.id == "won":
            self._cursors.update(experiments=0, guessing=0)
        self._refusal = ""
        self.room.take(button)
        self._words.top = self._list.top = 0
        self.update_views()
        self.call_after_refresh(self.update_views)  # Draw again, because scrolling needs the list's new height.

    # -- acting -------------------------------------------------------------------------------------------------------

    def hold(self) -> None:
        self._refusal = ""
        self.room.game.hold()
        self.update_views()

    def refused(self, words: str) -> None:
        self._refusal = f"**{words}**"  # A notification would cover the buttons.
        self.update_views()

    def cluster(self) -> Cluster:
        return self.room.game.cluster()

    def offers(self, word: str) -> bool:
        return word in ALLOWED

    def give(self, command: AnyCommand) -> None:
        try:
            self.room.game.give(command)
        except CommandError as error:
            self.refused(str(error))
        self.update_views()


def _why_nothing_happens(panel: Panel, key: str) -> str:
    """Say what to do instead of pressing a key that has no button now. Outside an experiment, return ""."""
    if panel.id != "running" or key not in ("enter", "u", *(it.key for it in _ACTION_BINDINGS)):
        return ""
    if key == "u":
        return tr("You have no action of your own to undo.")
    if panel.asks:
        return tr("Answer first: press `1` or `2`.")
    if key == "enter":
        return tr("This is the last picture. Choose an action from the bottom line.")
    if panel.look != "bad":
        return tr("Press `enter` to see the next pictures first.")
    if any(it.key == "u" for it in panel.buttons):
        return tr("This run has ended. To act again, undo your action: press `u`.")
    return tr("This run has already gone wrong. Try another experiment.")


def _in_rows(buttons: list[Line], width: int) -> list[Line]:
    """Put the buttons side by side. If a whole button doesn't fit in a row, start a new row."""
    rows: list[Line] = [()]
    for button in buttons:
        if cell_len("".join(it.text for it in (*rows[-1], *button)).rstrip()) > width:
            rows.append(())
        rows[-1] = (*rows[-1], *button)
    return rows


def _words(panel: Panel, width: int, *, has_room: bool = True) -> list[Line]:
    """Return the lines with the texts and the buttons. A narrow window gets no empty lines.

    Without `has_room`, leave out the legend, and say only "on" or "off" before the rule.
    """
    is_wide = width >= _WIDE
    lines: list[Line] = [(Piece(panel.title, "ink", BOLD),), ()] if is_wide else []
    if panel.switch:
        sentence, is_on = panel.switch
        label = tr("rule on") if is_on else tr("rule off")
        if has_room:
            label = tr("This rule is on") if is_on else tr("This rule is off")
            sentence = tr("It says: {sentence}", sentence=sentence)
        state = Piece(f" {label} ", "ink" if is_on else "bad_text", BOLD | REVERSE)
        lines += [(Piece(""), state, Piece(f" {sentence}")), ()]
    for text in filter(None, (panel.text, panel.note, panel.news, panel.hint, panel.harm if is_wide else "")):
        lines += [*prose(text), ()]
    others: list[Line] = []
    for it in panel.buttons:
        key = _KEYS.get(it.key, it.key.split()[0]).ljust(6 if is_wide else 0)
        if "enter" in it.key or it.look == "answer":
            label = f" {key} {it.label.replace('`', '')}"
            lines += [(Piece(label, "ink", BOLD | REVERSE),), ()]
        else:
            others.append((Piece(f" {key} ", "ink", BOLD), Piece(f"{it.label}  ", "muted")))
    about_terms = tr("Each entry shows its term first, and then its command.")
    has_legend = has_room and panel.id != "words" and has_entries(panel.player)
    legend = prose(sentences(about_terms if has_legend else "", panel.problem if has_room else ""), "muted")
    if is_wide:
        keys = prose(tr("The bottom line shows the keys that change the cluster."), "muted") if panel.can_act else []
        return lines + others + [line for it in (*legend, *keys) for line in ((), it)]
    return [line for line in (*lines, *_in_rows(others, width - 4), *prose(panel.harm), *legend) if line]
