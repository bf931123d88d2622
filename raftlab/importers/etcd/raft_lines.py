"""Patterns for the log messages of etcd's Raft library, from etcd 3.2 on.

Each pattern has a name, such as "vote_sent", which we call its form. The pattern's groups become the `args` of a Fact.
A message that looks like Raft's but matches no pattern has the form "unknown". Node ids are hexadecimal, without
leading zeros. The id `0` means nobody.
"""

# not translated: these are the words of etcd
from __future__ import annotations

import re
from functools import cache
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Iterable

_ID = r"([0-9a-f]+)"
_ME = r"[0-9a-f]+"
_POSITION = r"\[logterm: (\d+), index: (\d+)\]"
_TAIL = r"\[commit: \d+(?:, lastindex: \d+, lastterm: \d+)?\]"
_OWN = r"\[logterm: (\d+), index: (\d+), vote: ([0-9a-f]+)\]"

# These messages begin with the node's id. The patterns match only the rest. The first matching pattern wins.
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

# These messages have the node's id in another place, or no id.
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
    """Return the first word of a text. For `index(7)`, return `index(`."""
    word = text.partition(" ")[0]
    return word[: word.index("(", 1) + 1] if "(" in word[1:] else word


def _by_word(forms: Iterable[tuple[str, str]], prefix: str) -> dict[str, list[tuple[str, str]]]:
    """Return the patterns, grouped by their first word. So we try only a few for each message."""
    found: dict[str, list[tuple[str, str]]] = {}
    for form, pattern in forms:
        word = _first_word(pattern.replace("\\", ""))
        pattern = f"({pattern})" if form == "note" else pattern
        found.setdefault(word, []).append((form, prefix + pattern))
    return found


@cache  # Compiling all patterns at once would delay the start of the debugger.
def _compiled(pattern: str) -> re.Pattern[str]:
    return re.compile(pattern, re.ASCII | re.DOTALL)


_BY_WORD_AFTER_ID: Final = _by_word(_OF_A_NODE, r"[0-9a-f]+ ")
_BY_FIRST_WORD: Final = _by_word(_OTHERS, "")

_HEX: Final = frozenset("0123456789abcdef")
_ABSURD: Final = re.compile(r"[0-9][0-9]{20}")
"""Matches a number that is too long for 64 bits. Such a number can't be a term, an index or an id."""

LINE_STARTS: Final = (
    rf"{_ME}+ (?:{'|'.join(re.escape(word) for word in _BY_WORD_AFTER_ID)})[ .]?|"
    + "|".join(re.escape(word) for word in _BY_FIRST_WORD)
).encode()
"""Matches the start of each known message. With it, we can skip other lines without decoding them.

The second `+` behind the id saves time: the pattern doesn't try shorter ids.
"""

_NAMED_IN_TEXT: Final = frozenset({"new_raft", "leader_learned", "leader_lost"})
_UNKNOWN: Final = ("unknown", "", ())


def voters_last_entry(line: str) -> tuple[int, int] | None:
    """Return the term and the index of the voter's last entry, if a line about a vote shows them."""
    found = None if _ABSURD.search(line) else re.search(_OWN, line)
    return (int(found[1]), int(found[2])) if found else None


def form_of(text: str) -> tuple[str, str, tuple[str, ...]] | None:
    """Return (form, node id, args) for a message of the Raft library, or None. The id is "" if the text has none."""
    words = text.split(" ", 2)
    first = words[0]
    begins_with_id = len(words) > 1 and _HEX.issuperset(first)
    if _ABSURD.search(text) is not None:
        return _UNKNOWN if begins_with_id else None
    if forms := _BY_FIRST_WORD.get(_first_word(first)):
        for form, pattern in forms:
            if found := _compiled(pattern).fullmatch(text):
                args = found.groups("")
                return (form, args[0], args[1:]) if form in _NAMED_IN_TEXT else (form, "", args)
        return _UNKNOWN
    if not begins_with_id:
        return None
    forms = _BY_WORD_AFTER_ID.get("[quorum:" if words[1].startswith("[quorum:") else words[1], [])
    for form, pattern in forms:
        if found := _compiled(pattern).fullmatch(text):
            return form, first, found.groups("")
    return _UNKNOWN if forms or len(first) >= 8 else None  # A short word can only look like an id, as "added" does.
