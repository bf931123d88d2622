"""Describe each event in a plain sentence.

A sentence leaves out what the trace doesn't show. It must be true in every run, even in a run with a broken rule. Each
module here has the sentences for one subject, such as elections or logs.

raftlab's engine names the rule of every event. Log files name no rules. So an imported event gets the general rule
for its kind, if there is one. For example, every imported election gets `start_election`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.rulebook import BY_ID, Rule
from raftlab.language import tr
from raftlab.view.clauses import close_gaps
from raftlab.view.describe import clients, cluster, elections, logs, network, observed

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.view.describe.phrases import Words

_FULL_STOP = tr("{sentence}.", sentence="")


def describe(event: Event) -> str:
    """Return what happened in an event, as one or more whole sentences."""
    sentence = _WORDS[type(event)](event)
    if not sentence.isascii():
        sentence = close_gaps(sentence)
    if sentence[0] == event.node and sentence[1:2] == " ":
        # At the start of a sentence, the name "a" would look like an article. So write "Node a".
        sentence = tr("Node {node}", node=event.node) + sentence[1:]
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
    """Add § to a section number: "5.3" becomes "§5.3". Leave a text without a number, such as "etcd", as it is."""
    book, _, number = place.rpartition(" ")
    if not number[:1].isdecimal():
        return place
    if book == "dissertation":
        return tr("dissertation §{number}", number=number)
    return f"{book} §{number}" if book else f"§{number}"
