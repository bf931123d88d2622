"""The headline, the ending and the advice must agree about what has happened since the trouble."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs


def test_a_restore_after_the_loss_of_data_is_checked_before_another_restore() -> None:
    found = diagnosed(OUTAGES / "emptyrepair-35")

    assert "n1 started from a restored snapshot at 07:31:04, and is now the only voter" in found.ending
    assert "other cluster" not in found.ending
    assert "no sign" not in found.findings[0].effect
    assert "has the old keys before you restore again" in found.findings[0].do_first[0].text


@pytest.mark.parametrize(
    ("later", "is_rebuilt"),
    [
        ("30 abc restores; 31 a leads 2; 31 bc follows a 2", True),
        ("30 abc restores; 31 ac leads 2; 31 b follows a 2", False),
        ("30 ab restores; 30 c reloads; 31 a leads 3; 31 bc follows a 3", False),
    ],
)
def test_a_rebuilt_cluster_has_only_restored_voters_and_one_leader(tmp_path, later: str, is_rebuilt: bool) -> None:
    loss = "healthy; 10 bc stops; 11 bc starts 0; 12 b leads 2; 12 c follows b 2"
    write_logs(f"{loss}; 20 abc stops; {later}", tmp_path / "logs")

    assert ("has restored all voters" in as_text(diagnosed(tmp_path / "logs"), 500)) == is_rebuilt


def test_a_restore_of_the_node_that_forced_a_new_cluster_does_not_rebuild_the_old_one(tmp_path: Path) -> None:
    forced = "healthy; 10 c stops; 11 c forces; 11 c starts 2; 11 c voters 12; 12 c leads 3"
    write_logs(f"{forced}; 20 c stops; 30 c restores; 31 c leads 2; 40 a connects b", tmp_path / "logs")
    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert "has restored all voters" not in text
    assert "the old cluster or c's cluster" in text


@pytest.mark.parametrize(
    ("version", "tool", "notes"), [("3.4.23", "etcdctl", 0), ("3.5.9", "etcdutl", 0), ("", "etcdutl", 1)]
)
def test_a_restore_uses_a_tool_that_this_etcd_has(tmp_path: Path, version: str, tool: str, notes: int) -> None:
    start = f"0 abc warns etcd Version: {version}; " if version else ""
    write_logs(f"{start}healthy; 10 bc stops; 11 bc starts 0; 12 b leads 2; 12 c follows b 2", tmp_path / "logs")
    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert set(re.findall(r"(\w+) snapshot restore", text)) == {tool}
    assert text.count("older than 3.5") == notes


def test_a_restored_node_starts_without_its_old_wal(tmp_path: Path) -> None:
    write_logs("healthy; 10 bc stops; 11 bc starts 0; 12 b leads 2; 12 c follows b 2", tmp_path / "logs")

    assert "and without `--wal-dir`" in as_text(diagnosed(tmp_path / "logs"), 500)


@pytest.mark.parametrize(
    ("name", "says", "never"),
    [
        (
            "nowals-35",
            "without their WALs .* n3 still had a database with keys.* etcd databases",
            "empty cluster|lack its",
        ),
        (
            "nowals-34",
            "only without their WALs.*can time out.* etcd databases",
            "started without their WALs|empty cluster|seems to lack",
        ),
        ("restorerunning-35", "but n3 kept running with its old data.* the same hash", "restarts with"),
    ],
)
def test_data_that_survives_a_new_start_of_raft_is_named(name: str, says: str, never: str) -> None:
    text = " ".join(as_text(diagnosed(OUTAGES / name), 500).split())

    assert re.search(says, text)
    assert not re.search(never, text)


@pytest.mark.parametrize(
    "damage", ["", "20 abc stops; 21 abc fails invalid database; 30 abc reloads; 31 a leads 3; 31 bc follows a 3"]
)
def test_a_new_database_has_no_restored_data(tmp_path: Path, damage: str) -> None:
    restore = "healthy; 10 abc stops; 11 abc restores; 12 a leads 2; 12 bc follows a 2"
    write_logs("; ".join(filter(None, (restore, damage))), tmp_path / "logs")

    assert ("with restored data" in diagnosed(tmp_path / "logs").ending) == (not damage)


@pytest.mark.parametrize(("earlier", "has_lost_data"), [("", False), ("6 d starts 2; 7 d stops; ", True)])
def test_a_new_voter_can_lose_data_only_if_it_has_run(tmp_path: Path, earlier: str, has_lost_data: bool) -> None:
    errors = "10 c stops; 11 c fails wal: crc mismatch; 12 d fails cannot fetch cluster info; 14 a gives-up 2"
    write_logs(f"healthy; 5 abc lists d; 5 abc voters 10 11 12 13; {earlier}{errors}", tmp_path / "logs")

    assert ("Data is missing on d" in as_text(diagnosed(tmp_path / "logs"), 500)) == has_lost_data


def test_a_lost_majority_comes_before_the_start_of_a_removed_node() -> None:
    assert diagnosed(OUTAGES / "removed-35").findings[0].kind == "majority-lost"


def test_the_ending_says_when_a_replaced_leader_returned() -> None:
    assert "n1 became the leader again at 07:" in diagnosed(OUTAGES / "disk-35").ending


def test_a_test_for_writes_needs_a_node_that_can_be_running() -> None:
    assert not diagnosed(OUTAGES / "disc-35").write_test


@pytest.mark.parametrize(
    ("outage", "advice"),
    [
        ("3 a leads 2; 20 a asks 3; 23 a asks 4; 26 a asks 5", "Check that"),
        ("3 a leads 2; 20 a asks 3; 23 a asks 4; 26 a asks 5; 30 a follows b 6", "Find out why"),
        ("3 a leads 2; 20 a is-refused b; 40 a leads 3", "Check that b is running"),
        ("3 a leads 2; 20 a is-refused b; 22 a connects b; 40 a leads 3", "Read b's log file"),
    ],
)
def test_after_a_recovery_the_advice_looks_for_the_cause(tmp_path: Path, outage: str, advice: str) -> None:
    write_logs(outage, tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].do_first[0].text.startswith(advice)


@pytest.mark.parametrize(("outage", "line"), [("disk-35", 84), ("wipenew-35", 81)])
def test_the_first_warning_or_failed_start_is_a_step(outage: str, line: int) -> None:
    found = diagnosed(OUTAGES / outage).findings[0]

    step = next(it for it in found.steps if it.line == line)
    assert step.when in found.effect


def test_connections_that_break_at_the_end_of_healthy_files_get_advice() -> None:
    assert "to n1. If you didn't stop n1, check whether it still runs." in diagnosed(OUTAGES / "toolarge-35").headline


def test_the_ending_names_the_old_leader_whose_file_just_ends() -> None:
    assert "raftlab can't tell whether n3 still runs after 07:31:04." in diagnosed(OUTAGES / "emptyrepair-35").ending


REBUILD = "copy each node's data.*one node at a time.*etcd databases.*--skip-hash-check.*endpoint hashkv"


@pytest.mark.parametrize(
    ("outage", "right", "wrong"),
    [
        ("leader-behind", "n1 had revision 41.*n3 had only 31.*etcd databases", "new-keys.db` has"),
        ("forced-behind", "choose the old cluster, stop.*keys.sh", "in Base64"),
        ("forced-behind", "Copy their data directories.*etcd databases dir1 dir2.*keys OTHER_DATA", "highest revision"),
        ("stale-survivor", REBUILD, "--force-new-cluster|`member/snap` of"),
        ("two-databases", "`fatal error: fault` … `go.etcd.io/bbolt`", "in bolt"),
        ("two-databases", "copy each node's data.*`member/snap` of", "nobody could write for at least"),
        ("removed-survivor", f"{REBUILD}.*need n3, keep a copy", "Restore a backup only"),
        ("partly-restored", "Only the old data directories.*--skip-hash-check.*keys.sh", "save FILE"),
        ("corrupt-majority", "compare the values.*member remove", "remove the node with the different hash"),
        (
            "two-databases",
            "snap` of.*one node at a time",
            "applies the committed|never restored",
        ),
        ("empty-voter", "first: Copy the old data.*n1 and n2.*keys.sh.*member remove", "mount, restart|that ended"),
        ("empty-voter-repaired", "first: Copy the old data", "seems to be over"),
        ("empty-voter-restarted", "first: Copy the old data", " start n2 with this data|mount, and start n2"),
        ("quick-restart", "Start n2, n3, n4 and n5", "write: n3, n4 and n5 are down"),
        ("forced-alone", "has a leader again", "no sign that|Start the other nodes|Remove `--force|rebuild"),
        (
            "empty-and-damaged",
            "don't start a node with such a WAL to get a majority",
            "[Rr]epair n1 (first|before)|Start n1",
        ),
        ("two-empty", "If n1 is still running, save a snapshot of n1.*keys.sh", "snapshot of n3"),
        ("two-empty", "If n3 works again now, skip the next steps", "Start n1"),
        ("two-empty-restored", "If the old keys are there, don't stop", "can now mix|at once|stop all nodes"),
        ("all-restored", "has the old keys.*keys.sh.*state=existing", "at once|Stop the clients|stop all nodes"),
        ("two-versions", "data that you need most.*restore each node.*keys.sh", "with the highest revision"),
        ("new-voter", "repair n4 first.*with the newest data", "data is missing on n4|another backup"),
        ("database-and-wal", "The first node stopped at 03:46:30", "The nodes stopped at"),
        ("database-and-wal", "`member/snap` of n1 to", "each node with a bad database"),
        ("two-backups", "most nodes have the wrong values", "Repair n1, n2 and n3"),
        ("short-databases", "`member/snap` of n1 and n2.*nodes together", "Start n1 and n2"),
        ("stale-survivor", "etcd databases.*shows no keys for a node.*restore DB", "restore FILE"),
        ("stale-survivor", "Do this only once for each node", "two steps"),
        ("hanging-starts", "n2 and n3 began to start.*n3 tries to start.*directories are empty", "are down"),
        ("hanging-starts", "first: Check whether n2 and n3 hang", "or earlier. Too few|Start n2|Enough nodes ran"),
        ("rolled-back", "database can lack the last confirmed writes", "one at a time"),
        (
            "lost-disk",
            "first: If n3 has run before.*don't start a node with such a WAL to get a majority.*member list",
            "first: If n3 still",
        ),
        ("lost-disk-voted", "old data of n2 and n3.*any voter except n1", "n3 and n4 to a safe place"),
        ("old-database", "first: Start n3", "If n3 is down"),
        ("restored-after-empty-starts", "^n1 and n2 could not start", "empty cluster|still on n3"),
        ("forced-behind", "When n1 started, its commit index was higher than n3", "perhaps n3 doesn't have"),
        ("forced-behind", "keys.sh.*old WAL of every node.*writes OLD_DIR.*hashkv", "before the restore. If"),
        ("rolled-back", "keys.sh.*only the old WALs have", "version that you have restored"),
        ("forced-after-crash", "n2 crashed or was killed", "n3 replaced it|n3 was the leader"),
        ("both-forced", "remove this flag.*snapshot restore DB", "restore FILE"),
        (
            "no-snapshots",
            "Perhaps a `.snap` file.*unless you find the data intact.*has no `.wal` files, don't start it",
            "can't use its Raft log",
        ),
        ("unseen-stop", "from 10:15:26 to.*even earlier.*move n2's data directory", "From about 10:15:26"),
        ("rolled-back", "etcd databases.*snapshot restore.*raftlab etcd writes.*hashkv.*watch keys", "a key that the"),
    ],
)
def test_the_advice_keeps_the_keys_that_still_exist(outage: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(OUTAGES.parent / "rebuilds" / outage), 5000)

    assert re.search(right, text, re.DOTALL)
    assert not re.search(wrong, text)


def test_an_error_without_a_time_does_not_date_the_outage() -> None:
    # The last lines with a time are from 06:18:00, but the cluster confirmed a request at 06:18:21.
    text = as_text(diagnosed(OUTAGES.parent / "rebuilds" / "untimed-stops"), 5000)

    assert "This began at 06:18:00 or later." in text
    assert not re.search("[Ff]rom (about )?06:18:00|or earlier", text)


def test_the_repair_of_two_running_clusters_saves_the_keys_before_it_stops_a_node() -> None:
    actions = diagnosed(OUTAGES / "twoleaders-35").findings[0].do_first
    place = next(at for at, it in enumerate(actions) if it.purpose == "save-snapshot")

    assert not actions[place].text.startswith("If")
    assert not any(re.search("(?i)stop (?!the clients)", it.text) for it in actions[:place])


FIVE = "0 ab voters 10 11 12 13 14; 1 ab follows c 2; 10 a is-refused c; 10 a is-refused d; 10 a is-refused e"
TWO_LEFT = f"{FIVE}; 11 a is-refused b; 12 a asks 3; 12.1 a hears-yes b 3; 14 a asks 4; 16 a asks 5; 18 a asks 6"
REPLACED = (
    "healthy; 5 ab is-refused c; 6 ab removes c; 7 ab voters 10 11 13; "
    "8 c starts 0; 8.1 c fails member count is unequal; 9 b stops"
)


@pytest.mark.parametrize(
    ("story", "expected"),
    [
        (TWO_LEFT, "with their old data, rebuild the cluster. This is the last resort:"),
        (TWO_LEFT, "a's connection to e fails"),
        (f"{REPLACED}; 10 a gives-up 2; 11 a is-refused d; 12 a asks 3", "3 voters. b is down, and connections"),
    ],
)
def test_a_lost_majority_is_about_the_voters_that_do_not_answer(tmp_path: Path, story: str, expected: str) -> None:
    write_logs(story, tmp_path / "logs")

    assert expected in as_text(diagnosed(tmp_path / "logs"), 500)


ALONE = "0 ab restores; 0 a voters 10; 0 b voters 11; 1 a leads 2; 2 b leads 2"
DOWN = "healthy; 10 bc stops; 12 a gives-up 2; 20 c fails listen tcp c:1: bind: address already in use"
NO_DATABASE = "healthy; 10 bc stops; 20 bc fails failed to find database snapshot file"
NEW_PORT = (
    "0 c listens 10.0.0.3:1; healthy; 10 c stops; 11 c boots; 11 c listens 10.0.0.3:2; 11 c starts 2; "
    "20 ab is-refused-at c 10.0.0.3:1; 25 c connects a"
)
LEFT_OUT = (
    "0 a voters 10; 1 a leads 2; 10 a voters 10 11; 10 b voters 10 11; 10.1 b fails member count is unequal; "
    "12 a gives-up 2; 30 a stops; 40.1 a restores; 40.1 a voters 10; 41 a leads 2"
)
MOVED_AND_RESTORED = "0 a listens x:1; healthy; 9 a stops; 10 a listens x:2; 10 a starts 2; 20 a stops; 30 a restores"
CRASH_LOOP = "0 ab voters 10 11 12; 1 a leads 2; 1 b follows a 2; 10 a reads-eof c; 20 c follows a 2; 20.1 c fails boom"


@pytest.mark.parametrize(
    ("story", "right", "wrong"),
    [
        ("0 a restores; 700 a restores; 701 a restores", "At 02:11:40, a starts with restored data", "first start"),
        (ALONE, "Keep all data directories from before the restore of a and b", "Also found"),
        (ALONE.replace("0 ab restores", "0 a restores; 0 b starts 0"), "before the restore of a[.]", "Also found"),
        ("0 ab restores; 1 a is-foreign-to b; 1 b is-foreign-to a", "before the restore of a and b", "Also found"),
        (
            "healthy; 15 c stops; 20 c restores; 21 ab is-foreign-to c",
            "begin with the original cluster's data",
            "Also found",
        ),
        (f"{NO_DATABASE}; 30 bc fails wal: file not found", "error: `wal: file not found`", "`member/snap` of"),
        (f"{DOWN}; 20 b fails error listing data dir: x", "b also failed to start.*Also repair b", "rebuild"),
        (DOWN, "If you can't get a majority of the voters running", "also failed"),
        (LEFT_OUT, "first: The restored cluster doesn't contain b", "Correct the address|still can't start"),
        (
            "healthy; 10 bc stops; 12 a gives-up 2; 30 a stops; 40 a restores; 40 a voters 10; 41 a leads 2",
            "for at least 30 s. Then a started from a restored snapshot",
            r"for at least 30 s\.(?! Then)",
        ),
        (MOVED_AND_RESTORED, "a starts from a restored snapshot", r"after the snapshot[^ ]*(.*\n){1,6}.*x:2"),
        (
            "0 bc follows a 2; 1 bc is-removed; 1 bc is-out",
            "Keep the data of b.*--force-new-cluster",
            "can't join again",
        ),
        (CRASH_LOOP, "c is down", "works again later"),
        (f"{NEW_PORT}; 30 ab stores-url c 10.0.0.3:2", "corrected the stored address.*are healthy", "undo|update"),
        (f"{NEW_PORT}; 30 ab stores-url c 10.0.0.3:7", "undo this change", "corrected"),
        (f"{NEW_PORT}; 30 ab stores-url c 10.0.0.3:2; 31 c listens 10.0.0.3:1", "c listened at", "corrected"),
    ],
)
def test_the_advice_fits_what_the_user_has_already_done(tmp_path: Path, story: str, right: str, wrong: str) -> None:
    write_logs(story, tmp_path / "logs")
    text = as_text(diagnosed(tmp_path / "logs"), 5000)

    assert re.search(right, text, re.DOTALL)
    assert not re.search(wrong, text)
