"""lesson.yaml: every kind of mistake is shown where it stands, with what would be right; all of them at once."""

from __future__ import annotations

import pytest
from msgspec import Struct

from raftlab.core.commands import Crash, Heal
from raftlab.core.errors import LessonError
from raftlab.core.scenario import StoryLine
from raftlab.trace.query import Query
from raftlab.tutor.lesson import Answer, Fail, Give, Goal, Until, Wait, WrongPath
from raftlab.tutor.lesson_file import read_lesson
from raftlab.tutor.steps import ActStep, AskStep, PredictStep, ReadStep, WatchStep
from tests.tutor.small import STRUCTURE, small


def test_every_kind_of_step_is_read() -> None:
    lesson, words = small()

    kinds = [type(step) for step in lesson.steps]
    assert kinds == [ReadStep, WatchStep, AskStep, PredictStep, ActStep]
    act = lesson.steps[4]
    assert isinstance(act, ActStep)
    assert act.goal.holds_for_us == 1_000_000
    assert act.goal.within_us == 20_000_000
    assert act.fails[0].name == "no-leader"
    assert [path.leads_to for path in act.wrong] == ["not-yet", "late", "no-leader"]
    assert isinstance(act.solution[0], Give)
    assert act.wrong[0].actions[1] == Wait(2_000_000)
    assert words.clusters == {"three": "Three servers"}


def test_steps_go_on_showing_what_the_step_before_showed() -> None:
    structure = """\
minutes: 1
clusters: {a: {nodes: 3}, b: {nodes: 4}}
steps:
  - {read: one, show: [a, b], focus: b}
  - {read: two}
  - {read: three, show: [b]}
"""
    lesson = read_lesson(structure, "x", "f")

    assert [step.show for step in lesson.steps] == [("a", "b"), ("a", "b"), ("b",)]
    assert [step.focus for step in lesson.steps] == ["b", "b", "b"]


def test_a_goal_may_look_at_two_clusters() -> None:
    structure = """\
minutes: 1
clusters: {a: {nodes: 3}, b: {nodes: 4}}
steps:
  - {watch: one, show: [a, b], until: {a: commit >= 1, b: n4.up}}
"""
    step = read_lesson(structure, "x", "f").steps[0]

    assert isinstance(step, WatchStep)
    assert [name for name, _ in step.goal.queries] == ["a", "b"]


def test_a_cluster_may_be_a_scenario_that_ships() -> None:
    lesson = read_lesson("minutes: 1\nclusters: {a: figure-7}\nsteps: [{read: one}]\n", "x", "f")

    assert lesson.clusters["a"].nodes[0] == "g"


MISTAKES = [
    ("minutes: 5", "minute: 5", "1:1", "unknown key 'minute'. Did you mean 'minutes'?"),
    ("minutes: 5", "minutes: soon", "1:10", "'minutes' must be a whole number, not 'soon'"),
    ("minutes: 5", "minutes: 0", "1:10", "'minutes' must be from 1 to 120, not 0"),
    ("{nodes: 3, seed: 4}", "{nodes: 3, sed: 4}", "3:21", "unknown key 'sed'. Did you mean 'seed'?"),
    ("{nodes: 3, seed: 4}", "split-voet", "3:10", "'clusters.three' can't be 'split-voet'. Did you mean 'split-vote'?"),
    ("  three:", "  Three:", "3:3", "a cluster's name must be lower-case words with hyphens, not 'Three'"),
    ("- read: hello", "- reed: hello", "5:5", "begin a step with its kind and its id"),
    ("- read: hello", "- read: Hello you", "5:11", "a step's id must be lower-case words with hyphens"),
    ("- read: hello", "- read: leader", "6:12", "two steps have the id 'leader': change one id"),
    ("until: leader is", "untill: leader is", "7:5", "unknown key 'untill'. Did you mean 'until'?"),
    ("until: leader is not None", "until: leader is not", "7:12", "is not a valid search: something is"),
    ("until: leader is not None", "until: ledaer is not None", "7:12", "a query can't use ledaer. The nodes of"),
    ("until: leader is not None", "until: n4.up", "7:12", "a query can't use n4. The nodes of 'three' are n1"),
    ("until: leader is not None", "until: {four: n1.up}", "7:13", "this step doesn't show 'four'"),
    ("within: 2s\n  - ask", "within: fast\n  - ask", "8:13", "must be a time such as 250ms, 1.5s or 40us"),
    ("wrong: [1, 3]\n", "wrong: [1, 2]\n", "11:12", "must not list the right answer (2)"),
    ("    wrong: [1, 3]\n", "", "10:13", "this question also needs 'wrong'"),
    ("answer: 2", "answer: two", "10:13", "must be a whole number, not 'two'"),
    ("options: [stops, goes-on]", "options: [stops]", "14:14", "a choice needs at least two options"),
    ("options: [stops, goes-on]", "options: [goes-on, goes-on]", "14:14", "two options have the same name"),
    ("answer: goes-on", "answer: goes-off", "15:13", "can't be 'goes-off'. Did you mean 'goes-on'?"),
    ("{crash: follower-1}, {propose: \"x=1\"}]", "{crash: n9}]", "16:12", "there is no node 'n9'"),
    ("{crash: follower-1}, {propose: \"x=1\"}]", "{crush: n1}]", "16:13", "unknown key 'crush'. Did you mean 'crash'?"),
    ("{crash: follower-1}, {propose: \"x=1\"}]", "{in: four, heal: }]", "16:17", "then[0].in' can't be 'four'"),
    ("    shows: commit >= 1\n", "", "13:5", "needs the key 'shows'"),
    ("allow: [crash, propose]", "allow: [crash, suggest]", "20:20", "'steps[4].allow[1]' can't be 'suggest'"),
    ("holds-for: 1s", "holds-for: 20s", "23:13", "'within' must be longer than 'holds-for'"),
    ("fail: {no-leader:", "fail: {late:", "24:12", "raftlab already uses the name 'late'"),
    ("fail: {no-leader:", "fail: {Gone:", "24:12", "a failure's name must be lower-case words with hyphens"),
    ("allow: [crash, propose]", "allow: []", "20:12", "a task needs at least one command"),
    ("leads-to: no-leader}", "leads-to: no-leeder}", "30:45", "can't be 'no-leeder'. Did you mean 'no-leader'?"),
    ("hints: 1\n", "hints: 0\n", "25:12", "'steps[4].hints' must be from 1 to 9, not 0"),
    ("  - read: hello\n", "  - read: hello\n    focus: four\n", "6:12", "can't be 'four'"),
    ("  - read: hello\n", "  - read: hello\n    show: []\n", "6:11", "or two different names"),
    ("  - read: hello\n", "  - read: hello\n    show: [three, three]\n", "6:11", "or two different names"),
    ("options: [stops, goes-on]", "options: [Stops, goes-on]", "14:15", "an option's name must be lower-case words"),
    ("answer: 2\n", "answer: a\n    options: [a, b]\n", "12:12", "wrong answers are already in"),
    (STRUCTURE[STRUCTURE.index("    wrong:\n") :], "    wrong: []\n", "27:12", "a step needs at least one wrong path"),
]  # fmt: skip


@pytest.mark.parametrize(("right", "wrong", "place", "message"), MISTAKES)
def test_a_mistake_is_shown_where_it_stands(right: str, wrong: str, place: str, message: str) -> None:
    assert right in STRUCTURE

    with pytest.raises(LessonError) as caught:
        read_lesson(STRUCTURE.replace(right, wrong, 1), "small", "lesson.yaml")

    told = [line for line in str(caught.value).splitlines() if line.startswith(f"lesson.yaml:{place}: ")]
    assert any(message in line for line in told), str(caught.value)


def test_a_step_waits_only_for_clusters_that_it_shows() -> None:
    structure = STRUCTURE.replace("  three:", "  three: {nodes: 3}\n  four:", 1)
    structure = structure.replace("{crash: follower-1}", "{until: commit > 0, in: four}", 1)

    with pytest.raises(LessonError, match="can't be 'four'"):
        read_lesson(structure, "small", "lesson.yaml")


def test_all_mistakes_are_told_at_once_in_order() -> None:
    structure = STRUCTURE.replace("minutes: 5", "minutes: x").replace("answer: goes-on", "answer: y")

    with pytest.raises(LessonError) as caught:
        read_lesson(structure, "small", "lesson.yaml")

    places = [line.split(": ")[0] for line in str(caught.value).splitlines()]
    assert places == ["lesson.yaml:1:10", "lesson.yaml:15:13"]


@pytest.mark.parametrize(
    ("structure", "message"),
    [
        ("", "lesson.yaml:1:1: the file is empty"),
        ("minutes: [", "this isn't valid YAML: a value is missing here"),
        ("- a list", "the file must have keys and values (key: value), not a list"),
        ("minutes: 1\nclusters: {}\nsteps: []", "a lesson needs at least one cluster"),
        ("minutes: 1\nclusters: {a: {nodes: 3}}\nsteps: []", "a lesson needs at least one step"),
        ("minutes: 1\nminutes: 2\n", "the key 'minutes' is already in line"),
        ("minutes: 1\nclusters: {a: {nodes: 3}}\nsteps: [1]", "begin a step with its kind and its id"),
        ("minutes: 1\nclusters: {a: {nodes: 3}}\nsteps: [{read: a, ask: b}]", "begin a step with its kind"),
    ],
)
def test_a_file_that_is_no_lesson(structure: str, message: str) -> None:
    with pytest.raises(LessonError) as caught:
        read_lesson(structure, "small", "lesson.yaml")

    assert message in str(caught.value)


FULL = """\
minutes: 9
clusters: {a: {nodes: 3}, b: {nodes: 4}}
steps:
  - read: one
    show: [a, b]
    focus: b
    do: [{crash: n4}, {wait: 2s}, {until: n1.up}, {until: commit > 1, in: a, within: 9s, holds-for: 1s}]
    beats: [fault]
  - watch: two
    until: {a: commit >= 1, b: n4.up}
    holds-for: 3s
    then: [{heal: , in: a}]
  - ask: three
    options: [yes-it-is, no, perhaps]
    answer: no
  - predict: four
    options: [yes-it-is, no]
    answer: yes-it-is
    hints: 1
    shows: commit >= 1
  - act: five
    allow: [heal]
    goal: commit >= 2
    hints: 2
    fail: {gone: {a: leader is None}, slow: seconds > 5}
    solution: [{heal: }]
    wrong: [{path: [{wait: 6s}], leads-to: slow}]
"""


def plain(value: object) -> object:
    """A value that can be compared: a query is its text."""
    if isinstance(value, Query):
        return value.text
    if isinstance(value, tuple):
        return tuple(map(plain, value))
    if isinstance(value, Struct):
        return type(value), {name: plain(getattr(value, name)) for name in value.__struct_fields__}
    return value


def test_every_word_of_a_step_is_read() -> None:
    both, late_us = {"show": ("a", "b"), "focus": "b"}, 30_000_000
    commits = (("b", Query("commit >= 1")),)
    heals = Give(Heal(), "b")
    lesson = read_lesson(FULL, "x", "f")

    expected = (
        ReadStep(
            id="one", line=4, **both, beats=(StoryLine("fault"),),
            setup=(
                Give(Crash("n4"), "b"), Wait(2_000_000), Until(Goal((("b", Query("n1.up")),), 0, late_us)),
                Until(Goal((("a", Query("commit > 1")),), 1_000_000, 9_000_000)),
            ),
        ),
        WatchStep(
            id="two", line=9, **both, script=(Give(Heal(), "a"),),
            goal=Goal((("a", Query("commit >= 1")), ("b", Query("n4.up"))), 3_000_000, late_us),
        ),
        AskStep(
            id="three", line=13, **both, answer="no", options=("yes-it-is", "no", "perhaps"), solution=(Answer("no"),),
            wrong=(WrongPath((Answer("yes-it-is"),), "yes-it-is"), WrongPath((Answer("perhaps"),), "perhaps")),
        ),
        PredictStep(
            id="four", line=16, **both, answer="yes-it-is", options=("yes-it-is", "no"), hints=1,
            goal=Goal(commits, 0, late_us), solution=(Answer("yes-it-is"),), wrong=(WrongPath((Answer("no"),), "no"),),
        ),
        ActStep(
            id="five", line=21, **both, allow=("heal",), hints=2, solution=(heals,),
            goal=Goal((("b", Query("commit >= 2")),), 0, late_us),
            fails=(
                Fail("gone", Goal((("a", Query("leader is None")),))),
                Fail("slow", Goal((("b", Query("seconds > 5")),))),
            ),
            wrong=(WrongPath((Wait(6_000_000),), "slow"),),
        ),
    )  # fmt: skip
    for step, wanted in zip(lesson.steps, expected, strict=True):
        assert plain(step) == plain(wanted)
    assert (lesson.name, lesson.minutes, lesson.file) == ("x", 9, "f")


def test_a_command_names_the_nodes_of_its_own_cluster() -> None:
    with pytest.raises(LessonError, match="there is no node 'n4'"):
        read_lesson(FULL.replace("{heal: , in: a}", "{crash: n4, in: a}"), "x", "f")
    read_lesson(FULL.replace("focus: b", "focus: a").replace("{crash: n4}", "{crash: n4, in: b}"), "x", "f")


@pytest.mark.parametrize(
    ("step", "message"),
    [
        ("read: clusters", "a step can't have the id 'clusters'"),
        ("{read: hello, show: [three, four]}", "four"),
    ],
)
def test_one_mistake_in_a_step_gives_one_message(step: str, message: str) -> None:
    with pytest.raises(LessonError, match=message) as caught:
        small(STRUCTURE.replace("read: hello", step))

    assert "\n" not in str(caught.value)
