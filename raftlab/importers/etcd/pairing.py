"""Pair the line about a message's arrival with the line about its sending.

For each arrival, we choose the last unpaired sending before it that has the same kind, nodes and term. The sending
must then come first in the trace. Also, a leader's election must come before each line that names this leader.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from itertools import pairwise
from operator import attrgetter
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.importers.etcd.line_values import (
    VOTE_DECISIONS,
    AppendRefusal,
    OtherTerm,
    RefusalArrival,
    SentSnapshot,
    VoteAnswer,
    VoteDecision,
    VoteRequest,
)
from raftlab.importers.etcd.messages import FROM_LEADER, PRE_VOTES, VOTES
from raftlab.importers.fact import Fact

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Sequence

_CLOCK_ERROR_US: Final = 50_000
"""A sending can seem to come this much later than its arrival, because the nodes' clocks differ a little."""

ONCE_A_TERM: Final = frozenset({"MsgVote", "MsgVoteResp"})


class Key(Struct, frozen=True, gc=False):
    """All lines about one message have the same key. A part is "" if some of these lines don't show it."""

    kind: str
    sender: str
    to: str
    detail: str = ""  # a term or a log index


ByKey = dict[Key, list[Fact]]


def group_by_key(facts: Iterable[Fact], key_of: Callable[[Fact], Key | None]) -> ByKey:
    """Return the facts with each key, in their original order. Leave out the facts without a key."""
    found: ByKey = {}
    for fact in facts:
        if (key := key_of(fact)) is not None:
            found.setdefault(key, []).append(fact)
    return found


def pair(streams: Sequence[Sequence[Fact]]) -> dict[str, Fact | str]:
    """Link sent and received messages. Return each term's leader: its "became_leader" fact, or else its id."""
    facts = sorted((fact for stream in streams for fact in stream), key=attrgetter("at_us"))
    sendings = group_by_key(facts, sent_key)
    leaders: dict[str, Fact | str] = {}
    asked: dict[tuple[str, str], list[Fact]] = {}  # the vote requests, by (candidate, voter)
    for fact in facts:
        if fact.form == "vote_sent":
            asked.setdefault((fact.node, VoteRequest(*fact.args).to), []).append(fact)
        if fact.form == "became_leader":
            leaders[fact.new_term] = fact
        elif fact.form == "leader_learned":
            leader, term = fact.args
            leaders.setdefault(term, leader)
    # After a restore from a backup, the terms start again. So one term number can have several leaders.
    for term, count in Counter(fact.new_term for fact in facts if fact.form == "became_leader").items():
        if count > 1:
            del leaders[term]
    for fact in facts:
        key = arrived_key(fact)
        if key is not None:
            _link(fact, key, sendings.get(key, ()))
        _wait_for_election(fact, leaders)
    # These lines don't show the request's term. So they get only the requests that no other line has taken.
    for fact in facts:
        if fact.form == "vote_ignored_lease":
            _link_ignored(fact, asked.get((VoteDecision(*fact.args).candidate, fact.node), ()))
    _order_repairs(streams)
    return leaders


def unpair(streams: Sequence[Sequence[Fact]], apart: Collection[tuple[int, int]]) -> None:
    """Remove the links between the facts of different clusters. `apart` has the numbers of their files."""
    for fact in (it for stream in streams for it in stream if it.needs) if apart else ():
        fact.needs = tuple(it for it in fact.needs if (it.source, fact.source) not in apart)
        if (sending := fact.sending) and (sending.source, fact.source) in apart:
            sending.arrival = fact.sending = None


def _order_repairs(streams: Sequence[Sequence[Fact]]) -> None:
    """A follower finds a conflict only after the leader has gone back. Keep this order if the times are equal."""
    forms = ("conflict", "progress")
    # A follower's refusal is followed by its conflict. The refusal's arrival is followed by the leader's retry.
    following = {fact: later for stream in streams for fact, later in pairwise(stream) if later.form in forms}
    for refusal, conflict in following.items():
        if refusal.arrival and (retry := following.get(refusal.arrival)) and retry.at_us == conflict.at_us:
            conflict.needs = (*conflict.needs, retry)


def _link(arrival: Fact, key: Key, sendings: Sequence[Fact]) -> None:
    """Link an arrival with one of the `sendings` that have its key, if one of them fits. They are sorted by time."""
    after = bisect_right(sendings, arrival.at_us + _CLOCK_ERROR_US, key=attrgetter("at_us"))
    in_time = bisect_right(sendings, arrival.at_us + arrival.uncertainty_us + _CLOCK_ERROR_US, key=attrgetter("at_us"))
    latest = after - 1
    while latest >= 0 and sendings[latest].arrival is not None:
        latest -= 1
    if latest >= 0:
        sending = sendings[latest]
    elif later := [it for it in sendings[after:in_time] if it.arrival is None]:
        # The arrival's stamp has only whole seconds, so the sending can seem to come later.
        sending = later[0]
    elif key.detail and key.kind in ONCE_A_TERM and sendings and sendings[0].arrival is None:
        # In one term, a node sends this message only once to each node. So we can ignore the times.
        sending = sendings[0]
    else:
        return
    sending.arrival, arrival.sending = arrival, sending
    arrival.needs = (*arrival.needs, sending)


def _link_ignored(arrival: Fact, requests: Sequence[Fact]) -> None:
    """Link a voter's line about an ignored vote request to one of the candidate's `requests` to this voter."""
    taken: list[Fact] = []  # later requests that earlier lines of this kind have got
    for sending in reversed(requests):
        if not _can_be_ignored_request(sending, arrival):
            continue
        if sending.arrival is None:
            # A paused voter reads several requests at once, in their order. So the earlier lines get older requests.
            arrivals = [*(it.arrival for it in taken if it.arrival), arrival]
            for request, line in zip([sending, *taken], arrivals, strict=True):
                line.needs = (*(it for it in line.needs if it is not line.sending), request)
                request.arrival, line.sending = line, request
            return
        if sending.arrival.form == arrival.form:
            taken.insert(0, sending)


def _can_be_ignored_request(sending: Fact, arrival: Fact) -> bool:
    request, ignored = VoteRequest(*sending.args), VoteDecision(*arrival.args)
    has_same_log = (request.last_term, request.last_index) == (ignored.last_term, ignored.last_index)
    fits = request.kind == ignored.kind and has_same_log
    in_time = sending.at_us <= arrival.at_us + _CLOCK_ERROR_US
    return fits and in_time and int(request.term) > int(ignored.own_term)


def _wait_for_election(fact: Fact, leaders: dict[str, Fact | str]) -> None:
    """If a line names the leader of a term, make it come after this leader's line "became leader"."""
    if fact.form == "leader_learned":
        leader, term = fact.args
    elif fact.form == "higher_term" and (message := OtherTerm(*fact.args)).kind in FROM_LEADER:
        leader, term = message.sender, message.term
    else:
        return
    elected = leaders.get(term)
    if isinstance(elected, Fact) and elected.node == leader:
        fact.needs = (*fact.needs, elected)


def sent_key(fact: Fact) -> Key | None:
    """Return the key of the message whose sending this line reports, or None."""
    match fact.form:
        case "vote_sent":
            request = VoteRequest(*fact.args)
            return vote_key(request.kind, fact.node, request.to, request.term)
        case "vote_cast" | "vote_rejected":
            decision = VoteDecision(*fact.args)
            return vote_key(decision.kind + "Resp", fact.node, decision.candidate, decision.own_term)
        case "timeout_now_sent":
            (to,) = fact.args
            return Key("MsgTimeoutNow", fact.node, to)
        case "append_rejected":
            refusal = AppendRefusal(*fact.args)
            return Key("MsgAppResp", fact.node, refusal.leader, refusal.prev_log_index)
        case "snapshot_sent":
            return Key("MsgSnap", "", SentSnapshot(*fact.args).to)
    return None


def arrived_key(fact: Fact) -> Key | None:
    """Return the key of the message whose arrival this line reports, or None."""
    match fact.form:
        case form if form in VOTE_DECISIONS:
            decision = VoteDecision(*fact.args)
            if form == "vote_ignored_lease" and not decision.is_pre:
                return None  # The line has the voter's term, not the request's term. See `_link_ignored`.
            return vote_key(decision.kind, decision.candidate, fact.node, decision.own_term)
        case "vote_received" if (answer := VoteAnswer(*fact.args)).voter != fact.node:
            return vote_key(answer.kind, answer.voter, fact.node, answer.term)
        case "higher_term" | "lower_term" if (message := OtherTerm(*fact.args)).kind in VOTES:
            return vote_key(message.kind, message.sender, fact.node, message.term)
        case "timeout_now_received" | "timeout_now_not_promotable":
            *_, leader = fact.args
            return Key("MsgTimeoutNow", leader, fact.node)
        case "append_rejection":
            refusal = RefusalArrival(*fact.args)
            return Key("MsgAppResp", refusal.follower, fact.node, refusal.prev_log_index)
        case "snapshot_restored":
            return Key("MsgSnap", "", fact.node)
    return None


def vote_key(kind: str, sender: str, to: str, term: str) -> Key:
    """Return the key of one of the VOTES. In a pre-vote, each node logs its own term, so the key has no term."""
    return Key(kind, sender, to, "" if kind in PRE_VOTES else term)
