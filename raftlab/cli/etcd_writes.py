"""`raftlab etcd writes`: print the last writes in a node's WAL."""

from __future__ import annotations

from pathlib import Path

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number
from raftlab.cli.output import say, say_note
from raftlab.core.errors import RaftlabError
from raftlab.language import tr


@click.command("writes", epilog=examples("raftlab etcd writes /var/lib/etcd --last 100"))
@click.argument("directory", type=click.Path(path_type=Path), metavar="DIR")
@click.option("--last", type=Number(1), default=20, metavar="N", help=tr("Print the last N writes. The default is 20."))
def command(directory: Path, last: int) -> None:
    """Print the last writes in a WAL as etcdctl commands.

    DIR is a node's data directory, or its folder with the .wal files. raftlab skips records with a wrong checksum. A
    WAL can also have writes that etcd never confirmed, or that it refused. So read the commands before you run them.

    If a command might not repeat the original write exactly, raftlab prints it as a comment, and says why. For
    example, this happens for transactions, for keys with a lease, and for a damaged WAL.
    """
    from raftlab.importers.etcd.wal.writes import read_writes

    # A later file can replace the entries of the named file. So raftlab always reads the whole WAL.
    folder = directory.parent if directory.is_file() else directory
    for pattern in ("member/wal/*.wal", "wal/*.wal", "*.wal"):
        paths = [*folder.glob(pattern)] or folder.glob(f"{pattern}.gz")
        if segments := sorted(it for it in paths if it.is_file()):
            break
    else:
        raise RaftlabError(tr("there is no WAL in {directory}. Name a node's data directory", directory=directory))
    writes, notes = read_writes(segments)
    if len(writes) > last:
        notes.append(
            tr("raftlab shows the last {last} of {all} writes. For more, use --last", last=last, all=len(writes))
        )
    printed = [it.lines() for it in writes[-last:]]
    if count := sum(all(line.startswith("#") for line in it) for it in printed):
        notes.append(
            tr("raftlab prints only comments for {count} of the writes. Check these writes yourself", count=count)
        )
    for lines in printed:
        say(*lines)
    for note in notes if writes else (*notes, tr("raftlab found no writes in this WAL")):
        say_note(note)
