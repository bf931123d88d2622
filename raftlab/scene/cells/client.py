"""Paint a client with character cells, at the left of its node."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.widths import cells, cut
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.places import BAR, MARGIN

if TYPE_CHECKING:
    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.picture import Client

_LEAST_WAY: Final = 9
"""Normally, this many columns stay free between a client's text and its node, so that a request can fly there."""


def client_with_room(painting: Painting) -> Client | None:
    """Return the client, with a text that is short enough for the left of its node. Without room, return None."""
    client = painting.picture.client
    if client is None or client.node not in painting.rows or painting.picture.bars:
        return None
    name = cells(client.name)
    way = _LEAST_WAY - min(2, BAR - painting.places.bar)  # If bars are short, leave only enough room for a request.
    room = painting.x(painting.rows[client.node]) - 1 - (MARGIN + 1) - way
    if room <= name + 1:
        return None
    return replace(client, words=cut(client.words, room if painting.places.high else room - name - 1))


def paint_client(painting: Painting, client: Client) -> None:
    """Write the client's name and text, with a dotted line to its node."""
    canvas, palette, y = painting.canvas, painting.palette, painting.y[client.node]
    canvas.text(MARGIN, y, client.name, palette.ink, style=BOLD)
    words_x, words_y = (MARGIN, y + 1) if painting.places.high else (MARGIN + cells(client.name) + 1, y)
    ink = palette.bad if client.name in painting.picture.marked.clients else palette.muted
    canvas.text(words_x, words_y, client.words, ink)
    start = client_end(client, high=painting.places.high)
    canvas.text(start, y, "┈" * (painting.x(painting.rows[client.node]) - 1 - start), palette.muted)


def client_end(client: Client, *, high: bool) -> int:
    """Return the first column after a client's name and text. With `high`, they use two lines instead of one."""
    name, words = cells(client.name), cells(client.words)
    return MARGIN + 1 + (max(name, words) if high else name + 1 + words)
