"""Imports modules in the browser. A pack is a file with many modules, and it is loaded when one of them is needed.

`packing.py` writes the packs. This module runs before raftlab is loaded, so it can't import from raftlab.
"""

from __future__ import annotations

import marshal
import sys
import zlib
from importlib.machinery import ModuleSpec, SourcelessFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from typing import Any

LIBRARY = Path("/library")
_modules: dict[str, tuple[str, bytes]] = {}


class _Loader(SourcelessFileLoader):
    def get_code(self, fullname: str) -> Any:
        return marshal.loads(_modules[fullname][1])


class _Finder:
    def __init__(self, pack_of: dict[str, str]) -> None:
        self._pack_of = pack_of

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name not in self._pack_of:
            return None
        if name not in _modules:
            _unpack(self._pack_of[name])
        file = f"{LIBRARY}/{_modules[name][0]}"
        return spec_from_file_location(name, file, loader=_Loader(name, file))  # type: ignore[arg-type]


def _unpack(pack: str) -> None:
    modules, files = marshal.loads(zlib.decompress((LIBRARY / f"{pack}.bin").read_bytes()))
    _modules.update(modules)
    for name, content in files.items():
        path = LIBRARY / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)  # otherwise, opening the file would load it from the network
        path.write_bytes(content)


def install(pack_of: dict[str, str]) -> None:
    """Let `import` load modules from packs. `pack_of` maps each module to the name of its pack."""
    sys.meta_path.insert(-1, _Finder(pack_of))
