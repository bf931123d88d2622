"""Define the steps and the outcome of a case. The simulation and the real etcd share this code."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple

from msgspec import Struct

from raftlab.core.events import BecameLeader, Event, SnapshotInstalled

SNAPSHOT_COUNT: Final = 500


class State(NamedTuple):
    """What a running node says about itself."""

    term: int
    leads: bool
    follows: bool
    applied: int


class SideOutcome(Struct, frozen=True):
    """The result of a case. Nodes are named by the letters A to D.

    `leaders` maps each term to its leader. `answers` maps each key to what its client knows: "ok", "refused" or
    "unknown". `keys` lists the keys on each running node. `snapshots` lists the nodes that installed a snapshot.
    """

    leaders: dict[int, str]
    answers: dict[str, str]
    keys: dict[str, list[str]]
    voters: list[str]
    snapshots: list[str]


class Side(ABC):
    """A simulated or real cluster that plays a case. Each step of the case calls the method with the same name.

    A subclass must add these methods: crash, restart, pause, resume, cut, heal, add, promote, remove, transfer, fill.
    """

    def __init__(self) -> None:
        self.names = {"A": "n1", "B": "n2", "C": "n3", "D": "n4"}
        self.answers: dict[str, str] = {}

    def play(self, steps: Sequence[str]) -> SideOutcome:
        """Do the steps, wait until all nodes agree, and return the outcome."""
        for step in ("elect A B C", "settle", *steps, "settle"):  # not translated
            method, *words = step.split()
            getattr(self, method)(*(self.names.get(word, word) for word in words))
        letters, events = {name: letter for letter, name in self.names.items()}, list(self.events())
        running = sorted(self.running(), key=letters.__getitem__)
        return SideOutcome(
            dict(sorted((it.term, letters[it.node]) for it in events if isinstance(it, BecameLeader) and it.node)),
            self.answers,
            {letters[name]: [key for key in self.answers if self.has(name, key)] for name in running},
            sorted(letters[name] for name in self.voters()),
            sorted({letters[it.node] for it in events if isinstance(it, SnapshotInstalled) and it.node}),
        )

    def elect(self, first: str, *others: str) -> None:
        """Wait until one of these nodes is the leader.

        The winner then swaps letters with `first`. So later steps can always call the leader `first`.
        """
        winners: list[str] = []

        def is_elected() -> bool:
            winners.extend(name for name in (first, *others) if self.state(name).leads)
            return bool(winners)

        self.wait(is_elected)
        swapped = {first: winners[0], winners[0]: first}
        self.names = {letter: swapped.get(name, name) for letter, name in self.names.items()}

    def settle(self) -> None:
        """Wait until all running nodes are in the leader's term and have applied its whole log."""

        def agree() -> bool:
            states = {name: self.state(name) for name in self.running()}
            goals = {(it.term, self.last_index(name)) for name, it in states.items() if it.leads}
            return len(goals) == 1 and goals == {(it.term, it.applied) for it in states.values()}

        self.wait(agree)

    def write(self, node: str, key: str) -> None:
        """Write a key, and wait for the answer."""
        self.answers[key] = self.put(node, key, 30)

    def attempt(self, node: str, key: str) -> None:
        """Write a key, but give up after one second."""
        self.answers[key] = self.put(node, key, 1)

    def await_step_down(self, node: str) -> None:
        self.wait(lambda: not self.state(node).leads)

    def await_election(self, node: str) -> None:
        self.wait(lambda: not self.state(node).follows)

    def await_highest_term(self, node: str) -> None:
        self.wait(lambda: all(self.state(it).term < self.state(node).term for it in self.running() if it != node))

    @abstractmethod
    def wait(self, condition: Callable[[], bool]) -> None:
        """Let time pass until the condition is true."""

    @abstractmethod
    def put(self, node: str, key: str, timeout_s: int) -> str:
        """Write a key through `node`, and return "ok", "refused" or "unknown"."""

    @abstractmethod
    def running(self) -> list[str]: ...

    @abstractmethod
    def state(self, node: str) -> State: ...

    @abstractmethod
    def last_index(self, leader: str) -> int: ...

    @abstractmethod
    def has(self, node: str, key: str) -> bool: ...

    @abstractmethod
    def voters(self) -> Sequence[str]: ...

    @abstractmethod
    def events(self) -> Iterable[Event]: ...
