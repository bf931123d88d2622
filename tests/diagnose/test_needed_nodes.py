"""The advice must not cost the cluster its majority without a warning."""

from __future__ import annotations

import re

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.history import is_majority
from raftlab.diagnose.playbook import system_of
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed, recorded

ORDER = r"(?:^|[.,}] ?|Then |and )(?:[Rr]estart|[Ss]top) "


@pytest.mark.parametrize("source", ["etcd", "hashicorp", "raft-rs", "kafka", "rabbitmq", "dragonboat"])
def test_each_action_that_stops_a_voter_says_so_or_has_its_own_warning(source: str) -> None:
    actions = {it.text: it for advice in system_of(source).advice.values() for it in advice}.values()
    stops = [it for it in actions if re.search(ORDER + r"(\{nodes?\}|the nodes? (one|at)|its node|them)", it.text)]
    is_safe = re.compile(r"When all nodes are running|\{\?cannot_commit\}|If the cluster has no leader")

    assert [it.text for it in stops if not (it.stops or it.risk or is_safe.search(it.text))] == []


@pytest.mark.parametrize("name", ANSWERS)
def test_no_advice_stops_a_needed_node_without_naming_the_risk(name: str) -> None:
    history = history_of(recorded(OUTAGES / name).timeline)
    ending = state_at_the_end(history)
    voters = set(history.voters(ending.leader))
    running = voters.difference(ending.down, ending.searching)
    needed = [it for it in running if is_majority(running, voters) and not is_majority(running - {it}, voters)]

    for action in (it for finding in diagnosed(OUTAGES / name).findings for it in finding.do_first):
        if any(re.search(rf"{ORDER}{re.escape(it)}\b", action.text) for it in needed):
            assert action.risk or "When all nodes are running" in action.text, action.text


def test_a_node_that_is_down_starts_before_the_leader_restarts() -> None:
    main = diagnosed(OUTAGES / "nodial-35").findings[0]

    assert main.do_first[0].starts == ("n1",)
    assert "restart n3" in main.do_first[1].text
    assert "until n1 works again, nobody can write" in main.do_first[1].risk
    assert "n3 opened a connection itself" in main.effect


def test_a_voter_that_nobody_reaches_comes_before_a_new_node() -> None:
    found = diagnosed(OUTAGES / "flags-35")

    assert "The last logged attempt to connect to voter n3 failed." in found.ending
    assert "Do this first: Before you add a node, n3 must be running" in as_text(found, 500)
