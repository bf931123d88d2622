"""Run campaigns. A campaign is a run with random faults. The checker looks at every event of the run.

A campaign has two phases. In the first, any fault can happen at any time (see sim.chaos). The second phase is called
the calm. It has no new faults, and a majority is up and connected. Within CALM_TIMEOUTS election timeouts, this
majority must have a leader and commit new entries. Without this check, a cluster that does nothing would pass, because
it breaks no safety rule.
"""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct

from raftlab.core.events import Event
from raftlab.core.invariants import Broken, Checker
from raftlab.core.linearizability import CheckOutcome, ClientHistory, check
from raftlab.core.model import LEADER, UP, Cluster
from raftlab.core.scenario import Scenario
from raftlab.core.times import format_us
from raftlab.engine import Rules
from raftlab.language import shown, tr
from raftlab.sim.simulation import Simulation

CALM_TIMEOUTS = 60
"""After the faults, the cluster has this many election timeouts to recover.

The limit is high, because many elections in a row can fail.
"""

MOST_EVENTS = 500_000
"""A run stops at this many events. With correct rules, the longest runs have about a tenth of this number."""

NO_LEADER = tr("no leader among")
NO_COMMIT = tr("committed nothing after the faults")
TOO_MANY_EVENTS = tr("too many events")
LINEARIZABILITY = "Linearizability"
"""The four texts above name the ways in which a run can fail without breaking an invariant."""


class Calm(Struct, frozen=True):
    """A time without new faults. `majority` names the nodes that are up and connected."""

    from_us: int
    to_us: int
    majority: tuple[str, ...]


class Campaign(Struct, frozen=True):
    """A scenario with random faults, and a time without new faults (`calm`) in which the cluster must work."""

    scenario: Scenario
    calm: Calm


class CampaignOutcome(Struct, frozen=True):
    """The result of one run. `problems` is empty if the run is safe and the cluster works at the end."""

    seed: int
    events: int
    simulated_us: int
    problems: tuple[str, ...]


def play(
    campaign: Campaign, sink: Callable[[Event], object] = lambda event: None, *, rules: Rules | None = None
) -> CampaignOutcome:
    """Run a campaign, and check its invariants, its liveness and the linearizability of the clients' requests."""
    checker, history = Checker(), ClientHistory()
    handlers, position = history.handlers, -1

    def take(event: Event) -> None:
        nonlocal position
        position += 1
        sink(event)
        if type(event) in handlers:
            history.observe(position, event)

    simulation = Simulation.begin(campaign.scenario, take, checker=checker, rules=rules)
    if run_until(simulation, campaign.calm.from_us):
        problems = run_calm(simulation, campaign.calm)
    else:
        problems = [too_many_events_text(simulation.cluster)]
    problems += map(broken_text, checker.broken)
    verdicts = check(history.operations())
    problems += [
        f"{shown(LINEARIZABILITY)}: {it.words}" for it in verdicts if it.outcome is not CheckOutcome.LINEARIZABLE
    ]
    cluster = simulation.cluster
    return CampaignOutcome(campaign.scenario.seed, cluster.position, cluster.now_us, tuple(problems))


def broken_text(broken: Broken) -> str:
    """Return the text that reports a broken invariant."""
    text = tr("{invariant} at event {position}: {text}")
    return text.format(invariant=shown(broken.invariant), position=broken.position, text=shown(broken.text))


def too_many_events_text(cluster: Cluster) -> str:
    """Return the text that reports a run with too many events."""
    return tr(
        "too many events: {most_events:,} in the first {now}", most_events=MOST_EVENTS, now=format_us(cluster.now_us)
    )


def run_calm(simulation: Simulation, calm: Calm) -> list[str]:
    """Continue the run until the cluster works, or until the calm ends. Return the remaining problems."""
    cluster = simulation.cluster
    before = highest_commit(cluster)
    until_us = calm.from_us
    while until_us < calm.to_us and liveness_problems(cluster, calm, before):
        # Count from `until_us`, not from `cluster.now_us`, which doesn't change while no event happens.
        until_us = min(calm.to_us, until_us + cluster.parameters.election_timeout_max_us)
        if not run_until(simulation, until_us):
            break
    return liveness_problems(cluster, calm, before)


def run_until(simulation: Simulation, until_us: int, checker: Checker | None = None) -> bool:
    """Continue the run up to `until_us`. Return False if it reaches MOST_EVENTS, or `checker` finds a problem."""
    while simulation.cluster.position < MOST_EVENTS and not (checker and checker.broken):
        due_us = simulation.next_due_us()
        if due_us is None or due_us > until_us:
            return True
        simulation.take_next()
    return False


def highest_commit(cluster: Cluster) -> int:
    """Return the highest commit index of all nodes."""
    return max(node.commit_index for node in cluster.nodes.values())


def liveness_problems(cluster: Cluster, calm: Calm, commit_before: int) -> list[str]:
    """Check that `calm.majority` has a leader and commits something new. Return a list with the problem, or []."""
    leaders = leaders_in(cluster, calm)
    if not leaders:
        return [
            tr(
                "no leader among {majority} after {calm_timeouts} election timeouts without a new fault (checked up "
                "to {now})",
                majority=", ".join(calm.majority),
                calm_timeouts=CALM_TIMEOUTS,
                now=format_us(cluster.now_us),
            )
        ]
    if all(cluster.nodes[name].commit_index <= commit_before for name in leaders):
        text = tr("{leaders} committed nothing after the faults (checked up to {now})")
        return [text.format(leaders=", ".join(leaders), now=format_us(cluster.now_us))]
    return []


def leaders_in(cluster: Cluster, calm: Calm) -> list[str]:
    """Return the names of the running leaders among `calm.majority`."""
    majority = [cluster.nodes[name] for name in calm.majority if name in cluster.nodes]
    return [node.name for node in majority if node.role is LEADER and node.status is UP]
