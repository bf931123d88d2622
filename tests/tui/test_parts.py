"""What screens are made of: looking through a trace, searching it, times, prose, the words of nodes."""

from __future__ import annotations

import pytest

from raftlab.core.errors import RaftlabError
from raftlab.core.events import BecameCandidate, CommitAdvanced
from raftlab.scene.cells import BOLD
from raftlab.session.clock import round_times, row_time, scale_time, short_time
from raftlab.session.debug.event_index import LEVELS, EventIndex
from raftlab.session.debug.text_search import LineMatcher, TextSearch
from raftlab.session.places import parse_place
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.trace.query import Query
from raftlab.trace.search import QueryMatcher
from raftlab.tui.pane import Piece
from raftlab.tui.prose import flow, prose
from raftlab.tui.state_diff import cluster_lines
from raftlab.view.node_words import node_facts
from tests.runs import why
from tests.tui.screens import recorded


def scanned(timeline: Timeline) -> EventIndex:
    scan = EventIndex(timeline)
    while scan.behind:
        scan.catch_up(0.0)
    return scan


def test_a_scan_goes_on_in_slices_until_it_has_seen_all() -> None:
    scan = EventIndex(recorded())

    scan.catch_up(0.0)
    first = scan.seen
    while scan.behind:
        scan.catch_up(0.0)

    assert 0 < first < scan.seen == len(recorded())
    assert not scan.behind


def test_a_filter_leaves_what_matters_enough() -> None:
    timeline = recorded()
    scan = scanned(timeline)

    for level in range(LEVELS):
        wanted = [at for at, event in enumerate(timeline) if event.importance() >= level]
        assert list(scan.listed(level)) == wanted


def test_jumps_find_the_nearest_one_each_way() -> None:
    timeline = recorded()
    scan = scanned(timeline)
    elections = [at for at, event in enumerate(timeline) if isinstance(event, BecameCandidate)]

    assert scan.jump("election", -1, 1) == elections[0]
    assert scan.jump("election", elections[1], -1) == elections[0]
    assert scan.jump("election", elections[-1], 1) is None
    commit = scan.jump("commit", -1, 1)
    assert commit is not None
    assert isinstance(timeline.event(commit), CommitAdvanced)
    fault = scan.jump("fault", -1, 1)
    assert fault is not None
    assert type(timeline.event(fault)).__name__ == "NodeCrashed"


def find_text(timeline: Timeline, what: str, start: int, way: int = 1, *, query: bool = False) -> int | None:
    matcher = QueryMatcher(Query(what), rising=True) if query else LineMatcher(what, timeline)
    it = TextSearch(timeline, what, matcher, start, way)
    while not it.over:
        it.step(0.0)
    return it.found


def test_a_text_is_found_forward_and_backward() -> None:
    timeline = recorded()
    first = find_text(timeline, "BECOMES THE LEADER", -1)
    assert first is not None
    second = find_text(timeline, "becomes the leader", first)

    assert second is not None
    assert find_text(timeline, "becomes the leader", second, -1) == first
    assert find_text(timeline, "no such words", -1) is None


def test_a_predicate_about_the_state_is_found_where_it_comes_to_hold() -> None:
    timeline = recorded()
    found = find_text(timeline, "n5.term >= 2", -1, query=True)
    assert found is not None

    assert timeline.state(found).nodes["n5"].current_term == 2
    assert timeline.state(found - 1).nodes["n5"].current_term == 1
    assert find_text(timeline, "n5.term >= 2", found, query=True) is None


def test_times_are_short_in_every_unit() -> None:
    assert short_time(12_430_500, "us") == "12.430 s"
    assert short_time(1_795_463_436_070_000, "clock") == "19:50:36.070"
    assert short_time(412, "step") == "step 412"


def test_a_place_is_an_events_number_or_a_time() -> None:
    timeline = recorded()

    assert parse_place("12", timeline) == 12
    assert parse_place("999999999", timeline) == len(timeline) - 1
    assert parse_place("2.5s", timeline) == timeline.index_at(2_500_000)
    with pytest.raises(RaftlabError, match="neither an event nor a time"):
        parse_place("yesterday", timeline)


def test_a_source_without_a_clock_takes_only_numbers() -> None:
    with pytest.raises(RaftlabError, match="no times"):
        parse_place("2s", Timeline(TraceHeader(VERSION, unit="step")))


def test_prose_has_strong_words_code_and_items() -> None:
    lines = prose("A **majority** of `5`:\nis 3.\n\n- one\n- two")

    assert lines[0][1] == Piece("majority", "ink", BOLD)
    assert lines[0][3] == Piece("5", "gold_text")
    assert "".join(said.text for said in lines[0]) == "A majority of 5: is 3."
    assert [line[0].text for line in lines[2:]] == ["• one", "• two"]


def test_the_further_rows_of_an_item_stand_in() -> None:
    rows = flow(prose("- one two three four")[0], 11)

    assert ["".join(said.text for said in row) for row in rows] == ["• one two", "  three", "  four"]


@pytest.mark.parametrize(
    ("text", "rows"),
    [
        ("1. Set `CLUSTER_STATE=existing`: go", ["1. Set", "   CLUSTER_STATE=", "   existing: go"]),
        ("`http://10.0.0.3:2380/members`", ["http://10.0.0.3:", "2380/members"]),
        ("x" * 40, ["x" * 18, "x" * 18, "x" * 4]),
    ],
)
def test_a_word_that_is_wider_than_the_pane_goes_on_in_the_next_row(text: str, rows: list[str]) -> None:
    assert ["".join(it.text for it in row) for row in flow(prose(text)[0], 18)] == rows


def test_no_word_of_prose_is_lost() -> None:
    text = "Three servers keep **one log**. Each request becomes an *entry*, and `x=1` is one."
    words = "".join(said.text for said in prose(text)[0]).split()

    for room in range(8, 60):
        rows = flow(prose(text)[0], room)
        assert " ".join("".join(said.text for said in row) for row in rows).split() == words
        assert all(sum(len(said.text) for said in row) <= max(room, 9) for row in rows)


def test_what_a_source_cant_tell_is_left_out() -> None:
    from raftlab.core.model import Node

    assert node_facts(Node.unseen("n1")) == {}


def test_a_diff_names_exactly_what_an_event_changed() -> None:
    timeline = recorded()
    position = timeline.postings("CommitAdvanced")[0]
    event = timeline.event(position)

    found = cluster_lines(timeline.state(position - 1), timeline.state(position))

    assert ["".join(said.text for said in line).split() for line in found] == [
        [event.node], ["commit", "index", "0", "→", "1"]
    ]  # fmt: skip


def test_a_chain_of_causes_leads_back_to_what_began_it() -> None:
    timeline = recorded()
    leader = timeline.postings("BecameLeader")[0]

    chain = why(timeline, leader)

    assert chain[-1] == leader
    assert chain[0] == 0
    assert "TimerFired" in [type(timeline.event(at)).__name__ for at in chain]


def test_a_paragraph_that_begins_with_a_number_is_no_item() -> None:
    assert flow(prose("2 of 3 nodes have it.")[0], 12)[1][0].text == "have it."


def test_the_scale_of_a_very_short_run_shows_each_time_once():
    times = round_times(100, 2900, 400, "clock")

    assert [scale_time(it, "clock", times.step) for it in times] == ["00:00:00.001", "00:00:00.002"]


def test_a_time_of_day_keeps_its_hour_in_a_row_and_on_an_axis() -> None:
    assert row_time(1_795_463_436_070_000, "clock") == "19:50:36.070"
    assert scale_time(1_795_463_436_000_000, "clock", 1_000_000) == "19:50:36"


def test_an_axis_of_less_than_a_minute_has_labels():
    assert list(round_times(18_000_000, 59_000_000, 11_000_000, "clock")) == [20_000_000, 40_000_000]


def test_the_role_of_a_leader_with_a_lower_term_is_old_leader() -> None:
    from raftlab.core.model import Cluster, Node, Role, Status

    cluster = Cluster()
    for term, name in enumerate(("n1", "n2"), 1):
        node = cluster.nodes[name] = Node.unseen(name)
        node.status, node.role, node.current_term = Status.UP, Role.LEADER, term
    assert [node_facts(it, cluster=cluster)["role"] for it in cluster.nodes.values()] == ["old leader", "leader"]


def test_pre_votes_have_their_own_label() -> None:
    from raftlab.core.model import Node, Role

    node = Node.unseen("n1")
    node.role, node.votes = Role.PRE_CANDIDATE, {"n1": True}
    assert node_facts(node)["pre-votes received"] == "n1 yes"
