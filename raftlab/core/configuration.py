"""Find the configuration in a log (§6)."""

from __future__ import annotations

from raftlab.core.model import Config, Node


def config_at(node: Node, index: int) -> tuple[Config, int]:
    """Return the newest configuration up to `index`, and its entry's index (0 if the log has no such entry)."""
    for entry in reversed(node.log.between(node.log.snapshot_index + 1, index)):
        if entry.kind == "config":
            return Config.parse(entry.text), entry.index
    return (node.first_config if node.snapshot is None else node.snapshot.config), 0
