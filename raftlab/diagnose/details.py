"""List what the conditions can find out about a case, with one struct for each subject.

A `Case` has one of each, as in `case.election.tries`. Most details stay empty, because they belong to other trouble.
"The node" is the node with the trouble.

The playbook uses the names of the fields as placeholders, as in `{tries}`. So no two fields can have the same name.
A sentence gets a duration such as `took_us` as text, in `{took}`.
"""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from raftlab.diagnose.signs import Sign


class General(Struct):
    """These details matter for several subjects."""

    weak_evidence: bool = False  # The evidence is weak, so the headline must be careful.
    can_be_earlier: bool = False  # The trouble began at an unknown time before its first sign.
    log_is_missing: bool = False  # A log file that could confirm this case is missing.
    are_needed: bool = False  # Without the nodes that have the trouble, there is no majority.
    other_voters: list[str] = []  # The voters that don't have the trouble. In "empty-majority", learners count too.
    observer: str = ""  # A third node that reaches both ends of a broken link.
    longest_us: int = 0  # The length of the longest case among several merged ones.


class LostData(Struct):
    """Nodes have started without their data, or from a restored snapshot."""

    empty_nodes: list[str] = []  # The nodes whose log files show a start without data.
    without_file: list[str] = []  # The nodes without log files that have probably lost their data, too.
    has_new_directory: bool = False  # All empty nodes have started with a changed `--data-dir`.
    has_unknown_database: bool = False  # The files don't show whether the empty leader has kept its database.
    can_be_repaired: bool = False  # The new leader has restarted with data, which can be the old or the new data.
    directory_flag: str = ""  # The changed flag that explains the missing data: "data-dir" or "wal-dir".
    old_wal: str = ""  # The value of `--wal-dir` before this change.
    is_etcd: bool = False  # The files come from etcd.
    first_lost: int = 0  # The index of the first committed entry after the end of the new leader's log.
    last_lost: int = 0  # The index of the last such entry, if there are several.
    has_data: bool = False  # The node has restarted with its old data.
    restored: bool = False  # All nodes of the case have started from a restored snapshot.
    not_restarted: str = ""  # This node has run with its old data during the restore of the others.
    also_restored: list[str] = []  # The nodes that were restored later, as a repair.
    partner: str = ""  # The node works with this node again, after a repair.


class WrongId(Struct):
    """A process runs with the ID of another node. That process is the copy, and that other node is the owner."""

    file: str = ""  # The log file of the second process.
    other_file: str = ""  # The log file of the first process.
    stops_at: str = ""  # The process at this node's address stops.
    has_one_file: bool = False  # There is only one log file.
    owner: str = ""  # With only one log file, this is the owner's ID.
    loaded_id: bool = False  # The copy has read the wrong ID from its data directory.
    can_be_swapped: bool = False  # No log lines surely come from the owner, so it can have the node's data.
    copy_fails: bool = False  # The process that panics is the copy.
    copy_can_run: bool = False  # The files don't show that the copy is down at the end.
    copy_is_needed: bool = False  # The owner is down, and the majority needs the copy.
    owner_worked: bool = False  # The owner had a leader before it panicked.
    owner_can_be_down: bool = False  # Nothing shows that the owner still runs.


class SeparateClusters(Struct):
    """The nodes are in separate clusters, for example after a start with `--force-new-cluster`."""

    strangers: list[str] = []  # The nodes with log files that are in another cluster than the node.
    token: str = ""  # The node's `--initial-cluster-token`, if it differs from `other_token`.
    other_token: str = ""  # The token of `token_peer`.
    token_peer: str = ""  # The other node of the first error.
    never_joined: bool = False  # The node is new: it has had no restore, no leader and no working connection.
    new_cluster: str = ""  # The node's cluster ID after it has started alone.
    is_second_cause: bool = False  # The node has started alone only after the IDs differed for another reason.
    was_alone: bool = False  # The forced start has removed only added voters that never answered.
    old_needs_node: bool = False  # Without the node of the forced start, the old voters are no majority.
    only_one: bool = False  # Only one node was started with `--force-new-cluster`.
    forced_out: list[str] = []  # The nodes that stop because of the forced start.
    all_gone: bool = False  # All other voters stop right after the forced start.
    also_expelled: list[str] = []  # The nodes that stop right after the forced start, without the first one.
    old_nodes: list[str] = []  # The other nodes of the old cluster, as far as the files show them.
    refusals: list[Sign] = []  # In these events, a node of the old cluster restarts and must stop again.
    no_later_start: bool = False  # The node hasn't restarted after the forced start.
    apart: list[str] = []  # The node and all nodes that have joined its own cluster.
    ahead: str = ""  # This node of the old cluster has committed entries that the node lacks.


class Membership(Struct):
    """A membership change has added a node that doesn't answer."""

    unused_id: str = ""  # The cluster has added the node with this ID, but the node never logs it.
    new_voter: list[str] = []  # The added voter that doesn't answer. The list has at most one node.
    new_id: str | None = None  # The ID of this voter. With "", a command gets the placeholder NEW_ID.
    also_silent: list[str] = []  # In "new-voter-missing", these older voters don't answer either.
    silent_old_voters: list[str] = []  # In "no-majority", these voters are silent besides `new_voter`.
    all_signalled: bool = False  # A signal has stopped each node in `also_silent`.
    only_stopped: bool = False  # A signal has stopped each node in `also_silent`, and none has started again.
    stopped_first: bool = False  # Each node in `also_silent` was already down when the new voter was added.


class Addresses(Struct):
    """The other nodes look for the node at a wrong address."""

    url: str | None = None  # The peer URL that a repair should store. With "", a command gets the placeholder URL.
    new_url: str = ""  # Somebody has set this peer URL with `member update`.
    is_last_update: bool = False  # Nobody has set another URL after `new_url`.
    also_wrong: str = ""  # This node and the node of the case can't reach each other's new URLs.
    old_url: str = ""  # The peer URL in the node's own log file.
    own_url: str = ""  # The peer URL in the node's flags, if it differs from `new_url`.
    first_url: str = ""  # The node's first known peer URL, if there is no `own_url`.
    no_other_url: bool = False  # There is neither an `own_url` nor a `first_url`.
    address: str = ""  # The IP address and the port in the node's flags.
    tried_address: str = ""  # The other nodes try this IP address and port instead.
    new_address: str = ""  # The node listens at this address, or the cluster expects the new voter there.
    old_address: str = ""  # The other nodes look for the node at this address.
    other_port: bool = False  # The node listens at the right IP address, but has never used the right port.
    connects_itself: bool = False  # The node opens connections itself, although the others can't connect to it.
    moved: list[str] = []  # These nodes have restarted with new peer URLs, and no leader was elected since then.
    host: str = ""  # The first name that DNS doesn't find.
    hosts: list[str] = []  # All names that DNS doesn't find.


class Connection(Struct):
    """Connections between nodes fail, or a partition cuts them."""

    refused: bool = False  # The address refuses connections.
    owners: list[str] = []  # These nodes, at least two, have certificates with the same fault.
    by_proxy: bool = False  # The answer has an HTTP status that etcd itself doesn't send.
    was_open: bool = False  # The connection was open, but brought no data.
    no_answer: bool = False  # The connection was open and brought no data, or the line names no error.
    tls: bool = False  # The error comes from TLS.
    interval_us: int = 0  # The average time between two breaks of a connection.
    parts: list[str] = []  # The groups of voters that hear each other, such as "n1+n5", unless each voter is alone.
    near: str = ""  # One side of a simulated partition, such as "n1".
    far: str = ""  # The other side, such as "n2+n3".
    links: str = ""  # The cut links, if they don't form two sides.


class Stops(Struct):
    """Nodes have stopped, or can't start."""

    down_first: list[str] = []  # The stops of these voters cost the majority.
    down_but_observer: list[str] = []  # This is `down_first` without the running node that notices the last stop.
    down_later: list[str] = []  # These voters stop when the majority is already lost.
    down_earlier: list[str] = []  # These voters were already down when the others ended together.
    down: list[str] = []  # These voters were down when somebody removed the node.
    commanded: list[str] = []  # A command in raftlab has stopped these voters.
    signalled: list[str] = []  # A signal from somebody else has stopped these voters.
    ended_with_error: list[str] = []  # These voters have logged a fatal error, and stay down.
    ended_without_reason: list[str] = []  # The files don't show why these voters have stopped.
    blocked: list[str] = []  # At the end, these voters wait for their locked database files.
    starting: list[str] = []  # These voters have begun a start that neither succeeds nor fails.
    to_restart: list[str] = []  # These other voters stay down. They are not removed, and did not fail to join.
    learners: list[str] = []  # The learners at the time when the majority was lost.
    runs_again: bool = False  # The node that finds no majority has stopped and restarted before this search.
    begins_later: bool = False  # The node's log file begins after its crash.
    starts: int = 0  # The number of failed starts, if there are several.
    old_directory: str = ""  # The node's earlier data directory, if the error names another one.
    shutdown_us: int = 0  # The node's process still runs this long after its signal.
    is_denied: bool = False  # The error says that the process lacks a permission.
    wrong_type: bool = False  # The path has a file in the place of a directory, or the other way round.
    version: str = ""  # The new version of etcd after a rolling restart.
    changed: list[str] = []  # These nodes have got the new version.
    unchanged: list[str] = []  # These running voters still have the old version.
    new_flags: list[str] = []  # A rolling restart has changed these flags.
    flags_to_undo: list[str] = []  # These are the `new_flags` without a raised quota.

    @property
    def still_down(self) -> list[str]:
        """The nodes of `to_restart` that aren't in `ended_with_error`."""
        return [it for it in self.to_restart if it not in self.ended_with_error]


class Slowness(Struct):
    """The node pauses, or is slow."""

    only_small_delays: bool = False  # Each heartbeat is less than 100 ms late, and we see no new leader as a result.
    took_us: int = 0  # The longest delay or slow operation of the case.
    request_us: int = 0  # The duration of a slow request just before the node's election.
    reads_wait: bool = False  # Several reads wait until a majority confirms the leader.
    requests: int = 0  # The number of slow requests, if there are several.
    not_slow: list[str] = []  # These other voters have files without a slow request.
    failures: int = 0  # The number of slow requests that have failed, if there are several.
    failed_after_us: int = 0  # The longest duration of a failed request.
    fails_alone: bool = False  # Most slow requests of this follower fail, and no other node logs a failed request.
    similar: int = 0  # One node logs this many slow requests like the one with the mark "costly".
    blames_disk: bool = False  # etcd's warning about the late heartbeat blames the disk.
    quiet_followers: list[str] = []  # These followers log nothing during the leader's pause.
    all_paused: list[str] = []  # The leader and the `quiet_followers`, if there are such followers.
    reads_old_requests: bool = False  # The first paused node reads old vote requests when it continues.
    also_reads_old_requests: bool = False  # The second paused node does this, too.
    alone_for_us: int = 0  # Another node has found no majority for this long, because of the pause or the slow disk.
    alone_led: bool = False  # That node was the leader.
    already_down: list[str] = []  # These voters were down then, so each majority needed the slow node.


class Election(Struct):
    """Nodes ask for votes, or wait for a leader."""

    tries: int = 0  # The number of the node's elections. If too few voters answer, only the failed ones count.
    silent: list[str] = []  # These voters don't answer the node.
    silent_node: str = ""  # The advice tests the connection to this silent voter.
    silent_down: list[str] = []  # These silent voters are down when the case begins.
    silent_up: list[str] = []  # These are the other silent voters.
    reached: int = 0  # The number of voters that aren't silent, with the node itself.
    needed: int = 0  # The number of voters that a majority needs.
    leader: str = ""  # This node leads while the node asks for votes.
    others_can_lead: bool = False  # The other voters can still have a leader.
    others_search: bool = False  # Another node looks for a leader in the middle of the case.
    more_elections: int = 0  # The number of new terms from the step-down to the next leader, if there are several.
    leaderless_us: int = 0  # The node or the cluster has had no leader for this long.
    nobody_leads_us: int = 0  # The time from the last leader's step-down to the end of the case.
    until_leader_us: int = 0  # The time from a simulated cut to the next leader.
    was_cut_off: bool = False  # The node has raised its term while it was cut off.
    raised_nodes: list[str] = []  # These nodes have moved to the node's higher term.
    unreached: list[str] = []  # Connections to these nodes fail during an election without a winner.
    callers: list[str] = []  # These nodes report the failed connections.
    all_reached: bool = False  # The election has no winner, although no node is `unreached`.
    stuck: list[str] = []  # These followers still trust a leader that has stepped down long ago.
    late_nodes: list[str] = []  # These nodes get late answers, or their answers reach the leader too late.
    wait_us: int = 0  # The longest time from a vote request to its answer.
    is_ignored: bool = False  # The candidate ignores this answer, because it is already in a higher term.
    brief_leaders: bool = False  # New leaders step down soon after they win.


class ElectionTimeout(Struct):
    """An election timeout is too long or too short."""

    timeout_us: int = 0  # A follower's unusually long election timeout.
    all_wait: bool = False  # Because of this timeout, no follower has started an election yet.
    ignoring: list[str] = []  # Because of this timeout, these followers ignore their restarted leader.
    old_timeout: str = ""  # The node's election timeout in ms before it got a short one.
    rounds: int = 0  # The number of elections that rare heartbeats have caused, if there are several.
    also_asking: list[str] = []  # After the first follower, these followers also miss the rare heartbeats.


class RaftGroups(Struct):
    """Many Raft groups have an election at the same time."""

    groups: int = 0  # The number of groups with an election.
    own_vote: bool = False  # The node's last election event in the shown group is a vote.
    only_votes: bool = False  # The node votes in each group.
    only_candidate: str = ""  # All these events name this candidate.


EMPTY: Final[dict[str, Struct]] = {
    "general": General(),
    "lost_data": LostData(),
    "wrong_id": WrongId(),
    "clusters": SeparateClusters(),
    "membership": Membership(),
    "addresses": Addresses(),
    "connection": Connection(),
    "stops": Stops(),
    "slowness": Slowness(),
    "election": Election(),
    "timeout": ElectionTimeout(),
    "raft_groups": RaftGroups(),
}
"""This has an empty struct for each subject, under the name of its attribute in `Case`."""
