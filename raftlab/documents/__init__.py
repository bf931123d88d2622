"""Read the YAML documents that people write. An error message gives the file, line and column of each mistake."""

from raftlab.documents.scenario import read_scenario
from raftlab.documents.yaml_reader import Document, Reader

__all__ = ["Document", "Reader", "read_scenario"]
