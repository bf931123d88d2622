# ra, in RabbitMQ. Each quorum queue is a Raft group. The top of etcd.yaml explains the signs.
signs:
  disk-error: ['wal_down']
  wiped: ['detected node UID change']
  higher-term: ['^leader saw (request_vote_rpc|pre_vote_rpc|\w+_reply) from \{[^,]+, ?''?(?P<peer>[^''}]+)…for term \d+ abdicates']
  error: ['(?P<start>error|fail|was not found on this node)']

advice:
  leader-unknown: [{text: Check which node leads the queue., command: rabbitmq-queues quorum_status QUEUE}]
  other: [{text: Check which node leads the queue., command: rabbitmq-queues quorum_status QUEUE}]
  many-groups:
    - {text: Check that all nodes are running and can reach each other., command: rabbitmq-diagnostics cluster_status}
    - text: When all nodes are running, spread the leaders of the queues evenly over the nodes.
      command: rabbitmq-queues rebalance quorum
      risk: "Risk: a queue pauses for a short time when its leader changes."
