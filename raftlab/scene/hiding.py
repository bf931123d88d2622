"""Remove from a picture what a lesson or a lecture hasn't explained yet."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.acts.director import Act

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.picture import Picture


def without(picture: Picture, hidden: Collection[str]) -> Picture:
    """Return the picture without bars, and without the `hidden` things: "crowns", "terms" or "members"."""
    rows, columns = picture.rows, picture.columns
    if "crowns" in hidden:
        rows = tuple(replace(row, role="follower") for row in rows)
    if "members" in hidden:
        # We keep only the entries of clients, and number them again from 1.
        of_raft = {it.index for row in rows for it in row.log if not it.command}
        numbers = {index: place for place, index in enumerate((it for it in columns if it not in of_raft), 1)}
        logs = (tuple(replace(it, index=numbers[it.index]) for it in row.log if it.index in numbers) for row in rows)
        rows = tuple(replace(row, log=log, is_learner=False) for row, log in zip(rows, logs, strict=True))
        columns = tuple(numbers.values())
    picture = replace(picture, rows=rows, columns=columns, bars=())
    return replace(picture, without_terms="terms" in hidden, without_roles="crowns" in hidden)


def without_terms(act: Act) -> Act:
    """Return the act in the colour of term 1, and without the messages that bring only a term."""
    flights = (
        replace(it, term=1, replaces=tuple((index, 1) for index, _ in it.replaces))
        for it in act.flights
        if it.kind != "term"
    )
    return Act(_for_beginners(act.start), _for_beginners(act.end), tuple(flights))


def _for_beginners(picture: Picture) -> Picture:
    """Return a picture for people who don't know elections yet.

    The bars without a title count connections. They look too much like the bars that count confirmations.
    No node is pale, because a beginner takes a pale node for a broken one.
    """
    picture = picture.without_pale_nodes()
    return in_one_term(replace(picture, bars=tuple(bar for bar in picture.bars if bar.title)))


def in_one_term(picture: Picture) -> Picture:
    """Return the picture without term numbers, and with the colour of term 1 everywhere."""
    rows = tuple(replace(row, term=1, log=tuple(replace(it, term=1) for it in row.log)) for row in picture.rows)
    bars = tuple(replace(bar, term=1, blocked=min(1, bar.blocked)) for bar in picture.bars)
    deleted = tuple((name, replace(cell, term=1)) for name, cell in picture.deleted)
    return replace(picture, rows=rows, bars=bars, deleted=deleted, without_terms=True)
