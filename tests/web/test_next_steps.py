"""Each scenario ends with a next step."""

import pytest

from raftlab.session.opening import scenario_names
from raftlab.tutor.library import lesson_names
from tests.web.reader import Reader


@pytest.mark.parametrize(
    ("address", "links"),
    [
        ("leader-crash?step=99", ["#/learn/elections", "#/watch/split-vote"]),
        ("figure-8?step=99", ["#/learn/figure-8", "#/watch/figure-8-safe"]),
        ("stale-tail?step=99", ["#/learn/log-replication"]),
        ("leader-crash?step=2", []),
        ("leader-crash?step=99&embed=1", []),
    ],
)
def test_the_end_of_a_scenario_offers_its_lesson_and_the_next_scenario(address, links):
    view = Reader(f"#/watch/{address}").view

    assert [it.attributes["href"] for it in view.walk() if "data-next" in it.attributes] == links


def test_each_scenario_has_a_next_step_and_the_table_has_only_real_names():
    from raftlab.web.next_steps import SCENARIOS_BY_LESSON, links_after

    assert set(SCENARIOS_BY_LESSON) <= set(lesson_names())
    assert set(" ".join(SCENARIOS_BY_LESSON.values()).split()) <= set(scenario_names())
    assert all(map(links_after, scenario_names()))


@pytest.mark.parametrize(
    ("address", "label"),
    [("figure-8?step=99", 'Next, watch "Figure 8: with a safe ending".'), ("stale-tail?step=99", "Let time pass")],
)
def test_the_main_button_at_the_end_opens_the_next_scenario_if_there_is_one(address, label):
    view = Reader(f"#/watch/{address}").view

    assert [it.text for it in view.walk() if it.attributes.get("class") == "button main"] == [label]
