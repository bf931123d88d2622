"""Fill values into the sentences of a diagnosis, such as those in kinds.yaml."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from raftlab.diagnose.history import UNNAMED
from raftlab.language import listed, shown, tr, tr_as

if TYPE_CHECKING:
    from raftlab.diagnose.playbook import Sentences

_LONGEST_VALUE: Final = 160
_VALUE: Final = re.compile(r"\{(\??)([a-z_.]+)\}")
_NO_PERIODS: Final = {
    tr_as("no period", "From {time} to {time}"): tr_as("no period", "At {time}"),
    tr_as("no period", "from {time} to {time}"): tr_as("no period", "at {time}"),
}
_SPACE_IN_CHINESE: Final = re.compile(r"(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])")
_WITH_FIELDS: Final = re.compile(r"(?P<message>.+?) \((?P<fields>[a-z-]+: .+)\)")
_FIELD: Final = re.compile(r"([a-z-]+): ((?<=error: ).+|.+?(?=, [a-z-]+: |$))")
"""The field `error` is free text, and comes last."""
_CHOICE: Final = re.compile(r"<(\w+):([\w' ]+)\|([\w' ]+)>")


def fill(choices: Sentences, values: dict[str, Any]) -> str:
    """Translate and fill in the first sentence whose values are all known. Return "" if there is no such sentence.

    The top of kinds.yaml explains the brackets in a sentence.
    """

    def choose(found: re.Match[str]) -> str:
        return found[2 if len(values[found[1]]) == 1 else 3]

    def insert(found: re.Match[str]) -> str:
        text = "" if found[1] else _words(values[found[2]])
        is_quoted = found.string.count("`", 0, found.start()) % 2
        return text.replace("`", "'") if is_quoted else text  # A backtick would end the quotation.

    sentence = _first_known(choices, values)
    return _tidy(_VALUE.sub(insert, _CHOICE.sub(choose, tr(sentence)))) if sentence else ""


def shown_keys(choices: Sentences, values: dict[str, Any]) -> set[str]:
    """Return the names of the values that `fill` shows."""
    return {key for is_hidden, key in _VALUE.findall(_first_known(choices, values)) if not is_hidden}


def _first_known(choices: Sentences, values: dict[str, Any]) -> str:
    texts = (choices,) if isinstance(choices, str) else choices
    return next((it for it in texts if all(values.get(key) for _, key in _VALUE.findall(it))), "")


def _tidy(text: str) -> str:
    """Correct a sentence after its values are filled in: "from 10:00:05 to 10:00:05" becomes "at 10:00:05".

    Also add a missing capital letter, and remove spaces between Chinese words and a doubled end of a quoted sentence.
    """
    text = re.sub(r"`([^`]*)`", _quote_each_field, text)
    text = re.sub(r"( \w+|\))\.(`[.。])", r"\1\2", text)
    text = re.sub(r"(?<=\w\?`)\.", "", text)
    for time in re.findall(r"\d\d:\d\d:\d\d", text):
        for period, moment in _NO_PERIODS.items():
            text = text.replace(period.format(time=time), moment.format(time=time))
    return _SPACE_IN_CHINESE.sub("", re.sub(rf"(^|\. ){UNNAMED}", rf"\1{UNNAMED.capitalize()}", text))


def _quote_each_field(quotation: re.Match[str]) -> str:
    """Quote a message and its fields separately. The importer has joined them, so the log file has no such text."""
    found = _WITH_FIELDS.fullmatch(quotation[1])
    if not found:
        return quotation[0]
    fields = (f"{name}: `{value}`" for name, value in _FIELD.findall(found["fields"]))
    return f"`{found['message']}` ({', '.join(fields)})"


def _words(value: object) -> str:
    items = value if isinstance(value, list) else [str(value)]
    text = listed(shown(it) if it.startswith(UNNAMED) else it for it in items)
    text = text.replace("\n", " ")
    while text.endswith(")") and text.count(")") > text.count("("):
        text = text[:-1]
    if len(text) <= _LONGEST_VALUE:
        return text
    cause = text.rpartition(": ")[2]  # The cause of an error comes after the last colon. Keep all of it.
    end = cause if 50 <= len(cause) <= 100 else re.sub(r"^\S{0,30} ", "", text[-50:])
    start = re.sub(r" \S{0,30}$", "", text[: 150 - max(50, len(end))])  # Don't cut a word.
    return f"{start} … {end}"
