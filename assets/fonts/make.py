"""Makes the fonts of this folder from the full ones; README.md says where those come from. Needs fonttools and brotli.

python make.py InterVariable.woff2 JetBrainsMono-Regular.ttf
python make.py FOLDER     (it has NotoSansCJK-Regular.ttc and NotoSansCJK-Bold.ttc)
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

from fontTools.subset import Options, Subsetter
from fontTools.ttLib import TTFont
from fontTools.varLib.instancer import instantiateVariableFont

HERE = Path(__file__).parent
SIMPLIFIED = 2  # its place among the fonts of a Noto Sans CJK file

RANGES = [
    (0x0020, 0x007E),  # Latin
    (0x00A0, 0x024F),  # Latin-1 and the extended Latin of people's names
    (0x0300, 0x036F),  # combining accents
    (0x0370, 0x03FF),  # Greek
    (0x1E00, 0x1EFF),  # more Latin
    (0x2000, 0x206F),  # dashes, quotes, ellipsis, spaces
    (0x2070, 0x209F),  # superscripts and subscripts
    (0x20AC, 0x20AC),
    (0x2100, 0x214F),  # letter-like
    (0x2190, 0x21FF),  # arrows
    (0x2200, 0x22FF),  # mathematical operators
    (0x2300, 0x23FF),  # keys
    (0x2500, 0x259F),  # box drawing, blocks
    (0x25A0, 0x25FF),  # geometric shapes
    (0x2600, 0x26FF),  # stars, warnings, chess pieces
    (0x2700, 0x27BF),  # dingbats
    (0x27F0, 0x27FF),  # long arrows
    (0x2B00, 0x2BFF),  # more arrows and shapes
]

# What is typed is what is shown: without `calt`, "->" stays two characters instead of becoming an arrow.
FEATURES = ["kern", "mark", "mkmk", "ccmp", "locl"]


def inter(source: str, weight: int, style: str) -> None:
    """One weight of Inter, in the cut for text (its optical size 14): wider and easier to read from afar."""
    font = instantiateVariableFont(TTFont(source), {"wght": weight, "opsz": 14}, updateFontNames=True)
    save(font, f"Inter-{style}.ttf")


def chinese(folder: Path) -> None:
    """Noto Sans SC with all characters of our texts, and the common ones for a teacher's own texts."""
    root = HERE.parent.parent
    files = [root / "assets/languages/zh.po", *root.glob("lessons/*/*.zh.md"), *root.glob("assets/*/*.zh.md")]
    # The first level of the standard GB 2312 has the 3,755 most common characters. Rows A1 and A3 have punctuation.
    pairs = (bytes((row, place)) for row in (0xA1, 0xA3, *range(0xB0, 0xD8)) for place in range(0xA1, 0xFF))
    common = characters("".join(it.decode("gb2312", "ignore") for it in pairs))
    ours = characters("".join(it.read_text("utf-8") for it in files))
    regular, bold = (TTFont(folder / f"NotoSansCJK-{it}.ttc", fontNumber=SIMPLIFIED) for it in ("Regular", "Bold"))
    regular.recalcBBoxes = bold.recalcBBoxes = False  # this would take long
    save(regular, "NotoSansSC-Regular.otf", [*ours, *common])
    # Both fonts together must stay below 1.5 MB. So the bold one leaves out the largest outlines.
    outlines, names = regular["CFF "].cff[0].CharStrings, regular.getBestCmap()
    others = sorted(common - ours, key=lambda code: (len(outlines[names[code]].bytecode), code))
    save(bold, "NotoSansSC-Bold.otf", [*ours, *others][:3200])
    save(TTFont(HERE / "NotoSansSC-Regular.otf"), "NotoSansSC-Switch.otf", [ord(it) for it in "中文"])


def characters(text: str) -> set[int]:
    return set(map(ord, re.findall(r"[\u3001-\u9fff\uff01-\uff60]", text)))


def save(font: TTFont, name: str, codes: list[int] | None = None) -> None:
    options = Options(layout_features=[] if codes else FEATURES, name_IDs=["*"], hinting=not codes, notdef_outline=True)
    options.drop_tables += ["vhea", "vmtx", "VORG"]  # for vertical text
    options.desubroutinize = True  # a small part of a large font is smaller without subroutines
    subsetter = Subsetter(options)
    subsetter.populate(unicodes=codes or [code for first, last in RANGES for code in range(first, last + 1)])
    subsetter.subset(font)
    font.flavor = None
    font["head"].modified = font["head"].created  # the same bytes whenever this runs
    font.recalcTimestamp = False
    font.save(HERE / name)


if __name__ == "__main__":
    if len(sys.argv) == 2:
        chinese(Path(sys.argv[1]))
        sys.exit()
    variable, mono = sys.argv[1:]
    inter(variable, 400, "Regular")
    inter(variable, 600, "SemiBold")
    save(TTFont(mono), "JetBrainsMono-Regular.ttf")
