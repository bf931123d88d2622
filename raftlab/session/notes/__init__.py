"""Bookmarks and notes on the events of a trace, kept in a small YAML file.

`Notes` in `store` has all notes of one trace. `note` defines a note, and merges the notes of two debuggers.
`file` reads and writes one file. `placing` finds a note's event again after the positions have changed.
"""

from raftlab.session.notes.note import Note
from raftlab.session.notes.store import Notes, open_notes

__all__ = ["Note", "Notes", "open_notes"]
