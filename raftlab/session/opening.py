"""Open a raftlab trace, log files or a scenario."""

from __future__ import annotations

import errno
import os
import re
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError, ScenarioError, TraceError
from raftlab.files import check_readable, is_notes, problem_text, read_text_file, temporary_folder
from raftlab.language import tr
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.codec import VERSION
from raftlab.trace.writer import is_ours

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.core.invariants import Broken
    from raftlab.core.scenario import Scenario
    from raftlab.importers import FileReport
    from raftlab.importers.source import Copies

_FIRST_STEPS: Final = ("healthy-cluster", "leader-crash", "split-vote", "symmetric-partition", "lagging-follower")
"""These scenarios come first, in this order. The others are sorted by title within their topic."""

_SAME_TIME_US: Final = 60_000_000
"""Two sets of log files can show one cluster if the gap between them is at most this long."""
_UNIQUE_NAME: Final = re.compile(r"[0-9a-f]{8}|.:\d|.@.")
"""Matches a long ID, an address with a port, or a name such as "rabbit@host"."""
_PIECE: Final = 1 << 20

MOST_INPUT_BYTES: Final = 4 << 30
"""raftlab reads at most this many bytes from standard input. An endless input would fill the disk."""


class Opened(Struct):
    """A timeline and facts about its files.

    `broken` has the broken invariants that an import found.
    """

    timeline: Timeline
    files: list[FileReport]
    broken: list[Broken]
    input_copy: str = ""
    """This is the path of the temporary copy of standard input. The copy is gone, but events still refer to it."""
    ids: tuple[str, ...] = ()
    loader: TraceLoader | None = None
    """Only a raftlab trace has a loader. It reads the rest of the file, and the lines that come later."""

    def name_of(self, file: str) -> str:
        """Return a file's path, but "stdin" for the copy of standard input."""
        return file.replace(self.input_copy, "stdin") if self.input_copy else file

    def is_same_cluster(self, other: Opened) -> bool:
        """Return whether these log files and those of `other` name a common node, and cover about the same time.

        The time matters, because a new cluster at the same addresses gets the same IDs.
        The files must also agree about the terms of each node.
        """
        both = self.timeline, other.timeline
        if any(it.header.unit != "clock" or not len(it) for it in both) or not (self.files and other.files):
            return False
        gap_us = max(it.time_of(0) for it in both) - min(it.end_us for it in both)
        if gap_us > _SAME_TIME_US or self._unique_names().isdisjoint(other._unique_names()):
            return False
        own, others = self._terms(), other._terms()
        return not any(_contradict(own[node], others[node]) for node in own.keys() & others.keys())

    def _terms(self) -> dict[str, list[tuple[int, int]]]:
        """Return the known terms of each node, as pairs of a time and a term."""
        found: dict[str, list[tuple[int, int]]] = {}
        for kind in ("TermAdvanced", "BecameCandidate", "BecameLeader", "LeaderLearned"):
            for event in map(self.timeline.event, self.timeline.postings(kind)):
                node, term = getattr(event, "leader", event.node), getattr(event, "term", None)
                if node and isinstance(term, int):
                    found.setdefault(node, []).append((event.at_us, term))
        return found

    def _unique_names(self) -> set[str]:
        """Return the long IDs and the addresses of the nodes. A name such as "n1" or "3" occurs in many clusters."""
        names: set[object] = {*self.ids}
        for event in () if "etcd" in self.timeline.header.source else self.timeline.events(0, len(self.timeline)):
            names.update(getattr(event, it, None) for it in ("node", "to", "sender", "leader", "candidate"))
        return {it for it in names if isinstance(it, str) and _UNIQUE_NAME.search(it)}

    def broken_until(self, position: int) -> list[Broken]:
        """Return the invariants that broke at or before `position`, according to the trace or the import."""
        from raftlab.core.events import InvariantBroken
        from raftlab.core.invariants.broken import Broken

        found = list(self.broken)
        for at in self.timeline.postings("InvariantBroken"):
            event = self.timeline.event(at)
            assert isinstance(event, InvariantBroken)
            found.append(Broken(event.invariant, at, event.text))
        return [broken for broken in found if broken.position <= position]


def _contradict(one: list[tuple[int, int]], other: list[tuple[int, int]]) -> bool:
    """Return whether two lists of times and terms of one node overlap in time, but not in their terms."""

    def overlap(first: Sequence[int], second: Sequence[int]) -> bool:
        return min(first) <= max(second) and min(second) <= max(first)

    times, terms = zip(*one, strict=True)
    other_times, other_terms = zip(*other, strict=True)
    return overlap(times, other_times) and not overlap(terms, other_terms)


def open_traces(
    paths: Sequence[str],
    kind: str | None = None,
    progress: Callable[[float], bool | None] | None = None,
    *,
    whole: bool = True,
    skip: float = 0,
    copies: Copies | None = None,
) -> Opened:
    """Open one raftlab trace, or log files as the nodes of one cluster. The path "-" is standard input.

    Args:
        whole: with False, return when the first events of a raftlab trace are loaded. `loader` reads the rest.
        skip: the fraction (0 to 1) to leave out at the beginning of each log file.
        copies: the files to read instead of some log files.

    Raises:
        TraceError: a file is missing, or raftlab can't read or understand it.
    """
    paths = [path for path in paths if not is_notes(path)] or paths  # `logs/*` also matches a file of notes.
    try:
        return _open(paths, kind, progress, whole, skip, copies)
    except OSError as error:
        if error.filename is None:
            raise  # This error is not about one of the files. For example, the pipe of the progress bar is closed.
        raise TraceError(problem_text(error)) from None


def _open(
    paths: Sequence[str],
    kind: str | None,
    progress: Callable[[float], bool | None] | None,
    whole: bool,
    skip: float,
    copies: Copies | None,
) -> Opened:
    for path in paths:
        check_readable(path, TraceError)
        refuse_scenario(path)
    if "-" in paths:
        with _standard_input(kind) as file:
            files = [file if path == "-" else path for path in paths]
            opened = open_traces(files, kind, progress, whole=whole, skip=skip)
        opened.input_copy = file
        return opened
    if kind is None and not copies and any(is_ours(path) for path in paths):
        if len(paths) > 1:
            raise TraceError(tr("you can't open a trace together with other files. Open the trace alone"))
        loader = TraceLoader(paths[0])
        if whole:
            loader.load(progress)
        return Opened(loader.timeline, [], [], loader=loader)
    # Import these modules only now, because a raftlab trace needs neither of them and must open quickly.
    from raftlab.core.invariants import Checker
    from raftlab.importers import read

    imported = read(paths, kind, None if progress is None else _parts(progress), skip, copies)
    skipped: dict[str, int] = {}
    for report in imported.files:
        for reason, count in report.skipped.items():
            skipped[reason] = skipped.get(reason, 0) + count
    kinds = sorted({report.kind for report in imported.files if report.kind != "unknown"})
    header = TraceHeader(
        VERSION,
        source="+".join(kinds),
        nodes=tuple(imported.nodes),
        unit=imported.unit,
        knows=tuple(imported.knows),
        skipped=skipped,
        clocks=imported.clocks,
        clock_jumps=imported.clock_jumps,
        unclear_gaps=imported.unclear_gaps,
        peer_urls=imported.peer_urls,
        client_urls=imported.client_urls,
        plain_clients=imported.plain_clients,
        cluster_tokens=imported.cluster_tokens,
        times_contradict=imported.times_contradict,
        group=imported.group,
    )
    timeline = Timeline(header)
    timeline.cut_short = imported.cut_short
    checker = Checker()
    for position, (event, origin) in enumerate(zip(imported.events, imported.origins, strict=True)):
        timeline.append(event, origin)
        if not imported.checked:
            checker.observe(position, event)
    return Opened(timeline, imported.files, checker.broken, ids=imported.ids)


@contextmanager
def _standard_input(kind: str | None) -> Iterator[str]:
    """Copy standard input to a temporary file, and yield its path. The importers must read their input twice."""
    import tempfile

    with temporary_folder("input") as folder:
        copy = Path(folder, "stdin")
        try:
            _copy_input(copy, kind)
        except OSError as error:
            if error.errno in (errno.EBADF, errno.EISDIR):
                text = tr("raftlab can't read standard input: {reason}. Give the name of a file instead of `-`")
                raise TraceError(text.format(reason=error.strerror)) from None
            raise TraceError(
                tr(
                    "raftlab can't copy standard input to {folder}: {reason}. Free some space there, or "
                    "set TMPDIR to another folder",
                    folder=tempfile.gettempdir(),
                    reason=error.strerror,
                )
            ) from None
        if copy.stat().st_size > MOST_INPUT_BYTES:
            raise TraceError(
                tr(
                    "standard input has more than {most} GB of data. Save the important part in a file, and"
                    " open this file",
                    most=MOST_INPUT_BYTES >> 30,
                )
            )
        try:
            yield str(copy)
        except TraceError as error:
            raise TraceError(str(error).replace(str(copy), copy.name)) from None


def _copy_input(copy: Path, kind: str | None) -> None:
    """Copy standard input. Raise an OSError before the disk is full.

    Stop early if the input is too long, or if raftlab will refuse the copy because of its beginning.
    """
    import shutil
    import sys

    room, written = shutil.disk_usage(copy.parent).free * 0.9, 0
    with copy.open("wb") as file:
        while file.tell() <= MOST_INPUT_BYTES and (piece := sys.stdin.buffer.read(_PIECE)):
            if piece == bytes(len(piece)):  # A log file can begin with many zeros.
                file.seek(len(piece), os.SEEK_CUR)  # On most disks, such a gap needs no space.
                continue
            if written + len(piece) > room:
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
            written += file.write(piece)
            if kind is None and written == 2 * _PIECE:  # The first piece can be almost only zeros.
                from raftlab.importers.registry import can_open

                if not can_open(str(copy)):
                    break
        file.truncate()


def refuse_scenario(name: str) -> None:
    """Raise a TraceError if `name` is a built-in scenario, and not a file."""
    if name in scenario_names() and not os.path.exists(name):
        raise TraceError(
            tr(
                "{name} is a scenario, not a trace. Record it with `raftlab run {name} -o {name}.trace`. Then "
                "open {name}.trace",
                name=name,
            )
        )


def has_events(name: str) -> bool:
    """Return whether `name` is a trace, a log file or a folder with log files.

    Only such a file or folder wins over a built-in scenario or lesson with the same name.
    """
    if not os.path.isfile(name) and not os.path.isdir(name):
        return False
    from raftlab.importers.registry import detect
    from raftlab.importers.source import gather_sources

    with suppress(TraceError, OSError):
        return is_ours(name) or any(detect(it.head) for it in gather_sources([name])[0])
    return False


def scenario_names() -> list[str]:
    """Return the sorted names of the built-in scenarios. `shipped_scenarios` has the order for teaching."""
    return sorted(path.stem for path in data_path("lessons", "scenarios").glob("*.yaml"))


def shipped_scenarios() -> list[Scenario]:
    """Load the built-in scenarios in teaching order, topic by topic.

    Raises:
        ScenarioError: one of their files has mistakes.
    """
    from raftlab.core.scenario import TOPICS

    def order(it: Scenario) -> tuple[int, int, str]:
        topic = TOPICS.index(it.topic) if it.topic in TOPICS else len(TOPICS)
        step = _FIRST_STEPS.index(it.name) if it.name in _FIRST_STEPS else len(_FIRST_STEPS)
        return topic, step, it.title.casefold()

    return sorted((open_scenario(name) for name in scenario_names()), key=order)


@cache
def built_in_scenario(name: str) -> Scenario:
    """Load a built-in scenario, or raise a RaftlabError. A name from a web link must never open another file."""
    from raftlab.documents import read_scenario

    if name not in scenario_names():
        raise RaftlabError(tr("raftlab has no scenario with this name."))
    path = data_path("lessons", "scenarios", f"{name}.yaml")
    return read_scenario(path.read_text("utf-8"), name, path.name)


def open_scenario(name: str) -> Scenario:
    """Load a scenario by its name, or from a file. For a file with a built-in scenario's name, write ./NAME.

    Raises:
        ScenarioError: there is no such scenario, or its file has mistakes.
    """
    from difflib import get_close_matches

    from raftlab.documents import read_scenario

    path = Path(name)
    names = scenario_names()
    if name in names:
        return built_in_scenario(name)
    if not path.suffix and not path.exists():
        close = get_close_matches(name, names, 1)
        hint = (
            tr("Did you mean {close!r}?", close=close[0])
            if close
            else tr("The scenarios are {names}", names=", ".join(names))
        )
        raise ScenarioError(tr("there is no scenario or file {name!r}. {hint}", name=name, hint=hint))
    try:
        text = read_text_file(path, ScenarioError)
    except FileNotFoundError:
        raise ScenarioError(tr("there is no such file"), file=name) from None
    except IsADirectoryError:
        raise ScenarioError(tr("this is a folder. Name the YAML file of a scenario"), file=name) from None
    return read_scenario(text, path.stem, name)


def _parts(progress: Callable[[float], bool | None]) -> Callable[[int, int], None]:
    """Wrap `progress`, which takes a fraction, so that an importer can call it with `done` and `total`."""

    def show(done: int, total: int) -> None:
        progress(done / max(1, total))

    return show
