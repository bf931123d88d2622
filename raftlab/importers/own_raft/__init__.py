"""Read a recording of a user's own Raft. A recording has one line of JSON for each change of a node's state.

`lines` decodes the lines, and `states` computes a node's whole state after each line. `recording` calls both, and lets
`core.invariants.recorded` check the states. `events` turns the states into a trace, and `hints` adds possible bugs.
"""
