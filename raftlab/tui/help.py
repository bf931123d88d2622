"""The help window. It lists the keys of the current screen, and explains the symbols in the picture."""

from __future__ import annotations

from itertools import zip_longest
from typing import TYPE_CHECKING, Any, ClassVar, Final

from rich.cells import cell_len
from textual.binding import BindingType

from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.scene.cells.canvas import CROWN
from raftlab.tui.fitting import wrap
from raftlab.tui.keys import bindings_of, hidden, is_enabled, key_words, shown
from raftlab.tui.modal import Modal
from raftlab.tui.pane import Line, Piece

if TYPE_CHECKING:
    from collections.abc import Iterable

    from textual.dom import DOMNode


_KEYS: Final = 10
"""The width of the column with the key names."""
_GAP: Final = 4
"""The space between two columns."""
_TWO_COLUMNS: Final = 124
"""The smallest width that shows the groups in two columns."""


class KeyHelp(Modal[None]):
    """Lists the keys in groups, and then the symbols."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("escape,question_mark,q,enter,space", "close", tr_as("key", "close"), display="esc"),
        hidden("down", "scroll(1)", tr_as("key", "down")),
        hidden("up", "scroll(-1)", tr_as("key", "up")),
        hidden("pagedown", "scroll(10)", tr_as("key", "down")),
        hidden("pageup", "scroll(-10)", tr_as("key", "up")),
        hidden("end", "scroll(1000)", tr_as("key", "down")),
        hidden("home", "scroll(-1000)", tr_as("key", "up")),
    ]

    def __init__(self, owners: Iterable[DOMNode]) -> None:
        super().__init__(tr_as("key", "keys"))
        self._owners = list(owners)

    def lines(self) -> list[Line]:
        symbols = _symbols(self._from_owners("symbols"), self._from_owners("unused_symbols"))
        parts = [*self._keys(), symbols]
        room = self.app.size.width - 10  # The frame and the margins need the rest.
        if self.app.size.width < _TWO_COLUMNS:
            return [line for part in parts for line in (*_wrapped(part, room), ())][:-1]
        return _side_by_side([_wrapped(part, (room - _GAP) // 2) for part in parts])

    def _from_owners(self, method: str) -> list[Any]:
        """Call a method on each screen or widget that has it, and join the results."""
        return [it for owner in self._owners for it in getattr(owner, method, list)()]

    def _keys(self) -> list[list[Line]]:
        """Return a list of lines for each group of keys. Leave out the keys that a screen calls unused."""
        found: dict[str, list[Line]] = {}
        seen = set(self._from_owners("unused_keys"))
        for owner in self._owners:
            for binding in (*getattr(owner, "button_keys", list)(), *bindings_of(owner)):
                words = binding.tooltip or binding.description
                if not words or binding.key in seen or not is_enabled(owner, binding):
                    continue
                seen.add(binding.key)
                title = binding.group.description if binding.group is not None else ""
                title = title or (tr("everywhere") if owner is self.app else tr("on this screen"))
                lines = found.setdefault(title, [(Piece(title, "muted", BOLD),)])
                lines.append((Piece(f"{key_words(binding):>{_KEYS}}", "gold_text", BOLD), Piece(f"   {words}")))
        return list(found.values())

    def action_scroll(self, rows: int) -> None:
        self.pane.scroll_lines(rows)


def _symbols(of_screen: Iterable[tuple[str, str]], unused: list[str]) -> list[Line]:
    """Return lines that explain the symbols, except the `unused` ones. `of_screen` adds or replaces symbols."""
    symbols = [
        ("n1  2", tr("node n1 in term 2. Each term has a colour")),
        (CROWN, tr("the leader")),
        ("■ ■ ┃ □", tr("2 of 3 nodes said yes. ┃ marks a majority")),
        ("×", tr("crashed")),
        ("║", tr("paused")),
        ("?n3  2", tr("a node that asks for PreVotes")),
        ("┆n4  2┆", tr("a node that is not a voter")),
        ("t3 x=5", tr("an entry. t3 (or only 3) means term 3")),
        ("x=6", tr("no number: same term as the entry before")),
        ("━━ ██ ──", tr("the steps of the animation. The thick one is on the screen")),
        (tr("filled"), tr("committed (the node might not know it yet)")),
        (tr("dashed"), tr("not committed, as far as raftlab knows")),
        ("● ✎ ⚑", tr("a breakpoint, a note, the marked event")),
    ]
    lines: list[Line] = [(Piece(tr("signs"), "muted", BOLD),)]
    for symbol, words in dict([*symbols, *of_screen]).items():
        if symbol not in unused:
            lines.append((Piece(" " * (_KEYS - cell_len(symbol)) + symbol, "ink", BOLD), Piece(f"   {words}")))
    return lines


def _wrapped(group: list[Line], width: int) -> list[Line]:
    """Wrap the explanations of a group, so that no line is wider than `width`."""
    title, *lines = group
    found = [title]
    for key, words in lines:
        first, *more = wrap(words.text.strip(), width - cell_len(key.text) - 3)
        found.append((key, Piece(f"   {first}")))
        found += [(Piece(" " * _KEYS), Piece(f"   {row}")) for row in more]
    return found


def _side_by_side(parts: list[list[Line]]) -> list[Line]:
    """Arrange the groups of lines in two columns of about the same height. Keep their order."""
    whole = sum(len(part) + 1 for part in parts)
    left: list[Line] = []
    right: list[Line] = []
    for part in parts:
        column = left if not right and len(left) + len(part) / 2 < whole / 2 else right
        column += [*([()] if column else []), *part]
    width = max(sum(cell_len(piece.text) for piece in line) for line in left) + _GAP
    found: list[Line] = []
    for one, other in zip_longest(left, right, fillvalue=()):
        used = sum(cell_len(piece.text) for piece in one)
        found.append((*one, Piece(" " * (width - used)), *other) if other else one)
    return found
