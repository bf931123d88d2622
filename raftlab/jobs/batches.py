"""Take the steps of a search for thousands of states at once, with NumPy.

The result is exactly that of `Model.expand`, which the browser uses. This module only reads the model's tables,
and knows no rule of Raft.

An array can't store a table or a list. So each such object gets a number, and the array stores this number.
The number of None is 0.

`jobs.caches` keeps what we have read from the model.
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import numpy as np

from raftlab.core.model import LEADER, UP, Node
from raftlab.explore.actions import Change
from raftlab.explore.cluster import BITS, FIELD, ClusterModel
from raftlab.explore.reference import ReferenceModel
from raftlab.explore.search import newest
from raftlab.jobs.caches import Cache, Caches
from raftlab.jobs.states import Layout, as_bytes, hashes

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sized

    from raftlab.explore.cluster import Answers, Differences, Exchange, Move, Moves
    from raftlab.explore.search import Model, Parents
    from raftlab.explore.tables import Table
    from raftlab.jobs.states import Integers, Rows

    Steps = tuple[Integers, Integers, Integers | None]
    """The result of `_Arrays.expand`."""

BATCH: Final = 8000
"""A batch of about this many states is the fastest."""
FEWEST_STATES = 500
"""With fewer states, the model's own loop is faster. That loop also handles the start state, which is special."""
_PAST, _NETWORK, _FIRST_NODE = 0, 1, 2
_SLOT_BITS: Final = 17
_MOST_RECENT: Final = 200_000
"""The model's own loop remembers about this many states, so that it reports fewer of them twice."""


class Reached(NamedTuple):
    """The successors of a batch. Some of the states that the search already knows are left out.

    `origins` has each parent's index in the batch, and `generated` counts all steps.
    If `found` is True, the last row breaks a property.
    `skipped` has the indices of the parents whose steps are missing.
    """

    rows: Rows
    origins: Integers
    generated: int
    found: bool = False
    skipped: Integers = np.zeros(0, np.int64)


class Stepper:
    """Finds the successors of batches.

    Without `runs_rules`, it knows only the rows that `caches.store` has got.
    """

    def __init__(self, model: Model, *, runs_rules: bool = True) -> None:
        self._model, self._layout = model, Layout(model)
        self.caches = Caches(runs_rules=runs_rules)
        # With symmetry, a step depends on the whole cluster. Then we take the steps one by one.
        self._arrays: _Arrays | None = None
        if isinstance(model, ClusterModel):
            self._arrays = _ClusterArrays(self.caches, model)
        elif type(model) is ReferenceModel and model.limits.nodes > 1:  # With one node, a row has a spare column.
            self._arrays = _ReferenceArrays(self.caches, model)
        self._recent: Parents = {model.start: None}

    def takes(self, count: int) -> bool:
        """Return whether `at_once` can expand a batch with this many states."""
        return self._arrays is not None and count >= FEWEST_STATES

    def at_once(self, batch: Rows) -> Reached | None:
        """Return the successors of the states in `batch`. The condition of `--reach` is not checked.

        Return None if a successor can break a guarantee. Then `one_by_one` must find the right state.
        """
        if (steps := self._steps(batch)) is None:
            return None
        (origins, wide_rows, counts), is_skipped = steps, self.caches.is_skipped
        rows, skipped = wide_rows.astype(np.int32), np.flatnonzero(is_skipped)
        if len(skipped):
            complete = np.flatnonzero(~is_skipped[origins])
            rows, origins = rows.take(complete, axis=0), origins[complete]
        generated = len(rows) if counts is None else int(counts[~is_skipped].sum())
        kept = _without_most_repeats(rows)
        return Reached(rows.take(kept, axis=0), origins[kept], generated, skipped=skipped)

    def completed(self, results: dict[int, Reached], states: Rows) -> Mapping[int, Reached | None]:
        """Return the workers' results, with the successors of the states that the workers have skipped.

        A result's key is the index in `states` at which its batch begins. None means the same as in `at_once`.
        """
        skipped = np.hstack([first + it.skipped for first, it in results.items()])
        if (steps := self._steps(states.take(skipped, axis=0))) is None:
            return dict.fromkeys(results)
        parents, successors, counts = steps
        whole, end = {}, 0
        for first, it in results.items():
            begin, end = end, end + len(it.skipped)
            part = slice(*parents.searchsorted([begin, end]))
            added = successors[part].astype(np.int32)
            generated = it.generated + (len(added) if counts is None else int(counts[begin:end].sum()))
            kept = _without_most_repeats(added)
            origins = np.hstack([it.origins, skipped[parents[part][kept]] - first])
            order = origins.argsort(kind="stable")
            rows = np.vstack([it.rows, added.take(kept, axis=0)]).take(order, axis=0)
            whole[first] = Reached(rows, origins[order], generated)
        return whole

    def _steps(self, batch: Rows) -> Steps | None:
        assert self._arrays
        self.caches.is_skipped = np.zeros(len(batch), bool)
        return self._arrays.expand(batch.astype(np.int64))

    def one_by_one(self, batch: Rows) -> Reached:
        """Return the successors from the model's own loop. The search must add them before the next call."""
        states = self._layout.states(batch)
        if len(self._recent) > _MOST_RECENT:
            self._recent.clear()
        known = len(self._recent)
        generated, found = self._model.expand(states, self._recent)
        count = len(self._recent) - known
        places: dict[int | None, int] = dict(zip(states, range(len(states)), strict=True))
        origins = np.fromiter(map(places.__getitem__, newest(self._recent.values(), count)), np.int64)
        return Reached(self._layout.rows(newest(self._recent, count)), origins, generated, found is not None)


class _Arrays:
    """Takes the steps of a model for whole arrays. Each kind of model has a subclass."""

    def __init__(self, caches: Caches) -> None:
        self._caches = caches
        self._objects: list[Any] = [None]
        self._numbers = {id(None): 0}

    def expand(self, batch: Integers) -> Steps | None:
        """Return the index of each successor's parent, the successors, and each parent's number of steps.

        Without these numbers, each successor is one step.
        Return None if a successor breaks a guarantee.
        """
        raise NotImplementedError

    def _cache(self, results: int, read: Callable[[Any, int], tuple[int, ...]]) -> Cache:
        """Return a cache for `read`, which takes an object and an integer. `results` counts the integers it returns."""
        objects = self._objects
        return Cache(self._caches, results, lambda key: read(objects[key >> BITS], key & FIELD))

    def _number(self, it: object) -> int:
        number = self._numbers.setdefault(id(it), len(self._objects))
        if number == len(self._objects):
            self._objects.append(it)
        return number

    def _always(self, it: object) -> Integers:
        """Return an object's number as an array. Call this only in `__init__`, so all processes get the same number."""
        return np.array([self._number(it)])

    def _listed(self, items: Sized) -> tuple[int, int]:
        return self._number(items), len(items)


class _ReferenceArrays(_Arrays):
    """Takes the steps of `ReferenceModel`. Here, the first column is the network, and the others are nodes."""

    def __init__(self, caches: Caches, model: ReferenceModel) -> None:
        super().__init__(caches)
        self._all_steps, self._all_verdicts = self._always(model.steps), self._always(model.verdicts)
        self._tables = self._cache(1, lambda tables, place: (self._number(tables[place][1]),))
        self._steps = self._cache(3, lambda table, node: (table[node][0], *self._listed(table[node][1])))
        self._step = self._cache(3, self._read_step)
        self._entry = self._cache(1, lambda table, key: (self._number(table[key]),))

    def expand(self, batch: Integers) -> Steps | None:
        nodes = batch.shape[1] - 1
        origins = np.arange(len(batch))
        (of_network,) = self._entry(self._all_steps, batch[:, 0], origins)
        origins = origins.repeat(nodes)
        (tables,) = self._tables(of_network.repeat(nodes), np.tile(np.arange(nodes), len(batch)), origins)
        counts, *lists = self._steps(tables, batch[:, 1:].ravel(), origins)
        owners, origins, (for_network, for_node, check) = _each(self._step, lists, origins)
        ends = batch.take(origins, axis=0)
        ends[:, 0] += for_network
        ends[np.arange(len(ends)), 1 + owners % nodes] += for_node
        verdicts, checked = self._all_verdicts, np.flatnonzero(check)
        for column in ends[checked].T[1:]:
            (verdicts,) = self._entry(verdicts, column, origins[checked])
        return None if verdicts.any() else (origins, ends, counts.reshape(-1, nodes))

    def _read_step(self, differences: tuple[tuple[int, bool], ...], place: int) -> tuple[int, ...]:
        difference, check = differences[place]
        for_network = ((difference + FIELD // 2) & FIELD) - FIELD // 2  # This is the lowest field, with its sign.
        return for_network, _in_its_field(difference - for_network), check


class _Moves(NamedTuple):
    """The possible moves of a batch. Each field has one item for each move. `_read_move` gives these values."""

    differences: Integers  # The move adds this number to the column of its node.
    remembering: Integers  # This table says how the move changes the past.
    sending: Integers  # This table says how the move changes the network.
    exchanges: Integers  # This list has the messages that the move sends.
    exchange_counts: Integers
    must_win: Integers  # If this is 1, we keep only the successors in which the node has won its election.
    is_change: Integers  # This is 1 for a membership change.


class _ClusterArrays(_Arrays):
    """Takes the steps of `ClusterModel`. Read `ClusterModel.successors` first: it does the same for one state.

    A state is a row with the number of the past, of the network, and of each node's state. Each loop of the model
    becomes longer arrays here. For example, one step of the row [4, 0, 7, 2, 2] goes like this:

    1. List the actors. One actor is column 2 (n1), with its table of moves.
    2. List the moves that this table has for the node state 7. One move is a heartbeat, with two exchanges.
    3. Add the move's differences to a copy of the row. If n1 gets the state 9, this gives [4, 0, 9, 2, 2].
    4. For each exchange, keep the row (the message is lost), and add a copy in which the message and its reply arrive.
       So the heartbeat gives up to four rows, such as [4, 0, 9, 2, 2] and [4, 0, 11, 5, 2].
    5. If the network can store messages, replace each row with one row for each way to lose the extra messages.

    `origins` always says from which row of the batch each item comes.
    """

    def __init__(self, caches: Caches, model: ClusterModel) -> None:
        super().__init__(caches)
        self._model = model
        number, listed = self._number, self._listed
        self._all_own, self._all_losses = self._always(model.own), self._always(model.losses)
        self._all_nodes, self._all_pasts = self._always(model.nodes.nodes), self._always(model.pasts.key)
        # A cache `_list_…` gives the number and the size of a list. A cache `…_at` reads one item of such a list.
        self._is_broken = self._cache(1, lambda pasts, past: (type(pasts[past]) is str,))
        self._own_table = self._cache(1, lambda table, past: (number(table(past)),))
        self._list_actors = self._cache(2, cache(lambda own, network: listed(model.actors(own, network << BITS))))
        self._actor_at = self._cache(2, self._read_actor)
        self._list_moves = self._cache(2, lambda table, node: listed(table(node)))
        self._move_at = self._cache(len(_Moves._fields), self._read_move)
        self._exchange_at = self._cache(3, self._read_exchange)
        self._deliver = self._cache(2, self._read_delivery)
        self._take_reply = self._cache(3, lambda table, node: self._read_effect(*table(node) or (0, None, None)))
        self._remember = self._cache(1, lambda table, past: (table(past),))
        self._send = self._cache(1, lambda table, network: (table(network << BITS) >> BITS if table else 0,))
        self._list_losses = self._cache(2, lambda table, network: listed(table(network << BITS)))
        self._loss_at = self._cache(1, lambda losses, place: (losses[place] >> BITS,))
        self._leader_rank = self._cache(1, lambda nodes, node: (_rank(nodes[node]),))

    def expand(self, batch: Integers) -> Steps | None:
        origins, rows = self._successors(batch)
        pasts = rows[:, _PAST] * ~self._caches.is_skipped[origins]  # The rows of a skipped state mean nothing.
        distinct_pasts = np.flatnonzero(np.bincount(pasts))
        (broken,) = self._is_broken(self._all_pasts, distinct_pasts, None)
        return None if broken.any() else (origins, rows, None)

    def _successors(self, rows: Integers) -> tuple[Integers, Integers]:
        """Return the index of each successor's parent, and the successors."""
        origins, actors, possible = self._possible_moves(rows)
        ends = rows.take(origins, axis=0)
        self._apply(ends, origins, actors, possible.differences, possible.remembering, possible.sending)
        ends, moves = self._with_exchanges(ends, origins, possible.exchanges, possible.exchange_counts)
        order = moves.argsort(kind="stable")  # The model's own loop gives the successors in this order.
        if possible.must_win.any():
            (ranks,) = self._leader_rank(self._all_nodes, ends[order, actors[moves[order]]], origins[moves[order]])
            order = order[(ranks > 0) | (possible.must_win[moves[order]] == 0)]
        origins, ends = origins[moves[order]], ends.take(order, axis=0)
        if self._model.limits.messages:
            losses = self._list_losses(self._all_losses, ends[:, _NETWORK], origins)
            owners, origins, (lost,) = _each(self._loss_at, losses, origins)
            ends = ends.take(owners, axis=0)
            ends[:, _NETWORK] += lost
        return origins, ends

    def _possible_moves(self, rows: Integers) -> tuple[Integers, Integers, _Moves]:
        """Return for each move: the index of its row, the column of its node, and what the move does."""
        states = np.arange(len(rows))
        (own,) = self._own_table(self._all_own, rows[:, _PAST], states)
        actor_lists = self._list_actors(own, rows[:, _NETWORK], states)
        _, origins, (actors, tables) = _each(self._actor_at, actor_lists, states)
        move_lists = self._list_moves(tables, rows[origins, actors], origins)
        owners, origins, columns = _each(self._move_at, move_lists, origins)
        actors = actors[owners]
        if not self._model.limits.changes:
            return origins, actors, _Moves(*columns)
        # Only the newest leader gets a membership change.
        nodes, is_change = rows[:, _FIRST_NODE:], _Moves(*columns).is_change
        (ranks,) = self._leader_rank(self._all_nodes, nodes.ravel(), states.repeat(nodes.shape[1]))
        newest_leaders = _FIRST_NODE + ranks.reshape(nodes.shape).argmax(axis=1)
        allowed = np.flatnonzero((actors == newest_leaders[origins]) | (is_change == 0))
        return origins[allowed], actors[allowed], _Moves(*columns[:, allowed])

    def _with_exchanges(
        self, ends: Integers, origins: Integers, exchanges: Integers, counts: Integers
    ) -> tuple[Integers, Integers]:
        """Add the rows in which messages arrive. Return all rows, and the index of each row's move.

        Each argument has one item for each move. The given rows stay in the result, because a message can be lost.
        """
        moves = np.arange(len(ends))
        for place in range(counts.max(initial=0)):
            chosen = np.flatnonzero(counts[moves] > place)
            copies, every, their_moves = ends.take(chosen, axis=0), np.arange(len(chosen)), moves[chosen]
            parents = origins[their_moves]
            senders, receivers, deliveries = self._exchange_at(exchanges[their_moves], place, parents)
            received, answers = self._deliver(deliveries, copies[every, receivers], parents)
            answered, remembering, sending = self._take_reply(answers, copies[every, senders], parents)
            copies[every, receivers] += received
            self._apply(copies, parents, senders, answered, remembering, sending)
            changed = np.flatnonzero(received | answered | remembering | sending)
            ends, moves = np.vstack([ends, copies.take(changed, axis=0)]), np.hstack([moves, their_moves[changed]])
        return ends, moves

    def _apply(self, rows: Integers, origins: Integers, actors: Integers, *effect: Integers) -> None:
        """Add one `Effect` to each row: to the column of its actor, to its past, and to its network."""
        differences, remembering, sending = effect
        rows[np.arange(len(rows)), actors] += differences
        some = np.flatnonzero(remembering)
        rows[some, _PAST] += self._remember(remembering[some], rows[some, _PAST], origins[some])[0]
        if self._model.limits.messages:
            rows[:, _NETWORK] += self._send(sending, rows[:, _NETWORK], origins)[0]

    # -- methods that turn the model's objects into integers ------------------------------------------------------

    def _read_actor(self, actors: list[tuple[int, Moves]], place: int) -> tuple[int, ...]:
        shift, moves = actors[place]
        return shift // BITS, self._number(moves)

    def _read_move(self, moves: list[Move], place: int) -> tuple[int, ...]:
        action, difference, remembering, sending, exchanges = moves[place]
        must_win, is_change = bool(exchanges) and self._model.must_win(action), type(action) is Change
        return *self._read_effect(difference, remembering, sending), *self._listed(exchanges), must_win, is_change

    def _read_exchange(self, exchanges: tuple[Exchange, ...], place: int) -> tuple[int, ...]:
        sender, receiver, deliveries = exchanges[place]
        return sender // BITS, receiver // BITS, self._number(deliveries)

    def _read_delivery(self, deliveries: Table[tuple[int, Answers]], node: int) -> tuple[int, ...]:
        difference, answers = deliveries(node)
        return _in_its_field(difference), self._number(answers)

    def _read_effect(self, difference: int, remembering: Differences, sending: Differences) -> tuple[int, ...]:
        return _in_its_field(difference), self._number(remembering), self._number(sending)


def _rank(node: Node) -> int:
    """Return 0 if the node is not a running leader. The newest leader has the highest rank."""
    return 1 + node.current_term if node.role is LEADER and node.status is UP else 0


def _in_its_field(difference: int) -> int:
    """Return by how much a difference changes the only field that it changes. For `-3 << 2 * BITS`, return -3."""
    field = max(0, difference.bit_length() - 1) // BITS
    return difference >> (field * BITS)


def _each(read: Cache, listed: Iterable[Integers], origins: Integers) -> tuple[Integers, Integers, Integers]:
    """Read all items of many lists. `listed` has the lists' numbers and their sizes.

    Return the index of each item's list, this list's value in `origins`, and the results of `read`.
    For two lists with the sizes 2 and 1, the indices are [0, 0, 1], and `read` gets the places [0, 1, 0].
    """
    lists, sizes = listed
    owners = np.arange(len(sizes)).repeat(sizes)
    places, origins = np.arange(len(owners)) - (sizes.cumsum() - sizes)[owners], origins[owners]
    return owners, origins, read(lists[owners], places, origins)


def _without_most_repeats(rows: Rows) -> Integers:
    """Return the indices of the rows to keep. We drop a row only if we have compared it with an equal earlier row."""
    places, slots, whole = np.arange(len(rows)), hashes(rows, _SLOT_BITS), as_bytes(rows)
    firsts = np.empty(1 << _SLOT_BITS, np.int64)
    firsts[slots[::-1]] = places[::-1]  # The last write to a slot wins, so each slot gets its first row.
    earlier = firsts[slots]
    return np.flatnonzero((earlier >= places) | (whole.take(earlier) != whole))
