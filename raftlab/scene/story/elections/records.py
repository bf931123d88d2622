"""Record each election of a run: why it starts, who votes, who refuses, and who wins."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import SetTimer
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import RequestVote, RequestVoteReply, TimeoutNow
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.core.quorum import counted_voters, is_removed
from raftlab.core.times import format_span
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.reach import both_shares, config_of, is_outdated, runs
from raftlab.scene.story.beat import Draft, Wording
from raftlab.scene.story.beat_families import ElectionBeat, ElectionResult
from raftlab.scene.story.elections.refusals import refusal_of
from raftlab.scene.words import list_or_count
from raftlab.view.voter_words import count_words

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster, Config
    from raftlab.scene.story.elections.refusals import Refusal
    from raftlab.scene.story.walk import Handlers, Walk

_LONG_WAIT_US: Final = 3_000_000
"""If an election timer has run this long, the caption says so. Otherwise the clock would jump without a reason."""


class Election(Struct):
    """One node's attempt to become the leader, or one PreVote round."""

    node: str
    term: int
    position: int  # The candidate asks for votes at this position.
    at_us: int
    is_pre_vote: bool
    is_forced: bool  # A command has started the election, and not a timeout.
    start_reason: str  # This text says why the election starts.
    config: Config
    yes: list[str]  # The candidate has counted the votes of these nodes. The candidate itself comes first.
    sent_votes: list[e.MessageSent]  # all votes for this candidate in this term, even if they never arrive
    no: list[Refusal] = []
    last_vote: int = 0  # the position at which the candidate counts its last vote, or 0
    win_position: int = 0  # the position of the win, or 0
    end_us: int | None = None  # This is None while the election goes on.
    is_held: bool = False  # If true, the vote requests still wait for the candidate's disk.
    is_removed: bool = False  # If true, the candidate lacks a committed entry that removes it.

    def has_ended_before(self, at_us: int) -> bool:
        """Return whether the election ends before this time."""
        return self.end_us is not None and self.end_us < at_us

    def note[Family: ElectionBeat](self, walk: Walk, beat: Family) -> Family:
        """Add a beat about this election, and return it. The beat gets the candidate, the term and the voters."""
        beat.node, beat.term, beat.config = self.node, self.term, self.config
        return walk.note(beat)


def close_us(cluster: Cluster) -> int:
    """Return half of the shortest election timeout. Two moments in an election are close if less time is between."""
    return cluster.parameters.election_timeout_min_us // 2


def held_beat(walk: Walk, election: Election) -> ElectionBeat:
    """Return the beat in which a candidate waits for its disk."""
    draft = Draft(
        tr("{node} is a candidate, but it waits for its disk.", node=election.node),
        tr("It must save its new term and its own vote before it asks for votes."),
    )
    return ElectionBeat("elect.held", *walk.at(election.position), draft=draft)


def win_beat(
    position: int, at_us: int, node: str, term: int, voters: Sequence[str], config: Config | None
) -> ElectionResult:
    """Return the beat in which a node wins. `config` is None if its votes are unknown."""
    share = count_words(config, voters) if config else ""
    because = tr("{share} votes are a majority.", share=share)
    if config and config.outgoing:
        because = tr(
            "{node} has votes from {shares}. Both are majorities.", node=node, shares=both_shares(config, voters)
        )
    draft = Draft(tr("{node} becomes the leader of term {term}.", node=node, term=term), because)
    return ElectionResult(
        "elect.win", position, at_us, node=node, term=term, voters=voters, share=share, has_unknown_votes=not share,
        draft=draft, wording=Wording(without_term=tr("{node} becomes the leader.", node=node)),
    )  # fmt: skip


class Elections:
    """Observes the elections of a run, and records them in `all`.

    It creates a beat itself only for a long wait for the disk, and for a win whose election it hasn't seen.

    Attributes:
        latest: This has each node's latest election, until the node crashes or moves to another term.
        leader_terms: This has each node that has led in this story, and the last term in which it won.
    """

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.all: list[Election] = []
        self.latest: dict[str, Election] = {}
        self.leader_terms = {name: it.current_term for name, it in walk.cluster.nodes.items() if it.role is LEADER}
        self._sent_votes: dict[tuple[str, int], list[e.MessageSent]] = defaultdict(list)  # by candidate and term
        self.handlers: Handlers = {
            e.BecameCandidate: self.start,
            e.BecamePreCandidate: self.start,
            e.MessageHeld: self.hold,
            e.HeldReleased: self.hold,
            e.MessageSent: self.send,
            e.VoteCounted: self.count,
            e.VoteRefused: self.refuse,
            e.BecameLeader: self.win,
            e.TermAdvanced: self.end,
            e.NodeCrashed: self.end,
        }

    def start(self, event: e.BecameCandidate | e.BecamePreCandidate) -> None:
        """Record a new election or PreVote round, and why the node started it."""
        name, walk = str(event.node), self.walk
        is_setup = not event.at_us and not self._had_leader()  # Scripts choose the first leader at 0 s.
        is_forced = False
        if self._is_transfer(event):
            cause = tr("The leader has told {node} to start an election now.", node=name)
        elif not is_setup and self._is_forced(event):
            cause, is_forced = tr("We let its timer run out early."), True
        else:
            cause = self._why_it_starts(name, event)
        self.end(event)
        term = walk.cluster.nodes[name].current_term
        election = Election(
            name, term, *walk.now, is_pre_vote=isinstance(event, e.BecamePreCandidate), is_forced=is_forced,
            start_reason=cause, config=config_of(walk.cluster, name), yes=[name],
            sent_votes=self._sent_votes[name, term], is_removed=is_removed(walk.cluster, name),
        )  # fmt: skip
        self.all.append(election)
        self.latest[name] = election

    def _is_transfer(self, event: e.Event) -> bool:
        """Return whether a leader has asked for this election, to transfer its leadership."""
        cause = None if event.cause is None else self.walk.timeline.event(event.cause)
        is_asked = isinstance(cause, e.MessageReceived) and isinstance(cause.message, TimeoutNow)
        return is_asked or event.rule == "take_over"

    def _is_forced(self, event: e.Event) -> bool:
        """Return whether this election comes from a command such as "Start an election", and not from a timeout."""
        timeline = self.walk.timeline
        if not timeline.header.is_simulation:
            return False
        while not isinstance(event, e.TimerSet) and event.cause is not None:  # Go back past any PreVote round.
            event = timeline.event(event.cause)
        given = None if event.cause is None else timeline.event(event.cause)
        return isinstance(given, e.CommandGiven) and isinstance(given.command, SetTimer) and not given.command.after_us

    def _why_it_starts(self, name: str, event: e.Event) -> str:
        """Return a text that says why a node starts an election or a PreVote round by itself."""
        cluster, node = self.walk.cluster, self.walk.cluster.nodes[name]
        if is_removed(cluster, name):
            text = tr("{node} never got the entry that removes it. It gets no heartbeats, so its timer has run out.")
            return text.format(node=name)
        if event.rule != "ask_first" and node.current_term == 1 and not self._had_leader():
            return tr("There is no leader yet.")
        leader = max(self.leader_terms, key=self.leader_terms.__getitem__, default=None)
        is_cut_off = leader is not None and cluster.is_cut(leader, name) and not is_outdated(cluster, leader)
        if self.walk.timeline.header.is_live_etcd:  # Perhaps a user of `etcd up` doesn't know about timers.
            waited = tr("Each node waits a random time for a leader, and {node} has waited long enough.", node=name)
            return sentences(tr("It can't hear {leader}.", leader=leader), waited) if is_cut_off else waited
        while event.cause is not None and isinstance(event, e.BecameCandidate | e.TermAdvanced):
            event = self.walk.timeline.event(event.cause)
        if isinstance(event, e.VoteCounted) and event.pre:
            return tr("Its timer ran out, and its PreVote succeeded.")
        if is_cut_off:
            return tr("Its timer has run out, and it can't hear {leader}.", leader=leader)
        leading = cluster.leader() if self.walk.timeline.header.is_simulation else None
        if leading and name not in leading.config.members():
            has_open_removal = name not in node.config.members() and node.commit_index < node.config_index
            if has_open_removal and leading.config_index <= leading.commit_index:
                return tr("{node} doesn't know that its removal is committed.", node=name)
            text = tr("{node} isn't in {leader}'s list of voters, so it gets no heartbeats.")
            return text.format(node=name, leader=leading.name)
        timer = self.walk.timeline.event(event.cause) if isinstance(event, e.TimerFired) and event.cause else None
        if isinstance(timer, e.TimerSet) and event.at_us - timer.at_us >= _LONG_WAIT_US:
            return tr("Its election timer has run out after {time}.", time=format_span(event.at_us - timer.at_us))
        return tr("Its election timer has run out.")

    def _had_leader(self) -> bool:
        """Return whether the cluster has had a leader before now, even before this story."""
        walk, wins = self.walk, self.walk.timeline.postings("BecameLeader")
        has_entries = any(node.log.last_index for node in walk.cluster.nodes.values())
        return bool(self.leader_terms) or has_entries or (len(wins) > 0 and wins[0] < walk.position)

    def hold(self, event: e.MessageHeld | e.HeldReleased) -> None:
        """Record whether a candidate's vote requests wait for its disk. A long wait gets a beat when it ends."""
        walk, election = self.walk, self.latest.get(event.node or "")
        if election is None or (candidate := walk.cluster.nodes[election.node]).role is not CANDIDATE:
            return
        was_held = election.is_held
        election.is_held = any(isinstance(it.message, RequestVote) for it in candidate.held)
        if was_held and not election.is_held and event.at_us - election.at_us > close_us(walk.cluster):
            election.note(walk, held_beat(walk, election))
            election.position, election.at_us = walk.now

    def send(self, event: e.MessageSent) -> None:
        """Record a vote, even if the candidate never gets it."""
        if isinstance(vote := event.message, RequestVoteReply) and vote.granted:
            self._sent_votes[event.to, vote.term].append(event)

    def count(self, event: e.VoteCounted) -> None:
        """Record a vote that a candidate has counted."""
        election = self.latest.get(str(event.node))
        if (
            election is None
            or election.win_position
            or election.is_pre_vote != event.pre
            or event.voter in election.yes
        ):
            return
        if event.granted:
            election.yes.append(event.voter)
            election.last_vote = self.walk.position

    def refuse(self, event: e.VoteRefused) -> None:
        """Record that a node refuses to vote for a candidate, and why."""
        election = self.latest.get(event.candidate)
        if election is None or election.is_pre_vote != event.pre or election.win_position:
            return
        if not event.pre and event.term not in (UNKNOWN, election.term):
            return  # The request belongs to an earlier election.
        if event.reason == "log" and self.walk.cluster.nodes[event.candidate].role is FOLLOWER:
            return  # The request is late, and the candidate's log may have changed since then.
        if all(it.node != event.node for it in election.no):
            election.no.append(refusal_of(event, self.walk.cluster, self.walk.position))

    def win(self, event: e.BecameLeader) -> None:
        """Record that a node has become the leader. If its election is unknown, add the beat for the win now."""
        name, walk = str(event.node), self.walk
        term = self.leader_terms[name] = walk.cluster.nodes[name].current_term
        if election := self.latest.get(name):
            election.win_position, election.end_us = walk.position, event.at_us
        elif walk.timeline.header.is_simulation:
            self._win_with_earlier_votes(name, term)
        else:
            walk.note(win_beat(*walk.now, name, term, voters=[name], config=None))
        walk.situation += 1

    def _win_with_earlier_votes(self, name: str, term: int) -> None:
        """Add the beat for the win of an election that began before this story. No other beat names its voters."""
        cluster = self.walk.cluster
        yes = counted_voters(cluster.nodes[name])
        win = self.walk.note(win_beat(*self.walk.now, name, term, yes, config_of(cluster, name)))
        others = [it for it in yes if it != name]
        if gone := [it for it in others if not runs(cluster, it) or cluster.is_cut(it, name)]:
            because = tr_count(
                "{nodes} had voted before the failure, so this vote still counts.",
                "{nodes} had voted before the failure, so their votes still count.",
                len(gone),
                nodes=list_or_count(gone, most=4),
            )
            win.draft = replace(win.draft, sure_reason=because)
        elif others and not cluster.off:
            facts = {"nodes": list_or_count(others, most=4), "node": name}
            voted = tr_count("{nodes} has voted for {node}.", "{nodes} have voted for {node}.", len(others), **facts)
            win.draft = replace(win.draft, sure_reason=sentences(voted, win.draft.reason))

    def end(self, event: e.Event) -> None:
        """Record that the node's election ends, for example because the node crashes or hears of a higher term."""
        election = self.latest.pop(str(event.node), None)
        if election is not None and not election.has_ended_before(event.at_us):
            election.end_us = event.at_us
