"""The tabs below the debugger's picture, such as "why", "node" and "diff".

Each tab is a function that gets the `DebugView` and returns lines. `DETAILS` lists these functions.
"""

from __future__ import annotations

from typing import Final
lazy from collections.abc import Callable

import msgspec
from rich.cells import cell_len

from raftlab.core.events import CommandGiven, InvariantBroken
from raftlab.core.log import UNKNOWN
from raftlab.core.widths import padded
from raftlab.language import sentences, shown, tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.session.clock import full_time, row_time
from raftlab.session.debug.source_lines import line_of
from raftlab.session.debug.view import words_of_event
from raftlab.tui.debug.breaks import break_lines
from raftlab.tui.debug.notes import note_lines
from raftlab.tui.debug.watches import watch_lines
from raftlab.tui.pane import Line, Piece, ShellCommand
from raftlab.tui.state_diff import cluster_lines
from raftlab.view.describe import section
from raftlab.view.node_words import log_words, node_facts, without_guesses
lazy from raftlab.diagnose.answer import id_warning
lazy from raftlab.diagnose.finding import Diagnosis
lazy from raftlab.diagnose.playbook import Action
lazy from raftlab.diagnose.rendering import labelled, next_step, numbered
lazy from raftlab.session.debug.view import DebugView
lazy from raftlab.trace import Timeline

_FACTS: Final = {
    "roles": tr("roles"), "terms": tr("terms"), "votes": tr("votes"), "leaders": tr("each follower's leader"),
    "entries": tr("entries"), "commits": tr("commits"), "messages": tr("some messages (such as heartbeats)"),
    "timers": tr("timers"), "progress": tr("nextIndex and matchIndex"),
}  # fmt: skip
"""The kinds of facts that a trace can have about a node, each with its label."""
_FIRST_STATES: Final = 100
"""Each file of a recording begins with its node's state. So this many states usually show all files."""
LABELS: Final = {
    "diagnosis": tr_as("tab", "diagnosis"), "why": tr_as("tab", "why"), "node": tr_as("tab", "node"),
    "diff": tr_as("tab", "diff"), "line": tr_as("tab", "line"), "breaks": tr_as("tab", "breaks"),
    "watches": tr_as("tab", "watches"), "notes": tr_as("tab", "notes"), "space-time": tr_as("tab", "space-time"),
}  # fmt: skip


def _muted(text: str) -> list[Line]:
    return [(Piece(text, "muted"),)]


def _bold(text: str) -> list[Line]:
    return [(Piece(text, "ink", BOLD),)]


# -- the diagnosis ------------------------------------------------------------------------------------------------


def diagnosis(view: DebugView) -> list[Line]:
    """Return lines that say what went wrong and what to do.

    At a later broken rule of the user's own Raft, they are still about the first one. The later rule's advice could
    point to correct code, so only its proof follows, at the end.
    """
    found, event = view.diagnosis, view.event
    if found is None:
        return _muted(tr("There is no diagnosis for this run."))
    lines = _findings(view, found)
    is_broken_rule = view.timeline.header.is_own_raft and isinstance(event, InvariantBroken)
    if not (is_broken_rule and found.findings and view.position > found.findings[0].main):
        return lines
    first = view.timeline.event(found.findings[0].main)
    assert isinstance(first, InvariantBroken)
    note = sentences(
        tr(
            "{invariant} broke earlier. So your code for this later rule may be correct.",
            invariant=shown(first.invariant),
        ),
        tr("The first broken rule can cause the later ones, so begin there:"),
    )
    return [*_muted(note), *lines, (), *_bold(words_of_event(view.timeline, view.position, ())), *why(view)]


def _findings(view: DebugView, found: Diagnosis) -> list[Line]:
    """Return the main finding, and the other headlines. The first advice is before the steps, so it is visible."""
    if found.hint:
        verdict, hint, numbers = found.headline.partition(found.hint)
        facts = (line for it in numbers.strip().split("\n") for line in _muted(it))
        return [*_bold(verdict.strip()), *((Piece(it, "ink"),) for it in hint.split("\n")), *facts]
    headline, *items = (id_warning(found.findings[:1]) or found.headline).split("\n")
    lines = [*_bold(headline), *(line for it in items for line in _muted(it))]
    if not found.findings:
        return lines
    main, *others = found.findings
    advice = [
        # The first advice has no "1. ", because the steps below it have numbers, too.
        _advice(action, head.removeprefix("1. ") + labelled(action, number, is_over=found.is_over))
        for number, (action, head) in enumerate(numbered(main.do_first))
    ]
    if advice:
        lines += [*(_muted(next_step(found)) if found.is_over else []), *advice[0]]
    for number, step in enumerate(main.steps, 1):
        text = f"{number}  {step.when}  {step.text}  {line_name(view.timeline, step.file, step.line)}"
        lines.append((Piece(text, "ink", BOLD if step.event == view.position else 0),))
    lines += [*_muted(sentences(main.effect, found.remarks, found.ending)), ()]
    lines += _muted(tr("Then do this:")) if advice[1:] else []  # Without this line, the advice looks like more steps.
    lines += [line for later in advice[1:] for line in later]
    lines += _muted(found.write_test) if found.write_test else []
    for other in others:
        lines += _bold(tr("Also found: {headline}", headline=id_warning([other]) or other.headline))
    return lines


def _advice(action: Action, title: str) -> list[Line]:
    lines: list[Line] = [(Piece(title, "gold_text", BOLD),)]
    lines += [(Piece(it, "muted"),) for it in (action.note, action.risk) if it]
    lines += [(ShellCommand(action.command, "ink", BOLD),)] if action.command else []
    return lines + [line for it in action.reason.splitlines() for line in _muted(it)]


def line_name(timeline: Timeline, file: str, line: int) -> str:
    """Return "n1.log:7". For a recording in one file, return "line 7", because the title names the file."""
    starts = timeline.postings("NodeObserved")[:_FIRST_STATES] if timeline.header.is_own_raft else ()
    is_one_file = {it.file for it in map(timeline.origin, starts) if it} == {file}
    return tr("line {line}", line=line) if is_one_file else f"{file.rpartition('/')[2]}:{line}"


def warning(view: DebugView) -> list[Line]:
    """Return a line that warns of wrong names, if a process has the ID of another node."""
    if view.diagnosis is None:
        return []
    text = id_warning(view.diagnosis.findings)
    return [(Piece(text, "gold_text", BOLD),)] if text else []


# -- why ----------------------------------------------------------------------------------------------------------


def why(view: DebugView) -> list[Line]:
    """Return lines with the causes of the current event, the oldest first, and with its first effects."""
    if view.position < 0:
        return _muted(tr("Nothing has happened yet. Press → for the first event."))
    if isinstance(view.event, InvariantBroken) and view.event.proofs:
        return [_proof(view.timeline, *it) for it in view.event.proofs]
    lines = [
        _event(view.timeline, place, words, is_here=place == view.position) for place, words in view.causes.items()
    ]
    if len(lines) == 1 and not isinstance(view.timeline.event(view.position), CommandGiven):
        lines += [(), *_muted(tr("The trace names no earlier event as the cause of this event."))]
    if effects := view.effects:
        lines += [(), *_muted(tr("This event led to")), *(_event(view.timeline, place) for place in effects)]
    return lines


def _proof(timeline: Timeline, position: int, text: str) -> Line:
    when, origin = row_time(timeline.time_of(position), timeline.header.unit), timeline.origin(position)
    place = f"  {line_name(timeline, origin.file, origin.line)}" if origin else ""
    return (Piece(f"{when}  {shown(text).replace('`', '')}{place}"),)  # Only a line with one piece wraps.


def _event(timeline: Timeline, position: int, words: str = "", *, is_here: bool = False) -> Line:
    event = timeline.event(position)
    when = Piece(f"{row_time(event.at_us, timeline.header.unit):>9}  ", "muted")
    sentence = words_of_event(timeline, position, ())
    return when, Piece(sentence, "ink", BOLD if is_here else 0), Piece(f"  ({words})" if words else "", "muted")


# -- a node -------------------------------------------------------------------------------------------------------


def node(view: DebugView) -> list[Line]:
    """Return lines with the fields and the log of one node."""
    name = view.node or (view.event.node if view.event is not None else None) or next(iter(view.cluster.nodes), None)
    found = without_guesses(view.cluster, view.timeline.header).nodes.get(name or "")
    if found is None:
        return _muted(tr("There is no node yet."))
    facts = node_facts(found, view.now_us, view.cluster)
    width = max(map(cell_len, facts), default=0)
    names = list(view.cluster.nodes)[:9]  # Each of these nodes has a digit key.
    others = "   " + tr(
        "keys 1 to {last}: choose a node (1 is {first}) · 0: the event's node", last=len(names), first=names[0]
    )
    lines: list[Line] = [(Piece(found.name, "ink", BOLD), Piece(others, "muted"))]
    lines += [(Piece(f"{padded(field, width)}  ", "muted"), Piece(value)) for field, value in facts.items()]
    if found.log is not UNKNOWN and len(found.log):
        lines += [(), (Piece(tr("log, newest first"), "muted", BOLD),), *((Piece(line),) for line in log_words(found))]
    missing = tr_as("list", ", ").join(word for part, word in _FACTS.items() if part not in view.timeline.header.knows)
    return [*lines, (), *_muted(tr("These files don't show: {missing}.", missing=missing))] if missing else lines


# -- what changed -------------------------------------------------------------------------------------------------


def diff(view: DebugView) -> list[Line]:
    """Return lines that say what the current event changed. If another event is marked, compare the two states."""
    timeline, position, mark = view.timeline, view.position, view.workbench.mark
    if mark is not None and mark != position:
        first, last = sorted((mark, position))
        if first < 0 and first == mark:
            title = tr("from before event 0 (the mark) to event {last:,} (here)", last=last)
        elif first < 0:
            title = tr("from before event 0 (here) to event {last:,} (the mark)", last=last)
        elif first == mark:
            title = tr("from event {first:,} (the mark) to event {last:,} (here)", first=first, last=last)
        else:
            title = tr("from event {first:,} (here) to event {last:,} (the mark)", first=first, last=last)
        return [*_bold(title), (), *(_changes(timeline, first, last) or _muted(tr("Nothing is different.")))]
    if position < 0:
        return _muted(tr("Nothing has changed yet."))
    if isinstance(view.event, InvariantBroken):
        lines = _before_broken_rule(timeline, position)
    else:
        lines = _changes(timeline, position - 1, position)
    hint = tr("Press m to mark this event. Then go to another event to see what changes between the two events.")
    return [*(lines or _muted(tr("This event changes nothing."))), (), *_muted(hint)]


def _changes(timeline: Timeline, first: int, last: int) -> list[Line]:
    return cluster_lines(*(without_guesses(timeline.state(it), timeline.header) for it in (first, last)))


def _before_broken_rule(timeline: Timeline, position: int) -> list[Line]:
    """Return lines with the changes since the cause of a broken rule. For a recording, show its whole line."""
    cause, origin = timeline.event(position).cause, timeline.origin(position)
    first = position if cause is None else cause
    while first > 0 and origin is not None and timeline.origin(first - 1) == origin:
        first -= 1
    if lines := _changes(timeline, first - 1, position):
        return [*_muted(tr("This event reports a broken rule. These changes came just before it:")), *lines]
    return _muted(tr("This event only reports a broken rule."))


# -- the line in the file -----------------------------------------------------------------------------------------


def line(view: DebugView) -> list[Line]:
    """Return lines with the source of the current event: its line in a log file, or else the event as JSON."""
    if view.event is None:
        return _muted(tr("Choose an event to see its line."))
    origin, event = view.timeline.origin(view.position), view.event
    facts = [(tr("event"), f"{view.position:,}, {type(event).__name__}")]
    facts.append((tr("time"), full_time(event.at_us, view.timeline.header.unit)))
    if event.rule and not view.timeline.header.is_own_raft:  # Nobody knows which rule the recorded code has followed.
        facts.append((tr("rule"), f"{event.rule} {section(event)}".rstrip()))
    text = msgspec.json.encode(event).decode()
    if origin is not None:
        facts.append((tr("file"), f"{origin.file}:{origin.line}"))
        text = line_of(origin.file, origin.line, origin.stamp, is_trusted=not view.timeline.is_from_file)
    lines: list[Line] = [(Piece(f"{padded(name, 5)}  ", "muted"), Piece(value)) for name, value in facts]
    lines += [(), (Piece(text),)]
    if '"boot": ' in text:  # Only a recorder of the user's own Raft writes this field.
        lines += _muted(tr("`log` lists only the changed entries. `last` says where the log ends."))
    return lines


DETAILS: Final[dict[str, Callable[[DebugView], list[Line]]]] = {
    "diagnosis": diagnosis, "why": why, "node": node, "diff": diff, "line": line,
    "breaks": break_lines, "watches": watch_lines, "notes": note_lines,
}  # fmt: skip
