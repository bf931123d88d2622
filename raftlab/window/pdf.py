"""Write painted pages to a PDF file. Invisible text lies over each picture, so that you can search and copy it.

The invisible text uses Courier, because each PDF reader has this font. Courier has no Chinese characters. So the file
defines it several times, each time with another alphabet: a table that says which character each letter stands for.
"""

from __future__ import annotations

import re
import zlib
from io import BytesIO
from typing import IO, TYPE_CHECKING, Final

from PIL.PdfParser import IndirectReference, PdfName, PdfParser

from raftlab.core.screen_text import screen_text
from raftlab.scene.measure import width_of
from raftlab.scene.places import WIDTH
from raftlab.scene.shapes import Text, moved
from raftlab.session.handout import DOTS_PER_MM, Page

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from PIL.Image import Image

_POINTS_PER_DOT: Final = 72 / 25.4 / DOTS_PER_MM
_LETTER_WIDTH: Final = 0.6
_LETTERS: Final = bytes(range(32, 127))


def write_pdf(pages: Sequence[Page], paint: Callable[[Page], Image], file: IO[bytes], creator: str) -> None:
    """Write each page as the picture from `paint`, with its invisible text."""
    pdf = PdfParser(f=(content := BytesIO()))
    pdf.start_writing()
    pdf.write_header()
    pdf.info["Creator"] = creator.encode()
    pdf.pages = [pdf.next_object_id(0) for _ in pages]
    pdf.write_catalog()
    others = sorted({it for page in pages for text in _texts(page) for it in screen_text(text.text) if it > "~"})
    step = len(_LETTERS) - 1  # The space means a space in each alphabet.
    alphabets = [_LETTERS.decode(), *(" " + "".join(others[at : at + step]) for at in range(0, len(others), step))]
    fonts = {f"F{number}": _write_font(pdf, it) for number, it in enumerate(alphabets)}
    for number, page in enumerate(pages):
        paint(page).save(jpeg := BytesIO(), "JPEG")
        image = pdf.write_obj(
            None, stream=jpeg.getvalue(), Subtype=PdfName("Image"), Width=page.size[0], Height=page.size[1],
            Filter=PdfName("DCTDecode"), ColorSpace=PdfName("DeviceRGB"), BitsPerComponent=8,
        )  # fmt: skip
        width, height = (it * _POINTS_PER_DOT for it in page.size)
        words = b"".join(word for text in _texts(page) for word in _words(text, alphabets, height))
        commands = b"q %f 0 0 %f 0 0 cm /image Do Q BT 3 Tr\n%bET" % (width, height, words)  # `3 Tr` hides the text.
        stream = pdf.write_obj(None, stream=zlib.compress(commands), Filter=PdfName("FlateDecode"))
        resources = {"XObject": {"image": image}, "Font": fonts}
        pdf.write_page(number, Resources=resources, MediaBox=[0, 0, width, height], Contents=stream)
    pdf.write_xref_and_trailer()
    file.write(content.getvalue())


def _texts(page: Page) -> Iterator[Text]:
    """Yield the visible texts of a page, measured in points. A caption comes before the labels of its picture."""
    for tile, (x, y) in page.tiles:
        shapes = moved([*tile.frame.moving, *tile.frame.still], x, y, tile.width / WIDTH)
        yield from (it for it in moved(shapes, 0, 0, _POINTS_PER_DOT) if isinstance(it, Text) and it.opacity)


def _words(text: Text, alphabets: list[str], page_height: float) -> Iterator[bytes]:
    """Yield the commands that stretch each word, or each Chinese character, over its painted place."""
    line = screen_text(text.text)

    def width(length: int) -> float:
        return width_of(line[:length], text.size, bold=text.bold, mono=text.mono)

    left = text.x - width(len(line)) * {"start": 0, "middle": 0.5, "end": 1}[text.align]
    for word in re.finditer(r"[!-_a-~]+|[^`]", line):
        font = next(number for number, it in enumerate(alphabets) if word[0][0] in it)
        letters = b"".join(b"%02x" % _LETTERS[alphabets[font].index(it)] for it in word[0])
        start, end = map(width, word.span())
        place = (end - start) / len(word[0]) / _LETTER_WIDTH, text.size, left + start, page_height - text.y
        yield b"/F%d 1 Tf %.2f 0 0 %.2f %.2f %.2f Tm <%b> Tj\n" % (font, *place, letters)


def _write_font(pdf: PdfParser, alphabet: str) -> IndirectReference:
    pairs = (b"<%02x> <%b>\n" % (_LETTERS[at], it.encode("utf-16-be").hex().encode()) for at, it in enumerate(alphabet))
    table = (
        b"/CIDInit /ProcSet findresource begin 12 dict begin begincmap /CMapName /Alphabet def /CMapType 2 def\n"
        b"1 begincodespacerange <00> <ff> endcodespacerange\n%d beginbfchar\n%bendbfchar\n"
        b"endcmap CMapName currentdict /CMap defineresource pop end end"
    ) % (len(alphabet), b"".join(pairs))
    names = {"Type": PdfName("Font"), "Subtype": PdfName("Type1"), "BaseFont": PdfName("Courier")}
    # A reader highlights only the area of a letter. So a Chinese character needs a large letter, not a comma.
    encoding = None if alphabet.isascii() else {"Differences": [_LETTERS[1], *(PdfName("H") for _ in alphabet[1:])]}
    return pdf.write_obj(None, Encoding=encoding, ToUnicode=pdf.write_obj(None, stream=table), **names)
