"""The debug page's handling of files. It asks for files, reads them, and shows the progress or an error."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING, Final, NamedTuple
from urllib.parse import urlencode

from raftlab.content import data_path
from raftlab.core.errors import SeveralClustersError, TraceError, UnrelatedFilesError
from raftlab.core.screen_text import screen_text
from raftlab.diagnose import diagnose_clusters
from raftlab.language import listed, tr
from raftlab.session.opening import Opened, built_in_scenario, open_traces
from raftlab.web.elements import Child, Element, button, header, menu, tag
from raftlab.web.finding import Findings
from raftlab.web.page import Browser, Page
from raftlab.web.pages.debug import file_notices as notices
from raftlab.web.pages.debug.chosen_files import (
    bytes_to_read,
    completes,
    format_file,
    is_log,
    is_own_raft,
    joined,
    readable,
    short_names,
)
from raftlab.web.pages.debug.file_notices import chips, chooser

if TYPE_CHECKING:
    from raftlab.web.pages.debug.run import RunView

LARGE_BYTES: Final = 50_000_000
"""From this size on, the page asks before it reads the files."""
QUIET_S: Final = 0.5
"""The progress display first appears after this many seconds. It is then updated at the same interval."""
_BYTES_A_MINUTE: Final = 100_000_000
"""A browser reads about this much in a minute."""


class _Drop(NamedTuple):
    """The reader dropped the files `new` while the files `old` were open. `run` shows the old files.

    With `is_added`, raftlab opens the old and the new files together. `left_out` names the new files that raftlab can't
    read. If it can read none, `error` says why.
    """

    old: dict[str, str]
    run: RunView
    new: Sequence[str]
    is_added: bool = False
    error: Element | None = None
    left_out: tuple[str, ...] = ()


def _example_note() -> Element:
    # In the election of term 3, the logs of n2 and n3 end at entry 28. So no majority had these entries.
    note = tr(
        "This example is from a real etcd cluster. "
        "No committed entry was lost: n1 deletes only uncommitted entries (29 to 34)."
    )
    return tag("p.dropped", note, " ", tag("a", tr("Lesson 22 explains this outage."), href="#/learn/a-real-outage"))


class Debug(Page):
    """Shows a run. While no run is open, it shows a request for files, the progress, or an error."""

    title = tr("Debug with raftlab")

    def __init__(self, browser: Browser, name: str) -> None:
        self._browser = browser
        self._name = name  # the example or the scenario in the address, or "" for the reader's own files
        self._names: dict[str, str] = {}  # the path and the short name of each file that the reader has chosen
        self._found: dict[str, str] = {}  # This has the short names of the log files that raftlab has read.
        self._run: RunView | None = None
        self._replay: Callable[[], None] | None = None  # This function replays the next action from a shared link.
        self._dropped: _Drop | None = None
        self._notice = notices.request_for_files(self.take_files)
        self._files_read = 0
        self._shown_s = 0.0  # The page last showed the progress at this time.

    def view(self) -> Element:
        if self._run is None:
            return tag("div.debug", header(menu("debug")), self._drop_note(), tag("main", self._notice, id="notice"))
        # Dropped files go to the first file field on the page.
        drop = tag("input", type="file", hidden=True, on_files=self._drop, aria_label=tr("Drop your log files here"))
        add = self._run.can_use_more_files and chooser("label", tr("Add a log file"), self._add)
        actions = tag("nav", drop, add, chooser("label", tr("Open other files"), self.take_files))
        top = header(chips(*self._names.values()), tag("span.muted", self._run.about), actions)
        main = tag("main", self._run.view(), id="run", data_has_files=not self._name)
        return tag("div.debug", top, _example_note() if self._name == notices.EXAMPLE else self._drop_note(), main)

    def address(self) -> str:
        return f"#/debug/{self._name}".rstrip("/")

    def has_files(self) -> bool:
        return bool(self._names)

    def is_moving(self) -> bool:
        return self._replay is not None or (self._run is not None and self._run.cursor.is_busy)

    def tick(self, elapsed_ms: float) -> None:
        if self._replay is not None:
            self._replay()
        elif self._run is not None:
            self._run.cursor.work()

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

    def take_files(self, paths: Sequence[str], drop: _Drop | None = None) -> None:
        if not paths:
            return
        # Recordings go to the page "Your own Raft", unless they come with an HTML file from the checker Porcupine.
        if any(map(is_own_raft, paths)) and not any(it.endswith(".html") for it in paths):
            self._browser.go("#/check", paths)
            return
        self._name, self._names, self._run, self._replay = "", short_names(paths), None, None
        self._dropped = drop
        if (size := bytes_to_read(paths)) < LARGE_BYTES:
            self._read()
        else:
            names, minutes = list(self._names.values()), round(size / _BYTES_A_MINUTE)
            self._notice = notices.large_files(names, minutes, self._read_large, self.take_files)

    def _drop(self, paths: Sequence[str]) -> None:
        """Add dropped files to the open files if they fit together. Otherwise open only the new files."""
        self.take_files(paths, _Drop(self._names, self._run, paths) if self._run and self._names else None)

    def _add(self, paths: Sequence[str]) -> None:
        self.take_files(joined(self._names, paths))

    def _drop_note(self) -> Child:
        """Say what the last drop did, and offer the other choice."""
        drop = self._dropped
        if drop is None or (self._run is None and self._shows_progress):
            return None
        if drop.error is not None:
            return drop.error
        files = listed(drop.left_out) if drop.left_out else ""
        left_out = bool(files) and (
            tag("b", tr("raftlab left out each file that it can't read: {files}.", files=files)),
            " ",
        )
        if drop.is_added and self._names.keys().isdisjoint(drop.old):
            note = tr("The new files contain all lines of the earlier files. So raftlab shows only the new files.")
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
                "button", tr("Yes, add them again"), on_click=lambda: self.take_files(joined(drop.old, drop.new))
            )
        return tag("p.dropped", left_out, note, " ", offer, role="status")

    def _read(self, skip: float = 0) -> None:
        """Open the chosen files. `skip` is the part to leave out at the beginning of each file, such as 0.9."""
        paths = list(self._names)
        patterns = format_file(paths) if len(paths) > 1 else None  # A YAML file alone describes nothing.
        logs = [it for it in paths if it != patterns]
        self._files_read, self._shown_s = 0, monotonic()
        try:
            try:
                opened = open_traces(logs, patterns, self._progress, skip=skip)
                drop = self._dropped
                if drop and not drop.is_added and completes(opened, drop.new, drop.run.opened, drop.old):
                    self.take_files(joined(drop.old, drop.new), drop._replace(is_added=True))
                else:
                    self._show(opened)
            except SeveralClustersError as error:  # The outer `try` also catches the errors of this diagnosis.
                self._diagnose_clusters(error.clusters, skip)
            except UnrelatedFilesError as error:
                self._notice = notices.unrelated_files(error.groups, self.take_files)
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
        self._found = short_names([it.file for it in opened.files if it.kind != "unknown"])
        self._run = RunView(self._browser, opened, self._place, title)

    def _place(self, file: str, line: int) -> str:
        return f"{self._names.get(file) or self._found.get(file) or screen_text(Path(file).name)}:{line}"

    def _progress(self, part: float) -> None:
        """Count that `part` of the current file is read. From time to time, show the progress."""
        done = self._files_read + part
        if part >= 1:
            self._files_read += 1
        is_last = done >= len(self._names) and self._shows_progress
        if is_last or monotonic() - self._shown_s >= QUIET_S:
            self._show_progress(done)

    def _read_large(self, skip: float) -> None:
        self._show_progress(0)
        self._read(skip)

    def _show_progress(self, done: float) -> None:
        self._notice, self._shown_s = notices.loading(list(self._names.values()), done), monotonic()
        self._browser.show_now()

    @property
    def _shows_progress(self) -> bool:
        return self._notice.attributes.get("id") == "loading"

    # -- files that raftlab can't open together -----------------------------------------------------------------------

    def _refuse(self, error: TraceError) -> None:
        """Show the error. After a drop on an open run, open the readable files. If there are none, keep this run."""
        drop, rest = self._dropped, [it for it in self._names if it != error.file]
        if drop is None:
            go_on = self._continue_button(error.file or "", rest)
            self._notice = notices.refusal(error, self._names, self.take_files, go_on)
        elif error.file in self._names and not drop.is_added and (good := readable(rest)):
            left_out = (short for path, short in self._names.items() if path not in good)
            self.take_files(good, drop._replace(new=good, left_out=(*drop.left_out, *left_out)))
        else:
            self._dropped = drop._replace(error=notices.refusal_above_run(error, self._names))
            self._names, self._run, self._notice = drop.old, drop.run, notices.request_for_files(self.take_files)

    def _continue_button(self, bad: str, rest: list[str]) -> Child:
        """Return a button that goes on without the file `bad`. If it is no log file, leave out all such files."""
        if bad not in self._names or not rest:
            return None
        if not is_log(bad) and 0 < len(logs := list(filter(is_log, rest))) < len(rest):
            return button(tr("Continue with only the files that raftlab knows"), partial(self.take_files, logs))
        return button(tr("Continue without {name}", name=self._names[bad]), partial(self.take_files, rest))

    def _diagnose_clusters(self, clusters: dict[str, list[str]], skip: float) -> None:
        self._found = short_names([file for files in clusters.values() for file in files])
        found = diagnose_clusters({name: open_traces(it, skip=skip).timeline for name, it in clusters.items()})
        findings = Findings(found, lambda it: self._place(it.file, it.line), None)
        self._notice = notices.several_clusters(clusters, findings, self.take_files)
