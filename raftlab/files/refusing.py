"""Refuse to replace a file that the user probably wants to keep."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.files.writing import STANDARD_OUTPUT
from raftlab.language import tr

EXPORTED_PAGE: Final = r'(?s:<!doctype html>.*<meta name="generator" content="raftlab">)'  # not translated
"""This pattern matches the beginning of an HTML page that raftlab has exported."""
_NOTES: Final = re.compile(r"\.notes\.yaml(\.(edited|damaged|deleted)-\d+)?$")
_OTHER_KIND: Final = tr(
    "{path}: this file doesn't look like an earlier output of this command. So raftlab doesn't "
    "replace it. Choose another name"
)
_BEGINNING_CHARACTERS: Final = 2000


def is_notes(path: Path | str) -> bool:
    """Return whether this is the name of the debugger's notes, or of a backup of them."""
    return bool(_NOTES.search(str(path)))


def refuse_input(output: Path | str | None, inputs: Iterable[Path | str | None]) -> None:
    """Raise a RaftlabError if writing `output` would replace an input file, even through a link.

    All files in an input folder count as input files. An empty name for `output` is an error, too.
    """
    if output == "":
        raise RaftlabError(tr("the name of the output file is empty. Name a file to write to"))
    if output is None:
        return
    is_standard = str(output) in STANDARD_OUTPUT  # With `>> FILE`, the standard output can be an input file, too.
    target = Path(os.path.realpath("/dev/stdout" if is_standard else output))
    for name in inputs:
        if name is None:
            continue
        source = Path("/dev/stdin" if name == "-" else name)
        with suppress(OSError, ValueError):  # If the input doesn't exist, nothing can be lost.
            if not target.is_file():
                return
            if source.samefile(target):
                raise RaftlabError(
                    tr(
                        "{output}: this is an input file, so raftlab doesn't replace it. Choose another name",
                        output=output,
                    )
                )
            if not is_standard and source.is_dir() and source.resolve() in target.resolve().parents:
                raise RaftlabError(
                    tr(
                        "{output}: this file is in the input folder {name}, so raftlab doesn't replace it. "
                        "Choose another name",
                        output=output,
                        name=name,
                    )
                )


def refuse_other_kind(path: Path, beginning: str) -> None:
    """Raise a RaftlabError if the file has content that doesn't start with the regular expression `beginning`.

    This protects other files from a typing mistake. For example, the shell can turn `-o *.json` into a log file's name.
    """
    if str(path) not in STANDARD_OUTPUT and os.path.isfile(path):
        with path.open(encoding="utf-8", errors="replace") as file:
            old = file.read(_BEGINNING_CHARACTERS)
        if old and not re.match(beginning, old):
            raise RaftlabError(_OTHER_KIND.format(path=path))


def refuse_unmarked(path: Path, mark: str) -> None:
    """Raise a RaftlabError if the file has content, but doesn't contain `mark`. Use this for pictures and films."""
    if os.path.isfile(path) and path.stat().st_size:
        import mmap

        with path.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
            if content.find(mark.encode()) < 0:
                raise RaftlabError(_OTHER_KIND.format(path=path))
