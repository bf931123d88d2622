"""All events of small log files, with all their fields."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec import Struct
from msgspec.structs import fields

from raftlab.importers import Imported, read
from tests.expected import EXPECTED, check_expected
from tests.importers.corpus import FAMILIES, FOLDER

INDENT = "    "
TOGETHER = {name: FAMILIES[name] for name in ("kafka", "ra", "dragonboat", "raft_rs", "dslogs", "braces", "ndjson")}
TOGETHER |= {name: (f"{name}.log",) for name in ("hashicorp-old", "hashicorp-json", "capnslog-1", "govector")}
TOGETHER |= {"zap": ("zap-1.log", "zap-2.log"), "wire": ("wire.jsonl",), "status": ("status.jsonl",)}


def short(value: object) -> str:
    """Return a value as text, without `at_us` and without fields that have their default."""
    if isinstance(value, tuple):
        return f"[{', '.join(map(short, value))}]"
    if not isinstance(value, Struct):
        return str(value)
    defaults = {it.name: None if it.name in ("cause", "rule") else it.default for it in fields(value)}
    names = [name for name, default in defaults.items() if name != "at_us" and getattr(value, name) != default]
    return f"{type(value).__name__}({', '.join(f'{name}={short(getattr(value, name))}' for name in names)})"


def rows(imported: Imported) -> list[str]:
    """Return for each event its position, its milliseconds since the start, and its fields."""
    start_us = imported.events[0].at_us
    return [f"{at} +{(it.at_us - start_us) / 1000:g} {short(it)}" for at, it in enumerate(imported.events)]


@pytest.mark.parametrize("name", TOGETHER)
def test_the_files_of_the_corpus_give_the_expected_trace(name: str) -> None:
    imported = read([FOLDER / file for file in TOGETHER[name]])

    lines = [f"{Path(it.file).name} skips: {it.reasons() or 'nothing'}" for it in imported.files]
    lines.append(f"starts at {imported.events[0].at_us} ({imported.unit}), knows {short(imported.knows)}")
    for row, origin in zip(rows(imported)[1:], imported.origins[1:], strict=True):
        lines.append(f"{row}  {Path(origin.file).name}:{origin.line}" if origin else row)
    check_expected(f"corpus/{name}", "\n".join(lines))


@pytest.mark.parametrize("path", sorted((EXPECTED / "lines").iterdir()), ids=lambda path: path.stem)
def test_each_rare_line_gives_the_events_below_it(path: Path, tmp_path: Path) -> None:
    lines = [line for line in path.read_text("utf-8").splitlines() if not line.startswith(INDENT)]
    (tmp_path / "a.log").write_text("\n".join(lines) + "\n", "utf-8")

    imported = read([tmp_path / "a.log"])

    for row, origin in zip(rows(imported), imported.origins, strict=True):
        if origin:
            lines[origin.line - 1] += f"\n{INDENT}{row}"
    lines.append(f"{INDENT}knows {short(imported.knows)}, skips: {imported.files[0].reasons() or 'nothing'}")
    check_expected(f"lines/{path.stem}", "\n".join(lines))
