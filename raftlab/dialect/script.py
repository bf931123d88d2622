"""Read a script into blocks: a command, its body, and the output that it must print.

The format comes from Go's `datadriven` package. A command and its arguments are on one line. The next lines, up to
`----`, are the command's body. The lines after that, up to an empty line, are the output. Output that contains empty
lines is between two pairs of `----`. Between blocks, a line that begins with `#` is a comment. A command that ends with
a backslash continues in the next line.

    add-nodes 3 voters=(1,2,3) index=2     a command with three arguments
    campaign 1                             the body, which here is one more command
    ----
    ok                                     the output

Lines are counted from 1.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from msgspec import Struct

from raftlab.core.errors import TraceError
from raftlab.language import tr

SEPARATOR: Final = "----"
SUBTEST: Final = "subtest"
"""This is the only command without a body and without output."""


class Argument(Struct, frozen=True):
    """One argument: a word, `key=value` or `key=(value, value)`. `values` is None for a word, and () for `key=()`."""

    key: str
    values: tuple[str, ...] | None = None


class Block(Struct, frozen=True):
    """One command of a script, with its arguments, its body and its expected output.

    `line` is the line of the command, and `end_line` is the last line of the block. The body begins at `body_line`, and
    the output at `expected_line`, even if they are empty. `body` and `expected` are the lines of the file without their
    line breaks. `body` has no empty lines at its start or end.

    A command inside a body (see `subblocks`) has no body and no output. Its output is part of the outer block's output.
    """

    file: str
    line: int
    command: str
    arguments: tuple[Argument, ...] = ()
    body: tuple[str, ...] = ()
    expected: tuple[str, ...] = ()
    body_line: int = 0
    expected_line: int = 0
    end_line: int = 0

    @property
    def words(self) -> tuple[str, ...]:
        """Return the arguments that have no `=`. For `stabilize 1 2 log-level=none`, these are "1" and "2"."""
        return tuple(it.key for it in self.arguments if it.values is None)

    def values(self, key: str) -> tuple[str, ...]:
        """Return all values of the arguments with this key, in order. Return () if there are none."""
        return tuple(value for it in self.arguments if it.key == key for value in it.values or ())

    def value(self, key: str, default: str = "") -> str:
        """Return the last value of the arguments with this key, or `default` if there is none."""
        found = self.values(key)
        return found[-1] if found else default

    def flag(self, key: str) -> bool:
        """Return whether `key=true` is given. As in Go, 1 and t also mean true.

        Raises:
            TraceError: The value is neither true nor false.
        """
        value = self.value(key, "false").lower()
        if value not in ("1", "t", "true", "0", "f", "false"):
            raise self.mistake(tr("{key} must be true or false, not {value}", key=key, value=value))
        return value in ("1", "t", "true")

    @property
    def subblocks(self) -> tuple[Block, ...]:
        """Return the commands in the body, one for each line. Leave out empty lines and comments.

        Raises:
            TraceError: A line isn't a command.
        """
        found = []
        for number, text in enumerate(self.body, self.body_line):
            if text.strip() and not text.lstrip().startswith("#"):
                command, arguments = parse_command(text, self.file, number)
                found.append(Block(self.file, number, command, arguments, end_line=number))
        return tuple(found)

    def mistake(self, message: str) -> TraceError:
        """Return an error that points to this command's line."""
        return TraceError(f"{self.command}: {message}", file=self.file, line=self.line)


def parse_script(text: str, file: str) -> tuple[Block, ...]:
    """Return all blocks of a script, in order. `file` is the script's name for error messages.

    Raises:
        TraceError: A command is invalid, or has no `----` below it.
    """
    lines = text.removesuffix("\n").split("\n")
    return tuple(_blocks([line.removesuffix("\r") for line in lines], file))


def parse_command(text: str, file: str = "", line: int = 0) -> tuple[str, tuple[Argument, ...]]:
    """Return a command's name and its arguments. `file` and `line` are only for error messages.

    Raises:
        TraceError: The name is missing, or an argument is invalid. The error gives the column.
    """
    scanner = _Scanner(text, file, line)
    command = scanner.until(" \t")
    if not command:
        raise scanner.mistake(tr("write the name of a command here"))
    arguments = []
    while scanner.skip_spaces():
        arguments.append(_argument(scanner))
    return command, tuple(arguments)


def _blocks(lines: list[str], file: str) -> Iterator[Block]:
    at = 0
    while at < len(lines):
        first, text = at, lines[at].strip()
        at += 1
        if not text or text.startswith("#"):
            continue
        while text.endswith("\\") and at < len(lines):
            text = f"{text[:-1]} {lines[at].strip()}"
            at += 1
        command, arguments = parse_command(text, file, first + 1)
        if command == SUBTEST:
            yield Block(file, first + 1, command, arguments, body_line=at + 1, expected_line=at + 1, end_line=at)
            continue
        separator = next((number for number in range(at, len(lines)) if lines[number] == SEPARATOR), None)
        if separator is None:
            raise TraceError(
                tr(
                    "the line {separator!r} is missing below the command {command!r}. "
                    "Add this line between the command and its output",
                    separator=SEPARATOR,
                    command=command,
                ),
                file=file,
                line=first + 1,
            )
        begin, end = _trimmed(lines, at, separator)
        if lines[separator + 1 : separator + 2] == [SEPARATOR]:  # The output is between two pairs of separators.
            output_begin = separator + 2
            output_end = _end_of_doubled(lines, output_begin)
            at = min(output_end + 2, len(lines))
        else:
            output_begin = separator + 1
            at = output_end = _end_of_output(lines, output_begin)
        body, expected = tuple(lines[begin:end]), tuple(lines[output_begin:output_end])
        yield Block(file, first + 1, command, arguments, body, expected, begin + 1, output_begin + 1, end_line=at)


def _trimmed(lines: list[str], begin: int, end: int) -> tuple[int, int]:
    while begin < end and not lines[begin].strip():
        begin += 1
    while begin < end and not lines[end - 1].strip():
        end -= 1
    return begin, end


def _end_of_output(lines: list[str], begin: int) -> int:
    return next((number for number in range(begin, len(lines)) if not lines[number].strip()), len(lines))


def _end_of_doubled(lines: list[str], begin: int) -> int:
    pair = [SEPARATOR, SEPARATOR]
    return next((number for number in range(begin, len(lines)) if lines[number : number + 2] == pair), len(lines))


class _Scanner:
    """A cursor that moves through the text of a command."""

    def __init__(self, text: str, file: str, line: int) -> None:
        self.text, self.file, self.line = text, file, line
        self.at = len(text) - len(text.lstrip())

    def until(self, characters: str) -> str:
        """Read and return the text up to one of these characters, or up to the end."""
        begin = self.at
        while self.at < len(self.text) and self.text[self.at] not in characters:
            self.at += 1
        return self.text[begin : self.at]

    def take(self, character: str) -> bool:
        """Skip this character if it comes next. Return whether it was there."""
        found = self.text[self.at : self.at + 1] == character
        if found:
            self.at += 1
        return found

    def skip_spaces(self) -> bool:
        """Skip spaces. Return whether more text follows."""
        while self.at < len(self.text) and self.text[self.at].isspace():
            self.at += 1
        return self.at < len(self.text)

    def mistake(self, message: str) -> TraceError:
        return TraceError(message, file=self.file or None, line=self.line or None, column=self.at + 1)


def _argument(scanner: _Scanner) -> Argument:
    key = scanner.until(" \t=")
    if not key:
        raise scanner.mistake(tr("write an argument as a word, key=value or key=(value, value)"))
    if not scanner.take("="):
        return Argument(key)
    if not scanner.take("("):
        return Argument(key, (scanner.until(" \t"),))
    opened, depth, value = scanner.at, 0, ""
    values: list[str] = []
    while scanner.at < len(scanner.text):
        character = scanner.text[scanner.at]
        scanner.at += 1
        if not depth and character in ",)":
            values.append(value.strip())
            value = ""
            if character == ")":
                return Argument(key, () if values == [""] else tuple(values))
            continue
        depth += {"(": 1, ")": -1}.get(character, 0)  # A value can contain brackets and commas, as in key=(f(a,b), c).
        value += character
    scanner.at = opened - 1
    raise scanner.mistake(tr("the list after `{key}` has no `)`. Add `)` after the last value", key=key))
