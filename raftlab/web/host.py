"""Answers the messages from the browser. An answer leaves out each unchanged field, such as the view or the title."""

from __future__ import annotations

import errno
import random
from collections.abc import Callable, Sequence
from functools import partial
from importlib import import_module
from typing import Any, Final

import msgspec

from raftlab.core.errors import RaftlabError
from raftlab.files import problem_text
from raftlab.language import tr
from raftlab.web.elements import Element
from raftlab.web.page import Address, Browser, Page, Problem
from raftlab.web.pages import PAGES

WORDS_MS: Final = 100
"""During an animation, the text of the page is updated only once in this many milliseconds."""
_ERROR_MS: Final = 4000
"""After this much animation, an error message disappears. It would cover newer captions."""
_DEBUG: Final = "#/debug"
_WITH_FILES: Final = (_DEBUG, "#/check")
_FILES: Final = "on-files "


def prepare() -> None:
    """Prepare the home page. The browser then saves Python's memory, so later visits start faster."""
    import_module("raftlab.web.pages.home").prepare()
    import_module("glob")  # `pathlib` can import this module late. Then the saved memory would lack it.
    random.seed()  # Otherwise the saved memory would give each visit the same random numbers.


class Host:
    """Runs the site in one browser tab. During a long task, it calls `send` with extra answers that show progress."""

    def __init__(self, send: Callable[[str], object] = lambda answer: None) -> None:
        self.browser = Browser(show_now=self._show_now, go=self._go)
        self.page: Page = Problem("")
        # An address can't store the reader's files. So Back and Forward need the last page that had files.
        self._left: dict[str, Page] = {}
        self._send = send
        self._actions: dict[str, Callable[..., Any]] = {}
        self._sent: dict[str, Any] = {}
        self._stored: dict[str, str] = {}
        self._words_age_ms = self._error_age_ms = 0.0
        self._error = ""

    def hear(self, text: str) -> str:
        """Return the answer to a message. Both are JSON."""
        message = msgspec.json.decode(text)
        try:
            self._do(message)
        except (RaftlabError, OSError) as error:
            self._error, self._error_age_ms = problem_text(error), 0
        only_pictures = "tick" in message and self._words_age_ms < WORDS_MS and self.page.is_moving()
        return self._answer(with_words=not only_pictures)

    def _do(self, message: dict[str, Any]) -> None:
        if "tick" in message:
            self._words_age_ms += message["tick"]
            self._error_age_ms += message["tick"]
            if self._error_age_ms > _ERROR_MS:
                self._error = ""
            self.page.tick(message["tick"])
            return
        self._error = ""
        for name, value in message.get("browser", {}).items():
            setattr(self.browser, name, value)
        self._stored = dict(self.browser.storage)
        match message:
            case {"open": address}:
                self.page, self._sent = self._open(Address.read(address), is_return=message.get("is_return", False)), {}
            case {"dropped": True, "with": [paths]}:
                self._drop(paths)
            case {"key": key}:
                self.page.press(key)
            # The button might have disappeared since the click.
            case {"action": name, "with": values} if name in self._actions:
                self._actions[name](*values)
            case {"action": name, "with": [paths]} if name.startswith(_FILES):  # Files must never get lost.
                self._drop(paths)

    def _drop(self, paths: Sequence[str]) -> None:
        """Give the files to the page's first file field, or else to the debug page."""
        fields = (take for name, take in self._actions.items() if name.startswith(_FILES))
        next(fields, partial(self._go, _DEBUG))(paths)

    def _open(self, address: Address, *, is_return: bool = False) -> Page:
        if (left := self.page.address()) in _WITH_FILES and self.page.has_files():
            self._left[left] = self.page
        for link in _WITH_FILES:
            if is_return and address == Address.read(link) and (kept := self._left.pop(link, None)):
                return kept
        if address.page not in PAGES:
            return Problem(tr("raftlab has no page with this address."))
        try:
            page: Page = import_module(f"raftlab.web.pages.{PAGES[address.page]}").open_page(self.browser, address)
        except (RaftlabError, OSError) as error:
            cause = error if isinstance(error, OSError) else error.__context__
            if isinstance(cause, OSError) and cause.errno == errno.ENETUNREACH:  # see `writeLater` in worker.js
                return Problem(tr("raftlab can't load one of its files. Check your network, and load the page again."))
            return Problem(problem_text(error))
        return page

    def _go(self, address: str, paths: Sequence[str]) -> None:
        self.page, self._sent = self._open(Address.read(address)), {}
        self._send(msgspec.json.encode({"went": address}).decode())
        if paths:
            self.page.take_files(paths)

    def _show_now(self) -> None:
        self._send(self._answer(with_words=True))

    def _answer(self, *, with_words: bool) -> str:
        page, browser = self.page, self.browser
        parts: dict[str, Any] = {"moving": page.is_moving(), "error": self._error}
        if with_words:
            self._actions, self._words_age_ms = {}, 0
            parts |= {"view": self._plain(page.view()), "title": page.title, "address": page.address()}
            parts["keys"] = list(page.keys())
        for name, draw in self._actions.items():
            if name.startswith("draw "):
                frame = draw()
                parts |= {f"{name} still": frame.still, f"{name} moving": frame.moving}  # not translated
        changed = {name: part for name, part in parts.items() if self._sent.get(name) != part}
        self._sent |= changed
        if stored := {name: text for name, text in browser.storage.items() if self._stored.get(name) != text}:
            changed["store"], self._stored = stored, dict(browser.storage)
        if browser.downloads:
            changed["downloads"], browser.downloads = browser.downloads, {}
        return msgspec.json.encode(changed).decode()

    def _plain(self, element: Element | str) -> Any:
        """Convert an element into lists for JSON. Replace each function with a name, and store it in `_actions`.

        The name comes from the element's `data-action`, id or label. So a click on an outdated page calls the function
        with the same name, or nothing. Equal names differ only by their order, so such buttons need a `data-action`.
        """
        if isinstance(element, str):
            return element
        attributes = dict(element.attributes)
        for attribute, value in attributes.items():
            if callable(value):
                own = f"{attributes['id']} {attributes.get('aria-label', '')}" if "id" in attributes else element.label
                name = f"{attribute} {attributes.get('data-action') or own[:80].rstrip()}"
                while name in self._actions:
                    name += "+"
                self._actions[name], attributes[attribute] = value, name
        return [element.tag, attributes, [self._plain(child) for child in element.children]]
