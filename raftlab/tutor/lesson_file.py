"""Read lesson.yaml, and report every mistake with its line and column. docs/writing-lessons.md explains the format."""

from __future__ import annotations

import re
from pathlib import Path
from pkgutil import resolve_name
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.boards import KINDS as BOARDS
from raftlab.content import data_path
from raftlab.core.commands import AnyCommand, ChangeMembers
from raftlab.core.errors import LessonError, QueryError, ScenarioError
from raftlab.core.model import Scheduled
from raftlab.core.scenario import Scenario
from raftlab.documents import Document, Reader, read_scenario
from raftlab.documents.commands import COMMANDS, read_commands
from raftlab.documents.scenario import check_names, read_fields
from raftlab.documents.story import read_story
from raftlab.language import tr
from raftlab.scene.tables import KINDS as TABLES
from raftlab.scene.tables import Table
from raftlab.trace.query import Query
from raftlab.trace.scope import NODE_NAMES
from raftlab.tutor.lesson import LATE, NOT_YET, Fail, Give, Goal, Lesson, Move, Until, Wait, WrongPath
from raftlab.tutor.steps import KINDS
from raftlab.tutor.text_file import CLUSTERS

if TYPE_CHECKING:
    from raftlab.boards.board import Board
    from raftlab.tutor.lesson import Action
    from raftlab.tutor.steps import LessonStep

NAME = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")
_COMMON = ("show", "focus", "do", "tables", "beats", "on-the-way", "real-etcd")
_SWITCHES = {
    "skip-lost-elections": "skips_lost_elections",
    "simple-commits": "has_simple_commits",
    "log-checks": "shows_checks",
    "commit-news": "shows_commit_news",
    "hide-terms": "hides_terms",
    "short-commits": "has_short_commits",
}
_DEFAULT_WITHIN_US = 30_000_000
_NOTHING = Query("False")  # This replaces a wrong query, so that the check of the file can continue.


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


def _check_name(reader: Reader, name: str, problem: str) -> None:
    if not NAME.fullmatch(name):
        reader.wrong(problem.format(name=name))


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
        _check_name(
            value.key or value, name, tr("a cluster's name must be lower-case words with hyphens, not {name!r}")
        )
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


def _grown(cluster: Scenario, commands: list[AnyCommand]) -> Scenario:
    """Return a copy of the cluster. If the commands add nodes, the copy has these nodes, too."""
    new = [name for it in commands if isinstance(it, ChangeMembers) for name in (*it.voters, *it.learners)]
    return replace(cluster, nodes=tuple(dict.fromkeys((*cluster.nodes, *new))))


def _steps(reader: Reader, clusters: dict[str, Scenario], boards: dict[str, Board]) -> tuple[LessonStep, ...]:
    """Return the steps. Report each mistake, and leave out a step that lacks its kind or a required key."""
    # These copies only track which node names a step can use. A step that adds a node also adds it to the copy.
    clusters = {name: _grown(it, [line.command for line in it.script]) for name, it in clusters.items()}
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
        identifier = found[kind.kind].text()
        _check_name(found[kind.kind], identifier, tr("a step's id must be lower-case words with hyphens, not {name!r}"))
        if any(step.id == identifier for step in steps):
            found[kind.kind].wrong(tr("two steps have the id {identifier!r}: change one id", identifier=identifier))
        if identifier == CLUSTERS:
            found[kind.kind].wrong(
                tr(
                    "a step can't have the id 'clusters', because the lesson's text file uses this name. "
                    "Choose another id"
                )
            )
        setup = fields.actions("do")
        beats = read_story(found["beats"]) if "beats" in found else ()
        if all(name in found for name in kind.required):
            own = kind.read(fields)
            own.update(show=fields.clusters, board=fields.board, tables=fields.tables())
            own.update(on_the_way=found["on-the-way"].texts() if "on-the-way" in found else ())
            own.update(real_etcd=found["real-etcd"].texts() if "real-etcd" in found else ())
            steps.append(kind(id=identifier, line=item.line, focus=focus, setup=setup, beats=beats, **own))
    if not steps and reader.is_list:
        reader.wrong(tr("a lesson needs at least one step"))
    return tuple(steps)


class StepFields:
    """Reads the values of one step. Each kind of step calls the methods that it needs.

    `show` names the clusters and the board of this step, and `focus` names the cluster or board that gets the commands.
    Both default to the values of the previous step. But in a step with its own `show`, `focus` defaults to the first
    name there.
    """

    def __init__(
        self,
        fields: dict[str, Reader],
        clusters: dict[str, Scenario],
        boards: dict[str, Board],
        show: tuple[str, ...],
        focus: str,
    ) -> None:
        self._fields = fields
        self._clusters, self._boards = clusters, boards
        self.show, self.focus = show, focus
        if "show" in fields:
            items = fields["show"].items()
            names = tuple(each.choice([*clusters, *boards]) for each in items)
            has_repeats = len({each.text() for each in items}) != len(names)
            if has_repeats or len(names) not in (1, 2):
                fields["show"].wrong(tr("'show' needs one name, or two different names"))
            elif len(names) == 2 and set(names) <= set(boards):
                fields["show"].wrong(tr("a step can show only one board: remove a board from 'show'"))
            self.show = names or show
            self.focus = self.show[0]
        if "focus" in fields:
            self.focus = fields["focus"].choice(self.show)
        self.clusters = tuple(name for name in self.show if name in clusters)
        self.board = next((name for name in self.show if name in boards), "")
        # Read the actions first: an action can add a node, and a goal can name this node.
        self._scripts: dict[str, tuple[Action, ...]] = {
            name: self._actions(fields[name]) for name in ("do", "then", "solution") if name in fields
        }

    @property
    def commands(self) -> tuple[str, ...]:
        """Return the valid values for `allow`: the moves of the board in focus, or else the names of the commands."""
        return (self._boards[self.focus].moves if self.focus in self._boards else ()) or tuple(COMMANDS)

    def __contains__(self, name: str) -> bool:
        return name in self._fields

    def __getitem__(self, name: str) -> Reader:
        return self._fields[name]

    def goal(self, name: str) -> Goal:
        """Read the goal from the YAML key `name`, together with the step's `within` and `holds-for`."""
        return self._goal(self._fields[name], self._fields)

    def actions(self, name: str) -> tuple[Action, ...]:
        """Return the actions from the YAML key `name`. The result is empty if the step doesn't have this key."""
        return self._scripts.get(name, ())

    def tables(self) -> tuple[Table, ...]:
        """Read the tables that the step shows below the cluster."""
        found = self["tables"].fields((), (*TABLES, "timeout")) if "tables" in self else {}
        if found and not self.clusters:
            self["tables"].wrong(tr("tables need a cluster: name a cluster in 'show'"))
        timeout_us = found.pop("timeout").duration(1000) if "timeout" in found else None
        return tuple(Table(kind, names.texts(), timeout_us) for kind, names in found.items())

    def names(self, name: str) -> tuple[str, ...]:
        """Read a list of names from the YAML key `name`. Report a name that is not valid or appears twice."""
        reader = self._fields[name]
        names = reader.texts()
        for item in reader.items():
            _check_name(item, item.text(), tr("an option's name must be lower-case words with hyphens, not {name!r}"))
        if len(set(names)) != len(names):
            reader.wrong(tr("two options have the same name: rename one option"))
        return names

    def fails(self, name: str) -> tuple[Fail, ...]:
        """Read the ways to fail a task from the YAML key `name`. Each way has a name and a condition."""
        found = self._fields[name].pairs() if name in self._fields else {}
        for fail, value in found.items():
            if fail in (LATE, NOT_YET):
                (value.key or value).wrong(tr("raftlab already uses the name {fail!r}. Choose another name", fail=fail))
            elif not NAME.fullmatch(fail):
                (value.key or value).wrong(
                    tr("a failure's name must be lower-case words with hyphens, not {fail!r}", fail=fail)
                )
        return tuple(Fail(fail, self._condition(value, self.focus)) for fail, value in found.items())

    def wrong_paths(self, name: str, ends: tuple[str, ...]) -> tuple[WrongPath, ...]:
        """Read the wrong paths from the YAML key `name`. The `leads-to` of each path must be one of `ends`."""
        found = []
        for item in self._fields[name].items():
            fields = item.fields(("path", "leads-to"))
            actions = self._actions(fields["path"]) if "path" in fields else ()
            found.append(WrongPath(actions, fields["leads-to"].choice(ends) if "leads-to" in fields else NOT_YET))
        if not found and self._fields[name].is_list:
            self._fields[name].wrong(tr("a step needs at least one wrong path. Add a mistake that a student can make"))
        return tuple(found)

    def _goal(self, reader: Reader, fields: dict[str, Reader]) -> Goal:
        holds_for = fields["holds-for"].duration() if "holds-for" in fields else 0
        within = fields["within"].duration() if "within" in fields else _DEFAULT_WITHIN_US
        if within <= holds_for:
            fields.get("within", reader).wrong(tr("'within' must be longer than 'holds-for'"))
        return replace(self._condition(reader, self._cluster(fields)), holds_for_us=holds_for, within_us=within)

    def _condition(self, reader: Reader, focus: str) -> Goal:
        """Read one query about `focus`, or a mapping from the names of clusters and boards to queries."""
        queries = {}
        for name, value in (reader.pairs() if reader.is_mapping else {focus: reader}).items():
            if name in self.show:
                queries[name] = self._query(value, name)
            else:
                (value.key or value).wrong(
                    tr("this step shows {show}, not {name!r}", show=", ".join(self.show), name=name)
                )
        queries = queries or {self.focus: _NOTHING}
        on_board = queries.pop(self.board, None)
        return Goal(tuple(queries.items()), on_board=on_board)

    def _cluster(self, fields: dict[str, Reader]) -> str:
        return fields["in"].choice(self.show) if "in" in fields else self.focus

    def _query(self, reader: Reader, cluster: str) -> Query:
        try:
            query = Query(reader.text(), nodes=self._clusters[cluster].nodes if cluster in self._clusters else ())
        except QueryError as error:
            reader.wrong(str(error))
            return _NOTHING
        if cluster in self._boards:
            facts = self._boards[cluster].facts()
            if unknown := sorted(query.asks_for.difference(facts)):
                reader.wrong(
                    tr(
                        "a query can't use {unknown}. This board offers {names}",
                        unknown=", ".join(unknown),
                        names=", ".join(facts) or tr("no names"),
                    )
                )
        elif unknown := query.unknown_names(self._clusters[cluster].nodes):
            nodes = ", ".join(self._clusters[cluster].nodes)
            reader.wrong(
                tr(
                    "a query can't use {unknown}. The nodes of {cluster!r} are {nodes}",
                    unknown=", ".join(unknown),
                    cluster=cluster,
                    nodes=nodes,
                )
            )
        elif unknown := query.unknown_fields():
            reader.wrong(
                tr(
                    "a node has no field {unknown!r}. The fields are {names}",
                    unknown=unknown[0],
                    names=", ".join(NODE_NAMES),
                )
            )
        return query

    def _actions(self, reader: Reader) -> tuple[Action, ...]:
        found: list[Action] = []
        for item in reader.items():
            words = item.pairs() if item.is_mapping else {}
            if "wait" in words:
                fields = item.fields(("wait",))
                found.append(Wait(fields["wait"].duration()))
            elif "move" in words:
                found.append(Move(item.fields(("move",))["move"].text()))
                if not self.board:
                    item.wrong(tr("a move needs a board: name a board in 'show'"))
            elif "until" in words:
                fields = item.fields(("until",), ("in", "within", "holds-for"))
                found.append(Until(self._goal(fields["until"], fields)))
            else:
                found.extend(self._commands(item))
        return tuple(found)

    def _commands(self, item: Reader) -> list[Action]:
        fields = item.fields((), (*COMMANDS, "in", "wait", "until"))
        cluster = self._cluster(fields)
        if cluster in self._boards:
            item.wrong(tr("{cluster!r} is a board. Write {{move: ...}}, or name a cluster with 'in'", cluster=cluster))
            return []
        given = read_commands(fields, item)
        for command in given:
            check_names(item, Scheduled(0, command), self._clusters[cluster].nodes)
        self._clusters[cluster] = _grown(self._clusters[cluster], list(given))
        return [Give(command, cluster) for command in given]
