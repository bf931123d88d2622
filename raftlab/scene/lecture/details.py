"""Add the details that only a lecture's pictures have: timers, buyers, groups of voters, and a term on each entry."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from msgspec.structs import replace

from raftlab.core.commands import ChangeMembers
from raftlab.core.events import CommandGiven, TimerFired
from raftlab.core.messages import AppendEntries
from raftlab.core.quorum import configuration, voters_of
from raftlab.language import tr, tr_as
from raftlab.scene.acts.messages import look_of
from raftlab.scene.lecture.tickets import buyer_of
from raftlab.scene.picture import Client
from raftlab.scene.reach import config_of, messages_on_their_way, reached, runs
from raftlab.scene.words import is_person, names_node

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.model import Cluster, Node
    from raftlab.scene.acts.director import Act, Flight
    from raftlab.scene.lecture.tickets import Sale
    from raftlab.scene.picture import Picture, Row
    from raftlab.scene.story import Beat
    from raftlab.scene.story.beat_families import Read
    from raftlab.trace import Timeline


def with_terms_and_timers(
    picture: Picture, cluster: Cluster, timed: Collection[str], first: Collection[str]
) -> Picture:
    """Return the picture with a term on each client's entry, and with the timers of the nodes in `timed`.

    The timers of the nodes in `first` are bright.
    """

    def with_timer(row: Row) -> Row:
        return replace(row, timer=_time_left(cluster, row.name), runs_out_next=row.name in first)

    picture = picture.with_each_row(_with_all_terms).with_each_row(
        lambda it: with_timer(it) if it.name in timed else it
    )
    if not any(row.log or row.last for row in picture.rows):  # The room for the logs is free.
        picture = _with_times(picture, cluster)
    has_terms = any(row.term for row in picture.rows)  # Before the first election, nobody has explained the number 0.
    return replace(picture, without_terms=not has_terms)


def of_real_cluster(picture: Picture) -> Picture:
    """Return a lecture's picture of a real cluster. It shows where the logs end only if it knows this for all nodes."""
    if not all(row.last for row in picture.rows):  # A blank row would look like an empty log.
        picture = picture.with_each_row(lambda it: replace(it, last=None))
    return picture.without_pale_nodes()


def with_timers(picture: Picture, timeline: Timeline) -> Picture:
    """Return the picture with the election timers of all nodes. A scenario's beat can ask for them, too."""
    cluster = timeline.state(picture.position)
    # The arrows of old votes would touch the clocks.
    picture = replace(picture, bars=tuple(replace(it, has_votes=False) for it in picture.bars))
    picture = with_terms_and_timers(picture, cluster, cluster.nodes, next_to_time_out(timeline, picture.position))
    has_long_log = any(len(row.log) > 1 or row.last for row in picture.rows)
    return picture if has_long_log else _with_times(picture, cluster)


def after_timeout(picture: Picture, earlier: Picture) -> Picture:
    """Return the picture with the clocks of the `earlier` picture, at the moment when the first timer runs out."""
    passed = min((row.timer for row in earlier.rows if row.runs_out_next), default=0)
    left = {row.name: max(0.001, row.timer - passed) for row in earlier.rows if row.timer and passed}  # 0 has no clock.
    return picture.with_each_row(lambda it: replace(it, timer=left.get(it.name, 0)))


def next_to_time_out(timeline: Timeline, position: int) -> set[str]:
    """Return the nodes whose election timers run out next. Leave out a node whose timer restarts before that."""
    events = (timeline.event(it) for it in timeline.postings("TimerFired") if it > position)
    due_us = next((it.at_us for it in events if isinstance(it, TimerFired) and it.timer == "election"), None)
    timers = {name: node.timers.get("election") for name, node in timeline.state(position).nodes.items()}
    return {name for name, timer in timers.items() if timer and timer.due_us == due_us}


def racing_nodes(picture: Picture, timeline: Timeline) -> list[str]:
    """Return the followers and candidates that no leader reaches, if the shortest of their timers really runs out next.

    Otherwise return no node, because people would expect the wrong candidate. For example, a heartbeat can still be
    on its way, or a pale node can have the shortest timer, which the picture doesn't show.
    """
    cluster = timeline.state(picture.position)
    leaders = (it.name for it in cluster.leaders() if runs(cluster, it.name))
    led = {name for leader in leaders for name in reached(cluster, leader)}
    waiting = (row.name for row in picture.rows if row.role in ("follower", "candidate") and not row.is_dim)
    racing = [name for name in waiting if name not in led and _time_left(cluster, name)]
    shortest = min(racing, key=lambda name: _time_left(cluster, name), default=None)
    return racing if shortest in next_to_time_out(timeline, picture.position) else []


def _time_left(cluster: Cluster, name: str) -> float:
    """Return the time on a node's election timer, as a part of the longest timeout. Return 0 if no timer runs."""
    timer = cluster.nodes[name].timers.get("election")
    if timer is None or not runs(cluster, name):
        return 0
    return min(1, max(0, timer.due_us - cluster.now_us) / cluster.parameters.election_timeout_max_us)


def _with_times(picture: Picture, cluster: Cluster) -> Picture:
    """Return the picture with a text such as "40 ms" for each node that has a clock."""

    def in_ms(name: str) -> str:
        return f"{round((cluster.nodes[name].timers['election'].due_us - cluster.now_us) / 1000)} ms"

    return picture.with_each_row(lambda it: replace(it, time_left=in_ms(it.name)) if it.timer else it)


def _with_all_terms(row: Row) -> Row:
    """Return the row with a term number on each client's entry, even if the entry before it has the same term."""
    return replace(row, log=tuple(replace(it, starts_term=True) if it.command else it for it in row.log))


def entries_on_their_way(picture: Picture, cluster: Cluster) -> list[Flight]:
    """Return the messages of crashed or paused senders that still bring new entries, at most one for each receiver."""
    found = {}
    for it in messages_on_their_way(cluster):
        if not (isinstance(it.message, AppendEntries) and it.fate == "deliver"):
            continue
        sender, row = str(it.node), picture.row(it.to)
        is_new = row and {one.index for one in it.message.entries} - {cell.index for cell in row.log}
        if is_new and runs(cluster, it.to) and not (runs(cluster, sender) or cluster.is_cut(sender, it.to)):
            found[it.to] = replace(look_of(it.message, sender, it.to).flight, stays=True, is_slow=True)
    return [*found.values()]


def voter_lists(timeline: Timeline) -> tuple[Sequence[str], Sequence[str]] | None:
    """Return the voters before and after the run's first membership change, or None if it has no change."""
    for position in timeline.postings("CommandGiven"):
        event = timeline.event(position)
        if isinstance(event, CommandGiven) and isinstance(event.command, ChangeMembers):
            return voters_of(configuration(timeline.state(position))), event.command.voters
    return None


def with_used_lists(picture: Picture, cluster: Cluster, old: Sequence[str], new: Sequence[str]) -> Picture:
    """Label each node with the list of voters that it uses. No node is dashed, because these lists can disagree."""

    def label(name: str) -> str:
        config = config_of(cluster, name)
        if config.outgoing:
            return tr("uses both")
        if set(config.voters) != set(old):
            return tr("uses new list")
        return tr("uses old list") if name in old else tr("not yet a voter")

    picture = picture.with_each_row(lambda it: replace(it, group=label(it.name), is_learner=False))
    lists = tr("old list: {nodes}", nodes=" ".join(old)), tr("new list: {nodes}", nodes=" ".join(new))
    return replace(picture, voter_lists=lists, groups=tuple((it.name, it.group) for it in picture.rows))


def _without_groups(picture: Picture, names: Collection[str]) -> Picture:
    return picture.with_each_row(lambda it: replace(it, group="") if it.name in names else it)


def without_covered_groups(act: Act) -> Act:
    """Return the animation without the voters' labels in the rows that its messages cross, until they have arrived."""
    ends = {name for it in act.flights for name in (it.source, it.target)}
    places = [place for place, row in enumerate(act.start.rows) if row.name in ends]
    if not places:
        return act
    crossed = [row.name for row in act.start.rows[places[0] : places[-1] + 1]]
    end = _without_groups(act.end, crossed) if any(it.stays for it in act.flights) else act.end
    return replace(act, start=_without_groups(act.start, crossed), end=end)


def with_buyers(picture: Picture, cluster: Cluster, sold: Sequence[Sale], untold: Sequence[Sale]) -> Picture:
    """Return the picture with one buyer beside each leader. The buyers in `untold` still wait for their answers."""
    client = picture.client
    if client and client.has_answer and sold and sold[-1].client == client.name:
        client = Client(client.name, tr_as("client", "has a ticket"), client.node)
    buyers = (_buyer(cluster.nodes[it.name], picture, sold, untold) for it in picture.rows if it.has_crown)
    picture = _with_room_for_buyer(replace(picture, client=client, waiting=tuple(filter(None, buyers))))
    taken = picture.client and picture.client.node  # A node has room for only one person.
    return replace(picture, waiting=tuple(it for it in picture.waiting if it.node != taken))


def _with_room_for_buyer(picture: Picture) -> Picture:
    """If a leader's bar would hide its buyer, move the bar away. If the leader is alone on its side, hide the bar."""
    buyer = next((it for it in picture.waiting if {bar.node for bar in picture.bars} == {it.node}), None)
    if buyer is None:
        return picture
    sides = picture.sides()
    if [*sides.values()].count(sides[buyer.node]) == 1:
        return replace(picture, bars=()) if buyer.is_waiting else picture
    return picture if picture.is_asked else replace(picture, client=picture.client or buyer)  # Bars avoid `client`.


def with_named_nodes(picture: Picture, beat: Beat) -> Picture:
    """Return the picture in which no node that the beat's caption names is pale."""
    caption = f"{beat.sentence} {beat.reason}"
    return picture.with_each_row(lambda it: replace(it, is_dim=False) if names_node(caption, it.name) else it)


def with_answer(picture: Picture, beat: Read) -> Picture:
    """Return the picture of an answer to a read. The reader's words say who owns the seat."""
    if picture.client is None or not picture.client.has_answer:
        return picture
    seat, owner, is_free = beat.key, beat.label.replace("`", ""), beat.is_key_missing
    words = tr("hears: {seat} is free", seat=seat) if is_free else tr("hears: {person}", person=owner)
    return replace(picture, client=replace(picture.client, words=words))


def with_buyers_of(act: Act, leaders: Collection[str], *, keeps_tickets: bool = False) -> Act:
    """Return the animation of `leaders` that crash or step down. Their buyers stay, but stop waiting."""
    buyers = (it for it in act.start.waiting if it.node in leaders and (it.is_waiting or keeps_tickets))
    left = (
        Client(it.name, tr("must ask again") if it.is_waiting else it.words, it.node, has_left=True) for it in buyers
    )
    return replace(act, end=replace(act.end, waiting=(*act.end.waiting, *left)))


def with_buyers_of_deleted(act: Act, earlier: Picture) -> Act:
    """Keep each buyer who has stopped waiting in the `earlier` picture, if the buyer's node now deletes the entry."""
    deleted = {(node, buyer_of(cell.text)) for node, cell in act.end.deleted}
    buyers = [it for it in earlier.waiting if it.has_left and (it.node, it.name) in deleted]
    return act.changed(lambda it: replace(it, waiting=(*it.waiting, *buyers)))


def with_crash_frame(act: Act) -> Act:
    """Return the animation with a frame around a leader that crashes. A bar or a client takes the label's room."""
    crashed = {it.name for it in act.end.rows if it.status == "crashed"}
    is_room_taken = act.end.bars or act.end.client or any(it.node in crashed for it in act.end.waiting)
    label = "" if is_room_taken else tr("The leader has crashed.")
    frames = tuple((label, (it.name,)) for it in act.start.rows if it.role == "leader" and it.name in crashed)
    return replace(act, end=replace(act.end, frames=frames)) if frames else act


class _Buyer(NamedTuple):
    """A client of a leader, and the index of the client's entry. A read has no entry, and gets the index -1."""

    entry: int
    name: str
    is_waiting: bool


def _buyer(leader: Node, picture: Picture, sold: Sequence[Sale], untold: Sequence[Sale]) -> Client | None:
    """Return the buyer to show beside this leader, or None if the leader has no buyer.

    Prefer the buyer of the lit entry, then a waiting reader, a waiting buyer, and the buyer of the last entry.
    """
    found = [_Buyer(-1, it.client, True) for it in leader.reads.values()]
    found += [_Buyer(it.index, it.client, True) for it in untold if it.node == leader.name]
    found += [_Buyer(it.index, leader.waiting[it.index][0], True) for it in leader.log if it.index in leader.waiting]
    has_bar = any(it.node == leader.name for it in picture.bars)  # A ticket beside a bar must be for the bar's entry.
    indices = (picture.lit,) if has_bar else (picture.lit, leader.log.last_index)
    recent = [it for it in sold if it.node == leader.name and it.index in indices]
    found += [_Buyer(it.index, it.client, False) for it in reversed(recent)]
    people = [it for it in found if is_person(it.name)]
    if not people:
        return None
    buyer = next((it for it in people if it.entry == picture.lit), people[0])
    words = tr_as("client", "waits") if buyer.is_waiting else tr_as("client", "has a ticket")
    others = {it.name for it in people if it.is_waiting} - {buyer.name}
    if buyer.is_waiting and others and buyer.entry > 0:  # The picture has room for only one person.
        words = tr("waits with {people}", people=min(others) if len(others) == 1 else tr("others"))
    return Client(buyer.name, words, leader.name, is_waiting=buyer.is_waiting)
