"""Open a raftlab trace, log files or a scenario."""

from __future__ import annotations

import os
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError, ScenarioError, TraceError
from raftlab.core.events import InvariantBroken
from raftlab.core.origin import OWN_RAFT
from raftlab.files import check_readable, is_notes, problem_text, read_text_file
from raftlab.language import sentences, tr
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.codec import VERSION
from raftlab.trace.replacing import is_ours

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.invariants import Broken
    from raftlab.core.scenario import Scenario
    from raftlab.importers import FileReport
    from raftlab.importers.folders import Copies

_FIRST_STEPS: Final = ("healthy-cluster", "leader-crash", "split-vote", "symmetric-partition", "lagging-follower")
"""These scenarios come first, in this order. The others are sorted by title within their topic."""


class Opened(Struct):
    """A timeline and facts about its files. `broken` has the broken invariants that an import found."""

    timeline: Timeline
    files: list[FileReport]
    broken: list[Broken]
    input_copy: str = ""
    """This is the path of the temporary copy of standard input. The copy is gone, but events still refer to it."""
    ids: tuple[str, ...] = ()
    """The log files name these IDs of nodes."""
    loader: TraceLoader | None = None
    """Only a raftlab trace has a loader. It reads the rest of the file, and the lines that come later."""

    def name_of(self, file: str) -> str:
        """Return a file's path, but "stdin" for the copy of standard input."""
        return file.replace(self.input_copy, "stdin") if self.input_copy else file

    def broken_until(self, position: int) -> list[Broken]:
        """Return the invariants that broke at or before `position`, according to the trace or the import."""
        from raftlab.core.invariants.broken import Broken

        found = list(self.broken)
        for at in self.timeline.postings("InvariantBroken"):
            event = self.timeline.event(at)
            assert isinstance(event, InvariantBroken)
            found.append(Broken(event.invariant, at, event.text))
        return [broken for broken in found if broken.position <= position]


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
        for path in paths:
            check_readable(path, TraceError)
            refuse_scenario(path)
        if "-" in paths:
            from raftlab.session.standard_input import copy_of_input

            with copy_of_input(kind) as file:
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
        return _import_logs(paths, kind, progress, skip, copies)
    except OSError as error:
        if error.filename is None:
            raise  # This error is not about one of the files. For example, the pipe of the progress bar is closed.
        raise TraceError(problem_text(error)) from None


def _import_logs(
    paths: Sequence[str],
    kind: str | None,
    progress: Callable[[float], bool | None] | None,
    skip: float,
    copies: Copies | None,
) -> Opened:
    """Turn log files into a timeline, and check its events."""
    # Import these modules only now, because a raftlab trace needs neither of them and must open quickly.
    from raftlab.core.invariants import Checker
    from raftlab.importers import read

    imported = read(paths, kind, None if progress is None else _with_two_counts(progress), skip, copies)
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
        line_times_us=imported.line_times_us,
        peer_urls=imported.peer_urls,
        client_urls=imported.client_urls,
        unknown_flags=imported.unknown_flags,
        plain_clients=imported.plain_clients,
        etcd_versions=imported.etcd_versions,
        cluster_tokens=imported.cluster_tokens,
        times_contradict=imported.times_contradict,
        group=imported.group,
        doubt=imported.doubt,
        hints=imported.hints if OWN_RAFT in kinds else None,
    )
    timeline = Timeline(header)
    timeline.cut_short = imported.cut_short
    checker = Checker()
    for position, (event, origin) in enumerate(zip(imported.events, imported.origins, strict=True)):
        timeline.append(event, origin)
        if not imported.checked:
            checker.observe(position, event)
    return Opened(timeline, imported.files, checker.broken, ids=imported.ids)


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
    from raftlab.importers.folders import gather_sources
    from raftlab.importers.registry import detect

    with suppress(TraceError, OSError):
        return is_ours(name) or any(detect(it.head) for it in gather_sources([name])[0])
    return False


@cache
def scenario_names() -> tuple[str, ...]:
    """Return the sorted names of the built-in scenarios. `shipped_scenarios` has the order for teaching."""
    return tuple(sorted(path.stem for path in data_path("lessons", "scenarios").glob("*.yaml")))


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
        guesses = (tr("Did you mean {close!r}?", close=it) for it in get_close_matches(name, names, 1, 0.5))
        hint = sentences(*guesses, tr("`raftlab scenarios` lists all scenarios."))
        raise ScenarioError(tr("there is no scenario or file {name!r}. {hint}", name=name, hint=hint))
    try:
        text = read_text_file(path, ScenarioError)
    except FileNotFoundError:
        raise ScenarioError(tr("there is no such file"), file=name) from None
    except IsADirectoryError:
        raise ScenarioError(tr("this is a folder. Name the YAML file of a scenario"), file=name) from None
    return read_scenario(text, path.stem, name)


def _with_two_counts(progress: Callable[[float], bool | None]) -> Callable[[int, int], None]:
    """Wrap `progress`, which takes a fraction, so that an importer can call it with `done` and `total`."""

    def show(done: int, total: int) -> None:
        progress(done / max(1, total))

    return show
