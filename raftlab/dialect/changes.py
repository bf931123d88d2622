"""Read membership changes in etcd's notation, such as `v2 l3 r1`, and compute the new configuration.

In etcd, an entry lists the changes. In raftlab, an entry contains the whole new configuration. Several changes at once
need a joint configuration (§6). If a voter becomes a learner, it continues to vote until the joint
configuration ends.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.model import Config
from raftlab.language import tr

TRANSITIONS: Final = ("auto", "implicit", "explicit")
""""auto" uses a joint configuration only if the change needs one. "implicit" and "explicit" always use one.

With "explicit", a command must end the joint configuration. With "auto" and "implicit", the leader ends it.
"""


class Change(Struct, frozen=True):
    """A change of one node. `what` is "v" (make it a voter), "l" (a learner), "r" (remove it) or "u" (do nothing)."""

    what: str
    node: str


def read_changes(text: str) -> tuple[Change, ...]:
    """Return the changes in a text such as `v2 r1`.

    Raises:
        ValueError: A word isn't a membership change.
    """
    found = []
    for word in text.split():
        if word[0] not in "vlru" or not word[1:].isdecimal():
            raise ValueError(
                tr(
                    "{word!r} isn't a membership change. Write a letter and a node's number, such as `v2`. "
                    "The letters are `v` (voter), `l` (learner), `r` (remove) and `u` (update)",
                    word=word,
                )
            )
        found.append(Change(word[0], str(int(word[1:]))))
    return tuple(found)


def changed(config: Config, changes: tuple[Change, ...], transition: str) -> Config:
    """Return the configuration after the changes. With no changes, end the joint configuration.

    Raises:
        ValueError: The change is impossible. For example, it removes the last voter.
    """
    if not changes:
        if not config.outgoing:
            raise ValueError(tr("there is no joint configuration to leave"))
        return Config(_sorted(config.voters), (), _sorted((*config.learners, *config.learners_next)))
    if config.outgoing:
        raise ValueError(tr("the cluster is already in a joint configuration. End this joint configuration first"))
    if transition == "auto" and len(changes) == 1:
        return _applied(config, (), changes)
    return replace(_applied(config, config.voters, changes), auto_leave=transition != "explicit")


def _applied(config: Config, outgoing: tuple[str, ...], changes: Iterable[Change]) -> Config:
    voters, learners, learners_next = set(config.voters), set(config.learners), set(config.learners_next)
    for change in changes:
        name = change.node
        if change.what == "u" or name == "0" or (change.what == "l" and name in learners):
            continue  # In etcd, 0 means no node.
        for names in (voters, learners, learners_next):
            names.discard(name)
        if change.what == "v":
            voters.add(name)
        elif change.what == "l":
            (learners_next if name in outgoing else learners).add(name)
    if not voters:
        raise ValueError(tr("this change would remove the last voter"))
    return Config(_sorted(voters), _sorted(outgoing), _sorted(learners), _sorted(learners_next))


def _sorted(names: Iterable[str]) -> tuple[str, ...]:
    """Return the names sorted by number, so that "2" comes before "10"."""
    return tuple(sorted(names, key=lambda name: (len(name), name)))
