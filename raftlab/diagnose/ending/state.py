"""Find the last leader, and the nodes that are down or have no leader at the end of the files."""

from __future__ import annotations

from typing import Any, Final

from msgspec import Struct
from msgspec.structs import asdict

from raftlab.diagnose.clusters import SeenCluster
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.ending.roles import can_trust_its_file, has_lost_its_leader, has_lost_its_role
from raftlab.diagnose.ending.sides import Side, last_win, sides_at_the_end
from raftlab.diagnose.ending.support import Support, support_of, unreached_voters
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.outcome import comeback, reconnections
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, SECOND, SLACK

_AT_THE_END: Final = 3 * SECOND
"""An error that nodes repeat all the time still goes on if they log it this shortly before the end of the files."""
_ELECTION_IS_LATE: Final = 5 * SECOND
"""With a usual election timeout, some follower starts an election well within this time after its leader stops."""


class Ending(Struct, frozen=True, kw_only=True):
    """The state of the cluster at the end of the files.

    If there are several `sides`, the fields about the leader and the voters describe the first one. The lists of nodes,
    such as `down`, cover all files.

    Attributes:
        leader: This node still leads. It is "" with `no_leader`.
        no_leader: The files show no node that still leads.
        doubtful_leader: This node seems to lead, but two processes can have logged its lines.
        unreplaced: This leader is down, and no node starts an election.
        cluster: This is the cluster of the last leader, if the files are from etcd.
        sides: If several clusters matter at the end, this list has each of them. Otherwise it is empty.
        shutdown: The files end with a shutdown.
        size: This is the number of voters.
        down: These nodes are down.
        unsure: A start of these nodes has failed, but their old processes can still run. They aren't in `down`.
        replaced: This node is down, and another cluster answers at its address.
        unreached: These voters have no log lines, and connections to them fail.
        searching: These nodes run, but find no leader.
        asking: These nodes ask for votes in the last second. Perhaps they have only just begun.
        all_lost: If each node in the files runs and has lost its leader, this list has these nodes.
        voters_lost: There is no leader, and `all_lost` has each voter.
        cannot_commit: Without `down` and `searching`, the voters are no majority.
        too_many_down: Without `down`, the voters are no majority.
        all_restored: All voters have started from a restored snapshot.
        support: This says which nodes follow the leader.
    """

    leader: str
    no_leader: bool
    doubtful_leader: str
    unreplaced: str
    cluster: SeenCluster | None
    sides: list[Side]
    shutdown: bool
    size: int
    down: list[str]
    unsure: list[str]
    replaced: str
    unreached: list[str]
    searching: list[str]
    asking: list[str]
    all_lost: list[str]
    voters_lost: bool
    cannot_commit: bool
    too_many_down: bool
    all_restored: bool
    support: Support

    @property
    def is_split(self) -> bool:
        """Return whether several clusters seem to have a leader."""
        return sum(bool(it.leader) for it in self.sides) > 1

    @property
    def enough(self) -> bool:
        """Return the opposite of `cannot_commit`."""
        return not self.cannot_commit

    @property
    def all_follow(self) -> bool:
        """Return whether all voters follow the leader, and no other node has trouble."""
        return self.support.has_all and not (self.down or self.unsure or self.searching)

    def values(self) -> dict[str, Any]:
        """Return the values for the sentences in `ending.sentences`."""
        one, other = self.all_lost if len(self.all_lost) == 2 else ("", "")
        more = {"enough": self.enough, "all_follow": self.all_follow, "one_lost": one, "other_lost": other}
        return asdict(self) | asdict(self.support) | more


def state_at_the_end(history: ClusterHistory) -> Ending:
    """Return the state of the cluster at the end of the files."""
    win = last_win(history)
    voters = set(history.voters(win.node if win else ""))
    nodes = sorted({history.newest_name(it) for it in history.files} - history.gone())
    mix_up = _mix_up(history, nodes)
    unsure = _unsure_nodes(history, nodes)
    down = [it for it in _down_nodes(history, nodes, mix_up) if it not in unsure]
    sides = sides_at_the_end(history)
    leads = win and (sides[0].leader if sides else _still_leads(history, win))
    leader, doubtful_leader = (win if win and leads and win.node not in unsure else None), ""
    if leader and mix_up.hides_majority_of(leader.node):
        doubtful_leader, leader = leader.node, None

    running, unreached = voters.difference(down), unreached_voters(history, voters)
    searches = _failed_searches(history, nodes)
    # One or two failed elections are normal, unless there is no leader and the candidate can reach too few voters.
    is_hopeless = not leader and _reach_too_few(searches, voters, running, unreached)
    searching = [it.node for it in searches if is_hopeless or it.tries >= OFTEN]
    if len(voters) == 2:  # A majority needs both voters, so it is enough that one of them has no leader.
        searching = sorted({*searching, *(it for it in running if _has_just_lost_its_leader(history, it, leader))})
    able_to_confirm = voters.difference(down, searching)

    # If the leader's own log file can't tell, searching nodes are the only news about it.
    name = leader.node if leader and (can_trust_its_file(history, leader.node) or not searching) else ""
    restored = {it.node for it in history.all("started") if it.restored and _keeps_its_data(history, it)}
    all_lost = nodes if not (down or sides) and _all_have_lost_their_leader(history, nodes) else []
    return Ending(
        leader=name,
        no_leader=not name,
        doubtful_leader=doubtful_leader,
        unreplaced=unreplaced_leader(history),
        cluster=history.clusters.of(win.node, win.at_us) if win else None,
        sides=sides,
        shutdown=bool(history.shutdown),
        size=len(voters),
        down=down,
        unsure=unsure,
        replaced=down[0] if len(down) == 1 and not history.shutdown and _is_replaced(history, down[0]) else "",
        unreached=unreached,
        searching=searching,
        asking=[it.node for it in searches if history.end_us - it.end_us < SLACK],
        all_lost=all_lost,
        voters_lost=bool(voters) and not name and voters <= {*all_lost},
        cannot_commit=bool(voters) and not is_majority(able_to_confirm, voters),
        too_many_down=bool(voters) and not is_majority(running, voters),
        all_restored=bool(voters) and voters <= restored,
        support=support_of(history, leader, voters, able_to_confirm) if leader else Support(),
    )


def _keeps_its_data(history: ClusterHistory, start: Sign) -> bool:
    """Return whether the node has a snapshot at each later start, and finds no damaged file."""
    has_snapshots = all(it.applied for it in history.all("started", start.node, start.at_us))
    return has_snapshots and not history.first("damaged-files", start.node, start.at_us)


class _MixUp(Struct, frozen=True):
    """The nodes whose IDs are mixed up. If a process has another node's ID, both can seem to be one node."""

    nodes: frozenset[str] = frozenset()
    owners: frozenset[str] = frozenset()  # Another process uses the ID of each of these nodes.
    shares_lines: bool = False  # The lines of such a process appear under the name of the ID's owner.
    has_several_ids: bool = False  # Several nodes log that they have an unexpected ID, as after a swap of their data.

    def hides_majority_of(self, leader: str) -> bool:
        """Return whether we can't tell if the leader still has a majority.

        With several wrong IDs, this is so even if the leader's ID is right: we can't count its followers by name.
        """
        return leader in self.nodes | self.owners or (self.shares_lines and self.has_several_ids)


def _mix_up(history: ClusterHistory, nodes: list[str]) -> _MixUp:
    """Return the mix-up of IDs that lasts until the end of the files. Without one, the result has no nodes."""
    wrong_ids = history.all("wrong-id")
    writers = frozenset(it.node for it in wrong_ids)
    mixed_up = writers.union(it.peer for it in wrong_ids)
    if writers.isdisjoint(nodes) or all(comeback(history, it, wrong_ids[-1].at_us) for it in mixed_up):
        return _MixUp()
    if reconnections(history, mixed_up):
        return _MixUp()
    shares_lines = any(it.node == it.logged.owner for it in wrong_ids)
    owners = frozenset(filter(None, map(history.id_owner, history.not_down_at_the_end(nodes))))
    return _MixUp(mixed_up, owners, shares_lines, has_several_ids=len(writers) > 1)


def _down_nodes(history: ClusterHistory, nodes: list[str], mix_up: _MixUp) -> list[str]:
    """Return the nodes that are down at the end of the files."""
    down = {it for it in nodes if history.final_stop(it)}
    if mix_up.shares_lines:  # The owner's stop can be the copy's stop.
        down = down.difference(mix_up.nodes).union(_stopped_copy(history))
    return sorted(down)


def _unsure_nodes(history: ClusterHistory, nodes: list[str]) -> list[str]:
    """Return the etcd nodes whose last start fails, if the files don't show whether the old process still runs.

    A port in use can belong to the old process, or to another program. Only a running node would log a crash.
    """
    lasts = [line for it in nodes if history.is_etcd and (line := history.last("line", it))]
    failed = {it.node: it for it in lasts if it.logged.fatal}
    has_witness = any(it not in failed and not history.final_stop(it) for it in nodes)
    blocked = [] if has_witness else [it for it in failed if not history.final_stop(it)]
    # etcd checks its flags before it opens its ports. A later error proves that the old process has freed them.
    early = [node for node, it in failed.items() if it.name == "wrong-flags" and _ends_unnoticed(history, node)]
    return sorted(blocked + early)


def _ends_unnoticed(history: ClusterHistory, node: str) -> bool:
    """Return whether only a new start suggests that the node has ended, and no other node misses it."""
    down = history.final_stop(node)
    worked = down and down.unseen and history.last_with_leader(node, down.at_us)
    if not worked or history.first("started", ANY_NODE, worked.at_us):
        return False
    return not any(history.about(it, node, worked.at_us) for it in ("connection-broke", "disconnected", "unreachable"))


def _reach_too_few(searches: list[Sign], voters: set[str], running: set[str], unreached: list[str]) -> bool:
    """Return whether the searching nodes reach no majority, and the other running voters are no majority either."""
    enough_answer = is_majority(running.difference(unreached), voters)
    enough_follow = is_majority(running.difference(it.node for it in searches), voters)
    return bool(unreached) and not (enough_answer or enough_follow)


def _still_leads(history: ClusterHistory, win: Sign) -> bool:
    """Return whether no later line shows that the winner of an election has stopped leading."""
    return not any(check(history, win) for check in (has_lost_its_role, _is_from_before_a_restore, _has_left_its_term))


def _is_from_before_a_restore(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether a restored node later follows another leader. This leader's term doesn't have to be higher."""
    starts = (it for it in history.all("started", start_us=leader.at_us) if it.restored)
    return any(it.peer != leader.node for start in starts for it in history.all("follows", start.node, start.at_us))


def _has_left_its_term(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether the leader later sends a message with a higher term, as when it asks for votes again."""
    terms = ((it.term or 0) for it in history.about("higher-term", leader.node, leader.at_us))
    return leader.term is not None and any(term > leader.term for term in terms)


def _all_have_lost_their_leader(history: ClusterHistory, nodes: list[str]) -> bool:
    """Return whether there are several etcd nodes, and each of them has lost its leader."""
    return history.is_etcd and len(nodes) > 1 and all(has_lost_its_leader(history, it) for it in nodes)


def _has_just_lost_its_leader(history: ClusterHistory, node: str, leader: Sign | None) -> bool:
    """Return whether an etcd node has no leader, and its log file goes on until the end, and beyond the last win."""
    since_us = max(history.end_us - ELECTION_TIME, leader.at_us + SLACK if leader else 0)
    return history.is_etcd and bool(history.first("line", node, since_us)) and has_lost_its_leader(history, node)


def _failed_searches(history: ClusterHistory, nodes: list[str]) -> list[Sign]:
    """Return the periods at the end of the files in which a running node starts elections, but finds no leader."""
    searches = (it for node in nodes if not history.final_stop(node) and (it := history.last("search", node)))
    failed = (it for it in searches if it.tries and not it.is_back and history.end_us - it.end_us <= _longest_wait(it))
    return [it for it in failed if not history.first("follows", it.node, it.end_us + 1)]


def _longest_wait(search: Sign) -> int:
    """Return how many microseconds the node can wait until its next try. A long election timeout makes tries rare."""
    usual_us = (search.end_us - search.at_us) // search.tries if search.tries >= OFTEN else 0
    return max(ELECTION_TIME, usual_us)


def _is_replaced(history: ClusterHistory, node: str) -> bool:
    """Return whether, at the end of the files, another cluster answers at the address of a stopped node."""
    stop = history.last("down", node)
    answers = history.all("other-cluster", start_us=history.end_us - _AT_THE_END)
    return any(stop and it.peer == node and it.at_us > stop.at_us + SLACK for it in answers)


def _stopped_copy(history: ClusterHistory) -> list[str]:
    """Return the node whose process used the ID of another node, if this process has stopped with a fatal error."""
    wrong = history.last("wrong-id")
    if not wrong or wrong.peer in (wrong.logged.owner, *history.gone()):
        return []
    if any(it.peer != wrong.peer for it in history.all("wrong-id")):
        return []
    panic = history.last("entries-missing", wrong.node, wrong.at_us - SLACK)
    if not (panic and history.is_one_process(wrong, panic)) or history.first("started", start_us=panic.at_us):
        return []
    return [] if history.about("connected", wrong.peer, panic.at_us) else [wrong.peer]


def unreplaced_leader(history: ClusterHistory) -> str:
    """Return the last leader if it stays down, and all other voters go on without an election."""
    leader = history.last("new-leader")
    down = leader and history.final_stop(leader.node)
    if not (history.is_etcd and down) or history.shutdown:
        return ""
    others = [it for it in history.voters() if it != down.node]
    do_log = others and all(history.first("line", it, down.at_us + _ELECTION_IS_LATE) for it in others)
    return down.node if do_log and not history.first("election", start_us=down.at_us) else ""


def leader_changes_in_shutdown(history: ClusterHistory) -> bool:
    """Return whether another node becomes the leader during the shutdown at the end of the files."""
    leader = history.last("new-leader")
    if not (history.shutdown and leader):
        return False
    later = (it for it in history.signs if it.position > history.shutdown.position)
    return any(it.name in ("leads", "follows") and it.peer != leader.node for it in later)
