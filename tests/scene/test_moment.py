"""The picture of any one event."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.core import events as e
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.moment import Moments
from raftlab.scene.picture import Bar, Picture
from raftlab.session import open_traces
from raftlab.trace import Timeline
from tests.stories import timeline as told
from tests.tui.screens import recorded


def first(timeline: Timeline, kind: str, number: int = 0) -> int:
    return timeline.postings(kind)[number]


def picture(timeline: Timeline, position: int) -> Picture:
    return Moments(timeline).scene(position, "").after


def test_votes_are_shown_as_the_candidate_has_counted_them() -> None:
    timeline = recorded()
    votes = first(timeline, "VoteCounted", 1)  # the first one is its own
    event = timeline.event(votes)
    assert isinstance(event, e.VoteCounted)

    (bar,) = picture(timeline, votes).bars

    assert (bar.node, bar.counted, bar.label) == (event.node, (event.node, event.voter), "2 of 5 votes")


def test_a_new_leader_shows_the_votes_that_it_has_won_with() -> None:
    timeline = recorded()

    (bar,) = picture(timeline, first(timeline, "BecameLeader")).bars

    assert bar.label == "3 of 5 votes"


def test_a_commit_shows_who_has_the_entry() -> None:
    timeline = recorded()
    commit = first(timeline, "CommitAdvanced")

    found, before = picture(timeline, commit), picture(timeline, commit - 1)

    assert [bar.label for bar in found.bars] == ["3 of 5 confirmed entry 1"]
    assert found.lit == 1
    assert {cell.state for row in before.rows for cell in row.log} == {"waiting"}
    assert {cell.state for row in found.rows for cell in row.log} == {"committed"}


def test_committed_entries_stay_committed_when_all_nodes_crash() -> None:
    timeline = recorded("acknowledge-before-fsync", 1_200_000)

    found = picture(timeline, len(timeline) - 1)

    assert [[cell.state for cell in row.log] for row in found.rows] == [["committed"]] * 3


def test_a_message_is_on_its_way_when_it_has_been_sent() -> None:
    timeline = recorded()
    sent = first(timeline, "MessageSent")
    event = timeline.event(sent)
    assert isinstance(event, e.MessageSent)

    (flying,) = Moments(timeline).scene(sent, "").flying

    assert (flying.flight.source, flying.flight.target, flying.flight.kind) == (event.node, event.to, "ask")


def test_nodes_that_the_event_is_not_about_step_back() -> None:
    timeline = recorded()
    commit = first(timeline, "CommitAdvanced")

    found = picture(timeline, commit)

    (bar,) = found.bars
    assert isinstance(bar, Bar)
    assert {row.name for row in found.rows if not row.is_dim} == set(bar.counted)


def test_the_sides_of_a_partition_are_neighbours_from_the_start() -> None:
    timeline = recorded("symmetric-partition")
    cut = next(at for at in timeline.postings("CommandGiven") if "Partition" in repr(timeline.event(at)))

    moments = Moments(timeline, [cut])

    assert len(moments.scene(len(timeline) // 2, "").after.cuts) == 1


def test_before_the_first_event_all_nodes_are_there() -> None:
    assert [row.name for row in picture(recorded(), -1).rows] == ["n1", "n2", "n3", "n4", "n5"]


@pytest.mark.parametrize("size", [(90, 34), (78, 13), (66, 13)])
def test_every_event_can_be_drawn(size: tuple[int, int]) -> None:
    for timeline in (told(), recorded("leader-crash", 3_000_000)):
        moments, drawing = Moments(timeline), CellDrawing(*size, DARK)
        for position in range(-1, len(timeline), 7):
            canvas = drawing.draw(moments.scene(position, "x"))
            assert (canvas.width, canvas.height) == size


def test_a_node_that_is_down_with_both_of_its_ids_has_only_the_row_of_its_last_crash() -> None:
    timeline = open_traces([str(Path(__file__).parents[1] / "data" / "during-repairs" / "foreign-directory")]).timeline
    timeline.append(e.NodeCrashed(timeline.end_us, "n3+", None, None))

    assert [it.name for it in picture(timeline, len(timeline) - 1).rows] == ["n1", "n2", "n3+"]
