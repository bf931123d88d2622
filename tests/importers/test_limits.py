"""Values on both sides of the limits for times, polls, names and WAL frames."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from msgspec import convert

from raftlab.importers import shiviz
from raftlab.importers.etcd.json_lines import TOO_HIGH
from raftlab.importers.etcd.log.dates import Yearless, times_us
from raftlab.importers.etcd.log.shapes import can_skip, is_etcds
from raftlab.importers.etcd.names import Names
from raftlab.importers.etcd.status import reader as status
from raftlab.importers.etcd.wal.frames import Frames
from raftlab.importers.pasted import _newest_first
from raftlab.importers.stamps import micros

YEARS = [
    ("May 02 00:00:00", "", "2024-05-02 00:00:00"),
    ("May 02 00:00:01", "", "2023-05-02 00:00:01"),
    ("Dec 31 01:02:03.1234567, Jan  1 00:00:00", "", "2023-12-31 01:02:03.123456, 2024-01-01 00:00:00"),
    ("Jan 01 00:00:00, Jul 02 00:00:00", "", "2023-01-01 00:00:00, 2023-07-02 00:00:00"),
    ("Jan 01 00:00:00, Jul 02 00:00:01", "", "2024-01-01 00:00:00, 2023-07-02 00:00:01"),
    ("Jul 02 00:00:00, Jan 01 00:00:00", "", "2024-07-02 00:00:00, 2024-01-01 00:00:00"),
    ("Mar 03 2011 00:00:00.5", "", "2011-03-03 00:00:00.5"),
    ("Dec 31 00:00:00", "2010-01-01 2020-01-01 2015-01-01", "2019-12-31 00:00:00"),
    ("Jan 01 00:00:00", "2020-12-31", "2021-01-01 00:00:00"),
]


@pytest.mark.parametrize(("stamps", "days", "times"), YEARS)
def test_the_year_comes_from_the_nearest_line_or_from_the_file(stamps: str, days: str, times: str) -> None:
    lines = [(at, it) for at, text in enumerate(stamps.split(", "), 11) if (it := Yearless.read(text))]
    dated = [(10 * at, micros(f"{day} 00:00:00") or 0) for at, day in enumerate(days.split())]

    assert times_us(lines, dated, micros("2024-05-01 00:00:00") or 0) == [micros(it) for it in times.split(", ")]


@pytest.mark.parametrize("day", ["May 00", "May 32", "Mai 01", "May"])
def test_an_impossible_day_is_no_time(day: str) -> None:
    assert Yearless.read(f"{day} 10:00:00") is None


def test_a_time_is_in_the_years_1_to_9999() -> None:
    first, last = -62_135_596_800, 253_402_300_799

    assert [it for it in (first - 1, first, True, last, last + 1) if micros(it)] == [first, last]
    assert micros("1000000000.1234567") == 1_000_000_000_123_456


def test_equal_times_say_nothing_about_the_order() -> None:
    logs = ["222", "33221", "221", "43215", "3215"]

    assert [log for log in logs if _newest_first(f"10:00:0{it}".encode() for it in log)] == ["33221", "43215"]


@pytest.mark.parametrize(
    ("fields", "second"),
    [
        ({"index": 0, "dt": 2}, 9),
        ({"applied": TOO_HIGH - 1, "dt": -2}, 10),
        ({"leader": "", "dt": 3600}, 10),
        ({"index": 1, "dt": 3599}, 0),
        ({"error": "x", "dt": 2}, 10),
        ({"raft": {"raftState": "StateLeader", "term": TOO_HIGH - 1}}, 10),
        *(({key: it}, None) for key in ("index", "applied") for it in (-1, TOO_HIGH)),
        *(({"raft": {"raftState": "Leader", key: TOO_HIGH}}, None) for key in ("term", "commit", "applied")),
        *(({"raft": {"raftState": "Leader", "progress": {"b": {key: -1}}}}, None) for key in ("match", "next")),
        ({"raft": {}}, None),
        ({"index": 1, "n": ""}, None),
        ({}, None),
    ],
)
def test_only_a_possible_poll_gets_a_time(fields: dict[str, Any], second: int | None) -> None:
    fact = status._fact(convert({"t": 10, "n": "a", **fields}, status.Poll), 0, 1)

    assert (None if isinstance(fact, str) else fact.at_us / 1_000_000) == second


@pytest.mark.parametrize(
    ("recognises", "line"),
    [
        (status.recognises, b'{ "t": "n": "raft":'),
        (status.recognises, b'{ "t": "id": "error":'),
        (status.recognises, b'{ "t": "id": "applied":'),
        (shiviz.recognises, b"(?<host> (?<clock> (?<event>"),
        (is_etcds, b'{ "level": "ts": "msg":'),
        (is_etcds, b"1234567a became leader at term 9"),
        (can_skip, b'{"level" }\n'),
        (can_skip, b'{\\"level\\" }\n'),
    ],
)
def test_a_line_needs_all_its_parts(recognises: Any, line: bytes) -> None:
    assert recognises(line)
    assert not any(recognises(line.replace(part, part[1:])) for part in line.split())


def test_empty_and_later_names_change_nothing() -> None:
    names = Names()
    for identifier, name in ("", "x"), ("a", ""), ("b", "one"), ("b", "two"), ("c", "b"):
        names.set_name(identifier, name)
    for identifier, urls in ("", "x"), ("d", ""), ("d", "@uv"), ("d", "w"), ("b", "x"):
        names.set_urls(identifier, tuple(urls))
    for cluster in "", "0", "f", "f":
        names.set_cluster("a.log", cluster)
    names.initial_cluster("=v, one=v,two=v")

    assert (names.identifiers(), names.urls("d"), names.clusters) == (["b", "c", "d"], "u,v", {"f": ["a.log"]})
    assert (names.key("d"), names.label("d"), names.identifier("b"), names.identifier("one")) == ("d", "one", "b", "b")


def test_each_replacement_at_an_address_gets_one_more_plus() -> None:
    names = Names()
    names.initial_cluster("n=u")
    for identifier, url in "au", "bu", "cu", "dv":
        names.set_name(identifier, "n")
        names.set_urls(identifier, (url,))

    assert [names.key(it) for it in "abcd"] == ["n", "n+", "n++", "d"]


@pytest.mark.parametrize(
    ("start", "end", "is_torn"),
    [(0, 504, True), (1, 504, False), (0, 503, False), (504, 1016, True), (505, 1017, False), (1016, 1100, True)],
)
def test_only_a_whole_sector_of_zeros_looks_like_a_crash(start: int, end: int, is_torn: bool) -> None:
    frame = bytes(at not in range(start, end) for at in range(1100))

    assert Frames([Path("a.wal")])._has_zero_sector(frame) == is_torn
