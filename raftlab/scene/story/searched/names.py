"""Name the entries and the voters in the story of a run that a search has found."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.model import Config
from raftlab.language import listed, tr, tr_as
from raftlab.scene.words import entry_name

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.log import Entry
    from raftlab.scene.story.searched.node_step import NodeStep


MOST_NAMES: Final = 9
"""In a run from a search, each node matters. So a sentence counts the nodes only if there are more than this."""


def names_key(entry: Entry, key: str) -> bool:
    """Return whether the entry's command has the key as one of its words."""
    return key in re.split(r"[\s=,;]+", entry.text)


def entry_content(entry: Entry) -> str:
    """Return words that say what an entry contains, without its index."""
    if entry.kind == "config":
        return tr("the list of voters “{voters}”", voters=voter_names(Config.parse(entry.text)))
    return tr("an empty entry") if entry.kind == "noop" else f"`{entry.text}`"


def list_sentence(name: str, config: Config) -> str:
    """Return the sentence for a leader that stores a list of voters. A joint configuration only starts a change."""
    voters = ", ".join(config.voters)
    if config.outgoing:
        return tr("{name} starts to change the list of voters to: {voters}.", name=name, voters=voters)
    return tr("{name} stores a new list of voters: {voters}.", name=name, voters=voters)


def client_label(read: e.ReadAnswered) -> str:
    """Return the words beside a client that gets the answer to its read."""
    return tr("gets {key}={value}", key=read.key, value=read.value) if read.value is not None else tr("has the answer")


def committed_before(step: NodeStep) -> set[Entry]:
    """Return the entries that any node has committed before the step."""
    events = enumerate(step.timeline.events(0, step.start))  # After a restart, a node doesn't know its commits.
    nodes = [
        step.timeline.state(at).nodes[it.node] for at, it in events if isinstance(it, e.CommitAdvanced) and it.node
    ]
    return {entry for node in nodes for entry in node.log.between(node.log.snapshot_index + 1, node.commit_index)}


def voter_names(config: Config) -> str:
    """Return the names of the voters as one text. For a joint configuration, name both lists."""
    new = ", ".join(config.voters)
    return tr("old ({old}) and new ({new})", old=", ".join(config.outgoing), new=new) if config.outgoing else new


def entry_names(entries: Iterable[Entry]) -> str:
    """Return the names of some entries as one text, such as "`x=1` and entry 2"."""
    empty = tr("an empty entry of term {term}")
    names = {it: empty.format(term=it.term) if it.kind == "noop" else entry_name(it) for it in entries}
    if len(set(names.values())) < len(names):  # A client has repeated its command.
        names = {entry: tr("entry {index}", index=entry.index) for entry in names}
    return listed(names.values()) or tr_as("entries", "nothing")
