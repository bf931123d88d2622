"""A new output never destroys what the user has added to an earlier one."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main


@pytest.mark.parametrize(
    ("command", "name"),
    [
        ("export split-vote --to 9 -o", "a.mmd"),
        ("show split-vote --to 9 --size 320x180 --export", "a.png"),
        ("progress report", "a.html"),
    ],
)
def test_only_an_edited_output_gets_a_copy(command: str, name: str, tmp_path: Path) -> None:
    def write() -> str:
        result = CliRunner().invoke(main, [*command.split(), str(tmp_path / name)])
        assert result.exit_code == 0, result.output
        return result.stderr

    write()
    assert ".old-" not in write()
    (tmp_path / name).write_bytes(edited := (tmp_path / name).read_bytes() + b"mine")

    assert f"{name}.old-1" in write()
    assert (tmp_path / f"{name}.old-1").read_bytes() == edited
