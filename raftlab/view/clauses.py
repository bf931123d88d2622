"""Join whole sentences, or the equal items of a list, with the punctuation of the reader's language."""

from __future__ import annotations

import re
from typing import Any, Final

from raftlab.core.log import UNKNOWN
from raftlab.language import tr_as

_FULL_STOP: Final = tr_as("clauses", ". ")
_COMMA: Final = tr_as("clauses", ", ")
_SEMICOLON: Final = tr_as("clauses", "; ")
_CHINESE_GAP: Final = re.compile("(`.*?`)|(?<=[一-鿿]) (?=[一-鿿])|(?<=）) ")


def followed_by(first: str, second: str) -> str:
    """Return "first. second", or only `first` if `second` is empty. Add no full stop at the end."""
    return f"{first}{_FULL_STOP}{second}" if second else first


def with_commas(*clauses: str) -> str:
    """Return the clauses that aren't empty, with commas between them."""
    return _COMMA.join(filter(None, clauses))


def with_semicolons(*clauses: str) -> str:
    """Return the clauses that aren't empty, with semicolons between them."""
    return _SEMICOLON.join(filter(None, clauses))


def with_and(*clauses: str) -> str:
    """Return "a, b and c" for clauses. Use `listed` for names, because Chinese joins names in another way."""
    *others, last = clauses or ("",)
    return tr_as("clauses", "{others} and {last}", others=with_commas(*others), last=last) if others else last


def by_term(term: Any, known: str, unknown: str, **values: Any) -> str:
    """Fill in the text `known` if the term is known, and otherwise the text `unknown`."""
    return (unknown if term is UNKNOWN or term is None else known).format(term=term, **values)


def close_gaps(text: str) -> str:
    """Remove the spaces between Chinese words. They appear when a Chinese value is filled into a Chinese text."""
    return text if text.isascii() else _CHINESE_GAP.sub(r"\1", text)
