"""Describe a picture of a cluster as plain data: nodes, logs, majority bars and a client. Other modules draw it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.log import UNKNOWN
from raftlab.core.quorum import majority
from raftlab.language import tr, tr_as
from raftlab.scene.marks import Marks
from raftlab.scene.reach import share_of

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.model import Config
    from raftlab.core.scenario import Diagram

COLUMNS: Final = 5
"""A picture normally shows at most this many entries of each log."""
MOST_ON_MAP: Final = 7
"""A map of links has room for this many nodes. We also try each order of them, which takes seconds for 9 nodes."""
LONGEST: Final = 8
"""A command with more characters than this is shortened."""
MEMBERS: Final = tr_as("entry", "voters")
LEARNERS: Final = tr_as("entry", "learners")
LEARNER: Final = tr_as("entry", "{node} learner")
JOINT: Final = tr_as("entry", "old+new")
"""Membership entries have these labels. `JOINT` is for an entry with both the old and the new voters."""
IS_DONE: Final = tr_as("request", "is done")
WRONG_COMMIT: Final = tr("commits by mistake")
ASK: Final = tr_as("flight", "vote?")
YES: Final = tr_as("flight", "yes")
NO: Final = tr_as("flight", "no")
"""These texts label a vote request and its two possible answers."""
PRE_ASK: Final = tr_as("flight", "pre-vote?")
"""This text takes the place of `ASK` in a PreVote round."""
IGNORED: Final = tr_as("flight", "ignores it")
"""This text takes the place of `ASK` at a node that has got the request, but sends no answer."""
HAS_VOTED: Final = tr_as("flight", "no: already voted")
NEWER_LOG: Final = tr_as("flight", "no: my log is newer")
"""If there is room, these texts take the place of `NO`."""


Role = Literal["follower", "candidate", "leader", "old", "former"]
"""The role "old" is for an old leader. "former" is for a follower that keeps its place as a candidate or leader."""
Status = Literal["up", "paused", "crashed"]
CellState = Literal["committed", "waiting", "lost"]
"""A "lost" entry is about to be deleted."""


class Request(Struct, frozen=True):
    """The client and the number of a request in a session."""

    client: str
    number: int

    def __str__(self) -> str:
        return f"{self.client} #{self.number}"


class Memory(Struct, frozen=True):
    """A node's state machine: a `value` such as "x = 5", and a client's last request. An empty memory has neither."""

    value: str = ""
    last_request: Request | None = None
    is_wrong: bool = False  # If true, the node has applied one request more than once.
    other: str = ""  # This is the newest of the other keys, such as "z = 4". It ends with "…" if there are more.


class Cell(Struct, frozen=True):
    """One log entry in a picture.

    `text` is a short label. `command` is the client's whole command, for displays that have enough room.
    """

    index: int
    term: int
    text: str
    state: CellState
    starts_term: bool = True
    command: str = ""
    was_committed: bool = False  # Only a broken rule lets a node lose a committed entry.
    effects: tuple[str, ...] = ()  # If `command` is too long, a terminal tries these ever shorter labels before `text`.
    is_skipped: bool = False  # If true, the node has skipped this repeated request.
    request: Request | None = None

    @property
    def skip_mark(self) -> str:
        """Return the sign that comes before the label of a skipped entry, or "" for other entries."""
        return "✗" if self.is_skipped else ""

    @property
    def whole_label(self) -> str:
        """Return the label for displays that have enough room, such as "✗#1 add x 5"."""
        number = f"#{self.request.number} " if self.request else ""
        return self.skip_mark + number + (self.command or self.text)

    def crossed_out(self) -> Cell:
        """Return the entry with the state "lost"."""
        return replace(self, state="lost", was_committed=self.was_committed or self.state == "committed")


class LogEnd(Struct, frozen=True):
    """The index and the term of a log's last entry. A row shows them if it shows no entries."""

    index: int
    term: int

    @property
    def is_entry(self) -> bool:
        """Return False for `EMPTY_LOG` and `UNTOLD`."""
        return self.index not in (0, UNKNOWN)

    def __str__(self) -> str:
        if self.is_entry:
            return tr("{last_index} (term {last_term})", last_index=self.index, last_term=self.term)
        return tr("empty log") if self.index == 0 else tr("last entry not known")


EMPTY_LOG: Final = LogEnd(0, 0)
UNTOLD: Final = LogEnd(UNKNOWN, UNKNOWN)
"""The log files say nothing about the node's Raft log."""


class Row(Struct, frozen=True):
    """One node and its log in a picture. Followers are drawn in one column, and all other nodes to the left of it.

    Attributes:
        snapshot: The node's snapshot replaces the entries up to this index.
        is_learner: If true, the node has no vote.
        is_dim: If true, the node is pale, because the beat isn't about it.
        last: If no entry is visible, this says where the log ends.
        is_cut: If true, a link between this node and the leader or candidate is cut.
        lost_way: If only one direction of this link is cut, this is "in" (to this node) or "out". Otherwise it is "".
        words: A screen reader says this text for a node that doesn't run Raft.
        snapshot_term: This is the term of the snapshot's last entry, or 0 if that term is unknown.
        shows_snapshot_term: If true, the snapshot's label is its term, and not its entries.
        has_longer_snapshot: If true, the real snapshot goes beyond `snapshot`. The word "deleted" replaces the block.
        is_role_unknown: If true, the node runs and is drawn among the followers, but the trace doesn't show its role.
        is_pre_candidate: If true, this candidate asks only for pre-votes.
        is_passed_candidate: If true, this "follower" is really a pre-candidate, or a candidate behind another node.
        timer: The election timer has this part of the longest timeout left. A clock shows this part.
        runs_out_next: If true, the timer is bright, because it will run out before all other election timers.
        time_left: This text beside the log says when the election timer runs out, such as "40 ms".
        commit_index: If this isn't None, the picture shows the node's commit index.
        is_stopped: If true, this "crashed" node is down, but the log files show no crash.
        identity: If a name has several IDs, this text says which node the row is, such as "n3 before the restore".
            In a debugger, it also names a learner.
        unlisted_by: This leader's list of voters lacks the node, although the node's own list has it.
        group: This label says which voters the node belongs to, or gives a fact such as "hasn't joined".
        remark: This text follows the node's last entry, such as "voted for n1".
        memory: If this isn't None, the picture shows the node's state machine.
        fault: This red text names the node's part in a mistake, such as "never won term 2" or "forgot its vote".
        has_newer: If true, the log goes on after the last visible entry.
        is_recorded: If true, the row comes from a recording of a user's own Raft.
        forgot_commit: If true, an entry is dashed, although the node committed this index before its last restart.
    """

    name: str
    role: Role = "follower"
    status: Status = "up"
    term: int | None = 0
    log: tuple[Cell, ...] = ()
    snapshot: int = 0
    is_learner: bool = False
    is_dim: bool = False
    last: LogEnd | None = None
    is_cut: bool = False
    never_ran: bool = False
    words: str = ""
    snapshot_term: int = 0
    shows_snapshot_term: bool = False
    has_longer_snapshot: bool = False
    is_role_unknown: bool = False
    is_removed: bool = False
    identity: str = ""
    is_pre_candidate: bool = False
    timer: float = 0
    runs_out_next: bool = False
    time_left: str = ""
    commit_index: int | None = None
    is_stopped: bool = False
    group: str = ""
    is_passed_candidate: bool = False
    unlisted_by: str = ""
    lost_way: Literal["", "in", "out"] = ""
    remark: str = ""
    memory: Memory | None = None
    fault: str = ""
    has_newer: bool = False
    is_recorded: bool = False
    forgot_commit: bool = False

    @property
    def label(self) -> str:
        """Return the label that says which node this is, and whether it was removed. Most nodes have none."""
        return " · ".join(filter(None, (self.identity, tr("removed") if self.is_removed else "")))

    @property
    def memory_line(self) -> str:
        """Return `memory` in one line, or "" if there is nothing to show."""
        memory = self.memory or Memory()
        done = f"{memory.last_request} {IS_DONE}" if memory.last_request else ""
        return " · ".join(filter(None, (memory.value, memory.other, done)))

    def with_log_of(self, other: Row) -> Row:
        """Return this row with everything that the `other` row shows about its log."""
        return replace(self, log=other.log, last=other.last, has_newer=other.has_newer)

    def filled(self, columns: Sequence[int]) -> int:
        """Return how many of these columns the snapshot and the entries fill."""
        return sum(index <= self.snapshot or any(it.index == index for it in self.log) for index in columns)

    @property
    def has_crown(self) -> bool:
        """Return whether the node is the leader or an old leader."""
        return self.role in ("leader", "old")

    @property
    def is_real_candidate(self) -> bool:
        """Return whether the node asks for votes, and not for pre-votes."""
        return self.role == "candidate" and not self.is_pre_candidate

    @property
    def shown_role(self) -> Role:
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
        forgotten: This voter has forgotten its vote. The vote is crossed out in the first free slot.
        has_votes: If true, each answer gets an arrow. The answers are votes, or they confirm that a node still leads.
        hides_yes: If true, a "yes" has no arrow yet. It would be the only answer below a caption about refusals.
        asked: The candidate has just asked these nodes for their votes.
        has_ticks: If false, the bar counts no votes or confirmations. For example, it counts the reachable nodes.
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
    forgotten: str = ""
    has_votes: bool = False
    asked: tuple[str, ...] = ()
    has_ticks: bool = True
    hides_yes: bool = False

    @property
    def shows_success(self) -> bool:
        """Return whether the bar shows in gold that its answers are enough."""
        return len(self.counted) >= majority(len(self.voters)) and not (self.blocked or self.is_open or self.twice)

    @property
    def shows_block(self) -> bool:
        """Return whether the bar shows that even a majority can't commit the entry."""
        return bool(self.blocked) and not self.is_open

    @property
    def shown_label(self) -> str:
        """Return the label. An open bar only counts nodes if its own label would reveal that it is blocked."""
        return share_of(len(self.counted), len(self.voters), "nodes") if self.is_open and self.blocked else self.label


class Arrow(Struct, frozen=True):
    """A message of an election that stays in the picture. Its `text` is `ASK`, `YES` or `NO`."""

    candidate: str
    voter: str
    text: str
    term: int
    is_pre_vote: bool = False
    is_ignored: bool = False

    @property
    def label(self) -> str:
        """Return the words beside the arrow."""
        if self.is_ignored:
            return IGNORED
        return PRE_ASK if self.is_pre_vote and self.text == ASK else self.text


class Client(Struct, frozen=True):
    """A client in a picture. It sends its request to `node`, and `words` appear beside its name.

    With `has_answer`, the words announce an answer. A lecture can replace them with more exact words.
    With `is_waiting`, the client is a lecture's buyer who has no ticket yet.
    With `has_left`, the client's request has ended, so no line leads to the node.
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
        is_asked: If true, the beat asks a question, whose options need room at the left.
        longest: This is the length of the longest command among the last entries of the run.
        only_ends: If true, a row shows no entries. It only says where the log ends.
        refused: These nodes have refused to vote for the candidate.
        reasons: Each pair is one of these nodes and its answer, such as `HAS_VOTED`.
        ignoring: These nodes have got the candidate's request, but they send no answer.
        late_voters: These nodes have voted for the winner, but their votes haven't arrived.
        frames: Each pair is a label and the nodes that its frame encloses.
        groups: Each pair is a node and its `Row.group`. A pair stays even while a message crosses the node's row.
        voter_lists: These labels name the old and the new voters of a membership change in a lecture.
        deleted: Each pair is a node and an entry that this node has just deleted.
        broken: The link between each pair of nodes is broken, and nothing else in the picture shows this.
        one_way: For these pairs, `broken` or `working` means only the direction from the first to the second node.
        working: The links between these pairs of nodes work. If it has pairs, all other links are broken.
        on_map: This is like `working`, but the links appear on a small map beside the rows.
        repaired: The beat has repaired these links of `on_map`, so the map highlights them.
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
    diagram: Diagram | None = None
    only_ends: bool = False
    has_large_entries: bool = False  # If true, people at the back of a hall must be able to read the entries.
    has_rows_only: bool = False  # If true, no bar or client will appear, so the logs can use their room.
    refused: tuple[str, ...] = ()
    ignoring: tuple[str, ...] = ()
    late_voters: tuple[str, ...] = ()
    reasons: tuple[tuple[str, str], ...] = ()
    marked: Marks = Marks()
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()
    groups: tuple[tuple[str, str], ...] = ()
    voter_lists: tuple[str, ...] = ()
    deleted: tuple[tuple[str, Cell], ...] = ()
    broken: tuple[tuple[str, str], ...] = ()
    one_way: tuple[tuple[str, str], ...] = ()
    working: tuple[tuple[str, str], ...] = ()
    on_map: tuple[tuple[str, str], ...] = ()
    repaired: tuple[tuple[str, str], ...] = ()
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
    def is_recording(self) -> bool:
        """Return whether the picture shows a user's own Raft. No lesson explains such a picture."""
        return any(row.is_recorded for row in self.rows)

    @property
    def restart_note(self) -> str:
        """Return why a committed entry of a recording is dashed, or ""."""
        text = tr("Entries are dashed again because a restart has reset {node}'s commit index.")
        return next((text.format(node=row.name) for row in self.rows if row.forgot_commit), "")

    @property
    def candidate_label(self) -> str:
        """Return the word beside a node that asks for votes or promises."""
        return tr("proposer") if self.has_ballots else tr("candidate")

    @property
    def names_terms(self) -> bool:
        """Return whether an entry can have a label such as "term 2"."""
        return not (self.without_terms or self.has_ballots)

    @property
    def clients(self) -> tuple[Client, ...]:
        """Return `client`, if there is one, and the waiting clients."""
        return (self.client, *self.waiting) if self.client else self.waiting

    @property
    def last_index(self) -> int:
        """Return the highest index that is highlighted, or that has an entry, a deleted entry or a snapshot."""
        ends = (row.log[-1].index if row.log else row.snapshot for row in self.rows)
        return max(0, self.lit, *ends, *(cell.index for _, cell in self.deleted))

    @property
    def has_logs(self) -> bool:
        """Return whether the picture shows anything about the log of a node."""
        return any(row.log or row.last or row.snapshot for row in self.rows)

    @property
    def has_commit_indices(self) -> bool:
        """Return whether the picture shows the commit index of a node."""
        return any(row.commit_index is not None for row in self.rows)

    def fitting_bars(self) -> tuple[Bar, ...]:
        """Return the bars that fit. If room is short, each node keeps only the bar that lacks the most answers."""
        if len(self.bars) <= 3:
            return self.bars
        by_node = {bar.node: [it for it in self.bars if it.node == bar.node] for bar in self.bars}
        return tuple(max(own, key=lambda it: majority(len(it.voters)) - len(it.counted)) for own in by_node.values())

    def is_cut(self, row: Row) -> bool:
        """Return whether to draw a node's cut link. We do this only if exactly one node isn't a follower."""
        return row.is_cut and sum(other.role != "follower" for other in self.rows) == 1

    @property
    def has_common_remark(self) -> bool:
        """Return whether all nodes have the same remark."""
        return all(it.remark and it.remark == self.rows[0].remark for it in self.rows)

    def before_label(self, row: Row, columns: Sequence[int]) -> int:
        """Return how many columns come before a row's label.

        A remark about all nodes or about an old leader follows the longest log, so that it doesn't look like an entry.
        """
        is_last = row.remark and (row.role == "old" or self.has_common_remark)
        return max(it.filled(columns) for it in (self.rows if is_last else [row]))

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
        pre_candidates = {row.name for row in self.rows if row.is_pre_candidate}
        found = {
            (bar.node, name): Arrow(bar.node, name, text, bar.term, bar.node in pre_candidates, name in self.ignoring)
            for bar in self.bars
            if bar.has_votes and bar.node not in followers
            for text, names in ((ASK, bar.asked), (NO, self.refused), (YES, () if bar.hides_yes else bar.counted))
            for name in names
            if name in followers and side[name] == side.get(bar.node) and (text == ASK or name not in down)
        }
        return list(found.values())

    def lost_answers(self) -> list[tuple[str, str]]:
        """Return each voter and candidate between which a vote request arrives, but the way back is broken."""
        ways = ((name, bar.node) for bar in self.bars for name in bar.asked)
        # Without broken links, `one_way` describes the working links.
        return [it for it in ways if it in self.one_way] if self.broken else []

    def with_each_row(self, change: Callable[[Row], Row]) -> Picture:
        """Return the picture with `change(row)` in the place of each row."""
        return replace(self, rows=tuple(map(change, self.rows)))

    def with_frames(self, frames: tuple[tuple[str, tuple[str, ...]], ...]) -> Picture:
        """Return the picture with these frames, if there are any. Their labels need the room of the bars."""
        return replace(self.without_pale_nodes(), frames=frames, bars=()) if frames else self

    def without_pale_nodes(self) -> Picture:
        """Return the picture with all nodes in their full colours."""
        return self.with_each_row(lambda row: replace(row, is_dim=False))


def shortened(text: str) -> str:
    """Return the text, cut to at most `LONGEST` characters. A text that was cut ends with "…"."""
    return text if len(text) <= LONGEST else text[: LONGEST - 1] + "…"


def snapshot_text(last: int) -> str:
    """Return the range of entries that a snapshot replaces, such as "1–15"."""
    if last is UNKNOWN:
        return "1–?"
    return f"1–{last}" if last > 1 else "1"
