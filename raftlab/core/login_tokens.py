"""Hide the login tokens in etcd's log lines. One node can refuse a token that still works on the other nodes."""

import re
from typing import Final

_TOKEN: Final = re.compile(rb'("token\\*": ?\\*"|invalid (?:auth|jwt) token: )[\w.=-]+')


def without_tokens(line: bytes) -> bytes:
    """Return a log line with `***` instead of each login token."""
    return _TOKEN.sub(rb"\1***", line) if b"token" in line else line
