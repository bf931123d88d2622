"""Make the picture for any single event of a run.

This module doesn't look for beats first. So it is fast even if the run has a million events.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, PRE_CANDIDATE, REMOVED, UP, original_name
from raftlab.core.quorum import committed_index, counted_voters, voters_of
from raftlab.language import tr
from raftlab.scene.acts.director import Flight
from raftlab.scene.evidence import evidence, first_proven, given_votes, kept_vote
from raftlab.scene.picture import ASK, NO, PRE_ASK, UNTOLD, Bar, Picture, Row
from raftlab.scene.reach import config_of, groups, own_copy, share_of, sides
from raftlab.scene.row_order import side_by_side
from raftlab.scene.scene import Flying, Scene
from raftlab.scene.stage import FEWEST_COLUMNS, Stage
from raftlab.view.new_ids import id_label

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.events import Event
    from raftlab.core.log import Log
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline

_HALFWAY: Final = 0.5
"""A message that was just sent appears halfway between its sender and its receiver."""
_MOST_PARTITIONS: Final = 8
"""Only the first 8 partitions of a run decide the order of the nodes in the picture."""


class _KnownCommits:
    """Finds out which entries are committed, using only the state of the nodes at one moment."""

    def __init__(self) -> None:
        self._logs: list[tuple[int, Log]] = []

    def use(self, cluster: Cluster) -> None:
        """Use the state of this cluster for the next calls of `has`."""
        nodes = [node for node in cluster.nodes.values() if node.log.last_index is not UNKNOWN]
        self._logs = [(committed_index(cluster, node), node.log) for node in nodes]

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Return whether any node knows that this entry is committed."""
        return any(index <= committed and log.term_at(index) == term for committed, log in self._logs)


class Moments:
    """Makes a scene for any event of a run. `partitions` has the positions of the events that cut the network.

    The nodes in `restored` got their ID from a restore.
    """

    def __init__(self, timeline: Timeline, partitions: Sequence[int] = (), restored: Collection[str] = ()) -> None:
        self.timeline, self.restored = timeline, restored
        self._commits = _KnownCommits()
        self._first_proven = first_proven(timeline) if timeline.header.is_own_raft else None
        ends = (timeline.index_at(timeline.time_of(position)) for position in partitions[:_MOST_PARTITIONS])
        last = timeline.state(len(timeline) - 1).nodes
        names = list(last) or list(timeline.header.nodes)
        if timeline.header.has_real_times:  # Log files name nodes in any order, and some files can be missing.
            configs = (node.config for node in last.values() if node.config is not UNKNOWN)
            names = sorted({*names, *(name for config in configs for name in config.voters)})
        order = side_by_side(names, [sides(timeline.state(position)) for position in ends])
        self._stage = Stage(timeline, self._commits, order)
        self._is_from_log_files = timeline.header.has_real_times and not self._stage.is_own_raft

    def scene(self, position: int, sentence: str, reason: str = "", cluster: Cluster | None = None) -> Scene:
        """Return the scene after an event, with bars for the votes or confirmations that a node is counting.

        Pass a `cluster` if you know more about the nodes than the events say.
        """
        if position < 0:
            picture = Picture(tuple(Row(name, term=None) for name in self._stage.order))
            return _still(sentence, reason, picture)
        cluster = cluster or self.timeline.state(position)
        event = self.timeline.event(position)
        self._commits.use(cluster)
        if broken := self._proven_by(position, event):
            return _still(sentence, reason, self._proof_picture(broken, cluster, position))
        if self._is_from_log_files:
            picture = self._picture_from_log_files(cluster, position, event)
        else:
            picture = self._picture(cluster, event, self._rows(cluster, position, event))
        if isinstance(event, e.NodeObserved) and event.keeps_vote():
            picture = kept_vote(picture.rows, event)
        about = {name for bar in picture.bars for name in (bar.node, *bar.counted)} | _parties(event)
        if about and not self._stage.is_own_raft:
            picture = picture.with_each_row(lambda row: replace(row, is_dim=row.name not in about))
        return _still(sentence, reason, picture, _flying(event, picture))

    def _picture(self, cluster: Cluster, event: Event, rows: tuple[Row, ...]) -> Picture:
        """Return the picture with these rows, and with the bars of the event."""
        votes = _votes(cluster, event, counts_unarrived=self._stage.is_own_raft)
        rows, bars = _with_all_candidates(rows, cluster, votes), votes or _confirmations(cluster, event)
        return Picture(rows, bars, self._columns(cluster, event), _entry_of(event), cuts=self._stage.cuts(cluster))

    def _picture_from_log_files(self, cluster: Cluster, position: int, event: Event) -> Picture:
        """Return the picture of a real cluster. It shows only as much as the log files say."""
        removed = _removed_to_draw(cluster, event)
        cluster = _as_crashed(cluster, removed, event.at_us)  # A removed node would get no row.
        make_rows = self._rows if "entries" in self.timeline.header.knows else self._rows_without_entries
        rows = self._with_membership(make_rows(cluster, position, event), cluster, position, removed)
        picture = replace(self._picture(cluster, event, rows), is_from_log_files=True)
        knows_voters = any(it.config is not UNKNOWN and it.config.voters for it in cluster.nodes.values())
        return picture if knows_voters else replace(picture, bars=())

    def _columns(self, cluster: Cluster, event: Event) -> tuple[int, ...]:
        """Return the last columns. If a narrow screen would hide an entry of the event, end at the event's entries."""
        columns, last = self._stage.columns(cluster), _entry_of(event)
        first = event.entries[0].index if isinstance(event, e.EntriesAppended) and last else last
        if not 0 < first < columns[-FEWEST_COLUMNS]:
            return columns
        start = max(1, last - len(columns) + 1)
        return tuple(range(start, start + len(columns)))

    def _rows(self, cluster: Cluster, position: int, event: Event) -> tuple[Row, ...]:
        unknown = {name for name, node in cluster.nodes.items() if node.log.last_index is UNKNOWN}
        return _with_unknown_logs(self._stage.rows(cluster, position, self._columns(cluster, event)), unknown)

    def _rows_without_entries(self, cluster: Cluster, position: int, event: Event) -> tuple[Row, ...]:
        """Return rows that say only where each log ends. A snapshot alone would look like the whole log."""
        unknown = {name for name, node in cluster.nodes.items() if UNKNOWN in (node.log.last_index, node.log.last_term)}
        if isinstance(event, e.SnapshotTaken):  # The log can go on after the snapshot.
            unknown.add(str(event.node))
        rows = self._stage.rows(cluster, position, ())
        rows = tuple(replace(row, snapshot=0, last=None if row.name in unknown else row.last) for row in rows)
        return _with_unknown_logs(rows, unknown)

    def _proof_picture(self, broken: e.InvariantBroken, cluster: Cluster, position: int) -> Picture:
        """Return the picture for an event that reports a broken rule, or helps to prove it."""
        picture = evidence(self._stage, broken, position)
        about = {self.timeline.event(at).node for at, _ in broken.proofs} | {bar.node for bar in picture.bars}
        usual = {row.name: row for row in self._stage.rows(cluster, position, picture.columns)}

        def with_crash(row: Row) -> Row:
            """Show a crash that `cluster` has, although no event has reported it yet."""
            down = usual.get(row.name)
            if down is None or down.status != "crashed" or row.name in about:
                return row
            # A picture without columns hides the logs, or shows only their ends. A crashed node must do the same.
            return down if picture.columns else replace(down, last=row.last, snapshot=row.snapshot)

        return replace(picture.with_each_row(with_crash), has_rows_only=not picture.bars)

    def _with_membership(
        self, rows: tuple[Row, ...], cluster: Cluster, position: int, removed: list[str]
    ) -> tuple[Row, ...]:
        """Mark the learners, the removed nodes and the nodes with a new ID, as far as log files show them."""
        # A starting node logs its voters one by one. So a node that isn't in the list yet can still be a voter.
        learners = {name for node in cluster.nodes for name in config_of(cluster, node).learners}
        if cluster.leaders():  # The leader can be from another cluster, so we also check each node's own voters.
            known = (node for node in cluster.nodes.values() if node.config is not UNKNOWN)
            learners |= {node.name for node in known if node.name not in voters_of(node.config)}
        rows = tuple(replace(row, is_learner=row.is_learner and row.name in learners) for row in rows)
        rows = tuple(row for row in rows if not self._has_other_id_now(row.name, cluster, position))
        gone, drawn = {*removed, *self._removed_and_down(cluster, position)}, [row.name for row in rows]
        return tuple(
            replace(row, is_removed=row.name in gone, identity=id_label(row.name, drawn, self.restored)) for row in rows
        )

    def _has_other_id_now(self, name: str, cluster: Cluster, position: int) -> bool:
        """Return whether a node is down, and has started with another ID since then. A restore keeps both rows."""
        same = [it for it in cluster.nodes.values() if original_name(it.name) == original_name(name)]
        if len(same) < 2 or cluster.nodes[name].status is not CRASHED or any(it.name in self.restored for it in same):
            return False
        if any(it.status is UP for it in same):
            return True
        crashed = (
            self.timeline.event(it).node for it in reversed(self.timeline.postings("NodeCrashed")) if it <= position
        )
        return next((it for it in crashed if it and original_name(it) == original_name(name)), name) != name

    def _removed_and_down(self, cluster: Cluster, position: int) -> set[str]:
        """Return the removed nodes that are down, such as after a failed start. Leave out a node that has rejoined."""
        removed = {self.timeline.event(it).node for it in self.timeline.postings("NodeRemoved") if it <= position}
        running = [it for it in cluster.nodes.values() if it.status is UP]
        listed = {name for it in running if it.config is not UNKNOWN for name in it.config.members()}
        down = (it.name for it in cluster.nodes.values() if it.status is CRASHED)
        return {it for it in down if it in removed and listed and it not in listed}

    def _proven_by(self, position: int, event: Event) -> e.InvariantBroken | None:
        """Return the report of a broken rule, if the event is this report or one of its proofs."""
        if isinstance(event, e.InvariantBroken):
            return event if event.proofs else None
        if self._first_proven is None:
            return None
        _, broken = self._first_proven
        return broken if position in dict(broken.proofs) else None


def _still(sentence: str, reason: str, picture: Picture, flying: tuple[Flying, ...] = ()) -> Scene:
    return Scene(sentence, reason, picture, picture, 1.0, flying, (), 0, 0)


def _as_crashed(cluster: Cluster, names: Sequence[str], at_us: int) -> Cluster:
    """Return the cluster as it would be if these nodes had crashed."""
    for name in names:
        cluster = cluster.copy()
        cluster.nodes[name].status = UP
        e.NodeCrashed(at_us, name, None, None).evolve(cluster)
    return cluster


def _with_unknown_logs(rows: tuple[Row, ...], unknown: Collection[str]) -> tuple[Row, ...]:
    """Label the logs of the `unknown` nodes. Beside other logs, they would look empty."""
    if not Picture(rows).has_logs:
        return rows
    return tuple(replace(row, last=UNTOLD) if row.name in unknown and not row.snapshot else row for row in rows)


def _with_all_candidates(rows: tuple[Row, ...], cluster: Cluster, votes: Sequence[Bar]) -> tuple[Row, ...]:
    """Draw every candidate as a candidate, even one that can't win. A screen shows each role beside the picture."""
    asking = {it.name for it in cluster.nodes.values() if it.status is UP and it.role in (CANDIDATE, PRE_CANDIDATE)}
    asking |= {bar.node for bar in votes}
    return tuple(
        replace(row, role="candidate", is_role_unknown=False) if row.name in asking and row.role == "follower" else row
        for row in rows
    )


def _votes(cluster: Cluster, event: Event, *, counts_unarrived: bool) -> tuple[Bar, ...]:
    """Return a bar of votes for a new leader, and for each candidate that can still win or takes part in the event.

    With `counts_unarrived`, a bar also includes the votes that haven't reached the candidate yet.
    """
    won = event.node if isinstance(event, e.BecameLeader) else None
    top = max((node.current_term for node in cluster.leaders()), default=0)
    parties = _parties(event)
    return tuple(
        bar
        for node in cluster.nodes.values()
        if UNKNOWN not in (node.votes, node.current_term) and node.status is UP
        if node.name == won
        or (node.role in (CANDIDATE, PRE_CANDIDATE) and (node.current_term > top or node.name in parties))
        for bar in _for_each_group(cluster, _vote_bar(cluster, node, counts_unarrived=counts_unarrived))
    )


def _vote_bar(cluster: Cluster, node: Node, *, counts_unarrived: bool) -> Bar:
    voters = tuple(voters_of(config_of(cluster, node.name)))
    yes = tuple(name for name in counted_voters(node) if name in voters)
    if counts_unarrived and node.role is CANDIDATE:
        vote = (node.current_term, node.name)
        nodes = sorted(cluster.nodes.values(), key=lambda it: it is not node)
        yes = tuple(it.name for it in nodes if (it.current_term, it.voted_for) == vote)
        return given_votes(node.name, voters, yes, node.current_term)
    kind = "pre-votes" if node.role is PRE_CANDIDATE else "votes"
    return Bar(node.name, voters, yes, node.current_term, share_of(len(yes), len(voters), kind))


def _confirmations(cluster: Cluster, event: Event) -> tuple[Bar, ...]:
    """Return the bars that show which nodes have confirmed an entry. A joint configuration has two bars."""
    leader = cluster.leader()
    if leader is None or not leader.progress or leader.log.last_index is UNKNOWN:
        return ()
    done = isinstance(event, e.CommitAdvanced) and event.node == leader.name
    index = leader.commit_index if done else leader.commit_index + 1
    term = leader.log.term_at(index)
    if index > leader.log.last_index or not term:
        return ()
    voters = tuple(voters_of(config_of(cluster, leader.name)))
    others = [name for name in voters if name != leader.name and name in leader.progress]
    own = own_copy(leader, index) if leader.name in voters else ()
    have = (*own, *(name for name in others if leader.progress[name].match_index >= index))
    blocked = leader.current_term if term != leader.current_term and not done else 0
    title = tr("majority isn't enough") if blocked else tr("majority")
    label = share_of(len(have), len(voters), "confirmed-entry", index=index)
    return _for_each_group(cluster, Bar(leader.name, voters, have, term, label, blocked=blocked, title=title))


def _for_each_group(cluster: Cluster, bar: Bar) -> tuple[Bar, ...]:
    """Return the bar. During joint consensus, split it in two, because old and new voters each need a majority."""
    found = []
    for title, group in groups(config_of(cluster, bar.node)):
        have = tuple(name for name in bar.counted if name in group)
        label = share_of(len(have), len(group), title)
        found.append(replace(bar, voters=group, counted=have, label=label) if title else bar)
    return tuple(found)


def _parties(event: Event) -> set[str]:
    """Return the nodes that an event is about."""
    if event.node is None:
        return set()
    others = (getattr(event, name, None) for name in ("to", "sender", "peer", "voter", "candidate", "leader"))
    return {event.node, *(name for name in others if isinstance(name, str))}


def _removed_to_draw(cluster: Cluster, event: Event) -> list[str]:
    """Return the removed nodes that have run and that no node has replaced, and those that the event names."""
    text = event.text if isinstance(event, e.SourceNoted) else ""
    names = _parties(event) | set(re.findall(r"[\w@+-]+(?:[.:][\w@+-]+)*", text))
    newest = {original_name(name): cluster.nodes[name] for name in sorted(cluster.nodes)}
    names |= {node.name for node in newest.values() if node.current_term is not UNKNOWN}
    return [name for name, node in cluster.nodes.items() if node.status is REMOVED and name in names]


def _entry_of(event: Event) -> int:
    """Return the index of the entry that an event is about, or 0."""
    if entries := appended_by(event):
        return entries[-1].index
    return event.index if isinstance(event, e.CommitAdvanced | e.EntryApplied) else 0


def _flying(event: Event, picture: Picture) -> tuple[Flying, ...]:
    """Return the message that an event sends, placed halfway to its receiver. Other events give an empty tuple."""
    if not (isinstance(event, e.MessageSent) and picture.row(str(event.node)) and picture.row(event.to)):
        return ()
    kind, text = _short_look(event.message, str(event.node))
    in_front = {row.name for row in picture.rows if row.role != "follower"}
    back = event.to in in_front and event.node not in in_front
    flight = Flight(kind, str(event.node), event.to, text, event.message.term or 1, back=back)
    return (Flying(flight, _HALFWAY),)


def _short_look(message: m.Message, node: str) -> tuple[str, str]:
    """Return the `kind` and the `text` of a message from `node`. They say less than those of `acts.messages.look_of`.

    For example, a heartbeat and a snapshot get only a dot.
    """
    if isinstance(message, m.RequestVote | m.PreVote):
        return "ask", PRE_ASK if isinstance(message, m.PreVote) else ASK
    if isinstance(message, m.RequestVoteReply | m.PreVoteReply):
        return ("vote", node) if message.granted else ("no", NO)
    if isinstance(message, m.AppendEntries) and message.entries:
        return "entry", f"#{message.entries[0].index}"
    if isinstance(message, m.AppendEntriesReply):
        return ("vote", node) if message.success else ("no", NO)
    return "value", "·"
