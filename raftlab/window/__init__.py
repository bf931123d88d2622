"""Show lectures in a window, and write pictures and films to files. Only this package and a benchmark use pygame."""

import os

os.environ.setdefault("PYGAME_HIDE_SUPPORT_PROMPT", "1")
