"""Diagnose a recording of a user's own Raft. Report only bugs, because tests crash nodes and cut links on purpose."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from msgspec.structs import replace

from raftlab.core.events import Event, InvariantBroken, TermAdvanced
from raftlab.core.model import CRASHED, LEADER, UNKNOWN
from raftlab.core.times import format_clock
from raftlab.diagnose.finding import Diagnosis, Finding, ProofStep
from raftlab.diagnose.playbook import Action
from raftlab.language import sentences, shown, tr
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.advice import advice_for
from raftlab.own_raft.answer import abort_can_explain
from raftlab.own_raft.elections import why_no_leader
from raftlab.own_raft.facts import Elections, Facts
from raftlab.own_raft.notes import perhaps_broken
from raftlab.own_raft.paragraph import Paragraph
from raftlab.own_raft.rules import TEXTS_BY_RULE, texts_for
from raftlab.trace import Timeline
from raftlab.view.describe import describe


def diagnose_recording(
    timeline: Timeline, name: str, abort: Abort | None = None, *, has_failed: bool = False
) -> Diagnosis:
    """Report the test's abort and the first broken rule. If no rule is broken, report the hints that name a line.

    `has_failed` is true only if raftlab knows that the test has failed.
    """
    broken = _broken_rule(timeline, name, abort)
    found = _report(broken) if broken else _possible_bugs(timeline, name, has_failed=has_failed)
    if not abort:
        return found
    advice = tr("Look at this error first. It ends the recording early, so even a correct Raft can look stuck.")
    if broken:
        advice = tr("This run also breaks a rule. One bug can cause both problems.")
    warning = sentences(abort.sentence() if abort.place else tr("The test stops with an error."), advice)
    return replace(found, healthy=False if found.findings else None, warning=warning)


def _possible_bugs(timeline: Timeline, name: str, *, has_failed: bool) -> Diagnosis:
    """Return the diagnosis of a recording without a broken rule."""

    def only_text(*paragraphs: str, healthy: bool | None = None, hint: str = "") -> Diagnosis:
        return Diagnosis(healthy, "\n\n".join(filter(None, paragraphs)), hint=hint)

    found = partial(_finding, timeline, name)
    if not timeline.header.nodes:
        return only_text(tr("To see the states of the nodes, also give raftlab the recording of the same run."))
    if timeline.header.hints is None:
        text = tr("This trace shows no broken rule, but it comes from an older version of raftlab.")
        return only_text(sentences(text, tr("To look for possible bugs, import the recording again.")))
    findings = []
    for it in timeline.header.hints:
        if not all(0 <= at < len(timeline) for at in (it.event, *dict(it.proofs))):
            continue  # The end of a trace can be missing.
        texts = [shown(text) for text in it.advice]
        if it.proofs:
            action = Action(sentences(*texts[:1]), reason=sentences(*texts[1:]))
            findings.append(found(it.kind, shown(it.text), shown(it.effect), it.proofs, it.event, action))
        else:
            proofs = [(it.event, describe(timeline.event(it.event)))]
            findings.append(found("possible-bug", shown(it.text), sentences(*texts), proofs, it.event))
    if findings:
        return _report(*findings)
    if doubt := timeline.header.doubt:
        reason = tr("To see why raftlab isn't sure, run `raftlab check` on the recording.")
        return only_text(sentences(perhaps_broken(doubt), reason))
    nodes = timeline.state(len(timeline) - 1).nodes
    logs = {name: it.log for name, it in nodes.items()}
    last = {name: it.committed_at_crash if it.status is CRASHED else it.commit_index for name, it in nodes.items()}
    commits = {name: it for name, it in last.items() if it is not UNKNOWN}
    events = list(timeline.events(0, len(timeline)))

    def place(event: Event) -> str:
        origin = timeline.origin(events.index(event))
        return f"{origin.file}:{origin.line}" if origin else ""

    def refused_vote(verdict: str, advice: Paragraph, event: TermAdvanced) -> Diagnosis:
        """Return the advice as a finding, so that the debugger opens at the event's line."""
        # Between the events of one line, the node has a state that it never really had.
        last = events.index(event)
        origin = timeline.origin(last)
        while origin and last + 1 < len(timeline) and timeline.origin(last + 1) == origin:
            last += 1
        proof = tr("{node} moves to term {term}, but doesn't vote in this term.", node=event.node, term=event.term)
        action = _action(advice.items[0], advice.items[1:])
        return _report(found("possible-bug", verdict, advice.text, [(last, proof)], last, action))

    if not timeline.postings("BecameLeader"):
        verdict = tr("raftlab finds no broken rule in this recording, but no node becomes the leader.")
        why = why_no_leader(Elections(events, logs, timeline.header.has_real_times, place))
        if len(logs) < 2:  # The files of the other nodes can be missing.
            return only_text(verdict)
        if why.refusal:
            return refused_vote(verdict, why, why.refusal)
        return only_text(verdict, _markdown(why), hint=_markdown(why))
    facts = Facts(events, logs, timeline.header.has_real_times, place)
    advice = advice_for(facts)
    hint, guess = advice.before_facts(has_failed or None), advice.after_facts(has_failed=None)
    ends = tuple(
        tr("{node} ends with commit index {commit} and last log index {index}.", node=node, commit=commit, index=index)
        for node, commit, index in facts.end_table(commits)
    )
    verdict = tr("raftlab finds no broken rule in this recording.")
    if advice.refusal:
        return refused_vote(verdict, advice, advice.refusal)
    hint = hint and _markdown(Paragraph(hint, advice.items))
    healthy = None if has_failed else True  # The recording doesn't show whether the Raft or the test is wrong.
    return only_text(verdict, hint, _markdown(Paragraph(facts.summary(), ends)), guess, healthy=healthy, hint=hint)


def _broken_rule(timeline: Timeline, name: str, abort: Abort | None) -> Finding | None:
    """Return the first broken rule of Raft, or else contradicting answers to clients, or None."""
    found = partial(_finding, timeline, name)
    events_at = ((at, timeline.event(at)) for at in timeline.postings("InvariantBroken"))
    broken = {at: it for at, it in events_at if isinstance(it, InvariantBroken)}
    if abort and abort_can_explain(broken.values()):
        return None
    for position, event in broken.items():
        if event.proofs and event.invariant in TEXTS_BY_RULE:
            node = timeline.state(position).nodes.get(event.node or "")
            term, role = (node.current_term, node.role) if node else (UNKNOWN, UNKNOWN)
            events = list(timeline.events(0, len(timeline)))
            rule = texts_for(event, term, is_leader=role is LEADER, log=node.log if node else None, events=events)
            name_of_rule = shown(event.invariant)
            effect = tr("The rule {invariant} says: {sentence}", invariant=name_of_rule, sentence=rule.sentence)
            action = _action(rule.look_at, (rule.advice, *rule.otherwise), rule.checklist)
            return found("broken-rule", _sentence(event.text), effect, event.proofs, position, action)
    for position, event in broken.items():
        if event.invariant == "Linearizability":
            effect = tr("The checker Porcupine can't put the requests in an order that explains all answers.")
            reason = tr(
                "A node must apply the client's entry before it answers. Check that no other entry has taken this "
                "index. A node must apply a repeated request only once."
            )
            action = Action(tr("Look at the code that answers clients."), reason=reason)
            proofs = [(position, _sentence(event.text))]
            headline = tr("The answers to the clients contradict each other.")
            return found("broken-rule", headline, effect, proofs, position, action)
    return None


def _finding(
    timeline: Timeline, name: str, kind: str, headline: str, effect: str, proofs: Sequence[tuple[int, str]], main: int,
    *actions: Action,
) -> Finding:  # fmt: skip
    steps = tuple(_step(timeline, name, *it) for it in proofs)
    nodes = tuple(sorted({node for it in steps if (node := timeline.event(it.event).node)}))
    return Finding(kind, headline, effect, nodes, steps[0].at_us, steps[-1].at_us, steps, main, actions)


def _action(text: str, paragraphs: Sequence[str], checklist: Sequence[str] = ()) -> Action:
    """Return one action for all possible causes. Several actions would get numbers, like steps."""
    return Action(text, reason="\n".join((*filter(None, paragraphs), *(f"- {it}" for it in checklist))))


def _report(*findings: Finding) -> Diagnosis:
    return Diagnosis(False, findings[0].headline, findings)


def _markdown(paragraph: Paragraph) -> str:
    return "\n".join(paragraph.lines("-"))


def _sentence(text: str) -> str:
    return tr("{text}.", text=shown(text))


def _step(timeline: Timeline, name: str, position: int, text: str) -> ProofStep:
    at_us, origin = timeline.time_of(position), timeline.origin(position)
    when = format_clock(at_us) if timeline.header.has_real_times else tr("step {number}", number=at_us)
    file, line = (origin.file, origin.line) if origin else (name, position + 2)
    return ProofStep(shown(text), position, at_us, when, file, line)
