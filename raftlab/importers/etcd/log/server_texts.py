"""The log messages of etcd that don't come from its Raft library, for both loggers: zap and capnslog.

Each warning and error becomes a note, unless it matches NOISE. We reword common capnslog messages to match zap's.
"""

# not translated: these are the words of etcd
from __future__ import annotations

import re
from typing import Final, NamedTuple

from raftlab.core.etcd_flags import COMPARED, OTHER_NAMES
from raftlab.core.times import logged_duration
from raftlab.importers.etcd.log.requests import with_request

ZAP_NOTES: Final[dict[str, tuple[str, ...]]] = {
    "peer became active": ("peer-id",),
    "peer became inactive (message send to peer failed)": ("peer-id", "error"),
    "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk": (
        "to", "expected-duration", "exceeded-duration",
    ),
    "apply request took too long": ("took", "expected-duration"),
    "slow fdatasync": ("took", "expected-duration"),
    "waiting for ReadIndex response took too long, retrying": ("retry-timeout",),
    "timed out waiting for read index response (local node might have slow network)": ("timeout",),
    "prober found high clock drift": ("remote-peer-id", "clock-drift", "rtt"),
    "rejected stream from remote peer because it was removed": ("remote-peer-id-from",),
    "received signal; shutting down": ("signal",),
    "server error": ("error",),
    "starting defragment": (),
    "finished defragment": (),
    "repaired WAL": (),
    "db file is flocked by another process, or taking too long": ("path",),
    "updated member": ("updated-remote-peer-id", "updated-remote-peer-urls"),
    "kvstore restored": ("current-rev",),
    "forcing restart member": (),
    "enabled authentication": (),
    "changed a password of a user": ("user-name",),
    "revoked a permission on range": ("role-name",),
}  # fmt: skip
"""These messages become notes, which show the listed fields. etcd 3.4 swaps `clock-drift` and `rtt`."""

GIVEN_UP: Final = "context canceled|context deadline exceeded|etcdserver: (?:request timed out|leader changed)"
"""With these errors, the client or the node stops waiting for the result of a request."""
SLOW_STEP: Final = r"'process raft request' +\(duration: ((?:\d+m)?[\d.]+s)\)"
"""In a line that begins with `trace[`, this step says that a write waited 1 s or more. Shorter waits are normal."""

NOISE: Final = re.compile(
    r"simple token is not|(?:established|closed|stopped|started|lost)(?: the| an existing)? TCP streaming|request stats"
    r"|unrecognized environment|Running http and grpc|serving (?:insecure )?client|found invalid file|check file perm"
    r"|failed to get version|cannot get the version|failed to find (?:remote peer|member)|failed to start etcd"
    r"|leader found higher|failed to (?:receive|send) watch|stop\w+ \w+ grpc server|\[(?:core|transport)\]|grpc: "
    r"|retrying of unary invoker"
)
"""Matches the warnings that we skip: healthy nodes or clients also write them, or they only repeat another line."""

UNIMPORTANT_FIELDS: Final = frozenset({
    "level", "ts", "logger", "caller", "msg", "stacktrace", "local-member-id", "round-tripper-name", "request",
    "response", "local-member-attributes", "errorCauses", "request-path",
})  # fmt: skip

ZAP_TEXTS: Final = (
    "starting an etcd server",
    "Running: ",
    "starting local member",
    "restarting local member",
    "published local member to cluster through raft",
    "applyEntryNormal",
    "added member",
    "recovered/added member from store",
    "removed member",
    "closed etcd server",
    "saved snapshot",
    "Applying entry",
    *ZAP_NOTES,
)
"""We read these messages at every log level. They don't come from the Raft library."""


class Text(NamedTuple):
    """A message of the logger capnslog. raftlab shows `note`, with the first group of `pattern` as {0}."""

    form: str
    pattern: str
    note: str = ""


_ID: Final = r"([0-9a-f]+)"

RISKY_TIMER: Final = r"(election = [12]?\d?\dms|heartbeat = (?:\d{4,}ms|[\d.]+s))"
"""Matches an election timeout below 300 ms, or a heartbeat interval of 1 s or more."""

TEXTS: Final = (
    Text("process_started", r"name = (\S.*)"),
    Text("setting", r"(etcd Version|listening for peers)(?::| on) (\S+)"),
    Text("setting", r"(data dir|heartbeat|election|snapshot count|advertise client URLs) = (.*)"),
    Text("note", r"Authentication enabled", "enabled authentication"),
    Text("note", r"revoked key .* from role (.+)", "revoked a permission on range (role-name: {0})"),
    Text("own_urls", r"initial advertise peer URLs = (.*)"),
    Text("initial_cluster", r"initial cluster = (.*)"),
    Text("local", rf"(?:re)?starting member (?!0 ){_ID} in cluster {_ID}.*"),
    Text("named", r"published \{Name:(.*?) ClientURLs:.*?((?<= to cluster )[0-9a-f]+|)"),
    Text("lives_at", rf"added member {_ID} \[(.*?)\] to cluster ([0-9a-f]*).*"),
    Text("removed", rf"removed member {_ID} from cluster .*"),
    Text("snapshot_taken", r"saved snapshot at index (\d+)"),
    Text("removed_itself", r"the member has been permanently removed from the cluster"),
    Text("note", rf"peer {_ID} became active", "peer became active (peer-id: {0})"),
    Text(
        "note",
        rf"peer {_ID} became inactive(?: \(message send to peer failed\))?",
        "peer became inactive (message send to peer failed) (peer-id: {0})",
    ),
    Text(
        "note",
        rf"failed to send out heartbeat on time \(exceeded the (\S+) timeout for (\S+), to {_ID}\)",
        "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk "
        "(to: {2}, heartbeat-interval: {0}, exceeded-duration: {1})",
    ),
    Text(
        "note",
        r"failed to send out heartbeat on time \(exceeded the (\S+) timeout for (\S+)\)",
        "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk "
        "(heartbeat-interval: {0}, exceeded-duration: {1})",
    ),
    Text("note", r"server is likely overloaded", "server is likely overloaded"),
    Text(
        "note",
        r"apply entries took too long \[(\S+) for (\d+) entries\]",
        "apply entries took too long (took: {0}, entries: {1})",
    ),
    Text(
        "note",
        r'read-only range request "key:\\"([^"]+)\\".* size:(\d{7,})" took too long \((\S+)\) to execute',
        "apply request took too long (took: {2}, key: {0}, size: {1})",
    ),
    Text(
        "note",
        rf'read-only range request ".* with result "error:({GIVEN_UP})" took too long \((\S+)\) to execute',
        "apply request took too long (took: {1}, error: {0})",
    ),
    Text(
        "note",
        r"(?:read-only \w+ )?request \".* with result .* took too long \((\S+)\) to execute",
        "apply request took too long (took: {0})",
    ),
    Text(
        "note",
        r"sync duration of (\S+), expected less than (\S+)",
        "slow fdatasync (took: {0}, expected-duration: {1})",
    ),
    Text(
        "note",
        rf"the clock difference against peer {_ID} is too high \[(\S+) > \S+\]",
        "prober found high clock drift (remote-peer-id: {0}, clock-drift: {1})",
    ),
    Text(
        "note",
        r"timed out waiting for read index response(?: \(local node might have slow network\))?",
        "timed out waiting for read index response (local node might have slow network)",
    ),
    Text(
        "note",
        rf"rejected the stream from peer {_ID} since it was removed",
        "rejected stream from remote peer because it was removed (remote-peer-id-from: {0})",
    ),
    Text("note", r"starting to defragment the storage backend.*", "starting defragment"),
    Text("note", r"repaired WAL error .*", "repaired WAL"),
    Text("note", r"finished defragmenting the storage backend", "finished defragment"),
    Text(
        "note",
        rf"updated member {_ID} (.*) in cluster .*",
        "updated member (updated-remote-peer-id: {0}, updated-remote-peer-urls: {1})",
    ),
    Text("note", r"forcing restart of member .*", "forcing restart member"),
    Text("note", r"the data-dir used by this member must be.*", "data-dir used by this member must be removed"),
    Text("fatal", r"(error verifying flags, .*)"),
    # These lines need their own patterns: journald drops the log level, and some of them have the level info.
    Text("fatal", rf"(member {_ID} has already been bootstrapped)"),
    Text(
        "note",
        r"((?:rejected connection from|health check for peer|failed to (?:read(?! files)|dial|reach)) .*)",
        "{0}",
    ),
    Text("note", r"((?:alarm \w+ raised|alarm disarmed|request cluster ID|request sent was ignored) .*)", "{0}"),
    Text("note", r"received (\w+) signal, shutting down.*", "received signal; shutting down (signal: {0})"),
)
"""The messages of the logger capnslog in etcd 3.2 to 3.4, without the package name before them."""

_COMPILED: Final = tuple((text, re.compile(text.pattern, re.ASCII | re.DOTALL)) for text in TEXTS)


def settings(fields: dict[str, object]) -> list[str]:
    """Return `--flag=value` for each field in COMPARED. Remove the user and the password from URLs."""
    flags = {OTHER_NAMES.get(name := key.lower().replace(" ", "-"), name): it for key, it in fields.items()}
    texts = {key: ",".join(map(str, it)) if isinstance(it, list) else it for key, it in flags.items()}
    texts |= {key: str(it).lower() for key, it in flags.items() if isinstance(it, bool)}
    units = {"heartbeat-interval": "ms", "election-timeout": "ms"}  # etcd logs a duration, but the flag takes a number.
    if texts.get("auto-compaction-mode") == "revision":
        units["auto-compaction-retention"] = "ns"
    for key, unit in units.items():
        if (number := logged_duration(str(texts.get(key)), unit)) is not None:
            texts[key] = number
    return [re.sub(r"//[^/]*@", "//", f"--{key}={it}") for key, it in texts.items() if key in COMPARED]


def server_text(message: str) -> tuple[str, tuple[str, ...]] | None:
    """Return the kind of a capnslog message and its values, or None if no pattern matches."""
    for text, pattern in _COMPILED:
        found = pattern.fullmatch(message)
        if found is not None:
            groups = found.groups()
            note = text.note.format(*groups)
            if note.startswith("apply request") and "key:" not in note:
                request = message.partition('"')[2].replace('\\"', '"').replace("\\\\", "\\")
                note = with_request(note, request)
            return text.form, (note,) if text.note else groups
    return None
