"""Each kind is known by its own signs: none takes the files of another."""

from __future__ import annotations

import pytest

from raftlab.importers import detect
from tests.importers.recordings import RECORDINGS


@pytest.mark.parametrize("text", ["", "a letter\n", "12:00:00.000 [info] server: a -> b\n", "[f:1,l:2] [1:2] t3 x\n"])
def test_what_looks_a_little_like_one_is_none(text: str) -> None:
    assert detect(text.encode()) is None


@pytest.mark.parametrize("recording", RECORDINGS, ids=lambda each: each.name)
def test_etcds_recordings_stay_etcds(recording: object) -> None:
    files = [path for path in sorted(recording.rglob("*")) if path.is_file()]  # type: ignore[attr-defined]

    assert {kind for kind in map(detect, files) if kind is not None and not kind.startswith("etcd")} == set()
