"""Find the beats in which a leader commits the entries of clients."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import AppendEntriesReply
from raftlab.core.model import LEADER
from raftlab.core.quorum import voters_of
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import config_of, confirmed_by, enough, own_copy, reached
from raftlab.scene.story.beat import Beat, Draft, Look, Wording
from raftlab.scene.story.beat_families import Commit, WaitingEntries
from raftlab.scene.story.entries.blocked import NAMED_ENTRIES
from raftlab.scene.words import distinct_names, entry_name, list_or_count, older_is_safe
from raftlab.trace.looking_back import Past
from raftlab.view.message_words import indices
from raftlab.view.voter_words import need_words

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.log import Entry, Log
    from raftlab.core.model import Config, Node
    from raftlab.scene.story.walk import Handlers, Walk


class _Stored(NamedTuple):
    """An entry that waits for its commit. A leader has stored it at `position`, or before the story began."""

    entry: Entry
    position: int


class NewCommits:
    """Creates the beats for commits. The more commits the viewer has seen, the fewer beats the next one gets:

    1. The first commit of a story gets up to three beats: "entry.send", "entry.yes" and "entry.commit".
    2. The first commit in a new situation gets one beat: "entry.can".
    3. All further commits in this situation share one beat that counts them: "entry.more".

    A commit surprises viewers if it counts an unreachable voter, or a voter without the entry. So such a commit gets a
    beat with its own reason instead.
    """

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._waiting: dict[tuple[int, int], _Stored] = {}  # by index and term
        for node in walk.cluster.nodes.values():  # A story can begin while entries wait for their commit.
            if node.log.last_index is not UNKNOWN and walk.timeline.header.is_simulation:
                self._wait_for(node.log.between(walk.commits.highest + 1, node.log.last_index), walk.start - 1)
        self._shown_situation = -1  # This is `walk.situation` at the last commit of case 1 or 2.
        self._more: Commit | None = None  # This beat counts the commits since then.
        self._lost_voters_situation = -1  # This is `walk.situation` at the last commit with unreachable voters.
        self.handlers: Handlers = {
            e.EntryAppended: self.store,
            e.EntriesAppended: self.store,
            e.CommitAdvanced: self.commit,
            e.EntryApplied: self.apply,
            e.EntriesApplied: self.apply,
        }

    def _wait_for(self, entries: Iterable[Entry], position: int) -> None:
        for entry in entries:
            if entry.kind == "normal":
                self._waiting[entry.index, entry.term] = _Stored(entry, position)

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Remember the entries that a leader stores in its own term."""
        if self.walk.before.role is LEADER:
            term = self.walk.cluster.nodes[event.node].current_term
            self._wait_for((it for it in appended_by(event) if it.term == term), self.walk.position)

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add beats for the client entries that a leader commits."""
        walk, leader = self.walk, self.walk.cluster.nodes[event.node]
        if event.index is UNKNOWN or walk.before.role is not LEADER:
            return
        keys = sorted((at, term) for at, term in self._waiting if at <= event.index and leader.log.term_at(at) == term)
        done = [self._waiting.pop(key) for key in keys]
        for entry, position in done:
            # A lesson tells only the entries of the highest term, because their commit causes the older ones.
            if walk.start == 0 or entry.term == done[-1].entry.term:
                self._note_commit(leader, entry, self._describe(leader, entry, position))

    def _describe(self, leader: Node, entry: Entry, stored_at: int) -> Commit:
        """Return a beat with the facts of a commit. It has no words yet, and the walk doesn't have it yet."""
        walk, config = self.walk, config_of(self.walk.cluster, leader.name)
        commit = Commit(
            "entry.commit", *walk.now, node=leader.name, action_start=stored_at, index=entry.index,
            what=entry_name(entry), config=config, voters=self._counted_copies(leader, entry, config),
        )  # fmt: skip
        commit.has_non_voters = bool(config.learners) or len(voters_of(config)) < len(walk.cluster.nodes)
        # A lesson tells only a part of a run, and each result matters there. A whole run can have too many.
        commit.has_own_result = walk.start > 0 and entry.text.startswith(("if ", "lease revoke"))  # not translated
        blocked = walk.noted("entry.wait", WaitingEntries)
        if stored_at < walk.start or any((it.index, it.node) == (entry.index, leader.name) for it in blocked):
            # This entry has waited. Its picture continues after the repair, and keeps the earlier confirmations.
            commit.resume_position = max(stored_at, walk.last_fault)
        return commit

    def _counted_copies(self, leader: Node, entry: Entry, config: Config) -> list[str]:
        """Return the nodes whose copies of the entry count for its commit. If the leader counts, it comes first."""
        if self.walk.timeline.header.is_own_raft:  # A recording has no confirmations, so we look at the logs.
            others = (it for it in self.walk.cluster.nodes.values() if it is not leader)
            return [leader.name, *(it.name for it in others if it.log.term_at(entry.index) == entry.term)]
        voters = voters_of(config)
        return [name for name in (*own_copy(leader, entry.index), *confirmed_by(leader, entry.index)) if name in voters]

    def _note_commit(self, leader: Node, entry: Entry, commit: Commit) -> None:
        """Choose the case for a commit, and add its beats."""
        walk, is_own_term = self.walk, entry.term == leader.current_term
        if lacking := self._without_entry(commit, entry):
            text = tr_count(
                "{node} counts {nodes}, but {nodes} doesn't have this entry.",
                "{node} counts {nodes}, but {nodes} don't have this entry.",
                len(lacking),
                node=commit.node,
                nodes=list_or_count(lacking),
            )
            commit.kind = "entry.can" if walk.has("entry.commit") else "entry.commit"
            commit.draft = replace(_commit_draft(commit, ""), sure_reason=text)
            walk.note_once_per_situation(commit, commit.node)
        elif is_own_term and (gone := self._unreachable(commit)):
            self._note_with_lost_voters(commit, gone)
        elif not walk.has("entry.commit"):
            self._note_first(leader, entry, commit)
            self._shown_situation, self._more = walk.situation, None
        elif not is_own_term:
            return  # An entry of an older term isn't committed "in the same way" (5.4.2).
        elif self._shown_situation != walk.situation or self._is_users_first(entry, commit) or commit.has_own_result:
            walk.note(replace(commit, kind="entry.can", draft=_whole_commit_draft(commit)))
            self._shown_situation, self._more = walk.situation, None
        else:
            self._count(commit)

    def _without_entry(self, commit: Commit, entry: Entry) -> list[str]:
        """Return the followers that the leader counts although they lack the entry. A broken rule can cause this."""
        cluster = self.walk.cluster
        logs = {name: cluster.nodes[name].log for name in commit.followers} if cluster.off else {}
        return [it for it, log in logs.items() if log.snapshot_index < entry.index and log.entry(entry.index) != entry]

    def _unreachable(self, commit: Commit) -> list[str]:
        """Return the followers that have confirmed the entry, but that the leader can't reach any more."""
        if self.walk.timeline.header.is_own_raft:
            return []
        reachable = reached(self.walk.cluster, commit.node)
        return [name for name in commit.followers if name not in reachable]

    def _note_with_lost_voters(self, commit: Commit, gone: list[str]) -> None:
        """Add a beat for the situation's first commit that counts nodes that are now crashed or cut off."""
        if self._lost_voters_situation == self.walk.situation:
            return
        self._lost_voters_situation = self.walk.situation
        because = tr("{node} can't reach {nodes} now. But {nodes} had already sent a confirmation.")
        commit.kind = "entry.can" if self.walk.has("entry.commit") else "entry.commit"
        commit.draft = _commit_draft(commit, because.format(node=commit.node, nodes=list_or_count(gone)))
        if self.walk.cluster.off and all(self._has_confirmed(name, commit) for name in gone):
            commit.draft = replace(commit.draft, sure_reason=commit.draft.reason)
        self.walk.note(commit)

    def _has_confirmed(self, name: str, commit: Commit) -> bool:
        """Return whether a follower's last answer was a confirmation. With a rule off, a refusal can count, too."""
        arrivals = Past(self.walk.timeline, commit.position).back(e.MessageReceived, node=commit.node)
        messages = (it.message for _, it in arrivals if it.sender == name)
        return next((it.success for it in messages if isinstance(it, AppendEntriesReply)), False)

    def _note_first(self, leader: Node, entry: Entry, commit: Commit) -> None:
        """Add the beats of the story's first commit. If the entry has come straight through, show its whole way."""
        walk, is_own_term = self.walk, entry.term == leader.current_term
        was_blocked = any(it.index == entry.index for it in walk.noted("entry.wait", WaitingEntries))
        is_sent_at_once = not (was_blocked or walk.cluster.parameters.batch_delay_us)
        if is_own_term and is_sent_at_once and commit.followers and commit.action_start >= walk.start:
            self._note_part(commit, "entry.send", commit.action_start, _send_draft(commit))
            self._note_part(commit, "entry.yes", walk.position - 1, _confirm_draft(commit))
        # If the previous entry is from another term and wasn't committed before, this commit includes an older term.
        old_commit_index = walk.timeline.state(walk.position - 1).nodes[leader.name].commit_index
        is_previous_new = old_commit_index is not UNKNOWN and old_commit_index < entry.index - 1
        previous = leader.log.entry(entry.index - 1) if is_previous_new else None
        commit.commits_older = not is_own_term or (previous is not None and previous.term != entry.term)
        # For an entry of an older term, a majority isn't enough for a commit (5.4.2).
        commit.draft = _commit_draft(
            commit, self._older_commits(leader, entry) if commit.commits_older else confirmed_copies(commit)
        )
        walk.note(commit)

    def _note_part(self, commit: Commit, kind: str, position: int, draft: Draft) -> None:
        """Add a beat for an earlier moment on the way to this commit."""
        at_us = self.walk.timeline.time_of(position)
        # The copy needs its own wording and look, because an author can change them for each beat.
        self.walk.note(
            replace(commit, kind=kind, position=position, at_us=at_us, draft=draft, wording=Wording(), look=Look())
        )

    def _older_commits(self, leader: Node, entry: Entry) -> str:
        """Say that a majority has an entry of the leader's term. Name the older entries that this commits, too."""
        walk, term = self.walk, leader.current_term
        older = [
            it for it in leader.log if it.term != term and not walk.commits.has(it.index, it.term, walk.position - 1)
        ]
        if not older:
            return tr("All earlier entries are committed, too.")
        if entry in older:  # A second name would look like a second entry.
            return older_is_safe(term)
        names = indices(older[0].index, older[-1].index)
        if len(older) <= NAMED_ENTRIES:  # The beat's sentence names `entry`, so the older entries need other names.
            names = listed(distinct_names([*older, entry])[:-1])
        text = tr("A majority has a new entry of term {term}.", term=term)
        return sentences(text, tr("This also commits the older {entries}.", entries=names))

    def _is_users_first(self, entry: Entry, commit: Commit) -> bool:
        """Return whether this is the user's new entry, and all commit beats so far are about entries before it."""
        walk = self.walk
        earlier = [*walk.noted("entry.commit", Commit), *walk.noted("entry.can", Commit)]
        if commit.action_start < walk.start or any(it.action_start >= walk.start for it in earlier):
            return False
        asked = (walk.timeline.event(at) for at in walk.timeline.postings("ClientAsked") if walk.start <= at)
        return any(isinstance(it, e.ClientAsked) and (it.client, it.text) == ("you", entry.text) for it in asked)

    def _count(self, commit: Commit) -> None:
        """Count a commit in the beat "entry.more". That beat moves to the newest commit."""
        if (more := self._more) is None:
            draft = Draft(tr("{node} commits {what}, too.", node=commit.node, what=commit.what))
            self._more = self.walk.note(replace(commit, kind="entry.more", draft=draft))
            return
        more.count, more.index = more.count + 1, commit.index
        more.position, more.at_us = self.walk.now
        more.draft = Draft(tr("The leader commits {count} more entries in the same way.", count=more.count))

    def apply(self, event: e.EntryApplied | e.EntriesApplied) -> None:
        """Add a beat the first time that a leader skips an entry because the entry repeats an earlier request."""
        walk, node = self.walk, self.walk.cluster.nodes[event.node]
        if node.role is not LEADER or not walk.timeline.header.is_simulation:
            return
        results = event.results if isinstance(event, e.EntriesApplied) else (event.result,)
        for index, result in enumerate(results, node.last_applied - len(results) + 1):
            entry = node.log.entry(index) if result is not UNKNOWN and result.outcome == "repeated" else None
            if entry is not None and _is_visible_repetition(entry, node.log):
                text = tr("The log repeats {what}. The command runs only once.", what=entry_name(entry))
                because = tr("The client sent this request several times, with the same request number.")
                walk.note_once(Beat("entry.twice", *walk.now, node=node.name, draft=Draft(text, because)))


def _is_visible_repetition(entry: Entry, log: Log) -> bool:
    """Return whether the log still has an earlier entry of the same request, and a caption can quote the command."""
    is_quoted = entry_name(entry) == f"`{entry.text}`"
    request = (entry.client, entry.sequence)
    return is_quoted and any((it.client, it.sequence) == request for it in log if it.index < entry.index)


def _commit_draft(commit: Commit, because: str) -> Draft:
    return Draft(tr("{node} commits {what}.", node=commit.node, what=commit.what), because)


def _send_draft(commit: Commit) -> Draft:
    return Draft(
        tr("{node} stores {what} and sends it to the others.", node=commit.node, what=commit.what),
        tr("The entry isn't committed. {node} waits for confirmations.", node=commit.node),
    )


def _confirm_draft(commit: Commit) -> Draft:
    text = tr("{leader} gets {who}'s confirmation of {what}.")
    if len(commit.followers) > 1:
        text = tr("{leader} gets confirmations of {what} from {who}.")
    itself = tr("{leader} counts itself, too.", leader=commit.node) if commit.node in commit.voters else ""
    because = _majority(commit)
    if len(commit.voters) > len(enough(commit.config, commit.voters)):
        because = sentences(tr("So the entry has more copies than it needs."), _enough_copies(commit))
    text = text.format(leader=commit.node, who=list_or_count(commit.followers), what=commit.what)
    return Draft(text, sentences(itself, because))


def _whole_commit_draft(commit: Commit) -> Draft:
    """Return the words for one beat that shows how the leader sends an entry, and how the followers confirm it."""
    sends = tr("{leader} sends {entries}.", leader=commit.node, entries=commit.what)
    confirm = tr("A majority confirms it.")  # Log files don't always say who has confirmed an entry.
    if others := commit.followers:
        confirm = tr_count("{nodes} confirms it.", "{nodes} confirm it.", len(others), nodes=list_or_count(others))
    because = _enough_copies(commit)
    if commit.config.outgoing:
        because = tr("A majority of the old voters and a majority of the new voters have sent a confirmation.")
    return Draft(sentences(sends, confirm), because)


# Only voters count for a majority. So if there are other nodes, these sentences say "voters" instead of "nodes".


def _majority(commit: Commit) -> str:
    if commit.config.outgoing:
        return tr("A majority of each list has confirmed it.")
    if commit.has_non_voters:
        return tr("{needed_share} voters are a majority.", needed_share=need_words(commit.config))
    return tr("{needed_share} nodes are a majority.", needed_share=need_words(commit.config))


def confirmed_copies(commit: Commit) -> str:
    """Say how many nodes have confirmed the entry."""
    if commit.has_non_voters or commit.config.outgoing:
        return tr("{share} voters have confirmed entry {index}.", share=commit.share, index=commit.index)
    return tr("{share} nodes have confirmed entry {index}.", share=commit.share, index=commit.index)


def _enough_copies(commit: Commit) -> str:
    text = tr("{needed_share} nodes are enough to commit {what}.")
    if commit.has_non_voters:
        text = tr("{needed_share} voters are enough to commit {what}.")
    return text.format(needed_share=need_words(commit.config), what=commit.what)
