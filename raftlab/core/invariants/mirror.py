"""What the checker knows about one node."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.log import UNKNOWN
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.invariants.branches import Branch, Forest
    from raftlab.core.model import Config, DiskModel


class Mirror:
    """The checker's record of one node, built from the events.

    The node's log is the beginning of `branch`, up to the index `last`.

    `durable` is the last index on disk, or None if the disk has no delays. `syncing` is the last index that the
    running fsync will save. `saved` has the term and the vote on disk. If the disk has lost saved entries, `torn` is
    the log before this loss.

    `votes` has the node's vote in each term. `lost` has the unsaved votes that the node forgot in a crash. For each
    term, `counted_by` names the candidate that counted this node's vote. If this node is a candidate, `granted` has the
    voters whose votes it has counted.

    `voter_groups` has one group of voters, or two groups in a joint configuration. It is None if they are unknown.
    If this node is a leader, `match` has the matchIndex of each follower.
    """

    __slots__ = (
        "applied", "branch", "commit", "counted_by", "disk_model", "durable", "granted", "last", "leads", "lost",
        "match", "name", "saved", "snapshot", "syncing", "term", "torn", "voter_groups", "votes",
    )  # fmt: skip

    def __init__(self, name: str, branch: Branch) -> None:
        self.name = name
        self.term = 0
        self.leads = False
        self.branch = branch
        self.last = 0
        self.commit = self.applied = self.snapshot = 0
        self.disk_model: DiskModel | None = None
        self.durable: int | None = None
        self.syncing = 0
        self.saved: tuple[int, str | None] = (0, None)
        self.torn: tuple[Branch, int] | None = None
        self.votes: dict[int, str] = {}
        self.lost: dict[int, str] = {}
        self.counted_by: dict[int, str] = {}
        self.granted: set[str] = set()
        self.voter_groups: tuple[tuple[str, ...], ...] | None = None
        self.match: dict[str, int] = {}

    def use(self, config: Config) -> None:
        """Set `voter_groups` to the voters of a new configuration."""
        if config is UNKNOWN:
            self.voter_groups = None
        else:
            self.voter_groups = (config.voters, config.outgoing) if config.outgoing else (config.voters,)

    def has_on_disk(self, index: int, branch: Branch) -> bool:
        """Return whether this node's disk has the same entries as `branch`, up to `index`.

        If one of the two logs begins with unknown entries, check only `durable`.
        """
        if self.torn is not None and agree(*self.torn, index, branch):
            return True  # The node did save the entries. It is not the node's fault that the disk lost them.
        return (self.durable is None or self.durable >= index) and agree(self.branch, self.last, index, branch)


class Mirrors(dict[str | None, Mirror]):
    """The nodes by name. Looking up a new name adds a node."""

    def __init__(self, forest: Forest) -> None:
        super().__init__()
        self._forest = forest

    def __missing__(self, name: str | None) -> Mirror:
        assert name is not None
        found = self[name] = Mirror(name, self._forest.root)
        return found


def agree(branch: Branch, last: int, index: int, other: Branch) -> bool:
    """Return whether `branch` and `other` have the same entries up to `index`. The log in `branch` ends at `last`.

    If either branch begins with unknown entries, the result is True.
    """
    if branch.base or other.base:
        return True
    return index <= last and (branch is other or branch.numbers[index] == other.numbers[index])


def is_majority(votes: Collection[str], group: tuple[str, ...]) -> bool:
    """Return whether `votes` contains more than half of the voters in `group`."""
    return 2 * len([voter for voter in group if voter in votes]) > len(group)


def listed_in_english(names: Collection[str]) -> str:
    """Sort names and join them, such as "n1, n2 and n3". The text is English, because an event stores it."""
    ordered = sorted(names)
    if len(ordered) < 2:
        return ordered[0] if ordered else stored("nobody")
    return f"{', '.join(ordered[:-1])} and {ordered[-1]}"  # not translated
