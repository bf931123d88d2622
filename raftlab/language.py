"""Translate the texts for people. Each text is a whole sentence with named values, such as `{node}`.

The language doesn't change while a process runs. So a module can translate its texts when it is imported. The code has
the English texts. `assets/languages` has a gettext catalog for each other language.
"""

from __future__ import annotations

import gettext
import io
import os
import re
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cache, lru_cache
from itertools import takewhile, zip_longest
from keyword import iskeyword
from pathlib import Path
from string import Formatter
from typing import Final

from raftlab.content import data_path

LANGUAGES: Final = {"en": "English", "zh": "中文"}
STORED: Final = "in a trace"
"""In the catalog, the texts of `stored` have this gettext context."""
_FULL_WIDTH: Final = {0x3000: " ", 0x3002: ".", **{code + 0xFEE0: chr(code) for code in range(0x21, 0x7F)}}
"""This table turns the wide space, full stop, letters, digits and signs of a Chinese keyboard into ASCII."""
_CHINESE: Final = range(0x4E00, 0xA000)
_LONGEST_STORED: Final = 500
"""`shown` tries no patterns on a text of this length, because that could take very long."""


def choose(arguments: Sequence[str], environment: Mapping[str, str]) -> str:
    """Return the language to use. `--lang` comes first, then `RAFTLAB_LANG`, and then the system's language."""
    ours = list(takewhile(lambda it: it != "--", arguments))  # The arguments after `--` belong to another program.
    wishes: list[str] = []
    for argument, following in zip_longest(ours, ours[1:], fillvalue=""):
        name, equals, value = argument.partition("=")
        if name == "--lang":
            wishes.insert(0, value if equals else following)  # The last `--lang` wins.
    wishes += [environment.get(name, "") for name in ("RAFTLAB_LANG", "LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")]
    wish = next(filter(None, wishes), "en")[:2].lower()
    return wish if wish in LANGUAGES else "en"


WANTED: Final = choose(sys.argv[1:], os.environ)
LANGUAGE: Final = WANTED if (getattr(sys.stdout, "encoding", None) or "utf").lower().startswith("utf") else "en"
"""The language in use. A terminal without UTF-8 always gets English."""


def tr(text: str, /, **values: object) -> str:
    """Translate a text and fill in the values. If you give no values, placeholders such as `{node}` stay."""
    if LANGUAGE == "en" or not text:
        return text.format_map(values) if values else text
    found = _catalog().gettext(text)
    return _filled(found, values) if values else found


def fast(text: str) -> Callable[..., str]:
    """Return a function like `text.format` that is about 3 times as fast. It takes exactly the text's values, by name.

    Use this for a translated text that a search fills in a million times. The function has the text as an f-string.
    """
    fields = [(name, spec) for _, name, spec, _ in Formatter().parse(text) if name is not None]
    if not all(name.isidentifier() and not iskeyword(name) and not spec for name, spec in fields):
        # An f-string with such a field could run code, or be invalid.
        return text.format
    function: Callable[..., str] = eval(f"lambda {', '.join(dict(fields))}: f{text!r}")  # not translated
    return function


def tr_count(one: str, many: str, count: int, /, **values: object) -> str:
    """Translate the singular or the plural form of a text, depending on `count`. The text can contain `{count}`."""
    return _filled(_catalog().ngettext(one, many, count), {"count": count, **values})


def _filled(text: str, values: Mapping[str, object]) -> str:
    """Fill in the values. In a Chinese sentence, remove the spaces between Chinese values and Chinese words."""
    if not text.endswith(("。", "？")):
        return text.format_map(values)
    for name, value in values.items():
        if isinstance(value, str) and not value.isascii():
            if ord(value[0]) in _CHINESE:
                text = re.sub(rf"(?<=[^ -~]) (?=\{{{name}\}})", "", text)
            if ord(value[-1]) in _CHINESE:
                text = re.sub(rf"(?<=\{{{name}\}}) (?=[^ -~])", "", text)
    return text.format_map(values)


def tr_as(context: str, text: str, /, **values: object) -> str:
    """Translate a short text that has several meanings, such as "log". `context` selects the meaning."""
    found = _catalog().pgettext(context, text)
    return found.format(**values) if values else found


def listed(names: Iterable[str]) -> str:
    """Join names as in a sentence, such as "n1, n2 and n3"."""
    *others, last = list(names) or [""]
    return tr("{others} and {last}", others=tr_as("list", ", ").join(others), last=last) if others else last


def sentences(*texts: str) -> str:
    """Join sentences with spaces, but put no space after a Chinese sentence."""
    return re.sub("(?<=[。？！]) ", "", " ".join(filter(None, texts)))


def sentence_count(text: str) -> int:
    """Return the number of sentences in an English or Chinese text."""
    return len(re.findall(r"[.?!](?: |$)|[。？！]", text))


def typed(text: str) -> str:
    """Return a typed command or answer without the full-width letters and digits of a Chinese keyboard.

    Don't use this for a path or a note, which must stay exactly as the person typed it.
    """
    command, equals, value = re.split("([=＝]|$)", text, maxsplit=1)
    plain = value.translate(_FULL_WIDTH)  # A Chinese value keeps its Chinese commas.
    return (command + equals).translate(_FULL_WIDTH) + (plain if plain.isascii() else value)


def stored(text: str, /, **values: object) -> str:
    """Return an English text to store in an event, so that a trace is the same in all languages.

    `shown` translates the text later.
    """
    return text.format(**values) if values else text


@lru_cache(maxsize=4096)
def shown(text: str) -> str:
    """Translate a text that `stored` has made. Return other texts, such as log lines, unchanged."""
    for pattern, translation in _stored_patterns() if len(text) < _LONGEST_STORED else ():
        if found := pattern.fullmatch(text):
            parts = Formatter().parse(translation)
            return "".join(words + (_shown_value(found[name]) if name else "") for words, name, _, _ in parts)
    return tr(text) if text.istitle() else text  # This translates names such as "Election Safety".


def _shown_value(value: str) -> str:
    is_list = re.fullmatch(r"[\w.-]+(, [\w.-]+)* and [\w.-]+", value)
    return listed(re.split(", | and ", value)) if is_list else shown(value)


@cache
def _stored_patterns() -> list[tuple[re.Pattern[str], str]]:
    """Return a regular expression and the translation for each text of `stored`. Longer texts come first."""
    found = []
    for key, translation in getattr(_catalog(), "_catalog", {}).items():
        context, _, text = str(key).partition("\x04")
        if context == STORED:
            pattern, length = "", 0
            for words, name, _, _ in Formatter().parse(text):
                # A term, an index or a vote has no spaces. With this limit, fewer log lines match by accident.
                letter = r"\S" if name in ("term", "index", "vote") else "."
                value = f"(?P={name})" if f"<{name}>" in pattern else f"(?P<{name}>{letter}*?)"
                pattern, length = pattern + re.escape(words) + (value if name else ""), length + len(words)
            found.append((-length, pattern, translation))
            if text.endswith("."):  # An event can store a sentence without its full stop.
                found.append((1 - length, pattern.removesuffix(r"\."), translation.removesuffix("。")))
    return [(re.compile(pattern), translation) for _, pattern, translation in sorted(found)]


def compiled(language: str) -> bytes:
    """Return the catalog of a language in gettext's .mo format. Compiling takes 0.2 s, so the result is cached."""
    source = data_path("assets", "languages", f"{language}.po")
    if not source.exists():  # The website has only the compiled catalog.
        return source.with_suffix(".mo").read_bytes()
    from zlib import crc32

    # This doesn't use platformdirs, because importing that package would slow down the start of each command.
    folder = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "raftlab")
    kept = folder / f"{language}-{crc32(source.read_bytes()):08x}.catalog"
    with suppress(OSError):
        data = kept.read_bytes()
        if data[4:] and data[:4] == crc32(data[4:]).to_bytes(4):  # After a power cut, the file can be damaged.
            return data[4:]
    from babel.messages import mofile, pofile

    mofile.write_mo(result := io.BytesIO(), pofile.read_po(io.BytesIO(source.read_bytes())))
    with suppress(OSError):  # Without a cache, raftlab still works, but starts more slowly.
        kept.parent.mkdir(parents=True, exist_ok=True)
        new = kept.with_suffix(f".{os.getpid()}")
        new.write_bytes(crc32(result.getvalue()).to_bytes(4) + result.getvalue())
        new.replace(kept)
    return result.getvalue()


@cache
def _catalog() -> gettext.NullTranslations:
    return gettext.NullTranslations() if LANGUAGE == "en" else gettext.GNUTranslations(io.BytesIO(compiled(LANGUAGE)))
