"""Describe the trouble that `chains` found. Leave out each sentence that needs a value which the files don't show."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from pathlib import PurePath
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.model import UNKNOWN, is_etcd_id, original_name
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT
from raftlab.core.times import format_us
from raftlab.diagnose.advice import (
    REFUSALS,
    RUNNING_NODE,
    Adviser,
    filled,
    for_all_nodes,
    next_to_add,
    nodes_with_data,
    place_of,
    raft_address,
    stays_down,
)
from raftlab.diagnose.case import Case, is_handover
from raftlab.diagnose.chains import find_cases
from raftlab.diagnose.changes import Change, changes_before, has_returned, is_added_again, is_correction, never_answered
from raftlab.diagnose.client_urls import ClientUrls
from raftlab.diagnose.ending import (
    ALL_RESTORED,
    COPY_COUNTS,
    DOUBTFUL,
    ENDS_EARLY,
    LAST_LEADER,
    LEADS,
    NO_PROOF,
    OUTSIDE,
    SAME_TERM,
    SENTENCES,
    SPLIT,
    UNREACHED,
    down_when_forced_out,
    has_left,
    leader_changes_in_shutdown,
    leaders_of_one_term,
    state_at_the_end,
    stopped_by_removal,
)
from raftlab.diagnose.filling import PICTURE_NAMES, fill, node_words, shown_keys
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import MOMENT, OLD_NEWS, UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.outcome import CaseOutcome, State, later_restore, later_start, outcome_of
from raftlab.diagnose.periods import Period, has_known_start, periods
from raftlab.diagnose.playbook import Action, System, kinds, system_of
from raftlab.diagnose.signs import SECOND, Sign, read_signs
from raftlab.language import sentences, tr, tr_count
from raftlab.view.clock_words import clock_sentences, span
from raftlab.view.new_ids import plain_name

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.invariants import Broken
    from raftlab.diagnose.playbook import Sentences
    from raftlab.trace import Timeline

MOST_STEPS: Final = 4
MIXED_IDS: Final = ("second-process", "swapped", "wrong-id")
"""In these kinds of trouble, a process has the ID of another node. So messages can reach the wrong process."""
_NO_TROUBLE: Final = tr("raftlab found no trouble in these files.")
_UNSEEN_TROUBLE: Final = tr(
    "Some pauses and failed requests don't appear in these files. "
    "If clients get errors, send a test request to each node."
)
_TEST_REQUEST: Final = tr("For example, run `etcdctl endpoint health --cluster`.")
_OLD_ETCD: Final = tr("This etcd is older than 3.4, so first run `export ETCDCTL_API=3`.")
_NO_END: Final = tr("raftlab found no sign that this trouble has ended.")
_END_UNKNOWN: Final = tr("raftlab can't tell whether that ended the trouble.")
_OTHERS_DOWN: Final = (
    tr("{?has_node}<down:Another node|Other nodes>, {down}, <down:is|are> down at the end of these files."),
    tr("At the end of these files, {down} <down:is|are> down."),
)
_SERIES: Final = ("leaders-killed", "leaders-lost")
_WRITES_UNKNOWN: Final = tr("raftlab can't tell whether writes succeed.")
_STUCK: Final = tr(
    "Perhaps {stuck} still can't serve clients. To test each node, run `etcdctl endpoint health --cluster`."
)
_TWO_REMAIN: Final = tr("Only 2 voters remain: {voters}. If one of them fails, nobody can write.")
_WRITE_COMMAND: Final = "etcdctl lease grant 10 --endpoints=RUNNING_NODE"  # not for people
_WRITE_TEST: Final = tr("For a harmless test of writes, run `{command}`.", command=_WRITE_COMMAND)
_WRITES_ALONE: Final = tr(
    "{leader} is the only voter in its cluster, and can accept writes that {gone} <gone:doesn't|don't> have."
)
UNTIMED: Final = re.compile("for flag -|flag provided")
"""etcd reads its flags before it writes time stamps. Such an error gets the time of the line before it."""
NO_SPARE_NODE: Final = tr("If one more node fails, nobody can write.")
SEEMS_OVER: Final = tr("The trouble seems to be over.")
_QUIET: Final = tr(
    "The last line of {quiet} that raftlab uses is from {quiet.time}. "
    "Perhaps the node or its machine began to hang at some later time, or the file is incomplete."
)
_ALONE: Final = (
    tr(
        "{?alone_led}Leader {alone} lost its majority, so nobody could write. "
        "From {alone.time} on, {alone} knew no leader for {alone_for}."
    ),
    tr("For {alone_for}, {alone} found no majority."),
)
_MAJORITY: Final = (
    tr("{?needed}{?both}With 2 voters, a majority needs both."),
    tr("A majority is {needed} of the {size} voters."),
)
_ABOUT_REMOVALS: Final = (
    "forced-new-cluster",
    "old-id",
    "removed-still-running",
    "majority-removed",
    "removal-unseen",
    "needed-voter-removed",
)
_FORCED_OUT: Final = ("forced-new-cluster", "majority-removed", "removal-unseen")
"""After a planned removal, it is normal that a node is down. After these kinds of trouble, it is news."""
_CLEANUP_FLAGS: Final = ("snapshot-count", "auto-compaction-retention", "auto-compaction-mode")
"""A valid value of such a flag can fill the memory or the disk, but it explains no other fatal error."""
_LEADERLESS: Final = ("leaderless", "nobody_leads", "alone_for", "length")
"""In an effect, these values say how long there was no leader."""
_OTHER_LENGTH: Final = ("paused-leader", "killed", "stopped")
"""In the effects of these kinds, `length` says only how long one node was away."""
_ABOUT_NO_LEADER: Final = ("new-voter-missing", "no-majority")
"""The effect of these kinds says since when there is no leader."""
_REFUSED_CLIENTS: Final = ("access-denied", "request-too-large", "request-failed", "client-expired")
"""With these kinds of trouble, our test of writes can succeed while the clients' requests fail."""
_ONLY_AT_A_START: Final = ("wrong-flags", "already-running")
_ALARMS: Final = ("no-space", "corrupt-alarm")
_COMMAND_SIGNS: Final = ("voters", "removed", "address-updated")
_OLD_RAFT_STAMP: Final = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6}")
"""Since etcd 3.4, the lines of the Raft library have other time stamps."""
_TIME_ZONE: Final = re.compile(r"[+-](?!00:?00)\d\d:?\d\d$")


def has_whole_seconds(timeline: Timeline, position: int) -> bool:
    """Return whether an event's log line has a time without parts of a second."""
    origin = timeline.origin(position)
    return bool(origin and re.search(r"\d:\d\d:\d\d(?![.,]\d)", origin.stamp))


class Diagnosis(Struct, frozen=True):
    """A diagnosis has all findings, the most important one first. `healthy` is None if the files show too little.

    `ending` describes the cluster at the end of the files. `remarks` has other facts, such as missing files and wrong
    clocks. If there are no findings, `headline` is the whole answer.
    """

    healthy: bool | None
    headline: str
    findings: tuple[Finding, ...] = ()
    remarks: str = ""
    missing: tuple[str, ...] = ()
    """These voters have no lines in the files."""
    ending: str = ""
    cannot_write: bool = False
    """The files show that nobody can write at the end."""
    endangers_data: bool = False
    """At the end, the cluster seems to lack its old data or its old majority, or there seem to be separate clusters."""
    write_test: str = ""
    """If `ending` can't tell whether writes succeed, this text names `write_command`, which tests it."""
    write_command: str = ""
    lacks_leader: bool = False
    """At the end, nodes find no leader, and no file shows that a majority still works."""
    is_over: bool = False
    """The files show the end of each trouble, and no node fails at the end."""

    @property
    def is_urgent(self) -> bool:
        """Return whether the state at the end of the files needs action at once."""
        return self.cannot_write or self.endangers_data or self.lacks_leader

    @property
    def is_broken(self) -> bool:
        """Return whether a finding shows that a rule of Raft is broken."""
        return any(it.kind in ("broken-rule", "two-leaders") for it in self.findings)


def id_warning(findings: Sequence[Finding]) -> str:
    """Return a warning if a process has the ID of another node, or "". Log lines name other nodes only by their IDs."""
    text = tr(
        "Log lines name nodes by their IDs. So a message or a vote can appear here under the name of the wrong node."
    )
    return next((sentences(it.headline, text) for it in findings if it.kind in MIXED_IDS), "")


def history_of(timeline: Timeline, broken: Sequence[Broken] = ()) -> ClusterHistory:
    """Pick the events that matter from a whole trace, and return them as a `ClusterHistory`."""
    simulated = len(timeline) > 1 and timeline.header.unit == "us" and timeline.origin(1) is None
    system = system_of("simulator" if simulated else timeline.header.source)
    return ClusterHistory(timeline, read_signs(timeline, system, broken), simulated=simulated)


def diagnose(
    timeline: Timeline,
    name: str = "trace",
    broken: Sequence[Broken] = (),
    history: ClusterHistory | None = None,
    *,
    has_picture: bool = False,
) -> Diagnosis:
    """Return what went wrong in a trace, and what to do about it.

    Args:
        timeline: This must be the whole trace.
        name: A step shows this file name if its event doesn't come from a log file.
        broken: The checker has found these broken rules.
        history: Pass the result of `history_of` if you already have it.
        has_picture: The answer appears next to a picture, which uses names such as "unnamed-1".
    """
    if timeline.header.source == OWN_RAFT:
        from raftlab.diagnose.own_raft import diagnose_recording

        return diagnose_recording(timeline, name)
    history = history or history_of(timeline, broken)
    restored = {it: plain_name(it, [it]) for it in history.restored_names()}
    token = PICTURE_NAMES.set(restored | (history.picture_names() if has_picture else {}))
    try:
        return _diagnosis(timeline, name, history)
    finally:
        PICTURE_NAMES.reset(token)


def _diagnosis(timeline: Timeline, name: str, history: ClusterHistory) -> Diagnosis:
    system = system_of("simulator" if history.simulated else timeline.header.source)
    outcomes = {case: outcome_of(case, system) for case in find_cases(history)}
    writer = _Writer(timeline, name, history, system, outcomes)
    repeated: dict[tuple[object, ...], list[Case]] = {}
    for case in outcomes:
        repeated.setdefault((case.kind, *case.nodes, case.values.get(kinds()[case.kind].each)), []).append(case)
    alike: dict[object, list[list[Case]]] = {}
    for key, cases in repeated.items():
        cases.sort(key=lambda it: it.first.position)  # `find_cases` can put a finished case after a later one.
        headline = fill(kinds()[cases[-1].kind].together, {**cases[-1].values, "nodes": "…"})
        outcome = outcomes[cases[-1]]
        ends = "back" in cases[-1].marks, outcome.works_again, outcome.state is State.NO_SIGN_OF_AN_END
        is_alone = not headline or "other_error" in cases[-1].marks or "other_refusal" in cases[-1].marks
        alike.setdefault(key if is_alone else (headline, *ends), []).append(cases)
    findings = tuple(writer.with_changes(writer.joined(groups), groups[0][-1]) for groups in alike.values())
    findings = tuple(map(writer.with_lost_majority, findings))
    if timeline.header.has_unreliable_times:
        return _with_time_warning(findings, writer)
    findings = _with_name_notes(findings, writer)
    group = _group_note(timeline.header.group, findings)
    if findings:
        # The advice must be complete first: later headlines and steps name the nodes that its first action starts.
        findings = writer.with_third_voter(findings[0]), *findings[1:]
        findings = writer.adviser.completed(findings, writer.missing, writer.unused_voters(), writer.unreached())
        main = writer.with_other_failed_starts(writer.with_other_stop(findings[0]))
        findings = writer.with_nodes_to_start(main), *findings[1:]
        facts = writer.unused_voter_warning(), writer.time_without_leader(findings), writer.side_facts(findings)
        zone = writer.zone([step.event for it in findings for step in it.steps])
        remarks = group, *facts, writer.remarks(), writer.addresses(), writer.owners(), zone
        cut = tr("The files are incomplete or damaged.") if timeline.cut_short else ""
        state, writes = writer.last_state(findings)
        endangers_data = writer.ending["is_split"] or writer.lacks_old_data() or writer.lacks_old_majority(findings)
        can_test = writes == _WRITES_UNKNOWN and not endangers_data and writer.can_test_writes()
        ending = sentences(state, writer.other_trouble(findings))
        is_verdict = writer.has_alarm() or writer.lacks_old_data() or writes == SEEMS_OVER
        nodes = writer.voters | ({*history.files} - history.gone()) if writer.voters else set()
        nodes -= writer.unused_voters().keys()
        waiting = writer.ending["searching"] if findings[0].kind == "new-voter-missing" else []
        urls = ClientUrls(timeline.header.client_urls, nodes, writer.ending["majority"] or waiting, findings)
        write_test = urls.in_text(writer.write_test(findings[0])) if can_test else ""
        findings = tuple(map(urls.in_finding, findings))
        return Diagnosis(
            False, findings[0].headline, findings, sentences(*remarks, cut), writer.surely_missing(),
            ending=sentences(writes, ending) if is_verdict else sentences(ending, writes),
            cannot_write=bool(writer.ending["too_few"] or writer.ending["unreplaced"]) or writer.has_alarm(),
            endangers_data=endangers_data,
            write_test=write_test, write_command=urls.in_text(_WRITE_COMMAND), lacks_leader=writer.lacks_leader(),
            is_over=writer.is_over() and not (endangers_data or _may_be_planned(findings)),
        )  # fmt: skip
    found = writer.without_findings()
    return replace(found, headline=sentences(found.headline, group))


def _may_be_planned(findings: Sequence[Finding]) -> bool:
    """Return whether the main finding can be planned work. Its end doesn't show that the user's trouble is over."""
    return findings[0].kind == "rolling-restart"


def _group_note(group: str, findings: Sequence[Finding]) -> str:
    """Return a sentence that names the Raft group, unless the main finding names this group or is about many groups."""
    if findings and (findings[0].kind == "many-groups" or group in re.findall(r"(?a)[\w.:-]*\w", findings[0].headline)):
        return ""
    return fill(tr('In this answer, "the cluster" means only one Raft group: {group}.'), {"group": group})


def _with_time_warning(findings: tuple[Finding, ...], writer: _Writer) -> Diagnosis:
    """Return a diagnosis that begins with a warning about the times. Leave out the effects: they have durations.

    The only advice is to check the clocks, because the advice for a wrong finding can destroy data.
    """
    warning = tr("raftlab can't trust the times in these files.")
    if not findings:
        found = writer.without_findings()
        return replace(found, healthy=None, headline=sentences(warning, found.headline))
    effect = tr("Some times in the files can be wrong, so this finding can be wrong, too.")
    advice = tuple(filled(it, {}) for it in system_of("etcd-log").advice["clock-difference"])
    findings = tuple(replace(it, effect=effect, do_first=advice) for it in findings)
    first, *rest = _with_name_notes(findings, writer)
    first = replace(first, headline=sentences(warning, first.headline))
    return Diagnosis(False, first.headline, (first, *rest), writer.remarks(), writer.surely_missing())


def _with_name_notes(findings: tuple[Finding, ...], writer: _Writer) -> tuple[Finding, ...]:
    """Explain each name such as "unnamed-1" in the first finding that uses it."""
    found = list(findings)
    for node, name in writer.history.picture_names().items():
        file = node.removeprefix(UNNAMED)
        note = tr("raftlab didn't find a node name in {file}, so it calls this node {name}.", name=name, file=file)
        for place, it in enumerate(found):
            if any(name in text for text in (it.headline, it.effect, *(step.text for step in it.steps))):
                found[place] = replace(it, effect=sentences(it.effect, note))
                break
    return tuple(found)


def diagnose_clusters(timelines: dict[str, Timeline]) -> Diagnosis:
    """Report that the files come from several clusters. `timelines` maps each cluster ID to its trace."""
    kind, system = kinds()["several-clusters"], system_of("etcd-log")
    steps: list[ProofStep] = []
    nodes: set[str] = set()
    for cluster, timeline in timelines.items():
        history = ClusterHistory(timeline, read_signs(timeline, system, ()), simulated=False)
        nodes.update(history.files)
        if sign := history.last("leads") or history.last("follows") or history.last("started"):
            text = fill(kind.steps[sign.name], {**sign.values, "node": sign.node, "cluster": cluster})
            steps.append(_Writer(timeline, cluster, history, system, {}).step(text, sign, sign.at_us))
    steps.sort(key=lambda it: it.at_us)
    actions = tuple(Action(it.text, it.command, it.reason, risk=it.risk) for it in system.advice["several-clusters"])
    values = {"count": len(timelines), "clusters": list(timelines)}
    finding = Finding(
        "several-clusters", fill(kind.headline, values), fill(kind.effect, values), tuple(sorted(nodes)),
        min(it.time_of(0) for it in timelines.values()), max(it.end_us for it in timelines.values()),
        tuple(steps[:MOST_STEPS]), 0, actions,
    )  # fmt: skip
    return Diagnosis(None, finding.headline, (finding,))


def _repeats_start(step: ProofStep, changes: list[Change], kept: list[ProofStep]) -> bool:
    """Return whether a step only says that a node restarts, and a `kept` step for a change describes this start."""
    starts = (it.sign for it in changes if it.sign.name == "setting" and it.sign.at_us in {new.at_us for new in kept})
    return any(
        0 <= step.at_us - it.at_us < SECOND and step.text == fill(tr("{node} restarts."), {"node": it.node})
        for it in starts
    )


def _named_in_effect(case: Case, values: dict[str, Any]) -> tuple[tuple[str, ...], tuple[int, ...]]:
    """Return the times that the effect of this case names, and its lengths of time without a leader."""
    keys = shown_keys(kinds()[case.kind].effect, values) | shown_keys(_ALONE, values)
    if case.kind in _OTHER_LENGTH:
        keys.discard("length")
    times = sorted(values[key] for key in keys if key.rpartition(".")[2] in ("time", "end"))
    return tuple(times), tuple(values[f"{key}_us"] for key in _LEADERLESS if key in keys)


def _earlier_restarts(cases: list[Case]) -> str:
    """Return a sentence that names the nodes which restart just before their trouble. A failed start doesn't count."""
    ran = (it for it in cases if "ends" not in it.marks or "start" in kinds()[it.kind].steps)
    nodes = sorted(it.node for it in ran if "start" in it.marks)
    return fill(tr("On {nodes}, the files show the trouble soon after a restart."), {"nodes": nodes})


def _peer_confirms_its_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the peer itself logs the cluster ID that `sign` reports for its address, at about that time."""
    if not (sign.peer and (cluster := sign.values.get("other_cluster"))):
        return False
    lines = history.all("line", sign.peer, sign.at_us - SECOND, sign.at_us + SECOND)
    return any(it.values.get("own_cluster") == cluster for it in lines)


def _headline(choices: Sentences, values: dict[str, Any]) -> str:
    """Return a headline without the backslashes that JSON puts before quotes. A step quotes the line exactly."""
    return fill(choices, values).replace('\\"', '"')


def _times(count: int) -> str:
    return tr_count("once", "{count:,} times", count) if count else ""


class _Writer:
    """Writes the sentences of the diagnosis for one trace."""

    def __init__(
        self, timeline: Timeline, name: str, history: ClusterHistory, system: System, outcomes: dict[Case, CaseOutcome]
    ) -> None:
        self.timeline, self.name, self.history, self.outcomes = timeline, name, history, outcomes
        self.is_live = timeline.header.source == LIVE_ETCD
        leader = history.last("new-leader")
        voters = [] if history.simulated else history.voters(leader.node if leader else "")
        self.voters = set(voters)
        # A node that fails to join never logs the ID that the leader added. So don't report this ID as missing.
        unused = {case.values.get("unused_id") for case in outcomes}
        self.missing = [node for node in voters if node not in history.files and node not in unused]
        region = timeline.header.group if "raft-rs" in timeline.header.source else ""
        self.ending: dict[str, Any] = state_at_the_end(history) | {"region": region, "group": timeline.header.group}
        self.old_etcd = _OLD_ETCD if self._is_before_3_4() else ""
        self.adviser = Adviser(
            history, system, self.voters, self.ending, outcomes, plain_clients=timeline.header.plain_clients,
            old_etcd=self.old_etcd,
        )  # fmt: skip
        self.repeats: set[int] = set()  # The steps at these positions only say how often a fatal error was logged.

    def joined(self, groups: list[list[Case]]) -> Finding:
        """Return one finding for several nodes that have the same trouble. Each group has the cases of one node."""
        together = {cases[-1].node for cases in groups}
        found = [self.finding(cases, together) for cases in groups]
        first, nodes = found[0], sorted({node for it in found for node in it.nodes})
        if len(found) == 1 or len(nodes) == 1:
            return first
        steps = [step for it in found for step in it.steps if step.event == it.main]
        steps.sort(key=lambda it: (it.at_us, it.event))
        values = {**groups[0][-1].values, "nodes": nodes, "node": groups[0][-1].node}
        effect = self._when_shown([case.first.at_us for cases in groups for case in cases], repeats=True)
        if effect and first.kind == "not-listening":  # Its headline names two things, so "this trouble" is unclear.
            effect = tr("Several connections fail, for example at {time}.", time=steps[0].when)
        lasts = [cases[-1] for cases in groups]
        if all(it.values.get("opens") for it in lasts):
            effect = sentences(effect, tr("These nodes opened connections themselves, so some messages could pass."))
        effect = sentences(effect, _earlier_restarts(lasts), self._writes_stop(lasts), self._how_all_ended(lasts))
        return replace(
            first, headline=_headline(kinds()[first.kind].together, values), effect=effect,
            nodes=tuple(nodes), from_us=min(it.from_us for it in found), to_us=max(it.to_us for it in found),
            steps=tuple(steps[:MOST_STEPS]), main=steps[0].event, last_when=steps[-1].when,
            do_first=for_all_nodes(first, nodes, groups[0][-1].node), named_times=(), leaderless_us=(),
            cases_us=tuple(pair for it in found for pair in it.cases_us),
        )  # fmt: skip

    def finding(self, cases: list[Case], together: Collection[str]) -> Finding:
        """Return one finding for trouble that can repeat. Describe the last case if it hasn't ended.

        Otherwise prefer a case in which the leader changed, and then the longest case.
        The nodes in `together` will share this finding.
        """
        ended = [it for it in cases if "back" in it.marks or self.outcomes[it].works_again]
        possible = [cases[-1]] if ended and cases[-1] not in ended else cases
        if self.outcomes[cases[-1]].works_again:
            possible = ended
        case = max(possible, key=lambda it: ("new_leader" in it.marks, it.end_us - it.start_us))
        kind, values = kinds()[case.kind], self._values(case)
        if case.kind in ("wiped", "files-gone", "already-bootstrapped"):  # Their first action looks for the data.
            values["misplaced"] = [it for it in values["misplaced"] if it not in together]
        steps: dict[int, ProofStep] = {}
        for mark, choices in kind.steps.items():
            sign = case.marks.get(mark.removesuffix("_begins"))
            if sign and len(steps) < MOST_STEPS and (text := fill(choices, values)):
                at_us = sign.start_us if mark.endswith("_begins") else sign.at_us
                steps.setdefault(sign.position, self.step(text, sign, at_us))
        if case.last is not case.first and case.last.values.get("fatal"):
            self.repeats.add(case.last.position)
        ranked = list(steps.values())
        if sign := case.warning():
            text = fill(tr("{node} logs this message: `{text}`."), {**sign.values, "node": sign.node})
            ranked.insert(1, self.step(text, sign, sign.at_us))
        starts = {it.node: it.start_us for it in reversed(case.signs)} if len(case.nodes) > 1 else {}
        repeats = case.last.at_us > case.first.at_us + SECOND
        effect = fill(kind.effect, values) or self._when_shown([case.start_us, *starts.values()], repeats=repeats)
        effect = sentences(effect, fill(_MAJORITY, values | {"both": values["size"] == 2}))
        effect = sentences(effect, fill(_ALONE, values))
        effect = sentences(effect, fill(_QUIET, values))
        named_times, leaderless_us = _named_in_effect(case, values)
        if len(cases) > 1:
            again = tr("This kind of trouble happened at least {count:,} times.")
            is_late = kind.sign in ("higher-term", "new-leader")
            first_us = min(it.first.at_us if is_late else it.start_us for it in cases)
            first = tr("The first time was at {time}.")
            if case.kind == "leader-lost":  # The trouble began at an unknown time before the election.
                first = "" if self._time(first_us) in named_times else tr("The first such election was at {time}.")
            effect = sentences(effect, again.format(count=len(cases)), first.format(time=self._time(first_us)))
        # A restart has not ended the trouble if a later case follows.
        last = case if case in ended else cases[-1]
        effect = sentences(effect, self._writes_stop([case]), self._how_it_ended(last))
        actions = self.adviser.actions(case, values)
        if "other_refusal" in last.marks and not self.outcomes[last].works_again:
            actions = (Action(fill(tr("Look at the later error of {node}'s certificate instead."), values), "", ""),)
        return Finding(
            case.kind, _headline(kind.headline, values), effect, tuple(case.nodes), case.start_us, case.end_us,
            tuple(ranked), next((it.event for it in ranked), case.first.position),
            actions, can_be_earlier="unseen" in case.values or case.kind == "paused-voter",
            named_times=named_times, leaderless_us=leaderless_us, last_when=self._last_when(case, values, ranked),
            cases_us=tuple((it.start_us, it.end_us) for it in cases),
        )  # fmt: skip

    def _last_when(self, case: Case, values: dict[str, Any], steps: list[ProofStep]) -> str:
        """Return when the last node of the headline gets the trouble, if this is after the main step. Or return ""."""
        if shown_keys(kinds()[case.kind].headline, values).isdisjoint(("nodes", "how_many", "size")):
            return ""
        signs = *case.signs, case.marks.get("last_node", case.first)
        firsts_us = {it.node: it.at_us for it in reversed(signs) if it.node in case.nodes}
        last_us = max(firsts_us.values(), default=0)
        return self._time(last_us) if len(firsts_us) > 1 and steps and last_us > steps[0].at_us else ""

    def _how_it_ended(self, case: Case) -> str:
        """Return sentences that say if the trouble of one case has ended."""
        if "back" in case.marks:
            return ""  # A step or the effect already says it.
        if other := case.marks.get("other_error"):
            text = tr("At {time}, a later start of {node} fails with another error.")
            return fill(text, {"time": self._time(other.at_us), "node": other.node})
        if (other := case.marks.get("other_refusal")) and not self.outcomes[case].works_again:
            text = tr("This error has ended. At {time}, {node}'s certificate is refused for another reason.")
            return fill(text, {"time": self._time(other.at_us), "node": case.node})
        return self._proven_end([case]) if self.outcomes[case].works_again else self._how_all_ended([case])

    def _how_all_ended(self, cases: list[Case]) -> str:
        """Return sentences about the later starts and the end of the trouble. All cases have ended alike."""
        outcomes = [self.outcomes[it] for it in cases]
        starts = [start for it in cases if (start := later_start(it, self.outcomes[it]))]
        if not starts and not outcomes[-1].works_again:
            return self._no_end(cases) if outcomes[-1].state is State.NO_SIGN_OF_AN_END else ""
        last = max(starts, key=lambda it: it.at_us, default=None)
        nodes = {it.node for it in starts}.union(*(it.nodes for it in outcomes if not it.works_again))
        later = self._later_starts(last, nodes) if last else ""
        if outcomes[-1].works_again:
            return sentences(later, self._proven_end(cases))
        return sentences(later, self._removal(cases[-1], starts[-1]), "" if self._has_all_ended() else _END_UNKNOWN)

    def _no_end(self, cases: list[Case]) -> str:
        """Say that the trouble goes on. If its nodes are down, name them, because the other nodes can still work."""
        nodes = sorted({node for it in cases for node in it.nodes})
        if nodes and set(nodes) <= set(self.ending["down"]):
            return fill(tr("raftlab found no sign that {nodes} <nodes:works|work> again."), {"nodes": nodes})
        return _NO_END

    def _proven_end(self, cases: list[Case]) -> str:
        """Return a sentence that says when the nodes of these cases work again."""
        outcomes = [self.outcomes[it] for it in cases]
        time = self._time(max(it.sign.at_us for it in outcomes if it.sign))
        text = tr("At {time}, {nodes} <nodes:works|work> with other nodes again.")
        if cases[-1].first.name == "search":  # This node only noticed the trouble.
            text = tr("At {time}, the cluster has a leader again.")
        return fill(text, {"time": time, "nodes": sorted({node for it in outcomes for node in it.nodes})})

    def _later_starts(self, last: Sign, nodes: Collection[str]) -> str:
        one = tr("Later, at {time}, {node} starts again.")
        if last.values.get("restored"):
            one = tr("Later, at {time}, {node} starts from a restored snapshot.")
        several = tr("Later, {nodes} start again. The last start is at {time}.")
        values = {"node": last.node, "nodes": sorted(nodes), "time": self._time(last.at_us)}
        return fill(several if len(nodes) > 1 else one, values)

    def _removal(self, case: Case, start: Sign) -> str:
        """Return a sentence if the node that forced a new cluster is removed after this start of another node."""
        removal = self.history.first("removed", case.node, start.at_us) if case.kind == "forced-new-cluster" else None
        voters = self.history.voters(start.node)
        if not (removal and start.node in voters and case.node not in voters):
            return ""
        text = tr("At {time}, somebody removes {removed} from {node}'s cluster.")
        return fill(text, {"node": start.node, "removed": case.node, "time": self._time(removal.at_us)})

    def _when_shown(self, times_us: list[int], *, repeats: bool) -> str:
        """Return a sentence with the earliest time. With `repeats`, the files also show the trouble later."""
        if self.timeline.header.unit == "step":
            return ""
        often, once = (
            tr("The files show this trouble several times, for example at {time}."),
            tr("The files show this trouble at {time}."),
        )
        return fill(often if repeats else once, {"time": self._time(min(times_us))})

    def with_changes(self, finding: Finding, last: Case) -> Finding:
        """Add recent changes, such as a new flag, to the steps of a finding. Then sort the steps by time.

        The given steps must be sorted by importance, because only `MOST_STEPS` of them stay. If a change could be the
        cause, and the `last` case has not ended, the advice is to check this change.
        """
        main_us = self.timeline.time_of(finding.main)
        changes = changes_before(self.history, finding.from_us, main_us + MOMENT) if self.history.is_etcd else []
        changes = [it for it in changes if not is_correction(self.history, it) and not self._is_foreign(it, finding)]
        # These findings have steps that already name the cause.
        if finding.kind in ("short-timeout", "rare-heartbeats") or "long_timeout" in last.marks:
            changes = []
        if finding.kind == "already-running" and "stop" not in last.marks:  # A second process is no restart.
            changes = [it for it in changes if it.node != last.node]
        if finding.kind in ("overloaded", "heartbeat-late", "killed", "all-ended", "stopped"):
            # Only the node's own changes matter.
            changes = [it for it in changes if it.values.get("node") in finding.nodes]
        if finding.kind in ("updated-address", "unused-address", "other-address"):
            changes = [it for it in changes if it.node in ("", *finding.nodes)]
        if finding.kind == "killed" and finding.can_be_earlier:
            # After the node's last line, a membership change can be the repair. But a step looks like a cause.
            alive = self.history.last("line", finding.nodes[0], end_us=finding.from_us - MOMENT)
            changes = [it for it in changes if it.sign.name != "voters" or (alive and it.sign.at_us <= alive.at_us)]
        if "ends" in last.marks and finding.kind not in ("wrong-flags", "no-memory", "disk-error"):
            changes = [it for it in changes if it.values.get("flag") not in _CLEANUP_FLAGS]
        if finding.kind == "wrong-flags" or last.first.name == "down":
            changes = [it for it in changes if not it.is_new_flag or it.sign.node in finding.nodes]
        if earlier := last.marks.get("earlier"):  # The finding for the earlier certificate error shows these changes.
            changes = [it for it in changes if it.node != last.node or it.sign.at_us > earlier.at_us]
        changes.sort(key=lambda it: it.node not in finding.nodes)
        steps = [self._change_step(it, finding) for it in changes[:MOST_STEPS]]
        # If the case has found the wrong address, its own advice says how to undo this change.
        if not self.outcomes[last].works_again and not (
            last.values.get("new_address") or "other_refusal" in last.marks
        ):
            finding = self.adviser.with_change_check(finding, changes, main_us, self._time)
        # Every node logs a membership change, so the finding can already have this step from another file.
        events = {it.event for it in finding.steps}
        told = [it.at_us for name in _COMMAND_SIGNS for it in self.history.all(name) if it.position in events]
        new = [it for it in steps if all(abs(it.at_us - at_us) > MOMENT for at_us in told)]
        kept = [*new[:1], *finding.steps, *new[1:]]
        kept = sorted(kept, key=lambda it: it.event in self.repeats)[:MOST_STEPS]
        kept = [it for it in kept if it.event == finding.main or not _repeats_start(it, changes, new[:1])]
        return replace(finding, steps=tuple(sorted(kept, key=lambda it: (it.at_us, it.event))))

    def _change_step(self, change: Change, finding: Finding) -> ProofStep:
        """Return the step for a change. If the headline doesn't name the changed node, add a sentence of doubt."""
        text = fill(change.text, change.values)
        if self._is_about_another_node(change, finding):
            text = sentences(text, tr("raftlab can't tell whether this change matters."))
        return self.step(text, change.sign, change.sign.at_us)

    def _is_about_another_node(self, change: Change, finding: Finding) -> bool:
        named = {*finding.nodes, *re.findall(r"(?a)[\w.+-]*[\w+]", finding.headline)}
        named |= {it for it in self.history.files if it.endswith("+") and node_words(it) in finding.headline}
        # A node without a log file can be the node with the trouble, under a new ID.
        return bool(finding.nodes) and change.node in {*self.history.files} - named

    def _is_foreign(self, change: Change, finding: Finding) -> bool:
        """Return whether the change belongs to another finding: its node has trouble of its own after the change.

        A restart that is over doesn't count, because each new setting needs one.
        """
        cases = (it for it in self.outcomes if change.node in it.nodes and it.end_us >= change.sign.at_us)
        return self._is_about_another_node(change, finding) and any(
            it.first.name != "down" or "back" not in it.marks for it in cases
        )

    def _loss(self, kind: str, from_us: int, to_us: int) -> Sign | None:
        """Return the event in which the leader loses its majority during trouble with certificates, or None."""
        searches = self.history.all("search", "", from_us, to_us) if kind in REFUSALS else ()
        losses = (it for it in searches if "gave_up" in it.marks and self.history.too_few_follow(it))
        return next((it.marks["gave_up"] for it in losses), None)

    def _writes_stop(self, cases: list[Case]) -> str:
        sign = self._loss(cases[0].kind, min(it.start_us for it in cases), max(it.end_us for it in cases))
        text = tr("At {time}, leader {node} had no majority, so nobody could write.")
        return fill(text, {"time": self._time(sign.at_us), "node": sign.node}) if sign else ""

    def with_lost_majority(self, finding: Finding) -> Finding:
        """If the cluster lost its majority during trouble with certificates, add this loss, stops and restarts."""
        if not (sign := self._loss(finding.kind, finding.from_us, finding.to_us)):
            return finding
        words = kinds()["new-voter-missing"].steps
        steps = [it for it in finding.steps if it.event == finding.main]
        steps.append(self.step(fill(words["gave_up"], {"node": sign.node}), sign, sign.at_us))
        for down in reversed(self.history.all("down", end_us=sign.at_us)):
            if (back := down.marks.get("back")) and finding.from_us - OLD_NEWS <= back.at_us <= finding.to_us:
                steps.append(self.step(fill(words["restarted"], {"restarted": back.node}), back, back.at_us))
            elif down.values["is_signal"] and down.end_us >= sign.at_us:
                steps.append(self.step(fill(words["stopped"], {"stopped": down.node}), down, down.at_us))
        steps += (it for it in finding.steps if all(it.event != new.event for new in steps))
        kept = sorted(steps[:MOST_STEPS], key=lambda it: (it.at_us, it.event))
        return replace(finding, steps=tuple(kept))

    def with_other_stop(self, main: Finding) -> Finding:
        """If nobody can write, and the first action starts another node, add a step for the stop of this node."""
        nodes = (node for it in main.do_first[:1] for node in it.starts if node not in main.nodes)
        stops = (it for node in nodes if node in self.ending["down"] and (it := self.history.last("down", node)))
        stop = max(stops, key=lambda it: it.at_us, default=None)
        kept = [it for it in main.steps if len(main.steps) < MOST_STEPS or it.event not in self.repeats]
        if not (stop and self.ending["too_few"]) or len(kept) >= MOST_STEPS:
            return main
        values = {"stop": stop.node, **{f"stop.{key}": value for key, value in stop.values.items()}}
        step = self.step(fill(kinds()["majority-lost"].steps["stop"], values), stop, stop.at_us)
        if any(it.event == step.event for it in main.steps):
            return main
        return replace(main, steps=tuple(sorted((*kept, step), key=lambda it: (it.at_us, it.event))))

    def with_other_failed_starts(self, main: Finding) -> Finding:
        """If nobody can write, also name the other voters that fail to start in the headline."""
        cases = (it for it in self.outcomes if it.node in self.voters and it.node in self.ending["down"])
        failed = [it for it in cases if stays_down(it) and ("attempt" in it.marks or it.kind in _ONLY_AT_A_START)]
        also_fails = any(it.kind == main.kind and it.node in main.nodes for it in failed)
        if not (self.ending["too_many_down"] and (also_fails or {*main.nodes} & {*self.ending["down"]})):
            return main
        text = tr("{nodes} also failed to start.") if also_fails else tr("{nodes} failed to start.")
        others = {"nodes": sorted({it.node for it in failed} - {*main.nodes})}
        untold = [node for node in others["nodes"] if all(node not in it.text for it in main.do_first)]
        if advice := fill(tr("Also repair {nodes}. That advice is under “Also found”."), {"nodes": untold}):
            main = replace(main, do_first=(*main.do_first, Action(advice)))
        return replace(main, headline=sentences(main.headline, fill(text, others)))

    def with_nodes_to_start(self, main: Finding) -> Finding:
        """If the first action starts a node that the headline doesn't name, add that this node is down."""
        if not (self._shows_majority() or self.ending["too_many_down"]):
            return main
        in_headline = {*re.findall(r"(?a)[\w.+-]*[\w+]", main.headline)}
        named = {*main.nodes, *in_headline}
        down = [node for it in main.do_first[:1] for node in it.starts + it.repair_first if node in self.ending["down"]]
        values = {"down": sorted({*down} - named), "has_node": bool(in_headline & self.voters)}
        return replace(main, headline=sentences(main.headline, fill(_OTHERS_DOWN, values)))

    def unused_voters(self) -> dict[str, str]:
        """Return each added voter that has never answered, with its first URL or ""."""
        missing = (it for it in self.surely_missing() if it in self.ending["unreached"] and is_etcd_id(it))
        return {it: self.timeline.header.peer_urls.get(it, "") for it in missing if never_answered(self.history, it)}

    def unreached(self) -> list[str]:
        """Return the voters without log lines to which connections fail. Leave out those of `unused_voters`."""
        unused = self.unused_voters()
        return [it for it in self.surely_missing() if it in self.ending["unreached"] and it not in unused]

    def unused_voter_warning(self) -> str:
        """Return a warning if an added voter has never answered, and so the cluster needs every other node."""
        ending, unused = self.ending, list(self.unused_voters())
        others_run = ending["leader"] and ending["enough"] and not (ending["down"] or ending["shutdown"])
        if not (others_run and len(unused) == 1 and ending["unreached"] == unused and self._needs_the_rest(unused[0])):
            return ""
        text = tr("{node} is still a voter, but no connection to it works. If one more node fails, nobody can write.")
        return fill(text, {"node": unused[0]})

    def _lasting_disconnection(self) -> Sign | None:
        """Return the first lost connection to a voter without log lines, if no new connection follows."""
        history = self.history
        connected_us = {it.peer: it.at_us for it in history.all("connected")}
        peers = set(self.missing) - {it.peer for it in history.all("connection-broke")}  # Another remark names them.
        losses = (it for it in history.all("disconnected", end_us=history.end_us - OLD_NEWS) if it.peer in peers)
        return next((it for it in losses if it.at_us > connected_us.get(it.peer, 0)), None)

    def without_findings(self) -> Diagnosis:
        """Return the diagnosis if no trouble was found.

        It says "healthy" only if the files show a leader at the end.
        """
        history = self.history
        leader = None if self.ending["no_leader"] else history.last("new-leader")
        searches = history.all("search", start_us=leader.at_us) if leader else []
        healthy, transfers = None, self._transfers()
        if not leader or any("back" not in it.marks and not history.first("removed", it.node) for it in searches):
            said = [tr("raftlab can't tell whether the cluster is healthy: it found no leader at the end.")]
            if error := history.last("error"):
                said.append(fill(tr("{node} logs this message: `{text}`."), {"node": error.node, **error.values}))
            if not history.simulated and not self.is_live:
                said.append(tr("Collect the log files of all nodes. The files must begin before the last election."))
        elif error := history.last("error", start_us=leader.at_us):
            values = {"node": error.node, **error.values}
            said = [
                fill(
                    tr("raftlab can't tell whether the cluster is healthy. {node} logs this message: `{text}`."), values
                )
            ]
        elif gap := self._lasting_disconnection():
            text = tr(
                "{node} lost its connection to {peer} at {time}, and the files show no new one. "
                "Check whether {peer} is running, and read its log file."
            )
            said = [fill(text, {"node": gap.node, "peer": gap.peer, "time": self._time(gap.at_us)})]
        elif self.timeline.cut_short:
            said = [tr("raftlab can't tell whether the cluster is healthy: the files are incomplete or damaged.")]
        else:
            healthy = None if self.missing or (len(history.files) == 1 and not history.voters()) else True
            sure = tr("Nothing went wrong.") if history.simulated else _NO_TROUBLE
            sure = tr("Apart from that, raftlab found no trouble in these files.") if transfers else sure
            unsure = tr("raftlab found no trouble, but it doesn't know the state of every node.")
            said = [sure if healthy else unsure]
            is_lost = any(it.peer == leader.node for it in history.all("connection-broke", start_us=leader.at_us))
            leads = tr("{node} leads term {term}."), tr("{node} leads.")
            words = LAST_LEADER if is_lost or history.shutdown or leader.node not in history.files else leads
            said.append(fill(words, {**leader.values, "node": leader.node, "leader": leader.node, "enough": True}))
        said.insert(0 if healthy else len(said), transfers)
        removed = sorted({it.node for it in history.all("removed") + history.all("removed-still-running")})
        said.append(fill(tr("Somebody removed {nodes}."), {"nodes": removed}))
        restarted = sorted({it.node for it in history.all("started") if it.values.get("term")})
        said.append(fill(tr("raftlab can't tell why {nodes} restarted."), {"nodes": restarted}))
        if broke := history.last("connection-broke"):
            check = tr("If you didn't stop {nodes}, check whether <nodes:it still runs|they still run>.")
            loss, lost = self._lost_connections(broke)
            gone = [
                peer
                for peer, at_us in lost.items()
                if not (history.shutdown or peer in removed or history.first("line", peer, at_us + MOMENT))
                and all(it.peer != peer for it in history.all("connected", start_us=at_us))
            ]
            said += [loss, fill(check, {"nodes": sorted(gone)})]
        said += [self._last_stop() or self._last_line(), self.remarks()]
        if healthy and not history.simulated:
            said += [_UNSEEN_TROUBLE, self.old_etcd, _TEST_REQUEST if history.is_etcd else ""]
        return Diagnosis(healthy, sentences(*said), missing=self.surely_missing())

    def _last_line(self) -> str:
        """Return sentences that say when the files end."""
        stamped = (at for at in reversed(range(len(self.timeline))) if (it := self.timeline.origin(at)) and it.stamp)
        if self.history.simulated or self.is_live or (last := next(stamped, None)) is None:
            return ""
        text = tr("The last log line that raftlab uses is from {time}. raftlab can't tell what happened later.")
        return sentences(fill(text, {"time": self._time(self.timeline.time_of(last))}), self.zone([last]))

    def _is_before_3_4(self) -> bool:
        """Return whether the files come from an etcd before 3.4. Without a logged version, the time stamps decide."""
        history = self.history
        if versions := [it.values["value"] for it in history.all("setting") if it.values["flag"] == "etcd-version"]:
            return bool(re.match(r"3\.[0-3]\.", versions[-1]))
        sign = history.last("follower") or history.last("election") or history.last("follows")
        origin = self.timeline.origin(sign.position) if sign and history.is_etcd else None
        return bool(origin and _OLD_RAFT_STAMP.fullmatch(origin.stamp))

    def lacks_leader(self) -> bool:
        """Return whether nodes find no leader at the end, while the files show no leader or only a silent one."""
        is_lost = self.ending["searching"] or self.ending["all_lost"]
        return bool(is_lost and (self.ending["no_leader"] or self.ending["early"])) and not self.history.shutdown

    def has_alarm(self) -> bool:
        """Return whether an alarm of etcd stops all writes at the end of the files."""
        lasts = {it.kind: it for it in self.outcomes if it.kind in _ALARMS}
        return any("back" not in it.marks and not self.outcomes[it].works_again for it in lasts.values())

    def lacks_old_data(self) -> bool:
        """Return whether a majority formed an empty cluster, and the files show no attempt to repair this."""
        cases = (it for it in self.outcomes if it.kind == "empty-majority")
        last = max(cases, key=lambda it: it.start_us, default=None)
        return last is not None and self.outcomes[last].state is State.NO_SIGN_OF_AN_END

    def lacks_old_majority(self, findings: Sequence[Finding]) -> bool:
        """Return whether a majority of the old voters was forced out of the cluster, and is still down."""
        stopped = set(stopped_by_removal(self.history))
        starts_us = [it.from_us for it in findings if it.kind in _FORCED_OUT]
        old = (self.history.voters(node, at_us - 1) for node in stopped for at_us in starts_us)
        return any(is_majority(stopped, voters) for voters in old)

    def _left_behind(self) -> list[str]:
        """Return the nodes that the last leader has forced out, if it still runs as the only voter."""
        history, leader = self.history, self.ending["leader"]
        forced = history.last("forced-new-cluster", leader) if leader and not history.shutdown else None
        if not forced or history.voters(leader) != [leader]:
            return []
        told = [it for it in stopped_by_removal(history) if history.first("removed-still-running", it, forced.at_us)]
        return sorted({*told, *down_when_forced_out(history)}) if told else []

    def _seems_over(self) -> bool:
        """Return whether all voters follow one leader at the end, and the files show the end of each trouble."""
        return self.ending["all_follow"] and self._has_all_ended()

    def is_over(self) -> bool:
        """Return whether each trouble has ended, a majority follows a leader, and no node is known to fail."""
        ending = self.ending
        fails = ending["down"] or ending["searching"] or ending["unreached"] or self._reserve_warning()
        return bool(ending["has_majority"] or ending["just_cut"]) and not fails and self._has_all_ended()

    def write_test(self, main: Finding) -> str:
        """Return how to test writes. Explain the placeholder only if the advice doesn't."""
        is_explained = any(RUNNING_NODE in it.reason for it in main.do_first)
        return sentences(self.old_etcd, _WRITE_TEST, "" if is_explained else RUNNING_NODE)

    def _has_all_ended(self) -> bool:
        lasts = {(it.kind, *it.nodes): it for it in self.outcomes}.values()
        # The cluster can have a leader again and still have such trouble.
        can_last = any(
            kinds()[it.kind].until == "unknown" or it.kind in ("many-elections", "late-answers") for it in lasts
        )
        # A node that returns disturbs the cluster only until the next election.
        rest = (it for it in lasts if not (it.values.get("away") and "new_leader" in it.marks))
        return not can_last and all(map(self._has_ended, rest))

    def _has_ended(self, case: Case) -> bool:
        if case.kind == "restored" and self.ending["all_restored"] and self.ending["all_follow"]:
            # This restore is the repair of an earlier, incomplete restore.
            return any(it.kind == "restore-mistake" and "restored_too" in it.marks for it in self.outcomes)
        if case.kind in _SERIES and self.history.end_us - case.last.at_us < case.last.at_us - case.first.at_us:
            return False  # The files end too soon to show that the series has stopped.
        if case.kind == "unreachable" and case.node in self.history.gone():
            return True
        continues = case.kind == "paused" or (case.kind == "paused-follower" and "wakes" in case.marks)
        return continues or "back" in case.marks or self.outcomes[case].works_again

    def _has_ending(self, main: Finding) -> bool:
        return not self.history.simulated and main.kind != "many-groups"  # Many groups have no single leader.

    def last_state(self, findings: Sequence[Finding]) -> tuple[str, str]:
        """Return two texts about the end of the files: which nodes lead or are down, and whether writes work."""
        if not self._has_ending(findings[0]):
            return "", ""
        ending, writes = self.ending, ""
        if ending["enough"] and any(it.kind in _FORCED_OUT for it in findings):
            down = {*ending["down"], *stopped_by_removal(self.history), *down_when_forced_out(self.history)}
            ending = ending | {"down": sorted(down)}
        if ending["enough"] and self.has_alarm():
            writes = tr("Nobody can write, because an alarm is on.")
        elif self.lacks_old_data():
            writes = tr("The cluster still seems to lack its old data.")
        elif gone := self._left_behind():
            writes = fill(_WRITES_ALONE, {"leader": ending["leader"], "gone": gone})
        elif ending["has_majority"] and self._seems_over() and not _may_be_planned(findings):
            writes = SEEMS_OVER
        elif ending["shutdown"] and ending["leader"] and self._seems_over():
            writes = tr("The trouble seems to have ended before the shutdown.")
        elif (
            ending["enough"] and not ending["shutdown"] and any(map(ending.get, ("leader", "doubtful_leader", "down")))
        ):
            can_run = self.missing or not {*self.history.files} <= {*self.ending["down"]}
            writes = _WRITES_UNKNOWN if can_run and not ending["unreplaced"] else ""
        lists = (it.values for it in self.history.all("voters"))
        listed = {original_name(node) for it in lists for node in (*it["voters"], *it.get("learners", ()))}
        if ending["leader"] in listed:  # Leave out the nodes that have never joined.
            ending = ending | {"down": [it for it in ending["down"] if original_name(it) in listed]}
        if self._shows_majority():
            ending = ending | {"time": self._time(self.history.end_us)}
            leads, *rest = (fill(it, ending) for it in (LEADS, *OUTSIDE, COPY_COUNTS, ALL_RESTORED))
            rest += fill(UNREACHED, {"unreached": self.unreached()}), self._reserve_warning()
            rest.append(fill(_STUCK, {"stuck": self._stuck()}) or self._quiet_majority())
            leader = "" if self.has_alarm() else sentences(leads, self._later_win(findings[0]))
            return sentences(leader, *rest), writes
        # Always mention separate clusters, even if the first sentence is about something else.
        doubtful = DOUBTFUL if ending["enough"] and not (ending["is_split"] or ending["shutdown"]) else ""
        state = sentences(*dict.fromkeys(fill(it, ending) for it in (SENTENCES, SPLIT, doubtful)))
        changes = leader_changes_in_shutdown(self.history)
        if alone := self.restored_alone():
            last_us, away = self.history.last_us, {*self.ending["down"], *self.history.gone()}
            early = [it for it in self.history.files if it not in away and last_us[it] < last_us[ending["leader"]]]
            return sentences(state, alone, self._later_win(findings[0]), self._ends_early(early)), writes
        leader = fill(LAST_LEADER, ending | {"is_first": not state, "changes": changes})
        is_open = writes == _WRITES_UNKNOWN and not ending["has_majority"] and len(self.voters) != 1
        doubt = fill(NO_PROOF, ending) if is_open else ""
        warning = self._reserve_warning() if ending["half_cut"] else ""
        doubt = doubt and sentences(doubt, warning, self._ends_early(ending["early"]))
        return sentences(state, leader, leader and self._later_win(findings[0]), doubt), writes

    def _quiet_majority(self) -> str:
        """Say why a leader seems to lead, although its last line is long before the end of the files."""
        last_us = self.history.last_us.get(self.ending["leader"], self.history.end_us)
        text = tr("{leader} logs nothing about its role after {time}. That is normal for a leader that keeps leading.")
        is_quiet = last_us + 3 * OLD_NEWS < self.history.end_us and not (self.has_alarm() or self.lacks_old_data())
        return fill(text, self.ending | {"time": self._time(last_us)}) if is_quiet else ""

    def _stuck(self) -> list[str]:
        """Return the running nodes that perhaps serve no clients, although they follow the leader."""
        history = self.history
        firsts = [it for it in self.outcomes if it.kind == "first-request-fails"]
        firsts += (it for it in self.outcomes if it.kind == "already-running" and "ends" not in it.marks)
        timed_out = {it.node for it in firsts if not history.first("started", it.node, it.first.at_us + 1)}
        still_slow = {it.node for it in self.outcomes if "still_slow" in it.marks}
        return sorted((timed_out | still_slow) - {*self.ending["down"]})

    def can_test_writes(self) -> bool:
        """Return whether one test write reaches the right cluster, and shows that the clients' writes work."""
        is_refused = any(it.kind in _REFUSED_CLIENTS for it in self.outcomes)
        if any(it.kind in MIXED_IDS and not self._has_ended(it) for it in self.outcomes):
            return False  # If two processes confirm entries with one ID, a write can crash one of them.
        return self.history.is_etcd and not (is_refused or self._stuck() or self.restored_alone())

    def _ends_early(self, nodes: list[str]) -> str:
        last_us = max((self.history.last_us[it] for it in nodes), default=0)
        return fill(ENDS_EARLY, {"early": nodes, "time": self._time(last_us)})

    def _shows_majority(self) -> bool:
        """Return whether the ending says that a leader seems to lead a majority."""
        return bool(self.ending["has_majority"] or self.ending["just_cut"]) and not self.ending["replaced"]

    def _needed_voters(self) -> set[str] | None:
        """Return the voters that still work, if the cluster needs each of them. Otherwise return None."""
        up = self.voters.difference(self.ending["down"], (it.node for it in self.outcomes if self._is_shut_out(it)))
        return None if self.adviser.has_reserve(up) or self._has_learners() or self.has_alarm() else up

    def _two_remain(self) -> bool:
        """Return whether removals have left only 2 voters, and both work."""
        return len(self.voters) == 2 and self._needed_voters() == self.voters and bool(self.history.gone())

    def _reserve_warning(self) -> str:
        """Return a warning if the cluster has lost voters, and now needs every voter that still works."""
        if self._two_remain():
            return fill(_TWO_REMAIN, {"voters": sorted(self.voters)})
        return "" if self._needed_voters() in (None, self.voters) else NO_SPARE_NODE

    def with_third_voter(self, main: Finding) -> Finding:
        """If the ending warns that only 2 voters remain, add the advice to add a voter."""
        is_needed = self._has_ending(main) and self._shows_majority() and self._two_remain()
        return self.adviser.with_third_voter(main) if is_needed else main

    def _is_shut_out(self, case: Case) -> bool:
        """Return whether the node still has no leader, and no other voter accepts its connections."""
        by_all = case.kind in ("plain-http", "certificate-expired") or self.voters <= {case.node, *case.others}
        goes_on = self.outcomes[case].state is State.NO_SIGN_OF_AN_END
        return by_all and goes_on and case.node in self.ending["searching"]

    def restored_alone(self) -> str:
        """Return a sentence if a restore has made the last leader a cluster of its own."""
        history, leader = self.history, self.ending["leader"]
        start = history.last("started", leader) if leader and not history.shutdown else None
        if not (start and start.values.get("restored")) or history.voters(leader) != [leader]:
            return ""
        if len(history.voters(leader, start.at_us - SECOND // 10)) < 2:
            return ""
        alone = tr("{leader} started from a restored snapshot at {time}, and leads a separate cluster with one voter.")
        return fill(alone, {"leader": leader, "time": self._time(start.at_us)})

    def _later_win(self, main: Finding) -> str:
        """Return when the last leader won, if the main finding says that another node replaced this leader."""
        leader = self.ending["leader"]
        won = self.history.last("leads", leader, main.from_us) if leader in main.nodes else None
        cases = (it for it in self.outcomes if it.kind == main.kind and it.start_us == main.from_us)
        new = next((it.marks["new_leader"] for it in cases if "new_leader" in it.marks), None)
        if not (won and new and new.peer == leader and new.at_us < won.at_us):
            return ""
        return fill(
            tr("{leader} became the leader again at {time}."), {"leader": leader, "time": self._time(won.at_us)}
        )

    def other_trouble(self, findings: Sequence[Finding]) -> str:
        """Return a sentence with the voters whose trouble goes on, unless the main finding or the ending names them."""
        nodes = {node for it in findings for node in self.adviser.still_troubled(it)}
        others = sorted(nodes.difference(findings[0].nodes, self.ending["down"]))
        return fill(
            tr("{nodes} <nodes:has|have> another problem, which seems to go on (see below)."), {"nodes": others}
        )

    def time_without_leader(self, findings: Sequence[Finding]) -> str:
        """Return when and for how long there was no leader. Only the files of a majority can show this."""
        if not is_majority(self.history.files, self.voters) or findings[0].kind == "many-groups":
            return ""
        # The forced node's cluster can have a leader while the old cluster is down. So the gaps hide the real outage.
        if any(it.kind == "forced-new-cluster" for it in findings):
            return ""
        times = periods(self.history, findings, self.timeline.end_us)
        gaps = [it for it in times if it.kind == "gap" and it.to_us - it.from_us >= SECOND]
        is_series = len(gaps) > 1 or findings[0].kind in _SERIES
        if is_series and not any(it.is_stall for it in gaps):  # Short gaps count, too, but transfers don't.
            planned_us = {it.at_us for it in self.history.all("new-leader") if is_handover(self.history, it)}
            gaps = [it for it in times if it.kind == "gap" and (it in gaps or it.to_us not in planned_us)]
        # A gap lies between two leaders. An older leader can still run, such as the leader of a separate cluster.
        leads = [it for it in times if it.kind == "leads"]
        stalls = [it for it in gaps if it.is_stall]
        gaps = [
            gap
            for gap in gaps
            if gap.is_stall or not any(it.from_us < gap.to_us and gap.from_us < it.to_us for it in leads)
        ]
        if not gaps:
            return ""
        length = self._span(sum(it.to_us - it.from_us for it in gaps))
        time, last, end = map(self._time, (gaps[0].from_us, gaps[-1].from_us, gaps[-1].to_us))
        one = tr("The cluster seems to have had no leader for about {length}, until {end}.")
        if gaps[0].to_us + SECOND < findings[0].from_us:
            one = tr("Earlier, the cluster seems to have had no leader for about {length}, until {end}.")
        if not has_known_start(self.history, times, gaps[0]):
            one = tr("The files show no leader for at least {length}, from {time} or earlier to {end}.")
        if stalls:
            one = tr("Nobody could write for about {length}, from {time} to {end}.")
        is_over = any((it.to_us if stalls else it.from_us) >= gaps[-1].to_us for it in leads[-1:])
        if gaps[-1].to_us >= self.history.end_us and not is_over:
            one = tr("From {time} on, the files show no leader for about {length}.")
        several = tr(
            "The cluster had no leader at least {count} times, for at least {length} in total. "
            "The first gap begins at {time}, and the last one at {last}."
        )
        if stalls == gaps:
            several = tr(
                "Nobody could write in {count} periods. Together they last at least {length}. "
                "The first period begins at {time}, and the last at {last}."
            )
        main = findings[0]
        # The ending says that nobody can write, and the effect says since when.
        is_said = self.ending["too_few"] and main.kind in _ABOUT_NO_LEADER and time in main.named_times
        # A lost majority has its own finding, which says how long nobody could write.
        losses = [it for it in findings if it.kind == "majority-lost" and it.leaderless_us]
        losses = losses if gaps[0].to_us < self.history.end_us else []
        is_said = is_said or any(it.from_us <= gaps[0].from_us and gaps[0].to_us <= it.to_us + SECOND for it in losses)
        if (len(gaps) == 1 and is_said) or length in map(self._span, main.leaderless_us):
            return ""  # A finding already says it.
        values = {"count": len(gaps), "length": length, "time": time, "last": last, "end": end}
        return sentences(fill(several if len(gaps) > 1 else one, values), self._other_stop(main, gaps))

    def _other_stop(self, main: Finding, gaps: list[Period]) -> str:
        """If the only gap begins when the leader stops, and the main finding is about other nodes, name the leader."""
        at_us = gaps[0].from_us
        leader = self.history.last("new-leader", end_us=at_us)
        if len(gaps) > 1 or not leader or not main.nodes or leader.node in main.nodes:
            return ""
        stop = self.history.last("down", leader.node, at_us - SECOND // 2, at_us + SECOND // 2)
        if not stop or "unseen" in stop.values:
            return ""
        return fill(tr("This period begins when leader {node} stops."), {"node": leader.node})

    def side_facts(self, findings: Sequence[Finding]) -> str:
        """Return sentences about events that are no finding, such as a leadership transfer or a removed node."""
        history = self.history
        if history.simulated:
            return ""
        is_said = any(it.kind in _ABOUT_REMOVALS for it in findings)
        removed = set() if is_said else {it for it in history.gone() if not has_returned(history, it)}
        removal = fill(tr("{nodes} <nodes:was|were> removed from the cluster."), {"nodes": sorted(removed)})
        named = {*history.files, *(node for it in findings for node in it.nodes)}
        broke = history.last("connection-broke", start_us=history.end_us - SECOND // 2)
        loss = self._lost_connections(broke)[0] if broke and broke.peer not in named else ""
        same_term = fill(SAME_TERM, leaders_of_one_term(history))
        stop = self._last_stop() if self.surely_missing() else ""  # Voters without log files can still be running.
        return sentences(same_term, self._transfers(findings[0].from_us), stop, loss, removal)

    def _lost_connections(self, last: Sign) -> tuple[str, dict[str, int]]:
        """Return a sentence about the connections that break at the end, and the time at which each node is lost."""
        signs = self.history.all("connection-broke", start_us=last.at_us - SECOND)
        text = tr("Just before the files end, {nodes} <nodes:loses its connection|lose their connections> to {peer}.")
        witnesses = {peer: {it.node for it in signs if it.peer == peer} for peer in {it.peer for it in signs}}
        lost = {it.peer: it.at_us for it in signs if it.peer and witnesses[it.peer] == witnesses[last.peer]}
        return fill(text, {"nodes": sorted(witnesses[last.peer]), "peer": sorted(lost)}), lost

    def _transfers(self, trouble_us: int = 0) -> str:
        """Return the number of leadership transfers and their times. Leave out a transfer during a shutdown.

        The main trouble begins at `trouble_us`.
        """
        history = self.history
        changes = (it for it in history.all("new-leader") if it.peer not in ("", it.node))
        found = [it for it in changes if is_handover(history, it) and not history.period("down", it.peer, it.at_us)]
        if history.simulated or not found or (len(found) == 1 and found[0].at_us < trouble_us - 10 * SECOND):
            return ""
        one = tr("At {time}, {old} transferred its leadership to {new}.")
        if found[0].at_us < trouble_us:
            one = tr("Before this trouble, at {time}, {old} transferred its leadership to {new}.")
        several = tr(
            "The files show {count} leadership transfers that no shutdown explains. "
            "The first was at {time}: {old} transferred its leadership to {new}. The last was at {last}. "
            "If you didn't expect these transfers, find out who or what asked for them."
        )
        values = {"count": len(found), "time": self._time(found[0].at_us), "old": found[0].peer, "new": found[0].node}
        return fill(several if len(found) > 1 else one, values | {"last": self._time(found[-1].at_us)})

    def _last_stop(self) -> str:
        """Return sentences about a shutdown at the end of the files, or "" if there is none."""
        history, shutdown = self.history, self.history.shutdown
        if not shutdown:
            return ""
        nodes = sorted({it.node for it in history.signs if it.name == "signal" and it.position >= shutdown.position})
        text = tr(
            "A shutdown begins at {time}: {nodes} <nodes:gets|get> a signal to stop. raftlab found no later start."
        )
        return fill(text, {"time": self._time(shutdown.at_us), "nodes": nodes})

    def surely_missing(self) -> tuple[str, ...]:
        """Return the voters that have no lines in the files."""
        # If a file's node has no name, or only an address, it may be a voter that seems to be missing.
        if any(it.startswith(UNNAMED) or (":" in it and it not in self.history.voters()) for it in self.history.files):
            return ()
        # If raftlab knows only the ID of a voter, the file of any unknown node can belong to this voter.
        if not self.voters.issuperset(self.history.files):
            return tuple(it for it in self.missing if not re.fullmatch("[0-9a-f]{8,}", it))
        return tuple(self.missing)

    def remarks(self) -> str:
        """Return the sentences about missing files and corrected clocks."""
        missing = fill(tr("raftlab found no log lines from {nodes}."), {"nodes": list(self.surely_missing())})
        return sentences(missing, self._missing_start(), *clock_sentences(self.timeline.header))

    def _missing_start(self) -> str:
        """Return a warning if a node works after its end. The files then contradict each other, or lack a part."""
        work = next((it.marks["work"] for it in self.history.all("down") if "work" in it.marks), None)
        text = tr(
            "{node} stops, but works again in {file}, and raftlab found no start between. "
            "Check that these files are complete and come from one cluster."
        )
        return fill(text, {"node": work.node, "file": PurePath(self.history.file_of(work)).name}) if work else ""

    def addresses(self) -> str:
        """Return the address of each node that has neither a name nor a log file, so the user can find its machine."""
        urls, text = self.timeline.header.peer_urls, tr("The cluster expects {node} at `{url}`.")
        unnamed = (it for it in self.surely_missing() if is_etcd_id(it) and it in urls)
        return sentences(*(fill(text, {"node": it, "url": urls[it]}) for it in unnamed))

    def owners(self) -> str:
        """Return sentences that say which file belongs to which node, for the nodes that have only an ID."""
        lines = (self.history.first("line", it) for it in self.history.files if is_etcd_id(it))
        files = {it.node: PurePath(at.file).name for it in lines if it and (at := self.timeline.origin(it.position))}
        if self.is_live or len(self.history.files) < 2 or len({*files.values()}) < len(files):
            return ""
        return sentences(*(fill(tr("{node} wrote {file}."), {"node": it, "file": files[it]}) for it in files))

    def zone(self, positions: Sequence[int]) -> str:
        """Return a sentence about the time zone, if the lines of these events don't use UTC."""
        origins = map(self.timeline.origin, positions)
        zone = next((found[0] for it in origins if it and (found := _TIME_ZONE.search(it.stamp))), "")
        return fill(tr("These times are in UTC. The log file uses the time zone {zone}."), {"zone": zone})

    def _values(self, case: Case) -> dict[str, Any]:
        history = self.history
        start = history.last("started", case.node, end_us=case.first.at_us)
        node = self.timeline.state(case.first.position).nodes.get(case.node)
        known_id = start.values.get("id") if start else node.id if node and node.id is not UNKNOWN else ""
        known_id = known_id or (case.node if history.is_etcd and is_etcd_id(case.node) else "")
        if known_id == case.node and not is_etcd_id(known_id) and history.first("flags", case.node):
            known_id = ""  # The node has logged its name, but has stopped before it had an ID.
        # A node that stops while it reads its old entries knows only some voters. A working leader knows all of them.
        voters = sorted(self.voters) if self.ending["has_majority"] else case.voters
        running = [name for name in voters if not history.period("down", name, history.end_us)]
        too_few = self.ending["too_few"] or (bool(voters) and not is_majority(running, voters))
        has_name = case.node not in ("", known_id) and not case.node.startswith(UNNAMED)
        values = {
            **place_of(case), **case.values,
            "id": known_id or "ID", "name": case.node if has_name else "NAME",
            "node": case.node, "nodes": case.nodes, "others": case.others, "size": len(case.voters),
            "how_many": len(case.nodes), "count": len(case.signs), "times": _times(len(case.signs)),
            "tries": _times(case.values.get("tries", 0)), "length_us": case.end_us - case.start_us,
            "time": self._time(case.start_us), "end": self._time(case.end_us),
            "not_back": "back" not in case.marks, **nodes_with_data(case, voters, running),
            "belongs": case.node not in history.gone() and not has_left(history, case.node),
            "has_log_files": not self.is_live, "cause_unknown": not self._is_explained(case),
            "too_few": too_few, "enough": not too_few, "several": len(voters) != 1,
            "can_be_down": bool(self.ending["down"] or self.missing or not voters),
            "still_searches": any("back" not in it.marks for it in history.all("search", case.node)[-1:]),
            "no_leader_yet": not history.first("new-leader") and bool(start and start.values.get("term") == 0),
        }  # fmt: skip
        values |= raft_address(case, values["peer_url"], self.timeline.header.peer_urls)
        values["is_raft_port"] = values.get("address", "").endswith(f":{values['raft_port']}")
        values["is_other_port"] = values["raft_port"].isdigit() and not values["is_raft_port"]
        values |= next_to_add(case, self.timeline.header.peer_urls)
        rest = {*voters} - {case.node}
        values["is_needed"] = bool(rest) and not too_few and not is_majority(running, rest)
        values["is_shut_out"] = self.ending["has_majority"] and self._is_shut_out(case)
        values["rest_is_down"] = {*values.get("rest", ())} <= {*self.ending["down"]}
        values["all_run"] = {*case.nodes}.isdisjoint({*self.ending["down"], *history.gone()})
        values["not_needed"] = not values["is_needed"]
        if back := case.marks.get("back"):
            values["added_again"] = is_added_again(history, case.node, case.first.at_us, back.at_us)
            values["leads_itself"] = back.peer == case.node
        values["peer_confirms"] = _peer_confirms_its_cluster(history, case.first)
        values["never_a_leader"] = history.never_has_a_leader()
        values.setdefault("group", self.timeline.header.group)
        values["no_other_way"] = not (too_few and values["can_recover"])
        values["region"] = values["group"] if "raft-rs" in self.timeline.header.source else ""
        values["no_group"] = not values["group"]
        values["sender"] = address = values.get("address", "")
        if owner := history.node_at(address):  # The sender can also be a client on the node's machine.
            values["sender"] = tr("{node}'s address {address}", node=node_words(owner), address=address)
        values["setting"] = re.sub(r"^([\d.]+)(m?s)$", r"\1 \2", values.get("setting", ""))
        if "wait_us" in values and (late := case.marks.get("late")):  # The request can be at the end of its second.
            values["wait_us"] -= SECOND * has_whole_seconds(self.timeline, late.position)
        values["lacks_file"] = any("no such file" in it.values.get("text", "") for it in case.signs)  # not for people
        values["is_untimed"] = bool(UNTIMED.search(values.get("error", "")))
        also = values.get("also") if case.kind == "new-voter-missing" else None
        if also and len(also) == 1 and never_answered(history, also[0]):
            values["also_url"] = self.timeline.header.peer_urls.get(also[0], "")
        # After a new connection, etcd repeats its last error for a few seconds.
        values["is_old_error"] = bool(back and 0 < case.marks["first"].at_us - back.at_us < OLD_NEWS)
        values["not_fatal"] = "ends" not in case.marks
        values["one_try"] = case.values.get("tries") == 1
        values["elections"] = len(case.nodes) == 1 and case.values.get("tries", 0) > 1 and case.values["tries"]
        values["has_recovered"] = self._has_recovered(case) and not (too_few or values["still_searches"])
        noticed_us = (case.marks[it].at_us for it in ("new_leader", "broke") if it in case.marks)
        values["earliest"] = self._time(min((case.start_us, *noticed_us)))
        values["one_moment"] = values["time"] == values["end"]
        for key in [key for key in values if key.endswith("_us")]:
            values[key.removesuffix("_us")] = self._span(values[key])
        marks, outcome = dict(case.marks), self.outcomes[case]
        if restore := later_restore(case):
            marks["later_restore"] = restore
        if outcome.works_again and outcome.sign:
            marks["works_again"] = outcome.sign
            values["same_id"] = case.node in outcome.nodes
            if (stop := marks.get("stopped")) and stop.node in self.ending["down"] and "back" not in stop.marks:
                values["still_stopped"] = stop.node
        for mark, sign in marks.items():
            values |= {f"{mark}.{key}": value for key, value in sign.values.items()}
            values |= {mark: sign.node or True, f"{mark}.time": self._time(sign.at_us)}
            values[f"{mark}.is_earliest"] = all(sign.at_us <= it.at_us for it in marks.values())
            values["renamed"] = values.get("renamed") or sign.values.get("renamed", ())
        values["ends_at_once"] = values.get("ends.time") == values["time"]
        return values

    def _has_recovered(self, case: Case) -> bool:
        """Return whether the trouble ends after its last event, and its node isn't down or unreachable at the end."""
        back, away = case.marks.get("back"), (*self.ending["down"], *self.ending["unreached"])
        return bool(back and back.at_us >= case.last.at_us) and case.node not in away

    def _has_learners(self) -> bool:
        return any(it.values.get("learners") for it in self.history.all("voters")[-1:])

    def _needs_the_rest(self, failed: str) -> bool:
        """Return whether, without this voter, writes are possible only if every other node works."""
        return failed in self.voters and len(self.voters) in (3, 4) and not (self._has_learners() or self.has_alarm())

    def _is_explained(self, case: Case) -> bool:
        """Return whether a cut link or a wrong ID can explain why the node didn't hear the leader."""
        mixed = (it for it in self.outcomes if it.kind in MIXED_IDS and case.node in it.nodes)
        is_mixed = any(it.start_us <= case.end_us and case.start_us <= it.end_us for it in mixed)
        return is_mixed or bool(self.history.first("cut", end_us=case.end_us))

    def step(self, text: str, sign: Sign, at_us: int) -> ProofStep:
        """Return a step with this text, and with the file and line that prove the event `sign`."""
        proof = sign.values.get("proof", sign.position)
        origin = None if self.is_live else self.timeline.origin(proof)
        # In a trace file, line 1 is the header, so event 0 is in line 2.
        file, line = (origin.file, origin.line) if origin else (self.name, sign.position + 2)
        # The steps of a finding have their own numbers, so a second "step 8" would confuse the reader.
        when = "" if self.timeline.header.unit == "step" else self._time(at_us)
        if UNTIMED.search(sign.values.get("error") or ""):
            when = tr("{time} or later", time=when)
        return ProofStep(text, proof if origin else sign.position, at_us, when, file, line)

    def _span(self, time_us: int) -> str:
        if time_us <= 0 or self.timeline.header.unit == "step":
            return ""
        return span(round(time_us, -5) if time_us > SECOND else time_us)

    def _time(self, at_us: int) -> str:
        unit, day_us = self.timeline.header.unit, 86_400 * SECOND
        if unit == "step":  # The files have no times, so name the log line.
            origin = self.timeline.origin(max(0, self.timeline.index_at(at_us)))
            return f"{PurePath(origin.file).name}:{origin.line}" if origin else tr("step {number}", number=at_us)
        if unit == "us":
            return format_us(at_us)
        moment = datetime(1970, 1, 1, tzinfo=UTC) + timedelta(microseconds=max(0, at_us))
        is_one_day = self.timeline.time_of(0) // day_us == self.timeline.end_us // day_us
        return f"{moment:%H:%M:%S}" if is_one_day else f"{moment:%Y-%m-%d %H:%M:%S}"
