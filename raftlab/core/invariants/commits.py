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

_NO_MAJORITY = (
    stored(
        "{name} commits entry {index} in term {term}. The entry needs a majority of the voters ({voters}). {finding}"
    ),
)
_NO_JOINT_MAJORITY = (  # These texts have the order of `voter_groups`.
    stored(
        "{name} commits entry {index} in term {term}. The entry also needs a majority of the new voters "
        "({voters}). {finding}"
    ),
    stored(
        "{name} commits entry {index} in term {term}. The entry also needs a majority of the old voters "
        "({voters}). {finding}"
    ),
)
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


def _naming(nodes: list[str], sentences: tuple[str, str, str]) -> str:
    """Choose among the sentences for no node, for one node and for several nodes. Fill in the names."""
    return sentences[min(len(nodes), 2)].format(nodes=listed_in_english(nodes))


class _Commit(Struct, gc=False):
    """A leader's term, its commit index, and its log up to this index."""

    term: int
    index: int
    branch: Branch


def _same_entries(commit: _Commit, branch: Branch, index: int) -> bool:
    """Return whether an earlier commit and a new commit up to `index` agree on the entries that both contain."""
    return commit.branch is branch or agree(branch, index, min(index, commit.index), commit.branch)


class Commits:
    """Remembers the commits of each term, and the log that each leader started with."""

    def __init__(self, nodes: Mirrors, report: Report) -> None:
        self.is_complete = False
        self._nodes = nodes
        self._report = report
        self._commits: list[_Commit] = []
        self._furthest: _Commit | None = None
        # For each term and leader, this table has the leader's last index and log at the time of the election.
        self._log_at_election: dict[tuple[int, str], tuple[int, Branch]] = {}
        self._highest_leader_term = 0

    def became_leader(self, mirror: Mirror) -> None:
        """Check that a new leader has all entries that were committed in earlier terms (Leader Completeness)."""
        term = mirror.term
        self._log_at_election.setdefault((term, mirror.name), (mirror.last, mirror.branch))
        self._highest_leader_term = max(self._highest_leader_term, term)
        for commit in self._commits:
            if commit.term < term and not agree(mirror.branch, mirror.last, commit.index, commit.branch):
                self._report_missing_entry(mirror.name, term, commit.index, commit.term)
                return

    def advanced(self, event: CommitAdvanced) -> None:
        """Check a node's new commit index. If the node is a leader, remember the entries that it commits."""
        mirror = self._nodes[event.node]
        index = event.index
        if index < mirror.commit and self.is_complete:
            self._report_lower_commit(mirror, index)
        mirror.commit = index
        if mirror.leads and mirror.branch.base < index <= mirror.last:
            if self.is_complete:
                self._check_own_term(mirror, index)
                self._check_majority(mirror, index)
            self._remember_commit(mirror, index)

    def installed(self, mirror: Mirror, index: int) -> None:
        """Check that an installed snapshot doesn't lower the node's commit index."""
        if index < mirror.commit and self.is_complete:
            self._report_lower_commit(mirror, index)
        mirror.commit = index

    def up_to(self, index: int) -> Branch | None:
        """Return the committed log up to an index, or None if no leader has committed this index yet."""
        furthest = self._furthest
        return None if furthest is None or furthest.index < index else furthest.branch

    def _report_lower_commit(self, mirror: Mirror, index: int) -> None:
        text = stored("{name} lowers its commit index from {commit} to {index}")
        self._report("Monotonic Commit", text.format(name=mirror.name, commit=mirror.commit, index=index))

    def _remember_commit(self, mirror: Mirror, index: int) -> None:
        """Remember a leader's commit. Check that the leaders of higher terms had these entries when they won."""
        term, branch = mirror.term, mirror.branch
        last = self._commits[-1] if self._commits else None
        if last is not None and not _same_entries(last, branch, index):
            last = None  # With a broken rule, two leaders can commit different entries. Remember both commits.
        if last is not None and last.term <= term and index <= last.index:
            return  # These entries were already committed, in this term or earlier.
        if last is not None and last.term == term:
            last.index, last.branch = index, branch
        else:
            self._commits.append(_Commit(term, index, branch))
        if self._furthest is None or index > self._furthest.index:
            self._furthest = _Commit(term, index, branch)
        if self._highest_leader_term > term:
            for (leader_term, name), (last_index, log) in self._log_at_election.items():
                if leader_term > term and not agree(log, last_index, index, branch):
                    self._report_missing_entry(name, leader_term, index, term)

    def _report_missing_entry(self, name: str, term: int, index: int, commit_term: int) -> None:
        self._report(
            "Leader Completeness",
            stored(
                "{name} leads term {term}, but a committed entry is missing from its log. The leader of term "
                "{commit_term} committed this entry at index {index}",
                name=name,
                term=term,
                index=index,
                commit_term=commit_term,
            ),
        )

    def _check_own_term(self, mirror: Mirror, index: int) -> None:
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

    def _check_majority(self, mirror: Mirror, index: int) -> None:
        """Check that a majority has the entry at `index` on disk, and has confirmed it to the leader.

        A joint configuration needs two majorities. If the trace shows no confirmations, check only the disks.
        """
        branch, match, voter_groups = mirror.branch, mirror.match, mirror.voter_groups
        if voter_groups is None:
            return
        name, texts = (
            ("Quorum Commit", _NO_MAJORITY) if len(voter_groups) == 1 else ("Joint Quorum", _NO_JOINT_MAJORITY)
        )
        for group, text in zip(voter_groups, texts, strict=True):
            saved = [voter for voter in group if self._nodes[voter].has_on_disk(index, branch)]
            confirmed = [voter for voter in group if match.get(voter, 0) >= index]
            if mirror.name in saved:
                confirmed.append(mirror.name)
            if not is_majority(saved, group):
                finding = _naming(saved, _SAVED)
            elif match and not is_majority(confirmed, group):
                finding = _naming(confirmed, _CONFIRMED)
            else:
                continue
            voters = listed_in_english(group)
            self._report(
                name, text.format(name=mirror.name, index=index, term=mirror.term, voters=voters, finding=finding)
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
                text = stored("leader {node} lowers its match index for {peer} from {before} to {now}")
                self._report("Monotonic Match", text.format(node=event.node, peer=event.peer, before=before, now=now))

    def peer_forgotten(self, event: PeerForgotten) -> None:
        """Forget a removed node. If the node is added again, its match index starts at 0."""
        self._nodes[event.node].match.pop(event.peer, None)
