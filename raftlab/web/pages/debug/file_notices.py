"""The notices of the debug page while it shows no run. They ask for files, show the progress, or explain an error."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from raftlab.core.errors import TraceError, UnknownFormatError
from raftlab.core.screen_text import screen_text
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import capital
from raftlab.web.elements import Child, Element, button, marked, tag
from raftlab.web.finding import Findings, command, headline
from raftlab.web.pages.debug.chosen_files import short_names

EXAMPLE: Final = "example"
_MOST_NAMES: Final = 5
_SYSTEMS: Final = tr("raftlab reads the log files of etcd, Consul, Nomad, Vault, TiKV, RabbitMQ, Kafka and Dragonboat.")
_OWN_FORMAT: Final = tr(
    "You can also describe your log lines in a YAML file. Drop this file here together with your log files."
    " `raftlab guide patterns` explains the YAML file."
)

TakeFiles = Callable[[Sequence[str]], None]


def chips(*names: str) -> Element:
    """Return an element that shows file names as small sheets of paper."""
    more = len(names) - _MOST_NAMES
    return tag(
        "div.file-names", (tag("b", it) for it in names[:_MOST_NAMES]), more > 0 and tr("and {more} more", more=more)
    )


def chooser(look: str, label: str, take: TakeFiles) -> Element:
    """Return an element that lets the reader choose files."""
    return tag(look, label, tag("input.unseen", type="file", multiple=True, on_files=take, aria_label=label))


def request_for_files(take: TakeFiles) -> Element:
    example = tag("a.button", tr("Open an example"), href=f"#/debug/{EXAMPLE}")
    how = tr(
        "Choose one log file from each node. Then raftlab tells you what went wrong. The files stay on this computer."
    )
    return tag(
        "div.file-notice.empty",
        chips("n1.log", "n2.log", "n3.log"),
        headline(tr("Drop your log files here")),
        tag("p", how),
        tag("div.row", chooser("label.button.main", tr("Choose files"), take), example),
        tag("p", _SYSTEMS),
        tag("p", tr("raftlab doesn't store your files. After a reload of this page, you must choose them again.")),
    )


def loading(names: Sequence[str], done: float) -> Element:
    """Return a progress bar for each file. If `done` is 1.5, the first file and half of the second one are read."""

    def bar(name: str, part: float) -> Child:
        words = tr_as("file", "ready") if part >= 1 else f"{part:.0%}" if part >= 0 else tr_as("file", "waits")
        return chips(name), tag("progress", value=max(0, part), aria_label=name), tag("span.muted", words)

    title = tr("Reading {file}", file=names[int(done)]) if done < len(names) else tr("Looking for problems")
    return tag(
        "div.file-notice",
        tag("div.bars", (bar(name, done - place) for place, name in enumerate(names))),
        tag("h1", title, aria_live="polite"),
        tag("p", tr("raftlab reads all lines first. Then it puts the events in order and looks for problems.")),
        button(tr("Stop"), None, data_restart=True, data_keys="escape", data_focus=True),
        id="loading",
    )


def large_files(names: Sequence[str], minutes: int, read: Callable[[float], None], take: TakeFiles) -> Element:
    """Ask whether to read large files. `read` gets the part to leave out at the beginning of each file."""
    choices = (
        button(tr("Read all"), partial(read, 0), main=True),
        button(tr("Read only the last 10%"), partial(read, 0.9)),
        chooser("label.button", tr("Choose other files"), take),
    )
    return _about_files(
        names,
        tr_count(
            "This can take about {count} minute here.", "This can take about {count} minutes here.", max(1, minutes)
        ),
        tag("p", tr("raftlab must read a lot of data. This command is faster in a terminal:")),
        command(shlex.join(["raftlab", "debug", *names])),
        tag("div.row", choices),
    )


def refusal(error: TraceError, names: dict[str, str], take: TakeFiles, go_on: Child) -> Element:
    """Say why raftlab can't read the files. `names` has their short names, and `go_on` can be another button."""
    title, why = _error_words(error, names)
    choices = tag("div.row", chooser("label.button.main", tr("Choose other files"), take), go_on)
    record = tag("a", tr("Add a recorder to your code. Then raftlab can check the rules of Raft."), href="#/check")
    own_raft = isinstance(error, UnknownFormatError) and tag(
        "details", tag("summary", tr("The file is from my own Raft")), tag("p", record), tag("p", marked(_OWN_FORMAT))
    )
    return _about_files(list(names.values()), title, tag("p", marked(why)), choices, own_raft)


def refusal_above_run(error: TraceError, names: dict[str, str]) -> Element:
    """Say why raftlab can't read the files that the reader has dropped on an open run."""
    title, why = _error_words(error, names)
    still = tag("b", tr("This page still shows the earlier files."))
    return tag("p.dropped", tag("b", title), " ", marked(why), " ", still, role="alert")


def _error_words(error: TraceError, names: dict[str, str]) -> tuple[str, str]:
    """Return a title and an explanation. Both use the short names of the files."""
    name = names.get(error.file or "")
    if isinstance(error, UnknownFormatError):
        return tr("raftlab finds no Raft events in {name}.", name=name), _SYSTEMS
    why = str(error) if error.line else capital(error.message)
    why = why.replace("Raftlab", "raftlab")  # The name keeps its small letter at the start of a sentence.
    for path, short in names.items():
        why = why.replace(path, short)
    title = tr("raftlab can't read {name}.", name=name) if name else tr("raftlab can't read these files.")
    return title, tr("{text}.", text=screen_text(why).rstrip(".。"))


def _about_files(names: Sequence[str], title: str, *more: Child) -> Element:
    return tag("div.file-notice", chips(*names), headline(title), more)


def unrelated_files(groups: list[list[str]], take: TakeFiles) -> Element:
    """Let the reader choose one of the groups of files that have nothing in common."""
    names = short_names([file for files in groups for file in files])

    def choice(files: list[str]) -> Element:
        opens = button(tr("Open only these files"), partial(take, files), data_action=f"only-{files[0]}")
        return tag("div.row", chips(*(names[it] for it in files)), opens)

    return tag(
        "div.file-notice",
        headline(tr("These files seem to be from different clusters.")),
        tag("p", tr("The groups below share no node ID and no address.")),
        map(choice, groups),
        tag("div.row", chooser("label.button", tr("Choose other files"), take)),
    )


def several_clusters(clusters: dict[str, list[str]], findings: Findings, take: TakeFiles) -> Element:
    """Show the diagnosis of nodes that have formed separate clusters, and let the reader open one cluster."""
    each = (button(tr("Open cluster {name}", name=name), partial(take, it)) for name, it in clusters.items())
    return tag("div", findings.view(), tag("div.row", each, chooser("label.button", tr("Choose other files"), take)))
