"""The table of rules for etcd's scripts."""

from __future__ import annotations

from raftlab.dialect import elections, flow_control, membership
from raftlab.dialect.member import ScriptRules


class EtcdRules(ScriptRules):
    """The engine's rules, with replacements where etcd's library behaves differently."""

    randomize_timeout = staticmethod(elections.randomize_timeout)
    take_over = staticmethod(elections.take_over)
    ask_first = staticmethod(elections.ask_first)
    vote_once = staticmethod(elections.vote_once)
    keep_to_leader = staticmethod(elections.keep_to_leader)
    grant_pre_vote = staticmethod(elections.grant_pre_vote)
    count_vote = staticmethod(elections.count_vote)
    count_pre_vote = staticmethod(elections.count_pre_vote)
    count_votes = staticmethod(elections.count_votes)
    reject_stale_term = staticmethod(elections.reject_stale_term)
    become_leader = staticmethod(flow_control.become_leader)
    after_commit = staticmethod(flow_control.after_commit)
    apply_committed = staticmethod(flow_control.apply_committed)
    time_stamp = staticmethod(flow_control.time_stamp)
    handle_append_entries = staticmethod(flow_control.handle_append_entries)
    handle_install_snapshot = staticmethod(flow_control.handle_install_snapshot)
    install_snapshot = staticmethod(flow_control.install_snapshot)
    record_progress = staticmethod(flow_control.record_progress)
    back_off_window = staticmethod(flow_control.back_off_window)
    replicate_snapshot = staticmethod(flow_control.replicate_snapshot)
    handle_install_snapshot_reply = staticmethod(flow_control.handle_install_snapshot_reply)
    wait_for_disk = staticmethod(flow_control.wait_for_disk)
    use_config = staticmethod(membership.use_config)
    take_forwarded = staticmethod(membership.take_forwarded)
