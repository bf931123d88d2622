"""Say how far a recorded cluster got. These facts help if a test fails although no rule is broken."""

from __future__ import annotations

from itertools import combinations
from math import inf
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.own_raft.elections import down_at_end, equal_timeouts, last_terms, refused_votes, stuck_candidates

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from raftlab.core.log import Log

Table = tuple[tuple[str, str, str], ...]

_COMMITS: Final = (e.CommitAdvanced, e.SnapshotInstalled)


def facts(events: Sequence[e.Event], logs: Mapping[str, Log], has_clock: bool) -> tuple[str, str]:
    """Return advice or "", and sentences about the leaders, commits and last logs. Without a leader, both are ""."""
    wins = [it for it in events if type(it) is e.BecameLeader]
    if not wins:
        return "", ""
    commit = max((it.index for it in events if isinstance(it, _COMMITS)), default=0)
    next_term = max(it.term for it in wins) + 1
    summary = sentences(
        tr_count(
            "raftlab sees {count} election with a winner. The winner is {node}, in term {term}.",
            "raftlab sees {count} elections with a winner. The last winner is {node}, in term {term}.",
            len(wins),
            node=wins[-1].node,
            term=wins[-1].term,
        ),
        last_terms(events, next_term, logs, has_clock),
        tr("The highest commit index is {index}.", index=commit) if commit else tr("raftlab sees no committed entry."),
        _log_ends(logs),
        conflict(logs, wins[-1].node),
    )
    advice = refused_votes(events, logs, next_term)
    advice = advice or _follower_behind(events, logs, wins[-1]) or _only_leaders_commit(events, logs, wins[-1])
    if has_clock and not advice:
        starts = (it for it in events if type(it) is e.BecameCandidate and it.term < wins[0].term)
        advice = equal_timeouts(starts, len(logs))
    return advice, summary


def end_table(events: Sequence[e.Event], logs: Mapping[str, Log], commits: Mapping[str, int]) -> Table:
    """Return a heading and each node's last commit index and log index. If all nodes agree, return no rows."""
    if len(set(commits.values())) < 2 and len({it.last_index for it in logs.values()}) < 2:
        return ()
    was_higher, forgot = set[str](), set[str]()
    for event in events:
        if isinstance(event, _COMMITS) and event.node and event.index > commits.get(event.node, 0):
            was_higher.add(event.node)
        elif type(event) is e.NodeRestarted and event.node in was_higher:
            forgot.add(event.node)
    rows = [(tr("node"), tr("last commit index"), tr("last log index"))]
    for node in sorted(logs):
        commit = str(commits.get(node, "?"))
        if node in forgot:
            commit = tr("{index} (after its restart)", index=commit)
        rows.append((node, commit, str(logs[node].last_index)))
    return tuple(rows)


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


def advice_for_failure(events: Sequence[e.Event], logs: Mapping[str, Log]) -> str:
    """Return advice about the end of a run that has had a leader, or "". It helps only if the test has failed."""
    return _stuck_leader(events, logs) or stuck_candidates(events, len(logs))


def if_failed(advice: str) -> str:
    """Return the advice for a failed test with this condition before it. Use it if the test's result is unknown."""
    return advice and tr("If your test has failed: {quotation}", quotation=advice)


def _stuck_leader(events: Sequence[e.Event], logs: Mapping[str, Log]) -> str:
    """Return advice if the last leader doesn't commit its entry on a majority, or if its followers don't catch up.

    A correct run can also end like this. So show this advice only if the test has failed.
    """
    wins = [at for at, it in enumerate(events) if type(it) is e.BecameLeader]
    if not wins or not isinstance(win := events[wins[-1]], e.BecameLeader):
        return ""
    is_replaced = any(type(it) is e.TermAdvanced and it.term > win.term for it in events)
    stops = any(isinstance(it, (e.NodeCrashed, e.BecameFollower)) and it.node == win.node for it in events[wins[-1] :])
    index = sorted(it.last_index if it.last_term == win.term else 0 for it in logs.values())[(len(logs) - 1) // 2]
    if is_replaced or stops:
        return ""
    if index <= max((it.index for it in events if isinstance(it, _COMMITS)), default=0):
        has_just_won = events[-1].at_us == win.at_us
        return "" if has_just_won else _kept_conflict(events, logs, win) or _late_commits(events, logs, win)
    return tr(
        "A majority has entry {index} from the term of leader {leader}, but {leader} doesn't commit it. Check the "
        "code that increases the leader's commit index. The leader must also count itself. But perhaps the followers' "
        "answers are lost, or the test has ended too early.",
        index=index,
        leader=win.node,
    )


def _kept_conflict(events: Sequence[e.Event], logs: Mapping[str, Log], win: e.BecameLeader) -> str:
    """Return advice if the log of a running node in the last leader's term conflicts with this leader's log."""
    leader = str(win.node)
    for node in _running_in(win.term, events):
        if conflict({leader: logs[leader], node: logs[node]}):
            return tr(
                "At the end, {node} is in the term of leader {leader}, but their logs still conflict. "
                "Check that a follower compares `prevLogTerm` in each AppendEntries, even in a heartbeat. "
                "Also check that it deletes conflicting entries, and that the leader lowers `nextIndex` after a "
                "refusal. But perhaps the leader just can't reach {node}, or the test has ended too early.",
                node=node,
                leader=leader,
            )
    return ""


def _late_commits(events: Sequence[e.Event], logs: Mapping[str, Log], win: e.BecameLeader) -> str:
    """Return advice if only the last leader commits its last entry, and its followers commit only when they store."""
    log, later = logs[str(win.node)], events[events.index(win) :]
    followers = set(_running_in(win.term, events)) - {str(win.node)}
    if {(logs[it].last_index, logs[it].last_term) for it in followers} != {(log.last_index, win.term)}:
        return ""
    commits = [it for it in later if isinstance(it, _COMMITS)]
    stores = {(it.node, it.at_us) for it in later if appended_by(it)}
    uses_heartbeats = any(it.node in followers and (it.node, it.at_us) not in stores for it in commits)
    if uses_heartbeats or {it.node for it in commits if it.index == log.last_index} != {win.node}:
        return ""
    return tr(
        "Only leader {leader} commits entry {index}, although this entry is also on {nodes}. "
        "Check that followers use `leaderCommit` in heartbeats, too. But perhaps the test has ended too early.",
        leader=win.node,
        index=log.last_index,
        nodes=listed(sorted(followers)),
    )


def _running_in(term: int, events: Sequence[e.Event]) -> list[str]:
    """Return the nodes that run and are in this term at the end."""
    terms, down = {str(it.node): it.term for it in events if type(it) is e.TermAdvanced}, down_at_end(events)
    return sorted(it for it in terms if terms[it] == term and it not in down)


def _only_leaders_commit(events: Sequence[e.Event], logs: Mapping[str, Log], win: e.BecameLeader) -> str:
    """Return advice if the last leader reaches a follower, but only leaders ever commit entries."""
    is_replaced = any(type(it) is e.TermAdvanced and it.term > win.term for it in events)
    if is_replaced or sum(it.last_term == win.term for it in logs.values()) < 2:
        return ""
    commits = [it for it in events if isinstance(it, _COMMITS)]
    if not commits or any(it.rule == "follow_commit" or type(it) is e.SnapshotInstalled for it in commits):
        return ""
    return tr(
        "raftlab sees no follower that raises its commit index. Perhaps the test has ended too early. Otherwise check "
        "that the leader sends `leaderCommit` in each AppendEntries, and that the followers use it."
    )


def _follower_behind(events: Sequence[e.Event], logs: Mapping[str, Log], win: e.BecameLeader) -> str:
    """Return advice if the last leader stores entries, and a running node in its term gets none of them."""
    commit = max((it.index for it in events if type(it) is e.CommitAdvanced and it.node == win.node), default=0)
    first = next((it.index for event in events for it in appended_by(event) if it.term == win.term), inf)
    ends = {it: logs[it].last_term for it in _running_in(win.term, events) if logs[it].snapshot_index < first}
    behind = sorted(name for name, term in ends.items() if term is not UNKNOWN and term < win.term)
    log = logs[str(win.node)]
    has_committed = log.term_at(commit) == win.term
    has_three_entries = log.term_at(max(0, log.last_index - 2)) == win.term  # Fewer entries can still be on their way.
    if not (has_committed or has_three_entries):
        if _has_repaired_a_log(events):
            return ""
        # Keep only the nodes that must refuse the leader's first entry, because they lack the entry before it.
        before = next((it.index - 1 for it in log if it.term == win.term), 0)
        behind = [it for it in behind if before and logs[it].term_at(before) != log.term_at(before)]
    if not behind:
        return ""
    return tr_count(
        "Leader {leader} stores an entry from term {term}. {node} also reaches this term. But at the end, {node}"
        " has no entry from this term. Check how the leader lowers `nextIndex` and tries again after a follower "
        "refuses entries. Also check that a new leader sets each `matchIndex` to 0. "
        "But perhaps the leader just can't reach {node}, or the test has ended too early.",
        "Leader {leader} stores an entry from term {term}. {node} also reach this term. But at the end, they have no "
        "entry from this term. Check how the leader lowers `nextIndex` and tries again after a follower refuses "
        "entries. Also check that a new leader sets each `matchIndex` to 0. "
        "But perhaps the leader just can't reach them, or the test has ended too early.",
        len(behind),
        leader=win.node,
        node=listed(behind),
        term=win.term,
    )


def _has_repaired_a_log(events: Sequence[e.Event]) -> bool:
    """Return whether a node gets an entry from an older term. To send it, a leader must lower `nextIndex`."""
    terms: dict[str | None, int] = {}
    for event in events:
        if type(event) is e.TermAdvanced:
            terms[event.node] = event.term
        elif any(it.term < terms.get(event.node, 0) for it in appended_by(event)):
            return True
    return False
