"""Turn the cases of one kind of trouble into a finding, with the sentences of the playbook."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, cast

from msgspec.structs import replace

from raftlab.diagnose.advice import for_all_nodes
from raftlab.diagnose.case import Case
from raftlab.diagnose.case_values import values_of
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, shown_keys
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.names import Mark
from raftlab.diagnose.outcome import State, later_start
from raftlab.diagnose.playbook import Action, kinds, kinds_with
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import sentences, tr

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.diagnose.playbook import Sentences

MOST_STEPS: Final = 4
_NO_END: Final = tr("raftlab found no sign that this trouble has ended.")
_END_UNKNOWN: Final = tr("raftlab can't tell whether that ended the trouble.")
_QUIET: Final = tr(
    "The last line of {quiet} that raftlab uses is from {quiet.time}. "
    "Perhaps the node or its machine began to hang at some later time, or the file is incomplete."
)
_ALONE: Final = (
    tr(
        "{?alone_led}Leader {alone} lost its majority, so nobody could write. "
        "From {alone.time} on, {alone} knew no leader for {alone_for}."
    ),
    tr("For {alone_for}, {alone} found no majority."),
)
_MAJORITY: Final = (
    tr("{?needed}{?both}With 2 voters, a majority needs both."),
    tr("A majority is {needed} of the {size} voters."),
)
_LEADERLESS: Final = ("leaderless", "nobody_leads", "alone_for", "length")
"""In an effect, these values say how long there was no leader."""
_OTHER_LENGTH: Final = ("paused-leader", "killed", "stopped")
"""In the effects of these kinds, `length` says only how long one node was away."""


def _named_in_effect(case: Case, values: dict[str, Any]) -> tuple[tuple[str, ...], tuple[int, ...]]:
    """Return the times that the effect of this case names, and its lengths of time without a leader."""
    keys = shown_keys(kinds()[case.kind].effect, values) | shown_keys(_ALONE, values)
    if case.kind in _OTHER_LENGTH:
        keys.discard("length")
    times = sorted(values[key] for key in keys if key.rpartition(".")[2] in ("time", "end"))
    return tuple(times), tuple(values[f"{key}_us"] for key in _LEADERLESS if key in keys)


def _earlier_restarts(cases: list[Case]) -> str:
    """Return a sentence that names the nodes which restart just before their trouble. A failed start doesn't count."""
    ran = (it for it in cases if not it.has("ends") or "start" in kinds()[it.kind].steps)
    nodes = sorted(it.node for it in ran if it.has("start"))
    return fill(tr("On {nodes}, the files show the trouble soon after a restart."), {"nodes": nodes})


def _headline(choices: Sentences, values: dict[str, Any]) -> str:
    """Return a headline without the backslashes that JSON puts before quotes. A step quotes the line exactly."""
    return fill(choices, values).replace('\\"', '"')


def joined_finding(known: Evidence, groups: list[list[Case]]) -> Finding:
    """Return one finding for several nodes that have the same trouble. Each group has the cases of one node."""
    together = {cases[-1].node for cases in groups}
    found = [_finding_for(known, cases, together) for cases in groups]
    first, nodes = found[0], sorted({node for it in found for node in it.nodes})
    if len(found) == 1 or len(nodes) == 1:
        return first
    steps = [step for it in found for step in it.steps if step.event == it.main]
    steps.sort(key=lambda it: (it.at_us, it.event))
    values = {**groups[0][-1].values, "nodes": nodes, "node": groups[0][-1].node}
    effect = _when_shown(known, [case.first.at_us for cases in groups for case in cases], repeats=True)
    if effect and first.kind == "not-listening":  # Its headline names two things, so "this trouble" is unclear.
        effect = tr("Several connections fail, for example at {time}.", time=steps[0].when)
    lasts = [cases[-1] for cases in groups]
    if all(it.values.get("opens") for it in lasts):
        effect = sentences(effect, tr("These nodes opened connections themselves, so some messages could pass."))
    effect = sentences(effect, _earlier_restarts(lasts), _writes_stop(known, lasts), _how_all_ended(known, lasts))
    return replace(
        first, headline=_headline(kinds()[first.kind].together, values), effect=effect,
        nodes=tuple(nodes), from_us=min(it.from_us for it in found), to_us=max(it.to_us for it in found),
        steps=tuple(steps[:MOST_STEPS]), main=steps[0].event, last_when=steps[-1].when,
        do_first=for_all_nodes(first, nodes, groups[0][-1].node), named_times=(), leaderless_us=(),
        cases_us=tuple(pair for it in found for pair in it.cases_us),
    )  # fmt: skip


def _finding_for(known: Evidence, cases: list[Case], together: Collection[str]) -> Finding:
    """Return one finding for trouble that can repeat. Describe the last case if it hasn't ended.

    Otherwise prefer a case in which the leader changed, and then the longest case.
    The nodes in `together` will share this finding.
    """
    ended = [it for it in cases if it.is_back or known.outcomes[it].works_again]
    possible = [cases[-1]] if ended and cases[-1] not in ended else cases
    if known.outcomes[cases[-1]].works_again:
        possible = ended
    case = max(possible, key=lambda it: (it.has("new_leader"), it.end_us - it.start_us))
    kind, values = kinds()[case.kind], values_of(known, case) | {"together": sorted(together)}
    if case.kind in ("wiped", "files-gone", "already-bootstrapped"):  # Their first action looks for the data.
        values["misplaced"] = [it for it in values["misplaced"] if it not in together]
    steps: dict[int, ProofStep] = {}
    for mark, choices in kind.steps.items():
        sign = case.marks.get(cast(Mark, mark.removesuffix("_begins")))
        if sign and len(steps) < MOST_STEPS and (text := fill(choices, values)):
            at_us = sign.start_us if mark.endswith("_begins") else sign.at_us
            steps.setdefault(sign.position, known.step(text, sign, at_us))
    if case.last is not case.first and case.last.values.get("fatal"):
        known.repeats.add(case.last.position)
    ranked = list(steps.values())
    if sign := case.warning():
        text = fill(tr("{node} logs this message: `{text}`."), {**sign.values, "node": sign.node})
        ranked.insert(1, known.step(text, sign, sign.at_us))
    starts = {it.node: it.start_us for it in reversed(case.signs)} if len(case.nodes) > 1 else {}
    repeats = case.last.at_us > case.first.at_us + SECOND
    effect = fill(kind.effect, values) or _when_shown(known, [case.start_us, *starts.values()], repeats=repeats)
    effect = sentences(effect, fill(_MAJORITY, values | {"both": values["size"] == 2}))
    effect = sentences(effect, fill(_ALONE, values))
    effect = sentences(effect, fill(_QUIET, values))
    named_times, leaderless_us = _named_in_effect(case, values)
    if len(cases) > 1:
        again = tr("This kind of trouble happened at least {count:,} times.")
        is_late = kind.sign in ("higher-term", "new-leader")
        first_us = min(it.first.at_us if is_late else it.start_us for it in cases)
        first = tr("The first time was at {time}.")
        if case.kind == "leader-lost":  # The trouble began at an unknown time before the election.
            first = "" if known.time(first_us) in named_times else tr("The first such election was at {time}.")
        effect = sentences(effect, again.format(count=len(cases)), first.format(time=known.time(first_us)))
    # A restart has not ended the trouble if a later case follows.
    last = case if case in ended else cases[-1]
    effect = sentences(effect, _writes_stop(known, [case]), _how_it_ended(known, last))
    actions = known.adviser.actions(case, values)
    if last.has("other_refusal") and not known.outcomes[last].works_again:
        actions = (Action(fill(tr("Look at the later error of {node}'s certificate instead."), values), "", ""),)
    return Finding(
        case.kind, _headline(kind.headline, values), effect, tuple(case.nodes), case.start_us, case.end_us,
        tuple(ranked), next((it.event for it in ranked), case.first.position),
        actions, can_be_earlier="unseen" in case.values or case.kind == "paused-voter",
        named_times=named_times, leaderless_us=leaderless_us, last_when=_last_when(known, case, values, ranked),
        cases_us=tuple((it.start_us, it.end_us) for it in cases),
    )  # fmt: skip


def _last_when(known: Evidence, case: Case, values: dict[str, Any], steps: list[ProofStep]) -> str:
    """Return when the last node of the headline gets the trouble, if this is after the main step. Or return ""."""
    if shown_keys(kinds()[case.kind].headline, values).isdisjoint(("nodes", "how_many", "size")):
        return ""
    signs = *case.signs, case.marks.get("last_node", case.first)
    firsts_us = {it.node: it.at_us for it in reversed(signs) if it.node in case.nodes}
    last_us = max(firsts_us.values(), default=0)
    return known.time(last_us) if len(firsts_us) > 1 and steps and last_us > steps[0].at_us else ""


def _how_it_ended(known: Evidence, case: Case) -> str:
    """Return sentences that say if the trouble of one case has ended."""
    if case.is_back:
        return ""  # A step or the effect already says it.
    if other := case.marks.get("other_error"):
        text = tr("At {time}, a later start of {node} fails with another error.")
        return fill(text, {"time": known.time(other.at_us), "node": other.node})
    if (other := case.marks.get("other_refusal")) and not known.outcomes[case].works_again:
        text = tr("This error has ended. At {time}, {node}'s certificate is refused for another reason.")
        return fill(text, {"time": known.time(other.at_us), "node": case.node})
    return _proven_end(known, [case]) if known.outcomes[case].works_again else _how_all_ended(known, [case])


def _how_all_ended(known: Evidence, cases: list[Case]) -> str:
    """Return sentences about the later starts and the end of the trouble. All cases have ended alike."""
    outcomes = [known.outcomes[it] for it in cases]
    starts = [start for it in cases if (start := later_start(it, known.outcomes[it]))]
    if not starts and not outcomes[-1].works_again:
        return _no_end(known, cases) if outcomes[-1].state is State.NO_SIGN_OF_AN_END else ""
    last = max(starts, key=lambda it: it.at_us, default=None)
    nodes = {it.node for it in starts}.union(*(it.nodes for it in outcomes if not it.works_again))
    later = _later_starts(known, last, nodes) if last else ""
    if outcomes[-1].works_again:
        return sentences(later, _proven_end(known, cases))
    return sentences(later, _removal(known, cases[-1], starts[-1]), "" if known.has_all_ended() else _END_UNKNOWN)


def _no_end(known: Evidence, cases: list[Case]) -> str:
    """Say that the trouble goes on. If its nodes are down, name them, because the other nodes can still work."""
    nodes = sorted({node for it in cases for node in it.nodes})
    if nodes and set(nodes) <= set(known.ending.down):
        return fill(tr("raftlab found no sign that {nodes} <nodes:works|work> again."), {"nodes": nodes})
    return _NO_END


def _proven_end(known: Evidence, cases: list[Case]) -> str:
    """Return a sentence that says when the nodes of these cases work again."""
    outcomes = [known.outcomes[it] for it in cases]
    time = known.time(max(it.sign.at_us for it in outcomes if it.sign))
    text = tr("At {time}, {nodes} <nodes:works|work> with other nodes again.")
    if cases[-1].first.name == "search":  # This node only noticed the trouble.
        text = tr("At {time}, the cluster has a leader again.")
    return fill(text, {"time": time, "nodes": sorted({node for it in outcomes for node in it.nodes})})


def _later_starts(known: Evidence, last: Sign, nodes: Collection[str]) -> str:
    one = tr("Later, at {time}, {node} starts again.")
    if last.values.get("restored"):
        one = tr("Later, at {time}, {node} starts from a restored snapshot.")
    several = tr("Later, {nodes} start again. The last start is at {time}.")
    values = {"node": last.node, "nodes": sorted(nodes), "time": known.time(last.at_us)}
    return fill(several if len(nodes) > 1 else one, values)


def _removal(known: Evidence, case: Case, start: Sign) -> str:
    """Return a sentence if the node that forced a new cluster is removed after this start of another node."""
    removal = known.history.first("removed", case.node, start.at_us) if case.kind == "forced-new-cluster" else None
    voters = known.history.voters(start.node)
    if not (removal and start.node in voters and case.node not in voters):
        return ""
    text = tr("At {time}, somebody removes {removed} from {node}'s cluster.")
    return fill(text, {"node": start.node, "removed": case.node, "time": known.time(removal.at_us)})


def _when_shown(known: Evidence, times_us: list[int], *, repeats: bool) -> str:
    """Return a sentence with the earliest time. With `repeats`, the files also show the trouble later."""
    if known.timeline.header.unit == "step":
        return ""
    often, once = (
        tr("The files show this trouble several times, for example at {time}."),
        tr("The files show this trouble at {time}."),
    )
    return fill(often if repeats else once, {"time": known.time(min(times_us))})


def loss_of_majority(known: Evidence, kind: str, from_us: int, to_us: int) -> Sign | None:
    """Return the event in which the leader loses its majority during trouble with certificates, or None."""
    searches = known.history.all("search", "", from_us, to_us) if kind in kinds_with("refused-node") else ()
    losses = (it for it in searches if it.has("gave_up") and known.history.too_few_follow(it))
    return next((it.marks["gave_up"] for it in losses), None)


def _writes_stop(known: Evidence, cases: list[Case]) -> str:
    sign = loss_of_majority(known, cases[0].kind, min(it.start_us for it in cases), max(it.end_us for it in cases))
    text = tr("At {time}, leader {node} had no majority, so nobody could write.")
    return fill(text, {"time": known.time(sign.at_us), "node": sign.node}) if sign else ""
