# Kafka's KRaft. The top of etcd.yaml explains the signs.
signs:
  lost-majority: ['Did not receive fetch request from the majority']
  unreachable: ['Connection to node {peer} …(?P<error>could not be established)']
  dns: ['UnknownHostException: (?P<host>[\w.-]+)']
  refuses-votes: ['^Vote request …(candidate|replica)Id={peer}… is rejected']
  stranger: ['INCONSISTENT_CLUSTER_ID|Invalid cluster\.id']
  never-joined: ['No .meta.properties. found']
  voter-lost-data: ['high watermark…is smaller than the current value|smaller than last written epoch']

advice:
  leader-unknown:
    - text: Check whether the cluster has a leader now.
      command: kafka-metadata-quorum.sh --bootstrap-controller CONTROLLER describe --status
  votes-refused: &describe
    - text: Compare the logs of the controllers.
      command: kafka-metadata-quorum.sh --bootstrap-controller CONTROLLER describe --replication
      reason: Don't format a controller until a majority of the other controllers has all entries.
  refuses-votes: *describe
  voter-lost-data: *describe
  no-majority: [{text: "Check that the other controllers are running. All controllers must have the same `controller.quorum.voters`."}]
  stranger: &format [{text: Compare `meta.properties` on all nodes., reason: Don't format a controller that has data.}]
  never-joined: *format
