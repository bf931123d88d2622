"""Records the first moments of each main page. `static/recording.js` plays these recordings while Python loads."""

from __future__ import annotations

import gzip
import json
import sys
from collections.abc import Iterator
from itertools import count, product
from pathlib import Path
from typing import Any, Final

import msgspec

from raftlab.language import LANGUAGE
from raftlab.tutor.course import INDEX, course
from raftlab.web.host import Host
from raftlab.web.pages import MENU
from raftlab.web.pages.home import Home

RECORDED: Final = {"home": "#/"} | {name: f"#/{name}" for name in MENU}
_FRAME_MS: Final = 33
_HOME_MS: Final = 13_000  # The first commit must be in the recording.


def write_recordings(parts: Path) -> None:
    """Write the index of the course, and a recording of each main page, in the current language.

    Each page is recorded 8 times: for phone or desktop, light or dark, and normal or reduced motion.
    """
    (parts / "lessons" / INDEX).write_bytes(msgspec.json.encode(course()))
    folder = parts / "recorded" / LANGUAGE
    folder.mkdir(parents=True)
    for name, (is_phone, is_dark, is_calm) in product(RECORDED, product((False, True), repeat=3)):
        width, height = (390, 844) if is_phone else (1440, 900)
        browser = {"width": width, "height": height, "is_dark": is_dark, "is_calm": is_calm}
        text = "\n".join(_lines(RECORDED[name], browser, _HOME_MS if name == "home" else 0))
        (folder / f"{name}-{is_phone:d}{is_dark:d}{is_calm:d}.bin").write_bytes(gzip.compress(text.encode(), mtime=0))


def _lines(address: str, browser: dict[str, Any], length_ms: int) -> Iterator[str]:
    host = Host()
    for at_ms in count(0, _FRAME_MS):
        message = {"tick": _FRAME_MS} if at_ms else {"open": address, "browser": browser}
        answer = json.loads(host.hear(json.dumps(message)), parse_float=lambda number: round(float(number), 2))
        answer.pop("store", None)  # A recording must not overwrite the reader's stored data.
        yield json.dumps([at_ms, answer], separators=(",", ":"))
        # On a slow computer, the last frame stays for a while. So it must show what its caption says.
        is_half_done = isinstance(host.page, Home) and not host.page.shows_result
        if not host.page.is_moving() or (at_ms >= length_ms and not is_half_done):
            return


if __name__ == "__main__":
    write_recordings(Path(sys.argv[1]))
