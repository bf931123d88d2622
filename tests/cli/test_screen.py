"""What a terminal gets: no text of a file can command it, and every terminal and reader is good enough."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from raftlab.cli import COMMANDS
from raftlab.core import events as e
from raftlab.core.log import Entry
from raftlab.core.screen_text import screen_text
from raftlab.trace.codec import TraceHeader
from raftlab.trace.writer import TraceWriter
from tests.cli.test_contract import LOGS, raftlab

HOSTILE = "\x1b[2J\x1b]0;mine\x07\x9b31m\u202eevil\u2066\x7f\r\nn1 leads"


def is_harmless(text: str) -> bool:
    return all(letter == "\n" or letter.isprintable() for letter in text)


@pytest.fixture(scope="module")
def hostile(tmp_path_factory: pytest.TempPathFactory) -> str:
    """A trace whose every text would command a terminal."""
    path = tmp_path_factory.mktemp("screen") / "hostile.trace"
    name = "n\x1b[1m"
    with TraceWriter(path, TraceHeader(1, nodes=(name, "n2"))) as writer:
        writer.append(e.EntryAppended(0, name, None, "7.2", entry=Entry(1, 1, "normal", HOSTILE)))
        writer.append(e.SourceNoted(1, name, 0, None, text=HOSTILE))
        writer.append(e.InvariantBroken(2, name, 0, None, invariant=HOSTILE, text=HOSTILE))
    return str(path)


@pytest.mark.parametrize(
    ("arguments", "code"),
    [
        (["events"], 0),
        (["why", "--event", "1"], 0),
        (["state"], 0),
        (["diagnose"], 1),
        (["diagnose", "--format", "markdown"], 1),
        (["events", "--node", "n9"], 2),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_text_of_a_trace_cannot_command_the_terminal(hostile: str, arguments: list[str], code: int) -> None:
    said = raftlab(arguments[0], hostile, *arguments[1:], code=code)

    assert is_harmless(said.stdout + said.stderr)
    assert "␛[" in said.stdout + said.stderr


def test_an_error_that_quotes_a_file_is_clean(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text('nodes: 3\n"\\e[2J\\u202e": 1\n', encoding="utf-8")

    assert is_harmless(raftlab("run", str(path), code=2).stderr)


def test_one_event_is_one_line_whatever_it_says(hostile: str) -> None:
    assert len(raftlab("events", hostile).stdout.splitlines()) == 3


def test_json_is_exact(hostile: str) -> None:
    found = [json.loads(line) for line in raftlab("events", hostile, "--format", "json").stdout.split("\n") if line]

    assert HOSTILE in found[1]["text"]


def test_clean_text_is_as_long_as_before() -> None:
    assert screen_text("a\x1bb\tc\x85\u202e") == "a␛b c��"
    assert screen_text("Grüße → 日本語 · ●") == "Grüße → 日本語 · ●"


def test_all_text_leaves_through_one_function() -> None:
    sources = (Path(__file__).parents[2] / "raftlab" / "cli").rglob("*.py")

    assert [path.name for path in sources if "click.echo(" in path.read_text("utf-8")] == ["output.py"]


def start(*arguments: str, **more: str) -> subprocess.Popen[bytes]:
    command = [sys.executable, "-m", "raftlab", *arguments]
    # Whoever starts the tests in the background has turned Ctrl+C off for all their children.
    return subprocess.Popen(
        command, env={**os.environ, **more}, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )  # fmt: skip


@pytest.mark.parametrize("arguments", [[], ["--help"], ["rules"], ["scenarios"], ["lessons"], ["diagnose", *LOGS]])
@pytest.mark.parametrize("encoding", ["latin-1", "ascii"])
@pytest.mark.sample
def test_a_terminal_without_unicode_gets_plain_letters(arguments: list[str], encoding: str, tmp_path: Path) -> None:
    ran = start(*arguments, PYTHONIOENCODING=encoding, RAFTLAB_STATE_DIR=str(tmp_path))
    output, errors = ran.communicate()

    assert (ran.returncode, errors) == (0, b"")
    assert output


def test_json_is_utf_8_on_every_terminal(hostile: str) -> None:
    output, _ = start("events", hostile, "--format", "json", PYTHONIOENCODING="latin-1").communicate()

    assert HOSTILE in json.loads(output.decode("utf-8").split("\n")[1])["text"]


@pytest.mark.parametrize("name", [None, *COMMANDS])
@pytest.mark.sample
def test_a_reader_who_leaves_during_the_help_is_no_error(name: str | None) -> None:
    ran = start(*([name] if name else []), "--help")
    assert ran.stdout is not None
    assert ran.stderr is not None
    ran.stdout.close()

    assert ran.stderr.read() == b""
    assert ran.wait() in (0, 1)


@pytest.mark.parametrize(
    "arguments",
    [
        ["run", "figure-8", "--off", "commit-old-term-by-counting"],
        ["diagnose", *LOGS],
        ["check", "--", "false"],
        ["explore", "--off", "vote-twice"],
        ["soak", "--runs", "1", "--jobs", "1"],
        ["import", *LOGS, "-o", "-"],
        ["lessons", "--check", "quorum-math"],
    ],
    ids=lambda it: it[0],
)
@pytest.mark.sample
def test_a_closed_pipe_does_not_look_like_a_good_verdict(
    arguments: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    reader, writer = os.pipe()
    os.close(reader)

    ran = subprocess.run([sys.executable, "-m", "raftlab", *arguments], stdout=writer, stderr=subprocess.PIPE)

    os.close(writer)
    assert (ran.returncode, ran.stderr) == (141, b"")


@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, 130), (signal.SIGTERM, 143)])
def test_a_signal_ends_a_command_without_a_traceback(number: signal.Signals, code: int) -> None:
    ran = start("run", "leader-crash", "--until", "9h", "-o", "-")
    assert ran.stdout is not None
    ran.stdout.read(1)  # it is running now
    ran.send_signal(number)

    assert ran.communicate()[1] == b""
    assert ran.returncode == code


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="this system has no disk that is always full")
def test_output_to_a_full_disk_is_one_message() -> None:
    with open("/dev/full", "wb") as full:
        command = [sys.executable, "-m", "raftlab", "rules"]
        ran = subprocess.run(command, stdout=full, stderr=subprocess.PIPE, text=True)

    assert (ran.returncode, ran.stderr) == (2, "raftlab: the disk is full: free some space, or write to another disk\n")


def test_an_extra_argument_cannot_command_the_terminal() -> None:
    output = raftlab("rules", HOSTILE, code=2).output

    assert "mine" in output
    assert is_harmless(output)
