"""What a new user of `raftlab etcd up` gets: the right program, and whole elections."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from raftlab.lab.attach import read_endpoints
from raftlab.lab.cluster import EtcdCluster, NodeExitedError, installed_etcds
from raftlab.lab.endpoint import EtcdError
from raftlab.scene.story.beat_families import Answers
from raftlab.scene.story.elections.selection import with_whole_elections


def test_raftlab_skips_a_script_and_looks_in_its_environment_last(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    script, system, own = (tmp_path / name / "etcd" for name in ("script", "system", "own"))
    for path in (script, system, own):
        path.parent.mkdir()
        path.write_text("#!/bin/sh" if path == script else "ELF")
        path.chmod(0o755)
    monkeypatch.setenv("PATH", f"{script.parent}:{system.parent}")
    monkeypatch.setattr("sysconfig.get_path", lambda name: str(own.parent))

    assert installed_etcds() == [system, own]


def test_a_win_brings_its_start_and_the_candidate_whose_log_was_behind() -> None:
    rows = [
        ("start", "n1", 5, ""), ("no", "n1", 5, "term"), ("start", "n3", 35, ""), ("no", "n3", 35, "log"),
        ("start", "n2", 36, ""), ("win", "n2", 36, ""),
    ]  # fmt: skip
    found = [
        Answers(f"elect.{kind}", at, at, node=node, term=term, nodes=[], refusal_reason=refusal)
        for at, (kind, node, term, refusal) in enumerate(rows)
    ]

    assert with_whole_elections(found, found[-1:]) == found[2:]
    assert with_whole_elections(found, found[:1]) == found[:2]


def test_a_program_that_ends_at_once_without_an_error_is_reported() -> None:
    with EtcdCluster(1, etcd=Path(shutil.which("true") or "")) as cluster:
        cluster.nodes["n1"].process.wait()
        with pytest.raises(NodeExitedError, match="exit code 0"):
            cluster.leader()


@pytest.mark.parametrize("text", ["", " , "])
def test_endpoints_without_an_address_are_refused(text: str) -> None:
    with pytest.raises(EtcdError, match="--endpoints has no address"):
        read_endpoints(text, None, None, None)
