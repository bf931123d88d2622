"""Read the YAML files in this folder. They list the kinds of trouble, and each system's log patterns and advice."""

from __future__ import annotations

import re
from functools import cache
from importlib.resources import files
from typing import Any, Final, Literal

import msgspec
import yaml
from msgspec import Struct

Sentences = str | tuple[str, ...]
"""This is one sentence, or several alternatives. The diagnosis uses the first whose {values} are all known."""

_FILES: Final = {
    "etcd": "etcd", "hashicorp": "hashicorp", "raft-rs": "tikv", "kafka": "kafka", "rabbitmq": "rabbitmq",
    "dragonboat": "dragonboat", "simulator": "simulator",
}  # fmt: skip
"""If the name of a log format contains the key, the value names the YAML file for this system."""

Trait = Literal[
    # What is wrong
    "alarm",  # etcd has raised an alarm.
    "bad-certificate",  # Other nodes refuse the node's certificate.
    "failed-elections",  # Nodes start elections, and nobody wins.
    "misses-answers",  # The files show only that the node waits for answers. The main finding can explain this.
    "mixes-ids",  # A process has the ID of another node, so messages can reach the wrong process.
    "no-answer",  # The files show only that a node doesn't answer.
    "only-at-a-start",  # This error can happen only while a node starts.
    "pause",  # The node's process doesn't run for a while.
    "refused-tls",  # A TLS connection arrives, and one side refuses it.
    "reloads-files",  # The node reads the faulty files again for each connection, and at each start.
    "removal",  # The finding already says that somebody has removed a node.
    "restart",  # Somebody stops or kills the node.
    "series",  # Several leaders have the same trouble, one after another.
    "unseen-pause",  # No event shows when the pause begins.
    "wrong-address",  # The node doesn't listen at the address that the cluster has stored.
    # What else this can explain (see effects.yaml)
    "disturbs-elections",  # Vote requests arrive, but their answers are late or missing.
    "explains-earlier-election",  # The trouble begins before its first sign, so it explains its own "new_leader".
    "reads-old-requests",  # When the node continues, it reads the vote requests that have waited for it.
    "still-connects",  # Only the connections to the node fail, and not those that it opens itself.
    # Which recent changes can be the cause
    "authentication-matters",  # A change of users, roles or authentication can cause this trouble.
    "cleanup-matters",  # A flag for snapshots or compaction can cause this fatal error.
    "ignores-other-nodes",  # A change of another node doesn't matter.
    "only-own-settings",  # Only the node's own settings and its membership matter.
    "shows-its-setting",  # The steps already name the wrong setting or the restore, so no other change matters.
    # What this means for the cluster
    "can-return",  # The cluster can have a leader again, and still have this trouble.
    "data-can-differ",  # Only the user can tell which node has the right data.
    "forces-out",  # Nodes lose their place without a planned removal. So it is news if they are down.
    "loses-data",  # A node has become the leader, although it can lack data that was committed.
    "refused-by-all",  # Every other voter refuses the node, even if only some files show this.
    "refused-node",  # The cluster can lose its majority by refusing this node, and no other finding reports this loss.
    "refuses-clients",  # Our test of writes can succeed while the clients' requests fail.
    "slows-clients",  # The node's clients wait, while the clients of other nodes can be fine.
    "spares-the-cluster",  # The cluster only refuses this node, so this trouble can't explain an outage.
    "still-answers",  # The node still answers the other nodes.
    "stops-writes",  # No client can write.
    # What this means for the advice
    "explained",  # The cause is known, so the advice doesn't suspect a new flag.
    "majority-can-repair",  # The advice has a rebuild, but only a cluster without a majority needs it.
    "needs-only-a-start",  # The node can start with its old data.
    "shared-advice",  # With several nodes, the user repeats only the steps that name a node.
    "spares-the-node",  # If the node works with the majority again, it can answer our commands.
    "stops-again",  # Without a repair, the node will stop again after its next start.
]

Purpose = Literal[
    "start",  # The action only starts the nodes in `starts`.
    "check-running",  # The action checks the nodes that it names, and starts them with their old data.
    "check-keys",  # The action checks whether a restored node has the old keys.
    "once",  # The user does this only once, even if it fits several findings or several nodes.
    "choose-cluster",  # The action stops one of two clusters. A rebuild makes this unnecessary.
    "find-error",  # The action only asks what stops or blocks the nodes that it names.
    "equal-limits",  # The action gives the nodes in `stops` the same size limit as the other nodes.
    "drop-new-voter",  # The action points to the rebuild of another finding. If possible, that rebuild replaces it.
    "add-node",  # The command adds a node to the cluster.
    "add-node-later",  # The text says to add a node when the other nodes work again. It has no command.
    "remove-new-voter",  # The command removes an added voter that has never answered.
    "prepare-rebuild",  # The action says when to rebuild the cluster. The actions of "rebuild" follow it.
    "prepare-restore",  # The action stops all nodes. The restore then uses their databases as they are.
    "new-cluster",  # The command makes a new cluster from one node's data, or from a snapshot.
    "copy-keys",  # The user copies the keys that the repaired cluster lacks from older data.
    "repeat-writes",  # After a restore, the user repeats the writes that only the old WALs have.
    "compare-hashes",  # After a restore, the user checks that all nodes have the same data.
    "restart-watchers",  # After a restore, the user restarts the programs that watch keys.
    "keep-old-data",  # After a repair, the action warns that old data can have keys that the cluster lacks.
    "save-snapshot",  # The command saves a snapshot, before a risky step.
    "start-if-down",  # The text only says: if these nodes are still down, start them with their old data.
    "before-restarts",  # The user must do this before any restart.
]

WITHOUT_MAJORITY: Final = ("majority-lost", "no-majority")
"""These kinds of trouble say that the cluster has no majority."""


class Action(Struct, frozen=True, forbid_unknown_fields=True):
    """An action is one thing that the user should do. The user must read `note` and `risk` before the command.

    Attributes:
        reason: This says why, and explains the placeholders in `command`.
        is_fallback: This action is an alternative to the previous one, so its text must begin with its condition.
        purpose: The code recognizes a few actions by this word.
        skips_through: After this action, the user can skip all actions up to and including the next one with this
            purpose. `advice.jumps` adds a sentence that says when, and where to go on.
        repair_first: The text sends the user to the advice for these nodes first.
        starts: The text tells the user to start these nodes.
        stops: The text tells the user to stop or restart these nodes, one at a time.
        needs_nothing: The text says that there is nothing to do.
        is_last_resort: The action belongs to a rebuild that is needed only if the earlier steps fail.
        begins_certain_rebuild: The action begins a rebuild that has no alternative.
        if_certain: After such an action, this text replaces `text`. It has no "If you rebuild".
        mentions: These values, such as the names of nodes, were filled into the text.
        placeholder_notes: These sentences explain the placeholders in `command`. They move into `reason` at the end.
    """

    text: str
    command: str = ""
    reason: str = ""
    is_fallback: bool = False
    note: str = ""
    risk: str = ""
    purpose: Purpose | None = None
    skips_through: Purpose | None = None
    repair_first: tuple[str, ...] = ()
    starts: tuple[str, ...] = ()
    stops: tuple[str, ...] = ()
    needs_nothing: bool = False
    is_last_resort: bool = False
    begins_certain_rebuild: bool = False
    if_certain: str = ""
    mentions: frozenset[str] = frozenset()
    placeholder_notes: tuple[str, ...] = ()


class Advice(Action, frozen=True):
    """This is an action that still lacks its values, as in a YAML file.

    Here, `repair_first`, `starts` and `stops` have the names of values, such as `node` or `voters`.

    Attributes:
        ends_with: These sentences follow `text`. So several actions can share them.
        wipes: The action can destroy data: it deletes or replaces data, or starts a node with an empty directory.
            If the node with the trouble works again, the diagnosis leaves out this action and all actions before it.
        removes_node: The command removes the node with the trouble from the cluster, by its ID.
        outlasts_restart: The action stays when the node works again, because a restart doesn't remove the cause.
        commands: If the files come from one of the system's `programs`, its entry here replaces `command`.
        hint: If raftlab can't tell the program, this text replaces `reason`.
    """

    ends_with: tuple[str, ...] = ()
    wipes: bool = False
    removes_node: bool = False
    outlasts_restart: bool = False
    commands: dict[str, str] = {}
    hint: str = ""


class Effect(Struct, frozen=True, forbid_unknown_fields=True):
    """Says which cases can have caused a sign. The top of effects.yaml explains the fields."""

    before_s: int = 2
    after_s: int = 3
    is_failed_connection: bool = False
    can_be_old_request: bool = False
    is_request: bool = False
    is_stop: bool = False


class Kind(Struct, frozen=True, forbid_unknown_fields=True):
    """One kind of trouble. The top of kinds.yaml explains the fields."""

    headline: Sentences
    steps: dict[str, Sentences]
    effect: Sentences = ()
    together: Sentences = ""
    until: Literal["", "works-again", "unknown"] = ""
    symptom: bool = False
    minor: bool = False
    sign: str = ""
    about: Literal["node", "peer", "odd-one", "peer-or-node", "cluster"] = "node"
    each: str = ""
    least: int = 1
    when: tuple[str, ...] = ()
    add: tuple[str, ...] = ()
    unless: tuple[str, ...] = ()
    traits: tuple[Trait, ...] = ()
    includes: str = ""
    restore_repairs: str = ""
    merges_into: str = ""
    comes_before: tuple[str, ...] = ()
    before: Sentences = ""
    only_restart: str = ""


class System(Struct, frozen=True, forbid_unknown_fields=True):
    """The log patterns and the advice for one system, such as etcd."""

    signs: dict[str, tuple[str, ...]] = {}
    advice: dict[str, tuple[Advice, ...]] = {}
    groups: dict[str, tuple[Advice, ...]] = {}
    """Only general.yaml has groups. The advice of any system can name one instead of repeating its actions."""
    programs: dict[str, str] = {}
    """Several programs can use one Raft library. Each has a pattern that finds it in a node's name or in a note."""


@cache
def kinds() -> dict[str, Kind]:
    """Return all kinds of trouble. Causes come before their effects."""
    return msgspec.convert(_read("kinds"), dict[str, Kind])


@cache
def kinds_with(trait: Trait) -> frozenset[str]:
    """Return the names of the kinds that have this trait."""
    return frozenset(name for name, kind in kinds().items() if trait in kind.traits)


@cache
def effects() -> dict[str, Effect]:
    """Return the signs that have their own rules in effects.yaml. All other signs follow the defaults of `Effect`."""
    return msgspec.convert(_read("effects"), dict[str, Effect])


@cache
def system_of(source: str) -> System:
    """Return the patterns and advice for the system that writes this log format. general.yaml has the defaults."""
    name = next((file for word, file in _FILES.items() if word in source), "general")
    own, general = (_system(file) for file in (name, "general"))
    return System(
        signs=own.signs | {sign: texts for sign, texts in general.signs.items() if sign not in own.signs},
        advice=own.advice if name == "simulator" else general.advice | own.advice,
        programs=own.programs,
    )


def pattern_of(text: str) -> re.Pattern[str]:
    """Compile a regular expression in which `…` is any text, `{name}` is one word, and `{name…}` is the rest.

    The pattern fits only a text in lower case. With `re.IGNORECASE`, a search would take more than twice as long.
    """
    text = re.sub(r"\\.|\(\?P|([A-Z])", lambda it: it[0].lower() if it[1] else it[0], text)
    text = re.sub(r"\{([a-z_]+)…\}", r"(?P<\1>.+)", text)
    text = re.sub(r"\{([a-z_]+)\}", lambda it: rf"(?P<{it[1]}>[^\s,()\[\]\"]+)", text)
    return re.compile(text.replace("…", ".*?"))


def _system(name: str) -> System:
    data = _read(name)
    advice = {kind: _flat(items) for kind, items in data.get("advice", {}).items()}
    return msgspec.convert({**data, "advice": advice}, System)


def _flat(item: Any) -> list[Any]:
    """Return the actions in a list, in a group of general.yaml with this name, or in one action."""
    if isinstance(item, str):
        item = _read("general")["groups"][item]
    return [action for it in item for action in _flat(it)] if isinstance(item, list) else [item]


@cache
def _read(name: str) -> Any:
    text = (files(__name__) / f"{name}.yaml").read_text("utf-8")
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
