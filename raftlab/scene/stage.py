"""Turn the state of a cluster into the rows of a picture."""

from __future__ import annotations

from bisect import bisect_right
from math import inf
from typing import TYPE_CHECKING, Final, Protocol

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, PAUSED, PRE_CANDIDATE, UP
from raftlab.scene.entry_labels import Commands, change_of_voters
from raftlab.scene.picture import COLUMNS, Cell, LogEnd, Row, shortened
from raftlab.scene.reach import is_voter, sides, unlisted_by
from raftlab.scene.row_order import order_in, partition_lines, partitions_in, side_by_side

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.model import Cluster, Node
    from raftlab.scene.picture import CellState, Role, Status
    from raftlab.trace import Timeline

FEWEST_COLUMNS: Final = 3
"""Even the smallest screen has room for this many entries."""
_MOST_COLUMNS: Final = 14
"""If a run begins with long logs, a picture shows up to this many entries, with only their terms."""
_KEPT_ROWS: Final = 64


class Knowledge(Protocol):
    """Knows which entries were committed at each position of a run."""

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Return whether an entry was committed at or before `position`."""


class Stage:
    """Keeps what all pictures of one run share: the order of the rows, the number of columns, and the commits.

    With `is_steady`, the logs move sideways only if the picture can't show the important entry otherwise.
    Short logs then get only two columns, so that a lecture's entries can be wide.
    With `restores_row_order`, the rows return to their normal order when the last partition is repaired.
    """

    def __init__(
        self,
        timeline: Timeline,
        commits: Knowledge,
        order: Sequence[str] = (),
        *,
        is_steady: bool = False,
        restores_row_order: bool = False,
    ) -> None:
        self.timeline = timeline
        self._is_steady = is_steady
        self.commits = commits
        # People compare the picture with the lines that their Raft wrote. So each node shows its own commit index.
        self.is_own_raft = timeline.header.is_own_raft
        self._end = timeline.state(len(timeline) - 1)
        partitions = partitions_in(timeline, forgets_repaired=restores_row_order)
        self.order = order or side_by_side(list(self._end.nodes), list(partitions.values()))
        self._restores_row_order_after = max(partitions, default=0) if restores_row_order else inf
        self._commands = Commands(timeline)
        self._rows: dict[tuple[int, tuple[int, ...]], tuple[Row, ...]] = {}
        self.longest = self._longest_command()
        self.width = self._column_count(2 if is_steady else FEWEST_COLUMNS)

    def _longest_command(self) -> int:
        """Return the length of the longest command among the last entries of the run."""
        last = _last_index(self._end)
        logs = (node.log for node in self._end.nodes.values() if node.log.last_index == last)
        entries = (it for log in logs for it in log.between(max(1, last - COLUMNS), last))
        return max((len(self._commands.of(it)) for it in entries), default=0)

    def _column_count(self, fewest: int) -> int:
        """Return how many entries the pictures of the run show."""
        start = self.timeline.state(self.timeline.index_at(self.timeline.time_of(0)))
        last = max(_last_index(start), _last_index(self._end), _last_deleted(self.timeline))
        has_no_commands = {it.text for node in start.nodes.values() for it in node.log.between(1, COLUMNS)} == {""}
        if (FEWEST_COLUMNS if has_no_commands else COLUMNS) < _last_index(start) <= _MOST_COLUMNS:
            return min(_MOST_COLUMNS, max(COLUMNS + 1, last))  # The run begins with long logs, as in Figure 7.
        fitting = COLUMNS if self.longest < 6 else 4 if self.longest == 6 else 3  # Long commands need wide entries.
        return min(fitting, max(fewest, last or COLUMNS))

    def keep_columns_of(self, earlier: Stage) -> None:
        """Show at least as many columns as `earlier`, if it had commands. Call this before the first picture."""
        if earlier.longest:
            self.width = self._column_count(earlier.width)

    def columns(self, cluster: Cluster, lit: int = 0) -> tuple[int, ...]:
        """Return the indices of the entries to show: the last entries, or the entries around the index `lit`."""
        last = _last_index(cluster)
        if lit:  # One more entry follows `lit`. A steady picture keeps as many of the last entries as possible.
            last = min(last, lit + (self.width - 1 if self._is_steady else 1))
        last = max(self.width, last)
        return tuple(range(max(1, last - self.width + 1), last + 1))

    def near_snapshot(self, index: int) -> int:
        """Return the `lit` for the method `columns` that shows a snapshot's end, and also the entries after it.

        Otherwise these entries would look deleted. With more than 3 nodes, a small screen shows only 3 columns.
        """
        if self._is_steady or index is UNKNOWN:
            return index
        return index + min(self.width - FEWEST_COLUMNS, 2 if len(self._end.nodes) <= 3 else 1)

    def cuts(self, cluster: Cluster) -> tuple[int, ...]:
        """Return the numbers of the rows that get a partition line above them."""
        return partition_lines(cluster, self.order)

    def rows_at(self, position: int, columns: tuple[int, ...]) -> tuple[Row, ...]:
        """Return `rows` for the state at `position`. Keep the last results, because a beat needs them several times."""
        found = self._rows.get((position, columns))
        if found is None:
            if len(self._rows) > _KEPT_ROWS:
                self._rows.clear()
            found = self._rows[position, columns] = self.rows(self.timeline.state(position), position, columns)
        return found

    def rows(self, cluster: Cluster, position: int, columns: tuple[int, ...]) -> tuple[Row, ...]:
        """Return a row for each node, as it is after the event at `position`."""
        nodes = cluster.nodes.values()
        # Once a node follows a new leader, all leaders of lower terms are old, even if the new leader has crashed.
        led_term = _highest_term(it for it in nodes if it.leader is not None or it.role is LEADER)
        if self.is_own_raft:  # A leader can keep its role in a term that it hasn't won.
            led_term = _highest_term(it for it in nodes if it.leader is not None)
        leader_term = max(led_term, self._last_won_term(position))
        election_term = _highest_term(it for it in nodes if it.role is CANDIDATE and it.status is UP)
        names = order_in(cluster, self.order)
        if position > self._restores_row_order_after and len(sides(cluster)) == 1:
            names = [name for name in self._end.nodes if name in names]
        rows = []
        for node in (cluster.nodes[name] for name in names):
            role = self._role(cluster, node, position, leader_term, election_term)
            has_rival = role == "leader" and sum(it.current_term == leader_term for it in cluster.leaders()) > 1
            cells = self._cells(cluster, node, position, columns, leader_term if has_rival else None)
            row = _row(cluster, node, role, cells, columns)
            if self.is_own_raft:
                forgot = any(it.state == "waiting" and it.index <= (node.committed_at_crash or 0) for it in cells)
                row = replace(row, is_recorded=True, forgot_commit=forgot)
            rows.append(row)
        return _with_cut_links(tuple(rows), cluster)

    def _last_won_term(self, position: int) -> int:
        """Return the term of the last election that a node has won up to an event, or 0."""
        wins = self.timeline.postings("BecameLeader")
        count = bisect_right(wins, position)
        event = self.timeline.event(wins[count - 1]) if count else None
        return event.term if isinstance(event, e.BecameLeader) and event.term is not UNKNOWN else 0

    def _is_stepping_down(self, leader: Node, position: int) -> bool:
        """Return whether a leader has just taken a higher term. It becomes a follower only in the next event."""
        event = self.timeline.event(position) if position >= 0 else None
        if not isinstance(event, e.TermAdvanced) or event.node != leader.name:
            return False
        if not self.is_own_raft:
            return True
        # In a recording, the node can stay the leader. Only an event from the same line shows that it doesn't.
        timeline, after = self.timeline, position + 1
        is_same_line = after < len(timeline) and timeline.origin(after) == timeline.origin(position)
        return is_same_line and timeline.state(after).nodes[leader.name].role is not LEADER

    def _role(self, cluster: Cluster, node: Node, position: int, leader_term: int, election_term: int) -> Role:
        """Return a node's role. `leader_term` and `election_term` are the highest terms of a leader and a candidate."""
        if node.role is LEADER and node.status is not CRASHED and not self._is_stepping_down(node, position):
            has_no_rival = node.current_term is UNKNOWN and len(cluster.leaders()) == 1
            return "leader" if node.current_term == leader_term or has_no_rival else "old"
        can_win = node.role is CANDIDATE and node.status is UP and node.current_term == election_term > leader_term
        return "candidate" if can_win else "follower"

    def _cells(
        self, cluster: Cluster, node: Node, position: int, columns: tuple[int, ...], shared_term: int | None
    ) -> tuple[Cell, ...]:
        """Return a node's entries in these columns. `shared_term` is a term that this node and another node lead."""
        log, cells = node.log, []
        if not columns or log.last_index is UNKNOWN:
            return ()
        for entry in log.between(max(columns[0], log.snapshot_index + 1), columns[-1]):
            is_committed = self.commits.has(entry.index, entry.term, position)
            if self.is_own_raft:
                is_committed = not is_beyond_commit(node, entry.index)
            elif entry.term == shared_term:  # The other leader can have another entry with this index and term.
                is_committed = is_committed and not is_beyond_commit(node, entry.index)
            command = self._commands.of(entry)
            text = change_of_voters(cluster, node, entry) if entry.kind == "config" else shortened(command) or "–"
            starts_term = entry.index == columns[0] or log.term_at(entry.index - 1) != entry.term
            state: CellState = "committed" if is_committed else "waiting"
            cells.append(Cell(entry.index, entry.term, text, state, starts_term, command))
        return tuple(cells)


def _row(cluster: Cluster, node: Node, role: Role, cells: tuple[Cell, ...], columns: tuple[int, ...]) -> Row:
    log = node.log
    status: Status = "crashed" if node.status is CRASHED else "paused" if node.status is PAUSED else "up"
    shows_snapshot = bool(columns) and log.last_index is not UNKNOWN and log.snapshot_index >= columns[0]
    is_log_hidden = not (cells or shows_snapshot or log.last_index in (UNKNOWN, 0))
    return Row(
        node.name,
        role,
        status,
        term=None if node.current_term is UNKNOWN else node.current_term,
        log=cells,
        snapshot=log.snapshot_index,
        snapshot_term=log.snapshot_term or 0,
        last=LogEnd(log.last_index, log.last_term) if is_log_hidden else None,
        has_newer=bool(cells) and cells[-1].index < log.last_index,
        is_learner=not is_voter(cluster, node),
        unlisted_by=unlisted_by(cluster, node),
        never_ran=node.never_ran,
        is_role_unknown=status == "up" and node.role is UNKNOWN,
        is_pre_candidate=status == "up" and node.role is PRE_CANDIDATE,
        is_passed_candidate=status == "up" and role == "follower" and node.role in (CANDIDATE, PRE_CANDIDATE),
    )


def _with_cut_links(rows: tuple[Row, ...], cluster: Cluster) -> tuple[Row, ...]:
    """Mark each follower whose link to the leader is cut. Without a leader, use the first candidate."""
    front = next((row.name for role in ("leader", "candidate") for row in rows if row.role == role), None)
    if front is None or not cluster.links:
        return rows
    # A partition line already shows the cut links between two sides. So mark only followers on the same side.
    side = next(it for it in sides(cluster) if front in it)

    def marked(row: Row) -> Row:
        loses_in, loses_out = cluster.is_cut(front, row.name), cluster.is_cut(row.name, front)
        if not (loses_in or loses_out):
            return row
        return replace(row, is_cut=True, lost_way="" if loses_in and loses_out else "in" if loses_in else "out")

    return tuple(marked(row) if row.role == "follower" and row.name in side else row for row in rows)


def _highest_term(nodes: Iterable[Node]) -> int:
    return max((it.current_term for it in nodes if it.current_term is not UNKNOWN), default=0)


def is_beyond_commit(node: Node, index: int) -> bool:
    """Return whether a node doesn't count its entry `index` as committed."""
    commit = node.committed_at_crash if node.status is CRASHED else node.commit_index
    return commit is not UNKNOWN and index > commit


def _last_index(cluster: Cluster) -> int:
    return max((it.log.last_index for it in cluster.nodes.values() if it.log.last_index is not UNKNOWN), default=0)


def _last_deleted(timeline: Timeline) -> int:
    """Return the highest index that the first deletion of a run removes, or 0."""
    events = map(timeline.event, timeline.postings("LogTruncated")[:1])
    return next((it.last_index for it in events if isinstance(it, e.LogTruncated) and it.last_index is not UNKNOWN), 0)
