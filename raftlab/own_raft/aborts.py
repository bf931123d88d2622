"""Describe an abort: an error in the user's code that stops a test at once, such as a panic or an exception."""

from __future__ import annotations

from typing import NamedTuple

from raftlab.language import tr


class Abort(NamedTuple):
    """The facts about a panic or a fatal error of a Go test, or about an exception of a Python test."""

    place: str  # the innermost call in the user's code, such as "raft.go:12", or ""
    is_in_recorder: bool  # whether the Go recorder has asked for an index that doesn't exist
    is_fatal: bool = False  # whether Go prints "fatal error", for example after a second `Unlock`
    exception: str = ""  # the name of Python's exception

    def sentence(self) -> str:
        """Return a sentence that says where the user's code stops, or ""."""
        if self.exception:
            return tr("The test stops with `{exception}` at {place}.", exception=self.exception, place=self.place)
        text = (
            tr("The test stops with a fatal error at {place}.") if self.is_fatal else tr("The test panics at {place}.")
        )
        return self.place and text.format(place=self.place)
