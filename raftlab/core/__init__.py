"""This package defines the state of a cluster, the events that change this state, and the commands.

It also has messages, scenarios, the rulebook, random draws and the invariants. The engine implements the rules that a
node follows. Nothing here uses a clock, a file, a thread or the module `random`.
"""
