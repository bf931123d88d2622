"""Turn the lines about votes, and about messages with a higher or lower term, into events."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import messages as m
from raftlab.core import notes
from raftlab.core.events import SourceNoted, VoteCounted, VoteGranted, VoteRefused
from raftlab.importers.etcd.pairing import kind_of_request

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

_ANSWERS: Final = frozenset({"MsgVoteResp", "MsgPreVoteResp", "MsgAppResp"})


def vote_sent(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a candidate's request for one vote. The line also shows the candidate's last entry."""
    member.asked_in = member.term
    log_term, index, kind, to, term = fact.args
    pre = kind_of_request(kind) == "MsgPreVote"
    builder.show_end(member, int(log_term), int(index))
    message: m.AnyMessage
    if pre:
        message = m.PreVote(int(term), int(index), int(log_term))
    else:
        message = m.RequestVote(int(term), int(index), int(log_term), transfer=member.handed_over)
    builder.send(member, to, message, fact, member.because(fact))


def _asked(builder: Builder, member: Member, fact: Fact) -> int:
    """Emit the arrival of the vote request, unless an earlier line did so. Return the position of the arrival."""
    _, _, _, word, candidate, log_term, index, term = fact.args
    kind, heard = kind_of_request(word), member.trigger_fact
    if heard is not None and heard.form == "higher_term" and heard.args[1:3] == (kind, candidate):
        cause = member.because(fact)
        if cause is not None:
            return cause
    if fact.form == "vote_ignored_lease" and kind == "MsgVote":
        if fact.sending is None:
            # This line has the voter's own term. Only the candidate's line has the term of the request.
            return builder.arrive(member, candidate, None, fact)
        term = fact.sending.args[4]
    asks = m.PreVote if kind == "MsgPreVote" else m.RequestVote
    return builder.arrive(member, candidate, asks(int(term), int(index), int(log_term)), fact)


def _answer(builder: Builder, member: Member, fact: Fact, cause: int, granted: bool) -> None:
    _, _, _, word, candidate, _, _, term = fact.args
    reply = m.PreVoteReply if kind_of_request(word) == "MsgPreVote" else m.RequestVoteReply
    builder.send(member, candidate, reply(int(term), granted), fact, cause)


def vote_cast(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a node's vote and its answer to the candidate."""
    log_term, index, _, word, candidate, _, _, term = fact.args
    pre = kind_of_request(word) == "MsgPreVote"
    cause = _asked(builder, member, fact)
    builder.show_end(member, int(log_term), int(index))
    name = builder.names.key(candidate)
    position = member.emit(VoteGranted, cause, candidate=name, term=int(term), pre=pre)
    _answer(builder, member, fact, position, granted=True)


def vote_refused(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node refuses to vote. If the node ignores the request, it sends no answer."""
    answered = fact.form == "vote_rejected"
    reason = _reason(member, fact) if answered else fact.form.removeprefix("vote_ignored_")
    log_term, index, vote, word, candidate, _, _, term = fact.args
    if fact.form == "vote_ignored_lease" and member.term is None:
        member.hear_term(int(term))
    cause = _asked(builder, member, fact)
    builder.show_end(member, int(log_term), int(index), vote)
    name, pre = builder.names.key(candidate), kind_of_request(word) == "MsgPreVote"
    asked: dict[str, Any] = {"term": int(term)}
    if fact.form == "vote_ignored_lease" and not pre:
        asked = {"term": int(fact.sending.args[4])} if fact.sending is not None else {}
    position = member.emit(VoteRefused, cause, candidate=name, reason=reason, pre=pre, **asked)
    if answered:
        _answer(builder, member, fact, position, granted=False)


def _reason(member: Member, fact: Fact) -> str:
    log_term, index, vote, word, candidate, its_log_term, its_index, term = fact.args
    if (int(its_log_term), int(its_index)) < (int(log_term), int(index)):
        return "log"
    if kind_of_request(word) == "MsgPreVote":
        asked = fact.sending.args[4] if fact.sending is not None else term
        return "term" if int(asked) < int(term) else "unknown"
    if vote not in ("0", candidate):
        return "voted"
    return "lease" if member.leader is not None else "unknown"


def vote_received(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a candidate counts a vote or a refusal. Its own vote comes without a message."""
    word, rejection, voter, term = fact.args
    pre, granted = word == "MsgPreVoteResp", not rejection
    if voter == member.id:
        cause = member.because(fact)
    else:
        reply = m.PreVoteReply if pre else m.RequestVoteReply
        cause = builder.arrive(member, voter, reply(int(term), granted), fact)
    name = builder.names.key(voter)
    position = member.emit(VoteCounted, cause, voter=name, granted=granted, term=int(term), pre=pre)
    if voter != member.id:
        member.triggered(position, fact)


def higher_term(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the arrival of a message with a higher term. The next line shows the node's new role."""
    own_term, kind, sender, term = fact.args
    if member.term is None:
        member.hear_term(int(own_term))
    builder.arrive(member, sender, _message(kind, int(term)), fact)


def lower_term(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the arrival of a message with a lower term. The node refuses an old vote request, or ignores a vote."""
    own_term, kind, sender, term = fact.args
    # A node with a lower term refuses a PreVote with this term, even at once. Only a new term proves a late answer.
    has_new_term = member.asked_in is not None and member.asked_in < int(own_term)
    # Only the sender's line shows whether an old answer was a yes or a no.
    message = m.OtherMessage(int(term), kind) if kind in _ANSWERS else _message(kind, int(term))
    cause = builder.arrive(member, sender, message, fact)
    if kind in ("MsgVote", "MsgPreVote"):
        name, pre = builder.names.key(sender), kind == "MsgPreVote"
        member.emit(VoteRefused, cause, candidate=name, reason="term", term=int(term), pre=pre)
    elif kind == "MsgVoteResp" or (kind == "MsgPreVoteResp" and has_new_term):
        request = {"asked_in": term} if kind == "MsgVoteResp" else {}
        member.emit(SourceNoted, cause, text=notes.LATE_ANSWER.write(peer=builder.names.key(sender), **request))


_MESSAGES: Final[dict[str, Callable[[int], m.AnyMessage]]] = {
    "MsgVote": m.RequestVote,
    "MsgVoteResp": m.RequestVoteReply,
    "MsgPreVote": m.PreVote,
    "MsgPreVoteResp": m.PreVoteReply,
    "MsgHeartbeat": m.Heartbeat,
    "MsgHeartbeatResp": m.HeartbeatReply,
    "MsgApp": m.AppendEntries,
    "MsgAppResp": m.AppendEntriesReply,
    "MsgSnap": m.InstallSnapshot,
    "MsgTimeoutNow": m.TimeoutNow,
    "MsgReadIndex": m.ReadIndex,
}


def _message(kind: str, term: int) -> m.AnyMessage:
    """Return a message with only a kind and a term. Other fields keep their defaults, so a reply says no."""
    known = _MESSAGES.get(kind)
    return m.OtherMessage(term, kind) if known is None else known(term)
