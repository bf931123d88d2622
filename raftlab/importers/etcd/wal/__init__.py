"""Read etcd's write-ahead log (WAL): the entries, terms and votes that a node has saved on its disk."""
