"""Say which steps the user must do: add jumps over needless steps, and remove needless conditions."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.finding import Finding
from raftlab.diagnose.rendering import numbered
from raftlab.language import sentences, tr


def without_needless_ifs(finding: Finding) -> Finding:
    """If the user must rebuild the cluster, remove the conditions from the steps of this rebuild."""
    actions = finding.do_first
    first = next((at for at, it in enumerate(actions) if it.begins_certain_rebuild), len(actions))
    plain = (replace(it, text=it.if_certain or it.text) for it in actions[first:])
    return replace(finding, do_first=(*actions[:first], *plain))


def with_jumps(finding: Finding) -> Finding:
    """Add the next step to each action that has `skips_through`. The advice must be final, or the numbers change."""
    actions = list(finding.do_first)
    numbers = [number.rstrip(". ") for _, number in numbered(actions)]
    for place, action in enumerate(finding.do_first):
        later = range(place + 1, len(actions)) if action.skips_through else ()
        last = next((at for at in later if actions[at].purpose == action.skips_through), None)
        if last is None:
            continue
        goal = numbers[last + 1 :]
        jump = tr("If this step has repaired the cluster, skip the remaining steps.")
        if actions[last].is_last_resort and not action.is_last_resort:  # The terminal hides these steps and numbers.
            jump = tr("If the cluster works after this step, you don't need a rebuild.")
        elif goal and action.purpose == "check-keys":
            jump = tr("If the old keys are there, go to step {number}.", number=goal[0])
        elif goal:
            jump = tr("If this step has repaired the cluster, go to step {number}.", number=goal[0])
        actions[place] = replace(action, text=sentences(action.text, jump))
    return replace(finding, do_first=tuple(actions))
