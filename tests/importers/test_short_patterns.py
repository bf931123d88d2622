"""Made-up logs for the patterns in short.yaml. Each line of short-patterns.txt has the whole trace below it.

`5 a leads 2` is a line of node a in millisecond 5. A `?` stands for no time or no node. `|` begins the next file.
"""

from __future__ import annotations

from pathlib import Path
from tempfile import mkdtemp

from raftlab.core.model import CANDIDATE
from raftlab.importers.folders import gather_sources
from raftlab.importers.imported import TraceBuilder
from raftlab.importers.known_node import KnownNode
from raftlab.importers.patterns.format_file import read_format
from raftlab.importers.patterns.reader import read_with
from tests.expected import check_table
from tests.importers.test_whole_traces import rows, short

FORMAT = read_format(Path(__file__).with_name("short.yaml"))


def whole_trace(steps: str, folder: Path) -> list[str]:
    for number, text in enumerate(steps.split("; |; ")):
        (folder / f"{number}.log").write_text(text.replace("; ", "\n") + "\n", "utf-8")
    it = read_with(FORMAT, gather_sources([folder])[0])
    files = [f"{file.lines} lines {file.reasons()}".strip() for file in it.files]
    return [f"{it.unit} {it.events[0].at_us} {short(it.knows)} {it.clocks} {' | '.join(files)}", *rows(it)[1:]]


def test_the_lines_give_the_trace_below_them(tmp_path: Path) -> None:
    check_table("short-patterns", lambda steps: whole_trace(steps, Path(mkdtemp(dir=tmp_path))))


def test_a_candidate_that_knows_no_leader_stays_a_candidate() -> None:
    node = KnownNode("a", TraceBuilder())
    node.start_election(2)

    node.learn_leader(None, 2)

    assert node["role"] == CANDIDATE
