"""`raftlab export`: write a trace, or a part of it, to a file. The file's ending chooses the format."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

import click

from raftlab.cli import events, state
from raftlab.cli.edited_outputs import keeping_edits
from raftlab.cli.help import examples
from raftlab.cli.options import from_option, kind_option, named, to_option
from raftlab.cli.output import say, shown_time, warn_of_source
from raftlab.core.errors import RaftlabError
from raftlab.core.scenario import Scenario
from raftlab.exports.json_ import json_pieces
from raftlab.exports.mermaid import mermaid
from raftlab.exports.shiviz import shiviz
from raftlab.exports.svg import space_time_svg
from raftlab.files import Signature, refuse_input, whole_file
from raftlab.language import shown, tr
from raftlab.session import Opened, open_scenario, open_traces
from raftlab.session.opening import has_events, scenario_names
from raftlab.session.time_of_day import asked_range
from raftlab.view.modified import incomplete_note, modified_label, variants_of
lazy from raftlab.exports.html import page
lazy from raftlab.scene.show import Show
lazy from raftlab.scene.story import tell
lazy from raftlab.session.parts import recorded


class Format(NamedTuple):
    """One format of `raftlab export`.

    `words` describes it in the help and in errors. An export replaces only a file with its `signature`.
    `pieces` returns the content of the file, as texts to write in order.
    """

    words: str
    signature: Signature
    pieces: Callable[[Opened, range, Scenario | None], Iterable[str]]


def _json(opened: Opened, asked: range, _: Scenario | None) -> Iterable[str]:
    """Return the chosen events, and the state before them."""
    before = state.document(opened, asked.start - 1, None)
    broken = opened.broken_until(asked.stop - 1)
    return json_pieces(opened.timeline, asked, before, partial(events.document, opened.timeline), broken)


def _html(opened: Opened, asked: range, scenario: Scenario | None) -> Iterable[str]:
    """Return an HTML page that animates the chosen events. With `scenario`, use its title and captions."""
    timeline = opened.timeline
    if scenario is None:
        show = Show(tell(timeline, start=asked.start, stop=asked.stop))
    else:
        show = Show(tell(timeline, scenario.topic, scenario.teaches, scenario.beats))
    notes = [modified_label(variants_of(timeline)), *(shown(it.text) for it in opened.broken_until(asked.stop - 1)[:3])]
    notes += [incomplete_note(timeline)]
    title = (
        (scenario and scenario.title)
        or timeline.header.scenario
        or f"{', '.join(timeline.header.nodes)}: {timeline.header.source}"
    )
    is_simulated = timeline.header.unit == "us"
    when = None if is_simulated else lambda at_us: shown_time(at_us, timeline.header.unit)
    return [page(show, title, notes, when, hides_later_beats=scenario is not None)]


FORMATS: Final = {
    ".mmd": Format(
        tr("a Mermaid sequence diagram"),
        Signature.MERMAID,
        lambda opened, asked, _: [mermaid(opened.timeline, asked)],
    ),
    ".svg": Format(
        tr("a space-time diagram"),
        Signature.SPACE_TIME,
        lambda opened, asked, _: [space_time_svg(opened.timeline, asked.start, asked.stop)],
    ),
    ".shiviz": Format(
        tr("a log for ShiViz"), Signature.SHIVIZ, lambda opened, asked, _: shiviz(opened.timeline, asked)
    ),
    ".json": Format(tr("the chosen events, and the state before them"), Signature.JSON, _json),
    ".html": Format(tr("a web page that shows the run in pictures, even offline"), Signature.PAGE, _html),
}


_ENDINGS: Final = "\n".join(["\b", *(f"{ending:<9}{it.words}" for ending, it in FORMATS.items())])
_EXAMPLES: Final = examples(
    "raftlab export figure-8 -o story.html", "raftlab export n1.log n2.log n3.log -o story.html"
)


@click.command(epilog=f"{_ENDINGS}\n\n{_EXAMPLES}")
@click.argument("traces", nargs=-1, callback=named, metavar="TRACE | LOG... | SCENARIO")
@click.option("-o", "--output", required=True, metavar="FILE", help=tr("Write to this file, such as story.html."))
@from_option
@to_option
@kind_option
def command(traces: tuple[str, ...], output: str, first: str | None, last: str | None, kind: str | None) -> None:
    """Write a trace, or the run of a scenario, to a file that you can share. The ending of FILE chooses the format."""
    path = Path(output)
    ending = path.suffix.lower()
    if ending in (".png", ".gif", ".mp4"):
        raise RaftlabError(tr("{file}: to write this kind of file, use `raftlab show` with `--export`", file=output))
    if ending == ".pdf":
        raise RaftlabError(tr("{file}: to write a PDF file, use `raftlab show` with `--storyboard`", file=output))
    if ending not in FORMATS:
        text = tr("{file}: raftlab can't write this kind of file. Use one of these endings: {endings}")
        raise RaftlabError(text.format(file=output, endings=", ".join(FORMATS)))
    chosen = FORMATS[ending]
    refuse_input(path, (*traces, kind))
    chosen.signature.check(path)
    opened, scenario = _open(traces, kind)
    timeline = opened.timeline
    warn_of_source(timeline, err=True)
    asked = asked_range(timeline, first, last)
    with keeping_edits(path), whole_file(path, chosen.signature.check) as file:
        whole_scenario = scenario if (first, last) == (None, None) else None
        for piece in chosen.pieces(opened, asked, whole_scenario):
            file.write(piece.encode())
    say(tr("events {start} to {stop} written to {output}", start=asked.start, stop=asked.stop - 1, output=output))


def _open(names: tuple[str, ...], kind: str | None) -> tuple[Opened, Scenario | None]:
    """Open a trace, or run a scenario. The second result is the scenario, or None for a trace.

    If a trace or log files have the same name as a built-in scenario, use them.

    Raises:
        RaftlabError: The file doesn't exist, or raftlab can't read it.
    """
    path = Path(names[0])
    is_scenario = path.suffix in (".yaml", ".yml") or (names[0] in scenario_names() and not has_events(names[0]))
    if len(names) > 1 or not is_scenario:
        return open_traces(names, kind), None
    scenario = open_scenario(names[0])
    return Opened(recorded(scenario).timeline, [], []), scenario
