"""`raftlab etcd writes`: print the last writes in a node's WAL."""

from __future__ import annotations

from pathlib import Path
from typing import Final

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number
from raftlab.cli.output import say, say_note
from raftlab.language import tr
lazy from raftlab.importers.etcd.database import database_in, read_keys
lazy from raftlab.importers.etcd.wal.merging import read_writes
lazy from raftlab.importers.etcd.wal.missing_writes import missing_writes

_LAST: Final = 20


@click.command(
    "writes",
    epilog=examples(
        "raftlab etcd writes old1 old2 old3 --after backup.db --not-in now.db", "raftlab etcd writes old1 --last 100"
    ),
)
@click.argument("directories", nargs=-1, required=True, type=click.Path(path_type=Path), metavar="DIR...")
@click.option(
    "--after",
    type=click.Path(path_type=Path),
    metavar="FILE",
    help=tr("Print the writes that FILE can lack. FILE is the file that you gave to `snapshot restore`."),
)
@click.option(
    "--not-in",
    "now",
    type=click.Path(path_type=Path),
    metavar="SNAPSHOT",
    help=tr("Leave out the writes that this new snapshot of your cluster has. Print conflicts as comments."),
)
@click.option(
    "--last", type=Number(1), metavar="N", help=tr("Print the last N writes. Without other options, the default is 20.")
)
def command(directories: tuple[Path, ...], after: Path | None, now: Path | None, last: int | None) -> None:
    """Print the last writes in a WAL as etcdctl commands.

    DIR is a node's data directory, or its folder with the .wal files. raftlab skips records with a wrong checksum. A
    WAL can also have writes that etcd never confirmed, or that it refused. So read the commands before you run them.

    If you give the directories of several nodes, raftlab makes one list from their WALs. The list has only changes of
    keys, and no changes of users or roles.

    raftlab prints some commands as comments, and says why. For example, it does this for transactions, for keys with a
    lease, and for a damaged WAL.
    """
    after = after and database_in(after)
    writes, notes = read_writes(directories, after)
    if now:
        writes = missing_writes(writes, read_keys(database_in(now)), read_keys(after).revision if after else 0)
    last = last or (len(writes) if after or now else _LAST)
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
                "These comments can include confirmed writes. Compare them with the records of your "
                "clients. To run a command, remove its `#`",
                count=count,
            )
        )
    for lines in printed:
        say(*lines)
    if not writes and (after or now):
        notes.append(tr("in the entries that raftlab could read, it found no missing change of a key"))
    elif not writes:
        notes.append(tr("raftlab found no writes in this WAL"))
    for note in notes:
        say_note(note)
