"""`raftlab explore`: search all runs within limits."""

from __future__ import annotations

import os
import shlex
import sys
from pathlib import Path
lazy from collections.abc import Iterator

import click

from raftlab.cli.edited_outputs import keeping_edits
from raftlab.cli.errors import with_verdict
from raftlab.cli.explore_work import Resources, memory_limit, work
from raftlab.cli.help import examples
from raftlab.cli.options import Number, dask_option, format_option, off_option, trace_option
from raftlab.cli.output import beside_output, print_json, say
from raftlab.files import Signature, check_writable, is_stream, refuse_input, whole_file
from raftlab.language import listed, sentences, tr, tr_count
lazy from raftlab.core.events import ClusterCreated, Event
lazy from raftlab.explore import AllRuns, Result, default_limits, reference
lazy from raftlab.explore.result import ABOUT_STATES
lazy from raftlab.exports.state_graph import MOST_STATES, picture
lazy from raftlab.jobs.question import Question
lazy from raftlab.scene.story import tell
lazy from raftlab.trace.replacing import check_replaceable
lazy from raftlab.trace.writer import TraceWriter


class _WithLimits(click.Command):
    """A click command that points to `--limit` if the user writes a limit as an option, such as `--nodes`."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        try:
            return super().parse_args(ctx, args)
        except click.NoSuchOption as error:
            from raftlab.explore.limits import Limits

            if (name := error.option_name.removeprefix("--")) in Limits.__struct_fields__:
                ctx.fail(tr("there is no option `--{name}`. Write `--limit {name}=VALUE`", name=name))
            raise


@click.command(
    cls=_WithLimits,
    epilog=examples(
        "raftlab explore --off commit-old-term-by-counting -o figure-8.trace",
        "raftlab explore --limit terms=2 --limit step=message",
        "raftlab explore --reach 'len(leaders) == 2'",
    ),
)
@off_option
@click.option("--property", "guarantee", metavar="P", help=tr("Check only this guarantee. Example: `log-matching`."))
@click.option("--reach", metavar="PREDICATE", help=tr("Find a run in which this condition becomes true."))
@click.option(
    "--limit",
    "settings",
    multiple=True,
    metavar="KEY=VALUE",
    help=tr(
        "Change a limit of the search, such as `nodes=4`, `terms=3`, `commands=2` or `restarts=1`. Normally, one step "
        "of the search can deliver several messages, and also their answers. With `step=message`, a step delivers at "
        "most one message."
    ),
)
@click.option(
    "--max-seconds", type=Number(1), help=tr("Stop after this many seconds, even if the search is not complete.")
)
@click.option(
    "--max-memory",
    metavar="SIZE",
    callback=memory_limit,
    help=tr(
        "Stop the search when it uses about this much memory, such as 500M or 4G. The default is half of all memory."
    ),
)
@click.option(
    "--checkpoint",
    metavar="FILE",
    help=tr("If the search stops early, save it in FILE. If FILE exists, continue the saved search."),
)
@click.option("--jobs", type=Number(1, 64), default=1, show_default=True, help=tr("The number of processes."))
@dask_option
@click.option(
    "--model",
    type=click.Choice(["engine", "tla", "tla-symmetry"]),
    default="engine",
    help=tr(
        "`engine` checks raftlab's Raft code (the default). `tla` checks a simplified Python version of Raft's "
        "TLA+ specification. `tla-symmetry` is like `tla`, but merges states that differ only in the names of "
        "the nodes."
    ),
)
@click.option(
    "--graph",
    metavar="FILE.svg",
    help=tr("Draw the states of a small search as an SVG picture. If the search finds a run, that run is red."),
)
@trace_option()
@format_option
@with_verdict()
def command(
    off: tuple[str, ...],
    guarantee: str | None,
    reach: str | None,
    settings: tuple[str, ...],
    max_seconds: int | None,
    max_memory: int,
    checkpoint: str | None,
    jobs: int,
    dask: str | None,
    model: str,
    graph: str | None,
    trace: str | None,
    form: str,
) -> None:
    """Find the shortest run that breaks a guarantee of Raft.

    raftlab tries all possible runs that stay within some limits, such as 3 nodes and 2 terms.

    With --off, raftlab chooses search limits that fit the broken rule. If this rule depends on clocks, raftlab
    tries only random runs. If a guarantee breaks, the exit code is 1. With --reach, the exit code is 0, even if raftlab
    finds no run.

    If a search stops early and has found nothing, the exit code is also 0. So a script should also read the field
    `complete` of `--format json`.
    """
    off = tuple(dict.fromkeys(off))
    usual = default_limits(off) if model == "engine" else reference.LIMITS
    limits = usual.changed(" ".join(settings).split()) if settings else None
    question = Question(off, limits, guarantee, reach, model)
    exploration = question.exploration()
    if graph is not None and not graph.endswith(".svg"):
        raise click.UsageError(tr("--graph writes an SVG picture. Use a name that ends in .svg"))
    if graph is not None and not isinstance(exploration, AllRuns):
        raise click.UsageError(
            tr("--graph doesn't work with random runs or with the TLA+ specification. Remove --graph")
        )
    outputs = [os.path.realpath(path) for path in (trace, graph, checkpoint) if path]
    if len(set(outputs)) < len(outputs):
        raise click.UsageError(
            tr("--output, --graph and --checkpoint can't share a file. Give each option its own file")
        )
    refuse_input(trace, ())  # A search has no input files. These two calls only refuse an empty name.
    refuse_input(checkpoint, ())
    for path in filter(None, (trace, graph, checkpoint)):
        check_writable(path)
    if checkpoint and is_stream(checkpoint):
        raise click.UsageError(tr("--checkpoint needs a normal file. Use a name such as saved.search"))
    if graph:
        Signature.GRAPH.check(Path(graph))
    if trace:
        check_replaceable(trace, is_simulation=True)
    failure = work(exploration, question, Resources(max_seconds, max_memory, checkpoint, jobs, dask))
    result = exploration.result()
    written = None
    try:
        if trace and result.timeline is not None:
            with TraceWriter(trace, result.timeline.header, is_checked=True) as writer:
                for event in result.timeline:
                    writer.append(event)
            written = trace
    finally:  # Print the result of the search even if the trace can't be written.
        with beside_output(trace):
            (_print_document if form == "json" else _print_text)(result, written)
    if trace and not written:
        say(tr("The search found no run, so raftlab did not write {trace}.", trace=trace), err=True)
    elif result.found and not trace and form == "text":
        say(tr("To save the run as a trace, add `-o found.trace`."))
    if failure:
        raise failure
    if graph and isinstance(exploration, AllRuns):
        _draw(exploration, graph)
    if result.found and reach is None:
        sys.exit(1)


def _draw(runs: AllRuns, path: str) -> None:
    if runs.search.distinct > MOST_STATES:
        text = tr("raftlab wrote no graph: a graph can have at most {most_states} states. Use smaller limits.")
        say(text.format(most_states=MOST_STATES), err=True)
        return
    with keeping_edits(Path(path)), whole_file(path, Signature.GRAPH.check) as file:
        file.write(picture(runs).encode())


def _print_document(result: Result, trace: str | None) -> None:
    progress = result.progress
    print_json(
        {
            "found": result.found,
            "property": result.property,
            "trace": trace,
            "depth": progress.depth,
            "generated": progress.generated,
            "distinct": progress.distinct,
            "complete": result.complete,
            "limits": result.limits,
        }
    )
    if not result.found:
        say(*result.sentences, err=True)  # These sentences say what the search doesn't prove.


def _about_cluster(created: Event) -> Iterator[str]:
    """Yield a line for each unusual thing at the start of a run: learners or more than 3 nodes, and pipelining."""
    assert isinstance(created, ClusterCreated)
    if created.learners:
        voters = [it for it in created.nodes if it not in created.learners]
        yield sentences(
            tr_count(
                "{nodes} starts as a learner: it gets entries, but it isn't a voter.",
                "{nodes} start as learners: they get entries, but they aren't voters.",
                len(created.learners),
                nodes=listed(created.learners),
            ),
            tr("The list of voters is: {voters}.", voters=", ".join(voters)),
        )
    elif len(created.nodes) > 3:
        yield tr("The cluster has {count} nodes.", count=len(created.nodes))
    if (window := created.parameters.max_inflight) > 1:
        yield tr(
            "Leaders use pipelining: up to {count} messages with entries can wait for a follower's answer. "
            "Pipelining starts only after this follower has accepted a message.",
            count=window,
        )


def _print_text(result: Result, trace: str | None) -> None:
    say(result.sentences[0])
    if result.timeline is not None:
        beats = [
            (tr("{sentence}.", sentence=it.sentence.rstrip(".。")), it.reason, *it.wording.printed_notes)
            for it in tell(result.timeline).beats
        ]
        lines = [*_about_cluster(result.timeline.event(0)), *(sentences(*beat) for beat in beats)]
        say("", *(f"  {line}" for line in lines), "")
    say(*result.sentences[1:])
    if result.progress.runs is not None:
        say(tr("In total, raftlab has simulated {runs:,} runs for this search.", runs=result.progress.runs))
    elif not result.found:
        counts = tr("If two runs lead to the same situation, some searches count it more than once.")
        say(sentences(ABOUT_STATES, counts), result.progress.words())
    if trace and not is_stream(trace):
        name = f"./{trace}" if trace.startswith(("-", "=")) else trace  # "-" begins an option, and zsh expands "=".
        say(tr("To watch the run: raftlab show {trace}", trace=shlex.quote(name)))
