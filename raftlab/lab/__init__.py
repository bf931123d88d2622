"""Work with a real etcd: read its configuration files, explain them, and find mistakes."""
