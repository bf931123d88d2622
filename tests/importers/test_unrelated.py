"""Log files of different clusters must not give one trace."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.core.errors import UnrelatedFilesError
from raftlab.importers import read
from tests.diagnose.test_short_outages import write_logs


def groups(folder: Path) -> list[str]:
    try:
        read([folder])
    except UnrelatedFilesError as error:
        return ["".join(Path(it).stem for it in files) for files in error.groups]
    return []


@pytest.mark.parametrize(
    ("outage", "expected"),
    [
        ("1 a leads 2; 2 b follows a 2; 3 c follows d 7", ["ab", "c"]),
        ("1 a follows b 2; 2 c follows d 3; 3 e follows b 4; 4 e follows d 5", []),
        ("1 a leads 2; 2 b follows a 2; 3 c leads 7", []),
    ],
)
def test_files_are_refused_if_they_name_only_other_nodes(outage: str, expected: list[str], tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert groups(tmp_path / "logs") == expected


def test_a_file_with_only_one_node_is_refused_if_it_is_from_another_month(tmp_path: Path) -> None:
    write_logs("1 a leads 2; 2 b follows a 2; 3 c leads 7", tmp_path / "logs")
    late = tmp_path / "logs" / "c.log"
    late.write_text(late.read_text("utf-8").replace("2026-03", "2026-04"), "utf-8")

    assert groups(tmp_path / "logs") == ["ab", "c"]
