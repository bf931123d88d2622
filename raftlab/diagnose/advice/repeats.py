"""Shorten the advice of the other findings. The user reads it after following the main advice."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.outcome import DATA_IS_DAMAGED
from raftlab.diagnose.playbook import Action, Advice, kinds_with
from raftlab.language import tr


def without_repeats(finding: Finding, main: Finding) -> Finding:
    """Leave out what the main advice has already done. If nothing is left, return the finding with the main advice.

    Other shared actions stay, because a second repair can need the same check or snapshot again.
    """
    if not (finding.do_first and finding.waits_for(main)):
        return finding
    restores = any(it.purpose == "new-cluster" for it in main.do_first)
    if restores and (finding.kind, main.kind) == ("forced-new-cluster", "each-alone"):
        return replace(finding, do_first=main.do_first)  # The main advice removes the flag, and restores all nodes.
    in_main = {it.text for it in main.do_first}
    left = [new for it in finding.do_first if (new := _rest_of(it, main))]
    if finding.kind == "new-voter-missing":  # The main advice can let the user choose to keep this voter.
        removals = [it for it in left if "member remove" in it.command]  # not translated
        left = [it for it in left if not (it in removals and main.has_command(it.command))]
    if all(it.text in in_main and main.has_command(it.command) for it in left):
        return replace(finding, do_first=main.do_first)
    rebuilds = ("prepare-rebuild", "prepare-restore", "new-cluster")
    place = next((at for at, it in enumerate(left) if it.purpose in rebuilds), None)
    is_shared = any(it.purpose in rebuilds and it.text in in_main for it in left)
    if place is not None and left[place].text in in_main:  # The same rebuild has already repaired all nodes.
        left[place:] = [it for it in left[place:] if it.text not in in_main]
    can_be_repaired = is_shared or main.kind in kinds_with("loses-data")
    if can_be_repaired and finding.nodes and any(it.purpose == "add-node" for it in left):
        skip = Advice(tr("If {nodes} <nodes:works|work> again now, skip the next steps."))
        left.insert(0, filled(skip, {"nodes": list(finding.nodes)}))
    return replace(finding, do_first=tuple(left) or main.do_first)


def _rest_of(action: Action, main: Finding) -> Action | None:
    """Return the part of an action that the main advice leaves open, or None."""
    if action.purpose == "find-error" and action.mentions <= {*main.nodes}:
        return None
    started = {node for it in main.do_first for node in it.starts if node in it.mentions}
    # If the main advice replaces a node, nobody must start this node with its old data.
    started.update(*(it.mentions.intersection(main.nodes) for it in main.do_first if it.purpose == "add-node"))
    if main.kind in DATA_IS_DAMAGED and any(it.purpose == "prepare-rebuild" for it in main.do_first):
        started.update(main.nodes)  # These nodes would only crash again.
    if action.purpose == "check-running" and action.mentions <= started:
        return None
    if action.purpose not in ("start", "start-if-down") or started.isdisjoint(action.starts):
        return action
    text = tr("Start {to_restart}, unless you know that <to_restart:its|their> data is damaged or missing.")
    nodes = sorted({*action.starts} - started)
    start = filled(Advice(text, purpose="start", starts=("to_restart",)), {"to_restart": nodes})
    return replace(start, reason=action.reason) if nodes else None
