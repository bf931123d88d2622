"""Put the requests and answers of a history into one sorted list.

Each request and each answer is a *point*. A *place* is an index in the list of points. An operation is *open* between
its request and its answer. An operation without an answer stays open to the end.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct


class Point(Struct, frozen=True, gc=False):
    """The request or the answer of the operation with this number."""

    number: int
    is_answer: bool


def sorted_points(asked: Sequence[int], answered: Sequence[int | None]) -> list[Point]:
    """Sort the requests and answers by their moments. Both arguments have one item for each operation.

    If a request and an answer have the same moment, the request comes first. So their operations are concurrent.
    """
    order = [(moment, False, number) for number, moment in enumerate(asked)]
    order += [(moment, True, number) for number, moment in enumerate(answered) if moment is not None]
    return [Point(number, is_answer) for _, is_answer, number in sorted(order)]


def open_at(points: Sequence[Point], place: int) -> list[int]:
    """Return the numbers of the operations that are open just before a place, in the order of their requests."""
    answered = {point.number for point in points[:place] if point.is_answer}
    return [point.number for point in points[:place] if point.number not in answered]


def bit_masks(points: Sequence[Point], count: int) -> list[int]:
    """Return one bit for each of `count` operations. After an operation's answer, a later one can reuse its bit."""
    bits = [0] * count
    free: list[int] = []
    fresh = 1
    for point in points:
        if point.is_answer:
            free.append(bits[point.number])
        elif free:
            bits[point.number] = free.pop()
        else:
            bits[point.number] = fresh
            fresh <<= 1
    return bits
