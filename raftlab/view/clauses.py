"""Join whole sentences, or the names in a list, with the punctuation of the reader's language."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any, Final

from raftlab.core.log import UNKNOWN
from raftlab.language import tr_as

_FULL_STOP: Final = tr_as("clauses", ". ")
_COMMA: Final = tr_as("clauses", ", ")
_SEMICOLON: Final = tr_as("clauses", "; ")
_CHINESE_GAP: Final = re.compile("(`.*?`)|(?<=[一-鿿]) (?=[一-鿿])|(?<=）) ")


def capital(sentence: str) -> str:
    """Return the sentence with its first letter in upper case."""
    return sentence[:1].upper() + sentence[1:]


def followed_by(first: str, second: str) -> str:
    """Return "first. second", or only `first` if `second` is empty. Add no full stop at the end."""
    return f"{first}{_FULL_STOP}{second}" if second else first


def one_after_another(sentences: Iterable[str]) -> str:
    """Join whole sentences with full stops, and leave out the empty ones. Add no full stop at the end."""
    return _FULL_STOP.join(filter(None, sentences))


def with_commas(*names: str) -> str:
    """Return the names that aren't empty, with commas between them. A name can be "entry 7", but never a clause."""
    return _COMMA.join(filter(None, names))


def with_semicolons(*lists: str) -> str:
    """Return the lists of names that aren't empty, with semicolons between them."""
    return _SEMICOLON.join(filter(None, lists))


def by_term(term: Any, known: str, unknown: str, **values: Any) -> str:
    """Fill in the text `known` if the term is known, and otherwise the text `unknown`."""
    return (unknown if term is UNKNOWN or term is None else known).format(term=term, **values)


def close_gaps(text: str) -> str:
    """Remove the spaces between Chinese words. They appear when a Chinese value is filled into a Chinese text."""
    return text if text.isascii() else _CHINESE_GAP.sub(r"\1", text)
