"""Choose the playbook's actions for one case. The advice must not wipe a node that works again."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, Final

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import is_added
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.outcome import State, is_rebuilt, not_back_after
from raftlab.diagnose.playbook import WITHOUT_MAJORITY, Action, Advice, System, kinds_with
from raftlab.diagnose.windows import EVER
from raftlab.language import sentences, tr

_SIGNS_TO_READ: Final = 1000
"""The first signs of a trace are enough to recognize the program that has written the files."""
_TO_START: Final = ("new_voter", "silent_old_voters", "also_silent")
"""The advice starts or removes the nodes in these placeholders."""
_ABSENT: Final = ("to_restart", "ended_with_error", "silent", "to_check")


def actions_for(known: Evidence, case: Case, values: dict[str, Any]) -> tuple[Action, ...]:
    """Return the playbook's actions for a case. An action that sends the user to another finding comes first."""
    system, outcome = known.system, known.outcomes[case]
    advice = system.advice.get(case.kind, system.advice["other"])
    last_wipe = max((place for place, it in enumerate(advice) if it.wipes), default=len(advice))
    rest = (it for at, it in enumerate(advice) if at > last_wipe or it.outlasts_restart)
    # After a restore, the user must not start the silent voters with their old data.
    is_restored = any(it.restored and it.at_us > case.last.at_us for it in known.history.all("started"))
    if outcome.works_again or (case.kind == "no-majority" and is_restored and known.ending.all_restored):
        advice = (*system.advice["works-again"], *rest)
    elif "rebuilt" in system.advice and any(it.wipes for it in advice) and is_rebuilt(case):
        advice = (*system.advice["rebuilt"], *rest)
    elif outcome.state is State.UNDONE:
        advice = system.advice["undone"] + advice
    elif outcome.state is State.RECONNECTED:
        advice = system.advice["reconnected"] + advice
    elif outcome.state is State.REMOVED and known.lacks_promotion() and known.shows_majority():
        advice = system.advice["not-promoted"]
    elif outcome.state is State.REMOVED and known.unused_new_ids(case.node):
        advice = system.advice.get("added-again", advice)
    elif outcome.state is State.REMOVED:
        advice = () if _is_forced_out(case) else system.advice.get("removed-later", advice)
    elif outcome.state is State.PERHAPS_REPAIRED and any(it.wipes and fill(it.text, values) for it in advice):
        advice = system.advice["perhaps-repaired"] + advice
    elif is_restored and (case.has("exits") or case.kind == "unreachable") and _is_left_out(known, case.node):
        advice = system.advice.get("left-out", advice)
    without_id = known.ids_removed_since(case.first.at_us)
    if case.node in without_id:
        (instead,) = system.advice["already-removed"]
        advice = tuple(instead if it.removes_node and fill(it.text, values) else it for it in advice)
    # If a start can still help, keep this advice: the next step can destroy data.
    cannot_start = without_id & known.history.gone()
    values = values | {key: [it for it in values.get(key) or () if it not in cannot_start] for key in _TO_START}
    if case.kind in WITHOUT_MAJORITY and not case.is_back:
        # A node that lacks confirmed entries must not help to elect a leader. It has its own finding.
        stale = not_back_after(known.history, ("entries-missing",))
        values |= {key: [it for it in values.get(key) or () if it not in stale] for key in _ABSENT}
    return tuple(sorted(fitting(known, advice, values), key=lambda it: not it.repair_first))


def _is_forced_out(case: Case) -> bool:
    """Return whether a start with `--force-new-cluster` has removed the node, and nobody has added it since then."""
    history, node = case.history, case.node
    return any(
        node != it.node
        and node in history.voters(it.node, it.at_us - 1)
        and not is_added(history, node, it.at_us, EVER)
        for it in history.all("forced-new-cluster")
    )


def _is_left_out(known: Evidence, node: str) -> bool:
    """Return whether all voters are restored, and their cluster doesn't contain this node."""
    is_voter = known.history.newest_name(node) in known.voters
    return known.ending.all_restored and not (is_voter or known.has_learners() or known.ending.is_split)


def fitting(known: Evidence, advice: tuple[Advice, ...], values: dict[str, Any]) -> Iterator[Action]:
    """Yield the actions whose conditions fit, with their values."""
    previous: str | None = None
    for action in (it for it in with_own_commands(known, advice) if fill(it.text, values)):
        if action.purpose == "prepare-rebuild":
            # If adding the node again can also help, the rebuild is only the alternative to that.
            yield replace(filled(action, values), is_fallback=previous == "add-node")
            yield from fitting(known, known.system.advice["rebuild"], values)
        else:
            yield filled(action, values)
        previous = action.purpose


def with_own_commands(known: Evidence, advice: tuple[Advice, ...]) -> list[Advice]:
    """Return the actions with the commands of the program that wrote the files."""
    program = _program(known.history, known.system) if any(it.commands for it in advice) else ""
    if not program:
        return [replace(it, reason=it.hint or it.reason) for it in advice]
    return [replace(it, command=it.commands.get(program, it.command)) for it in advice]


def _program(history: ClusterHistory, system: System) -> str:
    """Return the program that wrote the files, such as "nomad". Return "" if the files don't show one program."""
    text = " ".join([*history.files, *(f"{it.peer} {it.logged.text}" for it in history.signs[:_SIGNS_TO_READ])])
    found = [name for name, pattern in system.programs.items() if re.search(pattern, text)]
    return found[0] if len(found) == 1 else ""


def for_all_nodes(found: list[Finding], nodes: list[str], node: str) -> tuple[Action, ...]:
    """Return the actions of the first finding, about `node`. If they name only this node, advise to repeat them."""
    first, *others = found
    named = (it for it in first.do_first if it.mentions.intersection(first.nodes) and it.purpose != "once")
    own = [it for it in named if not it.mentions.issuperset(nodes)]
    rebuilds = [it for it in first.do_first if it.purpose == "new-cluster"]
    values = {"node": node, "rest": [it for it in nodes if it not in first.nodes]}
    # Some steps affect all nodes, so nobody should repeat them: a new cluster, or a check of the network.
    if rebuilds or first.kind in kinds_with("shared-advice"):
        too = fill(tr("Do this step for {rest}, too."), values)
        # The user can have repaired one of the nodes, and must not delete its data.
        check = fill(tr("Then check {rest}. Repeat this step only for a node that still has the same trouble."), values)
        texts = {it: sentences(it.text, check if it.purpose == "add-node" else too) for it in own}
        new = {it: replace(it, text=texts[it], mentions=it.mentions.union(nodes)) for it in own}
        new = {old: _with_other_values(it, others) for old, it in new.items()}
        return tuple(it if it in rebuilds else new.get(it, it) for it in first.do_first)
    note = (
        tr("In the commands, use each node's own values, such as its address.") if any(it.command for it in own) else ""
    )
    text = tr("The steps above are for {node}. Repeat them for {rest}.")
    if own and own == [first.do_first[-1]] and (len(first.do_first) == 1 or first.do_first[0].mentions >= {*nodes}):
        text = tr("The previous step is for {node}. Repeat it for {rest}.")
    repeat = filled(Advice(text, reason=note), values)
    return (*first.do_first, repeat) if own else first.do_first


def _with_other_values(action: Action, others: list[Finding]) -> Action:
    """Say which words of the command differ for the other nodes. The user must not run all commands at once."""
    words, notes = action.command.split(), []
    for other in others:
        commands = (it.command.split() for it in other.do_first if it.purpose == action.purpose)
        theirs = next((it for it in commands if len(it) == len(words) and it[:2] == words[:2]), words)
        pairs = zip(words, theirs, strict=True)
        values = [tr("`{new}` instead of `{old}`", new=new, old=old) for old, new in pairs if old != new]
        notes.append(fill(tr("For {nodes}, use {values} in the command."), {"nodes": [*other.nodes], "values": values}))
    return replace(action, reason="\n".join(filter(None, (*notes, action.reason))))
