"""Functions for shared links and embedded pages. The scenario page and the lecture page both use them."""

from __future__ import annotations

from urllib.parse import urlsplit

from raftlab.language import tr
from raftlab.session.player import Player
from raftlab.web.elements import Element, tag


def link_warning(site: str) -> str:
    """Return a warning if other people can't open links to this site."""
    if urlsplit(site).hostname in ("localhost", "127.0.0.1", "0.0.0.0", "::1"):
        return tr("The link works only on this computer. To share a link, first put this site on a public web server.")
    return ""


def leaving_keys(player: Player, *, is_first: bool = True, is_last: bool = True) -> str | None:
    """Return the keys that move the focus from an embedded page to the slides around it, or None.

    These are "pageup" at the first step, and "pagedown" after the last step.
    """
    scene = player.scene()
    is_over = player.at_end and (not scene.question or scene.is_revealed)
    ends = {"pageup": is_first and not player.beat, "pagedown": is_last and is_over}
    return " ".join(key for key, is_end in ends.items() if is_end) or None


def replay_notice() -> Element:
    """Return the page that the reader sees while the actions of a link are repeated."""
    return tag("main.notice", tag("p", tr("raftlab is repeating the actions from this link."), role="status"))
