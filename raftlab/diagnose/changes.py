"""Find what people changed: settings, versions, members and authentication. Such a change can cause trouble."""

from __future__ import annotations

from collections import defaultdict
from itertools import pairwise
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from msgspec.structs import replace

from raftlab.core.etcd_flags import SHARED
from raftlab.diagnose.history import OLD_NEWS, ClusterHistory
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.diagnose.playbook import Sentences

_SHORTLY: Final = 600 * SECOND
_SAME_START: Final = SECOND // 10
_TEXTS: Final[dict[str, Sentences]] = {
    "new-version": tr("{node} starts with etcd {new} instead of {old}."),
    "new-flag": (
        tr("{node} restarts with `--{flag}={new}`. Before, the value was `{old}`."),
        tr("{node} starts with the new flag `--{flag}={new}`."),
        tr("{node} starts without its earlier flag `--{flag}={old}`."),
    ),
    "odd-version": tr("{node} starts with etcd {new}. At the time of the trouble, {others} use {old}."),
    "odd-flag": (
        tr("{node} starts with `--{flag}={new}`. At the time of the trouble, {others} use `{old}`."),
        tr("{node} starts with the flag `--{flag}={new}`. At the time of the trouble, {others} don't have this flag."),
        tr("{node} starts without the flag `--{flag}={old}`. At the time of the trouble, {others} have this flag."),
    ),
    "removal": tr("Somebody removes {node} from the cluster."),
    "new-voter": tr("Somebody adds {node} as a voter."),
    "new-learner": tr("Somebody adds {node} as a learner."),
    "promotion": tr("Somebody promotes {node} to a voter."),
    "address-updated": tr("Somebody sets the peer URL of {peer} to {url}."),
    "auth-enabled": tr("Somebody turns on authentication."),
    "password-changed": tr("Somebody changes the password of the user `{user}`."),
    "permission-revoked": tr("Somebody takes a permission away from the role `{role}`."),
}
"""Each kind of change has a sentence."""
_COMMANDS: Final = ("address-updated", "auth-enabled", "password-changed", "permission-revoked")
"""Each of these kinds has a sign with the same name."""


class Change(NamedTuple):
    """A change has the event that shows it (`sign`), a kind, and the values for the sentence of this kind."""

    sign: Sign
    kind: str
    values: dict[str, Any]

    @property
    def text(self) -> Sentences:
        """Return the sentence that describes the change, still without its values."""
        if self.is_new_flag and self.values["flag"] == "listen-peer-urls" and "//" not in self.values["new"]:
            return tr("{node} restarts, and listens for other nodes at {new} instead of {old}.")  # etcd logs no URL.
        return _TEXTS[self.kind]

    @property
    def is_new_flag(self) -> bool:
        """Return whether a flag has another value than at the node's previous start."""
        return self.kind == "new-flag"

    @property
    def node(self) -> str:
        """Return the node that the change is about, or "" for the whole cluster."""
        return str(self.values.get("node", self.sign.peer))


def changes_before(history: ClusterHistory, start_us: int, end_us: int) -> list[Change]:
    """Return the changes from ten minutes before `start_us` until `end_us`, the newest one first.

    Also return a setting in which one node differs from all others, even if this setting is older.
    """
    since_us = start_us - _SHORTLY
    # `--initial-corrupt-check` causes no trouble. It only finds old damage.
    found = [it for it in _of_settings(history, since_us, end_us) if it.values["flag"] != "initial-corrupt-check"]
    found += (it for it in _commands(history) if since_us <= it.sign.at_us <= end_us if _leads(history, it.sign))
    return sorted(found, key=lambda it: -it.sign.at_us)


def is_added_again(history: ClusterHistory, node: str, start_us: int, end_us: int) -> bool:
    """Return whether somebody removed the node, and then added it again between these times."""
    found = (it for it in _commands(history) if it.values.get("node") == node and it.sign.at_us <= end_us)
    changes = sorted((it for it in found if _leads(history, it.sign)), key=lambda it: it.sign.at_us)
    return any(
        one.kind == "removal" and other.kind != "removal" and other.sign.at_us >= start_us
        for one, other in pairwise(changes)
    )


def never_answered(history: ClusterHistory, node: str) -> bool:
    """Return whether somebody added the node as a voter, and the files show no connection to it."""
    added = (it for it in _commands(history) if it.kind == "new-voter" and it.values["node"] == node)
    return any(_leads(history, it.sign) for it in added) and not history.about("connected", node)


def has_returned(history: ClusterHistory, node: str) -> bool:
    """Return whether a removed node was added again. When such a node joins, it logs its old removal."""
    start = history.last("started", node)
    is_new = (
        start and start.values.get("term") == 0 and history.first("removed", node, start.at_us, start.at_us + OLD_NEWS)
    )
    return bool(start and is_new and history.first("follows", node, start.at_us)) or is_added_again(
        history, node, 0, history.end_us
    )


def added_nodes(history: ClusterHistory) -> dict[str, int]:
    """Return when a leader adds each node. Leave out the nodes that the cluster has listed before."""
    found = (it for it in _commands(history) if it.kind in ("new-voter", "new-learner"))
    added = {it.values["node"]: it.sign for it in found if _leads(history, it.sign)}
    return {
        node: sign.at_us
        for node, sign in added.items()
        if not any(node in it.values["voters"] for it in history.all("voters", end_us=sign.at_us - SECOND))
    }


def is_correction(history: ClusterHistory, change: Change) -> bool:
    """Return whether the change replaces a value that etcd refused at an earlier start."""
    errors = history.all("wrong-flags", change.sign.node, change.sign.at_us - _SHORTLY, change.sign.at_us - 1)
    texts = (it.values["text"].replace('\\"', '"') for it in errors)  # JSON log files have a backslash before a quote.
    return change.is_new_flag and any(f'"{change.values["old"]}"' in it for it in texts)


def changed_flags(history: ClusterHistory, start_us: int, end_us: int) -> list[str]:
    """Return the flags that got a new value on some node in this time, such as "`--pre-vote`"."""
    return sorted({f"`--{it.values['flag']}`" for it in _of_settings(history, start_us, end_us) if it.is_new_flag})


def version_change(history: ClusterHistory, start_us: int, end_us: int) -> dict[str, Any]:
    """Return the new etcd version, the nodes that got it in this time, and the running voters with the old version.

    Return {} if there isn't exactly one new version.
    """
    found = [it.values for it in _of_settings(history, start_us, end_us) if it.kind == "new-version"]
    if len({it["new"] for it in found}) != 1:
        return {}
    changed = sorted(it["node"] for it in found)
    last = {it.node: it.values["value"] for it in history.settings("etcd-version")}
    # A start can fail before it logs its version.
    running = [it for it in history.voters() if not history.period("down", it, history.end_us)]
    unchanged = [it for it in running if it not in changed and last.get(it) == found[0]["old"]]
    return {"version": found[0]["new"], "changed": changed, "unchanged": unchanged}


def _of_settings(history: ClusterHistory, since_us: int, end_us: int) -> Iterator[Change]:
    for (flag, _), nodes in _settings(history, end_us).items():
        changed, odd = ("new-version", "odd-version") if flag == "etcd-version" else ("new-flag", "odd-flag")
        for node, starts in nodes.items():
            values = {**starts[-1].values, "node": node, "flag": flag}
            others = {name: it[-1].values["new"] for name, it in nodes.items() if name != node}
            recent = [(old, new) for old, new in pairwise(starts) if old.values != new.values and new.at_us >= since_us]
            usual = set(others.values())
            if recent:
                old, new = recent[-1]
                yield Change(new, changed, values | {"old": old.values["new"]})
            elif flag in SHARED and len(others) > len(usual) == 1 and values["new"] not in usual:
                yield Change(starts[-1], odd, values | {"old": usual.pop(), "others": sorted(others)})


def _settings(history: ClusterHistory, end_us: int) -> dict[tuple[str, bool], dict[str, list[Sign]]]:
    """Return the values of each flag on each node, with one event for each start of the node.

    The key is the flag, and whether its value is a URL.
    The reason is that etcd logs the same setting as a URL in one log format, and as a host in the other.
    """
    found: dict[tuple[str, bool], dict[str, list[Sign]]] = defaultdict(lambda: defaultdict(list))
    signs = history.all("setting", end_us=end_us)
    # A process with another node's data has that node's ID, but its own settings.
    names = history.settings("name", end_us=end_us)
    mixed_up = {it.node for it in names if it.values["value"] in {*history.files} - {it.node}}
    wrong = history.all("wrong-id")
    known = {it.node for it in names} | {it.peer for it in wrong if it.peer != it.node}
    mixed_up |= {it.node for it in wrong if it.node in known}
    for sign in (it for it in signs if it.node not in mixed_up):
        value = sign.values["value"]
        starts = found[sign.values["flag"], "://" in value][sign.node]
        # A flag with several addresses can have one line for each address.
        if starts and sign.at_us - starts[-1].at_us < _SAME_START:
            value = ",".join(sorted({value, *starts.pop().values["new"].split(",")}))
        starts.append(replace(sign, values={"new": value}))
    return found


def _commands(history: ClusterHistory) -> Iterator[Change]:
    for kind in _COMMANDS:
        yield from (Change(it, kind, it.values) for it in history.all(kind))
    for node in history.files:
        for before, sign in pairwise(history.all("voters", node)):
            old_voters, old_learners, voters, learners = (
                set(it.values.get(key, ())) for it in (before, sign) for key in ("voters", "learners")
            )
            for kind, names in (
                ("new-voter", voters - old_voters - old_learners),
                ("new-learner", learners - old_learners),
                ("promotion", voters & old_learners),
                ("removal", (old_voters | old_learners) - voters - learners),
            ):
                yield from (Change(sign, kind, {"node": it}) for it in sorted(names))


def _leads(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the leader logged this event. Other nodes also log old commands when they start or catch up."""
    leader = history.leaders_around(sign)[0]
    if not leader or leader.node != sign.node:
        return False
    return not history.first("started", sign.node, leader.at_us + 1, sign.at_us)
