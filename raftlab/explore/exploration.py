"""Choose between a full search and random runs, and explain to the user what the result proves."""

from __future__ import annotations

import re
from itertools import filterfalse, islice, pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import asdict

from raftlab.core.errors import QueryError, RaftlabError
from raftlab.core.model import LEADER, Cluster
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.defaults import AIMS, TRUE_RULES, default_limits, needs_clocks
from raftlab.explore.guarantees import Used
from raftlab.explore.limits import STEPS, Limits
from raftlab.explore.random_runs import SETTINGS, RandomRuns
from raftlab.explore.replay import replay
from raftlab.explore.result import Exploration, Result, SearchedRuns
from raftlab.explore.search import Search
from raftlab.language import listed, shown, tr
from raftlab.language import sentences as joined
from raftlab.trace.query import Query
from raftlab.trace.scope import NodeView, field_hint

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.engine import Rules
    from raftlab.explore.actions import Action
    from raftlab.trace import Timeline

EXAMPLES: Final = {"two leaders at once": "len(leaders) >= 2", "no leader": "leader is None"}  # not translated
"""A user can give one of these names to `--reach`, instead of the condition itself."""
_NEEDED: Final = {
    "reads": ("reads=1",),
    "snapshot": ("snapshots=1",),
    "snapshot_index": ("snapshots=1",),
    "disk_index": ("disk=slow",),
    "config": ("changes=1",),
    "config_index": ("changes=1",),
    "outgoing": ("changes=1", "membership=joint"),
    "learners": ("learners=1",),
}
"""If a condition uses one of these fields or values, the search needs these limits. The defaults aren't enough."""
_LEFT_OUT: Final = frozenset({"transfer_to", "catch_up", "id", "commit_at_crash"})
"""A search gives no value to these fields of a node, or ignores them when it compares states."""
_STUCK: Final = {
    "next_index": tr(
        "In some steps, a leader must send a message, but believes that the follower has more entries than the leader "
        "itself. The leader can't build this message."
    ),
    "commit_index": tr("In some steps, a node must apply a committed entry, but its log doesn't have this entry."),
    "long_log": tr("In some steps, a log gets more than twice as many entries as correct leaders could create."),
    "other": tr("In some steps, one of raftlab's own checks of a node fails."),
}
"""These sentences explain the reasons in `NodeStates.stuck`."""
_SAMPLE: Final = 10_000
"""We warn if a condition has no value in some states. To stay fast, we check only this many states for this warning."""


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
                if {*off} > {"timeout-below-round-trip"}:  # This variant exists only in its own cluster.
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
        self.checked = [] if self.reach else [self.guarantee] if self.guarantee else list(GUARANTEES)
        self.model = ClusterModel(off, limits, self.checked, self.reach, rules)
        self.search = Search(self.model, limits.depth)

    def result(self) -> Result:
        """Return the result so far. If the search has found a run, replay it in a simulation to get its trace."""
        path = self.search.path()
        name = self.model.broken(path[-1]) if path else None
        timeline, sentences = self._found(path, name) if name else (None, list(self.not_found()))
        for it in () if self.reach else filter(needs_clocks, self.off):
            sentences.append(tr("This search has no clocks, so it can't show what `{variant}` breaks.", variant=it))
        if self.guarantee:
            sentences.append(tr("This search checks only {guarantee}.", guarantee=shown(self.guarantee)))
        if not (path and self._is_standard):
            sentences += self._about_limits()
        if self.limits.torn:
            sentences.append(
                tr(
                    "The limit `torn` counts crashes that damage a disk. After each such crash, the node tries to "
                    "restart. These restarts don't count toward `restarts`."
                )
            )
        is_complete = bool(path) or (self.done and not self.model.nodes.stuck)
        return Result(bool(path), is_complete, name, timeline, self.progress(), asdict(self.limits), tuple(sentences))

    @property
    def _is_standard(self) -> bool:
        """Return whether the user has only switched rules off. In this case, one line about the limits is enough."""
        return bool(self.off) and self.reach is None and self.limits == default_limits(self.off)

    def _about_limits(self) -> list[str]:
        limits = self._pasteable(self.limits)
        sentences = [
            STEPS[self.limits.step],
            tr(
                "The limits are `{limits}`. Limits say how much can happen in a run. You can change them with --limit.",
                limits=limits,
            ),
        ]
        if not self.limits.messages:
            sentences.append(tr("In these runs, no message arrives late or twice."))
        elif self.limits.step == "round":
            sentences.append(tr("A message can also arrive late, in a step of its own. Then its answer can get lost."))
        elif self.limits.messages == 1:
            sentences.append(
                tr(
                    "The network carries only one message at a time, and loses all other messages. "
                    "Also try `messages=2`."
                )
            )
        if self.model.n1_begins:
            sentences.append(tr("In each run, n1 starts the first election."))
        if self.limits.elections == "won":
            sentences.append(tr("The search tries only elections that the candidate wins in one round."))
        return sentences

    def _pasteable(self, limits: Limits) -> str:
        """Return `limits` as a text for `--limit`. The text means the same with and without the broken rules."""
        return limits.text(default_limits(self.off), TRUE_RULES)

    def actions(self, path: list[int]) -> list[Action]:
        """Return the actions that lead through the states in `path`."""
        return [action for step in pairwise(path) for action in self.model.actions(*step)]

    def _found(self, path: list[int], name: str) -> tuple[Timeline, list[str]]:
        timeline, broken = replay(self.model, self.actions(path), name)
        steps = len(path) - 1
        shortest = tr(
            "The run has {steps} steps. One line above can tell several steps, or only a part of a step. No run "
            "within the limits needs fewer steps.",
            steps=steps,
        )
        if self._is_standard:
            shortest = tr(
                "No shorter run exists within the limits `{limits}`. docs/explore.md explains these limits.",
                limits=self._pasteable(self.limits),
            )
        elif steps < 2:
            shortest = tr("The run has only one step.") if steps else tr("The condition is already true at the start.")
        if self.reach is not None:
            assert self.reach.holds(timeline.state(len(timeline) - 1)), "the simulation doesn't reach the condition"
            sentences = [tr("A run reaches `{name}`.", name=name), shortest]
            sentences[1:1] = _last_values(self.reach, timeline.state(len(timeline) - 1))
            nodes = timeline.state(len(timeline) - 1).nodes.values()
            terms = [node.current_term for node in nodes if node.role is LEADER]
            if len(set(terms)) == len(terms) > 1 and not self.off:
                sentences.append(
                    tr("Several nodes now lead, in different terms. This is safe: Raft allows one leader in each term.")
                )
            return timeline, sentences
        # After two nodes have applied different entries, the checker leaves out some other checks.
        is_confirmed = any(it.invariant in (name, "State Machine Safety") for it in broken)
        assert is_confirmed, f"the checker doesn't confirm that the run breaks {name}"
        if name == "Linearizable Read":
            return timeline, [
                tr("A run breaks {name}: a node answers a read with old data.", name=shown(name)),
                shortest,
            ]
        return timeline, [tr("A run breaks {name}.", name=shown(name)), shortest]  # The story's end says how.

    def not_found(self) -> Iterator[str]:
        """Yield sentences for a search that has found nothing. They say what this proves, and what it doesn't prove."""
        can_miss = self.guarantee == "Linearizable Read" and self.off and self.limits.reads
        if not self.done:
            yield tr("The answer is partial: the search stopped early. It has found nothing so far.")
            count = len(self.search.levels) - 1
            yield tr("Within the limits, the search has checked all runs up to step {count}.", count=count)
            yield from self._skipped()
            yield from self._needed_limits(self.reach) if self.reach else ()
        elif self.model.nodes.stuck:
            yield tr("The answer is partial: the search skipped some steps. It has found nothing in the other steps.")
            yield from self._skipped()
            yield from self._needed_limits(self.reach) if self.reach else ()
        elif self.reach:
            yield tr("No run within the limits reaches `{text}` at the end of a step.", text=self.reach.text)
            yield from self._doubts(self.reach)
            yield from (advice := list(self._needed_limits(self.reach)))
            if "applied" in self.reach.fields:
                yield tr("In a search, a node applies an entry as soon as it knows that the entry is committed.")
            if self.limits.elections == "won":
                yield tr("To include elections that the candidate doesn't win in one round, try `elections=any`.")
            elif self.limits.step == "round" and not advice:
                yield tr("If your condition is true only while a message is on its way, try `step=message`.")
            yield tr("The search doesn't include some parts of Raft, such as PreVote and leases.")
            yield tr(
                "In a search, a new leader stores an empty entry only if a read or a membership change needs this "
                "entry."
            )
            if self.limits.restarts and not self.limits.torn:
                yield tr("In a search, a node that crashes always restarts in the same step.")
        elif can_miss:
            yield tr("The search has found no read with an old answer, but this is not a proof.")
        elif self.guarantee:
            yield tr("No run within the limits breaks {guarantee}.", guarantee=shown(self.guarantee))
        else:
            yield tr("No run within the limits breaks a guarantee.")
        if can_miss:
            yield tr(
                "If two nodes have applied different commands at the same index, this check can miss an old answer."
            )
        for variant in () if self.reach else filterfalse(needs_clocks, self.off):
            if self.guarantee not in (None, AIMS.get((variant,))):
                yield (
                    tr("But `{variant}` is not safe. To see what it breaks, search without `--property`.")
                    if self._is_standard
                    else tr(
                        "But `{variant}` is not safe. To see what it breaks, search without `--property` and without "
                        "`--limit`."
                    )
                ).format(variant=variant)
            elif self.limits == default_limits((variant,)) and not self.done:
                yield tr("But `{variant}` is not safe. Let the search run longer.", variant=variant)
            else:
                needed = self._pasteable(default_limits((variant,)))
                yield tr(
                    "But `{variant}` is not safe: it breaks a guarantee with the limits `{needed}`.",
                    variant=variant,
                    needed=needed,
                )
        if "read-at-once" in self.off and self.limits.commands < 2:
            yield tr("Even with `read-at-once`, a leader must commit an entry of its term before it answers a read.")
        if "truncate-without-conflict" in self.off and self.limits.commands < 2:
            yield tr("In this variant, a heartbeat deletes nothing. If it did, one command would be enough for a loss.")
        if self.done:
            yield from self._never_happened()
        yield from self._untested()
        if self.done and not self._cannot_test(self.guarantee):
            yield tr("With larger limits, the result can be different.")

    def _skipped(self) -> Iterator[str]:
        """Yield sentences that say which steps the search has skipped, and why."""
        if stuck := self.model.nodes.stuck:
            yield from (_STUCK[reason] for reason in sorted(stuck))
            yield tr(
                "This is impossible in correct Raft. The search skipped such steps. "
                "So the result says nothing about runs that have such a step."
            )

    def _doubts(self, reach: Query) -> Iterator[str]:
        """Yield warnings if the condition had no fair chance to become true."""
        states, cluster = self.search.parents, self.model.cluster
        if not any(reach.has_answer(cluster(it)) for it in states):
            yield tr("But this condition had no value in any state. Check each part of the condition.")
        elif not all(reach.has_answer(cluster(it)) for it in islice(states, _SAMPLE)):
            yield tr(
                "In some states, a part of the condition has no value. For example, `leader.term` has no value if "
                "there is no leader. In these states, the whole condition is false."
            )

    def _needed_limits(self, reach: Query) -> Iterator[str]:
        """Yield a warning for each field, command, index or term of the condition that needs a larger limit."""
        advice = tr("Your condition uses `{field}`, so add `--limit {limit}`.")
        for field in sorted((reach.fields | reach.texts) & _NEEDED.keys()):
            for limit in _NEEDED[field]:
                name = limit.partition("=")[0]
                if getattr(self.limits, name) == getattr(Limits(), name):
                    yield advice.format(field=field, limit=limit)
        last_command = max((int(it[2:]) for it in reach.texts if re.fullmatch(r"x=[1-9]\d?", it)), default=0)
        if last_command > self.limits.commands:
            yield advice.format(field=f"x={last_command}", limit=f"commands={last_command}")
        index, comparison = _highest_need("commit|applied|last_index", reach)
        if max(self.limits.commands, *(node.log.last_index for node in self.model.nodes.nodes)) < index < 100:
            yield advice.format(field=comparison, limit=f"commands={index}")
        if _highest_need("term", reach)[0] > self.limits.terms:
            yield tr("The limit `terms={terms}` allows no higher term than {terms}.", terms=self.limits.terms)

    def _untested(self) -> Iterator[str]:
        """Yield warnings about the guarantees that the limits are too small to test, with the limits that they need."""
        groups: dict[tuple[tuple[str, str], ...], list[str]] = {}
        for name in self.checked:
            if self._cannot_test(name):
                yield tr(
                    "This search can't test Leader Completeness, even with larger limits. This guarantee is about the "
                    "leader of a higher term, but with this variant no node raises its term."
                )
            elif missing := tuple(self._missing(name)):
                groups.setdefault(missing, []).append(shown(name))
        for missing, names in groups.items():
            yield joined(
                tr("This search is too small to test {guarantees}.", guarantees=listed(names)),
                *(reason for reason, _ in missing),
                tr("Add `{options}`.", options=" ".join(f"--limit {limit}" for _, limit in missing)),  # not translated
            )

    def _cannot_test(self, guarantee: str | None) -> bool:
        """Return whether this search can't test `guarantee`, even with larger limits."""
        return guarantee == "Leader Completeness" and "stand-without-raising-term" in self.off

    def _missing(self, guarantee: str) -> Iterator[tuple[str, str]]:
        """Yield a reason and a larger limit for each thing that a test of `guarantee` needs, but no run can have."""
        limits = self.limits
        if guarantee == "Leader Completeness" and limits.terms < 2:
            yield tr("This guarantee is about the leader of a higher term."), "terms=2"
        elif not limits.terms and "stand-without-raising-term" not in self.off:
            yield tr("No node can start an election."), "terms=1"
        # If a disk can lose entries, even a single log can contradict its own past.
        compares_logs = (
            guarantee in ("Log Matching", "State Machine Safety") and not limits.torn and limits.disk == "fast"
        )
        if limits.nodes == 1 and not limits.changes and (compares_logs or guarantee == "Election Safety"):
            yield tr("The cluster has only one voter."), "nodes=3"
        # Membership changes, reads and retries can add entries, too.
        has_other_entries = limits.changes or limits.reads or (limits.commands and limits.retries)
        if guarantee in ("Linearizable Read", "At Most Once") or not has_other_entries:
            if not limits.commands and guarantee != "Election Safety":
                yield tr("No client sends a command."), "commands=2"
            elif limits.commands == 1 and guarantee in ("Log Matching", "State Machine Safety"):
                yield tr("With only one command, no two entries can differ."), "commands=2"
            elif limits.commands == 1 and guarantee == "Leader Completeness" and limits.terms < 2 and self.off:
                yield tr("Some variants need two commands to break it."), "commands=2"
        if guarantee == "Linearizable Read" and not limits.reads:
            yield tr("In these runs, no client reads."), "reads=1"
        if guarantee == "At Most Once" and not limits.retries:
            yield tr("This check covers only commands that a client repeats, and these runs have none."), "retries=1"

    def _never_happened(self) -> Iterator[str]:
        """Yield warnings if the limits were too small to test much, for example if no node became the leader."""
        nodes, limits = self.model.nodes.nodes, self.limits
        if not any(node.role is LEADER for node in nodes):
            yield tr("In these runs, no node becomes the leader.")
            if limits.step == "message" and limits.terms and limits.messages < limits.nodes // 2:
                text = tr("A candidate's requests reach too few nodes. So first add `--limit messages={count}`.")
                yield text.format(count=limits.nodes // 2)
            return
        if not any(node.commit_index for node in nodes):
            yield tr("In these runs, no entry is committed.")
        used = {fact.limit for past in self.model.pasts.key for fact in past if type(fact) is Used}
        for name in ("commands", "retries", "reads", "restarts", "torn", "snapshots", "changes"):
            if getattr(limits, name) and name not in used:
                limit = f"{name}={getattr(limits, name)}"
                yield tr("No run uses `{limit}`, because the other limits are too small.", limit=limit)


def _last_values(reach: Query, cluster: Cluster) -> Iterator[str]:
    """Yield a sentence for each number that a condition uses, with its value on each node."""
    for field in sorted(reach.fields & {"term", "commit", "applied", "last_index", "last_term", "snapshot_index"}):
        values = (f"`{it.name}.{field}={getattr(NodeView(it, cluster), field)}`" for it in cluster.nodes.values())
        yield tr("At the end: {values}.", values=", ".join(values))


def _highest_need(fields: str, reach: Query) -> tuple[int, str]:
    """Return the highest value that a condition needs in one of the `fields`, and the comparison: (3, "term > 2")."""
    found = re.finditer(rf"(?:{fields}) *(==|>=|>) *(\d{{1,9}})", reach.text)
    return max(((int(it[2]) + (it[1] == ">"), it[0]) for it in found), default=(0, ""))


def _typed(name: str) -> str:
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
            tr(
                "there is no node or field {unknown!r}. Try a condition like `n1.term > 1`",
                unknown=unknown[0],
            )
        )
    if not query.needs_state and not query.about_event:
        raise RaftlabError(tr("this condition doesn't ask about the nodes. Try a condition like `n1.term > 1`"))
    if not query.about_state_alone or "cut" in query.asks_for or query.fields & {"hears", "reaches"}:
        raise RaftlabError(tr("a search can't check events, times or links. Ask about the nodes, as in `n1.term > 1`"))
    if left_out := query.fields & _LEFT_OUT:
        raise RaftlabError(tr("a search can't check `{field}`. Remove it from your condition", field=min(left_out)))
    return query
