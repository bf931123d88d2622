"""Gives the same commands to the simulation and to a real etcd, and compares what happens."""
