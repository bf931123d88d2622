"""The terminal app: home, learn, watch, debug. Only this package imports textual.

Widgets know no Raft. They read a session's states, and take words and colours from `view`. A key gives the session a
command or moves its cursor. Only the changed parts of a picture go to the terminal.
"""
