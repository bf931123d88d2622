"""Say whether the nodes that run and can reach each other are a majority."""

from __future__ import annotations

from itertools import permutations
from typing import TYPE_CHECKING, Final

from raftlab.core.log import UNKNOWN
from raftlab.core.messages import AppendEntries
from raftlab.core.quorum import configuration, is_quorum, voters_of
from raftlab.language import sentences, tr, tr_as, tr_count
from raftlab.scene.reach import (
    has_majority,
    is_voter,
    loses_all,
    messages_on_their_way,
    reached,
    runs,
    share_in_words,
    sides,
    weakest,
)
from raftlab.scene.words import list_or_count
from raftlab.view.voter_words import count_words

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Config


_NO_PART_HAS_BOTH: Final = tr('"old+new" needs an old and a new majority. No part of the network has both.')
_WEAK_LEADER: Final = {
    "old": tr("Leader {leader} reaches too few old voters to commit new entries."),
    "new": tr("Leader {leader} reaches too few new voters to commit new entries."),
    "": tr("Leader {leader} reaches too few voters to commit new entries."),
}
_NAMED_SIDE: Final = 5
"""The reason has room for the names of this many nodes."""


def no_part(cluster: Cluster) -> str:
    """Return a sentence that says that no part of the network has a majority."""
    config = configuration(cluster)
    if config.outgoing and not any(is_quorum(config, part) for part in sides(cluster)):
        return _NO_PART_HAS_BOTH
    if all(is_voter(cluster, node) for node in cluster.nodes.values()):
        return tr("No part of the network has enough running nodes for a majority.")
    return tr("No part of the network has enough running voters for a majority.")


def weak_leader(cluster: Cluster) -> str:
    """If the leader runs and reaches no majority, return a sentence that says so. Otherwise return ""."""
    leader = cluster.leader()
    if not leader or not runs(cluster, leader.name) or is_quorum(configuration(cluster), reached(cluster, leader.name)):
        return ""
    _, total, group = weakest(configuration(cluster), reached(cluster, leader.name))
    if group or total < len(cluster.nodes):  # A majority of all nodes can be too few.
        return _WEAK_LEADER[group].format(leader=leader.name)
    return tr("Leader {leader} reaches no majority, so it can't commit new entries.", leader=leader.name)


def who_is_left(cluster: Cluster, config: Config, *, has_returns: bool) -> str:
    """Return a text that says how many voters run after a crash or a pause, and whether they are a majority.

    `has_returns` is true if other nodes run again from the same moment on.
    """
    live = [name for name in voters_of(config) if runs(cluster, name)]
    if not live:
        are_all_voters = len(voters_of(config)) == len(cluster.nodes)
        return tr("No node is running now.") if are_all_voters else tr("No voter is running now.")
    parts = sides(cluster, only_running=True)
    side = next((part for part in parts if is_quorum(config, part)), None)  # This part of the network can go on.
    if side is None and (text := _majority_of_other_list(cluster, config, parts)):
        return text
    running = _running_voters(cluster, config, live, has_returns=has_returns)
    if side is None and _is_new_majority_coming(cluster, parts):
        return sentences(running, tr("But a new list of voters is on its way."))
    if not is_quorum(config, live) and _majority_has_waiting_entry(cluster, config):
        return sentences(running, tr("A leader can commit only what a majority already has."))
    if not is_quorum(config, live):
        return sentences(running, tr("Without a majority, no leader can commit new entries."))
    if side is None and config.outgoing:
        return _NO_PART_HAS_BOTH
    if side is None:
        return sentences(running, tr("But no part of the network has a majority."))
    if config.outgoing:
        return tr("A majority of the old voters and a majority of the new voters still run.")
    has_all_links = not any(loses_all(cluster.link(*ends)) for ends in permutations(side, 2))
    if len(parts) > 1 and len(config.voters) > 1 and has_all_links:
        nodes = list_or_count([name for name in side if name in live], _NAMED_SIDE)
        return tr("{nodes} can reach each other. They are a majority.", nodes=nodes)
    if not has_all_links and (weak := weak_leader(cluster)):
        return sentences(running, weak)
    if not can_reach_majority(cluster, config, live):
        return running
    return sentences(
        running, tr("That is a majority.") if has_returns else tr_as("after a crash", "That is a majority.")
    )


def unused_list(cluster: Cluster, name: str) -> str:
    """If a leader has crashed, and no running node uses its new list of voters, say so. Otherwise return "".

    The list can still be on its way. So the text counts no voters, and its verdict must be true for both lists.
    """
    leader = cluster.nodes[name]
    old, new, live = configuration(cluster), leader.config, [it for it in cluster.nodes if runs(cluster, it)]
    is_newest = all(cluster.nodes[it].config_index < leader.config_index for it in live)
    if not is_newest or {*voters_of(old)} == {*voters_of(new)}:
        return ""
    text = tr("No running node uses the new list of voters in entry {index}.", index=leader.config_index)
    is_enough = has_majority(cluster) or is_quorum(old, live) or is_quorum(new, live)
    return sentences(text, "" if is_enough else tr("Too few voters still run."))


def _running_voters(cluster: Cluster, config: Config, live: list[str], *, has_returns: bool) -> str:
    """Return a sentence such as "2 of 3 nodes still run"."""
    left, total, group = weakest(config, live)
    noun = "voters" if total < len(cluster.nodes) or config.learners else "nodes"
    share = share_in_words(left, total, group or noun)
    if has_returns:
        return tr_count("{share} runs now.", "{share} run now.", left, share=share)
    return tr_count("{share} still runs.", "{share} still run.", left, share=share)


def _majority_of_other_list(cluster: Cluster, config: Config, parts: list[list[str]]) -> str:
    """Return a text if a part of the network is a majority of its own list of voters. Otherwise return "".

    This happens if the nodes of this part have missed a membership change.
    """
    for part in parts:
        own = configuration(cluster, part)
        if is_quorum(own, part):
            who = [name for name in part if name in voters_of(own)]
            known = tr_count(
                "{nodes} uses a different list of voters: {voters}.",
                "{nodes} use a different list of voters: {voters}.",
                len(who),
                nodes=list_or_count(who),
                voters=list_or_count(voters_of(own)),
            )
            if len(who) > 1 and set(voters_of(own)) == set(config.outgoing) and not own.outgoing:
                known = tr("{nodes} still use the old list of voters.", nodes=list_or_count(who))
            return sentences(known, tr("{count} nodes are a majority.", count=count_words(own, who)))
    return ""


def _is_new_majority_coming(cluster: Cluster, parts: list[list[str]]) -> bool:
    """Return whether a message brings a running node a new list of voters, of which one part has a majority."""
    for it in messages_on_their_way(cluster):
        if isinstance(it.message, AppendEntries) and it.fate == "deliver" and runs(cluster, it.to):
            sender, known = cluster.nodes[str(it.node)], cluster.nodes[it.to].config_index
            has_list = any(entry.index == sender.config_index != known for entry in it.message.entries)
            if has_list and any(it.to in part and is_quorum(sender.config, part) for part in parts):
                return not cluster.is_cut(sender.name, it.to)
    return False


def _majority_has_waiting_entry(cluster: Cluster, config: Config) -> bool:
    """Return whether a majority has stored the first uncommitted entry of the leader's own term."""
    leader = cluster.leader()
    if leader is None or leader.commit_index is UNKNOWN or leader.log.last_index is UNKNOWN:
        return False
    waiting = leader.log.between(leader.commit_index + 1, leader.log.last_index)
    entry = next((it for it in waiting if it.term == leader.current_term), None)
    return entry is not None and is_quorum(
        config, [it.name for it in cluster.nodes.values() if it.log.entry(entry.index) == entry]
    )


def can_reach_majority(cluster: Cluster, config: Config, names: list[str]) -> bool:
    """Return whether one of these nodes can get answers from a majority."""
    lost = [set(ends) for ends in permutations(names, 2) if loses_all(cluster.link(*ends))]
    return any(is_quorum(config, [it for it in names if {name, it} not in lost]) for name in names)
