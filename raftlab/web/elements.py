"""The elements that pages are made of. Text stays text, so nothing from a file or a link can become HTML."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeAlias

from msgspec import Struct

from raftlab.language import LANGUAGE, LANGUAGES
from raftlab.web.pages import MENU

Child: TypeAlias = "Element | str | bool | Iterable[Child] | None"


class Element(Struct):
    """An element of HTML or SVG."""

    tag: str
    attributes: dict[str, Any]
    children: list[Element | str]

    @property
    def text(self) -> str:
        """All words inside the element."""
        return "".join(child if isinstance(child, str) else child.text for child in self.children)

    @property
    def label(self) -> str:
        """What a screen reader calls the element."""
        return str(self.attributes.get("aria-label") or self.text)

    def walk(self) -> Iterator[Element]:
        """Yield this element and all elements inside it."""
        yield self
        for child in self.children:
            if isinstance(child, Element):
                yield from child.walk()


def tag(name: str, /, *children: Child, **attributes: Any) -> Element:
    """Return an element: `tag("p.muted", "Hello", aria_live="polite")`. None and False are left out.

    Some attributes are ours:
        on_click(), on_input(text), on_enter(text), on_point(x, y), on_files(paths): what happens when a person uses the
            element. x and y are between 0 and 1.
        data_keys: keys that click the element, such as "n pagedown".
        data_focus: the element gets the focus when it appears, and when this value changes.
        data_reveal: in the same way, the element scrolls into view.
        data_centre: the same for a row of a list. Only the list scrolls, not the page.
        data_opens_in_place: the page doesn't scroll to the element when it first appears.
        data_clicker: a key that is held counts once, and the full screen ends with this page.
        data_copy, data_fullscreen, data_restart: a click copies this text, fills the screen, or stops a long task.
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
    """Return a sentence. Parts in backticks are code."""
    return [tag("code", part) if place % 2 else part for place, part in enumerate(text.split("`"))]


def button(label: str, action: Callable[[], object] | None, *, main: bool = False, **attributes: Any) -> Element:
    """Return a button. The `main` one is the step that most people take next."""
    return tag("button.button.main" if main else "button.button", marked(label), on_click=action, **attributes)


def header(*children: Child) -> Element:
    """Return the top of a page, with the logo."""
    return tag("header", tag("a.logo", tag("img", src="logo-wide.svg", alt="raftlab"), href="#/"), children)


def menu(current: str = "") -> Element:
    """Return the links to the main pages, and the switch for the language."""
    links = (tag("a", title, href=f"#/{name}", aria_current=name == current and "page") for name, title in MENU.items())
    others = (tag("button.language", name, lang=it) for it, name in LANGUAGES.items() if it != LANGUAGE)
    return tag("nav", links, others)
