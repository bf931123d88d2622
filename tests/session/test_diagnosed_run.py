"""What a diagnosis adds to the pictures of both debuggers."""

from __future__ import annotations

from pathlib import Path

from msgspec.structs import replace

from raftlab.session import open_traces
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from tests.cli.test_contract import raftlab
from tests.diagnose.test_outages import OUTAGES, recorded


def crashing() -> DiagnosedRun:
    return DiagnosedRun.of(recorded(*sorted((OUTAGES / "emptywal-34").glob("*.log*"))))


def test_each_crash_of_a_real_node_is_an_end() -> None:
    assert [(it.node, it.kind) for it in crashing().ends] == [("n1", "crashed")] * 3


def test_a_finding_does_not_open_on_an_empty_picture() -> None:
    run = crashing()
    early = replace(run.diagnosis.findings[0], main=-1)

    shown = DiagnosedRun(run.opened, run.history, replace(run.diagnosis, findings=(early,))).shown_findings[0]

    assert run.timeline.state(shown.main).nodes


def test_a_simulation_gets_no_advice_for_real_machines(tmp_path: Path) -> None:
    raftlab("run", "disruptive-server", "-o", str(path := tmp_path / "a.trace"))

    run = DiagnosedRun.of(open_traces([str(path)]))

    assert run.diagnosis.findings[0].do_first
    assert not run.shown_findings[0].do_first
