"""The answer of `raftlab check` as plain data. The terminal, the site and HTML pages show the same answer."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import takewhile
from pathlib import Path
from typing import Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.events import BecameLeader, InvariantBroken
from raftlab.core.invariants.recorded import Assumption, State, Violation
from raftlab.core.model import LEADER
from raftlab.core.origin import PossibleBug
from raftlab.core.times import has_date
from raftlab.importers.imported import Imported, without_collector
from raftlab.importers.own_raft.events import trace_of
from raftlab.importers.own_raft.recording import Recording, read_recording
from raftlab.importers.source import Source
from raftlab.language import sentences, shown, tr
from raftlab.own_raft.advice import Advice, advice_for
from raftlab.own_raft.elections import NO_ELECTION_ADVICE
from raftlab.own_raft.facts import Facts, Table, conflict
from raftlab.own_raft.notes import notes_on, only_lacks_leader
from raftlab.own_raft.paragraph import Paragraph
from raftlab.own_raft.proof_lines import ProofLine, quote
from raftlab.own_raft.rules import RuleTexts, texts_for

_ONLY_STARTS: Final = sentences(tr("The recording shows each node only when it starts or crashes."), NO_ELECTION_ADVICE)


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
    is_harmless: bool = False
    has_earlier_cause: bool = False  # The advice begins with an earlier line, which breaks no rule by itself.
    may_be_unfinished: bool = False  # See `InvariantBroken`.


class Answer(Struct, frozen=True):
    """The result for one cluster. `broken` lists each broken rule once, earliest first.

    `notes` says what raftlab couldn't check, and which other problems and causes are possible.
    If no rule is broken, `facts` says how far the cluster got, and `advice` says what to check if that is too little.
    If no rule is broken, `hints` lists the lines with a possible bug. `notes` has their texts, too.
    `is_undecided` means that the lines lack a majority, but can't prove that a rule is broken.
    """

    files: tuple[str, ...]
    lines: int
    events: int
    nodes: tuple[str, ...]
    broken: tuple[Finding, ...]
    notes: tuple[Paragraph, ...]
    clusters: int = 1
    facts: str = ""
    end_table: Table = ()  # This table belongs to `facts`.
    advice: Advice = Advice()
    hints: tuple[PossibleBug, ...] = ()
    is_undecided: bool = False
    start_us: int | None = None  # This is the time of the first line, if it comes from a real clock.
    has_no_conflict: bool = False  # This is true for one cluster with no deleted entry, and no conflict at the end.
    has_only_starts: bool = False  # The lines show one cluster with no mistake, and only starts and crashes.
    only_lacks_leader: bool = False  # No node becomes the leader, and no broken rule or possible bug can explain this.

    @property
    def file(self) -> str:
        """The first file. Its name is the name of the recording."""
        return self.files[0]

    @property
    def first(self) -> Finding | None:
        """The first broken rule, or None. The later broken rules are often only its effects."""
        return self.broken[0] if self.broken else None

    def after_abort(self) -> Answer:
        """Return the answer without the problems that the test's abort can explain.

        These problems are an unsaved change, and no leader after only a few elections.
        """
        broken = () if abort_can_explain(self.broken) else self.broken
        return replace(self, broken=broken, notes=tuple(it for it in self.notes if not it.fits_early_end))

    def paragraphs(
        self, *, with_facts: bool, has_failed: bool | None = False
    ) -> tuple[list[Paragraph], list[Paragraph]]:
        """Return the main paragraphs, and the remarks that follow them. After a broken rule, all are remarks.

        `has_failed` is None if the test's result is unknown.
        """
        before, after = self.advice.before_facts(has_failed), self.advice.after_facts(has_failed)
        parts = Paragraph(before, self.advice.items), Paragraph(self.facts), Paragraph(after, self.advice.items)
        facts = [it for it in parts if it.text and with_facts]
        if self.is_undecided or self.hints or (self.clusters > 1 and not self.broken):
            return list(self.notes), facts
        texts = [*facts, *self.notes]
        return ([], texts) if self.broken else (texts[:1], texts[1:])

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


def abort_can_explain(broken: Iterable[Finding | InvariantBroken]) -> bool:
    """Return whether the only broken rule is an unsaved change. Perhaps the test stopped before the save."""
    return [it.may_be_unfinished for it in broken] == [True]


@without_collector()
def check(*paths: Path | str) -> Answer:
    """Check one cluster: one file, or one file for each node. Raise TraceError if a file is not a recording."""
    recording = read_recording([Source(it) for it in paths])
    trace = trace_of(recording)
    broken = tuple(_findings(recording, trace))
    states, start_us = recording.states, recording.states[0].at_us
    has_only_starts, hints = recording.has_only_starts(), () if broken else trace.hints
    notes: list[str | Paragraph] = [_ONLY_STARTS] if has_only_starts else list(notes_on(recording, trace))
    if recording.cut_short:
        notes.insert(0, shown(recording.cut_short))
    logs = {it.node: it.log for it in states}
    commits = {it.node: it.commit for it in states if not it.dead}
    has_leader = any(type(it) is BecameLeader for it in trace.events)
    place = partial(recording.place_of_event, trace)
    facts = Facts(trace.events, logs, recording.has_clock, place) if has_leader and not broken else None
    summary = facts.summary() if facts else ""
    if recording.clusters > 1 and not broken:
        scope = tr("The next numbers are for the last cluster.") if summary else ""
        summary = sentences(tr("No cluster in this file breaks a rule."), scope, summary)
    shows_all_entries = recording.clusters == 1 and Assumption.ENTRIES in recording.verdict.assumptions
    return Answer(
        files=tuple(recording.texts),
        lines=sum(it.lines for it in recording.files),
        events=len(trace.events),
        nodes=recording.nodes,
        broken=broken,
        notes=tuple(map(Paragraph.of, notes)),
        clusters=recording.clusters,
        facts=summary,
        end_table=facts.end_table(commits) if facts else (),
        advice=advice_for(facts, has_hints=bool(hints)) if facts else Advice(),
        hints=hints,
        is_undecided=not broken and recording.false_assumption() in (Assumption.MAJORITIES, Assumption.NO_LEARNERS),
        start_us=start_us if has_date(start_us) else None,
        has_no_conflict=shows_all_entries and not any(it.deleted for it in states) and not conflict(logs),
        has_only_starts=has_only_starts,
        only_lacks_leader=only_lacks_leader(recording, trace),
    )


def limits(answers: Sequence[Answer], *, has_advice: bool = False) -> str:
    """Return a warning for recordings without a broken rule: their code can still have bugs.

    If the user already has advice about a problem, don't describe another test.
    """
    has_leader = any(it.facts for it in answers)
    untested = tr(
        "Here no node deletes an entry, so perhaps the logs never conflict. Test this case, too. Cut off the leader, "
        "and send commands to the old and the new leader. Then reconnect the old leader."
    )
    return sentences(
        tr("This doesn't prove that your Raft is correct. Many bugs appear only in some runs."),
        untested if all(it.has_no_conflict for it in answers) and has_leader and not has_advice else "",
        tr('For tests that find more bugs, see "If all tests pass, and no rule breaks" in `raftlab guide own-raft`.'),
    )


def join_nodes(answers: list[Answer]) -> list[Answer]:
    """If there is one answer for each node, check their files together as one cluster. Otherwise return `answers`."""
    return [check(*(it.file for it in answers))] if is_one_cluster(answers) else answers


def is_one_cluster(answers: Sequence[Answer | None]) -> bool:
    """Return whether there are several answers, each about one node, and no two about the same node."""
    return len({it.nodes for it in answers if it and len(it.nodes) == 1}) == len(answers) > 1


def _findings(recording: Recording, trace: Imported) -> Iterator[Finding]:
    """Yield a finding for each violation. The trace has their events in the same order."""
    events = ((position, it) for position, it in enumerate(trace.events) if type(it) is InvariantBroken)
    for violation, (position, event) in zip(recording.verdict.violations, events, strict=False):
        proofs = zip(violation.proofs, event.proofs, strict=True)
        index = event.original_index or event.index
        steps = tuple(quote(proof, at, proof.index or index, recording) for proof, (at, _) in proofs)
        votes = _voters_by_candidate(violation, recording.states) if event.invariant == "Vote Once" else {}
        text, state = shown(violation.text), violation.state
        rule = texts_for(event, state.term, is_leader=state.role is LEADER, log=state.log, events=trace.events)
        if has_cause := bool(event.late_step_down):
            text = sentences(text, tr("But the cause can be an old leader that breaks the rule Step Down."))
        yield Finding(
            event.invariant, position, state.line, text, rule, steps, votes, violation.is_harmless, has_cause,
            event.may_be_unfinished,
        )  # fmt: skip


def _voters_by_candidate(violation: Violation, states: Sequence[State]) -> dict[str, tuple[str, ...]]:
    """Return the voters of both candidates, at the moment when a node votes twice."""
    second = violation.state
    so_far = [*takewhile(lambda it: it is not second, states), second]
    candidates = (it.state.vote for it in violation.proofs if it.state.vote is not None)
    return {
        candidate: tuple(dict.fromkeys(it.node for it in so_far if (it.term, it.vote) == (second.term, candidate)))
        for candidate in candidates
    }
