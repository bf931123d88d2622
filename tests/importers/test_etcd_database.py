"""raftlab must read the last entry of a bbolt file with any shape. tests/lab reads the files of a real etcd."""

import os
import re
import struct
from functools import reduce
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.database import Database, read_database, read_keys
from raftlab.importers.etcd.wal.merging import read_writes
from tests.importers.wals import Writer, number, octets

PAGE = 4096


def leaf(items: dict[bytes, bytes]) -> bytes:
    elements = data = b""
    for place, (key, value) in enumerate(items.items()):
        elements += struct.pack("<4xIII", 16 * (len(items) - place) + len(data), len(key), len(value))
        data += key + value
    more_pages = (16 + len(elements) + len(data) - 1) // PAGE
    return struct.pack("<8xHHI", 2, len(items), more_pages) + elements + data


def buckets(
    last_entry: int, *, node: int = 1, alarm: bool = False, members_page: int = 0, gap: int = 0, auth: bytes = b""
) -> bytes:
    def inline(items: dict[bytes, bytes]) -> bytes:
        return bytes(16) + leaf(items)

    members = struct.pack("<Q8x", members_page) if members_page else inline({b"%x" % node: b""})
    meta = inline({b"consistent_index": struct.pack(">Q", last_entry)})
    keys = inline(
        {struct.pack(">Q", at): octets(1, key) + octets(5, b"v") for at, key in enumerate([b"a", b"b", b"c"])}
    )
    alarms = inline({number(1, 7) + number(2, 1): b""} if alarm else {})
    users = inline({b"authEnabled": auth})
    return leaf({b"alarm": alarms, b"auth": users, b"key": keys + bytes(gap), b"members": members, b"meta": meta})


def meta(transaction: int, root: int) -> bytes:
    data = struct.pack("<I4xI4xQ24xQ", 0xED0CDAED, PAGE, root, transaction)
    checksum = reduce(lambda total, byte: (total ^ byte) * 0x100000001B3 % 2**64, data, 0xCBF29CE484222325)
    return bytes(16) + data + struct.pack("<Q", checksum)


def written(folder: Path, *pages: bytes) -> Path:
    """Write these pages, each with its number."""
    data = b""
    for page in pages:
        data += struct.pack("<Q", len(data) // PAGE) + page[8:].ljust(len(page) - 8 + -len(page) % PAGE, b"\0")
    (folder / "db").write_bytes(data)
    return folder / "db"


@pytest.mark.parametrize(
    ("first", "second", "last_entry"),
    [
        (meta(8, 2), meta(9, 3), 30),
        (meta(9, 2), meta(8, 3), 20),
        (meta(8, 2), meta(9, 3)[:-1] + b"?", 20),
        (b"?", meta(8, 3), 30),
    ],
    ids=["second-is-newer", "first-is-newer", "second-is-torn", "first-is-torn"],
)
def test_the_newest_whole_meta_page_counts(first: bytes, second: bytes, last_entry: int, tmp_path: Path) -> None:
    assert read_database(written(tmp_path, first, second, buckets(20), buckets(30))).last_entry == last_entry


def test_a_bucket_can_have_branches_and_a_page_can_be_long(tmp_path: Path) -> None:
    branch = struct.pack("<8xHHI8xQ8xQ", 1, 2, 0, 3, 4)
    pages = branch, leaf({b"a": b""}), leaf({b"b": b""}), buckets(20, members_page=2, gap=2 * PAGE)

    expected = Database(20, {10, 11}, {10, 11}, alarms=set(), newest=(b"c", b"v"))
    assert read_database(written(tmp_path, meta(1, 5), b"?", *pages)) == expected


@pytest.mark.parametrize("alarm", [True, False])
def test_the_database_shows_an_alarm_that_began_in_a_deleted_wal_file(alarm: bool, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(20, 1, b"k")
    wal.write(tmp_path / "wal")

    (write,), _ = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA, alarm=alarm)))

    assert write.alarm_can_refuse == alarm


@pytest.mark.parametrize(("last_entry", "has_note"), [(20, False), (21, True)])
def test_wals_that_end_before_the_database_get_a_note(last_entry: int, has_note: bool, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(20, 1, b"k")
    wal.write(tmp_path / "wal")

    _, notes = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(last_entry, node=0xA)))

    assert any("these WALs end before" in it for it in notes) == has_note


@pytest.mark.parametrize(
    ("puts", "commit", "node", "answer"),
    [
        ({19: b"x", 20: b"c"}, 20, 0xA, "from this entry on$"),
        ({19: b"x", 20: b"c"}, 20, 0xB, "from this entry on$"),  # The node has joined later.
        ({19: b"c", 20: b"x"}, 20, 0xA, "from this entry on$"),  # A database can lack the data of its last entry.
        ({19: b"a", 20: b"b", 21: b"c"}, 21, 0xA, "doesn't match"),
        ({19: b"x", 20: b"c", 21: b"cc"}, 21, 0xA, "from this entry on$"),
        ({20: b"a"}, 20, 0xB, "no node in common"),
        ({18: b"a", 20: b"b"}, 20, 0xA, "can't check"),  # Entry 19 is unknown.
        ({19: b"x", 20: b"c", 21: b"c"}, 21, 0xA, "can't check"),
        ({19: b"a", 20: b"b"}, 19, 0xA, "can't check"),  # Perhaps a leader has replaced entry 20.
        ({18: b"a", 19: b"b"}, 19, 0xA, "can't check"),  # Entry 20 is unknown.
        ({19: b"\0", 20: b"b"}, 20, 0xA, "can't check"),  # raftlab has no command for entry 19.
    ],
)
def test_the_last_puts_show_whether_a_file_belongs_to_the_wal(puts, commit, node, answer, tmp_path: Path) -> None:
    wal = Writer()
    for index, key in puts.items():
        wal.put(index, 1, key)
    wal.state(1, 0, commit)
    wal.write(tmp_path / "wal")
    file = written(tmp_path, meta(1, 2), b"?", buckets(20, node=node))

    result = CliRunner().invoke(main, ["etcd", "writes", str(tmp_path), "--after", str(file)])

    assert re.search(answer, " ".join(result.stderr.split()).rstrip("."))
    assert bool(result.exit_code) == (answer in ("doesn't match", "no node in common"))


def test_one_wal_of_two_nodes_gets_a_note(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(20, 1, b"k")
    wal.write(tmp_path / "wal")
    file = written(tmp_path, meta(1, 3), b"?", leaf({b"a": b"", b"b": b""}), buckets(20, members_page=2))

    assert "the list can lack writes. If another" in read_writes([tmp_path, tmp_path / "wal"], file)[1][-1]


@pytest.mark.parametrize(
    ("logs", "voters", "keys"),
    [
        pytest.param({"a": "x1", "b": "x1", "c": ""}, "abc", "x", id="a majority has the write"),
        pytest.param({"a": "x1 y1", "b": "x1", "c": ""}, "abc", "x", id="a minority has the last write"),
        pytest.param({"a": "x1", "b": ""}, "abc", "x", id="the lost node can have it"),
        pytest.param({"a": "x1 y1", "b": "z2"}, "abc", "z", id="an old leader"),
        pytest.param({"a": "x1"}, "abc", "", id="1 of 3 nodes"),
        pytest.param({"a": "x1", "b": "x1"}, "abcd", "", id="2 of 4 nodes"),
        pytest.param({"a": "x1", "b": "x1"}, "abcde", "", id="2 of 5 nodes"),
        pytest.param({"a": "x1", "e": "x1", "f": "x1"}, "abc", "", id="learners"),
        pytest.param({"a": "x1"}, "a", "", id="b and c can be promoted learners"),
        pytest.param({"a": "", "b": "x1", "c": "x1"}, "a", "x", id="promoted learners can have confirmed it"),
        pytest.param({"a": "x1", "b": None}, "abc", "", id="a node has lost its data"),
        pytest.param({"a": "+1 x1", "b": "+1 x1"}, "abc", "", id="a membership change"),
        pytest.param({"a": "S1 x1", "b": "S1 x1"}, "abc", "", id="a snapshot can hide a membership change"),
        pytest.param({"a": "x1", "b": "x1 !1"}, "abc", "", id="a damaged WAL"),
        pytest.param({"a": "x1 !1", "b": "x1", "c": "x1"}, "abc", "x", id="a majority without damage"),
        pytest.param({"a": "x1 y1 !1", "b": "x1", "c": "x1"}, "abc", "", id="the newest WAL is damaged"),
    ],
)
def test_only_the_wals_of_a_majority_turn_the_last_writes_into_commands(logs, voters, keys, tmp_path: Path) -> None:
    for node, log in logs.items():
        wal = Writer(int(node, 16))
        start = 3 if log is None else 20
        wal.entry(start, 1)
        wal.state(1, 0, start)
        for index, (key, term) in enumerate((log or "").split(), 21):
            if key == "S":
                wal.snapshot(index, int(term))
            else:
                wal.entry(index, int(term), kind=1) if key == "+" else wal.put(index, int(term), key.encode() * 3)
        wal.segments[0] = wal.segments[0].replace(b"!!!", b"???")
        wal.write(tmp_path / node)
    members = {it.encode(): b"{}" if it in voters else b'{"isLearner":true}' for it in sorted({*"abc", *voters, *logs})}
    file = written(tmp_path, meta(1, 3), b"?", leaf(members), buckets(20, members_page=2))

    writes, _ = read_writes([tmp_path / it for it in logs], file)

    assert "".join(chr(put[0][0]) for it in writes if (put := it.certain_put())) == keys
    assert sum("unless you delete it" in it.lines()[1] for it in writes) == len(keys)


@pytest.mark.parametrize("size", [64_000_000, 64_000_008])
def test_a_full_last_file_shows_that_a_later_file_can_be_missing(size: int, tmp_path: Path) -> None:
    wal = Writer(0xA)
    wal.entry(20, 1)
    wal.state(1, 0, 20)
    wal.put(21, 1, b"k")
    os.truncate(wal.write(tmp_path / "wal")[-1], size)
    file = written(tmp_path, meta(1, 3), b"?", leaf({b"a": b"{}"}), buckets(20, members_page=2))

    (write,), notes = read_writes([tmp_path], file)

    assert write.is_above_commit == ("is probably missing" in notes[-1]) == (size > 64_000_000)


@pytest.mark.parametrize("flag", [b"\0", b"\1"])
def test_the_database_shows_that_a_write_needs_a_user(flag: bytes, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(21, 1, b"k")
    wal.write(tmp_path / "wal")

    (write,), _ = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA, auth=flag)))

    assert write.needs_rights == (flag == b"\1")


def test_an_uncommitted_write_does_not_overwrite_the_last_entry_of_the_database(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(20, 1, b"k")
    wal.state(1, 0, 19)
    wal.write(tmp_path / "wal")

    (write,), _ = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA)))

    assert write.is_above_commit


@pytest.mark.parametrize(("first_entry", "added", "is_command"), [(1, "a", True), (2, "a", False), (1, "ab", False)])
def test_a_complete_wal_shows_which_nodes_are_from_before_a_restore(first_entry, added, is_command, tmp_path) -> None:
    wal = Writer()
    for index, node in enumerate(added, first_entry):
        wal.entry(index, 1, number(3, int(node, 16)), kind=1)
    for index in range(first_entry + len(added), 22):
        wal.put(index, 1, b"c")
    wal.state(1, 0, 20)
    wal.write(tmp_path / "wal")
    file = written(tmp_path, meta(1, 3), b"?", leaf({b"a": b"", b"b": b""}), buckets(20, members_page=2))

    writes, notes = read_writes([tmp_path], file)

    assert writes[-1].is_above_commit != is_command
    assert any("the list can lack writes. If another" in it for it in notes) != is_command


def test_a_node_that_has_joined_after_the_backup_can_have_other_writes(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(20, 1, b"k")
    wal.entry(21, 1, number(3, 0xB), kind=1)
    wal.write(tmp_path / "wal")

    _, notes = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA)))

    assert "the list can lack writes. If another" in notes[-1]


@pytest.mark.parametrize(("node", "is_still_on"), [(7, False), (8, True)])
def test_each_node_has_its_own_alarm(node: int, is_still_on: bool, tmp_path: Path) -> None:
    wal = Writer()
    wal.entry(21, 1, octets(10, number(1, 2) + number(2, node) + number(3, 1)))
    wal.put(22, 1, b"k")
    wal.write(tmp_path / "wal")

    (write,), _ = read_writes([tmp_path], written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA, alarm=True)))

    assert write.alarm_can_refuse == is_still_on


@pytest.mark.parametrize(
    ("logs", "has_alarm", "is_marked"),
    [
        pytest.param(["20+ 21- 21k 22k"], False, True, id="a leader has replaced the end of the alarm"),
        pytest.param(["21S 22k", "20k 21+ 22k"], False, True, id="only the second WAL has the alarm"),
        pytest.param(["17+ 18- 20S 21k"], True, True, id="the alarm has begun again inside a snapshot"),
        pytest.param(["17+ 18- 19S 20k"], True, True, id="the database's last entry is a refused write"),
        pytest.param(["19+ 20- 21k"], True, False, id="the database lacks the end of the alarm"),
        pytest.param(["20k 21+ 21k 22k"], False, False, id="a leader has replaced the start of the alarm"),
    ],
)
def test_a_write_stays_a_comment_while_an_alarm_can_be_on(logs, has_alarm, is_marked, tmp_path: Path) -> None:
    for node, log in enumerate(logs):
        wal = Writer()
        for index, what in ((int(it[:2]), it[2]) for it in log.split()):
            alarm = octets(10, number(1, 1 if what == "+" else 2) + number(2, 7) + number(3, 1))
            wal.snapshot(index, 1) if what == "S" else wal.entry(index, 1, octets(4, b"") if what == "k" else alarm)
        wal.state(1, 0, 22)
        wal.write(tmp_path / str(node))
    file = written(tmp_path, meta(1, 2), b"?", buckets(20, node=0xA, alarm=has_alarm))

    writes, _ = read_writes([tmp_path / str(it) for it in range(len(logs))], file)

    assert writes[-1].alarm_can_refuse == is_marked


@pytest.mark.parametrize(("auth", "is_comment"), [(b"\0", False), (b"\1", True), (None, True)])
def test_a_user_can_come_from_a_certificate(auth: bytes | None, is_comment: bool, tmp_path: Path) -> None:
    wal = Writer()
    wal.entry(1, 1, octets(4, octets(1, b"k")) + octets(100, octets(2, b"alice")))
    wal.write(tmp_path / "wal")
    if auth:
        written(tmp_path, meta(8, 2), meta(9, 2), buckets(1, auth=auth))

    assert [it.needs_rights for it in read_writes([tmp_path], None)[0]] == [is_comment]


def test_a_failed_first_start_leaves_an_empty_database_and_no_damaged_one(tmp_path: Path) -> None:
    def with_only_meta(facts: dict[bytes, bytes]) -> Path:
        return written(tmp_path, meta(8, 2), meta(9, 2), leaf({b"meta": bytes(16) + leaf(facts)}))

    assert read_keys(with_only_meta({})).existing == 0
    with pytest.raises(RaftlabError, match="damaged"):
        read_keys(with_only_meta({b"consistent_index": struct.pack(">Q", 9)}))
