"""The Break Raft room, in the terminal and on the site."""

from __future__ import annotations

import re
from functools import cache
from itertools import pairwise
from unittest.mock import patch

import pytest
from msgspec.structs import replace

from raftlab.core.commands import Heal, Partition, Propose, Read, SetTimer
from raftlab.core.errors import CommandError, RaftlabError
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.explore import AllRuns, default_limits, explore
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.marks import Marks
from raftlab.scene.picture import Check, Picture
from raftlab.scene.places import fitted, narrow
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Text
from raftlab.session.room import Room, trial
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.experiments import MOVES, commands_of, experiment_for, moves_of, suspects
from raftlab.session.room.game import Game
from raftlab.session.room.problems import DIFFERENT_DATA
from raftlab.session.room.secret_run import SecretRun
from raftlab.session.room.trial import Trial
from raftlab.tui.home import HomeScreen
from raftlab.tui.room import RoomScreen
from raftlab.web.description import _row_in_words
from tests.explore.companions import finished
from tests.session.test_room_predictions import RUNS
from tests.tui.screens import SMALL, WIDE, showing, words_on
from tests.web.reader import Reader


def press(room: Room, *keys: str) -> None:
    for key in keys:
        panel = room.panel()
        room.take(next(it for it in (*panel.options, *panel.buttons) if key in it.key.split()))


def go_on(room: Room) -> None:
    """Press the main button. If the game asks for a prediction, answer yes."""
    press(room, "1" if room.panel().buttons[0].look == "answer" else "enter")


def game_with(secret: str) -> Room:
    room = Room("game")
    room.game = Game([secret])
    return room


def test_each_rule_protects_a_guarantee_that_its_variant_breaks() -> None:
    for name, rule in content().rules.items():
        assert rule.protects in VARIANTS_BY_ID[name].breaks
        assert rule.protects in content().symptoms


@pytest.mark.parametrize(
    ("guess", "verdict"), [("two leaders", "You were right"), ("old value", "a different problem")]
)
def test_a_reader_predicts_watches_and_checks_the_true_rule(guess: str, verdict: str) -> None:
    reader = Reader("#/break/double-vote")
    reader.use(guess)
    reader.wait()
    reader.use("Watch the run")
    while "Why the rule exists" not in (before := reader.view.text):
        reader.use("Next")
        last_picture = before
    assert verdict in last_picture
    reader.use("Watch the same run with the rule on")
    assert all(it in reader.view.text for it in ("This rule is on", "n2 restarts"))
    reader.use("Next")
    assert content().rules["forget-vote-at-restart"].with_rule in reader.view.text
    reader.use("Search with the rule on")
    reader.wait()
    assert "found no run that goes wrong" in reader.view.text
    assert all(it in reader.view.text for it in ("for 3 nodes", "no term higher than 1", "not a proof"))
    assert "commands and faults" not in reader.view.text  # The limits of this search allow none.
    reader.use("Back")
    assert "With the rule on:" in reader.view.text
    reader.use("Back")
    reader.use("Back")
    assert "Why the rule exists" in reader.view.text
    reader.use("Back")
    assert verdict in reader.view.text


def test_a_search_works_in_slices_and_stops_at_its_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(trial, "SLICE_S", 0)
    monkeypatch.setattr(trial, "MOST_STATES", 300)
    room = Room("figure-8")
    press(room, "1")
    room.tick(0)
    assert not any("enter" in it.key for it in room.panel().buttons)
    press(room, "p")
    assert not room.is_moving()
    press(room, "enter")
    while room.is_moving():
        room.tick(0)
    assert "stopped early" in room.panel().news


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
def test_the_experiments_show_the_secret_but_never_name_it(secret: str) -> None:
    room, experiments = game_with(secret), content().experiments
    own = next(it for it in experiments if it.finds == secret)
    for number, experiment in enumerate(experiments, 1):
        press(room, str(number))
        while not room.panel().news:
            go_on(room)
            seen = f"{room.game.run.player.scene()} {room.panel().text} {room.panel().note} {room.panel().news}"
            assert not any(it in seen for it in (secret, VARIANTS_BY_ID[secret].sentence, "broken rule", "(revision"))
        if experiment is own:
            assert room.game.run.broken == content().rules[secret].protects
        elif room.game.run.broken:  # the answer to this wrong guess says that it can't explain `own`
            assert not SecretRun(experiment.finds, [command for _, command in moves_of(own)], own).broken
        else:
            assert experiment.answer in room.panel().news
        press(room, "escape")
    right = suspects().index(secret) + 1
    press(room, "n", str(right % 6 + 1))
    assert "Not this rule" in room.panel().news
    press(room, str(right))
    assert content().rules[secret].why in room.panel().news
    assert f"The rule **{content().rules[secret].title}** was off" in room.panel().text
    with pytest.raises(CommandError):
        room.game.give(Propose("x=9", "n1"))


def test_the_voters_change_in_the_search_with_the_rule_of_2015() -> None:
    variant = "change-before-own-commit"
    limits = default_limits((variant,)).changed(content().rules[variant].on_limits)
    assert finished(explore((), limits, reach="n1.last_index == 2")).found  # one command and one change
    assert limits.commands == 1


def test_an_own_action_leaves_the_experiment_and_undo_returns_to_it() -> None:
    room = game_with("vote-twice")
    press(room, "2")
    room.game.give(Propose("x=1", "n2"))
    assert "n2 is not the leader" in room.game.run.player.scene().sentence
    assert room.panel().title == "Your own experiment"
    assert 'differ from experiment 2. To go back, use "Undo my last action"' in room.panel().text
    press(room, "u")
    assert room.panel().title == "Experiment 2: Two candidates"


async def test_the_home_screen_leads_to_the_game() -> None:
    async with showing(HomeScreen, SMALL) as (app, pilot):
        await pilot.press("b", "c", "enter", "7", "e", "1")
        await pilot.pause()
        assert "n1 starts an election" in words_on(app)


def test_a_new_leader_does_not_commit_an_entry_a_second_time() -> None:
    experiment = next(it for it in content().experiments if it.finds == "read-at-once")

    run = SecretRun(experiment.finds, [command for _, command in moves_of(experiment)])

    assert {"n1 commits `x=1`.", "n2 commits `x=2`."} <= {beat.sentence for beat in run.player.show.beats}


def after_experiment(secret: str, key: str) -> Room:
    room = game_with(secret)
    press(room, key)
    while not room.panel().news:
        go_on(room)
    return room


@pytest.mark.parametrize(
    ("key", "hint"), [("1", "Look for"), ("3", "2 shows the mistake more"), ("2", "Watch the end")]
)
def test_a_hint_skips_what_the_player_has_found(key: str, hint: str) -> None:
    room = after_experiment("vote-twice", key)
    press(room, "h")
    assert hint in room.panel().hint


@pytest.mark.parametrize(
    ("secret", "key", "values"),
    [
        ("read-at-once", "4", "`x=1` is old. Before this read, n2 told a client that `x=2` was done"),
        ("append-without-comparing", "6", "`x=1` on n3 and `x=2` on n2"),
    ],
)
def test_a_broken_run_names_the_values_and_explains_the_guarantee(secret: str, key: str, values: str) -> None:
    room = after_experiment(secret, key)
    last = room.game.run.player.show.beats[-1]
    assert values in f"{last.sentence} {last.reason}"
    assert content().symptoms[room.game.run.broken] in room.panel().news


@pytest.mark.sample
@pytest.mark.parametrize(
    ("secret", "key", "guess", "answer"),
    [
        ("append-without-comparing", "6", "lead-on-in-higher-term", "No leader sees a higher term"),
        (
            "vote-twice",
            "2",
            "forget-vote-at-restart",
            "can't explain why experiment 2 went wrong. No node restarts in this experiment.",
        ),
        ("vote-twice", "2", "read-at-once", "No client reads"),
        ("read-at-once", "4", "vote-twice", "each term has only one candidate"),
        ("read-at-once", "4", "lead-on-in-higher-term", "No leader sees a higher term"),
        ("read-at-once", "4", "vote-without-comparing", "no node votes for a candidate whose log is behind"),
        ("read-at-once", "4", "append-without-comparing", "no follower adds new entries after a wrong entry"),
        ("append-without-comparing", "6", "forget-vote-at-restart", "No node votes twice"),
        ("vote-twice", "4", "read-at-once", "Experiment 4 tests this rule, and it went well. So this rule is on."),
        (
            "forget-vote-at-restart",
            "2",
            "vote-twice",
            "**Not this rule.** Experiment 2 tests this rule, and it went well",
        ),
        (
            "forget-vote-at-restart",
            "3",
            "vote-twice",
            "its restart. This rule is on. To see how it works, try experiment 2",
        ),
        ("vote-twice", "3", "forget-vote-at-restart", "without a restart? To find out, try experiment 2"),
        ("vote-twice", "1", "read-at-once", "try experiment 4"),
    ],
)
def test_a_wrong_guess_cites_a_finished_experiment_or_the_one_that_tests_the_rule(
    secret: str, key: str, guess: str, answer: str
) -> None:
    room = after_experiment(secret, key)
    press(room, "n", str(suspects().index(guess) + 1))
    assert answer in room.panel().news
    assert room.panel().options[suspects().index(guess)].look == "bad"
    assert set(re.findall(r"\d", room.panel().news)) <= {key, *re.findall(r"try experiment (\d)", answer)}


def test_a_wrong_guess_cites_the_experiment_without_a_restart_if_the_player_has_finished_it() -> None:
    room = Room("game")
    room.game.restore("vote-twice 2 3")
    press(room, "n", str(suspects().index("forget-vote-at-restart") + 1))
    assert "can't explain why experiment 2 went wrong" in room.panel().news


@pytest.mark.parametrize("secret", suspects())
@pytest.mark.sample
def test_the_reason_against_a_guess_is_true_in_each_experiment_that_goes_wrong(secret: str) -> None:
    for number, experiment in enumerate(content().experiments, 1):
        room = after_experiment(secret, str(number))
        run = room.game.run
        timeline = run.player.show.timeline
        states = [timeline.state(at).nodes.values() for at in range(len(timeline))]
        candidates = {(it.current_term, it.name) for nodes in states for it in nodes if it.role.value == "candidate"}
        changes = [it for before, after in pairwise(states) for it in zip(before, after, strict=True)]
        facts = {
            "No node restarts": not any(it.status.value == "crashed" for nodes in states for it in nodes),
            "No node votes twice": all(
                old.voted_for in (None, new.voted_for) for old, new in changes if old.current_term == new.current_term
            ),
            "No client reads": not any(isinstance(it, Read) for it in run.commands),
            "only one candidate": len(dict(candidates)) == len(candidates),
            "No leader sees": all(
                old.current_term == new.current_term for old, new in changes if old.role.value == "leader"
            ),
            # With these two rules on, the sentence is true in every run.
            "whose log is behind": secret != "vote-without-comparing",
            "after a wrong entry": secret != "append-without-comparing",
        }
        press(room, "n")
        for place, guess in enumerate(suspects(), 1):
            if run.broken and not SecretRun(guess, [it for _, it in moves_of(experiment)], experiment).broken:
                press(room, str(place))
                assert [fact for words, fact in facts.items() if words in room.panel().news] == [True]


def test_after_a_win_no_page_repeats_the_welcome() -> None:
    room = game_with("vote-twice")
    assert "called nodes" in room.panel().text
    press(room, "n", "1", "g")
    assert room.panel().id == "experiments"
    assert "called nodes" not in room.panel().text
    press(room, "L")
    assert "called nodes" not in room.panel().text


@pytest.mark.parametrize("keys", [(), ("enter",)])
def test_a_player_who_leaves_after_a_win_returns_to_a_new_game(keys: tuple[str, ...]) -> None:
    room = game_with("vote-twice")
    press(room, "n", "1", *keys, "L", "g")
    assert room.panel().id == "experiments"


def test_a_player_who_leaves_before_a_win_returns_to_the_same_game() -> None:
    room = after_experiment("vote-twice", "2")
    press(room, "escape", "L", "g")
    assert room.panel().options[1].badge == "went wrong"


async def test_each_prediction_starts_at_the_first_answer() -> None:
    room = Room("double-vote")
    async with showing(lambda: RoomScreen(room), SMALL) as (_, pilot):
        await pilot.press("down", "escape", "down", "enter", "enter")
        assert room.trial is not None
        assert room.trial._guess == "Election Safety"


def test_each_description_keeps_its_indentation_in_a_wide_window() -> None:
    assert [it.note for it in Room().panel().options if len(it.note) > 86] == []


@pytest.mark.parametrize("address", ["#/break", "#/break/game", "#/break/figure-8"])
def test_each_first_page_has_a_button_that_explains_the_words(address: str) -> None:
    reader = Reader(address)
    before = reader.view.text
    reader.use("Raft words")
    reader.use("List of all words")
    assert "more than half" in reader.view.text
    reader.use("Close")
    assert reader.view.text == before


async def test_all_words_fit_in_a_small_terminal_and_the_experiment_waits() -> None:
    async with showing(lambda: RoomScreen(Room("game")), SMALL) as (app, pilot):
        await pilot.press("1", "enter", "w", "w")
        await pilot.pause()
        assert "A node is one computer" in words_on(app)
        assert all(
            it in words_on(app)
            for it in ("heartbeat", "confirm", "identify", "for itself", "is grey", "dashed", "this later.")
        )
        await pilot.press("escape")
        await pilot.pause()
        assert "n1 starts an election" in words_on(app)


def test_an_unknown_name_gets_all_names_that_work() -> None:
    with pytest.raises(RaftlabError) as error:
        Room("nothing")

    assert [it for it in ("game", *content().famous, *content().rules) if it not in str(error.value)] == []


shared_search = cache(explore)
"""A finished search always gives the same result, so tests that only read its story can share it."""


def at_the_end(variant: str, guess: str) -> Room:
    room = Room(variant)
    with patch.object(trial, "explore", shared_search):
        press(room, guess)
    while room.is_moving():
        room.tick(0)
    assert "the search has stopped" in room.panel().news
    while room.panel().id != "why":
        press(room, "enter")
    press(room, "left")
    return room


@pytest.mark.sample
@pytest.mark.parametrize(
    ("variant", "guess", "verdict"),
    [
        ("vote-without-comparing", "1", "can't happen"),
        ("vote-without-comparing", "2", "You were right"),
        ("vote-without-comparing", "4", "can happen in another run"),
        ("vote-without-comparing", "5", "This run shows a different problem"),
        ("read-at-once", "3", "can't happen"),
        ("read-at-once", "6", "doesn't always stay correct"),
        ("forget-vote-at-restart", "2", "can happen in another run"),
        ("stand-without-raising-term", "2", "wins term 0 again"),
        ("commit-past-message", "2", "can't happen"),
        ("commit-past-message", "3", "can't happen"),
    ],
)
def test_the_end_of_a_run_repeats_the_prediction_and_judges_it(variant: str, guess: str, verdict: str) -> None:
    text = at_the_end(variant, guess).panel().note

    assert text.startswith(f"Your prediction: {list(content().symptoms.values())[int(guess) - 1]}")
    assert verdict in text
    assert ("can't" in text) == ("can't" in verdict)


@pytest.mark.parametrize("variant", ["vote-twice", "forget-vote-at-restart", "stand-without-raising-term",
                                     "lead-on-in-higher-term", "vote-without-comparing", "append-without-comparing",
                                     pytest.param("truncate-without-conflict", marks=pytest.mark.soak),
                                     pytest.param("count-vote-twice", marks=pytest.mark.soak)])  # fmt: skip
@pytest.mark.sample
def test_a_search_finds_each_other_problem_that_the_room_credits(variant: str) -> None:
    assert content().rules[variant].also_breaks
    for guarantee in [it for it in content().rules[variant].also_breaks if (variant, it) not in RUNS]:
        limits = default_limits((variant,))
        limits = limits.changed([f"commands={max(2, limits.commands)}", f"reads={int('Read' in guarantee)}"])
        if guarantee == "Leader Completeness":
            limits = limits.changed([f"terms={limits.terms + 1}", "elections=won"])
        search = AllRuns((variant,), limits, guarantee)
        search.advance(200_000)

        assert search.result().property == guarantee


@pytest.mark.parametrize(
    ("guarantee", "limits"),
    [pytest.param("Linearizable Read", "reads=1", marks=pytest.mark.soak), ("Log Matching", "terms=1 commands=2")],
)
def test_a_search_finds_more_damage_if_a_node_answers_before_it_saves(guarantee: str, limits: str) -> None:
    off = ("acknowledge-before-fsync",)
    assert guarantee in content().rules[off[0]].also_breaks
    assert finished(explore(off, default_limits(off).changed(limits.split()), guarantee)).found


@pytest.mark.parametrize("guarantee", ["Election Safety", "Log Matching"])
@pytest.mark.soak
def test_the_room_credits_other_problems_of_the_membership_bug(guarantee: str) -> None:
    off = ("change-before-own-commit",)
    trial = Room(off[0]).trial
    assert trial is not None
    trial._guess, trial._broken = guarantee, "Leader Completeness"

    assert "different lists of voters" in trial._judged("")
    assert finished(explore(off, default_limits(off), guarantee)).found


def test_the_room_credits_two_leaders_if_a_node_answers_before_it_saves() -> None:
    trial = Room("acknowledge-before-fsync").trial
    assert trial is not None
    trial._guess, trial._broken = "Election Safety", "Leader Completeness"  # The room's own search is too slow here.

    assert "can happen in another run" in trial._judged("")


@pytest.mark.parametrize("variant", content().rules)
@pytest.mark.sample
def test_no_run_breaks_a_guarantee_that_the_room_calls_safe(variant: str) -> None:
    for guarantee in [name for it in content().safe if variant in it.rules for name in it.guarantees]:
        assert guarantee not in VARIANTS_BY_ID[variant].breaks
        search = explore((variant,), default_limits((variant,)), guarantee)
        search.advance(2000)
        assert not search.result().found


async def test_the_longest_verdict_and_its_keys_fit_in_a_small_terminal() -> None:
    async with showing(lambda: RoomScreen(at_the_end("vote-without-comparing", "1")), SMALL) as (app, pilot):
        await pilot.pause()
        assert all(it in words_on(app) for it in ("Your prediction", "A new leader is", "enter Next", "All rules"))


def test_a_caption_says_that_the_votes_have_not_arrived_yet() -> None:
    beats = [after_experiment("vote-twice", key).game.run.player.show.beats for key in "12"]

    assert beats[0][1].reason == "n2 votes for n1. n3 votes for n1. The votes haven't arrived yet."
    assert "'s vote hasn't arrived yet." in beats[1][2].reason
    assert beats[0][7].reason == "n2 refuses to vote: n3's log is behind. n3's message to n1 is lost."


def test_the_list_of_rules_names_no_guarantee() -> None:
    text = Reader("#/break").view.text

    assert [it for it in content().symptoms if it in text] == []


async def test_a_small_terminal_shows_each_fault_with_its_repair() -> None:
    async with showing(lambda: RoomScreen(Room("game")), SMALL) as (app, pilot):
        await pilot.press("1")
        await pilot.pause()
        assert all(it in words_on(app) for it in ("c crash", "r restart", "/ cut", "x repair"))


async def test_experiment_6_explains_its_moves_and_its_end_in_a_small_terminal() -> None:
    room = game_with("append-without-comparing")
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.press("6")
        while "Predict" not in room.panel().note:
            go_on(room)
        room.tick(10_000)
        app.screen.update_views()
        await pilot.pause()
        seen = " ".join(words_on(app).split())
        assert all(
            it in seen for it in ("entry 1 from term 2?", "notice the difference now?", "2 No", "esc Experiments")
        )
        while not room.panel().news:
            go_on(room)
        app.screen.update_views()
        await pilot.pause()
        assert all(it in words_on(app) for it in ("stops here", "esc Experiments"))
        await pilot.press("n", "5")
        await pilot.pause()
        assert all(it in words_on(app) for it in ("It says: A follower", "keep different data.", "L Leave the game"))


def test_the_site_marks_the_sentence_of_a_switch_as_the_rule() -> None:
    assert "It says: A node doesn't vote" in Reader("#/break/vote-without-comparing").view.text


def test_the_game_tells_that_a_follower_asks_the_leader_before_a_read() -> None:
    run = SecretRun("vote-twice", [SetTimer("n1", 0), Read("x", "n2")])

    story = " ".join(f"{beat.sentence} {beat.reason}" for beat in run.player.show.beats)

    assert "A follower can answer a read, too. But n2 must ask n1 first." in story
    assert "n1 stores an empty entry 1." in story


def run_after(secret: str, moves: str, only: str = "") -> SecretRun:
    """Return the game's run after moves such as "elect n1, read n2"."""
    return SecretRun(
        secret, [MOVES[word][1](node, "x=1") for word, node in map(str.split, moves.split(", "))], only=only
    )


def captions_after(secret: str, moves: str, only: str = "") -> list[str]:
    return [f"{it.sentence} {it.reason}".strip() for it in run_after(secret, moves, only).player.show.beats]


@pytest.mark.parametrize("secret", ["vote-twice", "read-at-once"])
@pytest.mark.parametrize(
    ("moves", "why"),
    [
        ("write n1", "but n1 is not the leader. Only a leader takes commands"),
        ("read n1", "n1 knows no leader"),
        ("elect n1, read n2", "n2 doesn't know yet that entry 1 is committed"),
        ("elect n1, cut n1, read n1", "n1 must first commit an entry of its own term"),
        ("elect n1, cut n1, read n2", "this question never arrived"),
        ("elect n1, crash n1, read n2", "n1 is not running"),
        ("elect n1, crash n1, restart n1, read n2", "n1 is no longer the leader"),
        ("elect n1, cut n3, elect n2, elect n1, heal all, read n3", "n1 has moved to a higher term"),
        ("elect n1, cut n1, read n1, crash n1", "A crash deletes all waiting reads"),
        ("elect n1, cut n1, elect n2, heal all, read n1", "n1 refuses the waiting read. Its term has changed"),
    ],
)
def test_the_game_says_why_a_request_gets_no_result(secret: str, moves: str, why: str) -> None:
    assert why in captions_after(secret, moves)[-1]


def test_a_read_at_a_follower_goes_on_after_the_command_that_the_game_recommends() -> None:
    assert any("n2 answers" in it for it in captions_after("vote-twice", "elect n1, read n2, write n1"))


def test_the_game_says_that_a_leader_waits_for_a_majority_before_a_read() -> None:
    assert "whether a majority still follows" in captions_after("vote-twice", "elect n1, write n1, cut n1, read n1")[-1]


def test_a_caption_tells_two_equal_refusals_only_once() -> None:
    captions = captions_after("vote-twice", "elect n1, cut n1, elect n2, heal all, read n1")
    assert " ".join(captions).count("n2 refuses n1's message") == 1


def test_the_game_tells_that_a_refusal_with_a_higher_term_ends_an_election() -> None:
    captions = captions_after("vote-twice", "cut n1, elect n1, elect n1, heal all, elect n2")
    assert captions[-1].endswith("n2 is now a follower in term 2.")


def test_the_game_says_if_a_node_refuses_to_vote_because_of_the_log() -> None:
    captions = captions_after("vote-twice", "cut n3, elect n1, write n1, heal all, elect n3")
    assert "n1 refuses to vote: n3's log is behind." in captions[-1]


def test_the_game_says_why_a_leader_without_an_election_starts_no_election() -> None:
    captions = captions_after("lead-on-in-higher-term", "elect n1, cut n2, elect n3, elect n1", "Election Safety")
    assert captions[-1] == "n1 is a leader, so it starts no election."


@pytest.mark.parametrize("secret", ["vote-twice", "read-at-once"])
@pytest.mark.parametrize("command", [Propose("x=1", "n1"), Propose("x=1", "n2")])
def test_after_a_repair_the_game_says_why_two_leaders_do_not_talk(secret: str, command: Propose) -> None:
    room = game_with(secret)
    press(room, "7")
    for it in (SetTimer("n1", 0), Partition((("n1",), ("n2", "n3"))), SetTimer("n2", 0), Heal()):
        room.game.give(it)
    assert "nothing happens until you act" in room.panel().note
    assert "nothing until your next action" in room.game.run.player.show.beats[-1].reason

    room.game.give(command)

    assert re.search(r"n1 (sees term 2 and )?steps? down\.", " ".join(story_of(room)))


@pytest.mark.soak
def test_figure_8_needs_no_late_message() -> None:
    assert not [it for it in story_of(at_the_end("commit-old-term-by-counting", "1")) if "late" in it]


def test_figure_8_explains_the_heartbeat_the_mistake_and_the_last_vote() -> None:
    room = at_the_end("figure-8", "2")
    player = room.panel().player
    assert player is not None

    story = " ".join(f"{beat.sentence} {beat.reason}" for beat in player.show.beats)

    assert "The heartbeat asks: do you have my entry 1? n3 refuses n1's message" in story
    assert "n1 makes a mistake. It should not commit entry 1. n1 commits `x=1` from term 1" in story
    assert "term 4. n3 votes for n2. n2's last entry has a higher term than n3's." in story
    assert story.count("last entry has a higher term") == 1
    assert "Entry 1 is on n1 and n3. The entry is from term 1, but n1 leads term 3." in story
    assert "n2's message makes n3 delete the committed `x=1`. n3 stores `x=2` as entry 1." in story
    assert "gets a message" not in story
    assert player.show.beats[-1].reason == "n2 leads term 4, but lacks `x=1`. n1 committed it as entry 1 in term 3."
    assert player.show.beats[-2].sentence == "n2's message makes n1 delete the committed `x=1`."
    press(room, "enter")
    assert "n1 and n3 had `x=1` from term 1" in room.panel().news
    assert player.show.timeline.state(player.show.beats[-1].position).nodes["n2"].log.last_term == 2


@pytest.mark.soak
def test_figure_8_explains_the_vote_that_decides() -> None:
    room = at_the_end("figure-8", "2")
    player = room.panel().player
    assert player is not None

    player.go(next(at for at, it in enumerate(story_of(room)) if it.startswith("n2 gets `x=2`")))

    assert "n2 still leads the older term 2." in player.show.beats[player.beat].reason
    player.go(player.beat + 2)
    assert "n3 votes for n2" in player.show.beats[player.beat].reason
    assert "This vote decides the run." in room.panel().note


def test_the_reason_for_the_rule_of_2015_names_the_lists_of_its_run() -> None:
    room = at_the_end("membership-2015", "2")
    player = room.panel().player
    assert player is not None
    press(room, "enter")

    sentences = {beat.sentence for beat in player.show.beats}

    assert {"n1 stores a new list of voters: n1, n2, n3.", "n2 stores a new list of voters: n1, n2, n4."} <= sentences
    assert "n1 and n3 are a majority of n1's list" in room.panel().news


@pytest.mark.parametrize(("keys", "name"), [(["down", "down", "home"], "game"), (["end"], "read-at-once")])
async def test_home_and_end_go_to_the_ends_of_the_list(keys: list[str], name: str) -> None:
    room = Room()
    async with showing(lambda: RoomScreen(room), SMALL) as (_, pilot):
        await pilot.press(*keys, "enter")
        assert room.name == name


async def test_home_and_end_go_to_the_ends_of_a_run() -> None:
    room = at_the_end("double-vote", "1")
    player = room.panel().player
    assert player is not None
    player.go(2)
    async with showing(lambda: RoomScreen(room), SMALL) as (_, pilot):
        await pilot.press("home")
        assert player.beat == 0
        await pilot.press("end")
        assert player.beat == len(player.show.beats) - 1


def test_the_win_shows_the_run_in_which_the_player_broke_a_guarantee() -> None:
    room = game_with("vote-twice")
    press(room, "7")
    for it in (Partition((("n1",), ("n2", "n3"))), SetTimer("n3", 0), Heal(), SetTimer("n1", 0)):
        room.game.give(it)
    own = room.game.run
    assert own.broken

    press(room, "escape", "1", "n", "1")

    assert room.panel().player.show.beats == own.player.show.beats
    assert "the last run in which something went wrong" in room.panel().note


async def test_a_win_without_a_bad_run_names_the_experiment_in_the_picture() -> None:
    async with showing(lambda: RoomScreen(game_with("append-without-comparing")), SMALL) as (app, pilot):
        await pilot.press("n", "5")
        await pilot.pause()
        assert all(it in words_on(app) for it in ("Experiment 6", "n3 was the leader of term 1", "L Leave the game"))


def test_the_game_offers_to_go_back_only_where_the_key_works() -> None:
    room = after_experiment("vote-twice", "2")
    assert "previous pictures" in room.panel().news
    beat = room.game.run.player.beat
    press(room, "left")
    assert room.game.run.player.beat < beat

    press(room, "n", "1")

    assert "go back" not in room.panel().text + room.panel().news


@pytest.mark.parametrize("number", range(1, 7))
def test_an_experiment_says_the_purpose_of_a_move_before_the_move(number: int) -> None:
    room, experiment, seen = game_with("read-at-once"), content().experiments[number - 1], {}
    press(room, str(number))
    while not (panel := room.panel()).news:
        if panel.note and panel.buttons[0].label != "Next":
            seen[(*experiment.prepared_moves, *experiment.moves, "arrive")[len(room.game.run.commands)]] = panel.note
        go_on(room)

    verdict = "**You are right.**" if experiment.is_yes else "**Not quite.**"
    last = "arrive" if experiment.verdict else experiment.moves[-1]
    reason = experiment.verdict or experiment.purposes[last]
    purposes = {move: text.format(**content().definitions) for move, text in experiment.purposes.items()}
    assert seen == purposes | {last: f"{verdict} {reason} Now watch whether this really happens."}
    assert "because" in reason
    assert all(it in seen for it in experiment.moves if it.startswith(("cut", "crash", "heal")))


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
async def test_a_small_terminal_shows_the_whole_harm_and_then_why_the_rule_exists(secret: str) -> None:
    number = [it.finds for it in content().experiments].index(secret)
    room = after_experiment(secret, str(number + 1))
    harm = content().experiments[number].harm.replace("`", "") or content().harms[room.game.run.broken]
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        for keys, text in (([], harm), (["n", str(suspects().index(secret) + 1)], content().rules[secret].why)):
            await pilot.press(*keys)
            await pilot.pause()
            assert text in " ".join(words_on(app).split())
            assert not room.panel().harm  # This text would be below the buttons, and off the screen.
            assert "Previous picture" in words_on(app)


def test_the_end_of_a_found_run_names_the_harm() -> None:
    room = at_the_end("lead-on-in-higher-term", "1")
    press(room, "enter")
    assert content().harms["Election Safety"] in room.panel().harm


@pytest.mark.parametrize("moves", ["elect n1, cut n1, elect n2, heal all, write n2", "elect n1, elect n2"])
def test_a_leader_gets_a_higher_term_in_the_picture_whose_caption_says_so(moves: str) -> None:
    show, name = run_after("lead-on-in-higher-term", moves).player.show, "n1"
    last = show.timeline.state(show.beats[-1].position).nodes[name].current_term

    beat = next(it for it in show.beats if show.timeline.state(it.position).nodes[name].current_term == last)

    assert beat.arrival_positions
    assert f"term {last}" in beat.sentence + beat.reason


def test_the_site_keeps_the_button_for_the_previous_picture_in_the_card() -> None:
    reader = Reader("#/break/game")
    reader.use("Two candidates")
    reader.use("Cut off only")

    card = next(it for it in reader.view.walk() if "playing" in it.attributes.get("class", ""))

    assert "Previous picture" in card.text
    assert reader.view.text.count("Previous picture") == 1


def test_each_hint_differs_from_the_hint_before() -> None:
    room = after_experiment("vote-twice", "2")
    press(room, "n")
    for _ in range(5):
        before = room.panel().news
        press(room, "h")
        assert room.panel().news != before


def test_the_player_can_step_through_the_run_after_a_win() -> None:
    room = after_experiment("vote-twice", "2")
    press(room, "n", "1", "left")
    assert room.game.run.player.beat == len(room.game.run.player.show.beats) - 2
    press(room, "enter")
    assert room.panel().buttons[0].label == "Watch what happens to the data"


@pytest.mark.parametrize("keys", [(), ("7",), ("2", "enter")])
def test_leaving_the_guess_returns_to_where_the_player_was(keys: tuple[str, ...]) -> None:
    room = game_with("vote-twice")
    press(room, *keys)
    before = room.panel()

    press(room, "n", "2", "escape")

    assert (room.panel().id, room.panel().player) == (before.id, before.player)


@pytest.mark.parametrize("secret", suspects())
def test_experiment_6_begins_with_a_picture_for_each_term(secret: str) -> None:
    room = game_with(secret)
    press(room, "6")

    player = room.game.run.player
    first, second = (player.show.timeline.state(it.position) for it in player.show.beats)
    assert (player.beat, player.show.terms) == (0, (1, 2))
    assert first.nodes["n3"].status.value == "crashed"
    assert [(it.name, it.current_term) for it in second.leaders()] == [("n2", 2)]
    assert [it.log.last_term for it in second.nodes.values()] == [0, 0, 1]


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
def test_experiment_6_needs_two_elections_and_shows_only_its_own_mistake(secret: str) -> None:
    run = after_experiment(secret, "6").game.run

    assert sum(isinstance(it, SetTimer) and it.timer == "election" for it in run.commands) == 2
    assert run.broken == ("Log Matching" if secret == "append-without-comparing" else "")


def test_experiment_6_names_the_different_entry_and_repairs_it_in_the_next_picture() -> None:
    beats = after_experiment("vote-twice", "6").game.run.player.show.beats

    assert len(beats) == 12
    assert beats[10].sentence == "n3 refuses n2's message: their logs differ at entry 1."
    assert beats[10].reason == "Entry 1 has term 2 on n2, but term 1 on n3."
    assert beats[11].sentence.startswith("n2 tries again")
    assert beats[11].reason.endswith("n2 has committed `y=3`, too.")


def test_the_result_says_why_only_one_node_has_the_command() -> None:
    stopped, stored = (after_experiment("lead-on-in-higher-term", key).panel().news for key in "56")

    assert "before another node stores `x=1`." in stopped
    assert "another node" not in stored


@pytest.mark.parametrize("from_the_end", [2, 1])
def test_the_last_pictures_of_an_old_answer_show_the_client_and_its_value(from_the_end: int) -> None:
    player = after_experiment("read-at-once", "4").game.run.player
    player.go(len(player.show.beats) - from_the_end)

    client = player.scene().after.client

    assert client is not None
    assert (client.node, client.words) == ("n1", "gets x=1")


@pytest.mark.parametrize("key", "23")
def test_the_reason_for_a_refused_vote_needs_only_one_line_of_a_small_terminal(key: str) -> None:
    assert len(after_experiment("read-at-once", key).game.run.player.show.beats[-1].reason) <= SMALL[0] - 4


@pytest.mark.parametrize(("secret", "look"), [("vote-twice", "bad"), ("read-at-once", "good")])
def test_the_result_of_an_experiment_looks_good_or_bad(secret: str, look: str) -> None:
    assert after_experiment(secret, "2").panel().look == look


def test_the_site_puts_the_purpose_of_a_move_above_the_buttons() -> None:
    reader = Reader("#/break/game")
    reader.use("Two candidates")

    assert reader.view.text.index("The next step") < reader.view.text.index("Name the rule")


def test_each_other_problem_that_can_happen_has_an_example() -> None:
    pairs = {
        f"{rule.protects}, {guess}"
        for name, rule in content().rules.items()
        for guess in {*VARIANTS_BY_ID[name].breaks, *rule.also_breaks}
        & content().symptoms.keys() - {rule.protects, "Liveness"}
    }
    own = {"change-before-own-commit, Election Safety", "change-before-own-commit, Log Matching"}
    own |= {"lead-on-in-higher-term, Leader Completeness", "stand-without-raising-term, Leader Completeness"}
    own |= {"commit-old-term-by-counting, Linearizable Read"}

    assert pairs == content().examples.keys() - own


def story_of(room: Room) -> list[str]:
    player = room.panel().player
    assert player is not None
    return [f"{beat.sentence} {beat.reason}" for beat in player.show.beats]


WITH_THE_RULE = {
    "vote-twice": "n2 has already voted in term 1, so it refuses to vote for n3",
    "forget-vote-at-restart": "n2 has already voted in term 1, so it refuses to vote for n3",
    "count-vote-twice": "more than once. n1 counts n2 only once",
    "stand-without-raising-term": "n2 becomes the leader of term 2",
    "lead-on-in-higher-term": "n1 steps down",
    "vote-without-comparing": "n3 refuses to vote: n2's log is behind",
    "append-without-comparing": "to n1. n1 deletes `x=1`. n1 stores `x=2` as entry 1. n1 stores `x=3`",
    "truncate-without-conflict": "late message from n1. The message has only",
    "commit-past-message": "this entry has. n1 steps down.",
    "acknowledge-past-message": "n1 confirms none",
    "commit-old-term-by-counting": "n1 sends `x=1`. n3 stores `x=1`. But",
    "acknowledge-before-fsync": "n2 finishes saving `x=1` on its disk. Now n2 can confirm",
    "change-before-own-commit": "n1 refuses to change the voters",
    "read-at-once": "asks n1 for `x`. n1 first sends heartbeats",
    "no-pre-vote": "It stays in term 1",
}
"""The texts in break-raft.yaml describe these moments. If a search finds another run, write the texts again."""


@pytest.mark.parametrize("variant", content().rules)
@pytest.mark.sample
def test_the_same_run_with_the_rule_on_differs_and_breaks_no_guarantee(variant: str) -> None:
    room = at_the_end(variant, "1")
    bad = story_of(room)

    press(room, "enter", "enter")

    panel, good = room.panel(), story_of(room)
    assert panel.player is not None
    assert panel.switch == (content().rules[variant].sentence, True)
    assert not panel.player.show.timeline.postings("InvariantBroken")
    assert [it for it in good[panel.player.beat :] if WITH_THE_RULE[variant] in it and it not in bad]
    assert not panel.news
    while not room.panel().news:
        press(room, "enter")
    assert content().rules[variant].with_rule in room.panel().news


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
def test_after_a_win_the_experiment_goes_well_with_the_rule_on(secret: str) -> None:
    room = after_experiment(secret, str([it.finds for it in content().experiments].index(secret) + 1))
    press(room, "n", str(suspects().index(secret) + 1))
    while not room.panel().buttons[0].label.endswith("with the rule on"):
        press(room, "enter")
    press(room, "enter")
    assert not room.panel().news
    while not room.panel().news:
        press(room, "enter")

    assert not room.game.run.broken
    assert next(it.answer for it in content().experiments if it.finds == secret) in room.panel().news
    assert room.panel().buttons[0].label == "New game"


def test_a_winner_can_start_a_new_game_while_the_experiment_plays_with_the_rule_on() -> None:
    room = after_experiment("read-at-once", "4")

    press(room, "n", str(suspects().index("read-at-once") + 1), "enter", "g")

    assert room.panel().id == "experiments"


def test_an_own_experiment_suggests_only_the_first_move() -> None:
    room = game_with("vote-twice")
    press(room, "7")
    assert "Start an election first." in room.panel().text

    room.game.give(SetTimer("n1", 0))

    assert "Start an election first." not in room.panel().text


def test_on_the_site_no_move_has_the_label_of_another_button() -> None:
    reader = Reader("#/break/game")
    reader.use("Your own experiment")

    assert not {label for label, _ in MOVES.values()} & {it.label for it in reader.view.walk()}


def test_a_winner_can_play_again_at_once() -> None:
    reader = Reader("#/break/game")
    reader.use("Name the rule")
    for name in suspects():
        if "You found it!" not in reader.view.text:
            reader.use(content().rules[name].title)
    assert "You found it!" in reader.view.text

    reader.use("New game")

    assert "Choose an experiment" in reader.view.text


def test_a_refused_vote_has_its_reason() -> None:
    cut = Partition((("n3",), ("n1", "n2")))
    run = SecretRun("", [cut, SetTimer("n1", 0), Heal(), SetTimer("n3", 0)])

    reason = run.player.show.beats[-1].reason
    assert reason == "n1 and n2 have already voted in term 1, so they refuse to vote for n3."


@pytest.mark.parametrize("guess", "15")
def test_the_end_of_a_run_explains_the_name_of_the_guarantee(guess: str) -> None:
    note = at_the_end("stale-read", guess).panel().note

    assert "A client reads an old value." in note
    assert note.endswith("The broken guarantee is called “Linearizable Read”.")


@pytest.mark.soak
def test_the_story_of_a_false_confirmation_says_that_the_log_of_the_leader_is_empty() -> None:
    story = " ".join(story_of(at_the_end("acknowledge-past-message", "2")))

    assert "n1 confirms entry 1, although n2's log is empty." in story


@pytest.mark.sample
@pytest.mark.parametrize(
    ("secret", "key", "keys", "offered"),
    [
        ("vote-twice", "3", "h h h", ["Vote once", "Remember the vote"]),
        ("vote-twice", "3", "n 2 h h h", ["Vote once"]),
        ("vote-twice", "2", "h h", ["Vote once"]),
        ("read-at-once", "6", "h h h h", ["Vote once", "Ask before a read"]),
    ],
)
def test_the_last_hint_offers_no_rule_that_the_player_has_excluded(
    secret: str, key: str, keys: str, offered: list[str]
) -> None:
    room = after_experiment(secret, key)
    press(room, *keys.split())
    hint = room.panel().hint or room.panel().news
    assert re.findall(r"rule \*\*(.+?)\*\*", hint) == offered
    assert hint.endswith("This is the last hint.")


def test_the_last_hint_offers_no_rule_that_an_own_experiment_has_excluded() -> None:
    room = game_with("vote-twice")
    press(room, "7")
    for it in (Partition((("n1",), ("n2", "n3"))), SetTimer("n3", 0), Heal(), SetTimer("n1", 0)):
        room.game.give(it)
    press(room, "h", "h", "h")
    assert "Only the rule **Vote once**" in room.panel().hint


def test_no_timer_runs_out_in_the_game() -> None:
    beats = after_experiment("vote-twice", "2").game.run.player.show.beats

    assert not any("timer" in beat.sentence for beat in beats)


def test_the_site_keeps_the_game_while_the_reader_visits_another_page() -> None:
    reader = Reader("#/break/game")
    reader.use("Hint")
    before = reader.view.text

    reader.send({"open": "#/break"})
    reader.send({"open": "#/break/game"})

    assert reader.view.text == before


def test_the_site_keeps_the_game_after_a_reload() -> None:
    reader = Reader("#/break/game")
    game = reader.host.page.room.game
    reader.use("Two candidates")
    for _, command in moves_of(content().experiments[1]):
        game.give(command)
    reader.use("Experiments")

    again = Reader("#/break/game", storage=dict(reader.host.browser.storage))

    assert again.view.text == reader.view.text
    assert again.host.page.room.game.saved() == game.saved()
    assert "Which rule is off?" in Reader("#/break/game", storage={"game": "nonsense 99"}).view.text


@pytest.mark.parametrize("title", ["Your own experiment", "An entry that an old leader left"])
def test_the_site_keeps_the_own_experiment_after_a_reload(title: str) -> None:
    reader = Reader("#/break/game")
    reader.use(title)
    game = reader.host.page.room.game
    game.give(SetTimer("n1", 0))
    reader.use("Hint")

    again = Reader("#/break/game", storage=dict(reader.host.browser.storage))
    assert "Your actions are saved." in again.view.text
    again.use("Your own experiment")

    assert again.host.page.room.game.cluster().nodes["n1"].current_term > 0
    assert again.host.page.room.game.run.commands == game.run.commands


@pytest.mark.parametrize("own", ["[", "[99,[]]", '[6,[{"type":"Crash","node":"n9"}]]'])
def test_a_damaged_own_experiment_does_not_end_the_game(own: str) -> None:
    assert "went wrong" in Reader("#/break/game", storage={"game": f"vote-twice 2\n{own}"}).view.text


def test_the_site_offers_only_reads_behind_the_button_for_a_read() -> None:
    reader = Reader("#/break/game")
    reader.use("Your own experiment")
    reader.use("Read a value")

    assert "start an election" not in reader.view.text


async def test_the_terminal_shows_no_time_because_the_timers_are_off() -> None:
    async with showing(lambda: RoomScreen(Room("game")), WIDE) as (app, pilot):
        await pilot.press("2", "enter", "enter", "enter")
        assert not re.search(r"\d\.\d{3} s", words_on(app))


def test_each_rule_of_the_game_is_a_switch_in_the_room() -> None:
    assert set(suspects()) <= {name for names in content().groups.values() for name in names}


def test_the_list_for_a_guess_names_the_experiments_that_went_well() -> None:
    room = after_experiment("vote-twice", "4")
    press(room, "n")
    assert "Experiment 4 went well." in room.panel().text


def test_the_game_says_why_nodes_refuse_a_candidate_from_an_older_term() -> None:
    captions = captions_after("vote-twice", "cut n3, elect n1, elect n2, heal all, elect n3")
    assert "n1 and n2 refuse to vote for n3: n3 has a lower term." in captions[-2]


def test_a_lost_election_says_so_even_if_more_beats_follow() -> None:
    captions = captions_after("vote-twice", "cut n1, elect n2, elect n3, heal all, elect n1")
    assert captions[-2].startswith("n1 starts an election in term 1, but doesn't win.")


def test_the_first_heartbeat_of_a_leader_is_no_check_for_a_read() -> None:
    captions = captions_after("vote-twice", "cut n2, elect n1, read n3, heal all, elect n3")
    assert "n3 checks that it still leads" not in " ".join(captions)


def test_the_game_says_that_a_node_accepts_a_heartbeat_that_does_not_match_its_log() -> None:
    moves = "elect n3, cut n3, write n3, elect n2, write n2, elect n1, heal all, elect n2"

    assert captions_after("append-without-comparing", moves)[-2] == (
        "n3 accepts n2's heartbeat, although their logs differ at entry 1. Entry 1 has term 2 on n2, but term 1 on n3."
    )


def test_the_list_of_experiments_names_the_problem_only_once() -> None:
    room = game_with("vote-twice")

    press(room, "1", "h", "h", "escape")

    assert room.game.findings.symptom in room.panel().text
    assert room.panel().news == "**Hint:** Try experiment 2."


def test_a_repair_without_a_cut_link_is_no_step() -> None:
    game = game_with("vote-twice").game

    with pytest.raises(CommandError, match="No link is cut"):
        game.give(Heal())

    assert not game.run.commands


def test_a_run_that_went_wrong_offers_no_more_actions() -> None:
    assert not after_experiment("vote-twice", "2").panel().can_act
    assert after_experiment("read-at-once", "2").panel().can_act


def test_the_last_picture_of_experiment_6_highlights_the_different_entry() -> None:
    player = after_experiment("append-without-comparing", "6").game.run.player
    player.finish()

    assert player.scene().after.lit == 1


def test_with_the_rule_of_2015_the_last_candidate_loses() -> None:
    room = at_the_end("change-before-own-commit", "1")
    press(room, "enter", "enter")

    assert "n1's log is behind" in story_of(room)[-1]
    assert "n1 can't win" in content().rules["change-before-own-commit"].with_rule


def test_experiment_3_asks_whether_the_restart_causes_its_problem() -> None:
    doubted = [it for it in suspects() if "Is the restart the cause?" in after_experiment(it, "3").panel().news]

    assert doubted == ["vote-twice", "forget-vote-at-restart"]


def test_the_healthy_follower_has_the_new_entry_when_experiment_6_goes_wrong() -> None:
    player = after_experiment("append-without-comparing", "6").game.run.player

    assert [it.log.last_index for it in player.state().nodes.values()] == [2, 2, 2]


def test_a_candidate_that_follows_a_leader_is_said_to_get_its_votes_too_late() -> None:
    run = SecretRun("lead-on-in-higher-term", [SetTimer("n1", 0), SetTimer("n2", 0)], only="Election Safety")

    assert "This message arrives before the votes of n1 and n3." in run.player.show.beats[-1].reason


def test_a_candidate_beside_a_leader_is_described_as_a_candidate() -> None:
    player = at_the_end("no-pre-vote", "1").panel().player
    assert player is not None
    shown = player.show.act(7).end

    words = [next(_row_in_words(row, shown)) for row in shown.rows]

    assert words == ["n1 is a follower.", "n2 is the leader.", "n3 is a candidate."]


def test_a_pre_candidate_stays_one_in_the_later_pictures() -> None:
    room = at_the_end("no-pre-vote", "1")
    press(room, "enter", "enter")
    player = room.panel().player
    assert player is not None

    pictures = [player.show.act(at).end for at in range(3, len(player.show.beats))]

    assert {next(_row_in_words(it.rows[2], it)) for it in pictures} == {"n3 is a pre-candidate."}
    assert {it.rows[2].shown_role for it in pictures} == {"candidate"}


def test_the_story_says_that_a_repeated_election_makes_the_leader_step_down() -> None:
    story = story_of(at_the_end("no-pre-vote", "1"))

    again = next(at for at, it in enumerate(story) if "again and again" in it)

    assert "n2 sees term 4 in n3's message and steps down." in story[again + 1]


def test_the_dashes_of_a_cut_do_not_cross_a_request_that_arrives() -> None:
    player = at_the_end("no-pre-vote", "1").panel().player
    assert player is not None
    shown = next(player.show.act(at).end for at, it in enumerate(player.show.beats) if it.kind == "elect.start")
    shown = replace(
        shown, rows=tuple(replace(it, role="follower", is_cut=True) for it in shown.rows[:2]) + shown.rows[2:]
    )

    shapes = Drawing(DARK).nodes(Scene("", "", shown, shown, 1.0, (), (), 0, 0)).still

    assert shown.arrows()
    assert [it.key for it in shapes if it.key.endswith(" cut")] == []


def test_a_refusal_that_never_reaches_the_asking_node_is_not_told() -> None:
    room = at_the_end("no-pre-vote", "1")
    press(room, "enter", "enter")

    assert "says no" not in " ".join(story_of(room))


@pytest.mark.soak
def test_a_saving_that_leaves_out_an_entry_says_why() -> None:
    assert "began to save before it got" in " ".join(story_of(at_the_end("acknowledge-before-fsync", "1")))


@pytest.mark.parametrize(("secret", "keys"), [("read-at-once", "escape 2"), ("vote-twice", "n 1 enter")])
def test_the_verdict_waits_until_the_messages_have_arrived(secret: str, keys: str) -> None:
    room = after_experiment(secret, "2")
    press(room, *keys.split())
    while "refuses" not in room.game.run.player.show.beats[room.game.run.player.beat].reason:
        go_on(room)
    assert not room.panel().news
    assert not room.game.run.player.scene().reason

    room.tick(10_000)

    assert "refuses" in room.game.run.player.scene().reason
    assert content().experiments[1].answer in room.panel().news


async def test_the_terminal_shows_the_verdict_without_a_key_when_the_picture_stops() -> None:
    room = after_experiment("read-at-once", "2")
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.press("left", "enter")
        assert isinstance(app.screen, RoomScreen)
        app.screen._tick(10_000)
        await pilot.pause()
        assert "Nothing went wrong" in words_on(app)


@pytest.mark.parametrize("key", "14")
def test_a_player_who_wins_without_the_right_experiment_watches_it_first(key: str) -> None:
    room = after_experiment("vote-twice", key)

    press(room, "n", "1")

    assert "Was it a guess?" in room.panel().text
    assert room.game.run.player.beat == 0
    assert room.game.saved() == ""
    while not room.panel().news:
        press(room, "enter")
    assert content().experiments[1].harm in room.panel().news
    press(room, "enter")
    assert content().rules["vote-twice"].why in room.panel().news


def test_only_one_experiment_shows_each_opening_election() -> None:
    shown = [it for it in content().experiments if "elect n1" in it.moves]
    openings = [it.prepared_moves + it.moves[: it.moves.index("elect n1")] for it in shown]

    assert len(openings) == len(set(openings))


@pytest.mark.parametrize("secret", suspects())
@pytest.mark.sample
def test_no_caption_says_of_only_one_node_that_it_applies_entries(secret: str) -> None:
    for key in "123456":
        assert "applies" not in " ".join(story_of(after_experiment(secret, key)))


@pytest.mark.parametrize("number", range(6))
def test_an_experiment_says_before_its_last_move_what_to_expect(number: int) -> None:
    experiment = content().experiments[number]

    assert "With all rules on" in (experiment.verdict or experiment.purposes[experiment.moves[-1]])


def test_the_problem_for_different_logs_needs_no_word_of_raft() -> None:
    room = game_with("append-without-comparing")
    assert "different commands" in room.panel().text


def test_a_hint_says_why_two_elections_do_not_show_the_missing_check() -> None:
    moves = "elect n3, cut n3, write n3, elect n2, write n2, heal all, write n2"
    room = game_with("append-without-comparing")
    press(room, "7")
    for number, (word, node) in enumerate(map(str.split, moves.split(", "))):
        room.game.give(MOVES[word][1](node, f"x={number}"))

    press(room, "h")

    assert not room.game.run.broken
    assert len({tuple(it.log.between(1, 2)) for it in room.game.cluster().nodes.values()}) == 1
    assert "elect the third node" in room.panel().hint


@pytest.mark.soak
def test_experiment_6_says_how_the_data_differs() -> None:
    room = after_experiment("append-without-comparing", "6")

    logs = [[it.text for it in node.log.between(1, 2)] for node in room.game.cluster().nodes.values()]

    assert logs == [["x=2", "y=3"], ["x=2", "y=3"], ["x=1", "y=3"]]
    assert "n3 keeps `x=1`" in room.panel().news


def test_the_game_has_no_pale_nodes() -> None:
    show = SecretRun("vote-twice", [SetTimer("n3", 0)]).player.show

    acts = [show.act(number) for number in range(len(show.beats))]

    assert not any(row.is_dim for it in acts for row in (*it.start.rows, *it.end.rows))


@pytest.mark.parametrize("key", "123")
def test_the_headline_tells_a_lost_election_after_the_messages_have_arrived(key: str) -> None:
    room = after_experiment("read-at-once", key)
    press(room, "left", "enter")
    player = room.game.run.player
    assert "win" not in player.scene().sentence

    player.finish()

    assert player.scene().sentence.endswith("but doesn't win.")


def test_the_site_does_not_count_the_pictures_of_an_experiment() -> None:
    reader = Reader("#/break/game")
    reader.use("Two candidates")
    reader.use("Cut off only")

    assert "Picture 2" in reader.view.text
    assert "Picture 2 of" not in reader.view.text
    assert not any(it.attributes.get("class") == "beat-marks" for it in reader.view.walk())


def test_on_the_site_the_name_raft_words_in_the_text_opens_the_words() -> None:
    reader = Reader("#/break/game")
    advice = next(it for it in reader.view.walk() if it.tag == "p" and "New to Raft?" in it.text)
    (link,) = (it for it in advice.walk() if "on-click" in it.attributes)

    reader.send({"action": link.attributes["on-click"], "with": []})

    assert advice.text == 'New to Raft? First look at the pictures in "Raft words".'
    assert "A node is one computer" in reader.view.text


def test_an_own_experiment_has_no_known_end_and_so_no_bar() -> None:
    reader = Reader("#/break/game")
    reader.use("Your own experiment")

    assert "Picture 1" in reader.view.text
    assert not any(it.attributes.get("class") == "beat-marks" for it in reader.view.walk())


@pytest.mark.sample
@pytest.mark.parametrize(("number", "right"), list(enumerate("222211", 1)))
@pytest.mark.parametrize("key", "12")
def test_the_player_predicts_the_last_move_of_an_experiment(number: int, right: str, key: str) -> None:
    room, experiment = game_with("vote-twice"), content().experiments[number - 1]
    press(room, "1")  # A prediction counts for only one experiment.
    for name in ("2" if number == 1 else "1", str(number)):
        press(room, "escape", name)
        while room.panel().buttons[0].key == "enter":
            press(room, "enter")
        assert "**Predict:**" in room.panel().note
        assert room.panel().is_right is None
        press(room, key)

    assert ("You are right" in room.panel().note) == (key == right)
    assert room.panel().buttons[0].label == ("Let the message arrive" if number == 6 else moves_of(experiment)[-1][0])


async def test_a_small_terminal_indents_the_questions_of_all_experiments_equally() -> None:
    async with showing(lambda: RoomScreen(Room("game")), SMALL) as (app, pilot):
        for experiment in content().experiments:
            await pilot.pause()
            assert f"\n{' ' * 8}{experiment.question.replace('`', '')}" in words_on(app)
            await pilot.press("down")


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
async def test_a_small_terminal_needs_no_scrolling_after_a_win(secret: str) -> None:
    room = after_experiment(secret, str([it.finds for it in content().experiments].index(secret) + 1))
    press(room, "n", str(suspects().index(secret) + 1))
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        assert "↓" not in words_on(app)


def test_a_problem_in_another_experiment_counts_as_evidence() -> None:
    room = after_experiment("vote-twice", "3")

    room.game.guess("vote-twice")

    assert "Was it a guess?" not in room.panel().text


def last_picture(room: Room) -> Picture:
    player = room.panel().player
    assert player is not None
    return player.show.act(len(player.show.beats) - 1).end


@pytest.mark.parametrize(
    ("secret", "result"), [("forget-vote-at-restart", "went well"), ("vote-twice", "same problem")]
)
def test_experiment_3_leads_to_experiment_2_and_then_tells_its_result(secret: str, result: str) -> None:
    room = after_experiment(secret, "3")
    press(room, "enter")
    assert room.panel().title.startswith("Experiment 2")
    for keys in ((), ("escape", "3")):
        press(room, *keys)
        while not room.panel().news:
            go_on(room)

    assert room.panel().buttons[0].label == "Name the rule"
    assert result in room.panel().news


@pytest.mark.parametrize(("secret", "key"), [("vote-twice", "2"), ("forget-vote-at-restart", "3")])
def test_the_picture_of_two_leaders_shows_who_has_voted_for_them(secret: str, key: str) -> None:
    bars = last_picture(after_experiment(secret, key)).bars

    assert [(it.node, it.counted, it.twice) for it in bars] == [("n1", ("n1", "n2"), "n2"), ("n3", ("n3", "n2"), "n2")]
    assert {it.label for it in bars} == {"n2 has voted twice"}


@pytest.mark.parametrize("secret", [it for it in suspects() if content().rules[it].protects == "Election Safety"])
def test_a_winner_can_watch_how_two_leaders_commit_different_commands(secret: str) -> None:
    room = after_experiment(secret, str([it.finds for it in content().experiments].index(secret) + 1))

    press(room, "n", str(suspects().index(secret) + 1), "enter")

    assert room.panel().buttons[0].label == "Next"
    assert room.game.run.broken == "State Machine Safety"
    assert "has already applied" in story_of(room)[-1]
    assert story_of(room)[-1].startswith(content().symptoms["State Machine Safety"])
    assert "confuses `x=2` with `x=1`: both are entry 1 of term" in room.game.run.player.show.beats[-3].sentence
    assert room.game.run.player.show.beats[-3].reason.endswith("keeps `x=1`.")
    assert last_picture(room).marked == Marks(entries=(("n1", 1), ("n3", 1)))


def test_a_winner_can_watch_how_a_leader_without_a_committed_entry_overwrites_it() -> None:
    room = after_experiment("vote-without-comparing", "1")

    press(room, "n", str(suspects().index("vote-without-comparing") + 1), "enter")

    assert room.game.run.broken == "State Machine Safety"
    assert "n3's message makes n2 delete the committed `x=1`. n2 stores `y=2` as entry 1." in story_of(room)
    assert "n1 has already applied `x=1`" in story_of(room)[-1]


def test_the_story_says_at_once_that_a_vote_leaves_before_it_is_saved() -> None:
    room = at_the_end("acknowledge-before-fsync", "2")
    assert "n2 votes for n1 without waiting for its own disk." in story_of(room)[0]

    press(room, "enter", "enter")
    assert "without waiting" not in " ".join(story_of(room))


def is_above_the_buttons(reader: Reader, words: str) -> bool:
    """room.css moves a box with this look above the buttons."""
    return any(words in it.text for it in reader.view.walk() if it.attributes.get("data-look") == "verdict")


def test_the_site_shows_each_verdict_in_a_box_above_the_buttons() -> None:
    reader = Reader("#/break/game")
    for label in ("A voter that restarts", "Crash n2", "Restart n2", "Cut off only n1", "No"):
        reader.use(label)
    assert is_above_the_buttons(reader, "You are right")

    reader = Reader("#/break/double-vote")
    reader.use("two leaders")
    reader.wait()
    reader.use("Watch the run")
    while "You were right" not in reader.view.text:
        reader.use("Next")
    assert is_above_the_buttons(reader, "You were right")


def test_figure_8_ends_with_the_lost_committed_entry_only_if_the_rule_is_off() -> None:
    room = at_the_end("figure-8", "2")
    player = room.panel().player
    assert player is not None
    deleted = last_picture(room).deleted
    assert player.show.act(player.beat).start.deleted == deleted  # A fast reader doesn't wait for an animation.
    press(room, "enter", "enter")

    assert [(name, it.text, it.was_committed) for name, it in deleted] == [("n1", "x=1", True), ("n3", "x=1", True)]
    assert not last_picture(room).deleted


def test_a_description_says_whose_list_lacks_a_voter() -> None:
    player = at_the_end("membership-2015", "2").panel().player
    assert player is not None
    shown = player.show.act(8).end

    assert next(_row_in_words(shown.rows[2], shown)) == "n3 counts itself as a voter, but n2 doesn't count it."


@pytest.mark.parametrize(("key", "words"), [("enter", "Answer first"), ("r", "There is no crashed node")])
async def test_a_small_terminal_says_why_a_key_does_nothing_and_covers_no_button(key: str, words: str) -> None:
    async with showing(lambda: RoomScreen(game_with("vote-twice")), SMALL) as (app, pilot):
        await pilot.press("3", "enter", "enter", "enter", key)
        await pilot.pause()
        assert all(it in words_on(app) for it in (words, "Predict", "w Raft words"))

        await pilot.press("1")
        assert words not in words_on(app)


def test_the_headline_of_experiment_5_says_that_the_old_leader_steps_down() -> None:
    show = after_experiment("vote-twice", "5").game.run.player.show
    number = len(show.beats) - 2

    assert show.beats[number - 1].sentence == "n3 gets `x=1` from a client, and stores it."
    assert show.act(number - 1).end.rows[0].role == "old"
    assert show.scene(number, 0).sentence == "n3's message makes n1 step down."  # A fast reader doesn't wait.
    assert show.beats[number].reason.startswith("n3 has a higher term. n1 stores")


def test_a_read_without_an_answer_shows_the_waiting_client() -> None:
    client = last_picture(after_experiment("vote-twice", "4")).client

    assert client is not None
    assert (client.node, client.words) == ("n1", "waits")


def test_the_site_asks_for_an_answer_if_the_reader_presses_enter_at_a_prediction() -> None:
    reader = Reader("#/break/game")
    for label in ("A voter that restarts", "Crash n2", "Restart n2", "Cut off only n1"):
        assert "enter" not in reader.now["keys"]
        reader.use(label)
    assert "enter" in reader.now["keys"]

    reader.send({"key": "enter"})

    assert "Answer first" in reader.view.text
    reader.use("Yes")
    assert "Answer first" not in reader.view.text


def test_the_site_draws_no_switch_that_the_reader_cannot_use() -> None:
    assert not [it for it in Reader("#/break/figure-8").view.walk() if it.attributes.get("data-look") == "switch"]


def test_the_picture_of_a_pre_vote_round_shows_no_election() -> None:
    room = at_the_end("no-pre-vote", "1")
    press(room, "enter", "enter")
    player = room.panel().player
    assert player is not None

    rounds = [player.show.act(at).end for at, it in enumerate(player.show.beats) if it.is_about("pre.")]

    assert {bar.label for it in rounds for bar in it.bars} == {"1 of 3 pre-votes"}
    assert {next(_row_in_words(it.rows[2], it)) for it in rounds} == {"n3 is a pre-candidate."}


def test_the_headline_of_experiment_6_tells_the_mistake() -> None:
    beats = after_experiment("append-without-comparing", "6").game.run.player.show.beats

    assert beats[-2].sentence == "n3 accepts n2's message, although their logs differ at entry 1."


def test_the_game_on_the_site_offers_no_local_read() -> None:
    reader = Reader("#/break/game")
    reader.use("Your own experiment")
    reader.use("Read a value")

    assert "Which node should answer?" in reader.view.text


@pytest.mark.parametrize(
    "moves", ["elect n1, elect n2", "elect n1, cut n1, elect n2, write n2, crash n2, heal all, elect n3"]
)
def test_a_leader_of_a_term_that_it_has_not_won_is_a_problem(moves: str) -> None:
    room = game_with("lead-on-in-higher-term")
    press(room, "7")
    for word, node in map(str.split, moves.split(", ")):
        room.game.give(MOVES[word][1](node, "x=1"))
    room.game.hold()

    assert "A node leads a term that it hasn't won." in room.panel().news
    assert re.search(r"n1 leads term \d, but it has no votes", story_of(room)[-1])
    press(room, "n")
    assert "hasn't won" in room.panel().text


@pytest.mark.parametrize("secret", ["vote-twice", "forget-vote-at-restart"])
def test_a_leader_with_a_second_vote_has_won_its_term(secret: str) -> None:
    captions = captions_after(secret, "cut n1, elect n1, crash n1, restart n1, cut n2, elect n3")

    assert captions[-1].startswith("n3 becomes the leader of term 1.")


def test_a_wrong_belief_of_a_leader_is_told_only_when_it_begins() -> None:
    moves = "elect n1, cut n1, write n1, elect n2, write n2, heal all, elect n3, read n1"

    assert " ".join(captions_after("append-without-comparing", moves)).count("now believes") == 1


@pytest.mark.parametrize(("secret", "verdict"), [("forget-vote-at-restart", "is the"), ("vote-twice", "isn't the")])
async def test_experiment_2_answers_whether_the_restart_is_the_cause(secret: str, verdict: str) -> None:
    room = after_experiment(secret, "3")
    press(room, "enter")
    while not room.panel().news:
        go_on(room)

    assert room.panel().buttons[0].label == "Name the rule"
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        assert all(it in " ".join(words_on(app).split()) for it in (f"restart {verdict} cause", "Raft words"))


def test_the_last_picture_of_experiment_6_marks_the_wrong_entry() -> None:
    assert last_picture(after_experiment("append-without-comparing", "6")).marked == Marks(commands=("x=1",))


def test_a_commit_names_its_command_if_other_nodes_have_another_entry_at_this_index() -> None:
    room = after_experiment("forget-vote-at-restart", "3")

    press(room, "n", "2", "enter")

    assert "Only n1 has `x=2` as entry 1." in story_of(room)[-2]


def test_the_second_hint_keeps_the_first_hint() -> None:
    room = game_with("vote-twice")

    press(room, "1", "h", "h")

    assert all(it in room.panel().hint for it in ("both win the same election", "Try experiment 2"))


def test_the_actions_do_not_reveal_that_an_experiment_will_go_wrong() -> None:
    room = game_with("vote-twice")
    press(room, "2")
    while not room.game.run.broken:
        go_on(room)

    room.game.hold()

    assert room.panel().can_act


@pytest.mark.parametrize("key", "123456")
@pytest.mark.sample
async def test_a_small_terminal_never_splits_a_button(key: str) -> None:
    room = game_with("vote-twice")
    press(room, key)
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        while not room.panel().news:
            go_on(room)
            app.screen.update_views()
            await pilot.pause()
            assert "w Raft words" in words_on(app)


def test_the_reason_after_a_repair_needs_only_one_line_of_a_small_terminal() -> None:
    beats = after_experiment("vote-twice", "5").game.run.player.show.beats

    assert len(next(it.reason for it in beats if it.sentence == "All links work again.")) <= SMALL[0] - 4


def test_the_caption_for_a_leader_without_votes_names_the_symptom() -> None:
    run = run_after("lead-on-in-higher-term", "elect n1, elect n2")

    assert run.player.show.beats[-1].sentence == "A node leads a term that it hasn't won."


@pytest.mark.parametrize("secret", suspects())
def test_the_game_says_what_went_wrong_without_the_name_of_a_guarantee(secret: str) -> None:
    room = after_experiment(secret, str([it.finds for it in content().experiments].index(secret) + 1))

    assert room.game.run.broken not in " ".join([*story_of(room), room.panel().news])


def test_a_prepared_experiment_has_only_one_button_that_goes_back() -> None:
    labels = [it.label for it in after_experiment("vote-twice", "2").panel().buttons]

    assert "Previous picture" in labels
    assert not [it for it in labels if "Undo" in it]


def test_the_game_mentions_a_waiting_read_until_it_ends() -> None:
    moves = "elect n1, write n1, cut n1, read n2, heal all, write n1"

    assert captions_after("vote-twice", moves)[-1].startswith("A client still waits for n2 to answer its read.")
    assert "still waits" not in captions_after("vote-twice", f"{moves}, elect n3")[-1]


def test_the_partition_of_2020_shows_the_broken_link_between_the_followers() -> None:
    player = at_the_end("partition-2020", "1").panel().player
    assert player is not None

    assert player.show.beats[2].sentence == "n2 can't reach n3 any more."
    assert [player.show.act(it).end.broken for it in (1, 2)] == [(), (("n2", "n3"),)]


def test_the_room_says_that_a_variant_also_changes_the_leader() -> None:
    room = at_the_end("commit-past-message", "1")
    while "heartbeat tells" not in (player := room.panel().player).show.beats[player.beat].sentence:
        press(room, "left")

    assert "We have changed the leader a little" in room.panel().note


def test_the_story_says_why_a_leader_that_does_not_step_down_lacks_the_entry() -> None:
    story = story_of(after_experiment("lead-on-in-higher-term", "5"))

    assert story[-2].endswith(
        "stays the leader. n1 should be a follower now. But it still acts as a leader, so it ignores `x=1`."
    )


@pytest.mark.parametrize(
    ("moves", "reason"),
    [
        ("cut n3, elect n1, cut n1, elect n3", "n1 and n3 both lead term 1."),
        ("cut n3, elect n1, crash n1, heal all, elect n3", "n1 and n3 have both been the leader of term 1."),
    ],
)
def test_two_nodes_both_lead_only_while_both_have_a_crown(moves: str, reason: str) -> None:
    run = SecretRun("vote-twice", [MOVES[word][1](node, "") for word, node in map(str.split, moves.split(", "))])

    assert run.player.show.beats[-1].reason == reason


def test_a_second_leader_that_ignores_an_entry_does_not_confuse_it_with_its_own() -> None:
    moves = "cut n3, elect n1, cut n1, elect n3, write n1 x=1, heal all, write n3 x=2"
    commands = [command for _, command in moves_of(Experiment("", "", tuple(moves.split(", "))))]

    run = SecretRun("vote-twice", commands, only="Linearizable Read")

    assert not [it.sentence for it in run.player.show.beats if "Both entries have" in it.reason]


def test_the_picture_of_a_read_has_a_client_and_names_the_lost_heartbeats() -> None:
    show = after_experiment("vote-twice", "4").game.run.player.show

    assert show.beats[-2].reason.endswith("n1 first asks the others, but gets no answer.")
    assert show.act(len(show.beats) - 2).end.client


def test_the_problem_for_step_down_does_not_point_at_two_candidates() -> None:
    room = game_with("lead-on-in-higher-term")

    assert "another node has won this election" in room.panel().text


def site_after_a_good_experiment() -> Reader:
    reader = Reader("#/break/game", storage={"game": "vote-twice 1"})
    reader.use("A second election")
    for label in ("Cut off", "Start an election on", "Reconnect all nodes", "Yes", "x=1"):
        reader.use(label)
        reader.wait()
        while "Next" in [it.label for it in reader.view.walk()]:
            reader.use("Next")
            reader.wait()
    return reader


def test_on_the_site_a_hint_is_not_in_the_box_of_the_result() -> None:
    reader = site_after_a_good_experiment()

    reader.use("Hint")

    result, hint = (it.text for it in reader.view.walk() if it.attributes.get("class") == "news")
    assert "Nothing went wrong" in result
    assert "Look for this problem" not in result
    assert "Look for this problem" in hint


def test_on_the_site_the_focus_goes_to_the_first_untried_experiment() -> None:
    reader = site_after_a_good_experiment()

    reader.use("Try another experiment")

    (focused,) = (it for it in reader.view.walk() if "data-focus" in it.attributes)
    assert "Two candidates" in focused.text


def test_a_hint_stays_in_the_list_of_rules_and_after_it() -> None:
    room = after_experiment("vote-twice", "2")
    press(room, "h")
    hint = room.panel().hint

    press(room, "n")
    assert room.panel().news == hint
    press(room, "escape")
    assert room.panel().hint == hint


def test_the_first_hint_needs_no_own_experiment() -> None:
    room = game_with("append-without-comparing")
    press(room, "h")
    assert "own experiment" not in room.panel().news


def test_experiment_6_ends_with_the_entries_of_n3_and_its_leader() -> None:
    last = after_experiment("append-without-comparing", "6").game.run.player.show.beats[-1]
    assert "`x=1` on n3 and `x=2` on n2" in last.sentence


def test_with_the_rule_on_a_voter_saves_its_vote_before_it_answers() -> None:
    room = at_the_end("acknowledge-before-fsync", "1")
    assert "answer waits" not in str(story_of(room))

    press(room, "enter", "enter")

    story = story_of(room)
    assert "n2 votes for n1. n2's answer waits for the disk." in story[1]
    assert story[2] == "n2 finishes saving its term and vote. Now n2 sends its vote to n1."


@pytest.mark.soak
def test_the_partition_of_2020_says_why_commands_fail() -> None:
    room = at_the_end("partition-2020", "1")
    press(room, "left")
    panel, story = room.panel(), story_of(room)
    assert panel.player is not None
    timeline = panel.player.show.timeline
    outcomes = [timeline.event(it).outcome for it in timeline.postings("ClientAnswered")]

    assert [outcomes.count(it) for it in ("ok", "nobody", "unknown")] == [15, 12, 3]
    assert max(it.commit_index for it in timeline.state(len(timeline) - 1).nodes.values()) == 17
    assert "15 of 30 commands. 12 commands fail because they find no leader. 3 more" in story[-2]
    assert "`x=21` is committed" in panel.note
    assert "elect a leader 4 more times" in story[-3]


def test_a_search_of_short_runs_names_its_steps_and_commands(monkeypatch: pytest.MonkeyPatch) -> None:
    room = at_the_end("membership-2015", "1")
    while room.panel().buttons[0].label != "Search with the rule on":
        press(room, "enter")
    monkeypatch.setattr(AllRuns, "done", True, raising=False)  # The whole search is slow.
    monkeypatch.setattr(AllRuns, "advance", lambda *_: None)

    press(room, "enter")
    room.tick(0)

    assert "at most 6 steps and 1 command." in room.panel().news


def test_the_game_says_that_one_message_brings_several_entries() -> None:
    run = run_after("vote-twice", "elect n1, write n1, cut n1, elect n2, write n2, heal all, write n2")

    assert any("It sends several entries at once. n1 stores" in it.reason for it in run.player.show.beats)


@cache
def screens_of_a_newcomer(secret: str, key: str) -> list[tuple[str, str, str]]:
    """Play an experiment with `enter`, and never wait for an animation. If it tests the secret rule, play to the end.

    Return the beat's reason, the visible reason and the other texts of each screen.
    """
    room, screens = game_with(secret), []
    press(room, key)
    while player := (panel := room.panel()).player:
        scene = player.scene()
        words = f"{scene.sentence} {scene.reason} {panel.text} {panel.note} {panel.news}"
        screens.append((player.show.beats[player.beat].reason, scene.reason, words))
        if panel.id == "running" and panel.news:
            press(room, "n", str(suspects().index(secret) + 1) if key == key_of(secret) else "h")
        else:
            go_on(room)
    return screens


def key_of(secret: str) -> str:
    return str([it.finds for it in content().experiments].index(secret) + 1)


@pytest.mark.sample
@pytest.mark.parametrize("secret", suspects())
def test_a_player_who_only_presses_enter_sees_each_reason(secret: str) -> None:
    screens = screens_of_a_newcomer(secret, key_of(secret))

    assert {reason for reason, _, _ in screens} <= {visible for _, visible, _ in screens}


@pytest.mark.parametrize("key", "123456")
@pytest.mark.parametrize("is_off", [True, False])
def test_each_experiment_explains_a_word_on_the_first_screen_that_has_it(key: str, is_off: bool) -> None:
    secret = content().experiments[int(key) - 1].finds
    screens = screens_of_a_newcomer(secret if is_off else "read-at-once" if key != "4" else "vote-twice", key)
    meanings = {
        r"\bterm\b": "number of an election",
        r"\bterms?\b": "term has its own colour",
        r"\bentr(y|ies)\b|\blog\b": "a numbered list",
        "majority": "2 of 3 nodes",
        "commit": "never get lost",
        "heartbeat": "Do you still follow me?",
        r"\bappl(y|ies)": "run its command",
    }
    for word, meaning in meanings.items():
        assert meaning in next((words for _, _, words in screens if re.search(word, words)), meaning)


@pytest.mark.sample
@pytest.mark.parametrize("secret", [it.finds for it in content().experiments if it.damage_notes])
def test_the_damage_goes_on_from_the_problem_and_explains_each_picture(secret: str) -> None:
    room = after_experiment(secret, key_of(secret))
    problem, notes = room.game.run.player.beat, []
    sentence = room.game.run.player.scene().sentence

    press(room, "n", str(suspects().index(secret) + 1), "enter")

    player = room.game.run.player
    assert (player.beat, player.show.beats[problem].sentence) == (problem + 1, sentence)
    for beat in range(problem + 1, len(player.show.beats)):
        player.go(beat)
        notes.append(room.panel().note)
    written = content().experiments[int(key_of(secret)) - 1].damage_notes
    assert notes == [it.format(**content().definitions) for it in written]
    assert "run its command" in next(it for it in notes if "appl" in it)
    assert re.search(r"n\d committed", notes[-1])


@pytest.mark.parametrize("secret", ["vote-twice", "append-without-comparing"])
def test_experiment_6_asks_while_the_message_is_on_its_way(secret: str) -> None:
    room = game_with(secret)
    press(room, "6")
    while "Predict" not in room.panel().note:
        go_on(room)
    room.tick(10_000)

    scene = room.game.run.player.scene()
    assert [(it.flight.text, it.flight.target) for it in scene.flying] == [("y=3", "n3")]
    assert scene.after.check == Check("n3", 1, 2)
    assert room.game.run.player.show.act(scene.beat).start.check == scene.after.check  # The question needs it at once.
    assert "6" not in room.game.saved()  # The list of experiments must not tell the result yet.


def test_a_winner_can_watch_how_a_wrong_entry_gives_a_node_a_wrong_value() -> None:
    room = after_experiment("append-without-comparing", "6")

    press(room, "n", "5", "enter")

    assert [it.remark for it in last_picture(room).rows] == ["x is 2", "x is 2", "x is 1"]
    assert {row.log[0].state for row in last_picture(room).rows} == {"committed"}


def test_an_early_right_guess_continues_the_experiment_and_explains_the_mistake() -> None:
    room = game_with("append-without-comparing")
    press(room, "6")
    while "Predict" not in room.panel().note:
        go_on(room)

    press(room, "n", "5", "enter")
    room.tick(10_000)

    assert "should have refused" in room.panel().note


def test_experiment_6_shows_the_message_that_fills_the_entry_of_n1() -> None:
    story = story_of(after_experiment("vote-twice", "6"))

    assert story[5].startswith("n2 tells n1 about the commit.")
    assert story[6].startswith("All links work again.")


def test_in_the_game_a_commit_fills_all_copies_and_a_label_says_who_does_not_know() -> None:
    def followers(moves: str) -> list[tuple[str, str]]:
        show = run_after("", moves).player.show
        return [(it.log[0].state, it.remark) for it in show.act(len(show.beats) - 1).end.rows[1:]]

    assert followers("elect n1, write n1") == [("committed", "doesn't know of the commit")] * 2
    assert [state for state, _ in followers("elect n1, write n1, write n1")] == ["committed"] * 2


def test_a_game_gives_each_definition_only_once() -> None:
    room, notes = game_with("read-at-once"), {}
    for key in "1234567":
        press(room, key)
        while True:
            notes[key, room.game.run.player.beat, room.panel().note] = room.panel().note
            if room.panel().news or key == "7":
                break
            go_on(room)
        press(room, "escape")

    for text in content().definitions.values():
        assert len({place[:2] for place, note in notes.items() if text in note}) <= 1


def test_a_definition_waits_for_a_picture_that_stays() -> None:
    room = after_experiment("read-at-once", "3")

    press(room, "escape", "1", "enter")

    assert content().definitions["candidate"] in room.panel().note


def test_the_game_does_not_repeat_the_welcome_of_the_room() -> None:
    room = Room()
    assert "called nodes" in room.panel().text
    press(room, "g")
    assert "called nodes" not in room.panel().text
    assert "called nodes" in Reader("#/break/game").view.text


def test_the_site_labels_the_marks_of_the_pictures() -> None:
    reader = Reader("#/break/game")
    reader.use("Raft words")
    reader.use("Next")

    marks = next(it for it in reader.view.walk() if it.attributes.get("class") == "beat-marks")
    assert "Picture 2 of 5" in reader.view.text
    assert "Raft keeps the same data on these 3 nodes." in str(marks.children[0])


def test_the_site_shows_the_verdict_before_the_buttons() -> None:
    reader = Reader("#/break/game")
    reader.use("Two candidates")
    while "Predict:" not in reader.view.text:
        reader.use(next(it for it in ("Cut off only", "Start an election on", "Next") if it in reader.view.text))
    reader.use("No")
    assert reader.view.text.index("You are right") < reader.view.text.index("Start an election on n3")


def test_only_a_solved_game_says_what_a_restart_does_to_a_vote() -> None:
    room = after_experiment("forget-vote-at-restart", "3")
    assert not room.game.run.player.show.beats[2].reason

    press(room, "n", str(suspects().index("forget-vote-at-restart") + 1))
    assert room.game.run.player.show.beats[2].reason == "n2 has forgotten its vote for n1."

    while not room.panel().switch:
        press(room, "enter")
    assert room.game.run.player.scene().sentence == "n2 crashes."
    press(room, "enter")
    assert room.game.run.player.scene().reason == "n2 still knows its vote for n1, because the vote is on its disk."


def test_the_first_hint_has_one_colon() -> None:
    room = game_with("vote-twice")
    press(room, "h")
    assert room.panel().news.count(":") == 1


async def test_the_last_picture_marks_an_old_value_as_the_error() -> None:
    room = after_experiment("read-at-once", "4")
    assert room.game.run.player.show.act(room.game.run.player.beat).end.marked == Marks(clients=("client",))
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        view = app.screen.query_one("#picture")
        parts = [it for row in range(view.size.height) for it in view.render_line(row) if it.style]
        answer, cut = (next(it.style for it in parts if text in it.text) for text in ("gets x=1", "no connection"))
        assert answer.color == cut.color


def test_experiment_6_asks_about_one_message_and_announces_the_second_message() -> None:
    story = story_of(after_experiment("vote-twice", "6"))

    assert "now" in content().experiments[5].predict
    assert story[-1].startswith("n2 tries again, and now sends `x=2` and `y=3` to n3. n3 deletes `x=1`")


def test_an_own_action_after_experiment_5_brings_back_the_pictures_of_the_commit() -> None:
    room = after_experiment("vote-twice", "5")
    short = story_of(room)

    room.game.give(Read("x", "n2"))
    assert any(it.startswith("n3 commits `x=1`.") for it in story_of(room)[len(short) :])
    press(room, "u")
    assert story_of(room) == short


@pytest.mark.parametrize(
    ("saved", "note", "label"),
    [("vote-twice", "the last run", "damage in experiment 2"), ("vote-twice 2", "experiment 2", "to the data")],
)
def test_a_win_does_not_change_the_experiment_without_saying_so(saved: str, note: str, label: str) -> None:
    room = game_with("vote-twice")
    room.game.restore(saved)
    press(room, "3")
    while not room.panel().news:
        go_on(room)

    press(room, "n", "1")

    assert note in room.panel().note
    assert label in room.panel().buttons[0].label
    assert "different data" in room.panel().news


@pytest.mark.parametrize("key", "56")
def test_a_shortened_experiment_ends_with_the_same_committed_log_on_all_nodes(key: str) -> None:
    rows = last_picture(after_experiment("vote-twice", key)).rows

    assert len({tuple(it.text for it in row.log) for row in rows}) == 1
    assert {it.state for row in rows for it in row.log} == {"committed"}


@pytest.mark.sample
@pytest.mark.parametrize("secret", [it.finds for it in content().experiments if it.damage_notes])
def test_the_damage_keeps_the_order_of_the_rows(secret: str) -> None:
    room = after_experiment(secret, key_of(secret))

    press(room, "n", str(suspects().index(secret) + 1), "enter")

    assert [it.name for it in last_picture(room).rows] == ["n1", "n2", "n3"]


def test_the_result_says_why_an_entry_on_all_nodes_is_not_committed() -> None:
    assert "before n2 commits `y=3`." in after_experiment("append-without-comparing", "6").panel().news


async def test_the_terminal_says_in_a_whole_sentence_that_the_rule_is_on() -> None:
    room = after_experiment("lead-on-in-higher-term", "5")
    press(room, "n", str(suspects().index("lead-on-in-higher-term") + 1))
    while not room.panel().switch:
        press(room, "enter")
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        assert "This rule is on It says: A leader or candidate" in " ".join(words_on(app).split())


def test_an_own_experiment_says_when_the_player_cannot_act() -> None:
    room = game_with("lead-on-in-higher-term")
    press(room, "7")
    for node in ("n1", "n2"):
        room.game.give(SetTimer(node, 0))

    assert room.panel().text == "First watch what your last action does."
    room.game.hold()
    assert room.panel().text == 'To act again, use "Undo my last action".'


@pytest.mark.parametrize("first", ["7", "2"])
def test_own_actions_stay_until_the_player_starts_again(first: str) -> None:
    room = game_with("vote-twice")
    press(room, first)
    room.game.give(SetTimer("n2", 0))

    press(room, "escape", "1", "escape", "7")
    assert room.game.run.commands == [SetTimer("n2", 0)]
    press(room, "t", "escape", "7")
    assert room.game.run.commands == []


def test_the_red_box_has_only_the_broken_rule() -> None:
    room = after_experiment("lead-on-in-higher-term", "5")
    room.game.run.player.go(6)

    assert "gets its copy first" in room.panel().text
    assert "copy" not in room.panel().note


@pytest.mark.parametrize(("key", "beat", "reason"), [("1", 7, "no: my log is newer"), ("3", 4, "no: already voted")])
def test_a_refusal_stays_in_the_picture_of_the_election(key: str, beat: int, reason: str) -> None:
    picture = after_experiment("read-at-once", key).game.run.player.show.act(beat).end

    assert [(it.voter, it.text) for it in picture.arrows()] == [("n2", "no")]
    assert picture.reasons == (("n2", reason),)


def test_a_new_partition_names_the_link_that_works_again() -> None:
    cuts = [MOVES["cut"][1](node, "") for node in ("n1", "n3")]

    assert [it.sentence for it in SecretRun("", [*cuts]).player.show.beats[1:]] == [
        "n1 is cut off from the other two nodes.",
        "The link between n1 and n2 works again, but n3 is cut off.",
    ]


def test_an_own_experiment_defines_the_new_words_of_a_caption() -> None:
    room = game_with("vote-twice")
    press(room, "7")
    room.game.give(SetTimer("n1", 0))
    room.game.give(Propose("x=1", "n1"))

    assert "**entry**" in room.panel().note
    room.game.hold()
    assert "**commits**" in room.panel().note
    assert "**entry**" not in room.panel().note


def test_your_own_experiment_says_why_a_read_needs_an_empty_entry() -> None:
    room = game_with("vote-twice")
    press(room, "7")
    room.game.give(SetTimer("n1", 0))
    room.game.give(Read("x", "n1"))
    player = room.game.run.player
    player.go(next(at for at, it in enumerate(player.show.beats) if "empty entry" in it.sentence))

    assert "doesn't always know which old entries are committed" in room.panel().note


def test_an_experiment_goes_on_where_the_player_has_left_it() -> None:
    room = game_with("vote-twice")
    press(room, "1", "enter")
    commands = room.game.run.commands

    press(room, "escape", "1")

    assert commands
    assert room.game.run.commands == commands


def test_the_number_of_pictures_appears_only_after_the_right_guess() -> None:
    room = game_with("vote-without-comparing")
    press(room, "1")
    while not room.panel().news:
        assert room.panel().progress == f"Picture {room.game.run.player.beat + 1}"
        go_on(room)
        room.game.run.player.finish()

    room.game.guess("vote-without-comparing")

    assert room.panel().progress == "Picture 10 of 10"


def test_a_wrong_commit_has_no_commit_index_and_leaves_room_for_the_value() -> None:
    room = game_with("append-without-comparing")
    room.game.guess("append-without-comparing")
    while room.panel().title != "What happens to the data":
        go_on(room)
        room.game.run.player.finish()

    scene = room.game.run.player.scene()
    places = fitted(scene.after, is_narrow=True, is_still=False, is_tall=False, is_flat=False, has_message=False)
    roomy, tight = (
        {it.text: it.x for it in (*frame.still, *frame.moving) if isinstance(it, Text)}
        for frame in (Drawing(DARK, layout).nodes(scene) for layout in (lambda _: places, narrow))
    )
    assert roomy["commits by mistake"] < roomy["n3"] < roomy["x is 1"]
    assert not any("index" in it for it in roomy)
    assert "x is 1" not in tight  # Its only place would be on top of the red label.


def test_a_game_keeps_its_problem_even_before_the_first_result() -> None:
    first, second = game_with("vote-twice"), Room("game")

    second.game.restore(first.game.saved())

    assert second.game.saved() == "vote-twice"


def own_run(variant: str, moves: str) -> SecretRun:
    return SecretRun(variant, [it for _, it in moves_of(Experiment("", "", moves=tuple(moves.split(", "))))])


def test_a_leader_that_votes_again_has_still_won_its_term() -> None:
    show = own_run("vote-twice", "cut n3, elect n1, heal all, elect n3").player.show

    picture = show.act(len(show.beats) - 1).end

    assert not picture.row("n1").fault
    assert [len(it.counted) for it in picture.bars] == [2, 2]


@pytest.mark.parametrize(("command", "is_old"), [("x=2", True), ("x=1", False), ("y=2", False)])
def test_a_read_goes_wrong_only_if_the_value_has_changed(command: str, is_old: bool) -> None:
    run = own_run("read-at-once", f"elect n1, write n1, cut n1, elect n2, write n2 {command}, read n1")

    assert bool(run.broken) == is_old


@pytest.mark.parametrize(
    ("variant", "moves", "words"),
    [
        ("read-at-once", "write n1, cut n1, elect n2, write n2, write n2 y=1, read n1", "that `x=2` was done"),
        ("vote-twice", "write n1, cut n1, read n1, heal all, write n1", "after this read began"),
        ("vote-twice", "crash n1, crash n2, elect n3", "Only 1 of 3 nodes runs"),
        ("vote-without-comparing", "cut n3, read n1, cut n1, elect n3", "lacks entry 1"),
        ("vote-without-comparing", "write n1, cut n3, write n1 x=1, cut n1, elect n3", "lacks one copy of `x=1`"),
        (
            "append-without-comparing",
            "cut n1, write n1, elect n2, write n2, cut n2, elect n3, read n3",
            "Store the empty",
        ),
    ],
)
def test_an_own_experiment_explains_other_keys_late_reads_and_empty_entries(
    variant: str, moves: str, words: str
) -> None:
    show = own_run(variant, f"elect n1, {moves}").player.show

    labels = [row.fault for row in show.act(len(show.beats) - 1).end.rows]

    assert words in " ".join([*labels, *(it.reason for it in show.beats)])


def test_no_action_gets_lost_while_a_message_waits() -> None:
    room = game_with("append-without-comparing")
    press(room, "6")
    while not room.game.run.is_paused:
        go_on(room)

    with pytest.raises(CommandError, match="on its way"):
        room.game.give(Propose("x=9"))


def test_a_restored_game_knows_that_the_own_experiment_went_wrong() -> None:
    first, second = game_with("vote-twice"), Room("game")
    press(first, "7")
    for command in own_run("vote-twice", "cut n3, elect n1, heal all, elect n3").commands:
        first.game.give(command)

    second.game.restore(first.game.saved())

    assert second.panel().options[-1].badge == "went wrong"


def test_a_read_can_miss_a_command_that_no_client_knows_to_be_done() -> None:
    unanswered = "elect n1, write n1, cut n1, elect n2, cut n2, write n2, crash n2, restart n2, cut n1, elect n2"

    assert not own_run("read-at-once", f"{unanswered}, write n2 y=1, read n1").broken


def last_picture_without(variant: str) -> Picture:
    trial = Trial(variant, "")
    trial._predict("Liveness")
    while trial.is_searching:
        trial.work()
    trial._watch()
    show = trial._players[0].show
    return show.act(len(show.beats) - 1).end


@pytest.mark.sample
@pytest.mark.parametrize(
    ("variant", "states"),
    [("commit-past-message", ["committed"] * 3), ("commit-old-term-by-counting", ["waiting"] * 3)],
)
def test_a_filled_entry_means_the_same_in_a_rules_run_as_in_the_game(variant: str, states: list[str]) -> None:
    assert [row.log[0].state for row in last_picture_without(variant).rows] == states


def test_the_terminal_has_the_key_of_each_button_of_an_own_experiment() -> None:
    room = game_with("read-at-once")
    room.take(room.panel().options[-1])
    room.game.give(SetTimer("n1", 0))

    bound = {key for it in RoomScreen.BINDINGS for key in it.key.split(",")}
    assert {key for it in room.panel().buttons for key in it.key.split()} <= {*bound, "?"}


def test_a_commit_that_no_leader_has_made_gets_a_label() -> None:
    trial = Trial("commit-past-message", "commit-past-message")
    trial._predict("Liveness")
    while trial.is_searching:
        trial.work()
    trial._watch()
    show = trial._players[0].show

    assert [it.fault for it in show.act(len(show.beats) - 1).end.rows] == ["commits by mistake", "", ""]


def test_with_two_leaders_in_a_term_only_the_committed_command_is_filled() -> None:
    experiment = experiment_for("vote-twice")
    show = SecretRun("vote-twice", commands_of(experiment, *experiment.damage), experiment, DIFFERENT_DATA).player.show
    committed = set()

    for number, beat in enumerate(show.beats):
        nodes = show.timeline.state(beat.position).nodes.values()
        committed |= {it.text for node in nodes for it in node.log if it.index <= node.commit_index}
        cells = [it for row in show.act(number).end.rows for it in row.log]
        assert [it.state for it in cells] == ["committed" if it.text in committed else "waiting" for it in cells]
    assert len(committed) == 2


def test_the_problem_stays_visible_during_an_experiment() -> None:
    reader = Reader("#/break/game", storage={"game": "read-at-once"})

    reader.use("Two candidates")

    assert "Look for this problem: A client reads an old value." in reader.view.text


def test_the_browser_goes_back_from_an_experiment_to_the_list() -> None:
    reader, went = Reader("#/break/game"), list[str]()
    reader.host._send = went.append
    reader.use("Two candidates")
    assert went == ['{"went":"#/break/game?experiment=2"}']

    reader.send({"open": "#/break/game", "is_return": True})
    assert "Choose an experiment" in reader.view.text

    reader.send({"open": "#/break/game?experiment=2", "is_return": True})
    assert "Experiment 2: Two candidates" in reader.view.text
