"""The base class of all pages, and the data that a page gets from the browser."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from typing import Any
from urllib.parse import parse_qsl, unquote

from msgspec import Struct

from raftlab.language import tr
from raftlab.scene.colours import DARK, LIGHT, Theme
from raftlab.web.elements import Element, header, marked, menu, tag

_PHONE_PX = 760
"""Below this width, the CSS files use the layout for a phone."""


class Address(Struct, frozen=True):
    """The part of a link after `#`, such as `/watch/figure-8?seed=3`. Don't trust it: anybody can write a link."""

    page: str
    name: str
    options: dict[str, str]

    @classmethod
    def read(cls, text: str) -> Address:
        """Split an address into the page, the name and the options."""
        path, _, query = text.lstrip("#/").partition("?")
        page, _, name = path.partition("/")
        return cls(page, unquote(name), dict(parse_qsl(query, keep_blank_values=True)))


class Browser(Struct):
    """The reader's browser. Sizes are in pixels. `is_calm` is true if the reader prefers reduced motion.

    If `can_store` is true, the browser keeps `storage` for the next visit. `downloads` maps file names to texts that
    the browser should save. During a long task, call `show_now` to update the page. `go` opens another page, and can
    pass files to it: `browser.go("#/debug", paths)`. In `kept`, a page can keep an object for its next
    visit in this tab.
    """

    width: int = 1440
    height: int = 900
    is_dark: bool = False
    is_calm: bool = False
    is_touch: bool = False
    site: str = ""
    can_store: bool = True
    storage: dict[str, str] = {}
    downloads: dict[str, str] = {}
    kept: dict[str, Any] = {}
    show_now: Callable[[], None] = lambda: None
    go: Callable[[str, Sequence[str]], None] = lambda address, paths: None

    @property
    def theme(self) -> Theme:
        """The colours that the reader has chosen."""
        return DARK if self.is_dark else LIGHT

    @property
    def is_phone(self) -> bool:
        """Whether the page has room for only one column."""
        return self.width < _PHONE_PX

    @property
    def has_keys(self) -> bool:
        """Whether the reader probably has a keyboard."""
        return not (self.is_phone or self.is_touch)


class Page:
    """One page of the site. If an action raises a `RaftlabError`, the reader sees its message."""

    title = "raftlab"

    def view(self) -> Element:
        """Return the whole page as it is now."""
        raise NotImplementedError

    def address(self) -> str | None:
        """Return an address that opens the page in its current state, or None to keep the browser's address."""
        return None

    def has_files(self) -> bool:
        """Return whether the page has open files."""
        return False

    def is_moving(self) -> bool:
        """Return whether the page changes with time. `tick` is called only while this is true."""
        return False

    def tick(self, elapsed_ms: float) -> None:
        """Advance the page's animation or background work by `elapsed_ms`."""

    def keys(self) -> Collection[str]:
        """Return the keys that `press` handles, such as "c" or "left". The keys of buttons are not listed here."""
        return ()

    def press(self, key: str) -> None:
        """Handle one of the keys that `keys` returns."""

    def take_files(self, paths: Sequence[str]) -> None:
        """Open files that the reader has chosen or dropped."""


class Problem(Page):
    """Says why an address can't be opened."""

    def __init__(self, message: str) -> None:
        self._message = message

    def view(self) -> Element:
        words = tag("h1", tr("raftlab can't open this page.")), tag("p", marked(self._message))
        return tag("div", header(menu()), tag("main.notice", words, tag("a.button.main", tr("Home page"), href="#/")))
