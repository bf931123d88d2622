"""The reader's language. Every text for people goes through this module, as one whole sentence with named values.

A process has one language from its start, so tables can be translated when their module loads. English is the source,
and `assets/languages` has a gettext catalog for each other language.
"""

from __future__ import annotations

import gettext
import io
import os
import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cache, lru_cache
from pathlib import Path
from string import Formatter
from typing import Final

from raftlab.content import data_path

LANGUAGES: Final = {"en": "English", "zh": "中文"}
STORED: Final = "in a trace"
"""The context of the texts that events store."""


def choose(arguments: Sequence[str], environment: Mapping[str, str]) -> str:
    """Return the language of `--lang`, or of `RAFTLAB_LANG`, or of the system."""
    ours = "\0".join(("", *arguments)).partition("\0--\0")[0]
    wishes = re.findall(r"\0--lang[=\0]([^\0]+)", ours)[::-1]
    wishes += [environment.get(name) for name in ("RAFTLAB_LANG", "LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")]
    wish = str(next(filter(None, wishes), "en"))[:2].lower()
    return wish if wish in LANGUAGES else "en"


WANTED: Final = choose(sys.argv[1:], os.environ)
LANGUAGE: Final = WANTED if (getattr(sys.stdout, "encoding", None) or "utf").lower().startswith("utf") else "en"
"""Without UTF-8, the screens have only ASCII letters. So such a terminal gets English."""


def tr(text: str, /, **values: object) -> str:
    """Return a text in the reader's language. Without values, its `{names}` stay as they are."""
    if LANGUAGE == "en" or not text:
        return text.format_map(values) if values else text
    found = _catalog().gettext(text)
    return _filled(found, values) if values else found


def tr_count(one: str, many: str, count: int, /, **values: object) -> str:
    """Return the text for one or for many. `{count}` is the number."""
    return _filled(_catalog().ngettext(one, many, count), {"count": count, **values})


def _filled(text: str, values: Mapping[str, object]) -> str:
    """Return a text with its values. A Chinese sentence has no space next to a Chinese value."""
    for name, value in values.items() if text.endswith(("。", "？")) else ():
        if isinstance(value, str) and not value.isascii():
            if "\u4e00" <= value[0] <= "\u9fff":
                text = re.sub(rf"(?<=[^ -~]) (?=\{{{name}\}})", "", text)
            if "\u4e00" <= value[-1] <= "\u9fff":
                text = re.sub(rf"(?<=\{{{name}\}}) (?=[^ -~])", "", text)
    return text.format_map(values)


def tr_as(context: str, text: str, /, **values: object) -> str:
    """Return a short text that has several meanings, such as "log". The context says which one."""
    found = _catalog().pgettext(context, text)
    return found.format(**values) if values else found


def listed(names: Iterable[str]) -> str:
    """Return "n1, n2 and n3"."""
    *others, last = list(names) or [""]
    return tr("{others} and {last}", others=tr_as("list", ", ").join(others), last=last) if others else last


def sentences(*texts: str) -> str:
    """Return whole sentences one after the other. A Chinese full stop needs no space after it."""
    return re.sub("(?<=[。？！]) ", "", " ".join(filter(None, texts)))


def stored(text: str, /, **values: object) -> str:
    """Return a text for an event. It stays English, so a trace is the same in all languages. `shown` translates it."""
    return text.format(**values) if values else text


@lru_cache(maxsize=4096)
def shown(text: str) -> str:
    """Return a text of `stored` in the reader's language. Any other text, such as a log line, stays as it is."""
    for pattern, translation in _stored_patterns() if len(text) < 500 else ():
        if found := pattern.fullmatch(text):
            parts = Formatter().parse(translation)
            return "".join(words + (_shown_value(found[name]) if name else "") for words, name, _, _ in parts)
    return tr(text) if text.istitle() else text  # a name such as "Election Safety"


def _shown_value(value: str) -> str:
    is_list = re.fullmatch(r"[\w.-]+(, [\w.-]+)* and [\w.-]+", value)
    return listed(re.split(", | and ", value)) if is_list else shown(value)


@cache
def _stored_patterns() -> list[tuple[re.Pattern[str], str]]:
    """Return a pattern for each stored text. Those with the most words come first."""
    found = []
    for key, translation in getattr(_catalog(), "_catalog", {}).items():
        context, _, text = str(key).partition("\x04")
        if context == STORED:
            pattern, length = "", 0
            for words, name, _, _ in Formatter().parse(text):
                letter = r"\S" if name in ("term", "index", "vote") else "."  # so that fewer log lines match by chance
                value = f"(?P={name})" if f"<{name}>" in pattern else f"(?P<{name}>{letter}*?)"
                pattern, length = pattern + re.escape(words) + (value if name else ""), length + len(words)
            found.append((-length, pattern, translation))
            if text.endswith("."):  # an event stores a sentence without its full stop
                found.append((1 - length, pattern.removesuffix(r"\."), translation.removesuffix("。")))
    return [(re.compile(pattern), translation) for _, pattern, translation in sorted(found)]


def compiled(language: str) -> bytes:
    """Return a catalog in the fast format of gettext. Compiling takes 0.2 s, so the result is kept."""
    source = data_path("assets", "languages", f"{language}.po")
    if not source.exists():  # the site has only the compiled catalog
        return source.with_suffix(".mo").read_bytes()
    from zlib import crc32

    # Importing platformdirs would make each command start later.
    folder = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "raftlab")
    kept = folder / f"{language}-{crc32(source.read_bytes()):08x}.mo"
    with suppress(OSError):
        if catalog := kept.read_bytes():  # after a power cut, the file can be empty
            return catalog
    from babel.messages import mofile, pofile

    mofile.write_mo(result := io.BytesIO(), pofile.read_po(io.BytesIO(source.read_bytes())))
    with suppress(OSError):  # without a cache, raftlab only starts more slowly
        kept.parent.mkdir(parents=True, exist_ok=True)
        new = kept.with_suffix(f".{os.getpid()}")
        new.write_bytes(result.getvalue())
        new.replace(kept)
    return result.getvalue()


@cache
def _catalog() -> gettext.NullTranslations:
    return gettext.NullTranslations() if LANGUAGE == "en" else gettext.GNUTranslations(io.BytesIO(compiled(LANGUAGE)))
