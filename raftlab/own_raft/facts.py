"""Say how far a recorded cluster got. These facts help if a test fails although no rule is broken."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import combinations
from typing import Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.invariants.recorded.logs import LONGEST_COMMAND
from raftlab.core.log import Log
from raftlab.language import listed, sentences, tr, tr_count

Table = tuple[tuple[str, str, str], ...]

END_HEADING: Final = (tr("node"), tr("last commit index"), tr("last log index"))
COMMITS: Final = (e.CommitAdvanced, e.SnapshotInstalled)
_MANY_TERMS: Final = 8
_CLEANUP_US: Final = 100_000
"""A test that kills all nodes at its end needs at most this many microseconds to do so."""


class Elections:
    """The elections of a run. `logs` has the last log of each node. `place` finds an event's line."""

    def __init__(
        self, events: Sequence[e.Event], logs: Mapping[str, Log], has_clock: bool, place: Callable[[e.Event], str]
    ) -> None:
        self.events, self.logs, self.has_clock, self.place = events, logs, has_clock, place
        self.starts = [it for it in events if type(it) is e.BecameCandidate]
        self.next_term = 0  # No term from here on has a winner.


class Facts(Elections):
    """The end of a run that has had a leader."""

    def __init__(
        self, events: Sequence[e.Event], logs: Mapping[str, Log], has_clock: bool, place: Callable[[e.Event], str]
    ) -> None:
        self._late_crashes = {it.node for it in _late_crashes(events)}
        events = _without_cleanup(events, logs)
        super().__init__(events, logs, has_clock, place)
        self.wins = [it for it in events if type(it) is e.BecameLeader]
        self.win = max(reversed(self.wins), key=lambda it: it.term)  # A late vote can still decide an older term.
        self.leader = str(self.win.node)
        self.since_win = events[events.index(self.win) :]
        self.commits = [it for it in events if isinstance(it, COMMITS)]
        self.highest_commit = max((it.index for it in self.commits), default=0)
        advances = [it for it in events if type(it) is e.TermAdvanced]
        self.highest_term = max((it.term for it in advances), default=0)
        self.is_replaced = self.highest_term > self.win.term
        self.next_term = self.win.term + 1
        self.running = running = _running(events, logs)
        terms = {it.node: it.term for it in advances}
        self.in_leaders_term = sorted(it for it in running if terms.get(it) == self.win.term)  # only running nodes
        self.left_behind: set[str] = set()  # the running nodes that miss many terms without a winner
        if self.highest_term - self.next_term >= _MANY_TERMS:
            self.left_behind = running.difference(it.node for it in advances if it.term >= self.next_term)

    def summary(self) -> str:
        """Return sentences about the leaders, the commits and the last logs."""
        commit = self.highest_commit
        return sentences(
            tr_count(
                "raftlab sees {count} election with a winner. The winner is {node}, in term {term}.",
                "raftlab sees {count} elections with a winner. The last winner is {node}, in term {term}.",
                len(self.wins),
                node=self.leader,
                term=self.win.term,
            ),
            _last_terms(self.next_term, self.highest_term),
            self._only_candidate(),
            _never_reach(sorted(self.left_behind), self.next_term) if self.left_behind else "",
            tr("The highest commit index that a node ever reaches is {index}.", index=commit)
            if commit
            else tr("raftlab sees no committed entry."),
            _log_ends(self.logs),
            self._conflict(),
            self._needs_snapshot(),
            self._long_commands(),
        )

    def _conflict(self) -> str:
        """Return a sentence about one conflict, or "". Prefer nodes in the leader's term: others can be cut off."""
        groups = self.in_leaders_term, self.running, self.logs
        found = (conflict({it: self.logs[it] for it in group}, self.leader) for group in groups)
        return next(filter(None, found), "")

    def _only_candidate(self) -> str:
        """If one node has started all elections in many terms without a winner, name this node. Or return ""."""
        nodes = {it.node for it in self.starts if it.term >= self.next_term}
        if len(nodes) != 1 or not self.left_behind:
            return ""
        return tr("Only {node} starts elections in these terms.", node=nodes.pop())

    def _long_commands(self) -> str:
        """Return sentences about commands that the recorder can have shortened. Or return ""."""
        if all(len(it.text) != LONGEST_COMMAND for event in self.events for it in appended_by(event)):
            return ""
        return tr(
            "The recorder cuts a command after {count} characters. raftlab can't compare such commands. "
            "To check that they arrive unchanged, use shorter commands in your test.",
            count=LONGEST_COMMAND,
        )

    def _needs_snapshot(self) -> str:
        """Return sentences about a running node that needs the last winner's snapshot. Or return ""."""
        leaders = self.logs[self.leader]
        for node in sorted(self.running):
            if self.logs[node].needs_snapshot_of(leaders):
                text = tr(
                    "{leader} has a snapshot up to entry {index}, but in {node}'s log, this entry is missing or "
                    "different. So {node} needs InstallSnapshot to catch up."
                )
                return text.format(node=node, leader=self.leader, index=leaders.snapshot_index)
        return ""

    def end_table(self, commits: Mapping[str, int]) -> Table:
        """Return a row for each node, with the columns of `END_HEADING`. If all nodes agree, return no rows."""
        if len(set(commits.values())) < 2 and len({it.last_index for it in self.logs.values()}) < 2:
            return ()
        higher, forgotten = dict[str, int](), dict[str, int]()  # commit indexes above the node's last one
        for event in self.events:
            if isinstance(event, COMMITS) and event.node and event.index > commits.get(event.node, 0):
                higher[event.node] = max(event.index, higher.get(event.node, 0))
            elif type(event) is e.NodeRestarted and event.node in higher:
                forgotten[event.node] = higher[event.node]
        rows = []
        for node in sorted(self.logs):
            commit = str(commits.get(node, "?"))
            if node in forgotten:
                commit = tr("{index} (was {old} before a restart)", index=commit, old=forgotten[node])
            rows.append((self._label(node), commit, str(self.logs[node].last_index)))
        return tuple(rows)

    def _label(self, node: str) -> str:
        if node in self.running:
            return node
        if node in self._late_crashes:  # A test can kill all nodes, and end before the other crashes are recorded.
            return tr("{node} (down, perhaps after the test)", node=node)
        return tr("{node} (down)", node=node)


def _running(events: Sequence[e.Event], nodes: Iterable[str]) -> set[str]:
    last = {it.node: it for it in events if isinstance(it, (e.NodeCrashed, e.NodeRestarted))}
    return {it for it in nodes if type(last.get(it)) is not e.NodeCrashed}


def _without_cleanup(events: Sequence[e.Event], nodes: Iterable[str]) -> Sequence[e.Event]:
    """Return the events without the last crashes if no node survives them. These crashes only end the test."""
    if _running(events, nodes):
        return events
    cleanup = set(map(id, _late_crashes(events)))
    return [it for it in events if id(it) not in cleanup]


def _late_crashes(events: Sequence[e.Event]) -> list[e.Event]:
    """Return the last crash of each node if this crash is so late that it can belong to the end of the test."""
    last_crashes = {it.node: it for it in events if type(it) is e.NodeCrashed}.values()
    return [it for it in last_crashes if events[-1].at_us - it.at_us <= _CLEANUP_US]


def _last_terms(first: int, last: int) -> str:
    """Return a sentence about these terms, which have no winner. Return "" if there is no such term."""
    if last <= first:
        return tr("raftlab sees no winner in term {term}.", term=last) if last == first else ""
    return tr("raftlab sees no winner in terms {first} to {last}.", first=first, last=last)


def _never_reach(nodes: Sequence[str], term: int) -> str:
    return tr_count(
        "{nodes} never reaches term {term}, perhaps because your test cuts off this node.",
        "{nodes} never reach term {term}, perhaps because your test cuts off these nodes.",
        len(nodes),
        nodes=listed(nodes),
        term=term,
    )


def _log_ends(logs: Mapping[str, Log]) -> str:
    """Return a sentence if all logs end at the same index. Otherwise return ""."""
    last, *others = {it.last_index for it in logs.values()}
    if others:
        return ""
    return tr("All logs end at index {index}.", index=last) if last else tr("At the end, all logs are empty.")


def conflict(logs: Mapping[str, Log], leader: str | None = None) -> str:
    """Return a sentence about the first conflict between two logs, or "". Compare the leader's log first."""
    for node, other in combinations(sorted(logs, key=lambda it: (it != leader, it)), 2):
        for entry in logs[node]:
            if (rival := logs[other].entry(entry.index)) and rival.term != entry.term:
                text = tr(
                    "The logs conflict: entry {index} has term {term} on {node}, but term {other_term} on {other}."
                )
                return text.format(index=entry.index, term=entry.term, node=node, other_term=rival.term, other=other)
    return ""
