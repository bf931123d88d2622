"""Make the parts that `raftlab show` plays, from a scenario, a trace, a lesson or a lecture."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.errors import RaftlabError, ScenarioError
from raftlab.core.scenario import StoryLine
from raftlab.documents.lecture import read_lecture
from raftlab.files import read_text_file
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.details.commits import with_commit_news, with_message_name
from raftlab.scene.scene import LETTERS
from raftlab.scene.show import Show
from raftlab.scene.story import recite, tell
from raftlab.scene.story.lines import check_nodes
from raftlab.session.lane import Lane
from raftlab.session.opening import open_scenario, open_traces, scenario_names
from raftlab.session.part import Part
from raftlab.session.player import Player
from raftlab.session.time_of_day import asked_range
from raftlab.session.waiting_player import WaitingPlayer
from raftlab.trace import Timeline

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.scenario import Scenario
    from raftlab.documents.lecture import LecturePart

FAMOUS: Final = ("healthy-cluster", "split-vote", "symmetric-partition", "figure-7", "figure-8", "snapshot-install")
"""`raftlab show` offers these parts if the user names none."""
_SEQUELS: Final = {"figure-8": "figure-8-safe"}
"""After the last step of such a scenario, PageDown goes on with another scenario."""
LONG: Final = 50_000
"""If a run has this many events or more, a background thread finds its beats."""
WITHOUT_END_US: Final = 10_000_000
"""If a scenario has no end time, it runs this long."""


def recorded(scenario: Scenario) -> Lane:
    """Simulate a scenario to its end, and return the recorded run."""
    lane = Lane.begin(scenario, scenario.end_us or WITHOUT_END_US)
    return Lane(lane.timeline, title=scenario.title)


def scenario_player(scenario: Scenario) -> Player:
    """Simulate a scenario to its end, and return a player with the scenario's own captions."""
    lane = recorded(scenario)
    return Player(lane, Show(tell(lane.timeline, scenario.topic, scenario.teaches, scenario.beats)))


def scenario_part(name: str, first: str | None = None, last: str | None = None) -> Part:
    """Return a part that plays a scenario. `name` can be a file. `first` and `last` limit the range of events.

    Raises:
        ScenarioError: there is no such scenario, or its file has mistakes.
    """
    scenario = open_scenario(name)

    def begin() -> Player:
        if first is None and last is None:
            return scenario_player(scenario)
        lane = recorded(scenario)
        asked = asked_range(lane.timeline, first, last)
        return Player(lane, Show(tell(lane.timeline, scenario.topic, start=asked.start, stop=asked.stop)))

    return Part(scenario.name, scenario.title, begin, notes=scenario.notes, without=without_rule(scenario))


def without_rule(scenario: Scenario) -> Part | None:
    """Return the part that the key `o` shows for a scenario. Most scenarios have none."""
    return _without(lambda: scenario, scenario.title, scenario.without, scenario.beats_without, is_lecture=False)


def _without(
    scenario: Callable[[], Scenario], title: str, variant: str, lines: Sequence[StoryLine], *, is_lecture: bool
) -> Part | None:
    """Return a part that plays a scenario with the broken rule `variant`, or None if `variant` is empty."""

    def begin() -> Player:
        lane = recorded(replace(scenario(), off=(variant,)))
        topic = "broken rules"  # not translated
        story = recite(lane.timeline, lines) if lines else tell(lane.timeline, topic, is_lecture=is_lecture)
        return Player(lane, Show(story, is_lecture=is_lecture))

    return Part(variant, tr("{title} (without the rule)", title=title), begin) if variant else None


def sequel_of(name: str) -> list[Part]:
    """Return the part that follows a built-in scenario on a projector. Most scenarios have none."""
    return [scenario_part(_SEQUELS[name])] if name in _SEQUELS else []


def other_parts() -> list[Part]:
    """Return a part for each built-in scenario, so that the user can search their titles."""
    return [scenario_part(name) for name in scenario_names()]


def trace_part(paths: list[str], kind: str | None = None, first: str | None = None, last: str | None = None) -> Part:
    """Return a part that plays a raftlab trace, or the log files of a real cluster.

    Raises:
        TraceError: a file is missing, or raftlab doesn't understand it.
    """
    opened = open_traces(paths, kind, whole=False)
    timeline, loader, name = opened.timeline, opened.loader, Path(paths[0]).name

    def load_range() -> range:
        return asked_range(loader.load() if loader else timeline, first, last)

    def find() -> Show:
        asked = load_range()
        return Show(tell(timeline, start=asked.start, stop=asked.stop))

    def begin() -> Player:
        lane = Lane(timeline, title=name)
        while loader and len(timeline) < LONG and loader.load_some(4):
            pass
        return Player(lane, find()) if timeline.complete and len(timeline) < LONG else WaitingPlayer(lane, find)

    if first is not None or last is not None:
        load_range()  # Report a wrong range before a window opens.
    return Part(name, name, begin)


def lesson_parts(name: str) -> list[Part]:
    """Return a part for each step of a lesson. The parts show the lesson's own solutions.

    Raises:
        LessonError: there is no such lesson, or its files have mistakes.
    """
    from raftlab.boards.result import Result
    from raftlab.scene.lecture.slides import SlideShow
    from raftlab.session.lesson.play import LessonPlay
    from raftlab.session.lesson.slide_texts import paragraphs, plain
    from raftlab.session.lesson.slides import add_slide_details, solve_on_slides, whole_answer
    from raftlab.tutor.course import lesson_after
    from raftlab.tutor.library import open_lesson
    from raftlab.tutor.progress import Progress

    play = LessonPlay(*open_lesson(name), Progress())
    found, count = [], 0
    while True:
        slides, task = solve_on_slides(play)
        show = SlideShow(slides, partial(add_slide_details, play.lesson, play.step))
        # A Player needs a `Lane`, even if the step has only a board. Any `Lane` works: each slide has its own run.
        lane = play.session.lanes[0] if play.session.lanes else Lane(Timeline())
        title = plain(play.goal_text) or play.words.title
        # The slides show the situation. So the teacher's notes have what comes after it.
        texts = [whole_answer(it.question) for it in slides if it.question and it.question.because]
        notes = "\n\n".join((sentences(*texts), *paragraphs(play.words.steps[play.step.id].right))).strip()
        # Leave out a step that shows the learner's result, because a lecture has no learner.
        if not any(isinstance(it, Result) for it in play.boards):
            player = partial(Player, lane, show)
            found.append(Part(play.step.id, title, player, notes=notes, task=task, first_slide=count + 1))
            count += len(slides)
        if not play.next():
            break
    for part in found:
        part.lesson_slides = count
    if found:
        alone = tr_count(
            "A student who works alone needs about {count} minute for this lesson.",
            "A student who works alone needs about {count} minutes for this lesson.",
            play.lesson.minutes,
        )
        in_class = tr("In class, plan more time: the lesson has {count} slides.", count=count)
        found[0].notes = f"{sentences(alone, in_class)}\n\n{found[0].notes}".strip()
    if found and (following := lesson_after(play.lesson.name)):
        outlook = tr("Next comes lesson {number}: {title}", number=following.number, title=following.title)
        found[-1].notes = f"{found[-1].notes}\n\n{outlook}".strip()
    return found


def lecture_parts(path: Path, *, short: bool = False) -> list[Part]:
    """Return the parts of a lecture.

    Raises:
        ScenarioError: the lecture's file has mistakes.
    """
    lecture = read_lecture(read_text_file(path, ScenarioError), path.name)
    if short:
        plans = [it for it in lecture.parts if not it.only]
    else:
        plans = [replace(it, notes=f"{it.long_notes.strip()}\n{it.notes}".lstrip()) for it in lecture.parts]
    return [replace(_lecture_part(it, path), lecture=(lecture.title, lecture.about)) for it in plans]


def _lecture_part(plan: LecturePart, path: Path) -> Part:
    folder = path.parent
    lines = (*plan.beats, replace(plan.rule_beat, say=plan.rule)) if plan.rule else plan.beats
    handout_texts = [it.handout for it in lines if not it.skip]

    def scenario() -> Scenario:
        own = folder / "scenarios" / f"{plan.scenario}.yaml"
        return replace(open_scenario(str(own) if own.exists() else plan.scenario), title=plan.title)

    def begin() -> Player:
        if plan.trace:
            lane = Lane(open_traces(_files(folder, plan.trace)).timeline, title=plan.title)
        else:
            lane = recorded(scenario())
        check_nodes([name for name, _ in plan.cuts], lane.timeline)
        show = Show(recite(lane.timeline, lines), is_lecture=True, hidden=plan.hide, cuts=plan.cuts)
        if plan.commit_news:
            show.add_detail(with_commit_news)
            show.add_detail(with_message_name)
        if plan.rule:
            show.show_all_nodes(len(show.beats) - 1)
        return Player(lane, show, is_live=plan.is_live)

    def with_place_in_errors(open_player: Callable[[], Player]) -> Player:
        try:
            return open_player()
        except RaftlabError as error:
            text = tr('in the scene "{title}": {quotation}', title=plan.title, quotation=str(error))
            raise ScenarioError(text, file=path.name, line=plan.line) from error

    without = _without(scenario, plan.title, plan.without, plan.beats_without, is_lecture=True)
    return Part(
        plan.scenario or plan.trace,
        plan.title,
        partial(with_place_in_errors, begin),
        plan.rule,
        plan.notes,
        without and replace(without, open=partial(with_place_in_errors, without.open)),
        is_live=plan.is_live,
        minutes=plan.minutes,
        is_extra=plan.only == "extra",
        before_buyer=plan.before_buyer,
        explains_old_entries=plan.explains_old_entries,
        questions=tuple(_question_note(it) for it in lines if it.ask),
        handout=tuple((at, tr(text)) for at, text in enumerate(handout_texts) if text),
    )


def _question_note(line: StoryLine) -> str:
    text, right = tr("Question: {question} Answer {letter}: {option}"), line.right - 1
    return text.format(question=tr(line.ask), letter=LETTERS[right], option=tr(line.options[right]))


def _files(folder: Path, name: str) -> list[str]:
    """Return the log files in the folder `name`, which lies beside the lecture's file."""
    found = sorted(str(path) for path in (folder / name).glob("*.log*"))
    if not found:
        raise RaftlabError(
            tr(
                "there is no recording {name!r}. Create a folder with this name next to the lecture's YAML file. Put "
                "the log files into this folder",
                name=name,
            )
        )
    return found
