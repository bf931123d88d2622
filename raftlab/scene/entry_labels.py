"""Write the text of a log entry in a picture: a client's command, or a membership change."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.events.replication import appended_by
from raftlab.core.model import Config
from raftlab.language import tr_as
from raftlab.scene.picture import JOINT, LEARNER, LEARNERS, MEMBERS
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster, Node
    from raftlab.trace import Timeline

_SAMPLES: Final = 200
_STRUCT: Final = re.compile(r"&?[\w.]*(?: ?\{|[(\[])")
_WORD: Final = re.compile(r"""("[^"]*"|'[^']*'|[^\s,:=(){}\[\]]+)([:=]?)""")


class Commands:
    """Returns the commands of a run's entries.

    In a user's own Raft, a command can be a dict or a struct. Cutting off their ends would make them all look the
    same. So we remove the field names, and the values that are the same in all of the run's first commands.
    """

    def __init__(self, timeline: Timeline) -> None:
        self._is_own_raft = timeline.header.is_own_raft
        texts: set[str] = set()
        for kind in ("EntryAppended", "EntriesAppended") if self._is_own_raft else ():
            for event in map(timeline.event, timeline.postings(kind)[:_SAMPLES]):
                texts.update(it.text for it in appended_by(event)[:_SAMPLES])
        samples = [set(enumerate(it)) for it in map(_values, texts) if it]
        self._shared = samples[0].intersection(*samples) if samples else set()

    def of(self, entry: Entry) -> str:
        """Return a client's command, or "" for Raft's own entries.

        "{'op': 'put', 'key': 'x', 'value': 7}" becomes "x 7" if all commands are puts. "12 bytes" becomes "12 B".
        """
        text = "" if entry.kind in ("config", "noop") else re.sub(r" bytes$", " B", entry.text)
        values = _values(text) if self._is_own_raft else []
        own = [it for place, it in enumerate(values) if (place, it) not in self._shared]
        return " ".join(own or values).strip() or text


def _values(text: str) -> list[str]:
    """Return the values in a dict or a struct, even if the recorder has cut off its end."""
    words = _WORD.findall(text) if _STRUCT.match(text) else []
    return [word.strip("'\"") for word, is_name in words if not is_name]


def change_of_voters(cluster: Cluster, node: Node, entry: Entry) -> str:
    """Return what a membership entry in a node's log does to the voters, such as "+n4"."""
    if added := re.fullmatch(r"member add (n\d+) \w+ \S+", entry.text):  # not translated
        return f"+{added[1]}"  # etcd's entry names only the added node, and not all voters.
    new = Config.parse(entry.text)
    if new.outgoing:
        return JOINT
    old = _config_before(cluster, node, entry.index)
    if not (old and old.voters and new.voters):
        return MEMBERS
    if old.outgoing:
        return tr_as("entry", "new")
    if {*old.learners} != {*new.learners} and {*old.voters} - {*new.learners} == {*new.voters}:
        learner, *others = {*old.learners} ^ {*new.learners}
        if others:
            return LEARNERS
        label = LEARNER if learner in new.learners else "-{node}"
        return label.format(node=short_name(learner))
    changes = [f"{'+' if it in new.voters else '-'}{short_name(it)}" for it in {*old.voters} ^ {*new.voters}]
    return tr_as("entry", "new") if len(changes) > 2 else " ".join(sorted(changes)) or MEMBERS


def _config_before(cluster: Cluster, node: Node, index: int) -> Config | None:
    """Return the configuration that a node's entry `index` replaces, or None if it is unknown."""
    if earlier := [it for it in node.log if it.kind == "config" and it.index < index]:
        return Config.parse(earlier[-1].text)
    if node.snapshot:
        return node.snapshot.config
    return next((it.first_config for it in cluster.nodes.values() if it.first_config and it.first_config.voters), None)
