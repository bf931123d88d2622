"""`raftlab etcd databases` compares files before a restore. `raftlab etcd keys` finds the missing keys after it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Final

import click

from raftlab.cli.help import examples
from raftlab.cli.output import progress_bar, say, say_note, table
from raftlab.core.errors import RaftlabError
from raftlab.language import listed, sentences, tr, tr_count
lazy from raftlab.importers.etcd.database import Change, Keys, database_in, read_changes, read_keys
lazy from raftlab.importers.etcd.database_gaps import (
    Gap,
    by_transaction,
    can_hide_transactions,
    differences,
    gaps_of,
    newest,
    unknown_changes,
)
lazy from raftlab.importers.etcd.wal.requests import shown as printable
lazy from raftlab.importers.etcd.wal.writes import change_command

_EXAMPLES: Final = 3
"""A sentence names at most this many keys."""


@click.command("databases", epilog=examples("raftlab etcd databases old1 old2 old3 backup.db"))
@click.argument("paths", nargs=-1, required=True, type=click.Path(path_type=Path), metavar="FILE...")
def compare_databases(paths: tuple[Path, ...]) -> None:
    """Find the newest database or backup, for a restore.

    FILE is a backup, a node's `member/snap/db`, or a node's data directory. Stop a node before you read its data.

    raftlab compares the keys and their values, and changes no file. It doesn't compare users, roles or leases. A node's
    WAL can have newer writes than its database. `raftlab etcd writes` lists them.

    Only a backup has a checksum. In a node's database, raftlab can miss a damaged value.
    """
    databases, rows = {}, [[tr("file"), tr("revision"), tr("keys")]]
    files = dict.fromkeys(map(database_in, paths))
    with progress_bar(tr("reading")) as show_progress:
        for place, file in enumerate(files):
            show_progress(place / len(files))
            try:
                databases[file] = keys = read_keys(file)
                rows.append([f"{file}", f"{keys.revision}", f"{keys.existing}"])
            except FileNotFoundError:
                rows.append([f"{file}", tr("missing"), ""])
            except RaftlabError:
                rows.append([f"{file}", tr("damaged"), ""])
    say(*table(rows), "")
    if all(it.revision == 1 for it in databases.values()):
        raise RaftlabError(tr("raftlab found no keys in these files. Add a backup, or the data of another node"))
    say(*_verdict(databases))
    if len(databases) < len(files):
        say("", tr("raftlab couldn't compare the missing or damaged files. Their nodes can have newer data."))


def _verdict(databases: dict[Path, Keys]) -> list[str]:
    """Return the lines that name the newest file. Without a proof, say what each file lacks."""
    file = newest(databases)
    if file and not gaps_of(file, databases):
        return [tr("{file} has the newest data.", file=file)]
    # Copies of one database would repeat the same lines.
    files = [it for it, keys in databases.items() if it == next(name for name in databases if databases[name] == keys)]
    lines = [_gap_words(gap) for it in files for gap in _different(gaps_of(it, databases))]
    if not file:
        choose = tr("Restore the file whose data you need most. Keep the other files: you can copy their keys later.")
        return [tr("No file has all the data."), *lines, choose]
    return [
        tr("raftlab can't prove which file is the newest, because `compact` has removed old changes."),
        *lines,
        tr(
            "Are all files from one cluster, with no restore and no loss of data between them? Then choose {file}.",
            file=file,
        ),
        tr("Otherwise restore the file whose data you need most. Keep the other files."),
    ]


def _different(gaps: list[Gap]) -> Iterator[Gap]:
    """Yield the gaps, the most serious one first. Skip a gap if earlier gaps have all its keys."""
    named: set[bytes] = set()
    for gap in sorted(gaps, key=lambda it: (it.is_proven, len(it.keys)), reverse=True):
        if not named.issuperset(gap.keys):
            named.update(gap.keys)
            yield gap


def _gap_words(gap: Gap) -> str:
    """Return a line that says which keys a file lacks."""
    keys = listed([f"`{printable(it)}`" for it in gap.keys[:_EXAMPLES]])
    lack = tr("{file} lacks data from {other}.") if gap.is_proven else tr("{file} can lack data from {other}.")
    which = tr_count(
        "{count} key is missing or different: {keys}.",
        "{count} keys are missing or different, including {keys}.",
        len(gap.keys),
        keys=keys,
    )
    return "  " + sentences(lack.format(file=gap.file, other=gap.other), which)


@click.command("keys", epilog=examples("raftlab etcd keys old1 --not-in now.db > keys.sh"))
@click.argument("other", type=click.Path(path_type=Path), metavar="FILE")
@click.option(
    "--not-in",
    "now",
    required=True,
    type=click.Path(path_type=Path),
    metavar="SNAPSHOT",
    help=tr("A new snapshot of the cluster that will get the keys."),
)
@click.option("--undo", is_flag=True, help=tr("Also list the keys that the cluster has deleted or changed since FILE."))
def print_missing_keys(other: Path, now: Path, undo: bool) -> None:
    """Print etcdctl commands that add missing keys.

    FILE is a backup, a node's `member/snap/db`, or a node's data directory. Keep the clients stopped from the snapshot
    until you have run the commands. Otherwise a command can overwrite a new value.

    Without `--undo`, raftlab leaves out keys that clients have deleted or changed since FILE. After a `compact`, it
    can't recognize all deleted keys, so read the list first. Some commands begin with `#`, so they don't run. Such a
    command would change a key that the snapshot has, or add a key that had a lease. In a missing transaction, all
    commands begin with `#`, or none. But after a `compact` in FILE, raftlab can't recognize all transactions.
    """
    cluster, file = read_keys(database_in(now)), database_in(other)
    theirs = read_keys(file)
    different = differences(cluster, theirs)
    wanted = different if undo else unknown_changes(cluster, theirs)
    changes = read_changes(file, wanted)
    if can_hide_transactions(changes, cluster, theirs):
        text = tr(
            "`compact` has removed old changes from {file}, so raftlab can't recognize all transactions. "
            "Perhaps these commands repeat only a part of a transaction. "
            "Before you run them, check which keys your clients change together",
            file=file,
        )
        say_note(text)
        say("# " + " ".join(text.split()))  # The user can have only the script. A comment must stay on one line.
    doubts = sum(_print_group(it, cluster) for it in by_transaction(changes, cluster, theirs))
    added = len(changes) - doubts
    say_note(tr("keys to add: {added}. Keys that need your decision: {comments}", added=added, comments=doubts))
    if added and (undo or cluster.compacted > theirs.revision):
        say_note(
            tr("these commands can bring back keys that clients have deleted. Remove each command that you don't want")
        )
    if left_out := [f"`{printable(it)}`" for it in different if it not in wanted]:
        text = tr_count(
            "raftlab left out {count} key that the cluster has deleted or changed later: {keys}. "
            "If a client did this by mistake, add `--undo`",
            "raftlab left out {count} keys that the cluster has deleted or changed later, including {keys}. "
            "If a client did this by mistake, add `--undo`",
            len(left_out),
            keys=listed(left_out[:_EXAMPLES]),
        )
        say_note(text)


def _print_group(changes: list[Change], cluster: Keys) -> int:
    """Print the commands for these changes. If one can do harm, all are comments. Return the number of comments."""
    doubts = [_doubt(it, cluster) for it in changes]
    if any(doubts) and len(changes) > 1:
        text = tr(
            "The next {count} keys can belong to one transaction, so keep their values consistent. "
            "Compare each value with the cluster's value (`etcdctl get KEY`). "
            "If all values here are the right ones, change all these keys. Otherwise write the right values yourself.",
            count=len(changes),
        )
        say(f"# {text}")
        doubts = [it or tr("Alone, this command would repeat only a part of a transaction.") for it in doubts]
    for change, doubt in zip(changes, doubts, strict=True):
        command = change_command(change.key, change.value)
        say("# " + " = ".join(printable(it) for it in (change.key, change.value) if it is not None))
        say(*([f"# {it}" for it in (doubt, command) if it] if doubt else [command]))
    return sum(map(bool, doubts))


def _doubt(change: Change, cluster: Keys) -> str:
    """Return why the command for this change is missing or can do harm, or ""."""
    if not change_command(change.key, None):
        return tr("This key is too long for a command, or has a zero byte. Change it with your own client.")
    if change.value is None:
        return tr("In the other data, this key is deleted. To delete it in the cluster, remove the next `#`.")
    if cluster.value_hash(change.key) is not None:
        return tr("The cluster has another value for this key. To overwrite it, remove the next `#`.")
    return tr("This key had a lease. With this command, the key would never expire.") if change.has_lease else ""
