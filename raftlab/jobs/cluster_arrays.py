"""Take the steps of `ClusterModel` for whole arrays of states."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from raftlab.core.model import LEADER, UP, Node
from raftlab.explore.actions import Change
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.fields import BITS
from raftlab.explore.guarantees import Broken
from raftlab.jobs.arrays import Arrays, Steps, each_item, in_its_field
from raftlab.jobs.caches import Caches

if TYPE_CHECKING:
    from raftlab.explore.moves import Answers, Differences, Exchange, Move, Moves
    from raftlab.explore.tables import Table
    from raftlab.jobs.states import Integers


_PAST, _NETWORK, _FIRST_NODE = 0, 1, 2
"""These are the columns of a row."""


class _Moves(NamedTuple):
    """The possible moves of a batch. Each field has one item for each move. `_read_move` gives these values."""

    differences: Integers  # The move adds this number to the column of its node.
    remembering: Integers  # This table says how the move changes the past.
    sending: Integers  # This table says how the move changes the network.
    exchanges: Integers  # This list has the messages that the move sends.
    exchange_counts: Integers
    must_win: Integers  # If this is 1, we keep only the successors in which the node has won its election.
    is_change: Integers  # This is 1 for a membership change.


class ClusterArrays(Arrays):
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
        self._all_own, self._all_losses = self._always(model.tables.own), self._always(model.tables.losses)
        self._all_nodes, self._all_pasts = self._always(model.nodes.nodes), self._always(model.tables.pasts.key)
        # Each cache lets us call a function of the model for a whole array. The function runs once for each new key.
        # A cache `_list_…` gives the number and the size of a list. A cache `…_at` reads one item of such a list.

        # These caches find the possible moves (steps 1 and 2).
        self._own_table = self._cache(lambda table, past: (number(table(past)),))
        self._list_actors = self._cache(cache(self._read_actors), columns=2)
        self._actor_at = self._cache(self._read_actor, columns=2)
        self._list_moves = self._cache(lambda table, node: listed(table(node)), columns=2)
        self._move_at = self._cache(self._read_move, columns=len(_Moves._fields))
        self._leader_rank = self._cache(lambda nodes, node: (_rank(nodes[node]),))

        # These caches say how a move changes the past and the network (step 3).
        self._remember = self._cache(lambda table, past: (table(past),))
        self._send = self._cache(lambda table, network: (table(network << BITS) >> BITS if table else 0,))
        self._is_broken = self._cache(lambda pasts, past: (type(pasts[past]) is Broken,))

        # These caches deliver a message and its reply (step 4).
        self._exchange_at = self._cache(self._read_exchange, columns=3)
        self._deliver = self._cache(self._read_delivery, columns=2)
        self._take_reply = self._cache(self._read_reply, columns=3)

        # These caches lose the extra messages (step 5).
        self._list_losses = self._cache(lambda table, network: listed(table(network << BITS)), columns=2)
        self._loss_at = self._cache(lambda losses, place: (losses[place] >> BITS,))

    def expand(self, batch: Integers) -> Steps | None:
        origins, rows = self._successors(batch)
        # The rows of a skipped state mean nothing. So use the first past for them, which breaks no guarantee.
        pasts = np.where(self._caches.is_skipped[origins], 0, rows[:, _PAST])
        distinct_pasts = np.flatnonzero(np.bincount(pasts))
        (broken,) = self._is_broken(self._all_pasts, distinct_pasts, None)
        return None if broken.any() else Steps(origins, rows)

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
            owners, origins, (lost,) = each_item(self._loss_at, losses, origins)
            ends = ends.take(owners, axis=0)
            ends[:, _NETWORK] += lost
        return origins, ends

    def _possible_moves(self, rows: Integers) -> tuple[Integers, Integers, _Moves]:
        """Return for each move: the index of its row, the column of its node, and what the move does."""
        states = np.arange(len(rows))
        (own,) = self._own_table(self._all_own, rows[:, _PAST], states)
        actor_lists = self._list_actors(own, rows[:, _NETWORK], states)
        _, origins, (actors, tables) = each_item(self._actor_at, actor_lists, states)
        move_lists = self._list_moves(tables, rows[origins, actors], origins)
        owners, origins, columns = each_item(self._move_at, move_lists, origins)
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
        for place in range(counts.max() if len(counts) else 0):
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

    def _read_actors(self, own: Moves, network: int) -> tuple[int, ...]:
        return self._listed(self._model.actors(own, network << BITS))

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
        return in_its_field(difference), self._number(answers)

    def _read_reply(self, answers: Answers, node: int) -> tuple[int, ...]:
        return self._read_effect(*answers(node) or (0, None, None))

    def _read_effect(self, difference: int, remembering: Differences, sending: Differences) -> tuple[int, ...]:
        return in_its_field(difference), self._number(remembering), self._number(sending)


def _rank(node: Node) -> int:
    """Return 0 if the node is not a running leader. The newest leader has the highest rank."""
    return 1 + node.current_term if node.role is LEADER and node.status is UP else 0
