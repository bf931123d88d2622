"""Make the drafts for a win, a commit or the answer to a read, in a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import LEADER, Config
from raftlab.core.quorum import counted_voters, majority, uncounted_voters, voters_of
from raftlab.core.widths import cells
from raftlab.language import sentences, tr
from raftlab.scene.reach import confirmed_by
from raftlab.scene.story.beat import LONGEST_REASON
from raftlab.scene.story.searched.names import (
    MOST_NAMES,
    client_label,
    committed_before,
    entry_names,
    list_sentence,
    names_key,
    voter_names,
)
from raftlab.scene.story.searched.node_step import StepDraft
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.log import Entry
    from raftlab.scene.story.searched.node_step import NodeStep


def result_drafts(step: NodeStep) -> Iterator[StepDraft]:
    """Yield a draft if the node becomes the leader, commits entries, finishes a change, leaves, or answers a read."""
    if step.all(e.BecameLeader):
        yield from [_stays_leader(step)] if step.before.role is LEADER else _win(step)
    yield from _commits_and_lists(step)
    if any(it.rule == "leave_cluster" for it in step.all(e.BecameFollower)):
        yield _still(step, tr("{node} steps down. It isn't a voter any more.", node=step.name))
    for read in step.all(e.ReadAnswered):
        yield _answer(step, read)


def _still(step: NodeStep, sentence: str, *notes: str) -> StepDraft:
    """Return the draft for a beat without an animation."""
    return StepDraft(step, sentence, list(notes), kind="found.still")


def _stays_leader(step: NodeStep) -> StepDraft:
    """Return the draft for a leader that takes a higher term, but doesn't step down."""
    name, term = step.name, step.after.current_term
    sentence = tr("{name} is in term {current_term} now, but stays the leader.", name=name, current_term=term)
    draft = _still(step, sentence)
    if isinstance(step.message, m.AppendEntries) and step.message.entries:
        text = tr("{name} should be a follower now. But it still acts as a leader, so it ignores {entries}.")
        draft.notes.append(text.format(name=name, entries=entry_names(step.message.entries)))
    return draft


def _win(step: NodeStep) -> Iterator[StepDraft]:
    """Yield the draft for a win. If its reason has no room for the leader's empty entry, yield a second draft."""
    name, notes = step.name, list(_vote_notes(step))
    empty = [entry.index for entry in step.new_entries() if entry.kind == "noop"]
    longer = notes + [tr("It stores an empty entry {index}.", index=index) for index in empty]
    if cells(sentences(*longer)) <= LONGEST_REASON:
        notes, empty = longer, []
    sentence = tr("{name} becomes the leader of term {current_term}.", name=name, current_term=step.after.current_term)
    yield StepDraft(step, sentence, notes, kind="elect.win", stores_later=bool(empty))
    for index in empty:
        why = tr("A leader can commit an older term's entry only together with a new entry.")
        yield _still(step, tr("{name} stores an empty entry {index}.", name=name, index=index), why)


def _vote_notes(step: NodeStep) -> Iterator[str]:
    """Yield sentences that say which votes a new leader has, and whether they are a majority."""
    leader = step.after
    yes, total = counted_voters(leader), len(voters_of(leader.config))
    late = uncounted_voters(step.timeline.state(step.last), step.name)
    if len(late) == 1 and len(yes) > 1:
        yield tr("It has {count} votes, and doesn't wait for {name}'s.", count=len(yes), name=late[0])
    elif yes == (step.name,):
        yield tr("It has only its own vote.")
    else:
        yield tr("It has votes from {nodes}.", nodes=list_or_count(sorted(yes), MOST_NAMES))
    if len(yes) < majority(total) and not leader.config.outgoing:
        yield tr("But a majority needs {needed} of {total} votes.", needed=majority(total), total=total)
    has_changes = any(isinstance(it, e.ConfigChanged) for it in step.timeline)
    has_only_some_votes = len(leader.votes) == len(yes) < total  # Nobody has said no, but some votes are missing.
    if has_changes or total != len(step.timeline.header.nodes):
        yield tr("Its list of voters is: {voters}.", voters=voter_names(leader.config))
    elif has_only_some_votes and len(yes) >= majority(total) and len(late) != 1:
        yield tr("That is a majority.")


def _answer(step: NodeStep, read: e.ReadAnswered) -> StepDraft:
    """Return the draft for the answer to a read."""
    text = tr("{name} answers the client: `{key}={value}`.")
    if read.value is None:
        text = tr("{name} answers that the key `{key}` doesn't exist.")
    draft = _still(step, text.format(name=step.name, key=read.key, value=read.value), _why_old(step, read))
    draft.client_words = client_label(read)
    return draft


def _why_old(step: NodeStep, read: e.ReadAnswered) -> str:
    """If the node's log has a newer command for the key than the answer shows, say why. Otherwise return ""."""
    if _is_overtaken(step, read):
        return tr("The newer command arrived after this read began. So the read can return the older value.")
    node = step.after
    unapplied = (it for it in node.log if it.index > node.last_applied and names_key(it, read.key))
    committed = [it for it in unapplied if it in committed_before(step)]
    if committed and committed[0].index > node.commit_index:
        entries = entry_names(committed)
        return tr("{name} has {entries}, but doesn't know of the commit.", name=step.name, entries=entries)
    return ""


def _is_overtaken(step: NodeStep, read: e.ReadAnswered) -> bool:
    """Return whether the answer lacks only commands that no node had stored when the read began."""
    events = enumerate(step.timeline.events(0, step.last + 1))
    start = next((at for at, it in events if isinstance(it, e.ReadStarted) and it.context == read.context), step.last)
    stored = {entry for node in step.timeline.state(start).nodes.values() for entry in node.log}
    newer = [it for it in step.after.log if it.index > step.before.last_applied and names_key(it, read.key)]
    is_missing = bool(newer) and newer[-1].text != f"{read.key}={read.value}"
    return is_missing and stored.isdisjoint(newer) and not step.all(e.InvariantBroken)


def _commits_and_lists(step: NodeStep) -> Iterator[StepDraft]:
    """Yield a draft for each commit of a leader, and for each list of voters that it then stores. Keep their order."""
    name, old, new = step.name, step.before, step.after
    is_commit = any(it.rule == "advance_commit" for it in step.all(e.CommitAdvanced))
    entries = list(new.log.between(old.commit_index + 1, new.commit_index)) if is_commit else []
    lists = [it.entry for it in step.all(e.EntryAppended) if it.rule == "change_members"]
    arrivals = [step.start] if step.all(e.MessageReceived) else []
    untold = lists[1:] if step.all(e.CommandGiven) else lists  # `action_words` tells the list that a command asks for.
    for stored in untold:
        if earlier := [it for it in entries if it.index < stored.index]:
            yield _commit(step, earlier, arrivals)
        entries, arrivals = entries[len(earlier) :], []
        config = Config.parse(stored.text)
        use = tr("{name} now uses only this list.", name=name)
        if config.outgoing:
            use = tr("The old list is still valid, too.")
        where = tr("Entry {index} contains this list.", index=stored.index)
        yield _still(step, list_sentence(name, config), where, use)
    if entries or (is_commit and not lists):
        yield _commit(step, entries, arrivals)


def _commit(step: NodeStep, entries: list[Entry], arrivals: list[int]) -> StepDraft:
    """Return the draft in which a leader commits `entries`."""
    known = committed_before(step)
    named = [it for it in entries if it not in known] or entries  # We prefer entries that no node had committed yet.
    sentence = tr("{name} commits {entries}.", name=step.name, entries=entry_names(named))
    notes = list(_commit_notes(step, entries[-1])) if entries else []
    return StepDraft(step, sentence, notes, arrival_positions=list(arrivals), is_commit=True)


def _commit_notes(step: NodeStep, entry: Entry) -> Iterator[str]:
    """Yield sentences about the last entry of a commit: which nodes have it, and what makes the commit doubtful."""
    name, old, new = step.name, step.before, step.after
    nodes = step.timeline.state(step.last).nodes
    # With a broken rule, different entries can share an index and a term. None means that a snapshot has the entry.
    same_term = (it for it in nodes.values() if it.log.term_at(entry.index) == entry.term)
    have = [it.name for it in same_term if it.log.entry(entry.index) in (entry, None)]
    rivals = [own.text for it in nodes.values() if it.name not in have and (own := it.log.entry(entry.index))]
    yield _copies(name, entry, have, rivals)
    if wrong := [it for it in confirmed_by(new, entry.index) if it not in have]:
        yield tr("But {name} believes that the entry is also on {nodes}.", name=name, nodes=list_or_count(wrong))
    is_before_last_list = bool(old.config.outgoing) and entry.index < new.config_index  # The next beat shows that list.
    if entry.term != new.current_term:
        text = tr("The entry is from term {term}, but {name} leads term {current_term}.")
        yield text.format(term=entry.term, name=name, current_term=new.current_term)
    elif new.config_index and not is_before_last_list:
        text = tr("{name}'s list of voters is: {voters}.")
        if new.config != old.config and not step.new_entries():
            text = tr("Only now does {name} use the new list: {voters}.")
        yield text.format(name=name, voters=voter_names(new.config))
    for unsaved in (it for it in have if nodes[it].durable_index < entry.index):
        yield tr("{name} hasn't saved the entry on disk yet.", name=unsaved)


def _copies(leader: str, entry: Entry, have: list[str], rivals: list[str]) -> str:
    """Say that the nodes `have` have an entry. `rivals` has the commands that other nodes have at its index."""
    if not rivals:
        one, several = tr("Entry {index} is only on {name}."), tr("Entry {index} is on {nodes}.")
    elif entry.kind == "normal" and entry.text not in rivals:
        one, several = tr("Only {name} has `{text}` as entry {index}."), tr("{nodes} have `{text}` as entry {index}.")
    else:
        one, several = tr("Only {name} has this entry."), tr("{nodes} have this entry.")
    text = several if len(have) > 1 else one
    return text.format(index=entry.index, name=leader, nodes=list_or_count(have, MOST_NAMES), text=entry.text)
