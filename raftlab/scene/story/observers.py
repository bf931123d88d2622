"""Find all possible beats of a run. A story keeps only some of them."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.quorum import majority
from raftlab.language import tr
from raftlab.scene.reach import runs
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.beat_families import ElectionResult
from raftlab.scene.story.clients import Clients
from raftlab.scene.story.disks import Disks
from raftlab.scene.story.elections.beats import ElectionBeats
from raftlab.scene.story.elections.records import Elections
from raftlab.scene.story.elections.selection import with_merged_wins
from raftlab.scene.story.elections.step_downs import StepDowns
from raftlab.scene.story.entries.blocked import BlockedLeaders
from raftlab.scene.story.entries.catching_up import CatchUps
from raftlab.scene.story.entries.commits import NewCommits
from raftlab.scene.story.entries.deletions import Deletions
from raftlab.scene.story.entries.old_entries import OldEntries
from raftlab.scene.story.entries.snapshots import Snapshots
from raftlab.scene.story.faults.network import SlowLinks
from raftlab.scene.story.faults.observer import Faults
from raftlab.scene.story.invariants import Invariants
from raftlab.scene.story.members.lists import Members
from raftlab.scene.story.members.new_nodes import FutureVoters
from raftlab.scene.story.reads import Reads
from raftlab.scene.story.recordings import NOT_RECORDED
from raftlab.scene.story.walk import Walk

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.story.walk import Commits, Handlers
    from raftlab.trace import Timeline


_HANDOVER_US: Final = 1_000_000
"""A leader that shuts down transfers its leadership at most this long before it stops."""


class Observed(NamedTuple):
    """All possible beats, in the order of the run. The story ends at the position `end`, with the state `cluster`."""

    beats: list[Beat]
    commits: Commits
    cluster: Cluster
    end: int


def find_beats(timeline: Timeline, start: int, stop: int) -> Observed:
    """Return all possible beats for the events from `start` to just before `stop`."""
    walk = Walk(timeline, start, stop)
    if "roles" in timeline.header.knows:
        _observe(walk)
    else:
        walk.run([_WithoutRoles(walk).handlers], lambda at_us: None)
    beats, cluster, end = sorted(walk.beats, key=lambda beat: beat.position), walk.cluster, stop - 1
    is_log = not timeline.header.is_simulation and not timeline.postings("CommandGiven")
    if is_log and not any(runs(cluster, name) for name in cluster.nodes):
        beats, end = _without_shutdown(beats, end)
        cluster = timeline.state(end)
    beats = with_merged_wins(beats, walk.fault_positions)
    if timeline.header.is_own_raft:
        beats = [it for it in beats if not it.is_about(*NOT_RECORDED)]
    return Observed(beats, walk.commits, cluster, end)


def _observe(walk: Walk) -> None:
    """Let all observers add their beats. If two beats have the same position, the earlier observer's beat is first."""
    faults, elections, members, future_voters = Faults(walk), Elections(walk), Members(walk), FutureVoters(walk)
    walk.run(
        [
            faults.handlers,
            SlowLinks(walk).handlers,
            elections.handlers,
            StepDowns(walk, elections).handlers,
            BlockedLeaders(walk).handlers,
            OldEntries(walk).handlers,
            Deletions(walk).handlers,
            CatchUps(walk).handlers,
            NewCommits(walk).handlers,
            Snapshots(walk).handlers,
            members.handlers,
            future_voters.handlers,
            Reads(walk).handlers,
            Clients(walk).handlers,
            Disks(walk).handlers,
            Invariants(walk).handlers,
        ],
        faults.tick,
    )
    faults.finish()
    ElectionBeats(walk, elections.all).add_all()
    members.finish()
    future_voters.finish()


class _WithoutRoles:
    """Creates beats for won elections and for commits, if the source shows no roles, such as a write-ahead log."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._votes: dict[tuple[int, str], list[str]] = defaultdict(list)  # by term and candidate
        self._committed = 0
        self._commits: Beat | None = None  # All commits since the last election share this beat.
        self._first_index = 1  # That beat begins with this entry.
        self.handlers: Handlers = {e.VoteGranted: self.vote, e.CommitAdvanced: self.commit}

    def vote(self, event: e.VoteGranted) -> None:
        """Add a beat when a majority has voted for a candidate."""
        walk, node, term = self.walk, event.candidate, event.term
        voters, total = self._votes[term, node], len(walk.cluster.nodes)
        voters.append(str(event.node))
        if len(voters) == majority(total):
            text = tr("{votes} of {total} nodes vote for {node} in term {term}.")
            draft = Draft(text.format(votes=len(voters), total=total, node=node, term=term))
            walk.note(ElectionResult("elect.seen", *walk.now, node=node, term=term, voters=voters, draft=draft))
            self._commits, self._first_index = None, self._committed + 1

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add a beat for new commits, or extend the last such beat."""
        if event.index is UNKNOWN or event.index <= self._committed:
            return
        self._committed = event.index
        text = tr("Entries {first_index} to {index} are committed.", first_index=self._first_index, index=event.index)
        if event.index == self._first_index:
            text = tr("Entry {index} is committed.", index=event.index)
        beat = self._commits = self._commits or self.walk.note(Beat("entry.seen", *self.walk.now))
        beat.position, beat.at_us = self.walk.now
        beat.draft = Draft(text)


def _without_shutdown(beats: list[Beat], end: int) -> tuple[list[Beat], int]:
    """Remove the beats that show how all nodes shut down at the end. Return the other beats and their last position."""
    last_work = max((it.position for it in beats if it.is_about("elect.win", "entry.", "elect.seen")), default=0)
    shutdown = next((it for it in beats if it.is_about("fault") and it.position > last_work), None)
    if shutdown is None:
        return beats, end
    handovers = [it for it in beats if it.is_about("transfer") and it.at_us >= shutdown.at_us - _HANDOVER_US]
    return [it for it in beats if it.position < shutdown.position and it not in handovers], shutdown.position - 1
