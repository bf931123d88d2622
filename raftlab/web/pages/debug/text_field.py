"""The text field of a panel on the debug page."""

from __future__ import annotations

from collections.abc import Callable

from raftlab.web.elements import Element, tag


class TextField:
    """Remembers what the reader types. The enter key calls `enter`."""

    def __init__(self, label: str, enter: Callable[[], object]) -> None:
        self._label, self._enter = label, enter
        self.text = ""

    def view(self) -> Element:
        return tag(
            "input", value=self.text, placeholder=self._label, aria_label=self._label, on_enter=self._entered,
            data_keys="/", on_input=self._typed, autocapitalize="off", spellcheck="false", maxlength=200,
        )  # fmt: skip

    def _typed(self, text: str) -> None:
        self.text = text

    def _entered(self, text: str) -> None:
        self.text = text
        self._enter()
