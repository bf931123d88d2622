"""The files of an etcd cluster: log files, WALs, captured messages, status polls and traces of its Raft library."""
