"""If the system's own message doesn't help, a command says what is wrong."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main


@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("check -o silent -- true", "needs a folder"),
        ("soak --runs 1 --save silent", "needs a folder"),
        ("check -- ''", "a command after"),
        ("etcd compare --etcd ./silent", "exit code 3"),
    ],
)
def test_the_message_names_the_cause(
    command: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("silent").write_text("#!/bin/sh\nexit 3\n")
    Path("silent").chmod(0o700)
    result = CliRunner().invoke(main, shlex.split(command))
    assert result.exit_code == 2
    assert message in result.output
