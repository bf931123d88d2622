"""The user interface has three colour themes. The colours of the cluster's picture are in `scene.colours`.

Red always means broken or lost. Gold always means the leader. Each text has a contrast of at least 4.5:1 to its
background (WCAG 2.1, 1.4.3). A test checks this contrast.
"""

from __future__ import annotations

from typing import Final

from msgspec import Struct


class Theme(Struct, frozen=True):
    """A theme is one set of colours. `ink`, `muted`, `gold_text` and `bad_text` are for text on `ground` or `panel`."""

    name: str
    ground: str
    panel: str
    ink: str
    muted: str
    line: str
    gold: str
    gold_text: str
    bad: str
    bad_text: str
    pill: str
    pill_text: str


DARK: Final = Theme(
    name="dark",
    ground="#101218",
    panel="#191C26",
    ink="#F1F3F7",
    muted="#A3AAB8",
    line="#3A4150",
    gold="#FFD23F",
    gold_text="#FFD23F",
    bad="#E5484D",
    bad_text="#FF8A8A",
    pill="#F1F3F7",
    pill_text="#14161D",
)
LIGHT: Final = Theme(
    name="light",
    ground="#FAFBF8",
    panel="#EDEEEA",
    ink="#171A21",
    muted="#565C69",
    line="#B9BDC4",
    gold="#B8860B",
    gold_text="#805900",
    bad="#CE2C31",
    bad_text="#B3161C",
    pill="#1B1F28",
    pill_text="#F6F7F4",
)
CONTRAST: Final = Theme(
    name="high-contrast",
    ground="#000000",
    panel="#000000",
    ink="#FFFFFF",
    muted="#E4E6EA",
    line="#9AA0AC",
    gold="#FFE14D",
    gold_text="#FFE14D",
    bad="#FF5C5C",
    bad_text="#FF9C9C",
    pill="#FFFFFF",
    pill_text="#000000",
)
THEMES: Final = {theme.name: theme for theme in (DARK, LIGHT, CONTRAST)}
