"""`raftlab etcd databases` must never hide that a file lacks data. `raftlab etcd keys` must never overwrite a key.

A change is "REVISION KEY=VALUE", or "REVISION KEY" for a deletion. tests/lab compares the files of a real etcd.
"""

import struct
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from raftlab.cli import main
from tests.importers.test_etcd_database import leaf, meta, written
from tests.importers.wals import octets


def write_database(folder: Path, changes: str) -> None:
    keys, facts = {}, {}
    for revision, change in map(str.split, filter(None, changes.split(","))):
        place, (key, _, value) = struct.pack(">Q", int(revision)) + b"_" + bytes(8), change.encode().partition(b"=")
        if change == "compact":
            facts[b"scheduledCompactRev"] = place
        elif change == "bump":
            keys[place] = b""
        else:
            keys[place + (b"" if value else b"t")] = octets(1, key) + octets(5, value)
    (folder / "member/snap").mkdir(parents=True)
    root = leaf({b"key": bytes(16) + leaf(keys), b"meta": bytes(16) + leaf(facts)})
    written(folder / "member/snap", meta(8, 2), meta(9, 2), root)


def compared(folder: Path, *names: str, **databases: str) -> Result:
    for name, changes in databases.items():
        write_database(folder / name, changes)
    return CliRunner().invoke(main, ["etcd", "databases", *(str(folder / it) for it in (*databases, *names))])


def words(result: Result, folder: Path) -> str:
    return " ".join(result.output.replace(f"{folder}/", "").replace("/member/snap/db", "").split())


@pytest.mark.parametrize(
    ("a", "b", "expected"),
    [
        ("2 x=1", "2 x=1, 3 x=2", "a 2 1 b 3 1 b seems to have the newest data.$"),
        ("2 x=1, 3 x", "2 x=1", "a 3 0 b 2 1 a seems to have the newest data.$"),
        ("2 x=1", "3 x=2, 3 compact", "b seems to have the newest data.$"),
        ("2 x=1, 3 y=1", "2 x=1, 4 compact", "b 4 1 b seems to have the newest data. b lacks 1 value that a has."),
        ("2 x=1, 3 y=1", "2 y=1, 3 y=2, 4 y=1", "a seems to have the newest data.$"),
        ("2 x=1, 3 y=1", "2 x=1, 3 z=1, 4 z=2", "No file has all the data. a lacks 1 value that b has. Its key is `z`"),
        ("2 x=1, 3 x=2", "2 x=1, 3 x=7, 4 x=8", "No file has all the data."),
        ("2 x=1, 3 x=2", "2 x=1, 99 bump, 99 compact", "a 3 1 b 99 1 a seems to have the newest data.$"),
        ("2 z=1, 3 y=1, 4 x=1, 5 w=1", "2 v=1", "b lacks 4 values that a has. Their keys include `z`, `y` and `x`."),
    ],
    ids=["changed", "deleted", "changed-and-compacted", "deleted-and-compacted", "rebuilt-from-the-wal",
         "two-clusters", "two-clusters-with-one-key", "restored-with-a-high-revision", "many-keys"],
)  # fmt: skip
def test_the_verdict(a: str, b: str, expected: str, tmp_path: Path) -> None:
    assert expected in words(compared(tmp_path, a=a, b=b), tmp_path) + "$"


def test_a_bad_file_is_named_and_stops_nothing(tmp_path: Path) -> None:
    (tmp_path / "bad").write_bytes(b"?" * 9000)
    text = words(compared(tmp_path, "bad", "gone", a="2 x=1"), tmp_path)

    assert "bad damaged gone missing a seems to have the newest data. raftlab couldn't compare" in text


def test_without_any_keys_no_file_is_chosen(tmp_path: Path) -> None:
    result = compared(tmp_path, a="")

    assert result.exit_code == 2
    assert "found no keys" in result.output


def test_a_key_that_the_cluster_has_deleted_does_not_come_back(tmp_path: Path) -> None:
    write_database(tmp_path / "old", "2 x=1, 3 z=1, 4 y=1, 5 z=2, 6 a\0b=1")
    write_database(tmp_path / "now", "2 x=1, 3 x")
    result = CliRunner().invoke(main, ["etcd", "keys", str(tmp_path / "old"), "--not-in", str(tmp_path / "now")])

    assert result.stdout.splitlines()[:2] == ["etcdctl put -- y 1", "etcdctl put -- z 2"]
    assert result.stdout.endswith("zero byte:\n# a\\x00b\n")
    assert "keys to add: 2. Keys that need your decision: 1" in result.stderr
