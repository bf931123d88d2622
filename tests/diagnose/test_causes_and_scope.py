"""A diagnosis blames only the events that matter, and says how far the trouble reaches."""

from pathlib import Path

import pytest

from tests.diagnose.test_joins_and_large_reads import READ
from tests.diagnose.test_undone_changes import answer

REMOVAL = "20 ab removes c; 20 ab voters 10 11"
KEY_USAGE = 'warns rejected connection from "x:1" (error "x509: certificate specifies an incompatible key usage")'
BAD = "remote error: tls: bad certificate"


@pytest.mark.parametrize(
    ("before", "is_cause"),
    [
        (REMOVAL, True),
        (f"10 c stops; {REMOVAL}", False),
        (f"{REMOVAL}; 25 abd voters 10 11 13; 30 d stops", False),
    ],
)
def test_a_removal_is_a_cause_only_if_it_costs_the_majority(before: str, is_cause: bool, tmp_path: Path) -> None:
    text = answer(f"{before}; 40 b stops; 42 a gives-up 2; 60 a asks 3", tmp_path)

    assert "lost its majority" in text
    assert ("c was removed and" in text) == ("in place of c" in text) == is_cause


def test_a_large_read_is_shown_although_another_request_is_slower(tmp_path: Path) -> None:
    reads = (READ.replace("1s", "3s") % 5, READ % 30_000_000, READ % 2_000_000)

    text = answer("; ".join(f"1{at} a warns {it} to execute" for at, it in enumerate(reads)), tmp_path)

    assert "at least 30 MB" in text
    assert "Find the client that reads `/pods/`" in text


def test_an_ignored_node_is_shown_to_be_the_old_leader(tmp_path: Path) -> None:
    tries = "; ".join(f"{at} a pre-asks 2; {at}.1 bc ignores a" for at in (22, 24, 26, 28))

    text = answer(f"20 a gives-up 2; 25 b leads 3; 25 c follows b 3; {tries}", tmp_path)

    assert "a was the leader itself until it stepped down at 02:00:20" in text


@pytest.mark.parametrize(("refusal", "is_same"), [(KEY_USAGE, True), (KEY_USAGE.replace("key usage", "name"), False)])
def test_all_nodes_with_a_wrong_key_usage_are_named(refusal: str, is_same: bool, tmp_path: Path) -> None:
    first = f"10 b {KEY_USAGE}; 10 a gets-error b {BAD}; 16 b {KEY_USAGE}"

    text = answer(f"{first}; 15 a {refusal}; 15 c gets-error a {BAD}", tmp_path)

    assert ("a and c had certificates or CAs that didn't allow the usage" in text) == is_same
