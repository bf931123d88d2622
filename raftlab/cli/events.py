"""`raftlab events`: print one line for each event."""

from __future__ import annotations

import re
from collections.abc import Sequence
from difflib import get_close_matches
from typing import Any

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number, format_option, from_option, to_option, traces_argument
from raftlab.cli.output import json_time, open_to_read, print_json, say, shown_time
from raftlab.core.errors import RaftlabError
from raftlab.core.events import Event
from raftlab.language import sentences, tr, tr_as
from raftlab.session.debug.text_search import LineMatcher, search_limit
from raftlab.session.time_of_day import asked_range
from raftlab.trace import Timeline
from raftlab.trace.search import KeyMatcher, Matcher, sweep
from raftlab.trace.terms import event_terms
from raftlab.view.describe import describe


class _WithKinds(click.Command):
    """A click command whose help page also lists all kinds of events, grouped by topic."""

    def format_epilog(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        groups: dict[str, list[str]] = {}
        for kind in Event.__subclasses__():
            groups.setdefault(kind.__module__.rpartition(".")[2], []).append(kind.__name__)
        with formatter.section(tr("Kinds, by topic (use a name from the right column)")):
            formatter.write_dl([(group, ", ".join(names)) for group, names in sorted(groups.items())])
        super().format_epilog(ctx, formatter)


@click.command(cls=_WithKinds, epilog=examples("raftlab events crash.trace --kind BecameLeader"))
@traces_argument
@click.option(
    "--kind",
    "kinds",
    multiple=True,
    metavar="K",
    help=tr("Print only events of this kind. You can repeat this option."),
)
@click.option(
    "--node",
    "nodes",
    multiple=True,
    metavar="N",
    help=tr("Print only events of this node. You can repeat this option."),
)
@click.option("--term", type=Number(), metavar="T", help=tr("Print only events that belong to this term."))
@click.option(
    "--grep",
    metavar="TEXT",
    help=tr(
        "Print only events whose sentence contains this text. If you open log files, raftlab also searches "
        "each event's log line. Upper and lower case don't matter."
    ),
)
@from_option
@to_option
@click.option(
    "--import-kind",
    "import_kind",
    metavar="KIND",
    help=tr("The log format, or a YAML file with patterns. Don't use `--kind` for this: it chooses events."),
)
@format_option
def command(
    traces: tuple[str, ...],
    kinds: tuple[str, ...],
    nodes: tuple[str, ...],
    term: int | None,
    grep: str | None,
    first: str | None,
    last: str | None,
    import_kind: str | None,
    form: str,
) -> None:
    """Print each event as a sentence."""
    opened = open_to_read(traces, import_kind, form)
    timeline = opened.timeline
    for node in nodes:
        _check_node(node, timeline)
    asked = asked_range(timeline, first, last) if len(timeline) else range(0)
    matcher = _matcher(timeline, [_kind(name) for name in kinds], nodes, term, grep)
    has_match = False
    for _, found in sweep(timeline, matcher, asked.start, asked.stop, 1):
        for position in found:
            has_match = True
            if form == "json":
                print_json(document(timeline, position))
            else:
                say(line(timeline, position))
    if not has_match:
        say(tr("no event matches") if len(timeline) else tr("the trace has no events"), err=True)
        if grep:
            say(search_limit(timeline, opened), err=True)


def _check_node(node: str, timeline: Timeline) -> None:
    """Refuse an unknown node name, because it is probably a typing mistake."""
    known = dict.fromkeys([*timeline.header.nodes, *(timeline.state(len(timeline) - 1).nodes if len(timeline) else ())])
    if node in known or timeline.postings(f"node:{node}"):
        return
    close = get_close_matches(node, known, 1, 0.5)
    if not known:
        text = tr("there is no node {node!r} in this trace. The trace names no nodes")
    elif close and len(known) > 4:
        text = tr("there is no node {node!r} in this trace. The nodes are {nodes}. Did you mean {close}?")
    else:
        text = tr("there is no node {node!r} in this trace. The nodes are {nodes}")
    raise RaftlabError(text.format(node=node, nodes=", ".join(known), close="".join(close)))


def _matcher(
    timeline: Timeline, kinds: Sequence[str], nodes: Sequence[str], term: int | None, grep: str | None
) -> Matcher:
    """Return a matcher for the events that pass the filters `--kind`, `--node`, `--term` and `--grep`."""
    wanted = (tuple(kinds), tuple(f"node:{node}" for node in nodes), () if term is None else (f"term:{term}",))
    required = [keys for keys in wanted if keys]
    return KeyMatcher(*required) if grep is None else LineMatcher(grep, timeline, *required)


def line(timeline: Timeline, position: int) -> str:
    """Return one line of text with an event's number, time, node and description."""
    event = timeline.event(position)
    when = shown_time(event.at_us, timeline.header.unit)
    return f"{position:>7}  {when:>12}  {event.node or '':<6}  {describe(event)}"


def document(timeline: Timeline, position: int) -> dict[str, Any]:
    """Return an event as a dict for `--format json`."""
    event = timeline.event(position)
    found: dict[str, Any] = {"event": position}
    if (time := json_time(event.at_us, timeline.header.unit)) is not None:
        found["time"] = time
    found["node"] = event.node
    found["kind"] = type(event).__name__
    if terms := event_terms(event):
        found["term"] = terms[0]
    if event.cause is not None:
        found["cause"] = event.cause
    if event.rule is not None:
        found["rule"] = event.rule
    found["text"] = describe(event)
    if origin := timeline.origin(position):
        found["origin"] = {"file": origin.file, "line": origin.line, "stamp": origin.stamp}
    return found


def _kind(name: str) -> str:
    """Return the class name for a kind of event: "became-leader" and "became_leader" both give "BecameLeader"."""
    kinds = {kind.__name__.lower(): kind.__name__ for kind in Event.__subclasses__()}
    word = re.sub(r"[-_ ]", "", name).lower()
    if word in kinds:
        return kinds[word]
    close = [kinds[it] for it in get_close_matches(word, kinds, 3)]
    hint = tr("Did you mean {names}?", names=tr_as("list", " or ").join(close)) if close else ""
    problem = tr("there is no kind of event {name!r}.", name=name)
    raise RaftlabError(sentences(problem, hint, tr("`raftlab events --help` lists all kinds")))
