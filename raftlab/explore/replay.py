"""Take the run that a search has found, replay it in a normal simulation, and check it again.

A search knows only the order of the actions. So a `Plan` gives each action a time. The simulation then takes the times
of timers, fsyncs and messages from the plan, and not from random numbers. In such a run, a timer can run out late, but
never early.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import commands
from raftlab.core.events import FsyncStarted, MessageSent, RetryDue, TimerSet
from raftlab.core.invariants import Checker
from raftlab.explore.actions import SESSION, Action, Keep, Propose, Receive, Restart, Retry, Save, TimeOut
from raftlab.sim import Simulation, clients
from raftlab.sim.simulation import empty_cluster
from raftlab.trace import Timeline, TraceHeader

if TYPE_CHECKING:
    from raftlab.core.invariants import Broken
    from raftlab.core.messages import Message
    from raftlab.core.scenario import Scenario
    from raftlab.explore.cluster import ClusterModel

LATENCY_US: Final = 10_000
PAUSE_US: Final = 20_000
"""A replay waits this long before each command. A message needs less time, so the user sees one thing at a time."""


def replay(
    model: ClusterModel, actions: list[Action], guarantee: str = "", *, stops: bool = True
) -> tuple[Timeline, list[Broken]]:
    """Replay the actions until `guarantee` breaks. If `stops` is False, replay all of them.

    `guarantee` can also be the condition of `--reach`. Such a condition never stops the replay.
    Return the trace, and the broken guarantees that the checker found.
    """
    timeline, checker = Timeline(TraceHeader.of(model.scenario, guarantee)), Checker()
    plan = Plan(model, actions)
    simulation = Planned(plan, replace(model.scenario, end_us=plan.end_us), timeline, checker)
    for at_us, action in plan.actions:
        simulation.take(action, at_us)
        if stops and any(it.invariant == guarantee for it in checker.broken):
            break
    return timeline, checker.broken


class Plan:
    """The actions of a run, each with its time. `arrivals[sent_us, message]` lists the times when a message arrives."""

    def __init__(self, model: ClusterModel, actions: list[Action]) -> None:
        self.rules, parameters = model.rules, model.scenario.parameters
        timers_us = {"election": parameters.election_timeout_min_us, "heartbeat": parameters.heartbeat_interval_us}
        self.actions: list[tuple[int, Action]] = []
        self.arrivals: dict[tuple[int, Receive], list[int]] = {}
        sent_us: dict[Receive, int] = {}
        state, now_us = model.start, 0
        for action in actions:
            if isinstance(action, Receive):
                now_us = max(now_us + 100, sent_us[action] + LATENCY_US)
                self.arrivals.setdefault((sent_us[action], _without_clock(action)), []).append(now_us)
            elif isinstance(action, TimeOut):
                now_us += timers_us[action.timer]
            else:
                now_us += PAUSE_US * max(1, len(action.commands()))
            self.actions.append((now_us, action))
            state, sent = model.tables.after(state, action)
            sent_us.update(dict.fromkeys(sent, now_us))
        self.end_us = now_us

    def next_us(self, wanted: Action, now_us: int, after_us: int) -> int:
        """Return the time when `wanted` happens next.

        If it never happens, return the plan's end time plus `after_us`.
        """
        return next((at_us for at_us, it in self.actions if at_us > now_us and it == wanted), self.end_us + after_us)


class Planned(Simulation):
    """A simulation that takes its times from a `Plan`, and not from random numbers."""

    def __init__(self, plan: Plan, scenario: Scenario, timeline: Timeline, checker: Checker) -> None:
        self._plan = plan
        created = scenario.created()
        super().__init__(empty_cluster(created), timeline.append, checker=checker, rules=plan.rules)
        self._create(created)

    def take(self, action: Action, at_us: int) -> None:
        """Make an action happen at the time `at_us`, and run the simulation until then."""
        if isinstance(action, Restart):
            self.chance = Keep(action.keep)
        if isinstance(action, Propose) and action.session:
            self._ask(action, at_us)
        else:
            given = action.commands()
            for number, command in enumerate(given, 1):
                self.give(command, at_us - PAUSE_US * (len(given) - number))
        self.run(at_us)
        self.reschedule()  # Add the new messages, timers and fsyncs to the simulation's queue.

    def _ask(self, action: Propose, at_us: int) -> None:
        retries_us = [due_us for due_us, it in self._plan.actions if due_us > at_us and isinstance(it, Retry)]
        wait_us = min(retries_us, default=self._plan.end_us + PAUSE_US) - at_us
        if isinstance(action, Retry):
            self.run(at_us - 1)
            cause = self.emit(RetryDue(at_us, None, None, None, SESSION))
            clients.ask(self, SESSION, action.text, action.node, at_us, cause, retry_us=wait_us, sequence=1)
        else:
            self.give(commands.Propose(action.text, action.node, SESSION, wait_us), at_us)

    def send(self, to: str, message: Message, rule: str) -> None:
        arrivals = self._plan.arrivals.pop(
            (self.step.now_us, _without_clock(Receive(to, self.step.node.name, message))), []
        )
        due_us = arrivals[0] if arrivals else self.step.now_us + LATENCY_US
        fate = "deliver" if arrivals or due_us > self._plan.end_us else "lose"
        sent = MessageSent(*self.step.stamp, rule, to, message, due_us, fate)  # type: ignore[arg-type]
        position = self.emit(sent)
        for again_us in arrivals[1:]:
            self.duplicate(position, sent, self.step.now_us, again_us, position)

    def set_timer(self, timer: str, after_us: int, rule: str | None, drawn: bool = False) -> None:
        due_us = self._plan.next_us(TimeOut(self.step.node.name, timer), self.step.now_us, after_us)
        self.emit(TimerSet(*self.step.stamp, rule, timer, due_us, drawn))

    def start_fsync(self) -> None:
        node = self.step.node
        due_us = self._plan.next_us(Save(node.name), self.step.now_us, PAUSE_US)
        self.emit(
            FsyncStarted(*self.step.stamp, "persist", due_us, node.log.last_index, node.current_term, node.voted_for)
        )


def _without_clock(it: Receive) -> Receive:
    """Return the message without its time stamp, which differs between a search and a simulation."""
    return replace(it, message=replace(it.message, clock_us=0)) if hasattr(it.message, "clock_us") else it
