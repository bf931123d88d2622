"""The kinds of values in documents, such as a time, a percentage, a bandwidth or a list of names.

Each kind can read its value from YAML and write it back. The tables in `settings` and `commands` give the kind for each
key. Inside raftlab, the quantities are integers: microseconds, parts per million, bytes per second.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from fractions import Fraction
from typing import Any, Final

import yaml
from msgspec import Struct

from raftlab.core.times import parse_duration
from raftlab.documents.yaml_reader import Reader
from raftlab.language import tr


class Kind(Struct, frozen=True):
    """Describes one kind of value. `read` gets such a value from a document, and `write` turns it into YAML."""

    read: Callable[[Reader], Any]
    write: Callable[[Any], str]


# -- Writing ----------------------------------------------------------------------------------------------------------

_PLAIN = re.compile(r"[A-Za-z][A-Za-z0-9_-]*")
_NOT_PLAIN = {"true", "false", "yes", "no", "on", "off", "null"}
"""These words need quotes, because YAML reads them as true, false or null."""


def write_text(text: str) -> str:
    """Return a text as YAML, without quotes if it is a plain word."""
    if _PLAIN.fullmatch(text) and text.lower() not in _NOT_PLAIN:
        return text
    return str(yaml.safe_dump(text, default_style='"', allow_unicode=True, width=float("inf"))).strip()


def _decimal(number: int, digits: int) -> str:
    """Return `number` with a decimal point before its last `digits` digits: `_decimal(1500, 3)` is "1.5"."""
    whole, rest = divmod(number, 10**digits)
    return f"{whole}.{rest:0{digits}d}".rstrip("0").removesuffix(".")


def write_duration(time_us: int) -> str:
    """Return a time in the largest unit that keeps it short and exact: 2s, 1.5s, 250ms, 12.345678s, 40us."""
    for unit, digits in (("s", 6), ("ms", 3)):
        if time_us >= 10**digits:
            return _decimal(time_us, digits) + unit
    return f"{time_us}us" if time_us else "0s"


def write_part(ppm: int) -> str:
    """Return parts per million as a percentage: 10%, 0.25%."""
    return _decimal(ppm, 4) + "%"


def write_bandwidth(rate: int) -> str:
    """Return bytes per second in the largest unit that gives a whole number, such as 10MB/s. No limit is "0"."""
    for unit, size in (("GB/s", 10**9), ("MB/s", 10**6), ("kB/s", 1_000)):
        if rate and rate % size == 0:
            return f"{rate // size}{unit}"
    return f"{rate}B/s" if rate else "0"


def write_list(names: Sequence[str]) -> str:
    """Return names in brackets: [n1, n2]."""
    return f"[{', '.join(write_text(name) for name in names)}]"


def write_mapping(items: dict[str, str]) -> str:
    """Return keys and values in braces: {node: n1, after: 20ms}. The values are already YAML."""
    return "{" + ", ".join(f"{name}: {value}" for name, value in items.items()) + "}"


# -- Reading ----------------------------------------------------------------------------------------------------------

_BANDWIDTH = re.compile(r"(\d{1,30}(?:\.\d{1,30})?)\s*(?:([kMG]|[KMG]i)?(bit|B)/s)?")
_SIZES: Final = {"": 1, "k": 10**3, "M": 10**6, "G": 10**9, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30}


def _read_part(reader: Reader) -> int:
    text = reader.text().strip()
    try:
        part = float(text[:-1]) / 100 if text.endswith("%") else float(text)
    except ValueError:
        part = -1.0
    if not 0 <= part <= 1:
        reader.wrong(
            tr("{path!r} must be from 0% to 100%, such as 10% or 0.1, not {text!r}", path=reader.path, text=text)
        )
        return 0
    return round(part * 1_000_000)


def _read_bandwidth(reader: Reader) -> int:
    text = reader.text().strip()
    found = _BANDWIDTH.fullmatch(text)
    rate = 0
    if found is not None:
        number, prefix, unit = found.groups("")
        rate = int(Fraction(number) * _SIZES[prefix] / (8 if unit == "bit" else 1))
    if rate == 0 and text != "0":
        reader.wrong(
            tr(
                "{path!r} must be a bandwidth such as 10MB/s, 1Gbit/s or 1500 (bytes per second), not {text!r}. "
                "For no limit, write 0",
                path=reader.path,
                text=text,
            )
        )
    return rate


_FACTOR = re.compile(r"\d{1,30}(\.\d{1,30})?")
_PERCENT_CHANGE = re.compile(rf"[+-]{_FACTOR.pattern}%")
_FASTEST_PPM: Final = 100_000_000


def _read_clock_rate(reader: Reader) -> int:
    text = reader.text().strip()
    ppm = 0
    if _FACTOR.fullmatch(text):
        ppm = round(Fraction(text) * 1_000_000)
    elif _PERCENT_CHANGE.fullmatch(text):
        ppm = round((100 + Fraction(text.removesuffix("%"))) * 10_000)
    if not 1 <= ppm <= _FASTEST_PPM:
        reader.wrong(
            tr(
                "{path!r} must be the speed of a clock from 0.000001 to 100, such as 1.01, +1% or -0.5%, not {text!r}",
                path=reader.path,
                text=text,
            )
        )
        return 1_000_000
    return ppm


_RANGE_WORD = re.compile(r" to |\s*[~\uff5e\u5230]\s*")  # Chinese has a wide tilde, and its own word for "to".


def _read_range(reader: Reader) -> tuple[int, int]:
    text = reader.text()
    low_text, dash, high_text = _RANGE_WORD.sub("-", text).partition("-")
    if low_text.rstrip()[-1:].isdecimal():
        low_text += high_text.lstrip("0123456789. ")  # In 150-300ms, the unit belongs to both numbers.
    try:
        low = parse_duration(low_text)
        high = parse_duration(high_text) if dash else 2 * low
    except ValueError:
        low = high = 0
    if low > high or low <= 0:
        reader.wrong(
            tr(
                "{path!r} must be a time or a range of times such as 150ms-300ms, not {text!r}",
                path=reader.path,
                text=text,
            )
        )
        return 150_000, 300_000
    return low, high


def _read_groups(reader: Reader) -> tuple[tuple[str, ...], ...]:
    groups = tuple(item.texts() for item in reader.items())
    names = [name for group in groups for name in group]
    if len(names) != len(set(names)):
        reader.wrong(tr("a node is in two groups: keep it in only one group"))
    return groups


TIME: Final = Kind(Reader.duration, write_duration)
SOME_TIME: Final = Kind(lambda reader: reader.duration(1), write_duration)
"""This kind is a time that is longer than 0."""
TIMES: Final = Kind(_read_range, lambda times: f"{write_duration(times[0])}-{write_duration(times[1])}")
"""This kind is a range such as 150ms-300ms. A single time, such as 1s, means the range up to its double: 1s-2s."""
PART: Final = Kind(_read_part, write_part)
BOOLEAN: Final = Kind(Reader.boolean, lambda value: "true" if value else "false")
BANDWIDTH: Final = Kind(_read_bandwidth, write_bandwidth)
CLOCK_RATE: Final = Kind(_read_clock_rate, lambda ppm: _decimal(ppm, 6))
"""This kind is a clock's speed as a factor. For example, 1.01 is 1% too fast."""
TEXT: Final = Kind(Reader.text, write_text)
NODES: Final = Kind(Reader.texts, write_list)
GROUPS: Final = Kind(_read_groups, lambda groups: f"[{', '.join(write_list(group) for group in groups)}]")


def count(low: int = 0, high: int | None = None) -> Kind:
    """Return a Kind for whole numbers from `low` to `high`, both included."""
    return Kind(lambda reader: reader.integer(low, high), str)


def choice(*values: str) -> Kind:
    """Return a Kind that allows only these values. In a document, `by_term` is written as `by-term`."""
    words = {value.replace("_", "-"): value for value in values}

    return Kind(lambda reader: words[reader.choice(words)], lambda value: value.replace("_", "-"))
