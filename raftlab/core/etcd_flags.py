"""The etcd flags that raftlab compares between nodes. A trace leaves out other flags, which could contain secrets."""

from typing import Final

DEFAULT_PEER_URL: Final = "http://localhost:2380"
"""etcd logs this value if `--initial-advertise-peer-urls` isn't set. The cluster can know another URL."""
FORCED_START: Final = "forcing restart member"  # not translated
"""etcd logs this message at a start with `--force-new-cluster`."""

LIMITS: Final = ("max-request-bytes", "max-txn-ops", "cipher-suites", "tls-min-version", "tls-max-version")
SHARED: Final = ("etcd-version", "heartbeat-interval", "election-timeout", "quota-backend-bytes", "pre-vote", *LIMITS)
"""These settings should be the same on all nodes."""

ON_COMMAND_LINE: Final = (
    *LIMITS, "cert-file", "trusted-ca-file", "client-cert-auth", "client-crl-file", "auto-tls", "peer-cert-file",
    "peer-trusted-ca-file", "peer-client-cert-auth", "peer-crl-file", "peer-auto-tls", "peer-cert-allowed-cn",
    "peer-cert-allowed-hostname", "auth-token-ttl", "strict-reconfig-check", "unsafe-no-fsync", "key-file",
    "peer-key-file",
)  # fmt: skip
"""raftlab reads these flags only from etcd's command line, which some log files lack."""

COMPARED: Final = frozenset({
    *SHARED, *ON_COMMAND_LINE, "name", "data-dir", "wal-dir", "listen-peer-urls", "listen-client-urls",
    "initial-advertise-peer-urls", "advertise-client-urls", "snapshot-count", "auto-compaction-retention",
    "auto-compaction-mode", "initial-corrupt-check",
})  # fmt: skip

OTHER_NAMES: Final = {  # not translated
    "heartbeat": "heartbeat-interval",
    "election": "election-timeout",
    "quota-size-bytes": "quota-backend-bytes",
    "listening-for-peers": "listen-peer-urls",
}
"""Log files use other names for some settings. This table gives the flag for each such name."""
