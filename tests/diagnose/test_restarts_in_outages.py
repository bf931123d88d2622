"""People restart nodes during an outage. Such a restart must not hide the cause."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.diagnose.test_undone_changes import CHANGED, RESTART, answer

RESTARTS = OUTAGES.parent / "restarts"


@pytest.mark.parametrize(
    ("name", "kinds", "first_advice"),
    [
        ("two-urls-restart", ["updated-address"] * 2, "If n3 is still down, start it"),
        ("two-urls-killed", ["updated-address"] * 2, "correct it"),
        ("removal", ["needed-voter-removed"], "Start n2"),
        ("removal-restart", ["needed-voter-removed"], "third voter"),
    ],
)
def test_the_cause_and_its_repair_come_first(name: str, kinds: list[str], first_advice: str) -> None:
    findings = diagnosed(RESTARTS / name).findings

    assert [it.kind for it in findings[: len(kinds)]] == kinds
    assert first_advice in findings[0].do_first[0].text


@pytest.mark.parametrize(
    ("name", "right", "wrong"),
    [
        ("open-files", "open files", "n2 restarts"),
        ("open-files", "no leader for about 1.5 s", "3 times"),
        ("removal", "choose the file with the newest data", "for ever, restore a backup"),
        ("removal", "etcdctl member add n3 --peer-urls=http://127.166.10.3:2380", "member remove"),
        ("removal-restart", "Somebody removed n3", "already undone"),
        ("removal-restart", "This changed `--strict-reconfig-check`", "undo the change"),
        ("removal-restart", "Somebody removed n3 while n2 was down", "Also found: n1 and n2 were down"),
        ("two-urls", "n2 probably still has a majority", "no proof"),
        ("two-urls", "don't restart a running node", "often keeps working"),
        ("two-urls-restart", "can't vote for each other", "often keeps working"),
        ("two-urls-restart", "The files show no new leader", "927 ms or longer"),
        ("forced-node-down", "n2 is down. If one more node fails", "seems to be over"),
    ],
)
def test_the_answer_says_what_happened(name: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(RESTARTS / name), 900)

    assert right in text
    assert wrong not in text


@pytest.mark.parametrize(
    ("outage", "words"),
    [
        (f"{CHANGED}; {RESTART.format('x')}", "already undone the change of `--data-dir`"),
        ("15 c stops; 20 ab stops; 23 a starts 2", "From about 02:00:20 on, nobody can write."),
        ("9 c fails cannot commit tx (write db: file too large)", "c could not write to a file"),
        ("9 b stops; 10.1 c stops; 10.8 bc starts 2; 20 b is-taken-for c; 20 c is-taken-for b", "for at least 700 ms"),
        ("15 a stops; 20 bc stops; 23 a starts 2; 25 a asks 3", "a is running again, but finds no majority."),
        ("9 b reads-eof a; 10 b is-refused a; 100 ab restores; 101 b leads 2", "a crashed or was killed, and then"),
        ("5 a has-learner 13; 6 d follows a 2; 20 abc starts 0; 22 a leads 2", "Perhaps these keys are still on d."),
    ],
)
def test_the_answer_is_exact(outage: str, words: str, tmp_path: Path) -> None:
    assert words in answer(outage, tmp_path)


def test_three_nodes_without_names_share_one_phrase(tmp_path: Path) -> None:
    write_logs("1 a fails x; 2 b fails y; 3 c fails z", tmp_path / "logs")

    assert "the nodes in a.log, b.log and c.log" in diagnosed(tmp_path / "logs").ending


@pytest.mark.parametrize("name", ["two-urls", "two-urls-restart"])
def test_two_wrong_addresses_share_one_warning_in_the_first_finding(name: str) -> None:
    text = as_text(diagnosed(RESTARTS / name), 900)

    assert text.count("don't restart a running node") == text.count("can't open a connection") == 1
    assert "don't restart a running node" in diagnosed(RESTARTS / name).findings[0].effect
