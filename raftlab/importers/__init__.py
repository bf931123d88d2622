"""Turn the files of real systems into the same events that the engine makes.

`etcd` reads all files of etcd. Most other systems have a YAML file in `formats`, and `patterns` reads their logs with
this file. A value that the files don't show stays UNKNOWN. A line that gives no event is counted, with the reason.
"""

from importlib import import_module
from typing import TYPE_CHECKING

from raftlab.importers.imported import FileReport, Imported

if TYPE_CHECKING:
    from raftlab.importers.reading import read
    from raftlab.importers.registry import KINDS, detect

__all__ = ["KINDS", "FileReport", "Imported", "detect", "read"]

_MODULE_OF = {"KINDS": "registry", "detect": "registry", "read": "reading"}


def __getattr__(name: str) -> object:
    """Load the readers only when somebody needs them. `raftlab check` starts faster without them."""
    if name not in _MODULE_OF:
        raise AttributeError(name)
    return getattr(import_module(f"{__name__}.{_MODULE_OF[name]}"), name)
