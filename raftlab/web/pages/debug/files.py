"""The debug page's handling of files. It asks for files, reads them, and shows the progress or an error."""

from __future__ import annotations

import re
import shlex
import zlib
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING, Final, NamedTuple
from urllib.parse import urlencode

from raftlab.content import data_path
from raftlab.core.errors import SeveralClustersError, TraceError, UnknownFormatError, UnrelatedFilesError
from raftlab.core.screen_text import screen_text
from raftlab.diagnose import diagnose_clusters
from raftlab.diagnose.answer import history_of
from raftlab.files import is_notes
from raftlab.language import listed, tr, tr_as, tr_count
from raftlab.session.opening import Opened, built_in_scenario, open_traces
from raftlab.web.elements import Child, Element, button, header, marked, menu, tag
from raftlab.web.finding import Findings, command, headline
from raftlab.web.page import Browser, Page

if TYPE_CHECKING:
    from raftlab.web.pages.debug.run import RunView

EXAMPLE: Final = "example"
LARGE_BYTES: Final = 50_000_000
QUIET_S: Final = 0.5
"""The progress display first appears after this many seconds. It is then updated at the same interval."""
_BYTES_A_MINUTE: Final = 100_000_000
_COMPRESSED: Final = (".gz", ".tgz", ".zst", ".zip")
_MOST_NAMES: Final = 5
_SYSTEMS: Final = tr("raftlab reads the log files of etcd, Consul, Nomad, Vault, TiKV, RabbitMQ, Kafka and Dragonboat.")
_OWN_RAFT: Final = tr(
    "You can also describe your log lines in a YAML file. Drop this file here together with your log files."
    " The guide `docs/patterns.md` explains the YAML file."
)


class _Drop(NamedTuple):
    """The reader dropped the files `new` while the files `old` were open. `run` shows the old files."""

    old: dict[str, str]
    run: RunView
    new: Sequence[str]
    is_added: bool = False
    error: Element | None = None
    left_out: tuple[str, ...] = ()


class Debug(Page):
    """Shows a run. While no run is open, it shows a request for files, the progress, or an error."""

    title = tr("Debug with raftlab")

    def __init__(self, browser: Browser, name: str) -> None:
        self._browser, self._name = browser, name
        self._names: dict[str, str] = {}  # the path and the short name of each file that the reader has chosen
        self._found: dict[str, str] = {}  # This has the short names of the log files that raftlab has read.
        self._run: RunView | None = None
        self._replay: Callable[[], None] | None = None  # This function replays the next action from a shared link.
        self._dropped: _Drop | None = None
        self._notice = self._empty()
        self._files_read, self._shown_s = 0, 0.0

    def view(self) -> Element:
        if self._run is None:
            return tag("div.debug", header(menu("debug")), self._drop_note(), tag("main", self._notice, id="notice"))
        # Dropped files go to the first file field on the page.
        drop = tag("input", type="file", hidden=True, on_files=self._drop, aria_label=tr("Drop your log files here"))
        add = self._run.can_use_more_files and chooser("label", tr("Add a log file"), self._add)
        actions = tag("nav", drop, add, chooser("label", tr("Open other files"), self.take_files))
        top = header(chips(*self._names.values()), tag("span.muted", self._run.about), actions)
        main = tag("main", self._run.view(), id="run", data_has_files=not self._name)
        return tag("div.debug", top, self._drop_note(), main)

    def address(self) -> str:
        return f"#/debug/{self._name}".rstrip("/")

    def is_moving(self) -> bool:
        return self._replay is not None or (self._run is not None and self._run.stepper.is_busy)

    def tick(self, elapsed_ms: float) -> None:
        if self._replay is not None:
            self._replay()
        elif self._run is not None:
            self._run.stepper.work()

    # -- opening ------------------------------------------------------------------------------------------------------

    def open_example(self) -> None:
        """Open the log files of a real outage."""
        paths = sorted(data_path("lessons", "lecture", "etcd", "part_leader3-zap").glob("*.gz"))
        self._names = {str(path): path.stem for path in paths}
        self._read()

    def open_scenario(self, name: str) -> None:
        """Run a built-in scenario. Refuse all other names, because a link must not open a path."""
        from raftlab.session.parts import recorded

        lane = recorded(built_in_scenario(name))
        self._show(Opened(lane.timeline, [], []), lane.title)

    def open_moment(self, options: dict[str, str]) -> None:
        """Replay the run that a link's `options` describe, and open the panel "What if?" at the link's step."""
        from raftlab.session.experiment import Experiment, Replay
        from raftlab.web.sharing import replay_notice

        player = Experiment(self._name, options).player
        replay = Replay(player, options)
        self._name += f"?{urlencode(options)}"

        def advance() -> None:
            self._replay = None  # An error ends the replay.
            try:
                if replay.waiting:
                    replay.advance()
            finally:
                if not replay.waiting:
                    self._show(Opened(player.lane.timeline, [], []), player.lane.title)
                    assert self._run is not None
                    self._run.ask_what_if(player.show.last_of(player.beat))
            if replay.waiting:
                self._replay, self._notice = advance, replay_notice()

        advance()

    def take_files(self, paths: Sequence[str]) -> None:
        self._take(paths, None)

    def _take(self, paths: Sequence[str], drop: _Drop | None) -> None:
        if not paths:
            return
        # Recordings go to the page "Your own Raft", unless they come with an HTML file from the checker Porcupine.
        if any(map(_is_recording, paths)) and not any(it.endswith(".html") for it in paths):
            self._browser.go("#/check", paths)
            return
        self._name, self._names, self._run, self._replay = "", _names(paths), None, None
        self._dropped = drop
        if (size := _bytes_to_read(paths)) < LARGE_BYTES:
            self._read()
        else:
            self._notice = self._large(round(size / _BYTES_A_MINUTE))

    def _drop(self, paths: Sequence[str]) -> None:
        """Add dropped files to the open files if they fit together. Otherwise open only the new files."""
        if self._run is None or not self._names:
            self.take_files(paths)
        else:
            self._take(paths, _Drop(self._names, self._run, paths))

    def _add(self, paths: Sequence[str]) -> None:
        self.take_files(_joined(self._names, paths))

    def _drop_note(self) -> Child:
        """Say what the last drop did, and offer the other choice."""
        drop = self._dropped
        if drop is None or (self._run is None and self._notice.attributes.get("id") == "loading"):
            return None
        if drop.error is not None:
            return drop.error
        files = listed(drop.left_out) if drop.left_out else ""
        left_out = bool(files) and (tag("b", tr("raftlab left out what it can't read: {files}.", files=files)), " ")
        if drop.is_added and self._names.keys().isdisjoint(drop.old):
            note = tr("The new files have all lines of the earlier files. So the new files replace them.")
            return tag("p.dropped", left_out, note, role="status")
        if drop.is_added:
            note = tr(
                "The new files seem to be from the same cluster as the earlier files. "
                "So raftlab shows all files together."
            )
            offer = tag("button", tr("Open only the new files"), on_click=lambda: self.take_files(drop.new))
        else:
            note = tr("raftlab closed the earlier files. Are they from the same cluster?")
            offer = tag(
                "button", tr("Yes, add them again"), on_click=lambda: self.take_files(_joined(drop.old, drop.new))
            )
        return tag("p.dropped", left_out, note, " ", offer, role="status")

    def _read(self, skip: float = 0) -> None:
        kind = _format_file(self._names)
        logs = [it for it in self._names if it != kind]
        self._files_read, self._shown_s = 0, monotonic()
        try:
            try:
                opened = open_traces(logs or [*self._names], kind if logs else None, self._progress, skip=skip)
                if (drop := self._dropped) and not drop.is_added and _completes(drop, opened):
                    self._take(_joined(drop.old, drop.new), drop._replace(is_added=True))
                else:
                    self._show(opened)
            except SeveralClustersError as error:
                self._notice = self._clusters(error.clusters, skip)
            except UnrelatedFilesError as error:
                self._notice = self._unrelated(error.groups)
        except TraceError as error:
            self._refuse(error)
        except OSError:
            self._refuse(TraceError(tr("The files must not change while raftlab opens them. Use copies of the files")))
        except MemoryError:
            self._refuse(TraceError(tr("The browser has too little memory. Use `raftlab debug` in a terminal")))

    def _show(self, opened: Opened, title: str = "") -> None:
        from raftlab.web.pages.debug.run import RunView  # Importing here lets the page open faster.

        if not len(opened.timeline):
            raise TraceError(tr("This trace has no events. Open another file"))
        self._found = _names([it.file for it in opened.files if it.kind != "unknown"])
        self._run = RunView(self._browser, opened, self._place, title)

    def _place(self, file: str, line: int) -> str:
        return f"{self._names.get(file) or self._found.get(file) or screen_text(Path(file).name)}:{line}"

    def _progress(self, part: float) -> None:
        """Show how much of the current file is read."""
        done = self._files_read + part
        if part >= 1:
            self._files_read += 1
        is_last = done >= len(self._names) and self._notice.attributes.get("id") == "loading"
        if is_last or monotonic() - self._shown_s >= QUIET_S:
            self._notice, self._shown_s = self._loading(done), monotonic()
            self._browser.show_now()

    # -- notices ------------------------------------------------------------------------------------------------------

    def _empty(self) -> Element:
        example = tag("a.button", tr("Open an example"), href=f"#/debug/{EXAMPLE}")
        return tag(
            "div.file-notice.empty",
            chips("n1.log", "n2.log", "n3.log"),
            headline(tr("Drop your log files here")),
            tag(
                "p",
                tr(
                    "Choose one log file from each node. Then raftlab tells you what went wrong. The files "
                    "stay on this computer."
                ),
            ),
            tag("div.row", chooser("label.button.main", tr("Choose files"), self.take_files), example),
            tag("p", _SYSTEMS),
            tag("p", tr("raftlab doesn't store your files. After a reload of this page, you must choose them again.")),
        )

    def _loading(self, done: float) -> Element:
        def bar(name: str, part: float) -> Child:
            words = tr_as("file", "ready") if part >= 1 else f"{part:.0%}" if part >= 0 else tr_as("file", "waits")
            return chips(name), tag("progress", value=max(0, part), aria_label=name), tag("span.muted", words)

        names = list(self._names.values())
        return tag(
            "div.file-notice",
            tag("div.bars", (bar(name, done - place) for place, name in enumerate(names))),
            tag(
                "h1",
                tr("Reading {file}", file=names[int(done)]) if done < len(names) else tr("Looking for problems"),
                aria_live="polite",
            ),
            tag("p", tr("raftlab reads all lines first. Then it puts the events in order and looks for problems.")),
            button(tr("Stop"), None, data_restart=True, data_keys="escape", data_focus=True),
            id="loading",
        )

    def _large(self, minutes: int) -> Element:
        def read(skip: float) -> None:
            self._notice = self._loading(0)
            self._browser.show_now()
            self._read(skip)

        choices = (
            button(tr("Read all"), partial(read, 0), main=True),
            button(tr("Read only the last 10%"), partial(read, 0.9)),
        )
        return self._about_files(
            tr_count(
                "This can take about {count} minute here.", "This can take about {count} minutes here.", max(1, minutes)
            ),
            tag("p", tr("raftlab must read a lot of data. This command is faster in a terminal:")),
            command(shlex.join(["raftlab", "debug", *self._names.values()])),
            tag("div.row", choices, chooser("label.button", tr("Choose other files"), self.take_files)),
        )

    def _refuse(self, error: TraceError) -> None:
        """Show the error. After a drop on an open run, open the readable files. If there are none, keep this run."""
        name, rest = self._names.get(error.file or ""), [it for it in self._names if it != error.file]
        if (drop := self._dropped) and name and not drop.is_added and (readable := _readable(rest)):
            left_out = (short for path, short in self._names.items() if path not in readable)
            self._take(readable, drop._replace(new=readable, left_out=(*drop.left_out, *left_out)))
            return
        go_on = bool(name and rest) and button(tr("Continue without {name}", name=name), partial(self._drop, rest))
        if go_on and not _is_log(error.file or "") and 0 < len(logs := list(filter(_is_log, rest))) < len(rest):
            go_on = button(tr("Continue with only the files that raftlab knows"), partial(self._drop, logs))
        own = None
        if isinstance(error, UnknownFormatError):
            record = tag(
                "p",
                tag("a", tr("Add a recorder to your code. Then raftlab can check the rules of Raft."), href="#/check"),
            )
            own = tag(
                "details", tag("summary", tr("The file is from my own Raft")), record, tag("p", marked(_OWN_RAFT))
            )
            title, why = tr("raftlab finds no Raft events in {name}.", name=name), _SYSTEMS
        else:
            why = str(error) if error.line else error.message[:1].upper() + error.message[1:]
            why = why.replace("Raftlab", "raftlab")
            for path, short in self._names.items():
                why = why.replace(path, short)
            title = tr("raftlab can't read {name}.", name=name) if name else tr("raftlab can't read these files.")
            why = tr("{text}.", text=screen_text(why).rstrip(".。"))
        if drop:
            still = tag("b", tr("This page still shows the earlier files."))
            note = tag("p.dropped", tag("b", title), " ", marked(why), " ", still, role="alert")
            self._names, self._run, self._dropped = drop.old, drop.run, drop._replace(error=note)
            self._notice = self._empty()
        else:
            choices = tag("div.row", chooser("label.button.main", tr("Choose other files"), self.take_files), go_on)
            self._notice = self._about_files(title, tag("p", marked(why)), choices, own)

    def _about_files(self, title: str, *more: Child) -> Element:
        return tag("div.file-notice", chips(*self._names.values()), headline(title), more)

    def _unrelated(self, groups: list[list[str]]) -> Element:
        names = _names([file for files in groups for file in files])

        def choice(files: list[str]) -> Element:
            opens = button(tr("Open only these files"), partial(self.take_files, files))
            return tag("div.row", chips(*(names[it] for it in files)), opens)

        return tag(
            "div.file-notice",
            headline(tr("These files seem to be from different clusters.")),
            tag("p", tr("The groups below share no node ID and no address.")),
            map(choice, groups),
            tag("div.row", chooser("label.button", tr("Choose other files"), self.take_files)),
        )

    def _clusters(self, clusters: dict[str, list[str]], skip: float) -> Element:
        self._found = _names([file for files in clusters.values() for file in files])
        found = diagnose_clusters({name: open_traces(it, skip=skip).timeline for name, it in clusters.items()})
        each = (
            button(tr("Open cluster {name}", name=name), partial(self.take_files, it)) for name, it in clusters.items()
        )
        choices = tag("div.row", each, chooser("label.button", tr("Choose other files"), self.take_files))
        return tag("div", Findings(found, lambda it: self._place(it.file, it.line), None).view(), choices)


def _format_file(paths: Iterable[str]) -> str | None:
    return next((it for it in paths if it.endswith((".yaml", ".yml")) and not is_notes(it)), None)


def _readable(paths: Sequence[str]) -> Sequence[str]:
    """Return the files, but leave out a file that raftlab will refuse because of its beginning."""
    from raftlab.importers.registry import can_open  # Importing here lets the page open faster.

    return paths if _format_file(paths) else list(filter(can_open, paths))


def _bytes_to_read(paths: Sequence[str]) -> int:
    """Estimate the unpacked size of the readable files."""
    from raftlab.importers.source import on_disk  # Importing here lets the page open faster.

    known = _readable(paths)
    # Compression shrinks a log file to about a tenth of its size.
    return sum(on_disk(Path(it)).stat().st_size * (10 if it.endswith(_COMPRESSED) else 1) for it in known)


def _completes(drop: _Drop, new: Opened) -> bool:
    """Return whether the new files come from other nodes of the open cluster, or are longer copies of open files.

    If a node has two different log files, the new file probably shows another outage.
    """
    old = drop.run.opened
    if not new.is_same_cluster(old):
        return False
    if old.timeline.header.source != new.timeline.header.source:
        return True
    history, different = history_of(old.timeline), _not_replaced(drop.old, drop.new)
    lines = (history.last("line", node) for node in history_of(new.timeline).files)
    # The path of a file in an archive begins with the archive's path.
    return not any(history.file_of(it).startswith(path) for it in lines if it for path in different)


def _joined(old: Iterable[str], new: Sequence[str]) -> list[str]:
    return [*_not_replaced(old, new), *new]


def _not_replaced(old: Iterable[str], new: Sequence[str]) -> list[str]:
    """Return the old files, but leave out a file if a new file is a copy of it, perhaps with more lines."""
    return [it for it in old if not any(_begins_with(path, it) for path in new)]


def _begins_with(path: str, other: str) -> bool:
    """Return whether the file `path` begins with all bytes of the file `other`. Both can be compressed."""
    from raftlab.importers.source import open_unpacked  # Importing here lets the page open faster.

    try:
        with open_unpacked(Path(path)) as file, open_unpacked(Path(other)) as beginning:
            return all(file.read(len(it)) == it for it in iter(partial(beginning.read, 1 << 16), b""))
    except (OSError, EOFError, zlib.error, TraceError):  # `_read` reports a damaged file later.
        return False


def _is_log(path: str) -> bool:
    from raftlab.importers.registry import detect  # Importing here lets the page open faster.

    try:
        return detect(path) is not None
    except TraceError:
        return False


def _is_recording(path: str) -> bool:
    from raftlab.importers.own_raft.reader import recognises
    from raftlab.importers.source import Source  # Importing here lets the page open faster.

    try:
        return recognises(Source(path).head)
    except TraceError:  # `_read` reports this error later.
        return False


def _names(paths: Sequence[str]) -> dict[str, str]:
    """Return a short name for each path. Files with the same name get their folders, or else numbers."""
    # worker.js puts the files into numbered folders, which the reader doesn't know.
    parts = {path: Path(re.sub(r"^/files/\d+/", "", path)).parts for path in paths}
    names, seen = {}, Counter[str]()
    for path, own in parts.items():
        others = [it for it in parts.values() if it != own]
        # Keep as few parts as possible. For "a/x.log" and "b/x.log", that is 2.
        size = next((size for size in range(1, len(own)) if all(it[-size:] != own[-size:] for it in others)), len(own))
        seen[name := screen_text("/".join(own[-size:]))] += 1
        names[path] = name if seen[name] == 1 else f"{name} ({seen[name]})"
    return names


def chips(*names: str) -> Element:
    """Return an element that shows file names as small sheets of paper."""
    more = len(names) - _MOST_NAMES
    return tag(
        "div.file-names", (tag("b", it) for it in names[:_MOST_NAMES]), more > 0 and tr("and {more} more", more=more)
    )


def chooser(look: str, label: str, take: Callable[[Sequence[str]], None]) -> Element:
    """Return an element that lets the reader choose files."""
    return tag(look, label, tag("input.unseen", type="file", multiple=True, on_files=take, aria_label=label))
