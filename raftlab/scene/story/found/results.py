"""Make the beats for a win, a commit or the answer to a read, in a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.model import LEADER, Config
from raftlab.core.widths import cells
from raftlab.language import sentences, tr
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.found.names import (
    client_label,
    committed_before,
    entry_names,
    list_sentence,
    names_key,
    voter_names,
)
from raftlab.scene.story.node_step import NodeStep
from raftlab.scene.words import list_or_count
from raftlab.view.quorum import counted_voters, majority, uncounted_voters, voters_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.core.log import Entry

LONGEST_REASON: Final = 85


def result_beats(step: NodeStep) -> Iterator[Beat]:
    """Yield a beat if the node becomes the leader, commits entries, finishes a change, leaves, or answers a read."""
    name, old, new = step.name, step.before, step.after
    if step.all(e.BecameLeader) and old.role is LEADER:
        entries = getattr(getattr(step.events[0], "message", None), "entries", ())
        ignores = tr("{name} should be a follower now. But it still acts as a leader, so it ignores {entries}.")
        yield step.beat(
            tr("{name} is in term {current_term} now, but stays the leader.", name=name, current_term=new.current_term),
            *([ignores.format(name=name, entries=entry_names(entries))] if entries else []),
            kind="found.still",
        )
    elif step.all(e.BecameLeader):
        yes, voters = counted_voters(new), voters_of(new.config)
        notes = [
            tr("It has votes from {nodes}.", nodes=list_or_count(sorted(yes), 9))
            if yes != (name,)
            else tr("It has only its own vote.")
        ]
        if len(late := uncounted_voters(step.timeline.state(step.last), name)) == 1 < len(yes):
            notes = [tr("It has {count} votes, and doesn't wait for {name}'s.", count=len(yes), name=late[0])]
        if len(yes) < majority(len(voters)) and not new.config.outgoing:
            notes.append(
                tr("But a majority needs {needed} of {total} votes.", needed=majority(len(voters)), total=len(voters))
            )
        has_changes = any(isinstance(it, e.ConfigChanged) for it in step.timeline)
        if has_changes or len(voters) != len(step.timeline.header.nodes):
            notes.append(tr("Its list of voters is: {voters}.", voters=voter_names(new.config)))
        elif majority(len(voters)) <= len(new.votes) == len(yes) < len(voters) and len(late) != 1:
            notes.append(tr("That is a majority."))
        empty = [entry.index for entry in step.new_entries() if entry.kind == "noop"]
        longer = notes + [tr("It stores an empty entry {index}.", index=index) for index in empty]
        if cells(sentences(*longer)) <= LONGEST_REASON:
            notes, empty = longer, []
        sentence = tr("{name} becomes the leader of term {current_term}.", name=name, current_term=new.current_term)
        yield step.beat(sentence, *notes, kind="elect.win", voters=yes, term=new.current_term, stores_later=bool(empty))
        for index in empty:
            sentence = tr("{name} stores an empty entry {index}.", name=name, index=index)
            why = tr("A leader can commit an older term's entry only together with a new entry.")
            yield step.beat(sentence, why, kind="found.still")
    yield from _commits_and_lists(step)
    if any(it.rule == "leave_cluster" for it in step.all(e.BecameFollower)):
        yield step.beat(tr("{node} steps down. It isn't a voter any more.", node=name), kind="found.still")
    for read in step.all(e.ReadAnswered):
        sentence = tr("{name} answers the client: `{key}={value}`.", name=name, key=read.key, value=read.value)
        why = tr(
            "This read began earlier, and has waited. It doesn't have to see commands that finished while it waited."
        )
        unapplied = [it for it in new.log if it.index > new.last_applied and names_key(it, read.key)]
        if not _is_overtaken(step, read):
            known = [it for it in unapplied if it in committed_before(step)]
            text = tr("{name} has {entries}, but doesn't know of the commit.")
            why = (
                text.format(name=name, entries=entry_names(known))
                if known and known[0].index > new.commit_index
                else ""
            )
        yield step.beat(
            sentence
            if read.value is not None
            else tr("{name} answers that the key `{key}` doesn't exist.", name=name, key=read.key),
            why,
            kind="found.still",
            client_words=client_label(read),
        )


def _is_overtaken(step: NodeStep, read: e.ReadAnswered) -> bool:
    """Return whether the answer lacks only commands that no node had stored when the read began."""
    events = enumerate(step.timeline.events(0, step.last + 1))
    start = next((at for at, it in events if isinstance(it, e.ReadStarted) and it.context == read.context), step.last)
    stored = {entry for node in step.timeline.state(start).nodes.values() for entry in node.log}
    newer = [it for it in step.after.log if it.index > step.before.last_applied and names_key(it, read.key)]
    is_missing = bool(newer) and newer[-1].text != f"{read.key}={read.value}"
    return is_missing and stored.isdisjoint(newer) and not step.all(e.InvariantBroken)


def _commits_and_lists(step: NodeStep) -> Iterator[Beat]:
    """Yield a beat for each commit of a leader, and for each list of voters that it then stores. Keep their order."""
    name, old, new = step.name, step.before, step.after
    is_commit = any(it.rule == "advance_commit" for it in step.all(e.CommitAdvanced))
    entries = list(new.log.between(old.commit_index + 1, new.commit_index)) if is_commit else []
    lists = [it.entry for it in step.all(e.EntryAppended) if it.rule == "change_members"]
    arrivals = [step.start] if step.all(e.MessageReceived) else []
    for stored in lists[1:] if step.all(e.CommandGiven) else lists:  # `action_words` shows the command's list.
        if earlier := [it for it in entries if it.index < stored.index]:
            yield _commit(step, earlier, arrivals)
        entries, arrivals = entries[len(earlier) :], []
        config = Config.parse(stored.text)
        yield step.beat(
            list_sentence(name, config),
            tr("Entry {index} contains this list.", index=stored.index),
            tr("The old list is still valid, too.")
            if config.outgoing
            else tr("{name} now uses only this list.", name=name),
            kind="found.still",
        )
    if entries or (is_commit and not lists):
        yield _commit(step, entries, arrivals)


def _commit(step: NodeStep, entries: list[Entry], arrivals: list[int]) -> Beat:
    """Return the beat in which a leader commits `entries`."""
    name, new = step.name, step.after
    nodes = step.timeline.state(step.last).nodes
    notes = []
    if entries:
        entry = entries[-1]
        # With a broken rule, different entries can share an index and a term. None means that a snapshot has the entry.
        have = [
            it.name
            for it in nodes.values()
            if it.log.term_at(entry.index) == entry.term and it.log.entry(entry.index) in (entry, None)
        ]
        rivals = [own.text for it in nodes.values() if it.name not in have and (own := it.log.entry(entry.index))]
        where = tr("Entry {index} is on {nodes}.") if len(have) > 1 else tr("Entry {index} is only on {name}.")
        if entry.kind == "normal" and rivals and entry.text not in rivals:
            several = tr("{nodes} have `{text}` as entry {index}.")
            where = several if len(have) > 1 else tr("Only {name} has `{text}` as entry {index}.")
        elif rivals:
            where = tr("{nodes} have this entry.") if len(have) > 1 else tr("Only {name} has this entry.")
        notes.append(where.format(index=entry.index, name=name, nodes=list_or_count(have, 9), text=entry.text))
        if wrong := [peer for peer, it in new.progress.items() if it.match_index >= entry.index and peer not in have]:
            notes.append(
                tr("But {name} believes that the entry is also on {nodes}.", name=name, nodes=list_or_count(wrong))
            )
        if entry.term != new.current_term:
            notes.append(
                tr(
                    "The entry is from term {term}, but {name} leads term {current_term}.",
                    term=entry.term,
                    name=name,
                    current_term=new.current_term,
                )
            )
        elif new.config_index and not (step.before.config.outgoing and entry.index < new.config_index):
            text = tr("{name}'s list of voters is: {voters}.")
            if new.config != step.before.config and not step.new_entries():
                text = tr("Only now does {name} use the new list: {voters}.")
            notes.append(text.format(name=name, voters=voter_names(new.config)))
        notes += [
            tr("{name} hasn't saved the entry on disk yet.", name=it)
            for it in have
            if nodes[it].durable_index < entry.index
        ]
    return step.beat(_commit_sentence(step, entries), *notes, arrival_positions=arrivals, is_commit=True)


def _commit_sentence(step: NodeStep, entries: Iterable[Entry]) -> str:
    """Return a sentence that names the entries that a leader commits. Prefer entries that no node had committed yet."""
    known = committed_before(step)
    new = [entry for entry in entries if entry not in known]
    return tr("{name} commits {entries}.", name=step.name, entries=entry_names(new or entries))
