"""Read the files of a recording, find out what their lines can prove, and check the rules."""

from __future__ import annotations

from collections import defaultdict
from heapq import merge
from operator import attrgetter
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.errors import TraceError
from raftlab.core.invariants.recorded import Assumption, State, Verdict, check_states
from raftlab.core.model import FOLLOWER, LEADER
from raftlab.core.origin import OWN_RAFT, Doubt, Origin
from raftlab.importers.imported import FileReport
from raftlab.importers.own_raft.clusters import split
from raftlab.importers.own_raft.lines import FileLine, decode_lines, unknown_fields
from raftlab.importers.own_raft.states import states_of
from raftlab.importers.printable import printable
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.core.events import Event
    from raftlab.importers.imported import Imported
    from raftlab.importers.source import Progress, Source

    Lines = list[FileLine]

MOST_NODES: Final = 100
_MOST_IMPORTANT_FIRST: Final = (
    Assumption.ENTRIES, Assumption.EVERY_CHANGE, Assumption.VOTERS, Assumption.NO_LEARNERS, Assumption.MAJORITIES,
    Assumption.VOTES, Assumption.ORDER,
)  # fmt: skip


class Recording(Struct, kw_only=True):
    """The states of one cluster's nodes in order, and the results of their check."""

    states: list[State]
    nodes: tuple[str, ...]
    verdict: Verdict
    files: list[FileReport]
    texts: dict[str, list[bytes]]  # the raw lines of each file
    has_clock: bool
    cut_short: str  # a warning about an incomplete file, or ""
    clusters: int  # the number of clusters in the files
    termless_snapshot: tuple[State, int] | None  # the first state with a snapshot whose `before` is 0 or less
    omits_before: bool  # The recording has snapshots, but no snapshot has the field `before`.
    sets_before: bool  # Some snapshot has a `before` other than 0, which is the default value in Go and Java.
    starts_with_zero: bool  # Each node has a line in term 0, and all these lines have a vote for S0.

    def place(self, where: State | Origin) -> str:
        """Return a place such as "run.jsonl:7". Keep the folder if another file has the same name."""
        name = Path(where.file).name
        is_shared = any(it != where.file and Path(it).name == name for it in self.texts)
        return f"{where.file if is_shared else name}:{where.line}"

    def place_of_event(self, trace: Imported, event: Event) -> str:
        """Return the place of the line that an event of this recording's trace comes from, or ""."""
        origin = next(origin for it, origin in zip(trace.events, trace.origins, strict=True) if it is event)
        return self.place(origin) if origin else ""

    def false_assumption(self) -> Assumption | None:
        """Return the most important assumption that is false, or None."""
        # A doubt about a majority would distract from a rule that is certainly broken.
        ignored = (Assumption.MAJORITIES, Assumption.ORDER) if self.verdict.violations else ()
        return next((it for it in _MOST_IMPORTANT_FIRST if it not in (*self.verdict.assumptions, *ignored)), None)

    def doubt(self) -> Doubt | None:
        """Return the line that lacks a majority but can't prove a broken rule, or None."""
        if not (assumption := self.false_assumption()) or assumption not in self.verdict.doubts:
            return None
        rule, state = self.verdict.doubts[assumption]
        return Doubt(state.node, rule, self.place(state))

    def unknown_fields(self) -> list[str]:
        """Return the names of the fields that raftlab doesn't know."""
        return unknown_fields(self.texts[it.file][it.line - 1] for it in self.states)

    def has_only_starts(self) -> bool:
        """Return whether the lines show one cluster with no mistake, and only starts and crashes."""
        starts = (it.role is FOLLOWER and (it.is_first or it.restarted) for it in self.states if not it.dead)
        return self.clusters == 1 and not (self.verdict.violations or self.termless_snapshot) and all(starts)

    def kept_votes(self) -> Iterator[State]:
        """Yield each state in which a node keeps its old vote in a new term, although it can't have got a request."""
        if Assumption.NUMBERED not in self.verdict.assumptions:
            return
        # In Go, a request can leave before `Unlock` records the candidate. So the candidate's line can come after the
        # voter's line. If the test ends at this moment, the candidate's line never comes.
        asking = [it for it in self.states if it.role is not FOLLOWER or it.dead]
        terms = {it.term for it in asking}
        can_ask = {(it.term, it.node) for it in asking if it.is_first or it.dead}
        running = [it for it in self.states if not it.dead]
        ends = [*{it.node: it for it in running}.values(), *(it.previous for it in running if it.restarted)]
        crashed = {id(it.previous) for it in self.states if it.dead}  # The line of a crash would show the new term.
        ends = [it for it in ends if it.role is not LEADER and id(it) not in crashed]
        # A node can ask only after the line before its candidacy, or after the last line of its process.
        may_ask_next = defaultdict[int, set[tuple[int, str]]](set)
        for line, term in (*((it.previous, it.term) for it in asking), *((it, it.term + 1) for it in ends)):
            may_ask_next[id(line)].add((term, line.node))
        if Assumption.ORDER not in self.verdict.assumptions:
            can_ask.update(*may_ask_next.values())
        for state in self.states:
            can_ask.update(may_ask_next.get(id(state), ()))
            # If lines are missing, the node can have started an election and lost it.
            can_be_new = state.vote == state.node and Assumption.EVERY_CHANGE not in self.verdict.assumptions
            is_unasked = state.term in terms and (state.term, state.vote) not in can_ask
            if is_unasked and state.keeps_vote and not state.restarted and not can_be_new:
                yield state


def read_recording(sources: Sequence[Source], progress: Progress | None = None) -> Recording:
    """Read and check the files of one cluster. Raise TraceError if a line is invalid.

    If a file has several clusters, return the first cluster that breaks a rule, or else the last cluster.
    """
    texts = {it.name: [text for _, text in it.lines(progress)] for it in sources}
    reports = [FileReport(name, OWN_RAFT, len(lines)) for name, lines in texts.items()]
    files = [decode_lines(texts[it.file], it) for it in reports]
    has_clock = all(file[0].line.t is not None for file in files)
    if len(files) > 1:
        _check_one_cluster(files, has_clock)
    lines = list(merge(*files, key=lambda it: it.line.t or 0))
    names = _node_names(lines, reports[0].file)
    clusters = split(lines) if len(files) == 1 else [lines]
    assumptions = _assumptions_for(files, clusters, names)
    for cluster in clusters:
        states = states_of(cluster, names)
        omits_entries = any(map(attrgetter("omits_entries"), states))
        contradicted = {Assumption.ENTRIES, Assumption.EVERY_CHANGE} if omits_entries else set()
        verdict = check_states(states, assumptions - contradicted)
        if verdict.violations:
            break
    reports[0].skip(stored("from another cluster"), len(lines) - len(states))
    cut_short = ""
    for source, file in zip(sources, files, strict=True):
        if source.cut_short or _is_incomplete(texts[source.name][-1]):
            cut_short = stored(
                "{file} is incomplete. raftlab has read it up to line {line}.", file=source.name, line=file[-1].number
            )
    snapshots = [(state, it.line.before) for state, it in zip(states, cluster, strict=True) if it.line.first > 1]
    nodes = sorted({it.node for it in states})
    first_votes = {(names[str(it.line.node)], it.line.vote) for it in cluster if not it.line.term}
    return Recording(
        states=states,
        nodes=tuple(nodes),
        verdict=verdict,
        files=reports,
        texts=texts,
        has_clock=has_clock,
        cut_short=cut_short,
        clusters=len(clusters),
        termless_snapshot=next(((it, before) for it, before in snapshots if before is not None and before <= 0), None),
        omits_before={before for _, before in snapshots} == {None},
        sets_before=any(before for _, before in snapshots),
        starts_with_zero=first_votes == {(it, "S0") for it in nodes},
    )


def _is_incomplete(text: bytes) -> bool:
    return text.startswith(b"{") and not text.rstrip().endswith(b"}")


def _check_one_cluster(files: list[Lines], has_clock: bool) -> None:
    """Raise TraceError unless each node has its lines in only one file, and the lines have times."""
    file_of: dict[str | int, str] = {}
    for it in (it for lines in files for it in lines):
        node = it.line.node
        if file_of.setdefault(node, it.file) != it.file:
            text = tr(
                "{file} and this file both have lines from node {node}. Open one recording at a time. "
                "To check all recordings in a folder, run `raftlab check FOLDER`",
                file=file_of[node],
                node=node,
            )
            raise it.error(text)
    if not has_clock:
        raise TraceError(tr("raftlab needs times to sort the lines of several files. Add the time `t` to each line"))


def _node_names(lines: Lines, file: str) -> dict[str, str]:
    """Map each node's recorded name to a printable name. Raise TraceError if there are too many nodes."""
    names = {str(name): printable(str(name)) for name in {it.line.node for it in lines}}
    if len(names) > MOST_NODES:
        text = tr(
            "this recording has {count} nodes, but raftlab checks at most {most_nodes}. Check that each node "
            "always uses the same name",
            count=len(names),
            most_nodes=MOST_NODES,
        )
        raise TraceError(text, file=file)
    return names


def _assumptions_for(files: list[Lines], clusters: list[Lines], names: dict[str, str]) -> set[Assumption]:
    """Return the assumptions that the form of the lines allows. The states can still contradict them."""
    first_lines = [file[0].line for file in files]
    lines = [it.line for file in files for it in file]
    # Clusters usually have an odd size. So if several files give an even size, a file is probably missing.
    lacks_file = len(files) > 1 and len(names) % 2 == 0
    numbers_files = all(map(_is_numbered, files))
    numbers_clusters = len(clusters) > 1 and all(map(_is_numbered, clusters))
    is_false = {
        Assumption.EVERY_CHANGE: any(it.every == "timer" for it in first_lines),
        Assumption.NUMBERED: not (numbers_files or numbers_clusters),
        Assumption.ORDER: len(files) > 1,
        Assumption.VOTERS: lacks_file or any(it.members == "change" for it in first_lines),
        Assumption.VOTES: not any(str(it.vote) in names for it in lines),
        Assumption.SAVES: all(it.unsaved is None for it in lines),
    }
    return {it for it in Assumption if not is_false.get(it)}


def _is_numbered(lines: Lines) -> bool:
    """Return whether the field `n` numbers these lines 1, 2, 3 and so on, without a gap."""
    return sorted([it.line.n for it in lines]) == list(range(1, len(lines) + 1))
