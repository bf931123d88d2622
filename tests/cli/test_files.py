"""What commands do to files: no input is written over, no old trace is lost, and a trace that was cut says so."""

from __future__ import annotations

import errno
import gzip
import io
import os
import re
import signal
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest

from raftlab.core.errors import RaftlabError
from raftlab.session import Lane, open_traces
from raftlab.trace import TraceLoader
from tests.cli.test_contract import LOGS, raftlab
from tests.runs import BUSY_CRASH


@pytest.fixture(scope="module")
def trace(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("files") / "run.trace"
    raftlab("run", BUSY_CRASH, "-o", str(path), "--until", "1s")
    return path


@pytest.mark.parametrize(
    "arguments",
    [
        ["import", "n1.log", "-o", "n1.log"],
        ["import", "n1.log", "-o", "link.log"],
        ["import", "n1.log", "-o", "./folder/../n1.log"],
        ["import", ".", "-o", "n1.log"],
        ["import", "n1.log", "--kind", "mine.yaml", "-o", "mine.yaml"],
        ["run", "mine.yaml", "-o", "mine.yaml"],
        ["run", "mine.yaml", "-o", "nowhere/../mine.yaml"],
        ["run", "--dialect", "etcd", "script.txt", "-o", "script.txt"],
        ["export", "run.svg", "-o", "run.svg"],
        ["show", "mine.png", "--export", "mine.png"],
    ],
    ids=" ".join,
)
def test_no_command_writes_over_its_input(
    trace: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, arguments: list[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "folder").mkdir()
    (tmp_path / "n1.log").write_bytes(Path(LOGS[0]).read_bytes())
    (tmp_path / "link.log").symlink_to("n1.log")
    (tmp_path / "mine.yaml").write_text("nodes: 3\nuntil: 1s\n")
    (tmp_path / "script.txt").write_text("add-nodes 1\n----\nok\n")
    (tmp_path / "run.svg").write_bytes(trace.read_bytes())
    (tmp_path / "mine.png").write_bytes(trace.read_bytes())
    before = {path: path.read_bytes() for path in tmp_path.iterdir() if path.is_file()}

    said = raftlab(*arguments, code=2).stderr

    assert "Choose another name" in said
    assert said.count("\n") == 1
    assert {path: path.read_bytes() for path in tmp_path.iterdir() if path.is_file()} == before


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT])
def test_a_killed_run_leaves_the_old_trace(number: signal.Signals, trace: Path, tmp_path: Path) -> None:
    old = tmp_path / "run.trace"
    old.write_bytes(trace.read_bytes())
    command = [sys.executable, "-m", "raftlab", "run", BUSY_CRASH, "--until", "9h", "-o", str(old)]
    heed = partial(signal.signal, number, signal.SIG_DFL)  # Under `nohup`, a child would ignore SIGHUP.
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, preexec_fn=heed) as ran:
        while len(os.listdir(tmp_path)) == 1 and old.stat().st_size == trace.stat().st_size and ran.poll() is None:
            pass
        ran.send_signal(number)
        said = ran.communicate()

    assert (ran.returncode, said) == (128 + number, ("", ""))
    assert old.read_bytes() == trace.read_bytes()
    assert os.listdir(tmp_path) == ["run.trace"]


def test_a_full_disk_is_one_message_and_the_old_trace_is_still_there(
    trace: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    old = tmp_path / "run.trace"
    old.write_bytes(trace.read_bytes())

    def full(*_: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    said = raftlab("run", BUSY_CRASH, "--until", "1s", "-o", str(old), code=2)

    assert said.output == f"raftlab: {old}: the disk is full: free some space, or write to another disk\n"
    assert old.read_bytes() == trace.read_bytes()
    assert os.listdir(tmp_path) == ["run.trace"]


def test_a_trace_that_was_cut_says_so(trace: Path, tmp_path: Path) -> None:
    lines = trace.read_bytes().splitlines(keepends=True)
    cut, packed = tmp_path / "cut.trace", tmp_path / "cut.trace.gz"
    cut.write_bytes(b"".join(lines[:-10]))
    packed.write_bytes(gzip.compress(b"".join(lines))[:-100])
    whole = len(lines) - 1

    assert f"the trace is incomplete: it has only {whole - 10} of {whole} events" in raftlab("events", str(cut)).stderr
    assert "the trace is incomplete" in raftlab("events", str(packed)).stderr
    assert raftlab("events", str(trace)).stderr == ""


def test_an_import_of_a_trace_that_was_cut_says_so(trace: Path, tmp_path: Path) -> None:
    lines = trace.read_bytes().splitlines(keepends=True)
    cut = tmp_path / "cut.trace"
    cut.write_bytes(b"".join(lines[:-10]))

    said = raftlab("import", str(cut), "-o", str(tmp_path / "new.trace")).stderr

    assert said == f"note: the trace is incomplete: it has only {len(lines) - 11} of {len(lines) - 1} events\n"


def test_an_old_trace_without_a_number_of_events_is_whole(trace: Path, tmp_path: Path) -> None:
    header, rest = trace.read_bytes().split(b"\n", 1)
    old = tmp_path / "old.trace"
    old.write_bytes(header.rstrip().partition(b',"events"')[0] + b"}\n" + rest)

    opened = TraceLoader(old).load()

    assert len(opened) == len(rest.splitlines())
    assert opened.cut_short == ""


@pytest.mark.parametrize("output", ["-", "/dev/stdout"])
def test_a_trace_goes_through_a_pipe_without_other_words_in_it(output: str) -> None:
    command = [sys.executable, "-m", "raftlab", "run", BUSY_CRASH, "--until", "100ms", "-o", output]
    ran = subprocess.run(command, capture_output=True, check=True)

    assert raftlab("events", "-", stdin=ran.stdout.decode()).stderr == ""
    assert b"events over" in ran.stderr
    assert io.BytesIO(ran.stdout).readline().startswith(b'{"raftlab_trace":1')


def test_a_trace_replaces_only_a_trace(tmp_path: Path) -> None:
    log = tmp_path / "n1.log"
    log.write_bytes(Path(LOGS[0]).read_bytes())

    said = raftlab("import", "-o", str(log), *LOGS[1:], code=2).stderr  # what a shell makes of `-o *.log`

    assert "Choose another name" in said
    assert log.read_bytes() == Path(LOGS[0]).read_bytes()


def test_standard_input_without_an_end_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.session.standard_input.MOST_INPUT_BYTES", 1 << 21)

    said = raftlab("diagnose", "-", "--kind", "etcd-log", stdin="x\n" * (1 << 21), code=2).output

    assert "standard input has more than" in said
    assert said.count("\n") == 1


@pytest.mark.sample
@pytest.mark.parametrize(
    "arguments",
    [
        ["events", "PIPE"],
        ["run", "PIPE"],
        ["run", "--dialect", "etcd", "PIPE"],
        ["diagnose", LOGS[0], "--kind", "PIPE"],
    ],
    ids=["a trace", "a scenario", "a script", "patterns"],
)
def test_no_command_waits_for_a_pipe(arguments: list[str], tmp_path: Path) -> None:
    pipe = tmp_path / "pipe.yaml"
    os.mkfifo(pipe)
    command = [sys.executable, "-m", "raftlab", *(str(pipe) if it == "PIPE" else it for it in arguments)]

    ran = subprocess.run(command, capture_output=True, text=True, timeout=30)

    assert (ran.returncode, ran.stderr.count("\n")) == (2, 1)
    assert "this is a pipe or a device, not a file" in ran.stderr


@pytest.mark.parametrize(
    ("line", "code", "said"),
    [
        ("import n1.json -o n1.gz", 2, "doesn't replace it"),
        ("export n1.gz -o n1.json", 2, "doesn't replace it"),
        ("export - -o n1.svg < n1.svg", 2, "this is an input file"),
        ("export n1.gz -o new.json; raftlab export n1.gz -o new.json", 0, "written"),
        ("import caf* -o new.trace", 2, "Rename"),
        ("events - <&-", 2, "raftlab: "),
        ("events deep", 2, "isn't a header"),
        ("run figure-8 -o ''", 2, "output file is empty"),
        ("run figure-8 --until 1ms -o >(cat)", 0, "raftlab_trace"),
        ("import cut -o new.trace 2>/dev/null; raftlab state new.trace --event 1", 0, "trace is incomplete"),
        ("export cut -o new.html 2>/dev/null; grep -o 'trace is incomplete' new.html", 0, "trace is incomplete"),
        ("show cut --export new.png", 0, "trace is incomplete"),
        ("explore --off vote-twice -o new.svg --graph ./new.svg", 2, "can't share a file"),
        ("show cut --export new.png --storyboard new.png", 2, "two different files"),
        ("show cut --export new.png --storyboard ../${PWD##*/}/new.png", 2, "two different files"),
        ("show cut --size $(printf %05000d 640)x360", 2, "--size must be"),
        ("diagnose - < /dev/null", 2, "raftlab: stdin: this file is empty"),
        ("--version; ulimit -f 1; yes | raftlab diagnose -", 2, "can't copy standard input"),
        ("--version; ulimit -f 1; yes | raftlab events -", 2, "set TMPDIR"),
        ('run figure-8 -o - | sed \'210s/"node":"s/"node":"x/;220q\' | raftlab export - -o new.html', 2, "event 208"),
        ("state cut --times /dev/zero", 2, "…' isn't a time"),
        ("show zero.yaml --storyboard new.png", 0, "written"),
    ],
)
@pytest.mark.sample
def test_a_slip_in_the_shell_loses_nothing(line: str, code: int, said: str, trace: Path, tmp_path: Path) -> None:
    log = Path(LOGS[0]).read_bytes()
    files = {
        **dict.fromkeys(("n1.json", "n1.svg", "caf\udce9.log"), log),
        "n1.gz": gzip.compress(log),
        "cut": trace.read_bytes()[:9000],
        "deep": b'{"raftlab_trace":1,"x":' + b"[" * 100_000 + b"\n",
        "zero.yaml": b'{nodes: 3, teaches: "a\\0b."}',
    }
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    # Without -B, Python can write a damaged bytecode file under `ulimit -f`.
    script = f"raftlab() {{ '{sys.executable}' -B -c 'from raftlab.cli import main; main()' \"$@\"; }}; raftlab {line}"

    ran = subprocess.run(["bash", "-c", script], cwd=tmp_path, capture_output=True, text=True)

    assert (ran.returncode, said in ran.stdout + ran.stderr) == (code, True), ran.stderr
    assert {name: (tmp_path / name).read_bytes() for name in files} == files


@pytest.mark.parametrize("command", ["events", "debug"])
def test_a_scenario_in_place_of_a_trace_says_how_to_record_it(command: str) -> None:
    assert "raftlab run figure-8 -o figure-8.trace" in raftlab(command, "figure-8", code=2).output


def test_a_refused_number_of_nodes_causes_no_errors_about_their_names(tmp_path: Path) -> None:
    path = tmp_path / "many.yaml"
    path.write_text("nodes: 1000\nscript: [{at: 1s, crash: n2}]\n")

    said = raftlab("run", str(path), code=2).output

    assert "not 1000" in said
    assert "n2" not in said.replace(str(path), "")


@pytest.mark.sample
@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (["learn", "--lessons", "loop"], "loop"),
        (["export", "late.trace", "-o", "late.svg"], "has an impossible time"),
        (["run", BUSY_CRASH, "--until", "9" * 5000], "isn't a time"),
    ],
)
def test_strange_input_is_refused(trace: Path, tmp_path: Path, arguments: list[str], words: str) -> None:
    (tmp_path / "loop").symlink_to("loop")
    (tmp_path / "late.trace").write_text(trace.read_text().replace('"at_us":1000000', '"at_us":' + "9" * 400))

    ran = subprocess.run([sys.executable, "-m", "raftlab", *arguments], capture_output=True, text=True, cwd=tmp_path)

    assert ran.returncode == 2
    assert words in ran.stderr


def test_a_diagnosis_with_findings_says_that_its_trace_is_cut(tmp_path: Path) -> None:
    path = tmp_path / "a.trace"
    raftlab("run", "figure-8", "-o", str(path))
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:1000]))

    assert "The files are incomplete or damaged." in raftlab("diagnose", str(path), "--format", "markdown").stdout


@pytest.mark.parametrize("kind", ["TimerFired", "MessageSent"])
def test_a_trace_with_a_damaged_last_time_is_not_continued(kind: str, tmp_path: Path) -> None:
    path = tmp_path / "run.trace"
    raftlab("run", BUSY_CRASH, "--until", "1s", "-o", str(path))
    header, *lines = path.read_text().splitlines(keepends=True)
    last = next(it for it in reversed(range(len(lines))) if f'"kind":"{kind}"' in lines[it])
    lines[last] = re.sub(r'"at_us":\d+', '"at_us":300000000', lines[last], count=1)
    path.write_text("".join([header, *lines[: last + 1]]))

    with pytest.raises(RaftlabError, match="can't continue this trace"):
        Lane.forked(open_traces([str(path)]).timeline, last, "")


def test_a_deleted_working_folder_is_named_as_the_cause(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "gone").mkdir()
    monkeypatch.chdir(tmp_path / "gone")
    (tmp_path / "gone").rmdir()

    assert "current folder" in raftlab("run", "figure-8", "-o", "x.trace", code=2).stderr
    assert "current folder" not in raftlab("run", "figure-8", "-o", str(tmp_path / "no" / "x.trace"), code=2).stderr
