"""The answer names the time without a leader once, and names the restarts of nodes that share a finding."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.diagnose import Diagnosis, diagnose
from raftlab.session import open_traces
from tests.diagnose.test_short_outages import write_logs


def diagnosed(outage: str, folder: Path) -> Diagnosis:
    write_logs(outage, folder / "logs")
    return diagnose(open_traces([str(folder / "logs")]).timeline)


@pytest.mark.parametrize("down_s", [12, 2])
def test_the_time_that_a_node_is_down_does_not_hide_the_time_without_a_leader(down_s: int, tmp_path: Path) -> None:
    election = "11.9 b asks 3; 12 b leads 3; 12 c follows b 3"

    found = diagnosed(f"healthy; 10 a stops; {election}; {10 + down_s} a starts 2; 23 a follows b 3", tmp_path)

    assert f"restarted {down_s} s later" in found.findings[0].effect
    assert "The files show no leader for 2 s" in found.remarks
