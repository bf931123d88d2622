"""Find the beats about membership changes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Config
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.reach import groups, own_copy, runs, share_in_words
from raftlab.scene.words import list_or_count, subject
from raftlab.view.quorum import is_quorum, majority, voters_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Walk

_CHANGE_REFUSED: Final = {
    "pending": tr("An earlier membership change isn't finished yet."),
    "own term": tr("It must first commit an entry of its own term."),  # not translated
    "several": tr("The leader can add or remove only one voter at a time."),
    "leader": tr("It isn't the leader."),
    "transferring": tr("It is transferring its leadership."),
    "joint": tr("An earlier membership change isn't finished yet."),
}


class Members:
    """Observes the leader's configuration, and creates beats about membership changes."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._voters = walk.voters  # If the story starts in the middle of a run, the cluster already has voters.
        self._joint: tuple[int, Config] | None = None
        # `_counted` has the leader, and then the nodes that have confirmed its joint configuration.
        self._counted: list[str] = []
        self._own: tuple[str, ...] = ()  # `_own` has the leader's name if the joint configuration is on its disk.
        self._half: Beat | None = None  # This beat says that only the old or only the new voters have a majority.
        self._catching_up: tuple[str, ...] = ()
        self.handlers: dict[type[e.Event], Any] = {
            e.ClusterCreated: self.begin,
            e.BecameLeader: self.lose_catch_up,
            e.ConfigChanged: self.change,
            e.ConfigRefused: self.refuse,
            e.CatchUpStarted: self.catch_up,
            e.CatchUpEnded: self.give_up,
            e.ProgressChanged: self.progress,
            e.CommitAdvanced: self.commit,
        }

    def begin(self, event: e.ClusterCreated) -> None:
        """Remember the voters with which the run starts."""
        self._voters = tuple(name for name in event.nodes if name not in event.learners)

    def change(self, event: e.ConfigChanged) -> None:
        """Add a beat when a leader starts to use a new configuration."""
        config, walk = event.config, self.walk
        if walk.before.role is not LEADER or not event.index:
            return
        if _has_two_lists(config):
            self._note_joint(event)
        else:
            old, self._joint = voters_of(walk.before.config) or self._voters, None
            self._voters = config.voters
            if set(old) == set(config.voters) and not _has_two_lists(walk.before.config):
                if new := [name for name in config.learners if name not in walk.before.config.learners]:
                    walk.note("conf.learner", node=event.node, **subject(new))
                    walk.note_return(*new)
                return
            term = walk.cluster.nodes[event.node].log.term_at(event.index)
            if walk.has("conf.new", index=event.index, entry_term=term, voters=config.voters):
                return  # In etcd, the next leader can apply the same entry later.
            self._note_new_list(event, old, term)
        walk.situation += 1

    def _note_joint(self, event: e.ConfigChanged) -> None:
        """Add the beat for a configuration that has both the old and the new voters."""
        walk, old, new = self.walk, event.config.outgoing, event.config.voters
        # In etcd, this entry is already committed, and that needed only a majority of the old voters.
        is_committed = walk.cluster.parameters.config_on == "apply"
        rule = (
            tr("From now on, a commit needs {old_majority} of {old} old voters and {new_majority} of {new} new voters.")
            if is_committed
            else tr("{old_majority} of {old} old voters and {new_majority} of {new} new voters must confirm it.")
        ).format(old_majority=majority(len(old)), old=len(old), new_majority=majority(len(new)), new=len(new))
        beat = walk.note(
            "conf.both" if is_committed else "conf.joint",
            node=event.node, index=event.index, voters=(*old, *new), who=list_or_count(new, 5), draft_reason=rule,
        )  # fmt: skip
        if walk.cluster.off:  # The usual reason names the majorities, and a broken rule can make them false.
            beat.reason = tr('The entry "old+new" also lists the old voters: {old}.', old=list_or_count(old, 5))
        self._joint, self._counted = None if is_committed else (event.index, event.config), []

    def _note_new_list(self, event: e.ConfigChanged, old: Sequence[str], term: int | None) -> None:
        """Add the beat for a configuration that has only the new voters. `term` is the term of its entry."""
        before, new = self.walk.before.config, event.config.voters
        text, details = _what_changes(str(event.node), old, new), ""
        if before is not UNKNOWN and before.outgoing:
            text, details = tr("A second entry lists only the new voters."), text
        result = (
            tr("{need} of {total} voters are a majority now.", need=majority(len(new)), total=len(new))
            if len(new) > 1
            else tr("The cluster has only 1 voter now.")
        )
        self.walk.note(
            "conf.new",
            node=event.node,
            draft_sentence=text,
            draft_reason=sentences(details, result),
            voters=new,
            index=event.index,
            entry_term=term,
        )

    def finish(self) -> None:
        """After the last event, check the results that beats announce.

        If a result comes late or never, correct its beat.
        """
        walk, timeline = self.walk, self.walk.timeline
        if not timeline.header.is_simulation:
            return  # Log files don't show every commit.
        for beat in walk.noted("conf.learn"):
            nodes = timeline.state(self._end_of(beat)).nodes
            beat.caught_up = [name for name in beat.nodes if nodes[name].log.last_index >= beat.catch_up_index]
        for beat in walk.noted("conf.new"):
            soon = timeline.index_at(beat.at_us + walk.cluster.parameters.election_timeout_max_us)
            if not walk.commits.has(beat.index, beat.entry_term, min(soon, self._end_of(beat))):
                beat.draft_sentence = tr(
                    "{node} tries to change the voters to {voters}.",
                    node=beat.node,
                    voters=list_or_count(beat.voters, 5),
                )
                beat.draft_reason = tr("This change isn't committed yet. Nodes without this entry use an older list.")

    def _end_of(self, beat: Beat) -> int:
        """Return the position of the next fault, new leader or membership change after a beat, or the last position."""
        news = (it.position for kind in ("fault", "elect.win", "conf.new", "conf.end") for it in self.walk.noted(kind))
        return min((it for it in news if it > beat.position), default=self.walk.stop - 1)

    def progress(self, event: e.ProgressChanged) -> None:
        """Count a confirmation of the joint configuration. Add a beat if only one of its two groups has a majority."""
        name, joint = str(event.node), self._joint
        if joint is None or event.match_index < joint[0] or not self._leads_with(name, joint[1]):
            return
        if self._counted[:1] != [name]:
            self._counted, self._half = [name], None
        if event.peer in self._counted or event.peer not in voters_of(joint[1]):
            return
        self._counted.append(event.peer)
        self._own = own_copy(self.walk.cluster.nodes[name], joint[0])
        if because := _half_confirmed(joint[1], [*self._own, *self._counted[1:]]):
            if self._half is None:
                self._half = self._confirm(self._counted[1:], _confirming(self._counted[1:]), because)
            else:  # One beat shows all confirmations that aren't enough yet. It moves to the last of them.
                self._half.nodes, self._half.confirmed_before = self._counted[1:], self._own
                self._half.draft_sentence, self._half.draft_reason = _confirming(self._half.nodes), because
                self._half.position, self._half.at_us = self.walk.position, self.walk.now_us

    def _leads_with(self, name: str, config: Config) -> bool:
        return self.walk.before.role is LEADER and self.walk.cluster.nodes[name].config == config

    def _confirm(self, who: list[str], text: str, because: str, earlier: Sequence[str] = ()) -> Beat:
        """Add a beat in which `who` confirm the joint configuration. The followers `earlier` have already done so."""
        assert self._joint is not None
        return self.walk.note(
            "conf.yes",
            node=self._counted[0],
            index=self._joint[0],
            nodes=who,
            confirmed_before=(*self._own, *earlier),
            draft_sentence=text,
            draft_reason=because,
        )

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add a beat when the leader commits a list of voters. For a joint one, show the last confirmations."""
        self._commit_new_list(event)
        joint = self._joint
        if joint is None or joint[0] > event.index or not self._leads_with(str(event.node), joint[1]):
            return
        before = () if self._half is None else self._half.nodes
        who = [name for name in self._counted[1:] if name not in before]
        because = tr("Now majorities of the old voters and of the new voters have sent a confirmation.")
        beat: Beat | None
        if self._counted and not self._own and not is_quorum(joint[1], self._counted[1:]):
            text = tr("{node} has saved the new list on its own disk.", node=event.node)
            beat = self._confirm(self._counted[:1], text, because, self._counted[1:])
        else:
            beat = self._confirm(who, _confirming(who, too=bool(before)), because, before) if who else None
        if beat is not None:
            beat.position -= 1  # The current event is the commit. The last confirmation comes before it.
        self._joint = None

    def _commit_new_list(self, event: e.CommitAdvanced) -> None:
        walk = self.walk
        if not walk.timeline.header.is_simulation or walk.cluster.parameters.config_on == "apply":
            return  # Log files don't show every commit. In etcd, the commit comes before the change.
        leader = walk.cluster.nodes[event.node]
        index, voters = leader.config_index, leader.config.voters
        change: dict[str, Any] = {"node": leader.name, "index": index, "entry_term": leader.current_term}
        if index > event.index or not walk.has("conf.new", **change) or walk.has("conf.done", **change):
            return
        if leader.name in voters and len(voters) > 1:  # A leader that removes itself gets a beat when it steps down.
            others = (name for name, it in leader.progress.items() if name != leader.name and it.match_index >= index)
            have = [name for name in (*own_copy(leader, index), *others) if name in voters]
            walk.note("conf.done", **change, voters=have, share=share_in_words(len(have), len(voters), "voters"))

    def refuse(self, event: e.ConfigRefused) -> None:
        """Add a beat when a node refuses a membership change."""
        if event.reason in _CHANGE_REFUSED:
            self.walk.note("conf.no", node=event.node, draft_reason=_CHANGE_REFUSED[event.reason])

    def catch_up(self, event: e.CatchUpStarted) -> None:
        """Add a beat when new nodes start to get the log. Skip nodes that already have it, or can't get it now."""
        cluster, leader = self.walk.cluster, str(event.node)
        self._catching_up = event.new_nodes
        new = [
            name
            for name in event.new_nodes
            if runs(cluster, name)
            and not cluster.is_cut(leader, name)
            and (cluster.nodes[name].log.last_index is UNKNOWN or cluster.nodes[name].log.last_index < event.up_to)
        ]
        if not new:
            return
        for name in new:
            self.walk.returned.pop(name, None)
        for beat in self.walk.noted("conf.learner")[-1:]:
            if beat.at_us == event.at_us:  # The leader has added these learners as part of the same change.
                self.walk.forget(beat)
        self.walk.note("conf.learn", node=event.node, catch_up_index=event.up_to, caught_up=new, **subject(new))

    def give_up(self, event: e.CatchUpEnded) -> None:
        """Add a beat if the leader gives up a membership change, because a new node doesn't catch up."""
        self._catching_up = ()
        if event.outcome != "done":
            node = event.new_node or tr("A new node")
            because = tr("{node} copies the leader's log too slowly.", node=node)
            if event.outcome == "silent":
                because = tr("{node} hasn't answered for a long time.", node=node)
            self.walk.note("conf.end", node=event.node, draft_reason=because)

    def lose_catch_up(self, event: e.BecameLeader) -> None:
        """Add a beat if the leader changes while new nodes catch up. The new leader doesn't know about these nodes."""
        if self._catching_up:
            self.walk.note("conf.lost", node=event.node, who=list_or_count(self._catching_up))
            self._catching_up = ()


def _has_two_lists(config: Config) -> bool:
    """Return whether a configuration has old and new voters that differ. They are equal if only learners change."""
    return bool(config.outgoing) and set(config.outgoing) != set(config.voters)


def _what_changes(leader: str, old: Sequence[str], new: Sequence[str]) -> str:
    """Return a sentence that says how the leader's list of voters changes, or "" if it stays the same."""
    added, removed = [name for name in new if name not in old], [name for name in old if name not in new]
    if added and removed:
        return tr("{node}'s list of voters has only {nodes} now.", node=leader, nodes=list_or_count(new))
    if added:
        return tr_count(
            "{node} now counts {nodes} as a voter.",
            "{node} now counts {nodes} as voters.",
            len(added),
            node=leader,
            nodes=list_or_count(added),
        )
    if removed == [leader]:
        return tr("{node} removes itself from its list of voters.", node=leader)
    if removed:
        return tr("{node} removes {nodes} from its list of voters.", node=leader, nodes=list_or_count(removed))
    return ""


def _confirming(who: list[str], *, too: bool = False) -> str:
    """Return the sentence of a beat in which nodes confirm a joint configuration."""
    nodes = list_or_count(who)
    if too:
        return tr_count('{nodes} confirms "old+new", too.', '{nodes} confirm "old+new", too.', len(who), nodes=nodes)
    return tr_count('{nodes} confirms "old+new".', '{nodes} confirm "old+new".', len(who), nodes=nodes)


def _half_confirmed(config: Config, counted: list[str]) -> str:
    """Return a text if exactly one group of a joint configuration has a majority. Otherwise return ""."""
    ready = short = ""
    for title, group in groups(config):
        have = len(set(counted) & set(group))
        if have >= majority(len(group)):
            ready = share_in_words(have, len(group), title or "voters")
        else:
            short = share_in_words(have, len(group), title or "voters")
    return ready and short and tr("{ready} and {short} have confirmed it. That isn't enough.", ready=ready, short=short)
