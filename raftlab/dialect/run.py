"""Run a script on our engine, and compare the states with those that etcd printed."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import zip_longest

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.core.events import Event
from raftlab.core.model import Parameters
from raftlab.core.settings import ETCD
from raftlab.dialect.arguments import Unsupported, options_of
from raftlab.dialect.commands import COMMANDS
from raftlab.dialect.facts import Fact
from raftlab.dialect.member import UNBOUNDED
from raftlab.dialect.printed import printed_facts
from raftlab.dialect.script import Block, parse_script
from raftlab.dialect.world import World
from raftlab.language import tr

AGREES, DIFFERS, UNSUPPORTED = "agrees", "differs", "unsupported"


class ScriptOutcome(Struct, frozen=True):
    """The result of a script.

    `verdict` is "agrees", "differs" or "unsupported", and `text` explains it. `line` is the script's line with the
    first difference or the unsupported command. Lines are numbered from 1. If the script agrees, `line` is None.
    `compared` counts the states that agreed. `nodes` and `events` come from raftlab's run.
    `lines` has the script's line for each event.
    """

    file: str
    verdict: str
    line: int | None
    text: str
    compared: int
    nodes: tuple[str, ...]
    events: tuple[Event, ...]
    lines: tuple[int, ...]


class _Problem(Struct, frozen=True):
    """The reason why a script doesn't agree. `ScriptOutcome` explains the fields."""

    verdict: str
    line: int
    text: str


def run_script(text: str, file: str, *, only_agreeing: bool = False) -> ScriptOutcome:
    """Run a script. `file` is its name for error messages.

    With `only_agreeing`, the events end before the first command whose output differs.

    Raises:
        TraceError: The text isn't a valid script, or a command names a node that doesn't exist.
    """
    blocks = parse_script(text, file)
    if not blocks:
        raise TraceError(tr("this file has no command. A script needs at least one command"), file=file)
    world = World(_parameters(blocks))
    found: _Problem | None = None
    compared = agreeing_events = 0
    for block in blocks:
        try:
            ready_nodes = _run_block(world, block)
        except Unsupported as error:
            found = found or _Problem(UNSUPPORTED, world.line, str(error))
            break
        count, difference = _compare(world.facts.take(), list(printed_facts(block, ready_nodes)), block)
        if found is None:
            compared += count
            found = difference
        if found is None:
            agreeing_events = len(world.events)
        elif only_agreeing:
            break
    if only_agreeing:
        del world.events[agreeing_events:], world.lines[agreeing_events:]
    verdict, line, words = AGREES, None, tr("all {compared} states agree", compared=compared)
    if found is not None:
        verdict, line, words = found.verdict, found.line, found.text
    return ScriptOutcome(
        file, verdict, line, words, compared, tuple(world.members), tuple(world.events), tuple(world.lines)
    )


def _commands(block: Block) -> tuple[Block, ...]:
    """Return a command and the commands in its body. The body of `propose-conf-change` has changes instead."""
    return (block,) if block.command == "propose-conf-change" else (block, *block.subblocks)


def _run_block(world: World, block: Block) -> list[str]:
    """Run a command and the commands in its body. Return the nodes whose Readys etcd prints without a name."""
    ready_nodes = []
    for command in _commands(block):
        world.line = command.line
        if command.command == "process-ready" and len(command.words) == 1 and world.facts.level != "none":
            ready_nodes.append(command.words[0])
        action = COMMANDS.get(command.command)
        if action is None and "unknown command" in block.expected:  # not translated
            continue  # etcd doesn't know this command either.
        if action is None:
            text = tr("raftlab doesn't know the command `{command}`. Check its spelling, or remove it")
            raise Unsupported(text.format(command=command.command))
        try:
            action(world, command)
        except (AssertionError, ValueError) as error:
            # This happens if the nodes start with contradicting logs, or a follower forwards an impossible change.
            text = tr("raftlab can't continue from this state: {error}. Check the commands up to this line")
            raise Unsupported(text.format(error=error)) from None
    return ready_nodes


def _compare(ours: Sequence[Fact], printed: Sequence[Fact], block: Block) -> tuple[int, _Problem | None]:
    """Return how many facts agree, and the first difference or None. Compare the facts about each node separately."""
    count = 0
    first: _Problem | None = None
    for about in dict.fromkeys(fact.about for fact in (*printed, *ours)):
        mine = [fact for fact in ours if fact.about == about]
        theirs = [fact for fact in printed if fact.about == about]
        for have, want in zip_longest(mine, theirs):
            if have is not None and want is not None and have.text == want.text:
                count += 1
                continue
            line = block.end_line if want is None else want.line
            if first is None or line < first.line:
                text = tr(
                    "raftlab has: {ours}; etcd printed: {printed}",
                    ours=tr("nothing here") if have is None else have.text,
                    printed=tr("nothing more") if want is None else want.text,
                )
                first = _Problem(DIFFERS, line, text)
            break
    return count, first


def _parameters(blocks: Sequence[Block]) -> Parameters:
    """Return etcd's parameters, changed by the first `add-nodes` command. Member.options has each node's options."""
    parameters = replace(
        ETCD, heartbeat_interval_us=1, election_timeout_min_us=3, election_timeout_max_us=5, snapshot_count=0,
        catch_up_rounds=0, catch_up_entries=0, max_entries_per_message=UNBOUNDED, max_request_bytes=UNBOUNDED,
    )  # fmt: skip
    for block in blocks:
        for command in _commands(block):
            if command.command == "add-nodes":
                try:
                    options = options_of(command)
                except Unsupported:
                    return parameters
                return replace(
                    parameters, pre_vote=options.pre_vote, check_quorum=options.check_quorum,
                    max_inflight=options.inflight,
                )  # fmt: skip
    return parameters
