"""Describe whether the requests and answers of the clients are linearizable."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.linearizability import Outcome
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import (
    with_semicolons,
)

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from raftlab.core.linearizability import Verdict


def histories_line(verdicts: Sequence[Verdict], left_out: Mapping[str, str], serializable: int = 0) -> str:
    """Return all verdicts in one line: "client histories: linearizable (124 operations)".

    The line also names the keys and reads that were not checked, and the keys for which the search gave up.
    """
    violated = [it for it in verdicts if it.outcome is Outcome.VIOLATED]
    unknown = [key for it in verdicts if it.outcome is Outcome.UNKNOWN for key in it.keys]
    if not verdicts:
        said = tr("nothing to check")
    elif violated:
        keys = _keys([key for it in violated for key in it.keys])
        said = tr("NOT linearizable ({keys})", keys=keys)
    elif len(unknown) == sum(len(it.keys) for it in verdicts):
        said, unknown = tr("unknown, because the search gave up"), []
    else:
        said = tr_as("verdict", "linearizable")
    if verdicts:
        count = sum(it.operations for it in verdicts)
        said = tr_count("{verdict} ({count:,} operation)", "{verdict} ({count:,} operations)", count, verdict=said)
    if unknown:
        said = with_semicolons(said, tr("unknown for {keys}", keys=_keys(unknown)))
    if left_out:
        reasons = with_semicolons(*dict.fromkeys(left_out.values()))
        said = with_semicolons(
            said, tr("not checked: {left_out} ({reasons})", left_out=_keys(list(left_out)), reasons=reasons)
        )
    if count := serializable:
        reads = tr_count("not checked: {count} serializable read", "not checked: {count} serializable reads", count)
        said = with_semicolons(said, reads)
    return tr("client histories: {verdict}", verdict=said)


def _keys(keys: Sequence[str]) -> str:
    """Return the first few keys, and how many more there are."""
    few = ", ".join(keys[:4])
    if len(keys) > 4:
        return tr("keys {few} and {count} more", few=few, count=len(keys) - 4)
    return tr_count("key {keys}", "keys {keys}", len(keys), keys=few)
