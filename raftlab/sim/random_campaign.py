"""Build a random campaign from one seed: the number of nodes, the parameters, the clients and the faults.

The parameters are random, but they always allow the cluster to work. A round trip is shorter than an election
timeout. With membership changes, check-quorum is on: otherwise a removed node disturbs the others for ever
(dissertation 4.2.3). With read leases, the clocks differ by at most `clock_drift_ppm`. The subclasses in sim.subjects
replace some methods of `RandomCampaign`.
"""

from __future__ import annotations

from itertools import permutations

from msgspec.structs import asdict

from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    Crash,
    Heal,
    Partition,
    Pause,
    Restart,
    Resume,
    SetClock,
    SetDisk,
    SetLink,
    SetTimer,
    StallDisk,
    TakeSnapshot,
    TransferLeadership,
)
from raftlab.core.model import LinkModel, Parameters, Scheduled, Workload
from raftlab.core.scenario import Scenario, numbered_nodes
from raftlab.sim.campaign import CALM_TIMEOUTS, Calm, Campaign
from raftlab.sim.dice import Dice

_FAULTS = (
    "crash", "crash", "restart", "restart", "partition", "partition", "heal", "pause", "resume", "timer", "timer",
    "cut_link", "slow_link", "transfer", "snapshot", "stall_disk", "slow_disk", "clock", "members", "members_or_crash",
)  # fmt: skip
"""The more frequent faults appear twice."""
_TIMEOUTS_BETWEEN_PERIODS = 6
_DISTRIBUTIONS = ("uniform", "uniform", "exponential", "normal", "pareto")


class RandomCampaign:
    """A builder of one random campaign.

    Don't change the order in which the methods use `dice`. Otherwise each seed would give another campaign.
    """

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.dice = dice = Dice(seed)
        self.nodes = list(numbered_nodes(self.size()))
        self.timeout_us = dice.between(100, 300) * 1000  # This is the shortest election timeout.
        self.changes_members = self.is_about_members()
        # A membership change can add the spare nodes.
        self.spares = ["n8", "n9"][: dice.between(0, 2)] if self.changes_members else []
        self.parameters = self.draw_parameters()
        self.link = self.draw_link()
        self.script: list[Scheduled] = []
        self.now_us = 0  # The next commands of the script get this time.
        self.torn: list[str] = []  # The disks of these nodes lose saved entries.

    def size(self) -> int:
        """Return the number of nodes at the start."""
        return self.dice.between(1, 7)

    def is_about_members(self) -> bool:
        """Return whether this campaign has membership changes."""
        return self.dice.one_in(3)

    def campaign(self) -> Campaign:
        """Return a campaign with one or two periods of faults. After them, the cluster gets time to work again."""
        longest_timeout_us = self.parameters.election_timeout_max_us
        if self.dice.one_in(3):
            self._faults_and_repair()
            self.now_us += _TIMEOUTS_BETWEEN_PERIODS * longest_timeout_us
        majority = self._faults_and_repair()
        calm = Calm(self.now_us, self.now_us + CALM_TIMEOUTS * longest_timeout_us, majority)
        scenario = Scenario(  # not translated
            name=f"campaign-{self.seed}",
            title=f"Campaign {self.seed}",
            nodes=tuple(self.nodes),
            seed=self.seed,
            parameters=self.parameters,
            link=self.link,
            script=tuple(self.script),
            clocks=self.clocks(),
            workloads=self.workloads(),
            end_us=calm.to_us,
        )
        return Campaign(scenario, calm)

    def _faults_and_repair(self) -> tuple[str, ...]:
        """Add one period of faults, and then repair at least a majority. Return the names of the repaired nodes."""
        self.add_faults(self.dice.between(8, 40))
        return self._repair(all_nodes=self.changes_members or self.dice.one_in(2))

    # -- settings ---------------------------------------------------------------------------------------

    def clocks(self) -> dict[str, int]:
        """Return each clock's speed in parts per million, within `clock_drift_ppm`. Return {} for exact clocks."""
        dice, drift = self.dice, self.parameters.clock_drift_ppm
        return {name: 1_000_000 + dice.between(-drift, drift) for name in self.nodes} if dice.one_in(2) else {}

    def draw_parameters(self) -> Parameters:
        """Return parameters with which the cluster can work."""
        dice, timeout_us = self.dice, self.timeout_us
        snapshots = dice.one_in(2)
        disk = dice.one_in(3)
        return Parameters(
            election_timeout_min_us=timeout_us,
            election_timeout_max_us=timeout_us * 2,
            heartbeat_interval_us=timeout_us // dice.between(3, 5),
            noop_on_election=dice.one_in(2),
            back_off="by_term" if dice.one_in(2) else "by_one",
            max_entries_per_message=dice.between(1, 16),
            pre_vote=dice.one_in(2),
            pre_vote_heeds_leader=dice.one_in(2),
            check_quorum=self.changes_members or dice.one_in(2),
            max_inflight=dice.between(1, 8) if dice.one_in(2) else 0,
            batch_delay_us=dice.between(1, timeout_us // 20) if dice.one_in(4) else 0,
            separate_heartbeats=dice.one_in(3),
            membership="single" if dice.one_in(2) else "joint",
            auto_leave=True,
            catch_up_rounds=dice.between(0, 10),
            config_on="apply" if dice.one_in(3) else "append",
            read_mode=dice.pick(("read_index", "read_index", "lease", "log")),
            snapshot_count=dice.between(1, 20) if snapshots else 0,
            catch_up_entries=dice.between(0, 8) if snapshots else 0,
            snapshot_chunk=dice.between(20, 200) if dice.one_in(3) else 0,
            forward_proposals=dice.one_in(4),
            disk_write_us=dice.between(0, 50) if disk else 0,
            disk_fsync_us=dice.between(1, timeout_us // 20) if disk else 0,
            disk_fsync_jitter_us=dice.between(0, timeout_us // 20) if disk else 0,
        )

    def draw_link(self) -> LinkModel:
        """Return the settings that all links have at the start."""
        # The shortest timeout must be several round trips long, or no node can lead (§5.6).
        dice, timeout_us = self.dice, self.timeout_us
        return LinkModel(
            latency_us=timeout_us // dice.between(20, 60),
            jitter_us=timeout_us // dice.between(20, 60),
            loss_ppm=dice.between(0, 20_000),
            duplicate_ppm=dice.between(0, 100_000),
            reorder=dice.one_in(2),
            distribution=dice.pick(_DISTRIBUTIONS),
            bandwidth=dice.between(200_000, 10_000_000) if dice.one_in(4) else 0,
        )

    def workloads(self) -> tuple[Workload, ...]:
        """Return the clients: one writer without a session, up to 2 writers with sessions, and up to 2 readers."""
        dice = self.dice
        pace_us = self.pace()
        wait_us = 2 * self.parameters.election_timeout_max_us
        loads = [Workload(pace_us, "k{n}=v{n}")]
        for number in range(2, 2 + dice.between(0, 2)):
            text = dice.pick((f"a=c{number}.{{n}}", f"b=c{number}.{{n}}", "add a 1"))
            loads.append(Workload(pace_us, text, dice.between(0, pace_us), f"c{number}", None, wait_us))
        for number in range(4, 4 + dice.between(0, 2)):
            asked = None if dice.one_in(2) else dice.pick(self.nodes)
            loads.append(Workload(pace_us, "a", dice.between(0, pace_us), f"c{number}", "linearizable", None, asked))
        return tuple(loads)

    def pace(self) -> int:
        """Return the time between two requests of a client.

        With some parameters, a follower needs one round trip for each missing entry. Commits may have to wait for this
        follower. So the clients must ask rarely, or the follower won't catch up before the run ends.
        """
        dice, timeout_us = self.dice, self.timeout_us
        if self.parameters.back_off == "by_one" or self.parameters.max_entries_per_message < 8:
            return dice.between(2 * timeout_us, 4 * timeout_us)
        return dice.between(timeout_us // 4, timeout_us)

    # -- faults ----------------------------------------------------------------------------------

    def give(self, *commands: AnyCommand) -> None:
        """Add commands to the script, for the time `now_us`."""
        self.script += [Scheduled(self.now_us, command) for command in commands]

    def add_faults(self, count: int) -> None:
        """Add random faults to the script, with a random wait before each fault and after the last one."""
        for _ in range(count):
            self.now_us += self.dice.between(0, 2 * self.timeout_us)
            self.give(self.fault())
        self.now_us += self.dice.between(1, self.timeout_us)

    def fault(self) -> AnyCommand:
        """Return a random fault. A fault that doesn't fit this campaign becomes a membership change or a restart."""
        dice, nodes, timeout_us, parameters = self.dice, self.nodes, self.timeout_us, self.parameters
        victim = "leader" if dice.one_in(2) else dice.pick(nodes)
        other = dice.pick(nodes)
        match dice.pick(_FAULTS):
            case "crash":
                return Crash(victim)
            case "restart":
                return Restart(dice.pick(nodes))
            case "partition":
                # Often put the leader in the minority, where it stores entries that it can't commit.
                side = tuple(dict.fromkeys((victim, *(name for name in nodes if dice.one_in(3)))))
                rest = tuple(name for name in nodes if name not in side)
                return Partition((side,) if dice.one_in(3) else (side, rest))
            case "heal":
                return Heal()
            case "pause":
                return Pause(victim)
            case "resume":
                return Resume(dice.pick(nodes))
            case "timer":
                return SetTimer(dice.pick(nodes), dice.between(0, timeout_us // 4))
            case "cut_link" if victim != other:
                return SetLink(victim, other, cut=True)
            case "slow_link" if victim != other:
                latency_us = dice.between(1, 3 * timeout_us)  # A message can then arrive after two elections.
                return SetLink(victim, other, latency_us=latency_us, loss_ppm=dice.between(0, 600_000), reorder=True)
            case "transfer":
                return TransferLeadership(other)
            case "snapshot":
                return TakeSnapshot(other)
            case "stall_disk" if parameters.disk_fsync_us:
                return StallDisk(victim, dice.between(1, 3 * timeout_us))
            case "slow_disk" if parameters.disk_fsync_us:
                return SetDisk(other, 0, dice.between(0, timeout_us // 4), dice.between(0, timeout_us // 10))
            case "clock" if parameters.read_mode != "lease":
                return SetClock(other, 1_000_000 + dice.between(-200_000, 200_000))
            case "members_or_crash" if not self.changes_members:
                return Crash(victim)
        return self._membership_change(other) if self.changes_members else Restart(other)

    def _membership_change(self, node: str) -> ChangeMembers:
        """Return a random membership change. In the mode "single", the change removes `node` or adds a spare node."""
        dice, everybody = self.dice, [*self.nodes, *self.spares]
        voters = [name for name in everybody if not dice.one_in(3)] or [node]
        learners = tuple(name for name in everybody if name not in voters and dice.one_in(3))
        mode = dice.pick(("joint", "single"))
        if mode == "single":
            # The mode "single" allows only one voter to change. A random set would often change several voters.
            smaller = [name for name in self.nodes if name != node] or [node]
            voters = [*self.nodes, *self.spares[:1]] if dice.one_in(2) else smaller
            learners = tuple(name for name in learners if name not in voters)
        return ChangeMembers(tuple(voters), learners, mode)

    def _repair(self, *, all_nodes: bool) -> tuple[str, ...]:
        """Restart and connect a majority, or all nodes that can start. Return the names of these nodes.

        The other nodes crash or are cut off.
        """
        dice = self.dice
        changes = [it.command for it in self.script if isinstance(it.command, ChangeMembers)]
        added = {name for change in changes for name in (*change.voters, *change.learners)}
        everybody = [*self.nodes, *(name for name in self.spares if name in added)]
        away = 0 if all_nodes else dice.between(0, (len(everybody) - 1) // 2)
        # A node whose disk has lost saved entries refuses to start, so it can't be in the majority.
        away = max(away, len(self.torn))
        rest = list(everybody)
        for _ in range(len(everybody) - away):
            rest.remove(dice.pick([name for name in rest if name not in self.torn]))
        majority = tuple(name for name in everybody if name not in rest)

        self.give(Heal())
        self.give(*[SetLink(source, target, **asdict(self.link)) for source, target in permutations(everybody, 2)])
        for name in majority:
            self.give(Restart(name), Resume(name))
        self._repair_disks_and_clocks()
        if rest and dice.one_in(2):
            self.give(Partition((majority, tuple(rest))))
        else:
            self.give(*[Crash(name) for name in rest])
        return majority

    def _repair_disks_and_clocks(self) -> None:
        """Undo what the faults have done to disks and clocks."""
        faults, usual = [it.command for it in self.script], self.parameters
        for name in sorted({it.node for it in faults if isinstance(it, SetClock)}):
            self.give(SetClock(name, 1_000_000))
        for name in sorted({it.node for it in faults if isinstance(it, SetDisk)}):
            self.give(SetDisk(name, usual.disk_write_us, usual.disk_fsync_us, usual.disk_fsync_jitter_us))
        # The alias `leader` can mean another node by now. Such a stall ends by itself.
        for name in sorted({it.node for it in faults if isinstance(it, StallDisk)} - {"leader"}):
            self.give(StallDisk(name, 0))
