"""The nodes can look healthy, although their data differs. The advice must let the user find and repair this."""

import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

EMPTY = "healthy; 10 abc stops; 20 a reloads; 20 bc starts 0"
VOTE = "21 a asks 3; 21 bc votes a 3; 21.1 a leads 3; 21.1 bc follows a 3"


def test_nodes_that_keep_their_databases_do_not_count_as_repaired() -> None:
    text = as_text(diagnosed(OUTAGES / "keptdb-35"), 1000)

    assert text.startswith("n2 and n3 started with an empty log, but kept their databases.")
    assert re.search("first: Stop the clients.*cp -a.*hashkv.*snapshot restore.*Other files", text, re.DOTALL)
    assert not re.search("without its data|works with other nodes again|endpoint health|lack its old data", text)


@pytest.mark.parametrize(
    ("outage", "kind"),
    [
        (f"{EMPTY}; {VOTE}", "wiped"),  # etcd 3.4 doesn't log the revision.
        ("healthy; 10 abc stops; 20 abc restores; 21 a leads 2; 21 bc follows a 2", "restored"),
    ],
)
def test_the_advice_compares_the_hashes_even_without_a_proof(tmp_path: Path, outage: str, kind: str) -> None:
    write_logs(outage, tmp_path / "logs")

    main = diagnosed(tmp_path / "logs").findings[0]

    assert main.kind == kind
    assert any("hashkv" in it.command for it in main.do_first)


@pytest.mark.parametrize(
    ("outage", "words"),
    [
        ("healthy; 10 c stops; 20 c restores; 21 ab is-foreign-to c", "member remove.*member add.*state=existing.*1b"),
        (
            "0 ab boots; 1 ab restores; 1 a voters 10; 1 b voters 11; 2 ab leads 2",
            "--keys-only.*other files.*hashkv",
        ),
    ],
)
def test_the_repair_of_a_wrong_restore_has_all_commands(tmp_path: Path, outage: str, words: str) -> None:
    write_logs(outage, tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert re.search(words, as_text(found, 1000), re.DOTALL)
