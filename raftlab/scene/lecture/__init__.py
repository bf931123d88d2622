"""This package has what only a lecture shows: its screens and slides, its tickets, and extra details in pictures."""
