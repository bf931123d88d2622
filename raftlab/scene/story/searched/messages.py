"""Say what a message does to its receiver, in a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.language import tr, tr_count
from raftlab.scene.story.searched.names import MOST_NAMES, entry_names, voter_names
from raftlab.scene.words import entry_name, list_or_count
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.log import Entry, Log
    from raftlab.scene.story.searched.node_step import NodeStep
    from raftlab.trace import Timeline


REQUESTS: Final = (m.RequestVote, m.AppendEntries, m.InstallSnapshot)
LOGS_DIFFER: Final = tr("{name} refuses {leader}'s message: their logs differ at entry {index}.")


def deleted_entries(step: NodeStep) -> list[Entry]:
    """Return the entries that the node deletes."""
    log = step.before.log
    return next((list(log.between(it.from_index, log.last_index)) for it in step.all(e.LogTruncated)), [])


def deletion_note(name: str, entries: list[Entry]) -> str:
    """Return the sentence for a node that deletes these entries."""
    return tr("{name} deletes {entries}.", name=name, entries=entry_names(entries))


def effects_of(step: NodeStep, *, shows_applying: bool = True) -> Iterator[str]:
    """Yield sentences that say how a message or a restart changes a node."""
    name, old, new = step.name, step.before, step.after
    if step.all(e.BecameLeader) and old.role is not LEADER:
        return  # The win has its own beat.
    message = step.message
    if step.steps_down():
        is_request = isinstance(message, REQUESTS)  # The story has already named the term of a request's sender.
        text = tr("{name} steps down.") if is_request else tr("{name} sees term {term} and steps down.")
        yield text.format(name=name, term=new.current_term)
    if step.stays_leader():
        yield tr("The message has a higher term, so {name} moves to term {term}.", name=name, term=new.current_term)
    if old.role is CANDIDATE and step.all(e.BecameFollower) and new.current_term == old.current_term and new.leader:
        yield tr(
            "{name} hears that {leader} is the leader of this term. So {name} becomes a follower.",
            name=name,
            leader=new.leader,
        )
        yield from _late_votes(step)
    if old.role is CANDIDATE and isinstance(message, m.RequestVoteReply) and new.current_term > old.current_term:
        yield tr("{name} is now a follower in term {term}.", name=name, term=new.current_term)
    yield from _voting(step)
    yield from _answers_to_leader(step)
    if old.role is LEADER and new.current_term == old.current_term:
        for empty in [it for it in step.new_entries() if it.kind == "noop"]:
            yield tr("{name} stores an empty entry {index}.", name=name, index=empty.index)
        if wrong := _wrong_match(step):
            text = tr("{name} now believes that its log equals {peer}'s log up to entry {index}. That is wrong.")
            yield text.format(name=name, peer=wrong.peer, index=wrong.match_index)
        return
    if deleted := deleted_entries(step):
        yield deletion_note(name, deleted)
    for entry in step.new_entries():
        what = entry_name(entry)
        if entry.kind == "normal":
            yield tr("{name} stores {what} as entry {index}.", name=name, what=what, index=entry.index)
        else:
            yield tr("{name} stores {what}.", name=name, what=what)
    yield from _wrong_confirmations(step)
    if step.all(e.SnapshotInstalled):
        yield tr("{name} installs the leader's snapshot, because the leader has deleted old entries.", name=name)
    elif shows_applying and step.all(e.CommitAdvanced):
        applied = new.log.between(old.last_applied + 1, new.last_applied)
        yield tr("{name} applies {entries}.", name=name, entries=entry_names(applied))
    if step.all(e.NodeRestarted) and new.config != old.config:
        yield tr("{name} uses an old list of voters again: {voters}.", name=name, voters=voter_names(new.config))


def _answers_to_leader(step: NodeStep) -> Iterator[str]:
    """Yield sentences if the node refuses a leader's message, or answers the heartbeat for a read."""
    name, old, new, message = step.name, step.before, step.after, step.message
    if _is_read_check(step) and not step.all(e.AppendRefused):
        yield tr("{leader} checks that it still leads.", leader=new.leader)
        yield tr("{name} accepts {leader} as the leader.", name=name, leader=new.leader)
    for refused in step.all(e.AppendRefused):
        lacks_entry = refused.prev_log_index > old.log.last_index
        if refused.reason == "log" and _is_read_check(step) and lacks_entry:
            yield tr(
                "{leader} checks that it still leads. {name} lacks entry {index}, but accepts {leader} as the leader.",
                name=name,
                index=refused.prev_log_index,
                leader=refused.leader,
            )
        elif refused.reason == "log":
            if message and is_heartbeat(message) and not step.steps_down():  # A step-down leaves no room.
                yield tr("The heartbeat asks: do you have my entry {index}?", index=refused.prev_log_index)
            text = tr("{name} refuses {leader}'s message: {name} has no entry {index}.") if lacks_entry else LOGS_DIFFER
            yield text.format(name=name, leader=refused.leader, index=refused.prev_log_index)
        else:
            yield tr("{name} refuses {leader}'s message: {name} has a higher term.", name=name, leader=refused.leader)


def _wrong_confirmations(step: NodeStep) -> Iterator[str]:
    """Yield a sentence if the node confirms an entry that it hasn't compared, or hasn't saved."""
    name, new, message = step.name, step.after, step.message
    for answer in [it.message for it in step.all(e.MessageSent) if isinstance(it.message, m.AppendEntriesReply)]:
        sent_index = message.prev_log_index + len(message.entries) if isinstance(message, m.AppendEntries) else None
        if answer.success and sent_index is not None and answer.match_index > max(sent_index, new.commit_index):
            leader = step.timeline.state(step.start).nodes[step.all(e.MessageReceived)[0].sender]
            text = tr("{name} confirms entry {index}, although the message doesn't have this entry.")
            if not leader.log.last_index:
                text = tr("{name} confirms entry {index}, although {leader}'s log is empty.")
            yield text.format(name=name, index=answer.match_index, leader=leader.name)
        elif answer.success and (unsaved := new.log.between(new.durable_index + 1, answer.match_index)):
            yield tr("{name} confirms {entries} without waiting for its disk.", name=name, entries=entry_names(unsaved))


def _voting(step: NodeStep) -> Iterator[str]:
    """Yield sentences that say how the node answers a vote request."""
    name, old, new = step.name, step.before, step.after
    for vote in step.all(e.VoteGranted):
        is_unsaved = new.disk and (new.disk.term, new.disk.vote) != (new.current_term, vote.candidate)
        text = tr("{name} votes for {candidate}.")
        if is_unsaved and step.all(e.MessageSent):
            text = tr("{name} votes for {candidate} without waiting for its own disk.")
        yield text.format(name=name, candidate=vote.candidate)
        if step.all(e.MessageHeld):
            yield tr("{name}'s answer waits for the disk.", name=name)
        if isinstance(step.message, m.RequestVote) and _wins_by_term(step.message, old.log):
            yield tr("{candidate}'s last entry has a higher term than {name}'s.", name=name, candidate=vote.candidate)
    for refusal in step.all(e.VoteRefused):
        if refusal.reason == "log":
            yield tr("{name} refuses to vote: {candidate}'s log is behind.", name=name, candidate=refusal.candidate)
        elif refusal.reason in ("voted", "term"):
            yield _same_refusals(step.timeline, refusal)
        elif refusal.reason == "learner":
            yield tr("{name} refuses to vote: it is a learner.", name=name)
        elif not step.steps_down():
            yield tr("{name} refuses to vote for {candidate}.", name=name, candidate=refusal.candidate)


def pipelining_notes(step: NodeStep, sender: str) -> Iterator[str]:
    """Yield a sentence if the answer to a heartbeat lets a leader begin pipelining."""
    old, new = step.before.progress.get(sender), step.after.progress.get(sender)
    is_new = old and new and (old.state, new.state) == ("probe", "replicate") and old.match_index == new.match_index
    if is_new and step.timeline.state(step.start).parameters.max_inflight > 1:
        yield tr(
            "{peer} has accepted the heartbeat. So {name} starts pipelining to {peer}.", name=step.name, peer=sender
        )


def _wrong_match(step: NodeStep) -> e.ProgressChanged | None:
    """Return the event in which a leader raises a match index, although the two logs differ at this index."""
    if changes := step.all(e.ProgressChanged):
        it = changes[0]
        log = step.timeline.state(step.start).nodes[it.peer].log
        known = step.before.progress[it.peer].match_index if it.peer in step.before.progress else 0
        is_news = it.match_index > max(known, log.snapshot_index)
        if is_news and log.term_at(it.match_index) != step.after.log.term_at(it.match_index):
            return it
    return None


def _is_read_check(step: NodeStep) -> bool:
    """Return whether the node follows the sender of a heartbeat that a leader has sent because of a read."""
    first, event = step.events[0], step.timeline.event
    if not (isinstance(first, e.MessageReceived) and first.message and is_heartbeat(first.message)):
        return False
    is_for_read = isinstance(event(event(first.cause or 0).cause or 0), e.ReadStarted)
    return is_for_read and step.after.leader == first.sender


def _same_refusals(timeline: Timeline, refusal: e.VoteRefused) -> str:
    """Return one sentence for all nodes that refuse a vote for this reason now. A caption has no room for two."""
    same = (refusal.at_us, refusal.candidate, refusal.term, refusal.reason)
    refusals = [it for it in timeline if isinstance(it, e.VoteRefused)]
    names = sorted({it.node for it in refusals if it.node and (it.at_us, it.candidate, it.term, it.reason) == same})
    if refusal.reason == "term":
        return tr_count(
            "{nodes} refuses to vote for {candidate}: {candidate} has a lower term.",
            "{nodes} refuse to vote for {candidate}: {candidate} has a lower term.",
            len(names),
            nodes=list_or_count(names, MOST_NAMES),
            candidate=refusal.candidate,
        )
    return tr_count(
        "{nodes} has already voted in term {term}, so it refuses to vote for {candidate}.",
        "{nodes} have already voted in term {term}, so they refuse to vote for {candidate}.",
        len(names),
        nodes=list_or_count(names, MOST_NAMES),
        candidate=refusal.candidate,
        term=refusal.term,
    )


def _late_votes(step: NodeStep) -> Iterator[str]:
    """Yield a sentence if votes for a candidate are still in the network. It explains why they don't count."""
    vote = m.RequestVoteReply(step.before.current_term, granted=True)
    sent = [it for it in step.timeline.events(0, step.start) if isinstance(it, e.MessageSent) and it.to == step.name]
    voters = {str(it.node) for it in sent if it.message == vote and it.fate == "deliver"}
    if late := sorted(voters - step.before.votes.keys()):
        yield tr_count(
            "This message arrives before the vote of {nodes}.",
            "This message arrives before the votes of {nodes}.",
            len(late),
            nodes=list_or_count(late, MOST_NAMES),
        )


def details_of(step: NodeStep, sender: str) -> Iterator[str]:
    """Yield sentences about the small changes that a message from `sender` causes. `effects_of` leaves them out."""
    name, old, new = step.name, step.before, step.after
    is_new_term = new.current_term > old.current_term
    if new.leader == sender and (is_new_term or (old.role is FOLLOWER and old.leader != sender)):
        yield tr("{name} learns that {leader} leads term {term}.", name=name, leader=sender, term=new.current_term)
    elif new.role is FOLLOWER and is_new_term and (old.role is CANDIDATE or not step.all(e.VoteGranted)):
        yield tr("{name} is now a follower in term {term}.", name=name, term=new.current_term)
    if old.role is new.role is LEADER and sender in old.progress and sender in new.progress:
        before, after = old.progress[sender], new.progress[sender]
        has_sentence = step.all(e.CommitAdvanced) or _wrong_match(step)  # Each of these has its own sentence.
        if after.match_index > before.match_index and not has_sentence:
            yield tr("{name} confirms entry {index}.", name=sender, index=after.match_index)
        elif after.next_index < before.next_index:
            yield tr(
                "{name} lowers its next index for {peer} to {index}.", name=name, peer=sender, index=after.next_index
            )


def _wins_by_term(request: m.RequestVote, log: Log) -> bool:
    """Return whether a candidate's log is ahead of `log`, although it isn't longer. Such a vote surprises readers."""
    return request.last_log_term > log.last_term and request.last_log_index <= log.last_index
