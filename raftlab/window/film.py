"""Write pictures and films to .png, .gif and .mp4 files, and storyboards to .png or .pdf. This needs no display.

Each frame is written as soon as it is drawn, so even a long film needs little memory. The same run always gives the
same film.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import IO, TYPE_CHECKING, Final

from raftlab.core.errors import RaftlabError
from raftlab.files import Mark, whole_file
from raftlab.language import tr
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.lecture_screens import LectureDrawing, LectureScreen
from raftlab.scene.places import WIDTH
from raftlab.scene.shapes import Text
from raftlab.scene.slide_drawing import SlideDrawing
from raftlab.window.paint import Painter

# This variable lets pygame work without a display. We must set it before pygame starts.
os.environ.setdefault("SDL_VIDEODRIVER", "dummy")

import pygame
from PIL import GifImagePlugin, Image, ImageChops, PngImagePlugin

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.scene.colours import Theme
    from raftlab.scene.show import Show
    from raftlab.session.part import Part

    Progress = Callable[[float], bool | None]

ENDINGS: Final = (".png", ".gif", ".mp4")
STORYBOARDS: Final = (".png", ".pdf")
_PDF_ROWS: Final = 5
_DOTS_PER_MM: Final = 11
_A4: Final = (210 * _DOTS_PER_MM, 297 * _DOTS_PER_MM)
_MARK: Final = "Drawn by raftlab show"  # not translated
"""Each file has this text as a comment. raftlab replaces only files that have it."""


def check_export(path: Path, endings: tuple[str, ...]) -> None:
    """Check the name and the folder of an output file before the slow drawing begins.

    Raises:
        RaftlabError: The name has the wrong ending, the folder doesn't exist, another program has made the file, or
            ffmpeg is missing for an .mp4 file.
    """
    if path.suffix.lower() not in endings:
        others, last = ", ".join(endings[:-1]), endings[-1]
        text = tr("{name}: the file name must end in {others} or {last}", name=path.name, others=others, last=last)
        raise RaftlabError(text)
    if not path.parent.is_dir():
        raise RaftlabError(tr("{path}: there is no folder {parent}. Create it first", path=path, parent=path.parent))
    Mark.FILM.check(path)
    if path.suffix.lower() == ".mp4":
        _ffmpeg()


def _ffmpeg() -> str:
    """Return the path of ffmpeg. Prefer the system's program to the one in the package `imageio-ffmpeg`."""
    found = shutil.which("ffmpeg")
    if found is None:
        try:
            import imageio_ffmpeg
        except ImportError:
            text = tr(
                "a film needs ffmpeg. Install ffmpeg, or run: pip install imageio-ffmpeg. A .gif file "
                "doesn't need ffmpeg"
            )
            raise RaftlabError(text) from None
        found = str(imageio_ffmpeg.get_ffmpeg_exe())
    return found


class Film:
    """Draws the frames of a show on a pygame surface."""

    def __init__(self, show: Show, theme: Theme, size: tuple[int, int]) -> None:
        self.show = show
        self._drawing = SlideDrawing(theme)
        self._painter = Painter(size, theme.ground)
        self._surface = pygame.Surface(size)

    def picture(self, beat: int, at_ms: float) -> pygame.Surface:
        """Draw the frame at `at_ms` in a beat, and return the surface. The next call overwrites this surface."""
        self._painter.paint(self._drawing.frame(self.show.scene(beat, at_ms)), self._surface)
        return self._surface

    def frames(self, fps: int, progress: Progress | None = None) -> Iterator[pygame.Surface]:
        """Yield all frames of the film. Before each frame, call `progress` with a number from 0 to 1."""
        lengths = [self.show.duration_ms(number) for number in range(len(self.show.beats))]
        total, before, number = sum(lengths), 0, 0
        for place in range(round(total * fps / 1000)):
            at = place * 1000 / fps
            while number + 1 < len(lengths) and at >= before + lengths[number]:
                before += lengths[number]
                number += 1
            if progress is not None:
                progress(at / total)
            yield self.picture(number, at - before)


def export(
    show: Show, path: Path, theme: Theme, size: tuple[int, int], fps: int = 30, progress: Progress | None = None
) -> None:
    """Save a show as a film in a .gif or .mp4 file, or write its last picture to a .png file.

    Raises:
        RaftlabError: The file can't be written.
    """
    check_export(path, ENDINGS)
    film = Film(show, theme, size)
    last = len(show.beats) - 1
    with _new_file(path) as file:
        if path.suffix.lower() == ".png":
            _write_png(_image(film.picture(last, show.duration_ms(last))), file)
        elif path.suffix.lower() == ".gif":
            _write_gif(film, file, min(fps, 20), progress)
        else:
            _write_mp4(film.frames(fps, progress), file, path, size, fps)


@contextmanager
def _new_file(path: Path) -> Iterator[IO[bytes]]:
    try:
        with whole_file(path, Mark.FILM.check) as file:
            yield file
    except OSError as error:
        raise RaftlabError(
            tr("{path}: raftlab can't write this file: {reason}", path=path, reason=error.strerror or error)
        ) from None


def _write_png(image: Image.Image, file: IO[bytes]) -> None:
    info = PngImagePlugin.PngInfo()
    info.add_text("Software", _MARK)
    image.save(file, "PNG", pnginfo=info)


def _write_gif(film: Film, file: IO[bytes], fps: int, progress: Progress | None) -> None:
    """Write a GIF frame by frame.

    Each frame has only the area that has changed.
    We don't use Pillow's own writer, because it keeps all frames in memory.
    """
    before = None
    for place, image in enumerate(map(_image, film.frames(fps, progress))):
        box = (0, 0, *image.size) if before is None else ImageChops.difference(before, image).getbbox() or (0, 0, 1, 1)
        part = image.crop(box).quantize(255, dither=Image.Dither.NONE)
        if before is None:
            file.writelines(GifImagePlugin.getheader(part, info={"loop": 0, "comment": _MARK})[0])
        # A GIF counts time in hundredths of a second. We round a frame's start and end, so that errors don't add up.
        duration_ms = 10 * (round(100 * (place + 1) / fps) - round(100 * place / fps))
        file.writelines(GifImagePlugin.getdata(part, box[:2], duration=duration_ms, include_color_table=True))
        before = image
    file.write(b";")


def _write_mp4(frames: Iterator[pygame.Surface], file: IO[bytes], path: Path, size: tuple[int, int], fps: int) -> None:
    width, height = size
    command = [
        _ffmpeg(), "-loglevel", "error", "-y", "-f", "rawvideo", "-pix_fmt", "bgr0", "-s", f"{width}x{height}",
        "-r", str(fps), "-i", "-", "-an", "-c:v", "libx264", "-preset", "veryfast", "-crf", "20",
        "-pix_fmt", "yuv420p", "-vf", "crop=trunc(iw/2)*2:trunc(ih/2)*2", "-movflags", "+faststart", "-f", "mp4",
        "-metadata", f"comment={_MARK}", file.name,
    ]  # fmt: skip
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE)
    assert process.stdin is not None
    assert process.stderr is not None
    try:
        for surface in frames:
            process.stdin.write(surface.get_buffer())  # type: ignore[call-overload]
        process.stdin.close()
    except BrokenPipeError:
        pass  # ffmpeg has stopped. We report its error message below.
    except BaseException:
        process.kill()
        raise
    words = process.stderr.read().decode(errors="replace").strip()
    if code := process.wait():
        text = tr("{path}: ffmpeg can't write this film (exit code {code}). Check the free space on the disk")
        if words:
            text = tr("{path}: ffmpeg can't write this film: {reason}")
        raise RaftlabError(text.format(path=path, code=code, reason=words.partition("\n")[0].strip()))


def _handout_views(parts: Sequence[Part], places_per_page: int) -> list[LectureScreen | None]:
    """Return the final picture of each beat. A question gets a second picture with its answer.

    The list has two places for each row, and None is an empty place. The rules come before the extra scenes.
    They begin a new page, and need at least two rows.
    """
    views: list[LectureScreen | None] = [LectureScreen(slide=parts[0].lecture)] if parts[0].lecture else []
    main = [it for it in parts if not it.is_extra]
    rules = tuple(it.rule for it in main if it.rule)
    for part in parts:
        if part.lecture:
            views += [None] * (len(views) % 2)  # An empty place moves the title to a new row.
            views.append(LectureScreen(slide=part.title_slide(parts)))
        show = part.begin().whole_show()
        for at, beat in enumerate(show.beats):
            for is_revealed in (False, True) if beat.question and beat.question.options else (None,):
                scene = show.scene(at, show.result_ms(at), is_revealed=is_revealed)
                is_rule = bool(part.rule) and scene.sentence == part.rule
                views.append(LectureScreen(scene, is_rule=is_rule, is_modified=part.begin().has_modified_label(at)))
        if rules and part is main[-1]:
            views += [None] * (-len(views) % places_per_page)
            views += [LectureScreen(rules=rules), *[None] * max(3, places_per_page - 1)]
    return views


def storyboard(parts: Sequence[Part], path: Path, theme: Theme) -> None:
    """Write a handout with two pictures in each row. Raise RaftlabError if the file can't be written."""
    check_export(path, STORYBOARDS)
    width, height, gap = 960, 540, 40
    is_pdf = path.suffix.lower() == ".pdf"
    views = _handout_views(parts, 2 * _PDF_ROWS if is_pdf else 2)
    rows = _PDF_ROWS if is_pdf else (len(views) + 1) // 2  # A PNG file has only one page.
    drawing, pages, row_width = LectureDrawing(theme), [], 2 * width + gap
    for number, first in enumerate(range(0, len(views), 2 * rows), 1):
        page = Image.new("RGB", _A4 if is_pdf else (row_width + 2 * gap, rows * (height + gap) + gap), "white")
        margin = (page.width - row_width) // 2
        if is_pdf:
            label = Text("page", 1, WIDTH, 40, str(number), 40, "#000000", "end")
            page.paste(_painted(Frame([], [label]), row_width, "#ffffff"), (margin, margin + rows * (height + gap)))
        for place, view in enumerate(views[first : first + 2 * rows]):
            if view:
                picture = _painted(drawing.frame(view), row_width if view.rules else width, theme.ground)
                page.paste(picture, (margin + place % 2 * (width + gap), margin + place // 2 * (height + gap)))
        pages.append(page)
    with _new_file(path) as file:
        if is_pdf:
            dpi = _DOTS_PER_MM * 25.4
            pages[0].save(file, "PDF", save_all=True, append_images=pages[1:], resolution=dpi, creator=_MARK.encode())
        else:
            _write_png(pages[0], file)


def _painted(frame: Frame, width: int, ground: str) -> Image.Image:
    surface = pygame.Surface((width, width * 9 // 16))
    Painter(surface.get_size(), ground).paint(frame, surface)
    return _image(surface)


def _image(surface: pygame.Surface) -> Image.Image:
    return Image.frombuffer("RGB", surface.get_size(), pygame.image.tobytes(surface, "RGB"), "raw", "RGB", 0, 1)
