"""Plan a partition or a membership change (Raft paper, section 6). The user moves nodes between columns."""

from __future__ import annotations

from typing import Final

from raftlab.core.commands import AnyCommand, ChangeMembers, Partition, SetLink
from raftlab.core.model import Cluster
from raftlab.language import listed, tr
from raftlab.session.actions import members_now, next_name, present, refusal
from raftlab.view.clauses import followed_by
from raftlab.view.command_words import describe_command

_WAYS: Final = (None, "joint", "single")
_VOTER, _LEARNER, _OUTSIDE = range(3)  # the columns of a `Membership`


class Cut:
    """The two sides of a planned partition. `places` has the column of each node."""

    COLUMNS: Final = (tr("left side"), tr("right side"))

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.places = cluster, dict.fromkeys(present(cluster), 1)

    def move(self, name: str) -> None:
        """Move a node to the other side."""
        self.places[name] = 1 - self.places[name]

    def commands(self, *, one_way: bool = False) -> tuple[AnyCommand, ...]:
        """Return the commands that make this partition. If one side has no node, the result is empty.

        With `one_way`, only the messages from the first side to the second side get lost.
        """
        this, that = _first_columns(self.places)
        if one_way:
            return tuple(SetLink(one, other, cut=True) for one in this for other in that)
        return (Partition((this, that)),) if this and that else ()


class Membership:
    """The planned voters and learners.

    `places` has the column of each node. `way` is the method of the change, or None for the cluster's usual method.
    If `stays` is true, the cluster will stay in joint consensus.
    """

    COLUMNS: Final = (tr("voter"), tr("learner"), tr("not in the cluster"))

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self._now = now = members_now(cluster)
        self.places = dict.fromkeys(present(cluster), _OUTSIDE)
        self.places |= dict.fromkeys(now.learners, _LEARNER) | dict.fromkeys(now.voters, _VOTER)
        self.way: str | None = None
        self.stays = False

    @property
    def wish(self) -> ChangeMembers:
        """Return the planned change as a command."""
        voters, learners = _first_columns(self.places)
        return ChangeMembers(voters, learners, self.way, "explicit" if self.stays else "auto")

    @property
    def is_new(self) -> bool:
        """Return whether the planned voters and learners differ from the current ones."""
        return (set(self.wish.voters), set(self.wish.learners)) != (set(self._now.voters), set(self._now.learners))

    def words(self) -> str:
        """Return what the change does, or why it isn't possible."""
        if not self.is_new:
            return tr("You have not changed anything yet.")
        removed = [name for name in (*self._now.voters, *self._now.learners) if self.places.get(name) == _OUTSIDE]
        removal = tr("This removes {nodes} from the cluster", nodes=listed(removed)) if removed else ""
        return refusal(self.cluster, self.wish) or followed_by(describe_command(self.wish), removal)

    def commands(self) -> tuple[AnyCommand, ...]:
        """Return the command for this change in a tuple. The tuple is empty if there is no valid change to make."""
        return (self.wish,) if self.is_new and not refusal(self.cluster, self.wish) else ()

    def put(self, name: str, column: int) -> None:
        """Put a node into a column."""
        self.places[name] = column
        if column == _OUTSIDE and name not in self.cluster.nodes:
            del self.places[name]  # This node existed only in the plan, so forget it.

    def move(self, name: str) -> None:
        """Move a node one column to the right. But move a current learner left: it usually becomes a voter."""
        self.put(name, (self.places[name] + (-1 if name in self._now.learners else 1)) % len(self.COLUMNS))

    def add(self) -> bool:
        """Add a new voter. Return False if the change would not be possible with this voter."""
        name = next_name([*self.cluster.nodes, *self.places])
        if refusal(self.cluster, ChangeMembers((*self.wish.voters, name), self.wish.learners)):
            return False
        self.places[name] = _VOTER
        return True

    def change_way(self) -> None:
        """Switch to the next method for the change: the default, joint consensus, or one voter at a time."""
        self.way = _WAYS[(_WAYS.index(self.way) + 1) % len(_WAYS)]
        self.stays = self.stays and self.way == "joint"

    def change_stay(self) -> None:
        """Switch between staying in joint consensus and leaving it automatically."""
        self.stays = not self.stays
        self.way = "joint" if self.stays else self.way


def _first_columns(places: dict[str, int]) -> list[tuple[str, ...]]:
    """Return the nodes of the first column, and the nodes of the second column."""
    return [tuple(name for name, place in places.items() if place == column) for column in (0, 1)]
