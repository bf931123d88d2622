"""List the parts that the playbook's patterns can cut out of a log line."""

from __future__ import annotations

import re
from typing import Final

from msgspec import Struct


class Logged(Struct, frozen=True):
    """The content of one log line. Each named group in the `signs` of a playbook file fills the field of its name.

    The fields of the importers' own notes (`core.notes`) do the same. A part that the line doesn't have is "".
    Many parts only show that the line contains certain words.
    """

    text: str = ""  # The whole line, without its time and its level.
    fatal: bool = False  # The process ends with this line.
    error: str = ""  # The words that describe the error.
    peer: str = ""  # The other node, as the line names it. `Sign.peer` has the name that the diagnosis uses.
    took: str = ""  # The duration of a slow operation, such as "1.2s".
    no_result: str = ""  # A slow request has failed. The cluster can still commit its command later.
    start: str = ""  # The first words of an unknown error. Lines with the same start belong together.

    # Settings
    flag: str = ""  # The name of a flag, without the dashes.
    value: str = ""  # The value of this flag.
    setting: str = ""  # A risky election timeout or heartbeat interval, such as "50ms".
    directory: str = ""  # The data directory.
    url: str = ""  # A peer URL.
    version: str = ""  # The node's version of etcd.
    needed_version: str = ""  # The version that the cluster needs.
    unknown_flag: str = ""  # etcd doesn't know one of its flags.
    in_bytes: str = ""  # A flag that needs a number of bytes, but has got something else.
    in_ms: str = ""  # A flag that needs a number of milliseconds, but has got something else.
    variable: str = ""  # An environment variable that conflicts with a flag.
    tls_file: str = ""  # A certificate or key file that doesn't exist.

    # IDs and membership
    owner: str = ""  # The node whose ID a process has, or whose database has raised an alarm.
    own_cluster: str = ""  # The cluster ID of the node that logs the line.
    other_cluster: str = ""  # The cluster ID of the peer.
    other_id: str = ""  # The process at the peer's address has another ID.
    add: str = ""  # The refused membership change would have added a node.
    stored_url: str = ""  # A peer URL that the cluster has stored, but that `--initial-cluster` lacks.
    unequal: str = ""  # `--initial-cluster` has the wrong number of nodes.
    unmatched: str = ""  # `--initial-cluster` has an address that the cluster doesn't know.

    # Data and the machine
    had: str = ""  # The index of an entry that the node should have.
    has: str = ""  # The last index in the node's log.
    from_leader: str = ""  # The index in `had` comes from the leader, and not from the node's own disk.
    revision: str = ""  # The revision of the database that the node opens.
    wal: str = ""  # The damage is in the Raft log on disk.
    bad_length: str = ""  # A record has an impossible length.
    bad_sum: str = ""  # A record has a wrong checksum.
    no_file: str = ""  # etcd finds no WAL file that fits its snapshot.
    database: str = ""  # The damage is in the database file.
    in_bolt: str = ""  # A memory fault happens in the database library.
    behind: str = ""  # The database file is missing, or is older than the node's other data.
    hashes: str = ""  # The nodes have compared their data, and have found a difference.
    refuses: str = ""  # The node refuses a request because of the alarm CORRUPT.
    limit: str = ""  # The size limit of the database, such as "2.1 GB".
    key: str = ""  # The first key of a slow read request with a large answer.
    megabytes: str = ""  # The size of this answer, rounded down.
    operation: str = ""  # The kind of any other slow request: "get", "put", "del" or "txn".
    asked_key: str = ""  # One key of this request.
    is_range: str = ""  # This key is the start of a range of keys. Without a key, the range has all keys.
    kilobytes: str = ""  # The size of the value for this key, if it is at least 100 kB.
    full: str = ""  # The disk is full.
    write_fails: str = ""  # A write to the Raft log ends with an I/O error.
    read_only: str = ""  # The file system is read-only.
    at_start: str = ""  # The node finds this disk error during its start.
    size_limit: str = ""  # A file has reached the size limit of the process.
    ran_out: str = ""  # The process can't open more files.
    signal: str = ""  # The signal that has ended the process, such as "SIGABRT".

    # The network
    address: str = ""  # An IP address or a host, in some lines with a port.
    remote: str = ""  # The address of another voter, if `address` works only on one machine.
    local: str = ""  # The connection comes from the node's own machine.
    host: str = ""  # A name that DNS doesn't find.
    srv: str = ""  # The name of an SRV record, after `_etcd-server`.
    dns_server: str = ""  # A DNS server that the node can't reach.

    # Certificates and users
    date: str = ""  # The last day of an expired certificate, or the first day of one that isn't valid yet.
    today: str = ""  # The day of the error. Its pattern needs this part to find `expiry`.
    expiry: str = ""  # The time at which a certificate has expired, if this was on the day of the error.
    serial: str = ""  # The serial number of a revoked certificate.
    unknown_ca: str = ""  # An unknown CA has signed the certificate.
    no_pem: str = ""  # A certificate or key file has the wrong format.
    refused: str = ""  # The other end refuses the node's certificate.
    plain_client: str = ""  # The other end doesn't use TLS.
    no_certificate: str = ""  # The other end sends no certificate.
    unlisted: str = ""  # The certificate doesn't list the address that its node uses.
    user: str = ""  # The user of a failed login or of a new password.
    no_permission: str = ""  # The user's roles don't allow the request.
    denied_user: str = ""  # The user of this request.
    role: str = ""  # The role that loses a permission.
    no_login: str = ""  # The client sends no user name.

    # Elections
    asked_in: str = ""  # The term of the vote request that gets a late answer.
    group: str = ""  # The Raft group of this line, if the trace shows another group.
    chosen: str = ""  # The Raft group that the trace shows.
    news: str = ""  # The line of `group`.
    voted_for: str = ""  # The candidate that gets the node's vote in `group`.

    @property
    def tried_address(self) -> str:
        """Return the IPv4 address and the port that a failed connection has tried, such as "10.0.0.2:2380", or ""."""
        found = re.search(r"dial tcp ([\d.]+:\d+)", self.error)
        return found[1] if found else ""


NOTHING_LOGGED: Final = Logged()
