"""The texts that etcd's raft library logs, and the pieces that matter in each.

All versions from 3.2 on, whatever envelope (zap, text, another program's) carried the text. A form is a name and a
pattern; the pattern's groups are the Fact's args (a note has one: its whole text). What is not a raft text has no form;
a text that looks like raft's but matches nothing is the form "unknown".

Identifiers are printed with `%x`, without leading zeros; `0` means nobody.
"""

# not for people: these are the words of etcd
from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Iterable

_ID = r"([0-9a-f]+)"
_ME = r"[0-9a-f]+"
_POSITION = r"\[logterm: (\d+), index: (\d+)\]"
_TAIL = r"\[commit: \d+(?:, lastindex: \d+, lastterm: \d+)?\]"
_OWN = r"\[logterm: (\d+), index: (\d+), vote: ([0-9a-f]+)\]"

# Texts that begin with their node's id, without it. In the order in which those with the same first word are tried.
_OF_A_NODE: Final = (
    ("became_follower", r"became follower at term (\d+)"),
    ("became_candidate", r"became candidate at term (\d+)"),
    ("became_pre_candidate", r"became pre-candidate at term (\d+)"),
    ("became_leader", r"became leader at term (\d+)"),
    ("vote_sent", _POSITION + rf" sent (MsgVote|MsgPreVote|vote) request to {_ID} at term (\d+)"),
    ("vote_cast", _OWN + rf" (?:cast|voted for)(?: (MsgVote|MsgPreVote) for)? ?{_ID} {_POSITION} at term (\d+)"),
    ("vote_rejected", _OWN + rf" rejected (MsgVote|MsgPreVote|vote) from {_ID} {_POSITION} at term (\d+)"),
    (
        "vote_ignored_lease",
        _OWN + rf" ignored (MsgVote|MsgPreVote|vote) from {_ID} {_POSITION} at term (\d+): lease is not expired.*",
    ),
    (
        "vote_ignored_learner",
        _OWN + rf" ignored (MsgVote|MsgPreVote|vote) from {_ID} {_POSITION} at term (\d+): learner can not vote",
    ),
    ("append_rejected", _POSITION + rf" rejected [mM]sgApp {_POSITION} from {_ID}"),
    ("vote_received", rf"received (MsgVoteResp|MsgPreVoteResp|vote) (?:(rejection) )?from {_ID} at term (\d+)"),
    (
        "append_rejection",
        rf"received MsgAppResp\(MsgApp was rejected, lastindex: (\d+)()\) from {_ID} for index (\d+)",
    ),
    (
        "append_rejection",
        rf"received MsgAppResp\(rejected, hint: \(index (\d+), term (\d+)\)\) from {_ID} for index (\d+)",
    ),
    ("append_rejection", rf"received msgApp rejection\(lastindex: (\d+)()\) from {_ID} for index (\d+)"),
    ("timeout_now_not_promotable", rf"received MsgTimeoutNow from {_ID} but is not promotable"),
    ("tally", r"has received (\d+) (?:\w+ )?votes and (\d+) vote rejections"),
    ("tally", r"\[quorum: *\d+\] has received (\d+) (?:\w+ )?votes and (\d+) vote rejections"),
    ("election_due", r"is starting a new election at term (\d+)"),
    ("note", r"is unpromotable.*"),
    ("no_state", r"is (?:learner|already leader)\. Ignored transferring leadership.*"),
    ("higher_term", rf"\[term: (\d+)\] received a (\w+) message with higher term from {_ID} \[term: (\d+)\]"),
    ("lower_term", rf"\[term: (\d+)\] ignored a (\w+) message with lower term from {_ID} \[term: (\d+)\]"),
    ("no_state", r"\[term: \d+\] ignored entry appends from a \w+ message with lower term .*"),
    ("transfer_started", rf"\[term (\d+)\] starts to transfer leadership to {_ID}"),
    ("transfer_aborted", rf"\[term (\d+)\] abort previous transferring leadership to {_ID}"),
    ("timeout_now_received", rf"\[term (\d+)\] received MsgTimeoutNow from {_ID} and starts an election.*"),
    ("note", r"\[term \d+(?: state \w+)?\] (?:transfer leadership to|ignored MsgTimeoutNow) .*"),
    ("timeout_now_sent", rf"sends MsgTimeoutNow to {_ID} immediately as .*"),
    ("timeout_now_sent", rf"sent MsgTimeoutNow to {_ID} after received MsgAppResp"),
    ("quorum_not_active", r"stepped down to follower since quorum is not active"),
    ("config", r"switched to configuration (.*)"),
    ("progress", rf"failed to send message to {_ID} because it is unreachable \[(.*)\]"),
    ("no_state", rf"failed to send snapshot to {_ME} because snapshot is temporarily unavailable"),
    ("progress", rf"decreased progress of {_ID} to \[(.*)\]"),
    ("progress", rf"paused sending replication messages to {_ID} \[(.*)\]"),
    ("progress", rf"restored progress of {_ID} \[(.*)\]"),
    ("progress", rf"snapshot \w+, resumed sending replication messages to {_ID} \[(.*)\]"),
    ("progress", rf"recovered from needing snapshot, resumed sending replication messages to {_ID} \[(.*)\]"),
    (
        "snapshot_sent",
        rf"\[firstindex: \d+, commit: (\d+)\] sent snapshot\[index: (\d+), term: (\d+)\] to {_ID} \[(.*)\]",
    ),
    ("snapshot_restored", _TAIL + r" restored snapshot \[index: (\d+), term: (\d+)\]"),
    ("no_state", _TAIL + r" starts to restore snapshot .*"),
    ("note", r"\[commit: \d+\] ignored snapshot .*"),
    ("note", r"\[commit: \d+, lastindex: \d+, lastterm: \d+\] fast-forwarded commit to snapshot .*"),
    ("leader_forgotten", rf"forgetting leader {_ID} at term (\d+)"),
    ("no_state", rf"no progress available for {_ME}"),
    ("note", r"no leader at term \d+; dropping .*"),
    ("note", r"A tick missed to fire\. Node blocks too long!"),
    ("note", r"\(leader .*\) A tick missed to fire\. Node blocks too long!"),
    ("note", r"cannot campaign at term \d+ since there are still .*pending configuration changes.*"),
    ("note", rf"not forwarding to leader {_ME} at term \d+; dropping proposal"),
    ("no_state", r"ignoring MsgHup because already leader"),
    ("note", r"ignoring conf change .*"),
    ("note", r"ignored addLeaner: .*"),
    ("note", r"can't become learner when restores snapshot .*"),
    ("note", r"appending new entries to log would exceed uncommitted entry size limit; .*"),
    ("note", r"attempted to restore snapshot .*"),
    ("note", r"invalid format of MsgReadIndexResp from .*"),
    ("note", r"state\.commit \d+ is out of range .*"),
)  # fmt: skip

# Those that name their node elsewhere, or not at all.
_OTHERS: Final = (
    (
        "new_raft",
        rf"newRaft {_ID} \[peers: \[(.*?)\], term: (\d+), commit: (\d+), applied: (\d+), "
        r"lastindex: (\d+), lastterm: (\d+)\]",
    ),
    ("leader_learned", rf"raft\.node: {_ID} (?:elected|changed) leader (?:from {_ME} to )?{_ID} at term (\d+)"),
    ("leader_lost", rf"raft\.node: {_ID} lost leader {_ID} at term (\d+)"),
    ("conflict", r"found conflict at index (\d+) \[existing term: (\d+), conflicting term: (\d+)\]"),
    ("no_state", r"replace the unstable entries from index \d+"),
    ("no_state", r"truncate the unstable entries before index \d+"),
    ("no_state", r"log \[.*\] starts to restore snapshot \[index: \d+, term: \d+\]"),
    ("no_state", rf"ignore sending snapshot to {_ME} since it is not recently active"),
    ("note", r"index\(\d+\) is out of range .* in findConflictByTerm"),
    ("note", r"pending MsgReadIndex should be released .*"),
    ("note", r"error occurred during (?:election|checking sending heartbeat): .*"),
    ("no_state", r"not initiating automatic transition out of joint configuration .*"),
    ("no_state", r"initiating automatic transition out of joint configuration .*"),
    ("no_state", r"ignoring MsgForgetLeader due to ReadOnlyLeaseBased"),
    ("note", r"propose conf .* ignored since pending unapplied configuration"),
    ("note", r"A tick missed to fire\. Node blocks too long!"),
    ("note", r"tocommit\(\d+\) is out of range .*"),
    ("note", r"applied\(\d+\) is out of range .*"),
    ("note", r"entry \d+ conflict with committed entry .*"),
    ("no_state", r"entry at .*; ignoring"),
)


def _first_word(text: str) -> str:
    """The first word of a text; of `index(7)` what stands before the number."""
    word = text.partition(" ")[0]
    return word[: word.index("(", 1) + 1] if "(" in word[1:] else word


def _by_word(forms: Iterable[tuple[str, str]], prefix: str) -> dict[str, list[tuple[str, re.Pattern[str]]]]:
    """The forms by the first word of their texts: few are tried for each text."""
    found: dict[str, list[tuple[str, re.Pattern[str]]]] = {}
    for form, pattern in forms:
        word = _first_word(pattern.replace("\\", ""))
        pattern = f"({pattern})" if form == "note" else pattern
        found.setdefault(word, []).append((form, re.compile(prefix + pattern, re.ASCII | re.DOTALL)))
    return found


_SECOND: Final = _by_word(_OF_A_NODE, r"[0-9a-f]+ ")
_FIRST: Final = _by_word(_OTHERS, "")

_HEX: Final = frozenset("0123456789abcdef")
_ABSURD: Final = re.compile(r"\d\d{20}", re.ASCII)
"""A number that no term, index or id can be: they have 64 bits."""

LINE_STARTS: Final = (
    rf"{_ME} (?:{'|'.join(re.escape(word) for word in _SECOND)})[ .]?|" + "|".join(re.escape(word) for word in _FIRST)
).encode()
"""How a text that has a form begins: for a look at the bytes before anything is decoded."""

_NAMED_IN_TEXT: Final = frozenset({"new_raft", "leader_learned", "leader_lost"})


def form_of(text: str) -> tuple[str, str, tuple[str, ...]] | None:
    """(form, the node's id or "", args) of a raft text; None if it isn't one.

    The id is "" where the text doesn't tell whose it is: then it is that of the lines around it.
    """
    words = text.split(" ", 2)
    first = words[0]
    if _ABSURD.search(text) is not None:
        return ("unknown", "", ()) if len(words) > 1 and _HEX.issuperset(first) else None
    forms = _FIRST.get(_first_word(first))
    if forms is not None:
        for form, pattern in forms:
            found = pattern.fullmatch(text)
            if found is not None:
                args = found.groups("")
                return (form, args[0], args[1:]) if form in _NAMED_IN_TEXT else (form, "", args)
    elif len(words) > 1 and _HEX.issuperset(first):
        second = "[quorum:" if words[1].startswith("[quorum:") else words[1]
        for form, pattern in _SECOND.get(second, ()):
            found = pattern.fullmatch(text)
            if found is not None:
                return form, first, found.groups("")
        if len(first) < 8 and second not in _SECOND:
            return None  # an English word of the letters a to f ("added member"), not an id
    else:
        return None
    return "unknown", "", ()
