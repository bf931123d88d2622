"""Say how far apart two related events can be. All times are in microseconds.

Log lines don't name their causes, so the diagnosis must connect them by their times. Most of these numbers are
estimates that fit the outages in tests/data. A number that only one module needs is at the top of that module.
"""

from typing import Final

SECOND: Final = 1_000_000
MINUTE: Final = 60 * SECOND
EVER: Final = 1 << 62
"""This time is after every event, and `-EVER` is before every event."""

MOMENT: Final = 300_000
"""Two threads or nodes can log the same incident this far apart."""

LAST_MOMENT: Final = SECOND // 2
"""A connection that breaks this shortly before the end of the files can just mean that the recording stops."""

SLACK: Final = SECOND
"""An event and its direct effect can be this far apart in the files. Some log lines have only whole seconds."""

ELECTION_TIMEOUT: Final = 2 * SECOND
"""With etcd's default settings, a node without a leader starts its next election after at most this time."""

ELECTION_TIME: Final = 3 * SECOND
"""A healthy majority needs at most this long to miss its leader, and to elect a new one."""

READ_TIMEOUT: Final = 5 * SECOND
"""etcd logs a timeout after a connection has brought no data for this time."""

REPORT_DELAY: Final = 6 * SECOND
"""etcd can report a failed connection this much later. It can also repeat an old error for this long."""

START_TIME: Final = 6 * SECOND
"""A node needs at most this long to log its flags, start, apply its old entries, and meet the other nodes."""

JUST_BEFORE: Final = 10 * SECOND
"""A restart, a removal or a broken connection this shortly before some trouble probably belongs to this trouble."""

HUNG_SHUTDOWN: Final = 20 * SECOND
"""With its default settings, etcd ends within this time. It waits up to 7 s for clients, and 7 s for a new leader."""
LOCK_WARNING: Final = 11 * SECOND
"""A second etcd process waits 10 s for the locked database file before it logs a warning."""

CLUSTER_START: Final = 30 * SECOND
"""The nodes of a new cluster start one after the other. We allow this long for all of them."""

SAME_TROUBLE: Final = MINUTE
"""Signs that are further apart than this belong to different cases."""

RECENT_CHANGE: Final = 10 * MINUTE
"""If somebody has changed the cluster at most this long before some trouble, the change can be the cause."""
