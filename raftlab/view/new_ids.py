"""Words for a node that reuses a name with a new ID. A trace calls such a node "n3+", which tells a reader nothing."""

from collections.abc import Collection

from raftlab.core.model import original_name
from raftlab.language import tr


def plain_name(name: str, restored: Collection[str] = ()) -> str:
    """Return "n3 (new ID)" for "n3+", or "n3 (restored)" if "n3+" is in `restored`. Other names stay as they are."""
    node = original_name(name)
    if (count := len(name) - len(node)) > 1:
        return tr("{node} (new ID no. {count})", node=node, count=count)
    if not count:
        return name
    return tr("{node} (restored)", node=node) if name in restored else tr("{node} (new ID)", node=node)


def id_label(name: str, drawn: Collection[str], restored: Collection[str]) -> str:
    """Return the words that tell a node from another `drawn` node with its name, or "" if it needs none."""
    if name != original_name(name):
        return plain_name(name, restored)
    if f"{name}+" in drawn and f"{name}+" in restored:
        return tr("{node} before the restore", node=name)
    return tr("{node} (old ID)", node=name) if any(it.startswith(f"{name}+") for it in drawn) else ""
