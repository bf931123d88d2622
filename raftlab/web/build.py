"""Builds the site: `python -m raftlab.web.build site`. Each download has a fixed checksum, and is cached."""

# not translated: only developers build the site

from __future__ import annotations

import gettext
import gzip
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import tempfile
import urllib.request
import zipfile
from importlib import metadata
from pathlib import Path
from typing import Final

import yaml
from msgspec.structs import asdict
from platformdirs import user_cache_path

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError
from raftlab.exports.html import PAINTER
from raftlab.files import Signature
from raftlab.language import LANGUAGE, LANGUAGES, compiled
from raftlab.scene.colours import DARK, LIGHT, Theme
from raftlab.web.recording import RECORDED, write_recordings

PYODIDE: Final = (
    "https://registry.npmjs.org/pyodide/-/pyodide-314.0.8.tgz",
    "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb",
)
MSGSPEC: Final = (
    "https://files.pythonhosted.org/packages/fa/33/67509d508c2ba46e7ddf00237259e4164dcebabc4650930bc432ccf57946/"
    "msgspec-0.23.0-cp314-cp314-pyemscripten_2026_0_wasm32.whl",
    "1836f50ad87e7c56600b648a1b75c3bbcce62835cb1f489435fc5fee8d068831",
)
_NODE_VERSION: Final = 26
_HERE: Final = Path(__file__).parent
_CACHE: Final = user_cache_path("raftlab") / "site"
_LEFT_OUT: Final = ("tui", "cli", "window", "static", "build.py", "serve.py", "packing.*", "__main__.py", "_data")
_AT_THE_TOP: Final = ("index.html", "licences.txt", "logo-16.svg", "logo-wide.svg")


def build(out: Path) -> None:
    """Write the site into the folder `out`. Replace an older site there, but keep all other files.

    Raises:
        RaftlabError: the folder has files but no site, a download fails, or Node.js is missing or too old.
    """
    old_versions = [it.parent for it in out.glob("[0-9a-f]" * 12 + "/pyodide.js")]
    if out.is_file() or (any(out.glob("*")) and not old_versions):
        raise RaftlabError(f"{out} already exists and is not a raftlab site. Name an empty folder.")
    Signature.SITE.check(out / "index.html")
    if not (node := find_node()):
        raise RaftlabError(f"The build needs Node.js {_NODE_VERSION} or newer. Install it, and put `node` on the PATH.")
    with tempfile.TemporaryDirectory() as folder:
        parts, library = Path(folder, "parts"), Path(folder, "library")
        _write_static(parts)
        _write_languages(parts)
        _write_python(parts, library, node)
        _write_licences(parts, library)
        # The folder's name changes with its content, so a browser never mixes two versions.
        version = hashlib.sha256(b"".join(_files(parts).values())).hexdigest()[:12]
        for old in old_versions:
            shutil.rmtree(old)
        shutil.copytree(parts, out / version, copy_function=shutil.copyfile)
    for name in _AT_THE_TOP:
        (out / version / name).replace(out / name)
    for guide in data_path("docs").glob("*.md"):  # Without the mark of "utf-8-sig", a browser guesses the encoding.
        (out / f"guide-{guide.stem}.txt").write_text(guide.read_text("utf-8"), "utf-8-sig")
    page = (out / "index.html").read_text("utf-8")
    (out / "index.html").write_text(page.replace("VERSION", version).replace("RECORDED", " ".join(RECORDED)), "utf-8")


def _write_static(parts: Path) -> None:
    shutil.copytree(_HERE / "static", parts, ignore=shutil.ignore_patterns("*.css"))
    shutil.copytree(data_path("assets", "fonts"), parts / "fonts", ignore=shutil.ignore_patterns("*.py", "*.md"))
    shutil.copytree(data_path("lessons"), parts / "lessons")
    (parts / "painter.js").write_bytes(PAINTER.encode() + b"export { KINDS, paint };\n")
    colours = f"{_colours(LIGHT)}\n@media (prefers-color-scheme: dark) {{ {_colours(DARK)} }}\n"
    styles = [path.read_bytes() for path in sorted((_HERE / "static").glob("*.css"))]
    (parts / "style.css").write_bytes(b"".join([colours.encode(), *styles]))


def _write_languages(parts: Path) -> None:
    """Write the recorded pages and the translations for each language. Also translate the texts in index.html."""
    page = (parts / "index.html").read_text("utf-8").replace("LANGUAGES", " ".join(LANGUAGES))
    for language in LANGUAGES:
        if language == LANGUAGE:
            write_recordings(parts)
        else:
            environment = os.environ | {"RAFTLAB_LANG": language, "PYTHONIOENCODING": "utf-8"}
            subprocess.run([sys.executable, "-m", "raftlab.web.recording", parts], env=environment, check=True)
        if language != "en":
            (parts / f"{language}.bin").write_bytes(gzip.compress(compiled(language), mtime=0))
            catalog = gettext.GNUTranslations(io.BytesIO(compiled(language)))
            for span, text in re.findall('(<span lang="en">(.*?)</span>)', page):
                page = page.replace(span, f'{span}<span lang="{language}">{catalog.gettext(text)}</span>')
    (parts / "index.html").write_text(page, "utf-8")


def _colours(theme: Theme) -> str:
    return ":root {" + "".join(f"--{name}:{it};" for name, it in asdict(theme).items() if it[0] == "#") + "}"


def _write_python(parts: Path, library: Path, node: str) -> None:
    """Write Pyodide (Python for the browser), and the compiled modules of raftlab and its libraries."""
    with tarfile.open(fileobj=io.BytesIO(_fetch(*PYODIDE))) as tar:
        pyodide = {Path(it.name).name: file.read() for it in tar if (file := tar.extractfile(it))}
    for name in ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip"):
        (parts / name).write_bytes(pyodide[name])
    lock = {"info": json.loads(pyodide["pyodide-lock.json"])["info"], "packages": {}}
    (parts / "pyodide-lock.json").write_text(json.dumps(lock))
    zipfile.ZipFile(io.BytesIO(_fetch(*MSGSPEC))).extractall(library)
    skipped = shutil.ignore_patterns("__pycache__", "*.so", "*.pyd", *_LEFT_OUT)
    for package in (_HERE.parent, Path(yaml.__file__).parent):
        shutil.copytree(package, library / package.name, ignore=skipped)
    # Leave out the code for a real etcd, because a browser can't start etcd.
    for path in list((library / "raftlab" / "lab").iterdir()):
        if not path.name.startswith(("__init__", "config_", "etcd_settings")):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    shutil.copytree(parts / "lessons", library / "lessons")
    shutil.copytree(data_path("assets", "recorders"), library / "assets" / "recorders", ignore=skipped)
    subprocess.run([node, _HERE / "packing.mjs", parts, library, _CACHE / PYODIDE[1][:12]], check=True)
    for name in ("pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json"):
        (parts / name).unlink()
    # We compress these files, because many web hosts don't. Some hosts would unpack a file named ".gz".
    msgspec = next(library.glob("msgspec/*.so"))
    for name, code in (("python.bin", pyodide["pyodide.asm.wasm"]), ("msgspec.bin", msgspec.read_bytes())):
        (parts / name).write_bytes(gzip.compress(code, 6, mtime=0))
    # worker.js loads these files only when Python opens them. Until then, it needs their sizes.
    later = {name: len(it) for name, it in _files(parts).items() if re.fullmatch(r"lessons/.*|\w+\.bin", name)}
    files = {"lock": lock, "later": later, "msgspecPath": f"/library/msgspec/{msgspec.name}"}
    (parts / "files.json").write_text(json.dumps(files))
    (parts / "pyodide.asm.mjs").rename(parts / "runtime.js")
    # Use ".js", because some web hosts send the wrong content type for ".mjs".
    (parts / "pyodide.mjs").rename(parts / "pyodide.js")


def find_node() -> str | None:
    """Return the path of Node.js, or None if it is missing or too old."""
    node = shutil.which("node")
    version = subprocess.run([node, "--version"], capture_output=True, text=True).stdout if node else ""
    return node if (major := re.match(r"v(\d+)", version)) and int(major[1]) >= _NODE_VERSION else None


def _write_licences(parts: Path, library: Path) -> None:
    """Append the full text of each licence to licences.txt."""
    found = {"msgspec": next(library.glob("msgspec-*/licenses/LICENSE"))}
    found["Python"] = Path(sysconfig.get_path("stdlib"), "LICENSE.txt")
    for name in ("raftlab", "PyYAML"):
        found.update((name, Path(it.locate())) for it in metadata.files(name) or () if it.name == "LICENSE")
    found |= {it.stem.removeprefix("OFL-"): it for it in sorted(parts.glob("fonts/OFL-*"))}
    with (parts / "licences.txt").open("a", encoding="utf-8") as out:
        out.writelines(f"\n\n===== {name}\n\n{it.read_text('utf-8')}" for name, it in found.items() if it.exists())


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
    site = Path(sys.argv[1] if sys.argv[1:] else "site")
    if str(site).startswith("-"):
        sys.exit("Usage: python -m raftlab.web.build [FOLDER]")
    try:
        build(site)
    except (RaftlabError, OSError) as problem:
        sys.exit(str(problem))
    print(f"The site is in the folder {site}. To publish it, copy this folder to any web host.")
    print(f"To look at it, run `python3 -m http.server -b 127.0.0.1 -d {site}`. Then open http://127.0.0.1:8000")
