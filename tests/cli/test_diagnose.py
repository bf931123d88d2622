"""`raftlab diagnose` as a contract: its JSON, its one line for a healthy log, its texts."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core import events as e
from raftlab.trace.codec import TraceHeader
from raftlab.trace.writer import TraceWriter
from tests.cli.command_line import raftlab

DATA = Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap"
LOGS = [str(DATA / f"n{number}.log") for number in (1, 2, 3)]


def test_json_has_the_contracts_keys() -> None:
    found = json.loads(raftlab("diagnose", *LOGS, "--format", "json").stdout)
    assert set(found) == {"healthy", "findings"}
    assert found["healthy"] is False
    (first,) = found["findings"]
    assert set(first) == {"headline", "from", "to", "effect", "nodes", "steps", "do_first"}
    assert first["nodes"] == ["n1"]
    assert first["from"] == "2026-11-23T19:50:34.904Z"
    assert set(first["steps"][2]) == {"text", "event", "time", "file", "line"}
    assert (first["steps"][2]["file"], first["steps"][2]["line"]) == (LOGS[2], 183)
    assert set(first["do_first"][0]) == {"text", "command", "reason", "is_fallback", "note"}


def test_the_text_is_the_one_in_the_documentation(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "120")
    lines = raftlab("diagnose", *LOGS).stdout.splitlines()
    assert "\n".join(lines[:10]) in (DATA.parents[3] / "docs" / "debugging.md").read_text("utf-8")
    assert lines[10].startswith("     Risk: a restart can stop the cluster if another node is down.")
    assert lines[11].endswith("Restart the leader last: this causes one short election.")
    assert lines[12] == "       --pre-vote=true"


def test_markdown() -> None:
    text = raftlab("diagnose", *LOGS, "--format", "markdown").stdout
    assert text.startswith(
        "# Leader n1 lost contact with the majority. Later, n1 returned and made the new leader step down.\n"
    )
    assert "\n4. 19:50:42 At least 2 elections later, n2 leads term 8. (`n2.log:187`)\n\n**1. Do this first:**" in text
    assert "**1. Do this first:** Turn on PreVote" in text


@pytest.mark.parametrize("packed", ["", ".gz"])
def test_a_trace_of_ours(tmp_path: Path, packed: str) -> None:
    path = str(tmp_path / f"run.trace{packed}")
    raftlab("run", "healthy-cluster", "-o", path)
    found = json.loads(raftlab("diagnose", path, "--format", "json").stdout)
    assert found == {"healthy": True, "findings": []}
    assert raftlab("diagnose", path).stdout.startswith("Nothing went wrong. ")
    assert len(raftlab("diagnose", path).stdout.splitlines()) == 1
    raftlab("run", "one-way-partition", "-o", path)
    first = json.loads(raftlab("diagnose", path, "--format", "json").stdout)["findings"][0]
    assert first["nodes"][0] == "n3"
    assert isinstance(first["from"], int)
    assert first["steps"][0]["file"] == path


def test_a_broken_rule_is_exit_code_1(tmp_path: Path) -> None:
    path = str(tmp_path / "two.trace")
    with TraceWriter(path, TraceHeader(1, nodes=("n1", "n2"))) as writer:
        writer.append(e.ClusterCreated(0, None, None, None, ("n1", "n2")))
        for name in ("n1", "n2"):
            writer.append(e.BecameLeader(5, name, None, None, 3))
    assert "two leaders in term 3" in raftlab("diagnose", path, code=1).stdout


def test_an_imported_trace_keeps_its_evidence(tmp_path: Path) -> None:
    path = str(tmp_path / "cluster.trace")
    raftlab("import", *LOGS, "-o", path)
    direct = raftlab("diagnose", *LOGS, "--format", "json").stdout
    assert (
        json.loads(raftlab("diagnose", path, "--format", "json").stdout)["findings"][0]
        == (json.loads(direct)["findings"][0])
    )


def test_a_missing_file_is_one_message() -> None:
    result = raftlab("diagnose", "no-such.log", code=2)
    assert "no-such.log" in result.stderr
    assert "Traceback" not in result.output


def write_log(path: Path, *lines: dict[str, str]) -> None:
    records = ({"level": "warn", "ts": f"2026-03-09T02:14:0{at}.000Z", **it} for at, it in enumerate(lines))
    path.write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in records), "utf-8")


def start(node: str, cluster: str) -> dict[str, str]:
    return {"level": "info", "msg": "starting local member", "local-member-id": node * 16, "cluster-id": cluster}


def test_nodes_with_their_own_clusters_get_an_answer(tmp_path: Path) -> None:
    for node in "ab":
        leads = {"level": "info", "logger": "raft", "msg": f"{node * 16} became leader at term 2"}
        write_log(tmp_path / f"{node}.log", start(node, f"{node}1"), leads)

    found = json.loads(raftlab("diagnose", str(tmp_path), "--format", "json").stdout)

    (finding,) = found["findings"]
    assert found["healthy"] is None, "the clusters can be separate on purpose"
    assert finding["headline"] == "These files are from 2 different clusters."
    assert [(Path(it["file"]).name, it["line"]) for it in finding["steps"]] == [("a.log", 2), ("b.log", 2)]
    assert "stop the clients" in finding["do_first"][0]["text"]


@pytest.mark.parametrize(
    ("address", "error", "sizes"),
    [("10.0.0.9", "bad certificate", [2]), ("10.0.0.8", "bad certificate", [1, 1]), ("10.0.0.9", "too old", [1, 1])],
)
def test_one_bad_client_is_one_finding(address: str, error: str, sizes: list[int], tmp_path: Path) -> None:
    for node, client, text in (("a", "10.0.0.9", "bad certificate"), ("b", address, error)):
        line = {"msg": "rejected connection", "remote-addr": f"{client}:5000", "error": f"tls: {text}"}
        write_log(tmp_path / f"{node}.log", start(node, "c1"), line, line, line)

    found = json.loads(raftlab("diagnose", str(tmp_path), "--format", "json").stdout)

    assert [len(it["nodes"]) for it in found["findings"]] == sizes


@pytest.mark.parametrize(("error", "sizes"), [("x509: unknown authority", [3]), ("tls: unsupported versions", [])])
def test_refused_certificates_count_on_all_nodes_together(error: str, sizes: list[int], tmp_path: Path) -> None:
    line = {"msg": "rejected connection", "remote-addr": "10.0.0.9:5000", "error": error}
    for node in "abc":
        write_log(tmp_path / f"{node}.log", start(node, "c1"), line)

    found = json.loads(raftlab("diagnose", str(tmp_path), "--format", "json").stdout)

    assert [len(it["nodes"]) for it in found["findings"]] == sizes


def test_standard_input_has_no_temporary_path() -> None:
    result = CliRunner().invoke(main, ["diagnose", "-", "--format", "json"], input=Path(LOGS[2]).read_bytes())

    assert {step["file"] for it in json.loads(result.stdout)["findings"] for step in it["steps"]} == {"stdin"}


def test_the_answer_says_how_much_of_a_file_is_a_recording() -> None:
    assert "raftlab used only" in raftlab("diagnose", str(DATA.parents[3] / "docs" / "recordings.md")).stdout


def test_a_trace_from_standard_input_has_no_temporary_path(tmp_path: Path) -> None:
    trace = tmp_path / "a.trace"
    result = CliRunner().invoke(main, ["import", "-", "-o", str(trace)], input=Path(LOGS[2]).read_bytes())

    assert '"file":"stdin"' in trace.read_text()
    assert "/stdin" not in trace.read_text() + result.output
