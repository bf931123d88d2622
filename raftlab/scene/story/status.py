"""Describe the state of a cluster in one or two sentences, for the last beat of a story."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE
from raftlab.core.quorum import committed_index, configuration, is_quorum, majority, voters_of
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.reach import (
    config_of,
    conflicting_logs,
    has_majority,
    is_outdated,
    longer_logs,
    members,
    reached,
    runs,
    sides,
    weakest,
)
from raftlab.scene.story.faults.majority import no_part, weak_leader
from raftlab.scene.words import entry_name, list_or_count

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Node


def status(cluster: Cluster) -> str:
    """Return a short summary of the cluster: which node leads, and whether the other nodes have its log."""
    leader = cluster.leader()
    if leader is None:
        return _no_leader(cluster)
    if rivals := rival_leaders(cluster):
        return tr("{nodes} are leaders in the same term.", nodes=list_or_count(rivals))
    if not runs(cluster, leader.name):
        return tr("Leader {leader} is paused.", leader=leader.name)
    voters = voters_of(configuration(cluster))
    if any(cluster.nodes[name].log.last_index is UNKNOWN for name in (*voters, leader.name)):
        return tr("{leader} leads term {current_term}.", leader=leader.name, current_term=leader.current_term)
    if voters == (leader.name,):
        return tr("{leader} leads. It is the only voter.", leader=leader.name)
    if leader.name not in voters and any(cluster.nodes[it].current_term > leader.current_term for it in voters):
        return tr("{leader} is an old leader. It hasn't seen the higher term.", leader=leader.name)
    if is_outdated(cluster, leader.name):  # This sentence names no term, because lessons 1 to 3 show it, too.
        return tr("{leader} still thinks that it leads, but it has lost its majority.", leader=leader.name)
    return (
        _missing_voters(cluster, leader.name, voters)
        or _different_logs(cluster, leader, voters)
        or _same_logs(cluster, leader, voters)
    )


def _no_leader(cluster: Cluster) -> str:
    """Say that there is no leader. Name a candidate that has missed its removal, because it can be the cause."""
    voters = voters_of(configuration(cluster))
    for name, node in cluster.nodes.items():
        if node.role is CANDIDATE and runs(cluster, name) and voters and name not in voters:
            return tr("There is no leader. {node} is a candidate, but isn't in the newest list of voters.", node=name)
    return tr("There is no leader.")


def _missing_voters(cluster: Cluster, leader: str, voters: tuple[str, ...]) -> str:
    """Return the summary for a leader that gets no answers from some voters. If all can answer, return ""."""
    reachable = reached(cluster, leader)
    down = [name for name in voters if not runs(cluster, name)]
    silent = [name for name in voters if name in down or name not in reachable]
    if silent != down:
        return tr("{leader} leads. It gets no answers from {nodes}.", leader=leader, nodes=list_or_count(silent))
    if not down:
        return ""
    if len(down) == 1 and any(it.name == down[0] for it in cluster.leaders()):  # A crashed node is no leader.
        return tr("{leader} leads. {node} is paused and still thinks that it leads.", leader=leader, node=down[0])
    with_learners = [name for name in dict.fromkeys((*members(cluster), *down)) if not runs(cluster, name)]
    return tr_count(
        "{leader} leads. {nodes} is not running.",
        "{leader} leads. {nodes} are not running.",
        len(with_learners),
        leader=leader,
        nodes=list_or_count(with_learners),
    )


def _different_logs(cluster: Cluster, leader: Node, voters: tuple[str, ...]) -> str:
    """Return the summary for voters whose logs or data differ from the leader's. If there are none, return ""."""
    nodes, end = [cluster.nodes[name] for name in voters], (leader.log.last_index, leader.log.last_term)
    if longer := [it.name for it in nodes if it.log.last_index > leader.log.last_index]:
        return tr(
            "{leader} leads, but has fewer entries than {nodes}.", leader=leader.name, nodes=list_or_count(longer)
        )
    if behind := [it.name for it in nodes if (it.log.last_index, it.log.last_term) != end]:
        return tr_count(
            "{leader} leads. {nodes} does not have the leader's newest entry yet.",
            "{leader} leads. {nodes} do not have the leader's newest entry yet.",
            len(behind),
            leader=leader.name,
            nodes=list_or_count(behind),
        )
    if not cluster.off or not leader.log.last_index:
        return ""  # If no rule is off, two logs with the same last entry are equal (5.3).
    if any(leader.log.entry(entry.index) not in (None, entry) for it in nodes for entry in it.log):
        return tr("{leader} leads, but the logs have different entries.", leader=leader.name)
    if any(it.last_applied == leader.last_applied and it.machine.items() != leader.machine.items() for it in nodes):
        return tr("{leader} leads. The logs are the same, but the nodes have different data.", leader=leader.name)
    return ""


def _same_logs(cluster: Cluster, leader: Node, voters: tuple[str, ...]) -> str:
    """Return the summary for a cluster in which all voters have the leader's entries."""
    if leader.log.last_index == 0:
        return tr("{leader} leads.", leader=leader.name)
    if writing := [name for name in voters if _is_writing(cluster.nodes[name])]:
        return tr_count(
            "{leader} leads. {nodes} is still writing entries to its disk.",
            "{leader} leads. {nodes} are still writing entries to their disks.",
            len(writing),
            leader=leader.name,
            nodes=list_or_count(writing),
        )
    if len({cluster.nodes[name].log.snapshot_index for name in voters}) > 1:  # The logs look different.
        return tr("{leader} leads.", leader=leader.name)
    if len(voters) == len(members(cluster)):
        two = tr("{leader} leads, and both nodes have the same log.")
        more = tr("{leader} leads, and all {count} nodes have the same log.")
        return (two if len(voters) == 2 else more).format(leader=leader.name, count=len(voters))
    # Other nodes can still count themselves as voters, so the sentence names the leader's list.
    return tr("{leader} leads, and all voters in its list have the same log.", leader=leader.name)


def rival_leaders(cluster: Cluster) -> list[str]:
    """Return the leaders of the highest term if there are several. Otherwise return an empty list."""
    leader = cluster.leader()
    if leader is None or leader.current_term is UNKNOWN:
        return []
    rivals = [it.name for it in cluster.leaders() if it.current_term == leader.current_term]
    return rivals if len(rivals) > 1 else []


def _is_writing(node: Node) -> bool:
    """Return whether the node waits for an fsync, and has entries that are only in its memory."""
    return node.disk is not None and node.disk.pending is not None and node.durable_index < node.log.last_index


def no_majority(cluster: Cluster) -> str:
    """If no part of the network has a majority of running voters, or the leader reaches none, say so.

    Otherwise return "". Also return "" if a rule is off, or if the network is in one part and still has a leader.
    """
    if cluster.off:
        return ""
    if has_majority(cluster):
        return weak_leader(cluster)
    if len(sides(cluster)) < 2:
        running = [it for it in cluster.nodes if runs(cluster, it)]
        are_too_few = len(running) < len(cluster.nodes) and not is_quorum(configuration(cluster), running)
        is_stuck = are_too_few and not cluster.leader()
        return tr("Too few nodes can vote, so nobody can win an election.") if is_stuck else ""
    return no_part(cluster)


def why_leader_is_stuck(cluster: Cluster) -> str:
    """If the leader reaches no majority, or an old leader still runs, say so. Otherwise return ""."""
    if not cluster.off and (weak := weak_leader(cluster)):
        return weak
    term = max((it.current_term for it in cluster.leaders()), default=0)
    old = [it.name for it in cluster.leaders() if it.current_term < term and runs(cluster, it.name)]
    return tr("{leader} is an old leader. It hasn't seen the higher term.", leader=old[0]) if len(old) == 1 else ""


def why_nobody_wins(cluster: Cluster) -> str:
    """If broken links and old logs let no node win an election, say so. Otherwise return ""."""
    if cluster.off or cluster.leader():
        return ""
    ends = {name: (it.log.last_term, it.log.last_index) for name, it in cluster.nodes.items() if runs(cluster, name)}
    voters = [name for name in ends if name not in config_of(cluster, name).learners]
    connected = [name for name in voters if is_quorum(config_of(cluster, name), reached(cluster, name))]
    if not connected:
        return tr("No voter reaches a majority, so nobody can win an election.")
    for name in connected:
        if is_quorum(config_of(cluster, name), [it for it in reached(cluster, name) if ends[it] <= ends[name]]):
            return ""
    return tr_count(
        "Only {nodes} reaches a majority, but its log is too old to win.",
        "Only {nodes} reach a majority, but their logs are too old to win.",
        len(connected),
        nodes=list_or_count(connected),
    )


def why_logs_differ(cluster: Cluster) -> str:
    """If some followers keep entries that their leader doesn't have, say so. Otherwise return ""."""
    leader, longer = cluster.leader(), longer_logs(cluster)
    if leader is None:
        return ""
    if others := conflicting_logs(cluster):
        names = [name for name in cluster.nodes if name in (*others, *longer)]
        return tr_count(
            "{nodes} still has entries that {leader} doesn't have.",
            "{nodes} still have entries that {leader} doesn't have.",
            len(names), leader=leader.name, nodes=list_or_count(names),
        )  # fmt: skip
    if not longer:
        return ""
    extra = (entry_name(it) for name in longer for it in cluster.nodes[name].log if it.index > leader.log.last_index)
    text = tr("{leader}'s next entry will replace {entries} on {nodes}.")
    names = [*dict.fromkeys(extra)]
    entries = names[0] if len(names) == 1 else tr("the extra entries")
    return text.format(leader=leader.name, entries=entries, nodes=list_or_count(longer))


def why_request_waits(cluster: Cluster) -> str:
    """If the leader can't apply a client's request because it has no entry of its own term, say so, or return ""."""
    leader = cluster.leader()
    if cluster.off or leader is None or leader.log.last_term == leader.current_term:
        return ""
    waiting = [it.index for it in leader.log if it.client and it.index > leader.commit_index]
    text = tr("{leader} hasn't applied entry {index} yet. It must first commit a new entry of its own term.")
    if waiting and any(committed_index(cluster, it) >= waiting[0] for it in cluster.nodes.values()):
        text = tr("Entry {index} is committed and safe. {leader} will apply it after the next commit.")
    return text.format(leader=leader.name, index=waiting[0]) if waiting else ""


def why_nobody_takes_over(cluster: Cluster) -> str:
    """If a leader without a majority keeps followers that reach one, say so. Otherwise return ""."""
    leader, rules = cluster.leader(), cluster.parameters
    if cluster.off or leader is None or rules.check_quorum or not rules.pre_vote or not weak_leader(cluster):
        return ""
    followers = (it for it in reached(cluster, leader.name) if cluster.nodes[it].current_term == leader.current_term)
    connected = [it for it in followers if is_quorum(config_of(cluster, it), reached(cluster, it))]
    text = tr("{leader} reaches no majority, but it doesn't step down. So {node} still follows it.")
    return text.format(leader=leader.name, node=connected[0]) if connected else ""


def why_it_leads(cluster: Cluster) -> str:
    """Return a text that explains why the leader can or can't lead. Return "" if there is no simple explanation."""
    leader = cluster.leader()
    if leader is None:
        return tr("To become the leader, a node needs a majority: more than half of the votes.")
    count, total, group = weakest(config_of(cluster, leader.name), reached(cluster, leader.name))
    if group or total < 2 or not runs(cluster, leader.name):
        return ""
    if count < majority(total):
        text = tr("{leader} reaches only {count} of {total} voters, including itself. A leader needs more than half.")
    else:
        text = tr("{leader} can lead: it reaches {count} of {total} voters, including itself. That is more than half.")
    text = text.format(leader=leader.name, count=count, total=total)
    if count < total:
        return text
    # All is well, so the reader has time to learn a new word.
    return sentences(text, tr("A log is a list of changes. The leader copies it to the other nodes."))
