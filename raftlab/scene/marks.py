"""Say which parts of a picture are marked. A beat chooses the marks, and a picture shows them."""

from __future__ import annotations

from msgspec import Struct


class Marks(Struct, frozen=True):
    """The parts of a picture that the reader should look at.

    Attributes:
        commands: All entries and tickets with these commands get a red frame.
        entries: Each pair is a node and an index. Only this node's entry gets a red frame.
        clients: The words of these clients are red.
        compared: The last entry of each of these nodes gets a plain frame, because an election compares it.
    """

    commands: tuple[str, ...] = ()
    entries: tuple[tuple[str, int], ...] = ()
    clients: tuple[str, ...] = ()
    compared: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.commands or self.entries or self.clients or self.compared)
