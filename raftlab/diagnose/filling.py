"""Fill values into the sentences of a diagnosis, such as those in kinds.yaml."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextvars import ContextVar
from typing import Any, Final

from raftlab.diagnose.history import UNNAMED, UUID
from raftlab.diagnose.playbook import Sentences
from raftlab.language import listed, shown, tr, tr_as
from raftlab.view.new_ids import plain_name

PICTURE_NAMES: Final = ContextVar[dict[str, str]]("picture_names")
"""While `diagnose` writes an answer for a picture, this maps "the node in a.log" to a name such as "unnamed-1".

It also maps "n3+" to "n3 (restored)".
"""
_LONGEST_VALUE: Final = 160
_START_AND_END: Final = 150
_SHORTEST_END: Final = 50
_LONGEST_END: Final = 100
"""Of a value with more than `_LONGEST_VALUE` characters, a sentence shows only the start and the end."""
_VALUE: Final = re.compile(r"\{(\?!?|)([a-z_.]+)\}('s|)")
_NO_PERIODS: Final = {
    tr_as("no period", "From {time} to {time}"): tr_as("no period", "At {time}"),
    tr_as("no period", "from {time} to {time}"): tr_as("no period", "at {time}"),
}
_SPACE_IN_CHINESE: Final = re.compile(r"(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])")
_CHANGED: Final = r",? ?… |(?: \(|, )[a-z-]+: |(?<=… )[a-z-]+: | ?[`\n] ?"
"""Matches a cut, the name of a field that the importer has joined to a message, or a character that we can't quote."""
_QUOTATION: Final = re.compile(r"`\{([a-z_.]*(?:error|text|news))\}`")
"""Matches a value that comes from a log line. `_only_logged_words` decides where its backticks go."""
_CLIENT_KEYS: Final = (".key", ".asked_key")
"""A client's key is never the name of a node, and its brackets belong to it."""
_CHOICE: Final = re.compile(r"<(\w+):([\w' ]+)\|([\w' ]+)>")


def fill(choices: Sentences, values: dict[str, Any]) -> str:
    """Translate and fill in the first sentence whose values are all known. Return "" if there is no such sentence.

    An empty text, 0 and False count as unknown. The top of kinds.yaml explains the brackets in a sentence.
    """

    def choose(found: re.Match[str]) -> str:
        key, singular, plural = found.groups()
        return singular if len(values[key]) == 1 else plural

    def insert(found: re.Match[str]) -> str:
        is_hidden, key, possessive = found.groups()
        words = _shortened if key.endswith(_CLIENT_KEYS) else _words
        text = "" if is_hidden else words(values[key])
        if key in quoted:
            return _only_logged_words(text, values.get("renamed", ())) + possessive
        if possessive and text.startswith(UNNAMED):
            text = f"the {text.removeprefix(UNNAMED)} node"  # not translated: only English texts have "'s".
        is_code = found.string.count("`", 0, found.start()) % 2
        return text.replace("\n", " ").replace("`", r"\x60" if is_code else "`") + possessive  # A backtick ends code.

    if not (sentence := first_known(choices, values)):
        return ""
    quoted = _QUOTATION.findall(sentence)
    return _tidy(_VALUE.sub(insert, _CHOICE.sub(choose, _QUOTATION.sub(r"{\1}", tr(sentence)))))


def shown_keys(choices: Sentences, values: dict[str, Any]) -> set[str]:
    """Return the names of the values that `fill` shows."""
    return {key for is_hidden, key, _ in _VALUE.findall(first_known(choices, values)) if not is_hidden}


def shown_values(choices: Sentences, values: dict[str, Any]) -> frozenset[str]:
    """Return the values that `fill` shows. A list, such as a list of nodes, gives each of its items."""
    found = (values[key] for key in shown_keys(choices, values))
    return frozenset(item for it in found for item in (it if isinstance(it, list) else [str(it)]))


def first_known(choices: Sentences, values: dict[str, Any]) -> str:
    """Return the first sentence in which each `{name}` and `{?name}` is set, and no `{?!name}` is. Or return ""."""
    texts = (choices,) if isinstance(choices, str) else choices
    fits = (it for it in texts if all(bool(values.get(key)) != (how == "?!") for how, key, _ in _VALUE.findall(it)))
    return next(fits, "")


def _tidy(text: str) -> str:
    """Correct a sentence after its values are filled in: "from 10:00:05 to 10:00:05" becomes "at 10:00:05".

    Also add a missing capital letter, and remove spaces between Chinese words and a doubled end of a quoted sentence.
    """
    text = re.sub(r"( \w+|\))\.(`[.。])", r"\1\2", text)
    text = re.sub(r"(?<=\w\?`)\.", "", text)
    for time in re.findall(r"\d\d:\d\d:\d\d", text):
        for period, moment in _NO_PERIODS.items():
            text = text.replace(period.format(time=time), moment.format(time=time))
    parts = text.split("`")  # Each second part is a quotation.
    parts[::2] = (re.sub(r"(^|\. )the(?= nodes? (in|with ID) | .+? node's )", r"\1The", it) for it in parts[::2])
    return _SPACE_IN_CHINESE.sub("", "`".join(parts))


def _only_logged_words(text: str, renamed: Iterable[str]) -> str:
    """Return the text in backticks, but leave out of them what raftlab has changed. So `grep -F` finds each quotation.

    `renamed` has the names that the importer has put in the place of IDs. This could be better, because a name
    that the log line really has can also end a quotation.
    """
    names = (rf" ?(?<![\w/.\"-]){re.escape(it)}(?![\w+-]|\.\w) ?" for it in renamed)
    pieces = re.split(f"({'|'.join((_CHANGED, *names))})", text)
    return "".join(
        it.replace("`", "'").replace("\n", " ") if place % 2 else _quoted(it) for place, it in enumerate(pieces)
    )


def _quoted(piece: str) -> str:
    """Return the piece in backticks. The bracket that closes a list of fields stays outside."""
    words = re.sub(r"\)\.?$", "", piece) if piece.count(")") > piece.count("(") else piece
    bracket = "" if words == piece else ")"
    return f"`{words}`{bracket}" if re.search(r"\w", words) else piece


def node_words(name: str) -> str:
    """Return what a sentence calls a node. Any other text stays as it is."""
    if re.fullmatch(UUID, name):
        return tr("the node with ID {id}", id=name.partition("-")[0])
    if re.fullmatch(r"[\w.-]+\++", name):
        return PICTURE_NAMES.get({}).get(name) or plain_name(name)
    return PICTURE_NAMES.get({}).get(name, shown(name)) if name.startswith(UNNAMED) else name


def _words(value: object) -> str:
    """Return a value or a list of nodes as text."""
    items = value if isinstance(value, list) else [str(value)]
    if len(items) > 2 and all(it.startswith(UNNAMED) and it not in PICTURE_NAMES.get({}) for it in items):
        return _shortened(tr("the nodes in {files}", files=listed(it.removeprefix(UNNAMED) for it in items)))
    # Before another name, "the node with ID" could seem to have two IDs.
    text = listed(map(node_words, sorted(items, key=lambda it: bool(re.fullmatch(UUID, it)))))
    return _without_extra_brackets(_shortened(_without_extra_brackets(text)))


def _shortened(text: str) -> str:
    """Return the text, but leave out the middle of a very long text."""
    if len(text) <= _LONGEST_VALUE:
        return text
    cause = text.rpartition(": ")[2]  # The cause of an error comes after the last colon. Keep all of it.
    # The two patterns drop the rest of a word that the cut has broken, unless this word is very long.
    end = cause if _SHORTEST_END <= len(cause) <= _LONGEST_END else re.sub(r"^\S{0,30} ", "", text[-_SHORTEST_END:])
    end = re.sub(r"^.*, (?=error: )", "", end)  # The rest of an earlier field would say nothing.
    start = re.sub(r" \S{0,30}$", "", text[: _START_AND_END - max(_SHORTEST_END, len(end))])
    return f"{start} … {end}"


def _without_extra_brackets(text: str) -> str:
    while text.endswith(")") and text.count(")") > text.count("("):
        text = text[:-1]
    return text
