"""Export the steps (beats) of a run as one animated HTML page. The page works offline, and also on a phone.

Without JavaScript or on paper, the page is a list of all sentences. For a real cluster, each sentence names
the line of the log file that proves it.
"""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Callable, Sequence
from html import escape
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.screen_text import screen_text
from raftlab.language import LANGUAGE, tr
from raftlab.scene.colours import DARK, LIGHT, term_line
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.drawing.messages import draw_message, trail_colour, way_of
from raftlab.scene.movement import CHANGE_MS, FLIGHT_MS
from raftlab.scene.picture import Picture
from raftlab.scene.places import Places, narrow, wide
from raftlab.scene.scene import Flying, Scene
from raftlab.scene.shapes import Shape
from raftlab.scene.show import Show

_PAGE: Final = Path(__file__).parent / "page"
_FIELDS: Final = {
    kind.__name__: kind.__struct_fields__[len(Shape.__struct_fields__) :] for kind in Shape.__subclasses__()
}
PAINTER: Final = f"const KINDS={msgspec.json.encode(_FIELDS).decode()};\n{(_PAGE / 'painter.js').read_text('utf-8')}"
"""This script paints the shapes, in an exported page and on the site."""
_COLOURS: Final = ("fill", "line", "colour")
_WORDS: Final = {
    "ANSWERS": tr("Answers"),
    "STEPS": tr("Steps"),
    "BACK": tr("← back"),
    "NEXT": tr("next →"),
    "PLAY": tr("play"),
    "STOP": tr("stop"),
    "RIGHT": tr("Right."),
    "WRONG": tr("Not quite."),
    "NO_SCRIPT": tr("The text above tells the whole story. The pictures need JavaScript."),
}


class _Size(NamedTuple):
    """One size of the page: the layout of its pictures, and the area of a picture that is visible."""

    places: Callable[[int], Places]
    width: int
    top: int
    height: int


_SIZES: Final = {"wide": _Size(wide, 1920, top=190, height=820), "narrow": _Size(narrow, 820, top=10, height=960)}


def page(
    show: Show,
    title: str,
    notes: Sequence[str] = (),
    when: Callable[[int], str] | None = None,
    report: str = "",
    opens_at_end: bool = False,
    hides_later_beats: bool = False,
) -> str:
    """Return the HTML text of the whole page.

    Args:
        notes: These warnings about the run appear on the page, such as "modified Raft".
        when: This function formats a time of the timeline, which is in microseconds.
        report: This HTML appears before the picture.
        opens_at_end: If this is set, the page first shows the last beat.
        hides_later_beats: If this is set, the list on the screen ends at the current beat, so it gives no answer away.
    """
    colours = _Colours()
    layouts = {name: _layout(show, colours, size) for name, size in _SIZES.items()}
    clocks = [_clock(show, show.clock_us(number), when) for number in range(len(show.beats))]
    beats = [_beat(show, number, colours, clocks[number]) for number in range(len(show.beats))]
    data = {
        "colours": list(colours.indices), "layouts": layouts, "beats": beats, "flight": FLIGHT_MS, "change": CHANGE_MS,
        "words": _WORDS, "start": len(beats) if opens_at_end else 1,
    }  # fmt: skip
    script = PAINTER + (_PAGE / "page.js").read_text("utf-8")
    parts = _WORDS | {
        "LANGUAGE": LANGUAGE,
        "TITLE": escape(title),
        "STYLE": _style(),
        "NOTES": "".join(f'<p class="badge">{escape(note)}</p>' for note in notes if note),
        "REPORT": report and f'<section class="report">{report}</section>',
        "LIST": "growing" if hides_later_beats else "whole",
        "BEATS": "\n".join(_item(show, number, clocks[number]) for number in range(len(show.beats))),
        # "</script>" inside a string would end the element that contains the data.
        "DATA": msgspec.json.encode(data).decode().replace("</", "<\\/").replace("<!--", "<\\u0021--"),
        "SCRIPT": f'"use strict";\n(() => {{\n{script}\n}})();',  # not translated
    }
    text = (_PAGE / "page.html").read_text("utf-8")
    return re.sub(r"@@(\w+)@", lambda found: parts[found[1]], text)


def text_page(title: str, report: str) -> str:
    """Return a page that has only the HTML of a report, in the same style as the animated page."""
    head = (_PAGE / "page.html").read_text("utf-8").partition("<body>")[0]
    head = head.replace("@@LANGUAGE@", LANGUAGE).replace("@@STYLE@", _style()).replace("@@TITLE@", escape(title))
    return f'{head}<body><main><header>{escape(title)}</header><section class="report">{report}</section></main>'


def _style() -> str:
    """Return the page's CSS. A Chinese page includes its font, because many computers have no Chinese font."""
    style = (_PAGE / "page.css").read_text("utf-8")
    if LANGUAGE == "zh":
        font = b64encode(data_path("assets", "fonts", "NotoSansSC-Regular.otf").read_bytes()).decode()
        style += f"@font-face{{font-family:Chinese;src:url(data:font/otf;base64,{font})}}"
    return style


class _Colours:
    """A list of colour pairs. Each pair has one colour for the dark theme and one for the light theme."""

    def __init__(self) -> None:
        self.indices: dict[tuple[str, str], int] = {}

    def index_of(self, dark: str, light: str) -> int:
        """Return the index of a pair in the list, and add the pair if it is new. Return -1 for no colour."""
        return self.indices.setdefault((dark, light), len(self.indices)) if dark else -1


class _Shapes:
    """A list that stores each shape only once. This keeps the page small, because most shapes are in many pictures."""

    def __init__(self, colours: _Colours) -> None:
        self.all: list[list[Any]] = []
        self._colours = colours
        self._indices: dict[tuple[Shape, Shape], int] = {}

    def indices_of(self, dark: Sequence[Shape], light: Sequence[Shape]) -> list[int]:
        """Return the indices of a picture's shapes in the list. Add the shapes that are new."""
        return [self._index_of(one, other) for one, other in zip(dark, light, strict=True)]

    def _index_of(self, dark: Shape, light: Shape) -> int:
        found = self._indices.get((dark, light))
        if found is None:
            found = self._indices[dark, light] = len(self.all)
            values: list[Any] = [type(dark).__name__]
            for field in dark.__struct_fields__:
                value = getattr(dark, field)
                if field in _COLOURS:
                    value = self._colours.index_of(value, getattr(light, field))
                elif isinstance(value, float):
                    value = round(value, 2)
                elif isinstance(value, tuple):
                    value = [round(it, 1) for it in value]
                values.append(value)
            self.all.append(values)
        return found


def _layout(show: Show, colours: _Colours, size: _Size) -> dict[str, Any]:
    """Return all pictures for one size of the page."""
    shapes, dark, light = _Shapes(colours), Drawing(DARK, size.places), Drawing(LIGHT, size.places)

    def picture(scene: Scene, shown: Picture, later: Picture) -> list[int]:
        paintings = (it.painting(shown, later, has_slow_message=scene.has_slow_message) for it in (dark, light))
        return shapes.indices_of(*(it.shapes() for it in paintings))

    def message_at(scene: Scene, flying: Flying) -> list[int]:
        alone = replace(scene, flying=(flying,), arrived=())
        return shapes.indices_of(dark.nodes(alone).moving, light.nodes(alone).moving)

    beats = []
    for number in range(len(show.beats)):
        act, before = show.act(number), show.shown_before(number)
        last_scene, flights, staying = show.scene(number, show.duration_ms(number)), [], []
        for stopped in last_scene.flying:  # A message from an earlier beat doesn't move, so it has no start time.
            after_ms = stopped.flight.after_ms if stopped.flight in act.flights else None
            ends = (stopped if after_ms is None else Flying(stopped.flight, 0), stopped)
            staying.append({"after": after_ms, "ends": [message_at(last_scene, it) for it in ends]})
        for flight in (it for it in act.flights if not it.stays):
            way = way_of(dark.painting(act.start), flight)
            if way is not None:
                colour = colours.index_of(trail_colour(flight, DARK), trail_colour(flight, LIGHT))
                message = shapes.indices_of(draw_message(flight, DARK), draw_message(flight, LIGHT))
                points = tuple(round(it, 1) for it in way)
                flights.append({"way": points, "after": flight.after_ms, "colour": colour, "shapes": message})
        # The page blends picture 0 into 1 (from the last beat to this one), and later 2 into 3 (the beat itself).
        pairs = ((before, act.start), (act.start, act.start), (act.start, act.end), (act.end, act.end))
        beats.append(
            {"pictures": [picture(last_scene, *pair) for pair in pairs], "flights": flights, "staying": staying}
        )
    return {"width": size.width, "top": size.top, "height": size.height, "shapes": shapes.all, "beats": beats}


def _beat(show: Show, number: int, colours: _Colours, clock: str) -> dict[str, Any]:
    """Return the texts and the timing of a beat, for the page's script."""
    beat, term = show.beats[number], show.terms[number]
    found: dict[str, Any] = {
        "sentence": _marked(beat.caption), "reason": _marked(beat.reason), "clock": clock,
        "colour": colours.index_of(term_line(term, DARK), term_line(term, LIGHT)),
        "reading": show.reading_ms(number), "result": show.result_ms(number), "duration": show.duration_ms(number),
        "steps": show.transition_ms(number),
    }  # fmt: skip
    if lead_in := show.lead_in(number):
        found["leadIn"] = _marked(lead_in)
    if beat.question is not None:
        options = [_marked(option) for option in beat.question.options]
        found |= {"options": options, "right": beat.question.right, "because": _marked(beat.question.because)}
    return found


def _clock(show: Show, at_us: int, when: Callable[[int], str] | None) -> str:
    return when(at_us) if when is not None else f"{(at_us - show.timeline.time_of(0)) / 1e6:.3f} s"


def _item(show: Show, number: int, clock: str) -> str:
    """Return a beat as a line of text with a link to its picture."""
    beat = show.beats[number]
    origin = show.timeline.origin(beat.position)
    proof = f" {escape(origin.file)}:{origin.line}" if origin is not None else ""
    reason = "" if beat.kind == "proof" else beat.reason  # The reason of a proof only names the line again.
    small = f"<small>{escape(clock)}{proof}{' · ' if reason else ''}{_marked(reason)}</small>"
    return f'<li><a href="#beat={number + 1}">{_marked(beat.caption)}</a>{small}</li>'


def _marked(text: str) -> str:
    """Return a text as HTML. Parts in backticks are code."""
    return re.sub(r"`([^`]*)`", r"<code>\1</code>", escape(screen_text(text)))
