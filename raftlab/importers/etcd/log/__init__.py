"""Read the log files of etcd 3.2 and later. The logger zap writes JSON, and the older logger capnslog writes text."""
