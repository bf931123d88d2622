"""What the build refuses. test_in_chromium.py tests its result."""

from __future__ import annotations

import pytest

from raftlab.core.errors import RaftlabError
from raftlab.web import build
from raftlab.web.elements import marked, tag
from raftlab.web.prose import inline


@pytest.fixture
def any_node(monkeypatch):
    """Let a build that never runs Node.js pass on a machine without it."""
    monkeypatch.setattr(build, "find_node", lambda: "node")


def test_a_folder_with_other_files_is_not_replaced(tmp_path):
    (tmp_path / "thesis.tex").touch()

    with pytest.raises(RaftlabError, match="is not a raftlab site"):
        build.build(tmp_path)


@pytest.mark.usefixtures("any_node")
def test_a_part_with_the_wrong_checksum_is_refused(tmp_path, monkeypatch):
    (tmp_path / "part").write_text("changed")
    monkeypatch.setattr(build, "PYODIDE", ((tmp_path / "part").as_uri(), "0" * 64))
    monkeypatch.setattr(build, "LANGUAGES", ())  # Their recordings take long.

    with pytest.raises(RaftlabError, match="wrong checksum"):
        build.build(tmp_path / "site")


@pytest.mark.usefixtures("any_node")
def test_a_new_build_deletes_only_the_older_site(tmp_path, monkeypatch):
    for slow in ("_write_languages", "_write_python", "_write_licences"):
        monkeypatch.setattr(build, slow, lambda *_: None)
    for folder in ("0123456789ab", "my-app"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "pyodide.js").touch()

    build.build(tmp_path)

    assert [it.parent.name for it in tmp_path.glob("*/pyodide.js")] == ["my-app"]


@pytest.mark.parametrize(
    ("version", "is_found"), [("v26.0.0", True), ("v100.1.0", True), ("v25.9.0", False), ("", False)]
)
def test_the_build_needs_node_26(version, is_found, tmp_path, monkeypatch):
    (tmp_path / "node").write_text(f"#!/bin/sh\necho {version}\n")
    (tmp_path / "node").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))

    assert (build.find_node() is not None) == is_found


def test_another_site_with_pyodide_is_not_replaced(tmp_path):
    (tmp_path / ("0" * 12)).mkdir()
    (tmp_path / ("0" * 12) / "pyodide.js").touch()
    (tmp_path / "index.html").write_text("mine")

    with pytest.raises(RaftlabError, match="earlier output"):
        build.build(tmp_path)


@pytest.mark.usefixtures("any_node")
def test_the_name_of_a_guide_is_a_link_to_its_text(tmp_path, monkeypatch):
    for slow in ("_write_languages", "_write_python", "_write_licences"):
        monkeypatch.setattr(build, slow, lambda *_: None)
    build.build(tmp_path)

    for convert in (inline, marked):  # Lessons use the first function, and the diagnosis uses the second.
        (link,) = (it for it in tag("p", convert("Read `raftlab guide real-etcd`.")).walk() if it.tag == "a")
        assert "## Restore a cluster" in (tmp_path / link.attributes["href"]).read_text("utf-8")
