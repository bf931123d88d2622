"""Compute what each action adds to a state (see `fields`), and cache the result.

A "table" is a cached function of one field of a state. A field has far fewer values than there are states, so the
search runs Raft's rules only rarely. If a result depends on two fields, the first table returns a second table.

The types below are plain tuples, because Python unpacks a NamedTuple more slowly.
"""

from __future__ import annotations

from functools import partial
from itertools import combinations
from typing import TYPE_CHECKING, Final

from raftlab.core.messages import AppendEntriesReply, InstallSnapshotReply, RequestVoteReply
from raftlab.explore.actions import Action, Receive, possible
from raftlab.explore.fields import BITS, FIELD
from raftlab.explore.guarantees import Counts, Fact, Past, Used, limits_used, remember
from raftlab.explore.nodes import NodeStates, Reaction
from raftlab.explore.tables import Memo, Numbers, Originals, Table, cached, table_per_key

if TYPE_CHECKING:
    from raftlab.explore.limits import Limits

_REPLIES: Final = (RequestVoteReply, AppendEntriesReply, InstallSnapshotReply)

Differences = Table[int] | None
"""This table gets the value of one field, and returns the difference to add to the state. None means no change."""
Effect = tuple[int, Differences, Differences]
"""An effect has three differences to add to a state: for the nodes, for the past, and for the network."""
Answers = Table[Effect | None]
"""This table gets the sender's state, and returns the effect of the reply. None means no effect."""
Exchange = tuple[int, int, Table[tuple[int, Answers]]]
"""An exchange is one message and its reply.

The tuple has the bit positions of the sender's and the receiver's fields, and a table. The table gets the
receiver's state. It returns the difference for the receiver, and the `Answers`. One table for all pairs of states would
need much more memory.
"""
Move = tuple[Action, int, Differences, Differences, tuple[Exchange, ...]]
"""A move has an action, the three parts of its `Effect`, and the exchanges that can follow in the same step."""
Moves = Table[list[Move]]
"""This table gets the number of a node's state, and returns the moves that the node can make."""


class MoveTables:
    """The tables of one search. `shifts` has the bit position of each node's field.

    Attributes:
        own: For a past, this gives the moves that a node can make without a message, such as a timeout.
        arrivals: For a network, this gives each message's moves, with the bit position of the message's receiver.
        losses: For a network, this gives a difference for each way to lose the extra messages.
    """

    def __init__(self, nodes: NodeStates, limits: Limits, shifts: dict[str, int]) -> None:
        self._nodes, self._limits, self._shifts = nodes, limits, shifts
        self.pasts: Numbers[Past] = Numbers()
        self.networks: Numbers[frozenset[Receive]] = Numbers()
        self.own, self.arrivals, self.losses = cached(self._own), cached(self._arrivals), cached(self._losses)
        # Each of these caches keeps the results of one method below.
        self._own_move_tables = table_per_key(self._own_moves)
        self._arrival_tables = table_per_key(self._arrival_moves)
        self._exchanges = Memo(self._exchange)
        self._answer_tables = table_per_key(self._answer)
        self._remember_tables = table_per_key(self._remember)
        self._send_tables = table_per_key(self._send)
        self._texts: Memo[Receive, str] = Memo(repr)
        self._differences: Originals[int] = Originals()

    def after(self, state: int, action: Action) -> tuple[int, tuple[Receive, ...]]:
        """Return the state after one action, and the messages that the node sends.

        The state doesn't include these messages.
        """
        shift, past = self._shifts[action.node], state & FIELD
        number = state >> shift & FIELD
        reaction = self._react(number, action, limits_used(self.pasts.key[past]))
        return state + ((reaction.node - number) << shift) + self._remember(reaction.facts, past), reaction.sent

    def messages(self, network: int) -> list[Receive]:
        """Return the messages in the network, in an order that is the same in every process."""
        return sorted(self.networks.key[network >> BITS], key=self._texts.__getitem__)

    def _own(self, past: int) -> Moves:
        return self._own_move_tables[limits_used(self.pasts.key[past])]

    def _arrivals(self, network: int) -> list[tuple[int, Moves]]:
        return [(self._shifts[it.node], self._arrival_tables[it]) for it in self.messages(network)]

    def _arrival_moves(self, message: Receive, number: int) -> list[Move]:
        return self._moves_for([message], (), number)

    def _own_moves(self, counts: Counts, number: int) -> list[Move]:
        step = self._nodes.enter(self._nodes.nodes[number])
        return self._moves_for(possible(step, self._limits, dict(counts)), counts, number)

    def _moves_for(self, actions: list[Action], counts: Counts, number: int) -> list[Move]:
        moves: list[Move] = []
        for action in actions:
            if self._nodes.reactions[number, action] != (number, (), ()):  # Skip an action that changes nothing.
                new, sent, facts = self._react(number, action, counts)
                exchanges = tuple([self._exchanges[it] for it in sent]) if self._limits.step == "round" else ()
                difference = (new - number) << self._shifts[action.node]
                moves.append((action, *self._effect(difference, facts, sent), exchanges))
        return moves

    def _react(self, number: int, action: Action, counts: Counts) -> Reaction:
        reaction = self._nodes.reactions[number, action]
        if not action.limit:
            return reaction
        used = Used(action.limit, dict(counts).get(action.limit, 0) + 1)
        return Reaction(reaction.node, reaction.sent, (*reaction.facts, used))

    def _exchange(self, request: Receive) -> Exchange:
        return self._shifts[request.sender], self._shifts[request.node], cached(partial(self._deliver, request))

    def _deliver(self, request: Receive, receiver: int) -> tuple[int, Answers]:
        """Return the difference for a request's receiver, which is in the state `receiver`, and the `Answers`."""
        new, sent, facts = self._nodes.react(receiver, request)
        difference = self._differences[(new - receiver) << self._shifts[request.node]]
        return difference, self._answer_tables[request.sender, sent, facts]

    def _answer(self, delivered: tuple[str, tuple[Receive, ...], tuple[Fact, ...]], sender: int) -> Effect | None:
        """Return the effect if a request's sender, which is in the state `sender`, gets the replies.

        `delivered` has the sender's name, and the messages and facts from the receiver. The effect includes them.
        """
        name, sent, facts = delivered
        new = sender
        for answer in replies(name, sent):
            new, more_sent, more_facts = self._nodes.reactions[new, answer]
            sent, facts = sent + more_sent, facts + more_facts
        effect = self._effect((new - sender) << self._shifts[name], facts, sent)
        return None if effect == (0, None, None) else effect

    def _effect(self, difference: int, facts: tuple[Fact, ...], sent: tuple[Receive, ...]) -> Effect:
        sending = self._send_tables[sent] if sent and self._limits.messages else None
        return self._differences[difference], self._remember_tables[facts] if facts else None, sending

    def _remember(self, facts: tuple[Fact, ...], past: int) -> int:
        return self.pasts[remember(self.pasts.key[past], facts)] - past

    def _send(self, sent: tuple[Receive, ...], network: int) -> int:
        return (self.networks[self.networks.key[network >> BITS].union(sent)] << BITS) - network

    def _losses(self, network: int) -> list[int]:
        messages = self.messages(network)
        choices = combinations(messages, min(len(messages), self._limits.messages))
        return [(self.networks[frozenset(kept)] << BITS) - network for kept in choices]


def replies(sender: str, sent: tuple[Receive, ...]) -> list[Receive]:
    """Return the messages in `sent` that are replies to the node `sender`."""
    return [it for it in sent if it.node == sender and isinstance(it.message, _REPLIES)]
