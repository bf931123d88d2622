"""Read the test cases, play them in the simulation and on a real etcd, and find the differences."""

from __future__ import annotations

from pathlib import Path
from typing import Final

import msgspec
from msgspec import Struct

from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.compare.real import RealSide
from raftlab.lab.compare.side import SNAPSHOT_COUNT, SideOutcome
from raftlab.lab.compare.simulated import SimulatedSide
from raftlab.language import tr

SEEDS: Final = 20


class Known(Struct, frozen=True, forbid_unknown_fields=True):
    """A known difference: the answers of the simulation and of etcd for one key, and the reason why they differ."""

    key: str
    simulation: str
    etcd: str
    reason: str


class Case(Struct, frozen=True, forbid_unknown_fields=True):
    """A test case from cases.yaml: the steps to play, and the known differences between etcd and the simulation."""

    title: str
    steps: list[str]
    pre_vote: bool = True
    known: list[Known] = []


class Comparison(Struct, frozen=True):
    """The outcomes of one case in the simulation and on etcd.

    `explained` has the reasons for known differences. `different` names the fields that differ without a known reason.
    """

    simulation: SideOutcome
    etcd: SideOutcome
    explained: list[str]
    different: list[str]


def read_cases() -> dict[str, Case]:
    """Return the cases by name."""
    return msgspec.yaml.decode(Path(__file__).with_suffix(".yaml").read_bytes(), type=dict[str, Case])


def play_on_etcd(case: Case, etcd: Path | None = None) -> SideOutcome:
    """Play a case on a new etcd cluster."""
    flags = [f"--pre-vote={case.pre_vote}", f"--snapshot-count={SNAPSHOT_COUNT}", "--strict-reconfig-check=false"]
    with EtcdCluster(etcd=etcd, flags=flags, proxy="heal" in case.steps) as cluster:
        return RealSide(cluster).play(case.steps)


def compare(case: Case, real: SideOutcome) -> Comparison:
    """Simulate a case, and compare the outcome with `real`. Try several seeds, until both have the same leaders."""
    for seed in range(1, SEEDS + 1):
        simulated = SimulatedSide(case.pre_vote, seed).play(case.steps)
        if same_leaders := list(simulated.leaders.values()) == list(real.leaders.values()):
            break
    explained, answers = [], dict(simulated.answers)
    # etcd begins in term 1, and the simulation in term 0. So etcd's terms are normally 1 higher.
    if same_leaders and [term + 1 for term in simulated.leaders] != list(real.leaders):
        explained.append(
            tr("The term numbers are different, because some elections had no winner. This happens by chance.")
        )
    for it in case.known:
        if (answers[it.key], real.answers[it.key]) == (it.simulation, it.etcd):
            answers[it.key] = it.etcd
            explained.append(tr(it.reason))
    same = {"leaders": same_leaders, "answers": answers == real.answers}
    same |= {name: getattr(simulated, name) == getattr(real, name) for name in ("keys", "voters", "snapshots")}
    return Comparison(simulated, real, explained, [name for name in same if not same[name]])
