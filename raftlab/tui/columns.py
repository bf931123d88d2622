"""Windows in which nodes move between columns: the two sides of a cut, and who votes or learns (section 6)."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar, Final

from textual.binding import BindingType

from raftlab.core.commands import AnyCommand, ChangeMembers, Partition, SetLink
from raftlab.scene.cells import BOLD
from raftlab.tui.choosing import node_label, present
from raftlab.tui.fitting import wrap
from raftlab.tui.keys import hidden, shown
from raftlab.tui.modal import Modal, Result
from raftlab.tui.pane import Line, Said
from raftlab.view.command_words import describe_command

if TYPE_CHECKING:
    from collections.abc import Callable

    from textual import events

    from raftlab.core.model import Cluster

_WAYS: Final = (None, "joint", "single")
_WIDTH: Final = 20


class Columns(Modal[Result]):
    """Shows each node in its column. A digit or space moves a node to the next one.

    `places` says in which column each node is.
    """

    BINDINGS: ClassVar[list[BindingType]] = [
        hidden("up", "move(-1)", "up"),
        hidden("down", "move(1)", "down"),
        shown("space", "move_over", "move over"),
    ]

    def __init__(self, title: str, cluster: Cluster, columns: tuple[str, ...], places: dict[str, int]) -> None:
        super().__init__(title)
        self.places = places
        self._cluster, self._columns = cluster, columns
        self._current = 0

    def rows(self) -> list[Line]:
        """Return the names of the columns, and the nodes."""
        found: list[Line] = [(Said("     " + "".join(f"{it:<{_WIDTH}}" for it in self._columns), "muted"),)]
        for number, (name, place) in enumerate(self.places.items()):
            here = number == self._current
            label = node_label(self._cluster, name) if name in self._cluster.nodes else f"+ {name} new"
            found.append(
                (
                    Said("▸ " if here else "  ", "gold_text"),
                    Said(f"{number + 1}  ", "gold_text", BOLD),
                    Said(f"{' ' * (_WIDTH * place)}{label}", "ink", BOLD if here else 0),
                )
            )
        return found

    def on_key(self, event: events.Key) -> None:
        if event.character is not None and event.character in "123456789":
            event.stop()
            number = int(event.character) - 1
            if number < len(self.places):
                self._current = number
                self.action_move_over()

    def action_move(self, way: int) -> None:
        self._current = (self._current + way) % len(self.places)
        self.refresh_lines()

    def action_move_over(self) -> None:
        name = list(self.places)[self._current]
        self.places[name] = (self.places[name] + 1) % len(self._columns)
        self.refresh_lines()


class CutScreen(Columns[tuple[AnyCommand, ...]]):
    """Splits the nodes in two sides. `o` cuts only the way from the left side to the right."""

    BINDINGS: ClassVar[list[BindingType]] = [shown("o", "one_way", "one way"), shown("enter", "cut", "cut")]

    def __init__(self, cluster: Cluster) -> None:
        super().__init__("cut the network", cluster, ("one side", "other side"), dict.fromkeys(present(cluster), 1))
        self._one_way = False

    def lines(self) -> list[Line]:
        what = (
            "only messages from the left side to the right" if self._one_way else "all messages between the two sides"
        )
        return [
            *self.rows(),
            (),
            (
                Said(
                    f"cuts {what}" if len(set(self.places.values())) > 1 else "Move the nodes that you want to cut off."
                ),
            ),
            (Said("a digit or space: move a node · enter: cut · esc: close", "muted"),),
            (Said("o: cut one direction, or both", "muted"),),
        ]

    def action_one_way(self) -> None:
        self._one_way = not self._one_way
        self.refresh_lines()

    def action_cut(self) -> None:
        this, that = (tuple(name for name, place in self.places.items() if place == side) for side in (0, 1))
        if not this or not that:
            self.app.bell()
        elif self._one_way:
            self.dismiss(tuple(SetLink(one, other, cut=True) for one in this for other in that))
        else:
            self.dismiss((Partition((this, that)),))


class MembersScreen(Columns[ChangeMembers]):
    """Asks for another configuration. `refusal` says why a wish can't be carried out ("": it can)."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("a", "add", "add a node"),
        shown("w", "way", "choose how the voters change"),
        shown("s", "stay", "stay joint"),
        shown("enter", "ask", "send the change"),
    ]

    def __init__(self, cluster: Cluster, now: ChangeMembers, refusal: Callable[[ChangeMembers], str]) -> None:
        places = {name: 0 if name in now.voters else 1 if name in now.learners else 2 for name in present(cluster)}
        super().__init__("change the membership", cluster, ("voter", "learner", "not in the cluster"), places)
        self._now, self._refusal = now, refusal
        self._way: str | None = None
        self._stays = False

    @property
    def wish(self) -> ChangeMembers:
        """What the leader would be asked for."""
        voters, learners = (tuple(name for name, place in self.places.items() if place == it) for it in (0, 1))
        return ChangeMembers(voters, learners, self._way, "explicit" if self._stays else "auto")

    @property
    def _is_new(self) -> bool:
        wish = self.wish
        return (set(wish.voters), set(wish.learners)) != (set(self._now.voters), set(self._now.learners))

    def lines(self) -> list[Line]:
        return [*self.rows(), (), *self._words(), *_HINTS]

    def _words(self) -> list[Line]:
        if not self._is_new:
            return [(Said("You have not changed anything yet.", "muted"),), (), ()]
        reason = self._refusal(self.wish)
        said = reason or describe_command(self.wish)
        rows = wrap(said, 3 * _WIDTH)
        # As many rows as the longest sentence has: the box doesn't jump.
        return [(Said(row, "bad_text" if reason else "ink"),) for row in rows] + [()] * max(0, 3 - len(rows))

    def action_move_over(self) -> None:
        name = list(self.places)[self._current]
        if name not in self._cluster.nodes and self.places[name] == 1:
            del self.places[name]  # A node that does not exist yet can't be outside of the cluster.
            self._current = min(self._current, len(self.places) - 1)
            self.refresh_lines()
        elif name in self._now.learners:
            self.places[name] = (self.places[name] - 1) % len(self._columns)  # Most learners become voters.
            self.refresh_lines()
        else:
            super().action_move_over()

    def action_add(self) -> None:
        name = next_name([*self._cluster.nodes, *self.places])
        wish = self.wish
        if self._refusal(ChangeMembers((*wish.voters, name), wish.learners)):
            self.app.bell()  # There is no room for another.
            return
        self.places[name] = 0
        self._current = len(self.places) - 1
        self.refresh_lines()

    def action_way(self) -> None:
        self._way = _WAYS[(_WAYS.index(self._way) + 1) % len(_WAYS)]
        self._stays = self._stays and self._way == "joint"
        self.refresh_lines()

    def action_stay(self) -> None:
        self._stays = not self._stays
        self._way = "joint" if self._stays else self._way
        self.refresh_lines()

    def action_ask(self) -> None:
        if self._is_new and not self._refusal(self.wish):
            self.dismiss(self.wish)
        else:
            self.app.bell()


def next_name(taken: list[str]) -> str:
    """Return a name that no node has had: "n6". Names are never given twice."""
    numbers = [int(name[1:]) for name in taken if name[:1] == "n" and name[1:].isdecimal()]
    number = max(numbers, default=0) + 1
    return f"n{number}"


_HINTS: Final[tuple[Line, ...]] = (
    (Said("a digit or space: move a node · a: add a new node", "muted"),),
    (Said("w: choose how the voters change · s: stay in joint consensus", "muted"),),
    (Said("enter: send the change · esc: close", "muted"),),
)
