"""Implement the steps of one node in raft.tla, the specification by Raft's authors. Comments name its actions.

This code is separate from raftlab's engine. The model checker TLC has counted the states of the specification, so we
can test our search against these counts. We leave out history variables, restarts and repeated messages. All commands
are equal, so a log stores only the term of each entry.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace


class Peer(Struct, frozen=True):
    """What a node knows about one node of the cluster. A node also has a `Peer` for itself."""

    answered: bool = False
    granted: bool = False
    next_index: int = 1
    match_index: int = 0


class Node(Struct, frozen=True):
    """The variables of one node. The names of the nodes are numbers from 0."""

    name: int
    peers: tuple[Peer, ...]
    role: str = "follower"
    term: int = 1
    voted_for: int | None = None
    log: tuple[int, ...] = ()
    commit_index: int = 0

    def term_at(self, index: int) -> int:
        """Return the term of an entry, or 0 if there is none."""
        return self.log[index - 1] if 0 < index <= len(self.log) else 0

    def with_peer(self, name: int, **changes: int) -> Node:
        """Return a copy of this node, with `changes` applied to `peers[name]`."""
        return replace(self, peers=(*self.peers[:name], replace(self.peers[name], **changes), *self.peers[name + 1 :]))


class Message(Struct, frozen=True):
    """The base class of all messages."""

    sender: int
    to: int
    term: int

    def handle(self, node: Node) -> Iterator[StepOutcome]:
        """Yield the possible results when `node` gets this message.

        The node's term must be at least the message's term.
        """
        raise NotImplementedError


class StepOutcome(NamedTuple):
    """The node after a step, the message that it sends, and the message that leaves the network."""

    node: Node
    sent: Message | None = None
    removed: Message | None = None


class RequestVote(Message, frozen=True):
    """A candidate asks for a vote. It also asks itself."""

    last_term: int
    last_index: int

    def handle(self, node: Node) -> Iterator[StepOutcome]:
        up_to_date = (self.last_term, self.last_index) >= (node.term_at(len(node.log)), len(node.log))
        granted = self.term == node.term and up_to_date and node.voted_for in (None, self.sender)
        reply = RequestVoteReply(node.name, self.sender, node.term, granted)
        yield StepOutcome(replace(node, voted_for=self.sender) if granted else node, reply, self)


class RequestVoteReply(Message, frozen=True):
    """A node votes, or refuses to vote."""

    granted: bool

    def handle(self, node: Node) -> Iterator[StepOutcome]:
        if self.term == node.term:
            node = node.with_peer(self.sender, answered=True, granted=self.granted or node.peers[self.sender].granted)
        yield StepOutcome(node, removed=self)


class AppendEntries(Message, frozen=True):
    """A leader sends at most one entry. The message stays in the network until the receiver answers."""

    previous_index: int
    previous_term: int
    entries: tuple[int, ...]
    commit_index: int

    def handle(self, node: Node) -> Iterator[StepOutcome]:
        fits = node.term_at(self.previous_index) == self.previous_term
        end = self.previous_index + len(self.entries)
        if self.term < node.term or (node.role == "follower" and not fits):
            yield StepOutcome(node, AppendEntriesReply(node.name, self.sender, node.term, False, 0), self)
        elif node.role == "candidate":
            yield StepOutcome(replace(node, role="follower"))
        elif node.role == "follower" and node.log[self.previous_index : end] == self.entries:
            reply = AppendEntriesReply(node.name, self.sender, node.term, True, end)
            yield StepOutcome(replace(node, commit_index=self.commit_index), reply, self)
        elif node.role == "follower":
            conflict = len(node.log) >= end
            yield StepOutcome(replace(node, log=node.log[:-1] if conflict else node.log + self.entries))


class AppendEntriesReply(Message, frozen=True):
    """A node confirms entries, or refuses them."""

    success: bool
    match_index: int

    def handle(self, node: Node) -> Iterator[StepOutcome]:
        if self.term == node.term and self.success:
            node = node.with_peer(self.sender, next_index=self.match_index + 1, match_index=self.match_index)
        elif self.term == node.term:
            node = node.with_peer(self.sender, next_index=max(node.peers[self.sender].next_index - 1, 1))
        yield StepOutcome(node, removed=self)


def steps(node: Node, messages: tuple[Message, ...]) -> Iterator[StepOutcome]:
    """Yield the result of each step that `node` can take. `messages` are on their way to this node."""
    if node.role == "leader":
        yield from _lead(node)
    else:  # Timeout
        peers = tuple(replace(peer, answered=False, granted=False) for peer in node.peers)
        yield StepOutcome(replace(node, role="candidate", term=node.term + 1, voted_for=None, peers=peers))
    if node.role == "candidate":
        yield from _collect_votes(node)
    for message in messages:
        if message.term > node.term:  # UpdateTerm
            yield StepOutcome(replace(node, role="follower", term=message.term, voted_for=None))
        else:
            yield from message.handle(node)
        yield StepOutcome(node, removed=message)  # DropMessage


def _collect_votes(node: Node) -> Iterator[StepOutcome]:
    last = len(node.log)
    for name, peer in enumerate(node.peers):
        if not peer.answered:
            yield StepOutcome(node, RequestVote(node.name, name, node.term, node.term_at(last), last))
    if 2 * sum(peer.granted for peer in node.peers) > len(node.peers):  # BecomeLeader
        peers = tuple(replace(peer, next_index=last + 1, match_index=0) for peer in node.peers)
        yield StepOutcome(replace(node, role="leader", peers=peers))


def _lead(node: Node) -> Iterator[StepOutcome]:
    yield StepOutcome(replace(node, log=(*node.log, node.term)))  # ClientRequest
    others = {name: peer for name, peer in enumerate(node.peers) if name != node.name}
    stored = sorted([len(node.log), *(peer.match_index for peer in others.values())], reverse=True)
    index = stored[len(stored) // 2]
    can_commit = node.term_at(index) == node.term
    yield StepOutcome(replace(node, commit_index=index) if can_commit else node)  # AdvanceCommitIndex
    for name, peer in others.items():
        previous, last = peer.next_index - 1, min(len(node.log), peer.next_index)
        content = previous, node.term_at(previous), node.log[previous:last], min(node.commit_index, last)
        yield StepOutcome(node, AppendEntries(node.name, name, node.term, *content))


def broken_between(one: Node, other: Node) -> str | None:
    """Return a guarantee that two nodes break together, or None."""
    if one.role == other.role == "leader" and one.term == other.term:
        return "Election Safety"
    for index, term in enumerate(one.log, 1):
        if other.term_at(index) == term and one.log[:index] != other.log[:index]:
            return "Log Matching"
    committed = min(one.commit_index, other.commit_index)
    return "State Machine Safety" if one.log[:committed] != other.log[:committed] else None
