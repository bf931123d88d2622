"""Answers for real etcd log files in which somebody has copied, moved, removed or replaced a node."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.inference import infer_history
from raftlab.diagnose.playbook import system_of
from raftlab.diagnose.signs import read_signs
from raftlab.session import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

FOLDER = OUTAGES.parent / "member-changes"


@pytest.mark.parametrize(
    ("files", "right", "wrong"),
    [
        ("clone", "n3's URL needs n3's own name. Then start n4", "Check that n2 and n4 are running"),
        ("clone", "not by their names", "old ID"),
        ("clone-readded", "The cluster no longer has n4's old ID", "member remove"),
        ("clone/n[234]*", "Then remove n4 from the cluster", "old ID"),
        ("clone-readded", "`unstarted`, start n4 with an empty data directory", "start it with its old data"),
        ("clone-repaired/n[123]*", "reports a new connection to 7b7a99", "The last logged attempt"),
        ("clone-readded/n[134]*", "The cluster no longer has n4's old ID", "member remove"),
        ("readded/n[12]*", "If one more node fails", "seems to be over"),
        ("clone-readded/n[123]*", "If one more node fails", "majority. If one more node fails"),
        (
            "readded",
            "first: Somebody added a voter with n3's peer URL. "
            "If this voter has never run, start it with an empty data directory",
            "needs no repair",
        ),
        ("clone-readded", "each node has a different name", "Also found: n4 could not join"),
        ("clone-repaired", "The process at n4's address had", "was removed"),
        ("clone-repaired", "restart n3 with its old data", "Then start n4"),
        ("ghost-removed", "was removed from the cluster", "has never run"),
        ("ghost-removed", "Next time, use `--learner`", "was a mistake"),
        ("moved", "Don't stop or defragment another node", "large transfers"),
        ("moved/n1.log.gz", "listens at the address in the error", "large transfers"),
        ("moved/n3.log.gz", "first: n3 has the new peer URL", "first: Compare"),
        ("ghost-and-port", "If you don't need e5b969, remove it", "has a leader again, remove"),
        ("ghost-and-port", "n2's connection to e5b969 fails", "Check that e5b969 is running"),
        ("ghost-and-port", "Then start n1", "Start n1 with its old data"),
        ("all-moved", "first go back to the earlier ones", "Start the nodes that are down"),
        ("all-moved", "undo this change on n1, n2 and n3", "The steps above are for n2"),
        ("rollback", "with etcd 3.5", "older than 3.4"),
        ("stale", "lists no removed node", "old ID"),
        ("stale", "If n4 still can't start", "unless you know that its data is damaged"),
        ("stale/n3.log.gz", "Somebody removed n3 from the cluster", "no trouble"),
    ],
)
def test_the_answer_fits_the_last_membership(files: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(*sorted(FOLDER.glob(files))), 900)

    assert right in text
    assert wrong not in text


@pytest.mark.parametrize(("later", "removed"), [("", 1), ("; 60 abc has-learner 13", 0), ("; 40.1 abc starts 2", 0)])
def test_a_voter_is_not_removed_if_it_is_back_as_a_learner_or_a_start_repeats_old_lists(
    later: str, removed: int, tmp_path: Path
) -> None:
    write_logs(f"healthy; 20 abc voters 10 11 12 13; 40 abc voters 10 11 12{later}", tmp_path / "logs")
    timeline, system = open_traces([str(tmp_path / "logs")]).timeline, system_of("etcd-log")
    history = infer_history(timeline, read_signs(timeline, system, ()), simulated=False)
    added = next(it for it in history.all("voters") if len(it.voters) == 4)

    assert len(Evidence(timeline, "trace", history, system, {}).ids_removed_since(added.at_us)) == removed


def test_stops_are_a_second_outage_if_a_node_has_won_since_the_new_voter_was_missing(tmp_path: Path) -> None:
    first = "healthy; 20 a voters 10 11 12 13; 21 c stops; 22 a gives-up 2; 24 a asks 3; 24 a hears-no b 3; 26 a asks 4"
    repair = "30 c starts 2; 31 a leads 5; 31 bc follows a 5"
    write_logs(f"{first}; {repair}; 200 bc stops; 202 a gives-up 5; 210 a asks 6; 230 a asks 7", tmp_path / "logs")

    assert {it.kind for it in diagnosed(tmp_path / "logs").findings} >= {"new-voter-missing", "majority-lost"}


@pytest.mark.parametrize(("start", "is_new"), [("", True), ("9 a starts 2; ", False)])
def test_a_voter_is_not_new_if_a_restart_repeats_its_line(start: str, is_new: bool, tmp_path: Path) -> None:
    asks = "; ".join(f"{20 + 2 * it} a asks {4 + it}; {20 + 2 * it} a hears-yes b {4 + it}" for it in range(3))
    write_logs(
        f"healthy; {start}10 a voters 10 11 12 13; 11 a leads 3; 15 c stops; 18 a gives-up 3; {asks}", tmp_path / "logs"
    )

    assert ("Somebody added a new node" in diagnosed(tmp_path / "logs").headline) == is_new


@pytest.mark.parametrize(("seconds", "is_stuck"), [((20, 28, 36, 44), True), ((20, 44), False)])
def test_only_several_rare_tries_show_a_long_timeout(seconds: tuple[int, ...], is_stuck: bool, tmp_path: Path) -> None:
    asks = "; ".join(f"{second} a asks {3 + at}" for at, second in enumerate(seconds))
    write_logs(
        f"healthy; 10 abc voters 10 11 12 13; 15 c stops; 18 a gives-up 2; {asks}; 49 a is-refused d", tmp_path / "logs"
    )

    assert ("nobody can write" in diagnosed(tmp_path / "logs").ending) == is_stuck


ADDS_B = "0 a voters 10; 1 a leads 2; 10 a voters 10 11"
ADDS_B_WITHOUT_C = "0 acd voters 10 12 13; 1 a leads 2; 1 cd follows a 2; 10 ad voters 10 11 12 13"
WAITS = "11 a is-refused b; 14 a gives-up 2; 16 a asks 3; 18 a asks 4; 18 a sends-vote b 4"
RESTART = "20 a stops; 30 a starts 4; 32 a asks 5; 34 a asks 6; 36 a asks 7"
SECOND_RESTART = "38 a stops; 40 a starts 7; 42 a asks 8; 44 a asks 9"


@pytest.mark.parametrize(
    ("outage", "seconds", "has_end"),
    [
        (f"{ADDS_B}; {RESTART}", 22, False),
        (f"{ADDS_B}; {RESTART}; {SECOND_RESTART}", 30, False),
        (f"{ADDS_B}; {RESTART}; 37 a follows b 7; {SECOND_RESTART}", 23, True),
        (f"{ADDS_B}; {RESTART}; 0.5 a connects b", 22, False),
        (f"{ADDS_B}; {RESTART}; 19 a connects b", 4, False),
        (f"{ADDS_B}; {RESTART}; 35 a connects b", 22, False),
        (f"{ADDS_B}; {RESTART}; 25 b leads 4", 4, False),
        (f"{ADDS_B}; {RESTART}; 38 a leads 7", 24, True),
        (f"{ADDS_B}; {RESTART}; 31 a voters 10 12", 4, False),
        (f"{ADDS_B}; {RESTART.replace('starts 4', 'restores')}", 4, False),
        (f"0 a restores; {ADDS_B}; {RESTART}", 22, False),
        (f"{ADDS_B_WITHOUT_C}; {RESTART}; 18 a sends-vote c 4; 18 a sends-vote d 4; 18.5 a hears-yes d 4", 4, False),
    ],
)
def test_the_wait_for_a_new_voter_lasts_over_a_restart_only_if_nothing_else_changes(
    outage: str, seconds: int, has_end: bool, tmp_path: Path
) -> None:
    lines = f"{outage}; {WAITS}".split("; ")
    write_logs("; ".join(sorted(lines, key=lambda it: float(it.split()[0]))), tmp_path / "logs")

    (found,) = (it for it in diagnosed(tmp_path / "logs").findings if it.kind == "new-voter-missing")

    assert found.to_us - found.from_us == seconds * 1_000_000
    assert (found.steps[-1].at_us == found.to_us) == has_end
