"""A paragraph of an answer can end with a list."""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.events import TermAdvanced


class Paragraph(Struct, frozen=True):
    """A text, and the items of the list below it. `refusal` is the line of a refused vote that the text names."""

    text: str = ""
    items: tuple[str, ...] = ()
    refusal: TermAdvanced | None = None
    fits_early_end: bool = False  # Correct code gets this advice, too, if its test ends early.

    @staticmethod
    def of(text: str | Paragraph) -> Paragraph:
        """Return a plain text as a paragraph without a list. A paragraph stays as it is."""
        return Paragraph(text) if isinstance(text, str) else text

    def lines(self, mark: str) -> list[str]:
        """Return the text, and then each item after `mark`, such as "•"."""
        return [self.text, *(f"{mark} {it}" for it in self.items)]
