"""Test rules that depend on timing: try runs with random faults until one fails, then remove needless faults.

Faults alone can stop any cluster. So a run breaks Liveness only if correct Raft keeps working with the same faults.
We test this with several seeds, because a single election can fail by chance.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import combinations, permutations
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, ChangeMembers, Crash, Partition, SetClock, SetLink, SetTimer
from raftlab.core.events import ClientAsked, Event, InvariantBroken
from raftlab.core.invariants import Checker
from raftlab.core.model import LinkModel, Parameters, Scheduled, Workload
from raftlab.core.origin import RANDOM_RUN
from raftlab.core.rulebook import RULES
from raftlab.core.scenario import Scenario
from raftlab.explore.result import Progress, Result
from raftlab.language import shown, stored, tr
from raftlab.sim import Simulation
from raftlab.sim.dice import Dice
from raftlab.sim.liveness import LIVENESS, LateWrites
from raftlab.trace import Timeline, TraceHeader

MOST_RUNS: Final = 1000
MOST_FAULTS: Final = 4
SEEDS: Final = 3
_FIRST_FAULT_US: Final = 500_000
"""By this time, a correct cluster has a leader."""
_BETWEEN_FAULTS_US: Final = 200_000
_CHECK_EVERY_US: Final = 10_000
"""A run continues for at most this long after it has broken the guarantee."""
STATES_A_RUN: Final = 1000
"""In the time of one random run, a search explores about this many states."""


class Setting(Struct, frozen=True):
    """The setup that tests one rule: a scenario, the faults to choose from, and the guarantee to check.

    The sentences in `about` tell the user the settings that the result depends on.
    `mistake` has the kind of the story's beat that first shows the mistake, and what the node should do instead.
    """

    scenario: Scenario
    faults: tuple[AnyCommand, ...]
    about: tuple[str, ...]
    mistake: tuple[str, str]
    property: str = LIVENESS


_THREE, _FOUR = ("n1", "n2", "n3"), ("n1", "n2", "n3", "n4")
_PLAIN: Final = Scenario(RANDOM_RUN, nodes=_THREE, workloads=(Workload(50_000, start_us=3_000_000),), end_us=4_490_000)
_N1_LEADS: Final = replace(_PLAIN, script=(Scheduled(0, SetTimer("n1", 20_000)),))
_CRASHES: Final = tuple(Crash(name) for name in _THREE)


def _cuts(names: tuple[str, ...]) -> tuple[SetLink, ...]:
    return tuple(SetLink(one, other, both=True, cut=True) for one, other in combinations(names, 2))


SETTINGS: Final = {
    "same-timeout": Setting(
        _PLAIN,
        _CRASHES,
        (tr("In these runs, all nodes start at the same moment."),),
        mistake=("elect.split", tr("Its timeout should be random.")),
    ),
    "timeout-below-round-trip": Setting(
        replace(_PLAIN, link=LinkModel(15_000)),
        _CRASHES,
        (
            tr("In these runs, a message takes 15 to 20 ms. The broken rule uses election timeouts of 15 to 30 ms."),
            tr("All nodes have these timeouts from the start. The explanation shows only one election as an example."),
        ),
        mistake=("elect.lost", tr("All timeouts should be longer.")),
    ),
    "no-pre-vote": Setting(
        replace(_N1_LEADS, parameters=Parameters(pre_vote=True)),
        tuple(SetLink(one, other, cut=True) for one, other in permutations(_THREE, 2)),
        (tr("raftlab compares each run with a correct cluster that has `pre-vote: true`."),),
        mistake=("elect.start", tr("It should use PreVote first.")),
    ),
    "no-check-quorum": Setting(
        replace(_N1_LEADS, nodes=_FOUR, parameters=Parameters(pre_vote=True, check_quorum=True)),
        _cuts(_FOUR),
        (tr("raftlab compares each run with a correct cluster that has `pre-vote: true` and `check-quorum: true`."),),
        mistake=("entry.wait", tr("It should have stepped down.")),
    ),
    "listen-to-anybody": Setting(
        replace(_N1_LEADS, nodes=_FOUR, parameters=Parameters(vote_heeds_leader=True)),
        (*_CRASHES, *(ChangeMembers(voters) for voters in combinations(_FOUR, 3))),
        (tr("raftlab compares each run with a correct cluster that has `vote-heeds-leader: true`."),),
        mistake=("down.term", tr("It should ignore this vote request.")),
    ),
    "learner-refuses-vote": Setting(
        replace(_N1_LEADS, learners=("n3",), parameters=Parameters(catch_up_rounds=0)),
        (Crash("n1"), *_cuts(_THREE), ChangeMembers(_THREE)),
        (
            tr(
                "In these runs, n3 starts as a learner. With `catch-up-rounds: 0`, it can become a voter before it "
                "has the leader's log."
            ),
        ),
        mistake=("elect.no", tr("It should vote anyway.")),
    ),
    "lease-without-drift": Setting(
        replace(
            _N1_LEADS,
            parameters=Parameters(read_mode="lease", clock_drift_ppm=500_000),
            link=LinkModel(2_000, 0),
            workloads=(
                Workload(280_000, start_us=400_000),
                Workload(40_000, "x", 410_000, "bob", "linearizable", node="n1"),
            ),
            end_us=1_500_000,
        ),
        (
            *(Partition((pair,)) for pair in combinations(_THREE, 2)),
            *(SetClock(name, rate_ppm) for name in _THREE for rate_ppm in (500_000, 1_500_000)),
        ),
        (
            tr(
                "After a heartbeat, a follower refuses to vote for 150 ms. The broken lease also lasts 150 ms, but on "
                "the leader's clock. At half speed, that is 300 ms. So a new leader can win before the lease ends."
            ),
            tr("The old answer is wrong, because a client already knew newer data before this read began."),
            tr(
                "These runs use `read-mode: lease` and `clock-drift: 50%`. With these settings, correct Raft is safe "
                "even if a clock runs at half speed. With the default drift of 1%, such a slow clock can make even "
                "correct Raft fail."
            ),
        ),
        property="Linearizable Read",
        mistake=("broken", tr("Its lease should have ended.")),
    ),
}
"""This table has the setup for each broken rule that depends on timing."""


class RandomRuns:
    """Tries random runs, and removes needless faults from the first run that fails (see result.Exploration)."""

    def __init__(self, off: tuple[str, ...], setting: Setting) -> None:
        self.off, self.setting = off, setting
        self.done = False
        self._runs = self._allowed_states = 0
        self.found: Scenario | None = None
        self._work = self._search()

    def advance(self, count: int) -> None:
        """Try some runs. This takes about as long as a search through `count` states."""
        self._allowed_states += count
        while not self.done and self._runs * STATES_A_RUN < self._allowed_states:
            self.done = next(self._work, True)

    def progress(self) -> Progress:
        """Return the number of runs so far."""
        return Progress(runs=self._runs)

    def result(self) -> Result:
        """Return the result so far. `complete` is always False, because random runs prove nothing about other runs."""
        limits: dict[str, int | str] = {"nodes": len(self.setting.scenario.nodes), "faults": MOST_FAULTS}
        name, found = self.setting.property, self.found
        if found is None:
            sentences = [
                tr("No random run has broken {name} so far.", name=shown(name)),
                tr("This is not a proof: perhaps another run breaks this guarantee."),
                *self.setting.about,
            ]
            return Result(False, False, None, None, self.progress(), limits, tuple(sentences))
        timeline, _ = self.play(found)
        if name == LIVENESS:
            text = tr(
                "A run breaks Liveness. In the last third of this run, a client sends the commands `x=1` to `{last}`."
            )
            sentences = [
                text.format(last=[it.text for it in timeline if isinstance(it, ClientAsked)][-1]),
                tr("With all rules on, the cluster confirms at least 90% of these commands."),
            ]
        else:
            sentences = [tr("A run breaks {name}: a node answers a read with old data.", name=shown(name))]
        if len(self.off) > 1:  # The story explains a single variant itself.
            for variant in [it for rule in RULES for it in rule.variants if it.id in self.off]:
                sentences.append(tr("`{variant}` means: {sentence}", variant=variant.id, sentence=variant.sentence))
        sentences += self.setting.about
        sentences.append(
            tr(
                "This problem depends on time, so raftlab tried random runs instead of all runs. Perhaps a "
                "shorter run exists. The explanation doesn't always show every request of a client."
            )
        )
        return Result(True, False, name, timeline, self.progress(), limits, tuple(sentences))

    def play(self, scenario: Scenario) -> tuple[Timeline, str]:
        """Return the trace of a scenario, and a text that says how it breaks the guarantee (or "")."""
        timeline = Timeline(TraceHeader.of(scenario))
        return timeline, self._broken(scenario, timeline.append)

    def _search(self) -> Iterator[bool]:
        """Find a failing run, and then remove its needless faults. Yield False ("not done") after each try."""
        seed, first = 0, len(self.setting.scenario.script)
        while self.found is None and self._runs < MOST_RUNS:
            seed += 1
            self._try(self._draw(seed))
            yield False
        place = first
        while self.found is not None and place < len(script := self.found.script):
            fails = self._try(replace(self.found, script=script[:place] + script[place + 1 :]))
            place = first if fails else place + 1
            yield False

    def _draw(self, seed: int) -> Scenario:
        dice, left, plain = Dice(seed), list(self.setting.faults), self.setting.scenario
        faults = [
            Scheduled(_FIRST_FAULT_US + _BETWEEN_FAULTS_US * number, left.pop(dice.between(0, len(left) - 1)))
            for number in range(dice.between(1, min(len(left), MOST_FAULTS)))
        ]
        return replace(plain, seed=seed, off=self.off, script=(*plain.script, *faults))

    def _try(self, scenario: Scenario) -> bool:
        """Return whether a scenario fails because of the broken rule. If so, store the scenario in `found`."""
        if self.setting.property == LIVENESS:
            copies = [replace(scenario, seed=scenario.seed + number) for number in range(SEEDS)]
            fails = all(self._fails(it) and not self._fails(replace(it, off=())) for it in copies)
        else:
            fails = self._fails(scenario)
        if fails:
            self.found = scenario
        return fails

    def _fails(self, scenario: Scenario) -> bool:
        self._runs += 1
        return bool(self._broken(scenario, lambda event: None))

    def _broken(self, scenario: Scenario, sink: Callable[[Event], object]) -> str:
        """Play a scenario. Return a text that says how it breaks the guarantee, or "" if the guarantee holds."""
        end_us, name = scenario.end_us or 0, self.setting.property
        checker, writes = Checker(), LateWrites(end_us)

        def take(event: Event) -> None:
            sink(event)
            writes.observe(event)

        simulation = Simulation.begin(scenario, take, checker=checker)
        for until_us in range(0, end_us + 1, _CHECK_EVERY_US):
            simulation.run(until_us)
            for broken in checker.broken:
                if broken.invariant == name:
                    return broken.text
        if name != LIVENESS or writes.lives:
            return ""
        text = stored(
            "In the last part of the run, the cluster confirms {done} of {asked} commands",
            done=writes.done,
            asked=writes.asked,
        )
        simulation.emit(InvariantBroken(end_us, None, None, None, LIVENESS, text))
        return text
