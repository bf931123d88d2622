"""Let the search explore a cluster that follows the engine's rules.

A state of the cluster is one integer, made of bit fields. The first field is the "past": the facts that the guarantees
need (see `guarantees`). The second field is the set of messages in the network. Then each node has a field. Each
different value gets a number, and the field stores only that number.
So a step only adds a number (a "difference") to the integer. We cache these differences.

For example, the fields of three nodes begin at the bits 52, 78 and 104. If n1 goes from its state number 7 to number 9,
the difference is `2 << 52`. And `state >> 52 & FIELD` reads the number of n1 again.

A message stays in the network after it has arrived, so it can arrive again. If the network has more messages than the
limit allows, the search tries each way to lose the extra ones.
"""

from __future__ import annotations

from functools import partial
from itertools import combinations
from typing import TYPE_CHECKING, Final

from raftlab.core.messages import AppendEntriesReply, InstallSnapshotReply, RequestVoteReply
from raftlab.core.model import LEADER
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.engine import Rules
from raftlab.explore.actions import Action, Change, Receive, TimeOut, possible
from raftlab.explore.guarantees import Fact, Past, Used, remember
from raftlab.explore.nodes import NodeStates, Reaction
from raftlab.explore.search import Model
from raftlab.explore.tables import Memo, Numbers, Originals, Table, cached

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Cluster
    from raftlab.explore.limits import Limits
    from raftlab.trace.query import Query

BITS: Final = 26
"""Each field of a state has this many bits. With 26 bits, few states get the same hash in Python."""
FIELD: Final = (1 << BITS) - 1
NETWORK: Final = FIELD << BITS
_REPLIES: Final = (RequestVoteReply, AppendEntriesReply, InstallSnapshotReply)

Differences = Table[int] | None
"""This function gets the value of one field, and returns the difference to add to the state. None means no change."""
Effect = tuple[int, Differences, Differences]
"""An effect has three differences to add to a state: for the nodes, for the past, and for the network."""
Answers = Table[Effect | None]
"""This function gets the sender's state, and returns the effect of the reply. None means no effect."""
Exchange = tuple[int, int, Table[tuple[int, Answers]]]
"""An exchange is one message and its reply.

The tuple has the bit positions of the sender's and the receiver's fields, and a function. The function gets the
receiver's state. It returns the difference for the receiver, and the `Answers`. One table for all pairs of states would
need much more memory.
"""
Move = tuple[Action, int, Differences, Differences, tuple[Exchange, ...]]
"""A move has an action, the three parts of its `Effect`, and the exchanges that can follow in the same step."""
Moves = Table[list[Move]]
"""This function gets the number of a node's state, and returns the moves that the node can make."""
Counts = tuple[tuple[str, int], ...]
"""These pairs say how often a run has used each limit (see `ClusterModel._counts`)."""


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
        self.pasts: Numbers[Past] = Numbers()
        self.networks: Numbers[frozenset[Receive]] = Numbers()
        self._shifts = {name: BITS * place for place, name in enumerate(self.scenario.nodes, 2)}
        self.start = self.pasts[frozenset()] + (self.networks[frozenset()] << BITS)
        self.start += sum(it << shift for it, shift in zip(self.nodes.first, self._shifts.values(), strict=True))
        # All voters are equal at the start. So we only try runs in which n1 acts first.
        self.n1_begins = reach is None  # A condition can treat the nodes differently.
        # With restarts but no commands, try n1 last: it usually leads, and a run is clearer if a follower restarts.
        self._node_order = sorted(self._shifts.values(), reverse=bool(limits.restarts and not limits.commands))
        self._only_won = limits.elections == "won"
        self._texts: Memo[Receive, str] = Memo(repr)
        self._remembering: Memo[tuple[Fact, ...], Table[int]] = Memo(
            lambda facts: cached(partial(self._remember, facts))
        )
        self._sending: Memo[tuple[Receive, ...], Table[int]] = Memo(lambda sent: cached(partial(self._send, sent)))
        self._exchanges: Memo[Receive, Exchange] = Memo(
            lambda it: (self._shifts[it.sender], self._shifts[it.node], cached(partial(self._deliver, it)))
        )
        self._answering: Memo[tuple[str, tuple[Receive, ...], tuple[Fact, ...]], Answers] = Memo(
            lambda key: cached(partial(self._answer, *key))
        )
        self._differences: Originals[int] = Originals()
        self._arrivals: Memo[Receive, tuple[int, Moves]] = Memo(
            lambda it: (self._shifts[it.node], cached(partial(self._moves_for, [it], ())))
        )
        self._own_by_counts: Memo[Counts, Moves] = Memo(lambda counts: cached(partial(self._own_moves, counts)))
        self.own: Table[Moves] = cached(lambda past: self._own_by_counts[self._counts(past)])
        self._on_the_way: Memo[int, list[tuple[int, Moves]]] = Memo(
            lambda network: [self._arrivals[it] for it in self._messages(network)]
        )
        self.losses = cached(self._lose)

    def successors(self, state: int) -> list[int]:
        """Return the state after each possible step."""
        reached: list[int] = []
        for action, difference, remembering, sending, exchanges in self._moves(state):
            if remembering is not None:
                difference += remembering(state & FIELD)
            if sending is not None:
                difference += sending(state & NETWORK)
            # If nothing changes, we reuse the object `state`, because `expand` can skip it quickly.
            begun = state + difference if difference else state
            if not exchanges:
                reached.append(begun)
                continue
            ends = [begun]
            for sender, receiver, deliveries in exchanges:  # Try both cases: the message arrives, or it is lost.
                for end in ends.copy():
                    received, answers = deliveries(end >> receiver & FIELD)
                    effect = answers(end >> sender & FIELD)
                    if effect is not None:
                        difference, remembering, sending = effect
                        if remembering is not None:
                            difference += remembering(end & FIELD)
                        if sending is not None:
                            difference += sending(end & NETWORK)
                        ends.append(end + received + difference)
                    elif received:
                        ends.append(end + received)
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
        past = self.pasts.key[state & FIELD]
        return past if type(past) is str else None

    def cluster(self, state: int) -> Cluster:
        """Return a state as a `Cluster`. Don't change the result. It is valid only until the next method call."""
        return self.nodes.cluster([state >> shift & FIELD for shift in self._shifts.values()])

    def after(self, state: int, action: Action) -> tuple[int, tuple[Receive, ...]]:
        """Return the state after one action, and the messages that the node sends.

        The state doesn't include these messages.
        """
        shift, past = self._shifts[action.node], state & FIELD
        number = state >> shift & FIELD
        reaction = self._react(number, action, self._counts(past))
        return state + ((reaction.node - number) << shift) + self._remember(reaction.facts, past), reaction.sent

    def actions(self, state: int, successor: int) -> list[Action]:
        """Return the actions that lead from `state` to `successor`. All requests come before the replies."""
        needed = set(self._messages(successor & NETWORK)).difference(self._messages(state & NETWORK))
        for first, _, _, _, exchanges in self._moves(state):
            begun, requests = self.after(state, first)
            for size in range(len(exchanges) + 1):
                for chosen in combinations(requests, size):
                    end, sent, actions = begun, set(requests), [first]
                    for request in chosen:
                        for action in (request, *_replies(request.sender, self.after(end, request)[1])):
                            end, more = self.after(end, action)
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
        return [*self._on_the_way[network], *((shift, own) for shift in self._node_order)]

    def _moves(self, state: int) -> list[Move]:
        moves: list[Move] = []
        if self.limits.messages:
            for shift, arrivals in self._on_the_way[state & NETWORK]:
                moves += arrivals(state >> shift & FIELD)
        own = self.own(state & FIELD)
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
        return [state + loss for state in states for loss in self.losses(state & NETWORK)]

    def _led_by(self, name: str, states: list[int]) -> list[int]:
        shift, nodes = self._shifts[name], self.nodes.nodes
        return [state for state in states if nodes[state >> shift & FIELD].role is LEADER]

    # -- methods that compute the values in the caches ------------------------------------------------------------

    def _own_moves(self, counts: Counts, number: int) -> list[Move]:
        step = self.nodes.enter(self.nodes.nodes[number])
        return self._moves_for(possible(step, self.limits, dict(counts)), counts, number)

    def _moves_for(self, actions: list[Action], counts: Counts, number: int) -> list[Move]:
        moves: list[Move] = []
        for action in actions:
            if self.nodes.reactions[number, action] != (number, (), ()):  # Skip an action that changes nothing.
                new, sent, facts = self._react(number, action, counts)
                exchanges = tuple([self._exchanges[it] for it in sent]) if self.limits.step == "round" else ()
                difference = (new - number) << self._shifts[action.node]
                moves.append((action, *self._effect(difference, facts, sent), exchanges))
        return moves

    def _react(self, number: int, action: Action, counts: Counts) -> Reaction:
        reaction = self.nodes.reactions[number, action]
        if not action.limit:
            return reaction
        used = Used(action.limit, dict(counts).get(action.limit, 0) + 1)
        return Reaction(reaction.node, reaction.sent, (*reaction.facts, used))

    def _deliver(self, request: Receive, receiver: int) -> tuple[int, Answers]:
        """Return the difference for a request's receiver, which is in the state `receiver`, and the `Answers`."""
        new, sent, facts = self.nodes.react(receiver, request)
        difference = self._differences[(new - receiver) << self._shifts[request.node]]
        return difference, self._answering[request.sender, sent, facts]

    def _answer(self, name: str, sent: tuple[Receive, ...], facts: tuple[Fact, ...], sender: int) -> Effect | None:
        """Return the effect if the node `name`, in the state `sender`, gets the replies among the messages `sent`.

        `sent` and `facts` come from the receiver of the request. The effect includes them.
        """
        new = sender
        for answer in _replies(name, sent):
            new, more_sent, more_facts = self.nodes.reactions[new, answer]
            sent, facts = sent + more_sent, facts + more_facts
        effect = self._effect((new - sender) << self._shifts[name], facts, sent)
        return None if effect == (0, None, None) else effect

    def _effect(self, difference: int, facts: tuple[Fact, ...], sent: tuple[Receive, ...]) -> Effect:
        sending = self._sending[sent] if sent and self.limits.messages else None
        return self._differences[difference], self._remembering[facts] if facts else None, sending

    def _remember(self, facts: tuple[Fact, ...], past: int) -> int:
        return self.pasts[remember(self.pasts.key[past], facts)] - past

    def _send(self, sent: tuple[Receive, ...], network: int) -> int:
        return (self.networks[self.networks.key[network >> BITS].union(sent)] << BITS) - network

    def _lose(self, network: int) -> list[int]:
        """Return a difference for each way to keep only as many messages as the limit allows."""
        messages = self._messages(network)
        choices = combinations(messages, min(len(messages), self.limits.messages))
        return [(self.networks[frozenset(kept)] << BITS) - network for kept in choices]

    def _messages(self, network: int) -> list[Receive]:
        """Return the messages in the network, in an order that is the same in every process."""
        return sorted(self.networks.key[network >> BITS], key=self._texts.__getitem__)

    def _counts(self, past: int) -> Counts:
        """Return sorted pairs such as ("restarts", 2). The last pair for a limit says how often the run has used it."""
        return tuple(sorted((it.limit, it.number) for it in self.pasts.key[past] if type(it) is Used))


def _replies(sender: str, sent: tuple[Receive, ...]) -> list[Receive]:
    return [it for it in sent if it.node == sender and isinstance(it.message, _REPLIES)]
