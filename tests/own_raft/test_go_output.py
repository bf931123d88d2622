"""After a timeout, raftlab finds the goroutines that wait for a lock."""

import pytest

from raftlab.own_raft.go_output import parse_goroutines


@pytest.mark.parametrize(
    ("call", "waits"), [("(*Mutex).Lock", True), ("(*RWMutex).RLock", True), ("(*Cond).Wait", False)]
)
def test_readers_and_writers_can_wait_for_a_lock(call: str, waits: bool) -> None:
    stacks = f"goroutine 6 [semacquire]:\nsync.{call}(...)\n    sync/a.go:9\nraft.Start(0x0)\n    raft/a.go:4\n"

    (found,) = parse_goroutines(stacks, folder="/src/raft/", trimmed="raft/")

    assert found.waits_for_lock == waits
