"""Describe whether the requests and answers of the clients are linearizable."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from raftlab.core.linearizability import CheckOutcome, Verdict
from raftlab.language import tr, tr_count
from raftlab.view.clauses import followed_by


def histories_line(verdicts: Sequence[Verdict], left_out: Mapping[str, str], serializable: int = 0) -> str:
    """Return all verdicts in one line: "client histories: linearizable (124 operations)".

    The line also names the keys and reads that were not checked, and the keys for which the search gave up.
    """
    violated = [it for it in verdicts if it.outcome is CheckOutcome.VIOLATED]
    unknown = [key for it in verdicts if it.outcome is CheckOutcome.UNKNOWN for key in it.keys]
    count = sum(it.operations for it in verdicts)
    if not verdicts:
        line = tr("client histories: nothing to check")
    elif violated:
        keys = _keys([key for it in violated for key in it.keys])
        line = tr_count(
            "client histories: NOT linearizable ({keys}) ({count:,} operation)",
            "client histories: NOT linearizable ({keys}) ({count:,} operations)",
            count,
            keys=keys,
        )
    elif len(unknown) == sum(len(it.keys) for it in verdicts):
        line = tr_count(
            "client histories: unknown, because the search gave up ({count:,} operation)",
            "client histories: unknown, because the search gave up ({count:,} operations)",
            count,
        )
        unknown = []  # The line already says this about all keys, so don't list them again.
    else:
        line = tr_count(
            "client histories: linearizable ({count:,} operation)",
            "client histories: linearizable ({count:,} operations)",
            count,
        )
    if unknown:
        line = followed_by(line, tr("The result for {keys} is unknown", keys=_keys(unknown)))
    for reason in dict.fromkeys(left_out.values()):
        keys = _keys([key for key, why in left_out.items() if why == reason])
        line = followed_by(line, tr("Not checked: {keys} ({reason})", keys=keys, reason=reason))
    if serializable:
        reads = tr_count(
            "Not checked: {count} serializable read", "Not checked: {count} serializable reads", serializable
        )
        line = followed_by(line, reads)
    return line


def _keys(keys: Sequence[str]) -> str:
    """Return the first few keys, and how many more there are."""
    few = ", ".join(keys[:4])
    if len(keys) > 4:
        return tr("keys {few} and {count} more", few=few, count=len(keys) - 4)
    return tr_count("key {keys}", "keys {keys}", len(keys), keys=few)
