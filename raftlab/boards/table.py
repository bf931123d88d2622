"""A board with a table that the lesson's author writes. The table can have several pages."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Self

from msgspec.structs import replace

from raftlab.boards.board import Board
from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.scene.sheet import Box, Look, Rows, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader

_LOOKS: Final[tuple[Look, ...]] = ("muted", "strong", "bad", "filled", "dashed", "node")


class WordTable(Board, frozen=True):
    """A table with pages. `page` counts from 1. In lesson.yaml, a page without `rows` repeats the previous rows."""

    pages: tuple[Sheet, ...]
    page: int = 1
    is_modified: bool = False
    moves = ("page",)

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        pages = []
        rows: Rows = ()
        is_modified = False
        for item in reader.items() if reader.is_list else [reader]:
            fields = item.fields((), ("say", "why", "rows", "point", "modified"))
            if "rows" in fields:
                rows = tuple(tuple(map(_box, row.items())) for row in fields["rows"].items())
            say, why = (tr(fields[name].text()) if name in fields else "" for name in ("say", "why"))
            cursor = fields["point"].integer(1, len(rows)) - 1 if "point" in fields else None
            pages.append(Sheet(say, why, rows, cursor))
            is_modified |= "modified" in fields and fields["modified"].boolean()
        return cls(tuple(pages) or (Sheet(),), is_modified=is_modified)

    def modified_label(self) -> str:
        return tr("modified Raft") if self.is_modified else ""

    def sheet(self) -> Sheet:
        return self.pages[self.page - 1]

    def facts(self) -> dict[str, object]:
        return {"page": self.page}

    def move(self, word: str, rest: str) -> list[Self]:
        if not rest.isdecimal() or not 1 <= int(rest) <= len(self.pages):
            raise CommandError(
                tr("there is no page {rest!r}. Choose a page from 1 to {count}", rest=rest, count=len(self.pages))
            )
        return [replace(self, page=page) for page in (*range(self.page + 1, int(rest)), int(rest))]


def _box(reader: Reader) -> Box:
    if not reader.is_mapping:
        return Box(tr(reader.text()))
    fields = reader.fields((), (*_LOOKS, "term", "colour", "bar", "from", "to"))
    if "term" in fields:
        term = fields["term"].integer(1, 99)
        name = tr("term {term}", term=term)
        look: Look = "filled" if "filled" in fields else "dashed"
        if look in fields:
            return Box(f"{name}: {fields[look].text()}", look, term, starts_with_term=True)
        return Box(name, look, term)
    colour = fields["colour"].integer(1, 6) if "colour" in fields else 1
    if "bar" in fields:
        start = fields["from"].integer(0, 99) if "from" in fields else 0
        end = fields["to"].integer(start + 1, 100) if "to" in fields else 100
        return Box(tr(fields["bar"].text()), "bar", colour, (end - start) / 100, start / 100)
    return next((Box(tr(fields[look].text()), look, colour) for look in _LOOKS if look in fields), Box())
