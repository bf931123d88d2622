"""What a learner sees: the clusters are never further than the picture, and the tutor waits for it."""

from __future__ import annotations

from itertools import pairwise

import pytest
from msgspec.structs import replace

from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    Crash,
    Heal,
    Partition,
    Pause,
    Propose,
    Read,
    Restart,
    SetDisk,
    SetLink,
    SetTimer,
    TakeSnapshot,
    TransferLeadership,
)
from raftlab.core.errors import CommandError
from raftlab.documents.scenario import read_scenario
from raftlab.scene.cells import CellDrawing
from raftlab.scene.cells.canvas import CROWN
from raftlab.scene.cells.places import fewest_lines
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.story import status
from raftlab.session import Lane
from raftlab.session.changes import parameter_change
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.tutor import Progress
from raftlab.tutor.library import lesson_names, open_lesson
from tests.scene.test_cells import Strict
from tests.tutor.small import STRUCTURE, play, small
from tests.tutor.test_play import TWO, TWO_TEXT


def told(show: LessonShow) -> list[str]:
    """Let the picture tell everything, and return its sentences."""
    found: list[str] = []
    while show.is_playing:
        sentence = show.players[show.front].scene().sentence
        if sentence not in found[-1:]:
            found.append(sentence)
        show.tick(200)
    return found


def also_allowing(word: str, name: str, step: str) -> LessonPlay:
    """Return a step of the course, in a lesson whose tasks allow one more command."""
    lesson, words = open_lesson(name)
    steps = tuple(replace(it, allow=(*it.allow, word)) if it.allow else it for it in lesson.steps)
    return LessonPlay(replace(lesson, steps=steps), words, Progress(), step)


def test_what_is_watched_is_told_to_its_end() -> None:
    show = LessonShow(play(at="leader"))
    show.watch()

    sentences = told(show)
    assert any("becomes the leader of term 1" in sentence for sentence in sentences), sentences
    assert show.play.passed


def test_a_paused_picture_stands_still() -> None:
    show = LessonShow(play(at="leader"))
    show.watch()
    show.paused = True
    before = show.players[0].scene()
    show.tick(60_000)

    assert show.players[0].scene() == before
    assert show.is_playing


def test_in_a_pause_each_key_shows_a_caption_with_its_picture() -> None:
    show = LessonShow(play(at="leader"))
    show.watch()
    show.paused = True
    show.skip()

    show.skip()

    scene = show.players[0].scene()
    assert "becomes the leader" in scene.sentence
    assert any(it.has_crown for it in scene.nearer.rows)


def test_in_a_pause_each_key_shows_the_result_on_a_board() -> None:
    show = LessonShow(LessonPlay(*open_lesson("raft-and-paxos"), Progress(), "old-value"))
    show.watch()
    show.paused = True
    show.skip()

    show.skip()

    assert show.board.scene().nearer == show.board.sheet.act.end != show.board.sheet.act.start


def test_the_cluster_is_never_further_than_the_picture() -> None:
    show = LessonShow(play(at="stop-it"))
    leader = show.play.session.state().leader()
    assert leader is not None
    began_us = show.play.session.now_us
    show.do(Crash(leader.name))
    assert show.is_playing
    assert show.play.session.now_us == began_us, "an election follows, but the learner hasn't seen it"

    told(show)
    assert show.play.verdict is not None


def test_the_learner_acts_at_the_moment_that_is_shown() -> None:
    show = LessonShow(play(at="stop-it"))
    show.do(Propose("x=9"))
    for _ in range(3):
        show.skip()
    show.hold()

    assert show._playlist.now is not None
    assert show.play.session.now_us >= show._playlist.now[0]
    assert not show.moving


def test_a_second_command_comes_after_all_that_the_picture_has_shown() -> None:
    show = LessonShow(play(at="stop-it"))
    show.do(Propose("x=9"))
    while show._shown_us() <= show.play.session.now_us:
        show.skip()
    shown_us = show._shown_us()

    show.do(Propose("y=1"))

    timeline = show.play.session.timeline
    assert timeline.time_of(timeline.postings("CommandGiven")[-1]) == shown_us


def test_when_nothing_happens_time_passes_at_once() -> None:
    show = LessonShow(play(at="stop-it"))
    began_us = show.play.session.now_us
    show.play_on()

    assert not show.is_playing
    assert show.play.session.now_us > began_us


def test_nobody_has_to_be_quick_the_story_stops_before_the_try_is_lost() -> None:
    structure = STRUCTURE.replace("no-leader: leader is None", "no-leader: term > 1")
    show = LessonShow(play(at="stop-it", structure=structure))
    leader = show.play.session.state().leader()
    assert leader is not None
    show.do(Crash(leader.name))
    told(show)
    assert (show.stops_early, show.play.verdict) == (True, None)

    show.play_on()
    told(show)
    assert show.play.verdict is not None
    assert not show.play.verdict.right


def test_after_a_stop_the_progress_bar_has_no_marks_for_beats_after_the_verdict() -> None:
    structure = STRUCTURE.replace("no-leader: leader is None", "no-leader: term > 1")
    show = LessonShow(play(at="stop-it", structure=structure))
    leader = show.play.session.state().leader()
    assert leader is not None
    show.do(Crash(leader.name))
    told(show)

    show.play_on()
    marks = show.players[0].scene().progress_terms
    told(show)

    assert marks == show.players[0].scene().progress_terms


def test_a_step_tells_the_beats_that_its_lesson_asks_for() -> None:
    beats = 'within: 2s\n    beats: [{see: elect.win, say: "There it is."}]\n  - ask'
    show = LessonShow(play(at="leader", structure=STRUCTURE.replace("within: 2s\n  - ask", beats)))
    show.watch()

    assert "There it is." in told(show)


def test_a_beat_of_a_lesson_is_timed_from_the_start_of_its_step() -> None:
    beats = 'shows: commit >= 1\n    beats: [{at: 20ms, say: "Now."}]'
    show = LessonShow(play(at="crash-one", structure=STRUCTURE.replace("shows: commit >= 1", beats)))
    began_us = show.play.session.now_us
    show.answer("goes-on")

    (beat,) = [beat for beat in show.players[0].show.beats if beat.sentence == "Now."]
    assert began_us > 0
    assert beat.at_us == show.players[0].show.timeline.time_of(beat.position) <= began_us + 20_000
    assert beat.at_us > began_us + 10_000


def test_the_tutor_speaks_as_soon_as_the_last_beat_shows_its_result() -> None:
    show = LessonShow(play(at="leader"))
    show.watch()
    while show._playlist.coming:
        before = len(show._playlist.coming)
        _, number, place = show._playlist.now or (0, 0, 0)
        duration_ms = show.players[number].show.duration_ms(place, with_reason=True)
        show.tick(duration_ms - 1)
        assert len(show._playlist.coming) == before
        show.tick(1)
        assert len(show._playlist.coming) == before - 1

    _, number, place = show._playlist.now or (0, 0, 0)
    show.tick(show.players[number].show.result_ms(place) - 1)
    assert show.is_playing
    show.tick(1)
    assert not show.is_playing


def test_skipping_shows_the_result_first_and_then_the_next_beat() -> None:
    show = LessonShow(play(at="leader"))
    show.watch()
    first = show._playlist.now
    assert first is not None
    player = show.players[first[1]]

    show.skip()
    assert (show._playlist.now, player.at_ms) == (first, player.show.result_ms(first[2]))
    show.skip()
    assert show._playlist.now != first


def test_the_story_of_a_solution_ends_with_a_solved_step() -> None:
    show = LessonShow(play(at="stop-it"))
    show.solve()
    assert (show.is_playing, show.moving) == (True, True)

    show.finish()

    assert (show.is_playing, show.moving, show.play.passed) == (False, False, True)
    assert show._from == [lane.position for lane in show.play.session.lanes]


def test_two_clusters_tell_their_stories_in_the_order_of_time() -> None:
    show = LessonShow(LessonPlay(*small(TWO, TWO_TEXT), Progress()))
    assert (len(show.players), show.front) == (2, 0)
    show.watch()

    told = []
    while show.is_playing:
        assert show._playlist.now is not None
        told.append(show._playlist.now[:2])
        assert show.front == show._playlist.now[1]
        show.skip()

    assert [at_us for at_us, _ in told] == sorted(at_us for at_us, _ in told)
    assert {number for _, number in told} == {0, 1}


@pytest.mark.parametrize(
    "name", [name for name in lesson_names() if any(step.beats for step in open_lesson(name)[0].steps)]
)
def test_every_beat_of_the_lessons_is_found(name: str) -> None:
    lesson, words = open_lesson(name)
    play = LessonPlay(lesson, words, Progress())
    for step in lesson.steps:
        show = LessonShow(play)
        if step.kind == "watch":
            show.watch()
        elif step.answer:
            show.answer(step.answer)
        elif step.experiment or step.beats:
            show.solve()
        else:
            play.follow(step.solution)
            play.conclude()
        told = {(beat.kind, beat.sentence) for player in show.players for beat in player.show.beats}
        for line in step.beats:
            assert any(line.say in (sentence, "") and line.see in (kind, "") for kind, sentence in told), (
                step.id,
                line,
            )
        play.next()


def test_the_picture_shows_what_solved_the_step_before_the_tutor_speaks() -> None:
    lesson, words = open_lesson("why-logs")
    progress = Progress()
    progress.lesson(lesson.name).at = "break-one"
    show = LessonShow(LessonPlay(lesson, words, progress))
    show.do(Crash("n2"))
    told(show)
    show.do(Propose("tea=6"))

    sentences = told(show)

    assert "n1 commits `tea=6`." in sentences
    assert show.play.passed


def test_after_a_stop_the_story_goes_on_with_what_loses_the_try(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(LessonPlay, "allowed", frozenset({"propose", "crash"}))  # a crash could still save the try
    lesson, words = open_lesson("uses")
    lesson = replace(lesson, has_short_commits=False)  # The story needs a beat before the commit, where it can stop.
    show = LessonShow(LessonPlay(lesson, words, Progress(), "take-the-lock"))
    show.do(Propose("lock=bob"))
    told(show)

    show.play_on()

    assert told(show)[-1] == "n1 commits `lock=bob`."
    assert show.play.verdict is not None


def test_a_commit_that_solves_a_task_is_seen_even_without_a_beat() -> None:
    show = LessonShow(LessonPlay(*open_lesson("etcd-from-zero"), Progress(), "recover"))

    show.do(Restart("n2"))
    told(show)

    assert {cell.state for row in show.players[0].scene().after.rows for cell in row.log} == {"committed"}


def course_step(lesson: str, step: str) -> LessonShow:
    return LessonShow(LessonPlay(*open_lesson(lesson), Progress(None), step))


@pytest.mark.parametrize(("lesson", "step", "times"), [("exactly-once", "safe-command", 2), ("figure-8", "erase", 1)])
def test_a_request_that_loses_the_task_gets_its_verdict(lesson: str, step: str, times: int) -> None:
    show = course_step(lesson, step)
    for _ in range(times):
        show.do(Propose("add x 1"))
        show.finish()

    assert show.play.verdict is not None
    assert not show.play.verdict.right


def test_after_a_try_the_solution_is_told_from_its_start() -> None:
    fresh, tried = (LessonShow(play(at="stop-it")) for _ in range(2))
    tried.play_on()
    fresh.solve()
    tried.solve()

    assert told(tried) == told(fresh) != []


def test_two_leaders_of_one_term_are_both_named() -> None:
    show = course_step("disks", "two-leaders")
    show.solve()
    assert "n1 and n3 both lead term 1." in told(show)
    show.show_still()

    assert show.players[0].scene().sentence == "n1 and n3 are leaders in the same term."


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "end"),
    [
        ("tests/data/restarts-lesson", "one-entry-two-commands", "n1 and n3 are leaders in the same term."),
        ("final-exam", "old-entry", "n1, n2, n3 and n4 have all deleted `x=2`."),
    ],
)
def test_the_last_sentence_agrees_with_the_story(lesson: str, step: str, end: str) -> None:
    show = course_step(lesson, step)
    show.answer(show.play.step.answer)

    assert told(show)[-1] == end


def test_a_follower_with_a_longer_log_is_not_called_behind() -> None:
    show = course_step("log-replication", "exam-repair")

    assert status(show.play.session.state()) == "n2 leads, but has fewer entries than n3."


def test_after_a_return_a_wrong_answer_is_not_shown_as_a_right_one() -> None:
    (lesson, words), progress = open_lesson("why-logs"), Progress()
    first = LessonPlay(lesson, words, progress, "two-people")
    first.answer("1")
    first.conclude()
    first.next()

    again = LessonPlay(lesson, words, progress)
    again.back()

    assert again.solution_shown


def test_a_lesson_can_skip_lost_elections() -> None:
    def sentences(skips: bool) -> list[str]:
        show = course_step("odd-node-sizing", "one-cut")
        assert show.play.lesson.skips_lost_elections
        show.play.lesson = replace(show.play.lesson, skips_lost_elections=skips)
        show.do(Partition((("n1", "n2"), ("n3", "n4"))))
        return told(show)

    assert set(sentences(True)) < set(sentences(False))


def test_an_early_lesson_explains_an_uncommitted_entry_on_a_majority_without_terms() -> None:
    play = also_allowing("crash", "log-replication", "exam-repair")
    play.lesson = replace(play.lesson, has_simple_commits=True)
    show = LessonShow(play)
    show.do(Crash("n2"))

    old = next(beat for beat in show.players[0].show.beats if beat.kind == "entry.old")
    lesson = f"Lesson {lesson_names().index('figure-8') + 1}"
    assert old.reason == f"A new leader commits older entries only together with a new entry. {lesson} shows why."
    assert "n3 sends `y=3` and `y=4` to n1." in [it.sentence for it in show.players[0].show.beats]


def test_the_table_of_a_solved_task_shows_the_result_of_the_last_beat() -> None:
    show = course_step("reads", "provoke")
    for command in (Partition((("n3",), ("n1", "n2"))), Propose("x=2"), Read("x", "n3", consistency="serializable")):
        show.do(command)
        told(show)

    assert show.tables()[-1][-1].text == "got 1 (at once)"


def test_the_last_picture_of_a_solved_task_dims_no_node() -> None:
    show = course_step("log-replication", "exam-repair")
    show.do(Propose("x=3"))
    told(show)

    assert show.play.passed
    assert not any(row.is_dim for row in show.players[0].scene().after.rows)


def test_a_question_about_a_task_shows_the_newest_solution() -> None:
    lesson = also_allowing("pause", "elections", "is-a-rule-broken")
    lesson.answer("no-terms")
    lesson.back()
    lesson.reset()
    lesson.do(Pause("n1"))
    lesson.conclude()
    solved = lesson.session.state()

    lesson.next()

    assert lesson.session.state().nodes["n1"].status == solved.nodes["n1"].status
    assert lesson.passed


def test_when_time_stands_still_the_picture_shows_the_real_terms() -> None:
    lesson, words = open_lesson("quorum-math")
    show = LessonShow(LessonPlay(replace(lesson, hides_terms=False), words, Progress(), "stop-it"))
    show.do(Partition((("n1", "n2", "n3"), ("n4", "n5"))))
    told(show)

    assert show.learners_turn
    real = {it.name: it.current_term for it in show.play.session.state().nodes.values()}
    assert {row.name: row.term for row in show.players[0].scene().after.rows} == real


def test_after_a_crash_the_learner_can_choose_the_next_candidate() -> None:
    show = course_step("figure-8", "erase")
    show.do(Crash("n1"))
    told(show)

    assert show.learners_turn
    assert show.play.session.state().leader() is None


def test_the_learner_can_also_choose_the_candidate_if_another_leader_would_lose_the_task() -> None:
    show = course_step("figure-8", "erase")
    for command in (Crash("n1"), Restart("n5")):
        show.do(command)
        told(show)

    assert show.learners_turn
    assert {it.current_term for it in show.play.session.state().nodes.values()} == {4}


def test_a_late_voter_with_the_name_a_does_not_read_like_the_article() -> None:
    show = course_step("figure-7", "build-f")
    show.solve()

    (win,) = (it for it in show.players[0].show.beats if it.kind == "elect.win")

    assert win.reason.endswith("Node f doesn't need the late vote of node a.")


def test_after_a_commit_the_learner_does_not_wait_for_the_elections_of_a_cut_off_node() -> None:
    show = course_step("partition-recovery", "vanish")
    for command in (Restart("n5"), Crash("n1")):
        show.do(command)
        show.finish()

    show.do(Propose("x=9"))

    while show.is_playing:
        assert not show.players[0].current_beat.is_about("elect.")
        show.skip()


def test_while_a_task_waits_for_the_learner_the_table_shows_the_moment_of_the_picture() -> None:
    show = course_step("partition-recovery", "vanish")
    for command in (Crash("n2"), Restart("n5")):
        show.do(command)
        show.finish()

    assert show.learners_turn
    assert bool(show.players[0].scene().after.row("n5").log) == ("n5: none" not in show.tables()[-1][-1].text)


@pytest.mark.parametrize(
    "name", [name for name in lesson_names() if any(it.beats for it in open_lesson(name)[0].steps)]
)
@pytest.mark.sample
def test_a_lesson_does_not_tell_a_commit_or_a_restart_again_in_its_own_words(name: str) -> None:
    """If this test fails, give the lesson's beat a `see`. Then its sentence replaces the automatic sentence."""
    play = LessonPlay(*open_lesson(name), Progress())
    for step in play.lesson.steps:
        show = LessonShow(play)
        show.solve()
        for player in show.players:
            for one, other in pairwise(player.show.beats):
                for verb in ("commits", "restart"):
                    is_twice = verb in one.sentence and verb in other.sentence
                    assert not (is_twice and (one.kind == "custom") != (other.kind == "custom")), (
                        step.id,
                        other.sentence,
                    )
        play.next()


@pytest.mark.parametrize(
    ("lesson", "step", "crashes", "side"),
    [("quorum-math", "stop-it", ["n5"], ("n3", "n4", "n5")), ("odd-node-sizing", "one-cut", [], ("n3", "n4"))],
)
def test_before_the_lesson_on_elections_a_task_tells_only_one_lost_election(
    lesson: str, step: str, crashes: list[str], side: tuple[str, ...]
) -> None:
    show = course_step(lesson, step)
    for node in crashes:
        show.do(Crash(node))
        show.finish()

    show.do(Partition((("n1", "n2"), side)))
    assert len(told(show)) == 3, "the cut, the start of an election, and its result"
    show.do(Propose("x=2"))
    assert told(show) == ["n1 sends `x=2`, but only n2 can answer."]
    assert show.play.passed


def test_a_cluster_that_commits_after_the_crash_and_the_cut_gets_a_reason() -> None:
    show = course_step("quorum-math", "stop-it")
    show.do(Crash("n5"))
    show.finish()
    show.do(Partition((("n1",), ("n2", "n3", "n4", "n5"))))
    assert told(show)[-2:] == ["n2 starts a new election, and asks for votes.", "n2 counts its votes."]
    assert show.players[show.front].scene().sentence == "n2 becomes the leader."
    show.do(Propose("x=2"))

    assert told(show)[-1] == "n2 commits `x=2`."
    assert show.play.verdict is not None
    assert show.play.verdict.name == "still-commits"


def test_logs_that_already_conflict_do_not_wait_for_a_next_entry() -> None:
    show = LessonShow(LessonPlay(*open_lesson("vote-rule"), Progress(), "shorter-wins"))

    show.solve()

    assert show.players[0].show.beats[-1].reason == "n1 still has entries that n3 doesn't have."


def task_with_values() -> LessonShow:
    lesson, words = open_lesson("partition-recovery")
    steps = tuple(replace(it, tables=lesson.steps[0].tables) for it in lesson.steps)
    return LessonShow(LessonPlay(replace(lesson, steps=steps), words, Progress(), "vanish"))


def test_a_table_says_if_it_is_ahead_of_the_picture() -> None:
    show = task_with_values()
    assert "a moment older" not in str(show.tables())

    show.do(Restart("n5"))
    show.finish()

    assert "a moment older" in str(show.tables())


def test_after_the_verdict_the_table_still_shows_the_moment_of_the_picture() -> None:
    show = task_with_values()
    for command in (Restart("n5"), Heal(), Propose("x=9", "n4")):
        show.do(command)
        show.finish()

    assert show.play.passed
    assert show.players[0].scene().sentence == "n4 commits `x=9`."
    assert " ".join(show.tables()[-1][-1].text.split()) == "n1: 1 n2: 1 n3: 1 n4: 9 n5: 1"


def test_the_timers_of_two_clusters_stop_with_their_pictures() -> None:
    show = course_step("split-votes", "narrow-or-wide")
    show.answer("wide-first")
    while show.is_playing:
        last = show.tables()
        show.skip()

    assert show.tables() == last


def test_a_command_is_refused_if_the_picture_has_reached_the_verdict() -> None:
    show = LessonShow(LessonPlay(*open_lesson("elections"), Progress(), "two-leaders"))
    show.do(Partition((("n1",), ("n2", "n3", "n4", "n5"))))
    while "becomes the leader" not in show.players[0].scene().sentence:
        show.tick(200)

    with pytest.raises(CommandError, match="you have already solved this task"):
        show.do(Crash("n1"))

    assert len(show.play.session.state().leaders()) == 2
    assert not show.paused


def test_a_snapshot_that_the_learner_takes_gets_a_caption() -> None:
    show = LessonShow(LessonPlay(*open_lesson("snapshots"), Progress(), "force"))

    show.do(TakeSnapshot("n1"))

    assert "n1 replaces entries 1 to 7 with a snapshot." in told(show)


def test_a_win_says_that_a_vote_counts_after_its_voter_has_crashed() -> None:
    show = LessonShow(LessonPlay(*open_lesson("quorum-math"), Progress(), "stop-it"))
    show.do(Partition((("n1", "n2"), ("n3", "n4", "n5"))))
    while "starts a new election" not in show.players[0].scene().sentence:
        show.tick(200)

    show.do(Crash("n4"))

    (win,) = (it for it in show.players[0].show.beats if it.kind == "elect.win")
    assert win.reason.startswith("n4 had voted before the failure, so this vote still counts.")


def test_the_picture_goes_on_after_a_refused_command() -> None:
    show = LessonShow(LessonPlay(*open_lesson("quorum-math"), Progress(), "stop-it"))
    show.do(Crash("n1"))

    with pytest.raises(CommandError, match="n1"):
        show.do(Crash("n1"))

    assert show.moving


def test_no_caption_forgets_a_leader_that_has_crashed() -> None:
    show = LessonShow(LessonPlay(*open_lesson("disks"), Progress(), "two-leaders"))
    show.do(Crash("n1"))
    show.finish()

    show.do(Restart("n3"))

    reasons = [it.reason for it in show.players[0].show.beats if it.kind == "elect.start"]
    assert reasons
    assert not any("no leader yet" in it for it in reasons)


def test_a_candidate_that_hears_of_a_higher_term_is_no_rival_in_this_term() -> None:
    show = LessonShow(LessonPlay(*open_lesson("split-votes"), Progress(), "own-range"))

    show.do(parameter_change(show.play.session.state().parameters, "election-timeout", "150-225"))

    assert show.play.verdict is not None
    assert show.play.verdict.right


def test_a_deletion_names_the_conflict() -> None:
    show = LessonShow(LessonPlay(*open_lesson("log-replication"), Progress(), "exam-repair"))
    show.solve()

    (drop,) = (it for it in show.players[0].show.beats if it.kind == "log.drop")
    assert drop.reason.endswith("n2 leads, and has a different entry 3.")


def test_a_wrong_way_to_two_leaders_runs_to_its_explanation() -> None:
    show = course_step("elections", "two-leaders")
    show.do(Partition((("n1", "n2", "n3"), ("n4", "n5"))))

    assert told(show)[-1] == "n4 asks for votes again and again."
    assert show.play.verdict is not None
    assert show.play.verdict.name == "kept-majority"


def test_a_question_about_a_refusal_ends_with_the_refusal() -> None:
    show = course_step("log-replication", "wrong-term")
    show.answer("refuses")
    told(show)

    picture = show.players[0].scene().after
    assert (picture.check.index, picture.check.matches) == (4, False)
    assert picture.row("n5").log[-1].command == "y=4"


@pytest.mark.parametrize(("timeout", "is_right"), [("150ms-300ms", True), ("5000ms-9000ms", False)])
def test_a_wide_range_of_timeouts_must_also_be_short(timeout: str, *, is_right: bool) -> None:
    show = course_step("split-votes", "own-range")
    show.do(parameter_change(show.play.session.state().parameters, "election-timeout", timeout))

    assert show.play.verdict is not None
    assert show.play.verdict.right == is_right


def test_a_long_reason_stays_long_enough_to_read_it() -> None:
    show = course_step("split-votes", "a-tie")
    show.watch()
    while not show.players[0].scene().sentence.startswith("Each candidate has 2 votes"):
        show.tick(100)

    show.tick(4_500)

    assert show.players[0].scene().reason.startswith("A leader needs 3 votes")


def test_a_candidate_that_was_refused_asks_again_before_it_wins() -> None:
    show = course_step("partition-recovery", "survive")
    show.do(Crash("n1"))
    told(show)
    show.do(Heal())

    assert told(show)[2:5] == [
        "n3 and n4 do not vote for n2.",
        "n2 asks the others for their votes.",
        "n2 counts its votes.",
    ]


def test_a_vote_request_to_a_leader_has_an_arrow_too() -> None:
    show = LessonShow(also_allowing("timer", "elections", "two-leaders"))
    show.do(SetTimer("n3", 0))
    show.skip()

    frame = Drawing(DARK).frame(show.players[0].scene())

    assert "rival n3 n1" in {it.key for it in (*frame.still, *frame.moving)}


def test_a_cut_that_leaves_three_of_four_nodes_together_plays_their_election_to_its_end() -> None:
    show = course_step("odd-node-sizing", "one-cut")
    show.do(Partition((("n1",), ("n2", "n3", "n4"))))

    assert told(show)[-1] == "n2 counts its votes."
    assert show.players[show.front].scene().sentence == "n2 becomes the leader."
    assert show.play.verdict is not None
    assert show.play.verdict.name == "new-leader"


def test_before_lesson_4_the_picture_doesnt_change_for_elections_that_nobody_wins() -> None:
    show = course_step("odd-node-sizing", "one-cut")
    show.do(Partition((("n1", "n2"), ("n3", "n4"))))

    assert told(show)[-1] == "n3 wants to lead, but has only 2 of 4 votes."
    assert show.players[0].scene().sentence == "n3 wants to lead, but has only 2 of 4 votes."


def test_the_first_lesson_says_what_changes_the_prices_of_the_followers() -> None:
    show = course_step("why-logs", "two-people")
    show.answer("same-number")

    assert told(show)[-1] == "n1 commits both entries, and tells n2 and n3."
    assert show.tables()[0][1].text.split() == ["n1:", "4", "n2:", "4", "n3:", "4"]


@pytest.mark.parametrize("slow", [("n1", "n2", "n3"), ("n2", "n3", "n4")])
def test_three_slow_disks_solve_the_task_at_once_and_the_caption_says_why(slow: tuple[str, ...]) -> None:
    show = LessonShow(LessonPlay(*open_lesson("cost"), Progress(), "slow-disks"))
    for node in slow:
        show.do(SetDisk(node, fsync_us=20_000))
        show.finish()

    show.do(Propose("x=2"))
    show.finish()

    assert show.play.passed
    assert show.players[0].scene().reason == "n1 can't commit the new entry yet: it must wait for a slow disk."


def test_a_write_with_too_few_slow_disks_runs_on_to_the_verdict() -> None:
    show = LessonShow(LessonPlay(*open_lesson("cost"), Progress(), "slow-disks"))
    show.play.do(SetDisk("n1", fsync_us=20_000))

    show.do(Propose("x=2"))
    show.finish()

    assert show.play.verdict is not None


def test_both_clusters_of_the_race_always_show_the_same_time() -> None:
    show = LessonShow(LessonPlay(*open_lesson("cost"), Progress(), "more-nodes"))
    show.solve()

    while show.is_playing:
        assert show.tables_of(0) == show.tables_of(1)
        show.tick(100)


def test_the_picture_does_not_pause_for_a_failure_that_would_come_after_the_goal() -> None:
    lesson, words = open_lesson("cost")
    lesson = replace(lesson, steps=tuple(replace(it, tables=(), tested_by=()) for it in lesson.steps))
    show = LessonShow(LessonPlay(lesson, words, Progress(), "slow-disks"))
    for node in ("n1", "n2", "n3"):
        show.play.do(SetDisk(node, fsync_us=20_000))

    show.do(Propose("x=2"))
    show.finish()

    assert (show.stops_early, show.play.passed) == (False, True)


@pytest.mark.parametrize("voters", [("n1", "n2"), ("n1", "n2", "n3"), ("n1",)])
def test_fewer_voters_make_writing_fast_but_the_learner_must_still_write(voters: tuple[str, ...]) -> None:
    lesson = LessonPlay(*open_lesson("cost"), Progress(), "exam-wrong-city")
    lesson.do(ChangeMembers(voters))
    lesson.let_pass(2_000_000)
    assert lesson.verdict is None

    lesson.do(Propose("x=2"))
    lesson.let_pass(10_000)

    assert lesson.passed


@pytest.mark.parametrize(("target", "has_two_crowns"), [("n3", True), ("n2", False)])
def test_a_handover_explains_the_second_crown(target: str, has_two_crowns: bool) -> None:
    show = course_step("cost", "exam-wrong-city")

    show.do(TransferLeadership(target))

    (win,) = (it for it in show.players[0].show.beats if it.kind == "elect.win")
    assert ("grey crown marks the old leader, n1" in win.reason) == has_two_crowns


def test_a_table_shows_the_lists_of_the_two_candidates() -> None:
    rows = course_step("joint-consensus", "two-candidates").tables()

    assert [row[1].text for row in rows] == ["uses the list (n1 n2 n3 n4 n5)", "uses the list (n3 n4 n5)"]


@pytest.mark.parametrize("text", ["300", "300 ms", "300ms"])
def test_a_number_can_have_the_unit_of_its_question_but_no_other_unit(text: str) -> None:
    lesson = LessonPlay(*open_lesson("tuning"), Progress(), "exam-round-trip")
    with pytest.raises(CommandError, match="whole number"):
        lesson.answer("300 s")

    lesson.answer(text)

    assert lesson.passed


def test_the_replay_of_a_commit_without_the_slow_disk_does_not_say_that_the_leader_waits() -> None:
    show = LessonShow(LessonPlay(*open_lesson("cost"), Progress(), "slow-disks"))
    show.play.do(SetDisk("n2", fsync_us=20_000))
    show.play.do(Propose("x=2"))
    show.play.conclude()

    show.replay()

    assert not any("must wait" in beat.reason for beat in show.players[0].show.beats)


def test_at_the_learners_turn_the_table_shows_the_state_that_the_next_command_will_act_on() -> None:
    show = LessonShow(LessonPlay(*open_lesson("reads"), Progress(), "provoke"))

    show.do(Propose("x=2"))
    show.finish()

    assert show.learners_turn
    assert show.tables()[0][1].text.split() == ["n1:", "2", "n2:", "2", "n3:", "2"]


@pytest.mark.parametrize(
    ("step", "sign", "count"),
    [("exam-star", "─n5", 4), ("exam-star", "╭", 0), ("exam-repair", "n3─n5  n4─n5", 1), ("calm", "×", 1)],
)
def test_the_terminal_draws_the_links_that_a_lesson_is_about(step: str, sign: str, count: int) -> None:
    show = LessonShow(LessonPlay(*open_lesson("partial-partitions"), Progress(), step))

    lines = CellDrawing(95, 36, DARK).draw(show.players[0].scene()).lines()

    assert "".join(lines).count(sign) == count


@pytest.mark.sample
@pytest.mark.parametrize("name", lesson_names())
def test_a_low_picture_has_room_for_all_nodes(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.scene.cells.drawing.Canvas", Strict)
    lesson, words = open_lesson(name)
    playing = LessonPlay(lesson, words, Progress(), lesson.steps[-1].id)
    for index in range(playing.steps):
        playing.go(index)
        for scene in (it.scene() for it in LessonShow(playing).players):
            for height in range(fewest_lines(scene.after), 13):
                picture = "".join(CellDrawing(80, height, DARK).draw(scene).lines()[2:])
                assert all(row.name in picture for row in scene.after.rows)


def test_a_try_waits_for_the_learner_before_it_fails() -> None:
    controls = LessonControls(course_step("partition-recovery", "survive").play, lambda: None)

    controls.give(Restart("n5"))
    controls.show.finish()
    assert controls.remark == (
        "It is still your turn. The simulation has paused early, because you may need another action. "
        "Act now, or press `space` to watch."
    )

    controls.show.play_on()
    controls.show.finish()
    assert controls.play.verdict is not None
    assert controls.play.verdict.name == "without-it"


def test_a_second_request_fails_the_task_of_the_shorter_log_before_the_election() -> None:
    show = course_step("vote-rule", "shorter-wins")

    for command in (Propose("y=4"), Propose("y=5"), Crash("n2"), Heal()):
        show.do(command)
        show.finish()

    assert show.play.verdict is not None
    assert show.play.verdict.name == "not-shorter"


def test_the_election_with_the_shorter_log_runs_to_its_verdict() -> None:
    show = course_step("vote-rule", "shorter-wins")

    for command in (Crash("n2"), Heal()):
        show.do(command)
        show.finish()

    assert show.play.verdict is not None
    assert show.play.verdict.name == "longer-won"


def test_without_a_majority_a_task_waits_before_the_next_election() -> None:
    show = LessonShow(LessonPlay(*open_lesson("vote-rule"), Progress(), "shorter-wins"))

    show.do(Crash("n2"))
    show.finish()

    assert show.stops_early
    assert show.play.session.state().nodes["n3"].current_term == 2


CUT_OFF_N1 = Partition((("n1",), ("n2", "n3")))


@pytest.mark.parametrize(
    ("commands", "last"),
    [
        ((CUT_OFF_N1, Restart("n3"), SetTimer("n3", 0)), "n2 does not vote for n3."),
        ((Crash("n2"), CUT_OFF_N1, Restart("n3"), SetTimer("n3", 0), SetTimer("n3", 0)), "n3 has only 1 of 3 votes."),
    ],
)
def test_a_failed_try_ends_with_the_beat_that_the_verdict_is_about(commands: tuple, last: str) -> None:
    show = course_step("disks", "two-leaders")

    for command in commands:
        show.do(command)
        sentences = told(show)

    assert (sentences[-1], show.play.verdict.right) == (last, False)


def test_a_commit_counts_even_if_the_only_node_that_knew_it_crashes_twice() -> None:
    play = course_step("figure-8", "save").play
    play.do(Propose("y=4"))
    play.let_pass(21_000)

    for command in (Crash("n1"), Restart("n1"), Crash("n1"), Restart("n5")):
        play.do(command)
    play.conclude()

    assert play.verdict.right


@pytest.mark.parametrize(
    ("step", "result"),
    [
        ("take-the-lock", "`lock missing` is true. `lock` becomes `bob`."),
        ("token", "`token==1` is false (✗). Nothing changes."),
    ],
)
def test_a_solution_shows_the_transaction_that_decides_the_task(step: str, result: str) -> None:
    show = LessonShow(LessonPlay(*open_lesson("uses"), Progress(), step))

    show.solve()

    assert any(result in it.reason for it in show.players[0].show.beats)


def test_a_partition_counts_the_voters_from_before_a_change_at_the_same_time() -> None:
    show = LessonShow(LessonPlay(*open_lesson("single-server-changes"), Progress(), "two-majorities"))
    show.play.do(Partition((("n1",),)))
    show.play.do(ChangeMembers(("n1",)))

    show.watch()

    assert "n1 is alone on its side" in show.players[0].show.beats[0].reason


def test_after_a_verdict_the_progress_bar_promises_no_more_pictures() -> None:
    show = LessonShow(LessonPlay(*open_lesson("quorum-math"), Progress(), "stop-it"))
    for command in (Partition((("n1", "n2", "n3"), ("n4", "n5"))), Crash("n2"), Propose("x=2")):
        show.do(command)
        show.finish()

    scene = show.players[0].scene()
    assert show.play.passed
    assert scene.progress_terms[scene.progress_place + 1 :] == ()


def test_at_the_learners_turn_the_progress_bar_promises_no_more_pictures() -> None:
    show = LessonShow(LessonPlay(*open_lesson("quorum-math"), Progress(), "stop-it"))
    show.do(Partition((("n1", "n2", "n3"), ("n4", "n5"))))
    show.finish()
    show.do(Crash("n4"))
    show.finish()

    scene = show.players[0].scene()
    assert show.learners_turn
    assert len(scene.terms) > scene.beat + 1
    assert scene.progress_terms[scene.progress_place + 1 :] == ()


@pytest.mark.parametrize(
    ("lesson", "step", "commands"),
    [
        ("vote-rule", "shorter-wins", [Propose("y=4"), Crash("n2"), Heal()]),
        ("figure-8", "erase", [Crash("n1"), Restart("n5"), SetTimer("n5", 0)]),
        ("partition-recovery", "survive", [Crash("n1"), Heal()]),
    ],
)
def test_the_number_of_pictures_stays_the_same_until_the_verdict(
    lesson: str, step: str, commands: list[AnyCommand]
) -> None:
    show, counts = course_step(lesson, step), set()
    for command in commands:
        show.finish()
        show.do(command)

    while show.is_playing:
        counts.add(len(show.players[0].scene().progress_terms))
        show.tick(500)

    assert show.play.passed
    assert counts == {len(show.players[0].scene().progress_terms)}


@pytest.mark.parametrize("say", ["", "n2 restarts."])
def test_the_learners_own_try_gets_the_lessons_reason_unless_it_explains_another_sentence(say: str) -> None:
    lesson, words = open_lesson("disks")
    step = next(it for it in lesson.steps if it.id == "two-leaders")
    step = replace(step, beats=(replace(step.beats[0], say=say),))
    show = LessonShow(LessonPlay(replace(lesson, steps=(step,)), words, Progress(None), step.id))
    for command in (Crash("n2"), Restart("n2"), Restart("n3"), SetTimer("n3", 0)):
        show.finish()
        show.do(command)

    reasons = {it.sentence: it.reason for it in show.players[0].show.beats}
    assert (reasons["n2 votes twice in term 1: for n1 and for n3."] == "A restart erased the first vote.") == (not say)


def test_a_hint_does_not_suggest_a_crash_that_has_happened() -> None:
    show = course_step("partition-recovery", "survive")
    show.do(Crash("n1"))

    show.play.hint()

    assert show.play.hints_shown[0].startswith("Suppose that n1 and n5")
    assert show.play.hint() == "When n1 is down, repair the network (`x`)."


@pytest.mark.parametrize(
    ("lesson", "step", "command", "old_words"),
    [
        ("quorum-math", "stop-it", Crash("n4"), "crash n3"),
        ("log-replication", "exam-repair", Propose("x=3"), "n2 has no entry 3"),
        ("vote-rule", "shorter-wins", Crash("n2"), "Only n2 can add"),
        ("figure-8", "save", Crash("n1"), "n1 can commit"),
        ("figure-8", "save", Propose("y=4"), "no entry of term 4"),
        ("figure-8", "save", Propose("y=4"), "becomes entry 3"),
        ("partition-recovery", "vanish", Crash("n3"), "n3, n4 and n5 are a majority"),
        ("partition-recovery", "commit-it", Propose("y=1"), "no such entry"),
        ("raft-and-paxos", "save-tea", Crash("n1"), "n1"),
    ],
)
def test_no_hint_says_what_a_command_has_made_false(
    lesson: str, step: str, command: AnyCommand, old_words: str
) -> None:
    play = course_step(lesson, step).play
    while play.hint():
        pass
    assert old_words in " ".join(play.hints_shown)

    play.do(command)

    assert play.verdict is None
    assert old_words not in " ".join(play.hints_shown)


def test_an_election_without_n1_does_not_end_the_task_of_the_shorter_log() -> None:
    play = course_step("vote-rule", "shorter-wins").play

    for command in (Crash("n3"), Propose("y=4"), Crash("n2"), Restart("n2"), Restart("n3"), SetTimer("n2", 0)):
        play.do(command)
        play.let_pass(50_000)
    play.let_pass(500_000)
    assert play.verdict is None
    play.do(Crash("n2"))
    play.do(Heal())
    play.conclude()

    assert play.passed


def test_a_step_whose_hints_are_all_followed_does_not_deny_that_it_has_hints() -> None:
    structure = STRUCTURE.replace("    hints: 1\n", "    hints: 1\n    skip-hints: [len(up) < 3]\n")
    controls = LessonControls(play(at="stop-it", structure=structure), lambda: None)

    controls.hint()

    assert controls.message == "There are no more hints."


def test_a_flying_confirmation_has_a_tick_so_that_it_does_not_look_like_a_node() -> None:
    show = course_step("why-logs", "more-than-half")
    show.watch()
    while not show.players[0].scene().flying:
        show.tick(50)

    assert "✓n2" in "".join(CellDrawing(80, 13, DARK).draw(show.players[0].scene()).lines())


def test_after_a_lost_election_the_winner_first_asks_for_votes() -> None:
    show = course_step("commit", "is-it-lost")
    show.answer(show.play.step.answer)

    assert told(show)[1:3] == ["n2 and n3 do not vote for n4.", "n2 asks the others for their votes."]
    assert show.players[0].show.beats[1].reason == "They have `x=2`, but n4 doesn't. So n4's log is behind."


def test_after_the_start_of_a_rival_the_winner_first_asks_for_votes() -> None:
    show = course_step("quorum-math", "stop-it")
    show.do(Partition((("n1", "n2"), ("n3", "n4", "n5"))))
    show.do(Crash("n1"))

    assert told(show)[1:3] == [f"{node} starts a new election, and asks for votes." for node in ("n2", "n3")]


def test_the_last_picture_and_its_table_agree_about_the_lease() -> None:
    show = course_step("reads", "exam-restart")
    show.answer("waits")
    told(show)

    assert show.players[0].scene().after.rows[0].remark == "lease: 210 ms left"
    assert show.tables()[-1][-1].text == "n1: 90 ms  limit: 300 ms"


def test_the_bars_show_that_a_lease_ends_before_a_node_can_vote() -> None:
    show = course_step("reads", "lease-rule")
    assert not any("305" in box.text for row in show.board.sheet.rows for box in row), "this is the answer"

    show.answer("no")
    show.finish()

    lease, _, voting, *_ = (row[-1] for row in show.board.sheet.rows)
    assert lease.start + lease.part < voting.start


def test_the_bars_of_a_commit_have_the_times_of_a_simulation() -> None:
    text = """
    nodes: 5
    parameters: {election-timeout: 5s, heartbeat-interval: 2s}
    link: {latency: 5ms, jitter: 0ms}
    regions: {near: [n1, n2, n3], far: [n4, n5]}
    wan: {near-far: {latency: 20ms, jitter: 0ms}}
    disk: {fsync: 5ms}
    disks: {n3: {fsync: 20ms}, n5: {fsync: 20ms}}
    script: [{at: 0s, timer: {node: n1, after: 0s}}, {at: 1s, propose: "x=1"}]
    """
    lane = Lane.begin(read_scenario(text, name="bars", file="bars.yaml"))
    measured_ms: dict[str, int] = {}
    for ms in range(61):
        lane.move_to((1000 + ms) * 1000)
        n1 = lane.state().nodes["n1"]
        indices = {name: it.match_index for name, it in n1.progress.items()}
        indices |= {"n1": n1.durable_index, "committed": n1.commit_index}
        measured_ms = {name: ms for name, index in indices.items() if index} | measured_ms

    bars = {name.text: bar for name, bar in course_step("cost", "summary").board.sheet.rows}

    assert {name: int(it.text.split()[-2]) for name, it in bars.items()} == measured_ms
    assert {name: round(60 * (it.start + it.part)) for name, it in bars.items()} == measured_ms


def test_a_slow_request_waits_for_the_second_command_of_a_task() -> None:
    show = course_step("uses", "token")
    show.do(Propose("token=2"))
    told(show)

    show.do(Propose("file=bob"))
    told(show)

    log = show.play.session.state().nodes["n1"].log
    assert [it.text for it in log][1:] == ["token=2", "file=bob", "if token==1 then file=alice"]
    assert show.play.passed


def test_a_slow_request_arrives_if_the_learner_lets_time_pass() -> None:
    show = course_step("uses", "token")
    show.do(Propose("if token==2 then file=bob"))
    told(show)
    assert show.stops_early

    show.play_on()
    told(show)

    assert "Alice's request changed `file`" in show.play.verdict.words


def test_a_task_goes_on_after_a_new_leader_has_refused_a_change() -> None:
    show = course_step("single-server-changes", "own-term-first")
    change = ChangeMembers(("n2", "n3", "n4"), ())
    show.do(change)
    show.finish()
    assert show.players[0].scene().sentence == "n2 refuses the membership change."

    for command in (Propose("x=2"), change):
        show.do(command)
        show.finish()

    assert show.play.verdict is not None
    assert show.play.verdict.right


def test_a_membership_change_without_a_beat_is_committed_before_the_next_change() -> None:
    show = LessonShow(LessonPlay(*open_lesson("single-server-changes"), Progress(), "exam-replace"))
    changes = ((("n1", "n2"), ("n4",)), (("n1", "n2"), ()), (("n1", "n2", "n4"), ()))

    for command in (Restart("n4"), *(ChangeMembers(*it) for it in changes)):
        show.do(command)
        told(show)

    assert show.play.verdict is not None
    assert show.play.session.state().nodes["n1"].commit_index == 5


@pytest.mark.parametrize("step", ["who-knows", "who-tells", "crash-it-now", "own-term"])
def test_no_term_looks_like_a_commit_index(step: str) -> None:
    nodes = course_step("commit", step).play.session.state().nodes.values()

    assert {it.current_term for it in nodes}.isdisjoint(it.commit_index for it in nodes)


@pytest.mark.parametrize(
    ("lesson", "step", "commands", "mistake"),
    [
        ("exactly-once", "safe-command", [Propose("x=3-x")], "formula"),
        (
            "single-server-changes",
            "exam-replace",
            [ChangeMembers(("n1", "n2"), ("n3", "n4")), Restart("n4"), ChangeMembers(("n1", "n2", "n4"), ("n3",))],
            "still-learner",
        ),
        (
            "single-server-changes",
            "exam-replace",
            [ChangeMembers(("n1", "n2"), ("n4",)), ChangeMembers(("n1", "n2", "n4"), ())],
            "no-log",
        ),
        ("single-server-changes", "exam-replace", [ChangeMembers(("n1", "n2", "n3", "n4"), ())], "added-first"),
        (
            "joint-consensus",
            "empty-node",
            [ChangeMembers(("n1", "n2", "n3"), ("n4",)), ChangeMembers(("n1", "n2", "n3"), ())],
            "outside",
        ),
        ("joint-consensus", "remove-leader", [ChangeMembers(("n1", "n4"), ())], "another-node"),
        ("joint-consensus", "remove-leader", [ChangeMembers(("n3", "n4"), ())], "another-node"),
        (
            "single-server-changes",
            "own-term-first",
            [Propose("x=2"), ChangeMembers(("n2", "n3", "n4"), ("n1",))],
            "still-learner",
        ),
    ],
)
def test_a_near_miss_gets_its_own_explanation(lesson: str, step: str, commands: list, mistake: str) -> None:
    show = course_step(lesson, step)
    for command in commands:
        show.do(command)
        show.finish()

    assert show.play.verdict is not None
    assert (show.play.verdict.right, show.play.verdict.name) == (False, mistake)


@pytest.mark.parametrize("commands", [(Crash("n1"), Restart("n1"), Heal()), (Crash("n1"), Heal(), Restart("n1"))])
def test_a_useless_restart_of_the_disturbing_node_runs_on_to_its_verdict(commands: tuple[AnyCommand, ...]) -> None:
    show = LessonShow(LessonPlay(*open_lesson("a-real-outage"), Progress(), "exam-operator"))

    for command in commands:
        show.do(command)
        sentences = told(show)

    assert show.play.verdict is not None
    assert show.play.verdict.name == "stepped-down"
    # The caption names no term, because n1 can start another election while its answer is on the way.
    assert "n3 sees a higher term in n1's answer and steps down." in sentences


def solved(lesson: str, step: str) -> LessonShow:
    """Return a step whose solution has just begun to play."""
    show = LessonShow(LessonPlay(*open_lesson(lesson), Progress(), step))
    show.solve()
    return show


def small_pictures(show: LessonShow, height: int) -> list[list[str]]:
    """Return the lines of each beat's last picture, in a terminal of 80 columns."""
    story, drawing = show.players[0].show, CellDrawing(80, height, DARK)
    return [drawing.draw(story.scene(it, story.result_ms(it))).lines() for it in range(len(story.beats))]


@pytest.mark.parametrize(("step", "node"), [("two-majorities", "n1"), ("two-changes", "n2"), ("exam-replace", "n1")])
def test_a_caption_names_the_new_voters_only_when_the_picture_has_them(step: str, node: str) -> None:
    story = solved("single-server-changes", step).players[0].show
    number, beat = next(it for it in enumerate(story.beats) if it[1].kind == "conf.new")

    assert story.scene(number, story.reading_ms(number)).sentence == f"{node} changes its list of voters."
    assert story.scene(number, story.result_ms(number)).sentence == beat.sentence


@pytest.mark.parametrize("height", [10, 11, 12])
def test_a_crown_is_not_drawn_into_the_line_of_a_partition(height: int) -> None:
    lines = small_pictures(solved("single-server-changes", "two-majorities"), height)[-1]

    assert sum(CROWN in it for it in lines) == 2
    assert CROWN not in next(it for it in lines if "no connection" in it)
    assert any("n3 2" in it for it in lines)


def test_a_small_picture_names_both_entries_that_were_applied_at_one_index() -> None:
    *_, broken, _ = small_pictures(solved("single-server-changes", "two-majorities"), 13)

    assert "“n1, n2, n3, n4, n5” (term 1) as entry 2." in " ".join(it.strip() for it in broken[:2])


def test_the_terms_in_the_end_of_a_long_log_all_keep_their_t() -> None:
    show = LessonShow(LessonPlay(*open_lesson("a-real-outage"), Progress(), "exam-operator"))
    for command in (Propose("x=1"), Propose("x=2"), Propose("x=3"), ChangeMembers(("n2", "n3"))):
        show.do(command)
        show.finish()
    lines = small_pictures(show, 10)[-1]

    assert any("…" in it for it in lines)
    assert " ".join(next(it for it in lines if "n2 3" in it).split()).endswith("t3 x=1 t3 x=2 t3 x=3 t3 -n1")


def test_a_caption_says_why_an_answer_has_a_lower_term_than_its_sender() -> None:
    show = LessonShow(LessonPlay(*open_lesson("a-real-outage"), Progress(), "exam-operator"))
    for command in (Crash("n1"), Restart("n1"), Heal()):
        show.finish()
        show.do(command)

    assert next(it.reason for it in show.players[0].show.beats if it.kind == "down.term") == (
        "n1 sent this answer when it was still in term 10. A leader must step down if an answer has a higher term."
    )


def test_a_yes_does_not_appear_before_the_refusals_that_the_caption_names() -> None:
    show = LessonShow(LessonPlay(*open_lesson("vote-rule"), Progress(), "worst-winner"))
    show.do(SetTimer("n1", 0))
    story = show.players[0].show
    number = next(at for at, it in enumerate(story.beats) if it.kind == "elect.no")

    answers = [[it.text for it in picture.arrows()] for picture in (story.act(number).start, story.act(number).end)]

    assert answers == [[], ["no", "no", "no", "yes"]]


@pytest.mark.parametrize(("target", "messages"), [("n1", 0), ("n2", 1)])
def test_the_message_of_a_handover_crosses_no_broken_link(target: str, messages: int) -> None:
    show = LessonShow(LessonPlay(*open_lesson("partial-partitions"), Progress(), "calm"))

    show.do(TransferLeadership(target))

    assert len(show.players[0].show.act(0).flights) == messages


def test_no_beat_plays_after_a_verdict_that_comes_between_two_beats() -> None:
    show = LessonShow(LessonPlay(*open_lesson("partial-partitions"), Progress(), "deaf-node"))
    show.do(SetLink("n2", "n3", cut=True))
    show.do(SetLink("n1", "n3", cut=True))

    assert told(show)[-1] == "n1 becomes the leader of term 4."
    assert show.play.passed
    assert [(it.term, it.has_crown) for it in show.players[0].scene().after.rows] == [(5, False)] * 3
