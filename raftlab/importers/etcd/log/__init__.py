"""Read the log of an etcd server from version 3.2 on: zap's JSON and capnslog's text."""

from raftlab.importers.etcd.log.reader import KIND, gather, recognises

__all__ = ["KIND", "gather", "recognises"]
