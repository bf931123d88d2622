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

from collections.abc import Callable
from typing import Any, Final

import msgspec
from msgspec import NODEFAULT, Struct
from msgspec.structs import fields, replace

from raftlab.core.commands import AnyCommand, ChangeMembers
from raftlab.core.model import LinkModel, Parameters, Scheduled, Workload
from raftlab.core.scenario import Scenario, is_alias, names_in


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


def without_strangers(scenario: Scenario) -> Scenario:
    """Return the scenario without the commands for nodes that don't exist yet. Such commands do nothing.

    A scenario file can't contain such commands. A new node exists only after a membership change adds it. The returned
    script is sorted by time.
    """
    known = set(scenario.nodes)
    script: list[Scheduled] = []
    for scheduled in sorted(scenario.script, key=lambda scheduled: scheduled.at_us):
        if all(name in known or is_alias(name) for name in names_in(Scenario(nodes=(), script=(scheduled,)))):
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
        scenario = without_strangers(scenario)
        failure = fails(scenario)
        assert failure is not None, f"scenario {scenario.name!r} doesn't fail: there is nothing to shrink"
        self.failure = failure
        self.best = _up_to(scenario, failure.at_us)

    def keep(self, candidate: Scenario, *, sooner: bool = False) -> bool:
        """Make `candidate` the best scenario if it fails in the same way. With `sooner`, it must also fail earlier."""
        candidate = without_strangers(candidate)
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
        """Replace the command at `place`, if the scenario still fails in the same way.

        Return True if the search keeps the new command.
        """
        return self.keep(
            _with_script(self.best, place, place + 1, (replace(self.best.script[place], command=command),))
        )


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
    new = dict(zip(left, left, strict=True))
    if scenario.nodes == _numbered(len(scenario.nodes)):
        new = dict(zip(left, _numbered(len(left)), strict=True))
    script = (Scheduled(it.at_us, command) for it in scenario.script if (command := _renamed(it.command, gone, new)))
    workloads = (load for it in scenario.workloads if (load := _renamed(it, gone, new)))
    changed: dict[str, Any] = {"script": tuple(script), "workloads": tuple(workloads)}
    for name in scenario.__struct_fields__:
        # A setting with one value for each node, such as `histories`, is a dictionary with node names as keys.
        value = getattr(scenario, name)
        if isinstance(value, dict):
            changed[name] = _renamed_table(value, new)
    smaller: Scenario = _renamed(replace(scenario, nodes=tuple(new.values()), **changed), gone, new)
    return smaller


def _renamed_table(table: dict[str, Any], new: dict[str, str]) -> dict[str, Any]:
    """Rename the nodes in the keys of a dictionary, and of nested dictionaries. Drop keys that `new` lacks."""
    return {
        new[name]: _renamed_table(value, new) if isinstance(value, dict) else value
        for name, value in table.items()
        if name in new
    }


def _numbered(count: int) -> tuple[str, ...]:
    return tuple(f"n{number}" for number in range(1, count + 1))


def _renamed(command: Any, gone: str, new: dict[str, str]) -> Any:
    """Rename the nodes in a command, workload or scenario. Return None if the result would need the node `gone`."""
    changed: dict[str, Any] = {}
    for field in ("node", "source", "target"):
        name = getattr(command, field, None)
        if name == gone:
            return None
        if name in new:
            changed[field] = new[name]
    for field in ("voters", "learners"):
        if hasattr(command, field):
            changed[field] = tuple(new.get(name, name) for name in getattr(command, field) if name != gone)
    if changed.get("voters") == ():
        return None
    if hasattr(command, "groups"):
        groups = [tuple(new.get(name, name) for name in group if name != gone) for group in command.groups]
        changed["groups"] = tuple(group for group in groups if group)
        if not changed["groups"]:
            return None
    return replace(command, **changed)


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
            while search.keep(_with_load(search.best, place, search.best.workloads[place].every_us * factor)):
                pass


def _with_load(scenario: Scenario, place: int, every_us: int) -> Scenario:
    """Return the scenario with a new time between the requests of one client.

    This time doesn't grow beyond the length of the run. Otherwise the shrinker could make it longer for ever.
    """
    loads = scenario.workloads
    slowest = max(loads[place].every_us, scenario.end_us or 0)
    load = replace(loads[place], every_us=min(every_us, slowest))
    return replace(scenario, workloads=(*loads[:place], load, *loads[place + 1 :]))


def _fewer_exceptions(search: _Search) -> None:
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
                return
            command = search.best.script[place].command
            if field.default is not NODEFAULT and getattr(command, field.name) != field.default:
                search.keep_command(place, replace(command, **{field.name: field.default}))
        if place < len(search.best.script) and hasattr(search.best.script[place].command, "groups"):
            _smaller_groups(search, place)
        place += 1


def _smaller_groups(search: _Search, place: int) -> None:
    """Try to remove whole groups from a partition, and then single nodes. A node without a group is cut off."""
    for smaller in (_without_a_group, _without_a_member):
        number = 0
        while place < len(search.best.script):
            command = search.best.script[place].command
            groups = smaller(command.groups, number)  # type: ignore[attr-defined]
            if groups is None:
                break
            if not search.keep_command(place, replace(command, groups=groups)):
                number += 1


Groups = tuple[tuple[str, ...], ...]


def _without_a_group(groups: Groups, number: int) -> Groups | None:
    return groups[:number] + groups[number + 1 :] if number < len(groups) and len(groups) > 1 else None


def _without_a_member(groups: Groups, number: int) -> Groups | None:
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
    _fewer_nodes, _fewer_commands, _fewer_requests, _fewer_exceptions, _plainer_settings, _fewer_nodes,
    _plainer_commands, _less_waiting, _rounder_times,
)  # fmt: skip
"""The simplifications run in this order. The first ones remove the most, so the later ones run faster."""
