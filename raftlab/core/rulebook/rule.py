"""A rule, and a broken variant of a rule."""

from __future__ import annotations

from msgspec import Struct

from raftlab.language import tr


class Variant(Struct, frozen=True):
    """A wrong replacement for a rule, and the scenario that shows what it breaks.

    `breaks` has exactly the invariants that the checker reports in this scenario, in this order. "Liveness" means that
    the cluster stops working, without a broken safety property. `known_from` names the source of the mistake.
    """

    id: str
    sentence: str
    scenario: str
    breaks: tuple[str, ...] = ()
    known_from: str = ""


class Rule(Struct, frozen=True):
    """A rule. Its section is from the extended Raft paper, unless it says "dissertation" or "etcd"."""

    id: str
    section: str
    sentence: str
    property: str
    variants: tuple[Variant, ...] = ()


PROPERTY_NAMES = (
    tr("Election Safety"), tr("Leader Append-Only"), tr("Log Matching"), tr("Leader Completeness"),
    tr("State Machine Safety"), tr("Vote Once"), tr("Vote Up To Date"), tr("Candidate Term"), tr("Election Quorum"),
    tr("Joint Quorum"), tr("Quorum Commit"), tr("Own Term"), tr("Monotonic Term"), tr("Monotonic Commit"),
    tr("Monotonic Match"), tr("Commit Is Final"), tr("Commit Within Log"), tr("Needless Truncation"),
    tr("Snapshot Term"), tr("Saved Before Seen"), tr("Persistent State"), tr("At Most Once"), tr("Linearizable Read"),
    tr("Linearizability"), tr("Liveness"), tr("Order"), tr("Only committed values"), tr("Step Down"),
)  # fmt: skip
"""Events and rules store a property's name in English. This list marks the names for translation with `tr(name)`."""
