"""A student's test runs in a process that raftlab ends."""

import os
import signal
from pathlib import Path

import pytest

from raftlab.own_raft import processes
from raftlab.own_raft.processes import Process


def test_a_test_times_out_although_raftlab_is_suspended(tmp_path: Path) -> None:
    os.mkfifo(pipe := tmp_path / "pipe")
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    process = Process(["sh", "-c", "sleep 20; echo late"], pipe, timeout_s=0.01)

    os.set_blocking(reader, True)
    with open(reader) as file:
        printed = file.read()  # Like a suspended raftlab, we don't look at the process until it has ended.
    result = process.result()
    process.stop()

    assert (printed, result) == ("", "timeout")


def test_a_go_test_has_time_to_print_its_goroutines_after_its_timeout(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("raftlab.own_raft.processes._STACKS_S", 60)
    monkeypatch.setattr("raftlab.own_raft.processes._GUARD", "open('pipe', 'w').write('{timeout_s}')")
    monkeypatch.chdir(tmp_path)
    os.mkfifo("pipe")

    process = Process(["true", "-test.v"], tmp_path / "output", timeout_s=5)
    kill_after_s = float(Path("pipe").read_text())
    process.stop()

    assert kill_after_s == 65


@pytest.mark.parametrize(("action", "wait_s", "text"), [("echo stacks; exit 2", 60, "stacks\n"), ("", 0, "missing")])
def test_a_go_test_is_asked_for_its_stacks_although_raftlab_is_late(tmp_path, monkeypatch, action, wait_s, text):
    monkeypatch.chdir(tmp_path)
    os.mkfifo("ready")
    monkeypatch.setattr(processes, "_STACKS_S", 0)
    monkeypatch.setattr(processes, "_GUARD", "open('ready').read(); " + processes._GUARD)
    before = signal.signal(signal.SIGQUIT, signal.SIG_DFL)  # The tests can run in the background.
    script = f"trap '{action}' QUIT; echo $$ > ready; while :; do :; done"
    process = Process(["sh", "-c", script, "-test.v"], Path("output"), timeout_s=0)
    signal.signal(signal.SIGQUIT, before)
    os.waitpid(process._process.pid, os.WUNTRACED)  # raftlab is busy until the guard has acted.
    monkeypatch.setattr(processes, "_STACKS_S", wait_s)

    result = process.result()
    process.stop()

    assert text in Path("output").read_text()
    assert result == "timeout"


@pytest.mark.parametrize("file", ["/dev/stdout", '"$RAFTLAB"'])
def test_a_test_that_prints_or_records_too_much_is_stopped(file: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("raftlab.own_raft.processes._MOST_OUTPUT_BYTES", 3)
    command = ["sh", "-c", f"echo long >> {file}; sleep 60"]
    process = Process(command, tmp_path / "output", timeout_s=30, RAFTLAB=str(tmp_path / "recording"))

    result = next(filter(None, iter(process.result, "")))
    process.stop()

    assert result == "failed"
    assert "more than 1 GB" in (tmp_path / "output").read_text()
