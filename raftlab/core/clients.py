"""The clients of a simulated cluster, and their requests (dissertation 6)."""

from __future__ import annotations

from msgspec import Struct


class Workload(Struct, frozen=True):
    """A client that sends a request every `every_us` microseconds.

    In `text`, `{n}` stands for the number of the request: 1, 2, 3, and so on.
    If `reads` is "linearizable" or "serializable", the client reads the key `text` instead of writing.
    The requests go to `node`, or to the leader if `node` is None.

    If `retry_us` is set, the client has a session and sends one request at a time (dissertation 6.3). The client
    follows a redirect to the leader. If no answer comes within `retry_us`, the client asks again.
    """

    every_us: int
    text: str = "x={n}"
    start_us: int = 0
    client: str = "c1"
    reads: str | None = None
    retry_us: int | None = None
    node: str | None = None


class Request(Struct, frozen=True, gc=False):
    """A request that has no answer yet.

    `asked` is the node that the client chose when it last sent the request. A redirect doesn't change `asked`. The
    client repeats the request after `retry_us`, or never if `retry_us` is None.
    """

    sequence: int
    text: str
    reads: str | None = None
    retry_us: int | None = None
    asked: str | None = None


class Client(Struct, frozen=True, gc=False):
    """The state of a client.

    `sequence` is the number of its latest request. `outstanding` has its unanswered requests.
    """

    sequence: int = 0
    outstanding: tuple[Request, ...] = ()
    retry_due_us: int | None = None
    workload: Workload | None = None
    next_due_us: int | None = None

    @property
    def waits_in_session(self) -> bool:
        """Whether the client has a request that it will repeat until an answer comes."""
        return any(request.retry_us is not None for request in self.outstanding)
