# A sign starts no case if an earlier case explains it: see `unless` in kinds.yaml. The sign must be near this cause in
# time. With `unless: [node]`, it must also be about one of the cause's nodes. This file has the exceptions for each sign.
#
# before_s:  The sign can come this many seconds before the start of its cause. The default is 2.
# after_s:   The sign can come this many seconds after the end of its cause. The default is 3, the time for an election.
# is_failed_connection:  The trouble can also be at the end that logs the sign, unless this end can still connect
#            (the traits `still-connects` and `restart`). A cause also explains failed connections to its `unused_id`,
#            and to the `quiet` nodes that were paused together with it.
# can_be_old_request:  The trouble can also be at the node that logs the sign (the trait `reads-old-requests`).
# is_request:  A much shorter delay doesn't explain this sign. Nor does a stop from which the cluster has recovered.
# is_stop:   Only a kind that has a step "stop" explains this sign, or a kind that `unless` names. A slow disk doesn't.

# etcd reports failed connections up to 6 s late. So the line that shows the cause can come after its effect.
unreachable: {after_s: 6, is_failed_connection: true}
connection-rejected: {before_s: 6, after_s: 6}
own-certificate: {before_s: 6}
client-expired: {before_s: 6}

# etcd checks a connection only every 5 s, but it tries to send a snapshot much more often.
snapshot-fails: {after_s: 6}

# By default, etcd lets a request wait for 7 s before the request fails.
slow-requests: {after_s: 8, is_request: true}
slow-writes: {is_request: true}
error: {after_s: 8}

# Both ends log a wrong cluster ID, but not at the same times.
stranger: {after_s: 60}

refused-lease: {can_be_old_request: true}
down: {after_s: 0, is_stop: true}
