"""Errors for the mistakes that people make in lessons, scenarios, traces and queries.

The command line prints such an error as one message on standard error, and exits with code 2. A bug in raftlab raises a
different exception and crashes the program.
"""

from __future__ import annotations

from raftlab.language import shown


class RaftlabError(Exception):
    """A mistake that a person can correct. `str()` returns the whole message."""


class Located(RaftlabError):
    """A mistake at a place in a file.

    `message` says what is wrong, and then what to do. `file` is the file's name as the user wrote it. `line` and
    `column` count from 1, and are None if they are unknown.
    """

    def __init__(
        self, message: str, *, file: str | None = None, line: int | None = None, column: int | None = None
    ) -> None:
        self.message, self.file, self.line, self.column = message, file, line, column
        place = ":".join(str(part) for part in (file, line, column) if part is not None)
        super().__init__(f"{place}: {message}" if place else message)


class LessonError(Located):
    """The files of a lesson contain a mistake."""


class ScenarioError(Located):
    """A scenario contains a mistake."""


class TraceError(Located):
    """A trace or a log file can't be read."""


class UnknownFormatError(TraceError):
    """A file has none of the formats that raftlab reads."""


class SeveralClustersError(TraceError):
    """The log files come from different clusters. `clusters` lists the files for each cluster ID."""

    def __init__(self, message: str, *, file: str, clusters: dict[str, list[str]]) -> None:
        super().__init__(message, file=file)
        self.clusters = clusters


class UnrelatedFilesError(TraceError):
    """The log files form `groups` that share no node ID and no address."""

    def __init__(self, message: str, *, groups: list[list[str]]) -> None:
        super().__init__(message, file=groups[0][0])
        self.groups = groups


class QueryError(RaftlabError):
    """A query contains a mistake."""


class CommandError(RaftlabError):
    """The cluster can't run a command. `args[0]` is the English message, and `str()` translates it."""

    def __str__(self) -> str:
        return shown(super().__str__())
