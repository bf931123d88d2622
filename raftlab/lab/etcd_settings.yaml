# The settings of etcd. Kinds and defaults are those of etcd 3.4.23. `versions` comes from the source of other versions.
explained:
  name:
    meaning: "This is the name of the node. The list of nodes must use the same name."
    default: "default"
  data-dir:
    meaning: "This folder has the node's ID, membership, database and snapshots. Normally, the Raft log is also in this folder."
  wal-dir:
    meaning: "The Raft log (WAL) can have its own folder, for example on a fast disk."
  listen-peer-urls:
    meaning: "At these addresses, the node accepts connections from other nodes."
    kind: urls
    default: "http://localhost:2380"
  listen-client-urls:
    meaning: "At these addresses, the node accepts connections from clients. The default is only localhost."
    kind: urls
    default: "http://localhost:2379"
  initial-advertise-peer-urls:
    meaning: "The node tells other nodes to use this address."
    kind: urls
    default: "http://localhost:2380"
  advertise-client-urls:
    meaning: "The node tells clients to use this address."
    kind: urls
    default: "http://localhost:2379"
  initial-cluster:
    meaning: "This is the list of all nodes, with names and addresses. etcd uses the list only at the first start."
    kind: nodes
    default: "default=http://localhost:2380"
  initial-cluster-token:
    meaning: "At the first start, etcd computes the cluster's ID from this word and from the nodes' addresses."
    default: "etcd-cluster"
  initial-cluster-state:
    meaning: "At its first start, the node forms a new cluster (`new`), or joins a running cluster (`existing`)."
    choices: ["new", "existing"]
    default: "new"
  heartbeat-interval:
    meaning: "The leader waits this many milliseconds between two heartbeats."
    kind: count
    default: "100"
  election-timeout:
    meaning: "Normally, a node waits at least this many milliseconds for a leader's message. Then it starts an election."
    kind: count
    default: "1000"
  pre-vote:
    meaning: "With `true`, a node starts an election only if a majority would vote for it."
    kind: switch
    default: "false"
    versions: "In etcd 3.5 and later, the default is `true`."
  snapshot-count:
    meaning: "After this many entries, the node makes a snapshot. Then it can delete old entries."
    kind: count
    default: "100000"
    versions: "In etcd 3.6 and later, the default is 10000."
  max-snapshots:
    meaning: "The node keeps this many snapshot files. With 0, the node keeps all snapshot files."
    kind: count
    default: "5"
  max-wals:
    meaning: "The node keeps this many files of its Raft log, and more if necessary. With 0, the node keeps all these files."
    kind: count
    default: "5"
  quota-backend-bytes:
    meaning: "The database can grow to this many bytes. With 0, the limit is 2 GiB. etcd recommends at most 8 GiB."
    kind: number
    default: "0"
  auto-compaction-retention:
    meaning: "etcd keeps old values for this time, or for this many revisions. With 0, old values stay until you run `compact`."
    kind: age
    default: "0"
  auto-compaction-mode:
    meaning: "With `periodic`, etcd keeps old values for some time. With `revision`, etcd keeps a fixed number of revisions."
    choices: ["periodic", "revision"]
    default: "periodic"
  max-request-bytes:
    meaning: "etcd refuses a request that is larger than this many bytes."
    kind: count
    default: "1572864"
  grpc-keepalive-min-time:
    meaning: "A client must wait at least this long between two pings."
    kind: time
    default: "5s"
  grpc-keepalive-interval:
    meaning: "If a connection is silent for this long, the node sends a ping to the client."
    kind: time
    default: "2h"
  grpc-keepalive-timeout:
    meaning: "If a client doesn't answer a ping within this time, the node closes the connection."
    kind: time
    default: "20s"
  cors:
    meaning: "Web pages from these sites can send requests to etcd. `*` means all sites."
    default: "*"
  discovery:
    meaning: "At the first start, the node gets the list of nodes from the discovery service at this address."
    versions: "The discovery service needs the v2 API. etcd 3.6 also has discovery without v2: `discovery-endpoints`."
  discovery-fallback:
    meaning: "If the discovery service already has enough nodes, this node stops (`exit`) or forwards v2 requests (`proxy`)."
    choices: ["proxy", "exit"]
    default: "proxy"
    versions: "etcd 3.6 has no such proxy."
  discovery-proxy:
    meaning: "The node reaches the discovery service through this HTTP proxy."
  discovery-srv:
    meaning: "At the first start, the node gets the list of nodes from the DNS records of this domain."
  strict-reconfig-check:
    meaning: "With `true`, etcd refuses a membership change if the running nodes would no longer be a majority. But a single node can add a second node."
    kind: switch
    default: "true"
  enable-v2:
    meaning: "With `true`, the node also offers the old v2 API."
    kind: switch
    default: "false"
    versions: "In etcd 3.3 and earlier, the default is `true`. etcd 3.6 no longer has this setting."
  proxy:
    meaning: "With `on` or `readonly`, this etcd is not a node, but a proxy. The proxy only forwards v2 requests."
    choices: ["off", "on", "readonly"]
    default: "off"
    versions: "etcd 3.6 no longer has this setting."
  proxy-failure-wait:
    meaning: "If a request to a node fails, the proxy avoids this node for this many milliseconds."
    kind: count
    default: "5000"
    versions: "etcd 3.6 no longer has this setting."
  proxy-refresh-interval:
    meaning: "After this many milliseconds, the proxy asks for the list of nodes again."
    kind: count
    default: "30000"
    versions: "etcd 3.6 no longer has this setting."
  proxy-dial-timeout:
    meaning: "The proxy waits this many milliseconds for a connection. 0 means no limit."
    kind: count
    default: "1000"
    versions: "etcd 3.6 no longer has this setting."
  proxy-write-timeout:
    meaning: "The proxy has this many milliseconds to send data. 0 means no limit."
    kind: count
    default: "5000"
    versions: "etcd 3.6 no longer has this setting."
  proxy-read-timeout:
    meaning: "The proxy has this many milliseconds to receive data. 0 means no limit."
    kind: count
    default: "0"
    versions: "etcd 3.6 no longer has this setting."
  cert-file:
    meaning: "The node shows this TLS certificate to clients."
  key-file:
    meaning: "This file has the private key for the certificate that the node shows to clients."
  client-cert-auth:
    meaning: "With `true`, clients must show a certificate when they connect to an `https` address."
    kind: switch
    default: "false"
  trusted-ca-file:
    meaning: "The node trusts a client if this certificate authority (CA) signed the client's certificate."
  auto-tls:
    meaning: "With `true`, the node makes its own certificate for connections with clients."
    kind: switch
    default: "false"
  peer-cert-file:
    meaning: "The node shows this TLS certificate to other nodes."
  peer-key-file:
    meaning: "This file has the private key for the certificate that the node shows to other nodes."
  peer-client-cert-auth:
    meaning: "With `true`, other nodes must show a certificate when they connect to an `https` address."
    kind: switch
    default: "false"
  peer-trusted-ca-file:
    meaning: "The node trusts another node if this certificate authority (CA) signed that node's certificate."
  peer-auto-tls:
    meaning: "With `true`, the node makes its own certificate for connections with other nodes."
    kind: switch
    default: "false"
  auth-token:
    meaning: "After a login, a client gets this kind of token: `simple` or `jwt`."
    kind: token
    default: "simple"
  debug:
    meaning: "With `true`, etcd writes many more lines to its log file."
    kind: switch
    default: "false"
    versions: "etcd 3.5 no longer has this setting. Use `log-level`."
  log-package-levels:
    meaning: "This setting controls how much each part of etcd writes to the log file."
    versions: "etcd 3.5 no longer has this setting. Use `log-level`."
  log-level:
    meaning: "This setting controls how much etcd writes to its log file."
    choices: ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"]
    default: "info"
  logger:
    meaning: "With `zap`, etcd writes its log file as JSON. With `capnslog`, it writes plain text."
    choices: ["capnslog", "zap"]
    default: "capnslog"
    versions: "In etcd 3.5 and later, there is only `zap`."
  log-output:
    meaning: "etcd writes its log file to this place."
    kind: list
    default: "default"
    versions: "etcd 3.5 no longer has this setting. Use `log-outputs`."
  log-outputs:
    meaning: "etcd writes its log file to these places."
    kind: list
    default: "default"
  force-new-cluster:
    meaning: "With `true`, the node removes all other nodes from the cluster. The node can lose its newest entries."
    kind: switch
    default: "false"
  version:
    meaning: "This setting doesn't choose a version of etcd. You can remove this line."
    kind: switch
    default: "false"
  enable-pprof:
    meaning: "With `true`, the page `/debug/pprof/` shows where etcd uses time and memory."
    kind: switch
    default: "false"
  metrics:
    meaning: "The page `/metrics` shows more measurements with `extensive` than with `basic`."
    default: "basic"
  config-file:
    meaning: "etcd reads this YAML file, and ignores all other settings."

# Of these settings, raftlab knows only the names. The newer ones are in etcd 3.5 or 3.6, but not in 3.4.23.
others: [
  auth-token-ttl, backend-batch-interval, backend-batch-limit, bcrypt-cost, cipher-suites,
  client-cert-allowed-hostname, client-crl-file, discovery-srv-name, enable-grpc-gateway,
  experimental-backend-bbolt-freelist-type, experimental-compaction-batch-limit, experimental-corrupt-check-time,
  experimental-enable-lease-checkpoint, experimental-enable-lease-checkpoint-persist, experimental-enable-v2v3,
  experimental-initial-corrupt-check, experimental-peer-skip-client-san-verification,
  experimental-warning-apply-duration, experimental-watch-progress-notify-interval, host-whitelist,
  initial-election-tick-advance, listen-metrics-urls, max-concurrent-streams, max-txn-ops,
  peer-cert-allowed-cn, peer-cert-allowed-hostname, peer-crl-file, unsafe-no-fsync]
newer: [
  backend-bbolt-freelist-type, bootstrap-defrag-threshold-megabytes, client-cert-file, client-key-file,
  compact-hash-check-time, compaction-batch-limit, compaction-sleep-interval, corrupt-check-time, discovery-cacert,
  discovery-cert, discovery-dial-timeout, discovery-insecure-skip-tls-verify, discovery-insecure-transport,
  discovery-keepalive-time, discovery-keepalive-timeout, discovery-key, discovery-password, discovery-request-timeout,
  discovery-endpoints,
  discovery-token, discovery-user, distributed-tracing-address, distributed-tracing-instance-id,
  distributed-tracing-sampling-rate, distributed-tracing-service-name, downgrade-check-time,
  enable-distributed-tracing, enable-log-rotation, experimental-bootstrap-defrag-threshold-megabytes,
  experimental-compact-hash-check-enabled, experimental-compact-hash-check-time,
  experimental-compaction-sleep-interval, experimental-distributed-tracing-address,
  experimental-distributed-tracing-instance-id, experimental-distributed-tracing-sampling-rate,
  experimental-distributed-tracing-service-name, experimental-downgrade-check-time,
  experimental-enable-distributed-tracing, experimental-memory-mlock, experimental-snapshot-catchup-entries,
  experimental-stop-grpc-service-on-defrag, experimental-txn-mode-write-with-shared-buffer,
  experimental-warning-unary-request-duration, feature-gates, listen-client-http-urls, log-format,
  log-rotation-config-json, max-learners, memory-mlock, peer-client-cert-file, peer-client-key-file,
  peer-skip-client-san-verification, raft-read-timeout, raft-write-timeout, self-signed-cert-validity,
  snapshot-catchup-entries, socket-reuse-address, socket-reuse-port, tls-max-version, tls-min-version, v2-deprecation,
  warning-apply-duration, warning-unary-request-duration, watch-progress-notify-interval]
