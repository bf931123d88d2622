"""A lecture, played by its keys and without any display."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.commands import Crash, Heal, Partition, Pause, Propose, Restart, Resume
from raftlab.core.events import CommandGiven
from raftlab.scene.colours import DARK
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Text
from raftlab.session import open_scenario, parts
from raftlab.session.part import Part
from raftlab.session.parts import lecture_parts, recorded, scenario_part, sequel_of, trace_part
from raftlab.session.player import Player, UserAction
from raftlab.session.presenter import Presenter
from raftlab.session.presenter.offers import Offers
from raftlab.trace.writer import TraceWriter
from tests.runs import BUSY_CRASH
from tests.session.talks import lecture, played, player, scene_of

BUSY_BRIDGE = "tests/data/stories/busy-bridge.yaml"
FAST_JOINT = "tests/data/stories/joint-fast.yaml"


def presenter(*names: str) -> Presenter:
    return Presenter(
        [scenario_part(name) for name in names or ("healthy-cluster",)], lambda: [scenario_part("split-vote")]
    )


def press(it: Presenter, *keys: str) -> None:
    """Press keys, and wait after each one until the picture stands still."""
    for key in keys:
        it.press(key)
        while it.moving:
            it.tick(100)


def given(it: Presenter) -> list[object]:
    timeline = it.player.lane.timeline
    events = [timeline.event(at) for at in timeline.postings("CommandGiven")]
    return [event.command for event in events if isinstance(event, CommandGiven) and not event.scripted]


def test_page_down_plays_to_the_result_of_the_next_beat_and_stops() -> None:
    it = presenter()
    press(it, "pagedown", "pagedown")

    assert it.player.beat == 1
    before = it.view()
    it.tick(60_000)
    assert it.view() == before
    press(it, "pageup")
    assert it.player.beat == 0


def test_a_key_while_something_moves_shows_the_result_and_skips_nothing() -> None:
    it = presenter()
    it.press("pagedown")
    it.press("pagedown")

    assert it.player.beat == 0
    assert not it.moving


def playing_a_commit() -> tuple[Presenter, str]:
    """Return a presenter that has just begun a commit, and the sentence that appears only at its end."""
    scenes = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))
    it = Presenter([part for part in scenes if part.is_live])
    show = it.player.show
    number = next(at for at in range(1, len(show.beats)) if show.lead_in(at))
    it.player.go(number - 1)
    it.press("pagedown")
    return it, show.beats[number].caption


def sentence_of(it: Presenter) -> str:
    return scene_of(it).sentence


def test_a_click_at_the_moment_of_the_last_sentence_leaves_this_sentence_on_the_screen() -> None:
    it, last_sentence = playing_a_commit()
    assert sentence_of(it) != last_sentence

    while it.player.moving:
        it.tick(100)
    press(it, "pagedown")  # The teacher has clicked during the step's last frame.
    assert sentence_of(it) == last_sentence

    press(it, "pagedown")
    assert sentence_of(it) != last_sentence


def test_a_click_in_a_stopped_step_shows_its_last_sentence_first() -> None:
    it, last_sentence = playing_a_commit()
    it.tick(100)
    it.press("a")
    it.press("a")

    press(it, "pagedown")

    assert sentence_of(it) == last_sentence


def test_a_black_screen_comes_back_to_the_hints_after_an_action() -> None:
    it = presenter()
    press(it, *["pagedown"] * 6, "w", "pagedown")
    it.player.go(len(it.player.show.beats) - 1)
    before = it.view()
    assert ("PageDown", "undo the changes") in before.keys

    press(it, "b", "b")

    assert it.view() == before


def test_a_lecture_goes_on_with_the_next_scene_and_back() -> None:
    it = presenter("healthy-cluster", "leader-crash")
    press(it, *["pagedown"] * len(it.player.show.beats), "pagedown")
    assert (it.part.name, it.player.beat) == ("leader-crash", 0)

    press(it, "pageup")
    assert it.part.name == "healthy-cluster"
    assert it.player.at_end


def test_a_black_screen_comes_back_with_any_key_and_nothing_has_moved() -> None:
    it = presenter()
    press(it, "pagedown")
    before = it.view()
    for key in ("b", "."):
        press(it, key)
        assert it.view().black
        press(it, "pagedown")
        assert it.view() == before


def test_escape_goes_back_one_level_and_never_ends_the_lecture() -> None:
    it = presenter()
    press(it, "pagedown", "pagedown", "pagedown", "1", "c")
    before = it.view().scene
    press(it, "s")
    assert it.view().titles
    for _ in range(3):
        press(it, "escape")
        assert it.view().scene == before


@pytest.mark.parametrize(
    ("keys", "command"),
    [
        (("1", "c"), Crash("n1")),
        (("w",), Propose("z=2")),
        (("/", "down", "enter"), Partition((("n1", "n2", "n3"), ("n4", "n5")))),
        (("/", "3", "enter"), Partition((("n3",), ("n1", "n2", "n4", "n5")))),
        (("/", "1", "2", "3", "4", "5", "2", "enter"), Partition((("n1", "n3", "n4"), ("n2", "n5")))),
        (("/", "5", "9", "0", "enter"), Partition((("n5",), ("n1", "n2", "n3", "n4")))),
        (("3", "/"), Partition((("n3",), ("n1", "n2", "n4", "n5")))),
    ],
)
def test_the_teacher_acts_and_goes_back_to_before(keys: tuple[str, ...], command: object) -> None:
    it = presenter()
    press(it, *["pagedown"] * 6)
    beat, timeline = it.player.beat, it.player.lane.timeline
    press(it, *keys)
    assert given(it) == [command]

    press(it, "u")
    assert (it.player.beat, it.player.lane.timeline) == (beat, timeline)


@pytest.mark.parametrize("keys", [("²",), ("1", "²"), ("s", "²")])
def test_a_key_such_as_a_small_2_is_no_number(keys: tuple[str, ...]) -> None:
    it = presenter()
    press(it, "pagedown", *keys)

    assert given(it) == []


def test_after_leaving_all_actions_there_is_nothing_to_undo() -> None:
    player = presenter().player
    player.go(3)
    player.act(Crash("n1"))

    player.act(Crash("n2"))

    assert player.leave_actions()
    assert player.beat == 3
    assert not player.undo()


def test_a_question_lights_each_option_and_then_the_right_one() -> None:
    it = presenter("figure-8")
    while it.player.show.beats[it.player.beat].question is None:
        press(it, "pagedown")
    question = it.player.show.beats[it.player.beat].question
    assert question is not None

    lit = []
    for _ in question.options:
        press(it, "pagedown")
        scene = it.view().scene
        assert scene is not None
        lit.append((scene.lit, scene.is_revealed))
    press(it, "pagedown")
    scene = it.view().scene
    assert scene is not None

    assert lit == [(number, False) for number in range(len(question.options))]
    assert scene.is_revealed


def test_a_clicker_leaves_the_list_of_scenes() -> None:
    it = presenter("healthy-cluster", "leader-crash")
    press(it, "pagedown", "s", "b")

    assert not it.view().titles
    assert it.part.name == "healthy-cluster"


def test_what_the_script_had_planned_does_not_happen_after_an_action() -> None:
    it = presenter("leader-crash")
    press(it, "pagedown", "pagedown", "pagedown", "1", "escape", "w")
    assert given(it)

    crashes = [event for event in it.player.lane.timeline.events(0) if type(event).__name__ == "NodeCrashed"]
    assert not crashes


def test_every_scene_of_the_lecture_opens_and_ends_with_its_rule() -> None:
    for part in lecture_parts(data_path("lessons", "lecture", "lecture.yaml")):
        story = part.begin().show
        assert part.rule in ("", story.beats[-1].sentence)
        if part.without is not None:
            assert part.without.begin().show.beats


def test_a_question_is_open_again_when_somebody_returns_to_it() -> None:
    player = presenter("figure-8").player
    place = next(number for number, beat in enumerate(player.show.beats) if beat.question is not None)
    player.go(place)
    player.next()
    assert player.scene().lit == 0

    player.go(place)

    assert player.scene().lit is None


def test_typed_letters_find_other_scenes() -> None:
    it = presenter()
    press(it, "s", *"split")
    assert len(it.view().titles) == 1

    press(it, "enter")
    assert it.part.name == "split-vote"


def test_the_beats_of_a_long_run_are_found_while_the_window_is_open(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    path = tmp_path / "long.trace"
    lane = recorded(open_scenario("healthy-cluster"))
    with TraceWriter(path, lane.timeline.header) as writer:
        for event in lane.timeline.events(0):
            writer.append(event)
    monkeypatch.setattr(parts, "LONG", 100)
    player = trace_part([str(path)]).begin()
    assert "raftlab is reading all events" in player.scene().sentence
    assert player.moving
    player.next()

    story = player.whole_show()
    assert len(story.beats) > 3
    assert "votes" in player.scene().sentence


TALKS = {
    "beats, a question, and the next scene": """
pagedown: one 1
n: one 1 lit 0
space: one 1 lit 1
right: one 1 revealed
down: one 2
n: two 0
n: two 1
n: two 1 lit 0
n: two 1 lit 1
n: two 1 revealed
n: two 2
n: Rule one. Rule two.
n: Rule one. Rule two.
n: Rule one. Rule two.
""",
    "the last picture has the rules so far": """
end: Rule one.
p: one 0
end: Rule one.
s: '': [One] Two
escape: Rule one.
s: '': [One] Two
enter: one 0
end: Rule one.
pageup: one 0
backspace: one 0
""",
    "black, help, and the list": """
b: black
w: one 0
.: black
escape: one 0
?: one 0 1-3 c r z w / x e m u End PageDown PageUp F5 b s esc Press a node's number, and then a command's key. \
To cut off several nodes, press / first.
x: one 0 The network isn't cut.
h: one 0 1-3 c r z w / x e m u End PageDown PageUp F5 b s esc Press a node's number, and then a command's key. \
To cut off several nodes, press / first.
home: one 0
?: one 0 1-3 c r z w / x e m u End PageDown PageUp F5 b s esc Press a node's number, and then a command's key. \
To cut off several nodes, press / first.
?: one 0
?: one 0 1-3 c r z w / x e m u End PageDown PageUp F5 b s esc Press a node's number, and then a command's key. \
To cut off several nodes, press / first.
escape: one 0
s: '': [One] Two
right: '': One [Two]
enter: two 0
o: broken 0
s: '': One [Two]
escape: broken 0
""",
    "scenes are found by their titles": """
s: '': [One] Two
t: 't': [Two] Three Thirty
h: 'th': [Three] Thirty
i: 'thi': [Thirty]
backspace: 'th': [Three] Thirty
space: 'th ':
backspace: 'th': [Three] Thirty
b: 'thb':
.: 'thb.':
backspace: 'thb':
backspace: 'th': [Three] Thirty
down: 'th': Three [Thirty]
down: 'th': Three [Thirty]
escape: '': One [Two]
t: 't': [Two] Three Thirty
h: 'th': [Three] Thirty
r: 'thr': [Three]
enter: three 0
s: '': One Two [Three]
t: 't': [Three] Two Thirty
h: 'th': [Three] Thirty
down: 'th': Three [Thirty]
enter: thirty 0
s: '': One Two Three [Thirty]
3: three 0
s: '': One Two [Three] Thirty
9: '9':
escape: '': [One] Two Three Thirty
left: '': [One] Two Three Thirty
x: 'x':
1: 'x1':
""",
    "nodes and the cut": """
1: one 0 n1 c z / e
4: one 0 No node has the number 4.
1: one 0 n1 c z / e
q: one 0
1: one 0 n1 c z / e
3: one 0 n3 c z / e
escape: one 0
/: one 0 cut 1 ↑ ↓ 1-3 enter
up: one 0 cut 1 ↑ ↓ 1-3 enter
down: one 0 cut 2 ↑ ↓ 1-3 enter
down: one 0 cut 2 ↑ ↓ 1-3 enter
1: one 0 enter 1-3
q: one 0
/: one 0 cut 1 ↑ ↓ 1-3 enter
down: one 0 cut 2 ↑ ↓ 1-3 enter
escape: one 0
0: one 0 No node has the number 0.
""",
}


@pytest.mark.parametrize("talk", TALKS.values(), ids=TALKS)
def test_what_the_hall_sees_after_each_key(talk: str) -> None:
    keys = " ".join(line.partition(":")[0] for line in talk.strip().splitlines())

    assert played(keys) == talk.strip()


@pytest.mark.sample
@pytest.mark.parametrize(
    ("before", "keys", "commands"),
    [
        ((), ("1", "z"), [Pause("n1")]),
        ((Pause("n1"),), ("1", "z"), [Resume("n1")]),
        ((Pause("n1"),), ("1", "c"), [Crash("n1")]),
        ((Crash("n1"),), ("1", "r"), [Restart("n1")]),
        ((), ("1", "3", "c"), [Crash("n3")]),
        ((), ("2", "x"), []),
        ((Partition((("n2",), ("n1", "n3"))),), ("x",), [Heal()]),
        ((Partition((("n2",), ("n1", "n3"))),), ("2", "x"), [Heal()]),
        ((Partition((("n2",), ("n1", "n3"))),), ("2", "c"), [Crash("n2")]),
        ((), ("1", "r"), []),
        ((), ("w",), []),
        ((), ("/", "enter"), [Partition((("n1",), ("n2", "n3")))]),
        ((), ("/", "down", "down", "up", "down", "enter"), [Partition((("n1", "n2"), ("n3",)))]),
    ],
)
def test_keys_do_things_to_the_cluster(before: tuple[Any, ...], keys: tuple[str, ...], commands: list[Any]) -> None:
    it = lecture()
    for command in before:
        it.player.act(command)
        it.player.finish()

    press(it, *keys)

    assert given(it) == [*before, *commands]
    is_refused = it.view().message and not it.view().message.startswith("Your action replaces")
    assert bool(is_refused) is (not commands)


@pytest.mark.parametrize(
    ("commands", "keys"),
    [
        ((), "cz/e"),
        ((Crash("n1"),), "r"),
        ((Pause("n1"),), "zc"),
        ((Partition((("n1",), ("n2", "n3"))),), "czxe"),
        ((Partition((("n1", "n2"), ("n3",))),), "cz/e"),
    ],
)
def test_a_chosen_node_shows_what_can_happen_to_it(commands: tuple[Any, ...], keys: str) -> None:
    it = lecture()
    for command in commands:
        it.player.act(command)
    press(it, "1")

    assert "".join(key for key, _ in it.view().keys) == keys


def test_after_an_action_the_prepared_story_goes_on_where_it_was() -> None:
    it = lecture()
    press(it, "pagedown", "w", "w")
    it.player.go(len(it.player.show.beats) - 1)
    assert given(it)
    assert it.view().keys[-1] == ("PageDown", "undo the changes")
    press(it, "pagedown")

    assert (it.part.name, it.player.beat, given(it)) == ("one", 1, [])
    assert it.view().scene.reason == "We undo your change. PageUp brings it back."
    press(it, "pageup")
    assert given(it)


def test_the_frame_of_a_rule_has_no_remark_about_undone_actions() -> None:
    it = lecture()
    press(it, "pagedown")
    it.part.rule = it.view().scene.sentence
    press(it, "w", "home")

    assert it.view().is_rule
    assert "We undo" in it.view().message
    assert "We undo" not in it.view().scene.reason


def test_after_the_end_of_a_scenario_the_teacher_can_still_act() -> None:
    it = presenter("healthy-cluster")
    press(it, "end", *["pagedown"] * 12)
    press(it, "w")
    assert len(given(it)) == 1
    press(it, "pagedown")
    assert it.player.beat > 0 or it.player.at_ms > 0


def test_the_rules_at_the_end_stay_until_somebody_goes_back() -> None:
    it = lecture()
    press(it, "end", "1", "c", "w", "x")
    assert it.view().rules
    press(it, "home")
    assert not it.view().rules


def test_the_rules_at_the_end_have_a_help() -> None:
    it = lecture()
    press(it, "end", "?")
    assert "PageUp" in [
        shape.text for shape in LectureDrawing(DARK).frame(it.view()).moving if shape.key.endswith("text")
    ]


def test_nothing_is_written_without_a_leader() -> None:
    it = lecture()
    press(it, "w")

    assert given(it) == []
    assert "no node can store your entry" in it.view().message


# -- the player ---------------------------------------------------------------------------------------------------


def test_one_beat_follows_the_other_exactly_when_its_time_is_over() -> None:
    it = player()
    it.play()
    for beat in range(3):
        length_ms = it.show.duration_ms(beat, by_key=beat == 0)
        it.tick(length_ms - 1)
        assert (it.beat, it.playing) == (beat, True)
        it.tick(1)
    assert (it.beat, it.playing, it.moving, it.at_end) == (2, False, False, True)

    it.play()
    assert (it.beat, it.at_ms, it.playing) == (0, 0, True)
    it.play()
    assert not it.moving


def test_a_beat_that_a_key_begins_stops_at_its_result() -> None:
    it = player()
    it.go(0)
    assert it.next()
    result_ms = it.show.result_ms(1, by_key=True)

    it.tick(result_ms - 1)
    assert (it.beat, it.at_ms, it.moving) == (1, result_ms - 1, True)
    it.tick(60_000)
    assert (it.at_ms, it.moving) == (result_ms, False)


def test_a_player_stays_between_the_first_and_the_last_beat() -> None:
    it = player()
    for wanted, beat in ((9, 2), (1, 1), (-1, 0)):
        it.go(wanted)
        assert it.beat == beat
    assert not it.back()
    assert (it.beat, it.at_ms) == (0, it.show.result_ms(0, by_key=True))
    it.go(2)
    assert not it.next()


def test_what_follows_an_action_is_played_from_there() -> None:
    it = player()
    it.go(1)
    position, story = it.show.last_of(1), it.show

    it.act(None)
    assert it.lane.timeline.events(0, position + 1) == story.timeline.events(0, position + 1)
    assert it.lane.timeline.end_us >= story.timeline.time_of(position) + 2_900_000
    assert min(beat.position for beat in it.show.beats) > position
    it.act(Crash("n1"))
    assert it.undo()
    assert it.undo()
    assert not it.undo()

    assert (it.show, it.beat) == (story, 1)


def part_of_lecture(name: str) -> Presenter:
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))
    return Presenter([next(it for it in parts if it.name == name)])


def test_a_committed_entry_stays_committed_when_the_only_node_that_knows_crashes() -> None:
    it = part_of_lecture("crash-any-node")
    press(it, "3", "c", "pagedown", "1", "c")
    before = committed(it)
    press(it, "4", "c")

    assert before <= committed(it)


def committed(it: Presenter) -> set[str]:
    rows = it.player.show.act(it.player.beat).end.rows
    return {cell.text for row in rows for cell in row.log if cell.state == "committed"}


def test_after_live_actions_the_rule_stands_over_the_cluster_that_the_hall_has_seen() -> None:
    it = part_of_lecture("crash-any-node")
    press(it, "1", "c", "2", "c", "3", "c", "1", "r", "2", "r")
    it.player.go(99)
    press(it, "w")
    it.player.go(99)
    press(it, "pagedown")

    assert it.view().scene.sentence == it.part.rule
    assert given(it)


def test_after_too_few_crashes_the_teacher_is_asked_once_for_another_one_and_then_a_follower_crashes() -> None:
    it = at_step(5, 1)
    press(it, "3", "c", "w")
    it.player.go(len(it.player.show.beats) - 1)
    press(it, "pagedown")

    assert ("c", "crash") in it.view().keys
    assert ("PageDown", "crash n2") in it.view().keys
    press(it, "pagedown")
    assert it.view().scene.sentence == "n2 crashes."


@pytest.mark.sample
@pytest.mark.parametrize(
    ("keys", "is_asked"),
    [("2c3c", False), ("2c3c4c", True), ("2c3c4z5c", False), ("2c3/4c5c", False), ("2c3/4c5cx", True)],
)
def test_the_live_question_comes_only_if_all_other_nodes_run_and_reach_each_other(keys: str, is_asked: bool) -> None:
    it = part_of_lecture("crash-any-node")
    press(it, *keys)

    assert any(beat.question for beat in it.player.show.beats) == is_asked


@pytest.mark.parametrize(("keys", "is_asked"), [("w", False), ("w4r4c", False), ("wu", True)])
def test_the_live_question_is_left_out_after_a_buyer_has_shown_its_answer(keys: str, is_asked: bool) -> None:
    it = part_of_lecture("crash-any-node")
    press(it, *"2c3c4c", *keys)

    assert any(beat.question for beat in it.player.show.beats) == is_asked
    assert not it.player.question_waits_for


def test_the_live_question_keeps_the_picture_of_the_third_crash() -> None:
    it = part_of_lecture("crash-any-node")
    press(it, *"2c3c1c")
    show = it.player.show

    assert show.beats[1].question
    assert (show.act(1).end.rows, show.clock_us(1)) == (show.act(0).end.rows, show.clock_us(0))


def test_the_live_question_is_not_promised_while_a_node_is_paused() -> None:
    it = part_of_lecture("crash-any-node")
    press(it, *"2c3z")

    assert not it.player.question_waits_for


@pytest.mark.parametrize("was_seen", [True, False])
def test_the_hall_sees_the_live_question_once(was_seen: bool) -> None:
    it = part_of_lecture("crash-any-node")
    press(it, *"2c3c4c")
    if was_seen:
        it.player.go(len(it.player.show.beats) - 1)
    it.player.act(None)

    assert any(beat.question for beat in it.player.show.beats) != was_seen


def test_an_old_leader_stays_bright_when_another_node_wins() -> None:
    it = presenter("symmetric-partition")
    it.player.go(7)

    assert [row.name for row in it.view().scene.after.rows if row.is_dim] == ["n2"]


def test_a_leader_does_not_count_nodes_in_a_higher_term() -> None:
    it = presenter("leader-crash")
    it.player.go(3)
    press(it, "/", "l", "w", "pagedown", "2", "c", "x")

    assert it.view().scene.sentence == "The network works again."
    assert not it.view().scene.after.bars


def test_the_list_of_scenes_gives_back_the_place() -> None:
    it = presenter()
    press(it, "pagedown", "pagedown", "pagedown")
    beat = it.player.beat
    press(it, "s", ".")

    assert it.player.beat == beat > 0


def test_a_search_without_a_result_opens_no_scene() -> None:
    it = presenter()

    press(it, "s", "q", "q", "pagedown", "enter")

    assert not it.view().titles
    assert it.part.name == "healthy-cluster"


def test_the_list_of_scenes_turns_back_to_its_first_page() -> None:
    it = presenter(*["healthy-cluster"] * 13)
    press(it, "s")

    it.turn_page(1)
    assert it.view().first > 0
    it.turn_page(-1)

    assert it.view().first == 0


def test_a_second_cut_keeps_the_first_one() -> None:
    it = presenter()
    press(it, *["pagedown"] * 5, "4", "/", "1", "/")

    cluster = it.player.lane.state()
    assert cluster.is_cut("n4", "n2")
    assert cluster.is_cut("n1", "n2")
    assert not cluster.is_cut("n3", "n2")


def test_the_leader_can_crash_before_anybody_has_confirmed_an_entry() -> None:
    it = part_of_lecture("ann-buys")
    player = it.player
    player.go(next(number for number, beat in enumerate(player.show.beats) if beat.kind == "entry.send"))
    press(it, "1", "c")

    timeline = it.player.lane.timeline
    crashed = timeline.state(timeline.postings("NodeCrashed")[0] - 1)
    assert crashed.nodes["n1"].commit_index == 0


def test_a_real_cluster_has_no_keys_that_change_it() -> None:
    it = Presenter([trace_part([str(data_path("tests", "data", "etcd", "part_leader3-zap"))])])
    it.press("?")
    assert [key for key, _ in it.view().keys] == ["PageDown", "PageUp", "F5", "b", "s", "esc"]

    it.press("w")
    assert it.view().message == "This is a recording. You can't change it."


def test_a_majority_must_be_on_one_side_of_the_cut() -> None:
    it = presenter()
    press(it, *["pagedown"] * 5, "/", "enter", "1", "c")

    scene = it.view().scene
    assert scene is not None
    assert scene.reason.startswith("n3, n4 and n5 can reach each other. They are a majority.")


def test_a_new_entry_in_figure_8_also_commits_the_older_one() -> None:
    it = scenario_at("figure-8", 14)
    it.player.act(Propose("z=3"))

    reasons = [beat.reason for beat in it.player.show.beats]
    assert "A majority has a new entry of term 4. This also commits the older `x=2`." in reasons


def test_a_commit_introduces_an_entry_that_nobody_has_seen() -> None:
    assert presenter("symmetric-partition").player.show.lead_in(1) == "A client sends `x=1`. n1 waits for a majority."


def at_step(scene: int, step: int) -> Presenter:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml")))
    it.go(scene - 1)
    it.player.go(step - 1)
    return it


def test_live_a_digit_chooses_a_node_during_a_question() -> None:
    it = at_step(5, 7)
    assert it.player.show.beats[it.player.beat].question
    press(it, "3", "c")
    assert given(it) == [Crash("n3")]


def test_live_page_up_goes_to_the_picture_before_an_action() -> None:
    it = at_step(3, 2)
    before = it.view()
    press(it, "1", "c", "pageup")
    assert it.view() == before


def test_live_a_picture_that_hides_its_voters_refuses_actions() -> None:
    it = at_step(1, 2)
    press(it, "w")
    assert it.view().message == "This scene is only a simple example, so you can't change it. Try this key in scene 2."


def test_a_cut_stays_in_the_picture_when_all_nodes_of_one_side_crash() -> None:
    it = presenter(str(data_path("lessons", "lecture", "scenarios", "two-leaders.yaml")))
    for command in (Partition((("n1", "n2", "n3"), ("n4", "n5"))), Crash("n4"), Crash("n5")):
        it.player.act(command)
        it.player.finish()

    assert it.view().scene.after.cuts == (3,)


def test_an_old_leader_stays_old_when_nobody_follows_the_newer_one_any_more() -> None:
    it = presenter(str(data_path("lessons", "lecture", "scenarios", "two-leaders.yaml")))
    while it.view().scene.after.row("n4").role != "leader":
        press(it, "pagedown")
    press(it, "4", "c", "pagedown", "pagedown")

    assert it.view().scene.after.row("n1").role == "old"


def scenario_at(name: str, step: int) -> Presenter:
    it = presenter(name)
    it.player.go(step - 1)
    return it


@pytest.mark.parametrize(("step", "lost"), [(11, "term 3"), (16, "term 4")])
def test_figure_8_names_the_term_that_a_winner_has_lost_before(step: int, lost: str) -> None:
    assert lost in scene_of(scenario_at("figure-8", step)).sentence


def test_a_restart_in_figure_8_adds_no_partition_line() -> None:
    it = scenario_at("figure-8", 14)
    before = scene_of(it).after.cuts
    press(it, "5", "r")

    assert scene_of(it).after.cuts == before


def test_a_commit_of_another_client_does_not_look_like_the_teachers_entry() -> None:
    it = scenario_at("leader-crash", 4)
    press(it, "4", "/", "w", "pagedown", "pagedown", "pagedown")

    assert scene_of(it).sentence == "n3 commits `x=2`."
    assert scene_of(it).reason == "`x=2` came from a client. Your `z=2` is not in n3's log."
    assert not any(row.is_dim for row in scene_of(it).after.rows)
    assert not scene_of(it).after.marked


@pytest.mark.parametrize("keys", ["/L", "/Lw", "4c"])
def test_the_first_caption_about_a_command_of_the_workload_says_whose_it_is(keys: str) -> None:
    it = scenario_at("leader-crash", 4)
    press(it, *keys)
    show = it.player.show
    first = next(number for number, beat in enumerate(show.beats) if "`x=2`" in beat.sentence)

    for at_ms in (0, show.result_ms(first)):
        assert show.scene(first, at_ms).reason.startswith("`x=2` came from a client.")
    assert not any("sent `z=2`" in beat.reason for beat in show.beats)


def test_the_key_o_says_so_if_a_scene_has_no_rule_to_switch_off() -> None:
    it = scenario_at("leader-crash", 4)
    press(it, "o")

    assert it.view().message == "In this scene, you can't switch a rule off. Try this key in the scenario `figure-8`."
    assert scenario_part("figure-8").without


def test_the_logs_are_clear_if_the_caption_of_an_election_names_an_entry() -> None:
    scene = scene_of(scenario_at(BUSY_CRASH, 8))

    assert "`x=6`" in scene.reason
    assert not any(row.is_dim for row in scene.after.rows)


def test_w_writes_at_once_in_the_middle_of_a_step() -> None:
    it = scenario_at("leader-crash", 3)
    press(it, "w")

    assert given(it) == [Propose("z=2")]
    assert it.view().message == "Just before that: n4 commits x=1."


def test_x_without_a_cut_stays_in_the_step() -> None:
    it = scenario_at("leader-crash", 3)
    press(it, "x")

    assert (it.player.beat, it.view().message) == (2, "The network isn't cut.")


@pytest.mark.parametrize(("key", "scene"), [("pagedown", "leader-crash"), ("pageup", "figure-8")])
def test_a_clicker_moves_both_ways_in_the_list_of_scenes(key: str, scene: str) -> None:
    it = presenter("healthy-cluster", "leader-crash", "figure-8")
    press(it, "s", key, ".")

    assert (it.part.name, it.player.beat, it.view().black) == (scene, 0, False)


def test_small_letters_find_a_title_with_a_capital_letter() -> None:
    it = Presenter([Part("one", "One", player)], lambda: [Part("two", "Crash", player)])
    press(it, "s", "c", "r")

    assert it.view().titles == ("Crash",)


@pytest.mark.parametrize(("earlier", "name", "seat"), [(0, "Kim", "a"), (12, "Kim2", "a2"), (25, "Mia3", "b3")])
def test_no_buyer_and_no_seat_comes_twice(earlier: int, name: str, seat: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Player, "actions", [UserAction(0, Propose("x=1"))] * earlier)

    assert Offers(Part("one", "One", player), player()).next_buyer() == Propose(f"{seat}={name}", client=name)


def test_a_lecture_and_each_of_its_scenes_begin_with_a_title_slide() -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=True))
    it.show_title()
    slides = [it.view().slide]
    for key in ("3", "pagedown", "pagedown", "pageup", "pageup"):
        press(it, key)
        slides.append(it.view().slide)
    title, first = ("Who gets the seat?", "An introduction to Raft"), ("One seat, two owners", "Scene 1 of 6")
    assert slides == [title, title, first, None, first, title]

    it.go(0)
    it.player.go(99)
    press(it, "pagedown")
    assert it.view().slide == ("Which node leads?", "Scene 2 of 6")
    press(it, "pageup")
    assert it.view().scene.sentence == it.parts[0].rule


def test_the_lecture_ends_before_its_extra_scenes_which_the_list_offers() -> None:
    it = at_step(9, 99)
    press(it, "pagedown", "pagedown")
    assert len(it.view().rules) == 9

    press(it, "s")
    assert it.view().titles[-2:] == ("Extra: New machines", "Extra: Both groups must agree")

    press(it, "1", "1", "pagedown")
    it.player.go(99)
    press(it, "pagedown")
    assert it.view().slide == ("Both groups must agree", "Extra scene")


def test_a_scene_without_a_title_slide_shows_its_title_in_its_first_step() -> None:
    it = lecture()
    assert LectureDrawing(DARK).frame(it.view()).moving[0].text == "One"

    press(it, "pagedown", "pagedown")
    assert not it.view().heading


def test_a_live_scene_shows_its_keys_outside_of_the_text_for_the_handout() -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[4:5])

    assert ("c", "crash") in it.view().keys
    assert "press" not in it.player.scene().reason


def test_a_new_crown_stays_below_the_caption() -> None:
    show = scenario_at("figure-8", 1).player.show
    frames = (
        LectureDrawing(DARK).frame(LectureScreen(show.scene(1, at_ms))) for at_ms in range(0, show.result_ms(1), 20)
    )
    crowns: list[Any] = [it for frame in frames for it in frame.still if it.key == "s1 crown"]

    assert min(y for crown in crowns for y in crown.points[1::2]) > 176


@pytest.mark.parametrize("keys", ["1 w", "w", "4 c"])
def test_the_hint_after_an_action_says_that_the_next_key_undoes_it(keys: str) -> None:
    it = scenario_at("symmetric-partition", 12)
    press(it, *keys.split())
    it.player.go(len(it.player.show.beats))

    assert it.view().keys[-1] == ("PageDown", "undo the changes")
    press(it, "pagedown")
    assert not given(it)


def test_a_changed_scenario_says_what_if_until_home_returns_to_the_story() -> None:
    it = scenario_at("symmetric-partition", 3)
    press(it, "5", "c", "4", "c", "pagedown")
    assert it.view().heading.startswith("What if?")

    press(it, "home")
    assert (it.view().heading, it.player.beat, given(it)) == ("", 2, [])


@pytest.mark.parametrize("key", ["home", "pageup"])
def test_the_first_picture_agrees_with_its_sentence_and_the_next_key_goes_on(key: str) -> None:
    it = scenario_at("symmetric-partition", 1)
    it.press(key)
    assert (scene_of(it).change, scene_of(it).after.rows[0].role) == (1, "leader")

    it.press("pagedown")
    assert it.player.beat == 1


def test_figure_8_shows_the_lost_election_as_a_step_of_its_own() -> None:
    lost, won = (scene_of(scenario_at("figure-8", step)).after.rows[4] for step in (16, 19))

    assert [(lost.role, lost.term), (won.role, won.term)] == [("candidate", 4), ("leader", 5)]


def test_the_message_that_makes_a_leader_step_down_stays_in_the_picture() -> None:
    request, answer = (it.flight for it in scene_of(scenario_at("symmetric-partition", 13)).flying)

    assert [(it.source, it.target, it.text) for it in (request, answer)] == [
        ("n1", "n4", "x=7 y=8"),
        ("n4", "n1", "no: term 2"),
    ]
    assert request.after_ms < answer.after_ms


def test_the_label_of_a_refused_request_does_not_cover_the_arrow_of_the_answer() -> None:
    shapes: dict[str, Any] = {
        it.key: it for it in LectureDrawing(DARK).frame(scenario_at("symmetric-partition", 13).view()).moving
    }

    assert max(shapes["term n4 n1 way"].points[1::2]) < shapes["term n1 n4"].y - 10


@pytest.mark.parametrize(("step", "candidate", "refused"), [(4, "n1", {"n3", "n4"}), (5, "n4", {"n1", "n2"})])
def test_a_split_vote_shows_who_refuses_each_candidate(step: int, candidate: str, refused: set[str]) -> None:
    picture = scene_of(scenario_at("split-vote", step)).after

    assert (set(picture.refused), {it.candidate for it in picture.arrows()}) == (refused, {candidate})
    assert [it.label for it in picture.bars] == ["2 of 4 votes"] * 2


def test_each_time_is_beside_its_node_and_the_shortest_time_is_highlighted() -> None:
    view = scenario_at("split-vote", 7).view()
    shapes = {it.key: it for it in LectureDrawing(DARK).frame(view).still}

    assert not view.scene.after.arrows()
    for name in ("n1", "n2", "n3", "n4"):
        assert shapes[f"{name} time left"].x - shapes[f"{name} disc"].x < 130
        assert shapes[f"{name} time left"].bold == (name == "n3")


def test_the_key_o_shows_how_figure_8_loses_a_committed_entry() -> None:
    it = scenario_at("figure-8", 14)
    press(it, "o")
    it.player.go(99)

    assert it.view().is_modified
    assert [(name, cell.text, cell.was_committed) for name, cell in scene_of(it).after.deleted] == [
        ("s2", "x=2", True),
        ("s3", "x=2", True),
    ]
    press(it, "o")
    assert (it.player.beat, it.view().is_modified) == (13, False)


def test_the_mark_of_a_question_appears_with_its_answer() -> None:
    it = scenario_at("figure-8", 18)
    assert not scene_of(it).after.marked

    it.player.reveal()
    assert scene_of(it).after.marked.compared == ("s2", "s3", "s5")


def test_the_help_leaves_the_nodes_free() -> None:
    it = scenario_at("figure-8", 19)
    press(it, "?")

    keys = [shape for shape in LectureDrawing(DARK).frame(it.view()).moving if shape.key.startswith("key")]
    assert keys
    assert not [shape for shape in keys if 200 < shape.y < 1000]


@pytest.mark.parametrize("step", [6, 9])
def test_a_reason_after_a_crash_has_at_most_three_sentences(step: int) -> None:
    it = scenario_at("symmetric-partition", step)
    press(it, "4", "c")

    assert max(beat.reason.count(". ") + 1 for beat in it.player.show.beats) == 3


def test_page_down_goes_from_figure_8_to_its_safe_ending() -> None:
    it = Presenter([scenario_part("figure-8"), *sequel_of("figure-8")])
    it.player.go(99)

    press(it, "pagedown")
    assert scene_of(it).sentence == "What if leader s1 adds one more entry before its crash?"
    it.player.go(99)
    assert {node.log.entry(2).text for node in it.player.state().nodes.values()} == {"x=2"}


@pytest.mark.parametrize(("kind", "label"), [("entry.wait", "x=7 y=8"), ("log.drop", "x=3 y=4")])
def test_a_message_with_two_entries_names_both(kind: str, label: str) -> None:
    show = scenario_part("symmetric-partition").begin().show
    number = next(at for at, it in enumerate(show.beats) if it.kind == kind)

    assert {it.text for it in show.act(number).flights if it.kind == "entry"} == {label}


def test_the_summary_of_a_partition_says_that_the_partition_has_ended() -> None:
    scene = scene_of(scenario_at("symmetric-partition", 99))
    assert (scene.after.cuts, scene.sentence) == ((), "Summary: only a side with a majority can commit.")


def test_a_caption_says_why_a_shorter_log_wins() -> None:
    it = scenario_at("symmetric-partition", 10)
    press(it, "1", "w", "4", "c", "x")

    (win,) = [beat for beat in it.player.show.beats if beat.kind == "elect.win"]
    assert "log is newer, because its last entry has a higher term" in win.reason


def test_a_caption_says_that_only_the_crashed_leader_knew_about_a_commit() -> None:
    it = scenario_at("figure-8", 14)
    press(it, "x", "w")
    it.player.go([beat.kind for beat in it.player.show.beats].index("entry.commit"))
    press(it, "1", "c")

    assert it.player.show.beats[0].reason.endswith("All committed entries are still safe.")


def test_a_caption_about_an_empty_entry_begins_with_a_capital_letter() -> None:
    it = scenario_at("read-index", 5)
    press(it, "1", "c")

    assert (
        it.player.show.beats[0].reason == "Entry 1 is committed, so it is still safe. "
        "Now you control the run, so the scenario skips the rest of its plan."
    )


def test_a_caption_says_why_a_candidate_tries_a_term_that_has_a_leader() -> None:
    it = scenario_at("figure-8", 14)
    press(it, "w")

    start = next(beat for beat in it.player.show.beats if beat.kind == "elect.start")
    assert start.reason.endswith("s4 has started term 4, but s1 has already won this term.")


@pytest.mark.parametrize("step", [5, 14])
def test_both_entries_that_a_caption_names_are_highlighted(step: int) -> None:
    assert scene_of(scenario_at("symmetric-partition", step)).after.also_lit == (3, 4)


def test_a_scenario_explains_the_old_term_of_a_candidate_after_a_repair() -> None:
    it = scenario_at("symmetric-partition", 8)
    press(it, "1", "w")
    it.player.go(1)
    press(it, "4", "c")
    it.player.go(3)
    press(it, "x")

    repair, _, start, refusal, *_ = it.player.show.beats
    assert repair.reason == "n5's vote requests never reached n1 and n2. So n5 won't win term 13."
    assert start.reason == "n2 hasn't heard of term 13, so it starts only term 2."
    assert refusal.kind == "elect.no"


def test_a_long_reason_takes_two_lines_that_the_last_row_can_read() -> None:
    it = scenario_at("symmetric-partition", 10)
    press(it, "4", "c")
    it.player.show.beats[
        it.player.beat
    ].reason += " This sentence makes the reason so long that it is too wide for one line of text."

    lines = [shape for shape in LectureDrawing(DARK).frame(it.view()).moving if shape.key.startswith("reason")]
    assert [line.size for line in lines] == [34, 34]
    assert " ".join(line.text for line in lines) == scene_of(it).reason


def test_a_live_run_says_once_that_the_colours_repeat(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.scene.story.explanations.surprises.TERMS", range(6))  # This run doesn't reach term 13.
    it = scenario_at("symmetric-partition", 9)
    press(it, "4", "c")

    assert ["our colours repeat" in beat.reason for beat in it.player.show.beats].count(True) == 1


def test_a_scenario_without_a_majority_offers_the_keys_that_bring_one_back() -> None:
    it = scenario_at("symmetric-partition", 8)
    press(it, "1", "w", "4", "c")
    assert {("r", "restart"), ("x", "repair")} <= set(it.view().keys)


def test_each_live_entry_differs_from_the_script_and_from_earlier_live_entries() -> None:
    it = presenter("symmetric-partition")
    it.player.go(8)
    press(it, "w", "1", "w")

    assert given(it) == [Propose("z=6"), Propose("z=7", "n1")]
    assert not scene_of(it).after.also_lit


def test_page_down_after_the_last_step_says_that_this_is_the_end() -> None:
    it = presenter("split-vote")
    it.player.go(len(it.player.show.beats) - 1)
    assert not it.view().message

    press(it, "pagedown")
    assert it.view().message.startswith("This is the end.")


def test_a_leader_that_steps_down_never_moves_behind_a_label() -> None:
    it, hall = presenter("symmetric-partition"), LectureDrawing(DARK)
    it.player.go(12)
    for change in (0.3, 0.5, 0.7):
        scene = replace(scene_of(it), before=it.player.show.act(12).start, change=change)
        labels = [
            shape for shape in hall.frame(LectureScreen(scene)).moving if getattr(shape, "text", "") == "no: term 2"
        ]

        assert not any(label.opacity for label in labels)


def test_a_lost_election_names_its_start_and_the_colours_are_explained_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.scene.story.explanations.surprises.TERMS", range(6))  # This run doesn't reach term 13.
    it = presenter("figure-8")
    it.player.go(12)
    press(it, "5", "r")
    first = it.player.show.beats
    it.player.go(len(first) - 1)
    press(it, "x")

    assert next(beat for beat in first if beat.kind == "elect.lost").reason.startswith("s5 has started term 5.")
    assert sum("colours repeat" in beat.reason for beat in (*first, *it.player.show.beats)) == 1


@pytest.mark.parametrize("keys", ["u", "pagedown home", "pagedown 2 c home"])
def test_u_and_home_switch_the_rule_on_again(keys: str) -> None:
    it = scenario_at("figure-8", 14)

    press(it, "o", *keys.split())

    assert (it.view().message, it.player.beat, given(it)) == ("The rule is on again.", 13, [])


def test_a_vote_request_that_is_still_on_its_way_gets_no_whole_arrow() -> None:
    teacher = Presenter([scenario_part("symmetric-partition")])
    teacher.show_title()
    for key in [*["pagedown"] * 7, "4", "c", "pagedown", "pagedown", "x", "pagedown", "pagedown"]:
        teacher.press(key)
        teacher.tick(60_000)

    scene = teacher.player.scene()

    assert scene.sentence == "n3 asks the others for their votes."
    assert [it.term for it in scene.after.rows] == [4, 4, 4, 2, 3]
    assert [it.voter for it in scene.after.arrows()] == ["n1", "n2", "n4"]
    assert [it.flight.target for it in scene.flying] == ["n5"]


def test_in_the_lecture_the_heartbeats_restart_all_timers() -> None:
    show = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[1].begin().show
    act = next(show.act(at) for at, it in enumerate(show.beats) if it.sentence.startswith("n3 sends heartbeats"))

    pairs = zip(act.start.rows, act.end.rows, strict=True)
    changes_ms = [int(new.time_left[:-3]) - int(old.time_left[:-3]) for old, new in pairs if old.time_left]

    assert len(changes_ms) == 4
    assert -10 not in changes_ms  # The heartbeats need 10 ms.


def test_the_frame_of_a_rule_holds_its_reason_and_no_label_covers_it() -> None:
    it = at_step(11, 1)
    it.player.go_to_end()

    shapes = {shape.key: shape for shape in LectureDrawing(DARK).frame(it.view()).moving}

    assert "title modified" not in shapes
    assert shapes["reason"].y < shapes["title frame"].y + shapes["title frame"].height


def test_in_a_poll_one_click_back_undoes_one_click() -> None:
    it = lecture()
    while it.player.scene().lit != 1:
        press(it, "pagedown")

    press(it, "pageup")

    assert it.player.scene().lit == 0


@pytest.mark.parametrize("key", ["pagedown", "home"])
def test_page_up_brings_back_the_changes_that_the_last_key_has_undone(key: str) -> None:
    it = lecture()
    it.part.lecture = "A lecture"
    press(it, "pagedown", "w", "w")
    it.player.go_to_end()
    before = it.view(), it.player.actions

    press(it, key, "pageup")
    assert (it.view(), it.player.actions) == before
    press(it, key, "pagedown", "pageup", "pageup")
    assert not it.player.has_acted


def what_if(name: str, sentence: str, keys: str) -> tuple[Presenter, list[Scene]]:
    """Press keys at the step with this sentence. Return the presenter, and the result of each step that follows."""
    it = presenter(name)
    it.player.go(next(at for at, beat in enumerate(it.player.whole_show().beats) if sentence in beat.sentence))
    for key in keys.split():
        press(it, key)
    show = it.player.show
    return it, [show.scene(at, show.result_ms(at)) for at in range(len(show.beats))]


def drawn_texts(view: LectureScreen) -> dict[str, str]:
    frame = LectureDrawing(DARK).frame(view)
    return {it.key: it.text for it in (*frame.still, *frame.moving) if isinstance(it, Text)}


@pytest.mark.parametrize(
    ("sentence", "keys", "sides"),
    [
        ("get the log", "/", ["3 nodes run, a majority", "3 nodes run"]),
        ("So entry 3", "/ down", ["4 nodes run", "2 nodes run"]),
        ("n1 still leads", "/", ["3 nodes run", "3 nodes run"]),
        ("n1 still leads", "/ up up", ["1 node runs", "5 nodes run, a majority"]),
        ("n1 steps down", "/", ["3 nodes run", "3 nodes run, a majority"]),
    ],
)
def test_the_preview_of_a_cut_counts_with_each_sides_own_lists(sentence: str, keys: str, sides: list[str]) -> None:
    texts = drawn_texts(what_if("joint-consensus", sentence, keys)[0].view())

    assert [texts["side above"], texts["side below"]] == sides


@pytest.mark.parametrize(
    ("name", "sentence", "keys", "words"),
    [
        (FAST_JOINT, "4 of 6 nodes confirm", "5 c 6 c", 'n5 confirmed "old+new" before it stopped.'),
        ("joint-consensus", "4 of 6 nodes have", "2 c", 'n5 confirms "old+new", too.'),
        ("bridge-partition", "so it starts an election", "w", "n3 sees a higher term in n2's answer and steps down"),
    ],
)
def test_a_what_if_says_why_an_entry_is_committed_or_a_crown_goes(
    name: str, sentence: str, keys: str, words: str
) -> None:
    assert any(words in it.sentence for it in what_if(name, sentence, keys)[1])


def test_an_old_voter_counts_until_the_new_list_is_committed() -> None:
    it, scenes = what_if(FAST_JOINT, "4 of 6 nodes confirm", "5 c 6 c")
    stored = next(scene for scene in scenes if "stores a new list" in scene.sentence)
    it.player.go(next(at for at, scene in enumerate(scenes) if "n1, n3 and n4 ask" in scene.sentence))

    press(it, "1", "c")

    assert [row.name for row in stored.after.rows if row.is_learner] == ["n1"]
    assert it.view().scene.reason == "The lists of voters differ, so only some nodes count n1 for a majority."


def test_the_bars_of_two_candidates_with_different_lists_name_their_nodes() -> None:
    scenes = what_if(FAST_JOINT, "4 of 6 nodes confirm", "5 c 6 c")[1]
    rivals = next(it for it in scenes if len(it.after.bars) == 4)
    rivals = replace(rivals, after=replace(rivals.after, bars=rivals.after.bars[1:]))

    assert "n3: 0 of 3 new voters" in drawn_texts(LectureScreen(rivals)).values()


def test_a_what_if_keeps_the_width_of_the_entries() -> None:
    scenes = what_if("joint-consensus", "get the log", "2 c 3 c")[1]

    assert {len(it.after.columns) for it in scenes} == {4}


def test_joint_consensus_frames_the_majorities_and_labels_the_old_and_the_new_voters() -> None:
    texts = [drawn_texts(LectureScreen(it)) for it in what_if("joint-consensus", "", "")[1]]

    assert (texts[2]["frame 0 label"], texts[2]["frame 1 label"]) == ("2 of 3 old voters", "2 of 3 new voters")
    assert [(it.get("n3 group"), it.get("n4 group")) for it in texts[3:9]] == [("old voter", "new voter")] * 6


@pytest.mark.parametrize(("name", "sentence", "keys"), [("joint-consensus", "No. Only", "1 c"), (BUSY_BRIDGE, "", "")])
def test_a_node_whose_vote_is_counted_has_the_term_of_the_candidate(name: str, sentence: str, keys: str) -> None:
    pictures = [it.after for it in what_if(name, sentence, keys)[1] if it.after.refused]
    terms = [(row.term, bar.term) for it in pictures for bar in it.bars for row in it.rows if row.name in bar.counted]

    assert terms
    assert all(own == asked for own, asked in terms)


@pytest.mark.parametrize(
    ("name", "sentence", "keys", "words"),
    [
        ("stale-read", "A client asks n1", "2 c", "n1 can't answer the read. n1 can't prove that it is still"),
        ("stale-read", "A client asks n1", "1 c", "n1 can't answer the read. n1 isn't running now."),
        ("stale-read", "A client asks n1", "x", "n1 refuses the read."),
        ("stale-read", "A client asks n1", "1 w x", "n1 refuses the read. It isn't the leader"),
        ("snapshot-install", "sends n3 a snapshot", "1 c", "n1 isn't running, but its snapshot was already on its way"),
        ("tests/data/stories/snapshot-drops-change.yaml", "", "", "n1 deletes its uncommitted list of voters"),
        ("figure-7", "no entry 9 either", "1 c", "Node f deletes 8 entries."),
    ],
)
def test_a_what_if_says_what_becomes_of_a_read_a_snapshot_and_deleted_entries(
    name: str, sentence: str, keys: str, words: str
) -> None:
    assert sum(words in f"{it.sentence} {it.reason}" for it in what_if(name, sentence, keys)[1]) == 1


def test_the_preview_of_a_cut_has_no_frames_of_the_story() -> None:
    it = scenario_at("joint-consensus", 3)
    assert "2 of 3 old voters" in drawn_texts(it.view()).values()

    it.press("/")

    assert "2 of 3 old voters" not in drawn_texts(it.view()).values()


def test_a_snapshot_does_not_call_a_committed_list_of_voters_uncommitted() -> None:
    beats = presenter("tests/data/stories/snapshot-keeps-change.yaml").player.show.beats

    assert [it.reason for it in beats if it.kind == "snap.have"] == ["The snapshot has the result of entries 1 to 4."]


def test_an_old_leader_steps_down_before_it_refuses_a_waiting_read() -> None:
    beats = what_if("stale-read", "A client asks n1", "x")[0].player.show.beats

    assert [it.kind for it in beats[1:3]] == ["down.term", "read.no"]


@pytest.mark.parametrize("key", ["?", "c"])
@pytest.mark.parametrize(("name", "has_letters"), [("figure-7", True), ("healthy-cluster", False)])
def test_if_the_nodes_have_no_numbers_the_help_says_how_to_count(name: str, has_letters: bool, key: str) -> None:
    assert ("1 is the top row." in what_if(name, "", key)[0].view().message) == has_letters


def test_the_message_at_the_end_leaves_the_summary_on_the_screen() -> None:
    it = presenter("split-vote")
    it.player.go_to_end()

    press(it, "pagedown")

    keys = [shape.key for shape in LectureDrawing(DARK).frame(it.view()).moving]
    assert "message" in keys
    assert any(key.startswith("reason") for key in keys)


@pytest.mark.parametrize(
    ("name", "step", "node", "reason"),
    [
        (BUSY_BRIDGE, 3, "1", "Only n2 and n5 reach a majority, but their logs are too old to win."),
        ("star-partition", 6, "3", "No voter reaches a majority, so nobody can win an election."),
        ("constrained-election", -1, "2", "Only n5 reaches a majority, but its log is too old to win."),
    ],
)
def test_a_what_if_keeps_the_map_and_says_why_nobody_leads(name: str, step: int, node: str, reason: str) -> None:
    it = presenter(name)
    it.player.go(step % len(it.player.show.beats))

    press(it, node, "c")

    show = it.player.show
    assert (show.beats[-1].caption, show.beats[-1].reason) == ("There is no leader.", reason)
    assert all(show.act(number).end.on_map for number in range(len(show.beats)))


def test_the_map_moves_to_the_middle_if_both_corners_are_taken() -> None:
    it = presenter(BUSY_BRIDGE)
    it.player.go(3)
    press(it, "w")

    for number in range(len(it.player.show.beats)):
        it.player.go(number)
        frame = LectureDrawing(DARK).frame(it.view())
        assert any(shape.key.startswith("network") for shape in (*frame.still, *frame.moving))


@pytest.mark.parametrize(("name", "repairs"), [(BUSY_BRIDGE, True), ("healthy-cluster", False)])
def test_a_partition_that_repairs_links_says_so(name: str, repairs: bool) -> None:
    it = presenter(name)
    it.player.go(3)

    press(it, "4", "/")

    assert ("work again" in it.view().message) == repairs


def test_a_repeated_request_shows_its_number_and_the_value() -> None:
    rows = [it.after.rows[1] for it in what_if("exactly-once", "", "")[1]]
    seen = [(*(cell.whole_label for cell in it.log), it.memory_line) for it in rows]

    assert ("x=0", "#1 add x 5", "#1 add x 5", "x = 0") in seen
    assert seen[-1] == ("x=0", "#1 add x 5", "✗#1 add x 5", "x = 5 · Alice #1 is done")


def test_a_restart_after_a_lost_election_gets_no_old_vote_request() -> None:
    it, _ = what_if("exactly-once", "leader of term 2", "2 c")
    it.player.go([beat.kind for beat in it.player.show.beats].index("elect.lost"))

    press(it, "1", "r")

    assert not any("vote request is still on its way" in beat.reason for beat in it.player.show.beats)


def test_the_clock_of_a_refusal_includes_the_votes_in_its_bar() -> None:
    it, _ = what_if(BUSY_BRIDGE, "n4 does not vote", "")

    assert it.player.show.clock_us(it.player.beat) > 2_257_000


@pytest.mark.parametrize(
    ("name", "sentence", "keys", "words", "times"),
    [
        ("tests/data/stories/ring.yaml", "says no", "4 c", "n1 reaches no majority", 2),
        ("star-partition", "n3 still hears", "x", "The repair came too late.", 1),
    ],
)
def test_a_what_if_says_why_a_majority_is_no_help(name: str, sentence: str, keys: str, words: str, times: int) -> None:
    assert sum(words in it.reason for it in what_if(name, sentence, keys)[1]) == times
