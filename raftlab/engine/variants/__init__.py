"""Broken variants of the rules. core.rulebook says which property of Raft each variant breaks.

A variant replaces one or more rules with functions that make a typical mistake. Most of their docstrings begin
with "Wrong". For example, `Rules(off=("vote-twice",))` replaces `vote_once` with `vote_for_all`. Nothing else changes,
so all damage comes from this one mistake.
"""

from __future__ import annotations

from raftlab.engine.rules import Variants
from raftlab.engine.variants.durability import DURABILITY
from raftlab.engine.variants.elections import ELECTIONS
from raftlab.engine.variants.liveness import LIVENESS
from raftlab.engine.variants.logs import LOGS
from raftlab.engine.variants.members import MEMBERS
from raftlab.engine.variants.reading import READING

VARIANTS: Variants = {**ELECTIONS, **LOGS, **MEMBERS, **READING, **DURABILITY, **LIVENESS}
"""For each broken variant, this table maps the name of a rule to the function that replaces it."""
