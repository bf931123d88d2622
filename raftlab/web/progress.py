"""The learner's progress, kept in the browser."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from raftlab.core.errors import LessonError
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.tutor.course import course
from raftlab.tutor.progress import LessonRecord, Progress, read_records, write_records
from raftlab.web.elements import Child, tag
from raftlab.web.page import Browser

_PREFIX: Final = "progress "


class BrowserProgress(Progress):
    """Stores each lesson's progress under its own key. Saving also keeps the progress from other browser tabs."""

    def __init__(self, browser: Browser) -> None:
        super().__init__()
        self._browser = browser
        self.unreadable: set[str] = set()  # raftlab can't read the saved progress of these lessons.
        names = [name.removeprefix(_PREFIX) for name in browser.storage if name.startswith(_PREFIX)]
        self.lessons = {name: self._stored(name) for name in names}

    def save(self) -> None:
        while self._unsaved:
            name, change = self._unsaved.pop(0)
            record = self.lesson(name)
            record.add(self._stored(name))
            change(record)  # Apply the change again, because another tab might have stored a different step.
            self._browser.storage[_PREFIX + name] = write_records({name: record}).decode()

    def _stored(self, name: str) -> LessonRecord:
        if text := self._browser.storage.get(_PREFIX + name):
            try:
                return read_records(text, name).get(name, LessonRecord())
            except LessonError:
                self.unreadable.add(name)
                self._browser.storage[f"unreadable {_PREFIX}{name}"] = text  # not translated
        return LessonRecord()


def unreadable_warning(names: Collection[str]) -> Child:
    """Return a warning that raftlab can't read the progress of these lessons. Without lessons, return False."""
    numbers = [str(it.number) for group in course() for it in group.lessons if it.name in names]
    words = tr_count(
        "raftlab can't read your saved progress in lesson {numbers}, so this lesson starts again.",
        "raftlab can't read your saved progress in lessons {numbers}, so these lessons start again.",
        len(numbers),
        numbers=listed(numbers),
    )
    advice = tr("If you have exported your progress, you can import it below the list of lessons.")
    return bool(numbers) and tag("p.lost-progress", sentences(words, advice), role="alert")


def storage_warning(browser: Browser) -> Child:
    """Return a warning if the browser can't store the progress. Otherwise return False."""
    return not browser.can_store and tag("p.muted", tr("This browser does not keep your progress."))
