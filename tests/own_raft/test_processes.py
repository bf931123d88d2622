"""A student's test must not fill the disk, or keep running after raftlab has ended."""

from __future__ import annotations

import os
import select
import subprocess
import sys
from pathlib import Path

import pytest

from raftlab.own_raft import processes
from raftlab.own_raft.folders import check_class


def test_a_test_that_prints_too_much_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(processes, "_MOST_OUTPUT_BYTES", 1000, raising=False)
    output, code = tmp_path / "output", "import time; print('y' * 2000, flush=True); time.sleep(600)"
    process = processes.Process([sys.executable, "-c", code], output, 600)
    try:
        while output.stat().st_size <= 2000:
            pass
        assert process.result() == "failed"
    finally:
        process.stop()

    assert "printed more than" in processes.last_lines(output, 1)


@pytest.mark.parametrize(
    "start",
    [
        "test = Process(['sh', '-c', 'exec >pipe; sleep 90 & echo; wait'], Path('out'), 90); print(file=pipe); input()",
        'on_all_cores(exec, [\'import time; pipe = open("pipe", "w", 1); print(file=pipe); time.sleep(90)\'] * 2, 2)',
    ],
    ids=["tests", "workers"],
)
def test_no_process_stays_after_kill_9(start: str, tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    code = (
        "from pathlib import Path; from raftlab.own_raft.processes import Process\n"
        f"from raftlab.own_raft.folders import on_all_cores; pipe = open('pipe', 'w', 1)\n{start}"
    )
    with (
        subprocess.Popen([sys.executable, "-c", code], cwd=tmp_path, stdin=subprocess.PIPE) as raftlab,
        (tmp_path / "pipe").open("rb", buffering=0) as pipe,
    ):
        assert pipe.read(1) + pipe.read(1) == b"\n\n"
        raftlab.kill()

        assert select.select([pipe], [], [], 20)[0], "The pipe ends only when all its writers have ended."


def test_a_pipe_in_the_folder_of_a_class_is_skipped(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe.jsonl")
    (tmp_path / "anna.jsonl").write_text('{"t": 0, "node": 0, "term": 1, "role": "follower"}\n')

    assert list(check_class([str(tmp_path)], 1)) == ["anna.jsonl"]


def test_a_deleted_output_has_no_last_lines(tmp_path: Path) -> None:
    assert processes.last_lines(tmp_path / "deleted") == ""
