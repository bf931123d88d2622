"""A log gives the same events, however somebody has copied it."""

from __future__ import annotations

import gzip
from collections.abc import Callable
from pathlib import Path

import pytest

from raftlab.diagnose import diagnose
from raftlab.importers import read
from raftlab.session import open_traces

ROLES = ("Follower", "Candidate", "Leader")
ETCD = [f"8e9e05c52164694d became {role.lower()} at term {min(n, 2)}" for n, role in enumerate(ROLES, 1)]
LOGS = {
    "zap": [f'{{"level":"info","ts":"2024-05-01T10:00:0{n}.000Z","msg":"{text}"}}' for n, text in enumerate(ETCD)],
    "capnslog": [f"2024-05-01 10:00:0{n}.000000 I | raft: {text}" for n, text in enumerate(ETCD)],
    "etcd in another program": [f"2024/05/01 10:00:0{n} [INFO] <store> {text}" for n, text in enumerate(ETCD)],
    "consul": [
        f"2024/05/01 10:00:0{n} [INFO] raft: Node at a:1 [{it}] entering {it} state" for n, it in enumerate(ROLES)
    ],
}
WAYS: dict[str, Callable[[list[str]], list[str]]] = {
    "editor": lambda lines: [f"\tLine {3000 + n}: {line}" for n, line in enumerate(lines)],
    "grep": lambda lines: [f"{10 + n}:{line}" for n, line in enumerate(lines)],
    "cat": lambda lines: [f"{n:6}\t{line}" for n, line in enumerate(lines)],
    "page": lambda lines: ["# Help", "We see this:", "```", *lines, "```", "Why?"],
    "quoted code": lambda lines: [f"> `{line}`" for line in lines],
    "indented": lambda lines: [f"    {line}" for line in lines],
    "colours": lambda lines: [f"\x1b[32m{line}\x1b[0m" for line in lines],
    "unknown prefix": lambda lines: [f"(eu/7) #{n} => {line}" for n, line in enumerate(lines)],
    "no-break spaces": lambda lines: [line.replace(" ", "\xa0") for line in lines],
    "zeros first": lambda lines: ["\0" * 200_000 + lines[0], *lines[1:]],
    "newest first": lambda lines: lines[::-1],
}


def roles_in(path: Path) -> list[tuple[str, int, int]]:
    """Return each new role with its second and its line."""
    imported = read([path])
    report = imported.files[0]
    assert report.lines == report.used + sum(report.skipped.values())
    return [
        (type(event).__name__.removeprefix("Became"), event.at_us // 1_000_000 % 60, origin.line)
        for event, origin in zip(imported.events, imported.origins, strict=True)
        if origin and type(event).__name__.startswith("Became")
    ]


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("log", LOGS)
def test_a_pasted_log_keeps_its_events_times_and_line_numbers(log: str, way: str, tmp_path: Path) -> None:
    lines = WAYS[way](LOGS[log])
    (tmp_path / "a.txt").write_text("\n".join(lines) + "\n")

    found = roles_in(tmp_path / "a.txt")

    assert [(role, second) for role, second, _ in found] == [("Follower", 0), ("Candidate", 1), ("Leader", 2)]
    assert all(role.lower() in lines[line - 1].lower() for role, _, line in found)


@pytest.mark.parametrize("encoding", ["utf-16", "utf-8-sig"])
def test_a_log_from_windows_opens(encoding: str, tmp_path: Path) -> None:
    (tmp_path / "a.txt").write_text("\r\n".join(LOGS["consul"]), encoding)

    assert len(roles_in(tmp_path / "a.txt")) == 3


@pytest.mark.parametrize("order", [(1, 0), (0, 2, 0, 2, 0, 2)])
def test_a_time_that_falls_now_and_then_turns_nothing_around(order: tuple[int, ...], tmp_path: Path) -> None:
    (tmp_path / "a.txt").write_text("\n".join(LOGS["consul"][n] for n in order))

    assert [role for role, _, _ in roles_in(tmp_path / "a.txt")] == [ROLES[n] for n in order]


@pytest.mark.parametrize("log", ["zap", "capnslog"])
def test_a_piece_that_was_pasted_twice_counts_once(log: str, tmp_path: Path) -> None:
    (tmp_path / "a.txt").write_text("\n".join(LOGS[log] * 2))

    assert [line for _, _, line in roles_in(tmp_path / "a.txt")] == [1, 2, 3]


@pytest.mark.parametrize("damage", [lambda it: gzip.compress(it)[:-4], lambda it: it + b'{"level":"warn","t>\n' * 2])
def test_an_incomplete_file_cannot_prove_health(damage: Callable[[bytes], bytes], tmp_path: Path) -> None:
    (tmp_path / "a.txt").write_bytes(damage("\n".join([*LOGS["zap"], ""]).encode()))

    timeline = open_traces([str(tmp_path / "a.txt")], None).timeline

    assert "a.txt" in timeline.cut_short
    assert "the files are incomplete or damaged" in diagnose(timeline).headline
