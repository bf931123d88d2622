"""The answer of `raftlab check` as plain data. The terminal, the site and HTML pages show the same answer."""

from __future__ import annotations

import json
from itertools import takewhile
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.core.events import InvariantBroken
from raftlab.core.invariants.recorded import Claim, Proof, State, Violation
from raftlab.core.invariants.recorded.disks import KILL_US
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.core.times import has_date
from raftlab.core.widths import cut
from raftlab.importers.imported import without_collector
from raftlab.importers.own_raft.reader import kept_votes, trace_of
from raftlab.importers.own_raft.recording import Recording, read_recording
from raftlab.importers.source import Source
from raftlab.language import listed, sentences, shown, tr
from raftlab.own_raft import timers
from raftlab.own_raft.facts import facts
from raftlab.own_raft.rules import RULES, RuleTexts

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.importers.imported import Imported

_LOST_DATA: Final = ("Commit Is Final", "Leader Completeness", "State Machine Safety")
_UNCHECKED: Final = {
    Claim.ENTRIES: tr(
        "Some entries up to index `last` are missing from the field `log`. So raftlab can't check the rules about logs"
        " and majorities."
    ),
    Claim.EVERY_CHANGE: tr(
        "Perhaps the recording doesn't show every change, so raftlab can't check the rules about majorities. This "
        "happens if a timer writes the lines, or if the recording begins after a commit. It also happens if the start "
        "of an election has no line. Start the recorder when the node starts, and record each change before the node "
        "sends a message."
    ),
    Claim.VOTERS: tr(
        "The recording doesn't show which nodes are voters. So raftlab can't check the rules about majorities."
    ),
    Claim.MAJORITIES: tr(
        "In the recording, a node becomes the leader or commits an entry without a majority. But perhaps some lines "
        "are missing. To be sure, give each line a number in the field `n`: 1, 2, 3 and so on."
    ),
    Claim.VOTES: tr(
        "The field `vote` never contains the name of a node. So raftlab can't check the rules about votes."
    ),
    Claim.ORDER: tr(
        "With several files, raftlab can't be sure about the order of the lines. So it can miss a node that becomes "
        "the leader or commits an entry too early. To check this, let all nodes write into one file."
    ),
}


class ProofLine(Struct, frozen=True):
    """A line that helps to prove a broken rule. `fields` and `marked` quote its JSON. Only `marked` is highlighted."""

    text: str
    file: str
    line: int
    event: int
    node: str
    term: int
    role: str
    fields: str
    marked: str


class Finding(Struct, frozen=True):
    """A broken rule. `text` is the headline, and `event` is the position of its InvariantBroken in the trace.

    If a node votes twice, `votes` maps each of the two candidates to its voters.
    """

    invariant: str
    event: int
    line: int
    text: str
    rule: RuleTexts
    steps: tuple[ProofLine, ...]
    votes: dict[str, tuple[str, ...]] = {}


class Answer(Struct, frozen=True):
    """The result for one cluster. `broken` lists each broken rule once, earliest first. `notes` has extra hints.

    If no rule is broken, `facts` says how far the cluster got. `has_unrest` means that elections disturb the leaders.
    `is_undecided` means that the lines lack a majority, but can't prove that a rule is broken.
    """

    files: tuple[str, ...]
    lines: int
    events: int
    nodes: tuple[str, ...]
    broken: tuple[Finding, ...]
    notes: tuple[str, ...]
    clusters: int = 1
    facts: str = ""
    has_unrest: bool = False
    is_undecided: bool = False
    start_us: int | None = None  # This is the time of the first line, if it comes from a real clock.
    has_no_deletion: bool = False  # This is true if there is only one cluster, and none of its nodes deletes an entry.

    @property
    def file(self) -> str:
        """Return the first file. Its name is the name of the recording."""
        return self.files[0]

    @property
    def first(self) -> Finding | None:
        """Return the first broken rule, or None. The later broken rules are often only its effects."""
        return self.broken[0] if self.broken else None

    def as_json(self) -> dict[str, Any]:
        """Return what `--format json` prints."""
        broken = [{key: getattr(it, key) for key in ("invariant", "event", "line", "text")} for it in self.broken]
        return {
            "file": self.file,
            "lines": self.lines,
            "events": self.events,
            "broken": broken,
            "undecided": self.is_undecided,
        }


@without_collector()
def check(*paths: Path | str) -> Answer:
    """Check one cluster: one file, or one file for each node. Raise TraceError if a file is not a recording."""
    recording = read_recording([Source(it) for it in paths])
    trace = trace_of(recording)
    positions = ((at, it) for at, it in enumerate(trace.events) if type(it) is InvariantBroken)
    broken = tuple(_finding(it, *next(positions), recording) for it in recording.violations)
    unrest = timers.find_unrest(trace.events) if recording.has_clock and not broken else None
    states, start_us = recording.states, recording.states[0].at_us
    summary = "" if broken else facts(trace.events, {it.node: it.log for it in states}, recording.has_clock)
    if recording.clusters > 1 and not broken:
        scope = tr("No cluster in this file breaks a rule. The next numbers are for the last cluster.")
        summary = sentences(scope, summary)
    shows_all_entries = recording.clusters == 1 and Claim.ENTRIES in recording.claims
    return Answer(
        files=tuple(recording.texts),
        lines=sum(it.lines for it in recording.files),
        events=len(trace.events),
        nodes=recording.nodes,
        broken=broken,
        notes=_notes(recording, _timer_hints(unrest, trace) if unrest else ()),
        clusters=recording.clusters,
        facts=summary,
        has_unrest=unrest is not None,
        is_undecided=_false_claim(recording) is Claim.MAJORITIES,
        start_us=start_us if has_date(start_us) else None,
        has_no_deletion=shows_all_entries and not any(it.deleted for it in states),
    )


def limits(answers: Sequence[Answer]) -> str:
    """Return a warning for recordings without a broken rule: their code can still have bugs."""
    untested = tr(
        "Here no node deletes an entry, so perhaps the logs never conflict. Test this case, too: cut off a leader, "
        "send commands to both sides, and then reconnect the leader."
    )
    return sentences(
        tr("This doesn't prove that your Raft is correct. Many bugs appear only in some runs."),
        untested if all(it.has_no_deletion for it in answers) else "",
    )


def check_all(paths: Sequence[Path | str]) -> list[Answer]:
    """Check the files separately. But if there is one file for each node, check them together as one cluster."""
    return join_nodes([check(it) for it in paths])


def join_nodes(answers: list[Answer]) -> list[Answer]:
    """If there is one answer for each node, check their files together as one cluster. Otherwise return `answers`."""
    return [check(*(it.file for it in answers))] if is_one_cluster(answers) else answers


def is_one_cluster(answers: Sequence[Answer | None]) -> bool:
    """Return whether there are several answers, each about one node, and no two about the same node."""
    return len({it.nodes for it in answers if it and len(it.nodes) == 1}) == len(answers) > 1


def _timer_hints(unrest: timers.Unrest, trace: Imported) -> tuple[str, ...]:
    won, asked = unrest.steps.win.position, unrest.steps.election.position
    origin = trace.origins[asked]
    assert origin is not None
    example = tr(
        "For example, at {file}:{line}, {node} starts an election while {leader} is the leader.",
        file=Path(origin.file).name,
        line=origin.line,
        node=trace.events[asked].node,
        leader=trace.events[won].node,
    )
    return sentences(timers.HEADLINE, unrest.effect), example, sentences(timers.LOOK_AT, timers.ADVICE)


def _false_claim(recording: Recording) -> Claim | None:
    """Return the most important assumption that is false for a recording, or None."""
    # A doubt about a majority would distract from a rule that is certainly broken.
    left_out = {*recording.claims, *((Claim.MAJORITIES, Claim.ORDER) if recording.violations else ())}
    return next((it for it in _UNCHECKED if it not in left_out), None)


def _notes(recording: Recording, timer_hints: tuple[str, ...]) -> tuple[str, ...]:
    notes = [_UNCHECKED[claim]] if (claim := _false_claim(recording)) else []
    if len(recording.nodes) == 1:
        notes = [
            tr(
                "The recording has only one node. If your cluster has more nodes, check the files of all nodes "
                "together."
            )
        ]
    notes += _other_causes(recording.violations[0], recording) if recording.violations else ()
    notes.append(_later_rules(recording.violations[1:]))
    notes += _election_problems(recording)
    back_at_zero = {it.node for it in recording.states if it.term == 0 and it.previous.term > 0 and not it.dead}
    if 2 * len(back_at_zero) > len(recording.nodes):
        notes.insert(
            0,
            tr(
                "Most nodes go back to term 0. If a second test begins there, use `--test` to give each test its own "
                "file."
            ),
        )
    if recording.clusters > 1:
        notes.append(
            tr(
                "The nodes restart with no saved state, so raftlab assumes that this file contains {count} clusters. "
                "The debugger shows only the cluster that begins at line {line}. Have you used this file for several "
                "runs? Then use a new file for each run. Does your test start several clusters? Then check each "
                "subtest alone, with `raftlab check --test`. If neither is true, your nodes have lost their "
                "saved state.",
                count=recording.clusters,
                line=recording.states[0].line,
            )
        )
    notes += timer_hints
    if not recording.violations and (state := next((it for it in recording.states if it.is_forgiven), None)):
        notes.append(
            tr(
                "{node} changes its term, vote or log, and crashes less than {ms} ms later. After the restart, this "
                "change is lost. raftlab allows this loss, because a test can disconnect the disk just before a "
                "crash. But check that your nodes save each change before they answer.",
                node=state.node,
                ms=KILL_US // 1000,
            )
        )
    if Claim.SAVES not in recording.claims and not recording.violations:
        notes.append(
            tr(
                "The recording shows no call of the recorder's `saved()`. So raftlab can't check the rule Saved "
                "Before Seen."
            )
        )
    return tuple(filter(None, (shown(recording.cut_short), *notes)))


def _later_rules(later: Sequence[Violation]) -> str:
    """Name the rules that break after the first one, and quote the worst. The first rule alone can look harmless."""
    if not later:
        return ""
    worst = next((it for it in later if it.invariant in _LOST_DATA), later[0])
    return tr(
        "This run also breaks {rules}. See {file}:{line}: {quotation}",
        rules=listed(shown(it.invariant) for it in later),
        file=Path(worst.state.file).name,
        line=worst.state.line,
        quotation=shown(worst.text),
    )


def _other_causes(first: Violation, recording: Recording) -> Iterator[str]:
    """Yield the possible causes of the first broken rule that the rule's advice doesn't name."""
    state, states = first.state, recording.states
    if first.invariant in ("Step Down", "Election Quorum", "Quorum Commit") and Claim.NUMBERED in recording.claims:
        yield tr(
            "You can also get this result if your code records a change too late, or never. Each node must record its"
            " state before it sends a message."
        )
    stores_it_again = any(it.previous is state and it.added[:1] == (state.deleted,) for it in states)
    if _looks_like_snapshot(state) and not stores_it_again and not any(it.log.snapshot_index for it in states):
        yield tr(
            "The log of {node} loses its first entries, as it does after a snapshot. If {node} takes a snapshot here, "
            "record the field `first`. docs/own-raft.md explains how to record snapshots.",
            node=state.node,
        )
    may_restart = state.role is FOLLOWER and state.commit <= state.log.snapshot_index
    if first.invariant in ("Monotonic Term", "Monotonic Commit") and may_restart:
        yield tr(
            "If your test restarts {node} here, raftlab has missed the restart. Start the recorder again each time a "
            "node starts.",
            node=state.node,
        )
    lost = {"Persistent State": state.previous, "Saved Before Seen": state}.get(first.invariant)
    if lost and next((it.restarted for it in states if it.previous is lost), False):
        yield tr(
            "The recording doesn't show when {node} crashes. A crashed node can still run for a moment, but can't "
            "save its changes. To rule out this cause, record the field `down` and check again. "
            "docs/own-raft.md explains how.",
            node=state.node,
        )
    earlier = takewhile(lambda it: it is not state, states)
    if state.deleted and (leader := next((it for it in earlier if it.steps_down and it.term == state.term), None)):
        yield tr(
            "At {file}:{line}, {node} is still the leader, although it has moved to term {term}. If {node} sends "
            "entries before it steps down, followers can delete correct entries. So first check the code that handles "
            "a higher term.",
            file=Path(leader.file).name,
            line=leader.line,
            node=leader.node,
            term=leader.term,
        )


def _looks_like_snapshot(state: State) -> bool:
    """Return whether the log has lost only committed entries at its start, and the other entries have moved up."""
    old, new = ([(it.term, it.text) for it in log] for log in (state.previous.log, state.log))
    lost = len(old) - len(new)
    return 0 < lost <= state.commit and len(new) < state.commit and old[lost:] == new


def _election_problems(recording: Recording) -> Iterator[str]:
    """Yield hints about elections that break no rule. They name no line: raftlab deletes the files of passed runs."""
    states = recording.states
    if len(recording.nodes) == 1 or recording.clusters > 1:
        return
    # Only a node that gets a vote has certainly started an election in this term.
    voted = {(it.term, it.vote) for it in states} - {(it.term, it.vote) for it in states if it.vote == it.node}
    if state := next((it for it in states if it.role is CANDIDATE and (it.term, it.node) in voted), None):
        yield tr(
            "{node} is a candidate in term {term}, but the recording doesn't show its vote for itself. Check that a "
            "node votes for itself when it starts an election. Otherwise it can also vote for another candidate.",
            node=state.node,
            term=state.term,
        )
    elif state := next(kept_votes(recording), None):
        yield tr(
            "{node} moves to term {term}, but still has its vote for {vote} from term {old_term}. Check that a node "
            "resets its vote when it sees a higher term.",
            node=state.node,
            term=state.term,
            vote=state.vote,
            old_term=state.previous.term,
        )
    elif not recording.violations and not any(it.role is LEADER for it in states):
        yield tr(
            "The recording shows no node that becomes the leader. If your test needs a leader, check three things. "
            "Each node must choose a new random timeout for each election. A node must reset its vote when it sees a "
            "higher term. A candidate must count its own vote."
        )
    broken = {it.invariant for it in recording.violations}
    resets = (it for it in states if it.vote is None and it.previous.vote and it.term == it.previous.term)
    if "Vote Once" not in broken and (state := next((it for it in resets if not (it.restarted or it.dead)), None)):
        yield sentences(
            tr("{node} resets its vote, although it is still in term {term}.", node=state.node, term=state.term),
            tr("So the node can vote twice in this term. Reset the vote only when a new term begins."),
        )
    if "Leader Creates Entries" in broken:
        return  # The candidate may have created its entry itself.
    leaders = {it.term: it.node for it in states if it.role is LEADER}
    losers = (it for it in states if it.role is CANDIDATE and leaders.get(it.term, it.node) != it.node)
    storing = (it for it in losers if it.added and not it.restarted and not it.dead)
    if state := next((it for it in storing if it.added[-1].term == it.term), None):
        yield tr(
            "In term {term}, {node} is still a candidate when it stores an entry from leader {leader}. This alone "
            "loses no data. But Figure 2 says that {node} must become a follower. Check that your code changes the "
            "role there, and records the new role.",
            node=state.node,
            term=state.term,
            leader=leaders[state.term],
        )


def _finding(violation: Violation, position: int, event: InvariantBroken, recording: Recording) -> Finding:
    steps = tuple(
        _step(it, at, event.index, recording) for it, (at, _) in zip(violation.proofs, event.proofs, strict=True)
    )
    state, votes = violation.state, dict[str, tuple[str, ...]]()
    if violation.invariant == "Vote Once":
        earlier = [it for it in takewhile(lambda it: it is not state, recording.states) if it.term == state.term]
        for vote in (it.state.vote for it in violation.proofs if it.state.vote is not None):
            votes[str(vote)] = tuple(dict.fromkeys(it.node for it in (*earlier, state) if it.vote == vote))
    return Finding(event.invariant, position, state.line, shown(violation.text), RULES[event.invariant], steps, votes)


def _step(proof: Proof, event: int, index: int, recording: Recording) -> ProofLine:
    """Quote the line of a proof. From the field `log`, quote at most two new entries, from `index` on."""
    state = proof.state
    line = json.loads(
        recording.texts[state.file][state.line - 1].decode(errors="replace").lstrip("\ufeff"),
        parse_int=lambda it: int(it[:99]),  # Python refuses a number with thousands of digits.
    )
    fields = " ".join(_field(line, it) for it in ("node", "term", "role") if it != proof.field)
    marked = _field(line, proof.field) if proof.field in line else ""
    if proof.field == "log" and (entries := [it for it in state.added if it.index >= index]):
        first = [f"[{it.index},{it.term},{json.dumps(cut(it.text, 8), ensure_ascii=False)}]" for it in entries[:2]]
        before = "…" if len(line["log"]) > len(entries) else ""
        after = "…" if len(entries) > 2 else ""
        marked = f'"log":[{before}{",".join(first)}{after}]'
    role = LEADER if state.steps_down else state.role
    return ProofLine(
        shown(proof.text), state.file, state.line, event, state.node, state.term, role.value, fields, marked
    )


def _field(line: dict[str, Any], name: str) -> str:
    text = f'"{name}":{json.dumps(line[name], separators=(",", ":"))}'
    return cut(text, 40)
