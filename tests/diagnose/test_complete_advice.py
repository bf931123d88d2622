"""The advice must have each step that another step needs, and the answer must tell one outage only once."""

from __future__ import annotations

import gzip
import json
import re
from pathlib import Path

import pytest

from raftlab.diagnose.rendering import as_text, with_short_rebuild
from raftlab.session.debug.view import words_of_event
from tests.diagnose.test_outages import OUTAGES, diagnosed, recorded
from tests.diagnose.test_ways_through_the_advice import REPAIRS, answer

GROUPS = "outages", "during-repairs", "late-repairs", "member-changes", "rebuilds", "restarts"
FOLDERS = sorted(it for group in GROUPS for it in (OUTAGES.parent / group).iterdir() if it.is_dir())
OWN_FILE = r"\b\w+\.sh\b|\bnow\.db\b"


@pytest.mark.parametrize("folder", FOLDERS, ids=lambda it: f"{it.parent.name}/{it.name}")
def test_a_step_names_a_file_only_if_this_step_or_an_earlier_one_makes_it(folder: Path) -> None:
    for found in (diagnosed(folder), with_short_rebuild(diagnosed(folder))):
        made: set[str] = set()
        announced: set[str] = set()
        for action in (it for finding in found.findings for it in finding.do_first):
            made.update(re.findall(rf"(?:>|snapshot save) ({OWN_FILE})", action.command))
            text = " ".join((action.text, action.risk, action.command, action.reason))
            text, *later = re.split("the steps? about", text)  # These words only point to a later step.
            announced.update(re.findall(OWN_FILE, " ".join(later)))

            assert made.issuperset(re.findall(OWN_FILE, text)), action.text
        assert announced <= made


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("forced-twice-old-side-leads", "snapshot restore.*can lack confirmed.*> keys.sh.*> writes.sh", "Did that"),
        ("forced-twice-old-side-leads", "n1's start with `--force-new-cluster` at 09:54:11", "member remove|In that"),
        ("../rebuilds/added-after-force", "5b. Or, if you choose the old.*snapshot restore", "member remove|In that"),
        ("last-containers-forced-out", "first at 14:17:21. If the cluster that you keep comes from", "had the flag"),
        ("forced-in-a-pair", "n3 could not join", "Ask your team"),
        ("forced-in-a-pair", "Earlier, from about 13:37:40 on, nobody could write", "From about 13:37:40.*too few"),
        ("../outages/forceback-35", "Somebody added n3 to the cluster again", "Somebody removed n3"),
        ("forced-twice-old-side-leads", "2  09:54:41  n1 restarts, and still has", "Somebody adds n3"),
        ("second-voter-never-starts", "09:49:31. At 09:50:03, it still had no leader", "could not reach a majority"),
        ("forced-twice-then-restored", "lost writes from around 11:23:03", "from around 11:23:24"),
        ("second-voter-starts-late", "29.5 s", "12.5 s"),
        ("client-expired-everywhere", "n1, n2 and n3 refused.*first: Check the certificate", "clock of n1\\."),
        ("swapped-with-quiet-leader", "n1 seems to be the leader", "whether this node hangs"),
        ("permission-revoked", "user get app .*role grant-permission", "USER is|A login fails"),
    ],
)
def test_the_answer_fits_the_outage(folder: str, right: str, wrong: str) -> None:
    assert re.search(right, answer(folder), re.DOTALL)
    assert not re.search(wrong, answer(folder))


def test_a_user_name_cannot_imitate_another_error(tmp_path: Path) -> None:
    for file in (REPAIRS / "permission-revoked").iterdir():
        lines = gzip.decompress(file.read_bytes())
        (tmp_path / file.stem).write_bytes(lines.replace(rb"\"app\"", rb"\"auth: user name is empty\""))

    assert "role grant-permission" in as_text(diagnosed(tmp_path), 900)


def test_no_voter_is_added_after_the_restore_if_the_forced_node_is_already_removed(tmp_path: Path) -> None:
    voters = "3d636822cd3987b3 switched to configuration voters=(4423493757689235379 16214211023639725377)"
    removal = {"msg": "removed member", "removed-remote-peer-id": "8f694c0951679786"}
    for packed in (REPAIRS / "forced-twice-old-side-leads").iterdir():
        lines = ({"logger": "raft", "msg": voters}, removal) if packed.stem == "n2.log" else ()
        added = "".join(json.dumps({"level": "info", "ts": "2027-01-10T09:55:15.000000Z"} | it) + "\n" for it in lines)
        (tmp_path / packed.stem).write_bytes(gzip.decompress(packed.read_bytes()) + added.encode())

    text = as_text(diagnosed(tmp_path), 900)

    assert re.search("Only 2 voters remain.*snapshot restore", text, re.DOTALL)
    assert "third voter" not in text


def test_the_end_of_an_unseen_message_says_that_raftlab_does_not_know_the_result() -> None:
    timeline = recorded(REPAIRS / "swapped-with-quiet-leader").timeline

    assert words_of_event(timeline, timeline.postings("MessageDropped")[0], ()).startswith("raftlab can't tell")
