"""The benchmark of a real etcd: its rows, the clients, the simulation's prediction, and the plots."""
