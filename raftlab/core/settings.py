"""The settings of a cluster: parameters, links and disks. There are presets for the paper and for etcd.

The names here are for Python code. docs/scenarios.md lists the names for YAML files, such as `heartbeat-interval`.
Durations are integer microseconds.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.language import stored


class Parameters(Struct, frozen=True):
    """The parameters of a cluster. Scenarios and `--set` use other names and values: see `documents.settings`.

    The defaults follow the paper, with election timeouts of 150-300 ms (section 9.3). The defaults differ from `PAPER`
    in one point: `vote_heeds_leader` is off, so a script can start an election at any time. `ETCD` has etcd's defaults.

    Elections:
    - With `pre_vote`, a node starts an election only if a majority would vote for it (dissertation 9.6).
    - With `pre_vote_heeds_leader`, a node that hears from a leader refuses a PreVote. etcd does so only with
      CheckQuorum.
    - With `vote_heeds_leader`, a node that hears from a leader gives no vote and ignores a vote request's term
      (dissertation 4.2.3). A leadership transfer is the exception.
    - With `check_quorum`, a leader steps down if it doesn't hear from a majority (dissertation 6.2). As in etcd, this
      setting also turns on both `heeds_leader` rules.
    - With `noop_on_election`, a new leader starts its term with an empty entry (section 8). Without this setting, a
      leader adds the entry only when a read, a lease or an unfinished membership change needs it.

    Replication:
    - A leader sends up to `max_inflight` messages to a node without waiting for an answer. If `max_inflight` is 0,
      nextIndex changes only after an answer, as in the paper.
    - Before a leader sends new entries, it waits `batch_delay_us` for more commands.
    - With `separate_heartbeats`, heartbeats carry no entries and skip the consistency check, as in etcd.
    - With `forward_proposals`, a follower sends a client's command to the leader, as in etcd.

    Membership:
    - `membership` is "joint" or "single". With `auto_leave`, a joint configuration ends by itself.
    - A new node gets at most `catch_up_rounds` rounds to copy the log. If the node is still behind after the last
      round, it stays a learner. With 0 rounds, the node becomes a voter at once.
    - If `config_on` is "append", a node uses a new configuration as soon as it stores the entry, as in the paper.
      With "apply", the node waits until it applies the entry, as in etcd.

    Reads:
    - `read_mode` is "log", "read_index" or "lease". "lease" also turns on both `heeds_leader` rules.
    - A read lease is safe if the speeds of the clocks differ by at most `clock_drift_ppm`.

    Log:
    - A node takes a snapshot after `snapshot_count` applied entries, or never if this number is 0.
    - After a snapshot, the last `catch_up_entries` applied entries stay in the log.
    - One message carries `snapshot_chunk` characters of a snapshot, or the whole snapshot if this number is 0.
    - `max_request_bytes` limits the size of a command.

    Disk:
    - Writing one entry takes `disk_write_us`.
    - An fsync takes `disk_fsync_us`, plus a random time of up to `disk_fsync_jitter_us`.
    - If all three times are 0, the disk saves all data at once.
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

    @property
    def disk_model(self) -> DiskModel:
        """The speed of each disk that has no settings of its own."""
        return DiskModel(self.disk_write_us, self.disk_fsync_us, self.disk_fsync_jitter_us)

    @property
    def read_lease_us(self) -> int:
        """How long a read lease lasts: the shortest election timeout, minus clock drift (dissertation 6.4.1)."""
        drift = self.clock_drift_ppm
        return self.election_timeout_min_us * (1_000_000 - drift) // (1_000_000 + drift)


class LinkModel(Struct, frozen=True):
    """How one direction of a link behaves.

    The delay of a message is `latency_us` plus a random time. `distribution` describes the random time:
    - "uniform": The time is at most `jitter_us`.
    - "exponential": The time is `jitter_us` on average.
    - "normal": The standard deviation is `jitter_us`.
    - "pareto": A few messages take much longer than `jitter_us`.

    `loss_ppm` and `duplicate_ppm` are the probabilities that the link loses or repeats a message. Both are in parts per
    million, so that no result depends on a float. Messages keep their order unless `reorder` is set.

    `bandwidth` is in bytes per second, and 0 means no limit. With a limit, a message waits until the link has sent the
    earlier messages.
    """

    latency_us: int = 10_000
    jitter_us: int = 5_000
    loss_ppm: int = 0
    duplicate_ppm: int = 0
    reorder: bool = False
    distribution: str = "uniform"
    bandwidth: int = 0


class DiskModel(Struct, frozen=True, gc=False):
    """The speed of a disk. Writing one entry takes `write_us`. An fsync takes `fsync_us`, plus up to `jitter_us`."""

    write_us: int = 0
    fsync_us: int = 0
    jitter_us: int = 0


def wrong_together(parameters: Parameters, values: Mapping[str, object]) -> str:
    """Return why the new `values` are not valid together with the other parameters, or "" if they are valid.

    For YAML files, `documents.settings` does more checks and reports line numbers.
    """
    for name, value in values.items():
        if name not in parameters.__struct_fields__:
            return stored(
                "there is no parameter {name!r}. The parameters are {names}",
                name=name,
                names=", ".join(parameters.__struct_fields__),
            )
        known = getattr(parameters, name)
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
    changed = replace(parameters, **values)
    if changed.election_timeout_min_us <= changed.heartbeat_interval_us:
        return stored("the heartbeat interval must be shorter than the election timeout")
    if changed.election_timeout_max_us < changed.election_timeout_min_us:
        return stored("the longest election timeout must be at least as long as the shortest election timeout")
    return ""


CHOICES: Final = {
    "back_off": ("by_one", "by_term"),
    "membership": ("joint", "single"),
    "config_on": ("append", "apply"),
    "read_mode": ("log", "read_index", "lease"),
}
"""Some parameters take a word as their value. This table has the allowed words."""

PAPER: Final = Parameters(vote_heeds_leader=True)
"""The parameters of the paper's Figure 2, with the rule against disruptive nodes from section 6.

Section 8 adds an empty entry at the start of each term, because reads need it. This preset leaves that entry out, as
Figure 2 does. The dissertation's extra election rules, such as PreVote, are off.
"""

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

`heartbeat-interval` is 100 ms and `election-timeout` is 1000 ms, so a follower waits for one to two seconds.
`snapshot-count` is 10,000, but it was 100,000 in etcd 3.2 to 3.5.

Two settings are raftlab's own choice. The first is the number of entries in a message: etcd limits only the size in
bytes. The second is the speed of the disk.
"""

PRESETS: Final = {"paper": PAPER, "etcd": ETCD}
"""The presets, by the name that a YAML file gives after `preset:`."""
