"""A diagnosis notices what the user has already repaired, and reports each start once."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.changes import Change
from raftlab.diagnose.signs import Sign
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs

REFUSES = "c warns client certificate authentication failed"
CHANGED = f"2 c warns data dir = x; 9 c stops; 10 c warns data dir = y; 10 c starts 2; 12 {REFUSES}"
RESTART = "29 c stops; 30 c warns data dir = {}; 30 c starts 2; 31 c follows a 2"


def answer(outage: str, folder: Path) -> str:
    write_logs(f"healthy; {outage}", folder / "logs")
    return as_text(diagnosed(folder / "logs"), 500)


@pytest.mark.parametrize(
    ("later", "is_undone", "is_over"),
    [
        (RESTART.format("x"), True, True),
        (RESTART.format("y"), False, False),
        (RESTART.format("z"), False, False),
        (RESTART.format("x") + f"; 35 {REFUSES}", True, False),
    ],
)
def test_an_undone_change_is_a_repair_if_the_trouble_ends(
    later: str, is_undone: bool, is_over: bool, tmp_path: Path
) -> None:
    text = answer(f"{CHANGED}; {later}", tmp_path)

    assert ("At 02:00:30, c restarts with its earlier value of `--data-dir`." in text) == is_undone
    assert ("Do the next steps only if" in text) == is_over
    assert ("seems to be over" in text) == is_over


@pytest.mark.parametrize(("end", "is_over"), [("fails boom", True), ("stops", False)])
def test_a_small_delay_does_not_keep_serious_trouble_open(end: str, is_over: bool, tmp_path: Path) -> None:
    late = "; ".join(f"{at} a is-late 20ms" for at in range(5, 10))

    text = answer(f"{late}; 20 c {end}; 30 c starts 2; 31 c follows a 2", tmp_path)

    assert ("seems to be over" in text) == is_over


def test_a_start_without_a_shutdown_gets_one_step(tmp_path: Path) -> None:
    text = answer("40 c boots; 40.1 c starts 2", tmp_path)

    assert "shows a new start" in text
    assert "c restarts." not in text


@pytest.mark.parametrize(
    ("old", "new", "is_higher"),
    [("0", "9", False), ("9", "", True), (str(2**33), "0", False), ("", str(2**33), True), ("-1", "9", False)],
)
def test_a_quota_is_compared_with_its_default(old: str, new: str, is_higher: bool) -> None:
    assert Change(Sign("setting"), "new-flag", "a", "quota-backend-bytes", new, old).can_raise_a_limit == is_higher


@pytest.mark.parametrize(("old", "new", "is_kept"), [("", str(2**31), True), ("-1", "8G", False)])
def test_an_invalid_quota_is_not_the_same_as_no_limit(old: str, new: str, is_kept: bool) -> None:
    assert Change(Sign("setting"), "new-flag", "a", "quota-backend-bytes", new, old).keeps_a_limit == is_kept
