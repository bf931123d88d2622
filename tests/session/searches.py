"""Searches without a screen."""

from raftlab.session.search import Search


def find_now(search: Search) -> int | None:
    """Run a search to its end, without a pause."""
    while not search.over:
        search.step(1.0)
    return search.found
