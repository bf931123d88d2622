"""List the signals that end raftlab. Before it ends, raftlab stops its processes and cleans up."""

from __future__ import annotations

import signal
from typing import Final

ENDING_SIGNALS: Final = (signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT)
"""These signals come from `kill`, a closed terminal and Ctrl+\\. Commands handle Ctrl+C separately."""
