"""A rule, and a broken variant of a rule."""

from __future__ import annotations

from msgspec import Struct

from raftlab.language import tr


class Variant(Struct, frozen=True):
    """A wrong version of a rule. `scenario` names a scenario that shows the damage.

    `title` is a short name for what a correct node does. `sentence` says what the wrong version does instead.
    `breaks` lists the broken invariants of this scenario, in the order in which the checker reports them. "Liveness"
    means that the cluster stops making progress, but breaks no safety rule. `known_from` names the paper or bug report
    that describes the mistake.
    """

    id: str
    title: str
    sentence: str
    scenario: str
    breaks: tuple[str, ...] = ()
    known_from: str = ""


class Rule(Struct, frozen=True):
    """A rule of Raft. `section` refers to the extended Raft paper, unless it begins with "dissertation" or "etcd".

    `sentence` has one paragraph in each line. The rule comes first, before any settings and differences from etcd.
    """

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
    tr("Linearizability"), tr("Liveness"), tr("Order"), tr("Only Committed Values"), tr("Step Down"),
    tr("Leader Creates Entries"), tr("Current Leader"), tr("Same Index"),
)  # fmt: skip
"""Events and rules store a property's name in English. This list marks the names for translation with `tr(name)`."""

GUARANTEES = {
    "Election Safety": tr("A term has at most one leader."),
    "Leader Append-Only": tr("A leader never overwrites or deletes its entries, except when it takes a snapshot."),
    "Log Matching": tr(
        "If two logs have an entry with the same index and term, the logs are identical up to this entry."
    ),
    "Leader Completeness": tr("A leader has every entry that was committed in an older term."),
    "State Machine Safety": tr("Two nodes never apply different entries at the same index."),
    "Linearizable Read": tr(
        "After a client has made or seen a change, every later linearizable read sees this change."
    ),
    "At Most Once": tr("A request takes effect only once, even if the client repeats it. This needs sessions."),
}
"""These are the five guarantees in Figure 3 of the Raft paper, and two guarantees for clients."""
OTHER_PROPERTIES = {
    "Liveness": tr(
        "The cluster keeps committing commands. But some faults can stop a cluster, even if it follows all rules."
    ),
    "Vote Once": tr("A node votes for at most one candidate in a term."),
    "Candidate Term": tr("A candidate's term is higher than the term of each entry in its log."),
    "Election Quorum": tr("A candidate wins only with the votes of a majority."),
    "Joint Quorum": tr(
        "In a joint configuration, each decision needs a majority of the old voters and a majority of the new voters."
    ),
    "Quorum Commit": tr("A leader commits an entry only if a majority has stored it."),
    "Own Term": tr("A leader commits an entry of an older term only together with an entry of its own term."),
    "Only Committed Values": tr("A client never reads a value that isn't committed."),
    "Order": tr("A client that watches a key gets the changes in the order of the log."),
}
"""Some rules protect one of these smaller properties, or Liveness."""
