"""Make the beats for a run that a search has found. Such a run is short, so each step and lost message matters."""

from __future__ import annotations

import re
from itertools import pairwise, product
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, UNKNOWN, UP, Config
from raftlab.core.operations import Add, Delete, Put, parse
from raftlab.core.origin import FOUND_RUN
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.core.widths import cells
from raftlab.language import sentences, shown, tr, tr_as, tr_count
from raftlab.scene.marks import Marks
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.mistakes import add_mistakes
from raftlab.scene.story.node_step import NodeStep
from raftlab.scene.story.words import entry_name, list_or_count, tight
from raftlab.view.message_words import is_heartbeat
from raftlab.view.quorum import majority, uncounted_voters, voters_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from raftlab.core.log import Entry, Log
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline

LONGEST_REASON: Final = 85
_LATE_US: Final = 15_000
"""In a run from a search, a normal message needs about 10 ms."""
_REQUESTS: Final = (m.RequestVote, m.AppendEntries, m.InstallSnapshot)
_LOGS_DIFFER: Final = tr("{name} refuses {leader}'s message: their logs differ at entry {index}.")


class _Style(Struct, frozen=True):
    """A style says how much a story tells. The defaults are for a run that breaks a guarantee."""

    has_timers: bool = True
    tells_applying: bool = True
    tells_every_request: bool = True  # If false, a request that changes nothing gets no beat.
    tells_missed_leader: bool = True  # If true, a lost message to a leader gets its note even in a full line.
    stresses_step_down: bool = False  # If true, an old leader that hears from a new leader gets a beat of its own.
    has_details: bool = False  # If true, the story tells the small changes, and all lost or slow messages.


_REACH: Final = _Style(has_details=True)
"""The condition of `--reach` can ask about any part of a node."""
_GAME: Final = _Style(
    has_timers=False,
    tells_applying=False,  # Otherwise players think that only followers apply entries.
    tells_every_request=False,
    tells_missed_leader=False,  # The picture shows why a message is lost.
    stresses_step_down=True,
)


def is_found(timeline: Timeline, stop: int) -> bool:
    """Return whether a search found all events before `stop`. Later events exist if the user continued the run."""
    if timeline.header.scenario != FOUND_RUN or not stop:
        return False
    first = timeline.event(0)
    return isinstance(first, e.ClusterCreated) and timeline.time_of(stop - 1) <= (first.end_us or 0)


def found_beats(timeline: Timeline, stop: int) -> list[Beat]:
    """Return the beats of the events before `stop`."""
    steps = _steps(timeline, 1, stop)
    is_reach = timeline.header.found not in ("", *GUARANTEES)
    beats = _told(steps, _REACH if is_reach else _Style())
    findings = [broken for step in steps for broken in step.all(e.InvariantBroken)]
    if findings or is_reach:
        add_mistakes(steps, beats)
    # One step can break several invariants. The story ends with the invariant that the search has reported.
    for broken in ([it for it in findings if it.invariant == timeline.header.found] or findings)[-1:]:
        last = broken_beat(timeline, stop - 1, broken)
        others = {it.invariant for it in findings if is_reach} - {broken.invariant}
        notes = [tr("The run also breaks “{name}”.", name=shown(it)) for it in GUARANTEES if it in others]
        beats.append(replace(last, reason=sentences(last.reason, *notes)))
    return sorted(beats, key=lambda beat: beat.position)


def broken_sentence(broken: e.InvariantBroken) -> str:
    """Return a sentence that names the broken invariant. Only some invariants are guarantees of Raft."""
    if broken.invariant in GUARANTEES:
        return tr("This run breaks the guarantee “{name}”.", name=shown(broken.invariant))
    return tr("This run breaks {invariant}.", invariant=shown(broken.invariant))


def broken_beat(timeline: Timeline, position: int, broken: e.InvariantBroken) -> Beat:
    """Return the beat that explains how an invariant broke. It names no revision, as the picture shows none."""
    found: list[tuple[Entry, str]] = []
    reason = tr("{sentence}.", sentence=shown(broken.text))
    facts: dict[str, object] = {"node": broken.node}
    if broken.invariant == "Linearizable Read":
        reason = _old_answer(timeline, position)
        for read in [it for it in timeline.events(0, position + 1) if isinstance(it, e.ReadAnswered)][-1:]:
            facts = {"node": read.node, "client_words": _client_words(read)}
    elif broken.invariant == "Election Safety":
        reason = _several_leaders(timeline.state(position), broken.node) or reason
    elif broken.invariant == "At Most Once":  # The checker's text names the client, but the story doesn't.
        reason = tr("The client has repeated one request, and {name} applies it twice.", name=broken.node)
    elif broken.invariant == "Leader Completeness":  # A lost command is easier to understand than other entries.
        found = sorted(_lacking_entries(timeline, position), key=lambda it: it[0].kind != "normal")
    elif broken.invariant == "Log Matching" and broken.node:
        found = [*_log_differences(timeline, position, broken.node), *_earlier_twins(timeline, position, broken.node)]
        found += _snapshot_differences(timeline, position, broken.node)
    elif broken.invariant == "State Machine Safety":
        found = list(_applied_differences(timeline, position))
    lit, reason = next(((entry.index, sentence) for entry, sentence in found), (0, reason))
    facts["lit"] = lit
    marked = Marks(clients=(tr("client"),) if "client_words" in facts else ())
    return Beat(
        "broken", position, timeline.time_of(position), facts, 99, broken_sentence(broken), reason, marked=marked
    )


def _several_leaders(cluster: Cluster, name: str | None) -> str:
    """Return a sentence if the node `name` and other nodes lead the same term now. Otherwise return ""."""
    term = next((it.current_term for it in cluster.leaders() if it.name == name), None)
    names = sorted(it.name for it in cluster.leaders() if it.current_term == term)
    text = tr("{nodes} both lead term {term}.") if len(names) == 2 else tr("{nodes} all lead term {term}.")
    return text.format(nodes=list_or_count(names, 9), term=term) if len(names) > 1 else ""


def _old_answer(timeline: Timeline, position: int) -> str:
    """Return a text that says why the last read got an old value. If possible, name a command that the read missed."""
    events, answer = timeline.events(0, position + 1), ""
    missed = tr("Before this read began, a client already knew newer data.")
    for read in [it for it in events if isinstance(it, e.ReadAnswered)][-1:]:
        answer = (
            tr("The answer `{key}={value}` is old.", key=read.key, value=read.value)
            if read.value is not None
            else tr("The answer says that `{key}` doesn't exist. This answer is old.", key=read.key)
        )
        for name, entry in missed_commands(timeline, position, read):
            is_plain = isinstance(parse(entry.text), Put | Delete | Add)
            if not is_plain or entry.text in (f"{read.key}={read.value}", f"add {read.key} 0"):  # not for people
                continue  # This command doesn't show that the value has changed.
            missed = tr(
                "Before this read, {name} told a client that {entry} was done.", name=name, entry=entry_name(entry)
            )
    return sentences(answer, missed)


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
            if (
                entry
                and _names_key(entry, read.key)
                and entry.index > reader.log.snapshot_index
                and entry not in applied
            ):
                yield event.node, entry


def _names_key(entry: Entry, key: str) -> bool:
    return key in re.split(r"[\s=,;]+", entry.text)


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
                    is_repeated = entry.kind == "normal" and any(it.text == entry.text for it in new.log)
                    sentence = tr(
                        "{name} leads term {term}, but lacks {what}. {other} committed it as entry {index} in term "
                        "{commit_term}.",
                        name=new.name,
                        term=new.current_term,
                        what=tr("a repeated {command}", command=_content(entry)) if is_repeated else _content(entry),
                        other=old.name,
                        index=entry.index,
                        commit_term=old.current_term,
                    )
                    yield entry, sentence


def _applied_differences(timeline: Timeline, position: int) -> Iterator[tuple[Entry, str]]:
    """Yield each entry that a node applies, although a different entry was applied at its index. Add a sentence."""
    first: dict[int, tuple[str, Entry]] = {}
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
                    own=_content(own),
                    term=own.term,
                    index=own.index,
                    other=other,
                    theirs=_content(theirs),
                    first_term=theirs.term,
                )
                yield own, sentence


def _content(entry: Entry) -> str:
    """Return words that say what an entry contains, without its index."""
    if entry.kind == "config":
        return tr("the list of voters “{voters}”", voters=_voters(Config.parse(entry.text)))
    return tr("an empty entry") if entry.kind == "noop" else f"`{entry.text}`"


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
                contents = {"own": _content(own), "theirs": _content(theirs)}
                yield last, text.format(name=name, other=other.name, last=last.index, index=own.index, **contents)


def _earlier_twins(timeline: Timeline, position: int, name: str) -> Iterator[tuple[Entry, str]]:
    """Yield each entry of a node whose index and term another entry had earlier in the run. Add a sentence."""
    log = timeline.state(position).nodes[name].log
    text = tr(
        "{name} has {own} as entry {index} of term {term}. Earlier, {other} had {theirs} with this index and term. "
        "raftlab's check includes earlier logs."
    )
    for it in timeline.events(0, position):
        if not isinstance(it, e.EntryAppended):
            continue
        if (own := log.entry(it.entry.index)) and own != it.entry and own.term == it.entry.term:
            contents = {"own": _content(own), "theirs": _content(it.entry)}
            yield own, text.format(name=name, index=own.index, term=own.term, other=it.node, **contents)


def step_beats(timeline: Timeline, start: int, stop: int) -> list[Beat]:
    """Return beats for the game. They only say what the nodes do, and name no broken rule."""
    steps = _steps(timeline, start, stop)
    refusals = [it for it in steps if it.all(e.AppendRefused)]
    # With pipelining, a heartbeat can follow a refused message. The node refuses it, too, but that is no news.
    repeated = [it for earlier, it in pairwise(refusals) if it.name == earlier.name and _gets_heartbeat(it)]
    return _told([it for it in steps if it not in repeated], _GAME)


def _gets_heartbeat(step: NodeStep) -> bool:
    return any(it.message and is_heartbeat(it.message) for it in step.all(e.MessageReceived))


def _steps(timeline: Timeline, first: int, stop: int) -> list[NodeStep]:
    starts = [position for position in range(first, stop) if timeline.event(position).starts_step]
    steps = [
        NodeStep(timeline, *it) for it in pairwise([*starts, stop]) if any(one.node for one in timeline.events(*it))
    ]
    return [step for step in steps if not isinstance(step.events[0], e.MessageDropped)]


def _told(steps: list[NodeStep], style: _Style) -> list[Beat]:
    beats: list[Beat] = []
    for step in steps:
        _tell(step, beats, style)
    for beat in beats:
        missing = beat.facts.get("missing", ())
        # Without one of these notes, the story can be false. So keep them all, but say each note only once.
        notes = list(dict.fromkeys(beat.facts["notes"]))
        if style.tells_missed_leader and beat.facts.get("misses_leader"):
            notes.append(missing[0])  # Otherwise the reader wonders why the old leader doesn't step down.
        votes = _votes_on_their_way(beat, steps)
        for note in [it for it in (*missing, *votes) if it not in notes]:
            if style.has_details or not notes or cells(tight(sentences(*notes, note))) <= LONGEST_REASON:
                notes.append(note)
        # Lost messages come last. Otherwise "The votes haven't arrived yet" seems to be about a lost message.
        beat.reason = tight(sentences(*sorted(notes, key=lambda note: note in missing)))
    return beats


def _votes_on_their_way(beat: Beat, steps: list[NodeStep]) -> Iterator[str]:
    """Yield a sentence if all votes of a beat are still in the network. It explains why the bar lacks them."""
    voters = [it for it in steps if it.start in beat.facts["arrivals"] and it.all(e.VoteGranted)]
    votes = [it for step in voters for it in step.all(e.MessageSent) if isinstance(it.message, m.RequestVoteReply)]
    if voters and sum(it.fate == "deliver" and (it.due_us or 0) > beat.at_us for it in votes) == len(voters):
        one = tr("{name}'s vote hasn't arrived yet.", name=voters[0].name)
        yield one if len(voters) == 1 else tr("The votes haven't arrived yet.")


def _tell(step: NodeStep, beats: list[Beat], style: _Style) -> None:
    """Add the beats of a step to `beats`. If the step receives a message from the last beat, extend that beat."""
    first = step.events[0]
    if not isinstance(first, e.MessageReceived):
        words = _own_step(step, has_timers=style.has_timers)
        if words:
            sends, leaders = range(step.start, step.last + 1), step.timeline.state(step.start).leaders()
            if step.all(e.ClientAsked):
                words = (words[0], *_old_leader(step.before, leaders), *words[1:])
            misses_leader = any(it.name in step.loses_messages_to() for it in leaders)
            beats.append(step.beat(*words, missing=list(_missing(step)), sends=sends, misses_leader=misses_leader))
            if results := [
                *step.all(e.BecameLeader),
                *(it for it in step.all(e.CommitAdvanced) if it.rule == "advance_commit"),
            ]:
                beats[-1].position = step.start + step.events.index(results[0]) - 1  # The next beat shows the result.
            if any(it.reads for it in step.all(e.ClientAsked)):
                beats[-1].facts["client_words"] = tr_as("client", "asks")
    else:
        effects, cause = _effects(step, tells_applying=style.tells_applying), first.cause or 0
        notes = [*effects, *(_details(step, first.sender) if style.has_details else ())]
        is_copy = isinstance(step.timeline.event(cause), e.MessageDuplicated)
        is_late = step.at_us - step.timeline.event(cause).at_us > _LATE_US
        if conflict := _conflict(step, first) or _unnoticed_conflict(step, first.message):
            sentence, why = conflict
            beats.append(step.beat(sentence, *(it for it in notes if it != sentence), why, arrivals=[step.start]))
        elif not (is_copy or is_late) and (
            lost := [it for it in _deleted(step) if it in _committed(step) - {*step.after.log}]
        ):
            text = tr("{sender}'s message makes {name} delete the committed {entries}.")
            if step.steps_down():  # A leader never deletes entries. Note 0 is the step-down.
                text, notes = tr("{name} steps down. Then it deletes the committed {entries}."), notes[1:]
            names = list_or_count([entry_name(it) for it in lost], 99)
            sentence = text.format(sender=first.sender, name=step.name, entries=names)
            told = tr("{name} deletes {entries}.", name=step.name, entries=_named(lost))
            beats.append(step.beat(sentence, *(it for it in notes if it != told), arrivals=[step.start]))
        elif style.stresses_step_down and step.steps_down() and isinstance(first.message, m.AppendEntries):
            sentence = tr("{sender}'s message makes {name} step down.", sender=first.sender, name=step.name)
            why = tr("{name} has a higher term.", name=first.sender)
            if len(list(step.new_entries())) > 1:
                why = sentences(why, tr("It sends several entries at once."))
            beats.append(step.beat(sentence, why, *notes[1:], arrivals=[step.start]))  # Note 0 is the step-down.
        elif style.stresses_step_down and step.leads_on() and isinstance(first.message, m.AppendEntries):
            beats += (step.beat(it.sentence, *it.facts["notes"], arrivals=[step.start]) for it in _results(step))
            return
        elif again := _sent_again(step, first):
            text = tr("{sender} tries again, and now sends {entries} to {name}.")
            sentence = text.format(sender=first.sender, name=step.name, entries=_named(again))
            beats.append(step.beat(sentence, *notes, arrivals=[step.start]))
        elif beats and cause in beats[-1].facts.get("sends", ()) and not is_copy and not step.leads_on():
            beats[-1].position, beats[-1].at_us = step.last, step.at_us
            beats[-1].facts["arrivals"].append(step.start)
            beats[-1].facts["notes"] += notes
        elif notes or is_copy or (isinstance(first.message, _REQUESTS) and style.tells_every_request):
            sentence = _arrival(step, first, is_copy=is_copy, is_late=is_late)
            if is_late and isinstance(first.message, m.AppendEntries) and first.message.entries:
                notes.insert(0, tr("This message has only {entries}.", entries=_named(first.message.entries)))
            elif not (is_copy or is_late):  # The sentence already names the deleted entries.
                told = tr("{name} deletes {entries}.", name=step.name, entries=_named(_deleted(step)))
                notes = [it for it in notes if it != told]
            beats.append(step.beat(sentence, *notes, arrivals=[step.start]))
    beats += _results(step)
    sent = step.all(e.MessageSent) if beats and beats[-1].kind == "elect.win" and step.all(e.BecameLeader) else []
    if sent and all(is_heartbeat(it.message) and it.fate != "deliver" for it in sent):
        beats[-1].facts["missing"] = [tr("Its heartbeats are lost.")]


def _sent_again(step: NodeStep, event: e.MessageReceived) -> Sequence[Entry]:
    """Return the entries of a message if the leader has sent it because this node refused an earlier message."""
    if not isinstance(event.message, m.AppendEntries):
        return ()
    earlier = (step.timeline.event(at) for at in range(event.cause or 0, -1, -1))
    first = next((it for it in earlier if it.starts_step), None)
    if isinstance(first, e.MessageReceived) and isinstance(first.message, m.AppendEntriesReply):
        return () if first.message.success or first.sender != step.name else event.message.entries
    return ()


def _conflict(step: NodeStep, event: e.MessageReceived) -> tuple[str, str] | None:
    """Return a sentence and its reason if a message's previous entry has another term in the node's log."""
    message, refusals = event.message, [it.reason for it in step.all(e.AppendRefused)]
    if not isinstance(message, m.AppendEntries):
        return None
    own = step.before.log.entry(message.prev_log_index)
    if own is None or own.term == message.prev_log_term:
        return None
    if message.entries and "log" in refusals:
        sentence = _LOGS_DIFFER
    elif message.entries and step.new_entries():
        sentence = tr("{name} accepts {leader}'s message, although their logs differ at entry {index}.")
    elif not (message.entries or refusals) and step.after.leader == event.sender:
        sentence = tr("{name} accepts {leader}'s heartbeat, although their logs differ at entry {index}.")
    else:
        return None
    facts = {"name": step.name, "leader": event.sender, "index": own.index}
    why = tr("Entry {index} has term {term} on {leader}, but term {own_term} on {name}.")
    return sentence.format(**facts), why.format(term=message.prev_log_term, own_term=own.term, **facts)


def _unnoticed_conflict(step: NodeStep, message: m.Message | None) -> tuple[str, str] | None:
    """Return a sentence and its reason if a follower confirms an entry, but keeps another entry of the same term."""
    if not (isinstance(message, m.AppendEntries) and message.entries) or step.all(e.AppendRefused):
        return None
    sent = message.entries[-1]
    own = step.before.log.entry(sent.index)
    if step.after.role is LEADER or own is None or own == sent or own.term != sent.term or step.new_entries():
        return None
    sentence = tr("{name} confuses {what} with {own}: both are entry {index} of term {term}.")
    why = tr("Raft compares only an entry's number and term. So {name} keeps {own}.")
    values = {"name": step.name, "what": _content(sent), "own": _content(own), "index": sent.index, "term": sent.term}
    return sentence.format(**values), why.format(**values)


def _old_leader(node: Node, leaders: Iterable[Node]) -> Iterator[str]:
    """Yield a sentence if a node leads an older term than another node. It explains why the node serves a client."""
    if node.role is LEADER and any(it.current_term > node.current_term for it in leaders):
        yield tr("{name} still leads the older term {term}.", name=node.name, term=node.current_term)


def _own_step(step: NodeStep, *, has_timers: bool) -> tuple[str, ...]:
    """Return the sentence and the notes for a step that no message has caused."""
    name, node = step.name, step.after
    if step.all(e.BecameCandidate) and has_timers and step.timeline.state(step.start).leaders():
        return (
            tr("{name}'s timer runs out. It starts an election in term {term}.", name=name, term=node.current_term),
        )
    if step.all(e.BecameCandidate):
        return (tr("{name} starts an election in term {current_term}.", name=name, current_term=node.current_term),)
    for asked in step.all(e.ClientAsked):
        if asked.reads and step.new_entries():
            return (
                tr(
                    "A client asks {name} for `{text}`. {name} stores an empty entry {index}.",
                    name=name,
                    text=asked.text,
                    index=node.log.last_index,
                ),
                tr("Before its first read, a leader must commit an entry of its own term."),
            )
        for sent in step.all(e.MessageSent):
            if isinstance(sent.message, m.ReadIndex):
                sentence = tr("A client asks {name} for `{text}`.", name=name, text=asked.text)
                why = tr("A follower can answer a read, too. But {name} must ask {leader} first.")
                return sentence, why.format(name=name, leader=sent.to)
        if node.status is not UP:
            return (tr("A client sends a request to {name}, but {name} is not running.", name=name),)
        if asked.reads and node.role is not LEADER:
            sentence = tr(
                "A client asks {name} for `{text}`, but {name} is not the leader.", name=name, text=asked.text
            )
            return sentence, tr("{name} knows no leader that it could ask. So it refuses the read.", name=name)
        if asked.reads:
            sentence = tr("A client asks {name} for `{text}`.", name=name, text=asked.text)
            if not step.new_entries() and any(it.read_index is UNKNOWN for it in step.all(e.ReadStarted)):
                return sentence, tr("{leader} must first commit an entry of its own term.", leader=name)
            return (sentence,)
        if node.role is not LEADER:
            sentence = tr(
                "A client sends `{text}` to {name}, but {name} is not the leader.", text=asked.text, name=name
            )
            return sentence, tr("Only a leader takes commands, so {name} refuses this command.", name=name)
        if not step.new_entries():
            return (tr("A client sends `{text}` to {name}, but {name} doesn't store it.", text=asked.text, name=name),)
        if step.all(e.RetryDue):
            return (tr("The client sends `{text}` again. {name} stores it.", text=asked.text, name=name),)
        sentence = tr("{name} gets `{text}` from a client, and stores it.", name=name, text=asked.text)
        commits_alone = step.all(e.CommitAdvanced) and len(step.timeline.header.nodes) > 1
        return (sentence, tr("No message with this entry has reached another node.")) if commits_alone else (sentence,)
    for entry in step.new_entries():
        if entry.kind == "config" and step.all(e.CommandGiven):
            config = Config.parse(entry.text)
            return _list_sentence(name, config), *_voter_changes(step.before.config, config, entry.index)
    if any(it.reason == "own term" for it in step.all(e.ConfigRefused)):  # not for people
        why = tr("It has not committed an entry of its own term yet.")
        return tr("{name} refuses to change the voters.", name=name), why
    if step.all(e.NodeCrashed):
        lost = step.before.log.between(node.log.last_index + 1, step.before.log.last_index)
        notes = [tr("{name} loses {entries}.", name=name, entries=_named(lost))] if lost else []
        if lost and lost[0].index <= step.before.durable_index:
            notes.insert(0, tr("The crash damages its disk."))
        if step.before.voted_for not in (None, node.voted_for):
            notes.append(tr("Its vote for {voted_for} was not on disk yet.", voted_for=step.before.voted_for))
        if node.current_term < step.before.current_term:
            notes.append(tr("{name} falls back to term {term}.", name=name, term=node.current_term))
        if node.commit_index < step.before.commit_index and not notes:
            text = tr("{name} keeps its log. After a restart, it must learn again what is committed. That is normal.")
            notes.append(text.format(name=name))
        return tr("{name} crashes.", name=name), *notes
    if step.all(e.NodeRestarted):
        return tr("{name} restarts.", name=name), *_effects(step)
    if step.all(e.DiskFoundTorn):
        return (tr("{name} does not start. Its disk has lost data.", name=name),)
    for taken in step.all(e.SnapshotTaken):
        return (tr("{name} replaces its log up to entry {index} with a snapshot.", name=name, index=taken.index),)
    for done in step.all(e.FsyncDone):
        saved = node.log.between(step.before.durable_index + 1, done.up_to)
        later = node.log.between(node.durable_index + 1, node.log.last_index)
        not_saved = tr(
            "{name} began to save before it got {entries}. So a crash would keep the term, but delete {entries}."
        )
        return (
            tr("{name} finishes saving {entries} on its disk.", name=name, entries=_named(saved))
            if saved
            else tr("{name} finishes saving its term and vote.", name=name),
            *([not_saved.format(name=name, entries=_named(later))] if later else []),
            *(
                [tr("{name} can become the leader only when its own vote is on its disk.", name=name)]
                if step.all(e.BecameLeader)
                else []
            ),
            *(
                tr("Now {name} sends its vote to {candidate}.", name=name, candidate=it.to)
                for it in step.all(e.MessageSent)
                if isinstance(it.message, m.RequestVoteReply) and it.message.granted
            ),
        )
    return tuple(_sent(step)) if isinstance(step.events[0], e.TimerFired) else ()


def _sent(step: NodeStep) -> Iterator[str]:
    """Yield sentences that say what a leader sends. If some messages arrive, leave out the lost ones."""
    name, arriving = step.name, [it for it in step.all(e.MessageSent) if it.fate == "deliver"]
    sent = arriving or step.all(e.MessageSent)
    if entries := [entry for it in sent if isinstance(it.message, m.AppendEntries) for entry in it.message.entries]:
        yield tr("{name} sends {entries}.", name=name, entries=_named(entries))
    if behind := sorted({it.to for it in sent if isinstance(it.message, m.InstallSnapshot)}):
        yield tr("{name} sends its snapshot to {nodes}.", name=name, nodes=list_or_count(behind, 9))
    for it in arriving:
        message = it.message
        # Such a heartbeat calls an entry committed, but the follower can't check that it has the same entry.
        if (
            isinstance(message, m.AppendEntries)
            and is_heartbeat(message)
            and message.leader_commit > message.prev_log_index
        ):
            text = tr("{name}'s heartbeat tells {peer}: “Entry {index} is committed”.")
            yield text.format(name=name, peer=it.to, index=message.leader_commit)
            yield (
                tr(
                    "The heartbeat compares the two logs only up to entry {index}.",
                    index=message.prev_log_index,
                )
                if message.prev_log_index
                else tr("But the heartbeat doesn't say which command or term this entry has.")
            )
            return
    if sent and all(is_heartbeat(it.message) for it in sent):
        yield tr("{name} sends a heartbeat: a message without entries.", name=name)


def _list_sentence(name: str, config: Config) -> str:
    """Return the sentence for a leader that stores a list of voters. A joint configuration only starts a change."""
    if config.outgoing:
        return tr(
            "{name} starts to change the list of voters to: {voters}.", name=name, voters=", ".join(config.voters)
        )
    return tr("{name} stores a new list of voters: {voters}.", name=name, voters=", ".join(config.voters))


def _voter_changes(old: Config, new: Config, index: int) -> Iterator[str]:
    """Yield sentences that say how the new list of voters in entry `index` differs from the old list."""
    if new.outgoing:
        yield tr("Entry {index} has both lists: old and new.", index=index)
        return
    if removed := [it for it in voters_of(old) if it not in new.voters]:
        yield tr("This removes {nodes}.", nodes=list_or_count(removed, 9))
    if added := [it for it in new.voters if it not in old.voters]:
        yield tr("This adds {nodes}.", nodes=list_or_count(added, 9))


def _missing(step: NodeStep) -> Iterator[str]:
    """Yield sentences about the messages of a step that are lost, are slow, or wait for the disk."""
    sent = [] if step.all(e.BecameLeader) else step.all(e.MessageSent)
    lost = step.loses_messages_to()
    if step.all(e.ReadStarted) and len(lost) == len(sent) > 1 and all(is_heartbeat(it.message) for it in sent):
        yield tr("{name} first asks the others, but gets no answer.", name=step.name)
    elif lost:
        yield (
            tr("{sender}'s message to {name} is lost.", sender=sent[0].node, name=lost[0])
            if len(lost) == 1
            else tr("{sender}'s messages to {nodes} are lost.", sender=sent[0].node, nodes=list_or_count(lost))
        )
    model = step.timeline.state(step.start).link_model
    for it in sent:
        if (it.due_us or 0) > it.at_us + 2 * model.latency_us:
            yield tr("The message to {to} is slow.", to=it.to)
    if step.all(e.MessageHeld):
        yield tr("Its messages wait for the disk.")
    elif step.all(e.ClientAsked) and step.new_entries():
        for peer in sorted(step.after.progress.keys() - {step.name, *(it.to for it in sent)}):
            text = tr("{name} sends nothing to {peer}: {name} still waits for an answer.")
            if step.after.progress[peer].state == "probe":
                text = tr("{name} sends {peer} nothing: it waits for {peer}'s yes.")
            yield text.format(name=step.name, peer=peer)


def _arrival(step: NodeStep, event: e.MessageReceived, *, is_copy: bool, is_late: bool) -> str:
    """Return the sentence for a message that has a beat of its own. Name what is special about the message."""
    name, sender, message = event.node, event.sender, event.message
    if is_copy and isinstance(message, m.RequestVoteReply) and message.granted:
        return tr("{sender}'s vote reaches {name} more than once.", name=name, sender=sender)
    if is_copy:
        return tr("{name} gets another copy of an old message from {sender}.", name=name, sender=sender)
    if is_late:
        return tr("{name} gets a late message from {sender}.", name=name, sender=sender)
    if gone := _deleted(step):
        return tr("{sender}'s message makes {name} delete {entries}.", sender=sender, name=name, entries=_named(gone))
    if message and is_heartbeat(message) and any(it.reason == "log" for it in step.all(e.AppendRefused)):
        return tr("{sender}'s heartbeat shows that {name}'s log is different.", sender=sender, name=name)
    if message and is_heartbeat(message):
        return tr("{sender}'s heartbeat tells {name}: “I lead”.", sender=sender, name=name)
    if isinstance(message, m.RequestVote):
        return tr("{name} gets a vote request from {sender}.", name=name, sender=sender)
    if isinstance(message, m.AppendEntries) and (stored := [it for it in step.new_entries() if it in message.entries]):
        return tr("{name} gets {entries} from {sender}.", name=name, entries=_named(stored), sender=sender)
    if isinstance(message, (*_REQUESTS, m.ReadIndex)):
        return tr("{name} gets a message from {sender}.", name=name, sender=sender)
    return tr("{name} gets an answer from {sender}.", name=name, sender=sender)


def _deleted(step: NodeStep) -> list[Entry]:
    """Return the entries that the node deletes."""
    log = step.before.log
    return next((list(log.between(it.from_index, log.last_index)) for it in step.all(e.LogTruncated)), [])


def _effects(step: NodeStep, *, tells_applying: bool = True) -> Iterator[str]:
    """Yield sentences that say how a message or a restart changes a node."""
    name, old, new = step.name, step.before, step.after
    if step.all(e.BecameLeader) and old.role is not LEADER:
        return  # The win has its own beat.
    message = getattr(step.events[0], "message", None)
    if steps_down := step.steps_down():
        is_request = isinstance(message, _REQUESTS)  # The story has already named the term of a request's sender.
        text = tr("{name} steps down.") if is_request else tr("{name} sees term {term} and steps down.")
        yield text.format(name=name, term=new.current_term)
    if step.leads_on():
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
    for vote in step.all(e.VoteGranted):
        is_unsaved = new.disk and (new.disk.term, new.disk.vote) != (new.current_term, vote.candidate)
        yield (
            tr("{name} votes for {candidate} without waiting for its own disk.", name=name, candidate=vote.candidate)
            if is_unsaved and step.all(e.MessageSent)
            else tr("{name} votes for {candidate}.", name=name, candidate=vote.candidate)
        )
        if step.all(e.MessageHeld):
            yield tr("{name}'s answer waits for the disk.", name=name)
        if isinstance(message, m.RequestVote) and _wins_by_term(message, old.log):
            yield tr("{candidate}'s last entry has a higher term than {name}'s.", name=name, candidate=vote.candidate)
    for refusal in step.all(e.VoteRefused):
        if refusal.reason == "log":
            yield tr("{name} refuses to vote: {candidate}'s log is behind.", name=name, candidate=refusal.candidate)
        elif refusal.reason in ("voted", "term"):
            yield _same_refusals(step.timeline, refusal)
        elif refusal.reason == "learner":
            yield tr("{name} refuses to vote: it is a learner.", name=name)
        elif not steps_down:
            yield tr("{name} refuses to vote for {candidate}.", name=name, candidate=refusal.candidate)
    if _is_read_check(step) and not step.all(e.AppendRefused):
        yield tr("{leader} checks that it still leads.", leader=new.leader)
        yield tr("{name} accepts {leader} as the leader.", name=name, leader=new.leader)
    for refused in step.all(e.AppendRefused):
        if refused.reason == "log" and _is_read_check(step) and refused.prev_log_index > old.log.last_index:
            yield tr(
                "{leader} checks that it still leads. {name} lacks entry {index}, but accepts {leader} as the leader.",
                name=name,
                index=refused.prev_log_index,
                leader=refused.leader,
            )
        elif refused.reason == "log":
            if message and is_heartbeat(message) and not steps_down:  # After a step-down, the reason has no room.
                yield tr("The heartbeat asks: do you have my entry {index}?", index=refused.prev_log_index)
            text = (
                tr("{name} refuses {leader}'s message: {name} has no entry {index}.")
                if refused.prev_log_index > old.log.last_index
                else _LOGS_DIFFER
            )
            yield text.format(name=name, leader=refused.leader, index=refused.prev_log_index)
        else:
            yield tr("{name} refuses {leader}'s message: {name} has a higher term.", name=name, leader=refused.leader)
    if old.role is LEADER and new.current_term == old.current_term:
        for empty in [it for it in step.new_entries() if it.kind == "noop"]:
            yield tr("{name} stores an empty entry {index}.", name=name, index=empty.index)
        if wrong := _wrong_match(step):
            text = tr("{name} now believes that its log equals {peer}'s log up to entry {index}. That is wrong.")
            yield text.format(name=name, peer=wrong.peer, index=wrong.match_index)
        return
    if deleted := _deleted(step):
        yield tr("{name} deletes {entries}.", name=name, entries=_named(deleted))
    for entry in step.new_entries():
        what = entry_name(entry)
        yield (
            tr("{name} stores {what} as entry {index}.", name=name, what=what, index=entry.index)
            if entry.kind == "normal"
            else tr("{name} stores {what}.", name=name, what=what)
        )
    for answer in [it.message for it in step.all(e.MessageSent) if isinstance(it.message, m.AppendEntriesReply)]:
        sent_index = message.prev_log_index + len(message.entries) if isinstance(message, m.AppendEntries) else None
        if answer.success and sent_index is not None and answer.match_index > max(sent_index, new.commit_index):
            leader = step.timeline.state(step.start).nodes[step.all(e.MessageReceived)[0].sender]
            text = (
                tr("{name} confirms entry {index}, although the message doesn't have this entry.")
                if leader.log.last_index
                else tr("{name} confirms entry {index}, although {leader}'s log is empty.")
            )
            yield text.format(name=name, index=answer.match_index, leader=leader.name)
        elif answer.success and (unsaved := new.log.between(new.durable_index + 1, answer.match_index)):
            yield tr("{name} confirms {entries} without waiting for its disk.", name=name, entries=_named(unsaved))
    if step.all(e.SnapshotInstalled):
        yield tr("{name} installs the leader's snapshot.", name=name)
    elif tells_applying and step.all(e.CommitAdvanced):
        yield tr(
            "{name} applies {entries}.",
            name=name,
            entries=_named(new.log.between(old.last_applied + 1, new.last_applied)),
        )
    if step.all(e.NodeRestarted) and new.config != old.config:
        yield tr("{name} uses an old list of voters again: {voters}.", name=name, voters=_voters(new.config))


def _wrong_match(step: NodeStep) -> e.ProgressChanged | None:
    """Return the event in which a leader raises a match index, although the two logs differ at this index."""
    for it in step.all(e.ProgressChanged)[:1]:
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
            nodes=list_or_count(names, 9),
            candidate=refusal.candidate,
        )
    return tr_count(
        "{nodes} has already voted in term {term}, so it refuses to vote for {candidate}.",
        "{nodes} have already voted in term {term}, so they refuse to vote for {candidate}.",
        len(names),
        nodes=list_or_count(names, 9),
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
            nodes=list_or_count(late, 9),
        )


def _details(step: NodeStep, sender: str) -> Iterator[str]:
    """Yield sentences about the small changes that a message from `sender` causes. `_effects` leaves them out."""
    name, old, new = step.name, step.before, step.after
    is_new_term = new.current_term > old.current_term
    if new.leader == sender and (is_new_term or (old.role is FOLLOWER and old.leader != sender)):
        yield tr("{name} learns that {leader} leads term {term}.", name=name, leader=sender, term=new.current_term)
    elif new.role is FOLLOWER and is_new_term and (old.role is CANDIDATE or not step.all(e.VoteGranted)):
        yield tr("{name} is now a follower in term {term}.", name=name, term=new.current_term)
    if old.role is new.role is LEADER and sender in old.progress and sender in new.progress:
        before, after = old.progress[sender], new.progress[sender]
        is_told = step.all(e.CommitAdvanced) or _wrong_match(step)  # Each of these has its own sentence.
        if after.match_index > before.match_index and not is_told:
            yield tr("{name} confirms entry {index}.", name=sender, index=after.match_index)
        elif after.next_index < before.next_index:
            yield tr(
                "{name} lowers its next index for {peer} to {index}.", name=name, peer=sender, index=after.next_index
            )


def _wins_by_term(request: m.RequestVote, log: Log) -> bool:
    """Return whether a candidate's log is ahead of `log`, although it isn't longer. Such a vote surprises readers."""
    return request.last_log_term > log.last_term and request.last_log_index <= log.last_index


def _results(step: NodeStep) -> Iterator[Beat]:
    """Yield a beat if the node becomes the leader, commits entries, finishes a change, leaves, or answers a read."""
    name, old, new = step.name, step.before, step.after
    if step.all(e.BecameLeader) and old.role is LEADER:
        entries = getattr(getattr(step.events[0], "message", None), "entries", ())
        ignores = tr("{name} should be a follower now. But it still acts as a leader, so it ignores {entries}.")
        yield step.beat(
            tr("{name} is in term {current_term} now, but stays the leader.", name=name, current_term=new.current_term),
            *([ignores.format(name=name, entries=_named(entries))] if entries else []),
            kind="found.still",
        )
    elif step.all(e.BecameLeader):
        yes, voters = [voter for voter, granted in new.votes.items() if granted], voters_of(new.config)
        notes = [
            tr("It has votes from {nodes}.", nodes=list_or_count(sorted(yes), 9))
            if yes != [name]
            else tr("It has only its own vote.")
        ]
        if len(late := uncounted_voters(step.timeline.state(step.last), name)) == 1 < len(yes):
            notes = [tr("It has {count} votes. {name}'s vote hasn't arrived.", count=len(yes), name=late[0])]
        if len(yes) < majority(len(voters)) and not new.config.outgoing:
            notes.append(
                tr("But a majority needs {needed} of {total} votes.", needed=majority(len(voters)), total=len(voters))
            )
        has_changes = any(isinstance(it, e.ConfigChanged) for it in step.timeline)
        if has_changes or len(voters) != len(step.timeline.header.nodes):
            notes.append(tr("Its list of voters is: {voters}.", voters=_voters(new.config)))
        elif majority(len(voters)) <= len(new.votes) == len(yes) < len(voters) and len(late) != 1:
            notes.append(tr("That is a majority."))
        empty = [entry.index for entry in step.new_entries() if entry.kind == "noop"]
        longer = notes + [tr("It stores an empty entry {index}.", index=index) for index in empty]
        if cells(sentences(*longer)) <= LONGEST_REASON:
            notes, empty = longer, []
        sentence = tr("{name} becomes the leader of term {current_term}.", name=name, current_term=new.current_term)
        yield step.beat(sentence, *notes, kind="elect.win", voters=yes, term=new.current_term)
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
        unapplied = [it for it in new.log if it.index > new.last_applied and _names_key(it, read.key)]
        if not _is_overtaken(step, read):
            known = [it for it in unapplied if it in _committed(step)]
            text = tr("{name} has {entries}, but doesn't know of the commit.")
            why = text.format(name=name, entries=_named(known)) if known and known[0].index > new.commit_index else ""
        yield step.beat(
            sentence
            if read.value is not None
            else tr("{name} answers that the key `{key}` doesn't exist.", name=name, key=read.key),
            why,
            kind="found.still",
            client_words=_client_words(read),
        )


def _is_overtaken(step: NodeStep, read: e.ReadAnswered) -> bool:
    """Return whether the answer lacks only commands that no node had stored when the read began."""
    events = enumerate(step.timeline.events(0, step.last + 1))
    start = next((at for at, it in events if isinstance(it, e.ReadStarted) and it.context == read.context), step.last)
    stored = {entry for node in step.timeline.state(start).nodes.values() for entry in node.log}
    newer = [it for it in step.after.log if it.index > step.before.last_applied and _names_key(it, read.key)]
    is_missing = bool(newer) and newer[-1].text != f"{read.key}={read.value}"
    return is_missing and stored.isdisjoint(newer) and not step.all(e.InvariantBroken)


def _client_words(read: e.ReadAnswered) -> str:
    return tr("gets {key}={value}", key=read.key, value=read.value) if read.value is not None else tr("has the answer")


def _commits_and_lists(step: NodeStep) -> Iterator[Beat]:
    """Yield a beat for each commit of a leader, and for each list of voters that it then stores. Keep their order."""
    name, old, new = step.name, step.before, step.after
    is_commit = any(it.rule == "advance_commit" for it in step.all(e.CommitAdvanced))
    entries = list(new.log.between(old.commit_index + 1, new.commit_index)) if is_commit else []
    lists = [it.entry for it in step.all(e.EntryAppended) if it.rule == "change_members"]
    arrivals = [step.start] if step.all(e.MessageReceived) else []
    for stored in lists[1:] if step.all(e.CommandGiven) else lists:  # `_own_step` shows the command's list.
        if earlier := [it for it in entries if it.index < stored.index]:
            yield _commit(step, earlier, arrivals)
        entries, arrivals = entries[len(earlier) :], []
        config = Config.parse(stored.text)
        yield step.beat(
            _list_sentence(name, config),
            tr("Entry {index} contains this list.", index=stored.index),
            tr("The old list is still valid, too.") if config.outgoing else tr("Now only this list is valid."),
            kind="found.still",
        )
    if entries or (is_commit and not lists):
        yield _commit(step, entries, arrivals)


def _commit(step: NodeStep, entries: list[Entry], arrivals: list[int]) -> Beat:
    """Return the beat in which a leader commits `entries`."""
    name, new = step.name, step.after
    nodes = step.timeline.state(step.last).nodes
    notes = []
    for entry in entries[-1:]:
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
            notes.append(text.format(name=name, voters=_voters(new.config)))
        notes += [
            tr("{name} hasn't saved the entry on disk yet.", name=it)
            for it in have
            if nodes[it].durable_index < entry.index
        ]
    return step.beat(_commit_sentence(step, entries), *notes, arrivals=arrivals, is_commit=True)


def _committed(step: NodeStep) -> set[Entry]:
    """Return the entries that any node has committed before the step."""
    events = enumerate(step.timeline.events(0, step.start))  # After a restart, a node doesn't know its commits.
    nodes = [
        step.timeline.state(at).nodes[it.node] for at, it in events if isinstance(it, e.CommitAdvanced) and it.node
    ]
    return {entry for node in nodes for entry in node.log.between(node.log.snapshot_index + 1, node.commit_index)}


def _commit_sentence(step: NodeStep, entries: Iterable[Entry]) -> str:
    """Return a sentence that names the entries that a leader commits. Prefer entries that no node had committed yet."""
    known = _committed(step)
    new = [entry for entry in entries if entry not in known]
    return tr("{name} commits {entries}.", name=step.name, entries=_named(new or entries))


def _voters(config: Config) -> str:
    """Return the names of the voters as one text. For a joint configuration, name both lists."""
    new = ", ".join(config.voters)
    return tr("{old} (old) and {new} (new)", old=", ".join(config.outgoing), new=new) if config.outgoing else new


def _named(entries: Iterable[Entry]) -> str:
    """Return the names of some entries as one text, such as "`x=1` and entry 2"."""
    empty = tr("an empty entry of term {term}")
    names = {it: empty.format(term=it.term) if it.kind == "noop" else entry_name(it) for it in entries}
    if len(set(names.values())) < len(names):  # A client has repeated its command.
        names = {entry: tr("entry {index}", index=entry.index) for entry in names}
    return list_or_count(list(names.values()) or [tr_as("entries", "nothing")], 99)
