"""Find the beats in which a follower's log conflicts with the leader's log."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.model import LEADER
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import has_stopped_leading
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import Deletion, Exchange
from raftlab.scene.story.entries.blocked import NAMED_ENTRIES, names_or_count
from raftlab.scene.words import distinct_names, entry_name, list_or_count

if TYPE_CHECKING:
    from raftlab.core.log import Entry
    from raftlab.core.model import Node
    from raftlab.scene.story.walk import Handlers, Walk


_RECENT_BEATS: Final = 4
"""A deletion can join a similar deletion among this many last beats."""


class Deletions:
    """Creates beats when a follower refuses entries, and when it deletes its own entries."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: Handlers = {
            e.AppendRefused: self.refuse,
            e.LogTruncated: self.delete,
            e.EntryAppended: self.store,
            e.EntriesAppended: self.store,
        }

    def refuse(self, event: e.AppendRefused) -> None:
        """Add a beat the first time in a situation that a follower refuses entries, because the logs don't match."""
        if event.reason == "log":
            name, leader = str(event.node), event.leader
            draft = Draft(
                tr("{who} refuses a message from {node}.", who=name, node=leader),
                tr("Their logs are different. {node} looks for the last entry that both logs have.", node=leader),
            )
            beat = Exchange("log.refuse", *self.walk.now, node=leader, other=name, draft=draft)
            self.walk.note_once_per_situation(beat)

    def delete(self, event: e.LogTruncated) -> None:
        """Add a beat when a follower deletes commands or a list of voters. Similar deletions share one beat."""
        walk, name = self.walk, str(event.node)
        deleted = walk.before.deleted  # This is empty if log files don't show the entries.
        lost = [it for it in deleted if it.kind == "normal"] or [it for it in deleted if it.kind == "config"][:1]
        if deleted and not lost:
            return
        walk.note_lagging(name)
        what = _name_of(lost, len(deleted), event.from_index)
        if beat := self._recent_deletion(what):
            beat.position = walk.position
            if name not in beat.nodes:
                beat.nodes.append(name)
            beat.draft = replace(beat.draft, sentence=_sentence(beat.nodes, what, is_number=len(lost) > NAMED_ENTRIES))
            return
        leader = walk.cluster.nodes[name].leader or getattr(walk.cluster.leader(), "name", tr("the new leader"))
        was_committed = any(walk.commits.has(entry.index, entry.term) for entry in lost)
        verdict, cause = self._reason(lost, leader, event.from_index, was_committed=was_committed)
        # If a rule is off, there can be two leaders. Then we say only whether the entries were committed.
        sure_reason = verdict if walk.cluster.off else ""
        if "truncate-without-conflict" in walk.cluster.off:
            sure_reason = sentences(verdict, tr("The node then stores only the entries in the leader's message."))
        draft = Draft(_sentence([name], what), sentences(verdict, cause), sure_reason)
        beat = Deletion(
            "log.drop", *walk.now, node=leader, action_start=walk.position, index=event.from_index, nodes=[name],
            what=what, deleted=tuple((it.index, it.term) for it in deleted if it.kind in ("normal", "config")),
            was_committed=was_committed, draft=draft,
        )  # fmt: skip
        walk.note(beat)

    def _recent_deletion(self, what: str) -> Deletion | None:
        """Return a recent beat that says the same about other nodes, with no fault or repair since then."""
        recent = (it for it in self.walk.beats[-_RECENT_BEATS:] if isinstance(it, Deletion))
        return next((it for it in recent if it.what == what and it.position > self.walk.last_fault), None)

    def _reason(self, lost: list[Entry], leader: str, index: int, *, was_committed: bool) -> tuple[str, str]:
        """Return two sentences: whether the lost entries were committed, and what the leader's log has instead."""
        cluster, count = self.walk.cluster, len(lost)
        if was_committed:
            verdict = tr_count(
                "But a leader had committed it.", "But a leader had committed at least one of them.", count
            )
        elif copies := _other_copies(lost, cluster.nodes.get(leader)):
            verdict = tr_count(
                "No leader has committed the deleted entry.", "No leader has committed the deleted entries.", count
            )
            return verdict, tr("But {leader} has another copy of {what}.", leader=leader, what=names_or_count(copies))
        else:
            verdict = tr_count("No leader has committed it.", "No leader has committed them.", count) if lost else ""
        if has_stopped_leading(cluster, leader):
            return verdict, ""
        rival = cluster.nodes[leader].log.entry(index) if leader in cluster.nodes else None
        if rival and lost and rival.term != self.walk.before.deleted[0].term:
            return verdict, tr("{leader} leads, and has a different entry {index}.", leader=leader, index=index)
        return verdict, tr("{leader} leads, and its log is different.", leader=leader)

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """If a follower gets an entry while other nodes replace theirs with it, show this follower in the same beat.

        Otherwise the leader would seem to leave out a node that has nothing to delete.
        """
        walk, last = self.walk, self.walk.beats[-1] if self.walk.beats else None
        if not isinstance(last, Deletion) or last.at_us != walk.now_us or walk.before.role is LEADER:
            return
        node = walk.cluster.nodes[event.node]
        is_same_entry = node.leader == last.node and [it.index for it in appended_by(event)] == [last.index]
        if is_same_entry and node.name not in last.nodes:
            last.also_storing.append(node.name)
            last.position = walk.position  # The beat's last picture must include this node's new entry.


def _name_of(lost: list[Entry], count: int, first_index: int) -> str:
    """Return the name for `count` deleted entries. `lost` has the important ones, and is empty if they are unknown."""
    if not lost:
        return tr("all entries from entry {from_index} on", from_index=first_index)
    if lost[0].kind == "config":
        return tr("entry {index} (a list of voters)", index=lost[0].index)
    return tr("{count} entries", count=count) if len(lost) > NAMED_ENTRIES else listed(distinct_names(lost))


def _sentence(nodes: list[str], what: str, *, is_number: bool = False) -> str:
    several = tr("{who} each delete {what}.") if is_number else tr("{who} delete {what}.")
    text = several if len(nodes) > 1 else tr("{who} deletes {what}.")
    return text.format(who=list_or_count(nodes), what=what)


def _other_copies(lost: list[Entry], leader: Node | None) -> list[str]:
    """Return the names of the leader's entries that have the same request as one of the lost entries."""
    requests = {(it.client, it.sequence) for it in lost if it.client}
    if leader is None or not requests:
        return []
    return list(dict.fromkeys(entry_name(it) for it in leader.log if (it.client, it.sequence) in requests))
