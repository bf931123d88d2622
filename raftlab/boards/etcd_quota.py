"""A board with an etcd database that has reached its quota. The learner makes room with etcdctl commands."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.language import sentences, tr
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader

_REFUSED: Final = tr("`put` fails: `database space exceeded`.")


class EtcdQuota(Board, frozen=True):
    """A full database file. In lesson.yaml, write its sizes in MB: `etcd-quota: {needed: 300, junk: 1748}`.

    The file has `needed` and `junk` keys, `old` values that wait for a compaction, and `free` space.
    """

    quota: int
    needed: int
    junk: int
    old: int = 0
    free: int = 0
    alarm: bool = True
    written: bool = False
    sentence: str = _REFUSED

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
            (tr("quota"), self.quota, 0),
            (tr("database file"), self.size, 2),
            (tr("  useful keys"), self.needed, 1),
            (tr("  useless keys"), self.junk, 1),
            (tr("  old values"), self.old, 1),
            (tr("  empty space"), self.free, 1),
        )
        rows = [(Box(name), Box(f"{size} MB", "bar", colour, min(1, size / self.quota))) for name, size, colour in bars]
        alarm = Box(tr("on: etcd refuses new values"), "bad") if self.alarm else Box(tr("off"))
        return Sheet(self.sentence, rows=(*rows, (Box(tr("alarm")), alarm)))

    def facts(self) -> dict[str, object]:
        return {name: getattr(self, name) for name in ("junk", "old", "free", "written")}

    def controls(self) -> list[Key]:
        keys = {"a": "disarm", "c": "compact", "x": "del", "f": "defrag", "p": "put"}
        return [Key(key, move, move) for key, move in keys.items()]

    def move(self, word: str, rest: str) -> list[Self]:
        match word:
            case "del":
                sentence = (
                    tr("`del` deletes the useless keys. But etcd keeps their old values.")
                    if self.junk
                    else tr("`del` finds no useless keys.")
                )
                return [replace(self, junk=0, old=self.old + self.junk, sentence=sentence)]
            case "compact":
                sentence = (
                    tr("`compact` removes the old values. The file doesn't get smaller.")
                    if self.old
                    else tr("`compact` finds no old values.")
                )
                return [replace(self, old=0, free=self.free + self.old, sentence=sentence)]
            case "defrag":
                sentence = (
                    tr("`defrag` writes a new file without the empty space.")
                    if self.free
                    else tr("`defrag` finds no empty space.")
                )
                return [replace(self, free=0, sentence=sentence)]
            case "disarm":
                return [replace(self, alarm=False, sentence=tr("You have switched the alarm off."))]
        if self.alarm:
            return [replace(self, sentence=sentences(_REFUSED, tr("The alarm is still on.")))]
        if self.size >= self.quota:
            sentence = sentences(_REFUSED, tr("The file is still too large, so the alarm is on again."))
            return [replace(self, alarm=True, sentence=sentence)]
        return [replace(self, written=True, sentence=tr("`put` works again."))]
