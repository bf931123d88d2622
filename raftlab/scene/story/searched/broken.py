"""Explain how a run breaks a guarantee. This is the last beat of a run that a search has found."""

from __future__ import annotations

from itertools import product
from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.model import LEADER
from raftlab.core.operations import Add, Delete, Put, parse
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.language import sentences, shown, tr
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.marks import Marks
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.searched.names import MOST_NAMES, client_label, entry_content, names_key
from raftlab.scene.words import entry_name, list_or_count

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


def broken_sentence(broken: e.InvariantBroken) -> str:
    """Return a sentence that names the broken invariant. Only some invariants are guarantees of Raft."""
    if broken.invariant in GUARANTEES:
        return tr("This run breaks the guarantee “{name}”.", name=shown(broken.invariant))
    if broken.invariant != "Liveness":
        return tr("This run fails raftlab's extra check “{name}”.", name=shown(broken.invariant))
    return tr("This run breaks {invariant}.", invariant=shown(broken.invariant))


def broken_beat(timeline: Timeline, position: int, broken: e.InvariantBroken) -> Beat:
    """Return the beat that explains how an invariant broke. It names no revision, as the picture shows none."""
    beat = Beat("broken", position, timeline.time_of(position), broken_sentence(broken), weight=ALWAYS)
    beat.node = broken.node or ""
    if broken.invariant == "Linearizable Read":
        _explain_old_read(timeline, beat)
    elif broken.invariant == "Election Safety":
        beat.reason = several_leaders(timeline.state(position), beat.node)
    elif broken.invariant == "At Most Once":  # The checker's text names the client, but the story doesn't.
        beat.reason = tr("The client has repeated one request, and {name} applies it twice.", name=broken.node)
    elif wrong := next(_wrong_entries(timeline, position, broken), None):
        entry, beat.reason = wrong
        beat.look.lit_index = entry.index
    beat.reason = beat.reason or tr("{sentence}.", sentence=shown(broken.text))
    return beat


def _wrong_entries(timeline: Timeline, position: int, broken: e.InvariantBroken) -> Iterator[tuple[Entry, str]]:
    """Yield each entry that shows how an invariant about logs broke, with a sentence. The clearest one comes first."""
    if broken.invariant == "Leader Completeness":  # A lost command is easier to understand than other entries.
        yield from sorted(_lacking_entries(timeline, position), key=lambda it: it[0].kind != "normal")
    elif broken.invariant == "State Machine Safety":
        yield from _applied_differences(timeline, position)
    elif broken.invariant == "Log Matching" and broken.node:
        for differences in (_log_differences, _earlier_differences, _snapshot_differences):
            yield from differences(timeline, position, broken.node)


def several_leaders(cluster: Cluster, name: str) -> str:
    """Return a sentence if the node `name` and other nodes lead the same term now. Otherwise return ""."""
    term = next((it.current_term for it in cluster.leaders() if it.name == name), None)
    names = sorted(it.name for it in cluster.leaders() if it.current_term == term)
    text = tr("{nodes} both lead term {term}.") if len(names) == 2 else tr("{nodes} all lead term {term}.")
    return text.format(nodes=list_or_count(names, MOST_NAMES), term=term) if len(names) > 1 else ""


def _explain_old_read(timeline: Timeline, beat: Beat) -> None:
    """Show the client of the last read, and say why its value is old. If possible, name a command that it missed."""
    beat.reason = tr("Before this read began, a client already knew newer data.")
    reads = [it for it in timeline.events(0, beat.position + 1) if isinstance(it, e.ReadAnswered)]
    if not reads:
        return
    read = reads[-1]
    beat.node, beat.look.client_words = read.node or "", client_label(read)
    beat.look.marked = Marks(clients=(tr("client"),))
    harmless = (f"{read.key}={read.value}", f"add {read.key} 0")  # not translated
    for name, entry in missed_commands(timeline, beat.position, read):  # We name the last one that changes the value.
        if isinstance(parse(entry.text), Put | Delete | Add) and entry.text not in harmless:
            what = entry_name(entry)
            beat.reason = tr("Before this read, {name} told a client that {entry} was done.", name=name, entry=what)
    answer = tr("The answer `{key}={value}` is old.", key=read.key, value=read.value)
    if read.value is None:
        answer = tr("The answer says that `{key}` doesn't exist. This answer is old.", key=read.key)
    beat.reason = sentences(answer, beat.reason)


def missed_commands(timeline: Timeline, position: int, read: e.ReadAnswered) -> Iterator[tuple[str, Entry]]:
    """Yield each command for the read's key that a node had confirmed before the read, but that the reader lacks."""
    if not (reader := timeline.state(position).nodes.get(read.node or "")):
        return
    applied = reader.log.between(reader.log.snapshot_index + 1, reader.last_applied)
    for at, event in enumerate(timeline.events(0, position + 1)):
        if isinstance(event, e.ClientAsked) and (event.client, event.sequence) == (read.client, read.sequence):
            return
        if isinstance(event, e.ClientAnswered) and event.outcome == "ok" and event.result == "ok" and event.node:
            entry = timeline.state(at).nodes[event.node].log.entry(event.index) if event.index else None
            is_applied = entry is not None and (entry.index <= reader.log.snapshot_index or entry in applied)
            if entry and names_key(entry, read.key) and not is_applied:
                yield event.node, entry


def _lacking_entries(timeline: Timeline, position: int) -> Iterator[tuple[Entry, str]]:
    """Yield each entry that a leader lacks, although the leader of an older term has committed it. Add a sentence."""
    leaders = [it for it in timeline.state(position).nodes.values() if it.role is LEADER]
    for at, event in enumerate(timeline.events(0, position + 1)):
        if not (isinstance(event, e.CommitAdvanced) and event.rule == "advance_commit" and event.node):
            continue
        old = timeline.state(at).nodes[event.node]
        for new in [it for it in leaders if it.current_term > old.current_term]:
            for entry in old.log.between(max(old.log.snapshot_index, new.log.snapshot_index) + 1, event.index):
                own = new.log.entry(entry.index)
                if own is None or own.text != entry.text:
                    what = entry_content(entry)
                    if entry.kind == "normal" and any(it.text == entry.text for it in new.log):
                        what = tr("one copy of {command}", command=what)
                    sentence = tr(
                        "{name} leads term {term}, but lacks {what}. {other} committed it as entry {index} in term "
                        "{commit_term}.",
                        name=new.name,
                        term=new.current_term,
                        what=what,
                        other=old.name,
                        index=entry.index,
                        commit_term=old.current_term,
                    )
                    yield entry, sentence


def _applied_differences(timeline: Timeline, position: int) -> Iterator[tuple[Entry, str]]:
    """Yield each entry that a node applies, although a different entry was applied at its index. Add a sentence."""
    first: dict[int, tuple[str, Entry]] = {}
    found: list[tuple[int, Entry, str]] = []
    for at, event in enumerate(timeline.events(0, position + 1)):
        if not (isinstance(event, e.EntryApplied | e.EntriesApplied) and event.node):
            continue
        old, new = (timeline.state(it).nodes[event.node] for it in (at - 1, at))
        for own in new.log.between(old.last_applied + 1, new.last_applied):
            other, theirs = first.setdefault(own.index, (new.name, own))
            if own != theirs:
                sentence = tr(
                    "{name} applies {own} (term {term}) as entry {index}. But {other} has already applied {theirs} "
                    "(term {first_term}) as entry {index}.",
                    name=new.name,
                    own=entry_content(own),
                    term=own.term,
                    index=own.index,
                    other=other,
                    theirs=entry_content(theirs),
                    first_term=theirs.term,
                )
                found.append((at, own, sentence))
    # Differences from earlier steps have had their own beats. But a search reports a difference after its step.
    newest = [it for it in found if it[0] >= timeline.step_start(position)]
    yield from ((own, sentence) for _, own, sentence in newest or found)


def _log_differences(timeline: Timeline, position: int, name: str) -> Iterator[tuple[Entry, str]]:
    """Compare this node's log with each other log. Yield each different entry that breaks the rule, and a sentence.

    Such entries come before a shared last entry, or they have the same index and term.
    """
    nodes = timeline.state(position).nodes
    log = nodes[name].log
    last = log.last_index
    for own in log.between(log.snapshot_index + 1, last):
        for other in sorted(nodes.values(), key=lambda it: it.role is not LEADER):  # A leader has sent the entries.
            theirs = other.log.entry(own.index)
            shares_last = other.log.entry(last) == log.entry(last)
            if not theirs or own == theirs or not (shares_last or own.term == theirs.term):
                continue
            commands_differ = own.kind == theirs.kind == "normal" and own.text != theirs.text
            if shares_last and commands_differ:
                text = tr(
                    "The logs share entry {last}, but entry {index} is `{own}` on {name} and `{theirs}` on {other}."
                )
            elif shares_last:
                text = tr("{name} and {other} share entry {last}, but they have different entries at index {index}.")
            elif commands_differ:
                text = tr("Entry {index} of term {term} is `{own}` on {name}, but `{theirs}` on {other}.")
            else:
                text = tr("{name} and {other} have different entries with index {index} and term {term}.")
            sentence = text.format(
                name=name, other=other.name, last=last, term=own.term, index=own.index, own=own.text, theirs=theirs.text
            )
            yield own, sentence


def _snapshot_differences(timeline: Timeline, position: int, name: str) -> Iterator[tuple[Entry, str]]:
    """Yield a node's last entry if another node has it, but differs from the node's own snapshot. Add a sentence."""
    nodes = timeline.state(position).nodes
    last = nodes[name].log.entry(nodes[name].log.last_index)
    text = tr(
        "{name} and {other} share entry {last}. But entry {index} is {own} in {name}'s snapshot, and {theirs} on "
        "{other}. A follower doesn't check the entries in its snapshot, because they should all be committed."
    )
    for at, taken in enumerate(timeline.events(0, position)):
        if not (last and isinstance(taken, e.SnapshotTaken) and taken.node == name):
            continue
        for own, other in product(timeline.state(at - 1).nodes[name].log, nodes.values()):
            theirs = other.log.entry(own.index)
            if own.index <= taken.index and other.log.entry(last.index) == last and theirs and theirs != own:
                contents = {"own": entry_content(own), "theirs": entry_content(theirs)}
                yield last, text.format(name=name, other=other.name, last=last.index, index=own.index, **contents)


def _earlier_differences(timeline: Timeline, position: int, name: str) -> Iterator[tuple[Entry, str]]:
    """Yield each entry of a node whose index and term another entry had earlier in the run. Add a sentence."""
    log = timeline.state(position).nodes[name].log
    text = tr(
        "{name} has {own} as entry {index} of term {term}. Earlier, {other} had {theirs} with this index and term. "
        "raftlab's check includes earlier logs."
    )
    for it in timeline.events(0, position):
        for theirs in appended_by(it):
            if (own := log.entry(theirs.index)) and own != theirs and own.term == theirs.term:
                contents = {"own": entry_content(own), "theirs": entry_content(theirs)}
                yield own, text.format(name=name, index=own.index, term=own.term, other=it.node, **contents)
