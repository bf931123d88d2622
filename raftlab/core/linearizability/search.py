"""Search for an order in which a single store gives the same answers.

Wing and Gong ("Testing and verifying concurrent objects", 1993) try orders by backtracking. Lowe ("Testing for
linearizability", 2017) remembers the failed configurations, and lets an operation take effect only when an answer needs
it.

This search goes through the requests and answers in their order. An operation is open between its request and its
answer. A configuration is a place in the history, the state, and the open operations that have taken effect. At the
answer to an operation that has not taken effect, the search tries some of the open ones, one after the other. Four
rules keep the choices few without missing an order:

1. An operation that changes nothing takes effect as soon as the state fits. It can't disturb another operation.
2. If a write takes effect while another write to the same key is open, the open write is `covered`. Its value can
   have been overwritten before any read. So a covered write can take effect visibly, or be skipped at its answer.
3. A write is tried before another write only if an open operation reads its value.
4. Of two open operations with the same effect and the same answer, the one that is answered first takes effect first.

Some choices overwrite a value that a client reads later. The search tries these choices last (see lookahead.py).

An operation without an answer stays open to the end. There is no recursion, so a history can be very long.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from raftlab.core.linearizability.lookahead import Demand, What
from raftlab.core.linearizability.rules import ANY, IMPOSSIBLE, Rule, State, value_in

_Configuration = tuple[int, State, int, int]
"""A configuration has four parts: the place in the history, the state, the operations that took effect, and the covered
writes. The last two are bit sets."""


class Found(Struct, frozen=True):
    """The progress of a search.

    `place` is the farthest place that the search could not pass (None: it found an order). `states` are the possible
    states at this place.
    `proved` means that no order gets past this place. Otherwise, the search can continue. `steps` counts all steps so
    far.
    """

    place: int | None
    states: tuple[State, ...] = ()
    proved: bool = False
    steps: int = 0


class Search:
    """A search that can stop and continue.

    Each operation has the moment of its request, the moment of its answer (None: never) and its rule. `places` has the
    position of each key in a state. The search starts in each of the `initial` states. `endless` operations can take
    effect several times.
    """

    def __init__(
        self,
        asked: Sequence[int],
        answered: Sequence[int | None],
        rules: Sequence[Rule],
        places: Mapping[str, int],
        initial: Iterable[State],
        endless: Iterable[int] = (),
    ) -> None:
        self.rules = rules
        self.answers = answered
        self.moments = _moments(asked, answered)
        self.bits = _bits(self.moments, answered)
        for number in endless:
            self.bits[number] = 0  # Without a bit, the operation is never marked as done, so it can repeat.
        self.demand = Demand(self.moments, rules)
        self.places = places
        self.lost = [moment >> 1 for moment in self.moments if not moment & 1 and answered[moment >> 1] is None]
        # Every path to a place has the same open operations, so a configuration doesn't store them.
        # `flying` has the open operations that get an answer later. `lost` has the operations without an answer,
        # and `lost_count` says how many have begun. At each choice, `noted` saves `flying` and `lost_count`.
        self.flying: dict[int, None] = {}
        self.lost_count = 0
        self.noted: dict[int, tuple[list[int], int]] = {0: ([], 0)}
        self.stack: list[_Configuration] = [(0, state, 0, 0) for state in initial]
        self.hopeless: list[_Configuration] = []
        self.seen: set[_Configuration] = set()
        self.place = 0
        self.farthest = self.settled = -1
        self.tried: dict[tuple[State, int, int], None] = {}
        self.steps = 0

    def run(self, steps: int, patience: int) -> Found:
        """Search until there is an order, no choice is left, or the limits are reached.

        The limits are `steps` in total, and `patience` steps in a row without progress. Each answer that needs a choice
        is a step.
        """
        waited = 0
        while self.stack or self.hopeless:
            if waited >= patience and self.take_hopeless():
                waited = 0
            if self.steps >= steps or waited >= patience:
                return self.found(proved=False)
            configuration = (self.stack or self.hopeless).pop()
            if configuration[0] != self.place:
                flying, self.lost_count = self.noted[configuration[0]]
                self.flying = dict.fromkeys(flying)
            configuration = self.walk(*configuration)
            self.place = configuration[0]
            if self.place == len(self.moments):
                return Found(None, steps=self.steps)
            self.steps += 1
            waited += 1
            if self.place > self.farthest:
                self.farthest = self.place
                self.tried.clear()
                waited = 0
            if self.place == self.farthest:
                self.tried[configuration[1:]] = None
            if not self.stack and not self.hopeless and self.place > self.settled:
                # No other choice is left, so the search can't come back to an earlier place.
                self.settled = self.place
                self.seen.clear()
                self.noted.clear()
            if configuration not in self.seen:
                self.seen.add(configuration)
                self.choose(*configuration)
        return self.found(proved=True)

    def take_hopeless(self) -> bool:
        """Move the postponed (`hopeless`) choices at the farthest place to the stack. Return whether there were any."""
        urgent = [configuration for configuration in self.hopeless if configuration[0] == self.farthest]
        if urgent:
            self.hopeless = [configuration for configuration in self.hopeless if configuration[0] != self.farthest]
            self.stack += urgent
        return bool(urgent)

    def walk(self, place: int, state: State, done: int, covered: int) -> _Configuration:
        """Go to the next answer whose operation has not taken effect, or to the end."""
        rules, bits, moments, answers, flying = self.rules, self.bits, self.moments, self.answers, self.flying
        end = len(moments)
        while place < end:
            moment = moments[place]
            number = moment >> 1
            if moment & 1:
                bit = bits[number]
                if not done & bit:
                    break
                done ^= bit
                del flying[number]
            elif answers[number] is None:
                self.lost_count += 1
            else:
                flying[number] = None
                rule = rules[number]
                if rule.observer and rule.apply(state) is not IMPOSSIBLE:
                    done |= bits[number]
            place += 1
        return place, state, done, covered

    def choose(self, place: int, state: State, done: int, covered: int) -> None:
        """Add the choices at this answer to the stack. The best one comes last, so the search tries it first."""
        rules, bits, demand = self.rules, self.bits, self.demand
        asked = self.moments[place] >> 1
        bit = bits[asked]
        if place not in self.noted:
            self.noted[place] = (sorted(self.flying, key=self.answers.__getitem__), self.lost_count)  # type: ignore[arg-type]
        flying, lost_count = self.noted[place]
        waiting = [number for number in flying if not done & bits[number]]
        lost = [number for number in self.lost[:lost_count] if not done & bits[number]]
        due, supply = demand.of(waiting, lost)
        good: list[_Configuration] = []
        for number in self.candidates(asked, waiting, lost):
            after = rules[number].apply(state)
            if after is IMPOSSIBLE:
                continue
            configuration = self.after(number, waiting, (place, after, done, covered))
            if self.loses(number, state, after, place, supply):
                self.hopeless.append(configuration)
            elif configuration[2] & bit:
                good.append(configuration)
            else:
                self.stack.append(configuration)
        self.stack.extend(good)
        if covered & bit:
            what = rules[asked].leaves[0]
            supply[what] -= 1
            missed = demand.is_missed(what, place, due.get(what), supply)
            passed_over = (place, state, done | bit, covered & ~bit)
            (self.hopeless if missed else self.stack).append(passed_over)

    def after(self, number: int, waiting: list[int], configuration: _Configuration) -> _Configuration:
        """Return the configuration after an operation, in which all open observers that fit have taken effect, too."""
        place, state, done, covered = configuration
        rules, bits = self.rules, self.bits
        done |= bits[number]
        blind = rules[number].blind
        for other in waiting:
            rule = rules[other]
            if rule.observer:
                if rule.apply(state) is not IMPOSSIBLE:
                    done |= bits[other]
            elif blind is not None and rule.blind is not None and rule.blind[0] == blind[0]:
                covered |= bits[other]
        return place, state, done, covered & ~done

    def loses(self, number: int, before: State, after: State, place: int, supply: Mapping[What, int]) -> bool:
        """Return whether an operation overwrites a value that a client reads later, and that nothing writes again."""
        if before == after:
            return False
        for key, _ in self.rules[number].leaves:
            what = (key, value_in(before, self.places, key))
            if value_in(after, self.places, key) != what[1]:
                return self.demand.is_missed(what, place, None, supply)
        return False

    def candidates(self, asked: int, waiting: list[int], lost: list[int]) -> Iterator[int]:
        """Yield the operations worth trying now, each signature once. The operation `asked` comes last."""
        rules = self.rules
        used: set[What] = set()
        for number in (*waiting, *lost):
            used.update(rules[number].uses)
        signatures = {rules[asked].signature}
        for number in (*waiting, *lost):
            rule = rules[number]
            if rule.observer or rule.signature in signatures:
                continue
            blind = rule.blind
            if blind is None or blind in used or (blind[0], ANY) in used:
                signatures.add(rule.signature)
                yield number
        if not rules[asked].observer:
            yield asked

    def found(self, *, proved: bool) -> Found:
        """Return the result of a search that found no order."""
        states: dict[State, None] = {}
        blind = [number for number in self.begun(self.farthest) if self.rules[number].blind is not None]
        for state, done, _ in self.tried:
            states[state] = None
            for number in blind:
                if not done & self.bits[number]:
                    states[self.rules[number].apply(state)] = None
        return Found(self.farthest, tuple(states), proved, self.steps)

    def begun(self, place: int) -> list[int]:
        """Return the open operations at a place, also those that never get an answer."""
        begun: dict[int, None] = {}
        for moment in self.moments[:place]:
            if moment & 1:
                del begun[moment >> 1]
            else:
                begun[moment >> 1] = None
        return list(begun)


def _moments(asked: Sequence[int], answered: Sequence[int | None]) -> list[int]:
    """Return the history in order: 2n for the request of operation n, and 2n + 1 for its answer.

    At equal moments, requests come first, so these operations are concurrent.
    """
    order = [(moment, 0, 2 * number) for number, moment in enumerate(asked)]
    order += [(moment, 1, 2 * number + 1) for number, moment in enumerate(answered) if moment is not None]
    order.sort()
    return [moment for _, _, moment in order]


def _bits(moments: Sequence[int], answers: Sequence[int | None]) -> list[int]:
    """Return a bit for each operation. Open operations never share one, and later ones use free bits again."""
    bits = [0] * len(answers)
    free: list[int] = []
    fresh = 1
    for moment in moments:
        number = moment >> 1
        if moment & 1:
            free.append(bits[number])
        elif free:
            bits[number] = free.pop()
        else:
            bits[number] = fresh
            fresh <<= 1
    return bits
