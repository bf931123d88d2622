"""Correct wrong clocks in the files of etcd, by comparing the times of causes and their effects."""

from __future__ import annotations

import re
from itertools import groupby, pairwise
from typing import TYPE_CHECKING, Final

from raftlab.importers.clock_jumps import JUMP_US, Corrections, Link, Log, undo_jumps
from raftlab.importers.etcd.pairing import arrived_key, group_by_key, sent_key
from raftlab.importers.etcd.wire.joining import wire_key

if TYPE_CHECKING:
    from collections.abc import Container, Iterator, Sequence

    from raftlab.importers.etcd.pairing import ByKey
    from raftlab.importers.fact import Fact, Stream

_REACHES: Final = frozenset({"became_follower", "became_candidate", "became_leader"})
_CONNECTION: Final = re.compile(r"peer became (?:in)?active|failed to read \w+ on stream")
_BROKEN: Final = re.compile("unexpected EOF|connection reset")


def correct_times(streams: Sequence[Stream], apart: Container[tuple[int, int]] = ()) -> Corrections:
    """Correct the times of all facts, and return the corrections.

    Each pair in `apart` has the numbers of two files from different clusters. We don't compare their times.
    """
    logs = [Log(it.node, it.facts) for it in streams if it.clock == it.node]
    has_several_clocks = len({stream.clock for stream in streams}) > 1
    corrections = undo_jumps(logs, list(_links(streams, apart)) if has_several_clocks else [])
    for log in logs:  # A jump back that `undo_jumps` couldn't measure is still there. But time must never go back.
        shift_us = 0
        for before, line in pairwise(log.lines):
            if line.at_us + shift_us < before.at_us - JUMP_US:
                shift_us = before.at_us - line.at_us  # The lines after a jump back keep their intervals.
            line.at_us = max(before.at_us, line.at_us + shift_us)
    for stream in streams:
        if offset := corrections.offsets.get(stream.clock or "", 0):
            for fact in stream.facts:
                fact.at_us -= offset
    for stream in (it for it in streams if it.node and any(fact.is_untimed for fact in it.facts)):
        _time_crashes(stream, streams)
    return corrections


def _time_crashes(own: Stream, streams: Sequence[Stream]) -> None:
    """Move each crash whose line has no time to the moment in which another node loses its connection to the node."""
    notes = (fact for it in streams if it.node != own.node for fact in it.facts if fact.form == "note")
    names_node = re.compile(rf"\b{re.escape(own.node)}\b").search
    changes = sorted((it.at_us, it.text) for it in notes if _CONNECTION.search(it.text) and names_node(it.text))
    groups = [list(facts) for _, facts in groupby(own.facts, lambda it: it.is_untimed)]
    for crash, following in pairwise([*groups, []]):
        # Only the next change of a connection counts. A later one can belong to another process.
        at_us, text = next((it for it in changes if it[0] >= crash[-1].at_us), (0, ""))
        if crash[0].is_untimed and _BROKEN.search(text) and not (following and following[0].at_us <= at_us):
            for fact in crash:
                fact.at_us = at_us
            own.end_us = max(own.end_us, at_us)


def _links(streams: Sequence[Stream], apart: Container[tuple[int, int]]) -> Iterator[Link]:
    """Yield the causes and effects that we can match without looking at their times."""
    stream_of = {fact: stream for stream in streams for fact in stream.facts}
    facts = list(stream_of)
    sendings, arrivals = group_by_key(facts, sent_key), group_by_key(facts, arrived_key)
    pairs = *_logged(sendings, arrivals), *_elected(facts), *_captured(stream_of, sendings, arrivals), *_polled(facts)
    for cause, effect in pairs:
        there, here = stream_of[cause], stream_of[effect]
        if there.clock is not None and here.clock is not None and (cause.source, effect.source) not in apart:
            yield Link(there.clock, here.clock, cause, effect, max(there.resolution_us, here.resolution_us))


def _logged(sendings: ByKey, arrivals: ByKey) -> Iterator[tuple[Fact, Fact]]:
    """Pair the two lines about each message that was logged only once."""
    for key, sent in sendings.items():
        arrived = arrivals.get(key, ())
        # Without a term in the key, we could pair two lines that are about different messages.
        if key.detail and len(sent) == len(arrived) == 1:
            yield sent[0], arrived[0]


def _elected(facts: Sequence[Fact]) -> Iterator[tuple[Fact, Fact]]:
    """Pair a leader's line about its win with each line that names this leader and its term."""
    wins = {(it.node, it.new_term): it for it in reversed(facts) if it.form == "became_leader"}
    return ((wins[it.args], it) for it in facts if it.form == "leader_learned" and it.args in wins)


def _captured(stream_of: dict[Fact, Stream], sendings: ByKey, arrivals: ByKey) -> Iterator[tuple[Fact, Fact]]:
    """Yield the pairs (sending, capture) and (capture, arrival) for each message that was captured only once."""
    for key, captured in group_by_key([it for it in stream_of if it.form == "wire"], wire_key).items():
        if len(captured) == 1:
            sent, arrived = sendings.get(key, []), arrivals.get(key, [])
            if len(sent) == 1:
                yield sent[0], captured[0]
            # A node can log two lines for one arrival: one about the higher term, and one about its answer.
            if len({stream_of[it] for it in arrived}) == 1:
                yield captured[0], arrived[0]


def _polled(facts: Sequence[Fact]) -> Iterator[tuple[Fact, Fact]]:
    """Pair each line in which a node reaches a new term with the status polls just before and after this change."""
    polls: dict[str, list[Fact]] = {}
    for fact in facts:
        if fact.form == "poll" and fact.payload.raft is not None:
            polls.setdefault(fact.node, []).append(fact)
    lines = (it for it in reversed(facts) if it.form in _REACHES and it.node in polls)
    reached = {(it.node, int(it.new_term)): it for it in lines}  # the first line of each node in each term
    for (node, term), line in reached.items():
        after = next((it for it in polls[node] if it.payload.raft.term >= term), None)
        before = next((it for it in reversed(polls[node]) if it.payload.raft.term < term), None)
        if after is not None and before is not None:
            # We need both polls. A single poll says too little about the difference between the clocks.
            yield line, after
            yield before, line
