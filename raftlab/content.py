"""Find the lessons, scenarios, guides and assets that come with raftlab, in a checkout or in an installed wheel."""

from __future__ import annotations

from pathlib import Path

_PACKAGE = Path(__file__).resolve().parent
_SHIPPED = _PACKAGE / "_data"  # A wheel has its data in this folder. A checkout has no such folder.

RECORDERS = {"go": "raftlab.go", "python": "raftlab_recorder.py", "rust": "raftlab.rs", "java": "Raftlab.java"}
"""For each programming language, this table names the recorder's file in `assets/recorders`."""


def data_path(*parts: str) -> Path:
    """Return the path of a file or folder that comes with raftlab, without checking that it exists.

    An example is `data_path("lessons", "scenarios", "leader-crash.yaml")`.
    """
    root = _SHIPPED if _SHIPPED.is_dir() else _PACKAGE.parent
    return root.joinpath(*parts)
