"""Read the arguments of a script's command: nodes, numbers, and the options of new nodes."""

from __future__ import annotations

from typing import Final

from raftlab.dialect.member import UNBOUNDED, Options
from raftlab.dialect.script import Block
from raftlab.dialect.world import World
from raftlab.language import sentences, tr, tr_count


class Unsupported(Exception):
    """A script uses something that raftlab can't run, such as an unknown command. The message says what."""


_ADD_OPTIONS: Final = frozenset(
    {
        "voters", "learners", "inflight", "index", "content", "async-storage-writes", "prevote", "checkquorum",
        "max-committed-size-per-ready", "disable-conf-change-validation", "read-only", "step-down-on-removal",
        "heartbeat-tick", "election-tick",
    }
)  # fmt: skip


def options_of(block: Block) -> Options:
    """Return the options that an add-nodes command gives its nodes.

    Raises:
        Unsupported: raftlab doesn't know one of the options.
        TraceError: An option needs a number or `true` or `false`, but has another value.
    """
    for argument in block.arguments:
        if argument.values is not None and argument.key not in _ADD_OPTIONS:
            raise Unsupported(
                tr(
                    "raftlab doesn't know the option `{key}` of `add-nodes`. Check its spelling, or remove it",
                    key=argument.key,
                )
            )
    reads = block.value("read-only", "safe")
    if reads not in ("safe", "lease-based", "lease"):
        raise Unsupported(
            tr(
                "raftlab doesn't know `read-only={reads}`. Write `read-only=safe` or `read-only=lease-based`",
                reads=reads,
            )
        )
    return Options(
        pre_vote=block.flag("prevote"),
        check_quorum=block.flag("checkquorum"),
        inflight=number_of(block, "inflight", UNBOUNDED),
        asynchronous=block.flag("async-storage-writes"),
        committed_bytes=number_of(block, "max-committed-size-per-ready", 0),
        lease_reads=reads != "safe",
        validates_changes=not block.flag("disable-conf-change-validation"),
        steps_down_on_removal=block.flag("step-down-on-removal"),
        heartbeat_ticks=number_of(block, "heartbeat-tick", 1),
        election_ticks=number_of(block, "election-tick", 3),
    )


def named_nodes(world: World, block: Block, count: int | None = None, *, has_more: bool = False) -> tuple[str, ...]:
    """Return the nodes that a command names, such as 1 and 2 in `stabilize 1 2`.

    With `count`, it must name exactly that many. With `has_more`, other words can follow, as in `propose 1 x`.

    Raises:
        TraceError: A node doesn't exist, or the command names the wrong number of nodes.
    """
    words = block.words[:count] if has_more else block.words
    if count is not None and len(words) != count:
        raise block.mistake(
            tr_count(
                "this command needs {count} node, but the line has {given}",
                "this command needs {count} nodes, but the line has {given}",
                count,
                given=len(words),
            )
        )
    return tuple(known_node(world, block, word) for word in words)


def known_node(world: World, block: Block, name: str) -> str:
    """Return the name if there is such a node.

    Raises:
        TraceError: No node has this name.
    """
    if name not in world.members:
        known = (
            tr("The nodes are {members}", members=", ".join(world.members))
            if world.members
            else tr("Create it with add-nodes")
        )
        raise block.mistake(sentences(tr("there is no node {name!r}.", name=name), known))
    return name


def names_of(block: Block, key: str) -> tuple[str, ...]:
    """Return the node names in an argument such as `voters=(1,2)` or `voters=(1 2)`.

    Raises:
        TraceError: A name isn't a number.
    """
    names = tuple(name for value in block.values(key) for name in value.split())
    if not all(map(_is_number, names)):
        raise block.mistake(tr("write the nodes as numbers, such as {key}=(1,2)", key=key))
    return names


def number_of(block: Block, key: str, default: int) -> int:
    """Return the number in the argument `key=NUMBER`, or `default` if the argument is missing.

    Raises:
        TraceError: The value isn't a number.
    """
    value = block.value(key)
    if not value:
        return default
    if not _is_number(value):
        raise block.mistake(tr("{key} must be a number such as {key}=3, not {value}", key=key, value=value))
    return int(value)


def number_at(block: Block, place: int, advice: str) -> int:
    """Return `block.words[place]` as a number.

    Raises:
        TraceError: The word is missing or isn't a number. The error's message is `advice`.
    """
    word = block.words[place] if len(block.words) > place else ""
    if not _is_number(word):
        raise block.mistake(advice)
    return int(word)


def _is_number(word: str) -> bool:
    return word.isdecimal() and len(word) <= 18  # A number with more digits might not fit into 64 bits.
