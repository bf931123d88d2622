"""`raftlab adapter`: print the source code that records a user's own Raft for `raftlab check`."""

from __future__ import annotations

import re
import sys
from pathlib import Path

import click

from raftlab.cli.help import examples
from raftlab.content import RECORDERS, data_path
from raftlab.language import tr


@click.command(
    epilog=examples(
        "raftlab adapter go > raftlab.go",
        "raftlab adapter python > raftlab_recorder.py",
        "raftlab adapter rust > src/raftlab.rs",
        "raftlab adapter java > Raftlab.java",
    )
)
@click.argument("language", type=click.Choice(list(RECORDERS), case_sensitive=False), metavar="LANGUAGE")
@click.option(
    "--example",
    is_flag=True,
    help=tr(
        "Print a small Raft that has a bug (Python only). Save it as `tiny_raft.py`, next to `raftlab_recorder.py`. "
        "Then run `raftlab check -n 20 -- python3 tiny_raft.py`."
    ),
)
def command(language: str, example: bool) -> None:
    """Print the recorder: a source file that records what your own Raft does. `raftlab check` reads the recording.

    Save the recorder in the folder of your code, as the examples show. The recorder's first lines explain how to use
    it.
    """
    if example and language != "python":
        raise click.UsageError(tr("the example exists only in Python. Type `raftlab adapter python --example`"))
    text = data_path("assets", "recorders", "tiny_raft.py" if example else RECORDERS[language]).read_text(
        encoding="utf-8"
    )
    if language in ("go", "java") and (package := _package_line(language)):
        text = package + "\n\n" + text.removeprefix("package raft\n\n")  # not translated
    sys.stdout.write(text)  # `say` would change the tabs, and source code needs them.


def _package_line(ending: str) -> str | None:
    """Return the `package` line of the Go or Java files in the current folder, or None if there is no such line."""
    for path in sorted(Path().glob(f"*.{ending}")):
        is_code = path.is_file() and not path.stem.endswith("_test")
        if is_code and (found := re.search(rb"(?m)^package [\w.]+;?", path.read_bytes())):
            return found[0].decode()
    return None
