"""raftlab finds a panic, or the goroutines that wait for a lock after a timeout."""

from pathlib import Path

import pytest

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
