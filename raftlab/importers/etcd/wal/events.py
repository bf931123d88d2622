"""Turn the records of a WAL into events. A WAL has no roles and no leaders."""

from raftlab.core import events as e
from raftlab.core.model import UNKNOWN, UP, Entry
from raftlab.importers.etcd.cluster import Builder, Member, SavedVote
from raftlab.importers.etcd.wal.records import REPEATS, HardState, NewWal, Payload, SnapshotMark, State, Stored
from raftlab.importers.fact import Fact
from raftlab.language import stored


def record(builder: Builder, member: Member, fact: Fact) -> str:
    """Emit the changes in a WAL record. The node's log file has often shown the term and the vote already."""
    payload: Payload = fact.payload
    before = len(builder.trace.events)
    for text in payload.notes:
        member.emit(e.SourceNoted, text=text)
    if payload.state is not None and payload.state.term >= (member.term or 0):
        _show_term_and_vote(builder, member, payload.state)
    match payload:
        case Stored(entry):
            if builder.observer is not None and builder.observer.state(member).log.entry(entry.index) == entry:
                return stored("an entry that a recorded message already shows")
            _store(builder, member, entry)
        case HardState():
            _commit(builder, member, payload)
        case SnapshotMark():
            _snapshot(builder, member, payload)
        case NewWal():
            _open(member)
    if member.has_undated_wal and not all(isinstance(it, e.EntryAppended) for it in builder.trace.events[before:]):
        # These events have happened, but we don't know when. So the state at this time is unknown.
        member.emit(e.NodeObserved, unknown=("term", "vote", "commit"))
    return REPEATS


def _open(member: Member) -> None:
    """Handle the start of a WAL. If no other file has shown the node yet, it starts empty."""
    member.last_index = 0
    if member.term is not None:
        return
    member.introduced = member.up = True
    member.observe(id=member.id, status=UP, term=0, vote=None, commit=0, last_index=0, last_term=0)
    member.saved, member.tail_known = SavedVote(0, None), True


def _show_term_and_vote(builder: Builder, member: Member, state: State) -> None:
    vote = UNKNOWN if state.vote is None else builder.name(state.vote)
    if member.term is None:
        member.observe(term=state.term, vote=vote)
    elif state.term > member.term:
        member.advance(state.term, None)
        if not member.has_log_file:
            member.emit(e.NodeObserved, unknown=("role", "leader"))
        if vote is UNKNOWN:
            member.forget("vote")
    if vote is UNKNOWN:
        return
    member.saved = SavedVote(state.term, vote)
    if member["vote"] is UNKNOWN:
        member.observe(vote=vote)
    elif vote not in (None, member["vote"]):
        member.emit(e.VoteGranted, candidate=vote, term=state.term)


def _commit(builder: Builder, member: Member, hard: HardState) -> None:
    builder.knows_commits = builder.knows_commits or member.has_commit_times
    is_marked_unknown = not member.has_commit_times and not member.tail_known
    is_news = hard.commit > member.known.get("commit", 0) or is_marked_unknown
    if is_news and not builder.sees_log(member):
        member.known["commit"], member.tail_known = hard.commit, True
        member.emit(e.CommitAdvanced, index=hard.commit)
    if not member.has_log_file:  # Prefer a log file: unlike a WAL, it says when each configuration began.
        for index, config in hard.configs:
            member.emit(e.ConfigChanged, config=builder.names.named(config), index=index)


def _store(builder: Builder, member: Member, entry: Entry) -> None:
    if member.last_index is not None and entry.index <= member.last_index:
        member.emit(e.LogTruncated, from_index=entry.index, last_index=member.last_index)
    member.emit(e.EntryAppended, entry=entry)
    member.last_index = entry.index
    if not member.has_commit_times and not builder.sees_log(member):
        builder.lose_tail(member)  # No file says when this entry is committed.


def _snapshot(builder: Builder, member: Member, mark: SnapshotMark) -> None:
    if mark.installed:
        member.last_index = mark.index
    if member.snapshot >= mark.index:
        return
    member.snapshot = mark.index
    if mark.installed:
        member.known["commit"] = max(mark.index, member.known.get("commit", 0))
        config = UNKNOWN if mark.config is None or member.has_log_file else builder.names.named(mark.config)
        member.emit(e.SnapshotInstalled, index=mark.index, term=mark.term, config=config)
    else:  # The older entries stay in the WAL, so the trace keeps them, too.
        member.emit(e.SnapshotTaken, index=mark.index, term=mark.term, compacted_index=0, compacted_term=0)
