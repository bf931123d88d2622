"""`raftlab etcd compare`. `make soak` plays all cases on a real etcd."""

from __future__ import annotations

from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from raftlab.lab.compare.cases import compare, play_on_etcd, read_cases
from raftlab.lab.compare.side import SideOutcome

CASES = read_cases()
# The "etcd" parts of `raftlab etcd compare --format json`, with etcd 3.5.1.
RECORDED = msgspec.json.decode(
    (Path(__file__).parents[1] / "data" / "etcd-outcomes.json").read_bytes(), type=dict[str, SideOutcome]
)


@pytest.mark.parametrize("name", [name for name in CASES if name != "snapshot"])  # That case is slow.
def test_the_simulation_does_what_etcd_did(name: str) -> None:
    assert compare(CASES[name], RECORDED[name]).different == []


def test_every_part_of_the_outcome_is_compared() -> None:
    other = SideOutcome({2: "A", 3: "B"}, {"a": "ok", "b": "unknown"}, {"A": ["a"]}, ["A"], ["C"])

    assert compare(CASES["election"], other).different == list(SideOutcome.__struct_fields__)


def test_a_known_difference_excuses_no_other_answer() -> None:
    real = RECORDED["lost-majority"]

    assert compare(CASES["lost-majority"], replace(real, answers=real.answers | {"c": "ok"})).different == ["answers"]


def test_a_real_cluster_reports_its_leaders_keys_and_voters(etcd: Path) -> None:
    real = play_on_etcd(CASES["election"], etcd)

    # A busy machine can cause more elections, and then a request can fail.
    assert "A" in real.leaders.values()
    assert real.voters == list(real.keys) == ["A", "B", "C"]
    assert all(key in real.keys["C"] for key, answer in real.answers.items() if answer == "ok")
