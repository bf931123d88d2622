"""Make the still picture of a lesson's cluster. The learner sees it before and between the animations."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import MessageSent
from raftlab.core.messages import AppendEntriesReply
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.core.scenario import StoryLine
from raftlab.language import sentences, tr
from raftlab.scene.acts.messages import as_outdated, look_of
from raftlab.scene.details.checks import check_in, with_failed_checks
from raftlab.scene.details.commits import with_commit_indices
from raftlab.scene.picture import YES
from raftlab.scene.reach import runs
from raftlab.scene.scene import STAYS_AT, Flying
from raftlab.scene.show import Show
from raftlab.scene.story import recite, status
from raftlab.scene.words import as_sentence
from raftlab.session.lesson.details import check_and_entry, with_open_check
from raftlab.session.player import Player

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Cluster
    from raftlab.scene.acts.director import Flight
    from raftlab.session.lane import Lane
    from raftlab.session.lesson.play import LessonPlay

_UNSEEN_ENTRIES: Final = 3
"""A log can grow by this many entries before the learner needs a new picture."""
_NEAR_SENDER: Final = 0.3
"""A slow message to a leader stops after this part of its way."""


def still_player(play: LessonPlay, lane: Lane, reason: str, add_details: Callable[[Show], None]) -> Player:
    """Return a player with one picture of the cluster as it is now. `reason` is the caption's second line, or ""."""
    timeline, waiting = lane.timeline, _waiting_message(play, lane)
    line = _caption(play, lane, reason, waiting)
    story = recite(timeline, (line,))
    show = Show(story)
    if play.step.is_task and lane.state().leader() is not None and show.act(0).end.bars:
        # With the kind `stays`, the majority bar counts the nodes that the leader reaches, and not votes.
        show = Show(story.with_beats([replace(story.beats[0], kind="stays")]))
    add_details(show)
    if waiting:
        show.waiting = (_on_its_way(waiting, lane),)
        has_checks = play.lesson.shows_checks and not show.has_detail(with_commit_indices)
        if has_checks and (check := check_in(waiting.message, waiting.to)):
            asked = with_failed_checks(check, timeline, lane.position)
            show.add_detail(lambda act, *_: with_open_check(act, asked))
    player = Player(lane, show)
    player.go(0)
    return player


def slow_message(play: LessonPlay, lane: Lane, first: int) -> tuple[Flying, ...]:
    """Return the message that the step's text is about, if it has been on its way since position `first`."""
    sent = _still_on_its_way(play, lane, first)
    return (_on_its_way(sent, lane),) if sent else ()


def keep_slow_message(play: LessonPlay, lane: Lane, first: int, show: Show) -> None:
    """In a `watch` step, draw the message that the text is about until it arrives. Skip beats with other messages."""
    if play.step.kind != "watch" or not (sent := _oldest_message(play, lane.timeline.state(first))):
        return
    for number, beat in enumerate(show.beats):
        has_room = not (show.act(number).flights or show.act(number).end.arrows())
        if has_room and sent in lane.timeline.state(show.last_of(number)).flights.values():
            beat.look = replace(beat.look, waiting_flight=_flight_of(sent, lane))


def slow_arrival_us(play: LessonPlay) -> int | None:
    """Return when the message that the step's text is about will arrive, or None if it isn't on its way."""
    lane, first = play.session.lanes[play.session.focus], play.start.positions[play.session.focus]
    sent = _still_on_its_way(play, lane, first)
    return sent.due_us if sent else None


def _still_on_its_way(play: LessonPlay, lane: Lane, first: int) -> MessageSent | None:
    sent = _oldest_message(play, lane.timeline.state(first)) if play.step.on_the_way else None
    return sent if sent in lane.state().flights.values() else None


def _waiting_message(play: LessonPlay, lane: Lane) -> MessageSent | None:
    """Return the message that the step's text is about, until the clusters begin to run."""
    if [it.position for it in play.session.lanes] != play.start.positions:
        return None
    return _oldest_message(play, lane.state())


def _oldest_message(play: LessonPlay, cluster: Cluster) -> MessageSent | None:
    sent = (it for it in cluster.flights.values() if isinstance(it, MessageSent))
    return next((it for it in sent if (it.node, it.to) == play.step.on_the_way), None)


def _caption(play: LessonPlay, lane: Lane, reason: str, waiting: MessageSent | None) -> StoryLine:
    timeline, why = lane.timeline, ""
    two_leaders = "" if play.lesson.hides_terms else _two_leaders(lane.state())
    say = as_sentence(two_leaders or status(lane.state()))
    if waiting:
        say = tr("{sender}'s message is on its way to {node}.", sender=waiting.node, node=waiting.to)
        why = check_and_entry(waiting)
        if isinstance(waiting.message, AppendEntriesReply) and waiting.message.success:
            say = tr("{sender}'s confirmation is on its way to {node}.", sender=waiting.node, node=waiting.to)
    elif not play.lesson.has_simple_commits and _has_only_given_logs(lane):
        why = tr("The picture doesn't tell you which entries are committed. So all boxes are dashed.")
    if play.step.goal is None and (beats := play.beats_of(lane)):  # Nothing moves, so the first beat is the caption.
        say, why = beats[0].say or say, beats[0].why
    return StoryLine(at_us=timeline.time_of(max(0, lane.position)) - timeline.time_of(0), say=say, why=reason or why)


def _on_its_way(sent: MessageSent, lane: Lane) -> Flying:
    """Return a message that hasn't arrived. Right beside a leader, it would look like a counted answer."""
    return Flying(_flight_of(sent, lane), _NEAR_SENDER if lane.state().nodes[sent.to].role is LEADER else STAYS_AT)


def _flight_of(waiting: MessageSent, lane: Lane) -> Flight:
    """Return the look of a message that stays in front of its receiver."""
    flight = replace(look_of(waiting.message, str(waiting.node), waiting.to).flight, stays=True)
    if flight.kind != "vote":
        return flight
    receiver, term = lane.timeline.state(len(lane.timeline) - 1).nodes[waiting.to], waiting.message.term
    if term < receiver.current_term:
        return as_outdated(flight)
    return replace(flight, text=YES)  # Without a majority bar, the sender's name would look like a second node.


def _has_only_given_logs(lane: Lane) -> bool:
    """Return whether all nodes have entries from the lesson's file, and no node has led or knows of a commit."""
    has_led = any(it <= lane.position for it in lane.timeline.postings("BecameLeader"))
    return not has_led and all(len(it.log) and not it.commit_index for it in lane.state().nodes.values())


def _two_leaders(cluster: Cluster) -> str:
    """Return a sentence about the leader and an old leader, or "" if the cluster doesn't have these two."""
    leaders = sorted(cluster.leaders(), key=lambda it: it.current_term)
    if len({it.current_term for it in leaders if runs(cluster, it.name)}) == len(leaders) == 2:
        old, new = leaders
        text = tr("{leader} leads term {term}. {old} is the old leader of term {old_term}.")
        return text.format(leader=new.name, term=new.current_term, old=old.name, old_term=old.current_term)
    return ""


def why_outdated(play: LessonPlay, player: Player, now: Cluster) -> str:
    """Return the reason for a new picture if a term has risen, or a log has grown much, since the player's beat.

    Return "" if the player's picture is good enough for the cluster's state `now`.
    """
    reason = tr("Some time has passed.")
    if play.lesson.hides_terms:  # Without terms, only another leader is worth a new picture.
        has_other_leader = [it.name for it in player.state().leaders()] != [it.name for it in now.leaders()]
        return reason if has_other_leader else ""
    rows = player.show.act(player.beat).end.rows
    has_higher_term = any(it.term is not None and it.term < now.nodes[it.name].current_term for it in rows)
    ends = {it.name: it.log[-1].index for it in rows if it.log and not it.has_newer}
    unseen = 0 if play.step.tables else _UNSEEN_ENTRIES  # The picture must agree with the tables.
    has_longer_log = any(end + unseen < now.nodes[name].log.last_index for name, end in ends.items())
    if not (has_higher_term or has_longer_log):
        return ""
    if not (candidates := [name for name, it in now.nodes.items() if it.role is CANDIDATE]):
        return reason
    if play.lesson.has_simple_commits:  # Such a lesson is for beginners.
        return sentences(reason, tr("Each election starts a higher term. A node's small number is its term."))
    if len(candidates) == 1:
        return sentences(reason, tr("Each election of {node} starts a higher term.", node=candidates[0]))
    return sentences(reason, tr("Each election starts a higher term."))


def last_committed(player: Player) -> int:
    """Return the highest committed index in the last picture of the player's current beat."""
    rows = player.show.act(player.beat).end.rows
    return max((cell.index for row in rows for cell in row.log if cell.state == "committed"), default=0)
