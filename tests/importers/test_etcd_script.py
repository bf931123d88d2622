"""An interaction script is imported by running it."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from raftlab.core.errors import TraceError
from raftlab.core.events import BecameLeader, MessageSent, SourceNoted
from raftlab.dialect import run_script
from raftlab.importers import read
from tests.dialect.scripts import ELECTION, FILES
from tests.importers.lines import write
from tests.importers.looking import of
from tests.importers.mutating import check_account, check_events
from tests.importers.recordings import SHARED

START = "log-level none\n----\nok\n\nadd-nodes 2 voters=(1,2) index=2\n----\nok\n\n"


@pytest.mark.sample
@pytest.mark.parametrize("path", [*FILES, *sorted(SHARED.glob("third-party/etcd-raft/*.txt"))], ids=lambda it: it.stem)
def test_the_trace_is_the_run_of_the_script(path: Path) -> None:
    run = run_script(path.read_text(), str(path))

    imported = read([path])

    assert tuple(imported.events) == run.events
    assert tuple(origin.line for origin in imported.origins if origin) == run.lines[1:]
    assert (imported.nodes, imported.unit) == (run.nodes, "step")
    check_account(imported)
    check_events(imported)


def test_the_trace_ends_before_a_command_that_differs(tmp_path: Path) -> None:
    line = ELECTION.partition("became leader at term 1")[0].count("\n") + 1
    text = ELECTION.replace("became leader at term 1", "became leader at term 7") + "\ncampaign 9\n----\nok\n"

    imported = read([write(tmp_path / "script.txt", text)])

    last, origin = imported.events[-1], imported.origins[-1]
    assert isinstance(last, SourceNoted)
    assert f"at line {line} (raftlab has: " in last.text
    assert origin is not None
    assert origin.line == line
    assert not of(imported, BecameLeader)
    assert re.search(rf"\b{len(text.splitlines()) - line} lines? \(not read, because ", imported.files[0].reasons())
    check_account(imported)


def test_commands_that_print_nothing_have_their_messages(tmp_path: Path) -> None:
    imported = read([write(tmp_path / "script.txt", START, "campaign 1\nstabilize\n----\nok\n")])

    assert of(imported, MessageSent, "2")


@pytest.mark.parametrize("command", ["dance 1", "add-nodes 51", "tick 1 1001"])
def test_the_trace_ends_at_a_command_that_raftlab_cannot_run(command: str, tmp_path: Path) -> None:
    imported = read([write(tmp_path / "script.txt", START, f"{command}\n----\nok\n")])

    assert "at line 9 (raftlab " in str(imported.events[-1])


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("log-level info\n----\nok\n", "creates no nodes"),
        ("add-nodes 1\n----\nok\n", "can't follow the script at line 3"),
        ("add-nodes 1 voters=(a) index=2\n----\nok\n", "write the nodes as numbers"),
        (f"{START}propose\n----\nok\n", "this command needs 1 node"),
    ],
)
def test_a_wrong_script_gets_a_message(text: str, message: str, tmp_path: Path) -> None:
    with pytest.raises(TraceError, match=message):
        read([write(tmp_path / "script.txt", text)])


def test_first_logs_that_contradict_each_other_end_the_trace(tmp_path: Path) -> None:
    commands = "add-nodes 1 voters=(1,2,3) index=2\n" * 2 + "add-nodes 1 voters=(1,2,3) index=10\n----\nok\n\n"
    run = "campaign 1\nstabilize\npropose 1 x\nstabilize\n----\nok\n"

    imported = read([write(tmp_path / "script.txt", "log-level none\n", commands, run)])

    assert "raftlab can't continue" in str(imported.events[-1])


@pytest.mark.parametrize("change", ["rtrue", "r1 r2"])
def test_an_impossible_change_that_a_follower_forwards_ends_the_trace(change: str, tmp_path: Path) -> None:
    commands = ["log-level none", "add-nodes 2 voters=(1,2) index=2", "campaign 1", "stabilize"]
    commands += [f"propose-conf-change 2\n{change}", "stabilize"]

    imported = read([write(tmp_path / "script.txt", *(f"{command}\n----\nok\n\n" for command in commands))])

    assert "raftlab can't continue" in str(imported.events[-1])
