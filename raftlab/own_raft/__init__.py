"""Check somebody's own Raft, from a recording: one line of JSON whenever the state of a node has changed.

`recording` reads the lines, and `core.invariants.recorded` checks them. `reader` makes the events for all other
commands. `answer` has the result as data, for the terminal, the site and HTML pages.
"""

import raftlab.importers  # noqa: F401 (its list of formats imports `reader`, so it must load first)
