"""A breakpoint has a condition that says where the debugger stops. Here are some conditions:

    kind BecameLeader            node n1 message AppendEntries term 3         invariant
    n1.role == "leader" and n2.term > 3                                       kind CommitAdvanced if n1.term > 3
    no leader                    n2 crashes

With criteria (see `criteria`) or a predicate about the event, the debugger stops at each matching event. A condition
about the cluster's state alone stops the debugger when this condition becomes true.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from raftlab.core.errors import QueryError
from raftlab.language import tr
from raftlab.session.debug.criteria import WORDS, is_criteria, parse_criteria
from raftlab.session.debug.hit_search import HitSearch, Tracks
from raftlab.trace.node_view import field_hint
from raftlab.trace.query import Query
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.session.debug.hit_search import Track
    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives


class Condition:
    """A condition has criteria, a predicate, or both (`kind X if PREDICATE`). It implements `hit_search.HitTest`.

    Args:
        text: the condition as the user typed it.
        timeline: the timeline to search.
        nodes: the valid node names.
        broken: the positions of broken invariants that have no event in the trace.
        losses: more positions at which "no leader" stops. Only the diagnosis knows that the leader is lost there.

    Raises:
        QueryError: the text is not a valid condition.
    """

    def __init__(
        self,
        text: str,
        timeline: Timeline,
        nodes: Iterable[str] = (),
        broken: Collection[int] = (),
        losses: Collection[int] = (),
    ) -> None:
        self.text = text.strip()
        self._timeline, self._broken = timeline, broken
        known = tuple(dict.fromkeys(nodes))
        self._spelled_out = _spelled_out(self.text, known)
        # The typed predicate `leader is None` asks only about the state. The words "no leader" also mean the losses.
        self._means_loss = _says_no_leader(text)
        self._losses = losses if self._means_loss else ()
        criteria, predicate = _parts(self._spelled_out, known)
        self._criteria = parse_criteria(criteria, known) if criteria else None
        self._query = query = checked_query(predicate, known) if predicate else None
        self.needs_state = query is not None and query.needs_state
        # `n1.term > 3` stays true for many events. So such a condition stops only where it becomes true.
        self._stops_at_each_match = not query or not query.needs_state or query.about_event or bool(criteria)
        self.state_alone = False
        if query and not self._stops_at_each_match:
            self.state_alone = query.about_state_alone and not self._losses  # A loss can be at any event.
        self.required: Sequence[Alternatives] = [
            *(self._criteria.required(has_broken_events=not broken) if self._criteria else ()),
            *(query.required if query and self._stops_at_each_match else ()),
        ]
        self._ask = query.asker() if query else None
        self._is_true = False  # This is the result for the last event that the search has checked.
        self.problem = ""
        """This is the last error in a test of the condition. A test with an error gives False."""
        if query and len(timeline):  # Some mistakes show only in a test.
            self._holds(timeline.state(len(timeline) - 1), timeline.event(len(timeline) - 1))
            if self.problem:
                raise QueryError(self.problem)

    @property
    def words(self) -> str:
        """Return the parsed condition as text. Plain words, such as "no leader", stay as the user typed them."""
        if self._spelled_out != self.text:
            return self.text
        parts = [self._criteria.words if self._criteria else "", self._query.text if self._query else ""]
        return " if ".join(part for part in parts if part)

    def begin(self, cluster: Cluster, event: Event | None) -> None:
        self._is_true = not self._stops_at_each_match and event is not None and self._holds(cluster, event)

    def is_hit(self, cluster: Cluster, event: Event, position: int) -> bool:
        if self._criteria is not None and not self._criteria.matches(event, position, self._timeline, self._broken):
            return False
        if self._query is None:
            return True
        if self._stops_at_each_match:
            return self._holds(cluster, event)
        # Before the first event, there was no leader to lose.
        was_true = self._is_true or (self._means_loss and position == 0)
        self._is_true = self._holds(cluster, event)
        return (self._is_true and not was_true) or position in self._losses

    def _holds(self, cluster: Cluster, event: Event) -> bool:
        query, ask = self._query, self._ask
        assert query is not None
        assert ask is not None
        try:
            return ask(event, cluster)
        except QueryError as error:
            # `checked_query` has checked the names. So an unknown name belongs to a node that has had no event yet.
            if not (query.needs_state and query.unknown_names(cluster.nodes)):
                self.problem = str(error)
        return False


class Breakpoint:
    """A breakpoint is a numbered condition that can be on or off. `track` has the positions of the matching events."""

    def __init__(self, number: int, condition: Condition, track: Track) -> None:
        self.number = number
        self.condition = condition
        self.track = track
        self.enabled = True

    def switch(self) -> None:
        """Turn the breakpoint on or off."""
        self.enabled = not self.enabled

    @property
    def words(self) -> str:
        return self.condition.words

    @property
    def label(self) -> str:
        """Return the number and the condition, such as "breakpoint 2: kind BecameLeader"."""
        return tr("breakpoint {number}: {words}", number=self.number, words=self.words)


class Breakpoints:
    """Keeps the breakpoints in the order of their numbers. As in gdb, a new breakpoint never gets an old number."""

    def __init__(self, tracks: Tracks, nodes: Iterable[str] = (), broken: Collection[int] = ()) -> None:
        self.tracks = tracks
        self.all: list[Breakpoint] = []
        self.nodes = tuple(nodes)
        self._broken = broken
        self._losses: Collection[int] = ()
        self._last_number = 0

    def condition(self, text: str) -> Condition:
        """Parse a condition.

        Raises:
            QueryError: the text is not a valid condition.
        """
        return Condition(text, self.tracks.timeline, self.nodes, self._broken, self._losses)

    def add(self, text: str) -> Breakpoint:
        """Add a breakpoint and return it. If a breakpoint has the same condition, enable and return that one.

        Raises:
            QueryError: the text is not a valid condition.
        """
        condition = self.condition(text)
        for old in self.all:
            if old.words == condition.words:
                old.enabled = True
                return old
        self._last_number += 1
        found = Breakpoint(self._last_number, condition, self.tracks.add(condition))
        self.all.append(found)
        return found

    def change(self, breakpoint: Breakpoint, text: str) -> None:
        """Replace the condition of a breakpoint.

        Raises:
            QueryError: the text is not a valid condition. The breakpoint keeps its old condition.
        """
        condition = self.condition(text)
        self.tracks.remove(breakpoint.track)
        breakpoint.condition, breakpoint.track = condition, self.tracks.add(condition)

    def set_losses(self, positions: Collection[int]) -> None:
        """Add positions at which the breakpoint "no leader" stops the run. Only the diagnosis can find them."""
        self._losses = positions
        for it in self.all:
            if _says_no_leader(it.condition.text):
                self.change(it, it.condition.text)

    def remove(self, breakpoint: Breakpoint) -> None:
        self.all.remove(breakpoint)
        self.tracks.remove(breakpoint.track)

    @property
    def enabled(self) -> list[Breakpoint]:
        return [breakpoint for breakpoint in self.all if breakpoint.enabled]

    def at(self, position: int) -> list[Breakpoint]:
        """Return the enabled breakpoints that match at `position`.

        Use only the matches that the search has found so far.
        """
        return [breakpoint for breakpoint in self.enabled if breakpoint.track.has(position)]

    def search(self, position: int, way: int) -> HitSearch:
        """Start a search for the next (`way` 1) or previous (`way` -1) event that matches an enabled breakpoint."""
        text = tr("searching for a breakpoint {part:.0%} · esc stops")
        if way < 0:
            text = tr("searching back for a breakpoint {part:.0%} · esc stops")
        return HitSearch(self.tracks, [breakpoint.track for breakpoint in self.enabled], position, way, text.format)

    def hit_words(self, position: int) -> str:
        """Return a text that names the breakpoints at `position`, such as "breakpoint 2: kind BecameLeader"."""
        return " · ".join(it.label for it in self.at(position))


def _says_no_leader(text: str) -> bool:
    return text.lower().split() == ["no", "leader"]


def _spelled_out(text: str, nodes: Collection[str]) -> str:
    """Translate plain words, such as "no leader" or "n2 crashes", into a condition. Return other texts unchanged."""
    if _says_no_leader(text):
        return "leader is None"  # not translated
    found = re.fullmatch(r"(\S+)(?:\.| +| +is +)(?:down|crash(?:e[sd])?|stops|stopped)", text)
    if found and found[1] in nodes:
        return f"kind NodeCrashed node {found[1]}"  # not translated
    if not re.search(r" (and|or) ", text):  # not translated
        return text
    # These words can also be a part of a longer condition. Quoted texts stay as they are.
    part = r"""("[^"]*"|'[^']*')|\bno leader\b|\b(\w+) crashes\b"""  # not translated
    crash, loss = '(kind == "NodeCrashed" and node == "{}")', "leader is None"  # not translated
    return re.sub(part, lambda it: it[1] or (crash.format(it[2]) if it[2] else loss), text)


def _parts(text: str, nodes: Collection[str]) -> tuple[str, str]:
    """Split a condition into its criteria and its predicate. A missing part is ""."""
    if not text:
        raise QueryError(tr("type a condition, such as `kind BecameLeader` or `n1.term > 3`"))
    if is_criteria(text, nodes):
        criteria, *rest = re.split(r"\s+if\s+", text, maxsplit=1)
        return criteria, rest[0] if rest else ""
    return "", text


def example_node(nodes: Collection[str]) -> str:
    """Return the first name that works in a query such as `n1.term`, or "NODE"."""
    return next((it for it in nodes if it.isidentifier()), "NODE")


def checked_query(text: str, nodes: Collection[str]) -> Query:
    """Return the query that the user has typed. Raise QueryError if it has a mistake, such as an unknown node."""
    node = example_node(nodes)
    examples = tr("Try `no leader`, `{node} crashes` or `{node}.term > 3`.", node=node)
    try:
        query = Query(text, describe, nodes)
    except QueryError as error:
        raise QueryError(f"{error} {examples}" if str(error)[-1] in ".?。？" else f"{error}. {examples}") from None
    unknown = [*query.unknown_names(nodes), *query.unknown_quoted_nodes(nodes)]
    if nodes and unknown == [text]:
        problem = tr("raftlab doesn't know {text!r}. Type a node ({nodes}), or begin with one of these words: {words}")
        raise QueryError(problem.format(text=text, nodes=", ".join(nodes), words=", ".join(WORDS)))
    refuse_unknown_names(text, unknown, nodes)
    if fields := query.unknown_fields():
        problem = tr("a node has no field {name!r}", name=fields[0])
        raise QueryError(f"{problem}. {field_hint(fields[0]) or examples}")
    return query


def refuse_unknown_names(text: str, unknown: Sequence[str], nodes: Collection[str]) -> None:
    """Raise QueryError if `text` has `unknown` names. As long as no node is known, each name can be a node."""
    if unknown and nodes:
        problem = tr("{text!r}: raftlab doesn't know {names}. The nodes are {nodes}")
        raise QueryError(problem.format(text=text, names=", ".join(map(repr, unknown)), nodes=", ".join(nodes)))
