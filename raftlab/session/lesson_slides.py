"""Turn a step of a lesson into slides: the situation, the question, what happens, and why."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import sentences, tr
from raftlab.scene.acts import Act
from raftlab.scene.sheet import Box, Sheet
from raftlab.scene.slides import Slide
from raftlab.scene.story import status
from raftlab.scene.story.beat import LETTERS, Question
from raftlab.session.lesson_show import LessonShow
from raftlab.view.markdown import blocks, spans

if TYPE_CHECKING:
    from raftlab.session.lesson_play import LessonPlay

_KEY: Final = r"`(?:[a-z/]|enter|space)`"
_BUTTON: Final = re.compile(rf'(?:(?<=[Pp]ress )|(?<=\w with ))"[^"]+" \(({_KEY})\)')
_CHINESE_BUTTON: Final = re.compile(rf"按“[^”]+”（{_KEY}）(?!。)，?")
_KEYS: Final = re.compile(
    rf" with {_KEY}(?: and {_KEY})?| \((?:Press )?{_KEY}[^)]*\)| Press \d.*|`↑`.*|▸ | with ← and →"
)
_PRESS: Final = re.compile(rf"(?:Then press|Press|Use) {_KEY},? (?:and |to )?(\w)")
_ABOUT_A_KEY: Final = re.compile(
    r"(?:^|(?<=[.?]) )(?:Keys: `|With `e`,|In its window, `|In that window, press `|[^.?]*: press `"
    r"|The key `e` makes|`r` restarts|`/` cuts|`x` repairs|`p` writes|[^.?]*: `g` opens"
    r"|`e` starts an election|`m` hands|`c` crashes|`l` can cut|`p` sends a)[^.]*\."
)
"""This matches a sentence about keyboard keys. A letter alone isn't enough: `c` can also be a key in the store."""
_CHINESE_KEYS: Final = re.compile(
    rf"（(?:按 )?{_KEY}[^）]*）|按 (?:`↑`|\d).*| ?▸ ?|用 ← 和 → "
    r"|(?:^|(?<=[。？]))(?:按键：|在弹出的窗口里|按 `[el]` (?:可以|发起)|按 `m` 把领导权"
    r"|[^。？]*按 `b`|按 `.`[^。，]+，[按用] `)[^。]*。"
    rf"|按 {_KEY}[， ]"
)


def solve_on_slides(play: LessonPlay) -> list[Slide]:
    """Solve the current step with the lesson's own solution, and return the step's slides."""
    show, step, words = LessonShow(play), play.step, play.words.steps[play.step.id]
    goal, text = plain(words.goal), paragraphs(words.text)
    slides = [_page(show, tr("Goal: {text}", text=goal) if step.allow else play.words.title, text)]
    answer = paragraphs("\n\n".join(step.lines_for_a_hall(words.options, solved=True)))
    if step.answer:
        question = Question((), 0, tr("The answer is {answer}.", answer=step.spoken_answer))
        if step.options:
            options, right = tuple(plain(it.label) for it in play.choices), step.options.index(step.answer)
            question = Question(options, right, tr("The answer is {answer}.", answer=LETTERS[right]))
        items = paragraphs("\n\n".join(step.lines_for_a_hall(words.options, solved=False)))
        slides.append(replace(_page(show, goal, text), question=question, items=items))
        goal = sentences(question.because, question.options[question.right]) if step.options else question.because
    resting = list(show.players)
    show.solve()
    if show.board is not None:
        title = play.words.clusters[step.board] if show.players else ""
        slides += [Slide(replace(it, reason=plain(it.reason)), title) for it in show.board.show.sheets[1:]]
    for number, player in enumerate(show.players):
        if player is not resting[number]:
            slides += [_beat(show, number, beat) for beat in range(len(player.show.beats))]
            if words.right and slides[-1].sheet.sentence.endswith(status(play.session.lanes[number].state())):
                slides.pop()  # The final slide below has the same picture, and says more.
    if words.right:
        slides.append(_page(show, goal, (*answer, *paragraphs(words.right))))
    return slides


def _beat(show: LessonShow, cluster: int, number: int) -> Slide:
    """Return the slide for one beat of a cluster, with the step's tables."""
    play, lane, story = show.play, show.play.session.lanes[cluster], show.players[cluster].show
    beat, moment = story.beats[number], (story.timeline, min(story.last_of(number), lane.position))
    rows = tuple(row for table in play.step.tables for row in table.rows(*moment, heading=True) if row)
    title = lane.title if len(show.players) > 1 or (show.board and show.board.sheet.act) else play.label
    return Slide(Sheet(beat.sentence, beat.reason, rows, act=story.act(number)), title, moment)


def _page(show: LessonShow, sentence: str, text: tuple[str, ...]) -> Slide:
    """Return a slide that has a text at the top. Below it is the last picture of the step's clusters and board."""
    lasts = [_beat(show, number, len(it.show.beats) - 1) for number, it in enumerate(show.players)]
    board = show.board.show.sheets[-1] if show.board else None
    if board and not lasts:
        lasts = [Slide(board, board.sentence)]
    elif board and board.act:
        lasts.insert(0, Slide(replace(board, rows=()), show.play.words.clusters[show.play.step.board]))
    slide = lasts[0] if lasts else Slide(Sheet())
    if len(lasts) > 1:
        clusters = tuple((it.title, it.sheet.act.end) for it in lasts if it.sheet.act)
        rows = tuple((Box(it.title, "muted"), *row) for it in lasts for row in it.sheet.rows if len(row) > 1)
        slide = Slide(Sheet(rows=rows), clusters=clusters)
    if board and not board.act and not _repeats_nodes(board, slide.sheet.act):
        slide = replace(slide, sheet=replace(board, act=slide.sheet.act))
    act = slide.sheet.act and Act(slide.sheet.act.end, slide.sheet.act.end)
    return replace(slide, sheet=replace(slide.sheet, sentence=sentence, reason="", act=act), text=text)


def _repeats_nodes(table: Sheet, act: Act | None) -> bool:
    """Return whether a table only repeats the logs that the picture shows."""
    rows = [[box.text.strip() for box in row] for row in table.rows]
    return act is not None and all([it.name, *(str(cell.term) for cell in it.log)] in rows for it in act.end.rows)


def paragraphs(text: str) -> tuple[str, ...]:
    """Split a lesson's text into paragraphs, list items and lines of code. Remove the words about keyboard keys."""
    found = (
        f"    {text}" if kind == "code" else plain(f"{mark.replace('•', '-')} {text}")
        for kind, text, mark in blocks(text)
    )
    return tuple(it for it in found if it.strip())


def plain(text: str) -> str:
    """Return a text as one line, without emphasis and without words about keyboard keys. Code keeps its backticks."""
    parts = spans(" ".join(text.replace("**", "").split()))
    line = "".join(f"`{words}`" if style == "code" else words for style, words in parts)
    line = _BUTTON.sub(r"\1", _CHINESE_BUTTON.sub("", line))
    line = _KEYS.sub("", _CHINESE_KEYS.sub("", line))
    return _PRESS.sub(lambda it: it[1].upper(), _ABOUT_A_KEY.sub("", line)).strip()
