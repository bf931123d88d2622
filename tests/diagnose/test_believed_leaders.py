"""A sentence about the leader that a node knows must agree with the state that the debugger shows."""

from __future__ import annotations

import re

import pytest

from raftlab.core.model import UNKNOWN, original_name
from tests.diagnose.test_outages import OUTAGES, diagnosed, recorded

CLAIMS = (
    r"(n\d) ignores this, because it still believes that (n\d) is the leader",
    r"(n\d) has a leader again: (n\d)",
    r"(n\d) follows (n\d)",
    r"((n\d)) (?:is now the leader|leads\b)",
    r"(n\d) (?:sees no need for a new leader|follows the new leader)()",
)
"""Each pattern finds a node and its leader. An empty name stands for any leader."""


@pytest.mark.parametrize("name", sorted(it.name for it in OUTAGES.iterdir() if it.is_dir()))
def test_each_node_knows_the_leader_that_the_diagnosis_says(name: str, full: bool) -> None:
    folder = OUTAGES / name
    for path in (folder, *sorted(folder.iterdir())) if full else (folder,):
        timeline = recorded(path).timeline
        for finding in diagnosed(path).findings:
            claims = [(it.event, *pair) for it in finding.steps for c in CLAIMS for pair in re.findall(c, it.text)]
            if found := re.match(r"(.+) seemed to hang, and didn't notice that (n\d)", finding.headline):
                claims += ((finding.main, it, found[2]) for it in re.findall(r"n\d", found[1]))
            if found := re.search(r"could not hear leader (n\d), but n\d's messages reached (.+)", finding.headline):
                claims += ((finding.main, it, found[1]) for it in re.findall(r"n\d", found[2]))
            for position, node, leader in claims:
                nodes = timeline.state(position).nodes
                known = [it.leader for key, it in nodes.items() if original_name(key) == node]
                agrees = any(it is UNKNOWN or (it and it.startswith(leader)) for it in known)
                assert agrees or not known, (path.name, finding.headline, node, leader, known)


def test_bursts_of_delayed_requests_show_no_hanging_node_and_no_one_way_link() -> None:
    found = diagnosed(*(OUTAGES / "flap-35" / f"{it}.log.gz" for it in ("n2", "n3")))

    assert {it.kind for it in found.findings}.isdisjoint({"stuck-followers", "one-way-network"})
