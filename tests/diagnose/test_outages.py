"""Outages of real clusters: with all files, with one file, and with files that are cut off."""

from __future__ import annotations

import gzip
import json
import re
from functools import cache
from pathlib import Path

import pytest
import yaml
from msgspec.structs import replace

from raftlab.diagnose import Diagnosis, as_text, diagnose
from raftlab.session import Opened, open_traces
from tests.expected import check_expected
from tests.importers.recordings import SHARED

OUTAGES = Path(__file__).parents[1] / "data" / "outages"
ANSWERS = yaml.safe_load((OUTAGES / "answers.yaml").read_text("utf-8"))
PUBLIC = SHARED.parent / "outages" / "cases.json"


@cache
def recorded(*paths: Path) -> Opened:
    """Open files that never change. Many tests share the result."""
    return open_traces([str(path) for path in paths])


def diagnosed(*paths: Path) -> Diagnosis:
    if all(path.is_relative_to(OUTAGES.parent) for path in paths):
        return _shared_diagnosis(*paths)
    opened = open_traces([str(path) for path in paths])
    return diagnose(opened.timeline, "trace", opened.broken)


@cache
def _shared_diagnosis(*paths: Path) -> Diagnosis:
    return diagnose(recorded(*paths).timeline, "trace", recorded(*paths).broken)


def facts(found: Diagnosis) -> str:
    """Return the whole answer, but of the advice only the commands and first words: many answers share the rest."""
    text = as_text(replace(found, findings=tuple(replace(it, do_first=()) for it in found.findings)), 500)
    commands = [f"$ {action.command}" for it in found.findings for action in it.do_first if action.command]
    advice = [" | ".join(" ".join(action.text.split()[:4]) for action in it.do_first) for it in found.findings]
    return "\n".join(filter(None, text.splitlines() + commands + advice))


@pytest.mark.parametrize("name", ANSWERS)
def test_the_headlines_say_what_was_done(name: str) -> None:
    found = diagnosed(OUTAGES / name)

    assert ([it.headline for it in found.findings] or [found.headline]) == ANSWERS[name]
    assert all(1 <= len(it.steps) <= 4 and it.do_first for it in found.findings)
    assert not (
        found.is_over and any("ended the trouble" in it.effect or "no sign" in it.effect for it in found.findings)
    )
    assert "clock" not in found.remarks, "all nodes ran on one machine"
    check_expected(f"outages/{name}", facts(found))


@pytest.mark.parametrize(
    ("path", "words"),
    [
        ("tls-35", "Later, at 07:25:28, n3 starts again."),
        ("swappanic-35/n5.log.gz", "If n4 has n5's data, the two data directories are swapped."),
        ("swappanic-35/n4.log.gz", "So do this step only while n5 runs with its own ID at its own address."),
        ("twoplain-35", "n4 starts without its earlier flag `--peer-cert-file=p/ok.crt`."),
        ("twocas-35", "Do this first: If n1 is still down, start it"),
        ("twocas-35", "n5 got the same change. To undo the change, you also need `--peer-trusted-ca-file=p/ca.crt`"),
        ("othername-35", "Check n3's certificate first."),
        ("update-35", "The files show no later change of this address."),
        ("corrupt-35", "etcdctl member remove ID"),
        ("forcenew-35", "3. Choose which cluster you keep: the old cluster or n3's cluster."),
        ("forcenew-35", "If the flag was a mistake, you usually keep the old cluster"),
        ("copycounts-35", "majority includes n1, which uses the ID of n3."),
        ("copycounts-35", "http://127.0.0.1:21233 endpoint status"),
        ("majority-35", "From about 07:23:03 on, nobody could write for at least 9 s."),
        ("patch-35", "Do this first: If you didn't stop n1 and n2 yourself, find out who did"),
        ("corrupt-35", "1  07:25:01  n3 compares hashes (checksums) of the nodes' data, and finds a difference."),
        ("patch-35", "04:39:04  n3 has no leader now, and finds no majority"),
        ("readd-35", "Do this first: Stop n3, and move its data directory to another place."),
        ("disarm-35", "Do this first: If each database is now below its limit"),
        ("listen-34", "n3 listened at 127.0.0.2:27263, but other nodes looked for it at 127.0.0.1:27263."),
        ("wrongrm-35", "Somebody removed n2 while n3 was down."),
        (
            "disk-35",
            "2  07:24:42  n1 begins a slow write to disk. The log file shows this write when it ends, at 07:24:44.",
        ),
        ("away-35", "asks for votes at least 5 times, and gets no answer from n2 and n3."),
        ("db-34", "etcdctl member remove 53f9d3e74379ecad"),
        ("db-34", "etcdctl member add n3 --peer-urls=http://127.0.0.1:28713"),
        ("wipenew-35", "Next step:\n  1. Check that all nodes are healthy"),
        ("wipenew-35", "Somebody has removed n2 and added it again."),
        ("emptymajority-35", "Do this first: If n3 still runs, stop it at once"),
        ("torn-35", "n2 logged an error at 07:24:48. raftlab found no sign"),
        ("torn-35", "has a majority again. If n2's data is still damaged or missing, remove n2."),
        ("clone-35/n3.log.gz", "Don't remove n2"),
        ("cid-35/n1.log.gz", "n1 and n3 had different cluster IDs. raftlab can't tell which"),
        ("jwt-35", "`open no.pub: no such file or directory`"),
        ("clone-35", "2. If n3 has a copy of n2's data, wait"),
        ("forcenew-35", "n1 and n2 stopped"),
        ("forcerest-35", "n2 and n3 stopped with the message"),
        ("../etcd/part_leader3-zap", "no majority answers. n3 already leads term 3."),
        ("../etcd/part_leader3-zap", "n1 starts at least 4 elections. Each one raises its term."),
        ("../etcd/part_leader3-zap", "At least 2 elections later, n2 leads term 8."),
        ("latency-35", "2. Measure the network"),
        ("briefleaders-34", "Do this first: Measure the network"),
        ("briefleaders-35", "n3 gets n1's answer at least 1.5 s after the request."),
        ("copyhalf-35", "At 01:14:43, n3 became the leader with this ID."),
        ("copyhalf-35", "01:14:02  n3 gets a signal, and starts to shut down."),
        ("copyhalf-35", "5. If n2 crashes with `tocommit` at its start, restart the leader."),
        ("nofile-34", "n1 stopped with an error at 01:11:41"),
        ("majority-35/n1.log.gz", "raftlab found no log lines from n2 or n3."),
        ("oneway-35/n2.log.gz", "n2 could not hear leader n1."),
        ("../etcd/asym_deaf-zap351", "n2 started elections although the cluster had a leader"),
        ("../etcd/asym_mute-zap351", "Leader n2 could not reach n1 and n3"),
        ("../etcd/paused_leader-zap351", "n3 was probably paused for about 2.9 s"),
    ],
)
def test_an_answer_has_the_true_details(path: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES / path), 500)


@pytest.mark.parametrize(
    ("name", "nodes", "kinds"),
    [
        ("emptymajority-35", "3", ["term-won-twice"]),
        ("longfreeze-35", "2", ["all-time-out", "leader-lost"]),
        ("restore-35", "13", ["restore-mistake", "restored"]),
        ("exp-35", "2", ["certificate-early", "certificate-expired"]),
        ("torn-35", "3", ["no-majority"]),
        ("nodial-35", "23", ["not-listening", "unreachable"]),
        ("longfreeze-35", "23", ["paused-follower", "leader-lost"]),
    ],
)
def test_some_of_the_files_give_each_cause_once(name: str, nodes: str, kinds: list[str]) -> None:
    found = diagnosed(*(OUTAGES / name / f"n{node}.log.gz" for node in nodes))

    assert [it.kind for it in found.findings] == kinds


def test_a_node_is_not_called_cut_off_if_a_missing_file_can_show_its_requests() -> None:
    assert "could not hear" in diagnosed(*(OUTAGES / "oneway-35").glob("n[12].*")).headline


def test_a_request_that_fails_after_a_restart_comes_before_the_restart() -> None:
    assert diagnosed(OUTAGES.parent / "same-leader-without-data.log.gz").findings[0].kind == "first-request-fails"


def test_a_restore_that_ends_the_trouble_is_not_its_cause(tmp_path: Path) -> None:
    for path in (OUTAGES / "restore-35").iterdir():
        (tmp_path / path.stem).write_bytes(b"\n".join(gzip.decompress(path.read_bytes()).splitlines()[-100:]))

    assert [it.kind for it in diagnosed(tmp_path).findings] == ["restore-mistake", "restored"]


def test_only_a_node_that_is_not_back_needs_a_start() -> None:
    assert "still down" in as_text(diagnosed(OUTAGES / "dead-35"), 500)
    assert "still down" not in as_text(diagnosed(OUTAGES / "rolling-34" / "n1.log.gz"), 500)


@pytest.mark.parametrize("name", ["away-35", "frozen-35", "majority-35", "nodial-35", "toolarge-35", "term2-34"])
def test_one_file_proves_nothing_about_the_whole_cluster(name: str) -> None:
    for path in (OUTAGES / name).iterdir():
        found = diagnosed(path)

        assert found.healthy is not True
        assert not re.search("(?i)nobody c|were down", as_text(found, 500))
        check_expected(f"outages/{name}-{path.name.partition('.')[0]}", facts(found))


@pytest.mark.parametrize(
    ("name", "false"),
    [
        ("oneway-35", "ended|paused|down"),
        ("majority-35", "n1 (and n. )?(ended|was|were)|paused|runs, but"),
        ("starved-35", "lost its role|paused|ended"),
        ("frozen-35", "cut off|ended|disk"),
        ("rolling-34", "suddenly|runs, but|majority"),
        ("pause2-34", "cut off|came back|ended"),
        ("syn-35", "without its data|found no data|majority"),
    ],
)
@pytest.mark.sample
def test_files_that_are_cut_off_give_no_false_headline(name: str, false: str, tmp_path: Path) -> None:
    logs = {it.stem: gzip.decompress(it.read_bytes()).splitlines(keepends=True) for it in (OUTAGES / name).iterdir()}
    for start, end in ((0, 55), (0, 80), (55, 100), (75, 100), (90, 100)):
        for cut in ("", *logs):
            for file, lines in logs.items():
                kept = lines[len(lines) * start // 100 : len(lines) * end // 100] if cut in ("", file) else lines
                (tmp_path / file).write_bytes(b"".join(kept))

            found = diagnosed(tmp_path)

            assert not [it.headline for it in found.findings if re.search(false, it.headline)], (cut, start, end)
            assert not (
                found.is_over
                and any("ended the trouble" in it.effect or "no sign" in it.effect for it in found.findings)
            )
    assert "clock" not in found.remarks


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("away-35", "was probably cut off"),
        ("emptymajority-35", "n1 and n2 started without their data"),
        ("frozen-35", "was probably paused for about 5.8 s, and"),
        ("killall-34", "why n1, n2 and n3 restarted"),
        ("syn-35", "n3 probably crashed"),
    ],
)
def test_files_can_begin_after_the_first_election(name: str, words: str, tmp_path: Path) -> None:
    for path in (OUTAGES / name).iterdir():
        rest = gzip.decompress(path.read_bytes()).partition(b"enabled capabilities")[2]
        (tmp_path / path.stem).write_bytes(rest.partition(b"\n")[2])

    assert words in diagnosed(tmp_path).headline


@pytest.mark.skipif(not PUBLIC.exists(), reason="the outages beside the repository are not there")
def test_outages_like_those_in_public_issues() -> None:
    for case in json.loads(PUBLIC.read_text("utf-8")):
        text = " ".join(as_text(diagnosed(PUBLIC.parent / case["name"])).split())

        assert re.search(case["must"], text), case["name"]
        assert not (case["must_not"] and re.search(case["must_not"], text)), case["name"]


@pytest.mark.skipif(not SHARED.exists(), reason="the recordings beside the repository are not there")
@pytest.mark.parametrize("name", ["election3-zap", "members-zap", "members-capnslog"])
def test_a_healthy_recording_gets_one_line(name: str) -> None:
    found = diagnosed(SHARED / "etcd" / name)

    assert found.healthy, found.headline
    assert "\n" not in as_text(found)


def test_another_data_directory_is_no_loss_of_data(tmp_path: Path) -> None:
    start = "newRaft a [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"
    texts = "starting an etcd server", start, "a switched to configuration voters=(10)", "a became leader at term 2"
    with (tmp_path / "a.log").open("w", encoding="utf-8") as file:
        for at, text in enumerate(texts * 2):
            fields = f'"name":"a","data-dir":"/d{at}","initial-advertise-peer-urls":["u"]'
            logger = '"logger":"raft",' if at % 4 else ""
            file.write(f'{{"level":"info","ts":"2026-03-09T02:00:0{at}.000Z",{logger}"msg":"{text}",{fields}}}\n')

    assert "a different data directory" in diagnosed(tmp_path).headline


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("cid-35", "n2 and n3 both led term 2, but in different clusters."),
    ],
)
def test_the_remarks_explain_a_surprising_leader(name: str, words: str) -> None:
    assert words in diagnosed(OUTAGES / name).remarks


@pytest.mark.parametrize(
    ("name", "words", "cannot_write"),
    [
        ("switch-35", "The trouble seems to be over. At 11:16:33", False),
        ("slowfollowers-35", "seems to be the leader, with a majority. raftlab can't tell whether writes", False),
        ("latency-35", "a majority. raftlab can't tell whether writes succeed.", False),
        ("dead-35", "n3 is down. If one more node fails, nobody can write. raftlab can't tell whether writes", False),
        (
            "full-35",
            "An alarm still seems to be on at the end of these files. During an alarm, etcd refuses each `put`.",
            True,
        ),
        ("fullfixed-35", "The trouble seems to be over.", False),
        ("torn-35", "nobody can write: n1 and n2 are down.", True),
        ("cid-35", "2 separate clusters, each with its own data.", False),
        ("tls-35", "n1 seems to be the leader", False),
    ],
)
def test_the_ending_says_only_what_the_files_show(name: str, words: str, cannot_write: bool) -> None:
    found = diagnosed(OUTAGES / name)

    assert words in found.ending
    assert found.cannot_write == cannot_write


@pytest.mark.parametrize(
    ("path", "words", "confusing"),
    [
        ("frozen-35", "is 5.8 s late.", "blame a slow disk"),
        ("exp-35", "1  07:27:38  At first, n2 refuses n3's certificate for this reason", "whether the change at"),
        ("away-35/n3.log.gz", "to n1 and n2. If you didn't stop n1 and n2, check whether they still run.", "to n2."),
        (
            "full-35",
            "An alarm still seems to be on at the end of these files. During an alarm, etcd refuses each `put`.",
            "to lead a majority",
        ),
    ],
)
def test_an_answer_has_no_sentence_that_points_the_wrong_way(path: str, words: str, confusing: str) -> None:
    text = as_text(diagnosed(OUTAGES / path), 500)

    assert words in text
    assert confusing not in text


def test_an_answer_says_only_once_that_the_trouble_is_over() -> None:
    text = " ".join(as_text(diagnosed(OUTAGES / "killall-34")).split())

    assert text.count("The trouble seems to be over.") == 1
    assert "Next step:" in text


@pytest.mark.parametrize("name", ["longfreeze-35", "restore-35"])
def test_a_second_finding_that_has_ended_does_not_hide_the_recovery(name: str) -> None:
    assert diagnosed(OUTAGES / name).is_over


@pytest.mark.parametrize(("name", "names_disk"), [("frozen-35", True), ("pause-34", False)])
def test_a_pause_explains_the_slow_disk_only_if_the_log_line_names_it(name: str, names_disk: bool) -> None:
    assert ("warning blames a slow disk" in diagnosed(OUTAGES / name).findings[0].steps[0].text) == names_disk


def test_after_a_swap_each_refused_request_has_the_name_of_its_real_sender() -> None:
    timeline = open_traces([str(OUTAGES / "swapbothask-34")]).timeline

    assert {timeline.event(at).candidate for at in timeline.postings("VoteRefused")} == {"n3"}
