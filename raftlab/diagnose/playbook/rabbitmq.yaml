# ra, in RabbitMQ. Each quorum queue is a Raft group. The top of etcd.yaml explains the signs.
signs:
  disk-error: ['wal_down']
  wiped: ['detected node UID change']
  higher-term: ['^leader saw (request_vote_rpc|pre_vote_rpc|\w+_reply) from \{[^,]+, ?''?(?P<peer>[^''}]+)…for term \d+ abdicates']
  error: ['(?P<start>error|fail|was not found on this node)']

advice:
  other: [{text: Look at the nodes of the queue., command: rabbitmq-queues quorum_status QUEUE}]
  many-groups:
    - {text: Check if a node was down or cut off., command: rabbitmq-diagnostics cluster_status}
    - {text: Spread the leaders over the nodes again., command: rabbitmq-queues rebalance quorum, reason: "Risk: short pauses."}
