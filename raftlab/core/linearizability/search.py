"""Search for an order of the operations in which a single store would give the same answers.

The backtracking comes from Wing and Gong ("Testing and verifying concurrent objects", 1993). Two ideas come from Lowe
("Testing for linearizability", 2017). First, the search remembers the choices that have failed. Second, the search
delays each operation until an answer depends on it.

The search goes through the sorted list of all requests and answers (see points.py).

An operation must take effect before the search passes its answer. At each answer, the search must choose which other
open operations take effect first. Four shortcuts reduce the choices without missing a valid order:

- A read-only operation takes effect as soon as the state matches its answer. Reading disturbs no other operation.
- When a write takes effect, other open writes to the same key become *covered*. Perhaps the covered writes came just
  before this write, and no client saw their values. So the search can skip a covered write.
- The search tries a write before reaching its answer only if an open operation reads the written value.
- If two open operations have the same effect and answer, the operation with the earlier answer goes first.

Some choices overwrite a value that a client reads later. The search tries these choices last (see lookahead.py).
There is no recursion, so a history can be very long.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from raftlab.core.linearizability.lookahead import Lookahead
from raftlab.core.linearizability.points import bit_masks, open_at, sorted_points
from raftlab.core.linearizability.transitions import ANY, IMPOSSIBLE, Pair, State, Transition, value_in


class _Choice(Struct, frozen=True, gc=False):
    """One way to explain the history up to a place. Lowe calls this a configuration.

    `state` is the state of the store. `done` has a bit for each open operation that has already taken effect, and
    `covered` has a bit for each covered write.
    """

    place: int
    state: State
    done: int = 0
    covered: int = 0


class _Open(Struct, frozen=True, gc=False):
    """The open operations at one place. They are the same for all choices at this place.

    The operations in `answered_later` are sorted by answer time. The first `unanswered_count` of all operations
    without an answer have begun.
    """

    answered_later: list[int]
    unanswered_count: int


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
    """A search that can stop and continue. An operation's number is its index in the first three arguments.

    Args:
        asked: These are the moments of the requests.
        answered: These are the moments of the answers. None means no answer.
        transitions: These say what each operation does.
        slots: This table has the position of each key in a state.
        initial: The search starts from each of these states.
        endless: The operations with these numbers can take effect several times.
    """

    def __init__(
        self,
        asked: Sequence[int],
        answered: Sequence[int | None],
        transitions: Sequence[Transition],
        slots: Mapping[str, int],
        initial: Iterable[State],
        endless: Iterable[int] = (),
    ) -> None:
        self.transitions = transitions
        self.slots = slots
        self.points = sorted_points(asked, answered)
        self.steps = 0
        self.farthest = -1  # This is the farthest place that a choice has reached.

        self._answer_moments = {number: moment for number, moment in enumerate(answered) if moment is not None}
        self._unanswered = [point.number for point in self.points if answered[point.number] is None]
        self._lookahead = Lookahead(self.points, transitions)
        self._bits = bit_masks(self.points, len(transitions))
        for number in endless:
            self._bits[number] = 0  # Without a bit, the operation never counts as done.

        self._stack = [_Choice(0, state) for state in initial]
        self._postponed: list[_Choice] = []  # These choices lose a value that a client reads later.
        self._seen: set[_Choice] = set()
        self._at_farthest: dict[_Choice, None] = {}  # This dict is a set that keeps its order.
        self._open = {0: _Open([], 0)}  # The keys are the places to which the search can come back.
        self._earliest = -1  # The search never goes back before this place.

    def run(self, steps: int, patience: int) -> Found:
        """Search for a valid order. Stop early if no choice is left, or if the search reaches a limit.

        The limits are `steps` steps in total, and `patience` steps in a row without progress. A step is one answer at
        which the search must choose.
        """
        waited = 0
        while self._stack or self._postponed:
            if waited >= patience and self._take_postponed():
                waited = 0
            if self.steps >= steps or waited >= patience:
                return self._result(proved=False)
            choice = self._walk((self._stack or self._postponed).pop())
            if choice.place == len(self.points):
                return Found(None, steps=self.steps)
            self.steps += 1
            waited += 1
            if choice.place > self.farthest:
                self.farthest = choice.place
                self._at_farthest.clear()
                waited = 0
            if choice.place == self.farthest:
                self._at_farthest[choice] = None
            if not self._stack and not self._postponed and choice.place > self._earliest:
                # No other choice is left, so the search can't come back to an earlier place.
                self._earliest = choice.place
                self._seen.clear()
                self._open = {choice.place: self._open[choice.place]}
            if choice not in self._seen:
                self._seen.add(choice)
                self._add_choices(choice)
        return self._result(proved=True)

    def _take_postponed(self) -> bool:
        """Move the postponed choices for the farthest place onto the stack. Return False if there were none."""
        urgent = [choice for choice in self._postponed if choice.place == self.farthest]
        if urgent:
            self._postponed = [choice for choice in self._postponed if choice.place != self.farthest]
            self._stack += urgent
        return bool(urgent)

    def _walk(self, choice: _Choice) -> _Choice:
        """Move forward to the next answer whose operation has not taken effect yet, or to the end of the history."""
        points, bits = self.points, self._bits
        place, done = choice.place, choice.done
        while place < len(points):
            point = points[place]
            if point.is_answer:
                if not done & bits[point.number]:
                    break
                done ^= bits[point.number]  # A later operation can reuse this bit.
            elif point.number in self._answer_moments:
                transition = self.transitions[point.number]
                if transition.is_read_only and transition.apply(choice.state) is not IMPOSSIBLE:
                    done |= bits[point.number]
            place += 1
        if place not in self._open:
            self._open[place] = self._open_after(choice.place, place)
        return _Choice(place, choice.state, done, choice.covered)

    def _open_after(self, start: int, stop: int) -> _Open:
        """Return the operations that are open at `stop`. `self._open` must already have those for `start`."""
        answered_later = dict.fromkeys(self._open[start].answered_later)
        unanswered_count = self._open[start].unanswered_count
        for point in self.points[start:stop]:
            if point.is_answer:
                del answered_later[point.number]
            elif point.number in self._answer_moments:
                answered_later[point.number] = None
            else:
                unanswered_count += 1
        return _Open(sorted(answered_later, key=self._answer_moments.__getitem__), unanswered_count)

    def _add_choices(self, choice: _Choice) -> None:
        """Push each way to continue onto the stack. The best choice goes on top, so it comes first."""
        bits, place, now_open = self._bits, choice.place, self._open[choice.place]
        due = self.points[place].number  # This operation gets its answer here, but hasn't taken effect yet.
        waiting = [number for number in now_open.answered_later if not choice.done & bits[number]]
        unanswered = [it for it in self._unanswered[: now_open.unanswered_count] if not choice.done & bits[it]]
        writers = self._lookahead.writers(waiting + unanswered)
        best: list[_Choice] = []
        for number in self._candidates(due, waiting + unanswered):
            state = self.transitions[number].apply(choice.state)
            if state is IMPOSSIBLE:
                continue
            following = self._with_effect(choice, number, state, waiting)
            if self._loses_value(choice, number, state, writers):
                self._postponed.append(following)
            elif following.done & bits[due]:
                best.append(following)
            else:
                self._stack.append(following)
        self._stack += best
        if choice.covered & bits[due]:  # Perhaps another write has overwritten this one, and no client saw its value.
            (pair,) = self.transitions[due].writes
            writers[pair] -= 1
            is_missed = self._lookahead.is_missed(pair, place, writers, waiting)
            skipped = _Choice(place, choice.state, choice.done | bits[due], choice.covered & ~bits[due])
            (self._postponed if is_missed else self._stack).append(skipped)

    def _candidates(self, due: int, not_done: list[int]) -> Iterator[int]:
        """Yield the operations that could take effect next, without duplicates. The operation `due` comes last."""
        transitions = self.transitions
        read = {pair for number in not_done for pair in transitions[number].reads}
        signatures = {transitions[due].signature}
        for number in not_done:
            transition = transitions[number]
            if transition.is_read_only or transition.signature in signatures:
                continue
            written = transition.blind_write
            if written is None or written in read or Pair(written.key, ANY) in read:
                signatures.add(transition.signature)
                yield number
        if not transitions[due].is_read_only:
            yield due

    def _with_effect(self, choice: _Choice, number: int, state: State, waiting: list[int]) -> _Choice:
        """Return the choice in which an operation has taken effect, and has changed the store to `state`.

        The `waiting` read-only operations that match this state take effect too. Writes to the same key become covered.
        """
        done, covered = choice.done | self._bits[number], choice.covered
        written = self.transitions[number].blind_write
        for other in waiting:
            transition = self.transitions[other]
            if transition.is_read_only:
                if transition.apply(state) is not IMPOSSIBLE:
                    done |= self._bits[other]
            elif written and transition.blind_write and transition.blind_write.key == written.key:
                covered |= self._bits[other]
        return _Choice(choice.place, state, done, covered & ~done)

    def _loses_value(self, choice: _Choice, number: int, after: State, writers: Mapping[Pair, int]) -> bool:
        """Return whether an operation overwrites a value that a later read needs and that no operation writes again.

        If the operation changes several keys, look only at the first one.
        """
        for written in self.transitions[number].writes:
            old = value_in(choice.state, self.slots, written.key)
            if value_in(after, self.slots, written.key) != old:
                return self._lookahead.is_missed(Pair(written.key, old), choice.place, writers)
        return False

    def _result(self, *, proved: bool) -> Found:
        """Return the result of a search that found no order."""
        writes = [number for number in open_at(self.points, self.farthest) if self.transitions[number].blind_write]
        states: dict[State, None] = {}
        for choice in self._at_farthest:
            states[choice.state] = None
            for number in writes:  # The search has skipped the writes that no client reads, but they are possible too.
                if not choice.done & self._bits[number]:
                    states[self.transitions[number].apply(choice.state)] = None
        return Found(self.farthest, tuple(states), proved, self.steps)
