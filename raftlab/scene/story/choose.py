"""Make the story of a run: find all beats, keep the important ones, and write their sentences."""

from __future__ import annotations

from collections import defaultdict
from itertools import dropwhile, takewhile
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import SetTimer
from raftlab.core.log import UNKNOWN
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT, RANDOM_RUN
from raftlab.language import sentences, shown, tr
from raftlab.scene.evidence import first_proven
from raftlab.scene.kinds import KINDS
from raftlab.scene.reach import has_majority, runs
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.clients import Clients
from raftlab.scene.story.disks import Disks
from raftlab.scene.story.elections import Elections
from raftlab.scene.story.entries import Entries
from raftlab.scene.story.faults import Faults
from raftlab.scene.story.found.beats import found_beats, is_found
from raftlab.scene.story.invariants import Invariants
from raftlab.scene.story.lines import WRITTEN, add_lines, follow
from raftlab.scene.story.members import Members
from raftlab.scene.story.mistakes import add_timing_mistake
from raftlab.scene.story.status import no_majority, rival_leaders, status, why_it_leads, why_logs_differ
from raftlab.scene.story.walk import Commits, Walk
from raftlab.scene.story.weights import heaviest, lift_causes, weigh
from raftlab.scene.words import as_sentence, first_sentence_and_rest, tight
from raftlab.view.quorum import majority

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster
    from raftlab.core.scenario import StoryLine
    from raftlab.trace import Timeline

MOST: Final = 14
"""A story normally has at most this many beats, plus a last beat that describes the final state."""
_ABOUT: Final = {  # not translated
    "elections": ("elect.", "pre.", "down.", "transfer", "transfer.end"),
    "the log": ("log.", "entry."),
    "members": ("conf.", "down.left"),
    "snapshots": ("snap.",),
    "reads": ("read.",),
    "clients and keys": ("client.", "watch", "read.answer"),
    "disks": ("disk.",),
    "networks": ("fault", "elect.again", "down."),
    "broken rules": ("elect.", "entry."),
    "first steps": ("elect.", "entry.", "log."),
}
"""This lists the kinds of beats that are important for each topic of a scenario."""
_NOT_RECORDED: Final = ("elect.lost", "elect.split", "elect.pair", "entry.send", "entry.yes", "entry.wait")
"""These kinds of beats are only about messages, such as the votes that reach a loser. A recording doesn't get them."""
_BY_RULES: Final = ("elect.win", "elect.pair", "elect.split", "elect.lost", "entry.", "conf.", "read.", "log.drop")
"""The reasons of these kinds of beats are true only if the nodes follow the rules of Raft."""


class Story(Struct, frozen=True):
    """The beats of a run, and a record of when each entry was committed."""

    beats: list[Beat]
    commits: Commits


def recite(timeline: Timeline, lines: Sequence[StoryLine]) -> Story:
    """Return a story that has only the beats that the author lists in `lines`.

    Raises:
        ScenarioError: A line names a beat that doesn't exist, or its `check` is false.
    """
    found, walk, cluster, end = _find(timeline, 0, len(timeline))
    found.append(Beat("stays", end, timeline.time_of(end), weight=99, draft_sentence=status(cluster)))
    return Story(_written(follow(found, lines, timeline), cluster), walk.commits)


def tell(
    timeline: Timeline,
    topic: str = "",
    teaches: str = "",
    lines: Sequence[StoryLine] = (),
    most: int = MOST,
    start: int = 0,
    stop: int | None = None,
    *,
    is_complete: bool = False,
    is_lecture: bool = False,
    has_short_commits: bool = False,
) -> Story:
    """Return the story of a run, or of a part of it.

    Args:
        topic: Beats about this topic get a higher weight.
        teaches: The last beat shows these two sentences of the scenario.
        lines: The scenario's author has added these beats.
        most: This limits the number of beats before the last beat. `lines` and the elections of `etcd up` can add more.
        start: The part begins with the event at this position.
        stop: The part ends before this position. With None, it goes to the end of the run.
        is_complete: If true, the story tells whole elections and every commit, even beyond `most`.
        is_lecture: If true, and no majority runs at the end, one beat tells all repeated elections.
        has_short_commits: If true, one beat shows how a leader sends an entry, gets confirmations and commits it.
    """
    if (
        timeline.header.source == OWN_RAFT
        and (proven := first_proven(timeline))
        and start <= proven[0] < (len(timeline) if stop is None else stop)
    ):
        return _way_to_broken_rule(timeline, start, *proven)
    found, walk, cluster, end = _find(timeline, start, len(timeline) if stop is None else min(stop, len(timeline)))
    if not start and not lines and is_found(timeline, end + 1) and (beats := found_beats(timeline, end + 1)):
        return Story(beats, walk.commits)
    about = _ABOUT.get(topic, ())
    first = timeline.event(start) if 0 < start < len(timeline) else None
    weigh(found, about, has_setup=not (isinstance(first, e.CommandGiven) and isinstance(first.command, SetTimer)))
    lift_causes(found)
    if has_short_commits:
        found = [it for it in found if not it.is_about("entry.send", "entry.yes")]
    # `teaches` becomes the sentence and the reason of the last beat.
    # If a rule is off, `teaches` can be false, so we don't use it.
    text, *rest = first_sentence_and_rest(teaches) if teaches and not cluster.off else [status(cluster)]
    text = text if text.endswith((".", "。")) else tr("{sentence}.", sentence=text)
    if timeline.header.source == LIVE_ETCD:
        rest = [why_it_leads(cluster)]
    elif not teaches and timeline.header.is_simulation:
        rest = [no_majority(cluster) or why_logs_differ(cluster)]
    because, is_summary = "".join(rest), bool(teaches) and not cluster.off
    # The usual last sentence could hide that a guarantee is broken. So we replace it, unless it names rival leaders.
    if not rival_leaders(cluster) and (damage := damage_in(timeline, end)) is not None:
        (text, because), is_summary = _damage_words(timeline, found, damage, end), False
    found.append(
        Beat(
            "stays",
            end,
            timeline.time_of(end),
            weight=99,
            draft_sentence=text,
            draft_reason=because,
            is_summary=is_summary,
        )
    )
    if lines:
        found = add_lines(found, lines, timeline)
    beats = heaviest(found, max(most + 1, sum(it.weight >= WRITTEN for it in found)))
    if timeline.header.source == LIVE_ETCD:
        return Story(_explain_terms(_written(_whole_elections(found, beats), cluster), timeline), walk.commits)
    if is_complete:
        beats = _whole_elections(found, [it for it in found if it in beats or it.is_about("entry.more")])
    if is_lecture and not has_majority(cluster):
        beats = _without_repeated_elections(beats)
    beats = _written(beats, cluster)
    if timeline.header.scenario == RANDOM_RUN and len(cluster.off) == 1 and not start and damage_in(timeline, end):
        add_timing_mistake(beats, *cluster.off)
    return Story(beats, walk.commits)


def damage_in(timeline: Timeline, end: int) -> int | None:
    """Return the position of a run's damage up to the position `end`, or None if the run breaks no guarantee.

    One broken guarantee often leads to another. So the damage is the first break of the guarantee that breaks last.
    """
    first: dict[str, int] = {}
    for position in timeline.postings("InvariantBroken"):
        if position <= end and isinstance(broken := timeline.event(position), e.InvariantBroken):
            first.setdefault(broken.invariant, position)
    return max(first.values(), default=None)


def _damage_words(timeline: Timeline, found: list[Beat], damage: int, end: int) -> tuple[str, str]:
    """Return the sentence and the reason for the last beat of a run that breaks a guarantee."""
    broken = timeline.event(damage)
    assert isinstance(broken, e.InvariantBroken)
    texts = (it.draft_sentence for it in found if it.is_about("broken") and it.position == damage)
    what = next(texts, tr("{sentence}.", sentence=shown(broken.text)))
    verdict = tr("This run breaks {invariant}.", invariant=shown(broken.invariant))
    if broken.invariant == "Liveness" or timeline.header.scenario == RANDOM_RUN:  # An earlier beat has the details.
        return verdict, ""
    if timeline.time_of(end) == broken.at_us:
        first, *rest = first_sentence_and_rest(what)
        return first, sentences(*rest, verdict)
    return verdict, tr("This is what went wrong: {sentence}", sentence=what)


def _whole_elections(found: list[Beat], kept: list[Beat]) -> list[Beat]:
    """Return `kept` and the beats that complete its elections, so that each election has a start and a result.

    Before a win, also add each candidate's last election that it lost because its log was behind.
    """
    anchors = [it for it in kept if it.is_about("elect.start", "elect.win")]
    behind: dict[str, Beat] = {}
    for beat in found:
        if beat.refusal_reason == "log":
            behind[beat.node] = beat
        elif beat.is_about("elect.win"):
            anchors += behind.values() if beat in kept else []
            behind = {}
    tries = {(it.node, it.term) for it in anchors if not it.is_alone}
    parts = ("elect.start", "elect.no", "elect.lost", "elect.win")
    return [it for it in found if it in kept or (it.is_about(*parts) and (it.node, it.term) in tries)]


def _without_repeated_elections(beats: list[Beat]) -> list[Beat]:
    """If a story ends with failed elections, keep only the first election and the start of the last one."""
    starts, failures = ("elect.start", "elect.two", "elect.again"), ("elect.lost", "elect.split")
    parts = (*starts, *failures, "elect.no", "elect.pair", "elect.votes")
    tail = list(takewhile(lambda it: it.is_about(*parts), reversed(beats[:-1])))[::-1]
    # `repeats` has the beats after the first failure.
    repeats = list(dropwhile(lambda it: not it.is_about(*failures), tail))[1:]
    last_start = [it for it in repeats if it.is_about(*starts)][-1:]
    return [*beats[: -1 - len(repeats)], *last_start, beats[-1]] if last_start else beats


def _explain_terms(beats: list[Beat], timeline: Timeline) -> list[Beat]:
    """Explain in some beats what a Raft term means. Perhaps a user of `etcd up` hasn't done the lessons."""
    for number, win in enumerate(it for it in beats if it.is_about("elect.win")):
        leaders = timeline.state(win.position).leaders()
        if old := next((it for it in leaders if it.current_term < win.term), None):
            text = tr(
                "{old} is still the leader of the older term {term}. "
                "This is safe: without a majority, {old} can't commit new entries."
            )
            win.reason = sentences(win.reason, text.format(old=old.name, term=old.current_term))
        elif number == 0:
            win.reason = sentences(win.reason, tr("A term is the number of an election period."))
    for beat in beats:
        if beat.refusal_reason == "log":
            beat.reason = tr("{node}'s log is behind. A high term isn't enough to get a vote.", node=beat.node)
    return beats


def _way_to_broken_rule(timeline: Timeline, start: int, position: int, broken: e.InvariantBroken) -> Story:
    """Return the story of a recording up to its first broken rule: the last few beats, and then the proofs."""
    found, walk, cluster, _ = _find(timeline, start, position)
    # A line that proves the broken rule gets no normal beat, because the usual reason may be false for it.
    proofs = {timeline.origin(at) for at, _ in broken.proofs}
    kinds = (
        "fault",
        "elect.start",
        "elect.win",
        "elect.many",
        "down.term",
        "log.drop",
        "snap.",
        "entry.can",
        "entry.commit",
    )
    beats = _written(
        [it for it in found if it.is_about(*kinds) and timeline.origin(it.position) not in proofs][-5:], cluster
    )
    for at, text in broken.proofs:
        origin = timeline.origin(at)
        reason = tr("This is line {line} of the recording.", line=origin.line) if origin else ""
        beats.append(Beat("proof", at, timeline.time_of(at), shown(text), reason, 99 + len(beats), broken=broken))
    sentence = tr("{sentence}.", sentence=shown(broken.text))
    reason = tr("This breaks the rule {invariant}.", invariant=shown(broken.invariant))
    beats.append(Beat("proven", position, broken.at_us, sentence, reason, 99, broken=broken))
    return Story(sorted(beats, key=lambda it: it.position), walk.commits)


def _find(timeline: Timeline, start: int, stop: int) -> tuple[list[Beat], Walk, Cluster, int]:
    """Return all possible beats, the `Walk`, the final state, and the position at which the story ends."""
    walk = Walk(timeline, start, stop)
    faults, elections, changes = Faults(walk), Elections(walk), Members(walk)
    end = stop - 1
    if "roles" in timeline.header.knows:
        handlers: dict[type[e.Event], list[Any]] = defaultdict(list)
        for observer in (faults, elections, Entries(walk), changes, Clients(walk), Disks(walk), Invariants(walk)):
            for kind, handler in observer.handlers.items():
                handlers[kind].append(handler)
        walk.run(handlers, faults.tick)
        faults.finish()
        elections.finish()
        changes.finish()
    else:
        _without_roles(walk)
    found = sorted(walk.beats, key=lambda beat: beat.position)
    cluster = walk.cluster
    is_log = not timeline.header.is_simulation and not timeline.postings("CommandGiven")
    if is_log and not any(runs(cluster, name) for name in cluster.nodes):
        found, end = _without_shutdown(found, end)
        cluster = timeline.state(end)
    found = _merge_unrest(found, walk.actions)
    if timeline.header.source == OWN_RAFT:
        found = [it for it in found if not it.is_about(*_NOT_RECORDED)]
        for beat in found:
            beat.is_recorded = True
    return found, walk, cluster, end


def _without_roles(walk: Walk) -> None:
    """Add beats for won elections and for commits, if the source shows no roles. A write-ahead log is such a source."""
    votes: dict[tuple[int, str], list[str]] = defaultdict(list)
    committed = 0
    last: Beat | None = None

    def vote(event: e.VoteGranted) -> None:
        nonlocal last
        voters = votes[event.term, event.candidate]
        voters.append(str(event.node))
        total = len(walk.cluster.nodes)
        if len(voters) == majority(total):
            text = tr("{votes} of {total} nodes vote for {node} in term {term}.")
            text = text.format(votes=len(voters), total=total, node=event.candidate, term=event.term)
            walk.note("elect.seen", node=event.candidate, term=event.term, voters=voters, draft_sentence=text)
            last = None

    def commit(event: e.CommitAdvanced) -> None:
        nonlocal last, committed
        if event.index is UNKNOWN or event.index <= committed:
            return
        # Commits with no election between them share one beat.
        last = last or walk.note("entry.seen", first_index=committed + 1, index=event.index)
        last.index = committed = event.index
        last.position, last.at_us = walk.position, walk.now_us

    walk.run({e.VoteGranted: [vote], e.CommitAdvanced: [commit]}, lambda at_us: None)


def _without_shutdown(found: list[Beat], end: int) -> tuple[list[Beat], int]:
    """If all nodes shut down at the end, remove the shutdown's beats.

    Return the other beats and the new last position.
    """
    alive = max((beat.position for beat in found if beat.is_about("elect.win", "entry.", "elect.seen")), default=0)
    stop = next((beat for beat in found if beat.is_about("fault") and beat.position > alive), None)
    if stop is None:
        return found, end
    handed_over = stop.at_us - 1_000_000
    kept = [beat for beat in found if beat.position < stop.position]
    return [beat for beat in kept if not beat.is_about("transfer") or beat.at_us < handed_over], stop.position - 1


def _merge_unrest(found: list[Beat], actions: Sequence[int]) -> list[Beat]:
    """If there are 4 or more wins between two faults, keep the first two wins. Merge the later wins into one beat."""
    all_wins = [beat for beat in found if beat.is_about("elect.win")]
    for start, stop in zip([0, *actions], [*actions, 1 << 62], strict=True):
        wins = [beat for beat in all_wins if start <= beat.position < stop]
        if len(wins) < 4:
            continue
        first, last = wins[1], wins[-1]
        found = [
            beat
            for beat in found
            if not first.position < beat.position <= last.position
            or not beat.is_about("elect.", "down.", "entry.", "log.", "pre.")
        ]
        seconds = max(1, round((last.at_us - first.at_us) / 1e6))
        found.append(replace(last, kind="elect.many", reason="", count=len(wins) - 2, seconds=seconds))
    return sorted(found, key=lambda beat: beat.position)


def _written(beats: list[Beat], cluster: Cluster) -> list[Beat]:
    """Write the sentence and the reason of each beat that has no sentence yet. Return the beats."""
    confirmed = {beat.index for beat in beats if beat.is_about("entry.yes")}
    reasons: set[str] = set()
    won = {(it.node, it.term) for it in beats if it.is_about("elect.win")}
    lost = [it for it in beats if it.is_about("elect.start") and (it.node, it.term) not in won]
    texts = [it.draft_sentence for it in lost]
    for beat, text in zip(lost, texts, strict=True):
        if texts.count(text) > 1 and not beat.sentence:  # Only the term shows that these are different elections.
            named = tr("{node} asks for votes in term {term}.", node=beat.node, term=beat.term)
            beat.draft_sentence, beat.without_term = named, text
    for beat in beats:
        if beat.is_about("entry.commit"):
            beat.has_shown_confirmations = beat.index in confirmed
        if beat.is_about("elect.again"):
            beat.draft_sentence = _times(beat, beats)
        if beat.definition.sentence and not beat.sentence:
            _write(beat, cluster)
            if beat.reason in reasons:
                beat.reason = ""
            elif not any(map(str.isdigit, beat.reason)):
                reasons.add(beat.reason)  # A reason without numbers is general, so the story says it only once.
    return beats


def _times(again: Beat, beats: list[Beat]) -> str:
    """Return the sentence for a node that asks for votes "again".

    If the node has tried several times since its last beat, say "again and again".
    """
    node = again.node
    own = [beat.position for beat in beats if beat.is_about("elect.") and node in (beat.node, *beat.votes_by_candidate)]
    since = max((position for position in own if position < again.position), default=0)
    more = sum(since < position <= again.position for position in again.election_positions)
    return (
        tr("{node} asks for votes again and again.", node=node)
        if more > 1
        else tr("{node} asks for votes again.", node=node)
    )


def _write(beat: Beat, cluster: Cluster) -> None:
    kind = beat.definition
    sentence, reason = kind.sentence, kind.reason
    if kind.one_entry and beat.index == beat.first_index:
        sentence, reason = kind.one_entry, ""
    if len(beat.nodes) > 1:
        sentence = kind.several or sentence
    if beat.is_recorded:
        sentence, reason = kind.recorded or sentence, reason if kind.recorded_reason is None else kind.recorded_reason
    if beat.is_alone:
        sentence = KINDS["entry.commit"].sentence if beat.is_about("entry.can") else sentence
        reason = tr("It is the only voter.")
    beat.sentence = as_sentence(tight(beat.fill(sentence)))
    # A reason that relies on a rule can be false when a rule is off.
    unsure = bool(cluster.off) and beat.is_about(*_BY_RULES)
    if beat.reason or unsure or beat.has_unknown_votes:
        return
    if not beat.is_about("entry.commit") or beat.has_majority:
        beat.reason = tight(beat.fill(reason).strip())
