"""Find the beats about log entries: how nodes store, send, commit and delete them, and how snapshots replace them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.core.origin import OWN_RAFT
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import (
    config_of,
    enough,
    has_stopped_leading,
    loses_all,
    own_copy,
    reached,
    runs,
    share_in_words,
    weakest,
)
from raftlab.scene.words import entry_name, list_or_count, subject
from raftlab.view.message_words import indices
from raftlab.view.quorum import count_words, is_quorum, need_words, voters_of

if TYPE_CHECKING:
    from raftlab.core.log import Entry
    from raftlab.core.model import Config, Node
    from raftlab.core.settings import Parameters
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Walk

_OF_NODES: Final = (
    tr("{needed_share} nodes are a majority."),
    tr("{share} nodes have confirmed entry {index}."),
    tr("{needed_share} nodes are enough to commit {what}."),
)
_OF_VOTERS: Final = (
    tr("{needed_share} voters are a majority."),
    tr("{share} voters have confirmed entry {index}."),
    tr("{needed_share} voters are enough to commit {what}."),
)
"""Learners don't count for a majority. So if a cluster has learners, the sentences say "voters" instead of "nodes"."""


class Entries:
    """Observes the logs of all nodes, and creates beats about their entries."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        # `_waiting` maps an uncommitted entry's (index, term) to (leader, entry, position of the storing event).
        self._waiting: dict[tuple[int, int], tuple[str, Entry, int]] = {}
        for node in walk.cluster.nodes.values():  # A story can begin while entries wait for their commit.
            if node.log.last_index is not UNKNOWN and walk.timeline.header.is_simulation:
                for entry in node.log.between(walk.commits.highest + 1, node.log.last_index):
                    if entry.kind == "normal":
                        self._waiting[entry.index, entry.term] = (node.name, entry, walk.start - 1)
        self._last_situation = -1  # This is the value of `walk.situation` at the last commit that got its own beat.
        self._more: Beat | None = None  # This beat counts the later commits that need no beat of their own.
        # `_stored` has the position and the term at which each follower last got entries, and these entries.
        self._stored: dict[str, tuple[int, int, tuple[Entry, ...]]] = {}
        # `_missing` maps a node that is catching up to (its old last index, the start position, its leader).
        self._missing: dict[str, tuple[int, int, str]] = {}
        self.handlers: dict[type[e.Event], Any] = {
            e.EntryAppended: self.store,
            e.EntriesAppended: self.store,
            e.CommitAdvanced: self.commit,
            e.EntryApplied: self.apply,
            e.EntriesApplied: self.apply,
            e.ProgressChanged: self.progress,
            e.AppendRefused: self.refuse,
            e.LogTruncated: self.delete,
            e.SnapshotTaken: self.take_snapshot,
            e.SnapshotInstalled: self.install_snapshot,
            e.MessageSent: self.send,
        }

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Record that a leader stores new entries, or that a follower receives entries."""
        entries = event.entries if isinstance(event, e.EntriesAppended) else (event.entry,)
        node = self.walk.cluster.nodes[event.node]
        if self.walk.before.role is LEADER:
            for entry in entries:
                if entry.kind == "normal" and entry.term == node.current_term:
                    self._waiting[entry.index, entry.term] = (node.name, entry, self.walk.position)
            if entries[-1].kind == "normal":
                self._blocked(node, entries[-1])
            return
        self._stored[node.name] = (self.walk.position, node.current_term, entries)
        self._join_deletion(node, entries)
        if node.name in self.walk.returned:
            self._catch_up(node)

    def _join_deletion(self, node: Node, entries: tuple[Entry, ...]) -> None:
        """If a node gets an entry while other nodes replace theirs with it, show this node in the same beat.

        Otherwise the leader would seem to leave out a node that has nothing to delete.
        """
        walk = self.walk
        drop = walk.beats[-1] if walk.beats else None
        if drop is None or not drop.is_about("log.drop") or drop.at_us != walk.now_us or node.name in drop.nodes:
            return
        if node.leader == drop.node and [it.index for it in entries] == [drop.index]:
            drop.also_storing.append(node.name)
            drop.position = walk.position  # The beat's last picture must include this node's new entry.

    def _blocked(self, leader: Node, entry: Entry) -> None:
        """Add a beat if a leader can't commit its new entry, because it reaches too few voters."""
        walk, name = self.walk, leader.name
        near, config = reached(walk.cluster, name), config_of(walk.cluster, name)
        near = [it for it in near if it == name or walk.cluster.nodes[it].stalled_us <= walk.now_us]
        link = walk.cluster.link
        near = [it for it in near if it == name or not (loses_all(link(name, it)) or loses_all(link(it, name)))]
        if is_quorum(config, near):
            return
        parameters = walk.cluster.parameters
        # When the leader sends a new entry, this can add beats about its older entries. They show no new event.
        last = next((it for it in reversed(walk.beats) if not it.is_about("entry.old", "entry.copy")), None)
        if last is not None and last.is_about("entry.wait") and last.node == name:
            # Several waiting entries in a row share one beat. It moves to the last of them.
            last.entries.append(entry)
            last.draft_sentence, last.draft_reason = _wait_words(name, last.entries, near, config, parameters)
            last.position, last.at_us = walk.position, walk.now_us
        elif not walk.has("entry.wait", node=name, situation=walk.situation):
            others = [other for other in near if other != name]
            text, because = _wait_words(name, [entry], near, config, parameters)
            asked = [it for it in walk.noted("client.ask")[-1:] if it.at_us == walk.now_us]
            walk.note(
                "entry.wait",
                client=asked[0].client if asked and asked[0].node == name else "",
                node=name,
                entries=[entry],
                nodes=others,
                situation=walk.situation,
                index=entry.index,
                draft_sentence=text,
                draft_reason=because,
            )

    def _catch_up(self, node: Node) -> None:
        """Add a beat when a node that has missed entries has caught up with its leader."""
        walk = self.walk
        leader = walk.cluster.leader()
        if leader is None or leader.log.last_index is UNKNOWN or walk.before.last_index is UNKNOWN:
            return
        if node.leader not in (None, UNKNOWN, leader.name):  # These entries are from an old leader.
            self._missing.pop(node.name, None)
            return
        self._missing.setdefault(node.name, (walk.before.last_index, walk.position - 1, leader.name))
        missed = min(walk.returned[node.name], leader.log.last_index)
        if node.log.last_index < max(missed, leader.log.last_index - 1):
            return
        last_index, start, sender = self._missing.pop(node.name)
        count = node.log.last_index - last_index
        del walk.returned[node.name]
        if sender != leader.name:  # Two different leaders have sent the entries.
            return
        replaced = [beat for beat in walk.noted("log.drop")[-4:] if node.name in beat.nodes]
        # One entry is normal copying. After a deletion, its beat has already shown the leader's entries.
        if count < 2 or last_index >= missed or any(walk.now_us - beat.at_us < 200_000 for beat in replaced):
            return
        beats = [beat for beat in walk.beats[-3:] if beat.is_about("log.catchup") and beat.node == leader.name]
        if beats:
            _add_node(beats[0], node.name, walk.position)
            beats[0].entries_per_node[node.name] = count
        else:
            walk.note(
                "log.catchup", node=leader.name, who=node.name, nodes=[node.name], action_start=start,
                count=count, entries_per_node={node.name: count}, index=node.log.last_index,
            )  # fmt: skip

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add beats for the client entries that a leader commits."""
        walk = self.walk
        leader = walk.cluster.nodes[event.node]
        if event.index is UNKNOWN or walk.before.role is not LEADER:
            return
        for beat in [it for it in walk.noted("entry.old") if it.node == leader.name]:
            if beat.index <= event.index:  # The same leader commits the old entry after all.
                walk.forget(beat)
        done = [(at, term) for at, term in self._waiting if at <= event.index and leader.log.term_at(at) == term]
        for key in sorted(done):
            _, entry, position = self._waiting.pop(key)
            # Skip an entry if it is older than the story and is committed together with an entry of a higher term.
            if position >= walk.start or entry.term == max(done)[1]:
                self._note_commit(leader, entry, position)

    def _older_commits(self, leader: Node) -> str:
        """Say that the leader commits an entry of its own term. Name the older entries that this commits, too."""
        walk, term = self.walk, leader.current_term
        new = (it for it in leader.log if not walk.commits.has(it.index, it.term, walk.position - 1))
        older = [it for it in new if it.term != term]
        text = tr("{leader} commits an entry of term {term}.", leader=leader.name, term=term)
        if not older:
            return tr("All earlier entries are committed, too.")
        names = listed([entry_name(it) for it in older]) if len(older) < 3 else indices(older[0].index, older[-1].index)
        return sentences(text, tr("This also commits the older {entries}.", entries=names))

    def _note_commit(self, leader: Node, entry: Entry, stored_at: int) -> None:
        """Add the beats of a commit.

        The first commit of a run gets up to three beats. The first commit after a fault or a new leader gets one beat.
        Later commits are only counted.
        """
        walk = self.walk
        config = config_of(walk.cluster, leader.name)
        voters = voters_of(config)
        have = [name for name in own_copy(leader, entry.index) if name in voters]
        progress = leader.progress.items()
        have += [name for name, it in progress if name in voters and _matches(it.match_index, entry.index)]
        if walk.timeline.header.source == OWN_RAFT:
            # A recording has no confirmations, so we look for the entry in the logs.
            logs = {name: it.log for name, it in walk.cluster.nodes.items() if name != leader.name}
            have = [leader.name, *(it for it in logs if logs[it].term_at(entry.index) == entry.term)]
        others = [name for name in have if name != leader.name]
        facts: dict[str, Any] = {
            "action_start": stored_at, "node": leader.name, "what": entry_name(entry), "index": entry.index,
            "voters": have, "needed_share": need_words(config), "share": count_words(config, have),
            "has_majority": is_quorum(config, have), "is_alone": set(voters) == {leader.name},
        }  # fmt: skip
        if stored_at < walk.start or walk.has("entry.wait", index=entry.index, node=leader.name):
            # This entry has waited. Its picture continues after the repair, and keeps the earlier confirmations.
            facts["resume_position"] = max([stored_at, *walk.actions[-1:]])
        majority, confirmed, can_commit = (it.format(**facts) for it in (_OF_VOTERS if config.learners else _OF_NODES))
        is_own = entry.term == leader.current_term
        near = reached(walk.cluster, leader.name)
        gone = [name for name in others if name not in near]
        if is_own and gone and walk.timeline.header.source != OWN_RAFT:
            because = tr("{node} can't reach {nodes} now. But {nodes} had already sent a confirmation.")
            because = because.format(node=leader.name, nodes=list_or_count(gone))
            if not walk.has("entry.commit"):
                walk.note("entry.commit", **facts, draft_reason=because, situation=walk.situation)
            elif not any(walk.has(kind, situation=walk.situation) for kind in ("entry.commit", "entry.can")):
                text = tr("{node} commits {what}.").format(**facts)
                walk.note(
                    "entry.can",
                    **facts,
                    nodes=others,
                    draft_sentence=text,
                    draft_reason=because,
                    situation=walk.situation,
                )
        elif not walk.has("entry.commit"):
            is_sent_at_once = not (walk.cluster.parameters.batch_delay_us or walk.has("entry.wait", index=entry.index))
            if is_own and is_sent_at_once and others and stored_at >= walk.start:
                walk.note("entry.send", stored_at, **facts)
                itself = tr("{leader} counts itself, too.", leader=leader.name) if leader.name in have else ""
                because = sentences(itself, majority)
                if len(have) > len(enough(config, have)):
                    because = sentences(itself, tr("So the entry has more copies than it needs."), can_commit)
                walk.note("entry.yes", walk.position - 1, **facts, **subject(others), draft_reason=because)
            because = confirmed
            known = walk.timeline.state(walk.position - 1).nodes[leader.name].commit_index
            older = () if known is UNKNOWN else leader.log.between(max(known + 1, entry.index - 1), entry.index)
            with_older = not is_own or any(it.term != entry.term for it in older)
            if with_older:
                # For an entry of an older term, a majority isn't enough for a commit (5.4.2).
                because = self._older_commits(leader)
            walk.note("entry.commit", **facts, draft_reason=because, commits_older=with_older)
            self._last_situation, self._more = walk.situation, None
        elif is_own and (self._last_situation != walk.situation or self._is_users_first(entry, stored_at)):
            because = can_commit
            if config.outgoing:
                because = tr("A majority of the old voters and a majority of the new voters have sent a confirmation.")
            # Log files don't always say who has confirmed an entry.
            confirm = tr_count("{nodes} confirms it.", "{nodes} confirm it.", len(others), nodes=list_or_count(others))
            sends = tr("{leader} sends {entries}.", leader=leader.name, entries=entry_name(entry))
            text = sentences(sends, confirm if others else tr("A majority confirms it."))
            walk.note("entry.can", **facts, nodes=others, draft_sentence=text, draft_reason=because)
            self._last_situation, self._more = walk.situation, None
        elif not is_own:
            return  # An entry of an older term isn't committed "in the same way" (5.4.2).
        elif self._more is not None:
            self._more.count, self._more.index = self._more.count + 1, entry.index
            self._more.draft_sentence = tr(
                "The leader commits {count} more entries in the same way.", count=self._more.count
            )
            self._more.position, self._more.at_us = walk.position, walk.now_us
        else:
            self._more = walk.note(
                "entry.more", count=1, draft_sentence=tr("{node} commits {what}, too.").format(**facts), **facts
            )

    def _is_users_first(self, entry: Entry, stored_at: int) -> bool:
        """Return whether this is the user's new entry, and all commit beats so far are about entries before it."""
        walk = self.walk
        commits = [*walk.noted("entry.commit"), *walk.noted("entry.can")]
        if stored_at < walk.start or any(it.action_start >= walk.start for it in commits):
            return False
        asked = (walk.timeline.event(at) for at in walk.timeline.postings("ClientAsked") if walk.start <= at)
        return any(isinstance(it, e.ClientAsked) and (it.client, it.text) == ("you", entry.text) for it in asked)

    def apply(self, event: e.EntryApplied | e.EntriesApplied) -> None:
        """Add a beat the first time that a leader skips an entry because the entry repeats an earlier request."""
        node = self.walk.cluster.nodes[event.node]
        if node.role is not LEADER or not self.walk.timeline.header.is_simulation:
            return
        results = event.results if isinstance(event, e.EntriesApplied) else (event.result,)
        for index, result in enumerate(results, node.last_applied - len(results) + 1):
            entry = node.log.entry(index) if result is not UNKNOWN and result.outcome == "repeated" else None
            if entry is not None and entry_name(entry) == f"`{entry.text}`":
                request = (entry.client, entry.sequence)
                if any((it.client, it.sequence) == request for it in node.log if it.index < index):
                    self.walk.once("entry.twice", node=node.name, what=entry_name(entry))

    def progress(self, event: e.ProgressChanged) -> None:
        """Add a beat if a majority has an entry of an older term, but the leader can't commit it (Figure 8)."""
        walk = self.walk
        leader = walk.cluster.nodes[event.node]
        index = event.match_index
        if walk.before.role is not LEADER or leader.commit_index is UNKNOWN or index is UNKNOWN:
            return
        entry = leader.log.entry(index) if index > leader.commit_index else None
        if entry is None or entry.kind != "normal" or entry.term >= leader.current_term:
            return
        config = config_of(walk.cluster, leader.name)
        have = [leader.name, *(name for name, it in leader.progress.items() if _matches(it.match_index, index))]
        have = [name for name in have if name in voters_of(config)]
        enough = is_quorum(config, have)
        is_known = walk.commits.has(index, entry.term) or walk.has("entry.old", index=index, node=leader.name)
        if enough and not is_known:
            # Some nodes may have the entry although the leader doesn't know this yet.
            logs = {name: walk.cluster.nodes[name].log for name in voters_of(config) if name not in have}
            have += [
                name for name, log in logs.items() if log.last_index is not UNKNOWN and log.term_at(index) == entry.term
            ]
            stored_at, term, sent = self._stored.get(event.peer, (0, 0, ()))
            is_shown = any(event.peer in it.nodes and it.index <= index for it in walk.noted("log.drop"))
            is_shown |= any(it.action_start <= stored_at <= it.position for it in walk.noted("log.drop"))
            is_shown |= any(it.action_start <= stored_at <= it.position for it in walk.noted("log.catchup"))
            if term == leader.current_term and not is_shown:  # Show the entry's arrival only once.
                what = indices(sent[0].index, sent[-1].index) if len(sent) > 3 else listed(map(entry_name, sent))
                # Other nodes can get the same entries, with no beat in between.
                last = max((it.position for it in walk.beats), default=0)
                stores = {name: it[0] for name, it in self._stored.items() if it[1:] == (term, sent) and it[0] > last}
                stores[event.peer] = stored_at
                walk.note(
                    "entry.copy", max(stores.values()), node=leader.name, who=list_or_count(sorted(stores)),
                    nodes=sorted(stores), action_start=min(stores.values()), what=what, index=index,
                    term=leader.current_term,
                )  # fmt: skip
            first = tr("First, a majority must store an entry of {leader}'s own term.", leader=leader.name)
            because = sentences(tr("Entry {index} is from term {term}.", index=index, term=entry.term), first)
            if self._can_be_replaced(entry, config):
                because = tr(
                    "{leader} leads term {current_term}, but entry {index} is from term {term}. "
                    "A new leader could replace it.",
                    leader=leader.name,
                    current_term=leader.current_term,
                    index=index,
                    term=entry.term,
                )
            copies = count_words(config, have)
            text = tr("{copies} nodes have {what}. It is still not committed.")
            if config.learners:
                text = tr("{copies} voters have {what}. It is still not committed.")
            walk.note(
                "entry.old", node=leader.name, index=index, voters=have, term=leader.current_term,
                entry_term=entry.term, draft_reason=because,
                draft_sentence=text.format(what=entry_name(entry), copies=copies),
            )  # fmt: skip

    def _can_be_replaced(self, entry: Entry, config: Config) -> bool:
        """Return whether a voter that lacks this entry could win an election with its log."""
        logs = {name: self.walk.cluster.nodes[name].log for name in voters_of(config)}
        ends = {name: (log.last_term, log.last_index) for name, log in logs.items() if log.last_index is not UNKNOWN}
        return any(
            logs[name].term_at(entry.index) != entry.term
            and is_quorum(config, [other for other, its_end in ends.items() if its_end <= end])
            for name, end in ends.items()
        )

    def refuse(self, event: e.AppendRefused) -> None:
        """Add a beat if a follower refuses entries because its log doesn't match the leader's log."""
        walk = self.walk
        if event.reason == "log" and not walk.has("log.refuse", situation=walk.situation):
            walk.note("log.refuse", **subject([str(event.node)]), node=event.leader, situation=walk.situation)

    def delete(self, event: e.LogTruncated) -> None:
        """Add a beat when a follower deletes entries that conflict with the leader's log."""
        walk, name = self.walk, str(event.node)
        deleted = walk.before.deleted
        lost = [entry for entry in deleted if entry.kind == "normal"]
        lost = lost or [entry for entry in deleted if entry.kind == "config"][:1]
        if deleted and not lost:
            return
        if not lost:
            what = tr("all entries from entry {from_index} on", from_index=event.from_index)
        elif lost[0].kind == "config":
            what = tr("entry {index} with its list of voters", index=lost[0].index)
        elif len(lost) > 2:
            what = tr("{count} entries", count=len(deleted))
        else:
            what = list_or_count([entry_name(it) for it in lost])
        walk.note_return(name)
        beats = [beat for beat in walk.beats[-4:] if beat.is_about("log.drop") and beat.what == what]
        beats = [beat for beat in beats if beat.position > max(walk.actions[-1:], default=0)]
        if beats:
            _add_node(beats[0], name, walk.position)
            return
        was = tr_count("No leader has committed it.", "No leader has committed them.", len(lost)) if lost else ""
        if is_committed := any(walk.commits.has(entry.index, entry.term) for entry in lost):
            was = tr_count(
                "But a leader had committed it.", "But a leader had committed at least one of them.", len(lost)
            )
        leader = walk.cluster.nodes[name].leader or getattr(walk.cluster.leader(), "name", tr("the new leader"))
        because = sentences(was, tr("{leader} leads, and its log is different.", leader=leader))
        rival = walk.cluster.nodes[leader].log.entry(event.from_index) if leader in walk.cluster.nodes else None
        if rival and deleted and rival.term != deleted[0].term:
            text = tr("{leader} leads, and has a different entry {index}.", leader=leader, index=rival.index)
            because = sentences(was, text)
        if has_stopped_leading(walk.cluster, leader):
            because = was
        if not is_committed and (copies := _other_copies(lost, walk.cluster.nodes.get(leader))):
            was = tr_count(
                "No leader has committed the deleted entry.", "No leader has committed the deleted entries.", len(lost)
            )
            because = sentences(was, tr("But {leader} has another copy of {what}.", leader=leader, what=copies))
        crossed_out = tuple((it.index, it.term) for it in deleted if it.kind in ("normal", "config"))
        beat = walk.note(
            "log.drop", who=name, nodes=[name], what=what, draft_reason=because, node=leader,
            action_start=walk.position, index=event.from_index, deleted=crossed_out, was_committed=is_committed,
        )  # fmt: skip
        if walk.cluster.off:  # Perhaps there are two leaders. So say only whether the entries were committed.
            beat.reason = was

    def take_snapshot(self, event: e.SnapshotTaken) -> None:
        """Add a beat for the first snapshot that replaces entries in a log."""
        index = event.index if event.compacted_index is UNKNOWN else event.compacted_index
        if index:  # The index is 0 if the log keeps all its entries.
            self.walk.once("snap.take", node=event.node, index=index)

    def send(self, event: e.MessageSent) -> None:
        """Add a beat if the message is a snapshot for a running node."""
        walk, message = self.walk, event.message
        if not (isinstance(message, m.InstallSnapshot) and runs(walk.cluster, event.to)):
            return
        if not walk.has("snap.send", target=event.to, situation=walk.situation):
            walk.note("snap.send", node=event.node, target=event.to, index=message.last_index, situation=walk.situation)

    def install_snapshot(self, event: e.SnapshotInstalled) -> None:
        """Add a beat when a follower installs a snapshot."""
        self._missing.pop(str(event.node), None)  # The node gets its missing entries from the snapshot instead.
        self.walk.note("snap.have", node=event.node, index=event.index)


def _wait_words(
    leader: str, entries: list[Entry], near: list[str], config: Config, parameters: Parameters
) -> tuple[str, str]:
    """Return the sentence and the reason for a leader that reaches too few nodes to commit its entries."""
    what = (
        tr("{count} entries", count=len(entries))
        if len(entries) > 2
        else list_or_count([entry_name(it) for it in entries])
    )
    text = tr("{leader} sends {what}, but nobody can answer.", leader=leader, what=what)
    # With these settings, the leader perhaps never sends some of the entries.
    if parameters.batch_delay_us or parameters.max_inflight or len(entries) > parameters.max_entries_per_message:
        text = tr("{leader} stores {what}, but too few voters can answer.", leader=leader, what=what)
    elif others := [name for name in near if name != leader]:
        text = tr(
            "{leader} sends {what}, but only {nodes} can answer.", leader=leader, what=what, nodes=list_or_count(others)
        )
    count, total, group = weakest(config, near)
    share = share_in_words(count, total, group or ("voters" if config.learners else "nodes"))
    if len(entries) == 1:
        because = tr_count(
            "{share} is not a majority, so {leader} can't commit it.",
            "{share} are not a majority, so {leader} can't commit it.",
            count,
            share=share,
            leader=leader,
        )
    else:
        because = tr_count(
            "{share} is not a majority, so {leader} can't commit them.",
            "{share} are not a majority, so {leader} can't commit them.",
            count,
            share=share,
            leader=leader,
        )
    return text, because


def _other_copies(lost: list[Entry], leader: Node | None) -> str:
    """Name the deleted entries whose request is in the leader's log, too. Return "" if there are none."""
    requests = {(it.client, it.sequence) for it in lost if it.client}
    if leader is None or not requests:
        return ""
    names = list(dict.fromkeys(entry_name(it) for it in leader.log if (it.client, it.sequence) in requests))
    if len(names) > 2:
        return tr("{count} entries", count=len(names))
    return listed(names) if names else ""


def _matches(match_index: int, index: int) -> bool:
    return match_index is not UNKNOWN and match_index >= index


def _add_node(beat: Beat, name: str, position: int) -> None:
    """Add a node to the nodes that a beat is about, and move the beat to `position`."""
    if name not in beat.nodes:
        beat.nodes.append(name)
    beat.position = position
    beat.who = list_or_count(beat.nodes)
