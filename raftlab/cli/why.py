"""`raftlab why`: print the chain of events that caused an event, oldest first."""

from __future__ import annotations

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number, format_option, kind_option, traces_argument
from raftlab.cli.output import open_to_read, print_json, say
from raftlab.core.errors import RaftlabError
from raftlab.language import sentences, tr
lazy from raftlab.cli.events import document, line
lazy from raftlab.session.time_of_day import known_events
lazy from raftlab.trace.why import explain, has_more_reasons
lazy from raftlab.view.describe import section


@click.command(epilog=examples("raftlab why n1.log n2.log n3.log --event 129"))
@traces_argument
@click.option(
    "--event", "position", type=Number(), required=True, metavar="N", help=tr("The number of the event to explain.")
)
@kind_option
@format_option
def command(traces: tuple[str, ...], position: int, kind: str | None, form: str) -> None:
    """Show the chain of causes that led to an event, oldest first.

    For example, a node refuses to vote because it has already voted. Then the chain also shows the earlier vote.
    """
    timeline = open_to_read(traces, kind, form).timeline
    if not 0 <= position < len(timeline):
        raise RaftlabError(sentences(tr("there is no event {position}.", position=position), known_events(timeline)))
    chain = explain(timeline, position)
    if form == "json":
        print_json([document(timeline, reason.position) for reason in chain])
        return
    if has_more_reasons(timeline, position):
        say(
            tr(
                "(The chain has more than {most} events, so you see only the most direct causes. "
                "To see the causes of one of these events, use --event with its number.)",
                most=len(chain),
            )
        )
    for reason in chain:
        event = timeline.event(reason.position)
        rule = " ".join(filter(None, (event.rule, section(event))))
        more = "".join((f"  [{rule}]" if rule else "", f"  ({reason.words})" if reason.words else ""))
        say(line(timeline, reason.position) + more)
    if len(chain) == 1:
        say(tr("raftlab knows no earlier event that led to this one."))
