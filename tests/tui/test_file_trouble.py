"""Files that are rotated, locked, left behind, or have a confusing name."""

from __future__ import annotations

import gzip
import os
import random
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
@pytest.mark.sample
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
@pytest.mark.sample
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


def rotate(how: str) -> None:
    """Rotate f/n2.log as logrotate does. `how` has "move" or "copy", and can have "pack"."""
    for old in sorted(Path("f").glob("n2.log.*"), key=lambda it: -int(it.name.split(".")[2])):
        number = int(old.name.split(".")[2])
        old.rename(str(old).replace(f"log.{number}", f"log.{number + 1}"))
    (shutil.copy if "copy" in how else os.replace)("f/n2.log", "f/n2.log.1")
    Path("f/n2.log").write_bytes(b"")
    if "pack" in how:
        Path("f/n2.log.1.gz").write_bytes(gzip.compress(Path("f/n2.log.1").read_bytes()))
        Path("f/n2.log.1").unlink()


def assert_is_like_a_fresh_open(following: Following) -> None:
    following.look()
    assert list(following.opened.timeline) == list(open_traces(["f"]).timeline)


@pytest.mark.parametrize(
    ("how", "seen", "late"),
    [("copy pack", 400, 0), ("move", 400, 300), ("copy", 12, 0)],
    ids=["packed at once", "written after the move", "short log"],
)
@pytest.mark.parametrize("half_line", [0, 40])
@pytest.mark.sample
def test_the_last_lines_of_a_rotated_file_come_once_and_in_order(
    how: str, seen: int, late: int, half_line: int
) -> None:
    Path("f/n2.log").write_bytes(b"")
    following = follow("f")
    Path("f/n2.log").write_bytes(b"".join(LINES[:seen]) + LINES[seen][:half_line])
    following.look()

    Path("f/n2.log").write_bytes(b"".join(LINES[: 800 - late]))
    rotate(how)
    write(800, None)
    if late:
        following.look()
        write(800 - late, 800, "f/n2.log.1")

    assert_is_like_a_fresh_open(following)


def test_a_node_can_still_write_to_a_file_that_was_rotated_before_the_start() -> None:
    write(0, 400, "f/n2.log.1")
    write(800, None)
    following = follow("f")

    write(400, 800, "f/n2.log.1")

    assert_has_each_event_once(following)


def test_a_new_log_with_the_same_greeting_is_no_rotated_file() -> None:
    Path("f/n1.log").write_bytes(b"Welcome\n" + (LOGS / "n1.log").read_bytes())
    following = follow("f")

    Path("f/n2.log").write_bytes(b"Welcome\n" + b"".join(LINES))

    assert_is_like_a_fresh_open(following)


@pytest.mark.parametrize("seed", range(12))
@pytest.mark.sample
def test_random_rotations_give_the_events_of_a_fresh_open(seed: int) -> None:
    chance = random.Random(seed)
    # A fresh open can differ if rotation splits one step of a node. So we cut only where the time changes.
    times = [line.partition(b'"ts":')[2][:26] for line in LINES]
    cuts = [number for number in range(20, len(LINES)) if times[number] != times[number - 1]]

    def later(start: int, *steps: int) -> int:
        return cuts[cuts.index(start) + chance.choice(steps)]

    write(0, done := cuts[0])
    following = follow("f")

    for _ in range(5):
        how = chance.choice(["move", "copy", "move pack", "copy pack"])
        unseen = later(done, 0, 1, 12)
        late = later(unseen, 0, 1, 12) if how == "move" else unseen
        write(done, unseen)
        rotate(how)
        if chance.random() < 0.5:
            following.look()
        write(late, done := later(late, 1, 2, 12))
        following.look()  # raftlab must see a line of each file before its rotation.
        if late > unseen:
            write(unseen, late, "f/n2.log.1")

    assert_is_like_a_fresh_open(following)


def without_privileges(code: str) -> subprocess.CompletedProcess[str]:
    """Run Python code in a process that must obey permissions, even if root runs the tests."""
    if os.geteuid() == 0 and not shutil.which("setpriv"):
        pytest.skip("root can read every file")
    start = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []
    try:
        return subprocess.run([*start, sys.executable, "-c", code], capture_output=True, text=True, check=False)
    finally:
        Path("f").chmod(0o700)


@pytest.mark.sample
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
    assert ["Permission denied" in it for it in result.stdout.replace("\n  ", " ").splitlines()] == [True, True]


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


def test_the_site_shows_a_file_error_as_a_message(monkeypatch: pytest.MonkeyPatch) -> None:
    drop = '{"dropped": true, "with": [["gone.log"]]}'
    assert "raftlab can't read gone.log." in Host().hear(drop)

    monkeypatch.setattr("raftlab.importers.registry.can_open", lambda _: True)  # The file vanishes after this check.

    assert "gone.log: No such file" in Host().hear(drop)


def test_recent_files_that_are_no_paths_are_forgotten() -> None:
    state_file().parent.mkdir()
    state_file().write_text('{"recent": [[], [""], ["-"], ["/a\\u0000"], ["/a"]]}')

    assert remembered().recent == (("/a",),)


@pytest.mark.sample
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
    with pytest.raises(TraceError, match="can mix only"):
        following.look()

    Path("f/other.log").unlink()
    write(800, None)

    assert_has_each_event_once(following)


def test_the_new_file_of_another_node_hides_no_kept_lines() -> None:
    Path("f/n3.log").unlink()
    write(0, 400)
    following = follow("f")

    Path("f/n2.log").unlink()
    write(400, None)
    Path("f/n3.log").write_bytes(b"".join((LOGS / "n3.log").read_bytes().splitlines(keepends=True)[100:]))

    whole = open_traces(["f/n1.log", str(LOGS / "n2.log"), "f/n3.log"])
    assert list(following.read().timeline) == list(whole.timeline)
