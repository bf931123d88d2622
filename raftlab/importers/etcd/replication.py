"""Turn the lines about entries, snapshots, progress, membership and leadership transfers into events."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.model import UNKNOWN, Config
from raftlab.importers.etcd.cluster import NO_STATE, REPEATS
from raftlab.importers.etcd.line_values import AppendRefusal, RefusalArrival, SentSnapshot
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

_PROGRESS: Final = re.compile(r"(?:State|ProgressState)(\w+) match=(\d+) next=(\d+)", re.ASCII)
_OLD_PROGRESS: Final = re.compile(r"next = (\d+), match = (\d+), state = (?:ProgressState)?(\w+)", re.ASCII)
_LONGEST_START_US: Final = 2_000_000
"""We assume that a node needs at most this time to read its old configurations. After that, a change can be new."""
_NODE_LIST: Final = re.compile(r"(voters|learners)=\(([\d ]*)\)(?:&&\(([\d ]*)\))?", re.ASCII)


def append_rejected(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a follower refuses new entries, because its log lacks the entry before them."""
    line = AppendRefusal(*fact.args)
    term, index, leader = member.term or 0, int(line.prev_log_index), line.leader
    message = m.AppendEntries(term, prev_log_index=index, prev_log_term=int(line.prev_log_term))
    cause = builder.arrive(member, leader, message, fact)
    name = builder.names.key(leader)
    position = member.emit(e.AppendRefused, cause, leader=name, prev_log_index=index)
    builder.send(member, leader, _refusal(term, index, fact.arrival), fact, position)


def append_rejection(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a follower's refusal reaches the leader."""
    line = RefusalArrival(*fact.args)
    builder.arrive(member, line.follower, _refusal(member.term or 0, int(line.prev_log_index), fact), fact)


def _refusal(term: int, index: int, arrival: Fact | None) -> m.AppendEntriesReply:
    """Return the refusal message. The leader's line (`arrival`) adds the index at which the leader tries again."""
    if arrival is None or arrival.form != "append_rejection":
        return m.AppendEntriesReply(term, rejected_index=index)
    line = RefusalArrival(*arrival.args)
    hint_index, hint_term = int(line.hint_index), int(line.hint_term or 0)
    # Since etcd 3.5, the hint names an entry with its term. Before, it was the follower's last index, without a term.
    first = hint_index if line.hint_term else min(index, hint_index + 1)
    return m.AppendEntriesReply(term, rejected_index=index, conflict_term=hint_term, conflict_index=first)


def conflict(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a follower deletes its entries from an index on, because they conflict with the leader's entries."""
    index, old_term, _ = map(int, fact.args)
    if builder.sees_log(member):
        assert builder.observer is not None
        return builder.observer.replicas.conflict(member, index, old_term, member.cause_of(fact))
    if member.has_wal and member.last_index is not None:
        if index > member.last_index:
            return stored("entries that were overwritten before they were on disk")
        member.emit(e.LogTruncated, member.cause_of(fact), from_index=index, last_index=member.last_index)
        member.last_index = index - 1
        return None
    end = member.logged_end
    last = end.last_index if end and end.last_index >= index and (member.term or 0) <= end.until_term else UNKNOWN
    member.emit(e.LogTruncated, member.cause_of(fact), from_index=index, last_index=last)
    member.logged_end = None
    builder.lose_tail(member, always=True)  # No line says how many new entries follow.
    return None


def progress(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit a leader's matchIndex and nextIndex for a follower, if these values have changed."""
    peer, text = fact.args
    found, old = _PROGRESS.search(text), _OLD_PROGRESS.search(text)
    if found is not None:
        state, match, next_index = found[1].lower(), int(found[2]), int(found[3])
    elif old is not None:
        state, match, next_index = old[3].lower(), int(old[2]), int(old[1])
    else:
        return NO_STATE
    name = builder.names.key(peer)
    if member.progress.get(name) == (match, next_index, state):
        return REPEATS
    builder.set_progress(member, name, match, next_index, state, member.cause_of(fact))
    return None


def config(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit a new configuration from a text such as `voters=(1 2 3)&&(1 2) learners=(4)`. These ids are decimal."""
    lists = {word: (new, old) for word, new, old in _NODE_LIST.findall(fact.args[0])}
    voters, outgoing = lists.get("voters", ("", ""))
    learners, _ = lists.get("learners", ("", ""))
    changed = Config(
        _names(builder, member, voters), _names(builder, member, outgoing), _names(builder, member, learners)
    )
    if changed == member["config"]:
        return REPEATS
    member.use_config(changed, cause=member.cause_of(fact), starting=member.booting or fact in builder.old_configs)
    for name in [each for each in member.progress if each not in changed.members()]:
        member.emit(e.PeerForgotten, peer=name)
        del member.progress[name]
    return None


def old_configs(streams: Sequence[Sequence[Fact]]) -> set[Fact]:
    """Return the lines in which a starting node reads a configuration, and soon afterwards reads a newer one.

    The node can find its leader before the last of these lines. So `member.booting` ends too early.
    """
    found: set[Fact] = set()
    for is_forced, lines in (start for facts in streams for start in _starts(facts)):
        read = [it for it in lines if it.at_us - lines[0].at_us <= _LONGEST_START_US]
        while is_forced and read[1:] and _listed_ids(read[-1]) < _listed_ids(read[-2]):
            read.pop()  # `--force-new-cluster` removes the other nodes now, so these shorter lists are new.
        found.update(read[:-1])
    return found


def _starts(facts: Sequence[Fact]) -> list[tuple[bool, list[Fact]]]:
    """Return for each start of a node whether it is forced, and its lines that list voters."""
    starts: list[tuple[bool, list[Fact]]] = []
    is_forced = False
    for fact in facts:
        is_forced |= fact.form == "note" and fact.text == FORCED_START
        if fact.form == "new_raft":
            starts.append((is_forced, []))
            is_forced = False
        elif fact.form == "config" and starts and "voters=()" not in fact.args[0]:
            starts[-1][1].append(fact)
    return starts


def _listed_ids(config_line: Fact) -> set[str]:
    return set(re.findall(r"\d+", config_line.args[0]))


def _names(builder: Builder, member: Member, numbers: str) -> tuple[str, ...]:
    own = member.id.partition("@")[0]  # `Names.separate` can add "@NAME" to an id.
    identifiers = (f"{int(number):x}" for number in numbers.split())
    return tuple(sorted(member.name if it == own else builder.names.key(it) for it in identifiers))


def transfer(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a leader starts or cancels a leadership transfer."""
    if fact.form == "transfer_aborted":
        member.emit(e.TransferStarted, target=None)
    else:
        _, target = fact.args
        member.set_trigger(member.emit(e.TransferStarted, target=builder.names.key(target)), fact)


def timeout_now_sent(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the message in which the leader asks a node to start an election at once."""
    builder.send(member, fact.args[0], m.TimeoutNow(member.term or 0), fact, member.cause_of(fact))


def timeout_now_received(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the arrival of a TimeoutNow message. Add a note if the node can't be elected."""
    if fact.form == "timeout_now_received":
        term, leader = fact.args
        builder.arrive(member, leader, m.TimeoutNow(int(term)), fact)
        member.got_timeout_now = True
    else:
        cause = builder.arrive(member, fact.args[0], m.TimeoutNow(member.term or 0), fact)
        text = stored("this node gets a request to start an election, but can't become the leader")
        member.emit(e.SourceNoted, cause, text=text)


def snapshot_sent(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that the leader sends a snapshot to a follower."""
    line = SentSnapshot(*fact.args)
    message = m.InstallSnapshot(member.term or 0, int(line.index), int(line.term))
    builder.send(member, line.to, message, fact, member.cause_of(fact))


def snapshot_restored(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a follower installs a snapshot. etcd logs this twice, so skip the second line."""
    index, term = map(int, fact.args)
    if member.snapshot == index:
        return REPEATS
    member.snapshot = member.known["commit"] = index
    member.last_index = index if member.has_wal else None
    cause = None
    if fact.sending is not None:
        message = m.InstallSnapshot(member.term or 0, index, term)
        cause = builder.arrive(member, fact.sending.node, message, fact)
    member.emit(e.SnapshotInstalled, cause, index=index, term=term)
    if builder.sees_log(member):
        builder.lose_applied(member)
        return None
    member.logged_end = None
    builder.lose_tail(member, always=True)
    return None


def snapshot_taken(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that the node has saved a snapshot of its own state."""
    index = int(fact.args[0])
    if index <= member.snapshot:
        return REPEATS
    member.snapshot = index
    if member.has_wal or builder.sees_log(member):
        member.emit(e.SnapshotTaken, index=index, compacted_index=0, compacted_term=0)
        return None
    member.emit(e.SnapshotTaken, index=index)
    builder.lose_tail(member, always=True)  # No line says how many entries follow the snapshot.
    return None


def entry_applied(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the events that commit and apply an entry. etcd 3.5 logs each applied entry at the level debug."""
    index = int(fact.args[0])
    builder.knows_commits = True
    member.commit(index)
    member.emit(e.EntryApplied, index=index)
