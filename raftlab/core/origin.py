"""The place in a log file that an imported event comes from."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

OWN_RAFT: Final = "state-lines"
"""The format of a recording of somebody's own Raft."""
LIVE_ETCD: Final = "etcd-live"
"""A trace of `raftlab etcd up` names this source. The log files behind it are deleted with the cluster."""


class Origin(Struct, frozen=True, gc=False):
    """A place in a log file: the name of the file as given, the line (from 1), and the unchanged time stamp."""

    file: str
    line: int
    stamp: str = ""


FOUND_RUN = "shortest run"  # not for people
"""A run that a search has found has this scenario name. Such a run follows a plan, not random draws."""
