"""Joins whole clauses, with the punctuation and the order of the reader's language."""

from __future__ import annotations

import re
from typing import Any, Final

from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as

_CHINESE_GAP: Final = re.compile("(`.*?`)|(?<=[一-鿿]) (?=[一-鿿])|(?<=）) ")


def with_detail(fact: str, detail: str) -> str:
    """Return a fact, and after a colon its detail, if there is one."""
    return tr("{fact}: {detail}", fact=fact, detail=detail) if detail else fact


def followed_by(first: str, second: str) -> str:
    """Return one or two sentences, without the last full stop."""
    return tr("{first}. {second}", first=first, second=second) if second else first


def with_commas(*clauses: str) -> str:
    """Return the clauses that aren't empty, with commas between them."""
    return tr_as("clauses", ", ").join(filter(None, clauses))


def with_semicolons(*clauses: str) -> str:
    """Return the clauses that aren't empty, with semicolons between them."""
    return tr_as("clauses", "; ").join(filter(None, clauses))


def with_and(*clauses: str) -> str:
    """Return "a, b and c". Chinese joins clauses in another way than the names of `listed`."""
    *others, last = clauses or ("",)
    return tr_as("clauses", "{others} and {last}", others=with_commas(*others), last=last) if others else last


def by_term(term: Any, known: str, unknown: str, **values: Any) -> str:
    """Fill in one of two whole texts: `known` names the term, and `unknown` is for a source without the term."""
    return (unknown if term is UNKNOWN or term is None else known).format(term=term, **values)


def close_gaps(text: str) -> str:
    """Remove the spaces between Chinese words. A text has spaces around a name, but some names are Chinese, too."""
    return text if text.isascii() else _CHINESE_GAP.sub(r"\1", text)
