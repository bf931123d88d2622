"""Turn the records of a WAL into events. A WAL has no roles and no leaders."""

from raftlab.core import events as e
from raftlab.core.model import UNKNOWN, UP, Entry
from raftlab.importers.etcd.cluster import Member, Telling
from raftlab.importers.etcd.wal.records import REPEATS, HardState, Payload, SnapshotMark, State, Stored
from raftlab.importers.fact import Fact


def record(telling: Telling, member: Member, fact: Fact) -> str:
    """Emit what is new in a record. The node's log file has often shown its term and vote before."""
    payload: Payload = fact.payload
    for text in payload.notes:
        telling.emit(member, e.SourceNoted, text=text)
    if payload.state is not None and payload.state.term >= (member.term or 0):
        _reach(telling, member, payload.state)
    match payload:
        case Stored(entry):
            if telling.onlooker is not None and telling.onlooker.state(member).log.entry(entry.index) == entry:
                return "an entry that the wire shows, when it was sent"
            _store(telling, member, entry)
        case HardState():
            _commit(telling, member, payload)
        case SnapshotMark():
            _snapshot(telling, member, payload)
        case _:
            _open(telling, member)
    return REPEATS


def _open(telling: Telling, member: Member) -> None:
    member.last = 0
    if member.term is not None:
        return
    member.introduced = member.up = True
    telling.emit(
        member, e.NodeObserved, id=member.id, status=UP, term=0, vote=None, commit=0, last_index=0, last_term=0
    )
    member.term, member.vote_known, member.voted, member.saved, member.tail_told = 0, True, None, (0, None), True


def _reach(telling: Telling, member: Member, state: State) -> None:
    vote = UNKNOWN if state.vote is None else telling.name(state.vote)
    if member.term is None:
        telling.emit(member, e.NodeObserved, term=state.term, vote=vote)
        member.term, member.vote_known, member.voted = state.term, vote is not UNKNOWN, vote
    elif state.term > member.term:
        telling.advance(member, state.term, None)
        if not member.logged:
            telling.emit(member, e.NodeObserved, unknown=("role", "leader"))
        if vote is UNKNOWN:
            telling.emit(member, e.NodeObserved, unknown=("vote",))
            member.vote_known = False
    if vote is UNKNOWN:
        return
    member.saved = (state.term, vote)
    if not member.vote_known:
        telling.emit(member, e.NodeObserved, vote=vote)
        member.vote_known, member.voted = True, vote
    elif vote not in (None, member.voted):
        telling.emit(member, e.VoteGranted, candidate=vote, term=state.term)


def _commit(telling: Telling, member: Member, hard: HardState) -> None:
    telling.knows_commits = telling.knows_commits or member.timed
    if (hard.commit > member.commit or (not member.timed and not member.tail_told)) and not telling.sees_log(member):
        member.commit, member.tail_told = hard.commit, True
        telling.emit(member, e.CommitAdvanced, index=hard.commit)
    if not member.logged:  # A log file is better: it has the time of each configuration.
        for index, config in hard.configs:
            telling.emit(member, e.ConfigChanged, config=telling.names.named(config), index=index)


def _store(telling: Telling, member: Member, entry: Entry) -> None:
    if member.last is not None and entry.index <= member.last:
        telling.emit(member, e.LogTruncated, from_index=entry.index, last_index=member.last)
    telling.emit(member, e.EntryAppended, entry=entry)
    member.last, member.end = entry.index, (entry.term, entry.index)
    if not member.timed and not telling.sees_log(member):
        telling.lose_tail(member)  # No file says when this entry is committed.


def _snapshot(telling: Telling, member: Member, mark: SnapshotMark) -> None:
    if mark.installed:
        member.last, member.end = mark.index, (mark.term, mark.index)
    if member.snapshot >= mark.index:
        return
    member.snapshot = mark.index
    if mark.installed:
        member.commit = max(mark.index, member.commit)
        config = UNKNOWN if mark.config is None or member.logged else telling.names.named(mark.config)
        telling.emit(member, e.SnapshotInstalled, index=mark.index, term=mark.term, config=config)
    else:  # The older entries stay in the WAL, so they stay in the log.
        telling.emit(member, e.SnapshotTaken, index=mark.index, term=mark.term, compacted_index=0, compacted_term=0)
