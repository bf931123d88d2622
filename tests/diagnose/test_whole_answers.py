"""Whole answers for simulated faults, for several clusters, and for rare times and values."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import Crash
from raftlab.core.origin import LIVE_ETCD
from raftlab.diagnose import as_markdown, as_text, diagnose, diagnose_clusters
from raftlab.diagnose.filling import fill
from raftlab.session import open_traces
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import answer, write_logs
from tests.expected import check_expected, check_table
from tests.importers.test_short_clusters import write_files
from tests.importers.test_whole_traces import short

EVENTS = {
    "leads": lambda head, term: e.BecameLeader(*head, term=int(term)),
    "follows": lambda head, leader, term: e.NodeObserved(*head, leader=leader, term=int(term)),
    "crashes": lambda head: e.NodeCrashed(*head),
    "restarts": lambda head: e.NodeRestarted(*head),
    "pauses": lambda head: e.NodePaused(*head),
    "resumes": lambda head: e.NodeResumed(*head),
    "leaves": lambda head: e.NodeRemoved(*head),
    "cut": lambda head, to: e.LinkChanged(head[0], None, None, None, source=head[1], target=to, cut=True),
    "healed": lambda head, to: e.LinkChanged(head[0], None, None, None, source=head[1], target=to, cut=False),
    "stalls": lambda head, until: e.DiskChanged(*head, stalled_us=int(until) * 1_000_000),
    "ticks": lambda head, percent: e.ClockChanged(*head, rate_ppm=int(percent) * 10_000),
}


def test_each_simulated_fault_gets_the_answer_below_it() -> None:
    def result(steps: str) -> list[str]:
        timeline = Timeline()
        timeline.append(e.ClusterCreated(0, None, None, None, nodes=tuple("abcd")))
        for second, nodes, verb, *words in map(str.split, steps.split("; ")):
            for node in nodes:
                timeline.append(EVENTS[verb]((int(second) * 1_000_000, node, None, None), *words))
        return answer(timeline)

    check_table("simulated-faults", result)


def test_several_clusters_get_one_step_each(tmp_path: Path) -> None:
    clusters = {
        "1": "3 a leads 2; 8 a leads 3; 9 b follows a 3",
        "2": "1 c starts 2; 5 c follows d 2",
        "3": "2 e starts 0",
    }
    for name, outage in clusters.items():
        write_logs(outage, tmp_path / name)

    found = diagnose_clusters({name: open_traces([str(tmp_path / name)]).timeline for name in clusters})

    values = short(replace(found.findings[0], steps=(), do_first=()))
    check_expected("answers/several-clusters", f"{as_text(found)}\n{found.healthy} {values}")


def test_many_findings_on_two_days_in_another_time_zone(tmp_path: Path) -> None:
    texts = "out of memory", "too many open files", "failed to defragment", "lookup <a>*: no", "request is too large"
    line = '{"level":"warn","ts":"2024-05-01T0%d:00:00+02:00","msg":"%s","local-member-id":"<a>*[b](c)"}\n'
    (tmp_path / "a.log").write_text("".join(line % it for it in enumerate(texts)))

    found = diagnosed(tmp_path)

    check_expected("answers/many-findings", f"{as_text(found, 60)}\n\n{as_markdown(found)}")


def test_incomplete_files_are_never_called_healthy(tmp_path: Path) -> None:
    write_logs("healthy", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline
    timeline.cut_short = "damaged"

    assert diagnose(timeline).healthy is None


@pytest.mark.parametrize(
    ("value", "text"),
    [
        ("a\n(b)))", "a (b)"),
        ("a" * 160, "a" * 160),
        ("a" * 100 + "b" * 11 + "c" * 50, "a" * 100 + " … " + "c" * 50),
        ("From 10:00:00 to 10:00:00, from 10:00:01 to 10:00:01", "At 10:00:00, at 10:00:01"),
        ("the node in a, the node in b. the node in c", "The node in a, the node in b. The node in c"),
    ],
)
def test_a_value_is_made_to_fit_its_sentence(value: str, text: str) -> None:
    assert fill(("{missing}", "{value}"), {"value": value}) == text


def test_a_possessive_never_follows_the_name_of_a_file() -> None:
    text = fill("{node}'s disk is slow. Check {node}'s disk, and restart {node}.", {"node": "the node in a b.log"})

    assert text == "The a b.log node's disk is slow. Check the a b.log node's disk, and restart the node in a b.log."


def test_the_time_zone_of_a_later_step_is_named(tmp_path: Path) -> None:
    line = '{"level":"warn","ts":"2024-05-01T%s","msg":"slow fdatasync","took":"%ds","local-member-id":"a"}\n'
    (tmp_path / "a.log").write_text(line % ("10:00:00Z", 2) + line % ("12:00:05+02:00", 3))

    assert "+02:00" in as_text(diagnosed(tmp_path))


REFUSED = "@20000 a W health check for peer b could not connect: dial tcp 10.0.0.%d:1: connection refused"


@pytest.mark.parametrize(
    ("steps", "kind", "is_found"),
    [
        (REFUSED % 3, "other-address", True),
        (REFUSED % 2, "other-address", False),
        ("@7000 a candidate 3", "rare-heartbeats", True),
        ("@7000 b candidate 3", "rare-heartbeats", False),
        ("@6000 b C boom; @7000 a candidate 3", "rare-heartbeats", False),
    ],
)
def test_a_flag_is_blamed_only_if_it_explains_the_trouble(
    steps: str, kind: str, is_found: bool, tmp_path: Path
) -> None:
    flags = "name=b data-dir=d initial-advertise-peer-urls=http://10.0.0.2:1 heartbeat-interval=5s"
    start = f"b zap info starting an etcd server {flags}; b starts 1 1 1 1; @5000 b leads 2; a learns b 2"
    write_files(f"b follower 1; {start}; {steps}", tmp_path)

    assert (kind in [it.kind for it in diagnosed(tmp_path).findings]) == is_found


def test_crashes_by_a_command_need_no_search_for_their_cause() -> None:
    timeline = Timeline(TraceHeader(VERSION, source=LIVE_ETCD, unit="clock"))
    timeline.append(e.ClusterCreated(0, None, None, None, nodes=tuple("abc")))
    steps = "1 a leads 2; 1 bc follows a 2; 10 a crashes; 11 b leads 3; 11 c follows b 3; 20 b crashes; 50 b restarts"
    for second, nodes, verb, *words in map(str.split, f"{steps}; 52 b leads 4; 52 c follows b 4".split("; ")):
        for head in ((int(second) * 1_000_000, node, None, None) for node in nodes):
            if verb == "crashes":
                timeline.append(e.CommandGiven(*head, command=Crash(head[1])))
            timeline.append(EVENTS[verb](head, *words))

    found = diagnose(timeline)

    assert [it.kind for it in found.findings] == ["majority-lost"]
    assert "A command in `raftlab etcd up` stopped a and b." in as_text(found)
    assert "journalctl" not in as_text(found)


def test_the_answer_says_which_file_belongs_to_an_id(tmp_path: Path) -> None:
    for file, node in (("x.log", "a" * 16), ("y.log", "b" * 16)):
        lines = f"I | raft: {node} became candidate at term 3", "C | etcdmain: boom"
        (tmp_path / file).write_text("".join(f"2026-03-09 02:14:00.000000 {it}\n" for it in lines))

    assert f"x.log is the log file of {'a' * 16}. y.log is the log file of {'b' * 16}." in diagnosed(tmp_path).remarks
