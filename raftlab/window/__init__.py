"""The window for a lecture hall, and pictures and films in files. Only this package knows pygame."""

import os

os.environ.setdefault("PYGAME_HIDE_SUPPORT_PROMPT", "1")
