"""Find out how one case of trouble ended. Nothing in this module changes the case."""

from __future__ import annotations

import re
from collections.abc import Collection
from enum import Enum, auto
from typing import Final

from msgspec import Struct

from raftlab.core.model import original_name
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import Change, never_answered, undoing_changes
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.inference.own_clusters import is_in_own_cluster
from raftlab.diagnose.names import SignName
from raftlab.diagnose.playbook import System, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import REPORT_DELAY, SLACK, START_TIME

REPEATS_OLD_ERRORS: Final = re.compile("prober detected|health check for peer")
"""Matches the lines in which etcd reports its last error for a peer, although this error can be over."""
DATA_IS_GONE: Final = ("wiped", "already-bootstrapped", "entries-missing", "files-gone", "nobody-to-join")
DATA_IS_DAMAGED: Final = ("damaged-files", "inconsistent-data", "memory-fault", "unknown-peer-removal")


class State(Enum):
    """A case has exactly one state. The mark "back" is a separate fact, which a step of the finding reports."""

    WORKS_AGAIN = auto()
    """The nodes of the case work with other nodes again."""
    UNDONE = auto()
    """The trouble began after a change of flags. Somebody has undone this change, and the trouble has ended."""
    REMOVED = auto()
    """The node failed or didn't answer, and somebody then removed it."""
    PERHAPS_REPAIRED = auto()
    """The case has the mark "back", or a node started later. Neither proves a repair."""
    RECONNECTED = auto()
    """Other nodes connect to a node whose certificate they have refused. The files end too soon to prove a repair."""
    NOTHING_TO_SAY = auto()
    """raftlab looks for no repair of this kind or in this system, or a mark already shows how the trouble ended."""
    NO_SIGN_OF_AN_END = auto()
    """raftlab has looked for a repair, and has found none."""


class CaseOutcome(Struct, frozen=True):
    """An outcome says how a case ended.

    With `WORKS_AGAIN`, `sign` proves the end, and `nodes` are the nodes that work again, perhaps with new IDs.
    With `RECONNECTED`, `sign` is the new connection, and `nodes` has the owner of the certificate.
    With `REMOVED` and `PERHAPS_REPAIRED`, `sign` is a later start that was perhaps a repair, or None.
    In these two states, `nodes` are all nodes that started later.
    """

    state: State
    sign: Sign | None = None
    nodes: tuple[str, ...] = ()

    @property
    def works_again(self) -> bool:
        """Return whether the files prove a repair."""
        return self.state is State.WORKS_AGAIN


def outcome_of(case: Case, system: System) -> CaseOutcome:
    """Return how a case ended. Look for a repair only if the system has advice for it."""
    until = kinds()[case.kind].until if "works-again" in system.advice else ""
    if until == "works-again" and (repair := _repair(case)):
        return repair
    if case.has("other_refusal") or case.has("own_id"):
        return CaseOutcome(State.NOTHING_TO_SAY)
    if not until and "undone" in system.advice and undoing(case) and (case.is_back or _repair(case)):
        return CaseOutcome(State.UNDONE)
    starts = []
    if until and not case.is_back:
        starts = _later_starts(case) or _start_before_other_trouble(case)
    if not starts and (restore := later_restore(case)):
        starts = [restore]
    start, nodes = starts[-1] if starts else None, tuple(sorted({it.node for it in starts}))
    if _is_removed_later(case):
        return CaseOutcome(State.REMOVED, start, nodes)
    if case.is_back or (start and not _connection_after_refusals(case)):
        return CaseOutcome(State.PERHAPS_REPAIRED, start, nodes)
    if connection := _connection_just_before_the_end(case):
        return CaseOutcome(State.RECONNECTED, connection, (connection.node,))
    can_be_harmless = case.kind == "new-database" and not case.has("last_restored")
    if not until or case.has("corrected") or can_be_harmless:
        return CaseOutcome(State.NOTHING_TO_SAY)
    if connection := _connection_after_refusals(case):
        is_quiet = case.history.end_us > case.last.at_us + REPORT_DELAY
        return CaseOutcome(State.WORKS_AGAIN if is_quiet else State.RECONNECTED, connection, (case.node,))
    return CaseOutcome(State.NO_SIGN_OF_AN_END)


def _connection_after_refusals(case: Case) -> Sign | None:
    """Return the last new connection, if each node that has refused the node's certificate connects to it again.

    etcd reads its certificate for each new connection, so this repair needs no restart.
    """
    history, found = case.history, []
    if case.kind not in kinds_with("bad-certificate") or history.final_stop(case.node):
        return None
    for node in {it.node for it in case.signs}:
        refusals = [it for it in case.signs if it.node == node]
        after_us = max(refusals[0].at_us, *map(surely_wrong_us, refusals))
        connection = history.first_about("connected", case.node, after_us + 1, by=node)
        if not connection or history.final_stop(node):
            return None
        found.append(connection)
    return max(found, key=lambda it: it.position)


def _connection_just_before_the_end(case: Case) -> Sign | None:
    """Return the last new connection, if the owner of a certificate without `clientAuth` is no longer refused.

    If the files go on, the missing refusals prove more: see `RepairFacts.refusals_have_stopped`.
    """
    history, owner = case.history, case.marks.get("owner")
    if case.kind != "key-usage" or not owner or case.connection.owners or history.end_us > case.last.at_us + SLACK:
        return None
    last_us = {it.node: it.at_us for it in case.signs}
    found = [
        it for node, at_us in last_us.items() if (it := history.first_about("connected", node, at_us, by=owner.node))
    ]
    return max(found, key=lambda it: it.position) if len(found) == len(last_us) else None


def undoing(case: Case) -> tuple[Change, ...]:
    """Return the changes that give the nodes of the case their flags from before the trouble again."""
    if case.is_minor or case.first.name in ("down", "started", "leads", "removed"):
        return ()  # New flags are normal around a stop or a restore, and no flag undoes a removal.
    return undoing_changes(case.history, case.nodes or case.history.files, case.first.at_us, case.last.at_us)


def later_start(case: Case, outcome: CaseOutcome) -> Sign | None:
    """Return the last start that was perhaps a repair of this case, or None."""
    if not (outcome.works_again or case.is_back):
        return outcome.sign
    # The start with `--force-new-cluster` is the trouble itself.
    after_us = case.last.at_us + START_TIME if case.kind == "forced-new-cluster" else case.first.at_us + 1
    if case.kind in kinds_with("bad-certificate") and outcome.sign and outcome.sign.name == "connected":
        return None  # The repair has needed no start.
    starts = (case.history.last("started", it, after_us) for it in outcome.nodes or case.nodes)
    return max(filter(None, starts), key=lambda it: it.at_us, default=None)


def later_restore(case: Case) -> Sign | None:
    """Return the last start from a restored snapshot after the cluster has lost committed data, or None."""
    starts = case.history.all("started", start_us=case.start_us) if case.kind in kinds_with("loses-data") else []
    return next((it for it in reversed(starts) if it.restored), None)


def is_rebuilt(case: Case) -> bool:
    """Return whether all voters start from a restored snapshot after the trouble, and then have the same leader."""
    history, leaders = case.history, []
    # `--force-new-cluster` removes the other voters, but they can still run.
    for node in {*case.voters, *case.nodes, *history.voters(case.node, case.start_us - 1)}:
        starts = [it for it in history.all("started", node, case.last.at_us + 1) if it.restored]
        if not starts:
            return False
        leaders.append({it.peer for role in ("follows", "leads") for it in history.all(role, node, starts[-1].at_us)})
    return bool(case.voters and set.intersection(*leaders))


def empty_vote(history: ClusterHistory, wipe: Sign) -> Sign | None:
    """Return the vote of a node that has lost its data, if the candidate becomes this process's first leader."""
    follows = history.first("follows", wipe.node, wipe.at_us)
    if not follows or history.first("down", wipe.node, wipe.at_us + 1, follows.at_us):
        return None
    vote = history.last("voted", wipe.node, wipe.at_us, follows.at_us)
    return vote if vote and (vote.peer, vote.term) == (follows.peer, follows.term) else None


def _repair(case: Case) -> CaseOutcome | None:
    """Return the outcome `WORKS_AGAIN` if all nodes of the case are in the cluster again. Otherwise return None."""
    history = case.history
    if case.kind == "forced-new-cluster":
        if sign := case.marks["elected"] if case.clusters.was_alone else _replacement(case):
            return CaseOutcome(State.WORKS_AGAIN, sign, (sign.node,))
        sign = _reunion(history, case.node, case.last.at_us)
        return CaseOutcome(State.WORKS_AGAIN, sign, (case.node,)) if sign else None
    if case.kind == "restore-mistake" and (sign := _join_of_the_restored(case)):
        return CaseOutcome(State.WORKS_AGAIN, sign, (case.node,))
    leads = history.first("leads", case.node, case.start_us) if case.kind == "new-voter-missing" else None
    if leads and [case.node] in (history.voters(case.node, leads.at_us), history.voters(case.node)):
        return CaseOutcome(State.WORKS_AGAIN, leads, (case.node,))
    if case.has("owner_panic") and history.period("down", history.newest_name(case.logged.owner), history.end_us):
        return None  # The node whose ID was copied still needs the advice.
    nodes = tuple(history.newest_name(it) for it in ([case.node] if case.node else case.nodes))
    after_us = max(_shown_us(case), _last_trouble_us(case))
    if case.kind == "wiped" and empty_vote(history, case.last):
        after_us = case.last.at_us - SLACK  # A new leader sends its whole log, so the node needs no other start.
    signs = [sign for node in nodes if (sign := comeback(history, node, after_us))]
    if case.kind == "swapped" and len(signs) < len(nodes):
        signs = reconnections(history, nodes)
    if not signs or len(signs) < len(nodes):
        return None
    return CaseOutcome(State.WORKS_AGAIN, max(signs, key=lambda it: it.at_us), nodes)


def _join_of_the_restored(case: Case) -> Sign | None:
    """Return the event in which another node joins the restored node after the errors, if no other cluster runs."""
    history = case.history
    cluster = history.clusters.of(case.node, case.marks["start"].at_us)
    if not cluster or [it for it in history.clusters.all if history.running_in(it)] != [cluster]:
        return None
    return next((it for it in cluster.roles if it.at_us > case.end_us and it.node != it.peer), None)


def _last_trouble_us(case: Case) -> int:
    """Return the last time at which the trouble was surely still there."""
    files_go_on = case.history.end_us > case.last.at_us + REPORT_DELAY
    return max(surely_wrong_us(it) if files_go_on else it.at_us for it in case.signs)


def surely_wrong_us(sign: Sign) -> int:
    """Return when the error of this sign was surely real. Nodes can repeat an old error for a while after a repair."""
    return sign.at_us - REPORT_DELAY if REPEATS_OLD_ERRORS.match(sign.logged.text) else sign.at_us


def _is_removed_later(case: Case) -> bool:
    """Return whether the node failed, was late or didn't answer, and somebody then removed it."""
    if kinds()[case.kind].until and case.has("exits"):
        return case.node in case.history.gone(case.last.at_us)
    is_silent = case.kind in ("unreachable", "connection-broke", "other-id")
    return (is_silent or case.first.name == "heartbeat-late") and case.node in case.history.gone(case.start_us)


def _shown_us(case: Case) -> int:
    """Return the time of the last step that belongs to the beginning of the trouble."""
    names = kinds()[case.kind].steps.keys() - {"last", "back", "corrected"}
    return max(case.first.at_us, *(it.at_us for name, it in case.marks.items() if name in names))


def _later_starts(case: Case) -> list[Sign]:
    """Return the last start of each node, if it can have been a repair. All nodes of the case must run at the end."""
    history = case.history
    if any(history.final_stop(history.newest_name(it)) for it in case.nodes):
        return []
    others = () if case.kind == "file-limit" else (*case.voters, *case.others)  # Each process has its own limit.
    names = {original_name(it) for it in (*case.nodes, *others)}
    delay_us = 0 if case.kind == "dns" else REPORT_DELAY  # etcd logs a failed lookup at once.
    after_us = max(_shown_us(case), _last_trouble_us(case) - delay_us)
    lasts = {it.node: it for it in history.all("started", start_us=after_us + 1) if it not in case.signs}
    starts = sorted((it for it in lasts.values() if original_name(it.node) in names), key=lambda it: it.position)
    if case.kind in kinds_with("reloads-files"):
        return [it for it in starts if it.node == case.node and it.at_us > case.last.at_us]
    return [it for it in starts if comeback(history, it.node, it.at_us - 1)]


def _start_before_other_trouble(case: Case) -> list[Sign]:
    """Return the first start after the trouble, if the node then follows a leader before its last start."""
    history, node = case.history, case.node
    # If other nodes complain about the node, then the node's own complaints are about other trouble.
    signs = [it for it in case.signs if it.peer == node or case.first.peer != node]
    last_us = max(map(surely_wrong_us, signs))
    if case.kind == "forced-new-cluster":
        last_us += START_TIME  # This start is the trouble itself.
    starts = history.all("started", node, max(case.first.at_us, last_us) + 1) if node else []
    follows = history.all("follows", node, starts[0].at_us, starts[-1].at_us) if len(starts) > 1 else []
    return starts[:1] if any(it.peer != node for it in follows) else []


def comeback(history: ClusterHistory, node: str, after_us: int) -> Sign | None:
    """Return the event in which a node works in its cluster again, if its last start is later and succeeds."""
    start = history.last("started", node, after_us + 1) if node else None
    if not start or any(history.first(it, start_us=start.at_us) for it in ("other-cluster", "stranger", "wrong-id")):
        return None
    lines = history.all("line", node, start.at_us)
    if any(it.logged.fatal or it.name in ("removed-still-running", "entries-missing") for it in lines):
        return None
    signs = (it for it in history.all("follows", start_us=start.at_us) if it.node != it.peer)
    signs = (it for it in signs if not is_in_own_cluster(history, it))
    # A single voter also wins in a new cluster. So its win counts only if it has its data, and was alone before.
    is_same_cluster = history.has_led_alone(node, after_us) and not (start.has_no_data or start.restored)
    is_same_cluster = is_same_cluster and not is_in_own_cluster(history, start)
    has_others = len(history.voters(node)) > 1 and not is_in_own_cluster(history, start)
    leads = history.first("leads", node, start.at_us) if has_others or is_same_cluster else None
    return next((it for it in signs if node in (it.node, it.peer)), leads)


def reconnections(history: ClusterHistory, nodes: Collection[str]) -> list[Sign]:
    """Return an event for each node if these swapped nodes connect to each other again, and stay connected.

    The repair of a port forward or a DNS name needs no restart. While an ID is wrong, etcd logs it many times a second.
    """
    wrong = history.last("wrong-id")
    if not wrong or history.end_us < wrong.at_us + REPORT_DELAY:
        return []
    found = []
    for node in nodes:
        sign = next((it for it in history.all("connected", node, wrong.at_us) if it.peer in nodes), None)
        if not sign or history.final_stop(node) or history.about("disconnected", node, sign.at_us + SLACK):
            return []
        found.append(sign)
    return found


def not_back_after(history: ClusterHistory, names: tuple[SignName, ...]) -> set[str]:
    """Return the nodes that log one of these signs, and don't work again after that. Skip a failed first join."""
    signs = sorted((it for name in names for it in history.all(name)), key=lambda it: it.at_us)
    last_us = {it.node: it.at_us for it in signs if not _is_first_join(history, it)}
    return {node for node, at_us in last_us.items() if not comeback(history, node, at_us)}


def _is_first_join(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether an added voter fails to join before it has ever run. Such a node has no data to lose."""
    has_run = history.first("started", sign.node, end_us=sign.at_us)
    return sign.name == "nobody-to-join" and not has_run and never_answered(history, sign.node)


def _replacement(case: Case) -> Sign | None:
    """Return the event in which a node that forced a new cluster follows an old voter, with a new ID."""
    history, after_us = case.history, case.last.at_us
    new_name = history.newest_name(case.node)
    is_forced_again = history.first("forced-new-cluster", start_us=after_us + 1)
    if is_forced_again or new_name == case.node or new_name in history.gone():
        return None
    if not case.clusters.only_one or not comeback(history, new_name, after_us):
        return None
    old = set(history.voters(case.node, case.start_us - 1)) - {case.node}
    return next((it for it in history.all("follows", new_name, after_us) if it.peer in old), None)


def _reunion(history: ClusterHistory, node: str, forced_us: int) -> Sign | None:
    """Return the event in which a node that forced a new cluster is in one cluster with an old voter again.

    The node must have joined the old voters without its data, or all old voters with a log file must have joined it.
    """
    if history.first("forced-new-cluster", node, forced_us + 1):
        return None
    starts = history.all("started", node, forced_us + START_TIME)
    if starts and not comeback(history, node, forced_us):
        return None
    if empty := next((it for it in starts if it.has_no_data), None):
        return next((it for it in history.all("follows", node, empty.at_us) if it.peer != node), None)
    leads = history.first("leads", node, forced_us)
    if not leads:
        return None
    old = {history.newest_name(it) for it in history.voters(node, forced_us - 1) if it in history.files and it != node}
    joins = [it for it in history.all("follows", start_us=leads.at_us) if it.node in old and it.peer == node]
    return joins[0] if joins and old == {it.node for it in joins} else None
