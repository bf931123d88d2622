"""Builds the site: `python -m raftlab.web.build site`. Parts from others are pinned, checked, and kept in a cache."""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
import zipfile
from pathlib import Path
from typing import Final

import yaml
from msgspec.structs import asdict
from platformdirs import user_cache_path

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError
from raftlab.scene.colours import DARK, LIGHT, Theme

PYODIDE: Final = (
    "https://registry.npmjs.org/pyodide/-/pyodide-314.0.8.tgz",
    "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb",
)
MSGSPEC: Final = (
    "https://files.pythonhosted.org/packages/fa/33/67509d508c2ba46e7ddf00237259e4164dcebabc4650930bc432ccf57946/"
    "msgspec-0.23.0-cp314-cp314-pyemscripten_2026_0_wasm32.whl",
    "1836f50ad87e7c56600b648a1b75c3bbcce62835cb1f489435fc5fee8d068831",
)
_HERE: Final = Path(__file__).parent
_CACHE: Final = user_cache_path("raftlab") / "site"
_LEFT_OUT: Final = ("raftlab/tui/", "raftlab/cli/", "raftlab/window/", "raftlab/web/static/")
_UNUSED: Final = """antigravity bdb cProfile ctypes dbm doctest ensurepip ftplib http idlelib imaplib mailbox
modulefinder multiprocessing optparse pdb pickletools plistlib poplib profile pstats pty pydoc pydoc_data sched shelve
smtplib socketserver sqlite3 tarfile this tomllib trace turtle unittest venv wave webbrowser wsgiref xml xmlrpc zipapp
_pyrepl _pydecimal"""
"""These modules of Python's library stay out of the site."""


def build(out: Path) -> None:
    """Write the site into a folder. An older site there is replaced.

    Raises:
        RaftlabError: the folder has other files, or a part can't be loaded.
    """
    if out.exists() and any(out.iterdir()) and not any(out.glob("*/raftlab.bin")):
        raise RaftlabError(f"{out} has other files. Name an empty folder.")
    with tempfile.TemporaryDirectory() as folder:
        parts = Path(folder) / "parts"
        _write_static(parts)
        _write_python(parts, Path(folder) / "library")
        # The folder's name changes with its content, so a browser never mixes two versions.
        version = hashlib.sha256(b"".join(_files(parts).values())).hexdigest()[:12]
        shutil.rmtree(out, ignore_errors=True)
        shutil.copytree(parts, out / version)
    for name in ("index.html", "logo-16.svg", "logo-wide.svg"):
        (out / name).write_bytes((out / version / name).read_bytes().replace(b"VERSION", version.encode()))
        (out / version / name).unlink()


def _write_static(parts: Path) -> None:
    shutil.copytree(_HERE / "static", parts, ignore=shutil.ignore_patterns("*.css"))
    shutil.copytree(data_path("assets", "fonts"), parts / "fonts", ignore=shutil.ignore_patterns("*.py", "*.md"))
    shutil.copytree(data_path("lessons"), parts / "lessons")
    painter = (_HERE.parent / "exports" / "page" / "painter.js").read_bytes()
    (parts / "painter.js").write_bytes(painter + b"export { KINDS, paint };\n")
    colours = f"{_colours(LIGHT)}\n@media (prefers-color-scheme: dark) {{ {_colours(DARK)} }}\n"
    styles = [path.read_bytes() for path in sorted((_HERE / "static").glob("*.css"))]
    (parts / "style.css").write_bytes(b"".join([colours.encode(), *styles]))


def _colours(theme: Theme) -> str:
    return ":root {" + "".join(f"--{name}:{it};" for name, it in asdict(theme).items() if it[0] == "#") + "}"


def _write_python(parts: Path, library: Path) -> None:
    """Write Python itself, and raftlab with its libraries as one packed file."""
    with tarfile.open(fileobj=io.BytesIO(_fetch(*PYODIDE))) as tar:
        pyodide = {Path(it.name).name: file.read() for it in tar if (file := tar.extractfile(it))}
    for name in ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip"):
        (parts / name).write_bytes(pyodide[name])
    lock = {"info": json.loads(pyodide["pyodide-lock.json"])["info"], "packages": {}}
    (parts / "pyodide-lock.json").write_text(json.dumps(lock))
    zipfile.ZipFile(io.BytesIO(_fetch(*MSGSPEC))).extractall(library)
    for package in (_HERE.parent, Path(yaml.__file__).parent):
        skipped = shutil.ignore_patterns("__pycache__", "*.so", "*.pyd", "_data")
        shutil.copytree(package, library / package.name, ignore=skipped)
    for name in _LEFT_OUT:
        shutil.rmtree(library / name)
    subprocess.run(["node", _HERE / "compile.mjs", parts, library, _UNUSED, _CACHE / PYODIDE[1][:12]], check=True)
    files = _files(library)
    lessons = {f"lessons/{name}": len(it) for name, it in _files(parts / "lessons").items()}
    index = json.dumps({"packed": {name: len(it) for name, it in files.items()}, "later": lessons})
    (parts / "raftlab.bin").write_bytes(gzip.compress(b"".join([index.encode(), b"\n", *files.values()]), 6, mtime=0))


def _files(folder: Path) -> dict[str, bytes]:
    return {it.relative_to(folder).as_posix(): it.read_bytes() for it in sorted(folder.rglob("*")) if it.is_file()}


def _fetch(url: str, sha256: str) -> bytes:
    kept = _CACHE / sha256
    if kept.exists() and hashlib.sha256(data := kept.read_bytes()).hexdigest() == sha256:
        return data
    try:
        with urllib.request.urlopen(url, timeout=60) as answer:
            data = bytes(answer.read())
    except OSError as error:
        raise RaftlabError(f"raftlab can't load {url} ({error}). The first build needs a network.") from error
    if hashlib.sha256(data).hexdigest() != sha256:
        raise RaftlabError(f"{url} has the wrong checksum. Check your proxy, and try again.")
    _CACHE.mkdir(parents=True, exist_ok=True)
    kept.write_bytes(data)
    return data


if __name__ == "__main__":
    try:
        build(Path(sys.argv[1]))
    except RaftlabError as problem:
        sys.exit(str(problem))
