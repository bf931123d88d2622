"""Posting lists: by kind, node, message and term; and which of them a predicate's matches must stand in."""

from __future__ import annotations

from collections import defaultdict
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from raftlab.core.events import Event, TimerFired
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.postings import Postings
from raftlab.trace.query import Query
from raftlab.trace.search import QueryMatcher, nearest, sweep
from raftlab.trace.terms import event_terms, message_type
from tests.runs import faulted, record, timeline_of, write_trace
from tests.view.samples import every_event

SCENARIO = faulted(10, 2_500_000)
EVENTS, _ = record(SCENARIO)


def lists_of(events: list[Event]) -> dict[str, list[int]]:
    """What the lists should be, by looking at each event."""
    found: dict[str, list[int]] = defaultdict(list)
    for position, event in enumerate(events):
        keys = [type(event).__name__, f"node:{event.node}", *(f"term:{term}" for term in event_terms(event))]
        for key in keys:
            found[key].append(position)
        carried = message_type(event)
        if carried is not None:
            found[f"message:{carried}"].append(position)
    return found


def lists_in(postings: Postings) -> dict[str, list[int]]:
    return {key: postings[key].tolist() for key in postings}


@pytest.fixture(scope="module")
def path(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return write_trace(tmp_path_factory.mktemp("postings") / "run.trace", EVENTS, TraceHeader.of(SCENARIO))


@pytest.fixture(scope="module")
def timeline(path: Path) -> Timeline:
    return TraceLoader(path).load()


def test_every_event_stands_in_the_lists_of_what_it_is(timeline: Timeline) -> None:
    expected = lists_of(EVENTS)
    assert {"message:AppendEntries", "term:1", "node:n1", "BecameLeader"} <= expected.keys()
    assert lists_in(timeline.posted) == expected


def test_every_kind_of_event_is_posted_right() -> None:
    samples = every_event()
    postings = Postings()
    postings.extend(0, samples)
    assert lists_in(postings) == lists_of(samples)


def test_while_it_is_loaded_the_lists_hold_what_is_there(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.timeline
    assert 0 < timeline._postings.length == len(timeline) < len(EVENTS)
    loader.load()
    assert timeline._postings.length == len(EVENTS)  # built while loading: nobody waits for them later


def test_the_list_that_lies_furthest_ahead_says_where_to_go_on() -> None:
    postings = Postings()
    events: list[Event] = [TimerFired(at, "n2" if at % 5000 == 4999 else "n1", None, None, "t") for at in range(10_000)]
    postings.extend(0, events)
    both = [("TimerFired",), ("node:n2", "node:n3")]
    for wanted in (both, both[::-1]):
        assert [postings.leap(wanted, start, 10_000, 1) for start in (0, 4999, 5000)] == [4999, 4999, 9999]
        assert [postings.leap(wanted, 0, stop, -1) for stop in (10_000, 9999, 5000)] == [9999, 4999, 4999]
    assert postings.leap(both, 5000, 9999, 1) is postings.leap([*both, ("node:n4",)], 0, 10_000, 1) is None


def test_lists_within_a_range_have_both_its_ends() -> None:
    events: list[Event] = [TimerFired(at, f"n{at % 3}", None, None, "t") for at in range(9)]
    postings = Postings()
    postings.extend(0, events)

    assert postings.within([("TimerFired",), ("node:n0", "node:n1")], 3, 7) == [3, 4, 6]
    assert postings.within([("node:n1",), ("node:n0",)], 0, 9) == postings.within([], 0, 9) == []
    assert [postings.nearest("node:n0", 3, 6, way) for way in (1, -1)] == [3, 3]
    assert [postings.nearest("node:n0", 4, 6, way) for way in (1, -1)] == [None, None]


def test_the_first_lists_go_on_from_where_they_end() -> None:
    events: list[Event] = [TimerFired(at, "n1", None, None, "t") for at in range(9)]
    postings = Postings()
    postings.extend(0, events[:6])

    for length in (4, 99):
        part = postings.first(length)
        part.extend(part.length, events[part.length :])
        assert lists_in(part) == lists_of(events)


def test_a_timeline_that_is_appended_to_and_its_forks(timeline: Timeline) -> None:
    live = timeline_of(EVENTS[:700])
    assert lists_in(live.posted) == lists_of(EVENTS[:700])
    for event in EVENTS[700:1400]:
        live.append(event)
    assert lists_in(live.posted) == lists_of(EVENTS[:1400])
    for position in (3, 511, 512, 1300):
        fork = live.fork(position)
        for event in EVENTS[20:60]:
            fork.append(event)
        assert lists_in(fork.posted) == lists_of([*EVENTS[: position + 1], *EVENTS[20:60]])
    assert lists_in(live.posted) == lists_of(EVENTS[:1400])


FIVE_KINDS = ("BecameCandidate", "BecameFollower", "BecameLeader", "NodeCrashed", "NodePaused")


@pytest.mark.parametrize(
    ("text", "required"),
    [
        ('kind == "BecameLeader"', [("BecameLeader",)]),
        ('"BecameLeader" == kind', [("BecameLeader",)]),
        ('kind == "BecameLeader" and node == "n2" and n1.term > 3', [("BecameLeader",), ("node:n2",)]),
        ('message == "AppendEntries" and 3 in event_terms', [("message:AppendEntries",), ("term:3",)]),
        ("event.term == 3", [("term:3",)]),
        ("node == None", [("node:None",)]),
        ('kind in ("NodePaused", "NodeCrashed")', [("NodePaused", "NodeCrashed")]),
        ('kind == "NodePaused" or node in ["n1", "n2"]', [("NodePaused", "node:n1", "node:n2")]),
        (
            'kind == "NodePaused" and node == "n1" or kind == "NodeCrashed"',
            [("NodePaused", "NodeCrashed"), ("node:n1", "NodeCrashed")],
        ),
        # So many ways to choose one of each are not written out.
        (" or ".join(f'(kind == "{it}" and node == "{it}")' for it in FIVE_KINDS), [FIVE_KINDS]),
        ('kind == "NodePaused" or n1.term > 3', []),
        ("message == None", []),
        ("True in event_terms", []),
        ("event.index == 3", []),
        ("n1.term == 3", []),
        ("event.message.term == 3", []),
        ("3 in leaders", []),
        ('not kind == "NodePaused"', []),
        ('kind != "NodePaused"', []),
        ('kind == "NodePaused" == True', []),
        ('n1.role == "leader"', []),
        ('kind in ("NodePaused", 3)', []),
    ],
)
def test_what_a_predicate_requires(text: str, required: list[tuple[str, ...]]) -> None:
    assert Query(text).required == required


ATOMS = st.sampled_from(
    [
        'kind == "MessageSent"', 'kind in ("BecameLeader", "BecameCandidate", "VoteGranted")', 'node == "n2"',
        'node in ["n1", "n3"]', "node == None", 'message == "AppendEntries"', "message == None", "event.term == 2",
        '"RequestVote" == message', "1 in event_terms", "len(event_terms) == 0", 'rule == "grant_vote"',
        'kind == "CommitAdvanced"', "event.index > 3", 'kind == "DiskChanged"', "at > 1",
    ]
)  # fmt: skip
PREDICATES = st.recursive(
    ATOMS,
    lambda inner: st.one_of(
        st.lists(inner, min_size=2, max_size=3).map(lambda parts: f"({' and '.join(parts)})"),
        st.lists(inner, min_size=2, max_size=3).map(lambda parts: f"({' or '.join(parts)})"),
        inner.map(lambda part: f"not ({part})"),
    ),
    max_leaves=6,
)


@settings(max_examples=60)
@given(PREDICATES, st.integers(-1, len(EVENTS)), st.integers(0, len(EVENTS) + 5))
def test_searches_find_what_looking_at_every_event_finds(text: str, start: int, stop: int) -> None:
    query = Query(text)
    expected = [at for at, event in enumerate(EVENTS) if query.asker()(event, None)]
    timeline = TIMELINE
    within = [at for at in expected if start <= at < stop]
    for way in (1, -1):
        found = [at for _, part in sweep(timeline, QueryMatcher(query), start, stop, way) for at in part]
        assert found == within[::way]
        assert nearest(timeline, QueryMatcher(query), start, stop, way) == next(iter(found), None)


TIMELINE = timeline_of(EVENTS)
