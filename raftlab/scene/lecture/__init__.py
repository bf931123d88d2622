"""This package has what only a lecture shows: its slides, the tickets of its story, and extra details in pictures."""
