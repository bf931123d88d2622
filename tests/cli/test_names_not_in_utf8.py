"""The message about a name that is not in UTF-8."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.errors import in_one_message
from raftlab.cli.output import print_json


def test_the_message_shows_only_the_name(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit), in_one_message():
        "<small>20:15 logs/n\udcff.log:47</small>".encode()

    assert " logs/n\ufffd.log. " in capsys.readouterr().err


def test_json_output_has_no_control_character_for_the_terminal(capsys: pytest.CaptureFixture[str]) -> None:
    print_json("\x9b31m é")

    assert capsys.readouterr().out == '"\\u009b31m é"\n'


@pytest.mark.parametrize("command", ["explore --off vote-twice", "run healthy-cluster"])
def test_json_refuses_the_name_of_the_trace_before_the_work(command: str, tmp_path: Path) -> None:
    result = CliRunner().invoke(main, [*command.split(), "-o", f"{tmp_path}/\udcff.trace", "--format", "json"])

    assert (result.exit_code, "not in UTF-8" in result.stderr) == (2, True)
    assert not list(tmp_path.iterdir())
