"""Turn a random number into the jitter of a message: the random part of its delay.

This module computes only with integers, so every computer gets the same delays.
"""

from __future__ import annotations

from math import isqrt
from typing import Final

DRAW_BITS: Final = 24
"""Each function here gets a link's `jitter_us`, and a random number (`draw`) with this many bits."""
_DRAWS: Final = 1 << DRAW_BITS
_MILLION: Final = 1_000_000

# This table has -log2(1 - i/64) in parts per million, for i from 0 to 32.
_LOG2: Final = (
    0, 22_720, 45_804, 69_263, 93_109, 117_357, 142_019, 167_110, 192_645, 218_640, 245_112, 272_080, 299_560,
    327_575, 356_144, 385_290, 415_037, 445_411, 476_438, 508_147, 540_568, 573_735, 607_683, 642_448, 678_072,
    714_598, 752_072, 790_547, 830_075, 870_717, 912_537, 955_606, 1_000_000,
)  # fmt: skip
_LN2_PPM: Final = 693_147


_LOG2_STEP: Final = _DRAWS // 64


def _normal(jitter_us: int, draw: int) -> int:
    """Return a time with the mean 0 and the standard deviation `jitter_us`. The time can be negative."""
    # The sum of three random bytes is nearly normal, with the mean 765 / 2 and the standard deviation 256 / 2.
    total = (draw >> 16) + (draw >> 8 & 255) + (draw & 255)
    return jitter_us * (2 * total - 765) // 256


def _exponential(jitter_us: int, draw: int) -> int:
    """Return a time with the mean `jitter_us`. Short times are the most likely."""
    return jitter_us * _minus_ln_ppm(_DRAWS - draw) // _MILLION


def _pareto(jitter_us: int, draw: int) -> int:
    """Return a time from a Pareto distribution with exponent 2 that starts at 0.

    Half of the times are below 0.42 * `jitter_us`, and one in 10,000 is above 99 * `jitter_us`.
    """
    return jitter_us * isqrt(_DRAWS) // isqrt(_DRAWS - draw) - jitter_us


def _minus_ln_ppm(part: int) -> int:
    """Return -ln(part / 2**24) in parts per million, for a `part` from 1 to 2**24."""
    # Double `part` until the fraction is above 1/2. Then read between two values of the table.
    doublings = DRAW_BITS - (part - 1).bit_length()
    place, rest = divmod(_DRAWS - (part << doublings), _LOG2_STEP)
    low, high = _LOG2[place], _LOG2[place + 1]
    log2_ppm = doublings * _MILLION + low + (high - low) * rest // _LOG2_STEP
    return log2_ppm * _LN2_PPM // _MILLION


UNEVEN_JITTERS: Final = {"normal": _normal, "exponential": _exponential, "pareto": _pareto}
"""This table has the function for each `LinkModel.distribution` except "uniform"."""
