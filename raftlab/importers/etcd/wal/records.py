"""Turn the records of a WAL into facts.

etcd saves new entries before it saves the new term. So we copy the term and the vote to the first entry of that term.
In the trace, the term then rises before the entry appears.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.model import Config, Entry
from raftlab.importers.etcd.wal import frames
from raftlab.importers.etcd.wal.frames import Record, Trouble
from raftlab.importers.etcd.wal.proto import integer, integers, message, octets
from raftlab.importers.etcd.wal.requests import ADD_LEARNER, ADD_VOTER, REMOVE, changes_of, describe
from raftlab.importers.fact import Fact
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport

_NORMAL_ENTRY: Final = 0
"""etcd's other entry types are membership changes."""
_ABOUT_THE_WAL: Final = stored("a record about the WAL itself (checksum or owner)")
REPEATS: Final = stored("a WAL record that repeats earlier records")


class State(Struct):
    """A term and the node's vote in it. The vote is "0" for nobody, and None if it is unknown."""

    term: int
    vote: str | None


class Payload(Struct, kw_only=True):
    """The content of a record. `notes` describe problems."""

    state: State | None = None
    notes: tuple[str, ...] = ()


class NewWal(Payload):
    """The start of the WAL of a new node."""


class HardState(Payload, kw_only=True):
    """A saved term, vote and commit index. `configs` has (index, configuration) for each newly committed change."""

    state: State
    commit: int
    configs: tuple[tuple[int, Config], ...]


class Stored(Payload):
    """A saved entry. `overwrites` is true if the log already had an entry at this index."""

    entry: Entry
    overwrites: bool


class SnapshotMark(Payload):
    """A snapshot. `installed` is true if the leader sent it, and false if the node took it itself."""

    index: int
    term: int
    installed: bool
    config: Config | None


class Reading:
    """Collects the facts of one WAL. The texts in `notes` are added to the next fact."""

    def __init__(self, number: int, report: FileReport, names: Names) -> None:
        self.facts: list[Fact] = []
        self.node = ""
        self._number, self._report, self._names = number, report, names
        self._state = State(0, "0")
        self._state_known = False
        self._commit = 0
        self._last: int | None = None
        self._terms: dict[int, int] = {}  # the term of each entry, by its index
        self._config: Config | None = None
        self._changes: dict[int, tuple[int, bytes]] = {}  # the type and the data of each uncommitted membership change
        self._early_entry: Stored | None = None  # the first entry of a term that no record has saved yet
        self.notes: list[str] = []

    def take(self, record: Record | Trouble) -> None:
        """Add a record, or note a problem. Raise ValueError if the record contradicts earlier records."""
        match record:
            case Trouble():
                self._trouble(record)
            case Record(kind=frames.CRC):
                self._report.skip(_ABOUT_THE_WAL)
            case Record(kind=frames.METADATA):
                self._metadata(record)
            case Record(kind=frames.ENTRY):
                self._entry(record)
            case Record(kind=frames.HARD_STATE):
                self._hard_state(record)
            case Record(kind=frames.SNAPSHOT):
                self._snapshot(record)
            case _:
                raise ValueError(stored("it has the unknown type {kind}", kind=record.kind))
        self._report.lines += 1

    def _trouble(self, trouble: Trouble) -> None:
        self.notes.append(trouble.text)
        self._report.skip(trouble.reason)
        if trouble.reason == frames.GAP:
            self._state_known, self._last, self._config = False, None, None
            self._terms, self._changes = {}, {}

    def finish(self) -> list[Fact]:
        """Return the facts. Add the remaining notes to the last fact."""
        if self._early_entry is not None:
            self._early_entry.state = State(self._early_entry.entry.term, None)
        if self.notes and self.facts:
            self.facts[-1].payload.notes += tuple(self.notes)
        for fact in self.facts:
            fact.node = self.node
        return self.facts

    def _add(self, record: Record, payload: Payload) -> None:
        payload.notes = tuple(self.notes)
        self.notes.clear()
        self.facts.append(Fact(self._number, record.number, 0, "", self.node, "wal", payload=payload))

    def _metadata(self, record: Record) -> None:
        found = message(record.data)
        node = f"{integer(found, 1):x}"
        self._names.set_cluster(self._report.file, f"{integer(found, 2):x}")
        if self.node and node != self.node:
            nodes = {"node": node, "other_node": self.node}
            raise ValueError(stored("it belongs to {node}, but the records before it belong to {other_node}", **nodes))
        self.node = node
        self._report.skip(_ABOUT_THE_WAL)

    def _entry(self, record: Record) -> None:
        found = message(record.data)
        entry_type, term, index, data = integer(found, 1), integer(found, 2), integer(found, 3), octets(found, 4)
        last = index - 1 if self._last is None else self._last
        if not index or not term:
            raise ValueError(stored("entry {index} of term {term} is impossible", index=index, term=term))
        if index <= self._commit and self._terms.get(index, term) != term:
            raise ValueError(stored("it overwrites entry {index}, which is committed", index=index))
        kind, text, member = describe(entry_type, data)
        if member is not None:
            self._names.set_name(member.id, member.name)
            self._names.set_urls(member.id, member.urls)
        if index > last + 1:
            self.notes.append(stored("the WAL lacks the entries {first} to {last}", first=last + 1, last=index - 1))
        if index <= last:
            for old in [each for each in self._terms if each >= index]:
                del self._terms[old]
                self._changes.pop(old, None)
        added = Stored(Entry(index, term, kind, text), overwrites=index <= last)
        if term > self._state.term and self._early_entry is None:
            self._early_entry = added
        self._terms[index] = term
        self._last = index
        if entry_type != _NORMAL_ENTRY:
            self._changes[index] = entry_type, data
        self._add(record, added)

    def _hard_state(self, record: Record) -> None:
        found = message(record.data)
        state, commit = State(integer(found, 1), f"{integer(found, 2):x}"), integer(found, 3)
        if state.term < self._state.term or (commit < self._commit and self._state_known):
            raise ValueError(stored("the term or the commit index goes down"))
        if self._early_entry is not None:
            if state.term < self._early_entry.entry.term:
                raise ValueError(
                    stored(
                        "its term is {term}, but an earlier entry has the higher term {entry_term}",
                        term=state.term,
                        entry_term=self._early_entry.entry.term,
                    )
                )
            self._early_entry.state, self._early_entry = state, None
        same = (state, commit) == (self._state, self._commit) and self._state_known
        self._state, self._commit, self._state_known = state, commit, True
        if same:
            self._report.skip(REPEATS)
        else:
            self._add(record, HardState(state=state, commit=commit, configs=self._applied(commit)))

    def _applied(self, commit: int) -> tuple[tuple[int, Config], ...]:
        """Return (index, configuration) for each membership change up to `commit` that wasn't committed before."""
        applied = []
        for index in sorted(index for index in self._changes if index <= commit):
            change = self._changes.pop(index)
            if self._config is not None:
                self._config = changed(self._config, *change)  # After a joint change, the configuration is unknown.
            if self._config is not None:
                applied.append((index, self._config))
        return tuple(applied)

    def _snapshot(self, record: Record) -> None:
        found = message(record.data)
        index, term = integer(found, 1), integer(found, 2)
        if not index:
            # Only the WAL of a new node begins with a snapshot at index 0.
            self._state_known, self._last, self._config = True, 0, Config()
            self._add(record, NewWal())
            return
        config = _config_of(octets(found, 3)) if 3 in found else None
        installed = self._last is not None and self._terms.get(index) != term
        if installed:
            self._terms, self._changes, self._last = {index: term}, {}, index
            self._config = config
            self._commit = max(self._commit, index)
        elif self._config is None:
            self._config = config
        self._add(record, SnapshotMark(index, term, installed, config))


def _config_of(conf_state: bytes) -> Config:
    found = message(conf_state)
    voters, learners, outgoing, learners_next = (
        tuple(f"{identifier:x}" for identifier in integers(found, number)) for number in (1, 2, 3, 4)
    )
    return Config(voters, outgoing, learners, learners_next, bool(integer(found, 5)))


def changed(config: Config, entry_type: int, data: bytes) -> Config | None:
    """Return the configuration after a membership change, or None if the change uses joint consensus."""
    changes, is_joint, _ = changes_of(entry_type, data)
    if is_joint:
        return None
    ((kind, node),) = changes
    voters = tuple(each for each in config.voters if each != node)
    learners = tuple(each for each in config.learners if each != node)
    after = {
        ADD_VOTER: Config((*voters, node), (), learners),
        REMOVE: Config(voters, (), learners),
        ADD_LEARNER: Config(voters, (), (*learners, node)),
    }
    return after.get(kind, config)
