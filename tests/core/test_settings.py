"""Parameters that a person sets in a running cluster."""

from __future__ import annotations

import pytest

from raftlab.core.settings import Parameters, wrong_together


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("heartbeat_interval_us", 149_999, ""),
        ("heartbeat_interval_us", 150_000, "the heartbeat interval must be shorter than the election timeout"),
        ("election_timeout_min_us", 50_000, "the heartbeat interval must be shorter than the election timeout"),
        ("election_timeout_min_us", 300_000, ""),
        (
            "election_timeout_min_us",
            300_001,
            "the longest election timeout must be at least as long as the shortest election timeout",
        ),
        ("snapshot_count", 0, ""),
        ("snapshot_count", -1, "snapshot_count can't be negative"),
        ("snapshot_count", "many", "snapshot_count must be a value such as 0, not 'many'"),
        ("pre_vote", 1, "pre_vote must be a value such as False, not 1"),
        ("read_mode", "lease", ""),
        ("read_mode", "leese", "read_mode must be one of log, read_index, lease, not 'leese'"),
    ],
)
def test_a_value_must_fit_to_the_others(name: str, value: object, message: str) -> None:
    assert wrong_together(Parameters(), {name: value}) == message


def test_values_that_fit_only_together_are_taken_together() -> None:
    assert wrong_together(Parameters(), {"heartbeat_interval_us": 200_000, "election_timeout_min_us": 250_000}) == ""
    assert wrong_together(Parameters(), {"no_such": 1}).startswith("there is no parameter 'no_such'")
