"""Find the beats about an older term's entry that a majority has, but that the leader can't commit (Figure 8)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.core.quorum import is_quorum, voters_of
from raftlab.language import listed, sentences, tr
from raftlab.scene.reach import config_of, confirmed_by, runs
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import CatchUp, Deletion, OldEntry, OldEntryCopy
from raftlab.scene.words import distinct_names, entry_name, list_or_count
from raftlab.view.message_words import indices
from raftlab.view.voter_words import count_words

if TYPE_CHECKING:
    from raftlab.core.log import Entry, Log
    from raftlab.core.model import Config, Node
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Handlers, Walk


_NAMED_COPIES: Final = 3
"""The short sentence about a copy has room for this many commands. For more, it names their indices."""


class _Arrival(NamedTuple):
    """A follower in `term` stores `entries` at `position`."""

    position: int
    term: int
    entries: tuple[Entry, ...]


class OldEntries:
    """Creates a beat when an older term's entry reaches a majority, unless the same leader commits it later."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._arrivals: dict[str, _Arrival] = {}  # the last arrival at each follower
        self.handlers: Handlers = {
            e.EntryAppended: self.store,
            e.EntriesAppended: self.store,
            e.ProgressChanged: self.progress,
            e.CommitAdvanced: self.commit,
        }

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Remember that a follower gets entries."""
        if self.walk.before.role is not LEADER:
            term = self.walk.cluster.nodes[event.node].current_term
            self._arrivals[str(event.node)] = _Arrival(self.walk.position, term, tuple(appended_by(event)))

    def commit(self, event: e.CommitAdvanced) -> None:
        """Remove the beats about old entries that their leader commits after all."""
        if event.index is not UNKNOWN and self.walk.before.role is LEADER:
            for beat in list(self.walk.noted("entry.old", OldEntry)):
                if beat.node == event.node and beat.index <= event.index:
                    self.walk.forget(beat)

    def progress(self, event: e.ProgressChanged) -> None:
        """Add a beat if this confirmation gives an uncommitted entry of an older term a majority."""
        walk, leader, index = self.walk, self.walk.cluster.nodes[event.node], event.match_index
        if walk.before.role is not LEADER or leader.commit_index is UNKNOWN or index is UNKNOWN:
            return
        entry = leader.log.entry(index) if index > leader.commit_index else None
        if entry is None or entry.kind != "normal" or entry.term >= leader.current_term:
            return
        config = config_of(walk.cluster, leader.name)
        have = [name for name in (leader.name, *confirmed_by(leader, index)) if name in voters_of(config)]
        has_beat = any((it.index, it.node) == (index, leader.name) for it in walk.noted("entry.old", OldEntry))
        if has_beat or not is_quorum(config, have) or walk.commits.has(index, entry.term):
            return
        if not is_quorum(config, [name for name in voters_of(config) if runs(walk.cluster, name)]):
            return  # The entry's term would hide the simpler cause: too few nodes run.
        # Some nodes may have the entry although the leader doesn't know this yet.
        have += [name for name, log in self._known_logs(config).items() if name not in have and _has(log, entry)]
        self._note_copy(leader, event.peer, index)
        text = tr("{copies} nodes have {what}. It is still not committed.")
        if config.learners:
            text = tr("{copies} voters have {what}. It is still not committed.")
        text = text.format(what=entry_name(entry), copies=count_words(config, have))
        beat = OldEntry(
            "entry.old", *walk.now, node=leader.name, term=leader.current_term, index=index, entry_term=entry.term,
            voters=have, draft=Draft(text, self._why_not_committed(leader, entry, config)),
        )  # fmt: skip
        walk.note(beat)

    def _note_copy(self, leader: Node, follower: str, index: int) -> None:
        """Add a beat for the follower's last arrival, if it is from the leader's term and no other beat shows it."""
        walk, arrival = self.walk, self._arrivals.get(follower)
        if arrival is None or arrival.term != leader.current_term or self._is_shown(follower, arrival, index):
            return
        # Other nodes can get the same entries, with no beat in between.
        last_beat, sent = max((it.position for it in walk.beats), default=0), arrival.entries
        positions = {
            name: it.position
            for name, it in self._arrivals.items()
            if (it.term, it.entries) == (arrival.term, sent) and (it.position > last_beat or name == follower)
        }
        what = indices(sent[0].index, sent[-1].index) if len(sent) > _NAMED_COPIES else listed(distinct_names(sent))
        text = tr("{node} sends {what} to {who}.", node=leader.name, what=what, who=list_or_count(sorted(positions)))
        beat = OldEntryCopy(
            "entry.copy", *walk.at(max(positions.values())), node=leader.name, term=leader.current_term, index=index,
            nodes=sorted(positions), what=what, action_start=min(positions.values()), draft=Draft(text),
        )  # fmt: skip
        walk.note(beat)

    def _is_shown(self, follower: str, arrival: _Arrival, index: int) -> bool:
        """Return whether a beat about a deletion or about catching up shows how the follower gets this entry."""
        deletions, catch_ups = self.walk.noted("log.drop", Deletion), self.walk.noted("log.catchup", CatchUp)
        is_replacement = any(follower in it.nodes and it.index <= index for it in deletions)
        beats: list[Beat] = [*deletions, *catch_ups]
        return is_replacement or any(it.action_start <= arrival.position <= it.position for it in beats)

    def _why_not_committed(self, leader: Node, entry: Entry, config: Config) -> str:
        if self._can_be_replaced(entry, config):
            text = tr(
                "{leader} leads term {current_term}, but entry {index} is from term {term}. "
                "A new leader could replace it."
            )
            return text.format(leader=leader.name, current_term=leader.current_term, index=entry.index, term=entry.term)
        return sentences(
            tr("Entry {index} is from term {term}.", index=entry.index, term=entry.term),
            tr("First, a majority must store an entry of {leader}'s own term.", leader=leader.name),
        )

    def _can_be_replaced(self, entry: Entry, config: Config) -> bool:
        """Return whether a voter that lacks this entry could win an election with its log."""
        logs = self._known_logs(config)
        ends = {name: (log.last_term, log.last_index) for name, log in logs.items()}
        lacking = (name for name, log in logs.items() if not _has(log, entry))
        return any(is_quorum(config, [voter for voter in ends if ends[voter] <= ends[name]]) for name in lacking)

    def _known_logs(self, config: Config) -> dict[str, Log]:
        """Return the log of each voter. Leave out the logs that log files don't show."""
        logs = {name: self.walk.cluster.nodes[name].log for name in voters_of(config)}
        return {name: log for name, log in logs.items() if log.last_index is not UNKNOWN}


def _has(log: Log, entry: Entry) -> bool:
    return log.term_at(entry.index) == entry.term
