"""Define limits for each way to break a rule (a "variant"). Within these limits, a search finds a broken guarantee.

The limit `terms` is as low as possible: with a lower one, no run breaks this guarantee. The exception is
`stand-without-raising-term`. Its nodes stay in term 0, but a fair comparison with the true rules needs term 1.
"""

from __future__ import annotations

from typing import Any, Final

from raftlab.explore.limits import Limits
from raftlab.language import tr

TRUE_RULES: Final = Limits(terms=3, commands=1, restarts=1)

LIMITS: Final = {
    "lead-on-in-higher-term": Limits(terms=2),
    "stand-without-raising-term": Limits(terms=1),
    "vote-twice": Limits(terms=1),
    "forget-vote-at-restart": Limits(terms=1, restarts=1),
    "vote-before-fsync": Limits(terms=1, restarts=1, disk="slow"),
    "count-vote-twice": Limits(nodes=4, terms=1, messages=1),
    "vote-without-comparing": Limits(terms=2, commands=1),
    "vote-by-length": Limits(terms=3, commands=2),
    "vote-by-commit-index": Limits(terms=2, commands=1),
    "append-without-comparing": Limits(terms=3, commands=3, elections="won"),
    "append-compacted-again": Limits(terms=1, commands=2, snapshots=1, messages=1),
    "truncate-without-conflict": Limits(terms=2, commands=2, messages=1),
    "commit-past-message": Limits(terms=2, commands=2),
    "commit-on-rejection": Limits(terms=3, commands=2),
    "acknowledge-past-message": Limits(terms=3, commands=2),
    "match-on-rejection": Limits(terms=3, commands=3, window=2, elections="won"),
    "commit-old-term-by-counting": Limits(terms=4, commands=2, elections="won"),
    "no-sessions": Limits(terms=1, commands=1, retries=1),
    "acknowledge-before-fsync": Limits(terms=2, commands=1, restarts=1, disk="slow"),
    "start-from-torn-disk": Limits(terms=2, commands=1, torn=1),
    "config-from-commit": Limits(terms=2, commands=2, changes=2, restarts=1, elections="won"),
    "quorum-of-the-union": Limits(terms=2, changes=1, membership="joint"),
    "change-while-pending": Limits(terms=2, commands=1, changes=2),
    "several-at-once": Limits(terms=2, commands=1, changes=1),
    "change-before-own-commit": Limits(nodes=4, terms=3, changes=2, elections="won"),
    "read-at-once": Limits(terms=2, commands=2, reads=1),
    "read-before-own-commit": Limits(terms=2, commands=1, reads=1),
}

AIMS: Final[dict[tuple[str, ...], str]] = {
    ("acknowledge-before-fsync",): "Leader Completeness",
    ("append-without-comparing",): "Log Matching",
}
"""For each of these variants, the search checks by default only the guarantee that best explains the rule."""

WHY_TWO_COMMANDS: Final = {
    "read-at-once": tr("Even with `read-at-once`, a leader must commit an entry of its term before it answers a read."),
    "truncate-without-conflict": tr(
        "In this variant, a heartbeat deletes nothing. So an entry can get lost only if there are at least two entries."
    ),
}
"""A user can expect that one command is enough for these variants. If a search finds nothing, it shows the note."""

STAYS_IN_TERM_0: Final = "stand-without-raising-term"
"""With this variant, no node raises its term. So a node can start an election even with `terms=0`."""


def needs_clocks(variant: str) -> bool:
    """Return whether a variant does harm only in runs with real timing.

    For such variants, raftlab tries random runs.
    """
    return variant not in LIMITS


def default_limits(off: tuple[str, ...]) -> Limits:
    """Return limits that are large enough to show the damage of each variant in `off`."""
    needed, plain = [LIMITS[variant] for variant in off if variant in LIMITS] or [TRUE_RULES], Limits()
    widest: dict[str, Any] = {}
    for name in Limits.__struct_fields__:
        values, usual = [getattr(limits, name) for limits in needed], getattr(plain, name)
        widest[name] = max(values) if isinstance(usual, int) else next((it for it in values if it != usual), usual)
    if any(limits.elections == "any" for limits in needed):
        widest["elections"] = "any"
    return Limits(**widest)
