"""Turn the files of real systems into the same events that the engine makes.

`etcd` reads all files of etcd. `formats` has one YAML file for each other system, and `patterns` reads logs with them.
A value that the files don't show stays UNKNOWN. A line that gives no event is counted, with the reason.
"""

from raftlab.importers.imported import FileReport, Imported
from raftlab.importers.registry import KINDS, detect, read

__all__ = ["KINDS", "FileReport", "Imported", "detect", "read"]
