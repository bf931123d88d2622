"""Polls of etcd's nodes: each line has the status of one node, or says that it didn't answer."""
