"""Mark the moment at which a missing rule matters, and say what a correct node does at this moment."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, NamedTuple

from raftlab.core import events as e
from raftlab.core.errors import RaftlabError
from raftlab.core.messages import AppendEntriesReply
from raftlab.core.model import FOLLOWER, UP
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.language import sentences, tr
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.beat_families import Answers, SearchedStep
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Node
    from raftlab.scene.story.searched.node_step import NodeStep


class _Replay(NamedTuple):
    """The result of a step that runs again, perhaps with other rules: the node's new state, and the events."""

    node: Node
    events: list[e.Event]


def add_timing_mistake(beats: list[Beat], variant: str) -> None:
    """Add a "makes a mistake" beat to the story of a random run that a search has found for one variant.

    Also remove the beats and the reasons that would distract from this mistake, or contradict it.
    """
    from raftlab.explore.random_runs import SETTINGS  # We import this late, because other stories need no search.

    kind, correction = SETTINGS[variant].mistake if variant in SETTINGS else ("", "")
    if kind in ("elect.start", "down.term"):  # The story is about lost leaders, so a single command would confuse.
        beats[:] = [it for it in beats if not it.is_about("entry.", "log.")]
    beat = next((it for it in beats if it.kind == kind), None)  # This beat shows the mistake.
    if beat is None:
        return
    if kind == "elect.lost":  # A split vote would suggest another cause.
        beats[:] = [it for it in beats if not it.is_about("elect.two", "elect.split")]
    name = beat.nodes[0] if isinstance(beat, Answers) and kind == "elect.no" else beat.node
    mistake = _beat(beat.position, beat.at_us, name, _corrected(name, correction), variant)
    for it in beats:
        if it.reason == mistake.reason:
            it.reason = ""
    if kind == "down.term":  # The usual reason says that the leader must step down. But here that is the mistake.
        beat.reason = ""
    beats.insert(beats.index(beat) + 1, mistake)


def _beat(position: int, at_us: int, name: str, sentence: str, variant: str) -> Beat:
    reason = tr("A rule is off, so this happens: {sentence}", sentence=VARIANTS_BY_ID[variant].sentence)
    return Beat("found.mistake", position, at_us, sentence, reason, ALWAYS, node=name)


def _corrected(name: str, correction: str) -> str:
    return sentences(tr("Here {name} makes a mistake.", name=name), correction)


def add_mistakes(steps: list[NodeStep], beats: list[Beat]) -> None:
    """Add a "makes a mistake" beat for each broken rule, at a step in which correct Raft would act differently."""
    off = steps[0].timeline.header.modified if steps else ()
    for variant in [it for it in VARIANTS_BY_ID if it in off]:
        for step, correct in _wrong_steps(steps, off, variant).items():
            own = [it for it in beats if it.action_start <= step.start <= it.position]
            # The mistake comes after the beat that shows it, and before the beats that follow from it.
            place = next((beats.index(it) + 1 for it in own if _shows_mistake(it, step, correct.events)), len(beats))
            moments = [(it.position, it.at_us) for it in own] or [(step.last, step.at_us)]
            moment = moments[-1] if _applies_twice(step) else moments[0]  # Applying comes after the commit.
            mistake = _beat(*moment, step.name, _mistake(step, correct), variant)
            mistake.action_start = step.start
            beats.insert(place, mistake)
    for first, second in pairwise([it for it in beats if it.is_about("found.mistake")]):
        if first.action_start == second.action_start:
            second.sentence = tr("In the same step, {name} breaks another rule.", name=second.node)


def _shows_mistake(beat: Beat, step: NodeStep, correct: list[e.Event]) -> bool:
    """Return whether this beat of a wrong step shows the mistake: a win, or a commit that `correct` doesn't have.

    If the step sets a wrong match index, or accepts a change that it should refuse, each of its beats shows that.
    """
    matches = [it.match_index for it in correct if isinstance(it, e.ProgressChanged)]
    matches += [0, *(it.match_index for it in step.before.progress.values())]
    kinds = set(map(type, correct))
    if e.ConfigRefused in kinds or any(it.match_index not in matches for it in step.all(e.ProgressChanged)):
        return True
    is_wrong_commit = isinstance(beat, SearchedStep) and beat.is_commit and e.CommitAdvanced not in kinds
    return beat.is_about("elect.win") or is_wrong_commit


def _mistake(step: NodeStep, correct: _Replay) -> str:
    """Return the sentence for a step with a mistake. A candidate's own vote has no other sentence, so name it here."""
    name, term, other = step.name, step.before.current_term, step.before.voted_for
    if step.all(e.BecameCandidate) and step.after.current_term == term and other not in (None, name):
        text = tr("Here {name} votes twice in term {term}: for {other}, and now for itself.")
        return text.format(name=name, term=term, other=other)
    return _corrected(name, _correction(step, correct.node, correct.events))


def _correction(step: NodeStep, right: Node, correct: list[e.Event]) -> str:
    """Return a sentence for the first difference between a step and its `correct` events.

    `right` is the node after these events. Causes come before their effects in the list of differences.
    Return "" if the list lacks the difference.
    """
    node, real, wanted = step.after, set(map(type, step.events)), set(map(type, correct))
    extra, missing = real - wanted, wanted - real
    counts_more = any(it.match_index > right.progress.get(peer, it).match_index for peer, it in node.progress.items())
    differences = (
        (node.status is UP and right.status is not UP, tr("It should refuse to start.")),
        (right.current_term > node.current_term, tr("It should raise its term.")),
        (e.BecameFollower in missing and node.role is not FOLLOWER, tr("It should become a follower.")),
        (e.NodeRestarted in real and right.voted_for != node.voted_for, tr("It should remember its vote.")),
        (e.VoteGranted in extra, tr("It should refuse to vote.")),
        (e.VoteGranted in missing, tr("It should vote anyway.")),
        (e.BecameLeader in extra and bool(step.before.config.outgoing), tr("It should get a majority of each list.")),
        (e.BecameLeader in extra, tr("It should wait for more votes.")),
        (e.MessageHeld in missing, tr("It should wait for its disk.")),
        (e.ConfigRefused in missing, tr("It should refuse this change.")),
        (e.AppendRefused in missing, tr("It should refuse this message.")),
        (e.LogTruncated in extra, tr("It should delete nothing.")),
        (counts_more, tr("It should not count this answer.")),
        (node.log == right.log and node.config != right.config, tr("It should use its newest list of voters.")),
        (node.commit_index > right.commit_index, tr("It should not commit entry {index}.", index=node.commit_index)),
        (node.log != right.log == step.before.log, tr("It should store nothing.")),
        (node.log.last_index > right.log.last_index, tr("It should store only the new entries.")),
        (e.ReadAnswered in extra, tr("It should not answer yet.")),
        (e.ReadAnswered in real and e.CommitAdvanced in missing, tr("It should first commit an entry of its term.")),
        (_confirmed(step.events) > _confirmed(correct) == 0, tr("It should confirm no entry.")),
        (_confirmed(step.events) > _confirmed(correct), tr("It should confirm fewer entries.")),
        (_applies_twice(step), tr("It should not apply the command again.")),
    )
    return next((words for differs, words in differences if differs), "")


def _applies_twice(step: NodeStep) -> bool:
    return any(it.invariant == "At Most Once" for it in step.all(e.InvariantBroken))


def _confirmed(events: Sequence[e.Event]) -> int:
    """Return the last index that a follower confirms in these events, or 0."""
    sent = [it.message for it in events if isinstance(it, e.MessageSent)]
    return max((it.match_index for it in sent if isinstance(it, AppendEntriesReply) and it.success), default=0)


def _wrong_steps(steps: list[NodeStep], off: tuple[str, ...], variant: str) -> dict[NodeStep, _Replay]:
    """Find the important steps in which a variant makes its mistake. Map each step to what correct Raft does."""
    if variant == "no-sessions":  # A replay can't show this mistake, because the nodes have stored no sessions.
        return {it: _Replay(it.after, it.events) for it in steps if _applies_twice(it)}
    others = tuple(it for it in off if it != variant)
    correct: dict[NodeStep, _Replay] = {}
    for step in steps:
        real, again, with_rule = _outcome(step.after, step.events), _replay(step, off), _replay(step, others)
        # A replay proves a mistake only if it can repeat the real step, and this one rule changes the outcome.
        if again and with_rule and _outcome(*again) == real != _outcome(*with_rule):
            correct[step] = with_rule
    wrong = list(correct)
    restarts = {it.name: it.start for it in steps if it.all(e.NodeRestarted)}
    # A shortest run has no needless restart. So the important mistake is probably on the node that restarts.
    suspects = [it for it in wrong if it.start <= restarts.get(it.name, 0)] or wrong
    return {it: correct[it] for it in wrong if it is suspects[-1] or _matters(it, correct[it].events)}


def _outcome(node: Node, events: Sequence[e.Event]) -> tuple[object, ...]:
    """Return what a step achieves. Leave out timers, sessions and heartbeats: a difference there is no mistake yet."""
    # The rule `send_heartbeat` can also send entries again.
    sends = [it for it in events if isinstance(it, e.MessageSent) and it.rule != "send_heartbeat"]
    sent = [(it.to, it.message) for it in sends if not is_heartbeat(it.message)]
    answers = [it.value for it in events if isinstance(it, e.ReadAnswered)]
    matches = {peer: it.match_index for peer, it in node.progress.items()}
    election = (node.status, node.role, node.current_term, node.voted_for, node.config)
    return election, node.log, node.commit_index, node.machine.items(), matches, sent, answers


def _matters(step: NodeStep, correct: list[e.Event]) -> bool:
    """Return whether a mistake causes a wrong term, vote, leader, commit or change. Others can be harmless."""
    if step.all(e.BecameCandidate) and step.after.current_term == step.before.current_term:
        return True
    kinds = set(map(type, correct))
    is_extra = any(step.all(it) and it not in kinds for it in (e.VoteGranted, e.BecameLeader, e.CommitAdvanced))
    return is_extra or e.ConfigRefused in kinds


def _replay(step: NodeStep, off: tuple[str, ...]) -> _Replay | None:
    """Replay a step with the rules in `off` turned off. Return the node and its events, or None if the replay fails."""
    from raftlab.engine import Rules  # We import this late, because other stories don't need the engine.
    from raftlab.sim import Simulation

    events: list[e.Event] = []
    before = step.timeline.state(step.start - 1)
    try:
        simulation = Simulation.resume(before, events.append, done=step.events[:1], rules=Rules(off))
    except AssertionError, IndexError, KeyError, RaftlabError:
        return None  # Even correct rules can fail if the state is already broken, or comes from a damaged file.
    return _Replay(simulation.cluster.nodes[step.name], events)
