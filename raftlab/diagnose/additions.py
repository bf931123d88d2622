"""Add related events to a finding, such as a recent change or the stop of another node."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.advice.change_check import with_change_check
from raftlab.diagnose.case import Case
from raftlab.diagnose.case_words import MOST_STEPS, loss_of_majority
from raftlab.diagnose.changes import Change, changes_before, is_correction, later_repeats
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, shown_values
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.outcome import DATA_IS_DAMAGED, DATA_IS_GONE
from raftlab.diagnose.playbook import Action, kinds, kinds_with
from raftlab.diagnose.values import values_of
from raftlab.diagnose.windows import MOMENT, REPORT_DELAY, SLACK
from raftlab.language import sentences, tr

_OTHERS_DOWN: Final = (
    tr("{?has_node}<down:Another node|Other nodes>, {down}, <down:is|are> down at the end of these files."),
    tr("At the end of these files, {down} <down:is|are> down."),
)
_CLEANUP_FLAGS: Final = ("snapshot-count", "auto-compaction-retention", "auto-compaction-mode")
"""A valid value of such a flag can fill the memory or the disk, but it explains no other fatal error."""
_NO_CAUSE_OF_A_SIGNAL: Final = ("new-learner", "odd-flag")
"""These are kinds of changes, not kinds of trouble."""
_COMMAND_SIGNS: Final = ("voters", "removed", "address-updated")


def _repeats_start(step: ProofStep, changes: list[Change], kept: list[ProofStep]) -> bool:
    """Return whether a step only says that a node restarts, and a `kept` step for a change describes this start."""
    starts = (it.sign for it in changes if it.sign.name == "setting" and it.sign.at_us in {new.at_us for new in kept})
    return step.is_plain_restart and any(
        0 <= step.at_us - it.at_us < SLACK and it.node in step.mentions for it in starts
    )


def with_changes(known: Evidence, finding: Finding, case: Case) -> Finding:
    """Add recent changes, such as a new flag, to the steps of a finding. Then sort the steps by time.

    The given steps must be sorted by importance, because only `MOST_STEPS` of them stay. If a change could be the
    cause, and the finding's last `case` has not ended, the advice is to check this change.
    """
    main_us = known.timeline.time_of(finding.main)
    changes = changes_before(known.history, finding.from_us, main_us + MOMENT) if known.history.is_etcd else []
    host = case.logged.host  # A new URL with the name that has failed is the best suspect.
    with_host = [it for it in changes if host and f"//{host}:" in it.sign.logged.url]
    changes = with_host or [it for it in changes if _can_cause(known, it, finding, case)]
    if any(it.flag == "etcd-version" and it.node in finding.nodes for it in changes):
        changes = [it for it in changes if it.flag != "etcd-version" or it.node in finding.nodes]
    changes.sort(key=lambda it: it.node not in finding.nodes)
    shown = changes or _new_addresses(known, case)
    steps = [_change_step(known, it, finding) for it in shown[:MOST_STEPS]]
    # If the case has found the wrong address or directory, its own advice says how to undo this change.
    has_own_advice = case.addresses.new_address or case.lost_data.directory_flag or case.has("other_refusal")
    # If the old certificate was refused too, it wouldn't help to undo the change.
    has_own_advice = has_own_advice or (case.has("earlier") and case.kind in kinds_with("bad-certificate"))
    if not (has_own_advice or known.outcomes[case].works_again):
        later = later_repeats(known.history, changes, finding.nodes, finding.to_us)
        finding = with_change_check(known, finding, changes + later, main_us, case.logged.error)
    # Every node logs a membership change, so the finding can already have this step from another file.
    events = {it.event for it in finding.steps}
    shown_us = [it.at_us for name in _COMMAND_SIGNS for it in known.history.all(name) if it.position in events]
    new = [it for it in steps if all(abs(it.at_us - at_us) > MOMENT for at_us in shown_us)]
    new = [
        it
        for it in new
        if not any(it.text == own.text and abs(it.at_us - own.at_us) <= 2 * MOMENT for own in finding.steps)
    ]
    # The first change is more important than the finding's own steps. A repeated error is the least important step.
    first_change, other_changes = new[:1], new[1:]
    ranked = [*first_change, *finding.steps, *other_changes]
    ranked.sort(key=lambda it: it.event in known.repeats)  # The other steps keep their order.
    return finding.with_steps(
        it for it in ranked[:MOST_STEPS] if it.event == finding.main or not _repeats_start(it, shown, first_change)
    )


def _new_addresses(known: Evidence, case: Case) -> list[Change]:
    """Return the new peer URL with which a stopped node restarts. Only other nodes log that they can't reach it."""
    if case.addresses.moved:
        changes = changes_before(known.history, case.start_us, known.history.end_us)
        return [it for it in changes if it.flag == "initial-advertise-peer-urls" and it.node in case.addresses.moved]
    changes = changes_before(known.history, case.start_us, case.end_us + MOMENT) if case.kind == "stopped" else []
    urls = (it for it in changes if it.is_new_flag and it.flag == "initial-advertise-peer-urls")
    return [it for it in urls if it.node == case.node and it.sign.at_us > case.start_us]


def _can_cause(known: Evidence, change: Change, finding: Finding, case: Case) -> bool:
    """Return whether a change can have caused the trouble of this finding. `case` is its last case."""
    if finding.kind in kinds_with("shows-its-setting") or case.has("long_timeout"):
        return False
    if is_correction(known.history, change) or _is_foreign(known, change, finding):
        return False
    return (
        _can_affect_the_nodes(change, finding, case)
        and _fits_the_kind(change, case)
        and _fits_in_time(known, change, finding, case)
    )


def _can_affect_the_nodes(change: Change, finding: Finding, case: Case) -> bool:
    """Return whether the change is about a node that matters for this trouble."""
    is_own, is_stop = change.node in finding.nodes, case.first.name == "down"
    if not change.node:  # Such a change is about authentication.
        return case.kind in kinds_with("authentication-matters") or case.logged.error.startswith("auth: ")
    if (is_stop or case.kind == "wrong-flags") and change.is_new_flag and not is_own:
        return False  # The flag of another node can't stop this one.
    if case.kind == "already-running" and not case.has("stop"):
        return change.node != case.node  # A second process is no restart.
    if case.kind in kinds_with("only-own-settings"):
        return is_own and bool(change.flag or change.is_membership)
    return is_own or case.kind not in kinds_with("ignores-other-nodes")


def _fits_the_kind(change: Change, case: Case) -> bool:
    """Return whether such a change can cause this kind of trouble."""
    if case.kind == "stopped" and change.kind in _NO_CAUSE_OF_A_SIGNAL:
        return False
    if case.kind == "forced-new-cluster" and change.is_membership:
        return change.node not in case.history.have_run()  # A voter that never runs can be the reason for the flag.
    if case.kind == "all-ended" and change.is_new_flag:
        return False  # A step about an earlier restart would look like a part of the crash.
    if change.flag in _CLEANUP_FLAGS:
        return not case.has("exits") or case.kind in kinds_with("cleanup-matters")
    if case.kind == "killed" and change.is_new_flag:
        return change.can_raise_a_limit  # A flag can explain a sudden end only if it can fill the memory.
    return True


def _fits_in_time(known: Evidence, change: Change, finding: Finding, case: Case) -> bool:
    """Return whether the change comes before this trouble, and doesn't belong to earlier trouble."""
    at_us, earlier = change.sign.at_us, case.marks.get("earlier")
    if _comes_too_late(known, change, finding):
        return False
    if case.first.unseen and change.flag and at_us >= case.first.at_us - MOMENT:
        return False  # Only the next start shows this stop, so the settings of that start come after the stop.
    if earlier and change.node == case.node and at_us <= earlier.at_us:
        return False  # The finding for the earlier certificate error shows this change.
    if case.kind == "killed" and finding.can_be_earlier and change.is_membership:
        # Hide membership changes after the node's last line. Readers would mistake such a repair for the cause.
        alive = known.history.last("line", finding.nodes[0], end_us=finding.from_us - MOMENT)
        return alive is not None and at_us <= alive.at_us
    return True


def _comes_too_late(known: Evidence, change: Change, finding: Finding) -> bool:
    """Return whether a node logs the trouble first, and then the command. Only one file counts: clocks can differ."""
    first = next((it.first for it in known.outcomes if it.first.position == finding.main), None)
    sign = change.sign
    if first is None or sign.name != change.kind:  # Only a command has a log line of its own.
        return False
    own = known.history.first(sign.name, first.node, sign.at_us - MOMENT, sign.at_us + MOMENT)
    return bool(own and own.position > finding.main)


def _change_step(known: Evidence, change: Change, finding: Finding) -> ProofStep:
    """Return the step for a change. If the headline doesn't name the changed node, add a sentence of doubt."""
    text = fill(change.text, change.values)
    urls = known.timeline.header.peer_urls
    if change.is_membership and change.node not in known.history.files and (url := urls.get(change.node)):
        values = {"node": change.node, "others": sorted(it for it in known.history.files if urls.get(it) == url)}
        text = sentences(text, fill(tr("{node} has the same peer URL as {others}."), values))
    changes_the_list = change.is_membership and finding.kind == "peer-url-mismatch"
    if _is_about_another_node(known, change, finding) and not changes_the_list:
        text = sentences(text, tr("raftlab can't tell whether this change matters for this trouble."))
    return replace(known.step(text, change.sign, change.sign.at_us), mentions=shown_values(change.text, change.values))


def _is_about_another_node(known: Evidence, change: Change, finding: Finding) -> bool:
    """Return whether the change is about a node with a log file that neither the finding nor its headline names."""
    named = {*finding.nodes, *finding.in_headline}
    # A node without a log file can be the node with the trouble, under a new ID.
    return bool(finding.nodes) and change.node in {*known.history.files} - named


def _is_foreign(known: Evidence, change: Change, finding: Finding) -> bool:
    """Return whether the change belongs to another finding: its node has trouble of its own after the change.

    A restart that is over doesn't count, because each new setting needs one.
    """
    cases = (it for it in known.outcomes if change.node in it.nodes and it.end_us >= change.sign.at_us)
    has_own_trouble = any(it.first.name != "down" or not it.is_back for it in cases)
    return has_own_trouble and _is_about_another_node(known, change, finding)


def with_lost_majority(known: Evidence, finding: Finding) -> Finding:
    """If the cluster lost its majority during trouble with certificates, add this loss, stops and restarts."""
    if not (sign := loss_of_majority(known, finding.kind, finding.from_us, finding.to_us)):
        return finding
    words = kinds()["new-voter-missing"].steps  # That kind has sentences for the same three events.
    steps = [it for it in finding.steps if it.event == finding.main]
    steps.append(known.step(fill(words["lost_majority"], {"node": sign.node}), sign, sign.at_us))
    for down in reversed(known.history.all("down", end_us=sign.at_us)):
        if (back := down.marks.get("back")) and finding.from_us - REPORT_DELAY <= back.at_us <= finding.to_us:
            steps.append(known.step(fill(words["nearby_restart"], {"nearby_restart": back.node}), back, back.at_us))
        elif down.is_signal and down.end_us >= sign.at_us:
            steps.append(known.step(fill(words["voter_signal"], {"voter_signal": down.node}), down, down.at_us))
    steps += (it for it in finding.steps if all(it.event != new.event for new in steps))
    return finding.with_steps(steps[:MOST_STEPS])


def with_restart_warning(known: Evidence, findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """If two nodes can't reach each other's new addresses, put a warning and all corrections in one finding."""
    text = tr(
        "{node} and {other} can't open a connection to each other, because both new addresses fail. "
        "A restart closes their old connections, and then they can't vote for each other. "
        "So don't restart a running node before you correct the addresses."
    )
    cases = [it for it in known.outcomes if it.addresses.also_wrong and not it.has("corrected")]
    for finding in findings:
        if case := next((it for it in cases if it.kind == finding.kind and it.node in finding.nodes), None):
            effect = sentences(finding.effect, fill(text, {"node": case.node, "other": case.addresses.also_wrong}))
            moved = [do for it in findings if it is not finding and it.kind == finding.kind for do in _updates(it)]
            # An update needs a majority, so the actions before the finding's own update stay first.
            actions = finding.do_first
            place = max((actions.index(it) + 1 for it in _updates(finding)), default=len(actions))
            first = replace(finding, effect=effect, do_first=(*actions[:place], *moved, *actions[place:]))
            return tuple(
                first if it is finding else replace(it, do_first=tuple(do for do in it.do_first if do not in moved))
                for it in findings
            )
    return findings


def _updates(finding: Finding) -> list[Action]:
    return [it for it in finding.do_first if "member update" in it.command]  # not translated


def with_other_stop(known: Evidence, main: Finding) -> Finding:
    """If nobody can write, and the first action starts another node, add a step for the stop of this node."""
    nodes = (node for it in main.do_first[:1] for node in it.starts if node not in main.nodes)
    stops = (it for node in nodes if node in known.ending.down and (it := known.history.last("down", node)))
    stop = max(stops, key=lambda it: it.at_us, default=None)
    kept = [it for it in main.steps if len(main.steps) < MOST_STEPS or it.event not in known.repeats]
    if not (stop and known.ending.cannot_commit) or len(kept) >= MOST_STEPS:
        return main
    values = {"stop": stop.node, **{f"stop.{key}": value for key, value in stop.placeholders().items()}}
    step = known.step(fill(kinds()["majority-lost"].steps["stop"], values), stop, stop.at_us)
    return main if any(it.event == step.event for it in main.steps) else main.with_steps([*kept, step])


def with_other_failed_starts(known: Evidence, main: Finding) -> Finding:
    """If nobody can write, also name the other voters that fail to start: in the headline, and in the advice."""
    cases = [it for it in known.outcomes if it.node in known.voters and it.node in known.ending.down]
    failed = [it for it in cases if it.fails_before_reading_data or (it.stays_down and it.has("attempt"))]
    also_fails = any(it.kind == main.kind and it.node in main.nodes for it in failed)
    if not (known.ending.too_many_down and (also_fails or {*main.nodes} & {*known.ending.down})):
        return main
    text = tr("{nodes} also failed to start.") if also_fails else tr("{nodes} failed to start.")
    others = sorted({it.node for it in failed} - {*main.nodes})
    covered = {node for it in main.do_first for node in it.mentions}
    if main.place_of("new-cluster") is not None:  # A rebuild gives each node new data, but it repairs no wrong flag.
        repaired = (*DATA_IS_GONE, *DATA_IS_DAMAGED, "not-added")
        covered |= {node for node in others if all(it.kind in repaired for it in failed if it.node == node)}
    unnamed = [node for node in others if node not in covered]
    if advice := fill(tr("Also repair {nodes}. The advice for this is under “Also found”."), {"nodes": unnamed}):
        main = replace(main, do_first=(*main.do_first, Action(advice)))
    blocked = sorted({it.node for it in cases if it.stays_blocked} - {*main.nodes, *others})
    waits = (fill(kinds()["already-running"].headline, {"node": it}) for it in blocked)
    headline = sentences(main.headline, fill(text, {"nodes": others}), *waits)
    return replace(main, headline=headline, in_headline=main.in_headline.union(others, blocked))


def with_earlier_outage(known: Evidence, main: Finding) -> Finding:
    """If the main finding is a repair or an effect of an outage, also name this outage in the headline."""
    for case in known.outcomes:
        kind = kinds()[case.kind]
        if main.kind in kind.comes_before and case.start_us < main.from_us <= case.end_us + REPORT_DELAY:
            return replace(main, headline=sentences(main.headline, fill(kind.before, values_of(known, case, ()))))
    return main


def with_nodes_to_start(known: Evidence, main: Finding) -> Finding:
    """If the first action starts a node that the headline doesn't name, add that this node is down."""
    if not (known.shows_majority() or known.ending.too_many_down):
        return main
    named = {*main.nodes, *main.in_headline}
    down = [node for it in main.do_first[:1] for node in it.starts + it.repair_first if node in known.ending.down]
    values = {"down": sorted({*down} - named), "has_node": bool(main.in_headline & known.voters)}
    headline = sentences(main.headline, fill(_OTHERS_DOWN, values))
    return replace(main, headline=headline, in_headline=main.in_headline | shown_values(_OTHERS_DOWN, values))
