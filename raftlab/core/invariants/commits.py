"""Check the invariants about commits.

These invariants are Leader Completeness (5.4), Own Term (5.4.2), Quorum Commit, Joint Quorum, Monotonic Commit and
Monotonic Match.

Leader Completeness depends on the term in which an entry was committed, not on the entry's own term. For example, an
entry of term 2 can be committed in term 5. In that case, the leader of term 4 doesn't need to have this entry.

This module treats an entry as committed only if a leader has committed it. If a follower commits a wrong entry, the
check of State Machine Safety finds the mistake.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.invariants.mirror import agree, is_majority, listed_in_english
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.events import CommitAdvanced, PeerForgotten, ProgressChanged
    from raftlab.core.invariants.branches import Branch
    from raftlab.core.invariants.broken import Report
    from raftlab.core.invariants.mirror import Mirror, Mirrors

_SAVED = (
    stored("None of these voters has saved the entry on disk"),
    stored("Of these voters, only {nodes} has saved the entry on disk"),
    stored("Of these voters, only {nodes} have saved the entry on disk"),
)
_CONFIRMED = (
    stored("None of these voters has confirmed the entry"),
    stored("Of these voters, only {nodes} has confirmed the entry"),
    stored("Of these voters, only {nodes} have confirmed the entry"),
)


class _Commit(Struct, gc=False):
    """A leader's term, its commit index, and its log up to this index."""

    term: int
    index: int
    branch: Branch


class Commits:
    """Remembers the commits of each term, and the log that each leader started with."""

    def __init__(self, nodes: Mirrors, report: Report) -> None:
        self.whole = False
        self._nodes = nodes
        self._report = report
        self._commits: list[_Commit] = []
        self._furthest: _Commit | None = None
        # For each term and leader, this table has the leader's last index and log at the time of the election.
        self._led_with: dict[tuple[int, str], tuple[int, Branch]] = {}
        self._latest_led = 0

    def became_leader(self, mirror: Mirror) -> None:
        """Check that a new leader has all entries that were committed in earlier terms (Leader Completeness)."""
        term = mirror.term
        self._led_with.setdefault((term, mirror.name), (mirror.last, mirror.branch))
        self._latest_led = max(self._latest_led, term)
        for commit in self._commits:
            if commit.term < term and not agree(mirror.branch, mirror.last, commit.index, commit.branch):
                self._incomplete(mirror.name, term, commit.index, commit.term)
                return

    def advanced(self, event: CommitAdvanced) -> None:
        """Check a node's new commit index. If the node is a leader, remember the entries that it commits."""
        mirror = self._nodes[event.node]
        index = event.index
        if index < mirror.commit and self.whole:
            self._falls(mirror, index)
        mirror.commit = index
        if mirror.leads and mirror.branch.base < index <= mirror.last:
            if self.whole:
                self._own_term(mirror, index)
                self._quorum(mirror, index)
            self._committed(mirror, index)

    def installed(self, mirror: Mirror, index: int) -> None:
        """Check that an installed snapshot doesn't lower the node's commit index."""
        if index < mirror.commit and self.whole:
            self._falls(mirror, index)
        mirror.commit = index

    def up_to(self, index: int) -> Branch | None:
        """Return the committed log up to an index, or None if no leader has committed this index yet."""
        furthest = self._furthest
        return None if furthest is None or furthest.index < index else furthest.branch

    def _falls(self, mirror: Mirror, index: int) -> None:
        self._report(
            "Monotonic Commit",
            stored(
                "{name} lowers its commit index from {commit} to {index}",
                name=mirror.name,
                commit=mirror.commit,
                index=index,
            ),
        )

    def _committed(self, mirror: Mirror, index: int) -> None:
        term, branch = mirror.term, mirror.branch
        last = self._commits[-1] if self._commits else None
        if (
            last is not None
            and last.branch is not branch
            and not agree(branch, index, min(index, last.index), last.branch)
        ):
            last = None  # With a broken rule, two leaders can commit different entries. Remember both commits.
        if last is not None and last.term == term and index > last.index:
            last.index, last.branch = index, branch
        elif last is not None and last.term <= term and index <= last.index:
            return
        else:
            last = _Commit(term, index, branch)
            self._commits.append(last)
        if self._furthest is None or index > self._furthest.index:
            self._furthest = _Commit(term, index, branch)
        if self._latest_led > term:
            for (later, name), (held, log) in self._led_with.items():
                if later > term and not agree(log, held, index, branch):
                    self._incomplete(name, later, index, term)

    def _incomplete(self, name: str, term: int, index: int, commit_term: int) -> None:
        self._report(
            "Leader Completeness",
            stored(
                "{name} leads term {term}, but lacks a committed entry. The leader of term {commit_term} committed "
                "this entry at index {index}",
                name=name,
                term=term,
                index=index,
                commit_term=commit_term,
            ),
        )

    def _own_term(self, mirror: Mirror, index: int) -> None:
        term = mirror.branch.entries[index - mirror.branch.base].term
        if term != mirror.term:
            self._report(
                "Own Term",
                stored(
                    "{name} leads term {term} and commits entry {index} of term {entry_term}. Raft allows this "
                    "only together with an entry of term {term}",
                    name=mirror.name,
                    term=mirror.term,
                    index=index,
                    entry_term=term,
                ),
            )

    def _quorum(self, mirror: Mirror, index: int) -> None:
        """Check that a majority has the entry at `index` on disk, and has confirmed it to the leader.

        A joint configuration needs two majorities. If the trace shows no confirmations, check only the disks.
        """
        branch, match, halves = mirror.branch, mirror.match, mirror.halves
        if halves is None:
            return
        name = "Quorum Commit" if len(halves) == 1 else "Joint Quorum"
        for half in halves:
            durable = [voter for voter in half if self._nodes[voter].has_on_disk(index, branch)]
            if not is_majority(durable, half):
                texts, whom = _SAVED, durable
            else:
                whom = [voter for voter in half if match.get(voter, 0) >= index]
                if mirror.name in durable:
                    whom.append(mirror.name)
                if not match or is_majority(whom, half):
                    continue
                texts = _CONFIRMED
            finding = texts[min(len(whom), 2)].format(nodes=listed_in_english(whom))
            self._report(
                name,
                stored(
                    "{name} commits entry {index} in term {term}. The entry needs a majority of the voters "
                    "({voters}). {finding}",
                    name=mirror.name,
                    index=index,
                    term=mirror.term,
                    voters=listed_in_english(half),
                    finding=finding,
                ),
            )
            return

    # -- Monotonic Match -------------------------------------------------------------------------------------

    def progress_changed(self, event: ProgressChanged) -> None:
        """Check that a leader's match index for a follower never falls."""
        match = self._nodes[event.node].match
        before = match.get(event.peer, 0)
        now = event.match_index
        if now != before:
            match[event.peer] = now
            if now < before:
                self._report(
                    "Monotonic Match",
                    stored(
                        "leader {node} lowers its match index for {peer} from {before} to {now}",
                        node=event.node,
                        peer=event.peer,
                        before=before,
                        now=now,
                    ),
                )

    def peer_forgotten(self, event: PeerForgotten) -> None:
        """Forget a removed node. If the node is added again, its match index starts at 0."""
        self._nodes[event.node].match.pop(event.peer, None)
