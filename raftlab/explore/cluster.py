"""Let the search explore a cluster that follows the engine's rules.

A state is one integer (see `fields`). A step adds differences to this integer, and `moves` has tables of them.

A message stays in the network after it has arrived, so it can arrive again. If the network has more messages than the
limit allows, the search tries each way to lose the extra ones.
"""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING

from raftlab.core.model import LEADER
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.engine import Rules
from raftlab.explore.actions import Action, Change, TimeOut
from raftlab.explore.fields import BITS, FIELD, NETWORK
from raftlab.explore.guarantees import Broken
from raftlab.explore.moves import Move, Moves, MoveTables, replies
from raftlab.explore.nodes import NodeStates
from raftlab.explore.search import Model

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Cluster
    from raftlab.explore.limits import Limits
    from raftlab.trace.query import Query


class ClusterModel(Model):
    """The states and steps of a cluster within limits (see search.Model).

    If the condition `reach` is given, the search looks for a state that meets it. `broken` then reports that state.
    `rules` replaces the rules that `off` would choose.
    """

    def __init__(
        self,
        off: tuple[str, ...],
        limits: Limits,
        guarantees: Collection[str] = GUARANTEES,
        reach: Query | None = None,
        rules: Rules | None = None,
    ) -> None:
        self.limits, self.scenario, self.reach = limits, limits.scenario(off), reach
        self.rules = rules or Rules(off)
        can_break = {"Linearizable Read": limits.reads, "At Most Once": limits.retries}
        checked = {name for name in guarantees if can_break.get(name, True)}
        # In each term, a leader can add an empty entry, and the entries that end joint configurations.
        entries = limits.commands + limits.retries + max(1, limits.terms) * (1 + limits.changes) + limits.changes
        needs_flow = bool(reach or limits.messages or limits.window or limits.snapshots)
        self.nodes = NodeStates(
            self.scenario,
            self.rules,
            checked,
            with_leader=reach is not None,
            with_flow=needs_flow,
            longest_log=2 * entries,
        )
        self._shifts = {name: BITS * place for place, name in enumerate(self.scenario.nodes, 2)}
        self.tables = MoveTables(self.nodes, limits, self._shifts)
        self.start = self.tables.pasts[frozenset()] + (self.tables.networks[frozenset()] << BITS)
        self.start += sum(it << shift for it, shift in zip(self.nodes.first, self._shifts.values(), strict=True))
        # All voters are equal at the start. So we only try runs in which n1 acts first.
        self.n1_begins = reach is None  # A condition can treat the nodes differently.
        # With restarts but no commands, try n1 last: it usually leads, and a run is clearer if a follower restarts.
        self._node_order = sorted(self._shifts.values(), reverse=bool(limits.restarts and not limits.commands))
        self._only_won = limits.elections == "won"

    def successors(self, state: int) -> list[int]:
        """Return the state after each possible step.

        A step is one move of a node. Each request of the move can then get lost, or arrive and get its reply.
        So a heartbeat to two followers gives up to four states. For speed, this loop applies each `Effect` itself.
        """
        reached: list[int] = []
        for action, difference, remembering, sending, exchanges in self._moves(state):
            # First, the node acts.
            if remembering is not None:
                difference += remembering(state & FIELD)
            if sending is not None:
                difference += sending(state & NETWORK)
            # If nothing changes, we reuse the object `state`, because `expand` can skip it quickly.
            begun = state + difference if difference else state
            if not exchanges:
                reached.append(begun)
                continue
            # Then, for each request, we keep all `ends` (it is lost), and add a copy of each one (it arrives).
            ends = [begun]
            for sender_shift, receiver_shift, deliveries in exchanges:
                for end in ends.copy():
                    receiver_difference, answers = deliveries(end >> receiver_shift & FIELD)
                    effect = answers(end >> sender_shift & FIELD)
                    if effect is not None:
                        difference, remembering, sending = effect
                        if remembering is not None:
                            difference += remembering(end & FIELD)
                        if sending is not None:
                            difference += sending(end & NETWORK)
                        ends.append(end + receiver_difference + difference)
                    elif receiver_difference:
                        ends.append(end + receiver_difference)
            if self._only_won and self.must_win(action):
                ends = self._led_by(action.node, ends)
            reached += ends
        return self._with_losses(reached) if self.limits.messages else reached

    def broken(self, state: int) -> str | None:
        """Return the name of the guarantee that is broken in this state, or None.

        With `reach`, return the text of the condition if this state meets it.
        """
        if self.reach is not None:
            return self.reach.text if self.reach.holds(self.cluster(state)) else None
        past = self.tables.pasts.key[state & FIELD]
        return past.guarantee if type(past) is Broken else None

    def cluster(self, state: int) -> Cluster:
        """Return a state as a `Cluster`. Don't change the result. It is valid only until the next method call."""
        return self.nodes.cluster([state >> shift & FIELD for shift in self._shifts.values()])

    def actions(self, state: int, successor: int) -> list[Action]:
        """Return the actions that lead from `state` to `successor`. All requests come before the replies."""
        needed = set(self.tables.messages(successor & NETWORK)).difference(self.tables.messages(state & NETWORK))
        for first, _, _, _, exchanges in self._moves(state):
            begun, requests = self.tables.after(state, first)
            for size in range(len(exchanges) + 1):
                for chosen in combinations(requests, size):
                    end, sent, actions = begun, set(requests), [first]
                    for request in chosen:
                        for action in (request, *replies(request.sender, self.tables.after(end, request)[1])):
                            end, more = self.tables.after(end, action)
                            sent.update(more)
                            actions.append(action)
                    differs_only_in_network = (end | NETWORK) == (successor | NETWORK)
                    if differs_only_in_network and needed <= sent:
                        return [first, *chosen, *(it for it in actions[1:] if it.node == first.node)]
        raise AssertionError("no step leads to this state")

    def must_win(self, action: Action) -> bool:
        """Return whether the limits allow this action only if it makes its node the leader."""
        return self._only_won and type(action) is TimeOut and action.timer == "election"

    def actors(self, own: Moves, network: int) -> list[tuple[int, Moves]]:
        """Return each table that `_moves` reads, with the bit position of the node that can make these moves."""
        return [*self.tables.arrivals(network), *((shift, own) for shift in self._node_order)]

    def _moves(self, state: int) -> list[Move]:
        moves: list[Move] = []
        if self.limits.messages:
            for shift, arrivals in self.tables.arrivals(state & NETWORK):
                moves += arrivals(state >> shift & FIELD)
        own = self.tables.own(state & FIELD)
        if state == self.start and self.n1_begins:
            return own(self.nodes.first[0])[:1]  # This move is n1's election timeout, if the limits allow it.
        for shift in self._node_order:
            moves += own(state >> shift & FIELD)
        return self._without_changes_at_old_leaders(state, moves) if self.limits.changes else moves

    def _without_changes_at_old_leaders(self, state: int, moves: list[Move]) -> list[Move]:
        if any(type(move[0]) is Change for move in moves):
            # In a replay, a membership change always goes to the newest leader.
            newest = self.cluster(state).leaders()[0].name
            return [move for move in moves if type(move[0]) is not Change or move[0].node == newest]
        return moves

    def _with_losses(self, states: list[int]) -> list[int]:
        losses = self.tables.losses
        return [state + loss for state in states for loss in losses(state & NETWORK)]

    def _led_by(self, name: str, states: list[int]) -> list[int]:
        shift, nodes = self._shifts[name], self.nodes.nodes
        return [state for state in states if nodes[state >> shift & FIELD].role is LEADER]
