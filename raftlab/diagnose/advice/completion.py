"""Add the advice that depends on the other findings, and on the whole cluster at the end of the files."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import permutations
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.advice.choice import fitting, with_own_commands
from raftlab.diagnose.advice.commands import filled, with_endpoints, with_right_tool
from raftlab.diagnose.advice.membership import (
    with_forced_start_warning,
    with_other_voters_first,
    with_removals,
    with_third_voter,
    without_second_repair,
)
from raftlab.diagnose.advice.starts import (
    enough_to_start,
    with_flag_repairs,
    with_safe_stops,
    with_split_warning,
    with_start_after_the_end,
    with_starts_for_a_majority,
)
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.outcome import is_rebuilt
from raftlab.diagnose.playbook import WITHOUT_MAJORITY, Advice, kinds_with
from raftlab.language import sentences, tr

_SHARED_STEPS: Final = ("repeat-writes", "compare-hashes", "restart-watchers")


def completed(known: Evidence, findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """Return the findings with their final advice. Each pass sees the results of the earlier ones."""
    findings = _with_rebuild_without_the_new_voter(findings)
    main = with_third_voter(known, findings[0])
    findings = with_starts_for_a_majority(known, (main, *findings[1:]))
    main = with_start_after_the_end(known, findings)
    main = with_flag_repairs(known, main)
    main = with_removals(known, main)
    others = [without_second_repair(it, main) for it in findings[1:]]
    main = _with_earlier_error(known, main, others)
    main = _with_leader_check(known, main)
    main = _with_rebuild(known, main, others)
    main = _with_old_keys(known, main)
    main = _with_repeated_writes(known, main, others)
    findings = tuple(_with_the_full_cluster(known, it) for it in (main, *others))
    # A step that copies the missing keys makes the warning about old data unnecessary.
    if any(it.purpose == "copy-keys" and not it.is_last_resort for one in findings for it in one.do_first):
        findings = tuple(_without(it, "keep-old-data") for it in findings)
    # The later passes add no commands.
    findings = tuple(with_endpoints(known, it) for it in findings)
    findings = tuple(with_right_tool(known, it) for it in findings)
    return tuple(_in_safe_order(known, it, findings) for it in findings)


def _with_rebuild_without_the_new_voter(findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """If a node can't become the second voter, move the rebuild from the finding about the first voter to this node."""
    for failed, waiting in permutations(findings, 2):
        place, first = failed.place_of("drop-new-voter"), waiting.place_of("prepare-restore")
        if waiting.kind == "new-voter-missing" and place is not None and first is not None:
            stop = replace(waiting.do_first[first], reason=failed.do_first[place].reason)
            steps = (*failed.do_first[:place], stop, *waiting.do_first[first + 1 :])
            return tuple(replace(it, do_first=steps) if it in (failed, waiting) else it for it in findings)
    return findings


def _without(finding: Finding, purpose: str) -> Finding:
    return replace(finding, do_first=tuple(it for it in finding.do_first if it.purpose != purpose))


def _in_safe_order(known: Evidence, finding: Finding, findings: tuple[Finding, ...]) -> Finding:
    """Return one of the `findings` with its warnings, and with its steps in a safe order."""
    finding = with_forced_start_warning(known, finding)
    finding = with_other_voters_first(known, finding, findings)
    finding = with_safe_stops(known, finding, findings)
    finding = with_split_warning(known, finding)
    finding = _with_rebuild_as_last_resort(finding, findings, can_start=bool(enough_to_start(known, findings)))
    return _with_last_resort(known, finding, findings)


def _with_the_full_cluster(known: Evidence, finding: Finding) -> Finding:
    """If the files show several clusters, warn that `compact` must not delete the history of the wrong one."""
    frees_space = finding.kind == "no-space" and any("compact" in it.command for it in finding.do_first)
    history = known.history
    has_restored_rival = any(history.outside_of(it.node) for it in history.restored_alone())
    if not (frees_space and (has_restored_rival or history.all("own-cluster") or history.all("other-cluster"))):
        return finding
    text = tr(
        "These files show more than one cluster. Ask one node of each cluster for its alarms. "
        "Free space only in a cluster that has the alarm `NOSPACE`."
    )
    reason = tr(
        "If there is no alarm, this command prints nothing. It fails in a cluster without a leader. "
        "If you need such a cluster, first start its stopped nodes."
    )
    advice = Advice(text, command="etcdctl alarm list", reason=reason)  # not translated
    return finding.with_action(0, filled(advice, {}))


def _with_rebuild_as_last_resort(finding: Finding, findings: tuple[Finding, ...], *, can_start: bool) -> Finding:
    """If enough nodes still have good data, mark a finding's rebuild as the last resort.

    In the main finding, do this only if its advice starts a node, and no other finding needs a step of the rebuild.
    """
    first, last = finding.place_of("prepare-rebuild"), finding.place_of("restart-watchers")
    waits = any(it.repair_first for it in finding.do_first) or can_start  # Other nodes can give a majority.
    if first is None or last is None or not (waits or finding.kind in kinds_with("spares-the-node")):
        return finding
    starts = waits or finding.place_of("start") is not None
    if finding.kind == findings[0].kind and (not starts or _shares_steps(findings[1:])):
        return finding
    return _as_last_resort(finding, first, last)


def _as_last_resort(finding: Finding, first: int, last: int) -> Finding:
    actions = (
        replace(it, is_last_resort=True) if first <= at <= last else it for at, it in enumerate(finding.do_first)
    )
    return replace(finding, do_first=tuple(actions))


def _with_last_resort(known: Evidence, finding: Finding, findings: tuple[Finding, ...]) -> Finding:
    """If the cluster has a leader, mark a rebuild that only a cluster without a majority needs as the last resort."""
    first, last = finding.place_of("prepare-restore"), finding.place_of("restart-watchers")
    if first is None or last is None or finding.kind not in kinds_with("majority-can-repair"):
        return finding
    history = known.history
    # A restored leader can have accepted writes. The steps that save these writes belong to the rebuild.
    has_other_writes = any(history.first("leads", it.node, it.at_us) for it in history.all("started") if it.restored)
    others = (it for it in findings if (it.kind, it.nodes) != (finding.kind, finding.nodes))
    has_leader = known.shows_majority() or (known.ending.leader and known.ending.enough and not known.ending.searching)
    if not has_leader or has_other_writes or _shares_steps(others):
        return finding
    return _as_last_resort(finding, first, last)


def _shares_steps(findings: Iterable[Finding]) -> bool:
    """Return whether these findings can need a step of another rebuild. Then that rebuild must stay visible.

    The terminal hides a rebuild that is the last resort. But a step can tell the user to skip ahead to a later step.
    And a finding leaves out its own `_SHARED_STEPS`, if the main finding has them.
    """
    return any(it.purpose in _SHARED_STEPS or it.skips_through for one in findings for it in one.do_first)


def _with_earlier_error(known: Evidence, main: Finding, others: list[Finding]) -> Finding:
    """If another error has stopped the same node earlier, advise to repair it first."""
    errors = (it for it in others if it.kind in kinds_with("stops-again") and it.nodes == main.nodes)
    earlier = next((it for it in errors if it.from_us < main.from_us), None)
    if not (earlier and earlier.do_first) or not {*main.nodes} <= {*known.ending.down}:
        return main
    first = earlier.do_first[0]
    reason = sentences(
        first.reason,
        tr("This node had another error earlier. This step is for that error."),
        tr("The other steps for that error are under “Also found”.") if len(earlier.do_first) > 1 else "",
        tr("If the node still can't start after that, return here and do the next step."),
    )
    return main.with_action(0, replace(first, reason=reason, repair_first=main.nodes))


def _with_rebuild(known: Evidence, main: Finding, others: list[Finding]) -> Finding:
    """If the files end without a majority, add the advice for lost disks. A stopped node can be lost, too."""
    ending, history = known.ending, known.history
    has_their_leader = any(it.has("their_leader") for it in known.outcomes)
    is_about_majority = main.kind in (*WITHOUT_MAJORITY, "needed-voter-removed") and not has_their_leader
    is_lost = ending.cannot_commit or ending.voters_lost or (is_about_majority and ending.no_leader)
    stops = [history.final_stop(it) for it in ending.down]
    is_experiment = stops and all(it and it.position in history.commanded for it in stops)
    has_disks = is_experiment or main.kind == "spare-file-gone" or (ending.shutdown and not is_about_majority)
    is_shared = _shares_steps((main, *others))  # Then the user must see all steps.
    if is_about_majority:  # Then the user must find the rebuild in the main finding.
        others = [it for it in others if it.place_of("prepare-rebuild") is None]
    # These two kinds restore a snapshot of a running node. So their advice can't help if the nodes are lost.
    offers = (it for it in (main, *others) if it.kind not in ("corrupt-alarm", "new-database"))
    is_offered = any(it.place_of("new-cluster") is not None for it in offers)
    has_other_cause = not (is_about_majority or ending.down or ending.sides)  # A rebuild repairs no slow network.
    have_untouched_data = {it.node for it in known.outcomes if it.fails_before_reading_data and not it.later_error}
    needs_only_starts = ending.too_many_down and have_untouched_data.issuperset(ending.down)
    if ending.sides and is_shared:
        return main  # The advice about the other cluster must stay visible, and that cluster can be the repair.
    if not is_lost or has_disks or has_other_cause or needs_only_starts or is_offered:
        return main
    values = {"two_versions": known.can_have_two_versions()}
    rebuild = fitting(known, known.system.advice.get("disks-lost", ()), values)
    return replace(main, do_first=(*main.do_first, *(replace(it, is_last_resort=not is_shared) for it in rebuild)))


def _with_repeated_writes(known: Evidence, main: Finding, others: list[Finding]) -> Finding:
    """If the nodes are restored, repeat the lost writes before the main advice starts the clients."""
    steps = [it for other in others if other.kind == "restored" for it in other.do_first]
    writes = next((it for it in steps if it.purpose == "repeat-writes"), None)
    place = main.place_of("compare-hashes")
    if not writes or main.place_of("repeat-writes") is not None:
        return main
    if place is not None:
        return main.with_action(place, writes)
    # After a rebuild, the lost writes are more urgent than the cause of the outage.
    is_repaired = all(is_rebuilt(it) for it in known.outcomes if it.kind == main.kind)
    return replace(main, do_first=(*steps, *main.do_first)) if is_repaired else main


def _with_old_keys(known: Evidence, main: Finding) -> Finding:
    """If a node without its data has helped to elect a leader, first advise to save the keys that can be lost."""
    vote = next(iter(known.empty_votes()), None)
    if not vote or main.kind in kinds_with("loses-data"):
        return main
    voters = (it for it in known.history.voters(vote.peer, vote.at_us) if not never_answered(known.history, it))
    others = {vote.node, *voters} - {vote.peer}
    values = {"node": vote.node, "peer": vote.peer, "nodes": sorted(others)}
    return replace(main, do_first=(*fitting(known, known.system.advice.get("empty-voter", ()), values), *main.do_first))


def _with_leader_check(known: Evidence, main: Finding) -> Finding:
    """If the files don't show whether the cluster has a leader at the end, add the advice to check this."""
    ending = known.ending
    is_unknown = ending.no_leader and not (ending.down or ending.searching)
    if not is_unknown or not known.describes_the_end(main):
        return main
    (advice,) = with_own_commands(known, known.system.advice["leader-unknown"])
    check = filled(advice, {"group": known.timeline.header.group})
    if not check.text or (check.command and main.has_command(check.command)):
        return main
    # A repair is more urgent than this check. But the advice for a returning node only prevents the next outage.
    return main.with_action(0 if main.kind == "returning-node" else len(main.do_first), check)
