"""Unusual patterns end in an export or in a message, never in a traceback."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main


@pytest.mark.parametrize(
    ("pattern", "ending", "code"),
    [
        ("match: x, event: MessageDropped, with: {sender: n2, reason: full}", "mmd", 0),
        ("match: x, event: SnapshotInstalled, with: {index: '5', machine: a}", "html", 2),
        ("match: '(?a)(?u)x', event: NodeCrashed", "mmd", 2),
    ],
)
def test_an_unusual_pattern_does_not_crash(pattern: str, ending: str, code: int, tmp_path: Path) -> None:
    log, kind = tmp_path / "a.log", tmp_path / "my.yaml"
    log.write_text("x\n")
    kind.write_text(f"time: none\nevents: [{{{pattern}}}]")

    result = CliRunner().invoke(main, ["export", str(log), "--kind", str(kind), "-o", f"{log}.{ending}"])

    assert result.exit_code == code
