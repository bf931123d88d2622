"""The lines below a space-time diagram. They explain only the symbols that the diagram shows."""

from __future__ import annotations

import re
from typing import Final

from rich.cells import cell_len

from raftlab.language import tr, tr_as
from raftlab.tui.fitting import fit
from raftlab.tui.space_time.page import Page
from raftlab.view.looks import GLYPHS, Look, state_word
from raftlab.view.message_words import HEART
from raftlab.view.space_time.lanes import LaneState
from raftlab.view.space_time.order import Relation

_RELATION_WORDS: Final = {
    Relation.HERE: tr("▸ here"), Relation.CAUSE: tr("▲ cause"), Relation.CONSEQUENCE: tr("▼ effect"),
    Relation.BEFORE: tr("△▽ before, after"), Relation.AFTER: tr("△▽ before, after"),
    Relation.CONCURRENT: tr("∥○ seems independent of ▸"),
}  # fmt: skip
_EVENT: Final = tr("●• on a line: event")
_MARK_WORDS: Final = {
    "●": _EVENT, "•": _EVENT, "✓": tr("✓ commit"), "↑": f"↑ {tr_as('mark', 'starts')}",
    "▸": f"▸ {tr_as('mark', 'goes on')}", "+": f"+ {tr_as('mark', 'joins')}", "−": tr("− deletes entries"),
    "!": tr("! broken rule"), "┄": tr("┄ whole cluster"),
}  # fmt: skip
_ARROW_WORDS: Final = {"✕": tr("✕ lost"), "?": tr("? sender or receiver unknown")}
_LABEL_WORDS: Final = {
    HEART: tr("♥ heartbeat"), "AE ": "AE AppendEntries",  # not translated
    r" \+\d": tr("+8 stores entry 8"),
}  # fmt: skip
"""Each key is a regular expression that finds this label in the diagram."""

LANE_LINES: Final = {
    Look.LEADER: "┃", Look.OLD_LEADER: "┃", Look.CANDIDATE: "╎", Look.PRE_CANDIDATE: "╎", Look.FOLLOWER: "│",
    Look.LEARNER: "│", Look.CRASHED: "·", Look.PAUSED: "┊", Look.REMOVED: " ", Look.UNKNOWN: "┆",
}  # fmt: skip


def paint_foot(page: Page, note: str, legend: list[str]) -> int:
    """Draw the notes and the legend, and return how many lines they need."""
    canvas, theme, plan = page.canvas, page.theme, page.plan
    notes = [*([not_shown(plan.missing)] if plan.missing else []), *([note] if note else [])]
    x, line, top = 0, 0, max(1, canvas.height - page.foot)
    for part in [*notes, *legend]:
        if x and x + cell_len(part) + 1 > canvas.width:
            x, line = 0, line + 1
        canvas.text(x + 1, top + line, fit(part, canvas.width - 2), theme.ink if part in notes else theme.muted)
        x += cell_len(part) + 2
    return line + 1


def legend_of(page: Page, now: dict[str, LaneState], arrow_symbols: set[str], marks: set[str]) -> list[str]:
    """Return an explanation for each symbol that the diagram shows now. Call this after the rows are drawn."""
    relations = {page.relation_at(place) for place in page.visible} if page.position >= 0 else set()
    states = [now, *(page.rows[place].states for place in page.visible)]
    looks = {it[name].look for it in states for name in page.plan.columns if name in it}
    text = "".join(cell[0] for row in page.canvas.rows for cell in row[: page.plan.sentences or None])
    found = [
        *(words for it, words in _RELATION_WORDS.items() if it in relations),
        *(words for it, words in _ARROW_WORDS.items() if it in arrow_symbols),
        *(f"{GLYPHS[it]}{LANE_LINES[it].strip()} {state_word(it)}" for it in Look if it in looks),
        *(words for it, words in _MARK_WORDS.items() if it in marks),
        *(words for it, words in _LABEL_WORDS.items() if re.search(it, text)),
    ]
    return list(dict.fromkeys(found))


def not_shown(missing: list[str]) -> str:
    """Return a message that names the nodes that don't fit into the window."""
    names = ", ".join(missing) if len(missing) <= 2 else f"{missing[0]} … {missing[-1]}"
    return tr("{names} not shown: use a wider window", names=names)
