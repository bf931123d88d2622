"""Emit the planned events of each line. We track each node, so that we also emit what a line implies."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import TimeoutNow
from raftlab.core.model import CANDIDATE, UP
from raftlab.importers.imported import TraceBuilder
from raftlab.importers.known_node import KnownNode
from raftlab.importers.patterns.lines import Log, LogLine
from raftlab.importers.patterns.pairing import ANY_SENDER
from raftlab.importers.patterns.plans import GROUP, Plan, Planned

_NODE_METHODS: Final[dict[type[e.Event], Callable[..., None]]] = {
    e.BecameFollower: KnownNode.follow,
    e.BecamePreCandidate: KnownNode.start_pre_vote,
    e.BecameCandidate: KnownNode.start_election,
    e.BecameLeader: KnownNode.lead,
    e.VoteGranted: KnownNode.vote,
    e.LeaderLearned: KnownNode.learn_leader,
}
"""For these events, `KnownNode` also emits what the line implies, such as a new term."""


class Emitter:
    """Adds the events of each line to `trace`. Call `emit_line` for the lines in their final order."""

    def __init__(self, log: Log, plans: dict[LogLine, Plan]) -> None:
        self.trace = TraceBuilder()
        self._log, self._plans = log, plans
        self._nodes: dict[str, KnownNode] = {}
        self._has_run: set[str] = set()  # For these nodes, a line about a start means a restart.

    def emit_line(self, line: LogLine) -> str:
        """Emit the events of a line. Return a reason, which the report uses only if there was no event."""
        plan = self._plans.pop(line)
        if not line.node:
            self.trace.emit(e.SourceNoted, None, text=line.text)
            return plan.reason
        node = self._nodes.get(line.node) or self._add_node(line.node)
        kinds = [event.template.event for event in plan.events]
        if line.trouble and e.SourceNoted not in kinds:
            node.emit(e.SourceNoted, text=line.text)
        if e.NodeRestarted in kinds and node.name in self._has_run:
            node.restart()
        if line.clock:
            node.cause = line.cause()
        term = plan.state.pop("term", UNKNOWN)
        if term is not UNKNOWN and term != node["term"] and e.BecameCandidate not in kinds:
            begins_now = any(it.template.event is e.BecameFollower and "term" in it.fields for it in plan.events)
            node.hear_term(term, just_now=begins_now)
        if plan.state:
            node.observe(**plan.state)
        for event in plan.events:
            if node.name not in self._has_run and _shows_a_run(event, node):
                self._has_run.add(node.name)
            self._emit(node, event, term)
            event.position = line.position = len(self.trace.events) - 1
            if event.template.steps_down:
                self._expect_step_down(node, event)
            if event.template.unknown:
                _forget(node, event)
        # A message causes the node's next line only if it is a vote, makes the node step down, or is a TimeoutNow.
        if e.MessageReceived in kinds and not (e.VoteCounted in kinds or node.reason or self._takes_over(node)):
            node.cause = None
        return plan.reason

    def _add_node(self, name: str) -> KnownNode:
        node = self._nodes[name] = KnownNode(name, self.trace)
        node.observe(id=self._log.ids.get(name, name), status=UP)
        return node

    def _emit(self, node: KnownNode, event: Planned, own_term: int) -> None:
        """Emit one planned event. `own_term` is the node's term according to the line, or UNKNOWN."""
        kind, fields = event.template.event, event.fields
        if kind in (e.BecameLeader, e.VoteCounted) and node["role"] == CANDIDATE:
            own_term = node["term"]
        if "message" in fields and not fields["message"].term:
            fields["message"] = replace(fields["message"], term=node.known.get("term", 0))
        if kind in _NODE_METHODS:
            _NODE_METHODS[kind](node, **{"term": own_term, **fields})
            return
        match kind:
            case e.VoteCounted:
                node.count_vote(self._arrival(), **{"term": own_term, **fields})
            case e.TimerFired:
                if not self._takes_over(node):
                    node.cause = node.emit(kind, **fields)
            case e.TermAdvanced:
                node.hear_term(max(fields["term"], node.known.get("term", 0)), just_now=True)
            case e.ConfigChanged:
                node.use_config(**fields)
            case e.CommitAdvanced:
                node.commit(fields["index"])
            case e.NodeObserved if "unknown" not in fields:
                node.hear_term(fields.get("term", UNKNOWN))
                node.observe(**fields)
            case e.MessageSent:
                arrives = event.partner is not None
                self.trace.send(node.name, fields["to"], fields["message"], node.cause, arrives=arrives)
            case e.MessageReceived:
                sending = event.partner.position if event.partner else None
                if event.partner or fields["sender"] not in (node.name, ANY_SENDER):  # Its own vote needs no message.
                    node.cause = self.trace.arrive(node.name, fields["sender"], fields.get("message"), sending)
            case e.NodeRestarted:
                pass  # `emit_line` has emitted the restart before all other events of the line.
            case _:
                self.trace.add(kind, node.name, self._arrival(), fields)
                if kind is e.SnapshotInstalled:
                    node.known.update(commit=fields["index"], applied=fields["index"])
                if kind in (e.SnapshotInstalled, e.LogTruncated):
                    node.known.update(last_index=None, last_term=None)  # The old end of the log is no longer valid.

    def _expect_step_down(self, node: KnownNode, event: Planned) -> None:
        """Remember that this event explains why the node becomes a follower in a later line."""
        name, values = self._log.name, event.values
        node.cause = event.position
        node.reason = GROUP.sub(lambda it: name(values.get(it[1], "another node")), event.template.steps_down)
        node.next_leader = name(values["next_leader"]) if "next_leader" in values else None

    def _takes_over(self, node: KnownNode) -> bool:
        """Return whether the leader has just asked the node to start an election."""
        cause = None if node.cause is None else self.trace.events[node.cause]
        return isinstance(cause, e.MessageReceived) and isinstance(cause.message, TimeoutNow)

    def _arrival(self) -> int | None:
        """Return the position of the last event, if it is the arrival of a message in the current line."""
        trace = self.trace
        arrived = isinstance(trace.events[-1], e.MessageReceived) and trace.origins[-1] is trace.origin
        return len(trace.events) - 1 if arrived else None


def _shows_a_run(event: Planned, node: KnownNode) -> bool:
    """Return whether an event shows that a node has started. A node can log notes and its first role before that."""
    kind = event.template.event
    is_first_role = kind is e.BecameFollower and node["role"] is UNKNOWN
    return not is_first_role and kind not in (e.SourceNoted, e.ConfigChanged)


def _forget(node: KnownNode, event: Planned) -> None:
    """Mark the fields under the pattern's key `unknown` as unknown. But keep the leader of a new follower."""
    keeps_leader = event.template.event is e.BecameFollower and node["leader"] is not None
    node.forget(*(field for field in event.template.unknown if field != "leader" or not keeps_leader))
