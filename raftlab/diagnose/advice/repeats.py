"""Shorten the advice of the other findings. The user reads it after following the main advice."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.outcome import DATA_IS_DAMAGED
from raftlab.diagnose.playbook import WITHOUT_MAJORITY, Action, Advice, kinds, kinds_with
from raftlab.language import tr

_REBUILD: Final = ("prepare-rebuild", "prepare-restore", "new-cluster")
_AFTER_A_RESTORE: Final = ("repeat-writes", "compare-hashes")
"""Each kind can have its own wording for these steps, so we recognize them by their purpose."""


def without_repeats(finding: Finding, main: Finding) -> Finding:
    """Leave out what the main advice has already done. If nothing is left, return the finding with the main advice.

    Other shared actions stay, because a second repair can need the same check or snapshot again.
    """
    if not (finding.do_first and finding.waits_for(main)):
        return finding
    left = [new for it in finding.do_first if (new := _rest_of(it, main))]
    restores = main.place_of("new-cluster") is not None
    is_repaired = restores and kinds()[main.kind].restore_repairs == finding.kind
    if is_repaired or all(_is_done(main, it) for it in left):
        return replace(finding, do_first=main.do_first)
    if finding.kind == "restored" and finding.from_us > main.from_us and main.place_of("repeat-writes") is not None:
        # The main advice lets the user skip its steps if the cluster is healthy. But writes can still be missing.
        text = tr("If you skipped the step about `writes.sh` only because the cluster is healthy, go back to it now.")
        left = [Action(text) if it.purpose == "repeat-writes" else it for it in left]
    can_be_repaired = restores or main.kind in kinds_with("loses-data")
    left = _without_second_rebuild(left, main)
    is_apart = finding.kind == "own-cluster"  # Such a node seems to work, even before its repair.
    if can_be_repaired and finding.nodes and not is_apart and replace(finding, do_first=tuple(left)).adds_a_node:
        skip = Advice(tr("If {nodes} <nodes:works|work> again now, skip the next steps."))
        left.insert(0, filled(skip, {"nodes": list(finding.nodes)}))
    return replace(finding, do_first=tuple(left) or main.do_first)


def _is_done(main: Finding, action: Action) -> bool:
    """Return whether the main advice has the same step with the same command, or its own form of this step."""
    return _is_in(main, action) and (action.purpose in _AFTER_A_RESTORE or main.has_command(action.command))


def _is_in(main: Finding, action: Action) -> bool:
    """Return whether the main advice has the same step."""
    if action.purpose in _AFTER_A_RESTORE:
        return main.place_of(action.purpose) is not None
    return any(it.text == action.text for it in main.do_first)


def _without_second_rebuild(actions: list[Action], main: Finding) -> list[Action]:
    """If the main advice has a rebuild, too, leave out these steps. One rebuild repairs all nodes."""
    place = next((at for at, it in enumerate(actions) if it.purpose in _REBUILD), None)
    if place is None:
        return actions
    main_offers_rebuild = main.kind in WITHOUT_MAJORITY and main.place_of("prepare-rebuild") is not None
    main_offers_restore = main.place_of("prepare-restore") is not None
    if actions[place].purpose == "prepare-rebuild" and (main_offers_rebuild or main_offers_restore):
        # This rebuild is only for a cluster without a majority, and the main advice ends with a majority.
        last = next((at for at in range(place, len(actions)) if actions[at].purpose == "restart-watchers"), place)
        return [*actions[:place], *(it for it in actions[last + 1 :] if not _is_in(main, it))]
    if not _is_in(main, actions[place]):
        return actions
    return [*actions[:place], *(it for it in actions[place:] if not _is_in(main, it))]


def _rest_of(action: Action, main: Finding) -> Action | None:
    """Return the part of an action that the main advice leaves open, or None."""
    if action.purpose == "find-error" and action.mentions <= {*main.nodes}:
        return None
    if action.purpose == "once" and _is_in(main, action):
        return None
    if action.purpose == "choose-cluster" and main.place_of("new-cluster") is not None:
        return None
    if action.purpose == "remove-new-voter":
        return None if main.has_command(action.command) else action  # The user can have chosen to keep this voter.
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
