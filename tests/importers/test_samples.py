"""Samples for the tables and patterns of the readers, each with its whole result. `~` is any text."""

from __future__ import annotations

import re

import pytest

from raftlab.importers import detect, registry
from raftlab.importers.etcd import raft_lines
from raftlab.importers.etcd.log.dates import Yearless, times_us
from raftlab.importers.etcd.log.envelopes import peeled
from raftlab.importers.etcd.log.server_texts import NOISE, TEXTS, server_text
from raftlab.importers.etcd.wal import proto, reader
from raftlab.importers.pasted import clean_head, read_prefix
from raftlab.importers.stamps import micros, micros_without_date
from tests.expected import EXPECTED, check_table, inputs_of
from tests.importers.corpus import FOLDER
from tests.importers.wals import number


def test_each_text_of_etcd_gives_its_form() -> None:
    check_table(
        "etcd-texts", lambda it: [str("noise" if NOISE.match(it) else server_text(it) or raft_lines.form_of(it))]
    )


def test_each_pattern_for_etcd_has_a_sample() -> None:
    samples = "\n".join(inputs_of("etcd-texts"))

    assert [it for it in (*raft_lines._OF_A_NODE, *raft_lines._OTHERS, *TEXTS) if not re.search(it[1], samples)] == []


@pytest.mark.parametrize("file", registry.FORMAT_FILES.values(), ids=list(registry.FORMAT_FILES))
def test_each_pattern_of_a_format_has_a_line_with_expected_events(file: registry.FormatFile) -> None:
    paths = [*(EXPECTED / "lines").glob("*"), FOLDER / "ra-1.log", FOLDER / "dslogs.log", FOLDER / "node-braces.log"]
    lines = [line for it in paths if file.recognises(it.read_bytes()) for line in it.read_text("utf-8").splitlines()]
    texts = [found["text"] for line in lines for it in file.format().lines if (found := it.search(line))]

    assert [it.match.pattern for it in file.format().patterns if not any(map(it.match.search, texts))] == []


def test_one_line_shows_the_format() -> None:
    check_table("detected", lambda line: [str(detect(line.encode()))])


def test_an_envelope_gives_the_writer_and_the_time() -> None:
    check_table("envelopes", lambda line: [str(peeled(line.encode()))])


def test_a_prefix_gives_the_writer_and_the_time() -> None:
    check_table("prefixes", lambda line: [str(read_prefix(f"{line} "))])


@pytest.mark.parametrize(
    "pasted",
    [b"\xef\xbb\xbf%b", b"\xff\xfe%b", b"\xfe\xff%b", b"\tLine  7: %b", b"17:%b", b"   7\t%b", b"> > %b", b" - %b",
     b"* %b", b"``%b``\r", b"\x1b[1;3m%b\x1b[K", b"\0%b", b">\xc2\xa0%b"],
)  # fmt: skip
def test_a_margin_is_removed(pasted: bytes) -> None:
    assert clean_head(pasted % b"text" + b"\n10:00:00 `a`\n") == b"text\n10:00:00 `a`\n"


@pytest.mark.parametrize(
    ("days", "dated", "modified", "expected"),
    [
        ("Dec 31,Jan  1,Dec 31,Jan 02", {}, "2024-01-01", "2023-12-31 2024-01-01 2023-12-31 2024-01-02"),
        ("Jan 03", {}, "2024-01-01", "2023-01-03"),
        ("Jun 20,Jan 01,Feb 29", {}, "2023-07-01", "2023-06-20 2023-01-01 2023-03-01"),
        ("Dec 31,Mar 01 2019", {1: "2010-01-01", 12: "2021-01-01"}, "2024-01-01", "2020-12-31 2019-03-01"),
        ("Jan 01", {9: "2020-12-31"}, "2024-01-01", "2021-01-01"),
    ],
)
def test_a_day_gets_its_year(days: str, dated: dict[int, str], modified: str, expected: str) -> None:
    def time_us(day: str) -> int:
        return micros(f"{day}T01:02:03.123456")

    stamps = [(line, Yearless.read(f"{day} 01:02:03.1234567")) for line, day in enumerate(days.split(","), 10)]

    found = times_us(stamps, [(line, time_us(day)) for line, day in dated.items()], time_us(modified))

    assert found == [time_us(day) for day in expected.split()]


@pytest.mark.parametrize("stamp", ["Foo 01 01:02:03", "Jan 00 01:02:03", "Jan 32 01:02:03"])
def test_an_impossible_day_is_no_time(stamp: str) -> None:
    assert (Yearless.read(stamp), micros_without_date(stamp)) == (None, None)


@pytest.mark.parametrize("stamp", [None, True, [1_714_557_600]])
def test_only_a_text_or_a_number_is_a_time(stamp: object) -> None:
    assert micros(stamp) is None


def test_an_integer_of_11_bytes_is_refused_even_if_it_is_small() -> None:
    with pytest.raises(ValueError, match="64 bits"):
        proto.message(b"\x08" + b"\x80" * 10 + b"\0")


@pytest.mark.parametrize(("field", "is_wal"), [(2, True), (4, False)])
def test_the_first_record_of_a_wal_has_only_known_fields(field: int, is_wal: bool) -> None:
    record = number(1, 4) + number(field, 1)

    assert reader.recognises(len(record).to_bytes(8, "little") + record + bytes(8)) is is_wal
