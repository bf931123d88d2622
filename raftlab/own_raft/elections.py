"""Give advice if the elections in a recording have no winner, or too many winners."""

from __future__ import annotations

from collections import Counter
from itertools import dropwhile, groupby, pairwise
from math import ceil
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.quorum import majority
from raftlab.language import listed, sentences, tr
from raftlab.own_raft.paragraph import Paragraph

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from raftlab.core.log import Log
    from raftlab.own_raft.facts import Elections, Facts

NO_ELECTION_ADVICE: Final = tr(
    "If your test waits for a leader and gets none, check that your election timers run. If your nodes do start "
    "elections, record each change: in Python, call `self.record()`. The top of the recorder's file shows how."
)
_ALMOST_TOGETHER: Final = 0.05
"""Candidates start almost together if their times differ by less than this part of the time since the last term."""
_MANY_WINS: Final = 8
_MANY_MAJORITIES: Final = 4
_IN_A_ROW: Final = 8
"""With random timeouts, candidates can start together in a few terms in a row, but hardly in this many."""
_MANY_REFUSALS: Final = 4
"""A node can learn a term from an answer, and miss the RequestVote. But this hardly happens in so many terms."""
_MANY_WITHOUT_VOTES: Final = 4
_MANY_FAILURES: Final = 8
_MANY_STARTS, _SHORTEST_TIMEOUT_US = 50, 20_000
"""If a node starts so many elections, and each one lasts less than this time on average, its timer is suspicious."""
_ROLE_CHANGES: Final = (e.BecameFollower, e.BecamePreCandidate, e.BecameCandidate, e.BecameLeader, e.NodeCrashed)
_RANDOM_TIMEOUT: Final = tr("Each node must choose a new random timeout for each election.")
_EQUAL_LOG: Final = tr("A voter must accept an equal log as up to date: compare the last indexes with `>=`, not `>`.")
_OWN_VOTE: Final = tr("A candidate must count its own vote.")
_TRY_AGAIN: Final = tr("When a candidate's timer runs out, it must start an election in a new term.")
_BASICS: Final = (
    tr("A node must reset its vote when it sees a higher term."),
    _OWN_VOTE,
    _TRY_AGAIN,
    _EQUAL_LOG,
)


def why_no_leader(run: Elections) -> Paragraph:
    """Return the first advice that fits a run without any leader."""
    checks = _no_election, refused_votes, _equal_timeouts_or_basics, _fast_elections, uncounted_votes, _missing_votes
    return next(filter(None, (check(run) for check in checks)), None) or _checklist(run)


def failing_elections(facts: Facts) -> Paragraph | None:
    """Return advice if the elections after the last win fail, although the nodes hear from each other."""
    started = {(it.node, it.term) for it in facts.starts}
    heard = {it.term for it in _later_terms(facts) if (it.node, it.term) not in started}
    if len(heard) < _MANY_REFUSALS:
        return None
    return _after_last_win(facts, _fast_elections(facts) or _missing_votes(facts))


def unexplained_elections(facts: Facts) -> Paragraph | None:
    """Return advice if many elections fail after the last win. A partition looks the same, so this is only a guess."""
    if len({it.term for it in _starts_that_can_win(facts)}) < _MANY_FAILURES:
        return None
    return _after_last_win(facts, _fast_elections(facts) or _missing_votes(facts) or _checklist(facts))


def _after_last_win(facts: Facts, advice: Paragraph | None) -> Paragraph | None:
    """Return the advice only if a majority has left the last leader's term. Otherwise this leader can still work."""
    if not advice or len({it.node for it in _later_terms(facts)}) < _votes_needed(facts):
        return None
    fact = tr("After term {term}, no election in this recording has a winner.", term=facts.win.term)
    return Paragraph(sentences(fact, advice.text), advice.items)


def _later_terms(facts: Facts) -> list[e.TermAdvanced]:
    return [it for it in facts.events if type(it) is e.TermAdvanced and it.term >= facts.next_term]


def _no_election(run: Elections) -> Paragraph | None:
    if any(type(it) in (e.BecameCandidate, e.BecamePreCandidate) for it in run.events):
        return None
    return Paragraph(sentences(tr("raftlab sees no node that starts an election."), NO_ELECTION_ADVICE))


def _equal_timeouts_or_basics(run: Elections) -> Paragraph | None:
    if not (advice := _equal_timeouts(run, run.starts)):
        return None
    return Paragraph(sentences(advice.text, tr("If your timeouts are already random, check these things:")), _BASICS)


def _checklist(run: Elections) -> Paragraph:
    stuck = stuck_candidates(run) or Paragraph()
    text = sentences(stuck.text, tr("If your test needs a leader, check these things:"))
    return Paragraph(text, (_RANDOM_TIMEOUT, *(it for it in _BASICS if not (stuck.text and it == _TRY_AGAIN))))


def _fast_elections(run: Elections) -> Paragraph | None:
    """Return advice if the node with the most elections starts them much faster than usual timeouts allow."""
    starts = list(_starts_that_can_win(run))
    if not (run.has_clock and starts):
        return None
    ((node, count),) = Counter(it.node for it in starts).most_common(1)
    times = [it.at_us for it in starts if it.node == node]
    span_us = times[-1] - times[0]
    if count < _MANY_STARTS or not 0 < span_us < count * _SHORTEST_TIMEOUT_US:
        return None
    advice = tr(
        "{node} starts {count:,} elections in only {ms:,} ms. Check that a node resets its election timer "
        "when it starts an election. Also check that the election timeout is much longer than the time for "
        "a request and its answer.",
        node=node,
        count=count,
        ms=ceil(span_us / 1000),
    )
    # A test that skips time has fast elections, too. So the votes still matter if most terms have a majority.
    counting = tr("If your timers are correct, check how a candidate counts its votes.")
    return Paragraph(sentences(advice, counting if 2 * _majorities(run) > len({it.term for it in starts}) else ""))


def _missing_votes(run: Elections) -> Paragraph | None:
    """Return advice if the nodes vote only for themselves in many terms."""
    terms = len({it.term for it in _starts_that_can_win(run)})
    votes = [it for it in run.events if type(it) is e.VoteGranted and it.term >= run.next_term]
    only_own_votes = bool(votes) and all(it.candidate == it.node for it in votes)
    if terms < _MANY_WITHOUT_VOTES or not only_own_votes or stuck_candidates(run):
        return None
    text = tr(
        "raftlab sees elections in {count} terms, but no vote for another node in these terms. "
        "If your test keeps a majority running and connected, check these things:",
        count=terms,
    )
    new_term = tr("Each RequestVote must carry the candidate's new term, not its old term.")
    higher_term = tr(
        "If a RequestVote has a higher term, the node must first move to this term and reset its vote. "
        "Then it decides about the vote."
    )
    arrives = tr("Each RequestVote must reach the other nodes.")
    return Paragraph(text, (new_term, higher_term, arrives, _EQUAL_LOG, _RANDOM_TIMEOUT))


def _starts_that_can_win(run: Elections) -> Iterator[e.BecameCandidate]:
    """Yield the elections from `next_term` on that begin while a majority of the nodes runs."""
    running, needed = set(run.logs), majority(len(run.logs))
    for event in run.events:
        if type(event) is e.NodeCrashed:
            running.discard(str(event.node))
        elif type(event) is e.NodeRestarted:
            running.add(str(event.node))
        elif type(event) is e.BecameCandidate and event.term >= run.next_term and len(running) >= needed:
            yield event


def many_winners(facts: Facts) -> Paragraph | None:
    """Return advice if restarts can't explain the number of winners. Partitions can, so a correct run gets it, too."""
    if len(facts.wins) - sum(type(it) is e.NodeRestarted for it in facts.events) < _MANY_WINS:
        return None
    text = tr(
        "If the leader changes again and again without a crash or a partition, check your timers. "
        "A leader must send AppendEntries even when it has no new entries."
    )
    return Paragraph(text)


def many_winners_without_commit(facts: Facts) -> Paragraph | None:
    """Return advice if a run has many winners and some entries, but no commit at all."""
    if facts.commits or not any(map(appended_by, facts.events)) or not (advice := many_winners(facts)):
        return None
    text = sentences(
        tr("Many elections have a winner, but raftlab sees no leader that commits an entry."),
        advice.text,
        tr("If your timers are correct, check the code that sends entries, and the code that commits them."),
    )
    return Paragraph(text)


def refused_votes(run: Elections) -> Paragraph | None:
    """Return advice if a node never votes for a candidate whose log is up to date, from `next_term` on."""
    events, logs, first = run.events, run.logs, run.next_term
    candidates: dict[int, list[str]] = {}
    log_changes: dict[str | None, int] = {}  # the position of each node's last change of its log
    for at, event in enumerate(events):
        if type(event) is e.BecameCandidate and event.term >= first:
            candidates.setdefault(event.term, []).append(str(event.node))
        elif appended_by(event) or isinstance(event, (e.LogTruncated, e.SnapshotInstalled)):
            log_changes[event.node] = at
    votes = {(it.node, it.term): it.candidate for it in events if type(it) is e.VoteGranted}
    # A node that keeps its vote from an older term has another reason to refuse.
    votes |= {(it.node, it.term): it.vote for it in events if type(it) is e.NodeObserved and isinstance(it.vote, str)}
    voters = {node for node, _ in votes}
    given = {(node, candidate) for (node, term), candidate in votes.items() if term >= first}
    refusals: dict[tuple[str, str], list[e.TermAdvanced]] = {}
    for at, event in enumerate(events):
        # With two candidates, the node can have heard only from the one whose log is behind.
        if type(event) is e.TermAdvanced and len(candidates.get(event.term, ())) == 1:
            node, candidate = str(event.node), candidates[event.term][0]
            has_last_logs = at > max(log_changes.get(node, 0), log_changes.get(candidate, 0))
            if has_last_logs and node != candidate and node in voters and (node, event.term) not in votes:
                refusals.setdefault((node, candidate), []).append(event)
    for (node, candidate), new_terms in sorted(refusals.items(), key=lambda it: -len(it[1])):
        own, other = ((logs[it].last_term, logs[it].last_index) for it in (node, candidate))
        is_up_to_date = UNKNOWN not in (*own, *other) and own <= other
        if len(new_terms) >= _MANY_REFUSALS and is_up_to_date and (node, candidate) not in given:
            fact = tr(
                "RequestVote probably has a bug. In {count} elections, {node} doesn't vote for {candidate}, although "
                "the log of {candidate} is new enough. {node} moves to the term of each election, so it probably gets "
                "the request (for example at {place})."
            ).format(count=len(new_terms), node=node, candidate=candidate, place=run.place(new_terms[-1]))
            advice = _about_logs(candidate, node, logs)
            return Paragraph(sentences(fact, advice.text), advice.items, refusal=new_terms[-1])
    return None


def _about_logs(candidate: str, voter: str, logs: Mapping[str, Log]) -> Paragraph:
    """Describe both logs, and list the advice for a voter that refuses. The most likely fix comes first."""
    equal = tr("Check that an equal log gets the vote: write `>=`, not `>`.")
    request = tr("Also check the `lastLogIndex` and `lastLogTerm` that the candidate sends.")
    own, other = logs[voter], logs[candidate]
    if not other.last_index:
        conditions = tr("If your code already does this, check the other conditions for a vote in RequestVote.")
        return Paragraph(tr("Both logs are empty."), (equal, conditions, request))
    advice = tr(
        "Check how your code compares the logs in RequestVote. First compare the terms of the last entries. "
        "Only if they are equal, compare the lengths."
    )
    text = sentences(_last_entry(candidate, other), _last_entry(voter, own))
    is_equal = (own.last_term, own.last_index) == (other.last_term, other.last_index)
    return Paragraph(text, (equal, advice, request) if is_equal else (advice, request))


def _last_entry(node: str, log: Log) -> str:
    text = tr("The last entry of {node} has term {term} and index {index}.")
    if not log.last_index:
        text = tr("The log of {node} is empty.")
    return text.format(node=node, term=log.last_term, index=log.last_index)


def _majorities(run: Elections) -> int:
    """Return the number of terms in which a majority votes for one candidate, from `next_term` on."""
    voters = {(it.term, it.node): {it.node} for it in run.starts if it.term >= run.next_term}
    for event in run.events:
        if type(event) is e.VoteGranted and (event.term, event.candidate) in voters:
            voters[event.term, event.candidate].add(event.node)
    return len({term for (term, _), it in voters.items() if len(it) >= _votes_needed(run)})


def uncounted_votes(run: Elections) -> Paragraph | None:
    """Return advice if a majority votes for one candidate in many terms without a winner."""
    if (majorities := _majorities(run)) < _MANY_MAJORITIES:
        return None
    text = tr(
        "In {count} terms without a winner, a candidate gets at least {votes} votes, including its own vote. "
        "If {votes} votes are a majority in your cluster, they are enough to win. "
        "If your test doesn't drop or delay the answers, check these things:",
        count=majorities,
        votes=_votes_needed(run),
    )
    says_yes = tr("When a node votes for a candidate, its answer must say yes.")
    same_term = tr("An answer to RequestVote makes a candidate step down only if the answer's term is higher.")
    formula = tr(
        "Your formula for a majority must be right. "
        "If your cluster has exactly {nodes} voters, a candidate needs {votes} votes.",
        nodes=len(run.logs),
        votes=_votes_needed(run),
    )
    return Paragraph(text, (says_yes, same_term, _OWN_VOTE, formula))


def stuck_candidates(run: Elections) -> Paragraph | None:
    """Return advice if a majority end as candidates in a term without a winner, and no candidate ever tries again."""
    roles: dict[str, e.Event] = {}
    for event in run.events:
        if isinstance(event, _ROLE_CHANGES):
            starts_election = isinstance(event, (e.BecamePreCandidate, e.BecameCandidate))
            if starts_election and type(roles.get(str(event.node))) is e.BecameCandidate:
                return None
            roles[str(event.node)] = event
    term = max((it.term for it in run.events if type(it) is e.TermAdvanced), default=0)
    stuck = sorted(node for node, it in roles.items() if type(it) is e.BecameCandidate and it.term == term)
    if len(stuck) < _votes_needed(run) or any(type(it) is e.BecameLeader and it.term == term for it in run.events):
        return None
    text = tr(
        "At the end, {nodes} are candidates in term {term}. In the whole run, raftlab sees no candidate that tries "
        "again in a new term. Check that a candidate starts an election in a new term when its timer runs out. "
        "But perhaps the test has ended too early.",
        nodes=listed(stuck),
        term=term,
    )
    return Paragraph(text)


def silent_nodes(facts: Facts) -> Paragraph | None:
    """Return advice if a running node does nothing during many terms without a winner."""
    later = dropwhile(lambda it: type(it) is not e.TermAdvanced or it.term <= facts.next_term, facts.events)
    if not (silent := facts.left_behind.difference(it.node for it in later)):
        return None
    text = tr(
        "During the last terms, raftlab sees no change in the state of {nodes}. "
        "If your test doesn't cut off or crash any node, look for a deadlock in {nodes}.",
        nodes=listed(sorted(silent)),
    )
    return Paragraph(text)


def equal_timeouts_at_start(facts: Facts) -> Paragraph | None:
    """Return advice about equal timeouts before the first win."""
    return _equal_timeouts(facts, (it for it in facts.starts if it.term < facts.wins[0].term))


def equal_timeouts_at_end(facts: Facts) -> Paragraph | None:
    """Return advice about equal timeouts after the last win."""
    return _equal_timeouts(facts, (it for it in facts.starts if it.term >= facts.next_term))


def _equal_timeouts(run: Elections, starts: Iterable[e.BecameCandidate]) -> Paragraph | None:
    """Return advice if candidates start almost together in many terms in a row."""
    if not run.has_clock or (count := _close_elections(starts, _votes_needed(run))) < _IN_A_ROW:
        return None
    text = tr(
        "In {count} terms in a row, most recorded nodes become candidates at almost the same time. Check that "
        "each node chooses a new random timeout for each election, from a wide range.",
        count=count,
    )
    return Paragraph(text)


def _close_elections(starts: Iterable[e.BecameCandidate], count: int) -> int:
    """Return the length of the longest series of terms in which `count` nodes become candidates almost together."""
    terms: dict[int, list[int]] = {}
    for start in starts:
        terms.setdefault(start.term, []).append(start.at_us)
    pauses_us = [abs(later[0] - earlier[0]) for earlier, later in pairwise(terms.values())]
    pauses_us = pauses_us[:1] + pauses_us  # The first term has no pause before it, so it takes the pause after it.
    are_close = []
    for times, pause_us in zip(terms.values(), pauses_us, strict=False):
        gaps_us = (last - first for first, last in zip(times, times[count - 1 :], strict=False))
        are_close.append(any(it < _ALMOST_TOGETHER * pause_us for it in gaps_us))
    return max((len(list(row)) for is_close, row in groupby(are_close) if is_close), default=0)


def _votes_needed(run: Elections) -> int:
    """Return the size of a majority of the recorded nodes, but at least 2. So many candidates block an election."""
    return max(2, majority(len(run.logs)))
