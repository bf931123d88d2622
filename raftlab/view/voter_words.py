"""Write counts of voters, such as "3 of 5"."""

from __future__ import annotations

from collections.abc import Collection

from raftlab.core.model import Config
from raftlab.core.quorum import majority
from raftlab.language import tr


def count_words(config: Config, names: Collection[str]) -> str:
    """Return how many of the voters are in `names`: "3 of 5", or "1 of 3 old and 2 of 3 new"."""
    return _share(config, sum(name in names for name in config.voters), sum(name in names for name in config.outgoing))


def need_words(config: Config) -> str:
    """Return how many voters a majority needs: "3 of 5", or "2 of 3 old and 2 of 3 new"."""
    return _share(config, majority(len(config.voters)), majority(len(config.outgoing)))


def _share(config: Config, new: int, old: int) -> str:
    voters, outgoing = len(config.voters), len(config.outgoing)
    if not outgoing:
        return tr("{new} of {voters}", new=new, voters=voters)
    return tr("{old} of {outgoing} old and {new} of {voters} new", new=new, voters=voters, old=old, outgoing=outgoing)
