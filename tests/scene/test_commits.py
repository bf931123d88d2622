"""Which entries a picture shows as committed."""

import pytest
from msgspec.structs import replace

from raftlab.core.log import Entry, Log
from raftlab.scene.acts.director import Act, Flight
from raftlab.scene.beat_acts import _not_before, _with_cuts
from raftlab.scene.moment import Moments
from raftlab.scene.picture import Client, Picture, Row
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.story.walk import Commits, Walk
from raftlab.session import Lane
from raftlab.session.opening import open_scenario
from tests.scene.shows import show


def test_a_snapshot_does_not_make_conflicting_entries_committed() -> None:
    commits = Commits()
    commits.add(0, Log(snapshot_index=3, snapshot_term=4), 3)
    assert not commits.has(3, 2)

    commits.add(0, Log([Entry(1, 1), Entry(2, 3), Entry(3, 4)]), 3)
    assert commits.has(2, 3)
    assert not commits.has(2, 2)


def test_a_story_that_starts_after_all_snapshots_knows_the_entries_in_them() -> None:
    timeline = show("tests/data/stories/conflict-below-snapshot.yaml").timeline
    commits = Walk(timeline, timeline.index_at(1_800_000)).commits

    assert not commits.has(2, 1)
    assert commits.has(2, 2)
    assert commits.has(1, 1)


def test_the_bar_keeps_a_confirmation_from_before_the_repair() -> None:
    told = show("tests/data/stories/commit-after-repair.yaml")
    commit = next(at for at, beat in enumerate(told.beats) if beat.kind == "entry.commit")

    assert told.act(commit).start.bars[0].counted == ("n1", "n2")


def test_no_bar_counts_a_leader_whose_disk_lacks_the_entry() -> None:
    told = show("tests/data/stories/slow-leader-disk.yaml")
    acts = [told.act(at) for at, beat in enumerate(told.beats) if beat.is_about("entry.")]

    counted = [(act.start.bars[0].counted, act.end.bars[0].counted) for act in acts]

    assert [(len(start), len(end)) for start, end in counted] == [(0, 0), (0, 3), (3, 3)]
    assert "n1" not in counted[-1][1]


def test_the_debugger_counts_a_leader_when_its_disk_has_the_entry() -> None:
    timeline = show("tests/data/stories/slow-leader-disk.yaml").timeline

    bars = Moments(timeline).scene(timeline.index_at(302_000), "").after.bars

    assert bars[0].counted == ()


def test_a_commit_does_not_claim_that_a_majority_is_always_enough() -> None:
    commit = next(it for it in show("healthy-cluster").beats if it.kind == "entry.commit")

    assert commit.reason.endswith("have confirmed entry 1.")


@pytest.mark.parametrize("change", [Show.hide_terms, lambda it: it.add_detail(lambda act, *_: Act(act.end, act.end))])
def test_a_change_of_a_show_also_reaches_the_acts_that_it_has_already_made(change) -> None:
    used, fresh = (Show(tell(show("healthy-cluster").timeline)) for _ in range(2))
    used.act(1)
    change(used)
    change(fresh)

    assert used.act(1) == fresh.act(1)


def test_a_leader_that_has_stepped_down_gets_no_crown_and_no_waiting_client_again() -> None:
    stale = Picture((Row("n1", "leader", term=1),), waiting=(Client("alice", "waits", "n1"),))
    shown = Picture((Row("n1", "follower", term=2),))

    assert _not_before(stale, shown, shown) == shown


def test_no_message_crosses_a_partition_line() -> None:
    picture, near = Picture((Row("n1"), Row("n2"), Row("n3"))), Flight("ask", "n1", "n2", "")

    assert _with_cuts(Act(picture, picture, (near, Flight("ask", "n1", "n3", ""))), {"n2"}).flights == (near,)


def test_a_commit_keeps_its_count_if_the_terms_are_hidden() -> None:
    story = Show(tell(show("healthy-cluster").timeline))
    story.hide_terms()

    assert next(it for it in story.beats if it.kind == "entry.commit").reason.endswith("have confirmed entry 1.")


@pytest.mark.parametrize(
    ("name", "off", "reason"),
    [
        ("refusal-with-a-hint", "match-on-rejection", "n2 counts n1, but n1 doesn't have this entry."),
        ("answer-to-a-heartbeat", "acknowledge-past-message", "n2 counts n1, but n1 doesn't have this entry."),
        ("vote-before-fsync", "vote-before-fsync", "n3 has lost its newest term or vote, which was not on disk yet."),
        ("voter-restarts", "forget-vote-at-restart", "n2 has voted for n1, but it forgets this vote."),
        ("read-before-own-commit", "read-before-own-commit", "n1 told a client that `x=2` was done."),
        ("config-before-commit", "config-from-commit", "n4 and n2 have different entries with index 4 and term 2."),
        (
            "config-before-commit",
            "config-from-commit",
            "n1 didn't use this list of voters until entry 2 was committed.",
        ),
        ("late-append", "truncate-without-conflict", "The node then stores only the entries in the leader's message."),
    ],
)
def test_a_caption_names_what_a_broken_rule_causes(name: str, off: str, reason: str) -> None:
    lane = Lane.begin(replace(open_scenario(name), off=(off,)))
    lane.move_to(open_scenario(name).end_us)

    assert any(reason in f"{it.sentence} {it.reason}" for it in tell(lane.timeline).beats)


def test_a_leader_that_hears_no_answers_gets_no_count_of_copies() -> None:
    (waiting,) = (it for it in show("tests/data/stories/deaf-leader.yaml").beats if it.kind == "entry.wait")

    assert waiting.reason == "The messages of n1 reach n2 and n3, but no answer comes back."


def test_a_learner_that_cannot_answer_is_not_why_an_entry_waits() -> None:
    (waiting,) = (it for it in show("tests/data/stories/deaf-to-learner.yaml").beats if it.kind == "entry.wait")

    assert waiting.reason.startswith("1 of 3 voters is not a majority")


@pytest.mark.parametrize(("config_on", "off"), [("apply", ()), ("append", ("config-from-commit",))])
def test_nobody_waits_for_a_list_of_voters_that_is_already_committed(config_on: str, off: tuple[str, ...]) -> None:
    scenario = open_scenario("config-before-commit")
    scenario = replace(scenario, off=off, parameters=replace(scenario.parameters, config_on=config_on))
    story = Show(tell(Lane.begin(scenario, 1_400_000).timeline, "members"))

    changes = [(it.kind, story.act(number).end.bars) for number, it in enumerate(story.beats) if it.is_about("conf.")]
    assert changes == [("conf.new", ()), ("conf.new", ())]


def test_nobody_waits_for_a_joint_entry_that_is_already_committed() -> None:
    scenario = open_scenario("tests/data/stories/joint-fast.yaml")
    lane = Lane.begin(replace(scenario, off=("config-from-commit",)), 2_200_000)
    kinds = [it.kind for it in tell(lane.timeline, "members").beats]

    assert "conf.both" in kinds
    assert "conf.yes" not in kinds
