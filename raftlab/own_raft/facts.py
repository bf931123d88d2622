"""Say how far a recorded cluster got. These facts help if a test fails although no rule is broken."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.language import listed, sentences, tr, tr_count

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from raftlab.core.log import Log

_COMMITS: Final = (e.CommitAdvanced, e.SnapshotInstalled)


def facts(events: Sequence[e.Event], logs: Mapping[str, Log]) -> str:
    """Return sentences about the leaders, the commits and each node's last log. Return "" if there is no leader."""
    wins = [it for it in events if type(it) is e.BecameLeader]
    if not wins:
        return ""
    commit = max((it.index for it in events if isinstance(it, _COMMITS)), default=0)
    ends = (tr("{index} on {node}", index=logs[it].last_index, node=it) for it in sorted(logs))
    return sentences(
        tr_count(
            "raftlab sees {count} election with a winner. The winner is {node}, in term {term}.",
            "raftlab sees {count} elections with a winner. The last winner is {node}, in term {term}.",
            len(wins),
            node=wins[-1].node,
            term=wins[-1].term,
        ),
        tr("The highest commit index is {index}.", index=commit) if commit else tr("raftlab sees no committed entry."),
        tr("At the end, the logs have these last indexes: {indexes}.", indexes=listed(ends)),
    )
