"""Turn the lines about votes, and about messages with a higher or lower term, into events."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import messages as m
from raftlab.core import notes
from raftlab.core.events import SourceNoted, VoteCounted, VoteGranted, VoteRefused
from raftlab.importers.etcd.line_values import OtherTerm, VoteDecision, VoteRequest
from raftlab.importers.etcd.messages import bare_message

if TYPE_CHECKING:
    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

_ANSWERS: Final = frozenset({"MsgVoteResp", "MsgPreVoteResp", "MsgAppResp"})


def vote_sent(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a candidate's request for one vote. The line also shows the candidate's last entry."""
    member.asked_in = member.term
    line = VoteRequest(*fact.args)
    term, last_index, last_term = int(line.term), int(line.last_index), int(line.last_term)
    builder.read_end_from_line(member, last_term, last_index)
    message: m.AnyMessage
    if line.kind == "MsgPreVote":
        message = m.PreVote(term, last_index, last_term)
    else:
        message = m.RequestVote(term, last_index, last_term, transfer=member.got_timeout_now)
    builder.send(member, line.to, message, fact, member.cause_of(fact))


def vote_cast(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a node's vote and its answer to the candidate."""
    line = VoteDecision(*fact.args)
    cause = _receive_request(builder, member, fact, int(line.own_term))
    builder.read_end_from_line(member, int(line.own_last_term), int(line.own_last_index))
    name = builder.names.key(line.candidate)
    position = member.emit(VoteGranted, cause, candidate=name, term=int(line.own_term), pre=line.is_pre)
    _answer(builder, member, fact, position, granted=True)


def vote_refused(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node refuses to vote. If the node ignores the request, it sends no answer."""
    line, answers = VoteDecision(*fact.args), fact.form == "vote_rejected"
    reason = _reason(fact) if answers else fact.form.removeprefix("vote_ignored_")
    term: int | None = int(line.own_term)
    if fact.form == "vote_ignored_lease":
        if member.term is None:
            member.hear_term(int(line.own_term))
        if not line.is_pre:  # The node has kept its own term.
            term = _logged_request_term(fact)
    cause = _receive_request(builder, member, fact, term)
    builder.read_end_from_line(member, int(line.own_last_term), int(line.own_last_index), line.own_vote)
    name, known_term = builder.names.key(line.candidate), {} if term is None else {"term": term}
    position = member.emit(VoteRefused, cause, candidate=name, reason=reason, pre=line.is_pre, **known_term)
    if answers:
        _answer(builder, member, fact, position, granted=False)


def _logged_request_term(decision: Fact) -> int | None:
    """Return the term in the candidate's line about the request, or None if we don't have this line."""
    sending = decision.sending
    return int(VoteRequest(*sending.args).term) if sending and sending.form == "vote_sent" else None


def _receive_request(builder: Builder, member: Member, fact: Fact, term: int | None) -> int:
    """Emit the arrival of a vote request for `term`, unless an earlier line did so. Return the arrival's position."""
    line, heard, cause = VoteDecision(*fact.args), member.trigger_fact, member.cause_of(fact)
    if cause is not None and heard is not None and heard.form == "higher_term":
        earlier = OtherTerm(*heard.args)
        if (earlier.kind, earlier.sender) == (line.kind, line.candidate):
            return cause
    request = m.PreVote if line.is_pre else m.RequestVote
    message = None if term is None else request(term, int(line.last_index), int(line.last_term))
    return builder.arrive(member, line.candidate, message, fact)


def _answer(builder: Builder, member: Member, fact: Fact, cause: int, granted: bool) -> None:
    line = VoteDecision(*fact.args)
    reply = m.PreVoteReply if line.is_pre else m.RequestVoteReply
    builder.send(member, line.candidate, reply(int(line.own_term), granted), fact, cause)


def _reason(fact: Fact) -> str:
    """Return why a node has refused to vote, as a `reason` of VoteRefused."""
    line = VoteDecision(*fact.args)
    if (int(line.last_term), int(line.last_index)) < (int(line.own_last_term), int(line.own_last_index)):
        return "log"
    if line.is_pre:
        term = _logged_request_term(fact)
        return "term" if term is not None and term < int(line.own_term) else "unknown"
    return "unknown" if line.own_vote in ("0", line.candidate) else "voted"


def vote_received(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a candidate counts a vote or a refusal. Its own vote comes without a message."""
    word, rejection, voter, term = fact.args
    pre, granted = word == "MsgPreVoteResp", not rejection
    if voter == member.id:
        cause = member.cause_of(fact)
    else:
        reply = m.PreVoteReply if pre else m.RequestVoteReply
        cause = builder.arrive(member, voter, reply(int(term), granted), fact)
    name = builder.names.key(voter)
    position = member.emit(VoteCounted, cause, voter=name, granted=granted, term=int(term), pre=pre)
    if voter != member.id:
        member.set_trigger(position, fact)


def higher_term(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the arrival of a message with a higher term. The next line shows the node's new role."""
    own_term, kind, sender, term = fact.args
    if member.term is None:
        member.hear_term(int(own_term))
    builder.arrive(member, sender, bare_message(kind, int(term)), fact)


def lower_term(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the arrival of a message with a lower term. The node refuses an old vote request, or ignores a vote."""
    own_term, kind, sender, term = fact.args
    # A node with a lower term refuses a PreVote with this term, even at once. Only a new term proves a late answer.
    has_new_term = member.asked_in is not None and member.asked_in < int(own_term)
    # Only the sender's line shows whether an old answer was a yes or a no.
    message = m.OtherMessage(int(term), kind) if kind in _ANSWERS else bare_message(kind, int(term))
    cause = builder.arrive(member, sender, message, fact)
    if kind in ("MsgVote", "MsgPreVote"):
        name, pre = builder.names.key(sender), kind == "MsgPreVote"
        member.emit(VoteRefused, cause, candidate=name, reason="term", term=int(term), pre=pre)
    elif kind == "MsgVoteResp" or (kind == "MsgPreVoteResp" and has_new_term):
        request = {"asked_in": term} if kind == "MsgVoteResp" else {}
        member.emit(SourceNoted, cause, text=notes.LATE_ANSWER.write(peer=builder.names.key(sender), **request))
