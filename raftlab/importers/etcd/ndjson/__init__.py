"""The trace that etcd-raft writes when it is built with the tag `with_tla`."""
