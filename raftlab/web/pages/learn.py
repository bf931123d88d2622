"""The page with all lessons. It looks like a Raft log, in which each finished lesson is a committed entry."""

from __future__ import annotations

from functools import lru_cache
from pathlib import Path

from raftlab.core.errors import LessonError
from raftlab.language import tr
from raftlab.session.lesson.controls import preview
from raftlab.tutor.course import Entry, Group, course
from raftlab.tutor.library import lesson_names
from raftlab.tutor.progress import Progress, loses_answers, write_records
from raftlab.web.elements import Child, Element, button, header, marked, menu, tag
from raftlab.web.page import Address, Browser, Page, Problem
from raftlab.web.progress import BrowserProgress, storage_warning, unreadable_warning
from raftlab.web.sheet import term_style
from raftlab.web.stage import Stage


def open_page(browser: Browser, address: Address) -> Page:
    """Return the course, or one of its lessons."""
    if not address.name:
        return Course(browser)
    if address.name not in lesson_names():  # A link must not open a folder on the disk.
        return Problem(tr("The course has no lesson with this name."))
    from raftlab.web.pages.lesson import LessonPage

    return LessonPage(browser, address.name, at_end=address.options.get("step") == "last")


class Course(Page):
    """Shows the learner's next lesson at the top, and all lessons below it."""

    title = tr("Learn Raft")

    def __init__(self, browser: Browser) -> None:
        self._browser, self._groups, self._stage = browser, course(), Stage(browser)
        self._preview = lru_cache(1)(preview)
        self._message = ""

    def view(self) -> Element:
        progress = BrowserProgress(self._browser)
        left = [it for group in self._groups for it in group.lessons if not progress.lesson(it.name).done]
        begun = [it for it in left if progress.lesson(it.name).steps]
        current = next(iter(begun + left), None)
        groups = (self._group(term, group, progress, current) for term, group in enumerate(self._groups, 1))
        foot = tag(
            "div.row",
            button(tr("Export my progress"), self._export),
            tag("label.button", tr("Import progress"), self._file_field()),
            storage_warning(self._browser) or tag("p.muted", tr("Your progress stays in this browser.")),
            tag("p", self._message, role="status"),
        )
        top = tag("div.card", self._next(current, progress))
        main = tag("main", unreadable_warning(progress.unreadable), top, groups, foot)
        return tag("div.course", header(menu("learn")), main, id="course")

    def _next(self, lesson: Entry | None, progress: Progress) -> Child:
        if lesson is None:
            done = tag("h1", tr("You have finished the course."), tabindex=-1, data_focus=True)
            return tag("div.next", done, tag("a.button.main", tr("Watch a scenario"), href="#/watch"))
        record = progress.lesson(lesson.name)
        label = tr("Go on") if record.steps else tr("Start")
        words = tag(
            "div.next",
            tag("p.muted", tr("Lesson {number}: {title}", number=lesson.number, title=lesson.title)),
            tag("h1", marked(lesson.summary), tabindex=-1, data_focus=True),
            tag("a.button.main", label, href=f"#/learn/{lesson.name}", data_keys="enter"),
        )
        try:
            players = [] if self._browser.is_phone else self._preview(lesson.name, record.at).players
        except LessonError:  # The reader sees the error when they open the lesson.
            players = []
        return words, [self._stage.view(player.scene) for player in players[:1]]

    def _group(self, term: int, group: Group, progress: Progress, current: Entry | None) -> Element:
        done = sum(progress.lesson(it.name).done for it in group.lessons)
        count = tr("{done} of {count} done", done=done, count=len(group.lessons))
        return tag(
            "section",
            tag("div", tag("h2", group.title), tag("p.muted", count)),
            tag("ol", (_entry(it, progress, is_current=it is current) for it in group.lessons)),
            style=term_style(term, self._browser),
        )

    def _file_field(self) -> Element:
        return tag("input.unseen", type="file", accept=".json", on_files=self._import, aria_label=tr("Import progress"))

    def _export(self) -> None:
        records = BrowserProgress(self._browser).lessons
        self._browser.downloads["raftlab-progress.json"] = write_records(records).decode()
        self._message = tr("You can import the downloaded file on another computer.")

    def _import(self, paths: list[str]) -> None:
        for path in map(Path, paths):
            before, progress = BrowserProgress(self._browser).lessons, BrowserProgress(self._browser)
            try:
                progress.add(path)
            except LessonError, OSError:
                self._message = tr(
                    "raftlab can't read any progress in {name}. Choose a file that you have exported.", name=path.name
                )
                return
            self._message = tr("raftlab has imported the progress from {name}.", name=path.name)
            if loses_answers(before, progress.lessons):
                copy = "raftlab-progress.before-import.json"
                self._browser.downloads.setdefault(copy, write_records(before).decode())
                self._message = tr(
                    "In an exam, only your first try without a hint gives a point. "
                    "So the import has replaced a right answer. Your old answers are in {copy}.",
                    copy=copy,
                )


def _entry(lesson: Entry, progress: Progress, *, is_current: bool) -> Element:
    record = progress.lesson(lesson.name)
    state = tag("small.unseen" if record.done else "small", lesson.progress(record))
    link = tag(
        "a.done" if record.done else "a.begun" if is_current or record.steps else "a",
        tag("b", str(lesson.number)),
        tag("span", lesson.title, " ", state),
        href=f"#/learn/{lesson.name}",
        aria_describedby=f"about-{lesson.name}",
    )
    return tag("li", link, tag("p", marked(lesson.summary), id=f"about-{lesson.name}", role="tooltip"))
