"""Decide what each beat shows: a first picture, a last picture, and the messages that fly in between.

Each method handles one or more kinds of beats. A node's step is atomic, so a picture never shows half of a step.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, LEADER, PRE_CANDIDATE
from raftlab.language import tr, tr_as
from raftlab.scene.evidence import evidence
from raftlab.scene.marks import Marks
from raftlab.scene.picture import (
    ASK,
    HAS_VOTED,
    JOINT,
    LONGEST,
    NEWER_LOG,
    NO,
    Bar,
    Client,
    Picture,
    Row,
    shortened,
    snapshot_text,
)
from raftlab.scene.reach import config_of, enough, groups, own_copy, reached, runs, share_of
from raftlab.scene.story.words import is_person
from raftlab.view.quorum import configuration, is_quorum, voters_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Stage
    from raftlab.scene.story import Beat

HEARTBEAT: Final = tr("heartbeat")
APART_MS: Final = 450
"""Answers leave one after another, with this time between them."""
SOON_US: Final = 200_000
"""We assume that a request reaches a running node within this time."""
ROUND_TRIP_MS: Final = 1_150
"""This is the time from sending the requests to sending the first answer."""


class Flight(Struct, frozen=True):
    """An animated message between two nodes, or between a client and a node.

    Attributes:
        kind: This is "ask", "vote", "no", "entry", "snapshot", "term" or "value". Confirmations also use "vote".
        back: If true, the message flies to a leader, a candidate or a client.
        after_ms: The message leaves after this delay.
        is_slow: If true, the message stays in the picture because it hasn't arrived. So it gets no whole arrow.
        is_late: If true, the message doesn't change its receiver in this beat.
        replaces: The receiver deletes these entries when the message arrives. Each is a pair (index, term).
        stays: If true, the message stops just before its receiver, and stays in the picture.
        is_paired: If true, the picture has a request and its answer. Each gets its own lane.
    """

    kind: str
    source: str
    target: str
    text: str
    term: int = 1
    back: bool = False
    after_ms: int = 0
    is_late: bool = False
    replaces: tuple[tuple[int, int], ...] = ()
    stays: bool = False
    is_paired: bool = False
    is_slow: bool = False

    @property
    def name(self) -> str:
        """Return a name that no other message of the same beat has."""
        return f"{self.kind} {self.source} {self.target}"


class Act(Struct, frozen=True):
    """The animation of one beat: its first picture, its last picture, and the messages that fly in between."""

    start: Picture
    end: Picture
    flights: tuple[Flight, ...] = ()


class Director:
    """Builds the animation (`Act`) for each beat of one run."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self._timeline = stage.timeline

    def act(self, beat: Beat) -> Act:
        """Return the animation of a beat. The result depends only on the run and the beat."""
        act = self._recorded(beat) if self.stage.is_recording else _ACTS.get(beat.kind, Director.still)(self, beat)
        cells = (it for picture in (act.start, act.end) for row in picture.rows for it in row.log)
        named = tuple(sorted({it.index for it in cells if it.command and f"`{it.command}`" in beat.sentence}))
        if len(named) > 1 and act.end.lit in named:
            act = replace(act, start=replace(act.start, also_lit=named), end=replace(act.end, also_lit=named))
        names_entry = beat.is_about("elect.") and "`" in beat.sentence + beat.reason
        if beat.marked or names_entry or beat.facts.get("compares_logs"):
            act = replace(act, start=act.start.without_pale_nodes(), end=act.end.without_pale_nodes())
        is_marked = beat.marked and beat.question is None  # A question's marks appear with its answer.
        return replace(act, end=replace(act.end, marked=beat.marked)) if is_marked else act

    def _recorded(self, beat: Beat) -> Act:
        """Return the animation of a recording's beat. A recording shows no messages, so only recorded votes fly."""
        if beat.is_about("entry.commit", "entry.can"):
            node, have, index = beat.facts["node"], beat.facts["voters"], beat.facts["index"]
            (bar,) = self._entry_bars(self.state(beat.position), node, have, index)
            bars = (replace(bar, label=share_of(len(bar.counted), len(bar.voters), "have", index=index)),)
            return Act(self.show(beat.position - 1, index, bars=bars), self.show(beat.position, index, bars=bars))
        if beat.kind == "entry.more":
            return self.change(beat)
        if beat.kind == "stays":
            return Act(self.show(beat.position), self.show(beat.position))
        act = _ACTS.get(beat.kind, Director.still)(self, beat)
        if beat.is_about("elect.start", "elect.again", "elect.two"):
            return Act(act.start, act.start)
        return act if beat.is_about("proof", "elect.votes") else replace(act, flights=())

    # -- states and pictures --------------------------------------------------------------------------------------

    def before(self, position: int) -> int:
        """Return the position of the last event before the step that contains `position`."""
        timeline = self._timeline
        # A recording doesn't mark steps, so all events with the same time count as one step.
        earlier = timeline.index_at(timeline.time_of(position) - 1)
        return max(0, timeline.step_start(position) - 1, earlier)

    def after(self, position: int) -> int:
        """Return the position of the last event in the step that contains `position`."""
        timeline = self._timeline
        last = timeline.index_at(timeline.time_of(position))
        while position < last and not timeline.event(position + 1).starts_step:
            position += 1
        return position

    def show(self, position: int, lit: int = 0, *, near: int = 0, about: Collection[str] = (), **more: Any) -> Picture:
        """Return the picture of the cluster after the event at `position`.

        The entry with the index `lit` is highlighted. The entry `near` is visible, but not highlighted.
        If `about` names some nodes, all other nodes are dimmed, except in a recording.
        """
        cluster = self._timeline.state(position)
        columns = self.stage.columns(cluster, near or lit)
        rows = self.stage.rows_at(position, columns)
        if about and not self.stage.is_recording:
            rows = tuple(row if row.name in about else replace(row, is_dim=True) for row in rows)
        more["config"] = configuration(cluster)
        cuts, longest = self.stage.cuts(cluster), self.stage.longest
        return Picture(rows, columns=columns, lit=lit, cuts=cuts, longest=longest, position=position, **more)

    def state(self, position: int) -> Cluster:
        return self._timeline.state(position)

    # -- one method for each kind of beat -------------------------------------------------------------------------

    def still(self, beat: Beat) -> Act:
        """Show the cluster without any movement. Each candidate has a bar with the votes that it has counted.

        In a comparison of two clusters, the leader has a bar, too. It counts for the last entry, or else the votes.
        """
        position = self.after(beat.position)
        picture, cluster = self.show(position, beat.facts.get("lit", 0)), self.state(position)
        bars = list[Bar]()
        for row in picture.rows:
            votes = cluster.nodes[row.name].votes
            if row.role == "candidate" and votes is not UNKNOWN:
                yes = tuple(name for name, granted in votes.items() if granted)
                bars += _bars(cluster, row.name, yes, row.term or 0, "votes")
        picture = _with_client(replace(picture, bars=tuple(bars)), beat)
        if beat.facts.get("is_compared") and (leader := cluster.leader()):
            name, term = leader.name, leader.current_term
            if leader.log.last_index:
                picture = self._with_confirmations(picture, position, name, leader.log.last_index)
            else:
                yes = tuple(it.name for it in cluster.nodes.values() if (it.voted_for, it.current_term) == (name, term))
                picture = replace(picture, bars=_bars(cluster, name, yes, term, "votes"))
        return Act(picture, picture)

    def broken(self, beat: Beat) -> Act:
        """Show a broken guarantee. If a leader has just committed an older term's entry, a bar counts the copies."""
        picture, name = self.still(beat).end, beat.facts.get("node")
        old, node = (self.state(it).nodes.get(name or "") for it in (self.before(beat.position), picture.position))
        if old and node and node.role is LEADER and not self.stage.is_recording:
            index = node.commit_index
            if index > old.commit_index and node.log.term_at(index) != node.current_term:
                picture = self._with_confirmations(picture, picture.position, node.name, index)
        return Act(picture, picture)

    def proof(self, beat: Beat) -> Act:
        """Show a recorded event that is proof of a broken rule. If a node votes twice, animate its second vote."""
        end = evidence(self.stage, beat.facts["broken"], beat.position)
        bar = end.bars[-1] if end.bars else None
        if bar is None or bar.twice in ("", bar.node) or beat.kind != "proof" or end.row(bar.node) is None:
            return Act(end, end)
        yes = bar.counted[:-1]
        before = replace(bar, counted=yes, coming=1, label=share_of(len(yes), len(bar.voters), "votes"))
        return Act(replace(end, bars=(*end.bars[:-1], before)), end, _answers([bar.twice], bar.node, bar.term))

    def author(self, beat: Beat) -> Act:
        """Show a still picture for an author's beat or question. It can reuse the last picture of another beat."""
        other = beat.facts.get("of")
        if other is None:
            return self.stays(beat) if beat.facts.get("shows_reach") else self.still(beat)
        end = self.act(other).end
        # A question must show all nodes and logs clearly, but must not give away the answer. The next beat can.
        end = replace(end, bars=tuple(replace(bar, is_open=beat.question is not None) for bar in end.bars))
        if beat.question is not None:
            end = replace(end.without_pale_nodes(), is_asked=True)
        return Act(end, end)

    def message(self, beat: Beat) -> Act:
        """Show how one message arrives, and how its receiver reacts."""
        event = self._timeline.event(beat.position)
        assert isinstance(event, e.MessageReceived)
        assert event.message is not None
        flight, candidate, lit, near = look_of(event.message, event.sender, str(event.node))
        before, after = self.before(beat.position), self.after(beat.position)
        start, end = self.show(before, lit, near=near), self.show(after, lit, near=near)
        if candidate:
            if [type(self._timeline.event(it)) for it in (after - 1, after)] == [e.VoteCounted, e.BecameFollower]:
                after -= 1  # In etcd, a candidate gives up after the deciding "no", and forgets its votes.
            start, end = self._with_votes(start, before, candidate), self._with_votes(end, after, candidate)
            if beat.kind == "message":  # In the game, the player must find the reasons.
                start, end = (self._with_rivals(self._with_reasons(it, candidate), candidate) for it in (start, end))
        commits = {self.state(it).nodes[flight.target].commit_index for it in (before, after)}
        if beat.kind == "message" and flight.text == HEARTBEAT and start.rows == end.rows and len(commits) == 1:
            # Heartbeats change nothing here. Without them, the last picture wouldn't show what the caption says.
            targets = (it for it in reached(self.state(after), event.sender) if it != event.sender)
            return Act(start, end, tuple(replace(flight, target=it, stays=True) for it in targets))
        if beat.kind == "message" and isinstance(event.message, m.AppendEntriesReply) and len(commits - {UNKNOWN}) > 1:
            end = self._with_confirmations(end, after, flight.target, max(commits))
            start = self._with_confirmations(start, before, flight.target, max(commits))
        return Act(start, end, (replace(flight, back=_is_forward(start, flight.target)),))

    def _with_confirmations(self, picture: Picture, position: int, node: str, index: int) -> Picture:
        """Return the picture with the confirmations that a leader has counted for an entry."""
        cluster = self.state(position)
        leader = cluster.nodes[node]
        others = (name for name, it in leader.progress.items() if name != node and (it.match_index or 0) >= index)
        bars = self._entry_bars(cluster, node, (*own_copy(leader, index), *others), index)
        return replace(picture, bars=bars, lit=index)

    def found(self, beat: Beat) -> Act:
        """Show one step of a run that a search has found. Animate only the messages that arrive."""
        acts = [self.message(replace(beat, position=position)) for position in beat.facts["arrivals"]]
        if not acts:
            acts = [Act(self.show(self.before(beat.facts["start"])), self.show(beat.position))]
        flights = {flight.name: flight for act in acts for flight in act.flights}
        return Act(_with_client(acts[0].start, beat), _with_client(acts[-1].end, beat), tuple(flights.values()))

    def mistake(self, beat: Beat) -> Act:
        """Dim all nodes except the node that breaks a rule."""
        picture = self._with_candidates(self.show(beat.position, about=(beat.facts["node"],)), beat.position)
        return Act(picture, picture)

    def found_still(self, beat: Beat) -> Act:
        """Show one step of a run that a search has found, without an animation."""
        picture = self._with_candidates(self.still(beat).end, beat.position)
        return Act(picture, picture)

    def _with_candidates(self, picture: Picture, position: int) -> Picture:
        """Return a picture in which the candidates of the highest term still look like candidates."""
        nodes = self.state(position).nodes.values()
        term = max(it.current_term for it in nodes)
        names = [it.name for it in nodes if it.role is CANDIDATE and it.current_term == term]
        return _changed(picture, names, lambda row: replace(row, role="candidate"))

    def _with_votes(self, picture: Picture, position: int, node: str) -> Picture:
        """Return the picture with the votes and refusals that a candidate has counted."""
        cluster = self.state(position)
        yes = tuple(name for name, granted in cluster.nodes[node].votes.items() if granted)
        no = tuple(name for name in cluster.nodes[node].votes if name not in yes)
        is_pre = cluster.nodes[node].role is PRE_CANDIDATE
        return _asking(replace(picture, refused=no), cluster, node, yes, is_pre=is_pre)

    def _with_rivals(self, picture: Picture, candidate: str) -> Picture:
        """Return the picture with the bars of the other candidates in the same term. Their votes get no arrows."""
        cluster, bars = self.state(picture.position), picture.bars
        for it in cluster.nodes.values():
            is_rival = it.role is CANDIDATE and it.current_term == cluster.nodes[candidate].current_term
            if is_rival and it.name != candidate and it.votes is not UNKNOWN:
                yes = [name for name, granted in it.votes.items() if granted]
                bars += tuple(
                    replace(bar, has_votes=False) for bar in _bars(cluster, it.name, yes, it.current_term, "votes")
                )
        return replace(picture, bars=bars)

    def _with_reasons(self, picture: Picture, candidate: str) -> Picture:
        """Return the picture with the reason for each refusal. If the logs are the reason, mark their last entries."""
        term = self.state(picture.position).nodes[candidate].current_term
        refusals = self._timeline.postings("VoteRefused")
        count, reasons = bisect_right(refusals, picture.position), dict[str, str]()
        for position in refusals[max(0, count - len(picture.rows) ** 2) : count]:  # Each node can refuse each other.
            event = self._timeline.event(position)
            assert isinstance(event, e.VoteRefused)
            if event.node in picture.refused and (event.candidate, event.term, event.pre) == (candidate, term, False):
                reasons[str(event.node)] = refusal_words(event, self.state(position))
        newer = [name for name, words in reasons.items() if words == NEWER_LOG]
        marked = Marks(compared=(candidate, *newer) if newer else ())
        return replace(picture, reasons=tuple(reasons.items()), marked=marked)

    def fault(self, beat: Beat) -> Act:
        """Show the cluster before and after a fault or a repair, such as a crash or a restart."""
        last = self.after(max(beat.position, beat.facts["last"]))
        end = self.show(last)
        cluster = self.state(last)
        if beat.facts["network"]:
            end = replace(end, bars=self._leader_bars(cluster, end))
        return Act(self.show(self.before(beat.position)), end)

    def stays(self, beat: Beat) -> Act:
        """Show a still picture. If a leader can't reach all voters, a bar shows the voters that it can reach."""
        end = self.show(beat.position)
        bars = self._leader_bars(self.state(beat.position), end)
        end = replace(end, bars=tuple(bar for bar in bars if len(bar.counted) < len(bar.voters)))
        return Act(end, end)

    def _leader_bars(self, cluster: Cluster, picture: Picture) -> tuple[Bar, ...]:
        """Return a bar for each leader, with the voters that it reaches.

        A leader that reaches a node in a higher term gets no bar, because it will step down soon.
        """
        return tuple(
            bar
            for row in picture.rows
            if row.role == "leader"
            or (row.role == "old" and not is_quorum(config_of(cluster, row.name), reached(cluster, row.name)))
            if not _reaches_higher_term(cluster, row.name)
            for bar in self.reach_bars(cluster, row.name, reached(cluster, row.name))
        )

    def reach_bars(self, cluster: Cluster, node: str, near: Collection[str]) -> tuple[Bar, ...]:
        """Return the bars which show that one node reaches the nodes `near`."""
        bars = _bars(cluster, node, near, cluster.nodes[node].current_term or 0, "reaches")
        return tuple(replace(it, title="") for it in bars)

    # Elections

    def ask_votes(self, beat: Beat) -> Act:
        """Show how a candidate asks the other voters for their votes."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node = facts["node"]
        term = cluster.nodes[node].current_term or 0
        voters = voters_of(config_of(cluster, node))
        others = [name for name in voters if name != node and not cluster.is_cut(node, name)]
        is_pre = beat.is_about("pre.")
        start = _asking(self.show(position), cluster, node, (node,), is_pre=is_pre)
        soon = self.state(self._timeline.index_at(beat.at_us + SOON_US)).nodes
        heard = [
            name
            for name in others
            if runs(cluster, name) and (soon[name].current_term or 0) >= term and soon[name].voted_for != name
        ]
        end = start if is_pre else _in_term(start, heard, term)
        flights = tuple(Flight("ask", node, name, ASK, term) for name in others)
        return Act(start, _asked(end, flights), flights)

    def votes(self, beat: Beat) -> Act:
        """Show how the votes reach the candidate and fill its majority bar, one by one."""
        position = self.before(beat.position + 1)
        cluster, facts = self.state(position), beat.facts
        node, who, term = facts["node"], facts["nodes"], facts["term"]
        bars = _bars(cluster, node, (node,), term, "votes", who)
        start = self.show(position, about=(node, *who), bars=bars)
        start = _with_roles(start, {node: "candidate"})
        full = _bars(cluster, node, (node, *who), term, "votes")
        return Act(start, replace(start, bars=full), _answers(who, node, term))

    def refuse_vote(self, beat: Beat) -> Act:
        """Show how some nodes refuse to vote for a candidate."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node, who, term = facts["node"], facts["nodes"], facts["term"]
        votes = cluster.nodes[node].votes
        yes = (node,) if votes is UNKNOWN else tuple(name for name, granted in votes.items() if granted) or (node,)
        picture = self.show(position, about=(node, *who), bars=_bars(cluster, node, yes, term, "votes"))
        picture = _with_roles(picture, {node: "candidate"})
        flights = tuple(Flight("no", name, node, NO, term, back=True) for name in who)
        return Act(picture, self._with_reasons(replace(picture, refused=tuple(who)), node), flights)

    def win(self, beat: Beat) -> Act:
        """Show the result of an election: the candidate's votes, and a crown if it becomes the leader."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node, yes = facts["node"], tuple(facts["voters"])
        bars = _bars(cluster, node, yes, facts["term"], "votes") if facts.get("yes") is not UNKNOWN else ()
        # If the author's caption names another candidate, people must be able to compare the votes.
        named = re.findall(r"[a-z]+\d+", beat.reason) if "is_written" in beat.facts else ()
        others = (it for it in cluster.nodes.values() if it.name != node and it.name in named)
        rivals = [it for it in others if it.role is CANDIDATE and it.current_term == facts["term"]]
        for rival in rivals:
            votes = [name for name, granted in rival.votes.items() if granted]
            bars += _bars(cluster, rival.name, votes, rival.current_term, "votes")
        about = (node, *yes, *(it.name for it in cluster.leaders()), *(name for bar in bars for name in bar.counted))
        end = _with_roles(self.show(position, about=about, bars=bars), {it.name: "candidate" for it in rivals})
        role = "candidate" if beat.kind in ("elect.lost", "elect.seen") else "leader"
        end = _with_roles(end, {node: role})
        can_compare = any(it.last for it in end.rows)
        if (
            can_compare
            and cluster.nodes[node].log.last_index is UNKNOWN
            and (winner := self.show(beat.position).row(node))
        ):
            # Log files don't show what a leader adds to its log. So we show where the log ends when the node wins.
            end = replace(end, rows=tuple(replace(it, last=winner.last) if it.name == node else it for it in end.rows))
        start = _with_roles(end, {node: "candidate"})
        if (last := self.state(self.before(beat.position)).nodes[node].log.last_index) is not UNKNOWN:
            # Only a leader adds the empty entry of its term.
            log = tuple(it for row in start.rows if row.name == node for it in row.log if it.index <= last)
            start = _changed(start, (node,), lambda row: replace(row, log=log))
        return Act(start, _with_roles(start, {node: role}) if facts.get("stores_later") else end)

    def rivals(self, beat: Beat) -> Act:
        """Show several candidates that ask for votes or count votes in the same term."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        term, counted = facts["term"], facts["candidates"]
        empty = tuple(bar for node in counted for bar in _bars(cluster, node, (node,), term, "votes"))
        full = tuple(bar for node, yes in counted.items() for bar in _bars(cluster, node, yes, term, "votes"))
        start = self.show(position, bars=empty)
        earlier = {row.name: "follower" for row in start.rows if row.role == "candidate"}
        start = _with_roles(start, earlier | dict.fromkeys(counted, "candidate"))
        if beat.kind == "elect.two":
            voters = voters_of(config_of(cluster, next(iter(counted))))
            flights = [
                Flight("ask", node, name, ASK, term)
                for node in counted
                for name in voters
                if name != node and not cluster.is_cut(node, name)
            ]
            return Act(start, _asked(start, flights), tuple(flights))
        end = replace(start, bars=full)
        if beat.kind == "elect.split":
            end = replace(end, refused=facts.get("refused", ()))
            return Act(end, end)
        votes = [
            Flight("vote", name, node, name, term, back=True, after_ms=place * APART_MS)
            for place, (node, name) in enumerate((node, name) for node, yes in counted.items() for name in yes[1:])
        ]
        coming = tuple(
            bar for node, yes in counted.items() for bar in _bars(cluster, node, (node,), term, "votes", yes[1:])
        )
        return Act(replace(start, bars=coming), end, tuple(votes))

    def step_down(self, beat: Beat) -> Act:
        """Show how a leader steps down. If a message with a higher term is the cause, animate this message.

        If this message is an answer, first animate the leader's own message.
        """
        node, sender = beat.facts["node"], beat.facts.get("by") if beat.kind == "down.term" else None
        start = self.show(self.before(beat.position), about=(node, sender) if sender else (node,))
        end = self.show(self.after(beat.position), about=(node, sender) if sender else (node,))
        if beat.kind == "down.quorum":
            bars = self._leader_bars(self.state(self.before(beat.position)), start)
            few = tuple(bar for bar in bars if bar.node == node and len(bar.counted) <= len(bar.voters) // 2)
            start, end = replace(start, bars=few), replace(end, bars=few)
        if beat.kind == "down.left":
            # The leader steps down because the new voters have confirmed their list.
            cluster = self.state(beat.position - 1)
            index, progress = cluster.nodes[node].commit_index, cluster.nodes[node].progress
            have = [name for name, it in progress.items() if it.match_index >= index]
            bars = self._entry_bars(cluster, node, have, index)
            start, end = (replace(it.without_pale_nodes(), bars=bars) for it in (start, end))
        if sender is None or start.row(sender) is None:
            return Act(start, end)
        # The node can delete entries in the same step. The next beat shows the deletion, so we keep the old log here.
        pairs = ((start.row(new.name) or new, new) for new in end.rows)
        rows = tuple(new.with_log_of(old) for old, new in pairs)
        end = replace(end, rows=rows, columns=start.columns)
        term = beat.facts["term"]
        text = tr("term {term}", term=term)
        higher = Flight("term", sender, node, text, term, back=_is_forward(start, node), stays=True)
        request = beat.facts.get("request")
        if request is None or request.message is None or (request.sender, request.node) != (node, sender):
            return Act(start, end, (higher,))
        text = look_of(request.message, node, sender).flight.text
        sent = Flight("term", node, sender, text, request.message.term, stays=True, is_paired=True)
        text = tr_as("flight", "no: term {term}", term=term)
        return Act(start, end, (sent, replace(higher, text=text, after_ms=ROUND_TRIP_MS, is_paired=True)))

    def transfer(self, beat: Beat) -> Act:
        """Show how a leader asks another node to become the leader."""
        node, target = beat.facts["node"], beat.facts["target"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, target))
        term = self.state(position).nodes[node].current_term
        return Act(picture, picture, (Flight("entry", node, target, tr_as("flight", "lead!"), term),))

    # Entries

    def send_entry(self, beat: Beat) -> Act:
        """Show how a leader stores an entry and sends it to the other nodes."""
        facts = beat.facts
        node, index = facts["node"], facts["index"]
        position = self.after(facts.get("start", beat.position))
        cluster = self.state(position)
        near = [name for name in reached(cluster, node) if name != node]
        own = own_copy(cluster.nodes[node], index)
        start = self.show(position, index, bars=self._entry_bars(cluster, node, own, index))
        soon = self.state(self._timeline.index_at(self._timeline.time_of(position) + SOON_US)).nodes
        term = cluster.nodes[node].log.term_at(index)
        late = {it for it in near if soon[it].log.last_index is not UNKNOWN and soon[it].log.term_at(index) != term}
        end = _with_copied_log(start, node, set(near) - late)
        flights = tuple(replace(it, is_late=it.target in late) for it in self._entries(cluster, node, near, index))
        if beat.kind == "entry.wait":
            flights = tuple(replace(it, text=_label(facts["entries"])) for it in flights)
            # No later beat shows the confirmations, so this beat shows them.
            near = [it for it in near if cluster.nodes[it].stalled_us <= beat.at_us]
            end = replace(end, bars=self._entry_bars(cluster, node, (node, *near), index))
            flights += _answers(near, node, end.bars[0].term, ROUND_TRIP_MS)
            if facts["client"] and len(end.bars) == 1:  # Two bars leave no room for the client.
                client = _client(beat, tr_as("client", "waits"))
                start, end = replace(start, client=client), replace(end, client=client)
        return Act(start, end, flights)

    def confirm(self, beat: Beat) -> Act:
        """Show how followers confirm an entry to the leader."""
        facts = beat.facts
        node, index, have = facts["node"], facts["index"], tuple(facts["voters"])
        position = self.before(beat.position + 1)
        cluster = self.state(position)
        who = [name for name in have if name != node]
        own = (node,) if node in have else ()
        bars = self._entry_bars(cluster, node, own, index, who)
        start = self.show(position, index, about=have, bars=bars)
        end = replace(start, bars=self._entry_bars(cluster, node, (*own, *who), index))
        return Act(start, end, _answers(who, node, bars[0].term))

    def commit(self, beat: Beat) -> Act:
        """Show all steps of a commit: the leader sends an entry, a majority confirms it, and the leader commits it."""
        facts = beat.facts
        node, index = facts["node"], self._counted_index(beat)
        who = [name for name in facts["voters"] if name != node]
        # The leader counts itself only after it has saved the entry.
        own: tuple[str, ...] = (node,) if node in facts["voters"] else ()
        position = self.after(facts.get("resumed", facts["start"]))
        cluster = self.state(position)
        done = self.after(beat.position)
        leader = cluster.nodes[node]
        if "resumed" in facts and leader.current_term == self.state(done).nodes[node].current_term:
            matches = {name: it.match_index for name, it in leader.progress.items() if it.match_index is not UNKNOWN}
            own += tuple(name for name in who if matches.get(name, 0) >= index)
            who = [name for name in who if name not in own]
        # The voters can change while the entry is on its way, so we use the voters at the time of the commit.
        bars = self._entry_bars(self.state(done), node, own, index, who)
        start = self.show(position, index, about=(node, *own, *who), bars=bars)
        full = self._entry_bars(self.state(done), node, (*own, *who), index)
        end = self.show(done, index, about=(node, *own, *who), bars=full)
        answers = _answers(who, node, bars[0].term, ROUND_TRIP_MS)
        return Act(start, end, self._entries(cluster, node, who, index) + answers)

    def _counted_index(self, beat: Beat) -> int:
        """Return the index of the entry whose copies decide a commit. An older entry needs one of the leader's term."""
        leader, index = self.state(self.after(beat.position)).nodes[beat.facts["node"]], int(beat.facts["index"])
        newer = leader.log.between(index, leader.commit_index or index)
        return next((it.index for it in newer if it.term == leader.current_term), index)

    def first_commit(self, beat: Beat) -> Act:
        """Show the first commit.

        If no earlier beat has shown the confirmations, also show how the entry reached a majority.
        """
        return self.committed(beat) if beat.facts["is_told"] else self.commit(beat)

    def committed(self, beat: Beat) -> Act:
        """Show only the moment of a commit: the majority bar is already full, and the entry becomes committed."""
        facts = beat.facts
        node, index, have = facts["node"], facts["index"], tuple(facts["voters"])
        before, after = self.before(beat.position), self.after(beat.position)
        bars = self._entry_bars(self.state(before), node, have, index)
        return Act(self.show(before, index, about=have, bars=bars), self.show(after, index, about=have, bars=bars))

    def copy_entry(self, beat: Beat) -> Act:
        """Show how a leader sends an entry of an older term to more nodes."""
        node, to, index = beat.facts["node"], beat.facts["nodes"], beat.facts["index"]
        start, end = self.show(self.before(beat.facts["start"]), index), self.show(self.after(beat.position), index)
        return Act(start, end, self._entries(self.state(beat.position), node, to, index))

    def old_entry(self, beat: Beat) -> Act:
        """Show an entry of an older term that is on a majority, but isn't committed (Figure 8)."""
        facts = beat.facts
        position = self.after(beat.position)
        node, old = facts["node"], facts["old"]
        title = tr("the entry is too old")
        bars = tuple(
            replace(bar, blocked=facts["term"], title=title)
            for bar in _bars(self.state(position), node, facts["voters"], old, "old-term")
        )
        picture = self.show(position, facts["index"], bars=() if facts.get("is_simple") else bars)
        return Act(picture, picture)

    def _entry_bars(
        self, cluster: Cluster, node: str, have: Sequence[str], index: int, coming: Collection[str] = ()
    ) -> tuple[Bar, ...]:
        term = cluster.nodes[node].log.term_at(index) or cluster.nodes[node].current_term
        return _bars(cluster, node, have, term, "confirmed", coming)

    def _entries(self, cluster: Cluster, node: str, to: Sequence[str], index: int) -> tuple[Flight, ...]:
        entry = cluster.nodes[node].log.entry(index)
        text = f"#{index}" if entry is None else _short(entry)
        term = cluster.nodes[node].current_term if entry is None else entry.term
        return tuple(Flight("entry", node, name, text, term) for name in to)

    # Logs

    def refuse_entries(self, beat: Beat) -> Act:
        """Show how a follower refuses the leader's entries."""
        who, node = beat.facts["nodes"], beat.facts["node"]
        picture = self.show(self.after(beat.position), about=(*who, node))
        return Act(picture, picture, tuple(Flight("no", name, node, NO, back=True) for name in who))

    def delete(self, beat: Beat) -> Act:
        """Show how followers delete their conflicting entries and store the leader's entries instead."""
        facts = beat.facts
        node, who, index = facts["node"], (*facts["nodes"], *facts["only_store"]), facts["index"]
        lost = tuple((index, term) for index, term, _ in facts["lost"])
        # The columns end one entry after `near`. They must include as many deleted entries as possible.
        last = min(max((at for at, _ in lost), default=index), index + self.stage.width - 1)
        near = max(index, last - 1)
        start = self.show(self.before(facts["start"]), index, near=near, about=(node, *who))
        end = self.show(self.after(beat.position), index, near=near, about=(node, *who))
        if end.row(node) is None:
            return Act(_crossed_out(start, who, lost), end)
        flights = self._entries(self.state(beat.position), node, who, index)
        arrival = self._timeline.event(self._timeline.step_start(facts["start"]))
        if isinstance(arrival, e.MessageReceived) and isinstance(sent := arrival.message, m.AppendEntries):
            text = _label(tuple(it for it in sent.entries if it.index >= index))
            flights = tuple(replace(it, text=text or it.text) for it in flights)
        cells = ((row.name, it.crossed_out()) for row in start.rows if row.name in who for it in row.log)
        end = replace(end, deleted=tuple((name, it) for name, it in cells if (it.index, it.term) in lost))
        return Act(start, end, tuple(replace(it, replaces=lost) for it in flights))

    def catch_up(self, beat: Beat) -> Act:
        """Show how nodes get many missing entries at once."""
        facts = beat.facts
        node, who = facts["node"], facts["nodes"]
        end = self.show(self.after(beat.position), about=(node, *who))
        start = self.show(facts["start"], about=(node, *who))
        leader = end.row(node)
        term = 1 if leader is None else leader.term or 0
        return Act(start, end, tuple(Flight("entry", node, name, _amount(facts["counts"][name]), term) for name in who))

    def snapshot(self, beat: Beat) -> Act:
        """Show how a leader sends a snapshot to a node."""
        node, target = beat.facts["node"], beat.facts["target"]
        near = self.stage.near_snapshot(beat.facts["index"])
        picture = self.show(self.after(beat.position), near=near, about=(node, target))
        leader = picture.row(node)
        term = 1 if leader is None else leader.term or 0
        return Act(picture, picture, (Flight("snapshot", node, target, snapshot_text(beat.facts["index"]), term),))

    def change(self, beat: Beat) -> Act:
        """Show how a snapshot replaces the entries of one node."""
        about, near = (beat.facts["node"],), beat.facts["index"]
        near = self.stage.near_snapshot(near) if beat.is_about("snap.") else near
        before, after = self.before(beat.position), self.after(beat.position)
        return Act(self.show(before, near=near, about=about), self.show(after, near=near, about=about))

    # Members

    def learn(self, beat: Beat) -> Act:
        """Show how the leader sends its log to new nodes."""
        node, who, reached = beat.facts["node"], beat.facts["nodes"], beat.facts["reached"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, *who))
        term = self.state(position).nodes[node].current_term
        end, leader = picture, picture.row(node)
        if leader is not None and not leader.snapshot:  # If the leader has a snapshot, the new nodes need that first.
            end = _with_copied_log(picture, node, reached)
        flights = tuple(
            Flight("entry", node, name, tr_as("flight", "log"), term, is_late=name not in reached) for name in who
        )
        return Act(picture, end, flights)

    def joint(self, beat: Beat) -> Act:
        """Show how the leader sends a joint configuration, or how the old and new voters confirm it."""
        facts = beat.facts
        node, index = facts["node"], facts["index"]
        confirmed = beat.kind == "conf.yes"
        position = self.before(beat.position + 1) if confirmed else self.after(beat.position)
        cluster = self.state(position)
        term = cluster.nodes[node].current_term
        own = facts.get("own", own_copy(cluster.nodes[node], index))
        who, already = facts.get("nodes", ()), (*own, *facts.get("counted", ()))
        about = (node, *already, *who) if confirmed else ()
        start = self.show(position, index, about=about, bars=_bars(cluster, node, already, term, "confirmed", who))
        if not confirmed:
            voters = dict.fromkeys((*facts["old"], *facts["new"]))
            others = [name for name in voters if name != node and not cluster.is_cut(node, name)]
            soon = self.state(self._timeline.index_at(beat.at_us + SOON_US)).nodes
            have = [name for name in others if name in soon and soon[name].log.term_at(index) == term]
            flights = tuple(Flight("entry", node, name, JOINT, term, is_late=name not in have) for name in others)
            return Act(start, _with_copied_log(start, node, have), flights)
        full = _bars(cluster, node, (*already, *who), term, "confirmed")
        return Act(start, replace(start, bars=full), _answers([it for it in who if it != node], node, term))

    def new_members(self, beat: Beat) -> Act:
        """Show the new list of voters, and how many of them are a majority."""
        facts = beat.facts
        position = self.after(beat.position)
        term = self.state(position).nodes[facts["node"]].current_term
        bar = Bar(
            facts["node"],
            tuple(facts["voters"]),
            (facts["node"],) if facts["node"] in facts["voters"] else (),
            term,
            tr("{need} of {n} must confirm", need=facts["need"], n=facts["n"]),
        )
        start = self.show(self.before(beat.position), facts["index"])
        return Act(start, self.show(position, facts["index"], about=(facts["node"], *facts["voters"]), bars=(bar,)))

    # Reads and clients

    def client(self, beat: Beat) -> Act:
        """Show how a client sends a request to a node, or gets an answer."""
        node = beat.facts["node"]
        is_answer = beat.kind in ("read.answer", "read.no", "client.told", "watch")
        # The next beat shows how the node reacts to a request.
        position = self.after(beat.position) if is_answer else self.before(beat.position)
        picture = self.show(position)
        if picture.row(node) is None:
            return Act(picture, picture)
        words, text, to_client = _CLIENT_WORDS[beat.kind]
        words, text = words.format(**beat.facts), text.format(**beat.facts).replace("`", "")
        picture = self.show(position, about=(node,), client=_client(beat, words))
        if not text:
            return Act(picture, picture)
        return Act(picture, picture, (Flight("value", node, node, shortened(text), back=to_client),))

    def ask_leader(self, beat: Beat) -> Act:
        """Show how a follower asks the leader for its commit index before a read."""
        node, leader = beat.facts["node"], beat.facts["leader"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, leader))
        term = self.state(position).nodes[node].current_term
        return Act(picture, picture, (Flight("ask", node, leader, "?", term, back=True),))

    def prove(self, beat: Beat) -> Act:
        """Show how a leader prepares a read: it checks that a majority still follows it."""
        node = beat.facts["node"]
        position = self.before(beat.position)
        cluster = self.state(position)
        near = reached(cluster, node)
        term = cluster.nodes[node].current_term
        yes = [name for name in enough(config_of(cluster, node), [node, *near]) if name != node]
        client = _client(beat, tr_as("client", "waits")) if "client" in beat.facts else None
        start = self.show(position, bars=_bars(cluster, node, (node,), term, "follow", yes), client=client)
        full = tuple(replace(it, has_votes=True) for it in _bars(cluster, node, (node, *yes), term, "follow"))
        answers = _answers(yes, node, term, ROUND_TRIP_MS)
        asks = tuple(Flight("ask", node, name, "?", term) for name in near if name != node)
        return Act(start, replace(start, bars=full), asks + answers)


class MessageLook(NamedTuple):
    """How a picture shows a message. The bar counts the votes of `candidate`. `Director.show` uses `lit` and `near`."""

    flight: Flight
    candidate: str
    lit: int
    near: int


def look_of(message: m.Message, sender: str, node: str) -> MessageLook:
    """Return how a picture shows a message to `node`. A message without a label of its own gets a dot."""
    kind, text, term, candidate = "value", "·", message.term, ""
    lit = near = 0
    match message:
        case m.AppendEntries() if message.entries:
            first, last = message.entries[0], message.entries[-1]
            kind, text, near, term = "entry", _label(message.entries), last.index, first.term
            lit = first.index if first is last else 0
        case m.AppendEntries() | m.Heartbeat():
            text = HEARTBEAT
        case m.AppendEntriesReply():
            kind, text = ("vote", sender) if message.success else ("no", NO)
            lit = 0 if message.success else message.rejected_index
        case m.RequestVote() | m.PreVote():
            kind, text, candidate = "ask", "?", sender
        case m.RequestVoteReply() | m.PreVoteReply():
            kind, text = ("vote", sender) if message.granted else ("no", NO)
            candidate = node
        case m.InstallSnapshot():
            kind, text = "snapshot", tr_as("flight", "piece") if message.offset else snapshot_text(message.last_index)
        case m.TimeoutNow():
            text = tr_as("flight", "lead!")
        case m.ReadIndex():
            kind, text = "ask", "?"
        case m.ReadIndexReply():
            text = tr("entry {read_index}", read_index=message.read_index)
    return MessageLook(Flight(kind, sender, node, text, term), candidate, lit, near)


def _with_client(picture: Picture, beat: Beat) -> Picture:
    """Return the picture with the beat's client, if the beat has one. A bar leaves no room for the client."""
    has_client = "client_words" in beat.facts and not picture.bars
    return replace(picture, client=_client(beat, beat.facts["client_words"])) if has_client else picture


def _client(beat: Beat, words: str) -> Client:
    """Return the client of a beat. A person such as "Ann" keeps the name, and every other client is called "client"."""
    who = str(beat.facts.get("client", ""))
    has_answer = beat.kind in ("read.answer", "client.told")
    return Client(who if is_person(who) else tr("client"), words, beat.facts["node"], has_answer)


def refusal_words(refusal: e.VoteRefused, cluster: Cluster) -> str:
    """Return the label of a refusal. It names a reason only if the state proves it, because a rule can be off."""
    voter, log = cluster.nodes[str(refusal.node)], cluster.nodes[refusal.candidate].log
    if refusal.reason == "voted" and voter.voted_for not in (UNKNOWN, None, refusal.candidate):
        return HAS_VOTED
    own, other = (voter.log.last_term, voter.log.last_index), (log.last_term, log.last_index)
    return NEWER_LOG if refusal.reason == "log" and UNKNOWN not in (*own, *other) and own > other else NO


def _reaches_higher_term(cluster: Cluster, leader: str) -> bool:
    terms = {name: node.current_term or 0 for name, node in cluster.nodes.items()}
    return any(terms[name] > terms[leader] for name in reached(cluster, leader))


def _answers(who: Sequence[str], node: str, term: int, after_ms: int = 0) -> tuple[Flight, ...]:
    """Return a vote or a confirmation from each node in `who` to `node`. They leave one after another."""
    return tuple(
        Flight("vote", name, node, name, term, back=True, after_ms=after_ms + place * APART_MS)
        for place, name in enumerate(who)
    )


def _short(entry: Entry) -> str:
    """Return the label of an entry in a message: its command, or "#7" if the command is empty or too long."""
    return entry.text if 0 < len(entry.text) <= LONGEST else f"#{entry.index}"


def _label(entries: Sequence[Entry]) -> str:
    """Return the label of a message: its entries if they fit, or else their number, such as "3 entries"."""
    text = " ".join(map(_short, entries))
    return text if len(entries) < 2 or (len(entries) == 2 and len(text) <= LONGEST) else _amount(len(entries))


def _amount(count: int) -> str:
    return tr("1 entry") if count == 1 else tr("{count} entries", count=count)


def landed(picture: Picture, flight: Flight) -> Picture:
    """Return the picture after one message has arrived: its vote is counted, or its entry is stored.

    If the message replaces entries, cross out the old entries, and don't store the new ones yet.
    """
    if flight.is_late:
        return picture
    if flight.replaces:
        return _crossed_out(_following(picture, flight.target, flight.source), (flight.target,), flight.replaces)
    if flight.kind == "entry":
        return _with_copied_log(picture, flight.source, {flight.target})
    if flight.kind != "vote":
        return picture
    bars = tuple(_counted(bar, flight.source) if bar.node == flight.target else bar for bar in picture.bars)
    return replace(picture, bars=bars)


def _following(picture: Picture, name: str, leader: str) -> Picture:
    """Return the picture in which a node has taken its leader's higher term, and so is a follower."""
    row, sender = picture.row(name), picture.row(leader)
    if row is None or sender is None or (row.term or 0) >= (sender.term or 0):
        return picture
    return _changed(
        picture, (name,), lambda it: replace(it, term=sender.term, role="follower", is_passed_candidate=False)
    )


def _counted(bar: Bar, name: str) -> Bar:
    if name not in bar.voters or name in bar.counted:
        return bar
    counted = (*bar.counted, name)
    label = re.sub(rf"\b{len(bar.counted)}\b", str(len(counted)), bar.label, count=1)
    return replace(bar, counted=counted, coming=max(0, bar.coming - 1), label=label)


def _bars(
    cluster: Cluster, node: str, counted: Collection[str], term: int, what: str = "", coming: Collection[str] = ()
) -> tuple[Bar, ...]:
    """Return a node's majority bar. During joint consensus, return one bar each for the old and the new voters."""
    found = []
    for title, group in groups(config_of(cluster, node)):
        have = tuple(name for name in counted if name in group)
        kind = f"{what}-{title}" if title and what in ("reaches", "confirmed") else title or what
        kind = "reaches-voters" if kind == "reaches" and len(group) < len(cluster.nodes) else kind
        label = share_of(len(have), len(group), kind, node=node, term=term)
        on_the_way = sum(name in group for name in coming)
        found.append(Bar(node, group, have, term, label, on_the_way, has_votes=what in ("votes", "pre-votes")))
    return tuple(found)


def _asking(picture: Picture, cluster: Cluster, node: str, yes: Collection[str], *, is_pre: bool) -> Picture:
    """Return the picture with a candidate and its bar. With `is_pre`, the node asks only for pre-votes."""
    bars = _bars(cluster, node, yes, cluster.nodes[node].current_term or 0, "pre-votes" if is_pre else "votes")
    picture = _with_roles(replace(picture, bars=bars), {node: "candidate"})
    return _changed(picture, (node,), lambda row: replace(row, is_pre_candidate=is_pre))


def _asked(picture: Picture, requests: Collection[Flight]) -> Picture:
    """Return the picture with an arrow for each vote request."""
    bars = (replace(bar, asked=tuple(it.target for it in requests if it.source == bar.node)) for bar in picture.bars)
    return replace(picture, bars=tuple(bars))


def _with_roles(picture: Picture, roles: dict[str, str]) -> Picture:
    """Return the picture with these roles for some nodes. These nodes are no longer dimmed."""
    return _changed(
        picture, roles, lambda row: replace(row, role=roles[row.name], is_dim=False, is_pre_candidate=False)
    )


def _in_term(picture: Picture, names: Collection[str], term: int) -> Picture:
    """Return the picture after the followers in `names` have heard of `term`."""
    behind = [
        row.name for row in picture.rows if row.name in names and row.role == "follower" and (row.term or 0) < term
    ]
    return _changed(picture, behind, lambda row: replace(row, term=term, is_passed_candidate=False))


def _with_copied_log(picture: Picture, source: str, targets: Collection[str]) -> Picture:
    """Return the picture after the nodes in `targets` have copied the log of `source`."""
    log = next((row.log for row in picture.rows if row.name == source), ())
    return _changed(picture, targets, lambda row: replace(row, log=log, last="", remark=""))


def _crossed_out(picture: Picture, names: Collection[str], lost: Collection[tuple[int, int]]) -> Picture:
    """Return the picture with some entries of these nodes crossed out. `lost` has the index and term of each."""

    def cross_out(row: Row) -> Row:
        log = tuple(it.crossed_out() if (it.index, it.term) in lost else it for it in row.log)
        return replace(row, log=log)

    return _changed(picture, names, cross_out)


def _changed(picture: Picture, names: Collection[str], change: Callable[[Row], Row]) -> Picture:
    return replace(picture, rows=tuple(change(row) if row.name in names else row for row in picture.rows))


def _is_forward(picture: Picture, name: str) -> bool:
    row = picture.row(name)
    return row is not None and row.role != "follower"


_CLIENT_WORDS: Final = {
    "read.ask": (tr("reads {key}"), "{key}?", False),
    "read.answer": (tr("has the answer"), "{value}", True),
    "read.no": (tr("gets no value"), "", False),
    "client.ask": (tr_as("client", "asks"), "{what}", False),
    "client.again": (tr("asks again"), "{what}", False),
    "client.told": (tr("has the answer"), "{answer}", True),
    "client.hint": (tr("must ask {leader}"), "{leader}", True),
    "client.wrong": (tr("must ask {leader}"), "{leader}", True),
    "client.down": (tr("gets no answer"), "", False),
    "client.lost": (tr("is refused"), "", False),
    "watch": (tr("watches {key}"), "{key}", True),
}
"""Each value has three parts: the client's text, the message's label, and whether the message goes to the client."""

_ACTS: Final[dict[str, Callable[[Director, Beat], Act]]] = {
    **dict.fromkeys(("elect.start", "elect.again", "pre.ask", "pre.again"), Director.ask_votes),
    "elect.votes": Director.votes,
    "elect.no": Director.refuse_vote,
    **dict.fromkeys(("elect.win", "elect.lost", "elect.many", "elect.seen"), Director.win),
    **dict.fromkeys(("elect.two", "elect.pair", "elect.split"), Director.rivals),
    **dict.fromkeys(("down.term", "down.quorum", "down.left", "down.seen"), Director.step_down),
    "transfer": Director.transfer,
    **dict.fromkeys(("entry.send", "entry.wait", "read.log", "read.noop"), Director.send_entry),
    "entry.yes": Director.confirm,
    **dict.fromkeys(("entry.can", "entry.more"), Director.commit),
    "entry.commit": Director.first_commit,
    "entry.copy": Director.copy_entry,
    "entry.old": Director.old_entry,
    "log.refuse": Director.refuse_entries,
    "log.drop": Director.delete,
    "log.catchup": Director.catch_up,
    "snap.send": Director.snapshot,
    **dict.fromkeys(("snap.take", "snap.have"), Director.change),
    "conf.learn": Director.learn,
    **dict.fromkeys(("conf.joint", "conf.yes"), Director.joint),
    "conf.new": Director.new_members,
    "conf.done": Director.committed,
    **dict.fromkeys(_CLIENT_WORDS, Director.client),
    "read.index": Director.ask_leader,
    "read.proof": Director.prove,
    **dict.fromkeys(("own", "ask"), Director.author),
    "message": Director.message,
    "found": Director.found,
    "found.mistake": Director.mistake,
    "found.still": Director.found_still,
    **dict.fromkeys(("proof", "proven"), Director.proof),
    "broken": Director.broken,
    "fault": Director.fault,
    "stays": Director.stays,
}
