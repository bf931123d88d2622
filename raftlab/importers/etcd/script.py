"""Import a test script of etcd's Raft library. We run the script until a state differs from its expected output."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.core.events import SourceNoted
from raftlab.core.origin import Origin
from raftlab.importers.imported import FileReport, Imported
from raftlab.importers.printable import printable
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-raft-script"
KNOWS: Final = ("roles", "terms", "votes", "leaders", "entries", "commits", "messages", "config", "progress")

_COMMAND: Final = re.compile(
    rb"^(?:add-nodes \d|log-level \w+$|campaign \d|stabilize\b|process-ready \d|deliver-msgs\b|raft-(?:log \d|state$))",
    re.MULTILINE,
)
_SEPARATOR: Final = re.compile(rb"^----\r?$", re.MULTILINE)


def recognises(head: bytes) -> bool:
    """Return whether the start of a file has a command and a line of four dashes."""
    return b"----" in head and _COMMAND.search(head) is not None and _SEPARATOR.search(head) is not None


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one script. If our run differs from the expected output, the last event says where.

    Raise TraceError if there are several files, if a command is wrong, or if the script creates no nodes.
    """
    from raftlab.dialect import run_script  # Import late: no other format needs the engine.

    if len(sources) > 1:
        raise TraceError(
            tr("you gave several files, but one etcd test script describes a whole cluster. Open one script at a time"),
            file=sources[1].name,
        )
    file = sources[0].name
    texts = [line.removesuffix(b"\n").decode(errors="replace") for _, line in sources[0].lines(progress)]
    text = "\n".join(printable(text.expandtabs().removesuffix("\r")) for text in texts)
    run = run_script(text, file, only_agreeing=True)
    events, lines = list(run.events), list(run.lines[1:])
    nodes = tuple(dict.fromkeys(event.node for event in events if event.node is not None))
    place = {"line": run.line, "text": printable(str(run.text))}
    if not nodes:
        no_nodes = tr("this script creates no nodes. Add a command such as `add-nodes 3`")
        stop = tr("raftlab can't follow the script at line {line} ({text})", **place)
        raise TraceError(no_nodes if run.line is None else stop, file=file, line=run.line)
    if run.line is not None:
        note = stored("The trace ends here: raftlab can't follow the script at line {line} ({text})", **place)
        events.append(SourceNoted(len(events), None, None, None, note))
        lines.append(run.line)
    report = FileReport(file, KIND, len(texts), len(set(lines)), len(lines))
    for line in sorted(set(range(1, len(texts) + 1)) - set(lines)):
        is_unread = run.line is not None and line > run.line
        report.skip(
            stored("not read, because raftlab can't follow the script at line {line} ({text})", **place)
            if is_unread
            else stored("output, a comment or a command without events")
        )
    return Imported(events, [None, *(Origin(file, line, "") for line in lines)], KNOWS, nodes, "step", [report])
