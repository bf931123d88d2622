"""Find the beats in which a leader changes its list of voters or learners, or refuses to do so."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.configuration import config_at
from raftlab.core.model import LEADER
from raftlab.core.quorum import majority, voters_of
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.reach import commits_lists_first, confirmed_by, is_list_committed, own_copy, share_in_words
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.beat_families import ConfigEntry
from raftlab.scene.story.members.joint import JointEntry
from raftlab.scene.words import NAMED_VOTERS, list_or_count, older_is_safe

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Config
    from raftlab.scene.story.walk import Handlers, Walk


_CHANGE_REFUSED: Final = {
    "pending": tr("An earlier membership change isn't finished yet."),
    "own term": tr("It must first commit an entry of its own term."),  # not translated
    "several": tr("The leader can add or remove only one voter at a time."),
    "leader": tr("It isn't the leader."),
    "transferring": tr("It is transferring its leadership."),
    "joint": tr("An earlier membership change isn't finished yet."),
}


class Members:
    """Observes the leader's configuration, and creates beats about its changes."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._voters = walk.voters  # If the story starts in the middle of a run, the cluster already has voters.
        self._joint: JointEntry | None = None  # This entry waits for its commit.
        leader = walk.cluster.leader() if walk.timeline.header.is_simulation else None
        if leader and _has_two_lists(leader.config) and not is_list_committed(walk.cluster, leader):
            self._joint = JointEntry(walk, leader.config_index, leader.config)
            self._joint.take_over(leader)
        self.handlers: Handlers = {
            e.ClusterCreated: self.begin,
            e.ConfigChanged: self.change,
            e.ConfigRefused: self.refuse,
            e.ProgressChanged: self.progress,
            e.CommitAdvanced: self.commit,
        }

    def begin(self, event: e.ClusterCreated) -> None:
        """Remember the voters with which the run starts."""
        self._voters = tuple(name for name in event.nodes if name not in event.learners)

    def change(self, event: e.ConfigChanged) -> None:
        """Add a beat when a leader starts to use a new configuration."""
        walk, config, before = self.walk, event.config, self.walk.before.config
        if walk.before.role is not LEADER or not event.index:
            return
        if _has_two_lists(config):
            self._note_joint(event)
            return
        old = voters_of(before) or self._voters  # `before` is empty if the source doesn't show the leader's list.
        self._voters, self._joint = config.voters, None
        if set(old) != set(config.voters) or _has_two_lists(before):
            self._note_new_list(event, old)
        elif learners := [name for name in config.learners if name not in before.learners]:
            self._note_learners(str(event.node), learners)

    def _note_learners(self, leader: str, learners: list[str]) -> None:
        text = tr("{who} join as learners.") if len(learners) > 1 else tr("{who} joins as a learner.")
        because = tr("A learner gets all entries, but it doesn't count for the majority.")
        draft = Draft(text.format(who=list_or_count(learners)), because)
        self.walk.note(Beat("conf.learner", *self.walk.now, node=leader, draft=draft))
        self.walk.note_lagging(*learners)

    def _note_joint(self, event: e.ConfigChanged) -> None:
        """Add the beat for a configuration that has both the old and the new voters. A new situation begins."""
        walk, name = self.walk, str(event.node)
        old, new = event.config.outgoing, event.config.voters
        if commits_lists_first(walk.cluster):
            # This entry is already committed, as in etcd. That needed only a majority of the old voters.
            kind, self._joint = "conf.both", None
            text = tr("{node} now also uses the new voters: {who}.")
            rule = tr(
                "From now on, a commit needs {old_majority} of {old} old voters and {new_majority} of {new} new voters."
            )
        else:
            kind, self._joint = "conf.joint", JointEntry(walk, event.index, event.config)
            text = tr("{node} starts to change the voters to {who}.")
            rule = tr(
                "{old_majority} of {old} old voters and {new_majority} of {new} new voters must confirm the entry "
                '"old+new".'
            )
        rule = rule.format(old_majority=majority(len(old)), old=len(old), new_majority=majority(len(new)), new=len(new))
        draft = Draft(text.format(node=name, who=list_or_count(new, NAMED_VOTERS)), rule)
        if walk.cluster.off:  # The usual reason names the majorities, and a broken rule can make them false.
            because = tr('The entry "old+new" also lists the old voters: {old}.', old=list_or_count(old, NAMED_VOTERS))
            draft = replace(draft, sure_reason=because)
        walk.note(ConfigEntry(kind, *walk.now, node=name, index=event.index, voters=(*old, *new), draft=draft))
        walk.situation += 1

    def _note_new_list(self, event: e.ConfigChanged, old: Sequence[str]) -> None:
        """Add the beat for a configuration that has only the new voters. A new situation begins."""
        walk, name, index, new = self.walk, str(event.node), event.index, event.config.voters
        term = walk.cluster.nodes[name].log.term_at(index)
        earlier = walk.noted("conf.new", ConfigEntry)
        if any((it.index, it.entry_term, it.voters) == (index, term, new) for it in earlier):
            return  # In etcd, the next leader can apply the same entry later.
        change, result = _what_changes(name, old, event.config), tr("The cluster has only 1 voter now.")
        if len(new) > 1:
            result = tr("A majority now needs {need} of {total} voters.", need=majority(len(new)), total=len(new))
        draft = Draft(change, result)
        if walk.before.config.outgoing:
            draft = Draft(tr("Entry {index} lists only the new voters.", index=index), sentences(change, result))
        if walk.cluster.off and commits_lists_first(walk.cluster):
            because = tr("{node} didn't use this list of voters until entry {index} was committed.")
            draft = replace(draft, sure_reason=because.format(node=name, index=index))
        walk.note(ConfigEntry("conf.new", *walk.now, node=name, index=index, entry_term=term, voters=new, draft=draft))
        walk.situation += 1

    def refuse(self, event: e.ConfigRefused) -> None:
        """Add a beat when a node refuses a membership change."""
        if because := _CHANGE_REFUSED.get(event.reason):
            draft = Draft(tr("{node} refuses the membership change.", node=event.node), because)
            self.walk.note(Beat("conf.no", *self.walk.now, node=str(event.node), draft=draft))

    def progress(self, event: e.ProgressChanged) -> None:
        """Count a confirmation of the joint configuration."""
        if self._joint and self._joint.is_reached(str(event.node), event.match_index):
            self._joint.count(str(event.node), event.peer)

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add a beat when the leader commits a list of voters. For a joint one, show the last confirmations."""
        self._commit_new_list(event)
        if self._joint and self._joint.is_reached(str(event.node), event.index):
            self._joint.commit(str(event.node))
            self._joint = None

    def _commit_new_list(self, event: e.CommitAdvanced) -> None:
        walk = self.walk
        if not walk.timeline.header.is_simulation or commits_lists_first(walk.cluster):
            return  # Log files don't show every commit. In etcd, the commit comes before the change.
        leader = walk.cluster.nodes[event.node]
        name, index, voters = leader.name, leader.config_index, leader.config.voters
        term = leader.log.term_at(index)
        if not term or index > event.index or walk.commits.has(index, term, walk.position - 1):
            return
        before, _ = config_at(leader, index - 1)
        is_new = not _has_two_lists(leader.config) and (_has_two_lists(before) or set(before.voters) != set(voters))
        if is_new and len(voters) > 1:
            counted = index if term == leader.current_term else event.index
            others = (it for it in confirmed_by(leader, counted) if it != name)
            have = [it for it in (*own_copy(leader, counted), *others) if it in voters]
            because = tr("{share} have confirmed it.", share=share_in_words(len(have), len(voters), "voters"))
            if term != leader.current_term:  # For an entry of an older term, a majority isn't enough (5.4.2).
                because = older_is_safe(leader.current_term)
            draft = Draft(tr("{node} commits the new list of voters.", node=name), because)
            kind = "conf.done" if name in voters else "conf.left"
            walk.note(ConfigEntry(kind, *walk.now, node=name, index=index, entry_term=term, voters=have, draft=draft))

    def finish(self) -> None:
        """After the last event, correct each beat that announces a new list of voters which isn't committed soon."""
        walk = self.walk
        if not walk.timeline.header.is_simulation:
            return  # Log files don't show every commit.
        for beat in walk.noted("conf.new", ConfigEntry):
            soon = walk.timeline.index_at(beat.at_us + walk.cluster.parameters.election_timeout_max_us)
            if not walk.commits.has(beat.index, beat.entry_term or 0, min(soon, end_of_change(walk, beat))):
                voters = list_or_count(beat.voters, NAMED_VOTERS)
                beat.draft = Draft(
                    tr("{node} stores a new list of voters: {voters}.", node=beat.node, voters=voters),
                    tr("This entry isn't committed yet. Nodes without it use an older list."),
                )


def end_of_change(walk: Walk, beat: Beat) -> int:
    """Return the position of the next fault, new leader or membership change after a beat, or the last position."""
    news = (it.position for kind in ("fault", "elect.win", "conf.new", "conf.end") for it in walk.noted(kind, Beat))
    return min((it for it in news if it > beat.position), default=walk.stop - 1)


def _has_two_lists(config: Config) -> bool:
    """Return whether a configuration has old and new voters that differ. They are equal if only learners change."""
    return bool(config.outgoing) and set(config.outgoing) != set(config.voters)


def _what_changes(leader: str, old: Sequence[str], config: Config) -> str:
    """Return a sentence that says how the leader's list of voters changes, or "" if it stays the same."""
    new = config.voters
    added, removed = [name for name in new if name not in old], [name for name in old if name not in new]
    if added and removed:
        return tr("{node}'s list of voters is now: {nodes}.", node=leader, nodes=list_or_count(new, NAMED_VOTERS))
    if added:
        return tr_count(
            "{node} now counts {nodes} as a voter.",
            "{node} now counts {nodes} as voters.",
            len(added),
            node=leader,
            nodes=list_or_count(added),
        )
    if removed and set(removed) <= set(config.learners):
        return tr_count(
            "{nodes} becomes a learner.", "{nodes} become learners.", len(removed), nodes=list_or_count(removed)
        )
    if removed == [leader]:
        return tr("{node} removes itself from its list of voters.", node=leader)
    if leader in removed:
        others = list_or_count([name for name in removed if name != leader])
        return tr("{node} removes {nodes} as well as itself.", node=leader, nodes=others)
    if removed:
        return tr("{node} removes {nodes} from its list of voters.", node=leader, nodes=list_or_count(removed))
    return ""
