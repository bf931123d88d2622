"""Put the times of a lesson's table into the picture, beside their nodes."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture
    from raftlab.scene.sheet import Box, Rows


@lru_cache(maxsize=16)  # A painter reuses its shapes only for the same picture object.
def with_trips(picture: Picture, table: Rows) -> Picture:
    """Return the picture with the round trips of a table."""
    labels = {name: tr("round trip: {time}", time=it.text) for name, it in _time_bars(table).items()}
    rows = tuple(replace(it, remark=labels.get(it.name, "")) for it in picture.rows)
    return replace(picture, rows=rows, lit=0)  # In a highlighted column, a label would shrink.


@lru_cache(maxsize=16)  # A painter reuses its shapes only for the same picture object.
def with_timers(picture: Picture, table: Rows) -> Picture:
    """Return the picture with the timers of a table. A timer takes the place of a node's remark."""
    bars = _time_bars(table)
    rows = (
        replace(row, timer=bar.part, time_left=bar.text, runs_out_next=False, is_dim=False, remark="")
        if (bar := bars.get(row.name)) and row.role != "leader" and row.status == "up"
        else row
        for row in picture.rows
    )
    return replace(picture, rows=tuple(rows))


def _time_bars(table: Rows) -> dict[str, Box]:
    return {row[0].text: row[1] for row in table if len(row) == 2 and row[1].look == "bar"}
