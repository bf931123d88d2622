"""Provide the tools of both debuggers. `scans` indexes a run, and `view` has the data for one event."""
