"""Read the values of one step in lesson.yaml: its actions, goals, tables and wrong paths."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, ChangeMembers
from raftlab.core.errors import QueryError
from raftlab.core.model import Scheduled
from raftlab.core.scenario import Scenario
from raftlab.documents import Reader
from raftlab.documents.commands import COMMANDS, read_commands
from raftlab.documents.scenario import check_names
from raftlab.language import tr
from raftlab.scene.tables import KINDS as TABLES
from raftlab.scene.tables import Table
from raftlab.trace.node_view import NODE_NAMES
from raftlab.trace.query import Query
from raftlab.tutor.lesson import LATE, NOT_YET, Fail, Give, Goal, Move, Until, Wait, WrongPath

if TYPE_CHECKING:
    from raftlab.boards.board import Board
    from raftlab.tutor.lesson import Action

NAME = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")
_DEFAULT_WITHIN_US = 30_000_000
_LEAST_TIMEOUT_US = 1000
_NOTHING = Query("False")  # This replaces a wrong query, so that the check of the file can continue.


def check_name(reader: Reader, name: str, problem: str) -> None:
    """Report the `problem` unless `name` is lower-case words with hyphens."""
    if not NAME.fullmatch(name):
        reader.wrong(problem.format(name=name))


def with_added_nodes(cluster: Scenario, commands: list[AnyCommand]) -> Scenario:
    """Return a copy of the cluster. If the commands add nodes, the copy has these nodes, too."""
    new = [name for it in commands if isinstance(it, ChangeMembers) for name in (*it.voters, *it.learners)]
    return replace(cluster, nodes=tuple(dict.fromkeys((*cluster.nodes, *new))))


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
        found = self["tables"].fields((), (*TABLES, "timeout", "later")) if "tables" in self else {}
        if found and not self.clusters:
            self["tables"].wrong(tr("tables need a cluster: name a cluster in 'show'"))
        timeout_us = found.pop("timeout").duration(_LEAST_TIMEOUT_US) if "timeout" in found else None
        later = found.pop("later").items() if "later" in found else ()
        for item in later:
            if item.text() not in found:
                item.wrong(tr("this step has no table {name!r}: add it, or remove it from 'later'", name=item.text()))
        hidden = {it.text() for it in later}
        return tuple(
            Table(kind, names.texts(), timeout_us, comes_later=kind in hidden) for kind, names in found.items()
        )

    def names(self, name: str) -> tuple[str, ...]:
        """Read a list of names from the YAML key `name`. Report a name that is not valid or appears twice."""
        reader = self._fields[name]
        names = reader.texts()
        for item in reader.items():
            check_name(item, item.text(), tr("an option's name must be lower-case words with hyphens, not {name!r}"))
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
        return replace(self._condition(reader, self._target(fields)), holds_for_us=holds_for, within_us=within)

    def _condition(self, reader: Reader, focus: str) -> Goal:
        """Read one query about `focus`, or a mapping from the names of clusters and boards to queries."""
        queries = {}
        for name, value in (reader.pairs() if reader.is_mapping else {focus: reader}).items():
            if name in self.show:
                queries[name] = self.query(value, name)
            else:
                (value.key or value).wrong(
                    tr(
                        "this step doesn't show {name!r}. Name one of these: {show}",
                        show=", ".join(self.show),
                        name=name,
                    )
                )
        queries = queries or {self.focus: _NOTHING}
        on_board = queries.pop(self.board, None)
        return Goal(tuple(queries.items()), on_board=on_board)

    def _target(self, fields: dict[str, Reader]) -> str:
        """Return the cluster or board that the key `in` names, or else the one in focus."""
        return fields["in"].choice(self.show) if "in" in fields else self.focus

    def query(self, reader: Reader, cluster: str) -> Query:
        """Read a query about the cluster or board with this name."""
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
        cluster = self._target(fields)
        if cluster in self._boards:
            item.wrong(tr("{cluster!r} is a board. Write {{move: ...}}, or name a cluster with 'in'", cluster=cluster))
            return []
        given = read_commands(fields, item)
        for command in given:
            check_names(item, Scheduled(0, command), self._clusters[cluster].nodes)
        self._clusters[cluster] = with_added_nodes(self._clusters[cluster], list(given))
        return [Give(command, cluster) for command in given]
