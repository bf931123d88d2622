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

from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.importers.fact import Fact

if TYPE_CHECKING:
    from collections.abc import Sequence

SLACK_US: Final = 50_000

Key = tuple[str, str, str, str]
"""Identifies a message: (kind, sender, receiver, detail). The detail is a term, a log index, or ""."""

ANSWER: Final = {"MsgVote": "MsgVoteResp", "MsgPreVote": "MsgPreVoteResp"}
ONCE_A_TERM: Final = frozenset({"MsgVote", "MsgVoteResp"})


def kind_of_request(word: str) -> str:
    """Return the kind of a vote request, such as "MsgVote". etcd 3.2 writes `vote` or nothing for this kind."""
    return "MsgVote" if word in ("vote", "") else word


def kind_of_answer(word: str) -> str:
    """Return the kind of an answer, such as "MsgVoteResp". etcd 3.2 writes `vote` for this kind."""
    return "MsgVoteResp" if word == "vote" else word


def pair(streams: Sequence[Sequence[Fact]]) -> dict[str, Fact | str]:
    """Link sent and received messages. Return each term's leader: its "became_leader" fact, or else its id."""
    facts = sorted((fact for stream in streams for fact in stream), key=attrgetter("at_us"))
    sendings: dict[Key, list[Fact]] = {}
    leaders: dict[str, Fact | str] = {}
    asked: dict[tuple[str, str], list[Fact]] = {}
    for fact in facts:
        key = sent_key(fact)
        if key is not None:
            sendings.setdefault(key, []).append(fact)
        if fact.form == "vote_sent":
            asked.setdefault((fact.node, fact.args[3]), []).append(fact)
        if fact.form == "became_leader":
            leaders[fact.args[0]] = fact
        elif fact.form == "leader_learned":
            leaders.setdefault(fact.args[1], fact.args[0])
    # After a restore from a backup, the terms start again. So one term number can have several leaders.
    for term, count in Counter(fact.args[0] for fact in facts if fact.form == "became_leader").items():
        if count > 1:
            del leaders[term]
    for fact in facts:
        key = arrived_key(fact)
        if key is not None:
            _link(fact, key, sendings.get(key, ()))
        _follow_leader(fact, leaders)
    # These lines don't show the request's term. So they get only the requests that no other line has taken.
    for fact in facts:
        if fact.form == "vote_ignored_lease":
            _link_ignored(fact, asked)
    _order_repairs(streams)
    return leaders


def _order_repairs(streams: Sequence[Sequence[Fact]]) -> None:
    """A follower finds a conflict only after the leader has gone back. Keep this order if the times are equal."""
    forms = ("conflict", "progress")
    following = {fact: later for stream in streams for fact, later in pairwise(stream) if later.form in forms}
    for refusal, conflict in following.items():
        if refusal.arrival and (retry := following.get(refusal.arrival)) and retry.at_us == conflict.at_us:
            conflict.needs = (*conflict.needs, retry)


def _link(arrival: Fact, key: Key, sendings: Sequence[Fact]) -> None:
    after = bisect_right(sendings, arrival.at_us + SLACK_US, key=attrgetter("at_us"))
    in_time = bisect_right(sendings, arrival.at_us + arrival.uncertainty_us + SLACK_US, key=attrgetter("at_us"))
    latest = after - 1
    while latest >= 0 and sendings[latest].arrival is not None:
        latest -= 1
    if latest >= 0:
        sending = sendings[latest]
    elif later := [it for it in sendings[after:in_time] if it.arrival is None]:
        # The arrival's stamp has only whole seconds, so the sending can seem to come later.
        sending = later[0]
    elif key[3] and key[0] in ONCE_A_TERM and sendings and sendings[0].arrival is None:
        # In one term, a node sends this message only once to each node. So we can ignore the times.
        sending = sendings[0]
    else:
        return
    sending.arrival, arrival.sending = arrival, sending
    arrival.needs = (*arrival.needs, sending)


def _link_ignored(arrival: Fact, asked: dict[tuple[str, str], list[Fact]]) -> None:
    """Link a voter's line about an ignored vote request to the candidate's line about sending that request."""
    _, _, _, word, candidate, log_term, index, own = arrival.args
    requests = asked.get((candidate, arrival.node), ())
    taken: list[Fact] = []
    for sending in reversed(requests):
        its_log_term, its_index, its_word, _, term = sending.args
        fits = (its_log_term, its_index, kind_of_request(its_word)) == (log_term, index, kind_of_request(word))
        in_time = sending.at_us <= arrival.at_us + SLACK_US
        if not (fits and in_time and int(term) > int(own)):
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


def _follow_leader(fact: Fact, leaders: dict[str, Fact | str]) -> None:
    if fact.form == "leader_learned":
        leader, term = fact.args
    elif fact.form == "higher_term" and fact.args[1] in FROM_LEADER:
        _, _, leader, term = fact.args
    else:
        return
    elected = leaders.get(term)
    if isinstance(elected, Fact) and elected.node == leader:
        fact.needs = (*fact.needs, elected)


def sent_key(fact: Fact) -> Key | None:
    """Return the key of the message whose sending this line reports, or None."""
    args = fact.args
    match fact.form:
        case "vote_sent":
            return _vote(kind_of_request(args[2]), fact.node, args[3], args[4])
        case "vote_cast" | "vote_rejected":
            return _vote(ANSWER[kind_of_request(args[3])], fact.node, args[4], args[7])
        case "timeout_now_sent":
            return "MsgTimeoutNow", fact.node, args[0], ""
        case "append_rejected":
            return "MsgAppResp", fact.node, args[4], args[3]
        case "snapshot_sent":
            return "MsgSnap", "", args[3], ""
    return None


def arrived_key(fact: Fact) -> Key | None:
    """Return the key of the message whose arrival this line reports, or None."""
    args = fact.args
    match fact.form:
        case "vote_ignored_lease" if kind_of_request(args[3]) == "MsgVote":
            return None  # The line has the voter's term, not the request's term. See `_link_ignored`.
        case "vote_cast" | "vote_rejected" | "vote_ignored_lease" | "vote_ignored_learner":
            return _vote(kind_of_request(args[3]), args[4], fact.node, args[7])
        case "vote_received" if args[2] != fact.node:
            return _vote(kind_of_answer(args[0]), args[2], fact.node, args[3])
        case "higher_term" | "lower_term" if args[1] in ("MsgVote", "MsgVoteResp", "MsgPreVote", "MsgPreVoteResp"):
            return _vote(args[1], args[2], fact.node, args[3])
        case "timeout_now_received":
            return "MsgTimeoutNow", args[1], fact.node, ""
        case "timeout_now_not_promotable":
            return "MsgTimeoutNow", args[0], fact.node, ""
        case "append_rejection":
            return "MsgAppResp", args[2], fact.node, args[3]
        case "snapshot_restored":
            return "MsgSnap", "", fact.node, ""
    return None


def _vote(kind: str, sender: str, to: str, term: str) -> Key:
    # In a pre-vote, each node logs its own term. These terms can differ, so the key has no term.
    return kind, sender, to, "" if kind.startswith("MsgPre") else term
