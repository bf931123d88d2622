"""Find the beats about elections and leaders. Most are created at the end of the run, when all results are known."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.commands import SetTimer
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import (
    AppendEntriesReply,
    HeartbeatReply,
    InstallSnapshotReply,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import config_of, enough, reached, runs, weakest
from raftlab.scene.words import list_or_count, subject
from raftlab.view.quorum import (
    count_words,
    counted_voters,
    is_quorum,
    majority,
    missed_configuration,
    need_words,
    voters_of,
)

if TYPE_CHECKING:
    from raftlab.core.model import Config, Node
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Walk
    from raftlab.trace import Timeline

_NEVER: Final = 1 << 62
_ANSWERS_TO_A_LEADER: Final = (AppendEntriesReply, HeartbeatReply, InstallSnapshotReply)
_BY_HAND: Final = tr("We have forced this election.")
_SPLIT: Final = {
    "": tr("Each candidate needs {need} votes, but has only {yes}."),
    "old": tr("Each candidate has votes from {yes} of {total} old voters. That is too few."),
    "new": tr("Each candidate has votes from {yes} of {total} new voters. That is too few."),
}
_LOST: Final = {
    "": (tr("{node} has only {yes} of {total} votes."), tr("It needs {need} votes.")),
    "old": (
        tr("{node} has votes from only {yes} of {total} old voters."),
        tr("It needs votes from {need} old voters."),
    ),
    "new": (
        tr("{node} has votes from only {yes} of {total} new voters."),
        tr("It needs votes from {need} new voters."),
    ),
}
"""These texts describe a lost election. The key is the group of voters in which the candidate has too few votes."""


class Refusal(Struct, frozen=True):
    """A node's refusal to vote for a candidate. If the logs are the reason, `logs` has a text that compares them."""

    node: str
    reason: str
    position: int
    logs: str
    is_longer: bool  # If true, the logs end with the same term, so their lengths decide.


class Election(Struct):
    """One node's attempt to become the leader. `yes` has the nodes that voted for it, and `no` has the refusals.

    `yes` begins with the candidate itself. `cause` is a sentence that says why the election starts.
    """

    node: str
    term: int
    position: int
    at_us: int
    is_pre_vote: bool
    cause: str
    config: Config
    yes: list[str]
    no: list[Refusal]
    last_vote: int = 0  # the position at which the candidate counts its last vote, or 0
    won: int = 0  # the position of the win, or 0
    end_us: int = _NEVER
    is_held: bool = False  # If true, the vote requests still wait for the candidate's disk.


class Elections:
    """Observes all elections of a run, and creates beats for them and for leaders that step down."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._all: list[Election] = []
        self._running: dict[str, Election] = {}
        # For each node, `_starts` has the position of each election that it starts.
        self._starts: dict[str, list[int]] = defaultdict(list)
        self._votes: dict[tuple[str, int], list[e.MessageSent]] = defaultdict(list)  # by candidate and term
        # `_leads` has each node that has ever led, and the last term in which it won.
        self._leads: dict[str, int] = {
            name: node.current_term for name, node in walk.cluster.nodes.items() if node.role is LEADER
        }
        self.handlers: dict[type[e.Event], Any] = {
            e.BecameCandidate: self.start,
            e.BecamePreCandidate: self.start,
            e.MessageHeld: self.hold,
            e.HeldReleased: self.hold,
            e.MessageSent: self.send,
            e.VoteCounted: self.count,
            e.VoteRefused: self.refuse,
            e.BecameLeader: self.win,
            e.BecameFollower: self.follow,
            e.TermAdvanced: self.end,
            e.NodeCrashed: self.end,
            e.NodeObserved: self.observe,
            e.TransferStarted: self.transfer,
        }

    def start(self, event: e.BecameCandidate | e.BecamePreCandidate) -> None:
        """Record a new election or PreVote round, and why the node started it."""
        name, walk = str(event.node), self.walk
        is_live = walk.timeline.header.source == LIVE_ETCD  # Perhaps a user of `etcd up` doesn't know about timers.
        cause = tr("Its election timer has run out.")
        waited = tr("Each node waits a random time for a leader, and {node} has waited long enough.", node=name)
        trigger = None if event.cause is None else walk.timeline.event(event.cause)
        is_asked = isinstance(trigger, e.MessageReceived) and isinstance(trigger.message, TimeoutNow)
        if event.rule == "take_over" or is_asked:
            cause = tr("The leader has asked for this election.")
        elif (event.at_us or self._had_leader()) and self._is_forced(event):  # Scripts choose the first leader at 0 s.
            cause = _BY_HAND
        elif (missed := missed_configuration(walk.cluster, walk.cluster.nodes[name])) and name not in missed.members():
            cause = tr("It doesn't know that it was removed.")
        elif event.rule != "ask_first" and walk.cluster.nodes[name].current_term == 1 and not self._had_leader():
            cause = tr("There is no leader yet.")
        elif self._leads and walk.cluster.is_cut(leader := max(self._leads, key=self._leads.__getitem__), name):
            cause = tr("Its timer has run out, and it can't hear {leader}.", leader=leader)
            if is_live:
                cause = sentences(tr("It can't hear {leader}.", leader=leader), waited)
        elif is_live:
            cause = waited
        self.end(event)
        is_pre_vote = isinstance(event, e.BecamePreCandidate)
        term, config = walk.cluster.nodes[name].current_term, config_of(walk.cluster, name)
        election = Election(name, term, walk.position, event.at_us, is_pre_vote, cause, config, [name], [])
        self._all.append(election)
        self._running[name] = election

    def _is_forced(self, event: e.Event) -> bool:
        """Return whether this election comes from a command such as "Start an election", and not from a timeout."""
        timeline = self.walk.timeline
        if not timeline.header.is_simulation:
            return False
        while not isinstance(event, e.TimerSet) and event.cause is not None:  # Go back past any PreVote round.
            event = timeline.event(event.cause)
        given = None if event.cause is None else timeline.event(event.cause)
        return isinstance(given, e.CommandGiven) and isinstance(given.command, SetTimer) and not given.command.after_us

    def _had_leader(self) -> bool:
        walk, wins = self.walk, self.walk.timeline.postings("BecameLeader")
        has_entries = any(node.log.last_index for node in walk.cluster.nodes.values())
        return bool(self._leads) or has_entries or (len(wins) > 0 and wins[0] < walk.position)

    def hold(self, event: e.MessageHeld | e.HeldReleased) -> None:
        """Record whether a candidate's vote requests are waiting for its disk."""
        election = self._running.get(event.node or "")
        if election is not None and self.walk.cluster.nodes[event.node].role is CANDIDATE:
            was_held = election.is_held
            election.is_held = any(
                isinstance(it.message, RequestVote) for it in self.walk.cluster.nodes[event.node].held
            )
            is_late = event.at_us - election.at_us > self.walk.cluster.parameters.election_timeout_min_us // 2
            if was_held and not election.is_held and is_late:  # A long wait gets its own beat.
                self._note("elect.held", election.position, election)
                election.position, election.at_us = self.walk.position, event.at_us

    def send(self, event: e.MessageSent) -> None:
        """Record a vote, even if the candidate never gets it."""
        if isinstance(vote := event.message, RequestVoteReply) and vote.granted:
            self._votes[event.to, vote.term].append(event)

    def count(self, event: e.VoteCounted) -> None:
        """Record a vote that a candidate has counted."""
        election = self._running.get(str(event.node))
        if election is None or election.won or election.is_pre_vote != event.pre or event.voter in election.yes:
            return
        if event.granted:
            election.yes.append(event.voter)
            election.last_vote = self.walk.position

    def refuse(self, event: e.VoteRefused) -> None:
        """Record that a node refuses to vote for a candidate, and why."""
        election = self._running.get(event.candidate)
        if election is None or election.is_pre_vote != event.pre or election.won:
            return
        if not event.pre and event.term not in (UNKNOWN, election.term):
            return  # The request belongs to an earlier election.
        if event.node not in [it.node for it in election.no]:
            voter, candidate = (self.walk.cluster.nodes[name] for name in (event.node, event.candidate))
            reason = event.reason
            if reason == "log" and candidate.role is FOLLOWER:
                return  # The request is late, and the candidate's log may have changed since then.
            if reason == "lease" and (voter.role is LEADER or (voter.heard_us is None and voter.leader is None)):
                reason = "leads" if voter.role is LEADER else "restarted"
            logs = _compare(voter, candidate) if reason == "log" else ""
            is_longer = bool(logs) and voter.log.last_term == candidate.log.last_term
            election.no.append(Refusal(voter.name, reason, self.walk.position, logs, is_longer))

    def win(self, event: e.BecameLeader) -> None:
        """Record that a node has become the leader."""
        name, walk = str(event.node), self.walk
        self._leads[name] = walk.cluster.nodes[name].current_term
        election = self._running.get(name)
        if election is not None:
            election.won, election.end_us = walk.position, event.at_us
        elif walk.timeline.header.is_simulation:
            self._win_with_earlier_votes(name)
        else:
            walk.note("elect.win", node=name, term=self._leads[name], has_unknown_votes=True, voters=[name])
        walk.situation += 1

    def _win_with_earlier_votes(self, name: str) -> None:
        """Add the beat for the win of an election that began before this story. No other beat names its voters."""
        cluster = self.walk.cluster
        yes = counted_voters(cluster.nodes[name])
        others, count = [it for it in yes if it != name], count_words(config_of(cluster, name), yes)
        win = self.walk.note("elect.win", node=name, term=self._leads[name], share=count, voters=yes)
        if gone := [it for it in others if not runs(cluster, it) or cluster.is_cut(it, name)]:
            win.reason = tr("{voter} had voted before the failure, so this vote still counts.", voter=gone[0])
        elif others and not cluster.off:
            voted = tr_count(
                "{nodes} has voted for {node}.",
                "{nodes} have voted for {node}.",
                len(others),
                nodes=list_or_count(others, 4),
                node=name,
            )
            win.reason = sentences(voted, tr("{share} votes are a majority.", share=count))

    def end(self, event: e.Event) -> None:
        """Record that the node's election ends, for example because the node crashes or hears of a higher term."""
        election = self._running.pop(str(event.node), None)
        if election is not None:
            election.end_us = min(election.end_us, event.at_us)

    def observe(self, event: e.NodeObserved) -> None:
        """Add a beat if a log file shows that a node is no longer the leader."""
        now = self.walk.cluster.nodes[event.node].role
        if self.walk.before.role is LEADER and now is not LEADER and now is not UNKNOWN:
            self.walk.note("down.seen", node=event.node)
            self.walk.situation += 1

    def follow(self, event: e.BecameFollower) -> None:
        """Add a beat if a leader steps down, or if a node of `etcd up` learns of the leader long after the election."""
        if self.walk.before.role is not LEADER:
            self._follow_late(event)
            return
        name, walk = str(event.node), self.walk
        term = walk.cluster.nodes[name].current_term
        kind = {"check_quorum": "down.quorum", "leave_cluster": "down.left"}.get(event.rule or "", "down.term")
        if kind == "down.term" and self._leads.get(name) == term:
            kind = "down.seen" if walk.cluster.off or walk.timeline.header.source == OWN_RAFT else "down.quorum"
        received = self._received(event)
        sender = received.sender if received else None
        text = tr("{name} sees term {term} and steps down.", name=name, term=term)
        request = None
        if received and isinstance(received.message, _ANSWERS_TO_A_LEADER):
            request = self._received(received)
            text = tr(
                "{sender} answers {name} with the higher term {term}, so {name} steps down.",
                name=name,
                term=term,
                sender=sender,
            )
        elif sender:
            text = tr(
                "{name} sees term {term} in {sender}'s message and steps down.", name=name, term=term, sender=sender
            )
        walk.note(kind, node=name, term=term, sender=sender, draft_sentence=text, answered_message=request)
        walk.situation += 1

    def _follow_late(self, event: e.BecameFollower) -> None:
        """Add a beat if a node of `etcd up` starts to follow a leader that won before the last fault or repair."""
        walk, name = self.walk, str(event.node)
        if walk.timeline.header.source != LIVE_ETCD or event.cause is None or event.leader not in self._leads:
            return
        election = self._running.get(event.leader)
        if election is not None and election.won > max(walk.actions, default=0):
            return  # The beats of this election already show the new leader.
        before, term = walk.timeline.state(event.cause).nodes[name], walk.cluster.nodes[name].current_term
        if before.role is not FOLLOWER or before.current_term != term:
            walk.note("down.follow", node=name, leader=event.leader, term=term)

    def _received(self, event: e.Event) -> e.MessageReceived | None:
        """Return the arrival of the message that caused an event, or None if no message caused it."""
        cause = event.cause
        while cause is not None:
            before = self.walk.timeline.event(cause)
            if isinstance(before, e.MessageReceived):
                return before
            cause = before.cause
        return None

    def transfer(self, event: e.TransferStarted) -> None:
        """Add a beat when a leader starts or cancels a leadership transfer."""
        if event.target:
            self.walk.note("transfer", node=event.node, target=event.target)
        else:
            because = tr("{node} has stopped the leadership transfer.", node=event.node)
            if event.cause is not None and isinstance(self.walk.timeline.event(event.cause), e.TimerFired):
                because = tr("{node} has waited too long for a new leader.", node=event.node)
            self.walk.note("transfer.end", node=event.node, draft_reason=because)

    # -- at the end of the run ------------------------------------------------------------------------------------

    def finish(self) -> None:
        """Turn all elections into beats. Each election belongs to the first class that fits:

        1. A PreVote round gets its own kind of beat.
        2. The requests are held: they never leave the node. Several such elections share one beat.
        3. A node loses again, and nothing has changed. These elections share the beat "asks again".
        4. Several rivals start together, and none wins. They share the beat of a split vote.
        5. Any other election gets its own beats.
        """
        terms = defaultdict(list)
        for election in self._all:
            if not election.is_pre_vote and not election.is_held:
                terms[election.term].append(election)
                self._starts[election.node].append(election.position)
        last_beats: dict[str, Beat] = {}  # This has the beat of each node's last lost election since the last win.
        behind: set[str] = set()  # Since the last win, voters have refused these nodes because of their logs.
        split_term = 0  # This is the term of the last split vote, or 0.
        for election in self._all:
            if election.is_pre_vote:
                self._pre_vote(election, last_beats)
                split_term = 0  # With PreVote, the first timeout doesn't always start the next election.
                continue
            last = last_beats.get(election.node)
            was_held = last is not None and last.is_about("elect.held")
            if election.is_held:
                if not was_held:
                    last_beats[election.node] = self._note("elect.held", election.position, election)
                continue
            group = [it for it in terms[election.term] if self._is_rival(it, election)]
            rivals = [it for it in group if it is not election]
            # If the earlier requests never left the node, the beat must not say "again".
            is_news = was_held or self._must_show_refusal(election, behind)
            if any(it.reason == "log" for it in election.no):
                behind.add(election.node)
            if not (election.won or rivals or is_news) and last is not None and self._nothing_done(last, election):
                last_beats[election.node] = self._again(last, election)
            elif rivals and not any(it.won for it in group):
                if election is group[0]:
                    self._split(group)
                    split_term = election.term if terms[election.term][-1] is group[-1] else 0
            else:
                self._explain_start_after_split(election, terms, split_term)
                last_beats[election.node] = self._alone(election, rivals)
            if election.won:
                last_beats, behind = {}, set()

    def _must_show_refusal(self, election: Election, behind: set[str]) -> bool:
        """Return whether a candidate loses because of its log, and a beat that says "again" would hide this reason.

        The reason is news after a viewer's action, unless the node is already in `behind`. A live etcd always shows it.
        """
        is_new_after_action = self.walk.start > 0 and election.node not in behind
        is_refused = any(it.reason == "log" for it in election.no)
        return is_refused and (is_new_after_action or self.walk.timeline.header.source == LIVE_ETCD)

    def _explain_start_after_split(self, election: Election, terms: dict[int, list[Election]], split_term: int) -> None:
        """If this is the first election after the split vote of `split_term`, say why its candidate was first."""
        is_first = split_term and election.term == split_term + 1 and election is terms[election.term][0]
        if not is_first or election.cause == _BY_HAND:
            return
        if (failed := _failed_terms(terms, split_term)) > 2:  # The story shows only the first failures.
            text = tr("{count} terms in a row had no winner. Term {term} begins.")
            election.cause = text.format(count=failed, term=election.term)
        elif self._is_random(terms[split_term][0], election):
            election.cause = tr("Its random timer ran out first, so it starts term {term}.", term=election.term)
        else:
            election.cause = tr("Its timer ran out first, so it starts term {term}.", term=election.term)

    def _is_random(self, *elections: Election) -> bool:
        """Return whether only chance decides whose timeout ends first, at the start of each of these elections."""
        return all(
            cluster.parameters.election_timeout_min_us < cluster.parameters.election_timeout_max_us
            and "same-timeout" not in cluster.off
            and len({node.clock_rate_ppm for node in cluster.nodes.values()}) == 1
            for cluster in (self.walk.timeline.state(it.position) for it in elections)
        )

    def _is_rival(self, one: Election, other: Election) -> bool:
        """Return whether two elections of the same term start close together and overlap."""
        first, last = sorted((one, other), key=lambda it: it.position)
        close_us = self.walk.cluster.parameters.election_timeout_min_us // 2
        return last.at_us <= first.end_us and last.at_us - first.at_us < close_us

    def _nothing_done(self, last: Beat, election: Election) -> bool:
        """Return whether there is no fault and no repair between a beat and a later election."""
        return not any(last.position < action < election.position for action in self.walk.actions)

    def _note(self, kind: str, position: int, election: Election, **facts: Any) -> Beat:
        shared = {
            "node": election.node,
            "term": election.term,
            "needed_share": need_words(election.config),
            "is_alone": set(voters_of(election.config)) == {election.node},
        }
        return self.walk.note(kind, position, **{**shared, **facts})

    def _pre_vote(self, election: Election, tries: dict[str, Beat]) -> None:
        """Add a beat for a PreVote round. Repeated rounds that fail in the same term share one beat."""
        later = next((it for it in self._all if it.node == election.node and it.position > election.position), None)
        last = tries.get(election.node)
        if later is not None and not later.is_pre_vote:
            self._note("pre.ask", election.position, election)
        elif last is not None and last.is_about("pre.") and last.term == election.term:
            last.kind = "pre.again"  # The beat of the first round now stands for all rounds.
        else:
            tries[election.node] = self._note(
                "pre.ask", election.position, election, draft_reason=_pre_vote_reason(election, self.walk.timeline)
            )

    def _again(self, last: Beat, election: Election) -> Beat:
        """Return the "asks again" beat for a repeated election without a winner. Reuse `last` if it is such a beat."""
        if not last.is_about("elect.again"):
            last = self._note(
                "elect.again", election.position, election, election_positions=self._starts[election.node]
            )
        last.term = election.term  # The beat moves to the newest of the repeated elections.
        last.position, last.at_us = election.position, election.at_us
        return last

    def _split(self, group: list[Election]) -> None:
        """Add the beats of a split vote: several candidates ask in the same term, and none wins."""
        first = group[0]
        counted = {it.node: it.yes for it in group}
        start = max(it.position for it in group)
        end = max(max(it.last_vote, it.position) for it in group)
        needs, *others = {need_words(it.config) for it in group}
        because = tr("They are candidates in term {term}. Each needs {needs} votes.", term=first.term, needs=needs)
        if others:
            because = tr("They are candidates in term {term}, but they use different lists of voters.", term=first.term)
        self._note(
            "elect.two",
            start,
            first,
            draft_reason=because,
            who=list_or_count(sorted(it.node for it in group)),
            votes_by_candidate=counted,
        )
        with_votes = [it for it in group if len(it.yes) > 1][:2]
        if with_votes:
            text = sentences(
                *(
                    tr_count(
                        "{nodes} votes for {node}.",
                        "{nodes} vote for {node}.",
                        len(it.yes) - 1,
                        nodes=list_or_count(it.yes[1:]),
                        node=it.node,
                    )
                    for it in with_votes
                )
            )
            self._note("elect.pair", end, first, draft_sentence=text, votes_by_candidate=counted)
        no, losers = _refused_for_logs(group)
        end = max([end, *(it.position for it in no)])
        if end + 1 == len(self.walk.timeline):
            return  # The run ends here, so the result is unknown.
        who = sorted({it.node for it in no})
        cause = (
            tr_count(
                '{nodes} has a newer log than {candidates}, so it answers "no".',
                '{nodes} have newer logs than {candidates}, so they answer "no".',
                len(who),
                nodes=listed(who),
                candidates=listed(losers),
            )
            if who
            else ""
        )
        if len({weakest(it.config, it.yes) for it in group}) == 1:
            wait = tr("Later, the candidates can ask again in a new term.")
            cluster = self.walk.timeline.state(end)
            if not any(is_quorum(it.config, reached(cluster, it.node)) for it in group):
                wait = tr("Each one has voted for itself. None is connected to enough running nodes to win.")
            elif self._is_random(first):
                wait = tr("Each node waits a random time. The node with the shortest wait starts a new election.")
            yes, total, title = weakest(first.config, first.yes)
            text = _SPLIT[title].format(yes=yes, total=total, need=majority(total))
            split = self._note(
                "elect.split",
                end + 1,
                first,
                draft_sentence=text,
                votes_by_candidate=counted,
                draft_reason=cause or wait,
            )
            if len(losers) == len(group):  # A "no" in the picture doesn't show which candidate gets it.
                split.refusers, split.compares_logs = tuple(who), True
        else:
            self._lost(end + 1, max(group, key=lambda it: len(it.yes)), cause)

    def _alone(self, election: Election, rivals: list[Election]) -> Beat:
        """Add the beats of one candidate's election. Don't call this for a split vote. Return the first beat."""
        text, needs = tr("{node} asks the others for their votes.", node=election.node), need_words(election.config)
        if any(it.position < election.position for it in rivals):
            text = tr("{node} also asks the others for their votes.", node=election.node)
        goal = (
            tr("{node} needs votes from {needs} voters.")
            if election.config.outgoing
            else tr("{node} needs {needs} votes.")
        )
        goal = self._unheard(election, rivals) or goal.format(node=election.node, needs=needs)
        if election.won and (later := [it.node for it in rivals if it.position > election.position]):
            # The story can leave out the beats of these losers, but the picture still shows their rings.
            goal = tr_count(
                "Just after this, {nodes} starts an election, too.",
                "Just after this, {nodes} start elections, too.",
                len(later),
                nodes=list_or_count(sorted(later)),
            )
        because = sentences(election.cause, goal)
        start = self._note("elect.start", election.position, election, draft_sentence=text, draft_reason=because)
        # If a rival won, its beats already show who voted for it. So we skip the refusals of these nodes.
        won = max((rival.won for rival in rivals), default=0)
        names = [rival.node for rival in rivals]
        no = [it for it in election.no if it.node not in names and (it.reason != "voted" or it.position > won)]
        self._refusals(election, no)
        is_recording = self.walk.timeline.header.source == OWN_RAFT
        # A recording can lack the lines of some votes.
        if election.won and is_recording and not is_quorum(election.config, election.yes):
            self._note("elect.win", election.won, election, has_unknown_votes=True, voters=[election.node])
        elif election.won:
            yes = enough(election.config, election.yes)
            count = count_words(election.config, yes)
            if yes[1:]:
                votes = self._note("elect.votes", election.won - 1, election, **subject(yes[1:]), share=count)
                if election.node not in voters_of(election.config):
                    votes.reason = tr("{node} isn't a voter, so its own vote doesn't count.", node=election.node)
            win = self._note("elect.win", election.won, election, share=count, voters=yes)
            if election.node not in voters_of(election.config):
                win.reason = tr("{node} isn't a voter, so its own vote doesn't count.", node=election.node)
        elif not rivals and not no and election.position + 1 < len(self.walk.timeline):
            self._lost(max(election.last_vote, election.position + 1), election)
        return start

    def _unheard(self, election: Election, rivals: list[Election]) -> str:
        """Return a sentence about a rival's vote request that is still on its way to a new candidate, or else ""."""
        if rivals and self.walk.timeline.header.is_simulation:
            for it in self.walk.timeline.state(election.position).flights.values():
                if (
                    isinstance(it, e.MessageSent)
                    and isinstance(it.message, RequestVote)
                    and (it.to, it.message.term) == (election.node, election.term)
                ):
                    return tr("{rival}'s request hasn't reached {node} yet.", rival=it.node, node=election.node)
        return ""

    def _lost(self, position: int, election: Election, cause: str = "") -> None:
        """Add the beat in which a candidate has too few votes. `cause` replaces its usual reason."""
        if is_quorum(election.config, election.yes):
            return  # The candidate has enough votes, but perhaps its own vote isn't on disk yet.
        yes, total, group = weakest(election.config, election.yes)
        text, needs = (it.format(node=election.node, yes=yes, total=total, need=majority(total)) for it in _LOST[group])
        then = tr("Later, it can ask again in a new term.")
        if self._is_open(election):
            then = tr("Requests or answers are still on their way.")
        because = sentences(needs if total > 1 else "", then)
        lost = self._note(
            "elect.lost", position, election, draft_sentence=text, draft_reason=because, voters=election.yes
        )
        lost.reason = self._missing_votes(election) or cause

    def _missing_votes(self, election: Election) -> str:
        """Return a sentence about the votes that the network loses or delays too long, or "" if there are none."""
        votes = self._votes[election.node, election.term]
        if lost := sorted({str(it.node) for it in votes if it.fate != "deliver"} - {*election.yes}):
            return tr_count(
                "{nodes} will send its vote, but the network will lose it.",
                "{nodes} will send their votes, but the network will lose them.",
                len(lost),
                nodes=list_or_count(lost),
            )
        if late := sorted({str(it.node) for it in votes if (it.due_us or 0) > election.end_us} - {*election.yes}):
            return tr_count(
                "{nodes} will send its vote, but the vote will arrive after the election has ended.",
                "{nodes} will send their votes, but the votes will arrive after the election has ended.",
                len(late),
                nodes=list_or_count(late),
            )
        return ""

    def _is_open(self, election: Election) -> bool:
        """Return whether the story ends before all messages of this election have arrived."""
        sent = (it for it in self.walk.cluster.flights.values() if isinstance(it, e.MessageSent))
        return election.end_us == _NEVER and any(
            isinstance(it.message, RequestVote | RequestVoteReply)
            and election.node == (it.node if isinstance(it.message, RequestVote) else it.to)
            for it in sent
        )

    def _refusals(self, election: Election, no: list[Refusal]) -> None:
        """Add one beat for each reason for refusing a vote.

        If the candidate wins, skip the reasons "voted" and "term".
        """
        for reason in dict.fromkeys(it.reason for it in no):
            if election.won and reason in ("voted", "term"):
                continue
            same = [it for it in no if it.reason == reason]
            who = [it.node for it in same]
            position = max(it.position for it in same)
            detail = "longer" if all(it.is_longer for it in same) else reason
            if because := (same[0].logs if len(who) == 1 else "") or _why_refused(detail, who, election):
                self._note("elect.no", position, election, **subject(who), draft_reason=because, refusal_reason=reason)


def _refused_for_logs(group: list[Election]) -> tuple[list[Refusal], list[str]]:
    """Return the refusals by voters with newer logs, and the candidates that all these voters refuse.

    If no candidate gets a refusal from all these voters, return two empty lists.
    """
    candidates = {it.node for it in group}
    no = {it.node: [no for no in it.no if no.reason == "log" and no.node not in candidates] for it in group}
    voters = {it.node for refusals in no.values() for it in refusals}
    losers = sorted(name for name in no if voters and {it.node for it in no[name]} == voters)
    return [it for name in losers for it in no[name]], losers


def _failed_terms(terms: dict[int, list[Election]], last: int) -> int:
    """Return how many terms in a row had an election but no winner. Count backwards from the term `last`."""
    first = last
    while terms.get(first) and not any(it.won for it in terms[first]):
        first -= 1
    return last - first


def _compare(voter: Node, candidate: Node) -> str:
    """Return a text that shows why the voter's log is newer than the candidate's. Return "" if a log is unknown."""
    log, other = voter.log, candidate.log
    if log.last_index is UNKNOWN or other.last_index is UNKNOWN:
        return ""
    if not other.last_index:
        return tr(
            "{voter} has entry {last_index}, and {candidate}'s log is empty.",
            voter=voter.name,
            last_index=log.last_index,
            candidate=candidate.name,
        )
    if log.last_term != other.last_term:
        return tr(
            "{voter}'s last entry is from term {last_term}. {candidate}'s last entry is from term {other_last_term}.",
            voter=voter.name,
            last_term=log.last_term,
            candidate=candidate.name,
            other_last_term=other.last_term,
        )
    return tr(
        "{voter}'s log ends with entry {last_index}, but {candidate}'s log ends with entry {other_last_index}.",
        voter=voter.name,
        last_index=log.last_index,
        candidate=candidate.name,
        other_last_index=other.last_index,
    )


def _why_refused(reason: str, who: list[str], election: Election) -> str:
    """Return a sentence that says why some nodes refuse to vote, or "" for an unknown reason."""
    count, nodes = len(who), list_or_count(who)
    return {
        "voted": tr_count(
            "{nodes} has already voted in term {term}.",
            "{nodes} have already voted in term {term}.",
            count,
            nodes=nodes,
            term=election.term,
        ),
        "log": tr_count(
            "{nodes} has a newer log than {node}.",
            "{nodes} have newer logs than {node}.",
            count,
            nodes=nodes,
            node=election.node,
        ),
        "longer": tr(
            "The last entries have the same term, but {nodes} have longer logs than {node}.",
            nodes=nodes,
            node=election.node,
        ),
        "term": sentences(
            tr_count("{nodes} is in a higher term.", "{nodes} are in a higher term.", count, nodes=nodes),
            tr("Next, {node} must move to this term, and become a follower.", node=election.node),
        ),
        "lease": tr("{nodes} heard from the leader a short time ago.", nodes=nodes),
        "leads": tr_count(
            "{nodes} leads and ignores vote requests.",
            "{nodes} lead and ignore vote requests.",
            count,
            nodes=nodes,
        ),
        "restarted": tr("Perhaps the old leader is still running."),
        "learner": tr_count(
            "The log of {nodes} says that it isn't a voter yet.",
            "The logs of {nodes} say that they aren't voters yet.",
            count,
            nodes=nodes,
        ),
    }.get(reason, "")


def _pre_vote_reason(election: Election, timeline: Timeline) -> str:
    """Return the reason for a PreVote round that fails. If some nodes refuse because they hear a leader, name them."""
    heard = (it for it in election.no if not timeline.state(it.position).is_cut(it.node, election.node))
    loyal = sorted(it.node for it in heard if it.reason == "lease")
    if not loyal:
        return tr("This is PreVote: a node starts a new term only if a majority says yes.")
    return tr_count(
        "This PreVote needs a majority. {nodes} says no: it still hears from a leader.",
        "This PreVote needs a majority. {nodes} say no: they still hear from a leader.",
        len(loyal),
        nodes=list_or_count(loyal),
    )
