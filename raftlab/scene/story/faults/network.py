"""Say what changes in the network: partitions, single links that are cut or repaired, delays, and lost messages."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Config
from raftlab.core.quorum import configuration, is_quorum, majority, voters_of
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import (
    config_of,
    has_majority,
    loses_all,
    members,
    reached,
    runs,
    share_in_words,
    sides,
    weakest,
)
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.faults.majority import can_reach_majority, no_part, weak_leader
from raftlab.scene.words import list_or_count
from raftlab.view.voter_words import count_words

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.core.settings import LinkModel
    from raftlab.scene.story.walk import Handlers, Walk


_NAMED_NODES: Final = 3
"""A sentence has room for the names of this many nodes."""


class _LinkWords(NamedTuple):
    """The sentences for one change of some links."""

    one_way: str  # All links have the same source, or the same target.
    both_ways: str  # The links are the two directions between two nodes.
    many: str


_ON_LINKS: Final = {
    "cut": _LinkWords(
        tr("All messages from {sources} to {targets} are lost now."),
        tr("All messages between {sources} are lost now."),
        tr("All messages on {count} links are lost now."),
    ),
    "loss": _LinkWords(
        tr("Now {value:g}% of the messages from {sources} to {targets} get lost."),
        tr("Now {value:g}% of the messages between {sources} get lost."),
        tr("Now {value:g}% of the messages on {count} links get lost."),
    ),
    "no-loss": _LinkWords(
        tr("Messages from {sources} to {targets} no longer get lost."),
        tr("Messages between {sources} no longer get lost."),
        tr("Messages on {count} links no longer get lost."),
    ),
    "latency": _LinkWords(
        tr("The latency from {sources} to {targets} is now {value:g} ms."),
        tr("The latency between {sources} is now {value:g} ms."),
        tr("The latency on {count} links is now {value:g} ms."),
    ),
}


def describe_links(walk: Walk, links: list[e.LinkChanged], position: int) -> Draft:
    """Describe the network after these links were cut or repaired. The first fault of this moment is at `position`."""
    cluster = walk.cluster
    if not any(loses_all(link) for ways in cluster.links.values() for link in ways.values()):
        all_run = all(runs(cluster, name) for name in cluster.nodes)
        return Draft(tr("All nodes can reach each other again.") if all_run else tr("The network works again."))
    if not any(event.cut for event in links):
        return Draft(_repaired(cluster, links))
    *smaller, rest = sides(cluster)  # `rest` is the largest part of the network.
    newly_cut = [name for name in members(cluster) if any(_cuts(event, name, rest) for event in links)]
    if newly_cut and (len(smaller) == 1 or all(len(part) == 1 for part in smaller)):
        away = smaller[0] if len(smaller) == 1 else newly_cut
        # We use the list of voters that the `rest` had when the partition began.
        voters = voters_of(configuration(walk.timeline.state(position), rest))
        because = _side_of_leader(cluster, away) or _side_of_rest(cluster, rest, voters)
        inside = [event for event in links if {event.source, event.target} <= {*rest}]
        if inside and {*sides(walk.timeline.state(position - 1))[-1]} < {*rest}:  # The largest part has only grown.
            return Draft(_repaired(cluster, inside), sentences(_cut_off(cluster, away, rest), because))
        return Draft(_cut_off(cluster, away, rest), because)
    if len(smaller) > 1:
        text = tr("The network is in {count} parts.", count=len(smaller) + 1)
        return Draft(text, "" if has_majority(cluster) else no_part(cluster))
    return _some_links(cluster, [(event.source, event.target) for event in links if event.cut])


def _cuts(event: e.LinkChanged, name: str, others: list[str]) -> bool:
    """Return whether the event cuts a link between the node `name` and one of the `others`."""
    return event.cut and name not in others and any({event.source, event.target} == {name, it} for it in others)


def _running_or_all(cluster: Cluster, names: list[str]) -> list[str]:
    return [name for name in names if runs(cluster, name)] or names


def _cut_off(cluster: Cluster, away: list[str], rest: list[str]) -> str:
    """Return the sentence for a partition that separates the nodes `away` from the `rest`."""
    parts = len(sides(cluster))
    named = away if parts == 2 else _running_or_all(cluster, away)
    if len(named) > 1 and parts > 2:
        return tr("{nodes} are cut off from the others, and from each other.", nodes=list_or_count(named))
    if len(away) == len(rest) and parts == 2:
        text = tr("The network has two halves: {nodes} can't reach {others}.")
        return text.format(nodes=list_or_count(away), others=list_or_count(rest))
    return tr_count(
        "{nodes} is cut off from the others.",
        "{nodes} are cut off from the others.",
        len(named),
        nodes=list_or_count(named),
    )


def _side_of_leader(cluster: Cluster, away: list[str]) -> str:
    """If the newest leader is cut off, say whether its side is a majority. Otherwise return ""."""
    leaders = [it.name for it in cluster.leaders()]
    if not leaders or leaders[0] not in _running_or_all(cluster, away):
        return ""
    leader = leaders[0]
    config, reachable = config_of(cluster, leader), reached(cluster, leader)
    if set(reachable) == {leader} and not is_quorum(config, reachable):
        if [leader] not in sides(cluster):  # The other nodes on its side don't run, or aren't in its list.
            return weak_leader(cluster)
        return tr("Leader {leader} is alone on its side, so it has no majority.", leader=leader)
    side = tr("Leader {leader} has {count} nodes on its side.")
    if config.learners or not {*away, *members(cluster)} <= set(voters_of(config)):
        side = tr("Leader {leader} has {count} voters on its side.")
    verdict = tr("That is a majority.") if is_quorum(config, reachable) else tr("That is not a majority.")
    if config.outgoing and not is_quorum(config, reachable):
        verdict = tr("{share} is not a majority.", share=share_in_words(*weakest(config, reachable)))
    return sentences(side.format(leader=leader, count=count_words(config, reachable)), verdict)


def _side_of_rest(cluster: Cluster, rest: list[str], voters: tuple[str, ...]) -> str:
    """Say whether the voters among the `rest` are a majority. During joint consensus, one count isn't enough."""
    if not has_majority(cluster):
        return no_part(cluster)
    if any(node.config is not UNKNOWN and node.config.outgoing for node in cluster.nodes.values()):
        return ""
    on_this_side = [name for name in voters if name in rest]
    live = [name for name in on_this_side if runs(cluster, name)]
    named = live or rest
    if len(named) > _NAMED_NODES:  # One node is enough to identify the side.
        named = [it.name for it in cluster.leaders() if it.name in named][:1] or named[:1]
    share = share_in_words(len(live), len(voters), "nodes" if {*voters} == {*cluster.nodes} else "voters")
    side = tr("The side with {nodes} has {share}.", nodes=listed(named), share=share)
    if live != on_this_side:
        side = tr_count(
            "{share} runs on the side with {nodes}.",
            "{share} run on the side with {nodes}.",
            len(live),
            share=share,
            nodes=listed(named),
        )
    if len(live) < majority(len(voters)):
        return sentences(side, tr("That is not a majority."))
    return (
        sentences(side, tr("That is a majority.")) if can_reach_majority(cluster, Config(voters=voters), live) else side
    )


def _some_links(cluster: Cluster, cut: list[tuple[str, str]]) -> Draft:
    """Describe newly cut links that don't create a new partition. Each link is a pair of source and target."""
    sources, targets = _ends(cut)
    if len(sources) == 1 or len(targets) == 1:
        text = tr("{nodes} can't reach {others} any more.", nodes=list_or_count(sources), others=list_or_count(targets))
        is_one_way = not any(loses_all(cluster.link(target, source)) for source, target in cut)
        return Draft(text, tr("The other direction still works.") if is_one_way else "")
    live = [name for name in cluster.nodes if runs(cluster, name)]
    reachable = {name: [it for it in live if it != name and not loses_all(cluster.link(name, it))] for name in live}
    most, total = max(map(len, reachable.values()), default=0), len(members(cluster))
    best = [name for name in live if len(reachable[name]) == most]  # These nodes reach the most other nodes.
    if best == live and 1 < most < len(live) - 1:  # For example, the nodes form a ring.
        return Draft(
            tr("Now each node can reach only {most} other nodes.", most=most),
            tr("If you include the node itself, that is {most} of {total} nodes.", most=most + 1, total=total),
        )
    if len(best) < len(live) / 2 and most > 1:  # For example, the nodes form a star.
        result = _only(best, reachable[best[0]], total)
        are_few = len(cut) == 2  # Then the sentence has room to name the links, too.
        return Draft(_on_links(cut, "cut"), result) if are_few else Draft(result)
    return Draft(_on_links(cut, "cut"))


def _only(best: list[str], reachable: list[str], total: int) -> str:
    """Return a sentence such as "Now only n1 reaches all nodes". `reachable` has the nodes that `best[0]` reaches."""
    nodes, most = list_or_count(best), len(reachable)
    if most == total - 1:
        return tr_count(
            "Now only {nodes} reaches all nodes.", "Now only {nodes} reach all nodes.", len(best), nodes=nodes
        )
    if len(best) == 1 and most <= _NAMED_NODES:
        return tr("Now only {nodes} can reach {others}.", nodes=nodes, others=list_or_count(reachable))
    return tr_count(
        "Now only {nodes} reaches {most} other nodes.",
        "Now only {nodes} reach {most} other nodes.",
        len(best),
        nodes=nodes,
        most=most,
    )


def _repaired(cluster: Cluster, links: list[e.LinkChanged]) -> str:
    """Return a sentence about repaired links. If all links end at one node, say which nodes this node reaches again."""
    common = set.intersection(*({event.source, event.target} for event in links))
    name = next((event.source for event in links if event.source in common), None)
    links = [event for event in links if not loses_all(cluster.link(event.source, event.target))]
    if not links:  # The links aren't cut, but they still lose all messages.
        return tr("Some links are no longer cut.")
    targets = sorted({event.target for event in links if event.source == name and runs(cluster, event.target)})
    if name is None or not runs(cluster, name) or not targets:
        return tr("Some links work again.")
    return tr("{name} reaches {others} again.", name=name, others=list_or_count(targets))


def _ends(links: list[tuple[str, str]]) -> tuple[list[str], list[str]]:
    """Return the sources and the targets of some links, without repetitions."""
    sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*links, strict=True))
    return sources, targets


def _on_links(links: list[tuple[str, str]], change: str, value: float = 0) -> str:
    """Return a sentence that says what happens to the messages on these links. `change` is a key of `_ON_LINKS`."""
    (sources, targets), words = _ends(links), _ON_LINKS[change]
    text = words.many
    if len(sources) == 1 or len(targets) == 1:
        text = words.one_way
    elif set(sources) == set(targets) and len(links) == 2:
        text = words.both_ways
    return text.format(sources=list_or_count(sources), targets=list_or_count(targets), count=len(links), value=value)


class SlowLinks:
    """Creates a beat for a new delay or loss rate. Links with the same change at the same time share one beat."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        # The last beat of this observer shows this change, with its new value, on these links.
        self._change: tuple[str, float] | None = None
        self._links: list[tuple[str, str]] = []
        self.handlers: Handlers = {e.LinkChanged: self.link}

    def link(self, event: e.LinkChanged) -> None:
        """Add a beat if a working link gets another delay or loss rate. The settings at 0 s get no beat."""
        walk, before = self.walk, self.walk.before.link
        if before is None or before.cut or event.cut or not event.at_us:
            return
        if not (before.model and event.model and (change := _change_of(before.model, event.model))):
            return
        beat = walk.beats[-1] if walk.beats else None
        if not (beat and beat.is_about("link") and beat.at_us == event.at_us and change == self._change):
            beat = walk.note(Beat("link", *walk.now))
            self._change, self._links = change, []
        self._links.append((event.source, event.target))
        beat.draft = Draft(_on_links(self._links, *change))


def _change_of(old: LinkModel, new: LinkModel) -> tuple[str, float] | None:
    """Return a key of `_ON_LINKS` and the new value in percent or ms. Return None if loss and delay stay the same."""
    if new.loss_ppm != old.loss_ppm:
        return "loss" if new.loss_ppm else "no-loss", new.loss_ppm / 10_000
    return ("latency", new.latency_us / 1000) if new.latency_us != old.latency_us else None
