"""Run a cluster with a secret broken rule. The beats say what the nodes do, but never which rule is off."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import islice, takewhile
from typing import Final

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Heal, Partition, Propose, Read, Restart, SetTimer
from raftlab.core.errors import CommandError, ScenarioError
from raftlab.core.events import (
    AppendRefused,
    BecameCandidate,
    BecameLeader,
    CommitAdvanced,
    EntriesAppended,
    EntryAppended,
    Event,
    InvariantBroken,
    MessageReceived,
    MessageSent,
    NodeCrashed,
    ReadAnswered,
    VoteGranted,
    VoteRefused,
)
from raftlab.core.messages import AppendEntries
from raftlab.core.model import UP, Cluster
from raftlab.core.scenario import Scenario
from raftlab.core.settings import LinkModel, Parameters
from raftlab.explore import GUARANTEES
from raftlab.language import listed, tr, tr_as
from raftlab.scene.acts.director import Act, Flight, refusal_words
from raftlab.scene.acts.messages import look_of
from raftlab.scene.evidence import double_vote_bars
from raftlab.scene.log_details import check_in, with_own_commits
from raftlab.scene.marks import Marks
from raftlab.scene.picture import Picture, Row, shortened
from raftlab.scene.scene import Show
from raftlab.scene.story import Beat
from raftlab.scene.story.found.beats import step_beats
from raftlab.scene.story.found.broken import broken_beat, missed_commands
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.session.room.content import Ending, Experiment, Preparation, content
from raftlab.session.room.reads import unanswered_reads
from raftlab.trace import Timeline

NODES: Final = ("n1", "n2", "n3")
NOT_ELECTED: Final = "Election Quorum"  # not translated
"""This invariant is no guarantee of Raft. But a player can see that it breaks, so the game reports it, too."""
DIFFERENT_DATA: Final = "State Machine Safety"  # not translated
MOST_COMMANDS: Final = 40
_CHECKED: Final = (*GUARANTEES, NOT_ELECTED)
_MOST_EVENTS: Final = 10_000
_TURN_US: Final = 1_000_000
_NEVER_US: Final = 100 * _TURN_US
_TIMERS: Final = Parameters(
    heartbeat_interval_us=_NEVER_US, election_timeout_min_us=3 * _NEVER_US, election_timeout_max_us=4 * _NEVER_US
)
_PIPELINING: Final = replace(_TIMERS, max_inflight=MOST_COMMANDS)
_CLUSTER: Final = Scenario("game", nodes=NODES, link=LinkModel(10_000, 0))
_NEVER_HAPPENS: Final = tr("With all rules on, logs that share an entry also share all earlier entries.")
_CONFIRMS: Final = tr_as("flight", "I have it")
_NEEDS: Final = tr("needs 2")
_NO_PREPARATION: Final = Preparation(tr("No node is the leader yet."), tr("All nodes start in term 0."))


class SecretRun:
    """Simulates the commands on a cluster that has the mistake `variant`. With "", all rules are on.

    `player` starts at the last command. `broken` names the first broken guarantee, or is "".
    If a guarantee is broken, `stop_note` says where the run stops.
    The commands must begin with the preparation of the `experiment`. Each of its stages gets only one beat.
    The run stops at the first broken guarantee. If `only` names a guarantee, the run ignores all others.
    With `is_solved`, the player knows the secret. So a restart can say what happens to the node's vote.
    With `is_paused`, the run ends while a message is on its way to a follower with a different log.
    If nothing goes wrong, `ending` shortens the run.

    Raises:
        CommandError: the last command isn't possible.
    """

    def __init__(
        self,
        variant: str,
        commands: list[AnyCommand],
        experiment: Experiment | None = None,
        only: str = "",
        *,
        is_solved: bool = False,
        is_paused: bool = False,
        ending: Ending | None = None,
    ) -> None:
        if len(commands) > MOST_COMMANDS:
            raise CommandError(
                tr(
                    "An experiment can have at most {most_commands} actions. Start a new experiment.",
                    most_commands=MOST_COMMANDS,
                )
            )
        self.commands, self.experiment, self.broken, self.stop_note = commands, experiment, "", ""
        parameters = _PIPELINING if experiment and experiment.has_pipelining else _TIMERS
        self.is_paused, self.shows_damage = is_paused, only == DIFFERENT_DATA
        lane = Lane.begin(replace(_CLUSTER, parameters=parameters, off=(variant,) if variant else ()))
        timeline, start, checked = lane.timeline, 0, (only,) if only else _CHECKED
        beats, numbered = [], enumerate(commands, 1)
        for stage in (experiment and experiment.preparation) or [_NO_PREPARATION]:
            for number, command in islice(numbered, len(stage.moves)):
                _give(lane, command, number * _TURN_US)
            beats.append(_beat(lane, stage.sentence, stage.why))
        for number, command in numbered:
            start = len(timeline)
            _give(lane, command, number * _TURN_US)
            broken = _problems(timeline, start, checked)
            stop = broken[0][0] + 1 if broken else len(timeline)
            new = step_beats(timeline, start, stop)
            if new and not broken:  # A broken run stops before the election has a result.
                _name_lost_election(new[0], timeline.events(start))
            is_alone = sum(it.status is UP for it in lane.state().nodes.values()) == 1
            if new and is_alone and isinstance(command, SetTimer | Propose) and not new[0].reason:
                new[0].reason = tr("Only 1 of 3 nodes runs. That is not a majority.")
            if new and is_solved and isinstance(command, Restart):
                new[0].reason = _vote_after_restart(timeline, start, command.node) or new[0].reason
            new = [it for beat in new for it in (*_on_its_way(timeline, beat), beat)]
            if is_paused and (checks := [at for at, it in enumerate(new) if it.check]):
                beats += new[: checks[0] + 1]
                break
            before = timeline.state(start - 1)
            beats += new or [_beat(lane, _quiet_words(command, before), _quiet_reason(command, before))]
            if not broken:
                beats += _commit_news(timeline, max(start, beats[-1].position + 1))
                beats += [_beat(lane, *words) for words in dict.fromkeys(unanswered_reads(timeline, start))]
            if broken:
                at, it = broken[0]
                self.broken, self.stop_note = it.invariant, _stop_note(command, timeline, start, stop)
                beats.append(_problem_beat(timeline, at, it))
                break
        if ending and not (self.broken or is_paused):
            beats[ending.after + 1 :] = [replace(beats[-1], sentence=ending.sentence, reason=ending.why)]
        if experiment and self.shows_damage:  # The player has already seen the first problem, so keep its beat.
            first = _problem_beat(timeline, *_problems(timeline, 0, _CHECKED)[0])
            # break-raft.yaml has one note for each beat after the first problem.
            beats.insert(len(beats) - len(experiment.damage_notes), first)
        for beat in beats:  # The reason says what the receivers do, so it must not appear before the messages arrive.
            beat.reason_waits = bool(beat.arrival_positions)
        show = Show(timeline, beats=beats)
        show.add_detail(_for_players)
        if self.shows_damage:
            show.add_detail(partial(_with_values, beats[-1]))
        self.player = Player(lane, show)
        self.player.go(max(0, sum(it.position < start for it in beats) - 1))
        if start:
            self.player.next()


def symptom_of(guarantee: str) -> str:
    """Say in plain words what has gone wrong. The game doesn't use the names of the guarantees."""
    if guarantee == NOT_ELECTED:
        return tr("A node leads a term that it hasn't won.")
    return content().symptoms.get(guarantee, tr("A guarantee of Raft breaks."))


def _give(lane: Lane, command: AnyCommand, at_us: int) -> None:
    try:
        lane.do(command, at_us)
        lane.run_limited(at_us + _TURN_US - 1, _MOST_EVENTS)
    except (AssertionError, ScenarioError):
        if not lane.state().off:
            raise  # With all rules on, this is our own mistake.
        raise CommandError(tr("A rule is off, so a node reaches an impossible state. Try another action.")) from None
    lane.position = len(lane.timeline) - 1


def _problems(timeline: Timeline, start: int, checked: tuple[str, ...]) -> list[tuple[int, InvariantBroken]]:
    """Return the position and the event each time that a `checked` invariant breaks, from `start` on."""
    events = enumerate(timeline.events(start), start)
    found = [(at, it) for at, it in events if isinstance(it, InvariantBroken) and it.invariant in checked]
    return [(at, it) for at, it in found if it.invariant != "Linearizable Read" or _has_old_value(timeline, at)]


def _has_old_value(timeline: Timeline, position: int) -> bool:
    """Return whether the last read differs from the newest data. The checker looks only at the age of the data."""
    *earlier, read = (it for it in timeline.events(0, position + 1) if isinstance(it, ReadAnswered))
    has_seen_newer = any(it.key == read.key and it.revision > read.revision for it in earlier)
    if not (has_seen_newer or any(missed_commands(timeline, position, read))):
        return False  # No client knows a newer value.
    # A node forgets its data in a crash, so look at each moment at which a client has got an answer.
    moments = (at for kind in ("ClientAnswered", "ReadAnswered") for at in timeline.postings(kind) if at <= position)
    newest = max((it for at in moments for it in timeline.state(at).nodes.values()), key=lambda it: it.last_applied)
    reader = timeline.state(position).nodes[str(read.node)]
    return newest.last_applied <= reader.last_applied or dict(newest.machine.items()).get(read.key) != read.value


def _problem_beat(timeline: Timeline, position: int, event: InvariantBroken) -> Beat:
    """Return the beat that shows a broken guarantee in plain words, and marks its evidence."""
    beat, cluster = broken_beat(timeline, position, event), timeline.state(position)
    beat.sentence = symptom_of(event.invariant)
    if event.invariant == "Log Matching":  # not translated
        beat.sentence, beat.reason = beat.reason, _NEVER_HAPPENS
        leader = cluster.leader()
        right = {it.text for it in leader.log.between(1, leader.log.last_index)} if leader else set()
        beat.marked = Marks(commands=tuple(it for it in _commands_at(cluster, beat.lit_index) if it not in right))
    elif event.invariant == DIFFERENT_DATA:
        index = beat.lit_index
        beat.marked = Marks(
            entries=tuple((it.name, index) for it in cluster.nodes.values() if it.commit_index >= index)
        )
    elif event.invariant == "Election Safety":  # not translated
        beat.bars = double_vote_bars(timeline, position, cluster.nodes[str(event.node)].current_term)
    return beat


def _commands_at(cluster: Cluster, index: int) -> tuple[str, ...]:
    """Return the commands at a log index. Leave out repeated commands, because the picture would mark each copy."""
    entries = [it for node in cluster.nodes.values() for it in node.log.between(1, node.log.last_index)]
    return tuple(sorted({it.text for it in entries} - {it.text for it in entries if it.index != index} - {""}))


def _on_its_way(timeline: Timeline, beat: Beat) -> Iterator[Beat]:
    """If a follower gets one entry in `beat`, but has a different entry before it, first show the message.

    The picture of `beat` then highlights this different entry.
    """
    start = beat.action_start
    if beat.arrival_positions != [start]:  # The beat must show exactly one message.
        return
    event = timeline.event(start)
    if not isinstance(event, MessageReceived) or not isinstance(message := event.message, AppendEntries):
        return
    name, check = str(event.node), check_in(message, str(event.node))
    if not check or len(message.entries) != 1:
        return
    if timeline.state(start - 1).nodes[name].log.term_at(check.index) in (None, check.term):
        return
    flight, entry = replace(look_of(message, event.sender, name).flight, stays=True), message.entries[0]
    beat.lit_index = check.index
    if any(isinstance(it, AppendRefused) and it.reason == "log" for it in timeline.events(start, beat.position + 1)):
        beat.check = replace(check, matches=False)
    what = tr("the empty entry") if entry.kind == "noop" else f"`{shortened(entry.text)}`"
    own = partial(Beat, "own", start - 1, beat.at_us)
    yield own(
        waiting_flight=flight,
        sentence=tr("{leader}'s message is on its way to {name}.", leader=event.sender, name=name),
        reason=tr("The message says: “Store {entry} as entry {index}.”", entry=what, index=entry.index),
    )
    yield own(
        waiting_flight=flight,
        check=check,
        lit_index=check.index,
        sentence=tr("The message also asks: “Is your entry {index} from term {term}, like mine?”").format(
            index=check.index, term=check.term
        ),
        reason=tr("With all rules on, the same entry number and term always mean the same command."),
    )


def _commit_news(timeline: Timeline, start: int) -> Iterator[Beat]:
    """Yield a beat if followers hear of a commit after `start`. Otherwise their entries would fill without a reason."""
    events = enumerate(timeline.events(start), start)
    followers = {at: timeline.state(at).nodes[str(it.node)] for at, it in events if isinstance(it, CommitAdvanced)}
    followers = {at: it for at, it in followers.items() if it.leader != it.name}
    if followers and (leader := followers[max(followers)].leader):
        names = listed(sorted({it.name for it in followers.values()}))
        sentence = tr("{leader} tells {names} of the commit.", leader=leader, names=names)
        yield Beat("own", max(followers), timeline.time_of(max(followers)), sentence)


def _name_lost_election(beat: Beat, events: list[Event]) -> None:
    """If the beat shows an election without a win, say so. The result appears after the messages arrive."""
    winners = {it.node for it in events if isinstance(it, BecameLeader)}
    for it in events:
        if isinstance(it, BecameCandidate) and it.node not in winners:
            beat.lead_in = beat.sentence
            beat.sentence = tr("{name} starts an election in term {term}, but doesn't win.", name=it.node, term=it.term)


def _vote_after_restart(timeline: Timeline, start: int, name: str) -> str:
    """Say whether the node that restarts at `start` still knows its vote for another node. Without one, return ""."""
    crash = max(
        at for at, it in enumerate(timeline.events(0, start)) if isinstance(it, NodeCrashed) and it.node == name
    )
    vote, now = (timeline.state(at).nodes[name].voted_for for at in (crash - 1, len(timeline) - 1))
    if vote in (None, name):
        return ""
    if now != vote:
        return tr("{node} has forgotten its vote for {candidate}.", node=name, candidate=vote)
    return tr(
        "{node} still knows its vote for {candidate}, because the vote is on its disk.", node=name, candidate=vote
    )


def _stop_note(command: AnyCommand, timeline: Timeline, start: int, stop: int) -> str:
    """Say that the run ends at `stop`. If a client's command is unfinished there, name the missing step."""
    if isinstance(command, Propose):
        shown, later = timeline.events(start, stop), timeline.events(stop)
        if {it.node for it in shown if isinstance(it, EntryAppended | EntriesAppended)} == {command.node}:
            text = tr("The experiment stops here, before another node stores `{text}`.")
            return text.format(text=command.text)
        if any(isinstance(it, CommitAdvanced) and it.node == command.node for it in later):
            text = tr("The experiment stops here, before {node} commits `{text}`.")
            return text.format(node=command.node, text=command.text)
    return tr("The experiment stops here, because you can see the problem.")


def _for_players(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the act in the game's look, with the beat's own bars, check and highlight."""
    end = replace(act.end, bars=beat.bars or act.end.bars, check=beat.check)
    # A highlight helps only if the caption picks one of several entries.
    lit = beat.lit_index if any(len(it.log) > 1 for it in end.rows) else 0
    end = replace(end, lit=lit)
    flights = act.flights
    if not end.bars:  # A confirmation has its sender's name only so that it can land in a bar.
        flights = tuple(replace(it, kind="value", text=_CONFIRMS) if it.kind == "vote" else it for it in flights)
    if [it.kind for it in flights] == ["entry"] and [it.log for it in act.start.rows] == [it.log for it in end.rows]:
        flights = (replace(flights[0], stays=True),)  # No log shows that this message has arrived.
    if beat.kind == "found" and [it.kind for it in flights] == ["entry"]:
        flights += tuple(_other_copies(timeline, beat, flights[0]))
    # The prediction about a check appears before the picture moves.
    start = replace(act.start, lit=lit, check=end.check and replace(end.check, matches=None))
    start, end = (
        replace(it, bars=tuple(replace(bar, title=bar.title and _NEEDS) for bar in it.bars)) for it in (start, end)
    )
    return with_labels(Act(start, end, flights), beat, timeline)


def with_labels(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the act in the room's look. Labels tell votes and missing entries, and each node shows its own commits.

    No node is pale, because players take a pale node for a crashed one.
    """
    start, end = (_with_remarks(it.without_pale_nodes(), timeline) for it in (act.start, act.end))
    if reasons := dict(_refusals(timeline, beat)):  # A "no" gets no beat of its own.
        end = replace(end, refused=tuple(reasons), reasons=tuple(reasons.items()))
    if beat.kind == "found.mistake":
        rows = (replace(it, remark=tr("makes the mistake")) if it.name == beat.node else it for it in end.rows)
        start = end = replace(end, rows=tuple(rows))
    return with_own_commits(Act(start, _with_deletions(start, end), act.flights), beat, timeline)


def _other_copies(timeline: Timeline, beat: Beat, flight: Flight) -> Iterator[Flight]:
    """Yield the copies of a leader's message that are still on their way to other nodes after the beat."""
    for it in timeline.state(beat.position).flights.values():
        if isinstance(it, MessageSent) and it.fate == "deliver" and it.node == flight.source and it.to != flight.target:
            copy = look_of(it.message, flight.source, it.to).flight
            if (copy.kind, copy.text) == (flight.kind, flight.text):
                yield replace(copy, text=tr("for {node}", node=it.to), stays=True, is_late=True, is_slow=True)


def _with_values(last: Beat, act: Act, beat: Beat, timeline: Timeline) -> Act:
    """In the last picture of the damage, label each node with its value of `x`."""
    if beat is not last:
        return act

    def value(name: str) -> str:
        data = dict(timeline.state(act.end.position).nodes[name].machine.items())
        if "x" in data:
            return tr("x is {value}", value=data["x"])
        return tr("has no x") if data else ""

    rows = (replace(it, remark=value(it.name)) for it in act.end.rows)
    return replace(act, end=replace(act.end, rows=tuple(rows)))


def _with_remarks(picture: Picture, timeline: Timeline) -> Picture:
    """Label each node with the committed entry that it lacks. During an election, or without logs, prefer its vote."""
    has_votes = not picture.has_logs or any(it.role == "candidate" for it in picture.rows)
    highest_term = max(it.term or 0 for it in picture.rows)
    elections = {(it.node, it.term) for it in timeline.events(0) if isinstance(it, BecameCandidate)}

    def labelled(row: Row) -> Row:
        if row.role == "leader" and (row.name, row.term) not in elections:
            return replace(row, fault=tr("never won term {term}", term=row.term))  # A winner was a candidate first.
        if row.role == "leader" and row.term == highest_term:  # With all rules on, this leader lacks nothing.
            return replace(row, fault=_lacks(row, picture))
        return replace(row, remark=(has_votes and _votes(row, timeline, picture.position)) or _lacks(row, picture))

    return replace(picture, rows=tuple(map(labelled, picture.rows)))


def _with_deletions(start: Picture, end: Picture) -> Picture:
    """Label each node that has deleted a command. A new entry hides the place of the old one."""
    before = {row.name: {it.text for it in row.log if it.index in end.columns} for row in start.rows}
    rows = []
    for row in end.rows:
        gone = before[row.name] - {it.text for it in row.log} if row.status == "up" else set()
        gone = {tr("an empty entry") if it == "–" else it for it in gone}
        rows.append(replace(row, remark=tr("has deleted {command}", command=listed(sorted(gone)))) if gone else row)
    return replace(end, rows=tuple(rows))


def _lacks(row: Row, picture: Picture) -> str:
    """Name the committed entry that should follow a node's last entry, or return "". For a leader, any index counts."""
    index, stored = row.log[-1].index + 1 if row.log else 1, {(it.index, it.term) for it in row.log}
    committed = (it for other in picture.rows for it in other.log if it.state == "committed")
    cells = (
        it for it in committed if (it.index, it.term) not in stored and (it.index == index or row.role == "leader")
    )
    own = {it.text for it in row.log}  # A player can send the same command twice.
    if (cell := next(cells, None)) is None:
        return ""
    entry = tr("entry {index} of term {term}") if cell.index < index else tr("entry {index}")
    name = cell.text if cell.command and cell.text not in own else entry.format(index=cell.index, term=cell.term)
    later = {it.index for other in picture.rows for it in other.log if it.state == "committed" and it.index >= index}
    return tr("lacks {count} entries", count=len(later)) if len(later) > 1 else tr("lacks {command}", command=name)


def _votes(row: Row, timeline: Timeline, position: int) -> str:
    """Name the other nodes that a node has voted for in its term. This stays true if the node forgets a vote."""
    names, text = list[str](), ""
    for event in timeline.events(0, position + 1):
        if isinstance(event, VoteGranted) and event.node == row.name != event.candidate and event.term == row.term:
            names = list(dict.fromkeys([*names, event.candidate]))
            text = tr("voted for {names}", names=listed(names))
        elif isinstance(event, NodeCrashed) and event.node == row.name and names:
            is_down = row.status == "crashed"
            text = tr("voted for {names}, then crashed") if is_down else tr("voted for {names}, then restarted")
            text = text.format(names=listed(names))
    return text


def _refusals(timeline: Timeline, beat: Beat) -> Iterator[tuple[str, str]]:
    """Yield each node that refuses to vote when a message of the beat arrives, and the label of its answer."""
    for start in beat.arrival_positions:
        rest_of_step = takewhile(lambda event: not event.starts_step, timeline.events(start + 1))
        for at, event in enumerate(rest_of_step, start + 1):
            if isinstance(event, VoteRefused):
                yield str(event.node), refusal_words(event, timeline.state(at))


def _beat(lane: Lane, sentence: str, reason: str = "", client_waits_at: str = "") -> Beat:
    words = tr_as("client", "waits") if client_waits_at else ""
    return Beat("own", lane.position, lane.now_us, sentence, reason, node=client_waits_at, client_words=words)


def _quiet_reason(command: AnyCommand, before: Cluster) -> str:
    """Return the second line for a command that causes no beat, or ""."""
    if isinstance(command, Propose | Read) and not before.leaders():
        return tr("There is no leader, so the request fails. Start an election first.")
    if isinstance(command, Heal):  # A heartbeat here would end experiments 5 and 6 before their last move.
        return tr("In this game, the nodes send nothing until your next action.")
    if isinstance(command, Partition):
        node = min(command.groups, key=len)[0]
        if any(it.name == node for it in before.leaders()):
            return tr("{node} doesn't notice this, so it keeps its crown.", node=node)
    return ""


def _quiet_words(command: AnyCommand, before: Cluster) -> str:
    """Return the sentence for a command that causes no beat."""
    if isinstance(command, Partition):
        node = min(command.groups, key=len)[0]
        one, other = (it for it in NODES if it != node)
        if before.is_cut(one, other):
            text = tr("The link between {one} and {other} works again, but {node} is cut off.")
            return text.format(one=one, other=other, node=node)
        return tr("{node} is cut off from the other two nodes.", node=node)
    if isinstance(command, SetTimer):  # Each other node would start an election.
        return tr("{node} is a leader, so it starts no election.", node=command.node)
    return tr("All links work again.") if isinstance(command, Heal) else tr("Nothing changes.")
