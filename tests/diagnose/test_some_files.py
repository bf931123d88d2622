"""An answer from some of the files must agree with the answer from all files."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.periods import periods
from raftlab.session import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed


def files(pattern: str) -> list[Path]:
    return sorted(OUTAGES.glob(pattern))


@pytest.mark.parametrize(
    ("pattern", "nodes"),
    [
        ("clone-35/n[13].*", {"n3"}),
        ("clone-35/n3.*", {"n3"}),
        ("copy-34/e[12].*", {"e2"}),
        ("twoleaders-35/n1.*", {"n1"}),
    ],
)
def test_a_node_without_a_file_is_not_shown_as_down(pattern: str, nodes: set[str]) -> None:
    timeline = open_traces([str(it) for it in files(pattern)]).timeline

    found = periods(history_of(timeline), (), timeline.end_us)

    assert {it.node for it in found if it.kind in ("stopped", "down", "crashed")} == nodes


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("clone-35/n[13].*", "n3 is down."),
        ("clone-35/n[13].*", "raftlab found no log lines from n2."),
        ("clone-35/n[13].*", "etcdctl member remove 1f336b319d8a33ba"),
        ("copy-34/e1.*", "e1 finds a process with another ID at e2's address."),
    ],
)
def test_the_answer_about_a_copied_data_directory_names_the_right_node(pattern: str, words: str) -> None:
    assert words in as_text(diagnosed(*files(pattern)), 500)


def test_the_advice_offers_the_address_that_a_node_had_before_an_update() -> None:
    assert "--peer-urls=http://127.0.0.1:23421" in as_text(diagnosed(*files("update-34/*")), 500)


def test_a_connection_to_a_process_with_another_id_is_no_end_of_the_trouble() -> None:
    assert "connected to e2 again" not in as_text(diagnosed(*files("copy-34/e1.*")), 500)


def test_the_advice_does_not_stop_a_copy_that_is_down() -> None:
    assert "stop e2" not in as_text(diagnosed(*files("copy-34/*")), 500)
