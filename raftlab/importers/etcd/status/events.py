"""Turn status polls into events. If we have a node's log file, its role, term and leader come from that file."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import events as e
from raftlab.core import notes
from raftlab.core.model import CANDIDATE, LEADER, UNKNOWN, Node, Role
from raftlab.importers.etcd.status.reader import Poll, RaftStatus
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.etcd.wire.events import Observer
    from raftlab.importers.fact import Fact

SAYS_NOTHING_NEW = stored("a poll that says nothing new")
STILL_SILENT = stored("another poll without an answer")
LATE = stored("a poll whose answer is already out of date")


def poll_error(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit a note that the node doesn't answer a poll. This doesn't prove that the node has crashed."""
    poll: Poll = fact.payload
    observer = builder.observer
    assert observer is not None
    before = observer.silent.get(member.id)
    observer.silent[member.id] = poll.error
    if before == poll.error:
        return STILL_SILENT
    if not member.introduced and before is None:
        known = UNKNOWN if member.id == member.name else member.id
        builder.trace.emit(e.NodeObserved, member.name, id=known)
    builder.trace.emit(e.SourceNoted, member.name, text=notes.NO_ANSWER_TO_POLL.write(error=poll.error))
    return None


def poll(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the changes that a polled node reports. Skip an answer that is older than the known state."""
    answer: Poll = fact.payload
    observer = builder.observer
    assert observer is not None
    logged = member.id in observer.logged
    if observer.silent.pop(member.id, None) is not None:
        builder.trace.emit(e.SourceNoted, member.name, text=notes.ANSWERS_POLLS.write())
    if logged and not member.up:
        return LATE
    member.introduce()
    status = answer.raft
    if status is None:
        _endpoint(observer, member, answer, logged)
    elif _is_late(observer.state(member), status):
        return LATE
    else:
        if not logged:
            _show_role(observer, member, status)
        elif observer.state(member).current_term == status.term:
            _vote(observer, member, status)
        _indices(observer, member, status)
        _leader_view(observer, member, status)
    return SAYS_NOTHING_NEW


def _is_late(state: Node, status: RaftStatus) -> bool:
    """Return whether a poll is out of date: it has a lower term, or a role that the node has already left."""
    now = state.current_term
    if now is UNKNOWN or now < status.term:
        return False
    return now > status.term or (state.role is not UNKNOWN and _rank(status.role) < _rank(state.role))


def _rank(role: Role) -> int:
    """Return the order of the roles within one term. A node that has become a follower can't lead this term again."""
    return {CANDIDATE: 0, LEADER: 1}.get(role, 2)


def _show_role(observer: Observer, member: Member, status: RaftStatus) -> None:
    """Emit the term, role, leader and vote of a node whose log file we don't have."""
    builder, state = observer.builder, observer.state(member)
    polled = {
        "term": (status.term, state.current_term),
        "vote": (builder.name(status.vote), state.voted_for),
        "role": (status.role, state.role),
        "leader": (builder.name(status.lead), state.leader),
    }
    news: dict[str, Any] = {name: now for name, (now, known) in polled.items() if now != known}
    is_new_leader = status.role is LEADER and (member.id, status.term) not in observer.led
    if is_new_leader:
        news.pop("role", None)
        news.pop("leader", None)
    if news:
        member.emit(e.NodeObserved, **news)
    if is_new_leader:
        observer.led.add((member.id, status.term))
        member.emit(e.BecameLeader, term=status.term)
    member.known["term"] = status.term
    if observer.is_wired:
        observer.trust(member)


def _vote(observer: Observer, member: Member, status: RaftStatus) -> None:
    """Emit a vote that the log file doesn't have, such as one from before a restart."""
    if observer.state(member).voted_for is UNKNOWN:
        vote = observer.builder.name(status.vote)
        member.emit(e.NodeObserved, vote=vote)
        member.known["vote"] = vote


def _indices(observer: Observer, member: Member, status: RaftStatus) -> None:
    """Emit the commit index and the applied index. They can go down only if we have no log file and no messages."""
    state = observer.state(member)
    has_only_polls = member.id not in observer.logged and not observer.is_wired
    commit, applied = state.commit_index, state.last_applied
    news: dict[str, Any] = {}
    if commit is UNKNOWN or (has_only_polls and status.commit < commit):
        news["commit"] = status.commit
    elif status.commit > commit:
        member.emit(e.CommitAdvanced, index=status.commit)
    if applied is UNKNOWN or status.applied > applied or (has_only_polls and status.applied < applied):
        news["applied"] = status.applied
    if news:
        member.emit(e.NodeObserved, **news)
    member.known["commit"] = max(member.known.get("commit", 0), status.commit)


def _leader_view(observer: Observer, member: Member, status: RaftStatus) -> None:
    """Emit the leader's matchIndex and nextIndex for each follower. Its own matchIndex is its last index."""
    state = observer.state(member)
    if status.role is not LEADER:
        if member.id in observer.ends_polled:  # The node no longer leads, so polls no longer show its last index.
            observer.ends_polled.discard(member.id)
            if not observer.is_wired and member.id not in observer.logged:
                member.emit(e.NodeObserved, unknown=("last_index", "last_term"))
        return
    if state.role is not LEADER or state.current_term != status.term:
        return
    progress = status.progress or {}
    for identifier, peer in progress.items():
        if identifier == member.id:
            _end(observer, member, status.term, peer.match)
            continue
        name = observer.builder.names.key(identifier)
        known = state.progress.get(name)
        if known is not None and (
            (known.match_index, known.next_index, known.state) == (peer.match, peer.next, peer.word)
            or (observer.is_wired and known.match_index > peer.match)
        ):
            continue
        observer.builder.set_progress(member, name, peer.match, peer.next, peer.word, None)
    peers = {observer.builder.names.key(it) for it in progress}
    for name in [each for each in state.progress if each not in peers]:
        member.emit(e.PeerForgotten, peer=name)
        member.progress.pop(name, None)


def _end(observer: Observer, member: Member, term: int, index: int) -> None:
    """Emit the end of a leader's log. The last entry has the leader's term, because a new leader adds a no-op."""
    if member.has_wal or observer.is_wired:
        return  # A WAL or the captured messages already show the entries.
    if observer.state(member).log.last_index != index:
        observer.builder.emit_end(member, index, term)
    observer.ends_polled.add(member.id)


def _endpoint(observer: Observer, member: Member, answer: Poll, logged: bool) -> None:
    """Emit the leader, the commit index and the applied index from an answer of `endpoint status`."""
    state = observer.state(member)
    news: dict[str, Any] = {}
    leader = None if answer.leader is None else observer.builder.name(answer.leader)
    if not logged and answer.leader is not None and state.leader != leader:
        news["leader"] = leader
    for field, polled, known in (
        ("commit", answer.index, state.commit_index),
        ("applied", answer.applied, state.last_applied),
    ):
        if polled is not None and (known is UNKNOWN or polled > known):
            news[field] = polled
    if news:
        member.emit(e.NodeObserved, **news)
