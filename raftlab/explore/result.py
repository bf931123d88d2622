"""What a screen needs from a search of any kind: slices of work, the progress, and the result."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from msgspec import Struct

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.explore.search import Search
    from raftlab.trace import Timeline


class Progress(Struct, frozen=True):
    """How far a search is.

    `distinct` counts different states, and `generated` also counts repeated ones. `estimate` guesses the last value of
    `distinct` if nothing breaks (None: too early). A search with random runs counts only its `runs`.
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
        if self.estimate is None:
            return tr("States: {distinct:,} · Steps: {depth}", distinct=self.distinct, depth=self.depth)
        return tr(
            "States: {distinct:,} of perhaps {estimate:,} · Steps: {depth}",
            distinct=self.distinct,
            estimate=self.estimate,
            depth=self.depth,
        )


class Result(Struct, frozen=True):
    """The answer of a search.

    If a run was `found`, `timeline` has it, and `property` is the broken guarantee or the reached condition.
    `complete`: the answer is sure within the limits, so the run is a shortest one, or there is none. `sentences` say
    all this to a person, the most important one first.
    """

    found: bool
    complete: bool
    property: str | None
    timeline: Timeline | None
    progress: Progress
    limits: dict[str, int | str]
    sentences: tuple[str, ...]


class Exploration(Protocol):
    """A search for a run. To stop it, don't call `advance`. You can go on at any time."""

    @property
    def done(self) -> bool:
        """Whether more work would change nothing."""

    def advance(self, count: int) -> None:
        """Work for about as long as `count` states need. 1,000 states need some hundredths of a second."""

    def progress(self) -> Progress:
        """Return how far the search is."""

    def result(self) -> Result:
        """Return the answer so far. Before the search is done, the answer is partial."""


class SearchedRuns:
    """An exploration that a `Search` does. Each kind adds its own `result`."""

    search: Search

    @property
    def done(self) -> bool:
        """Whether the search has found a broken state, or has seen all states."""
        return self.search.done

    def advance(self, count: int) -> None:
        """Try all steps from the next `count` states."""
        self.search.advance(count)

    def progress(self) -> Progress:
        """Return how far the search is."""
        search = self.search
        return Progress(search.generated, search.distinct, search.depth, None if self.done else search.estimate())
