"""Made-up outages of etcd, each in one line of short-outages.txt, with the answer below it.

`20 bc follows a 2` means: in second 20, the nodes b and c log that they follow a in term 2.
"""

from __future__ import annotations

from collections import defaultdict
from pathlib import Path

from raftlab.core.events import ClusterCreated
from raftlab.diagnose import diagnose
from raftlab.diagnose.playbook import system_of
from raftlab.diagnose.signs import read_signs
from raftlab.session import open_traces
from raftlab.trace import Timeline
from tests.diagnose.test_outages import diagnosed
from tests.expected import EXPECTED, check_expected

HEALTHY = "0 abc voters 10 11 12; 1 a leads 2; 1 bc follows a 2"
RAFT = "I | raft: {node} "
FAILS = "W | rafthttp: health check for peer {0} could not connect: "
LINES = {
    "voters": RAFT + "switched to configuration voters=({all})",
    "leads": RAFT + "became leader at term {0}",
    "asks": RAFT + "became candidate at term {0}",
    "pre-asks": RAFT + "became pre-candidate at term {0}",
    "hears-no": RAFT + "received MsgVoteResp rejection from {0} at term {1}",
    "refuses": RAFT + "[logterm: 2, index: 9, vote: 0] rejected MsgVote from {0} [logterm: 2, index: 5] at term {1}",
    "gives-up": RAFT + "stepped down to follower since quorum is not active\n" + RAFT + "became follower at term {0}",
    "sees-term": RAFT + "[term: 2] received a MsgAppResp message with higher term from {0} [term: {1}]\n"
    "I | raft: {node} became follower at term {1}",
    "follows": "I | raft: raft.node: {node} elected leader {0} at term {1}",
    "loses": "I | raft: raft.node: {node} lost leader {0} at term {1}",
    "starts": "I | raft: newRaft {node} [peers: [], term: {0}, commit: {0}, applied: 0, lastindex: {0}, lastterm: {0}]",
    "restores": "I | raft: newRaft {node} [peers: [], term: 1, commit: 3, applied: 3, lastindex: 3, lastterm: 1]",
    "stops": "N | pkg/osutil: received terminated signal, shutting down...",
    "removes": "I | etcdserver/membership: removed member {0} from cluster f",
    "connects": "I | rafthttp: peer {0} became active",
    "reads-eof": "E | rafthttp: failed to read {0} on stream Message (unexpected EOF)",
    "times-out": FAILS + "read tcp {0}:1: i/o timeout",
    "is-refused": FAILS + "dial tcp {0}:1: connection refused",
    "is-late": "W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for {0})",
    "warns": "W | etcdserver: {all}",
    "fails": "C | etcdmain: {all}",
}


def write_logs(outage: str, folder: Path) -> None:
    logs: dict[str, list[str]] = defaultdict(list)
    for step in outage.replace("healthy", HEALTHY).split("; "):
        second, nodes, verb, *words = step.split()
        time = f"2026-03-09 02:{float(second) // 60:02.0f}:{float(second) % 60:09.6f}"
        for node in nodes:
            lines = LINES[verb].format(*words, node=node, all=" ".join(words)).splitlines()
            logs[node] += [f"{time} {line}\n" for line in lines]
    folder.mkdir()
    for node, lines in logs.items():
        (folder / f"{node}.log").write_text("".join(lines), "utf-8")


def answer(folder: Path) -> list[str]:
    """Return a row for each finding. Its steps are shown only as the places of their lines."""
    found = diagnosed(folder)
    rows = ["(a rule is broken)"] if found.is_broken else []
    for it in found.findings:
        rows.append(f"{it.headline} {it.effect} " + " ".join(f"{Path(at.file).stem}:{at.line}" for at in it.steps))
    return rows or [found.headline]


def test_each_outage_gets_the_answer_below_it(tmp_path: Path) -> None:
    rows = []
    for number, line in enumerate((EXPECTED / "short-outages.txt").read_text("utf-8").splitlines()):
        if not line.startswith(" "):
            write_logs(line, tmp_path / str(number))
            rows += [line, *(f"    {row}" for row in answer(tmp_path / str(number)))]

    check_expected("short-outages", "\n".join(rows))


def test_learners_are_not_part_of_the_majority() -> None:
    timeline = Timeline()
    timeline.append(ClusterCreated(0, None, None, None, nodes=("a", "b", "c"), learners=("c",)))

    assert [it.values["voters"] for it in read_signs(timeline, system_of("simulator"), ())] == [["a", "b"]]


def test_two_leaders_break_a_rule_also_without_the_checker(tmp_path: Path) -> None:
    write_logs("healthy; 20 b leads 2", tmp_path / "logs")

    assert diagnose(open_traces([str(tmp_path / "logs")]).timeline).is_broken
