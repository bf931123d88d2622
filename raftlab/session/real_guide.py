"""List what has happened in a real cluster, and suggest what to try next.

The animation is slow, and its captions disappear. This list shows each change at once, and the change stays visible.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.commands import Crash, Heal, Partition, Propose, Read, Restart
from raftlab.core.model import CRASHED, LEADER
from raftlab.core.quorum import majority
from raftlab.language import listed, shown, tr
from raftlab.scene.reach import config_of, members, reached, runs, sides, weakest
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline

_LISTED: Final = (
    e.CommandGiven, e.BecameCandidate, e.BecamePreCandidate, e.BecameLeader, e.BecameFollower,
    e.ClientAsked, e.ClientAnswered, e.ReadAnswered, e.SourceNoted, e.TermAdvanced,
)  # fmt: skip


class RealGuide:
    """Follows a timeline that grows. Call `catch_up` before you read `history` or call `next_try`."""

    def __init__(self, timeline: Timeline) -> None:
        self.history: list[tuple[int, str]] = []
        """Each item has a time in microseconds since the start, and a sentence."""
        self._timeline, self._seen = timeline, 0
        self._commands: dict[int, str] = {}  # The key is the number of a request.
        self._hopeless: Counter[str | None] = Counter()  # Counts each node's tries without a majority.
        self._step_downs: dict[tuple[str | None, int], str] = {}  # The key is a leader and its term as a follower.
        self._has_cut = self._has_written = self._has_crashed = False

    def catch_up(self) -> None:
        """Add the new events of the timeline to `history`."""
        timeline = self._timeline
        for position, event in enumerate(timeline.events(self._seen), self._seen):
            if isinstance(event, _LISTED) and (text := self._sentence(event, timeline.state(position - 1))):
                self.history.append((event.at_us - timeline.time_of(0), text))
        self._seen = len(timeline)

    def _sentence(self, event: e.Event, before: Cluster) -> str:
        """Return the sentence for an event, or "" if the list leaves this event out."""
        match event:
            case e.CommandGiven(command=Propose() | Read()):
                return ""  # Use the next event instead: it also says which node gets the request.
            case e.CommandGiven(command=Partition((small, large))):
                self._has_cut, self._has_written = True, False
                small, large = sorted((small, large), key=len)
                return tr("You cut {some} off from {others}.", some=listed(small), others=listed(large))
            case e.CommandGiven(command=Heal()):
                self._hopeless.clear()
                return tr("You repair the network.")
            case e.CommandGiven(command=Crash(node) | Restart(node) as command):
                self._has_crashed = True
                self._hopeless.clear()
                text = tr("You crash {node}.") if isinstance(command, Crash) else tr("You restart {node}.")
                return text.format(node=node)
            case e.SourceNoted(rule="check_quorum"):
                text = tr("{node} steps down, because it doesn't hear from a majority.", node=event.node)
                self._step_downs[event.node, before.nodes[str(event.node)].current_term] = text
                return ""
            case e.TermAdvanced(term=term):
                text = tr("{node} steps down, because it sees the higher term {term}.", node=event.node, term=term)
                self._step_downs[event.node, term] = text
                return ""
            case e.SourceNoted():
                return shown(event.text) if event.ends_request else ""
            case e.BecameCandidate() if not _reaches_majority(before, str(event.node)):
                self._hopeless[event.node] += 1
                # Say this only once, and only after the first election has failed.
                text = tr("{node} can't reach a majority. Its term grows with each failed election.")
                return text.format(node=event.node) if self._hopeless[event.node] == 2 else ""
            case e.BecamePreCandidate() if not _reaches_majority(before, str(event.node)):
                self._hopeless[event.node] += 1
                text = tr("{node} can't reach a majority, so it starts no election.")
                return text.format(node=event.node) if self._hopeless[event.node] == 1 else ""
            case e.BecameCandidate() | e.BecamePreCandidate():
                return ""
            case e.ClientAsked(reads=None):
                self._has_written, self._commands[event.sequence] = True, event.text
                text = tr("You send `{command}` to {node}.")
                if runs(before, str(event.node)) and not _reaches_majority(before, str(event.node)):
                    text = tr("You send `{command}` to {node}. But {node} can't reach a majority of the nodes.")
                return text.format(command=event.text, node=event.node)
            case e.ClientAsked(reads="serializable"):
                return tr(
                    "You ask {node} for its local value of `{key}`. This value can be old.",
                    node=event.node,
                    key=event.text,
                )
            case e.ClientAsked():
                return tr("You ask {node} for the newest value of `{key}`.", node=event.node, key=event.text)
            case e.ReadAnswered(value=None):
                return tr("{node} answers that `{key}` does not exist.", node=event.node, key=event.key)
            case e.ReadAnswered():
                return tr(
                    "{node} answers that `{key}` is `{value}`.", node=event.node, key=event.key, value=event.value
                )
            case e.ClientAnswered(outcome="ok") if event.sequence in self._commands:
                text = tr("{node} answers that `{command}` is done: a majority has stored it.")
                return text.format(node=event.node, command=self._commands[event.sequence])
            case e.BecameLeader():
                return _won(event, before)
            case e.BecameFollower():
                text = self._step_downs.pop((event.node, event.term), "") or describe(event)
                return text if before.nodes[str(event.node)].role is LEADER else ""
        return describe(event)

    def next_try(self) -> str:
        """Suggest a beginner's next action, or return "". The order is: cut, write, repair, crash, restart."""
        cluster = self._timeline.state(len(self._timeline) - 1)
        leader, names = cluster.leader(), members(cluster)
        if any(cluster.nodes[name].status is CRASHED for name in names):
            return tr("Try this: press `r` to restart a crashed node.")
        if leader is None or not 3 <= len(names) <= 9 or not _reaches_majority(cluster, leader.name):
            return ""
        digit = names.index(leader.name) + 1
        if len(sides(cluster)) < 2:
            if not self._has_cut:
                return tr("Try this: cut the leader off. Press `/`, then `{digit}`, then `enter`.", digit=digit)
            if not self._has_crashed:
                return tr("Try this: crash the leader. Press `c`, then `{digit}`.", digit=digit)
            return ""
        if self._has_written:
            return tr("Try this: press `x` to repair the network.")
        return tr("Try this: write a value. Press `p`, then `enter`.")


def _reaches_majority(cluster: Cluster, name: str) -> bool:
    count, total, _ = weakest(config_of(cluster, name), reached(cluster, name))
    return count >= majority(total)


def _won(event: e.BecameLeader, before: Cluster) -> str:
    name = str(event.node)
    voters = [voter for voter, has_agreed in before.nodes[name].votes.items() if has_agreed]
    count, total, group = weakest(config_of(before, name), voters)
    if group or total < 2 or count < majority(total):
        return describe(event)
    text = tr("{node} becomes the leader of term {term}: {count} of {total} votes are a majority.")
    return text.format(node=name, term=event.term, count=count, total=total)
