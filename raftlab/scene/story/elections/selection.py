"""Complete or shorten the elections among the beats of a story."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from itertools import dropwhile, pairwise, takewhile
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import Answers, ElectionBeat, ElectionResult, ManyWins

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.story.beat import Beat


_SHOWN_WINS: Final = 2
"""If the leader changes again and again, a story shows this many wins, and counts the others."""
_PARTS: Final = ("elect.start", "elect.no", "elect.lost", "elect.win")
_STARTS: Final = ("elect.start", "elect.two", "elect.again")
_FAILURES: Final = ("elect.lost", "elect.split")


def with_merged_wins(possible: list[Beat], faults: Sequence[int]) -> list[Beat]:
    """Return the beats, with one beat for all later wins of a long series. `faults` has the positions that end one."""
    series: dict[int, list[ElectionResult]] = defaultdict(list)
    for beat in possible:
        if isinstance(beat, ElectionResult) and beat.is_about("elect.win"):
            series[bisect_right(faults, beat.position)].append(beat)
    for wins in series.values():
        if (count := len(wins) - _SHOWN_WINS) > 1:
            last_shown, last = wins[_SHOWN_WINS - 1], wins[-1]
            merged = range(last_shown.position + 1, last.position + 1)
            kinds = ("elect.", "down.", "entry.", "log.", "pre.")
            possible = [it for it in possible if not (it.position in merged and it.is_about(*kinds))]
            possible.append(_many_wins(last, count, last_shown))
    return sorted(possible, key=lambda beat: beat.position)


def _many_wins(last: ElectionResult, count: int, last_shown: ElectionResult) -> ManyWins:
    """Return the beat for the `count` wins after `last_shown`. It has the picture of the `last` one."""
    seconds = max(1, round((last.at_us - last_shown.at_us) / 1e6))
    reason = tr("Each election raises the term. The term is {term} now.", term=last.term)
    if last.term - last_shown.term > count:
        reason = tr("Each election raises the term, even a failed one. The term is {term} now.", term=last.term)
    draft = Draft(
        tr("Within {seconds} s, the nodes elect a leader {count} more times.", seconds=seconds, count=count),
        reason,
    )
    return ManyWins(
        "elect.many", last.position, last.at_us, node=last.node, term=last.term, config=last.config,
        voters=last.voters, has_unknown_votes=last.has_unknown_votes, count=count, draft=draft,
    )  # fmt: skip


def with_whole_elections(possible: list[Beat], kept: list[Beat]) -> list[Beat]:
    """Return `kept` and the beats that complete its elections, so that each election has a start and a result.

    Before a win, also add each candidate's last election that it lost because its log was behind.
    """
    shown = [it for it in kept if isinstance(it, ElectionBeat) and it.is_about("elect.start", "elect.win")]
    behind: dict[str, ElectionBeat] = {}
    for beat in possible:
        if isinstance(beat, Answers) and beat.refusal_reason == "log":
            behind[beat.node] = beat
        elif beat.is_about("elect.win"):
            if beat in kept:
                shown += behind.values()
            behind = {}
    tries = {(it.node, it.term) for it in shown if not it.is_alone}
    return [it for it in possible if it in kept or (it.is_about(*_PARTS) and (it.node, it.term) in tries)]


def with_rivals_starts(possible: list[Beat], kept: list[Beat]) -> list[Beat]:
    """Return `kept`. If a win directly follows the start or failure of another election, add the winner's start."""
    wins = {
        (win.node, win.term)
        for rival, win in pairwise(kept)
        if rival.is_about("elect.start", "elect.no", *_FAILURES)
        and win.is_about("elect.win")
        and (win.node, win.term) != (rival.node, rival.term)
    }
    starts = (it for it in possible if isinstance(it, ElectionBeat) and it.is_about("elect.start"))
    added = [it for it in starts if (it.node, it.term) in wins and not it.is_alone]  # The only voter asks nobody.
    return [it for it in possible if it in kept or it in added]


def without_repeated_elections(beats: list[Beat]) -> list[Beat]:
    """If a story ends with failed elections, keep only the first election and the start of the last one."""
    parts = (*_STARTS, *_FAILURES, "elect.no", "elect.pair", "elect.votes")
    tail = list(takewhile(lambda it: it.is_about(*parts), reversed(beats[:-1])))[::-1]
    after_first_failure = list(dropwhile(lambda it: not it.is_about(*_FAILURES), tail))[1:]
    last_start = [it for it in after_first_failure if it.is_about(*_STARTS)][-1:]
    return [*beats[: -1 - len(after_first_failure)], *last_start, beats[-1]] if last_start else beats
