"""Say what a crash or a step-down means for the people who buy tickets in a lecture."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.model import CRASHED, LEADER
from raftlab.language import listed, sentence_count, sentences, tr, tr_count
from raftlab.scene.reach import runs
from raftlab.scene.story.beat_families import Fault
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Node
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


_NAMED_PEOPLE: Final = 3
_MOST_SENTENCES: Final = 2
"""The last beat's reason has room for this many sentences."""


def explain_lost_answers(timeline: Timeline, beats: list[Beat], action: int) -> None:
    """If a buyer's leader crashes or steps down, make this the reason of the beat. At the end, say who still waits."""
    before = action  # the position of the previous beat
    for beat in beats:
        if isinstance(beat, Fault):
            text = _left_by_fault(timeline, before, beat) or _just_answered(timeline, before, beat)
            beat.reason = text or beat.reason
        elif beat.is_about("down.") and (text := _left_by_step_down(timeline, beat)):
            beat.reason, beat.wording.reason_waits = text, True
        elif beat.is_about("stays") and sentence_count(beat.reason) < _MOST_SENTENCES:
            beat.reason = sentences(beat.reason, _who_still_waits(timeline.state(beat.position)))
        before = beat.position


def _left_by_fault(timeline: Timeline, before: int, fault: Fault) -> str:
    """If a fault stops a leader that forgets its waiting people, say what follows for them. Otherwise return ""."""
    cluster = timeline.state(fault.position)
    for leader in timeline.state(before).leaders():
        if leader.name not in fault.affected_nodes or runs(cluster, leader.name):
            continue
        now = cluster.nodes[leader.name]  # A paused node keeps its requests, and can answer later.
        if not now.reads and (reader := _first_reader(leader)):
            text = tr("{node} hasn't answered {person}'s read, so {person} must ask again.")
            return text.format(node=leader.name, person=reader)
        if not now.waiting and (text := _must_ask_again(leader, cluster)):
            return text
    return ""


def _left_by_step_down(timeline: Timeline, beat: Beat) -> str:
    """If people wait for a leader that steps down, say what follows for them. Otherwise return ""."""
    # The previous beat can end before the leader's answer to a buyer. So we look just before this step.
    leader = timeline.state(timeline.step_start(beat.position) - 1).nodes[beat.node]
    if leader.role is not LEADER:
        return ""
    if reader := _first_reader(leader):
        text = tr("{node} no longer leads, so it refuses {person}'s read. {person} must ask again.")
        return text.format(node=leader.name, person=reader)
    return _must_ask_again(leader, timeline.state(beat.position))


def _first_reader(leader: Node) -> str:
    """Return the first person who waits for the answer to a read, or ""."""
    return next((it.client for it in leader.reads.values() if is_person(it.client)), "")


def _buyers(leader: Node) -> dict[int, str]:
    """Map the index of each entry for which a person waits to this person."""
    return {index: client for index, (client, *_) in sorted(leader.waiting.items()) if is_person(client)}


def _must_ask_again(leader: Node, after: Cluster) -> str:
    """Say that the buyers who waited for this leader must ask again. Return "" if there are none."""
    if not (buyers := _buyers(leader)):
        return ""
    index = min(buyers)
    committed = [it.log.term_at(index) for it in after.nodes.values() if it.commit_index >= index]
    if leader.log.term_at(index) in committed:
        return tr("{person}'s entry is committed. To get the ticket, {person} must ask again.", person=buyers[index])
    text = tr("{node} no longer leads, so {person} must ask again.")
    if after.nodes[leader.name].status is CRASHED and leader.commit_index < index:
        text = tr("{node} crashed before it had enough confirmations to commit. So {person} must ask again.")
    return text.format(person=listed(buyers.values()), node=leader.name)


def _just_answered(timeline: Timeline, before: int, fault: Fault) -> str:
    """If a leader crashes right after its answer to a buyer, say that this buyer has the ticket. Or return ""."""
    nodes = timeline.state(fault.position).nodes
    previous_step = timeline.events(timeline.step_start(before), before + 1)
    for it in (it for it in previous_step if isinstance(it, e.ClientAnswered)):
        if it.outcome == "ok" and is_person(it.client) and nodes[str(it.node)].status is CRASHED:
            text = tr("Just before the crash, {node} committed the entry, and gave {person} a ticket.")
            return text.format(node=it.node, person=it.client)
    return ""


def _who_still_waits(cluster: Cluster) -> str:
    """Name the first people who wait for a leader's answer, or return "". As in the picture, a reader hides buyers."""
    groups = ([reader] if (reader := _first_reader(it)) else _buyers(it).values() for it in cluster.leaders())
    if not (people := [person for group in groups for person in group][:_NAMED_PEOPLE]):
        return ""
    return tr_count("{people} still waits.", "{people} still wait.", len(people), people=listed(people))
