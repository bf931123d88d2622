"""Repeat a found run with all rules on, to show what the missing rule would have done."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from raftlab.core.messages import AppendEntriesReply
from raftlab.core.model import LEADER
from raftlab.engine import Rules
from raftlab.explore.actions import Action, Change, Propose, Read, Receive, Save, TimeOut
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.exploration import AllRuns
from raftlab.explore.random_runs import RandomRuns
from raftlab.explore.replay import replay
from raftlab.explore.result import Exploration
from raftlab.trace import Timeline


def two_runs(search: Exploration, *, goes_on: bool = False) -> tuple[Timeline, Timeline]:
    """Return the trace of the bad run that a search has found, and the trace of the same run with all rules on.

    With `goes_on`, the bad run doesn't stop at the broken guarantee: the new leader repairs the other logs.
    """
    if isinstance(search, RandomRuns):
        assert search.found is not None
        return search.play(search.found)[0], search.play(replace(search.found, off=()))[0]
    assert isinstance(search, AllRuns)
    path, bad = search.search.path(), _Run(search.model)
    *earlier, last = search.actions(path)
    for action in earlier:
        bad.take(action)
    sent = bad.take(last)
    bad.deliver(sent if goes_on else (), confirms=False)  # A confirmation could lead to a second mistake.
    good = _with_rules_on(bad)
    if goes_on:
        bad.cause_a_conflict(last.node)
    guarantee = search.model.broken(path[-1]) or ""
    return replay(bad.model, bad.actions, guarantee, stops=not goes_on)[0], replay(good.model, good.actions)[0]


def without_mistake(off: tuple[str, ...]) -> Rules:
    """Return correct rules for a fair comparison with the variants in `off`.

    A variant can also change what a leader sends, in a way that Raft allows. The correct rules keep this change.
    """
    rules = Rules()
    rules.replicate = Rules(off).replicate
    return rules


def _with_rules_on(bad: _Run) -> _Run:
    """Repeat a run with all rules on. Timeouts, commands and restarts happen as before, if they are still possible.

    A message arrives if its counterpart arrived in the bad run. Counterparts come from the same action, and have the
    same kind and receiver. Their content can differ. If several messages fit, their order decides.
    """
    good = _Run(ClusterModel((), bad.model.limits, rules=without_mistake(bad.model.scenario.off)))
    counterparts: dict[Receive, Receive | None] = {}
    extra: list[Receive] = []  # Only the good run has sent these messages, since the last action that was no message.
    winner = bad.actions[-1].node
    for action, bad_sent in zip(bad.actions, bad.sent, strict=True):
        if isinstance(action, Change) and action.node != winner:
            # A correct leader commits an entry before a change. This entry is what stops the winner of the bad run.
            good.deliver(it for it in good.take(Propose(action.node, "x=1", session=False)) if it.node != winner)
        sent = _by_route(good.take(counterparts[action] if isinstance(action, Receive) else action))
        counterparts |= {it: sent.get(route) for route, it in _by_route(bad_sent).items()}
        if not isinstance(action, Receive):
            extra.clear()
        extra += [it for route, it in sent.items() if route not in _by_route(bad_sent)]
    # A rule can send extra messages at the end, as before a read. Only their replies show what the rule does.
    for reply in [reply for it in extra for reply in good.take(it)]:
        more = good.take(reply)
        good.deliver(more if isinstance(reply.message, AppendEntriesReply) else ())  # A winner's heartbeats are lost.
    return good


def _by_route(sent: tuple[Receive, ...]) -> dict[tuple[str, type, int], Receive]:
    """Return the messages by their receiver, their kind, and the number of such messages before them."""
    routes = [(it.node, type(it.message)) for it in sent]
    return {(*route, routes[:place].count(route)): sent[place] for place, route in enumerate(routes)}


class _Run:
    """Does actions in a model. `sent` has the messages that each of the `actions` has caused."""

    def __init__(self, model: ClusterModel) -> None:
        self.model, self._state = model, model.start
        self.actions: list[Action] = []
        self.sent: list[tuple[Receive, ...]] = []

    def take(self, action: Action | None) -> tuple[Receive, ...]:
        """Do an action if it is possible, and return the messages that the node sends."""
        if action is None or not self._is_possible(action):
            return ()
        self._state, sent = self.model.tables.after(self._state, action)
        self.actions.append(action)
        self.sent.append(sent)
        if self.model.cluster(self._state).nodes[action.node].held:  # These messages wait for the disk.
            return sent + self.take(Save(action.node))
        return sent

    def deliver(self, messages: Iterable[Receive], *, confirms: bool = True) -> None:
        """Let the messages arrive, and then all messages that they cause. Without `confirms`, lose confirmations."""
        waiting = list(messages)
        while waiting:
            it = waiting.pop(0)
            if confirms or not (isinstance(it.message, AppendEntriesReply) and it.message.success):
                waiting += self.take(it)

    def cause_a_conflict(self, leader: str) -> None:
        """Give a command to a leader whose log is too short. Only a conflict makes followers delete entries."""
        ends = {name: it.log.last_index for name, it in self.model.cluster(self._state).nodes.items()}
        if ends[leader] < max(ends.values()):
            number = 1 + sum(isinstance(it, Propose) for it in self.actions)
            self.deliver(self.take(Propose(leader, f"x={number}", session=False)), confirms=False)

    def _is_possible(self, action: Action) -> bool:
        node = self.model.cluster(self._state).nodes[action.node]
        if isinstance(action, TimeOut):
            return (node.role is LEADER) == (action.timer == "heartbeat")
        if isinstance(action, Save):
            return node.disk is not None
        return node.role is LEADER or not isinstance(action, (Propose, Read, Change))
