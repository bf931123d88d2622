"""Answers for real etcd log files in which somebody has copied, moved, removed or replaced a node."""

from __future__ import annotations

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed


@pytest.mark.parametrize(
    ("files", "right", "wrong"),
    [
        ("clone", "Put n3's real name before n3's URL", "Check that n2 and n4 are running"),
        ("clone", "not by their names", "old ID"),
        ("clone-readded", "The cluster no longer has n4's old ID", "member remove"),
        ("clone-readded", "each node has a different name", "Also found: n4 could not join"),
        ("clone-repaired", "The process at n4's address had", "was removed"),
        ("clone-repaired", "restart n3 with its old data", "Then start n4"),
        ("ghost-removed", "was removed from the cluster", "has never run"),
        ("ghost-removed", "needs no repair", "was a mistake"),
        ("moved", "Don't stop or defragment another node", "large transfers"),
        ("moved/n1.log.gz", "listens at the address in the error", "large transfers"),
        ("moved/n3.log.gz", "first: n3 has the new peer URL", "first: Compare"),
        ("rollback", "with etcd 3.5", "older than 3.4"),
        ("stale", "lists no removed node", "old ID"),
        ("stale/n3.log.gz", "Somebody removed n3 from the cluster", "no trouble"),
    ],
)
def test_the_answer_fits_the_last_membership(files: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(OUTAGES.parent / "member-changes" / files), 900)

    assert right in text
    assert wrong not in text
