"""Breakpoints without a screen: what they wait for, where they are hit, and that a search says the same as a fold."""

from __future__ import annotations

import re
from collections.abc import Sequence

import pytest

from raftlab.content import data_path
from raftlab.core.errors import QueryError
from raftlab.core.events import BecameLeader, InvariantBroken, MessageDropped, VoteGranted
from raftlab.core.model import Cluster
from raftlab.session import open_traces
from raftlab.session.debug.breakpoints import Breakpoints, Condition, checked_query
from raftlab.session.debug.criteria import Criteria, is_criteria, message_of, parse_criteria
from raftlab.session.debug.hit_search import Track, Tracks, check_block, times_of
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import BLOCK, VERSION
from raftlab.trace.terms import event_terms
from tests.session.searches import find_now
from tests.session.test_session import DATA
from tests.tui.screens import recorded

NODES = ("n1", "n2", "n3", "n4", "n5")


def breakpoints(timeline: Timeline | None = None) -> Breakpoints:
    return Breakpoints(Tracks(recorded() if timeline is None else timeline), NODES)


def hits(text: str, timeline: Timeline | None = None) -> list[int]:
    """All positions, found one after the other from the start."""
    found = breakpoints(timeline)
    found.add(text)
    places: list[int] = []
    position = -1
    while (place := find_now(found.search(position, 1))) is not None:
        places.append(place)
        position = place
    return places


def holding(predicate: str) -> list[bool]:
    """Whether a predicate holds, event by event, each state asked for by itself."""
    from raftlab.trace.query import Query

    timeline, query = recorded(), Query(predicate)
    return [query.holds(timeline.state(at), timeline.event(at)) for at in range(len(timeline))]


def test_a_kind_stops_at_each_of_its_events() -> None:
    timeline = recorded()

    expected = [at for at, event in enumerate(timeline) if isinstance(event, BecameLeader)]

    assert len(expected) == 2
    assert hits("kind BecameLeader") == hits("became-leader kind became-leader") == hits("BecameLeader") == expected


def test_node_term_and_message_must_all_hold_and_values_of_one_word_are_alternatives() -> None:
    timeline = recorded()

    expected = [
        at
        for at, event in enumerate(timeline)
        if event.node in ("n1", "n2") and 2 in event_terms(event) and message_of(event, timeline) == "AppendEntries"
    ]

    assert expected
    assert hits("node n1, n2 term 2 message AppendEntries") == expected


def test_a_lost_message_is_known_by_its_sending() -> None:
    timeline = recorded()
    at = next(at for at, event in enumerate(timeline) if isinstance(event, MessageDropped))
    cause = timeline.event(at).cause
    assert cause is not None

    assert message_of(timeline.event(at), timeline) == message_of(timeline.event(cause), timeline) is not None
    kind = message_of(timeline.event(at), timeline)
    assert at in hits(f"message {kind}")
    assert hits(f"message {kind}") == [
        place for place, event in enumerate(timeline) if message_of(event, timeline) == kind
    ]


@pytest.mark.parametrize(
    "predicate", ["seconds >= 2.7", 'n4.role == "leader" and n2.term > 0', "commit >= 3", "len(leaders) == 0"]
)
def test_a_predicate_about_the_state_stops_where_it_comes_to_hold(predicate: str) -> None:
    held = holding(predicate)
    rises = [at for at, now in enumerate(held) if now and not (at and held[at - 1])]

    assert 0 < len(rises) < sum(held)
    assert hits(predicate) == rises


def test_a_predicate_about_the_event_stops_at_each() -> None:
    predicate = 'node == "n2" and n2.term > 1'
    held = holding(predicate)

    assert hits(predicate) == [at for at, now in enumerate(held) if now]


def test_several_that_ask_for_different_things_share_a_fold_and_find_each_its_own() -> None:
    texts = [
        "kind BecameLeader if term > 1",
        "commit >= 3",
        "seconds >= 2.7",
        "term 2 node n1",
        'kind == "VoteGranted"',
    ]
    found = breakpoints()
    all_of_them = [found.add(text) for text in texts]
    while found.tracks.behind:
        found.tracks.catch_up(0.05, near=1_500)

    for it, text in zip(all_of_them, texts, strict=True):
        assert [at for block in sorted(it.track.blocks) for at in it.track.blocks[block]] == hits(text), text


def test_a_disabled_breakpoint_is_not_hit() -> None:
    found = breakpoints()
    it = found.add("kind BecameLeader")
    place = find_now(found.search(-1, 1))
    assert place is not None
    assert found.at(place) == [it]

    it.enabled = False

    assert found.at(place) == []


def test_criteria_may_have_a_condition() -> None:
    assert hits("kind BecameLeader if term > 1") == hits("kind BecameLeader")[1:]


def test_backward_finds_the_same_as_forward() -> None:
    found = breakpoints()
    found.add("kind VoteGranted")
    found.add("commit >= 3")
    forward = sorted({*hits("kind VoteGranted"), *hits("commit >= 3")})

    places: list[int] = []
    position = len(recorded())
    while (place := find_now(found.search(position, -1))) is not None:
        places.append(place)
        position = place

    assert places[::-1] == forward
    assert len(recorded()) > 2 * BLOCK, "one block would prove little"


def test_a_search_goes_on_in_slices_and_folds_no_block_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    found = breakpoints()
    found.add("commit > 1000000")
    looked: list[int] = []

    def look(timeline: Timeline, number: int, length: int, tracks: Sequence[Track]) -> None:
        looked.append(number)
        check_block(timeline, number, length, tracks)

    monkeypatch.setattr("raftlab.session.debug.hit_search.check_block", look)

    search = found.search(-1, 1)
    slices = 0
    while not search.over:
        search.step(0.0)
        slices += 1
    find_now(found.search(len(recorded()), -1))

    assert search.found is None
    assert slices == len(looked) + 1 == len(recorded()) // BLOCK + 2
    assert "esc stops" in search.words


def test_a_disabled_one_is_passed_and_a_deleted_one_is_gone() -> None:
    found = breakpoints()
    leader, commit = found.add("kind BecameLeader"), found.add("commit >= 3")
    leader.enabled = False
    assert find_now(found.search(-1, 1)) == hits("commit >= 3")[0]

    found.remove(commit)
    assert find_now(found.search(-1, 1)) is None
    assert found.add("kind VoteGranted").number == 3


def test_the_same_words_are_one_breakpoint_and_all_hits_are_counted() -> None:
    found = breakpoints()
    first = found.add("kind BecameLeader")
    first.enabled = False

    assert found.add("kind became_leader") is first
    assert [it for it in found.all if it.enabled] == [first]
    behind = found.tracks.behind
    while found.tracks.behind:
        found.tracks.catch_up(0.05)
    assert behind
    assert first.track.count == 2
    assert found.tracks.is_complete(first.track)
    assert [it.number for it in found.at(hits("kind BecameLeader")[1])] == [1]
    assert times_of([first.track], 100) == [recorded().time_of(at) for at in hits("kind BecameLeader")]


def test_a_broken_invariant_stops_whether_the_trace_says_it_or_the_checker() -> None:
    timeline = Timeline(TraceHeader(VERSION, nodes=NODES))
    for event in recorded().events(0, 40):
        timeline.append(event)
    timeline.append(InvariantBroken(timeline.end_us, None, None, None, "ElectionSafety", "two lead"))

    found = Breakpoints(Tracks(timeline), NODES, broken={7})
    found.add("invariant")

    assert find_now(found.search(-1, 1)) == 7
    assert find_now(found.search(7, 1)) == 40
    named = Breakpoints(Tracks(timeline), NODES, broken={7})
    named.add("invariant ElectionSafety")
    assert find_now(named.search(-1, 1)) == 40, "nobody knows which one broke at 7"
    assert hits("invariant ElectionSafety", timeline) == [40]
    assert hits("invariant LogMatching", timeline) == []


def test_a_timeline_that_grows_is_looked_at_again_where_it_grew() -> None:
    timeline = Timeline(recorded().header)
    found = Breakpoints(Tracks(timeline), NODES)
    found.add("kind BecameLeader")
    for event in recorded():
        timeline.append(event)
        if len(timeline) % 100 == 0:
            found.tracks.catch_up(0.05)

    assert find_now(found.search(-1, 1)) == hits("kind BecameLeader")[0]
    while found.tracks.behind:
        found.tracks.catch_up(0.05)
    assert found.all[0].track.count == 2


def test_a_breakpoint_is_looked_for_in_what_was_looked_at_before_it_was_set() -> None:
    found = breakpoints()
    found.add("kind BecameLeader")
    found.tracks.catch_up(60.0)

    later = found.add("kind BecameCandidate")
    found.tracks.catch_up(60.0)

    assert found.tracks.is_complete(later.track)


def test_a_search_waits_for_what_is_still_being_loaded() -> None:
    timeline = Timeline(recorded().header)
    for event in recorded().events(0, BLOCK + 100):
        timeline.append(event)
    timeline.complete = False
    found = Breakpoints(Tracks(timeline), NODES)
    found.add("kind BecameLeader if term > 1")
    search = found.search(-1, 1)
    for _ in range(5):
        search.step()
    assert not search.over

    for event in recorded().events(BLOCK + 100):
        timeline.append(event)
    timeline.complete = True
    assert find_now(search) == hits("kind BecameLeader")[1]


def test_a_node_that_no_event_has_spoken_of_yet_stops_nothing() -> None:
    opened = open_traces([str(path) for path in sorted(DATA.glob("n?.log"))])
    found = Breakpoints(Tracks(opened.timeline), opened.timeline.header.nodes)
    found.add("n3.term >= 3")

    place = find_now(found.search(-1, 1))

    assert place is not None
    assert opened.timeline.state(place).nodes["n3"].current_term >= 3


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("", "type a condition"),
        ("kind", "`kind` needs a value"),
        ("kind node n1", "`kind` needs a value"),
        ("node n1 text", "`text` needs a value"),
        ("kind Leader", "BecameLeader"),
        ("kind BecameLedaer", "Did you mean BecameLeader"),
        ("node n9", "there is no node 'n9'. The nodes are n1"),
        ("n9.term > 3", "raftlab doesn't know 'n9'."),
        ("term three", "a term must be a number"),
        ("message Append", "AppendEntries"),
        ('text "lease', "a quotation mark is missing"),
        ("n1.term >", "is not a valid search"),
        ("leader.term > 3 node", "is not a valid search"),
        ("n1.colour == 3", "a node has no field 'colour'"),
        ('text * 10000000000 == ""', "you can't use `*` here"),
        ("nonsense", "raftlab doesn't know 'nonsense'"),
        ('kind == "becameleader"', "there is no kind of event 'becameleader'. Did you mean `BecameLeader`?"),
        ('kind == "BecameLeadr"', "`BecameLeader`? Try"),
        ('message == "AppendEntry"', "there is no kind of message 'AppendEntry'. Did you mean `AppendEntries`?"),
        ("n1.match_index == 2", "`n1.match_index` is a function"),
        ('node == "n9"', "raftlab doesn't know 'n9'."),
        ("kind BecameLeader if n9.term > 3", "raftlab doesn't know 'n9'."),
    ],
)
def test_what_cant_be_understood_is_said(text: str, says: str) -> None:
    with pytest.raises(QueryError, match=re.escape(says)):
        breakpoints().add(text)


def test_words_are_said_as_they_are_understood() -> None:
    assert parse_criteria("n1 vote-granted text lease expired term 2 3", NODES).words == (
        'kind VoteGranted node n1 term 2, 3 text "lease expired"'
    )
    assert parse_criteria("node n1 text term 2", NODES).words == 'node n1 text "term 2"'
    assert parse_criteria('text "term" term 2 invariant', NODES).words == 'term 2 text "term" invariant'
    assert Condition("kind becameleader if n1.term>3", recorded(), NODES).words == "kind BecameLeader if n1.term>3"


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ("kind became-leader vote_granted", Criteria(kinds=frozenset({"BecameLeader", "VoteGranted"}))),
        ("BecameLeader, node n1,n2", Criteria(kinds=frozenset({"BecameLeader"}), nodes=frozenset({"n1", "n2"}))),
        ("n2 TERM 3, 14", Criteria(nodes=frozenset({"n2"}), terms=frozenset({3, 14}))),
        ("append-entries n1", Criteria(messages=frozenset({"AppendEntries"}), nodes=frozenset({"n1"}))),
        ("text Lease over, term", Criteria(texts=("lease over", "term"))),
        ("'A, b' \"C\"", Criteria(texts=("a, b", "c"))),
        ("invariant node n1", Criteria(broken=True, nodes=frozenset({"n1"}))),
        ("invariant 'Vote Once', Lease", Criteria(broken=True, invariants=frozenset({"Vote Once", "Lease"}))),
    ],
)
def test_what_criteria_mean(text: str, meant: Criteria) -> None:
    assert is_criteria(text, NODES) is (text[0] != "'")
    assert parse_criteria(text, NODES) == meant


def test_criteria_and_predicates_are_told_apart() -> None:
    criteria = ("n1", "kind X", "node", "became-leader, x", "n1 if n2.term > 3", "BecameLeader if term > 1")
    predicates = ("leader", "n1.term > 3", "kind == 'X'", "kind in ('X')", "n1 == leader", "n1 is leader", "term not 3")

    assert [text for text in (*criteria, *predicates) if is_criteria(text, NODES)] == list(criteria)


def test_each_part_of_criteria_must_hold() -> None:
    timeline = Timeline(TraceHeader(VERSION, nodes=NODES))
    timeline.append(VoteGranted(0, "n1", None, None, "n2", 3))
    event = timeline.event(0)
    right = {"kinds": "VoteGranted", "nodes": "n1", "terms": 3}
    wrong = {"kinds": "VoteRefused", "nodes": "n2", "terms": 2, "messages": "AppendEntries"}

    def matches(**parts: object) -> bool:
        return Criteria(**{name: frozenset({part}) for name, part in parts.items()}).matches(event, 0, timeline)

    assert matches(**right)
    assert [name for name, part in wrong.items() if matches(**{**right, name: part})] == []
    assert Criteria(texts=("nothing", "n2")).matches(event, 0, timeline)
    assert not Criteria(texts=("nothing",)).matches(event, 0, timeline)


def test_a_breakpoint_can_wait_for_something_else_and_keeps_its_number() -> None:
    found = breakpoints()
    first, second = found.add("kind BecameLeader"), found.add("kind VoteGranted")

    with pytest.raises(QueryError):
        found.change(first, "kind Nonsense")
    assert first.words == "kind BecameLeader"
    found.change(first, "commit >= 3")
    second.enabled = False

    place = hits("commit >= 3")[0]
    assert find_now(found.search(-1, 1)) == place
    assert found.hit_words(place) == "breakpoint 1: commit >= 3"
    assert len(found.tracks.tracks) == 2


def test_the_words_of_a_search_say_its_way_and_how_far_it_is() -> None:
    found = breakpoints()
    found.add("commit > 1000000")
    blocks = -(-len(recorded()) // BLOCK)
    forward, back = found.search(BLOCK, 1), found.search(BLOCK, -1)
    for search in (forward, back):
        search.step(0.0)

    assert forward.words == f"searching for a breakpoint {1 / (blocks - 1):.0%} · esc stops"
    assert back.words == "searching back for a breakpoint 50% · esc stops"


def test_marks_of_a_crowded_track_are_thinned_out() -> None:
    found = breakpoints()
    track = found.add("kind TimerSet").track
    found.tracks.catch_up(60.0)
    everywhere = [recorded().time_of(at) for at in hits("kind TimerSet")]

    assert times_of([track], track.count) == everywhere
    assert 10 <= len(times_of([track], 10)) <= 10 + len(track.blocks)


def test_a_predicate_that_names_the_message_stops_at_each() -> None:
    assert len(hits('message == "AppendEntries" and n1.term > 0')) > 1
    assert len(hits("n1.term > 0")) == 1


def test_the_examples_of_the_page_are_understood() -> None:
    page = data_path("docs", "debugging.md").read_text("utf-8").partition("## Breakpoints")[2]
    examples = re.findall(r"(?m)^    (\S.*)$", page)
    values = re.findall(r"`(n1\.[^`]+)`", page)

    assert len(examples) > 5
    assert len(values) > 10
    for text in [*examples, *(f"{value} != 7" for value in values)]:
        assert breakpoints().condition(text).words


@pytest.mark.parametrize("text", ["n2.down", "n2 down", "n2 is down", "n2 crashes", "no leader"])
def test_plain_words_are_a_condition(text: str) -> None:
    meant = "leader is None" if text == "no leader" else "kind NodeCrashed node n2"
    added, spelled_out = breakpoints().add(text), breakpoints().add(meant)

    assert added.words == text
    assert added.condition.required == spelled_out.condition.required
    assert added.condition._stops_at_each_match == (text != "no leader")


@pytest.mark.parametrize(
    ("text", "advice"), [("new leader", "`n1 crashes`"), ("n2.ill", "`n1 crashes`"), ("n2.trem", "`term`")]
)
def test_a_mistake_says_what_to_type(text: str, advice: str) -> None:
    with pytest.raises(QueryError, match=advice):
        breakpoints().add(text)


def test_a_condition_can_name_a_node_that_joins_later() -> None:
    assert not checked_query("s2.term > 3", ["s2"]).holds(Cluster.empty())
