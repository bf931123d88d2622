"""A lesson being played: verdicts, going back and forward, trying again, coming back another day."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash, Heal, Propose
from raftlab.core.errors import CommandError
from raftlab.core.model import CRASHED
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.tutor import Progress
from raftlab.tutor.progress import StepRecord
from tests.tutor.small import STRUCTURE, play, run, small


def crashed(it: LessonPlay) -> int:
    return sum(node.status is CRASHED for node in it.session.state().nodes.values())


def test_a_step_begins_at_rest_and_next_does_what_comes_naturally() -> None:
    it = play()
    assert (it.kind, it.passed, it.session.now_us) == ("read", True, 0)

    assert it.next()
    assert (it.kind, it.passed) == ("watch", False)
    assert it.next(), "lets the clusters do what there is to watch"
    assert it.passed
    assert it.session.state().leader() is not None
    assert it.next()
    assert it.kind == "ask"
    assert not it.next(), "a question wants an answer"


def test_a_watch_stops_at_the_very_event_it_waits_for() -> None:
    it = play(at="leader")

    it.let_pass(5_000_000)

    event = it.session.event()
    assert event is not None
    leader = it.session.state().leader()
    assert leader is not None
    first = it.session.timeline.next("BecameLeader", -1)
    assert first is not None
    assert it.session.timeline.event(first).at_us == it.session.now_us


def test_next_starts_a_watch_again_after_a_reset() -> None:
    it = play(at="leader")
    it.let_pass(1_000)
    it.reset()

    assert it.next()
    assert it.passed


def test_a_number_is_asked_for() -> None:
    it = play(at="quorum")
    assert it.asks_number
    assert it.goal_text == "How many?"

    with pytest.raises(CommandError, match="Type a whole number, with the digits 0 to 9"):
        it.answer("many")
    assert it.tries == 0

    verdict = it.answer(" 1 ")
    assert verdict is not None
    assert (verdict.right, verdict.words) == (False, "One is not more than half.")
    verdict = it.answer("99")
    assert verdict is not None
    assert verdict.words == "Count again."
    assert (it.tries, it.passed) == (2, False)

    verdict = it.answer("2")
    assert verdict is not None
    assert (verdict.right, verdict.words, it.passed, it.credit) == (True, "Two it is.", True, 1)
    with pytest.raises(CommandError, match="already answered"):
        it.answer("3")


def test_many_wrong_tries_still_earn_a_point() -> None:
    it = play(at="quorum")
    for answer in ("5", "4", "3", "2"):
        it.answer(answer)

    assert (it.tries, it.credit) == (3, 1)


def test_options_are_counted_from_1() -> None:
    it = play(at="crash-one")

    for answer in ("0", "3", "", "n9"):
        with pytest.raises(CommandError, match="Choose one of stops, goes-on"):
            it.answer(answer)
    it.answer(" goes-on\n")
    assert it.chosen == "goes-on"


def test_hints_come_one_by_one_and_cost_credit() -> None:
    it = play(at="quorum")

    assert (it.hint(), it.hints_left) == ("more than half", 1)
    assert (it.hint(), it.hint()) == ("two", None)
    assert it.hints_shown == ("more than half", "two")
    it.answer("2")

    assert it.credit == 1


@pytest.mark.parametrize(("answer", "right", "credit"), [("goes-on", True, 3), ("2", True, 3), ("stops", False, 1)])
def test_a_prediction_is_committed_before_the_reveal(answer: str, right: bool, credit: int) -> None:
    it = play(at="crash-one")
    assert [choice.name for choice in it.choices] == ["stops", "goes-on"]

    assert it.answer(answer) is None, "no verdict before the cluster has shown it"
    assert it.revealing
    assert crashed(it) == 1
    with pytest.raises(CommandError, match="already answered"):
        it.answer("stops")
    run(it, 3_000_000)

    assert it.verdict is not None
    assert (it.verdict.right, it.passed, it.credit) == (right, True, credit)


@pytest.mark.parametrize(("answer", "right", "name"), [("goes-on", True, "late"), ("stops", False, "stops")])
def test_a_prediction_is_judged_by_itself_if_the_cluster_shows_nothing(answer: str, right: bool, name: str) -> None:
    it = play(at="crash-one", structure=STRUCTURE.replace("shows: commit >= 1", "shows: commit >= 9"))
    it.answer(answer)
    run(it, 3_000_000)

    assert it.verdict is not None
    assert (it.verdict.right, it.verdict.name) == (right, name)


def test_an_act_is_judged_by_the_state_and_not_by_the_commands() -> None:
    it = play(at="stop-it")
    assert it.allowed == {"crash", "propose"}
    assert crashed(it) == 1
    with pytest.raises(CommandError, match="you can't use `heal` here: this step allows crash, propose"):
        it.do(Heal())

    it.do(Propose("a=1", client="someone"))
    run(it, 500_000)
    assert it.verdict is None
    it.do(Crash("follower-1"))
    it.do(Propose("b=1"))
    run(it, 900_000)
    assert it.verdict is None, "it has to hold for a second"
    run(it, 200_000)

    assert it.verdict is not None
    assert (it.verdict.right, it.credit) == (True, 3)


def test_a_wrong_turn_has_its_own_words_and_ends_the_try() -> None:
    it = play(at="stop-it")
    it.do(Crash("leader"))

    assert it.verdict is not None
    assert (it.verdict.right, it.verdict.name, it.verdict.words) == (False, "no-leader", "The leader is gone.")
    assert (it.tries, it.passed) == (1, False)
    with pytest.raises(CommandError, match="you can't reach the goal now"):
        it.do(Propose("x=1"))
    assert not it.next()

    it.reset()
    assert (it.verdict, it.tries, crashed(it)) == (None, 1, 1)
    it.do(Crash("follower-1"))
    it.do(Propose("x=1"))
    run(it, 2_000_000)
    assert (it.passed, it.credit) == (True, 2)


def test_time_runs_out() -> None:
    it = play(at="stop-it")

    run(it, 21_000_000)

    assert it.verdict is not None
    assert (it.verdict.name, it.verdict.words) == ("late", "Too late.")


def test_a_shown_solution_earns_nothing() -> None:
    it = play(at="stop-it")
    it.do(Crash("leader"))
    it.show_solution()
    run(it, 3_000_000)

    assert it.verdict is not None
    assert (it.verdict.right, it.credit, it.passed) == (True, 0, True)

    it = play(at="quorum")
    it.show_solution()
    assert (it.passed, it.credit, it.chosen) == (True, 0, "2")


def test_going_back_neither_replays_nor_loses_the_cluster() -> None:
    it = play(at="quorum")
    it.answer("2")
    it.next()
    it.answer("goes-on")
    run(it, 3_000_000)
    then, state = it.session.now_us, it.session.state()
    leader_at = it._played[1].now_us

    it.back()
    it.back()
    assert (it.kind, it.session.now_us, crashed(it)) == ("watch", leader_at, 0)
    assert it.verdict is not None
    it.reset()
    run(it, 2_000_000)
    assert it.verdict is not None, "it can be watched again"

    it.next()
    it.next()
    assert (it.kind, it.session.now_us) == ("predict", then)
    assert it.session.state() == state
    assert it.reached == 3


def test_a_step_that_was_left_can_be_tried_again_without_touching_the_later_ones() -> None:
    it = play(at="stop-it")
    it.go(3)
    it.reset()
    it.answer("stops")
    run(it, 3_000_000)
    assert it.verdict is not None
    assert not it.verdict.right

    it.next()
    assert (it.kind, crashed(it), it.verdict) == ("act", 1, None)


def test_acting_in_the_past_is_judged_anew() -> None:
    it = play(at="stop-it")
    it.do(Propose("a=1"))
    run(it, 300_000)
    it.do(Crash("follower-1"))
    it.do(Propose("b=1"))
    run(it, 600_000)
    start = it._played[4]._start[0][1]

    it.session.seek(start)  # before all that
    it.do(Propose("c=1"))
    run(it, 3_000_000)

    assert crashed(it) == 1
    assert it.verdict is None, "what was undone doesn't count"
    (judged,) = it._played[4].clusters.values()
    assert judged.nodes == it.session.state().nodes, "the judge sees the cluster that is there now"


def test_a_script_waits_while_the_learner_looks_at_the_past() -> None:
    it = play(at="crash-one")
    it.session.seek(0)
    it.answer("goes-on")
    assert (crashed(it), it.revealing) == (0, True)

    run(it, 5_000_000)

    assert not it.problems
    assert it.verdict is not None
    assert (crashed(it), it.verdict.right) == (1, True)


def test_whoever_acts_while_the_solution_is_shown_goes_on_alone() -> None:
    slow = '[{wait: 1s}, {crash: follower-1}, {propose: "x=2"}]\n'
    it = play(at="stop-it", structure=STRUCTURE.replace('[{crash: follower-1}, {propose: "x=2"}]\n', slow))
    it.show_solution()
    assert it.showing
    it.do(Propose("mine=1"))
    run(it, 3_000_000)

    assert (crashed(it), it.showing, it.verdict) == (1, False, None)


def test_next_brings_the_solution_to_its_end() -> None:
    it = play(at="stop-it")
    assert not it.next(), "the learner has to act"
    it.show_solution()

    assert it.next()
    assert it.passed


def test_a_reset_in_the_middle_of_a_reveal_takes_the_prediction_back() -> None:
    it = play(at="crash-one")
    it.answer("stops")
    it.let_pass(10_000)
    it.reset()
    assert (it.chosen, it.revealing, it.showing, crashed(it)) == (None, False, False, 0)

    it.answer("goes-on")
    assert it.next()
    assert (it.credit, it.tries) == (3, 0)


def test_coming_back_another_day_shows_what_a_step_has_earned() -> None:
    progress = Progress()
    it = play(progress, at="quorum")
    it.show_solution()
    it.next()

    again = play(progress)
    again.back()

    assert (again.step.id, again.passed, again.credit) == ("quorum", True, 0)


def test_after_acting_in_the_past_the_time_of_a_goal_counts_from_there() -> None:
    it = play(at="stop-it")
    start_us, start = it.session.now_us, it.session.position
    run(it, 1_500_000)
    it.do(Crash("follower-1"))
    it.do(Propose("late=1"))
    run(it, 500_000)

    it.session.seek(start)
    it.do(Crash("follower-1"))
    it.do(Propose("early=1"))
    holds_us = it.session.now_us
    it.session.step(-1)
    it.let_pass(10_000_000)

    assert it.passed
    assert holds_us < start_us + 500_000
    assert it.session.now_us == holds_us + 1_000_000


def test_the_next_step_goes_on_from_the_end_and_not_from_the_past_that_is_shown() -> None:
    it = play(at="crash-one")
    it.answer("goes-on")
    it.next()
    end = it.session.position
    it.session.seek(0)

    it.next()

    assert (it.kind, it.session.position >= end, crashed(it)) == ("act", True, 1)


def test_time_goes_on_from_step_to_step_also_where_nothing_happens() -> None:
    it = play(at="leader")
    it.next()
    run(it, 10)
    now_us = it.session.now_us

    it.next()

    assert it.session.now_us == now_us


def test_progress_is_kept_after_every_step_and_taken_up_again() -> None:
    progress = Progress()
    it = play(progress)
    it.next()
    it.next()
    it.next()
    assert list(progress.lesson("small").steps) == ["hello", "leader"]
    it.next()
    it.answer("3")
    it.answer("2")
    it.next()
    assert progress.lesson("small").at == "crash-one"
    assert progress.lesson("small").steps["quorum"].tries == 1

    again = play(progress)
    assert (again.step.id, again.reached) == ("crash-one", 3)
    assert again.session.state().leader() is not None
    assert progress.lesson("small").steps["quorum"].credit == 2, "being brought here earns nothing"
    again.back()
    again.back()
    later = play(progress)
    assert (later.step.id, later.reached) == ("leader", 3)


@pytest.mark.parametrize("saved_at", ["deleted-step", "crash-one"])
def test_you_play_a_new_step_yourself_and_can_then_skip_your_finished_steps(saved_at: str) -> None:
    progress = Progress()
    for step in ("hello", "quorum"):  # The step between them is new.
        progress.finish_step("small", step, StepRecord(1, 0, False, 3))
    progress.move_to("small", saved_at)

    it = play(progress)

    assert (it.step.id, it.passed, it.last_open) == ("leader", False, 1)
    it.next()
    it.next()
    assert (it.step.id, it.last_open) == ("quorum", 3)


def test_a_lesson_done_is_begun_anew() -> None:
    progress = Progress()
    it = play(progress, at="stop-it")
    it.show_solution()
    run(it, 3_000_000)
    assert it.done
    assert progress.lesson("small").done

    again = LessonPlay(*small(), progress)
    assert (again.index, again.done) == (0, False)
    assert not again.problems

    it.back()
    assert LessonPlay(*small(), progress).index == 3, "whoever went back to read is taken there"


def test_a_step_solved_and_begun_again_is_left_solved() -> None:
    it = play(at="leader")
    it.next()
    it.reset()
    assert it.session.state().leader() is None

    it.next()

    assert it.kind == "ask"
    assert it.session.state().leader() is not None


TWO = """\
minutes: 1
clusters: {three: {nodes: 3, seed: 4}, four: {nodes: 4, seed: 5}, late: {nodes: 3, seed: 1}}
steps:
  - watch: both-lead
    show: [three, four]
    until: {three: leader is not None, four: leader is not None}
  - act: both-write
    focus: four
    allow: [propose]
    goal: {three: commit >= 1, four: commit >= 1}
    hints: 1
    solution: [{propose: "x=1"}, {propose: "x=1", in: three}]
    wrong: [{path: [{propose: "x=1"}], leads-to: late}]
  - read: another
    show: [late, three]
"""

TWO_TEXT = """\
# Two
Side by side.
## clusters
### three
Three servers
### four
Four servers
### late
Three more
## both-lead
Watch.
### goal
both lead
## both-write
Write.
### goal
both commit
### hint
both
### right
Yes.
### wrong
No.
## another
The end.
"""


def test_two_clusters_live_side_by_side() -> None:
    it = LessonPlay(*small(TWO, TWO_TEXT), Progress())
    assert [lane.title for lane in it.session.lanes] == ["Three servers", "Four servers"]
    it.next()
    run(it, 5_000_000)
    assert it.passed
    assert it.next()

    assert it.session.focus == 1
    it.do(Propose("x=1"))
    run(it, 500_000)
    assert (it.verdict, it.session.lanes[1].state().leaders()[0].commit_index) == (None, 1)
    it.session.focus = 0
    it.do(Propose("x=1"))
    run(it, 500_000)
    assert it.verdict is not None
    assert it.verdict.right

    three, now_us = it.session.lanes[0].state(), it.session.now_us
    it.next()
    assert [lane.title for lane in it.session.lanes] == ["Three more", "Three servers"]
    assert it.session.now_us == now_us
    assert it.session.lanes[1].state() == three
    assert it.session.lanes[0].state().leader() is not None, "the younger cluster has lived meanwhile"
    it.back()
    assert [lane.title for lane in it.session.lanes] == ["Three servers", "Four servers"]
    assert it.session.lanes[0].state() == three


def test_events_of_two_clusters_are_seen_in_the_order_in_which_they_happened(monkeypatch: pytest.MonkeyPatch) -> None:
    it = LessonPlay(*small(TWO, TWO_TEXT), Progress())
    seen: list[int] = []
    monkeypatch.setattr(it._current.judge, "see", lambda name, event, cluster: seen.append(event.at_us))

    it.session.move_to(2_000_000)
    it._current.judge_new_events(2_000_000)

    assert len(seen) > 10
    assert seen == sorted(seen)


def test_two_clusters_go_on_together_after_acting_in_the_past_of_one() -> None:
    it = LessonPlay(*small(TWO, TWO_TEXT), Progress())
    it.next()
    it.next()
    it.next()
    start = it.session.position
    run(it, 1_000_000)
    it.session.seek(start)
    it.do(Propose("x=1"))
    moves: list[int] = []
    move_to = it.session.move_to
    it.session.move_to = lambda time_us: moves.append(time_us) or move_to(time_us)  # type: ignore[method-assign, func-returns-value]

    run(it, 100_000)

    assert len(moves) < 1_000, "from event to event, not in microseconds"


def test_a_failure_counts_even_if_the_same_event_reaches_the_goal() -> None:
    goal = "goal: max(n.last_index for n in up) > commit\n    holds-for: 1s"
    it = play(at="stop-it", structure=STRUCTURE.replace(goal, "goal: len(up) < 2"))

    it.do(Crash("leader"))

    assert it.verdict is not None
    assert (it.verdict.right, it.verdict.name) == (False, "no-leader")


def test_the_time_to_show_a_prediction_begins_after_its_script() -> None:
    it = play(at="crash-one", structure=STRUCTURE.replace("then: [{crash: follower-1}", "then: [{wait: 3s}"))

    it.answer("goes-on")
    run(it, 4_000_000)

    assert it.verdict is not None
    assert it.verdict.name == ""


def stands(it: LessonPlay) -> str:
    """How a lesson stands, in a few words."""
    verdict = it.verdict
    words = [it.step.id, f"{it.session.now_us / 1_000_000:.3f} s"]
    words += [] if verdict is None else [f"{'right' if verdict.right else 'wrong'} {verdict.name}".strip()]
    words += [name for name in ("passed", "showing", "revealing", "done") if getattr(it, name)]
    words += [] if it.chosen is None else [f"chosen {it.chosen}"]
    counts = {"tries": it.tries, "hints": len(it.hints_shown), "credit": it.credit}
    return " ".join([*words, *(f"{count} {name}" for name, count in counts.items() if count)])


def does(it: LessonPlay, action: str) -> str:
    """Let the learner do something, and return how the lesson stands then."""
    word, _, rest = action.partition(" ")
    commands = {"crash": Crash, "propose": Propose}
    try:
        if word in commands:
            it.do(commands[word](rest))
        elif word in ("go", "let_pass"):
            getattr(it, word)(int(rest))
        else:
            getattr(it, word)(*rest.split())
    except CommandError:
        return "refused"
    return stands(it)


PLAYS = {
    "hello": """
back: hello 0.000 s passed
next: leader 0.000 s showing
next: leader 0.226 s right passed
next: quorum 0.226 s
next: quorum 0.226 s
hint: quorum 0.226 s 1 hints
answer 7: quorum 0.226 s wrong 7 chosen 7 1 tries 1 hints
answer 1: quorum 0.226 s wrong 1 chosen 1 2 tries 1 hints
answer 2: quorum 0.226 s right passed chosen 2 2 tries 1 hints 1 credit
answer 2: refused
next: crash-one 0.226 s
answer stops: crash-one 0.226 s showing revealing chosen stops
next: crash-one 0.255 s wrong stops passed chosen stops 1 tries 1 credit
next: stop-it 0.255 s
next: stop-it 0.255 s
propose x=1: stop-it 0.255 s
hint: stop-it 0.255 s 1 hints
let_pass 500000: stop-it 0.755 s 1 hints
crash follower-1: stop-it 0.755 s 1 hints
propose y=1: stop-it 0.755 s 1 hints
let_pass 999999: stop-it 1.755 s 1 hints
let_pass 2: stop-it 1.755 s right passed done 1 hints 2 credit
next: stop-it 1.755 s right passed done 1 hints 2 credit
back: crash-one 0.255 s wrong stops passed done chosen stops 1 tries 1 credit
back: quorum 0.226 s right passed done chosen 2 2 tries 1 hints 1 credit
go 9: stop-it 1.755 s right passed done 1 hints 2 credit
go 0: hello 0.000 s passed done
go -1: hello 0.000 s passed done
next: leader 0.226 s right passed done
""",
    "stop-it": """
next: stop-it 0.255 s
show_solution: stop-it 0.255 s showing
next: stop-it 1.255 s right passed done
reset: stop-it 0.255 s passed done
crash leader: stop-it 0.255 s wrong no-leader passed done 1 tries
crash follower-1: refused
reset: stop-it 0.255 s passed done 1 tries
let_pass 30000000: stop-it 20.255 s wrong late passed done 2 tries
reset: stop-it 0.255 s passed done 2 tries
show_solution: stop-it 0.255 s passed showing done 2 tries
next: stop-it 0.255 s passed showing done 2 tries
go 2: quorum 0.226 s right passed done chosen 2
show_solution: quorum 0.226 s right passed done chosen 2
answer 1: refused
reset: quorum 0.226 s passed done
answer 3: quorum 0.226 s wrong 3 passed done chosen 3 1 tries
answer 2: quorum 0.226 s right passed done chosen 2 1 tries
go 3: crash-one 0.255 s right passed done chosen goes-on
show_solution: crash-one 0.255 s right passed done chosen goes-on
reset: crash-one 0.226 s passed done
show_solution: crash-one 0.226 s passed showing revealing done chosen goes-on
next: stop-it 0.255 s passed showing done 2 tries
next: stop-it 0.255 s passed showing done 2 tries
""",
}


@pytest.mark.parametrize("begin", PLAYS)
def test_how_a_lesson_stands_after_each_action_of_the_learner(begin: str) -> None:
    it = play(at=begin)
    actions = [line.partition(":")[0] for line in PLAYS[begin].strip().splitlines()]

    assert [f"{action}: {does(it, action)}" for action in actions] == PLAYS[begin].strip().splitlines()


def test_a_task_skips_a_hint_only_until_the_verdict() -> None:
    it = play(
        at="stop-it", structure=STRUCTURE.replace("    hints: 1\n", "    hints: 1\n    skip-hints: [len(up) < 3]\n")
    )
    assert it.hints_left == 0  # The previous step has crashed a node.

    it.do(Crash(it.session.state().leader().name))

    assert it.verdict is not None
    assert it.hint() == "crash one more"


def test_a_hint_after_the_right_answer_costs_no_point() -> None:
    it = play(at="quorum")
    it.answer("2")

    assert it.hint() == "more than half"
    assert it.credit == 3
    assert LessonControls(it, lambda: None).hints == []
