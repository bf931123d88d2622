"""Record everything that happens in a live etcd cluster in one file, the journal.

The proxy, the polling threads and the clients all append to this file. So a cause always comes before its effect.
"""

from __future__ import annotations

import os
import pickle
import time
from pathlib import Path
from typing import Any

Record = tuple[int, str, tuple[Any, ...]]
"""A record has a time in microseconds, the name of a method of `Recorder`, and the arguments for that method."""


def now_us() -> int:
    """Return the microseconds since 1970."""
    return time.time_ns() // 1000


class Journal:
    """The journal file of a cluster. Many threads and processes can write to it, but only one reads."""

    def __init__(self, folder: Path) -> None:
        self._folder = str(folder)
        self._file = (folder / "journal").open("a+b", buffering=0)
        self._offset = 0

    def write(self, kind: str, *arguments: object) -> None:
        """Append a record with the current time. `kind` names the method of `Recorder` that will get the arguments."""
        data = pickle.dumps((now_us(), kind, arguments))
        self._file.write(len(data).to_bytes(4) + data)

    def read(self, most: int) -> list[Record]:
        """Return up to `most` new records. A record that is only partly written waits for the next call."""
        records: list[Record] = []
        while len(records) < most and len(head := os.pread(self._file.fileno(), 4, self._offset)) == 4:
            data = os.pread(self._file.fileno(), int.from_bytes(head), self._offset + 4)
            if len(data) < int.from_bytes(head):
                break
            records.append(pickle.loads(data))
            self._offset += 4 + len(data)
        return records

    def log_size(self, name: str) -> int:
        """Return the size of a node's log file in bytes.

        Records include this size. It shows which log lines were written before the record.
        """
        return os.stat(f"{self._folder}/{name}.log").st_size

    def close(self) -> None:
        self._file.close()
