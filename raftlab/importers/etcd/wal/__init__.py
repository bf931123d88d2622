"""Read etcd's write-ahead log (WAL): the entries, terms and votes that a node has saved on its disk.

`frames` reads the records from the files, and `reader` turns them into events.
For `raftlab etcd writes`, `writes` makes commands from one WAL. `merging` joins several WALs, and checks the backup.
"""
