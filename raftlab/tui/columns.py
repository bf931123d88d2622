"""Dialogs in which the user moves nodes between columns, for a partition or a membership change."""

from __future__ import annotations

from typing import ClassVar, Final

from textual import events
from textual.binding import BindingType

from raftlab.core.commands import AnyCommand, ChangeMembers
from raftlab.core.widths import padded
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.session.drafts import Cut, Membership
from raftlab.session.menus import node_label
from raftlab.tui.fitting import wrap
from raftlab.tui.keys import hidden, shown
from raftlab.tui.modal import Modal
from raftlab.tui.pane import Line, Piece
from raftlab.view.looks import Look, look_of

_WIDTH: Final = 20


class Columns[Result, Draft: (Cut, Membership)](Modal[Result]):
    """Shows each node in a column. A digit or the space bar moves a node to the next column."""

    BINDINGS: ClassVar[list[BindingType]] = [
        hidden("up", "move(-1)", tr_as("key", "up")),
        hidden("down", "move(1)", tr_as("key", "down")),
        shown("space", "move_over", tr("move the node")),
    ]

    def __init__(self, title: str, draft: Draft) -> None:
        super().__init__(title)
        self.draft: Draft = draft
        self.places = draft.places
        self._current = 0

    def label(self, name: str) -> str:
        return node_label(self.draft.cluster, name)

    def rows(self) -> list[Line]:
        """Return a line with the column headings, and then a line for each node."""
        found: list[Line] = [(Piece("     "), Piece("".join(padded(it, _WIDTH) for it in self.draft.COLUMNS), "muted"))]
        for number, (name, place) in enumerate(self.places.items()):
            here = number == self._current
            label = self.label(name) if name in self.draft.cluster.nodes else tr("+ {name} new", name=name)
            found.append(
                (
                    Piece("▸ " if here else "  ", "gold_text"),
                    Piece(f"{number + 1}  ", "gold_text", BOLD),
                    Piece(f"{' ' * (_WIDTH * place)}{label}", "ink", BOLD if here else 0),
                )
            )
        return found

    def on_key(self, event: events.Key) -> None:
        numbers = {name: at for at, name in enumerate(self.places)}  # A node can have one letter as its name.
        numbers |= {digit: at for at, digit in enumerate("123456789")}
        if event.character in numbers:
            event.stop()
            if numbers[event.character] < len(self.places):
                self._current = numbers[event.character]
                self.action_move_over()

    def action_move(self, way: int) -> None:
        self._current = (self._current + way) % len(self.places)
        self.refresh_lines()

    def action_move_over(self) -> None:
        self.draft.move(list(self.places)[self._current])
        self._current = min(self._current, len(self.places) - 1)
        self.refresh_lines()


class CutScreen(Columns[tuple[AnyCommand, ...], Cut]):
    """Asks for the two sides of a partition. With the key `o`, only messages from left to right are blocked."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("o", "one_way", tr("one direction")),
        shown("enter", "cut", tr_as("key", "cut")),
    ]

    def __init__(self, draft: Cut, *, offers_one_way: bool) -> None:
        super().__init__(tr("cut the network"), draft)
        self._offers_one_way, self._one_way = offers_one_way, False
        self._refused: dict[str, int] | None = None  # The user has pressed enter with these places.

    def lines(self) -> list[Line]:
        if is_refused := self.places == self._refused:
            what = tr("Each side needs a node. Press a digit to move a node.")
        elif len(set(self.places.values())) < 2:
            what = tr("Move the nodes that you want to cut off.")
        elif self._one_way:
            what = tr("cuts only messages from the left side to the right")
        else:
            what = tr("cuts all messages between the two sides")
        return [
            *self.rows(),
            (),
            (Piece(what, "bad_text" if is_refused else "ink"),),
            (Piece(tr("a digit or space: move a node · enter: cut · esc: close"), "muted"),),
            *([(Piece(tr("o: cut one direction, or both"), "muted"),)] if self._offers_one_way else []),
        ]

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return self._offers_one_way or action != "one_way"

    def action_one_way(self) -> None:
        self._one_way = not self._one_way
        self.refresh_lines()

    def action_cut(self) -> None:
        if commands := self.draft.commands(one_way=self._one_way):
            self.dismiss(commands)
        else:
            self._refused = dict(self.places)
            self.refresh_lines()
            self.app.bell()


class MembersScreen(Columns[ChangeMembers, Membership]):
    """Asks for a membership change."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("a", "add", tr("add a node")),
        shown("w", "way", tr("choose a method for the change")),
        shown("s", "stay", tr("stay in joint consensus")),
        shown("enter", "ask", tr("send the change")),
    ]

    def __init__(self, draft: Membership, *, with_joint: bool) -> None:
        super().__init__(tr("change the membership"), draft)
        self._with_joint = with_joint
        self._first_places = dict(draft.places)

    def label(self, name: str) -> str:
        """Return a node's label without a role that could contradict its column.

        A node calls itself a follower or a learner by its own list, but the columns show the leader's list.
        """
        if self.places[name] != self._first_places.get(name):
            return f"→ {name}"
        cluster = self.draft.cluster
        is_plain = look_of(cluster, cluster.nodes[name]) in (Look.FOLLOWER, Look.LEARNER)
        return f"  {name}" if is_plain else super().label(name)

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return self._with_joint or action not in ("way", "stay")

    def lines(self) -> list[Line]:
        draft = self.draft
        colour = "muted"
        if draft.is_new:
            colour = "ink" if draft.commands() else "bad_text"
        rows: list[Line] = [(Piece(row, colour),) for row in wrap(draft.words(), 3 * _WIDTH)]
        # The text always gets 3 rows, so the box keeps its height.
        return [
            *self.rows(),
            (),
            *rows,
            *[()] * (3 - len(rows)),
            *(_HINTS if self._with_joint else (_HINTS[0], _HINTS[-1])),
        ]

    def action_add(self) -> None:
        if self.draft.add():
            self._current = len(self.places) - 1
            self.refresh_lines()
        else:
            self.app.bell()

    def action_way(self) -> None:
        self.draft.change_way()
        self.refresh_lines()

    def action_stay(self) -> None:
        self.draft.change_stay()
        self.refresh_lines()

    def action_ask(self) -> None:
        if self.draft.commands():
            self.dismiss(self.draft.wish)
        else:
            self.app.bell()


_HINTS: Final[tuple[Line, ...]] = (
    (Piece(tr("a digit or space: move a node · a: add a new node"), "muted"),),
    (Piece(tr("w: choose how the voters change · s: stay in joint consensus"), "muted"),),
    (Piece(tr("enter: send the change · esc: close"), "muted"),),
)
