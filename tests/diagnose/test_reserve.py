"""The warning about one more failure must be true at the end of the files."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

FULL = "healthy; 20 c fails write wal: no space left on device"
BACK = "30 c starts 2; 31 c follows a 2"
REFUSED = "healthy; 20 ab gets-error c x509: certificate signed by unknown authority"
ASKS = "; ".join(f"{at} c pre-asks 2" for at in (21, 23, 25, 27))


@pytest.mark.parametrize(
    ("outage", "warns"),
    [
        (f"{FULL}; 40 a connects b", True),
        (f"{FULL}; {BACK}", False),
        (f"{FULL}; 40 ab voters 10 11 12 13 14", False),
        (f"{FULL}; 40 ab has-learner 13", False),
        (f"{FULL}; 40 ab stops", False),
        (f"{FULL}; 30 b starts 0; 40 a connects b", False),
        (f"{REFUSED}; {ASKS}", True),
        (f"{REFUSED}; {ASKS}; 28 ab has-learner 13", False),
    ],
)
def test_the_warning_fits_the_end_of_the_files(outage: str, warns: bool, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert ("If one more node fails" in as_text(diagnosed(tmp_path / "logs"), 500)) == warns


def test_the_answer_names_the_restart_after_a_disk_error(tmp_path: Path) -> None:
    write_logs(f"{FULL}; {BACK}", tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].effect == "c stopped at 02:00:20, and restarted at 02:00:30."


ADDED = (
    (
        "healthy; 20 abc voters 10 11 12 13; 21 abc is-refused d; 22 b stops; 23 a gives-up 2; "
        + "; ".join(f"{at} ac asks {at}; {at} a hears-yes c {at}" for at in (24, 26, 28, 30))
        + "; 31 b starts 2; 32 a leads 31; 32 bc follows a 31; 40 abc is-refused d"
    )
    .replace("13", str(0xB16B205D5E54D7FE))
    .replace("refused d", "refused b16b205d5e54d7fe")
)


def test_a_voter_that_never_answered_gets_a_warning_and_a_command(tmp_path: Path) -> None:
    write_logs(ADDED, tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert found.findings[0].kind == "new-voter-missing"
    assert "If one more node fails" in found.remarks
    command = "etcdctl member remove b16b205d5e54d7fe --endpoints=RUNNING_NODE"
    assert found.findings[0].do_first[-1].command == command
    assert sum("`export ETCDCTL_API=3`" in it.note for it in found.findings[0].do_first) == 1


def test_one_file_shows_that_a_new_voter_has_no_old_data(tmp_path: Path) -> None:
    write_logs(ADDED, tmp_path / "logs")
    for name in "ab":
        (tmp_path / "logs" / f"{name}.log").unlink()

    assert "If b16b20 has never run" in as_text(diagnosed(tmp_path / "logs"), 500)


def test_the_effect_names_the_time_of_a_fatal_error_only_once(tmp_path: Path) -> None:
    write_logs(f"{FULL}; 40 ab has-learner 13", tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].effect == "c stopped at 02:00:20."


def test_if_only_two_voters_remain_the_advice_adds_a_third_one() -> None:
    assert diagnosed(OUTAGES / "removed-35").findings[0].do_first[0].text.startswith("Add a new node as the third")


@pytest.mark.parametrize(("before", "can_work"), [("18 b is-refused c; ", True), ("", False)])
def test_a_node_can_follow_a_leader_that_cannot_connect_to_it(before: str, can_work: bool, tmp_path: Path) -> None:
    outage = f"healthy; {before}20 a stops; 21 b leads 3; 21 c follows b 3; 28 b is-refused c; 38 b is-refused c"
    write_logs(outage, tmp_path / "logs")

    assert ("b probably still has a majority" in diagnosed(tmp_path / "logs").ending) == can_work


def test_a_node_that_follows_but_serves_no_client_gets_no_all_clear() -> None:
    found = diagnosed(OUTAGES.parent / "endings" / "stuck-follower")

    assert "n2 still can't serve clients" in found.ending
    assert not found.write_test
    assert found.findings[0].steps[1].when == "01:53:03"


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ("hung-disk", "n1 still can't serve clients"),
        ("hung-disk", "check n1's disk, network and CPU"),
        ("two-added-voters", "no answer from it. Start it at `http://127.0.0.1:"),
        ("old-error", "probably an old one"),
    ],
)
def test_the_answer_says_which_node_still_needs_help(files: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES.parent / "endings" / files), 900)
