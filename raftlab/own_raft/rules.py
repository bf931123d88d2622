"""Describe each rule of Raft, and tell students which part of their code to check if the rule is broken."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.events import (
    BecameCandidate,
    BecameLeader,
    EntriesAppended,
    Event,
    InvariantBroken,
    LogTruncated,
    VoteGranted,
)
from raftlab.core.events.replication import appended_by
from raftlab.core.log import Entry, Log
from raftlab.core.widths import cut
from raftlab.language import sentences, shown, tr


class RuleTexts(Struct, frozen=True):
    """The texts for one rule. `section` is from the Raft paper, and `effect` says what can happen without the rule."""

    section: str
    sentence: str
    effect: str
    look_at: str
    advice: str = ""
    otherwise: tuple[str, ...] = ()  # These paragraphs name less likely causes. The checklist belongs to the last one.
    checklist: tuple[str, ...] = ()

    def after(self, look_at: str, advice: str) -> RuleTexts:
        """Return texts that name a more likely cause first. The usual advice follows it."""
        if look_at == self.look_at and self.otherwise:  # These texts already name this cause first.
            return replace(self, advice=advice)
        otherwise = sentences(tr("If that code is correct, the bug is elsewhere."), self.look_at, self.advice)
        rest = tuple(it for it in self.checklist if it not in advice)
        return replace(self, look_at=look_at, advice=advice, otherwise=(otherwise, *self.otherwise), checklist=rest)

    def instead(self, look_at: str, advice: str) -> RuleTexts:
        """Return texts that name only another cause."""
        return replace(self, look_at=look_at, advice=advice, checklist=())

    def checking_first(self, *items: str) -> RuleTexts:
        """Return texts whose checklist begins with these items."""
        return replace(self, checklist=(*items, *(it for it in self.checklist if it not in items)))


_REQUEST_VOTE: Final = tr("Look at the code that answers RequestVote.")
_APPEND_ENTRIES: Final = tr("Look at the code that answers AppendEntries.")
_SENDING: Final = tr("Look at the code that sends entries, and at the code that stores them.")
_SNAPSHOT: Final = tr("Look at the code that takes or installs a snapshot.")
_ELECTION: Final = tr("Look at the code that starts an election.")
_COUNTING: Final = tr("Look at the code that counts the votes.")
_LEADER_COMMIT: Final = tr("Look at the code that increases the leader's commit index.")
_FOLLOWER_COMMIT: Final = tr("Look at the code that sets a follower's commit index.")
_TWO_LEADERS: Final = tr("So two nodes can become leaders in the same term.")
_LOSS: Final = tr("So the cluster can lose a committed entry.")
_DIFFERENT: Final = tr("So two nodes can apply different commands at the same index.")
_CONFLICT: Final = tr("If an old entry conflicts with a new entry, delete the old entry and all entries after it.")
_OLD_LEADER: Final = tr(
    "An old leader can still send requests. If a request's term is lower than the node's term, refuse it."
)
_COMPARE_TERMS: Final = tr(
    "At each index, compare the terms of the new entry and the stored entry. If the terms are equal everywhere, keep "
    "all stored entries. Otherwise delete the first entry whose term differs, and all entries after it."
)
_PREVIOUS: Final = tr(
    "Before the node changes its log, it needs an entry at `prevLogIndex` with the term `prevLogTerm`. "
    "Otherwise the node must refuse the request."
)
_HEARTBEAT: Final = tr(
    "If the log has no entry at `prevLogIndex` with the term `prevLogTerm`, refuse the request, even a heartbeat."
)
_COMMIT_LIMIT: Final = tr("The new commit index must not be higher than the request's `prevLogIndex + len(entries)`.")
_MAJORITY_SIZE: Final = tr("Check the size of the majority: it is more than half of all nodes.")
_LATE_VOTE: Final = tr(
    "A vote can arrive late. Count the vote only if this node is still a candidate, and its term has not "
    "changed since the request."
)
_COUNT_ONCE: Final = tr(
    "Count each voter only once, and only if `voteGranted` is true. Reset the count at the start of each election."
)
_ONLY_NEW: Final = tr("Append only the entries that the log doesn't have yet.")
_FIRST_SENT: Final = tr("Check the leader, too: the entries in its request must begin at `prevLogIndex + 1`.")
_CREATOR: Final = tr("Also check that only the leader creates entries.")
_KEEP_TERM: Final = tr("When a follower stores entries from AppendEntries, it must keep each entry's own term.")
_CAPITALS: Final = tr("In Go, the name of each field in an RPC must start with a capital letter.")
_COMMAND_ARRIVES: Final = sentences(tr("Check that the whole command arrives."), _CAPITALS)
_SAME_COMMAND: Final = tr(
    "Do the two texts mean the same command? Then your Raft can be correct. Record each command as the same short "
    "text on all nodes, such as its ID."
)
_NO_DELETION: Final = tr("The logs conflict, but raftlab sees no node that deletes an entry.")
_NEW_SNAPSHOT: Final = tr(
    "{node} breaks the rule when it records a new snapshot. When the node shortens its log, each remaining entry must "
    "keep its index. Also check the recorded field `first`."
)
_CONFIRMS_CONFLICT: Final = tr(
    "Check the code that answers AppendEntries, too. A follower must replace a conflicting entry before it confirms a "
    "request."
)
_COMMAND_WIDTH: Final = 40
_NO_COMMAND: Final = ("nil", "None", "null", '""')
"""The recorders write a missing command like this."""

TEXTS_BY_RULE: Final = {
    "Vote Once": RuleTexts(
        "5.2",
        tr("A node votes for only one candidate in a term."),
        _TWO_LEADERS,
        tr("Look at the code that sets or resets the vote."),
        tr(
            "If the node has already voted for another candidate in this term, it must refuse to vote. Reset the vote "
            "only when a new term begins."
        ),
    ),
    "Vote Up To Date": RuleTexts(
        "5.4.1",
        tr("A node refuses to vote for a candidate whose log is behind the node's own log."),
        _LOSS,
        _REQUEST_VOTE,
        tr(
            "First compare the terms of the last entries in the two logs. The log with the lower term is behind. If "
            "the terms are equal, the shorter log is behind. Also check the `lastLogIndex` and `lastLogTerm` that the "
            "candidate sends."
        ),
    ),
    "Monotonic Term": RuleTexts(
        "5.1",
        tr("The term of a node never decreases."),
        _TWO_LEADERS,
        tr("Look at all code that sets the term."),
        tr("Copy a message's term only if it is higher than the node's term."),
    ),
    "Candidate Term": RuleTexts(
        "5.2",
        tr("A node starts each election in a new term."),
        _TWO_LEADERS,
        _ELECTION,
        tr("The node must add 1 to its term before it asks for votes."),
    ),
    "Step Down": RuleTexts(
        "5.1",
        tr("A leader that sees a higher term becomes a follower."),
        _TWO_LEADERS,
        tr("Look at the code that handles a higher term."),
        tr("This code must also make the node a follower. The higher term can come in a request or in an answer."),
    ),
    "Election Quorum": RuleTexts(
        "5.2",
        tr("A leader needs votes from a majority in its own term."),
        _TWO_LEADERS,
        _COUNTING,
        checklist=(_MAJORITY_SIZE, _COUNT_ONCE, _LATE_VOTE),
    ),
    "Election Safety": RuleTexts(
        "5.2",
        tr("A term has at most one leader."),
        _DIFFERENT,
        _COUNTING,
        tr(
            "A candidate needs votes from a majority in its current term. A leader must step down when it "
            "sees a higher term."
        ),
    ),
    "Leader Creates Entries": RuleTexts(
        "5.3",
        tr("Only a leader creates new entries, and it gives them its current term."),
        _DIFFERENT,
        tr("Look at all code that adds entries to the log."),
        sentences(tr("If a node is not the leader, it must refuse new commands."), _KEEP_TERM),
    ),
    "Same Index": RuleTexts(
        "5.3",
        tr("A follower stores each entry at the same index as the leader."),
        _DIFFERENT,
        _APPEND_ENTRIES,
        checklist=(
            tr(
                "The first entry of a request belongs at `prevLogIndex + 1`, even if the follower's log is longer. "
                "If the log ends before `prevLogIndex`, refuse the request."
            ),
            _CONFLICT,
            _ONLY_NEW,
            _FIRST_SENT,
            _CREATOR,
        ),
    ),
    "Leader Append-Only": RuleTexts(
        "5.3",
        tr("A leader never deletes or changes its own entries."),
        _LOSS,
        _APPEND_ENTRIES,
        tr(
            "A node must refuse a request whose term is lower than the node's term. If the request's term is higher, a"
            " leader must step down."
        ),
    ),
    "Current Leader": RuleTexts(
        "5.1",
        tr("A node accepts entries only from the leader of its current term."),
        _LOSS,
        _APPEND_ENTRIES,
        _OLD_LEADER,
    ),
    "Needless Truncation": RuleTexts(
        "5.3",
        tr("A follower deletes entries only if they conflict with the leader's entries."),
        _LOSS,
        _APPEND_ENTRIES,
        checklist=(sentences(tr("A request with fewer entries can arrive late."), _COMPARE_TERMS), _OLD_LEADER),
    ),
    "Commit Is Final": RuleTexts(
        "5.3",
        tr("A node never deletes an entry that it has committed."),
        _DIFFERENT,
        _APPEND_ENTRIES,
        checklist=(_OLD_LEADER, tr("Commit only entries that match the leader's log."), _COMPARE_TERMS),
    ),
    "Log Matching": RuleTexts(
        "5.3",
        tr("If two logs have an entry with the same index and term, the logs match up to this entry."),
        _DIFFERENT,
        _APPEND_ENTRIES,
        checklist=(_PREVIOUS, _CONFLICT, _ONLY_NEW, _KEEP_TERM, _CREATOR),
    ),
    "Leader Completeness": RuleTexts(
        "5.4",
        tr("A leader has all entries that were committed in lower terms."),
        _LOSS,
        _REQUEST_VOTE,
        tr(
            "A node must refuse to vote for a candidate whose log is behind the node's own log. If your code "
            "already does this, check whether a leader or a follower committed the entry too early. "
            "Also check that a node refuses AppendEntries from a lower term."
        ),
    ),
    "Own Term": RuleTexts(
        "5.4.2",
        tr("A leader commits entries from older terms only together with an entry from its own term."),
        tr("In some runs, the cluster can lose such an entry."),
        _LEADER_COMMIT,
        tr(
            "It is not enough that a majority has stored the entry. In some runs, a "
            "node without this entry wins an election because its last entry has a higher term. That node then "
            "replaces the committed entry (Figure 8 in the Raft paper). So the entry at the new commit index "
            "must also be from the current term."
        ),
    ),
    "Quorum Commit": RuleTexts(
        "5.3",
        tr("A node commits an entry only when a majority has stored it."),
        _LOSS,
        _LEADER_COMMIT,
        checklist=(
            _MAJORITY_SIZE,
            tr(
                "When a follower confirms a request, set its `matchIndex` to that request's "
                "`prevLogIndex + len(entries)`."
            ),
            tr("Ignore answers from older terms."),
            tr("Reset `matchIndex` after each election."),
            _CONFIRMS_CONFLICT,
        ),
    ),
    "State Machine Safety": RuleTexts(
        "5.4.3",
        tr("All nodes commit the same entry at each index."),
        _DIFFERENT,
        _APPEND_ENTRIES,
        checklist=(_HEARTBEAT, _CONFLICT, _COMMIT_LIMIT),
    ),
    "Commit Within Log": RuleTexts(
        "5.3",
        tr("A node commits only entries that are in its log."),
        _DIFFERENT,
        _FOLLOWER_COMMIT,
        sentences(
            tr(
                "The new commit index is `min(leaderCommit, prevLogIndex + len(entries))`. But never lower the commit "
                "index. The follower must check `prevLogIndex` before it uses this formula."
            ),
            _HEARTBEAT,
        ),
    ),
    "Monotonic Commit": RuleTexts(
        "5.3",
        tr("The commit index of a running node never decreases."),
        tr("So the node forgets that some entries are safe."),
        tr("Look at all code that sets the commit index."),
        tr(
            "Change the commit index only if the new value is higher. An old AppendEntries or InstallSnapshot can"
            " arrive late. A new leader can also send a lower commit index. Ignore the lower value in each case."
        ),
    ),
    "Snapshot Term": RuleTexts(
        "7",
        tr("A snapshot keeps the index and the term of its last entry."),
        tr("So the node can give wrong answers to RequestVote and AppendEntries."),
        _SNAPSHOT,
        tr(
            "Before you shorten the log, read the term of the snapshot's last entry. Store this term in the snapshot, "
            "not the node's current term."
        ),
    ),
    "Saved Before Seen": RuleTexts(
        "5",
        tr("A node saves its term, its vote and its log before it answers."),
        tr("If a node answers first and then crashes, it can vote twice or lose a committed entry."),
        tr("Look at the code that makes this change."),
        tr(
            "Save each change at once, before the node sends a message. A recording shows no messages, so raftlab "
            "can't see whether a later save is early enough. "
            "If your code already saves at once, call the recorder's `saved()` (in Go: "
            "`Saved()`) after each save."
        ),
    ),
    "Persistent State": RuleTexts(
        "5",
        tr("A node keeps its term, its vote and its log when it restarts."),
        tr("So after a crash, a node can vote twice or lose a committed entry."),
        tr("Look at the code that saves and reads the state."),
        tr(
            "Save the state after each change of the term, the vote or the log. A restarting node must read all three "
            "values back. Start the recorder after the node has read its saved state."
        ),
    ),
}
_ABOUT_STORING: Final = ("Same Index", "Leader Append-Only", "Current Leader", "Needless Truncation", "Commit Is Final")
_COMPARE_COMMANDS: Final = ("Log Matching", "Leader Append-Only", "Commit Is Final", "Leader Creates Entries")


def _last_proof(broken: InvariantBroken) -> int:
    """Return the position of the event that breaks the rule."""
    return broken.proofs[-1][0]


def _entries_in_proofs(broken: InvariantBroken, events: Sequence[Event]) -> list[Entry]:
    """Return the entries that the proofs show at the index of the violation."""
    proofs = (entry for at, _ in broken.proofs for event in events[at : at + 1] for entry in appended_by(event))
    return [it for it in proofs if it.index == broken.index]


def _shows_conflict(broken: InvariantBroken, events: Sequence[Event]) -> bool:
    """Return whether the proofs show entries from different terms at the index of the violation."""
    return len({it.term for it in _entries_in_proofs(broken, events)}) > 1


def _may_keep_conflicts(broken: InvariantBroken, events: Sequence[Event]) -> bool:
    """Return whether the run goes on after a wrong commit, and no node ever deletes an entry."""
    if not any(type(it) is BecameLeader for it in events[_last_proof(broken) :]):
        return False  # Many tests stop at a wrong commit, before the follower can delete its entry.
    return not any(type(it) is LogTruncated or (type(it) is EntriesAppended and it.in_place) for it in events)


def _has_changed_term(log: Log | None, index: int, events: Sequence[Event]) -> bool:
    """Return whether the winner of this entry's term stores its command at this index, but never with this term."""
    entry = None if log is None else log.entry(index)
    if entry is None or not entry.text:
        return False
    winners = {it.node for it in events if type(it) is BecameLeader and it.term == entry.term}
    copies = (it for event in events if event.node in winners for it in appended_by(event))
    terms = [it.term for it in copies if (it.index, it.text) == (entry.index, entry.text)]
    return bool(terms) and terms[0] < entry.term and entry.term not in terms


def _wrong_copy(broken: InvariantBroken, events: Sequence[Event]) -> str:
    """Return advice if an entry arrives without its term, or at too low an index. Otherwise return ""."""
    if not broken.index or broken.has_new_snapshot:
        return ""
    stored = [(event.node, it) for event in events[: _last_proof(broken) + 1] for it in appended_by(event)]
    terms = [(node, it.term) for node, it in stored if it.index == broken.index]
    if (node := next((node for node, term in terms if not term), None)) and terms[0][1]:
        fact = tr(
            "{node} stores entry {index} with term 0, so perhaps the entry's term doesn't arrive.",
            node=node,
            index=broken.index,
        )
        return sentences(fact, _CAPITALS)
    if broken.different_command in (None, *_NO_COMMAND):
        return ""
    copies = [(node, it) for node, it in stored if it.text == broken.different_command]
    if not copies or copies[0][1].index <= broken.index:
        return ""
    return tr(
        "Earlier, {node} stored `{command}` as entry {index}. The first entry in a request must be the leader's "
        "entry `prevLogIndex + 1`. The follower must store it at that index, too.",
        node=copies[0][0],
        command=cut(copies[0][1].text, _COMMAND_WIDTH),
        index=copies[0][1].index,
    )


def _two_forms(broken: InvariantBroken, events: Sequence[Event]) -> str:
    """Return advice if two copies of the entry have different kinds of brackets or quotes. Otherwise return "".

    Such texts can be one command, for example an object and its JSON. Two real commands mostly have the same form.
    """
    mismatch = next((it for it in events if type(it) is InvariantBroken and it.different_command), None)
    if mismatch is None or mismatch.index != broken.index or broken.invariant not in _COMPARE_COMMANDS:
        return ""
    texts = [it.text for it in _entries_in_proofs(mismatch, events) if it.text not in _NO_COMMAND]
    if len({frozenset(re.findall(r"""[(\[{'"]""", it)) for it in texts}) < 2:
        return ""
    fewest, *_, most = sorted(({*re.findall(r"\w+", it)} for it in texts), key=len)
    if not fewest <= most:  # Another form can add the names of fields, but it keeps the values.
        return ""
    fact = tr(
        "This can be a false alarm. The recording shows entry {index} in two forms: `{one}` and `{other}`.",
        index=broken.index,
        one=texts[0],
        other=texts[-1],
    )
    return sentences(fact, _SAME_COMMAND)


def texts_for(
    broken: InvariantBroken, term: int, *, is_leader: bool, log: Log | None, events: Sequence[Event]
) -> RuleTexts:
    """Return the texts for a rule that a node breaks in this term. `events` has the whole run."""
    fitting = _most_exact_texts(broken, term, is_leader=is_leader, log=log, events=events)
    causes = (
        (TEXTS_BY_RULE["Step Down"].look_at, shown(broken.late_step_down)),
        (tr("Look at the code that restarts a node."), shown(broken.early_recorder or broken.commit_at_restart)),
        (tr("Look at the code that saves and reads the snapshot."), shown(broken.lost_snapshot)),
        (_SNAPSHOT, shown(broken.moved_entries)),
        (_SENDING, _wrong_copy(broken, events)),
        (tr("Look at the code that records the commands."), _two_forms(broken, events)),
    )
    return next((fitting.after(look_at, advice) for look_at, advice in causes if advice), fitting)


def _most_exact_texts(
    broken: InvariantBroken, term: int, *, is_leader: bool, log: Log | None, events: Sequence[Event]
) -> RuleTexts:
    """Return the texts in `TEXTS_BY_RULE`, or more exact texts if the run shows a known mistake.

    Each rule has only a few cases, and they are next to each other. Only the order within one rule matters.
    """
    usual = TEXTS_BY_RULE[broken.invariant]
    is_all_snapshot = log is not None and 0 < log.snapshot_index == log.last_index
    match broken.invariant:
        case "Election Quorum" | "Election Safety":
            return _for_election(usual, broken, term)
        case "Candidate Term" if term == 0 and not any(type(it) is BecameCandidate and not it.term for it in events):
            return _for_election(usual, broken, term)  # Without a candidate, the recorded role is probably wrong.
        case "Log Matching":
            return _for_log_matching(usual, broken, events)
        case "Needless Truncation" | "Commit Is Final" if is_all_snapshot:
            look_at = tr("Look at the code that handles InstallSnapshot and AppendEntries.")
            return replace(usual, look_at=look_at).checking_first(
                tr("If a snapshot ends at or before the node's commit index, ignore this snapshot."),
                tr("If the log has the snapshot's last entry with the same term, keep all entries after it."),
            )
        case rule if rule in _ABOUT_STORING and broken.has_new_snapshot:
            return usual.after(_SNAPSHOT, _NEW_SNAPSHOT.format(node=broken.node))
        case "Needless Truncation" | "State Machine Safety" if _has_changed_term(log, broken.index, events):
            return replace(usual, advice=sentences(_KEEP_TERM, _CREATOR), checklist=())
        case "State Machine Safety" if not is_leader and _may_keep_conflicts(broken, events):
            return replace(usual, advice=_NO_DELETION, checklist=(_CONFLICT, _HEARTBEAT, _COMMIT_LIMIT))
        case "Quorum Commit" if not is_leader:
            advice = tr(
                "A follower must not raise its commit index above the request's `leaderCommit`. Also check the "
                "`leaderCommit` that the leader sends."
            )
            return usual.instead(_FOLLOWER_COMMIT, advice)
        case "Quorum Commit" if _shows_conflict(broken, events):
            if _may_keep_conflicts(broken, events):
                usual = replace(usual, checklist=tuple(it for it in usual.checklist if it != _CONFIRMS_CONFLICT))
                return usual.after(_APPEND_ENTRIES, sentences(_NO_DELETION, _CONFLICT))
            return usual.checking_first(_MAJORITY_SIZE, _CONFIRMS_CONFLICT)
        case "Commit Within Log" if is_leader:
            advice = tr(
                "raftlab counts entries from 1. Leave out `log[0]` only if it is a placeholder. Add 1 to `commit` only "
                "if your first real entry has index 0. If the recording is right, check the code that increases the "
                "leader's commit index."
            )
            return usual.instead(tr("Look at the code that records the log and the commit index."), advice)
        case "Saved Before Seen" if broken.index:  # Only a leader's commit of an unsaved entry has an index.
            return replace(usual, look_at=tr("Look at the code where the leader appends a new entry."))
        case "Saved Before Seen" if not is_leader and appended_by(events[_last_proof(broken)]):
            return replace(usual, look_at=_APPEND_ENTRIES)
        case "Saved Before Seen" if type(vote := events[_last_proof(broken)]) is VoteGranted:
            return replace(usual, look_at=_ELECTION if vote.candidate == vote.node else _REQUEST_VOTE)
        case "Leader Creates Entries" if is_leader:
            return replace(usual, advice=sentences(tr("A new entry must get the leader's current term."), _OLD_LEADER))
    return usual


def _for_election(usual: RuleTexts, broken: InvariantBroken, term: int) -> RuleTexts:
    if term == 0:
        advice = tr(
            "The first election is in term 1, so term 0 can't have a leader. If you give the recorder a list of roles, "
            "its order is probably wrong. Use the order of your own constants. Also check that each node starts as a "
            "follower."
        )
        return usual.instead(tr("Look at the code that records the role."), advice)
    if broken.lacks_own_vote:
        advice = tr(
            "{node} becomes the leader, although it has voted for another node. A node must vote for itself when it "
            "starts an election. Then it must refuse all other candidates of this term.",
            node=broken.node,
        )
        return usual.instead(_ELECTION, advice)
    return usual.checking_first(_LATE_VOTE) if broken.voters_from_older_terms else usual


def _for_log_matching(usual: RuleTexts, broken: InvariantBroken, events: Sequence[Event]) -> RuleTexts:
    """Look first at the line that breaks the rule: its snapshot, and then its kept entry. Then look at the run."""
    if broken.is_about_kept_entry and broken.snapshot_term:
        advice = tr(
            "If the log has the snapshot's last entry with the same term, keep all entries after it. "
            "Otherwise delete the whole log (Figure 13 in the Raft paper)."
        )
        return usual.instead(tr("Look at the code that answers InstallSnapshot."), advice)
    if broken.has_new_snapshot:
        return usual.after(_SNAPSHOT, _NEW_SNAPSHOT.format(node=broken.node))
    if broken.is_about_kept_entry:
        return usual.checking_first(_CONFLICT)
    if any(type(it) is InvariantBroken and it.invariant == "Same Index" for it in events):
        return usual.checking_first(_ONLY_NEW, _FIRST_SENT, _CONFLICT)
    if broken.different_command in _NO_COMMAND:
        return usual.checking_first(_COMMAND_ARRIVES)
    if broken.different_command is not None:
        return replace(usual, checklist=(*usual.checklist, _SAME_COMMAND, _COMMAND_ARRIVES))
    return usual
