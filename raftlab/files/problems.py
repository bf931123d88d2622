"""Say why raftlab can't use a file."""

from __future__ import annotations

import errno
import os
from typing import Final

from msgspec import MsgspecError

from raftlab.core.errors import RaftlabError
from raftlab.language import tr

JSON_ERRORS = (MsgspecError, RecursionError, UnicodeDecodeError)
"""The errors that damaged JSON can cause."""
FULL_ERRNOS: Final = (errno.ENOSPC, errno.EDQUOT)
DISK_FULL: Final = tr("the disk is full: free some space, or write to another disk")


def problem_text(error: RaftlabError | OSError) -> str:
    """Return the message for a user's mistake, or for a file that raftlab can't use."""
    if isinstance(error, RaftlabError):
        return str(error)
    reason = error.strerror or str(error) or type(error).__name__
    if isinstance(error, FileExistsError) and os.path.isfile(error.filename or ""):
        reason = tr("raftlab needs a folder here, but this is a file. Choose another name")
    elif error.errno in FULL_ERRNOS:
        reason = DISK_FULL
    elif error.errno == errno.ENOENT and not os.path.isabs(error.filename or "") and _is_current_folder_deleted():
        reason = tr("the current folder no longer exists. Go to another folder with `cd`")
    return f"{error.filename}: {reason}" if error.filename else reason


def _is_current_folder_deleted() -> bool:
    try:
        os.getcwd()
    except OSError as error:
        return error.errno == errno.ENOENT
    return False
