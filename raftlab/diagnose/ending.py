"""Find the cluster's state at the end of the files: the leader, and the nodes that are down or have no leader."""

from __future__ import annotations

from typing import Any, Final

from msgspec import Struct
from msgspec.structs import asdict

from raftlab.diagnose.history import MOMENT, OLD_NEWS, ClusterHistory, is_majority
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import tr

_NO_LONGER_LEADS: Final = ("down", "search", "follower", "removed", "removed-still-running")
_CONNECTION_NEWS: Final = ("connected", "connection-broke", "unreachable")
SPLIT: Final = tr("{?is_split}At the end of these files, there seem to be separate clusters, each with its own leader.")
DOUBTFUL: Final = tr(
    "The last known leader is {doubtful_leader}. "
    "raftlab can't tell whether {doubtful_leader} still has a majority at the end."
)
SENTENCES: Final = (
    tr(
        "{?too_many_down}{?shutdown}The files end with a shutdown. "
        "Just before the shutdown, nobody can write: {down} <down:is|are> down."
    ),
    tr("{?too_many_down}At the end of these files, nobody can write: {down} <down:is|are> down."),
    tr(
        "{?cannot_commit}{?searching}{?shutdown}The files end with a shutdown. "
        "Just before the shutdown, no leader has a majority, so nobody can write."
    ),
    tr(
        "{?cannot_commit}{?searching}At the end of these files, nobody can write: "
        "no leader has a majority of the {size} voters. "
        "{down} <down:is|are> down, and connections to <unreached:voter|voters> {unreached} fail."
    ),
    tr(
        "{?cannot_commit}{?searching}At the end of these files, nobody can write: no leader has a majority. "
        "{down} <down:is|are> down."
    ),
    tr("{?cannot_commit}{?searching}At the end of these files, nobody can write: no leader has a majority."),
    tr(
        "{?shutdown}The files end with a shutdown. Just before the shutdown, "
        "{searching} <searching:knows|know> no leader."
    ),
    tr("{?no_leader}{?!shutdown}At the end of these files, neither {one_lost} nor {other_lost} knows a leader."),
    tr("{?no_leader}{?!shutdown}At the end of these files, none of the nodes {all_lost} knows a leader."),
    tr("At the end of these files, {searching} <searching:knows|know> no leader."),
    tr("At the end of these files, nobody can write: leader {unreplaced} is down, and no node has replaced it."),
    tr("At the end of these files, a node of another cluster answers at {replaced}'s address."),
    tr("{?shutdown}The files end with a shutdown. Just before the shutdown, {down} <down:is|are> down."),
    tr("At the end of these files, {down} <down:is|are> down."),
    SPLIT,
    DOUBTFUL,
    tr("{?no_leader}raftlab can't tell whether region {region} has a leader at the end."),
    tr("{?no_leader}{?!shutdown}At the end of these files, {asking} <asking:knows|know> no leader."),
    tr("{?no_leader}raftlab can't tell whether the cluster has a leader at the end."),
    tr("{?shutdown}The files end with a shutdown."),
)
LAST_LEADER: Final = (
    tr("{?enough}{?changes}Before the shutdown, the last known leader is {leader}."),
    tr("{?enough}{?is_first}At the end of these files, the last known leader is {leader}."),
    tr("{?enough}The last known leader is {leader}."),
)
LEADS: Final = tr("Near the end of these files ({time}), {leader} seems to lead a majority.")
NO_PROOF: Final = (
    tr("{leader} probably still has a majority: {half_cut} began to follow it, despite the connection errors."),
    tr("raftlab found no proof that a majority still follows {leader}."),
)
ENDS_EARLY: Final = tr("raftlab can't tell whether {early} still <early:runs|run> after {time}.")
OUTSIDE: Final = tr("{down} <down:is|are> down."), tr("{searching} <searching:knows|know> no leader.")
"""These sentences follow `LEADS`. They name the nodes that don't belong to the majority."""
UNREACHED: Final = tr(
    "The last logged <unreached:attempt|attempts> to connect to <unreached:voter|voters> {unreached} failed."
)
COPY_COUNTS: Final = tr("{copy} is part of this majority, but it uses the ID of {owner}.")
ALL_RESTORED: Final = tr("{?all_follow}{?all_restored}All {size} voters now form one cluster, with restored data.")
SAME_TERM: Final = (
    tr("{?restored}Term numbers restart after a restore, so term {term} appears more than once."),
    tr("{first} and {second} both led term {term}, but in different clusters. Each cluster counts its own terms."),
)


def _restored(history: ClusterHistory) -> list[str]:
    return sorted({it.node for it in history.all("started") if it.values.get("restored")})


def leaders_of_one_term(history: ClusterHistory) -> dict[str, Any]:
    """Return the values for `SAME_TERM`, if a restore or a second cluster explains two leaders of one term."""
    firsts = {it.values.get("term"): it for it in reversed(history.all("leads"))}
    for second in history.all("leads"):
        term = second.values.get("term")
        first = firsts[term]
        if first.node == second.node:
            continue
        starts = history.all("started", second.node, first.at_us, second.at_us)
        restored = any(it.values.get("restored") for it in starts)
        voters = history.voters(second.node, second.at_us)
        is_apart = voters and first.node not in voters
        ignored = (it for it in history.all("other-cluster") if {it.node, it.peer} == {first.node, second.node})
        forced = (history.first("forced-new-cluster", it.node, end_us=it.at_us) for it in (first, second))
        if restored or (is_apart and any(ignored)) or any(forced):
            return {"first": first.node, "second": second.node, "term": term, "restored": restored}
    return {}


def leader_changes_in_shutdown(history: ClusterHistory) -> bool:
    """Return whether another node becomes the leader during the shutdown at the end of the files."""
    leader = history.last("new-leader")
    if not (history.shutdown and leader):
        return False
    later = (it for it in history.signs if it.position > history.shutdown.position)
    return any(it.name in ("leads", "follows") and it.peer != leader.node for it in later)


def rival_of(history: ClusterHistory, node: str, forced_us: int) -> Sign | None:
    """Return the old leader's last log line, if it still leads 2 s after `node` has forced a new cluster."""
    won = history.last("new-leader", end_us=forced_us)
    if not won or won.node == node or any(history.first(name, won.node, won.at_us + 1) for name in _NO_LONGER_LEADS):
        return None
    return history.last("line", won.node, forced_us + 2 * SECOND)


def old_side_leader(history: ClusterHistory, node: str) -> Sign | None:
    """Return the last election that a node won after `node` had removed it with `--force-new-cluster`."""
    forced = history.last("forced-new-cluster", node)
    if not forced:
        return None
    removed = set(history.voters(node, forced.at_us - 1)).difference(history.voters(node))
    wins = (it for it in reversed(history.all("leads", "", forced.at_us)) if it.node in removed)
    return next((it for it in wins if node in history.voters(it.node, it.at_us)), None)


def has_left(history: ClusterHistory, node: str) -> bool:
    """Return whether the node has forced a new cluster, and the old cluster has had a leader since then."""
    forced = history.last("forced-new-cluster", node)
    if not forced or history.first("wiped", node, forced.at_us):
        return False
    return bool(old_side_leader(history, node) or rival_of(history, node, forced.at_us))


def _has_rival(history: ClusterHistory, leader: str) -> bool:
    """Return whether the files also show another cluster that still has a leader."""
    forced = history.last("forced-new-cluster", leader)
    if forced and rival_of(history, leader, forced.at_us):
        return True
    voters = history.voters(leader)
    if not voters:
        return False
    leads = (history.last("leads", node) for node in history.files if node not in (leader, *voters))
    return any(
        it
        and history.last("other-cluster", it.node, it.at_us)
        and not any(history.first(name, it.node, it.at_us + 1) for name in _NO_LONGER_LEADS)
        for it in leads
    )


def _is_replaced(history: ClusterHistory, node: str) -> bool:
    """Return whether, at the end of the files, another cluster answers at the address of a stopped node."""
    stop = history.last("down", node)
    answers = history.all("other-cluster", "", history.end_us - 3 * SECOND)
    return any(stop and it.peer == node and it.at_us > stop.at_us + SECOND for it in answers)


def _is_from_before_a_restore(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether a restored node later follows another leader. This leader's term doesn't have to be higher."""
    starts = (it for it in history.all("started", "", leader.at_us) if it.values.get("restored"))
    return any(it.peer != leader.node for start in starts for it in history.all("follows", start.node, start.at_us))


def _has_lost_its_role(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether the leader later stops or steps down. With whole seconds, a later line can have the same time."""
    if any(history.first(it, leader.node, leader.at_us + 1) for it in _NO_LONGER_LEADS):
        return True
    reasons = (history.last(it, leader.node) for it in ("lost-majority", "higher-term"))
    return any(it and it.position > leader.position for it in reasons)


def _has_left_its_term(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether the leader later sends a message with a higher term, as when it asks for votes again."""
    terms = (it.values.get("term", 0) for it in history.about("higher-term", leader.node, leader.at_us))
    return "term" in leader.values and any(term > leader.values["term"] for term in terms)


def stopped_copy(history: ClusterHistory) -> list[str]:
    """Return the node whose process used the ID of another node, if this process has stopped with a fatal error."""
    wrong = history.last("wrong-id")
    if not wrong or wrong.peer in (wrong.values["owner"], *history.gone()):
        return []
    if any(it.peer != wrong.peer for it in history.all("wrong-id")):
        return []
    panic = history.last("entries-missing", wrong.node, wrong.at_us - SECOND)
    if not (panic and history.is_one_process(wrong, panic)) or history.first("started", "", panic.at_us):
        return []
    return [] if history.about("connected", wrong.peer, panic.at_us) else [wrong.peer]


def stopped_by_removal(history: ClusterHistory) -> list[str]:
    """Return the nodes that stopped because another node told them that they were removed, and that stay down."""
    expelled = (it for node in history.files if (it := history.last("removed-still-running", node)))
    return [it.node for it in expelled if not history.first("started", history.heir(it.node), it.at_us)]


def down_when_forced_out(history: ClusterHistory) -> list[str]:
    """Return the voters that were down when `--force-new-cluster` removed them, and that stay down."""
    gone, found = history.gone(), set()
    for forced in history.all("forced-new-cluster"):
        for node in gone.intersection(history.voters(forced.node, forced.at_us - 1)):
            down = history.period("down", node, forced.at_us)
            if down and not down.is_back and history.heir(node) == node:
                found.add(node)
    return sorted(found)


def _is_cut(history: ClusterHistory, follows: Sign, end_us: int) -> bool:
    """Return whether the last news about the connection between this follower and its leader is a failure."""
    signs = (it for name in _CONNECTION_NEWS for it in history.all(name, "", follows.at_us, end_us))
    own = (it for it in signs if {it.node, it.peer} == {follows.node, follows.peer})
    last = max(own, key=lambda it: it.position, default=None)
    return last is not None and last.name != "connected"


def _unreached(history: ClusterHistory, voters: set[str]) -> list[str]:
    """Return the voters without log lines, if the last news about a connection to them is a failed attempt."""
    news = sorted((it for name in _CONNECTION_NEWS for it in history.all(name)), key=lambda it: it.position)
    last = {it.peer: it.name for it in news}
    return sorted(it for it in voters.difference(history.files) if last.get(it) == "unreachable")


def _supporters(history: ClusterHistory, leader: Sign, end_us: int) -> set[str]:
    """Return the leader and the nodes that follow it in its term, unless they later started or looked for a leader.

    Leave out a node whose connection to the leader is broken at `end_us`.
    """
    found = set()
    for node in history.files:
        sign = history.last("leads" if node == leader.node else "follows", node)
        if sign and sign.peer == leader.node and sign.values.get("term") == leader.values.get("term"):
            later = (
                history.last(it, node) for it in ("started", "restarted", "election", "lost-leader", "lost-majority")
            )
            if all(not it or it.position < sign.position for it in later) and not _is_cut(history, sign, end_us):
                found.add(node)
    return found if leader.node in found else set()


def _follows_despite_errors(history: ClusterHistory, node: str) -> bool:
    """Return whether the leader can't connect to the node, both before and after the node begins to follow it.

    This happens if only the node can open connections. Messages then still flow in both directions.
    """
    if not (follows := history.last("follows", node)):
        return False
    news = (it for name in _CONNECTION_NEWS for it in history.all(name, "", follows.at_us - 2 * OLD_NEWS))
    own = [it for it in news if {it.node, it.peer} == {node, follows.peer}]
    has_moved = (
        len({it.values["value"] for it in history.settings("listen-peer-urls", follows.peer, follows.at_us)}) > 1
    )
    if has_moved or history.about("address-updated", follows.peer, end_us=follows.at_us):
        # The opposite case: the leader has a wrong address, so only the leader can open connections.
        later = (it for it in own if it.at_us >= follows.at_us and it.name != "connected")
        if {(it.name, it.node) for it in later} == {("unreachable", node)}:
            return True
    only_errors = all(it.name == "unreachable" and it.peer == node for it in own if it.at_us >= follows.at_us)
    return history.is_etcd and only_errors and any(it.name == "unreachable" and it.at_us < follows.at_us for it in own)


def _misses_trouble(history: ClusterHistory, nodes: set[str], failed: str) -> bool:
    """Return whether the files of all `nodes` end before the voter `failed` stops or begins to look for a leader.

    A healthy node can log nothing for hours. But if another voter fails, some node of a working majority notices it.
    """
    worked_us = max((it.at_us for name in ("follows", "leads") for it in history.all(name, failed)), default=0)
    signs = [it for name in ("down", "search") for it in history.all(name, failed)]
    start_us = min((it.at_us for it in signs if it.at_us >= worked_us), default=worked_us)
    # The other nodes can notice a broken connection before the failed node does.
    lines = (it for node in nodes for it in history.all("line", node, start_us - OLD_NEWS))
    return not any(it.at_us >= start_us - MOMENT or (it.peer == failed and "error" in it.values) for it in lines)


def _has_lost_its_leader(history: ClusterHistory, node: str) -> bool:
    """Return whether the node's last news about a leader is that it has lost this leader."""
    news = (history.last(it, node) for it in ("follows", "leads", "lost-leader", "leaderless", "election"))
    last = max(filter(None, news), key=lambda it: it.position, default=None)
    return last is not None and (_has_lost_its_role(history, last) if last.name == "leads" else last.name != "follows")


def unreplaced_leader(history: ClusterHistory) -> str:
    """Return the last leader if it stays down, and all other voters log for 5 more seconds without an election."""
    leader = history.last("new-leader")
    down = leader and history.final_stop(leader.node)
    if not (history.is_etcd and down) or history.shutdown:
        return ""
    others = [it for it in history.voters() if it != down.node]
    do_log = others and all(history.first("line", it, down.at_us + 5 * SECOND) for it in others)
    return down.node if do_log and not history.first("election", "", down.at_us) else ""


class Ending(Struct, frozen=True, kw_only=True):
    """The state of the cluster at the end of the files.

    Attributes:
        leader: This is the last known leader. It is "" if there is none, or if there are separate clusters.
        no_leader: The files show no node that still leads.
        doubtful_leader: This node seems to lead, but two processes can have logged its lines.
        unreplaced: This leader is down, and no node starts an election.
        is_split: There seem to be separate clusters, each with its own leader.
        shutdown: The files end with a shutdown.
        size: This is the number of voters.
        down: These nodes are down.
        replaced: This node is down, and another cluster answers at its address.
        unreached: These voters have no log lines, and connections to them fail.
        searching: These nodes run, but find no leader.
        asking: These nodes ask for votes in the last second. Perhaps they have only just begun.
        all_lost: If each node in the files runs and has lost its leader, this list has these nodes.
        cannot_commit: Without `down` and `searching`, the voters are no majority.
        too_many_down: Without `down`, the voters are no majority.
        all_restored: All voters have started from a restored snapshot.
        support: This says which nodes follow the leader.
    """

    leader: str
    no_leader: bool
    doubtful_leader: str
    unreplaced: str
    is_split: bool
    shutdown: bool
    size: int
    down: list[str]
    replaced: str
    unreached: list[str]
    searching: list[str]
    asking: list[str]
    all_lost: list[str]
    cannot_commit: bool
    too_many_down: bool
    all_restored: bool
    support: Support

    @property
    def enough(self) -> bool:
        return not self.cannot_commit

    @property
    def all_follow(self) -> bool:
        """Return whether all voters follow the leader, and no other node has trouble."""
        return self.support.has_all and not (self.down or self.searching)

    def values(self) -> dict[str, Any]:
        """Return the values for the sentences at the top of this module."""
        one, other = self.all_lost if len(self.all_lost) == 2 else ("", "")
        more = {"enough": self.enough, "all_follow": self.all_follow, "one_lost": one, "other_lost": other}
        return asdict(self) | asdict(self.support) | more


class Support(Struct, frozen=True, kw_only=True):
    """Says which voters still follow the last leader.

    Attributes:
        has_majority: The files show that a majority follows the leader.
        has_all: The files show that all voters follow the leader.
        majority: These nodes follow the leader, and the leader comes first. The list is empty if no majority lasts
            until the last half second.
        just_cut: The leader loses these followers in the last half second, and so it loses its majority.
        early: These nodes are the last known majority. But their files end before the trouble of another voter.
        half_cut: These nodes follow despite connection errors. With them, the leader has a majority.
        copy: This follower uses the ID of the voter `owner`.
    """

    has_majority: bool = False
    has_all: bool = False
    majority: list[str] = []
    just_cut: list[str] = []
    early: list[str] = []
    half_cut: list[str] = []
    copy: str = ""
    owner: str = ""


def state_at_the_end(history: ClusterHistory) -> Ending:
    """Return the state of the cluster at the end of the files."""
    leader = history.last("new-leader")
    voters = set(history.voters(leader.node if leader else ""))
    nodes = sorted({history.heir(it) for it in history.files} - history.gone())
    down = [it for it in nodes if history.final_stop(it)]
    searches = _failed_searches(history, [it for it in nodes if it not in down])
    if leader and not _still_leads(history, leader):
        leader = None

    doubtful_leader, wrong_ids = "", history.all("wrong-id")
    if any(it.node in nodes for it in wrong_ids):  # Two processes can log lines with the same ID.
        owners, taken_for = {it.node for it in wrong_ids}, {it.peer for it in wrong_ids}
        if any(it.node == it.values["owner"] for it in wrong_ids):
            down = sorted(set(down).difference(owners, taken_for).union(stopped_copy(history)))
        if leader and (len(owners) > 1 or leader.node in owners | taken_for):
            doubtful_leader, leader = leader.node, None

    unreached, searching = _unreached(history, voters), [it.node for it in searches]
    running = voters.difference(down)
    too_few_answer = not (is_majority(running - {*unreached}, voters) or is_majority(running - {*searching}, voters))
    # One or two failed elections are normal, unless the candidate can reach too few voters.
    if leader or not (unreached and too_few_answer):
        searching = [it.node for it in searches if it.values["tries"] > 2]

    up = voters.difference(down, searching)
    name = leader.node if leader and (leader.node in history.files or not searching) else ""
    is_split = len(history.lone_leaders()) > 1 or (leader is not None and _has_rival(history, leader.node))
    all_lost = history.is_etcd and len(nodes) > 1 and all(_has_lost_its_leader(history, it) for it in nodes)
    return Ending(
        leader="" if is_split else name,
        no_leader=not name,
        doubtful_leader=doubtful_leader,
        unreplaced=unreplaced_leader(history),
        is_split=is_split,
        shutdown=bool(history.shutdown),
        size=len(voters),
        down=down,
        replaced=down[0] if len(down) == 1 and not history.shutdown and _is_replaced(history, down[0]) else "",
        unreached=unreached,
        searching=searching,
        asking=[it.node for it in searches if history.end_us - it.end_us < SECOND],
        all_lost=nodes if all_lost and not (down or is_split) else [],
        cannot_commit=bool(voters) and not is_majority(up, voters),
        too_many_down=bool(voters) and not is_majority(running, voters),
        all_restored=bool(voters) and voters <= {*_restored(history)},
        support=_support(history, leader, voters, up) if leader and not is_split else Support(),
    )


def _still_leads(history: ClusterHistory, leader: Sign) -> bool:
    checks = (_has_lost_its_role, _is_from_before_a_restore, _has_left_its_term)
    return not any(check(history, leader) for check in checks)


def _failed_searches(history: ClusterHistory, nodes: list[str]) -> list[Sign]:
    """Return the periods at the end of the files in which one of these nodes starts elections, but finds no leader."""
    searches = (it for node in nodes if (it := history.period("search", node, history.end_us, 3 * SECOND)))
    failed = (it for it in searches if it.values["tries"] and not it.is_back)
    return [it for it in failed if not history.first("follows", it.node, it.end_us + 1)]


def _support(history: ClusterHistory, leader: Sign, voters: set[str], up: set[str]) -> Support:
    """Return which voters follow the leader. The voters in `up` run, and don't look for a leader."""
    at_the_end = up & _supporters(history, leader, history.end_us)
    just_before = up & _supporters(history, leader, history.end_us - SECOND // 2)
    # At time 0, no connection is broken yet.
    disconnected = (up & _supporters(history, leader, 0)) - at_the_end
    half_cut = sorted(it for it in disconnected if _follows_despite_errors(history, it))
    are_files_old = any(_misses_trouble(history, at_the_end | just_before, it) for it in voters - up)
    if are_files_old and len(at_the_end) > 1 and is_majority(at_the_end, voters):
        return Support(early=sorted(at_the_end))

    owners = {it: owner for it in history.files if (owner := history.id_owner(it))}
    copy = next((it for it in sorted(at_the_end) if owners.get(it) in voters - at_the_end), "")
    ids = {owners.get(it, it) for it in at_the_end}  # The leader counts IDs, not processes.
    has_majority, had_majority = (
        len(it) > 1 and is_majority(it, voters) and not history.shutdown for it in (ids, just_before)
    )
    return Support(
        has_majority=has_majority,
        has_all=len(ids) > 1 and ids == voters,
        majority=sorted(ids, key=lambda it: (it != leader.node, it)) if has_majority or had_majority else [],
        just_cut=sorted(just_before - ids) if had_majority and not (has_majority or owners) else [],
        half_cut=half_cut if is_majority(ids.union(half_cut), voters) else [],
        copy=copy,
        owner=owners.get(copy, ""),
    )
