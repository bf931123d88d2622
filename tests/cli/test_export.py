"""`raftlab export`: forms by ending, ranges, and files that are whole or not there at all."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from raftlab.content import data_path
from tests.cli.test_contract import LOGS, document, raftlab
from tests.runs import BUSY_CRASH


@pytest.fixture(scope="module")
def trace(tmp_path_factory: pytest.TempPathFactory) -> str:
    path = tmp_path_factory.mktemp("export") / "run.trace"
    raftlab("run", BUSY_CRASH, "-o", str(path), "--until", "3s")
    return str(path)


@pytest.mark.parametrize(
    ("ending", "start"),
    [
        (".mmd", "sequenceDiagram\n"),
        (".svg", "<"),
        (".shiviz", r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)"),
        (".json", '{"generator":"raftlab","source":"raftlab"'),
        (".html", "<!doctype html>"),
    ],
)
def test_the_ending_says_what_to_write(trace: str, tmp_path: Path, ending: str, start: str) -> None:
    path = tmp_path / f"story{ending}"
    said = raftlab("export", trace, "-o", str(path), "--from", "1300", "--to", "1420").stdout

    assert said == f"events 1300 to 1420 written to {path}\n"
    assert path.read_text("utf-8").startswith(start)
    assert os.listdir(tmp_path) == [path.name]


@pytest.mark.parametrize("name", ["figure-8", str(data_path("lessons", "scenarios", "figure-8.yaml"))])
def test_a_scenario_is_exported_with_its_own_story(tmp_path: Path, name: str) -> None:
    path = tmp_path / "story.html"
    raftlab("export", name, "-o", str(path))

    assert "The partition moves." in path.read_text("utf-8"), "a beat that this scenario's author wrote"


@pytest.mark.parametrize("ending", [".mmd", ".svg", ".shiviz", ".json", ".html"])
def test_real_logs_are_exported_too(tmp_path: Path, ending: str) -> None:
    path = tmp_path / f"story{ending}"
    raftlab("export", *LOGS, "-o", str(path))

    assert "n3" in path.read_text("utf-8")


def test_json_is_the_state_before_and_the_events_as_the_other_commands_print_them(trace: str, tmp_path: Path) -> None:
    path = tmp_path / "story.json"
    raftlab("export", trace, "-o", str(path), "--from", "2.5s", "--to", "2.6s")
    found = json.loads(path.read_text("utf-8"))

    events = raftlab("events", trace, "--from", "2.5s", "--to", "2.6s", "--format", "json").stdout.splitlines()
    assert found["events"] == [json.loads(line) for line in events]
    assert found["from"] == found["events"][0]["event"]
    assert found["to"] == found["events"][-1]["event"]
    assert found["state"] == document("state", trace, "--event", str(found["from"] - 1))


def test_json_names_what_broke_in_the_range(tmp_path: Path) -> None:
    trace, path = tmp_path / "run.trace", tmp_path / "story.json"
    raftlab("run", "second-election", "--off", "stand-without-raising-term", "-o", str(trace), code=1)
    result = raftlab("export", str(trace), "-o", str(path), "--from", "150", "--to", "160")
    found = json.loads(path.read_text("utf-8"))

    assert found["modified"] == ["stand-without-raising-term"]
    assert "modified Raft" in result.stderr
    assert [it["invariant"] for it in found["broken_invariants"]] == ["Candidate Term", "Vote Once"]


@pytest.mark.parametrize(
    ("arguments", "says"),
    [
        (["-o", "story.pdf"], "`--storyboard`"),
        (
            ["-o", "story.doc"],
            "story.doc: raftlab can't write this kind of file. Use one of these endings: .mmd",
        ),
        (
            ["-o", "story"],
            "story: raftlab can't write this kind of file. Use one of these endings: .mmd",
        ),
        (["-o", "a.png"], "use `raftlab show` with `--export`"),
        (["-o", "story.json", "--from", "99999"], "there is no event in this range"),
        (
            ["-o", "story.json", "--from", "20", "--to", "10"],
            "there is no event in this range. `--from` must come before `--to`",
        ),
        (["-o", "nowhere/story.json"], "there is no folder"),
    ],
)
def test_what_cant_be_done_is_said(
    trace: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, arguments: list[str], says: str
) -> None:
    monkeypatch.chdir(tmp_path)

    assert says in raftlab("export", trace, *arguments, code=2).stderr
    assert os.listdir(tmp_path) == []


@pytest.mark.parametrize("ending", [".mmd", ".shiviz", ".html"])
def test_an_export_has_no_escape_sequence(tmp_path: Path, ending: str) -> None:
    (tmp_path / "s.yaml").write_text('nodes: 3\nuntil: 700ms\nworkload: {every: 300ms, text: "x=\\e[2J"}\n')

    raftlab("export", str(tmp_path / "s.yaml"), "-o", str(tmp_path / f"s{ending}"))

    text = (tmp_path / f"s{ending}").read_text("utf-8")
    assert ("\x1b" in text, "␛" in text) == (False, True)


def test_what_is_read_is_never_written_over(trace: str, tmp_path: Path) -> None:
    own = tmp_path / "run.json"
    own.write_bytes(Path(trace).read_bytes())
    other = tmp_path / "link.json"
    other.symlink_to(own)

    for output in (own, other):
        assert "this is an input file" in raftlab("export", str(own), "-o", str(output), code=2).stderr
    assert own.read_bytes() == Path(trace).read_bytes()


@pytest.mark.parametrize("ending", [".mmd", ".svg", ".shiviz", ".json", ".html"])
def test_only_an_earlier_export_is_replaced(trace: str, tmp_path: Path, ending: str) -> None:
    path = tmp_path / f"index{ending}"
    for last in ("0", "50", "60"):
        raftlab("export", trace, "-o", str(path), "--to", last)
    path.write_text("mine")

    assert "an earlier output of this command" in raftlab("export", trace, "-o", str(path), "--to", "50", code=2).stderr
    assert path.read_text() == "mine"


def test_an_event_of_an_unknown_node_ends_in_one_message(trace: str, tmp_path: Path) -> None:
    lines = Path(trace).read_text("utf-8").splitlines()
    place = next(at for at, line in enumerate(lines) if '"BecameLeader"' in line)
    lines[place] = json.dumps(json.loads(lines[place]) | {"node": "n9"}, separators=(",", ":"))
    damaged = tmp_path / "n9.trace"
    damaged.write_text("\n".join(lines) + "\n", "utf-8")

    said = raftlab("export", str(damaged), "-o", str(tmp_path / "x.html"), code=2).stderr

    assert f"event {place - 1} is impossible" in said


@pytest.mark.parametrize("ending", [".mmd", ".svg", ".json", ".html"])
def test_the_export_of_a_cut_trace_says_so(trace: str, tmp_path: Path, ending: str) -> None:
    cut, output = tmp_path / "cut.trace", tmp_path / f"out{ending}"
    cut.write_text("".join(Path(trace).read_text().splitlines(keepends=True)[:100]))

    raftlab("export", str(cut), "-o", str(output))

    assert "the trace is incomplete" in output.read_text()
