"""Find the entries, conflicts, commit indices and progress that captured messages show.

A leader has the entries that it sends. A follower stores them if it has the previous entry. If we don't know whether it
has that entry, we wait for its answer. In etcd, term 1 has no leader: a new cluster starts with entries of term 1.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core.model import LEADER, UNKNOWN, Entry
from raftlab.importers.etcd.wire.reader import SnapshotSeen, Wire, entries_of
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.importers.etcd.cluster import Member
    from raftlab.importers.etcd.wire.events import Observer
    from raftlab.importers.fact import Fact

_FIRST_TERM = 1


class Replicas:
    """Tracks the logs of the nodes from captured messages.

    `sent` has the last index that a leader has sent to each node in each term. `offers` has the messages that wait for
    a follower's answer. `exact` has the entries from WALs, by (index, term).
    """

    def __init__(self, observer: Observer, wires: Iterable[Fact], exact: dict[tuple[int, int], Entry]) -> None:
        self.observer = observer
        self.builder = observer.builder
        self.sent: dict[tuple[str, str, int], int] = {}
        self.offers: dict[tuple[str, str], list[Wire]] = {}
        self.first_entries: dict[int, Entry] = {}
        self.exact = exact
        for fact in wires:
            if fact.payload.type == "MsgApp":
                for entry in self.entries(fact.payload):
                    if entry.term == _FIRST_TERM:
                        self.first_entries.setdefault(entry.index, entry)

    def entries(self, wire: Wire) -> tuple[Entry, ...]:
        """Return the entries of a message, with the texts from a WAL if there is one."""
        return tuple(self.exact.get((entry.index, entry.term), entry) for entry in entries_of(wire))

    # --- the leader --------------------------------------------------------------------------------------------

    def before_sending(self, leader: Member, wire: Wire) -> None:
        """Emit the end of the sender's log if the message shows it. This event must come before BecameLeader."""
        if wire.type in ("MsgVote", "MsgPreVote"):
            self.end_at(leader, wire.index, wire.log_term)
        elif wire.type == "MsgApp":
            state = self.observer.state(leader)
            log, leads = state.log, state.current_term is UNKNOWN or state.current_term <= wire.term
            if leads and log.last_index is UNKNOWN and log.entry(wire.index) is None:
                self.end_at(leader, wire.index, wire.log_term)

    def sends_entries(self, leader: Member, to: Member, wire: Wire) -> None:
        """Emit the entries and the commit index that a MsgApp shows about its sender, the leader."""
        state = self.observer.state(leader)
        if state.role is not LEADER or state.current_term != wire.term:
            return
        key = leader.id, to.id, wire.term
        self.sent[key] = max(self.sent.get(key, 0), wire.last)
        log, last = state.log, state.log.last_index
        if len(log):
            known = log.tail(1)[0].index  # The trace already has the entries up to this index.
        else:
            known = log.snapshot_index if last is UNKNOWN else last
        new = tuple(entry for entry in self.entries(wire) if entry.index > known)
        if new:
            self._append(leader, new, None)
            if last is not UNKNOWN and new[-1].index < last:
                self.builder.emit_end(leader, last, log.last_term)
        elif last is UNKNOWN and wire.last >= known:
            self.builder.emit_end(leader, wire.last, wire.last_term)
        self._commit(leader, wire.commit, None)

    # --- the follower ------------------------------------------------------------------------------------------

    def takes_entries(self, member: Member, leader: Member, wire: Wire, receipt: int) -> None:
        """Store the entries of a MsgApp if the follower accepts them. If we can't tell yet, wait for its answer."""
        state = self.observer.state(member)
        commit = state.commit_index
        if state.current_term is UNKNOWN or state.current_term > wire.term:
            self.keep_offer(member, leader, wire)
            return
        if commit is not UNKNOWN and wire.index < commit:
            return  # etcd ignores such a message, and answers with its commit index.
        has_previous = self._has_previous_entry(member, wire)
        if has_previous is None:
            self.keep_offer(member, leader, wire)
        elif has_previous:
            self._store(member, wire, receipt)

    def takes_heartbeat(self, member: Member, wire: Wire, receipt: int) -> None:
        """Raise the follower's commit index to the commit index in a heartbeat."""
        state = self.observer.state(member)
        if state.current_term == wire.term and state.commit_index is not UNKNOWN:
            self._commit(member, wire.commit, receipt)

    def _has_previous_entry(self, member: Member, wire: Wire) -> bool | None:
        """Return whether the node has the message's previous entry (prevLogIndex), or None if that is unknown."""
        index, term = wire.index, wire.log_term
        if index == 0:
            return True
        if term == _FIRST_TERM:
            self.fill(member, index)
        log = self.observer.state(member).log
        own = log.term_at(index)
        if own is not None and own is not UNKNOWN:
            return bool(own == term)
        if log.last_index is not UNKNOWN and index > log.last_index:
            return False
        return None

    def keep_offer(self, member: Member, leader: Member, wire: Wire) -> None:
        """Keep a MsgApp or a MsgSnap until the follower's answer shows whether the follower accepted it."""
        offers = self.offers.setdefault((member.id, leader.id), [])
        if offers and offers[0].term != wire.term:
            offers.clear()
        offers.append(wire)

    def answers(self, member: Member, leader: Member, wire: Wire) -> None:
        """Handle a follower's answer: store the waiting entries or the snapshot that the answer confirms."""
        offers = self.offers.get((member.id, leader.id))
        if not offers:
            return
        if wire.reject:
            offers[:] = [offer for offer in offers if offer.index != wire.index]
            return
        taken = [offer for offer in offers if offer.term == wire.term and _confirmed_index(offer) <= wire.index]
        offers[:] = [offer for offer in offers if _confirmed_index(offer) > wire.index]
        for offer in taken:
            if offer.snapshot is not None:
                self._install(member, offer.snapshot)
            else:
                self._store(member, offer, None)

    def _install(self, member: Member, snapshot: SnapshotSeen) -> None:
        if snapshot.index > self.observer.state(member).log.snapshot_index:
            member.emit(e.SnapshotInstalled, index=snapshot.index, term=snapshot.term)
            self.builder.lose_applied(member)
            member.known["commit"] = member.snapshot = snapshot.index

    def _store(self, member: Member, wire: Wire, cause: int | None) -> None:
        """Store the entries of an accepted message. Delete old entries that conflict with them."""
        log = self.observer.state(member).log
        last, last_term = log.last_index, log.last_term
        new = [it for it in self.entries(wire) if it.index > log.snapshot_index and log.entry(it.index) != it]
        can_be_old = False  # The log reaches past the first entry, but no event has shown what the log has there.
        if new:
            first = new[0]
            has_other_entry = log.entry(first.index) is not None
            is_inside_log = last is not UNKNOWN and first.index <= last
            can_be_old = is_inside_log and not has_other_entry and (last_term is UNKNOWN or first.term <= last_term)
            if has_other_entry or (is_inside_log and not can_be_old):
                self._truncate(member, first.index, last, cause)
            new = self._after_known_entries(member, new)
        if new:
            self._append(member, tuple(new), cause)
            if can_be_old and new[-1].index < last:  # The follower had these entries, and keeps its later ones.
                self.builder.emit_end(member, last, last_term)
            elif last is UNKNOWN and new[-1].term < wire.term:  # Entries of an old term don't show where the log ends.
                member.emit(e.NodeObserved, cause, unknown=("last_index", "last_term"))
                member.tail_known = False
        commit = min(wire.commit, wire.last)
        state = self.observer.state(member)
        entry = state.log.entry(commit)
        if state.commit_index is not UNKNOWN or (entry and entry.term == wire.term):
            self._commit(member, commit, cause)

    def conflict(self, member: Member, index: int, term: int, cause: int | None) -> str | None:
        """Delete the entries that a log line reports as conflicting, unless the messages already showed this."""
        log = self.observer.state(member).log
        own = log.entry(index)
        if (own is not None and own.term != term) or (log.last_index is not UNKNOWN and log.last_index < index):
            return stored("a conflict that earlier messages already show")
        self._truncate(member, index, log.last_index, cause)
        return None

    def _after_known_entries(self, member: Member, entries: list[Entry]) -> list[Entry]:
        """Return only the entries after the last known entry, because no event can fill a gap in a log."""
        tail = self.observer.state(member).log.tail(1)
        return [entry for entry in entries if not tail or entry.index > tail[0].index]

    # --- both --------------------------------------------------------------------------------------------------

    def fill(self, member: Member, index: int) -> None:
        """If the node's log is empty, fill it up to `index` with entries of term 1."""
        state = self.observer.state(member)
        log = state.log
        is_empty = not len(log) and not log.snapshot_index and log.last_index in (UNKNOWN, 0, index)
        if not is_empty or not index or state.role is LEADER:
            return
        entries = tuple(
            self.exact.get((each, _FIRST_TERM)) or self.first_entries.get(each) or Entry(each, _FIRST_TERM, "config")
            for each in range(1, index + 1)
        )
        self._append(member, entries, None)

    def end_at(self, member: Member, index: int, term: int) -> None:
        """Emit the end of the log, if it is new."""
        if term == _FIRST_TERM:
            self.fill(member, index)
        log = self.observer.state(member).log
        if (log.last_index, log.last_term) != (index, term):
            self.builder.emit_end(member, index, term)

    def _truncate(self, member: Member, index: int, last: int, cause: int | None) -> None:
        member.emit(e.LogTruncated, cause, from_index=index, last_index=last)
        member.last_index = index - 1

    def _append(self, member: Member, entries: tuple[Entry, ...], cause: int | None) -> None:
        if len(entries) == 1:
            member.emit(e.EntryAppended, cause, entry=entries[0])
        else:
            member.emit(e.EntriesAppended, cause, entries=entries)
        member.last_index, member.tail_known = entries[-1].index, True

    def _commit(self, member: Member, index: int, cause: int | None) -> None:
        known = self.observer.state(member).commit_index
        if known is UNKNOWN:
            member.emit(e.NodeObserved, cause, commit=index)
        elif index > known:
            member.emit(e.CommitAdvanced, cause, index=index)
        else:
            return
        member.known["commit"] = max(member.known.get("commit", 0), index)

    def hear_match(self, leader: Member, peer: Member, wire: Wire, receipt: int) -> None:
        """Raise the leader's matchIndex for a follower that confirms entries."""
        state = self.observer.state(leader)
        if wire.reject or state.role is not LEADER or state.current_term != wire.term:
            return
        if state.config is not UNKNOWN and peer.name not in state.config.members():
            return  # The node was removed from the cluster, but it still answers.
        known = state.progress.get(peer.name)
        if wire.index <= (known.match_index if known is not None else 0):
            return
        sent = max(wire.index, self.sent.get((leader.id, peer.id, wire.term), 0))
        self.builder.set_progress(leader, peer.name, wire.index, sent + 1, "replicate", receipt)


def _confirmed_index(offer: Wire) -> int:
    """Return the index that a follower confirms when it accepts this message."""
    return offer.snapshot.index if offer.snapshot is not None else offer.last
