"""Define an animation, and make the pictures from which it is built."""

from __future__ import annotations

import re
from bisect import bisect_right
from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, PRE_CANDIDATE
from raftlab.core.quorum import configuration, counted_voters
from raftlab.language import tr
from raftlab.scene.marks import Marks
from raftlab.scene.picture import HAS_VOTED, LONGEST, NEWER_LOG, NO, Bar, Picture
from raftlab.scene.reach import config_of, groups, share_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Client, Row
    from raftlab.scene.stage import Stage


class Flight(Struct, frozen=True):
    """An animated message between two nodes, or between a client and a node.

    Attributes:
        kind: This is "ask", "vote", "no", "entry", "snapshot", "term" or "value". Confirmations also use "vote".
        term: The sender's term gives the message its colour, even if the message has an older entry.
        back: If true, the message flies to a leader, a candidate or a client.
        after_ms: The message leaves after this delay.
        is_slow: If true, the message stays in the picture because it hasn't arrived. So it gets no whole arrow.
        is_late: If true, the message doesn't change its receiver in this beat.
        replaces: The receiver deletes these entries when the message arrives. Each is a pair (index, term).
        stays: If true, the message stops just before its receiver, and stays in the picture.
        is_lost: If true, the message ends at a partition line.
        is_paired: If true, the picture has a request and its answer. Each gets its own lane.
    """

    kind: str
    source: str
    target: str
    text: str
    term: int = 1
    back: bool = False
    after_ms: int = 0
    is_late: bool = False
    replaces: tuple[tuple[int, int], ...] = ()
    stays: bool = False
    is_paired: bool = False
    is_slow: bool = False
    is_lost: bool = False

    @property
    def name(self) -> str:
        """Return a name that tells the messages of a beat apart, such as "vote n2 n1"."""
        return f"{self.kind} {self.source} {self.target}"

    def avoids_links(self, picture: Picture) -> bool:
        """Return whether this higher term goes between two rivals, with the broken links of three nodes in its way."""
        rivals = {it.name for it in picture.rows if it.role != "follower"}
        is_alone = self.kind == "term" and self.stays and not self.is_paired
        return is_alone and {self.source, self.target} <= rivals and len(picture.rows) == 3 and bool(picture.broken)


class Act(Struct, frozen=True):
    """The animation of one beat: its first picture, its last picture, and the messages that fly in between."""

    start: Picture
    end: Picture
    flights: tuple[Flight, ...] = ()

    def changed(self, change: Callable[[Picture], Picture]) -> Act:
        """Return the animation with the same change in both pictures."""
        return Act(change(self.start), change(self.end), self.flights)


class Director:
    """Makes the pictures of one run, from which the animations are built."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.timeline = stage.timeline

    def before(self, position: int) -> int:
        """Return the position of the last event before the step that contains `position`."""
        timeline = self.timeline
        # A recording doesn't mark its steps. So a step also begins wherever the time changes.
        earlier = timeline.index_at(timeline.time_of(position) - 1)
        return max(0, timeline.step_start(position) - 1, earlier)

    def after(self, position: int) -> int:
        """Return the position of the last event in the step that contains `position`."""
        timeline = self.timeline
        last = timeline.index_at(timeline.time_of(position))
        while position < last and not timeline.event(position + 1).starts_step:
            position += 1
        return position

    def show(
        self,
        position: int,
        lit: int = 0,
        *,
        near: int = 0,
        about: Collection[str] = (),
        bars: tuple[Bar, ...] = (),
        client: Client | None = None,
    ) -> Picture:
        """Return the picture of the cluster after the event at `position`.

        The entry with the index `lit` is highlighted. The entry `near` is visible, but not highlighted.
        If `about` names some nodes, all other nodes are dimmed, except in a recording.
        """
        cluster = self.timeline.state(position)
        columns = self.stage.columns(cluster, near or lit)
        rows = self.stage.rows_at(position, columns)
        if about and not self.stage.is_own_raft:
            rows = tuple(row if row.name in about else replace(row, is_dim=True) for row in rows)
        return Picture(
            rows, columns=columns, lit=lit, cuts=self.stage.cuts(cluster), longest=self.stage.longest,
            position=position, config=configuration(cluster), bars=bars, client=client,
        )  # fmt: skip

    def step(self, position: int, *, near: int = 0, about: Collection[str] = ()) -> Act:
        """Return the pictures before and after the step that contains `position`. No message flies."""
        before, after = self.before(position), self.after(position)
        return Act(self.show(before, near=near, about=about), self.show(after, near=near, about=about))

    def state(self, position: int) -> Cluster:
        """Return the cluster after the event at `position`."""
        return self.timeline.state(position)

    def with_candidates(self, picture: Picture, position: int) -> Picture:
        """Return a picture in which the candidates of the highest term still look like candidates."""
        nodes = self.state(position).nodes.values()
        term = max(it.current_term for it in nodes)
        names = [it.name for it in nodes if it.role is CANDIDATE and it.current_term == term]
        return with_changed_rows(picture, names, lambda row: replace(row, role="candidate"))

    def with_votes(self, picture: Picture, position: int, node: str) -> Picture:
        """Return the picture with the votes and refusals that a candidate has counted."""
        cluster = self.state(position)
        yes = counted_voters(cluster.nodes[node])
        no = tuple(name for name in cluster.nodes[node].votes if name not in yes)
        is_pre = cluster.nodes[node].role is PRE_CANDIDATE
        return asking(replace(picture, refused=no), cluster, node, yes, is_pre=is_pre)

    def with_rivals(self, picture: Picture, candidate: str) -> Picture:
        """Return the picture with the bars of the other candidates in the same term. Their votes get no arrows."""
        cluster, bars = self.state(picture.position), picture.bars
        for it in cluster.nodes.values():
            is_rival = it.role is CANDIDATE and it.current_term == cluster.nodes[candidate].current_term
            if is_rival and it.name != candidate and it.votes is not UNKNOWN:
                own = majority_bars(cluster, it.name, counted_voters(it), it.current_term, "votes")
                bars += tuple(replace(bar, has_votes=False) for bar in own)
        return replace(picture, bars=bars)

    def with_reasons(self, picture: Picture, candidate: str) -> Picture:
        """Return the picture with the reason for each refusal. If the logs are the reason, mark their last entries."""
        term = self.state(picture.position).nodes[candidate].current_term
        refusals = self.timeline.postings("VoteRefused")
        count, reasons = bisect_right(refusals, picture.position), dict[str, str]()
        for position in refusals[max(0, count - len(picture.rows) ** 2) : count]:  # Each node can refuse each other.
            event = self.timeline.event(position)
            assert isinstance(event, e.VoteRefused)
            if event.node in picture.refused and (event.candidate, event.term, event.pre) == (candidate, term, False):
                reasons[str(event.node)] = refusal_words(event, self.state(position))
        newer = [name for name, words in reasons.items() if words == NEWER_LOG]
        marked = Marks(compared=(candidate, *newer) if newer else ())
        return replace(picture, reasons=tuple(reasons.items()), marked=marked)

    def reach_bars(self, cluster: Cluster, node: str, reachable: Collection[str]) -> tuple[Bar, ...]:
        """Return the bars which show that one node reaches the nodes `reachable`."""
        bars = majority_bars(cluster, node, reachable, cluster.nodes[node].current_term or 0, "reaches")
        return tuple(replace(it, title="", has_ticks=False) for it in bars)

    def entry_bars(
        self, cluster: Cluster, node: str, have: Sequence[str], index: int, coming: Collection[str] = ()
    ) -> tuple[Bar, ...]:
        """Return a leader's bars for one entry. The nodes `have` have confirmed it, and `coming` will confirm it."""
        term = cluster.nodes[node].log.term_at(index) or cluster.nodes[node].current_term
        return majority_bars(cluster, node, have, term, "confirmed", coming)

    def entry_flights(self, cluster: Cluster, node: str, to: Sequence[str], index: int) -> tuple[Flight, ...]:
        """Return the messages in which a leader sends one entry to the nodes `to`."""
        entry = cluster.nodes[node].log.entry(index)
        text = tr("entry {index}", index=index) if entry is None else short_entry(entry)
        return tuple(Flight("entry", node, name, text, cluster.nodes[node].current_term) for name in to)


def short_entry(entry: Entry) -> str:
    """Return the label of an entry in a message: its command, or "entry 7" if the command is empty or too long."""
    return entry.text if 0 < len(entry.text) <= LONGEST else tr("entry {index}", index=entry.index)


def landed(picture: Picture, flight: Flight) -> Picture:
    """Return the picture after one message has arrived: its vote is counted, or its entry is stored.

    If the message replaces entries, cross out the old entries, and don't store the new ones yet.
    """
    if flight.is_late:
        return picture
    if flight.replaces:
        return crossed_out(_following(picture, flight.target, flight.source), (flight.target,), flight.replaces)
    if flight.kind == "entry":
        return with_copied_log(picture, flight.source, {flight.target})
    if flight.kind != "vote":
        return picture
    bars = tuple(_counted(bar, flight.source) if bar.node == flight.target else bar for bar in picture.bars)
    return replace(picture, bars=bars)


def _following(picture: Picture, name: str, leader: str) -> Picture:
    """Return the picture in which a node has taken its leader's higher term, and so is a follower."""
    row, sender = picture.row(name), picture.row(leader)
    if row is None or sender is None or (row.term or 0) >= (sender.term or 0):
        return picture
    return with_changed_rows(
        picture, (name,), lambda it: replace(it, term=sender.term, role="follower", is_passed_candidate=False)
    )


def _counted(bar: Bar, name: str) -> Bar:
    """Return the bar after it has counted one more node. The number in its label rises, too."""
    if name not in bar.voters or name in bar.counted:
        return bar
    counted = (*bar.counted, name)
    label = re.sub(rf"\b{len(bar.counted)}\b", str(len(counted)), bar.label, count=1)
    return replace(bar, counted=counted, coming=max(0, bar.coming - 1), label=label)


def majority_bars(
    cluster: Cluster, node: str, counted: Collection[str], term: int, what: str, coming: Collection[str] = ()
) -> tuple[Bar, ...]:
    """Return a node's majority bar. During joint consensus, return one bar each for the old and the new voters.

    `what` picks the label from `reach.share_of`, such as "votes". The answers of the nodes `coming` are on their way.
    """
    bars = []
    for title, group in groups(config_of(cluster, node)):
        have = tuple(name for name in counted if name in group)
        kind = what
        if title:  # "old" or "new"
            kind = f"{what}-{title}" if what in ("reaches", "confirmed") else title
        elif what == "reaches" and len(group) < len(cluster.nodes):
            kind = "reaches-voters"
        label = share_of(len(have), len(group), kind, node=node, term=term)
        on_the_way = sum(name in group for name in coming)
        bars.append(Bar(node, group, have, term, label, on_the_way, has_votes=what in ("votes", "pre-votes")))
    return tuple(bars)


def asking(picture: Picture, cluster: Cluster, node: str, yes: Collection[str], *, is_pre: bool) -> Picture:
    """Return the picture with a candidate and its bar. With `is_pre`, the node asks only for pre-votes."""
    bars = majority_bars(cluster, node, yes, cluster.nodes[node].current_term or 0, "pre-votes" if is_pre else "votes")
    picture = with_roles(replace(picture, bars=bars), {node: "candidate"})
    return with_changed_rows(picture, (node,), lambda row: replace(row, is_pre_candidate=is_pre))


def with_roles(picture: Picture, roles: dict[str, str]) -> Picture:
    """Return the picture with these roles for some nodes. These nodes are no longer dimmed."""
    return with_changed_rows(
        picture, roles, lambda row: replace(row, role=roles[row.name], is_dim=False, is_pre_candidate=False)
    )


def with_copied_log(picture: Picture, source: str, targets: Collection[str]) -> Picture:
    """Return the picture after the nodes in `targets` have copied the log of `source`."""
    log = next((row.log for row in picture.rows if row.name == source), ())
    return with_changed_rows(picture, targets, lambda row: replace(row, log=log, last=None, remark=""))


def crossed_out(picture: Picture, names: Collection[str], lost: Collection[tuple[int, int]]) -> Picture:
    """Return the picture with some entries of these nodes crossed out. `lost` has the index and term of each."""

    def cross_out(row: Row) -> Row:
        log = tuple(it.crossed_out() if (it.index, it.term) in lost else it for it in row.log)
        return replace(row, log=log)

    return with_changed_rows(picture, names, cross_out)


def with_changed_rows(picture: Picture, names: Collection[str], change: Callable[[Row], Row]) -> Picture:
    """Return the picture with the same change in the rows of these nodes."""
    return replace(picture, rows=tuple(change(row) if row.name in names else row for row in picture.rows))


def with_old_logs(rows: Iterable[Row], old: Picture) -> tuple[Row, ...]:
    """Return the rows, with the logs that their nodes have in an older picture."""
    return tuple(row.with_log_of(old.row(row.name) or row) for row in rows)


def refusal_words(refusal: e.VoteRefused, cluster: Cluster) -> str:
    """Return the label of a refusal. It names a reason only if the state proves it, because a rule can be off."""
    voter, log = cluster.nodes[str(refusal.node)], cluster.nodes[refusal.candidate].log
    if refusal.reason == "voted" and voter.voted_for not in (UNKNOWN, None, refusal.candidate):
        return HAS_VOTED
    own, other = (voter.log.last_term, voter.log.last_index), (log.last_term, log.last_index)
    return NEWER_LOG if refusal.reason == "log" and UNKNOWN not in (*own, *other) and own > other else NO
