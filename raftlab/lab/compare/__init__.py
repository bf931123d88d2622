"""Give the same commands to the simulation and to a real etcd, and compare what happens."""
