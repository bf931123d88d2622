"""Read YAML, and remember the file, line and column of every value. Report all mistakes, not only the first.

YAML has two traps. It reads the key `on` as true, and it silently takes the last of two equal keys. This module reports
both cases as mistakes.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from difflib import get_close_matches
from itertools import accumulate, chain
from typing import NamedTuple

import yaml

from raftlab.core.errors import Located
from raftlab.core.times import parse_duration
from raftlab.language import tr

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_BOOLEANS = {"true": True, "false": False}
_MOST_REPEATED = 100_000
_MOST_LEVELS = 400


def _is_too_deep(text: str) -> bool:
    """Return whether the values have too many levels. The YAML library crashes when it builds very deep values."""
    if sum(map(text.count, "[{-:?")) <= _MOST_LEVELS:
        return False  # Each level needs one of these characters. Counting them is much faster than parsing.
    events = yaml.parse(text, _LOADER)
    steps = (isinstance(it, yaml.CollectionStartEvent) - isinstance(it, yaml.CollectionEndEvent) for it in events)
    return any(depth > _MOST_LEVELS for depth in accumulate(steps))


def _repeats_too_much(root: yaml.Node) -> bool:
    """Return whether YAML aliases (`*name`) repeat too many values. Nested aliases can produce billions of values."""
    seen: set[yaml.Node] = set()
    waiting, repeated = [root], 0
    while waiting and repeated <= _MOST_REPEATED:
        node = waiting.pop()
        is_text = isinstance(node, yaml.ScalarNode)
        if node in seen:
            repeated += len(node.value) // (10 if is_text else 1)  # 10 characters count as one value.
        seen.add(node)
        if not is_text:
            waiting += chain.from_iterable(node.value) if isinstance(node, yaml.MappingNode) else node.value
    return repeated > _MOST_REPEATED


class Problem(NamedTuple):
    """One mistake in a file. Lines and columns count from 1."""

    line: int
    column: int
    message: str


class Document:
    """One YAML file, and the mistakes that were found in it so far.

    Args:
        text: This is the content of the whole file.
        file: Error messages show this name.
        error: Mistakes in the file raise this kind of error.
    """

    def __init__(self, text: str, file: str, error: type[Located]) -> None:
        self.file = file
        self.problems: list[Problem] = []
        self._error = error
        try:
            if _is_too_deep(text):
                words = tr("this YAML file has more than {most} levels. Use fewer levels", most=_MOST_LEVELS)
                raise error(words, file=file, line=1, column=1)
            root: yaml.Node | None = yaml.compose(text, Loader=_LOADER)
        except yaml.MarkedYAMLError as problem:
            mark = problem.problem_mark or problem.context_mark
            line, column = (mark.line + 1, mark.column + 1) if mark else (1, 1)
            reason = problem.problem or problem.context or ""
            if "node content" in reason:  # not translated
                # PyYAML calls each value a "node", but our readers would think of a Raft node.
                reason = tr("a value is missing here. Look for an unclosed bracket or an extra comma")
            elif "<document start>" in reason:  # not translated
                reason = tr("this line doesn't fit the lines above it. If this is a YAML file, check the indent")
            words = tr("this isn't valid YAML: {problem}", problem=reason)
            raise error(words, file=file, line=line, column=column) from None
        except (yaml.YAMLError, RecursionError) as problem:
            raise error(tr("this isn't valid YAML: {problem}", problem=problem), file=file, line=1, column=1) from None
        if root is None:
            raise error(tr("the file is empty"), file=file, line=1, column=1)
        if "&" in text and _repeats_too_much(root):
            raise error(
                tr("the aliases (`*name`) make this file too large. Use fewer aliases"), file=file, line=1, column=1
            )
        self.root = root

    def reader(self) -> Reader:
        """Return a Reader for the whole document."""
        return Reader(self, self.root, "")

    def finish(self) -> None:
        """Raise one error that lists all mistakes in the order of the file. Do nothing if there are none."""
        if not self.problems:
            return
        problems = sorted(set(self.problems))
        line, column, message = problems[0]
        rest = [f"{self.file}:{line}:{column}: {message}" for line, column, message in problems[1:]]
        raise self._error("\n".join([message, *rest]), file=self.file, line=line, column=column)


class Reader:
    """One value of a document.

    Each method expects one kind of value. If it finds another kind, it records a mistake and returns a default.
    """

    def __init__(self, document: Document, node: yaml.Node, path: str, key: Reader | None = None) -> None:
        self._document = document
        self._node = node
        self.path = path
        self.key = key  # A mistake in the key is shown at the key's own line and column.

    @property
    def line(self) -> int:
        """Return the line of the value, counted from 1."""
        return int(self._node.start_mark.line) + 1

    @property
    def column(self) -> int:
        """Return the column of the value, counted from 1."""
        return int(self._node.start_mark.column) + 1

    def wrong(self, message: str) -> None:
        """Record a mistake at this value's line and column. `Document.finish` reports it later."""
        self._document.problems.append(Problem(self.line, self.column, message))

    def stop_if_wrong(self) -> None:
        """If this value has a mistake, stop reading: raise the error with all mistakes found so far."""
        if any((it.line, it.column) == (self.line, self.column) for it in self._document.problems):
            self._document.finish()

    @property
    def is_list(self) -> bool:
        return isinstance(self._node, yaml.SequenceNode)

    @property
    def is_mapping(self) -> bool:
        return isinstance(self._node, yaml.MappingNode)

    @property
    def yaml_type(self) -> str:
        """Return YAML's name for the type of the value, such as "int", "bool", "str" or "seq"."""
        return str(self._node.tag).rpartition(":")[2]

    @property
    def is_plain(self) -> bool:
        """Return whether the value is written without quotes, and without a tag such as `!!str`."""
        node = self._node
        return isinstance(node, yaml.ScalarNode) and node.end_mark.column - node.start_mark.column == len(node.value)

    @property
    def is_null(self) -> bool:
        """Return whether the value is empty or `null`."""
        return isinstance(self._node, yaml.ScalarNode) and self._node.tag == "tag:yaml.org,2002:null"

    def pairs(self, words: Collection[str] = ()) -> dict[str, Reader]:
        """Return a Reader for each key of this mapping.

        YAML reads keys such as `on` and `off` as true or false. Such a key is a mistake, unless it is in `words`.
        """
        if not isinstance(self._node, yaml.MappingNode):
            self.wrong(
                tr("{name} must have keys and values (key: value), not {kind}", name=self._name(), kind=self._kind())
            )
            return {}
        found: dict[str, Reader] = {}
        for key, value in self._node.value:
            name = str(key.value) if isinstance(key, yaml.ScalarNode) else ""
            at = Reader(self._document, key, name)
            if key.tag == "tag:yaml.org,2002:bool" and name not in words:
                at.wrong(
                    tr(
                        "YAML reads the key {name!r} as true or false. Put this key in quotes, or choose another word",
                        name=name,
                    )
                )
            elif not name:
                at.wrong(tr("a key must be a word"))
            elif name in found:
                at.wrong(
                    tr(
                        "the key {name!r} is already in line {line}. Keep this key only once",
                        name=name,
                        line=found[name].line,
                    )
                )
            else:
                found[name] = Reader(self._document, value, f"{self.path}.{name}".lstrip("."), at)
        return found

    def all_pairs(self) -> list[tuple[str, Reader]]:
        """Return each key with its Reader, even a repeated key. Use this for the files of other programs."""
        if not self.is_mapping:
            self.pairs()  # This records the mistake.
            self.stop_if_wrong()
        return [
            (key.value, Reader(self._document, value, key.value, Reader(self._document, key, key.value)))
            for key, value in self._node.value
            if isinstance(key, yaml.ScalarNode)
        ]

    def fields(self, required: Collection[str], optional: Collection[str] = ()) -> dict[str, Reader]:
        """Return a Reader for each key of this mapping. Record a mistake for each unknown or missing key."""
        known = [*required, *optional]
        found = self.pairs(known)
        for name in list(found):
            if name not in known:
                close = get_close_matches(name, known, 1, cutoff=0.72)  # A bad guess would hide the list of keys.
                (found[name].key or found[name]).wrong(
                    tr("unknown key {name!r}. Did you mean {close!r}?", name=name, close=close[0])
                    if close
                    else tr("unknown key {name!r}. The keys are {known}", name=name, known=", ".join(known))
                )
                del found[name]
        if isinstance(self._node, yaml.MappingNode):
            for name in required:
                if name not in found:
                    self.wrong(tr("{name} needs the key {key!r}", name=self._name(), key=name))
        return found

    def extended(self, key: str, others: Mapping[str, Reader]) -> Reader:
        """Return this mapping with its inherited keys. The value of `key` names the parent, which is in `others`."""
        own = self.pairs(("off",)) if self.is_mapping else {}  # `off` is a key of scenarios, and no mistake.
        if key not in own:
            return self
        pairs = [(name, value) for name, value in self._node.value if name.value != key]
        other = others.get(own[key].text())
        if other is None or not other.is_mapping:
            own[key].wrong(
                tr(
                    "above this line, there is no {text!r} with keys and values. Define {text!r} before you use it",
                    text=own[key].text(),
                )
            )
        else:
            pairs += [(name, value) for name, value in other._node.value if str(name.value) not in own]
        return Reader(
            self._document, yaml.MappingNode(self._node.tag, pairs, self._node.start_mark), self.path, self.key
        )

    def items(self) -> list[Reader]:
        """Return the values of a list."""
        if not isinstance(self._node, yaml.SequenceNode):
            self.wrong(tr("{name} must be a list, not {kind}", name=self._name(), kind=self._kind()))
            return []
        return [Reader(self._document, node, f"{self.path}[{n}]") for n, node in enumerate(self._node.value)]

    def text(self) -> str:
        """Return a string. A number is returned as it is written."""
        if not isinstance(self._node, yaml.ScalarNode):
            self.wrong(tr("{name} must be text, not {kind}", name=self._name(), kind=self._kind()))
            return ""
        return str(self._node.value)

    def integer(self, low: int | None = None, high: int | None = None) -> int:
        """Return a whole number from `low` to `high`, both included. `high` works only together with `low`."""
        text = self._scalar()
        try:
            value = int(text)
        except ValueError:
            self.wrong(tr("{name} must be a whole number, not {shown}", name=self._name(), shown=self._shown()))
            return low or 0
        if low is not None and (value < low or (high is not None and value > high)):
            if high is None:
                text = tr("{name} must be at least {low}, not {value}")
            else:
                text = tr("{name} must be from {low} to {high}, not {value}")
            self.wrong(text.format(name=self._name(), low=low, high=high, value=value))
            return low or 0
        return value

    def number(self) -> float:
        """Return the value as a number, which can have a fraction."""
        try:
            return float(self._scalar())
        except ValueError:
            self.wrong(tr("{name} must be a number, not {shown}", name=self._name(), shown=self._shown()))
            return 0.0

    def boolean(self) -> bool:
        """Return true or false. Other spellings, such as yes, are mistakes."""
        value = _BOOLEANS.get(self._scalar().lower())
        if value is None:
            self.wrong(tr("{name} must be true or false, not {shown}", name=self._name(), shown=self._shown()))
        return bool(value)

    def duration(self, low: int = 0) -> int:
        """Return a time such as 250ms or 1.5s in microseconds. A time below `low` is a mistake."""
        try:
            time_us = parse_duration(self._scalar())
        except ValueError:
            self.wrong(
                tr(
                    "{name} must be a time such as 250ms, 1.5s or 40us, not {shown}",
                    name=self._name(),
                    shown=self._shown(),
                )
            )
            return low
        if time_us < low:
            self.wrong(tr("{name} must be longer than {shown}", name=self._name(), shown=self._shown()))
        return max(low, time_us)

    def choice(self, choices: Collection[str]) -> str:
        """Return the value, which must be one of `choices`."""
        text = self._scalar()
        if text not in choices:
            values = {"name": self._name(), "shown": self._shown()}
            if close := get_close_matches(text, list(choices), 1):
                self.wrong(tr("{name} can't be {shown}. Did you mean {close!r}?", close=close[0], **values))
            else:
                self.wrong(tr("{name} can't be {shown}. Choose one of {choices}", choices=", ".join(choices), **values))
            return next(iter(choices))
        return text

    def texts(self) -> tuple[str, ...]:
        """Return the strings of a list."""
        return tuple(item.text() for item in self.items())

    def _scalar(self) -> str:
        return str(self._node.value) if isinstance(self._node, yaml.ScalarNode) else ""

    def _name(self) -> str:
        return repr(self.path) if self.path else tr("the file")

    def _kind(self) -> str:
        if isinstance(self._node, yaml.MappingNode):
            return tr("keys and values")
        return tr("a list") if isinstance(self._node, yaml.SequenceNode) else f"{self._node.value!r}"

    def _shown(self) -> str:
        return repr(self._scalar()) if isinstance(self._node, yaml.ScalarNode) else self._kind()
