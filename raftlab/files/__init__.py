"""Read and write the user's files safely. `whole_file` writes a file completely or not at all."""

from __future__ import annotations

from raftlab.files.note_paths import is_notes
from raftlab.files.problems import JSON_ERRORS, problem_text
from raftlab.files.reading import MOST_TEXT_BYTES, check_readable, check_unpacked, read_saved_file, read_text_file
from raftlab.files.refusing import Signature, refuse_input
from raftlab.files.sharing import change_file, locked, state_directory, temporary_folder
from raftlab.files.writing import (
    STANDARD_OUTPUT,
    check_writable,
    free_name,
    is_stream,
    output_target,
    set_aside,
    whole_file,
)

__all__ = [
    "JSON_ERRORS", "MOST_TEXT_BYTES", "STANDARD_OUTPUT", "Signature", "change_file", "check_readable",
    "check_unpacked", "check_writable", "free_name", "is_notes", "is_stream", "locked", "output_target", "problem_text",
    "read_saved_file", "read_text_file", "refuse_input", "set_aside",
    "state_directory", "temporary_folder", "whole_file",
]  # fmt: skip
