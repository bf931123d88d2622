"""A paragraph of an answer can end with a list."""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.events import Event


class Paragraph(Struct, frozen=True):
    """A text, and the items of the list below it. If the text names a line, `event` comes from this line."""

    text: str = ""
    items: tuple[str, ...] = ()
    event: Event | None = None

    @staticmethod
    def of(text: str | Paragraph) -> Paragraph:
        """Return a plain text as a paragraph without a list. A paragraph stays as it is."""
        return Paragraph(text) if isinstance(text, str) else text

    def lines(self, mark: str) -> list[str]:
        """Return the text, and then each item after `mark`, such as "•"."""
        return [self.text, *(f"{mark} {it}" for it in self.items)]
