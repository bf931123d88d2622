"""Read a recording, and compute the whole state of a node after each line."""

from __future__ import annotations

import re
from functools import lru_cache
from heapq import merge
from typing import TYPE_CHECKING, Annotated, Any, Final

import msgspec
from msgspec import Meta, Struct

from raftlab.core.errors import TraceError
from raftlab.core.invariants.recorded import Claim, State, Violation, check_states
from raftlab.core.invariants.recorded.logs import commands_differ
from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.model import FOLLOWER, LEADER, Role
from raftlab.core.origin import OWN_RAFT
from raftlab.importers.imported import FileReport
from raftlab.importers.own_raft.clusters import Lines, is_numbered, split
from raftlab.importers.printable import printable
from raftlab.importers.source import LINE_BYTES
from raftlab.importers.stamps import LAST_S
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.source import Progress, Source

MOST_NODES: Final = 100
OTHER_OUTPUT: Final = stored("other output, such as your own print lines")
_Number = Annotated[int, Meta(ge=0, le=1 << 53)]
_ROLES: Final = {it.value.replace("_", ""): it for it in Role}
_STOPPED: Final = ("dead", "down", "shutdown", "stopped", "killed")
_EXAMPLE: Final = '{"node":"S1","term":1,"role":"leader","vote":"S1","commit":0,"last":1,"log":[[1,1,"x=1"]]}'
_HINTS: Final = {
    "node": tr('`node` must be the name of the node, such as "S1"'),
    "term": tr("`term` must be the current term: a whole number, 0 or higher"),
    "role": tr(
        '`role` must be "follower", "candidate" or "leader". If your roles are numbers, record the name of each role '
        "instead"
    ),
    "vote": tr("`vote` must be the name of a node, or null if the node has not voted"),
    "commit": tr(
        "`commit` must be the commit index: 0 or higher. If your first entry has index 0, add 1 to each index"
    ),
    "last": tr(
        "`last` must be the last index of the log: 0 or higher. If your first entry has index 0, add 1 to each index"
    ),
    "first": tr("`first` must be the first index after the snapshot. It can't be higher than `last` + 1"),
    "log": tr(
        "an entry in `log` has the wrong form. Give the Python recorder only pairs: `(term, command)`, not a dict. "
        'The term must be a whole number. If you write the lines yourself, write an entry like this: [8,3,"x=1"]'
    ),
    "t": tr("`t` must be a number: the seconds since 1970"),
}


class Line(Struct, gc=False):
    """One line, as the recorder wrote it. docs/recordings.md explains the fields."""

    node: str | int
    term: _Number
    role: str
    commit: _Number
    last: _Number
    vote: str | int | None = None
    log: list[tuple[int, Annotated[int, Meta(ge=-1, le=1 << 53)], Any]] | None = None
    first: _Number = 1
    before: Annotated[int, Meta(le=1 << 53)] | None = None
    unsaved: bool | None = False
    boot: int | float = 0
    down: bool | None = False
    t: Annotated[float, Meta(ge=0, le=LAST_S)] | None = None
    n: _Number = 0
    every: str = ""
    members: str = ""


class Recording(Struct):
    """The states of one cluster's nodes in order, and the broken rules. `texts` has the raw lines of each file."""

    states: list[State]
    nodes: tuple[str, ...]
    claims: set[Claim]
    violations: list[Violation]
    files: list[FileReport]
    texts: dict[str, list[bytes]]
    has_clock: bool
    cut_short: str
    clusters: int = 1


def read_recording(sources: Sequence[Source], progress: Progress | None = None) -> Recording:
    """Read and check the files of one cluster. Raise TraceError if a line is invalid.

    If a file has several clusters, return the first cluster that breaks a rule, or else the last cluster.
    """
    texts = {it.name: [text for _, text in it.lines(progress)] for it in sources}
    reports = [FileReport(name, OWN_RAFT, len(lines)) for name, lines in texts.items()]
    files = [_decode(texts[it.file], it) for it in reports]
    first_lines = [file[0][0] for file in files]
    has_clock = all(line.t is not None for line in first_lines)
    if len(files) > 1:
        _check_one_cluster(files, has_clock)
    lines = list(merge(*files, key=lambda it: it[0].t or 0))
    names = {str(name): printable(str(name)) for name in {line.node for line, _, _ in lines}}
    if len(names) > MOST_NODES:
        text = tr(
            "this recording has {count} nodes, but raftlab checks at most {most_nodes}. Check that each node "
            "always uses the same name",
            count=len(names),
            most_nodes=MOST_NODES,
        )
        raise TraceError(text, file=reports[0].file)
    claims = set(Claim)
    if any(line.every == "timer" for line in first_lines):
        claims.discard(Claim.EVERY_CHANGE)
    parts = split(lines) if len(files) == 1 else [lines]
    if not all(map(is_numbered, files)) and not (parts[1:] and all(map(is_numbered, parts))):
        claims.discard(Claim.NUMBERED)
    if len(files) > 1:
        claims.discard(Claim.ORDER)
    # Clusters usually have an odd size. So if several files give an even size, a file is probably missing.
    if any(line.members == "change" for line in first_lines) or (len(files) > 1 and len(names) % 2 == 0):
        claims.discard(Claim.VOTERS)
    if not any(str(line.vote) in names for line, _, _ in lines):
        claims.discard(Claim.VOTES)
    if all(line.unsaved is None for line, _, _ in lines):
        claims.discard(Claim.SAVES)
    cut_short = ""
    for source, file in zip(sources, files, strict=True):
        if source.cut_short or any(
            it.startswith(b"{") and not it.rstrip().endswith(b"}") for it in texts[source.name][-1:]
        ):
            cut_short = stored(
                "{file} is incomplete. raftlab has read it up to line {line}.", file=source.name, line=file[-1][2]
            )
    for cluster in parts:
        own_claims = set(claims)
        states = _states(cluster, names, own_claims)
        if violations := check_states(states, own_claims):
            break
    for _ in range(len(lines) - len(states)):
        reports[0].skip(stored("from another cluster"))
    nodes = tuple(sorted({it.node for it in states}))
    return Recording(states, nodes, own_claims, violations, reports, texts, has_clock, cut_short, len(parts))


def _decode(texts: list[bytes], report: FileReport) -> Lines:
    decode, file = msgspec.json.Decoder(Line).decode, report.file
    lines = []
    for number, text in enumerate(texts, 1):
        try:
            lines.append((decode(text.decode(errors="replace").lstrip("\ufeff")), file, number))
        except (msgspec.DecodeError, RecursionError) as error:
            if not _looks_recorded(text):
                report.skip(OTHER_OUTPUT)
            elif number == len(texts) and not text.rstrip().endswith(b"}"):
                report.skip(stored("incomplete"))
            else:
                raise TraceError(_mistake(error, text), file=file, line=number) from None
    if not lines:
        raise TraceError(
            tr("this file is not a recording. A line of a recording looks like this: {example}", example=_EXAMPLE),
            file=file,
        )
    return lines


def _looks_recorded(text: bytes) -> bool:
    """Return whether an invalid line probably comes from a recorder, and is not other output of the program."""
    fields = sum(it in text for it in (b'"node"', b'"term"', b'"role"', b'"commit"', b'"last"'))
    return fields >= 2 or text.startswith((b'{"t"', b'{"node"'))


def _mistake(error: Exception, text: bytes) -> str:
    if len(text) >= LINE_BYTES:
        return tr("this line is longer than 1 MB. Record only the beginning of each command")
    if missing := re.search(r"missing required field `(\w+)`", str(error)):
        return tr(
            "this line has no field `{missing}`. A complete line looks like this: {example}",
            missing=missing[1],
            example=_EXAMPLE,
        )
    if field := re.search(r"`\$\.(\w+)", str(error)):
        return _HINTS.get(field[1], tr("`{field}` has a wrong value ({error})", field=field[1], error=error))
    return tr(
        "this line is not one JSON object. Write each line with one function call, so that lines of two nodes can't mix"
    )


def _check_one_cluster(files: list[Lines], has_clock: bool) -> None:
    seen: dict[str | int, str] = {}
    for lines in files:
        for line, file, number in lines:
            if seen.setdefault(line.node, file) != file:
                text = tr(
                    "{file} and this file both have lines from node {node}. Open one recording at a time",
                    file=seen[line.node],
                    node=line.node,
                )
                raise TraceError(text, file=file, line=number)
    if not has_clock:
        raise TraceError(tr("raftlab needs times to sort the lines of several files. Add the time `t` to each line"))


@lru_cache(64)
def _role(text: str) -> Role | None:
    """Return the role for a name such as "Leader", "StateLeader" or "Role.LEADER", or None for a stopped node."""
    word = re.sub(r"^.*[.:]|state|role|[^a-z]", "", text[:100].lower())
    return None if word in _STOPPED else _ROLES[word]


def _states(lines: Lines, names: dict[str, str], claims: set[Claim]) -> list[State]:
    """Return the state after each line. Remove from `claims` what these lines contradict.

    `boot` is higher for each new process of a node. A process that has stopped or was replaced can still write lines.
    Such a line gets a `dead` state, and the node's next state doesn't build on it.
    """
    states = []
    latest = {name: State(name, Log(), UNKNOWN) for name in names.values()}
    boots: dict[str, float] = {}
    dead: set[tuple[str, float]] = set()
    at_us = 0
    for line, file, number in lines:
        node = names[str(line.node)]
        old, boot = latest[node], boots.setdefault(node, line.boot)
        vote = names.get(str(line.vote)) if line.term and line.vote is not None else None
        if line.t is not None:
            at_us = round(line.t * 1e6)
        try:
            role = None if line.down else _role(line.role)
        except KeyError:
            raise TraceError(_HINTS["role"], file=file, line=number) from None
        if not old.line:
            _check_first_line(line, file, number)
        state = State(
            node=node,
            log=old.log,
            previous=old,
            file=file,
            line=number,
            at_us=at_us,
            term=line.term,
            role=role or FOLLOWER,
            vote=vote,
            commit=line.commit,
            unsaved=bool(line.unsaved),
            restarted=line.boot > boot,
        )
        states.append(state)
        if role is None or line.boot < boot or (dead and (node, line.boot) in dead):
            dead.add((node, line.boot))
            state.dead, state.added = True, _entries(line)
            if line.boot < boot:
                state.previous = State(node, Log(), UNKNOWN)
            continue
        if line.log or line.last != old.log.last_index or line.first != old.log.snapshot_index + 1:
            _change_log(state, line, claims)
        latest[node], boots[node] = state, line.boot
    _step_down(states)
    return states


def _check_first_line(line: Line, file: str, number: int) -> None:
    """Raise TraceError if the first line of a node shows that the recorder counts the entries wrongly."""
    if line.term == 0 and line.commit > line.last:
        text = tr(
            "`commit` is {commit}, but no leader can commit an entry in term 0. Check the code that records `commit`, "
            "and the first value of `commit`. Record `commit + 1` only if your first real entry has index 0",
            commit=line.commit,
        )
        raise TraceError(text, file=file, line=number)
    for entry in _entries(line)[:1]:
        if entry.index == 1 and entry.term < 1:
            text = tr(
                "entry 1 has term {term}, so it is probably an unused placeholder. Record the log without this entry. "
                "In Python, write `self.log[1:]`. For other languages, see the comment at the top of the recorder",
                term=entry.term,
            )
            raise TraceError(text, file=file, line=number)


def _step_down(states: list[State]) -> None:
    """Treat each leader that has just moved to a higher term as a follower.

    Correct code can record the higher term just before the leader steps down. But if one such leader is still the
    leader in its next line, the code has a bug. Then all roles stay as the lines say.
    """
    moved = {
        id(it): it
        for it in states
        if it.role is it.previous.role is LEADER and it.term > it.previous.term and it.previous.vote and not it.vote
    }
    if not any(id(it.previous) in moved and it.role is LEADER and it.vote != it.node and not it.dead for it in states):
        for state in moved.values():
            state.role, state.steps_down = FOLLOWER, True


def _entries(line: Line) -> tuple[Entry, ...]:
    first = line.first or 1
    return tuple(
        [Entry(index, term, "normal", _command(str(text))) for index, term, text in line.log or () if index >= first]
    )


def _command(text: str) -> str:
    is_padded = len(text) == 60 and text.isdecimal()  # Go's `%.60v` pads a number with zeros to 60 digits.
    return str(int(text)) if is_padded else printable(text)


def _change_log(state: State, line: Line, claims: set[Claim]) -> None:
    """Set the new log in `state`, and record which entries were added and deleted.

    A line lists only the end of the log. For example, the old log has the entries 1 to 5, and the line lists a new
    entry 4 with `last` 4. Then the node keeps the entries up to 3 (`keep`), deletes 4 and 5, and adds the new entry 4.
    `base` is the last index in the snapshot.
    """
    old, new, base = state.log, _entries(line), max(0, line.first - 1)
    if base > line.last:
        raise TraceError(_HINTS["first"], file=state.file, line=state.line)
    keep = new[0].index - 1 if new else line.last
    for index, entry in enumerate(new, keep + 1):
        if entry.index != index or index > line.last:
            text = tr('`log` must list entries in order, up to index `last`. An example is [[8,3,"x=1"],[9,3,"x=2"]]')
            raise TraceError(text, file=state.file, line=state.line)
    if keep < old.last_index:  # The line may list unchanged entries again.
        for entry in new:
            had = old.entry(entry.index)
            if (
                had is None
                or had.term != entry.term
                or (had.text != entry.text and commands_differ(had.text, entry.text))
            ):
                break
            keep += 1
        new = tuple(it for it in new if it.index > keep)
    if not new and line.last == old.last_index and base == old.snapshot_index:
        return
    if base == old.snapshot_index:
        log = old.copy()
    else:
        known = old.term_at(base) if base <= state.previous.commit else None
        recorded = max(0, line.before or 0)
        snapshot_term = (recorded or known or UNKNOWN) if base else 0
        log = Log(list(old.between(base + 1, keep)), base, snapshot_term)
    if keep < log.last_index:
        log.truncate(keep + 1)
    if new:
        log.extend(new)
    if len(log) != line.last - base:  # The lines don't show all entries.
        log.observe_end(line.last, log.term_at(line.last) or UNKNOWN)
        if base >= old.snapshot_index and len(old) == old.last_index - old.snapshot_index:
            claims -= {Claim.ENTRIES, Claim.EVERY_CHANGE}
    if keep < old.last_index:
        gone = old.between(keep + 1, old.last_index)
        # After a restart with an older snapshot, the line lists old entries again. They are not deleted.
        state.deleted = next(
            (it for it in gone if base >= old.snapshot_index or log.term_at(it.index) != it.term), None
        )
    state.log, state.added = log, new
