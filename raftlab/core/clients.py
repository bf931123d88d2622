"""Clients: how they send requests, and which answers they wait for (dissertation 6)."""

from __future__ import annotations

from msgspec import Struct


class Workload(Struct, frozen=True):
    """A client that sends requests at a steady pace. `{n}` in `text` is the number of the request, from 1.

    With `reads` ("linearizable" or "serializable"), it reads the key `text` instead of writing. With `retry_us`, it
    opens a session, sends one request at a time, follows hints to the leader, and repeats a request that gets no answer
    within `retry_us` (dissertation 6.3). It sends its requests to `node` (None: to the leader).
    """

    every_us: int
    text: str = "x={n}"
    start_us: int = 0
    client: str = "c1"
    reads: str | None = None
    retry_us: int | None = None
    node: str | None = None


class Request(Struct, frozen=True, gc=False):
    """A request without an answer, and the node that the client chose last without a hint (`asked`).

    The client repeats the request after `retry_us` (None: never).
    """

    sequence: int
    text: str
    reads: str | None = None
    retry_us: int | None = None
    asked: str | None = None


class Client(Struct, frozen=True, gc=False):
    """The state of a client: its number of requests, its unanswered requests, and the times of its next attempts."""

    sequence: int = 0
    outstanding: tuple[Request, ...] = ()
    retry_due_us: int | None = None
    workload: Workload | None = None
    next_due_us: int | None = None
