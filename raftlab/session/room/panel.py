"""A panel says what the room shows at one moment. The terminal and the site only draw the panel."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Literal

from msgspec import Struct

from raftlab.language import tr
from raftlab.session.player import Player


class Button(Struct, frozen=True):
    """A button calls the function `then`. If `then` is a name, the button opens that page (see `Room.open`).

    `badge` is a short text beside the label.
    """

    label: str
    then: Callable[[], object] | str
    key: str = ""
    note: str = ""
    badge: str = ""
    look: Literal["plain", "switch", "famous", "game", "good", "bad", "previous", "answer"] = "plain"
    group: str = ""


class Panel(Struct, frozen=True):
    """A panel has texts and `buttons`. Beside them can be `options`, a `page` or a `player`.

    When `id` changes, a display resets its cursor. `text`, `note`, `news`, `hint`, `harm` and `page` are Markdown.
    `note` changes during a run. It comes before the buttons, because it gives the reason for the next step.
    `news` has the latest result or hint. `look` marks a good or bad result, or the verdict on a prediction.
    Nobody must miss these, so the site then shows `note` and `news` in one box.
    During an experiment, the hint is in `hint` instead, so that it doesn't look like a part of the result.
    `harm` follows `news`. A narrow terminal shows `harm` below the buttons, so that they stay visible.
    `switch` has a rule's sentence, and says whether the rule is on. `heading` is above the options.
    `is_right` says whether the player's guess was right, if the box is about a guess.
    With `can_act`, the user can give commands to the cluster.
    `problem` reminds the player of the game's problem, beside the picture of an experiment.
    `hides_count` hides the number of pictures, because this number would tell whether an experiment goes wrong.
    """

    id: str
    title: str
    text: str = ""
    news: str = ""
    buttons: Sequence[Button] = ()
    switch: tuple[str, bool] | None = None
    heading: str = ""
    options: Sequence[Button] = ()
    page: str = ""
    player: Player | None = None
    can_act: bool = False
    note: str = ""
    hint: str = ""
    harm: str = ""
    problem: str = ""
    look: Literal["plain", "good", "bad", "verdict"] = "plain"
    is_right: bool | None = None
    hides_count: bool = False

    @property
    def asks(self) -> bool:
        """Return whether the buttons answer a question."""
        return any(it.look == "answer" for it in self.buttons)

    @property
    def progress(self) -> str:
        """Return a text such as "Picture 2 of 6". Return "" if there is no picture."""
        if self.player is None:
            return ""
        number, count = self.player.beat + 1, len(self.player.show.beats)
        if self.hides_count:
            return tr("Picture {number}", number=number)
        return tr("Picture {number} of {count}", number=number, count=count)

    @property
    def goes_on(self) -> bool:
        """Return whether the main button continues a run. Then the right arrow key works like this button."""
        return self.player is not None and (not self.player.on_last_beat or not self.news)


def paragraphs(*texts: str) -> str:
    """Return Markdown with a paragraph for each text that isn't empty."""
    return "\n\n".join(filter(None, texts))


def has_ended(player: Player) -> bool:
    """Return whether a player shows its last beat, and nothing in the picture moves any more."""
    return player.on_last_beat and not (player.moving and player.show.moves(player.beat))


def start_at_difference(player: Player, bad: Player) -> None:
    """Show the last picture that a run shares with the `bad` run. If there is none, play the first beat."""
    own, other = (
        [(it.sentence, it.reason) for it in one.show.beats if it.kind != "found.mistake"] for one in (player, bad)
    )
    shared, most = 0, min(len(own) - 1, len(other))  # At least one picture must be left to watch.
    while shared < most and own[shared] == other[shared]:
        shared += 1
    if shared:
        player.go(shared - 1)
    else:
        player.start()


def caption_waits(player: Player) -> bool:
    """Return whether a part of the caption is still hidden, because the messages in the picture haven't arrived."""
    beat = player.current_beat
    return player.moving and ((scene := player.scene()).sentence, scene.reason) != (beat.caption, beat.reason)


def next_button(player: Player) -> Button:
    """Return the button that shows the next picture."""
    return Button(tr("Next"), partial(_show_next, player), "enter")


def previous_button(player: Player) -> Button:
    return Button(tr("Previous picture"), player.back, "left", look="previous")


def _show_next(player: Player) -> None:
    """End the animation, and play the next beat. If the caption was still waiting, stay, so that people can read it."""
    stays = caption_waits(player)
    player.finish()
    if not stays:
        player.next()


def has_entries(player: Player | None) -> bool:
    """Return whether a node gets an entry in the run."""
    clusters = (player.show.timeline.state(it.position) for it in player.show.beats) if player else ()
    return any(node.log.last_index for it in clusters for node in it.nodes.values())
