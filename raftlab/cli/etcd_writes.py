"""`raftlab etcd writes`: print the last writes in a node's WAL."""

from __future__ import annotations

from pathlib import Path

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number
from raftlab.cli.output import say, say_note
from raftlab.language import tr


@click.command("writes", epilog=examples("raftlab etcd writes /var/lib/etcd --last 100"))
@click.argument("directory", type=click.Path(path_type=Path), metavar="DIR")
@click.option("--last", type=Number(1), default=20, metavar="N", help=tr("Print the last N writes. The default is 20."))
def command(directory: Path, last: int) -> None:
    """Print the last writes in a WAL as etcdctl commands.

    DIR is a node's data directory, or its folder with the .wal files. raftlab skips records with a wrong checksum. A
    WAL can also have writes that etcd never confirmed, or that it refused. So read the commands before you run them.

    raftlab prints some commands as comments, and says why. For example, it does this for transactions, for keys with a
    lease, and for a damaged WAL.
    """
    from raftlab.importers.etcd.wal.writes import read_writes, wal_files

    segments, file_notes = wal_files(directory)
    writes, notes = read_writes(segments)
    notes += file_notes
    if len(writes) > last:
        notes.append(
            tr("raftlab shows the last {last} of {all} writes. For more, use --last", last=last, all=len(writes))
        )
    if hidden := [at for at, it in enumerate(writes[:-last]) if it.is_dropped]:
        notes.append(
            tr(
                "`--force-new-cluster` has dropped the write in entry {index} from the log. "
                "To see all dropped writes, use --last {last}",
                index=writes[hidden[0]].entry,
                last=len(writes) - hidden[0],
            )
        )
    printed = [it.lines() for it in writes[-last:]]
    if count := sum(all(line.startswith("#") for line in it) for it in printed):
        notes.append(
            tr(
                "raftlab prints only comments for {count} of the writes, so a shell skips them. "
                "Check these writes yourself. If a command is right and you need it, remove its `#`",
                count=count,
            )
        )
    for lines in printed:
        say(*lines)
    for note in notes if writes else (*notes, tr("raftlab found no writes in this WAL")):
        say_note(note)
