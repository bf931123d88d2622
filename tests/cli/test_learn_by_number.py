"""`raftlab learn` knows the numbers that its list shows."""

from __future__ import annotations

from click.testing import CliRunner

from raftlab.cli.learn import command


def test_a_number_names_a_lesson() -> None:
    result = CliRunner().invoke(command, ["2"])

    assert "`raftlab learn quorum-math` needs a terminal" in f"{result.output} {result.exception}"
