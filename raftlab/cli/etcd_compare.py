"""`raftlab etcd compare`: run the same commands in the simulation and on a real etcd."""

from __future__ import annotations

from pathlib import Path

import click

from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import etcd_option, format_option
from raftlab.cli.output import print_json, say
from raftlab.core.widths import padded, wrap
from raftlab.language import tr, tr_as
lazy from raftlab.lab.cluster import find_etcd
lazy from raftlab.lab.compare.cases import Comparison, compare, play_on_etcd, read_cases
lazy from raftlab.lab.compare.side import SideOutcome

_INTRODUCTION = tr(
    "A, B, C and D are nodes, and a, b and c are keys. A is the first leader.\n"
    "`2:A` means that A leads term 2. etcd begins in term 1. The simulation begins in term 0.\n"
    "`unknown` means that the client doesn't know whether the cluster wrote its key."
)

_LABELS = {
    "leaders": tr("leaders"),
    "answers": tr_as("table", "answers"),
    "keys": tr_as("etcd", "keys"),
    "voters": tr("voters"),
    "snapshots": tr("snapshots"),
}


@click.command("compare", epilog=examples("raftlab etcd compare leader-crash lost-majority"))
@click.argument("names", nargs=-1, metavar="[CASE]...")
@etcd_option
@format_option
@with_verdict()
def command(names: tuple[str, ...], etcd: Path | None, form: str) -> None:
    """Compare the simulation with a real etcd.

    The simulation and etcd get the same commands and faults. Without CASE, raftlab runs all cases in about a minute.
    Some differences are expected, and raftlab knows their reasons. If raftlab finds an unexpected difference, the exit
    code is 1.
    """
    cases, results = read_cases(), {}
    for name in names:
        if name not in cases:
            raise click.UsageError(
                tr("There is no case {name!r}. The cases are {cases}", name=name, cases=", ".join(cases))
            )
    etcd = etcd or find_etcd()
    if form == "text":
        say(*_INTRODUCTION.splitlines(), "", _row("", tr("simulation"), "etcd"))
    for name in names or cases:
        results[name] = compare(cases[name], play_on_etcd(cases[name], etcd))
        if form == "text":
            say(f"{name}: {tr(cases[name].title)}", *_lines(results[name]), "")
    different = [name for name, it in results.items() if it.different]
    if form == "json":
        print_json({"ok": not different, "cases": results})
    elif different:
        say(
            tr("These cases differ: {different}.", different=", ".join(different)),
            tr("A busy machine can cause extra elections. Try these cases again."),
        )
    else:
        say(tr("raftlab found no unexpected difference."))
    click.get_current_context().exit(1 if different else 0)


def _row(label: str, ours: str, theirs: str, mark: str = "") -> str:
    return f"  {padded(label, 11)} {padded(ours, 28)} {padded(theirs, 28)} {mark}".rstrip()


def _lines(result: Comparison) -> list[str]:
    ours, theirs = _cells(result.simulation), _cells(result.etcd)
    rows = [
        _row(_LABELS[it], ours[it], theirs[it], tr("DIFFERS") if it in result.different else "")
        for it in ours
        if ours[it] or theirs[it]
    ]
    return rows + [f"  {line}" for reason in result.explained for line in wrap(reason, 77)]


def _cells(outcome: SideOutcome) -> dict[str, str]:
    return {
        "leaders": " ".join(f"{term}:{node}" for term, node in outcome.leaders.items()),
        "answers": " ".join(f"{key}:{answer}" for key, answer in outcome.answers.items()),
        "keys": " ".join(f"{node}:{','.join(keys)}" for node, keys in outcome.keys.items()),
        "voters": " ".join(outcome.voters),
        "snapshots": " ".join(outcome.snapshots),
    }
