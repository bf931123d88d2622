"""An answer gives the duration and the cause, so the reader doesn't have to work them out."""

from pathlib import Path

import pytest

from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs


def test_two_paused_nodes_give_one_duration_and_advice_about_both(tmp_path: Path) -> None:
    search = "11 c asks 3; 13 c asks 4; 15 c asks 5"
    end = "16 a is-late 6s; 16.1 a sees-term c 5; 17 a asks 6; 17 a leads 6; 17 bc follows a 6"
    write_logs(f"healthy; {search}; {end}", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert found.remarks == "It seems that nobody could write for about 7 s, from 02:00:10 to 02:00:17."
    assert "For 6 s" not in found.findings[0].effect
    assert "started no election" in found.headline
    assert "a and b share" in found.findings[0].do_first[0].text


def test_different_tokens_explain_different_cluster_ids() -> None:
    main = diagnosed(OUTAGES / "cid-35").findings[0]

    assert "`--initial-cluster-token=other`, but n2 started with `--initial-cluster-token=t-cid-35`" in main.effect
    assert "To find the cause" not in str(main.do_first)


def test_a_new_leader_before_the_first_error_is_explained() -> None:
    main = diagnosed(OUTAGES / "frozen-35" / "n1.log.gz").findings[0]

    assert main.steps[0].text.startswith("n3 replaces n2 as the leader. ")


def test_each_pause_of_the_leader_counts(tmp_path: Path) -> None:
    first = "11 c asks 3; 13 c asks 4; 15 c asks 5; 16 a is-late 6s; 16.1 a sees-term c 5"
    second = "31 c asks 7; 37 c asks 8; 45 c asks 9; 50 a is-late 20s; 50.1 a sees-term c 9"
    wins = "{0} a asks {1}; {0} a leads {1}; {0} bc follows a {1}".format
    write_logs(f"healthy; {first}; {wins(17, 6)}; {second}; {wins(51, 10)}", tmp_path / "logs")

    remarks = diagnosed(tmp_path / "logs").remarks

    assert remarks.startswith("raftlab found 2 periods in which nobody could write.")
    assert "Together they lasted at least 28 s." in remarks


def test_a_node_is_not_cut_off_while_the_other_nodes_are_paused() -> None:
    found = diagnosed(OUTAGES / "twofrozen-34")

    (main,) = found.findings
    assert "n2 started no election, so perhaps it was paused, too" in main.headline
    assert found.remarks == "It seems that nobody could write for about 8 s, from 13:51:15 to 13:51:23."
    assert main.steps[1].when == "13:51:16"
    assert "no answer from n1 and n2" in main.steps[1].text


@pytest.mark.parametrize(
    "end",
    [
        "14 b connects c; 17 a connects b; 17 a is-late 7s; 17.2 c follows a 2",
        "17 a connects b; 17.1 c asks 3; 17.2 c leads 3; 17.2 ab follows c 3",
    ],
)
def test_a_silent_leader_does_not_count_as_working(end: str, tmp_path: Path) -> None:
    write_logs(f"healthy; 11 c pre-asks 2; 13 c pre-asks 2; 15 c pre-asks 2; {end}", tmp_path / "logs")

    assert all("continued" not in it.headline for it in diagnosed(tmp_path / "logs").findings)
