"""Read a lesson's texts from a file such as text.en.md, and check that its sections match lesson.yaml.

    # Quorum math
    One sentence for the list of lessons.

    ## clusters
    ### three
    Three nodes

    ## how-many              (a step's id, with the step's Markdown text below it)
    ### question             (the steps `act` and `watch` have `### goal` instead)
    ### option goes-on       (one section for each option)
    ### hint                 (as many hints as lesson.yaml says, with the smallest hint first)
    ### right
    ### wrong                (only in a step without options: the default text for a wrong answer or a timeout)
    ### wrong goes-on        (the text for one wrong option, number or failure)

The first three levels of headings mark sections. `####` and code blocks belong to the text.
"""

from __future__ import annotations

import re
from difflib import get_close_matches
from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.errors import LessonError
from raftlab.language import tr, tr_count
from raftlab.view.markdown import fence_after

if TYPE_CHECKING:
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.steps import LessonStep

_HEADING = re.compile(r"(#{1,3})\s++((?:\s*+\S++)*?)(?:\s++#++)?\s*+")
CLUSTERS = "clusters"


class StepWords(Struct):
    """The texts of one step. `goal` is the goal or the question. `wrong` and `options` map names to texts."""

    text: str = ""
    goal: str = ""
    hints: tuple[str, ...] = ()
    right: str = ""
    wrong: dict[str, str] = {}
    options: dict[str, str] = {}


class Words(Struct):
    """The texts of a lesson in one language. `clusters` maps the name of each cluster or board to its title."""

    title: str = ""
    summary: str = ""
    clusters: dict[str, str] = {}
    steps: dict[str, StepWords] = {}


class _Section(Struct):
    """A section has a heading, the heading's line number, a text, and the sections below it."""

    title: str
    line: int
    lines: list[str] = []
    parts: list[_Section] = []

    @property
    def text(self) -> str:
        return "\n".join(self.lines).strip()


def read_words(text: str, lesson: Lesson, file: str) -> Words:
    """Parse the Markdown `text`, and return the lesson's texts.

    Raises:
        LessonError: a section is missing, empty, repeated or unknown. The message has file:line for each one.
    """
    return _TextReader(lesson, file).read(text)


class _TextReader:
    """Reads the sections, and collects their mistakes."""

    def __init__(self, lesson: Lesson, file: str) -> None:
        self._lesson = lesson
        self._file = file
        self._problems: list[tuple[int, str]] = []

    def read(self, text: str) -> Words:
        titles = self._sections(text)
        if len(titles) != 1:
            self._wrong(
                titles[1].line if titles else 1,
                tr("a lesson needs exactly one title. Write it in the first line, for example: # Quorum math"),
            )
        top = titles[0] if titles else _Section("", 1)
        if not top.text:
            self._wrong(top.line, tr("write one sentence below the title. The list of lessons shows this sentence"))
        known = {step.id: step for step in self._lesson.steps}
        found = self._by_name(top.parts, [*known, CLUSTERS])
        clusters = self._clusters(found.pop(CLUSTERS, None))
        steps = {}
        for name, step in known.items():
            if name in found:
                steps[name] = self._step(step, found[name])
            else:
                place = f"{self._lesson.file}:{step.line}"
                self._wrong(
                    len(text.splitlines()) or 1,
                    tr("add a section '## {name}' for the step in {place}", name=name, place=place),
                )
        self._finish()
        return Words(top.title, top.text, clusters, steps)

    def _sections(self, text: str) -> list[_Section]:
        """Return the sections as a tree."""
        tops: list[_Section] = []
        unfinished: list[_Section] = []
        fence, code_line = "", 0
        for number, line in enumerate(text.splitlines(), 1):
            if not fence:
                code_line = number  # If a code block opens here, an error about it names this line.
            fence = fence_after(line, fence)
            heading = None if fence else _HEADING.fullmatch(line)
            if heading is None:
                if unfinished:
                    unfinished[-1].lines.append(line)
                elif line.strip():
                    self._wrong(number, tr("the title must be in the first line: # Title of the lesson"))
                continue
            level = len(heading[1])
            if level - 1 > len(unfinished):
                problem = tr("there is no {outer} heading above this {inner}")
                self._wrong(number, problem.format(outer="#" * (level - 1), inner="#" * level))
                continue
            section = _Section(heading[2], number)
            (unfinished[level - 2].parts if level > 1 else tops).append(section)
            unfinished = [*unfinished[: level - 1], section]
        if fence:  # The code block hides all later sections, so more messages would only confuse the author.
            self._wrong(code_line, tr("this code block has no end. Close it with {fence}", fence=fence))
            self._finish()
        return tops

    def _by_name(self, sections: list[_Section], known: list[str]) -> dict[str, _Section]:
        found: dict[str, _Section] = {}
        for section in sections:
            if section.title not in known:
                close = get_close_matches(section.title, known, 1)
                hint = (
                    tr("Did you mean '{close}'?", close=close[0])
                    if close
                    else tr("The sections are {known}", known=", ".join(known))
                )
                self._wrong(section.line, tr("unknown section '{title}'. {hint}", title=section.title, hint=hint))
            elif section.title in found:
                problem = tr("'{title}' is already in line {first}: remove one of the two sections")
                self._wrong(section.line, problem.format(title=section.title, first=found[section.title].line))
            else:
                found[section.title] = section
        return found

    def _clusters(self, section: _Section | None) -> dict[str, str]:
        names = [*self._lesson.clusters, *self._lesson.boards]
        if section is None:
            problem = tr("add a section '## {clusters}' with a title for each of {names}")
            self._wrong(1, problem.format(clusters=CLUSTERS, names=", ".join(names)))
            return {}
        parts = self._by_name(section.parts, names)
        for name in names:
            if name not in parts:
                self._wrong(
                    section.line,
                    tr("'## {clusters}' needs '### {name}', with the cluster's title", clusters=CLUSTERS, name=name),
                )
        return {name: self._filled(part) for name, part in parts.items()}

    def _step(self, step: LessonStep, section: _Section) -> StepWords:
        hints = [part for part in section.parts if part.title == "hint"]
        if len(hints) != step.hints:
            place = f"{self._lesson.file}:{step.line}"
            self._wrong(
                section.line,
                tr_count(
                    "'{id}' has {count} hint here, but {hints} in {place}",
                    "'{id}' has {count} hints here, but {hints} in {place}",
                    len(hints),
                    id=step.id,
                    hints=step.hints,
                    place=place,
                ),
            )
        others = [part for part in section.parts if part.title != "hint"]
        parts = self._by_name(others, [*step.sections, *step.optional_sections])
        for name in step.sections:
            if name not in parts:
                self._wrong(section.line, tr("'{id}' needs a section '### {name}'", id=step.id, name=name))
        if not section.text:
            self._wrong(section.line, tr("'{id}' needs a text", id=step.id))
        filled = {name: self._filled(part) for name, part in parts.items()}
        return StepWords(
            section.text,
            filled.get("goal", filled.get("question", "")),
            tuple(self._filled(hint) for hint in hints),
            filled.get("right", ""),
            _named("wrong", filled),
            _named("option", filled),
        )

    def _filled(self, section: _Section) -> str:
        if not section.text:
            self._wrong(section.line, tr("'### {title}' is empty: add its text", title=section.title))
        return section.text

    def _wrong(self, line: int, message: str) -> None:
        self._problems.append((line, message))

    def _finish(self) -> None:
        if self._problems:
            (line, message), *rest = sorted(self._problems)
            more = [f"{self._file}:{line}: {message}" for line, message in rest]
            raise LessonError("\n".join([message, *more]), file=self._file, line=line)


def _named(kind: str, texts: dict[str, str]) -> dict[str, str]:
    """Return the texts with a heading such as "option yes", by the name after the `kind`. This name can be ""."""
    return {title.removeprefix(kind).strip(): text for title, text in texts.items() if title.split()[0] == kind}
