"""A wrong ID or a wrong URL lasts longer than the outage, so the answer must not hide it."""

from __future__ import annotations

import gzip
from collections.abc import Callable
from pathlib import Path

import pytest

from raftlab.diagnose import as_markdown, as_text
from raftlab.diagnose.finding import Diagnosis
from raftlab.session import open_traces
from raftlab.session.debug.view import words_of_event
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs


@pytest.mark.parametrize("file", ["swap-34/n1", "swapleads-35/n3", "swapalone-35/e2", "copyhalf-35/n1"])
def test_another_id_is_the_main_finding_of_a_single_file(file: str) -> None:
    found = diagnosed(OUTAGES / f"{file}.log.gz")

    assert "ID" in found.headline
    assert found.findings[0].has_command("member list")
    assert not found.write_test


def cut_before(name: str, file: str, words: str, folder: Path, end: str = "") -> Diagnosis:
    """Diagnose an outage in which one file ends before its first line with these words."""
    for path in (OUTAGES / name).iterdir():
        text = gzip.decompress(path.read_bytes()).decode()
        if path.stem == file:
            text = text[: text.rindex("\n", 0, text.index(words)) + 1] + end
        (folder / path.stem).write_text(text)
    return diagnosed(folder)


def test_the_advice_never_adds_a_node_with_the_url_of_the_other_node(tmp_path: Path) -> None:
    text = as_text(cut_before("swappanic-35", "n5.log", "tocommit", tmp_path), 500)

    assert text.index("directories are swapped") < text.index("member add n4 --peer-urls=http://127.66.6.4:")


def test_an_early_panic_does_not_hide_a_swap_in_the_old_log_format(tmp_path: Path) -> None:
    panic = "panic: tocommit(18) is out of range [lastIndex(17)]. Was the raft log corrupted, truncated, or lost?\n"

    assert cut_before("swapbothask-34", "n3.log", "ID mismatch", tmp_path, panic).findings[0].kind == "swapped"


def test_the_advice_corrects_a_new_voters_url_before_it_removes_the_voter() -> None:
    text = as_text(diagnosed(OUTAGES / "addleaderkill-34"), 500)

    assert text.count("member remove") == 1
    assert text.index("member update") < text.index("member remove")


@pytest.mark.parametrize("render", [lambda it: as_text(it, 900), as_markdown])
def test_the_final_state_comes_after_the_earlier_periods(render: Callable[[Diagnosis], str]) -> None:
    found = diagnosed(OUTAGES / "killloop-34")

    assert render(found).index(found.remarks) < render(found).index(found.ending)


@pytest.mark.parametrize(
    "words",
    [
        "sent an answer to PreVote",
        "sent an answer to RequestVote for term 2",
        " s ago, n",
        "Log files don't list every entry, so n1's last entry is unknown from here on",
    ],
)
def test_the_debugger_says_what_the_files_leave_open(words: str) -> None:
    timeline = open_traces([str(OUTAGES / "addrepair-35")]).timeline

    assert any(words in words_of_event(timeline, it, ()) for it in range(len(timeline)))


def test_an_earlier_refused_connection_does_not_show_a_wrong_id(tmp_path: Path) -> None:
    wrong = "; ".join(f"17 a warns failed to dial {it} on stream Message (to field mismatch)" for it in "bc")
    write_logs(f"0 a voters 10 11 12; 1 a leads 2; 10 a is-refused b; 10 a is-refused c; {wrong}", tmp_path / "logs")

    main = diagnosed(tmp_path / "logs").findings[0]

    assert main.nodes == ("b", "c")
    assert ":17." in main.effect


def test_the_advice_first_corrects_both_wrong_addresses(tmp_path: Path) -> None:
    fails = "25 b is-refused c; 25 c is-refused b"
    write_logs(f"healthy; 20 abc updates b b; 20 abc updates c c; {fails}", tmp_path / "logs")

    main, other = diagnosed(tmp_path / "logs").findings

    assert all("member update" in it.command for it in main.do_first[:2])
    assert not other.has_command("member update")
