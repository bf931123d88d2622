"""Define the interface that all kinds of searches share, and their progress and result."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Protocol

from msgspec import Struct

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.explore.search import Search
    from raftlab.trace import Timeline

ABOUT_STATES: Final = tr("The search counts states. A state is the cluster at one moment.")


class Progress(Struct, frozen=True):
    """The progress of a search.

    `distinct` counts different states, and `generated` also counts repeated ones. `estimate` guesses how many different
    states there are in total, or is None without a good guess. Random runs set only `runs`.
    """

    generated: int = 0
    distinct: int = 0
    depth: int = 0
    estimate: int | None = None
    runs: int | None = None

    def words(self) -> str:
        """Return the progress as one short line."""
        if self.runs is not None:
            return tr("Runs: {runs:,}", runs=self.runs)
        if self.estimate is None or self.estimate <= self.distinct:
            return tr("States: {distinct:,} · Steps: {depth}", distinct=self.distinct, depth=self.depth)
        return tr(
            "States: {distinct:,} (estimated total: {estimate:,}) · Steps: {depth}",
            distinct=self.distinct,
            estimate=self.estimate,
            depth=self.depth,
        )


class Result(Struct, frozen=True):
    """The result of a search.

    If `found` is True, `property` names the broken guarantee or the reached condition. `timeline` is the trace of that
    run, if there is a trace. `complete` means that the search has found a shortest run, or that no such run exists
    within the limits. A search that has skipped steps and has found nothing is not complete.
    `sentences` explain the result to the user, the most important one first.
    """

    found: bool
    complete: bool
    property: str | None
    timeline: Timeline | None
    progress: Progress
    limits: dict[str, int | str]
    sentences: tuple[str, ...]


class Exploration(Protocol):
    """A search that makes progress only while you call `advance`. So you can pause it and continue at any time."""

    @property
    def done(self) -> bool:
        """Return whether the search has finished."""

    def advance(self, count: int) -> None:
        """Explore `count` states, or do a similar amount of work. 1,000 states usually take less than 0.1 s."""

    def progress(self) -> Progress:
        """Return the progress of the search."""

    def result(self) -> Result:
        """Return the result so far. Before the search is done, the result is partial."""


class SearchedRuns:
    """The base class for an `Exploration` that uses a `Search`. Each subclass adds the method `result`."""

    search: Search

    @property
    def done(self) -> bool:
        """Return whether the search has found a state that breaks a guarantee, or has seen all states."""
        return self.search.done

    def advance(self, count: int) -> None:
        """Try all steps from the next `count` states."""
        self.search.advance(count)

    def progress(self) -> Progress:
        """Return the progress of the search."""
        search = self.search
        return Progress(search.generated, search.distinct, search.depth, None if self.done else search.estimate())
