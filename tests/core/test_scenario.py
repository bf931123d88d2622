"""What a scenario says about itself: its nodes, and how many it can run with."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, ChangeMembers, Crash, Partition, Propose, Restart, SetLink
from raftlab.core.errors import LessonError, ScenarioError
from raftlab.core.events import InitialState
from raftlab.core.model import DiskModel, LinkModel, Scheduled, Workload
from raftlab.core.scenario import Scenario, is_alias, names_in
from raftlab.core.screen_text import screen_text


def script(*commands: AnyCommand) -> tuple[Scheduled, ...]:
    return tuple(Scheduled(at_us, command) for at_us, command in enumerate(commands))


@pytest.mark.parametrize(
    ("scenario", "names"),
    [
        (Scenario(), set()),
        (
            Scenario(histories={"a": InitialState()}, learners=("b",), clocks={"c": 1}, disks={"d": DiskModel()}),
            set("abcd"),
        ),
        (Scenario(links={"a": {"b": LinkModel()}}, workloads=(Workload(1, node="c"), Workload(1))), set("abc")),
        (Scenario(script=script(Crash("a"), SetLink("b", "c"), Propose("x=1", "d"), Propose("x=1"))), set("abcd")),
        (Scenario(script=script(Partition((("a", "b"), ("c",))))), set("abc")),
        # A membership change creates the nodes that come after it.
        (Scenario(script=script(ChangeMembers(("a",), ("b",)), Crash("a"), Partition((("b", "c"),)))), {"c"}),
        (Scenario(script=script(Crash("a"), ChangeMembers(("a",)))), {"a"}),
        (Scenario(script=(Scheduled(9, Crash("a")), Scheduled(1, ChangeMembers(("a",))))), set()),
    ],
)
def test_a_scenario_names_these_nodes(scenario: Scenario, names: set[str]) -> None:
    assert names_in(scenario) == names


def test_a_role_can_stand_for_a_node() -> None:
    names = ("leader", "follower-1", "crashed-12", "leader-1", "follower", "follower-x", "n1", "paused-1")

    assert [name for name in names if is_alias(name)] == ["leader", "follower-1", "crashed-12"]


def test_a_scenario_runs_with_another_number_of_nodes_if_all_that_it_names_are_there() -> None:
    scenario = Scenario("cut", seed=7, script=script(Crash("n4"), Restart("leader")))

    assert scenario.with_nodes(4) == replace(scenario, nodes=("n1", "n2", "n3", "n4"))
    assert Scenario().with_nodes(1).nodes == ("n1",)
    assert len(Scenario().with_nodes(9).nodes) == 9
    with pytest.raises(ScenarioError) as caught:
        scenario.with_nodes(3)
    assert (
        str(caught.value)
        == "scenario 'cut' needs n4, but with this setting the cluster has only n1, n2, n3. Remove the setting"
    )
    for count in (0, 10):
        with pytest.raises(ScenarioError, match=f"a cluster can have 1 to 9 nodes, not {count}"):
            scenario.with_nodes(count)


def test_a_mistake_names_its_place_as_far_as_it_is_known() -> None:
    assert str(LessonError("no", file="a.yaml", line=3, column=7)) == "a.yaml:3:7: no"
    assert str(LessonError("no", file="a.yaml", line=3)) == "a.yaml:3: no"
    assert str(LessonError("no")) == "no"


def test_each_character_that_a_terminal_would_obey_becomes_a_visible_one() -> None:
    assert screen_text("a\x00\x1b\x1f\x7f\x80\x9f\tb") == "a␀␛␟␡�� b"
    assert screen_text("\u061c\u200e\u200f\u2028\u202a\u202e\u2066\u2069\ud800\udfff") == "�" * 10
    assert screen_text("é 中 \u2065x\u202f") == "é 中 \u2065x\u202f"
