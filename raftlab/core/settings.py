"""The settings of a cluster: parameters, links and disks. The presets are the paper's and etcd's.

Names are etcd's where etcd has one (documents write them with hyphens: heartbeat-interval). Durations are integer
microseconds.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Mapping


class Parameters(Struct, frozen=True):
    """The parameters of a cluster. Scenarios and `--set` change them by these names.

    The defaults are the paper's: election timeouts of 150-300 ms (section 9.3), no empty entry at the start of a term,
    and nothing that the dissertation or etcd added. `ETCD` has the defaults of etcd. Only `vote_heeds_leader` is off
    here and on in `PAPER`: a script must be able to start an election at any time.

    Elections: `pre_vote` (dissertation 9.6). With `pre_vote_heeds_leader`, a node that hears a leader refuses a PreVote
    (dissertation 9.6; etcd does this only with check_quorum). With `vote_heeds_leader`, a node that hears a leader
    ignores vote requests (end of section 6; dissertation 4.2.3). With `check_quorum`, a leader without a majority steps
    down (dissertation 6.2), and nodes ignore vote requests as with vote_heeds_leader (etcd). With `noop_on_election`, a
    new leader starts with an empty entry (dissertation 6.4; etcd).
    Replication: a leader sends up to `max_inflight` messages to a node before the first one is answered. With 0,
    nextIndex moves only with the answers, as in the paper. A leader waits `batch_delay_us` for more commands before it
    sends. With `separate_heartbeats` (as in etcd), heartbeats carry no entries and skip the consistency check.
    Membership: `membership` is "joint" or "single". With `auto_leave`, a joint configuration ends by itself.
    `catch_up_rounds` says how many rounds a new node can take before it gets its vote (0: it votes at once).
    `config_on` says when a node starts to use a configuration: at the "append" of its entry (the paper) or at the
    "apply" (etcd).
    Reads: `read_mode` is "log", "read_index" or "lease". A lease allows for clocks that differ by `clock_drift_ppm`.
    Log: a node takes a snapshot after `snapshot_count` applied entries (0: never). `catch_up_entries` of them stay in
    the log. A message carries `snapshot_chunk` characters of a snapshot (0: all). `max_request_bytes` limits a command.
    Disk: writing one entry takes `disk_write_us`. An fsync takes `disk_fsync_us`, plus a random time of up to
    `disk_fsync_jitter_us`. With all three at 0, everything is on disk at once.
    """

    election_timeout_min_us: int = 150_000
    election_timeout_max_us: int = 300_000
    heartbeat_interval_us: int = 50_000
    noop_on_election: bool = False
    back_off: str = "by_one"
    max_entries_per_message: int = 16
    pre_vote: bool = False
    pre_vote_heeds_leader: bool = True
    vote_heeds_leader: bool = False
    check_quorum: bool = False
    max_inflight: int = 0
    batch_delay_us: int = 0
    separate_heartbeats: bool = False
    membership: str = "joint"
    auto_leave: bool = True
    catch_up_rounds: int = 10
    config_on: str = "append"
    read_mode: str = "read_index"
    clock_drift_ppm: int = 10_000
    snapshot_count: int = 0
    catch_up_entries: int = 0
    snapshot_chunk: int = 0
    max_request_bytes: int = 1_572_864
    forward_proposals: bool = False
    disk_write_us: int = 0
    disk_fsync_us: int = 0
    disk_fsync_jitter_us: int = 0


class LinkModel(Struct, frozen=True):
    """How one direction of a link behaves.

    A message takes latency_us and a random part. `loss_ppm` and `duplicate_ppm` are the probabilities that the link
    loses or repeats a message. They are in parts per million, so that no result depends on a float. Messages keep their
    order unless `reorder` is set. The random part's `distribution` is "uniform" (up to jitter_us), "exponential"
    (jitter_us on average), "normal" (jitter_us is the deviation) or "pareto" (a few messages take much longer than
    jitter_us). `bandwidth` is in bytes per second (0: no limit): a message waits until the ones before it are sent.
    """

    latency_us: int = 10_000
    jitter_us: int = 5_000
    loss_ppm: int = 0
    duplicate_ppm: int = 0
    reorder: bool = False
    distribution: str = "uniform"
    bandwidth: int = 0


class DiskModel(Struct, frozen=True, gc=False):
    """The speed of a disk: the time to write one entry, the time of an fsync, and its longest random delay."""

    write_us: int = 0
    fsync_us: int = 0
    jitter_us: int = 0


def wrong_together(it: Parameters, values: Mapping[str, object]) -> str:
    """Return why parameters can't have these new values together with the others, or "" if they can.

    `documents.settings` checks more, and knows the places in a file.
    """
    for name, value in values.items():
        if name not in it.__struct_fields__:
            return stored(
                "there is no parameter {name!r}; the parameters are {names}",
                name=name,
                names=", ".join(it.__struct_fields__),
            )
        known = getattr(it, name)
        if type(value) is not type(known):
            return stored(
                "{name} must be a value such as {known!r}, not {value!r}", name=name, known=known, value=value
            )
        choices = CHOICES.get(name)
        if choices is not None and value not in choices:
            return stored(
                "{name} must be one of {choices}, not {value!r}", name=name, choices=", ".join(choices), value=value
            )
        if isinstance(value, int) and value < 0:
            return stored("{name} can't be negative", name=name)
    changed = replace(it, **values)
    if changed.election_timeout_min_us <= changed.heartbeat_interval_us:
        return stored("the heartbeat interval must be shorter than the election timeout")
    if changed.election_timeout_max_us < changed.election_timeout_min_us:
        return stored("the longest election timeout must not be shorter than the shortest")
    return ""


CHOICES: Final = {
    "back_off": ("by_one", "by_term"),
    "membership": ("joint", "single"),
    "config_on": ("append", "apply"),
    "read_mode": ("log", "read_index", "lease"),
}
"""Some parameters take a word as their value. This table has the allowed words."""

PAPER: Final = Parameters(vote_heeds_leader=True)
"""The paper's parameters: election timeouts of 150-300 ms, and nothing that came after the paper."""

ETCD: Final = Parameters(
    election_timeout_min_us=1_000_000,
    election_timeout_max_us=2_000_000,
    heartbeat_interval_us=100_000,
    noop_on_election=True,
    back_off="by_term",
    max_entries_per_message=64,
    pre_vote=True,
    pre_vote_heeds_leader=False,
    check_quorum=True,
    max_inflight=512,
    separate_heartbeats=True,
    membership="single",
    catch_up_rounds=0,
    config_on="apply",
    snapshot_count=10_000,
    catch_up_entries=5_000,
    forward_proposals=True,
    disk_write_us=10,
    disk_fsync_us=1_000,
    disk_fsync_jitter_us=1_000,
)
"""The defaults of etcd 3.6.

heartbeat-interval is 100 and election-timeout 1000: a follower waits for one to two seconds. snapshot-count is 10,000
(etcd 3.2 to 3.5: 100,000). PreVote and CheckQuorum are on, 512 messages can be unanswered, 5,000 entries stay in the
log after a snapshot, and max-request-bytes is 1.5 MiB. A new voter votes at once. raftlab chooses the size of a message
and the speed of the disk itself: etcd limits a message by bytes, not by entries, and the speed of the disk depends on
your machine.
"""

PRESETS: Final = {"paper": PAPER, "etcd": ETCD}
"""The presets, by the name that documents use after `preset:`."""
