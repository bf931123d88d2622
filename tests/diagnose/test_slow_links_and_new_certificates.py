"""The answer is true and complete if the network is slow for a while, or if a node restarts with a wrong key pair."""

import json
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs


def test_failed_elections_during_a_delay_are_one_finding_that_begins_with_the_step_down(tmp_path: Path) -> None:
    rounds = "{0} bc asks {0}; {0}.1 a asks {0}; {0}.2 a hears-no b {0}; {0}.5 b hears-late c {0}"
    tries = "; ".join(map(rounds.format, (23, 25, 27, 29)))
    outage = f"healthy; 20 b pre-asks 2; 20.1 b follows a 2; 20.2 a gives-up 2; {tries}; 31 a leads 29"
    write_logs(f"{outage}; 31 bc follows a 29", tmp_path / "logs")

    (finding,) = diagnosed(tmp_path / "logs").findings

    assert finding.kind == "late-answers"
    assert finding.steps[0].text == "a steps down, because no majority answers."
    assert not any("begins" in it.text for it in finding.steps)  # b has also asked at second 20.
    assert "monitoring" in finding.do_first[0].text


def test_a_pre_vote_answer_is_late_only_if_the_term_has_changed_since_the_request(tmp_path: Path) -> None:
    asks = "{0} b pre-asks {0}; {0} b sends-pre-vote c {0}; {0}.1 b hears-no a {0}"
    late = asks + "; {0}.5 b is-asked a {1}; {1}.4 b hears-old c {1}"
    at_once = asks + "; {0}.2 b hears-old c {0}"  # A node with a lower term refuses with its own term.
    found = {}
    for name, one in (("late", late), ("at-once", at_once)):
        tries = "; ".join(one.format(at, at + 1) for at in (20, 22, 24, 26))
        write_logs(f"0 b voters 10 11 12; 1 b follows a 2; {tries}", tmp_path / name)
        found[name] = as_text(diagnosed(tmp_path / name), 500)

    assert "got late answers" in found["late"]
    assert "The answer came at least 1.4 s after the request." in found["late"]
    assert "a refuses to vote" in found["at-once"]
    assert "works" not in found["at-once"]


def test_the_delay_of_a_late_vote_counts_from_the_election_of_its_term(tmp_path: Path) -> None:
    tries = "; ".join(f"{20 + at} b asks {3 + at}; {20 + at}.4 b hears-late c {3 + at}" for at in (1, 2, 3))
    write_logs(f"0 b voters 10 11 12; 1 b follows a 2; 20 b asks 3; {tries}; 24 b asks 7", tmp_path / "logs")

    assert "The answer came at least 3.4 s after the request." in as_text(diagnosed(tmp_path / "logs"), 500)


def test_after_a_swap_the_answer_names_the_last_leader_and_the_risk_of_the_repair(tmp_path: Path) -> None:
    write_logs("healthy; 20 b is-taken-for c; 20 c is-taken-for b", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert "The last known leader is a. Some node IDs were mixed up" in as_text(found, 500)
    assert "there is no majority" in found.findings[0].do_first[3].risk
    assert "member list" in found.findings[0].do_first[1].command


def test_a_certificate_and_its_key_are_undone_together(tmp_path: Path) -> None:
    lines: list[dict[str, object]] = [
        {"msg": "Running: ", "args": ["etcd", "--peer-cert-file", f"{it}.crt", "--peer-key-file", f"{it}.key"]}
        for it in ("good", "bad")
    ]
    lines.append({"msg": "boom", "level": "fatal", "local-member-id": "a"})
    rows = ({"level": "info", "ts": f"2024-05-01T10:00:0{at}Z", **it} for at, it in enumerate(lines))
    (tmp_path / "a.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    first = diagnosed(tmp_path).findings[0].do_first[0]

    assert "`--peer-cert-file` and `--peer-key-file` together" in first.text
    assert "good.key" in first.reason


def test_a_nodes_own_ca_file_is_no_suspect_if_others_refuse_its_certificate(tmp_path: Path) -> None:
    write_logs("healthy; 14 ab gets-error c x509: certificate signed by unknown authority", tmp_path / "logs")
    rows: list[dict[str, object]] = []
    for second, file in (("00", "old.crt"), ("12", "both.crt")):
        line = {"level": "info", "ts": f"2026-03-09T02:00:{second}Z"}
        rows.append({**line, "msg": "Running: ", "args": ["etcd", "--peer-trusted-ca-file", file]})
        rows.append({**line, "msg": "c became follower at term 2", "logger": "raft"})
    (tmp_path / "logs/c.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    text = as_text(diagnosed(tmp_path / "logs"), 900)

    assert "both.crt" in text
    assert "undo the change" not in text


def test_a_restarted_node_has_no_open_connections() -> None:
    assert "new connections" not in diagnosed(OUTAGES / "exp-35").findings[0].effect


def test_a_node_that_all_others_refuse_leaves_no_reserve(tmp_path: Path) -> None:
    refusal = "gets-error c x509: certificate signed by unknown authority"
    asks = "; ".join(f"{at} c pre-asks 2" for at in (21, 23, 25, 27))
    for nodes in ("a", "ab"):
        write_logs(f"healthy; 20 {nodes} {refusal}; {asks}", tmp_path / nodes)

        assert ("If one more node fails" in as_text(diagnosed(tmp_path / nodes), 500)) == (nodes == "ab")


def test_the_end_of_a_lost_majority_names_no_single_node() -> None:
    assert diagnosed(OUTAGES / "addlate-35").findings[0].effect.endswith("the cluster has a leader again.")


def test_a_later_error_of_a_certificate_ends_the_earlier_one() -> None:
    active, earlier = diagnosed(OUTAGES / "exp-35").findings

    assert (active.kind, earlier.kind) == ("certificate-early", "certificate-expired")
    assert "no sign" not in earlier.effect
    assert [it.needs_nothing for it in earlier.do_first] == [True]


@pytest.mark.parametrize(
    ("more", "is_left_behind"),
    [
        ("27 b leads 3; 27 c follows b 3", True),
        ("5 a starts 2; 27 b leads 3; 27 c follows b 3", False),
        ("27 b asks 3", False),
        ("27 c follows b 3; 40 b REFUSES c", False),
    ],
)
def test_a_node_has_the_old_ca_only_if_the_others_work(more: str, is_left_behind: bool, tmp_path: Path) -> None:
    restarts = "10 c stops; 11 c starts 2; 20 b stops; 21 b starts 2"
    outage = f"healthy; {restarts}; {more}; 41 a REFUSES b; 41 a REFUSES c; 42 bc REFUSES a"
    error = r"gets-error \1 x509: certificate signed by unknown authority"
    write_logs(re.sub(r"REFUSES (\w)", error, outage), tmp_path / "logs")

    assert ("old-ca" in [it.kind for it in diagnosed(tmp_path / "logs").findings]) == is_left_behind
