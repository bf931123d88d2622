"""The terminal app, with its screens for home, lessons, scenarios and debugging. Only this package imports Textual.

Widgets have no Raft logic. They read the cluster's state from a session, and get texts and colours from `view`. A key
sends a command to the session, or moves to another event. Only the changed parts of a picture are sent to the terminal.
"""
