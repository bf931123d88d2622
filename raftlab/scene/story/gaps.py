"""Explain what happens between the pictures that follow a teacher's action, such as elections that nobody wins."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.messages import RequestVote
from raftlab.core.model import CANDIDATE, CRASHED
from raftlab.language import listed, sentence_count, sentences, tr, tr_count
from raftlab.scene.colours import TERMS
from raftlab.scene.marks import Marks
from raftlab.scene.reach import config_of, has_majority, members, runs, sides
from raftlab.scene.story.beat import Beat
from raftlab.scene.words import as_sentence, entry_name, is_person, list_or_count
from raftlab.view.quorum import count_words, counted_voters, uncounted_voters, voters_of

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline


def explain_gaps(timeline: Timeline, beats: list[Beat]) -> None:
    """Rewrite the reasons of `beats`, so that they explain each skipped term."""
    if timeline.header.modified:
        return  # These reasons rely on the rules of Raft.
    wins = {at: _term_at(timeline, at) for at in timeline.postings("BecameLeader")}
    for beat in beats:
        if beat.is_about("elect.start", "elect.two", "elect.again", "elect.win"):
            won = max((term for at, term in wins.items() if at < beat.position), default=0)
            explain = _why_it_wins if beat.is_about("elect.win") else _why_this_term
            beat.reason = sentences(explain(timeline, beat, won) or beat.reason, _empty_entry(timeline, beat))
        elif beat.is_about("elect.no") and beat.term not in wins.values():
            beat.reason = sentences(beat.reason, _other_votes(timeline, beat))
        elif beat.is_about("entry.copy") and not beat.reason:
            beat.reason = tr("A leader also copies its entries from older terms.")
        elif beat.is_about("down.", "fault"):
            beat.reason = sentences(beat.reason, _former_voter(timeline, beat))


def _other_votes(timeline: Timeline, refusal: Beat) -> str:
    """Name the nodes that have voted for a refused candidate, if it hasn't counted them yet. Otherwise return ""."""
    late = uncounted_voters(timeline.state(timeline.index_at(refusal.at_us)), refusal.node)
    return tr("A yes from {nodes} won't be enough.", nodes=listed(late)) if late else ""


def explain_lost_answers(timeline: Timeline, beats: list[Beat], action: int) -> None:
    """If a buyer's leader crashes or steps down, make this the reason of the beat. The picture shows this buyer."""
    before = action
    for beat in beats:
        if beat.is_about("down."):  # The previous beat can end before the leader's answer to a buyer.
            before = timeline.step_start(beat.position) - 1
        if beat.is_about("down.", "fault"):
            beat.reason = _left_waiting(timeline, before, beat) or _just_answered(timeline, before, beat) or beat.reason
        elif beat.is_about("stays") and sentence_count(beat.reason) < 2:
            waiting = (it[0] for node in timeline.state(beat.position).leaders() for it in node.waiting.values())
            if people := list(filter(is_person, waiting))[:3]:
                text = tr_count("{people} still waits.", "{people} still wait.", len(people), people=listed(people))
                beat.reason = sentences(beat.reason, text)
        before = beat.position


def _just_answered(timeline: Timeline, before: int, beat: Beat) -> str:
    """If a leader crashes right after its answer to a buyer, say that this buyer has the ticket. Or return ""."""
    nodes = timeline.state(beat.position).nodes
    for it in timeline.events(timeline.step_start(before), before + 1) if beat.is_about("fault") else ():
        if not isinstance(it, e.ClientAnswered) or it.outcome != "ok":
            continue
        if is_person(it.client) and nodes[str(it.node)].status is CRASHED:
            text = tr("Just before the crash, {node} committed the entry, and gave {person} a ticket.")
            return text.format(node=it.node, person=it.client)
    return ""


def with_late_entries(timeline: Timeline, beats: list[Beat]) -> list[Beat]:
    """Return the beats, and one more beat wherever nodes get an entry from a node that has crashed or paused."""
    found = beats[:1]
    for before, beat in pairwise(beats):
        stop = timeline.step_start(beat.first_position)
        late: dict[tuple[str, str], dict[str, int]] = {}  # For a sender and an entry: each receiver and its position.
        for at, event in enumerate(timeline.events(before.position, max(before.position, stop)), before.position):
            if (entries := appended_by(event)) and at > before.position:
                arrival = timeline.event(timeline.step_start(at))
                if isinstance(arrival, e.MessageReceived) and not runs(timeline.state(at), arrival.sender):
                    what = entry_name(entries[0]) if len(entries) == 1 else tr("{count} entries", count=len(entries))
                    late.setdefault((arrival.sender, what), {})[str(event.node)] = at
        for (sender, what), who in late.items():
            at, nodes = max(who.values()), list_or_count(sorted(who), 4)
            sentence = tr_count("{nodes} gets {what}.", "{nodes} get {what}.", len(who), nodes=nodes, what=what)
            reason = tr("{node}'s message was already on its way.", node=sender)
            found.append(Beat("own", at, timeline.time_of(at), sentence, reason))
        found.append(beat)
    return found


def with_open_election(timeline: Timeline, beats: list[Beat], action: int, seen: list[Beat]) -> list[Beat]:
    """If the action comes during an election that nobody wins, return the beats and one more beat that says so.

    `seen` has the beats that the user saw before the action.
    """
    term = max(it.current_term for it in timeline.state(action).nodes.values())
    later = (at for at in timeline.postings("BecameCandidate") if at > action and _term_at(timeline, at) > term)
    end = timeline.step_start(next(later, 0)) - 1
    is_won = any(_term_at(timeline, at) == term for at in timeline.postings("BecameLeader"))
    results = [it for it in seen if it.is_about("elect.lost", "elect.split", "own")]
    has_beat = any(it.term == term for it in (*results, *(it for it in beats if it.is_about("elect."))))
    # A beat about another election would be cut in two.
    is_interrupted = any(it.is_about("elect.") and it.position <= end for it in beats)
    if is_won or has_beat or is_interrupted or not beats[0].position <= end < beats[-1].position:
        return beats
    cluster = timeline.state(end)
    counts = [
        tr("{node} has {count} votes.", node=name, count=count_words(config_of(cluster, name), counted_voters(node)))
        for name, node in cluster.nodes.items()
        if node.role is CANDIDATE and node.current_term == term
    ]
    why = tr("Nobody has a majority.")
    arrivals = (it for it in timeline.events(0, end + 1) if isinstance(it, e.MessageReceived))
    requests = [it for it in arrivals if isinstance(it.message, RequestVote) and it.message.term == term]
    asked = {it.node for it in requests} | {it.name for it in cluster.nodes.values() if it.role is CANDIDATE}
    behind = [it for it in members(cluster) if runs(cluster, it) and it not in asked]
    if behind and has_majority(cluster):
        why = tr("The vote requests never reached {nodes}.", nodes=list_or_count(behind))
    refusals = (it for it in timeline.events(0, end + 1) if isinstance(it, e.VoteRefused))
    newer = [it for it in refusals if (it.term, it.reason) == (term, "log") and runs(cluster, str(it.node))]
    if len({it.candidate for it in newer}) == 1:
        nodes = list_or_count(sorted({str(it.node) for it in newer}))
        why = tr("{nodes} refused because of {candidate}'s older log.", nodes=nodes, candidate=newer[0].candidate)
    sentence, reason = tr("Nobody wins term {term}.", term=term), sentences(*counts, why)
    if not counts or any(it.sentence.startswith(sentence) for it in seen):  # An author's beat has no term.
        return beats
    without_term = tr("Nobody wins this election.")
    lost = Beat("own", end, timeline.time_of(end), sentence, reason, term=term, without_term=without_term)
    return sorted([*beats, lost], key=lambda it: it.position)


def name_skipped_elections(timeline: Timeline, beats: list[Beat], action: int) -> None:
    """If `beats` skip terms that nobody wins, name the candidates of these terms in the next election's reason.

    If only the loss of an election has a beat, also say that this election has started.
    """
    won = {_term_at(timeline, at) for at in timeline.postings("BecameLeader")}
    tries = [(at, _term_at(timeline, at)) for at in timeline.postings("BecameCandidate") if at > action]
    shown_term = max(it.current_term for it in timeline.state(action).nodes.values())
    for beat in (it for it in beats if it.is_about("elect.")):
        term = beat.term
        # The terms `first` to `last` have had no beat and no winner.
        first, last = max([shown_term, *(it for it in won if it < term)]) + 1, term - 1
        losers = {str(timeline.event(at).node) for at, it in tries if first <= it <= last and at < beat.position}
        if losers and beat.is_about("elect.start", "elect.two", "elect.win"):
            text = tr("In term {first}, {nodes} tried and didn't win.")
            if first < last:
                text = tr("In terms {first} to {last}, {nodes} tried and didn't win.")
            nodes = list_or_count(sorted(losers))
            beat.reason = sentences(beat.reason, text.format(first=first, last=last, nodes=nodes))
        elif (
            beat.is_about("elect.lost")
            and term > shown_term
            and any(it == term and at < beat.position for at, it in tries)
        ):
            start = tr("{node} has started term {term}.", node=beat.node, term=term)
            beat.reason = sentences(start, beat.reason)
        shown_term = max(shown_term, term)


def explain_surprises(timeline: Timeline, beats: list[Beat], action: int, seen: list[Beat]) -> None:
    """Explain what would look like a mistake, such as a shorter log that wins, or two commits in one picture.

    `action` is the position of the last event before the user's action. The user saw the beats `seen` before it.
    """
    if timeline.header.modified:
        return  # These reasons rely on the rules of Raft.
    if len(sides(timeline.state(beats[0].position))) == 1:  # After a repair, people expect the candidate to win.
        beats[0].reason = beats[0].reason or _lost_requests(timeline, action)
    if request := _request_after_restart(timeline.state(action), timeline.state(beats[0].position)):
        beats[0].reason = request
    for beat, following in pairwise(beats):
        if following.is_about("entry.more") and following.position == beat.position and following.count == 1:
            text = tr("{node} commits {what} at the same time.")
            beat.reason = sentences(beat.reason, following.fill(text))
    for beat in beats:
        if beat.is_about("elect.win"):
            _explain_shorter_log(timeline, beat)
        elif beat.is_about("elect.start"):
            cluster = timeline.state(beat.position)
            beat.reason = _why_term_is_old(cluster, beat.node, beat.term) or beat.reason
        elif beat.is_about("fault"):
            _explain_unknown_commit(timeline, beat)
        elif beat.is_about("entry.commit", "entry.can"):
            beat.reason = _old_confirmations(timeline.state(beat.position), beat) or beat.reason
    colours = tr("After term {count}, our colours repeat.", count=len(TERMS))
    if any(colours in it.reason for it in seen):
        return
    # These beats have room for a third sentence.
    short = (it for it in beats if sentence_count(it.reason) < 3)
    if high := next((it for it in short if it.is_about("elect.") and it.term > len(TERMS)), None):
        high.reason = sentences(high.reason, colours)


def _old_confirmations(cluster: Cluster, commit: Beat) -> str:
    """If a leader counts nodes that are now in a higher term, say why it can do that. Otherwise return ""."""
    term = cluster.nodes[commit.node].current_term
    if not (ahead := [it for it in commit.voters if cluster.nodes[it].current_term > term]):
        return ""
    text = tr("{nodes} confirmed the entry in term {term}, before the new election. A late confirmation still counts.")
    return text.format(nodes=list_or_count(ahead), term=term)


def _nodes_before(timeline: Timeline, beat: Beat) -> dict[str, Node]:
    return timeline.state(max(0, timeline.step_start(beat.position) - 1)).nodes


def explain_late_votes(timeline: Timeline, beats: list[Beat]) -> None:
    """If a winner hasn't counted a vote yet, say so. Otherwise the missing arrow would look like a refusal."""
    for win in (it for it in beats if it.is_about("elect.win") and sentence_count(it.reason) < 2):
        name = win.node
        if late := uncounted_voters(timeline.state(win.position), name):
            text = tr_count(
                "{late} has voted for {node}, too, but this vote hasn't arrived.",
                "{late} have voted for {node}, too, but these votes haven't arrived.",
                len(late), late=listed(late), node=name,
            )  # fmt: skip
            win.reason = sentences(win.reason, as_sentence(text))


def explain_results(timeline: Timeline, beats: list[Beat]) -> None:
    """At the commit of a transaction, say whether its check succeeds. At the end of a lease, say what this means."""
    applied = map(timeline.event, timeline.postings("EntryApplied"))
    outcomes = {it.index: it.result.outcome for it in applied if isinstance(it, e.EntryApplied)}
    for beat in (it for it in beats if it.is_about("entry.commit", "entry.can") and not it.is_written):
        entry = timeline.state(beat.position).nodes[beat.node].log.entry(beat.index)
        text, outcome = entry.text if entry else "", outcomes.get(beat.index)
        if outcome == "else":
            beat.reason = tr("But the check in `{text}` fails.", text=text)
        elif outcome == "ok" and text.startswith("if "):
            beat.reason = tr("The check in `{text}` succeeds.", text=text)
        elif outcome == "ok" and text.startswith("lease revoke"):  # not translated
            beat.reason = tr("This entry ends the lease, and deletes its keys.")


def name_old_candidates(timeline: Timeline, beats: list[Beat]) -> None:
    """In a split vote, explain the ring of a node that is still a candidate in a lower term."""
    for beat in (it for it in beats if it.is_about("elect.two", "elect.split") and not it.is_written):
        candidates = (it for it in timeline.state(beat.position).nodes.values() if it.role is CANDIDATE)
        if old := [it.name for it in candidates if it.current_term < beat.term]:
            text = tr_count(
                "{nodes} is still a candidate in a lower term.",
                "{nodes} are still candidates in lower terms.",
                len(old),
                nodes=listed(old),
            )
            beat.reason = sentences(beat.reason, text)


def _explain_shorter_log(timeline: Timeline, win: Beat) -> None:
    """If a node with more entries has voted for the winner, say why, and mark the last entries of both nodes."""
    nodes = _nodes_before(timeline, win)
    winner = nodes[win.node]
    longer = (nodes[name] for name in win.voters if nodes[name].log.last_index > winner.log.last_index)
    if voter := next((it for it in longer if it.log.last_term < winner.log.last_term), None):
        text = tr("{voter} has more entries. But {node}'s log is newer, because its last entry has a higher term.")
        win.reason = text.format(voter=voter.name, node=winner.name)
        win.marked = Marks(compared=(winner.name, voter.name))


def _explain_unknown_commit(timeline: Timeline, fault: Beat) -> None:
    """If the only node that knew about a commit crashes, say why the entry stays filled."""
    crash = timeline.event(fault.position)
    if not isinstance(crash, e.NodeCrashed) or timeline.header.modified:
        return
    nodes = _nodes_before(timeline, fault)
    node = nodes[str(crash.node)]
    others = [it.commit_index for it in nodes.values() if it.name != node.name]
    if others and node.commit_index > max(others) and (entry := node.log.entry(node.commit_index)):
        cluster = timeline.state(fault.position)
        problem = "" if has_majority(cluster) and len(sides(cluster)) == 1 else fault.reason
        if sentence_count(problem) > 1:
            return  # A third sentence would make the line too small.
        text = tr("{what} stays filled: it is committed, so it is safe.")
        if entry.index > 1:
            text = tr("All committed entries stay filled, because they are safe.")
        fault.simple_reason = fault.reason
        fault.reason = sentences(problem, text.format(what=entry_name(entry)))


def _term_at(timeline: Timeline, position: int) -> int:
    return timeline.state(position).nodes[str(timeline.event(position).node)].current_term


def _why_term_is_old(cluster: Cluster, node: str, term: int) -> str:
    """If a candidate starts a term that is too low or already has a leader, say why. Otherwise return ""."""
    highest, leader = max(it.current_term for it in cluster.nodes.values()), cluster.leader()
    if term < highest:
        text = tr("{node} hasn't heard of term {highest}, so it starts only term {term}.")
        return text.format(node=node, highest=highest, term=term)
    if leader is None or leader.current_term != term:
        return ""
    text = tr("{node} starts term {term}. It doesn't know that {winner} won this term.")
    return text.format(node=node, term=term, winner=leader.name)


def _request_after_restart(before: Cluster, after: Cluster) -> str:
    """If a node restarts while a vote request is on its way to it, say so."""
    for it in after.flights.values():
        if not (isinstance(it, e.MessageSent) and isinstance(it.message, RequestVote) and it.fate == "deliver"):
            continue
        if runs(after, it.to) and not runs(before, it.to) and not after.is_cut(str(it.node), it.to):
            return tr("That is just in time: {sender}'s vote request is still on its way.", sender=it.node)
    return ""


def _lost_requests(timeline: Timeline, action: int) -> str:
    """If a partition has stopped requests of a candidate that won't win, name all candidates that won't win."""
    cluster = timeline.state(action)
    won = {_term_at(timeline, at) for at in timeline.postings("BecameLeader")}
    terms = {name: it.current_term for name, it in cluster.nodes.items() if it.role is CANDIDATE}
    # If a rival wins the term, lost requests don't explain why a candidate loses.
    losers = {name: term for name, term in terms.items() if runs(cluster, name) and term not in won}
    if not losers or len(cluster.leaders()) > 1:  # With two crowns, nobody looks at a candidate.
        return ""
    fates = {
        (it.node, it.to): it.fate
        for it in timeline.events(0)
        if isinstance(it, e.MessageSent) and isinstance(it.message, RequestVote)
        if losers.get(str(it.node)) == it.message.term
    }
    cut = [to for (_, to), fate in fates.items() if fate == "cut" and runs(cluster, to)]
    if not cut:
        return ""
    cause = tr("Some vote requests never arrived.")
    if len(losers) == 1:
        cause = tr("{node}'s vote requests never reached {nodes}.", node=min(losers), nodes=list_or_count(cut, 4))
    results = (
        tr(
            "Our nodes ask once per term, so {nodes} won't win term {term}.",
            nodes=listed([it for it in losers if losers[it] == term]),
            term=term,
        )
        for term in sorted(set(losers.values()))
    )
    return sentences(cause, *results)


def _why_this_term(timeline: Timeline, beat: Beat, won: int) -> str:
    """Explain a candidate's term, if the term doesn't follow the last leader's term `won`.

    If the running nodes use different lists of voters, also name the candidate's list.
    """
    cluster, node, term = timeline.state(beat.position), beat.node, beat.term
    if term <= won + 1:
        return _own_list(cluster, node)
    terms = [str(it) for it in range(won + 1, term)]
    failed = tr_count("Nobody has won term {terms}.", "Nobody has won terms {terms}.", len(terms), terms=listed(terms))
    if len(terms) > 3:
        failed = tr("Nobody has won terms {first} to {last}.", first=terms[0], last=terms[-1])
    text = tr("In term {term}, a candidate again needs {needs} votes.", term=term, needs=beat.needed_share)
    return sentences(failed, _own_list(cluster, node) or text)


def _own_list(cluster: Cluster, node: str) -> str:
    """If other running nodes use another list of voters, say whose votes a candidate needs. Otherwise return ""."""
    configs = {name: config_of(cluster, name) for name in cluster.nodes if runs(cluster, name) or name == node}
    lists = {name: (sorted(it.voters), sorted(it.outgoing)) for name, it in configs.items()}
    if not (others := [name for name in lists if lists[name] != lists[node]]):
        return ""
    needs = tr("{node} needs a majority of {voters}.", node=node, voters=listed(lists[node][0]))
    if configs[node].outgoing:
        needs = tr("{node} needs majorities of the old and the new voters.", node=node)
    nodes = list_or_count(others)
    return sentences(
        needs, tr_count("{nodes} uses another list.", "{nodes} use another list.", len(others), nodes=nodes)
    )


def _former_voter(timeline: Timeline, beat: Beat) -> str:
    """If a leader steps down because of a node that is a voter only in its own list, say so. Otherwise return ""."""
    cluster, leader, node = timeline.state(beat.position), beat.node, beat.sender
    if node and node in {*voters_of(config_of(cluster, node))} - {*voters_of(config_of(cluster, leader))}:
        return tr("{node} is a voter in its own list, but not in {leader}'s list.", node=node, leader=leader)
    return ""


def _empty_entry(timeline: Timeline, beat: Beat) -> str:
    """If the winner of an election begins its term with an empty entry, say so. Otherwise return ""."""
    node = timeline.state(timeline.index_at(beat.at_us)).nodes[beat.node]
    if beat.is_about("elect.win") and any(it.kind == "noop" and it.term == beat.term for it in node.log):
        return tr("{node} adds an empty entry (–).", node=node.name)
    return ""


def _why_it_wins(timeline: Timeline, beat: Beat, won: int) -> str:
    """If nodes have refused other candidates since term `won` because of their logs, compare them with the winner."""
    refusals = (timeline.event(at) for at in timeline.postings("VoteRefused") if at < beat.position)
    behind = {it.candidate for it in refusals if isinstance(it, e.VoteRefused) and it.reason == "log" and it.term > won}
    logs = {name: (it.log.last_term, it.log.last_index) for name, it in timeline.state(beat.position).nodes.items()}
    node = beat.node
    if not (older := sorted(it for it in behind if logs[it] < logs[node])):
        return ""
    text = tr("{node} has a newer log than {nodes}, and gets {count} votes. That is a majority.")
    return text.format(node=node, count=beat.share, nodes=list_or_count(older))


def _left_waiting(timeline: Timeline, before: int, beat: Beat) -> str:
    """If a leader crashes or steps down in this beat, say what follows for the first person who waits."""
    cluster = timeline.state(beat.position)
    gone = [it for it in beat.affected_nodes if not runs(cluster, it)] if beat.is_about("fault") else [beat.node]
    for node in timeline.state(before).leaders():
        readers = [it.client for it in node.reads.values() if is_person(it.client)]
        if readers and node.name in gone and not (beat.is_about("fault") and cluster.nodes[node.name].reads):
            text = tr("{node} no longer leads, so it refuses {person}'s read. {person} must ask again.")
            if beat.is_about("fault"):
                text = tr("{node} hasn't answered {person}'s read, so {person} must ask again.")
            return text.format(node=node.name, person=readers[0])
        people = [(index, it[0]) for index, it in sorted(node.waiting.items()) if is_person(it[0])]
        if people and node.name in gone and not (beat.is_about("fault") and cluster.nodes[node.name].waiting):
            index, person = people[0]
            committed = [it.log.term_at(index) for it in cluster.nodes.values() if it.commit_index >= index]
            if node.log.term_at(index) in committed:
                return tr("{person}'s entry is committed. To get the ticket, {person} must ask again.", person=person)
            names = listed([name for _, name in people])
            return tr("{node} no longer leads, so {person} must ask again.", person=names, node=node.name)
    return ""
