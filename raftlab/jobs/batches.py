"""Take the steps of a search for thousands of states at once, with NumPy.

The result is exactly that of `ClusterModel.expand`, which the browser uses. This module only reads the model's tables,
and knows no rule of Raft.

Here, a state is a row with one column for each bit field. An array can't store a table or a list. So each such object
gets a number, and the array stores this number. The number of None is 0.
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any, Final

import numpy as np

from raftlab.core.model import LEADER
from raftlab.explore.cluster import BITS, FIELD, ClusterModel
from raftlab.jobs.packets import Layout

if TYPE_CHECKING:
    from collections.abc import Callable, Sized

    from raftlab.explore.cluster import Answers, Differences, Exchange, Move, Moves
    from raftlab.explore.search import Model, Search
    from raftlab.explore.tables import Table
    from raftlab.jobs.packets import Integers

BATCH: Final = 8000
"""A batch of about this many states is the fastest."""
FEWEST_STATES = 500
"""With fewer states, the model's own loop is faster. That loop also handles the start state, which is special."""
_PAST, _NETWORK = 0, 1
_SLOT_BITS: Final = 17
_MIX: Final = 0x5851F42D4C957F2D


def fastest_expand(model: Model) -> Callable[[list[int], Search], None]:
    """Return a function that does the same as `model.expand`."""
    # A condition and a membership change depend on the whole cluster, so they have no tables.
    if isinstance(model, ClusterModel) and model.reach is None and not model.limits.changes:
        return _Batches(model).expand
    return model.expand


class _Cache:
    """A cache for a function of an object and an integer. The function returns a tuple of integers.

    A call takes an array of object numbers and an array of integers. It returns one array for each item of the tuple.
    """

    def __init__(self, objects: list[Any], results: int, function: Callable[[Any, int], tuple[int, ...]]) -> None:
        self._objects, self._function = objects, function
        self._rows = np.zeros((1 << _SLOT_BITS, 1 + results), np.int64)  # So (None, 0) always gives zeros.

    def __call__(self, objects: Integers, values: Integers | int) -> Integers:
        keys = objects << BITS | values
        rows = self._rows.take(_slots(keys), axis=0)
        missing = np.flatnonzero(rows[:, 0] != keys)
        if len(missing):
            new, places = np.unique(keys[missing], return_inverse=True)
            found = np.array([(it, *self._function(self._objects[it >> BITS], it & FIELD)) for it in new.tolist()])
            slots, firsts = np.unique(_slots(new), return_index=True)
            self._rows[slots], rows[missing] = found[firsts], found[places]
        return rows.T[1:]


class _Batches:
    def __init__(self, model: ClusterModel) -> None:
        self._model, self._layout = model, Layout(model)
        self._objects: list[Any] = [None]
        self._numbers = {id(None): 0}
        objects, number, listed = self._objects, self._number, self._listed
        self._own = _Cache(objects, 1, lambda table, past: (number(table(past)),))
        self._actors = _Cache(objects, 2, cache(lambda own, network: listed(model.actors(own, network << BITS))))
        self._actor = _Cache(objects, 2, self._read_actor)
        self._moves = _Cache(objects, 2, lambda table, node: listed(table(node)))
        self._move = _Cache(objects, 6, self._read_move)
        self._exchange = _Cache(objects, 3, self._read_exchange)
        self._delivery = _Cache(objects, 2, self._read_delivery)
        self._answer = _Cache(objects, 3, lambda table, node: self._read_effect(*table(node) or (0, None, None)))
        self._remember = _Cache(objects, 1, lambda table, past: (table(past) if table else 0,))
        self._send = _Cache(objects, 1, lambda table, network: (table(network << BITS) >> BITS if table else 0,))
        self._losses = _Cache(objects, 2, lambda table, network: listed(table(network << BITS)))
        self._loss = _Cache(objects, 1, lambda losses, place: (losses[place] >> BITS,))
        self._leads = _Cache(objects, 1, lambda nodes, node: (nodes[node].role is LEADER,))

    def expand(self, states: list[int], search: Search) -> None:
        if len(states) >= FEWEST_STATES:
            origins, rows = self._successors(self._layout.rows(self._layout.data(states)))
            pasts = np.flatnonzero(np.bincount(rows[:, _PAST])).tolist()
            if not any(map(self._model.broken, pasts)):  # Otherwise the model's own loop stops at the right state.
                kept = _without_most_repeats(rows)
                parents = map(states.__getitem__, origins[kept].tolist())
                search.add(self._layout.states(rows.take(kept, axis=0)), parents, len(rows))
                return
        self._model.expand(states, search)

    def _successors(self, rows: Integers) -> tuple[Integers, Integers]:
        """Return the index of each successor's parent, and the successors. Compare `ClusterModel.successors`."""
        model = self._model
        (own,) = self._own(self._always(model.own), rows[:, _PAST])
        origins, (actors, tables) = _each(self._actor, *self._actors(own, rows[:, _NETWORK]))
        owners, parts = _each(self._move, *self._moves(tables, rows[origins, actors]))
        origins, actors, (*effect, exchanges, sizes, must_win) = origins[owners], actors[owners], parts
        ends, moves = rows.take(origins, axis=0), np.arange(len(origins))
        self._apply(ends, actors, *effect)
        for place in range(sizes.max(initial=0)):  # Try both cases: the message arrives, or it is lost.
            chosen = np.flatnonzero(sizes[moves] > place)
            more, every = ends.take(chosen, axis=0), np.arange(len(chosen))
            senders, receivers, deliveries = self._exchange(exchanges[moves[chosen]], place)
            received, answers = self._delivery(deliveries, more[every, receivers])
            answered, remembering, sending = self._answer(answers, more[every, senders])
            more[every, receivers] += received
            self._apply(more, senders, answered, remembering, sending)
            changed = np.flatnonzero(received | answered | remembering | sending)
            ends, moves = np.vstack([ends, more.take(changed, axis=0)]), np.hstack([moves, moves[chosen[changed]]])
        order = moves.argsort(kind="stable")
        if must_win.any():
            (leads,) = self._leads(self._always(model.nodes.nodes), ends[order, actors[moves[order]]])
            order = order[leads >= must_win[moves[order]]]
        origins, ends = origins[moves[order]], ends.take(order, axis=0)
        if model.limits.messages:
            owners, (lost,) = _each(self._loss, *self._losses(self._always(model.losses), ends[:, _NETWORK]))
            origins, ends = origins[owners], ends.take(owners, axis=0)
            ends[:, _NETWORK] += lost
        return origins, ends

    def _apply(self, rows: Integers, actors: Integers, *effect: Integers) -> None:
        differences, remembering, sending = effect
        rows[np.arange(len(rows)), actors] += differences
        rows[:, _PAST] += self._remember(remembering, rows[:, _PAST])[0]
        if self._model.limits.messages:
            rows[:, _NETWORK] += self._send(sending, rows[:, _NETWORK])[0]

    # -- methods that turn the model's objects into integers ------------------------------------------------------

    def _number(self, it: object) -> int:
        number = self._numbers.setdefault(id(it), len(self._objects))
        if number == len(self._objects):
            self._objects.append(it)
        return number

    def _always(self, it: object) -> Integers:
        return np.array([self._number(it)])

    def _listed(self, items: Sized) -> tuple[int, int]:
        return self._number(items), len(items)

    def _read_actor(self, actors: list[tuple[int, Moves]], place: int) -> tuple[int, ...]:
        shift, moves = actors[place]
        return shift // BITS, self._number(moves)

    def _read_move(self, moves: list[Move], place: int) -> tuple[int, ...]:
        action, difference, remembering, sending, exchanges = moves[place]
        must_win = bool(exchanges) and self._model.must_win(action)
        return *self._read_effect(difference, remembering, sending), *self._listed(exchanges), must_win

    def _read_exchange(self, exchanges: tuple[Exchange, ...], place: int) -> tuple[int, ...]:
        sender, receiver, deliveries = exchanges[place]
        return sender // BITS, receiver // BITS, self._number(deliveries)

    def _read_delivery(self, deliveries: Table[tuple[int, Answers]], node: int) -> tuple[int, ...]:
        difference, answers = deliveries(node)
        return _in_its_field(difference), self._number(answers)

    def _read_effect(self, difference: int, remembering: Differences, sending: Differences) -> tuple[int, ...]:
        return _in_its_field(difference), self._number(remembering), self._number(sending)


def _in_its_field(difference: int) -> int:
    """Return by how much a difference changes the only field that it changes."""
    return difference >> max(0, difference.bit_length() - 1) // BITS * BITS


def _slots(keys: Integers) -> Integers:
    return keys * _MIX >> 64 - _SLOT_BITS & (1 << _SLOT_BITS) - 1


def _each(read: _Cache, lists: Integers, sizes: Integers) -> tuple[Integers, Integers]:
    """Read all items of many lists. Return the index of each item's list, and the results of `read`."""
    owners = np.arange(len(sizes)).repeat(sizes)
    return owners, read(lists[owners], np.arange(len(owners)) - (sizes.cumsum() - sizes)[owners])


def _without_most_repeats(rows: Integers) -> Integers:
    """Return the indices of the rows to keep. We drop a row only if we have compared it with an equal earlier row."""
    places = np.arange(len(rows))
    slots = _slots(rows @ _MIX ** np.arange(1, 1 + rows.shape[1]))
    firsts = np.empty(1 << _SLOT_BITS, np.int64)
    firsts[slots[::-1]] = places[::-1]
    earlier = firsts[slots]
    return np.flatnonzero((earlier >= places) | (rows.take(earlier, axis=0) != rows).any(axis=1))
