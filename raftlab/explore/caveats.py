"""Explain the limits of a full search to the user: what "nothing found" proves, and which limits to raise."""

from __future__ import annotations

import re
from itertools import islice
from typing import TYPE_CHECKING, Final

from raftlab.core.model import LEADER
from raftlab.explore.defaults import AIMS, STAYS_IN_TERM_0, TRUE_RULES, WHY_TWO_COMMANDS, default_limits, needs_clocks
from raftlab.explore.guarantees import limits_used
from raftlab.explore.limits import STEPS, USUAL_RANGE, Limits
from raftlab.language import listed, sentences, shown, tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.explore.exploration import AllRuns
    from raftlab.trace.query import Query

_NEEDED: Final = {
    "reads": ("reads=1",),
    "snapshot": ("snapshots=1",),
    "snapshot_index": ("snapshots=1",),
    "disk_index": ("disk=slow",),
    "config": ("changes=1",),
    "config_index": ("changes=1",),
    "outgoing": ("changes=1", "membership=joint"),
    "learners": ("learners=1",),
}
"""If a condition uses one of these fields or values, the search needs these limits. The defaults aren't enough."""
_STUCK: Final = {
    "next_index": tr(
        "In some steps, a leader believes that a follower's log is longer than its own log. Then the leader "
        "can't build its next message to this follower."
    ),
    "commit_index": tr("In some steps, a node must apply a committed entry, but its log doesn't have this entry."),
    "long_log": tr("In some steps, a log gets more than twice as many entries as correct leaders could create."),
    "other": tr("In some steps, one of raftlab's own checks of a node fails."),
}
"""These sentences explain the reasons in `NodeStates.stuck`."""
_SAMPLE: Final = 10_000
"""We warn if a condition has no value in some states. To stay fast, we check only this many states for this warning."""


def is_standard(runs: AllRuns) -> bool:
    """Return whether the user has only switched rules off. In this case, one line about the limits is enough."""
    return bool(runs.off) and runs.reach is None and runs.limits == default_limits(runs.off)


def about_limits(runs: AllRuns) -> Iterator[str]:
    """Yield sentences that name the limits, and say which runs these limits leave out."""
    limits = runs.limits
    yield STEPS[limits.step]
    yield tr(
        "The limits are `{limits}`. Limits say how much can happen in a run. You can change them with --limit.",
        limits=pasteable(runs, limits),
    )
    if not limits.messages:
        yield tr("In these runs, no message arrives late or twice.")
    elif limits.step == "round":
        yield tr("A message can also arrive late, in a separate step. The answer to such a late message can get lost.")
    elif limits.messages == 1:
        yield tr("The network carries only one message at a time, and loses all other messages. Also try `messages=2`.")
    if runs.model.n1_begins:
        yield tr("In each run, n1 starts the first election.")
    if limits.elections == "won":
        yield tr("The search tries only elections that the candidate wins in one round.")


def pasteable(runs: AllRuns, limits: Limits) -> str:
    """Return `limits` as a text for `--limit`. The text means the same with and without the broken rules."""
    return limits.text(default_limits(runs.off), TRUE_RULES)


def not_found(runs: AllRuns) -> Iterator[str]:
    """Yield sentences for a search that has found nothing. They say what this proves, and what it doesn't prove."""
    can_miss = runs.guarantee == "Linearizable Read" and runs.off and runs.limits.reads
    if not runs.done or runs.model.nodes.stuck:
        yield from _partial(runs)
    elif runs.reach:
        yield from _not_reached(runs, runs.reach)
    elif can_miss:
        yield tr("The search has found no read with an old answer, but this is not a proof.")
    elif runs.guarantee:
        yield tr("No run within the limits breaks {guarantee}.", guarantee=shown(runs.guarantee))
    else:
        yield tr("No run within the limits breaks a guarantee.")
    if can_miss:
        yield tr("If two nodes have applied different commands at the same index, this check can miss an old answer.")
    if runs.reach is None:
        yield from (_still_unsafe(runs, variant) for variant in runs.off if not needs_clocks(variant))
    if runs.limits.commands < 2:
        yield from (note for variant, note in WHY_TWO_COMMANDS.items() if variant in runs.off)
    if runs.done:
        yield from _never_happened(runs)
    yield from _untested(runs)
    if runs.done and not _cannot_test(runs, runs.guarantee):
        yield tr("With larger limits, the result can be different.")


def _partial(runs: AllRuns) -> Iterator[str]:
    """Yield sentences for a search that has stopped early, or has skipped some steps."""
    if runs.done:
        yield tr("The answer is partial: the search skipped some steps. It has found nothing in the other steps.")
    else:
        yield tr("The answer is partial: the search stopped early. It has found nothing so far.")
        count = len(runs.search.levels) - 1
        yield tr("Within the limits, the search has checked all runs up to step {count}.", count=count)
    if stuck := runs.model.nodes.stuck:
        yield from (_STUCK[reason] for reason in sorted(stuck))
        yield tr(
            "This is impossible in correct Raft. The search skipped such steps. "
            "So the result says nothing about runs that have such a step."
        )
    if runs.reach:
        yield from _needed_limits(runs, runs.reach)


def _not_reached(runs: AllRuns, reach: Query) -> Iterator[str]:
    """Yield sentences for a finished search in which no run meets the condition of `--reach`."""
    yield tr("No run within the limits reaches `{text}` at the end of a step.", text=reach.text)
    yield from _doubts(runs, reach)
    advice = list(_needed_limits(runs, reach))
    yield from advice
    if "applied" in reach.fields:
        yield tr("In a search, a node applies an entry as soon as it knows that the entry is committed.")
    if runs.limits.elections == "won":
        yield tr("To include elections that the candidate doesn't win in one round, try `elections=any`.")
    elif runs.limits.step == "round" and not advice:
        yield tr("If your condition is true only while a message is on its way, try `step=message`.")
    yield tr("The search doesn't include some parts of Raft, such as PreVote and leases.")
    yield tr("In a search, a new leader stores an empty entry only if a read or a membership change needs this entry.")
    if runs.limits.restarts and not runs.limits.torn:
        yield tr("In a search, a node that crashes always restarts in the same step.")


def _still_unsafe(runs: AllRuns, variant: str) -> str:
    """Return a warning that a variant breaks a guarantee, although this search has found nothing."""
    if runs.guarantee not in (None, AIMS.get((variant,))):
        if is_standard(runs):
            text = tr("But `{variant}` is not safe. To see what it breaks, search without `--property`.")
        else:
            text = tr(
                "But `{variant}` is not safe. To see what it breaks, search without `--property` and without `--limit`."
            )
        return text.format(variant=variant)
    needed = default_limits((variant,))
    if runs.limits == needed and not runs.done:
        return tr("But `{variant}` is not safe. Let the search run longer.", variant=variant)
    return tr(
        "But `{variant}` is not safe: it breaks a guarantee with the limits `{needed}`.",
        variant=variant,
        needed=pasteable(runs, needed),
    )


def _doubts(runs: AllRuns, reach: Query) -> Iterator[str]:
    """Yield warnings if the condition had no fair chance to become true."""
    states, cluster = runs.search.parents, runs.model.cluster
    if not any(reach.has_answer(cluster(it)) for it in states):
        yield tr("But this condition had no value in any state. Check each part of the condition.")
    elif not all(reach.has_answer(cluster(it)) for it in islice(states, _SAMPLE)):
        yield tr(
            "In some states, a part of the condition has no value. For example, `leader.term` has no value if "
            "there is no leader. In these states, the whole condition is false."
        )


def _needed_limits(runs: AllRuns, reach: Query) -> Iterator[str]:
    """Yield a warning for each field, command, index or term of the condition that needs a larger limit."""
    advice = tr("Your condition uses `{field}`, so add `--limit {limit}`.")
    for field in sorted((reach.fields | reach.texts) & _NEEDED.keys()):
        for limit in _NEEDED[field]:
            name = limit.partition("=")[0]
            if getattr(runs.limits, name) == getattr(Limits(), name):
                yield advice.format(field=field, limit=limit)
    last_command = max((int(it[2:]) for it in reach.texts if re.fullmatch(r"x=[1-9]\d?", it)), default=0)
    if last_command > runs.limits.commands:
        yield advice.format(field=f"x={last_command}", limit=f"commands={last_command}")
    index, comparison = _highest_need("commit|applied|last_index", reach)
    longest_log = max(runs.limits.commands, *(node.log.last_index for node in runs.model.nodes.nodes))
    if index > longest_log and index in USUAL_RANGE:
        yield advice.format(field=comparison, limit=f"commands={index}")
    term, _ = _highest_need("term", reach)
    if term > runs.limits.terms:
        yield tr("With the limit `terms={terms}`, no node can reach a term above {terms}.", terms=runs.limits.terms)


def _untested(runs: AllRuns) -> Iterator[str]:
    """Yield warnings about the guarantees that the limits are too small to test, with the limits that they need."""
    groups: dict[tuple[tuple[str, str], ...], list[str]] = {}
    for name in runs.checked:
        if _cannot_test(runs, name):
            yield tr(
                "This search can't test Leader Completeness, even with larger limits. This guarantee is about the "
                "leader of a higher term, but with this variant no node raises its term."
            )
        elif missing := tuple(_missing(runs, name)):
            groups.setdefault(missing, []).append(shown(name))
    for missing, names in groups.items():
        yield sentences(
            tr("This search is too small to test {guarantees}.", guarantees=listed(names)),
            *(reason for reason, _ in missing),
            tr("Add `{options}`.", options=" ".join(f"--limit {limit}" for _, limit in missing)),  # not translated
        )


def _cannot_test(runs: AllRuns, guarantee: str | None) -> bool:
    """Return whether this search can't test `guarantee`, even with larger limits."""
    return guarantee == "Leader Completeness" and STAYS_IN_TERM_0 in runs.off


def _missing(runs: AllRuns, guarantee: str) -> Iterator[tuple[str, str]]:
    """Yield a reason and a larger limit for each thing that a test of `guarantee` needs, but no run can have."""
    limits = runs.limits
    if guarantee == "Leader Completeness" and limits.terms < 2:
        yield tr("This guarantee is about the leader of a higher term."), "terms=2"
    elif not limits.terms and STAYS_IN_TERM_0 not in runs.off:
        yield tr("No node can start an election."), "terms=1"
    # If a disk can lose entries, even a single log can contradict its own past.
    compares_logs = guarantee in ("Log Matching", "State Machine Safety") and not limits.torn and limits.disk == "fast"
    if limits.nodes == 1 and not limits.changes and (compares_logs or guarantee == "Election Safety"):
        yield tr("The cluster has only one voter."), "nodes=3"
    # Membership changes, reads and retries can add entries, too.
    has_other_entries = limits.changes or limits.reads or (limits.commands and limits.retries)
    if guarantee in ("Linearizable Read", "At Most Once") or not has_other_entries:
        if not limits.commands and guarantee != "Election Safety":
            yield tr("No client sends a command."), "commands=2"
        elif limits.commands == 1 and guarantee in ("Log Matching", "State Machine Safety"):
            yield tr("With only one command, no two entries can differ."), "commands=2"
        elif limits.commands == 1 and guarantee == "Leader Completeness" and limits.terms < 2 and runs.off:
            yield tr("Some variants need two commands to break this guarantee."), "commands=2"
    if guarantee == "Linearizable Read" and not limits.reads:
        yield tr("In these runs, no client reads."), "reads=1"
    if guarantee == "At Most Once" and not limits.retries:
        yield tr("This check covers only commands that a client repeats, and these runs have none."), "retries=1"


def _never_happened(runs: AllRuns) -> Iterator[str]:
    """Yield warnings if the limits were too small to test much, for example if no node became the leader."""
    nodes, limits = runs.model.nodes.nodes, runs.limits
    if not any(node.role is LEADER for node in nodes):
        yield tr("In these runs, no node becomes the leader.")
        if limits.step == "message" and limits.terms and limits.messages < limits.nodes // 2:
            text = tr("A candidate's requests reach too few nodes. So first add `--limit messages={count}`.")
            yield text.format(count=limits.nodes // 2)
        return
    if not any(node.commit_index for node in nodes):
        yield tr("In these runs, no entry is committed.")
    used = {name for past in runs.model.tables.pasts.key for name, _ in limits_used(past)}
    for name in ("commands", "retries", "reads", "restarts", "torn", "snapshots", "changes"):
        if getattr(limits, name) and name not in used:
            limit = f"{name}={getattr(limits, name)}"
            yield tr("The limit `{limit}` has no effect, because the other limits are too small.", limit=limit)


def _highest_need(fields: str, reach: Query) -> tuple[int, str]:
    """Return the highest value that a condition needs in one of the `fields`, and the comparison: (3, "term > 2")."""
    found = re.finditer(rf"(?:{fields}) *(==|>=|>) *(\d{{1,9}})", reach.text)
    needs = ((int(it[2]) + 1 if it[1] == ">" else int(it[2]), it[0]) for it in found)
    return max(needs, default=(0, ""))
