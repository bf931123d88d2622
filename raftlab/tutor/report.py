"""Write one HTML page with a learner's exams and lessons, for a teacher. The page needs no script and no network."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator, Sequence
from html import escape
from itertools import count
from pathlib import Path
from string import Template

from raftlab.core.screen_text import screen_text
from raftlab.files import Signature, whole_file
from raftlab.language import LANGUAGE, tr
from raftlab.scene.colours import term_colour, text_on_term
from raftlab.tutor.course import course
from raftlab.tutor.exam import MARKS, Question, by_lesson, questions, score
from raftlab.tutor.lesson import Lesson
from raftlab.tutor.progress import LessonRecord, Progress
from raftlab.tutor.text_file import StepWords, Words


def write_report(path: Path, progress: Progress, name: str, exams: Sequence[tuple[Lesson, Words]]) -> None:
    """Write the report of the learner with this name.

    Raises:
        OSError: raftlab can't write the file.
        LessonError: the course has mistakes.
        RaftlabError: the file exists, and isn't a report.
    """
    Signature.REPORT.check(path)
    lines = report_page(progress, name, exams).split("\n")  # The name and the stored answers come from outside.
    with whole_file(path, Signature.REPORT.check) as file:
        file.write("\n".join(map(screen_text, lines)).encode())


def report_page(progress: Progress, name: str, exams: Sequence[tuple[Lesson, Words]]) -> str:
    """Return the report as HTML."""
    parts = [part for lesson, words in exams for part in _exam(lesson, words, progress.lesson(lesson.name))]
    return Template(Path(__file__).with_suffix(".html").read_text("utf-8")).substitute(
        name=escape(name.strip() or tr("My Raft course")),
        language=LANGUAGE,
        title=tr("raftlab report"),
        day=tr("Report of {day}", day=time.strftime("%Y-%m-%d")),
        footer=tr("raftlab wrote this page on the student's computer. In an exam, only the first try counts."),
        body="\n".join([*parts, *_course(progress)]),
    )


def free_path() -> Path:
    """Return an unused path for a report in the current folder."""
    paths = (Path.cwd() / f"raftlab-report{f'-{number}' if number > 1 else ''}.html" for number in count(1))
    return next(path for path in paths if not path.exists())


def _exam(lesson: Lesson, words: Words, record: LessonRecord) -> Iterator[str]:
    asked = questions(lesson, record)
    left = sum(it.mark == "open" for it in asked)
    yield f'<section><div class="top"><h2>{_text(words.title)}</h2>'  # not translated
    if record.was_reset:
        yield _p(tr("The student saw some questions, and then reset this exam."))
    if left == len(asked):
        yield _p(tr("The student hasn't answered any question yet.")) + "</div></section>"
        return
    yield _p(tr("<strong>{score}</strong> questions right at the first try, without a hint", score=score(asked)))
    if left:
        yield _p(tr("The student hasn't answered {left} of {total} questions yet.", left=left, total=len(asked)))
    yield f'<div class="log">{"".join(map(_box, asked))}</div></div>'  # not translated
    for title, own in by_lesson(asked).items():
        right = tr("{score} right", score=score(own))
        yield f'<div class="row"><h3>{_text(title)}<small>{right}</small></h3><div>'  # not translated
        yield from (_question(it, words.steps[it.step.id]) for it in own)
        yield "</div></div>"
    yield "</section>"


def _box(question: Question) -> str:
    return f'<b class="box {question.mark}" title="{MARKS[question.mark]}">{question.number}</b>'  # not translated


def _question(question: Question, words: StepWords) -> str:
    text = _text(words.goal)
    if question.mark == "wrong":
        answers = {tr("First answer: {answer}"): question.answer, tr("Right answer: {answer}"): question.step.answer}
        for line, answer in answers.items():
            text += f"<small>{line.format(answer=_text(words.options.get(answer, answer)))}</small>"
        if not question.step.options and (part := words.options.get(question.step.mistake(question.answer))):
            text += "<small>" + tr("The first mistake is at “{part}”", part=_text(part.rstrip(":："))) + "</small>"
    inner = f"{_box(question)}<span>{text}</span><small>{MARKS[question.mark]}</small>"
    return f'<div class="question">{inner}</div>'  # not translated


def _course(progress: Progress) -> Iterator[str]:
    groups = course()
    done = [progress.lesson(lesson.name).done for group in groups for lesson in group.lessons]
    yield f'<section class="course"><div class="top"><h2>{tr("The course")}</h2>'  # not translated
    yield _p(tr("<strong>{count} of {total}</strong> lessons done", count=sum(done), total=len(done))) + "</div>"
    for term, group in enumerate(groups, 1):
        yield f'<div class="row" style="--fill: {term_colour(term)}; --on: {text_on_term(term)}">'  # not translated
        yield f'<h3>{_text(group.title)}</h3><div class="lessons">'  # not translated
        for lesson in group.lessons:
            state = lesson.progress(progress.lesson(lesson.name))
            look = "right" if progress.lesson(lesson.name).done else "hint" if state else "open"
            yield f'<div class="box {look}"><b>{lesson.number}</b>'  # not translated
            yield f"<span>{_text(lesson.title)}<small>{state}</small></span></div>"
        yield "</div></div>"
    yield "</section>"


def _p(html: str) -> str:
    return f"<p>{html}</p>"


def _text(markdown: str) -> str:
    return re.sub(r"`(.+?)`", r"<code>\1</code>", escape(markdown.replace("**", "")))
