"""Put a diagnosis together from its findings, its ending and its remarks."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.diagnose.additions import (
    with_changes,
    with_earlier_outage,
    with_lost_majority,
    with_nodes_to_start,
    with_other_failed_starts,
    with_other_stop,
    with_restart_warning,
)
from raftlab.diagnose.advice.commands import filled, with_placeholder_notes
from raftlab.diagnose.advice.completion import completed
from raftlab.diagnose.advice.jumps import with_jumps, without_needless_ifs
from raftlab.diagnose.advice.repeats import without_repeats
from raftlab.diagnose.case import Case
from raftlab.diagnose.case_words import MOST_STEPS, joined_finding
from raftlab.diagnose.cases import find_cases
from raftlab.diagnose.client_urls import ClientUrls
from raftlab.diagnose.ending_words import (
    SEEMS_OVER,
    WRITE_COMMAND,
    WRITES_UNKNOWN,
    can_test_writes,
    is_over,
    last_state,
    may_be_planned,
    other_trouble,
    write_test_words,
)
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import PICTURE_NAMES, fill
from raftlab.diagnose.finding import Diagnosis, Finding, ProofStep
from raftlab.diagnose.gap_words import earlier_lost_majority, time_without_leader, time_without_majority
from raftlab.diagnose.history import UNNAMED, ClusterHistory
from raftlab.diagnose.inference import infer_history
from raftlab.diagnose.no_findings import without_findings
from raftlab.diagnose.outcome import CaseOutcome, State, outcome_of
from raftlab.diagnose.playbook import Action, kinds, kinds_with, system_of
from raftlab.diagnose.remarks import (
    address_remarks,
    alias_remark,
    file_remarks,
    owner_remarks,
    side_facts,
    unused_voter_warning,
    zone_remark,
)
from raftlab.diagnose.signs import read_signs
from raftlab.language import sentences, tr
from raftlab.trace import Timeline
from raftlab.view.new_ids import plain_name

if TYPE_CHECKING:
    from raftlab.core.invariants import Broken


def id_warning(findings: Sequence[Finding]) -> str:
    """Return a warning if a process has the ID of another node, or "". Log lines name other nodes only by their IDs."""
    text = tr(
        "Log lines name nodes by their IDs. So a message or a vote can appear here under the name of the wrong node."
    )
    return next((sentences(it.headline, text) for it in findings if it.kind in kinds_with("mixes-ids")), "")


def history_of(timeline: Timeline, broken: Sequence[Broken] = ()) -> ClusterHistory:
    """Pick the events that matter from a whole trace, and return them as a `ClusterHistory`."""
    simulated = len(timeline) > 1 and timeline.header.unit == "us" and timeline.origin(1) is None
    system = system_of("simulator" if simulated else timeline.header.source)
    return infer_history(timeline, read_signs(timeline, system, broken), simulated=simulated)


def diagnose(
    timeline: Timeline,
    name: str = "trace",
    broken: Sequence[Broken] = (),
    history: ClusterHistory | None = None,
    *,
    has_picture: bool = False,
) -> Diagnosis:
    """Return what went wrong in a trace, and what to do about it.

    Args:
        timeline: This must be the whole trace.
        name: A step shows this file name if its event doesn't come from a log file.
        broken: The checker has found these broken rules.
        history: Pass the result of `history_of` if you already have it.
        has_picture: The answer appears next to a picture, which uses names such as "unnamed-1".
    """
    if timeline.header.is_own_raft:
        from raftlab.diagnose.own_raft import diagnose_recording

        return diagnose_recording(timeline, name)
    history = history or history_of(timeline, broken)
    restored = {it: plain_name(it, [it]) for it in history.restored_names()}
    earlier = {it: tr("{node} (earlier ID)", node=original_name(it)) for it in history.earlier_ids()}
    token = PICTURE_NAMES.set((history.picture_names() if has_picture else earlier) | restored)
    try:
        return _diagnosis(timeline, name, history)
    finally:
        PICTURE_NAMES.reset(token)


def _diagnosis(timeline: Timeline, name: str, history: ClusterHistory) -> Diagnosis:
    system = system_of("simulator" if history.simulated else timeline.header.source)
    outcomes = {case: outcome_of(case, system) for case in find_cases(history)}
    known = Evidence(timeline, name, history, system, outcomes)
    findings = tuple(
        with_lost_majority(known, with_changes(known, joined_finding(known, groups), groups[0][-1]))
        for groups in _cases_of_each_finding(outcomes)
    )
    if timeline.header.has_unreliable_times:
        return _with_time_warning(findings, known)
    if findings:
        return _with_findings(known, _with_name_notes(with_restart_warning(known, findings), known))
    found = without_findings(known)
    return replace(found, headline=sentences(found.headline, _group_note(timeline.header.group, ())))


def _cases_of_each_finding(outcomes: dict[Case, CaseOutcome]) -> list[list[list[Case]]]:
    """Return the groups of cases for each finding. A group has the repeats of one trouble on the same nodes.

    Groups share a finding if they have the same headline for several nodes, and have ended alike.
    """
    repeated: dict[object, list[Case]] = {}
    for case in outcomes:
        repeated.setdefault((case.subkind, *case.nodes), []).append(case)
    alike: dict[object, list[list[Case]]] = {}
    for key, cases in repeated.items():
        cases.sort(key=lambda it: it.first.position)  # `find_cases` can put a finished case after a later one.
        last, outcome = cases[-1], outcomes[cases[-1]]
        headline = fill(kinds()[last.kind].together, {**last.placeholders(), "nodes": "…"})
        states = State.WORKS_AGAIN, State.UNDONE, State.RECONNECTED, State.NO_SIGN_OF_AN_END
        ends = last.is_back, *(outcome.state is it for it in states)
        is_alone = not headline or last.has("other_error") or last.has("other_refusal") or last.has("corrected")
        alike.setdefault(key if is_alone else (headline, *ends), []).append(cases)
    return list(alike.values())


def _with_findings(known: Evidence, findings: tuple[Finding, ...]) -> Diagnosis:
    """Return the whole diagnosis: these findings with their final advice, the ending, and the remarks."""
    # The advice must be complete first: later headlines and steps name the nodes that its first action starts.
    main, *others = completed(known, findings)
    main = with_nodes_to_start(known, with_other_failed_starts(known, with_other_stop(known, main)))
    main = with_earlier_outage(known, main)
    if all(it.slowness.only_small_delays for it in known.outcomes):
        verdict = tr("raftlab found only small delays, and no cause of an outage.")
        main = replace(main, headline=sentences(verdict, main.headline))
    findings = main, *(without_repeats(it, main) for it in others)
    state, writes = last_state(known, findings)
    endangers_data = bool(known.ending.sides) or known.lacks_old_data() or known.lacks_old_majority(findings)
    can_test = writes == WRITES_UNKNOWN and not endangers_data and can_test_writes(known)
    ending = sentences(state, "" if known.ending.sides else other_trouble(known, findings))
    writes_come_first = known.has_alarm() or known.lacks_old_data() or writes == SEEMS_OVER
    ending = sentences(writes, ending) if writes_come_first else sentences(ending, writes)
    seems_over = is_over(known) and not (endangers_data or may_be_planned(findings))
    urls = ClientUrls(known.timeline.header.client_urls, known.members(), known.nodes_to_ask(main), findings)
    findings = tuple(map(without_needless_ifs, findings))
    return Diagnosis(
        healthy=False,
        headline=main.headline,
        findings=tuple(with_jumps(urls.in_finding(with_placeholder_notes(it))) for it in findings),
        remarks=_remarks(known, findings),
        missing=known.surely_missing(),
        ending=sentences(SEEMS_OVER, ending) if seems_over and writes != SEEMS_OVER else ending,
        cannot_write=known.cannot_write(),
        endangers_data=endangers_data,
        write_test=urls.in_text(write_test_words(known, main)) if can_test else "",
        write_command=urls.in_text(WRITE_COMMAND),
        lacks_leader=known.lacks_leader(),
        is_over=seems_over,
    )


def _remarks(known: Evidence, findings: Sequence[Finding]) -> str:
    return sentences(
        _group_note(known.timeline.header.group, findings),
        unused_voter_warning(known),
        earlier_lost_majority(known, findings),
        time_without_leader(known, findings) or time_without_majority(known, findings),
        side_facts(known, findings),
        file_remarks(known),
        address_remarks(known),
        owner_remarks(known),
        alias_remark(known, findings),
        zone_remark(known, [step.event for it in findings for step in it.steps]),
        tr("The files are incomplete or damaged.") if known.timeline.cut_short else "",
    )


def _group_note(group: str, findings: Sequence[Finding]) -> str:
    """Return a sentence that names the Raft group, unless the main finding names this group or is about many groups."""
    if findings and (findings[0].kind == "many-groups" or group in findings[0].in_headline):
        return ""
    return fill(tr('In this answer, "the cluster" means only one Raft group: {group}.'), {"group": group})


def _with_time_warning(findings: tuple[Finding, ...], known: Evidence) -> Diagnosis:
    """Return a diagnosis that begins with a warning about the times. Leave out the effects: they have durations.

    The only advice is to check the clocks, because the advice for a wrong finding can destroy data.
    """
    warning = tr("raftlab can't trust the times in these files.")
    if not findings:
        found = without_findings(known)
        return replace(found, healthy=None, headline=sentences(warning, found.headline))
    effect = tr("Some times in the files can be wrong, so this finding can be wrong, too.")
    advice = tuple(filled(it, {}) for it in system_of("etcd-log").advice["clock-difference"])
    findings = tuple(with_placeholder_notes(replace(it, effect=effect, do_first=advice)) for it in findings)
    first, *rest = _with_name_notes(findings, known)
    first = replace(first, headline=sentences(warning, first.headline))
    return Diagnosis(False, first.headline, (first, *rest), file_remarks(known), known.surely_missing())


def _with_name_notes(findings: tuple[Finding, ...], known: Evidence) -> tuple[Finding, ...]:
    """Explain each name such as "unnamed-1" or "n3 (new ID)" in the first finding that uses it."""
    found, notes = list(findings), {}
    for node, name in known.history.picture_names().items():
        file = node.removeprefix(UNNAMED)
        text = tr("raftlab didn't find a node name in {file}, so it calls this node {name}.")
        notes[name] = text.format(name=name, file=file)
    new_ids = {it for it in known.history.files if it != original_name(it)} - known.history.restored_names()
    for node in sorted(new_ids):
        text = tr('The files show {node} with more than one ID. To tell them apart, raftlab calls one "{name}".')
        name = PICTURE_NAMES.get({}).get(node) or plain_name(node)
        notes[name] = text.format(node=original_name(node), name=name)
    for name, note in notes.items():
        for place, it in enumerate(found):
            if any(name in text for text in (it.headline, it.effect, *(step.text for step in it.steps))):
                found[place] = replace(it, effect=sentences(it.effect, note))
                break
    return tuple(found)


def diagnose_clusters(timelines: dict[str, Timeline]) -> Diagnosis:
    """Report that the files come from several clusters. `timelines` maps each cluster ID to its trace."""
    kind, system = kinds()["several-clusters"], system_of("etcd-log")
    steps: list[ProofStep] = []
    nodes: set[str] = set()
    for cluster, timeline in timelines.items():
        history = infer_history(timeline, read_signs(timeline, system, ()), simulated=False)
        nodes.update(history.files)
        if sign := history.last("leads") or history.last("follows") or history.last("started"):
            text = fill(kind.steps[sign.name], {**sign.placeholders(), "node": sign.node, "cluster": cluster})
            steps.append(Evidence(timeline, cluster, history, system, {}).step(text, sign, sign.at_us))
    steps.sort(key=lambda it: it.at_us)
    actions = tuple(Action(it.text, it.command, it.reason, risk=it.risk) for it in system.advice["several-clusters"])
    values = {"count": len(timelines), "clusters": list(timelines)}
    finding = Finding(
        "several-clusters", fill(kind.headline, values), fill(kind.effect, values), tuple(sorted(nodes)),
        min(it.time_of(0) for it in timelines.values()), max(it.end_us for it in timelines.values()),
        tuple(steps[:MOST_STEPS]), 0, actions,
    )  # fmt: skip
    return Diagnosis(None, finding.headline, (finding,))
