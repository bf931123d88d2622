"""A majority restarts with older data, and elects a leader that lacks committed entries."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

OLDER = OUTAGES.parent / "restarts" / "older-majority"
WIN = "healthy; 10 abc stops; 20 bc starts 2; 21 b asks 3; 21 b sends-vote a 3; 21.1 b leads 3; 21.1 c follows b 3"


def test_the_answer_names_the_lost_entries_and_first_saves_their_node() -> None:
    found = diagnosed(OLDER)

    assert "n2 became the leader without the committed entries 34 to 57" in found.headline
    assert "If n1 still runs, stop it at once. Then copy" in found.findings[0].do_first[0].text
    assert "seems to be over" not in as_text(found)
    assert not found.write_test


def test_the_file_of_the_stuck_node_shows_its_failed_requests() -> None:
    assert diagnosed(OLDER / "n1.log.gz").findings[0].kind == "first-request-fails"


@pytest.mark.parametrize(
    ("outage", "lost"),
    [
        (f"{WIN}; 25 a has-committed 10 2", "entry 10."),
        (f"{WIN}; 19 a has-committed 12 2", "entries 10 to 12."),
        (f"{WIN}; 25 a has-committed 12 2; 40 a stops; 41 a starts 0; 42 a follows b 3", "entries 10 to 12."),
        (f"{WIN}; 23 c asks 4; 23 c sends-vote a 4; 23.1 c leads 4; 25 a has-committed 12 2", "entries 10 to 12."),
        (f"{WIN}; 25 a has-committed 9 2", ""),  # Only uncommitted entries are lost.
        (f"{WIN}; 25 a has-committed 12 3", ""),  # The new leader can have committed these entries.
        (f"{WIN}; 25 a forces; 25 a has-committed 12 2", ""),  # This flag commits entries without a majority.
        (f"{WIN}; 25 a has-committed 12 2; 26 a is-foreign-to b", ""),
        (f"{WIN.replace('starts 2', 'restores')}; 25 a has-committed 12 2", ""),
    ],
)
def test_only_a_commit_in_an_older_term_of_the_same_cluster_is_a_proof(tmp_path: Path, outage: str, lost: str) -> None:
    write_logs(outage, tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    headlines = [it.headline for it in found.findings if it.kind == "lost-commits"]
    assert headlines == ([f"b became the leader without the committed {lost}"] if lost else [])
    assert not (lost and "seems to be over" in as_text(found))
