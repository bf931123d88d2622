"""A reader of the site who needs no browser."""

from __future__ import annotations

import json
from typing import Any

from raftlab.web.elements import Element
from raftlab.web.host import Host


class Reader:
    """Sends the same messages as app.js. `now` has the newest answer for each part."""

    def __init__(self, address: str, **browser: Any) -> None:
        self.host, self.now = Host(), {}
        self.send({"open": address, "browser": browser})

    def send(self, message: dict[str, Any]) -> dict[str, Any]:
        answer = json.loads(self.host.hear(json.dumps(message)))
        self.now |= answer
        return answer

    @property
    def view(self) -> Element:
        return _element(self.now["view"])

    def use(self, label: str, how: str = "click", *values: Any) -> None:
        """Use the element with the shortest label that contains these words."""
        usable = [it for it in self.view.walk() if f"on-{how}" in it.attributes and "disabled" not in it.attributes]
        found = sorted((it for it in usable if label in it.label), key=lambda it: len(it.label))
        assert found, f"{label!r} is not in {[it.label for it in usable]}"
        self.send({"action": found[0].attributes[f"on-{how}"], "with": values})

    def wait(self, most_s: int = 600) -> None:
        """Let time pass until nothing moves."""
        for _ in range(most_s):
            if self.now["moving"]:
                self.send({"tick": 1000})


def _element(plain: Any) -> Any:
    return plain if isinstance(plain, str) else Element(plain[0], plain[1], [_element(it) for it in plain[2]])
