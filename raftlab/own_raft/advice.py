"""Choose one piece of advice for a run that has had a leader and breaks no rule."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import Final

from msgspec.structs import asdict, replace

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.quorum import majority
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.own_raft import elections
from raftlab.own_raft.facts import COMMITS, Facts, conflict
from raftlab.own_raft.paragraph import Paragraph


class Advice(Paragraph, frozen=True):
    """What the user can check. Correct code gets advice, too, if its recording ends early."""

    kind: str = ""  # Texts of one kind differ only in nodes and numbers.
    needs_failure: bool = False  # Many correct runs end like this, so the text helps only if the test has failed.
    is_guess: bool = False  # A guess follows the facts, and doesn't count as a possible bug.

    def before_facts(self, has_failed: bool | None) -> str:
        """Return the text that comes before the facts, or "". `has_failed` is None if the test's result is unknown."""
        if self.is_guess:
            return ""
        if self.needs_failure and has_failed is None:
            if self.items:  # Nothing can come between the text and its list.
                return sentences(tr("The next advice matters only if your test has failed."), self.text)
            return sentences(self.text, tr("This matters only if your test has failed."))
        return self.text if has_failed or not self.needs_failure else ""

    def after_facts(self, has_failed: bool | None) -> str:
        """Return the text that follows the facts, or ""."""
        return self.text if self.is_guess and (has_failed or not self.needs_failure) else ""


def advice_for(facts: Facts, *, has_hints: bool = False) -> Advice:
    """Return the first advice that fits. A hint replaces guesses, and advice that needs a failure."""
    for find, advice in _IN_ORDER:
        if not (has_hints and (advice.needs_failure or advice.is_guess)) and (found := find(facts)):
            return replace(advice, kind=find.__name__, **asdict(Paragraph.of(found)))
    return Advice()


def _still_leads(facts: Facts) -> bool:
    """Return whether the last winner is still the leader at the end."""
    stops = any(isinstance(it, (e.NodeCrashed, e.BecameFollower)) and it.node == facts.leader for it in facts.since_win)
    return not (facts.is_replaced or stops)


def _has_led_for_a_while(facts: Facts) -> bool:
    """Return whether the last winner is still the leader, and time has passed since its win."""
    return _still_leads(facts) and facts.events[-1].at_us != facts.win.at_us


def _stuck_leader(facts: Facts) -> str:
    """Return advice if the last leader doesn't commit its entry, although a majority has it."""
    win, logs = facts.win, facts.logs
    index = sorted(it.last_index if it.last_term == win.term else 0 for it in logs.values())[(len(logs) - 1) // 2]
    if index <= facts.highest_commit or not _still_leads(facts):
        return ""
    copies = sum(it.last_term == win.term and it.last_index >= index for it in logs.values())
    text = tr(
        "Leader {leader} has entry {index} from its own term, and a majority has stored it. But the highest commit "
        "index is only {commit}. Check the code that increases the leader's commit index. If this code has a loop "
        "over the log, the loop must also reach the last entry. When a follower confirms entries, the leader must "
        "raise this follower's `matchIndex`."
    )
    return sentences(
        text.format(index=index, commit=facts.highest_commit, leader=win.node),
        tr("The leader must also count itself.") if copies == majority(len(logs)) else "",
        tr("But perhaps the followers' answers are lost, or the test has ended too early."),
    )


def _kept_conflict(facts: Facts) -> str:
    """Return advice if the log of a running node in the last leader's term conflicts with this leader's log."""
    leader, logs = facts.leader, facts.logs
    for node in facts.in_leaders_term:
        if conflict({leader: logs[leader], node: logs[node]}) and _has_led_for_a_while(facts):
            return tr(
                "At the end, {node} is in the term of leader {leader}, but their logs still conflict. A follower must "
                "compare `prevLogTerm`, even in a heartbeat, and delete conflicting entries. After a refusal, the "
                "leader must lower `nextIndex`. A new leader must set each `matchIndex` to 0. But perhaps the leader "
                "just can't reach {node}, or the test has ended too early.",
                node=node,
                leader=leader,
            )
    return ""


def _late_commits(facts: Facts) -> str:
    """Return advice if the followers have the leader's last entry, but only the leader commits it.

    If a follower raises its commit index without storing an entry, heartbeats work. Then return "".
    """
    if not _has_led_for_a_while(facts):
        return ""
    win, logs, later = facts.win, facts.logs, facts.since_win
    log, followers = logs[facts.leader], set(facts.in_leaders_term) - {facts.leader}
    if {(logs[it].last_index, logs[it].last_term) for it in followers} != {(log.last_index, win.term)}:
        return ""
    commits = [it for it in later if isinstance(it, COMMITS)]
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


def _only_leaders_commit(facts: Facts) -> str:
    """Return advice if the last leader commits and reaches a follower, but only leaders ever commit entries."""
    has_committed = any(it.node == facts.leader for it in facts.commits)
    if facts.is_replaced or not has_committed or sum(it.last_term == facts.win.term for it in facts.logs.values()) < 2:
        return ""
    if any(it.rule == "follow_commit" or type(it) is e.SnapshotInstalled for it in facts.commits):
        return ""
    return tr(
        "raftlab sees no follower that raises its commit index. Perhaps the test has ended too early. Otherwise check "
        "that the leader sends `leaderCommit` in each AppendEntries, and that the followers use it."
    )


def _stuck_at_snapshot(facts: Facts) -> str:
    """Return advice if a follower installs a snapshot, and then gets none of the leader's later entries."""
    installed = {it.node: it.index for it in facts.since_win if type(it) is e.SnapshotInstalled}
    log = facts.logs[facts.leader]
    for node in facts.in_leaders_term:
        # If the leader has a newer snapshot, the node needs InstallSnapshot again.
        if log.snapshot_index <= facts.logs[node].last_index == installed.get(node, -1) < log.last_index:
            return tr(
                "{node} installs a snapshot up to entry {index}, but gets no later entry. After InstallSnapshot, the "
                "leader must set `nextIndex` to {next}. The follower must compare `prevLogTerm` with the snapshot's "
                "last term. But perhaps the leader just can't reach {node}, or the test has ended too early.",
                node=node,
                index=installed[node],
                next=installed[node] + 1,
            )
    return ""


def _follower_behind(facts: Facts) -> str:
    """Return advice if the last leader stores entries, and a running node in its term gets none of them."""
    events, logs, win = facts.events, facts.logs, facts.win
    commit = max((it.index for it in events if type(it) is e.CommitAdvanced and it.node == win.node), default=0)
    first = next((it.index for event in events for it in appended_by(event) if it.term == win.term), inf)
    ends = {it: logs[it].last_term for it in facts.in_leaders_term if logs[it].snapshot_index < first}
    behind = sorted(name for name, term in ends.items() if term is not UNKNOWN and term < win.term)
    log = logs[facts.leader]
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
    fact = tr_count(
        "{node} doesn't catch up with {leader}, the leader of term {term}. At the end, {node} is in this term, but has "
        "no entry from this term.",
        "{node} don't catch up with {leader}, the leader of term {term}. At the end, they are in this term, but "
        "have no entry from this term.",
        len(behind),
        leader=win.node,
        node=listed(behind),
        term=win.term,
    )
    advice = tr(
        "Check how the leader sets `prevLogIndex` and `prevLogTerm`, and how a follower compares them. After a "
        "refusal, the leader must lower `nextIndex` and try again. A new leader must set each `matchIndex` to 0. But "
        "perhaps the leader just can't reach {nodes}, or the test has ended too early.",
        nodes=listed(behind),
    )
    return sentences(fact, advice)


def _has_repaired_a_log(events: Sequence[e.Event]) -> bool:
    """Return whether a node gets an entry from an older term. To send it, a leader must lower `nextIndex`."""
    terms: dict[str | None, int] = {}
    for event in events:
        if type(event) is e.TermAdvanced:
            terms[event.node] = event.term
        elif any(it.term < terms.get(event.node, 0) for it in appended_by(event)):
            return True
    return False


_IN_ORDER: Final = (
    (elections.refused_votes, Advice()),
    (elections.equal_timeouts_at_end, Advice()),
    (_stuck_at_snapshot, Advice(needs_failure=True)),
    (_follower_behind, Advice()),
    (_only_leaders_commit, Advice()),
    (elections.equal_timeouts_at_start, Advice()),
    (_stuck_leader, Advice(needs_failure=True)),
    (_kept_conflict, Advice(needs_failure=True)),
    (_late_commits, Advice(needs_failure=True)),
    (elections.failing_elections, Advice(needs_failure=True)),
    (elections.uncounted_votes, Advice(needs_failure=True)),
    (elections.stuck_candidates, Advice(needs_failure=True)),
    (elections.many_winners_without_commit, Advice(needs_failure=True)),
    (elections.silent_nodes, Advice(is_guess=True)),
    (elections.many_winners, Advice(needs_failure=True, is_guess=True)),
    (elections.unexplained_elections, Advice(needs_failure=True, is_guess=True)),
)
