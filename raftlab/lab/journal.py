"""One file to which the proxy, the pollers and the clients all append. So a cause is always before its effect."""

from __future__ import annotations

import os
import pickle
import time
from pathlib import Path
from typing import Any

Record = tuple[int, str, tuple[Any, ...]]
"""The time in microseconds, the kind (a method of `Recorder`), and its arguments."""


def now_us() -> int:
    """Return the microseconds since 1970."""
    return time.time_ns() // 1000


class Journal:
    """The journal in a cluster's private folder. Many threads and processes can write, and one reads."""

    def __init__(self, folder: Path) -> None:
        self._folder = str(folder)
        self._file = (folder / "journal").open("a+b", buffering=0)
        self._offset = 0

    def write(self, kind: str, *arguments: object) -> None:
        """Append a record."""
        data = pickle.dumps((now_us(), kind, arguments))
        self._file.write(len(data).to_bytes(4) + data)

    def read(self, most: int) -> list[Record]:
        """Return the next complete records."""
        records: list[Record] = []
        while len(records) < most and len(head := os.pread(self._file.fileno(), 4, self._offset)) == 4:
            data = os.pread(self._file.fileno(), int.from_bytes(head), self._offset + 4)
            if len(data) < int.from_bytes(head):
                break
            records.append(pickle.loads(data))
            self._offset += 4 + len(data)
        return records

    def log_size(self, name: str) -> int:
        """Return the size of a node's log file. In a record, it says which lines were written before."""
        return os.stat(f"{self._folder}/{name}.log").st_size

    def close(self) -> None:
        """Close the file."""
        self._file.close()
