"""What somebody has laid out around a timeline: it is seen in the list, and it moves to another timeline."""

from __future__ import annotations

from raftlab.session.debug.breakpoints import Breakpoint
from raftlab.session.debug.criteria import KINDS, MESSAGES, WORDS, parse_criteria
from raftlab.session.debug.event_index import Listing
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.workbench import Workbench
from tests.session.searches import find_now
from tests.tui.screens import recorded

NODES = ("n1", "n2", "n3", "n4", "n5")


def laid_out() -> tuple[Workbench, Breakpoint]:
    """A workbench with a breakpoint that has been looked for everywhere."""
    found = Workbench(recorded(), NODES)
    breakpoint = found.breakpoints.add("kind BecameLeader")
    found.tracks.catch_up(60.0)
    return found, breakpoint


def test_signs_stand_beside_the_events() -> None:
    bench, breakpoint = laid_out()
    place = find_now(bench.breakpoints.search(-1, 1))
    assert place is not None
    bench.notes.put(place, 0, "here")
    bench.notes.put(place + 1, 0)
    bench.mark = place

    assert [bench.symbols(at) for at in (place - 1, place, place + 1)] == ["", "⚑✎●", "✎"]
    breakpoint.enabled = False
    assert bench.symbols(place) == "⚑✎"


def test_the_marks_of_the_overview_follow_what_is_enabled_and_found() -> None:
    bench, breakpoint = laid_out()
    leaders = [event.at_us for event in recorded() if type(event).__name__ == "BecameLeader"]
    assert bench.break_times() == leaders

    bench.breakpoints.add("kind BecameCandidate")
    bench.tracks.catch_up(60.0)
    assert len(bench.break_times()) > len(leaders)
    breakpoint.enabled = False
    candidates = [event.at_us for event in recorded() if type(event).__name__ == "BecameCandidate"]
    assert bench.break_times() == candidates


def test_all_moves_to_another_timeline_but_what_cant_be_asked_there() -> None:
    bench, _ = laid_out()
    bench.breakpoints.add("node n5").enabled = False
    bench.breakpoints.add("n2.term > 1")
    bench.watches.add("n5.commit")
    bench.watches.add("leader")
    bench.mark = 7
    other = recorded("figure-7", 1_000_000)

    bench.move_to(other, ("n1", "n2", "n2"))

    assert (bench.timeline, bench.tracks.timeline, bench.mark) == (other, other, None)
    assert [(it.words, it.enabled) for it in bench.breakpoints.all] == [
        ("kind BecameLeader", True),
        ("n2.term > 1", True),
    ]
    assert [it.words for it in bench.watches.all] == ["leader"]
    assert bench.breakpoints.nodes == bench.watches.nodes == ("n1", "n2")


def test_words_are_suggested_for_the_nodes_that_are_known() -> None:
    bench = Workbench(recorded())
    bench.set_nodes(("n1", "n2", "n1"))

    found = bench.suggestions()

    assert found[""] == (*WORDS, "n1", "n2", *KINDS)
    assert (found["kind"], found["node"], found["message"]) == (KINDS, ("n1", "n2"), MESSAGES)


def test_breaks_that_the_checker_found_are_known_on_every_timeline() -> None:
    bench = Workbench(recorded(), NODES, broken=(7,))
    for _ in range(2):
        bench.breakpoints.add("invariant")
        assert find_now(bench.breakpoints.search(-1, 1)) == 7
        bench.move_to(recorded(), NODES)


def test_a_row_of_the_list_is_found_by_the_position_of_an_event() -> None:
    timeline = recorded()
    listing = Listing(timeline, parse_criteria("kind BecameLeader", NODES))
    while listing.behind:
        listing.catch_up(0.0)
    first, second = listing.positions

    scans = DebugScans(Workbench(timeline))
    scans.listing = listing
    rows = scans.view_at(timeline, -1)
    assert [rows.row_of(at) for at in (first - 1, first, first + 1, second - 1, second, second + 1)] == [
        -1, 0, 0, 0, 1, 1,
    ]  # fmt: skip
    assert listing.criteria.words == "kind BecameLeader"
