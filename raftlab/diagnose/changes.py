"""Find what people changed: settings, versions, members and authentication. Such a change can cause trouble."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from itertools import pairwise
from math import inf
from typing import Any, Final, NamedTuple

from raftlab.core.etcd_flags import SHARED
from raftlab.core.model import is_etcd_id
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.playbook import Sentences
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, RECENT_CHANGE, SAME_TROUBLE, SECOND, SLACK, START_TIME
from raftlab.language import tr

_SAME_START: Final = SECOND // 10
"""etcd logs all settings of one start within this time."""
_DEFAULT_BYTES: Final = {"quota-backend-bytes": 2 * 2**30, "max-request-bytes": 1.5 * 2**20}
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
    """A change has the event that shows it (`sign`), and one of the kinds in `_TEXTS`.

    `node` is "" if the change is about the whole cluster. A setting also has its `flag`, and its `new` and `old` value.
    If the node only differs from all `others`, `old` is the value of these nodes.
    """

    sign: Sign
    kind: str
    node: str
    flag: str = ""
    new: str = ""
    old: str = ""
    others: tuple[str, ...] = ()

    @property
    def text(self) -> Sentences:
        """Return the sentence that describes the change, still without its values."""
        if self.is_new_flag and self.flag == "listen-peer-urls" and "//" not in self.new:
            return tr("{node} restarts, and listens for other nodes at {new} instead of {old}.")  # etcd logs no URL.
        if self.kind == "new-voter" and is_etcd_id(self.node):
            return tr("Somebody adds a voter, which gets the ID {node}.")
        return _TEXTS[self.kind]

    @property
    def values(self) -> dict[str, Any]:
        """Return the values for `text`."""
        if not self.flag:
            return {"node": self.node} if self.is_membership else self.sign.placeholders()
        others = {"others": list(self.others)} if self.others else {}
        return {"new": self.new, "node": self.node, "flag": self.flag, "old": self.old, **others}

    @property
    def quoted_flag(self) -> str:
        """Return the flag as a sentence shows it, with its dashes and in backticks."""
        return f"`--{self.flag}`"

    @property
    def is_new_flag(self) -> bool:
        """Return whether a flag has another value than at the node's previous start."""
        return self.kind == "new-flag"

    def repeats(self, other: Change) -> bool:
        """Return whether this is the same change of a flag as `other`, but on another node."""
        is_same = (self.kind, self.flag, self.new, self.old) == (other.kind, other.flag, other.new, other.old)
        return self.is_new_flag and is_same and self.node != other.node

    @property
    def can_raise_a_limit(self) -> bool:
        """Return whether a size limit, such as the quota, can be higher than before. "" and "0" mean the default."""
        if not (default := _DEFAULT_BYTES.get(self.flag)):
            return False
        return _limit_bytes(self.new, default) > _limit_bytes(self.old, default)

    @property
    def keeps_a_limit(self) -> bool:
        """Return whether a size limit is only written in another way, such as the default value instead of no flag."""
        default = _DEFAULT_BYTES.get(self.flag)
        return bool(default and _limit_bytes(self.new, default) == _limit_bytes(self.old, default) < inf)

    @property
    def is_membership(self) -> bool:
        """Return whether somebody adds, promotes or removes a node."""
        return self.sign.name == "voters"


class _Setting(NamedTuple):
    """A node has this value of a flag at one of its starts."""

    sign: Sign
    value: str


class Upgrade(NamedTuple):
    """The nodes in `changed` get a new version of etcd. The running voters in `unchanged` keep the old one."""

    version: str
    changed: list[str]
    unchanged: list[str]


def changes_before(history: ClusterHistory, start_us: int, end_us: int) -> list[Change]:
    """Return the changes from `RECENT_CHANGE` before `start_us` until `end_us`, the newest one first.

    Also return a setting in which one node differs from all others, even if this setting is older.
    """
    since_us = start_us - RECENT_CHANGE
    # `--initial-corrupt-check` causes no trouble. It only finds old damage.
    found = [it for it in _chosen_settings(history, since_us, end_us) if it.flag != "initial-corrupt-check"]
    found += (it for it in _commands(history) if since_us <= it.sign.at_us <= end_us)
    return sorted(found, key=lambda it: -it.sign.at_us)


def _chosen_settings(history: ClusterHistory, start_us: int, end_us: int) -> list[Change]:
    """Return the changed settings, except for `--pre-vote` next to a new version, which has its own default."""
    found = [it for it in _of_settings(history, start_us, end_us) if not it.keeps_a_limit]
    with_new_version = {it.node for it in found if it.flag == "etcd-version"}
    return [it for it in found if it.flag != "pre-vote" or it.node not in with_new_version]


def is_added(history: ClusterHistory, node: str, start_us: int, end_us: int) -> bool:
    """Return whether somebody added the node between these times."""
    added = (it for it in _commands(history) if it.kind in ("new-voter", "new-learner") and it.node == node)
    return any(start_us <= it.sign.at_us <= end_us for it in added)


def is_added_again(history: ClusterHistory, node: str, start_us: int, end_us: int) -> bool:
    """Return whether somebody removed the node, and then added it again between these times."""
    found = (it for it in _commands(history) if it.is_membership and it.node == node and it.sign.at_us <= end_us)
    changes = sorted(found, key=lambda it: it.sign.at_us)
    return any(
        one.kind == "removal" and other.kind != "removal" and other.sign.at_us >= start_us
        for one, other in pairwise(changes)
    )


def never_answered(history: ClusterHistory, node: str) -> bool:
    """Return whether somebody added the node as a voter, and the files show no connection to it."""
    is_new = any(it.kind == "new-voter" and it.node == node for it in _commands(history))
    return is_new and not history.about("connected", node)


def has_returned(history: ClusterHistory, node: str) -> bool:
    """Return whether a removed node was added again. When such a node joins, it logs its old removal."""
    start = history.last("started", node)
    is_empty = start and start.has_no_data
    logs_old_removal = start and history.first("removed", node, start.at_us, start.at_us + START_TIME)
    has_joined = start and is_empty and logs_old_removal and history.first("follows", node, start.at_us)
    return bool(has_joined) or is_added_again(history, node, 0, history.end_us)


def added_nodes(history: ClusterHistory) -> dict[str, int]:
    """Return when a leader adds each node. Leave out the nodes that the cluster has listed before."""
    added = {it.node: it.sign for it in _commands(history) if it.kind in ("new-voter", "new-learner")}
    return {
        node: sign.at_us
        for node, sign in added.items()
        if not any(node in it.voters for it in history.all("voters", end_us=sign.at_us - SLACK))
    }


def is_correction(history: ClusterHistory, change: Change) -> bool:
    """Return whether the change replaces a value that etcd refused at an earlier start."""
    errors = history.all("wrong-flags", change.sign.node, change.sign.at_us - RECENT_CHANGE, change.sign.at_us - 1)
    texts = (it.logged.text.replace('\\"', '"') for it in errors)  # JSON log files have a backslash before a quote.
    return change.is_new_flag and any(f'"{change.old}"' in it for it in texts)


def is_undone(history: ClusterHistory, change: Change) -> bool:
    """Return whether a changed flag has its old value again at the node's last start."""
    return change.is_new_flag and history.settings(change.flag, change.node)[-1].logged.value == change.old


def later_repeats(history: ClusterHistory, changes: list[Change], nodes: Collection[str], end_us: int) -> list[Change]:
    """Return the same changes of flags on more of these nodes, until `end_us`. Nodes often restart one at a time."""
    changes = [it for it in changes if it.node in nodes]
    later = _of_settings(history, min(it.sign.at_us for it in changes), end_us) if changes else ()
    return [it for it in later if it.node in nodes and it not in changes and any(map(it.repeats, changes))]


def undoing_changes(history: ClusterHistory, nodes: Collection[str], at_us: int, last_us: int) -> tuple[Change, ...]:
    """Return the later changes that undo each flag that these nodes got just before `at_us`, or else ().

    If more of these nodes got the same flag until `last_us`, they must undo it, too.
    """
    since_us, end_us = at_us - SAME_TROUBLE, at_us + MOMENT
    if not any(history.first("setting", it, since_us, end_us) for it in nodes):
        return ()  # This is only for speed: a big trace has many cases.
    made = [it for it in _chosen_settings(history, since_us, end_us) if it.is_new_flag and it.node in nodes]
    made += later_repeats(history, made, nodes, last_us)
    old = {(it.node, it.flag, it.old) for it in made}
    later = _of_settings(history, end_us, history.end_us) if made else ()
    found = tuple(it for it in later if it.is_new_flag and (it.node, it.flag, it.new) in old)
    return found if len(found) == len(old) else ()


def has_lowest_quota(history: ClusterHistory, node: str, at_us: int) -> bool:
    """Return whether other nodes have logged their quotas until this time, and each is higher than this node's."""
    last = {it.node: it.logged.value for it in history.settings("quota-backend-bytes", end_us=at_us)}
    quotas = {name: _limit_bytes(it, _DEFAULT_BYTES["quota-backend-bytes"]) for name, it in last.items()}
    return quotas.pop(node, inf) < min(quotas.values(), default=0)


def _limit_bytes(value: str, default: float) -> float:
    """Return the limit that this value of a flag sets. A negative quota turns the limit off."""
    return (float(value or 0) or default) if value.isdecimal() or not value else inf


def changed_flags(history: ClusterHistory, start_us: int, end_us: int) -> tuple[list[str], list[str]]:
    """Return the flags that got a new value in this time, such as "`--pre-vote`", and those that the user can undo."""
    changes = [it for it in _of_settings(history, start_us, end_us) if it.is_new_flag]
    flags = {it.quoted_flag for it in changes}
    # The database can already be larger than the old quota.
    raised = {it.quoted_flag for it in changes if it.flag == "quota-backend-bytes" and it.can_raise_a_limit}
    in_use = {it.quoted_flag for it in changes if it.node not in history.gone() and not is_undone(history, it)}
    return sorted(flags), sorted(in_use - raised)


def upgrade(history: ClusterHistory, start_us: int, end_us: int) -> Upgrade | None:
    """Return the change of etcd's version in this time, or None if there isn't exactly one new version."""
    found = [it for it in _of_settings(history, start_us, end_us) if it.kind == "new-version"]
    if len({it.new for it in found}) != 1:
        return None
    changed = sorted(it.node for it in found)
    last = {it.node: it.logged.value for it in history.settings("etcd-version")}
    # A start can fail before it logs its version.
    running = history.not_down_at_the_end(history.voters())
    return Upgrade(found[0].new, changed, [it for it in running if it not in changed and last.get(it) == found[0].old])


def _of_settings(history: ClusterHistory, since_us: int, end_us: int) -> Iterator[Change]:
    """Yield each node's last change of each flag in this time, or else a value in which it differs from all others."""
    for (flag, _), nodes in _settings(history, end_us).items():
        changed, odd = ("new-version", "odd-version") if flag == "etcd-version" else ("new-flag", "odd-flag")
        for node, starts in nodes.items():
            last, others = starts[-1], {name: it[-1].value for name, it in nodes.items() if name != node}
            changes = [(old, new) for old, new in pairwise(starts) if old.value != new.value]
            recent = [(old, new) for old, new in changes if new.sign.at_us >= since_us]
            usual = set(others.values())
            others_agree = len(others) > 1 and len(usual) == 1
            if recent:
                old, new = recent[-1]
                yield Change(new.sign, changed, node, flag, last.value, old.value)
            elif flag in SHARED and others_agree and last.value not in usual:
                yield Change(last.sign, odd, node, flag, last.value, usual.pop(), tuple(sorted(others)))


def _settings(history: ClusterHistory, end_us: int) -> dict[tuple[str, bool], dict[str, list[_Setting]]]:
    """Return the values of each flag on each node, with one value for each start of the node.

    The key is the flag, and whether its value is a URL.
    The reason is that etcd logs the same setting as a URL in one log format, and as a host in the other.
    """
    found: dict[tuple[str, bool], dict[str, list[_Setting]]] = defaultdict(lambda: defaultdict(list))
    signs = history.all("setting", end_us=end_us)
    # A process with another node's data has that node's ID, but its own settings.
    names = history.settings("name", end_us=end_us)
    mixed_up = {it.node for it in names if it.logged.value in {*history.files} - {it.node}}
    wrong = history.all("wrong-id")
    known = {it.node for it in names} | {it.peer for it in wrong if it.peer != it.node}
    mixed_up |= {it.node for it in wrong if it.node in known}
    for sign in (it for it in signs if it.node not in mixed_up):
        value = sign.logged.value
        starts = found[sign.logged.flag, "://" in value][sign.node]
        # A flag with several addresses can have one line for each address.
        if starts and sign.at_us - starts[-1].sign.at_us < _SAME_START:
            value = ",".join(sorted({value, *starts.pop().value.split(",")}))
        starts.append(_Setting(sign, value))
    return found


def _commands(history: ClusterHistory) -> Iterator[Change]:
    """Yield the commands that a leader logs. Other nodes also log old commands when they start or catch up."""
    for kind in _COMMANDS:
        yield from (Change(it, kind, it.peer) for it in history.all(kind) if _is_from_the_leader(history, it))
    for node in history.files:
        for old, new in pairwise(history.all("voters", node)):
            if not _is_from_the_leader(history, new):
                continue
            for kind, names in (
                ("new-voter", set(new.voters) - old.members),
                ("new-learner", set(new.learners) - set(old.learners)),
                ("promotion", set(new.voters) & set(old.learners)),
                ("removal", old.members - new.members),
            ):
                yield from (Change(new, kind, it) for it in sorted(names))


def _is_from_the_leader(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the leader logged this event, and hasn't restarted since its win."""
    leader = history.leaders_around(sign)[0]
    if not leader or leader.node != sign.node:
        return False
    return not history.first("started", sign.node, leader.at_us + 1, sign.at_us)
