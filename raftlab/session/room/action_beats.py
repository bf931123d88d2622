"""Make the beats for one action in the game. They say what the nodes do, but never which rule is off."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Heal, Partition, Propose, Read, Restart, SetTimer
from raftlab.core.events import (
    AppendRefused,
    BecameCandidate,
    BecameLeader,
    CommitAdvanced,
    Event,
    MessageReceived,
    NodeCrashed,
)
from raftlab.core.messages import AppendEntries
from raftlab.core.model import UP, Cluster
from raftlab.language import listed, tr, tr_as
from raftlab.scene.acts.messages import look_of
from raftlab.scene.details.checks import check_in
from raftlab.scene.picture import shortened
from raftlab.scene.story import Beat
from raftlab.scene.story.beat import Look
from raftlab.scene.story.beat_families import SearchedStep
from raftlab.scene.story.searched.beats import step_beats
from raftlab.session.lane import Lane
from raftlab.session.room.content import NODES
from raftlab.session.room.reads import unanswered_reads
from raftlab.trace import Timeline


def action_beats(lane: Lane, command: AnyCommand, events: range, *, is_broken: bool, is_solved: bool) -> list[Beat]:
    """Return at least one beat for a command. `events` has the positions of the events to show.

    With `is_broken`, the last of these events breaks a guarantee. With `is_solved`, the player knows the secret.
    """
    timeline, start = lane.timeline, events.start
    beats = step_beats(timeline, start, events.stop)
    if not beats:
        before = timeline.state(start - 1)
        return [still_beat(lane, _quiet_words(command, before), _quiet_reason(command, before))]
    first = beats[0]
    if not is_broken:  # A broken run stops before the election has a result.
        _name_lost_election(first, timeline.events(start))
    is_alone = sum(it.status is UP for it in lane.state().nodes.values()) == 1
    if is_alone and isinstance(command, SetTimer | Propose) and not first.reason:
        first.reason = tr("Only 1 of 3 nodes runs. That is not a majority.")
    if is_solved and isinstance(command, Restart):
        first.reason = _vote_after_restart(timeline, start, command.node) or first.reason
    return [it for beat in beats for it in (*_on_its_way(timeline, beat), beat)]


def closing_beats(lane: Lane, start: int, last: Beat) -> list[Beat]:
    """Return the beats after the `last` beat of an action that began at `start`: news of commits, and open reads."""
    news = _commit_news(lane.timeline, max(start, last.position + 1))
    reads = dict.fromkeys(unanswered_reads(lane.timeline, start))
    return [*news, *(still_beat(lane, it.sentence, it.reason, it.waits_at) for it in reads)]


def _on_its_way(timeline: Timeline, beat: Beat) -> Iterator[Beat]:
    """If a follower gets one entry in `beat`, but has a different entry before it, first show the message.

    The picture of `beat` then highlights this different entry.
    """
    start = beat.action_start
    if not isinstance(beat, SearchedStep) or beat.arrival_positions != [start]:
        return
    event = timeline.event(start)
    if not isinstance(event, MessageReceived) or not isinstance(message := event.message, AppendEntries):
        return
    name, check = str(event.node), check_in(message, str(event.node))
    if not check or len(message.entries) != 1:
        return
    if timeline.state(start - 1).nodes[name].log.term_at(check.index) in (None, check.term):
        return
    flight, entry = replace(look_of(message, event.sender, name).flight, stays=True), message.entries[0]
    beat.look.lit_index = check.index
    if any(isinstance(it, AppendRefused) and it.reason == "log" for it in timeline.events(start, beat.position + 1)):
        beat.look.check = replace(check, matches=False)
    what = tr("the empty entry") if entry.kind == "noop" else f"`{shortened(entry.text)}`"
    own = partial(Beat, "custom", start - 1, beat.at_us)
    yield own(
        look=Look(waiting_flight=flight),
        sentence=tr("{leader}'s message is on its way to {name}.", leader=event.sender, name=name),
        reason=tr("The message says: “Store {entry} as entry {index}.”", entry=what, index=entry.index),
    )
    yield own(
        look=Look(waiting_flight=flight, check=check, lit_index=check.index),
        sentence=tr("The message also asks: “Is your entry {index} from term {term}, like mine?”").format(
            index=check.index, term=check.term
        ),
        reason=tr("With all rules on, the same entry number and term always mean the same command."),
    )


def _commit_news(timeline: Timeline, start: int) -> Iterator[Beat]:
    """Yield a beat if followers hear of a commit after `start`. Otherwise their labels would vanish for no reason."""
    events = enumerate(timeline.events(start), start)
    followers = {at: timeline.state(at).nodes[str(it.node)] for at, it in events if isinstance(it, CommitAdvanced)}
    followers = {at: it for at, it in followers.items() if it.leader != it.name}
    if followers and (leader := followers[max(followers)].leader):
        names = listed(sorted({it.name for it in followers.values()}))
        sentence = tr("{leader} tells {names} about the commit.", leader=leader, names=names)
        yield Beat("custom", max(followers), timeline.time_of(max(followers)), sentence)


def _name_lost_election(beat: Beat, events: list[Event]) -> None:
    """If the beat shows an election without a win, say so. The result appears after the messages arrive."""
    winners = {it.node for it in events if isinstance(it, BecameLeader)}
    for it in events:
        if isinstance(it, BecameCandidate) and it.node not in winners:
            beat.wording.lead_in = beat.sentence
            beat.sentence = tr("{name} starts an election in term {term}, but doesn't win.", name=it.node, term=it.term)


def _vote_after_restart(timeline: Timeline, start: int, name: str) -> str:
    """Say whether the node that restarts at `start` still knows its vote for another node. Without one, return ""."""
    crash = max(
        at for at, it in enumerate(timeline.events(0, start)) if isinstance(it, NodeCrashed) and it.node == name
    )
    vote, now = (timeline.state(at).nodes[name].voted_for for at in (crash - 1, len(timeline) - 1))
    if vote in (None, name):
        return ""
    if now != vote:
        return tr("{node} has forgotten its vote for {candidate}.", node=name, candidate=vote)
    return tr(
        "{node} still knows its vote for {candidate}, because the vote is on its disk.", node=name, candidate=vote
    )


def still_beat(lane: Lane, sentence: str, reason: str = "", client_waits_at: str = "") -> Beat:
    """Return a beat that shows the cluster as it is now. A client can wait at the node `client_waits_at`."""
    words = tr_as("client", "waits") if client_waits_at else ""
    return Beat(
        "custom", lane.position, lane.now_us, sentence, reason, node=client_waits_at, look=Look(client_words=words)
    )


def _quiet_words(command: AnyCommand, before: Cluster) -> str:
    """Return the sentence for a command that causes no beat."""
    if isinstance(command, Partition):
        node = min(command.groups, key=len)[0]
        one, other = (it for it in NODES if it != node)
        if before.is_cut(one, other):
            text = tr("The link between {one} and {other} works again, but {node} is cut off.")
            return text.format(one=one, other=other, node=node)
        return tr("{node} is cut off from the other two nodes.", node=node)
    if isinstance(command, SetTimer):  # A timeout makes no beat only on a leader.
        return tr("{node} is a leader, so it starts no election.", node=command.node)
    return tr("All links work again.") if isinstance(command, Heal) else tr("Nothing changes.")


def _quiet_reason(command: AnyCommand, before: Cluster) -> str:
    """Return the second line for a command that causes no beat, or ""."""
    if isinstance(command, Propose | Read) and not before.leaders():
        return tr("There is no leader, so the request fails. Start an election first.")
    if isinstance(command, Heal):  # No heartbeat follows, because it would end experiments 5 and 6 too early.
        return tr("In this game, the nodes send nothing until your next action.")
    if isinstance(command, Partition):
        node = min(command.groups, key=len)[0]
        if any(it.name == node for it in before.leaders()):
            return tr("{node} doesn't notice this, so it keeps its crown.", node=node)
    return ""
