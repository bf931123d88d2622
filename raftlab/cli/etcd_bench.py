"""`raftlab etcd bench`: measure a real etcd, and compare the results with the simulation's prediction."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource
from msgspec.structs import asdict, replace

from raftlab.cli.help import examples
from raftlab.cli.options import Number, etcd_option, format_option
from raftlab.cli.output import print_json, progress_bar, say
from raftlab.lab.bench import text
from raftlab.lab.bench.rows import ARTICLE, ARTICLE_CPUS, LINEARIZABLE, PUT, SERIALIZABLE, Load, Row
from raftlab.language import tr, tr_count
lazy from raftlab.jobs import cores
lazy from raftlab.lab.attach import read_endpoints
lazy from raftlab.lab.bench.generator import LoadGenerator, import_grpc, new_prefix
lazy from raftlab.lab.bench.prediction import Hardware, with_predictions
lazy from raftlab.lab.bench.runs import PLOTS, generator_for, measure_plot, with_single_clients
lazy from raftlab.lab.cluster import EtcdCluster

_FILE = click.Path(exists=True, dir_okay=False)
_FOR_NEW_CLUSTER = {"nodes", "etcd"}
_FOR_ENDPOINTS = {"cacert", "cert", "key", "yes", "cpus"}
_FOR_ANY_LOAD = {"endpoints", "seconds", "total", *_FOR_NEW_CLUSTER, *_FOR_ENDPOINTS}
_OPTIONS = {
    "all": _FOR_ANY_LOAD,
    "put": {*_FOR_ANY_LOAD, "conns", "clients", "target_leader", "key_size", "val_size", "sequential_keys"},
    "range": {*_FOR_ANY_LOAD, "conns", "clients", "target_leader", "consistency", "name"},
    "plot": {"seconds", "etcd", "name"},
    "article": set(),
}
"""This table lists the options that each kind of benchmark accepts."""
_EXAMPLES = examples(
    "raftlab etcd bench",
    "raftlab etcd bench --target-leader --conns 100 --clients 1000 put",
    "raftlab etcd bench --endpoints 10.0.0.1:2379 range foo --consistency s",
    "raftlab etcd bench plot distance",
)


@click.command("bench", epilog=_EXAMPLES)
@click.argument("what", type=click.Choice(list(_OPTIONS)), default="all", metavar="[KIND]")
@click.argument("name", default="")
@click.option(
    "--nodes", type=Number(1, 9), default=3, show_default=True, help=tr("The number of nodes in the new cluster.")
)
@etcd_option
@click.option("--total", type=Number(1), help=tr("End each measurement after this many requests."))
@click.option(
    "--seconds",
    type=Number(1, 86400),
    help=tr("End each measurement after this many seconds. Without --total, the default is 2."),
)
@click.option("--conns", type=Number(1, 500), default=1, help=tr("The number of connections."))
@click.option("--clients", type=Number(1, 5000), default=1, help=tr("The number of clients."))
@click.option("--target-leader", is_flag=True, help=tr("Send all requests to the leader."))
@click.option("--key-size", type=Number(1, 1000), default=8, show_default=True, help=tr("Key size in bytes."))
@click.option("--val-size", type=Number(0, 1_000_000), default=256, show_default=True, help=tr("Value size in bytes."))
@click.option("--sequential-keys", is_flag=True, help=tr("Use numbered keys instead of random keys."))
@click.option(
    "--consistency",
    type=click.Choice(["l", "s"]),
    default="l",
    help=tr("Use linearizable (l) or serializable (s) reads."),
)
@click.option("--endpoints", metavar="URL,...", help=tr("Measure the existing cluster at these addresses."))
@click.option("--cacert", type=_FILE, help=tr("With --endpoints: the cluster's CA certificate."))
@click.option("--cert", type=_FILE, help=tr("Your client certificate."))
@click.option("--key", type=_FILE, help=tr("The private key of your client certificate."))
@click.option(
    "--cpus",
    type=Number(1, 1024),
    default=8,
    show_default=True,
    help=tr("With --endpoints: how many CPUs each node has. raftlab uses this number for its prediction."),
)
@click.option("--yes", is_flag=True, help=tr("With --endpoints: start the measurement without asking you to confirm."))
@format_option
def command(what: str, form: str, **options: Any) -> None:
    """Measure how fast etcd writes and reads.

    Without --endpoints, raftlab starts a new cluster. Below each measured result, raftlab prints the result that its
    simulation predicts.

    \b
    all           Puts and reads, with 1 and 1,000 clients (the default).
    put           Puts, with your options. raftlab also measures reads, for its prediction.
    range [KEY]   Reads of one key, with your options.
    plot [NAME]   One plot (nodes, clients, distance or batch), or all four.
    article       Published results for etcd 3.2. raftlab measures nothing.
    """
    _refuse_unused(what, options)
    if what == "article":
        title = tr("These published results are for etcd 3.2.0 on 3 machines, each with 8 CPUs and an SSD.")
        _print_rows(title, with_predictions(ARTICLE, Hardware(3, ARTICLE_CPUS, shared=False)), form)
        return
    import_grpc()
    seconds = options["seconds"] or (float("inf") if options["total"] else 2)
    if what == "plot":
        _plots(options["name"], seconds, options["etcd"], form)
        return
    loads, rows = _loads(what, options), list[Row]()
    cluster = _new_cluster(options) if options["endpoints"] is None else _given_cluster(loads, options)
    with cluster as (generator, hardware), progress_bar(tr("Measuring")) as show:
        version = generator.endpoints[0].call("/version").get("etcdserver")
        for load in loads:
            show(len(rows) / len(loads))
            rows.append(generator.measure(load, seconds))
    if hardware.shared:
        title = tr("etcd {version} on this machine. Nodes: {nodes}. CPUs for nodes and clients: {cpus}.")
    else:
        title = tr("etcd {version}. Nodes: {nodes}. CPUs per node in the prediction: {cpus} (change with `--cpus`).")
    title = title.format(version=version, nodes=hardware.nodes, cpus=hardware.cpus)
    _print_rows(title, with_predictions(rows, hardware), form)


def _refuse_unused(what: str, options: dict[str, Any]) -> None:
    for name, value in options.items():
        if click.get_current_context().get_parameter_source(name) is ParameterSource.DEFAULT:
            continue
        flag = repr(value) if name == "name" else f"--{name.replace('_', '-')}"
        if name not in _OPTIONS[what]:
            raise click.UsageError(
                tr(
                    "`bench {what}` doesn't use {flag}. Remove this option, or choose another benchmark",
                    what=what,
                    flag=flag,
                )
            )
        if name in _FOR_NEW_CLUSTER and options["endpoints"] is not None:
            raise click.UsageError(tr("{flag} doesn't work with --endpoints. Remove one of the two options", flag=flag))
        if name in _FOR_ENDPOINTS and options["endpoints"] is None:
            raise click.UsageError(tr("{flag} needs --endpoints", flag=flag))


def _loads(what: str, options: dict[str, Any]) -> list[Load]:
    if what == "all":
        return [replace(row.load, total=options["total"] or row.load.total) for row in ARTICLE]
    kind = PUT if what == "put" else LINEARIZABLE if options["consistency"] == "l" else SERIALIZABLE
    chosen = {name: options[name] for name in _OPTIONS["put"] - _FOR_ANY_LOAD}  # These are fields of `Load`.
    return with_single_clients(Load(kind, options["total"] or 100_000, key=options["name"], **chosen))


@contextmanager
def _new_cluster(options: dict[str, Any]) -> Iterator[tuple[LoadGenerator, Hardware]]:
    with EtcdCluster(options["nodes"], etcd=options["etcd"]) as cluster:
        yield generator_for(cluster), Hardware(options["nodes"], cores(), shared=True)


@contextmanager
def _given_cluster(loads: Sequence[Load], options: dict[str, Any]) -> Iterator[tuple[LoadGenerator, Hardware]]:
    """Ask the user before a benchmark runs on an existing cluster. Afterwards, always delete the benchmark's keys."""
    endpoints = read_endpoints(options["endpoints"], options["cacert"], options["cert"], options["key"])
    key = options["key"] or options["cert"]  # Without --key, the certificate's file also has the key.
    generator = LoadGenerator(endpoints, new_prefix(), (options["cacert"], key, options["cert"]))
    nodes = generator.count_nodes()
    puts = sum(load.total for load in loads if load.kind == PUT)
    puts += len([load for load in loads if load.kind != PUT and not load.key])  # Such a load first writes its key.
    size_mb = puts * (len(generator.prefix) + loads[0].key_size + loads[0].val_size) / 1e6
    say(tr("The benchmark can slow down other clients of {endpoints}.", endpoints=options["endpoints"]), err=True)
    if puts:
        say(
            tr_count(
                "The benchmark writes up to {count:,} key ({size_mb:,.1f} MB). The key begins with `{prefix}`.",
                "The benchmark writes up to {count:,} keys ({size_mb:,.1f} MB). Each key begins with `{prefix}`.",
                puts,
                size_mb=size_mb,
                prefix=generator.prefix,
            ),
            tr(
                "At the end, raftlab deletes these keys and no others. To get the disk space back, compact and "
                "defragment etcd."
            ),
            err=True,
        )
    else:
        say(tr("The benchmark writes nothing."), err=True)
    if not (options["yes"] or click.confirm(tr("Start the benchmark?"), err=True)):
        raise click.Abort
    try:
        yield generator, Hardware(nodes, options["cpus"], shared=False)
    finally:
        if puts:
            generator.delete_keys()


def _plots(name: str, seconds: float, etcd: Path | None, form: str) -> None:
    if name and name not in PLOTS:
        raise click.UsageError(
            tr("There is no plot {name!r}. The plots are {names}", name=name, names=", ".join(PLOTS))
        )
    plots: dict[str, list[tuple[int, Row]]] = {it: [] for it in ([name] if name else PLOTS)}
    for plot, points in plots.items():
        with progress_bar(tr("Measuring")) as show:
            for point in measure_plot(plot, seconds, etcd):
                points.append(point)
                show(len(points) / len(PLOTS[plot]))
        if form == "text":
            say(*text.plot(plot, points), "")
    if form == "json":
        print_json({plot: [{"value": value, **asdict(row)} for value, row in points] for plot, points in plots.items()})


def _print_rows(title: str, rows: Sequence[Row], form: str) -> None:
    if form == "json":
        listed = [{**asdict(row), "limited_by_generator": row.limited_by_generator} for row in rows]
        print_json({"title": title, "rows": listed})
    else:
        say(title, "", *text.tables(rows))
