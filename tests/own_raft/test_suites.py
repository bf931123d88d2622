"""Exit code 0 doesn't prove that a test has passed. These tests run Go and pytest."""

import shutil
import sys
from pathlib import Path

import pytest

from raftlab.own_raft.runs import run_tests
from raftlab.own_raft.suites import find_tests, reported_result

GO = """package a
import ("fmt"; "os"; "testing")
func init() { fmt.Println("Testing"); fmt.Println("TestInvented") }
func TestOk(t *testing.T) { fmt.Print("no new line    ") }
func TestExit(t *testing.T) { t.Error("no leader"); os.Exit(0) }
func TestSkip(t *testing.T) { t.Run("a", func(*testing.T) {}); t.Skip("round 1 passed") }
func TestParts(t *testing.T) { t.Run("a", func(*testing.T) {}); t.Run("b", func(t *testing.T) { t.Fail() }) }
"""
PYTHON = """import atexit, os, pytest
atexit.register(print, "noise\\n" * 2000)
def test_ok(): print("\\n3 skipped heartbeats in 0.5s")
def test_exit(): print("step 1 passed", flush=True); os._exit(0)
def test_skip(): pytest.skip()
def test_expected(): pytest.xfail()
"""


@pytest.fixture(autouse=True)
def _in_a_students_folder(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    for name, text in {"go.mod": "module a", "a_test.go": GO, "test_a.py": PYTHON}.items():
        Path(name).write_text(text)


def results(command: list[str], *names: str) -> str:
    tests = find_tests(command, names, Path.cwd())
    return ", ".join(f"{it.test.rpartition('::')[2]} {it.result}" for it in run_tests(tests, 1, 1, 200, Path.cwd()))


@pytest.mark.skipif(not shutil.which("go"), reason="Go is not installed")
@pytest.mark.parametrize(
    ("pattern", "names", "expected"),
    [
        ("Exit|Skip", "", "TestInvented skipped, TestExit failed, TestSkip skipped"),
        ("Parts/(a|(c))|Ok", "", "TestInvented skipped, TestParts passed, TestOk passed"),
        ("Parts/b|Parts/a", "", "TestInvented skipped, TestParts failed"),
        ("{}$", "Skip Typo Parts/typo", "Skip skipped, Typo skipped, Parts/typo skipped"),
    ],
)
def test_go_must_run_a_test_to_its_end(pattern: str, names: str, expected: str) -> None:
    assert results(["go", "test", "-vet=off", "-json", "-run", pattern], *names.split()) == expected


def test_pytest_must_run_a_test_to_its_end() -> None:
    command = [sys.executable, "-m", "pytest", "-qq", "-s"]

    assert results(command) == "test_ok passed, test_exit failed, test_skip skipped, test_expected skipped"
    assert results([*command, "-k", "{}"], "skip") == "skip skipped"


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("running 1 test\ntest result: ok. 1 passed; 0 failed\nrunning 0 tests\ntest result: ok. 0 passed;", "passed"),
        ("running 0 tests\ntest result: ok. 0 passed; 0 failed", "skipped"),
        pytest.param("1" * 1_000_000, "passed", id="digits"),
        ("my own test program says nothing about its result", "passed"),
    ],
)
def test_the_results_of_cargo_and_of_unknown_programs(output: str, expected: str) -> None:
    assert reported_result("a", output) == expected


@pytest.mark.parametrize("names", [(), ("TestOk",)])
def test_go_uses_no_cached_result(names: tuple[str, ...], monkeypatch) -> None:
    monkeypatch.setattr("raftlab.own_raft.suites._output", lambda *_: "TestOk")

    assert "-test.count=1" in find_tests(["go", "test", "-run", "{}", "./..."], names, Path.cwd())["TestOk"]


def test_an_option_of_pytest_keeps_its_file() -> None:
    assert results([sys.executable, "-u", "-m", "pytest", "-k", "test_ok", "--junit-xml", "a.xml"]) == "test_ok passed"


def test_pytest_finds_a_test_outside_the_current_folder(monkeypatch) -> None:
    (file,) = Path.cwd().glob("test_*.py")
    Path("below").mkdir()
    monkeypatch.chdir("below")

    assert results([sys.executable, "-m", "pytest", f"../{file.name}", "-k", "test_ok"]) == "test_ok passed"


def test_an_ignored_rust_test_does_not_hide_a_test_with_the_same_name(monkeypatch) -> None:
    monkeypatch.setattr("raftlab.own_raft.suites._output", lambda it, _: "a: test\n" * (1 if "--ignored" in it else 2))

    assert list(find_tests(["cargo", "--offline", "test"], (), Path.cwd())) == ["a"]


def test_an_early_exit_is_explained() -> None:
    (run,) = run_tests({"a": ["echo", "=== RUN   TestA"]}, 1, 1, 200, Path.cwd())

    assert "before the test reported" in run.output


def test_a_print_without_a_new_line_hides_no_go_test(monkeypatch) -> None:
    monkeypatch.setattr("raftlab.own_raft.suites._output", lambda *_: "seed 1TestA\nTestOfTestB\nBenchmarkTestC")

    assert list(find_tests(["go", "test", "./..."], (), Path.cwd())) == ["TestA", "TestOfTestB"]


def test_go_writes_the_name_of_a_subtest_without_spaces() -> None:
    assert reported_result("TestA/^not yet", "--- PASS: TestA (0s)\n    --- SKIP: TestA/not_yet (0s)") == "skipped"
