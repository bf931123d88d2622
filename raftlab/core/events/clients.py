"""The events for the requests of clients, and for the answers (dissertation 6)."""

from __future__ import annotations

from typing import Literal

from msgspec.structs import replace

from raftlab.core.events.base import NOISE, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Client, Cluster, Node, PendingRead, Request, Watch
from raftlab.core.node_parts import CONFIRMED

_MOST_OUTSTANDING = 64
"""The state keeps at most this many unanswered requests of a client, to limit its size."""


class ClientAsked(Event, frozen=True, gc=False):
    """A client asks `node` to run the command `text`, or to read the key `text`.

    If `node` is None, the client has found no node to ask. `reads` is "linearizable" or "serializable" for a read, and
    None for a command. A repeated request keeps its `sequence` number.

    The client asks again after `retry_us`, or never if `retry_us` is None. `next_due_us` is the time of the workload's
    next request. After a redirect to `node`, `sent_by` is the node that the client asked first.
    """

    weight = NORMAL
    needs_node = False

    client: str
    sequence: int
    text: str
    next_due_us: int | None = None
    reads: str | None = None
    retry_us: int | None = None
    sent_by: str | None = None

    def evolve(self, cluster: Cluster) -> None:
        client = cluster.clients.get(self.client) or Client()
        request = Request(self.sequence, self.text, self.reads, self.retry_us, self.sent_by or self.node)
        others = client.outstanding
        if self.sequence <= client.sequence:  # A repeated request replaces the earlier one.
            others = tuple([it for it in others if it.sequence != self.sequence])
        if len(others) >= _MOST_OUTSTANDING:  # Forget the oldest request that no retry needs.
            oldest = next((place for place, it in enumerate(others) if it.retry_us is None), 0)
            others = others[:oldest] + others[oldest + 1 :]
        cluster.clients[self.client] = Client(
            max(client.sequence, self.sequence),
            (*others, request),
            client.retry_due_us,
            client.workload,
            client.next_due_us if self.next_due_us is None else self.next_due_us,
        )

    @property
    def starts_step(self) -> bool:
        return self.cause is None


class RequestAccepted(Event, frozen=True, gc=False):
    """A leader has stored a client's command in its log. It answers after applying the entry (5.3)."""

    section = "5.3"

    index: int
    client: str
    sequence: int

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].waiting[self.index] = (self.client, self.sequence)


class RequestIgnored(Event, frozen=True, gc=False):
    """A node ignores a command or a read (`is_read`) that `sender` has forwarded. The node sends no answer.

    `reason` is one of these words:
    - "leader": This node isn't the leader.
    - "transferring": The leader is transferring its leadership.
    - "term": The message has an old term.
    """

    weight = NORMAL

    sender: str
    reason: str
    is_read: bool = False


class ClientAnswered(Event, frozen=True, gc=False):
    """A client gets an answer. `answer` is the result of the state machine. If `get` finds no key, `missing` names it.

    `outcome` is one of these words:
    - "ok": The command was applied.
    - "refused": This node isn't the leader. `leader` names the leader, if the node knows it.
    - "unknown": The node stopped leading, and doesn't know if the command will be committed.
    - "nobody": The client found no leader, or it asked a node that isn't running.
    - "too large": The command is larger than `max_request_bytes`.
    - "transferring": The leader is transferring its leadership.

    For `del` and `lease revoke`, the answer is the number of deleted keys. `deleted` then has this number, too.
    A session keeps only its newest answer. For a repeated older request, the answer is lost and `forgotten` is set.
    `result` is the outcome of the applied entry, such as "else" or "error" (see `core.store.Result`).
    A repeated request gets the same `result` and `answer` as the first time.
    """

    needs_node = False

    client: str
    sequence: int
    outcome: str
    index: int = 0
    leader: str | None = None
    answer: str | None = None
    missing: str | None = None
    deleted: int | None = None
    forgotten: bool = False
    result: str = "ok"

    @property
    def meaning(self) -> Literal["error", "else", "forgotten", "deleted", "missing", "value", "done"]:
        """What the answer tells the client if `outcome` is "ok"."""
        if self.result == "error":
            return "error"
        if self.result == "else":
            return "else"
        if self.forgotten:
            return "forgotten"
        if self.deleted is not None:
            return "deleted"
        if self.missing:
            return "missing"
        return "done" if self.answer is None else "value"

    def evolve(self, cluster: Cluster) -> None:
        is_final = self.outcome in ("ok", "too large")  # not translated
        _forget_request(cluster, self.client, self.sequence, is_final=is_final)
        if self.index and self.node is not None:
            cluster.nodes[self.node].waiting.pop(self.index, None)


class RetryScheduled(Event, frozen=True, gc=False):
    """A client will ask again at `due_us`, unless it has an answer by then (dissertation 6.3)."""

    weight = NOISE
    needs_node = False
    section = "dissertation 6.3"

    client: str
    due_us: int

    def evolve(self, cluster: Cluster) -> None:
        client = cluster.clients.get(self.client) or Client()
        cluster.clients[self.client] = replace(client, retry_due_us=self.due_us)


class RetryDue(Event, frozen=True, gc=False):
    """A client has waited long enough and asks again."""

    weight = NORMAL
    needs_node = False
    section = "dissertation 6.3"
    starts_step = True

    client: str

    def evolve(self, cluster: Cluster) -> None:
        client = cluster.clients[self.client]
        cluster.clients[self.client] = replace(client, retry_due_us=None)


class TurnSkipped(Event, frozen=True, gc=False):
    """A client with a session skips a request, because it still waits for an answer.

    Such a client sends one request at a time (dissertation 6.3). `next_due_us` is the time of its next request.
    """

    weight = NOISE
    needs_node = False
    section = "dissertation 6.3"
    starts_step = True

    client: str
    next_due_us: int

    def evolve(self, cluster: Cluster) -> None:
        client = cluster.clients[self.client]
        cluster.clients[self.client] = replace(client, next_due_us=self.next_due_us)


class ReadStarted(Event, frozen=True, gc=False):
    """A node accepts a read.

    Before the node answers, the leader must prove that it still leads. The node must also apply all entries up to
    `read_index` (dissertation 6.4).

    The leader must prove that it led at `since_us`, a time on its own clock. If a follower has forwarded the read,
    `origin` names this follower. `context` is the ID of the read.

    `has_lease` says whether the leader's read lease is valid. It is None if the leader doesn't rely on a lease.
    `after_transfer` is set if a leadership transfer in this term has ended the lease.
    """

    weight = NORMAL
    section = "dissertation 6.4"

    context: str
    key: str = ""
    client: str = ""
    sequence: int = 0
    read_index: int = UNKNOWN
    since_us: int = 0
    origin: str | None = None
    has_lease: bool | None = None
    after_transfer: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        read = PendingRead(
            self.key, self.client, self.sequence, self.read_index, self.since_us, self.origin, self.at_us
        )
        node.reads = {**node.reads, self.context: read}


class ReadConfirmed(Event, frozen=True, gc=False):
    """The leader has proved that it still led when the read arrived.

    So the node can answer after it has applied all entries up to `read_index` (dissertation 6.4).
    """

    section = "dissertation 6.4"

    context: str
    read_index: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        read = node.reads.get(self.context)
        if read is not None:
            confirmed = PendingRead(read.key, read.client, read.sequence, self.read_index, CONFIRMED, read.origin)
            node.reads = {**node.reads, self.context: confirmed}


class ReadForwarded(Event, frozen=True, gc=False):
    """A leader tells a follower which entries the follower must apply before answering a read (dissertation 6.4)."""

    section = "dissertation 6.4"

    context: str

    def evolve(self, cluster: Cluster) -> None:
        _forget_read(cluster.nodes[self.node], self.context)


class ReadAbandoned(Event, frozen=True, gc=False):
    """A node stops handling a read request, because its term or its role has changed (dissertation 6.4)."""

    weight = NORMAL
    section = "dissertation 6.4"

    context: str

    def evolve(self, cluster: Cluster) -> None:
        _forget_read(cluster.nodes[self.node], self.context)


class ReadAnswered(Event, frozen=True, gc=False):
    """A client gets the value of a key. `revision` is the revision of the node's store at this moment."""

    weight = NORMAL
    section = "dissertation 6.4"

    context: str
    key: str = ""
    value: str | None = None
    client: str = ""
    sequence: int = 0
    consistency: str = "linearizable"
    revision: int = 0

    def evolve(self, cluster: Cluster) -> None:
        _forget_read(cluster.nodes[self.node], self.context)
        _forget_request(cluster, self.client, self.sequence, is_final=True)


class WatchStarted(Event, frozen=True, gc=False):
    """A client starts to watch a key on `node`, as in etcd. A key such as `a*` means all keys that begin with `a`."""

    weight = NORMAL
    section = "etcd"

    watch: str
    key: str
    client: str

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.watches = {**node.watches, self.watch: Watch(self.key, self.client)}


class WatchNotified(Event, frozen=True, gc=False):
    """A node tells a client that a watched key has changed. If `value` is None, the key was deleted."""

    section = "etcd"
    default_rule = "notify_watches"

    watch: str
    client: str
    key: str
    value: str | None
    revision: int


class LeaseRenewed(Event, frozen=True, gc=False):
    """A leader sets the end of an etcd lease to `due_us`, a time on its own clock.

    If `due_us` is None, the node no longer tracks when the lease ends.
    """

    section = "etcd"

    lease: str
    due_us: int | None

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        leases = {name: due for name, due in node.leases.items() if name != self.lease}
        node.leases = leases if self.due_us is None else {**leases, self.lease: self.due_us}


class LeaseExpired(Event, frozen=True, gc=False):
    """An etcd lease runs out on the leader's clock. The lease's keys stay until an entry deletes them."""

    section = "etcd"

    lease: str

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.leases = {name: due for name, due in node.leases.items() if name != self.lease}


def _forget_read(node: Node, context: str) -> None:
    if context in node.reads:
        node.reads = {it: read for it, read in node.reads.items() if it != context}


def _forget_request(cluster: Cluster, name: str, sequence: int, *, is_final: bool) -> None:
    """Remove an answered request from the client's list, unless the client will ask again.

    A client with a session asks again until an answer `is_final`.
    """
    client = cluster.clients.get(name)
    if client is None:
        return
    left = tuple(
        it for it in client.outstanding if it.sequence != sequence or (it.retry_us is not None and not is_final)
    )
    if len(left) != len(client.outstanding):
        due_us = client.retry_due_us if any(it.retry_us is not None for it in left) else None
        cluster.clients[name] = replace(client, outstanding=left, retry_due_us=due_us)
