"""Say what a node does after a timeout, a request, a fault or an fsync, in a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, UP, Config
from raftlab.core.quorum import voters_of
from raftlab.language import tr
from raftlab.scene.story.searched.messages import effects_of
from raftlab.scene.story.searched.names import MOST_NAMES, entry_names, list_sentence
from raftlab.scene.words import list_or_count
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.scene.story.searched.node_step import NodeStep


def action_words(step: NodeStep, *, has_timers: bool) -> list[str]:
    """Return the sentence and the notes for a step that no message has caused. Return [] if it is unimportant."""
    name, term = step.name, step.after.current_term
    if step.all(e.BecameCandidate) and has_timers and step.timeline.state(step.start).leaders():
        return [tr("{name}'s timer runs out. It starts an election in term {term}.", name=name, term=term)]
    if step.all(e.BecameCandidate):
        return [tr("{name} starts an election in term {current_term}.", name=name, current_term=term)]
    for asked in step.all(e.ClientAsked):
        return _request(step, asked)
    for entry in step.new_entries():
        if entry.kind == "config" and step.all(e.CommandGiven):
            config = Config.parse(entry.text)
            return [list_sentence(name, config), *_voter_changes(step.before.config, config, entry.index)]
    if any(it.reason == "own term" for it in step.all(e.ConfigRefused)):  # not translated
        why = tr("It has not committed an entry of its own term yet.")
        return [tr("{name} refuses to change the voters.", name=name), why]
    if step.all(e.NodeCrashed):
        return _crash(step)
    if step.all(e.NodeRestarted):
        return [tr("{name} restarts.", name=name), *effects_of(step)]
    if step.all(e.DiskFoundTorn):
        return [tr("{name} does not start. Its disk has lost data.", name=name)]
    for taken in step.all(e.SnapshotTaken):
        return [tr("{name} replaces its log up to entry {index} with a snapshot.", name=name, index=taken.index)]
    for done in step.all(e.FsyncDone):
        return list(_saving(step, done))
    return list(_sent(step)) if isinstance(step.events[0], e.TimerFired) else []


def _request(step: NodeStep, asked: e.ClientAsked) -> list[str]:
    """Return the sentence and the notes for a client's request."""
    name, node = step.name, step.after
    if asked.reads and step.new_entries():
        text = tr("A client asks {name} for `{text}`. {name} stores an empty entry {index}.")
        sentence = text.format(name=name, text=asked.text, index=node.log.last_index)
        return [sentence, tr("Before its first read, a leader must commit an entry of its own term.")]
    for sent in step.all(e.MessageSent):
        if isinstance(sent.message, m.ReadIndex):
            sentence = tr("A client asks {name} for `{text}`.", name=name, text=asked.text)
            why = tr("A follower can answer a read, too. But {name} must ask {leader} first.")
            return [sentence, why.format(name=name, leader=sent.to)]
    if node.status is not UP:
        return [tr("A client sends a request to {name}, but {name} is not running.", name=name)]
    if asked.reads and node.role is not LEADER:
        sentence = tr("A client asks {name} for `{text}`, but {name} is not the leader.", name=name, text=asked.text)
        return [sentence, tr("{name} knows no leader that it could ask. So it refuses the read.", name=name)]
    if asked.reads:
        sentence = tr("A client asks {name} for `{text}`.", name=name, text=asked.text)
        if any(it.read_index is UNKNOWN for it in step.all(e.ReadStarted)):
            return [sentence, tr("{leader} must first commit an entry of its own term.", leader=name)]
        return [sentence]
    if node.role is not LEADER:
        sentence = tr("A client sends `{text}` to {name}, but {name} is not the leader.", text=asked.text, name=name)
        return [sentence, tr("Only a leader takes commands, so {name} refuses this command.", name=name)]
    if not step.new_entries():
        return [tr("A client sends `{text}` to {name}, but {name} doesn't store it.", text=asked.text, name=name)]
    if step.all(e.RetryDue):
        return [tr("The client sends `{text}` again. {name} stores it.", text=asked.text, name=name)]
    sentence = tr("{name} gets `{text}` from a client, and stores it.", name=name, text=asked.text)
    commits_alone = step.all(e.CommitAdvanced) and len(step.timeline.header.nodes) > 1
    return [sentence, tr("No message with this entry has reached another node.")] if commits_alone else [sentence]


def _crash(step: NodeStep) -> list[str]:
    """Return the sentence and the notes for a crash."""
    name, node = step.name, step.after
    lost = step.before.log.between(node.log.last_index + 1, step.before.log.last_index)
    notes = [tr("{name} loses {entries}.", name=name, entries=entry_names(lost))] if lost else []
    if lost and lost[0].index <= step.before.durable_index:
        notes.insert(0, tr("The crash damages its disk."))
    if step.before.voted_for not in (None, node.voted_for):
        notes.append(tr("Its vote for {voted_for} was not on disk yet.", voted_for=step.before.voted_for))
    if node.current_term < step.before.current_term:
        notes.append(tr("{name} falls back to term {term}.", name=name, term=node.current_term))
    if node.commit_index < step.before.commit_index and not notes:
        text = tr("{name} keeps its log. After a restart, it must learn again what is committed. That is normal.")
        notes.append(text.format(name=name))
    return [tr("{name} crashes.", name=name), *notes]


def _saving(step: NodeStep, done: e.FsyncDone) -> Iterator[str]:
    """Yield the sentence and the notes for the end of an fsync."""
    name, node = step.name, step.after
    saved = node.log.between(step.before.durable_index + 1, done.up_to)
    later = node.log.between(node.durable_index + 1, node.log.last_index)
    not_saved = tr(
        "{name} began to save before it got {entries}. So a crash now would delete {entries}, but not the term."
    )
    if saved:
        yield tr("{name} finishes saving {entries} on its disk.", name=name, entries=entry_names(saved))
    else:
        yield tr("{name} finishes saving its term and vote.", name=name)
    if later:
        yield not_saved.format(name=name, entries=entry_names(later))
    if step.all(e.BecameLeader):
        yield tr("{name} can become the leader only when its own vote is on its disk.", name=name)
    for it in step.all(e.MessageSent):
        if isinstance(it.message, m.RequestVoteReply) and it.message.granted:
            yield tr("Now {name} sends its vote to {candidate}.", name=name, candidate=it.to)


def _sent(step: NodeStep) -> Iterator[str]:
    """Yield sentences that say what a leader sends. If some messages arrive, leave out the lost ones."""
    name, arriving = step.name, [it for it in step.all(e.MessageSent) if it.fate == "deliver"]
    sent = arriving or step.all(e.MessageSent)
    if entries := [entry for it in sent if isinstance(it.message, m.AppendEntries) for entry in it.message.entries]:
        yield tr("{name} sends {entries}.", name=name, entries=entry_names(entries))
    if behind := sorted({it.to for it in sent if isinstance(it.message, m.InstallSnapshot)}):
        yield tr("{name} sends its snapshot to {nodes}.", name=name, nodes=list_or_count(behind, MOST_NAMES))
    for it in arriving:
        if not (isinstance(message := it.message, m.AppendEntries) and is_heartbeat(message)):
            continue
        # Such a heartbeat calls an entry committed, but the follower can't check that it has the same entry.
        if message.leader_commit > message.prev_log_index:
            text = tr("{name}'s heartbeat tells {peer}: “Entry {index} is committed”.")
            yield text.format(name=name, peer=it.to, index=message.leader_commit)
            if message.prev_log_index:
                yield tr("The heartbeat compares the two logs only up to entry {index}.", index=message.prev_log_index)
            else:
                yield tr("But the heartbeat doesn't say which command or term this entry has.")
            return
    if sent and all(is_heartbeat(it.message) for it in sent):
        text = tr("{name} sends a heartbeat: a message without entries.")
        if not all(is_heartbeat(it.message) for it in step.all(e.MessageSent)):
            text = tr("{name} sends {nodes} a heartbeat: a message without entries.")
        yield text.format(name=name, nodes=list_or_count([it.to for it in sent], MOST_NAMES))


def _voter_changes(old: Config, new: Config, index: int) -> Iterator[str]:
    """Yield sentences that say how the new list of voters in entry `index` differs from the old list."""
    if new.outgoing:
        yield tr("Entry {index} has both lists: old and new.", index=index)
        return
    if removed := [it for it in voters_of(old) if it not in new.voters]:
        yield tr("This removes {nodes}.", nodes=list_or_count(removed, MOST_NAMES))
    if added := [it for it in new.voters if it not in old.voters]:
        yield tr("This adds {nodes}.", nodes=list_or_count(added, MOST_NAMES))


def missing_messages(step: NodeStep) -> Iterator[str]:
    """Yield sentences about the messages of a step that are lost, are slow, or wait for the disk."""
    sent = [] if step.all(e.BecameLeader) else step.all(e.MessageSent)
    lost = step.loses_messages_to()
    if step.all(e.ReadStarted) and len(lost) == len(sent) > 1 and all(is_heartbeat(it.message) for it in sent):
        yield tr("{name} first asks the others, but gets no answer.", name=step.name)
    elif len(lost) == 1:
        yield tr("{sender}'s message to {name} is lost.", sender=sent[0].node, name=lost[0])
    elif lost:
        yield tr("{sender}'s messages to {nodes} are lost.", sender=sent[0].node, nodes=list_or_count(lost))
    model = step.timeline.state(step.start).link_model
    for it in sent:  # A message is slow if it takes more than twice the usual time.
        if (it.due_us or 0) > it.at_us + 2 * model.latency_us:
            yield tr("The message to {to} is slow.", to=it.to)
    if step.all(e.MessageHeld):
        yield tr("Its messages wait for the disk.")
    elif step.all(e.ClientAsked) and step.new_entries():
        for peer in sorted(step.after.progress.keys() - {step.name, *(it.to for it in sent)}):
            text = tr("{name} sends nothing to {peer}: {name} still waits for an answer.")
            if step.after.progress[peer].state == "probe":
                text = tr("{name} waits for {peer}'s answer, so {peer} gets nothing yet.")
            yield text.format(name=step.name, peer=peer)
