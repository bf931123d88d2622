"""Write pictures and films to .png, .gif and .mp4 files, and pages to .png or .pdf. This needs no display.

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
from raftlab.files import Signature, whole_file
from raftlab.language import tr
from raftlab.scene.lecture.slide_drawing import SlideDrawing
from raftlab.session.handout import Page, storyboard_pages
from raftlab.window.paint import Painter
from raftlab.window.pdf import write_pdf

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
        raise RaftlabError(
            text if others else tr("{name}: the file name must end in {last}", name=path.name, last=last)
        )
    if not path.parent.is_dir():
        raise RaftlabError(tr("{path}: there is no folder {parent}. Create it first", path=path, parent=path.parent))
    Signature.FILM.check(path)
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
        with whole_file(path, Signature.FILM.check) as file:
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
            process.stdin.write(surface.get_buffer())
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


def storyboard(parts: Sequence[Part], path: Path, theme: Theme) -> None:
    """Write a picture of each step. Raise RaftlabError if the file can't be written."""
    check_export(path, STORYBOARDS)
    write_pages(storyboard_pages(parts, theme, is_one_page=path.suffix.lower() == ".png"), path)


def write_pages(pages: Sequence[Page], path: Path) -> None:
    """Write pages to a .pdf file, or one page to a .png file. Raise RaftlabError if the file can't be written."""
    with _new_file(path) as file:
        if path.suffix.lower() == ".pdf":
            write_pdf(pages, _painted, file, _MARK)
        else:
            _write_png(_painted(pages[0]), file)


def _painted(page: Page) -> Image.Image:
    image = Image.new("RGB", page.size, "white")
    for tile, corner in page.tiles:
        surface = pygame.Surface((tile.width, tile.height))
        Painter((tile.width, tile.width * 9 // 16), tile.ground).paint(tile.frame, surface)
        image.paste(_image(surface), corner)
    return image


def _image(surface: pygame.Surface) -> Image.Image:
    return Image.frombuffer("RGB", surface.get_size(), pygame.image.tobytes(surface, "RGB"), "raw", "RGB", 0, 1)
