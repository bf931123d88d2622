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


@pytest.mark.parametrize("change", [('"raftlab_trace":1', '"raftlab_trace":9'), ("127.0.0.1", "127.0.0.2")])
def test_a_trace_of_a_newer_raftlab_or_of_other_addresses_is_kept(change: tuple[str, str], tmp_path: Path) -> None:
    command = ["import", f"{LOGS}/n1.log", "-o", str(trace := tmp_path / "a.trace")]
    CliRunner().invoke(main, command)
    trace.write_text(old := trace.read_text().replace(*change))
    trace.chmod(0o600)

    CliRunner().invoke(main, command)

    copy = tmp_path / "a.trace.old-1"
    assert (copy.read_text(), copy.stat().st_mode) == (old, trace.stat().st_mode)
