"""Files that are rotated, locked, left behind, or have a confusing name."""

from __future__ import annotations

import gzip
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import TraceError
from raftlab.session import following as following_module
from raftlab.session import open_traces
from raftlab.session.following import Following
from raftlab.tui.home import HomeScreen, _paths_of
from raftlab.tui.recent import remembered, state_file
from raftlab.web.host import Host
from tests.tui.screens import WIDE, showing

LOGS = Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap"
LINES = (LOGS / "n2.log").read_bytes().splitlines(keepends=True)


@pytest.fixture(autouse=True)
def in_a_folder_with_two_logs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(following_module, "_REST", 0)
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path / "state"))
    monkeypatch.chdir(tmp_path)
    Path("f").mkdir()
    for name in ("n1.log", "n3.log"):
        shutil.copy(LOGS / name, "f")


def write(start: int, stop: int | None, name: str = "f/n2.log") -> None:
    with open(name, "ab") as file:
        file.writelines(LINES[start:stop])


def follow(*names: str) -> Following:
    return Following(names, None, open_traces(names))


def assert_has_each_event_once(following: Following) -> None:
    following.look()
    whole = open_traces([str(LOGS / f"n{number}.log") for number in (1, 2, 3)])
    assert list(following.opened.timeline) == list(whole.timeline)


@pytest.mark.parametrize("at_start", ["missing", "empty", "written"])
@pytest.mark.parametrize("moved_to", ["away", "f/n2.log.old", "f/n2.1.log", "f/old.gz", "f/n2.log.1"])
def test_rotation_to_any_name_loses_no_event_and_repeats_none(at_start: str, moved_to: str) -> None:
    first = 400 if at_start == "written" else 0
    if at_start != "missing":
        write(0, first)
    following = follow("f")
    write(first, 800)
    following.look()

    Path("f/n2.log").rename(moved_to)
    if moved_to.endswith(".gz"):
        Path(moved_to).write_bytes(gzip.compress(Path(moved_to).read_bytes()))
    following.look()
    write(800, None)

    assert_has_each_event_once(following)


@pytest.mark.parametrize("old", ["f/n2.log.old", "f/n2.1.log", "f/n2.log.1"])
@pytest.mark.parametrize("is_emptied", [False, True])
def test_rotation_can_replace_an_older_file_just_after_the_node_has_written(old: str, is_emptied: bool) -> None:
    write(0, 300, old)
    write(300, 400)
    following = follow("f")

    write(400, 800)
    (shutil.copy if is_emptied else os.replace)("f/n2.log", old)
    Path("f/n2.log").write_bytes(b"")
    following.look()
    write(800, None)

    assert_has_each_event_once(following)


def without_privileges(code: str) -> subprocess.CompletedProcess[str]:
    """Run Python code in a process that must obey permissions, even if root runs the tests."""
    if os.geteuid() == 0 and not shutil.which("setpriv"):
        pytest.skip("root can read every file")
    start = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []
    try:
        return subprocess.run([*start, sys.executable, "-c", code], capture_output=True, text=True, check=False)
    finally:
        Path("f").chmod(0o700)


@pytest.mark.parametrize("mode", [0o000, 0o444])
def test_a_locked_folder_gives_a_message_and_following_goes_on(mode: int) -> None:
    result = without_privileges(f"""
import os
from raftlab.core.errors import TraceError
from raftlab.session import open_traces
from raftlab.session.following import Following
followed = [Following(names, None, open_traces(names)) for names in (["f"], ["f/n1.log", "f/n3.log"])]
os.chmod("f", {mode})
for following in followed:
    following.look()
    assert len(following.read().timeline) == len(following.opened.timeline)
for name in ("f", "f/n1.log"):
    try:
        open_traces([name])
    except TraceError as error:
        print(error)
""")

    assert result.stderr == ""
    assert ["Permission denied" in line for line in result.stdout.splitlines()] == [True, True]


def refuse(*_: object) -> None:
    raise PermissionError(13, "Permission denied", "f")


async def test_the_app_survives_a_file_error_of_a_key(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.home.remembered", refuse)
    async with showing(HomeScreen, WIDE) as (app, pilot):
        await pilot.press("d")

        assert [it.message for it in app._notifications] == ["f: Permission denied"]
        assert app.is_running


async def test_a_file_error_in_a_thread_ends_the_app_with_a_message() -> None:
    async with showing(HomeScreen, WIDE) as (app, pilot):
        app.run_worker(refuse, thread=True)
        while app.failure is None and app.return_code is None:
            await pilot.pause()

        assert str(app.failure) == "f: Permission denied"


def test_the_site_shows_a_file_error_as_a_message() -> None:
    assert "gone.log: No such file" in Host().hear('{"dropped": true, "with": [["gone.log"]]}')


def test_recent_files_that_are_no_paths_are_forgotten() -> None:
    state_file().parent.mkdir()
    state_file().write_text('{"recent": [[], [""], ["-"], ["/a\\u0000"], ["/a"]]}')

    assert remembered().recent == (("/a",),)


@pytest.mark.parametrize("make", [Path.mkdir, Path.touch])
@pytest.mark.parametrize(
    "words",
    [
        "scenarios",
        "run split-vote --until 1s",
        "export split-vote -o a.html",
        "show split-vote --storyboard a.pdf",
    ],
)
def test_a_file_with_the_name_of_a_scenario_does_not_hide_it(make: object, words: str) -> None:
    assert callable(make)
    make(Path("split-vote"))

    assert CliRunner().invoke(main, words.split()).exit_code == 0


def test_a_trace_can_have_the_name_of_its_scenario() -> None:
    words = ["run", "split-vote", "--until", "1s", "-o", "split-vote"]

    assert [CliRunner().invoke(main, words).exit_code for _ in range(2)] == [0, 0]


@pytest.mark.parametrize("ending", ["edited-1", "damaged-12"])
def test_backups_of_notes_are_no_logs(ending: str) -> None:
    Path(f"f/n1.log.notes.yaml.{ending}").write_text("notes: []\n")

    assert len(open_traces([str(it) for it in Path("f").iterdir()]).files) == 2


def test_a_typed_name_that_exists_is_no_pattern() -> None:
    for name in ("r[1].trace", "r1.trace", "-"):
        Path(name).touch()

    assert _paths_of("'r[1].trace' r?.trace -") == ["r[1].trace", "r1.trace", "./-"]


def test_the_copies_of_a_killed_process_are_deleted_and_no_others(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    Path("raftlab-follow-mine").mkdir()
    running = follow("f")
    before = set(Path().glob("raftlab-*"))
    without_privileges("""
import os
from raftlab.session import open_traces
from raftlab.session.following import Following
following = Following(["f"], None, open_traces(["f"]))
os.kill(os.getpid(), 9)
""")
    assert len(set(Path().glob("raftlab-*")) - before) == 1

    follow("f").close()

    assert set(Path().glob("raftlab-*")) == before
    running.close()


def test_following_goes_on_after_a_log_of_another_system_is_removed() -> None:
    write(0, 800)
    following = follow("f")
    Path("f/other.log").write_text('2024-01-02T03:04:05.678Z [INFO]  raft: entering candidate state: node="a" term=2\n')
    with pytest.raises(TraceError, match="mixed"):
        following.look()

    Path("f/other.log").unlink()
    write(800, None)

    assert_has_each_event_once(following)
