"""Check somebody's own Raft, from a recording: one line of JSON whenever the state of a node has changed.

`runs` starts the tests. `importers.own_raft` reads the lines, and `core.invariants.recorded` checks them.
`answer` has the result as data, for the terminal, the site and HTML pages.
"""
