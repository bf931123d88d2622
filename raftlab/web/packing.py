"""Compiles all modules, and groups them into packs: files that `packs.py` loads. The build runs this in Pyodide.

The script runs the imports to find out which pack a module belongs to:

    boot    Python needs these modules to start. This pack is a zip file.
    start   The home page needs these modules.
    pages   Other pages need these modules. This pack also has the scenario files.
    logs    Only the code that reads log files needs these modules.
    rest    This pack has the rest of Python's library.
"""

# not translated: only developers build the site

from __future__ import annotations

import gc
import gzip
import hashlib
import marshal
import os
import re
import sys
import zipfile
import zlib
from collections.abc import Iterable
from contextlib import suppress
from importlib import import_module
from importlib.util import MAGIC_NUMBER
from io import BytesIO
from pathlib import Path
from typing import Final

_LIBRARY, _PARTS, _CACHE = Path("/library"), Path("/parts"), Path("/cache")
_FOR_LOGS: Final = ("raftlab/importers/", "raftlab/diagnose/", "raftlab/dialect/", "raftlab/own_raft/", "assets/")
_UNUSED: Final = """antigravity bdb cProfile ctypes dbm doctest ensurepip ftplib http idlelib imaplib mailbox
modulefinder multiprocessing optparse pdb pickletools plistlib poplib profile pstats pty pydoc pydoc_data sched shelve
smtplib socketserver sqlite3 this tomllib trace turtle unittest venv wave webbrowser wsgiref xml xmlrpc zipapp
_pyrepl _pydecimal asyncio ssl"""
"""These modules of Python's library stay out of the site."""
_HIDDEN_IMPORTS: Final = """_strptime encodings.ascii encodings.cp437 encodings.latin_1 encodings.utf_8_sig
encodings.utf_16 _ast_unparse importlib.readers importlib.resources._adapters"""
"""Python imports these modules only when it needs them."""
_HEADER: Final = MAGIC_NUMBER + b"\1" + bytes(11)
"""A `.pyc` file begins like this if Python must not compare it with its source (PEP 552)."""
_BOOT: Final = """
import gc, sys, types
gc.disable()  # worker.js turns it on again: the start makes many objects, but little garbage
# Pyodide would start an event loop. That takes time, and raftlab needs none.
sys.modules["asyncio"] = sys.modules["pyodide.webloop"] = empty = types.ModuleType("empty")
empty._initialize_event_loop = lambda: None
# The C code of `json` can fill the browser's stack. Its Python code raises a RecursionError instead.
sys.modules["_json"] = None
import packs
# Pyodide would also import its tools to install packages.
sys.modules["pyodide._package_loader"] = empty
empty.SITE_PACKAGES = empty.DSO_DIR = packs.LIBRARY
empty.init_loaded_packages = lambda: None
packs.install({})
"""


def write_packs(booted: Iterable[str]) -> None:
    """Write all packs. `booted` names the modules that Python imported while it started."""
    gc.disable()
    files = {str(it.relative_to(_LIBRARY)): it.read_bytes() for it in sorted(_LIBRARY.rglob("*")) if it.is_file()}
    with zipfile.ZipFile(next(Path("/lib").glob("*.zip"))) as python:
        names = [name for name in python.namelist() if re.split("[/.]", name)[0] not in _UNUSED.split()]
        sources = {name: python.read(name) for name in names if name.endswith(".py")}
    sources |= {it: files.pop(it) for it in list(files) if it.endswith(".py") and not it.startswith("assets/")}
    code = {name: _compiled(name, source) for name, source in sources.items()}
    for name in code.keys() - names:
        (_LIBRARY / name).unlink()
        (_LIBRARY / f"{name}c").write_bytes(_HEADER + code[name])
    needed = _needed(sources) | dict.fromkeys(booted, "boot")
    pack_of = {name: needed.get(_module(name), "rest") for name in code}
    pack_of |= {name: "logs" for name in code if name.startswith(_FOR_LOGS) and pack_of[name] != "start"}
    for pack in ("start", "pages", "logs", "rest"):
        modules = {_module(name): (name, it) for name, it in code.items() if pack_of[name] == pack}
        data = {name: it for name, it in files.items() if _pack_of_data(name) == pack}
        (_PARTS / f"{pack}.bin").write_bytes(zlib.compress(marshal.dumps((modules, data), 2)))
    index = {_module(name): pack for name, pack in pack_of.items() if pack != "boot"}
    boot = {name: it for name, it in code.items() if pack_of[name] == "boot"}
    boot["packs.py"] = code["raftlab/web/packs.py"]
    boot["sitecustomize.py"] = _compiled("sitecustomize.py", _BOOT.format(index).encode())
    with zipfile.ZipFile(zipped := BytesIO(), "w") as python:
        for name, it in boot.items():
            python.writestr(zipfile.ZipInfo(f"{name}c"), _HEADER + it)
    (_PARTS / "boot.bin").write_bytes(gzip.compress(zipped.getvalue(), 6, mtime=0))


def _needed(sources: dict[str, bytes]) -> dict[str, str]:
    """Map each module that raftlab uses to the name of its pack."""
    sys.path.insert(0, str(_LIBRARY))
    tried: list[str] = []  # Record failed imports too, because these modules also need a pack.
    sys.addaudithook(lambda event, values: tried.append(values[0]) if event == "import" else None)
    host = import_module("raftlab.web.host").Host()
    for message in ('{"open": ""}', '{"tick": 10000}'):
        host.hear(message)
    import_module("struct")  # gettext needs this module to read translations.
    start = dict.fromkeys([*sys.modules, *tried], "start")
    ours = [name for name in sources if name.startswith("raftlab/")]
    imported = re.findall(r"(?m)^ *(?:from|import) (\w[\w.]*)", b"".join(sources[name] for name in ours).decode())
    for name in {*imported, *_HIDDEN_IMPORTS.split()}:
        if not name.startswith("raftlab"):
            with suppress(ImportError):  # Optional packages, such as numpy, are missing here.
                import_module(name)
    return dict.fromkeys([*sys.modules, *tried, *map(_module, ours)], "pages") | start


def _pack_of_data(name: str) -> str | None:
    """Return the pack of a file that isn't a module, or None if the browser loads this file on its own."""
    if name.startswith("lessons/"):
        is_packed = name.startswith(("lessons/scenarios/", "lessons/lecture/", "lessons/course.", "lessons/break-"))
        return "pages" if is_packed else None
    if name.startswith("msgspec"):
        return None
    return "logs" if name.startswith(_FOR_LOGS) else "pages"


def _module(file: str) -> str:
    return file.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def _compiled(name: str, source: bytes) -> bytes:
    kept = _CACHE / hashlib.sha256(name.encode() + source).hexdigest()
    with suppress(FileNotFoundError):
        return kept.read_bytes()[len(_HEADER) :]
    code = marshal.dumps(compile(source, name, "exec", dont_inherit=True, optimize=2))
    new = kept.with_suffix(f".{os.urandom(8).hex()}")
    new.write_bytes(_HEADER + code)
    with suppress(FileExistsError):  # In Pyodide, this fails if another build has just written the same file.
        new.replace(kept)
    new.unlink(missing_ok=True)
    return code
