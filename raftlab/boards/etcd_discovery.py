"""The list in which etcd's discovery service collects the addresses of a new cluster."""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader


class EtcdDiscovery(Board, frozen=True):
    """The discovery list for `size` nodes. In lesson.yaml, write `etcd-discovery: 3`.

    `asked` is true if a client has sent a request since the last node started.
    """

    size: int
    started: int = 0
    asked: bool = False

    moves = ("start", "put")

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        return cls(reader.integer(2, 9))

    def sheet(self) -> Sheet:
        rows = tuple(
            (Box(f"n{it}", "node", 1), Box(f"http://10.0.0.{it}:2380"))
            if it <= self.started
            else (Box("", "dashed"), Box(tr("no address yet"), "muted"))
            for it in range(1, self.size + 1)
        )
        count = tr("The discovery service has {started} of {size} addresses.", started=self.started, size=self.size)
        if self.started == self.size:
            sentence = tr("Now all nodes have started, so the cluster commits `x=1`.") if self.asked else count
            return Sheet(sentence, tr("All nodes have read the full list, and have elected a leader."), rows)
        if self.asked:
            return Sheet(
                tr("A client sends `x=1`, and gets no answer."),
                tr("Raft starts only when the list has the addresses of all nodes."),
                rows,
            )
        return Sheet(count, tr("When a node starts, it adds its own address to the list."), rows)

    def facts(self) -> dict[str, object]:
        return {"started": self.started, "written": self.asked and self.started == self.size}

    def controls(self) -> list[Key]:
        return [Key("r", "start", tr("start a node")), Key("p", "put", tr("write"))]

    def move(self, word: str, rest: str) -> list[Self]:
        if word == "put":
            return [replace(self, asked=True)]
        if self.started == self.size:
            raise CommandError(tr("all nodes have started already"))
        return [replace(self, started=self.started + 1, asked=False)]
