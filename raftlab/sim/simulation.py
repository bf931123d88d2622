"""Run a cluster: handle the next message, timer or command that is due, and pass each event to a callback (`sink`).

The Cluster itself stores everything that will happen: messages, timers, workloads and the script. The heap is only a
cache of these items. It is sorted by due time, and then by the position of the event that scheduled the item. So a
simulation can continue from any saved Cluster, and the same events follow.

Most election timers restart many times and never run out. So a restart usually leaves the timer's item in the
heap as it is. The item moves to the later time only when it reaches the top of the heap.
"""

from __future__ import annotations

from heapq import heappop, heappush
from typing import TYPE_CHECKING, Any

from raftlab.core.chance import Chance
from raftlab.core.errors import ScenarioError
from raftlab.core.events import (
    ClusterCreated,
    CommandGiven,
    Event,
    FsyncDone,
    FsyncStarted,
    InvariantBroken,
    MessageDropped,
    MessageDuplicated,
    MessageReceived,
    MessageSent,
    RetryDue,
    TimerFired,
    TimerSet,
)
from raftlab.core.messages import Proposal
from raftlab.core.model import CRASHED, PAUSED, REMOVED, UP, Cluster
from raftlab.engine import Rules, Step, receive, timer_fired
from raftlab.language import tr
from raftlab.sim import clients, commands, disk
from raftlab.sim.network import Network

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.core.invariants import Checker
    from raftlab.core.messages import Message
    from raftlab.core.scenario import Scenario

# These are the kinds of heap items.
_FLIGHT, _TIMER, _FSYNC, _SCRIPT, _WORKLOAD, _RETRY = range(6)

# Heap items normally have the position of the event that scheduled them.
# Workloads and retries have no such event, so they use the negative positions below.
_RETRIES, _WORKLOADS = -2_000_000, -1_000_000
_MILLION = 1_000_000
MOST_EVENTS = 1_000_000
"""A scenario can have at most this many events, because its whole run stays in memory."""
MOST_LIVE_EVENTS = 5_000_000
"""A live run can have at most this many events. This includes `raftlab run` without `--until`."""
_CHECK_EVERY = 200_000
_LEAST_PROGRESS_US = 20_000
"""A live run stops if 200,000 events take less simulated time than this, for example because of a 0 ms timer."""


class Simulation:
    """A simulated cluster, with its network, disks, timers and clients.

    Args:
        cluster: The simulation continues from this state, and changes it. For a new cluster, use `begin`.
        sink: This function gets every event, in order.
        checker: The checker looks at every event. Each problem that it finds becomes an InvariantBroken event.
        rules: The nodes follow these rules. The default is `Rules(cluster.off)`.
        skip: The first `skip` events don't go to the sink, because the sink has them already (see `resume`).
        scripted: If this is false, the remaining commands of the scenario's script don't run.
    """

    _last_position = _next_check = 1 << 62  # There is no limit until a caller uses `limit_events`.
    _checked_us = 0

    def __init__(
        self,
        cluster: Cluster,
        sink: Callable[[Event], object],
        *,
        checker: Checker | None = None,
        rules: Rules | None = None,
        skip: int = 0,
        scripted: bool = True,
    ) -> None:
        self.cluster = cluster
        self._scripted = scripted
        self.checker = checker
        self._heap: list[tuple[int, int, int, Any]] = []
        self._armed: dict[tuple[str, str], int] = {}  # For each node and timer, this is the due time in the heap.
        self.chance = Chance(cluster.seed)
        self._network = Network(cluster, self.chance)
        self.emit = self._emitter(_skipping(sink, skip) if skip else sink)
        self.send = self._sender()
        self.set_timer = self._timekeeper()
        self.step = Step(cluster, rules or Rules(cluster.off), self.chance, self)
        self.reschedule()

    @classmethod
    def begin(
        cls,
        scenario: Scenario,
        sink: Callable[[Event], object],
        *,
        checker: Checker | None = None,
        rules: Rules | None = None,
    ) -> Simulation:
        """Create a scenario's cluster and start its nodes."""
        created = scenario.created()
        simulation = cls(_unborn(created), sink, checker=checker, rules=rules)
        simulation._create(created)
        return simulation

    @classmethod
    def resume(
        cls,
        cluster: Cluster,
        sink: Callable[[Event], object],
        *,
        done: Sequence[Event] = (),
        checker: Checker | None = None,
        rules: Rules | None = None,
        scripted: bool = True,
    ) -> Simulation:
        """Return a simulation that continues an earlier run, even from the middle of a step.

        Args:
            scripted: If this is false, the remaining commands of the scenario's script don't run.
            cluster: This is the state before the step. The simulation changes it, so pass a copy.
            done: These events of the step have already happened. They run again, but the sink doesn't get them.
        """
        first = done[0] if done else None
        if type(first) is ClusterCreated:
            cluster = _unborn(first)
        simulation = cls(cluster, sink, checker=checker, rules=rules, skip=len(done), scripted=scripted)
        if first is not None:
            if type(first) is ClusterCreated:
                simulation._create(first)
            elif type(first) is CommandGiven and not first.scripted:
                # The command came before other items with the same time. The limit protects from a damaged time.
                simulation.run_limited(first.at_us - 1, cluster.position + 100_000)
                commands.carry_out(simulation, first.command, first.at_us, scripted=False)
            elif type(first) is CommandGiven and not scripted:  # Without the script, this command isn't in the heap.
                commands.carry_out(simulation, first.command, first.at_us, scripted=True)
            else:
                position = cluster.position
                while simulation._heap and cluster.position == position:  # A paused node's timer makes no event.
                    simulation.take_next()
        return simulation

    # -- what rules and commands use (engine.World) ----------------------------------------------------------

    def _emitter(self, sink: Callable[[Event], object]) -> Callable[[Event], int]:
        """Return the function `emit`, which updates the cluster with an event and returns the event's position.

        `emit` runs for every event. So it uses local names: with attributes, it would take twice as long.
        """
        cluster, checker = self.cluster, self.checker
        if checker is None:

            def emit(event: Event) -> int:
                event.evolve(cluster)
                cluster.now_us = event.at_us
                position = cluster.position
                cluster.position = position + 1
                sink(event)
                return position

            return emit

        watch, broken = checker.handlers.get, checker.broken

        def emit_checked(event: Event) -> int:
            event.evolve(cluster)
            cluster.now_us = event.at_us
            position = cluster.position
            cluster.position = position + 1
            sink(event)
            handler = watch(type(event))
            if handler is not None:
                checker.position = position
                before = len(broken)
                handler(event)
                if len(broken) > before:
                    self._report(before, event, position)
            return position

        return emit_checked

    def _sender(self) -> Callable[[Step, str, Message, str], None]:
        """Return the function `send`, which sends a message from the step's node and schedules its arrival."""
        heap, emit, drawer = self._heap, self.emit, self._network.drawer

        def send(step: Step, to: str, message: Message, rule: str) -> None:
            node, now_us = step.node, step.now_us
            name = node.name
            due_us, outcome, copy_due_us, free_us = drawer(name, to)(node.sent.get(to), now_us, message)
            sent = MessageSent(now_us, name, step.cause, rule, to, message, due_us, outcome, free_us)  # type: ignore[arg-type]
            position = emit(sent)
            heappush(heap, (due_us, position, _FLIGHT, sent))
            # Don't copy a Proposal without a session: the leader would append its command twice.
            if copy_due_us is not None and (type(message) is not Proposal or message.session):
                self.duplicate(position, sent, now_us, copy_due_us, position)

        return send

    def _timekeeper(self) -> Callable[[Step, str, int, str | None, bool], None]:
        """Return `set_timer`, which restarts a timer of the step's node. `after_us` is on the node's own clock."""
        emit, armed, arm = self.emit, self._armed, self._arm

        def set_timer(step: Step, timer: str, after_us: int, rule: str | None, drawn: bool) -> None:
            node, now_us = step.node, step.now_us
            name, rate = node.name, node.clock_rate_ppm
            # A fast clock must not round a timer down to 0: with such a timer, time would never pass.
            due_us = now_us + (after_us if rate == _MILLION else after_us * _MILLION // rate or min(after_us, 1))
            position = emit(TimerSet(now_us, name, step.cause, rule, timer, due_us, drawn))
            item_due_us = armed.get((name, timer))
            if item_due_us is None or due_us < item_due_us:
                arm(name, timer, due_us, position)

        return set_timer

    def start_fsync(self, step: Step) -> None:
        """Start an fsync for the unsaved data of the step's node."""
        node = step.node
        due_us = disk.fsync_due_us(self.cluster, node, step.now_us, self.chance)
        started = FsyncStarted(
            *step.stamp, "persist", due_us, node.log.last_index, node.current_term, node.voted_for
        )  # fmt: skip
        heappush(self._heap, (due_us, self.emit(started), _FSYNC, node.name))

    def duplicate(
        self, position: int, sent: MessageSent | MessageDuplicated, now_us: int, due_us: int, cause: int
    ) -> None:
        """Schedule a copy of the message that the event at `position` sent. The copy arrives at `due_us`."""
        copy = MessageDuplicated(now_us, sent.node, cause, None, sent.to, sent.message, position, due_us)
        heappush(self._heap, (due_us, self.emit(copy), _FLIGHT, copy))

    def retry_at(self, client: str, due_us: int) -> None:
        """Let a client repeat its request at `due_us`, if it has no answer by then."""
        heappush(self._heap, (due_us, _RETRIES + self._number(client), _RETRY, client))

    # -- time ------------------------------------------------------------------------------------------------

    def next_due_us(self) -> int | None:
        """Return the time of the next item in the heap, or None if the heap is empty."""
        return self._heap[0][0] if self._heap else None

    def limit_events(self) -> None:
        """Make `run` and `give` raise ScenarioError after MOST_LIVE_EVENTS more events."""
        self._last_position = self.cluster.position + MOST_LIVE_EVENTS
        self._next_check, self._checked_us = self.cluster.position, self.cluster.now_us - _LEAST_PROGRESS_US

    def _check_growth(self) -> int:
        """Raise ScenarioError if the run has too many events, in total or in a short time.

        Return the position of the next check.
        """
        position, now_us = self.cluster.position, self.cluster.now_us
        if position > self._last_position:
            text = tr(
                "this run stopped after {most:,} events, to limit its use of memory. "
                "For a longer run, use `raftlab run` with --until",
                most=MOST_LIVE_EVENTS,
            )
            raise ScenarioError(text)
        if now_us - self._checked_us < _LEAST_PROGRESS_US:
            text = tr(
                "this run stopped: it had too many events in a very short simulated time. Use longer timers and delays"
            )
            raise ScenarioError(text)
        self._next_check, self._checked_us = min(position + _CHECK_EVERY, self._last_position), now_us
        return self._next_check

    def run(self, until_us: int) -> None:
        """Handle all messages, timers and commands that are due up to and including `until_us`."""
        heap, cluster, arrive, last = self._heap, self.cluster, self._arrive, self._next_check
        while heap and heap[0][0] <= until_us:
            if cluster.position > last:
                last = self._check_growth()
            due_us, position, kind, what = heappop(heap)
            if kind == _FLIGHT:
                now_us = cluster.now_us
                arrive(now_us if now_us > due_us else due_us, position, what)
            else:
                self._take(due_us, position, kind, what)

    def run_limited(self, until_us: int, most_in_total: int = 0) -> None:
        """Do the same as `run`, but raise ScenarioError if the run gets more than `most_in_total` events.

        The events before this call count, too. If `most_in_total` is 0, use MOST_EVENTS.
        """
        most = most_in_total or MOST_EVENTS
        while self._heap and self._heap[0][0] <= until_us:
            self.take_next()
            if self.cluster.position > most:
                raise ScenarioError(
                    tr("this scenario has more than {most:,} events. Choose a shorter time for 'until'", most=most)
                )

    def run_events(self, count: int) -> None:
        """Continue for `count` events, and then to the end of the step."""
        goal = self.cluster.position + count
        while self._heap and self.cluster.position < goal:
            self.take_next()

    def give(self, command: AnyCommand, at_us: int) -> None:
        """Run the cluster up to `at_us`, and then give a person's command to the cluster.

        Raises:
            CommandError: The command isn't possible at that time, so it has no effect.
        """
        self.run(at_us)
        command = commands.resolve(self.cluster, command)
        commands.check(self.cluster, command, at_us)
        commands.carry_out(self, command, max(at_us, self.cluster.now_us), scripted=False)

    def take_next(self) -> None:
        """Handle the earliest item in the heap. An outdated item, such as a cancelled timer, has no effect."""
        self._take(*heappop(self._heap))

    def _take(self, due_us: int, position: int, kind: int, what: Any) -> None:
        now_us = max(due_us, self.cluster.now_us)
        if kind == _FLIGHT:
            self._arrive(now_us, position, what)
        elif kind == _TIMER:
            self._expire(now_us, due_us, position, what)
        elif kind == _FSYNC:
            self._synced(now_us, position, what)
        elif kind == _WORKLOAD:
            next_us = clients.propose(self, what, due_us, now_us)
            heappush(self._heap, (next_us, position, _WORKLOAD, what))
        elif kind == _RETRY:
            if self.cluster.clients[what].retry_due_us == due_us:
                clients.retry(self, what, now_us, self.emit(RetryDue(now_us, None, None, None, what)))
        else:
            commands.carry_out(self, what, now_us, scripted=True)

    def reschedule(self) -> None:
        """Rebuild the heap from the cluster."""
        cluster = self.cluster
        self._armed.clear()
        self._heap.clear()
        heap = self._heap
        for position, sent in cluster.flights.items():
            target = cluster.nodes.get(sent.to)
            if sent.due_us is not None and not (target and target.status is PAUSED and sent.due_us < cluster.now_us):
                heappush(heap, (sent.due_us, position, _FLIGHT, sent))
        for name, node in cluster.nodes.items():
            for timer, running in node.timers.items():
                self._arm(name, timer, running.due_us, running.position)
            if node.disk is not None and node.disk.pending is not None and node.status not in (CRASHED, REMOVED):
                heappush(heap, (node.disk.pending.due_us, node.disk.pending.position, _FSYNC, name))
        for number in range(cluster.script_done, len(cluster.script) if self._scripted else 0):
            scheduled = cluster.script[number]
            # The positions of the commands grow, so the commands keep their order.
            # These positions are negative, so a command comes before messages and timers with the same due time.
            heappush(heap, (scheduled.at_us, number - len(cluster.script), _SCRIPT, scheduled.command))
        for number, (name, client) in enumerate(cluster.clients.items()):
            if client.next_due_us is not None:
                heappush(heap, (client.next_due_us, _WORKLOADS + number, _WORKLOAD, name))
            if client.retry_due_us is not None:
                heappush(heap, (client.retry_due_us, _RETRIES + number, _RETRY, name))

    # -- what can happen ----------------------------------------------------------------------------------------

    def _create(self, created: ClusterCreated) -> None:
        self.emit(created)
        for node in self.cluster.nodes.values():
            self.step.enter(node, created.at_us, 0)
            self.step.rules.randomize_timeout(self.step)
        self.reschedule()

    def _arm(self, name: str, timer: str, due_us: int, position: int) -> None:
        self._armed[name, timer] = due_us
        heappush(self._heap, (due_us, position, _TIMER, (name, timer)))

    def _arrive(self, now_us: int, position: int, sent: MessageSent | MessageDuplicated) -> None:
        cluster = self.cluster
        if position not in cluster.flights:
            return
        sender, to = sent.node, sent.to
        assert sender is not None
        node = cluster.nodes.get(to)
        reason = sent.fate
        if reason == "deliver":
            ways = cluster.links.get(sender)
            link = None if ways is None else ways.get(to)
            if link is not None and link.cut:
                reason = "cut"
            elif node is None or node.status is not UP:
                if node is not None and node.status is PAUSED:
                    return  # The message waits until Resume schedules it again.
                reason = "down"
            else:
                step = self.step
                step.enter(node, now_us, self.emit(MessageReceived(now_us, to, position, None, sender, sent.message)))
                receive(step, sender, sent.message)
                return
        self.emit(MessageDropped(now_us, to, position, None, sender, reason))

    def _expire(self, now_us: int, due_us: int, position: int, what: tuple[str, str]) -> None:
        if self._armed.get(what) != due_us:
            return  # A newer item for this timer has replaced this item.
        del self._armed[what]
        name, timer = what
        node = self.cluster.nodes[name]
        running = node.timers.get(timer)
        if running is None:
            return
        if running.position != position:  # The node has restarted the timer, so move the item to the new time.
            self._arm(name, timer, running.due_us, running.position)
        elif node.status is UP:
            fired = self.emit(TimerFired(now_us, name, position, None, timer))
            self.step.enter(node, now_us, fired)
            timer_fired(self.step, timer)

    def _synced(self, now_us: int, position: int, name: str) -> None:
        node = self.cluster.nodes[name]
        pending = node.disk.pending if node.disk is not None else None
        if pending is None or pending.position != position or node.status is not UP:
            return  # The node has crashed or is paused. After a pause, Resume schedules the fsync again.
        if node.stalled_us > now_us:
            heappush(self._heap, (node.stalled_us, position, _FSYNC, name))
            return
        done = self.emit(FsyncDone(now_us, name, position, "persist", pending.up_to, pending.term, pending.vote))
        self.step.enter(node, now_us, done)
        self.step.rules.fsync_done(self.step)

    def _number(self, client: str) -> int:
        return list(self.cluster.clients).index(client)

    def _report(self, first: int, event: Event, position: int) -> None:
        assert self.checker is not None
        for broken in self.checker.broken[first:]:
            self.emit(InvariantBroken(event.at_us, event.node, position, None, broken.invariant, broken.text))


def _skipping(sink: Callable[[Event], object], count: int) -> Callable[[Event], object]:
    """Return a sink that ignores the first `count` events."""
    left = count

    def take(event: Event) -> None:
        nonlocal left
        if left:
            left -= 1
        else:
            sink(event)

    return take


def _unborn(created: ClusterCreated) -> Cluster:
    """Return an empty cluster that has only the seed and the broken rules of `created`."""
    cluster = Cluster.empty()
    cluster.seed, cluster.off = created.seed, created.off
    return cluster
