"""Check whether a scenario fails. sim.shrink calls these checks for each smaller scenario that it tries.

A safety failure is easy to check, because a broken invariant is a bug in any scenario. Liveness is harder. If the
shrinker removes "restart n1", the cluster might stay without a leader although all rules are correct. So the shrinker
accepts a smaller scenario only if this scenario is fair:

- After its last command, a majority is up and connected, and no other node can disturb that majority.
- Compared with the original, it has the same parameters, equally frequent requests, and no worse links.
- The cluster gets as much time to recover as in the original.
"""

from __future__ import annotations

from typing import Any, Final

from msgspec.structs import replace

from raftlab.core.commands import SetParameters
from raftlab.core.events import Event
from raftlab.core.invariants import Checker
from raftlab.core.model import UP, Cluster, LinkModel, Node, Parameters
from raftlab.core.quorum import is_quorum
from raftlab.core.scenario import Scenario
from raftlab.engine import Rules
from raftlab.language import tr
from raftlab.sim import campaign
from raftlab.sim.campaign import NO_COMMIT, NO_LEADER, TOO_MANY_EVENTS, Calm, Campaign, leaders_in, run_calm, run_until
from raftlab.sim.shrink import PLAIN_LINK, Failure, Shrunk, shrink
from raftlab.sim.simulation import Simulation

ASSERTION: Final = tr("a check in raftlab's own code failed")
"""This name is for runs in which an `assert` in the engine fails. A broken rule can cause such a failure."""

_ENDLESS_RUN_COSTS: Final = 20
"""A run that reaches MOST_EVENTS takes as long as this many normal runs.

So the shrinker's budget is smaller for such runs.
"""


def shrink_campaign(what: Campaign, *, budget: int, rules: Rules | None = None) -> Shrunk | None:
    """Search for a short scenario that fails like the campaign. Return None if the checks here find no failure.

    If the campaign breaks an invariant and also stops working, the shorter scenario must break that invariant. A broken
    invariant says more about the bug. `budget` limits how many scenarios the shrinker tries. This function needs a few
    more runs to find the kind of failure.
    """
    safety = Safety(rules)
    unsafe = safety(what.scenario)
    if unsafe is not None:
        budget = max(1, budget // _ENDLESS_RUN_COSTS) if unsafe.what == TOO_MANY_EVENTS else budget
        return shrink(what.scenario, safety, budget=budget)
    calm = what.calm
    script = tuple(it for it in what.scenario.script if it.at_us <= calm.from_us)
    cut = replace(what.scenario, script=script, end_us=calm.to_us)
    liveness = Liveness(cut, calm.to_us - calm.from_us, rules)
    return None if liveness(cut) is None else shrink(cut, liveness, budget=budget)


class Safety:
    """A check that fails if an invariant breaks, an assertion fails, or the messages never end."""

    def __init__(self, rules: Rules | None = None) -> None:
        self._rules = rules

    def __call__(self, scenario: Scenario) -> Failure | None:
        checker = Checker()
        simulation: Simulation | None = None
        try:
            simulation = Simulation.begin(scenario, _ignore, checker=checker, rules=self._rules)
            run_until(simulation, scenario.end_us or 0, checker)
        except AssertionError as error:
            return Failure(ASSERTION, f"{ASSERTION}: {error}", simulation.cluster.now_us if simulation else 0)
        now_us = simulation.cluster.now_us
        if checker.broken:
            return Failure(checker.broken[0].invariant, campaign.broken_text(checker.broken[0]), now_us)
        if simulation.cluster.position >= campaign.MOST_EVENTS:
            return Failure(TOO_MANY_EVENTS, campaign.too_many_events_text(simulation.cluster), now_us)
        return None


def _ignore(event: Event) -> None:
    """Ignore an event."""


class Liveness:
    """A check that fails if the cluster doesn't work again within `calm_us` after the script's last command.

    Args:
        original: This is the original scenario. The check ignores a scenario with worse links, disks or clocks than
            `original`. It also ignores a scenario with other parameters or with new clients.
        calm_us: The cluster has this much time to elect a leader and commit an entry.
    """

    def __init__(self, original: Scenario, calm_us: int, rules: Rules | None = None) -> None:
        self._original = original
        self._parameters = _final_parameters(original)
        self._calm_us = calm_us
        self._rules = rules

    def __call__(self, scenario: Scenario) -> Failure | None:
        from_us = max((it.at_us for it in scenario.script), default=0)
        calm = Calm(from_us, from_us + self._calm_us, ())
        if not self._is_fair(scenario) or (scenario.end_us or 0) < calm.to_us:
            return None
        try:
            return self._play(scenario, calm)
        except AssertionError:
            return None  # A failed assertion is another kind of failure.

    def _is_fair(self, scenario: Scenario) -> bool:
        """Return whether the scenario's settings are no harder for the cluster than those of the original."""
        original = self._original
        return (
            _final_parameters(scenario) == self._parameters
            and all(load in original.workloads for load in scenario.workloads)
            and _is_no_worse(scenario.link, original.link)
            and all(ways in original.links.values() for ways in scenario.links.values())
            and set(scenario.clocks.values()) <= set(original.clocks.values())
            and all(disk in original.disks.values() for disk in scenario.disks.values())
        )

    def _play(self, scenario: Scenario, calm: Calm) -> Failure | None:
        simulation = Simulation.begin(scenario, _ignore, rules=self._rules)
        if not run_until(simulation, calm.from_us):
            return None
        majority = self._working_majority(simulation.cluster, scenario.link)
        calm = replace(calm, majority=majority)
        problems = run_calm(simulation, calm) if majority else []
        if not problems:
            return None
        what = NO_COMMIT if leaders_in(simulation.cluster, calm) else NO_LEADER
        if what == NO_COMMIT and all(load.reads or load.node is not None for load in scenario.workloads):
            return None  # A missing commit proves nothing here: each client only reads, or always asks the same node.
        return Failure(what, problems[0], calm.to_us)

    def _working_majority(self, cluster: Cluster, link: LinkModel) -> tuple[str, ...]:
        """Find a majority with good links, clocks and disks, and no link to other running nodes.

        Return () if there is none.
        """
        running = [name for name, node in cluster.nodes.items() if node.status is UP]

        def is_linked(a: str, b: str) -> bool:
            return not cluster.is_cut(a, b) or not cluster.is_cut(b, a)

        def is_good(a: str, b: str) -> bool:
            return a == b or (cluster.link(a, b).model == link and not cluster.is_cut(a, b))

        for name in running:
            group = tuple(other for other in running if other == name or is_linked(name, other))
            if not all(is_quorum(cluster.nodes[member].config, group) for member in group):
                continue
            apart = not any(is_linked(a, b) for a in group for b in running if b not in group)
            usual_speed = all(self._has_usual_speed(cluster.nodes[member]) for member in group)
            return group if apart and usual_speed and all(is_good(a, b) for a in group for b in group) else ()
        return ()

    def _has_usual_speed(self, node: Node) -> bool:
        """Return whether a node's clock and disk speed are normal, or as in the original scenario."""
        disks = (None, self._parameters.disk_model, *self._original.disks.values())
        return node.clock_rate_ppm in (1_000_000, *self._original.clocks.values()) and node.disk_model in disks


def _final_parameters(scenario: Scenario) -> Parameters:
    """Return the parameters at the end of the script."""
    changes: dict[str, Any] = {}
    for it in scenario.script:
        if isinstance(it.command, SetParameters):
            changes.update(it.command.values)
    return replace(scenario.parameters, **changes)


def _is_no_worse(link: LinkModel, original: LinkModel) -> bool:
    """Return whether `link` has only settings from `original` or PLAIN_LINK, and no higher latency than `original`."""
    if link.latency_us > original.latency_us:
        return False
    return all(
        getattr(link, name) in (getattr(original, name), getattr(PLAIN_LINK, name)) for name in link.__struct_fields__
    )
