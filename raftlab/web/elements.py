"""The elements that pages are made of. Text is never parsed as HTML, so a file or a link can't inject code."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from msgspec import Struct

from raftlab.language import LANGUAGE, LANGUAGES, tr
from raftlab.web.pages import MENU

type Child = Element | str | bool | Iterable[Child] | None


class Element(Struct):
    """An element of HTML or SVG."""

    tag: str
    attributes: dict[str, Any]
    children: list[Element | str]

    @property
    def text(self) -> str:
        """The text of the element and of all its children."""
        return "".join(child if isinstance(child, str) else child.text for child in self.children)

    @property
    def label(self) -> str:
        """The name that a screen reader says for the element."""
        return str(self.attributes.get("aria-label") or self.text)

    def walk(self) -> Iterator[Element]:
        """Yield this element and all elements inside it."""
        yield self
        for child in self.children:
            if isinstance(child, Element):
                yield from child.walk()


def tag(name: str, /, *children: Child, **attributes: Any) -> Element:
    """Return an element, as in `tag("p.muted", "Hello", aria_live="polite")`. Skip values that are None or False.

    raftlab adds these attributes to those of HTML:
        on_click(), on_input(text), on_enter(text), on_point(x, y), on_files(paths): These functions handle the reader's
            input. x and y are between 0 and 1.
        data_action: This name tells the element from others whose labels can begin with the same 80 characters.
        data_keys: These keys click the element, for example "n pagedown".
        data_focus: The element gets the focus when it appears, and when this value changes.
        data_keeps_top: If the element is too high for the screen when it gets the focus, the page shows its top.
        data_reveal: The page scrolls to the element when it appears, and when this value changes.
        data_centre: This works like data_reveal, but only the list around the element scrolls.
        data_opens_in_place: The page doesn't scroll to the element when it first appears.
        data_clicker: A held key counts only once. The full-screen mode ends when the reader leaves this page.
        data_leave: In an embedded page, these keys give the focus to the slides around it.
        data_leaves_reply: The button would hide the tutor's reply, so a held or fast enter doesn't click it.
        data_copy: A click copies this text.
        data_fullscreen: A click turns the full-screen mode on or off.
        data_teacher: A click opens the teacher's window, which shows the element with the id "teacher".
        data_restart: A click restarts Python, which stops a long task.
    """
    name, *classes = name.split(".")
    found = {key.replace("_", "-"): it for key, it in attributes.items() if it is not None and it is not False}
    if classes:
        found["class"] = " ".join(classes)
    return Element(name, found, list(_flat(children)))


def _flat(children: Iterable[Child]) -> Iterator[Element | str]:
    for child in children:
        if isinstance(child, Element | str):
            yield child
        elif child and child is not True:
            yield from _flat(child)


def marked(text: str) -> list[Child]:
    """Split a text into plain parts and `<code>` elements. Backticks mark the code."""
    return [linked(tag("code", part)) if place % 2 else part for place, part in enumerate(text.split("`"))]


def linked(element: Element) -> Element:
    """Turn the command `raftlab guide NAME` into a link to the site's copy of this guide. Keep all other elements."""
    guide = re.fullmatch(r"raftlab guide ([a-z-]+)", element.text)
    return tag("a", element, href=f"guide-{guide[1]}.txt", target="_blank") if guide else element


def highlighted(element: Element, text: str) -> Element:
    """Return a copy of the element with a `<mark>` around each match of `text`. Ignore upper and lower case."""
    if not text:
        return element

    def parts(child: Element | str) -> Child:
        if isinstance(child, Element):
            return highlighted(child, text)
        pieces = re.split(f"({re.escape(text)})", child, flags=re.IGNORECASE)
        return (tag("mark", it) if place % 2 else it for place, it in enumerate(pieces))

    return Element(element.tag, element.attributes, list(_flat(map(parts, element.children))))


def abbreviated(element: Element, short: dict[str, str]) -> Element:
    """Return a copy of the element with the `short` form of each long name. Code and log lines keep the long names."""
    is_literal = element.tag in ("pre", "code", "cite", "blockquote") or element.attributes.get("class") == "raw"
    if not short or is_literal or element.tag == "svg":
        return element

    def parts(child: Element | str) -> Child:
        if isinstance(child, Element):
            return abbreviated(child, short)
        pieces = re.split(rf"(?a)(?<![\w/.-])({'|'.join(map(re.escape, short))})(?![\w+/-]|\.\w)", child)
        return (tag("abbr", short[it], title=it) if place % 2 else it for place, it in enumerate(pieces))

    return Element(element.tag, element.attributes, list(_flat(map(parts, element.children))))


def button(label: str, action: Callable[[], object] | None, *, main: bool = False, **attributes: Any) -> Element:
    """Return a button. A `main` button is highlighted, because most readers need it next."""
    return tag("button.button.main" if main else "button.button", marked(label), on_click=action, **attributes)


def step_list(count: int, current: int, go: Callable[[int], object], last_open: int) -> Element:
    """Return a list that covers the marks of the steps on a touch screen, because a finger can't hit one mark."""
    steps = (
        tag("option", tr("Step {number}", number=at + 1), value=at, disabled=at > last_open) for at in range(count)
    )
    return tag("select.step-list", steps, value=current, on_input=lambda at: go(int(at)), aria_label=tr("Go to a step"))


def header(*children: Child) -> Element:
    """Return the top of a page, with the logo."""
    return tag("header", tag("a.logo", tag("img", src="logo-wide.svg", alt="raftlab"), href="#/"), children)


def menu(current: str = "") -> Element:
    """Return the links to the main pages, and the switch for the language."""
    links = (tag("a", title, href=f"#/{name}", aria_current=name == current and "page") for name, title in MENU.items())
    others = (tag("button.language", name, lang=it) for it, name in LANGUAGES.items() if it != LANGUAGE)
    return tag("nav", links, others)


def lecture_links(long_tag: str, short_tag: str) -> list[Element]:
    """Return the links to both versions of the lecture. A test compares their minutes with the lecture's plan."""
    return [
        tag(long_tag, tr("Lecture (41 minutes)"), href="#/present/lecture"),
        tag(short_tag, tr("Short version (26 minutes)"), href="#/present/short-lecture"),
    ]
