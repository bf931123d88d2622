"""A dialog that checks whether the answers to clients are linearizable. The keyboard works during the check."""

from __future__ import annotations

from time import perf_counter
from typing import TYPE_CHECKING, ClassVar, Final

from textual.binding import BindingType

from raftlab.core.linearizability import CheckOutcome, ClientHistory, Verdict, check, partitions
from raftlab.language import tr, tr_count
from raftlab.scene.cells import BOLD
from raftlab.tui.fitting import wrap
from raftlab.tui.keys import shown
from raftlab.tui.modal import Modal
from raftlab.tui.pane import Line, Piece
from raftlab.view.history_words import histories_line

if TYPE_CHECKING:
    from collections.abc import Iterator

    from textual.timer import Timer

    from raftlab.trace import Timeline

STEPS: Final = 40_000
"""The search takes at most this many steps per key of the store, to stay fast. `raftlab run` allows more steps."""

_EVENTS_AT_ONCE: Final = 512
_SLICE_S: Final = 0.02


def check_answers(timeline: Timeline, verdicts: list[Verdict]) -> Iterator[str]:
    """Check the clients' operations on each key of the store, and append the results to `verdicts`.

    After each piece of work, yield a text about the progress. The last text is the result.
    """
    history, at = ClientHistory(), 0
    while at < len(timeline) or not timeline.complete:
        yield tr("reading the clients' requests {part:.0%}", part=at / max(1, len(timeline)))
        news = timeline.events(at, at + _EVENTS_AT_ONCE)
        for position, event in enumerate(news, at):
            history.observe(position, event)
        at += len(news)
    keys = [operations for _, operations in partitions(history.operations())]
    for operations in keys:
        yield tr_count(
            "checking the answers: {done} of {count} key",
            "checking the answers: {done} of {count} keys",
            len(keys),
            done=len(verdicts),
        )
        verdicts += check(operations, STEPS, when=history.when)
    yield histories_line(verdicts, history.left_out(), len(history.serializable))


class HistoriesScreen(Modal[int]):
    """Shows the progress and the result. Enter closes the dialog and returns the first wrong answer's position."""

    BINDINGS: ClassVar[list[BindingType]] = [shown("enter", "take", tr("go to the event"))]

    def __init__(self, timeline: Timeline) -> None:
        super().__init__(tr("the answers that clients got"))
        self.verdicts: list[Verdict] = []
        self._timeline, self._pieces, self._words = timeline, check_answers(timeline, self.verdicts), ""
        self._working: Timer | None = None

    def on_mount(self) -> None:
        super().on_mount()
        self._working = self.set_interval(2 * _SLICE_S, self._work)

    def _work(self) -> None:
        """Continue the check for a short time. While the run is still loading, do only one piece of work."""
        until = perf_counter() + _SLICE_S
        for words in self._pieces:
            self._words = words
            if perf_counter() >= until or not self._timeline.complete:
                break
        else:
            assert self._working is not None
            self._working.stop()
        self.refresh_lines()

    @property
    def wrong(self) -> int | None:
        """The position of the first wrong answer, or None if the check has found none so far."""
        found = [it.offender.complete for it in self.verdicts if it.offender is not None and _is_wrong(it)]
        return min((at for at in found if at is not None), default=None)

    def lines(self) -> list[Line]:
        width = min(72, self.app.size.width - 12)
        found: list[Line] = [(Piece(row, "ink", BOLD),) for row in wrap(self._words, width)]
        for verdict in self.verdicts:
            if verdict.outcome is not CheckOutcome.LINEARIZABLE:
                ink = "bad_text" if _is_wrong(verdict) else "muted"
                found += [(), *((Piece(row, ink),) for row in wrap(verdict.words, width))]
        hint = (
            tr("esc: close")
            if self.wrong is None
            else tr("enter: go to the wrong answer, event {wrong:,} · esc: close", wrong=self.wrong)
        )
        return [*found, (), (Piece(hint, "muted"),)]

    def action_take(self) -> None:
        self.dismiss(self.wrong)


def _is_wrong(verdict: Verdict) -> bool:
    return verdict.outcome is CheckOutcome.VIOLATED
