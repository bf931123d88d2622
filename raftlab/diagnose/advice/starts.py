"""Advise to start the voters that are down, but have no trouble of their own."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.outcome import DATA_IS_DAMAGED, DATA_IS_GONE, not_back_after
from raftlab.diagnose.playbook import Action, Advice, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.language import sentences, tr

_START: Final = tr(
    "If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
)
_STOPS_WRITES: Final = (
    tr("Risk: until {away} <away:works|work> again, nobody can write while any other voter is stopped."),
    tr("Risk: as long as there are fewer than 3 voters, nobody can write while a voter is down."),
)
_START_NOW: Final = tr("Start {nodes} with <nodes:its|their> old data.")
NEEDS_A_MAJORITY: Final = tr("To remove or add a node in a later step, you need a majority.")
_KEEP_STOPPED: Final = tr(
    "If you need the restored cluster ({node}), don't start {old} with their old data. "
    "If you start them, two clusters can accept writes."
)
_EARLY_ACTIONS: Final = 2
"""If one of this many first actions already starts the nodes, the advice needs no extra action for that."""


def with_starts_for_a_majority(known: Evidence, findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """If the cluster has no majority at the end, advise to start the voters that only need a start."""
    main, *rest = findings
    if not known.ending.cannot_commit or known.history.shutdown:
        return findings
    quick = _quick_repair(known, findings)
    if quick:
        others = (it for it in main.do_first if not (it.starts and {*it.starts} <= {*quick.starts}))
        main = replace(main, do_first=tuple(others)).with_action(0, quick)
    if main.kind in ("wrong-id", "swapped"):
        nodes = known.down_without_trouble(findings)
        if nodes and not (quick and list(quick.starts) == nodes):
            start = filled(Advice(_START_NOW, starts=("nodes",)), {"nodes": nodes})
            if main.kind == "swapped":  # This repair needs no majority, so it can come first.
                main = main.with_action(len(main.do_first), start)
            else:
                main = main.with_action(0, replace(start, reason=NEEDS_A_MAJORITY))
    elif not quick and (nodes := enough_to_start(known, findings)):
        main = _with_early_start(main, nodes)
    elif not quick and main.kind == "tls-rejected" and (nodes := known.down_without_trouble(findings)):
        main = main.with_action(0, _start_of(nodes))  # The nodes that trust each other can be a majority then.
    return (main, *rest)


def _quick_repair(known: Evidence, findings: tuple[Finding, ...]) -> Action | None:
    """Return the advice to start the nodes that a signal has stopped, if they give a majority without any repair."""
    down = set(known.ending.down)
    troubled = {node for it in findings if it.kind not in ("majority-lost", "stopped") for node in it.nodes}
    refused = {node for it in findings if it.kind in kinds_with("refused-node") for node in it.nodes}
    nodes = [it.node for it in _last_stops(known.history, (down & known.voters) - troubled) if it.is_signal]
    running_then = known.voters.difference(down, troubled, known.missing).union(nodes)
    if not (nodes and troubled and troubled <= down | refused and is_majority(running_then, known.voters)):
        return None
    reason = tr("A signal stopped {nodes}. With {nodes}, a majority will be running, even without {troubled}.")
    return filled(Advice(_START_NOW, reason=reason, starts=("nodes",)), {"nodes": nodes, "troubled": sorted(troubled)})


def enough_to_start(known: Evidence, findings: tuple[Finding, ...]) -> list[str]:
    """Return the nodes that only need a start, if they give a majority without the nodes that have trouble."""
    harmless = {*kinds_with("needs-only-a-start"), "no-majority", "new-voter-missing"}  # These kinds name no damage.
    troubled = {node for finding in findings if finding.kind not in harmless for node in finding.nodes}
    troubled |= not_back_after(known.history, DATA_IS_GONE + DATA_IS_DAMAGED)
    good = known.voters.difference(troubled, known.missing)
    nodes = [it.node for it in _last_stops(known.history, good.intersection(known.ending.down)) if it.how != "fatal"]
    running = good.difference(known.ending.down, known.ending.unreached)
    return nodes if is_majority(running.union(nodes), known.voters) else []


def _last_stops(history: ClusterHistory, nodes: set[str]) -> list[Sign]:
    """Return the last stop of each of these nodes, unless the node hangs or has tried to start since then."""
    stops = (it for node in sorted(nodes) if (it := history.last("down", node)))
    return [it for it in stops if not (it.hangs or history.first("flags", it.node, it.at_us))]


def _with_early_start(main: Finding, nodes: list[str]) -> Finding:
    """Advise to start `nodes` first, unless one of the first actions already starts them."""
    start = _start_of(nodes, tr("If this start works, a majority will be running."))
    # The advice for these kinds already tells the user to start the finding's own nodes.
    own = main.nodes if main.kind in ("majority-lost", "stopped", "killed") else ()
    if not set(nodes).difference(own, *(it.starts for it in main.do_first[:_EARLY_ACTIONS])):
        return main
    main = replace(main, do_first=_without_copies(main.do_first, start))
    return main.with_action(main.first_place_for_a_restart(), start)


def with_start_after_the_end(known: Evidence, findings: tuple[Finding, ...]) -> Finding:
    """Return the main finding. If its trouble is over, first advise to start the nodes that are down."""
    main, down = findings[0], known.down_without_trouble(findings)
    is_over = main.kind == "killed" or all(known.has_ended(it) for it in known.outcomes if it.kind == main.kind)
    if not is_over or known.ending.cannot_commit or not down or {*main.nodes} & {*down}:
        return main
    # After other trouble, a reader could think that the advice to remove a node is for the repaired one.
    without_data = (filled(it, {}) for it in known.system.advice.get("data-gone", ()) if main.kind == "killed")
    return replace(main, do_first=(_start_of(down), *without_data, *main.do_first))


def with_flag_repairs(known: Evidence, main: Finding) -> Finding:
    """If a node is missing, and a log file shows an error about an unknown flag, first advise to repair that."""
    text = tr(
        "If {file} belongs to a node that is still down, correct its flag `--{flag}`, and start it. "
        "Remove the flag only if the node doesn't need it."
    )
    flags = known.timeline.header.unknown_flags if known.missing and kinds()[main.kind].symptom else {}
    repairs = (filled(Advice(text), {"file": file, "flag": flag}) for file, flag in flags.items())
    return replace(main, do_first=(*repairs, *main.do_first))


def with_safe_stops(known: Evidence, finding: Finding, findings: tuple[Finding, ...]) -> Finding:
    """If the majority needs every working voter, warn before each action that stops one.

    Before the first such action, also advise to start the nodes that are down.
    """
    working = known.working_voters()
    if known.has_reserve(working) or not is_majority(working, known.voters):
        return finding
    risk = fill(_STOPS_WRITES, {"away": sorted(known.voters - working)})
    actions = [replace(it, risk=it.risk or risk) if working & {*it.stops} else it for it in finding.do_first]
    if (place := next((at for at, it in enumerate(actions) if working & {*it.stops}), None)) is None:
        return finding
    while place and actions[place].is_fallback:  # Don't separate an action from its alternative.
        place -= 1
    down = set(known.down_without_trouble(findings)).intersection(known.ending.down)
    if nodes := sorted(down.difference(*(it.starts for it in actions[:place]))):
        start = _start_of(nodes)
        actions[place:] = start, *_without_copies(actions[place:], start)
    return replace(finding, do_first=tuple(actions))


def with_split_warning(known: Evidence, finding: Finding) -> Finding:
    """If a restored node runs as its own cluster, warn against a start of the old nodes."""
    if not (leads := next(iter(known.history.restored_alone()), None)):
        return finding
    warning = tr(
        "Risk: {node} has started a separate cluster with restored data. "
        "If {node} still runs, both clusters can accept writes after this step. "
        "So first decide which cluster you need. If you need the restored one, skip this step.",
        node=leads.node,
    )
    old = known.history.outside_of(leads.node).intersection(known.ending.down)
    # If a stopped node was restored alone too, its start would only add a cluster. So we drop that step.
    apart = {it.node for down in _last_stops(known.history, old) for it in known.history.restored_alone(down.at_us - 1)}
    kept = (it for it in finding.do_first if not (it.starts and {*it.starts} <= old & apart))
    actions = (replace(it, risk=sentences(warning, it.risk)) if old & {*it.starts} else it for it in kept)
    finding = replace(finding, do_first=tuple(actions))
    if finding.kind != "restored" or len(old) < 2 or old != known.history.outside_of(leads.node):
        return finding
    return finding.with_action(0, filled(Advice(_KEEP_STOPPED), {"old": sorted(old), "node": leads.node}))


def _start_of(nodes: list[str], reason: str = "") -> Action:
    """Return the advice to start these nodes with their old data."""
    return filled(Advice(_START, reason=reason, purpose="start-if-down", starts=("also_down",)), {"also_down": nodes})


def _without_copies(actions: Iterable[Action], start: Action) -> tuple[Action, ...]:
    """Leave out the playbook's own advice to start the same nodes."""
    return tuple(it for it in actions if (it.purpose, it.mentions) != (start.purpose, start.mentions))
