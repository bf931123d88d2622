"""Choose the beats that matter most, and write their sentences."""

from __future__ import annotations

from collections import defaultdict
from itertools import dropwhile, takewhile
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.commands import SetTimer
from raftlab.core.log import UNKNOWN
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT, RANDOM_RUN
from raftlab.language import sentences, shown, tr, tr_count
from raftlab.scene.evidence import first_proven
from raftlab.scene.reach import (
    config_of,
    conflicting_logs,
    has_majority,
    is_voter,
    longer_logs,
    loses_all,
    members,
    reached,
    runs,
    sides,
    weakest,
)
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.elections import Elections
from raftlab.scene.story.entries import Entries
from raftlab.scene.story.facts import Facts
from raftlab.scene.story.faults import NO_PART, Faults
from raftlab.scene.story.found.beats import found_beats, is_found
from raftlab.scene.story.lines import WRITTEN, add_lines, follow
from raftlab.scene.story.mistakes import add_timing_mistake
from raftlab.scene.story.others import Clients, Members, Others
from raftlab.scene.story.walk import Commits, Walk
from raftlab.scene.story.words import (
    ABOUT,
    NOT_RECORDED,
    ONE_ENTRY,
    RECORDED,
    SEVERAL,
    TEXTS,
    as_sentence,
    entry_name,
    first_sentence_and_rest,
    list_or_count,
    tight,
)
from raftlab.view.quorum import configuration, is_quorum, majority, voters_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster, Node
    from raftlab.core.scenario import StoryLine
    from raftlab.trace import Timeline

MOST: Final = 14
"""A story normally has at most this many beats, plus a last beat that describes the final state."""
ENOUGH: Final = 6
"""A story leaves out all beats whose weight is lower than this."""

_SETUP: Final = {"elect.win": 8, "entry.send": 6, "entry.yes": 6, "entry.commit": 7}
"""Before the first fault or other special event, a story shows only these kinds of beats, with these weights."""
_BY_ITSELF: Final = (
    "elect.",
    "entry.send",
    "entry.yes",
    "entry.commit",
    "entry.more",
    "pre.",
    "disk.wait",
    "client.ask",
)
"""These kinds of beats also occur in a normal run without any faults."""
_NEEDED_BEATS: Final = {
    "elect.split": "elect.two", "elect.pair": "elect.two", "elect.no": "elect.start", "elect.votes": "elect.start",
    "entry.yes": "entry.send", "entry.send": "entry.yes", "entry.copy": "entry.old",
}  # fmt: skip
"""Some kinds of beats need another beat. For example, a story keeps "elect.no" only if it keeps "elect.start"."""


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
    found.append(Beat("stays", end, timeline.time_of(end), {"text": status(cluster), "because": ""}, 99))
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
    about = ABOUT.get(topic, ())
    first = timeline.event(start) if 0 < start < len(timeline) else None
    _weigh(found, about, has_setup=not (isinstance(first, e.CommandGiven) and isinstance(first.command, SetTimer)))
    _lift_causes(found)
    if has_short_commits:
        found = [it for it in found if not it.is_about("entry.send", "entry.yes")]
    # `teaches` becomes the sentence and the reason of the last beat.
    # If a rule is off, `teaches` can be false, so we don't use it.
    text, *rest = first_sentence_and_rest(teaches) if teaches and not cluster.off else [status(cluster)]
    text = text if text.endswith((".", "。")) else tr("{sentence}.", sentence=text)
    if timeline.header.source == LIVE_ETCD:
        rest = [_why_it_leads(cluster)]
    elif not teaches and timeline.header.is_simulation:
        rest = [_no_majority(cluster) or _why_logs_differ(cluster)]
    facts: Facts = {"text": text, "because": "".join(rest), "is_summary": bool(teaches) and not cluster.off}
    # The usual last sentence could hide that a guarantee is broken. So we replace it, unless it names rival leaders.
    if not _rivals(cluster) and (damage := damage_in(timeline, end)) is not None:
        facts = _damage_facts(timeline, found, damage, end)
    found.append(Beat("stays", end, timeline.time_of(end), facts, 99))
    if lines:
        found = add_lines(found, lines, timeline)
    beats = _best(found, max(most + 1, sum(it.weight >= WRITTEN for it in found)))
    if timeline.header.source == LIVE_ETCD:
        return Story(_explain_terms(_written(_whole_elections(found, beats), cluster), timeline), walk.commits)
    if is_complete:
        beats = _whole_elections(found, [it for it in found if it in beats or it.kind == "entry.more"])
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


def _damage_facts(timeline: Timeline, found: list[Beat], damage: int, end: int) -> Facts:
    """Return the facts of the last beat of a run that breaks a guarantee. They say what has happened."""
    broken = timeline.event(damage)
    assert isinstance(broken, e.InvariantBroken)
    told = (it.facts["text"] for it in found if it.kind == "broken" and it.position == damage)
    what = next(told, tr("{sentence}.", sentence=shown(broken.text)))
    verdict = tr("This run breaks {invariant}.", invariant=shown(broken.invariant))
    if broken.invariant == "Liveness" or timeline.header.scenario == RANDOM_RUN:  # An earlier beat has the details.
        return {"text": verdict, "because": ""}
    if timeline.time_of(end) == broken.at_us:
        first, *rest = first_sentence_and_rest(what)
        return {"text": first, "because": sentences(*rest, verdict)}
    return {"text": verdict, "because": tr("This is what went wrong: {sentence}", sentence=what)}


def _no_majority(cluster: Cluster) -> str:
    """If no part of the network has a majority of running voters, return a text that says so, or else ""."""
    if cluster.off or has_majority(cluster):
        return ""
    if len(sides(cluster)) < 2:
        running = [it for it in cluster.nodes if runs(cluster, it)]
        is_stuck = (
            len(running) < len(cluster.nodes)
            and not cluster.leader()
            and not is_quorum(configuration(cluster), running)
        )
        return tr("Too few nodes can vote, so nobody can win an election.") if is_stuck else ""
    if all(is_voter(cluster, node) for node in cluster.nodes.values()):
        return NO_PART
    return tr("No part of the network has enough running voters for a majority.")


def _why_logs_differ(cluster: Cluster) -> str:
    """If some followers keep entries that their leader doesn't have, return a text that says why.

    Otherwise return "".
    """
    leader, longer = cluster.leader(), longer_logs(cluster)
    if leader is not None and (others := conflicting_logs(cluster)):
        names = [name for name in cluster.nodes if name in (*others, *longer)]
        return tr_count(
            "{nodes} still has entries that {leader} doesn't have.",
            "{nodes} still have entries that {leader} doesn't have.",
            len(names), leader=leader.name, nodes=list_or_count(names),
        )  # fmt: skip
    if leader is None or not longer:
        return ""
    extra = (entry_name(it) for name in longer for it in cluster.nodes[name].log if it.index > leader.log.last_index)
    text = tr("{leader}'s next entry will replace {entries} on {nodes}.")
    names = [*dict.fromkeys(extra)]
    entries = names[0] if len(names) == 1 else tr("the extra entries")
    return text.format(leader=leader.name, entries=entries, nodes=list_or_count(longer))


def _why_it_leads(cluster: Cluster) -> str:
    """Return a text that explains why the leader can or can't lead. Return "" if there is no simple explanation."""
    leader = cluster.leader()
    if leader is None:
        return tr("To become the leader, a node needs a majority: more than half of the votes.")
    count, total, group = weakest(config_of(cluster, leader.name), reached(cluster, leader.name))
    if group or total < 2 or not runs(cluster, leader.name):
        return ""
    if count < majority(total):
        text = tr("{leader} reaches only {count} of {total} voters, including itself. A leader needs more than half.")
    else:
        text = tr("{leader} can lead: it reaches {count} of {total} voters, including itself. That is more than half.")
    text = text.format(leader=leader.name, count=count, total=total)
    return (
        text
        if count < total
        else sentences(text, tr("A log is a list of changes. The leader copies it to the other nodes."))
    )


def _whole_elections(found: list[Beat], kept: list[Beat]) -> list[Beat]:
    """Return `kept` and the beats that complete its elections, so that each election has a start and a result.

    Before a win, also add each candidate's last election that it lost because its log was behind.
    """
    told = [it for it in kept if it.is_about("elect.start", "elect.win")]
    behind: dict[str, Beat] = {}
    for beat in found:
        if beat.facts.get("refusal") == "log":
            behind[beat.facts["node"]] = beat
        elif beat.kind == "elect.win":
            told += behind.values() if beat in kept else []
            behind = {}
    tries = {(it.facts["node"], it.facts["term"]) for it in told if not it.facts.get("is_alone")}
    parts = ("elect.start", "elect.no", "elect.lost", "elect.win")
    return [it for it in found if it in kept or (it.is_about(*parts) and (it.facts["node"], it.facts["term"]) in tries)]


def _without_repeated_elections(beats: list[Beat]) -> list[Beat]:
    """If a story ends with failed elections, keep only the first election and the start of the last one."""
    starts, failures = ("elect.start", "elect.two", "elect.again"), ("elect.lost", "elect.split")
    parts = (*starts, *failures, "elect.no", "elect.pair", "elect.votes")
    tail = list(takewhile(lambda it: it.is_about(*parts), reversed(beats[:-1])))[::-1]
    repeats = list(dropwhile(lambda it: not it.is_about(*failures), tail))[1:]
    last_start = [it for it in repeats if it.is_about(*starts)][-1:]
    return [*beats[: -1 - len(repeats)], *last_start, beats[-1]] if last_start else beats


def _explain_terms(beats: list[Beat], timeline: Timeline) -> list[Beat]:
    """Explain in some beats what a Raft term means. Perhaps a user of `etcd up` hasn't done the lessons."""
    for number, win in enumerate(it for it in beats if it.kind == "elect.win"):
        leaders = timeline.state(win.position).leaders()
        if old := next((it for it in leaders if it.current_term < win.facts["term"]), None):
            text = tr(
                "{old} is still the leader of the older term {term}. "
                "This is safe: without a majority, {old} can't commit new entries."
            )
            win.reason = sentences(win.reason, text.format(old=old.name, term=old.current_term))
        elif number == 0:
            win.reason = sentences(win.reason, tr("A term is the number of an election period."))
    for beat in beats:
        if beat.facts.get("refusal") == "log":
            beat.reason = tr("{node}'s log is behind. A high term isn't enough to get a vote.", node=beat.facts["node"])
    return beats


def _way_to_broken_rule(timeline: Timeline, start: int, position: int, broken: e.InvariantBroken) -> Story:
    """Return the story of a recording up to its first broken rule: the last few beats, and then the proofs."""
    found, walk, cluster, _ = _find(timeline, start, position)
    # A line that proves the broken rule gets no normal beat, because the usual reason may be false for it.
    told = {timeline.origin(at) for at, _ in broken.proofs}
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
        [it for it in found if it.is_about(*kinds) and timeline.origin(it.position) not in told][-5:], cluster
    )
    for at, text in broken.proofs:
        origin = timeline.origin(at)
        reason = tr("This is line {line} of the recording.", line=origin.line) if origin else ""
        beats.append(Beat("proof", at, timeline.time_of(at), {"broken": broken}, 99 + len(beats), shown(text), reason))
    sentence = tr("{sentence}.", sentence=shown(broken.text))
    reason = tr("This breaks the rule {invariant}.", invariant=shown(broken.invariant))
    beats.append(Beat("proven", position, broken.at_us, {"broken": broken}, 99, sentence, reason))
    return Story(sorted(beats, key=lambda it: it.position), walk.commits)


def _find(timeline: Timeline, start: int, stop: int) -> tuple[list[Beat], Walk, Cluster, int]:
    """Return all possible beats, the `Walk`, the final state, and the position at which the story ends."""
    walk = Walk(timeline, start, stop)
    faults, elections, changes = Faults(walk), Elections(walk), Members(walk)
    end = stop - 1
    if "roles" in timeline.header.knows:
        handlers: dict[type[e.Event], list[Any]] = defaultdict(list)
        for observer in (faults, elections, Entries(walk), changes, Clients(walk), Others(walk)):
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
        found = [it for it in found if it.kind not in NOT_RECORDED]
        for beat in found:
            beat.facts["is_recorded"] = True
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
        n = len(walk.cluster.nodes)
        if len(voters) == majority(n):
            walk.note("elect.seen", node=event.candidate, term=event.term, yes=len(voters), n=n, voters=voters)
            last = None

    def commit(event: e.CommitAdvanced) -> None:
        nonlocal last, committed
        if event.index is UNKNOWN or event.index <= committed:
            return
        last = last or walk.note("entry.seen", first=committed + 1, index=event.index)
        last.facts["index"] = committed = event.index
        last.position, last.at_us = walk.position, walk.now_us

    walk.run({e.VoteGranted: [vote], e.CommitAdvanced: [commit]}, lambda at_us: None)


def _without_shutdown(found: list[Beat], end: int) -> tuple[list[Beat], int]:
    """If all nodes shut down at the end, remove the shutdown's beats.

    Return the other beats and the new last position.
    """
    alive = max((beat.position for beat in found if beat.is_about("elect.win", "entry.", "elect.seen")), default=0)
    stop = next((beat for beat in found if beat.kind == "fault" and beat.position > alive), None)
    if stop is None:
        return found, end
    handed_over = stop.at_us - 1_000_000
    kept = [beat for beat in found if beat.position < stop.position]
    return [beat for beat in kept if beat.kind != "transfer" or beat.at_us < handed_over], stop.position - 1


def _merge_unrest(found: list[Beat], actions: Sequence[int]) -> list[Beat]:
    """If there are 4 or more wins between two faults, keep the first two wins. Merge the later wins into one beat."""
    for start, stop in zip([0, *actions], [*actions, 1 << 62], strict=True):
        wins = [beat for beat in found if beat.kind == "elect.win" and start <= beat.position < stop]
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
        facts: Facts = {**last.facts, "count": len(wins) - 2, "time": seconds}
        found.append(Beat("elect.many", last.position, last.at_us, facts))
    return sorted(found, key=lambda beat: beat.position)


def _weigh(found: list[Beat], about: tuple[str, ...], *, has_setup: bool) -> None:
    """Give each beat a weight. The weight depends on the beat's kind and on the topic. Each repetition lowers it.

    With `has_setup`, the first election is only an introduction and gets few beats.
    Pass False if a user started the election.
    """
    action = next((beat.position for beat in found if not beat.is_about(*_BY_ITSELF)), None)
    contested = any(
        beat.is_about("elect.split", "elect.lost", "elect.no") and action is not None and beat.position < action
        for beat in found
    )
    seen: dict[str, int] = defaultdict(int)
    for beat in found:
        kind = beat.kind
        lasting = kind in ("elect.win", "fault")
        repeated = min(2, seen[kind]) if lasting else min(4, 2 * seen[kind])
        beat.weight = TEXTS[kind][0] + 3 * beat.is_about(*about) - repeated
        seen[kind] += kind != "conf.new"  # Every change of the voters is important, even a repeated one.
        if kind == "fault":
            # After a fault or a repair, an election no longer counts as a repetition.
            for other in seen:
                if not other.startswith(("fault", "entry", "read", "log")):
                    seen[other] = 0
                elif other != "fault":
                    seen[other] = min(1, seen[other])
            if beat.facts["back"]:
                beat.weight = max(ENOUGH, beat.weight - 4)  # The results of a restart matter more than the restart.
        if beat.facts.get("was_committed"):
            beat.weight = WRITTEN - 1  # A story must never leave out the loss of a committed entry.
        if (kind == "entry.more" and beat.facts["count"] < 2) or (
            beat.is_about("elect.start", "elect.again", "pre.") and beat.facts["is_alone"]
        ):
            beat.weight = 0
        if has_setup and action is not None and beat.position < action and not contested:
            beat.weight = _SETUP.get(kind, 0)
            seen[kind] = 0


def _lift_causes(found: list[Beat]) -> None:
    """Raise the weight of each cause to the weight of its important effect, so that the story keeps the cause."""
    for beat in found:
        if beat.weight < ENOUGH:
            continue
        earlier = [it for it in reversed(found) if it.position < beat.position]
        node, nodes = beat.facts.get("node"), set(beat.facts.get("nodes", ()))
        causes = [[it for it in earlier if it.kind == "fault" and it.facts["back"] and node in it.facts["affected"]]]
        if beat.is_about("entry.wait", "entry.old", "log.", "read.", "snap.send", "conf."):
            causes.append([it for it in earlier if it.is_about("elect.win", "elect.many") and it.facts["node"] == node])
        if beat.is_about("log.", "snap.send"):
            faults = (it for it in earlier if it.kind == "fault")
            causes.append([it for it in faults if it.facts["network"] or nodes & set(it.facts["affected"])])
        if beat.is_about("read.no", "read.answer"):
            asked = [it for it in earlier if it.kind == "read.ask" and it.facts["key"] == beat.facts["key"]]
            # The client may have asked another node, which has forwarded the read.
            causes.append([it for it in asked if it.facts["node"] == node] or asked)
        if beat.kind == "broken":  # For example, an old answer makes sense only after the commit that it misses.
            causes.append([it for it in earlier if it.kind == "entry.can" and node not in (None, it.facts["node"])])
        if beat.kind == "elect.again":  # Otherwise a leader loses its crown in this beat, and no sentence says so.
            causes.append([it for it in found if it.kind == "down.term" and it.facts["term"] == beat.facts["term"]])
        if beat.kind == "conf.yes":
            # If a beat says that the confirmations aren't enough, a later beat must show the missing ones.
            later = (it for it in found if it.kind == beat.kind and it.position > beat.position)
            causes.append([it for it in later if it.facts["index"] == beat.facts["index"]])
        for latest, *_ in filter(None, causes):
            latest.weight = max(latest.weight, beat.weight)


def _best(found: list[Beat], most: int) -> list[Beat]:
    """Return the `most` beats with the highest weights, in their original order. Drop beats that lack their cause."""

    def makes_sense(beat: Beat, among: list[Beat]) -> bool:
        cause = _NEEDED_BEATS.get(beat.kind)
        if beat.kind == "elect.two":  # Two rival candidates are interesting only together with the result.
            return "is_written" in beat.facts or any(
                it.is_about("elect.split", "elect.lost") and it.facts["term"] == beat.facts["term"] for it in among
            )
        return cause is None or any(
            it.kind == cause
            and it.facts.get("term") == beat.facts.get("term")
            and (cause == "elect.two" or it.facts["node"] == beat.facts["node"])
            for it in among
        )

    best = sorted((beat for beat in found if beat.weight >= ENOUGH), key=lambda beat: -beat.weight)
    while True:
        kept = best[:most]
        lost = [beat for beat in kept if not makes_sense(beat, kept)]
        if not lost:
            return sorted(kept, key=found.index)
        # The next best beats replace the dropped ones.
        best = [beat for beat in best if not any(beat is it for it in lost)]


def _rivals(cluster: Cluster) -> list[str]:
    """Return the leaders of the highest term if there are several. Otherwise return an empty list."""
    leader = cluster.leader()
    if leader is None or leader.current_term is UNKNOWN:
        return []
    rivals = [it.name for it in cluster.leaders() if it.current_term == leader.current_term]
    return rivals if len(rivals) > 1 else []


def _is_writing(node: Node) -> bool:
    """Return whether the node waits for an fsync, and has entries that are only in its memory."""
    return node.disk is not None and node.disk.pending is not None and node.durable_index < node.log.last_index


def status(cluster: Cluster) -> str:
    """Return a short summary of the cluster: which node leads, and whether the other nodes have its log."""
    leader = cluster.leader()
    if leader is None:
        return tr("There is no leader.")
    if rivals := _rivals(cluster):
        return tr("{nodes} are leaders in the same term.", nodes=list_or_count(rivals))
    if not runs(cluster, leader.name):
        return tr("Leader {leader} is paused.", leader=leader.name)
    voters = voters_of(configuration(cluster))
    logs = {name: cluster.nodes[name].log for name in (*voters, leader.name)}
    if any(log.last_index is UNKNOWN for log in logs.values()):
        return tr("{leader} leads term {current_term}.", leader=leader.name, current_term=leader.current_term)
    if voters == (leader.name,):
        return tr("{leader} leads. It is the only voter.", leader=leader.name)
    near, last = reached(cluster, leader.name), (leader.log.last_index, leader.log.last_term)
    link = cluster.link
    lossy = [it for it in near if loses_all(link(it, leader.name)) or loses_all(link(leader.name, it))]
    near = [it for it in near if it == leader.name or it not in lossy]
    down = [name for name in voters if not runs(cluster, name)]
    silent = [name for name in voters if name in down or name not in near]
    behind = [name for name in voters if (logs[name].last_index, logs[name].last_term) != last]
    if silent != down:
        return tr("{leader} leads. It gets no answers from {nodes}.", leader=leader.name, nodes=list_or_count(silent))
    if len(down) == 1 and any(it.name == down[0] for it in cluster.leaders()):  # A crashed node is no leader.
        return tr("{leader} leads. {node} is paused and still thinks that it leads.", leader=leader.name, node=down[0])
    if down:
        down = [name for name in members(cluster) if not runs(cluster, name)]
        return tr_count(
            "{leader} leads. {nodes} is not running.",
            "{leader} leads. {nodes} are not running.",
            len(down),
            leader=leader.name,
            nodes=list_or_count(down),
        )
    if any(logs[name].last_index > leader.log.last_index for name in behind):
        return tr("{leader} leads, but the logs have different entries.", leader=leader.name)
    if behind:
        return tr_count(
            "{leader} leads. {nodes} does not have the leader's log yet.",
            "{leader} leads. {nodes} do not have the leader's log yet.",
            len(behind),
            leader=leader.name,
            nodes=list_or_count(behind),
        )
    if leader.log.last_index == 0:
        return tr("{leader} leads.", leader=leader.name)
    # If no rule is off, two logs with the same last entry are equal (5.3).
    if cluster.off and any(leader.log.entry(it.index) not in (None, it) for log in logs.values() for it in log):
        return tr("{leader} leads, but the logs have different entries.", leader=leader.name)
    caught_up = [cluster.nodes[name] for name in voters if cluster.nodes[name].last_applied == leader.last_applied]
    if cluster.off and any(it.machine.items() != leader.machine.items() for it in caught_up):
        return tr("{leader} leads. The logs are the same, but the nodes have different data.", leader=leader.name)
    if writing := [name for name in voters if _is_writing(cluster.nodes[name])]:
        return tr_count(
            "{leader} leads. {nodes} is still writing entries to its disk.",
            "{leader} leads. {nodes} are still writing entries to their disks.",
            len(writing),
            leader=leader.name,
            nodes=list_or_count(writing),
        )
    if len({logs[name].snapshot_index for name in voters}) > 1:
        return tr("{leader} leads, and no voter is behind.", leader=leader.name)
    if len(voters) == len(members(cluster)):
        two, more = (
            tr("{leader} leads, and both nodes have the same log."),
            tr("{leader} leads, and all {count} nodes have the same log."),
        )
    else:
        two, more = (
            tr("{leader} leads, and both voters have the same log."),
            tr("{leader} leads, and all {count} voters have the same log."),
        )
    return (two if len(voters) == 2 else more).format(leader=leader.name, count=len(voters))


def _written(beats: list[Beat], cluster: Cluster) -> list[Beat]:
    """Write the sentence and the reason of each beat that has no sentence yet. Return the beats."""
    told = {beat.facts["index"] for beat in beats if beat.kind == "entry.yes"}
    reasons: set[str] = set()
    won = {(it.facts["node"], it.facts["term"]) for it in beats if it.kind == "elect.win"}
    lost = [it for it in beats if it.kind == "elect.start" and (it.facts["node"], it.facts["term"]) not in won]
    texts = [it.facts["text"] for it in lost]
    for beat, text in zip(lost, texts, strict=True):
        if texts.count(text) > 1 and not beat.sentence:  # Only the term shows that these are different elections.
            named = tr("{node} asks for votes in term {term}.", node=beat.facts["node"], term=beat.facts["term"])
            beat.facts |= {"text": named, "without_term": text}
    for beat in beats:
        if beat.kind == "entry.commit":
            beat.facts["is_told"] = beat.facts["index"] in told
        if beat.kind == "elect.again":
            beat.facts["text"] = _times(beat, beats)
        if beat.kind in TEXTS and not beat.sentence:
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
    node = again.facts["node"]
    told = [
        beat.position
        for beat in beats
        if beat.is_about("elect.") and node in (beat.facts["node"], *beat.facts.get("candidates", ()))
    ]
    since = max((position for position in told if position < again.position), default=0)
    more = sum(since < position <= again.position for position, _ in again.facts["tries"])
    return (
        tr("{node} asks for votes again and again.", node=node)
        if more > 1
        else tr("{node} asks for votes again.", node=node)
    )


def _write(beat: Beat, cluster: Cluster) -> None:
    _, sentence, reason = TEXTS[beat.kind]
    facts = beat.facts
    if beat.kind in ONE_ENTRY and facts["index"] == facts.get("first", 1):
        sentence, reason = ONE_ENTRY[beat.kind], ""
    if len(facts.get("nodes", ())) > 1:
        sentence = SEVERAL.get(beat.kind, sentence)
    if facts.get("is_recorded") and beat.kind in RECORDED:
        sentence, reason = RECORDED[beat.kind][0] or sentence, RECORDED[beat.kind][1]
    if facts.get("is_alone"):
        sentence = TEXTS["entry.commit"][1] if beat.kind == "entry.can" else sentence
        reason = tr("It is the only voter.")
    beat.sentence = as_sentence(tight(sentence.format(**facts)))
    # A reason that relies on a rule can be false when a rule is off.
    unsure = bool(cluster.off) and beat.is_about(*_BY_RULES)
    if beat.reason or unsure or facts.get("yes") is UNKNOWN:
        return
    if beat.kind != "entry.commit" or facts["is_enough"]:
        beat.reason = tight(reason.format(**facts).strip())
