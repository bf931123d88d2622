"""Find the beats about leaders that step down or transfer their leadership."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import AppendEntriesReply, HeartbeatReply, InstallSnapshotReply
from raftlab.core.model import FOLLOWER, LEADER
from raftlab.language import listed, sentences, tr
from raftlab.scene.reach import reached
from raftlab.scene.story.beat import Beat, Draft, Wording
from raftlab.scene.story.beat_families import Exchange, StepDown
from raftlab.trace.looking_back import Past, causing_arrival

if TYPE_CHECKING:
    from raftlab.scene.story.elections.records import Elections
    from raftlab.scene.story.walk import Handlers, Walk


_ANSWERS_TO_A_LEADER: Final = (AppendEntriesReply, HeartbeatReply, InstallSnapshotReply)


class StepDowns:
    """Creates a beat when a leader gives up its role, and when a node hears late about the new leader."""

    def __init__(self, walk: Walk, elections: Elections) -> None:
        self.walk, self._elections = walk, elections
        self.handlers: Handlers = {
            e.BecameFollower: self.follow,
            e.NodeObserved: self.observe,
            e.TransferStarted: self.transfer,
        }

    def observe(self, event: e.NodeObserved) -> None:
        """Add a beat if a log file shows that a node is no longer the leader."""
        walk, name = self.walk, str(event.node)
        role = walk.cluster.nodes[name].role
        if walk.before.role is LEADER and role is not LEADER and role is not UNKNOWN:
            walk.note(StepDown("down.seen", *walk.now, node=name, draft=_without_cause(name)))
            walk.situation += 1

    def follow(self, event: e.BecameFollower) -> None:
        """Add a beat if a leader steps down, or if a node of `etcd up` learns of the leader long after the election."""
        if self.walk.before.role is LEADER:
            self._step_down(event)
        elif self.walk.timeline.header.is_live_etcd:
            self._follow_late(event)

    def _step_down(self, event: e.BecameFollower) -> None:
        walk, name = self.walk, str(event.node)
        term = walk.cluster.nodes[name].current_term
        beat = StepDown(self._kind(event, term), *walk.now, node=name, term=term)
        if received := causing_arrival(walk.timeline, event):
            beat.sender = received.sender
        is_answer = received is not None and isinstance(received.message, _ANSWERS_TO_A_LEADER)
        if received and is_answer:
            beat.answered_message = causing_arrival(walk.timeline, received)
        sender = walk.cluster.nodes.get(beat.sender) if beat.sender else None
        is_outdated = sender is not None and UNKNOWN not in (sender.current_term, term) and sender.current_term > term
        beat.draft = _draft(beat, is_answer=is_answer, is_outdated=is_outdated)
        if beat.is_about("down.term") and (target := self._overtaken_target(name)):
            because = tr("The transfer to {target} has failed: another node has started an election.", target=target)
            beat.draft = Draft(beat.draft.sentence, because)
        if beat.is_about("down.term") and beat.sender:
            text = tr("{sender} tells {node} about a new election, so {node} no longer leads.")
            beat.wording.without_term = text.format(sender=beat.sender, node=name)
        walk.note(beat)
        walk.situation += 1

    def _overtaken_target(self, leader: str) -> str:
        """Return the target of a leader's transfer, if it has voted for another node in a higher term. Or ""."""
        walk, terms = self.walk, self._elections.leader_terms
        target = walk.cluster.nodes.get(walk.before.transfer_to or "") if walk.timeline.header.is_simulation else None
        if target is None or target.voted_for in (None, target.name):
            return ""
        has_not_won = terms.get(target.name, 0) < terms.get(leader, 0) < target.current_term
        return target.name if has_not_won else ""

    def _kind(self, event: e.BecameFollower, term: int) -> str:
        """Return the kind of beat for a leader that becomes a follower in `term`."""
        if event.rule == "check_quorum":
            return "down.quorum"
        if event.rule == "leave_cluster":
            return "down.left"
        if self._elections.leader_terms.get(str(event.node)) != term:
            return "down.term"
        # Log files name no rule. A correct leader gives up in its own term if no majority answers.
        can_be_wrong = self.walk.cluster.off or self.walk.timeline.header.is_own_raft
        return "down.seen" if can_be_wrong else "down.quorum"

    def _follow_late(self, event: e.BecameFollower) -> None:
        """Add a beat if a node starts to follow a leader that won before the last fault or repair."""
        walk, name, leader = self.walk, str(event.node), event.leader
        if event.cause is None or leader not in self._elections.leader_terms:
            return
        election = self._elections.latest.get(leader)
        if election is not None and election.win_position > walk.last_fault:
            return  # The beats of this election already show the new leader.
        before, term = walk.timeline.state(event.cause).nodes[name], walk.cluster.nodes[name].current_term
        if before.role is not FOLLOWER or before.current_term != term:
            text = tr("{node} hears that {leader} leads term {term}. {node} now follows {leader}.")
            draft = Draft(text.format(node=name, leader=leader, term=term))
            wording = Wording(without_term=tr("{node} now follows {leader}.", node=name, leader=leader))
            walk.note(Beat("down.follow", *walk.now, node=name, term=term, draft=draft, wording=wording))

    def transfer(self, event: e.TransferStarted) -> None:
        """Add a beat when a leader starts or cancels a leadership transfer."""
        walk, name = self.walk, str(event.node)
        if target := event.target:
            text = tr("{node} wants {target} to become the leader.", node=name, target=target)
            because = tr("{node} accepts no new commands. If {target} lacks entries, {node} sends them.")
            draft = Draft(text, because.format(node=name, target=target))
            walk.note(Exchange("transfer", *walk.now, node=name, other=target, draft=draft))
            return
        text = tr("{node} cancels the leadership transfer.", node=name)
        cause = ""
        if event.cause is not None and isinstance(walk.timeline.event(event.cause), e.TimerFired):
            text = tr("{node} cancels the leadership transfer after a timeout.", node=name)
            if (target := walk.before.transfer_to) and target not in reached(walk.cluster, name):
                cause = tr("{name} gets no answers from {missing}.", name=name, missing=target)
        because = tr("{node} accepts new commands again.", node=name)
        if refused := _refused_commands(Past(walk.timeline, walk.now[0]), name):  # They leave a gap in the picture.
            what = listed(refused) if len(refused) <= 3 else tr("{count} commands", count=len(refused))
            because = tr("{node} refused {what} during the transfer. Now it accepts new commands again.")
            because = because.format(node=name, what=what)
        walk.note(Beat("transfer.end", *walk.now, node=name, draft=Draft(text, sentences(cause, because))))


def _refused_commands(past: Past, leader: str) -> list[str]:
    """Return the commands that a leader has refused since its last transfer began, in backticks, the oldest first."""
    start = next((at for at, _ in past.back(e.TransferStarted, node=leader)), past.position)
    answers = (it for _, it in past.back(e.ClientAnswered, node=leader, since=start))
    refused = {(it.client, it.sequence) for it in answers if it.outcome == "transferring"}
    texts = {(it.client, it.sequence): it.text for _, it in past.back(e.ClientAsked, since=start)}
    return [f"`{text}`" for request, text in reversed(texts.items()) if request in refused]


def _draft(beat: StepDown, *, is_answer: bool, is_outdated: bool) -> Draft:
    """Return the words for a leader that steps down. With `is_answer`, the cause is an answer to its own message."""
    name = beat.node
    if beat.is_about("down.quorum"):
        return Draft(tr("{node} steps down.", node=name), tr("No majority has answered {node} in time.", node=name))
    if beat.is_about("down.left"):
        return Draft(
            tr("{node} steps down. It isn't a voter any more.", node=name), tr("The new list of voters is committed.")
        )
    if beat.is_about("down.seen"):
        return _without_cause(name)
    if is_answer:
        text = tr("{name} sees a higher term in {sender}'s answer and steps down.", sender=beat.sender, name=name)
        because = tr("A leader must step down if an answer has a higher term.")  # It can ignore a vote request.
        if is_outdated:  # The sender's term has risen while the answer was on its way. The picture shows both terms.
            earlier = tr("{node} sent this answer when it was still in term {term}.", node=beat.sender, term=beat.term)
            because = sentences(earlier, because)
        return Draft(text, because)
    if beat.sender:
        text = tr("{name} sees term {term} in {sender}'s message and steps down.")
    else:
        text = tr("{name} sees term {term} and steps down.")
    because = tr("A leader that sees a higher term must step down.")
    return Draft(text.format(name=name, term=beat.term, sender=beat.sender), because)


def _without_cause(name: str) -> Draft:
    return Draft(tr("{node} isn't the leader any more.", node=name))
