"""Write the notes below the result of a check: what raftlab couldn't check, and which other causes are possible."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.recorded import Assumption, State, Violation
from raftlab.core.invariants.recorded.disks import KILL_US
from raftlab.core.model import FOLLOWER, LEADER
from raftlab.importers.own_raft.hints import (
    ZERO_AS_NO_VOTE,
    can_show_elections,
    early_recorder,
    termless_snapshot,
    zero_breaks_rule,
)
from raftlab.language import listed, sentences, shown, tr
from raftlab.own_raft.elections import why_no_leader
from raftlab.own_raft.facts import Elections
from raftlab.own_raft.paragraph import Paragraph

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.core.origin import Doubt
    from raftlab.importers.imported import Imported
    from raftlab.importers.own_raft.recording import Recording

NO_LEADER: Final = tr("The recording shows no node that becomes the leader.")
NO_SAVES: Final = tr(
    "The recording shows no call of the recorder's `saved()` (in Go: `Saved()`). So raftlab can't check the rule "
    "Saved Before Seen."
)
_LOST_DATA: Final = ("Commit Is Final", "Leader Completeness", "State Machine Safety")
"""If one of these rules breaks, the cluster has lost a committed entry."""
_MOST_FIELDS: Final = 5
_MANY_TERMS: Final = 4
"""Correct code can have no winner in a few terms, but hardly in this many."""
_UNCHECKED: Final = {
    Assumption.ENTRIES: tr(
        "The field `log` leaves out some entries up to index `last`. So raftlab can't check the rules about logs and "
        "majorities."
    ),
    Assumption.EVERY_CHANGE: tr(
        "Perhaps the recording doesn't show every change, so raftlab can't check the rules about majorities. Start "
        "the recorder when the node starts. Record each change before the node sends a message, also at the start of "
        "an election. If you already do this, check that a node refuses a RequestVote from a lower term."
    ),
    Assumption.VOTERS: tr(
        "The recording doesn't show which nodes are voters. So raftlab can't check the rules about majorities. This "
        "happens if the voters change, or if the first line of a node comes after a commit. It also happens if you "
        "give several files, and the total number of nodes is even. Then a file might be missing."
    ),
    Assumption.NO_LEARNERS: tr(
        "At least one node never votes in this recording. If such nodes are learners, don't record them. "
        "If they are voters, a node has acted without a majority. Then check how your code counts a majority."
    ),
    Assumption.MAJORITIES: tr(
        "In the recording, a node becomes the leader or commits an entry without a majority. But perhaps some lines "
        "are missing. To be sure, give each line a number in the field `n`: 1, 2, 3 and so on."
    ),
    Assumption.VOTES: tr(
        "The field `vote` never contains the name of a node. So raftlab can't check the rules about votes. "
        "Record each vote, and use the same names in `node` and `vote`."
    ),
    Assumption.ORDER: tr(
        "With several files, raftlab can't be sure about the order of the lines. So it can miss a node that becomes "
        "the leader or commits an entry too early. To check this, let all nodes write into one file."
    ),
}
"""The note for each false assumption."""
_AFTER_ODD_VOTE: Final = tr(
    "raftlab can't check the rules about majorities in this recording. A wrong vote can look like a missing line, so "
    "check the votes first. If they are correct, check that a node records every change before it sends a message."
)


def notes_on(recording: Recording, trace: Imported) -> Iterator[str | Paragraph]:
    """Yield the notes for a recording, in reading order."""
    if unknown := recording.unknown_fields():
        yield tr(
            "raftlab ignores the fields that it doesn't know, such as {fields}. "
            "If a name is wrong, correct it: `raftlab guide own-raft` shows the right names.",
            fields=listed(f"`{it}`" for it in unknown[:_MOST_FIELDS]),
        )
    starts_early = any(early_recorder(it, recording) for it in recording.verdict.violations[:1])
    if _looks_like_next_test(recording) and not starts_early:
        yield tr(
            "Most nodes go back to term 0. If the file has several tests, use `--test` to give each test its own file."
        )
    assumption = recording.false_assumption()
    # A late or kept vote can look like a missing line, so its hint comes before the doubts about the recorder.
    has_odd_vote = bool(recording.verdict.late_votes) or any(recording.kept_votes())
    is_explained = assumption is Assumption.EVERY_CHANGE and has_odd_vote and not trace.doubt
    # A wrong vote or term after a restart looks like a missing line, too. But the broken rule already explains it.
    restarts = (it.state for it in recording.verdict.violations if it.state.restarted)
    if assumption is Assumption.EVERY_CHANGE and any(it.has_new_vote or it.term < it.previous.term for it in restarts):
        assumption = None
    if len(recording.nodes) == 1:
        yield tr(
            "The recording has only one node. If your cluster has more nodes, check the files of all nodes together."
        )
    elif assumption and not is_explained:
        yield sentences(perhaps_broken(trace.doubt) if trace.doubt else "", _UNCHECKED[assumption])
    if violations := recording.verdict.violations:
        first, *later = violations
        yield from _other_causes(first, recording)
        if later:
            yield _later_rules(later, recording)
    if recording.clusters > 1:
        yield _several_clusters(recording)
    if only_lacks_leader(recording, trace):
        yield _no_leader(recording, trace)
    # If the code never sets `before`, the snapshot gets a note, but doesn't count as a possible bug.
    snapshot = None if recording.sets_before else termless_snapshot(recording, trace)
    for bug in sorted(filter(None, (*trace.hints, snapshot)), key=lambda it: bool(it.example)):
        text, advice = sentences(shown(bug.text), shown(bug.effect)), sentences(*map(shown, bug.advice))
        if bug.example:
            yield from (text, shown(bug.example), advice)
        else:
            yield sentences(text, advice, tr("See {places}.", places=bug.place))
    if is_explained:
        yield _AFTER_ODD_VOTE
    if not recording.verdict.violations:
        yield from _saving_notes(recording)
        if recording.omits_before:
            yield tr(
                "The recording has snapshots, but not the field `before`. So raftlab can't check a snapshot's term. "
                "Record the term of the snapshot's last entry in `before`."
            )


def _looks_like_next_test(recording: Recording) -> bool:
    """Return whether most nodes are back in term 0 at the same time, and have no entries."""
    back_at_zero: set[str] = set()
    for state in (it for it in recording.states if not it.dead):
        if state.term or state.log.last_term:
            back_at_zero.discard(state.node)
        elif state.previous.term:
            back_at_zero.add(state.node)
        if 2 * len(back_at_zero) > len(recording.nodes):
            return True
    return False


def only_lacks_leader(recording: Recording, trace: Imported) -> bool:
    """Return whether no node becomes the leader, and no broken rule or possible bug can explain this."""
    has_leader = any(it.role is LEADER for it in recording.states)
    return can_show_elections(recording) and not (has_leader or recording.verdict.violations or trace.hints)


def _no_leader(recording: Recording, trace: Imported) -> Paragraph:
    logs, place = {it.node: it.log for it in recording.states}, partial(recording.place_of_event, trace)
    elections = Elections(trace.events, logs, recording.has_clock, place)
    advice, terms = why_no_leader(elections), {it.term for it in elections.starts}
    return Paragraph(sentences(NO_LEADER, advice.text), advice.items, fits_early_end=len(terms) < _MANY_TERMS)


def perhaps_broken(doubt: Doubt) -> str:
    """Return the sentence for a doubt."""
    text = tr("Perhaps {node} breaks the rule {rule} at {place}.")
    return text.format(node=doubt.node, rule=shown(doubt.rule), place=doubt.place)


def _several_clusters(recording: Recording) -> str:
    return tr(
        "The nodes restart with no saved state, so raftlab assumes that this file contains {count} clusters. "
        "The debugger shows only the cluster that begins at line {line}. Have you used this file for several "
        "runs? Then use a new file for each run. Does your test start several clusters? Then check each "
        "subtest alone, with `raftlab check --test`. If neither is true, your nodes have lost their "
        "saved state, or the recorder starts before they have read it.",
        count=recording.clusters,
        line=recording.states[0].line,
    )


def _saving_notes(recording: Recording) -> Iterator[str]:
    if recording.verdict.forgiven:
        yield tr(
            "{node} changes its term, vote or log, and crashes less than {ms} ms later. After the restart, this "
            "change is lost. raftlab allows this loss, because a test can disconnect the disk just before a "
            "crash. But check that your nodes save each change before they answer.",
            node=recording.verdict.forgiven[0].node,
            ms=KILL_US // 1000,
        )
    if Assumption.SAVES not in recording.verdict.assumptions:
        yield NO_SAVES


def _later_rules(later: Sequence[Violation], recording: Recording) -> str:
    """Name the rules that break after the first one, and quote the worst. The first rule alone can look harmless."""
    worst = next((it for it in later if it.invariant in _LOST_DATA), later[0])
    text = tr("This run also breaks {rules}. See {place}: {quotation}")
    if len(later) > 1:
        text = tr("This run also breaks {rules}. For {rule}, see {place}: {quotation}")
    return text.format(
        rule=shown(worst.invariant),
        rules=listed(shown(it.invariant) for it in sorted(later, key=lambda it: it is not worst)),
        place=recording.place(worst.state),
        quotation=shown(worst.text),
    )


def _other_causes(first: Violation, recording: Recording) -> Iterator[str]:
    """Yield the possible causes of the first broken rule that the rule's advice doesn't name."""
    state, states = first.state, recording.states
    if zero_breaks_rule(recording):
        fact = tr("Each node starts with a vote for S0, and no line shows a running node without a vote.")
        yield sentences(fact, shown(ZERO_AS_NO_VOTE))
    lacks_majority = first.invariant in ("Step Down", "Election Quorum", "Quorum Commit")
    if lacks_majority and state.term and Assumption.NUMBERED in recording.verdict.assumptions:
        yield tr(
            "You can also get this result if your code records a change too late, or never. Each node must record its"
            " state before it sends a message."
        )
    stores_deleted_again = any(it.previous is state and it.added[:1] == (state.deleted,) for it in states)
    records_snapshots = any(it.log.snapshot_index for it in states)
    if _looks_like_snapshot(state) and not stores_deleted_again and not records_snapshots:
        yield tr(
            "If your code takes snapshots, check whether {node} takes one here. A snapshot that you don't record looks "
            "like deleted entries. `raftlab guide own-raft` explains how to record snapshots.",
            node=state.node,
        )
    looks_like_restart = state.role is FOLLOWER and state.commit <= state.log.snapshot_index
    if (
        first.invariant in ("Monotonic Term", "Monotonic Commit")
        and looks_like_restart
        and not state.forgets_after_restart
    ):
        yield tr(
            "If your test restarts {node} here, raftlab has missed the restart. Start the recorder each time a node "
            "starts, after the node has read its saved state.",
            node=state.node,
        )
    if first.invariant == "Persistent State" and _forgets_only_term(state):
        yield tr("If {node} has sent no message in a forgotten term, this loss is safe.", node=state.node)
    unsaved = {"Persistent State": state.previous, "Saved Before Seen": state}.get(first.invariant)
    following = next((it for it in states if it.previous is unsaved), None)
    if following and following.restarted:  # No line with `down` is between the unsaved change and the restart.
        yield tr(
            "The recording doesn't show the crash of {node} before its restart in line {line}. A crashed node can "
            "still run for a moment, but can't save its changes. So this result is right only if {node} made the "
            "change before its crash. To be sure, record the field `down` at the crash, before the restart. "
            "`raftlab guide own-raft` explains how.",
            line=following.line,
            node=state.node,
        )


def _forgets_only_term(restart: State) -> bool:
    """Return whether a restart undoes a new term, but no vote and no change of the log."""
    old = restart.previous
    while old.term > restart.term and old.vote is None and old.log is old.previous.log:
        old = old.previous
    return (old.term, old.vote) == (restart.term, restart.vote) and restart.log is old.log


def _looks_like_snapshot(state: State) -> bool:
    """Return whether the log has lost only committed entries at its start, and the other entries have moved up."""
    old, new = ([(it.term, it.text) for it in log] for log in (state.previous.log, state.log))
    lost = len(old) - len(new)
    return 0 < lost <= state.commit and len(new) < state.commit and old[lost:] == new
