"""Random keys, words, clicks and window sizes in a real terminal: nothing that a person types may end raftlab.

    python -m tests.tui.random_keys --runs 20 --seed 1     (make soak runs it)

Each run follows from the seed and the run's number, so you can repeat one that fails: `--only NUMBER`.
"""

from __future__ import annotations

import argparse
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from random import Random

from raftlab.session.opening import open_scenario, scenario_names
from raftlab.trace import TraceHeader
from raftlab.tutor.library import lesson_names, open_lesson
from raftlab.tutor.progress import FILE, Progress
from tests.runs import write_trace
from tests.tui.screens import recorded
from tests.tui.terminal import RAFTLAB, Terminal

CHILD = """
import faulthandler, os, signal, sys, traceback
from textual.app import App

def tell(app, error, handle=App._handle_exception):
    with open("crash.txt", "a") as file:
        traceback.print_exception(error, file=file)
    handle(app, error)

App._handle_exception = tell
os.chdir(sys.argv.pop(1))
os.environ["RAFTLAB_STATE_DIR"] = os.getcwd()
faulthandler.register(signal.SIGUSR1, open("hang.txt", "w"))
from raftlab.cli import main
main()
"""
"""Runs raftlab in a folder of its own, and writes there why it crashed."""

ESCAPE = "\x1b"
KEYS = [
    *"\r\t \x7f\x10\x0b\x15\x17\x01\x1a", ESCAPE,
    *(ESCAPE + end for end in ("[A", "[B", "[C", "[D", "[H", "[F", "[5~", "[6~", "[Z", "OP", "[3~", "[1;5A", "[1;5B")),
    *"abcdefghijklmnoprstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789",
    *"/:?.,;[]{}()<>|&*+-_=!@#$%^~`'\"\\",
]  # fmt: skip
"""All but q, Ctrl-C and Ctrl-Q, which leave."""

PASTED = f"{ESCAPE}[200~{'9' * 5000}{ESCAPE}[201~"
"""What a terminal sends when somebody pastes a long number."""
ASKING = ["/", ":", "g", "b", "v", "l", "a", "m", "p", "K", ""]
"""Keys that open a field, into which one of these words goes."""
WORDS = [
    "term 99999999999999999999", "kind BecameLeader", "node n1", "n1.term > 1", "²", "--5", "-1", "5", "12", "1e999s",
    "0s", "9999999999999s", ":", "x=1", "a" * 500, "é漢\u202e", "if", "kind", "until", "100%", "n1..term", "(", "[n1",
    "nan", "inf", "1.5", "-0", "0x10", "1_000", "１２", PASTED, "n9", "[[n1]]", "crash n1", "*", "\\", "count()",
    "max()", "message AppendEntries if n1.term > 1", "invariant", "term", "text [", "5ms..6ms", "3-5", "get x",
    "s1.log", "len(leaders)", "[n.term for n in nodes]", "put x 1", "lease grant L1 10s",
]  # fmt: skip
SIZES = [(140, 45), (80, 24), (60, 20), (250, 80), (100, 16), (10, 3)]


def screen(chance: Random) -> tuple[list[str], str]:
    """Choose where a run begins: raftlab's arguments, and the keys that lead to the screen."""
    return chance.choice(
        [
            ([], ""),
            (["learn", chance.choice(lesson_names())], ""),
            (["debug", "run.trace"], ""),
            ([], "w" + chance.choice(scenario_names()) + "\r"),
        ]
    )


def press(terminal: Terminal, chance: Random) -> str:
    """Press a key, type a word into a field, click, or change the window's size. Return what was done."""
    kind = chance.random()
    if kind < 0.03:
        columns, rows = chance.choice(SIZES)
        terminal.resize(columns, rows)
        return f"<{columns}x{rows}>"
    if kind < 0.1:
        place = f"{chance.randint(1, 140)};{chance.randint(1, 45)}"
        keys = f"{ESCAPE}[<{chance.choice([0, 0, 0, 2, 64, 65])};{place}M{ESCAPE}[<0;{place}m"
    elif kind < 0.28:
        keys = chance.choice(ASKING) + chance.choice(WORDS) + chance.choice(["\r", "\r", "\r\r", ESCAPE])
    else:
        keys = chance.choice(KEYS)
    terminal.type(keys.encode())
    return keys


def run(seed: int, number: int, presses: int, gap_s: float) -> str:
    """Play one run. Return what went wrong, or "" if nothing did."""
    chance = Random(f"{seed} {number}")
    arguments, opening = screen(chance)
    done, place = [opening], ""
    with tempfile.TemporaryDirectory(prefix="keys-") as name:
        folder = Path(name)
        if arguments[:1] == ["learn"]:
            step = chance.choice(open_lesson(arguments[1])[0].steps).id
            Progress(folder / FILE).move_to(arguments[1], step)
            place = f", from the step {step}"
        write_trace(folder / "run.trace", recorded(), TraceHeader.of(open_scenario("leader-crash")))
        terminal = Terminal([name, *arguments], *SIZES[0], [RAFTLAB[0], "-c", CHILD])
        terminal.read_until(b"raftlab")
        terminal.read_for(0.5)
        terminal.type(opening.encode())
        for _ in range(presses):
            terminal.read_for(gap_s)
            if terminal.process.poll() is not None:
                break
            done.append(press(terminal, chance))
        terminal.process.terminate()
        try:
            code = terminal.close()
        except subprocess.TimeoutExpired:
            terminal.process.send_signal(signal.SIGUSR1)
            terminal.read_for(1.0)
            terminal.process.kill()
            code = None
        crash = folder / "crash.txt"
        problem = crash.read_text()[-3000:] if crash.exists() else ""
        if code is None:
            problem += f"it hangs:\n{(folder / 'hang.txt').read_text()}"
        if code and not problem:
            problem = f"exit code {code}: {terminal.output.decode(errors='replace')}"
    what = f"run {number} of seed {seed}: raftlab {' '.join(arguments)}{place}"
    return f"{what}\nlast keys: {[it[:60] for it in done[-12:]]}\n{problem}" if problem else ""


def main() -> int:
    """Play the runs. Return 1 if one of them failed."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else "")
    parser.add_argument("--runs", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", type=int, help="play this run alone")
    parser.add_argument("--presses", type=int, default=150, help="in each run")
    parser.add_argument("--gap", type=float, default=0.09, help="seconds between two of them, as a person types")
    chosen = parser.parse_args()
    numbers = range(chosen.runs) if chosen.only is None else [chosen.only]
    failures = 0
    for number in numbers:
        problem = run(chosen.seed, number, chosen.presses, chosen.gap)
        if problem:
            failures += 1
            print(problem, flush=True)
    print(f"{len(numbers)} runs of random keys, seed {chosen.seed}: {failures} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
