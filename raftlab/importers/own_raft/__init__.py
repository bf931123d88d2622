"""Read a recording of a user's own Raft. A recording has one line of JSON for each change of a node's state.

`recording` reads the lines, and `core.invariants.recorded` checks them. `reader` turns them into events.
"""
