"""Find what goes wrong in a run of the game, and show it in plain words."""

from __future__ import annotations

from typing import Final, NamedTuple

from raftlab.core.commands import AnyCommand, Propose
from raftlab.core.events import CommitAdvanced, EntriesAppended, EntryAppended, InvariantBroken, ReadAnswered
from raftlab.core.model import Cluster
from raftlab.explore import GUARANTEES
from raftlab.language import sentences, tr
from raftlab.scene.evidence import double_vote_bars
from raftlab.scene.marks import Marks
from raftlab.scene.story import Beat
from raftlab.scene.story.searched.broken import broken_beat, missed_commands
from raftlab.session.room.content import Experiment, content
from raftlab.trace import Timeline

NOT_ELECTED: Final = "Election Quorum"  # not translated
"""This invariant is no guarantee of Raft. But a player can see that it breaks, so the game reports it, too."""
DIFFERENT_DATA: Final = "State Machine Safety"  # not translated
CHECKED: Final = (*GUARANTEES, NOT_ELECTED)
_NEVER_HAPPENS: Final = tr("With all rules on, logs that share an entry also share all earlier entries.")


class Problem(NamedTuple):
    """A broken invariant, and the position of its event."""

    position: int
    event: InvariantBroken


def symptom_of(guarantee: str) -> str:
    """Say in plain words what has gone wrong. The game doesn't use the names of the guarantees."""
    if guarantee == NOT_ELECTED:
        return tr("A node leads a term that it hasn't won.")
    return content().symptoms.get(guarantee, tr("A guarantee of Raft breaks."))


def explained(guarantee: str, experiment: Experiment) -> str:
    """Say in plain words what has gone wrong, and what harm follows."""
    harm = content().harms.get(guarantee) or GUARANTEES.get(guarantee) or tr("With all rules on, this never happens.")
    return sentences(f"**{symptom_of(guarantee)}**", experiment.harm or harm)


def problems(timeline: Timeline, start: int, checked: tuple[str, ...]) -> list[Problem]:
    """Return each event from `start` on that breaks a `checked` invariant in a way that a player can see."""
    events = enumerate(timeline.events(start), start)
    found = [(at, it) for at, it in events if isinstance(it, InvariantBroken) and it.invariant in checked]
    return [Problem(at, it) for at, it in found if it.invariant != "Linearizable Read" or _has_old_value(timeline, at)]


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


def problem_beat(timeline: Timeline, problem: Problem) -> Beat:
    """Return the beat that shows a broken guarantee in plain words, and marks its evidence."""
    position, event = problem
    beat, cluster = broken_beat(timeline, position, event), timeline.state(position)
    beat.sentence = symptom_of(event.invariant)
    if event.invariant == "Log Matching":  # not translated
        beat.sentence, beat.reason = beat.reason, _NEVER_HAPPENS
        leader = cluster.leader()
        right = {it.text for it in leader.log.between(1, leader.log.last_index)} if leader else set()
        beat.look.marked = Marks(
            commands=tuple(it for it in _commands_at(cluster, beat.look.lit_index) if it not in right)
        )
    elif event.invariant == DIFFERENT_DATA:
        index = beat.look.lit_index
        beat.look.marked = Marks(
            entries=tuple((it.name, index) for it in cluster.nodes.values() if it.commit_index >= index)
        )
    elif event.invariant == "Election Safety":  # not translated
        beat.look.bars = double_vote_bars(timeline, position, cluster.nodes[str(event.node)].current_term)
    return beat


def _commands_at(cluster: Cluster, index: int) -> tuple[str, ...]:
    """Return the commands at a log index. Leave out repeated commands, because the picture would mark each copy."""
    entries = [it for node in cluster.nodes.values() for it in node.log.between(1, node.log.last_index)]
    return tuple(sorted({it.text for it in entries} - {it.text for it in entries if it.index != index} - {""}))


def stop_note(command: AnyCommand, timeline: Timeline, start: int, stop: int) -> str:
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
