"""List the keys that change a cluster, for the terminal and for the site. A new key needs only a row here.

A lecture has other keys (`session.presenter.keys`), because the teacher usually chooses the node first.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.language import tr, tr_as

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Cluster
    from raftlab.session.menus import Menus


class ClusterKey(NamedTuple):
    """A key that changes a cluster.

    The terminal shows `label` in its last line, and `tip` in its help. The site has a `button` with this label.
    `menu` asks the key's questions. A lesson offers the key if it allows one of the `commands`.
    A key without a `menu` is a shortcut for the row of `actions.ACTIONS` with the same name.
    """

    key: str
    label: str
    tip: str
    menu: Callable[[Menus], None] | None = None
    button: str = ""
    commands: tuple[str, ...] = ()


# The rows use lambdas, because an import of `Menus` would load the YAML reader and slow the start.
CLUSTER_KEYS: Final = {
    "crash": ClusterKey(
        "c", tr_as("key", "crash"), tr("crash a node"), lambda menus: menus.crash(), tr("Crash a node"), ("crash",)
    ),
    "restart": ClusterKey(
        "r",
        tr_as("key", "restart"),
        tr("restart a crashed node"),
        lambda menus: menus.restart(),
        tr("Restart a node"),
        ("restart",),
    ),
    "propose": ClusterKey(
        "p", tr_as("key", "write"), tr("write a value"), lambda menus: menus.write(), tr("Write a value"), ("propose",)
    ),
    "cut": ClusterKey(
        "/",
        tr_as("key", "cut"),
        tr("cut the network into two parts"),
        lambda menus: menus.cut(),
        tr("Cut the network"),
        ("partition",),
    ),
    "heal": ClusterKey(
        "x",
        tr_as("key", "repair"),
        tr("repair the network"),
        lambda menus: menus.heal(),
        tr("Repair the network"),
        ("heal",),
    ),
    "timer": ClusterKey("e", tr_as("key", "election"), tr("start an election on a node")),
    "link": ClusterKey("l", tr("one link"), tr("cut or repair one link, or one direction of it")),
    "set": ClusterKey("o", tr_as("key", "parameters"), tr("change the timeouts or another parameter")),
    # The button and the commands of this key depend on the actions that a screen offers.
    "more": ClusterKey(
        "m", tr_as("key", "more"), tr("more actions, such as reading a value"), lambda menus: menus.more()
    ),
    "pause": ClusterKey(
        "z",
        tr("pause node"),
        tr("pause a node, or let a paused node run again"),
        lambda menus: menus.pause(),
        tr("Pause a node"),
        ("pause", "resume"),
    ),
}
"""The terminal lists the keys in this order. A narrow window leaves out the last ones."""


def is_first_start(cluster: Cluster) -> bool:
    """Return whether the key for a restart can start a node that has never run. Its label then says "start"."""
    return any(it.never_ran for it in cluster.nodes.values())
