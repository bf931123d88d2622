"""The rules of snapshots (section 7)."""

from __future__ import annotations

from raftlab.core.rulebook.rule import Rule
from raftlab.language import tr

SNAPSHOTS: tuple[Rule, ...] = (
    Rule(
        "take_snapshot",
        "7",
        tr(
            "A node saves its state machine in a snapshot. The snapshot also has the index and term of the last "
            "applied entry, and the configuration at this entry. When the snapshot is on disk, the node can delete "
            "the snapshot's entries from its log. If the log is empty, the node uses the snapshot's index and term "
            "in elections. After a restart, the snapshot's entries count as committed. A new node can't create its "
            "own snapshot until it has applied a list of voters."
        ),
        "State Machine Safety",
    ),
    Rule(
        "send_snapshot",
        "7",
        tr(
            "A leader sends its snapshot if a follower needs entries that the leader has deleted. A large "
            "snapshot can arrive in pieces. The follower installs it only when it has all pieces of this same "
            "snapshot."
        ),
        "Liveness",
    ),
    Rule(
        "install_snapshot",
        "7",
        tr(
            "A follower installs a snapshot if the snapshot's last index is above the follower's commit index. The "
            "follower looks in its own log for the snapshot's last entry, with the same index and term. If it finds "
            "this entry, the follower keeps all later entries. Otherwise it deletes its whole log. The snapshot "
            "replaces the follower's state machine, and its entries now count as committed and applied. The snapshot "
            "must be on disk before the follower deletes entries or confirms the snapshot.\n"
            "A real node can crash after it saves the snapshot, and before it deletes the entries. So after a "
            "restart, the node looks for the snapshot's last entry in its log. If the log doesn't continue the "
            "snapshot, the node deletes the log."
        ),
        "Log Matching",
    ),
)
