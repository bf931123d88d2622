"""A board is a picture in a lesson that needs no simulated cluster, such as a table or a plot.

To add a kind of board, write a module here with a subclass of `Board`, and add its line to KINDS.
"""

from __future__ import annotations

from typing import Final

KINDS: Final = {
    "etcd-conf": "raftlab.boards.etcd_conf:EtcdConf",
    "etcd-discovery": "raftlab.boards.etcd_discovery:EtcdDiscovery",
    "etcd-quota": "raftlab.boards.etcd_quota:EtcdQuota",
    "etcd-restore": "raftlab.boards.etcd_restore:EtcdRestore",
    "table": "raftlab.boards.table:WordTable",
    "result": "raftlab.boards.result:Result",
    "logs": "raftlab.boards.log_table:LogTable",
    "repair": "raftlab.boards.repair:Repair",
    "plot": "raftlab.boards.plot:Plot",
    "recording": "raftlab.boards.recording:Recording",
    "paxos": "raftlab.boards.paxos.board:PaxosBoard",
}
"""Maps the name of each kind of board in lesson.yaml to its class. A class is imported when a lesson uses it."""
