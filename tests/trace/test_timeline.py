"""Timelines: in memory and from files, whole, cut short, packed, forked."""

from __future__ import annotations

import gzip
import os
import re
from bisect import bisect_right
from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.core.errors import ScenarioError, TraceError
from raftlab.core.events import BecameLeader, ReadStarted, TermAdvanced
from raftlab.core.model import Cluster
from raftlab.core.origin import Origin
from raftlab.session import Lane, open_scenario
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.checks import check_order
from raftlab.trace.codec import BLOCK
from raftlab.trace.postings import Postings
from raftlab.trace.store import MemoryStore
from raftlab.trace.writer import TraceWriter
from tests.runs import faulted, record, timeline_of, write_trace

SCENARIO = faulted(10, 2_500_000)
EVENTS, SIMULATION = record(SCENARIO)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return write(tmp_path / "run.trace")


def write(path: Path) -> Path:
    return write_trace(path, EVENTS, TraceHeader.of(SCENARIO))


def opened(path: Path) -> Timeline:
    return TraceLoader(path).load()


def test_a_file_gives_back_what_was_written(path: Path) -> None:
    timeline = opened(path)
    assert len(timeline) == len(EVENTS) > 1024
    assert list(timeline) == EVENTS
    assert timeline.events(500, 600) == EVENTS[500:600]
    assert timeline.state(len(EVENTS) - 1) == SIMULATION.cluster
    assert timeline.header == TraceHeader.of(SCENARIO)


def test_the_same_run_writes_the_same_bytes(tmp_path: Path) -> None:
    for name in ("a.trace", "b.trace", "a.trace.gz", "b.trace.gz"):
        write(tmp_path / name)
    assert (tmp_path / "a.trace").read_bytes() == (tmp_path / "b.trace").read_bytes()
    assert (tmp_path / "a.trace.gz").read_bytes() == (tmp_path / "b.trace.gz").read_bytes()
    assert list(opened(tmp_path / "a.trace.gz")) == EVENTS


def test_first_events_are_there_before_the_rest(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.timeline
    assert 0 < len(timeline) <= 1024
    assert not timeline.complete
    before = len(timeline)
    state = timeline.state(before - 1)
    loader.load_in_background().join()
    assert timeline.complete
    assert len(timeline) == len(EVENTS)
    assert timeline.state(before - 1) == state


def test_while_a_file_is_loaded_every_event_that_is_there_has_its_state(path: Path) -> None:
    loader, seen = TraceLoader(path), []
    timeline = loader.timeline

    class Keyframes(list[Cluster]):
        def append(self, state: Cluster) -> None:
            """A screen can look at any time, also in the middle of a step."""
            if len(timeline):
                seen.append(timeline.state(len(timeline) - 1).position)
            super().append(state)

    timeline._keyframes = Keyframes(timeline._keyframes)
    loader.load()

    assert len(seen) > 1


def test_a_trace_cut_in_the_middle_opens_to_its_last_whole_line(path: Path, tmp_path: Path) -> None:
    data = path.read_bytes()
    for cut in (1, 40, 200, len(data) // 2, len(data) - len(data.split(b"\n")[0]) - 20):
        short = tmp_path / "short.trace"
        short.write_bytes(data[:-cut])
        timeline = opened(short)
        whole = data[:-cut].count(b"\n") - 1 + (1 if cut == 1 else 0)
        assert len(timeline) == whole
        assert list(timeline) == EVENTS[:whole]
        assert bool(timeline.cut_short) is (cut != 1 and not data[:-cut].endswith(b"\n"))


@pytest.mark.parametrize("lost", [1, 2])
def test_a_trace_without_its_last_lines_says_how_many_there_were(path: Path, lost: int) -> None:
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:-lost]))

    assert (
        opened(path).cut_short == f"the trace is incomplete: it has only {len(EVENTS) - lost} of {len(EVENTS)} events"
    )


def test_a_packed_trace_cut_in_the_middle_opens_too(tmp_path: Path) -> None:
    packed = write(tmp_path / "run.trace.gz").read_bytes()
    short = tmp_path / "short.trace.gz"
    short.write_bytes(packed[: len(packed) // 2])
    timeline = opened(short)
    assert 0 < len(timeline) < len(EVENTS)
    assert list(timeline) == EVENTS[: len(timeline)]
    assert timeline.cut_short


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "empty"),
        (b"hello\nworld\n", "isn't a header"),
        (b"\x7fELF\x00\x01\x02\xff", "isn't a header"),
        (b'{"raftlab_trace":99}\n', r"bad\.trace:1: .*format 99"),
        (b'{"raftlab_trace":0}\n', "format 0"),
        (b'{"raftlab_trace":1,"nodes":["n1","n1"]}\n', "two nodes have the same name"),
    ],
)
def test_what_is_no_trace_is_refused(data: bytes, message: str, tmp_path: Path) -> None:
    bad = tmp_path / "bad.trace"
    bad.write_bytes(data)
    with pytest.raises(TraceError, match=message):
        TraceLoader(bad)


def test_a_line_that_does_not_end_is_refused(path: Path) -> None:
    os.truncate(path, 80 << 20)

    with pytest.raises(TraceError, match="a line is longer than 64 MB"):
        opened(path)


def test_a_missing_file_and_a_directory_are_refused(tmp_path: Path) -> None:
    with pytest.raises(TraceError, match="no such file"):
        TraceLoader(tmp_path / "none")
    with pytest.raises(TraceError, match="this is a folder"):
        TraceLoader(tmp_path)


@pytest.mark.parametrize("has_two_events", [False, True])
def test_a_bad_line_is_named_and_what_stands_before_it_stays(path: Path, tmp_path: Path, has_two_events: bool) -> None:
    lines = path.read_bytes().split(b"\n")
    lines[1200] = lines[1200] * 2 if has_two_events else b'{"kind":"Nonsense"}'
    bad = tmp_path / "bad.trace"
    bad.write_bytes(b"\n".join(lines))
    loader = TraceLoader(bad)
    timeline = loader.timeline
    with pytest.raises(TraceError, match=r"bad\.trace:1201: this line isn't an event"):
        loader.load()
    assert list(timeline) == EVENTS[:1199]


@pytest.mark.parametrize("at_us", [10**18, -(10**18)])
def test_a_time_of_a_real_clock_must_be_a_date(at_us: int, tmp_path: Path) -> None:
    with TraceWriter(tmp_path / "a.trace", replace(TraceHeader.of(SCENARIO), unit="clock")) as writer:
        writer.append(replace(EVENTS[0], at_us=at_us))

    with pytest.raises(TraceError, match="event 0 has an impossible time"):
        opened(tmp_path / "a.trace")


@pytest.mark.parametrize("position", [40, 1024, 1025, 1535])
def test_the_events_before_an_impossible_event_stay(position: int, tmp_path: Path) -> None:
    write_trace(
        tmp_path / "a.trace",
        [*EVENTS[:position], replace(EVENTS[position], at_us=0), *EVENTS[position + 1 :]],
        TraceHeader.of(SCENARIO),
    )
    loader = TraceLoader(tmp_path / "a.trace")
    timeline = loader.timeline

    with pytest.raises(TraceError, match=f"event {position} is earlier"):
        loader.load()

    assert list(timeline) == EVENTS[:position]
    assert timeline.index_at(9_000_000) == timeline.state(position - 1).position - 1 == position - 1


@pytest.mark.parametrize("length", [3, 1200])
def test_origins_travel_with_their_events(length: int, tmp_path: Path) -> None:
    path = tmp_path / "imported.trace"
    # Without some events, the others have new places, so their causes have to go.
    events = [replace(event, cause=None) for event in EVENTS if not isinstance(event, ReadStarted)][:length]
    origins = [None, Origin("n1.log", 7, "12:00"), Origin("n2.log", 9, "")] * (length // 3)
    with TraceWriter(path, TraceHeader.of(SCENARIO)) as writer:
        for event, origin in zip(events, origins, strict=True):
            writer.append(event, origin)
    timeline = opened(path)
    assert list(timeline) == events
    assert [timeline.origin(position) for position in range(length - 3, length)] == origins[:3]


def test_the_follower_that_asks_for_a_read_is_no_place_in_a_log_file(tmp_path: Path) -> None:
    path = tmp_path / "read.trace"
    with TraceWriter(path, TraceHeader.of(SCENARIO)) as writer:
        writer.append(ReadStarted(0, "n1", None, None, "alice/1@n2", "x", "alice", 1, origin="n2"))

    assert opened(path).origin(0) is None


def test_index_at_finds_the_last_event_at_or_before_a_time(path: Path) -> None:
    timeline = opened(path)
    for time_us in (0, 1, 150_000, 777_777, 2_499_999, 9_000_000):
        expected = max((at for at, event in enumerate(EVENTS) if event.at_us <= time_us), default=-1)
        assert timeline.index_at(time_us) == expected
    assert timeline.index_at(-1) == -1


def test_next_and_previous_by_kind(path: Path) -> None:
    timeline = opened(path)
    elections = [at for at, event in enumerate(EVENTS) if type(event) is BecameLeader]
    assert elections
    assert timeline.next("BecameLeader", -1) == elections[0]
    assert timeline.prev("BecameLeader", len(EVENTS)) == elections[-1]
    assert timeline.next("BecameLeader", elections[-1]) is None
    assert timeline.prev("BecameLeader", elections[0]) is None


def test_a_fork_shares_the_past_and_goes_its_own_way(path: Path) -> None:
    timeline = opened(path)
    for at in (5, 511, 512, 513, 1300):
        fork = timeline.fork(at)
        assert len(fork) == at + 1
        for event in EVENTS[at + 1 : at + 700]:
            fork.append(event)
        last = len(fork) - 1
        assert len(fork.store) == len(fork)
        assert fork.events() == EVENTS[: last + 1]
        assert fork.state(last) == timeline.state(last)
    assert len(timeline) == len(EVENTS)


@pytest.mark.parametrize("name", ["run.trace", "run.trace.gz"])
def test_a_run_that_fails_leaves_the_old_trace_as_it_was(name: str, tmp_path: Path) -> None:
    old = write(tmp_path / name).read_bytes()

    def fail() -> None:
        with TraceWriter(tmp_path / name, TraceHeader.of(SCENARIO)) as writer:
            writer.append(EVENTS[0])
            raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        fail()

    assert [each.name for each in tmp_path.iterdir()] == [name]
    assert (tmp_path / name).read_bytes() == old


def test_a_packed_trace_that_would_fill_the_disk_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "bomb.trace.gz"
    with gzip.open(path, "wb") as file:
        file.write(b'{"raftlab_trace":1}\n')
        for _ in range(100):
            file.write(b"x" * (1 << 20) + b"\n")

    with pytest.raises(TraceError, match="200 times larger"):
        TraceLoader(path).load()


def test_a_state_is_the_same_whatever_was_asked_before(path: Path) -> None:
    timeline = opened(path)
    expected = {}
    cluster = Cluster.empty()
    wanted = (0, 510, 511, 512, 1024)
    for position, event in enumerate(EVENTS[: max(wanted) + 1]):
        cluster.fold([event])
        if position in wanted:
            expected[position] = cluster.copy()

    for first in wanted:
        for second in wanted:
            timeline.state(first)
            assert timeline.state(second) == expected[second], (first, second)


def test_a_state_belongs_to_the_caller(path: Path) -> None:
    timeline = opened(path)
    at_600, at_511 = timeline.state(600).copy(), timeline.state_before_block(1).copy()

    timeline.state(600).fold(EVENTS[601:700])
    timeline.state_before_block(1).fold(EVENTS[512:700])

    assert timeline.state(600) == at_600
    assert timeline.state_before_block(1) == at_511


def test_a_fork_knows_the_times_and_the_origins_of_both_its_parts() -> None:
    timeline = Timeline(TraceHeader.of(SCENARIO))
    for position, event in enumerate(EVENTS[:1100]):
        timeline.append(event, Origin("old.log", position, ""))

    for length in (1, 511, 512, 513, 1024):
        fork = timeline.fork(length - 1)
        assert fork.index_at(EVENTS[length - 1].at_us) == length - 1
        for position, event in enumerate(EVENTS[length : length + 600], length):
            fork.append(event, Origin("new.log", position, ""))

        assert fork.origin(length - 1) == Origin("old.log", length - 1, "")
        assert fork.origin(length) == Origin("new.log", length, "")
        times = [event.at_us for event in fork]
        for position in (0, length - 1, length, length + 599):
            time_us = fork.time_of(position)
            assert fork.index_at(time_us) == bisect_right(times, time_us) - 1


@pytest.mark.parametrize("length", [1, 511, 512, 513, 1024])
def test_a_fork_that_goes_another_way_has_states_of_its_own(length: int) -> None:
    timeline = timeline_of(EVENTS[:2100], TraceHeader.of(SCENARIO))
    fork = timeline.fork(length - 1)
    expected = timeline.state(length - 1)

    for term in range(100, 1300):
        event = TermAdvanced(EVENTS[length].at_us, "n1", None, None, term)
        fork.append(event)
        expected.fold([event])

    assert fork.state(len(fork) - 1) == expected


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (('"cause":0', '"cause":5000'), "has an impossible cause: event 5000"),
        (('"cause":0', '"cause":-7'), "has an impossible cause: event -7"),
        (('"at_us":0,', '"at_us":9223372036854775807,'), "is earlier than the event before it"),
    ],
)
def test_a_trace_that_somebody_has_changed_is_refused(tmp_path: Path, change: tuple[str, str], words: str) -> None:
    lane = Lane.begin(open_scenario("healthy-cluster"))
    lane.move_to(1_000_000)
    path = tmp_path / "a.trace"
    write_trace(path, lane.timeline.events(0), lane.timeline.header)
    path.write_text(path.read_text().replace(*change, 1) if "cause" in change[0] else path.read_text().replace(*change))

    with pytest.raises(TraceError, match=words):
        TraceLoader(path).load()


def test_an_empty_timeline_answers_all_the_same() -> None:
    timeline = Timeline()

    assert (len(timeline), timeline.events(), timeline.end_us, timeline.time_of(-1)) == (0, [], 0, 0)
    assert (timeline.state(-1), timeline.index_at(5), timeline.step_start(-1)) == (Cluster.empty(), -1, 0)
    assert (timeline.complete, timeline.progress, timeline.next("BecameLeader", -1)) == (True, 1.0, None)


def test_a_step_begins_with_the_last_event_that_starts_one() -> None:
    timeline = timeline_of(EVENTS[:600])

    for position in range(600):
        assert timeline.step_start(position) == max(at for at in range(position + 1) if EVENTS[at].starts_step)


def test_an_event_that_isnt_there_is_an_error() -> None:
    timeline = Timeline()
    timeline.append(EVENTS[0])

    for position in (-1, 1):
        with pytest.raises(IndexError, match=f"there is no event {position}; there are 1"):
            timeline.event(position)
    for position in (-2, 1):
        with pytest.raises(IndexError, match=f"there is no event {position}; there are 1"):
            timeline.state(position)


def test_loading_tells_how_far_it_is_and_can_be_stopped(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    whole, stopped, told = TraceLoader(path), TraceLoader(path), list[float]()
    monkeypatch.setattr(TraceLoader, "load_some", lambda self, _, load=TraceLoader.load_some: load(self, 1))

    stopped.load(lambda part: False)
    whole.load(told.append)

    assert (len(stopped.timeline), stopped.timeline.complete) == (3 * BLOCK, False)
    assert told == sorted(told)
    assert 0 < told[0] < told[-1] <= 1
    assert (len(whole.timeline), whole.timeline.complete) == (len(EVENTS), True)


def test_the_blocks_that_were_read_last_are_kept(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.trace.file_store._KEPT_BLOCKS", 2)
    store = opened(path).store

    blocks = [store.block(number) for number in (0, 1, 2)]

    assert [store.block(number) is blocks[number] for number in (2, 1, 0)] == [True, True, False]
    assert store.block(0) == blocks[0]


def test_a_trace_begins_with_a_line_about_itself(tmp_path: Path) -> None:
    header = TraceHeader(
        1, "etcd", ("n1",), "clock", None, "split", ("vote-twice",), ("terms",), {"debug": 3}, {"n1": 5}
    )
    with TraceWriter(tmp_path / "a.trace", header) as writer:
        for term in (1, 2):
            writer.append(TermAdvanced(7, "n1", None, None, term))

    first, *events = (tmp_path / "a.trace").read_text().splitlines()

    assert first.rstrip() == (
        '{"raftlab_trace":1,"source":"etcd","nodes":["n1"],"unit":"clock","scenario":"split","modified":["vote-twice"],'
        '"knows":["terms"],"skipped":{"debug":3},"clocks":{"n1":5},"events":2}'
    )
    assert events[1] == '{"kind":"TermAdvanced","at_us":7,"node":"n1","cause":null,"rule":null,"term":2}'
    assert opened(tmp_path / "a.trace").header == header


@pytest.mark.parametrize("late", [0, 1, 2])
def test_a_state_that_somebody_else_evolves_is_used_only_if_it_is_of_the_same_moment(late: int) -> None:
    timeline, live, alone = Timeline(), Cluster.empty(), Cluster.empty()
    timeline.follow(live)
    for position, event in enumerate(EVENTS[:BLOCK]):
        if position < BLOCK - late:
            live.fold([event])
        timeline.append(event)
        alone.fold([event])

    assert timeline.state_before_block(1) == alone


def test_time_that_goes_back_from_one_block_to_the_next_is_refused(tmp_path: Path) -> None:
    times = [5] * BLOCK + [4]
    with TraceWriter(tmp_path / "a.trace", TraceHeader(1)) as writer:
        for at_us in times:
            writer.append(TermAdvanced(at_us, "n1", None, None, 1))

    with pytest.raises(TraceError, match=f"a.trace: event {BLOCK} is earlier than the event before it"):
        opened(tmp_path / "a.trace")


def test_the_index_never_names_an_event_that_is_not_loaded_yet(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    loader = TraceLoader(path)
    extend, ahead = Postings.extend, []

    def look_like_another_thread(postings: Postings, start: int, events: list) -> None:
        extend(postings, start, events)
        ahead.append(postings.length - len(loader.timeline))

    monkeypatch.setattr(Postings, "extend", look_like_another_thread)
    loader.load_in_background().join()

    assert max(ahead) == 0


def test_an_error_while_loading_in_the_background_is_kept(path: Path) -> None:
    lines = path.read_bytes().split(b"\n")
    lines[1200] = b'{"kind":"Nonsense"}'
    path.write_bytes(b"\n".join(lines))
    loader = TraceLoader(path)
    timeline = loader.timeline

    loader.load_in_background().join()

    assert isinstance(timeline.failure, TraceError)
    assert (len(timeline), timeline.complete) == (1199, True)


def test_loading_ends_at_a_flood_of_empty_lines(path: Path) -> None:
    path.write_bytes(path.read_bytes() + b"\n" * 20_000)
    loader = TraceLoader(path)

    loader.load_in_background().join()

    assert "empty lines" in str(loader.timeline.failure)
    assert loader.timeline.complete


def test_a_store_has_nothing_behind_its_end(path: Path) -> None:
    timeline = opened(path)

    assert [timeline.store.block(99), Timeline().store.block(1)] == [[], []]
    assert [timeline.origin(position) for position in (-1, len(EVENTS))] == [None, None]


def test_an_event_that_lacks_its_node_is_refused() -> None:
    with pytest.raises(TraceError, match="has no node"):
        Cluster().fold([TermAdvanced(0, None, None, None, 1)])


def test_a_trace_whose_timer_takes_no_time_stops_when_it_continues(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.sim.event_limit._CHECK_EVERY", 2000)
    monkeypatch.setattr("raftlab.sim.event_limit.MOST_LIVE_EVENTS", 20_000)
    path.write_text(re.sub(r'"heartbeat_interval_us":\d+', '"heartbeat_interval_us":0', path.read_text()))
    lane = Lane.forked(opened(path), 0, "")

    with pytest.raises(ScenarioError, match="it had too many events in a very short simulated time"):
        lane.move_to(2_000_000)


@pytest.mark.parametrize(
    ("at_us", "cause", "words"),
    [(0, 1, "event 1 has an impossible cause"), (1 << 63, 0, "event 1 has an impossible time")],
)
def test_the_last_event_of_a_block_is_checked_too(at_us: int, cause: int, words: str) -> None:
    events = [TermAdvanced(0, "n1", None, None, 1), replace(TermAdvanced(at_us, "n1", None, None, 2), cause=cause)]

    with pytest.raises(TraceError, match=words):
        check_order(events, 0, 0, "us", "a.trace")


def test_a_reader_in_another_thread_never_sees_an_event_before_its_keyframe(monkeypatch: pytest.MonkeyPatch) -> None:
    timeline, grow = Timeline(), MemoryStore.grow
    monkeypatch.setattr(MemoryStore, "grow", lambda store: (grow(store), timeline.state(len(timeline) - 1)))

    for event in EVENTS[:1100]:
        timeline.append(event)

    assert len(timeline) == 1100


def test_a_failed_run_closes_its_packed_file(tmp_path: Path) -> None:
    """Otherwise Python 3.13 and newer print a traceback when they collect the file."""
    with pytest.raises(ZeroDivisionError), TraceWriter(tmp_path / "a.trace.gz", TraceHeader.of(SCENARIO)) as writer:
        raise ZeroDivisionError

    assert writer._file.closed
