"""Work with a real etcd: start it, watch it, and check its configuration files."""
