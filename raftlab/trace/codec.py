"""Encode and decode traces as NDJSON: one header line, then one line for each event.

    {"raftlab_trace":1,"source":"raftlab","nodes":["n1","n2","n3"],"unit":"us","seed":1,...}
    {"kind":"ClusterCreated","at_us":0,"node":null,...}

The line of an imported event also has "origin", the event's place in its source. The header has no date and no path, so
the same seed gives the same bytes. This module encodes many lines at once, because that is twice as fast.
"""

from __future__ import annotations

from functools import cache, reduce
from operator import or_
from typing import TYPE_CHECKING

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.core.events import KINDS, Event
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT, Doubt, Origin, PossibleBug
from raftlab.files import JSON_ERRORS
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.scenario import Scenario

VERSION = 1
BLOCK = 512
"""A block has this many events. A timeline keeps a copy of the state before each block."""

EVERYTHING = (
    "roles", "terms", "votes", "leaders", "entries", "commits", "messages", "timers", "config", "progress", "clients",
    "disk",
)  # fmt: skip
"""A simulated trace covers all these topics. The header's field `knows` can list fewer for an imported trace."""


class TraceHeader(Struct, frozen=True, omit_defaults=True):
    """The header is the first line of a trace, and describes the whole run.

    `unit` is "us" (microseconds since the start), "clock" (microseconds since the Unix epoch) or "step" (`at_us` counts
    events). `modified` lists the rules that the run breaks on purpose. `clocks` says how many microseconds each real
    node's clock was ahead. raftlab has corrected the times by this much.

    `events` is the number of events in the trace, so that a reader can notice a missing end. `events` is None for a
    gzip file and for a pipe. If this trace comes from an incomplete file, `cut_short` says what is missing.
    """

    raftlab_trace: int
    source: str = "raftlab"
    nodes: tuple[str, ...] = ()
    unit: str = "us"
    seed: int | None = None
    scenario: str = ""
    modified: tuple[str, ...] = ()
    knows: tuple[str, ...] = EVERYTHING
    skipped: dict[str, int] = {}
    clocks: dict[str, int] = {}
    events: int | None = None
    cut_short: str = ""
    found: str = ""
    """For a run from a search, this is the guarantee that the run breaks, or the condition that it reaches."""
    group: str = ""
    """Log files can cover several Raft groups, such as the regions of TiKV. This is the group that the trace shows."""
    clock_jumps: dict[str, int] = {}
    """This field says by how many microseconds a node's clock jumped forward. raftlab has corrected the later times."""
    times_contradict: bool = False
    """This is True if the times in the log files contradict each other, and raftlab can't correct them."""
    unclear_gaps: dict[str, int] = {}
    """This field has the length, in microseconds, of a gap in a node's log file that can also be a clock jump."""
    line_times_us: dict[str, list[int]] = {}
    """This field has the time of an etcd node's first log line in each second. Lines without an event count, too.

    The times can be incomplete, because their number is limited. A node has no times here if raftlab finds a jump of
    its clock, or if the node shares a file with other nodes.
    """
    peer_urls: dict[str, str] = {}
    """This field has the first known peer URLs of each node of etcd, with commas between them."""
    client_urls: dict[str, str] = {}
    """This field has a node's `--advertise-client-urls`, if they never change in the files."""
    plain_clients: bool = False
    """This is True if the log files show client URLs of etcd, and none of these URLs uses TLS."""
    etcd_versions: tuple[str, ...] = ()
    """This field has all versions of etcd that the log files name."""
    cluster_tokens: dict[str, str] = {}
    """This field has the `--initial-cluster-token` with which a node of etcd started as part of a new cluster."""
    unknown_flags: dict[str, str] = {}
    """This field has the name of each log file that begins with an error about an unknown flag, and the flag."""
    hints: tuple[PossibleBug, ...] | None = None
    """A recording of a user's own Raft shows these possible bugs. Older versions didn't save them."""
    doubt: Doubt | None = None

    @classmethod
    def of(cls, scenario: Scenario, found: str = "") -> TraceHeader:
        """Return the header for a run of a scenario."""
        nodes, off = scenario.nodes, tuple(scenario.off)
        return cls(VERSION, nodes=nodes, seed=scenario.seed, scenario=scenario.name, modified=off, found=found)

    @property
    def is_simulation(self) -> bool:
        """Return whether raftlab has simulated this run."""
        return self.source == "raftlab"

    @property
    def is_own_raft(self) -> bool:
        """Return whether a recorder has written this run, in a user's own Raft."""
        return self.source == OWN_RAFT

    @property
    def is_etcd(self) -> bool:
        """Return whether the events come from etcd: from its files, or from a running cluster."""
        return "etcd" in self.source

    @property
    def is_etcd_log(self) -> bool:
        """Return whether all events come from etcd's log files, and none from its other files, such as a WAL."""
        return self.source == "etcd-log"

    @property
    def is_live_etcd(self) -> bool:
        """Return whether raftlab has recorded this run from a cluster of `raftlab etcd up`."""
        return self.source == LIVE_ETCD

    @property
    def has_real_times(self) -> bool:
        """Return whether the times come from real clocks, and not from a simulation or from counting events."""
        return self.unit == "clock"

    @property
    def has_unreliable_times(self) -> bool:
        """Return whether durations and the order of the events can be wrong."""
        return self.times_contradict or bool(self.unclear_gaps)


class _WithOrigin(Struct, frozen=True):
    """Reads only "origin" from an event's line. A ReadStarted uses this key for a follower's name."""

    origin: Origin | str | None = None


_MOST_EVENTS = 10**12
_encoder = msgspec.json.Encoder()
_header = msgspec.json.Decoder(TraceHeader)
_origin = msgspec.json.Decoder(_WithOrigin)


@cache
def _event_decoder() -> msgspec.json.Decoder[Event]:
    """Return the decoder for events. Build it at the first call, so that the web site starts 60 ms earlier."""
    return msgspec.json.Decoder(reduce(or_, KINDS))


def encode_header(header: TraceHeader, events: int | None = None) -> bytes:
    """Return the header as one line, with a line break at the end.

    The line is equally long with and without the number of events, so a writer can fill in the number after the last
    event.
    """
    room = len(_encoder.encode(replace(header, events=_MOST_EVENTS)))
    return _encoder.encode(replace(header, events=events)).ljust(room) + b"\n"


def decode_header(line: bytes, file: str) -> TraceHeader:
    """Read a trace's first line.

    Raises:
        TraceError: The line isn't a valid header, or its version is unknown.
    """
    try:
        header = _header.decode(line)
    except JSON_ERRORS as error:
        raise TraceError(
            tr("this isn't a raftlab trace: its first line isn't a header ({error})", error=error), file=file, line=1
        ) from None
    if header.raftlab_trace != VERSION:
        raise TraceError(
            tr(
                "this trace has format {found}, but this version of raftlab reads format {version}. Use the version "
                "that wrote the trace",
                found=header.raftlab_trace,
                version=VERSION,
            ),
            file=file,
            line=1,
        )
    if len(set(header.nodes)) < len(header.nodes):
        raise TraceError(tr("two nodes have the same name. Use an unchanged copy of the trace"), file=file, line=1)
    return header


def encode_block(events: Sequence[Event], origins: Sequence[Origin | None] | None = None) -> bytes:
    """Return one line for each event. Each line ends with a line break."""
    if origins is None or not any(origins):
        return _encoder.encode_lines(events)
    lines = []
    for event, origin in zip(events, origins, strict=True):
        line = _encoder.encode(event)
        if origin is not None:
            line = line[:-1] + b',"origin":' + _encoder.encode(origin) + b"}"
        lines.append(line)
    return b"\n".join(lines) + b"\n"


def decode_block(lines: bytes) -> list[Event]:
    """Return the events in these lines. The last line must be complete.

    Raises:
        msgspec.MsgspecError: A line isn't an event. The error doesn't give the line's number in the file.
    """
    return _event_decoder().decode_lines(lines)


def decode_event(line: bytes) -> Event:
    """Return the event in one line."""
    return _event_decoder().decode(line)


def decode_origin(line: bytes) -> Origin | None:
    """Return the origin in an event's line, or None if the line has no origin."""
    origin = _origin.decode(line).origin
    return origin if isinstance(origin, Origin) else None
