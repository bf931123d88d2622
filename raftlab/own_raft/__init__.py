"""Run the tests of a user's own Raft, and explain the rules that their recordings break.

`importers.own_raft` reads the recordings. `answer` returns the result as data, for the terminal, the site and HTML
pages.
"""
