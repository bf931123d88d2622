"""Complete the advice that adds or removes a node. A membership change depends on all voters."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.advice.starts import NEEDS_A_MAJORITY
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import is_majority
from raftlab.diagnose.outcome import DATA_IS_GONE, not_back_after
from raftlab.diagnose.playbook import Advice
from raftlab.language import sentences, tr


def with_third_voter(known: Evidence, main: Finding) -> Finding:
    """If the ending warns that only 2 voters remain, advise to add a voter, unless the finding already does."""
    if not (known.describes_the_end(main) and known.shows_majority() and known.two_remain()) or main.adds_a_node:
        return main
    if known.ending.sides:
        return main  # The user must first choose one of the clusters.
    if main.kind == "forced-new-cluster" and main.place_of("new-cluster") is not None:
        return main  # The restore includes the removed node.
    advice = known.system.advice.get("not-promoted" if known.lacks_promotion() else "two-voters", ())
    new = [filled(it, {"learner": known.learner()}) for it in advice]
    new = [it for it in new if it not in main.do_first]
    if new and main.kind == "needed-voter-removed":  # Its own advice would add a second node.
        return replace(main, do_first=tuple(new))
    # The majority is back, so the advice for its loss only looks for the cause. Other advice can be a repair.
    is_first = main.kind == "majority-lost" or (known.lacks_promotion() and known.each_case_has_ended())
    return replace(main, do_first=(*new, *main.do_first) if is_first else (*main.do_first, *new))


def with_removals(known: Evidence, main: Finding) -> Finding:
    """If an added voter has never answered, advise to correct its URL or to remove it. Don't repeat a removal."""
    if main.kind == "new-voter-missing" and known.ending.no_leader:
        return main  # While there is no leader, this kind has its own advice about the voter.
    unused = ({"new_voter": node, "new_id": node, "url": url} for node, url in known.unused_voters().items())
    left = (it for it in unused if not main.has_command(f"member remove {it['new_id']}"))  # not translated
    actions = (filled(it, values) for values in left for it in known.system.advice.get("unused-voter", ()))
    new = [it for it in actions if it.text]
    return replace(main, do_first=(*main.do_first, *new))


def without_second_repair(finding: Finding, main: Finding) -> Finding:
    """If both findings replace the same node, keep only the actions after this repair, or else the main advice."""
    in_main = {it.text for it in main.do_first}
    shared = [place for place, it in enumerate(finding.do_first) if it.text in in_main]
    if finding.nodes != main.nodes or all(finding.do_first[place].purpose != "add-node" for place in shared):
        return finding
    return replace(finding, do_first=finding.do_first[shared[-1] + 1 :] or main.do_first)


def with_other_voters_first(known: Evidence, finding: Finding, findings: tuple[Finding, ...]) -> Finding:
    """If the advice adds a node while other voters still have trouble, say what must happen to them first.

    A repair that adds no node comes first. So two findings never send the user to each other.
    """
    if (place := _place_of_a_new_node(finding)) is None:
        return finding
    repair: set[str] = set()  # These voters can be repaired where they are.
    remove: set[str] = set()  # The advice for these voters replaces them.
    for other in findings:
        (remove if other.adds_a_node else repair).update(known.still_troubled(other).difference(finding.nodes))
    repair = repair.difference(remove, *(it.repair_first for it in finding.do_first))
    if known.ending.cannot_commit:  # A node without its data could help to elect a leader that lacks entries.
        repair -= not_back_after(known.history, DATA_IS_GONE)
    working = known.working_voters().difference(remove, finding.nodes)
    remove = remove.intersection(known.ending.down) if is_majority(working, known.voters) else set()
    why = tr("By default, etcd refuses to add a voter while it can't reach another voter.")
    missing = known.voters.intersection(known.ending.down).union(known.unreached_old_voters())
    missing -= {*finding.nodes, *repair, *remove}
    missing -= {node for it in finding.do_first for node in (*it.repair_first, *it.starts) if node in it.mentions}
    if missing and known.ending.support.has_majority:
        text = tr(
            "Before you add a node, {nodes} must be running and reachable. "
            "If {nodes} <nodes:is|are> down, start <nodes:it|them>."
        )
        reason = sentences(why, tr("If a voter can never run again, remove it first."))
        finding = finding.with_action(place, filled(Advice(text, reason=reason), {"nodes": sorted(missing)}))
    if remove:
        text = tr(
            "If you must replace {nodes}, too, remove {nodes} before you add any node. "
            "Later, follow the advice for {nodes}, but skip `etcdctl member remove`."
        )
        finding = finding.with_action(place, filled(Advice(text, reason=why), {"nodes": sorted(remove)}))
    if repair and repair != known.voters:
        text = tr("Repair {nodes} before you add a node to the cluster. This report has separate advice for that.")
        advice = Advice(text, reason=sentences(NEEDS_A_MAJORITY, why), repair_first=("nodes",))
        finding = finding.with_action(place, filled(advice, {"nodes": sorted(repair)}))
    return finding


def with_forced_start_warning(known: Evidence, finding: Finding) -> Finding:
    """If the advice can add a node to a cluster that `--force-new-cluster` has made, advise a restore instead.

    The flag can delete entries that the database already has. An added node reads only the log, so it lacks them.
    """
    # The advice for a forced start adds nodes only to the old cluster. But an earlier start can have made that one.
    is_own = finding.kind == "forced-new-cluster" and not known.two_remain()
    own_start = known.history.last("forced-new-cluster", finding.nodes[0]) if is_own else None
    starts = [it for it in known.history.all("forced-new-cluster") if it is not own_start]
    if not starts or known.ending.all_restored:
        return finding
    text = tr(
        "The files show that {nodes} started with `--force-new-cluster`, first at {time}. "
        "If the cluster that you keep comes from such a start, an added node can lack confirmed keys. "
        "In that case, don't remove or add a node. Stop the clients, and save a snapshot of the cluster that you keep. "
        "If the node that started that cluster still runs in it with its old data, take the snapshot from this node. "
        "Then stop all nodes, keep their data, and restore each node from the snapshot. "
        "The old data of {nodes} can have keys that the snapshot lacks. "
        "`raftlab guide real-etcd` shows how you restore the nodes and copy these keys."
    )
    warning = fill(text, {"nodes": sorted({it.node for it in starts}), "time": known.time(starts[0].at_us)})
    adds = "add-node", "add-node-later"
    actions = (replace(it, risk=sentences(it.risk, warning)) if it.purpose in adds else it for it in finding.do_first)
    return replace(finding, do_first=tuple(actions))


def _place_of_a_new_node(finding: Finding) -> int | None:
    """Return the place of the first action that adds a node to the cluster, or that saves a snapshot for this.

    Return None if the advice adds no node, or adds nodes only to a new cluster.
    """
    purposes = [it.purpose for it in finding.do_first]
    if not finding.adds_a_node or "new-cluster" in purposes[: (place := purposes.index("add-node"))]:
        return None
    while place and (finding.do_first[place].is_fallback or purposes[place - 1] == "save-snapshot"):
        place -= 1
    return place
