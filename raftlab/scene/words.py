"""Name the nodes, entries and clients in the captions of beats."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.language import LANGUAGE, listed, tr, tr_count

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry

RING: Final = tr("A running node with a border but no crown is a candidate: it wants to lead.")
NAMED_VOTERS: Final = 5
"""A sentence about a list of voters names at most this many nodes."""


def list_or_count(names: Sequence[str], most: int = 3) -> str:
    """Return "n1, n2 and n3", or "4 nodes" if there are more than `most`."""
    if len(names) > most:
        return tr("{count} nodes", count=len(names))
    return listed(names)


def names_node(text: str, node: str) -> bool:
    """Return whether the text has the node's whole name. So "n10" doesn't name n1.

    This could be better, because a name such as "a" is also an English word.
    """
    # With `re.ASCII`, a Chinese character can stand directly beside the name.
    return re.search(rf"(?<![\w-]){re.escape(node)}(?![\w-])", text, re.ASCII) is not None


def tight(text: str) -> str:
    """Remove spaces between Chinese characters. They appear when a Chinese value fills a placeholder."""
    return text if text.isascii() else re.sub(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u4e00-\u9fff])", "", text)


def as_sentence(text: str) -> str:
    """Return the text with a capital letter for "entry", or with "Node" before a name that is only one letter."""
    if text.startswith("entry"):
        return text[0].upper() + text[1:]
    if LANGUAGE == "en" and text[0].islower() and text[1:2] in (" ", ","):
        several = text[1] == "," or text[2:].startswith("and ")
        # In a sentence, a node with the name "a" would look like the English article.
        return f"Node{'s' * several} {text}"
    return text


def first_sentence_and_rest(text: str) -> list[str]:
    """Split a text after its first sentence. If it has only one sentence, return only this sentence."""
    return [it for it in re.split(r"(?<=\.) |(?<=。)", text, maxsplit=1) if it]


def entry_name(entry: Entry) -> str:
    """Return the entry's command if it is short, such as "`x=5`". Otherwise return a name such as "entry 5"."""
    short = entry.kind == "normal" and 0 < len(entry.text) <= 10 and "bytes" not in entry.text
    looks_like_index = entry.text.isdecimal()
    return f"`{entry.text}`" if short and not looks_like_index else tr("entry {index}", index=entry.index)


def distinct_names(entries: Sequence[Entry]) -> list[str]:
    """Return the name of each entry. If two entries have the same command, name all entries by their indexes."""
    names = [entry_name(it) for it in entries]
    return names if len(set(names)) == len(names) else [tr("entry {index}", index=it.index) for it in entries]


def older_is_safe(term: int) -> str:
    """Say why the older entry that the caption has just named is committed. `term` is the leader's term."""
    return tr(
        "This entry is from an older term. It is safe now, because a majority has a new entry of term {term}.",
        term=term,
    )


def off_screen(hidden: int) -> str:
    """Say that the first `hidden` entries don't fit into the picture."""
    return tr_count("Entry {count} isn't shown.", "{count} earlier entries aren't shown.", hidden)


def is_person(client: str) -> bool:
    """Return whether a client is a person in the story, such as "Ann". A name in small letters is a program."""
    return client.rstrip("0123456789").isalpha() and not client[0].islower()
