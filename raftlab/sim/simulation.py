"""Run a cluster: handle the next message, timer or command that is due, and pass each event to a callback (`sink`).

The Cluster itself stores everything that will happen: messages, timers, workloads and the script. The queue is only a
cache of these items. It is sorted by due time, and then by the position of the event that scheduled the item. So a
simulation can continue from any saved Cluster, and the same events follow.

Most election timers restart many times and never run out. So a restart usually leaves the timer's item in the
queue as it is. The item moves to the later time only when it reaches the front of the queue.
"""

from __future__ import annotations

from contextlib import contextmanager
from heapq import heappop, heappush
from typing import TYPE_CHECKING, Any

from raftlab.core.chance import Chance
from raftlab.core.errors import CommandError, ScenarioError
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
from raftlab.core.model import CRASHED, PAUSED, REMOVED, UP, Cluster
from raftlab.core.times import format_us
from raftlab.engine import Rules, Step, receive, timer_fired
from raftlab.language import shown, tr
from raftlab.sim import clients, commands, disk
from raftlab.sim.command_checks import can_duplicate, check, resolve
from raftlab.sim.event_limit import EventLimit
from raftlab.sim.network import Network

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.core.invariants import Checker
    from raftlab.core.messages import Message
    from raftlab.core.scenario import Scenario


MOST_EVENTS = 1_000_000
"""This is the default limit of `run_limited`. A screen keeps all events of its run in memory."""
_MOST_EVENTS_BEFORE_COMMAND = 100_000
"""`resume` runs until the time of a command. This limit protects it from a damaged time in a trace file."""
_MILLION = 1_000_000

# No event schedules a retry, a workload or a command of the script. So these items get negative positions.
# At the same due time, retries come first, then workloads, then commands, and then all other items.
_RETRIES, _WORKLOADS = -2_000_000, -1_000_000


_Item = tuple[int, int, "Callable[[Simulation, int, int, Any], None]", Any]  # not translated
"""An item of the queue is `(due_us, position, handle, subject)`. `heapq` compares tuples fastest.

The event at `position` has scheduled the item. At `due_us`, the method `handle` gets the three other values. `subject`
is a message, a timer, a command, or the name of a node or a client.
"""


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
        self.checker = checker
        self.chance = Chance(cluster.seed)
        self.emit = self._make_emit(_skipping(sink, skip) if skip else sink)
        self.step = Step(cluster, rules or Rules(cluster.off), self.chance, self)
        self._scripted = scripted
        self._network = Network(cluster, self.chance)
        self._links: object = None
        self._cuts: set[tuple[str, str]] = set()  # This cache has the sender and receiver of each cut link in `_links`.
        self._limit: EventLimit | None = None
        self._queue: list[_Item] = []  # This list is a heap.
        self._queued_us: dict[tuple[str, str], int] = {}  # For each node and timer, this is the due time in the queue.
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
        simulation = cls(empty_cluster(created), sink, checker=checker, rules=rules)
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
            cluster = empty_cluster(first)
        simulation = cls(cluster, sink, checker=checker, rules=rules, skip=len(done), scripted=scripted)
        if first is not None:
            with _explaining_failure(cluster):
                simulation._repeat_step(first)
        return simulation

    def _create(self, created: ClusterCreated) -> None:
        position = self.emit(created)
        for node in self.cluster.nodes.values():
            self.step.enter(node, created.at_us, position)
            self.step.rules.randomize_timeout(self.step)
        self.reschedule()

    def _repeat_step(self, first: Event) -> None:
        """Run the step that begins with the event `first`."""
        if type(first) is ClusterCreated:
            self._create(first)
        elif type(first) is CommandGiven and not first.scripted:
            # A person's command came before the other items with the same time.
            self.run_limited(first.at_us - 1, self.cluster.position + _MOST_EVENTS_BEFORE_COMMAND)
            commands.carry_out(self, first.command, first.at_us, scripted=False)
        elif type(first) is CommandGiven and not self._scripted:  # Without the script, this command isn't in the queue.
            commands.carry_out(self, first.command, first.at_us, scripted=True)
        else:
            self.run_events(1)

    # -- what rules and commands use (engine.World) ----------------------------------------------------------

    def _make_emit(self, sink: Callable[[Event], object]) -> Callable[[Event], int]:
        """Return the function `emit`. It is a closure and no method, because that makes a whole run 3% faster."""
        cluster, checker = self.cluster, self.checker

        def emit(event: Event) -> int:
            """Update the cluster with an event, pass the event to the sink and the checker, and return its position."""
            position = cluster.position
            event.evolve(cluster)
            cluster.now_us = event.at_us
            cluster.position = position + 1
            sink(event)
            if checker is not None and type(event) in checker.handlers:
                checker.position, known = position, len(checker.broken)
                checker.handlers[type(event)](event)
                if len(checker.broken) > known:
                    for it in checker.broken[known:]:
                        self.emit(InvariantBroken(event.at_us, event.node, position, None, it.invariant, it.text))
            return position

        return emit

    def send(self, to: str, message: Message, rule: str) -> None:
        """Send a message from the step's node, and schedule its arrival."""
        sent, copy_due_us = self._network.send(self.step, to, message, rule)
        position = self.emit(sent)
        assert sent.due_us is not None
        heappush(self._queue, (sent.due_us, position, Simulation._arrive, sent))
        if copy_due_us is not None and can_duplicate(message):
            self.duplicate(position, sent, sent.at_us, copy_due_us, position)

    def set_timer(self, timer: str, after_us: int, rule: str | None, drawn: bool = False) -> None:
        """Restart a timer of the step's node. `after_us` is on the node's own clock."""
        step = self.step
        node, now_us = step.node, step.now_us
        if node.clock_rate_ppm != _MILLION and after_us:
            # A fast clock must not round a timer down to 0: with such a timer, time would never pass.
            after_us = after_us * _MILLION // node.clock_rate_ppm or 1
        due_us = now_us + after_us
        position = self.emit(TimerSet(now_us, node.name, step.cause, rule, timer, due_us, drawn))
        queued_us = self._queued_us.get((node.name, timer))
        if queued_us is None or due_us < queued_us:
            self._queue_timer(node.name, timer, due_us, position)

    def start_fsync(self) -> None:
        """Start an fsync for the unsaved data of the step's node."""
        step, node = self.step, self.step.node
        due_us = disk.fsync_due_us(self.cluster, node, step.now_us, self.chance)
        started = FsyncStarted(*step.stamp, "persist", due_us, node.log.last_index, node.current_term, node.voted_for)
        heappush(self._queue, (due_us, self.emit(started), Simulation._end_fsync, node.name))

    def duplicate(
        self, position: int, sent: MessageSent | MessageDuplicated, now_us: int, due_us: int, cause: int
    ) -> None:
        """Schedule a copy of the message that the event at `position` sent. The copy arrives at `due_us`."""
        copy = MessageDuplicated(now_us, sent.node, cause, None, sent.to, sent.message, position, due_us)
        heappush(self._queue, (due_us, self.emit(copy), Simulation._arrive, copy))

    def retry_at(self, client: str, due_us: int) -> None:
        """Let a client repeat its request at `due_us`, if it has no answer by then."""
        number = list(self.cluster.clients).index(client)
        heappush(self._queue, (due_us, _RETRIES + number, Simulation._retry, client))

    # -- time ------------------------------------------------------------------------------------------------

    def next_due_us(self) -> int | None:
        """Return the time of the next item in the queue, or None if the queue is empty."""
        return self._queue[0][0] if self._queue else None

    def limit_events(self) -> None:
        """From now on, let `run` and `give` raise ScenarioError if the run grows too much (see `EventLimit`)."""
        self._limit = EventLimit(self.cluster)

    def run(self, until_us: int) -> None:
        """Handle all messages, timers and commands that are due up to and including `until_us`."""
        queue, cluster, limit = self._queue, self.cluster, self._limit
        with _explaining_failure(cluster):
            while queue and queue[0][0] <= until_us:
                if limit is not None and cluster.position > limit.next_check:
                    limit.check(cluster)
                due_us, position, handle, subject = heappop(queue)
                handle(self, due_us, position, subject)

    def run_limited(self, until_us: int, most_in_total: int = 0) -> None:
        """Do the same as `run`, but raise ScenarioError if the run gets more than `most_in_total` events.

        The events before this call count, too. If `most_in_total` is 0, use MOST_EVENTS.
        """
        most = most_in_total or MOST_EVENTS
        with _explaining_failure(self.cluster):
            while self._queue and self._queue[0][0] <= until_us:
                self.take_next()
                if self.cluster.position > most:
                    raise ScenarioError(
                        tr("this scenario has more than {most:,} events. Choose a shorter time for 'until'", most=most)
                    )

    def run_events(self, count: int) -> None:
        """Continue for `count` events, and then to the end of the step."""
        goal = self.cluster.position + count
        while self._queue and self.cluster.position < goal:
            self.take_next()

    def give(self, command: AnyCommand, at_us: int) -> None:
        """Run the cluster up to `at_us`, and then give a person's command to the cluster.

        Raises:
            CommandError: The command isn't possible at that time, so it has no effect.
        """
        self.run(at_us)
        command = resolve(self.cluster, command)
        check(self.cluster, command, at_us)
        with _explaining_failure(self.cluster):
            commands.carry_out(self, command, max(at_us, self.cluster.now_us), scripted=False)

    def take_next(self) -> None:
        """Handle the earliest item in the queue. An outdated item, such as a cancelled timer, has no effect."""
        due_us, position, handle, subject = heappop(self._queue)
        handle(self, due_us, position, subject)

    def reschedule(self) -> None:
        """Rebuild the queue from the cluster."""
        cluster, queue = self.cluster, self._queue
        queue.clear()
        self._queued_us.clear()
        for position, sent in cluster.flights.items():
            if sent.due_us is None:
                continue  # A log file doesn't say when a message is due.
            target = cluster.nodes.get(sent.to)
            waits_for_resume = target is not None and target.status is PAUSED and sent.due_us < cluster.now_us
            if not waits_for_resume:
                heappush(queue, (sent.due_us, position, Simulation._arrive, sent))
        for name, node in cluster.nodes.items():
            for timer, running in node.timers.items():
                self._queue_timer(name, timer, running.due_us, running.position)
            fsync = node.disk.pending if node.disk is not None else None
            if fsync is not None and node.status not in (CRASHED, REMOVED):
                heappush(queue, (fsync.due_us, fsync.position, Simulation._end_fsync, name))
        waiting = cluster.script[cluster.script_done :] if self._scripted else ()
        for position, scheduled in enumerate(waiting, -len(waiting)):
            heappush(queue, (scheduled.at_us, position, Simulation._run_command, scheduled.command))
        for number, (name, client) in enumerate(cluster.clients.items()):
            if client.next_due_us is not None:
                heappush(queue, (client.next_due_us, _WORKLOADS + number, Simulation._next_request, name))
            if client.retry_due_us is not None:
                heappush(queue, (client.retry_due_us, _RETRIES + number, Simulation._retry, name))

    def _queue_timer(self, name: str, timer: str, due_us: int, position: int) -> None:
        self._queued_us[name, timer] = due_us
        heappush(self._queue, (due_us, position, Simulation._fire_timer, (name, timer)))

    # -- what happens when an item is due --------------------------------------------------------------------

    def _now_us(self, due_us: int) -> int:
        """Return the time at which an item happens. An item is late if it has waited for a paused node."""
        return due_us if due_us > self.cluster.now_us else self.cluster.now_us

    def _arrive(self, due_us: int, position: int, sent: MessageSent | MessageDuplicated) -> None:
        cluster = self.cluster
        if position not in cluster.flights:
            return  # A command has dropped the message.
        now_us = due_us if due_us > cluster.now_us else cluster.now_us  # This is `_now_us`, without a slow call.
        sender, to, fate = sent.node, sent.to, sent.fate
        assert sender is not None
        if cluster.links is not self._links:  # Each change of a link creates a new `cluster.links`.
            self._links = cluster.links
            self._cuts = {(one, other) for one, ways in cluster.links.items() for other in ways if ways[other].cut}
        if self._cuts and fate == "deliver" and (sender, to) in self._cuts:
            fate = "cut"  # The link was cut while the message was on its way.
        node = cluster.nodes.get(to)
        if fate != "deliver":
            self.emit(MessageDropped(now_us, to, position, None, sender, fate))
        elif node is not None and node.status is UP:
            self.step.enter(node, now_us, self.emit(MessageReceived(now_us, to, position, None, sender, sent.message)))
            receive(self.step, sender, sent.message)
        elif node is None or node.status is not PAUSED:  # After a pause, Resume schedules the message again.
            self.emit(MessageDropped(now_us, to, position, None, sender, "down"))

    def _fire_timer(self, due_us: int, position: int, name_and_timer: tuple[str, str]) -> None:
        if self._queued_us.get(name_and_timer) != due_us:
            return  # A newer item for this timer has replaced this item.
        del self._queued_us[name_and_timer]
        name, timer = name_and_timer
        node = self.cluster.nodes[name]
        running = node.timers.get(timer)
        if running is None:
            return
        if running.position != position:  # The node has restarted the timer, so move the item to the new time.
            self._queue_timer(name, timer, running.due_us, running.position)
        elif node.status is UP:
            now_us = self._now_us(due_us)
            self.step.enter(node, now_us, self.emit(TimerFired(now_us, name, position, None, timer)))
            timer_fired(self.step, timer)

    def _end_fsync(self, due_us: int, position: int, name: str) -> None:
        node, now_us = self.cluster.nodes[name], self._now_us(due_us)
        fsync = node.disk.pending if node.disk is not None else None
        if fsync is None or fsync.position != position or node.status is not UP:
            return  # The node has crashed or is paused. After a pause, Resume schedules the fsync again.
        if node.stalled_us > now_us:
            heappush(self._queue, (node.stalled_us, position, Simulation._end_fsync, name))
            return
        done = FsyncDone(now_us, name, position, "persist", fsync.up_to, fsync.term, fsync.vote)
        self.step.enter(node, now_us, self.emit(done))
        self.step.rules.fsync_done(self.step)

    def _next_request(self, due_us: int, position: int, client: str) -> None:
        next_us = clients.next_request(self, client, due_us, self._now_us(due_us))
        heappush(self._queue, (next_us, position, Simulation._next_request, client))

    def _retry(self, due_us: int, position: int, client: str) -> None:
        if self.cluster.clients[client].retry_due_us == due_us:
            now_us = self._now_us(due_us)
            clients.retry(self, client, now_us, self.emit(RetryDue(now_us, None, None, None, client)))

    def _run_command(self, due_us: int, position: int, command: AnyCommand) -> None:
        commands.carry_out(self, command, self._now_us(due_us), scripted=True)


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


def empty_cluster(created: ClusterCreated) -> Cluster:
    """Return an empty cluster that has only the seed and the broken rules of `created`."""
    cluster = Cluster.empty()
    cluster.seed, cluster.off = created.seed, created.off
    return cluster


@contextmanager
def _explaining_failure(cluster: Cluster) -> Iterator[None]:
    """Raise CommandError if a broken rule leads to a state from which the engine can't continue."""
    try:
        yield
    except AssertionError as error:
        if not cluster.off:
            raise  # With all rules on, this is our own mistake.
        text = tr(
            "A rule is off, so a node reaches an impossible state at {time}: {quotation}. "
            "raftlab can simulate only the time before that."
        )
        raise CommandError(text.format(time=format_us(cluster.now_us), quotation=shown(str(error)))) from error
