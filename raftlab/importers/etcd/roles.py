"""Turn the lines about terms, roles and leaders into events.

If a leader's message makes a node a follower, the node knows its leader at once. Other followers have no leader until
they log "elected leader".
"""

from __future__ import annotations

from itertools import islice
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.model import CANDIDATE, PRE_CANDIDATE
from raftlab.importers.etcd.cluster import REPEATS
from raftlab.importers.etcd.line_values import KnownLeader, OtherTerm
from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

_CHANGES: Final = ("became_", "leader_", "new_raft", "process_")
"""The forms of all lines about a new role, leader or process begin like this."""


class _StepDown(NamedTuple):
    """Why a node becomes a follower. Each part can be unknown."""

    leader: str | None = None
    reason: str = ""
    cause: int | None = None


def became_follower(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node becomes a follower. Other lines show its leader and the reason."""
    term = int(fact.new_term)
    why = _why_follower(builder, member, fact)
    member.cause = why.cause
    has_just_started = member.booting and _previous_form(member) in ("new_raft", "config")
    if has_just_started and member.term is not None and term > member.term:
        builder.lose_tail(member)  # At the first start, etcd adds an entry for each node without logging it.
    if _message_with_new_term(member, fact):
        member.advance(term, member.cause)  # The term is new, even if it is the first term in the file.
    member.follow(term, why.leader, why.reason)
    builder.set_leader(member, why.leader)


def _previous_form(member: Member) -> str:
    return member.previous.form if member.previous else ""


def _message_with_new_term(member: Member, became_follower: Fact) -> OtherTerm | None:
    """Return the last message that the node has logged, if this message has brought the follower's term."""
    heard = member.trigger_fact
    if heard is None or heard.form != "higher_term":
        return None
    message = OtherTerm(*heard.args)
    return message if message.term == became_follower.new_term else None


def _why_follower(builder: Builder, member: Member, fact: Fact) -> _StepDown:
    """Explain the line "became follower" with the node's earlier lines."""
    term, cause = fact.new_term, member.cause_of(fact)
    if cause is not None and (message := _message_with_new_term(member, fact)):
        sender = builder.name(message.sender)
        reason = stored("{kind} of a higher term from {name}", kind=message.kind, name=sender)
        return _StepDown(sender if message.kind in FROM_LEADER else None, reason, cause)
    if _previous_form(member) == "quorum_not_active":
        return _StepDown(None, stored("no majority (quorum) answered it in time"), cause)
    ends_election = member["role"] in (CANDIDATE, PRE_CANDIDATE) and int(term) == member.term
    if not ends_election:
        return _StepDown(reason=stored("it starts") if member.booting else "")
    if _has_just_lost(member):
        return _StepDown(None, stored("it lost the election"), cause)
    elected = builder.leaders.get(term)
    if elected is None:
        return _StepDown(cause=cause)
    leader, cause = (elected, None) if isinstance(elected, str) else (elected.node, elected.position)
    return _StepDown(builder.name(leader), stored("another node leads this term"), cause)


def _has_just_lost(member: Member) -> bool:
    """Return whether the candidate's previous line counts so many refusals that a majority is impossible."""
    if member.previous is None or member.previous.form != "tally":
        return False
    _, refusals = member.previous.args
    voters = len(member["config"].voters) if "config" in member.known else 0
    return 2 * int(refusals) >= max(1, voters)


def became_candidate(builder: Builder, member: Member, fact: Fact) -> str:
    """Emit that a node becomes a candidate or a pre-candidate, unless an earlier line has already shown this."""
    member.cause = member.cause_of(fact)
    start = member.start_pre_vote if fact.form == "became_pre_candidate" else member.start_election
    start(int(fact.new_term))
    member.booting = False
    member.set_trigger(member.cause, fact)
    return REPEATS


def became_leader(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node becomes the leader. Store the event's position, because it causes events on other nodes."""
    member.cause = member.cause_of(fact)
    member.lead(int(fact.new_term))
    fact.position = len(builder.trace.events) - 1
    builder.set_leader(member, member.name)
    member.progress.clear()


def leader_learned(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the leader's name from the line `elected leader` or `changed leader`."""
    line = KnownLeader(*fact.args)
    leader, term = builder.name(line.leader), int(line.term)
    if member.leader == leader and member.term == term:
        return REPEATS
    elected = builder.leaders.get(line.term)
    cause = None if elected is None or isinstance(elected, str) else elected.position
    if member.term is None:
        member.hear_term(term)
    member.advance(term, cause)
    member.emit(e.LeaderLearned, cause, leader=leader, term=term)
    builder.set_leader(member, leader)
    return None


def leader_lost(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a node has lost its leader, unless an earlier line has already shown this."""
    lost = KnownLeader(*fact.args)
    if member.leader is None and member.introduced:
        if _was_elected_before_the_files(builder, member, lost):  # Then only this line names the leader.
            member.emit(e.SourceNoted, text=stored("lost leader {leader}", leader=builder.name(lost.leader)))
        return REPEATS
    member.emit(e.LeaderLearned, member.cause_of(fact), leader=None, term=int(lost.term))
    member.known["leader"] = None
    return None


def _was_elected_before_the_files(builder: Builder, member: Member, lost: KnownLeader) -> bool:
    """Return whether the files show no election that the lost leader can have won.

    "n2 lost leader n1 at term 5" normally means that n2 has just moved to term 5. So n1 led term 4 or a lower term.
    But a pre-candidate keeps its term, and a leader can step down in its own term. Then n1 can have led term 5, too.
    """
    term = int(lost.term)
    can_keep_term = member["role"] is PRE_CANDIDATE or lost.leader == member.id
    last_possible_term = term if can_keep_term else term - 1
    return all(int(elected_in) > last_possible_term for elected_in in builder.leaders)


def first_leaders(streams: Sequence[Sequence[Fact]]) -> dict[Fact, int]:
    """Find the nodes that already lead when their files begin. Return the first line and the term of each.

    Such a node first becomes a follower, and then logs "lost leader" with its own id.
    """
    found = {}
    for facts in streams:
        changes = list(islice((it for it in facts if it.form.startswith(_CHANGES)), 2))
        if [it.form for it in changes] != ["became_follower", "leader_lost"]:
            continue
        follows, lost = changes
        if not follows.node == lost.node == KnownLeader(*lost.args).leader:
            continue
        before = [it for it in facts[: facts.index(follows)] if it.node == follows.node]
        if reason := next((it for it in reversed(before) if it.form in ("higher_term", "quorum_not_active")), None):
            term = OtherTerm(*reason.args).own_term if reason.form == "higher_term" else follows.new_term
            found[before[0]] = int(term)
    return found


def leader_forgotten(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node forgets its leader, because the application asked it to."""
    member.emit(e.LeaderLearned, leader=None, term=int(KnownLeader(*fact.args).term))
    member.known["leader"] = None


def election_due(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that the election timer runs out. etcd 3.5 also logs this after a MsgTimeoutNow, so skip that line."""
    if _previous_form(member) == "timeout_now_received" and member.cause_of(fact) is not None:
        return REPEATS
    member.got_timeout_now = False
    member.set_trigger(member.emit(e.TimerFired, timer="election"), fact)
    return None


def quorum_not_active(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a note that no majority has answered the leader. The leader steps down in its next line."""
    text = stored("this leader notices that no majority has answered in time")
    member.set_trigger(member.emit(e.SourceNoted, text=text, rule="check_quorum"), fact)
