"""Decide whether an earlier case explains a sign. `playbook/effects.yaml` has the rules for single signs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.playbook import Effect, Kind, effects, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import JUST_BEFORE, MINUTE, SECOND

_USUAL: Final = Effect()
_LONGEST_EFFECT: Final = MINUTE
"""No time in effects.yaml is longer than this."""


def unexplained(kind: Kind, signs: Iterable[tuple[str, Sign]], causes: list[Case]) -> Iterator[tuple[str, Sign]]:
    """Yield the signs that no case in `causes` explains. Each sign comes with the node that has the trouble.

    For speed, we try only the causes that are near in time.
    """

    def begins_us(case: Case) -> int:
        return min(case.start_us, case.marks.get("stop", case.first).at_us)

    waiting = sorted(causes, key=begins_us, reverse=True)
    near: list[Case] = []
    for node, sign in signs:
        while waiting and begins_us(waiting[-1]) < sign.at_us + _LONGEST_EFFECT:
            near.append(waiting.pop())
        near = [it for it in near if it.end_us + _LONGEST_EFFECT > sign.start_us]
        if not any(_explains(it, kind, node, sign) for it in near):
            yield node, sign


def _explains(cause: Case, kind: Kind, node: str, sign: Sign) -> bool:
    """Return whether `cause` explains a sign which would otherwise show that `node` has trouble of this kind."""
    effect = effects().get(sign.name, _USUAL)
    if effect.is_failed_connection and node and node == cause.membership.unused_id and not cause.is_back:
        return True  # Nobody can reach the ID of a new node that has failed to start.
    is_named = cause.kind in kind.unless
    is_about = _is_about(cause, node, sign, effect)
    if not (is_named or is_about or "any" in kind.unless):
        return False
    if cause.is_minor and not (is_about or kind.minor):
        return False
    if cause.is_small_delay and effect.is_request and sign.took_us > cause.slowness.took_us + SECOND:
        return False  # The request has waited much longer than any heartbeat.
    if effect.is_request and not is_about and _has_recovered(cause, sign.at_us - effect.after_s * SECOND):
        return False
    again = cause.marks.get("leader_again")
    if again and sign.has("lost_majority") and sign.at_us > again.at_us and not kind.symptom:
        return False  # The cluster has had a leader since the crash of all nodes, and this loss has its own cause.
    if effect.is_stop and not (is_named or "stop" in kinds()[cause.kind].steps):
        return False  # The finding of the cause wouldn't mention this stop.
    runs_again = cause.kind in kinds_with("restart") | kinds_with("pause")
    if runs_again and sign.end_us > cause.end_us + JUST_BEFORE and "misses-answers" in kind.traits:
        return False  # An earlier stop or pause doesn't explain why the node still gets no answers.
    is_its_election = sign is cause.marks.get("new_leader") and cause.kind in kinds_with("explains-earlier-election")
    if is_its_election or sign is cause.marks.get("stop") or sign is cause.marks.get("vote_request"):
        return True
    from_us, to_us = cause.start_us - effect.before_s * SECOND, cause.end_us + effect.after_s * SECOND
    return from_us <= sign.at_us and sign.start_us <= to_us


def _has_recovered(cause: Case, at_us: int) -> bool:
    """Return whether the cause is only an earlier stop of a node, and another node leads at this time."""
    is_stop = cause.first.name == "down" and cause.kind not in kinds_with("stops-writes")
    leader = cause.history.last("new-leader", end_us=at_us)
    return is_stop and cause.start_us < at_us and leader is not None and leader.node not in cause.nodes


def _is_about(cause: Case, node: str, sign: Sign, effect: Effect) -> bool:
    """Return whether the sign involves a node of the cause: as `node`, or as the node that logs the sign."""
    if node in cause.nodes:
        return True
    if effect.is_failed_connection:
        return node in cause.slowness.quiet_followers or (sign.node in cause.nodes and not _can_connect(cause, sign))
    return effect.can_be_old_request and sign.node in cause.nodes and cause.kind in kinds_with("reads-old-requests")


def _can_connect(cause: Case, sign: Sign) -> bool:
    """Return whether the node that logs this sign can open connections, in spite of its trouble in `cause`."""
    if cause.kind in kinds_with("restart") and cause.history.first("follows", sign.node, cause.end_us, sign.at_us):
        return True  # The restart is over.
    return cause.kind in kinds_with("still-connects")
