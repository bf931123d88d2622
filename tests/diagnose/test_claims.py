"""The diagnosis claims only what the trace shows. If it knows no reason, it doesn't blame the log files."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from raftlab.core.model import Role, original_name
from raftlab.diagnose import as_text, diagnose
from raftlab.diagnose.signs import SECOND
from raftlab.session import open_traces
from raftlab.trace import Timeline
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.texts import CATALOG

GIVES_UP = "healthy; 5 a gives-up 2"


def leaders(timeline: Timeline, from_us: int, to_us: int) -> set[str]:
    """Return the nodes that have the role "leader" at some time in this period."""
    first, last = max(0, timeline.index_at(from_us)), timeline.index_at(to_us)
    positions = first, *(it for it in timeline.postings("BecameLeader") if first <= it <= last)
    nodes = (node for it in positions for node in timeline.state(it).nodes.items())
    return {original_name(name) for name, node in nodes if node.role is Role.LEADER}


@pytest.mark.parametrize("name", ANSWERS)
def test_a_node_is_called_the_leader_only_while_it_leads(name: str) -> None:
    timeline = open_traces([str(OUTAGES / name)]).timeline

    for it in diagnose(timeline).findings:
        texts = [(f"{it.headline} {it.effect}", it.from_us, it.to_us), *((s.text, s.at_us, s.at_us) for s in it.steps)]
        for text, from_us, to_us in texts:
            assert {*re.findall(r"[Ll]eader (n\d)", text)} <= leaders(timeline, from_us - SECOND, to_us), text
        if new := re.search(r"(n\d)\+? replaced it", it.headline):
            assert original_name(it.nodes[0]) in leaders(timeline, it.from_us - SECOND, it.from_us), it.headline
            assert new[1] in leaders(timeline, it.from_us - SECOND, it.to_us + 3 * SECOND), it.headline


@pytest.mark.parametrize(
    "outage",
    [
        f"{GIVES_UP}; 20 bc reads-eof a; 21 b asks 3; 21 b leads 3; 30 a starts 2",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 30 c follows b 3",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 25 a sees-term b 3",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 21 a is-slow 3s",
    ],
)
def test_nobody_replaces_a_node_that_has_stepped_down(outage: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert "replaced" not in as_text(diagnosed(tmp_path / "logs"))


def test_no_text_of_the_diagnosis_says_that_the_files_lack_an_answer() -> None:
    texts = re.findall(r'msgid "(.*)"', CATALOG.read_text("utf-8"))
    blames = re.compile(
        r"(files?|lines) ((don't|doesn't) (show|say)|can't tell) (if|why|when|whe|which was|the reason)"
    )

    assert [it for it in texts if blames.search(it)] == []


@pytest.mark.parametrize(
    ("name", "true", "false"),
    [
        (
            "tlslisten-35",
            "^n1 expected TLS.*\nn2 stays the leader.*no sign that this trouble has ended",
            "nc -vz|urls=http:",
        ),
        ("token-35", "(?s)^n2 and n3 lost their data.*first: If n1 still runs, stop it", "empty directory"),
        ("addlate-35", "can't connect to 3d58d89fff6995b7: .*127.0.0.1:28559", "replaced"),
        ("portdown-35", r"Repair the problem that stopped n1.\s+n1 logs .*address already in use", "replaced"),
    ],
)
def test_the_answer_names_the_cause(name: str, true: str, false: str) -> None:
    text = as_text(diagnosed(OUTAGES / name), 500)

    assert re.search(true, text)
    assert not re.search(false, text)


def test_lines_without_times_get_no_second_kind_of_step_numbers(tmp_path: Path) -> None:
    line = "[ERR] raft: Failed to send snapshot to {Voter b b:1}: write: broken pipe\n"
    (tmp_path / "a.log").write_text(line * 3)

    found = diagnosed(tmp_path)

    assert found.findings
    assert "step" not in as_text(found)
