"""`raftlab etcd up` and `raftlab etcd attach`: watch a real cluster while it runs."""

from __future__ import annotations

import os
import shlex
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import gettempdir

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number, etcd_option, format_option, trace_option
from raftlab.cli.output import json_time, print_json, say, shown_time
from raftlab.core.errors import RaftlabError, TraceError
from raftlab.files import STANDARD_OUTPUT, refuse_input
from raftlab.language import tr
from raftlab.signals import without_signals
lazy from raftlab.cli.edited_outputs import keep_old_trace
lazy from raftlab.core.events import Event
lazy from raftlab.core.events.base import NORMAL
lazy from raftlab.core.origin import LIVE_ETCD
lazy from raftlab.files import state_directory
lazy from raftlab.lab.attach import Attached, read_endpoints
lazy from raftlab.lab.live import LiveEtcd
lazy from raftlab.scene.colours import DARK
lazy from raftlab.session import Opened
lazy from raftlab.session.following import Following
lazy from raftlab.session.opening import open_traces
lazy from raftlab.session.part import Part
lazy from raftlab.session.presenter import Presenter
lazy from raftlab.session.real_player import RealPlayer
lazy from raftlab.trace import Timeline
lazy from raftlab.trace.codec import VERSION, TraceHeader
lazy from raftlab.trace.replacing import needs_backup, refuse_if_has_notes
lazy from raftlab.trace.writer import TraceWriter
lazy from raftlab.tui.terminal import has_terminal, require_size
lazy from raftlab.view.describe import describe
lazy from raftlab.window.window import Window, check_display

_FILE = click.Path(exists=True, dir_okay=False)
_seconds_option = click.option(
    "--seconds", type=Number(0, 1_000_000), help=tr("Print events as text, and stop after this many seconds.")
)


@click.command(epilog=examples("raftlab etcd up", "raftlab etcd up --nodes 5 --window -- --pre-vote=false"))
@click.argument("flags", nargs=-1, metavar="[-- ETCD_FLAG...]")
@click.option("--nodes", type=Number(1, 7), default=3, show_default=True, help=tr("The number of nodes at the start."))
@click.option("--window", is_flag=True, help=tr("Show the cluster in the large window of `raftlab show`."))
@etcd_option
@_seconds_option
@trace_option()
@format_option
def up(
    flags: tuple[str, ...],
    nodes: int,
    window: bool,
    etcd: Path | None,
    seconds: int | None,
    trace: str | None,
    form: str,
) -> None:
    """Start a real etcd on this computer, and break it.

    Press `c` to crash a node, `/` to cut the network, `x` to repair it, and `p` to write a value. When you quit,
    raftlab stops the cluster and deletes the cluster's data. raftlab keeps the trace.
    """
    if flags and not flags[0].startswith("-"):
        raise click.UsageError(
            tr("{flags!r} is not a flag of etcd. To set the number of nodes, use --nodes", flags=flags[0])
        )
    live = LiveEtcd(nodes, etcd=etcd, flags=flags)
    has_screen = not window and _has_screen(seconds, form)
    if window:
        check_display()
    trace = _writable(trace, "etcd-up")
    printed = 0

    def timeline() -> Timeline:
        with without_signals():  # An interruption would lose the records that raftlab has just read.
            live.state()
        return live.timeline

    def new_events() -> list[Event]:
        nonlocal printed
        events = timeline().events(printed)
        printed += len(events)
        return events

    say(tr("raftlab starts {etcd} and waits for a leader.", etcd=live.cluster.etcd), err=True)
    with live, _recording(trace, timeline) as save:
        urls = ",".join(node.endpoint.url for node in live.cluster.nodes.values())
        if not has_screen:
            say(
                tr(
                    "While the cluster runs, try this in another terminal: etcdctl --endpoints={urls} put x 1",
                    urls=urls,
                ),
                err=True,
            )
        if window:
            say(tr("In the window, press `?` to see the keys."), err=True)
            _show_window(live)
        elif has_screen:
            from raftlab.tui.starting import watch_etcd

            watch_etcd(live, save)
        else:
            _print_events(new_events, seconds, form)


@click.command(epilog=examples("raftlab etcd attach --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379"))
@click.argument("files", nargs=-1, type=click.Path(exists=True), metavar="[LOG | DATA_FOLDER]...")
@click.option(
    "--endpoints", required=True, metavar="URL,...", help=tr("The addresses at which clients reach the nodes.")
)
@click.option("--cacert", type=_FILE, help=tr("The certificate of the authority that signed the nodes' certificates."))
@click.option("--cert", type=_FILE, help=tr("Your client certificate."))
@click.option("--key", type=_FILE, help=tr("The private key of your client certificate."))
@_seconds_option
@trace_option()
@format_option
def attach(
    files: tuple[str, ...],
    endpoints: str,
    cacert: str | None,
    cert: str | None,
    key: str | None,
    seconds: int | None,
    trace: str | None,
    form: str,
) -> None:
    """Watch a running cluster without changing it.

    Twice a second, raftlab reads the state of each node. If you give log files, you also see why elections start. If
    you give data folders, you also see the entries.
    """
    has_screen = _has_screen(seconds, form)
    refuse_input(trace, files)
    trace = _writable(trace, "etcd-attach")
    with Attached(read_endpoints(endpoints, cacert, cert, key)) as attached:
        paths = (str(attached.file), *files)
        following = Following(paths, None, open_traces(paths))
        kinds = {report.kind for report in following.opened.files}
        unseen = [*attached.unseen, *(text for kind, text in _UNSEEN_WITHOUT.items() if kind not in kinds)]
        say(*unseen, err=True)
        printed_us = 0
        warnings: set[str] = set()

        def newest(read: Callable[[], Opened | None]) -> Timeline:
            """Return the result of `read`. If a file can't be read, warn once and return the last result."""
            try:
                return (read() or following.opened).timeline
            except TraceError as error:
                if str(error) not in warnings:
                    warnings.add(str(error))
                    say(tr("{error}. raftlab keeps the events that it has read so far.", error=error), err=True)
                return following.opened.timeline

        def new_events() -> list[Event]:
            nonlocal printed_us
            timeline = newest(following.look)
            events, printed_us = timeline.events(timeline.index_at(printed_us) + 1), timeline.end_us
            return events

        with _recording(trace, lambda: newest(following.read)) as save:
            if has_screen:
                from raftlab.tui.starting import follow_etcd

                follow_etcd(following, unseen, save)
            else:
                _print_events(new_events, seconds, form)


_UNSEEN_WITHOUT = {
    "etcd-wire": tr("raftlab can't see the network between the nodes."),
    "etcd-log": tr("Without log files, raftlab can't see why an election began. raftlab can also miss some elections."),
    "etcd-wal": tr("Without data folders, raftlab can't see the entries."),
}


def _has_screen(seconds: int | None, form: str) -> bool:
    """Return whether to open a screen instead of printing text. Raise an error if the terminal is too small."""
    if seconds is not None or form == "json" or not has_terminal():
        return False
    require_size(click.get_current_context().command_path)
    return True


def _show_window(live: LiveEtcd) -> None:
    Window(Presenter([Part("etcd", tr("Real etcd"), lambda: RealPlayer(live))]), DARK, (1920, 1080)).run()


def _print_events(new_events: Callable[[], list[Event]], seconds: int | None, form: str) -> None:
    start = time.monotonic()
    while True:
        for event in (it for it in new_events() if it.importance() >= NORMAL):
            if form == "json":
                kind, at = type(event).__name__, json_time(event.at_us, "clock")
                print_json({"time": at, "node": event.node, "kind": kind, "text": describe(event)})
            else:
                say(f"{shown_time(event.at_us, 'clock')}  {describe(event)}")
        if seconds is not None and time.monotonic() - start >= seconds:
            return
        time.sleep(0.2)


def _writable(trace: str | None, prefix: str) -> str:
    """Return the path for the trace. Check now that it is writable. A late error would lose the recording."""
    if trace is None:
        state_directory().mkdir(parents=True, exist_ok=True)
        # A second run in the same minute must not overwrite the first run's trace.
        trace = str(state_directory() / f"{prefix}-{time.strftime('%Y%m%d-%H%M')}-{os.urandom(3).hex()}.trace.gz")
    elif trace in STANDARD_OUTPUT:
        raise click.UsageError(tr("This command can't write its trace to standard output. Write a file name after -o"))
    with suppress(click.Abort), TraceWriter(trace, TraceHeader(VERSION, source=LIVE_ETCD)):
        raise click.Abort  # The exception makes the writer discard its output, so an existing file is unchanged.
    refuse_if_has_notes(trace)
    return trace


@contextmanager
def _recording(trace: str, final_timeline: Callable[[], Timeline]) -> Iterator[Callable[[], None]]:
    """Write the trace when the block ends, even after Ctrl+C. Yield a function that saves the trace at once."""

    def write(path: str, timeline: Timeline) -> None:
        with TraceWriter(path, timeline.header) as writer:
            for position, event in enumerate(timeline):
                writer.append(event, timeline.origin(position))
            if needs_backup(Path(path), timeline):
                keep_old_trace(Path(path))

    def save() -> None:
        timeline = final_timeline()
        try:
            write(trace, timeline)
        except OSError as error:
            for folder in (gettempdir, os.getcwd):  # Try two other folders, so that the recording isn't lost.
                with suppress(OSError):
                    spare = os.path.join(folder(), f"raftlab-etcd-{os.urandom(4).hex()}.trace.gz")
                    write(spare, timeline)
                    raise RaftlabError(
                        tr(
                            "raftlab can't write {trace} ({reason}). Your trace is in {spare}",
                            trace=trace,
                            reason=error.strerror or error,
                            spare=spare,
                        )
                    ) from None
            raise

    try:
        yield save
    finally:
        with without_signals():  # A second Ctrl+C must not cost the recording.
            save()
            say(tr("To see this run again: raftlab debug {trace}", trace=shlex.quote(trace)), err=True)
            say(tr("To look for problems in this run: raftlab diagnose {trace}", trace=shlex.quote(trace)), err=True)
