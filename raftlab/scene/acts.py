"""What each beat shows: a picture at its start, one at its end, and what flies between the nodes in the meantime.

There is one small function for each kind of beat. A step of a node is atomic, so a picture shows the cluster before a
step or after it, never in the middle.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as
from raftlab.scene.evidence import evidence
from raftlab.scene.picture import LONGEST, Bar, Client, Picture, Row, shortened, snapshot_text
from raftlab.scene.reach import config_of, enough, groups, reached, runs, share_of
from raftlab.view.quorum import configuration, is_quorum, voters_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Stage
    from raftlab.scene.story import Beat

NO: Final = tr_as("flight", "no")
APART_MS: Final = 450
"""So much later the next answer leaves."""
SOON_US: Final = 200_000
"""A node that gets a request hears of its term within this time."""
ROUND_TRIP_MS: Final = 1_150
"""So much later than the requests the answers leave."""


class Flight(Struct, frozen=True):
    """Something that flies between two nodes, or between a client and a node.

    Kinds: "ask" (a request for a vote), "vote" (an answer that counts), "no", "entry", "snapshot", "term", "value" (to
    or from a client). `back`: it flies towards the node that has stepped forward. `after_ms`: when it leaves.
    `is_late`: it arrives only after this beat.
    """

    kind: str
    source: str
    target: str
    text: str
    term: int = 1
    back: bool = False
    after_ms: int = 0
    is_late: bool = False

    @property
    def name(self) -> str:
        """A name that no other flight of the same beat has."""
        return f"{self.kind} {self.source} {self.target}"


class Act(Struct, frozen=True):
    """All that a beat shows."""

    start: Picture
    end: Picture
    flights: tuple[Flight, ...] = ()


class Director:
    """Makes the acts of one run."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self._timeline = stage.timeline

    def act(self, beat: Beat) -> Act:
        """Return what a beat shows. It depends on the run and on the beat only."""
        return _ACTS.get(beat.kind, Director.still)(self, beat)

    # -- states and pictures --------------------------------------------------------------------------------------

    def before(self, position: int) -> int:
        """Return the last event before the step that `position` belongs to."""
        timeline = self._timeline
        # A recording has no steps. There, the events of one instant belong together.
        earlier = timeline.index_at(timeline.time_of(position) - 1)
        return max(0, timeline.step_start(position) - 1, earlier)

    def after(self, position: int) -> int:
        """Return the last event of the step that `position` belongs to."""
        timeline = self._timeline
        last = timeline.index_at(timeline.time_of(position))
        while position < last and not timeline.event(position + 1).starts_step:
            position += 1
        return position

    def show(self, position: int, lit: int = 0, *, near: int = 0, about: Collection[str] = (), **more: Any) -> Picture:
        """Return the picture after an event, with the entry that is lit, or the one that something happens `near` to.

        If the picture is `about` some nodes, all others are dim.
        """
        cluster = self._timeline.state(position)
        columns = self.stage.columns(cluster, lit or near)
        rows = self.stage.rows(cluster, position, columns)
        if about and not self.stage.is_recording:
            rows = tuple(row if row.name in about else replace(row, is_dim=True) for row in rows)
        older = {tuple(it.term for it in row.log if it.term != row.term or row.role != "leader") for row in rows}
        if len(older) > 1:  # different logs can decide an election
            more["faint_logs"] = False
        if (config := configuration(cluster)).outgoing:
            more["joint"] = config
        return Picture(
            rows, columns=columns, lit=lit, cuts=self.stage.cuts(cluster), longest=self.stage.longest, **more
        )

    def state(self, position: int) -> Cluster:
        """Return the cluster after an event."""
        return self._timeline.state(position)

    # -- one function for each kind of beat -----------------------------------------------------------------------

    def still(self, beat: Beat) -> Act:
        """Nothing moves. Candidates show the votes that they have counted."""
        position = self.after(beat.position)
        picture, cluster = self.show(position), self.state(position)
        bars = list[Bar]()
        for row in picture.rows:
            votes = cluster.nodes[row.name].votes
            if row.role == "candidate" and votes is not UNKNOWN:
                yes = tuple(name for name, granted in votes.items() if granted)
                bars += _bars(cluster, row.name, yes, row.term or 0, "votes")
        picture = replace(picture, bars=tuple(bars))
        return Act(picture, picture)

    def proof(self, beat: Beat) -> Act:
        """A line of a recording shows that a rule breaks. A second vote flies to its candidate."""
        end = evidence(self.stage, beat.facts["broken"], beat.position)
        bar = end.bars[-1] if end.bars else None
        if bar is None or bar.twice in ("", bar.node) or beat.kind != "proof" or end.row(bar.node) is None:
            return Act(end, end)
        yes = bar.counted[:-1]
        before = replace(bar, counted=yes, coming=1, label=share_of(len(yes), len(bar.voters), "votes"))
        return Act(replace(end, bars=(*end.bars[:-1], before)), end, _answers([bar.twice], bar.node, bar.term))

    def author(self, beat: Beat) -> Act:
        """An author's own beat or question: the picture of a moment, or of another beat."""
        other = beat.facts.get("of")
        if other is None:
            return self.still(beat)
        end = self.act(other).end
        if beat.question is not None:
            # Whoever is asked must see everything, but not the answer.
            rows = tuple(replace(row, is_dim=False) for row in end.rows)
            bars = tuple(replace(bar, is_open=True) for bar in end.bars)
            end = replace(end, rows=rows, bars=bars, faint_logs=False, is_asked=True)
        return Act(end, end)

    def message(self, beat: Beat) -> Act:
        """One message arrives and changes its receiver."""
        event = self._timeline.event(beat.position)
        assert isinstance(event, e.MessageReceived)
        assert event.message is not None
        sender, node, message = event.sender, str(event.node), event.message
        kind, text, term, candidate = "value", tr("heartbeat"), message.term, ""
        lit = near = 0
        if isinstance(message, m.AppendEntriesReply):
            kind, text = ("vote", sender) if message.success else ("no", NO)
        elif isinstance(message, (m.RequestVoteReply, m.PreVoteReply)):
            kind, text = ("vote", sender) if message.granted else ("no", NO)
            candidate = node
        elif isinstance(message, (m.RequestVote, m.PreVote)):
            kind, text, candidate = "ask", "?", sender
        elif isinstance(message, m.InstallSnapshot):
            kind, text = "snapshot", tr_as("flight", "piece") if message.offset else snapshot_text(message.last_index)
        elif isinstance(message, m.ReadIndexReply):
            text = tr("entry {read_index}", read_index=message.read_index)
        elif isinstance(message, m.AppendEntries) and message.entries:
            one, count = message.entries[0], len(message.entries)
            kind, near, term = "entry", message.entries[-1].index, one.term
            lit, text = (one.index, _short(one)) if count == 1 else (0, f"{count} ×")
        before, after = self.before(beat.position), self.after(beat.position)
        start, end = self.show(before, lit, near=near), self.show(after, lit, near=near)
        if candidate:
            start, end = self._with_votes(start, before, candidate), self._with_votes(end, after, candidate)
        return Act(start, end, (Flight(kind, sender, node, text, term, back=_is_forward(start, node)),))

    def found(self, beat: Beat) -> Act:
        """A step of a found run: a node acts, and only the messages that arrive fly."""
        acts = [self.message(replace(beat, position=position)) for position in beat.facts["arrivals"]]
        if not acts:
            return Act(self.show(self.before(beat.facts["start"])), self.show(beat.position))
        flights = {flight.name: flight for act in acts for flight in act.flights}
        return Act(acts[0].start, acts[-1].end, tuple(flights.values()))

    def mistake(self, beat: Beat) -> Act:
        """All nodes are dim, except the one that follows a broken rule."""
        picture = self.show(beat.position, about=(beat.facts["node"],))
        return Act(picture, picture)

    def _with_votes(self, picture: Picture, position: int, node: str) -> Picture:
        """Return the picture with the votes that a candidate has counted."""
        cluster = self.state(position)
        yes = tuple(name for name, granted in cluster.nodes[node].votes.items() if granted)
        bars = _bars(cluster, node, yes, cluster.nodes[node].current_term, "votes")
        return _with(replace(picture, bars=bars), {node: "candidate"})

    def fault(self, beat: Beat) -> Act:
        """Something is done to the cluster: the picture changes from before to after."""
        last = self.after(max(beat.position, beat.facts["last"]))
        end = self.show(last)
        cluster = self.state(last)
        if beat.facts["network"]:
            end = replace(end, bars=self._reach_bars(cluster, end))
        return Act(self.show(self.before(beat.position)), end)

    def stays(self, beat: Beat) -> Act:
        """The last picture: who leads, and whom the leader reaches, if it doesn't reach all."""
        end = self.show(beat.position)
        bars = self._reach_bars(self.state(beat.position), end)
        end = replace(end, bars=tuple(bar for bar in bars if len(bar.counted) < len(bar.voters)))
        return Act(end, end)

    def _reach_bars(self, cluster: Cluster, picture: Picture) -> tuple[Bar, ...]:
        """Return a bar for each leader: whom it reaches. An old leader that reaches a majority steps down soon."""
        return tuple(
            replace(bar, title="")
            for row in picture.rows
            if row.role == "leader"
            or (row.role == "old" and not is_quorum(config_of(cluster, row.name), reached(cluster, row.name)))
            for bar in _bars(cluster, row.name, _can_follow(cluster, row.name), row.term or 0, "reaches")
        )

    # Elections

    def ask_votes(self, beat: Beat) -> Act:
        """A candidate steps forward and asks the others."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node = facts["node"]
        term = cluster.nodes[node].current_term or 0
        voters = voters_of(config_of(cluster, node))
        others = [name for name in voters if name != node and not cluster.is_cut(node, name)]
        start = self.show(position, bars=_bars(cluster, node, (node,), term, "votes"), faint_logs=True)
        start = _with(start, {node: "candidate"})
        soon = self.state(self._timeline.index_at(beat.at_us + SOON_US)).nodes
        heard = [
            name
            for name in others
            if runs(cluster, name) and (soon[name].current_term or 0) >= term and soon[name].voted_for != name
        ]
        end = start if beat.kind.startswith("pre.") else _in_term(start, heard, term)
        return Act(start, end, tuple(Flight("ask", node, name, "?", term) for name in others))

    def votes(self, beat: Beat) -> Act:
        """The votes come back and fill the bar, one by one."""
        position = self.before(beat.position + 1)
        cluster, facts = self.state(position), beat.facts
        node, who, term = facts["node"], facts["nodes"], facts["term"]
        bars = _bars(cluster, node, (node,), term, "votes", who)
        start = self.show(position, about=(node, *who), bars=bars, faint_logs=True)
        start = _with(start, {node: "candidate"})
        full = _bars(cluster, node, (node, *who), term, "votes")
        return Act(start, replace(start, bars=full), _answers(who, node, term))

    def refuse_vote(self, beat: Beat) -> Act:
        """Some nodes say no."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node, who, term = facts["node"], facts["nodes"], facts["term"]
        votes = cluster.nodes[node].votes
        yes = (node,) if votes is UNKNOWN else tuple(name for name, granted in votes.items() if granted) or (node,)
        picture = self.show(position, about=(node, *who), bars=_bars(cluster, node, yes, term, "votes"))
        picture = _with(picture, {node: "candidate"})
        return Act(picture, picture, tuple(Flight("no", name, node, NO, term, back=True) for name in who))

    def win(self, beat: Beat) -> Act:
        """The bar is full, and the crown comes down."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        node, yes = facts["node"], tuple(facts["voters"])
        bars = _bars(cluster, node, yes, facts["term"], "votes") if facts.get("yes") is not UNKNOWN else ()
        leaders = (it.name for it in cluster.leaders())
        end = self.show(position, about=(node, *yes, *leaders), bars=bars, faint_logs=True)
        role = "candidate" if beat.kind in ("elect.lost", "elect.seen") else "leader"
        end = _with(end, {node: role})
        return Act(_with(end, {node: "candidate"}), end)

    def rivals(self, beat: Beat) -> Act:
        """Several candidates ask, or count, at the same time."""
        position = self.after(beat.position)
        cluster, facts = self.state(position), beat.facts
        term, counted = facts["term"], facts["candidates"]
        empty = tuple(bar for node in counted for bar in _bars(cluster, node, (node,), term, "votes"))
        full = tuple(bar for node, yes in counted.items() for bar in _bars(cluster, node, yes, term, "votes"))
        start = self.show(position, bars=empty, faint_logs=True)
        earlier = {row.name: "follower" for row in start.rows if row.role == "candidate"}
        start = _with(start, earlier | dict.fromkeys(counted, "candidate"))
        if beat.kind == "elect.two":
            others = [name for name in voters_of(config_of(cluster, next(iter(counted)))) if name not in counted]
            flights = [
                Flight("ask", node, name, "?", term)
                for node in counted
                for name in others
                if not cluster.is_cut(node, name)
            ]
            return Act(start, start, tuple(flights))
        end = replace(start, bars=full)
        if beat.kind == "elect.split":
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
        """A leader steps back into the line."""
        node, sender = beat.facts["node"], beat.facts.get("by") if beat.kind == "down.term" else None
        start = self.show(self.before(beat.position), about=(node, sender) if sender else (node,))
        end = self.show(self.after(beat.position), about=(node, sender) if sender else (node,))
        if beat.kind == "down.quorum":
            bars = self._reach_bars(self.state(self.before(beat.position)), start)
            few = tuple(bar for bar in bars if bar.node == node and len(bar.counted) <= len(bar.voters) // 2)
            start, end = replace(start, bars=few), replace(end, bars=few)
        if sender is None or start.row(sender) is None:
            return Act(start, end)
        # In the same step, the node can delete entries. That is the next beat.
        pairs = ((start.row(new.name) or new, new) for new in end.rows)
        rows = tuple(replace(new, log=old.log, last=old.last) for old, new in pairs)
        end = replace(end, rows=rows, columns=start.columns)
        term = beat.facts["term"]
        return Act(start, end, (Flight("term", sender, node, str(term), term, back=_is_forward(start, node)),))

    def transfer(self, beat: Beat) -> Act:
        """A leader asks another node to take over."""
        node, target = beat.facts["node"], beat.facts["target"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, target))
        term = self.state(position).nodes[node].current_term
        return Act(picture, picture, (Flight("entry", node, target, tr_as("flight", "lead!"), term),))

    # Entries

    def send_entry(self, beat: Beat) -> Act:
        """A leader stores an entry and sends it."""
        facts = beat.facts
        node, index = facts["node"], facts["index"]
        position = self.after(facts.get("start", beat.position))
        cluster = self.state(position)
        near = [name for name in reached(cluster, node) if name != node]
        start = self.show(position, index, bars=self._entry_bars(cluster, node, (node,), index))
        soon = self.state(self._timeline.index_at(self._timeline.time_of(position) + SOON_US)).nodes
        term = cluster.nodes[node].log.term_at(index)
        late = {it for it in near if soon[it].log.last_index is not UNKNOWN and soon[it].log.term_at(index) != term}
        end = _given(start, node, set(near) - late)
        flights = tuple(replace(it, is_late=it.target in late) for it in self._entries(cluster, node, near, index))
        if beat.kind == "entry.wait":
            # No other beat counts: the answers come back here.
            near = [it for it in near if cluster.nodes[it].stalled_us <= beat.at_us]
            end = replace(end, bars=self._entry_bars(cluster, node, (node, *near), index))
            flights += _answers(near, node, end.bars[0].term, ROUND_TRIP_MS)
        return Act(start, end, flights)

    def confirm(self, beat: Beat) -> Act:
        """The others confirm an entry."""
        facts = beat.facts
        node, index, have = facts["node"], facts["index"], tuple(facts["voters"])
        position = self.before(beat.position + 1)
        cluster = self.state(position)
        who = [name for name in have if name != node]
        bars = self._entry_bars(cluster, node, (node,), index, who)
        start = self.show(position, index, about=have, bars=bars)
        end = replace(start, bars=self._entry_bars(cluster, node, (node, *who), index))
        return Act(start, end, _answers(who, node, bars[0].term))

    def commit(self, beat: Beat) -> Act:
        """An entry goes out, a majority confirms it, and it is committed."""
        facts = beat.facts
        node, index = facts["node"], facts["index"]
        who = [name for name in facts["voters"] if name != node]
        own = (node,) if node in facts["voters"] else ()  # not while its disk is still saving the entry
        position = self.after(facts["start"])
        cluster = self.state(position)
        done = self.after(beat.position)
        bars = self._entry_bars(self.state(done), node, own, index, who)  # the voters can have changed since then
        start = self.show(position, index, about=(node, *who), bars=bars)
        full = self._entry_bars(self.state(done), node, (*own, *who), index)
        end = self.show(done, index, about=(node, *who), bars=full)
        answers = _answers(who, node, bars[0].term, ROUND_TRIP_MS)
        return Act(start, end, self._entries(cluster, node, who, index) + answers)

    def first_commit(self, beat: Beat) -> Act:
        """The first commit is told in three beats. If the two before are left out, show the whole way."""
        return self.committed(beat) if beat.facts["is_told"] else self.commit(beat)

    def committed(self, beat: Beat) -> Act:
        """The bar is full already, and the waiting cells become filled."""
        facts = beat.facts
        node, index, have = facts["node"], facts["index"], tuple(facts["voters"])
        before, after = self.before(beat.position), self.after(beat.position)
        bars = self._entry_bars(self.state(before), node, have, index)
        return Act(self.show(before, index, about=have, bars=bars), self.show(after, index, about=have, bars=bars))

    def copy_entry(self, beat: Beat) -> Act:
        """One more node gets an entry of an older term."""
        node, to, index = beat.facts["node"], beat.facts["to"], beat.facts["index"]
        start, end = self.show(self.before(beat.position), index), self.show(self.after(beat.position), index)
        return Act(start, end, self._entries(self.state(beat.position), node, [to], index))

    def old_entry(self, beat: Beat) -> Act:
        """An entry of an older term is on a majority, and it doesn't count (Figure 8)."""
        facts = beat.facts
        position = self.after(beat.position)
        node, old = facts["node"], facts["old"]
        title = tr("{node} counts only term {term}", node=node, term=facts["term"])
        bars = tuple(
            replace(bar, blocked=facts["term"], title=title)
            for bar in _bars(self.state(position), node, facts["voters"], old, "old-term")
        )
        picture = self.show(position, facts["index"], bars=bars)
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
        """A follower sends new entries back."""
        who, node = beat.facts["nodes"], beat.facts["node"]
        picture = self.show(self.after(beat.position), about=(*who, node))
        return Act(picture, picture, tuple(Flight("no", name, node, NO, back=True) for name in who))

    def delete(self, beat: Beat) -> Act:
        """Old entries fall, and the leader's entries take their places."""
        facts = beat.facts
        node, who, index = facts["node"], facts["nodes"], facts["index"]
        lost = {(index, term) for index, term, _ in facts["lost"]}
        start = self.show(self.before(facts["start"]), index, about=(node, *who))
        end = self.show(self.after(beat.position), index, about=(node, *who))

        def fall(row: Row) -> Row:
            log = tuple(replace(it, state="lost") if (it.index, it.term) in lost else it for it in row.log)
            return replace(row, log=log)

        flights = self._entries(self.state(beat.position), node, who, index) if end.row(node) is not None else ()
        return Act(_changed(start, who, fall), end, flights)

    def catch_up(self, beat: Beat) -> Act:
        """A node gets many entries at once."""
        facts = beat.facts
        node, who = facts["node"], facts["nodes"]
        end = self.show(self.after(beat.position), about=(node, *who))
        start = self.show(facts["start"], about=(node, *who))
        leader = end.row(node)
        term = 1 if leader is None else leader.term or 0
        return Act(start, end, tuple(Flight("entry", node, name, f"{facts['counts'][name]} ×", term) for name in who))

    def snapshot(self, beat: Beat) -> Act:
        """A snapshot flies to a node."""
        node, target = beat.facts["node"], beat.facts["target"]
        picture = self.show(self.after(beat.position), near=beat.facts["index"], about=(node, target))
        leader = picture.row(node)
        term = 1 if leader is None else leader.term or 0
        return Act(picture, picture, (Flight("snapshot", node, target, snapshot_text(beat.facts["index"]), term),))

    def change(self, beat: Beat) -> Act:
        """A snapshot replaces the entries of one node."""
        about, near = (beat.facts["node"],), beat.facts["index"]
        before, after = self.before(beat.position), self.after(beat.position)
        return Act(self.show(before, near=near, about=about), self.show(after, near=near, about=about))

    # Members

    def learn(self, beat: Beat) -> Act:
        """New nodes get the log."""
        node, who, reached = beat.facts["node"], beat.facts["nodes"], beat.facts["reached"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, *who))
        term = self.state(position).nodes[node].current_term
        end, leader = picture, picture.row(node)
        if leader is not None and not leader.snapshot:  # else the new nodes first need the snapshot
            end = _given(picture, node, reached)
        flights = tuple(
            Flight("entry", node, name, tr_as("flight", "log"), term, is_late=name not in reached) for name in who
        )
        return Act(picture, end, flights)

    def joint(self, beat: Beat) -> Act:
        """Two groups are asked, and each needs a majority of its own."""
        facts = beat.facts
        node, index = facts["node"], facts["index"]
        confirmed = beat.kind == "conf.yes"
        position = self.before(beat.position + 1) if confirmed else self.after(beat.position)
        cluster = self.state(position)
        term = cluster.nodes[node].current_term
        who, already = facts.get("nodes", ()), (*facts.get("own", (node,)), *facts.get("counted", ()))
        about = (node, *already, *who) if confirmed else ()
        start = self.show(position, index, about=about, bars=_bars(cluster, node, already, term, coming=who))
        if not confirmed:
            others = [name for name in dict.fromkeys((*facts["old"], *facts["new"])) if name != node]
            return Act(
                start, start, tuple(Flight("entry", node, name, tr_as("entry", "joint"), term) for name in others)
            )
        full = _bars(cluster, node, (*already, *who), term)
        return Act(start, replace(start, bars=full), _answers([it for it in who if it != node], node, term))

    def new_members(self, beat: Beat) -> Act:
        """Other nodes count from now on."""
        facts = beat.facts
        position = self.after(beat.position)
        term = self.state(position).nodes[facts["node"]].current_term
        bar = Bar(
            facts["node"],
            tuple(facts["voters"]),
            (),
            term,
            tr("{need} of {n} are a majority", need=facts["need"], n=facts["n"]),
        )
        start = self.show(self.before(beat.position), facts["index"])
        return Act(start, self.show(position, facts["index"], about=(facts["node"], *facts["voters"]), bars=(bar,)))

    # Reads and clients

    def client(self, beat: Beat) -> Act:
        """A client asks a node, or gets its answer."""
        node = beat.facts["node"]
        is_answer = beat.kind in ("read.answer", "read.no", "client.told", "watch")
        # What a node does after a question is the next beat.
        position = self.after(beat.position) if is_answer else self.before(beat.position)
        picture = self.show(position)
        if picture.row(node) is None:
            return Act(picture, picture)
        words, text, to_client = _CLIENT_WORDS[beat.kind]
        words, text = words.format(**beat.facts), text.format(**beat.facts).replace("`", "")
        who = str(beat.facts.get("client", ""))
        name = who if who.istitle() and " " not in who else tr("client")
        picture = self.show(position, about=(node,), client=Client(name, words, node))
        if not text:
            return Act(picture, picture)
        return Act(picture, picture, (Flight("value", node, node, shortened(text), back=to_client),))

    def ask_leader(self, beat: Beat) -> Act:
        """A follower asks the leader how far it must apply the log."""
        node, leader = beat.facts["node"], beat.facts["leader"]
        position = self.after(beat.position)
        picture = self.show(position, about=(node, leader))
        term = self.state(position).nodes[node].current_term
        return Act(picture, picture, (Flight("ask", node, leader, "?", term, back=True),))

    def prove(self, beat: Beat) -> Act:
        """A leader asks the others if they still follow it."""
        node = beat.facts["node"]
        position = self.before(beat.position)
        cluster = self.state(position)
        near = reached(cluster, node)
        term = cluster.nodes[node].current_term
        yes = [name for name in enough(config_of(cluster, node), [node, *near]) if name != node]
        start = self.show(position, bars=_bars(cluster, node, (node,), term, "follow", yes))
        full = _bars(cluster, node, (node, *yes), term, "follow")
        answers = _answers(yes, node, term, ROUND_TRIP_MS)
        asks = tuple(Flight("ask", node, name, "?", term) for name in near if name != node)
        return Act(start, replace(start, bars=full), asks + answers)


def _can_follow(cluster: Cluster, leader: str) -> list[str]:
    """Return the nodes that a leader reaches, without those in a higher term: they refuse its messages."""
    terms = {name: node.current_term or 0 for name, node in cluster.nodes.items()}
    return [name for name in reached(cluster, leader) if terms[name] <= terms[leader]]


def _answers(who: Sequence[str], node: str, term: int, after_ms: int = 0) -> tuple[Flight, ...]:
    """Return the votes or confirmations that reach a node, one after the other."""
    return tuple(
        Flight("vote", name, node, name, term, back=True, after_ms=after_ms + place * APART_MS)
        for place, name in enumerate(who)
    )


def _short(entry: Entry) -> str:
    """Return a command that fits on a flight, or "#7" for entry 7."""
    return entry.text if 0 < len(entry.text) <= LONGEST else f"#{entry.index}"


def landed(picture: Picture, flight: Flight) -> Picture:
    """Return a picture after one of several flights has arrived: a vote is counted, or an entry is stored."""
    if flight.is_late:
        return picture
    if flight.kind == "entry":
        return _given(picture, flight.source, {flight.target})
    if flight.kind != "vote":
        return picture
    bars = tuple(_counted(bar, flight.source) if bar.node == flight.target else bar for bar in picture.bars)
    return replace(picture, bars=bars)


def _counted(bar: Bar, name: str) -> Bar:
    if name not in bar.voters or name in bar.counted:
        return bar
    counted = (*bar.counted, name)
    label = re.sub(rf"\b{len(bar.counted)}\b", str(len(counted)), bar.label, count=1)
    return replace(bar, counted=counted, coming=max(0, bar.coming - 1), label=label)


def _bars(
    cluster: Cluster, node: str, counted: Collection[str], term: int, what: str = "", coming: Collection[str] = ()
) -> tuple[Bar, ...]:
    """Return a node's majority bar, or two during a joint change: both groups need a majority."""
    found = []
    for title, group in groups(config_of(cluster, node)):
        have = tuple(name for name in counted if name in group)
        kind = f"{what}-{title}" if title and what == "reaches" else title or what
        label = share_of(len(have), len(group), kind, node=node, term=term)
        found.append(Bar(node, group, have, term, label, sum(name in group for name in coming)))
    return tuple(found)


def _with(picture: Picture, roles: dict[str, str]) -> Picture:
    """Return the picture with other roles."""
    return _changed(picture, roles, lambda row: replace(row, role=roles[row.name], is_dim=False))


def _in_term(picture: Picture, names: Collection[str], term: int) -> Picture:
    """Return the picture after some followers have heard of a term."""
    followers = [name for name in names if not _is_forward(picture, name)]
    return _changed(picture, followers, lambda row: replace(row, term=max(row.term or 0, term)))


def _given(picture: Picture, source: str, targets: Collection[str]) -> Picture:
    """Return the picture after some followers have stored all entries of a leader."""
    log = next((row.log for row in picture.rows if row.name == source), ())
    return _changed(picture, targets, lambda row: replace(row, log=log, last=""))


def _changed(picture: Picture, names: Collection[str], change: Callable[[Row], Row]) -> Picture:
    return replace(picture, rows=tuple(change(row) if row.name in names else row for row in picture.rows))


def _is_forward(picture: Picture, name: str) -> bool:
    row = picture.row(name)
    return row is not None and row.role != "follower"


_CLIENT_WORDS: Final = {
    "read.ask": (tr("asks for {key}"), "{key}?", False),
    "read.answer": (tr("has the answer"), "{value}", True),
    "read.no": (tr("gets no value"), "", False),
    "client.ask": (tr_as("client", "asks"), "{what}", False),
    "client.again": (tr("asks again"), "{what}", False),
    "client.told": (tr("has the answer"), "{answer}", True),
    "client.hint": (tr("must ask {leader}"), "{leader}", True),
    "client.wrong": (tr("must ask {leader}"), "{leader}", True),
    "client.down": (tr("gets no answer"), "", False),
    "client.lost": (tr("must wait"), "", False),
    "watch": (tr("watches {key}"), "{key}", True),
}
"""What stands beside the client, what flies, and if it flies to the client."""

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
    **dict.fromkeys(_CLIENT_WORDS, Director.client),
    "read.index": Director.ask_leader,
    "read.proof": Director.prove,
    **dict.fromkeys(("own", "ask"), Director.author),
    "message": Director.message,
    "found": Director.found,
    "found.mistake": Director.mistake,
    **dict.fromkeys(("proof", "proven"), Director.proof),
    "fault": Director.fault,
    "stays": Director.stays,
}
