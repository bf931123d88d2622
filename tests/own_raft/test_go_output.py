"""raftlab finds a panic, or the goroutines that wait for a lock after a timeout."""

from pathlib import Path

import pytest

from raftlab.own_raft.go_output import go_panic, parse_goroutines


@pytest.mark.parametrize(
    ("call", "waits"), [("(*Mutex).Lock", True), ("(*RWMutex).RLock", True), ("(*Cond).Wait", False)]
)
def test_readers_and_writers_can_wait_for_a_lock(call: str, waits: bool) -> None:
    stacks = f"goroutine 6 [semacquire]:\nsync.{call}(...)\n    sync/a.go:9\nraft.Start(0x0)\n    raft/a.go:4\n"

    (found,) = parse_goroutines(stacks, folder="/src/raft/", trimmed="raft/")

    assert found.waits_for_lock == waits


@pytest.mark.parametrize("more_lines", [0, 2, 50])
def test_the_message_of_a_panic_can_have_many_lines(tmp_path: Path, more_lines: int) -> None:
    panic = "panic: log mismatch" + "\nwant 1" * more_lines
    stack = f"goroutine 6 [running]:\nraft.Start(0x0)\n\t{Path.cwd()}/raft.go:4\n"
    (tmp_path / "out").write_text(f"panic: only printed\n{panic} [recovered]\n\t{panic}\n\n{stack}")

    text, found = go_panic(tmp_path / "out")

    assert (text.splitlines()[0].removesuffix(" [recovered]"), found.place) == ("panic: log mismatch", "raft.go:4")
