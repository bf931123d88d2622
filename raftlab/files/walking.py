"""List everything in a folder and its subfolders."""

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path


def paths_below(folder: Path) -> Iterator[Path]:
    """Yield the files and folders at any depth, except hidden ones. Don't follow links, and skip unreadable folders."""
    waiting = [folder]
    while waiting:
        with suppress(OSError), os.scandir(waiting.pop()) as entries:
            for entry in (it for it in entries if not it.name.startswith(".")):
                yield Path(entry)
                if entry.is_dir(follow_symlinks=False):
                    waiting.append(Path(entry))
