"""Read the log files of etcd 3.2 and later. The logger zap writes JSON, and the older logger capnslog writes text."""

from raftlab.importers.etcd.log.reader import KIND, gather, recognises

__all__ = ["KIND", "gather", "recognises"]
