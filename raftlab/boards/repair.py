"""A board on which the learner is the leader, and repairs a follower's hidden log."""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.core.errors import CommandError
from raftlab.language import tr, tr_as
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader


class Repair(Board, frozen=True):
    """`leader` and `follower` have the term of each entry.

    The follower has confirmed `confirmed` entries, and the checks of the entries in `refused` have failed.
    `sent` is the index of the entry in the last message, and `answer` says what the follower did with it.
    `messages` counts the messages that the learner has sent. `original` is the follower's log before the repair.
    """

    leader: tuple[int, ...]
    follower: tuple[int, ...]
    confirmed: int = 0
    refused: tuple[int, ...] = ()
    sent: int = 0
    answer: str = ""
    messages: int = 0
    original: tuple[int, ...] = ()
    moves = ("send",)

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        fields = reader.fields(("leader", "follower"), ())
        logs = {name: tuple(it.integer(1, 99) for it in log.items()) for name, log in fields.items()}
        leader, follower = logs.get("leader", ()), logs.get("follower", ())
        # The first heartbeat has already checked the last entry.
        refused = () if follower[: len(leader)] == leader else (len(leader),)
        return cls(leader, follower, refused=refused, original=follower)

    @property
    def _indices(self) -> range:
        return range(1, len(self.leader) + 1)

    def sheet(self) -> Sheet:
        own = [Box(f"t{term}", "filled", term) for term in self.leader]
        unknown = [Box(tr("no"), "bad") if it in self.refused else Box("?", "muted") for it in self._indices]
        if self.confirmed == len(self.follower):
            unknown = [Box() for _ in self._indices]
        original = [
            Box(f"t{term}", "filled", term) if self.original[:at] == self.follower[:at] else Box(f"× t{term}", "bad")
            for at, term in enumerate(self.original, 1)
        ]
        has_lost = self.confirmed == len(self.leader) and any(it.look == "bad" for it in original)
        index, reason = self.sent or len(self.leader), self.answer
        checked = index - 1 if self.sent else index
        parts = {checked: tr_as("message", "check"), self.sent: tr_as("message", "send")}
        message = (Box(parts.get(it, "")) for it in self._indices)
        rows = (
            (Box(tr("entry"), "muted"), *(Box(str(it), "muted") for it in self._indices)),
            (Box(tr("you"), "strong"), *own),
            (Box(tr("message"), "muted"), *message),
            (Box(tr("follower"), "strong"), *own[: self.confirmed], *unknown[self.confirmed :]),
            *([(Box(tr("its old log"), "muted"), *original)] if self.confirmed == len(self.leader) else []),
            (Box(tr("Messages sent: {count}", count=self.messages), "muted"),),
            *([(Box(tr("× = deleted"), "muted"),)] if has_lost else []),
        )
        if self.sent == 0:
            sentence = tr("You lead. Your heartbeat has checked entry {index}.", index=index)
            reason = tr("The follower has refused your heartbeat.") if self.refused else ""
        elif self.sent == 1:
            sentence = tr("You send entry 1. It needs no check.")
        else:
            sentence = tr("You send entry {index}, with a check of entry {before}.", index=index, before=index - 1)
        return Sheet(sentence, reason, rows)

    def facts(self) -> dict[str, object]:
        repeats = len(self.refused) - len(set(self.refused))
        return {"confirmed": self.confirmed, "sent": self.sent, "messages": self.messages, "repeats": repeats}

    def controls(self) -> list[Key]:
        first, later = tr("Send entry 1 (no check)"), tr("Send entry {index} (check {before})")
        buttons = [first, *(later.format(index=it, before=it - 1) for it in self._indices[1:])]
        return [
            Key(str(it), f"send {it}", tr("send this entry"), button=buttons[it - 1])  # not translated
            for it in self._indices
        ]

    def move(self, word: str, rest: str) -> list[Self]:
        if rest not in map(str, self._indices):
            raise CommandError(tr("Choose an entry from 1 to {count}.", count=len(self.leader)))
        index, log = int(rest), self.follower
        after = replace(self, sent=index, messages=self.messages + 1)
        if log[: index - 1] != self.leader[: index - 1]:
            if len(log) < index - 1:
                answer = tr("The follower refuses: it has no entry {index}.", index=index - 1)
            else:
                answer = tr("The follower refuses: entry {index} doesn't match.", index=index - 1)
            return [replace(after, answer=answer, refused=(*self.refused, index - 1))]
        if log[:index] == self.leader[:index]:
            answer = tr("The follower already has this entry. It answers “yes, up to entry {index}”.", index=index)
        elif len(log) < index:
            answer = tr("The follower stores your entry. It answers “yes, up to entry {index}”.", index=index)
            log = self.leader[:index]
        else:
            answer = tr(
                "The follower deletes its wrong entries, and stores yours. It answers “yes, up to entry {index}”.",
                index=index,
            )
            log = self.leader[:index]
        return [replace(after, answer=answer, follower=log, confirmed=max(self.confirmed, index))]
