"""Search for an order of the operations in which a single store would give the same answers.

The backtracking comes from Wing and Gong ("Testing and verifying concurrent objects", 1993). Two ideas come from Lowe
("Testing for linearizability", 2017). First, the search remembers the choices that have failed. Second, the search
delays each operation until an answer depends on it.

The search goes through the sorted list of all requests and answers. A *place* is an index in this list. An operation is
*open* between its request and its answer. A *configuration* is a place, the state of the store, and the open operations
that have already taken effect.

An operation must take effect before the search passes its answer. At each answer, the search must choose which other
open operations take effect first. Four shortcuts reduce the choices without missing a valid order:

- A read-only operation takes effect as soon as the state matches its answer. Reading disturbs no other operation.
- When a write takes effect, other open writes to the same key become *covered*. Perhaps the covered writes came just
  before this write, and no client saw their values. So the search can skip a covered write.
- The search tries a write before reaching its answer only if an open operation reads the written value.
- If two open operations have the same effect and answer, the operation with the earlier answer goes first.

Some choices overwrite a value that a client reads later. The search tries these choices last (see lookahead.py).
An operation without an answer stays open to the end. There is no recursion, so a history can be very long.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from raftlab.core.linearizability.lookahead import Demand, What
from raftlab.core.linearizability.transitions import ANY, IMPOSSIBLE, State, Transition, value_in

_Configuration = tuple[int, State, int, int]
"""A tuple of the place, the state, the operations that took effect (as bits) and the covered writes (as bits)."""


class Found(Struct, frozen=True):
    """The result of a search so far.

    `place` is the farthest place that the search has reached, or None if the search found a valid order. `states` are
    the possible states at this place. If `proved` is set, no order gets past this place. Otherwise, the search can
    continue. `steps` counts all steps so far.
    """

    place: int | None
    states: tuple[State, ...] = ()
    proved: bool = False
    steps: int = 0


class Search:
    """A search that can stop and continue.

    `asked`, `answered` and `transitions` have one item for each operation. `asked` and `answered` are moments.
    None means no answer. `places` has the position of each key in a state.
    The search starts from each of the `initial` states. The operations in `endless` can take effect several times.
    """

    def __init__(
        self,
        asked: Sequence[int],
        answered: Sequence[int | None],
        transitions: Sequence[Transition],
        places: Mapping[str, int],
        initial: Iterable[State],
        endless: Iterable[int] = (),
    ) -> None:
        self.transitions = transitions
        self.answers = answered
        # An item of `moments` has an operation's number (`moment >> 1`), and 1 for an answer (`moment & 1`).
        self.moments = _moments(asked, answered)
        self.bits = _bits(self.moments, answered)
        for number in endless:
            # An endless operation gets no bit. So it never counts as done, and can take effect again.
            self.bits[number] = 0
        self.demand = Demand(self.moments, transitions)
        self.places = places
        self.lost = [moment >> 1 for moment in self.moments if not moment & 1 and answered[moment >> 1] is None]
        # Every path to a place has the same open operations, so a configuration doesn't store them.
        # `flying` has the open operations that get an answer later. `lost` has the operations without an answer,
        # and `lost_count` says how many have begun. At each choice, `noted` saves `flying` and `lost_count`.
        self.flying: dict[int, None] = {}
        self.lost_count = 0
        self.noted: dict[int, tuple[list[int], int]] = {0: ([], 0)}
        self.stack: list[_Configuration] = [(0, state, 0, 0) for state in initial]
        self.hopeless: list[_Configuration] = []  # These choices lose a value that a client reads later.
        self.seen: set[_Configuration] = set()
        self.place = 0
        self.farthest = self.settled = -1  # The search never goes back before the place `settled`.
        # `tried` has the configurations at the farthest place, without this place.
        self.tried: dict[tuple[State, int, int], None] = {}
        self.steps = 0

    def run(self, steps: int, patience: int) -> Found:
        """Search for a valid order. Stop early if no choice is left, or if the search reaches a limit.

        The limits are `steps` steps in total, and `patience` steps in a row without progress. A step is one answer at
        which the search must choose.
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
        """Move the postponed choices for the farthest place onto the stack. Return False if there were none."""
        urgent = [configuration for configuration in self.hopeless if configuration[0] == self.farthest]
        if urgent:
            self.hopeless = [configuration for configuration in self.hopeless if configuration[0] != self.farthest]
            self.stack += urgent
        return bool(urgent)

    def walk(self, place: int, state: State, done: int, covered: int) -> _Configuration:
        """Move forward to the next answer whose operation has not taken effect yet, or to the end of the history."""
        transitions, bits, moments, answers, flying = (
            self.transitions,
            self.bits,
            self.moments,
            self.answers,
            self.flying,
        )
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
                transition = transitions[number]
                if transition.observer and transition.apply(state) is not IMPOSSIBLE:
                    done |= bits[number]
            place += 1
        return place, state, done, covered

    def choose(self, place: int, state: State, done: int, covered: int) -> None:
        """Push the possible next configurations onto the stack. The best choice goes on top, so it comes first."""
        transitions, bits, demand = self.transitions, self.bits, self.demand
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
            after = transitions[number].apply(state)
            if after is IMPOSSIBLE:
                continue
            configuration = self.after(number, waiting, (place, after, done, covered))
            if self.loses(number, state, after, place, supply):
                self.hopeless.append(configuration)
            elif configuration[2] & bit:  # With this choice, the operation `asked` has taken effect.
                good.append(configuration)
            else:
                self.stack.append(configuration)
        self.stack.extend(good)
        if covered & bit:  # One more choice: another write has overwritten this write, and no client saw its value.
            what = transitions[asked].leaves[0]
            supply[what] -= 1
            missed = demand.is_missed(what, place, due.get(what), supply)
            passed_over = (place, state, done | bit, covered & ~bit)
            (self.hopeless if missed else self.stack).append(passed_over)

    def after(self, number: int, waiting: list[int], configuration: _Configuration) -> _Configuration:
        """Mark operation `number` as done. Also mark each open read-only operation that matches the new state."""
        place, state, done, covered = configuration
        transitions, bits = self.transitions, self.bits
        done |= bits[number]
        blind = transitions[number].blind
        for other in waiting:
            transition = transitions[other]
            if transition.observer:
                if transition.apply(state) is not IMPOSSIBLE:
                    done |= bits[other]
            elif blind is not None and transition.blind is not None and transition.blind[0] == blind[0]:
                covered |= bits[other]
        return place, state, done, covered & ~done

    def loses(self, number: int, before: State, after: State, place: int, supply: Mapping[What, int]) -> bool:
        """Return whether an operation overwrites a value that a later read needs and that no operation writes again."""
        if before == after:
            return False
        for key, _ in self.transitions[number].leaves:
            what = (key, value_in(before, self.places, key))
            if value_in(after, self.places, key) != what[1]:
                return self.demand.is_missed(what, place, None, supply)
        return False

    def candidates(self, asked: int, waiting: list[int], lost: list[int]) -> Iterator[int]:
        """Yield the operations that could take effect next, without duplicates. The operation `asked` comes last."""
        transitions = self.transitions
        used: set[What] = set()
        for number in (*waiting, *lost):
            used.update(transitions[number].uses)
        signatures = {transitions[asked].signature}
        for number in (*waiting, *lost):
            transition = transitions[number]
            if transition.observer or transition.signature in signatures:
                continue
            blind = transition.blind
            if blind is None or blind in used or (blind[0], ANY) in used:
                signatures.add(transition.signature)
                yield number
        if not transitions[asked].observer:
            yield asked

    def found(self, *, proved: bool) -> Found:
        """Return the result of a search that found no order."""
        states: dict[State, None] = {}
        blind = [number for number in self.begun(self.farthest) if self.transitions[number].blind is not None]
        for state, done, _ in self.tried:
            states[state] = None
            for number in blind:
                if not done & self.bits[number]:
                    states[self.transitions[number].apply(state)] = None
        return Found(self.farthest, tuple(states), proved, self.steps)

    def begun(self, place: int) -> list[int]:
        """Return the operations that are open at a place, including those that never get an answer."""
        begun: dict[int, None] = {}
        for moment in self.moments[:place]:
            if moment & 1:
                del begun[moment >> 1]
            else:
                begun[moment >> 1] = None
        return list(begun)


def _moments(asked: Sequence[int], answered: Sequence[int | None]) -> list[int]:
    """Sort the requests and answers by time. In the result, 2n is operation n's request and 2n + 1 is its answer.

    If a request and an answer have the same moment, the request comes first. So their operations are concurrent.
    """
    order = [(moment, 0, 2 * number) for number, moment in enumerate(asked)]
    order += [(moment, 1, 2 * number + 1) for number, moment in enumerate(answered) if moment is not None]
    order.sort()
    return [moment for _, _, moment in order]


def _bits(moments: Sequence[int], answers: Sequence[int | None]) -> list[int]:
    """Return a bit mask for each operation. After an operation's answer, a later operation can reuse its bit."""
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
