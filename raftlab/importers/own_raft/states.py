"""Compute the whole state of a node after each line. A line itself lists only the end of the log."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Final

from raftlab.core.invariants.recorded import State
from raftlab.core.invariants.recorded.logs import command_words, commands_differ
from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.model import FOLLOWER, LEADER, Role
from raftlab.importers.own_raft.lines import FIELD_HINTS, FileLine, Line
from raftlab.importers.printable import printable
from raftlab.language import tr

_ROLES: Final = {it.value.replace("_", ""): it for it in Role}
_STOPPED: Final = ("dead", "down", "shutdown", "stopped", "killed")
_LONGEST_ROLE: Final = 100


def states_of(lines: list[FileLine], names: dict[str, str]) -> list[State]:
    """Return the state after each line. `names` has each node's printable name. Raise TraceError for a wrong line.

    `boot` is higher for each new process of a node. A process that has stopped or was replaced can still write lines.
    Such a line gets a `dead` state, and the node's next state doesn't build on it.
    """
    _use_first_texts(lines)
    states = []
    latest = {name: _empty_state(name) for name in names.values()}
    boots: dict[str, float] = {}
    stopped: set[tuple[str, float]] = set()  # the node and the `boot` of each process that has stopped
    start_votes: dict[str, str | int | None] = {}  # the value in `vote` with which each node starts
    at_us = 0
    for file_line in lines:
        line = file_line.line
        node = names[str(line.node)]
        old, boot = latest[node], boots.setdefault(node, line.boot)
        if line.t is not None:
            at_us = round(line.t * 1e6)
        try:
            role = None if line.down else _role(line.role)
        except KeyError:
            raise file_line.error(FIELD_HINTS["role"]) from None
        if not old.line:
            _check_first_line(file_line)
        if not old.line or (line.boot > boot and old.vote is None):
            start_votes[node] = line.vote
        # Correct Go code can start with the value 0, which looks like a vote for S0.
        has_start_vote = line.term == 0 and old.vote is None and line.vote == start_votes[node]
        is_replaced = line.boot < boot
        previous = _empty_state(node) if is_replaced else old
        state = State(
            node=node,
            log=old.log,
            previous=previous,
            file=file_line.file,
            line=file_line.number,
            at_us=at_us,
            term=line.term,
            role=role or FOLLOWER,
            vote=None if has_start_vote or line.vote is None else names.get(str(line.vote)),
            commit=line.commit,
            unsaved=bool(line.unsaved),
            restarted=line.boot > boot,
            is_first=not previous.line,
        )
        states.append(state)
        if role is None or is_replaced or (node, line.boot) in stopped:
            stopped.add((node, line.boot))
            state.dead, state.added = True, _entries(line)
            continue
        if line.log or line.last != old.log.last_index or line.first != old.log.snapshot_index + 1:
            _change_log(state, file_line)
        latest[node], boots[node] = state, line.boot
    _step_down(states)
    return states


def _use_first_texts(lines: list[FileLine]) -> None:
    """Give each copy of an entry the text of the first copy with the same checksum. JSON can change a text."""
    firsts: dict[tuple[int, int, int], tuple[object, int]] = {}

    def shared(index: int, term: int, text: object, checksum: int) -> object:
        if checksum and text == "":
            text = '""'  # Without a checksum, an empty text means that the command is unknown.
        first, first_checksum = firsts.setdefault((index, term, abs(checksum)), (text, checksum))
        are_objects = checksum < 0 and first_checksum < 0  # JSON doesn't show their classes, but their texts do.
        return text if not checksum or (are_objects and _contradict(first, text)) else first

    for line in (it.line for it in lines):
        if line.log and len(line.sums) == len(line.log):
            pairs = zip(line.log, line.sums, strict=True)
            line.log = [(index, term, shared(index, term, text, checksum)) for (index, term, text), checksum in pairs]


def _contradict(one: object, other: object) -> bool:
    """Return whether each text has a word that the other lacks. A copy after JSON often only lacks some words."""
    if one == other:
        return False
    first, second = command_words(str(one)), command_words(str(other))
    return bool(first - second and second - first)


def _empty_state(node: str) -> State:
    return State(node, Log(), UNKNOWN)


@lru_cache(64)
def _role(text: str) -> Role | None:
    """Return the role for a name such as "StateLeader", or None for a stopped node. Raise KeyError for other names."""
    word = re.sub(r"^.*[.:]|state|role|[^a-z]", "", text[:_LONGEST_ROLE].lower())
    return None if word in _STOPPED else _ROLES[word]


def _check_first_line(file_line: FileLine) -> None:
    """Raise TraceError if the first line of a node shows that the recorder counts the entries wrongly."""
    line = file_line.line
    if line.term == 0 and line.commit > line.last:
        text = tr(
            "`commit` is {commit}, but no leader can commit an entry in term 0. Check the code that records `commit`, "
            "and the first value of `commit`. Record `commit + 1` only if your first real entry has index 0",
            commit=line.commit,
        )
        raise file_line.error(text)
    for entry in _entries(line)[:1]:
        if entry.index == 1 and entry.term < 1:
            text = tr(
                "entry 1 has term {term}, so it is probably an unused placeholder. Record the log without this entry. "
                "In Python, write `self.log[1:]`. For other languages, see the comment at the top of the recorder",
                term=entry.term,
            )
            raise file_line.error(text)


def _step_down(states: list[State]) -> None:
    """Treat each leader that has just moved to a higher term, and has reset its vote, as a follower.

    Correct code can record the higher term just before the leader steps down. But if one such leader is still the
    leader in its next line, the code has a bug. Then all roles stay as the lines say.
    """
    in_higher_term = (it for it in states if it.term > it.previous.term)
    moved = {id(it): it for it in in_higher_term if it.stays_leader and it.previous.vote and not it.vote}
    following = (it for it in states if id(it.previous) in moved and not it.dead)
    if not any(it.role is LEADER and it.vote != it.node for it in following):
        for state in moved.values():
            state.role, state.steps_down = FOLLOWER, True


def _entries(line: Line) -> tuple[Entry, ...]:
    """Return the entries that a line lists, without those in its snapshot."""
    first = line.first or 1
    return tuple(
        [Entry(index, term, "normal", printable(str(text))) for index, term, text in line.log or () if index >= first]
    )


def _change_log(state: State, file_line: FileLine) -> None:
    """Set the new log in `state`, and record which entries were added and deleted.

    For example, the old log has the entries 1 to 5, and the line lists a new entry 4 with `last` 4. Then the node keeps
    the entries up to 3 (`last_kept`), deletes 4 and 5, and adds the new entry 4.
    """
    line, old = file_line.line, state.previous.log
    listed, snapshot_index = _entries(line), (line.first or 1) - 1
    _check_listed(file_line, listed)
    repeated = _count_repeated(listed, old) if listed and listed[0].index <= old.last_index else 0
    last_kept = listed[0].index - 1 + repeated if listed else line.last
    added = listed[repeated:]
    if not added and (line.last, snapshot_index) == (old.last_index, old.snapshot_index):
        return
    if snapshot_index == old.snapshot_index:
        log = old.copy()
    else:
        kept = list(old.between(snapshot_index + 1, last_kept))
        log = Log(kept, snapshot_index, _snapshot_term(state.previous, snapshot_index, line.before))
    if last_kept < log.last_index:
        log.truncate(last_kept + 1)
    if added:
        log.extend(added)
    if len(log) != line.last - snapshot_index:  # The lines don't show all entries.
        log.observe_end(line.last, log.term_at(line.last) or UNKNOWN)
        was_complete = len(old) == old.last_index - old.snapshot_index
        # After a restart with an older snapshot, a line can't be expected to list all entries.
        state.omits_entries = was_complete and snapshot_index >= old.snapshot_index
    if last_kept < old.last_index:
        gone = old.between(last_kept + 1, old.last_index)
        if snapshot_index < old.snapshot_index:
            # After a restart with an older snapshot, the line lists old entries again. They are not deleted.
            gone = tuple(it for it in gone if log.term_at(it.index) != it.term)
        state.deleted = gone[0] if gone else None
    state.log, state.added = log, added


def _check_listed(file_line: FileLine, listed: tuple[Entry, ...]) -> None:
    """Raise TraceError unless the snapshot and the listed entries fit into a log that ends at `last`."""
    line = file_line.line
    if line.first > line.last + 1:
        raise file_line.error(FIELD_HINTS["first"])
    for place, entry in enumerate(listed):
        if entry.index != listed[0].index + place or entry.index > line.last:
            text = tr('`log` must list entries in order, up to index `last`. An example is [[8,3,"x=1"],[9,3,"x=2"]]')
            raise file_line.error(text)


def _count_repeated(listed: tuple[Entry, ...], old: Log) -> int:
    """Return how many entries at the start of `listed` are already in the old log."""
    for count, entry in enumerate(listed):
        had = old.entry(entry.index)
        if had is None or had.term != entry.term or (had.text != entry.text and commands_differ(had.text, entry.text)):
            return count
    return len(listed)


def _snapshot_term(old: State, index: int, recorded: int | None) -> int:
    """Return the term of a new snapshot: the recorded term, or else the term of the node's committed entry."""
    if not index:
        return 0
    if recorded and recorded > 0:
        return recorded
    return (old.log.term_at(index) if index <= old.commit else None) or UNKNOWN
