"""The search finds the shortest break of each rule, and says exactly what a clean result proves."""

from __future__ import annotations

import json
import re
from functools import cache
from itertools import pairwise
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli import main
from raftlab.core.commands import Crash
from raftlab.core.errors import RaftlabError
from raftlab.core.events import ClusterCreated
from raftlab.core.invariants import Checker
from raftlab.core.model import Parameters
from raftlab.core.rulebook import VARIANT_IDS
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.engine.variants import VARIANTS
from raftlab.explore import AllRuns, Limits, Search, explore
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.defaults import LIMITS, default_limits
from raftlab.explore.random_runs import SETTINGS, RandomRuns
from raftlab.explore.replay import replay
from raftlab.explore.search import Model
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session.lane import Lane
from raftlab.sim import Simulation
from tests.explore.companions import breaks, default_result, finished, smaller_limits_are_clean, true_rules_are_clean
from tests.explore.walks import visible, walk


class Doubling(Model):
    start = 1

    def successors(self, state: int) -> list[int]:
        return [state + 1, state * 2]

    def broken(self, state: int) -> str | None:
        return "twenty" if state == 20 else None


@pytest.mark.parametrize(("most", "path"), [(0, [1, 2, 4, 5, 10, 20]), (5, [1, 2, 4, 5, 10, 20]), (4, [])])
@pytest.mark.parametrize("count", [1, 1000])
def test_a_search_finds_the_shortest_path_in_slices_of_any_size(most: int, path: list[int], count: int) -> None:
    search = Search(Doubling(), most)

    while not search.done:
        search.advance(count)

    assert (search.path(), search.depth) == (path, most or 5)


def test_each_variant_has_limits_or_a_setting_for_random_runs() -> None:
    assert sorted([*LIMITS, *SETTINGS]) == sorted(VARIANT_IDS)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("variant", "steps"),
    [
        ("vote-twice", 2),
        ("lead-on-in-higher-term", 2),
        ("stand-without-raising-term", 2),
        ("forget-vote-at-restart", 3),
        ("vote-before-fsync", 5),
        ("vote-without-comparing", 3),
        ("no-sessions", 3),
        ("start-from-torn-disk", 4),
        ("quorum-of-the-union", 3),
        ("read-before-own-commit", 4),
    ],
)
def test_only_the_broken_rule_in_its_full_limits_breaks_a_guarantee(variant: str, steps: int) -> None:
    assert breaks(variant).progress.depth == steps
    assert true_rules_are_clean(variant).complete
    smaller_limits_are_clean(variant)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("variant", "guarantee", "sentence"),
    [
        ("commit-old-term-by-counting", "Leader Completeness", "The entry is from term 1, but n1 leads term 3."),
        ("count-vote-twice", "Election Safety", "n2's vote reaches n1 more than once."),
        ("append-compacted-again", "Log Matching", "n3 gets a late message from n1."),
        ("count-vote-twice", "Election Safety", "Here n1 makes a mistake. It should wait for more votes."),
        ("stand-without-raising-term", "Election Safety", "Here n1 makes a mistake. It should raise its term."),
        ("append-compacted-again", "Log Matching", "is `x=1` on n3, but `x=2` on n1."),
        ("count-vote-twice", "Election Safety", "But a majority needs 3 of 4 votes."),
        ("read-before-own-commit", "Linearizable Read", "n3 lacks entry 1"),
        ("lease-without-drift", "Linearizable Read", "with old data: `x=2`."),
        ("lease-without-drift", "Linearizable Read", "n1's lease lasts too long, but n1 trusts it"),
        (
            "commit-past-message",
            "State Machine Safety",
            "Here n1 makes a mistake. It should not commit entry 1.",
        ),
        ("commit-on-rejection", "State Machine Safety", "their logs differ at entry 1. n1 applies `x=1`."),
        ("quorum-of-the-union", "Leader Completeness", "Its list of voters is: old (n1, n2, n3) and new (n1)."),
    ],
)
def test_the_story_of_a_found_run_tells_what_decides(variant: str, guarantee: str, sentence: str) -> None:
    result = breaks(variant)

    assert result.property == guarantee
    assert result.timeline is not None
    assert any(sentence in beat.sentence + beat.reason for beat in tell(result.timeline).beats)


def test_the_extra_heartbeat_of_a_variant_is_harmless_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delitem(VARIANTS["commit-past-message"], "follow_commit")

    result = finished(explore(("commit-past-message",)))

    assert (result.found, result.complete) == (False, True)


@pytest.mark.parametrize(
    ("condition", "sentence"),
    [
        ("n1.leads and n1.match_index('n2') == 1 and n1.commit == 0", "n2 confirms entry 1."),
        ("n1.leader == 'n2' and n3.leader == 'n1'", "n1 learns that n2 leads term 2."),
        ("n1.term == 2 and n1.vote is None", "n1 is now a follower in term 2."),
    ],
)
def test_a_story_tells_the_small_change_that_reaches_a_condition(condition: str, sentence: str) -> None:
    timeline = finished(explore((), default_limits(()).changed(["terms=2"]), reach=condition)).timeline

    assert timeline is not None
    assert any(sentence in beat.reason for beat in tell(timeline).beats[-2:])


def test_a_wrong_membership_change_is_marked_before_its_commit() -> None:
    timeline = breaks("several-at-once").timeline
    assert timeline is not None
    sentences = [beat.sentence for beat in tell(timeline).beats]

    assert (
        "stores a new list of voters"
        in sentences[sentences.index("Here n1 makes a mistake. It should refuse this change.") - 1]
    )


@pytest.mark.soak
def test_a_wrong_match_index_is_marked_before_its_commit() -> None:
    timeline = breaks("match-on-rejection").timeline
    assert timeline is not None
    sentences = [beat.sentence for beat in tell(timeline).beats]

    assert (
        sentences[sentences.index("Here n2 makes a mistake. It should not count this answer.") + 1]
        == "n2 commits `x=2`."
    )


@pytest.mark.sample
@pytest.mark.parametrize("words", ["n4 says no: it heard from a leader a moment ago.", "starts no election", "0 of 30"])
def test_the_story_without_check_quorum_gives_each_fact_once(words: str) -> None:
    timeline = breaks("no-check-quorum").timeline
    assert timeline is not None

    assert sum(words in beat.sentence + beat.reason for beat in tell(timeline).beats) == 1


def test_the_run_without_pre_vote_is_harmless_if_the_nodes_heed_their_leader() -> None:
    runs = RandomRuns(("no-pre-vote",), SETTINGS["no-pre-vote"])
    finished(runs)
    assert runs.found is not None

    _, damage = runs.play(replace(runs.found, parameters=replace(runs.found.parameters, vote_heeds_leader=True)))

    assert not damage


def test_a_wrong_win_is_marked_before_the_empty_entry() -> None:
    timeline = breaks("quorum-of-the-union").timeline
    assert timeline is not None
    sentences = [beat.sentence for beat in tell(timeline).beats]

    assert (
        sentences[sentences.index("Here n2 makes a mistake. It should get a majority of each list.") - 1]
        == "n2 becomes the leader of term 2."
    )


def test_a_wrong_commit_is_marked_before_the_next_list_of_voters() -> None:
    off = ("quorum-of-the-union",)
    timeline = finished(explore(off, default_limits(off).changed(["learners=2"]))).timeline
    assert timeline is not None

    assert [beat.sentence for beat in tell(timeline).beats[2:6]] == [
        "n1 starts to change the list of voters to: n1, n2, n3, n4, n5.",
        "n1 commits entry 1.",
        "Here n1 makes a mistake. It should not commit entry 1.",
        "n1 stores a new list of voters: n1, n2, n3, n4, n5.",
    ]


def test_only_a_candidate_that_has_voted_for_another_node_is_said_to_vote_twice() -> None:
    timeline = breaks("stand-without-raising-term").timeline
    assert timeline is not None

    assert [beat.sentence for beat in tell(timeline).beats if beat.kind == "found.mistake"] == [
        "Here n1 makes a mistake. It should raise its term.",
        "Here n2 votes twice in term 0: for n1, and now for itself.",
    ]


def test_a_clean_answer_about_one_guarantee_holds_only_within_the_limits() -> None:
    exploration = explore(("vote-twice",), guarantee="log-matching")

    assert exploration.result().sentences[1].startswith("Within the limits, the search has checked all runs")
    assert "With larger limits, the result can be different." in finished(exploration).sentences


@pytest.mark.soak
def test_a_story_names_the_first_voters_and_each_removed_voter() -> None:
    timeline = breaks("change-before-own-commit").timeline
    assert timeline is not None
    reasons = [beat.reason for beat in tell(timeline).beats]

    assert reasons[1].endswith("Its list of voters is: n1, n2, n3, n4.")
    assert [it[:16] for it in reasons if "This removes" in it] == ["This removes n4.", "This removes n3."]


def test_a_story_says_why_the_bar_lacks_a_vote() -> None:
    timeline = breaks("several-at-once").timeline
    assert timeline is not None

    assert tell(timeline).beats[0].reason.startswith("n2 votes for n1. n2's vote hasn't arrived yet.")


def test_a_variant_about_time_is_not_blamed_in_a_search() -> None:
    timeline = finished(explore(("same-timeout", "vote-twice"))).timeline
    assert timeline is not None

    assert sum(beat.kind == "found.mistake" for beat in tell(timeline).beats) == 1


def test_a_candidate_stays_a_candidate_while_another_node_makes_a_mistake() -> None:
    timeline = default_result("lead-on-in-higher-term").timeline
    assert timeline is not None
    show = Show(tell(timeline))

    pictures = [show.act(at).end for at, beat in enumerate(show.beats) if beat.kind in ("found.still", "found.mistake")]
    assert [row.role for it in pictures for row in it.rows if row.name == "n2"] == ["candidate"] * 2


def test_each_second_vote_is_told_as_a_mistake() -> None:
    limits = default_limits(("vote-twice",)).changed(["messages=1"])
    timeline = finished(explore(("vote-twice",), limits, reach="len(leaders) == 3")).timeline
    assert timeline is not None

    assert [beat.kind for beat in tell(timeline).beats].count("found.mistake") == 3


def test_a_partial_answer_already_says_what_the_search_needs() -> None:
    assert "`--limit reads=1`" in " ".join(explore(reach="n1.reads > 0").result().sentences)
    assert "without `--property`" in " ".join(explore(("vote-twice",), guarantee="log-matching").result().sentences)
    assert "run longer" in " ".join(explore(("vote-twice",)).result().sentences)


def test_a_run_that_breaks_nothing_blames_no_node() -> None:
    result = finished(explore(("read-at-once",), Limits(reads=1), reach="n1.last_index > 0"))

    assert result.timeline is not None
    assert not any("mistake" in beat.sentence for beat in tell(result.timeline).beats)


@pytest.mark.parametrize("guarantee", ["Log Matching", "State Machine Safety"])
def test_the_story_ends_with_the_guarantee_of_the_headline(guarantee: str) -> None:
    limits = Limits(terms=2, commands=3, window=1, elections="won")

    result = finished(explore(("append-without-comparing",), limits, guarantee))

    assert result.timeline is not None
    assert tell(result.timeline).beats[-1].sentence == f"This run breaks the guarantee “{guarantee}”."


@pytest.mark.parametrize(
    ("guarantee", "empty", "more", "warning"),
    [
        (None, "terms=0", "terms=1", "no node becomes the leader"),
        ("log-matching", "commands=0", "commands=1", "no entry is committed"),
        (None, "changes=1", "commands=1", "`changes=1` has no effect"),
        (None, "snapshots=1", "commands=1", "`snapshots=1` has no effect"),
        ("linearizable-read", "commands=1", "reads=1", "no client reads"),
        ("at-most-once", "commands=1", "retries=1", "only commands that a client repeats"),
        (None, "messages=0", "messages=1", "no message arrives late"),
    ],
)
def test_a_clean_answer_says_what_never_happened(guarantee: str | None, empty: str, more: str, warning: str) -> None:
    def answer(*settings: str) -> str:
        return " ".join(finished(explore((), Limits(nodes=2, terms=1).changed(settings), guarantee)).sentences)

    assert warning in answer(empty)
    assert warning not in answer(empty, more)


@pytest.mark.parametrize("off", [(), ("vote-before-fsync",), ("match-on-rejection",)])
def test_the_printed_limits_start_the_same_search(off: tuple[str, ...]) -> None:
    limits = Limits(terms=1)

    sentence = next(it for it in explore(off, limits).result().sentences if it.startswith("The limits are"))

    settings = sentence.split("`")[1].split()
    assert default_limits(off).changed(settings) == default_limits(()).changed(settings) == limits


@pytest.mark.sample
@pytest.mark.parametrize("variant", ["vote-twice", "commit-old-term-by-counting"])
def test_a_shortest_run_names_its_limits(variant: str) -> None:
    settings = breaks(variant).sentences[-1].split("`")[1].split()

    assert default_limits(()).changed(settings) == LIMITS[variant]


@pytest.mark.parametrize(
    ("variant", "text"),
    [
        ("same-timeout", "start at the same moment"),
        ("timeout-below-round-trip", "15 to 20 ms"),
        ("no-pre-vote", "`pre-vote: true`"),
        ("no-check-quorum", "`check-quorum: true`"),
        ("listen-to-anybody", "`vote-heeds-leader: true`"),
        ("learner-refuses-vote", "n3 starts as a learner"),
        ("lease-without-drift", "`clock-drift: 50%`"),
    ],
)
def test_random_runs_name_their_settings(variant: str, text: str) -> None:
    assert text in " ".join(explore((variant,)).result().sentences)


def test_random_runs_advise_no_setting_that_a_variant_ignores() -> None:
    sentences = explore(("no-pre-vote", "listen-to-anybody")).result().sentences
    assert "can prevent" not in " ".join(sentences)


@pytest.mark.parametrize(
    ("variant", "rule"),
    [("listen-to-anybody", "A node answers vote requests"), ("no-check-quorum", "A leader doesn't step down")],
)
def test_the_story_of_a_random_run_names_the_wrong_rule(variant: str, rule: str) -> None:
    found = default_result(variant).timeline
    assert found is not None

    assert any(beat.reason.startswith(f"A rule is off, so this happens: {rule}") for beat in tell(found).beats)


@pytest.mark.sample
@pytest.mark.parametrize("variant", SETTINGS)
def test_a_random_run_marks_its_mistake_and_says_each_thing_once(variant: str) -> None:
    result = default_result(variant)
    assert result.timeline is not None
    beats = tell(result.timeline).beats

    text = " ".join([*result.sentences, *(f"{it.sentence} {it.reason}" for it in beats)])

    (mistake,) = [it for it in beats if it.kind == "found.mistake"]
    assert text.count(mistake.reason.partition(": ")[2]) == 1
    assert text.count(beats[-2].sentence) == 1
    assert text.count(" of 30 commands") <= 1


def test_the_story_of_an_old_answer_shows_both_values_first() -> None:
    timeline = breaks("lease-without-drift").timeline
    assert timeline is not None

    *earlier, answer, _, end = tell(timeline).beats

    assert [it.sentence[:14] for it in earlier if "confirms it" in it.sentence] == ["n1 sends `x=2`", "n2 sends `x=3`"]
    assert answer.sentence.endswith("`x=2`.")
    assert "`x=3`" in answer.reason
    assert (end.sentence, end.reason) == ("This run breaks the guarantee “Linearizable Read”.", "")


def test_a_slow_clock_breaks_the_true_rules_only_with_the_default_drift() -> None:
    setting = SETTINGS["lease-without-drift"]
    usual = replace(setting, scenario=replace(setting.scenario, parameters=Parameters(read_mode="lease")))
    found = finished(RandomRuns((), usual)).timeline
    assert found is not None
    created = found.event(0)
    assert isinstance(created, ClusterCreated)
    checker = Checker()

    scenario = replace(setting.scenario, seed=created.seed, script=created.script)
    Simulation.begin(scenario, lambda event: None, checker=checker).run(1_500_000)

    assert not checker.broken


def test_a_search_never_leaves_out_a_guarantee_in_secret() -> None:
    assert "checks only Log Matching" in " ".join(breaks("append-without-comparing").sentences)
    assert finished(explore(("acknowledge-before-fsync",), LIMITS["vote-before-fsync"])).found


def test_a_random_run_keeps_only_the_faults_that_it_needs() -> None:
    result = breaks("same-timeout")

    assert result.timeline is not None
    created = result.timeline.event(0)
    assert isinstance(created, ClusterCreated)
    assert (result.property, result.complete, created.script) == ("Liveness", False, ())


@pytest.mark.sample
@pytest.mark.parametrize("seed", range(12))
def test_the_simulation_and_the_checker_agree_with_the_model(seed: int) -> None:
    walk(seed)


def test_a_search_loses_no_state_when_it_ignores_details() -> None:
    seen = []
    for reach in (None, "term > 9"):  # with a condition, all details count
        runs = AllRuns((), Limits(terms=2, commands=1), reach=reach)
        runs.model.n1_begins = True
        finished(runs)
        seen.append({visible(runs.model.cluster(state)) for state in runs.search.parents})

    assert seen[0] == seen[1]


def test_a_search_that_stops_early_is_partial_and_can_go_on() -> None:
    exploration = explore(("forget-vote-at-restart",))

    exploration.advance(2)

    assert (exploration.result().found, exploration.result().complete) == (False, False)
    assert finished(exploration).found


def test_a_found_run_can_go_on_from_each_event() -> None:
    timeline = breaks("vote-twice").timeline
    assert timeline is not None

    for position in range(len(timeline)):
        lane = Lane.forked(timeline, position, "")
        lane.do(Crash("n1"), lane.now_us)

        assert lane.state() == lane.live.cluster  # type: ignore[union-attr]


@pytest.mark.parametrize(
    ("arguments", "code", "text"),
    [
        ("--off vote-twice", 1, "Here n2 makes a mistake. It should refuse to vote."),
        ("--off acknowledge-past-message", 1, "n1 confirms entry 1, although n2's log is empty."),
        ("--off acknowledge-past-message", 1, "But n2 believes that the entry is also on n1."),
        ("--off read-before-own-commit", 1, "n3 lacks entry 1, but accepts n2 as the leader."),
        ("--off read-before-own-commit --limit step=message", 1, "n2 checks that it still leads. n1 accepts n2 as"),
        ("--off read-at-once --off read-before-own-commit", 1, "In the same step, n2 breaks another rule."),
        ("--off vote-twice --limit step=message", 1, "The run has 6 steps."),
        (
            "--limit terms=1 --limit snapshots=1 --reach n1.snapshot_index>0<n2.snapshot_index",
            0,
            "n1 sends its snapshot to n2. n2 installs",
        ),
        (
            "--off commit-past-message",
            1,
            "n2's heartbeat tells n1: “Entry 1 is committed”. But the heartbeat doesn't say which command or term",
        ),
        (
            "--off acknowledge-before-fsync",
            1,
            "n2 confirms `x=1` without waiting for its disk. n1's message to n3 is lost.\n  Here",
        ),
        pytest.param(
            "--off truncate-without-conflict --reach n1.commit>n1.last_index",
            0,
            "as entry 1.\n  Here n1 makes a",
            marks=pytest.mark.soak,
        ),
        ("--off no-check-quorum --off no-pre-vote", 1, "with a correct cluster that has `pre-vote: true`"),
        ("--off listen-to-anybody", 1, "in n2's message and steps down.\n  Here n1 makes a mistake."),
        ("--off config-from-commit", 1, "n2 stores an empty entry 4. A leader can commit an older"),
        (
            "--off lead-on-in-higher-term --property leader-completeness --limit commands=1",
            0,
            "search without `--property` and without `--limit`",
        ),
        ("--limit step=message --limit terms=1 --limit depth=3", 0, "only one message at a time"),
        (
            "--off stand-without-raising-term --property state-machine-safety --limit commands=2",
            1,
            "confuses `x=2` with `x=1`: both are entry 1 of term 0",
        ),
        ("--off no-check-quorum --off no-pre-vote", 1, "`no-pre-vote` means: "),
        ("--off learner-refuses-vote", 1, "it isn't a voter. The list of voters is: n1, n2.\n  n1 becomes"),
        ("--off learner-refuses-vote", 1, '"old+new" also lists the old voters: n1 and n2.'),
        ("--off listen-to-anybody", 1, '"old+new" also lists the old voters: n1, n2, n3 and n4.'),
        ("--off truncate-without-conflict", 1, "late message from n1. This message has only `x=1`. n2 deletes"),
        ("--off no-sessions", 1, "n1 commits entry 1 and entry 2."),
        (
            "--off no-sessions --limit nodes=1",
            1,
            "Here n1 makes a mistake. It should not apply the command again.",
        ),
        ("--off timeout-below-round-trip", 1, "the votes will arrive after the election has ended."),
        ("--off timeout-below-round-trip", 1, "83 terms in a row had no winner. Term 84 begins."),
        ("--reach n1.term==5 --limit terms=1", 0, "`terms=1`, no node can reach a term above 1."),
        ("--limit terms=1", 0, "at one moment. If two runs lead to the same situation"),
        ("--off change-before-own-commit --property log-matching", 1, "n4 and n1 share entry 2, but they have diff"),
        (
            "--off stand-without-raising-term --property linearizable-read --limit commands=1 --limit reads=1",
            0,
            "no read",
        ),
        ("--off match-on-rejection", 1, "So n2 starts pipelining to n1."),
        ("--property linearizable-read --limit terms=5 --max-seconds 1", 0, "no client reads"),
        (
            "--off vote-without-comparing --property state-machine-safety --limit commands=0 --limit reads=2",
            1,
            "delete the committed entry 1.",
        ),
        ("--off no-pre-vote", 1, "n1 and n2 will send their votes, but the network will lose them."),
        ("--off listen-to-anybody", 1, "The term is 17 now.\n  n2 asks for votes again"),
        ("--off vote-twice --property log-matching", 0, "No client sends a command. Add `--limit commands=2`."),
        (
            '--off vote-twice --limit commands=2 --reach (n1.log_has("x=1"))and(n3.log_has("x=2"))and(n3.last_index<2)',
            0,
            "The run also breaks “Election Safety”.",
        ),
        (
            "--off commit-past-message --property log-matching --limit commands=3 --limit elections=won"
            " --limit snapshots=1",
            1,
            "entry 1 is `x=1` in n1's snapshot, and `x=2` on n2.",
        ),
        ("--off append-compacted-again --limit commands=3 --limit disk=slow", 1, "store only the new entries."),
        ("--off timeout-below-round-trip", 1, "election has ended.\n  Here n2 makes a mistake."),
        ("--limit step=message --limit nodes=4 --limit terms=1", 0, "first add `--limit messages=2`"),
        ("--off vote-twice", 1, "That is a majority. Its heartbeats are lost."),
        ("--limit terms=1 --reach n1.commit>n1.applied", 0, "applies an entry as soon as it knows"),
        ("--off acknowledge-before-fsync --limit commands=0", 1, "only when its own vote is on its disk."),
        ("--property linearizable-read --limit terms=1 --limit reads=1 --limit commands=0", 0, "No client sends a"),
        ("--off acknowledge-before-fsync --limit terms=1", 1, "n2 falls back to term 0."),
        ("--off read-before-own-commit --limit nodes=1 --limit restarts=1", 1, "must learn again what is committed"),
        ("--off read-before-own-commit --limit nodes=1 --limit restarts=1", 1, "It should first commit an entry of"),
        ("--limit terms=1 --reach commit==2", 0, "Your condition uses `commit==2`, so add `--limit commands=2`."),
        ("--limit terms=1 --reach n1.last_index>2", 0, "`--limit commands=3`"),
        ("--limit terms=1 --reach n1.commit==1", 0, "n2 learns that n1 leads term 1. n1's message to n3 is lost."),
        (
            "--off acknowledge-past-message",
            1,
            "n2 now believes that its log equals n1's log up to entry 1. That is wrong.",
        ),
        ("--off start-from-torn-disk", 1, "n1 crashes. The crash damages its disk."),
        ("--off quorum-of-the-union", 1, "Entry 1 has both lists"),
        ("--off lease-without-drift", 1, "`clock-drift: 50%`"),
        ("--off no-check-quorum", 1, "The cluster has 4 nodes.\n  n1 becomes"),
        ("--off no-check-quorum", 1, "between n1 and n3 are lost now. Now only n4 reaches all nodes."),
        ("--off vote-twice --property leader-completeness --limit terms=2 --limit commands=2", 1, "leads term 2, but"),
        (
            "--off commit-old-term-by-counting --property state-machine-safety",
            1,
            "Here n1 makes a mistake. It should not commit entry 1.",
        ),
        ("--off vote-twice --property at-most-once --limit commands=2 --limit retries=1 --limit depth=5", 0, "No run"),
        ("--off change-before-own-commit", 1, "Here n1 makes a mistake. It should refuse this change."),
        ("--off vote-twice --property log-matching --limit commands=2", 1, "A run breaks Log Matching"),
        ("--off vote-twice --property log-matching --limit commands=2", 1, "is `x=2` on n3, but `x=1` on n1."),
        ("--off commit-old-term-by-counting --limit terms=2", 0, "terms=4"),
        ("--off append-compacted-again --limit commands=1 --limit nodes=2 --limit depth=30", 0, "skipped such steps"),
        (
            "--off append-compacted-again --limit commands=1 --limit nodes=2 --limit depth=30",
            0,
            "twice as many entries",
        ),
        ("--off commit-past-message", 1, "But n2 has already applied `x=2` (term 2) as entry 1."),
        ("--off change-before-own-commit", 1, "lacks the list of voters “n1, n2, n4”. n2 committed it as entry 1"),
        ("--off acknowledge-past-message", 1, "the older term 2. No message with this entry has reached another node."),
        ("--off vote-without-comparing --property linearizable-read --limit reads=1", 1, "that `x=1` was done."),
        ("--off vote-twice --property linearizable-read --limit reads=1", 0, "old answer, but this is not a proof."),
        (
            "--off stand-without-raising-term --limit commands=1 --limit reads=1 "
            "--reach (n1.commit==1)and(n2.leads)and(n2.reads)and(n2.commit==0)",
            0,
            "n2 must first commit an entry of its own term.",
        ),
        ("--reach n2.commit_index>1", 2, "Did you mean `commit`?"),
        ("--reach n2.currentTerm>1", 2, "Did you mean `term`?"),
        ("--reach n2.trem>1", 2, "Did you mean `term`?"),
        ("--off same-timeout --limit terms=1", 0, "This search ignores time"),
        ("--off vote-twice --off same-timeout", 1, "The harm of `same-timeout` depends on time"),
        ("--off vote-twice --property liveness", 2, "has no clocks, so it can't check Liveness"),
        ("--reach len(leaders)==2", 0, "The run has 2 steps."),
        ("--reach len(leaders)>=2", 0, "different terms"),
        ("--off read-at-once", 1, "a node answers a read with old data."),
        ("--limit terms=1 --limit commands=0 --limit reads=1 --reach n1.last_index==1", 0, "stores an empty entry 1"),
        ("--off quorum-of-the-union", 1, "Entry 2 contains this list. n1 now uses only this list."),
        ("--limit terms=1 --limit commands=0 --reach n1.last_index==1", 0, "an empty entry only if"),
        ("--off vote-twice --property state-machine-safety --limit commands=2", 1, "Only n3 has `x=2` as entry 1."),
        ("--off vote-twice --property log-matching", 0, "search without `--property`"),
        ("--reach n3.leads", 0, "only one step"),
        ("--reach term==0", 0, "already true at the start"),
        ("--reach True", 2, "doesn't ask about the nodes"),
        ("--reach 1==1", 2, "doesn't ask about the nodes"),
        ("--reach n9.leads", 2, "'n9'"),
        ("--reach seconds>1", 2, "can't check events, times or links"),
        ("--off vote-twice --reach sum((n.term==1)for(n)in(leaders))==2", 0, "A run reaches"),
        ("--limit terms=1 --reach leader.commit>=1", 0, "A run reaches"),
        ("--limit terms=1 --reach n1.match_index(n2)==1", 0, "A run reaches"),
        ("--reach leader=='n9'", 2, "'n9'"),
        ("--reach n1.match_index('N2')==1", 2, "'N2'"),
        ("--reach len(n1.hears)==1", 2, "can't check events, times or links"),
        ("--limit terms=1 --reach n1.commit_at_crash>0", 2, "can't check `commit_at_crash`"),
        ("--limit terms=1 --reach [(n.term)for(n)in(nodes)]==[0,1,0]", 0, "A run reaches"),
        ("--reach n1.transfer_to==n2", 2, "can't check `transfer_to`"),
        ("--limit terms=1 --reach len(n1.term)>0", 2, "needs a list"),
        ("--limit terms=1 --reach leader.term>1", 0, "In some states"),
        ("--limit terms=1 --reach n1.reads>0", 0, "`--limit reads=1`"),
        ("--limit terms=1 --limit commands=0 --limit messages=1", 0, "The answer to such a late message can get lost."),
        ("--model tla --limit terms=1", 0, "no node can start an election"),
        ("--model tla --limit nodes=2", 0, "begins in term 1, so only term 2 can have a leader"),
        ("--off vote-twice --reach len(leaders)==3 --limit step=message --limit messages=2", 0, "all lead term 1."),
        (
            "--off acknowledge-past-message --reach (n2.leads)and(n2.match_index('n1')>n2.last_index)",
            0,
            "That is wrong.\n",
        ),
        ("--limit terms=1 --reach n1.snapshot_index>0", 0, "`--limit snapshots=1`"),
        ("--limit terms=1 --reach n1.progress(n2)=='snapshot'", 0, "`--limit snapshots=1`"),
        ("--limit terms=1 --reach n1.disk_index<n1.last_index", 0, "`--limit disk=slow`"),
        ("--off stand-without-raising-term --limit terms=0", 1, "both lead term 0"),
        ("--limit disk=slow --limit elections=won --limit terms=1", 2, "Use `elections=any`"),
        ("--model tla --limit depth=2", 0, "the depth includes the first state"),
        ("--off commit-on-rejection", 1, "n2 sends n3 a heartbeat"),
        ("--limit nodes=1 --limit commands=2 --property log-matching", 0, "--limit nodes=3"),
        ("--property speed", 2, "election-safety"),
        ("--limit terms=many", 2, "must be a number"),
        ("--limit colour=1", 2, "no limit 'colour'"),
    ],
)
@pytest.mark.sample
def test_the_command_answers(arguments: str, code: int, text: str) -> None:
    exit_code, output = answer_to(arguments)

    assert exit_code == code
    assert text in output


@cache
def answer_to(arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(main, ["explore", *arguments.split()], catch_exceptions=False)
    return result.exit_code, result.output


@pytest.mark.parametrize("variant", ["vote-twice", "same-timeout"])
def test_other_commands_open_the_trace(variant: str, tmp_path: Path) -> None:
    trace = str(tmp_path / "found.trace")

    found = json.loads(CliRunner().invoke(main, ["explore", "--off", variant, "-o", trace, "--format", "json"]).stdout)
    events = CliRunner().invoke(main, ["events", trace, "--kind", "InvariantBroken", "--format", "json"]).stdout
    last = json.loads(events.splitlines()[-1])
    why = CliRunner().invoke(main, ["why", trace, "--event", str(last["event"])])

    assert (found["found"], found["trace"], why.exit_code) == (True, trace, 0)
    assert found["property"] in last["text"]


def test_the_guarantee_chooses_among_variants_that_need_clocks() -> None:
    search = explore(("no-pre-vote", "lease-without-drift"), guarantee="linearizable-read")
    assert "random run has broken Linearizable Read" in search.result().sentences[0]


@pytest.mark.parametrize(("condition", "is_advised"), [("commit==2", False), ("term==2", False), ("not n1.up", True)])
def test_smaller_steps_are_advised_only_if_no_limit_is_clearly_too_small(condition: str, *, is_advised: bool) -> None:
    result = finished(explore(limits=Limits(terms=1, commands=1), reach=condition))

    assert ("step=message" in " ".join(result.sentences)) == is_advised


def test_a_condition_that_no_run_reaches_names_what_the_search_leaves_out() -> None:
    search = explore(limits=Limits(terms=1, restarts=1), reach="not n1.up")
    search.advance(10_000)
    answer = " ".join(search.result().sentences)
    assert "PreVote" in answer
    assert "restarts in the same step" in answer


@pytest.mark.parametrize(
    ("condition", "limits"),
    [
        ("n1.term == 1 and n1.leads and n1.vote == 'n2'", []),
        ("n1.term >= 1 and n1.last_index == 5", ["commands=5"]),
        ("n1.commit == 1 and n1.term == 0", []),
        ("n1.term > 1", ["terms=1"]),
        ("term >= 2", ["terms=1"]),
        ("n1.log_has('x=1') and n1.term == 0", []),
        ("n1.log_has('x=2')", ["commands=2"]),
        ("n1.log_has('x=2') and n2.log_has('x=10')", ["commands=10"]),
    ],
)
def test_a_hint_names_only_a_limit_that_is_too_small_for_the_condition(condition: str, limits: list[str]) -> None:
    answer = " ".join(finished(explore(limits=Limits(terms=1, commands=1), reach=condition)).sentences)

    assert re.findall(r"(?:With the limit `|`--limit )(\w+=\d+)`", answer) == limits


@pytest.mark.parametrize("membership", ["single", "joint"])
def test_a_story_says_that_a_removed_leader_steps_down(membership: str) -> None:
    limits = Limits(terms=1, commands=1, changes=1, membership=membership)
    timeline = finished(explore((), limits, reach="len(n2.config) == 2 and n1.commit >= 2 and not n1.leads")).timeline

    assert timeline is not None
    assert tell(timeline).beats[-1].sentence == "n1 steps down. It isn't a voter any more."


def test_any_node_can_begin_if_the_condition_compares_names() -> None:
    runs = explore(limits=Limits(terms=1), reach="leader.name == max(n.name for n in nodes)")
    runs.advance(1000)

    assert runs.progress().depth == 1


def story(off: tuple[str, ...], *settings: str) -> list[str]:
    timeline = finished(explore(off, default_limits(off).changed(settings))).timeline
    assert timeline is not None
    return [f"{beat.sentence} {beat.reason}" for beat in tell(timeline).beats]


def test_a_node_that_applies_a_request_for_the_first_time_makes_no_mistake() -> None:
    lines = story(("no-sessions",), "nodes=1")

    resent = next(number for number, line in enumerate(lines) if "again" in line)
    assert not any("mistake" in line for line in lines[:resent])
    assert "n1 commits" in lines[resent + 1], "storing and committing the copy are right, too"


def test_a_node_that_had_no_vote_is_not_blamed_for_forgetting_it() -> None:
    off = ("forget-vote-at-restart", "start-from-torn-disk")
    limits = default_limits(off).changed(["terms=2", "commands=1", "restarts=0"])
    condition = "n1.commit == 1 and n3.term == 2 and n3.leads and n3.last_index == 0 and n2.last_index == 0"
    timeline = finished(explore(off, limits, reach=condition)).timeline
    assert timeline is not None

    for beat in tell(timeline).beats:
        if "not its vote" in beat.reason:
            assert timeline.state(beat.action_start - 1).nodes[beat.node].voted_for


@pytest.mark.soak
def test_figure_8_says_why_the_old_leader_still_leads_and_why_it_steps_down() -> None:
    lines = story(("commit-old-term-by-counting",))

    assert next(line for line in lines if "a heartbeat" in line).endswith("n1's message to n2 is lost.")
    assert "n2 gets n3's refusal. n2 sees term 3 and steps down." in lines


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        (["--reach", "n1 crashes"], "A condition can't use events"),
        (["--reach", "n1.role=='candidate'", "--limit", "elections=won"], "try `elections=any`"),
        (["--limit", "step=message terms=1 depth=2"], "In each run, n1 starts the first election."),
        pytest.param(
            ["--off", "lease-without-drift", "--off", "same-timeout"], "Its timer ran out first", marks=pytest.mark.soak
        ),
        (["--off", "same-timeout"], "In total, raftlab has simulated"),
    ],
)
def test_the_command_explains_its_answer(arguments: list[str], text: str) -> None:
    assert text in CliRunner().invoke(main, ["explore", *arguments], catch_exceptions=False).output


@pytest.mark.parametrize("command", [["explore"], ["run", "healthy-cluster"], ["soak", "--runs", "1"]])
def test_a_command_refuses_two_variants_of_one_rule(command: list[str]) -> None:
    result = CliRunner().invoke(main, [*command, "--off", "acknowledge-before-fsync", "--off", "vote-before-fsync"])

    assert result.exit_code == 2
    assert "`acknowledge-before-fsync` and `vote-before-fsync` replace the same function" in result.output


@pytest.mark.parametrize("goal", [{"guarantee": "election-safety"}, {"reach": "term > 3"}])
def test_a_search_that_skips_steps_is_not_complete_and_says_why(goal: dict[str, str]) -> None:
    off = ("acknowledge-past-message",)
    search = AllRuns(off, default_limits(off).changed(["commands=3", "elections=won", "terms=2"]), **goal)

    while not search.done:
        search.advance(1000)

    result = search.result()
    assert (result.found, result.complete) == (False, False)
    assert result.sentences[0].startswith("The answer is partial")
    assert "a follower's log is longer than its own log" in " ".join(result.sentences)
    assert "No run within the limits" not in " ".join(result.sentences)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("guarantee", "more"), [("leader-completeness", "terms=2 commands=2"), ("log-matching", "commands=2")]
)
@pytest.mark.parametrize("commands", [0, 1])
def test_the_advice_names_all_limits_that_are_too_small(guarantee: str, more: str, commands: int) -> None:
    limits = Limits(terms=1, commands=commands)

    answer = " ".join(finished(explore(("vote-twice",), limits, guarantee)).sentences)

    advice = re.findall(r"--limit (\w+=\d)", answer)
    assert advice
    assert set(advice) <= set(more.split())
    assert finished(explore(("vote-twice",), limits.changed(advice), guarantee)).found


@pytest.mark.parametrize(
    ("off", "settings", "guarantee", "text"),
    [
        ((), "", None, "too small to test Linearizable Read. In these runs, no client reads."),
        ((), "", None, "too small to test At Most Once."),
        ((), "nodes=1", "election-safety", "too small to test Election Safety. The cluster has only one voter."),
        ((), "", None, "too small to test Log Matching and State Machine Safety."),
        (("commit-past-message",), "reads=1", "linearizable-read", "can miss an old answer"),
    ],
)
def test_a_partial_answer_and_a_complete_answer_have_the_same_warnings(
    off: tuple[str, ...], settings: str, guarantee: str | None, text: str
) -> None:
    search = explore(off, default_limits(off).changed(["depth=2", *settings.split()]), guarantee)

    assert text in " ".join(search.result().sentences)
    assert text in " ".join(finished(search).sentences)


def test_the_answer_says_that_a_torn_disk_includes_a_restart() -> None:
    assert "`restarts` doesn't count these restarts" in " ".join(default_result("start-from-torn-disk").sentences)


@pytest.mark.parametrize("terms", [1, 2])
def test_no_limit_is_advised_for_a_guarantee_that_needs_a_term_that_no_node_starts(terms: int) -> None:
    search = explore(("stand-without-raising-term",), Limits(terms=terms, commands=1), "leader-completeness")

    answer = " ".join(finished(search).sentences)

    assert "can't test Leader Completeness" in answer
    assert "too small" not in answer
    assert "can be different" not in answer


@pytest.mark.parametrize(
    ("variant", "guarantee", "limits", "words"),
    [
        ("stand-without-raising-term", "log-matching", "commands=2 restarts=1 disk=slow", "Earlier, n1 had `x=1` with"),
        ("vote-twice", "linearizable-read", "commands=2 reads=1", "Only n3 has this entry."),
    ],
)
def test_a_story_tells_entries_with_one_index_apart(variant: str, guarantee: str, limits: str, words: str) -> None:
    search = AllRuns((variant,), default_limits((variant,)).changed(limits.split()), guarantee)
    while not search.done:
        search.advance(1000)
    timeline = search.result().timeline
    assert timeline is not None

    assert any(words in it.reason for it in tell(timeline).beats)


def test_a_variant_with_its_own_timing_takes_no_other_variant() -> None:
    with pytest.raises(RaftlabError, match="this variant alone"):
        explore(("no-pre-vote", "timeout-below-round-trip"))


@pytest.mark.soak
@pytest.mark.parametrize("variant", [it for it in VARIANT_IDS if it not in SETTINGS])
def test_the_replay_confirms_each_guarantee_that_a_search_reports(variant: str) -> None:
    limits = replace(default_limits((variant,)), retries=1, commands=2)
    for guarantee in GUARANTEES:
        model = ClusterModel((variant,), limits, [guarantee])
        search = Search(model)
        while not search.done and search.distinct < 8_000:
            search.advance(200)
        if search.found is not None:
            actions = [it for step in pairwise(search.path()) for it in model.actions(*step)]
            assert guarantee in [it.invariant for it in replay(model, actions, guarantee)[1]]


@pytest.mark.soak
def test_different_entries_on_two_nodes_are_no_repeated_request() -> None:
    limits = "retries=1 commands=2 terms=3 elections=won"
    words = ["explore", "--off", "vote-without-comparing", "--property", "at-most-once", "--limit", limits]

    assert "No run within the limits breaks At Most Once." in CliRunner().invoke(main, words).output
