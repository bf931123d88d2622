"""Turn a step of a lesson into slides: the situation, the question, what happens, the answer, and why."""

from __future__ import annotations

import re
from collections import Counter
from functools import partial
from itertools import islice, pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.commands import ChangeMembers, Propose
from raftlab.core.widths import words_to_read
from raftlab.documents.commands import word_of
from raftlab.language import sentences, tr
from raftlab.scene.acts.director import Act
from raftlab.scene.acts.messages import HEARTBEAT
from raftlab.scene.details.checks import with_check_answer
from raftlab.scene.lecture.details import without_covered_groups
from raftlab.scene.lecture.slides import Slide, has_needless_bars, with_fitting_bars, with_tables
from raftlab.scene.measure import fits_one_line
from raftlab.scene.picture import COLUMNS, Picture, Row
from raftlab.scene.scene import LETTERS, STAYS_AT, Flying
from raftlab.scene.sheet import Box, Sheet
from raftlab.scene.story import status
from raftlab.scene.story.beat import Question
from raftlab.scene.story.beat_families import Deletion
from raftlab.session.lesson.details import add_details
from raftlab.session.lesson.outlook import Outcome, outcome
from raftlab.session.lesson.show import LessonShow
from raftlab.session.lesson.shown_position import result_position
from raftlab.session.lesson.slide_texts import paragraphs, plain, sentences_of, without_list_of_actions
from raftlab.session.lesson.tables import tables_for
from raftlab.session.part import Task
from raftlab.session.presenter.offers import has_keys_for
from raftlab.tutor.lesson import Give
from raftlab.view.markdown import blocks

if TYPE_CHECKING:
    from raftlab.scene.show import Show
    from raftlab.scene.story.beat import Beat
    from raftlab.session.lesson.play import LessonPlay
    from raftlab.trace import Timeline
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.steps import LessonStep

_BOLD_WORDS: Final = 5
"""If a bold text has this many words, its sentence becomes the heading of a slide."""
_GOES_ON: Final = ("So ", "But ", "And ", "That ", "It ", "They ", "所以", "但", "于是", "它")  # not translated
"""A sentence that begins with such a word needs the sentence before it."""
_OFTEN_GOES_ON: Final = (
    *_GOES_ON, "Or ", "Then ", "Otherwise ", "This ", "These ", "Their ", "Its ", "She ", "Her ", "He ",
    "For example", "For this", "With this ", "Without this ",  # not translated
    "因此", "不过", "而", "否则", "然后", "那", "这", "例如", "比如", "为此", "她", "他",
)  # fmt: skip


def solve_on_slides(play: LessonPlay) -> tuple[list[Slide], Task | None]:
    """Solve the current step with the lesson's own solution. Return the step's slides, and its task if it has one."""
    show, step, words = LessonShow(play), play.step, play.words.steps[play.step.id]
    # A summary leaves no room for a picture.
    is_only_text = step is play.lesson.steps[-1] and step.kind == "read" and not play.goal_text
    page, title = Slide(Sheet()) if is_only_text else _with_new_nodes(_page(show), step), plain(words.goal)
    # The lesson's title can be a rule that this step's cluster breaks.
    has_own_title = len(step.show) == 1 and step in play.lesson.steps[1:-1]
    heading = play.words.clusters[step.show[0]] if has_own_title else play.words.title
    text = without_list_of_actions(words.text) if step.allow and not _can_try(_task(play, 0, title)) else words.text
    slides = _text_slides(page, text, title=heading) or [_with_caption(page, heading)]
    if is_only_text and show.board and step.board not in (it.board for it in play.lesson.steps[:-1]):
        slides.insert(0, replace(_page(show), title=play.label))  # The summary has a table of its own.
    if step is play.lesson.steps[0]:
        about = tr("In this lesson: {text}", text=plain(play.words.summary))  # It doesn't describe this picture.
        slides.insert(0, _with_caption(page, play.words.title, about))
    if any(" then " in it for it in step.offer):  # not translated
        short = tr("If we send a command with `if`, the log will show only the part after `then`.")
        slides.append(_with_caption(page, short, tr("This part has a `?` until the entry is committed.")))
    task = None
    if step.allow:
        goal, *rest = _task_slides(page, tr("Goal: {text}", text=title), step)
        if len(slides) > 1 and not (slides[-1].earlier or show.board) and _has_room_for(goal, slides[-1]):
            goal = _with_caption(goal, goal.sheet.sentence, _whole_caption(slides.pop()))
        task = _task(play, len(slides), title)
        slides += [goal, *rest]
    question = _question(play) if step.answer else None
    if question:
        if step.options and not slides[-1].text:
            asked = _with_caption(page, title, _reminder(words.text))
        else:
            asked = replace(_with_caption(page, title), text=paragraphs(words.text))
        if _whole_caption(slides[-1]) in asked.sheet.reason and not slides[-1].is_bold:
            slides.pop()  # The slide of the question has the same words. But a rule must come before its question.
        if _has_only_bars(asked):
            asked = replace(asked, clusters=())
        slides.append(replace(asked, question=question, items=_parts_of_question(play, solved=False)))
    if question or task:  # Gold marks what is true. Here, a bold sentence can be a wrong rule or a claim.
        slides = [replace(it, is_bold=False) for it in slides]
    run = _solution(show)
    slides += run
    task = task and replace(task, solved_slide=len(slides) - 1)
    if task and show.board and (rows := play.boards[-1].choices_on_slide()):
        slides[task.last_slide] = Slide(Sheet(slides[task.last_slide].sheet.sentence, rows=rows), is_still=True)
    page = _page(show)
    if run and show.board and page.title == run[-1].sheet.sentence != play.words.clusters[step.board]:
        page = replace(page, title="")  # The students have just read this caption.
    if question:
        if run or page.clusters:  # The options would push the nodes aside, or make them small.
            question = replace(question, options=(), because=whole_answer(question))
        return slides + _joined(_answer(play, page, question)), task
    return slides + _joined(_text_slides(page, words.right, title=title)), task


def _has_only_bars(slide: Slide) -> bool:
    """Return whether a slide compares clusters only with the bars of a table. Then a question needs no nodes."""
    has_bars = any(box.look == "bar" for row in slide.sheet.rows for box in row)
    return has_bars and not any(picture.has_logs for _, picture in slide.clusters)


def _joined(slides: list[Slide]) -> list[Slide]:
    """Save clicks above one picture: a lone sentence moves into the empty line before it. A rule stays alone."""
    found = slides[:1]
    for slide in slides[1:]:
        if _has_room_for(found[-1], slide) and not (slide.sheet.reason or found[-1].is_bold or slide.is_bold):
            found[-1] = _with_caption(found[-1], found[-1].sheet.sentence, slide.sheet.sentence)
        else:
            found.append(slide)
    return found


def _has_room_for(slide: Slide, other: Slide) -> bool:
    """Return whether a slide's second line is empty, and the whole caption of the `other` slide fits there."""
    is_empty = not (slide.sheet.reason or slide.text or other.text)
    return is_empty and fits_one_line(slide.sheet.sentence, _whole_caption(other))


def _task_slides(page: Slide, goal: str, step: LessonStep) -> list[Slide]:
    """Return the slide with a task's goal. If the task offers commands, the hall votes, and then sees our choice."""
    if len(step.offer) <= 1:
        sent = [tr("A client will send `{command}`.", command=it) for it in step.offer if it in _proposed(step)]
        return [_with_caption(page, it) for it in (goal, *sent)]
    right = next((step.offer.index(it) for it in _proposed(step) if it in step.offer), 0)
    vote = Question(tuple(f"`{it}`" for it in step.offer), right, is_answered_later=True)
    chosen = _chosen_commands(step)
    which = tr("Which command do you send first?") if len(chosen) > 1 else tr("Which command do you send?")
    slides = [replace(_with_caption(page, goal, which), question=vote), *(_with_caption(page, it) for it in chosen)]
    if chosen and _proposed(step)[0] in step.offer:
        answer = sentences(tr("The answer is {answer}.", answer=LETTERS[right]), chosen[0])
        slides[1] = replace(_with_caption(page, answer), answered=vote)
    return slides


def _question(play: LessonPlay) -> Question:
    step = play.step
    options = tuple(plain(it.label) for it in play.choices) if step.options else ()
    right = step.options.index(step.answer) if options else 0
    answer = tr("The answer is {answer}.", answer=LETTERS[right] if options else step.spoken_answer)
    return Question(options, right, answer, is_answered_later=True)


def whole_answer(question: Question) -> str:
    """Return the sentence with the answer to a question. If the question has options, quote the right one."""
    if not question.options:
        return question.because
    text = re.sub('^["“]([^"“”]*)["”]$', r"\1", question.options[question.right])  # An option can be a quotation.
    return tr("The answer is {letter}: “{text}”", letter=LETTERS[question.right], text=text)


def _answer(play: LessonPlay, page: Slide, question: Question) -> list[Slide]:
    """Return the slides with the answer and its explanation. They follow the run, because they talk about its end."""
    words = play.words.steps[play.step.id]
    if solved := _parts_of_question(play, solved=True):
        answer = replace(_with_caption(page, question.because), text=solved)
        return [answer, *_text_slides(page, words.right, title=play.words.title)]
    first, *rest = _text_slides(page, words.right, title=question.because) or [_with_caption(page, "")]
    if not first.text:
        if first.sheet.reason and not fits_one_line("", _whole_caption(first)):  # Two lines would need a small font.
            rest.insert(0, replace(_with_caption(page, first.sheet.reason), earlier=first.sheet.sentence))
            first = _with_caption(page, first.sheet.sentence)
        answer = _with_caption(page, question.because, _whole_caption(first))
        first = replace(answer, earlier=plain(words.goal), answered=question if question.options else None)
    return [first, *rest]


def _whole_caption(slide: Slide) -> str:
    return sentences(slide.sheet.sentence, slide.sheet.reason)


def _parts_of_question(play: LessonPlay, *, solved: bool) -> tuple[str, ...]:
    """Return the lines that belong to a question, such as sentences to put in order."""
    return paragraphs("\n\n".join(play.step.lines_on_slide(play.words.steps[play.step.id].options, solved=solved)))


def _solution(show: LessonShow) -> list[Slide]:
    """Solve the step, and return a slide for each thing that happens."""
    play, resting, slides = show.play, list(show.players), list[Slide]()
    show.solve()
    if show.board is not None:
        title = play.words.clusters[play.step.board] if show.players else play.label
        slides += [Slide(replace(it, reason=plain(it.reason)), title) for it in _board_sheets(play)[1:]]
    for number, player in enumerate(show.players):
        if player is not resting[number]:
            slides += [_beat(show, number, beat) for beat in range(len(player.show.beats))]
            is_status = slides[-1].sheet.sentence.endswith(status(play.session.lanes[number].state()))
            if is_status and play.words.steps[play.step.id].right:
                slides.pop()  # The explanation has the same picture, and says more.
    return slides


def _board_sheets(play: LessonPlay) -> list[Sheet]:
    """Return a sheet for each state of the step's board. A sheet without a sentence gets the board's title."""
    sheets = (board.slide(before) for before, board in pairwise((play.boards[0], *play.boards)))
    return [replace(it, sentence=it.sentence or play.words.clusters[play.step.board]) for it in sheets]


def _proposed(step: LessonStep) -> tuple[str, ...]:
    """Return the commands that the step's solution sends as a client."""
    return tuple(it.command.text for it in step.solution if isinstance(it, Give) and isinstance(it.command, Propose))


def _chosen_commands(step: LessonStep) -> list[str]:
    """Return a sentence for each command that the step's solution sends."""
    once, twice = tr("We will send `{command}`."), tr("We will send `{command}` twice.")
    return [(twice if count == 2 else once).format(command=it) for it, count in Counter(_proposed(step)).items()]


def _task(play: LessonPlay, last_slide: int, goal: str) -> Task:
    given = [it.command for it in play.step.solution if isinstance(it, Give)]
    begins_with_command = all(isinstance(it, Give) for it in play.step.solution[:1])
    offered = play.step.offer if len(play.step.offer) > 1 else ()  # The students vote before anybody tries them.
    needed = frozenset(map(word_of, given)) if begins_with_command and not offered else None
    first = play.session.lanes[0].position if play.session.lanes else 0
    can_judge = len(play.step.show) == 1 and not play.step.board and play.step.goal is not None
    judge = partial(_outcome_of_try, play.step, first) if can_judge else None
    # A reason appears only in captions, so the items of a list become plain sentences.
    wrong = play.words.steps[play.step.id].wrong
    texts = {name: sentences(*(it.removeprefix("- ") for it in paragraphs(text))) for name, text in wrong.items()}
    reasons = {name: [it.sheet for it in _text_slides(Slide(Sheet()), text, title="")] for name, text in texts.items()}
    return Task(play.step.allow, needed, _proposed(play.step), offered, last_slide, goal, reasons, judge)


def _can_try(task: Task) -> bool:
    """Return whether a teacher can try a task in the window."""
    return bool(task.offered) or has_keys_for(task)


def _outcome_of_try(step: LessonStep, first: int, timeline: Timeline, last: int) -> Outcome:
    """Return whether the events after position `first` and up to `last` solve or fail a task that has one cluster."""
    name, news = step.show[0], islice(timeline.events(first + 1), last - first)
    return outcome(step, {name: timeline.state(first)}, {name: news}, timeline.time_of(first))


def _text_slides(page: Slide, text: str, *, title: str) -> list[Slide]:
    """Return the slides that show a text above the picture of `page`.

    A list or a piece of code can't be cut into captions. Such a text gets one slide, with the heading `title`.
    """
    if any(it.kind == "code" or it.mark for it in blocks(text)):
        return [replace(_with_caption(page, title), text=paragraphs(text))]
    bold = [plain(it) for it in re.findall(r"\*\*(.+?)\*\*", text, re.DOTALL) if words_to_read(it) >= _BOLD_WORDS]
    captions: list[tuple[str, str]] = []
    for paragraph in paragraphs(text):
        for place, sentence in enumerate(sentences_of(paragraph)):
            # A sentence can go into the last caption's second line. But only a very short paragraph begins there.
            can_follow = place > 0 or (bool(captions) and words_to_read(paragraph) <= _BOLD_WORDS)
            longer = sentences(captions[-1][1], sentence) if can_follow else ""
            if can_follow and fits_one_line(captions[-1][0], longer) and not any(it in sentence for it in bold):
                captions[-1] = captions[-1][0], longer
            elif sentence[0] + sentence[-1] in ("()", "（）"):  # A remark in brackets gets its own slide.
                first, *rest = sentences_of(sentence[1:-1])
                captions.append((first, sentences(*rest)))
            else:
                captions.append((sentence, ""))
    slides = [replace(_with_caption(page, *it), is_bold=any(part in it[0] for part in bold)) for it in captions]
    return slides[:1] + [_with_earlier_sentence(slide, before.sheet) for before, slide in pairwise(slides)]


def _with_earlier_sentence(slide: Slide, before: Sheet) -> Slide:
    """If a slide's sentence needs the last sentence of the slide before, return the slide with both sentences."""
    if not slide.sheet.sentence.startswith(_OFTEN_GOES_ON):
        return slide
    *others, last = sentences_of(before.sentence) + sentences_of(before.reason)
    is_conclusion = bool(others) and last.startswith(_GOES_ON)  # It can't stand alone, either.
    return replace(slide, earlier=sentences(others[-1], last) if is_conclusion else last)


def _reminder(text: str) -> str:
    """Return the last sentences of a situation, as many as fit into the line below its question.

    Return "" if these sentences need an earlier one: alone, they could look like a hint at the answer.
    """
    found = [it for paragraph in paragraphs(text) for it in sentences_of(paragraph) if it[0] not in "(（"]
    endings = [sentences(*found[first:]) for first in range(len(found))]
    fitting = [it for it in endings if fits_one_line("", it)] or endings[-1:]
    return next((it for it in fitting if not it.startswith(_GOES_ON)), "")


def _with_caption(page: Slide, sentence: str, reason: str = "") -> Slide:
    return replace(page, sheet=replace(page.sheet, sentence=sentence, reason=reason))


def add_slide_details(lesson: Lesson, step: LessonStep, show: Show) -> None:
    """Give the effects of a teacher's action the look of the step's slides."""
    add_details(lesson, step, show)
    show.add_detail(lambda act, beat, _: _with_slide_look(act, beat))


def _with_slide_look(act: Act, beat: Beat) -> Act:
    """Return the act without pale nodes, because a hall has no legend. Remove the labels that an arrow would cross."""
    act = act.changed(Picture.without_pale_nodes)
    return without_covered_groups(act) if beat.is_about("down.term") else act


def _beat(show: LessonShow, cluster: int, number: int) -> Slide:
    """Return the slide for one beat of a cluster, with the step's tables."""
    play, lane, story = show.play, show.play.session.lanes[cluster], show.players[cluster].show
    beat, moment = story.beats[number], (story.timeline, min(story.last_of(number), lane.position))
    pictured = min(result_position(story, number), lane.position)  # A later beat can show the rest of a node's step.
    act = _with_slide_look(story.act(number), beat)
    tables = tuple(it for it in tables_for(play, cluster) if it.kind != "commits" and not it.repeats(act.end))
    has_room = len(show.players) == 1 and not show.board and len(act.end.columns) <= COLUMNS
    title = lane.title if len(show.players) > 1 or (show.board and show.board.sheet.act) else ""
    if isinstance(beat, Deletion) and act.end.check:  # The students must look at the conflict, and not at the check.
        act = replace(act, end=replace(act.end, check=None, lit=beat.index))
    elif act.flights and (check := act.end.check) and check.node == act.end.rows[-1].name:  # Its arrows have room.
        act = with_check_answer(replace(act, flights=tuple(replace(it, stays=True) for it in act.flights)))
    elif play.step.is_task and play.verdict is not None and has_needless_bars(beat, lane.state()):
        act = act.changed(lambda it: replace(it, bars=()))
    else:
        act = with_fitting_bars(act, beat, is_task=play.step.is_task)
    slide = Slide(
        Sheet(beat.sentence, beat.reason, act=act), title, moment, beat, lead_in=story.lead_in(number), tables=tables
    )
    slide = replace(slide, is_inside_step=story.is_inside_step(number))
    before = result_position(story, number - 1) if number else play.start.positions[cluster]
    asked = [at for at in story.timeline.postings("ClientAsked") if before < at <= min(beat.position, pictured)]
    if asked and any(it.kind == "clients" for it in tables):  # The table must show the request while it travels.
        early = with_tables(slide, story.timeline, asked[-1], has_room_for_values=has_room)
        slide = replace(slide, early_rows=early.sheet.rows)
    return with_tables(slide, story.timeline, pictured, has_room_for_values=has_room)


def _page(show: LessonShow) -> Slide:
    """Return a slide with the last picture of the step's clusters and board. Nothing moves on this slide."""
    lasts = [_beat(show, number, len(it.show.beats) - 1) for number, it in enumerate(show.players)]
    board = _board_sheets(show.play)[-1] if show.board else None
    if board and not lasts:
        lasts = [Slide(board, show.play.label or board.sentence)]
    elif board and board.act:
        lasts.insert(0, Slide(replace(board, rows=()), show.play.words.clusters[show.play.step.board]))
    slide = lasts[0] if lasts else Slide(Sheet())
    if len(lasts) > 1:
        clusters = tuple((it.title, it.sheet.act.end) for it in lasts if it.sheet.act)
        rows = tuple((Box(it.title, "muted"), *row) for it in lasts for row in it.sheet.rows if len(row) > 1)
        heading = slide.sheet.rows[:1] if len(show.play.step.tables) == 1 else ()
        slide = Slide(Sheet(rows=heading + rows), clusters=clusters)
    if board and not board.act and not _repeats_nodes(board, slide.sheet.act):
        tables = tuple(it for it in slide.tables if it.kind != "timers")  # The board's rows must not go to the nodes.
        slide = replace(slide, sheet=replace(board, act=slide.sheet.act), tables=tables)
    act, waiting = slide.sheet.act, show.players[0].show.waiting if slide.moment else ()
    if act and any(it.stays and (act.end.check or it.text == HEARTBEAT) for it in act.flights):
        waiting = tuple(Flying(it, STAYS_AT) for it in act.flights)  # The explanation is about these messages.
    act = act and Act(act.end, act.end)
    return replace(slide, sheet=replace(slide.sheet, act=act), waiting=waiting, is_still=True, lead_in="")


def _with_new_nodes(page: Slide, step: LessonStep) -> Slide:
    """Return the slide with a row for each node that a task's solution will add to the cluster."""
    if not page.sheet.act or step.offer:  # If a task offers commands, a teacher can act, but only on real nodes.
        return page
    picture, given = page.sheet.act.end, (it.command for it in step.solution if isinstance(it, Give))
    names = {name for it in given if isinstance(it, ChangeMembers) for name in (*it.voters, *it.learners)}
    new = (Row(it, is_learner=True, group=tr("hasn't joined")) for it in sorted(names) if not picture.row(it))
    picture = replace(picture, rows=(*picture.rows, *new))
    return replace(page, sheet=replace(page.sheet, act=Act(picture, picture)))


def _repeats_nodes(table: Sheet, act: Act | None) -> bool:
    """Return whether a table only repeats the logs that the picture shows."""
    rows = [[box.text.strip() for box in row] for row in table.rows]
    return act is not None and all([it.name, *(str(cell.term) for cell in it.log)] in rows for it in act.end.rows)
