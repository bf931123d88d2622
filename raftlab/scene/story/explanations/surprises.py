"""Explain what would look like a mistake, such as a shorter log that wins, or an entry from a crashed node."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.messages import RequestVote
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, Config
from raftlab.core.quorum import is_quorum, is_removed, voters_of
from raftlab.language import listed, sentence_count, sentences, tr, tr_count
from raftlab.scene.colours import TERMS
from raftlab.scene.marks import Marks
from raftlab.scene.measure import fits_one_line
from raftlab.scene.reach import config_of, has_majority, messages_on_their_way, reached, runs, sides
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.beat_families import Commit, ElectionResult
from raftlab.scene.story.explanations.lost_terms import why_term_is_old, won_terms
from raftlab.scene.words import entry_name, list_or_count
from raftlab.trace.looking_back import causing_arrival
from raftlab.view.clauses import capital

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline


_NAMED_NODES: Final = 4


def with_late_entries(timeline: Timeline, beats: list[Beat], unshown: str) -> list[Beat]:
    """Return the beats, and one more beat wherever nodes get an entry from a node that has crashed or paused.

    Also add a beat wherever nodes get the entry with the name `unshown`.
    """
    longer = beats[:1]
    for before, beat in pairwise(beats):
        stop = timeline.step_start(beat.first_position)
        longer += [*_late_entries(timeline, before.position + 1, stop, unshown), beat]
    return longer


def _late_entries(timeline: Timeline, start: int, stop: int, unshown: str) -> Iterator[Beat]:
    """Yield the beats of `with_late_entries` for the entries that arrive in this range of positions."""
    late: dict[tuple[str, str], dict[str, int]] = {}  # For a sender and an entry: each receiver and its position.
    contents: dict[str, str] = {}  # A name such as "entry 4" doesn't say what is in the entry.
    for at, event in enumerate(timeline.events(start, max(start, stop)), start):
        if entries := appended_by(event):
            arrival = timeline.event(timeline.step_start(at))
            what = entry_name(entries[0]) if len(entries) == 1 else tr("{count} entries", count=len(entries))
            if isinstance(arrival, e.MessageReceived) and (
                what == unshown or not runs(timeline.state(at), arrival.sender)
            ):
                late.setdefault((arrival.sender, what), {})[str(event.node)] = at
                if len(entries) == 1 and entries[0].kind == "config":
                    contents[what] = _listed_voters(entries[0].index, Config.parse(entries[0].text))
    for (sender, what), who in sorted(late.items(), key=lambda it: max(it[1].values())):
        at, words = max(who.values()), {"nodes": list_or_count(sorted(who), _NAMED_NODES), "what": what, "node": sender}
        sentence = tr_count("{nodes} gets {what} from {node}.", "{nodes} get {what} from {node}.", len(who), **words)
        reason, cluster = "", timeline.state(at)
        if not runs(cluster, sender):
            reason = sentences(tr("{node} sent {what} before it stopped.", **words), contents.get(what, ""))
        elif cluster.nodes[sender].role is not LEADER:
            reason = tr("{node} sent {what} before it stepped down.", **words)
        yield Beat("custom", at, timeline.time_of(at), sentence, reason)


def _listed_voters(index: int, config: Config) -> str:
    """Say which voters the entry at `index` lists."""
    if config.outgoing:
        return tr("Entry {index} lists both the old voters and the new voters.", index=index)
    return tr("Entry {index} lists the voters {nodes}.", index=index, nodes=listed(voters_of(config)))


def explain_surprises(timeline: Timeline, beats: list[Beat], action: int, seen: list[Beat]) -> None:
    """Replace or extend the reasons of the beats that would surprise the user."""
    if timeline.header.modified:
        return  # These reasons rely on the rules of Raft.
    first, cluster = beats[0], timeline.state(beats[0].position)
    if len(sides(cluster)) == 1:  # After a repair, people expect the candidate to win.
        first.reason = first.reason or _lost_requests(timeline, action)
    first.reason = _request_after_restart(timeline.state(action), cluster) or first.reason
    for beat, following in pairwise(beats):
        beat.reason = sentences(beat.reason, _second_commit(beat, following))
    for beat in beats:
        if isinstance(beat, ElectionResult) and beat.is_about("elect.win"):
            explain_newer_log(timeline, beat)
        elif beat.is_about("elect.start"):
            beat.reason = why_term_is_old(timeline.state(beat.position), beat.node, beat.term) or beat.reason
        elif beat.is_about("down.quorum"):
            if _is_repaired(timeline.state(action), timeline.state(beat.position), beat.node):
                beat.reason = sentences(beat.reason, tr("The repair came too late."))
        elif beat.is_about("fault"):
            _explain_unknown_commit(timeline, beat)
        elif isinstance(beat, Commit) and beat.is_about("entry.commit", "entry.can"):
            beat.reason = _old_confirmations(timeline.state(beat.position), beat) or beat.reason
    _explain_repeated_colours(beats, seen)


def name_removed_candidates(timeline: Timeline, beats: list[Beat]) -> None:
    """If removed nodes are the cause of a step-down or of many elections, say so in the reason of this beat."""
    for before, beat in pairwise(beats):
        if beat.is_about("down.term", "elect.many") and not timeline.header.modified:
            first = before.position + 1 if beat.is_about("elect.many") else beat.position
            beat.reason = _removed_candidates(timeline, first, beat.position) or beat.reason


def _removed_candidates(timeline: Timeline, first: int, last: int) -> str:
    """If vote requests of removed nodes make leaders step down from position `first` to `last`, say so."""
    removed = set()
    for at in (it for it in timeline.postings("BecameFollower") if first <= it <= last):
        arrival, before = causing_arrival(timeline, timeline.event(at)), timeline.state(timeline.step_start(at))
        is_request = arrival is not None and isinstance(arrival.message, RequestVote)
        if arrival and is_request and before.nodes[arrival.node].role is LEADER and is_removed(before, arrival.sender):
            removed.add(arrival.sender)
    if not removed:
        return ""
    return tr_count(
        "{nodes} is removed and can't win. But its higher term makes a leader step down.",
        "{nodes} are removed and can't win. But their higher terms make leaders step down.",
        len(removed),
        nodes=list_or_count(sorted(removed)),
    )


def _is_repaired(before: Cluster, after: Cluster, name: str) -> bool:
    """Return whether a leader had no majority before the action, and reaches one now."""
    leader, config = before.leader(), config_of(after, name)
    was_weak = leader is not None and leader.name == name and not is_quorum(config, reached(before, name))
    return was_weak and is_quorum(config, reached(after, name))


def _lost_requests(timeline: Timeline, action: int) -> str:
    """If a partition has stopped requests of candidates that won't win, name those with the highest term."""
    cluster = timeline.state(action)
    won = won_terms(timeline)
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
    cut = [(str(node), to) for (node, to), fate in fates.items() if fate == "cut" and runs(cluster, to)]
    if not cut:
        return ""
    term = max(losers[node] for node, _ in cut)
    rivals = sorted({node for node, _ in cut if losers[node] == term})
    names = [it for it in rivals if _is_log_new_enough(cluster, it)]
    if not names:  # These candidates would also lose if all their requests had arrived.
        return tr("Too many voters have newer logs. So {nodes} can't win term {term}.", nodes=listed(rivals), term=term)
    cause = tr("Some vote requests never arrived.")
    if len(names) == 1:
        nodes = list_or_count([to for node, to in cut if node in names], _NAMED_NODES)
        cause = tr("{node}'s vote requests never reached {nodes}.", node=names[0], nodes=nodes)
    return sentences(cause, tr("So {nodes} won't win term {term}.", nodes=listed(names), term=term))


def _is_log_new_enough(cluster: Cluster, candidate: str) -> bool:
    """Return whether the nodes whose logs aren't newer than the candidate's log are a majority."""
    ends = {name: (it.log.last_term, it.log.last_index) for name, it in cluster.nodes.items()}
    config = config_of(cluster, candidate)
    return is_quorum(config, [it for it in voters_of(config) if ends.get(it, (0, 0)) <= ends[candidate]])


def _request_after_restart(before: Cluster, after: Cluster) -> str:
    """If a node restarts while a candidate's vote request is on its way to it, say so. Otherwise return ""."""
    asking = {(it.name, it.current_term) for it in after.nodes.values() if it.role is CANDIDATE}
    for it in messages_on_their_way(after):
        will_arrive = it.fate == "deliver" and not after.is_cut(str(it.node), it.to)
        has_restarted = runs(after, it.to) and it.to in before.nodes and before.nodes[it.to].status is CRASHED
        is_open_request = isinstance(it.message, RequestVote) and (it.node, it.message.term) in asking
        if is_open_request and will_arrive and has_restarted:
            return tr("{sender}'s vote request is still on its way to {node}.", sender=it.node, node=it.to)
    return ""


def _second_commit(beat: Beat, following: Beat) -> str:
    """If the beat's picture already shows the one commit of the following beat, say so. Otherwise return ""."""
    if not (isinstance(following, Commit) and following.is_about("entry.more") and following.count == 1):
        return ""
    text = tr("{node} commits {what} at the same time.", node=following.node, what=following.what)
    return text if following.position == beat.position else ""


def _nodes_before(timeline: Timeline, beat: Beat) -> dict[str, Node]:
    """Return the nodes just before the step that the beat shows."""
    return timeline.state(max(0, timeline.step_start(beat.position) - 1)).nodes


def explain_newer_log(timeline: Timeline, win: ElectionResult) -> None:
    """If only the last terms made a node vote for the winner, say so, and mark the last entries of both nodes."""
    nodes = _nodes_before(timeline, win)
    winner = nodes[win.node]
    older = (nodes[name] for name in win.voters if nodes[name].log.last_term < winner.log.last_term)
    voter = max(older, key=lambda it: it.log.last_index, default=None)
    if voter and voter.log.last_index >= winner.log.last_index:
        text = tr("{node}'s log is newer than {voter}'s, because its last entry has a higher term.")
        if voter.log.last_index > winner.log.last_index:
            text = tr("{voter} has more entries. But {node}'s log is newer, because its last entry has a higher term.")
        win.reason = text.format(voter=voter.name, node=winner.name)
        win.look.marked = Marks(compared=(winner.name, voter.name))


def _explain_unknown_commit(timeline: Timeline, fault: Beat) -> None:
    """If the only node that knew about a commit crashes, say that the entry is still safe."""
    crash = timeline.event(fault.position)
    if not isinstance(crash, e.NodeCrashed):
        return
    nodes = _nodes_before(timeline, fault)
    node = nodes[str(crash.node)]
    others = [it.commit_index for it in nodes.values() if it.name != node.name]
    # During a membership change, it matters more whether enough voters still run.
    if others and node.commit_index > max(others) >= node.config_index and (entry := node.log.entry(node.commit_index)):
        cluster = timeline.state(fault.position)
        # If the cluster has a problem now, the old reason names it, and must stay.
        problem = "" if has_majority(cluster) and len(sides(cluster)) == 1 else fault.reason
        if sentence_count(problem) > 1:
            return  # A third sentence would make the line too small.
        text = tr("{what} is committed, so it is still safe.")
        if entry.index > 1:
            text = tr("All committed entries are still safe.")
        fault.wording.simple_reason = fault.reason
        fault.reason = sentences(problem, capital(text.format(what=entry_name(entry))))


def _old_confirmations(cluster: Cluster, commit: Commit) -> str:
    """If a leader counts nodes that are now in a higher term, say why it can do that. Otherwise return ""."""
    term = cluster.nodes[commit.node].current_term
    if not (ahead := [it for it in commit.voters if cluster.nodes[it].current_term > term]):
        return ""
    text = tr("{nodes} confirmed the entry in term {term}, before the new election. A late confirmation still counts.")
    return text.format(nodes=list_or_count(ahead), term=term)


def _explain_repeated_colours(beats: list[Beat], seen: list[Beat]) -> None:
    """Say once that the colours of the terms repeat, in an election whose term has the colour of an earlier term."""
    text = tr("After term {count}, our colours repeat.", count=len(TERMS))
    high = (it for it in beats if it.is_about("elect.") and it.term > len(TERMS))
    beat = next((it for it in high if fits_one_line("", sentences(it.reason, text))), None)
    if beat and not any(text in it.reason for it in seen):
        beat.reason = sentences(beat.reason, text)


def explain_slow_entries(timeline: Timeline, beats: list[Beat]) -> None:
    """If a new entry is still on its way to a node when a majority has confirmed it, say that this message is slow."""
    for send, confirm in pairwise(beats):
        if not (send.is_about("entry.send") and confirm.is_about("entry.yes")):
            continue
        cluster = timeline.state(confirm.position)
        sent = (it for it in messages_on_their_way(cluster) if (it.node, it.at_us) == (send.node, send.at_us))
        if slow := sorted({it.to for it in sent if it.fate == "deliver"} & {*reached(cluster, send.node)}):
            send.reason = tr_count(
                "The entry isn't committed. The message to {nodes} is slow.",
                "The entry isn't committed. The messages to {nodes} are slow.",
                len(slow),
                nodes=listed(slow),
            )
