"""`raftlab etcd databases` must never hide that a file lacks data. `raftlab etcd keys` must never overwrite a key.

A change is "REVISION KEY=VALUE", or "REVISION KEY" for a deletion. tests/lab compares the files of a real etcd.
"""

import re
import struct
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from raftlab.cli import main
from tests.importers.test_etcd_database import PAGE, leaf, meta, written
from tests.importers.wals import Writer, octets


def write_database(folder: Path, changes: str) -> None:
    keys, facts = {}, {}
    for at, (revision, change) in enumerate(map(str.split, filter(None, changes.split(",")))):
        place, (key, _, value) = struct.pack(">QcQ", int(revision), b"_", at), change.encode().partition(b"=")
        if change == "compact":
            facts[b"scheduledCompactRev"] = place
        elif change == "bump":
            keys[place] = b""
        else:
            keys[place + (b"" if value else b"t")] = octets(1, key) + octets(5, value)
    (folder / "member/snap").mkdir(parents=True)
    facts[b"consistent_index"] = struct.pack(">Q", 10)
    buckets = {b"key": keys, b"members": {b"1": b""}, b"meta": facts}
    root = leaf({name: bytes(16) + leaf(it) for name, it in buckets.items()})
    written(folder / "member/snap", meta(8, 2), meta(9, 2), root)


def compared(folder: Path, *names: str, **databases: str) -> Result:
    for name, changes in databases.items():
        write_database(folder / name, changes)
    return CliRunner().invoke(main, ["etcd", "databases", *(str(folder / it) for it in (*databases, *names))])


def words(result: Result, folder: Path) -> str:
    return " ".join(result.output.replace(f"{folder}/", "").replace("/member/snap/db", "").split())


UNPROVEN = "raftlab can't prove which file is the newest"


@pytest.mark.parametrize(
    ("a", "b", "expected"),
    [
        ("2 x=1", "2 x=1, 3 x=2", "a 2 1 b 3 1 b has the newest data.$"),
        ("2 x=1, 3 x", "2 x=1", "a 3 0 b 2 1 a has the newest data.$"),
        ("2 x=1", "3 x=2, 3 compact", f"{UNPROVEN}.* b can lack data from a. 1 key .*: `x`.* Then choose b"),
        ("2 x=1, 3 y=1", "2 x=1, 4 compact", f"b 4 1 {UNPROVEN}.* Then choose b"),
        ("2 x=1, 3 y=1", "2 x=1, 3 compact, 4 z=1", "No file has all the data"),
        ("2 x=1, 3 x, 4 y=1", "4 y=1, 4 compact, 5 x=2", f"{UNPROVEN}.* Then choose b"),
        ("2 x=1, 3 y=1", "2 y=1, 3 y=2, 4 y=1", "a has the newest data.$"),
        ("2 x=1, 3 y=1", "2 x=1, 3 z=1, 4 z=2", "No file has all the data. a lacks data from b. 1 key .*: `z`"),
        ("2 x=1, 3 x=2", "2 x=1, 3 x=7, 4 x=8", "No file has all the data"),
        ("2 x=1, 3 x", "2 x=1, 3 y=1", "No file has all the data"),
        ("2 x=1, 3 x=2", "2 x=1, 99 bump, 99 compact", "a 3 1 b 99 1 a has the newest data.$"),
        ("2 x=1, 3 x=2, 4 y=1, 5 z=1", "2 x=1, 9 w=1, 9 compact", "b lacks data from a. 1 key .*: `x`"),
        ("2 z=1, 3 \x1b=1, 4 x=1, 5 w=1", "2 v=1", r"4 keys are missing or different, including `z`, `\\x1b` and `x`"),
    ],
    ids=["changed", "deleted", "changed-and-compacted", "deleted-and-compacted", "compacted-too-early",
         "deletion-is-compacted", "rebuilt-from-the-wal", "two-clusters", "two-clusters-with-one-key",
         "two-clusters-and-a-deletion", "restored-with-a-high-revision", "proven-gap-comes-first", "many-keys"],
)  # fmt: skip
def test_the_verdict(a: str, b: str, expected: str, tmp_path: Path) -> None:
    assert re.search(expected, words(compared(tmp_path, a=a, b=b), tmp_path))


def test_a_bad_file_is_named_and_stops_nothing(tmp_path: Path) -> None:
    (tmp_path / "bad").write_bytes(b"?" * 9000)
    text = words(compared(tmp_path, "bad", "gone", a="2 x=1"), tmp_path)

    assert "bad damaged gone missing a has the newest data. raftlab couldn't compare" in text


def test_without_any_keys_no_file_is_chosen(tmp_path: Path) -> None:
    result = compared(tmp_path, a="")

    assert result.exit_code == 2
    assert "found no keys" in result.output


def test_the_folder_member_counts_as_a_data_directory(tmp_path: Path) -> None:
    write_database(tmp_path / "a", "2 x=1")

    assert "a has the newest data" in words(compared(tmp_path, "a/member"), tmp_path)


def branch(*pages: int) -> bytes:
    return struct.pack("<8xHHI", 1, len(pages), 0) + b"".join(struct.pack("<8xQ", it) for it in pages)


@pytest.mark.parametrize(
    ("keys", "end", "row"),
    [
        ([branch(4), leaf({})], b"", "db 1 0"),
        ([branch(4), bytes(PAGE)], b"", "db damaged"),
        ([branch(4, 4), leaf({})], b"", "db damaged"),
        ([branch(4), leaf({})], bytes(22), "db damaged"),
    ],
    ids=["whole", "empty-page", "page-used-twice", "cut-checksum"],
)
def test_damage_is_no_missing_key(keys: list[bytes], end: bytes, row: str, tmp_path: Path) -> None:
    root = leaf({b"key": struct.pack("<Q8x", 3), b"meta": bytes(16) + leaf({})})
    file = written(tmp_path, meta(8, 2), meta(9, 2), root, *keys)
    file.write_bytes(file.read_bytes() + end)

    assert row in words(compared(tmp_path, "db"), tmp_path)


def test_a_database_without_buckets_is_empty(tmp_path: Path) -> None:
    written(tmp_path, meta(8, 2), meta(9, 2), leaf({}))

    assert "db 1 0" in words(compared(tmp_path, "db"), tmp_path)


def test_a_page_must_have_its_own_number(tmp_path: Path) -> None:
    write_database(tmp_path / "a", "2 x=1")
    with (tmp_path / "a/member/snap/db").open("r+b") as file:
        file.seek(2 * PAGE)
        file.write(b"\7")

    assert "a damaged" in words(compared(tmp_path, "a"), tmp_path)


def test_the_commands_add_only_keys_that_the_cluster_has_never_had(tmp_path: Path) -> None:
    write_database(tmp_path / "old", f"2 x=1, 3 z=1, 4 y=1, 5 z=2, 6 a\0b=1, 7 {'k' * 140_000}=1, 8 w=1, 9 v")
    write_database(tmp_path / "now", "2 x=1, 3 x, 4 w=2, 5 v=1")
    result = CliRunner().invoke(main, ["etcd", "keys", str(tmp_path / "old"), "--not-in", str(tmp_path / "now")])

    assert re.findall("(?m)^[^#].*", result.stdout) == ["etcdctl put -- y 1", "etcdctl put -- z 2"]
    assert "# a\\x00b = 1\n" in result.stdout
    assert "keys to add: 2. Keys that need your decision: 4" in result.stderr
    assert "\n# etcdctl del -- v\n" in result.stdout


@pytest.mark.parametrize(("options", "commands"), [([], []), (["--undo"], ["etcdctl put -- x 1"])])
def test_a_deleted_key_is_named_but_returns_only_with_undo(options, commands, tmp_path: Path) -> None:
    write_database(tmp_path / "old", "2 x=1, 3 y=1, 4 z=1")
    write_database(tmp_path / "now", "2 x=1, 3 y=1, 4 z=1, 5 x, 6 y=2")

    result = CliRunner().invoke(main, ["etcd", "keys", f"{tmp_path}/old", "--not-in", f"{tmp_path}/now", *options])

    assert re.findall("(?m)^[^#].*", result.stdout) == commands
    assert ("left out 2 keys" in " ".join(result.stderr.split())) == (not options)
    assert ("can bring back" in " ".join(result.stderr.split())) == bool(options)
    assert ("# etcdctl put -- y 1" in result.stdout) == bool(options)


@pytest.mark.parametrize(
    ("old", "now", "options", "expected"),
    [
        ("2 x=1, 3 x=2, 3 y=2, 4 z=1", "2 x=1", [], "next 2 keys, # x, # y, z"),
        ("2 x=1, 3 y=2, 3 x", "2 x=1", [], "next 2 keys, # y, # x"),
        ("2 x=1, 3 x=2, 3 y=2, 4 z=1, 5 x=3", "2 x=1", [], "next 2 keys, # y, # x, z"),
        ("2 x=1, 3 y=1, 3 z=1, 4 x=2, 4 y=2", "2 x=1", [], "next 3 keys, # z, # x, # y"),
        ("2 x=1, 3 y=1, 3 z=1, 4 x=2", "2 x=1", [], "y, z, # x"),
        ("2 x=1, 3 x=2, 3 y=2", "2 x=1, 3 w=1, 4 x=2", [], "y"),
        ("2 x=1, 3 y=1, 4 x, 4 y, 5 y=2", "2 x=1", [], "# x, y"),
        ("2 x=1, 2 y=1", "2 x=1, 2 y=1, 3 x=2, 4 y", ["--undo"], "# x, y"),
        ("2 x=1, 3 x=2, 3 y=2, 5 z=1", "2 x=1, 3 w=1, 5 z=1, 5 compact", [], "next 2 keys, # x, # y"),
        ("2 x=1, 3 x=2, 3 y=2", "2 x=1, 9 z=1, 9 compact", [], "next 2 keys, # x, # y"),
    ],
    ids=["overwrites", "deletes", "changed-again", "two-transactions", "only-new-keys", "cluster-has-the-rest",
         "deleted-range", "cluster-had-the-transaction", "same-write-on-both-sides", "cluster-compacted-other-changes"],
)  # fmt: skip
def test_the_commands_repeat_a_whole_transaction_or_nothing_of_it(old, now, options, expected, tmp_path: Path) -> None:
    write_database(tmp_path / "old", old)
    write_database(tmp_path / "now", now)

    result = CliRunner().invoke(main, ["etcd", "keys", f"{tmp_path}/old", "--not-in", f"{tmp_path}/now", *options])

    found = re.findall(r"(next \d keys)|(# )?etcdctl \w+ -- (\w)", result.stdout)
    assert ", ".join(map("".join, found)) == expected
    assert f"Keys that need your decision: {expected.count('#')}" in result.stderr


@pytest.mark.parametrize(
    ("old", "warns"),
    [
        ("3 order=1, 4 acct=80, 4 compact", True),
        ("3 order=1, 4 acct=80, 4 compact, 5 order=2, 6 acct=70", True),
        ("2 acct=100, 3 order=1, 3 compact", True),
        ("2 acct=100, 2 compact, 3 order=1, 3 acct=90", False),
    ],
)
def test_a_note_warns_if_compact_can_hide_a_missing_transaction(old: str, warns: bool, tmp_path: Path) -> None:
    write_database(tmp_path / "old", old)
    write_database(tmp_path / "now", "2 acct=100")

    result = CliRunner().invoke(main, ["etcd", "keys", f"{tmp_path}/old", "--not-in", f"{tmp_path}/now"])

    assert ("only a part of a transaction" in " ".join(result.stderr.split())) == warns
    assert result.stdout.startswith("# `compact` has removed") == warns


def test_after_compact_the_commands_can_bring_a_deleted_key_back(tmp_path: Path) -> None:
    write_database(tmp_path / "old", "2 x=1")
    write_database(tmp_path / "now", "4 y=1, 4 compact")

    result = CliRunner().invoke(main, ["etcd", "keys", f"{tmp_path}/old", "--not-in", f"{tmp_path}/now"])

    assert "can bring back" in " ".join(result.stderr.split())


WARNINGS = {"another value": "conflict", "never had": "skipped", "once had": "outdated", "the proof": "unsure"}


def missing(folder: Path, wal: str, now: str, restored: str = "") -> Result:
    """Run `etcd writes --not-in`. A write is "KEY=VALUE", "FIRST-END" for a deletion, or "?" for a transaction."""
    writer = Writer(1)
    for index, text in enumerate(wal.split(), 11):
        first, sign, second = re.split(b"([=?-])", text.encode())
        kind = {b"=": 4, b"-": 5, b"?": 6}[sign]
        writer.entry(index, 1, octets(kind, octets(1, first) + octets(2, second) if first else b""))
    writer.write(folder / "wal")
    write_database(folder / "now", now)
    write_database(folder / "file", restored)
    options = ["--not-in", str(folder / "now"), *(["--after", str(folder / "file")] if restored else [])]
    return CliRunner().invoke(main, ["etcd", "writes", str(folder / "wal"), *options])


@pytest.mark.parametrize(
    ("wal", "now", "restored", "expected"),
    [
        ("x=1 x=2 y=1", "2 x=1", "", "put x 2, put y 1"),
        ("x=1 x=2", "2 x=1, 3 x=2", "", ""),
        ("x=1 x=2 x=1 x=3", "2 x=1", "", "put x 3"),
        ("x=1 x=2 x=1 x=2", "2 x=1, 3 x=2, 4 x=1", "", "put x 2"),
        ("x=1 x=2", "2 x=7", "", "conflict, put x 1, conflict, put x 2"),
        ("x=1 x=2", "2 x=1, 3 x=7, 4 x=1", "", "conflict, put x 2"),
        ("x=1 x=2", "2 x=1, 3 x", "", "conflict, put x 2"),
        ("x=1", "2 x=1, 3 x", "", "outdated, put x 1"),
        ("x=1 x=2", "2 x=2", "", "skipped, put x 1"),
        ("x=1 x=2", "2 x=2, 2 compact", "", ""),
        ("x=1 x-y", "2 y=1", "", ""),
        ("x=1 x-", "2 x=1", "", "del x"),
        ("y=1 x-\0", "2 y=1", "", "del --from-key x"),
        ("x=1 y=1 x-z", "2 x=1", "", "del x z"),
        ("x=1 x-z y=1", "2 x=1, 3 y=1", "", "conflict, del x z"),
        ("?", "2 x=1", "", "This transaction"),
        ("x=2 y=2 w-x", "2 w=1, 3 x=1, 4 y=1, 5 y=7", "2 w=1, 3 x=1, 4 y=1", "put x 2, conflict, put y 2, del w x"),
        ("a-c a=2", "2 a=2, 3 b=2", "2 a=2, 3 b=2", "del a c, put a 2"),
        ("x=2", "2 x=1, 3 x", "2 x=1", "conflict, put x 2"),
        ("x=2 y=1", "2 x=1, 2 compact", "2 x=1", "put x 2, put y 1"),
        ("x=2 y=1", "2 x=1, 3 compact", "2 x=1", "put x 2, unsure, put y 1"),
        ("x=4 x=5", "2 x=4, 3 x=5", "2 x=4", ""),
        ("x=1 y=1", "2 x=1", "2 x=1", "put y 1"),
        ("x=2 x=3", "2 x=1, 3 x=2", "2 x=1", "put x 3"),
    ],
)
def test_old_writes_never_overwrite_a_change_of_the_cluster(
    wal: str, now: str, restored: str, expected: str, tmp_path: Path
) -> None:
    lines = []
    for line in missing(tmp_path, wal, now, restored).stdout.splitlines():
        is_command, is_warned = "etcdctl" in line, bool(lines) and lines[-1] in WARNINGS.values()
        assert not is_command or line.startswith("#") == is_warned
        if not line[2].isdigit():
            short = re.sub(r"# |etcdctl |-- | has no condition.*", "", line)
            lines.append(next((name for words, name in WARNINGS.items() if words in line), short))

    assert ", ".join(lines) == expected


def test_a_long_list_is_whole(tmp_path: Path) -> None:
    assert missing(tmp_path, "y=1 " * 25, "2 x=1").stdout.count("etcdctl put") == 25


def test_each_loss_of_a_file_is_named(tmp_path: Path) -> None:
    text = words(compared(tmp_path, a="2 x=1", b="2 y=1, 3 z=1", c="2 w=1", d="2 y=1", e="2 x=1"), tmp_path)

    assert re.findall(r"a lacks data from (\w)", text) == ["b", "c"]
    assert "e lacks" not in text
