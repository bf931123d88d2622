"""A board with the log files of a real cluster. It plays the important lines, or lets the learner search all lines."""

from __future__ import annotations

import os
import re
import zlib
from functools import cached_property
from typing import TYPE_CHECKING, Final, Self

from msgspec import Struct
from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.boards.recorded_lines import Line, read_lines
from raftlab.content import data_path
from raftlab.core.errors import CommandError, TraceError
from raftlab.core.widths import wrap
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act
from raftlab.scene.picture import Picture, Row
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader
    from raftlab.scene.sheet import Rows

_ROLES: Final = {
    "leader": tr("leader"),
    "old": tr("old leader"),
    "candidate": tr("candidate"),
    "follower": tr("follower"),
}
WIDTH: Final = 57
"""How many characters of a log line fit into 80 columns, beside the time and the node's name."""
PLAYED: Final = 7
"""The table below the picture has this many rows for the latest lines."""


class Files(Struct, frozen=True, dict=True):
    """The log files, and the lesson's additions to them.

    `beats` maps the name of a line, or a time, to a sentence. `cuts` maps a time to the nodes that are cut off from
    then on.
    """

    paths: tuple[Path, ...]
    start: str
    end: str
    beats: dict[str, str]
    cuts: dict[str, tuple[str, ...]]

    @cached_property
    def lines(self) -> list[Line]:
        """The lines from `start` to `end`. Each time in `beats` adds a note, which is a line without a node.

        Raises:
            CommandError: the files can't be read, or they have no lines in this period.
        """
        try:
            lines = list(read_lines(self.paths, self.end))
        except (TraceError, OSError, EOFError, zlib.error) as error:
            raise CommandError(tr("raftlab can't read this recording: {error}", error=error)) from None
        for time in filter(_is_time, self.beats):
            place = sum(line.time <= time for line in lines)
            lines.insert(place, Line(time, time, "", f"({self.beats[time]})", lines[place - 1].rows if place else ()))
        lines = [line for line in lines if line.time >= self.start and line.rows]
        if not lines:
            raise CommandError(tr("this recording has no lines between 'from' and 'to': change these times"))
        return lines

    def place(self, name: str) -> int:
        """Return the index in `lines` of the line with this name. Raise CommandError if there is no such line."""
        for place, line in enumerate(self.lines):
            if line.name == name:
                return place
        raise CommandError(
            tr(
                "this recording shows no line {name!r}. Name a line such as {example}",
                name=name,
                example=self.lines[-1].name,
            )
        )

    def picture(self, place: int) -> Picture:
        """Return the picture of the cluster after `lines[place]`."""
        line = self.lines[max(0, place)]
        away = self.cuts.get(max((time for time in self.cuts if time <= line.time), default=""), ())
        sides = [row.name in away for row in line.rows]
        return Picture(line.rows, cuts=tuple(it for it in range(1, len(sides)) if sides[it] != sides[it - 1]))


class Recording(Board, frozen=True):
    """A recording with a cursor. `at` is the cursor's index in `files.lines`.

    If `is_open` is true, the learner can browse all lines. `only` limits these lines to one node.
    """

    files: Files
    at: int = 0
    is_open: bool = False
    only: str = ""
    picked: Line | None = None

    moves = ("play", "open", "pick")
    looks = ("up", "down", "earlier", "later", "only", "line")

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        fields = reader.fields(("files",), ("from", "to", "beats", "cuts"))
        files = fields["files"].items() if "files" in fields else []
        is_built_in = folder.parent == data_path("lessons")  # Some installers replace these files with links.
        for file in files:
            if not os.path.isfile(folder / file.text()):  # Path.is_file would raise an error for a very long name.
                file.wrong(tr("there is no file {text!r} in the lesson's folder", text=file.text()))
            elif not is_built_in and folder.resolve() not in (folder / file.text()).resolve().parents:
                file.wrong(
                    tr(
                        "{text!r} is outside the lesson's folder. Copy the file into the lesson's folder",
                        text=file.text(),
                    )
                )
        beats, cuts = (fields[key].pairs() if key in fields else {} for key in ("beats", "cuts"))
        return cls(
            Files(
                tuple(folder / file.text() for file in files),
                _time(fields["from"]) if "from" in fields else "00",
                _time(fields["to"]) if "to" in fields else "24",
                {name: tr(it.text()) for name, it in beats.items()},
                {_time(it.key or it): it.texts() for it in cuts.values()},
            )
        )

    def facts(self) -> dict[str, object]:
        picked = self.picked or Line("", "", "", "")
        return {"at": self.files.lines[self.at].name if self.at else "", "picked": picked.name, "text": picked.text}

    def sheet(self) -> Sheet:
        try:
            line = self.files.lines[self.at]
        except CommandError as error:
            return Sheet(reason=str(error))
        end = self.files.picture(self.at)
        if self.is_open:
            return self._all_lines(line, Act(end, end))
        # Later lines stay hidden, because they would show the answer to the lesson's question.
        played = [it for it in self.files.lines[: self.at] if it.name in self.files.beats]
        rows = [*map(_row, played), *_whole(line)][-PLAYED:]
        return Sheet(
            self.files.beats.get(line.name, ""),
            f"{line.time}  {line.text}" if line.node else line.time,
            (*rows, *[()] * (PLAYED - len(rows))),
            act=Act(self.files.picture(self.at - 1), end, line.flights),
        )

    def slide(self, before: Self) -> Sheet:
        sheet = self.sheet()
        return replace(sheet, sentence=tr("The highlighted line is the answer."), reason="") if self.picked else sheet

    def choices_on_slide(self) -> Rows:
        """Return the lines near the picked line, because a hall can't scroll. The picked line isn't in the middle."""
        return tuple(map(_row, self.files.lines[max(0, self.at - 8) : self.at + 4])) if self.picked else ()

    def _all_lines(self, line: Line, act: Act) -> Sheet:
        rows: list[tuple[Box, ...]] = []
        moves: list[str] = []  # A click on a row selects its line.
        for place in self._places():
            each = self.files.lines[place]
            own_rows = _whole(each) if place == self.at else [_row(each)]
            rows += own_rows
            moves += ["line " + each.name] * len(own_rows)
        cursor = self._places().index(self.at)
        # A small screen has no room for the picture, so the sentence repeats each node's role and term.
        nodes = (tr("{name}: {role}, term {term}", name=it.name, role=_role(it), term=it.term or 0) for it in line.rows)
        files = tr("You see the main lines of all log files. You can choose one file (`1`, `2`, …).")
        if self.only:
            files = tr(
                "You see the main lines of {node}'s log file. You can go back to all files (`0`).", node=self.only
            )
        return Sheet(" · ".join(nodes), files, tuple(rows), cursor, act, tuple(moves), len(_whole(line)))

    def _places(self) -> list[int]:
        return [place for place, line in enumerate(self.files.lines) if self.only in ("", line.node)]

    def controls(self) -> list[Key]:
        if not self.is_open:
            return []
        nodes = sorted({line.node for line in self.files.lines} - {""})[:9]
        return [
            Key("enter", "pick", tr("pick"), button=tr("pick this line")),
            Key("up", "up"),
            Key("down", "down", tr_as("cursor", "line")),
            Key("left", "earlier"),
            Key("right", "later", tr("jump by seconds")),
            *(
                Key(f"{number}", "only " + node, button=tr("only {node}", node=node))
                for number, node in enumerate(nodes, 1)
            ),
            Key("0", "only", button=tr("all files")),
        ]

    def move(self, word: str, rest: str) -> list[Self]:
        if word == "only":
            places = replace(self, only=rest)._places()
            if not places:
                raise CommandError(tr("this recording has no lines from {rest!r}", rest=rest))
            return [replace(self, only=rest, at=next((it for it in places if it >= self.at), places[-1]))]
        if word == "line":
            at = self.files.place(rest)
            return [replace(self, at=at, only=self.only if at in self._places() else "")]
        if word in self.looks:
            return [replace(self, at=self._next_place(word))]
        at = self.files.place(rest or self.files.lines[self.at].name)
        if word == "play":
            between = sorted(it for it in map(self.files.place, self.files.beats) if self.at < it < at)
            return [type(self)(self.files, it) for it in (*between, at)]
        if word == "open":
            return [type(self)(self.files, at, is_open=True)]
        if not self.files.lines[at].node:
            raise CommandError(tr("This line is only a note. Choose a line from a log file."))
        return [replace(self, at=at, picked=self.files.lines[at], only="" if rest else self.only)]

    def _next_place(self, way: str) -> int:
        """Return the cursor's next index in `lines`. "earlier" and "later" skip lines of the same second."""
        places = self._places()
        if way in ("earlier", "later"):
            places = [*{self.files.lines[it].time[:8]: it for it in reversed(places)}.values(), places[-1]]
        if way in ("up", "earlier"):
            return max((it for it in places if it < self.at), default=self.at)
        return min((it for it in places if it > self.at), default=self.at)

    def again(self, start: Self) -> Self:
        return replace(self, picked=None) if start.is_open else start


def _role(row: Row) -> str:
    return tr("pre-candidate") if row.is_pre_candidate else _ROLES[row.role]


def _row(line: Line) -> tuple[Box, ...]:
    short = re.sub(r"\[logterm: .*?\]", "[…]", _text(line))  # This leaves room for the term at the line's end.
    return Box(line.time, "muted"), _file(line), Box(_text(line), "plain" if line.node else "muted", short_text=short)


def _whole(line: Line) -> list[tuple[Box, ...]]:
    """Return the table rows for the full text of a line. A long text wraps into several rows."""
    first, *more = (Box(it, "strong") for it in wrap(_text(line), WIDTH, break_on_hyphens=False) or [""])
    return [(Box(line.time), _file(line), first), *((Box(), Box(), it) for it in more)]


def _text(line: Line) -> str:
    """Return the line's text without the node's name at its start, because the cell before it has this name."""
    return line.text.removeprefix(f"{line.node} ")


def _file(line: Line) -> Box:
    """Return the cell that says whose file has the line. It must not look like a part of the line's text."""
    return Box(line.node and f"{line.node}:", "muted")


def _is_time(text: str) -> bool:
    return re.fullmatch(r"\d\d:\d\d:\d\d\.\d{3}", text) is not None


def _time(reader: Reader) -> str:
    if not _is_time(reader.text()):
        reader.wrong(tr("{text!r} isn't a time of day: write it as in 19:50:33.000", text=reader.text()))
    return reader.text()
