"""A database of etcd that has reached its quota, and the commands of etcdctl that make room."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader

_REFUSED: Final = "`put` fails: `database space exceeded`."


class EtcdQuota(Board, frozen=True):
    """A full database file, with sizes in MB: `etcd-quota: {needed: 300, junk: 1748}`. `alarms` counts new alarms."""

    quota: int
    needed: int
    junk: int
    old: int = 0
    free: int = 0
    alarm: bool = True
    alarms: int = 0
    written: bool = False
    said: str = _REFUSED

    moves = ("del", "compact", "defrag", "disarm", "put")

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        sizes = {name: it.integer(1) for name, it in reader.fields(["needed", "junk"]).items()}
        return cls(sum(sizes.values()), sizes.get("needed", 0), sizes.get("junk", 0))

    @property
    def size(self) -> int:
        """The size of the file in MB. Only this size counts for the quota."""
        return self.needed + self.junk + self.old + self.free

    def sheet(self) -> Sheet:
        bars = (
            ("quota", self.quota, 0),
            ("database file", self.size, 2),
            ("  useful keys", self.needed, 1),
            ("  useless keys", self.junk, 1),
            ("  old values", self.old, 1),
            ("  empty space", self.free, 1),
        )
        rows = [(Box(name), Box(f"{size} MB", "bar", colour, size / self.quota)) for name, size, colour in bars]
        alarm = Box("on: etcd refuses new values", "bad") if self.alarm else Box("off")
        return Sheet(self.said, rows=(*rows, (Box("alarm"), alarm)))

    def facts(self) -> dict[str, object]:
        return {name: getattr(self, name) for name in ("junk", "old", "free", "alarms", "written")}

    def controls(self) -> list[Key]:
        keys = {"a": "disarm", "c": "compact", "d": "del", "f": "defrag", "p": "put"}
        return [Key(key, move, move) for key, move in keys.items()]

    def move(self, word: str, rest: str) -> list[Self]:
        match word:
            case "del":
                said = "deletes the useless keys. etcd keeps their old values" if self.junk else "finds no useless keys"
                return [replace(self, junk=0, old=self.old + self.junk, said=f"`del` {said}.")]
            case "compact":
                said = "forgets the old values. The file keeps its size" if self.old else "finds no old values"
                return [replace(self, old=0, free=self.free + self.old, said=f"`compact` {said}.")]
            case "defrag":
                said = "writes a new file without the empty space" if self.free else "finds no empty space"
                return [replace(self, free=0, said=f"`defrag` {said}.")]
            case "disarm":
                return [replace(self, alarm=False, said="After `alarm disarm`, the alarm is off.")]
        if self.alarm:
            return [replace(self, said=f"{_REFUSED} The alarm is still on.")]
        if self.size >= self.quota:
            return [replace(self, alarm=True, alarms=self.alarms + 1, said=f"{_REFUSED} The alarm is on again.")]
        return [replace(self, written=True, said="`put` works again.")]
