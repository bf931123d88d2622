"""A new output never destroys what the user has added to an earlier one."""

import os
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.edited_outputs import keep_copy
from raftlab.session.notes import Notes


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


def test_the_copy_of_a_private_file_is_private_from_the_start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    modes = []
    monkeypatch.setattr("shutil.copyfileobj", lambda _, new: modes.append(os.fstat(new.fileno()).st_mode & 0o777))
    (tmp_path / "a").touch(0o600)

    keep_copy(tmp_path / "a")

    assert modes == [0o600]


@pytest.mark.parametrize("name", ["a.trace", "link"])
def test_a_simulation_with_notes_is_not_replaced(name: str, tmp_path: Path) -> None:
    CliRunner().invoke(main, ["run", "split-vote", "-o", str(trace := tmp_path / "a.trace")])
    (tmp_path / "link").symlink_to(trace)
    Notes(trace).put(3, 0, "my idea")
    old = trace.read_bytes()

    result = CliRunner().invoke(main, ["run", "leader-crash", "-o", str(tmp_path / name)])

    assert (result.exit_code, trace.read_bytes() == old) == (2, True)
    assert "a.trace.notes.yaml" in result.stderr
