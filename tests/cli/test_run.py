"""`raftlab run`: settings go together, and a scenario's own broken variants stay when another is added."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.content import data_path
from tests.cli.command_line import raftlab


def run(*arguments: str, code: int = 0) -> str:
    result = raftlab("run", *arguments, code=code)
    return result.stdout if code == 0 else result.output


def test_off_adds_to_the_variants_of_the_scenario(tmp_path: Path) -> None:
    path = tmp_path / "broken.yaml"
    path.write_text("nodes: 3\nuntil: 1s\noff: [vote-twice]\n")

    assert json.loads(run(str(path), "--format", "json"))["modified"] == ["vote-twice"]
    both = run(str(path), "--off", "match-on-rejection", "--off", "vote-twice", "--format", "json")
    assert json.loads(both)["modified"] == ["vote-twice", "match-on-rejection"]
    assert "modified Raft: the rule “Vote once” is off" in run(str(path))


def test_a_variant_that_is_nearly_right_is_named() -> None:
    assert "'vote-twise' isn't a known way to break a rule. Did you mean 'vote-twice'?" in run(
        "pre-vote", "--off", "vote-twise", code=2
    )  # fmt: skip


def test_settings_are_given_together() -> None:
    options = (
        "--set",
        "heartbeat-interval=400ms",
        "--set",
        "preset=etcd",
        "--set",
        "election-timeout=3s",
        "--until",
        "8s",
    )
    found = json.loads(run("healthy-cluster", *options, "--until", "8s", "--format", "json"))

    assert found["elections"] == 1
    assert "the heartbeat-interval (400ms) must be shorter" in run(
        "healthy-cluster", "--set", "heartbeat-interval=400ms", code=2
    )


def test_the_verdict_names_the_serializable_reads_that_it_leaves_out() -> None:
    said = CliRunner().invoke(main, ["run", "serializable-read"]).output

    assert "linearizable (3 operations). Not checked: 2 serializable reads" in said


def test_a_compressed_trace_has_no_time_in_its_header(tmp_path: Path) -> None:
    CliRunner().invoke(main, ["run", "healthy-cluster", "--until", "1ms", "-o", str(tmp_path / "a.gz")])

    assert (tmp_path / "a.gz").read_bytes()[4:8] == bytes(4)


@pytest.mark.parametrize(
    ("start", "step"), [("clocks: {n1: 0.1}", "heal: "), ("seed: 1", "clock: {node: n1, rate: 0.1}")]
)
def test_a_broken_lease_read_names_the_clock_that_is_outside_the_drift(tmp_path: Path, start: str, step: str) -> None:
    path = tmp_path / "drift.yaml"
    path.write_text(f"""
nodes: 3
{start}
parameters: {{read-mode: lease}}
until: 2s
script:
  - {{at: 0s, timer: {{node: n1, after: 2ms}}}}
  - {{at: 90ms, propose: x=1}}
  - {{at: 150ms, {step}}}
  - {{at: 150ms, partition: [[n1], [n2, n3]]}}
  - {{at: 800ms, propose: {{text: x=2, node: n3, retry: 50ms}}}}
  - {{at: 1s, read: {{key: x, node: n1, client: r}}}}
""")

    assert "The clock of n1 ran at 10% of the correct speed. But `clock-drift` allows" in run(str(path), code=1)
    assert "clock-drift" not in run(str(path), "--set", "read-mode=read-index")


def test_a_clock_inside_the_drift_is_not_blamed() -> None:
    assert "clock-drift" not in run("lease-and-drift", "--off", "lease-without-drift", code=1)


@pytest.mark.parametrize(("until", "warns"), [("5", True), ("5ms", False), ("5000", False), ("0", False)])
def test_a_tiny_time_without_a_unit_gets_a_hint(until: str, warns: bool) -> None:
    result = CliRunner().invoke(main, ["run", "split-vote", "--until", until])

    assert (result.exit_code, "For seconds, write" in result.stderr) == (0, warns)


@pytest.mark.parametrize("command", [("run",), ("export", "-o", "run.json")])
def test_an_impossible_state_ends_a_run_with_a_message(
    command: tuple[str, ...], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    scenario = data_path("lessons", "scenarios", "figure-7.yaml").read_text()
    monkeypatch.chdir(tmp_path)
    Path("broken.yaml").write_text(f"{scenario}off: [acknowledge-past-message]\n")

    result = CliRunner().invoke(main, [*command, "broken.yaml"])

    assert result.exit_code == 2
    assert "a node reaches an impossible state at " in result.output
    assert "g doesn't have entry 12" in result.output
