"""The pictures of the lecture show what their sentences say."""

from __future__ import annotations

import gzip
import re
from functools import cache
from itertools import pairwise

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.scenario import StoryLine
from raftlab.scene.acts.director import Act
from raftlab.scene.colours import DARK, term_colour
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.lecture.details import with_answer, with_buyers_of
from raftlab.scene.lecture.tickets import draw_tickets, ticket_labels, uncollected
from raftlab.scene.shapes import Box, Shape, Text, between
from raftlab.scene.show import Show
from raftlab.scene.story import recite
from raftlab.session.parts import lecture_parts, scenario_part
from tests.scene.test_drawing import box


@cache
def scene(number: int) -> Show:
    return lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[number - 1].begin().show


@cache
def real_term_8() -> Show:
    """Return two steps of the election that ends scene 10: two candidates ask, and n2 wins."""
    lines = (StoryLine(at_us=9_711_000, say="n2 and n3 ask."), StoryLine("elect.win", why="n3 is still a candidate."))
    return Show(recite(scene(10).timeline, lines), is_lecture=True)


@cache
def end_of_change() -> Show:
    """Return three steps that follow scene 12: n1 adds "new", sends it, and steps down."""
    lines = (StoryLine("conf.new", at_us=4_000_000), StoryLine(at_us=4_030_000, say="Sent."), StoryLine("down.left"))
    return Show(recite(scene(12).timeline, lines), is_lecture=True)


def steps(show: Show, kind: str) -> list[int]:
    return [number for number, beat in enumerate(show.beats) if beat.kind == kind]


def nodes_with(shape: str, show: Show, step: int) -> list[str]:
    """The nodes that have a shape of this kind in the last picture of a step."""
    keys = [it.key.split() for it in Drawing(DARK).painting(show.act(step).end).shapes()]
    return sorted({key[0] for key in keys if key[1:2] == [shape]})


@pytest.mark.parametrize(("number", "nodes"), [(1, ["n1", "n2"]), (11, ["n1", "n2", "n3", "n4", "n5"])])
def test_the_entries_of_two_owners_are_marked(number: int, nodes: list[str]) -> None:
    step = next(step for step, beat in enumerate(scene(number).beats) if beat.look.marked)
    assert nodes_with("mark", scene(number), step) == nodes


@pytest.mark.parametrize("number", [4, 9])
def test_a_refusal_stays_in_the_picture(number: int) -> None:
    show = scene(number)
    assert all(nodes_with("refusal", show, it) == ["n2", "n3"] for it in steps(show, "elect.no"))
    votes = [step for step in steps(show, "message") if step < steps(show, "elect.win")[-1]]
    last_vote = max(votes) if votes else steps(show, "elect.no")[-1] + 1
    assert nodes_with("refusal", show, last_vote) == ["n2", "n3"]


def test_a_reader_waits_while_each_leader_counts_its_followers() -> None:
    ends = [scene(13).act(step).end for step in steps(scene(13), "read.proof")]
    assert [(it.client.name, it.bars[0].counted) for it in ends] == [("Dan", ("n1", "n2")), ("Dan", ("n4", "n3", "n5"))]


def test_an_entry_is_crossed_out_only_after_the_message_has_arrived() -> None:
    show = scene(8)
    (step,) = steps(show, "log.drop")
    seen = []
    for at_ms in range(0, show.duration_ms(step), 50):
        now = show.scene(step, at_ms)
        cell = (now.after if now.change >= 0.5 else now.before).row("n2").log[0]
        seen.append("flies" if now.flying and cell.state != "lost" else f"{cell.text} {cell.state}")
    assert list(dict.fromkeys(seen)) == ["x=Ann waiting", "flies", "x=Ann lost", "x=Bob waiting"]


def test_a_node_that_cannot_get_the_new_list_still_looks_like_a_voter() -> None:
    end = scene(11).act(steps(scene(11), "conf.new")[0]).end
    assert not any(row.is_learner for row in end.rows)
    assert (end.row("n3").log[-1].text, end.bars[0].counted) == ("new", ("n3",))


def test_both_lists_land_only_on_the_side_of_the_leader() -> None:
    act = scene(12).act(0)
    assert [it.target for it in act.flights] == ["n4", "n5"]
    assert [row.name for row in act.end.rows if row.log[-1].text == "old+new"] == ["n3", "n4", "n5"]


@pytest.mark.parametrize("number", range(1, 14))
def test_an_entry_disappears_only_in_a_beat_that_says_so(number: int) -> None:
    show = scene(number)
    for step, beat in enumerate(show.beats):
        before, end, words = show.shown_before(step), show.act(step).end, f"{beat.sentence} {beat.reason}"
        gone = {
            (row.name, cell.text)
            for row in before.rows
            if (after := end.row(row.name))
            for cell in row.log
            if cell.index in end.columns and (cell.index, cell.term) not in {(it.index, it.term) for it in after.log}
        }
        assert all("delete" in words and node in words and text in words for node, text in gone), words
        if beat.kind == "log.drop":
            assert {node for node, _ in gone} == set(beat.nodes), words


@pytest.mark.parametrize("number", [4, 9])
def test_all_running_nodes_hear_a_request_for_votes_in_the_same_picture(number: int) -> None:
    show = scene(number)
    end = show.act((steps(show, "elect.start") or steps(show, "ask"))[0]).end
    assert len({row.term for row in end.rows if row.name != "n1"}) == 1


def test_each_of_the_two_owners_gets_the_seat_from_a_majority_that_the_hall_can_count() -> None:
    bars = [scene(11).act(step).end.bars for step in (7, 8)]
    assert [bar.counted for (bar,) in bars] == [("n1", "n2"), ("n3", "n4")]


@pytest.mark.parametrize(
    ("number", "names"), [(1, ["Ann", "Bob"]), (3, ["Ann"] * 7), (6, ["Bob", "Bob", "Bob", "Eva", "Eva"])]
)
def test_the_hall_sees_the_buyers(number: int, names: list[str]) -> None:
    clients = [scene(number).act(step).end.client for step in range(len(scene(number).beats))]
    assert [it.name for it in clients if it] == names


@pytest.mark.parametrize("number", range(1, 14))
def test_a_picture_has_timers_exactly_if_its_caption_speaks_of_them(number: int) -> None:
    for step, beat in enumerate(scene(number).beats):
        words = beat.sentence + beat.reason
        assert bool(nodes_with("timer", scene(number), step)) == ("timer" in words or "timeout" in words), words


def test_the_shortest_timers_belong_to_the_next_candidates() -> None:
    ends = [scene(2).act(step).end for step, beat in enumerate(scene(2).beats) if "will run out" in beat.reason]
    timers = [{row.name: row.timer for row in end.rows if row.timer} for end in ends]
    assert [[name for name in it if it[name] == min(it.values())] for it in timers] == [["n3"], ["n1", "n5"], ["n5"]]


def test_bob_stays_in_the_picture_until_his_entry_is_deleted() -> None:
    show = scene(6)
    assert [step for step in range(len(show.beats)) if nodes_with("Bob", show, step)] == [
        *range(1, steps(show, "log.drop")[0] + 1),
        *steps(show, "read.answer"),
    ]


def test_both_owners_stand_beside_their_nodes_with_their_tickets() -> None:
    end = scene(1).act(len(scene(1).beats) - 1).end
    assert [(it.name, it.words) for it in end.waiting] == [("Ann", "has a ticket"), ("Bob", "has a ticket")]
    assert end.tickets == ("w=Tom", "x=Ann", "x=Bob")


def test_a_ticket_appears_with_the_answer_and_stays_after_the_leaders_crash() -> None:
    show = scene(4)
    (told,) = steps(show, "client.told")
    assert [step for step in range(len(show.beats)) if show.act(step).end.tickets] == list(range(told, len(show.beats)))


def test_bob_does_not_wait_again_while_his_entry_is_deleted() -> None:
    (step,) = steps(scene(6), "log.drop")
    assert [it.words for it in scene(6).act(step).start.waiting if it.name == "Bob"] == ["must ask again"]


def test_a_timer_is_bright_only_if_it_really_runs_out_next() -> None:
    drawn = [Drawing(DARK).painting(scene(2).act(step).end).shapes() for step in (1, 6, 8)]
    bright = [[it.key for it in shapes if it.key.endswith("timer") and it.line == DARK.ink] for shapes in drawn]
    assert bright == [["n3 timer"], [], ["n1 timer", "n5 timer"]]


def test_a_caption_counts_votes_only_after_they_have_arrived() -> None:
    (step,) = steps(scene(2), "elect.votes")
    frames = [scene(2).scene(step, at_ms) for at_ms in range(0, scene(2).duration_ms(step), 100)]
    assert {it.after.bars[0].label for it in frames if it.reason} == {"3 of 5 votes"}


def test_a_leader_that_steps_down_keeps_its_buyer_and_the_message_in_the_picture() -> None:
    (step,) = steps(scene(6), "down.term")
    end = scene(6).scene(step, scene(6).result_ms(step))

    assert ("Bob", "must ask again") in [(it.name, it.words) for it in end.after.waiting]
    assert [(it.flight.source, it.flight.target) for it in end.flying] == [("n4", "n1")]


def test_the_word_deleted_is_not_below_an_entry_that_stays() -> None:
    (step,) = steps(scene(6), "log.drop")
    shapes = {it.key: it for it in Drawing(DARK).painting(scene(6).act(step).end).shapes()}
    assert box(shapes["n1 deleted"])[0] < shapes["n1 deleted 2"].x < shapes["n1 disc"].x
    assert shapes["n1 deleted index"].text == "entry 2"


def test_the_word_deleted_is_not_directly_above_a_crown() -> None:
    (step,) = steps(scene(7), "log.drop")
    keys = {it.key for it in Drawing(DARK).painting(scene(7).act(step).end).shapes()}
    assert keys >= {"n1 deleted", "n2 deleted 2", "n3 crown"}
    assert not keys & {"n2 deleted", "n2 deleted index"}


@pytest.mark.parametrize("number", [7, 8])
def test_a_flying_answer_never_covers_its_request(number: int) -> None:
    show = scene(number)
    frames = (show.scene(step, at) for step in range(len(show.beats)) for at in range(0, show.result_ms(step), 40))
    pairs = [it for it in frames if [one.flight.is_paired for one in it.flying] == [True, True]]
    assert pairs
    for frame in pairs:
        shapes = {it.key: it for it in Drawing(DARK).nodes(frame).moving}
        a, b = (shapes[it.flight.name] for it in frame.flying)
        assert not (-b.width < b.x - a.x < a.width and -b.height < b.y - a.y < a.height and a.opacity * b.opacity)
        assert a.opacity == 1 or frame.flying[1].progress < 0.75


def test_each_sale_shows_its_term() -> None:
    ends = [scene(6).act(step).end for step in range(len(scene(6).beats))]
    assert all(cell.starts_term for end in ends for row in end.rows for cell in row.log)


def test_the_short_lecture_has_the_rule_for_votes() -> None:
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=True)
    assert any(it.rule.startswith("A node doesn't vote for a candidate with an older log.") for it in parts)


def overlap(one: Box | Text, other: Box | Text) -> bool:
    """Whether two shapes overlap. The line around a box is part of the box."""

    def edges(it: Box | Text) -> tuple[float, float, float, float]:
        if isinstance(it, Text):
            return box(it)
        rim = it.line_width / 2
        return it.x - rim, it.y - rim, it.x + it.width + rim, it.y + it.height + rim

    a, b = edges(one), edges(other)
    return min(a[2], b[2]) > max(a[0], b[0]) and min(a[3], b[3]) > max(a[1], b[1])


@pytest.mark.parametrize(
    ("number", "step", "one", "other"),
    [(11, 8, "lit", "cut words"), (12, 5, "lit", "cut words"), (11, 9, "n1 mark", "n1 entry 1")],
)
def test_neighbouring_shapes_do_not_overlap(number: int, step: int, one: str, other: str) -> None:
    shapes = [it for it in Drawing(DARK).painting(scene(number).act(step).end).shapes() if isinstance(it, Box | Text)]
    pairs = [(a, b) for a in shapes for b in shapes if a.key.startswith(one) and b.key.startswith(other)]
    assert pairs
    assert [(a.key, b.key) for a, b in pairs if overlap(a, b)] == []


def test_the_bar_of_a_read_stays_on_its_leaders_side_of_the_partition() -> None:
    for step, is_above in zip(steps(scene(13), "read.proof"), (True, False), strict=True):
        texts = [it for it in Drawing(DARK).painting(scene(13).act(step).end).shapes() if isinstance(it, Text)]
        cut = next(it.y for it in texts if it.key == "cut words")
        assert {it.y < cut for it in texts if it.key.startswith("bar")} == {is_above}


def test_the_real_logs_that_a_caption_compares_are_all_in_its_picture() -> None:
    (step,) = [step for step, beat in enumerate(scene(10).beats) if "newer logs" in beat.reason]
    assert [str(row.last) for row in scene(10).act(step).end.rows] == ["34 (term 2)", "49 (term 3)", "49 (term 3)"]


@pytest.mark.parametrize("number", [8, 9])
def test_the_hall_sees_how_n5_loses_the_election_of_term_3(number: int) -> None:
    show = scene(number)
    end = show.act(steps(show, "message")[0]).end
    assert end.row("n4").term == 3  # All nodes get the request at the same time.
    assert (end.row("n5").role, end.row("n5").term, end.refused) == ("candidate", 3, ("n2", "n3"))


def test_the_heartbeats_stay_in_the_still_picture() -> None:
    step = steps(scene(2), "message")[0]
    flying = scene(2).scene(step, scene(2).result_ms(step)).flying
    assert [(it.flight.text, it.flight.target) for it in flying] == [("heartbeat", f"n{it}") for it in (1, 2, 4, 5)]


def test_the_hall_sees_a_sale_while_2_nodes_are_down() -> None:
    end = scene(5).act(steps(scene(5), "entry.can")[0]).end
    assert [row.name for row in end.rows if row.status == "crashed"] == ["n1", "n4"]
    assert [(it.term, it.state) for it in end.row("n5").log[-1:]] == [(2, "committed")]


def test_the_hall_hears_that_a_buyer_gets_no_ticket_while_3_nodes_are_down() -> None:
    (step,) = steps(scene(5), "elect.lost")
    beat = scene(5).beats[step]
    assert "nobody gets a ticket" in beat.reason


def test_the_rule_about_earlier_entries_highlights_no_column_and_no_deleted_entry() -> None:
    end = scene(9).act(len(scene(9).beats) - 1).end
    assert (end.lit, end.deleted) == (0, ())


def test_the_two_bars_of_a_joint_change_count_the_nodes_that_have_the_entry() -> None:
    assert [bar.counted for bar in scene(12).act(1).end.bars] == [("n3",), ("n3", "n4", "n5")]


@pytest.mark.parametrize("number", [1, 2, 3, 4, 5, 6, 7, 8, 9, 12])
def test_nothing_is_pale_under_the_rule_of_a_scene(number: int) -> None:
    end = scene(number).act(len(scene(number).beats) - 1).end
    assert not any(row.is_dim for row in end.rows)


def test_no_message_crosses_the_line_that_the_author_has_drawn() -> None:
    cut_off, connected = scene(10).act(4), scene(10).act(8)

    assert (cut_off.end.cuts, cut_off.flights) == ((1,), ())
    assert [(it.source, it.target) for it in connected.flights] == [("n1", "n3")]


@pytest.mark.parametrize("step", [0, 1, 5])
def test_both_bars_of_a_leader_stay_on_its_side_of_the_partition(step: int) -> None:
    shapes = Drawing(DARK).painting(scene(12).act(step).end).shapes()
    cut = next(it.y for it in shapes if isinstance(it, Text) and it.key == "cut words")
    assert {it.y > cut for it in shapes if isinstance(it, Box | Text) and it.key.startswith("bar")} == {True}


def test_the_hall_sees_who_elects_n5_and_how_both_entries_of_figure_8_begin() -> None:
    ends = [scene(8).act(step).end for step in range(steps(scene(8), "entry.copy")[0])]
    logs = [[row.name for row in it.rows if row.log] for it in ends]

    assert logs[0] == []
    assert ["n1", "n2"] in logs
    assert ("n5", "n3", "n4") in [bar.counted for it in ends for bar in it.bars]


def test_the_winner_of_a_real_election_keeps_the_label_of_its_log() -> None:
    assert all(row.last for row in real_term_8().act(1).end.rows)


@pytest.mark.parametrize(("number", "nodes"), [(6, ["n1", "n2"]), (8, ["n2", "n3"]), (9, ["n5"])])
def test_a_deleted_entry_stays_in_the_picture(number: int, nodes: list[str]) -> None:
    assert nodes_with("deleted", scene(number), steps(scene(number), "log.drop")[-1]) == nodes


@pytest.mark.parametrize("number", [5, 6, 11, 12])
def test_no_caption_announces_a_sale_while_its_messages_still_fly(number: int) -> None:
    show = scene(number)
    step = steps(show, "entry.can")[0]
    frames = [show.scene(step, at_ms) for at_ms in range(0, show.duration_ms(step), 100)]
    assert {"waits until a majority" in it.sentence for it in frames if it.flying} == {True}
    assert {it.sentence for it in frames} == {show.lead_in(step), show.beats[step].sentence}


def test_the_caption_before_a_commit_names_the_command() -> None:
    assert scene(4).lead_in(2) == "n1 waits until a majority has confirmed `x=Ann`."
    assert not [it for it in map(scene(5).lead_in, range(len(scene(5).beats))) if it.endswith("`Eva`.")]


def test_the_hall_sees_which_voters_confirm_the_new_list() -> None:
    act = end_of_change().act(2)
    assert (act.start.row("n1").role, act.end.row("n1").role) == ("leader", "former")
    assert [bar.counted for bar in act.end.bars] == [("n3", "n4")]


def test_the_hall_sees_how_the_real_n1_loses_the_election_of_term_7() -> None:
    (step,) = [step for step, beat in enumerate(scene(10).beats) if "newer logs" in beat.reason]
    end = scene(10).act(step).end
    assert (end.row("n1").role, end.row("n1").term, sorted(end.refused)) == ("candidate", 7, ["n2", "n3"])
    assert [bar.counted for bar in end.bars] == [("n1",)]


def test_the_label_of_a_real_log_never_disappears() -> None:
    ends = [scene(10).act(step).end for step in range(len(scene(10).beats))]
    for name in ("n1", "n2", "n3"):
        has_label = [bool(it.row(name).last) for it in ends]
        assert has_label == sorted(has_label)


def test_the_entry_with_both_lists_has_large_letters() -> None:
    shapes = Drawing(DARK).painting(scene(12).act(11).end).shapes()

    assert min(it.size for it in shapes if isinstance(it, Text) and it.key.startswith("n1 entry 3 2 text")) >= 32


def test_the_hall_hears_why_ann_leaves_and_later_sees_her_ticket() -> None:
    assert "Ann" in scene(8).beats[steps(scene(8), "down.term")[0]].reason
    assert scene(9).act(len(scene(9).beats) - 1).end.tickets == ("y=Eva", "x=Ann")


def test_no_buyer_comes_back_during_a_membership_change() -> None:
    show = scene(12)
    later = range(steps(show, "conf.joint")[-1], len(show.beats))
    assert [step for step in later if nodes_with("Ann", show, step)] == []


def test_the_captions_of_a_membership_change_leave_no_gap() -> None:
    *_, commit, rule = scene(12).beats
    assert commit.sentence == 'n1 commits "old+new". Then it adds the entry "new".'
    assert '"new" will end the change' in rule.reason


def test_the_hall_sees_that_bob_waits_for_the_old_voters() -> None:
    (step,) = steps(scene(12), "entry.wait")
    assert nodes_with("Bob", scene(12), step + 1) == ["client"]


@pytest.mark.parametrize(("number", "is_committed"), [(4, True), (8, False)])
def test_a_deleted_entry_is_filled_if_it_was_committed(number: int, is_committed: bool) -> None:
    part = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[number - 1]
    show = (part.without if is_committed else part).begin().show
    step = steps(show, "log.drop")[0]
    pictures = [picture for _, picture in show.movement(step).landings]

    shapes = [it for picture in pictures for it in Drawing(DARK).painting(picture).shapes()]
    boxes = [it for it in shapes if it.key in ("n2 entry 1 1", "n2 deleted 1")]
    assert [it.fill == term_colour(1) for it in boxes] == [is_committed] * 2
    assert [it.line == DARK.bad for it in boxes] == [is_committed] * 2


def test_a_repaired_network_has_no_bar() -> None:
    assert scene(6).act(steps(scene(6), "fault")[-1]).end.bars == ()


def test_an_entry_keeps_its_look_beside_two_partition_lines() -> None:
    *_, picture = [it for step in range(len(scene(8).beats)) if len((it := scene(8).act(step).end).cuts) == 2]
    keys = ("n1 entry 1 1 word", "n1 entry 1 1 term")
    assert [it.text for it in Drawing(DARK).painting(picture).shapes() if it.key in keys] == ["term", "1"]


def test_the_second_try_after_the_crash_has_the_same_running_nodes_as_the_first() -> None:
    ends = [show.act(steps(show, "fault")[-1] + 1).end for show in (scene(8), scene(9))]
    assert [[row.name for row in end.rows if row.status == "crashed"] for end in ends] == [["n1"], ["n1"]]
    assert len(steps(scene(9), "fault")) == 1


def test_a_buyer_who_asks_again_has_a_ticket() -> None:
    (step,) = steps(scene(9), "read.answer")
    assert scene(9).act(step).end.client.words == "has a ticket"


def test_the_live_scene_shows_a_sale_after_the_recovery() -> None:
    assert steps(scene(5), "entry.can")[-1] > steps(scene(5), "elect.win")[-1]


@pytest.mark.parametrize("number", [11, 12])
def test_each_node_names_the_last_list_in_its_log_and_is_not_dashed(number: int) -> None:
    labels = {"old+new": "uses both", "new": "uses new list"}
    for act in map(scene(number).act, range(len(scene(number).beats))):
        for picture in (act.start, act.end):
            shapes = Drawing(DARK).painting(picture).shapes()
            for row in picture.rows:
                old = "not yet a voter" if row.name in ("n4", "n5") else "uses old list"
                used = [old, *(labels[it.text] for it in row.log if it.text in labels)][-1]
                assert " ".join(it.text for it in shapes if it.key.startswith(f"{row.name} group")) == used
                assert not row.is_learner


def test_no_text_covers_the_list_of_a_node_that_is_in_both_lists() -> None:
    shapes = drawn(scene(11), 0)

    assert scene(11).act(0).end.frames
    assert not any(key.startswith("frame n3") for key in shapes)


def drawn(show: Show, step: int) -> dict[str, Shape]:
    return {it.key: it for it in Drawing(DARK).painting(show.act(step).end).shapes()}


def test_a_wrong_answer_is_red_beside_its_reader() -> None:
    show = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[12].without.begin().show
    shapes = drawn(show, 2)
    assert (shapes["client Dan words"].text, shapes["client Dan words"].colour) == ("hears: y is free", DARK.bad)
    assert nodes_with("mark", show, 2) == ["n3", "n4", "n5"]


def test_a_readers_words_dont_depend_on_the_wording_of_other_texts() -> None:
    show = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[12].without.begin().show
    picture, beat = show.act(2).end, show.beats[2].look.picture_of or show.beats[2]
    assert picture.client is not None
    picture = replace(picture, client=replace(picture.client, words="other words"))

    client = with_answer(picture, replace(beat, label="other words")).client

    assert client is not None
    assert client.words == "hears: y is free"


def test_two_bars_leave_room_for_the_buyer_of_their_entry() -> None:
    shapes = drawn(scene(12), *steps(scene(12), "entry.wait"))
    assert shapes["client Bob words"].y < shapes["bar n3 0 slot 0"].y < shapes["bar n3 1 slot 0"].y


@pytest.mark.parametrize(("number", "buyer", "then"), [(8, "Ann", "elect.win"), (12, "Bob", "log.drop")])
def test_a_leader_steps_down_in_a_step_of_its_own(number: int, buyer: str, then: str) -> None:
    (step,) = steps(scene(number), "down.term")
    assert [it.kind for it in scene(number).beats[step - 1 : step + 2]] == ["fault", "down.term", then]
    assert drawn(scene(number), step)[f"client {buyer} words"].text == "must ask again"


@pytest.mark.parametrize(("number", "node"), [(6, "n1"), (12, "n3")])
def test_bob_stays_beside_his_deleted_entry(number: int, node: str) -> None:
    (step,) = steps(scene(number), "log.drop")
    shapes = drawn(scene(number), step)
    deleted = [box(it) for key, it in shapes.items() if key.startswith(f"{node} deleted") and isinstance(it, Text)]

    assert "Bob" in [it.name for it in scene(number).act(step).start.waiting]
    assert box(shapes["client Bob words"])[2] < min(it[0] for it in deleted)
    assert max(it[2] for it in deleted) < shapes[f"{node} disc"].x


def test_the_rule_about_both_majorities_has_both_bars() -> None:
    end = scene(12).act(len(scene(12).beats) - 1).end
    assert [bar.counted for bar in end.bars] == [("n1", "n2", "n3"), ("n3", "n4")]


def test_two_candidates_also_ask_each_other() -> None:
    (step,) = steps(scene(2), "elect.two")
    assert {("n1", "n5"), ("n5", "n1")} <= {(it.source, it.target) for it in scene(2).act(step).flights}
    assert {"rival n1 n5", "rival n5 n1"} <= set(drawn(scene(2), step))


def test_the_call_for_hands_is_larger_than_a_reason() -> None:
    (step,) = steps(scene(1), "ask")
    frames = (Drawing(DARK).frame(scene(1).scene(step, 0, lit=0, is_revealed=it)) for it in (False, True))
    call, reason = (next(it for it in frame.moving if it.key == "reason") for frame in frames)
    assert (call.text, call.colour) == ("Hands up for A!", DARK.gold)
    assert call.size > reason.size


def test_a_deleted_list_of_voters_is_crossed_out_too() -> None:
    (step,) = steps(scene(12), "log.drop")
    assert [cell.text for name, cell in scene(12).act(step).end.deleted if name == "n3"] == ["old+new", "x=Bob"]


def test_a_node_takes_the_leaders_term_before_it_crosses_out_an_entry() -> None:
    (step,) = steps(scene(6), "log.drop")
    rows = (row for _, picture in scene(6).movement(step).landings for row in picture.rows)
    assert {(row.name, row.term) for row in rows if row.log[-1].state == "lost"} == {("n1", 2), ("n2", 2)}


def test_a_waiting_buyer_must_ask_again_whatever_the_words_beside_the_buyer_are() -> None:
    start = scene(6).act(steps(scene(6), "down.term")[0]).start
    start = replace(start, waiting=tuple(replace(it, words="other words") for it in start.waiting))
    end = with_buyers_of(Act(start, replace(start, waiting=()), ()), ["n1", "n4"]).end
    assert [(it.name, it.words) for it in end.waiting] == [("Bob", "must ask again")]


def without_rule(number: int) -> Show:
    return lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[number - 1].without.begin().show


def test_without_the_commit_rule_both_owners_are_committed_and_no_other_ticket_distracts() -> None:
    show = without_rule(8)
    end = show.act(len(show.beats) - 1).end
    assert {it.text for row in end.rows for it in row.log if it.state == "committed"} == {"x=Ann", "x=Bob"}
    assert (end.marked.commands, end.tickets) == (("x=Ann", "x=Bob"), ("x=Ann",))


def test_a_reader_takes_the_place_of_no_buyer() -> None:
    ends = [show.act(step).end for show in (scene(13), without_rule(13)) for step in range(len(show.beats))]
    assert {it.name for end in ends for it in (end.client, *end.waiting) if it} == {"Dan"}


@pytest.mark.parametrize(("number", "step"), [(3, 7), (4, 3), (12, 13)])
def test_a_node_that_the_author_names_is_not_pale(number: int, step: int) -> None:
    assert "n4 and n5" in scene(number).beats[step - 1].reason
    assert not {"n4", "n5"} & {row.name for row in scene(number).act(step - 1).end.rows if row.is_dim}


def test_a_message_with_a_higher_term_has_the_word_term() -> None:
    (step,) = steps(scene(6), "down.term")
    assert [it.text for it in scene(6).act(step).flights] == ["term 2"]


def test_no_vote_request_crosses_the_partition_line_of_the_real_database() -> None:
    end = scene(10).act(steps(scene(10), "elect.start")[0]).end
    assert not [it for it in Drawing(DARK).painting(end).shapes() if it.key.startswith("rival")]


def test_the_highlighted_column_never_covers_an_entry_that_fades_out() -> None:
    (step,) = steps(scene(12), "log.drop")
    for at_ms in range(0, scene(12).duration_ms(step), 50):
        frame = Drawing(DARK).frame(scene(12).scene(step, at_ms))
        keys = [it.key for it in (*frame.still, *frame.moving) if it.key.startswith(("lit", "n3 entry 2"))]
        assert keys == sorted(keys, key=lambda key: not key.startswith("lit"))


def frame_at_end(show: Show, step: int) -> dict[str, Shape]:
    frame = Drawing(DARK).frame(show.scene(step, show.result_ms(step)))
    return {it.key: it for it in (*frame.still, *frame.moving)}


@pytest.mark.parametrize("number", [6, 8, 9])
def test_a_key_removes_the_caption_of_the_step_before(number: int) -> None:
    show = scene(number)
    for step, before in enumerate(show.beats[:-1], 1):
        assert show.scene(step, 0, by_key=True).sentence != before.caption


def test_only_the_arrow_of_the_higher_term_leads_to_a_leader_that_steps_down() -> None:
    shapes = frame_at_end(scene(6), *steps(scene(6), "down.term"))
    tip, tag = shapes["term n4 n1 way head"].points[:2], shapes["term n4 n1"]

    assert tag.x + tag.width < tip[0] - 20 < shapes["n1 disc"].x - shapes["n1 disc"].radius
    assert tip[1] == shapes["n1 disc"].y
    assert "client Bob way" not in shapes


def test_the_entry_with_both_lists_shows_its_term() -> None:
    assert drawn(scene(12), 0)["n3 entry 2 1 term"].text == "term 1"


@pytest.mark.parametrize("number", [11, 12])
def test_no_message_covers_a_voters_label(number: int) -> None:
    show, drawing = scene(number), Drawing(DARK)
    for step in range(len(show.beats)):
        for at_ms in range(0, show.result_ms(step) + 100, 100):
            frame = drawing.nodes(show.scene(step, at_ms))
            labels = [it for it in frame.still if " group" in it.key and it.opacity > 0]
            assert not any(overlap(it, label) for it in frame.moving if isinstance(it, Box) for label in labels)


def test_the_first_pictures_have_no_number_that_nobody_has_explained() -> None:
    assert [key for key in frame_at_end(scene(1), 0) if key.startswith(("column ", "clock"))] == ["column 1"]
    assert nodes_with("term", scene(2), 0) == []


def test_no_caption_says_that_term_7_repeats_a_colour() -> None:
    assert not any("colours repeat" in beat.reason for beat in scene(10).beats)


def test_a_bar_counts_the_new_voters_when_their_list_is_committed() -> None:
    act = scene(11).act(steps(scene(11), "conf.new")[0] + 1)
    assert [bar.counted for it in (act.start, act.end) for bar in it.bars] == [("n3",), ("n3", "n4")]
    assert act.end.row("n3").log[-1].state == "committed"


def test_the_hall_sees_both_candidates_of_the_real_term_8() -> None:
    end = real_term_8().act(0).end
    assert [(bar.node, bar.term) for bar in end.bars] == [("n2", 8), ("n3", 8)]


def test_the_plan_has_15_seconds_for_each_step_and_a_minute_for_each_question() -> None:
    for number, part in enumerate(lecture_parts(data_path("lessons", "lecture", "lecture.yaml")), 1):
        assert part.minutes >= len(scene(number).beats) / 4 + len(steps(scene(number), "ask")), part.title


def test_the_result_of_a_check_is_in_the_row_of_its_follower() -> None:
    asked = scene(7).act(6).end
    answered = replace(asked, check=replace(asked.check, matches=False, is_in_message=False))
    shapes = {it.key: it for it in Drawing(DARK).painting(answered).shapes()}
    assert shapes["check"].y < shapes["n1 disc"].y < shapes["check"].y + shapes["check"].height


def test_the_hall_sees_how_a_leader_goes_back_until_an_entry_matches() -> None:
    show = scene(7)
    talks = [[it.text for it in show.act(step).flights] for step in steps(show, "message")]

    assert talks == [["entry 2 from term 2?", "yes"], ["entry 2 from term 2?", "no"]]
    assert words_of("check", show, 5) == ""


def words_of(start: str, show: Show, step: int) -> str:
    """The texts of the shapes whose keys begin with `start`."""
    return " ".join(it.text for key, it in drawn(show, step).items() if isinstance(it, Text) and key.startswith(start))


def step_with(words: str, show: Show) -> int:
    return next(step for step, beat in enumerate(show.beats) if words in f"{beat.sentence} {beat.reason}")


@pytest.mark.parametrize(
    ("number", "caption", "answer", "compared"),
    [
        (4, "have newer logs", "no: my log is newer", ["n2", "n3", "n5"]),
        (8, "have already voted", "no: already voted", []),
        (8, "and n2 and n3 say yes", "", ["n2", "n3", "n5"]),
        (9, "have already voted", "no: already voted", []),
        (9, "have newer logs", "no: my log is newer", ["n2", "n3", "n5"]),
    ],
)
def test_an_election_shows_why_a_node_refuses_and_which_last_entries_decide(
    number: int, caption: str, answer: str, compared: list[str]
) -> None:
    step = step_with(caption, scene(number))
    assert words_of("n2 refusal", scene(number), step) == answer
    assert nodes_with("compared", scene(number), step) == compared


def test_the_logs_are_not_pale_in_an_election() -> None:
    assert drawn(scene(5), steps(scene(5), "elect.win")[0])["n5 entry 1 1"].opacity == 1


def test_the_frames_of_two_majorities_share_the_nodes_that_the_caption_names() -> None:
    step = step_with("n2 and n3 are in both", scene(4))
    shapes, rows = drawn(scene(4), step), scene(4).act(step).end.rows
    frames = [it for key, it in shapes.items() if key.startswith("frame") and isinstance(it, Box) and it.line]
    inside = [[row.name for row in rows if 0 < shapes[f"{row.name} disc"].y - it.y < it.height] for it in frames]

    assert inside == [["n1", "n2", "n3"], ["n2", "n3", "n4"]]
    assert [row.name for row in rows if row.log] == inside[0]
    assert sorted(scene(4).act(step - 1).end.bars[0].counted) == inside[1]


def test_a_partition_line_of_figure_8_disappears_only_when_the_network_is_repaired() -> None:
    show = scene(8)
    for step, beat in enumerate(show.beats):
        if len(show.act(step).end.cuts) < len(show.shown_before(step).cuts):
            assert "network works again" in beat.sentence


def test_both_buyers_of_seat_y_have_clear_entries_when_eva_gets_the_seat() -> None:
    assert not any(row.is_dim for row in scene(6).act(*steps(scene(6), "entry.can")).end.rows)


@pytest.mark.parametrize(
    ("number", "step", "messages"),
    [
        (7, 5, ["ask n3 n5", "ask n5 n3"]),
        (7, 7, ["ask n3 n1", "no n1 n3"]),
        (7, 8, ["ask n3 n1"]),
    ],
)
def test_the_messages_of_a_check_keep_their_arrows(number: int, step: int, messages: list[str]) -> None:
    keys = frame_at_end(scene(number), step - 1)
    assert [key.removesuffix(" way head") for key in keys if key.endswith(" way head")] == messages


def test_the_frame_of_a_majority_does_not_cross_the_leader() -> None:
    shapes = frame_at_end(scene(4), 13)
    frame, ring = shapes["frame 0"], shapes["n3 ring"]
    assert ring.y + ring.radius + 5 < frame.y + frame.height


def test_the_question_about_seat_y_shows_no_entry_of_the_second_buyer() -> None:
    end = scene(6).act(*steps(scene(6), "ask")).end
    assert {it.text for row in end.rows for it in row.log} == {"x=Ann", "y=Bob"}


def test_a_caption_announces_a_sale_only_after_the_last_confirmation() -> None:
    show = scene(6)
    (step,) = steps(show, "entry.can")
    frames = (show.scene(step, at_ms) for at_ms in range(0, show.duration_ms(step), 50))
    assert {it.before.bars[0].label for it in frames if "sells" in it.sentence} == {"3 of 5 confirmed"}


def test_the_real_database_shows_lines_of_its_log_files() -> None:
    text = b"".join(gzip.decompress(it.read_bytes()) for it in data_path("lessons", "lecture", "etcd").glob("*/*"))
    quoted = [line for beat in scene(10).beats for line in beat.sentence.split("`")[1::2]]
    assert quoted
    assert all(line in text.decode() for line in quoted)


def test_the_candidate_that_a_caption_names_keeps_its_place_and_its_bar() -> None:
    end = real_term_8().act(1).end
    assert (end.row("n3").role, end.row("n3").is_dim) == ("candidate", False)
    assert [bar.counted for bar in end.bars] == [("n2", "n1"), ("n3",)]


def test_each_scene_ends_with_a_rule() -> None:
    assert all(part.rule for part in lecture_parts(data_path("lessons", "lecture", "lecture.yaml")))


def test_the_notes_say_how_to_finish_in_41_minutes() -> None:
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))
    assert "Scenes 1 to 9 take about 41 minutes" in parts[0].notes
    assert sum(it.minutes for it in parts if not it.is_extra) == 41


def test_the_term_of_a_node_is_as_large_as_other_labels() -> None:
    assert drawn(scene(6), 0)["n2 term"].size >= 36


def test_if_the_tickets_do_not_fit_their_title_counts_all_of_them() -> None:
    picture = replace(scene(6).act(0).end, tickets=tuple(f"{seat}=Ann" for seat in "abcdefg"))
    assert draw_tickets(picture, DARK)[0].text == "7 sold tickets, including:"


def test_slow_messages_stay_in_the_picture_until_they_arrive() -> None:
    show = scene(3)
    for step in range(3, len(show.beats)):
        for now in (show.scene(step, 0), show.scene(step, show.result_ms(step))):
            without_entry = [row.name for row in now.after.rows if not row.log]
            assert [it.flight.target for it in now.flying if it.flight.kind == "entry"] == without_entry


def test_the_second_frame_of_a_beat_copies_no_state(monkeypatch: pytest.MonkeyPatch) -> None:
    show = scene(3)
    first = show.scene(3, 0)
    monkeypatch.delattr(type(show.timeline), "state")
    assert show.scene(3, 0) == first


def test_each_step_of_the_first_sale_has_a_new_picture() -> None:
    ends = [scene(3).act(step).end for step in range(len(scene(3).beats) - 1)]  # The last step is the rule.
    assert all(one != other for one, other in pairwise(ends))


def test_the_copies_that_make_a_ticket_safe_are_not_pale() -> None:
    (step,) = steps(scene(4), "client.told")
    assert not any(row.is_dim for row in scene(4).act(step).end.rows if row.log)


def test_anns_ticket_is_not_collected_until_she_asks_for_it() -> None:
    (step,) = steps(scene(9), "entry.more")
    assert [scene(9).act(it).end.uncollected for it in range(step - 1, step + 2)] == [(), ("x=Ann",), ()]


def test_all_nodes_of_etcd_have_heard_of_term_7_when_the_caption_names_it() -> None:
    end = scene(10).act(step_with("so they have term 7", scene(10))).end
    assert [(row.role, row.term) for row in end.rows] == [("candidate", 7), ("follower", 7), ("follower", 7)]
    assert [it.voter for it in end.arrows()] == ["n2", "n3"]


@pytest.mark.parametrize("number", [6, 13])
def test_a_question_moves_no_row_and_leaves_the_partition_line_whole(number: int) -> None:
    (step,) = steps(scene(number), "ask")
    before, asked = (frame_at_end(scene(number), it) for it in (step - 1, step))
    ((key, line),) = [(key, it) for key, it in asked.items() if key.startswith("cut ") and key != "cut words"]
    left, y = line.points[:2]

    assert (left, y) == (72, before[key].points[1])
    assert not any(it.y <= y <= it.y + it.height for it in (asked["option 0"], asked["option 1"]))
    assert asked["option 1"].y + asked["option 1"].height < 850  # Heads hide the bottom of a screen.


def test_a_committed_entry_stays_a_sold_ticket_after_a_broken_rule_has_deleted_it() -> None:
    part = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[7].without
    show = part.begin().show
    assert show.act(step_with("n5 commits `x=Bob`", show)).end.ticket_order == ("x=Ann", "x=Bob")
    assert [*uncollected(show.timeline, show.beats[-1].position, sales=[])] == ["x=Ann", "x=Bob"]


@pytest.mark.parametrize("number", range(1, 14))
def test_an_arrow_outstays_its_step_only_while_its_receiver_waits_for_the_entry(number: int) -> None:
    show = scene(number)
    for step in range(len(show.beats)):
        now = show.scene(step, show.result_ms(step))
        for flight in {it.flight for it in now.flying} - set(show.act(step).flights):
            assert flight.kind == "entry"
            assert flight.text not in [it.text for it in now.after.row(flight.target).log]


def test_tickets_without_an_answer_show_that_one_seat_is_sold_twice() -> None:
    picture = replace(scene(8).act(0).end, uncollected=("x=Ann", "x=Bob"))
    labels = [it.text for it in draw_tickets(picture, DARK) if isinstance(it, Text)]
    assert labels == ["Sold tickets:", "Ann, seat x (not told)", "Bob, seat x (not told)"]


def test_two_bars_in_neighbouring_rows_share_one_title() -> None:
    shapes = frame_at_end(real_term_8(), 0)
    assert [key for key in shapes if key.endswith(" title")] == ["bar n2 0 title"]


def test_the_tickets_have_the_order_of_the_log() -> None:
    ends = [scene(9).act(step).end for step in (2, 3)]
    assert [list(ticket_labels(it)) for it in ends] == [["x=Ann", "y=Eva"]] * 2
    assert [[it.key for it in draw_tickets(end, DARK) if isinstance(it, Box)] for end in ends] == [
        ["ticket x=Ann", "ticket y=Eva"]
    ] * 2


def test_each_of_two_leaders_has_a_bar_with_the_nodes_that_it_reaches() -> None:
    end = scene(6).act(step_with("n1 and n4 lead at the same time", scene(6))).end
    assert [(it.node, it.label) for it in end.bars] == [("n1", "reaches 2 of 5 nodes"), ("n4", "reaches 3 of 5 nodes")]


def test_the_large_sentence_says_why_n5_can_win_in_figure_8() -> None:
    assert "has a higher term than" in scene(8).beats[steps(scene(8), "elect.win")[-1]].sentence


def test_the_notes_of_the_short_version_name_only_its_own_scenes() -> None:
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=True)
    assert all(int(number) <= len(parts) for it in parts for number in re.findall(r"scene (\d+)", it.notes))


@pytest.mark.parametrize(("step", "arrows"), [(4, ["n1 n2"]), (6, ["n4 n3", "n4 n5"])])
def test_the_answers_to_a_leaders_check_stay_in_the_picture(step: int, arrows: list[str]) -> None:
    heads = [key for key in frame_at_end(scene(13), step - 1) if key.endswith((" way head", " yes head"))]
    assert heads == [f"arrow {it} yes head" for it in arrows]


def test_a_bar_shows_the_copies_that_a_leader_counts_by_mistake() -> None:
    show = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[7].without.begin().show
    bars = [[it.counted for it in show.act(step).end.bars] for step in steps(show, "broken")]
    assert bars == [[("n1", "n2", "n3")], []]


def test_a_flying_refusal_covers_no_label_of_a_vote() -> None:
    show = scenario_part("split-vote").begin().show
    for at_ms in range(50, 900, 50):
        frame = Drawing(DARK).nodes(show.scene(3, show.reading_ms(3) + at_ms))
        yes = next(it for it in frame.still if isinstance(it, Box) and it.key == "n2 vote")
        no = next(it for it in frame.moving if isinstance(it, Box))
        assert no.x + no.width <= yes.x or abs(no.y + no.height / 2 - yes.y - yes.height / 2) >= no.height, at_ms


def test_the_bar_reaches_the_majority_before_the_entries_fill() -> None:
    show = scene(6)
    (_, counted), (_, end) = show.movement(steps(show, "entry.can")[0]).landings[-2:]

    assert (counted.bars, counted.row("n4").log[-1].state) == (end.bars, "waiting")


def test_the_real_cluster_shows_the_ends_of_all_logs_or_of_none() -> None:
    ends = [scene(10).act(step).end for step in range(len(scene(10).beats))]
    assert {sum(bool(row.last) for row in it.rows) for it in ends} == {0, 3}


def test_figure_8_does_not_tell_its_ending_before_the_deletion() -> None:
    for show in (scene(8), scenario_part("figure-8").begin().show):
        for beat in show.beats[: steps(show, "log.drop")[0]]:
            answer = (beat.question.because, *beat.question.options) if beat.question else ()
            assert not re.search("replace|delete|get lost", " ".join((beat.sentence, beat.reason, *answer)))


@pytest.mark.parametrize(
    ("number", "caption", "words"),
    [
        (8, "n5 wins, because", ["term 2", ">", "term 1"]),
        (9, "have newer logs", ["term 2", "<", "term 3"]),
        (4, "have newer logs", []),  # An empty log has no last term.
    ],
)
def test_the_terms_that_decide_an_election_are_larger_than_the_caption(
    number: int, caption: str, words: list[str]
) -> None:
    shapes = drawn(scene(number), step_with(caption, scene(number))).values()
    large = sorted((it.x, it.text) for it in shapes if isinstance(it, Text) and it.size > 60)
    assert [text for _, text in large] == words


def visible(show: Show, step: int, at_ms: int, text: str) -> float:
    """The sum of the opacities of all shapes with this text."""
    frame = Drawing(DARK).nodes(show.scene(step, at_ms))
    return sum(it.opacity for it in (*frame.still, *frame.moving) if isinstance(it, Text) and it.text == text)


def test_a_vote_request_does_not_blink_when_it_arrives() -> None:
    show = scene(2)
    step = steps(show, "elect.start")[0]
    for at_ms in range(show.reading_ms(step) + 600, show.result_ms(step) + 50, 25):  # At first, they fly as one box.
        assert visible(show, step, at_ms, "vote?") == pytest.approx(4), at_ms


def test_the_copies_of_a_vote_request_leave_as_one_box_and_fade_in() -> None:
    show = scene(2)
    step = steps(show, "elect.start")[0]
    copies = [visible(show, step, show.reading_ms(step) + at_ms, "vote?") for at_ms in range(2, 600, 2)]

    assert (copies[0], copies[-1]) == pytest.approx((1, 4))
    assert all(0 <= later - earlier < 0.5 for earlier, later in pairwise(copies))


def test_a_new_entry_waits_at_its_node_while_the_old_one_is_crossed_out() -> None:
    show = scene(8)
    (step,) = steps(show, "log.drop")
    (crossed_out_ms, _), _ = show.movement(step).landings
    assert visible(show, step, show.reading_ms(step) + crossed_out_ms + 500, "x=Bob") == 4


def test_the_scene_with_two_leaders_ends_with_the_results_of_both_buyers() -> None:
    labels = words_of("frame", scene(6), step_with("only one owner", scene(6)))
    assert labels == "2 of 5 nodes: Bob got no ticket. 3 of 5 nodes: Eva got her ticket."


@pytest.mark.parametrize("number", [2, 4, 8, 9])
def test_a_leader_gets_a_red_frame_only_after_its_crash(number: int) -> None:
    show = scene(number)
    (step,) = (it for it in steps(show, "fault") if show.act(it).end.frames)
    assert not show.act(step).start.frames
    assert drawn(show, step)["frame 0"].line == DARK.bad


def test_the_terms_that_decide_figure_8_are_larger_than_the_commands() -> None:
    shapes = drawn(scene(8), steps(scene(8), "ask")[0])
    assert shapes["n5 entry 1 2 term"].size > shapes["n5 entry 1 2 text"].size


@pytest.mark.parametrize("step", [3, 6])
def test_a_crown_stays_below_the_partition_line(step: int) -> None:
    shapes = drawn(scene(11), step)
    assert min(shapes["n3 crown"].points[1::2]) > shapes["cut 2"].points[1] + 3


def test_one_step_has_the_diagram_of_the_roles() -> None:
    (words,) = filter(None, (words_of("roles", scene(2), step) for step in range(len(scene(2).beats))))
    assert words.startswith("follower candidate leader")


def test_a_counted_vote_does_not_look_like_a_node() -> None:
    shapes = drawn(scene(2), 2)
    assert shapes["bar n3 0 n3"].fill != shapes["n3 disc"].fill
    assert "bar n3 0 n3 tick" in shapes


def test_the_labels_of_the_lists_stay_out_of_the_margin() -> None:
    labels = [it for key, it in drawn(scene(12), 14).items() if " group " in key]
    assert max(box(it)[2] for it in labels) <= 1848


def test_the_crash_in_figure_8_comes_one_step_before_the_repair_of_the_network() -> None:
    crashed, repaired = (scene(8).act(step).end for step in (5, 6))
    assert (crashed.row("n5").status, len(crashed.cuts), repaired.cuts) == ("crashed", 2, ())


@pytest.mark.parametrize("number", [7, 8, 9])
def test_a_leaders_message_has_the_leaders_colour_even_with_an_old_entry(number: int) -> None:
    acts = [scene(number).act(step) for step in range(len(scene(number).beats))]
    sent = [(it, row) for act in acts for it in act.flights for row in act.end.rows if row.name == it.source]

    assert {it.term == row.term for it, row in sent if row.role == "leader" and it.kind != "value"} == {True}


def test_only_the_step_that_defines_a_newer_log_has_examples() -> None:
    show = scene(4)
    found = [beat.sentence for step, beat in enumerate(show.beats) if words_of("examples", show, step)]

    assert found == ["A log is newer if its last entry has a higher term."]


def test_the_checkpoints_in_the_notes_agree_with_the_plan() -> None:
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))
    for before in (4, 7):
        assert f"should begin at minute {sum(it.minutes for it in parts[:before]):.0f}." in parts[before].notes


def test_no_buyer_appears_just_before_the_leader_crashes() -> None:
    assert not scene(9).act(steps(scene(9), "fault")[0]).start.waiting


@pytest.mark.parametrize("number", [2, 4, 9, 10])
def test_after_a_key_the_caption_of_a_win_appears_at_once(number: int) -> None:
    show = scene(number)
    for step in steps(show, "elect.win"):
        assert show.scene(step, 0, by_key=True).sentence == show.beats[step].caption


def test_votes_stay_in_their_bar_while_it_moves() -> None:
    show = scene(5)
    step = steps(show, "elect.win")[0]
    before, after = (Drawing(DARK).painting(it).shapes() for it in (show.act(step).end, show.act(step + 1).start))

    tops = [it.y for it in between(before, after, 0.4) if isinstance(it, Box) and it.key.startswith("bar ")]

    assert max(tops) - min(tops) < 2


def test_the_example_logs_differ_so_their_entries_are_not_drawn_as_committed() -> None:
    end = scene(4).act(step_with("the longer log is newer", scene(4))).end
    boxes = [it for it in Drawing(DARK).painting(end).shapes() if isinstance(it, Box)]

    assert boxes
    assert not {it.fill for it in boxes} & {term_colour(1), term_colour(2)}


def test_the_followers_that_confirm_a_read_are_not_pale() -> None:
    (step,) = steps(scene(13), "read.answer")
    assert not any(row.is_dim for row in scene(13).act(step).end.rows)


def test_the_network_works_again_in_the_question_about_n1s_answer() -> None:
    (step,) = [step for step, beat in enumerate(scene(10).beats) if beat.question]
    assert not scene(10).act(step).end.cuts


def test_the_question_about_n1s_answer_shows_this_message_above_the_options() -> None:
    show = scene(10)
    (step,) = steps(show, "ask")
    asked, shapes = show.scene(step, show.result_ms(step)), frame_at_end(show, step)

    assert [(it.flight.source, it.flight.target, it.flight.text) for it in asked.flying] == [("n1", "n3", "term 6")]
    assert asked.after.row("n3").role == "leader"
    assert min(it.y for key, it in shapes.items() if key.startswith("option")) > shapes["n3 term"].y


def test_the_line_about_a_lost_entry_waits_for_the_deletion() -> None:
    show = scene(8)
    (step,) = steps(show, "log.drop")
    frames = (show.scene(step, at_ms) for at_ms in range(0, show.duration_ms(step), 50))
    assert {it.nearer.row("n2").log[0].text for it in frames if "no promise" in it.reason} == {"x=Bob"}


def test_no_three_questions_in_a_row_have_the_same_letter() -> None:
    letters = "".join(str(it.question.right) for number in range(1, 14) for it in scene(number).beats if it.question)
    assert not re.search(r"(.)\1\1", letters)


@pytest.mark.parametrize(("kind", "ticks"), [("fault", 0), ("entry.commit", 3), ("elect.win", 3)])
def test_only_votes_and_confirmations_have_ticks(kind: str, ticks: int) -> None:
    end = scene(4).act(steps(scene(4), kind)[0]).end
    keys = [it.key for it in Drawing(DARK).painting(end).shapes() if it.key.startswith("bar")]
    assert keys
    assert sum(it.endswith(" tick") for it in keys) == ticks


def test_the_step_before_a_question_does_not_answer_it() -> None:
    (question,) = steps(scene(5), "ask")
    assert "majority" not in scene(5).beats[question - 1].reason


@pytest.mark.parametrize(("number", "size"), [(1, 58), (3, 58), (5, 48), (7, 58), (8, 58), (9, 58), (11, 48)])
def test_the_last_row_of_a_hall_can_read_the_entries(number: int, size: int) -> None:
    shapes = (it for step in range(len(scene(number).beats)) for it in drawn(scene(number), step).values())
    assert min(it.size for it in shapes if re.fullmatch(r"n\d entry \d+ \d+ text", it.key)) >= size


def test_crowns_stay_on_their_nodes_between_two_partition_lines() -> None:
    shapes = drawn(scene(8), 4)
    for name in ("n1", "n5"):
        assert max(shapes[f"{name} crown"].points[1::2]) < shapes[f"{name} disc"].y - shapes[f"{name} disc"].radius
    assert min(shapes["n5 crown"].points[1::2]) > shapes["cut 4"].points[1] + 3


def test_the_bar_of_figure_8_reaches_its_line_but_does_not_give_the_answer_away() -> None:
    (bar,) = scene(8).act(steps(scene(8), "ask")[0]).end.bars
    assert (len(bar.counted), bar.shows_success, bar.shows_block) == (3, False, False)


@pytest.mark.parametrize("number", [7, 9])
def test_the_students_predict_the_decisive_answer(number: int) -> None:
    (step,) = steps(scene(number), "ask")
    assert scene(number).beats[step + 1].kind == "message"
