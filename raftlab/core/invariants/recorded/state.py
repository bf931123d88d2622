"""The state of a node after one line of a recording."""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.log import Entry, Log
from raftlab.core.model import FOLLOWER, LEADER, Role


class State(Struct, gc=False):
    """The state of a node after one recorded line. A node's first state follows an empty state on line 0."""

    node: str
    log: Log  # While the log doesn't change, the states of a node share one object.
    previous: State
    file: str = ""
    line: int = 0
    at_us: int = 0
    term: int = 0
    role: Role = FOLLOWER
    vote: str | None = None
    commit: int = 0
    unsaved: bool = False  # The node has not saved its term, its vote or its log since their last change.
    restarted: bool = False  # This is the first line of a new process, and the node has had a process before.
    is_first: bool = False  # `previous` is the empty state, which has no line.
    dead: bool = False  # The test has killed the process that writes this line.
    added: tuple[Entry, ...] = ()
    deleted: Entry | None = None  # the first entry that is gone
    omits_entries: bool = False  # The line leaves out new entries, although the node's whole log was known before.
    steps_down: bool = False  # The line still says "leader", but the node counts as a follower.

    @property
    def stays_leader(self) -> bool:
        """Whether the node is the leader in this state and in its previous state. The term can differ."""
        return self.role is LEADER and self.previous.role is LEADER

    @property
    def has_new_vote(self) -> bool:
        """Whether the node has voted since its previous state."""
        return self.vote is not None and (self.vote != self.previous.vote or self.term != self.previous.term)

    @property
    def keeps_vote(self) -> bool:
        """Whether the node is a follower in a higher term, with the same vote as before."""
        old = self.previous
        return self.role is FOLLOWER and self.term > old.term and self.vote is not None and self.vote == old.vote

    @property
    def has_only_new_term(self) -> bool:
        """Whether the node has moved to a higher term as a follower, with no vote and no change of its log."""
        old = self.previous
        return self.term > old.term and self.role is FOLLOWER and self.vote is None and self.log is old.log

    @property
    def changes_snapshot(self) -> bool:
        """Whether the node's snapshot index has risen or fallen since its previous state."""
        return self.log.snapshot_index != self.previous.log.snapshot_index

    @property
    def contradicts_old_snapshot(self) -> bool:
        """Whether the log has an entry from a lower term at the index where the node's previous snapshot ended."""
        old = self.previous.log
        entry = self.log.entry(old.snapshot_index)
        return entry is not None and entry.term < (old.snapshot_term or 0)

    @property
    def forgets_after_restart(self) -> bool:
        """Whether the node restarts in its previous state, and now goes back to term 0 or to an empty log."""
        old = self.previous
        forgets = self.term == 0 < old.term or self.log.last_index == 0 < old.log.last_index
        return old.restarted and not self.restarted and forgets

    def fill_in(self, text: str, /, **values: object) -> str:
        """Fill in a text. By default, `{node}`, `{term}`, `{vote}` and `{commit}` come from this state."""
        own = {"node": self.node, "term": self.term, "vote": self.vote, "commit": self.commit}
        return text.format_map(own | values)

    def since_vote(self) -> State:
        """Return the state in which the node gave its vote."""
        state = self
        while state.vote is not None and not state.has_new_vote:
            state = state.previous
        return state

    def since(self, entry: Entry) -> State:
        """Return the state in which the node stored this entry of its log."""
        state = self
        while state.previous.log.entry(entry.index) == entry:
            state = state.previous
        return state

    def since_commit(self, index: int) -> State:
        """Return the state in which the node's commit index reached `index`."""
        state = self
        while not state.is_first and state.previous.commit >= index:
            state = state.previous
        return state

    def log_at_commit(self) -> Log:
        """Return the log that has the newly committed entries: the log of this state or of the previous state.

        One recorded line can both commit entries and move them into a snapshot.
        """
        old, new = self.previous.log, self.log
        if new.snapshot_index > old.snapshot_index and (term := new.term_at(self.commit)):
            return old if old.term_at(self.commit) == term else new
        return new

    def lacks(self, entry: Entry) -> bool:
        """Return whether the log certainly lacks an entry. If the term at this index is unknown, return False."""
        return entry.index > self.log.last_index or (self.log.term_at(entry.index) or entry.term) != entry.term
