"""`raftlab etcd writes` must print commands that repeat exactly the last writes of a WAL."""

import gzip
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.importers.etcd.wal.merging import merged_writes
from raftlab.importers.etcd.wal.writes import Wal, Write
from tests.importers.wals import Writer, number, octets

PUT = octets(1, b"k") + octets(2, b"v")
IF = octets(1, octets(3, b"k"))
NO_COMMAND = "# raftlab has no command for this write."

LEASE = "# This put needs a lease, or etcd refuses it. With this command, the key would never expire."
BRANCH = "# The WAL doesn't say whether etcd ran the lines below `then` or those below `else`."
DAMAGE = "# This WAL is damaged. So perhaps etcd has never applied this write."


def _commands(wal: Writer, folder: Path, *options: str) -> list[str]:
    wal.write(folder / "member" / "wal")
    result = CliRunner().invoke(main, ["etcd", "writes", str(folder), *options])
    assert result.exit_code == 0
    return [it for it in result.output.splitlines() if not it[2].isdigit()]


@pytest.mark.parametrize(
    ("request_data", "command"),
    [
        (octets(4, octets(1, b"a b") + octets(2, b"$x" * 99)), f"etcdctl put -- 'a b' '{'$x' * 99}'"),
        (octets(4, octets(1, b"\n") + octets(2, b"\0")), r"echo AA== | base64 -d | etcdctl put -- $'\x0a'"),
        (octets(4, PUT + number(3, 7)), f"{LEASE}\n# etcdctl put -- k v"),
        (
            octets(4, octets(1, b"k") + octets(2, b"v" * 4097)),
            f"echo {'dnZ2' * 1365}dnY= | base64 -d | etcdctl put -- k",
        ),
        (octets(5, octets(1, b"a") + octets(2, b"a\0")), "etcdctl del -- a"),
        (octets(5, octets(1, b"a") + octets(2, b"b")), "etcdctl del -- a b"),
        (octets(5, octets(1, b"z") + octets(2, b"\0")), "etcdctl del --from-key -- z"),
        (octets(5, octets(1, b"\0") + octets(2, b"\0")), "etcdctl del --from-key -- ''"),
        (octets(5, octets(1, b"a") + octets(2, b"b\0")), NO_COMMAND),
        (octets(4, PUT + number(5, 1)), NO_COMMAND),
        (octets(5, octets(1, b"a\0b") + octets(2, b"a\0b\0")), NO_COMMAND),
        (octets(4, b"\xff"), NO_COMMAND),
        (octets(4, octets(1, b"\0") + octets(2, b"v")), NO_COMMAND),
        (octets(5, octets(2, b"zz")), NO_COMMAND),
        (octets(3, octets(1, b"a")) + octets(5, octets(1, b"b")), NO_COMMAND),
        (
            octets(6, IF + octets(2, octets(1, PUT)) + octets(2, octets(2, PUT))),
            f"{BRANCH}\n# then:\n# etcdctl put -- k v",
        ),
        (octets(4, PUT + number(6, 1)), f"{LEASE}\n# etcdctl put -- k v"),
        (octets(4, PUT) + octets(100, octets(2, b"root")), "etcdctl put -- k v"),
        (octets(6, IF + octets(2, octets(2, PUT))), f"{BRANCH}\n# then:\n# etcdctl put -- k v"),
        (
            octets(6, IF + octets(3, octets(2, PUT + number(3, 7)))),
            f"{BRANCH}\n# else:\n# etcdctl put -- k v  # with a lease",
        ),
        (
            octets(6, IF + octets(2, octets(2, PUT + number(5, 1)))),
            f"{BRANCH}\n# then:\n# raftlab has no command for this write.",
        ),
        (
            octets(9, number(1, 5)),
            "# If this lease existed, etcd has deleted its keys. This entry doesn't name them.\n"
            "# etcdctl lease revoke 0000000000000005 || true",
        ),
        (
            octets(6, octets(2, octets(2, PUT))),
            "# This transaction has no condition. If etcd accepted it, etcd ran the lines below `then`.\n"
            "# then:\n# etcdctl put -- k v",
        ),
    ],
)
def test_a_write_becomes_a_command_with_its_whole_value(request_data: bytes, command: str, tmp_path: Path) -> None:
    wal = Writer()
    wal.entry(1, 1, request_data)

    note = (
        "note: raftlab prints only comments for 1 of the writes, so a shell skips them. "
        "These comments can include confirmed writes. Compare them with the records of your clients. "
        "To run a command, remove its `#`"
    )

    assert _commands(wal, tmp_path) == command.splitlines() + [note] * command.startswith("#")


@pytest.mark.parametrize("name", [".", "member", "member/wal"])
def test_each_folder_above_the_wal_files_can_be_named(name: str, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"k")
    wal.write(tmp_path / "member" / "wal")

    assert "etcdctl put -- k v" in CliRunner().invoke(main, ["etcd", "writes", str(tmp_path / name)]).output


def test_a_cut_last_record_gets_a_note(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"whole")
    wal.put(2, 1, b"cut in the middle")
    wal.segments[0] = wal.segments[0][: wal.segments[0].index(b"middle")]

    assert _commands(wal, tmp_path)[:-1] == [
        DAMAGE,
        "# etcdctl put -- whole v",
        "note: raftlab skips a damaged record after entry 1",
    ]


def test_replaced_entries_and_membership_changes_are_no_writes(tmp_path: Path) -> None:
    wal = Writer()
    for index, key in enumerate((b"first", b"second", b"last", b"replaced"), 7):
        wal.put(index, 1, key)
    wal.entry(10, 2)
    wal.entry(11, 2, octets(4, PUT), kind=1)

    assert _commands(wal, tmp_path, "--last", "2") == [
        "etcdctl put -- second v",
        "etcdctl put -- last v",
        "note: raftlab shows the last 2 of 3 writes. For more, use --last",
    ]


@pytest.mark.parametrize("is_checksum_right", [False, True])
def test_the_writes_around_a_damaged_record_are_comments(is_checksum_right: bool, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"first")
    wal.record(2, b"\xffbroken")
    wal.put(3, 1, b"last")
    if not is_checksum_right:
        wal.segments[0] = wal.segments[0].replace(b"broken", b"XXXXXX")

    assert _commands(wal, tmp_path)[:-1] == [
        *(DAMAGE, "# etcdctl put -- first v", DAMAGE, "# etcdctl put -- last v"),
        "note: raftlab skips a damaged record after entry 1",
        "note: the entries between 1 and 3 are missing or uncertain, so the list can lack writes. "
        "If you have another node's DIR, add it",
    ]


def test_a_value_that_looks_like_a_record_neither_runs_nor_hides_a_write(tmp_path: Path) -> None:
    forged, wal = Writer(), Writer()
    forged.entry(1, 1, octets(5, octets(1, b"\0") + octets(2, b"\0")))
    wal.put(1, 1, b"real")
    wal.entry(2, 1, octets(4, octets(1, b"broken") + octets(2, forged.segments[0])))
    wal.segments[0] = wal.segments[0].replace(b"broken", b"XXXXXX")

    lines = _commands(wal, tmp_path)

    assert "# etcdctl put -- real v" in lines
    assert all(it.startswith(("#", "note:")) for it in lines)


def test_endless_false_records_end_the_reading(tmp_path: Path) -> None:
    wal = Writer()
    wal.segments[0] += bytes.fromhex("ffffff030000000008021001 1a08") * 150

    assert "note: raftlab stops after 100 damaged records" in _commands(wal, tmp_path)


@pytest.mark.parametrize("damage", [b"\xff" * 6, bytes(8), b"\x18"])
def test_a_damaged_length_does_not_hide_the_last_write(damage: bytes, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"first")
    header = len(wal.segments[0])
    for index, key in enumerate((b"broken", b"next", b"last"), 2):
        wal.put(index, 1, key)
    wal.segments[0] = wal.segments[0][:header] + damage + wal.segments[0][header + len(damage) :]

    assert _commands(wal, tmp_path, "--last", "1")[1:3] == [
        "# etcdctl put -- last v",
        "note: raftlab skips a damaged record after entry 1",
    ]


@pytest.mark.parametrize("sign", [octets(1000, b""), octets(4, PUT) + octets(100, octets(2, b"eve"))])
def test_a_write_that_etcd_can_have_refused_is_a_comment(sign: bytes, tmp_path: Path) -> None:
    wal = Writer()
    wal.entry(1, 1, sign)
    wal.entry(2, 1, octets(5, octets(1, b"secret")))

    *lines, _note = _commands(wal, tmp_path)

    assert lines[-1] == "# etcdctl del -- secret"
    assert all(it.startswith("#") for it in lines)


def test_a_request_of_the_v2_store_or_with_a_bad_header_hides_no_later_write(tmp_path: Path) -> None:
    wal = Writer()
    old_store, bad_header = octets(2, b"PUT") + octets(4, b"3.5.0"), octets(4, PUT) + octets(100, b"\xff")
    for index, data in enumerate((old_store, bad_header, octets(4, PUT)), 1):
        wal.entry(index, 1, data)

    assert _commands(wal, tmp_path) == ["etcdctl put -- k v"]


def test_a_write_during_an_alarm_is_a_comment_and_a_new_user_changes_nothing(tmp_path: Path) -> None:
    wal = Writer()
    on, off = (octets(10, number(1, it) + number(3, 1)) for it in (1, 2))
    for index, data in enumerate((octets(1100, b""), on, octets(4, PUT), off, octets(4, PUT)), 1):
        wal.entry(index, 1, data)

    assert _commands(wal, tmp_path)[:-1] == [
        "# Perhaps an alarm was on, and etcd refused this write.",
        "# etcdctl put -- k v",
        "etcdctl put -- k v",
    ]


@pytest.mark.parametrize(("kind", "command"), [(1, "etcdctl del -- k"), (2, "# etcdctl del -- k")])
def test_an_alarm_that_began_before_the_wal_can_refuse_writes(kind: int, command: str, tmp_path: Path) -> None:
    wal = Writer()
    off = octets(10, number(1, 2) + number(3, kind))
    for index, data in enumerate((octets(4, PUT), octets(5, octets(1, b"k")), off), 1):
        wal.entry(index, 1, data)

    assert [it for it in _commands(wal, tmp_path) if "-- k" in it] == ["# etcdctl put -- k v", command]


def test_a_second_alarm_can_refuse_a_delete_but_not_an_earlier_write(tmp_path: Path) -> None:
    wal = Writer()
    full, corrupt, off = (octets(10, number(1, action) + number(3, kind)) for action, kind in ((1, 1), (1, 2), (2, 1)))
    for index, data in enumerate((octets(4, PUT), full, corrupt, octets(5, octets(1, b"k")), off), 1):
        wal.entry(index, 1, data)

    assert [it for it in _commands(wal, tmp_path) if "-- k" in it] == ["etcdctl put -- k v", "# etcdctl del -- k"]


def test_a_question_about_alarms_gets_no_note(tmp_path: Path) -> None:
    wal = Writer()
    for index, data in enumerate((octets(10, b""), octets(4, PUT)), 1):
        wal.entry(index, 1, data)

    assert _commands(wal, tmp_path) == ["etcdctl put -- k v"]


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("empty", "etcdctl put -- k v\nnote: raftlab skips"),
        ("typo", "no WAL in"),
        ("..", "no WAL in"),
        ("packed", "doesn't read 0-0.wal.xz"),
    ],
)
def test_a_node_that_has_lost_its_wal_does_not_hide_the_other_writes(name: str, words: str, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"k")
    wal.write(tmp_path / "wal")
    (tmp_path / "empty").mkdir()
    (tmp_path / "packed").mkdir()
    (tmp_path / "packed" / "0-0.wal.xz").touch()

    assert words in CliRunner().invoke(main, ["etcd", "writes", str(tmp_path / name), str(tmp_path)]).output


def test_a_directory_without_a_wal_is_refused(tmp_path: Path) -> None:
    (tmp_path / "folder.wal").mkdir()
    result = CliRunner().invoke(main, ["etcd", "writes", str(tmp_path)])

    assert result.exit_code == 2
    assert "there is no WAL" in result.output


@pytest.mark.parametrize(("index", "term", "is_doubtful"), [(2, 1, False), (9, 1, False), (2, 2, True), (9, 2, True)])
def test_a_write_that_a_snapshot_can_have_replaced_is_a_comment(
    index: int, term: int, is_doubtful: bool, tmp_path: Path
) -> None:
    wal = Writer()
    wal.put(1, 1, b"committed")
    wal.put(2, 1, b"waiting")
    wal.state(term, 0, 1)
    wal.snapshot(index, term)
    wal.put(index + 1, term, b"later")
    wal.state(term, 0, index + 1)

    keys = [it.split()[3] for it in _commands(wal, tmp_path) if it.startswith("etcdctl")]

    assert keys == (["committed", "later"] if is_doubtful else ["committed", "waiting", "later"])


def test_a_snapshot_of_the_own_log_replaces_no_write(tmp_path: Path) -> None:
    wal = Writer()
    for term in (1, 2, 3):
        wal.put(term, term, b"k")
    wal.snapshot(2, 2)

    assert _commands(wal, tmp_path) == ["etcdctl put -- k v"] * 3


def test_an_unreadable_file_hides_no_later_file(tmp_path: Path) -> None:
    wal = Writer()
    wal.cut(1, 1, 0, 0)
    wal.put(1, 1, b"later")
    wal.segments[0] = b"\x1f\x8b" + wal.segments[0]

    assert _commands(wal, tmp_path)[:2] == [DAMAGE, "# etcdctl put -- later v"]


def test_no_flipped_bit_changes_the_commands_without_a_note(tmp_path: Path, full: bool) -> None:
    wal = Writer()
    for index, term, key, commit in ((1, 1, b"a", 1), (2, 1, b"replaced", 1), (2, 2, b"b", 1), (3, 2, b"c", 3)):
        wal.put(index, term, key)
        wal.state(term, 0x8E9E05C52164694D, commit)
    [path] = wal.write(tmp_path, zeros=0)
    whole = path.read_bytes()

    for bit in range(0, 8 * len(whole), 1 if full else 7):
        path.write_bytes((int.from_bytes(whole) ^ 1 << bit).to_bytes(len(whole)))
        read = Wal([path])
        writes, gaps = merged_writes([read])
        notes = read.notes + gaps
        keys = [line.split()[3] for it in writes for line in it.lines() if not line.startswith("#")]
        has_warning = bool(notes) or any(it.is_above_commit for it in writes)  # The command counts its comments.

        assert keys == ["a", "b", "c"] or (has_warning and keys in ([], ["a"])), bit


def _three_segments(folder: Path) -> list[Path]:
    wal = Writer()
    wal.put(1, 1, b"replaced")
    for index, key in enumerate((b"a", b"b"), 1):
        wal.cut(index, 2, 0, 0)
        wal.put(index, 2, key)
    return wal.write(folder)


def _keys(folder: Path) -> list[str]:
    output = CliRunner().invoke(main, ["etcd", "writes", str(folder)]).output
    return [it.split()[3] for it in output.splitlines() if it.startswith("etcdctl")]


def test_packed_and_plain_segments_are_read_once_and_in_order(tmp_path: Path) -> None:
    _, *later = _three_segments(tmp_path)
    for path in later:
        Path(f"{path}.gz").write_bytes(gzip.compress(path.read_bytes()))
    later[0].unlink()

    assert _keys(tmp_path) == ["a", "b"]


def test_a_renamed_last_segment_is_read(tmp_path: Path) -> None:
    *_, last = _three_segments(tmp_path)
    last.rename(f"{last}.broken")

    assert _keys(tmp_path) == ["a", "b"]


def test_a_repaired_segment_is_preferred_to_its_broken_copy(tmp_path: Path) -> None:
    *_, last = _three_segments(tmp_path)
    Path(f"{last}.broken").write_bytes(b"junk")

    assert _keys(tmp_path) == ["a", "b"]


def test_a_missing_segment_counts_as_damage(tmp_path: Path) -> None:
    _three_segments(tmp_path)[1].unlink()

    assert _keys(tmp_path) == []


def test_a_copy_of_a_segment_is_named_but_not_read(tmp_path: Path) -> None:
    first, *_ = _three_segments(tmp_path)
    (copy := Path(f"{first}.bak.wal")).write_bytes(first.read_bytes())

    assert _keys(tmp_path) == ["a", "b"]
    assert f"doesn't read {copy.name}" in CliRunner().invoke(main, ["etcd", "writes", str(tmp_path)]).output
    assert "is a file" in CliRunner().invoke(main, ["etcd", "writes", str(copy)]).output


def test_a_cut_last_record_leaves_the_committed_writes_as_commands(tmp_path: Path) -> None:
    wal = Writer()
    for index, key in enumerate((b"committed", b"waiting", b"cut in the middle"), 1):
        wal.put(index, 1, key)
        wal.state(1, 0, 1)
    wal.segments[0] = wal.segments[0][: wal.segments[0].index(b"middle")]
    wal.write(tmp_path)

    assert _keys(tmp_path) == ["committed"]


@pytest.mark.parametrize("is_link", [False, True])
def test_a_last_segment_that_is_empty_or_a_broken_link_counts_as_damage(is_link: bool, tmp_path: Path) -> None:
    *_, last = _three_segments(tmp_path)
    last.unlink()
    last.symlink_to("nowhere") if is_link else last.touch()

    assert _keys(tmp_path) == []


def test_the_writes_that_a_forced_start_has_dropped_are_comments_and_get_a_note(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"a")
    wal.put(2, 1, b"b")
    wal.entry(1, 1, kind=1)
    wal.entry(2, 2)
    wal.put(3, 2, b"c")
    why = "# `--force-new-cluster` has dropped this write from the log. If your cluster lacks it, you can repeat it."
    note = (
        "`--force-new-cluster` has dropped the write in entry 1 from the log. To see all dropped writes, use --last 3"
    )

    assert _commands(wal, tmp_path)[:4] == [why, "# etcdctl put -- a v", why, "# etcdctl put -- b v"]
    assert note in " ".join(_commands(wal, tmp_path, "--last", "1"))


def test_a_cut_packed_file_still_shows_its_writes(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"k")
    [path] = wal.write(tmp_path)
    path.write_bytes(gzip.compress(path.read_bytes())[:-4])

    read = Wal([path])
    [write], [note] = read.writes, read.notes

    assert write.lines()[1:] == [DAMAGE, "# etcdctl put -- k v"]
    assert "can't be read to its end" in note


@pytest.mark.parametrize(("read", "skipped"), [("", ".gz"), (".gz", ".zst")])
def test_a_second_file_of_a_segment_is_named_but_not_read(read: str, skipped: str, tmp_path: Path) -> None:
    *_, last = _three_segments(tmp_path)
    Path(f"{last}{skipped}").write_bytes(last.read_bytes())
    last.rename(f"{last}{read}")

    assert _keys(tmp_path) == ["a", "b"]
    assert last.name + skipped in CliRunner().invoke(main, ["etcd", "writes", str(tmp_path)]).output


def test_a_write_above_the_commit_index_is_a_comment(tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"committed")
    wal.put(2, 1, b"waiting")
    wal.state(1, 0, 1)

    assert _commands(wal, tmp_path)[:-1] == [
        "etcdctl put -- committed v",
        "# raftlab found no proof that the cluster has committed this write.",
        "# etcdctl put -- waiting v",
    ]


def _wal(entries: str, commit: int, cluster: int = 0xC, node: int = 0xA) -> Writer:
    """Return a WAL with entries such as "1a2": the index, the key and the term. The key "S" is a snapshot."""
    wal = Writer(node, cluster=cluster)
    for index, key, term in entries.split():
        if key == "S":
            wal.snapshot(int(index), int(term))
        else:
            wal.put(int(index), int(term), key.encode())
    wal.state(9, 0, commit)
    return wal


@pytest.mark.parametrize(
    ("wals", "after", "keys", "gaps"),
    [
        pytest.param([_wal("1a1 2x1 3y1 4z1", 1), _wal("1a1 2b2 3c2", 2)], 0, "a b #c", 0, id="old leader"),
        pytest.param([_wal("1a1 2b1", 1), _wal("1a1 2b1", 2)], 1, "b", 0, id="one node knows the commit"),
        pytest.param([_wal("1a1 3S2 4d2", 4), _wal("1a1 2b1 3c2", 3)], 0, "a b c d", 0, id="another node fills a gap"),
        pytest.param([_wal("1x1 2S2 3c2", 3), _wal("1a2 2b2", 2)], 0, "a b c", 0, id="replaced by a snapshot"),
        pytest.param([_wal("1x1 2y1 3z1 1a2", 1)], 0, "a", 0, id="replaced by a leader"),
        pytest.param([_wal("1x1 2y1 3z1 1a2 3c2", 1)], 0, "a #c", 1, id="a replaced entry fills no gap"),
        pytest.param([_wal("1a1 3S2 4d2", 4), _wal("1a1 2b1 3c2", 1)], 0, "a #b #c d", 1, id="uncertain entries"),
        pytest.param([_wal("3c1 4d1", 4)], 1, "c d", 1, id="the WAL begins too late"),
        pytest.param([_wal("3c1 4d1", 4)], 2, "c d", 0, id="the WAL begins in time"),
        pytest.param([_wal("1a1 5S1", 5)], 1, "", 1, id="the WAL ends with a snapshot"),
    ],
)
def test_several_wals_give_one_list(wals: list[Writer], after: int, keys: str, gaps: int, tmp_path: Path) -> None:
    read = [Wal(it.write(tmp_path / str(at))) for at, it in enumerate(wals)]

    for order in (read, read[::-1]):
        writes, notes = merged_writes(order, after)
        commands = [it.lines()[-1] for it in writes]

        assert ["#" * it.startswith("#") + it.split()[-2] for it in commands] == keys.split()
        assert len(notes) == gaps


@pytest.mark.parametrize("other", [_wal("1b1", 1), _wal("2b1", 2, cluster=0xD)])
def test_wals_of_different_logs_are_not_mixed(other: Writer, tmp_path: Path) -> None:
    _wal("1a1", 1).write(tmp_path / "one")
    other.write(tmp_path / "other")

    result = CliRunner().invoke(main, ["etcd", "writes", str(tmp_path / "one"), str(tmp_path / "other")])

    assert result.exit_code
    assert "Give only one DIR" in result.output


@pytest.mark.parametrize(
    ("other_node", "commit", "keys"), [(0xB, 4, "ad"), (0xB, 9, "ad"), (0xB, 3, "a"), (0xA, 9, "")]
)
def test_two_damaged_wals_prove_the_writes_that_both_have(other_node: int, commit: int, keys: str, tmp_path) -> None:
    wals = []
    for node, damaged, commit_index in ((0xA, b"bbb", 9), (other_node, b"ccc", commit)):
        wal = Writer(node)
        for index, key in enumerate((b"a", b"bbb", b"ccc", b"d"), 1):
            wal.put(index, 1, key)
        wal.put(5, 1, damaged[:1])  # The two nodes disagree about this entry.
        wal.state(1, 0, commit_index)
        wal.segments[0] = wal.segments[0].replace(damaged, b"XXX")
        wals.append(Wal(wal.write(tmp_path / damaged.decode())))

    commands = [it.lines()[-1] for it in merged_writes(wals)[0]]

    assert [it.split()[-2] for it in commands if not it.startswith("#")] == [*keys]


def test_two_copies_do_not_prove_a_commit(tmp_path: Path) -> None:
    wals = [Wal(_wal("1a1 2b1", 1, node=it).write(tmp_path / str(it))) for it in (1, 2)]  # They can be 2 of 5 nodes.

    assert [it.lines()[-1] for it in merged_writes(wals)[0]] == ["etcdctl put -- a v", "# etcdctl put -- b v"]


def test_an_assumed_write_with_another_doubt_names_both_doubts() -> None:
    _, commit, lease, _ = Write(1, octets(4, PUT + number(3, 7)), is_assumed=True).lines()

    assert (commit, lease) == ("# raftlab found no proof that the cluster has committed this write.", LEASE)
