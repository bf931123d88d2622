"""What a page is, and what it knows of the browser."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from urllib.parse import parse_qsl, unquote

from msgspec import Struct

from raftlab.language import tr
from raftlab.scene.colours import DARK, LIGHT, Theme
from raftlab.web.elements import Element, header, marked, menu, tag


class Address(Struct, frozen=True):
    """The part of a link after `#`, such as `/watch/figure-8?seed=3`. Don't trust it: anybody can write a link."""

    page: str
    name: str
    options: dict[str, str]

    @classmethod
    def read(cls, text: str) -> Address:
        """Return the parts of an address."""
        path, _, query = text.lstrip("#/").partition("?")
        page, _, name = path.partition("/")
        return cls(page, unquote(name), dict(parse_qsl(query, keep_blank_values=True)))


class Browser(Struct):
    """The reader's browser. Sizes are in pixels. `is_calm`: the reader wants little motion.

    The browser keeps `storage` for the next visit, if it `can_store`. It saves each of `downloads` as a file of that
    name. During a long task, `show_now` shows the page as it is. `go` opens another page of the site, and can hand
    dropped files over to it: `browser.go("#/debug", paths)`.
    """

    width: int = 1440
    height: int = 900
    is_dark: bool = False
    is_calm: bool = False
    site: str = ""
    can_store: bool = True
    storage: dict[str, str] = {}
    downloads: dict[str, str] = {}
    show_now: Callable[[], None] = lambda: None
    go: Callable[[str, Sequence[str]], None] = lambda address, paths: None

    @property
    def theme(self) -> Theme:
        """The colours that the reader has chosen."""
        return DARK if self.is_dark else LIGHT

    @property
    def is_phone(self) -> bool:
        """Whether the page has room for only one column."""
        return self.width < 760


class Page:
    """One page of the site. If an action raises a `RaftlabError`, the reader sees its message."""

    title = "raftlab"

    def view(self) -> Element:
        """Return the whole page as it is now."""
        raise NotImplementedError

    def address(self) -> str | None:
        """Return the address that opens the page as it is now. None leaves the address as it is."""
        return None

    def is_moving(self) -> bool:
        """Return whether the page changes with time. Only then it gets ticks."""
        return False

    def tick(self, elapsed_ms: float) -> None:
        """Let time pass."""

    def keys(self) -> Collection[str]:
        """Return the keys for `press`, such as "c", "left" or "pagedown". A button names its own keys."""
        return ()

    def press(self, key: str) -> None:
        """Do what a key means."""

    def take_files(self, paths: Sequence[str]) -> None:
        """Take the files that another page has handed over."""


class Problem(Page):
    """Says why an address can't be opened."""

    def __init__(self, message: str) -> None:
        self._message = message

    def view(self) -> Element:
        words = tag("h1", tr("This link doesn't work.")), tag("p", marked(self._message))
        return tag("div", header(menu()), tag("main.notice", words, tag("a.button.main", tr("Home page"), href="#/")))
