"""The place in a log file that an imported event comes from, and a possible bug at such a place."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

OWN_RAFT: Final = "state-lines"
"""This is the source name of a recording of a user's own Raft."""
LIVE_ETCD: Final = "etcd-live"
"""This is the source name of a trace from `raftlab etcd up`. raftlab deletes the log files when that cluster ends."""


class Origin(Struct, frozen=True, gc=False):
    """A place in a log file. `line` counts from 1. `stamp` is the line's time stamp, copied exactly."""

    file: str
    line: int
    stamp: str = ""


class PossibleBug(Struct, frozen=True):
    """A line of a recording that shows a possible bug, but breaks no rule. `shown` translates the texts."""

    text: str
    advice: tuple[str, ...]
    place: str  # such as "run.jsonl:7"
    event: int  # the position of the event that best shows the line
    kind: str = ""  # such as "kept-vote"
    # Only a bug that needs several lines as evidence has the next fields. A proof is a position and a sentence.
    effect: str = ""
    example: str = ""
    proofs: tuple[tuple[int, str], ...] = ()


class Doubt(Struct, frozen=True):
    """A node seems to break a rule at `place`, but the recording can't prove it."""

    node: str
    rule: str
    place: str


FOUND_RUN = "shortest run"  # not translated
"""The scenario name of a run that `raftlab explore` has found. Such a run follows fixed steps and is not random."""
RANDOM_RUN = "random run"  # not translated
"""The scenario name of a run with random faults that `raftlab explore` has found."""
