"""raftlab finds a panic, or the goroutines that wait for a lock after a timeout."""

from pathlib import Path

import pytest

from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.go_output import go_panic, go_timeout, parse_goroutines


@pytest.mark.parametrize(
    ("call", "waits"), [("(*Mutex).Lock", True), ("(*RWMutex).RLock", True), ("(*Cond).Wait", False)]
)
def test_readers_and_writers_can_wait_for_a_lock(call: str, waits: bool) -> None:
    stacks = f"goroutine 6 [semacquire]:\nsync.{call}(...)\n    sync/a.go:9\nraft.Start(0x0)\n    raft/a.go:4\n"

    (found,) = parse_goroutines(stacks, folder="/src/raft/", trimmed="raft/")

    assert found.waits_for_lock == waits


def test_a_single_goroutine_that_waits_for_a_lock_comes_first_with_its_caller(tmp_path: Path) -> None:
    stack = "goroutine 6 [semacquire]:\nsync.(*Mutex).Lock(...)\n\tsync/a.go:9\n"
    stack += "raft.State(0x0)\n\t{0}/a.go:4\nraft.send(0x0)\n\t{0}/a.go:{1}\n\n"
    stacks = "".join(stack.format(Path.cwd(), line) for line in [*range(10, 30), 96, *range(10, 30)])
    (tmp_path / "out").write_text(f"SIGQUIT: quit\n\n{stacks}")

    text, _ = go_timeout(tmp_path / "out")

    assert text.splitlines()[1:3] == ["a.go:4  State  [Lock]  1 goroutine", "    called from send (a.go:96)"]


@pytest.mark.parametrize("more_lines", [0, 2, 50])
def test_the_message_of_a_panic_can_have_many_lines(tmp_path: Path, more_lines: int) -> None:
    panic = "panic: log mismatch" + "\nwant 1" * more_lines
    stack = f"goroutine 6 [running]:\nraft.Start(0x0)\n\t{Path.cwd()}/raft.go:4\n"
    (tmp_path / "out").write_text(f"panic: only printed\n{panic} [recovered]\n\t{panic}\n\n{stack}")

    text, found = go_panic(tmp_path / "out")

    assert (text.splitlines()[0].removesuffix(" [recovered]"), found.place) == ("panic: log mismatch", "raft.go:4")


@pytest.mark.parametrize("others", [1, 20_000])
def test_a_fatal_error_is_shown_instead_of_the_last_goroutine(tmp_path: Path, others: int) -> None:
    error = "fatal error: sync: Unlock of unlocked RWMutex"
    stack = "goroutine 6 [running]:\nraft.Start(0x0)\n\t{}/raft.go:{}\n\n"
    (tmp_path / "out").write_text(f"{error}\n\n{stack.format(Path.cwd(), 4)}{stack.format(Path.cwd(), 9) * others}")

    text, found = go_panic(tmp_path / "out")

    assert text.startswith(error)
    assert found.sentence() == "The test stops with a fatal error at raft.go:4."


def goroutine(state: str, *calls: str) -> str:
    """Return a stack as Go prints it. A call is a function and its place, such as "raft.Start m/a.go:4"."""
    return f"goroutine 6 [{state}]:\n" + "".join("{}(0x0)\n\t{}\n".format(*it.split()) for it in calls) + "\n"


@pytest.fixture
def output(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a file in the current folder `raft`. `link` points to this folder, and its module is called `m`."""
    (tmp_path / "raft").mkdir()
    (tmp_path / "link").symlink_to("raft")
    (tmp_path / "raft" / "go.mod").write_text('module "m"\n')
    monkeypatch.chdir(tmp_path / "raft")
    return tmp_path / "raft" / "out"


def after_timeout(output: Path, stacks: str, printed: str = "") -> list[str]:
    output.write_text(f"{printed}SIGQUIT: quit\n\n{stacks}rax    0x0\n")
    return go_timeout(output)[0].splitlines()


def test_a_timeout_shows_the_last_output_and_where_the_goroutines_wait_in_your_code(output: Path) -> None:
    others = ("x.F m2/b.go:1", f"x.F {output.parent}2/b.go:1", "raft.write m/raftlab.go:1")
    stacks = goroutine("chan send, 2 minutes", *others, f"raft.apply {output.parents[1]}/link/a.go:7", "r.F m/a.go:8")
    locked = goroutine("semacquire", "sync.(*Mutex).Lock s.go:9", "r.State m/a.go:4", "r.send m/a.go:5", "r.F m/a.go:6")

    lines = after_timeout(output, stacks + locked * 2, "".join(f"{it}\n" for it in range(20)))

    assert lines[:13] == [*map(str, range(8, 20)), "..."]
    assert lines[13:] == [
        "a.go:4  State  [Lock]  2 goroutines",
        "    called from send (a.go:5)",
        "a.go:7  apply  [chan send]  1 goroutine",
    ]
    output.write_text(f"panic: oops\n\n{stacks}")
    assert go_panic(output)[1].place == "a.go:7"


def test_a_timeout_without_stacks_shows_the_last_output(output: Path) -> None:
    output.write_text("hello\n")

    assert go_timeout(output) == ("hello", [])


@pytest.mark.parametrize(("call", "rows"), [("sync.(*Mutex).Lock s.go:9", 8), ("time.Sleep t.go:9", 10)])
def test_a_timeout_shows_only_some_of_many_places(output: Path, call: str, rows: int) -> None:
    stacks = "".join(goroutine("sleep", call, f"r.F m/a.go:{it}") for it in range(30))

    assert len(after_timeout(output, stacks)) == 1 + rows


def test_long_stacks_are_cut_and_leave_out_the_calls_of_go_itself(output: Path) -> None:
    stack = goroutine("running", "panic p.go:1", "runtime.F r.go:1", *[f"x.F {'x' * 999}:1"] * 30, "x.Last x.go:2")
    call = ["x.F(0x0)", "    " + "x" * 296]

    assert after_timeout(output, stack, "y" * 9999 + "\n") == [
        "y" * 3999,
        "...",
        *call * 11,
        "x.Last(0x0)",
        "    x.go:2",
    ]
    output.write_text(f"panic: oops\n\n{stack}")
    text, found = go_panic(output)
    assert (text.splitlines(), found.sentence()) == (["panic: oops", *call * 5], "")


@pytest.mark.parametrize(
    ("error", "file", "expected"),
    [
        ("panic: runtime error: index out of range", "raftlab.go", Abort("", True)),
        ("panic: runtime error: index out of range", "my_raftlab.go", Abort("my_raftlab.go:4", False)),
        ("panic: oops", "raftlab.go", Abort("", False)),
        ("fatal error: sync: Unlock of unlocked RWMutex", "raftlab.go", Abort("", False, is_fatal=True)),
    ],
)
def test_only_a_wrong_index_in_the_recorder_counts_as_its_panic(output: Path, error, file, expected) -> None:
    output.write_text(f"{error}\n\n" + goroutine("running", f"r.F m/{file}:4"))

    assert go_panic(output)[1] == expected
