"""Find a shorter scenario that still fails in the same way.

The search tries one simplification at a time, and keeps it if the scenario still fails (delta debugging). It removes
nodes, commands and client requests. It simplifies parameters, links and commands, shortens waits, and rounds times. It
repeats all this until nothing changes. The caller's function decides whether a scenario fails.

The result is not always the smallest possible scenario, because the search doesn't try every subset. The search is
deterministic: the same scenario and the same function give the same result.

The search removes large chunks of commands first, and then smaller chunks. This idea is from Zeller and Hildebrandt,
"Simplifying and Isolating Failure-Inducing Input" (2002).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

import msgspec
from msgspec import NODEFAULT, Struct
from msgspec.structs import fields, replace

from raftlab.core.commands import AnyCommand, ChangeMembers, Partition
from raftlab.core.model import LinkModel, Parameters, Scheduled, Workload
from raftlab.core.scenario import Scenario, is_alias, numbered_nodes


class Failure(Struct, frozen=True):
    """How a scenario failed.

    `what` is the kind of failure, such as an invariant's name. Each smaller scenario must fail with the same `what`.
    `text` describes the failure. `at_us` is the time of the failure. Commands after this time can't be its cause.
    """

    what: str
    text: str
    at_us: int


class Shrunk(Struct, frozen=True):
    """The result of shrinking. `tried` counts the runs. `broken` names the failure, and `text` describes it."""

    scenario: Scenario
    tried: int
    broken: str
    text: str


Fails = Callable[[Scenario], Failure | None]
"""A function of this type runs a scenario. It returns the failure, or None if the scenario doesn't fail."""

PLAIN_LINK: Final = LinkModel(jitter_us=0)
"""This is the simplest link. It has a fixed delay, and it never loses, copies or reorders a message."""


def shrink(scenario: Scenario, fails: Fails, *, budget: int) -> Shrunk:
    """Search for scenarios with the same kind of failure as `scenario`, and return the shortest one.

    Args:
        scenario: This scenario must fail.
        fails: This function runs a scenario. Its result must depend only on its argument.
        budget: The search calls `fails` at most this many times, but at least once.
    """
    search = _Search(scenario, fails, budget)
    while True:
        before = search.best
        for simplify in _PASSES:
            simplify(search)
        if search.best == before:
            return Shrunk(before, search.tried, search.failure.what, search.failure.text)


def without_unknown_nodes(scenario: Scenario) -> Scenario:
    """Return the scenario without the commands for nodes that don't exist yet. Such commands do nothing.

    A scenario file can't contain such commands. A new node exists only after a membership change adds it. The returned
    script is sorted by time.
    """
    known = set(scenario.nodes)
    script: list[Scheduled] = []
    for scheduled in sorted(scenario.script, key=lambda scheduled: scheduled.at_us):
        if all(name in known or is_alias(name) for name in scheduled.command.needed_nodes()):
            script.append(scheduled)
            if isinstance(scheduled.command, ChangeMembers):
                known.update(scheduled.command.voters, scheduled.command.learners)
    return replace(scenario, script=tuple(script))


class _Search:
    """The smallest failing scenario so far, and the scenarios that the search has already tried."""

    def __init__(self, scenario: Scenario, fails: Fails, budget: int) -> None:
        self.tried = 1
        self._fails = fails
        self._budget = budget
        self._seen: set[bytes] = set()
        scenario = without_unknown_nodes(scenario)
        failure = fails(scenario)
        assert failure is not None, f"scenario {scenario.name!r} doesn't fail: there is nothing to shrink"
        self.failure = failure
        self.best = _up_to(scenario, failure.at_us)

    def keep(self, candidate: Scenario, *, sooner: bool = False) -> bool:
        """Make `candidate` the best scenario if it fails in the same way. With `sooner`, it must also fail earlier."""
        candidate = without_unknown_nodes(candidate)
        key = msgspec.msgpack.encode(candidate)
        if self.tried >= self._budget or candidate == self.best or key in self._seen:
            return False
        self.tried += 1
        self._seen.add(key)
        failure = self._fails(candidate)
        if failure is None or failure.what != self.failure.what:
            return False
        if sooner and failure.at_us >= self.failure.at_us:
            return False
        self.best, self.failure = _up_to(candidate, failure.at_us), failure
        return True

    def keep_command(self, place: int, command: AnyCommand) -> bool:
        """Do the same as `keep`, for the best scenario with another command at `place`."""
        scheduled = Scheduled(self.best.script[place].at_us, command)
        return self.keep(_with_script(self.best, place, place + 1, (scheduled,)))


def _up_to(scenario: Scenario, end_us: int) -> Scenario:
    """Return a copy of the scenario that ends at `end_us` and has no later commands."""
    return replace(scenario, end_us=end_us, script=tuple(it for it in scenario.script if it.at_us <= end_us))


def _with_script(scenario: Scenario, start: int, stop: int, instead: tuple[Scheduled, ...] = ()) -> Scenario:
    """Return a copy of the scenario in which `instead` replaces the commands from `start` to `stop - 1`."""
    return replace(scenario, script=scenario.script[:start] + instead + scenario.script[stop:])


# -- remove nodes, commands and requests -------------------------------------------------------------------------


def _fewer_nodes(search: _Search) -> None:
    for place in reversed(range(len(search.best.nodes))):
        nodes = search.best.nodes
        if len(nodes) > 1 and place < len(nodes):
            search.keep(_without(search.best, nodes[place]))


def _without(scenario: Scenario, gone: str) -> Scenario:
    """Return the scenario without the node `gone` and its commands. Renumber names such as n1, n2, n3."""
    left = tuple(name for name in scenario.nodes if name != gone)
    nodes = numbered_nodes(len(left)) if scenario.nodes == numbered_nodes(len(scenario.nodes)) else left
    new_names = dict(zip(left, nodes, strict=True))

    def renamed[Value](table: Mapping[str, Value]) -> dict[str, Value]:
        return {new_names[name]: value for name, value in table.items() if name in new_names}

    commands = ((it.at_us, _command_without(it.command, gone)) for it in scenario.script)
    workloads = (load for load in scenario.workloads if load.node != gone)
    return replace(
        scenario,
        nodes=nodes,
        learners=tuple(new_names.get(name, name) for name in scenario.learners if name != gone),
        script=tuple(Scheduled(at_us, command.renamed(new_names)) for at_us, command in commands if command),
        workloads=tuple(replace(load, node=load.node and new_names.get(load.node, load.node)) for load in workloads),
        histories=renamed(scenario.histories),
        clocks=renamed(scenario.clocks),
        disks=renamed(scenario.disks),
        links={name: renamed(ways) for name, ways in renamed(scenario.links).items()},
    )


def _command_without(command: AnyCommand, gone: str) -> AnyCommand | None:
    """Return the command without the node `gone`, or None if the command makes no sense without this node."""

    def others(names: tuple[str, ...]) -> tuple[str, ...]:
        return tuple(name for name in names if name != gone)

    if isinstance(command, Partition):
        groups = tuple(filter(None, map(others, command.groups)))
        return Partition(groups) if groups else None
    if isinstance(command, ChangeMembers):
        voters = others(command.voters)
        return replace(command, voters=voters, learners=others(command.learners)) if voters else None
    return None if gone in command.needed_nodes() else command


def _fewer_commands(search: _Search) -> None:
    """Try to remove chunks of commands, and then smaller chunks. Start at the end, where commands rarely matter."""
    size = max(1, len(search.best.script) // 2)
    while size:
        stop = len(search.best.script)
        while stop > 0:
            start = max(0, stop - size)
            search.keep(_with_script(search.best, start, stop))
            # If the run now fails earlier, `keep` has also removed the later commands. So `start` can be past the end.
            stop = min(start, len(search.best.script))
        size //= 2


def _fewer_requests(search: _Search) -> None:
    for place in reversed(range(len(search.best.workloads))):
        loads = search.best.workloads
        search.keep(replace(search.best, workloads=loads[:place] + loads[place + 1 :]))
    for place in range(len(search.best.workloads)):
        for factor in (8, 2):
            while search.keep(_with_pace(search.best, place, search.best.workloads[place].every_us * factor)):
                pass


def _with_pace(scenario: Scenario, place: int, every_us: int) -> Scenario:
    """Return the scenario with a new time between the requests of one client.

    This time doesn't grow beyond the length of the run. Otherwise the shrinker could make it longer for ever.
    """
    loads = scenario.workloads
    slowest = max(loads[place].every_us, scenario.end_us or 0)
    load = replace(loads[place], every_us=min(every_us, slowest))
    return replace(scenario, workloads=(*loads[:place], load, *loads[place + 1 :]))


def _fewer_special_settings(search: _Search) -> None:
    """Try to remove the special settings of single nodes and clients, such as a node's first log."""
    for field in fields(Scenario):
        table = getattr(search.best, field.name)
        if isinstance(table, dict):
            for gone in tuple(table):
                kept = getattr(search.best, field.name)
                search.keep(replace(search.best, **{field.name: {k: v for k, v in kept.items() if k != gone}}))
    for place in range(len(search.best.workloads)):
        for field in fields(Workload):
            loads = search.best.workloads
            if field.default is not NODEFAULT and field.name != "client":
                load = replace(loads[place], **{field.name: field.default})
                search.keep(replace(search.best, workloads=(*loads[:place], load, *loads[place + 1 :])))


# -- simplify settings and commands ------------------------------------------------------------------------------


def _plainer_settings(search: _Search) -> None:
    usual = Parameters()
    # The timeouts and the heartbeat depend on each other, so reset them together.
    timeouts = ("election_timeout_min_us", "election_timeout_max_us")
    names = Parameters.__struct_fields__
    for group in (names, (*timeouts, "heartbeat_interval_us"), timeouts, *((name,) for name in names)):
        parameters = replace(search.best.parameters, **{name: getattr(usual, name) for name in group})
        shortest = parameters.election_timeout_min_us
        if parameters.heartbeat_interval_us < shortest <= parameters.election_timeout_max_us:
            search.keep(replace(search.best, parameters=parameters))
    search.keep(replace(search.best, link=PLAIN_LINK))
    for plain in (PLAIN_LINK, LinkModel()):
        for field in LinkModel.__struct_fields__:
            # Don't reset a jitter of 0 to its default, because 0 is simpler.
            if getattr(search.best.link, field) != getattr(PLAIN_LINK, field):
                search.keep(replace(search.best, link=replace(search.best.link, **{field: getattr(plain, field)})))


def _plainer_commands(search: _Search) -> None:
    place = 0
    while place < len(search.best.script):
        for field in fields(type(search.best.script[place].command)):
            if place == len(search.best.script):
                return  # The run now fails before this command, so `keep` has removed the command.
            command = search.best.script[place].command
            if field.default is not NODEFAULT and getattr(command, field.name) != field.default:
                search.keep_command(place, replace(command, **{field.name: field.default}))
        if place < len(search.best.script) and isinstance(search.best.script[place].command, Partition):
            _smaller_groups(search, place)
        place += 1


def _smaller_groups(search: _Search, place: int) -> None:
    """Try to remove whole groups from a partition, and then single nodes. A node without a group is cut off."""
    for smaller in (_without_a_group, _without_a_node):
        number = 0
        while place < len(search.best.script):
            command = search.best.script[place].command
            assert isinstance(command, Partition)
            groups = smaller(command.groups, number)
            if groups is None:
                break
            if not search.keep_command(place, replace(command, groups=groups)):
                number += 1


Groups = tuple[tuple[str, ...], ...]


def _without_a_group(groups: Groups, number: int) -> Groups | None:
    return groups[:number] + groups[number + 1 :] if number < len(groups) and len(groups) > 1 else None


def _without_a_node(groups: Groups, number: int) -> Groups | None:
    """Return the groups without one node, counted across all groups. Return None if no such node can be left out."""
    members = [(at, name) for at, group in enumerate(groups) for name in group]
    if number >= len(members) or len(members) == 1:
        return None
    del members[number]
    left = (tuple(name for at, name in members if at == place) for place in range(len(groups)))
    return tuple(group for group in left if group)


# -- times -------------------------------------------------------------------------------------------------------


def _less_waiting(search: _Search) -> None:
    """Try to remove all, half or a quarter of the wait before each command. Later commands move earlier too."""
    place = 0
    while place < len(search.best.script):
        script = search.best.script
        wait_us = script[place].at_us - (script[place - 1].at_us if place else 0)
        for less_us in dict.fromkeys(_readable(wait_us // part) for part in (1, 2, 4)):
            earlier = tuple(replace(it, at_us=it.at_us - less_us) for it in script[place:])
            if search.keep(replace(search.best, script=script[:place] + earlier), sooner=True):
                break
        place += 1


def _readable(span_us: int) -> int:
    """Round a time down to whole milliseconds. A time below 1 ms stays as it is."""
    return span_us // 1000 * 1000 or span_us


def _rounder_times(search: _Search) -> None:
    for unit in (100_000, 10_000, 1_000):
        search.keep(_rounded(search.best, unit))


def _rounded(scenario: Scenario, unit: int) -> Scenario:
    """Round the times of the script and the clients down to a multiple of `unit`. Don't round a duration down to 0."""

    def whole(value: int) -> int:
        return value // unit * unit or value

    def command(old: AnyCommand) -> AnyCommand:
        names = [name for name in old.__struct_fields__ if name.endswith("_us") and isinstance(getattr(old, name), int)]
        return replace(old, **{name: whole(getattr(old, name)) for name in names})

    def load(old: Workload) -> Workload:
        return replace(old, every_us=whole(old.every_us), start_us=whole(old.start_us))

    script = tuple(Scheduled(it.at_us // unit * unit, command(it.command)) for it in scenario.script)
    return replace(scenario, script=script, workloads=tuple(load(it) for it in scenario.workloads))


_PASSES: tuple[Callable[[_Search], None], ...] = (
    _fewer_nodes, _fewer_commands, _fewer_requests, _fewer_special_settings, _plainer_settings, _fewer_nodes,
    _plainer_commands, _less_waiting, _rounder_times,
)  # fmt: skip
"""The simplifications run in this order. The first ones remove the most, so the later ones run faster."""
