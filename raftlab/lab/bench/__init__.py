"""Measure the speed of a real etcd, and compare it with the simulation's prediction."""
