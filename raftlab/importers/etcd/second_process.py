"""Find two processes that use one id, for example because somebody has copied or swapped a data directory.

A borrower runs at the address of one node, its host, but with the id of another node, the owner. We give its lines to
the host. If we find no host, and both processes run at the same time, we add a note about the second process.
"""

from __future__ import annotations

import re
from operator import attrgetter
from typing import TYPE_CHECKING, Final

from raftlab.core.notes import OTHER_ADDRESS, SECOND_PROCESS, SECOND_PROCESS_STOPS
from raftlab.importers.fact import Fact, Stream
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport

OVERLAP_US: Final = 10_000
"""Two files of one process can overlap by this much, because threads can write their lines out of order."""

_START_US: Final = 1_000_000
"""The first lines of one start can be this far apart."""

_NOTE: Final = SECOND_PROCESS.write()
"""A trace stores each note as a text. Two signs in diagnose/playbook/etcd.yaml match these texts."""

_STARTS: Final = ("process_started", "settings", "new_raft")
_RUNS: Final = ("new_raft", "leader_learned", "became_leader")
_SENDER: Final = {
    "vote_cast": 4, "vote_rejected": 4, "vote_ignored_lease": 4, "vote_received": 2, "higher_term": 2, "lower_term": 2,
    "leader_learned": 0,
}  # fmt: skip
"""These lines name the sender of a message, in the value with this index. Their last value is a term."""
_NAME_A_WINNER: Final = ("vote_cast", "higher_term", "leader_learned")
_EXPECTED_ID: Final = re.compile(r"ID mismatch(?: got|.*remote-peer-id-header:) (\w+)")


def without_borrowed_ids(streams: Sequence[Stream], names: Names) -> list[Stream]:
    """Return the streams, but give each process that uses the id of another node to the node at its address."""
    hosts = {it: host for it in streams if (host := _host_of(it, streams, names))}
    for stream in streams:
        if stream not in hosts and (host := _host_after_a_panic(stream, streams, names)):
            hosts[stream], start = host, _raft_start(stream)
            note = _note(start, OTHER_ADDRESS.write(owner=stream.node, host=host))
            stream.facts.insert(stream.facts.index(start) + 1, note)
    kept = list(streams)
    borrowers = {it: host for it, host in hosts.items() if not _can_have_moved(it, streams, hosts)}
    # Find all lines first. After a swap, the new id of one sender is the old id of the other.
    senders = {fact: host for it, host in borrowers.items() for fact in _messages_from(it, streams, hosts)}
    for fact, host in senders.items():
        place = _SENDER[fact.form]
        fact.args = (*fact.args[:place], host, *fact.args[place + 1 :])
    for borrower, host in borrowers.items():
        borrowed = borrower.node
        borrower.give_to(host)
        if before := _earlier_run(borrower, host, kept):
            before.facts = sorted(before.facts + borrower.facts, key=attrgetter("line"))
            before.end_us = max(before.end_us, borrower.end_us)
            kept.remove(borrower)
        else:
            names.move(_name_in(borrower), borrowed, host)
            for owner in (it for it in kept if it.node == borrowed):
                names.set_name(borrowed, _name_in(owner))
            for other in (it for it in kept if it.facts and _name_in(it) == _name_in(borrower)):
                if other.facts[0].at_us > _raft_start(borrower).at_us:
                    names.put_last(other.node)
    return kept


def _messages_from(borrower: Stream, streams: Sequence[Stream], hosts: dict[Stream, str]) -> Iterator[Fact]:
    """Yield the lines in which the borrowed id surely means `borrower`.

    After a swap, no other process has this id. Otherwise we are sure only about the terms that `borrower` has won.
    """
    wins = [it for stream in streams for it in stream.facts if it.form == "became_leader"]
    terms = {it.new_term for it in wins if it in borrower.facts}
    terms -= {it.new_term for it in wins if it not in borrower.facts}
    swapped = [it for it, host in hosts.items() if host == borrower.node]
    start_us = max(_raft_start(it).at_us for it in (borrower, *swapped))
    for stream in streams:
        for fact in (it for it in stream.facts if it.form in _SENDER and it.args[_SENDER[it.form]] == borrower.node):
            names_winner = fact.form in _NAME_A_WINNER or (stream is borrower and fact.form == "vote_received")
            has_won = names_winner and fact.args[-1] in terms and not any("PreVote" in it for it in fact.args)
            if has_won or (swapped and start_us <= fact.at_us <= borrower.end_us):
                yield fact


def _host_of(borrower: Stream, streams: Sequence[Stream], names: Names) -> str:
    """Return the id of the node at whose address `borrower` runs with another id, or ""."""
    if all(it.form != "new_raft" for it in borrower.facts):
        return ""
    expected = {found[1] for it in borrower.facts if it.form == "note" and (found := _EXPECTED_ID.search(it.text))}
    here = _ids_at_the_address(borrower, names)
    if borrower.node in here:  # The node has replaced an old id at this address, and other nodes can still try that id.
        expected -= here
    hosts = (it for it in sorted(expected) if it in here or _earlier_run(borrower, it, streams))
    return next(hosts, "")


def _host_after_a_panic(borrower: Stream, streams: Sequence[Stream], names: Names) -> str:
    """Return the host of a process that panics before it can warn about its id, or "".

    The leader's first heartbeat for the host can cause this panic.
    """
    panics = any(it.form == "fatal" and "tocommit" in it.text for it in borrower.facts)
    if not panics or all(it.form != "new_raft" for it in borrower.facts):
        return ""
    here = _ids_at_the_address(borrower, names)
    if borrower.node in here or not names.urls(borrower.node):
        return ""
    # A node can move to the address of a removed node.
    removed = (it.args for stream in streams for it in stream.facts if it.form == "removed")
    return min(here.difference(*removed), default="")


def _ids_at_the_address(stream: Stream, names: Names) -> set[str]:
    """Return the ids whose peer URL is in the flags of this process."""
    flags = {flag for it in stream.facts if it.form in _STARTS for flag in it.args}
    # In its old log format, etcd logs the address on which it listens without `http://`.
    return {
        it for it in names.identifiers()
        if f"--initial-advertise-peer-urls={names.urls(it)}" in flags
        or f"--listen-peer-urls={names.urls(it).partition('//')[2]}" in flags
    }  # fmt: skip


def _can_have_moved(borrower: Stream, streams: Sequence[Stream], hosts: dict[Stream, str]) -> bool:
    """Return whether the owner of the id is down and its address is free. Then this can be the owner itself."""
    start = _raft_start(borrower)
    owners = [it for it in streams if it.node == borrower.node and it.facts and it.facts[0].source != start.source]
    is_address_free = borrower.node not in hosts.values()
    return bool(owners) and is_address_free and not any(_runs_at(it, start.at_us) for it in owners)


def _earlier_run(borrower: Stream, node: str, streams: Sequence[Stream]) -> Stream | None:
    """Return the stream of this node, if the node wrote to the file of `borrower` before `borrower` started."""
    start = _raft_start(borrower)
    runs = (it for it in streams if it is not borrower and it.node == node and it.facts)
    return next((it for it in runs if it.facts[0].source == start.source and it.facts[0].line < start.line), None)


def _raft_start(borrower: Stream) -> Fact:
    return next(it for it in borrower.facts if it.form == "new_raft")


def _name_in(stream: Stream) -> str:
    return next(iter(stream.started_names()), "")


def second_start(first: Stream, second: Stream) -> Fact | None:
    """Return the start of Raft in `second`, if the process of `first` runs before and after this start."""
    start = next((it for it in second.facts if it.form == "new_raft"), None)
    if not start or not _runs_at(first, start.at_us):
        return None
    # etcd 3.4 writes whole seconds in a line about Raft, but the line before it can give a finer time.
    uncertainty_us = second.resolution_us if start.at_us % second.resolution_us == 0 else 0
    if first.end_us <= start.at_us + max(OVERLAP_US, uncertainty_us):
        return None
    # If the process runs at another node's address, its own warning about the id explains more.
    if any(it.form == "note" and "ID mismatch" in it.text for it in second.facts):  # not translated
        return None
    return None if _shows_the_same_start(first, second, start) else start


def _runs_at(stream: Stream, at_us: int) -> bool:
    """Return whether the lines up to this time show a process that runs and has not ended."""
    states = [it for it in stream.facts if it.at_us <= at_us and (it.form in _RUNS or _is_an_end(it))]
    return bool(states) and states[-1].form in _RUNS


def _shows_the_same_start(first: Stream, second: Stream, start: Fact) -> bool:
    """Return whether the next line of `first` is also in `second`, or belongs to a start.

    If `first` goes on with a start, its old process can have ended at any time before. So it proves no overlap.
    """
    later = next((it for it in first.facts if it.at_us > start.at_us), None)
    if later and any((it.at_us, it.args) == (later.at_us, later.args) for it in second.facts):
        return True
    until_us = (later.at_us if later else first.end_us) + _START_US
    return any(it.form in _STARTS and start.at_us - _START_US <= it.at_us <= until_us for it in first.facts)


def _is_an_end(fact: Fact) -> bool:
    is_signal = fact.form == "note" and fact.text.startswith("received signal")  # not translated
    return is_signal or fact.form in ("fatal", "process_ended")


def note_second_process(first: Stream, second: Stream, start: Fact, reports: Sequence[FileReport]) -> None:
    """Add a note about the second process.

    If this process ends first and never was the leader, keep only notes about its starts and its fatal errors.
    """
    end = next((it for it in reversed(second.facts) if _is_an_end(it) or it.form == "new_raft"), start)
    # The first process stops logging as soon as the second one no longer takes its connections away.
    first_end_us = first.end_us + _START_US if _runs_at(first, end.at_us) else first.end_us
    ends_first = end.at_us < first_end_us
    if not (_is_an_end(end) and ends_first) or any(it.form == "became_leader" for it in second.facts):
        second.facts.insert(second.facts.index(start) + 1, _note(start))
        return
    notes: list[Fact] = []
    for fact in second.facts:
        if fact.form == "new_raft":
            notes.append(_note(fact))
        elif fact.form == "fatal" and notes and notes[-1].args == (_NOTE,):
            notes.append(_note(fact, SECOND_PROCESS_STOPS.write(error=fact.text)))
        else:
            reports[fact.source].skip(stored("from a second process with the same ID"))
    second.facts = notes


def _note(fact: Fact, text: str = _NOTE) -> Fact:
    return Fact(fact.source, fact.line, fact.at_us, fact.stamp, fact.node, "note", (text,))
