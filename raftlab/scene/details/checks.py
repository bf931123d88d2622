"""Show the check in an AppendEntries: does the follower have the entry before the new ones (5.3)?"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core import messages as m
from raftlab.core.events import Event, MessageReceived
from raftlab.language import tr
from raftlab.scene.acts.director import Act, Flight
from raftlab.scene.acts.messages import ROUND_TRIP_MS, look_of
from raftlab.scene.picture import NO, YES, Check

if TYPE_CHECKING:
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline


def check_in(message: m.Message | None, node: str) -> Check | None:
    """Return the check that a message asks `node` to make, or None if the message has no check."""
    if isinstance(message, m.AppendEntries) and message.prev_log_index:
        return Check(node, message.prev_log_index, message.prev_log_term)
    return None


def _matches(check: Check, timeline: Timeline, position: int) -> bool:
    log = timeline.state(position).nodes[check.node].log
    return check.index < log.snapshot_index or log.term_at(check.index) == check.term


def with_failed_checks(check: Check, timeline: Timeline, position: int) -> Check:
    """Return the check with the earlier steps of the leader's search, as far as they came before `position`."""
    failed: list[int] = []
    for at in reversed([it for it in timeline.postings("MessageReceived") if it < position]):
        event = timeline.event(at)
        if isinstance(event, MessageReceived) and event.node == check.node:
            earlier = check_in(event.message, check.node)
            if not earlier or earlier.index <= max(failed, default=check.index) or _matches(earlier, timeline, at):
                break
            failed.append(earlier.index)
    return replace(check, failed=tuple(failed))


def with_check(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the check of the beat's AppendEntries. The result appears when the message arrives."""
    if not beat.is_about("message", "log.drop", "log.catchup"):
        return act
    position = timeline.step_start(beat.first_position)
    event = timeline.event(position)
    if not isinstance(event, MessageReceived) or not (asked := check_in(event.message, str(event.node))):
        return act
    done = replace(asked, matches=_matches(asked, timeline, position))
    asked = with_failed_checks(asked, timeline, position)
    if not done.matches:  # After a match, new entries replace the ones that failed.
        done = replace(done, failed=asked.failed)
    flights = tuple(replace(it, stays=False) for it in act.flights)  # The check shows what the message has said.
    start, end = (replace(it, lit=asked.index, also_lit=(), refused=()) for it in (act.start, act.end))
    conflict = min((it.index for _, it in end.deleted), default=end.lit)  # Highlight the cause of a deletion.
    return Act(replace(start, check=asked), replace(end, check=done, lit=conflict), flights)


def with_coming_check(act: Act, arrival: Event) -> Act:
    """Return the animation of a message that stops before its `arrival`. A frame marks the entry that it checks."""
    assert isinstance(arrival, MessageReceived)
    assert arrival.message is not None
    flight = replace(look_of(arrival.message, arrival.sender, str(arrival.node)).flight, stays=True)
    if not (check := check_in(arrival.message, flight.target)):
        if (row := act.end.row(flight.target)) and row.role == "leader" and flight.term > (row.term or 0):
            # This message will make a leader step down. Only its higher term matters, so show only the term.
            flight = replace(flight, kind="term", text=tr("term {term}", term=flight.term), back=True)
        return replace(act, flights=(flight,))
    picture = replace(act.end, check=replace(check, is_in_message=True), lit=check.index)
    text = check.words
    if flight.kind == "entry":
        text = tr("{question} If yes, store {entry}.", question=text, entry=flight.text)
    return Act(picture, picture, (replace(flight, kind="ask", text=text, is_paired=True),))


def with_check_answer(act: Act) -> Act:
    """Return the animation in which a message answers the check. Both messages stay in the picture."""
    if act.end.check is None:
        return act
    if act.end.check.matches and any(it.kind == "entry" for it in act.flights):
        return act  # The answer would leave before the picture shows the stored entry.
    check = replace(act.end.check, matches=None, is_in_message=True)
    sent = next(it for it in act.flights if it.target == check.node)
    term = next(row.term for row in act.end.rows if row.name == sent.source)
    request = Flight("ask", sent.source, sent.target, check.words, term or 0)
    kind, words = ("ask", YES) if act.end.check.matches else ("no", NO)
    answer = Flight(kind, request.target, request.source, words, request.term, back=True, after_ms=ROUND_TRIP_MS)
    flights = tuple(replace(it, stays=True, is_paired=True) for it in (request, answer))
    return Act(replace(act.start, check=check), replace(act.end, check=check), flights)
