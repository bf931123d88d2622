"""Make a separate command for each test, because two clusters in one recording can seem to break rules."""

from __future__ import annotations

import os
import re
import shlex
import time
from contextlib import ExitStack
from itertools import chain, pairwise
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.files.walking import paths_below
from raftlab.language import tr
from raftlab.own_raft.processes import Process, last_lines
from raftlab.signals import without_signals

Tests = dict[str, list[str]]
"""Maps the name of each test to the command that runs it."""

_BUILD_TIMEOUT_S: Final = 600
_NO_CACHE: Final = "-test.count=1"  # Otherwise Go can repeat an earlier result, without running the test.
_PYTEST_OPTIONS_WITH_A_VALUE: Final = (
    "-c", "-k", "-m", "-p", "--ignore", "--deselect", "--rootdir", "--basetemp", "--junitxml", "--log-file", "--cov",
)  # fmt: skip
_PYTEST_SUMMARY: Final = re.compile(r"(?m)^(?:=+ )?\d+ (x?passed|skipped|xfailed|deselected)(, [\w, ]+)? in [\d.]+s")
_LISTED_GO_TEST: Final = re.compile(r"(?m)^(?!Benchmark|Example|Fuzz).*?(Test(?![a-z])\w{0,200})$")
"""The user's code can print something before the first name, in the same line."""
_NO_GO_TEST: Final = "testing: warning: no tests to run"  # not translated
_PORTS_OR_FILES: Final = re.compile(
    rb'(?i:socket|localhost|sqlite|\bport\b)|127\.0\.0\.1|"net["/]|\b(net|fs)::|\bopen\(|write_(text|bytes)'
    rb"|os\.Create\(|OpenFile|WriteFile|\.Open\("
)
_STARTS_PROGRAMS: Final = re.compile(rb"subprocess|pexpect|os\.(system|popen|exec|\w*spawn)|os/exec|\bCommand::")


def find_tests(command: list[str], names: tuple[str, ...], scratch: Path) -> Tests:
    """Return the tests of a command, or raise RaftlabError if it has none. An unknown command counts as one test."""
    start = [Path(it).name for it in command[: 4 if command[2:3] == ["-m"] else 3]]
    if start[:2] == ["go", "test"]:
        command = [it for it in command if it != "-json"]  # raftlab reads the plain output.
    options = []
    if "pytest" in start and "--" not in command and not any(it.startswith(("-v", "--verbos")) for it in command):
        options = ["--verbosity=0"]  # With `-qq`, pytest doesn't say whether it has skipped a test.
    if names:
        if start[:2] == ["go", "test"]:
            options = [_NO_CACHE, "-test.v"]
        tests = {name: [it.replace("{}", name) for it in command] for name in names}
    elif start[:2] == ["go", "test"]:
        tests = _go(command, scratch)
    elif [it for it in start if not it.startswith(("-", "+"))][:2] == ["cargo", "test"]:
        tests = _cargo(command, scratch)
    elif "pytest" in start:
        tests = _pytest(command, start.index("pytest") + 1, scratch)
    else:
        program = start[-1] if start[1:2] == ["-m"] else start[0]
        scripts = [Path(it).stem for it in command[1:] or command if os.path.isfile(it)]
        tests = {scripts[-1] if scripts else program: command}  # `python my_test.py` gets the name "my_test".
    if not tests:
        raise RaftlabError(
            tr("`{command}` finds no test. Check the folder and the names of the tests", command=shlex.join(command))
        )
    return {name: [*words, *options] for name, words in tests.items()}


def reported_result(name: str, output: str) -> str:
    """Return the result of a command with exit code 0. Its test can be skipped or missing, or can call `exit(0)`."""
    plain = re.sub(r"\x1b\[[\d;]*m", "", output)
    return _go_result(name, plain) or _cargo_result(plain) or _pytest_result(plain) or "passed"


def _go_result(name: str, output: str) -> str:
    name = name.replace("^", "").replace(" ", "_")  # Go prints the name in this form.
    lacks_subtest = re.search(rf"--- PASS: \S+ \S+\n{_NO_GO_TEST}", output)
    if lacks_subtest or f"--- SKIP: {name} (" in output:
        return "skipped"
    results = re.findall(r"--- (PASS|SKIP): [^/\s]+ \(", output)  # Only the name of a subtest has a "/".
    if results or _NO_GO_TEST in output:
        return "passed" if "PASS" in results else "skipped"
    has_started = re.search(r"(?m)^=== RUN +Test", output)
    return "failed" if has_started else ""


def _cargo_result(output: str) -> str:
    if counts := re.findall(r"(?m)^test result: ok\. (\d+) passed", output):  # not translated
        return "skipped" if {*counts} == {"0"} else "passed"
    return ""


def _pytest_result(output: str) -> str:
    if summaries := _PYTEST_SUMMARY.findall(output):
        return "passed" if "passed" in "".join(summaries[-1]) else "skipped"
    has_started = re.search(r"(?m)^=+ test session starts", output)  # not translated
    has_plugins_summary = re.search(r"(?m)^Results \([\d.]+s\)", output)
    return "failed" if has_started and not has_plugins_summary else ""


def why_not_together(command: list[str]) -> str:
    """Return why tests perhaps can't run in parallel, or "". The code in this folder must use no ports and no files."""
    unknown = tr("raftlab can't tell whether your tests share ports or files.")
    if not re.fullmatch(r"go|cargo|pytest|python[\d.]*", Path(command[0]).name):
        return unknown
    code: list[Path] = []
    for number, (folder, folders, files) in enumerate(os.walk(".")):
        folders[:] = [it for it in folders if not it.startswith(".") and it not in ("target", "venv", "raftlab-runs")]
        code += [Path(folder, it) for it in files if it.endswith((".go", ".py", ".rs")) and "raftlab" not in it]
        if number + len(code) > 1000:
            return unknown
    suffix = {"go": ".go", "cargo": ".rs"}.get(Path(command[0]).name, ".py")
    own = [it for it in code if it.suffix == suffix and it.is_file()]
    if not any(_STARTS_PROGRAMS.search(it.read_bytes()) for it in own):
        code = own  # Otherwise a test can start nodes that are written in another language.
    if file := next((it for it in sorted(code) if it.is_file() and _PORTS_OR_FILES.search(it.read_bytes())), None):
        return tr(
            "{file} seems to open ports or files, and raftlab can't tell whether your tests use this code.", file=file
        )
    return "" if code else unknown


def _go(command: list[str], scratch: Path) -> Tests:
    flags, others, words = {"run": "."}, [], iter(command[2:])
    for word in words:
        if found := re.fullmatch(r"--?(?:test\.)?(run|count)(?:=(.*))?", word):
            flags[found[1]] = next(words, "") if found[2] is None else found[2]
        else:
            others.append(word)
    start = [*command[:2], _NO_CACHE]
    if set(others) <= {"-race", "-v", "-vet=off", "."}:  # With these options, one build serves all runs.
        start = [str(scratch / "tests")]
        _output([*command[:2], "-c", "-o", *start, *others], scratch)
        others = ["-test.paniconexit0"]  # `go test` adds this option, too.
        if not os.path.exists(start[0]):
            return {}
    filters: dict[str, list[str]] = {}
    for choice in _alternatives(flags["run"]):
        pattern, slash, subtests = choice.partition("/")
        listed = _output([*start, f"-test.list={pattern or '.'}", *others], scratch)
        for name in _LISTED_GO_TEST.findall(listed):
            filters.setdefault(name, []).append(f"^{name}${slash}{subtests}")
    return {name: [*start, "-test.run=" + "|".join(each), "-test.v", *others] for name, each in filters.items()}


def _alternatives(pattern: str) -> list[str]:
    """Split a filter with subtests, such as `A/one|B`, at each `|` outside brackets. Go does the same."""
    parts: list[str] = []
    for part in pattern.split("|") if "/" in pattern else [pattern]:
        if parts and sum(map(parts[-1].count, "([")) > sum(map(parts[-1].count, ")]")):
            parts[-1] += "|" + part
        else:
            parts.append(part)
    return parts


def _cargo(command: list[str], scratch: Path) -> Tests:
    start = command if "--" in command else [*command, "--"]
    names = re.findall(r"(?m)^(\S+): test$", _output([*start, "--list"], scratch))
    if not {"--ignored", "--include-ignored"} & set(start):  # An ignored test doesn't run, so it would seem to pass.
        ignored = _output([*start, "--list", "--ignored"], scratch).splitlines()
        names = [it for it in names if names.count(it) > ignored.count(f"{it}: test")]  # not translated
    exact = [it for it in start if it != "--exact"] + ["--exact"]
    # The user's filter can be the exact name of another test. Cargo would run that test too, so we skip it.
    return {name: [*exact, name, *(f"--skip={it}" for it in names if it != name and it in command)] for name in names}


def _pytest(command: list[str], first_argument: int, scratch: Path) -> Tests:
    options, paths = [], [os.getcwd()]
    for before, word in pairwise(command[first_argument - 1 :]):
        if before not in _PYTEST_OPTIONS_WITH_A_VALUE and _has_python_code(path := word.partition("::")[0]):
            paths.append(os.path.abspath(path))
        else:
            options.append(word)
    root = os.path.commonpath(paths)  # pytest names a test's file only if this file is below the root.
    listed = _output([*command, "--collect-only", "--verbosity=-1", f"--rootdir={root}"], scratch)
    names = (os.path.relpath(Path(root, file)) + test for file, test in re.findall(r"(?m)^(\S.*?\.py)(::.+)$", listed))
    # Put the test's name first. Otherwise pytest could read the name as an option's value, and run all tests.
    return {name: [*command[:first_argument], name, *options] for name in names}


def _has_python_code(path: str) -> bool:
    return os.path.exists(path) and any(it.suffix == ".py" for it in chain([Path(path)], paths_below(Path(path))))


def _output(command: list[str], scratch: Path) -> str:
    output = scratch / "output"
    with ExitStack() as stack:
        with without_signals():
            process = Process(command, output, _BUILD_TIMEOUT_S)
            stack.callback(process.stop)
        while not (result := process.result()):
            time.sleep(0.02)
    if result != "passed":
        raise RaftlabError(
            tr(
                "the tests don't start. First check whether your command works without raftlab:\n{output}",
                output=last_lines(output),
            )
        )
    return output.read_text(encoding="utf-8", errors="replace")
