"""Searches without a screen."""

from raftlab.session.debug.hit_search import HitSearch


def find_now(search: HitSearch) -> int | None:
    """Run a search to its end, without a pause."""
    while not search.over:
        search.step(1.0)
    return search.found
