"""This file records your Raft for `raftlab check`. Save it as raftlab_recorder.py beside your code.

1. Say where your state is. Use the names of your own fields:

    def raftlab(self):
        return dict(
            node=self.name, term=self.current_term, vote=self.voted_for, commit=self.commit_index,
            role=self.role,  # "follower", "candidate" or "leader"
            log=[(entry.term, entry.command) for entry in self.log],
        )

   If log[0] is a placeholder, write `self.log[1:]`.
   Add 1 to `commit` only if you have no placeholder and count entries from 0.

2. Write `from raftlab_recorder import Record`, and add three lines:

    self.record = Record(self.raftlab)   when the node starts, after it has read its disk
    self.record()                        before it sends a message or applies entries, and at the end of each handler
    self.record.saved()                  after the node has written to its disk

   With threads, replace each `with lock:` by `with self.record:`, and add no `self.record()` calls.
   But if this same thread sends a message or applies entries inside the block, call `self.record()` first.
   Also record before each `assert`. Otherwise a failed test can end before it records the mistake.

3. Run: raftlab check -n 20 -- pytest

If a command is a dict or an object, record a short text such as "x=7". It fits into the pictures.
If your tests simulate time, pass a function that returns seconds: `Record(self.raftlab, clock=lambda: sim.now)`.
With a snapshot, add `first` (the index of log[0]) and `before` (the term of the entry before it).
When the test crashes a node, add `down=True` from then on, and call `self.record()`.
The recorder writes to the file that the environment variable RAFTLAB names. Without RAFTLAB, it is off.
"""

import dataclasses
import enum
import itertools
import json
import os
import re
import threading
import time
import zlib

FILE = open(os.environ["RAFTLAB"], "ab", buffering=0) if os.environ.get("RAFTLAB") else None  # noqa: SIM115
NUMBERS = itertools.count(1)  # They show that no line is missing.
ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")  # The same command has a different address on each node.


class Record:
    """The recorder of one node. Make a new one at each restart."""

    def __init__(self, state, clock=None):
        if not callable(state):
            raise TypeError("Record needs a function. Pass it without `()`: Record(self.raftlab)")
        if not (clock is None or callable(clock)):
            raise TypeError("`clock` must be a function, such as `lambda: sim.now`")
        self.clock = clock or time.time
        self.state, self.boot, self.lock = state, time.time_ns(), threading.RLock()
        self.line, self.log, self.disk = {"first": 1}, [], None
        self()

    def __call__(self):
        """Write one line if the state has changed."""
        if FILE is None:
            return
        line, log, disk = self._read()
        line["unsaved"] = self.disk not in (None, disk)
        if line == self.line and _equal(log, self.log):
            return
        gone = line["first"] - self.line["first"]
        old = self.log[gone : gone + len(log)] if gone >= 0 else []
        changed = (i for i, it in enumerate(old) if not _equal(it, log[i]))
        same = len(old) if _equal(old, log[: len(old)]) else next(changed, 0)
        new = enumerate(log[same:], line["first"] + same)
        entries = [(index, term, _text(command)) for index, (term, command) in new]
        role = getattr(line["role"], "name", line["role"])  # An Enum has a name.
        names = {"node": _name(line["node"]), "vote": _name(line.get("vote")), "role": role}
        start = {"t": self.clock(), "n": next(NUMBERS), "boot": self.boot}
        unsaved = line["unsaved"] if self.disk else None  # Before the first `saved()`, the disk is unknown.
        end = {"unsaved": unsaved, "log": entries, "sums": [_sum(command) for _, command in log[same:]]}
        FILE.write(json.dumps({**start, **line, **names, **end}).encode() + b"\n")
        self.line, self.log = line, log

    def saved(self):
        """Say that the term, the vote and the log are on disk now."""
        if FILE is not None:
            self.disk = self._read()[2]

    def _read(self):
        line = {"first": 1, **self.state()}
        log = list(line.pop("log"))
        line["last"] = line["first"] + len(log) - 1
        return line, log, (line["term"], line.get("vote"), line["last"], [term for term, _ in log[-1:]])

    def __enter__(self):
        self.lock.acquire()

    def __exit__(self, *_):
        try:
            self()
        finally:
            self.lock.release()


def _equal(one, other):
    try:
        return one == other
    except Exception:  # A command's class can raise any error, and that must not stop the node.
        return False


def _text(command):
    try:
        return ADDRESS.sub("", str(command))[:60]
    except Exception:
        return "_"


def _sum(command):
    """Return a checksum of the command as JSON, or 0 for none. It is negative if JSON changes a type in the command."""
    try:
        copy = json.loads(json.dumps(command, default=_plain))
        return zlib.crc32(json.dumps(copy, sort_keys=True).encode()) * (1 if repr(copy) == repr(command) else -1)
    except Exception:
        return 0


def _plain(value):
    if isinstance(value, (bytes, bytearray)):  # Another node can store these bytes as text.
        return value.decode(errors="backslashreplace")
    if dataclasses.is_dataclass(value):
        return {it.name: getattr(value, it.name) for it in dataclasses.fields(value)}
    return value.value if isinstance(value, enum.Enum) else getattr(value, "__dict__", None) or str(value)


def _name(node):
    node = tuple(node) if isinstance(node, list) else node  # JSON turns the name (host, port) into a list.
    return None if node in (None, -1) else f"S{node}" if str(node).isdigit() else str(node)
