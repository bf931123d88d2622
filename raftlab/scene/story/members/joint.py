"""Find the beats in which the old and the new voters confirm a joint configuration."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.model import LEADER
from raftlab.core.quorum import is_quorum, majority, voters_of
from raftlab.language import tr, tr_count
from raftlab.scene.reach import confirmed_by, groups, own_copy, runs, share_in_words
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import JointConfirmations
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Config, Node
    from raftlab.scene.story.walk import Walk


class JointEntry:
    """Counts the confirmations of one entry that has both lists of voters. It creates up to three beats.

    The first beat shows that a majority of only one list isn't enough. The second beat shows the missing confirmations.
    The third beat shows the commit.
    """

    def __init__(self, walk: Walk, index: int, config: Config) -> None:
        self.walk, self._index, self._config = walk, index, config
        self._leader = ""  # This node counts the confirmations. A new leader must count again.
        self._term = 0  # The same node must also count again if it leads a higher term.
        self._followers: list[str] = []  # These voters have confirmed the entry.
        self._own: tuple[str, ...] = ()  # This has the leader's name if the entry is on its disk.
        self._half: JointConfirmations | None = None  # the first beat
        self._earlier: list[str] = []  # These followers have confirmed the entry before the story starts.

    def take_over(self, leader: Node) -> None:
        """Start with the confirmations that the leader has already counted."""
        index = self._counted(leader)
        self._leader, self._term, self._own = leader.name, leader.current_term, own_copy(leader, index)
        self._earlier = [it for it in confirmed_by(leader, index) if it != leader.name]
        self._followers = list(self._earlier)

    def is_reached(self, name: str, index: int) -> bool:
        """Return whether the node leads with this configuration, and `index` includes the entry that it counts."""
        node = self.walk.cluster.nodes[name]
        return self.walk.before.role is LEADER and node.config == self._config and index >= self._counted(node)

    def _counted(self, leader: Node) -> int:
        """Return the index whose confirmations decide. A later leader counts the first entry of its own term."""
        if not self.walk.timeline.header.is_simulation:
            return self._index  # Log files don't show each entry's term.
        entries = leader.log.between(self._index, leader.log.last_index)
        return next((it.index for it in entries if it.term == leader.current_term), leader.log.last_index + 1)

    def count(self, leader: str, follower: str) -> None:
        """Count a confirmation. If only one of the two lists has a majority, add or extend the first beat."""
        node = self.walk.cluster.nodes[leader]
        if (leader, node.current_term) != (self._leader, self._term):
            self._leader, self._term = leader, node.current_term
            self._followers, self._earlier, self._half = [], [], None
        if follower in (leader, *self._followers) or follower not in voters_of(self._config):
            return
        self._followers.append(follower)
        self._own = own_copy(node, self._counted(node))
        if because := _half_confirmed(self._config, [*self._own, *self._followers]):
            if self._half is not None:  # One beat shows all confirmations that aren't enough yet.
                self.walk.forget(self._half)
            new = self._followers[len(self._earlier) :]
            self._half = self._note(new, self._earlier, Draft(self._confirming(new), because))

    def commit(self, leader: str) -> None:
        """Add the beats for the last confirmations, and for the commit that they allow."""
        shown = [*self._earlier, *(self._half.nodes if self._half else ())]
        because = tr("Now majorities of the old voters and of the new voters have confirmed it.")
        is_older = self._counted(self.walk.cluster.nodes[leader]) > self._index
        if is_older:
            text = tr('Both majorities have this entry of {node}\'s own term. So {node} can also commit "old+new".')
            because = text.format(node=leader)
        # If the followers aren't enough, the leader's own fsync was the last thing that the commit needed.
        if self._leader and not self._own and not is_quorum(self._config, self._followers):
            saved = self._entry() if is_older else tr("the new list")
            draft = Draft(tr("{node} has saved {entry} on its own disk.", node=leader, entry=saved), because)
            beat = self._note([self._leader], self._followers, draft)
        elif new := [name for name in self._followers if name not in shown]:
            if not is_older and not runs(self.walk.cluster, new[-1]):
                because = tr("Its answer arrives only now. So {node} has both majorities, and can commit.", node=leader)
            beat = self._note(new, shown, Draft(self._confirming(new, too=bool(shown)), because))
        else:
            return
        beat.position -= 1  # The current event is the commit. The last confirmation comes before it.
        because = tr("Now {node} can add an entry that lists only the new voters.", node=leader)
        self._note([], self._followers, Draft(tr('{node} commits "old+new".', node=leader), because), "conf.safe")

    def _note(
        self, nodes: list[str], earlier: Sequence[str], draft: Draft, kind: str = "conf.yes"
    ) -> JointConfirmations:
        """Add a beat in which `nodes` confirm the entry. The followers `earlier` have already done so."""
        index = self._counted(self.walk.cluster.nodes[self._leader])
        beat = JointConfirmations(
            kind, *self.walk.now, node=self._leader, index=index, nodes=nodes,
            confirmed_before=(*self._own, *earlier), draft=draft,
        )  # fmt: skip
        return self.walk.note(beat)

    def _entry(self) -> str:
        """Return the words for the entry whose confirmations the leader counts."""
        leader = self.walk.cluster.nodes[self._leader]
        if (index := self._counted(leader)) > self._index:
            if (entry := leader.log.entry(index)) and entry.kind == "noop":
                return tr("{node}'s empty entry {index}", node=leader.name, index=index)
            return tr("entry {index} of term {term}", index=index, term=leader.current_term)
        return tr('"old+new"')

    def _confirming(self, who: list[str], *, too: bool = False) -> str:
        """Return the sentence of a beat in which nodes confirm the entry."""
        if stopped := [name for name in who if not runs(self.walk.cluster, name)]:
            return tr("{node} confirmed {entry} before it stopped.", node=stopped[-1], entry=self._entry())
        words = {"nodes": list_or_count(who), "entry": self._entry()}
        if too:
            return tr_count("{nodes} confirms {entry}, too.", "{nodes} confirm {entry}, too.", len(who), **words)
        return tr_count("{nodes} confirms {entry}.", "{nodes} confirm {entry}.", len(who), **words)


def _half_confirmed(config: Config, counted: list[str]) -> str:
    """Return a text if exactly one list of a joint configuration has a majority. Otherwise return ""."""
    ready = short = nodes = ""
    for title, voters in groups(config):
        have = [it for it in voters if it in counted]
        if len(have) >= majority(len(voters)):
            ready, nodes = share_in_words(len(have), len(voters), title), ", ".join(have)
        else:
            short = share_in_words(len(have), len(voters), title)
    if not (ready and short):
        return ""
    return tr("{ready} ({nodes}) have confirmed it. But {short} is too few.", ready=ready, nodes=nodes, short=short)
