"""The interface of a running cluster. A session uses it for both simulated and real clusters."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand


class Live(Protocol):
    """A source of new events, such as a simulation. The source itself adds the events to its timeline."""

    def do(self, command: AnyCommand, at_us: int) -> None:
        """Give a command to the cluster at the time `at_us`.

        Raises:
            CommandError: The command is not possible.
        """

    def run(self, until_us: int) -> None:
        """Let the cluster run until the time `until_us`."""

    def next_due_us(self) -> int | None:
        """Return the time of the next planned event, or None if no event is planned."""
