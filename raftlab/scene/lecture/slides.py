"""Describe slides as plain data. A slide shows one step of a lesson in a lecture."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from msgspec import Struct
from msgspec.structs import astuple, replace

from raftlab.core.model import CRASHED
from raftlab.core.widths import words_to_read
from raftlab.scene.reach import has_majority
from raftlab.scene.scene import Flying, Scene
from raftlab.scene.sheet import Rows, Sheet, SheetShow
from raftlab.scene.show import WORD_MS
from raftlab.scene.tables import Table, of_each_node

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.model import Cluster
    from raftlab.scene.acts.director import Act
    from raftlab.scene.picture import Picture
    from raftlab.scene.show import Show
    from raftlab.scene.story.beat import Beat, Question
    from raftlab.trace import Timeline


class Values(Struct, frozen=True):
    """The value of one key on each node. A slide shows these values in a column at the right of the logs."""

    key: str
    of_node: dict[str, str]


class Slide(Struct, frozen=True):
    """A sheet with the paragraphs of `text` above its nodes. A paragraph that begins with spaces is a line of code.

    Attributes:
        title: This is the heading of the nodes or of the table.
        moment: The nodes show this timeline at this position. A teacher can continue the run from there.
        beat: The nodes show this beat of the run.
        clusters: These pictures appear side by side with their titles, instead of the sheet's nodes.
        answered: The slide shows the options of this question, and highlights the right one.
        items: These texts belong to a question, such as sentences to put in order.
        waiting: These messages are on their way, and don't move.
        lead_in: This sentence replaces the sheet's sentence while messages are on their way.
        earlier: This sentence of the previous slide stays above the sheet's sentence, which needs it.
        is_bold: If true, the sentence is bold in the lesson. On the slide, it is golden.
        is_still: If true, the slide doesn't continue the animation of the slide before.
        is_inside_step: If true, the picture shows only the first part of a node's step.
        tables: The sheet's rows and the `values` come from these tables.
        early_rows: The table has these rows while the nodes move. Without them, it keeps the previous slide's rows.
    """

    sheet: Sheet
    title: str = ""
    moment: tuple[Timeline, int] | None = None
    beat: Beat | None = None
    clusters: tuple[tuple[str, Picture], ...] = ()
    text: tuple[str, ...] = ()
    items: tuple[str, ...] = ()
    question: Question | None = None
    answered: Question | None = None
    waiting: tuple[Flying, ...] = ()
    is_still: bool = False
    is_bold: bool = False
    is_inside_step: bool = False
    lead_in: str = ""
    earlier: str = ""
    values: Values | None = None
    tables: tuple[Table, ...] = ()
    early_rows: Rows = ()


def with_tables(slide: Slide, timeline: Timeline, position: int, *, has_room_for_values: bool) -> Slide:
    """Return the slide with the rows of its tables after the event at `position`. One key can become its `values`."""
    tables, values = list(slide.tables), None
    table = next((it for it in tables if it.kind == "values" and len(it.names) == 1), None)
    if table and has_room_for_values:
        tables.remove(table)
        state, key = timeline.state(position), table.names[0]
        found = of_each_node(state, key).items()  # Below "x is", the word "down" would look like a value.
        values = Values(key, {name: text for name, text in found if state.nodes[name].status is not CRASHED})
    rows = tuple(row for table in tables for row in table.rows(timeline, position, heading=True) if row)
    return replace(slide, sheet=replace(slide.sheet, rows=rows), values=values)


def has_needless_bars(beat: Beat, cluster: Cluster) -> bool:
    """Return whether a beat's bars only say that the leader reaches a majority. That explains no result of a task."""
    return beat.is_about("stays") and has_majority(cluster) and not cluster.has_cut_link()


def with_fitting_bars(act: Act, beat: Beat, *, is_task: bool) -> Act:
    """Return the act with bars that suit the text of a slide.

    A run's last picture loses a lone bar if its caption is about other nodes. After a task, it also loses
    the lone bar of an old leader.
    """
    caption, owners = f"{beat.sentence} {beat.reason}", {it.node for it in act.end.bars}
    old = {it.name for it in act.end.rows if it.role == "old"}
    misleads = not any(it in caption for it in owners) or (is_task and owners <= old)
    if beat.is_about("stays") and len(owners) == 1 and misleads:
        return act.changed(lambda it: replace(it, bars=()))
    return act


class SlideScene(Scene, frozen=True, kw_only=True):
    """One frame in the animation of a slide."""

    slide: Slide


class SlideShow(SheetShow):
    """Plays a series of slides. Each slide is one beat. `style` gives another show the lesson's look."""

    def __init__(self, slides: Sequence[Slide], style: Callable[[Show], None]) -> None:
        super().__init__([it.sheet for it in slides])
        self.slides, self.style = slides, style
        self.terms = tuple(max((row.term or 0 for row in it.end.rows), default=0) for it in self._sheet_acts)
        for beat, slide in zip(self.beats, slides, strict=True):
            beat.question, beat.wording.lead_in = slide.question, slide.lead_in
            beat.at_us = slide.moment[0].time_of(slide.moment[1]) if slide.moment else 0

    def best_scene(self) -> Scene:
        """Return the first slide without its question. A later slide could give the answer away."""
        return replace(self.scene(0, self.result_ms(0)), question=None)

    def moment(self, number: int) -> tuple[Timeline, int] | None:
        return self.slides[number].moment

    def beats_up_to(self, number: int) -> list[Beat]:
        return [it.beat for it in self.slides[: number + 1] if it.beat]

    def is_inside_step(self, number: int) -> bool:
        return self.slides[number].is_inside_step and number + 1 < len(self.slides) and self._goes_on(number + 1)

    def _goes_on(self, number: int) -> bool:
        """Return whether a slide continues the animation of the previous slide."""
        slide, before = self.slides[number], self.slides[number - 1]
        has_nodes = bool(number and slide.sheet.act and before.sheet.act)
        return has_nodes and slide.title == before.title and not slide.is_still

    def shown_before(self, number: int) -> Picture:
        return super().shown_before(number) if self._goes_on(number) else self.act(number).start

    def duration_ms(self, number: int, *, by_key: bool = False, with_reason: bool = False) -> int:
        paragraphs_ms = 2 * WORD_MS * words_to_read(" ".join(self.slides[number].text))
        return super().duration_ms(number, by_key=by_key, with_reason=with_reason) + paragraphs_ms

    def scene(self, number: int, at_ms: float, *, by_key: bool = False, **answer: Any) -> SlideScene:
        slide = self.slides[number]
        if self._goes_on(number) and at_ms < self.result_ms(number, by_key=by_key):
            before = self.sheets[number - 1]
            if len(before.rows) == len(slide.sheet.rows):  # The nodes must show the result first, and then the table.
                before = replace(before, rows=slide.early_rows or before.rows)
                slide = replace(slide, sheet=before, values=slide.values and self.slides[number - 1].values)
        scene = super().scene(number, at_ms, by_key=by_key, **answer)
        if slide.answered:
            scene = replace(scene, question=slide.answered, is_revealed=True)
        reason = scene.reason or (slide.sheet.reason if slide.question else "")
        return SlideScene(*astuple(replace(scene, reason=reason, flying=scene.flying + slide.waiting)), slide=slide)
