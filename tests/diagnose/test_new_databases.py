"""If `member/snap` is deleted, etcd makes a new database from its WAL. This database lacks the keys of a restore."""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest

from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.diagnose.test_ways_through_the_advice import REPAIRS, answer


@pytest.mark.parametrize(
    ("folder", "headline"),
    [
        ("new-databases", "n1, n2 and n3 started with an empty database"),
        ("new-databases-last-start", "n1, n2 and n3 started with an empty database"),
        ("new-databases-34", "n1, n2 and n3 started without their snapshots, and perhaps"),
        ("restored-then-new-database", "n3 started with an empty database"),
    ],
)
def test_a_new_database_is_the_main_finding_and_its_advice_brings_the_keys_back(folder: str, headline: str) -> None:
    steps = (
        "Read a few old keys",
        "remove all nodes that lack them",
        "copy them from a backup",
        "is a `del`",
        "same hash",
    )

    assert answer(folder).startswith(headline)
    assert re.search(".*".join(steps), answer(folder).partition("Also found")[0], re.DOTALL)
    assert not diagnosed(REPAIRS / folder).is_over


def test_the_wal_of_a_node_that_began_without_data_has_all_keys() -> None:
    assert "old keys" not in answer("new-databases-never-restored")


@pytest.mark.parametrize(("old", "new"), [('"current-rev":1}', '"current-rev":201}'), ("commit: 207", "commit: 8")])
def test_a_start_with_keys_or_before_any_client_is_no_trouble(tmp_path: Path, old: str, new: str) -> None:
    text = gzip.decompress((REPAIRS / "new-databases-last-start" / "n2.log.gz").read_bytes()).decode()
    (tmp_path / "n2.log").write_text(text.replace(old, new), "utf-8")

    assert not diagnosed(tmp_path).findings


def test_a_majority_that_is_still_down_comes_before_a_new_database(tmp_path: Path) -> None:
    restore = "healthy; 10 abc stops; 11 abc restores; 12 a leads 2; 12 bc follows a 2"
    write_logs(f"{restore}; 20 c stops; 21 c starts 2; 22 c follows a 2; 90 ab stops; 99 c asks 3", tmp_path / "logs")

    findings = diagnosed(tmp_path / "logs").findings
    kinds = [it.kind for it in findings]

    assert kinds.index("majority-lost") < kinds.index("new-database")
    assert findings[0].place_of("prepare-rebuild") is not None


@pytest.mark.parametrize("folder", ["two-damaged-databases", "restored-then-damaged"])
def test_a_rebuild_keeps_the_last_database_with_the_restored_keys(folder: str) -> None:
    (line,) = (it for it in answer(folder).splitlines() if "nodes together" in it)

    assert re.search("Risk: don't start the nodes together.*overwrite the last copy of your old keys", line)
    assert re.search("raftlab etcd databases.*each copy of a data directory", answer(folder), re.DOTALL)


def test_many_entries_without_keys_prove_no_loss() -> None:
    text = answer("only-leases")

    assert "perhaps lost old keys" in text
    assert "This start is harmless if" in text
    assert "this trouble has ended" not in text


def test_a_new_database_comes_before_the_errors_that_it_has_ended() -> None:
    text = answer("damaged-and-short-moved")

    assert text.startswith("n1 and n2 started with an empty database")
    assert "another problem" not in text
