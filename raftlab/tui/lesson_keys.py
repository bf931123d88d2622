"""The keys on the screen of a lesson: which keys exist, which work now, and what the last line calls them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from textual.binding import Binding, BindingType

from raftlab.language import tr, tr_as
from raftlab.session.actions import ACTIONS
from raftlab.session.changes import set_label
from raftlab.session.cluster_keys import CLUSTER_KEYS, is_first_start
from raftlab.tui.acting import Acting
from raftlab.tui.keys import bindings_of, hidden, is_enabled, key_words, shown

if TYPE_CHECKING:
    from raftlab.tui.learn import LearnScreen

_MORE_COMMANDS: Final = tuple(it.word for name, it in ACTIONS.items() if name not in CLUSTER_KEYS)
"""These commands have no key of their own. The key `m` works if the current step allows one of them."""
MOST_COMMANDS: Final = 4
"""If a task allows more commands, the last line of a small terminal has no room for all their keys."""
_HIGH: Final = 24
_WIDE: Final = 100
_MOST_IN_NARROW_LINE: Final = 2
"""Below `_WIDE` columns, the keys of more commands would leave no room for the keys in `SAVINGS`."""
SHORT_LABELS: Final = {
    tr("check my answer"): tr_as("key", "check"),
    tr("check (only one try)"): tr("check (one try)"),
    tr("show the solution"): tr_as("key", "solution"),
    tr("jump by seconds"): tr_as("key", "jump"),
}
SAVINGS: Final = ("do('back')", "do('space')", "quit")
"""If the last line is too long, it leaves out the keys of these actions, in this order. `?` still lists them."""
STOPPED: Final = tr("The simulation has stopped. If you want to try something else, press `t`.")
_ENTER: Final = shown("enter", "enter", tr("go on"))
_SPACE: Final = shown("space", "do('space')", tr_as("key", "play"), tr("pause, or let time run"))


LESSON_KEYS: list[BindingType] = [
    _ENTER,
    shown("down", "choice(1)", tr_as("key", "choose"), tr("choose an answer, or scroll the text"), display="↑↓"),
    hidden("up", "choice(-1)"),
    shown("backspace", "erase", tr_as("key", "undo"), tr("delete the last digit")),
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
    hidden("n", "do('next')", tr("skip the animation. If the step or lesson is solved, go on")),
    hidden("N", "do('skip_all')", tr("skip the steps that you have finished")),
    hidden("pageup", "scroll(-5)", tr("scroll the text up")),
    hidden("pagedown", "scroll(5)", tr("scroll the text down")),
    hidden("1", "digit(1)", tr("choose an answer, or type a number"), display="0-9"),
    *(hidden(f"{number}", f"digit({number})") for number in (0, *range(2, 10))),
    shown("q", "quit", tr_as("key", "quit"), tr("go back, or leave. raftlab keeps your progress")),
]


def is_crowded(screen: LearnScreen) -> bool:
    """Return whether the last line has no room for the keys of all commands that the step allows."""
    return not screen.beside and len(screen.play.allowed) > MOST_COMMANDS


def key_rows(screen: LearnScreen) -> int:
    """Return how many lines the keys get. If the window is high enough, a task with many commands gets two lines."""
    is_narrow = screen.size.width < _WIDE and len(screen.play.allowed) > _MOST_IN_NARROW_LINE
    return 2 if (is_crowded(screen) or is_narrow) and screen.size.height >= _HIGH else 1


def first_keys(screen: LearnScreen) -> list[Binding]:
    """Return the first keys of the last line: `space` if the run waits for it, and the board's keys.

    If some keys have no room, the keys that the step's text names come first, too.
    """
    names = {"down": "↑↓", "right": "←→"}
    keys = [key for key in screen.controls.board_keys().values() if key.label]
    if len(keys) > 1 and len({it.label for it in keys}) == 1:  # Keys with one label appear as a range, such as "1-7".
        names, keys = {keys[0].key: f"{keys[0].key}-{keys[-1].key}"}, keys[:1]
    first = [_SPACE] if screen.show.learners_turn or (screen.show.is_playing and screen.show.paused) else []
    if is_crowded(screen):
        named = [it for it in bindings_of(screen) if f"`{key_words(it)}`" in screen.play.text and it in Acting.BINDINGS]
        first += [it for it in (_ENTER, *named) if is_enabled(screen, it)]
    return first + [shown(it.key, f"board({it.key!r})", it.label, display=names.get(it.key)) for it in keys]


def is_possible(screen: LearnScreen, action: str, parameters: tuple[object, ...]) -> bool:
    """Return whether the key for `action` does something now."""
    if action == "ask_for":
        return parameters[0] in screen.controls.allowed
    if action == "open_menu":
        return not screen.controls.allowed.isdisjoint(CLUSTER_KEYS[str(parameters[0])].commands or _MORE_COMMANDS)
    # The keys for "solve", "next" and "back" also work if the lesson doesn't offer them.
    name = str(parameters[0]) if action == "do" else action
    if name == "solve":  # People type a unit after a single number, as in "300ms".
        return not screen.controls.typed or screen.play.step.kind in ("order", "numbers")
    if name == "skip_all":
        return screen.play.index < screen.play.skip_target
    if name == "erase":
        return bool(screen.controls.typed)
    if name == "tab":
        return screen.text.is_too_long or (screen.pictures.can_turn and not screen.show.is_playing)
    return name in ("next", "back") or screen.controls.offers.get(name, True)


def why_refused(screen: LearnScreen, key: str | None) -> str:
    """Return why a key can't change the cluster of a task now, or ""."""
    name = next((name for name, it in CLUSTER_KEYS.items() if it.key == key), None)
    if name is None or not screen.play.step.is_task:
        return ""
    if screen.play.verdict is not None:
        return STOPPED
    if screen.controls.on_board or is_possible(screen, "open_menu" if CLUSTER_KEYS[name].menu else "ask_for", (name,)):
        return ""
    return tr("This task doesn't use `{key}`.", key=key)


def label_of(screen: LearnScreen, action: str) -> str | None:
    """Return the label of a key in the last line, "" for the default label, or None to hide the key."""
    play = screen.play
    if action == "open_menu('more')":
        words = play.allowed.intersection(_MORE_COMMANDS)
        if words == {"read"}:
            return tr("read a value")
        labels = [it.label for it in ACTIONS.values() if it.word in words]
        if words == {"members"}:
            return tr_as("key", "voters")
        if words == {"snapshot"} and is_crowded(screen):
            return tr_as("key", "snapshot")
        return labels[0] if len(labels) == 1 and not is_crowded(screen) else ""
    if action == "open_menu('restart')" and is_first_start(screen.cluster()):
        return tr_as("a program", "start")
    if action == "ask_for('set')":
        return set_label(play.step.parameters)
    if action == "do('solve')":
        return "" if screen.controls.offers["solve"] else None
    if action == "tab":
        return "" if screen.pictures.can_turn and screen.text.with_picture and not screen.beside else None
    if action.startswith("choice"):
        return "" if screen.controls.asks and play.choices and "down" not in screen.controls.board_keys() else None
    if action == "do('space')":
        if is_crowded(screen) and screen.controls.wanted_test:
            return None  # The text asks for `p`, and `t` needs the room.
        if play.step.plays_by_itself and not screen.show.is_playing:
            return None  # `enter` starts the animation.
        return tr_as("key", "stop") if screen.show.moving else tr_as("key", "play")
    if action == "do('reset')" and not play.step.is_task:
        return tr("watch again")
    if action != "enter":
        return ""
    if screen.pause.hides_enter or "enter" in screen.controls.board_keys():
        return None
    if screen.has_unread_text:
        return tr("read on")
    if screen.controls.enter_words == tr("retry"):
        return None  # In the terminal, only `t` starts a task again. The lessons' texts name this key.
    # If the answer needs another number, the step accepts a space after the typed text.
    needs_another = screen.controls.asks and play.step.type_key(screen.controls.typed, " ").endswith(" ")
    return tr("next number") if needs_another else screen.controls.enter_words
