"""Describe what each setting of etcd means, and which values are valid. The data is in etcd_settings.yaml."""

from __future__ import annotations

import re
from contextlib import suppress
from functools import cache
from importlib.resources import files
from typing import Final

import yaml
from msgspec import Struct, convert

from raftlab.language import tr, tr_as

TRUE: Final = ("1", "t", "T", "true", "True", "TRUE")
URL: Final = r"\s*((?ai:https?|unixs?))://(\[[^\]\s,]+\]|[^\s:/,]*):([0-9]+)\s*"
_NUMBER: Final = r"([1-9](_?[0-9])*|0(_?[0-7])*|0[oO](_?[0-7])+|0[bB](_?[01])+|0[xX](_?[0-9a-fA-F])+)"
_LIMITS: Final = {"count": (0, 2**64 - 1), "number": (-(2**63), 2**63 - 1)}
_TIME: Final = r"(([0-9]*\.)?[0-9]+(ns|us|µs|ms|s|m|h))+"
_KINDS: Final = {
    "unchecked": (r"(?s).*", tr("Write any value.")),
    "list": (r"(?s).*", tr("Write a list.")),
    "age": (f"[-+]?([0-9]+|{_TIME})", tr("Write a number, or a time such as `30m` or `24h`.")),
    "token": ("simple(,.+)?|jwt,.+", tr("Write `simple`, or `jwt` with its options.")),
    "text": (r"(?s).*", tr("Write a text.")),
    "count": (_NUMBER, tr("Write a whole number (0 or more), without a unit.")),
    "number": (f"[-+]?{_NUMBER}", tr("Write a whole number without a unit.")),
    "switch": ("|".join(TRUE) + "|0|f|F|false|False|FALSE", tr("Write `true` or `false`.")),
    "time": (f"[-+]?(0|{_TIME})", tr("Write a time with a unit, such as `5s`.")),
    "urls": (f"{URL}(,{URL})*", tr("Write each address as `http://HOST:PORT` or `https://HOST:PORT`.")),
    "nodes": (
        f",*([^=,]*={URL}(,+|$))+",
        tr("Write each node with its name and address, such as `n1=http://10.0.0.1:2380`."),
    ),
}


class Setting(Struct, frozen=True, forbid_unknown_fields=True):
    """One setting of etcd 3.4. `versions` is a sentence about differences in other versions of etcd."""

    meaning: str
    kind: str = "text"
    choices: tuple[str, ...] = ()
    default: str = ""
    versions: str = ""

    def takes(self, value: str) -> bool:
        """Return whether etcd can read this value."""
        return value in self.choices if self.choices else bool(re.fullmatch(_KINDS[self.kind][0], value))

    def advice_for_number(self, value: str) -> str:
        """Return advice if this setting needs a number, and `value` is too large or has a wrong leading 0."""
        if self.kind not in _LIMITS:
            return ""
        if re.fullmatch("[-+]?0[0-7_]*[89][0-9_]*", value):
            return tr("Remove the zeros at the start. They make etcd read the number in base 8.")
        least, most = _LIMITS[self.kind]
        for read in (whole_number, float):
            with suppress(ValueError):
                text = tr("Write a whole number from {least} to {most}.", least=least, most=most)
                return "" if least <= read(value) <= most else text
        return ""

    @property
    def advice(self) -> str:
        """Return a sentence that tells the user which values are valid."""
        choices = tr_as("list", " or ").join(f"`{it}`" for it in self.choices)
        return tr("Write {choices}.", choices=choices) if choices else _KINDS[self.kind][1]


def whole_number(text: str) -> int:
    """Read a number, or raise ValueError. As in Go, a leading 0 means base 8."""
    return int(text, 8 if re.match("[-+]?0[0-9_]", text) else 0)


@cache
def settings() -> dict[str, Setting]:
    """Return all settings by the name of their flag, such as "data-dir"."""
    text = files("raftlab.lab").joinpath("etcd_settings.yaml").read_text("utf-8")
    data = yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    meaning = tr("raftlab doesn't check this setting. See `etcd --help`.")
    return {
        **convert(data["explained"], dict[str, Setting]),
        **dict.fromkeys(data["others"], Setting(meaning, "unchecked")),
        **dict.fromkeys(
            data["newer"], Setting(meaning, "unchecked", versions=tr("etcd 3.4.23 doesn't have this setting yet."))
        ),
    }
