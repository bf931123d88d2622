"""Describe a picture of a cluster as plain data: nodes, logs, majority bars and a client. Other modules draw it."""

from __future__ import annotations

import re
from bisect import bisect_right
from itertools import groupby, pairwise, permutations
from math import inf
from typing import TYPE_CHECKING, Final, Protocol

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import Partition
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, PAUSED, PRE_CANDIDATE, UP, Config, original_name
from raftlab.core.origin import OWN_RAFT
from raftlab.language import tr, tr_as
from raftlab.scene.marks import Marks
from raftlab.scene.reach import is_voter, runs, sides, unlisted_by
from raftlab.scene.short_commands import ShortCommands

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline

COLUMNS: Final = 5
"""A picture normally shows at most this many entries of each log."""
MANY: Final = 14
"""If a run begins with long logs, a picture shows up to this many entries, with only their terms."""
LONGEST: Final = 8
"""A command with more characters than this is shortened."""


MEMBERS: Final = tr_as("entry", "voters")
LEARNER: Final = tr_as("entry", "learner")
JOINT: Final = tr_as("entry", "old+new")
"""Membership entries have these labels. `JOINT` is for an entry with both the old and the new voters."""
EMPTY_LOG: Final = tr("empty log")
WRONG_COMMIT: Final = tr("commits by mistake")
UNTOLD: Final = tr("last entry not known")
"""A picture shows this text if the log files say nothing about a node's Raft log."""
ASK: Final = tr_as("flight", "vote?")
YES: Final = tr_as("flight", "yes")
NO: Final = tr_as("flight", "no")
"""These texts label a vote request and its two possible answers."""
HAS_VOTED: Final = tr_as("flight", "no: already voted")
NEWER_LOG: Final = tr_as("flight", "no: my log is newer")
"""If there is room, these texts take the place of `NO`."""


class Cell(Struct, frozen=True):
    """One log entry in a picture. Its `state` is "committed", "waiting" or "lost" (about to be deleted).

    With `with_own_commits`, the state is "untold" if the entry is committed, but its node doesn't know this.
    `text` is a short label. `command` is the client's whole command, for displays that have enough room.
    """

    index: int
    term: int
    text: str
    state: str
    starts_term: bool = True
    command: str = ""
    was_committed: bool = False  # Only a broken rule lets a node lose a committed entry.

    def crossed_out(self) -> Cell:
        """Return the entry with the state "lost"."""
        return replace(self, state="lost", was_committed=self.was_committed or self.state == "committed")


class Row(Struct, frozen=True):
    """One node and its log in a picture. Followers are drawn in one column, and all other nodes to the left of it.

    Attributes:
        role: This is "follower", "candidate", "leader", "old" (an old leader) or "former" (a former candidate).
        status: This is "up", "paused" or "crashed".
        snapshot: The node's snapshot replaces the entries up to this index.
        last: If no entry is visible, this text says where the log ends, such as "16 (term 4)".
        is_cut: If true, a link between this node and the leader or candidate is cut.
        lost_way: If only one direction of this link is cut, this is "in" (to this node) or "out". Otherwise it is "".
        words: A screen reader says this text for a node that doesn't run Raft.
        snapshot_term: This is the term of the snapshot's last entry, or 0 if that term is unknown.
        shows_snapshot_term: If true, the snapshot's label is its term, and not its entries.
        is_role_unknown: If true, the node runs and is drawn among the followers, but the trace doesn't show its role.
        is_pre_candidate: If true, this candidate asks only for pre-votes.
        is_passed_candidate: If true, this "follower" is really a pre-candidate, or a candidate behind another node.
        timer: The election timer has this part of the longest timeout left. A clock shows this part.
        runs_out_next: If true, the timer is bright, because it will run out before all other election timers.
        time_left: This text beside the log says when the election timer runs out, such as "40 ms".
        commit_index: If this isn't 0, the picture shows that the node knows of the commits up to this index.
        is_stopped: If true, this "crashed" node is down, but the log files show no crash.
        identity: If a name has several IDs, this text says which node the row is, such as "n3 before the restore".
        unlisted_by: This leader's list of voters lacks the node, although the node's own list has it.
        group: In a lecture about a membership change, this text says whether the node is an old or a new voter.
        remark: This text follows the node's last entry, such as "voted for n1".
        fault: This red text beside a leader says why the node must not lead, such as "never won term 2".
        has_newer: If true, the log goes on after the last visible entry.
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
    shows_snapshot_term: bool = False
    is_role_unknown: bool = False
    is_removed: bool = False
    identity: str = ""
    is_pre_candidate: bool = False
    timer: float = 0
    runs_out_next: bool = False
    time_left: str = ""
    commit_index: int = 0
    is_stopped: bool = False
    group: str = ""
    is_passed_candidate: bool = False
    unlisted_by: str = ""
    lost_way: str = ""
    remark: str = ""
    fault: str = ""
    has_newer: bool = False

    @property
    def label(self) -> str:
        """Return the label that says which node this is, and whether it was removed. Most nodes have none."""
        return " · ".join(filter(None, (self.identity, tr("removed") if self.is_removed else "")))

    def with_log_of(self, other: Row) -> Row:
        """Return this row with everything that the `other` row shows about its log."""
        return replace(self, log=other.log, last=other.last, has_newer=other.has_newer)

    def filled(self, columns: Sequence[int]) -> int:
        """Return how many of these columns the snapshot and the entries fill."""
        return sum(index <= self.snapshot or any(it.index == index for it in self.log) for index in columns)

    @property
    def is_real_candidate(self) -> bool:
        """Return whether the node asks for votes, and not for pre-votes."""
        return self.role == "candidate" and not self.is_pre_candidate

    @property
    def shown_role(self) -> str:
        """Return the role that the node's ring shows. Unlike `role`, it doesn't decide where the node is drawn."""
        return "candidate" if self.is_passed_candidate and self.role == "follower" else self.role


class Check(Struct, frozen=True):
    """The leader asks whether `node` has the entry with this index and term. `matches` is None until it knows.

    With `is_in_message`, a message shows the question, so the entry needs no label.
    `failed` has the indices that the leader has checked without success just before.
    """

    node: str
    index: int
    term: int
    matches: bool | None = None
    is_in_message: bool = False
    failed: tuple[int, ...] = ()

    @property
    def words(self) -> str:
        """Return the label of the check: the leader's question, and the result if the node has compared."""
        if self.matches is None:
            return tr("entry {index} from term {term}?", index=self.index, term=self.term)
        if self.matches:
            return tr("entry {index} from term {term}? Yes", index=self.index, term=self.term)
        return tr("entry {index} from term {term}? No", index=self.index, term=self.term)


class Bar(Struct, frozen=True):
    """A bar that shows how near a node is to a majority. It has one slot per voter, and each answer fills a slot.

    Attributes:
        coming: This many answers are still on their way.
        blocked: If a majority isn't enough to commit the entry (5.4.2), this is the leader's term. Otherwise it is 0.
        title: This text appears above the line that marks the majority.
        is_open: If true, the bar doesn't show whether the answers are enough, for example during a question.
        twice: This voter has also voted for another candidate, so it is marked red.
        has_votes: If true, each answer gets an arrow. The answers are votes, or they confirm that a node still leads.
        asked: The candidate has just asked these nodes for their votes.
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
    has_votes: bool = False
    asked: tuple[str, ...] = ()


class Arrow(Struct, frozen=True):
    """A message of an election that stays in the picture. Its `text` is `ASK`, `YES` or `NO`."""

    candidate: str
    voter: str
    text: str
    term: int


class Client(Struct, frozen=True):
    """A client in a picture. It sends its request to `node`, and `words` appear beside its name.

    With `has_answer`, the words announce an answer. A lecture can replace them with more exact words.
    With `is_waiting`, the client is a lecture's buyer who has no ticket yet.
    With `has_left`, the client's request has ended without an answer, so no line leads to the node.
    """

    name: str
    words: str
    node: str
    has_answer: bool = False
    is_waiting: bool = False
    has_left: bool = False


class Picture(Struct, frozen=True):
    """A still picture of a cluster.

    Attributes:
        columns: The entries with these indices are visible.
        lit: The entry with this index is highlighted.
        also_lit: The entries with these indices are highlighted, too, because the caption names them.
        cuts: A red partition line runs above each of these rows.
        without_terms: If true, the terms are hidden, because the lesson hasn't explained them yet.
        has_ballots: If true, the numbers are ballots of Paxos. So no entry shows the word "term".
        is_asked: If true, the options of a question need room at the left.
        longest: This is the length of the longest command among the last entries of the run.
        only_ends: If true, a row shows no entries. It only says where the log ends.
        refused: These nodes have refused to vote for the candidate.
        reasons: Each pair is one of these nodes and its answer, such as `HAS_VOTED`.
        late_voters: These nodes have voted for the winner, but their votes haven't arrived.
        frames: Each pair is a label and the nodes that its frame encloses.
        deleted: Each pair is a node and an entry that this node has just deleted.
        broken: The link between each pair of nodes is broken, and nothing else in the picture shows this.
        one_way: In these pairs of `broken`, only the messages from the first to the second node get lost.
        working: The links between these pairs of nodes work. If it has pairs, all other links are broken.
        check: This check appears at the entry that the follower compares.
        waiting: These clients wait for an answer or have got it, although the beat isn't about them.
        tickets: In a lecture, the cluster has confirmed these commands to their buyers.
        uncollected: These commands are committed, but nobody tells their buyers.
        ticket_order: This has the commands of `tickets` and `uncollected`, in the order of the log.
        position: The director has drawn the cluster after the event at this position.
    """

    rows: tuple[Row, ...] = ()
    bars: tuple[Bar, ...] = ()
    columns: tuple[int, ...] = ()
    lit: int = 0
    also_lit: tuple[int, ...] = ()
    cuts: tuple[int, ...] = ()
    without_terms: bool = False
    has_ballots: bool = False
    is_asked: bool = False
    client: Client | None = None
    longest: int = 0
    config: Config | None = None  # During joint consensus, this has the old and the new voters.
    is_from_log_files: bool = False  # If true, a node can be down although no log line has reported this yet.
    without_roles: bool = False  # If true, every node looks like a follower, even a leader.
    only_ends: bool = False
    refused: tuple[str, ...] = ()
    late_voters: tuple[str, ...] = ()
    reasons: tuple[tuple[str, str], ...] = ()
    marked: Marks = Marks()
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()
    deleted: tuple[tuple[str, Cell], ...] = ()
    broken: tuple[tuple[str, str], ...] = ()
    one_way: tuple[tuple[str, str], ...] = ()
    working: tuple[tuple[str, str], ...] = ()
    check: Check | None = None
    waiting: tuple[Client, ...] = ()
    tickets: tuple[str, ...] = ()
    uncollected: tuple[str, ...] = ()
    ticket_order: tuple[str, ...] = ()
    position: int = 0

    def row(self, name: str) -> Row | None:
        """Return a node's row, or None if the node isn't in the picture."""
        return next((row for row in self.rows if row.name == name), None)

    @property
    def candidate_label(self) -> str:
        """Return the word beside a node that asks for votes or promises."""
        return tr("proposer") if self.has_ballots else tr("candidate")

    @property
    def has_logs(self) -> bool:
        """Return whether the picture shows anything about the log of a node."""
        return any(row.log or row.last or row.snapshot for row in self.rows)

    def is_cut(self, row: Row) -> bool:
        """Return whether to mark a node as cut off. We do this only if there is exactly one leader or candidate."""
        return row.is_cut and sum(other.role != "follower" for other in self.rows) == 1

    def sides(self) -> dict[str, int]:
        """Return the number of partition lines above each node."""
        return {row.name: sum(cut <= place for cut in self.cuts) for place, row in enumerate(self.rows)}

    def arrows(self) -> list[Arrow]:
        """Return who has asked whom for a vote, and who has answered. No arrow crosses a partition line.

        A crashed node gets a request, because the candidate doesn't know of the crash.
        Its earlier answer has no arrow, because it would seem to vote after its crash.
        """
        side = self.sides()
        followers = {row.name for row in self.rows if row.role == "follower"}
        down = {row.name for row in self.rows if row.status == "crashed"}
        found = {
            (bar.node, name): Arrow(bar.node, name, text, bar.term)
            for bar in self.bars
            if bar.has_votes and bar.node not in followers
            for text, names in ((ASK, bar.asked), (NO, self.refused), (YES, bar.counted))
            for name in names
            if name in followers and side[name] == side.get(bar.node) and (text == ASK or name not in down)
        }
        return list(found.values())

    def in_one_term(self) -> Picture:
        """Return the picture without term numbers, and with the colour of term 1 everywhere."""
        rows = tuple(replace(row, term=1, log=tuple(replace(it, term=1) for it in row.log)) for row in self.rows)
        bars = tuple(replace(bar, term=1, blocked=min(1, bar.blocked)) for bar in self.bars)
        deleted = tuple((name, replace(cell, term=1)) for name, cell in self.deleted)
        return replace(self, rows=rows, bars=bars, deleted=deleted, without_terms=True)

    def without_pale_nodes(self) -> Picture:
        """Return the picture with all nodes in their full colours."""
        return replace(self, rows=tuple(replace(row, is_dim=False) for row in self.rows))

    def without(self, hidden: Collection[str]) -> Picture:
        """Return the picture without the things that a lesson hasn't explained yet: "crowns", "terms" or "members"."""
        rows, columns = self.rows, self.columns
        if "crowns" in hidden:
            rows = tuple(replace(row, role="follower") for row in rows)
        if "members" in hidden:
            # We keep only the entries of clients, and number them again from 1.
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
    """Knows which entries were committed at each position of a run."""

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Return whether an entry was committed at or before `position`."""


class Stage:
    """Keeps what all pictures of one run share: the order of the rows, the number of columns, and the commits.

    With `is_steady`, the logs move sideways only if the picture can't show the important entry otherwise.
    With `rows_return`, the rows return to their normal order when the last partition is repaired.
    """

    def __init__(
        self,
        timeline: Timeline,
        commits: Knowledge,
        order: Sequence[str] = (),
        *,
        is_steady: bool = False,
        rows_return: bool = False,
    ) -> None:
        self.timeline = timeline
        self._is_steady = is_steady
        self.commits = commits
        # People compare the picture with the lines of the recording.
        # So we dim no node, and use each node's own commit index.
        self.is_recording = timeline.header.source == OWN_RAFT
        self.end = timeline.state(len(timeline) - 1)
        partitions = _partitions(timeline, forgets_repaired=rows_return)
        self.order = order or side_by_side(list(self.end.nodes), list(partitions.values()))
        self._rows_return_after = max(partitions, default=0) if rows_return else inf
        self._short = ShortCommands(timeline)
        self._rows: dict[tuple[int, tuple[int, ...]], tuple[Row, ...]] = {}
        self.longest = _longest(self.end, self._short)
        start = timeline.state(timeline.index_at(timeline.time_of(0)))
        self.width = _log_width(start, max(_last_index(self.end), _last_deleted(timeline)), self.longest)

    def rows_at(self, position: int, columns: tuple[int, ...]) -> tuple[Row, ...]:
        """Return `rows` for the state at `position`. Keep the last results, because a beat needs them several times."""
        found = self._rows.get((position, columns))
        if found is None:
            if len(self._rows) > 64:
                self._rows.clear()
            found = self._rows[position, columns] = self.rows(self.timeline.state(position), position, columns)
        return found

    def rows(self, cluster: Cluster, position: int, columns: tuple[int, ...]) -> tuple[Row, ...]:
        """Return a row for each node, as it is after the event at `position`."""
        # Once a node follows a new leader, all leaders of lower terms are old, even if the new leader has crashed.
        known = (node for node in cluster.nodes.values() if node.leader is not None or node.role is LEADER)
        leader_term = max((node.current_term for node in known if node.current_term is not UNKNOWN), default=0)
        leader_term = max(leader_term, self._last_won_term(position))
        asking = (node for node in cluster.nodes.values() if node.role is CANDIDATE and node.status is UP)
        election_term = max((node.current_term for node in asking if node.current_term is not UNKNOWN), default=0)
        is_repaired = position > self._rows_return_after and len(sides(cluster)) == 1
        present = self._order_in(cluster)
        if is_repaired:
            present = [name for name in self.end.nodes if name in present]
        rows = tuple(
            self._row(cluster, cluster.nodes[name], leader_term, election_term, position, columns) for name in present
        )
        forward = [row.name for role in ("leader", "candidate") for row in rows if row.role == role]
        cut = {
            name for one in forward[:1] for name in present if cluster.is_cut(one, name) or cluster.is_cut(name, one)
        }
        if not cut:
            return rows
        # A partition line already shows the cut links between two sides. So mark only followers on the same side.
        cut &= set(next(side for side in sides(cluster) if forward[0] in side))
        cut &= {row.name for row in rows if row.role == "follower"}
        return tuple(_cut(row, forward[0], cluster) if row.name in cut else row for row in rows)

    def _order_in(self, cluster: Cluster) -> Sequence[str]:
        """Return the order of the rows. Change the usual order if a partition line would separate connected nodes."""
        side_of = {name: number for number, side in enumerate(sides(cluster)) for name in side}
        present = [name for name in self.order if name in side_of]
        blocks = [side for side, _ in groupby(side_of[name] for name in present if runs(cluster, name))]
        if len(blocks) == len(set(blocks)):
            return present
        usual = [side_of[name] for name in present]
        return sorted(present, key=lambda name: usual.index(side_of[name]))

    def _last_won_term(self, position: int) -> int:
        """Return the term of the last election that a node has won up to an event, or 0."""
        wins = self.timeline.postings("BecameLeader")
        count = bisect_right(wins, position)
        event = self.timeline.event(wins[count - 1]) if count else None
        return event.term if isinstance(event, e.BecameLeader) and event.term is not UNKNOWN else 0

    def _is_stepping_down(self, leader: Node, position: int) -> bool:
        """Return whether a leader has just taken a higher term. It becomes a follower only in the next event."""
        event = self.timeline.event(position) if position >= 0 else None
        return isinstance(event, e.TermAdvanced) and event.node == leader.name

    def _row(
        self,
        cluster: Cluster,
        node: Node,
        leader_term: int,
        election_term: int,
        position: int,
        columns: tuple[int, ...],
    ) -> Row:
        """Return a node's row. `leader_term` and `election_term` are the highest terms of a leader and a candidate."""
        role = "follower"
        if node.role is LEADER and node.status is not CRASHED and not self._is_stepping_down(node, position):
            has_no_rival = node.current_term is UNKNOWN and len(cluster.leaders()) == 1
            role = "leader" if node.current_term == leader_term or has_no_rival else "old"
        elif node.role is CANDIDATE and node.status is UP and node.current_term == election_term > leader_term:
            role = "candidate"
        status = "crashed" if node.status is CRASHED else "paused" if node.status is PAUSED else "up"
        log, cells = node.log, []
        # If a term has two leaders, two different entries can have the same index and term.
        has_rival = role == "leader" and sum(it.current_term == leader_term for it in cluster.leaders()) > 1
        if columns and log.last_index is not UNKNOWN:
            for entry in log.between(max(columns[0], log.snapshot_index + 1), columns[-1]):
                starts = entry.index == columns[0] or log.term_at(entry.index - 1) != entry.term
                state = "committed" if self.commits.has(entry.index, entry.term, position) else "waiting"
                if self.is_recording:
                    state = "waiting" if is_beyond_commit(node, entry.index) else "committed"
                elif has_rival and entry.term == leader_term and is_beyond_commit(node, entry.index):
                    state = "waiting"
                command = self._short(_command(entry))
                text = _change(cluster, node, entry) if entry.kind == "config" else shortened(command) or "–"
                cells.append(Cell(entry.index, entry.term, text, state, starts, command))
        is_shown = cells or log.last_index in (UNKNOWN, 0) or (bool(columns) and log.snapshot_index >= columns[0])
        last = tr("{last_index} (term {last_term})", last_index=log.last_index, last_term=log.last_term)
        return Row(
            node.name, role, status, None if node.current_term is UNKNOWN else node.current_term, tuple(cells),
            log.snapshot_index, not is_voter(cluster, node),
            last="" if is_shown else last, never_ran=node.never_ran, snapshot_term=log.snapshot_term or 0,
            is_role_unknown=node.role is UNKNOWN and status == "up",
            is_passed_candidate=node.role in (CANDIDATE, PRE_CANDIDATE) and status == "up" and role == "follower",
            is_pre_candidate=node.role is PRE_CANDIDATE and status == "up",
            unlisted_by=unlisted_by(cluster, node), has_newer=bool(cells) and cells[-1].index < log.last_index,
        )  # fmt: skip

    def columns(self, cluster: Cluster, lit: int = 0) -> tuple[int, ...]:
        """Return the indices of the entries to show: the last entries, or the entries around the index `lit`."""
        last = _last_index(cluster)
        if lit:  # One more entry follows `lit`. A steady picture keeps as many of the last entries as possible.
            last = min(last, lit + (self.width - 1 if self._is_steady else 1))
        last = max(self.width, last)
        return tuple(range(max(1, last - self.width + 1), last + 1))

    def near_snapshot(self, index: int) -> int:
        """Return the index for `columns` that shows the end of a snapshot, and also the entries after it.

        Otherwise these entries would look deleted. With more than 3 nodes, a small screen shows only 3 columns.
        """
        if self._is_steady or index is UNKNOWN:
            return index
        return index + min(self.width - 3, 2 if len(self.end.nodes) <= 3 else 1)

    def cuts(self, cluster: Cluster) -> tuple[int, ...]:
        """Return the numbers of the rows that get a partition line above them.

        A single crashed node between other rows gets no lines, because they would separate connected nodes.
        """
        side_of = {name: number for number, side in enumerate(sides(cluster)) for name in side}
        present = self._order_in(cluster)
        side = [side_of[name] for name in present]
        down = {it for it in side if side.count(it) > 1 or it in (side[0], side[-1])}
        down -= {side_of[name] for name in present if runs(cluster, name)}
        pairs = pairwise(place for place, name in enumerate(present) if runs(cluster, name) or side[place] in down)
        return tuple(side.index(side[below], above) for above, below in pairs if side[above] != side[below])


def _cut(row: Row, other: str, cluster: Cluster) -> Row:
    """Return the row of a node whose link to `other` is cut in at least one direction."""
    loses_in, loses_out = cluster.is_cut(other, row.name), cluster.is_cut(row.name, other)
    return replace(row, is_cut=True, lost_way="" if loses_in and loses_out else "in" if loses_in else "out")


def is_beyond_commit(node: Node, index: int) -> bool:
    """Return whether a node doesn't count its entry `index` as committed."""
    commit = node.committed_at_crash if node.status is CRASHED else node.commit_index
    return commit is not UNKNOWN and index > commit


def _last_index(cluster: Cluster) -> int:
    return max(
        (node.log.last_index for node in cluster.nodes.values() if node.log.last_index is not UNKNOWN), default=0
    )


def _last_deleted(timeline: Timeline) -> int:
    """Return the highest index that the first deletion of a run removes, or 0."""
    events = map(timeline.event, timeline.postings("LogTruncated")[:1])
    return next((it.last_index for it in events if isinstance(it, e.LogTruncated) and it.last_index is not UNKNOWN), 0)


def _log_width(start: Cluster, last_index: int, longest: int) -> int:
    """Return how many entries the pictures of a run show. Long commands need wide cells."""
    only_terms = {it.text for node in start.nodes.values() for it in node.log.between(1, COLUMNS)} == {""}
    last = max(_last_index(start), last_index)  # A log gets shorter if its node deletes entries.
    if (3 if only_terms else COLUMNS) < _last_index(start) <= MANY:  # Even the smallest screen has room for 3 entries.
        return min(MANY, max(COLUMNS + 1, last))
    return min(COLUMNS if longest < 6 else 4 if longest == 6 else 3, max(3, last or COLUMNS))


def _longest(cluster: Cluster, short: ShortCommands) -> int:
    """Return the length of the longest command among the last entries."""
    last = _last_index(cluster)
    logs = (node.log for node in cluster.nodes.values() if node.log.last_index == last)
    return max(
        (len(short(_command(it))) for log in logs for it in log.between(max(1, last - COLUMNS), last)), default=0
    )


def _command(entry: Entry) -> str:
    """Return a client's command, or "" for Raft's own entries. If only the size is known, "12 bytes" becomes "12 B"."""
    return "" if entry.kind in ("config", "noop") else re.sub(r" bytes$", " B", entry.text)


def _change(cluster: Cluster, node: Node, entry: Entry) -> str:
    """Return what a membership entry does to the voters, such as "+n4"."""
    if added := re.fullmatch(r"member add (n\d+) \w+ \S+", entry.text):  # not translated
        return f"+{added[1]}"  # etcd's entry names only the added node, and not all voters.
    new = Config.parse(entry.text)
    if new.outgoing:
        return JOINT
    earlier = [it.first_config for it in cluster.nodes.values() if it.first_config and it.first_config.voters][:1]
    earlier += [node.snapshot.config] if node.snapshot else []
    earlier += [Config.parse(it.text) for it in node.log if it.kind == "config" and it.index < entry.index]
    if not (earlier and earlier[-1] and earlier[-1].voters and new.voters):
        return MEMBERS
    old = earlier[-1]
    if not old.outgoing and {*old.voters} - {*new.learners} == {*new.voters} and {*old.learners} != {*new.learners}:
        return LEARNER
    changes = [f"{'+' if it in new.voters else '-'}{short_name(it)}" for it in {*old.voters} ^ {*new.voters}]
    return tr_as("entry", "new") if old.outgoing or len(changes) > 2 else " ".join(sorted(changes)) or MEMBERS


def shortened(text: str) -> str:
    """Return the text, cut to at most `LONGEST` characters. A text that was cut ends with "…"."""
    return text if len(text) <= LONGEST else text[: LONGEST - 1] + "…"


def snapshot_text(last: int) -> str:
    """Return the range of entries that a snapshot replaces, such as "1–15"."""
    if last is UNKNOWN:
        return "1–?"
    return f"1–{last}" if last > 1 else "1"


def short_name(name: str) -> str:
    """Return a node's name in at most 3 characters, such as "L1" for "leader1". A final "+" is kept."""
    if re.fullmatch(r"[1-9a-f][0-9a-f]{11,}\+*", name):  # People recognize a long ID by its first characters.
        return name[:2] + "+" if name.endswith("+") else name[:3]
    if port := re.fullmatch(r"127\.0\.0\.1:(\d\d)(379|380|\d00)", name):
        # A local etcd cluster often uses the ports 12380, 22380 and 32380.
        return ":" + port[1]
    if subnet := re.fullmatch(r"10\.0\.([1-9])\.(\d+)(:\d+)?", name):  # In a cloud, often only the subnets differ.
        return subnet[1] + f".{subnet[2]}"[-2:]
    if re.fullmatch(r"127\.0\.0\.1:\d\d+", name):  # On one machine, only the ports differ.
        return ":" + name[-2:]
    if address := re.fullmatch(r"\d+\.\d+\.(\d\.\d)(:\d+)?", name):  # There is room for the subnet, too.
        return address[1]
    if address := re.fullmatch(r"\d+\.\d+\.\d+(\.\d+)(:\d+)?", name):
        return address[1][-3:]
    if len(name) > 3 and name.endswith("+"):
        return short_name(original_name(name))[-2:] + "+"
    return name if len(name) <= 3 else name[0].upper() + "".join(it for it in name[-2:] if it.isdecimal())


def _partitions(timeline: Timeline, *, forgets_repaired: bool) -> dict[int, list[list[str]]]:
    """Return the position and the sides of each partition in a run.

    With `forgets_repaired`, a partition of a whole network replaces all earlier partitions.
    """
    found: dict[int, list[list[str]]] = {}
    for position in timeline.postings("CommandGiven"):
        event = timeline.event(position)
        if isinstance(event, e.CommandGiven) and isinstance(event.command, Partition):
            if forgets_repaired and found and len(sides(timeline.state(position - 1))) == 1:
                found.clear()
            found[position] = sides(timeline.state(timeline.index_at(event.at_us)))
    return found


def side_by_side(names: list[str], groups: Sequence[list[list[str]]]) -> list[str]:
    """Sort the nodes so that the nodes on the same side of a partition are neighbours.

    If no order suits all partitions, prefer the newest partition. With more than 7 nodes, don't sort at all.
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
