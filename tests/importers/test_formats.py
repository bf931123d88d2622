"""The format files and their one reader. The samples in a file are its tests."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.log import UNKNOWN
from raftlab.importers import Imported, detect, read, registry
from raftlab.importers.patterns.events import check_samples
from tests.importers.corpus import FOLDER, PATTERNS
from tests.importers.looking import of, state_of

FILES = Path(registry.__file__).with_name("formats")
TIME = "2024/05/01 10:00:00"


def opened(folder: Path, *lines: str, kind: str | None = None) -> Imported:
    (folder / "a.log").write_text("\n".join(lines))
    return read([folder / "a.log"], kind)


@pytest.mark.parametrize("file", registry.FORMATS, ids=lambda file: file.KIND)
def test_each_sample_gives_its_event_and_is_detected(file: registry.FormatFile) -> None:
    check_samples(file.format())

    assert {detect(sample.text.encode()) for sample in file.format().samples} == {file.KIND}


def test_a_users_file_works_like_one_of_ours() -> None:
    logs = sorted(FOLDER.glob("kafka-*"))

    assert read(logs, str(FILES / "kafka-kraft.yaml")).events == read(logs).events


def test_a_wrong_sample_in_a_users_file_is_reported(tmp_path: Path) -> None:
    own = tmp_path / "own.yaml"
    own.write_text(
        "events: [{match: 'won (?<term>.)', event: BecameLeader}]\nsamples: [{line: won 12, gives: {term: 12}}]"
    )

    with pytest.raises(TraceError, match=r"own.yaml:2: this sample gives .*term: 1\b"):
        opened(tmp_path, "won 1", kind=str(own))


def test_a_line_without_a_node_belongs_to_the_node_of_its_host(tmp_path: Path) -> None:
    imported = opened(
        tmp_path,
        f"one {TIME} [WARN] raft: Failed to contact c:1 in 1s",
        f"two {TIME} [INFO] raft: Node at b:1 [Follower] entering Follower state",
        f"one {TIME} [INFO] raft: Node at a:1 [Follower] entering Follower state",
        f"two {TIME} [ERR] agent: No cluster leader",
        f"web {TIME} [ERR] no database",
    )

    assert [note.node for note in of(imported, e.SourceNoted)] == ["a:1", "b:1", None]


def test_lines_with_the_same_time_keep_their_order(tmp_path: Path) -> None:
    lines = [f"{TIME} {{Node {node}}} receives majority votes in term {term}" for term, node in enumerate("121", 1)]

    assert [event.term for event in of(opened(tmp_path, *lines), e.BecameLeader)] == [1, 2, 3]


def test_of_several_tests_in_a_file_the_longest_is_shown(tmp_path: Path) -> None:
    won = "000100 LEAD S{} Achieved Majority for T{}".format

    imported = opened(tmp_path, "Test (2A): a", won(0, 1), "Test (2A): b", won(1, 1), won(2, 2))

    assert (imported.nodes, imported.unit) == (("S1", "S2"), "us")


def test_a_message_from_an_old_term_does_not_lower_the_term(tmp_path: Path) -> None:
    imported = opened(tmp_path, "000100 TIMR S0 received AppEnt T5", "000101 TIMR S0 received AppEnt T4")

    assert state_of(imported).nodes["S0"].current_term == 5


def test_an_election_without_a_printed_term_makes_the_term_unknown(tmp_path: Path) -> None:
    imported = opened(tmp_path, "000100 TIMR S0 received AppEnt T5", "000101 TIMR S0 Converting to Candidate")

    assert state_of(imported).nodes["S0"].current_term is UNKNOWN


def test_a_message_arrives_only_once(tmp_path: Path) -> None:
    ask, hear = "[a] ask b for a vote #7 term=2 last=3/1", "[b] a asks for a vote #7"
    lines = [f"2024-05-01T10:00:0{n}Z {text}" for n, text in enumerate((ask, ask, hear, hear, ask))]

    imported = opened(tmp_path, *lines, kind=str(PATTERNS))

    assert [imported.origins[event.cause].line for event in of(imported, e.MessageReceived)] == [1, 2]


def test_only_the_second_start_of_a_node_is_a_restart(tmp_path: Path) -> None:
    start = (FOLDER / "raft_rs-1.log").read_text().splitlines()[:3]

    assert [len(of(opened(tmp_path, *start * times), e.NodeRestarted)) for times in (1, 2)] == [0, 1]
