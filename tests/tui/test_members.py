"""Members that come and go, snapshots, disks and modified Raft: what the terminal draws of them, and says."""

from __future__ import annotations

from dataclasses import dataclass

import pytest

from raftlab.core import events as e
from raftlab.core.machine import Change, Result
from raftlab.core.model import REMOVED, Cluster
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane, Session
from raftlab.session.actions import present
from raftlab.session.drafts import Membership
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.menus import node_options
from raftlab.session.player import Player
from raftlab.trace import Timeline
from raftlab.tui.columns import MembersScreen
from raftlab.tui.debug import DebugScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.state_diff import cluster_lines
from raftlab.tui.watch import WatchScreen
from raftlab.tutor import Progress, open_lesson
from raftlab.view.looks import Look, look_of, word_for
from raftlab.view.node_words import log_words, machine_text, node_facts
from raftlab.view.overview import Overview
from raftlab.view.palette import DARK
from raftlab.view.space_time.lanes import lane_names
from tests.runs import state_after
from tests.stories import NODES, state, timeline, told
from tests.tui.screens import SMALL, WIDE, showing, words_in
from tests.tutor.small import play

# -- the picture -----------------------------------------------------------------------------------------------------


def test_a_node_that_joins_is_new_then_a_learner_then_a_voter() -> None:
    words = {part: word_for(state(part), state(part).nodes["n4"]) for part in ("joins", "installs", "votes", "left")}

    assert words == {"joins": "learner", "installs": "learner", "votes": "follower", "left": "follower"}
    alone = state("writes")
    alone.fold([e.NodeJoined(9_000_000, "n4", None, None)])
    assert word_for(alone, alone.nodes["n4"]) == "new node"
    assert look_of(alone, alone.nodes["n4"]) is Look.LEARNER


def test_a_node_that_has_left_the_configuration_is_not_a_voter() -> None:
    cluster = state("left")

    assert word_for(cluster, cluster.nodes["n3"]) == "not a voter"


def test_a_node_is_no_outsider_only_because_its_source_uses_other_names_for_members() -> None:
    cluster = state_after(
        [e.NodeObserved(0, "a", None, None, role=state().nodes["n2"].role, config=state().nodes["n2"].config)]
    )

    assert look_of(cluster, cluster.nodes["a"]) is Look.FOLLOWER


def test_a_node_that_will_join_has_its_place_from_the_start() -> None:
    overview = Overview()
    overview.extend(told())
    named = (*NODES, *overview.nodes)

    assert tuple(overview.nodes) == (*NODES, "n4")
    before, after = state("writes"), state("joins")
    assert lane_names(before, named) == lane_names(after, named) == (*NODES, "n4")


def test_who_has_left_is_gone_and_leaves_a_gap() -> None:
    cluster = state("goes")

    assert cluster.nodes["n3"].status is REMOVED
    assert lane_names(cluster, NODES) == (*NODES, "n4")


def test_who_has_left_cant_be_chosen() -> None:
    cluster = state("goes")

    assert list(present(cluster)) == ["n1", "n2", "n4"]
    assert [option.value for option in node_options(cluster, lambda name: True)] == ["n1", "n2", "n4"]


# -- the words -------------------------------------------------------------------------------------------------------


def test_a_nodes_words_say_all_of_it() -> None:
    cluster = state("transfers")
    facts = node_facts(cluster.nodes["n1"], cluster.now_us)

    assert facts["hands over to"] == "n4"
    assert facts["log of n4"] == "match 0, gets the snapshot up to 4"
    assert facts["state machine"] == "revision 6: x=5"
    assert node_facts(state("compacts").nodes["n2"])["snapshot up to"] == "4"
    assert node_facts(state("writes").nodes["n3"])["on disk"] == "log up to 6, term 0"
    assert node_facts(state("installs").nodes["n4"])["role"] == "follower (a learner: no vote)"


def test_both_halves_of_a_joint_configuration_are_shown_and_what_they_need() -> None:
    facts = node_facts(state("votes").nodes["n1"])

    assert facts["configuration"] == "new voters n1, n2, n4; old voters n1, n2, n3"
    assert facts["majority"] == "2 of 3 old and 2 of 3 new"
    assert "majority" not in node_facts(state("left").nodes["n1"])


def test_reads_watches_and_leases_are_shown() -> None:
    cluster = state("leads")
    at_us = cluster.now_us
    cluster.fold(
        [
            e.ReadStarted(at_us, "n1", None, "read_index", "c1/3@n1", "x", "c1", 3, 5),
            e.WatchStarted(at_us, "n1", None, None, "you/x", "x", "you"),
            e.LeaseRenewed(at_us, "n1", None, None, "L1", at_us + 3_000_000),
        ]
    )
    facts = node_facts(cluster.nodes["n1"], at_us)

    assert facts["reads waiting"] == "read request 3 of client c1 (needs entry 5)"
    assert facts["watches"] == "you on x"
    assert facts["lease L1"] == "3.0 s left"


def differences(before: Cluster, after: Cluster) -> list[str]:
    return [" ".join("".join(said.text for said in line).split()) for line in cluster_lines(before, after)]


def test_a_diff_names_the_keys_that_an_entry_changed() -> None:
    before, after = state("leads"), state("leads")
    after.fold([e.EntryApplied(after.now_us, "n1", None, None, 6, Result("ok", None, (Change("y", "1"),), 7))])

    assert differences(before, after) == [
        "n1", "last applied 5 → 6", "state machine revision 6: x=5 → revision 7: x=5, y=1",
    ]  # fmt: skip


def test_compacting_takes_no_entry_away_in_a_diff() -> None:
    found = differences(state("leads"), state("compacts"))

    assert found == ["n2", "snapshot up to + 4"]
    assert log_words(state("compacts").nodes["n2"])[-1].strip() == "4  and earlier entries: in the snapshot"


def test_a_large_store_is_counted_not_listed() -> None:
    cluster = state("leads")
    changed = tuple(Change(f"k{number:04}", "1") for number in range(3_000))
    cluster.fold([e.EntryApplied(cluster.now_us, "n1", None, None, 6, Result("ok", None, changed, 7))])

    assert machine_text(cluster.nodes["n1"].machine) == "revision 7, 3,001 keys"
    assert machine_text(cluster.nodes["n2"].machine) == "revision 6: x=5"


# -- modified Raft ---------------------------------------------------------------------------------------------------

LABEL = "modified Raft: commit_any_term"


@dataclass(frozen=True)
class Case:
    """A screen and a size of the terminal."""

    name: str
    size: tuple[int, int]


def screen_of(name: str, recording: Timeline) -> DebugScreen | WatchScreen:
    title = "a recording with a long title"
    if name == "watch":
        return WatchScreen(Player(Lane(recording), Show(tell(recording))), title)
    return DebugScreen(Session([Lane(recording)]), None, title, speed=1.0)


@pytest.mark.parametrize("case", [Case(name, size) for name in ("debug", "watch") for size in (WIDE, SMALL)], ids=str)
async def test_a_run_of_modified_raft_is_labelled_in_the_title(case: Case) -> None:
    recording = timeline(modified=("commit_any_term",))
    async with showing(lambda: screen_of(case.name, recording), case.size) as (app, pilot):
        assert LABEL in words_in(app, "#title")
        await pilot.press("end")
        await pilot.pause()
        assert LABEL in words_in(app, "#title")
        title = app.screen.query_one("#title").render_line(0)
        (label,) = [segment for segment in title if LABEL in segment.text]
        assert label.style.bgcolor.name.upper() == DARK.pill, "not red: red means broken or lost"


async def test_raft_as_it_is_has_no_label() -> None:
    async with showing(lambda: screen_of("debug", timeline())) as (app, _):
        assert "modified" not in words_in(app, "#title")


async def test_a_lesson_about_a_broken_rule_is_labelled(monkeypatch: pytest.MonkeyPatch) -> None:
    lesson = play(at="crash-one")
    monkeypatch.setattr("raftlab.session.lesson.play.variants_of", lambda recording, cluster: ("commit_any_term",))
    async with showing(lambda: LearnScreen(lesson), SMALL) as (app, _):
        assert " modified Raft " in words_in(app, "#title")


def test_a_moved_node_does_not_show_its_old_role_in_the_new_column() -> None:
    screen = MembersScreen(Membership(state("votes")), with_joint=False)

    screen.draft.move("n4")

    assert (screen.label("n2"), screen.label("n4")) == ("  n2", "→ n4")


def membership_at(step: str) -> Membership:
    return Membership(LessonPlay(*open_lesson("single-server-changes"), Progress(), step).session.state())


def test_only_the_column_says_whether_a_node_is_a_learner() -> None:
    screen = MembersScreen(membership_at("overwritten"), with_joint=False)  # n4's own list has n4 as a voter.

    assert (screen.label("n2"), screen.label("n4")) == ("♛ n2 leader", "  n4")


def test_the_first_move_makes_a_voter_a_learner_and_a_learner_a_voter() -> None:
    draft = membership_at("two-majorities")

    draft.move("n3")
    draft.move("n4")

    assert [draft.COLUMNS[draft.places[it]] for it in ("n3", "n4")] == ["learner", "voter"]


@pytest.mark.parametrize(
    ("moves", "words"),
    [
        ("n4 n5", "change the membership (voters n1, n2, n3, n4, n5)"),
        ("n3", "change the membership (voters n1, n2; learners n3, n4, n5)"),
        (
            "n3 n3 n5 n5",
            "change the membership (voters n1, n2; learners n4). This removes n3 and n5 from the cluster",
        ),
    ],
)
def test_the_preview_names_the_nodes_that_a_change_removes(moves: str, words: str) -> None:
    draft = membership_at("two-majorities")

    for name in moves.split():
        draft.move(name)

    assert draft.words() == words
