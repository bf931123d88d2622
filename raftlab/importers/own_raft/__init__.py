"""Read the recordings of somebody's own Raft. `recording` reads the lines, and `reader` makes the events."""
