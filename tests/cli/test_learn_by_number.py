"""`raftlab learn` knows the numbers that its list shows."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.learn import command


def test_a_number_names_a_lesson() -> None:
    result = CliRunner().invoke(command, ["2"])

    assert "`raftlab learn quorum-math` needs a terminal" in f"{result.output} {result.exception}"


def test_in_a_terminal_learn_opens_the_list_of_lessons(monkeypatch: pytest.MonkeyPatch) -> None:
    opened: list[str] = []
    monkeypatch.setattr("raftlab.cli.learn.has_terminal", lambda: True)
    monkeypatch.setattr("raftlab.cli.learn.home_screen", lambda: opened.append("home"))

    assert (CliRunner().invoke(command, []).output, opened) == ("", ["home"])


def test_a_teacher_can_check_a_lesson_by_its_number(tmp_path: Path) -> None:
    runner = CliRunner(env={"RAFTLAB_LESSONS": ""})
    runner.invoke(main, ["lessons", "--new", "mine", "--lessons", str(tmp_path)])

    result = runner.invoke(main, ["lessons", "--check", "1", "--lessons", str(tmp_path)])

    assert result.stdout.split()[:2] == ["ok", "mine"]
