"""Choose between a full search and random runs, and report the result. `caveats` says what it proves."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import asdict

from raftlab.core.errors import QueryError, RaftlabError
from raftlab.core.model import LEADER, Cluster
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.explore import caveats
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.defaults import AIMS, default_limits, needs_clocks
from raftlab.explore.limits import Limits
from raftlab.explore.random_runs import SETTINGS, RandomRuns
from raftlab.explore.replay import replay
from raftlab.explore.result import Exploration, Result, SearchedRuns
from raftlab.explore.search import Search
from raftlab.language import shown, tr
from raftlab.trace.node_view import NodeView, field_hint
from raftlab.trace.query import Query

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.engine import Rules
    from raftlab.explore.actions import Action
    from raftlab.trace import Timeline

EXAMPLES: Final = {"two leaders at once": "len(leaders) >= 2", "no leader": "leader is None"}  # not translated
"""A user can give one of these names to `--reach`, instead of the condition itself."""
_LEFT_OUT: Final = frozenset({"transfer_to", "catch_up", "id", "commit_at_crash", "clock_rate"})
"""A search gives no value to these fields of a node, or ignores them when it compares states."""


def explore(
    off: tuple[str, ...] = (), limits: Limits | None = None, guarantee: str | None = None, reach: str | None = None
) -> Exploration:
    """Return a search that has not begun yet.

    Args:
        off: These are the names of the rules to break, such as "vote-twice".
        limits: If this is None, raftlab chooses limits for `off`. If timing matters, it tries random runs instead.
        guarantee: The search checks only this guarantee, such as "log-matching". None normally means all guarantees.
        reach: The search looks for this condition (see trace.query) instead of a broken guarantee.

    Raises:
        RaftlabError: The guarantee is unknown, the condition is invalid, or both are given.
    """
    if off and all(map(needs_clocks, off)) and limits is None and reach is None:
        for setting in (SETTINGS[variant] for variant in off):
            if guarantee is None or _typed(guarantee) == _typed(setting.property):
                if "timeout-below-round-trip" in off and len(set(off)) > 1:
                    raise RaftlabError(
                        tr("`timeout-below-round-trip` needs its own timing. Search with this variant alone")
                    )
                return RandomRuns(off, setting)
    if guarantee is None and reach is None and limits is None:
        guarantee = AIMS.get(off)
    return AllRuns(off, limits or default_limits(off), guarantee, reach)


class AllRuns(SearchedRuns):
    """Searches all runs within limits. For the arguments, see `explore` and `ClusterModel`."""

    def __init__(
        self,
        off: tuple[str, ...],
        limits: Limits,
        guarantee: str | None = None,
        reach: str | None = None,
        rules: Rules | None = None,
    ) -> None:
        if guarantee is not None and reach is not None:
            raise RaftlabError(tr("a search can look for only one thing. Use --property or --reach, but not both"))
        self.off, self.limits = off, limits
        self.guarantee = None if guarantee is None else _guarantee(guarantee)
        self.reach = None if reach is None else _condition(reach, limits)
        guarantees = [self.guarantee] if self.guarantee else list(GUARANTEES)
        self.checked = [] if self.reach else guarantees
        self.model = ClusterModel(off, limits, self.checked, self.reach, rules)
        self.search = Search(self.model, limits.depth)

    def result(self) -> Result:
        """Return the result so far. If the search has found a run, replay it in a simulation to get its trace."""
        path = self.search.path()
        name = self.model.broken(path[-1]) if path else None
        timeline, sentences = self._found(path, name) if name else (None, list(caveats.not_found(self)))
        if self.reach is None:
            text = tr("The harm of `{variant}` depends on time. This search ignores time, so it can't show this harm.")
            sentences += [text.format(variant=variant) for variant in self.off if needs_clocks(variant)]
        if self.guarantee:
            sentences.append(tr("This search checks only {guarantee}.", guarantee=shown(self.guarantee)))
        if not (path and caveats.is_standard(self)):
            sentences += caveats.about_limits(self)
        if self.limits.torn:
            sentences.append(
                tr(
                    "The limit `torn` counts crashes that damage a disk. After each such crash, the node tries to "
                    "restart. The limit `restarts` doesn't count these restarts."
                )
            )
        is_complete = bool(path) or (self.done and not self.model.nodes.stuck)
        return Result(bool(path), is_complete, name, timeline, self.progress(), asdict(self.limits), tuple(sentences))

    def actions(self, path: list[int]) -> list[Action]:
        """Return the actions that lead through the states in `path`."""
        return [action for step in pairwise(path) for action in self.model.actions(*step)]

    def _found(self, path: list[int], name: str) -> tuple[Timeline, list[str]]:
        """Replay the run that breaks the guarantee `name`, or meets the condition. Return its trace and sentences."""
        timeline, broken = replay(self.model, self.actions(path), name)
        length = self._about_length(len(path) - 1)
        if self.reach is not None:
            end = timeline.state(len(timeline) - 1)
            assert self.reach.holds(end), "the simulation doesn't reach the condition"
            sentences = [tr("A run reaches `{name}`.", name=name), *_last_values(self.reach, end), length]
            if not self.off and _has_leaders_of_different_terms(end):
                sentences.append(
                    tr("Several nodes now lead, in different terms. This is safe: Raft allows one leader in each term.")
                )
            return timeline, sentences
        # After two nodes have applied different entries, the checker leaves out some other checks.
        is_confirmed = any(it.invariant in (name, "State Machine Safety") for it in broken)
        assert is_confirmed, f"the checker doesn't confirm that the run breaks {name}"
        if name == "Linearizable Read":
            return timeline, [tr("A run breaks {name}: a node answers a read with old data.", name=shown(name)), length]
        return timeline, [tr("A run breaks {name}.", name=shown(name)), length]  # The story's end says how.

    def _about_length(self, steps: int) -> str:
        """Return the sentence that says that the found run is a shortest one."""
        if caveats.is_standard(self):
            return tr(
                "No shorter run exists within the limits `{limits}`. `raftlab guide explore` explains these limits.",
                limits=caveats.pasteable(self, self.limits),
            )
        if steps < 2:
            return tr("The run has only one step.") if steps else tr("The condition is already true at the start.")
        return tr(
            "The run has {steps} steps. No run within the limits needs fewer steps. Each line above can describe "
            "several steps, or only a part of a step.",
            steps=steps,
        )


def _has_leaders_of_different_terms(cluster: Cluster) -> bool:
    """Return whether several nodes lead, and no two of them lead the same term."""
    terms = [node.current_term for node in cluster.nodes.values() if node.role is LEADER]
    return len(terms) > 1 and len(set(terms)) == len(terms)


def _last_values(reach: Query, cluster: Cluster) -> Iterator[str]:
    """Yield a sentence for each number that a condition uses, with its value on each node."""
    for field in sorted(reach.fields & {"term", "commit", "applied", "last_index", "last_term", "snapshot_index"}):
        values = (f"`{it.name}.{field}={getattr(NodeView(it, cluster), field)}`" for it in cluster.nodes.values())
        yield tr("At the end: {values}.", values=", ".join(values))


def _typed(name: str) -> str:
    """Return a guarantee's name as a user types it, such as "log-matching"."""
    return name.lower().replace(" ", "-")


def _guarantee(text: str) -> str:
    names = {_typed(name): name for name in GUARANTEES}
    name = names.get(_typed(text))
    if _typed(text) == "liveness":
        raise RaftlabError(
            tr("this search has no clocks, so it can't check Liveness. Try `raftlab explore --off same-timeout`")
        )
    if name is None:
        raise RaftlabError(
            tr("this search can't check {text!r}. Choose one of {names}", text=text, names=", ".join(names))
        )
    return name


def _condition(text: str, limits: Limits) -> Query:
    try:
        query = Query(EXAMPLES.get(text, text))
    except QueryError as error:
        if not isinstance(error.__context__, SyntaxError):
            raise
        if phrase := next((it for it in EXAMPLES if it in text), None):
            hint = tr("`{phrase}` works only alone. In a longer condition, write `{code}`")
            raise QueryError(hint.format(phrase=phrase, code=EXAMPLES[phrase])) from None
        hint = tr("{problem}. A condition can't use events, such as a crash. Ask about the nodes, as in `n1.term > 1`")
        raise QueryError(hint.format(problem=error)) from None
    nodes = limits.scenario(()).nodes
    for field in query.unknown_fields():
        if hint := field_hint(field):
            raise RaftlabError(f"{tr('a node has no field {name!r}', name=field)}. {hint}")
    unknown = query.unknown_names(nodes) + query.unknown_quoted_nodes(nodes) + query.unknown_fields()
    if unknown:
        raise RaftlabError(
            tr("there is no node or field {unknown!r}. Try a condition like `n1.term > 1`", unknown=unknown[0])
        )
    if not query.needs_state and not query.about_event:
        raise RaftlabError(tr("this condition doesn't ask about the nodes. Try a condition like `n1.term > 1`"))
    if not query.about_state_alone or "cut" in query.asks_for or query.fields & {"hears", "reaches"}:
        raise RaftlabError(tr("a search can't check events, times or links. Ask about the nodes, as in `n1.term > 1`"))
    if left_out := query.fields & _LEFT_OUT:
        raise RaftlabError(tr("a search can't check `{field}`. Remove it from your condition", field=min(left_out)))
    return query
