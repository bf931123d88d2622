"""Boards: what a lesson can show beside its text, apart from a simulated cluster.

To add a kind of board, write a module here with a subclass of `Board`, and add its line to KINDS.
"""

from __future__ import annotations

from typing import Final

KINDS: Final = {
    "etcd-conf": "raftlab.boards.etcd_conf:EtcdConf",
    "etcd-discovery": "raftlab.boards.etcd_discovery:EtcdDiscovery",
    "etcd-quota": "raftlab.boards.etcd_quota:EtcdQuota",
    "table": "raftlab.boards.table:WordTable",
    "result": "raftlab.boards.result:Result",
    "logs": "raftlab.boards.log_table:LogTable",
    "plot": "raftlab.boards.plot:Plot",
    "recording": "raftlab.boards.recording:Recording",
    "paxos": "raftlab.boards.paxos.board:PaxosBoard",
}
"""The word in lesson.yaml for each kind of board, and its class. A class is imported when a lesson uses it."""
