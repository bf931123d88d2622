"""Describe each event in a plain sentence that is the same on every screen.

A sentence leaves out what a source can't tell. It must be true in every run, also in one with a broken rule. Each
module here has the words for one subject: elections, logs, and so on.

raftlab's engine names the rule of every event. An imported event gets a rule only if just one rule can explain it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.rulebook import BY_ID, Rule
from raftlab.language import tr
from raftlab.view.clauses import close_gaps
from raftlab.view.describe import clients, cluster, elections, logs, network, observed
from raftlab.view.message_words import config_text

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.view.describe.phrases import Words

__all__ = ["config_text", "describe", "section"]
_FULL_STOP = tr("{sentence}.", sentence="")


def describe(event: Event) -> str:
    """Return what happened, in one or two sentences."""
    sentence = _WORDS[type(event)](event)
    if not sentence.isascii():
        sentence = close_gaps(sentence)
    if sentence[1:2] == " " and sentence[0] == event.node:
        sentence = tr("Node {sentence}", sentence=sentence)  # A node "a" looks like the word "a".
    return sentence if sentence[-1] in ".?!。？！" else sentence + _FULL_STOP


_WORDS: Words = {
    **cluster.WORDS, **elections.WORDS, **logs.WORDS, **clients.WORDS, **network.WORDS, **observed.WORDS,
}  # fmt: skip


def section(event: Event) -> str:
    """Return the section of the paper that explains an event, such as "§5.3", or "" if there is none."""
    rule = rule_of(event)
    return mark_section(rule.section if rule else event.section)


def rule_of(event: Event) -> Rule | None:
    """Return the rule that an event follows, if one is known."""
    return BY_ID.get(event.rule_id())


def mark_section(place: str) -> str:
    """Add § to a section number: "§5.3", "dissertation §3.10". "etcd" stays as it is."""
    book, _, number = place.rpartition(" ")
    if not number[:1].isdecimal():
        return place
    if book == "dissertation":
        return tr("dissertation §{number}", number=number)
    return f"{book} §{number}" if book else f"§{number}"
