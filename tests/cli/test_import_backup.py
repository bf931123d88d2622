"""`raftlab import` keeps a trace whose log files might be gone."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main

LOGS = Path(__file__).parent.parent / "data" / "etcd" / "part_leader3-zap"


@pytest.mark.parametrize(("first", "second", "is_kept"), [("3", "1", True), ("2", "1", True), ("3", "123", False)])
def test_the_trace_of_another_node_is_kept(first: str, second: str, is_kept: bool, tmp_path: Path) -> None:
    for nodes in (first, second):
        CliRunner().invoke(main, ["import", *(f"{LOGS}/n{it}.log" for it in nodes), "-o", f"{tmp_path}/a.trace"])

    assert (tmp_path / "a.trace.old-1").exists() == is_kept
