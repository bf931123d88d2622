"""Show the broken links between nodes, and the votes that are still on their way."""

from __future__ import annotations

from itertools import combinations
from math import comb
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.quorum import uncounted_voters
from raftlab.scene.acts.director import Act, with_roles
from raftlab.scene.picture import MOST_ON_MAP, Picture
from raftlab.scene.reach import loses_all

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.model import Cluster
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline


def with_broken_links(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the broken links inside each part of the network."""
    act = _with_old_leader_in_front(act, beat, timeline)
    return _with_repairs(act.changed(lambda it: _with_links(it, timeline.state(it.position))))


def _with_old_leader_in_front(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Keep a leader that steps down at the left. Among the followers, its messages would cross the broken link."""
    if not beat.is_about("down.term"):
        return act
    front = with_roles(act.end, {beat.node: "former"})
    has_follower = any(it.role == "follower" for it in front.rows)
    linked = _with_links(front, timeline.state(front.position))
    has_bridge = len(front.rows) == 3 and _with_network(replace(act.end, on_map=()), timeline).on_map
    has_room = has_follower and has_bridge
    return replace(act, end=front) if has_room or any(it.avoids_links(linked) for it in act.flights) else act


def _with_repairs(act: Act) -> Act:
    """Highlight the links that the animation adds to its map."""
    before = act.start.on_map
    new = tuple(it for it in act.end.on_map if before and it not in before and it[::-1] not in before)
    return replace(act, end=replace(act.end, repaired=new))


def with_working_links(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with its broken links. If few links work, show the working links instead.

    They go on a map, because people can't follow a bundle of curves. The map also replaces the partition lines.
    Three nodes get the map in addition to their broken links and partition lines.
    """

    def linked(picture: Picture) -> Picture:
        cluster = timeline.state(picture.position)
        links = list(combinations([row.name for row in picture.rows], 2))
        working = tuple((a, b) for a, b in links if not (cluster.is_cut(a, b) and cluster.is_cut(b, a)))
        one_way = tuple((a, b) for it in working for a, b in (it, it[::-1]) if cluster.is_cut(b, a))
        if len(picture.rows) <= 3:  # These rows have room for their broken links, too.
            return picture if one_way else replace(picture, on_map=working)
        if not 0 < len(working) < len(links) / 2:
            return picture
        if one_way or len(picture.rows) > MOST_ON_MAP:  # The map has no arrows.
            return replace(_without_arrows(picture), working=working, one_way=one_way)
        return replace(picture, working=working, on_map=working, cuts=())

    return with_broken_links(act.changed(linked), beat, timeline)


def _without_arrows(picture: Picture) -> Picture:
    return replace(picture, bars=tuple(replace(it, has_votes=False, asked=()) for it in picture.bars))


def _with_links(picture: Picture, cluster: Cluster) -> Picture:
    """Return the picture with its broken links. If most links are broken both ways, show the working ones instead."""
    if picture.working:
        return picture
    is_cut, side = cluster.is_cut, picture.sides()
    links = [(a, b) for a, b in combinations([row.name for row in picture.rows], 2) if side[a] == side[b]]
    broken = [(a, b) for a, b in links if is_cut(a, b) or is_cut(b, a)]
    working = tuple(it for it in links if it not in broken)
    asked = [{bar.node, name} for bar in picture.bars for name in bar.asked]
    if len(broken) > 1 and sum(set(it) not in asked for it in broken) <= 1:  # A deaf candidate's requests arrive.
        return replace(picture, broken=tuple(broken), one_way=_one_way(broken, cluster))
    if len(broken) > 1:  # The arrows of an election leave room for only one link.
        picture = _without_arrows(picture)
    are_broken_both_ways = broken and all(is_cut(a, b) and is_cut(b, a) for a, b in broken)
    if are_broken_both_ways and len(working) < comb(len(picture.rows), 2) / 2:
        return replace(picture, working=working)
    if are_broken_both_ways and [it.status for it in picture.rows] == ["up"] * 3:  # The map shows the bridge.
        picture = replace(picture, on_map=working)
    # A single leader or candidate already shows its own broken links.
    in_front = [it for it in picture.rows if it.role != "follower"]
    single = in_front[0] if len(in_front) == 1 else None
    others = tuple(it for it in broken if single is None or single.name not in it)
    # From a middle row, its links go up and down. Several curves across them would look like more of its links.
    has_links_from_middle = single in picture.rows[1:-1] and len(others) < len(broken)
    if len(others) > 1 and has_links_from_middle:
        return picture
    return replace(picture, broken=others, one_way=_one_way(others, cluster))


def _one_way(broken: Iterable[tuple[str, str]], cluster: Cluster) -> tuple[tuple[str, str], ...]:
    """Return the broken direction of each link whose other direction works."""
    return tuple((a, b) for it in broken for a, b in (it, it[::-1]) if not cluster.is_cut(b, a))


def with_network(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Show a map for three or more broken links. Among three nodes, show one broken link and the map.

    Links across a partition line don't count. With too many nodes, or with a one-way link, nothing changes.
    """
    act = _with_old_leader_in_front(act, beat, timeline)
    return _with_repairs(act.changed(lambda it: _with_network(it, timeline)))


def _with_network(picture: Picture, timeline: Timeline) -> Picture:
    cluster, side = timeline.state(picture.position), picture.sides()

    def is_cut(one: str, other: str) -> bool:
        return loses_all(cluster.link(one, other))

    links = list(combinations(side, 2))
    if len(side) > MOST_ON_MAP or any(is_cut(a, b) != is_cut(b, a) for a, b in links):  # The map has no arrows.
        return picture
    unexplained = [(a, b) for a, b in links if is_cut(a, b) and side[a] == side[b]]
    if len(unexplained) == 1 and len(side) == 3:  # These rows always have room for one broken link.
        return _with_links(picture, cluster)
    return replace(picture, on_map=tuple(it for it in links if not is_cut(*it))) if len(unexplained) > 2 else picture


def with_late_votes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation of a win, with a label for each vote that the winner hasn't counted."""
    if not beat.is_about("elect.win") or not act.end.arrows():
        return act
    name, cluster = beat.node, timeline.state(act.end.position)
    uncounted = [it for it in uncounted_voters(cluster, name) if not cluster.is_cut(it, name)]
    late = tuple(it.name for it in act.end.rows if it.status == "up" and it.name in uncounted)
    return replace(act, end=replace(act.end, late_voters=late))
