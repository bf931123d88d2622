"""Correct wrong clocks in the files of etcd, by comparing the times of causes and their effects."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.importers.clock_jumps import JUMP_US, Corrections, Link, Log, undo_jumps
from raftlab.importers.etcd.pairing import arrived_key, sent_key
from raftlab.importers.etcd.wire.joining import wire_key

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.importers.etcd.pairing import Key
    from raftlab.importers.fact import Fact, Stream

    Placed = tuple[Fact, Stream]
    Passing = dict[Key, list[Placed]]

_REACHES: Final = frozenset({"became_follower", "became_candidate", "became_leader"})


def correct_times(streams: Sequence[Stream]) -> Corrections:
    """Correct the times of all facts, and return the corrections."""
    pairs = _surely_paired(streams) if len({stream.clock for stream in streams}) > 1 else ()
    links = [
        Link(there.clock, here.clock, sending, arrival, max(there.resolution_us, here.resolution_us))
        for (sending, there), (arrival, here) in pairs
        if there.clock is not None and here.clock is not None
    ]
    logs = [Log(it.node, it.facts) for it in streams if it.clock == it.node]
    corrections = undo_jumps(logs, links)
    for log in logs:
        shift_us = 0
        for before, line in pairwise(log.lines):
            if line.at_us + shift_us < before.at_us - JUMP_US:
                shift_us = before.at_us - line.at_us  # The lines after a jump back keep their intervals.
            line.at_us = max(before.at_us, line.at_us + shift_us)
    for stream in streams:
        if offset := corrections.offsets.get(stream.clock or "", 0):
            for fact in stream.facts:
                fact.at_us -= offset
    return corrections


def _surely_paired(streams: Sequence[Stream]) -> Iterator[tuple[Placed, Placed]]:
    """Yield the pairs (cause, effect) that we can match without looking at their times."""
    placed = [(fact, stream) for stream in streams for fact in stream.facts]
    sendings: Passing = {}
    arrivals: Passing = {}
    elected: dict[tuple[str, str], Placed] = {}
    for each in placed:
        fact = each[0]
        for key, found in ((sent_key(fact), sendings), (arrived_key(fact), arrivals)):
            if key is not None:
                found.setdefault(key, []).append(each)
        if fact.form == "became_leader":
            elected.setdefault((fact.node, fact.args[0]), each)
    for key, sent in sendings.items():
        arrived = arrivals.get(key, ())
        # Without a term in the key, we could pair two lines that are about different messages.
        if key.detail and len(sent) == len(arrived) == 1:
            yield sent[0], arrived[0]
    for each in placed:
        if each[0].form == "leader_learned" and each[0].args in elected:
            yield elected[each[0].args], each
    yield from _captured(placed, sendings, arrivals)
    yield from _polled(placed)


def _captured(placed: Sequence[Placed], sendings: Passing, arrivals: Passing) -> Iterator[tuple[Placed, Placed]]:
    """Yield the pairs (sending, capture) and (capture, arrival) for each message that was captured only once."""
    passing: Passing = {}
    for each in placed:
        key = wire_key(each[0]) if each[0].form == "wire" else None
        if key is not None:
            passing.setdefault(key, []).append(each)
    for key, passed in passing.items():
        if len(passed) == 1:
            sent, arrived = sendings.get(key, ()), arrivals.get(key, ())
            if len(sent) == 1:
                yield sent[0], passed[0]
            # A node can log two lines for one arrival: one about the higher term, and one about its answer.
            if arrived and all(each[1] is arrived[0][1] for each in arrived):
                yield passed[0], arrived[0]


def _polled(placed: Sequence[Placed]) -> Iterator[tuple[Placed, Placed]]:
    """Pair each line in which a node reaches a new term with the status polls just before and after this change."""
    polls: dict[str, list[tuple[int, Placed]]] = {}
    for each in placed:
        fact = each[0]
        if fact.form == "poll" and fact.payload.raft is not None:
            polls.setdefault(fact.node, []).append((fact.payload.raft.term, each))
    if not polls:
        return
    reached: dict[tuple[str, int], Placed] = {}
    for each in placed:
        if each[0].form in _REACHES:
            reached.setdefault((each[0].node, int(each[0].args[0])), each)
    for (node, term), line in reached.items():
        found = polls.get(node, [])
        after = next((poll for seen, poll in found if seen >= term), None)
        before = next((poll for seen, poll in reversed(found) if seen < term), None)
        if after is not None and before is not None:
            # We need both polls. A single poll says too little about the difference between the clocks.
            yield line, after
            yield before, line
