"""Starting and leaving in a real (pseudo-)terminal: sizes, no terminal at all, signals."""

from __future__ import annotations

import signal
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.tutor.library import lesson_names
from raftlab.tutor.progress import Progress
from tests.tui.screens import a_trace

pytest.importorskip("termios")
from tests.tui.terminal import ALTERNATE, MAIN, Terminal


@pytest.fixture
def trace(tmp_path: Path) -> Path:
    return a_trace(tmp_path)


def test_a_terminal_of_40x12_is_refused(trace: Path) -> None:
    terminal = Terminal(["debug", str(trace)], 40, 12)

    code = terminal.close()

    assert code == 2
    assert b"your terminal has 40x12 characters. `raftlab debug` needs at least 80x24" in terminal.output
    assert ALTERNATE not in terminal.output


def test_without_a_terminal_debug_names_what_works_without(trace: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "raftlab", "debug", str(trace)], stdin=subprocess.DEVNULL, capture_output=True, text=True
    )

    assert done.returncode == 2
    assert "needs a terminal" in done.stderr
    assert "raftlab events" in done.stderr
    assert done.stdout == ""


@pytest.mark.parametrize("arguments", [["learn", "1"], ["break"]])
@pytest.mark.parametrize(
    ("redirected", "term", "cause"),
    [
        ("stderr", "xterm", "its error output (`2>`) goes to"),
        ("stdout", "xterm", "its output goes to"),
        ("stdin", "xterm", "its input comes from"),
        ("", "dumb", "`TERM` is `dumb`"),
    ],
)
def test_without_a_terminal_the_error_names_the_cause(
    arguments: list[str], redirected: str, term: str, cause: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("stdin", "stdout", "stderr"):
        monkeypatch.setattr(sys, f"__{name}__", Mock(**{"isatty.return_value": name != redirected}))

    result = CliRunner(env={"TERM": term}).invoke(main, arguments)

    assert cause in f"{result.output} {result.exception}"


def test_without_a_terminal_debug_first_says_what_is_wrong_with_the_files(trace: Path) -> None:
    command = [sys.executable, "-m", "raftlab", "debug", str(trace), __file__]

    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)

    assert "Open the trace alone" in done.stderr


def test_without_a_terminal_learn_lists_the_course() -> None:
    done = subprocess.run(
        [sys.executable, "-m", "raftlab", "learn"], stdin=subprocess.DEVNULL, capture_output=True, text=True
    )

    assert done.returncode == 0
    assert "quorum-math" in done.stdout
    assert "The next lesson: raftlab learn why-logs" in done.stdout


@pytest.mark.soak
def test_after_the_whole_course_no_lesson_is_the_next_one() -> None:
    progress = Progress.open()
    for name in lesson_names():
        progress.finish_lesson(name)
    progress.save()

    done = subprocess.run(
        [sys.executable, "-m", "raftlab", "learn"], stdin=subprocess.DEVNULL, capture_output=True, text=True
    )

    assert "quorum-math" in done.stdout
    assert "The next lesson" not in done.stdout


@pytest.mark.parametrize("how", ["q", "ctrl-c", "SIGINT", "SIGTERM", "SIGQUIT"])
@pytest.mark.sample
def test_however_it_ends_the_terminal_is_given_back(trace: Path, how: str) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]

    if how == "q":
        terminal.type(b"q")
    elif how == "ctrl-c":
        terminal.type(b"\x03")
    else:
        terminal.process.send_signal(getattr(signal, how))
    terminal.read_until(MAIN)
    code = terminal.close()

    assert code == 0
    assert MAIN in terminal.output
    assert b"\x1b[?25h" in terminal.output, "the cursor is shown again"
    assert b"Traceback" not in terminal.output


@pytest.mark.sample
@pytest.mark.parametrize("typed", [b"\xe9", b"\x1b[M \xc8!"], ids=["a letter in Latin-1", "an old mouse click"])
def test_bytes_that_are_not_utf_8_do_no_harm(trace: Path, typed: bytes) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]

    terminal.type(typed + b"\x03")
    code = terminal.close()

    assert code == 0
    assert b"UnicodeDecodeError" not in terminal.output


@pytest.mark.soak
def test_a_pasted_log_line_with_colours_becomes_one_note(trace: Path) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]
    long = b"z" * 5000  # The terminal needs two reads for this.

    terminal.type(b"a\x1b[200~C1 \x1b[31mERROR\x1b[0m \x1b]0;title\x07" + long + b"\rquite\x1b\x1b[201~\r")
    assert terminal.read_until("✎".encode()), terminal.output[-2000:]
    terminal.type(b"\x03")
    terminal.close()

    assert f"C1 ERROR {long.decode()} quite" in " ".join(Path(f"{trace}.notes.yaml").read_text().split())


@pytest.mark.parametrize(("keys", "old"), [(b"a", ""), (b"aearlier\ra\x15", "earlier")])
def test_a_note_is_kept_if_raftlab_ends_while_you_type(trace: Path, keys: bytes, old: str) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]
    terminal.type(keys + b"unfinished")
    assert terminal.read_until(b"unfinished"), terminal.output[-2000:]

    terminal.type(b"\x03")
    terminal.close()

    assert all(it in Path(f"{trace}.notes.yaml").read_text() for it in (old, "unfinished"))


@pytest.mark.soak
def test_ctrl_c_works_after_a_paste_without_an_end_marker(trace: Path) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]
    terminal.type(b"a\x1b[200~lost end")
    assert terminal.read_until(b"Type a note"), terminal.output[-2000:]

    terminal.type(b"\x03")

    assert terminal.close() == 0


@pytest.mark.parametrize("how", ["SIGHUP", "closed"])
def test_a_terminal_that_hangs_up_ends_it(trace: Path, how: str) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]

    if how == "closed":
        terminal.hang_up()
    else:
        terminal.process.send_signal(signal.SIGHUP)
        assert terminal.read_until(MAIN), "the terminal is still there, and is given back"

    assert terminal.process.wait(10) == 129


@pytest.mark.soak
def test_a_lone_sigcont_does_not_leave_the_terminal_raw(trace: Path) -> None:
    script = "exec 3<&0; $0 -m raftlab debug $1 <&3 & trap 'kill -CONT $!' USR1; wait; wait; stty -a; echo finished"
    shell = Terminal(["-c", script, sys.executable, str(trace)], 100, 30, ["bash"])
    assert shell.read_until(b"A cluster of")
    shell.output = b""

    shell.process.send_signal(signal.SIGUSR1)
    assert shell.read_until(ALTERNATE)
    shell.read_for(1)
    shell.type(b"q")

    assert shell.read_until(b"finished")
    assert b" icanon" in shell.output
    shell.close()


@pytest.mark.sample
@pytest.mark.parametrize(
    "start", ["$0 -m raftlab debug $1", "($0 -m raftlab debug $1; exit)"], ids=["alone", "in make"]
)
def test_ctrl_z_goes_back_to_the_shell_and_fg_returns(trace: Path, start: str) -> None:
    script = f"set -m; {start}; echo stopped; read; fg"
    shell = Terminal(["-c", script, sys.executable, str(trace)], 100, 30, ["bash"])
    assert shell.read_until(b"A cluster of"), shell.output[-2000:]

    shell.type(b"\x1a")
    assert shell.read_until(MAIN)
    assert shell.read_until(b"stopped")
    assert MAIN in shell.output.partition(b"stopped")[0]
    shell.output = b""
    shell.type(b"\n")

    assert shell.read_until(b"A cluster of"), "everything is drawn again"
    shell.type(b"q")
    assert shell.read_until(MAIN)
    assert shell.close() == 0, shell.output[-3000:]


@pytest.mark.soak
def test_kill_ends_a_suspended_raftlab(trace: Path) -> None:
    script = "set -m; $0 -m raftlab debug $1; kill %1; wait -f %1; echo ended"
    shell = Terminal(["-c", script, sys.executable, str(trace)], 100, 30, ["bash"])
    assert shell.read_until(b"A cluster of"), shell.output[-2000:]

    shell.type(b"\x1a")

    assert shell.read_until(b"ended"), shell.output[-2000:]
    assert shell.close() == 0


def test_the_debugger_stays_and_says_so_if_somebody_changes_its_trace(trace: Path) -> None:
    terminal = Terminal(["debug", str(trace)], 100, 30)
    assert terminal.read_until(b"A cluster of"), terminal.output[-2000:]

    trace.write_text("something else")
    terminal.type(b"\x1b[F")
    is_told = terminal.read_until(b"the file has changed")
    is_open = MAIN not in terminal.output
    terminal.type(b"q")

    assert (is_told, is_open, terminal.close()) == (True, True, 0)


def test_a_trace_on_standard_input_leaves_the_keys_to_the_terminal() -> None:
    """Only the refusal can be tested without a controlling terminal: it must not hang, and not read for ever."""
    done = subprocess.run(
        [sys.executable, "-m", "raftlab", "debug", "-"], input="", capture_output=True, text=True, timeout=60
    )

    assert done.returncode == 2
