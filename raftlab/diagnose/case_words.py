"""Turn the cases of one kind of trouble into a finding, with the sentences of the playbook."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final, cast

from msgspec.structs import replace

from raftlab.diagnose.advice.choice import actions_for, for_all_nodes
from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.case import Case
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, first_known, shown_keys, shown_values
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import ANY_NODE
from raftlab.diagnose.names import Mark
from raftlab.diagnose.outcome import State
from raftlab.diagnose.outcome_words import how_all_ended, how_it_ended, undone_flags
from raftlab.diagnose.playbook import Advice, Sentences, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.values import values_of
from raftlab.diagnose.windows import SLACK
from raftlab.language import sentences, tr

MOST_STEPS: Final = 4
"""A finding shows at most this many steps, so that a reader can take it in at once."""
_QUIET: Final = tr(
    "After {quiet.time}, raftlab finds no useful line from {quiet}. "
    "Perhaps {quiet} or its machine began to hang, or its log file is incomplete."
)
_NOT_SLOW: Final = tr("On {not_slow}, raftlab found no slow request.")
_STUCK: Final = tr("{stuck} has restarted and found a leader, but its first request still timed out at {stuck.time}.")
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
    """Return a sentence that names the nodes which restart just before their trouble.

    A start that fails counts only if the kind has a step for this start.
    """
    ran = (it for it in cases if not it.has("exits") or "start" in kinds()[it.kind].steps)
    nodes = sorted(it.node for it in ran if it.has("start"))
    if min(cases, key=lambda it: it.first.at_us).node not in nodes:
        return ""  # The trouble is older than these restarts.
    return fill(tr("This trouble appears soon after a restart of {nodes}."), {"nodes": nodes})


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
    values = {**groups[0][-1].placeholders(), "nodes": nodes, "node": groups[0][-1].node, **_two_sides(groups)}
    values["first_expiry"] = min(cases[-1].logged.expiry for cases in groups)
    examples = {it.marks["costly"].position for it in groups[0] if it.has("costly")} - {it.event for it in steps}
    example = [it for it in first.steps if it.event in examples]  # The advice can depend on this step.
    has_own_times = groups[0][-1].first.name in ("search", "refused-lease")  # Each node loses the leader alone.
    effect = sentences(*(it.effect for it in found)) if has_own_times else _joined_effect(known, groups, steps)
    return replace(
        first, headline=_headline(kinds()[first.kind].together, values), effect=effect,
        nodes=tuple(nodes), from_us=min(it.from_us for it in found), to_us=max(it.to_us for it in found),
        steps=(*steps[: MOST_STEPS - len(example)], *example), main=steps[0].event, last_when=steps[-1].when,
        do_first=for_all_nodes(found, nodes, groups[0][-1].node), named_times=(), leaderless_us=(),
        cases_us=tuple(pair for it in found for pair in it.cases_us),
        in_headline=shown_values(kinds()[first.kind].together, values),
    )  # fmt: skip


def _two_sides(groups: list[list[Case]]) -> dict[str, list[str]]:
    """Return two groups of several nodes, if each group logs errors only about the other group."""
    links = {(it.node, it.peer) for cases in groups for it in cases[-1].signs}
    side = max((cases[-1].others for cases in groups), key=len)
    rest = sorted({node for link in links for node in link}.difference(side))
    is_mutual = {(node in side, peer in side) for node, peer in links} == {(True, False), (False, True)}
    return {"side": side, "other_side": rest} if is_mutual and min(len(side), len(rest)) > 1 else {}


def _joined_effect(known: Evidence, groups: list[list[Case]], steps: list[ProofStep]) -> str:
    """Return when several nodes have the same trouble, what it means, and how it has ended."""
    lasts = [cases[-1] for cases in groups]
    example = _example_time(known, groups, steps[0].when)
    period = _shared_period(known, groups) if example and lasts[0].kind in kinds_with("slows-clients") else ""
    waiting = sorted({it.node for cases in groups for it in cases if it.slowness.reads_wait})
    all_connect = all(it.addresses.connects_itself for it in lasts)
    return sentences(
        period or example,
        fill(tr("On {nodes}, read requests wait for a majority to confirm the leader."), {"nodes": waiting}),
        tr("These nodes opened connections themselves, so some messages could pass.") if all_connect else "",
        _earlier_restarts(lasts),
        _writes_stop(known, lasts),
        undone_flags(known, lasts),
        how_all_ended(known, lasts) or ("" if period else _last_time(known, lasts, steps)),
    )


def _example_time(known: Evidence, groups: list[list[Case]], time: str) -> str:
    """Return a sentence about the logged trouble, or "" if it would add nothing. `time` is the first step's."""
    usual = _when_shown(known, [case.first.at_us for cases in groups for case in cases], repeats=True)
    if not usual:
        return ""
    if all(cases[-1].first.logged.fatal for cases in groups):  # "Several times" would sound like repeated crashes.
        return ""
    if groups[0][-1].kind == "not-listening":  # Its headline names two things, so "this trouble" is unclear.
        return tr("Several connections fail, for example at {time}.", time=time)
    return usual


def _shared_period(known: Evidence, groups: list[list[Case]]) -> str:
    """Return a sentence with the first and the last time, if all cases overlap. Or return ""."""
    starts_us = [it.first.at_us for cases in groups for it in cases]
    ends_us = [it.last.at_us for cases in groups for it in cases]
    time, end = known.time(min(starts_us)), known.time(max(ends_us))
    if max(starts_us) > min(ends_us) or time == end:
        return ""
    return tr("The files show slow requests from {time} to {end}.", time=time, end=end)


def _last_time(known: Evidence, cases: list[Case], steps: list[ProofStep]) -> str:
    """Return when the trouble last appears, if this is after all steps. A joined finding has no step "last"."""
    last = max((it.last for it in cases), key=lambda it: it.at_us)
    is_news = "last" in kinds()[cases[0].kind].steps and last.at_us > steps[-1].at_us + SLACK
    stays_down = any(it.node in known.ending.down for it in cases)  # Then the trouble isn't over after that time.
    if not is_news or stays_down or known.history.first(last.name, start_us=last.at_us + 1):
        return ""
    return fill(tr("raftlab found the last sign of this trouble at {time}."), {"time": known.time(last.at_us)})


def _finding_for(known: Evidence, cases: list[Case], together: Collection[str]) -> Finding:
    """Return one finding for trouble that can repeat. The nodes in `together` will share this finding."""
    ended = [it for it in cases if it.is_back or known.outcomes[it].state in (State.WORKS_AGAIN, State.UNDONE)]
    case = _case_to_show(known, cases, ended)
    kind, values = kinds()[case.kind], values_of(known, case, together)
    steps = _steps(known, case, values)
    named_times, leaderless_us = _named_in_effect(case, values)
    # A restart has not ended the trouble if a later case follows.
    last = case if case in ended else cases[-1]
    effect = sentences(
        _effect(known, case, values),
        _how_often(known, cases, named_times),
        _writes_stop(known, [case]),
        undone_flags(known, [last]),
        how_it_ended(known, last),
    )
    actions = actions_for(known, case, values)
    if last.has("other_refusal") and not known.outcomes[last].works_again:
        text = tr("You need no steps for this finding: another problem with {node}'s certificate has replaced it.")
        actions = (filled(Advice(text, needs_nothing=True), values),)
    return Finding(
        case.kind, _headline(kind.headline, values), effect, tuple(case.nodes), case.start_us, case.end_us,
        tuple(steps), next((it.event for it in steps), case.first.position),
        actions, can_be_earlier=case.general.can_be_earlier or case.kind == "paused-voter",
        named_times=named_times, leaderless_us=leaderless_us, last_when=_last_when(known, case, values, steps),
        cases_us=tuple((it.start_us, it.end_us) for it in cases), is_small_delay=all(it.is_small_delay for it in cases),
        in_headline=shown_values(kind.headline, values),
    )  # fmt: skip


def _case_to_show(known: Evidence, cases: list[Case], ended: list[Case]) -> Case:
    """Return the last case if only earlier ones have ended. Otherwise prefer a new leader, and then a long case."""
    possible = [cases[-1]] if ended and cases[-1] not in ended else cases
    if known.outcomes[cases[-1]].works_again:
        possible = ended
    return max(possible, key=lambda it: (it.has("new_leader"), it.end_us - it.start_us))


def _steps(known: Evidence, case: Case, values: dict[str, Any]) -> list[ProofStep]:
    """Return the steps for the marks of a case, the most important one first. A step "…_begins" uses `start_us`."""
    by_event: dict[int, ProofStep] = {}
    kind = kinds()[case.kind]
    for mark, choices in kind.steps.items():
        sign = case.marks.get(cast(Mark, mark.removesuffix("_begins")))
        if sign and len(by_event) < MOST_STEPS and (text := fill(choices, values)):
            at_us = sign.start_us if mark.endswith("_begins") else sign.at_us
            step = replace(known.step(text, sign, at_us), mentions=shown_values(choices, values))
            is_last = isinstance(choices, str) or not first_known(choices[:-1], values)
            by_event.setdefault(sign.position, replace(step, is_plain_restart=is_last and mark == kind.only_restart))
    steps = list(by_event.values())
    if sign := case.warning():
        text = fill(tr("{node} logs this message: `{text}`."), {**sign.placeholders(), "node": sign.node})
        steps.insert(1, known.step(text, sign, sign.at_us))
    return steps


def _effect(known: Evidence, case: Case, values: dict[str, Any]) -> str:
    """Return the playbook's effect of one case, or else its time. Add the sentences that fit many kinds."""
    starts_us = {it.node: it.start_us for it in reversed(case.signs)} if len(case.nodes) > 1 else {}
    repeats = case.last.at_us > case.first.at_us + SLACK
    own = fill(kinds()[case.kind].effect, values)
    when = "" if own else _when_shown(known, [case.start_us, *starts_us.values()], repeats=repeats)
    return sentences(own, when, *(fill(it, values) for it in (_MAJORITY, _ALONE, _QUIET, _NOT_SLOW, _STUCK)))


def _how_often(known: Evidence, cases: list[Case], named_times: tuple[str, ...]) -> str:
    """If there are several cases, return their number and the time of the first one, or else of the last one."""
    if len(cases) == 1:
        return ""
    is_late = kinds()[cases[0].kind].sign in ("higher-term", "new-leader")
    time, *_, latest = map(known.time, sorted(it.first.at_us if is_late else it.start_us for it in cases))
    first = tr("The earliest known case was at {time}.", time=time)
    if time in named_times and not any(it.first.unseen for it in cases):  # The reader already knows the first time.
        first = tr("The latest known case was at {time}.", time=latest)
    if cases[0].first.unseen:  # Only a later line, such as the restart, shows that the process has ended.
        first = tr("The first time was before {time}.", time=time)
    if cases[0].kind == "leader-lost":  # The trouble began at an unknown time before the election.
        first = "" if time in named_times else tr("The first such election was at {time}.", time=time)
    return sentences(tr("This kind of trouble happened at least {count:,} times.", count=len(cases)), first)


def _last_when(known: Evidence, case: Case, values: dict[str, Any], steps: list[ProofStep]) -> str:
    """Return when the last node of the headline gets the trouble, if this is after the main step. Or return ""."""
    if shown_keys(kinds()[case.kind].headline, values).isdisjoint(("nodes", "size")):
        return ""
    signs = *case.signs, case.marks.get("last_node", case.first)
    firsts_us = {it.node: it.at_us for it in reversed(signs) if it.node in case.nodes}
    last_us = max(firsts_us.values(), default=0)
    return known.time(last_us) if len(firsts_us) > 1 and steps and last_us > steps[0].at_us else ""


def _when_shown(known: Evidence, times_us: list[int], *, repeats: bool) -> str:
    """Return a sentence with the earliest time. With `repeats`, the files also show the trouble later."""
    if known.timeline.header.unit == "step":
        return ""
    time = known.time(min(times_us))
    if repeats:
        return fill(tr("The files show this trouble several times, for example at {time}."), {"time": time})
    return fill(tr("The files show this trouble at {time}."), {"time": time})


def loss_of_majority(known: Evidence, kind: str, from_us: int, to_us: int) -> Sign | None:
    """Return the event in which the leader loses its majority during trouble with certificates, or None."""
    searches = known.history.all("search", ANY_NODE, from_us, to_us) if kind in kinds_with("refused-node") else ()
    losses = (it for it in searches if it.has("lost_majority") and known.history.too_few_follow(it))
    return next((it.marks["lost_majority"] for it in losses), None)


def _writes_stop(known: Evidence, cases: list[Case]) -> str:
    sign = loss_of_majority(known, cases[0].kind, min(it.start_us for it in cases), max(it.end_us for it in cases))
    text = tr("At {time}, leader {node} had no majority, so nobody could write.")
    return fill(text, {"time": known.time(sign.at_us), "node": sign.node}) if sign else ""
