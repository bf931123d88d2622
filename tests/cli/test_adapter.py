"""The same steps give the same recording in each language."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.content import RECORDERS
from raftlab.own_raft.answer import check

PROGRAMS = Path(__file__).parents[1] / "data" / "recorders"
BUILD_AND_RUN = {
    "go": (["go", "test", "-vet=off", "-c", "-o", "node"], ["./node", "-test.run=Steps"]),
    "python": ([sys.executable, "-V"], [sys.executable, "node.py"]),
    "rust": (["rustc", "--edition=2021", "-Dwarnings", "node.rs"], ["./node"]),
    "java": (["javac", "-J-XX:TieredStopAtLevel=1", "-d", ".", "Node.java", "Raftlab.java"], ["java", "node.Node"]),
}


@pytest.mark.parametrize("language", RECORDERS)
def test_a_recorder_writes_only_changes_and_only_when_it_is_on(language, tmp_path, monkeypatch) -> None:
    build, run = BUILD_AND_RUN[language]
    version = [build[0], "version" if language == "go" else "--version"]
    if not shutil.which(build[0]) or subprocess.run(version, capture_output=True).returncode:
        pytest.skip(f"{build[0]} is not installed")
    monkeypatch.chdir(shutil.copytree(PROGRAMS, tmp_path / "code"))
    Path(RECORDERS[language]).write_text(CliRunner().invoke(main, ["adapter", language]).stdout)
    subprocess.run(build, check=True)

    subprocess.run(run, check=True)
    subprocess.run(run, check=True, env={**os.environ, "RAFTLAB": "out.jsonl"})

    lines = [json.loads(line) for line in Path("out.jsonl").read_bytes().splitlines()]
    assert [it["n"] for it in lines] == [1, 2, 3, 4, 5, 6]
    text = 'x="é"!'
    assert {(it["node"], it["term"], it["role"], it["boot"]) for it in lines} == {
        ("S1", 2, "follower", lines[0]["boot"])
    }
    assert [(it["vote"], it["first"], it["last"], it["unsaved"], it["log"]) for it in lines] == [
        ("S2", 1, 3, None, [[1, 1, text], [2, 1, text], [3, 2, text]]),
        ("S2", 1, 3, False, [[2, 2, text], [3, 2, text]]),
        ("S2", 2, 3, False, []),
        (None, 2, 2, True, []),
        (None, 2, 3, True, [[3, 2, text]]),
        (None, 3, 4, True, [[3, 2, "moved"], [4, 2, "moved"]]),  # The term of entry 3 stays the same.
    ]


@pytest.mark.skipif(not shutil.which("go"), reason="go is not installed")
@pytest.mark.parametrize(
    ("command", "text"),
    [
        (b"nil", b"nil"),
        (b"func() interface{} { m := map[int]interface{}{}; m[0], m[1] = m, m; return m }()", b"_"),
        (b"func() interface{} { s := []interface{}{0}; s[0] = s; return &struct{ s interface{} }{s} }()", b"_"),
    ],
)
def test_go_records_a_missing_or_endless_command(tmp_path, monkeypatch, command, text) -> None:
    monkeypatch.chdir(shutil.copytree(PROGRAMS, tmp_path / "code"))
    Path("raftlab.go").write_text(CliRunner().invoke(main, ["adapter", "go"]).stdout)
    Path("node_test.go").write_bytes(Path("node_test.go").read_bytes().replace('`x="é"!`'.encode(), command, 1))

    subprocess.run(["go", "test", "-vet=off", "-run=Steps"], check=True, env={**os.environ, "RAFTLAB": "out.jsonl"})

    assert b'[1,1,"%s"]' % text in Path("out.jsonl").read_bytes()


@pytest.mark.parametrize(
    ("language", "run"), [("go", ["go", "test", "-run"]), ("python", [sys.executable, "commands.py"])]
)
def test_a_command_is_the_same_after_json_or_gob_unless_a_value_changes(tmp_path, monkeypatch, language, run) -> None:
    if not shutil.which(run[0]):
        pytest.skip(f"{run[0]} is not installed")
    monkeypatch.chdir(shutil.copytree(PROGRAMS.with_name("commands"), tmp_path / "code"))
    Path(RECORDERS[language]).write_text(CliRunner().invoke(main, ["adapter", language]).stdout)

    own = {"go": ("LostInnerField", "OtherAmount"), "python": ("OtherClass", "OtherFunction", "OtherBytes", "Empty")}
    for test in ("Same", "OtherValue", "LostField", *own[language]):
        subprocess.run([*run, test], check=True, env={**os.environ, "RAFTLAB": f"{test}.jsonl"})

        assert ("Log Matching" in [it.invariant for it in check(f"{test}.jsonl").broken]) == (test != "Same"), test
    assert language == "go" or '"vote": "(\'host\', 0)"' in Path("Same.jsonl").read_text("utf-8")


@pytest.mark.parametrize(("command", "choice"), [("adapter", "rust"), ("etcd bench", "article")])
def test_a_wrong_choice_lists_the_right_ones_once(command: str, choice: str) -> None:
    assert CliRunner().invoke(main, [*command.split(), "c"]).output.count(choice) == 1
