"""A picture of a cluster as plain values: rows with logs, majority bars, a client. It knows no display."""

from __future__ import annotations

import re
from bisect import bisect_right
from itertools import pairwise, permutations
from typing import TYPE_CHECKING, Final, Protocol

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import Partition
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, PAUSED, UP, Config
from raftlab.core.origin import OWN_RAFT
from raftlab.language import tr, tr_as
from raftlab.scene.reach import config_of, members, runs, sides
from raftlab.scene.short_commands import ShortCommands
from raftlab.view.quorum import configuration, voters_of

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline

COLUMNS: Final = 5
"""How many entries of a log there is room for."""
MANY: Final = 14
"""So many narrow ones show only their terms, if a run begins with long logs that are to be compared."""
LONGEST: Final = 8
"""The longest command that is shown whole."""


MEMBERS: Final = tr_as("entry", "nodes")
JOINT: Final = tr_as("entry", "old+new")
"""The texts of membership entries: one group, or two that must both agree."""
EMPTY_LOG: Final = tr("empty log")
UNTOLD: Final = tr("log not known")
"""What stands in place of a node's log if the files don't tell of it."""


class Cell(Struct, frozen=True):
    """One entry of a log. States: "committed", "waiting", "lost" (about to be deleted).

    `text` is short. `command` is a client's whole command, for a display that has room for it.
    """

    index: int
    term: int
    text: str
    state: str
    starts_term: bool = True
    command: str = ""


class Row(Struct, frozen=True):
    """One node and its log.

    Roles: "follower", "candidate", "leader", "old" (a leader that hasn't seen the higher term yet). All but followers
    step forward. Statuses: "up", "paused", "crashed". `snapshot` is the last entry that a snapshot replaces. `last` is
    "16 (term 4)" where a log shows only its end. `is_cut`: the leader or candidate can't reach this node.
    `words` describe a node that doesn't run Raft, for a screen reader. The role "former" is a follower beside the
    votes that it got as a candidate. `snapshot_term` is set only if the picture is about this term.
    """

    name: str
    role: str = "follower"
    status: str = "up"
    term: int | None = 0
    log: tuple[Cell, ...] = ()
    snapshot: int = 0
    is_learner: bool = False
    is_dim: bool = False
    last: str = ""
    is_cut: bool = False
    never_ran: bool = False
    words: str = ""
    snapshot_term: int = 0


class Bar(Struct, frozen=True):
    """A majority bar: a place for each voter, filled in the order of counting.

    `coming` answers are on their way. `blocked` is the leader's term if the answers don't count (5.4.2). `title` stands
    above the line that the majority must reach. `is_open`: somebody is asked if this is enough, so the bar doesn't
    tell. `twice` is a voter that also counts in another bar: it is marked red.
    """

    node: str
    voters: tuple[str, ...]
    counted: tuple[str, ...] = ()
    term: int = 1
    label: str = ""
    coming: int = 0
    blocked: int = 0
    title: str = tr("majority")
    is_open: bool = False
    twice: str = ""


class Client(Struct, frozen=True):
    """A client beside the node that it asks."""

    name: str
    words: str
    node: str


class Picture(Struct, frozen=True):
    """What is to be seen while nothing moves.

    `columns` are the indices of the log that are shown, `lit` is the one that the beat is about. `cuts` are the rows
    above which a red line runs. `faint_logs`: the beat isn't about logs. `without_terms`: learners don't know them yet.
    `is_asked`: the options of a question stand at the left. `longest`: the letters that the commands of the run need.
    `only_ends`: there are no columns, and each row says in words where its log ends.
    """

    rows: tuple[Row, ...] = ()
    bars: tuple[Bar, ...] = ()
    columns: tuple[int, ...] = ()
    lit: int = 0
    cuts: tuple[int, ...] = ()
    faint_logs: bool = False
    without_terms: bool = False
    is_asked: bool = False
    client: Client | None = None
    longest: int = 0
    joint: Config | None = None  # the old and new voters during a joint change
    is_from_log_files: bool = False  # a node can be down before any line shows it
    without_roles: bool = False  # every node looks like a follower, even a leader
    only_ends: bool = False

    def row(self, name: str) -> Row | None:
        """Return a node's row."""
        return next((row for row in self.rows if row.name == name), None)

    def is_cut(self, row: Row) -> bool:
        """Whether to show that a node can't be reached. If two nodes stand forward, nobody would know by which one."""
        return row.is_cut and sum(other.role != "follower" for other in self.rows) == 1

    def without(self, hidden: Collection[str]) -> Picture:
        """Return the picture without what learners don't know yet: "crowns", "terms" or "members"."""
        rows, columns = self.rows, self.columns
        if "crowns" in hidden:
            rows = tuple(replace(row, role="follower") for row in rows)
        if "members" in hidden:
            # Only the entries of clients are left, and they get new numbers.
            own = {it.index for row in rows for it in row.log if not it.command}
            numbers = {index: place for place, index in enumerate((it for it in columns if it not in own), 1)}
            rows = tuple(
                replace(
                    row,
                    log=tuple(replace(it, index=numbers[it.index]) for it in row.log if it.index in numbers),
                    is_learner=False,
                )
                for row in rows
            )
            columns = tuple(numbers.values())
        bars = () if hidden else self.bars
        return replace(
            self,
            rows=rows,
            columns=columns,
            bars=bars,
            without_terms="terms" in hidden,
            without_roles="crowns" in hidden,
        )


class Knowledge(Protocol):
    """Says what was committed when."""

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Whether an entry was committed when the event at `position` had happened."""


class Stage:
    """What all pictures of one run share: the order of the rows, the columns, and what was committed when."""

    def __init__(self, timeline: Timeline, commits: Knowledge, order: Sequence[str] = ()) -> None:
        self.timeline = timeline
        self.commits = commits
        # You compare the picture of a recording with its lines. So no node is dim, and each has its own commit index.
        self.is_recording = timeline.header.source == OWN_RAFT
        self.end = timeline.state(len(timeline) - 1)
        self.order = order or _row_order(timeline, self.end)
        self._short = ShortCommands(timeline)
        self.longest = _longest(self.end, self._short)
        self.width = _log_width(timeline.state(timeline.index_at(timeline.time_of(0))), self.end, self.longest)

    def rows(self, cluster: Cluster, position: int, columns: tuple[int, ...]) -> tuple[Row, ...]:
        """Return all rows as they are after an event."""
        # A follower of a higher term shows that the others are old leaders, even after its own leader has crashed.
        known = (node for node in cluster.nodes.values() if node.leader is not None or node.role is LEADER)
        top = max((node.current_term for node in known if node.current_term is not UNKNOWN), default=0)
        top = max(top, self._last_won_term(position))
        asking = (node for node in cluster.nodes.values() if node.role is CANDIDATE and node.status is UP)
        newest = max((node.current_term for node in asking if node.current_term is not UNKNOWN), default=0)
        present = [name for name in self.order if name in members(cluster)]
        rows = tuple(self._row(cluster, cluster.nodes[name], top, newest, position, columns) for name in present)
        forward = [row.name for role in ("leader", "candidate") for row in rows if row.role == role]
        cut = {
            name for one in forward[:1] for name in present if cluster.is_cut(one, name) or cluster.is_cut(name, one)
        }
        if not cut:
            return rows
        cut &= set(next(side for side in sides(cluster) if forward[0] in side))
        return tuple(replace(row, is_cut=row.name in cut and row.role == "follower") for row in rows)

    def _last_won_term(self, position: int) -> int:
        """Return the term of the last election that a node has won up to an event, or 0."""
        wins = self.timeline.postings("BecameLeader")
        count = bisect_right(wins, position)
        event = self.timeline.event(wins[count - 1]) if count else None
        return event.term if isinstance(event, e.BecameLeader) and event.term is not UNKNOWN else 0

    def _row(self, cluster: Cluster, node: Node, top: int, newest: int, position: int, columns: tuple[int, ...]) -> Row:
        role = "follower"
        if node.role is LEADER and node.status is not CRASHED:
            role = "leader" if node.current_term == top else "old"
        elif node.role is CANDIDATE and node.status is UP and node.current_term == newest > top:
            role = "candidate"
        status = "crashed" if node.status is CRASHED else "paused" if node.status is PAUSED else "up"
        log, cells = node.log, []
        # With two leaders in one term, the same index and term can stand for two different entries.
        has_rival = role == "leader" and sum(it.current_term == top for it in cluster.leaders()) > 1
        if columns and log.last_index is not UNKNOWN:
            for entry in log.between(max(columns[0], log.snapshot_index + 1), columns[-1]):
                starts = entry.index == columns[0] or log.term_at(entry.index - 1) != entry.term
                state = "committed" if self.commits.has(entry.index, entry.term, position) else "waiting"
                if self.is_recording:
                    state = "waiting" if _is_beyond_commit(node, entry) else "committed"
                elif has_rival and entry.term == top and _is_beyond_commit(node, entry):
                    state = "waiting"
                command = self._short(_command(entry))
                text = _change(cluster, node, entry) if entry.kind == "config" else shortened(command) or "–"
                cells.append(Cell(entry.index, entry.term, text, state, starts, command))
        leaders = [config_of(cluster, leader.name) for leader in cluster.leaders()] or [configuration(cluster)]
        is_shown = cells or log.last_index in (UNKNOWN, 0) or (bool(columns) and log.snapshot_index >= columns[0])
        last = tr("{last_index} (term {last_term})", last_index=log.last_index, last_term=log.last_term)
        return Row(
            node.name, role, status, None if node.current_term is UNKNOWN else node.current_term, tuple(cells),
            log.snapshot_index, not any(node.name in voters_of(config) for config in leaders),
            last="" if is_shown else last, never_ran=node.never_ran,
        )  # fmt: skip

    def columns(self, cluster: Cluster, lit: int = 0) -> tuple[int, ...]:
        """Return the indices of the log to show: the last ones, or those around the entry of the beat."""
        last = _last_index(cluster)
        last = max(self.width, min(last, lit + 1) if lit else last)
        return tuple(range(max(1, last - self.width + 1), last + 1))

    def cuts(self, cluster: Cluster) -> tuple[int, ...]:
        """Return the rows above which the network is cut. A single crashed node gets no line of its own."""
        side_of = {name: number for number, side in enumerate(sides(cluster)) for name in side}
        present = [name for name in self.order if name in side_of]
        side = [side_of[name] for name in present]
        down = {it for it in side if side.count(it) > 1} - {side_of[name] for name in present if runs(cluster, name)}
        pairs = pairwise(place for place, name in enumerate(present) if runs(cluster, name) or side[place] in down)
        return tuple(side.index(side[below], above) for above, below in pairs if side[above] != side[below])


def _is_beyond_commit(node: Node, entry: Entry) -> bool:
    return node.commit_index is not UNKNOWN and entry.index > node.commit_index


def _last_index(cluster: Cluster) -> int:
    return max(
        (node.log.last_index for node in cluster.nodes.values() if node.log.last_index is not UNKNOWN), default=0
    )


def _log_width(start: Cluster, end: Cluster, longest: int) -> int:
    """Return how many entries the pictures of a run show. Long commands need wide cells."""
    only_terms = {it.text for node in start.nodes.values() for it in node.log.between(1, COLUMNS)} == {""}
    if (3 if only_terms else COLUMNS) < _last_index(start) <= MANY:  # 3 wide entries fit on every screen
        return MANY
    return min(COLUMNS if longest < 6 else 4 if longest == 6 else 3, max(3, _last_index(end) or COLUMNS))


def _longest(cluster: Cluster, short: ShortCommands) -> int:
    """Return the length of the longest command among the last entries."""
    last = _last_index(cluster)
    logs = (node.log for node in cluster.nodes.values() if node.log.last_index == last)
    return max(
        (len(short(_command(it))) for log in logs for it in log.between(max(1, last - COLUMNS), last)), default=0
    )


def _command(entry: Entry) -> str:
    """Return a client's command, or "" for Raft's own entries. Some logs tell only how long a command is."""
    return "" if entry.kind in ("config", "noop") else re.sub(r" bytes$", " B", entry.text)


def _change(cluster: Cluster, node: Node, entry: Entry) -> str:
    """Return what a membership entry does to the voters, such as "+n4"."""
    if added := re.fullmatch(r"member add (n\d+) \w+ \S+", entry.text):  # not for people
        return f"+{added[1]}"  # etcd's entry names one node, and not the whole list.
    new = Config.parse(entry.text)
    if new.outgoing:
        return JOINT
    earlier = [it.first_config for it in cluster.nodes.values() if it.first_config and it.first_config.voters][:1]
    earlier += [node.snapshot.config] if node.snapshot else []
    earlier += [Config.parse(it.text) for it in node.log if it.kind == "config" and it.index < entry.index]
    if not (earlier and earlier[-1] and earlier[-1].voters and new.voters):
        return MEMBERS
    old = earlier[-1]
    changes = [f"{'+' if it in new.voters else '-'}{short_name(it)}" for it in {*old.voters} ^ {*new.voters}]
    return tr_as("entry", "new") if old.outgoing else " ".join(sorted(changes)) if len(changes) in (1, 2) else MEMBERS


def shortened(text: str) -> str:
    """Return the beginning of a long command."""
    return text if len(text) <= LONGEST else text[: LONGEST - 1] + "…"


def snapshot_text(last: int) -> str:
    """Return which entries a snapshot replaces: "1–15"."""
    if last is UNKNOWN:
        return "1–?"
    return f"1–{last}" if last > 1 else "1"


def short_name(name: str) -> str:
    """Return a name that fits into a disc: "n1", or "L1" for "leader1". A replacement keeps its "+"."""
    if re.fullmatch(r"[1-9a-f][0-9a-f]{11,}\+*", name):  # People know a long id by its start.
        return name[:2] + "+" if name.endswith("+") else name[:3]
    if port := re.fullmatch(r"127\.0\.0\.1:(\d\d)(379|380|\d00)", name):  # etcd uses 12380, 22380 and 32380.
        return ":" + port[1]
    if subnet := re.fullmatch(r"10\.0\.([1-9])\.(\d+)(:\d+)?", name):  # In a cloud, often only the subnets differ.
        return subnet[1] + f".{subnet[2]}"[-2:]
    if re.fullmatch(r"127\.0\.0\.1:\d\d+", name):  # On one machine, only the ports differ.
        return ":" + name[-2:]
    if address := re.fullmatch(r"\d+\.\d+\.\d+(\.\d+)(:\d+)?", name):
        return address[1][-3:]
    if len(name) > 3 and name.endswith("+"):
        return short_name(name.rstrip("+"))[-2:] + "+"
    return name if len(name) <= 3 else name[0].upper() + "".join(it for it in name[-2:] if it.isdecimal())


def _row_order(timeline: Timeline, end: Cluster) -> list[str]:
    """Return the nodes of a run in the order in which they are drawn."""
    groups = []
    for position in timeline.postings("CommandGiven"):
        event = timeline.event(position)
        if isinstance(event, e.CommandGiven) and isinstance(event.command, Partition):
            groups.append(sides(timeline.state(timeline.index_at(event.at_us))))
    return side_by_side(list(end.nodes), groups)


def side_by_side(names: list[str], groups: Sequence[list[list[str]]]) -> list[str]:
    """Return the nodes in such an order that the sides of each partition are neighbours from the start.

    If no order fits all partitions, the last one decides: a learner has just made it.
    """
    if not groups or len(names) > 7:
        return names

    def borders(order: Iterable[str]) -> tuple[int, int, list[int]]:
        crossed = [
            sum(any((one in side) != (other in side) for side in group) for one, other in pairwise(order))
            for group in groups
        ]
        return crossed[-1], sum(crossed), [names.index(name) for name in order]

    return list(min(permutations(names), key=borders))
