"""Say where the debugger keeps the notes of a trace."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Final

_ENDING: Final = ".notes.yaml"
_NOTES: Final = re.compile(re.escape(_ENDING) + r"(\.(edited|damaged|deleted)-\d+)?$")


def is_notes(path: Path | str) -> bool:
    """Return whether this is the name of the debugger's notes, or of a backup of them."""
    return bool(_NOTES.search(str(path)))


def path_beside(trace: Path) -> Path:
    """Return the path of the notes beside a trace."""
    whole = trace if trace.name not in ("", "..") else Path(os.path.realpath(trace))
    return whole.with_name(whole.name + _ENDING)


def path_in_user_folder(trace: Path) -> Path:
    """Return the path for notes in the user's data directory. The name has a hash of the trace's path."""
    import hashlib

    from platformdirs import user_data_dir

    chosen = os.environ.get("RAFTLAB_STATE_DIR")
    directory = Path(chosen) if chosen else Path(user_data_dir("raftlab", appauthor=False))
    whole = Path(os.path.realpath(trace))
    digest = hashlib.sha256(os.fsencode(whole)).hexdigest()[:10]
    name = os.fsencode(whole.name)[:230].decode(errors="ignore")  # A file's name can have at most 255 bytes.
    return directory / "notes" / f"{name}-{digest}{_ENDING}"
