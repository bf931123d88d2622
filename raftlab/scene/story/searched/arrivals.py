"""Choose the sentence for a message that arrives, in a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import LEADER
from raftlab.language import listed, sentences, tr
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.searched.messages import (
    LOGS_DIFFER,
    REQUESTS,
    deleted_entries,
    deletion_note,
    details_of,
    effects_of,
    pipelining_notes,
)
from raftlab.scene.story.searched.names import committed_before, entry_content, entry_names
from raftlab.scene.story.searched.node_step import StepDraft
from raftlab.scene.words import entry_name
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.log import Entry
    from raftlab.scene.story.searched.node_step import NodeStep
    from raftlab.scene.story.searched.style import Style


_LATE_US: Final = 15_000
"""A message that takes longer than this is late. In a run from a search, a normal message needs about 10 ms."""


class Arrival:
    """A step that begins with a message. The methods for the cases, such as `conflict`, return a draft or None.

    `notes` has the sentences about the message's effects. If a leader steps down, the first note says so.
    """

    def __init__(self, step: NodeStep, event: e.MessageReceived, style: Style) -> None:
        self.step, self.event, self.style = step, event, style
        self.notes = list(effects_of(step, shows_applying=style.shows_applying))
        self.notes += details_of(step, event.sender) if style.has_details else ()
        self.notes += pipelining_notes(step, event.sender) if style.shows_pipelining else ()
        sent = step.timeline.event(event.cause or 0)
        self.is_copy = isinstance(sent, e.MessageDuplicated)
        self.is_late = step.at_us - sent.at_us > _LATE_US

    def draft(self, sentence: str, notes: Iterable[str]) -> StepDraft:
        """Return a draft in which this message flies."""
        return StepDraft(self.step, sentence, list(notes), arrival_positions=[self.step.start])

    def conflict(self) -> StepDraft | None:
        """Return the draft for a message that meets a different entry in the node's log."""
        words = _noticed_conflict(self.step, self.event) or _unnoticed_conflict(self.step, self.event.message)
        if words is None:
            return None
        return self.draft(words.sentence, [*(it for it in self.notes if it != words.sentence), words.reason])

    def lost_commits(self) -> StepDraft | None:
        """Return the draft for an ordinary message that makes the node delete committed entries."""
        step, notes = self.step, self.notes
        lost = [it for it in deleted_entries(step) if it not in step.after.log and it in committed_before(step)]
        if not lost or self.is_copy or self.is_late:
            return None
        text = tr("{sender}'s message makes {name} delete the committed {entries}.")
        if step.steps_down():  # A leader never deletes entries, so the step-down must come first.
            text, notes = tr("{name} steps down. Then it deletes the committed {entries}."), notes[1:]
        names = listed(map(entry_name, lost))
        sentence = text.format(sender=self.event.sender, name=step.name, entries=names)
        return self.draft(sentence, (it for it in notes if it != deletion_note(step.name, lost)))

    @property
    def _is_stressed(self) -> bool:
        """Return whether the message is from a leader, and the style stresses what an old leader does with it."""
        return self.style.stresses_step_down and isinstance(self.event.message, m.AppendEntries)

    @property
    def is_ignored_by_leader(self) -> bool:
        """Return whether an old leader hears from a new leader but doesn't step down, and the style stresses this."""
        return self._is_stressed and self.step.stays_leader()

    def step_down(self) -> StepDraft | None:
        """Return the draft for a new leader's message that makes an old leader step down."""
        step, sender = self.step, self.event.sender
        if not (self._is_stressed and step.steps_down()):
            return None
        why = tr("{name} has a higher term.", name=sender)
        if len(step.new_entries()) > 1:
            why = sentences(why, tr("It sends several entries at once."))
        sentence = tr("{sender}'s message makes {name} step down.", sender=sender, name=step.name)
        return self.draft(sentence, [why, *self.notes[1:]])

    def second_try(self) -> StepDraft | None:
        """Return the draft for entries that the leader sends because this node has refused an earlier message."""
        if not (entries := _sent_again(self.step, self.event)):
            return None
        text = tr("{sender} tries again, and now sends {entries} to {name}.")
        sentence = text.format(sender=self.event.sender, name=self.step.name, entries=entry_names(entries))
        return self.draft(sentence, self.notes)

    def belongs_to(self, earlier: StepDraft) -> bool:
        """Return whether the step of an earlier draft has sent this message, and its beat can show the arrival, too."""
        has_sent_it = earlier.sends_messages and earlier.step.start <= (self.event.cause or 0) <= earlier.step.last
        return has_sent_it and not self.is_copy and not self.step.stays_leader()

    def extend(self, earlier: StepDraft) -> None:
        """Add this arrival to the draft in which the message leaves."""
        earlier.end = self.step.last
        earlier.arrival_positions.append(self.step.start)
        earlier.notes += self.notes

    def plain(self) -> StepDraft | None:
        """Return the draft for any other message, if it has an effect or the reader should see it."""
        step, message, notes = self.step, self.event.message, self.notes
        if not (notes or self.is_copy or (isinstance(message, REQUESTS) and self.style.shows_every_request)):
            return None
        if self.is_late and isinstance(message, m.AppendEntries) and message.entries:
            notes = [tr("This message has only {entries}.", entries=entry_names(message.entries)), *notes]
        elif not (self.is_copy or self.is_late):  # The sentence already names the deleted entries.
            notes = [it for it in notes if it != deletion_note(step.name, deleted_entries(step))]
        return self.draft(_arrival_sentence(step, self.event, is_copy=self.is_copy, is_late=self.is_late), notes)


def _sent_again(step: NodeStep, event: e.MessageReceived) -> Sequence[Entry]:
    """Return the entries of a message if the leader has sent it because this node refused an earlier message."""
    if not isinstance(event.message, m.AppendEntries):
        return ()
    first = step.timeline.event(step.timeline.step_start(event.cause or 0))  # The sender's step begins with this.
    if isinstance(first, e.MessageReceived) and isinstance(first.message, m.AppendEntriesReply):
        return () if first.message.success or first.sender != step.name else event.message.entries
    return ()


def _noticed_conflict(step: NodeStep, event: e.MessageReceived) -> Draft | None:
    """Return a sentence and its reason if a message's previous entry has another term in the node's log."""
    message, refusals = event.message, [it.reason for it in step.all(e.AppendRefused)]
    if not isinstance(message, m.AppendEntries):
        return None
    own = step.before.log.entry(message.prev_log_index)
    if own is None or own.term == message.prev_log_term:
        return None
    if message.entries and "log" in refusals:
        sentence = LOGS_DIFFER
    elif message.entries and step.new_entries():
        sentence = tr("{name} accepts {leader}'s message, although their logs differ at entry {index}.")
    elif not (message.entries or refusals) and step.after.leader == event.sender:
        sentence = tr("{name} accepts {leader}'s heartbeat, although their logs differ at entry {index}.")
    else:
        return None
    facts = {"name": step.name, "leader": event.sender, "index": own.index}
    why = tr("Entry {index} has term {term} on {leader}, but term {own_term} on {name}.")
    return Draft(sentence.format(**facts), why.format(term=message.prev_log_term, own_term=own.term, **facts))


def _unnoticed_conflict(step: NodeStep, message: m.Message | None) -> Draft | None:
    """Return a sentence and its reason if a follower confirms an entry, but keeps another entry of the same term."""
    if not (isinstance(message, m.AppendEntries) and message.entries) or step.all(e.AppendRefused):
        return None
    sent = message.entries[-1]
    own = step.before.log.entry(sent.index)
    if own is None or own == sent or own.term != sent.term:
        return None  # The follower has no entry that it could confuse with the sent one.
    if step.after.role is LEADER or step.new_entries():
        return None
    sentence = tr("{name} confuses {what} with {own}: both are entry {index} of term {term}.")
    why = tr("Raft compares only an entry's number and term. So {name} keeps {own}.")
    facts = {"name": step.name, "what": entry_content(sent), "own": entry_content(own)}
    return Draft(sentence.format(index=sent.index, term=sent.term, **facts), why.format(**facts))


def _arrival_sentence(step: NodeStep, event: e.MessageReceived, *, is_copy: bool, is_late: bool) -> str:
    """Return the sentence for a message that has a beat of its own. Name what is special about the message."""
    name, sender, message = event.node, event.sender, event.message
    if is_copy and isinstance(message, m.RequestVoteReply) and message.granted:
        return tr("{sender}'s vote reaches {name} more than once.", name=name, sender=sender)
    if is_copy:
        return tr("{name} gets another copy of an old message from {sender}.", name=name, sender=sender)
    if is_late:
        return tr("{name} gets a late message from {sender}.", name=name, sender=sender)
    if gone := deleted_entries(step):
        entries = entry_names(gone)
        return tr("{sender}'s message makes {name} delete {entries}.", sender=sender, name=name, entries=entries)
    if message and is_heartbeat(message) and any(it.reason == "log" for it in step.all(e.AppendRefused)):
        return tr("{sender}'s heartbeat shows that {name}'s log is different.", sender=sender, name=name)
    if message and is_heartbeat(message):
        return tr("{sender}'s heartbeat tells {name}: “I lead”.", sender=sender, name=name)
    if isinstance(message, m.RequestVote):
        return tr("{name} gets a vote request from {sender}.", name=name, sender=sender)
    if isinstance(message, m.AppendEntries) and (stored := [it for it in step.new_entries() if it in message.entries]):
        return tr("{name} gets {entries} from {sender}.", name=name, entries=entry_names(stored), sender=sender)
    if isinstance(message, (*REQUESTS, m.ReadIndex)):
        return tr("{name} gets a message from {sender}.", name=name, sender=sender)
    if isinstance(message, m.AppendEntriesReply) and not message.success:
        return tr("{name} gets {sender}'s refusal.", name=name, sender=sender)
    return tr("{name} gets an answer from {sender}.", name=name, sender=sender)
