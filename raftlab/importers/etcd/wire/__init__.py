"""Captured messages between the nodes of etcd, one raftpb.Message in each line."""
