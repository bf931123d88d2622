"""A board on which the learner restores three etcd nodes from saved files, and sees the keys of each node."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple, Self

from raftlab.boards.board import Board, Key
from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader


class _File(NamedTuple):
    title: str
    copied_on: str
    revision: int
    days: int  # The file has the keys of this many days.


_NODES: Final = ("n1", "n2", "n3")
_KEYS: Final = ("mon", "tue", "wed", "thu", "fri")
_FILES: Final = {
    "database": _File(tr("n1's database"), tr("Friday"), 501, 1),
    "thursday": _File(tr("Thursday's backup"), tr("Thursday"), 504, 4),
    "tuesday": _File(tr("Tuesday's backup"), tr("Tuesday"), 502, 2),
}


class EtcdRestore(Board, frozen=True):
    """A new cluster. In lesson.yaml, write `etcd-restore: {}`. `files` names the file of each restored node."""

    files: tuple[str, ...] = ()

    moves = ("restore",)

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        reader.fields(())
        return cls()

    def sheet(self) -> Sheet:
        rows = [tuple(Box(it, "muted") for it in (tr("the file"), tr("copied on"), tr("its revision")))]
        rows += [(Box(it.title), Box(it.copied_on), Box(str(it.revision))) for it in _FILES.values()]
        rows += [(Box(),), tuple(Box(it, "muted") for it in (tr("the node"), tr("its keys"), tr("missing keys")))]
        for node, name in zip(_NODES, self.files, strict=False):
            file = _FILES[name]
            kept, missing = " ".join(_KEYS[: file.days]), " ".join(_KEYS[file.days :])
            rows.append((Box(f"{node} ← {file.title}", "strong"), Box(kept, "strong"), Box(missing, "bad")))
        rows += [(Box(node, "strong"), Box(tr("not restored yet"), "muted")) for node in _NODES[len(self.files) :]]
        return Sheet(self._sentence(), rows=tuple(rows))

    def slide(self, before: Self) -> Sheet:
        if len(self.files) == len(_NODES):
            return self.sheet()
        if not self.files:
            return Sheet(rows=self.sheet().rows)
        node, file = _NODES[len(self.files) - 1], _FILES[self.files[-1]].title
        return Sheet(tr("We restore {node} from {file}.", node=node, file=file), rows=self.sheet().rows)

    def _sentence(self) -> str:
        if len(self.files) < len(_NODES):
            return tr("Choose a file for {node}.", node=_NODES[len(self.files)])
        if len(set(self.files)) > 1:
            return tr("The new cluster runs, but its nodes have different keys.")
        return tr("The new cluster runs. All nodes have the same keys.")

    def facts(self) -> dict[str, object]:
        return {"restored": len(self.files), "files": sorted(set(self.files))}

    def controls(self) -> list[Key]:
        if len(self.files) == len(_NODES):
            return []
        label = tr("{file} (revision {revision})")  # In a small terminal, the dialog covers the table.
        options = tuple((name, label.format(file=it.title, revision=it.revision)) for name, it in _FILES.items())
        return [Key("r", "restore", tr("restore a node"), self._sentence(), options)]

    def move(self, word: str, rest: str) -> list[Self]:
        if rest not in _FILES or len(self.files) == len(_NODES):
            raise CommandError(tr("restore each node once, from one of these files: {files}", files=", ".join(_FILES)))
        return [type(self)((*self.files, rest))]
