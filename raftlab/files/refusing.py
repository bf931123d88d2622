"""Refuse to replace a file that the user probably wants to keep."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from contextlib import suppress
from enum import Enum
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.files.writing import STANDARD_OUTPUT
from raftlab.language import tr

_OTHER_KIND: Final = tr(
    "{path}: this file doesn't look like an earlier output of this command. So raftlab doesn't "
    "replace it. Choose another name"
)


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


class Signature(Enum):
    """The pattern for the start of each kind of output. raftlab replaces a file only if it has this signature.

    Each signature has raftlab's name, because other programs write the same formats. Traces, saved searches and
    progress files also start with this name. Their writers check it, because they must read the old file anyway.
    An edited output still has its signature. So `cli.edited_outputs` first makes a copy of it.
    """

    GRADESCOPE = rb'\{\s*"extra_data":\s*\{\s*"generator":\s*"raftlab"'
    JSON = rb'\{"generator":"raftlab"'
    MERMAID = rb"sequenceDiagram\n    %% raftlab\n"
    SHIVIZ = rb".*\n.*\n=== raftlab\b"
    SPACE_TIME = rb'<\?xml .*\n<svg [^>]* class="raftlab-space-time"'
    GRAPH = rb'<svg [^>]* class="raftlab-graph"'
    PAGE = rb'(?s)<!doctype html>.{,2000}<meta name="generator" content="raftlab">'
    REPORT = rb'(?s)<!doctype html>.{,2000}<meta name="generator" content="raftlab report">'
    SITE = rb"(?s)<!doctype html>.{,2000} data-recorded=.{,2000}<title>raftlab</title>"
    FILM = rb"(?s).*?Drawn by raftlab show"  # Videos and PDF files can have their signature at the end.

    def check(self, path: Path) -> None:
        """Raise a RaftlabError if the file has content, but lacks this signature.

        This protects files from a typing mistake. For example, the shell can turn `-o *.json` into a log file's name.
        """
        if str(path) not in STANDARD_OUTPUT and os.path.isfile(path) and path.stat().st_size:
            from mmap import ACCESS_READ, mmap

            with path.open("rb") as file, mmap(file.fileno(), 0, access=ACCESS_READ) as content:
                if not re.match(self.value, content):
                    raise RaftlabError(_OTHER_KIND.format(path=path))
