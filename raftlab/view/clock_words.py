"""Describe corrected clocks. Readers must know that the times in raftlab differ from those in the log files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Mapping

_UNITS = ((86_400_000_000, "d"), (3_600_000_000, "h"), (60_000_000, "min"), (1_000_000, "s"), (1_000, "ms"))


def clock_sentences(clocks: Mapping[str, int]) -> list[str]:
    """Return a sentence for each wrong clock. `clocks` says by how many microseconds each node's clock was ahead."""
    found = []
    for node, offset in clocks.items():
        if offset > 0:
            sentence = tr("{node}'s clock is {time} ahead of the others. raftlab corrects the times of {node}.")
        else:
            sentence = tr("{node}'s clock is {time} behind the others. raftlab corrects the times of {node}.")
        found.append(sentence.format(node=node, time=span(abs(offset))))
    return found


def jump_sentences(jumps: Mapping[str, int], times_contradict: bool) -> list[str]:
    """Return a sentence for each clock that jumped, and a warning if the times still contradict each other."""
    found = []
    for node, jump_us in jumps.items():
        if jump_us > 0:
            sentence = tr("{node}'s clock jumps forward by about {time}. raftlab corrects the times after the jump.")
        else:
            sentence = tr("{node}'s clock jumps back by about {time}. raftlab corrects the times after the jump.")
        found.append(sentence.format(node=node, time=span(round(abs(jump_us), -6))))
    if times_contradict:
        found.append(
            tr(
                "The times in these files contradict each other, perhaps because a clock jumped. "
                "So raftlab can't tell how long anything took, and the order of the events can be wrong."
            )
        )
    return found


def clock_note(clocks: Mapping[str, int]) -> str:
    """Return the corrections in a few words, for a title, or "" if all clocks agree."""
    told = (f"{node} {'+' if offset > 0 else '−'}{span(abs(offset))}" for node, offset in clocks.items())
    return tr("corrected clocks: {offsets}", offsets=", ".join(told)) if clocks else ""


def span(time_us: int) -> str:
    """Return a length of time in its largest units: "1 h 2 min", "3.2 s", "40 ms"."""
    for place, (size, unit) in enumerate(_UNITS):
        if time_us >= size:
            if unit in ("s", "ms"):
                return f"{time_us / size:.3g} {unit}".replace("1e+03", "1000")
            smaller, name = _UNITS[place + 1]
            rest = time_us % size // smaller
            return f"{time_us // size} {unit} {rest} {name}" if rest else f"{time_us // size} {unit}"
    return f"{time_us} µs"
