"""A teacher acts in the middle of the lecture. The pictures must stay true, and must never go back in time."""

from __future__ import annotations

from functools import cache
from itertools import pairwise
from random import Random
from typing import TYPE_CHECKING

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.model import Workload
from raftlab.core.scenario import StoryLine
from raftlab.scene.colours import DARK, text_on_term
from raftlab.scene.drawing.arrows import draw_refusal
from raftlab.scene.drawing.deleted import draw_deleted
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.drawing.messages import is_trail
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen
from raftlab.scene.measure import width_of
from raftlab.scene.picture import YES
from raftlab.scene.shapes import Box, Circle, Path, Text, between
from raftlab.scene.show import Show
from raftlab.scene.stage import Stage
from raftlab.scene.story import recite, tell
from raftlab.scene.story.walk import Commits
from raftlab.session.opening import open_scenario
from raftlab.session.part import Part
from raftlab.session.parts import lecture_parts, recorded, scenario_part
from raftlab.session.player import Player
from raftlab.session.presenter import Presenter
from tests.runs import BUSY_CRASH
from tests.session.talks import scene_of
from tests.session.test_presenter import given, press

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture
    from raftlab.scene.stage import Stage
from raftlab.scene.scene import Scene


@cache
def _shared_parts() -> list[Part]:
    return lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))


def parts() -> dict[str, Part]:
    """Return the lecture's scenes, without the actions of earlier tests."""
    for part in _shared_parts():
        if part.player is not None:
            part.player.leave_actions()
    return {f"{number}-{part.name}": part for number, part in enumerate(_shared_parts(), 1)}


def at_step(part: Part, step: int) -> Presenter:
    it = Presenter([part])
    it.go(0)
    it.player.go(step)
    return it


def at_first(name: str, kind: str) -> Presenter:
    part = next(it for it in parts().values() if it.name == name)
    return at_step(part, [beat.kind for beat in part.begin().show.beats].index(kind))


def with_retries() -> Presenter:
    """Return the live scene with a client that repeats its requests, as in a teacher's own lecture."""
    scenario = open_scenario(str(data_path("lessons", "lecture", "scenarios", "crash-any-node.yaml")))
    load = Workload(1_000_000, "#{n}", 1_500_000, "client", retry_us=3_000_000)
    lane = recorded(replace(scenario, workloads=(load,)))
    show = Show(recite(lane.timeline, (StoryLine(at_us=2_600_000, say="Act!"),)), is_lecture=True)
    return at_step(Part("retries", "Retries", lambda: Player(lane, show, is_live=True), is_live=True), 0)


def steps(name: str) -> list[int]:
    """Return the steps of a scene at which the teacher can act."""
    part = parts()[name]
    count = len(at_step(part, 0).player.show.beats)
    return [step for step in range(count) if at_step(part, step).player.can_act]


def nodes_in(picture: Picture, other: Picture) -> dict[str, object]:
    """Return what a picture says about each node. Leave out the entries that `other` has no column for."""
    return {
        row.name: (
            row.status,
            row.term,
            row.role in ("leader", "old"),
            [(it.index, it.term, it.state) for it in row.log if it.index in other.columns],
        )
        for row in picture.rows
    }


def test_an_action_keeps_the_label_of_followers_that_have_not_heard_of_the_commit() -> None:
    it = at_step(parts()["3-ann-buys"], 4)

    press(it, "1", "c")

    assert [row.remark for row in scene_of(it).after.rows[1:3]] == ["doesn't know of the commit"] * 2


def test_below_a_later_entry_the_label_names_the_committed_entry() -> None:
    it = at_step(parts()["3-ann-buys"], 4)

    press(it, "1", "/", "w")

    assert {row.remark for row in scene_of(it).after.rows} == {"", "doesn't know of entry 1's commit"}


def test_the_slow_requests_of_two_rivals_do_not_pile_up() -> None:
    scene = scene_of(at_step(scenario_part("split-vote"), 1))

    assert "same term" in scene.sentence
    assert not scene.flying


def assert_action_meets_the_screen(it: Presenter, key: str) -> None:
    seen, actions = scene_of(it), len(it.player.actions)
    press(it, key)
    if len(it.player.actions) == actions:
        return
    show = it.player.show
    position = show.timeline.postings("CommandGiven")[-1]
    met = show._acts.director.show(position - 1, near=seen.after.columns[-2])
    assert nodes_in(met, seen.after) == nodes_in(seen.after, met), seen.sentence
    assert show.timeline.time_of(position) == seen.at_us, seen.sentence


def assert_no_step_back(show: Show, first: Picture | None = None) -> None:
    """Check all pictures of a show: no term falls, no commit is undone, and no entry goes and comes back."""
    follows_rules = not show.timeline.header.modified  # Otherwise a node can really delete a committed entry.
    pictures = [] if first is None else [("", first)]
    for number, beat in enumerate(show.beats):
        frames = (show.act(number).start, *(picture for _, picture in show.movement(number).landings))
        pictures += [(beat.sentence, picture) for picture in frames]
    for (_, old), (sentence, new) in pairwise(pictures):
        for before in old.rows:
            after = new.row(before.name)
            if after is None:
                continue
            assert (after.term or 0) >= (before.term or 0), sentence
            if after.term == before.term and before.role == "follower":
                assert after.role != "old", sentence
            cells = {(it.index, it.term): it.state for it in after.log}
            for cell in (it for it in before.log if it.index in new.columns and follows_rules):
                state = cells.get((cell.index, cell.term))
                assert cell.state != "committed" or state == "committed", sentence
                is_replaced = any(it.index <= cell.index and it.term > cell.term for it in after.log)
                assert state or is_replaced or cell.state == "lost", sentence
    clocks = [show.scene(number, show.result_ms(number)).at_us for number in range(len(show.beats))]
    assert clocks == sorted(clocks)


@pytest.mark.parametrize("name", parts())
@pytest.mark.sample
def test_at_each_step_an_action_meets_the_state_on_the_screen(name: str) -> None:
    for step in steps(name):
        it = at_step(parts()[name], step)
        press(it, "3")
        assert_action_meets_the_screen(it, it.view().keys[0][0])
        assert given(it)


@pytest.mark.parametrize("name", parts())
@pytest.mark.sample
def test_after_random_actions_the_picture_never_goes_back_in_time(name: str, full: bool) -> None:
    for step in steps(name)[:: 1 if full else 3]:
        it, dice = at_step(parts()[name], step), Random(f"{name} {step}")
        assert_no_step_back(it.player.show)
        for _ in range(3):
            *choice, key = dice.choice(["w", "w", "x", *(dice.choice("12345") + key for key in "cr/z")])
            press(it, *choice)
            it.player.finish_step()  # w and x first jump to the end of a node's step, and quote its sentence.
            seen, show = scene_of(it).after, it.player.show
            assert_action_meets_the_screen(it, key)
            if it.player.show is not show:
                assert_no_step_back(it.player.show, seen)
            it.player.go(it.player.beat + dice.randrange(4))


def test_the_old_entry_stays_until_its_own_beat_deletes_it() -> None:
    it = at_first("two-leaders", "elect.win")
    press(it, "x")
    it.player.go(len(it.player.show.beats))
    press(it, "w")

    assert "y=Bob" in [cell.text for cell in it.player.show.act(0).end.rows[0].log]
    assert_no_step_back(it.player.show)


def test_a_repaired_network_has_no_bar_that_says_the_opposite() -> None:
    it = at_first("two-leaders", "entry.wait")
    press(it, "x")
    assert scene_of(it).after.bars == ()


def test_a_key_in_the_middle_of_a_step_acts_and_quotes_the_rest_of_this_step() -> None:
    it = at_first("ann-buys", "entry.yes")
    press(it, "w")
    assert "n1 commits" in it.view().message
    assert given(it)


def test_entries_from_before_an_action_get_their_commit_and_repeated_ones_are_explained() -> None:
    it = with_retries()
    press(it, *"2c3c4c")
    it.player.go(len(it.player.show.beats))
    press(it, *"4r")

    said = [beat.sentence for beat in it.player.show.beats]
    assert said.index("n1 commits `#3`.") < said.index("The log repeats `#3`. The command runs only once.")


def test_logs_that_stay_different_get_their_reason_and_the_key_that_helps() -> None:
    it = at_first("two-leaders", "custom")
    press(it, "x", "pagedown", "pagedown")
    assert scene_of(it).reason == "n4's next entry will replace `y=Bob` on n1 and n2."
    assert ("w", "write") in it.view().keys

    press(it, "w")
    assert "n1 and n2 delete `y=Bob`." in [beat.sentence for beat in it.player.show.beats]


def test_a_client_that_asks_a_follower_is_sent_on_to_the_leader() -> None:
    it = with_retries()
    press(it, *"2c3c4c")

    (again,) = (beat for beat in it.player.show.beats if beat.kind == "client.again")
    assert again.sentence == "The client sends `#3` again. n5 says that n1 leads."


def test_after_three_quick_crashes_the_third_one_has_its_picture_and_the_question_follows() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"2c3c4c")
    assert (scene_of(it).sentence, scene_of(it).reason) == ("n4 crashes.", "2 of 5 nodes still run.")
    assert [row.name for row in scene_of(it).after.rows if row.status == "crashed"] == ["n2", "n3", "n4"]
    assert it.player.show.beats[1].question
    assert it.player.show.beats[-1].reason == "The cluster has lost no committed entry."

    press(it, *"5c")
    assert [name for name, node in it.player.state().nodes.items() if node.status.value != "crashed"] == ["n1"]
    assert not any(beat.question for beat in it.player.show.beats)


@pytest.mark.parametrize(
    ("name", "step", "reason"),
    [
        ("9-new-entry-saves", 2, "No part of the network has enough running nodes for a majority."),
        ("6-two-leaders", 3, "The cluster has lost no committed entry. Bob still waits."),
    ],
)
def test_the_last_picture_says_if_no_part_has_a_majority(name: str, step: int, reason: str) -> None:
    it = at_step(parts()[name], step)
    press(it, "1", "/")

    assert it.player.show.beats[-1].reason == reason


def without_rule(name: str) -> Presenter:
    it = at_step(parts()[name], 2)
    press(it, "o")
    return it


@pytest.mark.parametrize(
    ("name", "kind"), [("4-promise", "elect.start"), ("13-old-read", "read.ask"), ("8-not-committed", "elect.win")]
)
def test_the_story_without_the_rule_starts_at_a_step_that_both_runs_share(name: str, kind: str) -> None:
    first = without_rule(name).player.show.beats[0]

    assert (kind, first.position) in [(it.kind, it.position) for it in parts()[name].begin().show.beats]
    assert "mistake" in first.reason


def test_without_the_rule_ann_loses_her_seat() -> None:
    said = [beat.sentence for beat in without_rule("4-promise").player.show.beats]

    assert "n2 and n3 delete `x=Ann`. Ann loses her seat." in said
    assert said[-1] == "Ann has a ticket, but no seat."
    assert "applies" not in " ".join(said)


def test_without_the_rule_the_title_is_set_apart() -> None:
    assert without_rule("4-promise").view().heading == "The leader crashes after its answer (without the rule)"


def test_without_the_rule_the_tickets_change_in_the_step_that_says_so() -> None:
    show = without_rule("4-promise").player.show
    ends = [(beat.sentence, show.act(number).end) for number, beat in enumerate(show.beats)]

    assert next(said for said, end in ends if "x=Bob" in end.tickets).startswith("n5 sells seat x to Bob.")
    assert ["x=Ann" in end.marked.commands for _, end in ends] == [False] * 2 + [True] * (len(ends) - 2)


def test_without_the_rule_dan_gets_an_old_answer() -> None:
    answer = next(it for it in without_rule("13-old-read").player.show.beats if it.kind == "read.answer")

    assert "old" in answer.sentence
    assert "`y=Bob`" in answer.reason


def test_after_a_broken_rule_no_run_ends_as_if_all_is_well() -> None:
    it = without_rule("4-promise")
    it.player.go(len(it.player.show.beats))
    press(it, "w")

    assert it.player.show.beats[-1].sentence == "Earlier, nodes began to disagree about a committed entry."
    assert it.player.show.beats[-1].reason.startswith("Raft must never let this happen.")


def test_a_second_o_returns_to_the_step_with_the_rule() -> None:
    it = without_rule("13-old-read")
    assert it.player.show.timeline.header.modified

    press(it, "o")
    assert (it.parts, it.player.beat) == ([parts()["13-old-read"]], 2)


def test_a_crash_can_come_between_the_copies_and_the_commit() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, *"1c")

    assert (scene_of(it).sentence, it.view().message) == ("Leader n1 crashes.", "")
    assert {cell.state for row in scene_of(it).after.rows for cell in row.log} == {"waiting"}
    assert not scene_of(it).after.tickets


def test_an_entry_that_has_arrived_does_not_fly_again_after_an_action() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, *"5c")

    assert it.player.show.beats[1].kind == "entry.commit"
    assert {flight.kind for flight in it.player.show.act(1).flights} == {"vote"}


def test_the_live_question_waits_for_a_commit_that_the_third_crash_cannot_stop() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"2c3cw4c")
    assert [beat.kind for beat in it.player.show.beats[:3]] == ["fault", "entry.commit", "ask"]


@pytest.mark.sample
@pytest.mark.parametrize("keys", ["1c..2c.3c", "2c3c.4c", "2c3c4c", "2c3c..4c", "2c3c.1c"])
def test_the_live_question_shows_no_earlier_sale_and_no_ticket_follows_it(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *("pagedown" if key == "." else key for key in keys))
    show = it.player.show
    asked = show.act([beat.kind for beat in show.beats].index("ask")).end

    assert (asked.bars, asked.lit, asked.client, asked.waiting) == ((), 0, None, ())
    assert asked.tickets == show.act(len(show.beats) - 1).end.tickets


@pytest.mark.parametrize(("keys", "result"), [("1cnnwn/L", "n4 commits Kim's"), ("1cnnwn4c", "n4 commits Kim's")])
def test_an_action_cannot_take_back_a_majority_that_the_bar_has_shown(keys: str, result: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *keys[:-2])
    assert scene_of(it).after.bars[0].label == "3 of 5 confirmed"

    press(it, *keys[-2:])
    assert it.view().message.startswith(f"Just before that: {result}")


def test_a_skipped_commit_mentions_the_older_entries_that_it_commits() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"1cnnw4cnnwn2c")
    assert it.view().message == "Just before that: n2 commits Mia's entry. All entries before it are committed, too."


def test_after_an_action_the_caption_states_the_rule_about_older_terms() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, *"1c")
    it.player.go([beat.kind for beat in it.player.show.beats].index("entry.old"))

    assert (scene_of(it).sentence, scene_of(it).after.bars) == ("n3 can't commit `x=Ann` yet.", ())
    assert "waits until a new entry is committed" in scene_of(it).reason


def test_the_logs_of_the_live_scene_never_move_back_and_never_jump() -> None:
    it, firsts = at_first("crash-any-node", "custom"), []
    for keys in ("1c", "w", "2c", "w", "3c", "w", "1r", "w", "2r", "w"):
        press(it, *keys)
        show = it.player.show
        firsts += [show.act(number).end.columns[0] for number in range(len(show.beats))]
        it.player.go(99)

    assert {after - before for before, after in pairwise(firsts)} == {0, 1}


def test_a_crash_in_the_middle_of_a_step_names_the_rest_of_this_step() -> None:
    it = at_first("two-leaders", "down.term")
    press(it, *"1c")
    assert (scene_of(it).sentence, it.view().message) == ("n1 crashes.", "Just before that: n1 and n2 delete y=Bob.")

    press(it, *"2c")
    assert not it.view().message


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ("c", "Press a node's number first."),
        ("r", "Press a node's number first."),
        ("7", "No node has the number 7."),
        ("17", "No node has the number 7."),
        ("u", "There is nothing to undo."),
    ],
)
def test_a_key_that_cannot_work_says_why(keys: str, message: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *keys)
    assert it.view().message.startswith(message)


@pytest.mark.parametrize(("keys", "leader"), [("1w", "n1"), ("4w", "n4"), ("w", "n4")])
def test_w_writes_to_the_chosen_node_if_it_leads_and_otherwise_to_the_leader(keys: str, leader: str) -> None:
    it = at_first("two-leaders", "custom")
    press(it, *keys)
    assert it.player.state().nodes[leader].log.tail(1)[0].text == "a=Kim"


def test_the_end_of_the_bet_names_the_entries_that_have_left_the_picture() -> None:
    it = at_first("crash-any-node", "custom")
    for keys in ("1c", "w", "2c", "w", "3c", "w", "1r", "w"):
        press(it, *keys)
        it.player.go(99)

    assert scene_of(it).reason == "The cluster has lost no committed entry. Entry 1 isn't shown."


def after_a_lost_entry() -> Scene:
    it = with_retries()
    press(it, "1", "/", "w", *["pagedown"] * 4, "x", "pagedown", "pagedown")
    return scene_of(it)


def test_a_deleted_request_does_not_look_lost_if_the_leader_has_another_copy() -> None:
    scene = after_a_lost_entry()
    assert scene.sentence == "n1 deletes Kim's entry and `#3`."
    assert scene.reason == "No leader has committed the deleted entries. But n4 has another copy of `#3`."


def test_two_deleted_entries_stay_crossed_out_beside_their_node() -> None:
    frame = LectureDrawing(DARK).frame(LectureScreen(after_a_lost_entry()))
    assert sum(it.key.endswith("strike") for it in (*frame.still, *frame.moving)) == 2


@pytest.mark.parametrize("keys", ["w", "1/w", "1c...w", "1c...2/w", "1c...4/w"])
def test_the_steps_after_w_tell_what_becomes_of_your_entry(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *("pagedown" if key == "." else key for key in keys))

    assert it.player.actions[-1][1].text == "Kim"
    assert any("Kim's entry" in beat.sentence for beat in it.player.show.beats[:2])


def test_the_last_step_says_that_w_commits_an_older_terms_entry() -> None:
    it = at_first("ann-buys", "custom")
    it.player.go(1)
    press(it, "1", "c")
    it.player.go(99)
    assert it.player.show.beats[-2].reason.startswith("For safety, an older")
    assert scene_of(it).reason == "A new leader commits older entries only together with a new entry."
    assert it.view().keys == (("w", "write"), ("PageDown", "next buyer"))

    press(it, "w")
    it.player.go(99)
    assert (it.player.state().leader().commit_index, scene_of(it).reason) == (
        2,
        "The cluster has lost no committed entry.",
    )


@pytest.mark.parametrize(
    ("name", "keys", "reason"),
    [
        ("crash-any-node", "w1/w", "Mia is a new buyer."),
        ("two-leaders", "4w", "Kim is a new buyer."),
    ],
)
def test_the_first_caption_about_the_teachers_entry_says_whose_it_is(name: str, keys: str, reason: str) -> None:
    it = at_first(name, "custom")
    press(it, *keys)
    assert reason in scene_of(it).reason


@pytest.mark.sample
@pytest.mark.parametrize("name", ["3-ann-buys", "4-promise", "5-crash-any-node", "6-two-leaders"])
def test_at_each_step_the_first_caption_after_w_is_about_your_entry(name: str) -> None:
    for step in steps(name):
        it = at_step(parts()[name], step)
        press(it, "w")
        if given(it):
            assert "Kim" in scene_of(it).sentence, step


def test_a_deleted_entry_is_as_large_as_the_entry_that_replaces_it() -> None:
    frame = LectureDrawing(DARK).frame(at_first("two-leaders", "log.drop").view())
    shapes = {it.key: it for it in frame.still}

    assert shapes["n2 deleted 2"].height >= shapes["n2 entry 2 2"].height - 1
    assert shapes["n2 deleted 2"].x + shapes["n2 deleted 2"].width < shapes["n2 disc"].x


def test_the_live_question_does_not_shrink_the_picture_if_the_leader_is_in_the_middle() -> None:
    it = at_step(parts()["5-crash-any-node"], 0)
    press(it, "1", "c", "pagedown", "pagedown")
    scene = scene_of(it)
    roles = ["follower", "follower", "leader", "follower", "follower"]
    rows = tuple(replace(row, role=role) for row, role in zip(scene.after.rows, roles, strict=True))
    scene = replace(scene, after=replace(scene.after, rows=rows, bars=()))
    question = next(beat.question for beat in at_first("crash-any-node", "custom").player.show.beats if beat.question)

    frames = [LectureDrawing(DARK).frame(LectureScreen(replace(scene, question=asked))) for asked in (None, question)]

    assert frames[0].still == frames[1].still


def test_the_progress_bar_continues_after_an_action() -> None:
    it = at_first("crash-any-node", "elect.win")
    press(it, *"2c")

    marks = [shape for shape in LectureDrawing(DARK).frame(it.view()).moving if shape.key.startswith("beat")]
    assert max(marks, key=lambda mark: mark.height).key == "beat 4"


def test_after_the_leaders_crash_the_node_with_the_shortest_timer_starts_the_election() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"1c")

    timers = {row.name: row.timer for row in scene_of(it).after.rows if row.timer}
    assert list(timers) == ["n2", "n3", "n4", "n5"]
    assert it.player.show.beats[1].sentence.startswith(f"{min(timers, key=timers.get)} asks")


def test_a_candidate_that_can_ask_again_has_a_clock_like_the_followers() -> None:
    it = at_step(parts()["9-new-entry-saves"], 0)
    press(it, *"1c", "pagedown", "pagedown", *"5r")

    timed = {row.name: row.role for row in scene_of(it).after.rows if row.timer}
    assert timed == {"n2": "candidate", "n3": "follower", "n5": "follower"}


@pytest.mark.parametrize("keys", ["1c", "1/", "2c", "3c", "5c", "5/", "1c2c", "1c3c", "1c4r"])
@pytest.mark.sample
def test_the_shortest_arc_never_belongs_to_a_timer_that_restarts_or_runs_out_later(keys: str) -> None:
    name = "5-crash-any-node"
    for step in steps(name):
        it = at_step(parts()[name], step)
        press(it, *keys)
        show = it.player.show
        for number in range(len(show.beats)):
            rows = [row for row in show.act(number).end.rows if row.timer and not row.is_dim]
            later = (show.timeline.event(at) for at in show.timeline.postings("BecameCandidate"))
            starts = [event for event in later if event.at_us > show.clock_us(number)]
            first = [event.node for event in starts if event.at_us == starts[0].at_us]
            assert not rows or min(rows, key=lambda row: row.timer).name in first, (step, number)


@pytest.mark.parametrize("keys", ["2c3c4c", "1c...4/w..1r", "1/w....x", "1c..2c..3c.........1r"])
def test_no_log_of_the_live_scene_has_a_buyer_twice(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *("pagedown" if key == "." else key for key in keys))

    for node in it.player.lane.state().nodes.values():
        assert len({entry.text for entry in node.log}) == node.log.last_index


def test_the_caption_names_an_older_entry_that_is_filled_on_a_cut_off_node() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, "w", "1", "c", *["pagedown"] * 2, "4", "/", "w", *["pagedown"] * 2)

    assert (scene_of(it).sentence, scene_of(it).reason) == (
        "n3 commits Mia's entry.",
        "Kim's entry is committed, too. But nobody has told Kim, so Kim must ask again for the ticket.",
    )


def test_a_question_mark_starts_no_search_in_the_list_of_scenes() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, "s", "?")
    assert it.view().titles == ("Crash any node you like",)


def test_the_caption_says_why_the_entry_of_a_cut_off_node_is_filled() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, "w", "5", "/", "pagedown")

    assert scene_of(it).reason.endswith("But n5 can't know about the commit.")


def test_the_captions_explain_why_the_old_leader_wins_again() -> None:
    it = at_first("two-leaders", "custom")
    press(it, "4", "c", "pagedown", "x")

    said = " ".join(beat.reason for beat in it.player.show.beats)
    assert "n3's vote requests never reached n1 and n2." in said
    assert "n1 no longer leads, so Bob must ask again." in said
    assert "hasn't heard of term 3, so it starts only term 2." in said
    assert "Nobody has won terms 3 and 4." in said
    assert "n1 has a newer log than n5" in said


def test_no_candidate_appears_in_the_live_scene_without_a_word() -> None:
    show = at_first("crash-any-node", "custom").player.show
    for number, beat in enumerate(show.beats):
        assert all(it.name in beat.sentence + beat.reason for it in show.act(number).end.rows if it.role == "candidate")


def test_a_buyer_whose_entry_another_leader_has_committed_must_ask_for_the_ticket() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, "1", "/", "n", "n", "n", "w", "n", "n", "x", "n")

    assert scene_of(it).reason.endswith("Ann's entry is committed. To get the ticket, Ann must ask again.")


def test_the_commit_of_an_older_entry_names_the_leaders_own_term() -> None:
    it = at_first("not-committed", "entry.copy")
    press(it, "w", "n", "n")

    assert "own term" in scene_of(it).reason


def test_no_confirmation_flies_out_of_a_crashed_node() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, *"2c")
    act = it.player.show.act(1)

    assert [flight.source for flight in act.flights] == ["n3"]
    assert act.start.bars[0].counted == ("n1", "n2")


def test_a_buyer_stays_in_the_picture_when_her_leader_crashes() -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, "1", "c")
    assert [(client.name, client.words) for client in it.player.show.act(0).end.waiting] == [("Ann", "must ask again")]


@pytest.mark.parametrize(
    ("name", "kind", "keys"),
    [
        ("members-both", "entry.wait", "n 1 c n x n"),
        ("members-both", "fault", "n"),
        ("members-at-once", "conf.new", "n 3 c"),
    ],
)
def test_no_node_loses_its_vote_just_because_a_leader_has_gone(name: str, kind: str, keys: str) -> None:
    it = at_first(name, kind)
    press(it, *keys.split())

    assert it.player.show.beats[it.player.beat].is_about("down.term", "fault")
    assert not any(row.is_learner for row in it.player.show.act(it.player.beat).end.rows)


def test_the_caption_says_that_a_higher_term_came_in_an_answer() -> None:
    it = at_step(lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[11], 5)
    press(it, "1", "c", "n", "x", "n")

    assert scene_of(it).sentence == "n3 sees a higher term in n2's answer and steps down."


@pytest.mark.parametrize(
    ("name", "kind", "labels"),
    [
        ("members-at-once", "conf.new", ["2 of 3 must confirm"]),
        ("members-both", "conf.joint", ["1 of 3 old voters confirmed", "1 of 3 new voters confirmed"]),
    ],
)
def test_the_bars_of_a_membership_change_say_what_they_count(name: str, kind: str, labels: list[str]) -> None:
    assert [bar.label for bar in scene_of(at_first(name, kind)).after.bars] == labels


def test_the_commit_of_the_new_list_is_a_step_of_its_own() -> None:
    it = at_first("members-at-once", "conf.new")
    press(it, "n")

    assert 'commits "new"' in scene_of(it).sentence


def test_slow_messages_stay_in_the_picture() -> None:
    assert [it.flight.target for it in scene_of(at_first("ann-buys", "entry.send")).flying] == ["n4", "n5"]


@pytest.mark.parametrize("steps", [1, 2, 3])
def test_page_down_shows_the_actions_again_after_page_up(steps: int) -> None:
    it = at_first("promise", "elect.win")
    press(it, "w", "2", "c")
    before = it.view(), it.player.actions
    press(it, *["pageup"] * steps, *["pagedown"] * steps)

    assert (it.view(), it.player.actions) == before


@pytest.mark.parametrize(("keys", "count"), [(["u"], 0), (["2", "c", "u"], 0), (["2", "c"], 1)])
def test_undo_or_another_action_ends_an_action_that_page_up_has_left(keys: list[str], count: int) -> None:
    it = at_first("promise", "elect.win")
    press(it, "w", "pageup", *keys)
    assert it.view().message != "There is nothing to undo."

    press(it, "pagedown")
    assert len(it.player.actions) == count


@pytest.mark.parametrize("keys", ["3cw1c...w", "1c..w4/...w"])
def test_the_caption_says_why_a_buyer_with_a_committed_entry_has_no_ticket(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *("pagedown" if key == "." else key for key in keys))

    reasons = [beat.reason for beat in it.player.show.beats]
    assert "Kim's entry is committed, too. But nobody has told Kim, so Kim must ask again for the ticket." in reasons


def test_a_node_with_a_short_log_gets_the_entry_while_the_others_replace_theirs() -> None:
    player = at_first("not-committed", "log.drop").player
    act = player.show.act(player.beat)

    assert [it.target for it in act.flights] == ["n2", "n3", "n4"]
    assert [row.log[0].text for row in act.end.rows] == ["x=Ann", *["x=Bob"] * 4]


def test_only_the_rule_of_a_scene_has_a_frame() -> None:
    part = parts()["3-ann-buys"]
    steps = range(len(part.begin().show.beats))
    frames = [LectureDrawing(DARK).frame(at_step(part, step).view()) for step in steps]

    assert [step for step in steps if any(it.key == "title frame" for it in frames[step].moving)] == [steps[-1]]


@pytest.mark.parametrize("name", ["1-two-owners", "4-promise"])
def test_the_help_lists_the_keys_of_a_remote_control_in_large_letters(name: str) -> None:
    it = at_step(parts()[name], 1)
    it.press("?")
    shapes = LectureDrawing(DARK).frame(it.view()).moving
    sizes = {shape.text: shape.size for shape in shapes if isinstance(shape, Text) and shape.key.startswith("key")}

    assert {"PageDown", "PageUp", "F5", "End"} <= set(sizes)
    assert min(sizes.values()) >= 32


def test_the_highlight_of_a_chosen_node_does_not_touch_the_options() -> None:
    it = at_first("crash-any-node", "ask")
    it.press("2")
    frame = LectureDrawing(DARK).frame(it.view())
    boxes = {shape.key: shape for shape in (*frame.still, *frame.moving) if isinstance(shape, Box)}

    assert boxes["row"].x > boxes["option 0"].x + boxes["option 0"].width


def test_a_candidate_with_another_list_is_not_dashed_and_the_captions_name_its_list() -> None:
    it = at_step(parts()["12-members-both"], 13)
    press(it, "1", "c")
    show = it.player.show

    assert not any(show.act(step).end.row("n2").is_learner for step in range(2, 7))
    assert [show.beats[step].reason for step in (2, 4, 8)] == [
        "n2 needs majorities of the old and the new voters. But n3, n4 and n5 use another list.",
        "Nobody has won term 3. n3 needs a majority of n3, n4 and n5. But n2 uses another list.",
        "A leader that sees a higher term must step down. n2 counts itself as a voter, but n3 doesn't count it.",
    ]
    assert "n3 adds an empty entry" in show.beats[5].reason


def test_two_candidates_behind_a_partition_keep_the_bar_that_lacks_votes() -> None:
    it = at_first("members-both", "conf.yes")
    press(it, "3", "c")
    show = it.player.show

    shapes = Drawing(DARK).painting(show.act([beat.kind for beat in show.beats].index("elect.split")).end).shapes()

    labels = [shape.text for shape in shapes if shape.key.startswith("bar") and shape.key.endswith("label")]
    assert labels == ["n4: 0 of 3 old voters", "n5: 0 of 3 old voters"]


def test_a_split_vote_names_the_nodes_that_refuse_because_of_their_logs() -> None:
    part = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[5]
    it = at_step(part, 4)
    press(it, "1", "w", "4", "c", "pagedown", "pagedown", "x")

    show = it.player.show
    step = [beat.kind for beat in show.beats].index("elect.split")
    assert show.beats[step].reason == 'n1 and n2 have newer logs than n3 and n5, so they answer "no".'
    assert show.act(step).end.refused == ("n1", "n2")


@pytest.mark.parametrize("key", ["c", "z"])
def test_a_step_shows_the_entries_that_arrive_after_their_sender_has_stopped(key: str) -> None:
    it = at_first("ann-buys", "entry.send")
    press(it, "1", key, "pagedown")

    scene = scene_of(it)
    assert (scene.sentence, scene.reason) == ("n4 and n5 get `x=Ann` from n1.", "n1 sent `x=Ann` before it stopped.")
    assert all(row.log and row.term == 1 for row in scene.after.rows)


def test_a_label_names_the_entries_that_have_left_the_picture() -> None:
    it = at_first("crash-any-node", "custom")
    labels = []
    for _ in range(5):
        labels += [shape.text for shape in LectureDrawing(DARK).frame(it.view()).still if shape.key == "columns"]
        press(it, "w")

    assert (labels[0], labels[-1]) == ("entry", "Entry 1 isn't shown.")


def acted(scene: int, step: int, keys: str) -> Presenter:
    """Return the lecture after some keys. A dot means PageDown."""
    it = at_step(list(parts().values())[scene - 1], step - 1)
    for key in keys:
        it.press("pagedown" if key == "." else key)
        it.player.finish()
    return it


def test_a_win_shows_and_names_its_voters_if_the_election_began_before_the_action() -> None:
    scene = scene_of(acted(2, 3, "1c."))

    assert scene.sentence == "n3 becomes the leader of term 1."
    assert scene.reason == "n1 had voted before the failure, so this vote still counts."
    assert [set(bar.counted) for bar in scene.after.bars] == [{"n1", "n2", "n3"}]

    scene = scene_of(acted(2, 3, "1c2c."))
    assert scene.reason == "n1 and n2 had voted before the failure, so their votes still count."

    scene = scene_of(acted(2, 3, "5c."))
    assert scene.reason == "n1 and n2 have voted for n3. 3 of 5 votes are a majority."
    assert [(it.voter, it.text) for it in scene.after.arrows()] == [("n1", YES), ("n2", YES)]


def test_a_candidate_also_asks_a_crashed_node() -> None:
    it = acted(6, 5, "4c.")

    assert [flight.target for flight in it.player.show.act(it.player.beat).flights] == ["n4", "n5"]
    assert [arrow.voter for arrow in scene_of(it).after.arrows()] == ["n4", "n5"]


def test_a_node_that_restarts_does_not_answer_a_request_that_it_has_missed() -> None:
    it = acted(6, 5, "4c..w.x")
    assert "n5 won't win term 4." in scene_of(it).reason

    press(it, "4", "r")
    assert "n5 becomes the leader of term 4." not in [beat.sentence for beat in it.player.show.beats]


def test_the_caption_says_why_ann_has_no_ticket_after_your_entry_commits_hers() -> None:
    scene = scene_of(acted(8, 11, "w.."))

    assert scene.after.tickets == ("a=Kim",)
    assert scene.reason.endswith("also commits `x=Ann`. Nobody has told Ann, who must ask again.")


def test_the_nodes_whose_copies_make_an_entry_safe_are_not_pale() -> None:
    assert not any(row.is_dim for row in scene_of(acted(3, 8, "")).after.rows)


@pytest.mark.parametrize("keys", [["end"], ["pagedown", "end"]])
def test_the_last_picture_has_no_rule_of_a_later_scene(keys: list[str]) -> None:
    it = Presenter(list(parts().values()))
    it.go(8)
    it.player.go(len(it.player.show.beats) - 1)
    press(it, *keys)

    assert it.view().rules == tuple(enumerate((part.rule for part in it.parts[:9]), 1))


@pytest.mark.parametrize("start", [1, 10])
@pytest.mark.parametrize("number", [1, 5, 8, 10, 12])
@pytest.mark.parametrize("before", ["", "o"])
def test_a_number_in_the_list_opens_the_scene_with_this_number(start: int, number: int, before: str) -> None:
    scenes = list(parts().values())
    it = Presenter(scenes)
    it.go(3 if before else start - 1)
    press(it, *before, "s", *str(number))

    assert it.part is scenes[number - 1]
    assert not it.is_listing
    assert it.parts == scenes


@pytest.mark.parametrize("key", ["pagedown", "pageup"])
def test_the_run_without_a_rule_ends_at_the_step_where_it_began(key: str) -> None:
    scenes = list(parts().values())
    it = Presenter(scenes)
    it.go(7)
    it.player.go(5)
    press(it, "o")
    press(it, *[key] * (len(it.player.show.beats) if key == "pagedown" else 1))

    assert (it.part.name, it.player.beat, it.parts) == ("not-committed", 5, scenes)
    assert it.view().message == "The rule is on again."


@pytest.mark.parametrize(
    ("scene", "step", "keys"), [(3, 3, "1c"), (6, 5, "x"), (5, 1, "2c3c4cw2r1c"), (5, 1, "2c3c4cw1c")]
)
def test_a_caption_says_why_a_buyer_must_ask_again(scene: int, step: int, keys: str) -> None:
    show = acted(scene, step, keys).player.show
    ((buyer, reason),) = [
        (it, beat.reason) for at, beat in enumerate(show.beats) for it in show.act(at).end.waiting if it.has_left
    ]

    cause = "no longer leads, so" if keys == "x" else "crashed before it had enough confirmations to commit. So"
    assert f"{buyer.node} {cause} {buyer.name} must ask again." in reason


@pytest.mark.sample
@pytest.mark.parametrize(
    ("keys", "uncollected"),
    [("1c..w4/..w", []), ("1c..w4/..w..", ["Kim"]), ("1c..w4/..w...x.", ["Kim"]), ("4c....", [])],
)
def test_a_committed_entry_without_an_answer_counts_as_an_uncollected_ticket(keys: str, uncollected: list[str]) -> None:
    frame = LectureDrawing(DARK).frame(acted(5, 1, keys).view())

    labels = [it.text for it in frame.moving if isinstance(it, Text) and it.text.endswith(" (not told)")]
    assert labels == [f"{name} (not told)" for name in uncollected]


def test_after_a_repair_the_restores_row_order_to_their_places() -> None:
    it = at_first("crash-any-node", "custom")
    orders = []
    for keys in ("3/n", "x", "2c", "4/"):
        press(it, *keys)
        orders.append("".join(row.name[1] for row in scene_of(it).after.rows))

    assert orders == ["12453", "12345", "12345", "12354"]


@pytest.mark.parametrize("keys", ["2zw", "2c3c4c2rw"])
def test_the_rule_of_the_live_scene_is_a_step_of_its_own(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *keys)
    it.player.go(99)
    last = it.view()
    while not it.view().is_rule:
        press(it, "pagedown")
    assert (scene_of(it).reason, it.view().message) == ("", "")

    press(it, "pageup")
    assert it.view() == last


def test_after_the_last_step_the_teacher_gets_keys_and_the_picture_stays() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"2c")
    it.player.go(99)
    last = scene_of(it)
    press(it, "pagedown")

    assert (scene_of(it).after, it.view().message) == (last.after, "")
    assert [key for key, _ in it.view().keys] == ["1-5", "c", "PageDown"]


@pytest.mark.parametrize("keys", ["/Lw", "2zw", "2c3c4c2rw"])
def test_after_any_action_in_the_live_scene_the_keys_appear_before_the_rule(keys: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *keys)
    it.player.go(99)

    assert not it.view().is_rule
    assert ("c", "crash") in it.view().keys
    press(it, "pagedown")
    assert it.view().is_rule


@pytest.mark.sample
@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ("1r", "n1 is already running."),
        ("1z1r", "n1 hasn't crashed, so you can't restart it."),
        ("1c1c", "n1 has already crashed."),
        ("1c1z", "n1 has already crashed."),
    ],
)
def test_a_key_that_does_not_fit_the_node_gets_a_whole_sentence(keys: str, message: str) -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *keys)

    assert it.view().message == message


@pytest.mark.parametrize(
    ("scene", "step", "keys", "is_cut"),
    [(3, 8, "/Lw", True), (3, 8, "2c", False), (5, 1, "/L", True), (5, 1, "2z", False), (5, 1, "2c3c4c", False)],
)
def test_the_last_step_offers_a_repair_exactly_if_the_network_is_cut(
    scene: int, step: int, keys: str, is_cut: bool
) -> None:
    it = acted(scene, step, keys)
    it.player.go(99)
    if it.offers.next_question():
        press(it, "pagedown")

    assert it.view().keys[-1][0] == "PageDown"
    assert (("x", "repair") in it.view().keys) == is_cut


def test_the_first_page_up_closes_the_list_of_rules_after_a_live_scene() -> None:
    live = next(it for it in parts().values() if it.is_live and it.rule)
    it = at_step(live, 0)
    press(it, "1", "c")
    while not it.shows_rules:
        it.player.finish()
        it.press("pagedown")

    it.press("pageup")

    assert not it.shows_rules


def test_an_entry_that_is_committed_together_with_the_previous_entry_does_not_wait_again() -> None:
    show = acted(5, 1, "2c3c4cww2r").player.show
    number = [it.sentence for it in show.beats].index("n1 commits Mia's entry, too.")

    assert show.lead_in(number) == ""
    assert show.act(number).start == show.act(number).end


def test_a_scene_from_the_list_begins_with_its_title_slide() -> None:
    it = Presenter(list(parts().values()))
    press(it, "s", "3")
    assert it.view().slide == ("Ann buys a seat", "Scene 3 of 9")

    press(it, "pagedown")
    assert scene_of(it).beat == 0


def test_all_candidates_that_will_lose_are_named() -> None:
    assert "n3 and n5 won't win term 5." in scene_of(acted(6, 5, "4c..w.w..x")).reason


@pytest.mark.parametrize(("node", "leads"), [("1", True), ("4", True), ("2", False)])
def test_the_keys_of_a_chosen_node_offer_w_exactly_if_this_node_leads(node: str, leads: bool) -> None:
    assert (("w", "write") in acted(6, 5, node).view().keys) == leads


def test_without_a_majority_one_step_tells_all_repeated_elections() -> None:
    beats = acted(6, 5, "4c").player.show.beats

    assert [it.kind for it in beats] == ["fault", "elect.start", "elect.lost", "elect.again", "stays"]
    assert beats[3].reason.startswith("Nobody has won terms 3, 4 and 5.")


@pytest.mark.parametrize(
    ("scene", "step", "keys", "hints"),
    [
        (6, 5, "4c", "1-5 r x u PageDown"),
        (5, 2, "1c...2c3c.", "1-5 c r u PageDown"),
        (5, 2, "1c...2c3c....", "1-5 c r u PageDown"),
        (5, 1, "2z3z4z", "1-5 c z u PageDown"),
        (5, 1, "2c3c", ""),
        (5, 1, "2c3c4c", ""),  # The question comes first.
    ],
)
def test_without_a_majority_the_keys_that_help_appear_at_once(scene: int, step: int, keys: str, hints: str) -> None:
    assert [key for key, _ in acted(scene, step, keys).view().keys] == hints.split()


def test_the_picture_and_the_sentence_name_the_nodes_in_both_majorities() -> None:
    view = acted(4, 14, "").view()
    labels = [it.text for it in LectureDrawing(DARK).frame(view).still if it.key.startswith("frame n")]

    assert view.scene.sentence == "n2 and n3 are in both majorities."
    assert " ".join(labels) == "n2 is in both frames. n3 is in both frames."


def lines_at(scene: str, step: int) -> dict[str, Path]:
    frame = LectureDrawing(DARK).frame(at_step(parts()[scene], step - 1).view())
    return {it.key: it for it in (*frame.still, *frame.moving) if isinstance(it, Path)}


def test_a_request_and_its_refusal_are_two_separate_arrows() -> None:
    request, answer = (it for key, it in lines_at("7-repair", 7).items() if key.endswith(" way") and key != "n3 way")

    assert request.line != answer.line
    assert abs(request.points[1] - answer.points[-1]) >= 40
    assert abs(request.points[-1] - answer.points[1]) >= 40


@pytest.mark.parametrize("step", [3, 5])
def test_the_partition_line_begins_at_the_margin_if_no_bar_is_in_its_way(step: int) -> None:
    assert lines_at("6-two-leaders", step)["cut 2"].points[0] == 72


def test_live_captions_name_a_rival_and_say_that_no_side_has_a_majority() -> None:
    it = at_step(scenario_part("symmetric-partition", "7s"), 0)
    it.player.go(len(it.player.show.beats) - 1)

    press(it, "4", "c", "n")
    assert it.player.show.beats[it.player.beat].reason.endswith("n2 starts an election, too.")

    press(it, "n", "n", "/", "1", "2", "enter")
    assert it.player.show.beats[it.player.beat].reason.startswith("No part of the network has enough running nodes")


def test_an_election_that_a_crash_interrupts_gets_its_result() -> None:
    it = at_step(scenario_part("split-vote"), 1)
    press(it, "2", "c")

    result = it.player.show.beats[1]
    assert result.sentence == "Nobody wins term 1."
    assert result.reason == "n1 has 2 of 4 votes. n4 has 2 of 4 votes. n2 voted before it crashed."


def false_confirmations(show: Show) -> list[tuple[str, str]]:
    """Return the sentence and the node for each confirmation in a bar whose node lacks the entry in that picture."""
    found = []
    for number, beat in enumerate(show.beats):
        for picture in (show.act(number).start, *(it for _, it in show.movement(number).landings)):
            terms = {row.name: it.term for row in picture.rows for it in row.log if it.index == picture.lit}
            rows = [row.name for row in picture.rows if row.snapshot < picture.lit]
            for bar in (it for it in picture.bars if "confirmed" in it.label and it.node in terms):
                found += [(beat.sentence, it) for it in bar.counted if it in rows and terms.get(it) != terms[bar.node]]
    return found


@pytest.mark.parametrize(
    ("name", "step", "keys"),
    [
        ("symmetric-partition", 9, "1 w 4 c n x n n n n / 1 3 enter w"),  # n1 must delete first.
        (BUSY_CRASH, 9, "5 z n n 2 / / 3 5 enter 3 w"),  # n4 must catch up first.
    ],
)
def test_a_follower_with_another_log_does_not_confirm_too_early(name: str, step: int, keys: str) -> None:
    it = at_step(scenario_part(name), step)
    for key in keys.split():
        press(it, key)
        it.player.finish()

    assert false_confirmations(it.player.show) == []
    assert [bar.label for bar in scene_of(it).after.bars] == ["reaches 2 of 5 nodes"]


def test_after_random_actions_each_node_that_confirms_an_entry_has_it(full: bool) -> None:
    part = scenario_part("symmetric-partition")
    for seed in range(60 if full else 3):
        part.begin().leave_actions()
        it, dice = at_step(part, 9), Random(seed)
        for _ in range(3):
            a, b = dice.sample("12345", 2)
            press(it, *dice.choice([("x",), (a, "c"), (a, "r"), ("/", a, b, "enter")]))
            it.player.go(it.player.beat + dice.randrange(5))
            press(it, "w")
            assert false_confirmations(it.player.show) == [], seed


def test_figure_8_counts_the_copies_of_the_old_entry() -> None:
    (bar,) = scene_of(at_step(scenario_part("figure-8"), 13)).after.bars
    assert (bar.is_open, bar.label) == (False, "3 of 5 have the old entry")


def test_an_action_does_not_repeat_the_authors_result_of_an_election() -> None:
    it = at_step(scenario_part("split-vote"), 6)
    press(it, "3", "c")
    assert "Nobody wins term 1." not in [beat.sentence for beat in it.player.show.beats]


def test_a_crashed_voter_has_no_arrow() -> None:
    it = at_step(scenario_part("split-vote"), 1)
    press(it, "2", "c")
    assert [arrow.voter for arrow in it.player.show.act(1).end.arrows()] == ["n3"]


def test_the_reason_of_a_crash_gets_no_third_sentence() -> None:
    it = at_step(scenario_part("symmetric-partition"), 9)
    press(it, "1", "w", "4", "c")
    assert it.player.show.beats[0].reason == "4 of 5 nodes still run. But no part of the network has a majority."


def test_a_scenario_names_a_live_write_before_the_election_that_comes_first() -> None:
    it = at_step(scenario_part("symmetric-partition"), 5)

    press(it, "x", "2", "c", "w")

    assert scene_of(it).sentence == "You send `z=6` to n1."


def _after_the_new_leader_returns() -> Show:
    lane = recorded(open_scenario(BUSY_CRASH))
    show = Show(tell(lane.timeline))
    it = at_step(Part("busy", "Busy", lambda: Player(lane, show)), [it.kind for it in show.beats].index("entry.can"))
    for key in ("5", "/", "w", *["pagedown"] * 4, "x"):
        press(it, key)
        it.player.finish()
    return it.player.show


def test_a_leader_that_steps_down_keeps_the_label_of_its_log() -> None:
    show = _after_the_new_leader_returns()

    picture = show.act([it.kind for it in show.beats].index("down.term")).end

    assert picture.row("n5").last


def test_a_log_shows_that_it_goes_on_after_the_visible_entries() -> None:
    show = _after_the_new_leader_returns()

    picture = show.act([it.kind for it in show.beats].index("log.drop")).end

    assert "n1 newer 0" in {it.key for it in Drawing(DARK).painting(picture).shapes()}


def test_the_cross_of_a_crashed_leader_moves_with_its_node() -> None:
    it = at_first("who-leads", "fault")
    scene = replace(scene_of(it), before=it.player.show.shown_before(it.player.beat), change=0.6)

    shapes = {shape.key: shape for shape in Drawing(DARK).nodes(scene).still}

    assert shapes["n3 badge"].x - shapes["n3 disc"].x < shapes["n3 disc"].radius


def test_the_clock_of_a_candidate_runs_down_before_it_disappears() -> None:
    show = scenario_part("leader-crash").begin().show
    number = [it.kind for it in show.beats].index("elect.start")

    before, after = show.shown_before(number), show.act(number).start

    assert 0 < after.row("n5").timer < 0.01 < after.row("n1").timer < before.row("n1").timer


def test_a_reader_hears_what_happens_if_the_old_leader_steps_down() -> None:
    it = at_step(list(parts().values())[12], 3)

    press(it, "x")

    assert "refuses Dan's read" in it.player.show.beats[1].reason


@pytest.mark.parametrize("key", ["pageup", "pagedown"])
def test_a_scenario_in_the_middle_of_the_lecture_leads_back_to_the_same_step(key: str) -> None:
    it = Presenter(list(parts().values()), lambda: [scenario_part("leader-crash")])
    it.go(5)
    it.player.go(3)
    press(it, "s", *"leader-cr", "enter")
    assert "return to the lecture" in it.view().message

    while it.part.name == "leader-crash":
        press(it, key)

    assert (it.at, it.player.beat) == (5, 3)


def test_a_sent_entry_leaves_its_arrows_in_the_still_picture() -> None:
    scene = scene_of(at_step(scenario_part("leader-crash"), 1))

    assert len(scene.arrived) == 4
    assert Drawing(DARK).nodes(scene).moving


def after(scene: int, step: int, keys: str) -> Scene:
    """Return the picture after some keys. The key ">" is PageDown."""
    it = at_step([*parts().values()][scene - 1], step - 1)
    press(it, *keys.replace(">", "pagedown").split())
    return scene_of(it)


@pytest.mark.parametrize(("step", "forgets"), [(9, True), (1, False)])
def test_a_restart_forgets_the_commits_if_there_are_any(step: int, forgets: bool) -> None:
    assert ("forgets which entries are committed" in after(3, step, "2 c 2 r").reason) == forgets


def test_the_progress_bar_is_not_full_while_a_live_scene_goes_on() -> None:
    scene = after(5, 1, "1 c > > >")

    assert scene.progress_place == len(scene.progress_terms) - 2


def test_the_frame_of_a_crashed_leader_has_a_label_if_a_buyer_waits_in_another_row() -> None:
    assert after(6, 5, "4 c").after.frames == (("The leader has crashed.", ("n4",)),)


def test_a_slow_message_is_gone_when_its_receiver_has_the_entry() -> None:
    scene = after(5, 1, "1 c > > > w > > / L w > > > > x > > > > >")

    assert (scene.sentence, scene.flying) == ("n4 deletes Mia's entry.", ())


def test_a_vote_that_the_winner_does_not_need_has_a_label() -> None:
    assert after(2, 16, "").after.late_voters == ("n2",)


def test_after_late_restarts_the_captions_explain_each_vote_and_each_copy() -> None:
    keys = "2 c 3 c 4 c w > > 1 c 5 c > 3 r 5 r"

    assert "on its way" not in after(5, 1, keys).reason  # The students saw the requests reach the crashed nodes.
    assert after(5, 1, keys + " >" * 8).sentence == "n5 sends Kim's entry to n2 and n3."


def test_the_last_picture_names_the_nodes_that_have_caught_up() -> None:
    assert after(3, 8, "w > > >").reason.startswith("The missing entries have reached n4 and n5.")


def test_a_waiting_reader_stays_in_the_picture_after_an_action() -> None:
    assert ("Dan", "waits") in [(it.name, it.words) for it in after(13, 4, "x").after.waiting]
    assert ("Dan", "must ask again") in [(it.name, it.words) for it in after(13, 4, "x >").after.waiting]


@pytest.mark.parametrize(
    ("scene", "step", "keys", "words"),
    [
        (3, 5, "1 c", "Just before the crash, n1 committed"),
        (3, 3, "1 z > > > > 1 z >", "confirmed the entry in term 1"),
        (13, 3, "1 c", "Dan must ask again"),
        (4, 3, "1 /", "No part of the network"),
        (2, 13, "5 c > > > > 4 c > > > >", "Too few nodes can vote"),
        (2, 13, "5 c > > > > 2 / 4 z > >", "Too few nodes can answer them, so none can win."),
        (3, 5, "1 c > > > >", "The older entries are safe"),
        (2, 12, "3 r >", "The vote requests never reached n3."),
        (6, 5, "4 c > x > > >", "So n2 must become a follower"),
    ],
)
def test_a_caption_answers_the_question_that_an_action_raises(scene: int, step: int, keys: str, words: str) -> None:
    assert words in after(scene, step, keys).reason


def test_a_buyer_with_a_ticket_does_not_have_to_ask_again() -> None:
    assert "ask again" not in after(3, 3, "1 z > > > > 1 z > >").reason


def test_the_screen_says_why_the_choice_of_a_node_moves_the_picture_on() -> None:
    it = at_first("ann-buys", "entry.yes")
    press(it, "1")
    assert "skipped ahead" in it.view().message


def test_a_write_at_a_follower_says_why_nothing_happens() -> None:
    it = at_step(parts()["3-ann-buys"], 7)
    press(it, "2", "w")
    assert not it.player.has_acted
    assert "isn't a running leader" in it.view().message


def test_the_live_scene_asks_for_the_next_crash_until_its_question_has_appeared() -> None:
    asked = after(5, 1, "4 c > >")
    assert (asked.sentence, asked.reason) == ("Can the cluster sell a ticket now?", "")
    assert after(5, 1, "4 c > > >").reason.endswith("Kim is a new buyer.")
    assert after(5, 1, "4 c > > > > > > >").sentence == "Which node should crash next?"


def test_entries_on_their_way_stay_in_the_picture_when_their_leader_crashes() -> None:
    assert [it.flight.target for it in after(3, 3, "1 c").flying] == ["n4", "n5"]


def test_the_newest_buyer_waits_beside_the_bar() -> None:
    client = after(6, 5, "1 w").after.client
    assert client is not None
    assert client.name == "Kim"


def test_a_bar_counts_voters_if_some_nodes_have_no_vote() -> None:
    assert [it.label for it in after(11, 4, "").after.bars] == ["reaches 1 of 3 voters"]


def test_the_clicker_alone_reaches_the_question_after_one_crash_of_the_teacher() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, "1", "c")

    assert any(press(it, "pagedown") or scene_of(it).question for _ in range(25))


def test_a_leader_that_is_alone_shows_its_buyer_and_no_bar_across_the_cut() -> None:
    picture = after(5, 1, "1 c > > > 4 / > > > 4 w").after

    assert not picture.bars
    assert "n4" in [it.node for it in (picture.client, *picture.waiting) if it]


def test_the_picture_shows_a_deleted_entry_whose_column_is_off_screen() -> None:
    scene = after(5, 1, "1 c > > w > > / 4 5 enter w w w > > > 1 r > > > x > > w >")
    painting = Drawing(DARK).painting(scene.after)
    shapes = draw_deleted(painting, scene.after.rows[-1], painting.y["n5"])

    assert {"Mia", "Max", "Zoe"} <= {it.text for it in shapes if isinstance(it, Text)}


def test_the_partition_line_stays_when_the_cut_off_node_crashes() -> None:
    assert after(3, 9, "1 / w 1 c").after.cuts == (1,)


def test_after_two_restarts_the_story_has_each_vote_and_sends_each_entry_once() -> None:
    beats = {it.kind: it for it in acted(5, 1, "2c3cw4c.........1c2r3r").player.show.beats}

    assert "entry.copy" not in beats
    assert beats["log.catchup"].nodes == ["n2", "n3"]
    assert beats["elect.no"].reason.endswith("A yes from n2 won't be enough.")


def test_a_leader_has_no_crown_in_the_term_that_makes_it_step_down() -> None:
    show = acted(6, 5, "x").player.show
    events = ((at, show.timeline.event(at)) for at in show.timeline.postings("TermAdvanced"))
    position = max(at for at, it in events if it.node == "n1")

    assert [it.name for it in Stage(show.timeline, Commits()).rows_at(position, ()) if it.role != "follower"] == ["n4"]


def test_a_message_stays_in_the_picture_until_the_next_step_shows_its_conflict() -> None:
    act = acted(5, 1, "1c...w../Lw....x....").player.show.act(0)
    assert [it.target for it in act.flights if it.stays] == ["n4"]


def test_a_repair_does_not_blame_lost_requests_if_a_rival_has_won() -> None:
    assert "never reached" not in after(3, 10, "1 / w 1 c > > x").reason


def test_no_waiting_buyer_is_forgotten() -> None:
    assert [it.words for it in after(6, 5, "1 w > 4 c").after.waiting] == ["waits with Kim"]
    assert "Bob and Kim must ask again" in after(6, 5, "1 w > 4 c > x >").reason


def test_pagedown_sends_the_buyer_that_finishes_a_what_if() -> None:
    it = acted(3, 3, "1c")
    it.player.go(99)
    press(it, "pagedown", "pagedown")
    assert "`a=Kim`" in scene_of(it).sentence


def test_a_candidates_refusal_covers_no_other_node() -> None:
    picture = after(6, 8, "1 w > 4 z > > x > > >").after
    painting = Drawing(DARK).painting(picture)
    (label,) = [it for it in draw_refusal(painting, picture.rows[-1], painting.y["n5"]) if isinstance(it, Text)]

    assert abs(label.y - painting.y["n5"]) < 20


def test_home_leaves_all_changes_of_a_what_if() -> None:
    it = acted(3, 3, "1c.2c")
    press(it, "home")
    assert (it.player.has_acted, it.player.beat) == (False, 2)


@pytest.mark.parametrize(("keys", "is_revealed"), [("2c", False), ("...2c", True)])
def test_home_returns_to_a_question_as_the_teacher_left_it(keys: str, is_revealed: bool) -> None:
    it = acted(6, 6, keys)
    press(it, "home")
    assert scene_of(it).question
    assert scene_of(it).is_revealed == is_revealed


@pytest.mark.parametrize(("short", "keys"), [(False, (("s", "extra scenes, from scene 10 on"),)), (True, ())])
def test_the_last_slide_names_the_extra_scenes(short: bool, keys: tuple) -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=short))
    press(it, "end")
    assert it.view().keys == keys


def test_a_second_cut_in_the_same_place_changes_nothing() -> None:
    it = acted(6, 5, "/")
    press(it, "enter")
    assert (it.player.has_acted, it.view().message) == (False, "The network is already cut there.")


def test_a_waiting_buyer_stays_in_the_last_picture_of_a_what_if() -> None:
    picture = after(3, 9, "1 / w > > >").after
    assert ([it.name for it in picture.waiting], picture.bars) == (["Kim"], ())


def test_an_election_that_fails_after_a_crash_names_the_refusal() -> None:
    assert "n3 refused because of n5's older log." in after(4, 7, "2 c >").reason


def test_home_also_undoes_the_changes_in_the_live_scene() -> None:
    it = acted(5, 1, "3c.2c")
    assert "Home" in it.view().heading

    press(it, "home")
    assert (it.player.has_acted, it.player.beat) == (False, 0)


def test_a_scene_without_its_rule_gets_no_tile_of_its_own() -> None:
    it = acted(8, 13, "os")

    assert (it.view().total, it.view().chosen) == (1, 0)


@pytest.mark.parametrize(("key", "framed"), [("1", [("n1",)]), ("2", [])])
def test_only_the_crash_of_the_leader_gets_a_frame(key: str, framed: list[tuple[str]]) -> None:
    it = at_step(parts()["3-ann-buys"], 4)

    press(it, key, "c")

    assert [nodes for _, nodes in it.player.show.act(0).end.frames] == framed


def test_a_node_is_not_just_in_time_for_an_election_that_is_over() -> None:
    scene = after(2, 7, "3 z > > > 3 z")

    assert scene.sentence == "n3 runs again."
    assert "vote request is still on its way" not in scene.reason


def test_a_candidate_cannot_win_a_term_after_the_students_saw_it_lose() -> None:
    lost = "2 c > 3 c > 4 c > > > > > > 1 c > >"

    assert after(5, 1, lost).sentence == "n5 has only 1 of 5 votes."
    assert "on its way" not in after(5, 1, lost + " 2 r").reason
    assert "leader of term 2" not in after(5, 1, lost + " 2 r 3 r >").sentence


@pytest.mark.soak
def test_after_an_early_repair_the_captions_explain_the_second_entry_and_the_election() -> None:
    assert after(12, 2, "x >").sentence == 'n1 confirms "old+new", too.'
    assert after(12, 2, "x > >").sentence == 'n3 commits "old+new".'
    assert after(12, 2, "x > > >").sentence == '"old+new" is committed. So n3 adds the entry "new".'
    assert after(12, 2, "x > > > > >").reason.startswith("n1 never got the entry that removes it.")


def test_a_dashed_entry_that_the_leader_lacks_gets_no_caption_about_older_entries() -> None:
    it = at_first("crash-any-node", "custom")
    press(it, *"2c3cn4cnnnnnnn1c5c2r3r4r")
    it.player.go(99)

    assert scene_of(it).sentence.startswith("n3 leads.")
    assert "older entries" not in scene_of(it).reason


def test_a_lost_election_does_not_show_the_candidate_of_the_next_term() -> None:
    it = at_first("promise", "client.ask")
    press(it, *"1c5c")
    it.player.go([beat.kind for beat in it.player.show.beats].index("elect.lost"))

    assert max(row.term for row in scene_of(it).after.rows) == 2


@pytest.mark.parametrize("keys", ["1/", "1/w", "1/ww", "4c"])
def test_entries_keep_their_width_when_the_teacher_acts(keys: str) -> None:
    before = scene_of(acted(5, 1, "")).after.columns

    assert scene_of(acted(5, 1, keys)).after.columns == before


def test_the_timers_of_the_first_elections_stay_in_the_range_that_the_caption_names() -> None:
    timeline = parts()["2-who-leads"].begin().lane.timeline
    tries, crashes = (list(map(timeline.time_of, timeline.postings(it))) for it in ("BecameCandidate", "NodeCrashed"))

    start, first, crash, second, third = sorted({0, *tries, *crashes})
    assert all(1_000_000 <= it <= 2_000_000 for it in (first - start, second - crash, third - second))
    assert timeline.state(0).parameters.heartbeat_interval_us == 50_000


@pytest.mark.parametrize(("scene", "pressed"), [(6, ""), (4, "o")])
def test_no_box_covers_the_line_through_a_deleted_entry(scene: int, pressed: str) -> None:
    presenter = acted(scene, 1, pressed)
    presenter.player.go([beat.kind for beat in presenter.player.show.beats].index("log.drop"))
    frame = LectureDrawing(DARK).frame(presenter.view())
    keys = [it.key for it in (*frame.still, *frame.moving)]

    assert [above.split()[-1] for below, above in pairwise(keys) if below.endswith("strike")] == ["text", "text"]


@pytest.mark.parametrize("key", ["2", "/"])
def test_a_diagram_does_not_hide_the_nodes_while_the_teacher_chooses_among_them(key: str) -> None:
    presenter = Presenter(list(parts().values())[3:4])
    for _ in range(8):
        presenter.tick(60_000)
        if presenter.player.scene().after.diagram:
            break
        presenter.press("right")
    presenter.tick(60_000)
    assert presenter.view().scene.after.diagram

    presenter.press(key)

    assert not presenter.view().scene.after.diagram


@pytest.mark.parametrize("keys", ["1 z w", "1 z pagedown w"])
def test_a_buyer_stands_beside_a_paused_leader_and_gets_no_answer(keys: str) -> None:
    it = at_step(parts()["5-crash-any-node"], 0)

    press(it, *keys.split())

    scene = scene_of(it)
    assert scene.reason == "n1 is paused, so Kim gets no answer and no ticket."
    assert [one.name for one in (scene.after.client, *scene.after.waiting) if one] == ["Kim"]


def test_the_last_slide_leaves_out_skipped_scenes_and_offers_the_next_extra_scene() -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml")))
    it.show_title()
    press(it, "s", "7", "pagedown", "s", "8", "s", "1", "0", "pagedown", "end")

    assert it.view().rules == tuple((number, it.parts[number - 1].rule) for number in (1, 2, 3, 4, 5, 6, 7, 10))
    assert it.view().keys == (("s", "extra scenes, from scene 11 on"),)
    press(it, "pagedown")
    assert it.view().keys == (("PageDown", "extra scenes, from scene 11 on"),)
    press(it, "pagedown")
    assert (it.part, it.shows_rules) == (it.planned[10], False)


def test_a_clicker_reaches_the_extra_scenes_after_a_jump_to_the_last_slide() -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml")))
    it.show_title()

    press(it, "s", "9", "end", "pagedown", "pagedown")

    assert (it.part, it.shows_rules) == (it.planned[9], False)


def test_captions_name_the_old_list_and_a_candidate_without_old_votes() -> None:
    assert after(12, 1, "3 c").reason.startswith("n1 and n2 still use the old list")
    assert after(12, 1, "3 c > > >").sentence == "n4 started an election, but has no vote from an old voter."


@pytest.mark.parametrize("scene", [11, 12])
def test_a_membership_change_shows_both_lists(scene: int) -> None:
    shapes = LectureDrawing(DARK).frame(acted(scene, 1, "").view()).still
    assert {"old list: n1 n2 n3", "new list: n3 n4 n5"} <= {it.text for it in shapes if isinstance(it, Text)}


@pytest.mark.parametrize("scene", [11, 12])
def test_the_lists_of_voters_are_large_and_above_the_cluster(scene: int) -> None:
    shapes = LectureDrawing(DARK).frame(acted(scene, 1, "").view()).still
    texts = [it for it in shapes if isinstance(it, Text)]
    lists = [it for it in texts if it.key.startswith("voters ")]

    assert min(it.size for it in lists) >= 44
    assert max(it.y for it in lists) < min(it.y - it.size for it in texts if it not in lists)


def test_a_name_never_gets_the_brightness_of_its_node_while_the_node_fades() -> None:
    dark, light = (Text("n3 name", 1, 0, 0, "n3", 40, it) for it in (text_on_term(2), DARK.ink))
    assert {between([dark], [light], it / 10)[0] for it in range(11)} == {dark, light}


def test_no_remark_covers_a_deleted_entry() -> None:
    keys = {it.key for it in Drawing(DARK).nodes(scene_of(acted(3, 10, "1/w1c..1rx....."))).still}

    assert "n1 deleted" in keys
    assert "n1 remark" not in keys


def test_the_trail_of_a_slow_entry_crosses_no_remark() -> None:
    frame = Drawing(DARK).nodes(scene_of(acted(3, 10, "1/w1c..1rx....")))

    assert "n2 remark" in {it.key for it in frame.still}
    assert frame.moving
    assert not any(map(is_trail, frame.moving))


def test_only_the_step_of_a_deletion_shows_the_deleted_entry() -> None:
    show = acted(3, 3, "1/w1c..1rx....").player.show

    assert [it.kind for at, it in enumerate(show.beats) if show.act(at).end.deleted] == ["log.drop"]


def test_a_buyer_must_ask_again_only_after_the_crown_is_gone() -> None:
    it = at_first("two-leaders", "custom")
    press(it, "4", "c", "pagedown", "x")
    show = it.player.show
    step = [beat.kind for beat in show.beats].index("down.term")

    assert not show.scene(step, show.reading_ms(step)).reason
    assert show.scene(step, show.result_ms(step)).reason == "n1 no longer leads, so Bob must ask again."


def test_a_lost_election_explains_the_vote_of_a_crashed_node() -> None:
    it = acted(5, 1, "4c.2c.1c......5c.")

    assert scene_of(it).reason == "n3 has 2 of 5 votes. n5 voted before it crashed."


@pytest.mark.parametrize(("scene", "step", "entry"), [(3, 1, "x=Ann"), (6, 2, "y=Bob")])
def test_a_cut_at_a_request_keeps_the_entry_from_all_followers(scene: int, step: int, entry: str) -> None:
    it = acted(scene, step, "1/..")
    assert [row.name for row in scene_of(it).after.rows for cell in row.log if cell.text == entry] == ["n1"]

    it.press("home")
    assert it.player.beat == step - 1


def test_an_error_about_a_key_stays_out_of_the_frame_of_a_rule() -> None:
    shapes = {it.key: it for it in LectureDrawing(DARK).frame(acted(2, 99, "1r").view()).moving}

    assert shapes["message"].y > 1000
    assert "reason" in shapes


def test_each_scene_asks_a_question() -> None:
    assert [name for name, it in parts().items() if not any(beat.question for beat in it.begin().show.beats)] == []


def test_a_buyer_who_gets_the_ticket_just_before_the_crash_stays_in_the_picture() -> None:
    assert [(it.name, it.words) for it in after(5, 1, "w > 1 c").after.waiting] == [("Kim", "has a ticket")]
    assert not after(5, 1, "1 c").after.waiting


def test_a_commit_does_not_seem_to_save_entries_that_were_already_filled() -> None:
    scene = after(5, 1, "w > 1 c 2 c 3 c 4 c 5 c 1 r 2 r 3 r > > > > > > >")
    assert (scene.sentence, scene.reason) == ("n2 commits Mia's entry.", "3 of 5 nodes have confirmed entry 4.")


@pytest.mark.parametrize(
    ("keys", "words"), [("1 / w 1 c > > 1 r x > >", "message to n1 is slow"), ("w", "messages to n4 and n5 are slow")]
)
def test_the_caption_says_why_a_message_stays_on_its_way(keys: str, words: str) -> None:
    assert words in after(3, 10, keys).reason


def test_the_notes_list_each_question_with_its_answer() -> None:
    line = "Question: In scene 8, n5 won term 4. Does it win this time? Answer A: No, n5 loses."
    assert line in _shared_parts()[8].printed_notes.splitlines()


def test_no_bar_gives_away_how_many_followers_must_answer() -> None:
    show = at_first("ann-buys", "ask").player.show
    asked = [it.kind for it in show.beats].index("ask")
    assert not any(show.act(step).end.bars for step in range(asked + 1))


def test_only_without_the_commit_rule_ann_gets_a_ticket_for_the_entry_that_is_lost() -> None:
    assert after(8, 1, "o > > > > > > >").after.tickets == ("x=Ann",)
    assert not scene_of(at_first("not-committed", "log.drop")).after.tickets


def test_a_restarted_node_gets_no_message_from_before_its_restart() -> None:
    it = acted(5, 1, "2c3cw.4c.....w1c5c2r3r")

    nodes = it.player.lane.state().nodes
    assert [len(nodes[name].log.tail(9)) for name in ("n1", "n2", "n3")] == [4, 2, 2]
    assert scene_of(it).sentence == "n3 restarts."


@pytest.mark.parametrize(
    ("scene", "keys", "sentence"),
    [
        (4, "o.5c", "Earlier, a leader didn't have a committed entry."),
        (8, "o..1c", "Earlier, a leader committed an old entry too soon."),
        (13, "o..1c", "Earlier, a node answered a read with old data."),
    ],
)
def test_the_last_step_says_that_the_damage_happened_earlier(scene: int, keys: str, sentence: str) -> None:
    assert acted(scene, 1, keys).player.show.beats[-1].sentence == sentence


def test_the_shortest_random_timer_is_different_in_each_election() -> None:
    show = acted(2, 1, "").player.show
    rows = (row for step in range(len(show.beats)) for row in show.act(step).end.rows)

    assert len({it.time_left for it in rows if it.runs_out_next}) == 3


def test_the_scenario_stale_read_shows_a_stale_read_without_its_rule() -> None:
    part = scenario_part("stale-read").without

    assert part is not None
    assert "n1 answers with the old value `x=1`." in [it.sentence for it in part.begin().show.beats]


def test_the_last_caption_names_the_waiting_reader_whom_the_picture_shows() -> None:
    it = at_first("old-read", "read.ask")
    press(it, "4", "c")

    assert it.player.show.beats[-1].reason.endswith("majority. Dan still waits.")


def test_a_what_if_names_the_removed_node_that_keeps_the_cluster_without_a_leader() -> None:
    presenter = Presenter([parts()["12-members-both"]])
    presenter.go(0)

    for key in ("pagedown", "x", *["pagedown"] * 4, "w", *["pagedown"] * 10):
        presenter.press(key)
        presenter.player.finish()
        presenter._reaction_left_ms = 0

    assert "There is no leader. n1 is a candidate, but isn't in the newest list" in presenter.player.scene().sentence


def test_the_lists_of_voters_stay_if_the_teacher_acts_before_the_membership_change() -> None:
    it = at_step(next(part for part in parts().values() if part.name == "members-at-once"), 0)

    press(it, "1", "c")

    assert scene_of(it).after.voter_lists == ("old list: n1 n2 n3", "new list: n3 n4 n5")


def test_no_vote_for_n5_disappears_after_the_question_about_term_4() -> None:
    it = at_first("new-entry-saves", "ask")
    votes = []
    while "Only n4 votes" not in scene_of(it).sentence:
        votes.append(sum(len(bar.counted) for bar in scene_of(it).after.bars))
        press(it, "n")

    assert votes == sorted(votes)


def test_a_clock_does_not_touch_the_remark_beside_its_node() -> None:
    frame = LectureDrawing(DARK).frame(LectureScreen(after(3, 9, "1 / w 1 c > > > 1 r")))
    shapes = {it.key: it for it in (*frame.still, *frame.moving)}
    remark, clock = shapes["n1 remark"], shapes["n1 timer face"]

    assert isinstance(remark, Text)
    assert isinstance(clock, Circle)
    assert remark.x + width_of(remark.text, remark.size) < clock.x - clock.radius


def test_a_wide_message_does_not_cover_its_senders_name() -> None:
    it = at_step([*parts().values()][2], 0)
    while "AppendEntries" not in scene_of(it).reason:
        it.player.next()
        it.player.tick(1)
    gaps = []
    while it.player.moving:
        it.player.tick(100)
        frame = LectureDrawing(DARK).frame(it.view())
        shapes = {one.key: one for one in (*frame.still, *frame.moving)}
        label = next((one for one in shapes.values() if isinstance(one, Text) and one.text == "AppendEntries"), None)
        if label and isinstance(name := shapes["n1 name"], Text):
            gaps.append(label.x - width_of(label.text, label.size, mono=True) / 2 - name.x)

    assert min(gaps) > 50
