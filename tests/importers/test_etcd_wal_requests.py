"""The text of an entry: what etcd was asked, whole while it is short, and exactly comparable when it is long."""

from __future__ import annotations

from ast import literal_eval

from hypothesis import given
from hypothesis import strategies as st

from raftlab.importers.etcd.wal.requests import describe, shown
from tests.expected import check_table
from tests.importers.wals import encoded


def test_each_request_in_a_wal_has_its_words() -> None:
    def result(line: str) -> list[str]:
        entry_type, fields = literal_eval(line)
        return [" | ".join(map(str, filter(None, describe(entry_type, encoded(fields)))))]

    check_table("wal-requests", result)


@given(st.binary(max_size=80), st.binary(max_size=80))
def test_two_values_that_differ_are_shown_differently(one: bytes, other: bytes) -> None:
    assert (shown(one) == shown(other)) == (one == other)
    assert shown(one).isprintable()


@given(st.integers(0, 3), st.binary(max_size=200))
def test_whatever_the_bytes_are_there_is_a_text(entry_type: int, data: bytes) -> None:
    told = describe(entry_type, data)

    assert told.kind in ("normal", "config", "noop")
    assert told.text.isprintable() or told.member is not None or "/" in told.text
