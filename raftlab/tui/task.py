"""Makes the text of a lesson step: the explanation, the question, the options and the tutor's reply."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.scene.cells import BOLD
from raftlab.tui.cells import REVERSE
from raftlab.tui.pane import Line, Piece
from raftlab.tui.prose import prose
from raftlab.tutor.library import course_option
from raftlab.view.markdown import without_buttons

if TYPE_CHECKING:
    from raftlab.session.lesson.controls import LessonControls


def step_parts(controls: LessonControls, *, is_tight: bool = False) -> list[list[Line]]:
    """Return four parts: the step's text, its question or goal, the options for the answer, and the reply.

    With `is_tight`, there are no empty lines, and the reply's title doesn't get its own line.
    """
    goal = [(), *prose(controls.goal, attributes=BOLD)] if controls.goal else []
    ink = "muted" if controls.reply() and not controls.is_open else "ink"  # The eye must go to the new text.
    parts = [prose(without_buttons(controls.play.text), ink), goal, _answers(controls), _reply(controls, is_tight)]
    return [[line for line in part if line or not is_tight] for part in parts]


def _reply(controls: LessonControls, is_tight: bool) -> list[Line]:
    """Return the lines below the question: the hints, the tutor's reply, and a remark about the last key."""
    lines: list[Line] = []
    for hint in controls.hints:
        lines += [(), *prose(without_buttons(hint), "muted")]
    if reply := controls.reply():
        right, title, words, where = reply
        heading, (first, *rest) = Piece(title, "ink" if right else "bad_text", BOLD), prose(without_buttons(words))
        with_title = [(heading, Piece(" "), *first)] if is_tight else [(heading,), first]
        lines += [(), *(with_title if title else [first]), *rest]
        if where:
            lines += [(), *prose(where, "muted")]
    if controls.demos:
        lines += [(), *prose(tr("For a demo **on a real etcd**, press `d` before you go on."))]
    if controls.is_over:
        lines += [(), *prose(_last_words(controls))]
    if controls.remark:
        lines += [(), *prose(without_buttons(controls.remark), "gold_text")]
    return lines


def _last_words(controls: LessonControls) -> str:
    """Return the text at the end of a lesson. It names the next lesson, if there is one."""
    lesson = controls.play.lesson
    if lesson.exam:
        command = f"raftlab progress reset {course_option()}{lesson.name}"  # not translated
        return tr("**The exam is done.** To repeat it, run `{command}`.", command=command)
    if following := controls.following:
        text = tr("**This lesson is done.** `enter` opens lesson {number}: {title}")
        return text.format(number=following.number, title=following.title)
    return tr("**This lesson is done.**")


def _answers(controls: LessonControls) -> list[Line]:
    """Return the options, or the field for a number. If the right option is known, leave out the unchosen others."""
    play = controls.play
    if play.asks_number:
        return [(), *(row for line in play.form(controls.typed) for row in prose(line) or [()])]
    found: list[Line] = [()] if play.choices else []
    options = dict(enumerate(controls.options(), 1))
    if any(it.is_marked_right for it in options.values()):
        # The chosen option comes last, because the title "Not quite" must not follow the right answer.
        chosen = {number: it for number, it in options.items() if it.is_chosen}
        options = {number: it for number, it in options.items() if it.is_marked_right and not it.is_chosen} | chosen
    for number, (label, marked, right, wrong) in options.items():
        if wrong:
            sign, ink, attributes = "✗ ", "bad_text", REVERSE if marked and play.verdict is None else 0
        else:
            sign = "✓ " if right else ""
            ink, attributes = "ink", BOLD | REVERSE if marked or right else 0
        found.append((Piece(f" {number}  {sign}", ink, attributes | BOLD), *prose(label, ink, attributes)[0]))
    return found
