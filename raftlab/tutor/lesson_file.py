"""Read lesson.yaml, and report every mistake with its line and column. docs/writing-lessons.md explains the format."""

from __future__ import annotations

from pathlib import Path
from pkgutil import resolve_name
from typing import TYPE_CHECKING

from raftlab.boards import KINDS as BOARDS
from raftlab.content import data_path
from raftlab.core.errors import LessonError, ScenarioError
from raftlab.core.scenario import Scenario
from raftlab.documents import Document, Reader, read_scenario
from raftlab.documents.scenario import read_fields
from raftlab.documents.story import read_story
from raftlab.language import tr
from raftlab.tutor.lesson import Lesson
from raftlab.tutor.step_fields import StepFields, check_name, with_added_nodes
from raftlab.tutor.steps import KINDS
from raftlab.tutor.text_file import CLUSTERS

if TYPE_CHECKING:
    from raftlab.boards.board import Board
    from raftlab.tutor.steps import LessonStep

_COMMON = ("show", "focus", "do", "tables", "beats", "on-the-way", "real-etcd")
_SWITCHES = {
    "skip-lost-elections": "skips_lost_elections",
    "simple-commits": "has_simple_commits",
    "log-checks": "shows_checks",
    "commit-news": "shows_commit_news",
    "hide-terms": "hides_terms",
    "hide-empty-entries": "hides_empty_entries",
    "short-commits": "has_short_commits",
}


def read_lesson(text: str, name: str, file: str, folder: Path | None = None) -> Lesson:
    """Return a lesson from its file's text. `folder` has the files of its boards.

    Raises:
        LessonError: the file has mistakes. The message has file:line:column and advice for each one.
    """
    document = Document(text, file, LessonError)
    fields = document.reader().fields(("minutes", "clusters", "steps"), ("boards", *_SWITCHES))
    minutes = fields["minutes"].integer(1, 120) if "minutes" in fields else 1
    clusters = _clusters(fields["clusters"]) if "clusters" in fields else {}
    boards = _boards(fields["boards"], clusters, folder or Path()) if "boards" in fields else {}
    steps = _steps(fields["steps"], clusters, boards) if "steps" in fields and clusters else ()
    switches = {field: fields[key].boolean() for key, field in _SWITCHES.items() if key in fields}
    document.finish()
    return Lesson(name, minutes, clusters, steps, file, boards, folder, **switches)


def _boards(reader: Reader, clusters: dict[str, Scenario], folder: Path) -> dict[str, Board]:
    found = {}
    for name, value in reader.pairs().items():
        kinds = value.fields((), BOARDS)
        if name in clusters:
            value.wrong(tr("a board and a cluster both have the name {name!r}: rename one of them", name=name))
        elif len(kinds) != 1:
            value.wrong(tr("a board needs exactly one of these keys: {boards}", boards=", ".join(BOARDS)))
        else:
            kind, described = kinds.popitem()
            found[name] = resolve_name(BOARDS[kind]).read(described, folder)
    return found


def _clusters(reader: Reader) -> dict[str, Scenario]:
    described: dict[str, Reader] = {}
    for name, value in reader.pairs().items():
        described[name] = value.extended("like", described)
    found = {name: _cluster(name, value) for name, value in described.items()}
    for name, value in reader.pairs().items():
        check_name(value.key or value, name, tr("a cluster's name must be lower-case words with hyphens, not {name!r}"))
    if not found and reader.is_mapping:
        reader.wrong(tr("a lesson needs at least one cluster"))
    return found


def _cluster(name: str, reader: Reader) -> Scenario:
    if reader.is_mapping:
        return read_fields(reader, name)
    shipped = sorted(path.stem for path in data_path("lessons", "scenarios").glob("*.yaml"))
    chosen = reader.choice(shipped)
    path = data_path("lessons", "scenarios", f"{chosen}.yaml")
    try:
        return read_scenario(path.read_text("utf-8"), chosen, path.name)
    except ScenarioError as error:
        reader.wrong(tr("the scenario {chosen!r} has mistakes: {error}", chosen=chosen, error=error))
        return Scenario(name=name)


def _steps(reader: Reader, clusters: dict[str, Scenario], boards: dict[str, Board]) -> tuple[LessonStep, ...]:
    """Return the steps. Report each mistake, and leave out a step that lacks its kind or a required key."""
    # These copies only track which node names a step can use. A step that adds a node also adds it to the copy.
    clusters = {name: with_added_nodes(it, [line.command for line in it.script]) for name, it in clusters.items()}
    steps: list[LessonStep] = []
    show: tuple[str, ...] = (next(iter(clusters)),)
    focus = show[0]
    for item in reader.items():
        kinds = [kind for kind in item.pairs() if kind in KINDS] if item.is_mapping else []
        if len(kinds) != 1:
            item.wrong(
                tr(
                    "begin a step with its kind and its id, as in `read: welcome`. The kinds are {kinds}",
                    kinds=", ".join(KINDS),
                )
            )
            continue
        kind = KINDS[kinds[0]]
        found = item.fields((kind.kind, *kind.required), (*kind.optional, *_COMMON))
        fields = StepFields(found, clusters, boards, show, focus)
        show, focus = fields.show, fields.focus  # The next step uses these values if it has none of its own.
        identifier = _step_id(found[kind.kind], steps)
        setup = fields.actions("do")
        beats = read_story(found["beats"], clusters=fields.clusters) if "beats" in found else ()
        if all(name in found for name in kind.required):
            own = kind.read(fields)
            own.update(show=fields.clusters, board=fields.board, tables=fields.tables())
            own.update(on_the_way=found["on-the-way"].texts() if "on-the-way" in found else ())
            own.update(real_etcd=found["real-etcd"].texts() if "real-etcd" in found else ())
            steps.append(kind(id=identifier, line=item.line, focus=focus, setup=setup, beats=beats, **own))
    if not steps and reader.is_list:
        reader.wrong(tr("a lesson needs at least one step"))
    return tuple(steps)


def _step_id(reader: Reader, earlier: list[LessonStep]) -> str:
    """Return a step's id. Report an id that is not valid, or already in use."""
    identifier = reader.text()
    check_name(reader, identifier, tr("a step's id must be lower-case words with hyphens, not {name!r}"))
    if any(step.id == identifier for step in earlier):
        reader.wrong(tr("two steps have the id {identifier!r}: change one id", identifier=identifier))
    if identifier == CLUSTERS:
        reader.wrong(
            tr("a step can't have the id 'clusters', because the lesson's text file uses this name. Choose another id")
        )
    return identifier
